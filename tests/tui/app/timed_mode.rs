//! *Timed mode*, in which a virtual clock picks the steps. `t` toggles it, `g` plays or pauses, and
//! `c enter` crashes the active leader. The clock itself is tested in `tests/engine/sim`.

use std::time::Duration;

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::{Action, BackOff, Clock, ProgressVerdict, TimingSettings};
use paxoscope::tui::app::{KeyAvailability, PanelTab};

use crate::common::screen::{Tui, lesson};

use crate::tui::fixtures::{cluster, sandbox};

/// Lets `seconds` pass in ticks of 100 ms.
pub(crate) fn play_for_seconds(tui: &mut Tui, seconds: u64) -> &mut Tui {
    for _ in 0..seconds * 10 {
        tui.wait(100);
    }
    tui
}

/// Returns a timed sandbox that has been playing for three seconds.
pub(crate) fn playing_timed_sandbox() -> Tui {
    let mut tui = sandbox();
    play_for_seconds(tui.resize(120, 36).press("t g"), 3);
    tui
}

fn clock(tui: &Tui) -> &Clock {
    tui.run_tree().clock().expect("timed mode is on")
}

fn displayed_time(tui: &Tui) -> Duration {
    tui.scene().run_view.now.unwrap()
}

fn is_stalled(tui: &Tui) -> bool {
    clock(tui).is_stalled(displayed_time(tui))
}

#[test]
fn playing_in_timed_mode_plots_throughput() {
    let mut tui = playing_timed_sandbox();
    tui.shows("3.00 s").shows("Commands per second");
    assert_eq!(tui.app.panel_state().tab(), PanelTab::Costs);
    let so_far = Duration::ZERO..displayed_time(&tui);
    assert!(clock(&tui).measure(so_far).commands > 0);
}

#[test]
fn timed_mode_plots_throughput_in_the_costs_panel_of_a_lesson() {
    let mut tui = Tui::lesson(&lesson("roles"));
    tui.enter("j", "Somebody has to pick").repeat("tab", 5);
    tui.shows("[t] plots throughput");
    play_for_seconds(tui.press("t g"), 3).shows("Median latency");
    tui.press("esc").does_not_show("Median latency");
}

#[test]
fn pressing_t_again_turns_timed_mode_off() {
    let mut tui = playing_timed_sandbox();
    let step = tui.press("t").step_number();
    assert!(tui.run_tree().clock().is_none());
    assert_eq!(play_for_seconds(&mut tui, 2).step_number(), step);
    assert_eq!(tui.press("space").step_number(), step + 1);
}

#[test]
fn speed_changes_the_pace_but_not_the_run() {
    let mut fast = sandbox();
    play_for_seconds(fast.press("t g + +"), 1);
    assert_eq!(displayed_time(&fast), Duration::from_secs(4));
    let mut normal = playing_timed_sandbox();
    play_for_seconds(&mut normal, 1);
    assert_eq!(fast.run_tree().actions(), normal.run_tree().actions());
}

#[test]
fn pause_stops_the_clock() {
    let mut tui = playing_timed_sandbox();
    let paused_at = displayed_time(tui.press("g"));
    assert_eq!(displayed_time(play_for_seconds(&mut tui, 2)), paused_at);
    assert!(!tui.app.needs_frequent_ticks());
}

#[test]
fn open_prompt_stops_the_clock() {
    let mut tui = playing_timed_sandbox();
    play_for_seconds(tui.press("c"), 2);
    assert_eq!(displayed_time(&tui), Duration::from_secs(3));
}

#[test]
fn space_takes_the_same_steps_as_autoplay() {
    let played = playing_timed_sandbox();
    let mut stepped = sandbox();
    stepped.press("t").press_until("space", 200, |tui| tui.step_number() == played.step_number());
    assert_eq!(stepped.run_tree().actions(), played.run_tree().actions());
    assert_eq!(clock(&stepped).now(), clock(&played).now());
}

#[test]
fn leader_crash_stalls_commands_until_the_other_leader_times_out() {
    let mut tui = playing_timed_sandbox();
    let successor = u8::from(tui.is_active(0));
    tui.press("c enter");
    let mut was_stalled = false;
    let mut saw_countdown = false;
    for _ in 0..12 {
        tui.wait(250);
        let text = tui.text();
        was_stalled |= is_stalled(&tui) && text.contains("✗");
        saw_countdown |= text.contains("timeout █") && text.contains('░');
    }
    assert!(was_stalled && saw_countdown, "{was_stalled} {saw_countdown}");
    assert!(tui.is_active(successor), "{}", tui.text());
    assert!(!is_stalled(play_for_seconds(&mut tui, 2)));
}

#[test]
fn stepping_back_rewinds_the_clock_and_playing_repeats_the_run() {
    let mut tui = playing_timed_sandbox();
    let (step, time) = (tui.step_number(), clock(&tui).now());
    play_for_seconds(tui.press("c enter"), 3);
    let (end, world) = (tui.step_number(), tui.world().clone());
    let end_time = clock(&tui).now();

    tui.repeat("left", (end - step) as usize);
    assert_eq!(clock(&tui).now(), time);
    assert!(tui.is_up("L0") && tui.is_up("L1"));

    // Press `→` first to redo the crash. Autoplay would skip it, because it was just undone.
    play_for_seconds(tui.press("right g"), 4).enter("j", &end.to_string());
    assert_eq!((tui.world(), clock(&tui).now()), (&world, end_time));
}

#[test]
fn space_repeats_recorded_steps_at_their_recorded_times() {
    let mut tui = playing_timed_sandbox();
    let end = tui.run_tree().current_node_id();
    tui.repeat("left", 10).repeat("space", 10);
    assert_eq!(tui.run_tree().current_node_id(), end);
}

/// Switches to the next back-off policy in the options.
fn select_next_back_off(tui: &mut Tui) -> &mut Tui {
    tui.press("o").press_until("down", 60, |tui| {
        tui.text().lines().any(|row| row.contains("Back-off") && row.contains('◂'))
    });
    tui.press("right enter")
}

#[test]
fn options_cycle_through_the_back_off_policies() {
    let mut tui = sandbox();
    tui.press("t g");
    for policy in [BackOff::Adaptive, BackOff::AtOnce, BackOff::Fixed] {
        assert_eq!(clock(select_next_back_off(&mut tui)).settings().back_off, policy);
    }
}

#[test]
fn plot_survives_a_change_of_policy_and_names_it() {
    let mut tui = playing_timed_sandbox();
    tui.shows("Leader utilization").shows("Slots per command");
    play_for_seconds(select_next_back_off(&mut tui), 1).shows("┴").shows("3 s: adaptive back-off");
    let earlier = clock(&tui).measure(Duration::ZERO..Duration::from_secs(3));
    assert!(earlier.commands > 0);
    tui.resize(80, 24).press("esc").shows("3 s: adaptive back-off");
}

#[test]
fn plot_gives_the_time_of_an_event_to_a_tenth_of_a_second() {
    let mut tui = playing_timed_sandbox();
    for _ in 0..5 {
        tui.wait(100);
    }
    play_for_seconds(tui.press("c A 0"), 1).shows("3.5 s: A0 crashes");
}

#[test]
fn three_leaders_duel_without_back_off() {
    let elections_after = |changes| {
        let mut tui = Tui::sandbox(cluster(3, 3, 2));
        tui.press("t");
        for _ in 0..changes {
            select_next_back_off(&mut tui);
        }
        clock(play_for_seconds(tui.press("g"), 3))
            .measure(Duration::ZERO..Duration::from_secs(3))
            .elections
    };
    let (fixed, at_once) = (elections_after(0), elections_after(2));
    assert!(at_once > 3 * fixed, "{at_once} and {fixed} elections");
}

#[test]
fn options_change_the_timing() {
    let mut tui = playing_timed_sandbox();
    tui.press("o").click_on("Loss").press("right enter");
    assert_eq!(clock(&tui).settings().loss_percent, 5);
}

#[test]
fn saved_timed_run_reopens_with_its_clock() {
    let mut tui = playing_timed_sandbox();
    tui.press("c enter ctrl-c");
    let mut reopened = Tui::home(Vec::new());
    reopened.app.open_file_contents("run", &tui.saved()).unwrap();
    assert_eq!(clock(&reopened).now(), clock(&tui).now());
    assert_eq!(reopened.world(), tui.world());
}

/// Plays until the screen shows `text`, for at most `seconds`.
fn play_until_shown(tui: &mut Tui, seconds: u64, text: &str) {
    for _ in 0..seconds * 5 {
        tui.wait(200);
        if tui.text().contains(text) {
            break;
        }
    }
    tui.shows(text);
}

#[test]
fn screen_says_why_there_is_no_progress() {
    for (fault, reason) in [
        ("crash A0; crash A1", "but A0 and A1 are down"),
        ("partition leader | A0 A1 A2", "L1 answers its pings"),
        ("partition R0 R1 > leader", "it can't hear from R0 and R1"),
        ("crash leader", "is still re-proposing"),
    ] {
        let mut tui = sandbox();
        play_for_seconds(tui.press("t g"), 8).enter(":", fault);
        play_until_shown(&mut tui, 4, reason);
    }
    let mut duel = Tui::sandbox(cluster(3, 3, 2));
    play_for_seconds(duel.press("t g"), 5);
    select_next_back_off(select_next_back_off(&mut duel)).press("g g");
    play_until_shown(&mut duel, 4, "The leaders keep preempting each other");
}

/// Returns `true` if the key bar shows `key` as available.
fn offers(tui: &Tui, key: &str) -> bool {
    let hints = tui.app.key_hints();
    let hint = hints.iter().find(|hint| hint.key == key.parse().unwrap());
    hint.unwrap().availability == KeyAvailability::Available
}

#[test]
fn milestone_key_is_unavailable_while_the_run_is_stuck() {
    let mut tui = sandbox();
    tui.press("t").apply("crash L0; crash L1");
    tui.press_until(">", 10, |tui| tui.app.was_last_input_refused());
    // The timers keep firing, so the run still has a next step.
    assert!(tui.scene().next_action.is_some());
    assert!(!offers(&tui, ">"), "{}", tui.text());

    tui.apply("restart L0");
    assert!(offers(&tui, ">"), "{}", tui.text());
    assert!(!tui.press(">").app.was_last_input_refused());
}

#[test]
fn milestone_key_is_unavailable_if_the_run_has_no_next_step() {
    let mut tui = Tui::sandbox(Cluster { clients: 0, ..Cluster::default() });
    tui.press("t").apply("crash L0; crash L1");
    tui.press_until(">", 10, |tui| tui.app.was_last_input_refused());
    assert!(tui.scene().next_action.is_none());
    assert!(!offers(&tui, ">"), "{}", tui.text());
}

#[test]
fn change_of_timing_is_saved_without_a_further_step() {
    for keys in ["t", "t space t", "t space left t"] {
        let mut tui = Tui::sandbox(paxoscope::engine::protocol::Cluster::default());
        let timing = |tui: &Tui| Some(tui.run_tree().clock()?.settings().clone());
        let before = timing(tui.press("space").press(keys));
        assert_eq!(timing(tui.press("q space")), before, "{keys}");
    }
    let mut tui = sandbox();
    select_next_back_off(tui.press("t space")).press("q space");
    assert_eq!(clock(&tui).settings().back_off, BackOff::Adaptive);
}

#[test]
fn scenario_with_timed_actions_opens_at_its_end_with_its_plot() {
    let text = r#"Scenario(format: 1, cluster: (leaders: 3), timetable: ["at 3s"])"#;
    let mut tui = Tui::home(Vec::new());
    tui.app.open_file_contents("timetable.ron", text).unwrap();
    tui.shows("3.00 s").shows("┼");
}

#[test]
fn plot_names_what_the_duel_key_has_changed() {
    let mut tui = playing_timed_sandbox();
    play_for_seconds(tui.resize(120, 36).press("D"), 2);
    tui.shows("s: retry at once").does_not_show("on_preempted");
    tui.press("D").shows("s: stay passive");
}

#[test]
fn moving_into_the_timed_part_of_a_run_keeps_the_tab() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("space t space tab tab");
    let tab = tui.app.panel_state().tab();
    assert_ne!(tab, PanelTab::Costs);
    assert_eq!(tui.press("home end").app.panel_state().tab(), tab);
}

#[test]
fn takeover_and_duel_leave_the_steps_to_the_clock() {
    let highest_round =
        |tui: &Tui| tui.world().leaders().iter().map(|leader| leader.state.ballot_num.seqnum).max();
    for keys in ["p enter", "D"] {
        let mut tui = playing_timed_sandbox();
        let now = displayed_time(tui.press("g"));
        let round = highest_round(&tui);
        assert_eq!(tui.press(keys).run_tree().steps_ahead(), 0, "{keys}");
        assert_eq!(clock(&tui).now(), now);
        assert!(highest_round(&tui) > round);
    }
}

#[test]
fn rival_commands_are_refused_until_timed_mode_is_off() {
    let mut tui = sandbox();
    tui.press("t > v").shows("don't work in timed mode. Press t to turn it off.");
    assert!(!tui.press("t v").app.was_last_input_refused());
}

#[test]
fn duel_key_ends_the_duel_of_leaders_that_retry_at_once() {
    let mut tui = sandbox();
    select_next_back_off(select_next_back_off(tui.press("t")));
    tui.press(">").shows("[D] no retry").press("D").shows("no longer retry at once");
    assert_eq!(clock(&tui).settings().back_off, BackOff::default());
}

#[test]
fn duel_key_does_not_say_that_the_duel_is_over_because_a_short_timeout_can_prolong_it() {
    let mut run = sandbox().run_tree().clone();
    let timeout = Duration::from_millis(100);
    run.set_timing(Some(TimingSettings { timeout, ..TimingSettings::default() })).unwrap();
    let mut tui = Tui::run(&run);
    let is_duel = |tui: &Tui| matches!(tui.scene().progress, Some(ProgressVerdict::Duel(..)));
    tui.press_until(">", 100, is_duel).press("D D");
    assert_eq!(tui.app.notice(), Some("Preempted leaders no longer retry at once."));
    tui.repeat(">", 10).shows("L0 and L1 compete");
}

/// Returns a timed sandbox in which a duel has just started, and whose run has room for `steps`
/// more steps before it is four fifths full.
fn duel_before_size_warning(steps: usize) -> Tui {
    let mut run = sandbox().run_tree().clone();
    let restart = Action::Restart("C0".parse().unwrap());
    for _ in steps..20_000 {
        run.apply(restart.clone()).unwrap();
    }
    let mut tui = Tui::run(&run);
    tui.press("t D");
    tui
}

#[test]
fn autoplay_pauses_once_while_there_is_still_room_to_end_a_duel() {
    let mut tui = duel_before_size_warning(100);
    play_for_seconds(tui.press("g"), 5).shows("Paused, because this run is nearly full.");
    assert_eq!(tui.step_number(), 20_000);
    assert!(tui.world().replicas()[0].state.log.is_empty());

    play_for_seconds(tui.press("D g"), 5).shows("[g] pause");
    assert!(!tui.world().replicas()[0].state.log.is_empty());
}

#[test]
fn full_run_dims_the_keys_that_it_refuses() {
    let mut run = duel_before_size_warning(0).run_tree().clone();
    while !run.is_full() {
        run.apply(Action::Restart("C0".parse().unwrap())).unwrap();
    }
    let mut tui = Tui::run(&run);
    assert!(!offers(&tui, "g") && !offers(&tui, "c") && offers(&tui, "z"));
    for (key, is_accepted) in
        [("D", false), (">", false), ("left", true), ("D", false), (">", true)]
    {
        assert_eq!(offers(&tui, key), is_accepted, "{key}");
        assert_eq!(tui.press(key).app.was_last_input_refused(), !is_accepted, "{key}");
    }
}
