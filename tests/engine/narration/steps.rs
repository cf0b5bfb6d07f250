//! Checks the exact sentences that describe each kind of step.

use std::fmt::Write;

use insta::assert_snapshot;
use paxoscope::engine::narration::{
    HideableConcept, describe_upcoming_action, narrate_step, preview_action_narration,
    summarize_step,
};
use paxoscope::engine::sim::Detail;

use super::{
    L0_IS_ELECTED, L1_IS_NEARLY_ELECTED, RIVAL_PROPOSALS, Run, default_view, view_showing_only,
};

/// Plays `script` line by line, and lists every text for the last action of each line.
fn transcript(mut run: Run, script: &str) -> String {
    let mut text = String::new();
    for line in script.lines() {
        let step = run.play(line).unwrap();
        let world = &step.before.world;
        let mut rows = vec![
            ("next", describe_upcoming_action(&default_view(), world, &step.action)),
            ("last", narrate_step(&default_view(), &step)),
            ("event", summarize_step(&default_view(), &step)),
        ];
        if let Some(envelope) = step.action.envelope() {
            let labels = Detail::ON_SCREEN
                .map(|detail| default_view().notation(detail).message(&envelope.message));
            rows.push(("labels", labels.join("  ")));
        }
        for (name, row) in rows {
            writeln!(text, "{name:>6}  {row}").unwrap();
        }
        text.push('\n');
    }
    text
}

#[test]
fn request_is_narrated_from_submission_to_response() {
    let transcript = transcript(
        Run::new("cluster: (clients: 2)", ""),
        "submit C0 put k1 v1
        deliver C0>R0
        deliver R0>L0
        elect L0
        deliver L0>A0
        deliver A0>L0
        deliver L0>A1; deliver A1>L0
        deliver L0>A2 p2a
        deliver A2>L0
        deliver L0>A2; deliver A2>L0
        deliver L0>A0
        deliver L0>A1
        deliver A0>L0
        deliver A1>L0
        deliver L0>R0
        deliver R0>C0
        submit C1 get k1; deliver C1>R0; deliver R0>L0
        submit C1 B",
    );
    assert_snapshot!(transcript);
}

#[test]
fn leader_change_is_narrated() {
    let transcript = transcript(
        Run::new(RIVAL_PROPOSALS, &format!("{L0_IS_ELECTED}; deliver L0>A0 p2a; elect L1")),
        "deliver L1>A0
        deliver A0>L1
        deliver L1>A1; deliver A1>L1
        deliver L0>A1 p2a
        deliver A1>L0
        deliver A0>L0
        deliver L1>A2 p1a; deliver L0>A2 p1a
        ping L0
        deliver L0>L1
        deliver L1>L0
        timeout L0",
    );
    assert_snapshot!(transcript);
}

#[test]
fn faults_and_timers_are_narrated() {
    let transcript = transcript(
        Run::new(RIVAL_PROPOSALS, L0_IS_ELECTED),
        "drop L0>A2 p2a
        duplicate L0>A2 p1a
        resend L0
        resend L1
        crash A1
        drop L0>A1 p2a
        crash A0
        restart A1
        restart L0
        partition A0 L0 | A1 A2 L1 R0 R1
        heal
        option bugs +amnesia
        restart A0
        wipe A1
        option window 3",
    );
    assert_snapshot!(transcript);
}

#[test]
fn gaps_and_displaced_commands_are_narrated() {
    let setup = format!(
        "submit C0 put k a; submit C1 put k b; deliver C0>R0; deliver C1>R1; deliver C1>R0;
        deliver R1>L0; deliver R0>L0 propose(2, B); {L0_IS_ELECTED};
        deliver L0>A0 p2a(0.0, 1, B); deliver L0>A1 p2a(0.0, 1, B); deliver A0>L0; deliver A1>L0;
        deliver L0>A0; deliver L0>A1; deliver A0>L0; deliver A1>L0"
    );
    let transcript = transcript(
        Run::new("cluster: (clients: 2)", &setup),
        "deliver R0>L0
        deliver L0>R1 decision(2, B)
        deliver L0>R0 decision(1, B)
        deliver L0>R0",
    );
    assert_snapshot!(transcript);
}

#[test]
fn narration_names_the_commands_that_a_new_leader_must_repropose() {
    let fields = r#"actions: ["propose L0 1 put k a", "propose L0 2 put k b"]"#;
    let accepts = "deliver L0>A0 p2a(0.0, 1, A); deliver L0>A0 p2a(0.0, 2, B)";
    for (own_proposal, obligation) in [
        ("wait", "A for slot 1 and B for slot 2, as reported."),
        ("propose L1 1 B", "A, not B, because A0 reported ⟨0.0, 1, A⟩."),
    ] {
        let script = format!("{L0_IS_ELECTED}; {accepts}; {own_proposal}; {L1_IS_NEARLY_ELECTED}");
        assert_eq!(
            Run::new(fields, &script).narrate(&default_view(), "deliver A1>L1"),
            format!("L1 wins. It must propose {obligation}")
        );
    }
}

#[test]
fn full_window_is_attributed_to_the_missing_decision() {
    let script = format!(
        "submit C0 put k a; deliver C0>R0; deliver R0>L0; {L0_IS_ELECTED};
        deliver L0>A0 p2a; deliver L0>A1 p2a; deliver A0>L0; deliver A1>L0; deliver L0>R1"
    );
    let mut run = Run::new("options: (window: 1)", &script);
    assert_eq!(
        run.narrate(&default_view(), "submit C0 put k b; deliver C0>R0"),
        "R0 queues B: its window is full until it learns the decision for slot 1."
    );
}

#[test]
fn conflicting_pvalues_are_compared_by_ballot() {
    let script = format!(
        "{L0_IS_ELECTED}; deliver L0>A0 p2a;
        elect L1; deliver L1>A1; deliver L1>A2; deliver A1>L1; deliver A2>L1; deliver L1>A2 p2a;
        elect L0; deliver L0>A0 p1a(1.0); deliver L0>A2 p1a(1.0); deliver A0>L0 p1b"
    );
    let step = Run::new(RIVAL_PROPOSALS, &script).play("deliver A2>L0 p1b").unwrap();
    assert_eq!(
        narrate_step(&default_view(), &step),
        "L0 wins. It must propose B: the highest vote reported is ⟨0.1, 1, B⟩."
    );
}

#[test]
fn long_lists_are_summarized_as_a_count() {
    let proposals: Vec<String> =
        (1..=12).map(|slot| format!("\"propose L0 {slot} noop\"")).collect();
    let mut run = Run::new(&format!("actions: [{}]", proposals.join(", ")), L0_IS_ELECTED);
    for (slot, command) in (1..).zip('A'..='L') {
        run.play(&format!("deliver L0>A0 p2a(0.0, {slot}, {command})"));
    }
    assert_eq!(
        run.narrate(&default_view(), "restart L0; elect L0; deliver L0>A0"),
        "A0 adopts ballot 1.0 and reports 12 pvalues."
    );
    let p1b = run.message("A0>L0 p1b").message;
    assert_eq!(default_view().notation(Detail::Full).message(&p1b), "p1b(1.0, 12 pvalues)");
    assert_eq!(
        run.narrate(&default_view(), "deliver A0>L0 p1b; deliver L0>A1 p1a; deliver A1>L0 p1b"),
        "L0 wins. It must propose 12 commands for slots 1–12, as reported."
    );
}

#[test]
fn replies_to_an_earlier_election_are_ignored() {
    let mut run = Run::new(RIVAL_PROPOSALS, "elect L0; deliver L0>A0; elect L0");
    assert_eq!(
        run.narrate(&default_view(), "deliver A0>L0"),
        "L0 ignores the p1b because it has moved on from ballot 0.0."
    );
}

#[test]
fn preempted_scout_loses_its_election() {
    let mut run = Run::new(RIVAL_PROPOSALS, "elect L0; elect L1; deliver L1>A0; deliver L0>A0");
    assert_eq!(run.narrate(&default_view(), "deliver A0>L0"), "L0 is preempted by ballot 0.1.");
}

#[test]
fn servers_crash_and_restart_as_a_whole() {
    let mut run = Run::new("cluster: (servers: 3)", "crash S1");
    assert_eq!(run.narrate(&default_view(), "crash S0"), "S0 crashes.");
    assert_eq!(
        run.narrate(&default_view(), "restart S0"),
        "S0 restarts and recovers its state from disk."
    );
    let mut run = Run::new("cluster: (servers: 3), options: (start: run)", "crash S0");
    assert_eq!(
        run.narrate(&default_view(), "restart S0"),
        "S0 restarts. L0 starts an election with ballot 1.0."
    );
}

#[test]
fn preview_gives_the_outcome_or_why_the_action_is_not_enabled() {
    let mut run = Run::new(RIVAL_PROPOSALS, L0_IS_ELECTED);
    let p2a = run.action("deliver L0>A0 p2a");
    assert_eq!(
        preview_action_narration(&default_view(), &run.state, &p2a).to_string(),
        "A0 accepts ⟨0.0, 1, A⟩."
    );
    assert_eq!(
        preview_action_narration(&default_view(), &run.state, &run.action("elect L1")).to_string(),
        "L1 starts an election by sending p1a(0.1) to all acceptors."
    );
    run.play("crash A0");
    assert_eq!(
        preview_action_narration(&default_view(), &run.state, &p2a).to_string(),
        "The message can't be delivered while A0 is down."
    );
}

#[test]
fn hidden_concepts_and_processes_are_not_mentioned() {
    let view = view_showing_only(&["leaders.proposals"]);
    let mut run = Run::new(RIVAL_PROPOSALS, &format!("{L0_IS_ELECTED}; deliver L0>A0 p2a"));
    assert_eq!(
        run.narrate(&view, "resend L0"),
        "The timer at L0 fires. It resends p2a(⟨0.0, 1, A⟩) to 3 nodes."
    );
    assert_eq!(run.narrate(&view, "deliver L0>A1 p2a"), "A1 accepts ⟨0.0, 1, A⟩.");
}

#[test]
fn buggy_step_is_compared_with_correct_paxos_unless_rules_are_hidden() {
    let fields = format!("{RIVAL_PROPOSALS}, options: (bugs: [ignore_pvalues])");
    let script =
        format!("{L0_IS_ELECTED}; deliver L0>A0 p2a; deliver L0>A1 p2a; {L1_IS_NEARLY_ELECTED}");
    let step = Run::new(&fields, &script).play("deliver A1>L1").unwrap();
    let actual = "Ballot 0.1 has a majority. L1 proposes B for slot 1.";
    let correct = "L1 wins. It must propose A, not B, because A1 reported ⟨0.0, 1, A⟩.";
    let mut view = default_view();
    assert_eq!(narrate_step(&view, &step), format!("{actual} In correct Paxos: {correct}"));
    view.hide_concept(HideableConcept::RuleChanges);
    assert_eq!(narrate_step(&view, &step), actual);
}

#[test]
fn replica_announces_a_reconfiguration() {
    let script = format!(
        "reconfigure A0 A1 A3; deliver C0>R0; deliver R0>L0; {L0_IS_ELECTED};
        deliver L0>A0; deliver L0>A1; deliver A0>L0; deliver A1>L0"
    );
    let run = Run::new("cluster: (standby: 1)", &script);
    assert_eq!(
        preview_action_narration(&default_view(), &run.state, &run.action("deliver L0>R0"))
            .to_string(),
        "R0 performs reconfiguration A: A0, A1 and A3 take over at slot 6."
    );
}

#[test]
fn restarted_leader_ignores_a_ping() {
    let mut run = Run::after_unchecked("", "elect L0; deliver all; restart L0; ping L1");
    assert_eq!(
        run.narrate(&default_view(), "deliver L1>L0"),
        "L0 ignores the ping: it is neither active, scouting nor preempted."
    );
}

#[test]
fn request_for_a_missing_decision_is_not_called_a_retransmission() {
    let mut run = Run::new("", "put k a; deliver C0>R0");
    let narration = run.narrate(&default_view(), "resend R0");
    assert_eq!(narration, "The timer at R0 fires. It proposes again and asks about slot 1.");
}

#[test]
fn must_propose_is_said_only_of_commands_that_the_leader_did_not_already_want() {
    for (own, expected) in [
        ("", "L1 wins. It must propose A for slot 1 and B for slot 2, as reported."),
        ("propose L1 1 A;", "L1 wins. It must propose B, because A1 reported ⟨0.0, 2, B⟩."),
        (
            "propose L1 1 A; propose L1 2 B;",
            "L1 wins. It keeps A for slot 1 and B for slot 2, as reported.",
        ),
    ] {
        let script = format!(
            "propose L0 1 put k a; propose L0 2 put k b; {own} elect L0; deliver all; \
             elect L1; phase1 L1 A0; deliver L1>A1"
        );
        let mut run = Run::after_unchecked("", &script);
        assert_eq!(run.narrate(&default_view(), "deliver A1>L1"), expected);
    }
}

#[test]
fn voter_that_has_lost_its_disk_is_not_named_as_the_reporter() {
    for (acceptors, earlier, last, reporter) in [
        (3, "A0", "A1", "because A1"),
        (3, "A1", "A0", "because A1"),
        (5, "A0 A3", "A1", "because A1"),
        // A0 and A1 have both voted and replied, and the scout does not record who reported what.
        (5, "A0 A1", "A3", ": an acceptor"),
    ] {
        let script = format!(
            "propose L0 1 put k a; propose L1 1 put k b; elect L0; phase1 L0 A0 A1 A2; \
             phase2 L0 A0 A1; wipe A0; elect L1; phase1 L1 {earlier}; deliver L1>{last}"
        );
        let mut run = Run::after_unchecked(&format!("cluster: (acceptors: {acceptors})"), &script);
        let narration = run.narrate(&default_view(), &format!("deliver {last}>L1"));
        let expected = format!("{reporter} reported ⟨0.0, 1, A⟩.");
        assert!(narration.ends_with(&expected), "{narration}");
    }
}

#[test]
fn new_leader_names_only_the_slots_of_the_configuration_that_adopted_it() {
    let run = Run::after_unchecked(
        "cluster: (standby: 1, replicas: 1), options: (window: 1)",
        "elect L0; deliver all; reconfigure A0 A1 A3; deliver all; \
         put k a; deliver all; put k b; deliver all; restart L0; put k c; deliver all; \
         elect L0; phase1 L0 A0 A1; phase1 L0 A0; deliver L0>A1 p1a",
    );
    assert_eq!(
        preview_action_narration(&default_view(), &run.state, &run.action("deliver A1>L0"))
            .to_string(),
        "L0 wins. It must propose A, because A1 reported ⟨0.0, 1, A⟩."
    );
}

#[test]
fn decision_that_opens_the_window_pairs_each_proposal_with_its_slot() {
    let requests = "submit C0 put k v; deliver C0>R0; ".repeat(4);
    let decide = |slot| format!("deliver R0>L0 propose({slot}); deliver L0>A0; deliver A0>L0");
    let [first, second] = ["1, A", "2, B"].map(decide);
    let mut run = Run::new(
        "cluster: (acceptors: 1, leaders: 1, replicas: 1), options: (window: 2)",
        &format!("elect L0; deliver L0>A0; deliver A0>L0; {requests} {first}; {second}"),
    );
    run.play("deliver L0>R0 decision(2, B)");
    assert_eq!(
        run.narrate(&default_view(), "deliver L0>R0 decision(1, A)"),
        "R0 performs A, then B. It also proposes C for slot 3 and D for slot 4."
    );
}

#[test]
fn promise_counts_although_a_p2a_made_the_acceptor_adopt_the_ballot() {
    let mut run = Run::after_unchecked(
        "cluster: (standby: 1, replicas: 1, leaders: 1), options: (p2a: at_least, window: 1)",
        "elect L0; phase1 L0 A0 A1; drop L0>A2; reconfigure A1 A2 A3; deliver all; \
         put k a; deliver C0>R0; deliver R0>L0; phase1 L0 A1",
    );
    let text = run.narrate(&default_view(), "deliver L0>A2; deliver A2>L0");
    assert!(text.starts_with("Ballot 0.0 has a majority."), "{text}");
}
