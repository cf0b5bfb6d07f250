//! Draws the text of a lesson. It usually goes in a panel below the cluster:
//!
//! ```text
//! ─────────────────────────────── Slot 1: accepted by ───    the separator
//!  What does A1 do?                     A0  A1  A2           the text, and the vote grid
//!  ✗ WRONG                        0.0 A  ✓   ·   ·           the banner with a grade
//!  ▌An acceptor never waits.                                 an explanation or a hint
//!  [1] Adopt the ballot                                      the choices of a question
//!  [2] Wait
//! ```
//!
//! If the text is the main point of its page, it goes above the cluster instead. On a page without
//! a cluster, the text is centered.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect, Size};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Padding, Widget};

use super::markdown::{are_rows_code, markdown_rows};
use super::text::{display_width, draw_lines, wrap_line};
use super::theme::{BOLD, DIM, FAULT, SELECTED, SUCCESS_FILL, VIOLATION};
use super::{ClickAreas, STANDARD_SCREEN_SIZE};
use crate::engine::narration::VoteGrid;
use crate::lesson::format::strip_inline_markdown;
use crate::tui::app::{ChoiceRow, ClickTarget, Grade, Key, TextPanel};

/// The minimum height of the panel: the separator plus four lines. The text of most pages fits in
/// that height, so the cluster rarely moves from page to page.
const MIN_HEIGHT: u16 = 5;
/// Maximum panel height at which the vote grid is still shown beside the text.
const MAX_HEIGHT_WITH_GRID: u16 = 8;
const MAX_HEIGHT: u16 = 10;
/// The number of rows that the panel may add to show feedback along with its text.
const EXTRA_ROWS_FOR_EXPLANATION: u16 = 3;
/// Above this screen height, the panel grows by one row for every three rows of the screen.
const MIN_SCREEN_HEIGHT_TO_GROW: u16 = 28;
/// The maximum width of the centered text on a page without a cluster.
const MAX_CENTERED_TEXT_WIDTH: u16 = 76;
/// The maximum width of any other text, for readability.
const MAX_TEXT_WIDTH: u16 = 110;
/// Number of rows above the text of a title page.
const TITLE_ROWS: u16 = 4;
/// The total padding around the text when it is above the cluster. Half of it goes on each side.
const BLANK_COLUMNS_ABOVE_CLUSTER: u16 = 6;
const BLANK_ROWS_ABOVE_CLUSTER: u16 = 2;
/// The last row of a text that doesn't fit.
const TEXT_IS_TOO_LONG: &str =
    "The text is too long for this window. Its author should split the page.";
const EXPLANATION_BAR: &str = "▌";
const CHOICE_INDENT: u16 = "[1] ".len() as u16;
/// The minimum height of the choices: one row for a choice, and one for the number of hidden
/// choices.
const MIN_CHOICE_ROWS: u16 = 2;

pub(super) struct TextPanelHeight {
    /// The height that the panel gets.
    pub(super) height: u16,
    /// The height that the text needs, after [`without_choices_that_are_ruled_out`].
    pub(super) needed_height: u16,
}

impl TextPanelHeight {
    /// Computes the height of the panel on a screen of `size`.
    pub(super) fn new(votes: Option<&VoteGrid>, text: &TextPanel, size: Size) -> Self {
        let text = &without_choices_that_are_ruled_out(text);
        let extra_rows = size.height.saturating_sub(MIN_SCREEN_HEIGHT_TO_GROW) / 3;
        let extra_max_rows =
            extra_rows + EXTRA_ROWS_FOR_EXPLANATION * u16::from(text.has_feedback());
        let height_with_grid = votes.map(VoteGrid::min_size).map(|grid| {
            required_panel_height(text, size.width.saturating_sub(grid.width + 1)).max(grid.height)
        });
        let needed_height = height_with_grid
            .filter(|height| *height <= MAX_HEIGHT_WITH_GRID + extra_max_rows)
            .unwrap_or_else(|| required_panel_height(text, size.width));
        let height = needed_height.clamp(MIN_HEIGHT + extra_rows, MAX_HEIGHT + extra_max_rows);
        Self { height, needed_height }
    }

    /// Makes the panel that shows `text` tall enough for any of `page_texts`, so that the cluster
    /// doesn't move when the text changes. The panel doesn't grow beyond `spare_rows`, the number
    /// of rows that the boxes don't need.
    pub(super) fn grown_to_fit(
        self,
        page_texts: &[(TextPanel, Option<VoteGrid>)],
        text: &TextPanel,
        size: Size,
        spare_rows: u16,
    ) -> Self {
        let mut height = self.height;
        for (page_text, votes) in page_texts {
            // A task has an extra "Next:" row above the panel. Count that row too, so that the
            // cluster doesn't move when the task begins or ends.
            let wanted = Self::new(votes.as_ref(), page_text, size).height
                + u16::from(page_text.is_task)
                - u16::from(text.is_task);
            height = height.max(wanted.min(spare_rows));
        }
        Self { height, ..self }
    }
}

/// Returns a copy of `text` that may need fewer rows. If the right answer has been revealed, the
/// copy keeps only the right choice and the selected choice.
pub(super) fn without_choices_that_are_ruled_out(text: &TextPanel) -> TextPanel {
    let mut trimmed = text.clone();
    if text.choices.iter().any(|choice| choice.grade == Some(Grade::Right)) {
        trimmed.choices.retain(|choice| choice.grade == Some(Grade::Right) || choice.is_selected);
    }
    trimmed
}

/// Draws the panel. If there are too few rows and a question's answer is shown, only the right
/// choice and the selected choice are drawn. The vote grid is drawn only if all of it fits.
///
/// Like the other functions that draw text, it returns `true` if all of the text fits.
pub(super) fn draw(
    votes: Option<&VoteGrid>,
    text: &TextPanel,
    mut area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> bool {
    if area.is_empty() {
        return false;
    }
    let trimmed = &without_choices_that_are_ruled_out(text);
    if let Some(grid) = votes {
        let size = grid.min_size();
        let widths = [Constraint::Fill(1), Constraint::Length(size.width)];
        let [text_area, grid_area] = Layout::horizontal(widths).spacing(1).areas(area);
        if required_panel_height(trimmed, text_area.width).max(size.height) <= area.height {
            grid.render(grid_area, buf);
            area = text_area;
        }
    }
    let text = if required_panel_height(text, area.width) <= area.height { text } else { trimmed };
    // Leave out the separator if the grade's banner is the first row, because the banner already
    // sets the panel apart. If the banner is further down, draw the separator only if there is a
    // spare row.
    let has_spare_row = required_panel_height(text, area.width) < area.height;
    let has_separator = text.grade.is_none() || has_spare_row && !text.explanation.is_empty();
    let borders = if has_separator { Borders::TOP } else { Borders::NONE };
    let mut block = Block::new().borders(borders).border_style(DIM).padding(Padding::left(1));
    if let Some(count) = text.deliveries_left.as_ref().filter(|_| text.grade.is_none()) {
        block = block.title(Span::styled(format!(" {count} "), BOLD.not_dim()));
    }
    let body = Rect { width: body_width(area.width), ..block.inner(area) };
    block.render(area, buf);
    draw_text_and_choices(text, body.width, body, buf, clicks)
}

/// Returns `grade` as a colored banner in capitals, so that a whole classroom can read it.
fn grade_banner(grade: Grade, deliveries_left: Option<&str>, width: u16) -> Line<'static> {
    let (symbol, fill) = symbol_and_fill(grade);
    let word = grade.to_string().to_uppercase();
    let words = format!(" {symbol} {word}   {}", deliveries_left.unwrap_or_default());
    Span::styled(format!("{words:<0$}", usize::from(width)), fill).into()
}

const fn symbol_and_fill(grade: Grade) -> (char, Style) {
    match grade {
        Grade::Right | Grade::Solved | Grade::EndOfImpossibleTask => ('✓', SUCCESS_FILL),
        Grade::Wrong | Grade::Mistake => ('✗', VIOLATION),
    }
}

/// Returns the height of `text` above the cluster, including the line below it.
///
/// Pages are written for the standard screen size. On a shorter `screen`, blank rows around the
/// text are removed, so that the cluster keeps the number of rows that the page was designed for.
pub(super) fn height_above_cluster(text: &TextPanel, screen: Size) -> u16 {
    let (_, standard_rows) = STANDARD_SCREEN_SIZE;
    let missing_rows = standard_rows.saturating_sub(screen.height);
    let blank_rows = BLANK_ROWS_ABOVE_CLUSTER.saturating_sub(missing_rows);
    let width = width_above_cluster(screen.width);
    prose_height(&text.markdown, width, 1).saturating_add(blank_rows + 1)
}

fn width_above_cluster(screen_width: u16) -> u16 {
    screen_width.saturating_sub(BLANK_COLUMNS_ABOVE_CLUSTER).clamp(1, MAX_TEXT_WIDTH)
}

/// Draws the text with blank lines between its paragraphs, and a horizontal line below it.
pub(super) fn draw_text_above_cluster(text: &TextPanel, area: Rect, buf: &mut Buffer) -> bool {
    let block = Block::new().borders(Borders::BOTTOM).border_style(DIM);
    let width = width_above_cluster(area.width);
    let height = prose_height(&text.markdown, width, 1);
    let body = block.inner(area).centered(Constraint::Length(width), Constraint::Length(height));
    block.render(area, buf);
    draw_prose(&text.markdown, body, 1, buf)
}

/// Draws a page that has no cluster, as either a centered question or a title page.
pub(super) fn draw_text_only_page(
    title: &str,
    text: &TextPanel,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> bool {
    let width = area.width.min(MAX_CENTERED_TEXT_WIDTH);
    let centered = |extra_rows| {
        let height = text_and_choices_height(text, width) + extra_rows;
        area.centered(Constraint::Length(width), Constraint::Length(height))
    };
    if !text.choices.is_empty() {
        // The extra row separates the question from its choices.
        return draw_text_and_choices(text, width, centered(1), buf, clicks);
    }
    let area = centered(TITLE_ROWS);
    let rule = Line::from("━".repeat(display_width(title).into()));
    let title_lines = [Line::styled(title.to_owned(), BOLD), Line::default(), rule];
    draw_lines(title_lines.map(Line::centered), area, buf);
    let [_, body] =
        Layout::vertical([Constraint::Length(TITLE_ROWS), Constraint::Fill(1)]).areas(area);
    // A list is centered as a block, so that its items stay aligned.
    let lines = markdown_rows(&text.markdown, u16::MAX, 0);
    let widest = lines.iter().map(Line::width).max().unwrap_or(0) as u16;
    // A text that doesn't fit gets the full width, which its last row needs.
    let widest = if lines.len() > body.height.into() { body.width } else { widest };
    draw_prose(&text.markdown, body.centered_horizontally(Constraint::Length(widest)), 0, buf)
}

/// Draws the text and its explanation at the top of `area`, and the choices at the bottom.
///
/// If there are too few rows, the area for the choices shrinks first, because the user can scroll
/// through the choices with ↑ and ↓. If that isn't enough, an exercise's `say` is cut instead. Its
/// `ask` and its hint are kept, because the student needs them to go on.
pub(super) fn draw_text_and_choices(
    text: &TextPanel,
    banner_width: u16,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> bool {
    let mut rows = rows_above_choices(text, area.width, banner_width);
    let is_whole = text_and_choices_height(text, area.width) <= area.height;
    let has_ask_or_explanation = !text.ask.is_empty() || !text.explanation.is_empty();
    if !is_whole && has_ask_or_explanation {
        rows = with_say_cut(rows, text, area, banner_width);
    }
    let rows_left = area.height.saturating_sub(u16::try_from(rows.len()).unwrap_or(u16::MAX));
    let height = choices_height(&text.choices, area.width).min(rows_left.max(MIN_CHOICE_ROWS));
    let [text_area, choices_area] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(height)]).areas(area);
    draw_rows(rows, text_area, buf);
    draw_choices(&text.choices, choices_area, buf, clicks);
    is_whole
}

/// Cuts the `say` at the start of `rows` if `text` doesn't fit in `area` beside the
/// [`fewest_choice_rows`]. A warning marks the cut, unless its row would leave no room for any
/// choice.
fn with_say_cut(
    mut rows: Vec<Line<'static>>,
    text: &TextPanel,
    area: Rect,
    banner_width: u16,
) -> Vec<Line<'static>> {
    let without_say = TextPanel { markdown: text.ask.clone(), ..text.clone() };
    let last_rows = rows_above_choices(&without_say, area.width, banner_width);
    let fewest_rows = fewest_choice_rows(&text.choices, area.width);
    if rows.len() + usize::from(fewest_rows) <= area.height.into() || rows.len() <= last_rows.len()
    {
        return rows;
    }
    let spare_rows = usize::from(area.height).saturating_sub(last_rows.len());
    // The `say` has to be cut anyway, so show all the choices if they fit beside the warning.
    let all_rows = choices_height(&text.choices, area.width);
    let choice_rows = if usize::from(all_rows) < spare_rows { all_rows } else { fewest_rows };
    if spare_rows <= choice_rows.min(MIN_CHOICE_ROWS).into() {
        return last_rows;
    }
    rows.truncate(spare_rows.saturating_sub(usize::from(choice_rows) + 1));
    chain!(rows, [Line::styled(TEXT_IS_TOO_LONG, FAULT)], last_rows).collect()
}

/// Draws `choices`. If they don't all fit, the last row says how many are hidden.
fn draw_choices(choices: &[ChoiceRow], mut area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let mut shown = choices;
    if choices_height(choices, area.width) > area.height {
        let last_row;
        [area, last_row] =
            Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
        shown = choices_in_sight(choices, area.as_size());
        let marker = format!("+{} more (arrows)", choices.len() - shown.len());
        clicks.push((
            Rect { width: display_width(&marker), ..last_row },
            ClickTarget::Key(Key::Down),
        ));
        Line::styled(marker, DIM).render(last_row, buf);
    }
    // A click in the empty space to the right of the choices must not count as an answer.
    area.width = area.width.min(choices.iter().map(choice_width).max().unwrap_or(0));
    let heights = shown.iter().map(|choice| Constraint::Length(choice_height(choice, area.width)));
    for (choice, area) in shown.iter().zip(Layout::vertical(heights).split(area).iter()) {
        draw_choice(choice, *area, buf, clicks);
    }
}

/// Returns the consecutive `choices` that fit in `size`, scrolled just far enough to include the
/// selected choice. It returns at least one choice, so `choices` must not be empty.
fn choices_in_sight(choices: &[ChoiceRow], size: Size) -> &[ChoiceRow] {
    let fits = |choices| choices_height(choices, size.width) <= size.height;
    let selected = choices.iter().position(|choice| choice.is_selected).unwrap_or(0);
    let first = (0..selected).find(|&first| fits(&choices[first..=selected])).unwrap_or(selected);
    let ends = (selected..choices.len()).take_while(|&last| fits(&choices[first..=last]));
    &choices[first..=ends.last().unwrap_or(selected)]
}

fn draw_choice(choice: &ChoiceRow, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let number = u8::try_from(choice.number).unwrap_or(u8::MAX);
    let [digit_area, text_area] =
        Layout::horizontal([Constraint::Length(CHOICE_INDENT), Constraint::Fill(1)]).areas(area);
    let rows = wrap_line(&choice_paragraph(choice), text_area.width);
    let is_cut_off = rows.len() > text_area.height.into();
    draw_lines(rows, text_area, buf);
    if is_cut_off && let Some(last_row) = text_area.rows().next_back() {
        Line::from(" …").right_aligned().render(last_row, buf);
    }
    if choice.is_selected && choice.grade.is_none() {
        Line::from("▸").right_aligned().render(digit_area, buf);
    }
    // Choices after the ninth have no digit key. They are picked by arrow keys or a click.
    if let Some(digit) = char::from_digit(number.into(), 10) {
        Span::styled(format!("[{digit}]"), BOLD).render(digit_area, buf);
        clicks.push((area, ClickTarget::Key(Key::Char(digit))));
    } else {
        clicks.push((area, ClickTarget::Choice(number)));
    }
}

/// Returns the rows of the text, the grade's banner and the explanation, in that order. The
/// explanation has a bar at its left.
///
/// If there is no explanation, as after a solved task, the banner comes first, because the text
/// itself then describes the result.
fn rows_above_choices(text: &TextPanel, width: u16, banner_width: u16) -> Vec<Line<'static>> {
    let banner =
        text.grade.map(|grade| grade_banner(grade, text.deliveries_left.as_deref(), banner_width));
    let mut text_rows = markdown_rows(&text.markdown, width, 0);
    if text.explanation.is_empty() {
        return chain(banner, text_rows).collect();
    }
    if text.has_feedback() {
        for span in text_rows.iter_mut().flat_map(|row| &mut row.spans) {
            span.style = DIM;
        }
    }
    let mut explanation = markdown_rows(&text.explanation, explanation_width(width), 0);
    for row in &mut explanation {
        row.spans.insert(0, EXPLANATION_BAR.into());
    }
    chain!(text_rows, banner, explanation).collect()
}

fn explanation_width(text_width: u16) -> u16 {
    text_width.saturating_sub(display_width(EXPLANATION_BAR))
}

/// Returns the indices of the [`rows_above_choices`] that are part of a block of code.
pub(super) fn code_rows(text: &TextPanel, width: u16) -> Vec<usize> {
    let banner = text.grade.map(|_| false);
    let text_rows = are_rows_code(&text.markdown, width);
    let explanation = are_rows_code(&text.explanation, explanation_width(width));
    let rows: Vec<bool> = if text.explanation.is_empty() {
        chain(banner, text_rows).collect()
    } else {
        chain!(text_rows, banner, explanation).collect()
    };
    rows.into_iter().positions(|is_code| is_code).collect()
}

/// Draws `markdown` with `gap` rows between its paragraphs.
fn draw_prose(markdown: &str, area: Rect, gap: u16, buf: &mut Buffer) -> bool {
    draw_rows(markdown_rows(markdown, area.width, gap), area, buf)
}

/// Draws the `rows` of a page's text. If they don't fit, the last row of `area` says so.
fn draw_rows(mut rows: Vec<Line<'_>>, area: Rect, buf: &mut Buffer) -> bool {
    let is_cut_off = rows.len() > area.height.into();
    if is_cut_off {
        rows.truncate(area.height.saturating_sub(1).into());
        rows.push(Line::styled(TEXT_IS_TOO_LONG, FAULT));
    }
    draw_lines(rows, area, buf);
    !is_cut_off
}

fn prose_height(markdown: &str, width: u16, gap: u16) -> u16 {
    u16::try_from(markdown_rows(markdown, width, gap).len()).unwrap_or(u16::MAX)
}

fn choice_paragraph(choice: &ChoiceRow) -> Line<'static> {
    let text = strip_inline_markdown(&choice.text);
    match choice.grade.map(symbol_and_fill) {
        Some((symbol, fill)) => {
            // An earlier wrong answer gets no colored background, so that it's clear which answer
            // the explanation is about.
            let is_earlier_pick = choice.grade == Some(Grade::Wrong) && !choice.is_selected;
            let style = if is_earlier_pick { FAULT } else { fill };
            Span::styled(format!("{text}\u{a0}{symbol}"), style).into()
        }
        None if choice.is_selected => Span::styled(text, SELECTED).into(),
        None => Line::from(text),
    }
}

/// Returns the width that `choice` needs to fit on one row, including its `[1] ` prefix.
fn choice_width(choice: &ChoiceRow) -> u16 {
    let text_width = u16::try_from(choice_paragraph(choice).width()).unwrap_or(u16::MAX);
    text_width.saturating_add(CHOICE_INDENT)
}

fn choice_height(choice: &ChoiceRow, width: u16) -> u16 {
    let width = width.saturating_sub(CHOICE_INDENT);
    u16::try_from(wrap_line(&choice_paragraph(choice), width).len()).unwrap_or(u16::MAX)
}

fn choices_height(choices: &[ChoiceRow], width: u16) -> u16 {
    choices.iter().map(|choice| choice_height(choice, width)).fold(0, u16::saturating_add)
}

/// Returns the fewest rows in which the user can scroll to each of `choices` and read all of it.
fn fewest_choice_rows(choices: &[ChoiceRow], width: u16) -> u16 {
    let tallest = choices.iter().map(|choice| choice_height(choice, width)).max().unwrap_or(0);
    // One more row says how many choices are hidden.
    tallest.saturating_add(1).min(choices_height(choices, width))
}

fn body_width(panel_width: u16) -> u16 {
    panel_width.saturating_sub(2).clamp(1, MAX_TEXT_WIDTH)
}

/// Returns the height of a panel of `width` columns, including its separator or its banner.
fn required_panel_height(text: &TextPanel, width: u16) -> u16 {
    text_and_choices_height(text, body_width(width)).saturating_add(text.grade.is_none().into())
}

pub(super) fn text_and_choices_height(text: &TextPanel, width: u16) -> u16 {
    let prose_rows = rows_above_choices(text, width, 0).len();
    let prose_height = u16::try_from(prose_rows).unwrap_or(u16::MAX);
    prose_height.saturating_add(choices_height(&text.choices, width))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrapped_choice_has_a_hanging_indent() {
        let choice = ChoiceRow {
            number: 1,
            text: "Only the highest ballot".to_owned(),
            is_selected: false,
            grade: None,
        };
        let text = TextPanel {
            markdown: "Which?".to_owned(),
            choices: vec![choice],
            ..TextPanel::default()
        };
        let mut buf = Buffer::empty(Rect::new(0, 0, 20, text_and_choices_height(&text, 20)));
        draw_text_and_choices(&text, 20, buf.area, &mut buf, &mut Vec::new());
        assert_eq!(
            crate::tui::widgets::buffer_to_string(&buf),
            "Which?\n[1] Only the highest\n    ballot"
        );
    }
}
