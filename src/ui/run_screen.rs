//! A screen that shows a run: the sandbox, a slide, a lesson, a task or an exam question.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect, Size};
use ratatui::text::Line;
use ratatui::widgets::{Block, Borders, Clear, Padding, StatefulWidget, Widget};

use crate::app::{App, Overlay, PanelSize, RunViewModel, Screen, TextPanel};

use super::highlight::{highlight, highlight_prose};
use super::layout::{Dock, Rows, ScreenLayout, side_column_width};
use super::panel::TabbedPanel;
use super::text::{columns, draw_lines, nth_row, truncate};
use super::text_panel::TextPanelLayout;
use super::theme::{DIM, PLAIN};
use super::{
    ClickAreas, RenderState, cluster, grids, header, key_bar, menu, panel, status, text_panel,
};

/// Minimum screen height for a third line of narration.
const MIN_HEIGHT_FOR_NOTE: u16 = 30;
/// The width of the grids next to the boxes, for up to three acceptors.
const INSET_GRID_WIDTH: u16 = 25;

pub(super) fn draw(
    app: &App,
    model: &RunViewModel<'_>,
    area: Rect,
    buf: &mut Buffer,
    state: &mut RenderState,
) {
    let text = app.screen().text_panel();
    let layout = screen_layout(app, model, text.as_ref(), area);
    header::draw(app, model, layout.header, buf);
    match &text {
        Some(text) if !model.has_cluster() && layout.bottom_panel.is_none() => {
            let page = layout.cluster.union(layout.text);
            text_panel::draw_page(
                &app.screen().heading().title,
                text,
                page,
                buf,
                &mut state.clicks,
            );
        }
        Some(text) => {
            draw_cluster(app, model, &layout, false, buf, &mut state.clicks);
            text_panel::draw(model, text, layout.text, buf, &mut state.clicks);
        }
        None => draw_cluster(app, model, &layout, true, buf, &mut state.clicks),
    }
    draw_dock(app, model, &layout, buf, state);
    match app.overlay() {
        Some(Overlay::FaultMenu(menu)) if layout.side_column.is_none() => {
            let below_cluster = layout.status.union(layout.keys);
            Clear.render(below_cluster, buf);
            state
                .clicks
                .retain(|(area, _)| !area.intersects(below_cluster));
            menu::draw_compact_fault_menu(menu, below_cluster, buf, &mut state.clicks);
        }
        _ => {
            key_bar::draw(app, layout.keys, buf, &mut state.clicks);
            status::draw(app, model, &layout, buf);
        }
    }
}

/// Returns `true` if a screen of `size` shows the whole title and text of the open lesson frame.
pub fn fits(app: &App, (width, height): (u16, u16)) -> bool {
    let (Some(model), Some(text)) = (app.view_model(), app.screen().text_panel()) else {
        return true;
    };
    let area = Rect::new(0, 0, width, height);
    let text_fits = if model.has_cluster() {
        TextPanelLayout::new(&model, &text, area.as_size()).is_complete
    } else {
        text_panel::page_fits(&text, Size::new(width, height - 3))
    };
    let title_room = width.saturating_sub(header::MIN_POSITION_WIDTH);
    text_fits && columns(&app.screen().heading().title) <= title_room
}

fn screen_layout(
    app: &App,
    model: &RunViewModel<'_>,
    text: Option<&TextPanel>,
    area: Rect,
) -> ScreenLayout {
    let is_tall = area.height >= MIN_HEIGHT_FOR_NOTE;
    let dock = dock(app, model, text.is_some(), area.width);
    let side_width = side_column_width(model, area.width).filter(|_| dock == Dock::Required);
    let text_size = Size::new(area.width - side_width.unwrap_or(0), area.height);
    let rows = Rows {
        status: match text {
            Some(_) => 1 + u16::from(model.is_interactive()),
            None => 2 + u16::from(is_tall),
        },
        text: text.map_or(0, |text| {
            TextPanelLayout::new(model, text, text_size).height
        }),
        keys: if text.is_some() { 1 } else { 2 },
    };
    ScreenLayout::new(model, area, &rows, dock)
}

fn dock(app: &App, model: &RunViewModel<'_>, has_text: bool, width: u16) -> Dock {
    let has_side_column = side_column_width(model, width).is_some();
    match (app.overlay(), app.panel_request().1) {
        (Some(Overlay::Picker(picker)), _) if menu::needs_full_width(picker) => Dock::Maximized,
        (Some(Overlay::Picker(_) | Overlay::Options(_)), _) => Dock::Required,
        (Some(Overlay::FaultMenu(_)), _) if has_side_column => Dock::Required,
        _ if !app.screen().accepts_injections() => Dock::Hidden,
        (_, PanelSize::Maximized) => Dock::Maximized,
        (_, PanelSize::Open) => Dock::Required,
        // A projector needs calm.
        (_, PanelSize::Automatic) if has_text || !model.view.shows_everything() => Dock::Hidden,
        (_, PanelSize::Automatic) => Dock::IfRoom,
    }
}

fn draw_cluster(
    app: &App,
    model: &RunViewModel<'_>,
    layout: &ScreenLayout,
    wants_grids: bool,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let area = layout.cluster;
    if let Screen::Exam(exam) = app.screen()
        && !exam.is_fully_drawable()
    {
        let lines = exam
            .question()
            .lines
            .iter()
            .map(|line| highlight_prose(line, PLAIN));
        draw_lines(lines, area.inner(Margin::new(1, 1)), buf);
        return;
    }
    if layout.is_folded {
        cluster::draw_folded(model, area, buf, clicks);
        return;
    }
    let extra_acceptors = (model.world().cluster().acceptors().count() as u16).saturating_sub(3);
    let grid_width = (wants_grids && layout.side_column.is_none())
        .then_some(INSET_GRID_WIDTH + 3 * extra_acceptors);
    if let Some([upper, lower]) = cluster::draw_with_grids(model, grid_width, area, buf, clicks) {
        draw_inset_grids(model, upper, lower, buf);
    }
}

/// Draws the log grid next to the replicas, and the vote grid or the metrics next to the leaders.
fn draw_inset_grids(model: &RunViewModel<'_>, upper: Rect, lower: Rect, buf: &mut Buffer) {
    let padded = Block::new().padding(Padding::horizontal(1));
    let (upper, lower) = (padded.inner(upper), padded.inner(lower));
    let mut lines = vec![highlight(
        model,
        &model.chosen_headline().unwrap_or_default(),
        PLAIN,
    )];
    lines.extend(grids::log_grid(
        model,
        Size::new(
            upper.width,
            (upper.height - 1).min(grids::log_grid_height(model) - 2),
        ),
    ));
    let footers = [
        grids::log_legend(model, upper.width),
        newest_command_line(model, upper.width),
    ];
    lines.extend(footers.into_iter().flatten());
    draw_lines(lines, upper, buf);

    if model.run.clock().is_some() {
        panel::draw_compact_metrics(model, lower, buf);
    } else if let Some(table) = model.vote_table() {
        let area = Rect {
            y: lower.y + 1,
            height: lower.height - 1,
            ..lower
        };
        draw_lines(grids::vote_grid(model, &table, area.as_size()), area, buf);
    }
}

/// Returns the newest command with its operation, such as `B = put k1 v2`.
fn newest_command_line(model: &RunViewModel<'_>, width: u16) -> Option<Line<'static>> {
    let id = model.newest_command()?;
    let operation = &model.world().context().command(id)?.op;
    let text = format!("{} = {operation}", model.view.command_name(id));
    Some(highlight(model, &truncate(&text, width), PLAIN))
}

/// Draws the open menu or the panel, either in the side column or below the cluster.
fn draw_dock(
    app: &App,
    model: &RunViewModel<'_>,
    layout: &ScreenLayout,
    buf: &mut Buffer,
    state: &mut RenderState,
) {
    let area = match (layout.side_column, layout.bottom_panel) {
        (Some(column), _) => {
            let rule = Block::new()
                .borders(Borders::LEFT)
                .border_style(DIM)
                .padding(Padding::horizontal(1));
            let inner = rule.inner(column);
            rule.render(column, buf);
            inner
        }
        (None, Some(panel)) => panel.inner(Margin::new(1, 0)),
        (None, None) => return,
    };
    match app.overlay() {
        Some(overlay @ (Overlay::Picker(_) | Overlay::Options(_))) => {
            menu::draw(overlay, area, buf, &mut state.clicks);
        }
        Some(overlay @ Overlay::FaultMenu(_)) if layout.side_column.is_some() => {
            menu::draw(overlay, area, buf, &mut state.clicks);
        }
        _ if layout.side_column.is_some() => {
            let grid_rows = panel::grids_height(model, area).min(area.height / 2);
            let [grids, tabs, hint] = Layout::vertical([
                Constraint::Length(grid_rows),
                Constraint::Fill(1),
                Constraint::Length(1),
            ])
            .areas(area);
            panel::draw_grids(model, grids, buf);
            TabbedPanel::new(app, model).render(tabs, buf, state);
            key_bar::draw_panel_keys(nth_row(hint, 0), buf, &mut state.clicks);
        }
        _ => TabbedPanel::new(app, model).render(area, buf, state),
    }
}
