//! Creates *experiments*: runs that open on top of another session for the user to play with. An
//! experiment is a copy of the run on a lesson's page, or a generated run such as a counterexample.
//! Its [`Visibility`] holds both what the screen shows and where the run came from, its [`Origin`].

use super::origin::Origin;
use super::visibility::Visibility;
use super::{FreePlay, UnsafeSetting};
use crate::engine::narration::{HideableConcept, ViewItem, ViewOptions};
use crate::engine::protocol::LeaderStart;
use crate::engine::syntax::{FileError, Scenario};
use crate::engine::timeline::{BugFreeReplayPlan, Plan, Replay, RunTree, run_from_scenario};
use crate::lesson::LessonFrame;
use crate::tui::app::input::InputError;

/// Creates an experiment from a copy of `run`, which a lesson is showing at `frame`.
pub(crate) fn from_lesson_frame(frame: &LessonFrame, run: &RunTree) -> FreePlay {
    use HideableConcept::{Chosen, RuleChanges, SandboxDetails, Status};
    let title = format!("Experiment on {}/{}", frame.lesson.id, frame.page);
    let is_task = frame.task().is_some();

    // Show what the user needs to follow their own steps, unless that would give a task away.
    let mut view = frame.view.clone();
    if !is_task && frame.timed_part.is_none() {
        view.visible.extend([Chosen, RuleChanges, Status].map(ViewItem::Concept));
        view.hidden_messages.clear();
    }

    let looks_like_sandbox = frame.view.shows_concept(SandboxDetails);
    let mut origin = Origin::Page {
        start: run.step_number(),
        frame: Box::new(frame.clone()),
        keeps_page_layout: !is_task && !looks_like_sandbox,
    };
    // If the page has only one leader, add another that can take over after a crash.
    let run = match replay_with_second_leader(run) {
        Some(replay) => {
            origin.renumber_steps_for(&replay);
            replay.run
        }
        None => run.clone(),
    };
    FreePlay::new(&title, run, Visibility::new(view, origin))
}

/// Creates an experiment on a generated `run`, with `plan` recorded for the user to step through.
/// If the model checker found the run, `verdict` is its conclusion.
pub(crate) fn generated(
    title: &str,
    mut run: RunTree,
    view: ViewOptions,
    plan: &Plan,
    verdict: Option<String>,
) -> Result<FreePlay, InputError> {
    run.clear_redo();
    let origin = Origin::Generated { start: run.step_number(), unsafe_setting: None, verdict };
    let mut experiment = FreePlay::new(title, run, Visibility::new(view, origin));
    experiment.apply_plan(plan)?;
    Ok(experiment)
}

/// Opens the counterexample of `unsafe_setting`, paused before its first step.
pub(crate) fn counterexample(unsafe_setting: UnsafeSetting) -> Result<FreePlay, FileError> {
    let (title, text) = (&unsafe_setting.title(), unsafe_setting.counterexample());
    let scenario = Scenario::parse(title, text)?;
    let mut run = run_from_scenario(&scenario).map_err(|error| error.to_file_error(title, text))?;
    if let UnsafeSetting::Bug(bug) = unsafe_setting {
        run.set_caption(run.current_node_id(), bug.help_text());
    }
    let origin = Origin::Generated {
        start: run.step_number(),
        unsafe_setting: Some(unsafe_setting),
        verdict: None,
    };
    Ok(FreePlay::new(title, run, Visibility::new(ViewOptions::default(), origin)))
}

/// Creates an experiment that replays `run` in correct Paxos, paused before the step in which
/// the bug first mattered.
pub(crate) fn replay_without_bug(
    run: &RunTree,
    view: &ViewOptions,
) -> Result<FreePlay, InputError> {
    let replay = BugFreeReplayPlan::new(run).ok_or(InputError::NoStepAffectedByBug)?;
    let mut plan = Plan::queued(replay.actions);
    plan.append_to_last_caption(&format!(
        "The rule that this step broke: {}.",
        replay.restored_rule
    ));
    let mut view = view.clone();
    view.reveal_everything();
    generated("Replay without the bug", replay.run, view, &plan, None)
}

/// Replays `run` with a passive second leader. Returns `None` if it already has a second leader, or
/// if adding one would change what happens.
fn replay_with_second_leader(run: &RunTree) -> Option<Replay> {
    let mut setup = run.setup().clone();
    let has_lone_leader = setup.cluster.leaders == 1 && !setup.cluster.is_colocated;
    // In timed mode, the new leader would time out and start an election.
    let would_be_passive = setup.options.start == LeaderStart::Idle && run.clock().is_none();
    if !has_lone_leader || !would_be_passive {
        return None;
    }
    setup.cluster.leaders += 1;
    let replay = Replay::new(run, &setup).ok()?;
    replay.reaches_step(run.step_number()).then_some(replay)
}
