//! Builds the [`Scene`] for each [`ScreenKind`], and the scenes of exported figures. Each scene has
//! a [picture](super::picture) of the cluster, and a [`Story`] that determines what the picture
//! emphasizes.

use itertools::{Itertools, chain};

use super::boxes::{client_views, process_boxes, side_views};
use super::disclosure::{DetailLevel, Disclosure, Spoiler};
use super::input::{SceneInput, ScreenKind};
use super::messages::message_views;
use super::picture::{ClusterPicture, PictureMode};
use super::queries::{last_step_if_reported, main_content};
use super::run_view::RunView;
use super::status_lines::{interactive_status_lines, page_status_lines, plot_status_lines};
use super::story::Story;
use super::votes::{chosen_headline, current_slot, report_table, slot_with_votes, vote_grid};
use super::{NarrationStyle, Scene, TextPlacement};
use crate::engine::narration::pseudocode::OwnerCode;
use crate::engine::narration::{HideableConcept, SafetyStatus, ViewOptions};
use crate::engine::protocol::{OnPreempted, ProcessId};
use crate::engine::sim::{Action, Detail, Notation, ProcessField, ProgressVerdict, Step};
use crate::engine::timeline::RunTree;
use crate::lesson::format::{LessonTrack, PageKind, PagePanel};
use crate::lesson::{FrameKind, LessonFrame};

impl<'a> Scene<'a> {
    /// Returns the scene that shows `input`.
    pub fn of(input: &SceneInput<'a>) -> Self {
        let mut scene = Self::without_other_page_steps(input);
        let frame = match input.screen {
            ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => page.frame,
            ScreenKind::FreePlay(_) => return scene,
            ScreenKind::Task { frame, .. } | ScreenKind::Page(frame) => frame,
        };
        // On a long page, the runs are only a sample, which may lack the step on screen.
        let is_sampled = |run: &RunTree| run.step_number() == frame.run.step_number();
        let is_missing = matches!(frame.kind, FrameKind::Read)
            && frame.timed_part.is_none()
            && !frame.runs_for_layout.iter().any(is_sampled);
        for run in chain(&*frame.runs_for_layout, is_missing.then_some(&frame.run)) {
            // These pictures only serve to size the boxes. Build them without the page's story, so
            // that they don't change as the user steps through the page. Use a task's mode, because
            // free play words its boxes differently.
            let input = &SceneInput::new(run, input.view);
            let story = Story {
                merges_labels_across_slots: false,
                mode: PictureMode::Task,
                ..Story::of(input)
            };
            scene.picture.pictures_of_all_page_steps.push(picture(input, &story));
        }
        scene
    }

    /// Like [`Self::of`], but leaves out [`ClusterPicture::pictures_of_all_page_steps`], which take
    /// most of the time. A figure that is sized for its own step doesn't need them.
    pub fn without_other_page_steps(input: &SceneInput<'a>) -> Self {
        match input.screen {
            // Free play that began on a lesson's page keeps that page's boxes and panels, with
            // blank rows in place of the text.
            ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => {
                let scene = Self::interactive(input).with_page_layout(
                    input,
                    page.frame,
                    TextPlacement::ReservedRowsBelow,
                );
                let shows_log_grid = scene.slot_strip.is_none() && needs_log_grid(input);
                Self { shows_log_grid, ..scene }
            }
            ScreenKind::FreePlay(_) => Self {
                grows_with_terminal: Disclosure::of(input).detail == DetailLevel::Full,
                ..Self::interactive(input)
            },
            ScreenKind::Task { frame, .. } => {
                Self::interactive(input).with_page_layout(input, frame, TextPlacement::Below)
            }
            // A page with a plot doesn't describe individual steps. Its story and narration must
            // not even read a step, because that would force the plotted run to be replayed.
            ScreenKind::Page(frame) if frame.timed_part.is_some() => {
                let scene = Self {
                    narration: plot_status_lines(input),
                    ..Self::new(input, RunView::new(input), Story::of_plot())
                };
                scene.with_page_layout(input, frame, TextPlacement::Below)
            }
            ScreenKind::Page(frame) => {
                let scene = Self::new(input, RunView::new(input), Story::of(input));
                let scene = Self {
                    votes: vote_grid(input, None),
                    narration: page_status_lines(
                        input,
                        &scene.run_view,
                        last_step_if_reported(input),
                    ),
                    narration_style: page_narration_style(frame),
                    ..scene
                };
                let placement = if frame.is_text_above_cluster {
                    TextPlacement::Above
                } else {
                    TextPlacement::Below
                };
                scene.with_page_layout(input, frame, placement)
            }
        }
    }

    /// Returns `scene` as a figure to export. The figure has the same [subject](super::picture) as
    /// `scene`, but has neither the narration nor the digit keys that deliver messages.
    pub fn figure(scene: &Self) -> Self {
        let input = &SceneInput::new(scene.run_view.run, scene.run_view.view);
        // The figure of an unsolved task may be handed out as a question, so it hides what a
        // question would hide.
        let is_question = scene.run_view.spoiler.is_some();
        let run_view =
            RunView { spoiler: is_question.then_some(Spoiler::Answer), ..RunView::new(input) };
        Self {
            main_content: scene.main_content,
            code: scene.code.clone(),
            has_code_panel: scene.has_code_panel,
            slot_strip: scene.slot_strip,
            ..Self::new(input, run_view, scene.story.for_figure(is_question))
        }
    }

    /// Returns a figure for an exam question. The figure shows the state of `scene`, limited to
    /// what `view` makes visible. Nothing is highlighted, and rejections and quorums are not
    /// marked.
    pub fn exam_figure(scene: &Self, view: &'a ViewOptions) -> Self {
        let input = &SceneInput::new(scene.run_view.run, view);
        let run_view = RunView { spoiler: Some(Spoiler::Answer), ..RunView::new(input) };
        // Keep the slot that is on screen, because a task may be about a slot without votes.
        let slot = scene.votes.as_ref().map(|grid| grid.slot).or_else(|| slot_with_votes(input));
        Self {
            votes: slot.and_then(|slot| run_view.vote_grid(slot)),
            ..Self::new(input, run_view, Story::default())
        }
    }

    /// Returns the parts of a scene that free play and tasks have in common.
    fn interactive(input: &SceneInput<'a>) -> Self {
        let (run, disclosure) = (input.run, Disclosure::of(input));
        let run_view = RunView::new(input);
        let progress =
            disclosure.shows_progress.then(|| ProgressVerdict::of(run.state(), run.clock()));
        let progress = progress.filter(|verdict| {
            !(input.hides_risk_of_stall && matches!(verdict, ProgressVerdict::AtRisk(_)))
        });
        let slot = current_slot(input);
        let scene = Self::new(input, run_view, Story { slot, ..Story::of(input) });
        let votes = vote_grid(input, slot);
        // During timed autoplay, the log grid would shake if it followed every step.
        let slot = votes.as_ref().map(|grid| grid.slot).or(slot);
        let current_slot = slot.filter(|_| !input.is_timed_autoplay());
        Self {
            reports: votes.as_ref().and_then(|_| report_table(input, &scene.story)),
            votes,
            run_view: RunView { current_slot, ..run_view },
            progress,
            narration: interactive_status_lines(
                input,
                &run_view,
                last_step_if_reported(input),
                disclosure,
            ),
            narration_style: NarrationStyle::Labeled,
            ..scene
        }
    }

    /// Returns a scene with only the cluster and its safety status.
    fn new(input: &SceneInput<'a>, run_view: RunView<'a>, story: Story<'a>) -> Self {
        Self {
            picture: picture(input, &story),
            main_content: main_content(input),
            code: None,
            has_code_panel: false,
            slot_strip: None,
            text_placement: None,
            grows_with_terminal: false,
            votes: None,
            reports: None,
            shows_log_grid: false,
            safety: SafetyStatus::from_state(input.run.state()),
            progress: None,
            chosen_headline: chosen_headline(input),
            narration: Vec::new(),
            narration_style: NarrationStyle::Sentences,
            next_action: input.next_action,
            run_view,
            story,
        }
    }

    /// Lays the scene out like the frame's page. This adds the page's panels and the placement of
    /// its text. If there are no boxes and no panels, the text is centered, unless `placement` puts
    /// it above.
    fn with_page_layout(
        mut self,
        input: &SceneInput<'a>,
        frame: &'a LessonFrame,
        placement: TextPlacement,
    ) -> Self {
        for panel in &frame.panels {
            match *panel {
                PagePanel::Code => {
                    self.has_code_panel = true;
                    self.code = self.handler_code(last_step_if_reported(input));
                }
                PagePanel::Log(spec) => self.slot_strip = Some(spec),
                // These replace the cluster: see `MainContent::SequenceOrCosts`.
                PagePanel::Sequence | PagePanel::Costs => {}
            }
        }
        self.picture.is_on_exercise_page = frame.page_spec().is_exercise();
        let is_text_alone = self.picture.nodes.is_empty() && !self.has_code_or_log_panel();
        self.text_placement = Some(if is_text_alone && placement != TextPlacement::Above {
            TextPlacement::Alone
        } else {
            placement
        });
        self
    }

    /// Returns `true` if a page draws pseudocode or the replicas' logs around the main content.
    pub const fn has_code_or_log_panel(&self) -> bool {
        self.has_code_panel || self.slot_strip.is_some()
    }

    /// Returns the pseudocode that `step` ran. If `step` is `None`, returns the pseudocode of the
    /// handler that runs next.
    fn handler_code(&self, step: Option<&Step>) -> Option<OwnerCode> {
        let view = &self.run_view.view.with_colored_command_names();
        if let Some(step) = step {
            return OwnerCode::executed(view, step);
        }
        let next_step = self.run_view.run.state().step(self.next_action?.clone()).ok()?;
        OwnerCode::upcoming(view, &next_step)
    }
}

/// Returns the picture for an item of the home menu. It shows a message only if the last step sent
/// it and its receiver is visible.
pub fn home_menu_picture<'a>(input: &SceneInput<'a>) -> ClusterPicture<'a> {
    let story = Story { subject: None, ..Story::of(input).for_figure(false) };
    let mut picture = picture(input, &story);
    picture
        .messages
        .retain(|message| message.is_just_sent && input.view.shows_process(message.envelope.to));
    picture
}

fn picture<'a>(input: &SceneInput<'a>, story: &Story<'a>) -> ClusterPicture<'a> {
    let (view, world) = (input.view, input.run.world());
    ClusterPicture {
        cluster: world.cluster(),
        notation: Notation { colors_command_names: true, ..view.notation(Detail::Full) },
        nodes: process_boxes(input, story),
        clients: client_views(input),
        sides: side_views(input, story),
        cut_links: world.partition().map(ToString::to_string),
        messages: message_views(input, story),
        shows_digits: input.is_selecting_message()
            || story.mode.is_interactive() && !input.is_playing,
        motion: input.motion,
        has_selection: input.selection.is_some(),
        is_on_exercise_page: false,
        explains_roles: story.mode.is_free_play()
            && matches!(input.screen, ScreenKind::FreePlay(None))
            && input.run.step_number() == 0,
        mode: story.mode,
        shows_details: view.shows_concept(HideableConcept::SandboxDetails),
        pictures_of_all_page_steps: Vec::new(),
        collects_garbage: world.context().options.garbage_collection,
        is_duel: world.context().options.on_preempted == OnPreempted::Rescout,
        folds_crowds: story.folds_crowds,
        is_timed_autoplay: input.is_timed_autoplay(),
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

/// Returns `true` if the replicas are relevant to the current state, but some replica's log is not
/// shown in a box.
fn needs_log_grid(input: &SceneInput<'_>) -> bool {
    let (view, world) = (input.view, input.run.world());
    let has_entries = world
        .replicas()
        .iter()
        .any(|replica| !replica.state.proposals.is_empty() || !replica.state.decisions.is_empty());
    let is_in_narration =
        chain(input.run.get_or_replay().last_action(), input.next_action).any(involves_replica);
    let replicas_matter = has_entries || is_in_narration || world.partition().is_some();

    let box_shows_log = |replica: ProcessId| {
        view.shows_field(replica, ProcessField::Log)
            || view.shows_field(replica, ProcessField::Decisions)
    };
    replicas_matter && !world.cluster().replicas().map_into().all(box_shows_log)
}

fn involves_replica(action: &Action) -> bool {
    let receiver = action.envelope().map(|envelope| envelope.to);
    chain(action.involved_processes(), receiver)
        .any(|process| matches!(process, ProcessId::Replica(_)))
}
