//! A run that is sorted by ballot, and the moves that extend it.
//!
//! In a sorted run, the messages of ballot 0.0 are delivered first, then those of 0.1, and so on.
//! The part of the run that belongs to one ballot is that ballot's *turn*. A *move* is a few
//! actions that the search takes together, such as the delivery of a request and of its reply.
//!
//! The [parent module](super) proves that these moves miss no reachable goal. The proof lists eight
//! changes that turn any run into a sorted one. Comments in this file cite them by number, as in
//! "change 3".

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

/// How leaders get and forget their proposals in a [`Pass`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum ProposalMode {
    /// A leader restarts before each election, and so forgets its proposals. Once it is active, the
    /// search hands it a command, bypassing the replicas (changes 2 and 3). Only this mode can
    /// prove a goal unreachable.
    Exhaustive,
    /// A leader keeps its proposals, and may be handed a command at any time in its turn.
    KeepProposals,
    /// A leader keeps its proposals, and gets new ones only from replicas' `propose` messages.
    ThroughReplicas,
}

/// The limits of one pass. A search makes several passes, with different slots or limits.
#[derive(Clone, Debug)]
pub(super) struct Pass {
    pub(super) mode: ProposalMode,
    /// The slots that are searched. All others are removed from the state.
    pub(super) slots: Vec<Slot>,
    /// How many elections, restarts and duplicates a run may have.
    pub(super) budget: Budget,
    /// The number of messages that may be delivered after their ballot's turn.
    pub(super) late_messages: u8,
}

impl Pass {
    pub(super) fn exhaustive(slots: Vec<Slot>) -> Self {
        Self {
            mode: ProposalMode::Exhaustive,
            slots,
            budget: Budget::default().with_limit(ActionKind::Elect, None),
            late_messages: 0,
        }
    }
}

/// What all runs of a pass have in common.
#[derive(Debug)]
pub(super) struct PassContext {
    pub(super) pass: Pass,
    pub(super) goal: Goal,
    /// The state that the search begins in, with only the slots of the pass.
    start: SearchState,
    /// The command that is already chosen in `start` for the first slot of the pass.
    pub(super) chosen_at_start: Option<CommandId>,
}

impl PassContext {
    fn is_goal(&self, state: &SearchState) -> bool {
        if self.goal != Goal::AgreementViolated {
            return self.goal.holds_in(state);
        }
        self.pass
            .slots
            .iter()
            .any(|&slot| violates_agreement_in(&state.world, &state.history, slot))
    }
}

/// The actions of a run, as a linked list, so that runs share their common beginning.
#[derive(Debug)]
struct ActionList {
    last: Action,
    earlier: Option<Rc<ActionList>>,
}

/// A run in which the ballots take turns, in increasing order: a node of a
/// [`BallotSearch`](super::BallotSearch).
#[derive(Clone, Debug)]
pub struct SortedRun {
    pub(super) pass_context: Rc<PassContext>,
    pub(super) state: SearchState,
    pub(super) budget: Budget,
    pub(super) late_messages_left: u8,
    /// The ballot of the latest turn, or `None` before the first.
    turn: Option<Ballot>,
    /// `false` between one turn and the next.
    pub(super) is_turn_running: bool,
    actions: Option<Rc<ActionList>>,
}

impl SortedRun {
    /// Returns the run that is about to begin its first turn.
    pub(super) fn new(start: &State, goal: &Goal, pass: Pass) -> Self {
        let mut state = SearchState::from(start);
        keep_only_slots(&mut state.world, &pass.slots);
        let chosen = pass
            .slots
            .first()
            .and_then(|&slot| start.history().chosen_commands_in_slot(slot).next());
        let mut run = Self {
            budget: pass.budget,
            late_messages_left: pass.late_messages,
            pass_context: Rc::new(PassContext {
                pass,
                goal: goal.clone(),
                start: state.clone(),
                chosen_at_start: chosen.map(|(command, _)| command),
            }),
            state,
            turn: None,
            is_turn_running: false,
            actions: None,
        };
        // Resend the messages that were lost before the search began. Doing so once is enough,
        // because a later resend could bring back nothing more (change 8).
        for process in start.world.cluster().processes() {
            let mut resent = run.clone();
            let events = resent.apply(Action::Resend(process)).unwrap_or_default();
            let mut sent = events.iter().filter_map(Event::message_in_flight);
            if sent.any(|envelope| !run.world().network().contains(envelope)) {
                run = resent;
            }
        }
        run.after_turn()
    }

    /// Returns the ballot of the latest turn, or `None` before the first.
    pub const fn turn(&self) -> Option<Ballot> {
        self.turn
    }

    /// Returns `true` if the run ends in a goal state.
    pub fn reaches_goal(&self) -> bool {
        self.pass_context.is_goal(&self.state)
    }

    /// Returns the runs that are one move longer.
    ///
    /// # Errors
    ///
    /// Fails if the simulator refuses a move that the parent module's proof relies on, for example
    /// because a ballot is too high to be picked.
    pub fn extensions(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        if self.is_turn_running {
            runs.extend(self.runs_after_round_trip());
            runs.extend(self.runs_after_direct_proposal()?);
            runs.extend(self.runs_after_election()?);
            runs.push(self.after_turn());
        } else {
            runs.extend(self.runs_starting_next_turn()?);
        }
        if self.budget.allows(ActionKind::Restart) {
            for restart in self.world().enabled_actions_of_kind(ActionKind::Restart) {
                runs.extend(self.unless_no_op(self.after(restart)?));
            }
        }
        runs.retain(|run| !run.can_no_longer_reach_goal());
        if self.pass().mode == ProposalMode::Exhaustive {
            for run in &mut runs {
                run.collect_remaining_promises();
            }
        }
        Ok(runs)
    }

    /// Returns the runs that begin the next turn. The turn goes either to the next ballot that is
    /// already in use, or to a new election below that ballot.
    fn runs_starting_next_turn(&self) -> Result<Vec<Self>, NotEnabled> {
        let begin = |ballot| Self { turn: Some(ballot), is_turn_running: true, ..self.clone() };
        let in_use = self.next_ballot_in_use();
        let mut runs = Vec::from_iter(in_use.map(begin));
        // Try only each leader's lowest new ballot, because it leaves the most room for later
        // turns.
        let mut ballots: Vec<_> = self
            .world()
            .cluster()
            .leaders()
            .map(|leader| lowest_ballot_above(self.turn, leader))
            .collect();
        ballots.retain(|&ballot| in_use.is_none_or(|in_use| ballot < in_use));
        ballots.sort_unstable();
        for ballot in ballots {
            let elections = begin(ballot).runs_after_election()?;
            let is_one_leader_enough = !elections.is_empty() && self.are_leaders_interchangeable();
            runs.extend(elections);
            if is_one_leader_enough {
                break;
            }
        }
        Ok(runs)
    }

    /// Returns `true` if it makes no difference which leader runs a new turn (change 3).
    fn are_leaders_interchangeable(&self) -> bool {
        self.pass().mode == ProposalMode::Exhaustive
            && self.world().partition().is_none()
            && !matches!(self.pass_context.goal, Goal::Predicate(Predicate::Active(_)))
    }

    /// Returns the lowest ballot above the latest turn, among those mentioned in the state or the
    /// goal.
    ///
    /// Every candidate above the latest turn must be included in the fingerprint. The turn of any
    /// other ballot could end in a fingerprint that was already visited, and the search would stop
    /// there.
    fn next_ballot_in_use(&self) -> Option<Ballot> {
        let world = self.world();
        let leaders = world.leaders().iter().filter(|leader| leader.state.has_scouted);
        let of_leaders = leaders.map(|leader| leader.state.ballot_num);
        let of_acceptors =
            world.acceptors().iter().filter_map(|acceptor| acceptor.state.ballot_num);
        let of_messages =
            self.live_messages().filter_map(|(envelope, _)| envelope.message.request_ballot());
        // A ballot counts even if only a vote mentions it. Given a vote in 2.1, a new election in
        // 2.0 has a different effect than one in 3.0.
        let of_votes = self.ballots_of_usable_pvalues();
        // Also count superseded votes, and scouts and commanders that have no messages left. They
        // can't cause a step, but they are part of the fingerprint until their turn is over.
        let slots = self.pass().slots.iter();
        let all_votes = slots.flat_map(|&slot| self.state.history.votes_in_slot(slot));
        let of_history = all_votes.map(|(pvalue, _)| pvalue.ballot);
        let of_scouts_and_commanders = world.leaders().iter().flat_map(|leader| {
            let of_commanders = leader.state.commanders.keys().map(|pvalue| pvalue.ballot);
            leader.state.scouts.keys().copied().chain(of_commanders)
        });
        of_leaders
            .chain(of_scouts_and_commanders)
            .chain(of_acceptors)
            .chain(of_votes)
            .chain(of_history)
            .chain(of_messages)
            .chain(self.pass_context.goal.named_ballots())
            .filter(|&ballot| Some(ballot) > self.turn)
            .min()
    }

    /// Ends the turn, if one is running, and discards the messages that no later move may deliver.
    fn after_turn(&self) -> Self {
        let mut next = self.clone();
        next.is_turn_running = false;
        let mut network = self.world().network().clone();
        network.retain(|envelope| next.may_deliver(envelope));
        next.state.world.network = network;
        next
    }

    /// Returns one run for each leader that can start an election with the turn's ballot. Only the
    /// ballot's owner can, unless the `NoTiebreak` bug makes leaders share ballots.
    fn runs_after_election(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        let Some(ballot) = self.turn.filter(|_| self.budget.allows(ActionKind::Elect)) else {
            return Ok(runs);
        };
        for leader in self.running_leaders() {
            let own_ballot = Ballot { leader: leader.id, ..ballot };
            let may_use_ballot =
                self.world().context().ballot_subject_to_bugs(own_ballot) == ballot;
            if may_use_ballot && !(leader.has_scouted && leader.ballot_num >= ballot) {
                runs.push(self.after_election(leader, own_ballot)?);
            }
        }
        Ok(runs)
    }

    fn after_election(&self, leader: &Leader, ballot: Ballot) -> Result<Self, NotEnabled> {
        let mut before_election = self.clone();
        if self.pass().mode == ProposalMode::Exhaustive && !leader.proposals.is_empty() {
            let machine = Machine::hosting(leader.id.into(), self.world().cluster());
            before_election.apply(Action::Restart(machine))?;
        }
        // If leaders are set to scout at startup, the restart has already begun an election.
        if before_election.owns_current_turn(leader.id) {
            return Ok(before_election);
        }
        let next = before_election.after(Action::StartElection(leader.id))?;
        if next.owns_current_turn(leader.id) {
            return Ok(next);
        }
        before_election.after(Action::StartElectionWith(ballot))
    }

    /// Returns one run for each command that the search can hand to the turn's leader (change 2).
    fn runs_after_direct_proposal(&self) -> Result<Vec<Self>, NotEnabled> {
        let mut runs = Vec::new();
        for leader in self.running_leaders().filter(|leader| self.owns_current_turn(leader.id)) {
            let is_open_to_proposal = |slot: &&Slot| match self.pass().mode {
                ProposalMode::Exhaustive => leader.active && !leader.proposals.contains_key(*slot),
                ProposalMode::KeepProposals => true,
                ProposalMode::ThroughReplicas => false,
            };
            for &slot in self.pass().slots.iter().filter(is_open_to_proposal) {
                for command in self.commands_to_propose() {
                    let next = self.after(Action::Propose(DirectProposal {
                        leader: leader.id,
                        slot,
                        command: CommandArgument::Named(command),
                    }))?;
                    runs.extend(self.unless_no_op(next));
                }
            }
        }
        Ok(runs)
    }

    /// Returns the commands that are worth proposing for the goal. Leaders and acceptors treat all
    /// commands alike, so a run with any other command also works with one of these in its place.
    fn commands_to_propose(&self) -> Vec<CommandName> {
        match &self.pass_context.goal {
            Goal::Predicate(Predicate::Chosen(_, Pattern::Exact(name))) => vec![*name],
            Goal::Predicate(_) => Vec::new(),
            Goal::HighestPValues(wanted) => {
                // Without a bug, a ballot has only one command per slot. If the goal wants a vote
                // for A in this turn's ballot, only A is worth proposing.
                let turn = self.turn.filter(|_| self.pass().mode == ProposalMode::Exhaustive);
                let named = turn.and_then(|turn| wanted.command_in_ballot(turn));
                let commands = named.map_or_else(|| wanted.commands(), |command| [command].into());
                commands.into_iter().map(CommandId::name).collect()
            }
            Goal::AgreementViolated => {
                // Two new commands are enough to disagree. They are interchangeable, so the second
                // is proposed only once the first is in use.
                let at_start = self.pass_context.start.world.context();
                let created = self.world().context().commands.len() - at_start.commands.len();
                at_start.unused_names().take(2).take(created + 1).collect()
            }
        }
    }

    /// Returns the runs that deliver one request and its reply (changes 5 and 6).
    fn runs_after_round_trip(&self) -> Vec<Self> {
        let mut runs = Vec::new();
        for (envelope, _) in
            self.live_messages().filter(|(envelope, _)| self.has_turn_come(envelope))
        {
            runs.extend(self.after_round_trip(envelope, false));
            let is_p2a = matches!(envelope.message, Message::P2a { .. });
            if is_p2a && self.budget.allows(ActionKind::Duplicate) {
                runs.extend(self.after_round_trip(envelope, true));
            }
        }
        runs
    }

    /// Delivers `first` and the replies that it causes, such as `p1a`, `p1b` and `adopted`. Returns
    /// `None` if an action is refused, or if no leader or acceptor changes.
    fn after_round_trip(&self, first: &Envelope, duplicates_reply: bool) -> Option<Self> {
        let mut next = self.clone();
        let mut events = next.apply(Action::Deliver(first.clone())).ok()?;
        let is_reply = |sent: &&Envelope| {
            matches!(sent.to, ProcessId::Leader(_))
                && self.may_deliver(sent)
                && self.has_turn_come(sent)
        };
        while let Some(reply) = events.iter().filter_map(Event::message_in_flight).find(is_reply) {
            if duplicates_reply {
                next.apply(Action::Duplicate(reply.clone())).ok()?;
                next.apply(Action::Deliver(reply.clone())).ok()?;
            }
            events = next.apply(Action::Deliver(reply.clone())).ok()?;
        }
        let ballot = first.message.request_ballot();
        if ballot.is_some_and(|ballot| !self.is_turn_of(ballot)) {
            next.late_messages_left -= 1;
        }
        self.unless_no_op(next)
    }

    /// Once the leader of the turn is active, lets every acceptor adopt its ballot (change 7).
    fn collect_remaining_promises(&mut self) {
        let is_leading = |leader: &&Leader| leader.active && self.owns_current_turn(leader.id);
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
            if let Some(next) = self.after_round_trip(&p1a, false) {
                *self = next;
            }
        }
    }

    /// Returns `true` if `envelope` does not have to wait for a later turn.
    fn has_turn_come(&self, envelope: &Envelope) -> bool {
        match (&envelope.message, envelope.to) {
            (Message::Propose { .. }, ProcessId::Leader(leader)) => self.owns_current_turn(leader),
            (message, _) => message.request_ballot() <= self.turn,
        }
    }

    /// Returns the messages that may still be delivered, each with its number of copies.
    pub(super) fn live_messages(&self) -> impl Iterator<Item = (&Envelope, u32)> {
        self.world()
            .network()
            .messages_with_copy_counts()
            .filter(|(envelope, _)| self.may_deliver(envelope))
    }

    /// Returns `true` if the search may deliver this message, in this turn or in a later one.
    fn may_deliver(&self, Envelope { message, .. }: &Envelope) -> bool {
        let uses_replicas = self.pass().mode == ProposalMode::ThroughReplicas;
        match message {
            Message::Request { .. } => uses_replicas,
            Message::Propose { slot, .. } => uses_replicas && self.pass().slots.contains(slot),
            _ if message.is_rejection() => self.late_messages_left > 0,
            Message::P1a { .. }
            | Message::P1b { .. }
            | Message::Adopted { .. }
            | Message::P2a { .. }
            | Message::P2b { .. } => {
                message.request_ballot().is_some_and(|ballot| self.is_ballot_live(ballot))
            }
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

    /// Returns `true` if an acceptor's highest pvalue differs from the wanted one, and can no
    /// longer be corrected. For example, the wanted ballot's turn may be over.
    fn can_no_longer_reach_goal(&self) -> bool {
        let Goal::HighestPValues(wanted) = &self.pass_context.goal else {
            return false;
        };
        let is_too_late_to_change = |ballot: Option<Ballot>| match ballot {
            Some(ballot) => !self.is_ballot_live(ballot),
            // The goal requires that this acceptor has no vote. An exhaustive pass never removes a
            // vote, because it has no bug and doesn't deliver `collect`.
            None => self.pass().mode == ProposalMode::Exhaustive,
        };
        !wanted.holds_for_ballots(self.world(), is_too_late_to_change)
    }

    /// Returns `true` if the turn of `ballot` is running.
    pub(super) fn is_turn_of(&self, ballot: Ballot) -> bool {
        self.is_turn_running && Some(ballot) == self.turn
    }

    /// Returns `true` if a message of `ballot` may still be delivered.
    pub(super) fn is_ballot_live(&self, ballot: Ballot) -> bool {
        Some(ballot) > self.turn || self.is_turn_of(ballot) || self.late_messages_left > 0
    }

    fn owns_current_turn(&self, leader: LeaderId) -> bool {
        let leader = self.world().leader_state(leader);
        leader.has_scouted && self.is_turn_of(leader.ballot_num)
    }

    fn running_leaders(&self) -> impl Iterator<Item = &Leader> {
        self.world().leaders().iter().filter(|leader| leader.up).map(|leader| &*leader.state)
    }

    pub(super) fn pass(&self) -> &Pass {
        &self.pass_context.pass
    }

    pub(super) const fn world(&self) -> &World {
        &self.state.world
    }

    /// Returns how much this run counts against the search's work limit. A state with more
    /// processes and messages takes longer to handle, so it counts for more.
    pub(super) fn cost(&self) -> usize {
        let messages = self.world().network().messages_with_copy_counts().len();
        1 + (self.world().cluster().processes().count() + messages) / 24
    }

    fn apply(&mut self, action: Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.state.apply(&action)?;
        self.budget = self.budget.after_spending(action.kind());
        self.actions = Some(Rc::new(ActionList { last: action, earlier: self.actions.take() }));
        Ok(events)
    }

    fn after(&self, action: Action) -> Result<Self, NotEnabled> {
        let mut next = self.clone();
        next.apply(action)?;
        Ok(next)
    }

    /// Returns `next`, or `None` if the move to it changed no leader or acceptor. Such a move only
    /// uses up messages or budget.
    fn unless_no_op(&self, next: Self) -> Option<Self> {
        let (before, after) = (self.world(), next.world());
        (before.acceptors != after.acceptors || before.leaders != after.leaders).then_some(next)
    }

    /// Returns the actions that reach the goal from `start`, without the needless ones. Returns
    /// `None` if a replay of those actions doesn't reach the goal.
    ///
    /// `start` still has the slots that the pass removed, so each delivered message is replaced
    /// with the version that includes those slots.
    pub(super) fn minimal_actions_from(&self, start: &State) -> Option<Vec<Action>> {
        let mut state = SearchState::from(start);
        let mut actions = Vec::new();
        for action in self.without_needless_actions() {
            let action = match action {
                Action::Deliver(sent) => Action::Deliver(self.find_untrimmed(sent, &state.world)?),
                other => other.clone(),
            };
            state.apply(&action).ok()?;
            actions.push(action);
        }
        self.pass_context.goal.holds_in(&state).then_some(actions)
    }

    /// Returns the actions of the run, minus those that are not needed to reach the goal.
    fn without_needless_actions(&self) -> Vec<&Action> {
        let newest_first = successors(self.actions.as_deref(), |node| node.earlier.as_deref());
        let mut actions: Vec<&Action> = newest_first.map(|node| &node.last).collect();
        actions.reverse();
        let is_needless = |actions: &[&Action], index: usize| {
            let mut state = self.pass_context.start.clone();
            let mut others = actions[..index].iter().chain(&actions[index + 1..]);
            others.all(|action| state.apply(action).is_ok()) && self.pass_context.is_goal(&state)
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

    /// Returns the full version of `trimmed` in `world`. The two messages differ only in the slots
    /// that the pass has removed.
    fn find_untrimmed(&self, trimmed: &Envelope, world: &World) -> Option<Envelope> {
        let matches_trimmed =
            |whole: &&Envelope| envelope_with_only_slots(whole, &self.pass().slots) == *trimmed;
        world.network().messages_on_link(trimmed.from, trimmed.to).find(matches_trimmed).cloned()
    }
}

fn lowest_ballot_above(floor: Option<Ballot>, leader: LeaderId) -> Ballot {
    let seqnum = floor.map_or(0, |floor| floor.seqnum + u32::from(leader <= floor.leader));
    Ballot { seqnum, leader }
}

/// Removes every slot except `slots` from the leaders, the acceptors and the network (change 1).
/// This keeps moves fast, however many slots were used before the search began.
fn keep_only_slots(world: &mut World, slots: &[Slot]) {
    for acceptor in &mut world.acceptors {
        let acceptor = acceptor.state_mut();
        acceptor.accepted = pvalues_in_slots(&acceptor.accepted, slots);
    }
    for leader in &mut world.leaders {
        let leader = leader.state_mut();
        let proposal = |&slot| Some((slot, *leader.proposals.get(&slot)?));
        leader.proposals = slots.iter().filter_map(proposal).collect();
        leader.decisions = SharedMap::new();
        leader.commanders.retain(|pvalue, _| slots.contains(&pvalue.slot));
        for (ballot, mut scout) in leader.scouts.clone() {
            scout.pvalues = pvalues_in_slots(&scout.pvalues, slots);
            leader.scouts.insert(ballot, scout);
        }
    }
    let mut network = Network::default();
    for envelope in world.network.all_copies() {
        if envelope.message.slot().is_none_or(|slot| slots.contains(&slot)) {
            network.add(envelope_with_only_slots(envelope, slots));
        }
    }
    world.network = network;
}

fn envelope_with_only_slots(envelope: &Envelope, slots: &[Slot]) -> Envelope {
    let mut envelope = envelope.clone();
    if let Message::P1b { accepted: set, .. } | Message::Adopted { pvalues: set, .. } =
        &mut envelope.message
    {
        *set = pvalues_in_slots(set, slots);
    }
    envelope
}

fn pvalues_in_slots(set: &SharedSet<PValue>, slots: &[Slot]) -> SharedSet<PValue> {
    let of_slot = |&slot| set.range(PValue::range_for_slot(slot));
    slots.iter().flat_map(of_slot).copied().collect()
}
