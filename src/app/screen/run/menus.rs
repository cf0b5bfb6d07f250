//! The key bar and the jump list of a run.

use crate::app::AppEvent;
use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::library::Library;
use crate::app::overlay::{Picker, PickerEntry, check_available};
use crate::app::view_model::RunViewModel;
use crate::timeline::{Mark, MarkKind};

use super::{RunMode, RunScreen};

/// Maximum number of events in the jump list. Older ones are reachable by step number.
const MAX_LISTED_MARKS: usize = 200;

impl RunScreen {
    pub(in crate::app) fn key_hints(&self) -> Vec<Vec<KeyHint>> {
        let model = self.view_model();
        let help = KeyHint::new(Intent::Help);
        let quit = match self.mode {
            RunMode::Sandbox => KeyHint::new(Intent::Quit),
            _ => KeyHint::labeled(Intent::Quit, "return"),
        };
        let mut first_row = match self.mode {
            RunMode::Task(_) => self.task_hints(&model),
            RunMode::Demo { .. } => self.demo_hints(&model),
            RunMode::Sandbox | RunMode::Scratch => {
                let (mut top, mut bottom) = (self.playback_hints(), fault_hints(&model));
                top.push(help);
                bottom.push(quit);
                return vec![top, bottom];
            }
        };
        first_row.extend([help, quit]);
        vec![first_row]
    }

    fn playback_hints(&self) -> Vec<KeyHint> {
        let is_timed = self.run.clock().is_some();
        let mut hints = vec![
            KeyHint::new(Intent::Step).available_if(self.next_action.is_some()),
            KeyHint::new(Intent::Back).available_if(self.run.step_number() > 0),
            self.autoplay_hint(),
        ];
        if self.autoplay.is_playing {
            hints.push(KeyHint {
                keys: "+/-".to_owned(),
                ..KeyHint::labeled(Intent::Faster, "speed")
            });
        }
        let timed = KeyHint::labeled(Intent::Timed, if is_timed { "untimed" } else { "timed" });
        let [submit, reset, options] =
            [Intent::Submit, Intent::Reset, Intent::Options].map(KeyHint::new);
        if is_timed {
            hints.extend([timed, KeyHint::new(Intent::BackOff), options, reset, submit]);
        } else {
            hints.extend([submit, reset, options, timed]);
        }
        let others = [
            Intent::Digit(1),
            Intent::Jump,
            Intent::CommandLine,
            Intent::Faq,
            Intent::OnNode(NodeOperation::Inspect),
        ];
        hints.extend(others.map(KeyHint::new));
        hints
    }

    fn autoplay_hint(&self) -> KeyHint {
        KeyHint::labeled(
            Intent::Autoplay,
            if self.autoplay.is_playing {
                "pause"
            } else {
                "autoplay"
            },
        )
    }

    fn demo_hints(&self, model: &RunViewModel<'_>) -> Vec<KeyHint> {
        let step = if self.next_action.is_some() {
            "step"
        } else {
            "done"
        };
        let mut hints = vec![
            KeyHint::labeled(Intent::Step, step),
            KeyHint::new(Intent::Back),
            self.autoplay_hint(),
        ];
        hints.extend([
            contextual(Intent::ReplayWithoutBug, model),
            KeyHint::new(Intent::FaultMenu),
            KeyHint::new(Intent::NextPanel),
        ]);
        hints
    }

    fn task_hints(&self, model: &RunViewModel<'_>) -> Vec<KeyHint> {
        let mut hints = Vec::new();
        if self
            .attempt()
            .is_some_and(|attempt| attempt.is_at_dead_end())
        {
            hints.push(KeyHint::labeled(Intent::Step, "undo the mistake"));
        } else if self.next_action.is_some() {
            hints.push(KeyHint::labeled(Intent::Step, "deliver"));
        } else {
            hints.push(KeyHint::new(Intent::Digit(1)));
        }
        hints.extend(self.allowed_operations(model).into_iter().map(KeyHint::new));
        hints.extend([Intent::Hint, Intent::Back, Intent::Reset].map(KeyHint::new));
        hints.extend([
            KeyHint::labeled(Intent::Advance, "show a step"),
            KeyHint::new(Intent::Up),
        ]);
        hints
    }

    /// Returns the operations other than delivery that the task currently allows.
    fn allowed_operations(&self, model: &RunViewModel<'_>) -> Vec<Intent> {
        use crate::app::injection::Injection;
        let is_allowed = |injection: Injection| {
            injection
                .plan(model.world())
                .is_ok_and(|plan| self.allows(&plan))
        };
        let mut intents = Vec::new();
        for operation in [
            NodeOperation::Elect,
            NodeOperation::Crash,
            NodeOperation::Restart,
            NodeOperation::Resend,
        ] {
            let mut targets = operation.targets(model.world()).into_iter();
            if targets.any(|target| is_allowed(Injection::OnNode(operation, target))) {
                intents.push(Intent::OnNode(operation));
            }
        }
        for operation in [MessageOperation::Drop, MessageOperation::Duplicate] {
            let mut targets = model
                .messages()
                .iter()
                .filter(|message| message.is_in_flight());
            if targets
                .any(|target| is_allowed(Injection::OnMessage(operation, target.envelope.clone())))
            {
                intents.push(Intent::OnMessage(operation));
            }
        }
        intents
    }

    /// Returns a picker of the events on this branch, the other branches and the other saved runs.
    pub(super) fn jump_list(&self, library: &Library) -> Picker {
        let marks = self.run.marks().iter().rev().take(MAX_LISTED_MARKS).rev();
        let mut entries = vec![
            PickerEntry::new("Start", AppEvent::GoToStep(0))
                .group("This branch")
                .status("step 0"),
        ];
        entries.extend(marks.map(|mark| {
            let entry = PickerEntry::new(self.describe_mark(mark), AppEvent::GoToStep(mark.step));
            entry
                .group("This branch")
                .status(format!("step {}", mark.step))
        }));
        for branch in self.run.branches() {
            let name = self.run.branch_name(branch.start).unwrap_or("First branch");
            let label = if branch.is_current {
                format!("{name} (current)")
            } else {
                name.to_owned()
            };
            let entry = PickerEntry::new(label, AppEvent::GoToNode(branch.end));
            entries.push(
                entry
                    .group("Ends of branches")
                    .status(format!("step {}", branch.length)),
            );
        }
        if matches!(self.mode, RunMode::Sandbox) {
            let others = library
                .saved_runs
                .iter()
                .filter(|run| Some(&run.file_stem) != self.file.as_ref());
            entries.extend(others.take(MAX_LISTED_MARKS).map(|run| {
                let entry = PickerEntry::new(&run.title, AppEvent::OpenSavedRun(run.clone()));
                entry
                    .group("Other runs")
                    .status(format!("step {}", run.step))
            }));
        }
        Picker::new("Jump to a step number or event", entries).with_number_entry(|step| {
            PickerEntry::new(format!("Step {step}"), AppEvent::GoToStep(step))
        })
    }

    fn describe_mark(&self, mark: &Mark) -> String {
        match &mark.kind {
            MarkKind::Election(ballot) => format!("Election for {ballot}"),
            MarkKind::Chosen(vote) => format!(
                "Slot {}: {} is chosen",
                vote.slot,
                self.view.command_name(vote.command)
            ),
            MarkKind::Crash(machine) => format!("{machine} crashes"),
            MarkKind::Partition => "Partition".to_owned(),
            MarkKind::Violation => "Invariant violation".to_owned(),
        }
    }
}

fn fault_hints(model: &RunViewModel<'_>) -> Vec<KeyHint> {
    let dimmable =
        |intent| KeyHint::new(intent).available_if(check_available(intent, model).is_ok());
    vec![
        KeyHint::new(Intent::FaultMenu),
        dimmable(Intent::OnNode(NodeOperation::Crash)),
        contextual(Intent::OnNode(NodeOperation::Restart), model),
        dimmable(Intent::OnNode(NodeOperation::Preempt)),
        KeyHint::new(Intent::Partition),
        contextual(Intent::Heal, model),
        dimmable(Intent::OnMessage(MessageOperation::Drop)),
        dimmable(Intent::OnNode(NodeOperation::Elect)),
        dimmable(Intent::OnMessage(MessageOperation::Duplicate)),
        dimmable(Intent::OnMessage(MessageOperation::CutLink)),
        dimmable(Intent::OnNode(NodeOperation::WipeDisk)),
        KeyHint::new(Intent::BugMenu),
    ]
}

/// Returns a hint that a narrow key bar may drop while its intent is unavailable.
fn contextual(intent: Intent, model: &RunViewModel<'_>) -> KeyHint {
    KeyHint::new(intent).relevant_if(check_available(intent, model).is_ok())
}
