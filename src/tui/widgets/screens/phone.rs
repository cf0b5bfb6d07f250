//! The screen as separate *sections*, for phones.
//!
//! ```text
//! ╭ Acceptor A0 ──╮╭ Acceptor A1 ──╮     render_cluster_if_visible
//! ╰───────────────╯╰───────────────╯
//! Sandbox   ✓ safe  ✓ can decide         render_text_sections: the title,
//! Next: A0 receives p1a(0.0) from L0.    the narration, and a body such as a menu
//! 1 L0 → A0: p1a(0.0) next               render_tap_targets: what a tap can pick
//! ```
//!
//! The cluster is still drawn as a diagram. Everything else is text that the browser lays out and
//! scrolls.

use std::collections::BTreeMap;

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Layout, Rect, Size};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::home;
use crate::engine::protocol::MessageKind;
use crate::engine::sim::Machine;
use crate::tui::app::{App, ClickTarget, Overlay, PanelSize, PanelTab, Session, TextPanel};
use crate::tui::scene::picture::{MessageState, MessageView};
use crate::tui::scene::{Scene, StatusLineTopic};
use crate::tui::widgets::charts::grids::{log_grid, min_log_grid_height};
use crate::tui::widgets::charts::reports::report_table;
use crate::tui::widgets::cluster::TableBorder;
use crate::tui::widgets::header::verdict_spans;
use crate::tui::widgets::highlight::highlight_notation;
use crate::tui::widgets::sequence::in_panel::message_line;
use crate::tui::widgets::status_lines::style_status_text;
use crate::tui::widgets::text::{blank_buffer, buffer_to_string, display_width, draw_lines};
use crate::tui::widgets::theme::{BOLD, DIM, DisplayOptions, FAULT, PLAIN};
use crate::tui::widgets::{
    ClickAreas, STANDARD_SCREEN_SIZE, cluster, help, main_content, menu, panel, text_panel,
};

/// Maximum height of a section.
const MAX_ROWS: u16 = 200;
/// The width of a section whose lines the browser will wrap. It is very large, so that the lines
/// aren't wrapped or cut off before the browser gets them.
const WIDTH_BEFORE_WRAPPING: u16 = 600;
const PANEL_ROWS: u16 = 24;
/// The height of a panel that lists steps. It is small so that the whole list fits on the screen
/// below the cluster. Otherwise the current step, which is near the end of the list, would be out
/// of view.
const STEP_LIST_PANEL_ROWS: u16 = 9;
/// The maximum width of a short choice. Such a choice fits on two lines in a half-width button.
const MAX_SHORT_CHOICE_WIDTH: u16 = 26;

/// A section of a phone's screen.
pub struct PhoneSection {
    /// Its rows.
    pub rows: Buffer,
    /// Its clickable areas.
    pub targets: ClickAreas,
    /// Whether its columns must stay aligned. Otherwise each row is a paragraph to be wrapped.
    pub has_aligned_columns: bool,
    /// The indices of the rows that hold a block of code. Their columns must stay aligned, even if
    /// the other rows are wrapped.
    pub code_rows: Vec<usize>,
    /// Whether its clickable rows are short enough to be laid out in two columns.
    pub has_short_buttons: bool,
    /// The clamped scroll position, if this section is the tabbed panel. Pass it to
    /// [`App::set_panel_fit_and_scroll`].
    pub panel_scroll: Option<isize>,
    /// Whether this section narrates the student's last step in a task, and so should be scrolled
    /// into view. This is `false` after a mistake, because the explanation of the mistake matters
    /// more.
    pub narrates_task_step: bool,
}

/// Returns the cluster, drawn for the given number of columns and rows. For a page that has only
/// text, the buffer has no rows. Returns `None` if the help, a list, the fault menu or the home
/// screen replaces the cluster, or if the screen is blanked.
pub fn render_cluster_if_visible(
    app: &App,
    (columns, rows): (u16, u16),
) -> Option<(Buffer, ClickAreas)> {
    if is_cluster_replaced_by_menu(app) || app.is_screen_blanked() {
        return None;
    }
    let scene = app.scene_to_draw()?;
    let mut size = Size::new(columns, rows);
    if !cluster::fits_as_boxes(&scene.picture, Rect::new(0, 0, columns, rows)) {
        size.height = rows.max(cluster::tables_height(&scene.picture, TableBorder::Rounded));
    }
    if scene.has_code_or_log_panel() {
        size.height = rows.max(main_content::CodeAndLogPanels::height_with_boxes(&scene, size));
    }
    let PhoneSection { mut rows, mut targets, .. } =
        PhoneSection::render_fixed_width(size, |area, buf, clicks| {
            main_content::draw(&scene, area, buf, clicks);
        });
    let text = buffer_to_string(&rows);
    // On a page with a question, remove the blank rows above the boxes to make room for the
    // choices. Other screens keep those rows, so that nothing moves when a message appears in them.
    let frame = app.session().and_then(Session::frame);
    let top = match frame.and_then(|frame| frame.page_spec().question()) {
        Some(_) => text.lines().take_while(|line| line.is_empty()).count(),
        None => 0,
    };
    rows.content.drain(..top * usize::from(columns));
    rows.resize(Rect::new(0, 0, columns, (text.lines().count() - top) as u16));
    for (area, _) in &mut targets {
        area.y = area.y.saturating_sub(top as u16);
    }
    Some((rows, targets))
}

/// Returns `true` if the open menu needs the cluster's space, because the menu is long or has to
/// share the screen with a phone's keyboard.
const fn is_cluster_replaced_by_menu(app: &App) -> bool {
    matches!(app.overlay(), Some(Overlay::Help(_) | Overlay::Picker(_) | Overlay::FaultMenu(_)))
}

/// Renders every section except the cluster and the keys. `width` is the width that is available to
/// sections whose columns must stay aligned.
pub fn render_text_sections(app: &App, width: u16) -> Vec<PhoneSection> {
    if app.is_screen_blanked() {
        return Vec::new();
    }
    let scene = app.scene_to_draw();
    let mut sections = vec![
        title_section(app, scene.as_ref(), width),
        narration_section(app, scene.as_ref().filter(|_| app.overlay().is_none())),
    ];
    if let Some(body) = body_section(app, scene.as_ref(), width) {
        // Put an open task or panel before the narration, so that the user sees it without
        // scrolling.
        let index = if is_body_above_narration(app) { 1 } else { 2 };
        sections.insert(index, body);
    }
    let Some(scene) = scene.filter(|_| app.overlay().is_none()) else {
        return sections;
    };
    if scene.shows_log_grid {
        let size = Size::new(width, min_log_grid_height(&scene.run_view));
        sections.push(PhoneSection::render_fixed_width(size, |area, buf, _| {
            log_grid(&scene.run_view, size).render(area, buf);
        }));
    }
    sections.extend(votes_section(app, &scene, width));
    sections
}

/// Returns the first of these that exists: the votes that the model checker has ruled out, the
/// table of reports, or the vote grid.
fn votes_section(app: &App, scene: &Scene<'_>, width: u16) -> Option<PhoneSection> {
    if app.unreachable_votes().is_none()
        && let Some(table) = report_table(scene, scene.shows_log_grid, Size::new(width, MAX_ROWS))
    {
        let size = Size::new(width, table.height() as u16);
        return Some(PhoneSection::render_fixed_width(size, |area, buf, _| {
            table.render(area, buf);
        }));
    }
    let grid = app.unreachable_votes().or(scene.votes.as_ref())?;
    Some(PhoneSection::render_fixed_width(grid.min_size(), |area, buf, _| grid.render(area, buf)))
}

/// Returns a list of what the user can tap. If a prompt asks for a node, for example to crash it,
/// the list has the nodes. Otherwise it has the messages. Returns `None` if there is no list to
/// show.
pub fn render_tap_targets(app: &App) -> Option<PhoneSection> {
    match app.overlay() {
        Some(Overlay::TargetPrompt(prompt)) if !prompt.nodes().is_empty() => {
            Some(node_list_section(prompt.nodes()))
        }
        Some(Overlay::TargetPrompt(_)) => {
            // List the messages without a digit too. A message that can't be delivered gets no
            // digit, but the user may still want to drop it.
            let scene = app.scene()?;
            let mut rows = numbered_messages(&scene);
            rows.extend(unnumbered_messages(&scene).map(Some));
            Some(message_list_section(&scene, &rows))
        }
        None if app.unreachable_votes().is_some() => None,
        None if is_in_task(app) => {
            // List the deliverable messages even if they have no digit. There are only nine digits,
            // and the task's solution may need a tenth message.
            let scene = app.scene()?;
            let is_deliverable =
                |message: &&MessageView<'_>| message.state == MessageState::Deliverable;
            let mut rows = numbered_messages(&scene);
            rows.extend(unnumbered_messages(&scene).filter(is_deliverable).map(Some));
            Some(message_list_section(&scene, &rows))
        }
        // Omit the list while a panel is open, because the panel needs the room. The user can still
        // take a step from the toolbar.
        None if app.session()?.is_interactive() && !has_user_opened_panel(app) => {
            let scene = app.scene()?;
            Some(message_list_section(&scene, &numbered_messages(&scene)))
        }
        Some(_) | None => None,
    }
}

/// Returns a row to tap for each of `nodes`. The rows are needed because a lesson's page may hide a
/// node's box, which the user would otherwise tap.
fn node_list_section(nodes: &[Machine]) -> PhoneSection {
    let size = Size::new(WIDTH_BEFORE_WRAPPING, nodes.len() as u16);
    PhoneSection::render_wrappable(size, |area, buf, clicks| {
        for (node, row) in nodes.iter().sorted().zip(area.rows()) {
            highlight_notation(&node.to_string(), BOLD).render(row, buf);
            let process = node.processes().next();
            clicks.extend(process.map(|process| (row, ClickTarget::Node(process))));
        }
    })
}

/// Returns the messages that have a digit, one per row. An unused digit keeps an empty row, so that
/// the rows don't shift after a delivery. Otherwise a double tap could deliver a second message.
fn numbered_messages<'a>(scene: &'a Scene<'a>) -> Vec<Option<&'a MessageView<'a>>> {
    let by_digit: BTreeMap<_, _> = scene
        .picture
        .messages
        .iter()
        .filter_map(|message| Some((message.digit?, message)))
        .collect();
    let last_digit = by_digit.keys().last().copied().unwrap_or(0);
    (1..=last_digit).map(|digit| by_digit.get(&digit).copied()).collect()
}

fn unnumbered_messages<'a>(scene: &'a Scene<'a>) -> impl Iterator<Item = &'a MessageView<'a>> {
    let messages = scene.picture.messages.iter();
    messages
        .filter(|message| message.is_in_flight() && message.digit.is_none())
        .take(MAX_ROWS.into())
}

fn message_list_section(scene: &Scene<'_>, rows: &[Option<&MessageView<'_>>]) -> PhoneSection {
    let size = Size::new(WIDTH_BEFORE_WRAPPING, rows.len() as u16);
    PhoneSection::render_wrappable(size, |area, buf, clicks| {
        for (message, row) in rows.iter().zip(area.rows()) {
            let Some(message) = message else {
                draw_lines([Line::styled("·", DIM)], row, buf);
                continue;
            };
            let envelope = message.envelope;
            let digit = message.digit.map(|digit| format!("{digit} ")).unwrap_or_default();
            let is_next = message.is_next;
            let style = if is_next { BOLD } else { PLAIN };
            let mut line =
                highlight_notation(&format!("{digit}{} → {}: ", envelope.from, envelope.to), style);
            line.extend(message_line(&scene.run_view, envelope, None, row.width));
            // Keep the browser from wrapping inside a message. Only a p1b may need several lines.
            if envelope.message.kind() != MessageKind::P1b {
                for span in &mut line.spans {
                    span.content = span.content.replace(", ", ",\u{a0}").into();
                }
            }
            if let count @ 1.. = message.merged_slots.len() {
                line.push_span(format!(", then {count} more"));
            }
            line.extend(is_next.then(|| Span::styled(" next", BOLD)));
            draw_lines([line], row, buf);
            clicks.push((row, ClickTarget::Message(envelope.clone())));
        }
    })
}

/// Returns `true` if a task or a panel is open, and no prompt or notice is more urgent.
fn is_body_above_narration(app: &App) -> bool {
    (is_in_task(app) || has_user_opened_panel(app))
        && app.overlay().is_none()
        && app.notice().is_none()
}

fn is_in_task(app: &App) -> bool {
    app.session().is_some_and(Session::has_open_task)
}

fn has_user_opened_panel(app: &App) -> bool {
    app.panel_state().size() != PanelSize::Automatic
}

/// Returns the title, a status, and a warning if the work is not being saved. In a lesson, the
/// status is the position in the lesson. Elsewhere it is the verdicts on safety and progress.
fn title_section(app: &App, scene: Option<&Scene<'_>>, width: u16) -> PhoneSection {
    let heading = app.heading();
    let frame = app.session().and_then(Session::frame);
    // Omit the lesson's name during a question or a task, to save room. Also omit it above the
    // student's result, which already begins with that name.
    let omits_lesson =
        frame.is_some_and(|frame| frame.page_spec().is_exercise() || frame.shows_student_result());
    let lesson = if omits_lesson { String::new() } else { heading.lesson };
    let deliveries_left =
        app.text_panel().and_then(|text| text.deliveries_left).unwrap_or_default();
    // Use no-break spaces, so that the browser can't wrap the line in the middle of "8 of 13".
    let [position, deliveries_left] =
        [heading.position, deliveries_left].map(|count| count.replace(' ', "\u{a0}"));
    let parts = [&lesson, heading.earlier_work, &position, &deliveries_left];
    let status = match scene.filter(|_| frame.is_none()) {
        Some(scene) => Line::from(verdict_spans(scene, WIDTH_BEFORE_WRAPPING)),
        None => Line::from(parts.iter().filter(|part| !part.is_empty()).join(" · ")),
    };
    let title = Span::styled(heading.title, BOLD);
    // Put the verdicts on the title's line only if they fit. After a long title such as "Experiment
    // on slides/31", the line would wrap in the middle of a verdict.
    let has_room_for_verdicts = frame.is_none() && title.width() + status.width() < width.into();
    let mut lines = if is_cluster_replaced_by_menu(app) {
        Vec::new()
    } else if omits_lesson || has_room_for_verdicts {
        vec![chain([title, Span::raw("  ")], status).collect()]
    } else {
        vec![title.into(), status]
    };
    let warning = app.save_error_on_screen().map(|error| format!("Not saved: {error}."));
    lines.extend(warning.map(|text| Line::styled(text, FAULT)));
    PhoneSection::from_paragraphs(lines)
}

/// Returns a headline such as `slot 1: A is chosen`, and the status lines.
fn narration_section(app: &App, scene: Option<&Scene<'_>>) -> PhoneSection {
    let chosen_headline = scene.and_then(|scene| scene.chosen_headline.as_ref());
    let mut lines = Vec::from_iter(chosen_headline.map(|text| highlight_notation(text, PLAIN)));
    let mut status_lines = app.status_lines(scene);
    // Put the notice first, because it may explain why a tap was refused. At the end of the
    // section, the notice could be off the screen.
    status_lines.sort_by_key(|line| line.topic != StatusLineTopic::Notice);
    for line in status_lines {
        let text = match line.topic {
            StatusLineTopic::Next | StatusLineTopic::Note => {
                format!("{} {}", line.topic.label(), line.text)
            }
            _ => line.text,
        };
        lines.extend(text.lines().map(|row| style_status_text(line.topic, row)));
    }
    let open_lesson = app.session().and_then(Session::guide);
    PhoneSection {
        // Don't scroll to the narration while a panel is open. The panel is above the narration and
        // would be scrolled out of view.
        narrates_task_step: !has_user_opened_panel(app)
            && open_lesson.is_some_and(|open_lesson| {
                open_lesson.has_steps_in_task() && open_lesson.mistake().is_none()
            }),
        ..PhoneSection::from_paragraphs(lines)
    }
}

/// Returns the open menu, the home menu, the open panel or the lesson's text, whichever applies
/// first.
fn body_section(app: &App, scene: Option<&Scene<'_>>, width: u16) -> Option<PhoneSection> {
    // Keep showing a task's instruction while a prompt is open, because the instruction may say
    // what to enter. The prompt needs no room in this section.
    let is_prompt =
        matches!(app.overlay(), Some(Overlay::TargetPrompt(_) | Overlay::CommandLine(_)));
    let menu = app.overlay().filter(|_| !(is_prompt && is_in_task(app)));
    Some(match (menu, scene) {
        (Some(overlay), _) => {
            let (standard_width, _) = STANDARD_SCREEN_SIZE;
            let width = match overlay {
                Overlay::Help(_) => help::MIN_WIDTH_FOR_COLUMNS - 1,
                _ => width.max(standard_width),
            };
            let size = Size::new(width, MAX_ROWS);
            let section = PhoneSection::render_wrappable(size, |area, buf, clicks| {
                menu::draw_for_touch_screen(app, overlay, area, buf, clicks);
            });
            PhoneSection { has_short_buttons: matches!(overlay, Overlay::FaultMenu(_)), ..section }
        }
        (None, None) => {
            let size = Size::new(WIDTH_BEFORE_WRAPPING, MAX_ROWS);
            PhoneSection::render_wrappable(size, |area, buf, clicks| {
                home::draw_menu_as_list(app, area, buf, clicks);
            })
        }
        (None, Some(scene)) if has_user_opened_panel(app) => panel_section(app, scene, width),
        (None, Some(_)) => lesson_text_section(&app.text_panel()?, width),
    })
}

/// Returns the text of a lesson. The grade and the explanation come first, because a long text
/// would push them off the screen. For the same reason, once the right answer is shown, the only
/// choices listed are that answer and the selected one.
fn lesson_text_section(text: &TextPanel, width: u16) -> PhoneSection {
    let text = text_panel::without_choices_that_are_ruled_out(text);
    let has_short_buttons =
        text.choices.iter().all(|choice| display_width(&choice.text) <= MAX_SHORT_CHOICE_WIDTH);
    let feedback =
        TextPanel { grade: text.grade, explanation: text.explanation, ..TextPanel::default() };
    let parts = [feedback, TextPanel { grade: None, explanation: String::new(), ..text }];
    let heights = parts
        .each_ref()
        .map(|part| text_panel::text_and_choices_height(part, WIDTH_BEFORE_WRAPPING));
    let size = Size::new(WIDTH_BEFORE_WRAPPING, heights.into_iter().fold(0, u16::saturating_add));
    let mut code_rows = Vec::new();
    let section = PhoneSection::render_wrappable(size, |area, buf, clicks| {
        for (part, area) in parts.iter().zip(Layout::vertical(heights).areas::<2>(area)) {
            text_panel::draw_text_and_choices(part, width, area, buf, clicks);
            let rows_in_part = text_panel::code_rows(part, area.width);
            code_rows.extend(rows_in_part.iter().map(|row| usize::from(area.y) + row));
        }
    });
    PhoneSection { code_rows, has_short_buttons, ..section }
}

fn panel_section(app: &App, scene: &Scene<'_>, width: u16) -> PhoneSection {
    let rows = match app.panel_state().tab() {
        PanelTab::Events | PanelTab::Sequence => STEP_LIST_PANEL_ROWS,
        PanelTab::Code | PanelTab::State | PanelTab::Costs | PanelTab::Log => PANEL_ROWS,
    };
    let (size, mut scroll) = (Size::new(width, rows), 0);
    let mut section = PhoneSection::render_fixed_width(size, |area, buf, clicks| {
        scroll =
            panel::draw(&scene.run_view, *app.panel_state(), app.input_device(), area, buf, clicks);
    });
    section.panel_scroll = Some(scroll);
    section
}

impl PhoneSection {
    /// Returns a section with a paragraph for each of `lines` that isn't empty.
    fn from_paragraphs(mut lines: Vec<Line<'_>>) -> Self {
        lines.retain(|line| line.width() > 0);
        let size = Size::new(WIDTH_BEFORE_WRAPPING, lines.len() as u16);
        Self::render_wrappable(size, |area, buf, _| draw_lines(lines, area, buf))
    }

    /// Draws a section whose rows the browser may wrap.
    fn render_wrappable(size: Size, draw: impl FnOnce(Rect, &mut Buffer, &mut ClickAreas)) -> Self {
        let mut rows = blank_buffer(size);
        let mut targets = Vec::new();
        draw(rows.area, &mut rows, &mut targets);
        DisplayOptions::default().apply_to_buffer(&mut rows);
        Self {
            rows,
            targets,
            has_aligned_columns: false,
            code_rows: Vec::new(),
            has_short_buttons: false,
            panel_scroll: None,
            narrates_task_step: false,
        }
    }

    /// Draws a section whose columns must stay aligned.
    fn render_fixed_width(
        size: Size,
        draw: impl FnOnce(Rect, &mut Buffer, &mut ClickAreas),
    ) -> Self {
        Self { has_aligned_columns: true, ..Self::render_wrappable(size, draw) }
    }
}
