//! A learner's attempt at a task of a lesson, with hints and a way out of dead ends.

use crate::app::direction::Direction;
use crate::app::injection::{Injection, MessageOperation, NodeOperation, Plan};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::{Overlay, STEPS_PER_SLICE};
use crate::app::view_model::{Presentation, RunViewModel, Scene};
use crate::app::{AppEvent, Exit, InputError, UpdateResult};
use crate::checker::BreadthFirstSearch;
use crate::lesson::{LessonFrame, Task};
use crate::narration::SpoilerLevel;
use crate::sim::Action;
use crate::syntax::Scenario;
use crate::timeline::RunTree;

use super::interactive_run::{Destination, InteractiveRun};
use super::run::RunScreen;
use super::{Heading, TextPanel};

/// Bounds the search after each undone step to a fraction of a second.
const MAX_SLICES_PER_UNDO: usize = 50;

/// An attempt at a task. The learner picks every step, and the screen closes once it is solved.
pub struct TaskScreen {
    pub(super) run: InteractiveRun,
    task: Task,
    instructions: String,
    hints_given: usize,
    solvability: Solvability,
}

/// Whether the goal can be reached from the current state.
enum Solvability {
    Searching(Box<BreadthFirstSearch>),
    /// The search found a solution, or gave up.
    NotRuledOut,
    DeadEnd {
        reason: String,
    },
}

impl Solvability {
    fn search(task: &Task, run: &RunTree) -> Self {
        Self::Searching(Box::new(task.search_for_solution(run)))
    }
}

impl TaskScreen {
    /// Opens the task of `frame`, and replays the action lines of an earlier `attempt`.
    pub(super) fn new(task: Task, frame: &LessonFrame, attempt: &[String]) -> Self {
        let title = &frame.page().title;
        let mut run = InteractiveRun::new(title, frame.run.clone(), frame.view.clone());
        run.first_step = task.first_step(&frame.run);
        run.replay(attempt);
        Self {
            solvability: Solvability::search(&task, &run.tree),
            run,
            task,
            instructions: frame.text.clone(),
            hints_given: 0,
        }
    }

    /// Returns the run.
    pub const fn run(&self) -> &RunTree {
        &self.run.tree
    }

    /// Returns the attempt as a scenario file, or `None` if it has no steps yet.
    pub fn attempt_as_scenario(&self) -> Option<Scenario> {
        self.run.has_progressed().then(|| self.run.to_scenario())
    }

    pub(super) fn heading(&self) -> Heading {
        let allowance = self.task.delivery_allowance(self.run());
        let position = allowance.map(|(left, total)| format!("deliveries left: {left} of {total}"));
        Heading {
            title: self.run.title.clone(),
            position: position.unwrap_or_default(),
            ..Heading::default()
        }
    }

    /// Returns the latest hint, followed by the instructions or the reason for the dead end.
    pub(super) fn text_panel(&self) -> TextPanel {
        let text = match &self.solvability {
            Solvability::DeadEnd { reason } => reason,
            _ => &self.instructions,
        };
        match self.task.hints[..self.hints_given].last() {
            Some(hint) => TextPanel::of(format!("**Hint:** {hint}\n\n{text}")),
            None => TextPanel::of(text),
        }
    }

    pub(super) fn scene(&self) -> Scene<'_> {
        let spoiler_level = if self.hints_given > 0 || self.is_at_dead_end() {
            SpoilerLevel::All
        } else {
            SpoilerLevel::Nothing
        };
        self.run.scene(Presentation::Interactive {
            shows_digits: true,
            spoiler_level,
            now: None,
        })
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let step = match self.run.next_action {
            _ if self.is_at_dead_end() => KeyHint::labeled(Intent::Step, "undo the mistake"),
            Some(_) => KeyHint::labeled(Intent::Step, "deliver"),
            None => KeyHint::new(Intent::Digit(1)),
        };
        let mut hints = vec![step];
        hints.extend(self.allowed_operations().into_iter().map(KeyHint::new));
        hints.extend([Intent::Hint, Intent::Back, Intent::Reset].map(KeyHint::new));
        hints.push(KeyHint::labeled(Intent::Advance, "show a step"));
        hints.push(KeyHint::new(Intent::Up));
        hints
    }

    pub(super) fn handle(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Step | Intent::Confirm => self.step(),
            Intent::Digit(digit) => self.take(&self.run.delivery_of_digit(digit)?),
            Intent::Up => self.run.select_message(Direction::Previous),
            Intent::Down => self.run.select_message(Direction::Next),
            Intent::Back | Intent::Retreat if self.run.has_progressed() => {
                self.go_to(Destination::Previous)
            }
            Intent::Back | Intent::Retreat => Ok(Some(AppEvent::CloseScreen(Exit::WentBack))),
            Intent::Forward if self.run().steps_ahead() == 0 => self.step(),
            Intent::Forward => self.go_to(Destination::Next),
            Intent::First | Intent::Reset => self.go_to(Destination::Start),
            Intent::Last => self.go_to(Destination::End),
            Intent::Jump => {
                let list = Overlay::Picker(self.run.jump_list(&[]));
                Ok(Some(AppEvent::OpenOverlay(list)))
            }
            Intent::Hint if self.hints_given < self.task.hints.len() => {
                self.hints_given += 1;
                Ok(None)
            }
            Intent::Hint | Intent::Advance => self.show_solution_step(),
            Intent::ReplayWithoutBug => {
                let replay = RunScreen::fixed_replay(&self.run)?;
                Ok(Some(AppEvent::OpenScreen(replay.into())))
            }
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(Exit::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    pub(in crate::app) const fn is_searching(&self) -> bool {
        matches!(self.solvability, Solvability::Searching(_))
    }

    /// Runs the search for a solution for one time slice.
    pub(in crate::app) fn advance_search(&mut self) {
        if let Solvability::Searching(search) = &mut self.solvability
            && let Some(outcome) = search.advance(STEPS_PER_SLICE)
        {
            self.solvability = match self.task.dead_end_reason(&self.run.tree, outcome) {
                Some(reason) => Solvability::DeadEnd { reason },
                None => Solvability::NotRuledOut,
            };
        }
    }

    pub(super) fn go_to(&mut self, destination: Destination) -> UpdateResult {
        self.run.go_to(destination)?;
        self.refresh();
        Ok(self.close_if_solved())
    }

    /// Applies `action` as the next step, if the task allows it.
    pub(super) fn take(&mut self, action: &Action) -> UpdateResult {
        self.task.check_allowed(self.run(), action)?;
        let result = self.run.apply(action, None);
        self.refresh();
        result?;
        Ok(self.close_if_solved())
    }

    /// Applies `injection`. If the task doesn't allow it, applies it to a scratch copy instead.
    pub(super) fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let Some(plan) = self.run.plan(injection)? else {
            return Ok(None);
        };
        if !self.allows(&plan) {
            return RunScreen::scratch(self.run(), self.run.view.clone()).open_with(injection);
        }
        let before = self.run().step_number();
        let mut actions = plan.immediate.iter();
        let result = actions.try_for_each(|action| self.run.apply(action, None));
        self.run.tree.group_steps_since(before);
        self.refresh();
        result?;
        Ok(self.close_if_solved())
    }

    fn step(&mut self) -> UpdateResult {
        if self.is_at_dead_end() {
            self.undo_to_solvable_state();
            return Ok(None);
        }
        let action = self.run.next_action.clone();
        self.take(&action.ok_or(InputError::NoMessageSelected)?)
    }

    /// Takes the next step of a solution. If none leads on from here, starts the task over.
    fn show_solution_step(&mut self) -> UpdateResult {
        self.undo_to_solvable_state();
        let mut recorded = self.run().clone();
        recorded.jump_to_end();
        if self.task.is_solved(&recorded) {
            return self.go_to(Destination::Next);
        }
        match self.task.suggest_action(self.run()) {
            Some(action) => self.take(&action),
            None => self.go_to(Destination::Start),
        }
    }

    fn undo_to_solvable_state(&mut self) {
        while self.is_at_dead_end() && self.run.tree.back() {
            self.refresh();
            for _ in 0..MAX_SLICES_PER_UNDO {
                self.advance_search();
            }
            // Forward must not repeat the mistake.
            self.run.tree.clear_redo();
        }
    }

    /// Resets everything that depends on the current state.
    fn refresh(&mut self) {
        self.run.next_action = None;
        self.solvability = Solvability::search(&self.task, self.run());
    }

    fn close_if_solved(&self) -> Option<AppEvent> {
        let is_solved = self.task.is_solved(self.run());
        is_solved.then_some(AppEvent::CloseScreen(Exit::Solved))
    }

    const fn is_at_dead_end(&self) -> bool {
        matches!(self.solvability, Solvability::DeadEnd { .. })
    }

    /// Returns `true` if `plan` is a single move: allowed actions that involve at most one message.
    fn allows(&self, plan: &Plan) -> bool {
        let message = plan.immediate.first().and_then(Action::message);
        let is_allowed = |action: &Action| {
            action.message() == message && self.task.check_allowed(self.run(), action).is_ok()
        };
        plan.queued.is_empty() && plan.immediate.iter().all(is_allowed)
    }

    /// Returns the operations other than delivery that the task currently allows.
    fn allowed_operations(&self) -> Vec<Intent> {
        use NodeOperation::{Crash, Elect, Resend, Restart};
        let model = RunViewModel::from(self.scene());
        let world = model.world();
        let is_allowed =
            |injection: Injection| injection.plan(world).is_ok_and(|plan| self.allows(&plan));
        let mut intents = Vec::new();
        for operation in [Elect, Crash, Restart, Resend] {
            let mut targets = operation.targets(world).into_iter();
            if targets.any(|target| is_allowed(Injection::OnNode(operation, target))) {
                intents.push(Intent::OnNode(operation));
            }
        }
        for operation in [MessageOperation::Drop, MessageOperation::Duplicate] {
            let mut targets = model
                .messages_in_flight()
                .map(|message| message.envelope.clone());
            if targets.any(|target| is_allowed(Injection::OnMessage(operation, target))) {
                intents.push(Intent::OnMessage(operation));
            }
        }
        intents
    }
}
