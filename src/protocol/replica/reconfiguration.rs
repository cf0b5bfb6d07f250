//! The replica's part in reconfiguration.
//!
//! Figure 1 keeps the current configuration in the variable `leaders`. Here it is derived from
//! `decisions`, which also serves retransmissions for earlier slots.

use crate::protocol::{CommandId, Configuration, Effects, ProtocolContext, ReplicaBranch, Slot};

use super::Replica;

impl Replica {
    /// Returns the configurations that the performed commands have installed, in order.
    pub fn installed_configurations(&self, ctx: &ProtocolContext) -> Vec<Configuration> {
        if !ctx.has_reconfiguration() {
            return Vec::new();
        }
        let installed = |(&slot, &command): (&Slot, &CommandId)| {
            let configuration = configuration_installed_by(ctx, slot, command)?;
            // A duplicate is skipped, like any other command, so it cannot undo a later one.
            let is_duplicate = self.earlier_slot_deciding(slot, command).is_some();
            (!is_duplicate).then_some(configuration)
        };
        let performed = self.decisions.range(..self.slot_out);
        performed.filter_map(installed).collect()
    }

    /// Returns the configuration that decides `slot`, or `None` if a command that the replica has
    /// yet to perform could change it.
    pub fn configuration_of(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        if ctx.has_reconfiguration() && slot >= self.slot_out.plus(ctx.options.window) {
            return None;
        }
        let mut installed = self.installed_configurations(ctx).into_iter();
        let latest = installed.rfind(|configuration| configuration.first_slot() <= slot);
        Some(latest.unwrap_or_default())
    }
}

/// Records the configuration that `command` installs when it is performed in `slot`, if any.
pub(super) fn record_if_installed(
    ctx: &ProtocolContext,
    slot: Slot,
    command: CommandId,
    effects: &mut Effects,
) {
    if let Some(configuration) = configuration_installed_by(ctx, slot, command) {
        effects.record_branch(ReplicaBranch::Reconfigure { configuration });
    }
}

/// `⟨slot_in − WINDOW, ⟨·, ·, op⟩⟩ ∈ decisions ∧ isreconfig(op)`: returns the configuration that
/// `command` installs when it is decided in `slot`, if it is a reconfiguration.
fn configuration_installed_by(
    ctx: &ProtocolContext,
    slot: Slot,
    command: CommandId,
) -> Option<Configuration> {
    ctx.reconfiguration_acceptors(command)?;
    Some(Configuration::Installed {
        first_slot: slot.plus(ctx.reconfiguration_delay()),
        command,
    })
}
