//! Each row of the table of what-ifs in `docs/teaching.md` shows what it promises on slide 36,
//! where A has just become chosen.

use itertools::Itertools;
use paxoscope::engine::sim::Action;

use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, slide};

/// Returns the two cells of each row of the table.
fn rows_of_table() -> Vec<(String, String)> {
    let guide = std::fs::read_to_string("docs/teaching.md").unwrap();
    let rows = guide.lines().filter(|line| line.starts_with("| What if"));
    let cells = |row: &str| {
        row.trim_matches('|').split('|').map(|cell| cell.trim().to_owned()).collect_tuple()
    };
    rows.map(|row| cells(row).unwrap()).collect()
}

/// Returns the code spans of `advice`, which are the keys to press.
fn keys_in(advice: &str) -> Vec<&str> {
    advice.split('`').skip(1).step_by(2).collect()
}

fn lists_the_faults(tui: &mut Tui) {
    tui.press("f").shows("crash").shows("drop");
    tui.press("c L 0").shows("L0 crashes");
}

fn delivers_another_message_first(tui: &mut Tui) {
    let digits = DrawnScreen::of(tui.press("1")).digits();
    let next = tui.next_message().cloned();
    let (other, digit) =
        digits.iter().find(|(envelope, _)| Some(*envelope) != next.as_ref()).unwrap();
    tui.press(&digit.to_string());
    assert_eq!(tui.run_tree().last_action(), Some(&Action::Deliver(other.clone())));
}

fn replays_the_slide_with_five_acceptors(tui: &mut Tui) {
    tui.press("o right right enter").shows("A4");
    assert_eq!(tui.world().cluster().acceptors, 5);
    assert_eq!(tui.scene().chosen_headline.map(|text| text.contains("is chosen")), Some(true));
}

fn makes_the_rival_give_up_its_command(tui: &mut Tui) {
    tui.press("p L 0 >").shows("L1 wins. It must propose A, not B");
}

fn starts_a_duel(tui: &mut Tui) {
    tui.press("D").press_until("space", 200, |tui| {
        tui.world().leaders().iter().all(|leader| leader.state.ballot_num.seqnum >= 2)
    });
}

fn shows_what_a_bug_breaks(tui: &mut Tui) {
    tui.enter("!", "commander_quorum1").press("B end").shows("The logs differ because");
}

#[test]
fn every_row_shows_what_it_promises_on_slide_36() {
    type Check = fn(&mut Tui);
    let checks: [(&str, &[&str], Check); 6] = [
        ("a node crashes", &["f"], lists_the_faults),
        ("another message arrives first", &[], delivers_another_message_first),
        ("five acceptors", &["o", "→", "Enter"], replays_the_slide_with_five_acceptors),
        ("a different command", &["p", "L0", ">"], makes_the_rival_give_up_its_command),
        ("keep preempting", &["D"], starts_a_duel),
        ("broke this rule", &["!", "B"], shows_what_a_bug_breaks),
    ];
    for ((question, advice), (topic, keys, check)) in rows_of_table().iter().zip_eq(checks) {
        assert!(question.contains(topic), "{question}");
        assert_eq!(keys_in(advice), keys, "{question}");
        let mut tui = slide(36, 1);
        check(&mut tui);
        assert!(tui.is_in_experiment(), "{question}");
    }
}

#[test]
fn new_leader_wants_another_command_on_each_slide_that_the_table_names() {
    // On slide 34, L0 has already been preempted.
    for number in [32, 33, 35, 36, 37, 38] {
        let mut tui = slide(number, 1);
        assert!(tui.press("p L 0 >").is_active(1), "slide {number}");
        let before = &tui.run_tree().last_step().unwrap().before.world;
        let own = before.leaders()[1].state.proposals.values().map(ToString::to_string);
        assert_eq!(own.collect_vec(), ["B"], "slide {number}");
        if number >= 36 {
            tui.shows("It must propose A, not B");
        }
    }
}
