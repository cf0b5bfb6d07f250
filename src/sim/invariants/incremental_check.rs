//! Narrows down what has to be checked after a step, so that its cost doesn't grow with the run.
//!
//! No invariant is stated here. A slot is rechecked if the step changed it. A process is rechecked
//! if [`super::state_check`] finds fault with the part of it that the step changed.
//!
//! The changes come from comparing the two states instead of trusting the handlers, which may be
//! buggy. That is cheap, because it skips the memory that both states share.

use std::collections::BTreeSet;
use std::iter::zip;
use std::sync::Arc;

use crate::protocol::{Acceptor, AcceptorId, Leader, Replica};
use crate::sim::Event;

use super::state_check::{InvariantCheck, InvariantScope, Violations};

/// A step that changes no option and violates no step invariant. Ballots therefore only grow, and
/// a new vote can't contradict an earlier promise.
pub(super) struct Transition<'a> {
    pub(super) before: InvariantCheck<'a>,
    pub(super) after: InvariantCheck<'a>,
    pub(super) events: &'a [Event],
}

impl Transition<'_> {
    /// Returns the scopes whose violations may differ from `violations`, those before the step.
    pub(super) fn scopes_to_recheck(&self, violations: &Violations) -> BTreeSet<InvariantScope> {
        let (before, after) = (self.before.world, self.after.world);
        let slots = self.after.history.slots_changed_since(self.before.history);
        let mut scopes: BTreeSet<_> = slots.map(InvariantScope::Slot).collect();
        if self.may_end_violations() {
            scopes.extend(violations.violated_scopes());
        }
        for (old, new) in zip(before.replicas(), after.replicas()) {
            let (old, new) = (&old.state, &new.state);
            if Arc::ptr_eq(old, new) {
                continue;
            }
            let slots = new.decisions.keys_changed_since(&old.decisions);
            scopes.extend(slots.copied().map(InvariantScope::Slot));
            let scope = InvariantScope::Replica(new.id);
            if violations.has_any_in_scope(scope) || !self.is_safe_replica_change(old, new) {
                scopes.insert(scope);
            }
        }
        for (old, new) in zip(before.leaders(), after.leaders()) {
            let scope = InvariantScope::Leader(new.state.id);
            if violations.has_any_in_scope(scope)
                || !self.is_safe_leader_change(&old.state, &new.state)
            {
                scopes.insert(scope);
            }
        }
        let acceptors = zip(before.acceptors(), after.acceptors());
        for (id, (old, new)) in zip(after.cluster().acceptors(), acceptors) {
            let scope = InvariantScope::Acceptor(id);
            if violations.has_any_in_scope(scope)
                || !self.is_safe_acceptor_change(id, &old.state, &new.state)
            {
                scopes.insert(scope);
            }
        }
        scopes
    }

    /// A higher `ballot_num` can end a violation of D9 in any slot, and a new command one of D3.
    fn may_end_violations(&self) -> bool {
        let (before, after) = (self.before.world, self.after.world);
        before.context().commands.len() != after.context().commands.len()
            || zip(before.acceptors(), after.acceptors())
                .any(|(old, new)| new.state.ballot_num > old.state.ballot_num)
    }

    fn is_safe_replica_change(&self, old: &Replica, new: &Replica) -> bool {
        let mut changed_slots = new.decisions.keys_changed_since(&old.decisions);
        let extends_old =
            new.slot_out >= old.slot_out && changed_slots.all(|slot| *slot >= old.slot_out);
        extends_old && self.after.check_newly_performed_slots(new, old).is_empty()
    }

    fn is_safe_leader_change(&self, old: &Leader, new: &Leader) -> bool {
        let scouts = new.scouts.keys_changed_since(&old.scouts);
        let commanders = new.commanders.keys_changed_since(&old.commanders);
        self.after.check_leader(new, scouts, commanders).is_empty()
    }

    fn is_safe_acceptor_change(&self, id: AcceptorId, old: &Acceptor, new: &Acceptor) -> bool {
        let cast = self.after.history.new_votes_of(id, self.before.history);
        let votes = cast.chain(old.accepted.difference(&new.accepted));
        let sent = self.events.iter().filter_map(Event::sent_message);
        let replies = sent.filter(|envelope| envelope.from == id.into());
        new.gc_slot >= old.gc_slot && self.after.check_acceptor(id, votes, replies).is_empty()
    }
}
