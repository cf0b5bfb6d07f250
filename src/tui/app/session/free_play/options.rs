//! Changes a run's timing and protocol options in the middle of the run, and carries these settings
//! over to a new run.

use itertools::{Itertools, chain};

use super::origin::Origin;
use super::visibility::Visibility;
use super::{FreePlay, experiment};
use crate::engine::narration::ViewOptions;
use crate::engine::protocol::ProtocolOptions;
use crate::engine::sim::{
    Action, BackOff, Clock, OptionChange, Setup, TimingSettings, next_client_request,
};
use crate::engine::timeline::RunTree;
use crate::engine::wording::join_with_and;
use crate::lesson::LessonFrame;
use crate::tui::app::input::targeted_commands::is_duel_on;
use crate::tui::app::input::{InputError, OptionsMenuValues};
use crate::tui::app::plan::Plan;
use crate::tui::app::saved_run::DEFAULT_RUN_TITLE;

/// If timed mode's back-off is "retry at once", resets it to the default, so that preempted leaders
/// wait for a timeout.
pub(crate) fn stop_retrying_at_once(play: &mut FreePlay) -> Result<(), InputError> {
    if play.timing().back_off != BackOff::AtOnce {
        return Ok(());
    }
    let timing = TimingSettings { back_off: BackOff::default(), ..play.timing().clone() };
    play.set_timing(timing, play.is_timed())
}

pub(crate) fn menu_values(play: &FreePlay, shows_outcome: bool) -> OptionsMenuValues {
    OptionsMenuValues { shows_outcome, ..settings_of(play, play.run()) }.with_implied_changes()
}

/// Returns the settings as they would be after Space has replayed all recorded steps. A bug
/// therefore still counts as enabled if the user has only gone back to an earlier step. It doesn't
/// count if they have undone the step that enabled it.
fn latest_settings(play: &FreePlay) -> OptionsMenuValues {
    let mut run = play.run().with_only_replayed_steps_ahead();
    run.jump_to_end();
    settings_of(play, &run)
}

/// Returns the settings in the current state of `run`. If `run` is not in timed mode, the timing
/// settings are taken from `play`, which remembers them.
fn settings_of(play: &FreePlay, run: &RunTree) -> OptionsMenuValues {
    OptionsMenuValues {
        cluster: run.world().cluster(),
        protocol: run.world().context().options.clone(),
        is_timed: run.clock().is_some(),
        timing: run.clock().map_or(play.timing(), Clock::settings).clone(),
        reconfiguration: None,
        shows_outcome: false,
    }
}

/// Applies the protocol and timing options in `values`. Changing the cluster or the quorum sizes
/// requires a [`what_if`](super::what_if) instead.
pub(crate) fn apply(play: &mut FreePlay, values: &OptionsMenuValues) -> Result<(), InputError> {
    let mut actions = actions_to_set_options(play, &values.protocol);
    if let Some(change) = values.reconfiguration {
        let world = play.run().world();
        let (Some(request), Some(op)) =
            (next_client_request(world), world.suggested_reconfiguration(change))
        else {
            return Err(InputError::CannotReconfigure);
        };
        actions.push(Action::Submit(request.client, op));
    }
    if values.timing != *play.timing() || values.is_timed != play.is_timed() {
        play.set_timing(values.timing.clone(), values.is_timed)?;
    }
    play.apply_plan(&Plan::immediate(actions))
}

/// Returns a new run with the [`latest_settings`] of `play`. It normally has the same starting
/// point as `play`.
///
/// If `play` is an experiment on a lesson's page, the new run has the same view. It starts just
/// after the change that opened the experiment, such as a crash. If `play` is a prepared run, only
/// the settings carry over, and the new run has no steps.
pub(crate) fn new_run(play: &FreePlay) -> Result<FreePlay, InputError> {
    let settings = latest_settings(play);
    // Keep only the settings of a prepared run. Its view and its starting point were chosen for the
    // prepared steps.
    if play.is_prepared() {
        return run_without_steps(play, &settings);
    }
    let mut new = if let Some(frame) = play.origin().frame() {
        let mut run = play.run().clone();
        run.jump_to_step(play.first_step());
        let visibility = Visibility::new(play.view().clone(), play.origin().clone());
        FreePlay::new(&experiment::title_on(frame), run.with_only_current_run(), visibility)
    } else {
        let mut setup = play.run().setup().clone();
        if play.has_gap_in_command_names() {
            setup.names.clear();
        }
        FreePlay::sandbox(DEFAULT_RUN_TITLE, RunTree::new(setup)?)
    };
    apply(&mut new, &settings)?;
    Ok(new)
}

/// Returns an empty run that takes its cluster, protocol options and timing from `values`. If
/// `play` is an experiment on a lesson's page, the result is too, so stepping back returns to that
/// page.
pub(super) fn run_without_steps(
    play: &FreePlay,
    values: &OptionsMenuValues,
) -> Result<FreePlay, InputError> {
    let run = RunTree::new(Setup::new(values.cluster, values.protocol.clone()))?;
    let mut new = match play.origin().frame() {
        Some(frame) => {
            let frame = Box::new(LessonFrame { first_step_of_page: 1, ..frame.clone() });
            let origin = Origin::Page { start: 0, frame, keeps_page_layout: false, finding: None };
            FreePlay::new("Experiment", run, Visibility::new(ViewOptions::default(), origin))
        }
        None => FreePlay::sandbox(DEFAULT_RUN_TITLE, run),
    };
    new.set_timing(values.timing.clone(), values.is_timed)?;
    Ok(new)
}

/// Returns a reminder that lists each setting that breaks Paxos, along with the key to change it.
/// These settings carry over to a new or reopened run, and by then the user may have forgotten
/// them.
pub(crate) fn unsafe_settings_reminder(play: &FreePlay) -> Option<String> {
    let context = play.run().world().context();
    if context.is_correct_paxos() || play.view().hides_enabled_bug(context) {
        return None;
    }
    let mut sentences = Vec::new();
    let bugs = join_with_and(&context.options.bugs);
    match context.options.bugs.len() {
        0 => {}
        1 => sentences
            .push(format!("The bug {bugs} is still on. Press <kbd>!</kbd> to turn it off.")),
        _ => sentences
            .push(format!("The bugs {bugs} are still on. Press <kbd>!</kbd> to turn them off.")),
    }
    let lost = join_with_and(context.options.missing_stable_fields());
    if !lost.is_empty() {
        sentences.push(format!("A crash still loses {lost}. Press <kbd>o</kbd> to change that."));
    }
    if !context.quorums_intersect() {
        sentences
            .push("The quorums are still unsafe. Press <kbd>o</kbd> to change them.".to_owned());
    }
    Some(sentences.join(" "))
}

/// Returns `notice`, followed by reminders of a duel and of unsafe settings in `play`.
pub(crate) fn with_reminders(notice: &str, play: &FreePlay) -> String {
    let duel = is_duel_on(play.run()).then(|| {
        "Preempted leaders still retry at once. Press <kbd>D</kbd> to stop that.".to_owned()
    });
    chain!([notice.to_owned()], duel, unsafe_settings_reminder(play)).join(" ")
}

/// Returns the actions that change the protocol options of `play` to `options`.
fn actions_to_set_options(play: &FreePlay, options: &ProtocolOptions) -> Vec<Action> {
    OptionChange::between(&play.run().world().context().options, options)
        .into_iter()
        .map(Action::SetOption)
        .collect()
}
