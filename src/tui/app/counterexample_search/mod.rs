//! Searches for a short way in which the run on screen can break agreement, and plans its steps.
//!
//! A *counterexample* is a run that shows the harm of breaking a rule of Paxos. A *stored* one
//! comes from `assets/counterexamples`, and its captions are stored in its file. A *found* one
//! continues the user's own run, and gets its captions from this module:
//!
//! ```text
//! Suppose that L1 wants B in slot 1.
//! The bug: L0 decides A without the votes of a majority.
//! The logs differ because L0 and L1 decided without the votes of a majority.
//! ```
//!
//! The search covers only the last used slot, because the user is looking at the votes in that
//! slot. It is not exhaustive, so finding nothing doesn't mean that the run is safe.

mod cause;
mod different_logs;
mod faulty_step;

use itertools::{Itertools, chain};

use super::SEARCH_STEPS_PER_TIME_SLICE;
use super::plan::Plan;
use crate::engine::checker::{BallotSearch, SearchOutcome, leader_without_replica};
use crate::engine::narration::SafetyStatus;
use crate::engine::protocol::Slot;
use crate::engine::sim::{Action, State, Step};
use crate::engine::timeline::RunTree;

/// The amount of work after which the search gives up. A class is waiting, so this is much less
/// than the model checker spends on a question.
const MAX_WORK_UNITS: usize = 30_000;

/// The most steps that a found counterexample may take to break agreement. A longer run is harder
/// to follow than the stored one.
const MAX_STEPS_TO_VIOLATION: usize = 12;

/// A resumable search for a counterexample that continues a run.
pub struct CounterexampleSearch {
    run: RunTree,
    slot: Slot,
    search: BallotSearch,
}

/// The result of a [`CounterexampleSearch`].
pub(crate) enum CounterexampleOutcome {
    /// The steps of `plan` continue `run` until agreement is broken, and its captions explain how.
    Found { run: Box<RunTree>, plan: Plan },
    /// The search found no run that is short and that the captions can explain.
    NotFound,
}

impl CounterexampleSearch {
    /// Starts a search from the current state of `run`. Returns `None` if no slot is used, if
    /// agreement is already broken, or if the run has a reconfiguration.
    pub(crate) fn new(run: &RunTree) -> Option<Self> {
        let slot = run.history().last_used_slot()?;
        if run.state().violates_agreement() {
            return None;
        }
        let search = BallotSearch::for_disagreement_in(run.state(), slot, MAX_WORK_UNITS)?;
        Some(Self { run: run.clone(), slot, search })
    }

    /// Returns the status line to show during the search.
    pub(crate) fn progress_line(&self) -> String {
        format!("Searching for a way to break agreement in slot {}…", self.slot)
    }

    /// Runs the search for one time slice, and returns the outcome if the search has ended.
    pub(crate) fn run_time_slice(&mut self) -> Option<CounterexampleOutcome> {
        let plan = match self.search.advance(SEARCH_STEPS_PER_TIME_SLICE)? {
            SearchOutcome::Found { actions } => self.captioned_plan(actions),
            SearchOutcome::Exhausted | SearchOutcome::LimitReached => None,
        };
        Some(match plan {
            Some(plan) => CounterexampleOutcome::Found { run: Box::new(self.run.clone()), plan },
            None => CounterexampleOutcome::NotFound,
        })
    }

    /// Returns a plan that takes `actions`, which break agreement, and then makes two logs differ
    /// if deliveries are enough for that.
    ///
    /// Returns `None` if there are too many actions, if a leader gets a command that no replica
    /// could have sent, or if the cause of the violation can't be named.
    fn captioned_plan(&self, actions: Vec<Action>) -> Option<Plan> {
        let start = self.run.state();
        if actions.len() > MAX_STEPS_TO_VIOLATION
            || leader_without_replica(start, &actions).is_some()
        {
            return None;
        }
        let mut steps = take_steps(start, actions)?;
        let at_violation = steps.last()?.after.clone();
        let conflict = match SafetyStatus::from_state(&at_violation) {
            SafetyStatus::AgreementViolated(conflict) if conflict.slot == self.slot => conflict,
            _ => return None,
        };
        let outcome = match different_logs::deliveries(&at_violation, conflict) {
            Some(deliveries) => {
                steps.extend(deliveries);
                "The logs differ"
            }
            None => "Agreement is broken",
        };
        let past_steps = self.run.steps_to_node(self.run.current_node_id());
        let cause = cause::describe(&chain(past_steps, &steps).collect_vec(), conflict)?;

        let mut plan = Plan::queued(steps.iter().map(|step| step.action.clone()).collect());
        for (index, step) in steps.iter().enumerate() {
            plan.captions.extend(direct_proposal_caption(step).map(|text| (index, text)));
        }
        plan.captions.extend(faulty_step::first_with_caption(&steps, self.slot));
        plan.append_to_last_caption(&format!("{outcome} because {cause}."));
        Some(plan)
    }
}

/// Returns the steps that `actions` take from `start`, or `None` if an action is not enabled.
fn take_steps(start: &State, actions: Vec<Action>) -> Option<Vec<Step>> {
    let mut steps: Vec<Step> = Vec::new();
    for action in actions {
        let state = steps.last().map_or(start, |step| &step.after);
        steps.push(state.step(action).ok()?);
    }
    Some(steps)
}

/// If `step` hands a leader a command directly, returns a caption that introduces the command.
/// Without one, the command would seem to come from nowhere.
fn direct_proposal_caption(step: &Step) -> Option<String> {
    let Action::Propose(proposal) = &step.action else {
        return None;
    };
    let (leader, slot) = (proposal.leader, proposal.slot);
    let command = step.after.world.leader_state(leader).proposals.get(&slot)?;
    Some(format!("Suppose that {leader} wants {command} in slot {slot}."))
}
