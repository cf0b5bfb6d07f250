//! The key bar of a session, with the most important keys first.

mod lesson;

use super::availability::{check_available, counterexample_on_offer};
use super::input::faults::{CRASH, ELECT, PREEMPT, RESTART, is_duel_on};
use super::input::{AppCommand, KeyAvailability, KeyHint, Menu, Move};
use super::session::free_play::FreePlay;
use super::session::{Mode, Session};
use super::workspace::Workspace;
use crate::syntax::LessonTrack;
use lesson::lesson_hints;

/// Returns the keys for `session`, which is the one on top of `workspace`.
pub(crate) fn session_key_hints(session: &Session, workspace: &Workspace) -> Vec<KeyHint> {
    let input = &session.scene_input();
    let mut hints = match session.mode() {
        Mode::FreePlay(play) => [playback_hints(play), other_hints(play)].concat(),
        Mode::Guided(guide) => lesson_hints(guide, input),
    };
    if counterexample_on_offer(workspace).is_none() {
        hints.retain(|hint| hint.command != AppCommand::Counterexample);
    }
    let quit = KeyHint::labeled(AppCommand::Quit, quit_label(workspace));
    hints.extend([KeyHint::new(Menu::Help), quit]);
    let is_next_held = input
        .next_message()
        .is_some_and(|next| input.run.world().is_held(next));
    for hint in &mut hints {
        let is_blocked = is_next_held && hint.command == Move::Step.into();
        if is_blocked || check_available(workspace, &hint.command).is_err() {
            hint.availability = availability_without_target(&hint.command);
        }
    }
    hints
}

/// Returns where leaving the session on top leads.
fn quit_label(workspace: &Workspace) -> &'static str {
    let Some(below) = workspace.sessions().iter().nth_back(1) else {
        return "home";
    };
    match below.frame() {
        Some(frame) if frame.lesson.track == Some(LessonTrack::Lecture) => "back to slide",
        Some(_) => "back to lesson",
        None => "return",
    }
}

/// Returns the keys that move through the run.
fn playback_hints(play: &FreePlay) -> Vec<KeyHint> {
    if play.is_playing() {
        let speed = KeyHint::labeled(AppCommand::Faster, "speed").with_keys("+/-");
        return vec![KeyHint::labeled(AppCommand::Autoplay, "pause"), speed];
    }
    if play.is_finished_experiment() {
        let leave = KeyHint::labeled(Move::ClickerNext, "leave");
        return vec![leave, KeyHint::new(Move::Back)];
    }
    let has_next = play.next_action().is_some();
    let step = if play.run().is_full() && play.run().steps_ahead() == 0 {
        KeyHint::labeled(Move::Reset, "fresh run")
    } else {
        KeyHint::new(Move::Step).available_if(has_next)
    };
    // In timed mode, running the clock is the usual way forward.
    let faster = if play.is_timed() {
        KeyHint::new(AppCommand::Autoplay)
    } else {
        KeyHint::labeled(Move::NextMilestone, "milestone").available_if(has_next)
    };
    let back = KeyHint::new(Move::Back).available_if(play.run().step_number() > 0);
    vec![step, faster, back]
}

fn other_hints(play: &FreePlay) -> Vec<KeyHint> {
    let mut hints = vec![KeyHint::new(AppCommand::Counterexample)];
    hints.extend(repairs().map(KeyHint::new));
    if is_duel_on(play.run().world()) {
        hints.push(KeyHint::labeled(AppCommand::Duel, "end duel"));
    }
    if play.is_timed() {
        hints.push(KeyHint::labeled(AppCommand::Timed, "untimed"));
    }
    hints.push(KeyHint::new(Menu::Faults));
    let faults = [&CRASH, &PREEMPT, &ELECT].map(Menu::Target);
    hints.extend(faults.map(KeyHint::new));
    if play.is_timed() {
        hints.push(KeyHint::labeled(Move::NextMilestone, "milestone"));
    }
    hints.push(KeyHint::new(Move::Digit(1)));
    hints.extend([Menu::Faq, Menu::Bugs].map(KeyHint::new));
    if !play.is_timed() {
        hints.extend((!play.is_playing()).then(|| KeyHint::new(AppCommand::Autoplay)));
        hints.push(KeyHint::new(AppCommand::Timed));
    }
    hints.push(KeyHint::new(Move::Reset));
    let menus = [
        Menu::Submit,
        Menu::Options,
        Menu::Caption,
        Menu::Save,
        Menu::Jump,
        Menu::CommandLine,
    ];
    hints.extend(menus.map(KeyHint::new));
    hints
}

/// Returns the commands that undo a fault.
fn repairs() -> [AppCommand; 3] {
    [
        Menu::Target(&RESTART).into(),
        AppCommand::Heal,
        AppCommand::ReplayWithoutBug,
    ]
}

/// Returns how to show a key that has nothing to act on. "Restart" and the other repairs are
/// hidden until there is a fault. Any other key is grayed out, so that its neighbors stay in place.
fn availability_without_target(command: &AppCommand) -> KeyAvailability {
    if repairs().contains(command) {
        KeyAvailability::Irrelevant
    } else {
        KeyAvailability::Unavailable
    }
}
