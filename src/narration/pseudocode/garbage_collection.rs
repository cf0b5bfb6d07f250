//! The pseudocode of garbage collection, which section 4.2 of the paper describes in prose.

use crate::protocol::{CollectionBranch, Leader, ReplicaId};
use crate::sim::ProcessRef;

use super::listing::{header, line, listing};
use super::trace::Trace;

listing!(
    LISTING,
    None,
    ON_PERFORMED = header("whenever slot_out has grown:"),
    SEND_PROGRESS = line("  send progress(slot_out) to all leaders"),
    ON_PROGRESS = header("on progress(s) from r:"),
    RECORD_PROGRESS = line("  slot_outs[r] := max(slot_outs[r], s)"),
    MAJORITY_SLOT = line("  g := highest slot that a majority has reached"),
    PROGRESS_CHECK = line("  if g > gc_slot:"),
    SEND_COLLECT = line("    when active: send collect(g) to the acceptors"),
    LEADER_COLLECTS = header("when progress or a p1b reveals a higher gc_slot g:"),
    DISCARD_PROPOSALS = line("  gc_slot := g; discard all proposals below g"),
    PROPOSE_CHECK = header("on propose(s, c): if s < gc_slot: ignore it"),
    ON_COLLECT = header("on collect(g):"),
    COLLECT_CHECK = line("  if g > gc_slot:"),
    DISCARD_PVALUES = line("    gc_slot := g; discard all pvalues below g"),
    DISCARD_VOTE = header("after a vote in a slot below gc_slot: discard it"),
);

pub(super) fn trace_branch(
    trace: &mut Trace<'_>,
    before: ProcessRef<'_>,
    branch: CollectionBranch,
) {
    let after = &trace.step.after.world;
    match (branch, before) {
        (CollectionBranch::ProgressSent, ProcessRef::Replica(replica)) => {
            let slot_out = after.replica_state(replica.state.id).slot_out;
            trace.record_lines(&[&ON_PERFORMED]);
            trace.record_with_values(&SEND_PROGRESS, format!("slot_out = {slot_out}"));
        }
        (CollectionBranch::ProgressReceived { from }, ProcessRef::Leader(leader)) => {
            trace_progress(trace, &leader.state, from);
        }
        (CollectionBranch::CollectSent, _) => trace.record_lines(&[&SEND_COLLECT]),
        (CollectionBranch::LeaderCollects, ProcessRef::Leader(leader)) => {
            let gc_slot = after.leader_state(leader.state.id).gc_slot;
            trace.record_lines(&[&LEADER_COLLECTS]);
            trace.record_with_values(&DISCARD_PROPOSALS, format!("gc_slot := {gc_slot}"));
        }
        (CollectionBranch::ProposalIgnored { slot, .. }, ProcessRef::Leader(leader)) => {
            let values = format!("{slot} < {}", leader.state.gc_slot);
            trace.record_condition(&PROPOSE_CHECK, true, values);
        }
        (CollectionBranch::CollectReceived { gc_slot }, ProcessRef::Acceptor(acceptor)) => {
            let old = acceptor.state.gc_slot;
            trace.record_lines(&[&ON_COLLECT]);
            trace.record_condition(&COLLECT_CHECK, gc_slot > old, format!("{gc_slot} > {old}"));
            if gc_slot > old {
                trace.record_lines(&[&DISCARD_PVALUES]);
            }
        }
        (CollectionBranch::VoteNotKept, _) => trace.record_lines(&[&DISCARD_VOTE]),
        _ => unreachable!("a process runs only the handlers of its role"),
    }
}

fn trace_progress(trace: &mut Trace<'_>, before: &Leader, from: ReplicaId) {
    let slot_outs = &trace.step.after.world.leader_state(before.id).slot_outs;
    let cluster = trace.context.cluster;
    let reached = cluster.majority_slot_out(slot_outs.values().copied());
    let comparison = format!("{reached} > {}", before.gc_slot);
    trace.record_lines(&[&ON_PROGRESS, &MAJORITY_SLOT]);
    trace.record_with_values(&RECORD_PROGRESS, format!("{from}: {}", slot_outs[&from]));
    trace.record_condition(&PROGRESS_CHECK, reached > before.gc_slot, comparison);
}
