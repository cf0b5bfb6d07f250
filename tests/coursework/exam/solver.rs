//! Solves exam questions as a student does: from their text alone. It shares no code with what makes them, nor with the engine.
//!
//! A question is fair if a run leads to what it shows, and if the answer is the same in all such runs and in all kinds of Paxos: some
//! acceptors accept only in the ballot that they promised last, others in a higher one, too; some leaders give up when they are
//! refused.

use std::collections::{BTreeMap, BTreeSet};

/// A question as it stands on the paper.
#[derive(Debug, Default)]
pub(super) struct Printed {
    pub(super) lines: Vec<String>,
    pub(super) text: String,
    pub(super) choices: Vec<String>,
}

/// `1.0`. Before the first one it's `NONE`, printed `0`.
type Ballot = (i32, i32);
const NONE: Ballot = (-1, 0);
/// The ballots of the leaders that came before the new one, as the paper's notes say.
const BALLOTS: [Ballot; 4] = [(0, 0), (0, 1), (0, 2), (1, 0)];

/// What an acceptor accepted: slot, ballot, value.
type Accepted = BTreeSet<(u32, Ballot, char)>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Acceptor {
    promised: Ballot,
    accepted: Accepted,
}

/// What different courses teach.
#[derive(Clone, Copy)]
struct Paxos {
    accepts_higher: bool,
    gives_up: bool,
}

fn kinds_of_paxos() -> impl Iterator<Item = Paxos> {
    [(false, false), (false, true), (true, false), (true, true)]
        .into_iter()
        .map(|(accepts_higher, gives_up)| Paxos {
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

    fn accept(&mut self, paxos: Paxos, ballot: Ballot, value: char) -> bool {
        let accepts = ballot == self.promised || paxos.accepts_higher && ballot > self.promised;
        if accepts {
            self.promised = ballot;
            self.accepted.insert((1, ballot, value));
        }
        accepts
    }
}

// --- Reading ---

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '.')
        .map(|word| word.trim_matches('.'))
        .filter(|w| !w.is_empty())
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

/// `ballot_num: 0.1  accepted: [⟨0.0, 1, A⟩]`
fn acceptor(text: &str) -> Option<Acceptor> {
    let (promised, accepted) = text
        .split_once("ballot_num: ")?
        .1
        .split_once("accepted: ")?;
    let one = |text: &str| {
        let parts: Vec<_> = words(text).collect();
        Some((
            parts.get(1)?.parse().ok()?,
            ballot(parts[0])?,
            value(parts.get(2)?)?,
        ))
    };
    Some(Acceptor {
        promised: ballot(promised.trim()).unwrap_or(NONE),
        accepted: accepted.split('⟨').filter_map(one).collect(),
    })
}

/// `L0 wants A, L1's B`: what each leader wants.
fn wishes(text: &str) -> BTreeMap<i32, char> {
    let (mut leader, mut all) = (None, BTreeMap::new());
    for word in words(text) {
        leader = number_after('L', word).or(leader);
        if let (Some(leader), Some(value)) = (leader, value(word)) {
            all.entry(leader as i32).or_insert(value);
        }
    }
    all
}

/// `A`, `A and B`, `A, B or C`
fn join<T: ToString>(items: impl IntoIterator<Item = T>, word: &str) -> String {
    let mut items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match items.pop() {
        Some(last) if items.is_empty() => last,
        Some(last) => format!("{} {word} {last}", items.join(", ")),
        None => String::new(),
    }
}

// --- Paxos ---

fn majorities(who: &[usize], of: usize) -> Vec<Vec<usize>> {
    let subsets = (0_u32..1 << who.len()).filter(|bits| bits.count_ones() as usize == of / 2 + 1);
    subsets
        .map(|bits| {
            who.iter()
                .enumerate()
                .filter(|(at, _)| bits >> at & 1 == 1)
                .map(|(_, id)| *id)
                .collect()
        })
        .collect()
}

/// What a leader must propose that is told this; `None` if it's free.
fn must_propose<'a>(told: impl IntoIterator<Item = &'a Accepted>, slot: u32) -> Option<char> {
    let in_slot = told.into_iter().flatten().filter(|(at, ..)| *at == slot);
    in_slot
        .map(|(_, ballot, value)| (*ballot, *value))
        .max()
        .map(|(_, value)| value)
}

fn chosen(all: &[Acceptor]) -> BTreeSet<char> {
    let votes = |one: &(u32, Ballot, char)| {
        all.iter()
            .filter(|acceptor| acceptor.accepted.contains(one))
            .count()
    };
    let every = all.iter().flat_map(|acceptor| &acceptor.accepted);
    every
        .filter(|one| votes(one) > all.len() / 2)
        .map(|(_, _, value)| *value)
        .collect()
}

fn say_chosen(all: &[Acceptor]) -> String {
    let chosen = chosen(all);
    if chosen.is_empty() {
        "nothing".to_owned()
    } else {
        join(chosen, "and")
    }
}

/// Whether any run leads to these boxes. `None` is an acceptor of which nothing is known; `sent` was proposed besides.
///
/// It's enough to look at one ballot after the other: what an acceptor accepts below a ballot, it accepts before it promises that one.
fn is_possible(shown: &[Option<Acceptor>], slots: u32, sent: &Accepted) -> bool {
    let is_in_order = |one: &Acceptor| {
        one.accepted
            .iter()
            .all(|(_, ballot, _)| *ballot <= one.promised)
    };
    let start = vec![Accepted::new(); shown.len()];
    let mut states = BTreeSet::from([start]);
    for ballot in BALLOTS {
        let seen = shown
            .iter()
            .flatten()
            .flat_map(|one| &one.accepted)
            .chain(sent);
        let proposed: Accepted = seen.filter(|(_, at, _)| *at == ballot).copied().collect();
        let can_promise = |id: &usize| shown[*id].as_ref().is_none_or(|one| one.promised >= ballot);
        let can_promise: Vec<usize> = (0..shown.len()).filter(can_promise).collect();
        let mut next = if proposed.is_empty() {
            states.clone()
        } else {
            BTreeSet::new()
        };
        for (state, heard) in states.iter().flat_map(|state| {
            majorities(&can_promise, shown.len())
                .into_iter()
                .map(move |one| (state, one))
        }) {
            let mut after = vec![state.clone()];
            for slot in 1..=slots {
                let values: Vec<char> = proposed
                    .iter()
                    .filter(|(at, ..)| *at == slot)
                    .map(|(_, _, value)| *value)
                    .collect();
                let must = must_propose(heard.iter().map(|id| &state[*id]), slot);
                after = match values.as_slice() {
                    [] => after
                        .iter()
                        .flat_map(|state| {
                            accepted_unseen(state, shown, (slot, ballot, must.unwrap_or('?')))
                        })
                        .collect(),
                    [value] if must.is_none_or(|must| must == *value) => after
                        .iter()
                        .flat_map(|state| accepted_unseen(state, shown, (slot, ballot, *value)))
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

/// The states after a value was proposed: who shows it has accepted it, and of whom nothing is known may have.
fn accepted_unseen(
    state: &[Accepted],
    shown: &[Option<Acceptor>],
    proposed: (u32, Ballot, char),
) -> Vec<Vec<Accepted>> {
    let mut all = vec![state.to_vec()];
    for (id, shown) in shown.iter().enumerate() {
        let accepts = |state: &Vec<Accepted>| {
            let mut state = state.clone();
            state[id].insert(proposed);
            state
        };
        match shown {
            Some(one) if one.accepted.contains(&proposed) => {
                all = all.iter().map(accepts).collect();
            }
            Some(_) => {}
            None => all.extend(all.iter().map(accepts).collect::<Vec<_>>()),
        }
    }
    all
}

// --- The eight kinds of questions ---

/// All answers that some run and some kind of Paxos give, as the choices say them; none if no run leads there.
pub(super) fn solve(question: &Printed) -> BTreeSet<String> {
    let Printed {
        lines,
        text,
        choices,
    } = question;
    if text.contains("What does its box say then?") {
        return after_messages(&lines[0], text, choices);
    }
    if text.contains("What is chosen in the end?") {
        return kinds_of_paxos()
            .flat_map(|paxos| play_out(paxos, lines, &wishes(text)))
            .collect();
    }
    if text.contains("first line that Paxos doesn't allow") {
        return kinds_of_paxos()
            .map(|paxos| first_wrong_line(paxos, lines, &wishes(text)))
            .collect();
    }
    let shown: Vec<Option<Acceptor>> = lines.iter().map(|line| acceptor(line)).collect();
    let all: Vec<Acceptor> = shown.iter().flatten().cloned().collect();
    if text.starts_with("Which of these messages") {
        return deciding_messages(&shown, choices);
    }
    let slots = if text.contains("slot by slot") { 2 } else { 1 };
    if !is_possible(&shown, slots, &Accepted::new()) {
        return BTreeSet::new();
    }
    // Where nobody says what the new leader wants, it's something else.
    let wish = || {
        words(text)
            .skip_while(|word| *word != "wants")
            .find_map(value)
            .unwrap_or('?')
    };
    let next = |all: &[Acceptor]| -> BTreeSet<char> {
        let everyone: Vec<usize> = (0..all.len()).collect();
        let told = majorities(&everyone, all.len()).into_iter();
        told.map(|who| {
            must_propose(who.iter().map(|id| &all[*id].accepted), 1).unwrap_or_else(wish)
        })
        .collect()
    };
    let answer = if text == "What is chosen?" {
        say_chosen(&all)
    } else if text.contains("promises from any two acceptors") {
        join(next(&all), "or")
    } else if text.contains("loses its disk") {
        let value = chosen(&all).pop_first().unwrap();
        let does_harm = |id: &usize| {
            let mut all = all.clone();
            all[*id] = Acceptor::new();
            next(&all) != BTreeSet::from([value])
        };
        let disks: Vec<_> = (0..all.len())
            .filter(does_harm)
            .map(|id| format!("A{id}'s"))
            .collect();
        if disks.is_empty() {
            "nobody's".to_owned()
        } else {
            join(disks, "or")
        }
    } else {
        must_be_proposed(&shown, text)
    };
    BTreeSet::from([answer])
}

/// `L2 sent prepare (p1a) to all. Who answered has promised (p1b). Its client wants C. What must it propose now?`
fn must_be_proposed(shown: &[Option<Acceptor>], text: &str) -> String {
    assert!(
        text.contains("What must it propose now"),
        "no such question is known: {text}"
    );
    let heard = shown.iter().flatten().count();
    let wishes = words(text)
        .skip_while(|word| *word != "wants")
        .filter_map(value);
    let told = || shown.iter().flatten().map(|one| &one.accepted);
    let proposals = (1..)
        .zip(wishes)
        .map(|(slot, wish)| must_propose(told(), slot).unwrap_or(wish).to_string());
    if heard > shown.len() / 2 {
        proposals.collect::<Vec<_>>().join(", ")
    } else {
        "nothing yet".to_owned()
    }
}

/// `A2 gets prepare p1a(0.1), and then accept p2a(0.1, 1, B). What does its box say then?`
fn after_messages(line: &str, text: &str, choices: &[String]) -> BTreeSet<String> {
    let before = acceptor(line).unwrap();
    let messages: BTreeSet<_> = text
        .match_indices("p1a(")
        .chain(text.match_indices("p2a("))
        .map(|(at, _)| at)
        .collect();
    let messages = messages.into_iter().map(|at| {
        let mut words = words(text[at..].split_once(')').unwrap().0).skip(1);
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
    if !is_possible(&[Some(before.clone()), None, None], 1, &sent) {
        return BTreeSet::new();
    }
    let after = kinds_of_paxos().map(|paxos| {
        let mut after = before.clone();
        for (ballot, value) in &messages {
            match value {
                Some(value) => after.accept(paxos, *ballot, *value),
                None => after.prepare(*ballot),
            };
        }
        after
    });
    let said = |after: Acceptor| {
        choices
            .iter()
            .find(|choice| acceptor(choice).as_ref() == Some(&after))
            .cloned()
    };
    after
        .map(|after| said(after).unwrap_or_else(|| "no choice says so".to_owned()))
        .collect()
}

/// `p2a(0.1, 1, B) to A3`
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
    let all: Vec<Acceptor> = shown.iter().flatten().cloned().collect();
    if !is_possible(
        shown,
        1,
        &messages
            .iter()
            .map(|(_, ballot, value, _)| (1, *ballot, *value))
            .collect(),
    ) {
        return BTreeSet::new();
    }
    let of_one = |paxos| {
        let decides = |(_, ballot, value, to): &&(String, Ballot, char, usize)| {
            let mut after = all.clone();
            after[*to].accept(paxos, *ballot, *value) && chosen(&after) != chosen(&all)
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
    kinds_of_paxos().flat_map(of_one).collect()
}

/// Leaders and acceptors while a run is played from text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Cluster {
    acceptors: Vec<Acceptor>,
    /// What each promise of a ballot reported, by acceptor.
    reports: BTreeMap<Ballot, BTreeMap<usize, Accepted>>,
    proposed: BTreeMap<Ballot, char>,
    /// The ballots whose leaders have given up.
    gone: BTreeSet<Ballot>,
}

impl Cluster {
    fn new() -> Self {
        Self {
            acceptors: vec![Acceptor::new(); 3],
            reports: BTreeMap::new(),
            proposed: BTreeMap::new(),
            gone: BTreeSet::new(),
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

    /// What the leader of this ballot can propose now, whichever majority of promises it looks at.
    fn proposals(&self, ballot: Ballot, wishes: &BTreeMap<i32, char>) -> BTreeSet<char> {
        let Some(reports) = self.reports.get(&ballot) else {
            return BTreeSet::new();
        };
        let who: Vec<usize> = reports.keys().copied().collect();
        let told = majorities(&who, 3).into_iter();
        told.map(|who| {
            must_propose(who.iter().map(|id| &reports[id]), 1).unwrap_or(wishes[&ballot.1])
        })
        .collect()
    }
}

/// All orders of these acceptors.
fn orders(ids: &[usize]) -> Vec<Vec<usize>> {
    if ids.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for first in ids {
        let others: Vec<usize> = ids.iter().copied().filter(|id| id != first).collect();
        for mut order in orders(&others) {
            order.insert(0, *first);
            all.push(order);
        }
    }
    all
}

/// `3  prepare p1a(0.1) reaches A0 and A2`, in any order
fn play_out(paxos: Paxos, lines: &[String], wishes: &BTreeMap<i32, char>) -> BTreeSet<String> {
    let mut runs = BTreeSet::from([Cluster::new()]);
    for line in lines {
        let mut after = BTreeSet::new();
        for run in &runs {
            for order in orders(&acceptors_in(line)) {
                after.extend(play_line(paxos, run, line, &order, wishes));
            }
        }
        runs = after;
    }
    runs.iter().map(|run| say_chosen(&run.acceptors)).collect()
}

/// What can come of it if acceptors get a line's message in this order.
fn play_line(
    paxos: Paxos,
    before: &Cluster,
    line: &str,
    order: &[usize],
    wishes: &BTreeMap<i32, char>,
) -> Vec<Cluster> {
    let ballot = words(line).find_map(ballot).unwrap();
    let mut runs = vec![before.clone()];
    for id in order {
        let mut next = Vec::new();
        for mut run in runs {
            if line.contains("p2a") {
                let Some(value) = run.proposed.get(&ballot).copied() else {
                    // Nobody can have sent it.
                    continue;
                };
                run.acceptors[*id].accept(paxos, ballot, value);
            } else if !run.promise(ballot, *id)
                && !run.proposed.contains_key(&ballot)
                && paxos.gives_up
            {
                run.gone.insert(ballot);
            }
            let proposals = run.proposals(ballot, wishes);
            if run.proposed.contains_key(&ballot)
                || run.gone.contains(&ballot)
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

/// `4  A0 promises 0.1, and reports A in 0.0`, `L1 proposes A in 0.1`, `A0 accepts A in 0.1`
fn first_wrong_line(paxos: Paxos, lines: &[String], wishes: &BTreeMap<i32, char>) -> String {
    let mut run = Cluster::new();
    let is_right = |line: &String| {
        let (what, reported) = line.split_once(", and reports ").unwrap_or((line, ""));
        let at = words(what).filter_map(ballot).last().unwrap();
        let value = words(what).find_map(value);
        let id = acceptors_in(what).first().copied();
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
                reported == run.acceptors[id].accepted && run.promise(at, id)
            }
            (Some(id), Some(value)) => {
                run.proposed.get(&at) == Some(&value) && run.acceptors[id].accept(paxos, at, value)
            }
            (None, value) => {
                let value = value.unwrap();
                run.proposals(at, wishes).contains(&value)
                    && run.proposed.insert(at, value).is_none()
            }
        }
    };
    lines
        .iter()
        .map(is_right)
        .position(|is_right| !is_right)
        .map_or("none".to_owned(), |at| format!("line {}", at + 1))
}
