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
    /// How the leader got its command, or `None` if it proposed before these steps.
    pub origin: Option<ProposalOrigin>,
    /// The acceptors that vote for `pvalue` in these steps.
    pub voters: AcceptorSet,
    /// The index of the last step in which an acceptor votes for `pvalue`.
    pub last_step: usize,
}

/// How a leader arrives at the command that it proposes. Only the summarized steps are covered.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct ProposalOrigin {
    /// The leader's earlier proposal, if a restart makes the leader forget it.
    pub forgotten_command: Option<CommandId>,
    /// The acceptors whose promises the scout counts. Empty if no promise arrives in these steps.
    pub heard_from: AcceptorSet,
    /// The ballot of the highest vote that those promises report.
    pub highest_reported_ballot: Option<Ballot>,
}

/// Replays `actions` from `start`, and summarizes each ballot that gains a vote for the first slot,
/// lowest ballot first. With a bug or a reconfiguration, only the votes are reliable.
pub fn summarize_ballots(start: &World, actions: &[Action]) -> Vec<BallotSummary> {
    let mut world = start.clone();
    let mut summarizer = Summarizer::default();
    for (step, action) in actions.iter().enumerate() {
        if let Action::Restart(machine) = *action {
            summarizer.record_restart(&world, machine);
        }
        for event in world.apply(action).unwrap_or_default() {
            if let Event::Executed { process, branch } = event {
                summarizer.record_branch(&world, step, process, branch);
            }
        }
    }
    summarizer.ballots.into_values().collect()
}

#[derive(Default)]
struct Summarizer {
    /// The proposal that each leader has forgotten in a restart since it last proposed.
    forgotten_commands: BTreeMap<LeaderId, CommandId>,
    /// What has happened so far in each ballot whose leader has yet to propose.
    origins_in_progress: BTreeMap<Ballot, ProposalOrigin>,
    finished_origins: BTreeMap<PValue, ProposalOrigin>,
    ballots: BTreeMap<PValue, BallotSummary>,
}

impl Summarizer {
    fn record_restart(&mut self, before: &World, machine: Machine) {
        let slot = before.context().options.first_slot;
        for leader in before.cluster().leaders() {
            if Machine::hosting(leader.into(), before.cluster()) == machine
                && let Some(&command) = before.leader_state(leader).proposals.get(&slot)
            {
                self.forgotten_commands.insert(leader, command);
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
            self.origins_in_progress.entry(ballot).or_default().heard_from =
                members.filter(|acceptor| !waitfor.contains(acceptor));
        } else if let HandlerBranch::Leader(LeaderBranch::Pmax { accepted, .. }) = branch
            && let ProcessId::Leader(leader) = process
            && accepted.slot == slot
        {
            let ballot = after.leader_state(leader).ballot_num;
            self.origins_in_progress.entry(ballot).or_default().highest_reported_ballot =
                Some(accepted.ballot);
        } else if let HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) = branch
            && pvalue.slot == slot
        {
            let mut origin = self.origins_in_progress.remove(&pvalue.ballot).unwrap_or_default();
            origin.forgotten_command = self.forgotten_commands.remove(&pvalue.ballot.leader);
            self.finished_origins.insert(pvalue, origin);
        } else if let HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }) = branch
            && let ProcessId::Acceptor(acceptor) = process
            && pvalue.slot == slot
        {
            let summary = self.ballots.entry(pvalue).or_insert(BallotSummary {
                pvalue,
                origin: self.finished_origins.get(&pvalue).copied(),
                voters: AcceptorSet::default(),
                last_step: step,
            });
            summary.voters.insert(acceptor);
            summary.last_step = step;
        }
    }
}
