//! Saves and restores the extra state that lets free play resume as the user left it. An automatic
//! save stores this state alongside the run. For an [experiment](crate::tui::app::Session), it
//! includes the visible fields and, if the experiment began in a lesson, the page.

use super::FreePlay;
use super::origin::{Finding, Origin};
use super::visibility::Visibility;
use crate::engine::narration::{ViewOptions, summarize_step};
use crate::engine::syntax::{Autosave, SavedExperiment, SavedFrame};
use crate::engine::timeline::RunTree;
use crate::lesson::{LessonFrame, frames_for_page};
use crate::tui::app::library::ContentLibrary;

/// The former and the current title of each built-in page that has been retitled. A saved
/// experiment names its page only by the title.
const RETITLED_PAGES: [(&str, &str); 2] = [
    ("Acceptors: state after p1a(0.0)", "Acceptors: how two leaders get elected"),
    ("Acceptors: state after p2a(⟨0.0, 0, B⟩)", "Acceptors: what becomes of A and B"),
];

/// Returns the state of `play` that is saved along with its run. The time of the save is filled in
/// later.
pub(crate) fn capture(play: &FreePlay) -> Autosave {
    let last_step = play.run().last_step().map(|step| summarize_step(play.view(), step));
    Autosave {
        last_step: last_step.unwrap_or_default(),
        steps: play.run().step_count_in_all_branches(),
        has_gap_in_command_names: play.has_gap_in_command_names(),
        experiment: play.origin().experiment_start().map(|start| saved_experiment(play, start)),
        ..Autosave::default()
    }
}

fn saved_experiment(play: &FreePlay, start: u32) -> SavedExperiment {
    SavedExperiment {
        start,
        is_prepared: play.is_prepared(),
        verdict: match play.origin().finding() {
            Some(Finding::Verdict(text)) => Some(text.clone()),
            Some(Finding::Counterexample) | None => None,
        },
        is_found_counterexample: play.origin().finding() == Some(&Finding::Counterexample),
        shows: play.view().visible.iter().map(ToString::to_string).collect(),
        hides: play.view().hidden_messages.iter().map(|kind| kind.name().to_owned()).collect(),
        origin: play.origin().frame().map(|frame| SavedFrame {
            lesson: frame.lesson.id.clone(),
            page: frame.page_spec().title.to_string(),
            step: frame.shown_step_number(),
            first_step_of_page: frame.first_step_of_page,
            uses_sandbox_layout: !play.origin().keeps_page_layout(),
        }),
    }
}

/// Recreates free play from `run` and `saved`, the state that [`capture`] returned.
///
/// An experiment whose page is no longer in `library` shows the same processes and fields as
/// before, but is laid out like the sandbox.
pub(crate) fn restore(
    title: &str,
    run: RunTree,
    saved: &Autosave,
    library: &ContentLibrary,
) -> FreePlay {
    let mut view = ViewOptions::default();
    let mut origin = Origin::Sandbox { has_gap_in_command_names: saved.has_gap_in_command_names };
    if let Some(experiment) = &saved.experiment {
        view.visible = experiment.shows.iter().flat_map(|name| name.parse()).collect();
        view.hidden_messages = experiment.hides.iter().flat_map(|name| name.parse()).collect();
        let start = experiment.start.min(run.length_including_steps_ahead());
        origin = find_page_origin(experiment, start, library).unwrap_or(Origin::Prepared {
            start,
            unsafe_setting: None,
            finding: saved_finding(experiment),
        });
    }
    FreePlay::new(title, run, Visibility::new(view, origin))
}

fn saved_finding(experiment: &SavedExperiment) -> Option<Finding> {
    if experiment.is_found_counterexample {
        return Some(Finding::Counterexample);
    }
    experiment.verdict.clone().map(Finding::Verdict)
}

/// Finds the page and the [`LessonFrame`] on which a saved experiment began. If an edit to the page
/// has removed that frame, falls back to the page's last frame.
fn find_page_origin(
    experiment: &SavedExperiment,
    start: u32,
    library: &ContentLibrary,
) -> Option<Origin> {
    let saved = experiment.origin.as_ref()?;
    let lesson = library.find_lesson(&saved.lesson)?;
    let is_saved_page =
        |title| title == saved.page || RETITLED_PAGES.contains(&(&saved.page, title));
    let index = lesson.pages.iter().position(|page| is_saved_page(page.title.as_str()))?;
    let frames = frames_for_page(lesson, index + 1).ok()?;
    let is_at_saved_step = |frame: &&LessonFrame| frame.shown_step_number() == saved.step;
    let mut frame = Box::new(frames.iter().find(is_at_saved_step).or(frames.last())?.clone());
    frame.first_step_of_page = saved.first_step_of_page.clamp(1, start + 1);
    Some(Origin::Page {
        start,
        frame,
        keeps_page_layout: !saved.uses_sandbox_layout,
        finding: saved_finding(experiment),
    })
}
