//! A session: a run on screen, and whatever decides its next step.

mod autoplay;
mod free_play;
mod jump_list;
mod key_hints;
mod scheduler;

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use autoplay::Autoplay;
use scheduler::Scheduler;

use super::InputError;
use super::command::Move;
use super::digit_keys::DigitKeys;
use super::guide::{Ending, Guide};
use super::key::CycleDirection;
use super::library::{ContentLibrary, DEFAULT_RUN_TITLE, SaveData, SaveFileKey};
use super::view_model::{PresentationMode, RunViewModel, Selection};
use crate::lesson::{FrameKind, LessonFrame, LessonProgress, frames_for_page, lesson_frames};
use crate::narration::{HideableConcept, SpoilerLevel, ViewItem, ViewOptions};
use crate::protocol::{Cluster, LeaderStart, OnDuplicateRequest, ProtocolOptions};
use crate::sim::{Action, CommandSubmissionMode, Envelope, Setup, SetupError, TimingSettings};
use crate::syntax::{FieldError, FileError, Lesson, Scenario};
use crate::timeline::{
    BugFreeReplayPlan, RunTree, run_from_scenario, run_from_scenario_until_error, scenario_from_run,
};

/// A run on screen.
///
/// With a [`Guide`], it is a lesson, the slides or an FAQ answer. Without one, it is a sandbox, or
/// an *experiment*: a sandbox with a copy of the run of the session below it.
pub struct Session {
    title: String,
    run: RunTree,
    view: ViewOptions,
    /// Supplies the text and decides the next step. `run` and `view` then follow its frame.
    guide: Option<Box<Guide>>,
    /// The step at which an experiment first appeared. Stepping back from there closes it.
    experiment_start: Option<u32>,
    /// The lesson frame that an experiment started on, for as long as it keeps that frame's picture.
    origin: Option<Box<LessonFrame>>,
    /// The delivery that the user has selected with the arrow keys.
    selected: Option<Action>,
    scheduler: Scheduler,
    autoplay: Autoplay,
    /// The virtual time on screen while a timed part of a lesson plays.
    playback_time: Option<Duration>,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
    digit_keys: RefCell<DigitKeys>,
    /// Whether the run was loaded from a timed experiment, whose plot is the reason to open it.
    pub(super) opens_with_plot: bool,
    /// The file that the session is saved to.
    pub(super) file: Option<SaveFileKey>,
    /// The work as it was opened or last saved.
    pub(super) last_saved: Option<SaveData>,
}

/// The left and right parts of the header line.
#[derive(Default)]
pub struct Heading {
    /// The title, at the left.
    pub title: String,
    /// The title of the lesson that the page belongs to, if any.
    pub lesson: String,
    /// The position within the lesson, at the right.
    pub position: String,
}

/// Creating a session.
impl Session {
    /// Creates a sandbox in its initial state.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `cluster` lacks a role or is too large.
    pub fn sandbox(cluster: Cluster) -> Result<Self, SetupError> {
        // Otherwise a client whose responses were all dropped would never get one.
        let options = ProtocolOptions {
            duplicate_request: OnDuplicateRequest::Answer,
            ..ProtocolOptions::default()
        };
        Self::from_setup(Setup::new(cluster, options))
    }

    /// Creates the sandbox that the home screen opens.
    pub fn default_sandbox() -> Self {
        let cluster = Cluster {
            clients: 2,
            ..Cluster::default()
        };
        Self::sandbox(cluster).expect("the default cluster is valid")
    }

    fn from_setup(setup: Setup) -> Result<Self, SetupError> {
        let run = RunTree::new(setup)?;
        Ok(Self::from_run(
            DEFAULT_RUN_TITLE,
            run,
            ViewOptions::default(),
        ))
    }

    /// Creates a sandbox that continues `run` from its current step.
    pub fn from_run(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let mut session = Self::new(title, run, view, CommandSubmissionMode::Continuous);
        session.plan_next_step();
        session
    }

    /// Loads the scenario `text` into a sandbox, at its saved step or at the end of its experiment.
    ///
    /// If one of its actions fails, the run is truncated before that action and returned along with
    /// the error.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] that names `file` if no part of the scenario can be run.
    pub fn from_scenario_text(
        file: &str,
        text: &str,
    ) -> Result<(Self, Option<FileError>), FileError> {
        let scenario = Scenario::parse(file, text)?;
        let locate = |error: FieldError| error.to_file_error(file, text);
        let (run, error) = run_from_scenario_until_error(&scenario).map_err(locate)?;
        let title = match scenario.title.as_str() {
            "" => DEFAULT_RUN_TITLE,
            title => title,
        };
        let mut session = Self::from_run(title, run, scenario.view_options());
        session.opens_with_plot = !scenario.experiment.is_empty();
        if session.opens_with_plot && scenario.at.is_none() {
            session.seek(session.run.branch_length() as usize);
        }
        Ok((session, error.map(locate)))
    }

    /// Opens `lesson` at its start. The session knows nothing of the user's progress, and is
    /// therefore never saved.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn lesson(lesson: &Arc<Lesson>) -> Result<Self, FileError> {
        Ok(Self::guided(Guide::new(
            lesson_frames(lesson)?,
            Ending::Stop,
        )))
    }

    /// Resumes `lesson` where the user left off, or at its start if they are done with it.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn resume_lesson(
        lesson: &Arc<Lesson>,
        library: &ContentLibrary,
    ) -> Result<Self, FileError> {
        let mut session =
            Self::lesson_with_progress(lesson, library, library.lesson_progress(lesson))?;
        if library.resume_page_number(lesson).is_none() {
            session.seek(0);
        }
        Ok(session)
    }

    pub(super) fn lesson_with_progress(
        lesson: &Arc<Lesson>,
        library: &ContentLibrary,
        progress: Option<&LessonProgress>,
    ) -> Result<Self, FileError> {
        let next = library.lesson_after(lesson).cloned();
        let mut frames = lesson_frames(lesson)?;
        if lesson.exercises().next().is_some() {
            frames.extend(frames.last().map(LessonFrame::result_after));
        }
        let mut guide = Guide::new(frames, next.map_or(Ending::Stop, Ending::NextLesson));
        if let Some(progress) = progress {
            guide.restore(progress);
        }
        let mut session = Self::guided(guide);
        session.file = Some(SaveFileKey::LessonProgress(lesson.id.clone()));
        Ok(session)
    }

    /// Opens `page` (from 1) of `lesson` as the answer to a question. It closes at either end.
    pub(super) fn answer(lesson: &Arc<Lesson>, page: usize) -> Result<Self, FileError> {
        Ok(Self::guided(Guide::new(
            frames_for_page(lesson, page)?,
            Ending::Close,
        )))
    }

    fn guided(guide: Guide) -> Self {
        let (run, view) = (guide.run().clone(), guide.frame().view.clone());
        let mut session = Self::new("", run, view, CommandSubmissionMode::Manual);
        session.guide = Some(Box::new(guide));
        session
    }

    /// Creates an experiment that starts at the current step of `run`.
    pub(super) fn experiment(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let mut session = Self::new(title, run, view, CommandSubmissionMode::Manual);
        session.start_experiment_here();
        session.plan_next_step();
        session
    }

    /// Returns an experiment on the lesson's current frame, or `None` in free play.
    ///
    /// It keeps the page's picture, unless that is the sandbox's already. A lone leader gets a
    /// rival, to take over after a crash or preemption.
    pub(super) fn experiment_on_page(&self) -> Option<Self> {
        use HideableConcept::{Chosen, Details, Rules, Status};
        let frame = self.frame()?;
        let run = replay_with_second_leader(&self.run).unwrap_or_else(|| self.run.clone());
        let title = format!("Experiment on {}/{}", frame.lesson.id, frame.page);
        let mut view = self.view.clone();
        // Showing more would give a task away.
        let origin = frame.task().is_none().then(|| Box::new(frame.clone()));
        if origin.is_some() && frame.timed_part.is_none() {
            view.visible
                .extend([Chosen, Rules, Status].map(ViewItem::Concept));
            view.hidden_messages.clear();
        }
        let mut experiment = Self::new(&title, run, view, CommandSubmissionMode::Manual);
        experiment.origin = origin.filter(|frame| !frame.view.shows_concept(Details));
        experiment.autoplay.speed = self.autoplay.speed;
        experiment.start_experiment_here();
        experiment.plan_next_step();
        Some(experiment)
    }

    /// Returns an experiment that has the run's first faulty step ahead, in correct Paxos.
    pub(super) fn replay_without_bug(&self) -> Result<Self, InputError> {
        let mut plan = BugFreeReplayPlan::new(&self.run).ok_or(InputError::NoFaultyStep)?;
        let caption = format!(
            "The rule that prevents this failure: {}.",
            plan.restored_rule
        );
        plan.run.queue_actions(plan.actions, &caption)?;
        let mut view = self.view.clone();
        view.reveal_everything();
        Ok(Self::experiment("Replay without the bug", plan.run, view))
    }

    fn new(title: &str, run: RunTree, view: ViewOptions, workload: CommandSubmissionMode) -> Self {
        let timing = run.clock().map(|clock| clock.settings().clone());
        Self {
            title: title.to_owned(),
            scheduler: Scheduler::new(workload, &run),
            run,
            view,
            guide: None,
            experiment_start: None,
            origin: None,
            selected: None,
            autoplay: Autoplay::default(),
            playback_time: None,
            timing: timing.unwrap_or_default(),
            digit_keys: RefCell::default(),
            opens_with_plot: false,
            file: None,
            last_saved: None,
        }
    }

    pub(super) fn start_experiment_here(&mut self) {
        self.experiment_start = Some(self.run.step_number());
    }
}

/// What a session shows.
impl Session {
    /// Returns the run that is on screen.
    pub const fn run(&self) -> &RunTree {
        &self.run
    }

    /// Returns the guide, or `None` in free play.
    pub fn guide(&self) -> Option<&Guide> {
        self.guide.as_deref()
    }

    /// Returns the lesson's current frame, or `None` in free play.
    pub fn frame(&self) -> Option<&LessonFrame> {
        self.guide().map(Guide::frame)
    }

    /// Returns `true` if the session plays with a copy of the run of the session below it.
    pub const fn is_experiment(&self) -> bool {
        self.experiment_start.is_some()
    }

    /// Returns `true` if the user picks the steps, as in free play and in a task.
    pub fn is_interactive(&self) -> bool {
        self.frame().is_none_or(|frame| frame.task().is_some())
    }

    pub(super) fn is_in_task_without_network_fault(&self) -> bool {
        self.guide.is_some() && self.is_interactive() && !self.run.world().has_network_fault()
    }

    /// Returns `true` if the session changes without input.
    pub(super) fn is_busy(&self) -> bool {
        self.autoplay.is_playing
            || self.playback_time.is_some()
            || self.guide().is_some_and(Guide::is_searching)
    }

    /// Returns the text of the header line.
    pub fn heading(&self) -> Heading {
        if let Some(guide) = self.guide() {
            let (frame, position) = (guide.frame(), guide.position_label());
            let title = if frame.is_result() {
                "Your result"
            } else {
                &frame.page_spec().title
            };
            return Heading {
                title: title.to_owned(),
                lesson: frame.lesson.title.to_string(),
                position,
            };
        }
        let mode = if self.is_timed() { " (timed mode)" } else { "" };
        Heading {
            title: self
                .autoplay
                .title_with_speed(&format!("{}{mode}", self.title)),
            ..Heading::default()
        }
    }

    /// Returns the run with all its branches and captions as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        let title = self
            .frame()
            .map_or(self.title.as_str(), |frame| &frame.page_spec().title);
        scenario_from_run(&self.run, title, &self.view.command_labels)
    }

    /// Returns the contents of the session's file, or `None` if it has no file.
    pub(super) fn save_data(&self) -> Option<SaveData> {
        Some(match self.file.as_ref()? {
            SaveFileKey::Run(stem) => SaveData::Run(stem.clone(), self.to_scenario()),
            SaveFileKey::LessonProgress(_) => SaveData::LessonProgress(self.guide()?.progress()),
        })
    }

    /// Returns the view model, without any open prompt or animation.
    pub fn view_model(&self) -> RunViewModel<'_> {
        let presentation = match self.guide() {
            Some(guide) => guide.presentation(),
            None => PresentationMode::Interactive {
                is_playing: self.autoplay.is_playing,
                spoiler_level: SpoilerLevel::All,
                now: self.virtual_time(),
            },
        };
        let mut model = RunViewModel::new(&self.run, &self.view, presentation);
        model.frame = model.frame.or(self.origin.as_deref());
        model.next_action = self.next_action();
        model.selection = self
            .selected
            .as_ref()
            .and_then(Action::envelope)
            .map(Selection::Message);
        model.digit_keys = self.is_interactive().then_some(&self.digit_keys);
        model
    }

    /// Returns the view model for printing the lesson's current frame.
    pub fn handout_view_model(&self) -> RunViewModel<'_> {
        match self.frame() {
            Some(frame) => {
                RunViewModel::new(&self.run, &self.view, PresentationMode::Lesson(frame))
            }
            None => self.view_model(),
        }
    }

    /// Returns the action that Space applies.
    fn next_action(&self) -> Option<&Action> {
        self.selected.as_ref().or_else(|| match self.guide() {
            Some(guide) => guide.action_toward_next_frame(),
            None => self.scheduler.next_action(),
        })
    }
}

/// Input. What only free play understands is in `free_play.rs` and `settings.rs`.
impl Session {
    /// Returns `true` if `movement` leads out of the session, to the one below it.
    pub(super) fn is_left_by(&self, movement: Move) -> bool {
        if let Some(guide) = self.guide() {
            return guide.is_left_by(movement);
        }
        let is_backward = matches!(movement, Move::Back | Move::Retreat);
        is_backward
            && self
                .experiment_start
                .is_some_and(|start| self.run.step_number() <= start)
    }

    pub(super) fn handle_move(&mut self, movement: Move) -> Result<(), InputError> {
        self.autoplay.is_playing = false;
        let selected = self.selected.clone();
        match (movement, selected) {
            (Move::Digit(digit), _) if self.is_interactive() => {
                self.deliver(self.message_with_digit(digit)?)
            }
            (Move::Up, _) if self.is_interactive() => self.select_message(CycleDirection::Previous),
            (Move::Down, _) if self.is_interactive() => self.select_message(CycleDirection::Next),
            (Move::Step | Move::Confirm, Some(Action::Deliver(envelope))) => self.deliver(envelope),
            _ if self.guide.is_some() => self.update_guide(|guide| guide.handle_move(movement)),
            _ => self.move_in_free_play(movement),
        }
    }

    /// Delivers a message in free play or in a task.
    pub(super) fn deliver(&mut self, envelope: Envelope) -> Result<(), InputError> {
        let action = Action::Deliver(envelope);
        if self.guide.is_some() {
            return self.play_in_task(vec![action]);
        }
        self.autoplay.is_playing = false;
        self.take_step(&action)
    }

    /// Applies `actions` as the learner's move in the open task.
    pub(super) fn play_in_task(&mut self, actions: Vec<Action>) -> Result<(), InputError> {
        self.update_guide(|guide| guide.play_in_task(actions))
    }

    /// Moves to `page` (from 1) of the lesson. Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        let index = self
            .guide()
            .and_then(|guide| guide.first_frame_of_page(page));
        if let Some(index) = index {
            self.seek(index);
        }
        index.is_some()
    }

    /// Moves to this frame of the lesson, or this step of the run, or else to the last one.
    pub fn seek(&mut self, position: usize) {
        match &mut self.guide {
            Some(guide) => guide.go_to_frame(position),
            None => self.run.jump_to_step(position as u32),
        }
        self.refresh();
    }

    /// Replaces the learner's work with that in `saved`, and stays on the same frame.
    pub(super) fn adopt_work(&mut self, saved: &LessonProgress) {
        let Some(guide) = &mut self.guide else {
            return;
        };
        let own = guide.progress();
        let adopted = LessonProgress {
            page: own.page.clone(),
            page_number: own.page_number,
            frame: own.frame,
            ..saved.clone()
        };
        if adopted != own {
            guide.restore(&adopted);
            self.refresh();
        }
    }

    /// Lets a task's search for dead ends run for one time slice.
    pub(super) fn advance_task_search(&mut self) {
        if let Some(guide) = &mut self.guide {
            guide.advance_search();
        }
    }

    fn update_guide(
        &mut self,
        update: impl FnOnce(&mut Guide) -> Result<(), InputError>,
    ) -> Result<(), InputError> {
        let result = self.guide.as_deref_mut().map_or(Ok(()), update);
        self.refresh();
        result
    }

    /// Brings everything that depends on the current state up to date.
    fn refresh(&mut self) {
        self.selected = None;
        self.playback_time = None;
        let Some(guide) = &self.guide else {
            return self.plan_next_step();
        };
        self.run = guide.run().clone();
        self.view = guide.frame().view.clone();
        // Only the learner's steps in a task continue the tree that was numbered before.
        if !guide.has_steps_in_task() && !matches!(guide.frame().kind, FrameKind::TaskSolved) {
            self.digit_keys = RefCell::default();
        }
    }

    fn message_with_digit(&self, digit: u8) -> Result<Envelope, InputError> {
        let model = self.view_model();
        let mut messages = model.messages().iter();
        match messages.find(|message| model.digit_of(message) == Some(digit)) {
            Some(message) => Ok(message.envelope.clone()),
            None => Err(InputError::NoSuchDigit((b'0' + digit).into())),
        }
    }

    /// Selects the message before or after the one that Space would deliver.
    fn select_message(&mut self, direction: CycleDirection) -> Result<(), InputError> {
        let model = self.view_model();
        let mut messages: Vec<_> = model.messages_in_flight().collect();
        messages.sort_by_key(|message| message.ends_by_nearness()[0]);
        let selected = messages
            .iter()
            .position(|message| model.is_selected(message));
        let index = direction
            .next_selection(selected, messages.len())
            .ok_or(InputError::NoMessageInFlight)?;
        self.selected = Some(Action::Deliver(messages[index].envelope.clone()));
        Ok(())
    }
}

/// Replays `run` with a passive second leader. Returns `None` if it already has one, or if adding
/// one would change the scenario.
fn replay_with_second_leader(run: &RunTree) -> Option<RunTree> {
    let setup = run.setup();
    let has_lone_leader = setup.cluster.leaders == 1 && !setup.cluster.is_colocated;
    let would_be_passive = setup.options.start == LeaderStart::Idle;
    // The new leader would be in no group of a partition, and so could reach both sides.
    if !has_lone_leader || !would_be_passive || run.world().partition().is_some() {
        return None;
    }
    let mut scenario = scenario_from_run(run, "", &[]);
    scenario.setup.cluster.leaders += 1;
    let replayed = run_from_scenario(&scenario).ok()?;
    (replayed.step_number() == run.step_number()).then_some(replayed)
}
