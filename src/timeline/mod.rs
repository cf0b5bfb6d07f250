//! The tree of runs: [`RunTree`] goes back and forward in it, opens and saves it.
//!
//! Every run from one start is a path in the tree. A new action in the past begins a branch, and the old future stays.
//! The tree keeps its steps, so that nothing is played again.

mod branches;
mod fixed_replay;
mod in_flight;
mod message_order;
mod serialize;
mod tree;
mod undo_group;

pub use branches::BranchInfo;
pub use fixed_replay::FixedReplay;
pub use in_flight::InFlightMessage;
pub use message_order::MessageDigits;
#[cfg(test)]
use tests::random_action;
pub use tree::{NodeId, RunTree};

#[cfg(test)]
mod tests {
    //! Random steps for the tests of this module. They can't use the random schedules of `explore`, which is a higher module.

    use crate::protocol::Op;
    use crate::sim::rng::Rng;
    use crate::sim::{Action, World};

    /// More commands would only make the tests slower.
    const MOST_REQUESTS: usize = 8;

    /// Mostly a delivery, sometimes a request or anything else that is possible.
    pub(super) fn random_action(rng: &mut Rng, world: &World) -> Action {
        let client = world
            .cluster()
            .clients()
            .find(|id| world.is_up((*id).into()));
        let requests = world.context().commands.len();
        if let (0, true, Some(client)) = (rng.below(30), requests < MOST_REQUESTS, client) {
            return Action::Request(
                client,
                Op::Put {
                    key: "k".into(),
                    value: requests.to_string(),
                },
            );
        }
        let all = world.enabled();
        let is_likely: fn(&Action) -> bool = match rng.below(20) {
            0 => |action| action.message().is_none(),
            1 => |action| matches!(action, Action::Drop(_) | Action::Duplicate(_)),
            _ => |action| matches!(action, Action::Deliver(_)),
        };
        let likely: Vec<_> = all.iter().filter(|action| is_likely(action)).collect();
        rng.pick(&likely)
            .map_or_else(|| all[0].clone(), |action| (*action).clone())
    }
}
