//! The verdict on progress: whether the cluster will decide another slot if it is left alone.
//!
//! "Left alone" means that the timers fire and the clients keep submitting, but nothing else fails
//! and nothing is repaired. Two rules bound the answer. [`Blocker::find`] assumes the worst of every
//! race, so if it finds nothing, the cluster can decide. [`Outlook::may_decide`] assumes the best, so
//! if it sees no way, the cluster is stuck. In between, the verdict only names the risk.

mod blocker;
mod outlook;

pub use blocker::Blocker;
use outlook::Outlook;

use super::{Action, Clock, OptionChange, SetChange, State};
use crate::protocol::Bug;

/// Whether a commander will send the first decision for another slot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Progress {
    /// It will, and new commands will be decided too.
    CanDecide,
    /// Leaders have taken turns to start this many elections, and the waiting command is not chosen.
    Duel(usize),
    /// That depends on a race, or on commands that are already under way.
    AtRisk(Blocker),
    /// It won't without a repair.
    Stuck(Blocker),
}

impl Progress {
    /// Returns the verdict on `state`. Without a `clock`, a leader never suspects a rival that
    /// answers its pings.
    pub fn of(state: &State, clock: Option<&Clock>) -> Self {
        let outlook = Outlook::new(state, clock);
        // In an ordinary takeover, each leader starts at most one election.
        let elections = state.monitor.elections_in_a_row();
        let is_duel = elections > state.world.leaders().len() && outlook.is_command_waiting();
        match Blocker::find(&outlook) {
            Some(Blocker::Rivals(..)) if is_duel => Self::Duel(elections),
            None => Self::CanDecide,
            Some(blocker) if outlook.may_decide() => Self::AtRisk(blocker),
            Some(blocker) => Self::Stuck(blocker),
        }
    }

    /// Returns the blocker, unless it is only a matter of luck.
    pub fn fault(&self) -> Option<&Blocker> {
        match self {
            Self::CanDecide | Self::Duel(_) => None,
            Self::AtRisk(blocker) | Self::Stuck(blocker) => {
                Some(blocker).filter(|it| !it.is_matter_of_luck())
            }
        }
    }

    /// Returns `true` if nothing will be decided without a repair.
    pub const fn is_stuck(&self) -> bool {
        matches!(self, Self::Stuck(_))
    }
}

/// The actions that would remove every [`Blocker`], except for a matter of luck.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Repair {
    /// Any one of these is enough.
    AnyOf(Vec<Action>),
    /// These are enough together, and none of them can be left out.
    AllOf(Vec<Action>),
}

impl Repair {
    /// Tries the repairs on copies of `state`. Returns `None` if none is needed, or none helps.
    pub fn find(state: &State, clock: Option<&Clock>) -> Option<Self> {
        if helps(state, clock, &[]) {
            return None;
        }
        let mut needed = possible_repairs(state);
        let mut sufficient = needed.clone();
        sufficient.retain(|action| helps(state, clock, std::slice::from_ref(action)));
        if !sufficient.is_empty() {
            return Some(Self::AnyOf(sufficient));
        }
        if !helps(state, clock, &needed) {
            return None;
        }
        for index in (0..needed.len()).rev() {
            let action = needed.remove(index);
            if !helps(state, clock, &needed) {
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
    let leaders = world.cluster().leaders();
    let elections = leaders.map(Action::StartElection);
    restarts.chain(heal).chain(fixes).chain(elections).collect()
}

fn helps(state: &State, clock: Option<&Clock>, actions: &[Action]) -> bool {
    // No repair decides anything, so the history needs no update.
    let mut state = state.clone();
    for action in actions {
        if state.world.apply(action).is_err() {
            return false;
        }
    }
    let blocker = Blocker::find(&Outlook::new(&state, clock));
    blocker.is_none_or(|it| it.is_matter_of_luck())
}
