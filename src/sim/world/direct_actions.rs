//! Actions that let the author of an example pick a leader's ballot or proposal directly.
//!
//! They stand in for steps that the protocol could take on its own, such as failed elections or a
//! replica's `propose`, so they preserve the invariants.

use crate::protocol::{Ballot, Command, CommandId, Configuration, Message, Op, ReplicaId, Slot};
use crate::sim::{DirectProposal, NewOrExistingCommand};

use super::apply::ApplyResult;
use super::{NotEnabled, World};

/// The highest round that can be picked. It leaves room for all later elections of a run.
pub(crate) const MAX_ROUND: u32 = 1_000_000;

/// The number of empty slots that a direct proposal may leave. Replicas ask about every gap.
const MAX_SLOT_GAP: u32 = 100;

impl World {
    pub(super) fn start_election_with_ballot(&mut self, ballot: Ballot) -> ApplyResult {
        self.require_up(ballot.leader.into())?;
        let leader = self.leader_state(ballot.leader);
        // D7: a leader's ballots increase.
        if leader.has_scouted && ballot <= leader.ballot_num {
            let current = leader.ballot_num;
            return Err(NotEnabled::BallotTooLow { ballot, current });
        }
        if ballot.seqnum > MAX_ROUND {
            return Err(NotEnabled::RoundTooHigh(MAX_ROUND));
        }
        let effects = self.leaders[usize::from(ballot.leader)]
            .run(|leader, effects| leader.start_phase1(&self.context, ballot, effects));
        Ok(self.send(ballot.leader.into(), effects))
    }

    pub(super) fn propose_directly(&mut self, proposal: &DirectProposal) -> ApplyResult {
        self.require_up(proposal.leader.into())?;
        let is_reconfiguration = matches!(
            proposal.command,
            NewOrExistingCommand::New(Op::Reconfigure(_))
        );
        if is_reconfiguration || self.context.has_reconfiguration() {
            return Err(NotEnabled::ProposalNeedsReplica);
        }
        self.require_slot_in_range(proposal.slot)?;
        let message = Message::Propose {
            slot: proposal.slot,
            command: self.find_or_add_command(&proposal.command)?,
            configuration: Configuration::Initial,
        };
        self.note_unchecked_proposal(proposal.slot);
        // A leader ignores which replica a proposal comes from.
        Ok(self.receive(ReplicaId(0).into(), proposal.leader.into(), &message))
    }

    fn require_slot_in_range(&self, slot: Slot) -> Result<(), NotEnabled> {
        let first = self.context.options.first_slot;
        let last = Slot(first.0 + self.context.commands.len() as u32 + MAX_SLOT_GAP);
        if !(first..=last).contains(&slot) {
            return Err(NotEnabled::SlotOutOfRange { slot, first, last });
        }
        Ok(())
    }

    /// Returns the id of `command`, registering it as the first client's if it is new.
    fn find_or_add_command(
        &mut self,
        command: &NewOrExistingCommand,
    ) -> Result<CommandId, NotEnabled> {
        match command {
            NewOrExistingCommand::Existing(id) if self.context.command(*id).is_some() => Ok(*id),
            NewOrExistingCommand::Existing(id) => Err(NotEnabled::NeverRequested(*id)),
            NewOrExistingCommand::New(op) => {
                self.require_valid_new_command(op)?;
                let client = self.cluster().clients().next();
                let op = op.clone();
                Ok(self.add_command(Command { client, op }))
            }
        }
    }
}
