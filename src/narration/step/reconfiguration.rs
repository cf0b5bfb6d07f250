//! Narration of the steps in which a replica installs a configuration or a leader learns of one.

use crate::narration::phrases::PhraseFormatter;
use crate::protocol::{
    Ballot, CommandId, CommanderBranch, Configuration, HandlerBranch, LeaderBranch, ProcessId,
    ReplicaBranch, Slot,
};
use crate::sim::Step;

use super::StepDescription;

/// Describes `step` if a reconfiguration is the most important thing about it.
pub(super) fn describe_reconfiguration_step(
    phrases: PhraseFormatter<'_>,
    step: &Step,
) -> Option<StepDescription> {
    if !step.after.world.cluster().is_reconfigurable() {
        return None;
    }
    let id = step.action.envelope()?.to;
    let narrator = ReconfigurationStepNarrator { phrases, step, id };
    let is_adopted = step
        .handler_branches()
        .any(|branch| matches!(branch, HandlerBranch::Leader(LeaderBranch::Adopted { .. })));
    let begins_with_commander = matches!(
        step.handler_branches().next(),
        Some(HandlerBranch::Commander(CommanderBranch::Spawn { .. }))
    );
    step.handler_branches().find_map(|branch| match *branch {
        HandlerBranch::Replica(ReplicaBranch::Reconfigure { configuration }) => {
            narrator.describe_installed_configuration(configuration)
        }
        HandlerBranch::Leader(LeaderBranch::ScoutConfiguration {
            ballot,
            configuration,
        }) if is_adopted => Some(narrator.describe_scout_after_adoption(ballot, configuration)),
        HandlerBranch::Leader(LeaderBranch::ScoutConfiguration {
            ballot,
            configuration,
        }) => Some(narrator.describe_new_configuration_scout(ballot, configuration)),
        HandlerBranch::Leader(LeaderBranch::ProposalDeferred { slot, command }) => {
            Some(narrator.describe_deferred_proposal(slot, command))
        }
        HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) if begins_with_commander => {
            Some(narrator.describe_deferred_phase2_start(pvalue.slot))
        }
        _ => None,
    })
}

#[derive(Clone, Copy)]
struct ReconfigurationStepNarrator<'a> {
    phrases: PhraseFormatter<'a>,
    step: &'a Step,
    id: ProcessId,
}

impl ReconfigurationStepNarrator<'_> {
    /// Returns `A0, A1 and A3`, or `group` if there are too many to list.
    fn acceptor_names(self, configuration: Configuration, group: &str) -> String {
        let members = self.step.after.world.context().acceptors_of(configuration);
        self.phrases.process_list(members, group)
    }

    fn describe_installed_configuration(
        self,
        configuration: Configuration,
    ) -> Option<StepDescription> {
        let Configuration::Installed {
            first_slot,
            command,
        } = configuration
        else {
            return None;
        };
        let id = self.id;
        let name = self.phrases.command_name(command);
        let members = self.acceptor_names(configuration, "the new acceptors");
        let handover = format!("{members} take over at slot {first_slot}");
        Some(StepDescription {
            text: self.phrases.notation_or_words(
                format!("{id} performs reconfiguration {name}: {handover}."),
                format!("{id} performs {name}, so {handover}."),
            ),
            summary: format!("{id} reconfigures at slot {first_slot}"),
        })
    }

    fn describe_new_configuration_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration, "its acceptors");
        StepDescription {
            text: self.phrases.notation_or_words(
                format!("{id} learns of a new configuration and sends p1a({ballot}) to {members}."),
                format!("{id} hears of new acceptors and asks {members} for a promise."),
            ),
            summary: format!("{id} scouts a new configuration"),
        }
    }

    fn describe_scout_after_adoption(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration, "their acceptors");
        StepDescription {
            text: self.phrases.notation_or_words(
                format!(
                    "{id} is active. For the other slots, it sends p1a({ballot}) to {members}."
                ),
                format!("{id} wins. For the other slots, it asks {members} for a promise."),
            ),
            summary: format!("{id} becomes active"),
        }
    }

    fn describe_deferred_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let id = self.id;
        let name = self.phrases.command_name(command);
        StepDescription {
            text: self.phrases.notation_or_words(
                format!("{id} holds {name} until the acceptors of slot {slot} adopt its ballot."),
                format!("{id} keeps {name} until the acceptors of slot {slot} have promised."),
            ),
            summary: format!("{id} holds {name} for slot {slot}"),
        }
    }

    fn describe_deferred_phase2_start(self, slot: Slot) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: self.phrases.notation_or_words(
                format!("{id} learns the configuration of slot {slot} and starts phase 2 for it."),
                format!("{id} learns which acceptors decide slot {slot} and asks them to vote."),
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }
}
