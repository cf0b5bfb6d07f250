//! Narration of the steps in which a leader learns of a configuration or waits for one.

use crate::narration::step::StepDescription;
use crate::protocol::{Ballot, CommandId, Configuration, HandlerBranch, LeaderBranch, Slot};

use super::LeaderStepNarrator;

impl LeaderStepNarrator<'_> {
    /// Returns the further configuration in which the leader starts phase 1 in this step, if any.
    pub(super) fn newly_scouted_configuration(self) -> Option<Configuration> {
        let mut branches = self.step.handler_branches();
        branches.find_map(|branch| match *branch {
            HandlerBranch::Leader(LeaderBranch::ScoutConfiguration { configuration, .. }) => {
                Some(configuration)
            }
            _ => None,
        })
    }

    /// Returns `A0, A1 and A3`, or `5 acceptors` if there are too many to list.
    fn acceptor_names(self, configuration: Configuration) -> String {
        let members = self.step.after.world.context().acceptors_of(configuration);
        self.view.acceptor_list(members.iter())
    }

    pub(super) fn describe_new_configuration_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration);
        StepDescription {
            text: format!(
                "{id} learns of a new configuration and sends p1a({ballot}) to {members}."
            ),
            summary: format!("{id} scouts a new configuration"),
        }
    }

    pub(super) fn describe_adoption_and_next_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration);
        StepDescription {
            text: format!(
                "{id} is active. For the other slots, it sends p1a({ballot}) to {members}."
            ),
            summary: format!("{id} becomes active"),
        }
    }

    pub(super) fn describe_deferred_proposal(
        self,
        slot: Slot,
        command: CommandId,
    ) -> StepDescription {
        let id = self.id;
        let name = self.view.command_name(command);
        StepDescription {
            text: format!("{id} holds {name} until the acceptors of slot {slot} adopt its ballot."),
            summary: format!("{id} holds {name} for slot {slot}"),
        }
    }

    pub(super) fn describe_deferred_phase2_start(self, slot: Slot) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!(
                "{id} learns the configuration of slot {slot} and starts phase 2 for it."
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }
}
