//! Handles keys that were pressed by mistake. This module tells the user what they probably meant,
//! and keeps the rest of a mistyped sequence from changing the run.

use super::command::AppCommand;
use super::error::InputError;
use super::key::{Key, KeyScope};
use super::keymap::KeyHint;
use crate::engine::sim::CannotPreempt;

/// Makes the app ignore the next key, if that key probably just finishes what the user was typing.
#[derive(Clone, Copy, Default)]
pub(crate) enum TypoGuard {
    #[default]
    Off,
    /// Ignores a node's name. For example, if the `p` of `p L1` is refused, no prompt opens. The
    /// `L` would then cause another error, which would hide the reason for the refusal.
    AgainstTarget,
    /// Ignores a digit and Enter. The user has probably typed the `A` of `A1` where no name was
    /// expected. The `1` would deliver a message, and an Enter after it would take a step.
    AgainstDigitAndEnter,
    /// Ignores Enter. The user has typed a target such as `A1`, which the prompt accepted or
    /// refused immediately. Pressing Enter out of habit would take a step.
    AgainstEnter,
}

impl TypoGuard {
    /// Returns the guard to use after an input has been refused with `error`.
    pub(crate) const fn after_error(self, error: &InputError) -> Self {
        match error {
            InputError::NoTarget(_)
            | InputError::RivalIsDown(_)
            | InputError::CannotPreempt(CannotPreempt::NoQuorum(_)) => Self::AgainstTarget,
            InputError::NodeWithoutAction
            | InputError::KeyNeedsFaultMenu(_)
            | InputError::NameInsteadOfDigit => Self::AgainstDigitAndEnter,
            // The prompt has refused the `Q` of `c Q1`, so ignore the `1` that is about to follow.
            InputError::IncompleteNodeName if matches!(self, Self::AgainstEnter) => {
                Self::AgainstDigitAndEnter
            }
            _ => self,
        }
    }

    /// Returns `true` if `key` should be ignored, and updates the guard for the next key.
    pub(crate) const fn swallows(&mut self, key: Key, has_servers: bool) -> bool {
        let (is_ignored, next) = match (*self, key) {
            // `S` is also the key for saving, so ignore it only if it could begin a server's name.
            (Self::AgainstTarget, Key::Char('S')) if has_servers => {
                (true, Self::AgainstDigitAndEnter)
            }
            (Self::AgainstTarget, Key::Char('A' | 'a' | 'L' | 'l' | 'R')) => {
                (true, Self::AgainstDigitAndEnter)
            }
            (Self::AgainstTarget | Self::AgainstDigitAndEnter, Key::Char('0'..='9')) => {
                (true, Self::AgainstEnter)
            }
            (Self::AgainstTarget | Self::AgainstDigitAndEnter | Self::AgainstEnter, Key::Enter) => {
                (true, Self::Off)
            }
            (
                Self::AgainstTarget | Self::AgainstDigitAndEnter | Self::AgainstEnter | Self::Off,
                _,
            ) => (false, Self::Off),
        };
        *self = next;
        is_ignored
    }
}

/// Returns the error for an unbound `key`, with a guess at what the user meant.
pub(crate) fn explain_unbound_key(key: Key, has_run: bool) -> InputError {
    let is_bound = |letter| AppCommand::from_key(Key::Char(letter)).is_some();
    match key {
        Key::Char('A' | 'a' | 'L' | 'R') if has_run => InputError::NodeWithoutAction,
        Key::Char(letter) if is_bound(letter.to_ascii_lowercase()) => {
            InputError::UnboundCapital(key)
        }
        Key::Char(letter) if letter.is_alphabetic() && !letter.is_ascii() => {
            InputError::UnboundNonLatinLetter(key)
        }
        Key::Backspace if has_run => InputError::KeyMistakenForUndo,
        _ => InputError::UnboundKey(key),
    }
}

/// Checks that the key of `command` works outside the fault menu. A fault menu key, such as `w`
/// (wipe a disk), works directly only while the key bar shows it. `key_bar` returns the key bar's
/// current hints.
pub(crate) fn check_key_scope(
    command: &AppCommand,
    has_run: bool,
    key_bar: impl FnOnce() -> Vec<KeyHint>,
) -> Result<(), InputError> {
    let Some(binding) = command.binding().filter(|binding| binding.scope == KeyScope::FaultMenu)
    else {
        return Ok(());
    };
    if !has_run {
        Err(InputError::NoRun)
    } else if key_bar().iter().any(|hint| hint.command == *command) {
        Ok(())
    } else if binding.key == Key::Char('u') {
        // `u` duplicates a message, but is also a common guess for undo.
        Err(InputError::FaultKeyMistakenForUndo(binding))
    } else {
        Err(InputError::KeyNeedsFaultMenu(binding))
    }
}
