//! Generators of questions that show a sequence of events.

use std::ops::Range;

use crate::narration::join_with_and;
use crate::protocol::{CommandId, Message, MessageKind, PValue, ProcessId, SharedSet};
use crate::sim::Envelope;
use crate::sim::format::format_ballot_num;
use crate::sim::rng::Rng;

use super::draft::{
    CHOSEN_CHOICES, Draft, NONE, explain_whether_majority_accepted, format_chosen_answer,
    random_subset, to_strings,
};
use super::misconception::Misconception;
use super::run_builder::{ALL_ELECTIONS, AcceptorDeliveryKey, RunBuilder};

const OWN_PROPOSALS: &str = "L0's own proposal is A, L1's is B and L2's is C.";

/// Acceptable numbers of lines in a trace.
const TRACE_LENGTHS: Range<usize> = 4..10;

/// Indices of the log lines that may be offered as choices. Earlier lines are rarely invalid, and
/// the log ends after the last of these.
const CANDIDATE_LINES: Range<usize> = 4..10;

/// The misconceptions whose effects are visible in a log.
const LOGGED_MISCONCEPTIONS: [Misconception; 6] = [
    Misconception::PreferOwnProposal,
    Misconception::PreferLowestBallot,
    Misconception::OnePromiseSuffices,
    Misconception::PromiseLowerBallot,
    Misconception::AcceptLowerBallot,
    Misconception::PromiseForgetsVotes,
];

/// Asks which command is chosen after a sequence of deliveries.
pub(super) fn draft_trace_outcome_question(rng: &mut Rng) -> Option<Draft> {
    let start = RunBuilder::new(3, 1);
    let deliveries = start
        .clone()
        .random_walk(rng, &ALL_ELECTIONS)
        .past_deliveries_to_acceptors();
    // Consecutive deliveries of the same broadcast share a line.
    let mut groups: Vec<Vec<AcceptorDeliveryKey>> = deliveries
        .chunk_by(|a, b| (a.kind, a.ballot) == (b.kind, b.ballot))
        .map(<[AcceptorDeliveryKey]>::to_vec)
        .collect();
    for group in &mut groups {
        group.sort_unstable();
    }
    if !TRACE_LENGTHS.contains(&groups.len()) || !is_order_independent(&start, &groups) {
        return None;
    }
    let mut lines = Vec::new();
    for (group, number) in groups.iter().zip(1..) {
        let AcceptorDeliveryKey { kind, ballot, .. } = group[0];
        let acceptors = join_with_and(group.iter().map(|delivery| delivery.to));
        lines.push(format!(
            "{number}  {kind} for ballot {ballot} reaches {acceptors}"
        ));
    }
    let deliveries = groups.concat();
    let mut end = start.clone();
    end.perform_round_trips(&deliveries);
    let mut explanation = vec![explain_whether_majority_accepted(&end, "accepted")];
    explanation.extend(explain_forced_proposal(&end));
    Some(Draft {
        run: start,
        lines,
        visible_processes: Vec::new(),
        visible_messages: None,
        text: format!(
            "{OWN_PROPOSALS} These messages arrive in order, each followed by its reply. All \
             others are lost. Which command is chosen in the end?"
        ),
        choices: to_strings(&CHOSEN_CHOICES),
        solve: Box::new(move |run| {
            run.perform_round_trips(&deliveries);
            format_chosen_answer(run)
        }),
        explanation: explanation.join(" "),
    })
}

/// Returns `true` if the order of deliveries within each group makes no difference.
fn is_order_independent(start: &RunBuilder, groups: &[Vec<AcceptorDeliveryKey>]) -> bool {
    let mut run = start.clone();
    for group in groups {
        let mut after = run.clone();
        after.perform_round_trips(group);
        for order in permutations(group) {
            let mut reordered = run.clone();
            reordered.perform_round_trips(&order);
            if !after.is_equivalent_to(&reordered) {
                return false;
            }
        }
        run = after;
    }
    true
}

fn permutations(deliveries: &[AcceptorDeliveryKey]) -> Vec<Vec<AcceptorDeliveryKey>> {
    if deliveries.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for index in 0..deliveries.len() {
        let mut others = deliveries.to_vec();
        let last = others.remove(index);
        for mut order in permutations(&others) {
            order.push(last);
            all.push(order);
        }
    }
    all
}

/// Explains why the chosen command is not its leader's own proposal, if it isn't.
fn explain_forced_proposal(run: &RunBuilder) -> Option<String> {
    let (pvalue, _) = run.most_voted_pvalue()?;
    let (leader, command) = (pvalue.ballot.leader, pvalue.command);
    let own = CommandId(leader.0.into());
    if run.chosen_commands().is_empty() || command == own {
        return None;
    }
    Some(format!(
        "{leader} had to send {command} instead of {own}, because a p1b reported it."
    ))
}

/// Asks for the first line of a log that violates the protocol.
pub(super) fn draft_invalid_line_question(rng: &mut Rng, choice_rng: &mut Rng) -> Option<Draft> {
    let start = RunBuilder::new(3, 1);
    let misconception = *rng.pick(&LOGGED_MISCONCEPTIONS)?;
    let mut log =
        messages_logged_by_random_run(rng, start.clone().with_misconception(misconception));
    if log.len() < CANDIDATE_LINES.end {
        return None;
    }
    log.truncate(CANDIDATE_LINES.end);
    let mut end = start.clone();
    let explanation = match replay_until_invalid_line(&mut end, &log) {
        Some(index) => explain_invalid_line(&end, &log[index])? + ".",
        None => "Every line follows the protocol.".to_owned(),
    };
    let offered = random_subset(choice_rng, CANDIDATE_LINES.collect(), 3);
    let mut choices: Vec<_> = offered.into_iter().map(line_label).collect();
    choices.push(NONE.to_owned());
    let lines = log.iter().filter_map(format_log_line).zip(1..);
    let lines = lines.map(|(line, number)| format!("{number:>2}  {line}"));
    Some(Draft {
        run: start,
        lines: lines.collect(),
        visible_processes: Vec::new(),
        visible_messages: None,
        text: format!("{OWN_PROPOSALS} Which is the first line that violates the protocol?"),
        choices,
        solve: Box::new(move |run| match replay_until_invalid_line(run, &log) {
            Some(index) => line_label(index),
            None => NONE.to_owned(),
        }),
        explanation,
    })
}

/// Returns the messages that a random run from `start` would log.
fn messages_logged_by_random_run(rng: &mut Rng, mut start: RunBuilder) -> Vec<Envelope> {
    let actions = start.clone().random_walk(rng, &ALL_ELECTIONS).actions;
    let mut log = Vec::new();
    for action in actions {
        log.extend(start.apply(action).unwrap_or_default());
    }
    log.retain(|sent| format_log_line(sent).is_some());
    log
}

/// Returns the log line for a promise, a vote or a `p2a` broadcast. Nothing else is logged.
fn format_log_line(sent: &Envelope) -> Option<String> {
    let sender = sent.from;
    match &sent.message {
        Message::P1b {
            ballot_num,
            accepted,
            to: ballot,
        } if *ballot_num == Some(*ballot) => {
            let pvalues = describe_pvalues(accepted);
            Some(format!(
                "{sender} promises ballot {ballot} and reports {pvalues}"
            ))
        }
        // One line stands for the whole broadcast.
        Message::P2a { pvalue } if sent.to.index() == 0 => {
            Some(format!("{sender} sends p2a for {pvalue:#}"))
        }
        Message::P2b {
            ballot_num,
            to: pvalue,
        } if *ballot_num == Some(pvalue.ballot) => Some(format!("{sender} accepts {pvalue:#}")),
        _ => None,
    }
}

fn describe_pvalues(pvalues: &SharedSet<PValue>) -> String {
    if pvalues.is_empty() {
        return "nothing".to_owned();
    }
    let pvalues: Vec<_> = pvalues.iter().map(|pvalue| format!("{pvalue:#}")).collect();
    pvalues.join(", ")
}

fn line_label(index: usize) -> String {
    format!("line {}", index + 1)
}

/// Replays `log` on `run`, and returns the index of the first line that `run` doesn't reproduce.
fn replay_until_invalid_line(run: &mut RunBuilder, log: &[Envelope]) -> Option<usize> {
    log.iter()
        .position(|line| !try_reproduce_logged_message(run, line))
}

/// Delivers the request that `line` answers, if any, and returns `true` if `run` sent `line`.
fn try_reproduce_logged_message(run: &mut RunBuilder, line: &Envelope) -> bool {
    let (kind, ballot) = match &line.message {
        Message::P1b { to, .. } => (MessageKind::P1a, *to),
        Message::P2b { to, .. } => (MessageKind::P2a, to.ballot),
        _ => return run.world.network().contains(line),
    };
    let ProcessId::Acceptor(to) = line.from else {
        return false;
    };
    run.round_trip_electing_if_needed(AcceptorDeliveryKey { kind, ballot, to })
        .as_ref()
        == Some(line)
}

/// Explains why a correct process would not have sent `line` at the end of `run`.
fn explain_invalid_line(run: &RunBuilder, line: &Envelope) -> Option<String> {
    match line.from {
        ProcessId::Leader(id) => Some(match run.p2a_commands_in_flight(id).into_values().next() {
            Some(command) => {
                format!("{id} must send {command}, the command of the highest pvalue reported")
            }
            None => format!("{id} doesn't have promises from a majority yet"),
        }),
        ProcessId::Acceptor(id) => {
            let acceptor = run.acceptor(id);
            if acceptor.ballot_num > line.message.request_ballot() {
                let promised = format_ballot_num(acceptor.ballot_num);
                return Some(format!(
                    "{id} has already promised the higher ballot {promised}"
                ));
            }
            let pvalues = describe_pvalues(&acceptor.accepted);
            Some(format!(
                "{id} must report everything it has accepted: {pvalues}"
            ))
        }
        _ => None,
    }
}
