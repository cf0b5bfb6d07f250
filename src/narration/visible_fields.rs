//! The values in a process's box, as on the slides.

use std::collections::BTreeMap;

use crate::protocol::{Acceptor, CommandId, Leader, PValue, ProcessId, Replica, Slot};

use super::ViewOptions;
use crate::sim::World;
use crate::sim::format::ballot_num;

/// A value of a process, or a list of them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VisibleField {
    /// Its name on the slides: `accepted`.
    pub name: &'static str,
    /// One value, or the entries of a list by slot, then ballot; each with whether the last step
    /// changed it.
    pub values: Vec<(String, bool)>,
}

impl VisibleField {
    /// Whether it's one value and not a list.
    pub fn is_scalar(&self) -> bool {
        matches!(self.name, "active" | "ballot_num" | "seat 1")
    }
}

/// The values of a process that are in sight. `before`: the state before the last step, to mark
/// what it changed.
pub fn visible_fields(
    view: &ViewOptions,
    before: Option<&World>,
    after: &World,
    process: ProcessId,
) -> Vec<VisibleField> {
    let old_fields = match before {
        Some(before) => all_fields(view, None, before, process),
        None => Vec::new(),
    };
    let mut shown = Vec::new();
    for (name, texts) in all_fields(view, before, after, process) {
        if !is_visible(view, process, name) {
            continue;
        }
        let old = old_fields.iter().find(|(old_name, _)| *old_name == name);
        let mut values = Vec::new();
        for text in texts {
            let is_new = old.is_some_and(|(_, old_texts)| !old_texts.contains(&text));
            values.push((text, is_new));
        }
        shown.push(VisibleField { name, values });
    }
    shown
}

fn is_visible(view: &ViewOptions, process: ProcessId, name: &str) -> bool {
    // Whether a leader is active decides what it does with all the rest. Only before elections are
    // explained it says nothing.
    if name == "active" && view.shows("status") {
        return true;
    }
    if name == "active" && !view.has_command_labels() && view.shows_field(process, "proposals") {
        return true;
    }
    view.shows_field(process, name)
}

/// A name on the slides, and what stands beside it.
type Field = (&'static str, Vec<String>);

/// All values of a process, also those that aren't in sight.
fn all_fields(
    view: &ViewOptions,
    before: Option<&World>,
    world: &World,
    process: ProcessId,
) -> Vec<Field> {
    match process {
        ProcessId::Client(_) => Vec::new(),
        ProcessId::Replica(id) => {
            let Some(replica) = world.replica(id) else {
                return Vec::new();
            };
            let before = before.and_then(|before| before.replica(id));
            let before = before.map(|replica| &*replica.state);
            let first_slot = world.context().config.first_slot;
            replica_fields(view, before, &replica.state, first_slot)
        }
        ProcessId::Leader(id) => {
            let Some(leader) = world.leader(id) else {
                return Vec::new();
            };
            let before = before.and_then(|before| before.leader(id));
            leader_fields(view, before.map(|leader| &*leader.state), &leader.state)
        }
        ProcessId::Acceptor(id) => match world.acceptor(id) {
            Some(acceptor) => acceptor_fields(view, &acceptor.state),
            None => Vec::new(),
        },
    }
}

fn replica_fields(
    view: &ViewOptions,
    before: Option<&Replica>,
    replica: &Replica,
    first_slot: Slot,
) -> Vec<Field> {
    let old_proposals = before.map(|before| &before.proposals);
    let old_decisions = before.map(|before| &before.decisions);
    let log = replica
        .log
        .iter()
        .map(|command| view.command_name(*command));
    let mut fields = vec![
        (
            "proposals",
            format_slot_entries(view, old_proposals, &replica.proposals),
        ),
        (
            "decisions",
            format_slot_entries(view, old_decisions, &replica.decisions),
        ),
        ("log", log.collect()),
    ];
    // Slots have a lesson of their own: before it, a replica sells seats.
    if view.shows_seats() {
        let buyer = match replica.proposals.get(&first_slot) {
            Some(buyer) => view.command_name(*buyer),
            None => "free".to_owned(),
        };
        fields.push(("seat 1", vec![buyer]));
    }
    fields
}

fn leader_fields(view: &ViewOptions, before: Option<&Leader>, leader: &Leader) -> Vec<Field> {
    let old_proposals = before.map(|before| &before.proposals);
    vec![
        ("active", vec![leader.active.to_string()]),
        ("ballot_num", vec![leader.ballot_num.to_string()]),
        (
            "proposals",
            format_slot_entries(view, old_proposals, &leader.proposals),
        ),
    ]
}

fn acceptor_fields(view: &ViewOptions, acceptor: &Acceptor) -> Vec<Field> {
    let accepted = acceptor
        .accepted
        .iter()
        .map(|pvalue| format_pvalue(view, pvalue));
    vec![
        ("ballot_num", vec![ballot_num(acceptor.ballot_num)]),
        ("accepted", accepted.collect()),
    ]
}

/// `⟨0.1, 1, Ann⟩`
fn format_pvalue(view: &ViewOptions, pvalue: &PValue) -> String {
    let PValue { ballot, slot, .. } = pvalue;
    let command = view.command_name(pvalue.command);
    if view.shows("ballots") {
        format!("⟨{ballot}, {slot}, {command}⟩")
    } else {
        format!("⟨{slot}, {command}⟩")
    }
}

/// What a process wants in each slot, or knows of it: `⟨1, Ann⟩`, and `⟨1, Bob → Ann⟩` if the last
/// step changed it.
fn format_slot_entries(
    view: &ViewOptions,
    before: Option<&BTreeMap<Slot, CommandId>>,
    after: &BTreeMap<Slot, CommandId>,
) -> Vec<String> {
    let mut entries = Vec::new();
    for (slot, command) in after {
        let name = view.command_name(*command);
        let old = before.and_then(|before| before.get(slot));
        entries.push(match old {
            Some(old) if old != command => {
                format!("⟨{slot}, {} → {name}⟩", view.command_name(*old))
            }
            _ => format!("⟨{slot}, {name}⟩"),
        });
    }
    entries
}
