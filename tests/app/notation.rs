//! The notation of textbooks and exams: whole ballots, values, brackets and servers.

use paxoscope::protocol::Cluster;

use super::fixtures::{sandbox, sandbox_after};
use crate::common::screen::Session;

fn reply(session: &mut Session, line: &str) -> String {
    session.enter(":", line).app.notice.clone().unwrap()
}

#[test]
fn actions_take_whole_ballots_any_brackets_and_servers() {
    let after = |actions| {
        Session::sandbox(Cluster::new_colocated(3, 1))
            .apply(actions)
            .world()
            .clone()
    };
    assert_eq!(
        after(
            "elect S1 5; phase1 S1 S0 S1; propose S1 1 7; deliver S1>S2 p2a<5,1>; elect S0 (6, 0)"
        ),
        after(
            "elect L1 5.1; phase1 L1 A0 A1; propose L1 1 put k1 7; deliver L1>A2 p2a; elect L0 6.0"
        )
    );
}

#[test]
fn proposed_value_names_its_command_on_its_own_branch() {
    let mut session = sandbox_after("propose L0 1 7; propose L1 1 7; elect L0; deliver all");
    assert_eq!(session.world().context().commands.len(), 1);
    session
        .press("q space")
        .shows("log: [7]")
        .press("i R 0 m")
        .shows("k1 = 7");
    session.press("z").apply("put k 8; elect L0; deliver all");
    session.press("esc").shows("log: [8]");
}

#[test]
fn error_shows_a_line_that_works() {
    let mut servers = Session::sandbox(Cluster::new_colocated(3, 1));
    assert!(reply(&mut servers, "cut S0 S1").contains("`partition S0 | S1`"));
    for line in ["cut L0 A0", "elect L1 5.0", "propose L0 1 red"] {
        let error = reply(&mut sandbox(), line);
        sandbox().apply(error.rsplit('`').nth(1).unwrap());
    }
}
