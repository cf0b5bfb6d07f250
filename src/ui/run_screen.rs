//! A screen that shows a run: the sandbox, a slide, a lesson or a task.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect, Size};
use ratatui::widgets::{Block, Borders, Clear, Padding, StatefulWidget, Widget};

use crate::app::{App, Overlay, PanelSize, RunViewModel, TextPanel};
use crate::narration::HideableConcept;

use super::cluster::{ClusterDiagram, ClusterDisplayMode};
use super::header::{self, Header};
use super::key_bar::{HintRow, KeyBar};
use super::layout::{FooterHeights, PanelSpaceRequest, ScreenLayout, side_column_width};
use super::panel::{self, TabbedPanel};
use super::text::display_width;
use super::text_panel::{self, TextPanelFit};
use super::theme::DIM;
use super::{ClickAreas, RenderState, menu, status_narration};

/// Minimum screen height for a third line of narration.
const MIN_HEIGHT_FOR_NOTE: u16 = 30;
/// The header, the narration and the key bar around a page of text.
const ROWS_AROUND_PAGE: u16 = 3;

pub(super) struct RunWidget<'a> {
    app: &'a App,
    model: &'a RunViewModel<'a>,
    text: Option<TextPanel>,
}

impl StatefulWidget for RunWidget<'_> {
    type State = RenderState;

    fn render(self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let (app, model) = (self.app, self.model);
        let layout = self.layout(area);
        Header { app, model }.render(layout.header, buf);
        self.draw_cluster_and_text(&layout, buf, &mut state.clicks);
        if let Some(column) = layout.side_column {
            self.draw_side_column(column, buf, state);
        }
        if let Some(panel) = layout.bottom_panel {
            self.draw_menu_or_bottom_panel(panel, buf, state);
        }
        self.draw_footer(&layout, buf, &mut state.clicks);
    }
}

impl<'a> RunWidget<'a> {
    pub(super) fn new(app: &'a App, model: &'a RunViewModel<'a>) -> Self {
        let text = app.top_screen().text_panel();
        Self { app, model, text }
    }

    fn layout(&self, area: Rect) -> ScreenLayout {
        let model = self.model;
        let dock = self.panel_space_request(area.width);
        let side_width =
            side_column_width(model, area.width).filter(|_| dock == PanelSpaceRequest::Required);
        let text_size = Size::new(area.width - side_width.unwrap_or(0), area.height);
        let rows = match &self.text {
            Some(text) => FooterHeights {
                status: 1 + u16::from(model.is_interactive()),
                text: TextPanelFit::new(model, text, text_size).height,
                keys: 1,
            },
            None => FooterHeights {
                status: 2 + u16::from(area.height >= MIN_HEIGHT_FOR_NOTE),
                text: 0,
                keys: 2,
            },
        };
        ScreenLayout::new(model, area, &rows, dock)
    }

    fn panel_space_request(&self, screen_width: u16) -> PanelSpaceRequest {
        let has_side_column = side_column_width(self.model, screen_width).is_some();
        let shows_details = self.model.view.shows_concept(HideableConcept::Details);
        match (
            self.app.overlay(),
            self.app.effective_panel_tab_and_size().1,
        ) {
            (Some(Overlay::Picker(picker)), _) if menu::picker_needs_full_width(picker) => {
                PanelSpaceRequest::Maximized
            }
            (Some(Overlay::Picker(_) | Overlay::Options(_)), _) => PanelSpaceRequest::Required,
            (Some(Overlay::FaultMenu(_)), _) if has_side_column => PanelSpaceRequest::Required,
            _ if !self.app.top_screen().has_interactive_run() => PanelSpaceRequest::Hidden,
            (_, PanelSize::Maximized) => PanelSpaceRequest::Maximized,
            (_, PanelSize::Open) => PanelSpaceRequest::Required,
            // Keep slides and simplified views uncluttered.
            (_, PanelSize::Automatic) if self.text.is_some() || !shows_details => {
                PanelSpaceRequest::Hidden
            }
            (_, PanelSize::Automatic) => PanelSpaceRequest::IfRoom,
        }
    }

    fn draw_cluster_and_text(
        &self,
        layout: &ScreenLayout,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        match &self.text {
            Some(text) if !self.model.has_visible_processes() && layout.bottom_panel.is_none() => {
                let title = self.app.top_screen().heading().title;
                text_panel::draw_text_only_page(
                    &title,
                    text,
                    layout.cluster.union(layout.text),
                    buf,
                    clicks,
                );
            }
            Some(text) => {
                self.draw_cluster(layout, buf, clicks);
                text_panel::draw(self.model, text, layout.text, buf, clicks);
            }
            None => self.draw_cluster(layout, buf, clicks),
        }
    }

    fn draw_cluster(&self, layout: &ScreenLayout, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let form = if layout.uses_tables {
            ClusterDisplayMode::Tables
        } else if self.text.is_none() && layout.side_column.is_none() {
            ClusterDisplayMode::BoxesWithGrids
        } else {
            ClusterDisplayMode::Boxes
        };
        ClusterDiagram::new(self.model)
            .with_display_mode(form)
            .render(layout.cluster, buf, clicks);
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
            Constraint::Length(panel::grids_height(self.model, area).min(area.height / 2)),
            Constraint::Fill(1),
            Constraint::Length(1),
        ])
        .areas(area);
        panel::draw_log_and_vote_grids(self.model, grids, buf);
        TabbedPanel::new(self.app, self.model).render(tabs, buf, state);
        HintRow::for_panel().render(keys, buf, &mut state.clicks);
    }

    /// Draws the open menu, or else the panel.
    fn draw_menu_or_bottom_panel(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let area = area.inner(Margin::new(1, 0));
        match self.app.overlay() {
            Some(overlay @ (Overlay::Picker(_) | Overlay::Options(_))) => {
                menu::draw_overlay(overlay, area, buf, &mut state.clicks);
            }
            _ => TabbedPanel::new(self.app, self.model).render(area, buf, state),
        }
    }

    /// Draws the narration and the key bar, or a fault menu that has no side column to go in.
    fn draw_footer(&self, layout: &ScreenLayout, buf: &mut Buffer, clicks: &mut ClickAreas) {
        if let Some(Overlay::FaultMenu(menu)) = self.app.overlay()
            && layout.side_column.is_none()
        {
            let footer = layout.status.union(layout.keys);
            Clear.render(footer, buf);
            clicks.retain(|(area, _)| !area.intersects(footer));
            menu::draw_compact_fault_menu(menu, footer, buf, clicks);
            return;
        }
        KeyBar(self.app).render(layout.keys, buf, clicks);
        status_narration::draw(self.app, self.model, layout, buf);
    }
}

/// Returns `true` if a screen of `size` shows the whole title and text of the open lesson frame.
pub fn lesson_frame_fits(app: &App, (width, height): (u16, u16)) -> bool {
    let (Some(model), Some(text)) = (app.view_model(), app.top_screen().text_panel()) else {
        return true;
    };
    let text_fits = if model.has_visible_processes() {
        TextPanelFit::new(&model, &text, Size::new(width, height)).is_complete
    } else {
        text_panel::text_only_page_fits(&text, Size::new(width, height - ROWS_AROUND_PAGE))
    };
    let title_room = width.saturating_sub(header::MIN_POSITION_WIDTH);
    text_fits && display_width(&app.top_screen().heading().title) <= title_room
}
