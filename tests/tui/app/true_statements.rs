//! What the screen says and draws is true of the run: its sentences, pictures and numbers.

use std::time::Duration;

use paxoscope::engine::protocol::{Cluster, ProtocolOptions, Slot};
use paxoscope::engine::sim::{BackOff, TimingSettings};
use paxoscope::engine::timeline::next_timed_action;
use paxoscope::lesson::pseudocode_with_lesson_links;
use paxoscope::tui::app::Session;

use super::timed_mode::play_for_seconds;
use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{DrawnScreen, for_each_lesson_frame, sandbox, sandbox_after, slide};

/// Opens the scenario with these RON `fields`.
fn scenario(fields: &str) -> Tui {
    let text = format!("(format: 1, {fields})");
    Tui::of(Session::from_scenario_text("test", &text).unwrap().0)
}

/// Returns the notice after entering `line` in the command line.
fn reply_to(tui: &mut Tui, line: &str) -> String {
    tui.enter(":", line).app.notice().unwrap_or_default().to_owned()
}

/// Asks the model checker `question` in the command line, and returns its verdict.
fn verdict_on(tui: &mut Tui, question: &str) -> String {
    tui.enter(":", question).wait(0);
    tui.app.notice().unwrap_or_default().to_owned()
}

#[test]
fn network_is_called_empty_only_if_it_is() {
    for_each_lesson_frame(|tui| {
        let is_empty = tui.world().network().all_copies().next().is_none();
        tui.press("d");
        let is_called_empty = tui.app.notice() == Some("No message is in flight.");
        assert_eq!(is_called_empty, is_empty, "{}", tui.text());
        if tui.app.overlay().is_some() {
            tui.press("esc");
        }
    });
    sandbox_after("elect L0; partition L0 | A0 A1 A2").press("1").does_not_show("No message is in");
}

#[test]
fn deposed_leader_is_not_said_to_have_a_majority_or_to_lack_a_command() {
    sandbox().press("> n L 0 A 0 enter > > > h > space").does_not_show("has a majority");
    let mut tui = sandbox();
    tui.press("> n L 0 R 0 A 0 enter > > > space space space").does_not_show("needs a command");
}

#[test]
fn prompts_and_announcements_promise_only_what_follows() {
    sandbox().press("> p").shows("take over from L0").does_not_show("ballot above");
    let mut tui = sandbox_after("option bugs +reuse_ballot; elect L0; deliver all; restart L0");
    tui.press("esc").shows("starts an election").does_not_show("there has been none");
}

#[test]
fn restored_link_is_named() {
    let mut tui = sandbox();
    tui.press("space x 2 x 3 x up").shows("A2 is reconnected to L0");
    tui.press("enter").shows("A2 is reconnected to L0").does_not_show("partitioned");
}

#[test]
fn only_the_acceptor_of_a_server_is_said_to_lose_its_disk() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(3, 1));
    tui.apply("elect L0; wipe S0").shows("A0 loses its disk").does_not_show("S0 loses");
}

#[test]
fn missing_request_is_blamed_on_the_crash_that_lost_it() {
    let reply = reply_to(&mut sandbox_after("crash A0; elect L0"), "phase1 L0 A0 A1");
    assert!(reply.contains("is lost") && !reply.contains("elect"), "{reply}");
}

#[test]
fn none_does_not_abbreviate_a_ballot() {
    let mut tui = sandbox_after("elect L0; propose L0 1 A; phase1 L0 A0 A1; deliver L0>A0 p2a");
    let reply = reply_to(&mut tui, "drop A0>L0 p2b(none, 1)");
    assert!(reply.contains("is in flight"), "{reply}");
    let mut tui = sandbox_after("elect L0; propose L0 1 A; phase1 L0 A0 A1; deliver L0>A2 p2a");
    tui.apply("drop A2>L0 p2b(none, 1)");
}

#[test]
fn side_of_a_partition_says_which_quorum_it_lacks() {
    let mut tui = scenario("options: (phase1_quorum: 3, phase2_quorum: 1)");
    tui.apply("partition L0 A0 R0 | L1 A1 A2 R1");
    assert_eq!(tui.text().matches("no phase 1 quorum").count(), 2, "{}", tui.text());
}

#[test]
fn options_menu_describes_the_acceptors_that_are_voting_and_the_disk_that_a_bug_erases() {
    let mut tui = scenario("cluster: (standby: 2), options: (window: 1)");
    tui.apply("elect L0; submit C0 reconfigure A0 A1 A2 A3 A4; deliver all");
    tui.press("o down down down right up up up").shows("A quorum is 3 of 5");
    tui.press("right").shows("A quorum is 3 of 4");
    sandbox_after("option bugs +amnesia").press("o up").shows("lost (bug)");
}

#[test]
fn message_on_a_cut_link_stays_at_its_acceptor() {
    let mut tui = sandbox();
    let screen = DrawnScreen::of(tui.press("space x 3"));
    let a2 = screen.node_area("A2".parse().unwrap());
    let walls = screen.lane_cells("║");
    assert!(!walls.is_empty() && walls.iter().all(|wall| wall.x >= a2.x), "{screen}");
}

#[test]
fn sequence_diagram_shows_who_missed_a_message() {
    let mut tui = sandbox_after("elect L0; drop L0>A1");
    tui.resize(170, 48).press("tab tab").shows("⊘");
    let mut tui = sandbox_after("partition L0 A0 | A1 A2; elect L0");
    tui.resize(170, 48).press("tab tab m").shows("(p1a to A1 and A2 lost)");
}

#[test]
fn long_name_in_the_log_keeps_its_mark() {
    let mut tui = scenario(r#"names: ["withdraw", "deposits"]"#);
    tui.resize(120, 36).apply("elect L0; put k v; deliver all; put k w; deliver C0>R0");
    tui.shows("…?");
}

#[test]
fn badge_of_a_slow_leader_shows_its_preemption() {
    sandbox().press("> f l L 0 p L 0 end").shows("PREEMPTED");
}

#[test]
fn what_if_on_a_slide_counts_the_same_messages_in_its_caption_and_its_costs() {
    let mut tui = slide(39, 2);
    tui.press("o right right enter").has_caption("takes 14 messages");
    let costs = tui.run_tree().costs().commands;
    assert_eq!(costs.values().next_back().unwrap().messages, 14);
}

#[test]
fn direct_proposal_is_timed_from_its_arrival() {
    let tui = sandbox_after(
        "elect L0; deliver all; propose L0 1 A; deliver all; propose L0 2 B; deliver all",
    );
    let costs = tui.run_tree().costs().commands;
    let delays: Vec<_> = costs.values().map(|cost| cost.message_delays_to_complete).collect();
    assert_eq!(delays, [Some(4), Some(4)]);
}

#[test]
fn election_costs_the_same_if_it_starts_before_the_first_step() {
    let mut tui = scenario("cluster: (leaders: 1), options: (start: run)");
    let costs = tui.apply("deliver all").run_tree().costs().elections;
    let cost = costs.values().next().unwrap();
    assert_eq!((cost.messages, cost.message_delays_to_complete), (6, Some(2)));
}

#[test]
fn decided_command_is_said_to_wait_for_an_election_only_if_its_decision_is_lost() {
    let mut tui = sandbox();
    let costs = tui.press("> > p enter end").repeat("space", 5).run_tree().costs().commands;
    assert_eq!(costs.values().next().unwrap().election_delays, 0);

    let tui = sandbox_after(
        "elect L0; deliver all; put k v; deliver C0>R0; deliver R0>L0; deliver R0>L1; \
         phase2 L0 A0 A1; drop L0>R0; drop L0>R1; crash L0; elect L1; deliver all",
    );
    assert!(tui.run_tree().costs().commands.values().next().unwrap().election_delays > 0);
}

#[test]
fn costs_say_what_they_leave_out() {
    let mut tui = sandbox_after("option garbage_collection true");
    tui.resize(120, 36).press_until("tab", 6, |tui| tui.text().contains("message delays"));
    tui.shows("Not counted: progress and collect");

    let mut tui = sandbox_after("crash A0; crash A1; crash L1");
    tui.resize(120, 36).press("t g").wait(15_000);
    tui.does_not_show("the last 20 s").wait(10_000);
    tui.shows("the last 20 s");
}

#[test]
fn plot_has_no_bar_for_an_unfinished_second() {
    let bar_count = |tui: &Tui| {
        let text = tui.text();
        let panel = text.lines().flat_map(|line| line.chars().skip(120));
        panel.filter(|char| ('▁'..='█').contains(char)).count()
    };
    let mut tui = sandbox();
    play_for_seconds(tui.resize(170, 48).press("t g"), 3).wait(100);
    let after_three_seconds = bar_count(&tui);
    assert!(after_three_seconds > 0, "{}", tui.text());
    tui.wait(800);
    assert_eq!(bar_count(&tui), after_three_seconds, "{}", tui.text());
}

#[test]
fn violation_does_not_hide_that_the_run_is_not_saved() {
    let mut tui = sandbox_after("option bugs +amnesia");
    tui.app.set_save_error(Some("the disk is full".to_owned()));
    tui.press("B end").shows("SAFETY VIOLATION").shows("not saved");
}

#[test]
fn leader_that_can_forget_its_ballot_is_not_promised_progress() {
    sandbox_after(
        "option bugs +reuse_ballot; elect L0; elect L0; deliver all; restart L0; elect L0; \
         deliver all; submit C0 put k v; deliver all",
    )
    .does_not_show("can decide");
}

#[test]
fn stale_read_is_found_after_the_writer_has_restarted() {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.apply(
        "option bugs +local_reads; elect L0; deliver all; partition R1 | L0 L1 R0; \
         submit C0 put k v; deliver all; restart C0; submit C1 get k; deliver C1>R1; deliver R1>C1",
    );
    assert!(!tui.run_tree().state().monitor.violations().is_empty());
}

#[test]
fn model_checker_gives_true_reasons() {
    let mut tui = sandbox_after("elect L0; put k 1; deliver all; put k 2; deliver all");
    tui.press("/").paste("A is chosen for slot 2").pick("A is chosen for slot 2").wait(0);
    tui.shows("B is already chosen for slot 2");

    let verdict =
        verdict_on(&mut sandbox_after("option bugs +amnesia; crash L0"), "reach A0 0.0 x");
    assert!(!verdict.is_empty() && !verdict.contains("running replica"), "{verdict}");

    let verdict = verdict_on(&mut sandbox(), "reach A0 1 X, A1 2 Y");
    assert!(verdict.contains("In that state, a higher ballot that hears only"), "{verdict}");
}

#[test]
fn reset_during_a_duel_says_that_leaders_still_retry_at_once() {
    sandbox().press("> D z").shows("still retry at once");
}

#[test]
fn costs_keep_messages_and_delays_apart_after_a_long_duel() {
    let mut tui = sandbox();
    tui.press("D").repeat("space", 60).press("D").repeat("space", 40).repeat("tab", 5);
    tui.shows("46 6 + 10 election");
}

#[test]
fn faq_crashes_the_leader_that_the_slide_shows() {
    let mut tui = slide(33, 1);
    tui.press("/").pick("What if the leader crashes now?");
    assert!(!tui.is_up("L0"));
}

#[test]
fn review_asks_the_model_checker_a_question_that_earlier_steps_do_not_affect() {
    let say = lesson("review").pages.last().unwrap().say.to_string();
    let question = say.split('`').nth(1).unwrap();
    sandbox().press("> >").enter(":", question).shows("Yes, in");
}

#[test]
fn comparison_with_correct_paxos_is_whole_or_absent() {
    let mut tui = sandbox_after("option bugs +no_repropose");
    tui.press("B end left left left");
    tui.resize(100, 24).shows("and performs A.").does_not_show("In correct Paxos");
    tui.resize(200, 50).shows("In correct Paxos: R1 performs A. It also proposes");
}

#[test]
fn log_marks_a_slot_as_skipped_only_if_the_replica_skipped_it() {
    let decide_twice = "elect L0; put k v; deliver all; propose L0 2 A; deliver all";
    sandbox_after(decide_twice).resize(120, 32).shows("-A- = skipped");
    let mut tui = sandbox_after(&format!("option bugs +no_dedup; {decide_twice}"));
    tui.resize(120, 32).shows("log: [A, A]").does_not_show("-A-");

    // Switching the bug doesn't change what happened in the earlier slots.
    tui.apply("option bugs -no_dedup").does_not_show("-A-");
    let mut tui = sandbox_after(decide_twice);
    tui.apply("option bugs +no_dedup; propose L0 3 A; deliver all");
    tui.resize(120, 32).shows("log: [A, A]").shows("-A- = skipped");

    // R0 performs slot 1 again after the restart, and still skips slot 2.
    let mut tui = sandbox_after(&format!("option stable -replica.slot_out; {decide_twice}"));
    let screen = tui.apply("restart R0; put k w; deliver all").resize(120, 32).text();
    assert!(screen.lines().any(|row| row.contains("R0 ") && row.contains("-A-")), "{screen}");

    // With the bug, R0 performs slot 2 after its next restart.
    let screen = tui.apply("option bugs +no_dedup; restart R0; put k x; deliver all").text();
    let is_marked = |name| screen.lines().any(|row| row.contains(name) && row.contains("-A-"));
    assert!(!is_marked("R0 ") && is_marked("R1 "), "{screen}");
}

#[test]
fn measurements_include_the_current_step() {
    let mut tui = sandbox();
    tui.press("t").press_until("space", 80, |tui| tui.text().contains("receives the response"));
    tui.shows("latency ").shows(" ms");
}

#[test]
fn status_in_a_narrow_box_makes_sense() {
    sandbox().press(">").repeat("space", 5).press("n R 1 enter").shows("awaits slot 1");
}

#[test]
fn crashed_box_counts_the_fields_that_the_state_tab_has_on_disk() {
    let mut tui = sandbox_after("crash R1");
    tui.shows("4 fields on disk");
    assert_eq!(tui.resize(120, 50).press("i R 1").text().matches("(disk)").count(), 4);
}

#[test]
fn crashed_client_looks_crashed() {
    let mut tui = sandbox_after("put k v; crash C0");
    tui.resize(120, 32).shows("Client C0   crashed");
    // On a tall screen, a client has a box.
    tui.resize(120, 50).shows(" crashed ");
}

#[test]
fn garbage_collection_waits_only_for_a_majority_of_replicas() {
    let mut tui = Tui::sandbox(Cluster { replicas: 3, ..Cluster::default() });
    tui.apply("option garbage_collection true");
    tui.press_until("space", 100, |tui| tui.text().contains("waits to hear"));
    tui.shows("waits to hear from a majority");
}

#[test]
fn replica_that_learns_a_lost_decision_again_performs_nothing() {
    let mut tui = sandbox_after(
        "option stable -replica.decisions; elect L0; put k v; deliver all; restart R0; elect L1; \
         phase1 L1 A0 A1; phase2 L1 A0 A1; deliver L1>R0",
    );
    tui.shows("R0 learns that A is decided for slot 1.");
}

#[test]
fn pseudocode_starts_at_the_first_slot_of_the_run() {
    for (first_slot, text) in [(1, "1"), (0, "the first slot")] {
        let options = ProtocolOptions { first_slot: Slot(first_slot), ..Default::default() };
        let expected = format!("replica: slot_in = slot_out = {text}");
        assert!(pseudocode_with_lesson_links(&options).iter().any(|line| line.text == expected));
    }
}

#[test]
fn plot_marks_each_event_as_what_it_is() {
    let mut tui = sandbox();
    tui.resize(120, 36).press("t space").apply("partition L1 | A0, L1 | A1");
    tui.apply("partition L1 | A0").shows("s: links restored");
    tui.apply("wipe A2").shows("s: A2 loses its disk");
}

#[test]
fn scale_of_a_plot_keeps_its_leading_digits() {
    let mut tui = Tui::pages(
        r#"Page(title: "Plot", say: "Words.", timed: (
            cluster: (leaders: 1, clients: 1), plot: latency,
            parts: [(say: "Words.", timetable: ["at 0s with delay=2000", "at 30s"])]))"#,
    );
    tui.press("space").shows("15000┤");
}

#[test]
fn leaders_stop_competing_once_their_timeouts_have_adapted() {
    let settings = TimingSettings {
        back_off: BackOff::Adaptive,
        timeout: Duration::from_millis(200),
        ..TimingSettings::default()
    };
    let mut run = sandbox().run_tree().clone();
    run.set_timing(Some(settings)).unwrap();
    while let Some((time, action)) = next_timed_action(&run).filter(|(time, _)| time.as_secs() < 15)
    {
        run.apply_at_time(time, action).unwrap();
    }
    let mut tui = Tui::run(&run);
    for _ in 0..60 {
        tui.press("space").does_not_show("may stall");
    }
}

#[test]
fn retrying_at_once_is_credited_to_the_pseudocode_because_the_paper_advises_against_it() {
    sandbox().press("D > > > >").shows("retry at once, as in the pseudocode.");
}

#[test]
fn finished_experiment_names_the_replica_that_lacks_a_decision() {
    let mut tui = slide(37, 1);
    tui.press("d 3 > >").shows("R2 has missed slot 1's decision").does_not_show("Nothing is left");
}

#[test]
fn resend_counts_the_receivers_that_have_no_box() {
    slide(11, 1).press("d 1 space").shows("resends p1a(0.1) to 3 nodes.");
}
