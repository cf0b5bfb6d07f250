//! Scripted runs that show what a protocol does with two competing buyers.

use serde::Deserialize;

use crate::protocol::{Cluster, LeaderId, Op, PValue, Phase, ProtocolOptions, Slot};
use crate::sim::{AcceptorSet, Action, DirectProposal, NewOrExistingCommand, Setup, State};
use crate::syntax::parse_action;
use crate::timeline::RunTree;

/// The display names of the commands that L0 and L1 propose.
pub const BUYER_NAMES: [&str; 2] = ["Ann", "Bob"];

/// The slot that the buyers compete for.
const SEAT: Slot = Slot(1);

/// The result of an [`Example`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Exactly one command is chosen.
    SoldOnce,
    /// Two different commands are chosen, which violates agreement.
    SoldTwice,
    /// No command can be chosen, although only one acceptor is down.
    NeverSold,
}

/// A scripted run, divided at the point that determines its outcome.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Example {
    /// The result of the run.
    pub outcome: Outcome,
    /// The steps before the note, in the action language.
    before: Vec<String>,
    /// A few words on what Paxos does at the dividing point.
    pub note: String,
    /// The steps after the note.
    #[serde(default)]
    after: Vec<String>,
    /// A sentence that explains the outcome.
    pub explanation: String,
}

impl Example {
    /// Returns the number of steps that come before the note.
    pub fn steps_before_note(&self) -> usize {
        self.before.len()
    }

    /// Runs the example under `options`, and returns its actions and the votes that they lead to.
    /// Returns `None` if one of its steps is not enabled.
    pub(super) fn actions_and_votes_under(
        &self,
        options: ProtocolOptions,
    ) -> Option<(Vec<Action>, Vec<PValueVotes>)> {
        let mut state =
            State::new(&competing_proposals_setup(options)).expect("the setup is valid");
        let mut actions = Vec::new();
        for step in self.before.iter().chain(&self.after) {
            let action = parse_action(step, &state.world).ok()?;
            state.apply(&action).ok()?;
            actions.push(action);
        }
        Some((actions, tally_votes(&state).collect()))
    }

    /// Returns a run at step 0 with the example's steps ahead of it.
    ///
    /// `options` must be the configuration that the example was written for.
    pub(super) fn to_run_tree(&self, options: ProtocolOptions) -> RunTree {
        let played = self.actions_and_votes_under(options.clone());
        let (actions, _) = played.expect("the tests play every example");
        let mut run = RunTree::new(competing_proposals_setup(options)).expect("the setup is valid");
        run.queue_actions(actions)
            .expect("the same actions were just applied");
        run
    }
}

/// The votes for one pvalue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PValueVotes {
    /// The pvalue that was voted for.
    pub pvalue: PValue,
    /// The acceptors that have ever accepted it.
    pub voters: AcceptorSet,
    /// Whether the voters form a quorum under the run's configuration.
    pub is_chosen: bool,
}

/// Returns the votes cast for the seat so far, in ballot order.
pub fn tally_votes(state: &State) -> impl Iterator<Item = PValueVotes> {
    let quorum = state.world.context().effective_quorum_size(Phase::Two);
    let votes = state.history().votes_in_slot(SEAT);
    votes.map(move |(pvalue, voters)| PValueVotes {
        pvalue: *pvalue,
        voters,
        is_chosen: voters.count() >= quorum,
    })
}

/// Returns a setup in which each leader has its own buyer to propose for the seat.
fn competing_proposals_setup(options: ProtocolOptions) -> Setup {
    let proposal = |(leader, buyer)| DirectProposal {
        leader: LeaderId(leader),
        slot: SEAT,
        command: NewOrExistingCommand::New(Op::Append {
            key: "row".to_owned(),
            value: format!("[{buyer}]"),
        }),
    };
    Setup {
        cluster: Cluster {
            replicas: 1,
            clients: 1,
            ..Cluster::default()
        },
        options,
        proposals: (0..).zip(BUYER_NAMES).map(proposal).collect(),
        ..Setup::default()
    }
}
