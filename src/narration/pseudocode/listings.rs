//! The text of the listings.

use crate::protocol::{OnLowerP2b, OnPreempted};

use super::listing::{
    CodeBlock, Listing, caches_results, p2a_adopts_higher_ballots, traced_line, untraced_line,
};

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
        traced_line(CodeBlock::OnP1a, "on p1a(b):")
            .with_lesson_page("acceptors", "p1a: adopting a ballot"),
        traced_line(CodeBlock::P1aCheck, "  if b > ballot_num: ballot_num := b")
            .with_lesson_page("acceptors", "p1a with a lower ballot"),
        traced_line(CodeBlock::OnP1a, "  send p1b(ballot_num, accepted, to b)")
            .with_lesson_page("preemption", "Try to get B chosen"),
        traced_line(CodeBlock::OnP2a, "on p2a(b, s, c):")
            .with_lesson_page("acceptors", "p2a: accepting a pvalue"),
        traced_line(
            CodeBlock::P2aCheck,
            "  if b = ballot_num: accepted += (b, s, c)",
        )
        .with_variant_text(
            p2a_adopts_higher_ballots,
            "  if b >= ballot_num: adopt b; accepted += (b, s, c)",
        )
        .with_lesson_page("acceptors", "p2a with a lower ballot"),
        traced_line(CodeBlock::OnP2a, "  send p2b(ballot_num, s, to b)")
            .with_lesson_page("proposals", "A commander is preempted"),
    ],
};

static LEADER: Listing = Listing {
    title: Some("Leader (the paper describes ping and pong in prose)"),
    lines: &[
        traced_line(CodeBlock::StartElection, "to start an election:")
            .with_lesson_page("leader-election", "The scout"),
        traced_line(
            CodeBlock::NextBallot,
            "  active := false; ballot_num := next higher ballot",
        )
        .with_lesson_page("leader-election", "The next ballot"),
        traced_line(
            CodeBlock::StartElection,
            "  start scout: send p1a(ballot_num) to all",
        )
        .with_lesson_page("leader-election", "The scout"),
        traced_line(CodeBlock::OnPropose, "on propose(s, c):")
            .with_lesson_page("proposals", "The commander"),
        traced_line(CodeBlock::SlotFreeCheck, "  if s not in proposals:")
            .with_lesson_page("proposals", "A second proposal for the slot"),
        traced_line(CodeBlock::RecordProposal, "    proposals[s] := c")
            .with_lesson_page("proposals", "The commander"),
        traced_line(
            CodeBlock::ActiveCheck,
            "    if active: start commander(ballot_num, s, c)",
        )
        .with_lesson_page("roles", "A proposal reaches a passive leader"),
        traced_line(CodeBlock::OnAdopted, "on adopted(b, pvalues):")
            .with_lesson_page("leader-election", "The scout"),
        traced_line(CodeBlock::AdoptedCheck, "  if b = ballot_num:"),
        traced_line(
            CodeBlock::Pmax,
            "    proposals := proposals <| pmax(pvalues)",
        )
        .with_lesson_page("preemption", "Conflicting pvalues"),
        traced_line(
            CodeBlock::Activate,
            "    start a commander for every proposal",
        )
        .with_lesson_page("preemption", "The pmax rule"),
        traced_line(CodeBlock::Activate, "    active := true")
            .with_lesson_page("leader-election", "Make both leaders active"),
        traced_line(CodeBlock::OnPreempted, "on preempted(b):")
            .with_lesson_page("proposals", "A commander is preempted"),
        traced_line(CodeBlock::PreemptedCheck, "  if b > ballot_num:"),
        traced_line(CodeBlock::Deactivate, "    active := false"),
        traced_line(
            CodeBlock::MonitorRival,
            "    rival := b; ping it until it times out",
        )
        .with_variant_text(
            |config| config.on_preempted == OnPreempted::Rescout,
            "    start an election at once",
        )
        .with_lesson_page("dueling-leaders", "Wait and ping"),
        traced_line(CodeBlock::OnPing, "on ping(b):")
            .with_lesson_page("dueling-leaders", "Wait and ping"),
        traced_line(CodeBlock::SendPong, "  unless idle: reply with pong(b)"),
    ],
};

static SCOUT: Listing = Listing {
    title: Some("Scout"),
    lines: &[
        traced_line(CodeBlock::OnP1b, "on p1b(b', r, to b) from a:")
            .with_lesson_page("leader-election", "The scout"),
        traced_line(CodeBlock::PromiseCheck, "  if b' = b:")
            .with_lesson_page(BUGS_LESSON, "Make L0 propose A after B is chosen"),
        traced_line(CodeBlock::CountPromise, "    pvalues += r; waitfor -= a")
            .with_lesson_page("preemption", "Try to get B chosen"),
        traced_line(CodeBlock::PromiseQuorumCheck, "    if |waitfor| < n/2:")
            .with_lesson_page("leader-election", "Quorum intersection"),
        traced_line(
            CodeBlock::SendAdopted,
            "      send adopted(b, pvalues) to leader; exit",
        )
        .with_lesson_page("leader-election", "The scout"),
        traced_line(CodeBlock::HigherP1bCheck, "  else if b' > b:")
            .with_lesson_page("leader-election", "A rejection arrives first"),
        traced_line(
            CodeBlock::PreemptScout,
            "    send preempted(b') to leader; exit",
        ),
    ],
};

/// Has an extra branch for a lower ballot, which the paper's `else` treats like a higher one.
static COMMANDER: Listing = Listing {
    title: Some("Commander (we add the last line)"),
    lines: &[
        traced_line(
            CodeBlock::StartCommander,
            "commander(b, s, c): send p2a(b, s, c) to all",
        )
        .with_lesson_page("proposals", "The commander"),
        traced_line(CodeBlock::OnP2b, "on p2b(b', s, to b) from a:"),
        traced_line(CodeBlock::VoteCheck, "  if b' = b:")
            .with_lesson_page(BUGS_LESSON, "Get a rejection counted as a vote"),
        traced_line(CodeBlock::CountVote, "    waitfor -= a")
            .with_lesson_page(BUGS_LESSON, "Get A decided with only one vote"),
        traced_line(CodeBlock::VoteQuorumCheck, "    if |waitfor| < n/2:")
            .with_lesson_page(BUGS_LESSON, "Get both A and B decided"),
        traced_line(
            CodeBlock::SendDecision,
            "      send decision(s, c) to all replicas; exit",
        )
        .with_lesson_page("proposals", "Accepted, chosen, decided"),
        traced_line(CodeBlock::HigherP2bCheck, "  else if b' > b:")
            .with_lesson_page("proposals", "A commander is preempted"),
        traced_line(
            CodeBlock::PreemptCommander,
            "    send preempted(b') to leader; exit",
        ),
        traced_line(
            CodeBlock::LowerP2b,
            "  else: ignore it (the paper exits here)",
        )
        .with_variant_text(
            |config| config.lower_p2b == OnLowerP2b::Exit,
            "  else: send preempted(b') to leader; exit",
        )
        .with_lesson_page(BUGS_LESSON, "Get A chosen but not decided"),
    ],
};

static REPLICA: Listing = Listing {
    title: Some("Replica (we add learn and cached responses)"),
    lines: &[
        traced_line(CodeBlock::OnRequest, "on request(c):")
            .with_lesson_page("roles", "Request and propose"),
        traced_line(
            CodeBlock::RequestCheck,
            "  if c not in requests: requests += c",
        )
        .with_variant_text(
            caches_results,
            "  if c was performed: resend its response; return",
        ),
        traced_line(CodeBlock::QueueRequest, "  propose()").with_variant_text(
            caches_results,
            "  if c not in requests: requests += c; propose()",
        ),
        traced_line(CodeBlock::OnDecision, "on decision(s, c):")
            .with_lesson_page("log-gaps", "Decisions out of order"),
        traced_line(
            CodeBlock::DecisionCheck,
            "  if s not in decisions: decisions[s] := c",
        ),
        traced_line(CodeBlock::PerformLoop, "  while slot_out in decisions:"),
        traced_line(
            CodeBlock::DisplacedCheck,
            "    if proposals[slot_out] is another command:",
        )
        .with_lesson_page("proposals", "Get B chosen in four deliveries"),
        traced_line(CodeBlock::Requeue, "      requests += that command")
            .with_lesson_page(BUGS_LESSON, "Make the replicas lose command B"),
        traced_line(CodeBlock::Perform, "    perform(decisions[slot_out])")
            .with_lesson_page("log-gaps", "Why R0 must wait"),
        traced_line(CodeBlock::OnDecision, "  propose()"),
        traced_line(CodeBlock::Perform, "perform(c):"),
        traced_line(
            CodeBlock::DuplicateCheck,
            "  if an earlier slot has c: skip it",
        )
        .with_lesson_page(BUGS_LESSON, "Get A performed twice"),
        traced_line(
            CodeBlock::Apply,
            "  else: result[c] := apply(c); send it to client",
        )
        .with_lesson_page("roles", "Decision and response"),
        traced_line(CodeBlock::Perform, "  slot_out += 1"),
        traced_line(CodeBlock::Propose, "propose():")
            .with_lesson_page("log-gaps", "Replicas assign slots"),
        traced_line(
            CodeBlock::WindowCheck,
            "  while requests and slot_in < slot_out + WINDOW:",
        )
        .with_lesson_page("log-gaps", "The window"),
        traced_line(
            CodeBlock::UndecidedCheck,
            "    if slot_in not in decisions:",
        ),
        traced_line(
            CodeBlock::AssignSlot,
            "      proposals[slot_in] := pop(requests)",
        ),
        traced_line(
            CodeBlock::SendProposal,
            "      send propose(slot_in, c) to all leaders",
        ),
        traced_line(CodeBlock::SendProposal, "    slot_in += 1"),
        traced_line(
            CodeBlock::OnLearn,
            "on learn(s): if s in decisions: reply with decision",
        )
        .with_lesson_page("log-gaps", "Fill the gap in R0's log"),
    ],
};

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: Some("Initial state and notation"),
    lines: &[
        untraced_line("acceptor: ballot_num = none, accepted = {}")
            .with_lesson_page("acceptors", "An acceptor's state"),
        untraced_line("leader: ballot_num = (0, leader id)")
            .with_lesson_page("leader-election", "Ballots"),
        untraced_line("scout(b), commander(b, s, c): waitfor = acceptors")
            .with_lesson_page("pseudocode-tour", "Why waitfor is a set"),
        untraced_line("replica: slot_in = slot_out = 1")
            .with_lesson_page("log-gaps", "Replicas assign slots"),
        untraced_line("pmax(r): per slot, the highest ballot's command")
            .with_lesson_page("preemption", "The pmax rule"),
        untraced_line("x <| y: all of y, and x for slots that y lacks"),
        untraced_line("to b: only b's scout or commander gets this reply")
            .with_lesson_page(BUGS_LESSON, "Get a stale p2b counted as a vote"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: Some("Stable storage (the paper leaves the details open)"),
    lines: &[
        untraced_line("acceptor, before it replies:")
            .with_lesson_page("stable-storage", "Reply first, write later?"),
        untraced_line("  write ballot_num and accepted to disk"),
        untraced_line("leader, before it sends p1a:")
            .with_lesson_page("stable-storage", "A leader forgets its ballot"),
        untraced_line("  write ballot_num to disk"),
        untraced_line("leader, after a restart:"),
        untraced_line("  use a ballot higher than the one on disk"),
    ],
};

/// The client's retransmission timer. The paper leaves retransmission to the reader.
pub(super) static CLIENT_TIMER: Listing = Listing {
    title: Some("Client timer (not in the paper)"),
    lines: &[
        untraced_line("client, when its timer fires:")
            .with_lesson_page("lost-message", "Clients retransmit too"),
        untraced_line("  for c without a response: resend request(c)"),
        untraced_line("replica, on request(c) that it has performed:"),
        untraced_line("  resend result[c] to the client").with_variant_text(
            |config| !caches_results(config),
            "  propose it again, as the paper does",
        ),
    ],
};

/// The replica's retransmission timer.
pub(super) static REPLICA_TIMER: Listing = Listing {
    title: Some("Replica timer (not in the paper)"),
    lines: &[
        untraced_line("replica, when its timer fires:")
            .with_lesson_page("lost-message", "Get R1 to learn the decision"),
        untraced_line("  for s in proposals, not in decisions:"),
        untraced_line("    send propose(s, proposals[s]) to all leaders"),
        untraced_line("  known := max(slot_in, last decision)"),
        untraced_line("  for s < known, not in decisions: send learn(s)"),
    ],
};

/// The leader's retransmission timer.
pub(super) static LEADER_TIMER: Listing = Listing {
    title: Some("Leader timer (not in the paper)"),
    lines: &[
        untraced_line("leader, when its timer fires:")
            .with_lesson_page("lost-message", "Get R0 to learn the decision"),
        untraced_line("  each scout: resend p1a to all in waitfor"),
        untraced_line("  each commander: resend p2a to all in waitfor"),
        untraced_line("    (a p2b with a lower ballot doesn't end it)").with_variant_text(
            |config| config.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any rejection ends it)",
        ),
    ],
};

/// Recovers from a decision that reached no replica, or from a missing promise.
static STALL_RECOVERY: Listing = Listing {
    title: Some("Recovery from a stalled slot (not in the paper)"),
    lines: &[
        untraced_line("active leader, if replicas keep proposing a slot:")
            .with_lesson_page("lost-message", "A rejection with a lower ballot"),
        untraced_line("  start an election, and increase the timeout"),
    ],
};

/// The failure detector, which section 3 of the paper describes in prose.
pub(super) static ELECTION_TIMEOUT: Listing = Listing {
    title: Some("Failure detection (the paper describes it in prose)"),
    lines: &[
        untraced_line("leader, while neither active nor scouting:")
            .with_lesson_page("dueling-leaders", "Crashed or slow?"),
        untraced_line("  ping the rival, or all other leaders if none"),
        untraced_line("  if no pong before the timeout: start an election"),
        untraced_line("  with back-off, each preemption extends the timeout"),
    ],
};

/// The client (paper, section 1). It appears only in execution traces.
static CLIENT: Listing = Listing {
    title: None,
    lines: &[
        traced_line(CodeBlock::Submit, "to submit c:"),
        traced_line(CodeBlock::Submit, "  send request(c) to all replicas"),
        traced_line(CodeBlock::OnResponse, "on response(c, result):"),
        traced_line(
            CodeBlock::FirstResponseCheck,
            "  if c not in responses: responses[c] := result",
        ),
    ],
};

/// State reduction (paper, section 4.1). It appears only in execution traces.
static STATE_REDUCTION: Listing = Listing {
    title: None,
    lines: &[traced_line(
        CodeBlock::DiscardPValues,
        "state reduction: discard slot s's other pvalues",
    )],
};

/// Reconfiguration (paper, Figure 1). It appears only in execution traces.
static RECONFIGURATION: Listing = Listing {
    title: None,
    lines: &[
        traced_line(
            CodeBlock::OnReconfiguration,
            "if c is a reconfiguration, decided in slot s:",
        ),
        traced_line(
            CodeBlock::NewConfiguration,
            "  from slot s + WINDOW: acceptors := c's acceptors",
        ),
        traced_line(
            CodeBlock::UnadoptedCheck,
            "if a configuration has not adopted ballot_num:",
        ),
        traced_line(
            CodeBlock::ScoutConfiguration,
            "  start scout: send p1a(ballot_num) to its members",
        ),
        traced_line(
            CodeBlock::DeferProposal,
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
        for &block in CodeBlock::VARIANTS {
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
