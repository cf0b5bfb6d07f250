//! A lesson as a list of frames, one per key press.

use std::sync::Arc;

use crate::narration::{Concept, SpoilerLevel, ViewOptions};
use crate::sim::Action;
use crate::syntax::{FileError, Lesson, LinkedScreen, Page};
use crate::timeline::{FixedReplay, RunTree};

use super::compile::{CompiledPage, compile_lesson};
use super::quiz::QuizChoice;
use super::task::Task;

/// Everything that a lesson shows between two key presses.
#[derive(Clone, Debug)]
pub struct LessonFrame {
    /// The lesson that this frame belongs to.
    pub lesson: Arc<Lesson>,
    /// The page number, from 1.
    pub page: usize,
    /// The text to show, in Markdown.
    pub text: String,
    /// The run up to the state that is shown.
    pub run: RunTree,
    /// The labels and the visible parts of the cluster.
    pub view: ViewOptions,
    /// Whether to show the acceptors' votes.
    pub shows_vote_table: bool,
    /// Whether to describe the run's last step, because it belongs to this page.
    pub narrates_last_step: bool,
    /// The author's label for the key that advances, such as "deliver the p1a".
    pub next_label: Option<String>,
    /// The extent to which the screen may reveal upcoming outcomes.
    pub spoiler_level: SpoilerLevel,
    /// The interaction that this frame offers.
    pub kind: FrameKind,
}

/// The interaction that a [`LessonFrame`] offers.
#[derive(Clone, Debug)]
pub enum FrameKind {
    /// Text to read.
    Read,
    /// One of the page's alternatives, by index; `None` is the state before they diverge.
    Alternative(Option<usize>),
    /// A multiple-choice question. The next frame is its [`Answer`](Self::Answer).
    Question(Vec<QuizChoice>),
    /// The correct answer, with feedback on each choice.
    Answer(Vec<QuizChoice>),
    /// A task. The next frame is [`TaskSolved`](Self::TaskSolved).
    Task(Task),
    /// The state in which the preceding task was solved.
    TaskSolved,
    /// Another screen of the app, opened on top of the lesson.
    OpenScreen(LinkedScreen),
}

impl LessonFrame {
    /// Returns the page that this frame belongs to.
    pub fn page(&self) -> &Page {
        &self.lesson.pages[self.page - 1]
    }

    /// Returns the page's notes for the lecturer.
    pub fn speaker_notes(&self) -> Option<&str> {
        let notes = self.page().notes.as_ref()?;
        Some(&notes.text)
    }

    /// Returns the step number at which this frame starts. A task's run may have advanced beyond
    /// it.
    pub fn first_step(&self) -> u32 {
        match &self.kind {
            FrameKind::Task(task) => task.first_step(&self.run),
            _ => self.run.step_number(),
        }
    }

    /// Returns `true` if this frame's run is not a continuation of the run in `previous`.
    pub fn starts_new_run(&self, previous: &Self) -> bool {
        let [current, earlier] = [&self.run, &previous.run].map(|run| {
            let steps = run.past_steps();
            steps.map(|(_, step)| &step.action).collect::<Vec<_>>()
        });
        // Both lists are newest first.
        !current.ends_with(&earlier)
    }

    /// Returns the first action on the way from this frame to `next`.
    ///
    /// Returns `None` if `next` doesn't extend this run, or if it is on another page and more than
    /// one step ahead.
    pub fn first_action_toward<'a>(&self, next: &'a Self) -> Option<&'a Action> {
        let count = next.run.step_number().checked_sub(self.run.step_number())? as usize;
        if count == 0 || count > 1 && self.page != next.page {
            return None;
        }
        let actions = next.run.past_steps().map(|(_, step)| &step.action);
        let mut actions = actions.skip(count - 1);
        let first = actions.next()?;
        let own_actions = self.run.past_steps().map(|(_, step)| &step.action);
        actions.eq(own_actions).then_some(first)
    }
}

/// Runs `lesson` and returns its frames in order.
///
/// # Errors
///
/// Returns the first problem that prevents the lesson from running, such as an action that is not
/// enabled or a solution that misses its goal. Assertions are not checked.
pub fn lesson_frames(lesson: &Arc<Lesson>) -> Result<Vec<LessonFrame>, FileError> {
    let mut frames = Vec::new();
    for (index, compiled) in compile_lesson(lesson)?.iter().enumerate() {
        let page = PageFrames {
            lesson,
            index,
            compiled,
        };
        frames.extend(page.frames());
    }
    Ok(frames)
}

/// Builds the frames of one page.
struct PageFrames<'a> {
    lesson: &'a Arc<Lesson>,
    index: usize,
    compiled: &'a CompiledPage,
}

impl PageFrames<'_> {
    fn page(&self) -> &Page {
        &self.lesson.pages[self.index]
    }

    fn frames(&self) -> Vec<LessonFrame> {
        let page = self.page();
        let mut frames = Vec::new();
        if page.is_faq_entry() {
            // Show the title alone first, so that a class can guess.
            let mut question = self.frame(FrameKind::Read, self.run_at_start(), "");
            question.next_label = Some("the answer".to_owned());
            question.spoiler_level = SpoilerLevel::Page;
            frames.push(question);
        }
        let hidden_messages = self
            .lesson
            .view_options_for_page(self.index)
            .hidden_messages;
        if let Some(task) = Task::new(page, self.compiled, hidden_messages) {
            frames.extend(self.task_frames(task));
        } else if let Some(label) = &page.press {
            frames.extend(self.step_frames(&label.text));
        } else if !page.alternatives.is_empty() {
            frames.extend(self.alternative_frames());
        } else if self.compiled.choices.is_empty() {
            frames.push(self.frame(FrameKind::Read, self.run_at_end(0), self.closing_text()));
        } else {
            frames.push(self.frame(FrameKind::Read, self.run_at_start(), self.closing_text()));
        }
        if !self.compiled.choices.is_empty() {
            self.add_question(&mut frames);
        }
        self.add_stages(&mut frames);
        frames.extend(page.opens.map(|screen| self.linked_screen_frame(screen)));
        if page.puts_rule_back
            && let Some(faulty) = frames.last()
        {
            frames.extend(fixed_replay_frames(faulty));
        }
        frames
    }

    fn add_stages(&self, frames: &mut Vec<LessonFrame>) {
        for (stage, run) in self.page().stages.iter().zip(&self.compiled.stages) {
            let mut frame = self.frame(FrameKind::Read, run.clone(), &stage.say.text);
            frame.narrates_last_step &= !stage.actions.is_empty();
            frames.push(frame);
        }
    }

    /// Returns the frame that opens `screen` on the state in which the page ends.
    fn linked_screen_frame(&self, screen: LinkedScreen) -> LessonFrame {
        let (page, kind) = (self.page(), FrameKind::OpenScreen(screen));
        if let Some((stage, run)) = page.stages.last().zip(self.compiled.stages.last()) {
            return self.frame(kind, run.clone(), &stage.say.text);
        }
        let run = self.run_at_end(self.compiled.continue_from);
        self.frame(kind, run, &page.say.text)
    }

    /// Returns the page's `after` text, or its `say` text if it has none.
    fn closing_text(&self) -> &str {
        let page = self.page();
        if page.after.text.is_empty() {
            &page.say.text
        } else {
            &page.after.text
        }
    }

    fn run_at_start(&self) -> RunTree {
        self.run_after_steps(0, 0)
    }

    fn run_at_end(&self, end: usize) -> RunTree {
        self.run_after_steps(end, self.compiled.actions_to_end(end).len())
    }

    /// Returns the run after the first `steps` steps toward the end at index `end`.
    fn run_after_steps(&self, end: usize, steps: usize) -> RunTree {
        let mut run = self.compiled.start.clone();
        let last_step = run.step_number() + steps as u32;
        run.copy_steps_from(&self.compiled.ends[end], last_step);
        run
    }

    fn task_frames(&self, task: Task) -> [LessonFrame; 2] {
        let page = self.page();
        let solved = match page.after.text.as_str() {
            "" => "Solved.",
            after => after,
        };
        [
            self.frame(FrameKind::Task(task), self.run_at_start(), &page.say.text),
            self.frame(FrameKind::TaskSolved, self.run_at_end(0), solved),
        ]
    }

    /// Returns one frame per action, the first with `label` on the key that advances.
    fn step_frames(&self, label: &str) -> Vec<LessonFrame> {
        let page = self.page();
        let steps = self.compiled.actions_to_end(0).len();
        let mut frames = Vec::new();
        for step in 0..steps {
            frames.push(self.frame(
                FrameKind::Read,
                self.run_after_steps(0, step),
                &page.say.text,
            ));
        }
        if steps == 0 && !page.after.text.is_empty() {
            frames.push(self.frame(FrameKind::Read, self.run_at_start(), &page.say.text));
        }
        frames.push(self.frame(FrameKind::Read, self.run_at_end(0), self.closing_text()));
        frames[0].next_label = Some(label.to_owned());
        frames
    }

    /// Returns the state where the alternatives diverge, followed by a frame for each.
    fn alternative_frames(&self) -> Vec<LessonFrame> {
        let page = self.page();
        let mut frames = Vec::new();
        if page.has_intro_before_alternatives() {
            frames.push(self.frame(
                FrameKind::Alternative(None),
                self.run_at_start(),
                &page.say.text,
            ));
        }
        for (index, alternative) in page.alternatives.iter().enumerate() {
            let text = format!("{}\n\n{}", page.say.text, alternative.say.text);
            let kind = FrameKind::Alternative(Some(index));
            frames.push(self.frame(kind, self.run_at_end(index), text.trim()));
        }
        frames
    }

    /// Turns the last of `frames` into the page's question, and appends the answer.
    fn add_question(&self, frames: &mut Vec<LessonFrame>) {
        let choices = &self.compiled.choices;
        if let Some(last) = frames.last_mut() {
            let text = format!("{} {}", last.text, self.page().ask.text);
            text.trim().clone_into(&mut last.text);
            last.kind = FrameKind::Question(choices.clone());
            last.spoiler_level = SpoilerLevel::Nothing;
        }
        frames.push(self.frame(FrameKind::Answer(choices.clone()), self.run_at_end(0), ""));
    }

    fn frame(&self, kind: FrameKind, run: RunTree, text: &str) -> LessonFrame {
        let view = self.view_options(&kind);
        let is_task = self.compiled.task_rules.is_some();
        LessonFrame {
            lesson: Arc::clone(self.lesson),
            page: self.index + 1,
            text: text.to_owned(),
            shows_vote_table: view.has_command_labels() || view.shows(Concept::Chosen) || is_task,
            narrates_last_step: self.narrates_last_step(&run, &view),
            run,
            view,
            next_label: None,
            spoiler_level: match kind {
                FrameKind::Question(_) | FrameKind::Task(_) => SpoilerLevel::Nothing,
                FrameKind::Answer(_) | FrameKind::TaskSolved => SpoilerLevel::All,
                _ if self.page().is_faq_entry() => SpoilerLevel::All,
                _ => SpoilerLevel::Page,
            },
            kind,
        }
    }

    /// Returns the page's view options. If a question is about what is chosen, that is hidden from
    /// the preceding page until the answer.
    fn view_options(&self, kind: &FrameKind) -> ViewOptions {
        let mut view = self.lesson.view_options_for_page(self.index);
        if matches!(kind, FrameKind::TaskSolved) {
            view.reveal(Concept::Chosen);
        }
        let is_answer = matches!(kind, FrameKind::Answer(_));
        let next = self.lesson.pages.get(self.index + 1);
        let is_hidden_on_next_page =
            next.is_some_and(|next| next.hides_chosen && next.start.is_none());
        if self.page().hides_chosen && !is_answer || is_hidden_on_next_page {
            view.hide(Concept::Chosen);
        }
        view
    }

    /// Returns `true` if the run's last step should be described.
    ///
    /// Steps of earlier pages are not. A step of the page's `setup` is described only if it
    /// delivers a visible message, and an option change only if the page shows rules.
    fn narrates_last_step(&self, run: &RunTree, view: &ViewOptions) -> bool {
        if run.step_number() <= self.compiled.inherited_steps {
            return false;
        }
        let is_from_setup = run.step_number() <= self.compiled.start.step_number();
        match run.last_action() {
            Some(Action::Deliver(envelope)) => {
                !is_from_setup || !view.hidden_messages.contains(&envelope.message.kind())
            }
            Some(Action::SetOption(_)) => view.shows(Concept::Rules),
            _ => !is_from_setup,
        }
    }
}

/// Returns two frames that replay the first faulty step of `faulty` without the injected bug:
/// before the step and after it. Returns none if no step was faulty.
pub fn fixed_replay_frames(faulty: &LessonFrame) -> Vec<LessonFrame> {
    let Some(replay) = FixedReplay::new(&faulty.run) else {
        return Vec::new();
    };
    let rule = replay.restored_rule;
    let mut before = faulty.clone();
    before.run = replay.run;
    before.text = format!("What happens if {rule}?");
    before.kind = FrameKind::Read;
    before.spoiler_level = SpoilerLevel::Page;
    before.narrates_last_step = false;

    let mut after = before.clone();
    after.text = format!("The rule that prevents this failure: {rule}.");
    after.narrates_last_step = true;
    for action in replay.actions {
        // These actions were enabled with the bug, and removing it disables none of them.
        let _ = after.run.apply(action);
    }
    vec![before, after]
}
