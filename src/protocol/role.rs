//! What every process can be asked to do.

use super::{CommandId, Context, Effects, Message, ProcessId};

/// A process: each method is one step. What a role cannot do leaves it as it was.
pub trait Role: Clone {
    /// Handles one message.
    fn handle(&mut self, ctx: &Context, from: ProcessId, message: &Message, effects: &mut Effects);

    /// A crash: what is not in stable storage is gone.
    fn lose_volatile_state(&mut self, ctx: &Context);

    /// Sends again what was not answered.
    fn resend(&self, _: &Context, _: &mut Effects) {}

    /// Asks for a command.
    fn request(&mut self, _: &Context, _: CommandId, _: &mut Effects) {}

    /// Runs for office.
    fn run_for_office(&mut self, _: &Context, _: &mut Effects) {}

    /// Asks its rival whether it is still there (paper, section 3).
    fn ping(&self, _: &mut Effects) {}
}
