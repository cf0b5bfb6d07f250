//! A lesson as the list of its moments: each is what one press shows. To read is to go through
//! this list; no run changes by it.

use std::sync::Arc;

use crate::narration::{Concept, SpoilerLevel, ViewOptions};
use crate::sim::Action;
use crate::syntax::{FileError, Lesson, LinkedScreen, Page};
use crate::timeline::{FixedReplay, RunTree};

use super::compile::{CompiledPage, compile_lesson};
use super::quiz::QuizChoice;
use super::task::Task;

/// What one press shows.
#[derive(Clone, Debug)]
pub struct LessonFrame {
    /// The lesson that it belongs to.
    pub lesson: Arc<Lesson>,
    /// The number of its page, from 1.
    pub page: usize,
    /// What is said here.
    pub text: String,
    /// The run up to here.
    pub run: RunTree,
    /// What may be seen of it.
    pub view: ViewOptions,
    /// Whether the table shows who accepted what.
    pub shows_vote_table: bool,
    /// Whether the last step belongs to this page, so that it's worth telling.
    pub narrates_last_step: bool,
    /// What going on is called, if the author says so: "let Ann's message arrive".
    pub next_label: Option<String>,
    /// How much is said of what is coming.
    pub spoiler_level: SpoilerLevel,
    /// What there is to do.
    pub kind: FrameKind,
}

/// What there is to do in a moment.
#[derive(Clone, Debug)]
pub enum FrameKind {
    /// To read.
    Read,
    /// To compare: one of the page's futures. First none of them, so that a class can guess.
    Alternative(Option<usize>),
    /// To answer. The next moment has the right answer.
    Question(Vec<QuizChoice>),
    /// To read what is said of each answer.
    Answer(Vec<QuizChoice>),
    /// To solve. The next moment shows what came of it.
    Task(Task),
    /// To see what came of a task.
    TaskSolved,
    /// To look at this page of the program.
    OpenScreen(LinkedScreen),
}

impl LessonFrame {
    /// Its page, as the author wrote it.
    pub fn page(&self) -> &Page {
        &self.lesson.pages[self.page - 1]
    }

    /// For the lecturer only.
    pub fn speaker_notes(&self) -> Option<&str> {
        let notes = self.page().notes.as_ref()?;
        Some(&notes.text)
    }

    /// After how many steps it begins. In a task more may have been taken.
    pub fn first_step(&self) -> u32 {
        match &self.kind {
            FrameKind::Task(task) => task.first_step(&self.run),
            _ => self.run.step_number(),
        }
    }

    /// Whether its run isn't that of the moment before it.
    pub fn starts_new_run(&self, before: &Self) -> bool {
        let [now, before] = [&self.run, &before.run].map(|run| {
            let steps = run.past_steps();
            steps.map(|(_, step)| &step.action).collect::<Vec<_>>()
        });
        // The last step comes first.
        !now.ends_with(&before)
    }

    /// The step that leads from here to the next moment. Where another page begins further on,
    /// none of its steps counts.
    pub fn first_action_toward<'a>(&self, next: &'a Self) -> Option<&'a Action> {
        let count = next.run.step_number().checked_sub(self.run.step_number())? as usize;
        if count == 0 || count > 1 && self.page != next.page {
            return None;
        }
        let steps_back = next.run.past_steps().map(|(_, step)| &step.action);
        let mut steps_back = steps_back.skip(count - 1);
        let first = steps_back.next()?;
        let own_steps_back = self.run.past_steps().map(|(_, step)| &step.action);
        steps_back.eq(own_steps_back).then_some(first)
    }
}

/// All moments of a lesson. Refused if anything in it can't be done.
pub fn lesson_frames(lesson: &Arc<Lesson>) -> Result<Vec<LessonFrame>, FileError> {
    let mut all = Vec::new();
    for (index, planned) in compile_lesson(lesson)?.iter().enumerate() {
        let page = PageFrames {
            lesson,
            index,
            compiled: planned,
        };
        all.extend(page.frames());
    }
    Ok(all)
}

/// A page that was played.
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
        let mut all = Vec::new();
        if page.is_faq_entry() {
            // First the question alone, so that a class can guess.
            let mut question = self.frame(FrameKind::Read, self.run_at_start(), "");
            question.next_label = Some("the answer".to_owned());
            question.spoiler_level = SpoilerLevel::Page;
            all.push(question);
        }
        if let Some(task) = Task::new(
            page,
            self.compiled,
            self.lesson.view_options(self.index).hidden_messages,
        ) {
            all.extend(self.task_frames(task));
        } else if let Some(press) = &page.press {
            all.extend(self.step_frames(&press.text));
        } else if !page.alternatives.is_empty() {
            all.extend(self.alternative_frames());
        } else if self.compiled.choices.is_empty() {
            all.push(self.frame(FrameKind::Read, self.run_at_end(0), self.closing_text()));
        } else {
            all.push(self.frame(FrameKind::Read, self.run_at_start(), self.closing_text()));
        }
        if !self.compiled.choices.is_empty() {
            self.add_question(&mut all);
        }
        if let Some(opens) = page.opens {
            let kind = FrameKind::OpenScreen(opens);
            all.push(self.frame(
                kind,
                self.run_at_end(self.compiled.continue_from),
                &page.say.text,
            ));
        }
        if page.puts_rule_back
            && let Some(harm) = all.last()
        {
            all.extend(fixed_replay_frames(harm));
        }
        all
    }

    /// What is said at the page's end: `after`, or else what is said before it.
    fn closing_text(&self) -> &str {
        let page = self.page();
        if page.after.text.is_empty() {
            &page.say.text
        } else {
            &page.after.text
        }
    }

    /// The run before its first step.
    fn run_at_start(&self) -> RunTree {
        self.run_after_steps(0, 0)
    }

    /// The run up to one of its ends.
    fn run_at_end(&self, end: usize) -> RunTree {
        self.run_after_steps(end, self.compiled.actions_to_end(end).len())
    }

    /// The run after so many steps on the path to one of its ends.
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

    /// One moment a step, since the author gives the presses a name.
    fn step_frames(&self, press: &str) -> Vec<LessonFrame> {
        let page = self.page();
        let steps = self.compiled.actions_to_end(0).len();
        let mut all = Vec::new();
        for step in 0..steps {
            all.push(self.frame(
                FrameKind::Read,
                self.run_after_steps(0, step),
                &page.say.text,
            ));
        }
        if steps == 0 && !page.after.text.is_empty() {
            all.push(self.frame(FrameKind::Read, self.run_at_start(), &page.say.text));
        }
        all.push(self.frame(FrameKind::Read, self.run_at_end(0), self.closing_text()));
        all[0].next_label = Some(press.to_owned());
        all
    }

    /// First the place where the run forks, then each future.
    fn alternative_frames(&self) -> Vec<LessonFrame> {
        let page = self.page();
        let mut all = Vec::new();
        if page.has_intro_before_alternatives() {
            all.push(self.frame(
                FrameKind::Alternative(None),
                self.run_at_start(),
                &page.say.text,
            ));
        }
        for (index, future) in page.alternatives.iter().enumerate() {
            let text = format!("{}\n\n{}", page.say.text, future.say.text);
            let kind = FrameKind::Alternative(Some(index));
            all.push(self.frame(kind, self.run_at_end(index), text.trim()));
        }
        all
    }

    /// The page asks its question in its last moment so far, and another one has the answer.
    fn add_question(&self, all: &mut Vec<LessonFrame>) {
        let choices = &self.compiled.choices;
        if let Some(last) = all.last_mut() {
            let text = format!("{} {}", last.text, self.page().ask.text);
            text.trim().clone_into(&mut last.text);
            last.kind = FrameKind::Question(choices.clone());
            last.spoiler_level = SpoilerLevel::Nothing;
        }
        all.push(self.frame(FrameKind::Answer(choices.clone()), self.run_at_end(0), ""));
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

    /// What may be seen. What is asked is hidden, on the page before the question, too.
    fn view_options(&self, kind: &FrameKind) -> ViewOptions {
        let mut view = self.lesson.view_options(self.index);
        if matches!(kind, FrameKind::TaskSolved) {
            view.reveal(Concept::Chosen);
        }
        let is_answer = matches!(kind, FrameKind::Answer(_));
        let next = self.lesson.pages.get(self.index + 1);
        let is_asked_next = next.is_some_and(|next| next.hides_chosen);
        if self.page().hides_chosen && !is_answer || is_asked_next {
            view.hide(Concept::Chosen);
        }
        view
    }

    /// Whether the last step belongs to this page. Of what was prepared only a message that
    /// arrived does, if the page shows such messages, and a rule that changed only where the
    /// lesson speaks of rules.
    fn narrates_last_step(&self, run: &RunTree, view: &ViewOptions) -> bool {
        if run.step_number() <= self.compiled.inherited_steps {
            return false;
        }
        let is_prepared = run.step_number() <= self.compiled.start.step_number();
        match run.last_action() {
            Some(Action::Deliver(envelope)) => {
                !is_prepared || !view.hidden_messages.contains(&envelope.message.kind())
            }
            Some(Action::SetOption(_)) => view.shows(Concept::Rules),
            _ => !is_prepared,
        }
    }
}

/// What a missing rule is for: the first step that broke it, taken again with the rule in.
pub fn fixed_replay_frames(harm: &LessonFrame) -> Vec<LessonFrame> {
    let Some(FixedReplay {
        run,
        actions: steps,
        restored_rule: rule,
    }) = FixedReplay::new(&harm.run)
    else {
        return Vec::new();
    };
    let mut before = harm.clone();
    before.run = run;
    before.text = format!("What happens if {rule}?");
    before.kind = FrameKind::Read;
    before.spoiler_level = SpoilerLevel::Page;
    before.narrates_last_step = false;

    let mut after = before.clone();
    after.text = format!("So there is this rule: {rule}.");
    after.narrates_last_step = true;
    for step in steps {
        // It could be taken without the rule, too.
        let _ = after.run.apply(step);
    }
    vec![before, after]
}
