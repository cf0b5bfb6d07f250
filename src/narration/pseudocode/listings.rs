//! The text of the listings.

use crate::protocol::{OnLowerP2b, OnPreempted};

use super::listing::{Block, Listing, caches_results, line, p2a_adopts_higher_ballots, traced};

/// Id of the lesson that demonstrates the common bugs.
const BUGS_LESSON: &str = "common-bugs";

/// All listings, in display order.
pub static LISTINGS: [&Listing; 15] = [
    &ACCEPTOR,
    &LEADER,
    &SCOUT,
    &COMMANDER,
    &REPLICA,
    &DEFINITIONS,
    &STABLE_STORAGE,
    &CLIENT_TIMER,
    &REPLICA_TIMER,
    &LEADER_TIMER,
    &STALL_RECOVERY,
    &ELECTION_TIMEOUT,
    &CLIENT,
    &STATE_REDUCTION,
    &RECONFIGURATION,
];

static ACCEPTOR: Listing = Listing {
    title: Some("Acceptor (we add `to b` and the slot in p2b)"),
    lines: &[
        traced(Block::OnP1a, "on p1a(b):").explained_in("acceptors", "p1a: adopting a ballot"),
        traced(Block::P1aCheck, "  if b > ballot_num: ballot_num := b")
            .explained_in("acceptors", "p1a with a lower ballot"),
        traced(Block::OnP1a, "  send p1b(ballot_num, accepted, to b)")
            .explained_in("preemption", "Try to get B chosen"),
        traced(Block::OnP2a, "on p2a(b, s, c):")
            .explained_in("acceptors", "p2a: accepting a pvalue"),
        traced(
            Block::P2aCheck,
            "  if b = ballot_num: accepted += (b, s, c)",
        )
        .with_variant(
            p2a_adopts_higher_ballots,
            "  if b >= ballot_num: adopt b; accepted += (b, s, c)",
        )
        .explained_in("acceptors", "p2a with a lower ballot"),
        traced(Block::OnP2a, "  send p2b(ballot_num, s, to b)")
            .explained_in("proposals", "A commander is preempted"),
    ],
};

static LEADER: Listing = Listing {
    title: Some("Leader (the paper describes ping and pong in prose)"),
    lines: &[
        traced(Block::StartElection, "to start an election:")
            .explained_in("leader-election", "The scout"),
        traced(
            Block::NextBallot,
            "  active := false; ballot_num := next higher ballot",
        )
        .explained_in("leader-election", "The next ballot"),
        traced(
            Block::StartElection,
            "  start scout: send p1a(ballot_num) to all",
        )
        .explained_in("leader-election", "The scout"),
        traced(Block::OnPropose, "on propose(s, c):").explained_in("proposals", "The commander"),
        traced(Block::SlotFreeCheck, "  if s not in proposals:")
            .explained_in("proposals", "A second proposal for the slot"),
        traced(Block::RecordProposal, "    proposals[s] := c")
            .explained_in("proposals", "The commander"),
        traced(
            Block::ActiveCheck,
            "    if active: start commander(ballot_num, s, c)",
        )
        .explained_in("roles", "A proposal reaches a passive leader"),
        traced(Block::OnAdopted, "on adopted(b, pvalues):")
            .explained_in("leader-election", "The scout"),
        traced(Block::AdoptedCheck, "  if b = ballot_num:"),
        traced(Block::Pmax, "    proposals := proposals <| pmax(pvalues)")
            .explained_in("preemption", "Conflicting pvalues"),
        traced(Block::Activate, "    start a commander for every proposal")
            .explained_in("preemption", "The pmax rule"),
        traced(Block::Activate, "    active := true")
            .explained_in("leader-election", "Make both leaders active"),
        traced(Block::OnPreempted, "on preempted(b):")
            .explained_in("proposals", "A commander is preempted"),
        traced(Block::PreemptedCheck, "  if b > ballot_num:"),
        traced(Block::Deactivate, "    active := false"),
        traced(
            Block::MonitorRival,
            "    rival := b; ping it until it times out",
        )
        .with_variant(
            |config| config.on_preempted == OnPreempted::Rescout,
            "    start an election at once",
        )
        .explained_in("dueling-leaders", "Wait and ping"),
        traced(Block::OnPing, "on ping(b):").explained_in("dueling-leaders", "Wait and ping"),
        traced(Block::SendPong, "  unless idle: reply with pong(b)"),
    ],
};

static SCOUT: Listing = Listing {
    title: Some("Scout"),
    lines: &[
        traced(Block::OnP1b, "on p1b(b', r, to b) from a:")
            .explained_in("leader-election", "The scout"),
        traced(Block::PromiseCheck, "  if b' = b:")
            .explained_in(BUGS_LESSON, "Make L0 propose A after B is chosen"),
        traced(Block::CountPromise, "    pvalues += r; waitfor -= a")
            .explained_in("preemption", "Try to get B chosen"),
        traced(Block::PromiseQuorumCheck, "    if |waitfor| < n/2:")
            .explained_in("leader-election", "Quorum intersection"),
        traced(
            Block::SendAdopted,
            "      send adopted(b, pvalues) to leader; exit",
        )
        .explained_in("leader-election", "The scout"),
        traced(Block::HigherP1bCheck, "  else if b' > b:")
            .explained_in("leader-election", "A rejection arrives first"),
        traced(
            Block::PreemptScout,
            "    send preempted(b') to leader; exit",
        ),
    ],
};

/// Has an extra branch for a lower ballot, which the paper's `else` treats like a higher one.
static COMMANDER: Listing = Listing {
    title: Some("Commander (we add the last line)"),
    lines: &[
        traced(
            Block::StartCommander,
            "commander(b, s, c): send p2a(b, s, c) to all",
        )
        .explained_in("proposals", "The commander"),
        traced(Block::OnP2b, "on p2b(b', s, to b) from a:"),
        traced(Block::VoteCheck, "  if b' = b:")
            .explained_in(BUGS_LESSON, "Get a rejection counted as a vote"),
        traced(Block::CountVote, "    waitfor -= a")
            .explained_in(BUGS_LESSON, "Get A decided with only one vote"),
        traced(Block::VoteQuorumCheck, "    if |waitfor| < n/2:")
            .explained_in(BUGS_LESSON, "Get both A and B decided"),
        traced(
            Block::SendDecision,
            "      send decision(s, c) to all replicas; exit",
        )
        .explained_in("proposals", "Accepted, chosen, decided"),
        traced(Block::HigherP2bCheck, "  else if b' > b:")
            .explained_in("proposals", "A commander is preempted"),
        traced(
            Block::PreemptCommander,
            "    send preempted(b') to leader; exit",
        ),
        traced(Block::LowerP2b, "  else: ignore it (the paper exits here)")
            .with_variant(
                |config| config.lower_p2b == OnLowerP2b::Exit,
                "  else: send preempted(b') to leader; exit",
            )
            .explained_in(BUGS_LESSON, "Get A chosen but not decided"),
    ],
};

static REPLICA: Listing = Listing {
    title: Some("Replica (we add learn and cached responses)"),
    lines: &[
        traced(Block::OnRequest, "on request(c):").explained_in("roles", "Request and propose"),
        traced(Block::RequestCheck, "  if c not in requests: requests += c").with_variant(
            caches_results,
            "  if c was performed: resend its response; return",
        ),
        traced(Block::QueueRequest, "  propose()").with_variant(
            caches_results,
            "  if c not in requests: requests += c; propose()",
        ),
        traced(Block::OnDecision, "on decision(s, c):")
            .explained_in("log-gaps", "Decisions out of order"),
        traced(
            Block::DecisionCheck,
            "  if s not in decisions: decisions[s] := c",
        ),
        traced(Block::PerformLoop, "  while slot_out in decisions:"),
        traced(
            Block::DisplacedCheck,
            "    if proposals[slot_out] is another command:",
        )
        .explained_in("proposals", "Get B chosen in four deliveries"),
        traced(Block::Requeue, "      requests += that command")
            .explained_in(BUGS_LESSON, "Make the replicas lose command B"),
        traced(Block::Perform, "    perform(decisions[slot_out])")
            .explained_in("log-gaps", "Why R0 must wait"),
        traced(Block::OnDecision, "  propose()"),
        traced(Block::Perform, "perform(c):"),
        traced(Block::DuplicateCheck, "  if an earlier slot has c: skip it")
            .explained_in(BUGS_LESSON, "Get A performed twice"),
        traced(
            Block::Apply,
            "  else: result[c] := apply(c); send it to client",
        )
        .explained_in("roles", "Decision and response"),
        traced(Block::Perform, "  slot_out += 1"),
        traced(Block::Propose, "propose():").explained_in("log-gaps", "Replicas assign slots"),
        traced(
            Block::WindowCheck,
            "  while requests and slot_in < slot_out + WINDOW:",
        )
        .explained_in("log-gaps", "The window"),
        traced(Block::UndecidedCheck, "    if slot_in not in decisions:"),
        traced(
            Block::AssignSlot,
            "      proposals[slot_in] := pop(requests)",
        ),
        traced(
            Block::SendProposal,
            "      send propose(slot_in, c) to all leaders",
        ),
        traced(Block::SendProposal, "    slot_in += 1"),
        traced(
            Block::OnLearn,
            "on learn(s): if s in decisions: reply with decision",
        )
        .explained_in("log-gaps", "Fill the gap in R0's log"),
    ],
};

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: Some("Initial state and notation"),
    lines: &[
        line("acceptor: ballot_num = none, accepted = {}")
            .explained_in("acceptors", "An acceptor's state"),
        line("leader: ballot_num = (0, leader id)").explained_in("leader-election", "Ballots"),
        line("scout(b), commander(b, s, c): waitfor = acceptors")
            .explained_in("pseudocode-tour", "Why waitfor is a set"),
        line("replica: slot_in = slot_out = 1").explained_in("log-gaps", "Replicas assign slots"),
        line("pmax(r): per slot, the highest ballot's command")
            .explained_in("preemption", "The pmax rule"),
        line("x <| y: all of y, and x for slots that y lacks"),
        line("to b: only b's scout or commander gets this reply")
            .explained_in(BUGS_LESSON, "Get a stale p2b counted as a vote"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: Some("Stable storage (the paper leaves the details open)"),
    lines: &[
        line("acceptor, before it replies:")
            .explained_in("stable-storage", "Reply first, write later?"),
        line("  write ballot_num and accepted to disk"),
        line("leader, before it sends p1a:")
            .explained_in("stable-storage", "A leader forgets its ballot"),
        line("  write ballot_num to disk"),
        line("leader, after a restart:"),
        line("  use a ballot higher than the one on disk"),
    ],
};

/// The client's retransmission timer. The paper leaves retransmission to the reader.
pub(super) static CLIENT_TIMER: Listing = Listing {
    title: Some("Client timer (not in the paper)"),
    lines: &[
        line("client, when its timer fires:")
            .explained_in("lost-message", "Clients retransmit too"),
        line("  for c without a response: resend request(c)"),
        line("replica, on request(c) that it has performed:"),
        line("  resend result[c] to the client").with_variant(
            |config| !caches_results(config),
            "  propose it again, as the paper does",
        ),
    ],
};

/// The replica's retransmission timer.
pub(super) static REPLICA_TIMER: Listing = Listing {
    title: Some("Replica timer (not in the paper)"),
    lines: &[
        line("replica, when its timer fires:")
            .explained_in("lost-message", "Get R1 to learn the decision"),
        line("  for s in proposals, not in decisions:"),
        line("    send propose(s, proposals[s]) to all leaders"),
        line("  known := max(slot_in, last decision)"),
        line("  for s < known, not in decisions: send learn(s)"),
    ],
};

/// The leader's retransmission timer.
pub(super) static LEADER_TIMER: Listing = Listing {
    title: Some("Leader timer (not in the paper)"),
    lines: &[
        line("leader, when its timer fires:")
            .explained_in("lost-message", "Get R0 to learn the decision"),
        line("  each scout: resend p1a to all in waitfor"),
        line("  each commander: resend p2a to all in waitfor"),
        line("    (a p2b with a lower ballot doesn't end it)").with_variant(
            |config| config.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any rejection ends it)",
        ),
    ],
};

/// Recovers from a decision that reached no replica, or from a missing promise.
static STALL_RECOVERY: Listing = Listing {
    title: Some("Recovery from a stalled slot (not in the paper)"),
    lines: &[
        line("active leader, if replicas keep proposing a slot:")
            .explained_in("lost-message", "A rejection with a lower ballot"),
        line("  start an election, and increase the timeout"),
    ],
};

/// The failure detector, which section 3 of the paper describes in prose.
pub(super) static ELECTION_TIMEOUT: Listing = Listing {
    title: Some("Failure detection (the paper describes it in prose)"),
    lines: &[
        line("leader, while neither active nor scouting:")
            .explained_in("dueling-leaders", "Crashed or slow?"),
        line("  ping the rival, or all other leaders if none"),
        line("  if no pong before the timeout: start an election"),
        line("  with back-off, each preemption extends the timeout"),
    ],
};

/// The client (paper, section 1). It appears only in execution traces.
static CLIENT: Listing = Listing {
    title: None,
    lines: &[
        traced(Block::Submit, "to submit c:"),
        traced(Block::Submit, "  send request(c) to all replicas"),
        traced(Block::OnResponse, "on response(c, result):"),
        traced(
            Block::FirstResponseCheck,
            "  if c not in responses: responses[c] := result",
        ),
    ],
};

/// State reduction (paper, section 4.1). It appears only in execution traces.
static STATE_REDUCTION: Listing = Listing {
    title: None,
    lines: &[traced(
        Block::DiscardPValues,
        "state reduction: discard slot s's other pvalues",
    )],
};

/// Reconfiguration (paper, Figure 1). It appears only in execution traces.
static RECONFIGURATION: Listing = Listing {
    title: None,
    lines: &[
        traced(
            Block::OnReconfiguration,
            "if c is a reconfiguration, decided in slot s:",
        ),
        traced(
            Block::NewConfiguration,
            "  from slot s + WINDOW: acceptors := c's acceptors",
        ),
        traced(
            Block::UnadoptedCheck,
            "if a configuration has not adopted ballot_num:",
        ),
        traced(
            Block::ScoutConfiguration,
            "  start scout: send p1a(ballot_num) to its members",
        ),
        traced(
            Block::DeferProposal,
            "  start no commander for its slots until it adopts",
        ),
    ],
};

#[cfg(test)]
mod tests {
    use strum::VariantArray;

    use super::*;

    #[test]
    fn every_block_is_in_exactly_one_listing() {
        for &block in Block::VARIANTS {
            let has_block =
                |listing: &&Listing| listing.lines.iter().any(|line| line.block == Some(block));
            assert_eq!(
                LISTINGS.into_iter().filter(has_block).count(),
                1,
                "{block:?}"
            );
        }
    }

    #[test]
    fn every_line_fits_on_a_slide() {
        for line in LISTINGS.iter().flat_map(|listing| listing.lines) {
            let variant = line.variant.map(|(_, text)| text);
            for text in variant.into_iter().chain([line.text]) {
                assert!(text.chars().count() <= 52, "{text}");
            }
        }
    }
}
