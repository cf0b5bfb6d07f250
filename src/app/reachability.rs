//! "Can it happen that …?": questions that fit the state, and the search that answers them.

use std::collections::BTreeSet;

use crate::checker::{
    BreadthFirstSearch, Budget, Goal, Query, RandomWalk, SearchLimits, SearchOutcome,
};
use crate::narration::{ViewOptions, join_with_and};
use crate::protocol::{CommandId, LeaderId, MessageKind, ProcessId, Slot};
use crate::sim::format::pluralize;
use crate::sim::{Action, ActionKind, ClientRequest, Pattern, Predicate, State, World};
use crate::timeline::RunTree;

use super::keymap::{KeyBinding, Keymap, closes};
use super::leader_change::leaders_up;
use super::sandbox::next_request;
use super::search_summary::describe_unsuccessful_search;
use super::{LayerMsg, RunScreen, Transition};

/// How many steps one slice of a search tries: some milliseconds.
pub(super) const STEPS_PER_SLICE: usize = 4_000;
/// How many states are tried while a class waits.
const MAX_STATES: usize = 40_000;
/// After how many states runs by chance are tried, too.
const STATES_BEFORE_RANDOM_WALKS: usize = 10_000;
/// How many such runs, and how many in one slice.
const MAX_RANDOM_WALKS: usize = 2_400;
const RANDOM_WALKS_PER_SLICE: usize = 40;

/// No leader needs these to be elected.
const NON_ELECTION_MESSAGES: [MessageKind; 9] = [
    MessageKind::Request,
    MessageKind::Response,
    MessageKind::Propose,
    MessageKind::Decision,
    MessageKind::Learn,
    MessageKind::Ping,
    MessageKind::Pong,
    MessageKind::P2a,
    MessageKind::P2b,
];

/// A search for steps that lead to something, and at its end the answer.
pub struct SearchScreen {
    /// What was asked: "L1 leads".
    pub goal_text: String,
    /// The answer, if it isn't a run that shows it.
    pub result_text: Option<String>,
    run: RunTree,
    view: ViewOptions,
    search: Box<BreadthFirstSearch>,
    /// The search for all that is possible, if the first one leaves out what an election doesn't need.
    fallback_search: Option<Box<BreadthFirstSearch>>,
    /// Runs by chance, for what is far away.
    random_walk: Box<RandomWalk>,
    /// How many of them are left.
    random_walks_left: usize,
    /// Why the answer is no, if Paxos promises it and keeps its promises in this run.
    unreachable_reason: Option<String>,
    /// How an answer begins that is no.
    not_found_prefix: String,
}

impl SearchScreen {
    /// Begins a search from this state.
    pub(super) fn new(question: String, goal: Goal, run: RunTree, view: ViewOptions) -> Self {
        let world = run.world();
        let start = run
            .state()
            .clone()
            .with_workload(search_workload(&view, world));
        let promise = why_unreachable(&goal, &run, &view);
        let limits = SearchLimits {
            max_states: Some(MAX_STATES),
            ..SearchLimits::default()
        };
        let mut asked = Query {
            limits,
            ..Query::new(&start, goal)
        };
        if promise.is_some() {
            // Such a search comes to its end while a class looks.
            asked.budget = Budget::default().with(ActionKind::Elect, Some(1));
            asked.limits.max_states = Some(MAX_STATES / 4);
        }
        let no = if asked.budget.allows(ActionKind::Restart) {
            "No".to_owned()
        } else {
            negative_answer_prefix(world, |_| true)
        };
        let chance = Box::new(RandomWalk::new(&start, &asked));
        let runs = if promise.is_some() {
            0
        } else {
            MAX_RANDOM_WALKS
        };
        let elects = matches!(asked.goal, Goal::Predicate(Predicate::Active(_)));
        let mut search = Box::new(BreadthFirstSearch::new(&start, asked.clone()));
        let mut wider = None;
        if elects {
            asked.budget = asked.budget.with(ActionKind::Request, Some(0));
            let election = BreadthFirstSearch::new(&start, asked)
                .with_blocked_kinds(NON_ELECTION_MESSAGES.into());
            wider = Some(std::mem::replace(&mut search, Box::new(election)));
        }
        Self {
            goal_text: question,
            result_text: None,
            run,
            view,
            search,
            fallback_search: wider,
            random_walk: chance,
            random_walks_left: runs,
            unreachable_reason: promise,
            not_found_prefix: no,
        }
    }

    /// Searches for a few milliseconds. A run that shows what was asked takes the place of the search.
    pub(super) fn run_slice(&mut self) -> Option<RunScreen> {
        if self.result_text.is_some() {
            return None;
        }
        let mut verdict = self.search.advance(STEPS_PER_SLICE).cloned();
        if let Some(SearchOutcome::Exhausted | SearchOutcome::LimitReached(_)) = verdict
            && let Some(wider) = self.fallback_search.take()
        {
            self.search = wider;
            return None;
        }
        let mut example = "";
        let has_stopped = matches!(verdict, Some(SearchOutcome::LimitReached(_)));
        // What isn't near is found by chance sooner.
        if self.random_walks_left > 0
            && self.fallback_search.is_none()
            && (has_stopped || self.search.state_count() > STATES_BEFORE_RANDOM_WALKS)
        {
            self.random_walks_left -= RANDOM_WALKS_PER_SLICE;
            if let Some(actions) =
                (0..RANDOM_WALKS_PER_SLICE).find_map(|_| self.random_walk.run_once())
            {
                verdict = Some(SearchOutcome::Found { actions });
                example = ", for example";
            } else if has_stopped && self.random_walks_left > 0 {
                return None;
            }
        }
        let verdict = verdict?;
        let SearchOutcome::Found { actions } = verdict else {
            self.result_text = Some(self.describe_not_found(&verdict));
            return None;
        };
        if actions.is_empty() {
            self.result_text = Some(format!("Yes: {} already.", self.goal_text));
            return None;
        }
        let title = format!(
            "Yes, after {}{example}: {}",
            pluralize(actions.len(), "step", "steps"),
            self.goal_text
        );
        let shows = format!("So it can happen: {}.", self.goal_text);
        let mut run = self.run.clone();
        if let Err(why) = run.queue_actions(actions) {
            self.result_text = Some(why.to_string());
            return None;
        }
        Some(RunScreen::show(&title, run, self.view.clone(), shows))
    }

    /// The answer if nothing was found.
    fn describe_not_found(&self, verdict: &SearchOutcome) -> String {
        let states = pluralize(self.search.state_count(), "state", "states");
        let stopped = if *verdict == SearchOutcome::Exhausted {
            ""
        } else {
            ", and stopped there"
        };
        match &self.unreachable_reason {
            Some(why) => format!("{why} A search of {states} found no way{stopped}."),
            None => describe_unsuccessful_search(&self.search, verdict, &self.not_found_prefix),
        }
    }
}

impl Keymap for SearchScreen {
    fn commands(&self) -> Vec<KeyBinding<Self>> {
        let label = if self.result_text.is_some() {
            "close"
        } else {
            "stop searching"
        };
        let keys = ["space", "left", "q"];
        keys.map(|name| closes(name, label, LayerMsg::Closed))
            .into()
    }

    fn take(&mut self, _: LayerMsg) -> Transition {
        Transition::Stay
    }
}

/// What clients may ask for: one more command, or two if a rule is missing and no slot has a rival yet. Only then one can get two
/// commands.
fn search_workload(view: &ViewOptions, world: &World) -> Vec<ClientRequest> {
    let Some(next) = next_request(view, world) else {
        return Vec::new();
    };
    let mut requests = vec![next.clone()];
    if has_competing_proposals(world) || world.context().is_correct_paxos() {
        return requests;
    }
    let mut later = world.clone();
    if later.apply(&Action::Request(next.client, next.op)).is_ok() {
        requests.extend(next_request(view, &later));
    }
    requests
}

/// Whether two commands are proposed for one slot.
fn has_competing_proposals(world: &World) -> bool {
    let mut wanted = BTreeSet::new();
    for node in world.leaders() {
        wanted.extend(&node.state.proposals);
    }
    for node in world.replicas() {
        wanted.extend(&node.state.proposals);
    }
    let slots: BTreeSet<&Slot> = wanted.iter().map(|(slot, _)| *slot).collect();
    slots.len() < wanted.len()
}

/// "No", or "Not while A1 and A2 are down", if the search leaves them so. Only some processes may matter.
fn negative_answer_prefix(world: &World, matters: fn(&ProcessId) -> bool) -> String {
    let obstacles = describe_active_faults(world, matters);
    if obstacles.is_empty() {
        "No".to_owned()
    } else {
        format!("Not while {}", join_with_and(obstacles))
    }
}

/// What stays as it is: "A1 and A2 are down", "the network is cut".
fn describe_active_faults(world: &World, matters: fn(&ProcessId) -> bool) -> Vec<String> {
    let mut down: Vec<_> = world.cluster().processes().collect();
    down.retain(|process| !world.is_up(*process) && matters(process));
    let mut obstacles = Vec::new();
    if !down.is_empty() {
        let verb = if down.len() == 1 { "is" } else { "are" };
        obstacles.push(format!("{} {verb} down", join_with_and(down)));
    }
    if world.partition().is_some() {
        obstacles.push("the network is cut".to_owned());
    }
    obstacles
}

/// Why Paxos never does what is looked for, if it keeps its promises in this run.
fn why_unreachable(goal: &Goal, session: &RunTree, view: &ViewOptions) -> Option<String> {
    let state = session.state();
    // A majority is needed whatever acceptors have forgotten.
    if state.world.context().is_correct_paxos()
        && let Some(why) = why_no_majority(goal, state)
    {
        return Some(why);
    }
    if !session.is_chosen_final() {
        return None;
    }
    match goal {
        Goal::AgreementViolated => Some("No: all rules of Paxos are in.".to_owned()),
        Goal::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command))) => {
            why_never_chosen(state, view, *slot, *command)
        }
        Goal::Predicate(_) => None,
    }
}

/// That a leader is down, or reaches too few acceptors.
fn why_no_majority(goal: &Goal, state: &State) -> Option<String> {
    let world = &state.world;
    match goal {
        Goal::Predicate(Predicate::Active(Pattern::Exact(leader))) => {
            if !world.is_up((*leader).into()) {
                return Some(format!("Not while {leader} is down."));
            }
            if state.may_become_active(*leader) {
                return None;
            }
            let no =
                negative_answer_prefix(world, |process| matches!(process, ProcessId::Acceptor(_)));
            Some(format!("{no}: {leader} reaches no majority of acceptors."))
        }
        Goal::Predicate(Predicate::Chosen(Pattern::Exact(slot), _)) => {
            let is_open = state.history().chosen(*slot).next().is_none();
            if !is_open || state.may_choose_any(*slot) {
                return None;
            }
            let no = negative_answer_prefix(world, |process| {
                matches!(process, ProcessId::Leader(_) | ProcessId::Acceptor(_))
            });
            Some(format!("{no}: no leader reaches a majority of acceptors."))
        }
        _ => None,
    }
}

/// Why a slot never gets this command; `None` if it may.
fn why_never_chosen(
    state: &State,
    view: &ViewOptions,
    slot: Slot,
    command: CommandId,
) -> Option<String> {
    if let Some((chosen, _)) = state.history().chosen(slot).next() {
        let chosen = view.command_name(chosen);
        return Some(format!("No: {chosen} is chosen, for ever."));
    }
    let is_asked_for = usize::from(command.0) < state.world.context().commands.len();
    if !is_asked_for
        || state.may_choose(slot, command)
        || !describe_active_faults(&state.world, |_| true).is_empty()
    {
        return None;
    }
    let name = view.command_name(command);
    Some(if state.is_result_cached_everywhere(command) {
        format!("No: every replica has performed {name}. Asked again, it only answers.")
    } else {
        format!("No, unless somebody asks for {name} again.")
    })
}

/// Questions about what isn't so yet in this state.
pub(super) fn suggested_goals(session: &RunTree, view: &ViewOptions) -> Vec<(String, Goal)> {
    let world = session.world();
    let mut all = Vec::new();
    // What a class asks then comes first.
    if let Some(vote) = session.deciding_votes().next() {
        for command in command_ids(world) {
            if command != vote.command {
                let (text, predicate) = command_chosen_goal(view, vote.slot, command);
                all.push((format!("{text}, too"), predicate));
            }
        }
    }
    for leader in leaders_up(world) {
        if view.shows_process(leader.into()) {
            all.push(leader_active_goal(leader));
        }
    }
    let next = world.replicas()[0].state.slot_out;
    if session.history().chosen(next).next().is_none() {
        for command in command_ids(world) {
            all.push(command_chosen_goal(view, next, command));
        }
    }
    all.retain(|(_, predicate)| !predicate.holds(session.state()));
    let mut all = predicates_to_goals(all);
    // Where a rule is off that isn't shown, the answer would make no sense.
    if !view.conceals_bug(world.context()) {
        all.push((
            "one slot gets two commands".to_owned(),
            Goal::AgreementViolated,
        ));
    }
    all
}

/// Questions that only somebody asks who types a name: about what is so already, who is down, and what nobody has asked for yet.
pub(super) fn extra_goals(session: &RunTree, view: &ViewOptions) -> Vec<(String, Goal)> {
    let world = session.world();
    let mut all = Vec::new();
    for leader in world.cluster().leaders() {
        let (text, predicate) = leader_active_goal(leader);
        if !world.is_up(leader.into()) || predicate.holds(session.state()) {
            all.push((text, predicate));
        }
    }
    for vote in session.deciding_votes() {
        all.push(command_chosen_goal(view, vote.slot, vote.command));
    }
    let next = world.replicas()[0].state.slot_out;
    if next_request(view, world).is_some() && session.history().chosen(next).next().is_none() {
        let command = CommandId(world.context().commands.len() as u16);
        all.push(command_chosen_goal(view, next, command));
    }
    predicates_to_goals(all)
}

fn predicates_to_goals(all: Vec<(String, Predicate)>) -> Vec<(String, Goal)> {
    let goals = all.into_iter();
    goals
        .map(|(text, predicate)| (text, Goal::Predicate(predicate)))
        .collect()
}

fn command_ids(world: &World) -> impl Iterator<Item = CommandId> {
    (0..world.context().commands.len() as u16).map(CommandId)
}

/// That this leader leads.
fn leader_active_goal(leader: LeaderId) -> (String, Predicate) {
    let leads = Predicate::Active(Pattern::Exact(leader));
    (format!("{leader} leads"), leads)
}

/// That this slot gets this command.
fn command_chosen_goal(view: &ViewOptions, slot: Slot, command: CommandId) -> (String, Predicate) {
    let text = format!("{} is chosen for slot {slot}", view.command_name(command));
    (
        text,
        Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command)),
    )
}
