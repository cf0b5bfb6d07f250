//! The eight kinds of questions. All are one idea: a small cluster, and a look at it.

use serde::{Deserialize, Serialize};
use strum::{Display, IntoStaticStr, VariantArray};

use crate::protocol::{MessageKind, ProcessId};
use crate::sim::rng::Rng;

use super::Misconception;
use super::run_builder::RunBuilder;
use super::{state_questions, trace_questions};

/// What a question asks.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Debug,
    Serialize,
    Deserialize,
    Display,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum QuestionKind {
    /// Messages reach an acceptor: what does its box say then?
    Acceptor,
    /// A leader has these promises: what must it propose?
    Leader,
    /// What is chosen?
    Chosen,
    /// These messages arrive: what is chosen in the end?
    PlayOut,
    /// Which message makes a value chosen?
    Message,
    /// What can a new leader still propose?
    Follows,
    /// Which line of a log does Paxos not allow?
    Log,
    /// Whose disk may not be lost?
    Disk,
}

impl QuestionKind {
    /// All variants, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the name used in files.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A question before it's known whether it's a good one.
pub(super) struct Draft {
    /// The run up to what is shown.
    pub(super) run: RunBuilder,
    /// What is shown of it, as text.
    pub(super) lines: Vec<String>,
    /// Whose boxes a picture of it shows; nobody's, if it would say less than the lines.
    pub(super) visible_processes: Vec<ProcessId>,
    /// Which messages the picture shows.
    pub(super) visible_messages: Option<MessageKind>,
    /// What is asked.
    pub(super) text: String,
    /// The answers that are offered, in their order.
    pub(super) choices: Vec<String>,
    /// What somebody answers who plays the rest of the run with its rules.
    pub(super) solve: Box<dyn Fn(&mut RunBuilder) -> String>,
    /// Why the right answer is right.
    pub(super) explanation: String,
}

impl Draft {
    /// What somebody answers who makes this mistake.
    pub(super) fn answer_under(&self, mistake: Misconception) -> String {
        (self.solve)(&mut self.run.clone().with_misconception(mistake))
    }
}

impl QuestionKind {
    /// The mistakes that it finds out best.
    pub const fn detects(self) -> &'static [Misconception] {
        use Misconception::{
            AddsUp, AllMustAnswer, Bound, Forgets, LastAccepted, LowerAccept, LowerPromise,
            MostReported, NewestLog, Oldest, OneAccept, OnePromise, OwnValue,
        };
        match self {
            Self::Acceptor => &[Bound, LowerPromise, LowerAccept, Forgets],
            Self::Leader => &[OwnValue, MostReported, Oldest, NewestLog, OnePromise],
            Self::Chosen => &[AddsUp, AllMustAnswer],
            Self::PlayOut => &[Forgets, LowerAccept],
            Self::Message => &[LowerAccept, OneAccept, AddsUp, LastAccepted],
            Self::Follows => &[Oldest, AllMustAnswer],
            Self::Log => &[LowerPromise, LowerAccept, OwnValue],
            Self::Disk => &[AllMustAnswer],
        }
    }

    /// A question by chance; `None` if the run was good for none. The same `offers` offer the same answers. It may find out the
    /// mistake that it aims at.
    pub(super) fn draft(
        self,
        rng: &mut Rng,
        offers: &mut Rng,
        aim: Option<Misconception>,
    ) -> Option<Draft> {
        match self {
            Self::Acceptor => state_questions::acceptor_state_question(rng, offers),
            Self::Leader => state_questions::leader_proposal_question(rng, offers, aim),
            Self::Chosen => state_questions::chosen_value_question(rng),
            Self::PlayOut => trace_questions::trace_outcome_question(rng),
            Self::Message => state_questions::deciding_message_question(rng),
            Self::Follows => state_questions::possible_proposals_question(rng, offers),
            Self::Log => trace_questions::invalid_log_line_question(rng, offers),
            Self::Disk => state_questions::disk_loss_question(rng),
        }
    }
}
