//! Builds the [`Scene`] of each [`ScreenKind`], and the scenes of exported figures.

use itertools::{Itertools, chain};

use super::boxes::{client_views, node_views, side_views};
use super::disclosure::{DetailLevel, Disclosure, Spoiler};
use super::history::RunHistory;
use super::input::{SceneInput, ScreenKind};
use super::messages::message_views;
use super::picture::ClusterPicture;
use super::queries::{main_content, reported_step};
use super::status_lines::{interactive_lines, page_lines};
use super::story::Story;
use super::votes::{chosen_headline, latest_votes, vote_grid};
use super::{NarrationStyle, Scene, TextPlacement};
use crate::engine::narration::pseudocode::{ExecutedLine, executed_handlers, upcoming_handler};
use crate::engine::narration::{HideableConcept, SafetyStatus, ViewOptions};
use crate::engine::protocol::ProcessId;
use crate::engine::sim::{Action, Detail, Notation, ProcessField, Progress, Step};
use crate::engine::syntax::{LessonTrack, PageKind, PagePanel};
use crate::lesson::LessonFrame;

impl<'a> Scene<'a> {
    /// Returns the scene that shows `input`.
    pub fn of(input: &SceneInput<'a>) -> Self {
        match input.screen {
            // Free play that began on a lesson's page keeps that page's boxes and panels, with
            // blank rows in place of the text.
            ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => {
                let scene =
                    Self::interactive(input).on_page(input, page.frame, TextPlacement::Blank);
                let shows_log = scene.slot_strip.is_none() && needs_log_grid(input);
                Self { shows_log, ..scene }
            }
            ScreenKind::FreePlay(_) => Self {
                fills_screen: Disclosure::of(input).detail == DetailLevel::Full,
                ..Self::interactive(input)
            },
            ScreenKind::Task { frame, .. } => {
                Self::interactive(input).on_page(input, frame, TextPlacement::Below)
            }
            ScreenKind::Page(frame) => {
                let scene = Self::new(input, RunHistory::new(input), Story::of(input));
                let has_plot = frame.timed_part.is_some();
                let scene = Self {
                    votes: vote_grid(input),
                    narration: page_lines(input, &scene.history, reported_step(input), has_plot),
                    narration_style: page_narration_style(frame),
                    ..scene
                };
                let placement =
                    if frame.is_statement { TextPlacement::Above } else { TextPlacement::Below };
                scene.on_page(input, frame, placement)
            }
        }
    }

    /// Returns `screen` as a figure to export. It points out the same message, but has neither the
    /// narration nor the digit keys that deliver messages.
    pub fn figure(screen: &Self) -> Self {
        let input = &SceneInput::new(screen.history.run, screen.history.view);
        // The figure of an unsolved task may be handed out as a question, so it hides what a
        // question would hide.
        let is_question = screen.history.spoiler.is_some();
        let history = RunHistory {
            spoiler: is_question.then_some(Spoiler::Answer),
            ..RunHistory::new(input)
        };
        Self {
            main_content: screen.main_content,
            code: screen.code.clone(),
            slot_strip: screen.slot_strip,
            ..Self::new(input, history, screen.story.for_figure(is_question))
        }
    }

    /// Returns the state of `screen`, in `view`, as the figure of an exam question. Nothing is
    /// highlighted, and rejections and quorums are not marked.
    pub fn exam_figure(screen: &Self, view: &'a ViewOptions) -> Self {
        let input = &SceneInput::new(screen.history.run, view);
        let history = RunHistory { spoiler: Some(Spoiler::Answer), ..RunHistory::new(input) };
        // A task's grid may be about a slot that has no votes yet.
        let votes = match &screen.votes {
            Some(on_screen) => RunHistory::new(input).votes(on_screen.slot),
            None => latest_votes(input),
        };
        Self {
            votes: votes.filter(|_| screen.history.has_vote_grids),
            ..Self::new(input, history, Story::default())
        }
    }

    /// Returns what free play and tasks have in common.
    fn interactive(input: &SceneInput<'a>) -> Self {
        let (run, disclosure) = (input.run, Disclosure::of(input));
        let history = RunHistory::new(input);
        let progress = || Progress::of(run.state(), run.clock());
        Self {
            votes: vote_grid(input),
            progress: disclosure.shows_progress.then(progress),
            narration: interactive_lines(input, &history, reported_step(input), disclosure),
            narration_style: NarrationStyle::Labeled,
            ..Self::new(input, history, Story::of(input))
        }
    }

    /// Returns a scene with only the cluster and its safety status.
    fn new(input: &SceneInput<'a>, history: RunHistory<'a>, story: Story<'a>) -> Self {
        Self {
            picture: picture(input, &story),
            main_content: main_content(input),
            code: None,
            slot_strip: None,
            text: None,
            fills_screen: false,
            votes: None,
            shows_log: false,
            safety: SafetyStatus::from_state(input.run.state()),
            progress: None,
            headline: chosen_headline(input),
            narration: Vec::new(),
            narration_style: NarrationStyle::Sentences,
            next_action: input.next_action,
            history,
            story,
        }
    }

    /// Adds what belongs to the page of `frame`: its panels, the pictures of all its steps, and the
    /// place of its text. With nothing else on screen, the text is centered.
    fn on_page(
        mut self,
        input: &SceneInput<'a>,
        frame: &'a LessonFrame,
        placement: TextPlacement,
    ) -> Self {
        for panel in &frame.panels {
            match *panel {
                PagePanel::Code => self.code = Some(self.handler_code(reported_step(input))),
                PagePanel::Log(spec) => self.slot_strip = Some(spec),
                // These replace the cluster: see `MainContent::Panels`.
                PagePanel::Sequence | PagePanel::Costs => {}
            }
        }
        for run in frame.page_runs.iter() {
            // The layout measures these pictures. They are built as for the sandbox, so that they
            // are the same on every frame of the page.
            let input = &SceneInput::new(run, input.view);
            let story = Story { merges_bundles: false, ..Story::of(input) };
            self.picture.page_pictures.push(picture(input, &story));
        }
        let is_alone = self.picture.nodes.is_empty() && !self.has_code_or_log_panel();
        self.text = Some(if is_alone && placement != TextPlacement::Above {
            TextPlacement::Alone
        } else {
            placement
        });
        self
    }

    /// Returns `true` if a page draws pseudocode or the replicas' logs around the main content.
    pub const fn has_code_or_log_panel(&self) -> bool {
        self.code.is_some() || self.slot_strip.is_some()
    }

    /// Returns the pseudocode that `step` ran or, without a step, the handler that runs next.
    fn handler_code(&self, step: Option<&Step>) -> Vec<ExecutedLine> {
        let view = &self.history.view.marking_commands();
        if let Some(step) = step {
            return executed_handlers(view, step);
        }
        if let Some(action) = self.next_action
            && let Ok(next_step) = self.history.run.state().step(action.clone())
        {
            return upcoming_handler(view, &next_step);
        }
        Vec::new()
    }
}

/// Returns the picture for an item of the home menu, with only the messages that the last step
/// sent.
pub fn preview<'a>(input: &SceneInput<'a>) -> ClusterPicture<'a> {
    let story = Story { subject: None, ..Story::of(input).for_figure(false) };
    let mut picture = picture(input, &story);
    picture.messages.retain(|message| message.is_new);
    picture
}

fn picture<'a>(input: &SceneInput<'a>, story: &Story<'a>) -> ClusterPicture<'a> {
    let (view, world) = (input.view, input.run.world());
    ClusterPicture {
        cluster: world.cluster(),
        notation: Notation { marks_commands: true, ..view.notation(Detail::Full) },
        nodes: node_views(input, story),
        clients: client_views(input),
        sides: side_views(input, story),
        cut_links: world.partition().map(ToString::to_string),
        messages: message_views(input, story),
        shows_digits: input.is_picking_message() || story.is_interactive && !input.is_playing,
        motion: input.motion,
        has_selection: input.selection.is_some(),
        is_open_ended: story.is_open_ended,
        has_flexible_boxes: view.shows_concept(HideableConcept::Details),
        page_pictures: Vec::new(),
        is_interactive: story.is_interactive,
        is_broadcast: story.is_broadcast,
    }
}

fn page_narration_style(frame: &LessonFrame) -> NarrationStyle {
    let is_demo = matches!(frame.page_spec().kind, PageKind::Demo { .. });
    if is_demo && frame.lesson.track == Some(LessonTrack::Lecture) {
        NarrationStyle::WithoutLastStep
    } else {
        NarrationStyle::Sentences
    }
}

/// Returns `true` if the replicas matter by now, but the boxes don't show all their logs.
fn needs_log_grid(input: &SceneInput<'_>) -> bool {
    let (view, world) = (input.view, input.run.world());
    let has_entries = world
        .replicas()
        .iter()
        .any(|replica| !replica.state.proposals.is_empty() || !replica.state.decisions.is_empty());
    let is_in_narration = chain(input.run.last_action(), input.next_action).any(involves_replica);
    let replicas_matter = has_entries || is_in_narration || world.partition().is_some();

    let shows_log = |replica: ProcessId| {
        view.shows_field(replica, ProcessField::Log)
            || view.shows_field(replica, ProcessField::Decisions)
    };
    replicas_matter && !world.cluster().replicas().map_into().all(shows_log)
}

fn involves_replica(action: &Action) -> bool {
    let receiver = action.envelope().map(|envelope| envelope.to);
    chain(action.involved_processes(), receiver)
        .any(|process| matches!(process, ProcessId::Replica(_)))
}
