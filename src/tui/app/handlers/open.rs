//! The app commands that open another session: a lesson, a new run, or a prepared run such as a
//! counterexample.

use std::sync::Arc;

use crate::lesson::format::Lesson;
use crate::tui::app::availability::rule_to_demonstrate;
use crate::tui::app::counterexample_search::{CounterexampleOutcome, CounterexampleSearch};
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::InputError;
use crate::tui::app::notice::Notice;
use crate::tui::app::overlay::ReachabilityResult;
use crate::tui::app::session::Session;
use crate::tui::app::session::free_play::{
    Finding, FreePlay, experiment, has_one_rule_to_blame, options,
};
use crate::tui::app::workspace::Workspace;
use crate::tui::scene::SceneInput;

/// Resumes `lesson`. `open` is [`Workspace::push`] or [`Workspace::replace`].
pub(crate) fn resumed_lesson(
    workspace: &mut Workspace,
    lesson: &Arc<Lesson>,
    open: fn(&mut Workspace, Session),
) -> UpdateResult {
    let session = Session::resume_lesson(lesson, workspace.library())?;
    let notice = session.opening_notice();
    open(workspace, session);
    Ok(notice.into())
}

pub(crate) fn lesson_at_start(workspace: &mut Workspace, lesson: &Arc<Lesson>) -> UpdateResult {
    let follow_up = resumed_lesson(workspace, lesson, Workspace::push)?;
    workspace.session_mut()?.seek(0);
    Ok(follow_up)
}

/// Opens `page` (1-based) of `lesson` on its own. Answers and steps on that page are not saved as
/// progress in the lesson.
pub(crate) fn faq_entry(
    workspace: &mut Workspace,
    lesson: &Arc<Lesson>,
    page: usize,
) -> UpdateResult {
    workspace.push(Session::faq_entry(lesson, page)?);
    let is_exercise = lesson.exercises().any(|(number, _)| number == page);
    let notice = "This page is open for reading. What you do here doesn't count in your result.";
    Ok(FollowUp::notice_if(is_exercise, notice))
}

pub(crate) fn new_sandbox(workspace: &mut Workspace) -> FollowUp {
    workspace.push(Session::default_sandbox());
    workspace.library().unreadable_runs_notice().into()
}

/// Replaces the run with a new one that has the same settings and starting point. If the run
/// [is still blank](FreePlay::is_blank), keeps it and tells the user so.
pub(crate) fn new_run(workspace: &mut Workspace) -> UpdateResult {
    let session = workspace.session_mut()?;
    if session.read_as_free_play(FreePlay::is_blank) {
        return session.change_free_play(|play| {
            play.pause();
            Ok(FollowUp::Notice(options::with_reminders("This is already a new run.", play)))
        });
    }
    let play = session.read_as_free_play(options::new_run)?;
    let earlier_run = workspace.save_status().describe_replaced_run("earlier one");
    let notice = format!("Started a new run with the same settings. {earlier_run}");
    let notice = options::with_reminders(&notice, &play);
    // Force a save of the old run. If it was opened from a file and hasn't changed, it isn't among
    // the saved runs yet.
    workspace.mark_unsaved();
    workspace.replace(play.into());
    // Save the new run too. The home screen resumes the newest saved run, which would otherwise be
    // the old run.
    workspace.mark_unsaved();
    Ok(FollowUp::Notice(notice))
}

/// Returns a search for a counterexample that continues the run on screen. Returns `None` if the
/// stored counterexample should open instead.
pub(crate) fn counterexample_search(
    workspace: &Workspace,
) -> Result<Option<CounterexampleSearch>, InputError> {
    let rule = rule_to_demonstrate(workspace)?;
    let session = workspace.session()?;
    let run = session.run().get_or_replay();
    let is_prepared = session.free_play().is_some_and(FreePlay::is_prepared);
    // If several rules are broken, a found run might not involve the rule that the user was told
    // to press `B` for.
    if is_prepared || !rule.threatens_agreement() || !has_one_rule_to_blame(run) {
        return Ok(None);
    }
    Ok(CounterexampleSearch::new(run))
}

/// Opens the counterexample that a search has found. Opens the stored one instead if the search
/// found none, or if the run has no room for more steps.
pub(crate) fn found_or_stored_counterexample(
    workspace: &mut Workspace,
    outcome: CounterexampleOutcome,
) -> UpdateResult {
    if let CounterexampleOutcome::Found { run, plan } = outcome
        && let Ok(found) = workspace.session()?.read_as_free_play(|play| {
            experiment::found_run(play, "Your run continued", &run, &plan, Finding::Counterexample)
        })
    {
        workspace.push(found.into());
        return Ok(FollowUp::notice(Finding::Counterexample.notice()));
    }
    open_stored_run(workspace)?;
    // Don't say that the search found nothing. It may have found a run that was too long to show.
    Ok(FollowUp::notice(
        "The search gave up. This is a stored run, not yours. <kbd>End</kbd> shows the outcome.",
    ))
}

/// Opens the stored counterexample without searching first.
pub(crate) fn stored_counterexample(workspace: &mut Workspace) -> UpdateResult {
    open_stored_run(workspace)?;
    Ok(FollowUp::notice(
        "This is a stored run, not yours. <kbd>Space</kbd> takes a step. <kbd>End</kbd> shows the \
         outcome.",
    ))
}

/// Opens the stored counterexample for the most recently broken rule. If that counterexample is
/// already on screen, starts it over.
fn open_stored_run(workspace: &mut Workspace) -> Result<(), InputError> {
    let unsafe_setting = rule_to_demonstrate(workspace)?.stored_counterexample();
    let counterexample = experiment::counterexample(unsafe_setting)?.into();
    let on_screen = workspace.session()?.free_play();
    if on_screen.is_some_and(|play| play.is_counterexample_of(unsafe_setting)) {
        workspace.replace(counterexample);
    } else {
        workspace.push(counterexample);
    }
    Ok(())
}

pub(crate) fn replay_without_bug(workspace: &mut Workspace) -> Result<(), InputError> {
    let SceneInput { run, view, .. } = workspace.session()?.scene_input();
    let replay = experiment::replay_without_bug(run.get_or_replay(), view)?;
    workspace.push(replay.into());
    Ok(())
}

/// Returns the model checker's verdict as a notice. If the checker found a run, also opens that
/// run.
pub(crate) fn reachability_result(
    workspace: &mut Workspace,
    result: ReachabilityResult,
) -> Result<Notice, InputError> {
    match result {
        ReachabilityResult::Run { verdict, title, run, plan } => {
            let found = workspace.session()?.read_as_free_play(|play| {
                experiment::found_run(play, &title, &run, &plan, Finding::Verdict(verdict.clone()))
            })?;
            workspace.push(found.into());
            Ok(Notice::new(verdict))
        }
        ReachabilityResult::Answer { text, votes } => {
            Ok(Notice::with_unreachable_votes(text, votes))
        }
    }
}
