//! A page that teaches a rule would end differently without that rule.

use paxoscope::lesson::validate_lesson;
use paxoscope::syntax::Lesson;

use crate::common::screen::lesson;

/// Plays the page of lesson `id` that has `title`, with `option` set before its first step. Asserts
/// that the page then contradicts one of its own assertions, by ending with `outcome`.
#[track_caller]
fn assert_changes_outcome(id: &str, title: &str, option: &str, outcome: &str) {
    let mut changed = Lesson::clone(&lesson(id));
    let index = changed
        .pages
        .iter()
        .position(|page| page.title.as_str() == title);
    changed
        .pages
        .truncate(index.expect("no page has this title") + 1);
    for page in &mut changed.pages {
        // Timetables are slow, and have runs of their own.
        page.timed = None;
    }
    let action = ron::from_str(&format!(r#""option {option}""#)).unwrap();
    changed.pages.last_mut().unwrap().setup.push(action);

    let errors = validate_lesson(&changed).expect_err("the page ends as it does with the rule");
    let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
    let is_outcome = |error: &String| error.contains(&format!("but it is {outcome}"));
    assert!(errors.iter().any(is_outcome), "{}", errors.join("\n"));
}

#[test]
fn reported_command_replaces_one_that_the_leader_wanted() {
    for (id, title, outcome) in [
        ("introduction", "A new leader asks first", "[(1, Bob)]"),
        ("preemption", "Try to get B chosen", "[(1, B)]"),
        ("preemption", "Conflicting pvalues", "[(1, A)]"),
        ("preemption", "Two reports against one", "[(1, A)]"),
        (
            "preemption",
            "Safety, step 1: majorities overlap",
            "[(1, C)]",
        ),
        (
            "preemption",
            "Safety, step 3: every higher ballot",
            "[(1, B)]",
        ),
        ("slides", "Acceptors: invariants", "[(0, B)]"),
    ] {
        assert_changes_outcome(id, title, "bugs +prefer_own_proposal", outcome);
    }
}

#[test]
fn highest_of_two_conflicting_reports_wins() {
    for option in ["bugs +pmax_lowest", "bugs +pmax_first"] {
        assert_changes_outcome("slides", "Acceptors: invariants", option, "[(0, B)]");
        assert_changes_outcome("preemption", "Conflicting pvalues", option, "[(1, A)]");
    }
}

#[test]
fn pmax_applies_to_each_slot_separately() {
    let (title, outcome) = ("One election, several slots", "[(1, D), (2, C), (3, E)]");
    assert_changes_outcome("preemption", title, "bugs +newest_log", outcome);
}

#[test]
fn promise_rules_out_lower_ballots() {
    assert_changes_outcome(
        "acceptors",
        "p1a with a lower ballot",
        "bugs +adopt_lower",
        "0.0",
    );
    for (id, title, outcome) in [
        (
            "acceptors",
            "p2a with a lower ballot",
            "[(0.0, 1, B), (0.1, 1, A)]",
        ),
        ("leader-election", "Quorum intersection", "A"),
        ("preemption", "Safety, step 2: the promise", "A"),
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
fn one_acceptor_is_not_a_majority() {
    for option in ["bugs +scout_quorum1", "bugs +count_duplicates"] {
        assert_changes_outcome("leader-election", "The scout", option, "true");
    }
    assert_changes_outcome(
        "introduction",
        "A new leader asks first",
        "bugs +scout_quorum1",
        "[(1, Bob)]",
    );
    let title = "Leader: Handling Proposals – the first vote";
    assert_changes_outcome("slides", title, "bugs +commander_quorum1", "[]");
}

#[test]
fn acceptor_recovers_only_what_is_in_stable_storage() {
    for (title, option, outcome) in [
        ("Crash and recovery", "bugs +forget_accepted", "[]"),
        ("Crash and recovery", "bugs +forget_ballot", "0"),
        // These two pages show the failure, so the option restores the rule.
        ("Losing a vote", "stable +acceptor.accepted", "A"),
        (
            "A leader forgets its ballot",
            "stable +leader.ballot_num",
            "1.0",
        ),
    ] {
        assert_changes_outcome("stable-storage", title, option, outcome);
    }
}

/// No bug skips this phase 1, but ignoring what it reports has the same effect on the proposal.
#[test]
fn phase_1_of_a_new_configuration_finds_a_chosen_command() {
    let (title, outcome) = (
        "The first slot of the new configuration",
        "[(1, A), (2, B), (3, D)]",
    );
    assert_changes_outcome("reconfiguration", title, "bugs +ignore_pvalues", outcome);
}
