//! Keys do what their labels and notices say, also in timed mode and with a bug on.

use paxoscope::engine::protocol::{Bug, OnPreempted};
use paxoscope::engine::sim::{BackOff, ProgressVerdict};
use paxoscope::engine::timeline::run_until_idle;
use paxoscope::lesson::lesson_frames;

use crate::common::random_run::Schedule;
use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{sandbox, sandbox_after, slide};

fn chosen_slot_count(tui: &Tui) -> usize {
    let history = tui.run_tree().history();
    history.used_slots().filter(|&slot| history.chosen_commands_in_slot(slot).count() > 0).count()
}

#[test]
fn duel_holds_after_any_earlier_elections() {
    for seed in crate::seeds(24) {
        let mut run = sandbox().run_tree().clone();
        let mut schedule = Schedule::new(seed, []);
        for _ in 0..seed % 24 * 3 {
            run.apply(schedule.next(run.world()).unwrap()).unwrap();
        }
        let mut tui = Tui::run(&run_until_idle(&run).unwrap());
        let chosen_before = chosen_slot_count(&tui);
        tui.press("D").repeat("space", 60);
        assert_eq!(chosen_slot_count(&tui), chosen_before, "seed {seed}\n{}", tui.text());
    }
    let mut tui = sandbox();
    tui.press("e L 1 > D").repeat("space", 60);
    assert!(matches!(ProgressVerdict::of(tui.run_tree().state(), None), ProgressVerdict::Duel(..)));
    assert_eq!(chosen_slot_count(&tui), 0);
}

#[test]
fn duel_holds_against_a_p2a_in_flight_from_a_later_round() {
    let mut tui =
        sandbox_after("elect L0; elect L0; deliver all; propose L0 1 A; deliver L0>A0 p2a");
    assert_eq!(chosen_slot_count(tui.press("D").repeat("space", 70)), 0);
}

/// Moves the Back-off row of the options menu to `label`, and confirms it.
fn choose_back_off(tui: &mut Tui, label: &str) {
    tui.press("o").press_until("down", 30, |tui| tui.text().contains("(AIMD)"));
    tui.press_until("right", 3, |tui| tui.text().contains(label));
    tui.press("enter");
}

#[test]
fn choosing_a_back_off_ends_the_duel_and_ending_the_duel_turns_a_back_off_on() {
    let mut tui = sandbox();
    choose_back_off(tui.press("t D"), "adaptive back-off");
    assert_eq!(tui.world().context().options.on_preempted, OnPreempted::Wait);

    choose_back_off(&mut tui, "retry at once");
    tui.press("e enter").press_until("space", 60, |tui| tui.text().contains("is preempted"));
    tui.press("space").does_not_show("times out");
    tui.press("D").shows("no longer retry at once");
    assert_eq!(tui.run_tree().clock().unwrap().settings().back_off, BackOff::Fixed);
}

#[test]
fn milestone_key_stops_at_the_decision_that_a_takeover_repeats() {
    let mut tui = sandbox();
    tui.press("> > c L 0 > >").shows("proposes it again");
    tui.press(">").shows("L1 has two votes").shows("sends decision(1, A)");
}

#[test]
fn preemption_lets_a_rival_take_over_with_any_bug_on() {
    for bug in Bug::ALL.iter().filter(|&&bug| bug != Bug::NoTiebreak) {
        let mut tui = sandbox_after(&format!("option bugs +{bug}; elect L0; deliver all"));
        tui.press("p L 0 end");
        assert!(tui.is_active(1), "{bug}\n{}", tui.text());
    }
}

#[test]
fn experiment_runs_the_cluster_of_its_slide_until_it_needs_a_rival() {
    for frame in lesson_frames(&lesson("slides")).unwrap().iter().step_by(7) {
        let mut tui = slide(frame.page, 1);
        let cluster = tui.world().cluster();
        assert_eq!(tui.press("g g").world().cluster(), cluster, "slide {}", frame.page);
    }
    let mut tui = slide(39, 2);
    tui.press("1 space c L 0");
    tui.press_until("space", 40, |tui| tui.is_active(1));
    tui.press_until("left", 45, |tui| !tui.is_in_experiment());
    assert_eq!(tui.frame().page, 39);
}

#[test]
fn adding_a_rival_is_announced_and_keeps_autoplay_and_the_other_branches() {
    let mut tui = slide(39, 2);
    tui.press("s enter space space left left c A 2 g");
    let (file, branch_count) = (tui.file(), tui.run_tree().branches().len());
    assert!(branch_count > 1);
    tui.press("c L 0").shows("now has a second leader");
    assert!(tui.app.needs_frequent_ticks());
    assert_eq!(tui.open_saved(file).run_tree().branches().len(), branch_count);
}

#[test]
fn every_key_that_adds_a_rival_says_so_and_keeps_the_captions() {
    for keys in ["c L 0", "n L 0 enter", "p L 0", "D", "v", "t"] {
        let mut tui = slide(39, 2);
        tui.press("s enter space").enter("C", "My note").press("space");
        tui.press(keys).shows("A second leader, L1, has been added");
        assert!(tui.saved().contains("My note"), "{keys}");
    }
}

#[test]
fn rival_takes_over_in_timed_mode_on_a_slide_with_one_leader() {
    slide(39, 2).press("t c L 0").press_until("space", 100, |tui| tui.is_active(1));
}

#[test]
fn experiment_on_a_page_of_text_draws_the_cluster() {
    assert!(!slide(1, 1).press("s enter space").pictured_processes().is_empty());
}

#[test]
fn what_if_on_a_plot_leads_back_to_its_slide() {
    let mut tui = slide(29, 8);
    assert!(tui.press("o right right enter").is_in_experiment());
    assert_eq!(tui.press("page-up").frame().page, 29);
}

#[test]
fn autoplay_waits_behind_the_blank_screen() {
    let mut tui = slide(31, 1);
    let step_number = tui.press("g b").step_number();
    tui.wait(3000);
    assert_eq!(tui.step_number(), step_number);
    tui.press("b").wait(1000);
    assert_eq!(tui.step_number(), step_number + 1);
}

#[test]
fn prompts_and_announcements_promise_only_what_follows() {
    sandbox().press("> p").shows("let another leader take over from L0.");
    let mut tui = sandbox_after("option bugs +reuse_ballot; elect L0; deliver all; restart L0");
    tui.press("esc").shows("L0 starts an election because no leader is active.");
}
