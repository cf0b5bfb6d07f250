//! Moving through a run in [free play](crate::tui::app::Session): by one step, to a [`Milestone`],
//! or to either end.

use super::FreePlay;
use super::stops::is_at_stop;
use crate::engine::narration::Milestone;
use crate::engine::sim::ProgressVerdict;
use crate::engine::timeline::RunTree;
use crate::tui::app::input::{AppCommand, InputError, Move};

/// The maximum number of steps to take in search of the next milestone. With a bug enabled, a run
/// may never reach one.
const MAX_STEPS_TO_MILESTONE: usize = 1000;

/// Returns the app command for `movement` if that move closes or replaces the run. Returns `None`
/// if it moves within the run.
pub(crate) fn command_for_move(
    play: &FreePlay,
    movement: Move,
    has_session_below: bool,
) -> Option<AppCommand> {
    match movement {
        // Moving past either end of an experiment closes it.
        Move::ClickerNext if play.is_finished_experiment() => Some(AppCommand::Quit),
        // An experiment that was reopened from the saved runs has no session to return to, so it
        // stays open.
        Move::Back | Move::ClickerBack if play.is_at_experiment_start() && has_session_below => {
            Some(AppCommand::Quit)
        }
        // `z` normally rewinds a prepared run. If the run has reached its size limit, start a new
        // run instead, because rewinding would not make room for new steps.
        Move::StartOver if !play.is_prepared() || play.run().is_full() => Some(AppCommand::NewRun),
        _ => None,
    }
}

/// Carries out `movement`. Returns the notice to show, if any.
pub(crate) fn handle_move(
    play: &mut FreePlay,
    movement: Move,
) -> Result<Option<String>, InputError> {
    let notice = make_move(play, movement)?;
    if notice.is_some() || !play.is_at_end_of_recording() {
        return Ok(notice);
    }
    if play.run().is_before_undone_change() {
        let notice =
            "The replay ends here, before a change that you undid. Press <kbd>→</kbd> to redo it.";
        return Ok(Some(notice.to_owned()));
    }
    Ok(Some(play.last_step_notice().to_string()))
}

fn make_move(play: &mut FreePlay, movement: Move) -> Result<Option<String>, InputError> {
    match movement {
        Move::Forward if play.run().steps_ahead() > 0 => play.navigate(|run| _ = run.redo()),
        Move::Step | Move::Confirm | Move::ClickerNext | Move::Forward => play.take_next_step()?,
        Move::Back => return undo(play),
        Move::ClickerBack => {
            check_can_go_back(play)?;
            play.navigate(|run| _ = run.back());
        }
        Move::First => {
            if let Some(finding) = play.finding_if_at_start() {
                return Ok(Some(finding.to_owned()));
            }
            if play.run().step_number() <= play.home_step() {
                return Err(InputError::AtFirstStep);
            }
            play.seek(play.home_step());
        }
        Move::Last if play.run().steps_ahead() > 0 => play.navigate(RunTree::jump_to_end),
        Move::Last => return Err(play.last_step_notice()),
        Move::NextMilestone => return go_to_next_milestone(play),
        Move::PreviousMilestone => return go_to_previous_milestone(play),
        Move::StartOver => rewind_prepared_run(play),
        Move::Digit(_) | Move::Up | Move::Down | Move::Hint => {
            return Err(InputError::Unsupported(movement.into()));
        }
    }
    Ok(None)
}

/// Goes to the `step` that the user has typed.
pub(crate) fn go_to_step(play: &mut FreePlay, step: u32) -> Result<(), InputError> {
    let last = play.run().length_including_steps_ahead();
    if step > last {
        return Err(InputError::NoSuchStep { step, last });
    }
    play.seek(step.max(play.first_step()));
    Ok(())
}

/// Returns to the start of a prepared run, such as a counterexample, and makes its first branch the
/// current one. The first branch holds the prepared steps. In a run that was saved and reopened, it
/// holds the steps that were on screen when the run was saved.
fn rewind_prepared_run(play: &mut FreePlay) {
    let first_step = play.first_step();
    play.navigate(|run| {
        run.jump(run.branches()[0].end);
        run.jump_to_step(first_step);
    });
}

/// Goes back by one step or undo group. Returns a notice if that undid a change, such as a crash.
fn undo(play: &mut FreePlay) -> Result<Option<String>, InputError> {
    check_can_go_back(play)?;
    play.navigate(|run| _ = run.undo());
    let notice =
        "Undone. Press <kbd>Space</kbd> to go on without that change, or <kbd>→</kbd> to redo it.";
    Ok(play.run().is_before_undone_change().then(|| notice.to_owned()))
}

fn check_can_go_back(play: &FreePlay) -> Result<(), InputError> {
    if play.run().step_number() <= play.first_step() {
        return Err(InputError::AtFirstStep);
    }
    Ok(())
}

/// Takes steps up to the next milestone. If the run ends or gets stuck before a milestone, the
/// steps taken so far are kept, and the returned notice says why.
///
/// Returns an error if the first step fails, or if the run is timed and is already stuck for good.
fn go_to_next_milestone(play: &mut FreePlay) -> Result<Option<String>, InputError> {
    if is_timed_run_stuck_for_good(play.run()) {
        return Err(InputError::NoNextAction(play.why_no_next_step()));
    }
    play.take_next_step()?;
    for _ in 1..MAX_STEPS_TO_MILESTONE {
        if play.is_at_end_of_recording() {
            return Ok(None);
        }
        if is_at_stop(play.run()) {
            return Ok(milestone_notice(play));
        }
        if is_timed_run_stuck_for_good(play.run()) {
            return Ok(Some(play.why_no_next_step()));
        }
        if let Err(reason) = play.take_next_step() {
            return Ok(Some(reason.to_string()));
        }
    }
    Ok(Some(format!("There was no milestone in the last {MAX_STEPS_TO_MILESTONE} steps.")))
}

fn go_to_previous_milestone(play: &mut FreePlay) -> Result<Option<String>, InputError> {
    check_can_go_back(play)?;
    let first_step = play.first_step();
    play.navigate(|run| {
        run.back();
        while run.step_number() > first_step && !is_at_stop(run) {
            run.back();
        }
    });
    Ok(milestone_notice(play))
}

/// Returns a notice if the last step was a reconfiguration. Other milestones need no notice,
/// because the status line already makes them obvious.
fn milestone_notice(play: &FreePlay) -> Option<String> {
    let milestone = play.run().last_step().and_then(Milestone::of)?;
    let is_reconfiguration = matches!(milestone, Milestone::Reconfigured(..));
    is_reconfiguration.then(|| format!("{}.", milestone.describe(play.view())))
}

/// Returns `true` if a timed run has stalled and can't decide any further slot. Such a run never
/// runs out of steps, because its timers keep firing.
pub(crate) fn is_timed_run_stuck_for_good(run: &RunTree) -> bool {
    let Some(clock) = run.clock() else {
        return false;
    };
    if run.steps_ahead() > 0 {
        // Let the recorded steps be replayed first. There are only finitely many of them.
        return false;
    }
    let state = run.state();
    clock.is_stalled(clock.now())
        && ProgressVerdict::of(state, Some(clock)).is_stuck()
        && !ProgressVerdict::may_finish_open_slot(state, Some(clock))
}
