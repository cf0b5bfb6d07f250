//! Tests of the descriptions of a state: outdated leaders, violations, and the grids of logs and
//! votes.

use paxoscope::engine::narration::{
    LogCell, LogGrid, SafetyStatus, ViewOptions, VoteGrid, describe_violation, outdated_leaders,
};
use paxoscope::engine::protocol::{CommandId, Slot};
use paxoscope::engine::sim::{Detail, Invariant, ProcessField, process_fields};

use super::{
    L0_IS_ELECTED, L1_IS_NEARLY_ELECTED, RIVAL_PROPOSALS, Run, default_view, two_slots_in_phase_2,
};

const A: CommandId = CommandId::with_default_name(0);
const B: CommandId = CommandId::with_default_name(1);

fn violation_text(run: &Run, view: &ViewOptions, invariant: Invariant) -> String {
    let violations = run.state.monitor.violations();
    let violation = violations.iter().find(|violation| violation.invariant() == invariant);
    describe_violation(view, &run.state.world, violation.unwrap())
}

#[test]
fn leader_is_outdated_once_a_quorum_has_a_higher_ballot() {
    let outdated = |run: &Run| Some(outdated_leaders(&run.state.world).next()?.id.to_string());
    let mut run = Run::new(RIVAL_PROPOSALS, &format!("{L0_IS_ELECTED}; elect L1; deliver L1>A0"));
    assert_eq!(outdated(&run), None);
    run.play("deliver L1>A1");
    assert_eq!(outdated(&run).unwrap(), "L0");
    run.play("deliver L0>A0; deliver A0>L0");
    assert_eq!(outdated(&run), None);
}

#[test]
fn safety_status_escalates_to_a_safety_violation() {
    let safety = |run: &Run| SafetyStatus::from_state(&run.state);
    let mut run = Run::new(
        &format!("{RIVAL_PROPOSALS}, options: (bugs: [ignore_pvalues])"),
        &format!("{L0_IS_ELECTED}; deliver L0>A0 p2a; deliver L0>A1 p2a; {L1_IS_NEARLY_ELECTED}"),
    );
    assert_eq!(safety(&run).label(&default_view()), "safe");
    run.play("deliver A1>L1");
    assert_eq!(safety(&run), SafetyStatus::InvariantViolated(Invariant::LeadersKeepChosen));
    assert_eq!(
        violation_text(&run, &default_view(), Invariant::LeadersKeepChosen),
        "A is chosen for slot 1, but B is proposed in a higher ballot."
    );
    run.play("deliver L1>A0 p2a; deliver L1>A1 p2a");
    assert_eq!(safety(&run).label(&default_view()), "SAFETY VIOLATION: A and B chosen for slot 1");
    assert_eq!(
        violation_text(&run, &default_view(), Invariant::OneCommandChosen),
        "Safety violation in slot 1: both A and B are chosen."
    );
    run.play(
        "deliver A0>L0 p2b; deliver A1>L0 p2b; deliver A0>L1 p2b; deliver A1>L1 p2b;
        deliver L0>R0; deliver L1>R1",
    );
    assert_eq!(
        violation_text(&run, &default_view(), Invariant::SameDecisions),
        "Safety violation in slot 1: R0 has A, but R1 has B."
    );
}

#[test]
fn safety_status_remembers_an_earlier_violation() {
    let script = "elect L0; deliver L0>A0; drop A0>L0; restart A0; deliver L0>A1";
    let run = Run::new("options: (bugs: [amnesia])", script);
    assert_eq!(
        SafetyStatus::from_state(&run.state),
        SafetyStatus::ViolatedEarlier(Invariant::BallotNeverDecreases)
    );
}

/// Gets the `p2a` with these `arguments` accepted and decided.
fn decide(run: &mut Run, arguments: &str) {
    run.play(&format!(
        "deliver L0>A0 p2a({arguments}); deliver L0>A1 p2a({arguments}); deliver A0>L0; deliver A1>L0"
    ));
}

#[test]
fn log_grid_distinguishes_proposed_decided_and_performed() {
    use LogCell::{Decided, Empty, Performed, Proposed};
    let mut run = two_slots_in_phase_2();
    decide(&mut run, "0.0, 2, B");
    run.play("deliver L0>R0");
    let grid = LogGrid::new(&run.state, Slot(1), 3);
    assert_eq!(grid.chosen, [vec![], vec![B], vec![]]);
    assert_eq!(grid.rows[0], [Proposed(A), Decided(B), Empty]);
    assert_eq!(grid.rows[1], [Empty; 3]);

    decide(&mut run, "0.0, 1, A");
    run.play("deliver L0>R0");
    let grid = LogGrid::new(&run.state, Slot(1), 3);
    assert_eq!(grid.rows[0], [Performed(A), Performed(B), Empty]);
}

/// Returns a run in which R0 performs A, and then loses its `field` in a crash.
fn replica_loses(field: &str) -> Run {
    let script = format!(
        "option stable -replica.{field}; elect L0; submit C0 append k x; deliver all; restart R0"
    );
    Run::after_unchecked("cluster: (replicas: 1, leaders: 1)", &script)
}

#[test]
fn log_grid_shows_no_gap_where_a_replica_has_forgotten_its_position() {
    let grid = LogGrid::new(&replica_loses("slot_out").state, Slot(1), 1);
    assert_eq!(grid.rows[0], [LogCell::ToPerformAgain(A)]);
}

#[test]
fn wrong_log_is_described_by_what_the_replica_has_lost() {
    for (field, expected) in [
        ("slot_out", "R0 has forgotten its position in the log, and will perform A again."),
        ("app", "R0 has lost the effect of A, but has moved past its slot."),
        ("decisions", "R0 has forgotten decisions that it has performed."),
    ] {
        let state = replica_loses(field).state;
        let wrong_log = state
            .monitor
            .violations()
            .into_iter()
            .find(|violation| violation.invariant() == Invariant::PerformedInOrder);
        let text = describe_violation(&default_view(), &state.world, &wrong_log.unwrap());
        assert_eq!(text, expected);
    }
}

#[test]
fn log_grid_scrolls_with_the_slowest_running_replica() {
    let mut run = two_slots_in_phase_2();
    for arguments in ["0.0, 1, A", "0.0, 2, B"] {
        decide(&mut run, arguments);
        run.play("deliver L0>R0");
    }
    assert_eq!(LogGrid::including(&run.state, None, 1).slots, [Slot(1)]);
    run.play("crash R1");
    assert_eq!(LogGrid::including(&run.state, None, 1).slots, [Slot(2)]);
}

#[test]
fn vote_grid_lists_the_highest_ballot_first() {
    let mut run = Run::new(
        RIVAL_PROPOSALS,
        &format!("{L0_IS_ELECTED}; deliver L0>A0 p2a; deliver L0>A1 p2a"),
    );
    run.play(&format!("{L1_IS_NEARLY_ELECTED}; deliver A1>L1; deliver L1>A1 p2a"));
    let grid = VoteGrid::new(&default_view(), &run.state, Slot(1));
    let rows: Vec<_> = grid
        .rows
        .into_iter()
        .map(|row| (row.pvalue.ballot.to_string(), row.accepted_by, row.is_chosen))
        .collect();
    assert_eq!(
        rows,
        [
            ("0.1".to_owned(), vec![false, true, false], false),
            ("0.0".to_owned(), vec![true, true, false], true),
        ]
    );
}

#[test]
fn commands_are_named_in_nested_values() {
    let run = two_slots_in_phase_2();
    let fields = process_fields(&run.state.world, "R0".parse().unwrap());
    let (_, proposals) =
        fields.into_iter().find(|(field, _)| *field == ProcessField::Proposals).unwrap();
    assert_eq!(default_view().notation(Detail::Exact).value(&proposals), "[(1, A), (2, B)]");
}
