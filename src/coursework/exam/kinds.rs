//! The kinds of exam question.

use serde::{Deserialize, Serialize};
use strum::{Display, VariantArray};

use crate::sim::rng::Rng;

use super::draft::Draft;
use super::misconception::Misconception;
use super::{acceptor_state_questions, trace_questions};

/// The subject of an exam question.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Debug,
    Serialize,
    Deserialize,
    Display,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum QuestionKind {
    /// An acceptor's state after it receives one or two messages.
    AcceptorState,
    /// The command that a leader must send in phase 2, given the promises it has.
    LeaderProposal,
    /// The chosen command, given the state of every acceptor.
    ChosenCommand,
    /// The chosen command after a sequence of deliveries.
    TraceOutcome,
    /// The `p2a` that would complete a quorum.
    DecidingMessage,
    /// The commands that a new leader might send, depending on its quorum.
    PossibleProposals,
    /// The first line of a log that violates the protocol.
    InvalidLogLine,
    /// The acceptors whose loss of stable storage would endanger a chosen command.
    DiskLoss,
}

impl QuestionKind {
    /// All kinds, in the order in which an exam asks them.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the misconceptions that this kind of question is good at revealing.
    pub const fn detectable_misconceptions(self) -> &'static [Misconception] {
        use Misconception as M;
        match self {
            Self::AcceptorState => &[
                M::AcceptOnlyOnce,
                M::PromiseLowerBallot,
                M::AcceptLowerBallot,
                M::PromiseForgetsVotes,
            ],
            Self::LeaderProposal => &[
                M::PreferOwnProposal,
                M::PreferMostReported,
                M::PreferLowestBallot,
                M::CopyNewestLog,
                M::OnePromiseSuffices,
            ],
            Self::ChosenCommand => &[M::SumVotesAcrossBallots, M::QuorumNeedsAll],
            Self::TraceOutcome => &[M::PromiseForgetsVotes, M::AcceptLowerBallot],
            Self::DecidingMessage => &[
                M::AcceptLowerBallot,
                M::OneVoteSuffices,
                M::SumVotesAcrossBallots,
                M::LatestVoteWins,
            ],
            Self::PossibleProposals => &[M::PreferLowestBallot, M::QuorumNeedsAll],
            Self::InvalidLogLine => &[
                M::PromiseLowerBallot,
                M::AcceptLowerBallot,
                M::PreferOwnProposal,
            ],
            Self::DiskLoss => &[M::QuorumNeedsAll],
        }
    }

    /// Makes one attempt at a question of this kind, preferably one that can reveal `target`.
    pub(super) fn draft_question(
        self,
        rng: &mut Rng,
        choice_rng: &mut Rng,
        target: Option<Misconception>,
    ) -> Option<Draft> {
        match self {
            Self::AcceptorState => {
                acceptor_state_questions::draft_acceptor_state_question(rng, choice_rng)
            }
            Self::LeaderProposal => {
                acceptor_state_questions::draft_leader_proposal_question(rng, choice_rng, target)
            }
            Self::ChosenCommand => acceptor_state_questions::draft_chosen_command_question(rng),
            Self::TraceOutcome => trace_questions::draft_trace_outcome_question(rng),
            Self::DecidingMessage => acceptor_state_questions::draft_deciding_message_question(rng),
            Self::PossibleProposals => Some(
                acceptor_state_questions::draft_possible_proposals_question(rng, choice_rng),
            ),
            Self::InvalidLogLine => trace_questions::draft_invalid_line_question(rng, choice_rng),
            Self::DiskLoss => acceptor_state_questions::draft_disk_loss_question(rng),
        }
    }
}
