//! Maps each handler branch to the pseudocode that it executes and the values to show next to it.

use std::fmt;

use crate::narration::notation::{LabelLength, pvalue_label};
use crate::narration::view_options::ViewOptions;
use crate::protocol::{
    Ballot, CommandId, Configuration, HandlerBranch as Branch, PValue, Phase, ProcessId,
    ProtocolContext, QuorumProgress, Slot,
};
use crate::sim::Step;
use crate::sim::format::{comma_separated, format_ballot_num};

use super::listing::{CodeBlock, caches_results, p2a_adopts_higher_ballots};

/// The values that an executed line compared or assigned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ValueAnnotation {
    /// The values as text: `0.1 > 0.0`.
    pub values: String,
    /// Whether the line's condition held, or `None` if the values are not a condition.
    pub holds: Option<bool>,
}

impl fmt::Display for ValueAnnotation {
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
pub(super) struct BlockExecution {
    pub(super) block: CodeBlock,
    pub(super) annotation: Option<ValueAnnotation>,
}

impl CodeBlock {
    const fn executed(self) -> BlockExecution {
        BlockExecution {
            block: self,
            annotation: None,
        }
    }

    fn executed_with_values(self, values: String) -> BlockExecution {
        let annotation = Some(ValueAnnotation {
            values,
            holds: None,
        });
        BlockExecution {
            block: self,
            annotation,
        }
    }

    fn executed_with_condition(self, holds: bool, values: String) -> BlockExecution {
        let annotation = Some(ValueAnnotation {
            values,
            holds: Some(holds),
        });
        BlockExecution {
            block: self,
            annotation,
        }
    }

    fn executed_showing_ballot_equality(
        self,
        left: Option<Ballot>,
        right: Ballot,
    ) -> BlockExecution {
        self.executed_with_condition(
            left == Some(right),
            format!("{} = {right}", format_ballot_num(left)),
        )
    }

    fn executed_showing_ballot_greater(
        self,
        left: Option<Ballot>,
        right: Ballot,
    ) -> BlockExecution {
        self.executed_with_condition(
            left > Some(right),
            format!("{} > {right}", format_ballot_num(left)),
        )
    }
}

/// Traces the branches of one step.
#[derive(Clone, Copy)]
pub(super) struct BranchTracer<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) step: &'a Step,
}

impl<'a> BranchTracer<'a> {
    /// Returns the blocks that `branch` executed.
    #[expect(clippy::too_many_lines, reason = "one exhaustive table")]
    pub(super) fn trace_branch(self, branch: Branch) -> Vec<BlockExecution> {
        use CodeBlock as B;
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
                let values = format!("{ballot} > {}", format_ballot_num(own));
                vec![
                    B::OnP1a.executed(),
                    B::P1aCheck.executed_with_condition(Some(ballot) > own, values),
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
                vec![
                    B::OnP2a.executed(),
                    self.trace_p2a_check(pvalue.ballot, own),
                ]
            }
            Branch::PValueDiscarded { .. } => vec![B::DiscardPValues.executed()],

            // Leader
            Branch::SpawnScout { ballot } => {
                vec![B::StartElection.executed(), trace_next_ballot(ballot)]
            }
            Branch::ProposeNew { slot, active, .. } => vec![
                B::OnPropose.executed(),
                self.trace_slot_free_check(slot),
                B::RecordProposal.executed(),
                B::ActiveCheck.executed_with_condition(active, format!("active = {active}")),
            ],
            Branch::ProposeSlotTaken { slot, .. } => {
                vec![B::OnPropose.executed(), self.trace_slot_free_check(slot)]
            }
            Branch::Adopted { ballot } => vec![
                B::OnAdopted.executed(),
                B::AdoptedCheck.executed_showing_ballot_equality(Some(ballot), ballot),
                B::Pmax.executed(),
                B::Activate.executed(),
            ],
            Branch::AdoptedStale { ballot, ballot_num } => {
                vec![
                    B::OnAdopted.executed(),
                    B::AdoptedCheck.executed_showing_ballot_equality(Some(ballot), ballot_num),
                ]
            }
            Branch::Pmax { accepted, own } => vec![self.trace_pmax(accepted, own)],
            Branch::Preempted { by, ballot_num } => vec![
                B::OnPreempted.executed(),
                B::PreemptedCheck.executed_showing_ballot_greater(by, ballot_num),
                B::Deactivate.executed(),
                B::MonitorRival.executed(),
            ],
            Branch::PreemptedStale { by, ballot_num } => {
                vec![
                    B::OnPreempted.executed(),
                    B::PreemptedCheck.executed_showing_ballot_greater(by, ballot_num),
                ]
            }
            Branch::PingSent { rival } => {
                vec![B::MonitorRival.executed_with_values(format!("rival = {rival}"))]
            }
            Branch::PongReceived { rival, .. } => {
                vec![
                    B::MonitorRival
                        .executed_with_values(format!("rival = {}", format_ballot_num(rival))),
                ]
            }
            Branch::PingIgnored { .. } => vec![B::OnPing.executed()],
            Branch::PingAnswered { .. } => vec![B::OnPing.executed(), B::SendPong.executed()],

            // Scout
            Branch::P1bCounted {
                ballot,
                ballot_num,
                count,
                ..
            } => vec![
                B::OnP1b.executed(),
                B::PromiseCheck.executed_showing_ballot_equality(ballot_num, ballot),
                B::CountPromise.executed(),
                self.trace_quorum_check(Phase::One, count),
            ],
            Branch::P1bQuorum { .. } => vec![B::SendAdopted.executed()],
            Branch::P1bPreempted { ballot, by, .. } => vec![
                B::OnP1b.executed(),
                B::PromiseCheck.executed_showing_ballot_equality(by, ballot),
                B::HigherP1bCheck.executed_showing_ballot_greater(by, ballot),
                B::PreemptScout.executed(),
            ],
            Branch::P1bWithoutScout { ballot, .. } => {
                vec![B::OnP1b.executed_with_values(format!("no scout for {ballot}"))]
            }

            // Commander
            Branch::SpawnCommander { pvalue } => {
                vec![B::StartCommander.executed_with_values(self.format_pvalue(pvalue))]
            }
            Branch::P2bCounted {
                pvalue,
                ballot_num,
                count,
                ..
            } => vec![
                B::OnP2b.executed(),
                B::VoteCheck.executed_showing_ballot_equality(ballot_num, pvalue.ballot),
                B::CountVote.executed(),
                self.trace_quorum_check(Phase::Two, count),
            ],
            Branch::P2bQuorum { .. } => vec![B::SendDecision.executed()],
            Branch::P2bPreempted { pvalue, by, .. } => {
                trace_p2b_rejection(pvalue, by, B::PreemptCommander)
            }
            Branch::P2bLower {
                pvalue, ballot_num, ..
            } => trace_p2b_rejection(pvalue, ballot_num, B::LowerP2b),
            Branch::P2bWithoutCommander { pvalue, .. } => {
                vec![B::OnP2b.executed_with_values(format!(
                    "no commander for {}",
                    self.format_pvalue(pvalue)
                ))]
            }

            // Replica
            Branch::RequestQueued { command } => vec![
                B::OnRequest.executed(),
                self.trace_request_check(command, true),
                B::QueueRequest.executed(),
                B::Propose.executed(),
                self.trace_full_window()
                    .unwrap_or(B::WindowCheck.executed()),
            ],
            Branch::RequestAlreadyQueued { command } => {
                vec![
                    B::OnRequest.executed(),
                    self.trace_request_check(command, false),
                    B::QueueRequest.executed(),
                ]
            }
            Branch::RequestAlreadyPerformed { command } => vec![
                B::OnRequest.executed(),
                B::RequestCheck
                    .executed_with_condition(true, format!("{} was performed", name(command))),
            ],
            Branch::ReplicaPropose { slot, command } => vec![
                B::Propose.executed(),
                B::WindowCheck.executed(),
                B::UndecidedCheck.executed_with_condition(true, self.format_slot_entry(slot, None)),
                B::AssignSlot.executed_with_values(format!("slot {slot} := {}", name(command))),
                B::SendProposal.executed(),
            ],
            Branch::DecisionNew { slot, command } => vec![
                B::OnDecision.executed(),
                B::DecisionCheck
                    .executed_with_condition(true, format!("slot {slot} := {}", name(command))),
            ],
            Branch::DecisionKnown { slot, known, .. } => {
                vec![
                    B::OnDecision.executed(),
                    B::DecisionCheck
                        .executed_with_condition(false, self.format_slot_entry(slot, Some(known))),
                ]
            }
            Branch::ProposalDisplaced { slot, command, by } => vec![
                B::PerformLoop.executed(),
                B::DisplacedCheck.executed_with_condition(
                    true,
                    format!("slot {slot}: {} ≠ {}", name(command), name(by)),
                ),
                B::Requeue.executed(),
            ],
            Branch::Perform { slot, command } => vec![
                B::PerformLoop
                    .executed_with_condition(true, self.format_slot_entry(slot, Some(command))),
                B::Perform.executed(),
                B::Apply.executed(),
            ],
            Branch::SkipDuplicate {
                slot,
                command,
                earlier,
            } => vec![
                B::PerformLoop
                    .executed_with_condition(true, self.format_slot_entry(slot, Some(command))),
                B::Perform.executed(),
                B::DuplicateCheck.executed_with_condition(true, format!("in slot {earlier}")),
            ],
            Branch::Learn { slot, known } => {
                vec![
                    B::OnLearn.executed_with_condition(
                        known.is_some(),
                        self.format_slot_entry(slot, known),
                    ),
                ]
            }

            // Client
            Branch::ClientRequest { .. } => vec![B::Submit.executed()],
            Branch::ClientResponse { command, first } => {
                let adjective = if first { "first" } else { "duplicate" };
                let values = format!("{adjective} response to {}", name(command));
                vec![
                    B::OnResponse.executed(),
                    B::FirstResponseCheck.executed_with_condition(first, values),
                ]
            }

            // Reconfiguration
            Branch::Reconfigure { configuration } => {
                let values = format!(
                    "slot {}: {}",
                    configuration.first_slot(),
                    self.format_configuration_acceptors(configuration)
                );
                vec![
                    B::OnReconfiguration.executed(),
                    B::NewConfiguration.executed_with_values(values),
                ]
            }
            Branch::ScoutConfiguration { configuration, .. } => {
                vec![
                    B::UnadoptedCheck.executed(),
                    B::ScoutConfiguration
                        .executed_with_values(self.format_configuration_acceptors(configuration)),
                ]
            }
            Branch::ProposalDeferred { .. } => {
                vec![B::UnadoptedCheck.executed(), B::DeferProposal.executed()]
            }
        }
    }

    fn protocol_context(self) -> &'a ProtocolContext {
        self.step.after.world.context()
    }

    fn format_pvalue(self, pvalue: PValue) -> String {
        pvalue_label(self.view, pvalue, LabelLength::Full)
    }

    fn format_configuration_acceptors(self, configuration: Configuration) -> String {
        comma_separated(self.protocol_context().acceptors_of(configuration))
    }

    /// Returns `slot 1: A` or `slot 1: none`.
    fn format_slot_entry(self, slot: Slot, command: Option<CommandId>) -> String {
        match command {
            Some(command) => format!("slot {slot}: {}", self.view.command_name(command)),
            None => format!("slot {slot}: none"),
        }
    }

    fn trace_p2a_check(self, ballot: Ballot, own: Option<Ballot>) -> BlockExecution {
        let (holds, relation) = if p2a_adopts_higher_ballots(&self.protocol_context().config) {
            (Some(ballot) >= own, '≥')
        } else {
            (Some(ballot) == own, '=')
        };
        CodeBlock::P2aCheck.executed_with_condition(
            holds,
            format!("{ballot} {relation} {}", format_ballot_num(own)),
        )
    }

    /// Looks at the leader rather than the branch, because a bug can overwrite a proposal.
    fn trace_slot_free_check(self, slot: Slot) -> BlockExecution {
        let leader = self.step.leader_before_and_after();
        let proposal = leader.and_then(|[before, _]| before.proposals.get(&slot).copied());
        CodeBlock::SlotFreeCheck
            .executed_with_condition(proposal.is_none(), self.format_slot_entry(slot, proposal))
    }

    fn trace_pmax(self, accepted: PValue, own: Option<CommandId>) -> BlockExecution {
        let PValue { slot, ballot, .. } = accepted;
        let name = self.view.command_name(accepted.command);
        CodeBlock::Pmax.executed_with_values(match own {
            None => format!("slot {slot} := {name} from {ballot}"),
            Some(own) if own == accepted.command => format!("slot {slot}: {name} from {ballot}"),
            Some(own) => format!(
                "{} → {name} from {ballot}",
                self.format_slot_entry(slot, Some(own))
            ),
        })
    }

    /// Evaluates `|waitfor| < n/2`, or `|waitfor| ≤ n - quorum` if the quorum is not a majority.
    fn trace_quorum_check(self, phase: Phase, tally: QuorumProgress) -> BlockExecution {
        let waiting = usize::from(tally.waitfor_len);
        let acceptors = usize::from(self.protocol_context().cluster.acceptors);
        let quorum = self.protocol_context().quorum_size(phase);
        let half = acceptors / 2;
        let values = if quorum != half + 1 {
            format!("{waiting} ≤ {acceptors} - {quorum}")
        } else if acceptors.is_multiple_of(2) {
            format!("{waiting} < {half}")
        } else {
            format!("{waiting} < {half}.5")
        };
        let block = match phase {
            Phase::One => CodeBlock::PromiseQuorumCheck,
            Phase::Two => CodeBlock::VoteQuorumCheck,
        };
        block.executed_with_condition(waiting + quorum <= acceptors, values)
    }

    fn trace_request_check(self, command: CommandId, is_new: bool) -> BlockExecution {
        let (holds, state) = match (caches_results(&self.protocol_context().config), is_new) {
            (true, _) => (false, "not performed"),
            (false, true) => (true, "is new"),
            (false, false) => (false, "is queued"),
        };
        let name = self.view.command_name(command);
        CodeBlock::RequestCheck.executed_with_condition(holds, format!("{name} {state}"))
    }

    /// A replica that queues a command and does not propose it has reached the end of its window.
    fn trace_full_window(self) -> Option<BlockExecution> {
        let mut branches = self.step.handler_branches();
        if branches.any(|branch| matches!(branch, Branch::ReplicaPropose { .. })) {
            return None;
        }
        let ProcessId::Replica(id) = self.step.action.envelope()?.to else {
            return None;
        };
        let replica = &self.step.after.world.replica(id)?.state;
        let window = self.protocol_context().config.window;
        let values = format!("{} < {} + {window}", replica.slot_in, replica.slot_out);
        Some(CodeBlock::WindowCheck.executed_with_condition(false, values))
    }
}

fn trace_next_ballot(ballot: Ballot) -> BlockExecution {
    CodeBlock::NextBallot.executed_with_values(match ballot.seqnum {
        0 => format!("ballot_num = {ballot} (initial)"),
        _ => format!("ballot_num := {ballot}"),
    })
}

/// Traces a `p2b` whose `ballot_num` differs from the commander's, which ends in `outcome`.
fn trace_p2b_rejection(
    pvalue: PValue,
    ballot_num: Option<Ballot>,
    outcome: CodeBlock,
) -> Vec<BlockExecution> {
    vec![
        CodeBlock::OnP2b.executed(),
        CodeBlock::VoteCheck.executed_showing_ballot_equality(ballot_num, pvalue.ballot),
        CodeBlock::HigherP2bCheck.executed_showing_ballot_greater(ballot_num, pvalue.ballot),
        outcome.executed(),
    ]
}
