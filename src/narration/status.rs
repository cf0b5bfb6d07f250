//! Status lines for a process's box: what it is counting or waiting for.

use std::fmt;

use crate::protocol::{Leader, LeaderId, MessageKind, PValue, Phase, ProcessId, Replica, Scout};
use crate::sim::{ProcessRef, World};

use super::view_options::ViewOptions;
use super::visibility::{Concept, ProcessField};

/// A leader's status lists at most this many commanders, and counts the rest.
const MAX_COMMANDER_LINES: usize = 5;

/// A status line below a process's fields.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProcessStatus {
    /// The process has crashed.
    Down,
    /// A scout or commander is counting replies: `scout 1.0: has 1, needs 2`.
    Tally(String),
    /// A replica or client is blocked: `slot 1 pending`.
    Waiting(String),
    /// A leader has learned something from an acceptor: `preempted by 0.1`.
    Learned(String),
}

impl fmt::Display for ProcessStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Down => f.pad("is down"),
            Self::Tally(text) | Self::Waiting(text) | Self::Learned(text) => f.pad(text),
        }
    }
}

/// Returns the status lines of `process`, most important first.
pub fn process_status(view: &ViewOptions, world: &World, process: ProcessId) -> Vec<ProcessStatus> {
    if !world.is_up(process) {
        return vec![ProcessStatus::Down];
    }
    let waiting = match world.process(process) {
        Some(ProcessRef::Leader(leader)) => return leader_status(view, world, &leader.state),
        _ if !view.shows(Concept::Status) => None,
        Some(ProcessRef::Replica(replica)) => pending_slot(view, &replica.state),
        Some(ProcessRef::Client(client)) if !client.state.pending.is_empty() => {
            Some("waiting for a response".to_owned())
        }
        _ => None,
    };
    waiting.into_iter().map(ProcessStatus::Waiting).collect()
}

/// Returns a label for the title of a leader's box: `active` or `phase 1`, or their everyday
/// equivalents. It is empty for an idle leader, and while ballots are hidden.
pub fn leader_phase_label(view: &ViewOptions, world: &World, id: LeaderId) -> &'static str {
    let Some(process) = world.leader(id).filter(|_| view.shows(Concept::Ballots)) else {
        return "";
    };
    let leader = &process.state;
    let is_scouting = current_scout(leader).is_some();
    match (leader.active, is_scouting, view.is_plain_english()) {
        (true, _, true) => "leads",
        (true, _, false) => "active",
        (false, true, true) => "wants to lead",
        (false, true, false) => "phase 1",
        (false, false, _) => "",
    }
}

/// Returns the scout of the current ballot. An older one can no longer make the leader active.
fn current_scout(leader: &Leader) -> Option<&Scout> {
    leader.scouts.get(&leader.ballot_num)
}

/// A replica waits for `slot_out` if it has an open proposal or knows a later decision.
fn pending_slot(view: &ViewOptions, replica: &Replica) -> Option<String> {
    let slot = replica.slot_out;
    let knows_later_slot = replica.decisions.range(slot..).next().is_some();
    if replica.proposals.is_empty() && !knows_later_slot {
        return None;
    }
    Some(if view.is_plain_english() {
        format!("waiting for slot {slot}")
    } else {
        format!("slot {slot} pending")
    })
}

fn leader_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let shows = |field| view.shows(Concept::Status) || view.shows_field(leader.id.into(), field);
    let mut lines = Vec::new();
    if shows(ProcessField::Scouts) {
        lines.extend(scout_status(view, world, leader));
    }
    if shows(ProcessField::Commanders) && !view.hidden_messages.contains(&MessageKind::P2b) {
        lines.extend(commander_status(view, world, leader));
    }
    // A late rejection can name a rival while the leader's own election is still running.
    let is_idle = !leader.active && current_scout(leader).is_none();
    if let Some(ballot) = leader.preempted_by
        && is_idle
        && view.shows(Concept::Status)
    {
        lines.push(ProcessStatus::Learned(if view.shows(Concept::Ballots) {
            format!("preempted by {ballot}")
        } else {
            format!("preempted by {}", ballot.leader)
        }));
    }
    lines
}

fn scout_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let Some(scout) = current_scout(leader) else {
        return Vec::new();
    };
    let tally = tally(view, world, Phase::One, scout.waitfor.len());
    let mut lines = vec![ProcessStatus::Tally(if view.is_plain_english() {
        format!("promises: {tally}")
    } else {
        format!("scout {}: {tally}", leader.ballot_num)
    })];
    // The reported command is worth a line as long as there is only one slot.
    let mut pvalues = scout.pvalues.iter();
    if let Some(highest) = pvalues.next_back()
        && pvalues
            .next()
            .is_none_or(|lowest| lowest.slot == highest.slot)
    {
        let command = view.command_name(highest.command);
        lines.push(ProcessStatus::Learned(format!(
            "knows of a vote for {command}"
        )));
    }
    lines
}

/// Lists commanders by slot, lowest first, because replicas are waiting for that one. Those of
/// older ballots are included: they can still decide their slot.
fn commander_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let mut lines = Vec::new();
    for (pvalue, commander) in leader.commanders.iter().take(MAX_COMMANDER_LINES) {
        let name = commander_name(view, leader, *pvalue);
        let tally = tally(view, world, Phase::Two, commander.waitfor.len());
        lines.push(ProcessStatus::Tally(format!("{name}: {tally}")));
    }
    let omitted = leader.commanders.len() - lines.len();
    if omitted > 0 {
        lines.push(ProcessStatus::Tally(format!("+{omitted} more")));
    }
    lines
}

fn commander_name(view: &ViewOptions, leader: &Leader, pvalue: PValue) -> String {
    let PValue { slot, ballot, .. } = pvalue;
    if ballot != leader.ballot_num && view.shows(Concept::Ballots) {
        format!("slot {slot} in {ballot}")
    } else if !view.is_plain_english() {
        format!("commander slot {slot}")
    } else if leader.proposals.len() == 1 {
        "votes".to_owned()
    } else {
        format!("slot {slot}")
    }
}

/// Returns `has 1, needs 2`, counting only the replies that have reached the leader.
fn tally(view: &ViewOptions, world: &World, phase: Phase, waitfor_len: usize) -> String {
    let received = usize::from(world.cluster().acceptors) - waitfor_len;
    let context = world.context();
    let needed = context.effective_quorum_size(phase);
    // A wrong quorum size would give away the bug that the learner is looking for.
    if needed != context.quorum_size(phase) && view.conceals_bug(context) {
        return format!("{received} so far");
    }
    format!("has {received}, needs {needed}")
}
