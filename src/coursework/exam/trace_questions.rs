//! Questions about messages that arrive one after the other.

use crate::narration::join_with_and;
use crate::protocol::{CommandId, Message, MessageKind, PValue, ProcessId, SharedSet};
use crate::sim::Envelope;
use crate::sim::format::ballot_num;
use crate::sim::rng::Rng;

use super::Misconception;
use super::kinds::Draft;
use super::run_builder::{Delivery, RunBuilder};
use super::state_questions::{
    ALL_ELECTIONS, CHOSEN_CHOICES, chosen_text, describe_most_voted, lamport_name, most_voted,
    sample, to_strings,
};

/// Why the leader of what is chosen proposed it, if its own client wants something else.
fn explain_adopted_proposal(run: &RunBuilder) -> String {
    if run.chosen().is_empty() {
        return String::new();
    }
    let Some(((ballot, command), _)) = most_voted(run) else {
        return String::new();
    };
    let leader = ballot.leader;
    let own = CommandId(leader.0.into());
    if command == own {
        return String::new();
    }
    format!(" {leader} had to propose {command}, not {own}: a promise reported it.")
}

/// Whether the acceptors of each line can get its message in any order, and nobody notices.
fn is_order_independent(start: &RunBuilder, lines: &[Vec<Delivery>]) -> bool {
    let mut run = start.clone();
    for line in lines {
        let mut order = line.clone();
        let mut after = run.clone();
        after.deliver_all(line);
        // Two turns for each acceptor are all orders of up to three.
        for _ in 0..line.len() {
            order.rotate_left(1);
            for _ in 0..2 {
                order.reverse();
                let mut other = run.clone();
                other.deliver_all(&order);
                if !after.is_equivalent_to(&other) {
                    return false;
                }
            }
        }
        run = after;
    }
    true
}

/// These messages arrive: what is chosen in the end?
pub(super) fn trace_outcome_question(rng: &mut Rng) -> Option<Draft> {
    let start = RunBuilder::new(3, 1)?;
    let arrivals = start.clone().random_walk(rng, &ALL_ELECTIONS).deliveries();
    let mut lines: Vec<Vec<Delivery>> = Vec::new();
    for arrival in arrivals {
        match lines.last_mut() {
            Some(line) if line[0].kind == arrival.kind && line[0].ballot == arrival.ballot => {
                line.push(arrival);
            }
            _ => lines.push(vec![arrival]),
        }
    }
    for line in &mut lines {
        line.sort_unstable();
    }
    if !(4..10).contains(&lines.len()) || !is_order_independent(&start, &lines) {
        return None;
    }
    let mut text_lines = Vec::new();
    for (line, number) in lines.iter().zip(1..) {
        let Delivery { kind, ballot, .. } = line[0];
        let acceptors = join_with_and(line.iter().map(|arrival| arrival.to));
        text_lines.push(format!(
            "{number}  {} {kind}({ballot}) reaches {acceptors}",
            lamport_name(kind)
        ));
    }
    let arrivals = lines.concat();
    let mut end = start.clone();
    end.deliver_all(&arrivals);
    Some(Draft {
        run: start,
        lines: text_lines,
        // All are empty at first.
        visible_processes: Vec::new(),
        visible_messages: None,
        text: "L0 wants A, L1 wants B, L2 wants C. These messages arrive, in this order. Each answer arrives at once, and \
            everything else is lost. What is chosen in the end?"
            .to_owned(),
        choices: to_strings(&CHOSEN_CHOICES),
        solve: Box::new(move |run| {
            run.deliver_all(&arrivals);
            chosen_text(run)
        }),
        explanation: describe_most_voted(&end, "accepted") + &explain_adopted_proposal(&end),
    })
}

/// `A in 0.0 and B in 0.1`
fn describe_pvalues(accepted: &SharedSet<PValue>) -> String {
    let mut all = Vec::new();
    for PValue {
        ballot, command, ..
    } in accepted
    {
        all.push(format!("{command} in {ballot}"));
    }
    join_with_and(all)
}

/// What a line of a log says: a leader proposes, or an acceptor promises or accepts. Nothing else is logged.
fn log_line(sent: &Envelope) -> Option<String> {
    let Envelope { from, to, message } = sent;
    match message {
        Message::P1b {
            ballot_num,
            accepted,
            to,
        } if *ballot_num == Some(*to) => {
            let reports = if accepted.is_empty() {
                "nothing".to_owned()
            } else {
                describe_pvalues(accepted)
            };
            Some(format!("{from} promises {to}, and reports {reports}"))
        }
        // It's sent to all.
        Message::P2a { pvalue } if to.index() == 0 => Some(format!(
            "{from} proposes {} in {}",
            pvalue.command, pvalue.ballot
        )),
        Message::P2b { ballot_num, to } if *ballot_num == Some(to.ballot) => {
            Some(format!("{from} accepts {} in {}", to.command, to.ballot))
        }
        _ => None,
    }
}

/// Plays a log up to the first line that these processes wouldn't write, and says which one it is.
fn first_invalid_line(run: &mut RunBuilder, log: &[Envelope]) -> Option<usize> {
    log.iter().position(|line| !replay_log_line(run, line))
}

/// Whether these processes write this line now.
fn replay_log_line(run: &mut RunBuilder, line: &Envelope) -> bool {
    let (kind, ballot) = match &line.message {
        Message::P1b { to, .. } => (MessageKind::P1a, *to),
        Message::P2b { to, .. } => (MessageKind::P2a, to.ballot),
        _ => return run.world.network().contains(line),
    };
    let ProcessId::Acceptor(to) = line.from else {
        return false;
    };
    run.deliver(Delivery { kind, ballot, to }).as_ref() == Some(line)
}

fn line_label(line: usize) -> String {
    format!("line {}", line + 1)
}

/// The lines that can be the first wrong one, from 0. Earlier ones seldom are.
const CANDIDATE_LINES: std::ops::Range<usize> = 4..10;

/// Which line of a log does Paxos not allow?
pub(super) fn invalid_log_line_question(rng: &mut Rng, offers: &mut Rng) -> Option<Draft> {
    use Misconception::{Forgets, LowerAccept, LowerPromise, Oldest, OnePromise, OwnValue};
    let start = RunBuilder::new(3, 1)?;
    let mistakes = [
        OwnValue,
        Oldest,
        OnePromise,
        LowerPromise,
        LowerAccept,
        Forgets,
    ];
    let mistake = *rng.pick(&mistakes)?;
    let played = start
        .clone()
        .with_misconception(mistake)
        .random_walk(rng, &ALL_ELECTIONS);
    let mut again = start.clone().with_misconception(mistake);
    let mut log = Vec::new();
    for action in played.actions {
        log.extend(again.apply(action).unwrap_or_default());
    }
    log.retain(|sent| log_line(sent).is_some());
    let mut end = start.clone();
    let wrong = first_invalid_line(&mut end, &log);
    log.truncate(CANDIDATE_LINES.end);
    if log.len() < CANDIDATE_LINES.end {
        return None;
    }
    let mut fact = "Paxos allows each line.".to_owned();
    if let Some(wrong) = wrong
        && let Some(line) = log.get(wrong)
    {
        fact = format!("Line {}: {}.", wrong + 1, explain_invalid_line(&end, line));
    }
    let offered = sample(offers, CANDIDATE_LINES.collect(), 3);
    let mut choices: Vec<_> = offered.into_iter().map(line_label).collect();
    choices.push("none".to_owned());
    let lines = log.iter().filter_map(log_line).zip(1..);
    Some(Draft {
        run: start,
        lines: lines
            .map(|(line, number)| format!("{number}  {line}"))
            .collect(),
        visible_processes: Vec::new(),
        visible_messages: None,
        text:
            "L0's client wants A, L1's B, L2's C. Which is the first line that Paxos doesn't allow?"
                .to_owned(),
        choices,
        solve: Box::new(move |run| match first_invalid_line(run, &log) {
            Some(line) => line_label(line),
            None => "none".to_owned(),
        }),
        explanation: fact,
    })
}

/// Why no right process writes this line now.
fn explain_invalid_line(run: &RunBuilder, line: &Envelope) -> String {
    let who = line.from;
    match who {
        ProcessId::Leader(leader) => match run.proposed(leader).into_values().next() {
            Some(command) => {
                format!(
                    "the highest ballot that {who} hears of has {command}: it must propose that"
                )
            }
            None => format!("{who} has no majority of promises yet"),
        },
        ProcessId::Acceptor(id) => {
            let (promised, accepted) = run.acceptor_state(id);
            if promised > line.message.request_ballot() {
                return format!(
                    "{who} has promised {}, which is higher",
                    ballot_num(promised)
                );
            }
            format!(
                "{who} has accepted {}, and must report it",
                describe_pvalues(accepted)
            )
        }
        _ => String::new(),
    }
}
