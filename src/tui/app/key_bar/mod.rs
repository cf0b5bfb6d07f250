//! Picks the keys for the *key bar*, the bottom row of the screen, while a run or lesson is open.
//!
//! ```text
//! [Space] step [>] milestone [←] back [f] faults [p] preempt  [?] help  [q] home
//! ```
//!
//! The most important keys come first, because a narrow screen drops keys from the end of the list.
//! The keys for help and `q` are always kept. Menus, prompts and the home screen pick their own
//! keys.

mod free_play;
mod lesson;

use free_play::{free_play_hints, repair_commands};
use lesson::lesson_hints;

use super::availability::{check_available, counterexample_to_suggest};
use super::input::{AppCommand, KeyAvailability, KeyHint, Menu, Move};
use super::session::{Mode, Session};
use super::workspace::Workspace;
use crate::lesson::format::LessonTrack;

/// Returns the keys for `session`, which is the one on top of `workspace`.
pub(crate) fn session_key_hints(session: &Session, workspace: &Workspace) -> Vec<KeyHint> {
    let input = &session.scene_input();
    let mut hints = match session.mode() {
        Mode::FreePlay(play) => free_play_hints(play),
        Mode::Guided(guide) => lesson_hints(guide, input),
    };
    // Offer `B` only if there is a counterexample to suggest. Skip that check unless `B` is in the
    // list: on a page with a plot, the check would replay all of the plot's steps.
    hints.retain(|hint| {
        hint.command != AppCommand::Counterexample || counterexample_to_suggest(workspace).is_some()
    });
    let quit = KeyHint::labeled(AppCommand::Quit, quit_label(workspace));
    hints.extend([KeyHint::new(Menu::Help), quit]);
    let is_next_undeliverable =
        input.next_message().is_some_and(|next| input.run.world().is_held(next));
    for hint in &mut hints {
        let is_blocked = is_next_undeliverable && hint.command == Move::Step.into();
        if is_blocked || check_available(workspace, &hint.command).is_err() {
            hint.availability = availability_when_unusable(&hint.command);
        }
    }
    hints
}

/// Returns the label for `q`, which names the screen that the key returns to.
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

/// Returns how to show a key that has nothing to act on. A repair key, such as "restart", is the
/// first to be dropped if the bar is too narrow. Any other key stays in place, so that its
/// neighbors don't shift.
fn availability_when_unusable(command: &AppCommand) -> KeyAvailability {
    if repair_commands().contains(command) {
        KeyAvailability::Irrelevant
    } else {
        KeyAvailability::Unavailable
    }
}
