//! Tests each [`LogRule`] on small event logs: some that break it, and similar ones that pass.

use paxoscope::cli::log_check::{LogRule, check_log};
use serde_json::{Value, json};

use super::Log;

/// A0 voted for A in ballot [0, 0], and A1 for B in ballot [0, 1]. Neither is chosen.
fn split_vote() -> Log {
    Log::new()
        .elect()
        .propose("L0", [0, 0], 1, "A")
        .vote("A0", [0, 0], 1, "A")
        .promise("A1", [0, 1], &[])
        .promise("A2", [0, 1], &[])
        .propose("L1", [0, 1], 1, "B")
        .vote("A1", [0, 1], 1, "B")
}

/// After [`split_vote`], A0 and A1 report their votes in ballot [1, 0].
fn split_vote_reported() -> Log {
    split_vote().promise("A0", [1, 0], &[([0, 0], 1, "A")]).promise(
        "A1",
        [1, 0],
        &[([0, 1], 1, "B")],
    )
}

#[test]
fn ballots_are_signed_and_compared_left_to_right() {
    let log = Log::new().promise("A0", [-1, 9], &[]).promise("A0", [2, -1], &[]).promise(
        "A0",
        [10, -2],
        &[],
    );
    log.assert_passes();
    log.promise("A0", [9, 99], &[]).assert_breaks(LogRule::PromiseNotBelowBallot);
}

#[test]
fn vote_without_a_promise_raises_the_ballot() {
    let log = Log::new().elect().propose("L0", [0, 0], 1, "A").vote("A2", [0, 0], 1, "A");
    log.assert_passes();
    log.promise("A2", [-1, 0], &[([0, 0], 1, "A")]).assert_breaks(LogRule::PromiseNotBelowBallot);
}

#[test]
fn promise_that_reports_only_an_older_vote_gets_the_ballot_of_the_missing_one() {
    let log = split_vote().promise("A0", [1, 0], &[([0, 0], 1, "A")]).promise("A2", [1, 0], &[]);
    let log = log.propose("L0", [1, 0], 1, "A").vote("A0", [1, 0], 1, "A");
    let log = log.promise("A0", [1, 1], &[([0, 0], 1, "A")]);
    let text = log.assert_breaks(LogRule::ReportsHighestVotes);
    assert!(text.contains(r#"instead of its vote for "A" in ballot [1, 0]"#), "{text}");
}

#[test]
fn vote_below_the_promise_fails() {
    split_vote().vote("A2", [0, 0], 1, "A").assert_breaks(LogRule::VoteNotBelowBallot);
}

#[test]
fn vote_must_match_a_proposal() {
    for (ballot, slot, command) in [([0, 1], 1, "A"), ([0, 1], 1, "b"), ([0, 2], 1, "B")] {
        split_vote().vote("A1", ballot, slot, command).assert_breaks(LogRule::VoteWasProposed);
    }
}

#[test]
fn error_for_a_vote_that_keeps_an_earlier_command_names_that_cause() {
    let text = split_vote().vote("A0", [0, 1], 1, "A").assert_breaks(LogRule::VoteWasProposed);
    assert!(text.contains("keeping the command of an earlier vote"), "{text}");
}

#[test]
fn promise_reports_only_proposed_pvalues() {
    for unproposed in [([0, 1], 1, "A"), ([0, 0], 1, "B"), ([0, 2], 2, "A")] {
        split_vote()
            .promise("A0", [1, 0], &[([0, 0], 1, "A"), unproposed])
            .assert_breaks(LogRule::ReportWasProposed);
    }
}

#[test]
fn promise_may_omit_all_but_the_highest_vote_in_a_slot() {
    let log = split_vote().vote("A0", [0, 1], 1, "B");
    log.clone().promise("A0", [1, 0], &[([0, 1], 1, "B")]).assert_passes();
    log.promise("A0", [1, 0], &[([0, 0], 1, "A")]).assert_breaks(LogRule::ReportsHighestVotes);
}

/// A0 voted for A, but B is chosen, in ballot [0, 1].
fn outvoted() -> Log {
    split_vote().vote("A2", [0, 1], 1, "B")
}

fn promise_with_chosen(node: &str, command: &str) -> Value {
    json!({"event": "promise", "node": node, "ballot": [1, 0], "accepted": [], "chosen": [[1, command]]})
}

#[test]
fn promise_may_report_a_chosen_command_instead_of_a_vote() {
    let log = outvoted().line(promise_with_chosen("A0", "B")).line(promise_with_chosen("A1", "B"));
    log.clone().propose("L0", [1, 0], 1, "B").assert_passes();
    for other in ["A", "C"] {
        log.clone().propose("L0", [1, 0], 1, other).assert_breaks(LogRule::HighestReportedCommand);
    }
}

#[test]
fn command_reported_as_chosen_must_be_chosen() {
    for (log, command) in [(split_vote(), "B"), (outvoted(), "A")] {
        log.line(promise_with_chosen("A0", command))
            .assert_breaks(LogRule::ReportedAsChosenIsChosen);
    }
}

#[test]
fn learned_entry_that_is_logged_with_a_wrong_ballot_or_left_out_gets_advice() {
    let cases = [
        (&[([0, 0], 1, "B")][..], LogRule::ReportWasProposed),
        (&[], LogRule::ReportsHighestVotes),
    ];
    for (accepted, rule) in cases {
        let advice = r#"log the entry as "chosen": [[1, "B"]]"#;
        let text = outvoted().promise("A0", [1, 0], accepted).assert_breaks(rule);
        assert!(text.contains(advice), "{text}");
        assert_eq!(text.contains("from_slot"), accepted.is_empty(), "{text}");
        let text = split_vote().promise("A0", [1, 0], accepted).assert_breaks(rule);
        assert!(!text.contains("help:"), "{text}");
    }
}

#[test]
fn shared_ballot_error_names_both_leaders_and_both_lines() {
    let log = Log::new().elect().propose("L0", [0, 0], 1, "A").propose("L1", [0, 0], 2, "B");
    let text = log.assert_breaks(LogRule::OneLeaderPerBallot);
    assert!(text.starts_with("error: L1 and L0 both"), "{text}");
    assert!(text.contains("4 | {") && text.contains("5 | {"), "{text}");
}

#[test]
fn proposal_may_be_repeated_but_not_changed() {
    let log = split_vote().propose("L0", [0, 0], 1, "A");
    log.assert_passes();
    log.propose("L0", [0, 0], 1, "B").assert_breaks(LogRule::OneCommandPerBallot);
}

#[test]
fn repeated_promises_and_votes_count_once() {
    let promises = Log::new().promise("A0", [0, 0], &[]).promise("A0", [0, 0], &[]);
    promises.propose("L0", [0, 0], 1, "A").assert_breaks(LogRule::QuorumOfPromises);
    split_vote()
        .vote("A1", [0, 1], 1, "B")
        .decide("L1", 1, "B")
        .assert_breaks(LogRule::QuorumOfVotes);
}

#[test]
fn proposing_a_lower_ballots_command_cites_the_conflicting_promises() {
    split_vote_reported().propose("L0", [1, 0], 1, "B").assert_passes();
    let log = split_vote_reported().line("other output").line("").propose("L0", [1, 0], 1, "A");
    let expected = r#"error: L0 proposes "A" for slot 1, but the highest reported vote is for "B"
  --> run.log:14:66
   |
10 | {"event":"promise","node":"A0","ballot":[1,0],"accepted":[[[0,0],1,"A"]]}
   |                                                           ------------- A0 had voted for "A" in ballot [0, 0]
11 | {"event":"promise","node":"A1","ballot":[1,0],"accepted":[[[0,1],1,"B"]]}
   |                                                           ------------- A1 had voted for "B" in ballot [0, 1]
...
14 | {"event":"propose","node":"L0","ballot":[1,0],"slot":1,"command":"A"}
   |                                                                  ^^^
   |
   = rule: a leader proposes the command with the highest reported ballot (needed for PMMC invariant C2)
   = usual causes: preferring the leader's own proposal, using only the last p1b, merging the p1b replies without comparing ballots slot by slot, or counting a stale or duplicated p1b
   = see: paxoscope lesson preemption"#;
    let text = log.assert_breaks(LogRule::HighestReportedCommand);
    assert_eq!(text.lines().map(str::trim_end).collect::<Vec<_>>().join("\n"), expected);
}

#[test]
fn any_quorum_of_promises_can_justify_a_proposal() {
    let log = split_vote_reported().promise("A2", [1, 0], &[]);
    log.clone().propose("L0", [1, 0], 1, "A").assert_passes();
    log.propose("L0", [1, 0], 1, "C").assert_breaks(LogRule::HighestReportedCommand);
}

#[test]
fn chosen_command_may_be_proposed_regardless_of_the_promises() {
    let log = Log::new().elect().propose("L0", [0, 0], 1, "A").vote("A0", [0, 0], 1, "A");
    let log = log.promise("A0", [2, 0], &[([0, 0], 1, "A")]);
    let truncated =
        json!({"event": "promise", "node": "A1", "ballot": [2, 0], "accepted": [], "from_slot": 2});
    let log = log.line(truncated);
    log.clone().propose("L1", [2, 0], 1, "A").assert_breaks(LogRule::PromisesCoverSlot);
    log.vote("A2", [0, 0], 1, "A").propose("L1", [2, 0], 1, "A").assert_passes();
}

#[test]
fn promise_neither_reports_nor_counts_below_from_slot() {
    let truncated = |from_slot| json!({"event": "promise", "node": "A1", "ballot": [1, 1], "accepted": [], "from_slot": from_slot});
    let chosen = Log::new().elect().choose(1, "A").promise("A2", [1, 1], &[]);
    chosen.clone().line(truncated(1)).assert_breaks(LogRule::ReportsHighestVotes);
    let log = chosen.line(truncated(2));
    log.clone().propose("L1", [1, 1], 2, "B").assert_passes();
    log.clone().propose("L1", [1, 1], 1, "A").assert_passes();
    let text = log.propose("L1", [1, 1], 1, "B").assert_breaks(LogRule::PromisesCoverSlot);
    assert!(text.contains("lesson garbage-collection") && !text.contains("duplicated"), "{text}");
    assert!(text.contains("does not count for slot 1"), "{text}");
}

#[test]
fn votes_in_different_ballots_are_not_a_quorum() {
    let log = split_vote_reported().propose("L0", [1, 0], 1, "B").vote("A0", [1, 0], 1, "B");
    log.decide("L0", 1, "B").assert_breaks(LogRule::QuorumOfVotes);
}

#[test]
fn declared_quorum_sizes_and_first_slot_replace_the_defaults() {
    let cluster = json!({"event": "cluster", "acceptors": ["A0", "A1", "A2"], "first_slot": 0, "phase1_quorum": 3, "phase2_quorum": 1});
    let log = Log::with_cluster(&cluster.to_string()).elect();
    log.clone().propose("L0", [0, 0], 0, "A").assert_breaks(LogRule::QuorumOfPromises);
    let log =
        log.promise("A2", [0, 0], &[]).propose("L0", [0, 0], 0, "A").vote("A0", [0, 0], 0, "A");
    log.decide("L0", 0, "A").apply(0, "A").assert_passes();
}

#[test]
fn missing_quorum_error_names_the_usual_causes_and_unlogged_local_messages() {
    let promised = Log::new().promise("A1", [0, 0], &[]);
    let text =
        promised.clone().propose("A0", [0, 0], 1, "A").assert_breaks(LogRule::QuorumOfPromises);
    assert!(text.contains("counting a stale p1b"), "{text}");
    assert!(text.contains("staying active after moving to a new ballot"), "{text}");
    assert!(
        text.contains("handle its own p1a as any acceptor does, and log that promise"),
        "{text}"
    );
    for proposer in ["L0", "A1"] {
        let text = promised
            .clone()
            .propose(proposer, [0, 0], 1, "A")
            .assert_breaks(LogRule::QuorumOfPromises);
        assert!(!text.contains("help:"), "{text}");
    }
    let text = split_vote().decide("A2", 1, "B").assert_breaks(LogRule::QuorumOfVotes);
    assert!(text.contains("counting a duplicated p2b twice"), "{text}");
    assert!(text.contains("handle its own p2a as any acceptor does, and log that vote"), "{text}");
}

#[test]
fn only_the_chosen_command_may_be_applied() {
    split_vote().apply(1, "B").assert_breaks(LogRule::ApplyChosen);
    Log::new().elect().choose(1, "A").apply(1, "B").assert_breaks(LogRule::ApplyChosen);
}

#[test]
fn replica_skips_exactly_the_noops_and_duplicates() {
    let mut log = Log::new().elect();
    for (slot, command) in
        [(4, "noop"), (3, "A"), (2, "noop"), (1, "A"), (5, "B"), (6, "C"), (8, "D")]
    {
        log = log.choose(slot, command);
    }
    log.clone().apply(2, "noop").assert_breaks(LogRule::ApplyInOrder);
    let log = log.apply(1, "A");
    log.clone().apply(2, "noop").apply(4, "noop").assert_passes();
    log.clone().apply(3, "A").assert_breaks(LogRule::ApplyOnce);
    log.clone().apply(6, "C").assert_breaks(LogRule::ApplyInOrder);
    log.apply(5, "B").apply(6, "C").apply(8, "D").assert_breaks(LogRule::ApplyInOrder);
}

#[test]
fn noop_may_be_written_in_any_letter_case() {
    let log = Log::new().elect().choose(1, "NOOP").choose(2, "NOOP").choose(3, "NoOp");
    log.choose(4, "A").apply(1, "NOOP").apply(2, "NOOP").apply(4, "A").assert_passes();
}

#[test]
fn only_resume_lets_a_replica_go_back_or_jump_ahead() {
    let log = Log::new().elect().choose(1, "A").choose(2, "B").choose(3, "C").apply(1, "A");
    log.clone().apply(1, "A").assert_breaks(LogRule::ApplyInOrder);
    log.resume(1).apply(1, "A").resume(3).apply(3, "C").assert_passes();
}

#[test]
fn replica_that_has_just_logged_a_resume_is_not_told_to_log_one() {
    let log = Log::new().elect().choose(1, "A").choose(2, "B").choose(3, "C");
    for (slot, command) in [(1, "A"), (3, "C")] {
        let advises_resume = |log: Log| {
            log.apply(slot, command).assert_breaks(LogRule::ApplyInOrder).contains("log a `resume`")
        };
        assert!(!advises_resume(log.clone().resume(2)));
        assert!(advises_resume(log.clone().resume(1).apply(1, "A")));
    }
}

#[test]
fn replica_cannot_resume_beyond_a_slot_that_is_not_chosen() {
    let log = Log::new().elect().choose(1, "A").choose(3, "C").resume(2);
    for slot in [3, 4] {
        let text = log.clone().resume(slot).assert_breaks(LogRule::ResumeAfterChosen);
        assert!(text.contains("nothing is chosen for slot 2"), "{text}");
    }
    log.choose(2, "B").resume(4).assert_passes();
}

#[test]
fn summary_counts_events_and_names_the_lowest_open_slot() {
    let log = Log::new()
        .elect()
        .choose(1, "A")
        .propose("L0", [0, 0], 3, "C")
        .propose("L0", [0, 0], 2, "B")
        .decide("L0", 1, "A");
    assert_eq!(
        check_log(log.text.as_bytes()).unwrap().to_string(),
        "no violation found in 2 promise, 3 propose, 2 vote, 1 decide and 0 apply events; \
         slots chosen: 1; slot 2 was proposed but never chosen"
    );
}

#[test]
fn long_promise_is_truncated_to_the_relevant_pvalue() {
    let command = "é".repeat(10_000);
    let mut log = Log::new().elect();
    let mut accepted = Vec::new();
    for slot in 1..=200 {
        let command = if slot == 100 { &command } else { "noop" };
        log = log.choose(slot, command);
        accepted.push(([0, 0], slot, command));
    }
    let log = log.promise("A0", [1, 1], &accepted).promise("A2", [1, 1], &[]).propose(
        "L1",
        [1, 1],
        100,
        "B",
    );
    let text = log.assert_breaks(LogRule::HighestReportedCommand);
    assert!(text.contains(r#"{"event":"promise","node":"A0""#), "{text}");
    assert!(text.contains(r#"[[0,0],100,"ééé"#), "{text}");
    assert!(text.lines().all(|line| line.chars().count() < 300), "{text}");
}

#[test]
fn control_characters_in_names_and_commands_are_escaped() {
    let hostile = "\u{1b}[2J\u{9b}\r\n\u{7f}\u{202e}";
    let text = Log::new().decide(hostile, 1, hostile).assert_breaks(LogRule::QuorumOfVotes);
    assert!(!text.contains(['\u{1b}', '\u{9b}', '\r', '\u{7f}', '\u{202e}']), "{text:?}");
    assert!(text.lines().next().unwrap().ends_with("in one ballot"), "{text:?}");
}

#[test]
fn program_with_a_promise_per_slot_is_told_to_write_a_log_per_slot() {
    let log = Log::new().elect().choose(1, "A");
    let with_higher_ballot = log.clone().promise("A2", [0, 1], &[]);
    for text in [
        log.promise("A0", [0, 1], &[]).assert_breaks(LogRule::ReportsHighestVotes),
        with_higher_ballot
            .clone()
            .vote("A2", [0, 0], 1, "A")
            .assert_breaks(LogRule::VoteNotBelowBallot),
        with_higher_ballot.promise("A2", [0, 0], &[]).assert_breaks(LogRule::PromiseNotBelowBallot),
    ] {
        assert!(text.contains("one log per slot"), "{text}");
    }
    let cluster = json!({"event": "cluster", "acceptors": ["A0", "A1", "A2"], "first_slot": 2});
    Log::with_cluster(&cluster.to_string()).elect().choose(2, "B").apply(2, "B").assert_passes();
}

#[test]
fn error_that_a_faulty_log_can_also_cause_names_that_cause() {
    let log = Log::new().elect().choose(1, "A").choose(2, "A").apply(1, "A");
    let text = log.clone().apply(2, "A").assert_breaks(LogRule::ApplyOnce);
    assert!(text.contains("if R0 skipped this duplicate"), "{text}");
    let text = log.apply(1, "A").assert_breaks(LogRule::ApplyInOrder);
    assert!(text.contains("the log must hold one run"), "{text}");
    let text = split_vote().vote("A2", [0, 0], 1, "A").assert_breaks(LogRule::VoteNotBelowBallot);
    assert!(text.contains("if A2 only copied this entry"), "{text}");
}

#[test]
fn proposal_without_any_promise_is_not_blamed_on_duplicated_replies() {
    let text = Log::new().propose("L0", [0, 0], 1, "A").assert_breaks(LogRule::QuorumOfPromises);
    assert!(text.contains("no acceptor has promised") && !text.contains("duplicated"), "{text}");
}

#[test]
fn proposal_may_follow_a_command_that_is_reported_in_two_ballots() {
    Log::new()
        .elect()
        .propose("L0", [0, 0], 1, "A")
        .vote("A0", [0, 0], 1, "A")
        .promise("A0", [1, 0], &[([0, 0], 1, "A")])
        .promise("A1", [1, 0], &[])
        .propose("L0", [1, 0], 1, "A")
        .vote("A1", [1, 0], 1, "A")
        .promise("A0", [2, 1], &[([0, 0], 1, "A")])
        .promise("A1", [2, 1], &[([1, 0], 1, "A")])
        .propose("L1", [2, 1], 1, "A")
        .assert_passes();
}

#[test]
fn usual_causes_of_a_missing_quorum_begin_with_its_size() {
    let one_promise = Log::new().promise("A0", [0, 0], &[]);
    let texts = [
        one_promise.propose("L0", [0, 0], 1, "A").assert_breaks(LogRule::QuorumOfPromises),
        split_vote().decide("A2", 1, "B").assert_breaks(LogRule::QuorumOfVotes),
    ];
    for text in texts {
        assert!(text.contains("usual causes: using a quorum that is too small"), "{text}");
    }
}

#[test]
fn deposed_leader_that_votes_in_its_own_ballot_is_not_told_to_stop_logging_the_vote() {
    let log = Log::new().elect().propose("A0", [0, 0], 1, "A");
    let log = log.promise("A0", [1, 2], &[]).promise("A1", [1, 2], &[]);
    for (voter, owns_ballot) in [("A0", true), ("A1", false)] {
        let log = log.clone().vote(voter, [0, 0], 1, "A");
        let text = log.assert_breaks(LogRule::VoteNotBelowBallot);
        assert_eq!(text.contains("counting its own vote"), owns_ballot, "{text}");
        assert_eq!(text.contains("don't log it"), !owns_ballot, "{text}");
    }
}

#[test]
fn vote_that_a_promise_reports_as_chosen_is_underlined_in_that_list() {
    let promise = json!({"event": "promise", "node": "A0", "ballot": [1, 1], "accepted": [],
        "chosen": [[1, "A"], [2, "B"]]});
    let log = Log::new().elect().choose(1, "A").choose(2, "B").line(promise);
    let log = log.promise("A2", [1, 1], &[]).propose("L1", [1, 1], 2, "C");
    let text = log.assert_breaks(LogRule::HighestReportedCommand);
    let lines: Vec<_> = text.lines().collect();
    let label = lines.iter().position(|line| line.contains("A0 had voted")).unwrap();
    let underline = lines[label].find('-').unwrap()..=lines[label].rfind('-').unwrap();
    assert_eq!(&lines[label - 1][underline], r#"[2,"B"]"#, "{text}");
}
