//! The keys that the bottom row offers outside lessons, the most important first.
//!
//! ```text
//! [Space] step [>] milestone [←] back [r] restart [f] faults  [?] help  [q] home
//! └──────────── playback ───────────┘ └ repairs ┘ └ other ─┘
//! ```

use crate::engine::sim::{ProgressVerdict, pick_rival};
use crate::tui::app::handlers::interventions::toggle_duel;
use crate::tui::app::input::targeted_commands::{CRASH, ELECT, PREEMPT, RESTART, is_duel_on};
use crate::tui::app::input::{AppCommand, KeyAvailability, KeyHint, Menu, Move};
use crate::tui::app::session::free_play::FreePlay;
use crate::tui::app::session::free_play::navigation::is_timed_run_stuck_for_good;
use crate::tui::scene::{Remedy, explain_stall};

pub(super) fn free_play_hints(play: &FreePlay) -> Vec<KeyHint> {
    let mut hints = navigation_hints(play);
    hints.push(if play.is_prepared() {
        // In a prepared run, `B` opens the stored counterexample instead of searching.
        KeyHint::labeled(AppCommand::Counterexample, "other run")
    } else {
        KeyHint::new(AppCommand::Counterexample)
    });
    hints.extend(repair_commands().map(KeyHint::new));
    if play.is_finished_experiment() && !play.is_playing() {
        // The experiment has no steps left, so offer "leave". Put it first, because a phone shows
        // the first key as its main button. If the cluster is stuck, put it after the repair keys,
        // such as "restart".
        let is_stuck = ProgressVerdict::of(play.run().state(), play.run().clock()).is_stuck();
        let place = if is_stuck { hints.len() } else { 0 };
        hints.insert(place, KeyHint::labeled(Move::ClickerNext, "leave"));
    }
    hints.extend(other_hints(play));
    if play.run().is_full() {
        for hint in hints.iter_mut().filter(|hint| is_refused_in_full_run(play, &hint.command)) {
            hint.availability = KeyAvailability::Unavailable;
        }
    }
    // If the status line recommends a key, move that key to the front, even ahead of "leave".
    if let Some(command) = recommended_command(play) {
        hints.sort_by_key(|hint| hint.command != command);
    }
    hints
}

/// Returns `true` if `command` would have to add a step to the run of `play`, which is full. A full
/// run can still replay its recorded steps.
fn is_refused_in_full_run(play: &FreePlay, command: &AppCommand) -> bool {
    match command {
        AppCommand::Autoplay if play.is_playing() => false,
        AppCommand::Move(Move::Step | Move::NextMilestone) | AppCommand::Autoplay => {
            play.clone().take_next_step().is_err()
        }
        AppCommand::ToggleDuel => toggle_duel(&mut play.clone()).is_err(),
        AppCommand::Move(Move::Digit(_))
        | AppCommand::Heal
        | AppCommand::Open(Menu::Target(_) | Menu::Faults | Menu::Bugs | Menu::Submit) => {
            play.run().children_of_current_node().next().is_none()
        }
        _ => false,
    }
}

/// Returns the app command that continues a finished experiment, if the status line names one.
fn recommended_command(play: &FreePlay) -> Option<AppCommand> {
    if !play.is_finished_experiment() {
        return None;
    }
    Some(match explain_stall(&play.scene_input())?.remedy? {
        Remedy::Submit => Menu::Submit.into(),
        Remedy::Heal => AppCommand::Heal,
        Remedy::Elect(_) => Menu::Target(&ELECT).into(),
    })
}

/// Returns the keys that move through the run.
fn navigation_hints(play: &FreePlay) -> Vec<KeyHint> {
    if play.is_playing() {
        let speed = KeyHint::labeled(AppCommand::Faster, "speed").with_keys("+/-");
        return vec![KeyHint::labeled(AppCommand::Autoplay, "pause"), speed];
    }
    if play.is_finished_experiment() {
        return vec![KeyHint::new(Move::Back)];
    }
    let has_next = play.next_action().is_some();
    let step = if play.run().is_full() && play.run().steps_ahead() == 0 {
        KeyHint::labeled(Move::StartOver, "new run")
    } else {
        KeyHint::new(Move::Step).available_if(has_next)
    };
    // In timed mode, running the clock is the usual way forward.
    let fast_forward = if play.is_timed() {
        KeyHint::new(AppCommand::Autoplay)
    } else {
        KeyHint::labeled(Move::NextMilestone, "milestone").available_if(has_next)
    };
    let back = KeyHint::new(Move::Back).available_if(play.run().step_number() > 0);
    vec![step, fast_forward, back]
}

fn other_hints(play: &FreePlay) -> Vec<KeyHint> {
    let mut hints = Vec::new();
    if is_duel_on(play.run()) {
        hints.push(KeyHint::labeled(AppCommand::ToggleDuel, "no retry"));
    }
    if play.is_timed() {
        hints.push(KeyHint::labeled(AppCommand::Timed, "untimed"));
    }
    hints.push(KeyHint::new(Menu::Faults));
    // Only one of "preempt" and "crash" fits at 80 columns, and "submit" joins it at 100.
    let world = play.run().world();
    let can_preempt = world.leaders().iter().any(|leader| {
        leader.up && leader.state.active && pick_rival(world, leader.state.id).is_ok()
    });
    let faults = if can_preempt { [&PREEMPT, &CRASH] } else { [&CRASH, &PREEMPT] };
    let [first, second] = faults.map(Menu::Target);
    hints.extend([first, Menu::Submit, second, Menu::Target(&ELECT)].map(KeyHint::new));
    if play.is_timed() {
        let can_advance = play.next_action().is_some() && !is_timed_run_stuck_for_good(play.run());
        hints.push(KeyHint::labeled(Move::NextMilestone, "milestone").available_if(can_advance));
    }
    hints.push(KeyHint::new(Move::Digit(1)));
    hints.extend([Menu::Faq, Menu::Bugs].map(KeyHint::new));
    if !play.is_timed() {
        hints.extend((!play.is_playing()).then(|| KeyHint::new(AppCommand::Autoplay)));
        hints.push(KeyHint::new(AppCommand::Timed));
    }
    hints.push(KeyHint::new(Move::StartOver));
    let menus = [Menu::Options, Menu::Caption, Menu::Save, Menu::Jump, Menu::CommandLine];
    hints.extend(menus.map(KeyHint::new));
    hints
}

/// Returns the app commands that undo a fault or a bug.
pub(super) fn repair_commands() -> [AppCommand; 3] {
    [Menu::Target(&RESTART).into(), AppCommand::Heal, AppCommand::ReplayWithoutBug]
}
