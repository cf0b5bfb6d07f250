//! In free play, a list that doesn't fit in its box shows the slot in question.

use paxoscope::engine::protocol::{AcceptorId, Cluster, LeaderId, ProcessId, ReplicaId, Slot};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{FieldValue, ProcessField, World, process_fields};

use super::several_commands::{named_slots, new_sandbox_after};
use super::takeovers::{make_random_move_or_wipe, random_sandbox};
use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, sandbox};
use crate::{scaled_case_count, seeds};

/// Returns the votes of an acceptor or the proposals of a leader, each with its slot.
fn entries(world: &World, process: ProcessId) -> Vec<(Slot, FieldValue)> {
    let fields = process_fields(world, process).into_iter();
    let lists = fields
        .filter(|(field, _)| matches!(field, ProcessField::Accepted | ProcessField::Proposals));
    let with_slot = |entry: FieldValue| match entry {
        FieldValue::PValue(vote) => (vote.slot, entry),
        FieldValue::CommandInSlot(slot, _) => (slot, entry),
        _ => panic!("{entry} has no slot"),
    };
    lists.flat_map(|(_, list)| list.entries().to_vec()).map(with_slot).collect()
}

/// Returns `true` if the list in the `contents` of a box has an entry for `slot`.
fn lists_slot(contents: &str, slot: Slot) -> bool {
    // A leader's status follows its list, and may name a vote.
    let (list, _) = contents.split_once(']').unwrap_or((contents, ""));
    list.split('⟨').skip(1).any(|entry| {
        let first_integer = entry.split(',').find_map(|part| part.parse().ok());
        first_integer == Some(slot.0)
    })
}

/// Asserts that each acceptor and each active leader shows its entry for the slot of the last step,
/// unless that step has changed its entry for another slot. Returns the number of those lists that
/// don't fit.
#[track_caller]
fn assert_lists_show_slot_of_step(tui: &Tui) -> usize {
    let (Some(step), Some(slot)) = (tui.run_tree().last_step(), slot_of_step(tui)) else {
        return 0;
    };
    let (screen, cluster) = (DrawnScreen::of(tui), tui.world().cluster());
    let leaders = cluster.leaders().filter(|id| tui.is_active(id.0)).map(ProcessId::from);
    let mut cut_lists = 0;
    for process in leaders.chain(cluster.acceptors().map(ProcessId::from)) {
        let [old, new] = [&step.before, &step.after].map(|state| entries(&state.world, process));
        let has_slot = new.iter().any(|(other, _)| *other == slot);
        let has_other_change = new.iter().any(|entry| entry.0 != slot && !old.contains(entry));
        if has_slot && !has_other_change {
            let contents = screen.box_contents(process);
            assert!(lists_slot(&contents, slot), "{process} hides slot {slot}:\n{screen}");
            cut_lists += usize::from(contents.matches('⟨').count() < new.len());
        }
    }
    cut_lists
}

/// Returns the slot of both grids, if the last step's sentence names it.
fn slot_of_step(tui: &Tui) -> Option<Slot> {
    let scene = tui.scene();
    let sentence = scene.narration.iter().find(|line| line.topic.is_last_step())?;
    let named = named_slots(&sentence.text);
    scene.run_view.current_slot.filter(|slot| named.contains(&slot.0))
}

#[test]
fn acceptors_and_active_leaders_show_the_slot_of_the_last_step() {
    let mut cut_lists = 0;
    for seed in seeds(scaled_case_count(60)) {
        println!("seed {seed}");
        let mut rng = Rng::new(seed);
        let mut tui = random_sandbox(&mut rng);
        tui.size = *rng.pick(&[(80, 24), (100, 30), (120, 35)]).unwrap();
        for _ in 0..400 {
            make_random_move_or_wipe(&mut tui, &mut rng);
            cut_lists += assert_lists_show_slot_of_step(&tui);
        }
    }
    assert!(cut_lists > 100, "{cut_lists}");
}

#[test]
fn lists_show_slot_1_after_300_slots() {
    let mut run = sandbox().run_tree().clone();
    run.apply_line("elect L0; deliver all").unwrap();
    for slot in 1..=300 {
        run.apply_line(&format!("propose L0 {slot} put k v; deliver all")).unwrap();
    }
    run.apply_line("elect L1; phase1 L1 A0 A1").unwrap();
    let mut tui = Tui::run(&run);
    for action in ["deliver L1>A0 p2a(0.1, 1, A)", "deliver A0>L1 p2b"] {
        tui.apply(action);
        for (width, height) in [(80, 24), (240, 70)] {
            assert_eq!(assert_lists_show_slot_of_step(tui.resize(width, height)), 5);
        }
    }
    // Only the new vote counts as a change, although none of these entries is among the last ones.
    let scene = tui.press("left").scene();
    let accepted = &scene.picture.node(AcceptorId(0).into()).unwrap().fields[1];
    let changed = accepted.entries().filter(|(_, (_, is_new))| *is_new).map(|(index, _)| index);
    assert_eq!(changed.collect::<Vec<_>>(), [1]);
}

#[test]
fn replica_shows_the_slot_that_it_is_waiting_for() {
    let tui = new_sandbox_after("> s enter s enter s enter s enter >");
    let screen = DrawnScreen::of(&tui);
    assert!(screen.box_contents(ReplicaId(0).into()).contains("⟨1,A⟩"), "{screen}");
}

#[test]
fn passive_leader_follows_only_the_steps_that_deliver_to_it() {
    let mut tui = sandbox();
    tui.apply("elect L0; deliver all").press("s enter").apply("deliver C0>R0");
    for slot in 1..=8 {
        tui.apply(&format!("propose L1 {slot} put k v"));
    }
    let shows_slot_1 =
        |tui: &Tui| lists_slot(&DrawnScreen::of(tui).box_contents(LeaderId(1).into()), Slot(1));
    assert!(!shows_slot_1(tui.apply("deliver R0>L0")), "{}", tui.text());
    assert!(shows_slot_1(tui.apply("deliver R0>L1")), "{}", tui.text());
}

#[test]
fn minority_shows_its_own_vote_in_the_slot_that_the_majority_has_filled() {
    let mut tui = Tui::sandbox(Cluster { acceptors: 5, clients: 2, ..Cluster::default() });
    tui.press("> > >").apply("partition L0 A0 A1 R0 C0 | L1 A2 A3 A4 R1");
    // The minority votes for C in slot 3, and the majority then makes R1 perform D there.
    tui.press("s enter s enter > > > s enter").repeat(">", 5).shows("performs D");
    let screen = DrawnScreen::of(&tui);
    assert_eq!(screen.box_contents(AcceptorId(0).into()).matches(",3,C⟩").count(), 1, "{screen}");
}
