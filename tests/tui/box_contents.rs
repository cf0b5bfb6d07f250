//! The text in a process's box: its variables, its status, and a leader's tally.

use paxoscope::engine::narration::ViewOptions;
use paxoscope::engine::protocol::{CommanderBranch, HandlerBranch, ProcessId, ScoutBranch};
use paxoscope::engine::sim::{Action, ProcessField};
use paxoscope::engine::syntax::format_action;
use paxoscope::tui::scene::box_contents::{
    ReplyStatus, Tally, process_status_wordings, visible_fields,
};

use crate::engine::narration::random_runs::STEPS;
use crate::engine::narration::{
    L0_IS_ELECTED, L1_IS_NEARLY_ELECTED, RIVAL_PROPOSALS, Run, default_view, two_slots_in_phase_2,
    view_showing_only,
};

/// Returns the text that says which replies the leader `process` has received and still needs.
fn reply_status(run: &Run, view: &ViewOptions, process: &str) -> String {
    let leader = &run.state.world.leader(process.parse().unwrap()).unwrap().state;
    Tally::new(view, &run.state, None, leader).map_or(String::new(), |tally| tally.to_string())
}

#[test]
fn status_counts_only_replies_that_have_arrived() {
    let mut run =
        Run::new(RIVAL_PROPOSALS, "elect L0; deliver L0>A0; deliver L0>A1; deliver A0>L0");
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "promises (1 to go): from A0; none yet from A1 and A2"
    );
    run.play("deliver A1>L0; deliver L0>A0; deliver L0>A1");
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "slot 1: L0 heard (2 to go): none yet from A0, A1 and A2"
    );
    assert_eq!(reply_status(&run, &view_showing_only(&["L0.proposals"]), "L0"), "");
    run.play("deliver A0>L0; deliver A1>L0; crash A2");
    assert_eq!(reply_status(&run, &default_view(), "L0"), "");
}

#[test]
fn status_does_not_count_standby_acceptors_as_replies() {
    let mut run = Run::new(
        "cluster: (standby: 2)",
        "submit C0 put k a; deliver C0>R0; deliver R0>L0; elect L0",
    );
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "promises (2 to go): none yet from A0, A1 and A2"
    );
    run.play("deliver L0>A0; deliver A0>L0");
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "promises (1 to go): from A0; none yet from A1 and A2"
    );
    run.play("deliver L0>A1; deliver A1>L0");
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "slot 1: L0 heard (2 to go): none yet from A0, A1 and A2"
    );
}

#[test]
fn status_shows_preemption_and_pending_slots() {
    let run = Run::new(
        RIVAL_PROPOSALS,
        &format!(
            "{L0_IS_ELECTED}; {L1_IS_NEARLY_ELECTED}; deliver L0>A0 p2a; deliver A0>L0;
            submit C0 put k c; deliver C0>R0"
        ),
    );
    let wordings = |process: &str| {
        process_status_wordings(&default_view(), &run.state.world, None, process.parse().unwrap())
    };
    assert_eq!(wordings("L0"), ["preempted by 0.1", "lost to 0.1"]);
    assert_eq!(wordings("R0"), ["waiting for slot 1", "awaits slot 1"]);
}

#[test]
fn status_names_reported_pvalues_and_counts_the_current_ballot_first() {
    let script = format!(
        "{L0_IS_ELECTED}; deliver L0>A0 p2a; deliver A0>L0; elect L0; deliver L0>A0; deliver A0>L0"
    );
    let run = Run::new(RIVAL_PROPOSALS, &script);
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "promises (1 to go): from A0; none yet from A1 and A2"
    );
    let wordings =
        process_status_wordings(&default_view(), &run.state.world, None, "L0".parse().unwrap());
    assert_eq!(wordings[0], "reported: ⟨0.0, 1, A⟩");
    let run =
        Run::new(RIVAL_PROPOSALS, &format!("{script}; deliver L0>A1 p1a(1.0); deliver A1>L0"));
    assert_eq!(
        reply_status(&run, &default_view(), "L0"),
        "slot 1: L0 heard (2 to go): none yet from A0, A1 and A2"
    );
}

#[test]
fn visible_fields_keep_the_newest_entries_and_mark_changes() {
    let mut run = two_slots_in_phase_2();
    let step = run.play("deliver L0>A0 p2a(0.0, 1, A); deliver L0>A0 p2a").unwrap();
    let (before, after) = (&step.before.world, &step.after.world);
    let fields = visible_fields(&default_view(), Some(before), after, "A0".parse().unwrap(), 1);
    assert_eq!(fields[0].values, [("0.0".to_owned(), false)]);
    assert_eq!(fields[1].field, ProcessField::Accepted);
    assert_eq!(fields[1].values, [("⟨0.0, 2, B⟩".to_owned(), true)]);
    assert_eq!(fields[1].omitted, 1);
}

#[test]
fn tally_says_enough_exactly_when_its_scout_or_commander_has_succeeded() {
    let mut run = Run::after_unchecked(
        "options: (bugs: [count_duplicates])",
        "elect L0; deliver all; propose L0 1 A; deliver L0>A0; duplicate A0>L0; deliver A0>L0",
    );
    let duplicate_vote = run.play("deliver A0>L0").unwrap();
    for step in STEPS.iter().chain([&duplicate_vote]) {
        let Action::Deliver(envelope) = &step.action else {
            continue;
        };
        let ProcessId::Leader(id) = envelope.to else {
            continue;
        };
        let leader = &step.after.world.leader(id).unwrap().state;
        // A leader ignores the outcome of an election that it has moved on from.
        let is_outdated_election = step.handler_branches().any(|branch| {
            matches!(branch, HandlerBranch::Scout(ScoutBranch::P1bCounted { ballot, .. })
                if *ballot != leader.ballot_num)
        });
        let has_succeeded = step.handler_branches().any(|branch| match branch {
            HandlerBranch::Scout(ScoutBranch::P1bQuorum) => !is_outdated_election,
            HandlerBranch::Commander(CommanderBranch::P2bQuorum { .. }) => true,
            _ => false,
        });
        let tally = Tally::new(&default_view(), &step.after, Some(step), leader);
        let text = tally.as_ref().and_then(Tally::remaining_text).unwrap_or_default();
        let action = format_action(&step.action, &step.before.world);
        assert_eq!(text.contains("enough"), has_succeeded, "{tally:?} after `{action}`");
        let is_rejected = |(_, reply): &(_, ReplyStatus)| *reply == ReplyStatus::Rejected;
        let shows_rejection = tally.is_some_and(|tally| tally.replies.iter().any(is_rejected));
        assert!(!shows_rejection || envelope.message.is_rejection(), "after `{action}`");
    }
}

#[test]
fn tally_keeps_a_vote_that_has_overtaken_its_acceptors_rejection() {
    let mut run = Run::after_unchecked(
        "",
        "elect L0; phase1 L0 A0 A1; propose L0 1 A; deliver L0>A2 p2a; deliver L0>A2 p1a; \
         resend L0; deliver L0>A2 p2a; deliver A2>L0 p2b(0.0, 1)",
    );
    let step = run.play("deliver A2>L0 p2b(none, 1)").unwrap();
    let leader = &step.after.world.leaders()[0].state;
    let tally = Tally::new(&default_view(), &step.after, Some(&step), leader).unwrap();
    assert_eq!(tally.remaining_text().as_deref(), Some("1 to go"));
}
