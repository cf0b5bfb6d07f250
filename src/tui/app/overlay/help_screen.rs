//! The state of the help screen. Tab and the arrow keys switch between its pages.

use strum::VariantArray;

use super::Overlay;
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::help::HelpPage;
use crate::tui::app::input::{AppCommand, InputError, Key};

/// The current page of the help. If the user pressed `?` in a menu or prompt, this also keeps that
/// overlay, which reappears when the help closes.
pub struct HelpScreen {
    page: HelpPage,
    covered: Option<Box<Overlay>>,
}

impl HelpScreen {
    pub(crate) const fn new(page: HelpPage) -> Self {
        Self { page, covered: None }
    }

    pub(super) fn covering(overlay: Overlay) -> Self {
        Self { page: HelpPage::Keys, covered: Some(Box::new(overlay)) }
    }

    /// Returns the page on screen.
    pub const fn page(&self) -> HelpPage {
        self.page
    }

    pub(super) const fn open_page(&mut self, page: HelpPage) {
        self.page = page;
    }

    pub(super) fn take_covered(&mut self) -> Option<Overlay> {
        self.covered.take().map(|overlay| *overlay)
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let direction = match key {
            Key::Tab | Key::Right | Key::SPACE => CycleDirection::Next,
            Key::BackTab | Key::Left => CycleDirection::Previous,
            _ => return Err(InputError::OverlayIsOpen),
        };
        let pages = HelpPage::VARIANTS;
        self.page = pages[direction.neighbor_index(self.page as usize, pages.len())];
        Ok(None)
    }
}
