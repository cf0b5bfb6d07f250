//! The screen as separate sections, for phones.
//!
//! The cluster is still drawn as a diagram. Everything else is text that the host lays out and
//! scrolls.

use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use ratatui::text::Line;
use ratatui::widgets::{StatefulWidget, Widget};

use super::cluster::{ClusterDiagram, TableBorder};
use super::grids::VoteGrid;
use super::panel::TabbedPanel;
use super::text::{buffer_to_string, draw_lines, highlight_notation, message_line};
use super::theme::{BOLD, DIM, DisplayOptions, PLAIN};
use super::{
    ClickAreas, RenderState, STANDARD_SCREEN_SIZE, cluster, help, home, menu, status_lines,
    text_panel,
};
use crate::app::{App, ClickTarget, Overlay, PanelSize, PanelState, RunViewModel, StatusLineTopic};

/// Maximum height of a section.
const MAX_ROWS: u16 = 200;
/// The width of a section whose lines the host wraps.
const UNWRAPPED_WIDTH: u16 = 600;
const PANEL_ROWS: u16 = 24;

/// A section of text in the narrow layout.
pub struct NarrowSection {
    /// Its rows.
    pub rows: Buffer,
    /// Its clickable areas.
    pub targets: ClickAreas,
    /// Whether its columns must stay aligned. Otherwise each row is a paragraph to be wrapped.
    pub has_columns: bool,
    /// If it is the panel, its state as drawn. Pass it to [`App::set_panel_state`].
    pub panel: Option<PanelState>,
}

/// Returns the cluster drawn for `size`, or `None` if a menu or a page of text takes its place.
pub fn render_cluster_if_visible(
    app: &App,
    (columns, rows): (u16, u16),
) -> Option<(Buffer, ClickAreas)> {
    // A phone's keyboard leaves no room for both the cluster and a list.
    let has_menu = matches!(app.overlay(), Some(Overlay::Help(_) | Overlay::Picker(_)));
    let model = app
        .view_model()
        .filter(|_| !app.is_screen_blanked() && !has_menu)?;
    let mut size = Size::new(columns, rows);
    if !cluster::fits_as_boxes(&model, Rect::new(0, 0, columns, rows)) {
        size.height = rows.max(cluster::tables_height(&model, TableBorder::Rounded));
    }
    let NarrowSection {
        mut rows, targets, ..
    } = NarrowSection::render_fixed_width(size, |area, buf, clicks| {
        ClusterDiagram::new(&model).render(area, buf, clicks);
    });
    let height = buffer_to_string(&rows).lines().count() as u16;
    rows.resize(Rect::new(0, 0, columns, height));
    Some((rows, targets))
}

/// Returns everything but the cluster and the keys. Aligned sections are `width` columns wide.
pub fn render_text_sections(app: &App, width: u16) -> Vec<NarrowSection> {
    if app.is_screen_blanked() {
        return Vec::new();
    }
    let model = app.view_model();
    let mut sections = vec![heading_section(app, model.as_ref())];
    sections.extend(body_sections(app, model.as_ref(), width));
    if let Some(model) = model.filter(|_| app.overlay().is_none())
        && let Some(grid) = VoteGrid::for_focused_slot(&model)
    {
        let size = grid.min_size();
        sections.push(NarrowSection::render_fixed_width(size, |area, buf, _| {
            grid.render(area, buf);
        }));
    }
    sections
}

/// Returns the numbered messages, one per row. A delivered message leaves a gap, so that a second
/// tap doesn't hit another one.
pub fn message_list_section(model: &RunViewModel<'_>) -> NarrowSection {
    let last_digit = model
        .messages()
        .iter()
        .filter_map(|message| model.digit_of(message))
        .max()
        .unwrap_or(0);
    NarrowSection::render_wrappable(
        Size::new(UNWRAPPED_WIDTH, last_digit.into()),
        |area, buf, clicks| {
            for (digit, row) in (1..).zip(area.rows()) {
                let Some(message) = model
                    .messages()
                    .iter()
                    .find(|message| model.digit_of(message) == Some(digit))
                else {
                    draw_lines([Line::styled("·", DIM)], row, buf);
                    continue;
                };
                let envelope = message.envelope;
                let style = if model.is_selected(message) {
                    BOLD.underlined()
                } else {
                    PLAIN
                };
                let mut line = highlight_notation(
                    model,
                    &format!("{digit} {} → {}: ", envelope.from, envelope.to),
                    style,
                );
                line.extend(message_line(model, envelope, row.width));
                draw_lines([line], row, buf);
                clicks.push((row, ClickTarget::Message(envelope.clone())));
            }
        },
    )
}

/// Returns the title, the position and the narration.
fn heading_section(app: &App, model: Option<&RunViewModel<'_>>) -> NarrowSection {
    let heading = app.heading();
    let mut lines = vec![
        Line::styled(heading.title, BOLD),
        Line::from(
            format!("{}  {}", heading.lesson, heading.position)
                .trim()
                .to_owned(),
        ),
    ];
    if let Some(model) = model {
        lines.extend(
            model
                .chosen_headline()
                .map(|text| highlight_notation(model, &text, PLAIN)),
        );
    }
    for line in app.status_lines(model) {
        let text = match line.kind {
            StatusLineTopic::Next | StatusLineTopic::Note | StatusLineTopic::Reminder => {
                format!("{} {}", line.kind.label(), line.text)
            }
            _ => line.text,
        };
        lines.push(match model {
            Some(model) => status_lines::style_status_text(model, line.kind, &text),
            None => Line::styled(text, BOLD),
        });
    }
    lines.retain(|line| line.width() > 0);
    NarrowSection::render_wrappable(
        Size::new(UNWRAPPED_WIDTH, lines.len() as u16),
        |area, buf, _| draw_lines(lines, area, buf),
    )
}

fn body_sections(app: &App, model: Option<&RunViewModel<'_>>, width: u16) -> Vec<NarrowSection> {
    let unwrapped = Size::new(UNWRAPPED_WIDTH, MAX_ROWS);
    let mut sections = Vec::new();
    match (app.overlay(), model) {
        (Some(overlay @ Overlay::Help(_)), ..) => {
            let size = Size::new(help::MIN_WIDTH_FOR_COLUMNS - 1, MAX_ROWS);
            sections.push(NarrowSection::render_wrappable(
                size,
                |area, buf, clicks| {
                    menu::draw_overlay(overlay, area, buf, clicks);
                },
            ));
        }
        (Some(overlay), ..) => {
            let size = Size::new(width.max(STANDARD_SCREEN_SIZE.0), MAX_ROWS);
            sections.push(NarrowSection::render_wrappable(
                size,
                |area, buf, clicks| {
                    menu::draw_without_details(overlay, area, buf, clicks);
                },
            ));
        }
        (None, None) => {
            sections.push(NarrowSection::render_wrappable(
                unwrapped,
                |area, buf, clicks| {
                    home::draw_menu_as_list(app, area, buf, clicks);
                },
            ));
        }
        (None, Some(model)) if app.panel_state().size != PanelSize::Automatic => {
            sections.push(panel_section(app, model, width));
        }
        (None, Some(_)) => {
            sections.extend(app.text_panel().map(|text| {
                let size = Size::new(
                    UNWRAPPED_WIDTH,
                    text_panel::text_and_choices_height(&text, UNWRAPPED_WIDTH),
                );
                NarrowSection::render_wrappable(size, |area, buf, clicks| {
                    text_panel::draw_text_and_choices(&text, area, buf, clicks);
                })
            }));
        }
    }
    sections
}

fn panel_section(app: &App, model: &RunViewModel<'_>, width: u16) -> NarrowSection {
    let mut state = RenderState::new(app);
    let section =
        NarrowSection::render_fixed_width(Size::new(width, PANEL_ROWS), |area, buf, _| {
            TabbedPanel::new(model, *app.panel_state()).render(area, buf, &mut state);
        });
    NarrowSection {
        targets: state.clicks,
        panel: Some(state.panel),
        ..section
    }
}

impl NarrowSection {
    /// Draws a section whose rows the host may wrap.
    fn render_wrappable(size: Size, draw: impl FnOnce(Rect, &mut Buffer, &mut ClickAreas)) -> Self {
        let mut rows = Buffer::empty(Rect::new(0, 0, size.width, size.height));
        let mut targets = Vec::new();
        draw(rows.area, &mut rows, &mut targets);
        DisplayOptions::default().apply_to_buffer(&mut rows);
        Self {
            rows,
            targets,
            has_columns: false,
            panel: None,
        }
    }

    /// Draws a section whose columns must stay aligned.
    fn render_fixed_width(
        size: Size,
        draw: impl FnOnce(Rect, &mut Buffer, &mut ClickAreas),
    ) -> Self {
        Self {
            has_columns: true,
            ..Self::render_wrappable(size, draw)
        }
    }
}
