//! Narration of a replica's steps: proposing commands, learning decisions, performing them.

use crate::narration::phrases::Phrases;
use crate::narration::view_options::Framing;
use crate::protocol::{CommandId, HandlerBranch, ReplicaId, Slot};
use crate::sim::Step;
use crate::sim::format::pluralize;

use super::{Description, because, fit_line, fit_summary};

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
                text: phrases.worded(
                    format!("{id} ignores the request because {name} is already queued."),
                    format!("{id} ignores the request because {name} is already waiting."),
                ),
                summary: format!("{id} has already queued {name}"),
            }
        }
        Some(HandlerBranch::RequestAlreadyPerformed { command }) => {
            let name = phrases.command(command);
            Description {
                text: phrases.worded(
                    format!("{id} has already performed {name} and resends the response."),
                    format!("{id} has already dealt with {name} and answers again."),
                ),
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

    /// Returns `A for slot 1`, naming the slot even in the story, or `A and B for slots 1 and 2`.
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
            [(slot, command), ..] if phrases.view.framing == Framing::TicketOffices => {
                let (seat, buyer) = (phrases.first_slot, phrases.command(command));
                if slot == seat {
                    format!("{id} sells seat {seat} to {buyer}.")
                } else {
                    format!("{id} has already sold seat {seat}, so {buyer} is too late.")
                }
            }
            [(slot, command)] => {
                let leaders = self.step.after.world.cluster().leaders();
                let leaders = phrases.processes(leaders, "the leaders");
                let name = phrases.command(command);
                format!("{id} asks {leaders} to put {name} in slot {slot}.")
            }
            _ => format!("{id} suggests {proposals}."),
        };
        let count = pluralize(self.proposed.len(), "command", "commands");
        Description {
            text: phrases.worded(format!("{id} proposes {proposals}."), plain),
            summary: fit_summary([
                format!("{id} proposes {proposals}"),
                format!("{id} proposes {count}"),
            ]),
        }
    }

    fn queues(&self, command: CommandId) -> Description {
        let Self { id, slot_out, .. } = *self;
        let name = self.phrases.command(command);
        Description {
text: self.phrases.worded(format!(
                "{id} queues {name}: its window is full until it learns the decision for slot {slot_out}."
            ), format!(
                "{id} holds on to {name} because it is still waiting for slot {slot_out}."
            )),
            summary: format!("{id} queues {name}"),
        }
    }

    fn learns(&self, slot: Slot, command: CommandId) -> Description {
        let Self { id, slot_out, .. } = *self;
        let name = self.phrases.command(command);
        let learns = format!("{id} learns that {name} is decided for slot {slot}");
        let hears = format!("{id} learns that {name} gets slot {slot}");
        if slot_out <= slot {
            return Description {
                text: self.phrases.worded(
                    format!("{learns}, but must perform slot {slot_out} first."),
                    format!("{hears}, but must wait for slot {slot_out}."),
                ),
                summary: format!("{id} learns that {name} gets slot {slot}"),
            };
        }
        if let Some(earlier) = self.duplicate_of(slot) {
            let skips = format!("{id} skips slot {slot}");
            return self.with_performed(Description {
                text: self.phrases.worded(
                    because(&skips, &format!("it performed {name} in slot {earlier}")),
                    because(&skips, &format!("{name} already has slot {earlier}")),
                ),
                summary: format!("{id} skips a duplicate of {name}"),
            });
        }
        let performs = self.performs();
        let short = format!("{id} {performs}.");
        let text = if self.proposed.is_empty() {
            let learns = self
                .phrases
                .worded(format!("{id} learns the decision for slot {slot}"), hears);
            fit_line([format!("{learns} and {performs}."), short])
        } else {
            // Leaves room for a sentence about the new proposals.
            short
        };
        let summary = format!("{id} performs {}", self.performed_names());
        Description { text, summary }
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
            format!("{id} already knows that {name} gets slot {slot}.")
        } else {
            format!("{id} keeps {known_name} in slot {slot} and discards a decision for {name}.")
        };
        self.with_performed(Description {
            text: sentence,
            summary: format!("{id} gets a second decision"),
        })
    }

    fn answers_learn(&self, slot: Slot, known: Option<CommandId>) -> Description {
        let id = self.id;
        let Some(command) = known else {
            return Description {
                text: self.phrases.worded(
                    format!("{id} has no decision for slot {slot} and does not reply."),
                    format!("{id} can't answer because it doesn't know about slot {slot} either."),
                ),
                summary: format!("{id} has no decision to send"),
            };
        };
        let name = self.phrases.command(command);
        Description {
            text: self.phrases.worded(
                format!("{id} replies with decision({slot}, {name})."),
                format!("{id} answers that {name} gets slot {slot}."),
            ),
            summary: format!("{id} sends decision({slot}, {name})"),
        }
    }

    /// Returns `A` or `A, then B`.
    fn performed_names(&self) -> String {
        let commands = self.performed.iter().map(|(_, command)| *command);
        match self.performed[..] {
            [(_, first), (_, second)] => [first, second]
                .map(|command| self.phrases.command(command))
                .join(", then "),
            _ => self.phrases.commands(commands),
        }
    }

    /// Returns `performs A, then B`. In the story, a replica serves people.
    fn performs(&self) -> String {
        let are_people = self
            .performed
            .iter()
            .all(|(_, command)| self.phrases.is_person(*command));
        let verb = self
            .phrases
            .worded("performs", if are_people { "serves" } else { "performs" });
        format!("{verb} {}", self.performed_names())
    }

    fn with_performed(&self, description: Description) -> Description {
        if self.performed.is_empty() {
            return description;
        }
        description.and(&format!("It {}.", self.performs()))
    }

    /// Adds the proposals that a decision triggers, by displacing them or by opening the window.
    fn with_proposals(&self, description: Description) -> Description {
        if self.proposed.is_empty() {
            return description;
        }
        let proposes = self.phrases.worded("proposes", "suggests");
        description.and(&format!("It also {proposes} {}.", self.proposals()))
    }
}
