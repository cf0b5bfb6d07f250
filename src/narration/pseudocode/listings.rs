//! The text of the listings.

use crate::protocol::{OnLowerP2b, OnPreempted};

use super::annotations::{self as annotate, caches_results, p2a_adopts_higher_ballots};
use super::{Listing, line};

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
    title: "Acceptor (we add `to b` and the slot in p2b)",
    lines: &[
        line("on p1a(b):", &["acceptor.p1a."]).explained_in("acceptors", "p1a: adopting a ballot"),
        line("  if b > ballot_num: ballot_num := b", &["acceptor.p1a."])
            .explained_in("acceptors", "p1a with a lower ballot")
            .annotated(annotate::p1a_ballot),
        line("  send p1b(ballot_num, accepted, to b)", &["acceptor.p1a."])
            .explained_in("preemption", "Try to get B chosen"),
        line("on p2a(b, s, c):", &["acceptor.p2a."])
            .explained_in("acceptors", "p2a: accepting a pvalue"),
        line(
            "  if b = ballot_num: accepted += (b, s, c)",
            &["acceptor.p2a."],
        )
        .with_variants(&[(
            p2a_adopts_higher_ballots,
            "  if b >= ballot_num: adopt b; accepted += (b, s, c)",
        )])
        .explained_in("acceptors", "p2a with a lower ballot")
        .annotated(annotate::p2a_ballot),
        line("  send p2b(ballot_num, s, to b)", &["acceptor.p2a."])
            .explained_in("proposals", "A commander is preempted"),
    ],
};

static LEADER: Listing = Listing {
    title: "Leader (the paper describes ping and pong in prose)",
    lines: &[
        line("to start an election:", &["leader.elect"])
            .explained_in("leader-election", "The scout"),
        line(
            "  active := false; ballot_num := next higher ballot",
            &["leader.elect"],
        )
        .explained_in("leader-election", "The next ballot")
        .annotated(annotate::new_ballot),
        line(
            "  start scout: send p1a(ballot_num) to all",
            &["leader.elect"],
        )
        .explained_in("leader-election", "The scout"),
        line("on propose(s, c):", &["leader.propose."]).explained_in("proposals", "The commander"),
        line("  if s not in proposals:", &["leader.propose."])
            .explained_in("proposals", "A second proposal for the slot")
            .annotated(annotate::slot_is_free),
        line("    proposals[s] := c", &["leader.propose.new"])
            .explained_in("proposals", "The commander"),
        line(
            "    if active: start commander(ballot_num, s, c)",
            &["leader.propose.new"],
        )
        .explained_in("roles", "A proposal reaches a passive leader")
        .annotated(annotate::is_active),
        line(
            "on adopted(b, pvalues):",
            &["leader.adopted", "leader.adopted.stale"],
        )
        .explained_in("leader-election", "The scout"),
        line(
            "  if b = ballot_num:",
            &["leader.adopted", "leader.adopted.stale"],
        )
        .annotated(annotate::adopted_ballot),
        line(
            "    proposals := proposals <| pmax(pvalues)",
            &["leader.adopted", "leader.pmax"],
        )
        .explained_in("preemption", "Conflicting pvalues")
        .annotated(annotate::pmax),
        line(
            "    start a commander for every proposal",
            &["leader.adopted"],
        )
        .explained_in("preemption", "The pmax rule"),
        line("    active := true", &["leader.adopted"])
            .explained_in("leader-election", "Make both leaders active"),
        line(
            "on preempted(b):",
            &["leader.preempted", "leader.preempted.stale"],
        )
        .explained_in("proposals", "A commander is preempted"),
        line(
            "  if b > ballot_num:",
            &["leader.preempted", "leader.preempted.stale"],
        )
        .annotated(annotate::preempting_ballot),
        line("    active := false", &["leader.preempted"]),
        line(
            "    rival := b; ping it until it times out",
            &["leader.preempted", "leader.ping", "leader.pong"],
        )
        .with_variants(&[(
            |config| config.on_preempted == OnPreempted::Rescout,
            "    start an election at once",
        )])
        .explained_in("dueling-leaders", "Wait and ping")
        .annotated(annotate::rival),
        line("on ping(b):", &["leader.ping.answer", "leader.ping.ignore"])
            .explained_in("dueling-leaders", "Wait and ping"),
        line("  unless idle: reply with pong(b)", &["leader.ping.answer"]),
    ],
};

static SCOUT: Listing = Listing {
    title: "Scout",
    lines: &[
        line("on p1b(b', r, to b) from a:", &["scout."])
            .explained_in("leader-election", "The scout")
            .annotated(annotate::missing_scout),
        line("  if b' = b:", &["scout.p1b."])
            .explained_in(BUGS_LESSON, "Make L0 propose A after B is chosen")
            .annotated(annotate::p1b_matches),
        line("    pvalues += r; waitfor -= a", &["scout.p1b.count"])
            .explained_in("preemption", "Try to get B chosen"),
        line(
            "    if |waitfor| < n/2:",
            &["scout.p1b.count", "scout.p1b.majority"],
        )
        .explained_in("leader-election", "Quorum intersection")
        .annotated(annotate::scout_quorum),
        line(
            "      send adopted(b, pvalues) to leader; exit",
            &["scout.p1b.majority"],
        )
        .explained_in("leader-election", "The scout"),
        line("  else if b' > b:", &["scout.p1b.preempted"])
            .explained_in("leader-election", "A rejection arrives first")
            .annotated(annotate::p1b_is_higher),
        line(
            "    send preempted(b') to leader; exit",
            &["scout.p1b.preempted"],
        ),
    ],
};

/// Has an extra branch for a lower ballot, which the paper's `else` treats like a higher one.
static COMMANDER: Listing = Listing {
    title: "Commander (we add the last line)",
    lines: &[
        line(
            "commander(b, s, c): send p2a(b, s, c) to all",
            &["leader.spawn_commander"],
        )
        .explained_in("proposals", "The commander")
        .annotated(annotate::new_commander),
        line("on p2b(b', s, to b) from a:", &["commander."]).annotated(annotate::missing_commander),
        line("  if b' = b:", &["commander.p2b."])
            .explained_in(BUGS_LESSON, "Get a rejection counted as a vote")
            .annotated(annotate::p2b_matches),
        line("    waitfor -= a", &["commander.p2b.count"])
            .explained_in(BUGS_LESSON, "Get A decided with only one vote"),
        line(
            "    if |waitfor| < n/2:",
            &["commander.p2b.count", "commander.p2b.majority"],
        )
        .explained_in(BUGS_LESSON, "Get both A and B decided")
        .annotated(annotate::commander_quorum),
        line(
            "      send decision(s, c) to all replicas; exit",
            &["commander.p2b.majority"],
        )
        .explained_in("proposals", "Accepted, chosen, decided"),
        line(
            "  else if b' > b:",
            &["commander.p2b.preempted", "commander.p2b.lower"],
        )
        .explained_in("proposals", "A commander is preempted")
        .annotated(annotate::p2b_is_higher),
        line(
            "    send preempted(b') to leader; exit",
            &["commander.p2b.preempted"],
        ),
        line(
            "  else: ignore it (the paper exits here)",
            &["commander.p2b.lower"],
        )
        .with_variants(&[(
            |config| config.lower_p2b == OnLowerP2b::Exit,
            "  else: send preempted(b') to leader; exit",
        )])
        .explained_in(BUGS_LESSON, "Get A chosen but not decided"),
    ],
};

static REPLICA: Listing = Listing {
    title: "Replica (we add learn and cached responses)",
    lines: &[
        line("on request(c):", &["replica.request."]).explained_in("roles", "Request and propose"),
        line(
            "  if c not in requests: requests += c",
            &["replica.request."],
        )
        .with_variants(&[(
            caches_results,
            "  if c was performed: resend its response; return",
        )])
        .annotated(annotate::request_is_new),
        line(
            "  propose()",
            &["replica.request.new", "replica.request.known"],
        )
        .with_variants(&[(
            caches_results,
            "  if c not in requests: requests += c; propose()",
        )]),
        line("on decision(s, c):", &["replica.decision."])
            .explained_in("log-gaps", "Decisions out of order"),
        line(
            "  if s not in decisions: decisions[s] := c",
            &["replica.decision."],
        )
        .annotated(annotate::decision_is_new),
        line(
            "  while slot_out in decisions:",
            &["replica.perform", "replica.skip", "replica.displaced"],
        )
        .annotated(annotate::next_decision),
        line(
            "    if proposals[slot_out] is another command:",
            &["replica.displaced"],
        )
        .explained_in("proposals", "Get B chosen in four deliveries")
        .annotated(annotate::displaced_proposal),
        line("      requests += that command", &["replica.displaced"])
            .explained_in(BUGS_LESSON, "Make the replicas lose command B"),
        line(
            "    perform(decisions[slot_out])",
            &["replica.perform", "replica.skip"],
        )
        .explained_in("log-gaps", "Why R0 must wait"),
        line("  propose()", &["replica.decision."]),
        line("perform(c):", &["replica.perform", "replica.skip"]),
        line("  if an earlier slot has c: skip it", &["replica.skip"])
            .explained_in(BUGS_LESSON, "Get A performed twice")
            .annotated(annotate::earlier_slot),
        line(
            "  else: result[c] := apply(c); send it to client",
            &["replica.perform"],
        )
        .explained_in("roles", "Decision and response"),
        line("  slot_out += 1", &["replica.perform", "replica.skip"]),
        line("propose():", &["replica.propose", "replica.request.new"])
            .explained_in("log-gaps", "Replicas assign slots"),
        line(
            "  while requests and slot_in < slot_out + WINDOW:",
            &["replica.propose", "replica.request.new"],
        )
        .explained_in("log-gaps", "The window")
        .annotated(annotate::window),
        line("    if slot_in not in decisions:", &["replica.propose"])
            .annotated(annotate::slot_is_undecided),
        line(
            "      proposals[slot_in] := pop(requests)",
            &["replica.propose"],
        )
        .annotated(annotate::new_proposal),
        line(
            "      send propose(slot_in, c) to all leaders",
            &["replica.propose"],
        ),
        line("    slot_in += 1", &["replica.propose"]),
        line(
            "on learn(s): if s in decisions: reply with decision",
            &["replica.learn"],
        )
        .explained_in("log-gaps", "Fill the gap in R0's log")
        .annotated(annotate::known_decision),
    ],
};

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: "Initial state and notation",
    lines: &[
        line("acceptor: ballot_num = none, accepted = {}", &[])
            .explained_in("acceptors", "An acceptor's state"),
        line("leader: ballot_num = (0, leader id)", &[]).explained_in("leader-election", "Ballots"),
        line("scout(b), commander(b, s, c): waitfor = acceptors", &[])
            .explained_in("pseudocode-tour", "Why waitfor is a set"),
        line("replica: slot_in = slot_out = 1", &[])
            .explained_in("log-gaps", "Replicas assign slots"),
        line("pmax(r): per slot, the highest ballot's command", &[])
            .explained_in("preemption", "The pmax rule"),
        line("x <| y: all of y, and x for slots that y lacks", &[]),
        line("to b: only b's scout or commander gets this reply", &[])
            .explained_in(BUGS_LESSON, "Get a stale p2b counted as a vote"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: "Stable storage (the paper leaves the details open)",
    lines: &[
        line("acceptor, before it replies:", &[])
            .explained_in("stable-storage", "Reply first, write later?"),
        line("  write ballot_num and accepted to disk", &[]),
        line("leader, before it sends p1a:", &[])
            .explained_in("stable-storage", "A leader forgets its ballot"),
        line("  write ballot_num to disk", &[]),
        line("leader, after a restart:", &[]),
        line("  use a ballot higher than the one on disk", &[]),
    ],
};

/// The client's retransmission timer. The paper leaves retransmission to the reader.
pub(in crate::narration) static CLIENT_TIMER: Listing = Listing {
    title: "Client timer (not in the paper)",
    lines: &[
        line("client, when its timer fires:", &[])
            .explained_in("lost-message", "Clients retransmit too"),
        line("  for c without a response: resend request(c)", &[]),
        line("replica, on request(c) that it has performed:", &[]),
        line("  resend result[c] to the client", &[]).with_variants(&[(
            |config| !caches_results(config),
            "  propose it again, as the paper does",
        )]),
    ],
};

/// The replica's retransmission timer.
pub(in crate::narration) static REPLICA_TIMER: Listing = Listing {
    title: "Replica timer (not in the paper)",
    lines: &[
        line("replica, when its timer fires:", &[])
            .explained_in("lost-message", "Get R1 to learn the decision"),
        line("  for s in proposals, not in decisions:", &[]),
        line("    send propose(s, proposals[s]) to all leaders", &[]),
        line("  known := max(slot_in, last decision)", &[]),
        line("  for s < known, not in decisions: send learn(s)", &[]),
    ],
};

/// The leader's retransmission timer.
pub(in crate::narration) static LEADER_TIMER: Listing = Listing {
    title: "Leader timer (not in the paper)",
    lines: &[
        line("leader, when its timer fires:", &[])
            .explained_in("lost-message", "Get R0 to learn the decision"),
        line("  each scout: resend p1a to all in waitfor", &[]),
        line("  each commander: resend p2a to all in waitfor", &[]),
        line("    (a p2b with a lower ballot doesn't end it)", &[]).with_variants(&[(
            |config| config.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any rejection ends it)",
        )]),
    ],
};

/// Recovers from a decision that reached no replica, or from a missing promise.
static STALL_RECOVERY: Listing = Listing {
    title: "Recovery from a stalled slot (not in the paper)",
    lines: &[
        line("active leader, if replicas keep proposing a slot:", &[])
            .explained_in("lost-message", "A rejection with a lower ballot"),
        line("  start an election, and increase the timeout", &[]),
    ],
};

/// The failure detector, which section 3 of the paper describes in prose.
pub(in crate::narration) static ELECTION_TIMEOUT: Listing = Listing {
    title: "Failure detection (the paper describes it in prose)",
    lines: &[
        line("leader, while neither active nor scouting:", &[])
            .explained_in("dueling-leaders", "Crashed or slow?"),
        line("  ping the rival, or all other leaders if none", &[]),
        line("  if no pong before the timeout: start an election", &[]),
        line("  with back-off, each preemption extends the timeout", &[]),
    ],
};

/// The client (paper, section 1). It appears only in execution traces.
static CLIENT: Listing = Listing {
    title: "",
    lines: &[
        line("to submit c:", &["client.request"]),
        line("  send request(c) to all replicas", &["client.request"]),
        line("on response(c, result):", &["client.response"]),
        line(
            "  if c not in responses: responses[c] := result",
            &["client.response"],
        )
        .annotated(annotate::first_response),
    ],
};

/// State reduction (paper, section 4.1). It appears only in execution traces.
static STATE_REDUCTION: Listing = Listing {
    title: "",
    lines: &[line(
        "state reduction: discard slot s's other pvalues",
        &["acceptor.discard"],
    )],
};

/// Reconfiguration (paper, Figure 1). It appears only in execution traces.
static RECONFIGURATION: Listing = Listing {
    title: "",
    lines: &[
        line(
            "if c is a reconfiguration, decided in slot s:",
            &["replica.reconfigure"],
        ),
        line(
            "  from slot s + WINDOW: acceptors := c's acceptors",
            &["replica.reconfigure"],
        )
        .annotated(annotate::new_configuration),
        line(
            "if a configuration has not adopted ballot_num:",
            &["leader.scout_configuration", "leader.defer"],
        ),
        line(
            "  start scout: send p1a(ballot_num) to its members",
            &["leader.scout_configuration"],
        )
        .annotated(annotate::scouted_configuration),
        line(
            "  start no commander for its slots until it adopts",
            &["leader.defer"],
        ),
    ],
};
