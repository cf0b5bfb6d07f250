//! The help pages, and the contents of the legend and the glossary. The FAQ searches those contents
//! too.

use strum::VariantArray;

/// A help page.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display, VariantArray)]
pub enum HelpPage {
    /// The key bindings.
    Keys,
    /// The symbols and colors in the picture of the cluster.
    Legend,
    /// The terms of the protocol.
    Glossary,
    /// The actions that can be typed on the command line, such as `crash A1`.
    Actions,
}

/// The symbols in the picture of the cluster, each with its meaning.
#[rustfmt::skip]
pub const LEGEND: &[(&str, &str)] = &[
    ("⟨0.1, 1, A⟩", "A pvalue: ballot 0.1, slot 1, command A."),
    ("0.1", "A ballot: round 0 of leader L1. It is drawn in L1's color."),
    ("filled title", "The leader in charge, or an acceptor at a leader's ballot."),
    ("reverse video", "Selected or just changed. Yellow marks a replaced proposal."),
    ("2▾ L1→A0 p2a", "Message 2, in flight on its way down. Pick it to deliver it."),
    ("p2a slots 6–9", "Four messages in one label. The oldest is delivered first."),
    ("filled message", "The next message, or the one that just caused a milestone."),
    ("─╮ ━┓ ╍┓", "A message's path: in flight, highlighted, or just delivered."),
    ("✗ rejects 0.0", "A red rejection can preempt ballot 0.0. A gray one cannot."),
    ("⊘ lost", "A message that was dropped, or sent where it can't arrive."),
    ("▿●● held", "Two messages, held until a node restarts or a link heals."),
    ("7● p1a +●● +9", "Each dot is a message. +9 means that 9 more items don't fit."),
    ("● ○ ○ 1 to go", "One reply counted, and one more needed. ✗ is a rejection."),
    ("ACTIVE  ●", "The leader believes its ballot is adopted (heavy border)."),
    ("outdated  ○", "It thinks it's active, but a quorum has a higher ballot."),
    ("PHASE 1  ?", "The leader is collecting promises. ↓ means preempted."),
    ("CONFLICT  ≠", "The replica's log differs from another's in some slot."),
    ("✗ CRASHED", "The node is down. Its box shows its disk. ~ means slow."),
    ("A (A) A? -A-", "In the log: performed, behind a gap, only proposed, skipped."),
    ("grid: ✓ · ✗ ●", "Voted, didn't vote, promised not to, or promised ballot n."),
];

/// The terms of the protocol, each with its meaning.
#[rustfmt::skip]
pub const GLOSSARY: &[(&str, &str)] = &[
    ("replica", "Keeps the log, performs its commands and answers clients."),
    ("leader", "Gets a ballot adopted, then gets commands accepted."),
    ("acceptor", "Adopts ballots and accepts pvalues: the protocol's memory."),
    ("slot", "A position in the replicated log."),
    ("ballot", "A round and a leader's id. Higher ballots preempt lower ones."),
    ("quorum", "Enough acceptors, usually a majority. Majorities overlap."),
    ("scout", "Runs phase 1, the election, for one ballot."),
    ("commander", "Runs phase 2 for one pvalue."),
    ("p1a, p1b", "A request to adopt a ballot, and the promise or rejection."),
    ("p2a, p2b", "A request to accept a pvalue, and the vote or rejection."),
    ("ballot_num", "The highest ballot an acceptor has adopted, or a leader's own."),
    ("accepted", "The pvalues that an acceptor has accepted."),
    ("proposals", "The command that a replica or leader wants in each slot."),
    ("pmax", "For each slot, the reported pvalue with the highest ballot."),
    ("chosen", "Accepted by a quorum in one ballot, even if no node knows it."),
    ("decided", "Known to be chosen, and announced to the replicas."),
    ("slot 1 again", "A new ballot repeats phase 2 for a slot that is chosen."),
    ("preempted", "Stopped by a reply that carries a higher ballot."),
    ("agreement", "The safety property: at most one command is chosen per slot."),
];
