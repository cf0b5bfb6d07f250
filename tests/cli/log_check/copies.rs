//! Tests the rules for servers that copy entries without voting for them, or that write an entry
//! before any p2a carries it.

use paxoscope::cli::log_check::LogRule;
use serde_json::json;

use super::{Ballot, Log};

const X_IN_FIRST_BALLOT: (Ballot, u64, &str) = ([0, 0], 1, "x");

/// L0 has proposed x in ballot [0, 0], and nobody has voted.
fn proposed() -> Log {
    Log::new().elect().propose("L0", [0, 0], 1, "x")
}

/// After [`proposed`], L1 has proposed y in ballot [1, 0].
fn proposed_twice() -> Log {
    proposed().promise("A0", [1, 0], &[]).promise("A1", [1, 0], &[]).propose("L1", [1, 0], 1, "y")
}

#[test]
fn copy_is_not_a_vote() {
    let log = proposed().vote("A0", [0, 0], 1, "x").promise("A1", [1, 0], &[X_IN_FIRST_BALLOT]);
    log.assert_passes();
    let text = log.decide("L0", 1, "x").assert_breaks(LogRule::QuorumOfVotes);
    assert!(text.contains("in a reply to a heartbeat, log that as a `vote`"), "{text}");
}

#[test]
fn copy_binds_the_leader() {
    let log = proposed().promise("A1", [1, 0], &[X_IN_FIRST_BALLOT]).promise("A2", [1, 0], &[]);
    log.clone().propose("L1", [1, 0], 1, "x").assert_passes();
    for leader in ["L1", "A2"] {
        let log = log.clone().propose(leader, [1, 0], 1, "y");
        let text = log.assert_breaks(LogRule::HighestReportedCommand);
        assert!(text.contains(r#"A1 reported "x" in ballot [0, 0]"#), "{text}");
        assert_eq!(text.contains("an entry that no p2a carried"), leader == "A2", "{text}");
    }
}

#[test]
fn copy_may_exceed_the_promised_ballot_and_does_not_raise_it() {
    let log = proposed_twice().promise("A2", [0, 0], &[([1, 0], 1, "y")]);
    log.vote("A2", [0, 0], 1, "x").assert_passes();
}

#[test]
fn copy_may_replace_a_vote_only_if_it_is_higher() {
    let log = proposed_twice().vote("A2", [0, 0], 1, "x");
    log.promise("A2", [2, 0], &[([1, 0], 1, "y")]).assert_passes();
    let log = proposed_twice().vote("A2", [1, 0], 1, "y");
    log.clone().promise("A2", [2, 0], &[([1, 0], 1, "y"), X_IN_FIRST_BALLOT]).assert_passes();
    log.promise("A2", [2, 0], &[X_IN_FIRST_BALLOT]).assert_breaks(LogRule::ReportsHighestVotes);
}

#[test]
fn copy_in_a_repeated_promise_binds_the_leader_only_if_both_promises_have_it() {
    let propose_after = |first: &[_], second: &[_]| {
        let log = proposed().promise("A1", [1, 0], first).promise("A1", [1, 0], second);
        log.promise("A2", [1, 0], &[]).propose("L1", [1, 0], 1, "y")
    };
    let copy = &[X_IN_FIRST_BALLOT];
    propose_after(copy, &[]).assert_passes();
    propose_after(&[], copy).assert_passes();
    propose_after(copy, copy).assert_breaks(LogRule::HighestReportedCommand);
}

#[test]
fn earlier_copy_in_a_repeated_promise_is_kept_only_if_the_later_copy_is_at_least_as_high() {
    let (low, high) = (X_IN_FIRST_BALLOT, ([1, 0], 1, "y"));
    let in_other_slot = ([1, 0], 2, "w");
    let promised = |first, second| {
        let log = proposed_twice().propose("L1", [1, 0], 2, "w").promise("A2", [2, 0], &[]);
        let log = log.promise("A1", [2, 0], &[in_other_slot, first]);
        log.promise("A1", [2, 0], &[in_other_slot, second])
    };
    promised(high, low).propose("L2", [2, 0], 1, "x").assert_passes();
    for (slot, command) in [(1, "z"), (2, "x")] {
        let log = promised(low, high).propose("L2", [2, 0], slot, command);
        log.assert_breaks(LogRule::HighestReportedCommand);
    }
}

#[test]
fn repeated_promise_that_covers_more_slots_replaces_the_earlier_one() {
    let propose_after = |accepted: &[(Ballot, u64, &str)]| {
        let truncated = json!({"event": "promise", "node": "A1", "ballot": [1, 0], "accepted": accepted, "from_slot": 2});
        let log = proposed().line(truncated).promise("A1", [1, 0], &[X_IN_FIRST_BALLOT]);
        log.promise("A2", [1, 0], &[]).propose("L1", [1, 0], 1, "y")
    };
    propose_after(&[]).assert_passes();
    propose_after(&[X_IN_FIRST_BALLOT]).assert_breaks(LogRule::HighestReportedCommand);
}

#[test]
fn leader_may_propose_a_command_that_was_proposed_at_or_above_every_report() {
    let log =
        proposed_twice().promise("A0", [2, 0], &[X_IN_FIRST_BALLOT]).promise("A1", [2, 0], &[]);
    log.clone().propose("L0", [2, 0], 1, "y").assert_passes();
    log.propose("L0", [2, 0], 1, "z").assert_breaks(LogRule::HighestReportedCommand);
}

#[test]
fn vote_or_report_may_come_before_its_proposal_and_claims_no_ballot() {
    let voted = Log::new().elect().vote("A1", [0, 0], 1, "x");
    let reported = Log::new().elect().promise("A1", [1, 0], &[X_IN_FIRST_BALLOT]);
    for (log, verb) in [(voted, "votes for"), (reported, "reports")] {
        let matching = log.clone().propose("L0", [0, 0], 1, "x");
        matching.assert_passes();
        matching.propose("L1", [0, 0], 1, "x").assert_breaks(LogRule::OneLeaderPerBallot);
        let error_if_y_is_proposed_by = |leader| {
            log.clone().propose(leader, [0, 0], 1, "y").assert_breaks(LogRule::OneCommandPerBallot)
        };
        let text = error_if_y_is_proposed_by("L0");
        let headline = format!(r#"A1 {verb} "x" for slot 1 in ballot [0, 0], but L0 proposes "y""#);
        assert!(text.contains(&headline) && text.contains("an acceptor changing"), "{text}");
        let text = error_if_y_is_proposed_by("A1");
        assert!(text.contains(r#"A1 proposes both "x" and "y""#), "{text}");
    }
}

#[test]
fn implicit_proposal_obeys_the_promises() {
    let too_few = Log::new().promise("A0", [1, 0], &[]);
    let bound = proposed().promise("A0", [1, 0], &[X_IN_FIRST_BALLOT]).promise("A1", [1, 0], &[]);
    for (log, evidence) in [(too_few, "A0 promised"), (bound, r#"A0 reported "x""#)] {
        for text in [
            log.clone().vote("A2", [1, 0], 1, "y").assert_breaks(LogRule::VoteWasProposed),
            log.promise("A2", [2, 0], &[([1, 0], 1, "y")])
                .assert_breaks(LogRule::ReportWasProposed),
        ] {
            assert!(
                text.contains("don't allow this proposal") && text.contains(evidence),
                "{text}"
            );
            assert!(text.contains("a `promise` may be missing from the log"), "{text}");
        }
    }
}

#[test]
fn promise_does_not_count_for_its_own_entries() {
    let log = Log::new().promise("A0", [0, 0], &[]).promise("A1", [0, 0], &[X_IN_FIRST_BALLOT]);
    log.assert_breaks(LogRule::ReportWasProposed);
}

#[test]
fn entries_of_a_promise_are_checked_in_order() {
    let log = proposed().promise("A0", [1, 0], &[]).promise("A1", [1, 0], &[]);
    let log = log.promise("A0", [2, 0], &[X_IN_FIRST_BALLOT]).promise("A1", [2, 0], &[]);
    // Ballot [2, 0] may have y only once y has been proposed above the report of x.
    let (lower, higher) = (([1, 0], 1, "y"), ([2, 0], 1, "y"));
    log.clone().promise("A2", [3, 0], &[lower, higher]).assert_passes();
    log.promise("A2", [3, 0], &[higher, lower]).assert_breaks(LogRule::ReportWasProposed);
}

#[test]
fn promise_with_two_commands_for_one_ballot_is_quoted_once() {
    let log = Log::new().elect().promise("A2", [1, 0], &[X_IN_FIRST_BALLOT, ([0, 0], 1, "y")]);
    let text = log.assert_breaks(LogRule::ReportWasProposed);
    assert!(text.starts_with(r#"error: A2 reports "y", which was not proposed"#), "{text}");
    assert_eq!(text.matches(r#"{"event""#).count(), 1, "{text}");
}
