//! Questions about what acceptors' boxes say.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use crate::narration::join_with_and;
use crate::protocol::{
    AcceptorId, Ballot, CommandId, LeaderId, Message, MessageKind, PValue, ProcessId, SharedSet,
    Slot,
};
use crate::sim::format::{ballot_num, sentence};
use crate::sim::rng::Rng;
use crate::sim::{Action, Envelope};

use super::Misconception;
use super::kinds::Draft;
use super::run_builder::{NEW_LEADER, RunBuilder};

/// The leaders that run for office before a new one comes.
const EARLIER_ELECTIONS: [u8; 3] = [0, 1, 0];
pub(super) const ALL_ELECTIONS: [u8; 4] = [0, 1, 2, 0];

/// What can be chosen in slot 1.
pub(super) const CHOSEN_CHOICES: [&str; 4] = ["A", "B", "C", "nothing"];

/// So many of these by chance, in their order.
pub(super) fn sample<T>(rng: &mut Rng, mut all: Vec<T>, count: usize) -> Vec<T> {
    while all.len() > count {
        all.remove(rng.below(all.len()));
    }
    all
}

pub(super) fn to_strings(choices: &[&str]) -> Vec<String> {
    choices.iter().map(ToString::to_string).collect()
}

/// `A0, A1 or A2`
fn join_with_or<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let all = join_with_and(items);
    match all.rsplit_once(" and ") {
        Some((first, last)) => format!("{first} or {last}"),
        None => all,
    }
}

/// What an acceptor's box says.
fn acceptor_state_text(run: &RunBuilder, id: AcceptorId) -> String {
    let (ballot, accepted) = run.acceptor_state(id);
    format_acceptor_state(ballot, accepted)
}

fn format_acceptor_state(ballot: Option<Ballot>, accepted: &SharedSet<PValue>) -> String {
    let mut pvalues = Vec::new();
    for pvalue in accepted {
        pvalues.push(format!("{pvalue:#}"));
    }
    let accepted = pvalues.join(", ");
    format!(
        "ballot_num: {:<4} accepted: [{accepted}]",
        ballot_num(ballot)
    )
}

/// A question about all acceptors' boxes.
fn draft_showing_acceptors(
    run: RunBuilder,
    text: String,
    choices: Vec<String>,
    fact: String,
    answer: impl Fn(&mut RunBuilder) -> String + 'static,
) -> Draft {
    let acceptors: Vec<_> = run.setup.cluster.acceptors().collect();
    let line = |id: &AcceptorId| format!("{id}  {}", acceptor_state_text(&run, *id));
    let lines = acceptors.iter().map(line).collect();
    // The boxes of five acceptors have no room beside each other.
    let boxes = match run.setup.cluster.acceptors {
        0..=3 => acceptors.into_iter().map(ProcessId::from).collect(),
        _ => Vec::new(),
    };
    Draft {
        run,
        lines,
        visible_processes: boxes,
        visible_messages: None,
        text,
        choices,
        solve: Box::new(answer),
        explanation: fact,
    }
}

/// What other books call a leader's message.
pub(super) const fn lamport_name(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::P1a => "prepare",
        _ => "accept",
    }
}

/// What an acceptor does with a message, and why.
fn explain_acceptor_step(run: &RunBuilder, envelope: &Envelope) -> String {
    let Envelope { to, message, .. } = envelope;
    let ProcessId::Acceptor(id) = *to else {
        return String::new();
    };
    let ballot = ballot_num(message.ballot());
    let promised = ballot_num(run.acceptor_state(id).0);
    match (message, run.compare_promise(envelope)) {
        (Message::P1a { .. }, Ordering::Greater) => {
            format!("{to} doesn't promise {ballot}: it has promised {promised}")
        }
        (_, Ordering::Greater) => {
            format!("{to} refuses to accept in {ballot}, which is lower than {promised}")
        }
        (Message::P2a { pvalue }, _) => {
            format!(
                "{to} accepts {} in {ballot}, which it promised last",
                pvalue.command
            )
        }
        _ => {
            format!("{to} promises {ballot}, which is higher than {promised}, and forgets nothing")
        }
    }
}

/// Four boxes: each of these ballots with what the acceptor had accepted, and with another list.
fn acceptor_state_choices(
    rng: &mut Rng,
    ballots: &[Ballot],
    accepted: &SharedSet<PValue>,
    coming: &[Envelope],
) -> Option<Vec<String>> {
    let mut other = accepted.clone();
    for envelope in coming {
        if let Message::P2a { pvalue } = envelope.message {
            other.insert(pvalue);
        }
    }
    if other == *accepted {
        // Nobody asks it to accept anything. Does it forget something, or has it accepted something?
        other = if accepted.is_empty() {
            SharedSet::from([*rng.pick(&DISTRACTOR_PVALUES)?])
        } else {
            SharedSet::new()
        };
    }
    let mut boxes = Vec::new();
    for ballot in ballots {
        boxes.push(format_acceptor_state(Some(*ballot), accepted));
        boxes.push(format_acceptor_state(Some(*ballot), &other));
    }
    boxes.sort();
    Some(boxes)
}

const fn ballot(seqnum: u32, leader: u8) -> Ballot {
    Ballot {
        seqnum,
        leader: LeaderId(leader),
    }
}

/// What an acceptor may have accepted first.
const DISTRACTOR_PVALUES: [PValue; 2] = [first_pvalue(0), first_pvalue(1)];

/// The first accept that a leader asks for.
const fn first_pvalue(leader: u8) -> PValue {
    PValue {
        ballot: ballot(0, leader),
        slot: Slot(1),
        command: CommandId(leader as u16),
    }
}

/// Leaders' messages that this acceptor can still get, none of them of a higher ballot than this.
fn requests_in_flight_to(
    run: &RunBuilder,
    id: AcceptorId,
    highest: Option<Ballot>,
) -> Vec<Envelope> {
    let mut coming = run.in_flight(MessageKind::P1a);
    coming.extend(run.in_flight(MessageKind::P2a));
    coming.retain(|envelope| envelope.to == id.into());
    coming.retain(|envelope| envelope.message.ballot() <= highest);
    coming.into_iter().cloned().collect()
}

/// Messages reach an acceptor: what does its box say then?
pub(super) fn acceptor_state_question(rng: &mut Rng, offers: &mut Rng) -> Option<Draft> {
    let ballots = vec![ballot(0, 1), ballot(0, 2), ballot(1, 0)];
    // The higher one may have been promised before. So neither ballot is a better guess.
    let offered = sample(offers, ballots, 2);
    let (asked, higher) = (Some(offered[0]), Some(offered[1]));
    let run = RunBuilder::new(3, 1)?.random_walk(rng, &ALL_ELECTIONS);
    let id = AcceptorId(rng.below(3) as u8);
    let (promised, accepted) = run.acceptor_state(id);
    if promised > asked && promised != higher {
        return None;
    }
    let mut coming = requests_in_flight_to(&run, id, asked);
    if rng.below(2) == 0 {
        coming.reverse();
    }
    let coming = sample(rng, coming, 2);
    let mut ballots = coming.iter().map(|envelope| envelope.message.ballot());
    if !ballots.any(|ballot| ballot == asked) {
        return None;
    }
    let choices = acceptor_state_choices(rng, &offered, accepted, &coming)?;
    let mut names = Vec::new();
    let mut reactions = Vec::new();
    let mut after = run.clone();
    for envelope in &coming {
        let message = &envelope.message;
        names.push(format!("{} {message}", lamport_name(message.kind())));
        reactions.push(explain_acceptor_step(&after, envelope));
        after.deliver_with_reply(envelope);
    }
    Some(Draft {
        lines: vec![format!("{id}  {}", acceptor_state_text(&run, id))],
        visible_processes: vec![id.into()],
        visible_messages: None,
        text: format!(
            "{id} gets {}. What does its box say then?",
            names.join(", and then ")
        ),
        choices,
        solve: Box::new(move |run| {
            for envelope in &coming {
                run.deliver_with_reply(envelope);
            }
            acceptor_state_text(run, id)
        }),
        explanation: reactions.join(". ") + ".",
        run,
    })
}

/// What these acceptors report of a slot, as far as it counts.
fn describe_highest_pvalue(run: &RunBuilder, who: &[AcceptorId], slot: Slot) -> String {
    let mut reports = BTreeSet::<&PValue>::new();
    for id in who {
        reports.extend(run.acceptor_state(*id).1);
    }
    reports.retain(|pvalue| pvalue.slot == slot);
    match reports.last() {
        Some(PValue {
            ballot, command, ..
        }) => {
            format!("the highest ballot reported is {ballot}, with {command}")
        }
        None => "nobody reports anything".to_owned(),
    }
}

/// So many acceptors answer. Half of the time those come last that have nothing to report.
fn pick_responders(rng: &mut Rng, run: &RunBuilder, count: usize) -> Vec<AcceptorId> {
    let mut all: Vec<AcceptorId> = run.setup.cluster.acceptors().collect();
    let is_silent = |id: &AcceptorId| run.acceptor_state(*id).1.is_empty();
    if rng.below(2) == 0 {
        while all.len() > count
            && let Some(silent) = all.iter().position(is_silent)
        {
            all.remove(silent);
        }
    }
    sample(rng, all, count)
}

/// What a leader may have to propose, in one slot or in two.
fn proposal_choices(offers: &mut Rng, slots: u32) -> Option<Vec<String>> {
    if slots == 1 {
        return Some(to_strings(&["A", "B", "C", "nothing yet"]));
    }
    // In each one of them somebody has reported something.
    let second = offers.pick(&["D", "E"])?;
    let pairs = [("A", *second), ("A", "F"), ("B", *second), ("C", *second)];
    Some(
        pairs
            .map(|(first, second)| format!("{first}, {second}"))
            .to_vec(),
    )
}

/// A leader has these promises: what must it propose?
pub(super) fn leader_proposal_question(
    rng: &mut Rng,
    offers: &mut Rng,
    aim: Option<Misconception>,
) -> Option<Draft> {
    let (acceptors, slots) = match aim {
        Some(mistake) => mistake.min_acceptors_and_slots(),
        None => *offers.pick(&[(3, 1), (5, 1), (3, 2)])?,
    };
    let mut run = RunBuilder::new(acceptors, slots)?.random_walk(rng, &EARLIER_ELECTIONS);
    let needed = usize::from(acceptors) / 2 + 1;
    let is_enough = slots > 1 || rng.below(3) > 0;
    let count = if is_enough { needed } else { needed - 1 };
    let who = pick_responders(rng, &run, count);
    let promises = run.collect_promises(&who)?;
    let report = |slot| describe_highest_pvalue(&run, &who, Slot(slot));
    let fact = match slots {
        _ if !is_enough => format!("{NEW_LEADER} needs {needed} promises, and has {count}."),
        1 => sentence(&report(1)),
        _ => format!("Slot 1: {}. Slot 2: {}.", report(1), report(2)),
    };
    let asks = match slots {
        1 => "Its client wants C. What must it propose now?",
        _ => "It wants C in slot 1 and F in slot 2. What must it propose now, slot by slot?",
    };
    let mut lines = Vec::new();
    for id in run.setup.cluster.acceptors() {
        let says = if who.contains(&id) {
            acceptor_state_text(&run, id)
        } else {
            "doesn't answer".to_owned()
        };
        lines.push(format!("{id}  {says}"));
    }
    Some(Draft {
        lines,
        // A picture wouldn't say who doesn't answer.
        visible_processes: Vec::new(),
        visible_messages: None,
        text: format!(
            "{NEW_LEADER} sent prepare (p1a) to all. Who answered has promised (p1b). {asks}"
        ),
        choices: proposal_choices(offers, slots)?,
        solve: Box::new(move |run| {
            for promise in &promises {
                run.apply(Action::Deliver(promise.clone()));
            }
            let proposed = run.proposed(NEW_LEADER);
            if proposed.is_empty() {
                return "nothing yet".to_owned();
            }
            let commands: Vec<_> = proposed.values().map(ToString::to_string).collect();
            commands.join(", ")
        }),
        explanation: fact,
        run,
    })
}

/// What is chosen, in words.
pub(super) fn chosen_text(run: &RunBuilder) -> String {
    let chosen = run.chosen();
    if chosen.is_empty() {
        return "nothing".to_owned();
    }
    join_with_and(chosen)
}

/// The ballot and the command with the most accepts, and whose they are.
pub(super) fn most_voted(run: &RunBuilder) -> Option<((Ballot, CommandId), Vec<AcceptorId>)> {
    let mut votes = BTreeMap::<_, Vec<_>>::new();
    for id in run.setup.cluster.acceptors() {
        for pvalue in run.acceptor_state(id).1 {
            votes
                .entry((pvalue.ballot, pvalue.command))
                .or_default()
                .push(id);
        }
    }
    votes.into_iter().max_by_key(|(_, who)| who.len())
}

/// The most accepts that one ballot has, in a sentence: who `accepted` there, or would have.
pub(super) fn describe_most_voted(run: &RunBuilder, accepted: &str) -> String {
    let needed = usize::from(run.setup.cluster.acceptors) / 2 + 1;
    match most_voted(run) {
        Some(((ballot, command), who)) if who.len() >= needed => {
            format!(
                "{} {accepted} {command} in one ballot, {ballot}.",
                join_with_and(who)
            )
        }
        Some((_, who)) => {
            format!(
                "No ballot has {needed} accepts. The most that one has is {}.",
                who.len()
            )
        }
        None => "Nobody has accepted anything.".to_owned(),
    }
}

/// What is chosen?
pub(super) fn chosen_value_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(*rng.pick(&[3, 3, 5])?, 1)?.random_walk(rng, &ALL_ELECTIONS);
    let fact = describe_most_voted(&run, "accepted");
    let text = "What is chosen?".to_owned();
    Some(draft_showing_acceptors(
        run,
        text,
        to_strings(&CHOSEN_CHOICES),
        fact,
        |run| chosen_text(run),
    ))
}

/// Whether a value is chosen once this message has arrived, that wasn't before.
fn completes_quorum(run: &RunBuilder, envelope: &Envelope) -> bool {
    let mut after = run.clone();
    after.deliver_with_reply(envelope);
    !after.chosen().is_subset(&run.chosen())
}

/// Which of these messages make a value chosen, if they arrive next.
fn quorum_completing_messages(run: &RunBuilder, coming: &[Envelope]) -> Vec<Envelope> {
    let mut deciding = coming.to_vec();
    deciding.retain(|envelope| completes_quorum(run, envelope));
    deciding
}

/// `p2a(0.1, 1, B) to A0`
fn describe_message(envelope: &Envelope) -> String {
    format!("{} to {}", envelope.message, envelope.to)
}

/// Which message makes a value chosen?
pub(super) fn deciding_message_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(5, 1)?.random_walk(rng, &ALL_ELECTIONS);
    // All are in one ballot, which needs one more accept. One that stood alone would be a good guess.
    let ((ballot, _), accepted) = most_voted(&run)?;
    if accepted.len() != 2 {
        return None;
    }
    let mut coming = run.in_flight(MessageKind::P2a);
    coming.retain(|envelope| envelope.message.ballot() == Some(ballot));
    let coming = coming.into_iter().cloned().collect();
    let mut coming: Vec<Envelope> = sample(rng, coming, 3);
    coming.sort_by_key(describe_message);
    let deciding = quorum_completing_messages(&run, &coming);
    if deciding.len() > 1 || !run.chosen().is_empty() {
        return None;
    }
    let fact = match deciding.first() {
        Some(envelope) => {
            let mut after = run.clone();
            after.deliver_with_reply(envelope);
            describe_most_voted(&after, "would then have accepted")
        }
        None => "Each of them is refused: its acceptor has promised a higher ballot.".to_owned(),
    };
    let right = deciding.first().map(describe_message);
    let text = "Which of these messages (p2a, accept) makes a value chosen, if it arrives next?";
    let mut choices: Vec<String> = coming.iter().map(describe_message).collect();
    choices.push("none of them".to_owned());
    let answer = move |run: &mut RunBuilder| {
        let mut found: Vec<String> = self::quorum_completing_messages(run, &coming)
            .iter()
            .map(describe_message)
            .collect();
        // Whoever would take a wrong one, too, takes that one.
        if found.len() > 1 {
            found.retain(|message| Some(message) != right.as_ref());
        }
        match found.into_iter().next() {
            Some(message) => message,
            None => "none of them".to_owned(),
        }
    };
    let mut draft = draft_showing_acceptors(run, text.to_owned(), choices, fact, answer);
    draft.visible_messages = Some(MessageKind::P2a);
    Some(draft)
}

/// What can a new leader still propose?
pub(super) fn possible_proposals_question(rng: &mut Rng, offers: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(3, 1)?.random_walk(rng, &EARLIER_ELECTIONS);
    let proposals = run.proposals_by_quorum();
    let mut ways = Vec::new();
    for (who, command) in &proposals {
        ways.push(format!(
            "Promises by {} lead to {command}.",
            join_with_and(who)
        ));
    }
    let mut fact = ways.join(" ");
    let commands: BTreeSet<_> = proposals.values().collect();
    if let [command] = Vec::from_iter(commands)[..] {
        fact = format!("Promises by any two acceptors lead to {command}.");
    }
    let text = "Now all leaders crash, and all messages are lost. A new leader, whose client wants C, gets promises \
        from any two acceptors. What can it propose?";
    let all = to_strings(&["A", "A or B", "A or C", "B", "B or C"]);
    let choices = sample(offers, all, 4);
    Some(draft_showing_acceptors(
        run,
        text.to_owned(),
        choices,
        fact,
        |run| {
            let proposals: BTreeSet<_> = run.proposals_by_quorum().into_values().collect();
            join_with_or(proposals)
        },
    ))
}

/// If this acceptor loses its disk: who can then lead a new leader to another value, and to which?
fn conflict_after_disk_loss(
    run: &RunBuilder,
    id: AcceptorId,
    chosen: CommandId,
) -> Option<(Vec<AcceptorId>, CommandId)> {
    let next = run.clone().lose_disk(id).proposals_by_quorum();
    next.into_iter().find(|(_, command)| *command != chosen)
}

/// Whose disk may not be lost?
pub(super) fn disk_loss_question(rng: &mut Rng) -> Option<Draft> {
    let run = RunBuilder::new(3, 1)?.random_walk(rng, &EARLIER_ELECTIONS);
    let value = run.chosen().pop_first()?;
    let mut harms = Vec::new();
    for id in run.setup.cluster.acceptors() {
        if let Some((who, command)) = conflict_after_disk_loss(&run, id, value) {
            let who = join_with_and(who);
            harms.push(format!(
                "Without {id}'s disk, promises by {who} lead to {command}."
            ));
        }
    }
    if harms.is_empty() {
        harms.push(format!(
            "Whoever loses its disk: any two acceptors still report {value} in the highest ballot."
        ));
    }
    let fact = harms.join(" ");
    let text = "One value is chosen. Now all messages are lost, and one acceptor loses its disk: it comes back as if new. Whose \
        disk must it be, so that a new leader, whose client wants C, can propose another value?";
    let choices = to_strings(&["A0's or A1's", "A0's or A2's", "A1's or A2's", "nobody's"]);
    Some(draft_showing_acceptors(
        run,
        text.to_owned(),
        choices,
        fact,
        move |run| {
            let mut disks = Vec::new();
            for id in run.setup.cluster.acceptors() {
                if conflict_after_disk_loss(run, id, value).is_some() {
                    disks.push(format!("{id}'s"));
                }
            }
            if disks.is_empty() {
                return "nobody's".to_owned();
            }
            join_with_or(disks)
        },
    ))
}
