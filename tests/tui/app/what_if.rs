//! What-ifs (see `Session`), which answer questions such as "What if there were five acceptors?" A
//! what-if's caption says what has changed.
//!
//! `o` opens the options, whose first rows are acceptors, phase 1 quorum, phase 2 quorum, leaders,
//! replicas, clients and colocated roles. So `o down left enter` shrinks the phase 1 quorum.

use itertools::Itertools;
use paxoscope::engine::narration::ViewOptions;
use paxoscope::engine::protocol::{Cluster, Phase, ProcessId, Slot};
use paxoscope::engine::sim::Action;
use paxoscope::engine::timeline::RunTree;
use paxoscope::engine::wording::{format_count, join_with_and};
use paxoscope::lesson::lesson_frames;

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;
use crate::tui::fixtures::{TASK_PAGE, sample_page, sandbox, slide};

const STOPS_EARLY: &str = "The replay stops early";

fn set_acceptors(tui: &mut Tui, count: u8) -> &mut Tui {
    let current = tui.world().cluster().acceptors;
    let key = if count > current { "right" } else { "left" };
    let presses = count.abs_diff(current).into();
    tui.press("o").repeat(key, presses).press("enter")
}

fn chosen(run: &RunTree, view: &ViewOptions, slot: Slot) -> Vec<String> {
    run.history().chosen_commands_in_slot(slot).map(|(id, _)| view.command_name(id)).collect()
}

fn plural(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Returns the sentences that a caption may use for the incomplete quorums in `run`, one for each
/// scout and commander.
fn missing_quorum_sentences(original: &RunTree, run: &RunTree) -> Vec<String> {
    let world = run.world();
    let [old, new] = [original, run].map(|run| run.world().cluster().acceptors / 2 + 1);
    let needed = format!("{}needs {new}", if old == new { "" } else { "now " });
    let mut sentences = Vec::new();
    for leader in world.leaders().iter().map(|node| &node.state) {
        let id = leader.ballot_num.leader;
        for scout in leader.scouts.values() {
            let promises = plural(scout.quorum(world.context()).replies().count(), "promise");
            sentences.push(format!("{id} has {promises}, but {needed}."));
        }
        for (pvalue, commander) in &leader.commanders {
            let votes = plural(commander.quorum(world.context()).replies().count(), "vote");
            let slot = pvalue.slot;
            sentences.push(format!("{id} has received {votes} for slot {slot}, but {needed}."));
        }
    }
    sentences
}

/// Returns what a caption may say about the slots in which `run` and `original` chose differently.
fn chosen_difference_sentences(
    original: &RunTree,
    run: &RunTree,
    view: &ViewOptions,
) -> Vec<String> {
    let mut sentences = Vec::new();
    for slot in original.history().used_slots() {
        let now = chosen(run, view, slot);
        match &now[..] {
            _ if now == chosen(original, view, slot) => {}
            [] => sentences.push(format!("Nothing is chosen for slot {slot} yet.")),
            [only] => sentences.extend([
                format!("So far, only {only} is chosen for slot {slot}."),
                format!("Now {only} is chosen for slot {slot}."),
            ]),
            all => {
                sentences.push(format!("Now {} are chosen for slot {slot}.", join_with_and(all)));
            }
        }
    }
    sentences
}

/// Checks the sentence "A takes 14 messages instead of 10.", if `caption` has one like it, and
/// returns the text before it.
fn check_and_strip_cost<'a>(caption: &'a str, original: &RunTree, run: &RunTree) -> &'a str {
    let Some((rest, counts)) = caption.split_once(" A takes ") else {
        return caption;
    };
    let [old, new] = [original, run].map(|run| {
        let cluster = run.world().cluster();
        match cluster.replicas {
            // Count a request, a proposal, a decision and a response, plus a round trip to each
            // acceptor.
            1 => 4 + 2 * cluster.acceptors,
            // On slide 38, each replica gets the decision and responds. Command A is handed to L0
            // without a request, and its p2a reaches only a bare majority.
            replicas => 2 * replicas + cluster.acceptors + (cluster.acceptors / 2 + 1),
        }
    });
    assert_eq!(counts, format!("{new} messages instead of {old}."));
    rest
}

/// Checks the sentence "The steps of A2 are left out.", and returns the text before it. Unless the
/// replay stopped early, the sentence must name every removed process that took a step.
fn check_and_strip_left_out<'a>(caption: &'a str, original: &RunTree, run: &RunTree) -> &'a str {
    let actions = original.actions();
    let processes = actions.iter().flat_map(|action| {
        let receiver = action.envelope().map(|envelope| envelope.to);
        action.involved_processes().chain(receiver)
    });
    let removed = processes
        .filter(|process| !run.world().cluster().contains(*process))
        .sorted()
        .dedup()
        .collect_vec();
    let (rest, names) = caption.split_once(" The steps of ").unwrap_or((caption, ""));
    let listed =
        removed.iter().filter(|process| names.contains(&process.to_string())).collect_vec();
    if !names.is_empty() {
        assert_eq!(names, format!("{} are left out.", join_with_and(&listed)));
    }
    assert!(listed.len() == removed.len() || caption.contains(STOPS_EARLY), "{caption}");
    rest
}

/// Asserts that `run` has taken the steps of `original` in order, except those of removed
/// processes.
fn assert_original_steps_are_replayed(original: &RunTree, run: &RunTree) {
    let outline = |action: &Action| match action.envelope() {
        Some(envelope) => format!(
            "{} {} {} {:?}",
            action.kind(),
            envelope.from,
            envelope.to,
            envelope.message.kind()
        ),
        None => format!("{action:?}"),
    };
    let cluster = run.world().cluster();
    // Messages to and from acceptors are exempt: a smaller quorum may not need them, and the replay
    // may deliver a reply early to complete a quorum.
    let is_required = |action: &&Action| {
        let receiver = action.envelope().map(|envelope| envelope.to);
        let processes = action.involved_processes().chain(receiver).collect_vec();
        let has_acceptor =
            processes.iter().any(|process| matches!(process, ProcessId::Acceptor(_)));
        processes.iter().all(|process| cluster.contains(*process))
            && !(has_acceptor && receiver.is_some())
    };
    let mut taken = run.actions().iter().map(outline).collect_vec().into_iter();
    for action in original.actions().iter().filter(is_required) {
        assert!(taken.contains(&outline(action)), "{action:?} is missing");
    }
    if cluster.acceptors > original.world().cluster().acceptors {
        let taken = run.actions().iter().map(outline).counts();
        for (action, count) in original.actions().iter().map(outline).counts() {
            assert!(taken.get(&action) >= Some(&count), "{action} is missing");
        }
    }
    // Each acceptor that is in both clusters has at least as many votes as in the original.
    for (old, new) in original.world().acceptors().iter().zip(run.world().acceptors()) {
        assert_eq!(old.up, new.up);
        assert!(new.state.accepted.len() >= old.state.accepted.len());
    }
}

/// Checks every claim of the caption of the replay `run`. Returns `false` if it stopped early.
fn check_caption(original: &RunTree, run: &RunTree, view: &ViewOptions) -> bool {
    let count = usize::from(run.world().cluster().acceptors);
    let caption = run.caption().unwrap();
    let quorum = format!(
        "With {}, a quorum is {}, so the cluster tolerates {}.",
        plural(count, "acceptor"),
        count / 2 + 1,
        format_count((count - 1) / 2, "crash", "crashes")
    );
    let claim = check_and_strip_left_out(caption, original, run);
    let claim = check_and_strip_cost(claim, original, run).strip_prefix(&quorum);
    let claim = claim.unwrap_or_else(|| panic!("{caption}")).trim_start();
    let missing_quorums = missing_quorum_sentences(original, run);

    if let Some(reason) = claim.strip_prefix(STOPS_EARLY) {
        let mut possible_reasons = missing_quorums.iter().map(|sentence| format!(": {sentence}"));
        assert!(possible_reasons.contains(reason), "{caption}");
        return false;
    }
    assert_original_steps_are_replayed(original, run);
    let differences = chosen_difference_sentences(original, run, view);
    let after_missing_quorum =
        missing_quorums.iter().find_map(|sentence| claim.strip_prefix(sentence));
    match after_missing_quorum.unwrap_or(claim).trim_start() {
        "" => assert_eq!(differences, [""; 0], "{caption}"),
        claim => assert!(differences.iter().any(|sentence| sentence == claim), "{caption}"),
    }
    true
}

#[test]
fn every_untimed_slide_replays_fully_with_one_to_seven_acceptors_or_says_why_not() {
    let frames = lesson_frames(&lesson("slides")).unwrap();
    let mut tui = slide(1, 1);
    let (mut reached, mut stopped) = (0, Vec::new());
    for (index, frame) in sample_in_debug_build(frames.iter().enumerate()) {
        if frame.timed_part.is_some() || frame.run.step_number() == 0 {
            continue;
        }
        for count in (1..=7).filter(|count| *count != frame.run.world().cluster().acceptors) {
            tui.app.seek(index);
            set_acceptors(&mut tui, count);
            println!("slide {} with {count}", frame.page);
            if !tui.is_in_experiment() {
                tui.shows("The options were not applied, because step");
                stopped.push((frame.page, count));
                continue;
            }
            assert_eq!(tui.world().cluster().acceptors, count);
            if check_caption(&frame.run, tui.run_tree(), &frame.view) {
                reached += 1;
            } else {
                stopped.push((frame.page, count));
            }
            assert_eq!(tui.press("q").frame().page, frame.page);
        }
    }
    // A replay may stop only with fewer than three acceptors, and only on the slides whose runs
    // rely on the removed ones.
    let may_stop = |case: &(usize, u8)| matches!(case, (15..=23, 1 | 2) | (26, 1) | (38, 2));
    assert!(reached > 0 && stopped.iter().all(may_stop), "{reached}, {stopped:?}");
}

#[test]
fn replay_may_end_short_of_a_quorum_that_space_then_completes() {
    let mut tui = slide(28, 1);
    let page = tui.text();
    set_acceptors(&mut tui, 4).has_caption("L0 has 2 promises, but now needs 3.");
    tui.shows("Acceptor A3").shows("[q] back to slide");
    assert!(!tui.is_active(0));
    tui.press_until("space", 6, |tui| tui.is_active(0));
    assert_eq!(tui.press("q").text(), page);
}

#[test]
fn replay_with_five_acceptors_ends_on_the_same_step_and_leaves_no_stale_messages() {
    let frames = lesson_frames(&lesson("slides")).unwrap();
    let mut tui = slide(1, 1);
    for (index, frame) in frames.iter().enumerate() {
        if frame.timed_part.is_some() {
            continue;
        }
        println!("slide {}", frame.page);
        tui.app.seek(index);
        let run = set_acceptors(&mut tui, 5).run_tree();
        assert_eq!(run.last_action(), frame.run.last_action());
        assert_eq!(chosen_difference_sentences(&frame.run, run, &frame.view), [""; 0]);
        let original = frame.run.world().network();
        for (envelope, copies) in run.world().network().messages_with_copy_counts() {
            let mut old = original.messages_with_copy_counts();
            // If the last step completes a quorum, a new acceptor's reply may not be needed and may
            // stay in flight.
            let last = run.last_action().and_then(Action::envelope);
            let is_surplus = last.is_some_and(|last| last.message == envelope.message);
            assert!(
                is_surplus
                    || old
                        .any(|(other, count)| other.message == envelope.message && count == copies),
                "{envelope:?}"
            );
        }
        tui.press("q");
    }
}

#[test]
fn replay_ends_on_the_last_original_action_and_not_on_an_added_drop() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; deliver L0>A0; deliver L0>A1; deliver L0>A2");
    tui.apply("drop A0>L0; drop A1>L0; drop A2>L0; crash L0");
    let last_action = set_acceptors(&mut tui, 4).run_tree().last_action();
    assert!(matches!(last_action, Some(Action::Crash(_))));
}

#[test]
fn replay_on_colocated_servers_does_not_stop_at_a_stale_message_that_cannot_be_dropped() {
    let mut tui = Tui::sandbox(Cluster { leaders: 4, ..Cluster::default() });
    tui.apply("elect L3; drop L3>A0; drop L3>A1; drop L3>A2");
    tui.apply("elect L0 1.0; phase1 L0 A0 A1 A2; crash C0");
    tui.press("o right right").repeat("down", 6);
    tui.press("right enter").does_not_show(STOPS_EARLY);
    assert!(tui.saved().contains("servers: 5"));
}

#[test]
fn added_acceptor_also_adopts_a_lower_ballot_under_the_adopt_lower_bug() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("option bugs +adopt_lower; elect L0; phase1 L0 A0 A1; drop L0>A2");
    tui.apply("elect L1; phase1 L1 A0 A1 A2; resend L0 A2; deliver L0>A2");
    let acceptors = set_acceptors(&mut tui, 5).world().acceptors();
    assert_eq!(acceptors[3].state.ballot_num, acceptors[2].state.ballot_num);
}

#[test]
fn replay_of_a_run_without_losses_loses_nothing() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.repeat("space", 40).press("p enter");
    set_acceptors(tui.repeat("space", 40), 7).does_not_show(STOPS_EARLY);
    let actions = tui.run_tree().actions();
    assert!(!actions.iter().any(|action| matches!(action, Action::Drop(_))));
}

#[test]
fn added_acceptor_can_complete_the_quorum_of_an_overtaken_leader() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("propose L0 1 put k v; elect L0; phase1 L0 A0 A1 A2");
    tui.apply("deliver L0>A0; deliver L0>A1; deliver L0>A2; deliver A1>L0");
    tui.apply("drop A0>L0; drop A2>L0; elect L1; phase1 L1 A1 A2");
    tui.apply("resend L0; phase2 L0 A0; crash R0");
    set_acceptors(&mut tui, 4).does_not_show(STOPS_EARLY);
}

#[test]
fn lost_disk_still_breaks_agreement_with_five_acceptors() {
    let mut tui = slide(38, 1);
    tui.press_until("page-down", 9, |tui| tui.run_tree().state().violates_agreement());
    set_acceptors(&mut tui, 5).shows("A and B chosen");
}

#[test]
fn five_acceptors_survive_the_two_crashes_that_stop_three() {
    let mut tui = slide(31, 1);
    tui.press("c A 0 c A 1").shows("stuck");
    set_acceptors(&mut tui, 5).shows("✓ can decide").shows("tolerates 2 crashes");
    tui.press_until("space", 6, |tui| tui.text().contains("A is chosen"));
}

#[test]
fn smaller_quorum_gets_a_command_chosen_earlier() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("propose L0 1 put k v; elect L0; phase1 L0 A0 A1; phase2 L0 A0");
    tui.press("o down down left").shows("need not overlap");
    tui.press("up right").shows("They always overlap");
    tui.press("enter");
    tui.shows("With 3 acceptors, phase 1 needs 3 and phase 2 needs 1,");
    tui.shows("stops early:").shows("L0 has 2 promises");

    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("propose L0 1 put k v; elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0");
    tui.press("o down right down left enter");
    assert_eq!(tui.world().current_quorum(Phase::Two).size(), 1);
    tui.has_caption("Now A is chosen");
    assert!(tui.saved().contains("phase2_quorum: 1"));
}

#[test]
fn quorum_that_is_larger_than_the_cluster_becomes_a_majority() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("o down right up left enter");
    assert_eq!(tui.world().context().options.phase1_quorum, None);
    assert_eq!(tui.world().cluster().acceptors, 2);
}

#[test]
fn added_acceptors_join_the_partition_side_of_the_acceptors_that_they_imitate() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; partition L0 A0 | L1 A1 A2; elect L1; phase1 L1 A1 A2");
    set_acceptors(&mut tui, 5).shows("L0 A0 | L1 A1 A2 A3 A4");
    assert!(tui.is_active(1));
}

#[test]
fn recorded_future_steps_carry_over_and_the_original_is_saved() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.enter(":", "reach A0 0.0 A, A1 0.1 B, A2 1.0 A");
    let mut original = tui.run_tree().clone();
    original.jump_to_end();
    set_acceptors(&mut tui, 5).press("end");
    assert_eq!(tui.world().acceptors()[..3], *original.world().acceptors());
    assert_eq!(tui.app.workspace().library().saved_runs().len(), 2);

    let mut tui = Tui::sandbox(Cluster::default());
    set_acceptors(tui.press("v"), 5).press("end");
    assert!(tui.does_not_show("[⟨1, B⟩]").is_active(1));
}

#[test]
fn added_replica_has_the_same_log_as_an_original_replica() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.repeat("space", 62).press("o down down down down right enter");
    let replicas = tui.world().replicas();
    assert!(replicas[2].state.log.len() > 1);
    assert_eq!(replicas[2].state.log, replicas[0].state.log);
}

#[test]
fn caption_compares_the_number_of_messages_per_command() {
    set_acceptors(&mut slide(39, 1), 5).has_caption("14 messages instead of 10");
}

#[test]
fn impossible_what_if_changes_nothing_and_says_why() {
    let colocate = "o down down down down down down right enter";
    for (actions, keys, reason) in [
        ("reconfigure A0 A1", "o right right enter", "before the reconfiguration"),
        ("elect L0; crash A0", colocate, "step 2 can't happen"),
    ] {
        let mut tui = Tui::sandbox(Cluster::default());
        let before = tui.apply(actions).world().clone();
        assert_eq!(*tui.press(keys).shows(reason).world(), before);
    }
}

#[test]
fn timed_slide_starts_afresh_and_says_so() {
    let mut tui = slide(29, 1);
    tui.press_until("page-down", 9, |tui| tui.frame().timed_part.is_some());
    set_acceptors(&mut tui, 5).shows("a new run has started");
    assert_eq!(tui.step_number(), 0);
    assert!(tui.run_tree().clock().is_some());
    assert_eq!(tui.press("q").frame().page, 29);
}

#[test]
fn what_if_draws_all_acceptors_even_if_its_page_omits_some() {
    for page in [1, 17] {
        set_acceptors(&mut slide(page, 1), 5).shows("A1").shows("A4");
    }
}

#[test]
fn options_cannot_be_opened_in_a_task() {
    let mut tui = sample_page(TASK_PAGE);
    tui.press("o").shows("can't open the options during a task");
    assert!(tui.app.overlay().is_none());
}

/// Returns the caption after pressing `keys`. The keys are pressed in a sandbox of `cluster` in
/// which L0 has already gotten A chosen.
fn caption_after(cluster: Cluster, keys: &str) -> String {
    let mut tui = Tui::sandbox(cluster);
    tui.apply("propose L0 1 put k v; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1; elect L1");
    tui.press(keys).run_tree().caption().unwrap().to_owned()
}

#[test]
fn caption_speaks_only_of_what_has_changed_and_happened() {
    let cluster = Cluster::default();
    for (keys, caption) in [
        ("o down down down left enter", "The steps of L1 are left out."),
        ("o down down down right enter", "These are the same steps in the new cluster."),
        (
            "o right down right enter",
            "With 4 acceptors, phase 1 needs 4 and phase 2 needs 3, so the cluster tolerates 0 crashes. The replay stops early: L0 \
             has 3 promises, but now needs 4.",
        ),
    ] {
        assert_eq!(caption_after(cluster, keys), caption);
    }
}

#[test]
fn standby_that_becomes_a_member_completes_quorums_like_an_added_acceptor() {
    let cluster = Cluster { standby: 1, ..Cluster::default() };
    assert_eq!(
        caption_after(cluster, "o right enter"),
        "With 4 acceptors, a quorum is 3, so the cluster tolerates 1 crash. A takes 12 messages instead of 10."
    );
}

#[test]
fn what_if_on_a_what_if_gets_its_own_caption() {
    let mut tui = slide(28, 1);
    set_acceptors(&mut tui, 4);
    set_acceptors(&mut tui, 6).has_caption("L0 has 3 promises, but now needs 4.");
}

#[test]
fn run_found_by_reach_is_not_autosaved_and_its_what_if_rewinds_to_step_0() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.enter(":", "reach A0 0.1 A");
    assert_eq!(tui.app.workspace().library().saved_runs(), []);
    set_acceptors(tui.press("end"), 5).press("home");
    assert_eq!(tui.step_number(), 0);
}

#[test]
fn added_acceptors_are_neither_crashed_nor_isolated_like_the_faulty_ones() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; deliver all; partition A2; crash A0");
    set_acceptors(&mut tui, 5).shows("✓ can decide");
}

#[test]
fn what_if_ends_on_the_winning_promise_and_page_up_leads_back_to_the_slide() {
    let mut tui = slide(23, 3);
    set_acceptors(&mut tui, 5).shows("B → A").shows("L0 wins");
    tui.press("page-up");
    assert!(tui.is_in_experiment() && !tui.is_active(0));
    tui.press_until("page-up", 30, |tui| !tui.is_in_experiment());
    assert_eq!(tui.frame().page, 23);
}

#[test]
fn pseudocode_uses_the_configured_quorum_size_and_blames_no_bug() {
    for options in ["o down down left enter", "o down right down left enter"] {
        let mut tui = sandbox();
        tui.press(options).press("tab tab tab m");
        let screens: String = (0..25).map(|_| tui.press("space").text()).collect();
        assert!(screens.contains("if n - |waitfor| >= quorum:"), "{screens}");
        assert!(!screens.contains("the bug"), "{screens}");
    }
}

#[test]
fn reset_frees_the_name_of_a_command_that_was_left_out() {
    for reset in ["z", "q 2 z"] {
        let mut tui = Tui::sandbox(Cluster { clients: 2, ..Cluster::default() });
        let names = |tui: &Tui| -> String {
            tui.world().context().command_ids().map(|id| id.to_string()).collect()
        };
        tui.apply("submit C0 put k a; submit C1 put k b; submit C0 put k c");
        assert_eq!(names(tui.press("o").repeat("down", 5).press("left enter")), "AC");
        assert_eq!(names(tui.press(reset).apply("put k x; put k y")), "AB");
    }
}

#[test]
fn replay_of_a_generated_run_does_not_keep_its_title() {
    let mut tui = sandbox();
    tui.enter(":", "reach A0 1 X, A1 2 Y").shows("Run to");
    tui.press("o down right enter").does_not_show("Run to");
    sandbox().press("! enter B o down right enter").does_not_show("Counterexample");
}

#[test]
fn what_if_says_that_steps_ahead_are_left_out() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("e L 1 space space home o down down down left enter");
    tui.has_caption("The steps of L1 are left out.");
}

#[test]
fn run_with_timed_steps_ahead_or_behind_starts_afresh() {
    for keys in ["> t > > home", "> t > t space"] {
        let mut tui = sandbox();
        tui.press(keys).press("o right right").shows("starts a new run").press("enter");
        assert_eq!(tui.shows("a new run has started").run_tree().step_count_in_all_branches(), 0);
    }
}

#[test]
fn reset_starts_a_new_run_after_a_timed_experiment_has_started_afresh() {
    let mut tui = slide(31, 1);
    tui.press("t o right right enter space c A 0 z");
    assert!(tui.is_in_experiment());
    assert_eq!(tui.run_tree().step_count_in_all_branches(), 0);
}

#[test]
fn what_if_on_a_slide_counts_the_same_messages_in_its_caption_and_its_costs() {
    let mut tui = slide(39, 2);
    tui.press("o right right enter").has_caption("takes 14 messages");
    let costs = tui.run_tree().costs().commands;
    assert_eq!(costs.values().next_back().unwrap().messages, 14);
}
