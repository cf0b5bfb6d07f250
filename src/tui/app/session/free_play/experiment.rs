//! Creates [experiments](crate::tui::app::Session), both from a lesson's page and from steps that
//! the program has worked out, such as a counterexample.
//!
//! An experiment's [`Visibility`] holds what the screen shows, and also the [`Origin`] of the run.

use super::origin::{Finding, Origin};
use super::visibility::Visibility;
use super::{FreePlay, UnsafeSetting};
use crate::engine::narration::{HideableConcept, ViewItem, ViewOptions};
use crate::engine::protocol::{Cluster, LeaderId, LeaderStart};
use crate::engine::syntax::{FileError, Scenario};
use crate::engine::timeline::{BugFreeReplayPlan, Replay, RunTree, run_from_scenario};
use crate::lesson::LessonFrame;
use crate::tui::app::input::InputError;
use crate::tui::app::plan::Plan;
use crate::tui::scene::{MainContent, main_content};

/// Creates an experiment from a copy of `run`, which a lesson is showing at `frame`.
pub(crate) fn from_lesson_frame(frame: &LessonFrame, run: &RunTree) -> FreePlay {
    use HideableConcept::{Chosen, RuleChanges, SandboxDetails, Status};

    // Show what the user needs to follow their own steps, even if the page hid it. A bug that the
    // student is meant to find in an exercise stays hidden.
    let mut view = frame.view.clone();
    if frame.timed_part.is_none() {
        view.visible.extend([Chosen, Status].map(ViewItem::Concept));
        view.hidden_messages.clear();
    }
    if !(frame.is_exercise() && view.hides_enabled_bug(frame.run.world().context())) {
        view.reveal_concept(RuleChanges);
    }

    let looks_like_sandbox = frame.view.shows_concept(SandboxDetails);
    let origin = Origin::Page {
        start: run.step_number(),
        frame: Box::new(frame.clone()),
        keeps_page_layout: !looks_like_sandbox,
        finding: None,
    };
    let mut visibility = Visibility::new(view, origin);
    let shows_process = run.world().cluster().processes().any(|id| frame.view.shows_process(id));
    // Don't count a panel that replaces the cluster, such as a sequence diagram. That diagram would
    // be empty on a page that shows no processes.
    let has_own_panel = frame.panels.iter().any(|panel| !panel.replaces_cluster());
    let is_only_text = !shows_process && !has_own_panel && frame.timed_part.is_none();
    if is_only_text {
        visibility.switch_to_sandbox_layout();
    }
    // Give digits to the messages that the page hid. A step would normally do that, but `t` opens
    // an experiment without taking one.
    let mut run = run.clone();
    run.assign_free_digits();
    FreePlay::new(&title_on(frame), run, visibility)
}

/// Returns the default title of an experiment that starts from `frame`.
pub(super) fn title_on(frame: &LessonFrame) -> String {
    format!("Experiment on {}/{}", frame.lesson.id, frame.page)
}

/// Creates a prepared run that continues `run` from its current step with the steps of `plan`.
fn prepared(
    title: &str,
    run: &RunTree,
    visibility: Visibility,
    plan: &Plan,
) -> Result<FreePlay, InputError> {
    let mut experiment = FreePlay::new(title, run.with_only_current_run(), visibility);
    experiment.apply_plan(plan)?;
    Ok(experiment)
}

/// Creates a prepared run from a result of the model checker. `source` is where the user started
/// the search, and `plan` leads from the current state of `run` to the goal.
///
/// If `source` comes from a lesson's page, the new run may keep that page's layout. For that,
/// `source` must show the cluster, and `run` must continue from the current step of `source`.
pub(crate) fn found_run(
    source: &FreePlay,
    title: &str,
    run: &RunTree,
    plan: &Plan,
    finding: Finding,
) -> Result<FreePlay, InputError> {
    let (start, finding) = (run.step_number(), Some(finding));
    let goes_on_from_source =
        run.setup() == source.run().setup() && start == source.run().step_number();
    let shows_cluster = matches!(main_content(&source.scene_input()), MainContent::Cluster);
    let origin = match source.origin().clone() {
        Origin::Page { frame, keeps_page_layout, .. } if goes_on_from_source && shows_cluster => {
            Origin::Page { start, frame, keeps_page_layout, finding }
        }
        Origin::Page { .. } | Origin::Sandbox { .. } | Origin::Prepared { .. } => {
            Origin::Prepared { start, unsafe_setting: None, finding }
        }
    };
    prepared(title, run, Visibility::new(source.view().clone(), origin), plan)
}

/// Opens the stored counterexample of `unsafe_setting`, paused before its first step.
pub(crate) fn counterexample(unsafe_setting: UnsafeSetting) -> Result<FreePlay, FileError> {
    let (title, text) = (&unsafe_setting.title(), unsafe_setting.counterexample());
    let scenario = Scenario::parse(title, text)?;
    let mut run = run_from_scenario(&scenario).map_err(|error| error.to_file_error(title, text))?;
    if let UnsafeSetting::Bug(bug) = unsafe_setting {
        run.set_caption(run.current_node_id(), bug.help_text());
    }
    let origin = Origin::Prepared {
        start: run.step_number(),
        unsafe_setting: Some(unsafe_setting),
        finding: None,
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
    plan.append_to_last_caption(&format!("The rule: {}.", replay.restored_rule));
    let mut view = view.clone();
    view.reveal_everything();
    let origin =
        Origin::Prepared { start: replay.run.step_number(), unsafe_setting: None, finding: None };
    prepared("Replay without the bug", &replay.run, Visibility::new(view, origin), &plan)
}

/// If `play` is an experiment on a single-leader page, returns a copy with a passive second leader.
///
/// Returns `None` for any other run, including a prepared run. Also returns `None` if the roles are
/// colocated, if the new leader would not stay passive, or if the steps taken so far can't be
/// replayed with two leaders.
pub(crate) fn with_second_leader(play: &FreePlay) -> Option<FreePlay> {
    if play.is_prepared() {
        return None;
    }
    let (run, page) = (play.run(), &play.origin().frame()?.run);
    let mut setup = run.setup().clone();
    let has_lone_leader = |cluster: Cluster| cluster.leaders == 1 && !cluster.is_colocated;
    // Don't add a leader to a timed run. The new leader would time out and start an election, and
    // the replay would lose the times of the steps.
    let would_be_passive = setup.options.start == LeaderStart::Idle && !run.is_timed_anywhere();
    if !(has_lone_leader(setup.cluster)
        && has_lone_leader(page.setup().cluster)
        && would_be_passive)
    {
        return None;
    }
    setup.cluster.leaders += 1;
    let original = run.with_only_replayed_steps_ahead();
    let mut replay = Replay::new(&original, &setup).ok()?;
    if !replay.reaches_step(run.step_number()) {
        return None;
    }
    copy_captions(&original, &mut replay);
    let mut origin = play.origin().clone();
    origin.renumber_steps_for(&replay);
    let mut visibility = Visibility::new(play.view().clone(), origin);
    visibility.reveal_process(LeaderId(1).into());
    let mut enlarged = FreePlay::new(play.title(), replay.run, visibility);
    enlarged.set_timing(play.timing().clone(), false).ok()?;
    if play.is_playing() {
        enlarged.toggle_autoplay();
    }
    Some(enlarged)
}

/// Copies the captions on the current branch of `original` to the matching steps of `replay`.
fn copy_captions(original: &RunTree, replay: &mut Replay) {
    for step in 0..=original.length_including_steps_ahead() {
        if !replay.reaches_step(step) {
            return;
        }
        let end = if step <= original.step_number() {
            replay.run.step_number()
        } else {
            replay.run.length_including_steps_ahead()
        };
        let caption = original.node_at_step(step).and_then(|node| original.caption_at_node(node));
        let new_step =
            replay.length_before_each_step.get(step as usize).map_or(end, |&new| new.min(end));
        if let (Some(caption), Some(node)) = (caption, replay.run.node_at_step(new_step)) {
            replay.run.set_caption(node, caption);
        }
    }
}
