//! Narration of the steps in which a replica installs a configuration or a leader learns of one.

use crate::narration::phrases::Phrases;
use crate::protocol::{Ballot, CommandId, Configuration, HandlerBranch, ProcessId, Slot};
use crate::sim::Step;

use super::Description;

/// Describes `step` if a reconfiguration is the most important thing about it.
pub(super) fn describe(phrases: Phrases<'_>, step: &Step) -> Option<Description> {
    if !step.after.world.cluster().is_reconfigurable() {
        return None;
    }
    let id = step.action.message()?.to;
    let narrator = ReconfigurationStep { phrases, step, id };
    let is_adopted = step
        .branches()
        .any(|branch| matches!(branch, HandlerBranch::Adopted { .. }));
    let begins_with_commander = matches!(
        step.branches().next(),
        Some(HandlerBranch::SpawnCommander { .. })
    );
    step.branches().find_map(|branch| match *branch {
        HandlerBranch::Reconfigure { configuration } => narrator.installs(configuration),
        HandlerBranch::ScoutConfiguration {
            ballot,
            configuration,
        } if is_adopted => Some(narrator.scouts_next(ballot, configuration)),
        HandlerBranch::ScoutConfiguration {
            ballot,
            configuration,
        } => Some(narrator.scouts(ballot, configuration)),
        HandlerBranch::ProposalDeferred { slot, command } => Some(narrator.defers(slot, command)),
        HandlerBranch::SpawnCommander { pvalue } if begins_with_commander => {
            Some(narrator.resumes(pvalue.slot))
        }
        _ => None,
    })
}

#[derive(Clone, Copy)]
struct ReconfigurationStep<'a> {
    phrases: Phrases<'a>,
    step: &'a Step,
    id: ProcessId,
}

impl ReconfigurationStep<'_> {
    /// Returns `A0, A1 and A3`, or `group` if there are too many to list.
    fn members(self, configuration: Configuration, group: &str) -> String {
        let members = self.step.after.world.context().acceptors_of(configuration);
        self.phrases.processes(members, group)
    }

    fn installs(self, configuration: Configuration) -> Option<Description> {
        let Configuration::Installed {
            first_slot,
            command,
        } = configuration
        else {
            return None;
        };
        let id = self.id;
        let name = self.phrases.command(command);
        let members = self.members(configuration, "the new acceptors");
        Some(Description {
text: self.phrases.worded(format!(
                "{id} performs reconfiguration {name}: {members} take over at slot {first_slot}."
            ), format!("{id} performs {name}, so {members} take over at slot {first_slot}.")),
            summary: format!("{id} reconfigures at slot {first_slot}"),
        })
    }

    fn scouts(self, ballot: Ballot, configuration: Configuration) -> Description {
        let id = self.id;
        let members = self.members(configuration, "its acceptors");
        Description {
            text: self.phrases.worded(
                format!("{id} learns of a new configuration and sends p1a({ballot}) to {members}."),
                format!("{id} hears of new acceptors and asks {members} for a promise."),
            ),
            summary: format!("{id} scouts a new configuration"),
        }
    }

    fn scouts_next(self, ballot: Ballot, configuration: Configuration) -> Description {
        let id = self.id;
        let members = self.members(configuration, "their acceptors");
        Description {
            text: self.phrases.worded(
                format!(
                    "{id} is active. For the other slots, it sends p1a({ballot}) to {members}."
                ),
                format!("{id} wins. For the other slots, it asks {members} for a promise."),
            ),
            summary: format!("{id} becomes active"),
        }
    }

    fn defers(self, slot: Slot, command: CommandId) -> Description {
        let id = self.id;
        let name = self.phrases.command(command);
        Description {
            text: self.phrases.worded(
                format!("{id} holds {name} until the acceptors of slot {slot} adopt its ballot."),
                format!("{id} keeps {name} until the acceptors of slot {slot} have promised."),
            ),
            summary: format!("{id} holds {name} for slot {slot}"),
        }
    }

    fn resumes(self, slot: Slot) -> Description {
        let id = self.id;
        Description {
            text: self.phrases.worded(
                format!("{id} learns the configuration of slot {slot} and starts phase 2 for it."),
                format!("{id} learns which acceptors decide slot {slot} and asks them to vote."),
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }
}
