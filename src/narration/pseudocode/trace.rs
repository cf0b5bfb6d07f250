//! Maps each handler branch to the pseudocode that it executes and the values to show next to it.

use std::fmt;

use crate::narration::notation::{LabelLength, pvalue_label};
use crate::narration::view_options::ViewOptions;
use crate::protocol::{
    Ballot, CommandId, Configuration, Context, HandlerBranch as Branch, PValue, Phase, ProcessId,
    Slot, Tally,
};
use crate::sim::Step;
use crate::sim::format::{ballot_num, comma_separated};

use super::listing::{Block, caches_results, p2a_adopts_higher_ballots};

/// The values that an executed line compared or assigned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Annotation {
    /// The values as text: `0.1 > 0.0`.
    pub values: String,
    /// Whether the line's condition held, or `None` if the values are not a condition.
    pub holds: Option<bool>,
}

impl fmt::Display for Annotation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let holds = match self.holds {
            Some(true) => "yes: ",
            Some(false) => "no: ",
            None => "",
        };
        write!(f, "{holds}{}", self.values)
    }
}

/// One execution of a block.
pub(super) struct Execution {
    pub(super) block: Block,
    pub(super) annotation: Option<Annotation>,
}

impl Block {
    const fn runs(self) -> Execution {
        Execution {
            block: self,
            annotation: None,
        }
    }

    fn shows(self, values: String) -> Execution {
        let annotation = Some(Annotation {
            values,
            holds: None,
        });
        Execution {
            block: self,
            annotation,
        }
    }

    fn tests(self, holds: bool, values: String) -> Execution {
        let annotation = Some(Annotation {
            values,
            holds: Some(holds),
        });
        Execution {
            block: self,
            annotation,
        }
    }

    fn tests_equal(self, left: Option<Ballot>, right: Ballot) -> Execution {
        self.tests(
            left == Some(right),
            format!("{} = {right}", ballot_num(left)),
        )
    }

    fn tests_greater(self, left: Option<Ballot>, right: Ballot) -> Execution {
        self.tests(
            left > Some(right),
            format!("{} > {right}", ballot_num(left)),
        )
    }
}

/// Traces the branches of one step.
#[derive(Clone, Copy)]
pub(super) struct Tracer<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) step: &'a Step,
}

impl<'a> Tracer<'a> {
    /// Returns the blocks that `branch` executed.
    #[expect(clippy::too_many_lines, reason = "one exhaustive table")]
    pub(super) fn trace(self, branch: Branch) -> Vec<Execution> {
        use Block as B;
        let name = |command| self.view.command_name(command);
        match branch {
            // Acceptor
            Branch::P1aAdopt {
                ballot,
                before: own,
            }
            | Branch::P1aReject {
                ballot,
                ballot_num: own,
            } => {
                let values = format!("{ballot} > {}", ballot_num(own));
                vec![
                    B::OnP1a.runs(),
                    B::P1aCheck.tests(Some(ballot) > own, values),
                ]
            }
            Branch::P2aAccept {
                pvalue,
                before: own,
            }
            | Branch::P2aReject {
                pvalue,
                ballot_num: own,
            } => {
                vec![B::OnP2a.runs(), self.p2a_check(pvalue.ballot, own)]
            }
            Branch::PValueDiscarded { .. } => vec![B::DiscardPValues.runs()],

            // Leader
            Branch::SpawnScout { ballot } => vec![B::StartElection.runs(), next_ballot(ballot)],
            Branch::ProposeNew { slot, active, .. } => vec![
                B::OnPropose.runs(),
                self.slot_free_check(slot),
                B::RecordProposal.runs(),
                B::ActiveCheck.tests(active, format!("active = {active}")),
            ],
            Branch::ProposeSlotTaken { slot, .. } => {
                vec![B::OnPropose.runs(), self.slot_free_check(slot)]
            }
            Branch::Adopted { ballot } => vec![
                B::OnAdopted.runs(),
                B::AdoptedCheck.tests_equal(Some(ballot), ballot),
                B::Pmax.runs(),
                B::Activate.runs(),
            ],
            Branch::AdoptedStale { ballot, ballot_num } => {
                vec![
                    B::OnAdopted.runs(),
                    B::AdoptedCheck.tests_equal(Some(ballot), ballot_num),
                ]
            }
            Branch::Pmax { accepted, own } => vec![self.pmax(accepted, own)],
            Branch::Preempted { by, ballot_num } => vec![
                B::OnPreempted.runs(),
                B::PreemptedCheck.tests_greater(by, ballot_num),
                B::Deactivate.runs(),
                B::MonitorRival.runs(),
            ],
            Branch::PreemptedStale { by, ballot_num } => {
                vec![
                    B::OnPreempted.runs(),
                    B::PreemptedCheck.tests_greater(by, ballot_num),
                ]
            }
            Branch::PingSent { rival } => vec![B::MonitorRival.shows(format!("rival = {rival}"))],
            Branch::PongReceived { rival, .. } => {
                vec![B::MonitorRival.shows(format!("rival = {}", ballot_num(rival)))]
            }
            Branch::PingIgnored { .. } => vec![B::OnPing.runs()],
            Branch::PingAnswered { .. } => vec![B::OnPing.runs(), B::SendPong.runs()],

            // Scout
            Branch::P1bCounted {
                ballot,
                ballot_num,
                count,
                ..
            } => vec![
                B::OnP1b.runs(),
                B::PromiseCheck.tests_equal(ballot_num, ballot),
                B::CountPromise.runs(),
                self.quorum_check(Phase::One, count),
            ],
            Branch::P1bQuorum { .. } => vec![B::SendAdopted.runs()],
            Branch::P1bPreempted { ballot, by, .. } => vec![
                B::OnP1b.runs(),
                B::PromiseCheck.tests_equal(by, ballot),
                B::HigherP1bCheck.tests_greater(by, ballot),
                B::PreemptScout.runs(),
            ],
            Branch::P1bWithoutScout { ballot, .. } => {
                vec![B::OnP1b.shows(format!("no scout for {ballot}"))]
            }

            // Commander
            Branch::SpawnCommander { pvalue } => vec![B::StartCommander.shows(self.pvalue(pvalue))],
            Branch::P2bCounted {
                pvalue,
                ballot_num,
                count,
                ..
            } => vec![
                B::OnP2b.runs(),
                B::VoteCheck.tests_equal(ballot_num, pvalue.ballot),
                B::CountVote.runs(),
                self.quorum_check(Phase::Two, count),
            ],
            Branch::P2bQuorum { .. } => vec![B::SendDecision.runs()],
            Branch::P2bPreempted { pvalue, by, .. } => rejection(pvalue, by, B::PreemptCommander),
            Branch::P2bLower {
                pvalue, ballot_num, ..
            } => rejection(pvalue, ballot_num, B::LowerP2b),
            Branch::P2bWithoutCommander { pvalue, .. } => {
                vec![B::OnP2b.shows(format!("no commander for {}", self.pvalue(pvalue)))]
            }

            // Replica
            Branch::RequestQueued { command } => vec![
                B::OnRequest.runs(),
                self.request_check(command, true),
                B::QueueRequest.runs(),
                B::Propose.runs(),
                self.full_window().unwrap_or(B::WindowCheck.runs()),
            ],
            Branch::RequestAlreadyQueued { command } => {
                vec![
                    B::OnRequest.runs(),
                    self.request_check(command, false),
                    B::QueueRequest.runs(),
                ]
            }
            Branch::RequestAlreadyPerformed { command } => vec![
                B::OnRequest.runs(),
                B::RequestCheck.tests(true, format!("{} was performed", name(command))),
            ],
            Branch::ReplicaPropose { slot, command } => vec![
                B::Propose.runs(),
                B::WindowCheck.runs(),
                B::UndecidedCheck.tests(true, self.entry(slot, None)),
                B::AssignSlot.shows(format!("slot {slot} := {}", name(command))),
                B::SendProposal.runs(),
            ],
            Branch::DecisionNew { slot, command } => vec![
                B::OnDecision.runs(),
                B::DecisionCheck.tests(true, format!("slot {slot} := {}", name(command))),
            ],
            Branch::DecisionKnown { slot, known, .. } => {
                vec![
                    B::OnDecision.runs(),
                    B::DecisionCheck.tests(false, self.entry(slot, Some(known))),
                ]
            }
            Branch::ProposalDisplaced { slot, command, by } => vec![
                B::PerformLoop.runs(),
                B::DisplacedCheck.tests(
                    true,
                    format!("slot {slot}: {} ≠ {}", name(command), name(by)),
                ),
                B::Requeue.runs(),
            ],
            Branch::Perform { slot, command } => vec![
                B::PerformLoop.tests(true, self.entry(slot, Some(command))),
                B::Perform.runs(),
                B::Apply.runs(),
            ],
            Branch::SkipDuplicate {
                slot,
                command,
                earlier,
            } => vec![
                B::PerformLoop.tests(true, self.entry(slot, Some(command))),
                B::Perform.runs(),
                B::DuplicateCheck.tests(true, format!("in slot {earlier}")),
            ],
            Branch::Learn { slot, known } => {
                vec![B::OnLearn.tests(known.is_some(), self.entry(slot, known))]
            }

            // Client
            Branch::ClientRequest { .. } => vec![B::Submit.runs()],
            Branch::ClientResponse { command, first } => {
                let adjective = if first { "first" } else { "duplicate" };
                let values = format!("{adjective} response to {}", name(command));
                vec![
                    B::OnResponse.runs(),
                    B::FirstResponseCheck.tests(first, values),
                ]
            }

            // Reconfiguration
            Branch::Reconfigure { configuration } => {
                let values = format!(
                    "slot {}: {}",
                    configuration.first_slot(),
                    self.members(configuration)
                );
                vec![
                    B::OnReconfiguration.runs(),
                    B::NewConfiguration.shows(values),
                ]
            }
            Branch::ScoutConfiguration { configuration, .. } => {
                vec![
                    B::UnadoptedCheck.runs(),
                    B::ScoutConfiguration.shows(self.members(configuration)),
                ]
            }
            Branch::ProposalDeferred { .. } => {
                vec![B::UnadoptedCheck.runs(), B::DeferProposal.runs()]
            }
        }
    }

    fn context(self) -> &'a Context {
        self.step.after.world.context()
    }

    fn pvalue(self, pvalue: PValue) -> String {
        pvalue_label(self.view, pvalue, LabelLength::Full)
    }

    fn members(self, configuration: Configuration) -> String {
        comma_separated(self.context().acceptors_of(configuration))
    }

    /// Returns `slot 1: A` or `slot 1: none`.
    fn entry(self, slot: Slot, command: Option<CommandId>) -> String {
        match command {
            Some(command) => format!("slot {slot}: {}", self.view.command_name(command)),
            None => format!("slot {slot}: none"),
        }
    }

    fn p2a_check(self, ballot: Ballot, own: Option<Ballot>) -> Execution {
        let (holds, relation) = if p2a_adopts_higher_ballots(&self.context().config) {
            (Some(ballot) >= own, '≥')
        } else {
            (Some(ballot) == own, '=')
        };
        Block::P2aCheck.tests(holds, format!("{ballot} {relation} {}", ballot_num(own)))
    }

    /// Looks at the leader rather than the branch, because a bug can overwrite a proposal.
    fn slot_free_check(self, slot: Slot) -> Execution {
        let leader = self.step.leader_before_and_after();
        let proposal = leader.and_then(|[before, _]| before.proposals.get(&slot).copied());
        Block::SlotFreeCheck.tests(proposal.is_none(), self.entry(slot, proposal))
    }

    fn pmax(self, accepted: PValue, own: Option<CommandId>) -> Execution {
        let PValue { slot, ballot, .. } = accepted;
        let name = self.view.command_name(accepted.command);
        Block::Pmax.shows(match own {
            None => format!("slot {slot} := {name} from {ballot}"),
            Some(own) if own == accepted.command => format!("slot {slot}: {name} from {ballot}"),
            Some(own) => format!("{} → {name} from {ballot}", self.entry(slot, Some(own))),
        })
    }

    /// Evaluates `|waitfor| < n/2`, or `|waitfor| ≤ n - quorum` if the quorum is not a majority.
    fn quorum_check(self, phase: Phase, tally: Tally) -> Execution {
        let waiting = usize::from(tally.waitfor_len);
        let acceptors = usize::from(self.context().cluster.acceptors);
        let quorum = self.context().quorum_size(phase);
        let half = acceptors / 2;
        let values = if quorum != half + 1 {
            format!("{waiting} ≤ {acceptors} - {quorum}")
        } else if acceptors.is_multiple_of(2) {
            format!("{waiting} < {half}")
        } else {
            format!("{waiting} < {half}.5")
        };
        let block = match phase {
            Phase::One => Block::PromiseQuorumCheck,
            Phase::Two => Block::VoteQuorumCheck,
        };
        block.tests(waiting + quorum <= acceptors, values)
    }

    fn request_check(self, command: CommandId, is_new: bool) -> Execution {
        let (holds, state) = match (caches_results(&self.context().config), is_new) {
            (true, _) => (false, "not performed"),
            (false, true) => (true, "is new"),
            (false, false) => (false, "is queued"),
        };
        let name = self.view.command_name(command);
        Block::RequestCheck.tests(holds, format!("{name} {state}"))
    }

    /// A replica that queues a command and does not propose it has reached the end of its window.
    fn full_window(self) -> Option<Execution> {
        let mut branches = self.step.branches();
        if branches.any(|branch| matches!(branch, Branch::ReplicaPropose { .. })) {
            return None;
        }
        let ProcessId::Replica(id) = self.step.action.message()?.to else {
            return None;
        };
        let replica = &self.step.after.world.replica(id)?.state;
        let window = self.context().config.window;
        let values = format!("{} < {} + {window}", replica.slot_in, replica.slot_out);
        Some(Block::WindowCheck.tests(false, values))
    }
}

fn next_ballot(ballot: Ballot) -> Execution {
    Block::NextBallot.shows(match ballot.seqnum {
        0 => format!("ballot_num = {ballot} (initial)"),
        _ => format!("ballot_num := {ballot}"),
    })
}

/// Traces a `p2b` whose `ballot_num` differs from the commander's, which ends in `outcome`.
fn rejection(pvalue: PValue, ballot_num: Option<Ballot>, outcome: Block) -> Vec<Execution> {
    vec![
        Block::OnP2b.runs(),
        Block::VoteCheck.tests_equal(ballot_num, pvalue.ballot),
        Block::HigherP2bCheck.tests_greater(ballot_num, pvalue.ballot),
        outcome.runs(),
    ]
}
