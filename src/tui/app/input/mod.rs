//! The commands that the user can give the app, and the keys that are bound to them.
//!
//! An [`AppCommand`] is the meaning of a key or a click, and `keymap` has the table of key
//! bindings. Nothing here runs an app command, and only the [`TypoGuard`] holds state.

mod command;
mod error;
mod key;
mod keymap;
mod option_values;
pub(super) mod targeted_commands;
mod typos;

pub(super) use command::Targets;
pub use command::{AppCommand, ClickTarget, DescribedGoal, Menu, Move, TargetedCommand};
pub(super) use error::InputError;
pub use key::{Key, KeyGroup, KeyScope, ParseKeyError};
pub(super) use keymap::replace_keys;
pub use keymap::{BINDINGS, InputDevice, KeyAvailability, KeyBinding, KeyHint, key_help_rows};
pub use option_values::OptionsMenuValues;
pub(super) use typos::{TypoGuard, check_key_scope, explain_unbound_key};
