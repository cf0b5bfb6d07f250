//! The rows of the key bar, each with its most important keys first.

use crate::app::command::{Command, Menu, Move};
use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::keymap::{KeyAvailability, KeyHint};
use crate::app::overlay::check_command_available;
use crate::app::view_model::RunViewModel;

use super::Session;

impl Session {
    /// Returns the rows of the key bar. `quit_label` says where `q` leads.
    pub(in crate::app) fn key_hints(
        &self,
        model: &RunViewModel<'_>,
        quit_label: &str,
    ) -> Vec<Vec<KeyHint>> {
        let help = KeyHint::new(Menu::Help);
        let quit = KeyHint::labeled(Command::Quit, quit_label);
        let mut rows = match self.guide() {
            Some(guide) => {
                let hints = guide.key_hints(model);
                vec![[hints, vec![help, quit]].concat()]
            }
            None => vec![
                [self.playback_hints(), vec![help]].concat(),
                [fault_hints(), vec![quit]].concat(),
            ],
        };
        for hint in rows.iter_mut().flatten() {
            if check_command_available(&hint.command, model).is_err() {
                hint.availability = availability_without_target(&hint.command);
            }
        }
        rows
    }

    fn playback_hints(&self) -> Vec<KeyHint> {
        let is_stuck = self.run.is_full() && self.run.steps_ahead() == 0;
        let can_step = self.next_action().is_some() && !is_stuck;
        let mut hints =
            Vec::from_iter(is_stuck.then(|| KeyHint::labeled(Move::Reset, "fresh run")));
        hints.extend([
            KeyHint::new(Move::Step).available_if(can_step),
            KeyHint::new(Move::Back).available_if(self.run.step_number() > 0),
        ]);
        if self.autoplay.is_playing {
            let speed = KeyHint::labeled(Command::Faster, "speed").with_keys("+/-");
            hints.splice(..0, [KeyHint::labeled(Command::Autoplay, "pause"), speed]);
        } else {
            let milestone = KeyHint::new(Move::NextMilestone).available_if(can_step);
            hints.extend([milestone, KeyHint::new(Command::Autoplay)]);
        }
        if self.is_timed() {
            hints.extend([
                KeyHint::labeled(Command::Timed, "untimed"),
                KeyHint::new(Command::BackOff),
            ]);
        } else {
            hints.extend([KeyHint::new(Menu::Submit), KeyHint::new(Command::Timed)]);
        }
        hints.extend((!is_stuck).then(|| KeyHint::new(Move::Reset)));
        hints.push(KeyHint::new(Move::Digit(1)));
        let inspect = Menu::OnNode(NodeOperation::Inspect);
        hints.extend([Menu::Jump, Menu::CommandLine, Menu::Faq, inspect].map(KeyHint::new));
        hints
    }
}

fn fault_hints() -> Vec<KeyHint> {
    let commands = [
        Menu::OnNode(NodeOperation::Preempt).into(),
        Menu::OnNode(NodeOperation::Crash).into(),
        Menu::OnNode(NodeOperation::Restart).into(),
        Command::ReplayWithoutBug,
        Menu::Faults.into(),
        Menu::Options.into(),
        Menu::Caption.into(),
        Menu::Save.into(),
        Command::Heal,
        Menu::Partition.into(),
        Menu::OnMessage(MessageOperation::Drop).into(),
        Menu::OnNode(NodeOperation::Elect).into(),
        Menu::Bugs.into(),
    ];
    commands.map(KeyHint::new).into()
}

/// A key that undoes a fault matters only after that fault. Any other key keeps its place.
const fn availability_without_target(command: &Command) -> KeyAvailability {
    let undoes_fault = matches!(
        command,
        Command::Heal
            | Command::ReplayWithoutBug
            | Command::Open(Menu::OnNode(NodeOperation::Restart))
    );
    if undoes_fault {
        KeyAvailability::Irrelevant
    } else {
        KeyAvailability::Unavailable
    }
}
