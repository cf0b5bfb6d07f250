//! The table of reports, which free play shows when a leader takes over several slots.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, chain};
use paxoscope::engine::narration::{ViewOptions, narrate_step};
use paxoscope::engine::protocol::{AcceptorId, Bug, LeaderId, Message, PValue, ProcessId};
use paxoscope::engine::sim::Action;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::tui::widgets::buffer_to_string;
use paxoscope::tui::widgets::screens::phone;
use ratatui::style::Modifier;

use super::several_commands::{make_random_move, new_sandbox_after, slots_of_log_grid};
use crate::common::screen::Tui;
use crate::tui::fixtures::{cluster, sandbox_after, slide};
use crate::{assert_default_seeds_cover, scaled_case_count, seeds};

const HEADING: &str = "Reported in phase 1";

/// The commands in the table, by the label of their row and then by slot.
type Rows = BTreeMap<String, BTreeMap<u32, String>>;

/// The table as it is drawn.
struct DrawnTable {
    slots: Vec<u32>,
    /// Whether the table marks its left and its right side with `…`.
    marks: [bool; 2],
    rows: Rows,
}

impl DrawnTable {
    fn find(screen: &str) -> Option<Self> {
        let mut lines = screen.lines().skip_while(|line| !line.contains(HEADING));
        let (left, heading) = lines.next()?.split_once(HEADING)?;
        let width = HEADING.len() + heading.chars().take_while(|c| " ─".contains(*c)).count();
        let cut = |line: &str| line.chars().skip(left.chars().count()).take(width).collect();
        let mut lines = lines.map(cut);
        let numbers: String = lines.next()?;
        let slots = numbers.split([' ', '…']).filter_map(|word| word.parse().ok()).collect_vec();
        let mut rows = Rows::new();
        for line in lines.take_while_inclusive(|line| !line.starts_with("forced")) {
            let mut words = line.split_whitespace().map(str::to_owned);
            let label = words.next()?;
            let cells = slots.iter().copied().zip(words).filter(|(_, word)| word != "·");
            rows.insert(label, cells.collect());
        }
        let marks = [numbers.starts_with("slot  …"), numbers.trim_end().ends_with('…')];
        Some(Self { slots, marks, rows })
    }
}

/// If a leader has become active in the last step, returns that leader, and the votes in each
/// promise that it has received for its ballot while it was waiting for promises.
fn promises_of_winner(tui: &Tui) -> Option<(LeaderId, BTreeMap<AcceptorId, BTreeSet<PValue>>)> {
    let last = tui.run_tree().last_step()?;
    let ProcessId::Leader(id) = last.action.envelope()?.to else { return None };
    let [before, after] =
        [&last.before, &last.after].map(|state| &state.world.leader(id).unwrap().state);
    if before.active || !after.active {
        return None;
    }
    let mut promises = BTreeMap::<_, BTreeSet<_>>::new();
    for step in (1..=tui.step_number()).map(|number| tui.run_tree().step_at(number).unwrap()) {
        if let Action::Deliver(envelope) = &step.action
            && let (ProcessId::Acceptor(from), Message::P1b { ballot_num, accepted, request, .. }) =
                (envelope.from, &envelope.message)
            && (*request, *ballot_num) == (after.ballot_num, Some(after.ballot_num))
            && step.before.world.leader(id).unwrap().state.scouts.contains_key(request)
        {
            promises.entry(from).or_default().extend(accepted.iter());
        }
    }
    Some((id, promises))
}

/// Returns the whole table that the last step should have, if any.
fn expected_rows(tui: &Tui) -> Option<Rows> {
    let (id, promises) = promises_of_winner(tui)?;
    let reported: BTreeSet<_> = promises.values().flatten().map(|vote| vote.slot).collect();
    if reported.len() < 2 || !tui.world().context().is_correct_paxos() {
        return None;
    }
    let mut rows = Rows::new();
    for (acceptor, votes) in &promises {
        // The votes of a slot are in ballot order, so the highest one replaces the others.
        let cells = votes.iter().map(|vote| (vote.slot.0, vote.command.to_string()));
        rows.insert(acceptor.to_string(), cells.collect());
    }
    let leader = &tui.world().leader(id).unwrap().state;
    let forced = reported.iter().filter(|slot| **slot >= leader.gc_slot);
    let cells = forced.map(|slot| (slot.0, leader.proposals[slot].to_string()));
    rows.insert("forced".to_owned(), cells.collect());
    Some(rows)
}

/// Returns the slots in which the last step's winner has heard of votes for different commands.
fn contested_slots(tui: &Tui) -> BTreeSet<u32> {
    let (id, promises) = promises_of_winner(tui).unwrap();
    let gc_slot = tui.world().leader(id).unwrap().state.gc_slot;
    let votes = promises.values().flatten().filter(|vote| vote.slot >= gc_slot);
    let commands = votes.map(|vote| (vote.slot.0, vote.command)).unique();
    commands.map(|(slot, _)| slot).duplicates().collect()
}

fn last_sentence(tui: &Tui) -> String {
    narrate_step(&ViewOptions::default(), tui.run_tree().last_step().unwrap())
}

/// Asserts that `screen` shows the part of the `expected` table that is in its columns, and marks
/// the sides on which the rest lies. Returns those columns.
#[track_caller]
fn assert_table(screen: &str, expected: &Rows) -> Vec<u32> {
    let table = DrawnTable::find(screen).unwrap_or_else(|| panic!("no table:\n{screen}"));
    let mut visible = expected.clone();
    for cells in visible.values_mut() {
        cells.retain(|slot, _| table.slots.contains(slot));
    }
    assert_eq!(table.rows, visible, "\n{screen}");
    let reported = || expected.values().flat_map(BTreeMap::keys);
    let marks = [reported().min() < table.slots.first(), reported().max() > table.slots.last()];
    assert_eq!(table.marks, marks, "\n{screen}");
    assert!(!screen.contains(": accepted by"), "{screen}");
    table.slots
}

fn phone_text(tui: &Tui) -> String {
    let sections = phone::render_text_sections(&tui.app, 40);
    sections.iter().map(|section| buffer_to_string(&section.rows)).join("\n")
}

/// Returns a sandbox with three or five acceptors, which sometimes has an unusual option or a bug.
pub(super) fn random_sandbox(rng: &mut Rng) -> Tui {
    let mut tui = Tui::sandbox(cluster(*rng.pick(&[3, 5]).unwrap(), 2, 2));
    match rng.next_below(10) {
        0..3 => tui.apply("option garbage_collection true"),
        3 => tui.apply("option local stepped"),
        4 => tui.apply("option on_preempted rescout"),
        5 => tui.enter(":", &format!("option bugs +{}", rng.pick(Bug::ALL).unwrap())),
        _ => &mut tui,
    };
    tui
}

/// Like [`make_random_move`], but now and then wipes an acceptor's disk.
pub(super) fn make_random_move_or_wipe(tui: &mut Tui, rng: &mut Rng) {
    if rng.next_below(150) == 0 {
        tui.enter(":", &format!("wipe A{}", rng.next_below(3)));
    } else {
        make_random_move(tui, rng);
    }
}

/// Returns a sandbox in which each leader has a proposal of its own for the first few slots, and
/// both have won some votes. The leaders hear from the same acceptors only by chance.
fn random_sandbox_with_rivals(rng: &mut Rng) -> Tui {
    let mut tui = random_sandbox(rng);
    for leader in ["L0", "L1"] {
        let acceptors = tui.world().cluster().acceptors().sorted_by_cached_key(|_| rng.next_u64());
        let quorum = acceptors.take(usize::from(tui.world().cluster().acceptors / 2 + 1));
        let quorum = quorum.collect_vec();
        let slots = 1..=2 + rng.next_below(2);
        let proposals = slots.clone().map(|slot| format!("propose {leader} {slot} put k {leader}"));
        let election =
            [format!("elect {leader}"), format!("phase1 {leader} {}", quorum.iter().join(" "))];
        let votes =
            slots.map(|slot| format!("phase2 {leader} {slot} {}", rng.pick(&quorum).unwrap()));
        for action in chain!(proposals, election, votes) {
            tui.enter(":", &action).press("esc");
        }
    }
    tui
}

#[test]
fn table_appears_at_a_takeover_of_several_slots_and_shows_what_was_reported() {
    // The numbers of tables with no contested slot, with one, and with several.
    let (mut tables, mut other_wins) = ([0; 3], 0);
    for seed in seeds(scaled_case_count(150)) {
        println!("seed {seed}");
        let mut rng = Rng::new(seed);
        let mut tui = rng.pick(&[random_sandbox, random_sandbox_with_rivals]).unwrap()(&mut rng);
        tui.size = *rng.pick(&[(100, 30), (110, 50), (175, 36), (211, 50)]).unwrap();
        for _ in 0..400 {
            make_random_move_or_wipe(&mut tui, &mut rng);
            let Some(expected) = expected_rows(&tui) else {
                other_wins += usize::from(promises_of_winner(&tui).is_some());
                assert_eq!(tui.scene().reports, None, "{}", tui.text());
                continue;
            };
            let (contested, sentence) = (contested_slots(&tui).len(), last_sentence(&tui));
            tables[contested.min(2)] += 1;
            assert!(contested == 1 || !sentence.contains("the highest"), "{sentence}");
            assert!(contested == 0 || !sentence.contains("as reported"), "{sentence}");
            let screen = tui.text();
            assert_eq!(Some(assert_table(&screen, &expected)), slots_of_log_grid(&screen));
            let slot = tui.scene().run_view.current_slot.unwrap().0;
            let is_reported = expected.values().any(|cells| cells.contains_key(&slot));
            let slots_on_phone = assert_table(&phone_text(&tui), &expected);
            assert!(slots_on_phone.contains(&slot) || !is_reported, "{}", phone_text(&tui));
        }
    }
    let has_each_kind = tables[0] > 20 && tables[1] > 0 && tables[2] > 0;
    assert_default_seeds_cover(has_each_kind && other_wins > 20, (tables, other_wins));
}

/// Returns a sandbox in which L1 has just won with the promises of A0 and A1. Before that, each of
/// `votes`, such as `A0 0.0 1 A`, was cast.
fn takeover_after(votes: &[&str]) -> Tui {
    let mut tui = sandbox_after("elect L0; deliver all");
    for vote in votes {
        let (acceptor, ballot, slot, command) = vote.split(' ').collect_tuple().unwrap();
        if tui.world().leader(LeaderId(0)).unwrap().state.ballot_num.to_string() != ballot {
            tui.apply("crash L0; restart L0; elect L0; phase1 L0 A1 A2");
        }
        tui.apply(&format!("propose L0 {slot} {command}"));
        tui.apply(&format!("deliver L0>{acceptor} p2a({ballot}, {slot}, {command})"));
    }
    tui.apply("elect L1 9.1; phase1 L1 A0 A1");
    tui
}

#[test]
fn vote_that_loses_is_crossed_out() {
    let tui = takeover_after(&["A0 0.0 1 A", "A0 0.0 2 B", "A1 1.0 1 C", "A1 1.0 2 D"]);
    let (buf, _) = tui.draw();
    let crossed_out =
        buf.content.iter().filter(|cell| cell.modifier.contains(Modifier::CROSSED_OUT));
    let names: String = crossed_out.map(|cell| cell.symbol().trim()).collect();
    assert_eq!(names, "AB", "{}", tui.text());
}

/// Returns a sandbox in which L1 has just won, after the leaders have competed for the first
/// `contested` of `slots` slots. In each of those, A0's vote for L0's command beats A1's for L1's.
fn contested_takeover(contested: u32, slots: u32) -> Tui {
    let mut tui = sandbox_after("elect L1; phase1 L1 A1 A2");
    for slot in 1..=contested {
        tui.apply(&format!("propose L1 {slot} put k v; phase2 L1 {slot} A1"));
    }
    tui.apply("elect L0 1.0; phase1 L0 A0 A2");
    for slot in 1..=slots {
        tui.apply(&format!("propose L0 {slot} put k v; phase2 L0 {slot} A0"));
    }
    tui.apply("elect L1 2.1; phase1 L1 A0 A1").resize(100, 30);
    tui
}

#[test]
fn sentence_names_the_highest_vote_only_if_one_slot_is_contested() {
    for (contested, sentence) in [
        (0, "L1 wins. It must propose A for slot 1 and B for slot 2, as reported."),
        (1, "L1 wins. It must propose B: the highest vote reported is ⟨1.0, 1, B⟩."),
        (2, "L1 wins. It must propose C for slot 1 and D for slot 2."),
    ] {
        let tui = contested_takeover(contested, 2);
        assert_eq!(last_sentence(&tui), sentence);
        assert_table(&tui.text(), &expected_rows(&tui).unwrap());
    }
}

#[test]
fn sentence_on_a_single_contested_slot_names_the_highest_vote_even_if_it_is_the_leaders_own() {
    let highest_vote = "L1 wins. It must propose B: the highest vote reported is ⟨0.1, 1, B⟩.";
    let own_proposal = "L1 wins. Phase 1 reported B, which L1 already meant to propose.";
    for (quorum, other_proposal, sentence) in [
        ("A0 A1", "", highest_vote),
        ("A1 A2", "", own_proposal),
        ("A0 A1", "propose L1 2 C;", "L1 wins. It keeps B for slot 1."),
    ] {
        let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 A; phase2 L0 A0");
        tui.apply("elect L1; phase1 L1 A1 A2; propose L1 1 B; phase2 L1 A1");
        tui.apply(&format!("{other_proposal} elect L1; phase1 L1 {quorum}"));
        assert_eq!(last_sentence(&tui), sentence);
    }
}

#[test]
fn box_of_the_new_leader_names_both_competing_votes_as_fully_as_they_fit() {
    for (winner, size, status) in [
        ("B", (120, 36), "⟨0.1, 1, B⟩ beats ⟨0.0, 1, A⟩"),
        ("B", (80, 24), "B (0.1) beats A (0.0)"),
        ("plum", (80, 24), "plum beats A"),
    ] {
        let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 A; phase2 L0 A0");
        tui.apply(&format!("elect L1; phase1 L1 A1 A2; propose L1 1 {winner}; phase2 L1 A1"));
        tui.apply("elect L1; phase1 L1 A0 A1").resize(size.0, size.1);
        tui.shows(status).does_not_show("reported:");
    }
}

#[test]
fn table_shows_a_contested_slot_that_many_others_follow() {
    for contested in [1, 2] {
        let tui = contested_takeover(contested, 20);
        for screen in [tui.text(), phone_text(&tui)] {
            let slots = assert_table(&screen, &expected_rows(&tui).unwrap());
            assert!(slots.contains(&contested), "{screen}");
        }
    }
}

#[test]
fn note_compares_votes_that_the_table_shows_if_many_slots_are_contested() {
    let mut tui = contested_takeover(12, 12);
    assert!(assert_table(&tui.text(), &expected_rows(&tui).unwrap()).contains(&10));
    tui.shows("Note: In slot 10, V (1.0) beats J (0.1).");
}

#[test]
fn table_on_a_phone_includes_the_slot_of_a_replaced_proposal() {
    let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L1 2 X");
    for slot in 1..=18 {
        tui.apply(&format!("propose L0 {slot} put k v; phase2 L0 {slot} A0"));
    }
    tui.apply("elect L1; phase1 L1 A0 A1").shows(", 2, B⟩");
    assert!(assert_table(&phone_text(&tui), &expected_rows(&tui).unwrap()).contains(&2));
}

#[test]
fn columns_are_as_wide_as_in_the_log_grid_if_names_are_long() {
    let tui = takeover_after(&["A0 0.0 1 apples", "A1 0.0 2 apricot"]);
    assert_eq!(assert_table(&tui.text(), &expected_rows(&tui).unwrap()), [1, 2]);
}

#[test]
fn vote_grid_stays_if_the_table_would_cut_two_commands_to_the_same_name() {
    let mut tui = takeover_after(&["A0 0.0 1 transfer1", "A1 0.0 2 transfer2"]);
    tui.does_not_show(HEADING).shows("0.0 transfer2");
}

#[test]
fn screen_reader_gets_the_table_in_words() {
    let words = takeover_after(&["A0 0.0 1 A", "A0 0.0 3 C"]).description();
    let table = "Reported in phase 1:\nA0 reported A for slot 1 and C for slot 3.\n\
        A1 reported nothing.\nForced: A for slot 1 and C for slot 3.";
    assert!(words.contains(table), "{words}");
}

#[test]
fn collected_slot_does_not_look_free() {
    let mut tui = sandbox_after("option garbage_collection true; elect L0; put k v; deliver all");
    tui.apply("propose L0 2 B; propose L0 3 C; phase2 L0 A0; elect L1; phase1 L1 A0 A1");
    assert_eq!(assert_table(&tui.text(), &expected_rows(&tui).unwrap()), [1, 2, 3, 4]);
    tui.shows("skips slots below 2");
    assert!(tui.description().contains("skips the collected slots below 2"));
}

#[test]
fn vote_grid_stays_after_a_reconfiguration() {
    let mut tui = sandbox_after("elect L0; put k v; deliver all; reconfigure A1 A2; deliver all");
    tui.apply("elect L1; phase1 L1 A0 A1").shows("L1 wins").shows(": accepted by");
}

#[test]
fn experiment_on_a_slide_has_the_table() {
    let mut tui = slide(31, 1);
    tui.apply("submit C0 put k v; deliver all; elect L1; phase1 L1 A0 A1");
    tui.shows("Reported in phase 1: slot    1   2").shows("forced  A   B");
}

#[test]
fn note_names_the_slot_of_a_chosen_command_after_a_sentence_about_another_slot() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 A; propose L0 3 C");
    tui.apply("deliver L0>A0 p2a(0.0, 1, A); deliver L0>A1 p2a(0.0, 1, A)");
    tui.apply("deliver L0>A0 p2a(0.0, 3, C); elect L1; phase1 L1 A0 A1");
    tui.resize(110, 30).shows("Slot 2 looks free. A is chosen for slot 1, but no replica");
}

#[test]
fn preempted_leader_names_its_rival_unless_it_has_just_received_a_reply() {
    let mut tui = new_sandbox_after("> s enter s enter s enter > > p enter > > > > >");
    assert!(!tui.world().leader(LeaderId(0)).unwrap().state.commanders.is_empty());
    let footer = tui.scene().picture.node(LeaderId(0).into()).unwrap().tally.clone();
    assert_eq!(footer, None);
    tui.shows("preempted by 0.1");
    tui.apply("deliver L0>A2 p2a(0.0, 3, C); deliver A2>L0 p2b").shows("slot 3");
    assert!(tui.scene().picture.node(LeaderId(0).into()).unwrap().tally.is_some());
}

#[test]
fn log_panel_opens_on_the_slot_of_the_last_step() {
    let mut tui = new_sandbox_after("> s enter s enter s enter > > p enter > >");
    let slot = tui.scene().run_view.current_slot.unwrap();
    let screen = tui.press("shift-tab m").text();
    let (_, first_grid) = screen.split_once("Slot ").unwrap();
    assert!(slot.0 > 1 && first_grid.starts_with(&format!("{slot}: accepted by")), "{screen}");
}
