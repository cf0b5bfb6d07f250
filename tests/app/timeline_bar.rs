//! The timeline in the header.

use paxoscope::sim::Setup;
use paxoscope::timeline::RunTree;

use crate::common::screen::Session;

/// Returns the header at the start of a run that violates an invariant once. Each of the steps
/// `before` and `after` the violation has a mark of its own.
fn header_with_violation_between(before: usize, after: usize) -> String {
    let lines = [
        vec!["option bugs +amnesia", "elect L0", "deliver L0>A0"],
        vec!["restart A1"; before],
        vec!["crash A0"],
        vec!["restart A1"; after],
    ];
    let mut run = RunTree::new(Setup::default()).unwrap();
    for line in lines.concat() {
        run.apply_line(line).unwrap();
    }
    run.jump_to_step(0);
    let screen = Session::run(&run).text();
    screen.lines().next().unwrap().to_owned()
}

#[test]
fn violation_in_the_last_step_is_marked() {
    let header = header_with_violation_between(0, 0);
    assert!(header.contains("─! "), "{header}");
}

#[test]
fn violation_is_marked_among_many_other_marks() {
    // At least one of these puts the violation late in its column.
    for before in [1000, 1020] {
        let header = header_with_violation_between(before, 2000 - before);
        assert!(header.contains('!'), "{header}");
    }
}
