//! The whole program: each role's pseudo-code, in our own words after the paper's listings (Figs.
//! 1, 4, 6, 7). A line knows which reasons run it, what stands beside it then, how it reads under
//! other rules, and which page of the course shows its reason.

use std::fmt;

use crate::protocol::{
    Ballot, HandlerBranch, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule, PValue, Phase,
    ProtocolConfig,
};
use crate::sim::Step;
use crate::sim::format::ballot_num;

/// A role's pseudo-code.
#[derive(Debug)]
pub struct Listing {
    /// What it is called in the list of the whole program; empty if it isn't there.
    pub title: &'static str,
    /// Its lines, indented by two spaces a level.
    pub lines: &'static [CodeLine],
}

/// How a line reads under which rules.
type Variants = &'static [(fn(&ProtocolConfig) -> bool, &'static str)];

/// A line of pseudo-code.
#[derive(Clone, Copy, Debug)]
pub struct CodeLine {
    text: &'static str,
    /// The ids of the rules that run it. `acceptor.p1a.` stands for all branches.
    branch_ids: &'static [&'static str],
    /// How it reads where the sources differ; the last one that holds counts. Empty if it doesn't
    /// run then.
    otherwise: Variants,
    /// What its condition compares, or what it assigns, because of this reason. A line runs if
    /// there is something.
    beside: fn(&Step, &HandlerBranch) -> Annotation,
    /// The page of a lesson that shows why it is there: the lesson's id and the page's title.
    /// `None`: that of the line before.
    pub why: Option<(&'static str, &'static str)>,
}

/// What stands beside a line that ran.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Annotation {
    /// `0.1 > 0.0`
    pub values: String,
    /// Whether the condition held; `None` for a value that isn't compared.
    pub holds: Option<bool>,
}

const NO_ANNOTATION: Annotation = Annotation {
    values: String::new(),
    holds: None,
};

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

impl CodeLine {
    /// As it reads under these rules; `None` if it doesn't run under them.
    pub fn text_if_enabled(&self, rules: &ProtocolConfig) -> Option<&'static str> {
        let otherwise = self.otherwise.iter().rfind(|(holds, _)| holds(rules));
        match otherwise {
            Some((_, "")) => None,
            Some((_, text)) => Some(text),
            None => Some(self.text),
        }
    }

    /// As it reads under these rules, or else usually.
    pub fn text(&self, rules: &ProtocolConfig) -> &'static str {
        self.text_if_enabled(rules).unwrap_or(self.text)
    }

    /// Whether the rule with this id runs it.
    pub fn is_run_by(&self, rule: &str) -> bool {
        let mut ids = self.branch_ids.iter();
        ids.any(|id| rule == *id || id.ends_with('.') && rule.starts_with(id))
    }

    /// What stands beside it because of this reason.
    pub fn annotation(&self, step: &Step, reason: &HandlerBranch) -> Option<Annotation> {
        let note = (self.beside)(step, reason);
        if note.values.is_empty() {
            return None;
        }
        Some(note)
    }

    const fn why(self, lesson: &'static str, page: &'static str) -> Self {
        Self {
            why: Some((lesson, page)),
            ..self
        }
    }

    const fn otherwise(self, otherwise: Variants) -> Self {
        Self { otherwise, ..self }
    }

    const fn beside(self, beside: fn(&Step, &HandlerBranch) -> Annotation) -> Self {
        Self { beside, ..self }
    }
}

const fn line(text: &'static str, runs: &'static [&'static str]) -> CodeLine {
    CodeLine {
        text,
        branch_ids: runs,
        otherwise: &[],
        beside: |_, _| NO_ANNOTATION,
        why: None,
    }
}

/// What stands beside a line because of one of these reasons, and nothing because of any other.
macro_rules! because {
    ($($reason:pat $(if $holds:expr)? => $note:expr),+ $(,)?) => {
        |_, reason| match *reason {
            $($reason $(if $holds)? => $note,)+
            _ => NO_ANNOTATION,
        }
    };
}

/// The lesson in which each typical bug does its harm.
const BUGS_LESSON: &str = "twelve-bugs";

/// All listings, in the order in which they are listed.
pub static LISTINGS: [&Listing; 13] = [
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
];

static ACCEPTOR: Listing = Listing {
    title: "Acceptor (ours: `to b`, and the slot in p2b)",
    lines: &[
        line("on p1a(b):", &["acceptor.p1a."]).why("roles", "Get A2 to promise L0's ballot"),
        line("  if b > ballot_num: ballot_num := b", &["acceptor.p1a."])
            .why("acceptor-disks", "Forget a promise, sell seat 1 twice")
            .beside(because! {
                HandlerBranch::P1aAdopt { ballot, before: own } | HandlerBranch::P1aReject { ballot, ballot_num: own } => {
                    compare_ballots(Some(ballot), ">", own)
                }
            }),
        line("  send p1b(ballot_num, accepted, to b)", &["acceptor.p1a."]).why("past", "Get the seat for Bob"),
        line("on p2a(b, s, c):", &["acceptor.p2a."]).why("roles", "Get A2 to accept A with 5 messages"),
        line("  if b = ballot_num: accepted += (b, s, c)", &["acceptor.p2a."])
            .otherwise(&[(p2a_adopts_higher_ballots, "  if b >= ballot_num: raise it; accepted += (b,s,c)")])
            .beside(|step, reason| match *reason {
                HandlerBranch::P2aAccept { pvalue, before: own } | HandlerBranch::P2aReject { pvalue, ballot_num: own } => {
                    let relation = if p2a_adopts_higher_ballots(&step.before.world.context().config) { "≥" } else { "=" };
                    compare_ballots(Some(pvalue.ballot), relation, own)
                }
                _ => NO_ANNOTATION,
            }),
        line("  send p2b(ballot_num, s, to b)", &["acceptor.p2a."]).why("roles", "Stop L0 with three messages"),
    ],
};

static LEADER: Listing = Listing {
    title: "Leader (ping, pong and waiting: the paper says it in words)",
    lines: &[
        line("to run for office:", &["leader.elect"]).why("roles", "Make L0 the leader"),
        line("  active := false; if it ran: ballot_num := higher", &["leader.elect"])
            .why(BUGS_LESSON, "Make A0 accept A and B in one ballot")
            .beside(because! {
                // The one that it has from the start.
                HandlerBranch::SpawnScout { ballot } if ballot.seqnum == 0 => value(format!("ballot_num: {ballot}, the first")),
                HandlerBranch::SpawnScout { ballot } => value(format!("ballot_num := {ballot}")),
            }),
        line("  start scout: send p1a(ballot_num) to all", &["leader.elect"]).why("roles", "Make L0 the leader"),
        line("on propose(s, c):", &["leader.propose."]).why("roles", "Which message comes next?"),
        line("  if s not in proposals:", &["leader.propose."]).why(BUGS_LESSON, "Make R0 learn A, and R1 learn B").beside(
            |step, reason| match *reason {
                HandlerBranch::ProposeNew { slot, .. } | HandlerBranch::ProposeSlotTaken { slot, .. } => {
                    let known = step.leader_before_and_after().and_then(|[before, _]| before.proposals.get(&slot));
                    let known = known.map_or_else(|| "none".to_owned(), ToString::to_string);
                    condition(known == "none", format!("slot {slot}: {known}"))
                }
                _ => NO_ANNOTATION,
            },
        ),
        line("    proposals[s] := c", &["leader.propose.new"]).why("roles", "Which message comes next?"),
        line("    if active: start commander(ballot_num, s, c)", &["leader.propose.new"])
            .why("every-seat", "Sell seat 2 with 3 messages")
            .beside(because!(HandlerBranch::ProposeNew { active, .. } => condition(active, format!("active = {active}")))),
        line("on adopted(b, pvalues):", &["leader.adopted", "leader.adopted.stale"]).why("roles", "Make L0 the leader"),
        line("  if b = ballot_num:", &["leader.adopted", "leader.adopted.stale"]).beside(because! {
            HandlerBranch::Adopted { ballot } => compare_ballots(Some(ballot), "=", Some(ballot)),
            HandlerBranch::AdoptedStale { ballot, ballot_num } => compare_ballots(Some(ballot), "=", Some(ballot_num)),
        }),
        line("    proposals := proposals <| pmax(pvalues)", &["leader.adopted", "leader.pmax"])
            .why("two-pasts", "Why must L0 ask for him?")
            .beside(because! {
                HandlerBranch::Pmax { accepted: PValue { slot, ballot, command }, own } => value(match own {
                    None => format!("slot {slot} := {command}, of {ballot}"),
                    Some(own) if own == command => format!("slot {slot}: {command}, of {ballot}"),
                    Some(own) => format!("slot {slot}: {own} → {command}, of {ballot}"),
                }),
            }),
        line("    start a commander for every proposal", &["leader.adopted"]).why("past", "Get the seat for Bob"),
        line("    active := true", &["leader.adopted"]).why("roles", "Make L0 the leader"),
        line("on preempted(b):", &["leader.preempted", "leader.preempted.stale"])
            .why("roles", "Stop L0 with three messages"),
        line("  if b > ballot_num:", &["leader.preempted", "leader.preempted.stale"]).beside(because! {
            HandlerBranch::Preempted { by, ballot_num } | HandlerBranch::PreemptedStale { by, ballot_num } => {
                compare_ballots(by, ">", Some(ballot_num))
            }
        }),
        line("    active := false", &["leader.preempted"]),
        line("    remember b as rival; run again later", &["leader.preempted", "leader.ping", "leader.pong"])
            .otherwise(&[(|rules| rules.on_preempted == OnPreempted::Rescout, "    run for office again at once")])
            .why("duel", "What would you change?")
            .beside(because! {
                HandlerBranch::PingSent { rival } => value(format!("rival = {rival}")),
                HandlerBranch::PongReceived { rival, .. } => value(format!("rival = {}", ballot_num(rival))),
            }),
        line("on ping(b):", &["leader.ping.answer", "leader.ping.ignore"]).why("duel", "Are you there?"),
        line("  unless idle: send pong(b) back", &["leader.ping.answer"]),
    ],
};

static SCOUT: Listing = Listing {
    title: "Scout",
    lines: &[
        line("on p1b(b', r, to b) from a:", &["scout."])
            .why("roles", "Make L0 the leader")
            .beside(because!(HandlerBranch::P1bWithoutScout { ballot, .. } => value(format!("no scout {ballot} here")))),
        line("  if b' = b:", &["scout.p1b."]).why(BUGS_LESSON, "Make L0 ask for A, though B is chosen").beside(because! {
            HandlerBranch::P1bCounted { ballot, ballot_num, .. } | HandlerBranch::P1bPreempted { ballot, by: ballot_num, .. } => {
                compare_ballots(ballot_num, "=", Some(ballot))
            }
        }),
        line("    pvalues += r; waitfor -= a", &["scout.p1b.count"]).why("past", "Get the seat for Bob"),
        line("    if |waitfor| < n/2:", &["scout.p1b.count", "scout.p1b.majority"])
            .why("one-seat", "Sell seat 1 twice with A1's help")
            .beside(|step, reason| match *reason {
                HandlerBranch::P1bCounted { count, .. } => quorum_condition(step, count.waitfor_len, Phase::One),
                _ => NO_ANNOTATION,
            }),
        line("      tell leader adopted(b, pvalues); exit", &["scout.p1b.majority"]).why("roles", "Make L0 the leader"),
        line("  else if b' > b:", &["scout.p1b.preempted"])
            .why("roles", "Stop L0 with three messages")
            .beside(because!(HandlerBranch::P1bPreempted { ballot, by, .. } => compare_ballots(by, ">", Some(ballot)))),
        line("    tell leader preempted(b'); exit", &["scout.p1b.preempted"]),
    ],
};

/// With a branch of its own for a lower ballot: the paper's `else` takes it for a higher one.
static COMMANDER: Listing = Listing {
    title: "Commander (its last line is ours)",
    lines: &[
        line(
            "commander(b, s, c): send p2a(b, s, c) to all",
            &["leader.spawn_commander"],
        )
        .why("roles", "Which message comes next?")
        .beside(because!(HandlerBranch::SpawnCommander { pvalue: asked } => value(format!("{asked:#}")))),
        line("on p2b(b', s, to b) from a:", &["commander."]).beside(because! {
            HandlerBranch::P2bWithoutCommander { pvalue: asked, .. } => value(format!("no commander {asked:#}")),
        }),
        line("  if b' = b:", &["commander.p2b."])
            .why(BUGS_LESSON, "Get slot 1 decided with a refusal")
            .beside(|_, reason| compare_p2b_ballot(reason, "=")),
        line("    waitfor -= a", &["commander.p2b.count"])
            .why(BUGS_LESSON, "Get slot 1 decided with one accept"),
        line(
            "    if |waitfor| < n/2:",
            &["commander.p2b.count", "commander.p2b.majority"],
        )
        .why(BUGS_LESSON, "Get A decided as well as B")
        .beside(|step, reason| match *reason {
            HandlerBranch::P2bCounted { count, .. } => quorum_condition(step, count.waitfor_len, Phase::Two),
            _ => NO_ANNOTATION,
        }),
        line(
            "      send decision(s, c) to all replicas; exit",
            &["commander.p2b.majority"],
        )
        .why("roles", "L0 was preempted. Get A into slot 1"),
        line(
            "  else if b' > b:",
            &["commander.p2b.preempted", "commander.p2b.lower"],
        )
        .why("roles", "L0 was preempted. Get A into slot 1")
        .beside(|_, reason| match reason {
            HandlerBranch::P2bCounted { .. } => NO_ANNOTATION,
            _ => compare_p2b_ballot(reason, ">"),
        }),
        line(
            "    tell leader preempted(b'); exit",
            &["commander.p2b.preempted"],
        ),
        line(
            "  else: ignore it (ours: the paper exits)",
            &["commander.p2b.lower"],
        )
        .otherwise(&[(
            |rules| rules.lower_p2b == OnLowerP2b::Exit,
            "  else: tell leader preempted(b'); exit",
        )])
        .why(BUGS_LESSON, "Get A chosen, but never decided"),
    ],
};

static REPLICA: Listing = Listing {
    title: "Replica (learn, and answering at once, are ours)",
    lines: &[
        line("on request(c):", &["replica.request."]).why("roles", "Which message comes next?"),
        line("  if c not in requests: requests += c", &["replica.request."])
            .otherwise(&[(caches_results, "  if c was performed: send its response; stop")])
            .beside(|step, reason| {
                let answers = caches_results(&step.before.world.context().config);
                match *reason {
                    HandlerBranch::RequestAlreadyPerformed { command } => yes(format!("{command}: has a result")),
                    HandlerBranch::RequestQueued { command, .. } | HandlerBranch::RequestAlreadyQueued { command } if answers => {
                        no(format!("{command}: no result"))
                    }
                    HandlerBranch::RequestQueued { command, .. } => yes(format!("{command}: not there")),
                    HandlerBranch::RequestAlreadyQueued { command } => no(format!("{command}: is there")),
                    _ => NO_ANNOTATION,
                }
            }),
        line("  propose()", &["replica.request.new", "replica.request.known"])
            .otherwise(&[(caches_results, "  if c not in requests: requests += c; propose()")]),
        line("on decision(s, c):", &["replica.decision."]).why("hole", "Slot 2 comes first"),
        line("  if s not in decisions: decisions[s] := c", &["replica.decision."]).beside(because! {
            HandlerBranch::DecisionNew { slot, command } => yes(format!("slot {slot}: none, := {command}")),
            HandlerBranch::DecisionKnown { slot, known, .. } => no(format!("slot {slot}: {known}")),
        }),
        line("  while slot_out in decisions:", &["replica.perform", "replica.skip", "replica.displaced"]).beside(
            because! {
                HandlerBranch::Perform { slot, command } | HandlerBranch::SkipDuplicate { slot, command, .. } => {
                    yes(format!("slot {slot}: {command}"))
                }
            },
        ),
        line("    if proposals[slot_out] is another command:", &["replica.displaced"])
            .why("hole", "Two slots for Ann?")
            .beside(because! {
                HandlerBranch::ProposalDisplaced { slot, command, by } => yes(format!("slot {slot}: {command} ≠ {by}")),
            }),
        line("      requests += that command", &["replica.displaced"]).why(BUGS_LESSON, "Make all replicas forget B"),
        line("    perform(decisions[slot_out])", &["replica.perform", "replica.skip"]).why("hole", "Why does R0 wait?"),
        line("  propose()", &["replica.decision."]),
        line("perform(c):", &["replica.perform", "replica.skip"]),
        line("  if an earlier slot has c: skip it", &["replica.skip"])
            .why(BUGS_LESSON, "Get A performed twice")
            .beside(because!(HandlerBranch::SkipDuplicate { earlier, .. } => yes(format!("in slot {earlier}")))),
        line("  else: result[c] := apply(c); send it to client", &["replica.perform"]).why("hole", "Why does R0 wait?"),
        line("  slot_out += 1", &["replica.perform", "replica.skip"]),
        line("propose():", &["replica.propose", "replica.request.new"]).why("roles", "Which message comes next?"),
        line("  while requests and slot_in < slot_out + WINDOW:", &["replica.propose", "replica.request.new"])
            .why("hole", "Dan comes, too")
            .beside(|step, reason| match *reason {
                HandlerBranch::RequestQueued { slot_in, slot_out, window_full: true, .. } => {
                    no(format!("{slot_in} < {slot_out} + {}", step.before.world.context().config.window))
                }
                _ => NO_ANNOTATION,
            }),
        line("    if slot_in not in decisions:", &["replica.propose"])
            .beside(because!(HandlerBranch::ReplicaPropose { slot, .. } => yes(format!("slot {slot}: none")))),
        line("      proposals[slot_in] := take next of requests", &["replica.propose"])
            .beside(because!(HandlerBranch::ReplicaPropose { slot, command } => value(format!("slot {slot} := {command}")))),
        line("      send propose(slot_in, c) to all leaders", &["replica.propose"]),
        line("    slot_in += 1", &["replica.propose"]),
        line("on learn(s): if s in decisions: send decision back", &["replica.learn"])
            .why("hole", "Close R0's hole")
            .beside(because! {
                HandlerBranch::Learn { slot, known: Some(command) } => yes(format!("slot {slot}: {command}")),
                HandlerBranch::Learn { slot, known: None } => no(format!("slot {slot}: none")),
            }),
    ],
};

/// What each role begins with, and what the other listings take for granted.
static DEFINITIONS: Listing = Listing {
    title: "How each role begins, and what the signs mean",
    lines: &[
        line("acceptor: ballot_num = none, accepted = {}", &[])
            .why("roles", "Get A0 to accept B all the same"),
        line("leader: ballot_num = (0, its number)", &[]).why("roles", "Make L0 the leader"),
        line("scout(b), commander(b, s, c): waitfor = acceptors", &[])
            .why("whole-program", "Why waitfor?"),
        line("replica: slot_in = slot_out = 1", &[]).why("hole", "Why does R0 wait?"),
        line("pmax(r): each slot's command of the highest ballot", &[])
            .why("two-pasts", "Let L0 hear of both, Ann and Bob"),
        line("x <| y: all of y, and x for slots that y lacks", &[]),
        line("to b: only b's scout or commander gets this answer", &[])
            .why(BUGS_LESSON, "Get slot 1 decided with an old refusal"),
    ],
};

/// What must be on disk before any message tells of it (section 4).
static STABLE_STORAGE: Listing = Listing {
    title: "On disk (the paper leaves the details open)",
    lines: &[
        line("acceptor, before it answers:", &[])
            .why("acceptor-disks", "Answer first, write later?"),
        line("  write ballot_num and accepted to disk", &[]),
        line("leader, before it sends p1a:", &[])
            .why("acceptor-disks", "Sell seat 1 twice, in one ballot"),
        line("  write ballot_num to disk", &[]),
        line("leader, after a restart:", &[]),
        line("  take a higher ballot than the one on disk", &[]),
    ],
};

/// The paper leaves it to the reader to send again what was lost.
pub static CLIENT_TIMER: Listing = Listing {
    title: "The client's timer (ours, not the paper's)",
    lines: &[
        line("client, when its timer fires:", &[]).why("lost-message", "Sell Ann two seats"),
        line("  for c without an answer: send request(c) again", &[]),
        line("replica, on request(c) that it has performed:", &[]),
        line("  send result[c] to client again", &[]).otherwise(&[(
            |rules| !caches_results(rules),
            "  propose it again, as the paper does",
        )]),
    ],
};

/// The replica's timer.
pub static REPLICA_TIMER: Listing = Listing {
    title: "The replica's timer (ours, not the paper's)",
    lines: &[
        line("replica, when its timer fires:", &[]).why("lost-message", "Let R1 hear it, too"),
        line("  for s in proposals, not in decisions:", &[]),
        line("    send propose(s, proposals[s]) to all leaders", &[]),
        line("  known := max(slot_in, last decision)", &[]),
        line("  for s < known, not in decisions: send learn(s)", &[]),
    ],
};

/// The leader's timer.
pub static LEADER_TIMER: Listing = Listing {
    title: "The leader's timer (ours, not the paper's)",
    lines: &[
        line("leader, when its timer fires:", &[])
            .why("lost-message", "Let R0 hear that Ann has seat 1"),
        line("  each scout: send p1a again to all in waitfor", &[]),
        line("  each commander: send p2a again to all in waitfor", &[]),
        line("    (a refusal by a lower ballot doesn't end it)", &[]).otherwise(&[(
            |rules| rules.lower_p2b == OnLowerP2b::Exit,
            "    (in the paper, any refusal ends it)",
        )]),
    ],
};

/// What helps if a decision reached no replica, or a promise is missing.
static STALL_RECOVERY: Listing = Listing {
    title: "What no timer makes up for (ours, not the paper's)",
    lines: &[
        line("active leader, if replicas keep proposing a slot:", &[])
            .why("lost-message", "A2 refuses"),
        line("  run for office, and wait longer the next time", &[]),
    ],
};

/// How long a preempted leader waits (section 3 says it in words).
pub static ELECTION_TIMEOUT: Listing = Listing {
    title: "When to run for office (the paper says it in words)",
    lines: &[
        line("leader that doesn't lead or run, at its timeout:", &[]).why("duel", "No pong"),
        line("  no rival, or no pong from it: run for office", &[]),
        line("  else: send ping(rival), and wait again", &[]),
        line("  after each defeat: wait longer", &[]),
    ],
};

/// The client (section 1).
static CLIENT: Listing = Listing {
    title: "",
    lines: &[
        line("to have c performed:", &["client.request"]),
        line("  send request(c) to all replicas", &["client.request"]),
        line("on response(c, result):", &["client.response"]),
        line(
            "  if c has no answer yet: answer := result",
            &["client.response"],
        )
        .beside(because! {
            HandlerBranch::ClientResponse { command, first } => {
                condition(first, format!("{command}: {}", if first { "none" } else { "has one" }))
            }
        }),
    ],
};

fn p2a_adopts_higher_ballots(rules: &ProtocolConfig) -> bool {
    rules.p2a == P2aRule::AtLeast
}

fn caches_results(rules: &ProtocolConfig) -> bool {
    rules.duplicate_request == OnDuplicateRequest::Answer
}

fn condition(holds: bool, values: String) -> Annotation {
    Annotation {
        values,
        holds: Some(holds),
    }
}

fn yes(values: String) -> Annotation {
    condition(true, values)
}

fn no(values: String) -> Annotation {
    condition(false, values)
}

fn value(values: String) -> Annotation {
    Annotation {
        values,
        holds: None,
    }
}

fn compare_ballots(a: Option<Ballot>, relation: &str, b: Option<Ballot>) -> Annotation {
    let holds = match relation {
        "=" => a == b,
        ">" => a > b,
        _ => a >= b,
    };
    Annotation {
        values: format!("{} {relation} {}", ballot_num(a), ballot_num(b)),
        holds: Some(holds),
    }
}

/// `|waitfor| < n/2` with its numbers; where another number than a majority is enough,
/// `|waitfor| ≤ n - enough`.
fn quorum_condition(step: &Step, waiting: u8, phase: Phase) -> Annotation {
    let context = step.before.world.context();
    let acceptors = usize::from(context.cluster.acceptors);
    let enough = context.quorum_size(phase);
    let half = acceptors / 2;
    let values = if enough != half + 1 {
        format!("{waiting} ≤ {acceptors} - {enough}")
    } else if acceptors.is_multiple_of(2) {
        format!("{waiting} < {half}")
    } else {
        format!("{waiting} < {half}.5")
    };
    condition(usize::from(waiting) + enough <= acceptors, values)
}

/// An acceptor's answer to a commander, compared with the commander's ballot.
fn compare_p2b_ballot(reason: &HandlerBranch, relation: &str) -> Annotation {
    match *reason {
        HandlerBranch::P2bCounted {
            pvalue, ballot_num, ..
        }
        | HandlerBranch::P2bPreempted {
            pvalue,
            by: ballot_num,
            ..
        }
        | HandlerBranch::P2bLower {
            pvalue, ballot_num, ..
        } => compare_ballots(ballot_num, relation, Some(pvalue.ballot)),
        _ => NO_ANNOTATION,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_is_too_long_for_a_slide() {
        for line in LISTINGS.iter().flat_map(|listing| listing.lines) {
            let texts = line
                .otherwise
                .iter()
                .map(|(_, text)| *text)
                .chain([line.text]);
            assert!(
                texts.clone().all(|text| text.chars().count() <= 52),
                "{:?}",
                texts.collect::<Vec<_>>()
            );
        }
    }
}
