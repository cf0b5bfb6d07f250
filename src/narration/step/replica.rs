//! Narration of a replica's steps: proposing commands, learning decisions, performing them.

use crate::narration::phrases::Phrases;
use crate::narration::visibility::ProcessField;
use crate::protocol::{CommandId, HandlerBranch, ReplicaId, Slot};
use crate::sim::Step;

use super::{Description, fit_line};

pub(super) fn describe(phrases: Phrases<'_>, step: &Step, id: ReplicaId) -> Description {
    let replica = ReplicaStep::new(phrases, step, id);
    match step.branches().next().copied() {
        Some(HandlerBranch::RequestQueued { .. } | HandlerBranch::RequestAlreadyQueued { .. })
            if !replica.proposed.is_empty() =>
        {
            replica.proposes()
        }
        Some(HandlerBranch::RequestQueued { command }) => replica.queues(command),
        Some(HandlerBranch::RequestAlreadyQueued { command }) => {
            let name = phrases.command(command);
            Description {
                notation: format!("{id} ignores the request: {name} is already queued."),
                plain: format!("{id} ignores the message: {name} is already waiting."),
                summary: format!("{id} has already queued {name}"),
            }
        }
        Some(HandlerBranch::RequestAlreadyPerformed { command }) => {
            let name = phrases.command(command);
            Description {
                notation: format!("{id} has already performed {name} and resends the response."),
                plain: format!("{id} has already added {name} and answers again."),
                summary: format!("{id} resends its response to {name}"),
            }
        }
        Some(HandlerBranch::DecisionNew { slot, command }) => {
            replica.with_proposals(replica.learns(slot, command))
        }
        Some(HandlerBranch::DecisionKnown {
            slot,
            command,
            known,
        }) => replica.with_proposals(replica.already_knows(slot, command, known)),
        Some(HandlerBranch::Learn { slot, known }) => replica.answers_learn(slot, known),
        _ => Description::ignored(id),
    }
}

struct ReplicaStep<'a> {
    phrases: Phrases<'a>,
    step: &'a Step,
    id: ReplicaId,
    proposed: Vec<(Slot, CommandId)>,
    performed: Vec<(Slot, CommandId)>,
    /// The next slot to perform after the step.
    slot_out: Slot,
}

impl<'a> ReplicaStep<'a> {
    fn new(phrases: Phrases<'a>, step: &'a Step, id: ReplicaId) -> Self {
        let mut proposed = Vec::new();
        let mut performed = Vec::new();
        for branch in step.branches() {
            match *branch {
                HandlerBranch::ReplicaPropose { slot, command } => proposed.push((slot, command)),
                HandlerBranch::Perform { slot, command } => performed.push((slot, command)),
                _ => {}
            }
        }
        let process = step.after.world.replica(id);
        let replica = process.expect("the replica that took the step exists");
        Self {
            phrases,
            step,
            id,
            proposed,
            performed,
            slot_out: replica.state.slot_out,
        }
    }

    /// Returns `A for slot 1`, naming the slot even in the story, or `A and B`.
    fn proposals(&self) -> String {
        match self.proposed[..] {
            [(slot, command)] => format!("{} for slot {slot}", self.phrases.command(command)),
            _ => self.phrases.proposals(&self.proposed),
        }
    }

    fn proposes(&self) -> Description {
        let Self { phrases, id, .. } = *self;
        let proposals = self.proposals();
        let plain = match self.proposed[..] {
            [(slot, command), ..] if phrases.view.shows_seats() => {
                let (seat, buyer) = (phrases.first_slot, phrases.command(command));
                if slot == seat {
                    format!("{id} sells seat {seat} to {buyer}.")
                } else {
                    format!("{id} has already sold seat {seat}, so {buyer} is too late.")
                }
            }
            _ => {
                let leaders = self.step.after.world.cluster().leaders();
                let leaders = phrases.processes(leaders, "the leaders");
                format!("{id} suggests {proposals} to {leaders}.")
            }
        };
        Description {
            notation: format!("{id} proposes {proposals}."),
            plain,
            summary: format!("{id} proposes {proposals}"),
        }
    }

    fn queues(&self, command: CommandId) -> Description {
        let Self { id, slot_out, .. } = *self;
        let name = self.phrases.command(command);
        Description {
            notation: format!(
                "{id} queues {name}: its window is full until it learns the decision of slot {slot_out}."
            ),
            plain: format!("{id} holds on to {name}: it is still waiting for slot {slot_out}."),
            summary: format!("{id} queues {name}"),
        }
    }

    fn learns(&self, slot: Slot, command: CommandId) -> Description {
        let Self { id, slot_out, .. } = *self;
        let name = self.phrases.command(command);
        let learns = format!("{id} learns that slot {slot} is {name}");
        if slot_out <= slot {
            return Description {
                notation: format!("{learns}, but must perform slot {slot_out} first."),
                plain: format!("{learns}, but must wait for slot {slot_out}."),
                summary: format!("{id} learns slot {slot}: {name}"),
            };
        }
        if let Some(earlier) = self.duplicate_of(slot) {
            return self.with_performed(Description {
                notation: format!("{id} skips slot {slot}: it performed {name} in slot {earlier}."),
                plain: format!("{id} skips slot {slot}: {name} is already in slot {earlier}."),
                summary: format!("{id} skips duplicate {name}"),
            });
        }
        let performed = self.performed_commands();
        let summary = format!("{id} performs {performed}");
        let shows_log = self.phrases.view.shows_field(id.into(), ProcessField::Log);
        let to_log = if shows_log { " to its log" } else { "" };
        let adds = format!("{id} adds {performed}{to_log}.");
        if !self.proposed.is_empty() {
            // Leaves room for a sentence about the new proposals.
            return Description {
                notation: format!("{summary}."),
                plain: adds,
                summary,
            };
        }
        Description {
            notation: format!("{learns} and performs {performed}."),
            plain: fit_line(format!("{learns} and adds {performed}{to_log}."), adds),
            summary,
        }
    }

    /// Returns the earlier slot with the same command, if the replica skipped `slot`.
    fn duplicate_of(&self, skipped: Slot) -> Option<Slot> {
        self.step.branches().find_map(|branch| match *branch {
            HandlerBranch::SkipDuplicate { slot, earlier, .. } if slot == skipped => Some(earlier),
            _ => None,
        })
    }

    fn already_knows(&self, slot: Slot, command: CommandId, known: CommandId) -> Description {
        let id = self.id;
        let [name, known_name] = [command, known].map(|command| self.phrases.command(command));
        let sentence = if command == known {
            format!("{id} already knows that slot {slot} is {name}.")
        } else {
            format!("{id} keeps {known_name} in slot {slot} and discards a decision for {name}.")
        };
        self.with_performed(Description {
            notation: sentence.clone(),
            plain: sentence,
            summary: format!("{id} already knows slot {slot}"),
        })
    }

    fn answers_learn(&self, slot: Slot, known: Option<CommandId>) -> Description {
        let id = self.id;
        let Some(command) = known else {
            return Description {
                notation: format!("{id} has no decision for slot {slot} and does not reply."),
                plain: format!("{id} can't answer: it doesn't know slot {slot} either."),
                summary: format!("{id} does not know slot {slot}"),
            };
        };
        let name = self.phrases.command(command);
        Description {
            notation: format!("{id} replies with decision({slot}, {name})."),
            plain: format!("{id} answers that slot {slot} is {name}."),
            summary: format!("{id} sends decision({slot}, {name})"),
        }
    }

    fn performed_commands(&self) -> String {
        let commands = self.performed.iter().map(|(_, command)| *command);
        self.phrases.commands(commands)
    }

    fn with_performed(&self, description: Description) -> Description {
        if self.performed.is_empty() {
            return description;
        }
        let performed = self.performed_commands();
        description.and(
            &format!("It performs {performed}."),
            &format!("It adds {performed}."),
        )
    }

    /// Adds the proposals that a decision triggers, by displacing them or by opening the window.
    fn with_proposals(&self, description: Description) -> Description {
        if self.proposed.is_empty() {
            return description;
        }
        let proposals = self.proposals();
        description.and(
            &format!("It proposes {proposals}."),
            &format!("It suggests {proposals}."),
        )
    }
}
