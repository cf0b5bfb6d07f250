//! The help pages.

use strum::VariantArray;

use crate::app::key::Key;
use crate::app::{InputError, UpdateResult};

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
    pub(super) fn handle_key(&mut self, key: Key) -> UpdateResult {
        let offset = match key {
            Key::Tab | Key::Right | Key::SPACE => 1,
            Key::BackTab | Key::Left => Self::VARIANTS.len() - 1,
            _ => return Err(InputError::OverlayIsOpen),
        };
        *self = Self::VARIANTS[(*self as usize + offset) % Self::VARIANTS.len()];
        Ok(None)
    }
}
