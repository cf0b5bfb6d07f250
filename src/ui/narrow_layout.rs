//! The screen in two parts, where 80 columns can't be read: the cluster, and the text, which may be as long as it likes.

use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Paragraph, Widget};

use crate::app::{App, ClickTarget, Layer, RunViewModel};
use crate::narration::message_text;
use crate::protocol::ProcessId;
use crate::sim::Envelope;

use super::style::{BOLD, DIM, SELECTED, highlight_commands_and_ballots};
use super::{
    ClickAreas, DisplayOptions, MIN_SCREEN_SIZE, RunScreenWidget, bottom_panel, cluster,
    draw_without_cluster, picker, run_screen, topmost_run_layer, vote_table,
};

/// No picture and no text has more rows.
const MOST_ROWS: u16 = 200;

/// The columns of a paragraph that isn't broken yet.
const LONGEST: u16 = 600;

/// The cluster in a picture that is so wide: on a phone as high as it must be, and else no higher than this. `None` where a page
/// takes its place.
pub fn picture(app: &App, (columns, rows): (u16, u16)) -> Option<(Buffer, ClickAreas)> {
    // A phone's keyboard leaves no room for both the picture and a list.
    let has_picture = match app.top_layer() {
        Layer::Lesson(_) | Layer::Run(_) => !bottom_panel::shows_sequence_diagram(app.top_layer()),
        Layer::Search(_) | Layer::StudentTest(_) => true,
        _ => false,
    };
    if app.is_screen_blank || !has_picture {
        return None;
    }
    let picture = app.view_model()?;
    let mut area = Rect::new(0, 0, columns, rows);
    if cluster::is_on_phone(area) {
        // Many boxes below each other can be higher than the screen: the page scrolls.
        area.height = rows.max(MOST_ROWS);
    }
    let mut targets = Vec::new();
    let mut buffer = Buffer::empty(area);
    cluster::draw(&picture, area, &mut buffer, &mut targets);
    // The text has the rest of the screen.
    area.height = super::buffer_to_string(&buffer).lines().count() as u16;
    buffer.resize(area);
    DisplayOptions::default().apply(&mut buffer);
    Some((buffer, targets))
}

/// A part of the text: the news, a page or the board.
pub struct NarrowSection {
    /// Its rows.
    pub rows: Buffer,
    /// What can be chosen in it.
    pub targets: ClickAreas,
    /// Whether its columns belong together. Otherwise each row is a paragraph, whose lines the page breaks.
    pub has_columns: bool,
}

/// Everything else but the keys: where one is, the news, what the top layer says, and the board. Columns are at least so wide.
pub fn text(app: &App, width: u16) -> Vec<NarrowSection> {
    if app.is_screen_blank {
        return Vec::new();
    }
    let picture = app.view_model();
    let mut parts = vec![heading(app, picture.as_ref()), page(app, width)];
    if let Some(picture) = &picture
        && let Layer::Lesson(_) | Layer::Run(_) = app.top_layer()
        && let Some(board) = picture.vote_table()
    {
        let columns = width.max(vote_table::width(picture, &board, MIN_SCREEN_SIZE.0));
        let size = Size::new(columns, MIN_SCREEN_SIZE.1);
        parts.push(part(size, true, |area, buffer, _| {
            vote_table::draw(picture, &board, area, buffer);
        }));
    }
    parts
}

/// Where one is, and the news.
fn heading(app: &App, picture: Option<&RunViewModel<'_>>) -> NarrowSection {
    let notice = app.notice.as_deref();
    let mut lines = Vec::new();
    if let Some(picture) = picture {
        let screen = RunScreenWidget {
            top: app.top_layer(),
            run: topmost_run_layer(app),
            picture,
            notice,
        };
        lines.extend(screen.title());
        lines.push(screen.state(LONGEST.into()));
        lines.retain(|line| line.width() > 0);
    }
    if let Some(notice) = notice {
        lines.push(Line::styled(notice.to_owned(), BOLD));
    } else if let Some(picture) = picture {
        lines.push(run_screen::news(picture, str::to_owned));
    }
    let size = Size::new(LONGEST, lines.len() as u16);
    part(size, false, |area, buffer, _| {
        Paragraph::new(lines).render(area, buffer);
    })
}

/// What the top layer says.
fn page(app: &App, width: u16) -> NarrowSection {
    let has_columns = match app.top_layer() {
        Layer::TextViewer(text) => text.lines.iter().any(|(bold, _)| !bold.is_empty()),
        Layer::BuildPaxos(_) => true,
        top => bottom_panel::shows_sequence_diagram(top),
    };
    let columns = if has_columns { width } else { LONGEST };
    let size = Size::new(columns, MOST_ROWS);
    part(size, has_columns, |area, buffer, targets| {
        match app.top_layer() {
            // A tap chooses at once: nobody would read what stands beside a line.
            Layer::Picker(list) => picker::draw_picker_list(list, area, buffer, targets),
            _ => draw_without_cluster(app, area, buffer, targets),
        }
    })
}

/// The messages that digits deliver, a row each, in the picture's words: `1 L0 → A0: accept Ann?`. One that has arrived leaves a
/// gap, so that the next tap doesn't hit another one.
pub fn messages(picture: &RunViewModel<'_>) -> NarrowSection {
    let last = picture.digit_keys.iter().rposition(Option::is_some);
    let count = last.map_or(0, |last| last + 1);
    let size = Size::new(LONGEST, count as u16);
    part(size, false, |area, buffer, targets| {
        for (at, row) in area.rows().enumerate() {
            let Some(envelope) = picture.digit_keys[at] else {
                Line::styled("·", DIM).render(row, buffer);
                continue;
            };
            let mut style = Style::new();
            if picture.next_message == Some(envelope) {
                style = SELECTED;
            }
            let text = format!("{} {}", at + 1, words(picture, envelope));
            highlight_commands_and_ballots(&text, &picture.view, style).render(row, buffer);
            targets.push((row, ClickTarget::Message(envelope.clone())));
        }
    })
}

/// `L0 → A0: accept Ann?`
fn words(picture: &RunViewModel<'_>, envelope: &Envelope) -> String {
    let Envelope { from, to, .. } = envelope;
    let said = message_text(&picture.view, picture.run.world(), envelope);
    match from {
        ProcessId::Client(_) => format!("→ {to}: {said}"),
        _ => format!("{from} → {to}: {said}"),
    }
}

fn part(
    size: Size,
    has_columns: bool,
    draw: impl FnOnce(Rect, &mut Buffer, &mut ClickAreas),
) -> NarrowSection {
    let area = Rect::new(0, 0, size.width, size.height);
    let mut rows = Buffer::empty(area);
    let mut targets = Vec::new();
    draw(area, &mut rows, &mut targets);
    DisplayOptions::default().apply(&mut rows);
    NarrowSection {
        rows,
        targets,
        has_columns,
    }
}
