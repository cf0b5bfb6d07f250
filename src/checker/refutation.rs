//! Looks for a run in which somebody's own acceptor or leader goes wrong.
//!
//! A [`Refutation`] visits all runs in which little happens, then all in which more does, the shortest first. An answer to
//! a leader that runs for office arrives at once or never: later it would change no more.

use std::collections::{BTreeMap, VecDeque};
use std::hash::BuildHasher;

use indexmap::IndexMap;
use rustc_hash::{FxBuildHasher, FxHashSet};

use crate::protocol::{
    Cluster, HandlerBranch, LeaderId, LeaderStart, Message, Op, OptionChange, P2aRule, PValue,
    ProtocolConfig, Slot, StudentProgram,
};
use crate::sim::{
    AcceptorSet, Action, Envelope, Event, InitialCommand, InitialProposal, Network, Setup,
    SetupError, State, Step,
};

use super::query::Goal;
use super::reorder::reorder_for_reading;

/// How much happens in the runs of one round.
#[derive(Clone, Copy, Debug)]
struct Round {
    /// For how many slots leaders have commands.
    slots: u8,
    /// How often leaders run again. Each has begun to run already.
    elections: u8,
    /// Whether the leader with the lower ballot wants B. Some programs prefer the greater letter.
    is_swapped: bool,
}

/// The rounds, one after the other.
const ROUNDS: [Round; 7] = [
    Round::new(1, 0),
    Round::new(2, 0),
    Round::new(1, 1),
    Round {
        is_swapped: true,
        ..Round::new(1, 1)
    },
    Round::new(1, 2),
    Round::new(2, 1),
    Round::new(2, 2),
];

impl Round {
    const fn new(slots: u8, elections: u8) -> Self {
        Self {
            slots,
            elections,
            is_swapped: false,
        }
    }
}

/// After so many states it stops: they take some hundred megabytes.
const MOST_STATES: usize = 500_000;

/// How a run goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Harm {
    /// One slot gets two commands.
    TwoCommands,
    /// A leader and a majority heard all that they said to each other, but no command was chosen.
    StaysEmpty,
}

/// A run in which somebody's own program goes wrong.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WrongRun {
    /// How it begins.
    pub setup: Setup,
    /// What happens in it.
    pub steps: Vec<Action>,
    /// How it ends.
    pub harm: Harm,
    /// How many steps come before the one in which the program spoils it: up to there, the paper's could still have mended it.
    pub mistake: usize,
}

/// Two leaders run for office, and want different commands in slot 1. One has commands for more slots.
pub fn rivals(slots: u8) -> Setup {
    let proposal = |(leader, slot): (u8, u8)| InitialProposal {
        leader: LeaderId(leader),
        slot: Slot(slot.into()),
        command: InitialCommand::New(Op::Put {
            key: "k1".to_owned(),
            value: format!("v{}", slot + leader),
        }),
    };
    let more = (2..=slots).map(|slot| (0, slot));
    Setup {
        cluster: Cluster {
            replicas: 1,
            clients: 1,
            ..Cluster::default()
        },
        config: ProtocolConfig {
            start: LeaderStart::Run,
            ..ProtocolConfig::default()
        },
        proposals: [(0, 1), (1, 1)]
            .into_iter()
            .chain(more)
            .map(proposal)
            .collect(),
        workload: Vec::new(),
    }
}

/// How a state was reached first with so few steps.
#[derive(Debug)]
struct Reached {
    steps: usize,
    before: usize,
    last: Option<Move>,
}

/// What leads from one state to the next.
#[derive(Clone, Debug)]
struct Move {
    action: Action,
    /// Whether the answer arrives, too.
    is_heard: bool,
}

/// A state from which nothing was tried yet.
#[derive(Debug)]
struct Waiting {
    state: State,
    elections: u8,
    number: usize,
}

/// The search. It goes on for as long as the caller wants.
#[derive(Debug)]
pub struct Refutation {
    own: StudentProgram,
    rounds: std::slice::Iter<'static, Round>,
    setup: Setup,
    start: State,
    reached: IndexMap<u64, Reached, FxBuildHasher>,
    /// By the number of steps that lead there.
    waiting: BTreeMap<usize, VecDeque<Waiting>>,
    /// Acceptors with which slot 1 can still get a command, by their hash.
    unstuck: FxHashSet<u64>,
    /// How many states the rounds before have reached.
    states_before: usize,
}

impl Refutation {
    /// Begins to look for what this program does wrong.
    pub fn new(own: StudentProgram) -> Result<Self, SetupError> {
        let setup = rivals(1);
        Ok(Self {
            own,
            rounds: ROUNDS.iter(),
            start: State::new(&setup)?,
            setup,
            reached: IndexMap::default(),
            waiting: BTreeMap::new(),
            unstuck: FxHashSet::default(),
            states_before: 0,
        })
    }

    /// How many states it has reached.
    pub fn states(&self) -> usize {
        self.states_before + self.reached.len()
    }

    /// Whether it has tried all that it can.
    pub fn is_over(&self) -> bool {
        self.states() >= MOST_STATES || self.waiting.is_empty() && self.rounds.len() == 0
    }

    /// Tries what can happen in so many states. Returns a run that goes wrong, once there is one.
    pub fn advance(&mut self, states: usize) -> Option<WrongRun> {
        for _ in 0..states {
            let Some(mut nearest) = self.waiting.first_entry() else {
                return self.begin_round().ok()?;
            };
            let steps = *nearest.key();
            let Some(next) = nearest.get_mut().pop_front() else {
                nearest.remove();
                continue;
            };
            // A shorter way there may have been found since.
            if self.reached[next.number].steps == steps
                && let Some(wrong) = self.expand(&next, steps)
            {
                return Some(wrong);
            }
        }
        None
    }

    fn begin_round(&mut self) -> Result<Option<WrongRun>, SetupError> {
        let Some(round) = self.rounds.next() else {
            return Ok(None);
        };
        self.states_before += self.reached.len();
        self.reached.clear();
        self.setup = rivals(round.slots);
        if round.is_swapped {
            self.setup.proposals.swap(0, 1);
        }
        self.start = State::new(&self.setup)?.with_student_program(Some(self.own.clone()));
        let start = Waiting {
            state: self.start.clone(),
            elections: round.elections,
            number: 0,
        };
        Ok(self.visit(start, None, 0))
    }

    /// Visits all states that come next.
    fn expand(&mut self, from: &Waiting, steps: usize) -> Option<WrongRun> {
        let leaders = from.state.world.cluster().leaders();
        for leader in leaders.filter(|_| from.elections > 0) {
            let mut state = from.state.clone();
            let action = Action::StartElection(leader);
            if state.apply_unmonitored(&action).is_ok() {
                if self.own.0.leads() {
                    forget_older(&mut state, leader);
                }
                let next = Waiting {
                    state,
                    elections: from.elections - 1,
                    number: from.number,
                };
                let last = Move {
                    action,
                    is_heard: false,
                };
                if let Some(wrong) = self.visit(next, Some(last), steps + 1) {
                    return Some(wrong);
                }
            }
        }
        let asked: Vec<Envelope> = from.state.world.deliverable().cloned().collect();
        for question in asked {
            if self.own.0.leads() && is_too_late(&from.state, &question) {
                continue;
            }
            let mut state = from.state.clone();
            let action = Action::Deliver(question);
            let Ok(events) = state.apply_unmonitored(&action) else {
                continue;
            };
            let answer = events.into_iter().find_map(|event| match event {
                Event::Sent(answer) => Some(answer),
                _ => None,
            });
            let mut heard = None;
            if let Some(answer) = answer {
                if is_promise(&answer.message) {
                    let mut state = state.clone();
                    if state
                        .apply_unmonitored(&Action::Deliver(answer.clone()))
                        .is_ok()
                    {
                        heard = Some(state);
                    }
                }
                state.world.network.remove_one(&answer);
            }
            let changes = state.world.acceptors != from.state.world.acceptors
                || votes(&state).ne(votes(&from.state));
            let unheard = changes.then_some(state);
            for (state, is_heard) in [(unheard, false), (heard, true)] {
                let Some(state) = state else { continue };
                let last = Move {
                    action: action.clone(),
                    is_heard,
                };
                let next = Waiting {
                    state,
                    elections: from.elections,
                    number: from.number,
                };
                let steps = steps + 1 + usize::from(is_heard);
                if let Some(wrong) = self.visit(next, Some(last), steps) {
                    return Some(wrong);
                }
            }
        }
        None
    }

    /// Visits a state that was reached by this from the one whose number it has. Nothing leads to the start.
    fn visit(&mut self, mut next: Waiting, last: Option<Move>, steps: usize) -> Option<WrongRun> {
        let before = next.number;
        if next.state.violates_agreement() {
            let steps = reorder_for_reading(
                &self.start,
                &Goal::AgreementViolated,
                &self.path(before, last),
            );
            return Some(self.wrong(steps, Harm::TwoCommands));
        }
        let hash = hash(&next);
        let reached = Reached {
            steps,
            before,
            last: last.clone(),
        };
        match self.reached.get_full_mut(&hash) {
            Some((_, _, known)) if known.steps <= steps => return None,
            Some((number, _, known)) => {
                *known = reached;
                next.number = number;
            }
            None => next.number = self.reached.insert_full(hash, reached).0,
        }
        if !self.own.0.leads()
            && self.unstuck.insert(hash_of_acceptors(&next.state))
            && let Some(rest) = in_vain(&next.state)
        {
            let steps = [self.path(before, last), rest].concat();
            return Some(self.wrong(steps, Harm::StaysEmpty));
        }
        self.waiting.entry(steps).or_default().push_back(next);
        None
    }

    /// The steps from the start to a state, and then this.
    fn path(&self, mut at: usize, last: Option<Move>) -> Vec<Action> {
        let mut moves = Vec::from_iter(last);
        while let Reached {
            before,
            last: Some(last),
            ..
        } = &self.reached[at]
        {
            moves.push(last.clone());
            at = *before;
        }
        let mut state = self.start.clone();
        let mut steps = Vec::new();
        for Move { action, is_heard } in moves.into_iter().rev() {
            let events = state.apply_unmonitored(&action).unwrap_or_default();
            steps.push(action);
            for event in events {
                if let (true, Event::Sent(answer)) = (is_heard, event) {
                    let answer = Action::Deliver(answer);
                    let _ = state.apply_unmonitored(&answer);
                    steps.push(answer);
                }
            }
        }
        steps
    }

    fn wrong(&self, steps: Vec<Action>, harm: Harm) -> WrongRun {
        let mistake = match harm {
            Harm::TwoCommands => last_chance(&self.start, &steps),
            Harm::StaysEmpty => first_refusal(&self.start, &steps),
        };
        WrongRun {
            setup: self.setup.clone(),
            steps,
            harm,
            mistake: mistake.unwrap_or_default(),
        }
    }
}

/// Whether an acceptor has promised a higher ballot. The paper's acceptors refuse then, or could as well have answered before.
fn is_too_late(state: &State, question: &Envelope) -> bool {
    let promised = state
        .world
        .acceptors
        .iter()
        .map(|node| node.state.ballot_num)
        .max();
    question.message.request_ballot() < promised.flatten()
}

/// Keeps only what this leader asks in its new ballot. All that is older can as well have arrived before.
fn forget_older(state: &mut State, leader: LeaderId) {
    let ballot = state.world.leader(leader).map(|node| node.state.ballot_num);
    state
        .world
        .network
        .retain(|envelope| envelope.message.request_ballot() == ballot);
}

/// A number for what the acceptors remember, whichever of them does.
fn hash_of_acceptors(state: &State) -> u64 {
    let mut acceptors: Vec<u64> = state
        .world
        .acceptors
        .iter()
        .map(|node| FxBuildHasher.hash_one(&node.state))
        .collect();
    acceptors.sort_unstable();
    FxBuildHasher.hash_one(acceptors)
}

fn is_promise(answer: &Message) -> bool {
    matches!(answer, Message::P1b { ballot_num, to, .. } if *ballot_num == Some(*to))
}

/// A number for all that differs between states. It's the same where only the acceptors have changed places.
fn hash(
    Waiting {
        state, elections, ..
    }: &Waiting,
) -> u64 {
    let world = &state.world;
    let mut acceptors: Vec<u64> = Vec::new();
    for (id, node) in world.cluster().acceptors().zip(&world.acceptors) {
        let asked: Vec<&Message> = world
            .network
            .distinct()
            .filter(|(envelope, _)| envelope.to == id.into())
            .map(|(envelope, _)| &envelope.message)
            .collect();
        let votes: Vec<_> = votes(state)
            .filter(|(_, voters)| voters.contains(id))
            .map(|(vote, _)| vote)
            .collect();
        let awaited: Vec<_> = world
            .leaders
            .iter()
            .flat_map(|leader| &leader.state.scouts)
            .map(|(_, scout)| scout.waitfor.contains(&id))
            .collect();
        acceptors.push(FxBuildHasher.hash_one((&node.state, asked, votes, awaited)));
    }
    acceptors.sort_unstable();
    let leaders: Vec<_> = world
        .leaders
        .iter()
        .map(|leader| {
            let scouts: Vec<_> = leader.state.scouts.iter().collect();
            let pvalues: Vec<_> = scouts
                .iter()
                .map(|(ballot, scout)| (ballot, &scout.pvalues))
                .collect();
            FxBuildHasher.hash_one((leader.state.ballot_num, &leader.state.proposals, pvalues))
        })
        .collect();
    FxBuildHasher.hash_one((acceptors, leaders, elections))
}

/// All that was ever accepted, and by whom.
fn votes(state: &State) -> impl Iterator<Item = (&PValue, AcceptorSet)> {
    let history = state.history();
    history.slots().flat_map(|slot| history.votes_in_slot(slot))
}

/// Whether the first slot has got a command.
fn has_command(state: &State) -> bool {
    state.history().chosen(Slot(1)).next().is_some()
}

/// What a leader does in vain: it runs in the highest ballot, and all arrives that a majority and it say to each other. `None`
/// if it gets a command chosen.
fn in_vain(start: &State) -> Option<Vec<Action>> {
    if has_command(start) {
        return None;
    }
    let highest = start
        .world
        .leaders
        .iter()
        .map(|leader| leader.state.ballot_num)
        .max()?;
    start.world.cluster().acceptors().find_map(|silent| {
        let leader = highest.leader.into();
        let is_heard =
            |one: &&Envelope| one.endpoints().0 == leader && one.endpoints().1 != silent.into();
        let mut state = start.clone();
        let mut steps = Vec::new();
        // What was sent before comes too late.
        state.world.network = Network::default();
        let mut next = Some(Action::StartElection(highest.leader));
        while let Some(action) = next {
            state.apply_unmonitored(&action).ok()?;
            steps.push(action);
            next = state
                .world
                .deliverable()
                .find(is_heard)
                .cloned()
                .map(Action::Deliver);
        }
        (!has_command(&state)).then_some(steps)
    })
}

/// How many steps the program can take before right processes can no longer prevent that a slot gets two commands.
fn last_chance(start: &State, steps: &[Action]) -> Option<usize> {
    let mut state = start.clone();
    let mut last = None;
    for (at, action) in steps.iter().enumerate() {
        let mut right = state.clone().with_student_program(None);
        // The paper's acceptor accepts in no ballot above its promise. That could hide that the promise had become lower.
        let _ = right.apply_unmonitored(&Action::SetOption(OptionChange::P2a(P2aRule::AtLeast)));
        if !ends_badly(right, &steps[at..]) {
            last = Some(at);
        }
        state.apply_unmonitored(action).ok()?;
    }
    last
}

/// Whether these steps give a slot two commands, as far as they are possible.
fn ends_badly(mut state: State, steps: &[Action]) -> bool {
    for action in steps {
        let action = match action {
            Action::Deliver(envelope) => match like(&state, envelope) {
                Some(envelope) => Action::Deliver(envelope),
                None => continue,
            },
            other => other.clone(),
        };
        let _ = state.apply_unmonitored(&action);
    }
    state.violates_agreement()
}

/// This message, or what stands in its place after another step before it.
fn like(state: &State, old: &Envelope) -> Option<Envelope> {
    let about = |message: &Message| (message.kind(), message.request_ballot(), message.slot());
    let is_like = |new: &&Envelope| {
        new.from == old.from && new.to == old.to && about(&new.message) == about(&old.message)
    };
    if state.world.network.contains(old) {
        return Some(old.clone());
    }
    state.world.deliverable().find(is_like).cloned()
}

/// How many steps come before the last election's first no where the paper's acceptor says yes. If there's none, its first step in
/// which the paper's acceptor does something else.
fn first_refusal(start: &State, steps: &[Action]) -> Option<usize> {
    let mut state = start.clone();
    let mut refusal = None;
    let mut difference = None;
    for (at, action) in steps.iter().enumerate() {
        if matches!(action, Action::StartElection(_)) {
            refusal = None;
            difference = None;
        }
        let step = state.step(action.clone()).ok()?;
        if let Some(paper) = step.replay_without_bugs() {
            difference = difference.or(Some(at));
            if says_yes(&paper) && !says_yes(&step) {
                refusal = refusal.or(Some(at));
            }
        }
        state = step.after;
    }
    refusal.or(difference)
}

/// Whether an acceptor promises or accepts in this step.
fn says_yes(step: &Step) -> bool {
    step.branches().any(|reason| {
        matches!(
            reason,
            HandlerBranch::P1aAdopt { .. } | HandlerBranch::P2aAccept { .. }
        )
    })
}
