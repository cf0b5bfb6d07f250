//! What is remembered of a run, and which of its invariants broke: each is judged after each step.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::{HandlerBranch, PValue};

use super::invariant_check::{InvariantCheck, Scope, Violations, check_step};
use super::{Event, History, Invariant, Violation, World};

/// What is remembered of a run: what was ever voted and decided, and which invariants broke.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Monitor {
    history: History,
    /// About this state.
    state_violations: Violations,
    /// About the last step.
    new_violations: Vec<Violation>,
    /// Those of them that began with the last step.
    newly_violated: BTreeSet<(Invariant, Scope)>,
    /// The vote of the last step, if it made its command chosen.
    newly_chosen: Option<PValue>,
    /// Which of all did not hold at some moment of the run.
    ever_violated: BTreeSet<Invariant>,
    /// Whether each step of the run was as with all rules of Paxos in.
    pub(crate) followed_correct_paxos: bool,
}

impl Monitor {
    /// Before the first step. Leaders may run for office already, so something may not hold already.
    pub(super) fn new(world: &World) -> Self {
        let mut history = History::new(world.context());
        history.record_initial_state(world);
        let mut past = Self {
            history,
            state_violations: Violations::new(),
            new_violations: Vec::new(),
            newly_violated: BTreeSet::new(),
            newly_chosen: None,
            ever_violated: BTreeSet::new(),
            followed_correct_paxos: true,
        };
        past.check_state(world);
        past
    }

    /// What was ever voted and decided.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Takes in a step.
    pub(super) fn observe(&mut self, before: &World, after: &World, events: &[Event]) {
        let vote = events.iter().find_map(accepted_pvalue);
        let was_chosen = vote.is_some_and(|vote| self.history.is_command_chosen(vote));
        self.history.record_events(events);
        let is_chosen = vote.is_some_and(|vote| self.history.is_command_chosen(vote));
        self.newly_chosen = if is_chosen && !was_chosen { vote } else { None };
        self.followed_correct_paxos &= after.context().is_correct_paxos();
        self.new_violations = check_step(before, after, events);
        for violation in &self.new_violations {
            self.ever_violated.insert(violation.invariant);
        }
        self.check_state(after);
    }

    /// Judges the invariants about states.
    fn check_state(&mut self, world: &World) {
        let check = InvariantCheck {
            world,
            history: &self.history,
        };
        let broken = check.check_all();
        self.newly_violated.clear();
        for place in broken.keys() {
            if !self.state_violations.contains_key(place) {
                self.newly_violated.insert(*place);
                self.ever_violated.insert(place.0);
            }
        }
        self.state_violations = broken;
    }

    /// Takes in what was voted and decided, and judges nothing.
    pub(super) fn record_unchecked(&mut self, events: &[Event]) {
        self.history.record_events(events);
    }

    /// The vote of the last step, if with it a majority has accepted a command for the first time: it is chosen now.
    pub fn newly_chosen(&self) -> Option<PValue> {
        self.newly_chosen
    }

    /// The invariants that did not hold at some moment of the run, this one included: one about steps is broken by a step,
    /// and the next step says nothing of it any more.
    pub fn ever_violated(&self) -> &BTreeSet<Invariant> {
        &self.ever_violated
    }

    /// The invariants that the last step broke, each with the first place where it did: not those that were broken there
    /// before. "One command chosen" comes first: the others often follow from it.
    pub fn new_violations(&self) -> Vec<Violation> {
        let mut fresh = self.state_violations.clone();
        fresh.retain(|place, _| self.newly_violated.contains(place));
        let mut all = self.merge_step_violations(&fresh);
        all.sort_by_key(|violation| violation.invariant != Invariant::OneCommandChosen);
        all
    }

    /// The invariants that do not hold in this state or were broken by the last step, in the fixed order, each with the
    /// first place where it fails.
    pub fn violations(&self) -> Vec<Violation> {
        self.merge_step_violations(&self.state_violations)
    }

    /// What the last step broke, and this: each invariant once, with what is said of it first.
    fn merge_step_violations(&self, broken: &Violations) -> Vec<Violation> {
        let mut all = BTreeMap::new();
        for Violation {
            invariant,
            description: why,
        } in &self.new_violations
        {
            all.entry(*invariant).or_insert(why);
        }
        for ((invariant, _), why) in broken {
            all.entry(*invariant).or_insert(why);
        }
        let violation = |(invariant, why): (Invariant, &String)| Violation {
            invariant,
            description: why.clone(),
        };
        all.into_iter().map(violation).collect()
    }
}

/// What an acceptor accepted in this event.
fn accepted_pvalue(event: &Event) -> Option<PValue> {
    match event.branch()? {
        HandlerBranch::P2aAccept { pvalue, .. } => Some(*pvalue),
        _ => None,
    }
}
