//! The panel below the news: what a run's layer says there, such as what comes next, or the code that ran.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::{
    ACT_KINDS, ClickTarget, Layer, Pane, RunScreen, RunViewModel, SearchScreen, Shortcut,
    TaskAttempt,
};
use crate::narration::{
    ExecutedLine, ViewOptions, executed_lines, forecast, forecast_action, message_sentence,
    timer_lines,
};
use crate::sim::{Action, Envelope, Step};
use crate::syntax::{Emphasis, parse_markdown};

use super::picker::draw_picker;
use super::quiz::{draw_exam_panel, draw_lesson_panel};
use super::style::{BOLD, DIM, highlight_ballots, highlight_commands_and_ballots};
use super::{ClickAreas, draw_panel, draw_title_border, truncate, wrapped_paragraph};

/// So many lines of the card are needed often.
const COMMON_SHORTCUT_COUNT: usize = 6;

/// Whether the run is shown as a time diagram.
pub(super) fn shows_sequence_diagram(layer: &Layer) -> bool {
    active_pane(layer) == Some(&Pane::Diagram)
}

/// What a lesson or a run shows below its picture, or in its place.
fn active_pane(layer: &Layer) -> Option<&Pane> {
    match layer {
        Layer::Lesson(lesson) => Some(&lesson.pane),
        Layer::Run(play) => Some(&play.pane),
        _ => None,
    }
}

/// What a layer says below the picture.
pub(super) fn draw_bottom_panel(
    layer: &Layer,
    picture: &RunViewModel<'_>,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    if active_pane(layer) == Some(&Pane::Code) {
        draw_executed_code(picture, area, buffer);
        return;
    }
    match layer {
        layer if layer.is_shortcut_menu_open() => draw_shortcut_menu(layer, area, buffer, targets),
        Layer::Lesson(lesson) => draw_lesson_panel(lesson, area, buffer, targets),
        Layer::Run(play) => draw_run_panel(play, picture, area, buffer),
        Layer::Picker(list) => draw_picker(list, area, buffer, targets),
        Layer::Search(search) => draw_search(search, area, buffer),
        Layer::StudentTest(own) => draw_paragraphs(&own.text(), area, buffer),
        Layer::Exam(exam) => draw_exam_panel(exam, area, buffer, targets),
        _ => {}
    }
}

/// What can happen, and what one types for it. What can't happen now is left out.
fn draw_shortcut_menu(layer: &Layer, area: Rect, buffer: &mut Buffer, targets: &mut ClickAreas) {
    let (left, right) = split_columns(area, area.width * 3 / 5);
    let (often, rarely) = ACT_KINDS.split_at(COMMON_SHORTCUT_COUNT);
    for (title, kinds, area) in [
        ("What else can happen? Type it", often, left),
        ("Rarely", rarely, right),
    ] {
        draw_title_border(title, "", area, buffer);
        let mut possible: Vec<_> = kinds.iter().collect();
        possible.retain(|kind| !layer.acts_typed(kind.first_key()).is_empty());
        for (kind, row) in possible.into_iter().zip(area.rows().skip(1)) {
            let keys = Span::styled(format!(" {:<12}", kind.example), BOLD);
            Line::from_iter([keys, Span::raw(kind.does)]).render(row, buffer);
            targets.push((row, ClickTarget::Key(kind.first_key().to_owned())));
        }
    }
    draw_divider(left, buffer);
}

/// All that can happen, line by line: for a phone, and to be read aloud.
pub(super) fn draw_shortcut_list(
    acts: &[Shortcut],
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    draw_title_border("What else can happen?", "", area, buffer);
    for (act, row) in acts.iter().zip(area.rows().skip(1)) {
        let keys = Span::styled(format!(" {}", act.keys), BOLD);
        Line::from_iter([keys, Span::raw(format!(" {}", act.label))]).render(row, buffer);
        targets.push((row, ClickTarget::Key(act.keys.clone())));
    }
}

/// The task, or what the marked message would do.
fn draw_run_panel(play: &RunScreen, picture: &RunViewModel<'_>, area: Rect, buffer: &mut Buffer) {
    if let Some(solving) = play.solving() {
        draw_panel("", task_lines(solving, picture), area, buffer);
        return;
    }
    let mut would = Vec::new();
    match (play.shown(), picture.selected_message()) {
        (Some(shows), _) => would.push(shows.to_owned()),
        (None, Some(envelope)) if picture.hides_message_effects() => {
            would.push(format!("What will {} do?", envelope.to));
        }
        (None, marked) => would.push(match (&play.next, marked) {
            // What is marked may also be lost next, where one goes the same way again.
            (Some(next @ Action::Drop(_)), _) | (Some(next), None) => {
                forecast_action(&picture.view, picture.state(), next)
            }
            (_, Some(envelope)) => forecast(&picture.view, picture.state(), envelope),
            (None, None) => "No message comes next.".to_owned(),
        }),
    }
    draw_next_step_preview(picture, &would, area, buffer);
}

/// How many rows the task of a game takes in so many columns; none in free play.
pub(super) fn task_height(play: &RunScreen, picture: &RunViewModel<'_>, columns: u16) -> usize {
    match play.solving() {
        Some(solving) => wrapped_paragraph(task_lines(solving, picture)).line_count(columns - 2),
        None => 0,
    }
}

/// Above the task a hint, and after a hint or a mistake what the marked message would do.
fn task_lines(solving: &TaskAttempt, picture: &RunViewModel<'_>) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    if let Some(hint) = solving.hint() {
        lines.extend(markdown_lines(&format!("**Hint:** {hint}")));
    }
    lines.extend(markdown_lines(
        solving.lost.as_ref().unwrap_or(&solving.text),
    ));
    let Some(marked) = picture.selected_message() else {
        return lines;
    };
    if picture.hides_message_effects() {
        return lines;
    }
    let words = message_sentence(&picture.view, picture.run.world(), marked);
    let end = if words.ends_with('?') { "" } else { "." };
    let does = forecast(&picture.view, picture.state(), marked);
    let words = Span::styled(words, BOLD);
    lines.push(Line::from_iter([words, Span::raw(format!("{end} {does}"))]));
    lines
}

/// How many rows these paragraphs take without an empty line between them.
pub(super) fn paragraphs_height(paragraphs: &[String], columns: u16) -> usize {
    wrapped_paragraph(markdown_lines(&paragraphs.join("\n"))).line_count(columns - 2)
}

/// What is said of somebody's own program.
fn draw_paragraphs(paragraphs: &[String], area: Rect, buffer: &mut Buffer) {
    let rows = paragraphs_height(paragraphs, area.width) + paragraphs.len();
    let has_room = rows <= area.height.into();
    let between = if has_room { "\n\n" } else { "\n" };
    draw_panel("", markdown_lines(&paragraphs.join(between)), area, buffer);
}

fn draw_search(search: &SearchScreen, area: Rect, buffer: &mut Buffer) {
    let title = format!("Can it happen that {}?", search.goal_text);
    let told = search.result_text.as_deref().unwrap_or("Searching…");
    draw_panel(&title, markdown_lines(told), area, buffer);
}

/// Two panels, the left one so wide, with a line between them.
pub(super) fn split_columns(area: Rect, width: u16) -> (Rect, Rect) {
    let mut right = area;
    right.x += width + 1;
    right.width = area.width.saturating_sub(width + 1);
    (Rect { width, ..area }, right)
}

/// The line between two panels.
pub(super) fn draw_divider(left: Rect, buffer: &mut Buffer) {
    for y in left.y..left.bottom() {
        let sign = if y == left.y { "┬" } else { "│" };
        buffer.set_string(left.right(), y, sign, DIM);
    }
}

/// The marked message, and what would come of it.
fn draw_next_step_preview(
    picture: &RunViewModel<'_>,
    consequences: &[String],
    area: Rect,
    buffer: &mut Buffer,
) {
    let view = &picture.view;
    let title = match picture.selected_message() {
        Some(envelope) => next_message_title(picture, envelope),
        None => String::new(),
    };
    let mut lines = Vec::new();
    for (at, text) in consequences.iter().enumerate() {
        if at > 0 && area.height > 5 {
            lines.push(Line::default());
        }
        lines.push(highlight_commands_and_ballots(text, view, Style::new()));
    }
    draw_panel(&title, lines, area, buffer);
}

/// What the next message says, in the picture's words.
fn next_message_title(picture: &RunViewModel<'_>, envelope: &Envelope) -> String {
    let view = &picture.view;
    let world = &picture.state().world;
    if view.is_plain_english() {
        let sentence = message_sentence(view, world, envelope);
        return format!("Next: {sentence}");
    }
    let message = crate::narration::message_text(view, world, envelope);
    format!("Next: {} → {}: {message}", envelope.from, envelope.to)
}

/// The lines that the last step ran, with what their conditions saw, like a debugger.
fn draw_executed_code(picture: &RunViewModel<'_>, area: Rect, buffer: &mut Buffer) {
    let mut steps = picture.run.past_steps().map(|(_, step)| step);
    // A loss runs no code.
    let step = steps.find(|step| !matches!(step.action, Action::Drop(_)));
    let mut lines = Vec::new();
    for line in step.map(executed_code).unwrap_or_default() {
        lines.push(format_code_line(
            &line,
            &picture.view,
            usize::from(area.width) - 2,
        ));
    }
    if lines.is_empty() {
        lines.push(Line::from("This step ran no code."));
    }
    let title = match step.map(|step| &step.action) {
        Some(Action::Resend(_)) => "A timer's code (not in the paper)",
        _ => "The code that ran",
    };
    draw_panel(title, lines, area, buffer);
}

/// The lines that a step ran. A timer's own lines say it all, unless it made a leader act.
fn executed_code(step: &Step) -> Vec<ExecutedLine> {
    let mut code = Vec::new();
    if !matches!(step.action, Action::Resend(_)) {
        code.extend(executed_lines(step));
    }
    code.extend(timer_lines(step));
    code
}

fn format_code_line(line: &ExecutedLine, view: &ViewOptions, width: usize) -> Line<'static> {
    let notes: Vec<String> = line.annotations.iter().map(ToString::to_string).collect();
    let note = view.substitute_labels(&notes.join("; "));
    let length = line.text.chars().count();
    let space = 52_usize.min(width).saturating_sub(length).max(1);
    let note = truncate(&note, width.saturating_sub(length + space));
    let text = Span::styled(line.text, BOLD);
    Line::from_iter([text, Span::raw(" ".repeat(space)), Span::raw(note)])
}

/// An author's text, with what they set in bold.
pub(super) fn markdown_lines(text: &str) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for paragraph in parse_markdown(text) {
        let mut line = Line::from(if paragraph.is_list_item { "- " } else { "" });
        for piece in paragraph.spans {
            let style = match piece.style {
                Emphasis::Plain => Style::new(),
                _ => BOLD,
            };
            line.spans.extend(highlight_ballots(&piece.text, style));
        }
        lines.push(line);
    }
    lines
}
