//! Checks the invariants that constrain a step rather than a state: R4, R5, A1, A2 and part of D7.

use crate::protocol::{Context, HandlerBranch, ProcessId, Replica, StableField};
use crate::sim::format::ballot_num;
use crate::sim::{Event, World};

use super::{Invariant, Violation};

/// Returns the violations committed by the step from `before` to `after`.
pub(super) fn check_step(before: &World, after: &World, events: &[Event]) -> Vec<Violation> {
    let mut violations = Vec::new();
    for (old, new) in before.replicas().iter().zip(after.replicas()) {
        violations.extend(slot_out_grows(&old.state, &new.state, after.context()));
        violations.extend(within_window(&old.state, &new.state, after.context()));
    }
    for (old, new) in before.leaders().iter().zip(after.leaders()) {
        let id = new.state.id;
        let (old, new) = (old.state.ballot_num, new.state.ballot_num);
        if new < old {
            let description = format!("{id}'s ballot_num went from {old} to {new}");
            violations.push(violation(Invariant::BallotsUsedOnce, description));
        }
    }
    let acceptors = before.acceptors().iter().zip(after.acceptors());
    for (id, (old, new)) in after.cluster().acceptors().zip(acceptors) {
        let (old, new) = (old.state.ballot_num, new.state.ballot_num);
        if new < old {
            let (old, new) = (ballot_num(old), ballot_num(new));
            let description = format!("{id}'s ballot_num went from {old} to {new}");
            violations.push(violation(Invariant::BallotNeverDecreases, description));
        }
    }
    violations.extend(
        events
            .iter()
            .filter_map(|event| accepts_only_promised(event, after)),
    );
    violations
}

fn slot_out_grows(old: &Replica, new: &Replica, ctx: &Context) -> Option<Violation> {
    // A replica without stable storage may start over: it learns the decisions again.
    if new.slot_out >= old.slot_out || !ctx.config.is_stable(StableField::ReplicaSlotOut) {
        return None;
    }
    let description = format!(
        "{}'s slot_out went from {} to {}",
        new.id, old.slot_out, new.slot_out
    );
    Some(violation(Invariant::SlotOutGrows, description))
}

fn within_window(old: &Replica, new: &Replica, ctx: &Context) -> Option<Violation> {
    let Replica {
        id,
        slot_in,
        slot_out,
        ..
    } = *new;
    let window = ctx.config.window;
    if slot_in <= old.slot_in || slot_in.0 <= slot_out.0.saturating_add(window) {
        return None;
    }
    let description =
        format!("{id} has slot_in {slot_in} with slot_out {slot_out}, window {window}");
    Some(violation(Invariant::WithinWindow, description))
}

fn accepts_only_promised(event: &Event, after: &World) -> Option<Violation> {
    let Event::Executed {
        process: ProcessId::Acceptor(id),
        branch: HandlerBranch::P2aAccept { pvalue, .. },
    } = *event
    else {
        return None;
    };
    let current = after.acceptor(id)?.state.ballot_num;
    if current == Some(pvalue.ballot) {
        return None;
    }
    let description = format!(
        "{id} accepted {pvalue} with ballot_num {}",
        ballot_num(current)
    );
    Some(violation(Invariant::AcceptsOnlyPromised, description))
}

fn violation(invariant: Invariant, description: String) -> Violation {
    Violation {
        invariant,
        description,
    }
}
