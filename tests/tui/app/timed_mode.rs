//! Timed mode in the sandbox. The scheduler itself is tested in `sim::timed`.

use std::time::Duration;

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::{BackOff, Clock};
use paxoscope::tui::app::PanelTab;

use crate::common::screen::{Session, lesson};

use crate::tui::fixtures::{cluster, sandbox};

/// Lets `seconds` pass in frames of 100 ms.
pub(crate) fn play(session: &mut Session, seconds: u64) -> &mut Session {
    for _ in 0..seconds * 10 {
        session.wait(100);
    }
    session
}

/// Returns a timed sandbox that has been playing for three seconds.
pub(crate) fn steady_state() -> Session {
    let mut session = sandbox();
    play(session.resize(120, 36).press("t g"), 3);
    session
}

fn clock(session: &Session) -> &Clock {
    session.run_tree().clock().expect("timed mode is on")
}

fn displayed_time(session: &Session) -> Duration {
    session.scene().history.now.unwrap()
}

fn is_stalled(session: &Session) -> bool {
    clock(session).is_stalled(displayed_time(session))
}

#[test]
fn timed_mode_starts_playing_and_plots_throughput() {
    let mut session = steady_state();
    session.shows("3.00 s").shows("Commands per second");
    assert_eq!(session.app.panel_state().tab(), PanelTab::Costs);
    let so_far = Duration::ZERO..displayed_time(&session);
    assert!(clock(&session).measure(so_far).commands > 0);
}

#[test]
fn t_plots_throughput_in_the_costs_panel_of_a_page() {
    let mut session = Session::lesson(&lesson("costs"));
    session.repeat("tab", 5);
    session.shows("[t] plots throughput");
    play(session.press("t g"), 3).shows("Commands per second");
    session.press("esc").does_not_show("Commands per second");
}

#[test]
fn pressing_t_again_turns_timed_mode_off() {
    let mut session = steady_state();
    let step = session.press("t").step_number();
    assert!(session.run_tree().clock().is_none());
    assert_eq!(play(&mut session, 2).step_number(), step);
    assert_eq!(session.press("space").step_number(), step + 1);
}

#[test]
fn speed_changes_the_pace_but_not_the_run() {
    let mut fast = sandbox();
    play(fast.press("t g + +"), 1);
    assert_eq!(displayed_time(&fast), Duration::from_secs(4));
    let mut normal = steady_state();
    play(&mut normal, 1);
    assert_eq!(fast.run_tree().actions(), normal.run_tree().actions());
}

#[test]
fn pause_stops_the_clock() {
    let mut session = steady_state();
    let paused_at = displayed_time(session.press("g"));
    assert_eq!(displayed_time(play(&mut session, 2)), paused_at);
    assert!(!session.app.needs_frequent_ticks());
}

#[test]
fn open_prompt_stops_the_clock() {
    let mut session = steady_state();
    play(session.press("c"), 2);
    assert_eq!(displayed_time(&session), Duration::from_secs(3));
}

#[test]
fn space_takes_the_same_steps_as_autoplay() {
    let played = steady_state();
    let mut stepped = sandbox();
    stepped
        .press("t")
        .press_until("space", 200, |session| session.step_number() == played.step_number());
    assert_eq!(stepped.run_tree().actions(), played.run_tree().actions());
    assert_eq!(clock(&stepped).now(), clock(&played).now());
}

#[test]
fn leader_crash_stalls_commands_until_the_other_leader_times_out() {
    let mut session = steady_state();
    let successor = u8::from(session.is_active(0));
    session.press("c enter");
    let mut was_stalled = false;
    let mut saw_countdown = false;
    for _ in 0..12 {
        session.wait(250);
        let text = session.text();
        was_stalled |= is_stalled(&session) && text.contains("✗");
        saw_countdown |= text.contains("timeout █") && text.contains('░');
    }
    assert!(was_stalled && saw_countdown, "{was_stalled} {saw_countdown}");
    assert!(session.is_active(successor), "{}", session.text());
    assert!(!is_stalled(play(&mut session, 2)));
}

#[test]
fn stepping_back_rewinds_the_clock_and_playing_repeats_the_run() {
    let mut session = steady_state();
    let (step, time) = (session.step_number(), clock(&session).now());
    play(session.press("c enter"), 3);
    let (end, world) = (session.step_number(), session.world().clone());
    let end_time = clock(&session).now();

    session.repeat("left", (end - step) as usize);
    assert_eq!(clock(&session).now(), time);
    assert!(session.is_up("L0") && session.is_up("L1"));

    // Autoplay alone would leave out the crash that was just undone.
    play(session.press("right g"), 4).enter("j", &end.to_string());
    assert_eq!((session.world(), clock(&session).now()), (&world, end_time));
}

#[test]
fn space_repeats_recorded_steps_at_their_recorded_times() {
    let mut session = steady_state();
    let end = session.run_tree().current_node_id();
    session.repeat("left", 10).repeat("space", 10);
    assert_eq!(session.run_tree().current_node_id(), end);
}

fn next_back_off(session: &mut Session) -> &mut Session {
    session.press("o").press_until("down", 60, |it| {
        it.text().lines().any(|row| row.contains("Back-off") && row.contains('◂'))
    });
    session.press("right enter")
}

#[test]
fn options_cycle_through_the_back_off_policies() {
    let mut session = sandbox();
    session.press("t g");
    for policy in [BackOff::Adaptive, BackOff::AtOnce, BackOff::Fixed] {
        assert_eq!(clock(next_back_off(&mut session)).settings().back_off, policy);
    }
}

#[test]
fn plot_survives_a_change_of_policy_and_names_it() {
    let mut session = steady_state();
    session.shows("Leader utilization").shows("Slots per command");
    play(next_back_off(&mut session), 1).shows("┴").shows("3 s: adaptive back-off");
    let earlier = clock(&session).measure(Duration::ZERO..Duration::from_secs(3));
    assert!(earlier.commands > 0);
    session.resize(80, 24).press("esc").shows("3 s: adaptive back-off");
}

#[test]
fn plot_gives_the_time_of_an_event_to_a_tenth_of_a_second() {
    let mut session = steady_state();
    for _ in 0..5 {
        session.wait(100);
    }
    play(session.press("c A 0"), 1).shows("3.5 s: A0 crashes");
}

#[test]
fn three_leaders_duel_without_back_off() {
    let elections_after = |changes| {
        let mut session = Session::sandbox(cluster(3, 3, 2));
        session.press("t");
        for _ in 0..changes {
            next_back_off(&mut session);
        }
        clock(play(session.press("g"), 3)).measure(Duration::ZERO..Duration::from_secs(3)).elections
    };
    let (fixed, at_once) = (elections_after(0), elections_after(2));
    assert!(at_once > 3 * fixed, "{at_once} and {fixed} elections");
}

#[test]
fn options_change_the_timing() {
    let mut session = steady_state();
    session.press("o").click_on("Loss").press("right enter");
    assert_eq!(clock(&session).settings().loss_percent, 5);
}

#[test]
fn saved_timed_run_reopens_with_its_clock() {
    let mut session = steady_state();
    session.press("c enter ctrl-c");
    let mut reopened = Session::home(Vec::new());
    _ = reopened.app.open_file_contents("run", &session.saved());
    assert_eq!(clock(&reopened).now(), clock(&session).now());
    assert_eq!(reopened.world(), session.world());
}

/// Plays until the screen shows `text`, for at most `seconds`.
fn play_until_shown(session: &mut Session, seconds: u64, text: &str) {
    for _ in 0..seconds * 5 {
        session.wait(200);
        if session.text().contains(text) {
            break;
        }
    }
    session.shows(text);
}

#[test]
fn screen_says_why_there_is_no_progress() {
    for (fault, reason) in [
        ("crash A0; crash A1", "but A0 and A1 are down"),
        ("partition leader | A0 A1 A2", "L1 answers its pings"),
        ("partition R0 R1 > leader", "it can't hear from R0 and R1"),
        ("crash leader", "is still re-proposing"),
    ] {
        let mut session = sandbox();
        play(session.press("t g"), 8).enter(":", fault);
        play_until_shown(&mut session, 4, reason);
    }
    let mut duel = Session::sandbox(cluster(3, 3, 2));
    play(duel.press("t g"), 5);
    next_back_off(next_back_off(&mut duel)).press("g g");
    play_until_shown(&mut duel, 4, "The leaders keep preempting each other");
}

#[test]
fn change_of_timing_is_saved_without_a_further_step() {
    for keys in ["t", "t space t", "t space left t"] {
        let mut session = Session::sandbox(paxoscope::engine::protocol::Cluster::default());
        let timing = |session: &Session| Some(session.run_tree().clock()?.settings().clone());
        let before = timing(session.press("space").press(keys));
        assert_eq!(timing(session.press("q space")), before, "{keys}");
    }
    let mut session = sandbox();
    next_back_off(session.press("t space")).press("q space");
    assert_eq!(clock(&session).settings().back_off, BackOff::Adaptive);
}

#[test]
fn timetable_file_opens_at_its_end_with_its_plot() {
    let text = r#"Scenario(format: 2, cluster: (leaders: 3), timetable: ["at 3s"])"#;
    let mut session = Session::home(Vec::new());
    _ = session.app.open_file_contents("timetable.ron", text);
    session.shows("3.00 s").shows("┼");
}

#[test]
fn plot_names_the_start_and_the_end_of_a_duel() {
    let mut session = steady_state();
    play(session.resize(120, 36).press("D"), 2);
    session.shows("s: duel starts").does_not_show("on_preempted");
    session.press("D").shows("s: duel ends");
}

#[test]
fn moving_into_the_timed_part_of_a_run_keeps_the_tab() {
    let mut session = Session::sandbox(Cluster::default());
    session.press("space t space tab tab");
    let tab = session.app.panel_state().tab();
    assert_ne!(tab, PanelTab::Costs);
    assert_eq!(session.press("home end").app.panel_state().tab(), tab);
}
