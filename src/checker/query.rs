//! What a search is asked, and what it answers.

use crate::protocol::{Bug, ProcessId, StableField};
use crate::sim::{Action, ActionKind, Event, Predicate, State, World};

use super::budget::Budget;

/// The predicates without parts of which a predicate is made.
fn atoms(predicate: &Predicate) -> Vec<&Predicate> {
    match predicate {
        Predicate::Not(inner) => atoms(inner),
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().flat_map(atoms).collect(),
        _ => vec![predicate],
    }
}

/// What to look for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Goal {
    /// A state in which this holds.
    Predicate(Predicate),
    /// A state in which a slot has got two commands.
    AgreementViolated,
}

impl Goal {
    /// Whether a state is what is asked for.
    pub fn is_reached_in(&self, state: &State) -> bool {
        match self {
            Self::Predicate(predicate) => predicate.holds(state),
            Self::AgreementViolated => state.violates_agreement(),
        }
    }

    /// The predicates without parts of which it is made.
    pub(super) fn atoms(&self) -> Vec<&Predicate> {
        match self {
            Self::Predicate(predicate) => atoms(predicate),
            Self::AgreementViolated => Vec::new(),
        }
    }

    /// Whether these actions are possible from a state, and the last one reaches the goal.
    pub(super) fn is_reached_by(&self, actions: &[&Action], start: &State) -> bool {
        let mut state = start.clone();
        for action in actions {
            if state.apply_unmonitored(action).is_err() {
                return false;
            }
        }
        self.is_reached_in(&state)
    }

    /// Whether it may take two chosen commands to reach it.
    fn needs_competing_commands(&self) -> bool {
        if *self == Self::AgreementViolated {
            return true;
        }
        let atoms = self.atoms().into_iter();
        atoms.filter(|atom| is_chosen_or_decided(atom)).count() > 1
    }

    /// Whether it's only about who leads.
    fn is_about_leadership(&self) -> bool {
        *self != Self::AgreementViolated && self.atoms().into_iter().all(is_leadership_predicate)
    }

    /// Whether a process may have to ask again to reach it: for what was lost before the start. In the search itself a message
    /// need not be lost, and no rule is broken by asking again.
    fn needs_resend(&self, start: &State) -> bool {
        let mut processes = start.world.cluster().processes();
        *self != Self::AgreementViolated
            && processes.any(|process| has_lost_message(&start.world, process))
    }
}

fn is_chosen_or_decided(atom: &Predicate) -> bool {
    matches!(atom, Predicate::Chosen(..) | Predicate::Decided(..))
}

fn is_leadership_predicate(atom: &Predicate) -> bool {
    matches!(
        atom,
        Predicate::Active(_) | Predicate::Scouting(_) | Predicate::BallotNum(..)
    )
}

/// Whether this process would now send a message that isn't in flight: the first one was lost.
fn has_lost_message(world: &World, process: ProcessId) -> bool {
    let Ok(events) = world.clone().apply(&Action::Resend(process)) else {
        return false;
    };
    events
        .iter()
        .any(|event| matches!(event, Event::Sent(sent) if !world.network().contains(sent)))
}

/// Where a search stops without an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct SearchLimits {
    /// The longest schedule.
    pub max_depth: Option<usize>,
    /// The most distinct states.
    pub max_states: Option<usize>,
}

/// What a search is asked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Query {
    /// What to look for.
    pub goal: Goal,
    /// What may happen besides deliveries.
    pub budget: Budget,
    /// Where the search stops without an answer.
    pub limits: SearchLimits,
}

impl Query {
    /// Asks with what is allowed by default: the requests of the workload, elections, and what a rule that is off needs to do
    /// harm. What may be forgotten needs a restart.
    pub fn new(start: &State, goal: Goal) -> Self {
        let rules = &start.world.context().config;
        let mut fields = StableField::ALL.into_iter();
        // With two some wrong variants of Paxos never choose two commands.
        let elections = if goal.needs_competing_commands() {
            3
        } else {
            2
        };
        let mut faults = Budget::default()
            .with(ActionKind::Request, None)
            .with(ActionKind::Elect, Some(elections));
        if fields.any(|field| !rules.is_stable(field)) {
            faults = faults.with(ActionKind::Restart, Some(1));
        }
        if rules.has_bug(Bug::CountDuplicates) {
            faults = faults.with(ActionKind::Duplicate, Some(1));
        }
        if goal.needs_resend(start) {
            faults = faults.with(ActionKind::Resend, Some(1));
        }
        Self {
            goal,
            budget: faults,
            limits: SearchLimits::default(),
        }
    }

    /// How many requests may be made: no more than the workload has.
    pub(super) fn max_requests(&self, start: &State) -> usize {
        let left = start.world.remaining_workload().len();
        left.min(self.budget.remaining(ActionKind::Request))
    }

    /// What a no depends on, because the search didn't try it: ` if no replica restarts`. A replica that does, or is asked
    /// twice, may ask for the same command in another slot. To elections that doesn't matter.
    pub(super) fn assumptions(&self, start: &State) -> &'static str {
        let mut clients = start.world.clients().iter();
        let is_asked = clients.any(|client| !client.state.pending.is_empty());
        let has_requests = is_asked || self.max_requests(start) > 0;
        if self.goal.is_about_leadership() || !has_requests {
            return "";
        }
        let tries_restarts = self.budget.allows(ActionKind::Restart);
        let tries_resends = self.budget.allows(ActionKind::Resend);
        match (tries_restarts, tries_resends) {
            (true, true) => "",
            (true, false) => " if no replica is asked twice",
            (false, true) => " if no replica restarts",
            (false, false) => " if no replica restarts or is asked twice",
        }
    }
}

/// How a search ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SearchOutcome {
    /// There is a schedule that reaches the goal with its last step.
    Found {
        /// The schedule.
        actions: Vec<Action>,
    },
    /// All states were visited, and none is what was asked for.
    Exhausted,
    /// A limit was reached first.
    LimitReached(LimitKind),
}

/// What stopped a search without an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs)]
pub enum LimitKind {
    Depth,
    States,
}
