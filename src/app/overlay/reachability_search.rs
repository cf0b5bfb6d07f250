//! "Can it happen that…?": goals that fit the current state, and the search that answers them.

use std::collections::BTreeSet;

use crate::app::command::DescribedGoal;
use crate::checker::{
    BreadthFirstSearch, Budget, Goal, Query, RandomWalk, SearchOutcome, UnreachabilityCaveats,
};
use crate::narration::{ViewOptions, join_with_and};
use crate::protocol::{CommandId, LeaderId, MessageKind, ProcessId, Slot};
use crate::sim::format::format_count;
use crate::sim::{
    Action, ActionKind, ClientRequest, Pattern, Predicate, State, World, next_client_request,
};
use crate::timeline::RunTree;

/// Work budget for one time slice of a search. A slice takes a few milliseconds.
pub(in crate::app) const STEPS_PER_SLICE: usize = 4_000;
/// Maximum number of states to explore, so that a search is quick enough to run in class.
const MAX_STATES: usize = 40_000;
/// Random walks start once the breadth-first search has visited this many states.
const STATES_BEFORE_RANDOM_WALKS: usize = 10_000;
const MAX_RANDOM_WALKS: usize = 2_400;
const RANDOM_WALKS_PER_SLICE: usize = 40;
/// Goals are suggested for this many of the newest commands.
const MAX_SUGGESTED_COMMANDS: usize = 3;

/// The kinds of message that make up an election.
const ELECTION_MESSAGES: [MessageKind; 4] = [
    MessageKind::P1a,
    MessageKind::P1b,
    MessageKind::Adopted,
    MessageKind::Preempted,
];

/// A search from the current state for a run that reaches a goal.
pub struct ReachabilitySearch {
    /// The goal as a clause, such as "L1 becomes active".
    goal_text: String,
    run: RunTree,
    view: ViewOptions,
    stage: SearchStage,
    breadth_first: BreadthFirstSearch,
    prospect: ReachabilityBeforeSearch,
}

enum SearchStage {
    /// A leader is to become active, so a much smaller search of elections alone comes first.
    ElectionsOnly(Box<BreadthFirstSearch>),
    /// The unrestricted search is running.
    AllActions,
    /// The search has ended without a run to show.
    Answered(String),
}

/// What is known about the goal before the search starts.
enum ReachabilityBeforeSearch {
    /// The protocol makes the goal unreachable. A short search only illustrates the `reason`.
    RuledOut { reason: String },
    /// Random walks look for runs that are too long for the breadth-first search.
    Open {
        random_walk: Box<RandomWalk>,
        walks_left: usize,
    },
}

/// A run that reaches the goal. Its steps are recorded ahead, and the last one has a caption.
pub(in crate::app) struct WitnessRun {
    pub(in crate::app) title: String,
    pub(in crate::app) run: RunTree,
    pub(in crate::app) view: ViewOptions,
}

impl ReachabilitySearch {
    pub(in crate::app) fn new(goal: DescribedGoal, run: RunTree, view: ViewOptions) -> Self {
        let workload = client_requests_for_search(run.world());
        let start = run.state().clone().with_workload(workload);
        let mut query = Query::new(&start, goal.goal);
        query.max_states = Some(MAX_STATES);
        let prospect = match explain_unreachable_goal(&query.goal, &run, &view) {
            Some(reason) => {
                query.budget = Budget::default().with_limit(ActionKind::Elect, Some(1));
                query.max_states = Some(MAX_STATES / 4);
                ReachabilityBeforeSearch::RuledOut { reason }
            }
            None => ReachabilityBeforeSearch::Open {
                random_walk: Box::new(RandomWalk::new(&start, &query)),
                walks_left: MAX_RANDOM_WALKS,
            },
        };
        let stage = match query.goal {
            Goal::Predicate(Predicate::Active(_)) => SearchStage::ElectionsOnly(Box::new(
                new_elections_only_search(&start, query.clone()),
            )),
            _ => SearchStage::AllActions,
        };
        Self {
            goal_text: goal.text,
            run,
            view,
            stage,
            breadth_first: BreadthFirstSearch::new(&start, query),
            prospect,
        }
    }

    /// Returns `true` while the search is in progress.
    pub const fn is_running(&self) -> bool {
        !matches!(self.stage, SearchStage::Answered(_))
    }

    pub(super) fn progress_or_answer_lines(&self) -> Vec<String> {
        vec![match &self.stage {
            SearchStage::Answered(answer) => answer.clone(),
            _ => format!("Can it happen that {}? Searching…", self.goal_text),
        }]
    }

    /// Runs the search for one time slice. Returns a witness as soon as one is found.
    pub(in crate::app) fn run_time_slice(&mut self) -> Option<WitnessRun> {
        let actions = match &mut self.stage {
            SearchStage::ElectionsOnly(search) => {
                let SearchOutcome::Found { actions } = search.advance(STEPS_PER_SLICE)? else {
                    self.stage = SearchStage::AllActions;
                    return None;
                };
                actions.clone()
            }
            SearchStage::AllActions => self.advance_unrestricted_search()?,
            SearchStage::Answered(_) => return None,
        };
        self.build_witness_or_answer(actions)
    }

    /// Returns the actions that reach the goal, if this time slice finds them.
    fn advance_unrestricted_search(&mut self) -> Option<Vec<Action>> {
        let outcome = self.breadth_first.advance(STEPS_PER_SLICE).cloned();
        let is_deep = self.breadth_first.state_count() > STATES_BEFORE_RANDOM_WALKS;
        match (outcome, &mut self.prospect) {
            (Some(SearchOutcome::Found { actions }), _) => Some(actions),
            (None, _) if !is_deep => None,
            (
                None | Some(SearchOutcome::LimitReached),
                ReachabilityBeforeSearch::Open {
                    random_walk,
                    walks_left: walks_left @ 1..,
                },
            ) => {
                *walks_left = walks_left.saturating_sub(RANDOM_WALKS_PER_SLICE);
                (0..RANDOM_WALKS_PER_SLICE).find_map(|_| random_walk.run_once())
            }
            (None, _) => None,
            (Some(outcome), _) => {
                self.stage = SearchStage::Answered(self.describe_not_found(&outcome));
                None
            }
        }
    }

    fn build_witness_or_answer(&mut self, actions: Vec<Action>) -> Option<WitnessRun> {
        if actions.is_empty() {
            self.stage = SearchStage::Answered("Yes: that is already the case.".to_owned());
            return None;
        }
        let steps = format_count(actions.len(), "step", "steps");
        let mut run = self.run.clone();
        let conclusion = format!("So it can happen that {}.", self.goal_text);
        if let Err(error) = run.queue_actions(actions, &conclusion) {
            self.stage = SearchStage::Answered(error.to_string());
            return None;
        }
        let title = format!("Yes, in {steps}: {}", self.goal_text);
        // The header has too little room for the whole answer.
        run.set_caption(run.current_node_id(), &format!("{title}."));
        Some(WitnessRun {
            title,
            run,
            view: self.view.clone(),
        })
    }

    fn describe_not_found(&self, outcome: &SearchOutcome) -> String {
        let ReachabilityBeforeSearch::RuledOut { reason } = &self.prospect else {
            let budget = self.breadth_first.query().budget;
            let may_restart = budget.allows(ActionKind::Restart);
            let verdict = negative_answer_prefix(self.run.world(), |_| !may_restart);
            return describe_unsuccessful_search(&self.breadth_first, outcome, &verdict);
        };
        let states = format_count(self.breadth_first.state_count(), "state", "states");
        let extent = if *outcome == SearchOutcome::Exhausted {
            "A"
        } else {
            "A partial"
        };
        format!("{reason} {extent} search of {states} found no such run.")
    }
}

fn new_elections_only_search(start: &State, mut query: Query) -> BreadthFirstSearch {
    query.budget = query.budget.with_limit(ActionKind::Request, Some(0));
    let kinds = MessageKind::ALL.iter().copied();
    let others = kinds.filter(|kind| !ELECTION_MESSAGES.contains(kind));
    BreadthFirstSearch::new(start, query).with_blocked_message_kinds(others.collect())
}

/// Returns the goals to offer in the current state of `run`.
pub(in crate::app) fn suggested_goals(run: &RunTree, view: &ViewOptions) -> Vec<DescribedGoal> {
    let world = run.world();
    let command_count = world.context().commands.len();
    let commands = || {
        (command_count.saturating_sub(MAX_SUGGESTED_COMMANDS)..command_count)
            .map(|id| CommandId(id as u16))
    };
    let mut predicates = Vec::new();
    if let Some(vote) = run.quorum_completing_votes().next() {
        let rivals =
            commands().map(|command| described_command_chosen_goal(view, vote.slot, command));
        predicates.extend(rivals.map(|(text, predicate)| (format!("{text}, too"), predicate)));
    }
    let leaders = world
        .cluster()
        .leaders()
        .filter(|leader| view.shows_process((*leader).into()));
    predicates.extend(leaders.map(described_leader_active_goal));
    let next_slot = world.replicas()[0].state.slot_out;
    if run
        .history()
        .chosen_commands_in_slot(next_slot)
        .next()
        .is_none()
    {
        predicates.extend(
            commands().map(|command| described_command_chosen_goal(view, next_slot, command)),
        );
    }
    predicates.retain(|(_, predicate)| !predicate.holds(run.state()));

    let mut goals: Vec<_> = predicates
        .into_iter()
        .map(|(text, predicate)| DescribedGoal {
            text,
            goal: Goal::Predicate(predicate),
        })
        .collect();
    // The answer would make no sense while the lesson hides a bug.
    if !view.conceals_bug(world.context()) {
        goals.push(DescribedGoal {
            text: "two commands are chosen or decided for one slot".to_owned(),
            goal: Goal::AgreementViolated,
        });
    }
    goals
}

fn described_leader_active_goal(leader: LeaderId) -> (String, Predicate) {
    (
        format!("{leader} becomes active"),
        Predicate::Active(Pattern::Exact(leader)),
    )
}

fn described_command_chosen_goal(
    view: &ViewOptions,
    slot: Slot,
    command: CommandId,
) -> (String, Predicate) {
    let text = format!("{} is chosen for slot {slot}", view.command_name(command));
    (
        text,
        Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command)),
    )
}

/// Returns the client requests that the search may submit: one, or two if a bug needs two to show.
fn client_requests_for_search(world: &World) -> Vec<ClientRequest> {
    let Some(first) = next_client_request(world) else {
        return Vec::new();
    };
    let mut requests = vec![first.clone()];
    if world.context().is_correct_paxos() || has_competing_proposals(world) {
        return requests;
    }
    let mut later = world.clone();
    if later
        .apply(&Action::Request(first.client, first.op))
        .is_ok()
    {
        requests.extend(next_client_request(&later));
    }
    requests
}

/// Returns `true` if two different commands are proposed for one slot.
fn has_competing_proposals(world: &World) -> bool {
    let of_leaders = world
        .leaders()
        .iter()
        .flat_map(|node| node.state.proposals.iter());
    let of_replicas = world
        .replicas()
        .iter()
        .flat_map(|node| node.state.proposals.iter());
    let proposals: BTreeSet<_> = of_leaders.chain(of_replicas).collect();
    let slots: BTreeSet<_> = proposals.iter().map(|(slot, _)| slot).collect();
    slots.len() < proposals.len()
}

/// Returns "No", or for example "Not while A1 is down", counting only the relevant crashed
/// processes.
fn negative_answer_prefix(world: &World, is_relevant: impl Fn(&ProcessId) -> bool) -> String {
    let mut down: Vec<_> = world.cluster().processes().collect();
    down.retain(|process| !world.is_up(*process) && is_relevant(process));
    let mut faults = Vec::new();
    if !down.is_empty() {
        let verb = if down.len() == 1 { "is" } else { "are" };
        faults.push(format!("{} {verb} down", join_with_and(down)));
    }
    if world.partition().is_some() {
        faults.push("the network is partitioned".to_owned());
    }
    if faults.is_empty() {
        return "No".to_owned();
    }
    format!("Not while {}", join_with_and(faults))
}

/// Returns the reason why the protocol's guarantees rule `goal` out, if they apply to this run.
fn explain_unreachable_goal(goal: &Goal, run: &RunTree, view: &ViewOptions) -> Option<String> {
    let state = run.state();
    if state.world.context().is_correct_paxos()
        && let Some(reason) = explain_no_quorum(goal, state)
    {
        return Some(reason);
    }
    if !run.are_chosen_commands_final() {
        return None;
    }
    match goal {
        Goal::AgreementViolated => Some("No: correct Paxos guarantees agreement.".to_owned()),
        Goal::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command))) => {
            explain_never_chosen(state, view, *slot, *command)
        }
        Goal::Predicate(_) => None,
    }
}

fn explain_no_quorum(goal: &Goal, state: &State) -> Option<String> {
    let world = &state.world;
    match goal {
        Goal::Predicate(Predicate::Active(Pattern::Exact(leader)))
            if !world.is_up((*leader).into()) =>
        {
            Some(format!("Not while {leader} is down."))
        }
        Goal::Predicate(Predicate::Active(Pattern::Exact(leader)))
            if !state.may_become_active(*leader) =>
        {
            let verdict =
                negative_answer_prefix(world, |process| matches!(process, ProcessId::Acceptor(_)));
            Some(format!("{verdict}: {leader} cannot reach a quorum."))
        }
        Goal::Predicate(Predicate::Chosen(Pattern::Exact(slot), _))
            if state
                .history()
                .chosen_commands_in_slot(*slot)
                .next()
                .is_none()
                && !state.may_still_choose_some_command(*slot) =>
        {
            let verdict = negative_answer_prefix(world, |process| {
                matches!(process, ProcessId::Leader(_) | ProcessId::Acceptor(_))
            });
            Some(format!("{verdict}: no leader can reach a quorum."))
        }
        _ => None,
    }
}

fn explain_never_chosen(
    state: &State,
    view: &ViewOptions,
    slot: Slot,
    command: CommandId,
) -> Option<String> {
    if let Some((chosen, _)) = state.history().chosen_commands_in_slot(slot).next() {
        return Some(format!(
            "No: {} is chosen, and that is final.",
            view.command_name(chosen)
        ));
    }
    let world = &state.world;
    let is_healthy = world.partition().is_none()
        && world
            .cluster()
            .processes()
            .all(|process| world.is_up(process));
    if !is_healthy || state.may_choose(slot, command) {
        return None;
    }
    let name = view.command_name(command);
    Some(if state.is_result_cached_everywhere(command) {
        format!(
            "No: every replica has performed {name}, and answers a repeated request from its results."
        )
    } else {
        format!("No, unless a client requests {name} again.")
    })
}

/// Describes `outcome`. If the search was exhaustive, the text starts with `verdict`, such as "No".
fn describe_unsuccessful_search(
    search: &BreadthFirstSearch,
    outcome: &SearchOutcome,
    verdict: &str,
) -> String {
    let budget = describe_budget(search.query().budget);
    if *outcome == SearchOutcome::Exhausted {
        let assumptions = describe_assumptions(search.unreachability_caveats());
        return format!("{verdict}: no run reaches that state with {budget}{assumptions}.");
    }
    let steps = format_count(search.completed_depth(), "step", "steps");
    format!(
        "Inconclusive: no run of up to {steps} reaches that state with {budget}. \
         Only some longer runs were tried."
    )
}

fn describe_assumptions(assumptions: UnreachabilityCaveats) -> &'static str {
    match (
        assumptions.no_replica_restarts,
        assumptions.no_repeated_requests,
    ) {
        (false, false) => "",
        (false, true) => " if no replica gets a request twice",
        (true, false) => " if no replica restarts",
        (true, true) => " if no replica restarts or gets a request twice",
    }
}

/// Lists what `budget` allows, as in "1 restart and 3 elections".
fn describe_budget(budget: Budget) -> String {
    let mut allowances = Vec::new();
    for kind in budget.allowed_action_kinds() {
        let (singular, plural) = action_noun_and_plural(kind);
        match budget.remaining_of_kind(kind) {
            Some(count) => allowances.push(format_count(count, singular, plural)),
            None if kind == ActionKind::Deliver => {}
            None => allowances.push(format!("any number of {plural}")),
        }
    }
    if allowances.is_empty() {
        return "deliveries alone".to_owned();
    }
    join_with_and(allowances)
}

fn action_noun_and_plural(kind: ActionKind) -> (&'static str, &'static str) {
    match kind {
        ActionKind::Deliver => ("delivery", "deliveries"),
        ActionKind::Drop => ("dropped message", "dropped messages"),
        ActionKind::Duplicate => ("duplicated message", "duplicated messages"),
        ActionKind::Crash => ("crash", "crashes"),
        ActionKind::Restart => ("restart", "restarts"),
        ActionKind::Elect => ("election", "elections"),
        ActionKind::Resend => ("resend", "resends"),
        ActionKind::Timeout => ("timeout", "timeouts"),
        ActionKind::Request => ("request", "requests"),
        ActionKind::Heal => ("healed partition", "healed partitions"),
        ActionKind::Ping => ("ping", "pings"),
        _ => ("other action", "other actions"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn budget_description_lists_each_allowance() {
        let budget = Budget::default()
            .with_limit(ActionKind::Drop, Some(1))
            .with_limit(ActionKind::Elect, Some(2))
            .with_limit(ActionKind::Crash, None);
        assert_eq!(
            describe_budget(budget),
            "1 dropped message, any number of crashes and 2 elections"
        );
        assert_eq!(describe_budget(Budget::default()), "deliveries alone");
    }
}
