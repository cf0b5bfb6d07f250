//! The screen of `paxoscope test`: the status of the latest test, and its counterexample.

use std::sync::mpsc::Receiver;

use crate::app::digit_keys::DigitKeys;
use crate::coursework::student_test::{
    StudentCounterexample, StudentRole, TestStatus, TestVerdict,
};
use crate::narration::{HideableConcept, ProcessGroup, ViewItem, ViewOptions};
use crate::sim::Setup;
use crate::timeline::RunTree;

use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::Overlay;
use crate::app::view_model::{PresentationMode, RunScene};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};

const HELP: &str = "\
Edit your file in another window. Every time you save it, Paxoscope tests it in random runs that \
drop, delay and duplicate messages.
If a run fails, you see a shortened version of it, starting at your code's first mistake. Each \
step compares what your code returned with what the paper's algorithm returns.
- **Space** or **Right**: next step
- **Left**: previous step
- **j**: next mistake
- **Home** or **End**: first or last step
- **q**: leave
Anything your code prints is shown with its step. Run `paxoscope test --help` for the options.";

/// Shows status updates from a background test, and lets the user step through a counterexample.
pub struct StudentTestScreen {
    file_name: String,
    is_template: bool,
    updates: Receiver<TestStatus>,
    status: TestStatus,
    /// Number of versions of the file whose test has started.
    versions: u32,
    /// The counterexample at the step being viewed, or an idle cluster if there is none.
    run: RunTree,
}

impl StudentTestScreen {
    /// Creates the screen. `is_template` says that the file was just created. Each version of the
    /// file is announced on `updates` with `TestStatus::Running(None)`.
    pub fn new(file_name: String, is_template: bool, updates: Receiver<TestStatus>) -> Self {
        let mut screen = Self {
            file_name,
            is_template,
            updates,
            status: TestStatus::Running(None),
            versions: 0,
            run: empty_default_run(),
        };
        screen.poll_test_status();
        screen
    }

    /// Applies the pending updates. A new counterexample opens at its first mistake.
    ///
    /// Returns `true` if there were any.
    pub(super) fn poll_test_status(&mut self) -> bool {
        let mut has_changed = false;
        while let Ok(status) = self.updates.try_recv() {
            match &status {
                TestStatus::Running(None) => {
                    self.versions += 1;
                    self.run = empty_default_run();
                }
                TestStatus::Finished(TestVerdict::Failed(counterexample)) => {
                    self.run = counterexample.run_tree().clone();
                    let mistake = counterexample.mistake_steps().next().unwrap_or(u32::MAX);
                    while self.run.step_number() > mistake && self.run.back() {}
                }
                _ => {}
            }
            self.status = status;
            has_changed = true;
        }
        has_changed
    }

    /// Returns `true` while there is no verdict.
    pub fn is_running(&self) -> bool {
        matches!(self.status, TestStatus::Running(_))
    }

    /// Returns the counterexample, if the test has failed.
    pub fn counterexample(&self) -> Option<&StudentCounterexample> {
        match &self.status {
            TestStatus::Finished(TestVerdict::Failed(counterexample)) => Some(counterexample),
            _ => None,
        }
    }

    /// Returns the file name and its version number.
    pub fn title(&self) -> String {
        let name = &self.file_name;
        let file = match self.versions {
            0 | 1 if self.is_template => format!("Created {name}. Edit it and save"),
            0 | 1 => format!("{name}, tested on every save"),
            version => format!("{name}, version {version}"),
        };
        match self.counterexample().map(StudentCounterexample::role) {
            Some(StudentRole::Acceptor) => {
                format!("{file} · boxes show what your code last returned")
            }
            _ => file,
        }
    }

    /// Returns the status in one sentence.
    pub fn status_headline(&self) -> String {
        self.status.headline()
    }

    /// Returns the paragraphs below the cluster.
    pub fn report_paragraphs(&self) -> Vec<String> {
        let mut text = self.status.details();
        match &self.status {
            TestStatus::Finished(TestVerdict::Failed(counterexample)) => {
                return self.current_step_paragraphs(counterexample);
            }
            TestStatus::Finished(TestVerdict::Passed(pass)) => {
                text.push(pass.next_exercise_hint().to_owned());
            }
            TestStatus::Running(_) | TestStatus::Error(_) => {}
        }
        text
    }

    fn current_step_paragraphs(&self, counterexample: &StudentCounterexample) -> Vec<String> {
        let (step, last) = (self.run.step_number(), counterexample.step_count());
        let lines = counterexample.report_lines_for_step(step).iter();
        let mut text: Vec<_> = lines
            .map(|line| match line.kind.label() {
                Some(label) => format!("**{label}** {}", line.text),
                None => format!("**Step {step} of {last}:** {}", line.text),
            })
            .collect();
        if step == 0 || step == last {
            text.push(counterexample.conclusion());
        }
        text
    }

    /// Returns the leaders and acceptors. Replicas play no part in a test.
    pub(super) fn run_scene(&self) -> RunScene<'_> {
        use HideableConcept::{Ballots, Chosen, Rules, Status};
        let groups = [ProcessGroup::Leaders, ProcessGroup::Acceptors];
        let fields = groups.into_iter().flat_map(ProcessGroup::field_view_items);
        let view = ViewOptions {
            visible: fields
                .chain([Ballots, Chosen, Status, Rules].map(ViewItem::Concept))
                .collect(),
            ..ViewOptions::default()
        };
        let is_students = |process: &_| {
            self.counterexample()
                .is_some_and(|run| run.is_student_acceptor(*process))
        };
        let processes = self.run.world().cluster().processes();
        let student_processes = processes.filter(is_students).collect();
        RunScene {
            run: &self.run,
            view,
            digit_keys: DigitKeys::default(),
            next_action: None,
            presentation: PresentationMode::StudentTest { student_processes },
        }
    }

    /// Returns this screen's own help, since few of the usual keys apply to it.
    pub(super) fn help_overlay() -> Overlay {
        Overlay::Text {
            title: "Testing your code".to_owned(),
            markdown: HELP.to_owned(),
        }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        if self.counterexample().is_none() {
            return Vec::new();
        }
        vec![
            KeyHint::new(Intent::Step),
            KeyHint::new(Intent::Back),
            KeyHint::labeled(Intent::Jump, "next mistake"),
        ]
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Quit => return Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            _ if self.counterexample().is_none() => return Err(InputError::Unsupported(intent)),
            Intent::Step | Intent::Advance | Intent::Forward => _ = self.run.forward(),
            Intent::Back | Intent::Retreat => _ = self.run.back(),
            Intent::First | Intent::Reset => self.run.jump_to_start(),
            Intent::Last => self.run.jump_to_end(),
            Intent::Jump => self.jump_to_next_mistake(),
            _ => return Err(InputError::Unsupported(intent)),
        }
        Ok(None)
    }

    /// Moves to the next mistake, wrapping around.
    fn jump_to_next_mistake(&mut self) {
        let steps = self.counterexample().into_iter();
        let steps: Vec<_> = steps
            .flat_map(StudentCounterexample::mistake_steps)
            .collect();
        let next = steps.iter().find(|step| **step > self.run.step_number());
        if let Some(&target) = next.or(steps.first()) {
            self.run.jump_to_start();
            while self.run.step_number() < target && self.run.forward() {}
        }
    }
}

fn empty_default_run() -> RunTree {
    RunTree::new(Setup::default()).expect("the default cluster is valid")
}
