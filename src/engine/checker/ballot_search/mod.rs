//! A search that runs one ballot at a time, in increasing order.
//!
//! It tries only *sorted* runs, in which all the steps of a ballot come together, as its *turn*. A
//! message that is not delivered during its ballot's turn is never delivered. The search consists
//! of *passes*, each with its own slots and limits.
//!
//! Every step runs the real handlers, and a run is replayed before it is reported, so a "yes" (the
//! goal is reachable) needs no proof. A "no" rests on the argument below, in which "the start" is
//! the state that the search begins in.
//!
//! # Why sorting loses nothing
//!
//! Take any run of correct Paxos that reaches the goal. It may lose, duplicate and resend messages,
//! restart machines, and submit new commands. Make the following changes in order. Each leaves a
//! valid run that still reaches the goal:
//!
//! 1. **Delete the other slots.** No handler lets one slot affect another.
//! 2. **Delete the replicas, and hand each leader its proposal once it is active.** A passive
//!    leader only stores a proposal, and uses it later if phase 1 reports no pvalue.
//! 3. **Restart a leader before each new election, and let it pick the same ballot as before.** It
//!    forgets its proposal, but change 2 hands it back. A ballot now depends on the earlier ones
//!    only through the acceptors. The restart also ends the leader's scouts and commanders, and
//!    drops the messages between processes on its machine. All of these belong to its lower
//!    ballots. We therefore make this change together with change 5, which lets those ballots
//!    finish first.
//! 4. **Delete the rejections and the crashes.** Neither changes an acceptor's state. Where one
//!    stopped a leader, that leader now simply takes no more steps in that ballot. Where one
//!    determined the leader's next ballot, change 3 lets it pick that ballot anyway. A message that
//!    a crash lost now stays in flight, and need not be delivered.
//! 5. **Sort the steps by ballot.** An acceptor's `ballot_num` never decreases (invariant A1), so
//!    each acceptor already takes its steps in that order. A reply matters only to the scout or
//!    commander of its own ballot. Every acceptor therefore casts the same votes as before.
//! 6. **Deliver each reply right after its request.** To keep a scout's quorum the same, move its
//!    other `p1a` messages to after that quorum is complete, or delete them if it never is.
//! 7. **Once a leader is active, let every acceptor that it can reach adopt its ballot.** An extra
//!    promise shuts out only lower ballots, whose turns are over, and the unreachable acceptors
//!    could not have voted. If the `p1a` is lost, [`Action::ResendP1a`] repeats it. The search
//!    always sends it from `ballot.leader`, since no other leader uses that ballot.
//! 8. **Delete the duplicates, and resend only once, at the start.** Of the copies of a request,
//!    keep the first that is not rejected, and its reply. A later copy changes no acceptor, and
//!    tells the leader nothing new. After the start, a message is now lost only if it goes to a
//!    machine that is down or over a cut link, and a resent copy would be lost too. So only the
//!    messages lost before the start need resending. A `waitfor` set only shrinks, so a later
//!    resend would send nothing that the first one doesn't.
//!
//! Changes 2 and 3 leave alone the elections that began before the start. Such a ballot gets its
//! turn with the leader, scouts, commanders and messages that the start has. If the leader has
//! already stored a proposal, it must use it in that ballot unless phase 1 reports a pvalue. The
//! same holds in any run: the leader ignores a second proposal, and after a restart it needs a new
//! ballot.
//!
//! `sorted_run.rs` generates the runs that are left. They have infinitely many states, but only
//! finitely many that differ in a way that matters, as `fingerprint.rs` explains.
//!
//! A "no" assumes that the options stay as they are, that no disk is wiped and no reconfiguration
//! is submitted, and that crashed machines stay down and cut links stay cut.
//!
//! # Where the argument does not apply
//!
//! - With any bug, or with a required field missing from stable storage. Many bugs break change 5.
//! - After an initial state or a step that differs from correct Paxos, even if the bug has since
//!   been turned off. Two leaders may then share a ballot.
//! - With garbage collection, now or earlier, which breaks change 1.
//!
//! In the cases above, the search also tries runs with a few elections and a few *late* messages,
//! which are delivered after their ballot's turn. It may still answer "yes", but never "no". It
//! does not start at all in these cases:
//!
//! - After a reconfiguration has been submitted, since a slot's acceptors depend on other slots.
//! - For a goal that these changes could destroy, such as one about replicas, messages or a passive
//!   leader. [`BallotSearch::new`] lists the goals that it supports.

mod bugs;
mod fingerprint;
mod sorted_run;

use std::collections::VecDeque;

use rustc_hash::FxHashMap;

use crate::engine::protocol::{Ballot, MessageKind, ProtocolOptions, Slot, StableField};
use crate::engine::sim::{Action, ActionKind, Pattern, Predicate, State, World};

use super::query::{Budget, Goal, SearchOutcome};

use bugs::OptionalSearchFeature;
pub use sorted_run::SortedRun;
use sorted_run::{Pass, ProposalMode};

/// The number of elections in a pass that is not exhaustive. Some bugs take three to expose.
const MAX_ELECTIONS: u8 = 3;
/// The most messages that may be delivered after their turn, in a pass that is not exhaustive.
const MAX_LATE_MESSAGES: u8 = 2;
/// After finding a run that restarts a leader, the search spends at most this many work units
/// looking for one that doesn't.
const MAX_WORK_TO_AVOID_RESTART: usize = 50_000;

/// A resumable breadth-first search over *sorted runs*, in which the ballots take turns from the
/// lowest to the highest.
///
/// [`SearchOutcome::Exhausted`] covers every order of messages and any number of elections. A run
/// that the search finds has no needless steps, but may use [`Action::StartElectionWith`] and
/// [`Action::Propose`].
#[derive(Debug)]
pub struct BallotSearch {
    start: State,
    goal: Goal,
    /// The passes that have yet to begin.
    passes: VecDeque<Pass>,
    queue: VecDeque<SortedRun>,
    /// For each fingerprint, the lowest ballot in whose turn it has been seen.
    visited: FxHashMap<u64, Option<Ballot>>,
    /// The latest run found that reaches the goal. A later pass may find a more natural one.
    best_run: Option<Vec<Action>>,
    /// Whether finding no run proves that there is none.
    covers_every_run: bool,
    work_units_left: usize,
}

impl BallotSearch {
    /// Creates a search that gives up after `max_work_units` (see [`Self::advance`]).
    ///
    /// Returns `None` if the run has a reconfiguration, or if `goal` is an unsupported predicate.
    /// Only two predicates are supported: `Active`, and `Chosen` with an exact slot and command.
    pub fn new(start: &State, goal: &Goal, max_work_units: usize) -> Option<Self> {
        if start.world.context().has_reconfiguration_request() {
            return None;
        }
        let slot_groups = slot_groups(start, goal)?;
        let covers_every_run = is_plain_paxos(start);
        let mut passes = VecDeque::new();
        if start.world.context().options.bugs.is_empty() {
            passes.extend(slot_groups.iter().cloned().map(Pass::exhaustive));
        }
        if !covers_every_run {
            passes.extend(bounded_passes(&start.world, &slot_groups));
        }
        Some(Self { covers_every_run, ..Self::with_passes(start, goal, passes, max_work_units) })
    }

    /// Creates a search for a run that breaks agreement in `slot`. It tries only runs with a few
    /// elections, so it is never exhaustive. It restarts a machine only if a crash would erase a
    /// field that is normally in stable storage.
    ///
    /// Returns `None` if the run has a reconfiguration.
    pub(crate) fn for_disagreement_in(
        start: &State,
        slot: Slot,
        max_work_units: usize,
    ) -> Option<Self> {
        if start.world.context().has_reconfiguration_request() {
            return None;
        }
        let passes = bounded_passes(&start.world, &[vec![slot]]);
        Some(Self::with_passes(start, &Goal::AgreementViolated, passes.into(), max_work_units))
    }

    /// Creates a search that makes `passes`, and doesn't claim that they cover every run.
    fn with_passes(
        start: &State,
        goal: &Goal,
        mut passes: VecDeque<Pass>,
        max_work_units: usize,
    ) -> Self {
        let best_run = goal.is_reached_in(start).then(Vec::new);
        if best_run.is_some() {
            passes.clear();
        }
        Self {
            start: start.clone(),
            goal: goal.clone(),
            passes,
            queue: VecDeque::new(),
            visited: FxHashMap::default(),
            best_run,
            covers_every_run: false,
            work_units_left: max_work_units,
        }
    }

    /// Returns the number of distinct states seen so far.
    pub fn state_count(&self) -> usize {
        self.visited.len()
    }

    /// Returns the empty run at which the next pass begins. Tests use it to audit the fingerprints.
    #[doc(hidden)]
    pub fn first_run_of_next_pass(&self) -> Option<SortedRun> {
        let pass = self.passes.front()?.clone();
        Some(SortedRun::new(&self.start, &self.goal, pass))
    }

    /// Runs the search for about `work_units`. In a small cluster, trying one extension of a run
    /// costs one unit.
    ///
    /// Returns the outcome once the search has ended, or `None` if it needs to be advanced again.
    pub fn advance(&mut self, work_units: usize) -> Option<SearchOutcome> {
        let pause_at = self.work_units_left.saturating_sub(work_units);
        while self.work_units_left > pause_at {
            let Some(runs) = self.next_runs() else {
                return Some(self.outcome());
            };
            for run in runs {
                self.work_units_left = self.work_units_left.saturating_sub(run.cost());
                if !run.reaches_goal() {
                    self.enqueue_if_new(run);
                } else if self.record_found_run(&run) {
                    break;
                }
            }
        }
        if self.work_units_left > 0 {
            return None;
        }
        self.covers_every_run = false;
        Some(self.outcome())
    }

    /// Runs the search until it ends.
    pub fn run_to_completion(&mut self) -> SearchOutcome {
        self.advance(usize::MAX).unwrap_or_else(|| self.outcome())
    }

    fn outcome(&self) -> SearchOutcome {
        match self.best_run.clone() {
            Some(actions) => SearchOutcome::Found { actions },
            None if self.covers_every_run => SearchOutcome::Exhausted,
            None => SearchOutcome::LimitReached,
        }
    }

    /// Returns the extensions of the oldest run in the queue, or else the root of the next pass.
    fn next_runs(&mut self) -> Option<Vec<SortedRun>> {
        let Some(run) = self.queue.pop_front() else {
            let root = self.first_run_of_next_pass()?;
            self.passes.pop_front();
            return Some(vec![root]);
        };
        let extensions = run.extensions();
        self.covers_every_run &= extensions.is_ok();
        Some(extensions.unwrap_or_default())
    }

    fn enqueue_if_new(&mut self, run: SortedRun) {
        let fingerprint = run.fingerprint();
        let lowest_turn_seen = self.visited.get(&fingerprint);
        if lowest_turn_seen.is_none_or(|&turn| run.turn() < turn) {
            self.visited.insert(fingerprint, run.turn());
            self.queue.push_back(run);
        }
    }

    /// Replays `run` from the start, including the slots that its pass left out. If the replay
    /// reaches the goal, records the run as the result and returns `true`.
    ///
    /// If the run hands a leader a command directly, or restarts a leader to erase its proposal, a
    /// few more passes look for a more natural run.
    fn record_found_run(&mut self, run: &SortedRun) -> bool {
        // Even if the replay fails, the search can no longer claim that the goal is unreachable.
        self.covers_every_run = false;
        let Some(actions) = run.minimal_actions_from(&self.start) else {
            return false;
        };
        let pass = run.pass();
        let elections = pass.budget.remaining_of_kind(ActionKind::Elect).or(Some(MAX_ELECTIONS));
        let pass_with_mode = |mode| Pass {
            mode,
            budget: pass.budget.with_limit(ActionKind::Elect, elections),
            ..pass.clone()
        };
        let has_action = |kind| actions.iter().any(|action| action.kind() == kind);
        let restarts_to_forget =
            pass.mode == ProposalMode::Exhaustive && has_action(ActionKind::Restart);
        self.queue.clear();
        self.passes.clear();
        if restarts_to_forget || has_action(ActionKind::Propose) {
            self.passes.push_back(pass_with_mode(ProposalMode::ThroughReplicas));
        }
        if restarts_to_forget {
            self.passes.push_back(pass_with_mode(ProposalMode::KeepProposals));
            self.work_units_left = self.work_units_left.min(MAX_WORK_TO_AVOID_RESTART);
        }
        self.best_run = Some(actions);
        true
    }
}

/// Returns `true` if the run so far is plain Paxos: it uses no bug, unsafe storage, garbage
/// collection or reconfiguration, and no step has deviated from correct Paxos. A disk wipe is one
/// such deviation. Quorums that don't intersect count as a deviation only once they have affected a
/// step.
///
/// In plain Paxos, sorting loses no run from `start`, so a [`BallotSearch`] can be exhaustive.
pub fn is_plain_paxos(start: &State) -> bool {
    let options = &start.world.context().options;
    // List every option, so that a new one causes a compiler error here. Before you ignore a new
    // option, check that the proofs in this module and in `reason.rs` still hold with it.
    let ProtocolOptions {
        garbage_collection,
        // `has_bug_or_unsafe_storage` checks these two.
        bugs: _,
        stable: _,
        // Sorting loses no run, whatever the values of the rest.
        on_preempted: _,
        p2a: _,
        lower_p2b: _,
        first_slot: _,
        window: _,
        start: _,
        local: _,
        duplicate_request: _,
        phase1_quorum: _,
        phase2_quorum: _,
        state_reduction: _,
    } = options;
    !options.has_bug_or_unsafe_storage()
        && !start.monitor.has_deviated_from_correct_paxos()
        && !start.world.context().has_reconfiguration_request()
        && !garbage_collection
        && start.history().sent_count(MessageKind::Progress) == 0
}

/// Returns the sets of slots to search, one after the other, or `None` if `goal` is not supported.
fn slot_groups(start: &State, goal: &Goal) -> Option<Vec<Vec<Slot>>> {
    let options = &start.world.context().options;
    match goal {
        Goal::Predicate(Predicate::Active(_)) => Some(vec![Vec::new()]),
        Goal::Predicate(Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(_))) => {
            Some(vec![vec![*slot]])
        }
        Goal::Predicate(_) => None,
        Goal::HighestPValues(_) => Some(vec![vec![options.first_slot]]),
        Goal::AgreementViolated => {
            let proposed = start
                .world
                .leaders()
                .iter()
                .filter_map(|leader| leader.state.proposals.keys().next_back());
            let last_used = proposed.copied().max().max(start.history().last_used_slot());
            // All unused slots behave alike, so searching one is enough.
            let unused = last_used.map_or(options.first_slot, Slot::next);
            let slots_per_group =
                1 + u32::from(OptionalSearchFeature::SecondSlot.is_needed(options));
            let group = |first| (first..first + slots_per_group).map(Slot).collect();
            Some((options.first_slot.0..=unused.0).map(group).collect())
        }
    }
}

/// Returns the passes for a search that can't be exhaustive. Elections and late messages multiply
/// the states, so the passes that allow fewer of them come first.
fn bounded_passes(world: &World, slot_groups: &[Vec<Slot>]) -> Vec<Pass> {
    let options = &world.context().options;
    let mut budget = Budget::default();
    if !StableField::STORED_BY_DEFAULT.iter().all(|&field| options.survives_crash(field)) {
        let restarts = 1 + world.crashed_machines().count();
        budget = budget.with_limit(ActionKind::Restart, u8::try_from(restarts).ok());
    }
    if OptionalSearchFeature::DuplicateReply.is_needed(options) {
        budget = budget.with_limit(ActionKind::Duplicate, Some(1));
    }
    let mut passes = Vec::new();
    for elections in 0..=MAX_ELECTIONS {
        for late_messages in 0..=MAX_LATE_MESSAGES {
            passes.extend(slot_groups.iter().map(|slots| Pass {
                mode: ProposalMode::KeepProposals,
                slots: slots.clone(),
                budget: budget.with_limit(ActionKind::Elect, Some(elections)),
                late_messages,
            }));
        }
    }
    passes
}
