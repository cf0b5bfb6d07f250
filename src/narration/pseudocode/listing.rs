//! The structure of a pseudocode listing.

use crate::protocol::{OnDuplicateRequest, P2aRule, ProtocolConfig};

/// The pseudocode of one role or timer.
#[derive(Debug)]
pub struct Listing {
    /// Heading on the pseudocode page. A listing without one is left off that page.
    pub title: Option<&'static str>,
    /// The lines, indented by two spaces per level.
    pub lines: &'static [CodeLine],
}

/// A line of pseudocode.
#[derive(Clone, Copy, Debug)]
pub struct CodeLine {
    pub(super) text: &'static str,
    /// The text that replaces `text` in some protocol variants.
    pub(super) variant: Option<(ConfigPredicate, &'static str)>,
    /// `None` for a line that no message handler executes.
    pub(super) block: Option<CodeBlock>,
    /// The id of a lesson and the title of its page that shows why the line is needed. `None`
    /// means the same page as for the previous line.
    pub lesson_page: Option<(&'static str, &'static str)>,
}

type ConfigPredicate = fn(&ProtocolConfig) -> bool;

impl CodeLine {
    /// Returns the text of the line in the protocol variant that `config` selects.
    pub fn text(&self, config: &ProtocolConfig) -> &'static str {
        match self.variant {
            Some((applies, text)) if applies(config) => text,
            _ => self.text,
        }
    }

    pub(super) const fn with_lesson_page(
        mut self,
        lesson: &'static str,
        page: &'static str,
    ) -> Self {
        self.lesson_page = Some((lesson, page));
        self
    }

    pub(super) const fn with_variant_text(
        mut self,
        applies: ConfigPredicate,
        text: &'static str,
    ) -> Self {
        self.variant = Some((applies, text));
        self
    }
}

/// Returns a line that belongs to no block.
pub(super) const fn untraced_line(text: &'static str) -> CodeLine {
    CodeLine {
        text,
        variant: None,
        block: None,
        lesson_page: None,
    }
}

/// Returns a line that is executed whenever `block` is.
pub(super) const fn traced_line(block: CodeBlock, text: &'static str) -> CodeLine {
    CodeLine {
        block: Some(block),
        ..untraced_line(text)
    }
}

pub(super) fn p2a_adopts_higher_ballots(config: &ProtocolConfig) -> bool {
    config.p2a == P2aRule::AtLeast
}

pub(super) fn caches_results(config: &ProtocolConfig) -> bool {
    config.duplicate_request == OnDuplicateRequest::Answer
}

/// Lines of a handler that are always executed together.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(test, derive(strum::VariantArray))]
pub(super) enum CodeBlock {
    // Acceptor
    OnP1a,
    P1aCheck,
    OnP2a,
    P2aCheck,
    // Leader
    StartElection,
    NextBallot,
    OnPropose,
    SlotFreeCheck,
    RecordProposal,
    ActiveCheck,
    OnAdopted,
    AdoptedCheck,
    Pmax,
    Activate,
    OnPreempted,
    PreemptedCheck,
    Deactivate,
    MonitorRival,
    OnPing,
    SendPong,
    // Scout
    OnP1b,
    PromiseCheck,
    CountPromise,
    PromiseQuorumCheck,
    SendAdopted,
    HigherP1bCheck,
    PreemptScout,
    // Commander
    StartCommander,
    OnP2b,
    VoteCheck,
    CountVote,
    VoteQuorumCheck,
    SendDecision,
    HigherP2bCheck,
    PreemptCommander,
    LowerP2b,
    // Replica
    OnRequest,
    RequestCheck,
    QueueRequest,
    OnDecision,
    DecisionCheck,
    PerformLoop,
    DisplacedCheck,
    Requeue,
    Perform,
    DuplicateCheck,
    Apply,
    Propose,
    WindowCheck,
    UndecidedCheck,
    AssignSlot,
    SendProposal,
    OnLearn,
    // Client
    Submit,
    OnResponse,
    FirstResponseCheck,
    // State reduction
    DiscardPValues,
    // Reconfiguration
    OnReconfiguration,
    NewConfiguration,
    UnadoptedCheck,
    ScoutConfiguration,
    DeferProposal,
}
