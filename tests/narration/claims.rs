//! What sentences claim, compared with the step: whom and what they name, how many they count, and
//! what they say of the future. Whoever says "nobody", "only" or "ignored" has a rule of their own
//! in [`CLAIMS`].

use std::collections::BTreeSet;

use paxoscope::protocol::{Ballot, CommandId, HandlerBranch, Leader, Phase, ProcessId};
use paxoscope::sim::{Action, Machine, Step, World, process_fields};
use paxoscope::syntax::format_action;

/// Words and numbers: `L0's` is the word `L0`.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_alphanumeric() && char != '.')
        .map(|word| word.trim_matches('.'))
}

/// The processes, ballots, slots and commands in a sentence, as files write them.
fn names(sentence: &str, labels: &[String]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut is_slot = false;
    for word in words(sentence).filter(|word| !word.is_empty()) {
        let is_number = word.parse::<u32>().is_ok();
        // `slots 1 to 4`, `slots 1, 2 and 3`
        let goes_on = is_number || word == "to" || word == "and";
        is_slot = word.starts_with("slot") || is_slot && goes_on;
        let is_name = word.parse::<Machine>().is_ok()
            || word.parse::<Ballot>().is_ok()
            || word.parse::<CommandId>().is_ok();
        if let Some(command) = labels.iter().position(|label| label == word) {
            names.insert(CommandId(command as u16).to_string());
        } else if is_name || is_slot && is_number {
            names.insert(word.to_owned());
        }
    }
    names
}

/// The machine that does something in a step.
fn actor(action: &Action) -> Option<Machine> {
    match action {
        Action::Deliver(message) | Action::Drop(message) | Action::Duplicate(message) => {
            Some(message.to.into())
        }
        Action::Crash(machine) | Action::Restart(machine) => Some(*machine),
        Action::Resend(id) => Some((*id).into()),
        Action::StartElection(id) | Action::Timeout(id) | Action::Ping(id) => {
            Some(ProcessId::from(*id).into())
        }
        _ => None,
    }
}

/// All that a step is about: what was done, what the process that did it held and holds, and what
/// it sent.
fn facts(step: &Step) -> BTreeSet<String> {
    let mut texts = vec![format_action(&step.action, &step.before.world)];
    if let Some(machine) = actor(&step.action) {
        for process in machine.processes() {
            texts.push(process.to_string());
            for world in [&step.before.world, &step.after.world] {
                let fields = process_fields(world, process);
                texts.extend(fields.iter().map(|(_, value)| value.to_string()));
            }
        }
    }
    for sent in step.sent() {
        texts.push(format!("{} {}", sent.to, sent.message));
    }
    if let Some([leader, _]) = step.leader_before_and_after() {
        for scout in leader.scouts.values() {
            texts.extend(scout.pvalues.iter().map(ToString::to_string));
        }
    }
    // The text of a p2b leaves it out.
    if let Some(envelope) = step.action.message()
        && let Some(command) = envelope.message.command()
    {
        texts.push(command.to_string());
    }

    let mut facts = BTreeSet::new();
    for word in texts.iter().flat_map(|text| words(text)) {
        facts.insert(word.to_owned());
        // A ballot is its leader's.
        if let Ok(ballot) = word.parse::<Ballot>() {
            facts.insert(ballot.leader.to_string());
        }
        // What ends before a slot, `slot_out` or `low`, is told by its last slot.
        if let Ok(slot) = word.parse::<u32>() {
            facts.insert(slot.saturating_sub(1).to_string());
        }
    }
    facts.insert(step.after.world.context().config.first_slot.to_string());
    facts
}

/// How many promises or accepts the leader has heard, this answer included.
fn heard(step: &Step) -> Option<(&'static str, usize)> {
    let (answer, count) = step.branches().find_map(|reason| match reason {
        HandlerBranch::P1bCounted { count, .. } => Some(("promise", count)),
        HandlerBranch::P2bCounted { count, .. } => Some(("accept", count)),
        _ => None,
    })?;
    if !count.is_new {
        return None;
    }
    let acceptors = step.after.world.cluster().acceptors;
    Some((answer, usize::from(acceptors - count.waitfor_len)))
}

/// The number before a word: 2 in `two promises`.
fn number_before(text: &str, noun: &str) -> Option<usize> {
    let all: Vec<&str> = words(text).collect();
    let noun = all
        .iter()
        .position(|word| word.trim_end_matches('s') == noun)?;
    let number = all[noun.checked_sub(1)?];
    let mut small = ["no", "one", "two", "three"].iter();
    match small.position(|small| *small == number) {
        Some(number) => Some(number),
        None => number.parse().ok(),
    }
}

/// Words that claim much. A sentence with one of them needs a rule in [`CLAIMS`].
const STRONG: [&str; 7] = [
    "nobody", "never", "late", "only", "ignores", "ignored", "ever",
];

/// Whether a step bears out a sentence.
type Claim = fn(&Step, &str) -> bool;

/// What a sentence says, and whether it's so.
const CLAIMS: [(&str, Claim); 3] = [
    (" ignore", |step, _| is_ignored(step)),
    ("it accepts only in", accepts_only_in),
    ("Only A", only_those_are_left),
];

/// Compares each strong word with the step.
fn check_strong_words(step: &Step, told: &str) {
    let done = format_action(&step.action, &step.before.world);
    for sentence in told.split_inclusive(". ") {
        let mut has_rule = false;
        for (says, holds) in CLAIMS {
            if sentence.contains(says) {
                has_rule = true;
                assert!(
                    holds(step, sentence),
                    "{says:?} is false in {told:?}, after {done}"
                );
            }
        }
        let is_strong = words(&sentence.to_lowercase()).any(|word| STRONG.contains(&word));
        assert!(
            !is_strong || has_rule,
            "no rule checks {sentence:?}, after {done}"
        );
    }
}

/// Whether the receiver of a message is as it was, and sent nothing.
fn is_ignored(step: &Step) -> bool {
    let [before, after] = [&step.before.world, &step.after.world];
    step.sent().all(|sent| sent.message.is_local())
        && leaders_without_old_scouts(before) == leaders_without_old_scouts(after)
        && before.acceptors() == after.acceptors()
        && before.replicas() == after.replicas()
        && before.clients() == after.clients()
}

/// A scout of a lower ballot counts for nothing.
fn leaders_without_old_scouts(world: &World) -> Vec<Leader> {
    let mut leaders = Vec::new();
    for node in world.leaders() {
        let mut leader = Leader::clone(&node.state);
        let newest = leader.ballot_num;
        leader.scouts.retain(|ballot, _| *ballot == newest);
        leaders.push(leader);
    }
    leaders
}

/// Whether the acceptor has promised just the ballot that the sentence names.
fn accepts_only_in(step: &Step, sentence: &str) -> bool {
    let named = words(sentence).filter_map(|word| word.parse::<Ballot>().ok());
    let ProcessId::Acceptor(acceptor) = step.action.message().unwrap().to else {
        return false;
    };
    let acceptor = step.after.world.acceptor(acceptor).unwrap();
    acceptor.state.ballot_num == named.last()
}

/// Whether all acceptors that are up are named, and are too few.
fn only_those_are_left(step: &Step, sentence: &str) -> bool {
    let world = &step.after.world;
    let acceptors = world.cluster().acceptors();
    let up = acceptors.filter(|id| world.is_up((*id).into()));
    let up: BTreeSet<String> = up.map(|id| id.to_string()).collect();
    up == names(sentence, &[]) && up.len() < world.context().quorum_size(Phase::Two)
}

/// Compares the news of a step with it.
pub(crate) fn check(step: &Step, news: &str, labels: &[String]) {
    let done = format_action(&step.action, &step.before.world);
    assert!(!news.contains('~'), "a verb without a tense: {news}");
    let (told, with_all_rules) = match news.split_once(" With all rules in: ") {
        Some((told, otherwise)) => (told, Some(otherwise)),
        None => (news, None),
    };
    if let Some(otherwise) = with_all_rules {
        check(&step.replay_without_bugs().unwrap(), otherwise, labels);
    }
    let facts = facts(step);
    for name in names(told, labels) {
        // What has to do with more than one process: who is left, who can go.
        let is_delivery = matches!(step.action, Action::Deliver(_));
        let is_somebody = !is_delivery && name.parse::<Machine>().is_ok();
        assert!(
            facts.contains(&name) || is_somebody,
            "{name} in {news:?}, after {done}"
        );
    }
    if let Some((answer, count)) = heard(step)
        && let Some(number) = number_before(told, answer)
    {
        assert_eq!(number, count, "{news}\n{done}");
    }
    let is_chosen = step.after.monitor.newly_chosen().is_some();
    assert_eq!(told.contains("is chosen"), is_chosen, "{news}\n{done}");
    check_strong_words(step, told);
    check_who_leads(step, told);
}

/// Whoever begins or ceases to lead, the sentence says so.
fn check_who_leads(step: &Step, told: &str) {
    let before = step.before.world.leaders();
    let after = step.after.world.leaders();
    for (before, after) in before.iter().zip(after) {
        let expected: &[&str] = match (before.state.active, after.state.active) {
            _ if !after.up => continue,
            (false, true) => &["leads", " promise"],
            (true, false) => &["stopped leading", "stops leading", "election", "back"],
            _ => continue,
        };
        let is_told = expected.iter().any(|words| told.contains(words));
        assert!(is_told, "{told:?} says nothing of {}", after.state.id);
    }
}
