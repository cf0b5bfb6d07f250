//! The state of the tabbed panel next to, or below, the cluster.

use strum::VariantArray;

use super::cycle::CycleDirection;
use crate::engine::protocol::ProcessId;

/// A tab of the panel.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, strum::Display, VariantArray)]
pub enum PanelTab {
    /// One line per step.
    #[default]
    Events,
    /// The sequence diagram.
    Sequence,
    /// The pseudocode that the last step ran.
    Code,
    /// All fields of one node, and the invariants.
    State,
    /// Messages, message delays and, in timed mode, throughput.
    Costs,
    /// The grid of the replicas' logs, and the grids of the acceptors' votes.
    Log,
}

/// The requested size of the panel.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PanelSize {
    /// Shown if the screen has room beside or below the cluster. This applies only to the sandbox
    /// and to experiments that use its layout. Elsewhere the panel is hidden.
    #[default]
    Automatic,
    /// Always shown. If that leaves too little room for the processes' boxes, the processes are
    /// listed in tables.
    Open,
    /// Shown instead of the cluster.
    Maximized,
}

/// How the panel fits on the screen, as determined by the layout.
#[derive(Clone, Copy, Debug, Default)]
pub struct PanelFit {
    /// Whether the panel is visible even at [`PanelSize::Automatic`].
    pub is_shown_by_default: bool,
    /// Whether the log and vote grids are drawn above the panel, so the Log tab would repeat them.
    pub is_below_grids: bool,
    /// Whether the panel is wide enough to show the sequence diagram by default.
    pub is_wide: bool,
}

/// The tab, size and scroll position of the panel.
#[derive(Clone, Copy, Debug, Default)]
pub struct PanelState {
    /// The tab that the user has chosen. [`Self::tab`] may show another, depending on `fit`.
    chosen_tab: PanelTab,
    size: PanelSize,
    inspected: Option<ProcessId>,
    scroll: isize,
    fit: PanelFit,
}

impl PanelState {
    /// Returns the tab on screen.
    pub const fn tab(&self) -> PanelTab {
        match (self.chosen_tab, self.size) {
            (PanelTab::Events, PanelSize::Automatic) if self.fit.is_wide => PanelTab::Sequence,
            (PanelTab::Log, _) if self.fit.is_below_grids => PanelTab::Events,
            (tab, _) => tab,
        }
    }

    /// Returns the tabs that the user can choose from.
    pub fn tabs(&self) -> Vec<PanelTab> {
        let mut tabs = PanelTab::VARIANTS.to_vec();
        tabs.retain(|tab| *tab != PanelTab::Log || !self.fit.is_below_grids);
        tabs
    }

    /// Returns `true` if going back to [`PanelSize::Automatic`] would give the cluster more room.
    pub const fn can_close(&self) -> bool {
        match self.size {
            PanelSize::Automatic => false,
            PanelSize::Open => !self.fit.is_shown_by_default,
            PanelSize::Maximized => true,
        }
    }

    /// Returns the requested size.
    pub const fn size(&self) -> PanelSize {
        self.size
    }

    /// Returns `true` if the user has opened the panel, and it shows the State tab.
    pub(super) fn is_inspecting(&self) -> bool {
        self.size != PanelSize::Automatic && self.tab() == PanelTab::State
    }

    /// Returns the node in the State tab. `None` means whichever node acted last.
    pub const fn inspected(&self) -> Option<ProcessId> {
        self.inspected
    }

    /// Returns the offset in lines from the tab's default position. Negative values scroll up. Only
    /// the widget knows the line count, so the offset may be out of range until the next redraw.
    pub const fn scroll(&self) -> isize {
        self.scroll
    }

    /// Returns a copy of this state for a screen with the given `fit`.
    #[must_use]
    pub const fn fitted(self, fit: PanelFit) -> Self {
        Self { fit, ..self }
    }

    pub(super) const fn set_fit_and_scroll(&mut self, fit: PanelFit, scroll: isize) {
        (self.fit, self.scroll) = (fit, scroll);
    }

    pub(super) const fn scroll_by(&mut self, lines: isize) {
        self.scroll += lines;
    }

    /// Chooses `tab` without opening the panel.
    pub(super) const fn select_tab(&mut self, tab: PanelTab) {
        self.chosen_tab = tab;
    }

    pub(super) fn inspect(&mut self, process: ProcessId) {
        self.inspected = Some(process);
        self.open_tab(PanelTab::State);
    }

    pub(super) fn open_tab(&mut self, tab: PanelTab) {
        self.chosen_tab = tab;
        self.scroll = 0;
        if self.size == PanelSize::Automatic {
            self.size = PanelSize::Open;
        }
    }

    /// Shows the next or previous tab. Going past either end closes the panel if it can be closed,
    /// and otherwise wraps around.
    pub(super) fn cycle_tab(&mut self, direction: CycleDirection) {
        let tabs = self.tabs();
        let (first, last) = (tabs[0], tabs[tabs.len() - 1]);
        let is_hidden = self.size == PanelSize::Automatic && !self.fit.is_shown_by_default;
        let end = match direction {
            CycleDirection::Next if is_hidden => return self.open_tab(self.tab()),
            CycleDirection::Next => last,
            CycleDirection::Previous => first,
        };
        if self.tab() == end && self.can_close() {
            self.chosen_tab = first;
            return self.reset_size_and_scroll();
        }
        self.open_tab(tabs[direction.neighbor_index(self.tab() as usize, tabs.len())]);
    }

    pub(super) fn toggle_maximized(&mut self) {
        self.scroll = 0;
        self.chosen_tab = self.tab();
        self.size = match self.size {
            PanelSize::Maximized => PanelSize::Open,
            _ => PanelSize::Maximized,
        };
    }

    pub(super) fn reset_size_and_scroll(&mut self) {
        self.size = PanelSize::Automatic;
        self.scroll = 0;
    }
}
