//! The implementation of the deliberate [`Bug`]s, kept apart so that the roles stay correct.
//!
//! An *interceptor* is a function, named after its bug, that sits between the network and the
//! correct handler. It can tamper with the message or the state, call [`Delivery::proceed`], and
//! then tamper with the result. If several bugs are enabled, a message passes through them in the
//! order of the variants of [`Bug`].
//!
//! The `request` field of a `p1b` or `p2b` says what it replies to: the ballot of the `p1a`, or the
//! pvalue of the `p2a`.

use std::collections::btree_set;

use super::roles::replica::respond;
use super::{
    Acceptor, Ballot, Bug, Client, HandlerBranch, HandlerOutput, Leader, Message, Op, PValue,
    ProcessId, ProtocolContext, Replica, ReplicaBranch, Role, Scout, SharedSet, Slot, pmax,
};

type Interceptor<R> = fn(&mut R, &mut Delivery<'_>);

/// Where a bug is implemented.
enum Implementation {
    Acceptor(Interceptor<Acceptor>),
    Leader(Interceptor<Leader>),
    Replica(Interceptor<Replica>),
    /// The bug only changes what survives a crash, or a parameter in [`ProtocolContext`].
    Parameter,
}

fn implementation_of(bug: Bug) -> Implementation {
    match bug {
        Bug::HideAccepted => Implementation::Acceptor(hide_accepted),
        Bug::HideGcSlot => Implementation::Acceptor(hide_gc_slot),
        Bug::PromiseForgets => Implementation::Acceptor(promise_forgets),
        Bug::RestampVotes => Implementation::Acceptor(restamp_votes),
        Bug::AdoptLower => Implementation::Acceptor(adopt_lower),
        Bug::AcceptLower => Implementation::Acceptor(accept_lower),
        Bug::AcceptNoRaise => Implementation::Acceptor(accept_no_raise),
        Bug::KeepFirstAccepted => Implementation::Acceptor(keep_first_accepted),
        Bug::IgnorePvalues => Implementation::Leader(ignore_pvalues),
        Bug::PreferOwnProposal => Implementation::Leader(prefer_own_proposal),
        Bug::PmaxLowest => Implementation::Leader(pmax_lowest),
        Bug::OverwriteProposal => Implementation::Leader(overwrite_proposal),
        Bug::PmaxFirst => Implementation::Leader(pmax_first),
        Bug::NewestLog => Implementation::Leader(newest_log),
        Bug::StaleP1b => Implementation::Leader(stale_p1b),
        Bug::RejectionIsVote => Implementation::Leader(rejection_is_vote),
        Bug::CountDuplicates => Implementation::Leader(count_duplicates),
        Bug::StaleP2b => Implementation::Leader(stale_p2b),
        Bug::NoDedup => Implementation::Replica(no_dedup),
        Bug::LocalReads => Implementation::Replica(local_reads),
        Bug::NoRepropose => Implementation::Replica(no_repropose),
        Bug::Amnesia
        | Bug::ForgetAccepted
        | Bug::ForgetBallot
        | Bug::NoTiebreak
        | Bug::ReuseBallot
        | Bug::ScoutQuorum1
        | Bug::CommanderQuorum1
        | Bug::HalfQuorum
        | Bug::OldQuorumSize
        | Bug::ReconfigureAtOnce => Implementation::Parameter,
    }
}

/// A role into which bugs can be injected.
pub(crate) trait RoleWithBugs: Role {
    /// Returns the interceptor of `bug`, or `None` if it has none in this role.
    fn interceptor(bug: Bug) -> Option<Interceptor<Self>>;

    /// Like [`Role::handle`], but passes `message` through the enabled bugs.
    fn handle_with_bugs(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    ) {
        if ctx.options.bugs.is_empty() {
            return self.handle(ctx, from, message, output);
        }
        let mut delivery = Delivery {
            ctx,
            from,
            message: message.clone(),
            output,
            remaining_bugs: ctx.options.bugs.iter(),
        };
        delivery.proceed(self);
    }
}

/// Implements [`RoleWithBugs`] for the roles that [`Implementation`] has a variant for.
macro_rules! impl_role_with_bugs {
    ($($role:ident),+) => {$(
        impl RoleWithBugs for $role {
            fn interceptor(bug: Bug) -> Option<Interceptor<Self>> {
                let Implementation::$role(interceptor) = implementation_of(bug) else {
                    return None;
                };
                Some(interceptor)
            }
        }
    )+};
}

impl_role_with_bugs!(Acceptor, Leader, Replica);

impl RoleWithBugs for Client {
    fn interceptor(_: Bug) -> Option<Interceptor<Self>> {
        None
    }
}

/// A message on its way to the correct handler.
pub(crate) struct Delivery<'a> {
    ctx: &'a ProtocolContext,
    from: ProcessId,
    message: Message,
    output: &'a mut HandlerOutput,
    /// The enabled bugs that the message has yet to pass through.
    remaining_bugs: btree_set::Iter<'a, Bug>,
}

impl Delivery<'_> {
    /// Passes the message to the next enabled bug or, if there is none, to the correct handler.
    fn proceed<R: RoleWithBugs>(&mut self, role: &mut R) {
        match self.remaining_bugs.find_map(|&bug| R::interceptor(bug)) {
            Some(intercept) => intercept(role, self),
            None => role.handle(self.ctx, self.from, &self.message, self.output),
        }
    }
}

/// Forgets `ballot_num` before a `p1a` with a lower ballot, so that the handler adopts that ballot.
fn adopt_lower(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    if let Message::P1a { ballot } = delivery.message
        && Some(ballot) < acceptor.ballot_num
    {
        acceptor.ballot_num = None;
    }
    delivery.proceed(acceptor);
}

/// Clears `accepted` before adopting a ballot.
fn promise_forgets(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    if let Message::P1a { ballot } = delivery.message
        && Some(ballot) > acceptor.ballot_num
    {
        acceptor.accepted = SharedSet::new();
    }
    delivery.proceed(acceptor);
}

/// After a promise, moves each slot's latest vote to the promised ballot, as if one variable held
/// both the promised and the accepted ballot. The reply to this `p1a` has already been sent, so
/// only later replies report the wrong ballots.
fn restamp_votes(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    let old_ballot_num = acceptor.ballot_num;
    delivery.proceed(acceptor);
    if let Message::P1a { ballot } = delivery.message
        && Some(ballot) > old_ballot_num
    {
        let votes = pmax(&acceptor.accepted).into_values();
        acceptor.accepted = votes.map(|vote| PValue { ballot, ..vote }).collect();
    }
}

/// Removes the pvalues from the `p1b`.
fn hide_accepted(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    delivery.proceed(acceptor);
    if let Some((_, Message::P1b { accepted, .. })) = delivery.output.sent.last_mut() {
        *accepted = SharedSet::new();
    }
}

/// Removes `gc_slot` from the `p1b`, so that garbage-collected slots look as if they had no votes.
fn hide_gc_slot(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    delivery.proceed(acceptor);
    if let Some((_, Message::P1b { gc_slot, .. })) = delivery.output.sent.last_mut() {
        *gc_slot = Slot::default();
    }
}

/// Ignores a `p2a` if the acceptor has already voted for another command in that slot.
fn keep_first_accepted(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    if let Message::P2a { pvalue } = delivery.message {
        let mut same_slot = acceptor.accepted.range(PValue::range_for_slot(pvalue.slot));
        if same_slot.any(|old| old.command != pvalue.command) {
            return;
        }
    }
    delivery.proceed(acceptor);
}

/// Lowers `ballot_num` just long enough to accept a `p2a` from a lower ballot.
fn accept_lower(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    match delivery.message {
        Message::P2a { pvalue } if Some(pvalue.ballot) < acceptor.ballot_num => {
            proceed_as_if_adopted(pvalue.ballot, acceptor, delivery);
        }
        _ => delivery.proceed(acceptor),
    }
}

/// Raises `ballot_num` just long enough to accept a `p2a` from a higher ballot.
fn accept_no_raise(acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    match delivery.message {
        Message::P2a { pvalue } if Some(pvalue.ballot) > acceptor.ballot_num => {
            proceed_as_if_adopted(pvalue.ballot, acceptor, delivery);
        }
        _ => delivery.proceed(acceptor),
    }
}

fn proceed_as_if_adopted(ballot: Ballot, acceptor: &mut Acceptor, delivery: &mut Delivery<'_>) {
    let ballot_num = acceptor.ballot_num.replace(ballot);
    delivery.proceed(acceptor);
    acceptor.ballot_num = ballot_num;
}

/// Turns a reply to an earlier scout into a promise for the newest one.
fn stale_p1b(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::P1b { ballot_num, request, .. } = &mut delivery.message
        && let Some((&newest, _)) = leader.scouts.last_key_value()
        && *ballot_num <= Some(newest)
    {
        (*ballot_num, *request) = (Some(newest), newest);
    }
    delivery.proceed(leader);
}

/// Keeps only one set of pvalues: either the set in this `p1b`, or the set that the scout already
/// has. The set that contains the highest ballot wins.
fn newest_log(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    let highest_ballot = |log: &SharedSet<PValue>| log.iter().map(|pvalue| pvalue.ballot).max();
    if let Some((scout, report)) = scout_and_report(leader, delivery) {
        if highest_ballot(report) > highest_ballot(&scout.pvalues) {
            scout.pvalues = SharedSet::new();
        } else {
            *report = SharedSet::new();
        }
    }
    delivery.proceed(leader);
}

/// Lets the scout keep only the first pvalue that it hears of for each slot. If one `p1b` has
/// several for a slot, the one with the lowest ballot counts as the first.
fn pmax_first(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Some((scout, report)) = scout_and_report(leader, delivery) {
        *report = pmin(report);
        report.retain(|new| scout.pvalues.iter().all(|old| old.slot != new.slot));
    }
    delivery.proceed(leader);
}

/// If the message is a promise that a scout will count, returns the scout and the reported pvalues.
fn scout_and_report<'a>(
    leader: &'a mut Leader,
    delivery: &'a mut Delivery<'_>,
) -> Option<(&'a mut Scout, &'a mut SharedSet<PValue>)> {
    let (Message::P1b { ballot_num, accepted, request, .. }, ProcessId::Acceptor(from)) =
        (&mut delivery.message, delivery.from)
    else {
        return None;
    };
    let scout = leader.scouts.get_mut(request)?;
    let asked = delivery.ctx.acceptors_of(scout.configuration);
    let is_counted = *ballot_num == Some(*request) && asked.contains(from);
    is_counted.then_some((scout, accepted))
}

/// Redirects a `p2b` to the commander that matches its slot and `ballot_num`, even if the `p2b`
/// replies to another commander's `p2a`.
fn stale_p2b(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::P2b { ballot_num, request } = &mut delivery.message {
        let is_match =
            |other: &PValue| other.slot == request.slot && Some(other.ballot) == *ballot_num;
        let matching = leader.commanders.keys().copied().find(is_match);
        *request = matching.unwrap_or(*request);
    }
    delivery.proceed(leader);
}

/// Replaces the ballot in every `p2b` with the commander's own.
fn rejection_is_vote(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::P2b { ballot_num, request } = &mut delivery.message {
        *ballot_num = Some(request.ballot);
    }
    delivery.proceed(leader);
}

/// Credits a repeated `p1b` or `p2b` to an acceptor that has not replied.
fn count_duplicates(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    let ctx = delivery.ctx;
    let quorum = match &delivery.message {
        Message::P1b { request: ballot, .. } => {
            leader.scouts.get(ballot).map(|scout| scout.quorum(ctx))
        }
        Message::P2b { request: pvalue, .. } => {
            leader.commanders.get(pvalue).map(|commander| commander.quorum(ctx))
        }
        _ => None,
    };
    if let Some(quorum) = quorum
        && let ProcessId::Acceptor(from) = delivery.from
        && quorum.replies().contains(from)
        && let Some(other) = quorum.waitfor().iter().next()
    {
        delivery.from = other.into();
    }
    delivery.proceed(leader);
}

/// Removes all pvalues from the `adopted` message.
fn ignore_pvalues(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::Adopted { pvalues, .. } = &mut delivery.message {
        *pvalues = SharedSet::new();
    }
    delivery.proceed(leader);
}

/// Leaves only the lowest pvalue of each slot in `adopted`.
fn pmax_lowest(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::Adopted { pvalues, .. } = &mut delivery.message {
        *pvalues = pmin(pvalues);
    }
    delivery.proceed(leader);
}

/// If the leader has its own proposal for a slot, removes that slot's pvalues from `adopted`.
fn prefer_own_proposal(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::Adopted { pvalues, .. } = &mut delivery.message {
        pvalues.retain(|pvalue| !leader.proposals.contains_key(&pvalue.slot));
    }
    delivery.proceed(leader);
}

/// Forgets the proposal for a slot when another one arrives.
fn overwrite_proposal(leader: &mut Leader, delivery: &mut Delivery<'_>) {
    if let Message::Propose { slot, .. } = delivery.message {
        leader.proposals.remove(&slot);
    }
    delivery.proceed(leader);
}

/// Returns the pvalue with the lowest ballot for each slot.
fn pmin(pvalues: &SharedSet<PValue>) -> SharedSet<PValue> {
    let lowest = |pvalue: &PValue| pvalues.range(PValue::range_for_slot(pvalue.slot)).next();
    pvalues.iter().filter_map(lowest).copied().collect()
}

/// Forgets the proposals for the slots that the replica is about to perform, so that the handler
/// can't notice that a proposal has lost its slot.
fn no_repropose(replica: &mut Replica, delivery: &mut Delivery<'_>) {
    if let Message::Decision { slot: decided, .. } = delivery.message {
        let mut slot = replica.slot_out;
        while slot == decided || replica.decisions.contains_key(&slot) {
            replica.proposals.remove(&slot);
            slot = slot.next();
        }
    }
    delivery.proceed(replica);
}

/// Runs the handler, and undoes the commands that it performed. Then performs them again, along
/// with the duplicates that the handler skipped.
fn no_dedup(replica: &mut Replica, delivery: &mut Delivery<'_>) {
    let Message::Decision { .. } = delivery.message else {
        return delivery.proceed(replica);
    };
    let before = replica.clone();
    delivery.proceed(replica);

    let output = &mut *delivery.output;
    (replica.app, replica.log) = (before.app, before.log);
    output.sent.retain(|(_, sent)| !matches!(sent, Message::Response { .. }));
    for branch in std::mem::take(&mut output.branches) {
        if let HandlerBranch::Replica(
            ReplicaBranch::Perform { slot, command }
            | ReplicaBranch::SkipDuplicate { slot, command },
        ) = branch
        {
            output.record_branch(ReplicaBranch::Perform { slot, command });
            replica.execute(delivery.ctx, command, output);
        } else {
            output.record_branch(branch);
        }
    }
}

/// Responds to a `get` at once, although the replica may not have learned the latest writes.
fn local_reads(replica: &mut Replica, delivery: &mut Delivery<'_>) {
    if let Message::Request { command } = delivery.message
        && let Some(read) = delivery.ctx.command(command)
        && let Op::Get { .. } = read.op
    {
        let result = read.op.perform(&mut replica.app);
        let output = &mut *delivery.output;
        output.record_branch(ReplicaBranch::LocalRead { command });
        respond(delivery.ctx, command, result, output);
    } else {
        delivery.proceed(replica);
    }
}
