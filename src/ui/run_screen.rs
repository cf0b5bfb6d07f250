//! A screen that shows a run: the sandbox, a slide, a lesson or a task.

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Margin, Rect, Size};
use ratatui::widgets::{Block, Borders, Padding, StatefulWidget, Widget};

use super::layout::used_area;
use crate::app::{App, Command, KeyHint, Overlay, PanelSize, RunViewModel, TextPanel};
use crate::app::{PanelState, PanelTab};
use crate::narration::HideableConcept;

use super::cluster::{ClusterDiagram, ClusterDisplayMode, fits_as_boxes};
use super::grids::VoteGrid;
use super::header::Header;
use super::key_bar::{HintRow, KeyBar, single_hint_line};
use super::layout::{PanelSpaceRequest, ScreenLayout, side_column_width, split_off_bottom_panel};
use super::panel::{self, TabbedPanel};
use super::status_narration::Narration;
use super::text::display_width;
use super::text_panel::{self, TextPanelFit};
use super::theme::DIM;
use super::{ClickAreas, DisplayOptions, RenderState, menu};

/// Minimum screen height for a third line of narration.
const MIN_HEIGHT_FOR_LONG_NARRATION: u16 = 30;
const MIN_WIDTH_FOR_DEFAULT_SEQUENCE: u16 = 56;
const COMPACT_FAULT_MENU_ROWS: u16 = 4;

pub(super) struct RunWidget<'a> {
    app: &'a App,
    model: &'a RunViewModel<'a>,
    text: Option<TextPanel>,
}

impl StatefulWidget for RunWidget<'_> {
    type State = RenderState;

    fn render(self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let (app, model) = (self.app, self.model);
        let request = self.panel_space_request(area.width);
        let fault_menu = match app.overlay() {
            Some(Overlay::FaultMenu(menu)) if side_column_width(model, area.width).is_none() => {
                Some(menu)
            }
            _ => None,
        };
        let area = used_area(model, area, request);
        let narration_rows = match &self.text {
            Some(_) => 1 + u16::from(model.is_interactive()),
            None => 2 + u16::from(area.height >= MIN_HEIGHT_FOR_LONG_NARRATION),
        };
        // The fault menu takes the place of the narration and the keys.
        let (narration_rows, key_rows) = match fault_menu {
            Some(_) => (0, COMPACT_FAULT_MENU_ROWS),
            None => (narration_rows, 1),
        };
        let layout = ScreenLayout::new(model, area, key_rows, request);
        Header { app, model }.render(layout.header, buf);
        self.draw_main_area(&layout, narration_rows, area.height, buf, state);
        if let Some(column) = layout.side_column {
            self.draw_side_column(column, buf, state);
        }
        match fault_menu {
            Some(menu) => menu::draw_compact_fault_menu(menu, layout.keys, buf, &mut state.clicks),
            None => KeyBar {
                app,
                model: Some(model),
            }
            .render(layout.keys, buf, &mut state.clicks),
        }
    }
}

impl<'a> RunWidget<'a> {
    pub(super) fn new(app: &'a App, model: &'a RunViewModel<'a>) -> Self {
        // An experiment leaves the rows of its page's text blank, so that no box moves.
        let blank = || model.is_experiment_in_place().then(TextPanel::default);
        let text = app.text_panel().or_else(blank);
        Self { app, model, text }
    }

    /// Draws the cluster, the narration and the text. Neither covers another: a long notice takes
    /// the rows that the text doesn't need, and then rows of the cluster.
    fn draw_main_area(
        &self,
        layout: &ScreenLayout,
        narration_rows: u16,
        screen_height: u16,
        buf: &mut Buffer,
        state: &mut RenderState,
    ) {
        let (model, area) = (self.model, layout.main);
        let narration = Narration::new(self.app, model, area.width, narration_rows);
        let split = |text_rows| {
            Layout::vertical([Fill(1), Length(narration.height()), Length(text_rows)]).areas(area)
        };
        let [mut picture, mut status, _] = split(0);
        match &self.text {
            Some(text) if !layout.has_bottom_panel && model.is_statement() => {
                state.shows_whole_text = self.draw_statement(text, picture, buf, &mut state.clicks);
            }
            Some(text) if !layout.has_bottom_panel && !model.has_visible_processes() => {
                let title = self.app.heading().title;
                state.shows_whole_text =
                    text_panel::draw_text_only_page(&title, text, picture, buf, &mut state.clicks);
            }
            Some(text) if !self.is_text_replaced(layout) => {
                let fit = TextPanelFit::new(model, text, Size::new(area.width, screen_height));
                let yielded_rows = if layout.has_bottom_panel {
                    fit.height
                } else {
                    narration.height() - narration_rows + u16::from(model.is_experiment_in_place())
                };
                let rows = fit
                    .needed
                    .clamp(fit.height.saturating_sub(yielded_rows), fit.height);
                let text_area;
                [picture, status, text_area] = split(rows);
                self.draw_cluster_and_bottom_panel(layout, picture, buf, state);
                state.shows_whole_text =
                    text_panel::draw(model, text, text_area, buf, &mut state.clicks);
            }
            _ => self.draw_cluster_and_bottom_panel(layout, picture, buf, state),
        }
        narration.draw(&self.panel_key_hint(layout), status, buf);
    }

    /// Returns `true` if a menu or the maximized panel takes the place of a lesson's text.
    fn is_text_replaced(&self, layout: &ScreenLayout) -> bool {
        let is_maximized = self.app.panel_state().size == PanelSize::Maximized;
        let has_menu = matches!(
            self.app.overlay(),
            Some(Overlay::Picker(_) | Overlay::Options(_))
        );
        layout.has_bottom_panel && (is_maximized || has_menu)
    }

    /// Returns the keys of a panel that has no side column to list them in.
    fn panel_key_hint(&self, layout: &ScreenLayout) -> String {
        let key = |hint: KeyHint| single_hint_line(&hint).to_string();
        if self.app.overlay().is_some() || self.text.is_some() || layout.side_column.is_some() {
            return String::new();
        }
        if !layout.has_bottom_panel {
            return key(KeyHint::new(Command::NextPanel));
        }
        let next = key(KeyHint::labeled(Command::NextPanel, "next"));
        let close = key(KeyHint::labeled(Command::Cancel, "close"));
        format!("{next}  {close}")
    }

    fn panel_space_request(&self, screen_width: u16) -> PanelSpaceRequest {
        let has_side_column = side_column_width(self.model, screen_width).is_some();
        let shows_details = self.model.view.shows_concept(HideableConcept::Details);
        match (self.app.overlay(), self.app.panel_state().size) {
            (Some(Overlay::Picker(_) | Overlay::Options(_)), _) => PanelSpaceRequest::Required,
            (Some(Overlay::FaultMenu(_)), _) if has_side_column => PanelSpaceRequest::Required,
            (_, PanelSize::Maximized) => PanelSpaceRequest::Maximized,
            (_, PanelSize::Open) => PanelSpaceRequest::Required,
            // Keep slides and simplified views uncluttered.
            (_, PanelSize::Automatic) if self.text.is_some() || !shows_details => {
                PanelSpaceRequest::Hidden
            }
            (_, PanelSize::Automatic) => PanelSpaceRequest::IfRoom,
        }
    }

    /// Draws the text, and below it the boxes and the vote grid as far as they fit. Returns
    /// `true` if all of the text fits.
    fn draw_statement(
        &self,
        text: &TextPanel,
        area: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) -> bool {
        let model = self.model;
        let text_rows = text_panel::statement_height(text, area.width);
        let [top, mut picture] = Layout::vertical([Length(text_rows), Fill(1)]).areas(area);
        let is_whole = text_panel::draw_statement(text, top, buf);
        if let Some(grid) = VoteGrid::for_focused_slot(model) {
            let size = grid.min_size();
            let [above, below] = Layout::vertical([Length(size.height), Fill(1)]).areas(picture);
            if fits_as_boxes(model, below) {
                grid.render(above.centered_horizontally(Length(size.width)), buf);
                picture = below;
            }
        }
        if fits_as_boxes(model, picture) {
            ClusterDiagram::new(model).render(picture, buf, clicks);
        }
        is_whole
    }

    fn draw_cluster_and_bottom_panel(
        &self,
        layout: &ScreenLayout,
        mut area: Rect,
        buf: &mut Buffer,
        state: &mut RenderState,
    ) {
        let mut mode = ClusterDisplayMode::Boxes;
        if layout.has_bottom_panel {
            let request = self.panel_space_request(layout.header.width);
            if request == PanelSpaceRequest::Maximized {
                return self.draw_menu_or_bottom_panel(area, buf, state);
            }
            let panel;
            ([area, panel], mode) = split_off_bottom_panel(self.model, area);
            self.draw_menu_or_bottom_panel(panel, buf, state);
        } else if self.text.is_none() && layout.side_column.is_none() {
            mode = ClusterDisplayMode::BoxesWithGrids;
        }
        ClusterDiagram::new(self.model)
            .with_display_mode(mode)
            .render(area, buf, &mut state.clicks);
    }

    /// Draws the open menu, or else the grids and the panel.
    fn draw_side_column(&self, column: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let block = Block::new()
            .borders(Borders::LEFT)
            .border_style(DIM)
            .padding(Padding::horizontal(1));
        let area = block.inner(column);
        block.render(column, buf);
        if let Some(overlay @ (Overlay::Picker(_) | Overlay::Options(_) | Overlay::FaultMenu(_))) =
            self.app.overlay()
        {
            menu::draw_overlay(overlay, area, buf, &mut state.clicks);
            return;
        }
        let [grids, tabs, keys] = Layout::vertical([
            Length(panel::grids_height(self.model, area).min(area.height / 2)),
            Fill(1),
            Length(1),
        ])
        .areas(area);
        panel::draw_log_and_vote_grids(self.model, grids, buf);
        TabbedPanel::new(self.model, self.side_panel_state(tabs.width)).render(tabs, buf, state);
        HintRow::for_panel().render(keys, buf, &mut state.clicks);
    }

    /// Returns the state of the panel below the grids, which shows the sequence diagram by default
    /// if it is `width` columns wide and that is enough.
    fn side_panel_state(&self, width: u16) -> PanelState {
        let panel = *self.app.panel_state();
        let is_default = panel.tab == PanelTab::Events && panel.size == PanelSize::Automatic;
        let tab = match panel.tab {
            _ if is_default && width >= MIN_WIDTH_FOR_DEFAULT_SEQUENCE => PanelTab::Sequence,
            PanelTab::Log => PanelTab::Events,
            tab => tab,
        };
        PanelState {
            tab,
            is_below_grids: true,
            ..panel
        }
    }

    /// Draws the open menu, or else the panel.
    fn draw_menu_or_bottom_panel(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let area = area.inner(Margin::new(1, 0));
        match self.app.overlay() {
            Some(overlay @ (Overlay::Picker(_) | Overlay::Options(_))) => {
                menu::draw_overlay(overlay, area, buf, &mut state.clicks);
            }
            _ => {
                let panel = PanelState {
                    is_below_grids: false,
                    ..*self.app.panel_state()
                };
                TabbedPanel::new(self.model, panel).render(area, buf, state);
            }
        }
    }
}

/// Returns `true` if a screen of `size` shows the whole title and text of the open lesson frame.
pub fn lesson_frame_fits(app: &App, (width, height): (u16, u16)) -> bool {
    let mut buf = Buffer::empty(Rect::new(0, 0, width, height));
    let text_fits =
        super::draw(app, DisplayOptions::default(), buf.area, &mut buf).shows_whole_text;
    let heading = app.heading();
    text_fits && display_width(&format!(" {}  {} ", heading.title, heading.position)) <= width
}
