//! A run that the user steps through: what free play, demos and tasks have in common.

use std::time::Duration;

use crate::app::digit_keys::DigitKeyCache;
use crate::app::direction::CycleDirection;
use crate::app::keymap::Intent;
use crate::app::library::SavedRun;
use crate::app::overlay::{Overlay, Picker, PickerEntry};
use crate::app::view_model::{MessageState, PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::narration::{SpoilerLevel, ViewOptions, summarize_step};
use crate::sim::{Action, Envelope, NotEnabled};
use crate::syntax::Scenario;
use crate::timeline::{MarkKind, NodeId, RunTree, TimelineMark, scenario_from_run};

/// Maximum number of events, and of other runs, in the jump list.
const MAX_JUMP_ENTRIES: usize = 200;

/// A run, and the way it is displayed.
pub(in crate::app) struct InteractiveRun {
    pub(super) title: String,
    pub(super) tree: RunTree,
    pub(super) view: ViewOptions,
    /// The earliest step that the user can rewind to.
    pub(super) first_step: u32,
    digit_keys: DigitKeyCache,
}

/// A recorded state to move to.
#[derive(Clone, Copy)]
pub(in crate::app) enum JumpDestination {
    /// The state before the last step or undo group.
    Previous,
    /// The state after the next step or undo group.
    Next,
    /// The earliest state that the user can rewind to.
    Start,
    /// The end of the current branch.
    End,
    /// A step of the current branch.
    Step(u32),
    /// A state on any branch.
    Node(NodeId),
}

impl InteractiveRun {
    /// Creates a run that can't be rewound past its current step.
    pub(super) fn new(title: &str, tree: RunTree, view: ViewOptions) -> Self {
        Self {
            title: title.to_owned(),
            first_step: tree.step_number(),
            tree,
            view,
            digit_keys: DigitKeyCache::default(),
        }
    }

    /// Continues from `tree`, which must pass through the same first step.
    pub(super) fn replace_tree(&mut self, tree: RunTree) {
        self.tree = tree;
        self.digit_keys = DigitKeyCache::default();
    }

    pub(super) fn is_past_starting_step(&self) -> bool {
        self.tree.step_number() > self.first_step
    }

    pub(super) fn to_scenario(&self) -> Scenario {
        scenario_from_run(&self.tree, &self.title, &self.view.command_labels)
    }

    pub(super) fn run_scene<'a>(
        &'a self,
        next_action: Option<Action>,
        presentation: PresentationMode<'a>,
    ) -> RunScene<'a> {
        RunScene {
            run: &self.tree,
            view: self.view.clone(),
            digit_keys: self.digit_keys.get_or_assign(&self.tree, &self.view),
            next_action,
            presentation,
        }
    }

    /// Handles the keys that deliver a message or move through the run.
    ///
    /// A key that would change the run becomes a [`ScreenEvent`], so that it reaches the screen in
    /// the same way as a click or an entry of the jump list.
    pub(super) fn event_for_intent(&self, intent: Intent) -> UpdateResult {
        let go_to = |destination| ScreenEvent::GoTo(destination).into();
        let event = match intent {
            Intent::Digit(digit) => ScreenEvent::Deliver(self.message_with_digit(digit)?).into(),
            Intent::Back | Intent::Retreat if self.is_past_starting_step() => {
                go_to(JumpDestination::Previous)
            }
            Intent::Back | Intent::Retreat => AppEvent::CloseScreen(CloseReason::WentBack),
            Intent::Forward if self.tree.steps_ahead() == 0 => return Err(InputError::AtLastStep),
            Intent::Forward => go_to(JumpDestination::Next),
            Intent::First | Intent::Reset => go_to(JumpDestination::Start),
            Intent::Last => go_to(JumpDestination::End),
            Intent::Jump => self.jump_picker_event(&[]),
            Intent::Quit => AppEvent::CloseScreen(CloseReason::Closed),
            _ => return Err(InputError::Unsupported(intent)),
        };
        Ok(Some(event))
    }

    pub(super) fn go_to(&mut self, destination: JumpDestination) -> Result<(), InputError> {
        let last = self.tree.branch_length();
        match destination {
            JumpDestination::Previous => _ = self.tree.undo(),
            JumpDestination::Next => _ = self.tree.redo(),
            JumpDestination::Start => self.tree.jump_to_step(self.first_step),
            JumpDestination::End => self.tree.jump_to_end(),
            JumpDestination::Step(step) if step > last => {
                return Err(InputError::NoSuchStep { step, last });
            }
            JumpDestination::Step(step) => self.tree.jump_to_step(step.max(self.first_step)),
            JumpDestination::Node(node) => self.tree.jump(node),
        }
        Ok(())
    }

    /// Applies `action`. In timed mode, it happens at the virtual `time` unless that has passed.
    pub(super) fn apply_action(
        &mut self,
        action: &Action,
        time: Option<Duration>,
    ) -> Result<(), NotEnabled> {
        let starts_branch = self.tree.next_action().is_some_and(|next| next != action);
        self.tree
            .apply_at_time(time.unwrap_or_default(), action.clone())?;
        let step = self.tree.last_step().expect("a step was just taken");
        let branch_name = starts_branch.then(|| summarize_step(&self.view, step));
        if let Some(name) = branch_name {
            self.tree
                .set_branch_name(self.tree.current_node_id(), &name);
        }
        Ok(())
    }

    /// Takes the next step of the current branch. Returns `false` at its end.
    pub(super) fn replay_next_step(&mut self) -> bool {
        self.tree.forward()
    }

    /// Returns `true` if the last step violated an invariant that the view mentions.
    pub(super) fn shows_new_violation(&self) -> bool {
        let violations = self.tree.state().monitor.new_violations();
        !violations.is_empty()
            && self
                .view_model_with_digits()
                .describe_new_violation()
                .is_some()
    }

    /// Applies `actions` as one undo group, stopping at the first one that fails.
    pub(super) fn apply_group(
        &mut self,
        actions: &[Action],
        time: Option<Duration>,
    ) -> Result<(), NotEnabled> {
        let before = self.tree.step_number();
        let result = actions
            .iter()
            .try_for_each(|action| self.apply_action(action, time));
        self.tree.group_steps_since(before);
        result
    }

    fn message_with_digit(&self, digit: u8) -> Result<Envelope, InputError> {
        let model = self.view_model_with_digits();
        let mut messages = model.messages().iter();
        match messages.find(|message| message.digit == Some(digit)) {
            Some(message) => Ok(message.envelope.clone()),
            None => Err(InputError::NoSuchDigit((b'0' + digit).into())),
        }
    }

    /// Returns the message before or after `selected`, in the order of the arrow keys.
    pub(super) fn adjacent_message(
        &self,
        selected: Option<&Envelope>,
        direction: CycleDirection,
    ) -> Result<Envelope, InputError> {
        let model = self.view_model_with_digits();
        let mut messages: Vec<_> = model.messages_in_flight().collect();
        messages.sort_by_key(|message| {
            let is_deliverable = message.state == MessageState::Deliverable;
            (!is_deliverable, message.digit.is_none(), message.digit)
        });
        let selected = messages
            .iter()
            .position(|message| Some(&message.envelope) == selected);
        let index = direction
            .next_selection(selected, messages.len())
            .ok_or(InputError::NoMessageInFlight)?;
        Ok(messages[index].envelope.clone())
    }

    fn view_model_with_digits(&self) -> RunViewModel<'_> {
        let presentation = PresentationMode::Interactive {
            shows_digits: true,
            spoiler_level: SpoilerLevel::All,
            now: None,
        };
        self.run_scene(None, presentation).into()
    }

    /// Returns the user's steps as action lines.
    pub(super) fn user_action_lines(&self) -> Vec<String> {
        self.tree.action_lines_after_step(self.first_step)
    }

    /// Opens a list of this branch's events after the first step, the branches and `other_runs`.
    pub(super) fn jump_picker_event(&self, other_runs: &[&SavedRun]) -> AppEvent {
        AppEvent::OpenOverlay(Overlay::Picker(self.jump_picker(other_runs)))
    }

    fn jump_picker(&self, other_runs: &[&SavedRun]) -> Picker {
        let entry = |group: &str, label: &str, step: u32, event| {
            PickerEntry::new(label, event)
                .with_group(group)
                .with_status(format!("step {step}"))
        };
        let go_to_step = |step| ScreenEvent::GoTo(JumpDestination::Step(step)).into();
        let start = ScreenEvent::GoTo(JumpDestination::Start).into();
        let mut entries = vec![entry("This branch", "Start", self.first_step, start)];
        let mut marks = self.tree.marks();
        marks.retain(|mark| mark.step > self.first_step);
        for mark in marks.iter().rev().take(MAX_JUMP_ENTRIES).rev() {
            let label = self.describe_timeline_mark(mark);
            entries.push(entry(
                "This branch",
                &label,
                mark.step,
                go_to_step(mark.step),
            ));
        }
        for branch in self.tree.branches() {
            let name = self.tree.branch_name(branch.start);
            let mut label = name.unwrap_or("First branch").to_owned();
            if branch.is_current {
                label += " (current)";
            }
            let event = ScreenEvent::GoTo(JumpDestination::Node(branch.end)).into();
            entries.push(entry("Ends of branches", &label, branch.length, event));
        }
        for &run in other_runs.iter().take(MAX_JUMP_ENTRIES) {
            let event = AppEvent::OpenSavedRun(run.clone());
            let entry = PickerEntry::new(&run.title, event).with_group("Other runs");
            entries.push(entry.with_status(run.status()));
        }
        Picker::new("Jump to a step number or event", entries).with_entry_for_typed_number(|step| {
            PickerEntry::new(
                format!("Step {step}"),
                ScreenEvent::GoTo(JumpDestination::Step(step)).into(),
            )
        })
    }

    fn describe_timeline_mark(&self, mark: &TimelineMark) -> String {
        match &mark.kind {
            MarkKind::Election(ballot) => format!("Election for {ballot}"),
            MarkKind::Chosen(vote) => {
                let command = self.view.command_name(vote.command);
                format!("Slot {}: {command} is chosen", vote.slot)
            }
            MarkKind::Crash(machine) => format!("{machine} crashes"),
            MarkKind::NetworkFault => "Network fault".to_owned(),
            MarkKind::Violation => "Invariant violation".to_owned(),
        }
    }
}
