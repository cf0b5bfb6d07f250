//! The help pages.

use strum::VariantArray;

use crate::app::direction::CycleDirection;
use crate::app::key::Key;
use crate::app::{Command, InputError};

/// A help page.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display, VariantArray)]
pub enum HelpPage {
    /// The binding table.
    Keys,
    /// The marks and colors of the cluster view.
    Legend,
    /// The terms of the protocol.
    Glossary,
    /// The action language.
    Actions,
}

impl HelpPage {
    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<Command>, InputError> {
        let direction = match key {
            Key::Tab | Key::Right | Key::SPACE => CycleDirection::Next,
            Key::BackTab | Key::Left => CycleDirection::Previous,
            _ => return Err(InputError::OverlayIsOpen),
        };
        *self = Self::VARIANTS[direction.neighbor_index(*self as usize, Self::VARIANTS.len())];
        Ok(None)
    }
}
