//! What a task asks for and allows, and how far a run of it is.
//!
//! [`Task`] is what a learner solves; [`TaskRules`] is what its author wrote.

use std::collections::{BTreeMap, BTreeSet};

use crate::checker::{BreadthFirstSearch, Budget, Goal, LimitKind, SearchOutcome};
use crate::protocol::MessageKind;
use crate::sim::{Action, ActionKind, Predicate, State, Step, World};
use crate::syntax::{DeadEnd, FileError, Page, SourceLine, parse_action, suggestion};
use crate::timeline::{NodeId, RunTree};

use super::compile::CompiledPage;
use super::error_context::ErrorContext;
use super::solver;

/// The most steps of a task.
pub(super) const MAX_TASK_STEPS: usize = 1000;

/// How many steps a search tries while a learner waits.
const MAX_HINT_SEARCH_STEPS: usize = 180_000;

/// A task of a lesson. How far it is, is asked of a run that began with it.
#[derive(Clone, Debug)]
pub struct Task {
    rules: TaskRules,
    /// The steps with which its author solves it.
    pub solution: Vec<Action>,
    /// Where it begins.
    start: NodeId,
    /// Given one by one.
    pub hints: Vec<String>,
    /// Kinds of messages that aren't listed, and so can't be delivered.
    hidden_messages: BTreeSet<MessageKind>,
}

impl Task {
    /// The task of a page, if it has one.
    pub(super) fn new(
        page: &Page,
        planned: &CompiledPage,
        hides: BTreeSet<MessageKind>,
    ) -> Option<Self> {
        let rules = planned.task_rules.clone()?;
        let hints = page.hints.iter().map(|hint| hint.text.clone());
        Some(Self {
            rules,
            solution: planned.actions_to_end(0),
            start: planned.start.current(),
            hints: hints.collect(),
            hidden_messages: hides,
        })
    }

    /// After how many steps it begins.
    pub fn first_step(&self, run: &RunTree) -> u32 {
        run.step_number_of(self.start)
    }

    /// The steps that were taken in it.
    pub fn steps_taken<'a>(&self, run: &'a RunTree) -> Vec<&'a Step> {
        let steps = run.steps_since(self.start).unwrap_or_default();
        steps.into_iter().map(|(_, step)| step).collect()
    }

    fn status(&self, run: &RunTree) -> TaskStatus {
        let steps = self.steps_taken(run);
        let start = match steps.first() {
            Some(first) => &first.before,
            None => run.state(),
        };
        let mut status = self.rules.initial_status(start);
        for step in steps {
            self.rules.observe(&mut status, step);
        }
        status
    }

    /// Whether the goal was reached on the way to here.
    pub fn is_solved(&self, run: &RunTree) -> bool {
        self.status(run).is_solved
    }

    /// Whether this may be done here; if not, why.
    pub fn check_allowed(&self, run: &RunTree, action: &Action) -> Result<(), String> {
        self.rules.check_allowed(action, &self.status(run))
    }

    /// How many deliveries are left, and how many there were at first, if they are counted.
    pub fn delivery_allowance(&self, run: &RunTree) -> Option<(usize, usize)> {
        let left = self.rules.deliveries_left(&self.status(run))?;
        Some((left, self.rules.max_deliveries()?))
    }

    /// A search for a path from here to the goal. Pass its verdict to [`Self::why_lost`].
    pub fn search_for_solution(&self, run: &RunTree) -> BreadthFirstSearch {
        let status = self.status(run);
        // What isn't listed can't be delivered, and in the end nothing can.
        let held_back = match self.rules.deliveries_left(&status) {
            Some(0) => MessageKind::ALL.iter().copied().collect(),
            _ => self.hidden_messages.clone(),
        };
        let search = self.rules.search(&self.solution, &status, run.state());
        search.with_blocked_kinds(held_back)
    }

    /// Why the goal can't be reached any more, if it's known that it can't. Where a search can't
    /// tell, the author's word counts.
    pub fn dead_end_reason(&self, run: &RunTree, verdict: &SearchOutcome) -> Option<String> {
        let status = self.status(run);
        // A search counts steps, so it can find a path with too many deliveries.
        let is_short_enough = |path: &[Action]| match self.rules.deliveries_left(&status) {
            Some(left) => count_of_kind(path, ActionKind::Deliver) <= left,
            None => true,
        };
        let is_lost = match verdict {
            SearchOutcome::Found { actions } if is_short_enough(actions) => false,
            SearchOutcome::Exhausted | SearchOutcome::LimitReached(LimitKind::Depth) => true,
            SearchOutcome::Found { .. } | SearchOutcome::LimitReached(_) => {
                self.rules.matching_dead_end(run.state()).is_some()
            }
        };
        if !is_lost {
            return None;
        }
        Some(self.rules.lost(&status, run.state()))
    }

    /// The next step to the goal: of the author's solution, or if something else was done, of a
    /// path that a search finds.
    pub fn suggest_action(&self, run: &RunTree) -> Option<Action> {
        let taken = self.steps_taken(run);
        let mut both = taken.iter().zip(&self.solution);
        if taken.len() <= self.solution.len() && both.all(|(step, next)| step.action == *next) {
            return self.solution.get(taken.len()).cloned();
        }
        let status = self.status(run);
        self.rules
            .suggest_action(&self.solution, &status, run.state())
    }
}

/// How many of these steps have this verb.
fn count_of_kind(steps: &[Action], verb: ActionKind) -> usize {
    steps.iter().filter(|action| action.kind() == verb).count()
}

/// What a task asks for, and what may be done in it.
#[derive(Clone, Debug)]
pub(super) struct TaskRules {
    goal: Predicate,
    /// The verbs that may be used, and how often; `None`: as often as one likes.
    allowed: AllowedActions,
    lost: Vec<DeadEnd>,
    /// Whether the lesson goes on from the task's start.
    pub(super) continues_from_start: bool,
}

/// How far a run of a task is.
#[derive(Clone, Debug)]
pub(super) struct TaskStatus {
    /// The goal was reached, here or before.
    pub(super) is_solved: bool,
    /// Every step so far was allowed.
    pub(super) is_allowed: bool,
    pub(super) steps: usize,
    /// How often each verb was used.
    used: BTreeMap<ActionKind, usize>,
}

impl TaskRules {
    /// The rules of a page's task, if it has one.
    pub(super) fn new(
        part: &ErrorContext<'_>,
        task: &Page,
        world: &World,
    ) -> Result<Option<Self>, FileError> {
        let Some(goal) = &task.goal else {
            return Ok(None);
        };
        let from_start = match &task.then {
            None => false,
            Some(then) if then.text == "solution" => false,
            Some(then) if then.text == "start" => true,
            Some(then) => {
                let what = format!("`then` is \"{then}\": expected \"solution\" or \"start\"");
                return Err(part.error(then, &what));
            }
        };
        let mut conditions = vec![goal];
        conditions.extend(&task.ends);
        conditions.extend(task.dead_ends.iter().map(|lost| &lost.when));
        for condition in conditions {
            if let Err(why) = condition.predicate.check_processes_exist(world) {
                return Err(part.error(&condition.line, &why.to_string()));
            }
        }
        Ok(Some(Self {
            goal: task.ends.as_ref().unwrap_or(goal).predicate.clone(),
            allowed: parse_allowed_actions(part, task)?,
            lost: task.dead_ends.clone(),
            continues_from_start: from_start,
        }))
    }

    /// The task before its first step.
    pub(super) fn initial_status(&self, state: &State) -> TaskStatus {
        TaskStatus {
            is_solved: self.goal.holds(state),
            is_allowed: true,
            steps: 0,
            used: BTreeMap::new(),
        }
    }

    /// Takes in a step.
    pub(super) fn observe(&self, status: &mut TaskStatus, step: &Step) {
        let action = &step.action;
        status.is_allowed &= self.check_allowed(action, status).is_ok();
        status.steps += 1;
        *status.used.entry(action.kind()).or_default() += 1;
        status.is_solved |= self.goal.holds(&step.after);
    }

    /// Whether the learner may take this action now; if not, why.
    pub(super) fn check_allowed(&self, action: &Action, status: &TaskStatus) -> Result<(), String> {
        if status.steps >= MAX_TASK_STEPS {
            return Err(format!("a task has {MAX_TASK_STEPS} steps at most"));
        }
        let verb = action.kind();
        let Some(limit) = self.allowed.get(&verb) else {
            let allowed: Vec<&str> = self.allowed.keys().map(|verb| verb.name()).collect();
            if allowed.len() > ActionKind::ALL.len() / 2 {
                return Err(format!("this task doesn't allow `{verb}`"));
            }
            let allowed = allowed.join("`, `");
            return Err(format!("this task allows only `{allowed}`"));
        };
        match limit {
            Some(most) if status.used(verb) < *most => Ok(()),
            Some(1) => Err(format!("this task allows `{verb}` only once")),
            Some(most) => Err(format!("this task allows `{verb}` only {most} times")),
            None => Ok(()),
        }
    }

    /// How many deliveries it may take.
    pub(super) fn max_deliveries(&self) -> Option<usize> {
        *self.allowed.get(&ActionKind::Deliver)?
    }

    /// What the author says of this state.
    pub(super) fn matching_dead_end(&self, state: &State) -> Option<&DeadEnd> {
        let mut lost = self.lost.iter();
        lost.find(|lost| lost.when.predicate.holds(state))
    }

    /// How many deliveries are left, if they are counted.
    pub(super) fn deliveries_left(&self, status: &TaskStatus) -> Option<usize> {
        let most = self.max_deliveries()?;
        Some(most.saturating_sub(status.used(ActionKind::Deliver)))
    }

    /// Why a search found no way from here to the goal: in the author's words if there are some.
    pub(super) fn lost(&self, status: &TaskStatus, state: &State) -> String {
        if let Some(lost) = self.matching_dead_end(state) {
            return lost.say.text.clone();
        }
        match self.deliveries_left(status) {
            Some(0) => "No delivery is left.",
            Some(_) => "The goal needs more deliveries than are left.",
            None if self.is_search_exhaustive() => {
                "No order of the messages leads to the goal any more."
            }
            None => "A search found no way from here to the goal.",
        }
        .to_owned()
    }

    /// Whether a search can show that there is no path: only if it can try all that the task
    /// allows.
    fn is_search_exhaustive(&self) -> bool {
        self.allowed.iter().all(|(verb, limit)| match verb {
            ActionKind::Deliver | ActionKind::Drop => true,
            ActionKind::Request => false,
            fault => limit.is_some() && Budget::SEARCHED_KINDS.contains(fault),
        })
    }

    /// How often a search may try a fault: what is left of it. Where there is no limit, once more
    /// than the solution needs it, for some of it may have been used up in vain.
    fn search_allowance(
        &self,
        fault: ActionKind,
        solution: &[Action],
        status: &TaskStatus,
    ) -> Option<usize> {
        let needed = count_of_kind(solution, fault);
        Some(match self.allowed.get(&fault)? {
            Some(most) => most.saturating_sub(status.used(fault)),
            None if needed == 0 || fault == ActionKind::Request => needed,
            None => needed + 1,
        })
    }

    /// A search for any path to the goal from here.
    pub(super) fn search(
        &self,
        solution: &[Action],
        status: &TaskStatus,
        here: &State,
    ) -> BreadthFirstSearch {
        let mut faults = Budget::default();
        let mut most_other_steps = 0;
        for fault in Budget::SEARCHED_KINDS {
            if let Some(times) = self.search_allowance(fault, solution, status) {
                faults = faults.with(fault, u8::try_from(times).ok());
                // What fails may come back, which is one more step.
                most_other_steps += 2 * times;
            }
        }
        let deliveries = self.deliveries_left(status);
        let mut depth = deliveries.map(|deliveries| deliveries + most_other_steps);
        let can_always_drop = self.allowed.get(&ActionKind::Drop) == Some(&None);
        if can_always_drop {
            faults = faults.with(ActionKind::Drop, None);
            depth = None;
        }
        solver::search_for_goal(
            here,
            Goal::Predicate(self.goal.clone()),
            faults,
            solution,
            depth,
        )
    }

    /// The next step to the goal from here, if a path is found while a learner waits.
    pub(super) fn suggest_action(
        &self,
        solution: &[Action],
        status: &TaskStatus,
        here: &State,
    ) -> Option<Action> {
        let mut search = self.search(solution, status, here);
        let Some(SearchOutcome::Found { actions: path }) = search.advance(MAX_HINT_SEARCH_STEPS)
        else {
            return None;
        };
        let mut status = status.clone();
        for action in path {
            self.check_allowed(action, &status).ok()?;
            *status.used.entry(action.kind()).or_default() += 1;
        }
        path.first().cloned()
    }

    /// Plays the author's solution, and so proves that the task can be solved as its author says.
    pub(super) fn replay_solution(
        &self,
        part: &ErrorContext<'_>,
        task: &Page,
        start: &RunTree,
    ) -> Result<RunTree, FileError> {
        let goal = match task.ends.as_ref().or(task.goal.as_ref()) {
            Some(goal) => &goal.line,
            None => &task.title,
        };
        let mut run = start.clone();
        let mut status = self.initial_status(run.state());
        if status.is_solved {
            let what = format!("the goal {goal} is met at the task's start already");
            return Err(part.error(goal, &what));
        }
        let count = task.actions.len();
        for (taken, line) in task.actions.iter().enumerate() {
            if status.is_solved {
                let what = format!(
                    "the goal {goal} is met after {taken} of the solution's {count} steps already; \
                     leave the others out, or ask for more"
                );
                return Err(part.error(goal, &what));
            }
            if let Err(why) = self.apply_line(line, &mut run, &mut status) {
                let what = format!("the solution's step {}, `{line}`: {why}", taken + 1);
                return Err(part.error(line, &what));
            }
        }
        if status.is_solved {
            return Ok(run);
        }
        if count == 0 {
            return Err(part.error(goal, "there is no `solution`"));
        }
        let what = format!("the goal {goal} is not met when the solution ends");
        Err(part.error(goal, &what))
    }

    fn apply_line(
        &self,
        line: &SourceLine,
        run: &mut RunTree,
        status: &mut TaskStatus,
    ) -> Result<(), String> {
        let action = parse_action(&line.text, run.world()).map_err(|error| error.to_string())?;
        self.check_allowed(&action, status)?;
        run.apply(action).map_err(|refusal| refusal.to_string())?;
        if let Some(step) = run.last_step() {
            self.observe(status, step);
        }
        Ok(())
    }
}

impl TaskStatus {
    /// How often this verb was used.
    pub(super) fn used(&self, verb: ActionKind) -> usize {
        self.used.get(&verb).copied().unwrap_or_default()
    }
}

/// The verbs that a task allows, and how often; `None`: as often as one likes.
type AllowedActions = BTreeMap<ActionKind, Option<usize>>;

/// What the author allows: without `allow` everything but other rules.
fn parse_allowed_actions(
    part: &ErrorContext<'_>,
    task: &Page,
) -> Result<AllowedActions, FileError> {
    let mut allowed = AllowedActions::new();
    if task.allow.is_empty() {
        allowed.extend(ActionKind::ALL.iter().map(|verb| (*verb, None)));
        allowed.remove(&ActionKind::Rule);
        allowed.remove(&ActionKind::Propose);
    }
    for line in &task.allow {
        let Some((name, times)) = line.text.split_once('=') else {
            allowed.insert(parse_action_kind(part, line, &line.text)?, None);
            continue;
        };
        let Ok(times) = times.parse() else {
            let what = format!("`{line}`: expected a number, like `{name}=2`");
            return Err(part.error(line, &what));
        };
        allowed.insert(parse_action_kind(part, line, name)?, Some(times));
    }
    for line in &task.without {
        allowed.remove(&parse_action_kind(part, line, &line.text)?);
    }
    if let Some(most) = task.max_deliveries
        && let Some(times) = allowed.get_mut(&ActionKind::Deliver)
    {
        *times = Some(most.value.into());
    }
    Ok(allowed)
}

fn parse_action_kind(
    part: &ErrorContext<'_>,
    line: &SourceLine,
    name: &str,
) -> Result<ActionKind, FileError> {
    if let Some(verb) = ActionKind::from_name(name) {
        return Ok(verb);
    }
    let suggestion = suggestion(name, ActionKind::names());
    let what = format!("`{name}` is no verb of the action language{suggestion}");
    Err(part.error(line, &what))
}
