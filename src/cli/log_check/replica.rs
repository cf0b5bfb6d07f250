//! Checks the replicas' events in a student's event log: a replica applies only chosen commands, in
//! slot order, and each command once.

use std::collections::BTreeMap;

use super::chosen::ChosenCommands;
use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{LogLine, LogSlot, SlotEvent};
use super::rule::LogRule;

/// Tracks the slot that each replica is to apply next.
pub(super) struct ReplicaChecker {
    first_slot: LogSlot,
    /// The first slot without a chosen command, as of the last `resume` event. It is stored so that
    /// the next `resume` doesn't have to check the lower slots again.
    first_unchosen_slot: LogSlot,
    next_slot_by_replica: BTreeMap<String, NextSlot>,
}

/// The slot that a replica is to apply next.
struct NextSlot {
    slot: LogSlot,
    /// The `apply` or `resume` line that set the slot.
    line: LogLine,
    is_set_by_resume: bool,
}

impl ReplicaChecker {
    pub(super) fn new(first_slot: LogSlot) -> Self {
        Self { first_slot, first_unchosen_slot: first_slot, next_slot_by_replica: BTreeMap::new() }
    }

    /// Checks and records a `resume` event: after a restart or a snapshot, the replica's state
    /// includes every slot below `slot`. All of those slots must be chosen.
    pub(super) fn check_and_record_resume(
        &mut self,
        node: &str,
        slot: LogSlot,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        while chosen.get(self.first_unchosen_slot).is_some() {
            self.first_unchosen_slot += 1;
        }
        if slot > self.first_unchosen_slot {
            let (name, gap) = (sanitize_node_name(node), self.first_unchosen_slot);
            let message =
                format!("{name} resumes at slot {slot}, but nothing is chosen for slot {gap}");
            let error = LogError::violation(LogRule::ResumeAfterChosen, message);
            return Err(error.with_offending_span(line.field_span("slot")));
        }
        let next = NextSlot { slot, line: line.clone(), is_set_by_resume: true };
        self.next_slot_by_replica.insert(node.to_owned(), next);
        Ok(())
    }

    pub(super) fn check_and_record_apply(
        &mut self,
        apply: &SlotEvent,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        check_applied_is_chosen(apply, chosen, line)?;
        self.check_in_order(apply, chosen, line)?;
        check_not_duplicate(apply, chosen, line)?;
        let next = NextSlot { slot: apply.slot + 1, line: line.clone(), is_set_by_resume: false };
        self.next_slot_by_replica.insert(apply.node.clone(), next);
        Ok(())
    }

    fn check_in_order(
        &self,
        apply: &SlotEvent,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let (node, slot) = (&apply.node, apply.slot);
        let next_slot_and_line = self.next_slot_by_replica.get(node);
        let next = next_slot_and_line.map_or(self.first_slot, |next| next.slot);
        // A replica may skip the slots of no-ops and of duplicate commands.
        let first_required = chosen.next_unskippable_slot(next);
        if (next..=first_required).contains(&slot) {
            return Ok(());
        }
        let name = sanitize_node_name(node);
        let violation = |message| {
            LogError::violation(LogRule::ApplyInOrder, message)
                .with_offending_span(line.field_span("slot"))
        };
        let mut error = if slot < next {
            violation(format!("{name} applies slot {slot}, but its next slot is {next}"))
        } else {
            chosen.add_evidence_to_error(
                first_required,
                violation(format!("{name} applies slot {slot} before slot {first_required}")),
            )
        };
        if let Some(NextSlot { line: earlier_line, is_set_by_resume, .. }) = next_slot_and_line {
            error = error
                .with_evidence(earlier_line.field_span("slot"), format!("{name}'s previous event"));
            if *is_set_by_resume {
                return Err(error);
            }
        }
        Err(error.with_note(
            NoteKind::Help,
            format!("if {name} restarted or installed a snapshot, log a `resume` event"),
        ))
    }
}

fn check_applied_is_chosen(
    apply: &SlotEvent,
    chosen: &ChosenCommands,
    line: &LogLine,
) -> CheckResult {
    let (node, slot, command) = (&apply.node, apply.slot, &apply.command);
    if chosen.get(slot) == Some(command) {
        return Ok(());
    }
    let (name, command) = (sanitize_node_name(node), sanitize_and_quote(command));
    let message = format!("{name} applies {command}, which is not chosen for slot {slot}");
    let error = LogError::violation(LogRule::ApplyChosen, message)
        .with_offending_span(line.field_span("command"));
    Err(chosen.add_evidence_to_error(slot, error))
}

fn check_not_duplicate(apply: &SlotEvent, chosen: &ChosenCommands, line: &LogLine) -> CheckResult {
    let (node, slot, command) = (&apply.node, apply.slot, &apply.command);
    let Some(lowest) = chosen.lowest_slot_of(command).filter(|lowest| *lowest < slot) else {
        return Ok(());
    };
    let (name, command) = (sanitize_node_name(node), sanitize_and_quote(command));
    let message =
        format!("{name} applies {command} in slot {slot}, but it is also chosen for slot {lowest}");
    let help_if_distinct = "if these are two different requests, include the client and a \
                            sequence number in each command";
    let help_if_skipped = format!(
        "if {name} skipped this duplicate, as `AMOApplication.execute` does, don't log `apply` \
         for it"
    );
    let error = LogError::violation(LogRule::ApplyOnce, message)
        .with_offending_span(line.field_span("command"))
        .with_note(NoteKind::Help, help_if_distinct)
        .with_note(NoteKind::Help, help_if_skipped);
    Err(chosen.add_evidence_to_error(lowest, error))
}
