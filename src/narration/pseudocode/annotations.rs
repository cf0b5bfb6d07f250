//! The values displayed next to executed lines. There is one function per annotated line.

use crate::protocol::{
    Ballot, HandlerBranch, OnDuplicateRequest, P2aRule, PValue, Phase, ProcessId, ProtocolConfig,
    Replica,
};
use crate::sim::Step;
use crate::sim::format::{ballot_num, comma_separated};

use super::Annotation;
use Relation::{AtLeast, Equal, Greater};

pub(super) fn p1a_ballot(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P1aAdopt {
            ballot,
            before: own,
        }
        | HandlerBranch::P1aReject {
            ballot,
            ballot_num: own,
        } => Some(compare(Some(ballot), Greater, own)),
        _ => None,
    }
}

pub(super) fn p2a_ballot(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    let adopts_higher = p2a_adopts_higher_ballots(config(step));
    let relation = if adopts_higher { AtLeast } else { Equal };
    match branch {
        HandlerBranch::P2aAccept {
            pvalue,
            before: own,
        }
        | HandlerBranch::P2aReject {
            pvalue,
            ballot_num: own,
        } => Some(compare(Some(pvalue.ballot), relation, own)),
        _ => None,
    }
}

pub(super) fn new_ballot(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::SpawnScout { ballot } if ballot.seqnum == 0 => {
            Some(value(format!("ballot_num = {ballot} (initial)")))
        }
        HandlerBranch::SpawnScout { ballot } => Some(value(format!("ballot_num := {ballot}"))),
        _ => None,
    }
}

pub(super) fn new_configuration(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    let HandlerBranch::Reconfigure { configuration } = branch else {
        return None;
    };
    let acceptors = comma_separated(step.after.world.context().acceptors_of(configuration));
    let slot = configuration.first_slot();
    Some(value(format!("slot {slot}: {acceptors}")))
}

pub(super) fn scouted_configuration(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    let HandlerBranch::ScoutConfiguration { configuration, .. } = branch else {
        return None;
    };
    let acceptors = step.after.world.context().acceptors_of(configuration);
    Some(value(comma_separated(acceptors)))
}

pub(super) fn slot_is_free(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ProposeNew { slot, .. } | HandlerBranch::ProposeSlotTaken { slot, .. } => {
            let [before, _] = step.leader_before_and_after()?;
            Some(match before.proposals.get(&slot) {
                Some(command) => no(format!("slot {slot}: {command}")),
                None => yes(format!("slot {slot}: none")),
            })
        }
        _ => None,
    }
}

pub(super) fn is_active(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ProposeNew { active, .. } => {
            Some(condition(active, format!("active = {active}")))
        }
        _ => None,
    }
}

pub(super) fn adopted_ballot(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::Adopted { ballot } => Some(compare(Some(ballot), Equal, Some(ballot))),
        HandlerBranch::AdoptedStale { ballot, ballot_num } => {
            Some(compare(Some(ballot), Equal, Some(ballot_num)))
        }
        _ => None,
    }
}

pub(super) fn pmax(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::Pmax { accepted, own } => {
            let PValue {
                slot,
                ballot,
                command,
            } = accepted;
            Some(value(match own {
                None => format!("slot {slot} := {command} from {ballot}"),
                Some(own) if own == command => format!("slot {slot}: {command} from {ballot}"),
                Some(own) => format!("slot {slot}: {own} → {command} from {ballot}"),
            }))
        }
        _ => None,
    }
}

pub(super) fn preempting_ballot(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::Preempted { by, ballot_num }
        | HandlerBranch::PreemptedStale { by, ballot_num } => {
            Some(compare(by, Greater, Some(ballot_num)))
        }
        _ => None,
    }
}

pub(super) fn rival(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::PingSent { rival } => Some(value(format!("rival = {rival}"))),
        HandlerBranch::PongReceived { rival, .. } => {
            Some(value(format!("rival = {}", ballot_num(rival))))
        }
        _ => None,
    }
}

pub(super) fn missing_scout(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P1bWithoutScout { ballot, .. } => {
            Some(value(format!("no scout for {ballot}")))
        }
        _ => None,
    }
}

pub(super) fn p1b_matches(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P1bCounted {
            ballot, ballot_num, ..
        }
        | HandlerBranch::P1bPreempted {
            ballot,
            by: ballot_num,
            ..
        } => Some(compare(ballot_num, Equal, Some(ballot))),
        _ => None,
    }
}

pub(super) fn scout_quorum(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P1bCounted { count, .. } => {
            Some(quorum_condition(step, count.waitfor_len, Phase::One))
        }
        _ => None,
    }
}

pub(super) fn p1b_is_higher(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P1bPreempted { ballot, by, .. } => Some(compare(by, Greater, Some(ballot))),
        _ => None,
    }
}

pub(super) fn new_commander(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::SpawnCommander { pvalue } => Some(value(format!("{pvalue:#}"))),
        _ => None,
    }
}

pub(super) fn missing_commander(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P2bWithoutCommander { pvalue, .. } => {
            Some(value(format!("no commander for {pvalue:#}")))
        }
        _ => None,
    }
}

pub(super) fn p2b_matches(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P2bCounted {
            pvalue, ballot_num, ..
        }
        | HandlerBranch::P2bPreempted {
            pvalue,
            by: ballot_num,
            ..
        }
        | HandlerBranch::P2bLower {
            pvalue, ballot_num, ..
        } => Some(compare(ballot_num, Equal, Some(pvalue.ballot))),
        _ => None,
    }
}

pub(super) fn commander_quorum(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P2bCounted { count, .. } => {
            Some(quorum_condition(step, count.waitfor_len, Phase::Two))
        }
        _ => None,
    }
}

pub(super) fn p2b_is_higher(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::P2bPreempted {
            pvalue,
            by: ballot_num,
            ..
        }
        | HandlerBranch::P2bLower {
            pvalue, ballot_num, ..
        } => Some(compare(ballot_num, Greater, Some(pvalue.ballot))),
        _ => None,
    }
}

pub(super) fn request_is_new(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::RequestAlreadyPerformed { command } => {
            Some(yes(format!("{command} was performed")))
        }
        HandlerBranch::RequestQueued { command }
        | HandlerBranch::RequestAlreadyQueued { command }
            if caches_results(config(step)) =>
        {
            Some(no(format!("{command} not performed")))
        }
        HandlerBranch::RequestQueued { command } => Some(yes(format!("{command} is new"))),
        HandlerBranch::RequestAlreadyQueued { command } => Some(no(format!("{command} is queued"))),
        _ => None,
    }
}

pub(super) fn decision_is_new(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::DecisionNew { slot, command } => {
            Some(yes(format!("slot {slot} := {command}")))
        }
        HandlerBranch::DecisionKnown { slot, known, .. } => {
            Some(no(format!("slot {slot}: {known}")))
        }
        _ => None,
    }
}

pub(super) fn next_decision(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::Perform { slot, command }
        | HandlerBranch::SkipDuplicate { slot, command, .. } => {
            Some(yes(format!("slot {slot}: {command}")))
        }
        _ => None,
    }
}

pub(super) fn displaced_proposal(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ProposalDisplaced { slot, command, by } => {
            Some(yes(format!("slot {slot}: {command} ≠ {by}")))
        }
        _ => None,
    }
}

pub(super) fn earlier_slot(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::SkipDuplicate { earlier, .. } => Some(yes(format!("in slot {earlier}"))),
        _ => None,
    }
}

/// A replica that queues a command and does not propose it has reached the end of its window.
pub(super) fn window(step: &Step, branch: HandlerBranch) -> Option<Annotation> {
    let is_proposal = |branch: &_| matches!(branch, &HandlerBranch::ReplicaPropose { .. });
    if !matches!(branch, HandlerBranch::RequestQueued { .. }) || step.branches().any(is_proposal) {
        return None;
    }
    let ProcessId::Replica(id) = step.action.message()?.to else {
        return None;
    };
    let Replica {
        slot_in, slot_out, ..
    } = *step.after.world.replica(id)?.state;
    let window = config(step).window;
    Some(no(format!("{slot_in} < {slot_out} + {window}")))
}

pub(super) fn slot_is_undecided(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ReplicaPropose { slot, .. } => Some(yes(format!("slot {slot}: none"))),
        _ => None,
    }
}

pub(super) fn new_proposal(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ReplicaPropose { slot, command } => {
            Some(value(format!("slot {slot} := {command}")))
        }
        _ => None,
    }
}

pub(super) fn known_decision(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::Learn {
            slot,
            known: Some(command),
        } => Some(yes(format!("slot {slot}: {command}"))),
        HandlerBranch::Learn { slot, known: None } => Some(no(format!("slot {slot}: none"))),
        _ => None,
    }
}

pub(super) fn first_response(_: &Step, branch: HandlerBranch) -> Option<Annotation> {
    match branch {
        HandlerBranch::ClientResponse { command, first } if first => {
            Some(yes(format!("first response to {command}")))
        }
        HandlerBranch::ClientResponse { command, .. } => {
            Some(no(format!("duplicate response to {command}")))
        }
        _ => None,
    }
}

pub(super) fn p2a_adopts_higher_ballots(config: &ProtocolConfig) -> bool {
    config.p2a == P2aRule::AtLeast
}

pub(super) fn caches_results(config: &ProtocolConfig) -> bool {
    config.duplicate_request == OnDuplicateRequest::Answer
}

fn config(step: &Step) -> &ProtocolConfig {
    &step.before.world.context().config
}

fn condition(holds: bool, values: String) -> Annotation {
    Annotation {
        values,
        holds: Some(holds),
    }
}

fn yes(values: String) -> Annotation {
    condition(true, values)
}

fn no(values: String) -> Annotation {
    condition(false, values)
}

fn value(values: String) -> Annotation {
    Annotation {
        values,
        holds: None,
    }
}

#[derive(Clone, Copy)]
enum Relation {
    Equal,
    Greater,
    AtLeast,
}

fn compare(left: Option<Ballot>, relation: Relation, right: Option<Ballot>) -> Annotation {
    let (holds, symbol) = match relation {
        Equal => (left == right, "="),
        Greater => (left > right, ">"),
        AtLeast => (left >= right, "≥"),
    };
    let [left, right] = [left, right].map(ballot_num);
    condition(holds, format!("{left} {symbol} {right}"))
}

/// Evaluates `|waitfor| < n/2`, or `|waitfor| ≤ n - quorum` if the quorum is not a majority.
fn quorum_condition(step: &Step, waiting: u8, phase: Phase) -> Annotation {
    let context = step.before.world.context();
    let acceptors = usize::from(context.cluster.acceptors);
    let quorum = context.quorum_size(phase);
    let half = acceptors / 2;
    let values = if quorum != half + 1 {
        format!("{waiting} ≤ {acceptors} - {quorum}")
    } else if acceptors.is_multiple_of(2) {
        format!("{waiting} < {half}")
    } else {
        format!("{waiting} < {half}.5")
    };
    condition(usize::from(waiting) + quorum <= acceptors, values)
}
