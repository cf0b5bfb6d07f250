//! The verdict on progress: whether the cluster will decide a new command if it is left alone.
//!
//! "Left alone" means that the timers fire and the clients keep submitting, but nothing else fails
//! and nothing is repaired. Progress is judged by two rules, not by a trial run:
//!
//! - "Can decide" requires that every race ends well: [`NewCommandBlocker::find`] assumes the
//!   worst, and must find no blocker.
//! - "Stuck" requires that no race lets a new command be decided:
//!   [`PossibleFutures::may_decide_new_command`] assumes the best, and must still return `false`. A
//!   stuck cluster may still finish an *open* slot, which has a proposal or a vote but no decision.
//!
//! If neither rule applies, the verdict only names the risk.
//!
//! The screen's header shows this verdict. The simulator also consults it when it picks the next
//! step for the user: in a stuck cluster, it fires timers only while an open slot can be finished.
//! The [`Clock`] of timed mode ignores the verdict, so tests can use timed runs as an independent
//! check.
//!
//! A verdict may name a [`NewCommandBlocker`]: the obstacle that a new command would run into. When
//! a run comes to a halt, the user is told about that blocker if it is
//! [structural](ProgressVerdict::structural_blocker), such as a missing quorum. Otherwise the user
//! is told which reply a process is waiting for: see [`WaitForReply`](super::WaitForReply).

mod blocker;
mod possibilities;

pub use blocker::NewCommandBlocker;
use possibilities::PossibleFutures;

use super::{Action, Clock, OptionChange, SetChange, State};
use crate::engine::protocol::{Bug, Slot};

/// Whether a command that is submitted from now on will be decided.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProgressVerdict {
    /// The command will be decided, however the races end.
    CanDecide,
    /// Leaders have taken turns to start this many elections, and this slot is still undecided.
    Duel(usize, Slot),
    /// Neither outcome is certain, usually because it depends on a race.
    AtRisk(NewCommandBlocker),
    /// The command won't be decided as things stand. A [`Repair`] may help.
    Stuck(NewCommandBlocker),
}

impl ProgressVerdict {
    /// Returns the verdict on `state`. Without a `clock`, a leader never suspects a rival that
    /// replies to its pings.
    pub fn of(state: &State, clock: Option<&Clock>) -> Self {
        let futures = PossibleFutures::new(state, clock);
        // In an ordinary takeover, each leader starts at most one election. Any more than that
        // counts as a duel.
        let elections = state.monitor.elections_without_progress();
        let is_duel = elections > state.world.leaders().len();
        match (NewCommandBlocker::find(&futures), futures.first_open_slot()) {
            (None, _) => Self::CanDecide,
            (Some(NewCommandBlocker::CompetingLeaders(..)), Some(slot)) if is_duel => {
                Self::Duel(elections, slot)
            }
            (Some(blocker), _) if futures.may_decide_new_command() => Self::AtRisk(blocker),
            (Some(blocker), _) => Self::Stuck(blocker),
        }
    }

    /// Returns `true` if a leader may still decide a slot that already has a proposal or a vote,
    /// without the help of a new command. That can happen even in a stuck cluster.
    pub fn may_finish_open_slot(state: &State, clock: Option<&Clock>) -> bool {
        PossibleFutures::new(state, clock).may_finish_open_slot()
    }

    /// Returns the blocker, unless it is only a matter of luck. For example, a missing quorum is
    /// structural, but leaders that may keep preempting each other are not.
    pub fn structural_blocker(&self) -> Option<&NewCommandBlocker> {
        match self {
            Self::CanDecide | Self::Duel(..) => None,
            Self::AtRisk(blocker) | Self::Stuck(blocker) => {
                Some(blocker).filter(|blocker| !blocker.is_matter_of_luck())
            }
        }
    }

    /// Returns `true` if no new command will be decided without a repair.
    pub const fn is_stuck(&self) -> bool {
        matches!(self, Self::Stuck(_))
    }
}

/// What the user can do to remove every [structural blocker](ProgressVerdict::structural_blocker):
/// restart machines, heal the network, turn bugs off or start an election.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Repair {
    /// Any one of these actions is enough.
    AnyOf(Vec<Action>),
    /// These actions are enough together, and each is necessary.
    AllOf(Vec<Action>),
}

impl Repair {
    /// Finds the repair that `state` needs, by trying the possible actions on copies of it. Returns
    /// `None` if nothing blocks a new command, if the blocker is a matter of luck, or if no repair
    /// helps.
    pub fn find(state: &State, clock: Option<&Clock>) -> Option<Self> {
        if is_unblocked_after(state, clock, &[]) {
            return None;
        }
        let mut needed = possible_repairs(state);
        let mut sufficient = needed.clone();
        sufficient.retain(|action| is_unblocked_after(state, clock, std::slice::from_ref(action)));
        if !sufficient.is_empty() {
            return Some(Self::AnyOf(sufficient));
        }
        if !is_unblocked_after(state, clock, &needed) {
            return None;
        }
        for index in (0..needed.len()).rev() {
            let action = needed.remove(index);
            if !is_unblocked_after(state, clock, &needed) {
                needed.insert(index, action);
            }
        }
        Some(Self::AllOf(needed))
    }
}

fn possible_repairs(state: &State) -> Vec<Action> {
    let world = &state.world;
    let restarts = world.crashed_machines().map(Action::Restart);
    let heal = world.partition().map(|_| Action::Heal);
    let fix = |bug: &Bug| Action::SetOption(OptionChange::Bugs(SetChange::Remove(*bug)));
    let fixes = world.context().options.bugs.iter().map(fix);
    let elections = world.cluster().leaders().map(Action::StartElection);
    restarts.chain(heal).chain(fixes).chain(elections).collect()
}

fn is_unblocked_after(state: &State, clock: Option<&Clock>, actions: &[Action]) -> bool {
    // Applying actions directly to `state.world` doesn't update `state.history()`. That is harmless
    // here, because no repair decides anything.
    let mut state = state.clone();
    for action in actions {
        if state.world.apply(action).is_err() {
            return false;
        }
    }
    let blocker = NewCommandBlocker::find(&PossibleFutures::new(&state, clock));
    blocker.is_none_or(|blocker| blocker.is_matter_of_luck())
}
