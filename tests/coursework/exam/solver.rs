//! An independent oracle that solves exam questions from their printed text. It shares no code with
//! the generator or the simulator.
//!
//! A question is fair if some run leads to what it shows, and its answer is the same in all such
//! runs and in every textbook variant of Paxos.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(super) struct PrintedQuestion {
    pub(super) lines: Vec<String>,
    pub(super) text: String,
    pub(super) choices: Vec<String>,
}

/// A round and a leader, such as `1.0`.
type Ballot = (i32, i32);
/// The value before any ballot, printed as `0`.
const NONE: Ballot = (-1, 0);
/// Every ballot that the leaders before the new one can use.
const BALLOTS: [Ballot; 4] = [(0, 0), (0, 1), (0, 2), (1, 0)];

/// Pvalues as (slot, ballot, command).
type Accepted = BTreeSet<(u32, Ballot, char)>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Acceptor {
    promised: Ballot,
    accepted: Accepted,
}

/// The points on which textbook versions of Paxos differ.
#[derive(Clone, Copy)]
struct Variant {
    /// An acceptor accepts a ballot above the one it has promised.
    accepts_higher: bool,
    /// A scout gives up after one rejection.
    gives_up: bool,
}

fn variants() -> impl Iterator<Item = Variant> {
    [(false, false), (false, true), (true, false), (true, true)]
        .into_iter()
        .map(|(accepts_higher, gives_up)| Variant {
            accepts_higher,
            gives_up,
        })
}

impl Acceptor {
    fn new() -> Self {
        Self {
            promised: NONE,
            accepted: Accepted::new(),
        }
    }

    fn prepare(&mut self, ballot: Ballot) -> bool {
        let promises = ballot > self.promised;
        self.promised = self.promised.max(ballot);
        promises
    }

    fn accept(&mut self, variant: Variant, ballot: Ballot, value: char) -> bool {
        let accepts = ballot == self.promised || variant.accepts_higher && ballot > self.promised;
        if accepts {
            self.promised = ballot;
            self.accepted.insert((1, ballot, value));
        }
        accepts
    }
}

// Parsing

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '.')
        .map(|word| word.trim_matches('.'))
        .filter(|word| !word.is_empty())
}

fn number_after(letter: char, word: &str) -> Option<usize> {
    word.strip_prefix(letter)?.parse().ok()
}

fn acceptors_in(text: &str) -> Vec<usize> {
    words(text)
        .filter_map(|word| number_after('A', word))
        .collect()
}

fn value(word: &str) -> Option<char> {
    word.parse().ok().filter(char::is_ascii_uppercase)
}

fn ballot(word: &str) -> Option<Ballot> {
    let (number, leader) = word.split_once('.')?;
    Some((number.parse().ok()?, leader.parse().ok()?))
}

/// Parses `ballot_num: 0.1  accepted: [⟨0.0, 1, A⟩]`.
fn acceptor(text: &str) -> Option<Acceptor> {
    let (promised, accepted) = text
        .split_once("ballot_num: ")?
        .1
        .split_once("accepted: ")?;
    let pvalue = |text: &str| {
        let parts: Vec<_> = words(text).collect();
        Some((
            parts.get(1)?.parse().ok()?,
            ballot(parts[0])?,
            value(parts.get(2)?)?,
        ))
    };
    Some(Acceptor {
        promised: ballot(promised.trim()).unwrap_or(NONE),
        accepted: accepted.split('⟨').filter_map(pvalue).collect(),
    })
}

/// Parses each leader's proposal from `L0's own proposal is A, L1's is B`.
fn own_proposals(text: &str) -> BTreeMap<i32, char> {
    let (mut leader, mut proposals) = (None, BTreeMap::new());
    for word in words(text) {
        leader = number_after('L', word).or(leader);
        if let (Some(leader), Some(value)) = (leader, value(word)) {
            proposals.entry(leader as i32).or_insert(value);
        }
    }
    proposals
}

fn join<T: ToString>(items: impl IntoIterator<Item = T>, conjunction: &str) -> String {
    let mut items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match items.pop() {
        Some(last) if items.is_empty() => last,
        Some(last) => format!("{} {conjunction} {last}", items.join(", ")),
        None => String::new(),
    }
}

// An independent model of Paxos

fn majorities(ids: &[usize], cluster_size: usize) -> Vec<Vec<usize>> {
    let subsets =
        (0_u32..1 << ids.len()).filter(|bits| bits.count_ones() as usize == cluster_size / 2 + 1);
    subsets
        .map(|bits| {
            ids.iter()
                .enumerate()
                .filter(|(index, _)| bits >> index & 1 == 1)
                .map(|(_, id)| *id)
                .collect()
        })
        .collect()
}

/// Returns the command that `reports` force in `slot`, or `None` if the leader is free.
fn must_propose<'a>(reports: impl IntoIterator<Item = &'a Accepted>, slot: u32) -> Option<char> {
    let in_slot = reports
        .into_iter()
        .flatten()
        .filter(|(reported_slot, ..)| *reported_slot == slot);
    in_slot
        .map(|(_, ballot, value)| (*ballot, *value))
        .max()
        .map(|(_, value)| value)
}

fn chosen(acceptors: &[Acceptor]) -> BTreeSet<char> {
    let votes = |pvalue: &(u32, Ballot, char)| {
        acceptors
            .iter()
            .filter(|acceptor| acceptor.accepted.contains(pvalue))
            .count()
    };
    let pvalues = acceptors.iter().flat_map(|acceptor| &acceptor.accepted);
    pvalues
        .filter(|pvalue| votes(pvalue) > acceptors.len() / 2)
        .map(|(_, _, value)| *value)
        .collect()
}

fn chosen_text(acceptors: &[Acceptor]) -> String {
    let chosen = chosen(acceptors);
    if chosen.is_empty() {
        "none".to_owned()
    } else {
        join(chosen, "and")
    }
}

/// Returns `true` if some run leads to the acceptor states in `shown`, where `None` is unknown, and
/// sends the pvalues in `sent`.
///
/// Ballots can be considered in order, because an acceptor casts its votes below a ballot before it
/// promises that ballot.
fn is_reachable(shown: &[Option<Acceptor>], slots: u32, sent: &Accepted) -> bool {
    let is_in_order = |acceptor: &Acceptor| {
        acceptor
            .accepted
            .iter()
            .all(|(_, ballot, _)| *ballot <= acceptor.promised)
    };
    let start = vec![Accepted::new(); shown.len()];
    let mut states = BTreeSet::from([start]);
    for ballot in BALLOTS {
        let seen = shown
            .iter()
            .flatten()
            .flat_map(|acceptor| &acceptor.accepted)
            .chain(sent);
        let proposed: Accepted = seen
            .filter(|(_, other, _)| *other == ballot)
            .copied()
            .collect();
        let can_promise = |id: &usize| {
            shown[*id]
                .as_ref()
                .is_none_or(|acceptor| acceptor.promised >= ballot)
        };
        let can_promise: Vec<usize> = (0..shown.len()).filter(can_promise).collect();
        let mut next = if proposed.is_empty() {
            states.clone()
        } else {
            BTreeSet::new()
        };
        for (state, quorum) in states.iter().flat_map(|state| {
            majorities(&can_promise, shown.len())
                .into_iter()
                .map(move |quorum| (state, quorum))
        }) {
            let mut after = vec![state.clone()];
            for slot in 1..=slots {
                let values: Vec<char> = proposed
                    .iter()
                    .filter(|(other, ..)| *other == slot)
                    .map(|(_, _, value)| *value)
                    .collect();
                let forced = must_propose(quorum.iter().map(|id| &state[*id]), slot);
                after = match values.as_slice() {
                    [] => after
                        .iter()
                        .flat_map(|state| {
                            states_after_p2a(state, shown, (slot, ballot, forced.unwrap_or('?')))
                        })
                        .collect(),
                    [value] if forced.is_none_or(|forced| forced == *value) => after
                        .iter()
                        .flat_map(|state| states_after_p2a(state, shown, (slot, ballot, *value)))
                        .collect(),
                    _ => Vec::new(),
                };
            }
            next.extend(after);
        }
        states = next;
    }
    shown.iter().flatten().all(is_in_order) && !states.is_empty()
}

/// Returns the possible states after a p2a. Acceptors whose state is unknown may or may not accept
/// it.
fn states_after_p2a(
    state: &[Accepted],
    shown: &[Option<Acceptor>],
    proposed: (u32, Ballot, char),
) -> Vec<Vec<Accepted>> {
    let mut states = vec![state.to_vec()];
    for (id, shown) in shown.iter().enumerate() {
        let accepts = |state: &Vec<Accepted>| {
            let mut state = state.clone();
            state[id].insert(proposed);
            state
        };
        match shown {
            Some(acceptor) if acceptor.accepted.contains(&proposed) => {
                states = states.iter().map(accepts).collect();
            }
            Some(_) => {}
            None => states.extend(states.iter().map(accepts).collect::<Vec<_>>()),
        }
    }
    states
}

// One solver per kind of question

/// Returns every answer that some run and variant give, worded as in the choices. The set is empty
/// if the state shown is unreachable.
pub(super) fn solve(question: &PrintedQuestion) -> BTreeSet<String> {
    let PrintedQuestion {
        lines,
        text,
        choices,
    } = question;
    if text.contains("What is its state afterward?") {
        return after_messages(&lines[0], text, choices);
    }
    if text.contains("Which command is chosen in the end?") {
        return variants()
            .flat_map(|variant| trace_outcomes(variant, lines, &own_proposals(text)))
            .collect();
    }
    if text.contains("first line that violates the protocol") {
        return variants()
            .map(|variant| first_invalid_line(variant, lines, &own_proposals(text)))
            .collect();
    }
    let shown: Vec<Option<Acceptor>> = lines.iter().map(|line| acceptor(line)).collect();
    let acceptors: Vec<Acceptor> = shown.iter().flatten().cloned().collect();
    if text.starts_with("Which of these messages") {
        return deciding_messages(&shown, choices);
    }
    let slots = if text.contains("slots 1 and 2") { 2 } else { 1 };
    if !is_reachable(&shown, slots, &Accepted::new()) {
        return BTreeSet::new();
    }
    // If the question gives no proposal for the new leader, it differs from all the others.
    let own_proposal = || {
        words(text)
            .skip_while(|word| *word != "own")
            .find_map(value)
            .unwrap_or('?')
    };
    let next_proposals = |acceptors: &[Acceptor]| -> BTreeSet<char> {
        let all_ids: Vec<usize> = (0..acceptors.len()).collect();
        let reports = majorities(&all_ids, acceptors.len()).into_iter();
        reports
            .map(|ids| {
                must_propose(ids.iter().map(|id| &acceptors[*id].accepted), 1)
                    .unwrap_or_else(own_proposal)
            })
            .collect()
    };
    let answer = if text == "Which command is chosen?" {
        chosen_text(&acceptors)
    } else if text.contains("promises from two of the acceptors") {
        join(next_proposals(&acceptors), "or")
    } else if text.contains("empty disk") {
        let value = chosen(&acceptors).pop_first().unwrap();
        let is_critical = |id: &usize| {
            let mut acceptors = acceptors.clone();
            acceptors[*id] = Acceptor::new();
            next_proposals(&acceptors) != BTreeSet::from([value])
        };
        let disks: Vec<_> = (0..acceptors.len())
            .filter(is_critical)
            .map(|id| format!("A{id}"))
            .collect();
        if disks.is_empty() {
            "none of them".to_owned()
        } else {
            join(disks, "or")
        }
    } else {
        required_proposals(&shown, text)
    };
    BTreeSet::from([answer])
}

fn required_proposals(shown: &[Option<Acceptor>], text: &str) -> String {
    assert!(
        text.contains("must it send in p2a"),
        "unrecognized question: {text}"
    );
    let replies = shown.iter().flatten().count();
    let own_proposals = words(text)
        .skip_while(|word| *word != "own")
        .filter_map(value);
    let reports = || shown.iter().flatten().map(|acceptor| &acceptor.accepted);
    let proposals = (1..).zip(own_proposals).map(|(slot, own_proposal)| {
        must_propose(reports(), slot)
            .unwrap_or(own_proposal)
            .to_string()
    });
    if replies > shown.len() / 2 {
        proposals.collect::<Vec<_>>().join(", ")
    } else {
        "none yet".to_owned()
    }
}

fn after_messages(line: &str, text: &str, choices: &[String]) -> BTreeSet<String> {
    let before = acceptor(line).unwrap();
    let messages: BTreeSet<_> = text
        .match_indices("p1a(")
        .chain(text.match_indices("p2a("))
        .map(|(offset, _)| offset)
        .collect();
    let messages = messages.into_iter().map(|offset| {
        let mut words = words(text[offset..].split_once(')').unwrap().0).skip(1);
        (
            ballot(words.next().unwrap()).unwrap(),
            words.nth(1).and_then(value),
        )
    });
    let messages: Vec<_> = messages.collect();
    let sent = messages
        .iter()
        .filter_map(|(ballot, value)| Some((1, *ballot, (*value)?)))
        .collect();
    if !is_reachable(&[Some(before.clone()), None, None], 1, &sent) {
        return BTreeSet::new();
    }
    let after = variants().map(|variant| {
        let mut after = before.clone();
        for (ballot, value) in &messages {
            match value {
                Some(value) => after.accept(variant, *ballot, *value),
                None => after.prepare(*ballot),
            };
        }
        after
    });
    let matching_choice = |after: Acceptor| {
        choices
            .iter()
            .find(|choice| acceptor(choice).as_ref() == Some(&after))
            .cloned()
    };
    after
        .map(|after| matching_choice(after).unwrap_or_else(|| "no matching choice".to_owned()))
        .collect()
}

fn deciding_messages(shown: &[Option<Acceptor>], choices: &[String]) -> BTreeSet<String> {
    let message = |text: &String| {
        let words: Vec<_> = words(text).collect();
        Some((
            text.clone(),
            ballot(words.get(1)?)?,
            value(words.get(3)?)?,
            *acceptors_in(text).first()?,
        ))
    };
    let messages: Vec<_> = choices.iter().filter_map(message).collect();
    let acceptors: Vec<Acceptor> = shown.iter().flatten().cloned().collect();
    if !is_reachable(
        shown,
        1,
        &messages
            .iter()
            .map(|(_, ballot, value, _)| (1, *ballot, *value))
            .collect(),
    ) {
        return BTreeSet::new();
    }
    let in_variant = |variant| {
        let decides = |(_, ballot, value, to): &&(String, Ballot, char, usize)| {
            let mut after = acceptors.clone();
            after[*to].accept(variant, *ballot, *value) && chosen(&after) != chosen(&acceptors)
        };
        let found: Vec<_> = messages
            .iter()
            .filter(decides)
            .map(|(text, ..)| text.clone())
            .collect();
        if found.is_empty() {
            vec!["none of them".to_owned()]
        } else {
            found
        }
    };
    variants().flat_map(in_variant).collect()
}

/// The state of a run that is replayed from text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Cluster {
    acceptors: Vec<Acceptor>,
    /// The pvalues in each promise, by ballot and acceptor.
    reports: BTreeMap<Ballot, BTreeMap<usize, Accepted>>,
    proposed: BTreeMap<Ballot, char>,
    /// The ballots whose scouts have given up.
    abandoned: BTreeSet<Ballot>,
}

impl Cluster {
    fn new() -> Self {
        Self {
            acceptors: vec![Acceptor::new(); 3],
            reports: BTreeMap::new(),
            proposed: BTreeMap::new(),
            abandoned: BTreeSet::new(),
        }
    }

    fn promise(&mut self, ballot: Ballot, id: usize) -> bool {
        let report = self.acceptors[id].accepted.clone();
        let promises = self.acceptors[id].prepare(ballot);
        if promises {
            self.reports.entry(ballot).or_default().insert(id, report);
        }
        promises
    }

    /// Returns the commands that the leader of `ballot` could send, for any majority of its
    /// promises.
    fn proposals(&self, ballot: Ballot, own_proposals: &BTreeMap<i32, char>) -> BTreeSet<char> {
        let Some(reports) = self.reports.get(&ballot) else {
            return BTreeSet::new();
        };
        let ids: Vec<usize> = reports.keys().copied().collect();
        let quorums = majorities(&ids, 3).into_iter();
        quorums
            .map(|ids| {
                must_propose(ids.iter().map(|id| &reports[id]), 1)
                    .unwrap_or(own_proposals[&ballot.1])
            })
            .collect()
    }
}

fn permutations(ids: &[usize]) -> Vec<Vec<usize>> {
    if ids.is_empty() {
        return vec![Vec::new()];
    }
    let mut result = Vec::new();
    for first in ids {
        let others: Vec<usize> = ids.iter().copied().filter(|id| id != first).collect();
        for mut order in permutations(&others) {
            order.insert(0, *first);
            result.push(order);
        }
    }
    result
}

/// Replays lines such as `3  p1a for ballot 0.1 reaches A0 and A2`, with the acceptors in any
/// order.
fn trace_outcomes(
    variant: Variant,
    lines: &[String],
    own_proposals: &BTreeMap<i32, char>,
) -> BTreeSet<String> {
    let mut runs = BTreeSet::from([Cluster::new()]);
    for line in lines {
        let mut after = BTreeSet::new();
        for run in &runs {
            for order in permutations(&acceptors_in(line)) {
                after.extend(apply_trace_line(variant, run, line, &order, own_proposals));
            }
        }
        runs = after;
    }
    runs.iter().map(|run| chosen_text(&run.acceptors)).collect()
}

/// Returns the possible states after the line's message reaches the acceptors in `order`.
fn apply_trace_line(
    variant: Variant,
    before: &Cluster,
    line: &str,
    order: &[usize],
    own_proposals: &BTreeMap<i32, char>,
) -> Vec<Cluster> {
    let ballot = words(line).find_map(ballot).unwrap();
    let mut runs = vec![before.clone()];
    for id in order {
        let mut next = Vec::new();
        for mut run in runs {
            if line.contains("p2a") {
                let Some(value) = run.proposed.get(&ballot).copied() else {
                    // This p2a was never sent.
                    continue;
                };
                run.acceptors[*id].accept(variant, ballot, value);
            } else if !run.promise(ballot, *id)
                && !run.proposed.contains_key(&ballot)
                && variant.gives_up
            {
                run.abandoned.insert(ballot);
            }
            let proposals = run.proposals(ballot, own_proposals);
            if run.proposed.contains_key(&ballot)
                || run.abandoned.contains(&ballot)
                || proposals.is_empty()
            {
                next.push(run);
                continue;
            }
            for value in proposals {
                let mut run = run.clone();
                run.proposed.insert(ballot, value);
                next.push(run);
            }
        }
        runs = next;
    }
    runs
}

fn first_invalid_line(
    variant: Variant,
    lines: &[String],
    own_proposals: &BTreeMap<i32, char>,
) -> String {
    let mut run = Cluster::new();
    let is_valid = |line: &String| {
        let (event, reported) = line.split_once(" and reports ").unwrap_or((line, ""));
        let event_ballot = words(event).filter_map(ballot).last().unwrap();
        let value = words(event).find_map(value);
        let id = acceptors_in(event).first().copied();
        match (id, value) {
            (Some(id), None) => {
                let (values, ballots) = (
                    words(reported).filter_map(self::value),
                    words(reported).filter_map(ballot),
                );
                let reported: Accepted = values
                    .zip(ballots)
                    .map(|(value, ballot)| (1, ballot, value))
                    .collect();
                reported == run.acceptors[id].accepted && run.promise(event_ballot, id)
            }
            (Some(id), Some(value)) => {
                run.proposed.get(&event_ballot) == Some(&value)
                    && run.acceptors[id].accept(variant, event_ballot, value)
            }
            (None, value) => {
                let value = value.unwrap();
                run.proposals(event_ballot, own_proposals).contains(&value)
                    && run.proposed.insert(event_ballot, value).is_none()
            }
        }
    };
    lines
        .iter()
        .map(is_valid)
        .position(|is_valid| !is_valid)
        .map_or("none".to_owned(), |index| format!("line {}", index + 1))
}
