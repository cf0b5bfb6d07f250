//! Questions: a lesson's text or an exam's, and below it what there is to choose.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Paragraph, Widget};

use crate::app::{ClickTarget, ExamScreen, LessonScreen};
use crate::lesson::FrameKind;

use super::bottom_panel::markdown_lines;
use super::style::{BOLD, SELECTED, highlight_ballots};
use super::{ClickAreas, draw_title_border, panel_inner_area, row_at, wrapped_paragraph};

/// Longer lines are hard to read.
const MAX_TEXT_WIDTH: u16 = 76;

/// How many rows a lesson's text and its choices take in so many columns.
pub(super) fn lesson_panel_height(lesson: &LessonScreen, columns: u16) -> usize {
    let mut rows = wrapped_paragraph(markdown_lines(lesson.text())).line_count(columns - 2);
    for (text, _) in lesson.choices().0 {
        rows += wrapped_paragraph(format!("1 {text}\u{a0}✓")).line_count(columns - 2);
    }
    rows
}

/// The text, and below it what there is to choose.
pub(super) fn draw_lesson_panel(
    lesson: &LessonScreen,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    draw_question_panel(
        lesson.text(),
        &lesson_choices(lesson),
        area,
        buffer,
        targets,
    );
}

/// A page without a cluster: its text stands in the middle.
pub(super) fn draw_text_only_page(
    lesson: &LessonScreen,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    if lesson.choices().0.is_empty() {
        return draw_title_page(
            &lesson.current_frame().page().title.text,
            lesson.text(),
            area,
            buffer,
        );
    }
    let width = area.width.min(MAX_TEXT_WIDTH);
    // An empty row stands before the choices.
    let rows = lesson_panel_height(lesson, width + 2) as u16 + 1;
    let middle = area.centered(Constraint::Length(width), Constraint::Length(rows));
    draw_text_and_choices(
        lesson.text(),
        &lesson_choices(lesson),
        middle,
        buffer,
        targets,
    );
}

/// A title in large letters: a blank is between them.
fn draw_title_page(title: &str, text: &str, area: Rect, buffer: &mut Buffer) {
    let letters: Vec<String> = title.chars().map(String::from).collect();
    let mut spaced = letters.join(" ");
    if spaced.chars().count() > area.width.into() {
        title.clone_into(&mut spaced);
    }
    let line = "━".repeat(spaced.chars().count());
    let mut lines = vec![
        Line::styled(spaced, BOLD),
        Line::default(),
        Line::from(line),
        Line::default(),
    ];
    lines.extend(markdown_lines(text));
    let rows = Constraint::Length(lines.len() as u16);
    let middle = area.centered_vertically(rows);
    Paragraph::new(lines).centered().render(middle, buffer);
}

/// What there is to choose on a page. Once it's answered, the right line has a tick.
fn lesson_choices(lesson: &LessonScreen) -> Vec<ChoiceRow<'_>> {
    let is_told = matches!(lesson.current_frame().kind, FrameKind::Answer(_));
    let (texts, marked) = lesson.choices();
    let mut choices = Vec::new();
    for (at, (text, is_right)) in texts.into_iter().enumerate() {
        choices.push(ChoiceRow {
            text,
            shows_check_mark: is_told && is_right,
            is_selected: marked == Some(at),
        });
    }
    choices
}

/// The question and its choices; once it's answered, the text says which was right, and needs their room.
pub(super) fn draw_exam_panel(
    exam: &ExamScreen,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    if exam.is_answered {
        draw_question_panel(&exam.text(), &[], area, buffer, targets);
        return;
    }
    let mut choices = Vec::new();
    for (at, choice) in exam.question.choices.iter().enumerate() {
        choices.push(ChoiceRow {
            text: &choice.text,
            shows_check_mark: false,
            is_selected: exam.selected_choice == Some(at),
        });
    }
    draw_question_panel(&exam.text(), &choices, area, buffer, targets);
}

/// What the question shows, in words.
pub(super) fn draw_exam_context(exam: &ExamScreen, area: Rect, buffer: &mut Buffer) {
    let rows = area.inner(Margin::new(1, 0)).rows();
    for (line, row) in exam.question.lines.iter().zip(rows) {
        Line::from(highlight_ballots(line, Style::new())).render(row, buffer);
    }
}

/// A line to choose, below a question.
struct ChoiceRow<'a> {
    text: &'a str,
    /// Whether it's said that this is the right one.
    shows_check_mark: bool,
    is_selected: bool,
}

impl ChoiceRow<'_> {
    fn paragraph(&self, number: usize) -> Paragraph<'static> {
        let text = crate::syntax::strip_markdown(self.text);
        let tick = if self.shows_check_mark {
            "\u{a0}✓"
        } else {
            ""
        };
        let style = if self.is_selected {
            SELECTED
        } else {
            Style::new()
        };
        wrapped_paragraph(Span::styled(format!("{number} {text}{tick}"), style))
    }
}

/// A text below a line, and what there is to choose.
fn draw_question_panel(
    text: &str,
    choices: &[ChoiceRow<'_>],
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    draw_title_border("", "", area, buffer);
    draw_text_and_choices(text, choices, panel_inner_area(area), buffer, targets);
}

/// A text, and at the bottom what there is to choose.
fn draw_text_and_choices(
    text: &str,
    choices: &[ChoiceRow<'_>],
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let mut paragraphs = Vec::new();
    let mut rows = 0;
    for (choice, number) in choices.iter().zip(1..) {
        let paragraph = choice.paragraph(number);
        let height = paragraph.line_count(area.width) as u16;
        paragraphs.push((paragraph, height));
        rows += height;
    }
    let rows = rows.min(area.height.saturating_sub(1));
    let [above, below] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(rows)]).areas(area);
    let text = wrapped_paragraph(markdown_lines(text));
    let is_cut = text.line_count(above.width) > above.height.into();
    text.render(above, buffer);
    if is_cut {
        let last = row_at(above, below.y.saturating_sub(1));
        Line::from(" …").right_aligned().render(last, buffer);
    }
    let mut y = below.y;
    for (at, (choice, height)) in paragraphs.into_iter().enumerate() {
        let place = Rect { y, height, ..area }.intersection(area);
        choice.render(place, buffer);
        targets.push((place, ClickTarget::Row(at, 0)));
        y += height;
    }
}
