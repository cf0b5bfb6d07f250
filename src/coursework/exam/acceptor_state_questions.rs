//! Generators of questions that show the state of acceptors.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use crate::narration::{join_with_and, join_with_or};
use crate::protocol::{
    AcceptorId, Ballot, CommandId, LeaderId, Message, MessageKind, PValue, ProcessId, SharedSet,
    Slot,
};
use crate::sim::format::format_ballot_num;
use crate::sim::rng::Rng;
use crate::sim::{Action, Envelope};

use super::draft::{
    CHOSEN_CHOICES, Draft, explain_whether_majority_accepted, format_chosen_answer, random_subset,
    to_strings,
};
use super::misconception::Misconception;
use super::run_builder::{ALL_ELECTIONS, EARLIER_ELECTIONS, NEW_LEADER, RunBuilder};

/// More acceptors than this don't fit side by side on the screen.
const MAX_DRAWN_ACCEPTORS: usize = 3;

const NO_QUORUM_YET: &str = "none yet";
const NONE_OF_THEM: &str = "none of them";

/// Pvalues for wrong choices about an acceptor that has accepted nothing.
const DISTRACTOR_PVALUES: [PValue; 2] = [initial_pvalue_of_leader(0), initial_pvalue_of_leader(1)];

const fn ballot(seqnum: u32, leader: u8) -> Ballot {
    Ballot {
        seqnum,
        leader: LeaderId(leader),
    }
}

/// Returns the pvalue of `leader`'s own proposal in its first ballot.
const fn initial_pvalue_of_leader(leader: u8) -> PValue {
    PValue {
        ballot: ballot(0, leader),
        slot: Slot(1),
        command: CommandId(leader as u16),
    }
}

fn format_acceptor_state(ballot: Option<Ballot>, accepted: &SharedSet<PValue>) -> String {
    let pvalues: Vec<_> = accepted
        .iter()
        .map(|pvalue| format!("{pvalue:#}"))
        .collect();
    let (ballot, pvalues) = (format_ballot_num(ballot), pvalues.join(", "));
    format!("ballot_num: {ballot:<4} accepted: [{pvalues}]")
}

fn acceptor_state_text(run: &RunBuilder, id: AcceptorId) -> String {
    let acceptor = run.acceptor(id);
    format_acceptor_state(acceptor.ballot_num, &acceptor.accepted)
}

fn labeled_acceptor_state(run: &RunBuilder, id: AcceptorId) -> String {
    format!("{id}  {}", acceptor_state_text(run, id))
}

/// Returns a draft that shows the state of every acceptor.
fn draft_showing_acceptors(
    run: RunBuilder,
    text: &str,
    choices: Vec<String>,
    explanation: String,
    solve: impl Fn(&mut RunBuilder) -> String + 'static,
) -> Draft {
    let acceptors = run.acceptor_ids();
    let lines = acceptors
        .iter()
        .map(|id| labeled_acceptor_state(&run, *id))
        .collect();
    let mut visible_processes = Vec::new();
    if acceptors.len() <= MAX_DRAWN_ACCEPTORS {
        visible_processes.extend(acceptors.into_iter().map(ProcessId::from));
    }
    Draft {
        run,
        lines,
        visible_processes,
        visible_messages: None,
        text: text.to_owned(),
        choices,
        solve: Box::new(solve),
        explanation,
    }
}

/// Asks for an acceptor's state after it receives one or two messages.
pub(super) fn draft_acceptor_state_question(rng: &mut Rng, choice_rng: &mut Rng) -> Option<Draft> {
    // The messages carry the lower of two offered ballots, but the acceptor may already have
    // promised the higher one, so neither is the better guess.
    let offered = random_subset(
        choice_rng,
        vec![ballot(0, 1), ballot(0, 2), ballot(1, 0)],
        2,
    );
    let (lower, higher) = (Some(offered[0]), Some(offered[1]));
    let run = RunBuilder::new(3, 1).random_walk(rng, &ALL_ELECTIONS);
    let id = AcceptorId(rng.next_below(3) as u8);
    let acceptor = run.acceptor(id);
    if acceptor.ballot_num > lower && acceptor.ballot_num != higher {
        return None;
    }
    let mut requests = pending_requests_up_to_ballot(&run, id, lower);
    if rng.next_below(2) == 0 {
        requests.reverse();
    }
    let requests = random_subset(rng, requests, 2);
    if requests
        .iter()
        .all(|request| request.message.ballot() != lower)
    {
        return None;
    }
    let choices = acceptor_state_choices(rng, &offered, &acceptor.accepted, &requests)?;
    let messages = requests.iter().map(|request| request.message.to_string());
    let messages = messages.collect::<Vec<_>>().join(" and then ");
    let mut explanations = Vec::new();
    let mut after = run.clone();
    for request in &requests {
        explanations.push(explain_acceptor_step(&after, id, request));
        after.deliver_with_reply(request);
    }
    Some(Draft {
        lines: vec![labeled_acceptor_state(&run, id)],
        visible_processes: vec![id.into()],
        visible_messages: None,
        text: format!("{id} receives {messages}. What is its state afterward?"),
        choices,
        solve: Box::new(move |run| {
            for request in &requests {
                run.deliver_with_reply(request);
            }
            acceptor_state_text(run, id)
        }),
        explanation: explanations.join(" "),
        run,
    })
}

/// Returns the `p1a` and `p2a` messages in flight to `id` with a ballot of at most `max_ballot`.
fn pending_requests_up_to_ballot(
    run: &RunBuilder,
    id: AcceptorId,
    max_ballot: Option<Ballot>,
) -> Vec<Envelope> {
    let mut requests = run.acceptor_requests_in_flight();
    requests.retain(|request| request.to == id.into() && request.message.ballot() <= max_ballot);
    requests
}

/// Returns each of `ballots` combined with two `accepted` sets: the current one and a plausible
/// alternative.
fn acceptor_state_choices(
    rng: &mut Rng,
    ballots: &[Ballot],
    accepted: &SharedSet<PValue>,
    requests: &[Envelope],
) -> Option<Vec<String>> {
    let mut alternative = accepted.clone();
    for request in requests {
        if let Message::P2a { pvalue } = request.message {
            alternative.insert(pvalue);
        }
    }
    if alternative == *accepted {
        // There is no p2a to accept, so the alternative invents a vote or forgets the votes.
        alternative = if accepted.is_empty() {
            SharedSet::from([*rng.pick(&DISTRACTOR_PVALUES)?])
        } else {
            SharedSet::new()
        };
    }
    let mut choices = Vec::new();
    for ballot in ballots {
        choices.push(format_acceptor_state(Some(*ballot), accepted));
        choices.push(format_acceptor_state(Some(*ballot), &alternative));
    }
    choices.sort();
    Some(choices)
}

fn explain_acceptor_step(run: &RunBuilder, id: AcceptorId, request: &Envelope) -> String {
    let ballot = format_ballot_num(request.message.ballot());
    let promised = format_ballot_num(run.acceptor(id).ballot_num);
    match (&request.message, run.compare_promise_to_request(request)) {
        (message, Ordering::Greater) => {
            let kind = message.kind();
            format!("{id} rejects the {kind}, since ballot {ballot} is below {promised}.")
        }
        (Message::P2a { pvalue }, _) => {
            let command = pvalue.command;
            format!("{id} accepts {command}, since ballot {ballot} equals its ballot_num.")
        }
        _ => format!("{id} adopts the higher ballot {ballot} and keeps its accepted set."),
    }
}

/// Asks which commands a leader must send in phase 2, given the promises that it has received.
pub(super) fn draft_leader_proposal_question(
    rng: &mut Rng,
    choice_rng: &mut Rng,
    target: Option<Misconception>,
) -> Option<Draft> {
    let (acceptors, slots) = match target {
        Some(target) => target.min_acceptors_and_slots(),
        None => *choice_rng.pick(&[(3, 1), (5, 1), (3, 2)])?,
    };
    let mut run = RunBuilder::new(acceptors, slots).random_walk(rng, &EARLIER_ELECTIONS);
    let has_quorum = slots > 1 || rng.next_below(3) > 0;
    let count = run.majority_size() - usize::from(!has_quorum);
    let responders = pick_responders(rng, &run, count);
    let promises = run.run_elections_until_promised(&responders)?;
    let line = |id: AcceptorId| {
        if responders.contains(&id) {
            labeled_acceptor_state(&run, id)
        } else {
            format!("{id}  (no reply)")
        }
    };
    let question = match slots {
        1 => "Its own proposal is C. Which command must it send in p2a?",
        _ => "Its own proposals for slots 1 and 2 are C and F. Which commands must it send in p2a?",
    };
    Some(Draft {
        lines: run.acceptor_ids().into_iter().map(line).collect(),
        // A drawing wouldn't show which acceptors haven't replied.
        visible_processes: Vec::new(),
        visible_messages: None,
        text: format!("{NEW_LEADER} has received the p1b replies shown. {question}"),
        choices: proposal_choices(choice_rng, slots)?,
        solve: Box::new(move |run| {
            for promise in &promises {
                run.apply(Action::Deliver(promise.clone()));
            }
            let proposed = run.p2a_commands_in_flight(NEW_LEADER);
            if proposed.is_empty() {
                return NO_QUORUM_YET.to_owned();
            }
            let commands: Vec<_> = proposed.values().map(ToString::to_string).collect();
            commands.join(", ")
        }),
        explanation: explain_leader_proposal(&run, &responders, slots),
        run,
    })
}

/// Picks `count` acceptors. Half of the time, it prefers those that have a pvalue to report.
fn pick_responders(rng: &mut Rng, run: &RunBuilder, count: usize) -> Vec<AcceptorId> {
    let mut candidates = run.acceptor_ids();
    let has_no_votes = |id: &AcceptorId| run.acceptor(*id).accepted.is_empty();
    if rng.next_below(2) == 0 {
        while candidates.len() > count
            && let Some(index) = candidates.iter().position(has_no_votes)
        {
            candidates.remove(index);
        }
    }
    random_subset(rng, candidates, count)
}

fn proposal_choices(choice_rng: &mut Rng, slots: u32) -> Option<Vec<String>> {
    if slots == 1 {
        return Some(to_strings(&["A", "B", "C", NO_QUORUM_YET]));
    }
    // Every pair includes at least one command that is not the leader's own.
    let reported = *choice_rng.pick(&["D", "E"])?;
    let pairs = [
        ("A", reported),
        ("A", "F"),
        ("B", reported),
        ("C", reported),
    ];
    let choices = pairs.map(|(first, second)| format!("{first}, {second}"));
    Some(choices.to_vec())
}

fn explain_leader_proposal(run: &RunBuilder, responders: &[AcceptorId], slots: u32) -> String {
    let (majority, count) = (run.majority_size(), responders.len());
    if count < majority {
        return format!("{NEW_LEADER} needs {majority} promises and has only {count}.");
    }
    let explain_slot = |slot| {
        let reported = responders.iter().flat_map(|id| &run.acceptor(*id).accepted);
        match reported.filter(|pvalue| pvalue.slot == Slot(slot)).max() {
            Some(pmax) => format!("For slot {slot}, the highest pvalue reported is {pmax:#}."),
            None => format!("For slot {slot}, no pvalue is reported."),
        }
    };
    (1..=slots).map(explain_slot).collect::<Vec<_>>().join(" ")
}

/// Asks which command is chosen.
pub(super) fn draft_chosen_command_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(*rng.pick(&[3, 3, 5])?, 1).random_walk(rng, &ALL_ELECTIONS);
    let explanation = explain_whether_majority_accepted(&run, "accepted");
    let (text, choices) = ("Which command is chosen?", to_strings(&CHOSEN_CHOICES));
    let solve = |run: &mut RunBuilder| format_chosen_answer(run);
    Some(draft_showing_acceptors(
        run,
        text,
        choices,
        explanation,
        solve,
    ))
}

/// Asks which `p2a` would complete a quorum.
pub(super) fn draft_deciding_message_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(5, 1).random_walk(rng, &ALL_ELECTIONS);
    let (pvalue, voters) = run.most_voted_pvalue()?;
    if voters.len() + 1 != run.majority_size() {
        return None;
    }
    // All choices are from the ballot that lacks one vote; an odd one out would be easy to guess.
    let mut requests = run.messages_in_flight(MessageKind::P2a);
    requests.retain(|request| request.message.ballot() == Some(pvalue.ballot));
    let mut requests = random_subset(rng, requests, 3);
    requests.sort_by_key(describe_message);
    let deciding = requests_choosing_new_command(&run, &requests);
    if deciding.len() > 1 || !run.chosen_commands().is_empty() {
        return None;
    }
    let explanation = match deciding.first() {
        Some(request) => {
            let mut after = run.clone();
            after.deliver_with_reply(request);
            explain_whether_majority_accepted(&after, "would then have accepted")
        }
        // A p2a above its acceptor's promise would make the question unfair, so none is offered.
        None => "Each one is rejected: its acceptor has promised a higher ballot.".to_owned(),
    };
    let correct = deciding.first().cloned();
    let mut choices: Vec<String> = requests.iter().map(describe_message).collect();
    choices.push(NONE_OF_THEM.to_owned());
    let solve = move |run: &mut RunBuilder| {
        let mut deciding = requests_choosing_new_command(run, &requests);
        // If a misconception makes several choices look correct, assume a wrong one is picked.
        if deciding.len() > 1 {
            deciding.retain(|request| Some(request) != correct.as_ref());
        }
        deciding
            .first()
            .map_or(NONE_OF_THEM.to_owned(), describe_message)
    };
    let text = "Which of these messages, if delivered next, causes a command to be chosen?";
    Some(Draft {
        visible_messages: Some(MessageKind::P2a),
        ..draft_showing_acceptors(run, text, choices, explanation, solve)
    })
}

/// Returns those of `requests` that would cause a new command to be chosen if delivered next.
fn requests_choosing_new_command(run: &RunBuilder, requests: &[Envelope]) -> Vec<Envelope> {
    let completes_quorum = |request: &&Envelope| {
        let mut after = run.clone();
        after.deliver_with_reply(request);
        !after.chosen_commands().is_subset(&run.chosen_commands())
    };
    requests.iter().filter(completes_quorum).cloned().collect()
}

fn describe_message(envelope: &Envelope) -> String {
    format!("{} to {}", envelope.message, envelope.to)
}

/// Asks which commands a new leader might send, depending on which quorum replies.
pub(super) fn draft_possible_proposals_question(rng: &mut Rng, choice_rng: &mut Rng) -> Draft {
    let run = RunBuilder::new(3, 1).random_walk(rng, &EARLIER_ELECTIONS);
    let proposals = run.proposals_by_quorum();
    let commands: BTreeSet<_> = proposals.values().collect();
    let explanation = match commands.first() {
        Some(command) if commands.len() == 1 => format!("Every quorum leads to {command}."),
        _ => {
            let sentences = proposals.iter().map(|(quorum, command)| {
                format!("Promises from {} lead to {command}.", join_with_and(quorum))
            });
            sentences.collect::<Vec<_>>().join(" ")
        }
    };
    let text = "All leaders crash and all messages are lost. A new leader, whose own proposal is C, \
                gets promises from two of the acceptors. Which commands might it send in p2a?";
    let choices = to_strings(&["A", "A or B", "A or C", "B", "B or C"]);
    let choices = random_subset(choice_rng, choices, 4);
    let solve = |run: &mut RunBuilder| {
        let commands: BTreeSet<_> = run.proposals_by_quorum().into_values().collect();
        join_with_or(commands)
    };
    draft_showing_acceptors(run, text, choices, explanation, solve)
}

/// Asks which acceptors would endanger the chosen command by losing their stable storage.
pub(super) fn draft_disk_loss_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(3, 1).random_walk(rng, &EARLIER_ELECTIONS);
    let chosen = run.chosen_commands().pop_first()?;
    let mut sentences = Vec::new();
    for id in run.acceptor_ids() {
        if let Some((quorum, command)) = conflicting_quorum_after_disk_loss(&run, id, chosen) {
            let quorum = join_with_and(quorum);
            sentences.push(format!(
                "If {id} loses its disk, promises from {quorum} lead to {command}."
            ));
        }
    }
    if sentences.is_empty() {
        sentences.push(format!(
            "Whichever disk is lost, every quorum's highest pvalue is still for {chosen}."
        ));
    }
    let text = "A command is chosen. Then all messages are lost, and one acceptor restarts with an \
                empty disk. A new leader wants to propose C. Which acceptor's restart could \
                change the command that the leader sends?";
    let choices = to_strings(&["A0 or A1", "A0 or A2", "A1 or A2", NONE_OF_THEM]);
    let solve = move |run: &mut RunBuilder| {
        let mut critical = run.acceptor_ids();
        critical.retain(|id| conflicting_quorum_after_disk_loss(run, *id, chosen).is_some());
        if critical.is_empty() {
            return NONE_OF_THEM.to_owned();
        }
        join_with_or(critical)
    };
    Some(draft_showing_acceptors(
        run,
        text,
        choices,
        sentences.join(" "),
        solve,
    ))
}

/// Returns a quorum that leads the new leader to a command other than `chosen` once `id` has lost
/// its disk, together with that command.
fn conflicting_quorum_after_disk_loss(
    run: &RunBuilder,
    id: AcceptorId,
    chosen: CommandId,
) -> Option<(Vec<AcceptorId>, CommandId)> {
    let proposals = run.clone().lose_disk(id).proposals_by_quorum();
    proposals
        .into_iter()
        .find(|(_, command)| *command != chosen)
}
