//! Checks the replicas' events in a student's event log: a replica applies only chosen commands, in
//! slot order, and each command once.

use std::collections::BTreeMap;

use super::acceptor::ChosenCommands;
use super::diagnostic::{
    CheckResult, LogError, LogRule, NoteKind, quote_command, sanitize_node_name,
};
use super::event::{LogLine, LogSlot, SlotEvent};

/// The slot that each replica is to apply next.
pub(super) struct ReplicaNextSlots {
    first_slot: LogSlot,
    /// Every slot below this one is chosen. It is cached, so that each `resume` need not scan them.
    chosen_below: LogSlot,
    /// The next slot of each replica, with the `apply` or `resume` line that moved it there.
    next_slot: BTreeMap<String, (LogSlot, LogLine)>,
}

impl ReplicaNextSlots {
    pub(super) fn new(first_slot: LogSlot) -> Self {
        Self { first_slot, chosen_below: first_slot, next_slot: BTreeMap::new() }
    }

    fn set_next_slot(&mut self, node: &str, slot: LogSlot, line: &LogLine) {
        self.next_slot.insert(node.to_owned(), (slot, line.clone()));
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
        while chosen.get(self.chosen_below).is_some() {
            self.chosen_below += 1;
        }
        if slot > self.chosen_below {
            let (name, gap) = (sanitize_node_name(node), self.chosen_below);
            let message =
                format!("{name} resumes at slot {slot}, but nothing is chosen for slot {gap}");
            let error = LogError::violation(LogRule::ResumeAfterChosen, message);
            return Err(error.with_span(line.field_span("slot")));
        }
        self.set_next_slot(node, slot, line);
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
        self.set_next_slot(&apply.node, apply.slot + 1, line);
        Ok(())
    }

    fn check_in_order(
        &self,
        apply: &SlotEvent,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let (node, slot) = (&apply.node, apply.slot);
        let position = self.next_slot.get(node);
        let next = position.map_or(self.first_slot, |(next, _)| *next);
        // A replica may skip the slots of no-ops and of duplicate commands.
        let unskippable = chosen.next_unskippable_slot(next);
        if (next..=unskippable).contains(&slot) {
            return Ok(());
        }
        let name = sanitize_node_name(node);
        let violation = |message| {
            LogError::violation(LogRule::ApplyInOrder, message).with_span(line.field_span("slot"))
        };
        let mut error = if slot < next {
            violation(format!("{name} applies slot {slot}, but its next slot is {next}"))
        } else {
            chosen.add_evidence_to_error(
                unskippable,
                violation(format!("{name} applies slot {slot} before slot {unskippable}")),
            )
        };
        if let Some((_, earlier)) = position {
            error =
                error.with_evidence(earlier.field_span("slot"), format!("{name}'s previous event"));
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
    let (name, command) = (sanitize_node_name(node), quote_command(command));
    let message = format!("{name} applies {command}, which is not chosen for slot {slot}");
    let error =
        LogError::violation(LogRule::ApplyChosen, message).with_span(line.field_span("command"));
    Err(chosen.add_evidence_to_error(slot, error))
}

fn check_not_duplicate(apply: &SlotEvent, chosen: &ChosenCommands, line: &LogLine) -> CheckResult {
    let (node, slot, command) = (&apply.node, apply.slot, &apply.command);
    let Some(lowest) = chosen.lowest_slot_of(command).filter(|lowest| *lowest < slot) else {
        return Ok(());
    };
    let (name, command) = (sanitize_node_name(node), quote_command(command));
    let message =
        format!("{name} applies {command} in slot {slot}, but it is also chosen for slot {lowest}");
    let help = "if these are two different requests, include the client and a sequence number \
                in each command";
    let error = LogError::violation(LogRule::ApplyOnce, message)
        .with_span(line.field_span("command"))
        .with_note(NoteKind::Help, help);
    Err(chosen.add_evidence_to_error(lowest, error))
}
