//! A run that is sorted by ballot, and the moves that extend it.
//!
//! A number in parentheses refers to a change in the parent module's argument.

use std::iter::successors;
use std::rc::Rc;

use crate::engine::checker::query::{Budget, Goal, SearchState};
use crate::engine::protocol::{
    AcceptorId, Ballot, CommandId, CommandName, Configuration, Leader, LeaderId, Message, PValue,
    ProcessId, SharedMap, SharedSet, Slot,
};
use crate::engine::sim::{
    Action, ActionKind, CommandArgument, DirectProposal, Envelope, Event, Machine, Network,
    NotEnabled, Pattern, Predicate, State, World, violates_agreement_in,
};

/// The freedom that leaders have in a pass.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Mode {
    /// A leader restarts before each election, and is handed a command once it is active (2 and 3).
    Exhaustive,
    /// A leader keeps its proposals, and may be handed a command at any time in its round.
    Bounded,
    /// A leader keeps its proposals, and gets only those that replicas really send.
    ThroughReplicas,
}

/// The limits of one of the searches that together answer a question.
#[derive(Clone, Debug)]
pub(super) struct Pass {
    pub(super) mode: Mode,
    /// The slots that take part.
    pub(super) slots: Vec<Slot>,
    /// The elections, restarts and duplicates that a run may have.
    pub(super) budget: Budget,
    /// The number of messages that may be delivered after their round.
    pub(super) late_messages: u8,
}

impl Pass {
    pub(super) fn exhaustive(slots: Vec<Slot>) -> Self {
        Self {
            mode: Mode::Exhaustive,
            slots,
            budget: Budget::default().with_limit(ActionKind::Elect, None),
            late_messages: 0,
        }
    }
}

/// What all runs of a pass have in common.
#[derive(Debug)]
pub(super) struct Scope {
    pub(super) pass: Pass,
    pub(super) goal: Goal,
    /// The start of the search, without the other slots.
    start: SearchState,
    /// The command that is chosen for the first of the slots at the start.
    pub(super) chosen_at_start: Option<CommandId>,
}

impl Scope {
    fn is_goal(&self, state: &SearchState) -> bool {
        if self.goal != Goal::AgreementViolated {
            return self.goal.holds_in(state);
        }
        let mut slots = self.pass.slots.iter();
        slots.any(|&slot| violates_agreement_in(&state.world, &state.history, slot))
    }
}

/// The last action of a run, and those before it.
#[derive(Debug)]
struct Path(Action, Option<Rc<Path>>);

/// A run in which the ballots take turns, in increasing order: a node of a
/// [`BallotSearch`](super::BallotSearch).
#[derive(Clone, Debug)]
pub struct SortedRun {
    pub(super) scope: Rc<Scope>,
    pub(super) state: SearchState,
    pub(super) budget: Budget,
    pub(super) late_messages_left: u8,
    round: Option<Ballot>,
    /// Whether `round` is still running.
    pub(super) is_open: bool,
    path: Option<Rc<Path>>,
}

impl SortedRun {
    /// Returns the run that is about to begin its first round.
    pub(super) fn new(start: &State, goal: &Goal, pass: Pass) -> Self {
        let mut state = SearchState::from(start);
        keep_only_slots(&mut state.world, &pass.slots);
        let first_slot = pass.slots.first();
        let chosen = first_slot.and_then(|&it| start.history().chosen_commands_in_slot(it).next());
        let mut run = Self {
            budget: pass.budget,
            late_messages_left: pass.late_messages,
            scope: Rc::new(Scope {
                pass,
                goal: goal.clone(),
                start: state.clone(),
                chosen_at_start: chosen.map(|(command, _)| command),
            }),
            state,
            round: None,
            is_open: false,
            path: None,
        };
        // One retransmission brings back all that can come back (8).
        for process in start.world.cluster().processes() {
            let mut resent = run.clone();
            let events = resent.apply(Action::Resend(process)).unwrap_or_default();
            let mut sent = events.iter().filter_map(Event::message_in_flight);
            if sent.any(|envelope| !run.world().network().contains(envelope)) {
                run = resent;
            }
        }
        run.after_round()
    }

    /// Returns the ballot of the latest round, or `None` before the first.
    pub const fn round(&self) -> Option<Ballot> {
        self.round
    }

    /// Returns `true` if the run ends in a goal state.
    pub fn reaches_goal(&self) -> bool {
        self.scope.is_goal(&self.state)
    }

    /// Returns the runs that are one move longer.
    ///
    /// # Errors
    ///
    /// Fails if the simulator refuses a move that the argument relies on, for example because a
    /// ballot is too high to be picked.
    pub fn extensions(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        if self.is_open {
            runs.extend(self.exchanges());
            runs.extend(self.direct_proposals()?);
            runs.extend(self.elections()?);
            runs.push(self.after_round());
        } else {
            runs.extend(self.next_rounds()?);
        }
        if self.budget.allows(ActionKind::Restart) {
            for restart in self.world().enabled_actions_of_kind(ActionKind::Restart) {
                runs.extend(self.if_changed(self.after(restart)?));
            }
        }
        runs.retain(|run| !run.has_missed_goal());
        if self.pass().mode == Mode::Exhaustive {
            for run in &mut runs {
                run.collect_remaining_promises();
            }
        }
        Ok(runs)
    }

    /// Begins the round of the next ballot that is already in use, or of a new one below it.
    fn next_rounds(&self) -> Result<Vec<Self>, NotEnabled> {
        let begin = |ballot| Self { round: Some(ballot), is_open: true, ..self.clone() };
        let in_use = self.next_ballot_in_use();
        let mut runs = Vec::from_iter(in_use.map(begin));
        // A leader's lowest new ballot leaves the most room for others, so it stands for the rest.
        let leaders = self.world().cluster().leaders();
        let mut ballots: Vec<_> = leaders.map(|it| lowest_ballot_above(self.round, it)).collect();
        ballots.retain(|&ballot| in_use.is_none_or(|in_use| ballot < in_use));
        ballots.sort_unstable();
        for ballot in ballots {
            let elections = begin(ballot).elections()?;
            let stands_for_all_leaders = !elections.is_empty() && self.are_leaders_alike();
            runs.extend(elections);
            if stands_for_all_leaders {
                break;
            }
        }
        Ok(runs)
    }

    /// Returns `true` if any leader can do in a new round whatever another could (3).
    fn are_leaders_alike(&self) -> bool {
        self.pass().mode == Mode::Exhaustive
            && self.world().partition().is_none()
            && !matches!(self.scope.goal, Goal::Predicate(Predicate::Active(_)))
    }

    /// Returns the lowest ballot above the latest round that the state or the goal mentions.
    fn next_ballot_in_use(&self) -> Option<Ballot> {
        let world = self.world();
        let leaders = world.leaders().iter().filter(|it| it.state.has_scouted);
        let of_leaders = leaders.map(|leader| leader.state.ballot_num);
        let acceptors = world.acceptors().iter();
        let of_acceptors = acceptors.filter_map(|acceptor| acceptor.state.ballot_num);
        let messages = self.live_messages();
        let of_messages = messages.filter_map(|(envelope, _)| envelope.message.request_ballot());
        let ballots = of_leaders.chain(of_acceptors).chain(of_messages);
        let ballots = ballots.chain(self.scope.goal.named_ballots());
        ballots.filter(|&ballot| Some(ballot) > self.round).min()
    }

    /// Ends the round, and discards the messages that it did not deliver.
    fn after_round(&self) -> Self {
        let mut next = self.clone();
        next.is_open = false;
        let mut network = self.world().network().clone();
        network.retain(|envelope| next.may_deliver(envelope));
        next.state.world.network = network;
        next
    }

    /// Starts an election with the ballot of the round (3).
    fn elections(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        let Some(ballot) = self.round.filter(|_| self.budget.allows(ActionKind::Elect)) else {
            return Ok(runs);
        };
        for leader in self.running_leaders() {
            let own = Ballot { leader: leader.id, ..ballot };
            let may_use_ballot = self.world().context().effective_ballot(own) == ballot;
            if may_use_ballot && !(leader.has_scouted && leader.ballot_num >= ballot) {
                runs.push(self.after_election(leader, own)?);
            }
        }
        Ok(runs)
    }

    fn after_election(&self, leader: &Leader, ballot: Ballot) -> Result<Self, NotEnabled> {
        let mut ready = self.clone();
        if self.pass().mode == Mode::Exhaustive && !leader.proposals.is_empty() {
            let machine = Machine::hosting(leader.id.into(), self.world().cluster());
            ready.apply(Action::Restart(machine))?;
        }
        // With `start: run`, a restart begins an election.
        if ready.leads_round(leader.id) {
            return Ok(ready);
        }
        let next = ready.after(Action::StartElection(leader.id))?;
        if next.leads_round(leader.id) {
            return Ok(next);
        }
        ready.after(Action::StartElectionWith(ballot))
    }

    /// Hands the leader of the round a command (2).
    fn direct_proposals(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        for leader in self.running_leaders().filter(|it| self.leads_round(it.id)) {
            let is_open_to_proposal = |slot: &&Slot| match self.pass().mode {
                Mode::Exhaustive => leader.active && !leader.proposals.contains_key(*slot),
                Mode::Bounded => true,
                Mode::ThroughReplicas => false,
            };
            for &slot in self.pass().slots.iter().filter(is_open_to_proposal) {
                for command in self.commands_to_propose() {
                    let next = self.after(Action::Propose(DirectProposal {
                        leader: leader.id,
                        slot,
                        command: CommandArgument::Named(command),
                    }))?;
                    runs.extend(self.if_changed(next));
                }
            }
        }
        Ok(runs)
    }

    /// Returns the commands that the goal is about. Handlers only pass commands on, so a run with
    /// any other command also works with one of these in its place.
    fn commands_to_propose(&self) -> Vec<CommandName> {
        match &self.scope.goal {
            Goal::Predicate(Predicate::Chosen(_, Pattern::Exact(name))) => vec![*name],
            Goal::Predicate(_) => Vec::new(),
            Goal::HighestPValues(wanted) => {
                // Without a bug, a ballot that the goal names can have no other command.
                let round = self.round.filter(|_| self.pass().mode == Mode::Exhaustive);
                let named = round.and_then(|round| wanted.command_in(round));
                let commands = named.map_or_else(|| wanted.commands(), |command| [command].into());
                commands.into_iter().map(CommandId::name).collect()
            }
            Goal::AgreementViolated => {
                // Two new commands are enough, and it makes no difference which comes first.
                let at_start = self.scope.start.world.context();
                let created = self.world().context().commands.len() - at_start.commands.len();
                at_start.unused_names().take(2).take(created + 1).collect()
            }
        }
    }

    /// Delivers a message whose round has come, together with its reply (5 and 6).
    fn exchanges(&self) -> Vec<Self> {
        let mut runs = Vec::new();
        for (envelope, _) in self.live_messages().filter(|(it, _)| self.is_due(it)) {
            runs.extend(self.after_exchange(envelope, false));
            let is_p2a = matches!(envelope.message, Message::P2a { .. });
            if is_p2a && self.budget.allows(ActionKind::Duplicate) {
                runs.extend(self.after_exchange(envelope, true));
            }
        }
        runs
    }

    /// Delivers `first`, and then whatever that sends toward the leader.
    fn after_exchange(&self, first: &Envelope, duplicates_reply: bool) -> Option<Self> {
        let mut next = self.clone();
        let mut events = next.apply(Action::Deliver(first.clone())).ok()?;
        let is_reply = |sent: &&Envelope| {
            matches!(sent.to, ProcessId::Leader(_)) && self.may_deliver(sent) && self.is_due(sent)
        };
        while let Some(reply) = events.iter().filter_map(Event::message_in_flight).find(is_reply) {
            if duplicates_reply {
                next.apply(Action::Duplicate(reply.clone())).ok()?;
                next.apply(Action::Deliver(reply.clone())).ok()?;
            }
            events = next.apply(Action::Deliver(reply.clone())).ok()?;
        }
        let ballot = first.message.request_ballot();
        if ballot.is_some_and(|ballot| !self.is_current(ballot)) {
            next.late_messages_left -= 1;
        }
        self.if_changed(next)
    }

    /// Once the leader of the round is active, lets every acceptor adopt its ballot (7).
    fn collect_remaining_promises(&mut self) {
        let is_leading = |leader: &&Leader| leader.active && self.leads_round(leader.id);
        let leading = self.running_leaders().find(is_leading);
        let Some(ballot) = leading.map(|leader| leader.ballot_num) else {
            return;
        };
        let members = self.world().context().acceptors_of(Configuration::Initial);
        let can_adopt = |acceptor: AcceptorId| {
            self.world().promised_ballot(acceptor) < Some(ballot)
                && self.world().can_send(ballot.leader.into(), acceptor.into())
        };
        for acceptor in members.filter(can_adopt).iter() {
            let p1a = Envelope {
                from: ballot.leader.into(),
                to: acceptor.into(),
                message: Message::P1a { ballot },
            };
            if !self.world().network().contains(&p1a) {
                _ = self.apply(Action::ResendP1a(ballot.leader, acceptor));
            }
            if let Some(next) = self.after_exchange(&p1a, false) {
                *self = next;
            }
        }
    }

    fn is_due(&self, envelope: &Envelope) -> bool {
        match (&envelope.message, envelope.to) {
            (Message::Propose { .. }, ProcessId::Leader(leader)) => self.leads_round(leader),
            (message, _) => message.request_ballot() <= self.round,
        }
    }

    /// Returns the messages that may still be delivered, each with its number of copies.
    pub(super) fn live_messages(&self) -> impl Iterator<Item = (&Envelope, u32)> {
        let messages = self.world().network().messages_with_copy_counts();
        messages.filter(|(envelope, _)| self.may_deliver(envelope))
    }

    fn may_deliver(&self, Envelope { message, .. }: &Envelope) -> bool {
        let uses_replicas = self.pass().mode == Mode::ThroughReplicas;
        match message {
            Message::Request { .. } => uses_replicas,
            Message::Propose { slot, .. } => uses_replicas && self.pass().slots.contains(slot),
            _ if message.is_rejection() => self.late_messages_left > 0,
            Message::P1a { .. }
            | Message::P1b { .. }
            | Message::Adopted { .. }
            | Message::P2a { .. }
            | Message::P2b { .. } => message.request_ballot().is_some_and(|it| self.is_live(it)),
            Message::Preempted { .. }
            | Message::Decision { .. }
            | Message::Learn { .. }
            | Message::Response { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Progress { .. }
            | Message::Collect { .. } => false,
        }
    }

    /// Returns `true` if an acceptor's highest pvalue is wrong, and no later vote can set it right.
    fn has_missed_goal(&self) -> bool {
        let Goal::HighestPValues(wanted) = &self.scope.goal else {
            return false;
        };
        let is_settled = |ballot: Option<Ballot>| match ballot {
            Some(ballot) => !self.is_live(ballot),
            // Only a bug can take a pvalue away.
            None => self.pass().mode == Mode::Exhaustive,
        };
        !wanted.holds_where(self.world(), is_settled)
    }

    /// Returns `true` if the round of `ballot` is running.
    pub(super) fn is_current(&self, ballot: Ballot) -> bool {
        self.is_open && Some(ballot) == self.round
    }

    /// Returns `true` if a message of `ballot` may still be delivered.
    pub(super) fn is_live(&self, ballot: Ballot) -> bool {
        Some(ballot) > self.round || self.is_current(ballot) || self.late_messages_left > 0
    }

    fn leads_round(&self, leader: LeaderId) -> bool {
        let leader = self.world().leader_state(leader);
        leader.has_scouted && self.is_current(leader.ballot_num)
    }

    fn running_leaders(&self) -> impl Iterator<Item = &Leader> {
        let running = self.world().leaders().iter().filter(|leader| leader.up);
        running.map(|leader| &*leader.state)
    }

    pub(super) fn pass(&self) -> &Pass {
        &self.scope.pass
    }

    pub(super) const fn world(&self) -> &World {
        &self.state.world
    }

    /// Returns the units of work that a move takes, which grow with the size of the state.
    pub(super) fn cost(&self) -> usize {
        let messages = self.world().network().messages_with_copy_counts().len();
        1 + (self.world().cluster().processes().count() + messages) / 24
    }

    fn apply(&mut self, action: Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.state.apply(&action)?;
        self.budget = self.budget.after_spending(action.kind());
        self.path = Some(Rc::new(Path(action, self.path.take())));
        Ok(events)
    }

    fn after(&self, action: Action) -> Result<Self, NotEnabled> {
        let mut next = self.clone();
        next.apply(action)?;
        Ok(next)
    }

    /// Returns `next`, unless it has the same leaders and acceptors, and so has only used things up.
    fn if_changed(&self, next: Self) -> Option<Self> {
        let (before, after) = (self.world(), next.world());
        (before.acceptors != after.acceptors || before.leaders != after.leaders).then_some(next)
    }

    /// Returns the actions that the goal can't do without, as they apply to `start` with all its
    /// slots. Returns `None` if they don't reach the goal there.
    pub(super) fn needed_actions(&self, start: &State) -> Option<Vec<Action>> {
        let mut state = SearchState::from(start);
        let mut actions = Vec::new();
        for action in self.shrink() {
            let action = match action {
                Action::Deliver(sent) => Action::Deliver(self.with_all_slots(sent, &state.world)?),
                other => other.clone(),
            };
            state.apply(&action).ok()?;
            actions.push(action);
        }
        self.scope.goal.holds_in(&state).then_some(actions)
    }

    /// Returns the actions of the run, without those that it can reach the goal without.
    fn shrink(&self) -> Vec<&Action> {
        let path = successors(self.path.as_deref(), |path| path.1.as_deref());
        let mut actions: Vec<&Action> = path.map(|path| &path.0).collect();
        actions.reverse();
        let is_needless = |actions: &[&Action], index: usize| {
            let mut state = self.scope.start.clone();
            let mut others = actions[..index].iter().chain(&actions[index + 1..]);
            others.all(|action| state.apply(action).is_ok()) && self.scope.is_goal(&state)
        };
        // Removing a step can make an earlier or a later one needless.
        let mut length = usize::MAX;
        while actions.len() < length {
            length = actions.len();
            for index in (0..length).rev() {
                if is_needless(&actions, index) {
                    actions.remove(index);
                }
            }
        }
        actions
    }

    /// Returns the message in `world` of which `part` is what is left without the other slots.
    fn with_all_slots(&self, part: &Envelope, world: &World) -> Option<Envelope> {
        let mut on_link = world.network().messages_on_link(part.from, part.to);
        let has_part = |whole: &&Envelope| envelope_in(whole, &self.pass().slots) == *part;
        on_link.find(has_part).cloned()
    }
}

fn lowest_ballot_above(floor: Option<Ballot>, leader: LeaderId) -> Ballot {
    let seqnum = floor.map_or(0, |floor| floor.seqnum + u32::from(leader <= floor.leader));
    Ballot { seqnum, leader }
}

/// Removes all other slots from the leaders, the acceptors and the network (1). A move then takes
/// no longer after a long run than after a short one.
fn keep_only_slots(world: &mut World, slots: &[Slot]) {
    for acceptor in &mut world.acceptors {
        let acceptor = acceptor.state_mut();
        acceptor.accepted = pvalues_in(&acceptor.accepted, slots);
    }
    for leader in &mut world.leaders {
        let leader = leader.state_mut();
        let proposal = |&slot| Some((slot, *leader.proposals.get(&slot)?));
        leader.proposals = slots.iter().filter_map(proposal).collect();
        leader.decisions = SharedMap::new();
        leader.commanders.retain(|it, _| slots.contains(&it.slot));
        for (ballot, mut scout) in leader.scouts.clone() {
            scout.pvalues = pvalues_in(&scout.pvalues, slots);
            leader.scouts.insert(ballot, scout);
        }
    }
    let mut network = Network::default();
    for envelope in world.network.all_copies() {
        if envelope.message.slot().is_none_or(|it| slots.contains(&it)) {
            network.add(envelope_in(envelope, slots));
        }
    }
    world.network = network;
}

fn envelope_in(envelope: &Envelope, slots: &[Slot]) -> Envelope {
    let mut envelope = envelope.clone();
    if let Message::P1b { accepted: set, .. } | Message::Adopted { pvalues: set, .. } =
        &mut envelope.message
    {
        *set = pvalues_in(set, slots);
    }
    envelope
}

fn pvalues_in(set: &SharedSet<PValue>, slots: &[Slot]) -> SharedSet<PValue> {
    let of_slot = |&slot| set.range(PValue::range_for_slot(slot));
    slots.iter().flat_map(of_slot).copied().collect()
}
