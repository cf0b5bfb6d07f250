//! The app commands that let a run play by itself: autoplay, its speed, and timed mode.

use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::InputError;
use crate::tui::app::session::Session;
use crate::tui::app::session::free_play::FreePlay;
use crate::tui::app::workspace::Workspace;

/// Starts or pauses autoplay. In a lesson, autoplay uses a copy of the page's run.
pub(crate) fn toggle(workspace: &mut Workspace) -> Result<(), InputError> {
    workspace.change_run_or_fork(|play| {
        play.toggle_autoplay();
        Ok(())
    })?;
    workspace.session_mut()?.set_choosing_messages_by_hand(false);
    Ok(())
}

/// Changes the speed of autoplay. If the run is paused, returns a notice with the new speed,
/// because the header shows the speed only during autoplay.
pub(crate) fn change_speed(session: &mut Session, direction: CycleDirection) -> FollowUp {
    session.change_speed(direction);
    let is_playing = session.free_play().is_some_and(FreePlay::is_playing);
    let notice = format!("Autoplay speed: {}. Press <kbd>g</kbd> to play.", session.speed());
    FollowUp::notice_if(!is_playing, notice)
}

/// Turns timed mode on or off, and pauses autoplay.
pub(crate) fn toggle_timed_mode(play: &mut FreePlay) -> UpdateResult {
    play.pause();
    play.set_timing(play.timing().clone(), !play.is_timed())?;
    let notice = "Timed mode is on. Press <kbd>g</kbd> to run the clock, or <kbd>Space</kbd> to take one step.";
    Ok(FollowUp::notice_if(play.is_timed(), notice))
}
