//! A learner's attempt at a task of a lesson, with hints and a way out of dead ends.

use crate::app::direction::CycleDirection;
use crate::app::injection::{Injection, InjectionPlan, MessageOperation, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::STEPS_PER_SLICE;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::checker::BreadthFirstSearch;
use crate::lesson::{LessonFrame, Task};
use crate::narration::SpoilerLevel;
use crate::sim::{Action, Envelope};
use crate::syntax::Scenario;
use crate::timeline::RunTree;

use super::interactive_run::{InteractiveRun, JumpDestination};
use super::scratch::ScratchScreen;
use super::{ScreenHeading, TextPanel};

/// Bounds the search after each undone step to a fraction of a second.
const MAX_SLICES_PER_UNDO: usize = 50;

/// An attempt at a task. The learner picks every step, and the screen closes once it is solved.
pub struct TaskScreen {
    pub(super) run: InteractiveRun,
    /// The message that Space delivers.
    selected: Option<Envelope>,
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
    fn start_search(task: &Task, run: &RunTree) -> Self {
        Self::Searching(Box::new(task.new_solution_search(run)))
    }
}

impl TaskScreen {
    /// Opens the task of `frame`, and continues `run`, which may include the learner's steps.
    pub(super) fn new(task: Task, frame: &LessonFrame, run: RunTree) -> Self {
        let title = &frame.page_spec().title;
        let mut run = InteractiveRun::new(title, run, frame.view.clone());
        run.first_step = frame.run.step_number();
        Self {
            solvability: Solvability::start_search(&task, &run.tree),
            run,
            selected: None,
            task,
            instructions: frame.text.clone(),
            hints_given: 0,
        }
    }

    /// Returns the run.
    pub const fn run_tree(&self) -> &RunTree {
        &self.run.tree
    }

    /// Returns the attempt as a scenario file, or `None` if it has no steps yet.
    pub fn attempt_as_scenario(&self) -> Option<Scenario> {
        self.run
            .is_past_starting_step()
            .then(|| self.run.to_scenario())
    }

    pub(super) fn heading(&self) -> ScreenHeading {
        let allowance = self.task.deliveries_left_and_limit(self.run_tree());
        let position = allowance.map(|(left, total)| format!("deliveries left: {left} of {total}"));
        ScreenHeading {
            title: self.run.title.clone(),
            position: position.unwrap_or_default(),
            ..ScreenHeading::default()
        }
    }

    /// Returns the latest hint, followed by the instructions or the reason for the dead end.
    pub(super) fn text_panel(&self) -> TextPanel {
        let text = match &self.solvability {
            Solvability::DeadEnd { reason } => reason,
            _ => &self.instructions,
        };
        match self.task.hints[..self.hints_given].last() {
            Some(hint) => TextPanel::from_markdown(format!("**Hint:** {hint}\n\n{text}")),
            None => TextPanel::from_markdown(text),
        }
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let spoiler_level = if self.hints_given > 0 || self.is_at_dead_end() {
            SpoilerLevel::All
        } else {
            SpoilerLevel::Nothing
        };
        let next_action = self.selected.clone().map(Action::Deliver);
        self.run.run_scene(
            next_action,
            PresentationMode::Interactive {
                shows_digits: true,
                spoiler_level,
                now: None,
            },
        )
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let step = match self.selected {
            _ if self.is_at_dead_end() => KeyHint::labeled(Intent::Step, "undo the mistake"),
            Some(_) => KeyHint::labeled(Intent::Step, "deliver"),
            None => KeyHint::new(Intent::Digit(1)),
        };
        let mut hints = vec![step];
        hints.extend(
            self.allowed_non_delivery_intents()
                .into_iter()
                .map(KeyHint::new),
        );
        hints.extend([Intent::Hint, Intent::Back, Intent::Reset].map(KeyHint::new));
        hints.push(KeyHint::labeled(Intent::Advance, "show next step"));
        hints.push(KeyHint::new(Intent::Up));
        hints
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Step | Intent::Confirm => self.step_or_undo_dead_end(),
            Intent::Forward if self.run_tree().steps_ahead() == 0 => self.step_or_undo_dead_end(),
            Intent::Hint if self.hints_given < self.task.hints.len() => {
                self.hints_given += 1;
                Ok(None)
            }
            Intent::Hint | Intent::Advance => self.take_solution_step(),
            Intent::Up => self.select_adjacent_message(CycleDirection::Previous),
            Intent::Down => self.select_adjacent_message(CycleDirection::Next),
            _ => self.run.event_for_intent(intent),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        match event {
            ScreenEvent::GoTo(destination) => self.jump_in_run(destination),
            ScreenEvent::Inject(injection) => self.inject_or_open_scratch(injection),
            ScreenEvent::Deliver(envelope) => self.take_step(&Action::Deliver(envelope)),
            ScreenEvent::RenameRun(title) => {
                self.run.title = title;
                Ok(None)
            }
            ScreenEvent::GoToFrame(_) => Err(InputError::UnsupportedEvent),
        }
    }

    pub(super) const fn is_checking_solvability(&self) -> bool {
        matches!(self.solvability, Solvability::Searching(_))
    }

    /// Runs the search for a solution for one time slice.
    pub(super) fn advance_solvability_search(&mut self) {
        if let Solvability::Searching(search) = &mut self.solvability
            && let Some(outcome) = search.advance(STEPS_PER_SLICE)
        {
            self.solvability = match self.task.dead_end_reason(&self.run.tree, outcome) {
                Some(reason) => Solvability::DeadEnd { reason },
                None => Solvability::NotRuledOut,
            };
        }
    }

    fn select_adjacent_message(&mut self, direction: CycleDirection) -> UpdateResult {
        let message = self
            .run
            .adjacent_message(self.selected.as_ref(), direction)?;
        self.selected = Some(message);
        Ok(None)
    }

    fn jump_in_run(&mut self, destination: JumpDestination) -> UpdateResult {
        self.run.go_to(destination)?;
        self.deselect_and_restart_search();
        Ok(self.close_event_if_solved())
    }

    /// Applies `action` as the next step, if the task allows it.
    fn take_step(&mut self, action: &Action) -> UpdateResult {
        self.task.check_allowed(self.run_tree(), [action])?;
        let result = self.run.apply_action(action, None);
        self.deselect_and_restart_search();
        result?;
        Ok(self.close_event_if_solved())
    }

    /// Applies `injection`. If the task doesn't allow it, applies it to a scratch copy instead.
    fn inject_or_open_scratch(&mut self, injection: Injection) -> UpdateResult {
        let Some(actions) = self.actions_if_allowed_move(&injection) else {
            return ScratchScreen::copy_with_rival_leader(self.run_tree(), self.run.view.clone())
                .open_after_event(ScreenEvent::Inject(injection));
        };
        let result = self.run.apply_group(&actions, None);
        self.deselect_and_restart_search();
        result?;
        Ok(self.close_event_if_solved())
    }

    fn step_or_undo_dead_end(&mut self) -> UpdateResult {
        if self.is_at_dead_end() {
            self.undo_to_solvable_state();
            return Ok(None);
        }
        let message = self.selected.clone().ok_or(InputError::NoMessageSelected)?;
        self.take_step(&Action::Deliver(message))
    }

    /// Takes the next step of a solution. If none leads on from here, starts the task over.
    fn take_solution_step(&mut self) -> UpdateResult {
        self.undo_to_solvable_state();
        let mut recorded = self.run_tree().clone();
        recorded.jump_to_end();
        if self.task.is_solved(&recorded) {
            return self.jump_in_run(JumpDestination::Next);
        }
        match self.task.suggest_action(self.run_tree()) {
            Some(action) => self.take_step(&action),
            None => self.jump_in_run(JumpDestination::Start),
        }
    }

    fn undo_to_solvable_state(&mut self) {
        while self.is_at_dead_end() && self.run.tree.back() {
            self.deselect_and_restart_search();
            for _ in 0..MAX_SLICES_PER_UNDO {
                self.advance_solvability_search();
            }
            // Forward must not repeat the mistake.
            self.run.tree.clear_redo();
        }
    }

    /// Resets everything that depends on the current state.
    fn deselect_and_restart_search(&mut self) {
        self.selected = None;
        self.solvability = Solvability::start_search(&self.task, self.run_tree());
    }

    fn close_event_if_solved(&self) -> Option<AppEvent> {
        let is_solved = self.task.is_solved(self.run_tree());
        is_solved.then_some(AppEvent::CloseScreen(CloseReason::Solved))
    }

    const fn is_at_dead_end(&self) -> bool {
        matches!(self.solvability, Solvability::DeadEnd { .. })
    }

    /// Returns the actions of `injection` if they are a single move: a group of allowed actions
    /// that involve at most one message.
    fn actions_if_allowed_move(&self, injection: &Injection) -> Option<Vec<Action>> {
        let run = self.run_tree();
        let Ok(InjectionPlan::Group(actions)) = injection.plan_actions(run.world()) else {
            return None;
        };
        let message = actions.first().and_then(Action::envelope);
        let is_one_move = actions.iter().all(|action| action.envelope() == message);
        (is_one_move && self.task.check_allowed(run, &actions).is_ok()).then_some(actions)
    }

    /// Returns the operations other than delivery that the task currently allows.
    fn allowed_non_delivery_intents(&self) -> Vec<Intent> {
        use NodeOperation::{Crash, Elect, Resend, Restart};
        let model = RunViewModel::from(self.run_scene());
        let world = model.world();
        let is_allowed = |injection| self.actions_if_allowed_move(&injection).is_some();
        let mut intents = Vec::new();
        for operation in [Elect, Crash, Restart, Resend] {
            let mut targets = operation.eligible_targets(world).into_iter();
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
