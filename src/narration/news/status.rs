//! What a process waits for, below the values in its box.

use std::fmt;

use crate::narration::{Concept, ProcessField, ViewOptions};
use crate::protocol::{Client, Leader, LeaderId, MessageKind, Phase, ProcessId, Replica};
use crate::sim::World;
use crate::sim::format::pluralize;

use super::phrases::latest;

/// A row about a process below its values. All but the first have their words.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProcessStatus {
    /// It's down.
    Down,
    /// A scout or a commander counts answers: "1 of 2 promises", "slot 1: 0 of 2 accepts".
    Tally(String),
    /// A replica or a client waits: "waits for slot 1", "waits for an answer".
    Waiting(String),
    /// What a leader has heard: "heard of Ann", "preempted by 0.1".
    Learned(String),
}

impl fmt::Display for ProcessStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Down => f.pad("is down"),
            Self::Tally(words) | Self::Waiting(words) | Self::Learned(words) => f.pad(words),
        }
    }
}

/// What a process waits for, the most important first.
pub fn process_status(view: &ViewOptions, world: &World, process: ProcessId) -> Vec<ProcessStatus> {
    if !world.is_up(process) {
        return vec![ProcessStatus::Down];
    }
    let waits = match process {
        ProcessId::Leader(id) => {
            return match world.leader(id) {
                Some(leader) => leader_status(view, world, &leader.state),
                None => Vec::new(),
            };
        }
        ProcessId::Replica(id) => world
            .replica(id)
            .and_then(|node| replica_waits(&node.state)),
        ProcessId::Client(id) => world.client(id).and_then(|node| client_waits(&node.state)),
        ProcessId::Acceptor(_) => None,
    };
    match waits {
        Some(waits) if view.shows(Concept::Status) => vec![ProcessStatus::Waiting(waits)],
        _ => Vec::new(),
    }
}

/// Whether a leader leads, in words: `active` means nothing to whoever sees it for the first time. Empty before ballots are
/// explained.
pub fn leader_phase_label(view: &ViewOptions, world: &World, id: LeaderId) -> &'static str {
    let Some(node) = world.leader(id) else {
        return "";
    };
    let leader = &node.state;
    if !view.shows(Concept::Ballots) {
        ""
    } else if leader.active {
        "leads"
    } else if leader.scouts.contains_key(&leader.ballot_num) {
        "wants to lead"
    } else {
        ""
    }
}

/// A replica waits for the next slot of its log if it wants something there, or knows what comes
/// after it.
fn replica_waits(replica: &Replica) -> Option<String> {
    let slot_out = replica.slot_out;
    let knows_later_slot = replica.decisions.range(slot_out..).next().is_some();
    if replica.proposals.is_empty() && !knows_later_slot {
        return None;
    }
    Some(format!("waits for slot {slot_out}"))
}

fn client_waits(client: &Client) -> Option<String> {
    if client.pending.is_empty() {
        return None;
    }
    Some("waits for an answer".to_owned())
}

fn leader_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let mut all = election_status(view, world, leader);
    all.extend(commander_status(view, world, leader));
    // An old refusal can name a rival, and the leader's own election goes on.
    let is_stopped = !leader.active && !leader.scouts.contains_key(&leader.ballot_num);
    if let Some(rival) = leader.preempted_by
        && is_stopped
        && view.shows(Concept::Status)
    {
        let rival = if view.shows(Concept::Ballots) {
            rival.to_string()
        } else {
            rival.leader.to_string()
        };
        all.push(ProcessStatus::Learned(format!("preempted by {rival}")));
    }
    all
}

/// The promises of its newest election, and the command that they report. An old scout can't get
/// it elected any more.
fn election_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let has_scouts =
        view.shows(Concept::Status) || view.shows_field(leader.id.into(), ProcessField::Scouts);
    let Some(scout) = leader.scouts.get(&leader.ballot_num) else {
        return Vec::new();
    };
    if !has_scouts {
        return Vec::new();
    }
    let promises = answers(view, world, Phase::One, scout.waitfor.len());
    let mut all = vec![ProcessStatus::Tally(promises)];
    if let [reported] = latest(&scout.pvalues).as_slice() {
        let command = view.command_name(reported.command);
        all.push(ProcessStatus::Learned(format!("heard of {command}")));
    }
    all
}

/// The accepts for each command that it asks for, also in an old ballot: an old commander still
/// decides its slot. The lowest slot first, since replicas wait for that one.
fn commander_status(view: &ViewOptions, world: &World, leader: &Leader) -> Vec<ProcessStatus> {
    let has_commanders =
        view.shows(Concept::Status) || view.shows_field(leader.id.into(), ProcessField::Commanders);
    // Where nobody sees the answers, nobody counts them.
    if !has_commanders || view.hidden_messages.contains(&MessageKind::P2b) {
        return Vec::new();
    }
    let mut all = Vec::new();
    for (pvalue, commander) in &leader.commanders {
        let mut accepts = answers(view, world, Phase::Two, commander.waitfor.len());
        if pvalue.ballot != leader.ballot_num {
            accepts = format!("{accepts} in {}", pvalue.ballot);
        }
        if leader.proposals.len() != 1 {
            accepts = format!("slot {}: {accepts}", pvalue.slot);
        }
        all.push(ProcessStatus::Tally(accepts));
    }
    all
}

/// `1 of 2 promises`: what a leader has heard, not what has happened, since answers may still be
/// on their way.
fn answers(view: &ViewOptions, world: &World, phase: Phase, waiting: usize) -> String {
    let heard = usize::from(world.cluster().acceptors) - waiting;
    let (answer, answers) = match phase {
        Phase::One => ("promise", "promises"),
        Phase::Two => ("accept", "accepts"),
    };
    // A missing rule may let it wait for fewer. Where the learner is to find the rule, no number
    // gives it away.
    let context = world.context();
    let needed = context.effective_quorum_size(phase);
    if needed != context.quorum_size(phase) && view.conceals_bug(context) {
        return pluralize(heard, answer, answers);
    }
    format!("{heard} of {needed} {answers}")
}
