//! The sandbox with several commands in flight: the sentence and both grids are about one slot, and
//! `>` and `j` find the pipeline, the gap and the takeover.

use std::collections::BTreeSet;

use itertools::Itertools;
use paxoscope::engine::narration::{ViewOptions, narrate_step};
use paxoscope::engine::protocol::{Bug, CommanderBranch, HandlerBranch};
use paxoscope::engine::sim::Action;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::syntax::format_action;
use paxoscope::tui::app::{Overlay, Picker, Session};

use crate::common::screen::Tui;
use crate::tui::fixtures::{after_keys, sandbox, sandbox_after, slide};
use crate::{assert_default_seeds_cover, scaled_case_count, seeds};

/// Elects L0, and submits three commands.
const THREE_COMMANDS: &str = "> s enter s enter s enter";

pub(super) fn new_sandbox_after(keys: &str) -> Tui {
    let mut tui = after_keys(Tui::of(Session::default_sandbox()), keys);
    tui.resize(100, 30);
    tui
}

fn pending_command_count(tui: &Tui) -> usize {
    tui.world().clients().iter().map(|client| client.state.pending.len()).sum()
}

/// Presses Space, or else submits a command or injects a fault. Submits only while fewer than
/// four commands are waiting for their responses.
pub(super) fn make_random_move(tui: &mut Tui, rng: &mut Rng) {
    let node = *rng.pick(&["L 0", "L 1", "A 0", "A 2", "R 0", "R 1"]).unwrap();
    let messages = tui.world().deliverable_messages().cloned().collect_vec();
    let is_any_down = tui.world().cluster().processes().any(|id| !tui.world().is_up(id));
    let on_message = |action: fn(_) -> Action, rng: &mut Rng| {
        Some(format_action(&action(rng.pick(&messages)?.clone()), tui.world()))
    };
    let (keys, line) = match rng.next_below(40) {
        0..6 if pending_command_count(tui) < 4 => ("s enter".to_owned(), None),
        6 => ("p enter".to_owned(), None),
        7 if !is_any_down => (format!("c {node}"), None),
        8 if is_any_down => ("r enter".to_owned(), None),
        9..12 => (String::new(), on_message(Action::Drop, rng)),
        12..16 => (String::new(), on_message(Action::Deliver, rng)),
        _ => ("space".to_owned(), None),
    };
    tui.press(&keys);
    if let Some(line) = line {
        tui.enter(":", &line);
    }
    if tui.app.overlay().is_some() {
        tui.press("esc");
    }
}

/// Returns the slots that `sentence` names, either in words or in a pvalue or a message. A bound,
/// as in "the slots below 3", names no slot.
pub(super) fn named_slots(sentence: &str) -> BTreeSet<u32> {
    let is_separator = |symbol| " ,:()[]⟨⟩".contains(symbol);
    let words = sentence.split(is_separator).filter(|word| !word.is_empty());
    let words = words.map(|word| word.trim_end_matches('.')).collect_vec();
    let range = |word: &str| {
        let (first, last) = word.split_once('–').unwrap_or((word, word));
        Some(first.parse::<u32>().ok()?..=last.parse().ok()?)
    };
    let is_ballot = |word: &str| word.contains('.') && word.parse::<f32>().is_ok();
    let mut slots = BTreeSet::new();
    for (index, word) in words.iter().enumerate() {
        let rest = &words[index + 1..];
        if word.eq_ignore_ascii_case("slots") {
            let list = rest.iter().filter(|word| **word != "and");
            slots.extend(list.map_while(|word| range(word)).flatten());
        } else if ["slot", "Slot", "propose", "decision", "learn"].contains(word) || is_ballot(word)
        {
            // The number in "p1b(0.1, 3 pvalues)" and in "must propose 4 commands" is a count.
            let is_count = matches!(rest.get(1), Some(&("pvalue" | "pvalues" | "commands")));
            slots.extend(
                rest.first().filter(|_| !is_count).and_then(|word| word.parse::<u32>().ok()),
            );
        }
    }
    // A proposal, such as ⟨2, B⟩, begins with its slot.
    let tuples = sentence.split('⟨').skip(1);
    slots.extend(tuples.filter_map(|tuple| tuple.split_once(',')?.0.parse::<u32>().ok()));
    slots
}

/// Returns the slot in the heading of the vote grid, if that grid is drawn.
fn slot_of_vote_grid(screen: &str) -> Option<u32> {
    let (before, _) = screen.split_once(": accepted by")?;
    before.rsplit_once("Slot ")?.1.parse().ok()
}

/// Returns the slots in the heading of the log grid, if that grid is drawn.
pub(super) fn slots_of_log_grid(screen: &str) -> Option<Vec<u32>> {
    screen.lines().find_map(|line| {
        let (_, heading) = line.split_once("Log ")?;
        let cells = heading.split([' ', '─', '▸']).filter(|cell| !cell.is_empty());
        let slots = cells.map_while(|cell| cell.parse().ok()).collect_vec();
        (!slots.is_empty()).then_some(slots)
    })
}

/// Asserts that the grids on screen show a slot that the "Last:" line names. Returns `false` if
/// that line names no slot, or if no grid is drawn.
#[track_caller]
fn assert_grids_follow_sentence(tui: &Tui, seed: u64) -> bool {
    let scene = tui.scene();
    let last = scene.narration.iter().find(|line| line.topic.is_last_step());
    let sentence = last.map_or("", |line| line.shorter_text.as_ref().unwrap_or(&line.text));
    let (named, screen) = (named_slots(sentence), tui.text());
    let (voted, logged) = (slot_of_vote_grid(&screen), slots_of_log_grid(&screen));
    if named.is_empty() {
        return false;
    }
    let is_in_log = |slot: &u32| logged.as_ref().is_none_or(|slots| slots.contains(slot));
    let is_followed = match voted {
        Some(slot) => named.contains(&slot) && is_in_log(&slot),
        None => named.iter().any(is_in_log),
    };
    assert!(is_followed, "seed {seed}: {sentence:?} names {named:?}\n{screen}");
    voted.is_some() || logged.is_some()
}

#[test]
fn both_grids_show_a_slot_that_the_last_step_names() {
    let variants = ["window 2", "garbage_collection true", "on_preempted rescout"];
    let mut checked_screens = 0;
    for seed in seeds(scaled_case_count(150)) {
        let mut rng = Rng::new(seed);
        let mut tui = match seed % 8 {
            0 => sandbox_after(&format!("option {}", rng.pick(&variants).unwrap())),
            1 => after_keys(slide(32, 1), "s enter"),
            2 => {
                let mut tui = sandbox();
                tui.enter(":", &format!("option bugs +{}", rng.pick(Bug::ALL).unwrap()));
                tui
            }
            _ => Tui::of(Session::default_sandbox()),
        };
        tui.size = *rng.pick(&[(80, 24), (100, 30), (120, 35)]).unwrap();
        for _ in 0..200 {
            make_random_move(&mut tui, &mut rng);
            checked_screens += usize::from(assert_grids_follow_sentence(&tui, seed));
        }
    }
    assert!(checked_screens > 500, "{checked_screens}");
}

#[test]
fn leader_cites_its_majority_exactly_if_that_has_ended_the_commander() {
    let mut counts = [0; 2];
    for seed in seeds(scaled_case_count(100)) {
        let (mut tui, mut rng) = (Tui::of(Session::default_sandbox()), Rng::new(seed));
        for _ in 0..250 {
            make_random_move(&mut tui, &mut rng);
        }
        let (mut with_majority, mut known_slots) = (BTreeSet::new(), BTreeSet::new());
        for step in (1..=tui.step_number()).map(|number| tui.run_tree().step_at(number).unwrap()) {
            // A crash erases what a leader knows about a slot, until it gets another majority.
            known_slots.retain(|&(leader, _)| step.after.world.is_up(leader));
            for branch in step.handler_branches() {
                let HandlerBranch::Commander(branch) = *branch else { continue };
                if let CommanderBranch::P2bQuorum { pvalue } = branch {
                    with_majority.insert(pvalue);
                    known_slots.insert((pvalue.ballot.leader.into(), pvalue.slot));
                } else if let CommanderBranch::P2bWithoutCommander { pvalue } = branch {
                    let text = narrate_step(&ViewOptions::default(), step);
                    let reason = format!("already has a majority for slot {}.", pvalue.slot);
                    let is_reason = with_majority.contains(&pvalue)
                        && known_slots.contains(&(pvalue.ballot.leader.into(), pvalue.slot));
                    assert_eq!(text.ends_with(&reason), is_reason, "seed {seed}: {text}");
                    counts[usize::from(is_reason)] += 1;
                }
            }
        }
    }
    assert_default_seeds_cover(!counts.contains(&0), counts);
}

#[test]
fn milestone_key_stops_at_a_gap_without_any_client() {
    let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 A; propose L0 3 C");
    tui.press_until(">", 6, |tui| tui.text().contains("but must perform slot 2 first"));
}

#[test]
fn milestone_key_stops_once_at_the_full_pipeline() {
    let mut tui = new_sandbox_after(THREE_COMMANDS);
    tui.press(">").shows("L0 starts phase 2 by sending p2a(⟨0.0, 3, C⟩)");
    let pipeline = tui.step_number();
    tui.press(">").shows("sends decision(1, A)");
    assert_eq!(tui.press("<").step_number(), pipeline);
}

#[test]
fn repeating_phase_2_for_a_chosen_slot_does_not_fill_the_pipeline() {
    new_sandbox_after("> > p enter > space space > c L 0 >").shows("sends decision(");
}

#[test]
fn milestone_key_stops_at_a_gap_and_the_legend_explains_it() {
    let mut tui = new_sandbox_after(THREE_COMMANDS);
    tui.repeat("space", 18).press("d 4 d 5 d 6");
    tui.press_until(">", 4, |tui| tui.text().contains("but must perform slot 1 first"));
    tui.shows("(B) = behind a gap");
}

#[test]
fn milestone_key_stops_at_a_gap_that_only_one_replica_has() {
    let mut tui = new_sandbox_after(THREE_COMMANDS);
    tui.press("> >").apply("drop L0>R1 decision");
    tui.press_until(">", 5, |tui| {
        tui.text().contains("R1 learns that B is decided for slot 2, but")
    });
}

#[test]
fn log_grid_scrolls_only_as_far_as_it_must() {
    let mut tui = new_sandbox_after("> s enter s enter s enter s enter");
    tui.press_until(">", 12, |tui| {
        tui.world().replicas().iter().all(|node| node.state.log.len() == 4)
    });
    assert_eq!(slots_of_log_grid(&tui.text()).unwrap(), [1, 2, 3, 4]);
}

#[test]
fn replica_says_that_its_command_has_lost_a_slot() {
    new_sandbox_after("v > > > > >")
        .shows("R1 performs A. Since B lost slot 1, R1 proposes it again, for slot 2.")
        .shows("Slot 1: accepted by");
}

#[test]
fn note_on_repeated_proposals_names_all_of_them() {
    new_sandbox_after("> > > > > > > c L 0 > >")
        .shows("Slots 1–3 are decided already, but L1 repeats phase 2 for them.");
    let mut tui = new_sandbox_after(THREE_COMMANDS);
    tui.press("> >").apply("drop L0>R0 decision; drop L0>R1 decision");
    tui.press(">").apply("drop L0>R0 decision; drop L0>R1 decision").press("c L 0");
    tui.press_until(">", 4, |tui| tui.is_active(1));
    tui.shows("A and B are chosen for slots 1 and 2, but no replica");
}

#[test]
fn long_note_continues_in_the_row_above_the_key_bar() {
    let mut tui = new_sandbox_after("> > > > > s enter s enter > > c L 0 > >");
    tui.resize(120, 35).shows("C is chosen for slot 3, but no replica knows").shows("it again.");
}

#[test]
fn new_sandbox_offers_to_submit_a_command() {
    for keys in ["", ">"] {
        new_sandbox_after(keys).shows("  [s] submit  ");
    }
}

fn jump_list(tui: &Tui) -> &Picker {
    let Some(Overlay::Picker(list)) = tui.app.overlay() else { panic!("{}", tui.text()) };
    list
}

#[test]
fn jump_list_has_the_takeover_and_opens_on_the_latest_event() {
    let selected = |tui: &Tui| jump_list(tui).selected_entry().unwrap().label.clone();
    let mut tui = new_sandbox_after("> p enter > > > c A 2 r enter j");
    tui.shows("L1 wins with ballot 0.1").shows("L0 is preempted by ballot 0.1");
    assert_eq!(selected(&tui), "A2 restarts");
    tui.pick("L1 wins").shows("L1 is now active").press("right j");
    assert_eq!(selected(&tui), "L1 wins with ballot 0.1");
}

#[test]
fn jump_list_prefers_this_run_to_a_saved_run_with_the_same_words() {
    for typed in ["L0 is preempted by ballot 0.1", "L0 is preempted by", "Sandbox preempted by"] {
        let mut tui = new_sandbox_after("> p L 0 > > > z");
        tui.press(THREE_COMMANDS).press("> > p enter").repeat(">", 7);
        let file = tui.file();
        tui.press("j").paste(typed);
        let entries = jump_list(&tui).visible_entries();
        assert!(entries.iter().any(|entry| entry.group == "Other runs"), "{}", tui.text());
        tui.press("enter").shows("L0 is preempted by ballot 0.1");
        assert_eq!(tui.file(), file, "{typed}");
    }
}

#[test]
fn jump_list_of_a_long_duel_has_only_the_nearby_wins_until_it_is_searched() {
    let mut tui = new_sandbox_after("> > D");
    tui.repeat("space", 600).press("j");
    let count = |tui: &Tui, part| {
        jump_list(tui).visible_entries().iter().filter(|entry| entry.label.contains(part)).count()
    };
    assert!(count(&tui, "wins") < 10 && count(&tui, "Election") > 20, "{}", tui.text());
    assert!(count(tui.paste("wins"), "wins") > 20, "{}", tui.text());
}
