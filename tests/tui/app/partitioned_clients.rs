//! Which side of a partition a client is on.

use itertools::iproduct;
use paxoscope::engine::protocol::{Cluster, ProcessId};

use super::several_commands::new_sandbox_after;
use crate::common::screen::Tui;

fn side_of(tui: &Tui, name: &str) -> usize {
    let sides = tui.scene().picture.sides;
    sides.iter().position(|side| side.processes.contains(&name.parse().unwrap())).unwrap()
}

fn is_connected(tui: &Tui, one: &str, other: &str) -> bool {
    let [one, other]: [ProcessId; 2] = [one, other].map(|name| name.parse().unwrap());
    tui.world().can_exchange_messages(one, other)
}

fn sandbox_with_two_clients() -> Tui {
    Tui::sandbox(Cluster { acceptors: 5, clients: 2, ..Cluster::default() })
}

#[test]
fn client_in_no_group_is_drawn_on_the_largest_side_that_has_a_replica() {
    let tui = new_sandbox_after("> > > n A 1 space A 2 enter s enter");
    assert_eq!(side_of(&tui, "C0"), side_of(&tui, "R0"));

    for (groups, replica) in [
        ("R0 R1 | L0 L1 A0 A1 A2", "R0"),
        ("R0 A0 A1 | R1 L0 L1 A2", "R1"),
        ("R0 | R1 A0 | L0 L1 A1 A2", "R1"),
    ] {
        let mut sandbox = new_sandbox_after("");
        sandbox.apply(&format!("partition {groups}"));
        let page = format!(r#"Page(title: "Cut", say: "Look.", setup: ["partition {groups}"])"#);
        for tui in [sandbox, Tui::pages(&page)] {
            assert_eq!(side_of(&tui, "C0"), side_of(&tui, replica), "{groups}\n{}", tui.text());
        }
    }
}

#[test]
fn naming_a_client_puts_the_other_clients_on_the_other_side() {
    let mut tui = sandbox_with_two_clients();
    tui.press("> n L 0 space A 0 space A 1 space R 0 space C 0 enter");
    for (client, near, far) in [("C0", "R0", "R1"), ("C1", "R1", "R0")] {
        assert!(is_connected(&tui, client, near) && !is_connected(&tui, client, far), "{client}");
        assert_eq!(side_of(&tui, client), side_of(&tui, near));
    }
}

#[test]
fn second_partition_adds_a_wall_and_its_prompt_says_which_clients_it_spares() {
    let (without_client, with_client) = (["A 2", "R 1"], ["C 0", "L 0 space R 0 space C 0"]);
    let pairs = iproduct!(without_client, with_client);
    for (first, second) in pairs.flat_map(|(one, other)| [(one, other), (other, one)]) {
        let mut tui = sandbox_with_two_clients();
        let prompt = tui.resize(120, 35).press(&format!("n {first} enter n {second}")).text();
        assert_eq!(tui.press("enter").scene().picture.sides.len(), 3, "{}", tui.text());
        let is_spared = is_connected(&tui, "C1", &second[..3].replace(' ', ""));
        assert_eq!(prompt.contains("reach both sides"), is_spared, "{prompt}");
        let names_client = is_spared && with_client.contains(&second);
        assert_eq!(prompt.contains("C1 can reach"), names_client, "{prompt}");
    }
}

#[test]
fn client_reaches_both_sides_if_the_prompt_names_no_client_or_the_action_omits_it() {
    let [mut by_prompt, mut by_action] = [(); 2].map(|()| sandbox_with_two_clients());
    by_prompt.press("n L 0 space R 0 enter");
    by_action.apply("partition L0 A0 A1 R0 C0 | L1 A2 A3 A4 R1");
    for tui in [by_prompt, by_action] {
        assert!(!is_connected(&tui, "R0", "R1"));
        assert!(is_connected(&tui, "C1", "R0") && is_connected(&tui, "C1", "R1"));
    }
}
