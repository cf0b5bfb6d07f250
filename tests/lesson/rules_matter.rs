//! Mutation tests of the lessons. If a page teaches a rule of Paxos, changing that rule with a bug
//! or an option must change how the page's run ends.

use paxoscope::engine::protocol::Slot;
use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{lesson_frames, validate_lesson};

use crate::common::screen::lesson;

/// In lesson `id`, plays the page called `title` after `option_change`, such as `bugs +no_dedup`.
/// Returns the page's errors, and asserts that there is at least one.
#[track_caller]
fn errors_after_change(id: &str, title: &str, option_change: &str) -> String {
    let mut changed_lesson = Lesson::clone(&lesson(id));
    let index = changed_lesson.pages.iter().position(|page| page.title.as_str() == title);
    changed_lesson.pages.truncate(index.expect("no page has this title") + 1);
    for page in &mut changed_lesson.pages {
        // Skip the slow simulations on a virtual clock. They have their own options anyway.
        page.timed_simulation = None;
    }
    let action = ron::from_str(&format!(r#""option {option_change}""#)).unwrap();
    changed_lesson.pages.last_mut().unwrap().setup.push(action);

    let errors =
        validate_lesson(&changed_lesson).expect_err("the page ends as it does with the rule");
    errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// Asserts that the option change makes one of the page's assertions fail, with `outcome` as the
/// actual value. See [`errors_after_change`].
#[track_caller]
fn assert_changes_outcome(id: &str, title: &str, option_change: &str, outcome: &str) {
    let errors = errors_after_change(id, title, option_change);
    assert!(errors.contains(&format!("but it is {outcome}")), "{errors}");
}

#[test]
fn command_reported_in_a_p1b_replaces_the_leaders_own_proposal() {
    for (id, title, outcome) in [
        ("introduction", "Attempt 3: fool a careful leader", "[(1, Bob)]"),
        ("acceptors", "Your report", "[(1, B)]"),
        ("proposals", "L1 hears of A", "[(1, B)]"),
        ("preemption", "The pmax rule", "[(1, A)]"),
        ("preemption", "One election, several slots", "[(1, A), (2, D), (3, E)]"),
        ("preemption", "The code for adopted", "[(1, A), (2, D), (3, E)]"),
        ("safety", "Step 1: the overlap", "[(1, C)]"),
        ("safety", "Step 3: how low can pmax go?", "[(1, B)]"),
        ("review", "The next leader", "[(1, D)]"),
        ("review", "Grade a proof", "[(1, B)]"),
        ("pseudocode-tour", "Leader: adopted", "[(1, A)]"),
        ("slides", "Acceptors: invariants", "[(0, B)]"),
    ] {
        assert_changes_outcome(id, title, "bugs +prefer_own_proposal", outcome);
    }
}

#[test]
fn higher_ballot_wins_if_two_p1bs_report_different_commands() {
    for option in ["bugs +pmax_lowest", "bugs +pmax_first"] {
        assert_changes_outcome("slides", "Acceptors: invariants", option, "[(0, B)]");
        assert_changes_outcome("preemption", "The pmax rule", option, "[(1, A)]");
    }
}

#[test]
fn pmax_applies_to_each_slot_separately() {
    let (title, outcome) = ("One election, several slots", "[(1, B), (2, D), (3, E)]");
    assert_changes_outcome("preemption", title, "bugs +newest_log", outcome);
}

#[test]
fn promise_rules_out_lower_ballots() {
    for title in ["A slow p1a", "The code for a p1a"] {
        assert_changes_outcome("acceptors", title, "bugs +adopt_lower", "0.0");
    }
    for (id, title, outcome) in [
        ("acceptors", "A slow p2a", "[(0.0, 1, B), (0.1, 1, A)]"),
        ("acceptors", "If the p1a wins the race", "[(0.0, 1, B)]"),
        ("leader-election", "Quorum intersection", "A"),
        ("safety", "Step 2: the promise", "A"),
        ("dueling-leaders", "Ann's turn", "Bob"),
        ("colocated-roles", "Ask your own acceptor", "[(0.0, 1, A), (0.1, 1, B)]"),
        (
            "slides",
            "Acceptors: rejecting a pvalue from an old ballot",
            "[(0.0, 0, B), (0.1, 0, A)]",
        ),
    ] {
        assert_changes_outcome(id, title, "bugs +accept_lower", outcome);
    }
}

#[test]
fn race_to_one_acceptor_is_safe_only_with_both_the_promise_and_the_report() {
    for (title, option, error) in [
        ("Fool an A1 that breaks promises", "bugs -accept_lower", "is not met"),
        ("Fool an A1 that hides votes", "bugs -hide_accepted", "is not met"),
        ("If the p2a wins the race", "bugs +hide_accepted", "p1b(0.1, [])"),
    ] {
        let errors = errors_after_change("acceptors", title, option);
        assert!(errors.contains(error), "{errors}");
    }
}

#[test]
fn one_acceptor_is_not_a_majority() {
    for option in ["bugs +scout_quorum1", "bugs +count_duplicates"] {
        assert_changes_outcome("leader-election", "A second p1b", option, "true");
    }
    let errors =
        errors_after_change("introduction", "Attempt 2: keep Ann a secret", "bugs -scout_quorum1");
    assert!(errors.contains("is not met"), "{errors}");
    let title = "Leader: Handling Proposals – the first vote";
    assert_changes_outcome("slides", title, "bugs +commander_quorum1", "[]");
}

#[test]
fn attack_on_a_forgetful_acceptor_fails_once_the_field_is_on_disk() {
    for (title, field) in [
        ("Sell the seat twice", "acceptor.accepted"),
        ("Get Ann chosen too", "acceptor.ballot_num"),
    ] {
        let errors = errors_after_change("stable-storage", title, &format!("stable +{field}"));
        assert!(errors.contains("is not met"), "{errors}");
    }
}

#[test]
fn leader_that_saves_its_ballot_does_not_reuse_it() {
    let title = "A leader restarts";
    assert_changes_outcome("stable-storage", title, "stable +leader.ballot_num", "1.1");
}

#[test]
fn acceptor_recovers_only_what_is_in_stable_storage() {
    for (option, outcome) in [("bugs +forget_accepted", "[]"), ("bugs +forget_ballot", "0")] {
        assert_changes_outcome("stable-storage", "A power failure", option, outcome);
    }
}

/// The rule is that a new configuration needs its own phase 1. No injectable bug skips that phase,
/// but ignoring the reported pvalues has the same effect on the proposal.
#[test]
fn phase_1_of_a_new_configuration_finds_a_chosen_command() {
    let title = "Try to get Eve chosen too";
    assert_changes_outcome("reconfiguration", title, "bugs +ignore_pvalues", "[(5, Eve)]");
}

#[test]
fn second_attack_on_a_reconfiguration_needs_a_replica_that_switches_at_once() {
    let source = include_str!("../../lessons/reconfiguration.ron");
    let source = source.replace("option bugs +reconfigure_at_once", "wait");
    let errors = validate_lesson(&Lesson::parse("changed", &source).unwrap()).unwrap_err();
    // L1 asks the old acceptors about Cleo, so it sends A3 no p1a.
    assert!(errors[0].to_string().contains("phase1 L1 A3"), "{errors:?}");
}

#[test]
fn duel_goes_on_only_if_a_preempted_leader_retries_at_once() {
    let id = "dueling-leaders";
    assert_changes_outcome(id, "Stop Ann", "on_preempted wait", "0.0");
    let errors = errors_after_change(id, "Fix 1: the loser gives up", "on_preempted rescout");
    assert!(errors.contains("is not met"), "{errors}");
}

#[test]
fn page_ends_differently_without_its_rule() {
    #[rustfmt::skip]
    let pages = [
        ("safety", "And how high?", "bugs +adopt_lower", "1.0"),
        ("safety", "Step 3: how low can pmax go?", "bugs +pmax_lowest", "[(1, B)]"),
        ("safety", "The base case", "bugs +overwrite_proposal", "[(1, B)]"),
        ("proposals", "A second proposal for the slot", "bugs +overwrite_proposal", "[(1, B)]"),
        ("proposals", "The commander's code", "bugs +rejection_is_vote", "true"),
        ("log-gaps", "The window", "window 5", "[]"),
        ("log-gaps", "The replica's code", "bugs +no_repropose", "[(2, Ann)]"),
        ("log-gaps", "One command in two slots", "bugs +no_dedup", "[buyers = Ann,Ann,Bob,]"),
        ("acceptors", "L0 tries again", "bugs +promise_forgets", "[]"),
        ("acceptors", "The code for a p2a", "bugs +keep_first_accepted", "[(0.0, 1, B)]"),
        ("lost-message", "Ann asks again", "bugs +no_dedup", "[]"),
        ("lost-message", "Ann's ticket, at last", "duplicate_request propose", "[Ann]"),
        ("stable-storage", "A replica forgets its log", "bugs +overwrite_proposal", "[(1, Cleo)]"),
        ("review", "There and back", "bugs +old_quorum_size", "6"),
        ("review", "A replica catches up", "bugs +no_dedup", "[k = aba]"),
        ("pseudocode-tour", "Replica: a retry", "duplicate_request propose", "[(2, A), (3, A)]"),
        ("pseudocode-tour", "Acceptor: a p2a", "p2a at_least", "[(0.1, 1, B)]"),
        ("pseudocode-tour", "Commander: a p2b", "lower_p2b exit", "[]"),
        ("pseudocode-tour", "Replica: a decision", "bugs +no_repropose", "[]"),
        ("pseudocode-tour", "The same step, with the line fixed", "bugs +adopt_lower", "0.0"),
        ("common-bugs", "A client waits forever", "bugs -no_repropose", "[(2, B)]"),
        ("garbage-collection", "What an acceptor must remember", "bugs +hide_gc_slot", "[(1, Cleo)]"),
    ];
    for (id, title, option, outcome) in pages {
        assert_changes_outcome(id, title, option, outcome);
    }
}

/// Returns the run with which the page called `title` starts, in lesson `id`.
fn run_at_start_of_page(id: &str, title: &str) -> RunTree {
    lesson_frames(&lesson(id))
        .unwrap()
        .into_iter()
        .find(|frame| frame.page_spec().title.as_str() == title)
        .unwrap()
        .run
}

#[test]
fn ignoring_a_command_in_a_p1b_is_unsafe_even_if_it_is_not_chosen_yet() {
    let mut run = run_at_start_of_page("preemption", "What L0 can know");
    assert_eq!(run.history().chosen_commands_in_slot(Slot(1)).count(), 0);
    run.apply_line("option bugs +prefer_own_proposal; deliver A0>L0 p1b; deliver A2>L0 p1b")
        .unwrap();
    run.apply_line("phase2 L0 A0 A2; deliver L1>A1 p2a").unwrap();
    assert_eq!(run.history().chosen_commands_in_slot(Slot(1)).count(), 2);
}

/// On this page, acceptors vote without raising `ballot_num`, so A1 can vote for B and then for A
/// in a lower ballot. With state reduction, the second vote overwrites the first.
#[test]
fn late_vote_in_a_lower_ballot_erases_nothing_without_state_reduction() {
    let mut run = run_at_start_of_page("common-bugs", "Make A1 lose its vote for B");
    run.apply_line("option state_reduction false").unwrap();
    run.apply_line("deliver L1>A1 p2a; deliver L0>A1 p2a; phase1 L0 A1").unwrap();
    // This p2a exists only if A1 kept its vote for B and reported it.
    run.apply_line("deliver L0>A0 p2a(1.0, 1, B)").unwrap();
}

/// The page says that a test of agreement fails on this schedule, but its task ends as soon as both
/// commands are chosen. Such a test only sees decisions, so both leaders must go on to send one.
#[test]
fn following_the_lowest_ballot_gets_two_commands_decided() {
    let frames = lesson_frames(&lesson("debug-from-logs")).unwrap();
    let title = "Turn the bug into a disagreement";
    let solved = frames.into_iter().rfind(|frame| frame.page_spec().title.as_str() == title);
    let mut run = solved.unwrap().run;
    run.apply_line("deliver A2>L1 p2b; deliver A0>L0 p2b; deliver A1>L0 p2b").unwrap();
    assert_eq!(run.history().decided_commands_in_slot(Slot(1)).count(), 2);
}
