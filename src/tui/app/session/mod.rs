//! The [`Session`], which is an open run together with whatever decides its next step.
//!
//! The session itself handles what lessons and free play have in common: the selected message, the
//! speed of autoplay and the file that the work is saved to. It delegates the rest to a [`Guide`]
//! or to [`FreePlay`].

pub(super) mod free_play;
pub(super) mod guide;
mod selector;

use std::sync::Arc;
use std::time::Duration;

use super::cycle::CycleDirection;
use super::input::{AppCommand, InputError, Move};
use super::library::{ContentLibrary, starts_over};
use super::save_data::SaveFileKey;
use super::saved_run::DEFAULT_RUN_TITLE;
use crate::engine::protocol::{Cluster, ProtocolOptions};
use crate::engine::sim::{Action, ActionKind, Envelope, Setup, SetupError};
use crate::engine::syntax::{FieldError, FileError, Scenario, has_ron_extension};
use crate::engine::timeline::{RunTree, run_from_scenario_until_error, scenario_from_run};
use crate::lesson::format::Lesson;
use crate::lesson::{
    LessonFrame, LessonProgress, ResultCode, ShownRun, frames_for_page, lesson_frames,
};
use crate::tui::scene::{SceneInput, has_folded_crowd};
use free_play::{AutoplaySpeed, FreePlay, experiment, navigation};
use guide::{AfterLastFrame, Guide, earlier_work_label, position_label};
use selector::{MessageSelector, message_with_digit, neighbor_of_next_message};

/// An open run, together with whatever decides its next step.
///
/// Every screen that shows a run is a *session*, in one of two modes:
///
/// - In a lesson, the slides or an FAQ entry, a *guide* supplies the text and the next step. See
///   [`Guide`].
/// - In *free play*, the user picks the steps and may change the run, for example by crashing a
///   node. The sandbox is free play.
///
/// The open sessions form a stack, and the top one is on screen. An *experiment* is free play that
/// opens on top of another session, so that the session below stays unchanged. There are two kinds:
///
/// - When the user changes the run on a lesson's page, the app *forks* the session: it opens an
///   experiment on a copy of the page's run, and applies the change to that copy.
/// - A *prepared run* is an experiment whose steps the program has worked out, such as a bug's
///   counterexample or a run that the model checker found.
///
/// A *what-if* is a run that has been replayed from its start with a different cluster or different
/// quorum sizes, because those settings can't change in the middle of a run. The what-if replaces
/// the free play that it was made from. A timed run can't be replayed, so its what-if is a new run
/// with the new settings.
pub struct Session {
    mode: Mode,
    selector: MessageSelector,
    /// The speed of autoplay. A lesson doesn't autoplay, but passes the speed on to its
    /// experiments.
    speed: AutoplaySpeed,
    /// The file that the session is saved to, or `None` if it isn't saved.
    file: Option<SaveFileKey>,
    /// Whether the Costs panel opens with the session. This is `true` if the run was loaded from a
    /// scenario with a timetable.
    opens_with_plot: bool,
}

/// What holds a session's run and decides its next step.
pub(super) enum Mode {
    /// A sandbox or an experiment.
    FreePlay(Box<FreePlay>),
    /// A lesson, the slides or an FAQ entry.
    Guided(Box<Guide>),
}

/// The left and right parts of the header line.
#[derive(Default)]
pub struct Heading {
    /// The title, at the left.
    pub title: String,
    /// The title of the lesson that the page belongs to, if any.
    pub lesson: String,
    /// A label such as `already solved` if the student has done this question or task before.
    /// Otherwise it is empty.
    pub earlier_work: &'static str,
    /// The position within the lesson, at the right.
    pub position: String,
}

/// The error for a page number that a lesson doesn't have.
#[derive(Debug, thiserror::Error)]
#[error("`{id}` has no page {page}: expected 1 to {page_count}")]
pub struct NoSuchPage {
    id: String,
    page: usize,
    page_count: usize,
}

/// Identifies a version of the data that a session saves. Comparing two revisions is cheaper than
/// serializing a run to find out whether it has changed.
#[derive(PartialEq, Eq)]
pub(super) enum Revision {
    /// The [revision](RunTree::revision) of a run, and its title. Everything else that free play
    /// saves changes only together with the run.
    Run(u64, String),
    /// The run was opened from the user's file, and they have only stepped through it. It doesn't
    /// need to be saved.
    SameAsFile,
    /// The progress in a lesson, which is small enough to be compared as a whole.
    Lesson(Box<LessonProgress>),
}

/// Creating a session.
impl Session {
    /// Creates a sandbox in its initial state.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `cluster` lacks a role or is too large.
    pub fn sandbox(cluster: Cluster) -> Result<Self, SetupError> {
        let run = RunTree::new(Setup::new(cluster, ProtocolOptions::for_lossy_network()))?;
        Ok(Self::from_run(DEFAULT_RUN_TITLE, run))
    }

    /// Creates the sandbox that the home screen opens.
    pub fn default_sandbox() -> Self {
        let cluster = Cluster { clients: 2, ..Cluster::default() };
        Self::sandbox(cluster).expect("the default cluster is valid")
    }

    /// Creates a sandbox that continues `run` from its current step.
    pub fn from_run(title: &str, run: RunTree) -> Self {
        Self::from(FreePlay::sandbox(title, run))
    }

    /// Loads the scenario `text` into a sandbox, which opens at the scenario's saved step. A
    /// scenario that has a `timetable` and no saved step opens at its last step.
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
        let (title, run, error) = load_scenario(&scenario, file, text)?;
        let mut play = FreePlay::sandbox(title, run);
        // The save prompt suggests this file only if it is a `.ron` file that is safe to overwrite.
        // If an action failed, saving would lose the actions that weren't loaded. If the file has a
        // timetable, saving would replace those few lines with hundreds of steps.
        let is_writable =
            error.is_none() && scenario.timetable.is_empty() && has_ron_extension(file);
        play.set_opened_from(is_writable.then_some(file));
        Ok((Self::loaded_from(&scenario, play), error))
    }

    /// Creates a session from `play`, whose run was loaded from `scenario`.
    pub(super) fn loaded_from(scenario: &Scenario, mut play: FreePlay) -> Self {
        // Don't announce the end of the recording for an automatically saved run. That run should
        // resume as if it had never been closed.
        if scenario.autosave.is_none() {
            play.mark_end_of_recording();
        }
        Self { opens_with_plot: !scenario.timetable.is_empty(), ..Self::from(play) }
    }

    /// Opens `lesson` at its start, without the user's saved progress. The session is never saved.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn lesson(lesson: &Arc<Lesson>) -> Result<Self, FileError> {
        Ok(Self::from_frames(lesson_frames(lesson)?))
    }

    /// Like [`Self::lesson`], for a lesson whose `frames` have been built already.
    pub fn from_frames(frames: Vec<LessonFrame>) -> Self {
        Guide::new(frames, AfterLastFrame::Stay).into()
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
        if session.guide().is_some_and(|guide| starts_over(lesson, &guide.progress())) {
            session.seek(0);
        }
        Ok(session)
    }

    /// Opens `lesson` exactly where `progress` left off, or at its start if there is none.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn lesson_with_progress(
        lesson: &Arc<Lesson>,
        library: &ContentLibrary,
        progress: Option<&LessonProgress>,
    ) -> Result<Self, FileError> {
        let next = library.lesson_after(lesson).cloned();
        let mut frames = lesson_frames(lesson)?;
        if lesson.exercises().next().is_some() {
            frames.extend(frames.last().map(LessonFrame::new_student_result));
        }
        let mut guide =
            Guide::new(frames, next.map_or(AfterLastFrame::Stay, AfterLastFrame::OpenNextLesson));
        if let Some(progress) = progress {
            guide.restore(progress);
        }
        let mut session = Self::from(guide);
        session.file = Some(SaveFileKey::LessonProgress(lesson.id.clone()));
        Ok(session)
    }

    /// Opens `page` (1-based) of `lesson` as an FAQ entry. Moving past either end closes it.
    pub(super) fn faq_entry(lesson: &Arc<Lesson>, page: usize) -> Result<Self, FileError> {
        Ok(Guide::new(frames_for_page(lesson, page)?, AfterLastFrame::CloseSession).into())
    }

    /// Returns a new experiment on a copy of the current page's run, or `None` in free play.
    pub(super) fn fork(&self) -> Option<Self> {
        let guide = self.guide()?;
        let mut fork =
            Self::from(experiment::from_lesson_frame(guide.frame(), guide.run().get_or_replay()));
        fork.selector.set_choosing_by_hand(self.selector.is_choosing_by_hand());
        Some(fork)
    }

    /// Returns this session with the autoplay speed of `previous`, if there is one.
    pub(super) fn with_speed_of(self, previous: Option<&Self>) -> Self {
        Self { speed: previous.map_or(self.speed, Self::speed), ..self }
    }

    fn new(mode: Mode) -> Self {
        Self {
            mode,
            selector: MessageSelector::default(),
            speed: AutoplaySpeed::default(),
            file: None,
            opens_with_plot: false,
        }
    }
}

/// Reading a session.
impl Session {
    pub(super) const fn mode(&self) -> &Mode {
        &self.mode
    }

    /// Returns the guide, or `None` in free play.
    pub fn guide(&self) -> Option<&Guide> {
        match &self.mode {
            Mode::FreePlay(_) => None,
            Mode::Guided(guide) => Some(guide),
        }
    }

    pub(crate) fn free_play(&self) -> Option<&FreePlay> {
        match &self.mode {
            Mode::FreePlay(play) => Some(play),
            Mode::Guided(_) => None,
        }
    }

    /// Calls `read` with this session's [`FreePlay`]. In a lesson, `read` gets a temporary
    /// experiment, so that a menu can offer what would be possible after a fork.
    pub(super) fn read_as_free_play<T>(&self, read: impl FnOnce(&FreePlay) -> T) -> T {
        match &self.mode {
            Mode::FreePlay(play) => read(play),
            Mode::Guided(guide) => {
                read(&experiment::from_lesson_frame(guide.frame(), guide.run().get_or_replay()))
            }
        }
    }

    pub(super) const fn file(&self) -> Option<&SaveFileKey> {
        self.file.as_ref()
    }

    pub(super) const fn opens_with_plot(&self) -> bool {
        self.opens_with_plot
    }

    pub(super) const fn speed(&self) -> AutoplaySpeed {
        self.speed
    }

    /// Returns the run that is on screen.
    pub fn run(&self) -> ShownRun<'_> {
        match &self.mode {
            Mode::FreePlay(play) => play.run().into(),
            Mode::Guided(guide) => guide.run(),
        }
    }

    /// Returns what the lesson currently shows, or `None` in free play.
    pub fn frame(&self) -> Option<&LessonFrame> {
        self.guide().map(Guide::frame)
    }

    /// Returns `true` for free play on a copy of a lesson's run, a counterexample or the like.
    pub fn is_experiment(&self) -> bool {
        self.free_play().is_some_and(FreePlay::is_experiment)
    }

    /// Returns `true` if a lesson's task is on screen and has yet to be solved.
    pub(crate) fn has_open_task(&self) -> bool {
        self.frame().is_some_and(|frame| frame.task().is_some())
    }

    /// Returns an error if a task is open, because no experiment may start from an open task. The
    /// student could reach the task's goal in the experiment, where it wouldn't count.
    pub(super) fn check_may_experiment(&self) -> Result<(), InputError> {
        match self.frame().and_then(LessonFrame::task) {
            Some(task) => Err(task.refusal_of_other_moves().into()),
            None => Ok(()),
        }
    }

    /// Returns `true` if the user picks the steps, as in free play and in a task.
    pub fn is_interactive(&self) -> bool {
        self.guide().is_none() || self.has_open_task()
    }

    /// Returns `true` during autoplay, a plot's animation or the search for a task's solution.
    pub(super) fn changes_without_input(&self) -> bool {
        match &self.mode {
            Mode::FreePlay(play) => play.is_playing(),
            Mode::Guided(guide) => guide.changes_without_input(),
        }
    }

    /// Returns the text of the header line, such as `▸ 2× Sandbox (timed mode)`.
    pub fn heading(&self) -> Heading {
        match &self.mode {
            Mode::FreePlay(play) => {
                let playing = play.is_playing().then(|| format!("▸ {} ", self.speed));
                let timed = if play.is_timed() { " (timed mode)" } else { "" };
                Heading {
                    title: playing.unwrap_or_default() + play.title() + timed,
                    ..Heading::default()
                }
            }
            Mode::Guided(guide) => {
                let frame = guide.frame();
                let title = if frame.shows_student_result() {
                    "Your result"
                } else {
                    &frame.page_spec().title
                };
                Heading {
                    title: title.to_owned(),
                    lesson: frame.lesson.title.to_string(),
                    earlier_work: earlier_work_label(guide),
                    position: position_label(guide),
                }
            }
        }
    }

    /// Returns the input for the current scene, without any open prompt or animation.
    pub fn scene_input(&self) -> SceneInput<'_> {
        self.selector.applied_to(&match &self.mode {
            Mode::FreePlay(play) => play.scene_input(),
            Mode::Guided(guide) => guide.scene_input(),
        })
    }

    /// Returns the run with all its branches and captions as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        let title = match &self.mode {
            Mode::FreePlay(play) => play.title(),
            Mode::Guided(guide) => &guide.frame().page_spec().title,
        };
        scenario_from_run(self.run().get_or_replay(), title)
    }

    pub(super) fn revision(&self) -> Revision {
        match &self.mode {
            Mode::FreePlay(play) if play.is_same_as_its_file() => Revision::SameAsFile,
            Mode::FreePlay(play) => Revision::Run(play.run().revision(), play.title().to_owned()),
            Mode::Guided(guide) => Revision::Lesson(Box::new(guide.progress())),
        }
    }

    /// Returns the notice to show when this session opens, if any.
    pub(super) fn opening_notice(&self) -> Option<String> {
        let notice = "You have a result in this lesson. Press <kbd>End</kbd> to see it.";
        let way_to_result = self.guide()?.needs_shortcut_to_result().then(|| notice.to_owned());
        self.guide()?.edit_notice().or(way_to_result)
    }

    /// Returns the app command that `movement` translates to in this session, such as delivering
    /// the selected message or leaving an experiment. If the result is `None`, the caller should
    /// pass `movement` to [`Self::handle_move`].
    pub(super) fn command_for_move(
        &self,
        movement: Move,
        has_session_below: bool,
    ) -> Result<Option<AppCommand>, InputError> {
        if let Some(envelope) = self.message_delivered_by(movement)? {
            return Ok(Some(AppCommand::Deliver(envelope)));
        }
        Ok(match &self.mode {
            Mode::FreePlay(play) => navigation::command_for_move(play, movement, has_session_below),
            Mode::Guided(guide) => guide.command_for_move(movement)?,
        })
    }

    /// Returns the app command for a click on the message `envelope`.
    ///
    /// On a page where the lesson picks the steps, only the next message can be clicked. Beginners
    /// click just to see what happens, so unlike a digit key, a click never opens an experiment.
    pub(super) fn command_for_click_on(
        &self,
        envelope: &Envelope,
    ) -> Result<AppCommand, InputError> {
        if self.is_interactive() {
            return Ok(AppCommand::Deliver(envelope.clone()));
        }
        // Refuse the click while a question is open. After a wrong answer, taking a step would
        // reveal the correct answer.
        if self.frame().is_some_and(LessonFrame::is_awaiting_answer) {
            return Err(InputError::QuestionIsOpen);
        }
        if self.scene_input().next_message() != Some(envelope) {
            return Err(InputError::PagePicksMessages);
        }
        Ok(Move::Step.into())
    }

    /// Returns the message that `movement` delivers, if any. A digit key delivers the message with
    /// that digit, and a key that steps forward delivers the selected message.
    fn message_delivered_by(&self, movement: Move) -> Result<Option<Envelope>, InputError> {
        // If a task allows no further delivery, the user can still select a message in order to
        // read it. The keys then keep their usual meaning, such as undoing a mistake.
        let task = self.frame().and_then(LessonFrame::task);
        let may_deliver = task
            .is_none_or(|task| task.allows_kind(self.run().get_or_replay(), ActionKind::Deliver));
        let selected = self.selector.selected().filter(|_| may_deliver);
        Ok(match movement {
            Move::Digit(digit) if self.is_interactive() => {
                Some(message_with_digit(&self.scene_input(), digit)?)
            }
            Move::Step | Move::Confirm | Move::ClickerNext => selected.cloned(),
            Move::Forward => {
                selected.filter(|_| self.run().get_or_replay().steps_ahead() == 0).cloned()
            }
            _ => None,
        })
    }
}

/// Changing a session.
impl Session {
    /// Unfolds or selects messages, or moves through the run or the lesson. Returns the notice to
    /// show, if any.
    pub(super) fn handle_move(
        &mut self,
        movement: Move,
        animates_plots: bool,
    ) -> Result<Option<String>, InputError> {
        if let Some(direction) = movement.vertical_direction()
            && self.is_interactive()
        {
            self.unfold_or_select_neighbor(direction)?;
            return Ok(None);
        }
        self.selector.deselect();
        if movement.is_forward() || movement == Move::NextMilestone {
            self.selector.set_choosing_by_hand(false);
        }
        match &mut self.mode {
            Mode::FreePlay(play) => {
                // Even a move that is refused, such as End at the latest step, pauses autoplay.
                play.pause();
                self.change_free_play(|play| navigation::handle_move(play, movement))
            }
            Mode::Guided(guide) => guide.handle_move(movement, animates_plots),
        }
    }

    /// Unfolds the picture's [crowds](crate::tui::scene::picture) if any are folded, and otherwise
    /// selects the neighboring message in `direction`. Either way, pauses autoplay.
    ///
    /// Unfolding selects nothing, so that the user can read the labels without changing the step
    /// that Space takes.
    fn unfold_or_select_neighbor(&mut self, direction: CycleDirection) -> Result<(), InputError> {
        if has_folded_crowd(&self.scene_input()) {
            self.selector.set_choosing_by_hand(true);
        } else {
            let envelope = neighbor_of_next_message(&self.scene_input(), direction)?;
            self.selector.select(envelope);
        }
        if let Mode::FreePlay(play) = &mut self.mode {
            play.pause();
        }
        Ok(())
    }

    /// Records whether the user is picking messages by hand. If so, more messages get labels.
    pub(super) const fn set_choosing_messages_by_hand(&mut self, is_choosing_by_hand: bool) {
        self.selector.set_choosing_by_hand(is_choosing_by_hand);
    }

    /// Deselects the message, and records that the user is no longer picking messages by hand.
    pub(super) fn reset_message_selector(&mut self) {
        self.selector = MessageSelector::default();
    }

    /// Applies `change` to this session's [`FreePlay`], which is left unchanged if `change` fails.
    /// Panics in a lesson, which has to be [forked](Self::fork) first.
    pub(super) fn change_free_play<T>(
        &mut self,
        change: impl FnOnce(&mut FreePlay) -> Result<T, InputError>,
    ) -> Result<T, InputError> {
        self.selector.deselect();
        let Mode::FreePlay(play) = &mut self.mode else {
            unreachable!("a lesson is forked before its run is changed");
        };
        let mut changed = play.clone();
        let result = change(&mut changed)?;
        *play = changed;
        Ok(result)
    }

    /// Applies `actions` to the lesson's open task, provided that it allows them. One undo reverts
    /// them all.
    pub(super) fn apply_in_task(&mut self, actions: Vec<Action>) -> Result<(), InputError> {
        self.selector.deselect();
        match &mut self.mode {
            Mode::FreePlay(_) => unreachable!("only a lesson has tasks"),
            Mode::Guided(guide) => guide.apply_in_task(actions),
        }
    }

    /// Moves to `page` (1-based) of the lesson. Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        let index = self.guide().and_then(|guide| guide.first_frame_of_page(page));
        if let Some(index) = index {
            self.seek(index);
        }
        index.is_some()
    }

    /// Moves to the `page` of `lesson` that a link or a command-line argument names, if it names
    /// one.
    ///
    /// # Errors
    ///
    /// Fails if the lesson has no such page.
    pub fn go_to_named_page(
        &mut self,
        lesson: &Lesson,
        page: Option<usize>,
    ) -> Result<(), NoSuchPage> {
        match page {
            Some(page) if !self.go_to_page(page) => {
                Err(NoSuchPage { id: lesson.id.clone(), page, page_count: lesson.pages.len() })
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Moves to a frame of the lesson or a step of the run, stopping at the last one.
    pub fn seek(&mut self, position: usize) {
        self.selector.deselect();
        match &mut self.mode {
            Mode::FreePlay(play) => play.seek(position as u32),
            Mode::Guided(guide) => guide.go_to_frame(position),
        }
    }

    /// Erases the student's work in the lesson, and goes to its start.
    pub(super) fn erase_lesson_work(&mut self) {
        if let Mode::Guided(guide) = &mut self.mode {
            guide.erase_work();
            self.selector.deselect();
        }
    }

    /// If this is a lesson whose work has no code yet, gives that work a `new_code`.
    pub(super) fn give_work_a_code(&mut self, new_code: impl FnOnce() -> ResultCode) {
        if let Mode::Guided(guide) = &mut self.mode {
            guide.give_work_a_code(new_code);
        }
    }

    /// Replaces the work in this lesson with what another Paxoscope window has `saved`.
    pub(super) fn load_progress_of_other_window(&mut self, saved: &LessonProgress) {
        if let Mode::Guided(guide) = &mut self.mode
            && guide.load_progress_of_other_window(saved)
        {
            self.selector.deselect();
        }
    }

    /// Doubles or halves the speed of autoplay.
    pub(super) fn change_speed(&mut self, direction: CycleDirection) {
        self.speed = self.speed.doubled_or_halved(direction);
    }

    pub(super) fn set_file(&mut self, file: SaveFileKey) {
        self.file = Some(file);
    }

    /// Advances autoplay, a plot's animation or a task's search by `elapsed`. This needn't clear
    /// the selection, because selecting a message pauses autoplay.
    pub(super) fn tick(&mut self, elapsed: Duration) -> Result<(), InputError> {
        match &mut self.mode {
            Mode::FreePlay(play) => play.tick(self.speed.scale(elapsed))?,
            Mode::Guided(guide) => guide.tick(elapsed),
        }
        Ok(())
    }
}

impl From<Guide> for Session {
    fn from(guide: Guide) -> Self {
        Self::new(Mode::Guided(Box::new(guide)))
    }
}

impl From<FreePlay> for Session {
    fn from(play: FreePlay) -> Self {
        Self::new(Mode::FreePlay(Box::new(play)))
    }
}

/// Returns the title and the run of `scenario`, which was parsed from `text`. If an action fails,
/// the run ends before that action, and the action's error is returned as well.
pub(super) fn load_scenario<'a>(
    scenario: &'a Scenario,
    file: &str,
    text: &str,
) -> Result<(&'a str, RunTree, Option<FileError>), FileError> {
    let locate = |error: FieldError| error.to_file_error(file, text);
    let (mut run, error) = run_from_scenario_until_error(scenario).map_err(locate)?;
    if !scenario.timetable.is_empty() && scenario.saved_position.is_none() {
        run.jump_to_end();
    }
    let title = match scenario.title.as_str() {
        "" => DEFAULT_RUN_TITLE,
        title => title,
    };
    Ok((title, run, error.map(locate)))
}
