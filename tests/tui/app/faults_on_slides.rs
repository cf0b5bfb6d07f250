//! Injecting a fault on a slide, which opens an experiment (see `Session`) on a copy of the slide's
//! run.
//!
//! A slide may omit processes, but the experiment must draw every process that the narration (the
//! "Last:" and "Next:" lines) names. Omitted replicas appear as rows of the log grid.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, iproduct};
use paxoscope::engine::narration::ProcessGroup;
use paxoscope::engine::protocol::{Cluster, ProcessId, Slot};
use paxoscope::engine::sim::Notation;
use paxoscope::lesson::lesson_frames;
use paxoscope::tui::scene::{MainContent, StatusLineTopic};

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{DrawnScreen, slide};
use crate::{reduced_in_debug_build, sample_in_debug_build};

/// Keys that open an experiment: two crashes, a partition, a preemption, a duel between two
/// leaders, and two leaders that want different commands.
const EXPERIMENT_KEYS: [&str; 6] = ["c enter", "c A 0", "n L 0 A 0 enter", "p enter", "D", "v"];
/// Enough steps for a takeover, the decision that follows it, and the response.
const MAX_STEPS: usize = 40;

/// Returns the replicas, leaders and acceptors named in the narration lines that `is_topic`
/// selects.
fn named_processes(tui: &Tui, is_topic: impl Fn(StatusLineTopic) -> bool) -> Vec<ProcessId> {
    let lines = tui.scene().narration.into_iter().filter(|line| is_topic(line.topic));
    let text = lines.map(|line| line.text).join(" ").replace(Notation::is_mark, "");
    let words = text.split(|symbol: char| !symbol.is_alphanumeric());
    let processes = words.filter_map(|word| word.parse().ok());
    processes.filter(|process| !matches!(process, ProcessId::Client(_))).collect()
}

/// Asserts that each process in the narration is drawn, and returns the number of names checked.
fn assert_named_processes_are_drawn(tui: &Tui) -> usize {
    let mut named = named_processes(tui, |topic| topic == StatusLineTopic::Next);
    // If the slide omits all leaders or all acceptors, they are added only once a step involves
    // them. Until then, "Next:" may name a process that isn't drawn.
    let roles = tui.pictured_processes().into_iter().map(ProcessGroup::of_process).collect_vec();
    named.retain(|&process| {
        matches!(process, ProcessId::Replica(_))
            || roles.contains(&ProcessGroup::of_process(process))
    });
    named.extend(named_processes(tui, StatusLineTopic::is_last_step));
    assert_are_drawn(tui, &named);
    named.len()
}

fn assert_are_drawn(tui: &Tui, processes: &[ProcessId]) {
    let screen = DrawnScreen::of(tui);
    let text = screen.to_string();
    let has_diagram = matches!(tui.scene().main_content, MainContent::SequenceOrCosts(_));
    for &process in processes {
        let name = process.to_string();
        let has_box = screen.nodes().any(|(drawn, _)| drawn == process);
        let has_log_row = text.lines().any(|line| line.starts_with(&format!(" {name}     ")));
        // A slide with a sequence diagram keeps it, and the diagram's top row names the processes.
        let has_lifeline = has_diagram && text.lines().nth(1).unwrap().contains(&name);
        assert!(has_box || has_log_row || has_lifeline, "{name}\n{text}");
    }
}

#[test]
fn every_process_that_the_narration_names_is_drawn_after_any_fault_on_any_slide() {
    let frames = lesson_frames(&lesson("slides")).unwrap();
    // A timed frame shows a plot, and neither draws nor narrates messages.
    let untimed = frames.iter().positions(|frame| frame.timed_part.is_none());
    let mut tui = slide(1, 1);
    let mut checked_names = BTreeMap::from(EXPERIMENT_KEYS.map(|keys| (keys, 0)));
    let cases = untimed.cartesian_product(EXPERIMENT_KEYS);
    for (index, keys) in sample_in_debug_build(cases) {
        tui.app.seek(index);
        let (key, target) = keys.split_at(1);
        if tui.press(key).app.was_last_input_refused() || !tui.press(target).is_in_experiment() {
            continue;
        }
        for _ in 0..MAX_STEPS {
            *checked_names.entry(keys).or_default() += assert_named_processes_are_drawn(&tui);
            if tui.scene().next_action.is_none() {
                break;
            }
            tui.press("space");
        }
        tui.press("q");
    }
    assert!(
        checked_names.values().all(|&count| count > reduced_in_debug_build(50)),
        "{checked_names:?}"
    );
}

/// The keys of the faults that a class usually asks about: crashes, a lost message, a cut link,
/// partitions and takeovers.
const ORDINARY_FAULTS: [&str; 13] = [
    "c L 0",
    "c L 1",
    "c A 0",
    "c A 1",
    "c R 0",
    "d enter",
    "x enter",
    "n L 0 enter",
    "n L 1 enter",
    "n L 0 A 0 enter",
    "n R 1 enter",
    "p enter",
    "e L 1",
];

/// Presses `>` until the run has no next step.
fn play_to_end(tui: &mut Tui) -> &mut Tui {
    tui.press_until(">", MAX_STEPS, |tui| tui.scene().next_action.is_none())
}

/// Returns the key that the explanation of a stall tells the user to press, if any.
fn recommended_key(tui: &Tui) -> Option<String> {
    let lines = tui.scene().narration;
    let explanation = lines.iter().find(|line| line.topic == StatusLineTopic::Explanation)?;
    let (_, rest) = explanation.text.split_once("<kbd>")?;
    Some(rest.split_once("</kbd>")?.0.to_owned())
}

/// Plays the run to its end, and presses each key that an ending recommends. Asserts that each key
/// moves the run on, and that the advice runs out. Returns the keys.
fn follow_advice(tui: &mut Tui) -> Vec<String> {
    const MAX_PIECES_OF_ADVICE: usize = 3;
    let mut keys = Vec::new();
    while let Some(key) = recommended_key(play_to_end(tui)) {
        let (ending, step) = (tui.text(), tui.step_number());
        assert!(keys.len() < MAX_PIECES_OF_ADVICE, "{keys:?} didn't help:\n{ending}");
        tui.shows(&format!("Press {key} to")).shows(&format!("[{key}]")).shows("Last:");
        let subject = named_processes(tui, |topic| topic == StatusLineTopic::Explanation)[0];
        assert_are_drawn(tui, &[subject]);

        tui.press(&key);
        if tui.app.overlay().is_some() {
            tui.press("enter");
        }
        assert!(!tui.app.was_last_input_refused() && tui.step_number() > step, "{ending}");
        // Heal the network after an election. Two leaders that can't hear each other would rightly
        // keep taking turns, so the advice would never run out.
        if key == "e" && tui.world().partition().is_some() {
            play_to_end(tui).press("h");
        }
        keys.push(key);
    }
    keys
}

#[test]
fn key_that_an_ending_recommends_moves_the_run_on_after_any_fault_on_any_slide() {
    let frames = lesson_frames(&lesson("slides")).unwrap();
    let untimed = frames.iter().positions(|frame| frame.timed_part.is_none());
    let mut tui = slide(1, 1);
    let mut recommended = BTreeSet::new();
    // Always cut the leaders' link on slide 29, because few other cases recommend `e`.
    let cut_link = (frames.iter().position(|frame| frame.page == 29).unwrap() + 4, "x enter");
    let cases = sample_in_debug_build(iproduct!(untimed, ORDINARY_FAULTS));
    for (index, fault) in cases.chain([cut_link]) {
        tui.app.seek(index);
        // Skip a fault that this frame refuses, such as crashing a node that doesn't exist.
        if fault.split(' ').any(|key| tui.press(key).app.was_last_input_refused()) {
            tui.press("esc");
            continue;
        }
        recommended.extend(follow_advice(&mut tui));
        // If the run is still stalled, the key bar must offer a repair. The exception is a lost
        // response, which the paper's replica never sends again.
        let ending = tui.text();
        let is_stalled =
            tui.scene().narration.iter().any(|line| line.topic == StatusLineTopic::Explanation);
        if is_stalled && !ending.contains("responds only once") {
            assert!(ending.contains("[h] heal") || ending.contains("[r] restart"), "{ending}");
        }
        tui.press("q");
    }
    assert_eq!(Vec::from_iter(recommended), ["e", "h", "s"]);
}

/// Asserts that every replica's row in the log grid begins with `commands`.
#[track_caller]
fn assert_logs_begin_with(tui: &Tui, commands: &[&str]) {
    let text = tui.text();
    for replica in tui.world().cluster().replicas() {
        let row = text.lines().find_map(|line| line.split_once(&format!(" {replica}     ")));
        let (_, slots) = row.expect(&text);
        let log = slots.split_whitespace().take(commands.len()).collect_vec();
        assert_eq!(log, commands, "{text}");
    }
}

#[test]
fn following_the_advice_after_the_leader_of_slide_19_crashes_leads_to_a_decision() {
    let mut tui = slide(19, 1);
    assert_eq!(follow_advice(tui.press("c L 1")), ["s"]);
    assert_logs_begin_with(&tui, &["A", "B"]);
}

#[test]
fn ending_recommends_no_command_while_the_client_is_down() {
    let mut tui = slide(19, 1);
    assert_eq!(recommended_key(tui.press("c L 1")).unwrap(), "s");
    assert_eq!(recommended_key(tui.apply("crash C0").shows("To go on, restart C0.")), None);
}

#[test]
fn ending_recommends_healing_only_if_the_partition_keeps_the_leader_from_being_rejected() {
    assert_eq!(follow_advice(slide(19, 1).press("c L 1").apply("partition A2")), ["s"]);
    assert_eq!(follow_advice(slide(28, 1).press("n L 0 enter")), ["h", "s"]);
}

#[test]
fn ending_recommends_no_command_if_a_bug_may_keep_the_outdated_leader_active() {
    let mut tui = slide(19, 1);
    tui.press("c L 1").apply("option bugs +rejection_is_vote").shows("active, but a quorum has");
    assert_eq!(recommended_key(&tui), None);
}

#[test]
fn first_command_of_slide_22_is_proposed_again_if_it_loses_its_slot() {
    assert_logs_begin_with(play_to_end(slide(22, 1).press("p L 1")), &["B", "A"]);
}

#[test]
fn command_that_loses_its_slot_to_the_first_one_is_proposed_again() {
    for page in [20, 21, 22, 23, 32, 33, 34] {
        let mut tui = slide(page, 1);
        play_to_end(tui.apply("crash L0"));
        assert_logs_begin_with(&tui, &["A", "B"]);
    }
}

#[test]
fn log_grid_fills_after_the_leader_crashes_and_no_box_moves() {
    let mut tui = slide(32, 1);
    let boxes = DrawnScreen::of(tui.press("c L 0")).nodes().collect_vec();
    tui.press_until("page-down", 30, |tui| tui.text().contains("Last: R2"));
    for replica in ["R0", "R1", "R2"] {
        tui.shows(&format!(" {replica}      A "));
    }
    assert_eq!(DrawnScreen::of(&tui).nodes().collect_vec(), boxes);
}

#[test]
fn replica_of_slide_30_proposes_its_command_again_if_it_loses_the_slot_on_a_later_slide() {
    for (page, build) in [(32, 2), (33, 1)] {
        let mut tui = slide(page, build);
        tui.press("p L 0");
        for event in ["B is chosen for slot 1", "A is chosen for slot 2"] {
            tui.press_until("space", MAX_STEPS, |tui| tui.text().contains(event));
        }
    }
}

#[test]
fn log_grid_is_left_out_until_a_replica_takes_part() {
    let mut tui = slide(28, 1);
    tui.press("c L 0").shows("Leader L1").does_not_show("Log");
    tui.press("s enter").shows("Log");
}

#[test]
fn reported_vote_is_in_the_box_of_its_acceptor() {
    let mut tui = slide(28, 1);
    tui.press("v end").shows("A0 reported ⟨0.0, 1, A⟩");
    let contents = DrawnScreen::of(&tui).box_contents("A0".parse().unwrap());
    assert!(contents.contains("accepted:[⟨0.0,1,A⟩]"), "{contents}");
}

#[test]
fn duel_reuses_the_undecided_command_of_the_slide() {
    for page in [6, 30, 31, 32, 33, 34] {
        let mut tui = slide(page, 1);
        let commands = tui.world().context().commands.len();
        tui.press("D").repeat(">", 10).shows("slot 1 undecided");
        assert_eq!(tui.world().context().commands.len(), commands, "slide {page}");
        assert_eq!(tui.run_tree().history().last_used_slot(), Some(Slot(1)));
    }
}

#[test]
fn duel_does_not_hand_the_leaders_a_command_from_a_cut_off_replica() {
    let cut = "partition C0 R0 | L0 L1 R1 A0 A1 A2 C1";
    let mut tui = Tui::sandbox(Cluster { clients: 2, ..Cluster::default() });
    tui.apply(&format!("elect L0; deliver all; {cut}; put k a; deliver all"));
    let leaders = tui.press("D").world().leaders();
    assert!(leaders.iter().all(|leader| leader.state.proposals.is_empty()));
}

#[test]
fn leader_that_joins_the_picture_has_the_fields_of_its_peer() {
    let mut tui = slide(20, 1);
    let contents =
        DrawnScreen::of(tui.press("s enter space space")).box_contents("L1".parse().unwrap());
    assert!(contents.contains("ballot_num"), "{contents}");
}

#[test]
fn log_grid_stays_when_a_panel_opens() {
    let mut tui = slide(32, 1);
    tui.press("c L 0").repeat("space", 13);
    assert!(assert_named_processes_are_drawn(tui.press("tab")) > 0);
}

#[test]
fn added_leader_does_not_share_cut_links_that_are_all_the_old_leaders() {
    let mut tui = slide(6, 2);
    tui.press("x 1 x 2 c L 0").press_until("space", 40, |tui| tui.is_active(1));
}

#[test]
fn adding_a_leader_keeps_the_captions_ahead_and_says_where_the_old_run_is() {
    let mut tui = slide(6, 1);
    tui.press("c A 2 space space").enter("C", "Look here");
    let captioned = tui.run_tree().last_action().cloned();
    tui.press("left left c L 0").shows("in Saved runs").press("j").pick("Look here");
    assert_eq!(tui.run_tree().last_action(), captioned.as_ref());
}

#[test]
fn experiment_on_a_slide_that_is_only_text_shows_the_cluster() {
    slide(39, 3).press("s enter").shows("Acceptor A0");
}

#[test]
fn run_that_is_found_from_a_slide_shows_what_an_experiment_on_it_shows() {
    let mut tui = slide(20, 1);
    tui.enter("/", "can it happen that A is chosen").press("end");
    assert!(
        tui.scene().narration.iter().any(|line| matches!(line.topic, StatusLineTopic::Chosen(_)))
    );
    tui.shows("thinks it's active").shows("accepted by");
}

#[test]
fn end_of_an_experiment_names_a_replica_that_is_cut_off_from_the_decision() {
    play_to_end(slide(32, 1).apply("partition R2")).shows("R2 missed slot 1, and is cut off");
}

#[test]
fn finished_experiment_names_the_replica_that_lacks_a_decision() {
    let mut tui = slide(37, 1);
    tui.press("d 3 > >")
        .shows("R2 hasn't noticed that it missed slot 1")
        .does_not_show("Nothing is left");
}

#[test]
fn missed_p1a_is_still_resent_if_a_bug_silences_another_acceptor() {
    let mut tui = slide(23, 3);
    tui.apply("option bugs +keep_first_accepted");
    tui.press_until("space", 30, |tui| tui.text().contains("sends decision"));
}

#[test]
fn end_of_an_experiment_does_not_name_a_cut_off_replica_that_has_the_decision() {
    let mut tui = slide(32, 1);
    tui.enter(":", "deliver all; option stable -replica.slot_out; restart R1; partition R1");
    tui.press("> > >").shows("Nothing is left to do").does_not_show("R1 missed");
}
