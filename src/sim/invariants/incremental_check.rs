//! Narrows down what has to be checked after a step, so that its cost doesn't grow with the run.
//!
//! The functions here only select scopes; [`super::state_check`] alone decides whether an
//! invariant holds. Selecting too much is harmless. They compare the states before and after the
//! step instead of trusting the handlers, which may be buggy or a student's. The comparison is
//! cheap because it skips the memory that both states share.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::protocol::{
    Acceptor, AcceptorId, HandlerBranch, Leader, LeaderBranch, Message, Phase, ProcessId,
    ProtocolContext, Replica,
};
use crate::sim::Event;

use super::state_check::{InvariantCheck, InvariantScope, Violations, perform_decisions};

/// A step, as far as the invariants can see it.
pub(super) struct Transition<'a> {
    pub(super) before: InvariantCheck<'a>,
    pub(super) after: InvariantCheck<'a>,
    pub(super) events: &'a [Event],
}

impl Transition<'_> {
    /// Returns the scopes whose violations may differ from `violations`, those before the step.
    pub(super) fn scopes_to_recheck(&self, violations: &Violations) -> BTreeSet<InvariantScope> {
        let mut scopes = BTreeSet::new();
        if self.needs_full_recheck() {
            scopes.extend(self.after.all_scopes());
        }
        if self.needs_full_recheck() || self.may_end_violations() {
            scopes.extend(violations.violated_scopes());
        }
        let slots = self.after.history.slots_changed_since(self.before.history);
        let assigned = self
            .after
            .history
            .slots_configured_since(self.before.history);
        scopes.extend(slots.chain(assigned).map(InvariantScope::Slot));
        self.add_replicas_to_recheck(violations, &mut scopes);
        self.add_leaders_to_recheck(violations, &mut scopes);
        self.add_acceptors_to_recheck(violations, &mut scopes);
        scopes
    }

    /// These changes are rare, and they need a faulty acceptor or an option change.
    fn needs_full_recheck(&self) -> bool {
        let parameters = |ctx: &ProtocolContext| {
            let quorums = [Phase::One, Phase::Two].map(|phase| ctx.quorum_size(phase));
            (quorums, ctx.config.first_slot)
        };
        parameters(self.before.world.context()) != parameters(self.after.world.context())
            || self
                .acceptors_before_and_after()
                .any(|(_, old, new)| new.ballot_num < old.ballot_num)
    }

    /// A higher `ballot_num` can end a violation of D9 in any slot, and a new command one of D3.
    fn may_end_violations(&self) -> bool {
        self.before.world.context().commands.len() != self.after.world.context().commands.len()
            || self
                .acceptors_before_and_after()
                .any(|(_, old, new)| new.ballot_num > old.ballot_num)
    }

    fn add_replicas_to_recheck(
        &self,
        violations: &Violations,
        scopes: &mut BTreeSet<InvariantScope>,
    ) {
        for (old, new) in self
            .before
            .world
            .replicas()
            .iter()
            .zip(self.after.world.replicas())
        {
            let (old, new) = (&old.state, &new.state);
            if Arc::ptr_eq(old, new) {
                continue;
            }
            let slots = new.decisions.keys_changed_since(&old.decisions);
            scopes.extend(slots.copied().map(InvariantScope::Slot));
            let scope = InvariantScope::Replica(new.id);
            if violations.has_any_in(scope)
                || !replica_advances_correctly(old, new, self.after.world.context())
            {
                scopes.insert(scope);
            }
        }
    }

    fn add_leaders_to_recheck(
        &self,
        violations: &Violations,
        scopes: &mut BTreeSet<InvariantScope>,
    ) {
        // With a bug, the new scout may reuse the ballot of any leader (D7).
        let mut branches = self.events.iter().filter_map(Event::handler_branch);
        let has_new_scout = branches.any(|branch| {
            matches!(
                branch,
                HandlerBranch::Leader(LeaderBranch::SpawnScout { .. })
            )
        });
        for (old, new) in self
            .before
            .world
            .leaders()
            .iter()
            .zip(self.after.world.leaders())
        {
            let scope = InvariantScope::Leader(new.state.id);
            if has_new_scout
                || violations.has_any_in(scope)
                || !leader_keeps_ballot_and_status(&old.state, &new.state)
            {
                scopes.insert(scope);
            }
        }
    }

    fn add_acceptors_to_recheck(
        &self,
        violations: &Violations,
        scopes: &mut BTreeSet<InvariantScope>,
    ) {
        for (id, old, new) in self.acceptors_before_and_after() {
            let scope = InvariantScope::Acceptor(id);
            if violations.has_any_in(scope)
                || !self.has_only_safe_vote_changes(id, old, new)
                || !self.sends_only_truthful_p2bs(id)
            {
                scopes.insert(scope);
            }
        }
    }

    /// Returns `true` if the acceptor forgot nothing, and stored any new vote. A vote below its
    /// `ballot_num` doesn't qualify, because a `p1b` in flight should have reported it (D4).
    fn has_only_safe_vote_changes(&self, id: AcceptorId, old: &Acceptor, new: &Acceptor) -> bool {
        let mut votes = self.after.history.new_votes_of(id, self.before.history);
        let mut removed = old.accepted.difference(&new.accepted);
        removed.all(|vote| self.after.acceptor_remembers_vote(new, vote))
            && votes.all(|vote| new.accepted.contains(vote) && Some(vote.ballot) >= new.ballot_num)
    }

    /// A `p1b` reports all of the acceptor's votes, so it always needs the full check.
    fn sends_only_truthful_p2bs(&self, id: AcceptorId) -> bool {
        self.events.iter().all(|event| match event {
            Event::Sent(envelope) if envelope.from == ProcessId::Acceptor(id) => {
                matches!(envelope.message, Message::P2b { .. })
                    && self
                        .after
                        .check_p2b_is_truthful(id, &envelope.message)
                        .is_none()
            }
            _ => true,
        })
    }

    /// Returns each acceptor's id and its state before and after the step.
    fn acceptors_before_and_after(
        &self,
    ) -> impl Iterator<Item = (AcceptorId, &Acceptor, &Acceptor)> {
        let states = self
            .before
            .world
            .acceptors()
            .iter()
            .zip(self.after.world.acceptors());
        let ids = self.after.world.cluster().acceptors();
        ids.zip(states)
            .map(|(id, (old, new))| (id, &*old.state, &*new.state))
    }
}

/// Returns `true` if `new` is `old` after performing zero or more further decided slots, in which
/// case R2 and R3 still hold.
fn replica_advances_correctly(old: &Replica, new: &Replica, ctx: &ProtocolContext) -> bool {
    let mut changed_slots = new.decisions.keys_changed_since(&old.decisions);
    if new.slot_out < old.slot_out || changed_slots.any(|slot| *slot < old.slot_out) {
        return false;
    }
    let performed = new.decisions.range(old.slot_out..new.slot_out);
    let commands: Vec<_> = performed.map(|(_, command)| *command).collect();
    if commands.len() != (new.slot_out.0 - old.slot_out.0) as usize {
        return false;
    }
    let (app, log) = perform_decisions(ctx, old.app.clone(), old.log.clone(), commands);
    app == new.app && log == new.log
}

/// Returns `true` if the leader kept its ballot, status and configurations and started no thread
/// above that ballot, in which case D6 to D8 still hold.
fn leader_keeps_ballot_and_status(old: &Leader, new: &Leader) -> bool {
    let scouts = new.scouts.keys_changed_since(&old.scouts).copied();
    let commanders = new.commanders.keys_changed_since(&old.commanders);
    let mut ballots = scouts.chain(commanders.map(|pvalue| pvalue.ballot));
    old.ballot_num == new.ballot_num
        && old.active_configurations().eq(new.active_configurations())
        && ballots.all(|ballot| ballot <= new.ballot_num)
}
