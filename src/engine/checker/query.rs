//! The input and the result of a model checker's search.

use crate::engine::protocol::{
    Ballot, CommandId, CommandName, Message, OnDuplicateRequest, Replica, Slot,
};
use crate::engine::sim::{
    Action, ActionKind, Event, HighestPValues, History, NotEnabled, Pattern, Predicate, State,
    World, violates_agreement,
};

/// The kind of state that a search looks for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Goal {
    /// A state in which the predicate holds.
    ///
    /// In a cluster without L7, `Active(L7)` is simply unreachable. To catch such a typo, call
    /// [`Predicate::check_names_exist`] first.
    Predicate(Predicate),
    /// A state in which two different commands are chosen or decided for one slot.
    AgreementViolated,
    /// A state in which each listed acceptor has the specified highest pvalue for the first slot.
    HighestPValues(HighestPValues),
}

impl Goal {
    /// Returns `true` if `state` satisfies the goal.
    pub fn is_reached_in(&self, state: &State) -> bool {
        self.holds_in(&state.into())
    }

    pub(super) fn holds_in(&self, SearchState { world, history }: &SearchState) -> bool {
        match self {
            Self::Predicate(predicate) => predicate.holds_in(world, history),
            Self::AgreementViolated => violates_agreement(world, history),
            Self::HighestPValues(wanted) => wanted.holds_in(world),
        }
    }

    /// For a goal such as "A is chosen for slot 2", returns the slot and the other command that is
    /// already chosen for it, if there is one. In correct Paxos, the goal is then unreachable.
    /// Returns `None` if the options or any step so far deviate from correct Paxos.
    pub(super) fn other_chosen_command(&self, start: &State) -> Option<(Slot, CommandId)> {
        let Self::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(name))) = *self
        else {
            return None;
        };
        let (chosen, _) = start.history().chosen_commands_in_slot(slot).next()?;
        let is_final = start.world.context().is_correct_paxos()
            && !start.monitor.has_deviated_from_correct_paxos();
        (is_final && chosen.name() != name).then_some((slot, chosen))
    }

    /// For a goal such as "A is chosen for slot 2", returns A if it will never be proposed for that
    /// slot, which makes the goal unreachable.
    ///
    /// In correct Paxos, three conditions together guarantee this. First, replicas answer a
    /// repeated request from their cache. Second, every replica has performed A, and no longer has
    /// it in `requests` or `proposals`. Third, no leader, message or past commander has A for that
    /// slot. A [`BallotSearch`](super::BallotSearch) would overlook this, because it hands commands
    /// directly to the leaders.
    pub fn command_never_proposed_again(&self, start: &State) -> Option<CommandId> {
        let Self::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(name))) = *self
        else {
            return None;
        };
        let (world, context) = (&start.world, start.world.context());
        let command = context.command_named(name)?;
        let is_done_with_command = |replica: &Replica| {
            replica.results.contains_key(&command)
                && !replica.requests.contains(&command)
                && !replica.proposals.values().any(|&proposed| proposed == command)
        };
        let no_replica_will_propose = context.is_correct_paxos()
            && context.options.duplicate_request == OnDuplicateRequest::Answer
            && world.replicas().iter().all(|replica| is_done_with_command(&replica.state));
        (no_replica_will_propose && !can_propose_without_replicas(start, slot, name))
            .then_some(command)
    }

    /// Returns `true` if the goal needs a command that has yet to be proposed, and no replica can
    /// reach a leader. A [`BallotSearch`](super::BallotSearch) would overlook this, because it
    /// hands commands directly to the leaders.
    pub(super) fn needs_undeliverable_proposal(&self, start: &State) -> bool {
        let world = &start.world;
        if world.cluster().leaders().any(|leader| world.can_get_proposals(leader)) {
            return false;
        }
        match self {
            Self::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command))) => {
                !can_propose_without_replicas(start, *slot, *command)
            }
            Self::HighestPValues(wanted) => {
                let slot = world.context().options.first_slot;
                wanted
                    .commands()
                    .into_iter()
                    .any(|command| !can_propose_without_replicas(start, slot, command.name()))
            }
            Self::Predicate(_) | Self::AgreementViolated => false,
        }
    }

    /// Returns `true` if the goal needs a new vote, and a crash or a partition blocks the `p2a`.
    /// This assumes correct Paxos, in which only the leader of a ballot sends its messages.
    pub(super) fn needs_undeliverable_p2a(&self, start: &State) -> bool {
        let (Self::HighestPValues(wanted), world) = (self, &start.world) else {
            return false;
        };
        wanted.votes(world.context().options.first_slot).into_iter().any(|(pvalue, acceptor)| {
            let leader = pvalue.ballot.leader;
            let is_p2a = |message: &Message| *message == Message::P2a { pvalue };
            let in_flight = world.network().find_on_link(leader, acceptor, is_p2a);
            let can_send =
                world.is_up(leader.into()) && world.can_send(leader.into(), acceptor.into());
            let can_arrive = world.is_up(acceptor.into()) && (can_send || in_flight.is_some());
            !can_arrive && !start.history().voters(&pvalue).contains(acceptor)
        })
    }

    /// Returns the ballots that a [`Self::HighestPValues`] goal mentions, and none for other goals.
    pub(super) fn named_ballots(&self) -> impl Iterator<Item = Ballot> {
        let pvalues = match self {
            Self::HighestPValues(wanted) => Some(wanted.by_acceptor.values().flatten()),
            Self::Predicate(_) | Self::AgreementViolated => None,
        };
        pvalues.into_iter().flatten().map(|&(ballot, _)| ballot)
    }

    /// Returns the leaves of the goal's predicate, below any `Not`, `All` and `Any`.
    pub(super) fn leaf_predicates(&self) -> Vec<&Predicate> {
        match self {
            Self::Predicate(predicate) => leaf_predicates(predicate),
            Self::AgreementViolated | Self::HighestPValues(_) => Vec::new(),
        }
    }
}

/// Returns `true` if a leader might still propose the command called `name` for `slot` without
/// hearing from a replica again.
fn can_propose_without_replicas(state: &State, slot: Slot, name: CommandName) -> bool {
    let Some(command) = state.world.context().command_named(name) else {
        return false;
    };
    let mut messages = state.world.network().all_copies().map(|envelope| &envelope.message);
    state.history().proposals_in_slot(slot).any(|pvalue| pvalue.command == command)
        || state
            .world
            .leaders()
            .iter()
            .any(|leader| leader.state.proposals.get(&slot) == Some(&command))
        || messages
            .any(|message| message.slot() == Some(slot) && message.command() == Some(command))
}

fn leaf_predicates(predicate: &Predicate) -> Vec<&Predicate> {
    match predicate {
        Predicate::Not(inner) => leaf_predicates(inner),
        Predicate::All(parts) | Predicate::Any(parts) => {
            parts.iter().flat_map(leaf_predicates).collect()
        }
        _ => vec![predicate],
    }
}

/// The stored count that means "any number of times".
const UNLIMITED: u8 = u8::MAX;

/// The number of times that each kind of action may still be taken.
///
/// The default budget allows any number of deliveries, and nothing else.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Budget([u8; ActionKind::ALL.len()]);

impl Default for Budget {
    fn default() -> Self {
        Self([0; ActionKind::ALL.len()]).with_limit(ActionKind::Deliver, None)
    }
}

impl Budget {
    /// The kinds of action that a search can try: `deliver`, `drop`, `duplicate`, `crash`,
    /// `restart`, `heal`, `elect`, `resend`, `ping`, `timeout` and `submit`. It never tries a
    /// partition, which is equivalent to delaying messages.
    pub const SEARCHED_KINDS: [ActionKind; 11] = [
        ActionKind::Deliver,
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Restart,
        ActionKind::Heal,
        ActionKind::Elect,
        ActionKind::Resend,
        ActionKind::Ping,
        ActionKind::Timeout,
        ActionKind::Submit,
    ];

    /// Sets the limit for `kind`. Both `None` and 255 mean unlimited.
    #[must_use]
    pub fn with_limit(mut self, kind: ActionKind, limit: Option<u8>) -> Self {
        self.0[kind as usize] = limit.unwrap_or(UNLIMITED);
        self
    }

    /// Returns how many more actions of `kind` are allowed, or `None` if there is no limit.
    pub fn remaining_of_kind(self, kind: ActionKind) -> Option<u8> {
        Some(self.0[kind as usize]).filter(|&count| count != UNLIMITED)
    }

    /// Returns `true` if at least one more action of `kind` is allowed.
    pub fn allows(self, kind: ActionKind) -> bool {
        self.remaining_of_kind(kind) != Some(0)
    }

    /// Returns the kinds of action that a search may take next.
    pub(crate) fn allowed_action_kinds(self) -> impl Iterator<Item = ActionKind> {
        Self::SEARCHED_KINDS.into_iter().filter(move |&kind| self.allows(kind))
    }

    /// Returns the budget that is left after one action of `kind`.
    #[must_use]
    pub(super) fn after_spending(self, kind: ActionKind) -> Self {
        let remaining = self.remaining_of_kind(kind).map(|count| count.saturating_sub(1));
        self.with_limit(kind, remaining)
    }
}

/// A reachability question: can `goal` be reached within `budget`?
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Query {
    /// The states to look for.
    pub goal: Goal,
    /// The number of times that each kind of action may be taken.
    pub budget: Budget,
    /// The number of distinct states after which the search gives up, or `None` for no limit.
    pub max_states: Option<usize>,
}

/// The result of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SearchOutcome {
    /// The goal is reachable.
    Found {
        /// The actions that lead to a goal state. There are none if the start is a goal state.
        actions: Vec<Action>,
    },
    /// Every state that the search covers was visited, and none satisfies the goal.
    Exhausted,
    /// The search reached one of its limits, so the result is inconclusive.
    LimitReached,
}

/// A [`State`] without its invariant checks, which would dominate the cost of a search.
#[derive(Clone, Debug)]
pub(super) struct SearchState {
    pub(super) world: World,
    pub(super) history: History,
}

impl From<&State> for SearchState {
    fn from(state: &State) -> Self {
        Self { world: state.world.clone(), history: state.history().clone() }
    }
}

impl SearchState {
    pub(super) fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.world.apply(action)?;
        self.history.record_events(self.world.context(), &events);
        Ok(events)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spending_uses_up_limited_kinds_only() {
        let budget = Budget::default()
            .with_limit(ActionKind::Drop, Some(1))
            .with_limit(ActionKind::Crash, None)
            .after_spending(ActionKind::Drop)
            .after_spending(ActionKind::Crash)
            .after_spending(ActionKind::Elect);
        assert!(!budget.allows(ActionKind::Drop));
        assert!(!budget.allows(ActionKind::Elect));
        assert_eq!(budget.remaining_of_kind(ActionKind::Crash), None);
    }
}
