//! The key that makes two leaders want different commands.

use paxoscope::engine::protocol::Cluster;
use paxoscope::tui::app::Session as AppSession;

use crate::common::screen::{Session, lesson};
use crate::sample;

fn default_sandbox() -> Session {
    Session::of(AppSession::default_sandbox())
}

/// Presses `v`, and then Space until the plan ends. Returns the last screen.
fn play_to_the_end(session: &mut Session) -> String {
    session.press("v").shows("take over");
    session.press_until("space", 150, |it| it.run_tree().steps_ahead() == 0);
    session.text()
}

#[test]
fn plan_works_at_step_0_and_explains_itself() {
    let mut session = default_sandbox();
    session.press("f v").shows("L0 wants A in slot 1. L1 has heard only of B");
    session.shows("[⟨1, A⟩]").shows("[⟨1, B⟩]");
    // Going back doesn't lose the plan.
    session.press("space space left left");
    session.press_until("space", 15, |it| it.is_active(1));
    session.shows("It must propose A, not B");
    assert_eq!(session.run_tree().steps_ahead(), 0);
    let logs = |it: &Session| it.world().replicas()[1].state.log.len();
    session.press_until(">", 10, |it| logs(it) == 2);
}

#[test]
fn plan_works_at_any_step_and_after_other_faults() {
    let starts = ["", "> > p enter > > >", "> > c A 0", "> > c L 0 > > r L 0", "t"];
    for (keys, presses) in sample(itertools::iproduct!(starts, [0, 1, 4, 9, 13, 18, 22])) {
        let mut session = default_sandbox();
        session.press(keys).repeat("space", presses);
        let screen = play_to_the_end(&mut session);
        assert!(screen.contains(", not "), "{keys}, {presses}:\n{screen}");
    }
}

#[test]
fn plan_works_in_other_clusters_and_on_a_slide() {
    let five = Cluster { acceptors: 5, leaders: 3, replicas: 3, ..Cluster::default() };
    for cluster in [five, Cluster::new_colocated(3, 1)] {
        let screen = play_to_the_end(&mut Session::sandbox(cluster));
        assert!(screen.contains("It must propose A, not B"), "{screen}");
    }
    let mut session = Session::lesson(&lesson("slides"));
    let screen = play_to_the_end(session.enter("j", "30"));
    assert!(screen.contains("It must propose B, not C"), "{screen}");
}

#[test]
fn plan_says_what_it_needs() {
    for (keys, reason) in
        [("c L 1", "no other leader is up"), ("c A 0 c A 1", "no leader can get elected")]
    {
        let mut session = default_sandbox();
        let step = session.press(keys).step_number();
        session.press("v").shows(reason);
        assert_eq!(session.step_number(), step);
    }
    default_sandbox().press("D v").shows("End the duel first");
}

#[test]
fn plan_leaves_the_captions_of_the_default_run_alone() {
    let mut session = default_sandbox();
    session.repeat("space", 8).enter("C", "Mine");
    session.repeat("space", 6).press("home v");
    assert_eq!(session.run_tree().captioned_nodes().count(), 1);
    session.press("j").shows("Mine");
}

#[test]
fn plan_works_on_every_slide() {
    for page in 1..=39 {
        let mut session = Session::lesson(&lesson("slides"));
        session.enter("j", &page.to_string()).press("v").shows("take over");
        session.press("end").shows(", not ");
    }
}

#[test]
fn plan_shows_what_a_bug_makes_of_it() {
    let mut session = default_sandbox();
    session.enter(":", "option bugs +ignore_pvalues").press("v end");
    assert!(session.shows("[⟨1, B⟩]").is_active(1));
}

#[test]
fn planned_messages_take_their_time_in_timed_mode() {
    for keys in ["v", "p enter"] {
        let mut session = default_sandbox();
        session.press("t").repeat("space", 4).press(keys);
        let now = |it: &Session| it.run_tree().clock().unwrap().now().as_millis();
        let start = now(&session);
        assert!(now(session.press("end")) > start + 100, "{keys}");
    }
}

#[test]
fn plan_survives_a_change_of_mode() {
    for (keys, is_timed) in [("v t", true), ("t v t", false)] {
        let mut session = default_sandbox();
        session.press(keys).repeat("space", 6).shows("It must propose A, not B");
        assert_eq!(session.run_tree().clock().is_some(), is_timed);
    }
}

#[test]
fn change_of_mode_does_not_bring_back_a_plan_that_was_undone() {
    let mut session = default_sandbox();
    session.apply("elect L0; deliver all").press("v left t space");
    assert_eq!(session.run_tree().steps_ahead(), 0);
}
