//! The deliberate bugs, each with the invariant that it breaks first. What they do to a process stands in `saboteur`.

use serde::{Deserialize, Serialize};

use super::StableField;
use super::config_value::choice;

choice! {
    /// A deliberate bug, by the name that it has in files, on the command line and on screen.
    Bug {
        /// An acceptor restarts knowing nothing. It breaks A1 and A3.
        Amnesia = "amnesia",
        /// An acceptor forgets in a crash what it accepted. It breaks A3.
        ForgetAccepted = "forget_accepted",
        /// An acceptor forgets in a crash what it promised. It breaks A1.
        ForgetBallot = "forget_ballot",
        /// An acceptor's promise doesn't tell what it accepted. It breaks D4.
        HideAccepted = "hide_accepted",
        /// An acceptor that promises a ballot forgets what it accepted. It breaks A3.
        PromiseForgets = "promise_forgets",
        /// One reply suffices for scouts. It breaks D6 and D9.
        ScoutQuorum1 = "scout_quorum_1",
        /// One reply suffices for commanders. It breaks D1.
        CommanderQuorum1 = "cmdr_quorum_1",
        /// Half of the replies suffices, which differs from a majority with an even number of acceptors. It breaks D6.
        HalfQuorum = "half_quorum",
        /// A leader ignores what the answers to its scout say was accepted. It breaks C2 and D9.
        IgnorePvalues = "ignore_pvals",
        /// A leader's own proposals win over what was accepted. It breaks C2 and D9.
        PreferOwnProposal = "own_first",
        /// Of what was accepted in a slot, a leader takes the lowest ballot's. It breaks C2 and D9.
        PmaxLowest = "pmax_lowest",
        /// Of what was accepted in a slot, a leader takes what it heard first. It breaks C2 and D9.
        PmaxFirst = "pmax_first",
        /// Of what was accepted in a slot, a leader takes what most promises report. It breaks C2 and D9.
        PmaxMostReported = "pmax_most",
        /// A leader takes all slots from the acceptor with the newest accept, as in Raft. It breaks C2 and D9.
        NewestLog = "newest_log",
        /// An acceptor adopts lower ballots, too. It breaks A1.
        AdoptLower = "adopt_lower",
        /// An acceptor also accepts pvalues of lower ballots than it has promised. It breaks A2.
        AcceptLower = "accept_lower",
        /// An acceptor that has accepted a command for a slot accepts no other there. It breaks no invariant, but a slot can stay
        /// open for ever.
        KeepFirstAccepted = "keep_first",
        /// A commander takes every answer for a vote, also one of another ballot. It breaks D1.
        RejectionIsVote = "lower_p2b_is_vote",
        /// A commander counts answers, not acceptors. It breaks D1.
        CountDuplicates = "count_dups",
        /// Ballots do not end with their leader, so two leaders can share one. It breaks D7.
        NoTiebreak = "no_tiebreak",
        /// A leader restarts with its first ballot. It breaks D7 and C1.
        ReuseBallot = "reuse_ballot",
        /// A proposal for a taken slot replaces the one there. It breaks C1.
        OverwriteProposal = "overwrite",
        /// A scout counts any answer of its own or a lower ballot, also answers to older scouts. It breaks C2.
        StaleP1b = "stale_p1b",
        /// A commander counts any answer about its slot in its ballot, also a refusal of an older p2a. It breaks D1.
        StaleP2b = "stale_p2b",
        /// A replica performs a command as often as it is decided. It breaks R3.
        NoDedup = "no_dedup",
        /// A replica forgets a command that lost its slot to another. It breaks no invariant, but a request can stay open.
        NoRepropose = "no_repropose",
    }
}

impl Bug {
    /// The rule that it switches off. Whatever speaks of a rule of Paxos uses this sentence.
    pub const fn violated_rule(self) -> &'static str {
        match self {
            Self::Amnesia => "an acceptor forgets nothing",
            Self::ForgetAccepted => StableField::AcceptorAccepted.rule(),
            Self::ForgetBallot => StableField::AcceptorBallotNum.rule(),
            Self::HideAccepted => "a promise tells what was accepted",
            Self::PromiseForgets => "an acceptor that promises forgets nothing",
            Self::ScoutQuorum1 => "a majority must promise",
            Self::CommanderQuorum1 => "a majority must accept in one ballot",
            Self::HalfQuorum => "half of the acceptors is no majority",
            Self::IgnorePvalues => "a new leader respects the past",
            Self::PreferOwnProposal => "what was accepted wins over a leader's own proposal",
            Self::PmaxLowest => "the highest ballot counts",
            Self::PmaxFirst => "the highest ballot counts, not the first answer",
            Self::PmaxMostReported => "the highest ballot counts, not what most promises report",
            Self::NewestLog => "each slot is decided by itself",
            Self::AdoptLower => "acceptors promise no lower ballot",
            Self::AcceptLower => "acceptors accept in the ballot promised last",
            Self::KeepFirstAccepted => "an acceptor may accept another command in a higher ballot",
            Self::RejectionIsVote => "a refusal isn't an accept",
            Self::CountDuplicates => "acceptors are counted, not answers",
            Self::NoTiebreak => "no two leaders share a ballot",
            Self::ReuseBallot => StableField::LeaderBallotNum.rule(),
            Self::OverwriteProposal => "the first proposal for a slot stays",
            Self::StaleP1b => "a scout counts only answers to itself",
            Self::StaleP2b => "a commander counts only answers to itself",
            Self::NoDedup => "a command is performed once",
            Self::NoRepropose => "a command that lost its slot is proposed again",
        }
    }

    /// The fields that are not in stable storage while it is played. Four bugs are nothing else.
    pub const fn volatile_fields(self) -> &'static [StableField] {
        match self {
            Self::Amnesia => &[
                StableField::AcceptorBallotNum,
                StableField::AcceptorAccepted,
            ],
            Self::ForgetAccepted => &[StableField::AcceptorAccepted],
            Self::ForgetBallot => &[StableField::AcceptorBallotNum],
            Self::ReuseBallot => &[StableField::LeaderBallotNum],
            _ => &[],
        }
    }
}
