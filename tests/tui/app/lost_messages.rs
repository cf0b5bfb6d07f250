//! What the screen says about lost messages (`⊘`), and about the timers that resend them.
//!
//! A message is lost if it is sent to a crashed node or over a cut link. A message that was already
//! in flight is held until the fault ends. `>` runs to the next notable step, such as a decision.

use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;
use crate::tui::fixtures::{reply_to, slide};

fn sandbox_after(actions: &str) -> Tui {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.apply(actions);
    tui
}

fn log_length(tui: &Tui, replica: usize) -> usize {
    tui.world().replicas()[replica].state.log.len()
}

#[test]
fn lost_message_is_drawn_for_one_step_and_explained_once() {
    const EXPLANATION: &str = "so the p1a to A2 is lost";
    let mut tui = sandbox_after("crash A2");
    tui.press("space").shows("p1a(0.0) lost").shows(EXPLANATION);
    tui.press("space").does_not_show("lost");
    tui.press_until("space", 20, |tui| tui.text().contains("⊘"));
    tui.does_not_show(EXPLANATION);
}

#[test]
fn restart_says_what_the_node_has_missed() {
    let mut tui = sandbox_after("crash A2; elect L0; put k a; put k b; deliver all");
    tui.press("r A 2").shows("While it was down, A2 missed 1 p1a message and 2 p2a messages.");
    tui.press("c A 2 r A 2").does_not_show("missed");
}

#[test]
fn milestone_key_stops_at_each_timer() {
    let cases = [
        (
            "crash A2; elect L0; deliver all; put k a; deliver all; restart A2",
            "L0 resends p1a(0.0) to A2, which has not adopted that ballot yet.",
        ),
        (
            "elect L0; deliver all; crash A1; crash A2; put k a; deliver all; restart A2",
            "The timer at L0 fires. It resends p2a(⟨0.0, 1, A⟩) to A1 and A2.",
        ),
        (
            "elect L0; deliver all; partition C0; put k a; heal",
            "The timer at C0 fires. It has no response to A, so it resubmits A.",
        ),
        (
            "elect L0; crash R1; put k a; deliver all; restart R1; put k b; drop C0>R1; deliver all",
            "The timer at R1 fires. It asks what was decided in slot 1.",
        ),
    ];
    for (actions, narration) in cases {
        sandbox_after(actions).press(">").shows(narration);
    }
}

#[test]
fn minority_catches_up_by_retransmission_after_the_heal() {
    let mut tui = sandbox_after("elect L0; deliver all");
    tui.press("n R 0 L 0 A 0 enter");
    tui.press_until(">", 12, |tui| log_length(tui, 1) == 3);
    assert_eq!(log_length(&tui, 0), 0);
    tui.press("h").shows("messages were lost on cut links");
    tui.press_until(">", 8, |tui| tui.text().contains("The timer at R0 fires."));
    assert_eq!(log_length(&tui, 0), 0);
    tui.press(">");
    assert!(log_length(&tui, 0) >= 3);
}

#[test]
fn screen_points_out_a_replica_that_has_unknowingly_missed_a_decision() {
    let mut tui = sandbox_after("elect L0; crash R1; put k a; deliver all; restart R1; wait");
    tui.shows("R1 missed slot 1's decision, and will notice");

    // No note appears in two cases. If R1 is still cut off, a later command can't reveal the gap to
    // it. If its decision is only held, the decision will still arrive.
    for actions in [
        "partition R1; put k a; deliver all; wait",
        "propose L0 1 put k a; phase2 L0 A0 A1; crash R1; deliver all; partition R1; restart R1; wait",
    ] {
        sandbox_after(&format!("elect L0; deliver all; {actions}")).does_not_show("missed slot");
    }
}

#[test]
fn faults_on_the_slides_get_a_command_proposed_again_only_if_it_lost_its_slot() {
    let faults = ["c L 0", "c A 0", "n L 0 enter", "n L 0 A 0 enter"];
    for (slide, fault) in sample_in_debug_build(itertools::iproduct!(30..=36, faults)) {
        let mut tui = Tui::lesson(&lesson("slides"));
        tui.enter("j", &slide.to_string()).press(fault);
        tui.repeat(">", 8);
        for leader in tui.world().leaders() {
            // Skip a proposal that has lost its slot, because its command does need another slot.
            let has_lost = |slot, command| {
                let mut decided = tui.run_tree().history().decided_commands_in_slot(slot);
                decided.any(|winner| winner != command)
            };
            let proposals = leader.state.proposals.iter();
            let mut commands = proposals
                .filter(|&(&slot, &command)| !has_lost(slot, command))
                .map(|(_, command)| command);
            assert!(itertools::Itertools::all_unique(&mut commands), "slide {slide}, {fault}");
        }
    }
}

#[test]
fn command_that_nobody_knows_to_be_chosen_has_to_be_proposed_again() {
    const CHOSEN: &str = "elect L0; deliver all; propose L0 1 put k a; deliver L0>A0; deliver L0>A1; \
                          crash L0";
    sandbox_after(&format!("{CHOSEN}; elect L1; phase1 L1 A1 A2"))
        .shows("A is chosen, but no replica knows that yet. L1 proposes it again.");
    let lost_decisions = "elect L0; deliver all; partition L0 > R0 R1; propose L0 1 put k a; \
                          phase2 L0 A0 A1; crash L0; heal; elect L1; phase1 L1 A1 A2";
    sandbox_after(lost_decisions).shows("no replica knows that yet");
    let another = "wipe A1; propose L1 1 put k b; elect L1; phase1 L1 A1 A2";
    sandbox_after(&format!("{CHOSEN}; {another}")).does_not_show("again");
}

#[test]
fn replica_that_restarts_without_any_state_is_not_reported_as_incorrect() {
    let fields = ["decisions", "app", "slot_out", "results"];
    let options = fields.map(|field| format!("option stable -replica.{field}; "));
    let actions = options.concat() + "elect L0; put k a; deliver all; restart R1";
    sandbox_after(&actions).shows("with an empty log").does_not_show("In correct Paxos");
    sandbox_after(&format!("option garbage_collection true; {actions}"))
        .does_not_show("can rebuild");
}

#[test]
fn messages_sent_before_their_sender_crashes_still_arrive_in_timed_mode() {
    let mut tui = sandbox_after("elect L0; deliver all");
    tui.press("t").apply("propose L0 1 put k a; crash L0");
    tui.press_until("space", 40, |tui| {
        tui.world().acceptors().iter().all(|node| !node.state.accepted.is_empty())
    });
}

#[test]
fn note_on_the_first_loss_mentions_held_messages_only_if_there_are_some() {
    let mut tui = Tui::of(paxoscope::tui::app::Session::default_sandbox());
    tui.apply("crash A2; elect L0");
    tui.shows("A2 is down, so the p1a to A2 is lost.");
    tui.does_not_show("Older messages");

    let mut tui = Tui::of(paxoscope::tui::app::Session::default_sandbox());
    tui.apply("elect L0; partition L0 | A2; resend L0");
    tui.shows("The p1a to A2 is lost on a cut link. Older messages to A2 are held.");
}

#[test]
fn symbol_of_a_lost_message_is_always_followed_by_text() {
    let mut count = 0;
    for seed in crate::seeds(crate::scaled_case_count(10)) {
        crate::tui::fixtures::play_at_random(seed, (80, 24), |tui| {
            let screen = tui.text();
            for (_, rest) in screen.lines().filter_map(|line| line.split_once('⊘')) {
                let is_label = rest.chars().take(3).any(char::is_alphabetic);
                assert!(is_label, "{screen}");
                count += 1;
            }
        });
    }
    crate::assert_default_seeds_cover(count > 0, count);
}

#[test]
fn missing_request_is_blamed_on_the_crash_that_lost_it() {
    let reply = reply_to(&mut sandbox_after("crash A0; elect L0"), "phase1 L0 A0 A1");
    assert!(reply.contains("is lost") && !reply.contains("elect"), "{reply}");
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
fn resend_counts_the_receivers_that_have_no_box() {
    slide(11, 1).press("d 1 space").shows("resends p1a(0.1) to 3 nodes.");
}

#[test]
fn slide_gets_its_command_chosen_without_a_p1a_after_a_phase_2_message_is_lost() {
    for number in 16..=18 {
        let mut tui = slide(number, 1);
        tui.press("d enter").press_until("space", 20, |tui| {
            let screen = tui.text();
            assert!(!screen.contains("p1a("), "{screen}");
            screen.contains("A is chosen")
        });
    }
}

#[test]
fn replica_that_has_lost_only_its_slot_out_is_not_said_to_lack_a_decision() {
    let mut tui = sandbox_after("elect L0; put k a; deliver all");
    tui.enter(":", "option stable -replica.slot_out; restart R0");
    assert_eq!(tui.world().replicas()[0].state.slot_out.0, 1);
    tui.does_not_show("missed slot");
}
