//! Summarizes a run one ballot at a time, as the solution to an exam question would: whom the
//! leader hears from, what it proposes, and who votes.

use std::collections::BTreeMap;

use crate::engine::protocol::{
    AcceptorBranch, AcceptorSet, Ballot, CommandId, CommanderBranch, Configuration, HandlerBranch,
    LeaderBranch, LeaderId, PValue, ProcessId, ScoutBranch,
};
use crate::engine::sim::{Action, Event, Machine, World};

/// What happens to the first slot in one ballot, during the summarized steps.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BallotSummary {
    /// The ballot and its command.
    pub pvalue: PValue,
    /// How the leader came to propose it, or `None` if it did so before these steps.
    pub origin: Option<ProposalOrigin>,
    /// The acceptors that vote for it in these steps.
    pub voters: AcceptorSet,
    /// The index of the step in which the last of them votes.
    pub last_step: usize,
}

/// What leads up to the proposal of a ballot, as far as it happens in the summarized steps.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct ProposalOrigin {
    /// The earlier proposal that the leader loses in a restart.
    pub forgotten: Option<CommandId>,
    /// The acceptors whose promises the scout counts. It is empty if these steps add none.
    pub heard: AcceptorSet,
    /// The ballot of the highest vote that they report.
    pub reported: Option<Ballot>,
}

/// Replays `actions` from `start`, and summarizes each ballot in which they lead to a vote for the
/// first slot, from the lowest up. With a bug or a reconfiguration, only the votes are reliable.
pub fn summarize_ballots(start: &World, actions: &[Action]) -> Vec<BallotSummary> {
    let mut world = start.clone();
    let mut recorder = Recorder::default();
    for (step, action) in actions.iter().enumerate() {
        if let Action::Restart(machine) = *action {
            recorder.record_restart(&world, machine);
        }
        for event in world.apply(action).unwrap_or_default() {
            if let Event::Executed { process, branch } = event {
                recorder.record_branch(&world, step, process, branch);
            }
        }
    }
    recorder.ballots.into_values().collect()
}

#[derive(Default)]
struct Recorder {
    /// The proposal that each leader has lost since it last proposed.
    forgotten: BTreeMap<LeaderId, CommandId>,
    /// What has happened so far in each ballot whose leader has yet to propose.
    elections: BTreeMap<Ballot, ProposalOrigin>,
    proposals: BTreeMap<PValue, ProposalOrigin>,
    ballots: BTreeMap<PValue, BallotSummary>,
}

impl Recorder {
    fn record_restart(&mut self, before: &World, machine: Machine) {
        let slot = before.context().options.first_slot;
        for leader in before.cluster().leaders() {
            if Machine::hosting(leader.into(), before.cluster()) == machine
                && let Some(&command) = before.leader_state(leader).proposals.get(&slot)
            {
                self.forgotten.insert(leader, command);
            }
        }
    }

    fn record_branch(
        &mut self,
        after: &World,
        step: usize,
        process: ProcessId,
        branch: HandlerBranch,
    ) {
        let slot = after.context().options.first_slot;
        if let HandlerBranch::Scout(ScoutBranch::P1bCounted { ballot, waitfor }) = branch {
            let members = after.context().acceptors_of(Configuration::Initial);
            self.elections.entry(ballot).or_default().heard =
                members.filter(|acceptor| !waitfor.contains(acceptor));
        } else if let HandlerBranch::Leader(LeaderBranch::Pmax { accepted, .. }) = branch
            && let ProcessId::Leader(leader) = process
            && accepted.slot == slot
        {
            let ballot = after.leader_state(leader).ballot_num;
            self.elections.entry(ballot).or_default().reported = Some(accepted.ballot);
        } else if let HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) = branch
            && pvalue.slot == slot
        {
            let mut origin = self.elections.remove(&pvalue.ballot).unwrap_or_default();
            origin.forgotten = self.forgotten.remove(&pvalue.ballot.leader);
            self.proposals.insert(pvalue, origin);
        } else if let HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }) = branch
            && let ProcessId::Acceptor(acceptor) = process
            && pvalue.slot == slot
        {
            let summary = self.ballots.entry(pvalue).or_insert(BallotSummary {
                pvalue,
                origin: self.proposals.get(&pvalue).copied(),
                voters: AcceptorSet::default(),
                last_step: step,
            });
            summary.voters.insert(acceptor);
            summary.last_step = step;
        }
    }
}
