//! Helpers for text on screen: fitting, wrapping, Markdown, headings, and coloring Paxos notation.
//!
//! The narration puts a *mark*, an invisible character, on either side of each command's name. The
//! marks distinguish the command `A` from the word "A", and select the command's color.

use std::fmt::Display;
use std::iter::repeat;
use std::time::Duration;

use itertools::{Itertools, chain};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::{Rect, Size};
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{Borders, Tabs, Widget};
use textwrap::core::Word;
use textwrap::{WordSeparator, WordSplitter};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::theme;
use super::theme::{BOLD, CommandColors, DIM, PLAIN};
use crate::engine::protocol::{Ballot, LeaderId, ProcessId};
use crate::engine::sim::{Envelope, Notation};
use crate::engine::wording::{first_that_fits, truncate};
use crate::lesson::format::{Paragraph, StyledSpan, parse_markdown};
use crate::tui::scene::picture::Rejection;

/// The marker of a list item.
const BULLET: &str = "• ";

/// Formats a duration as `0.7 s`, with a no-break space so that it stays on one line.
pub(super) fn format_seconds(duration: Duration) -> String {
    format!("{:.1}\u{a0}s", duration.as_secs_f64())
}

pub(super) const fn role_name(process: ProcessId) -> &'static str {
    match process {
        ProcessId::Client(_) => "Client",
        ProcessId::Replica(_) => "Replica",
        ProcessId::Leader(_) => "Leader",
        ProcessId::Acceptor(_) => "Acceptor",
    }
}

/// Returns the width of `text` in terminal columns.
pub(super) fn display_width(text: &str) -> u16 {
    u16::try_from(text.width()).unwrap_or(u16::MAX)
}

/// Returns the first of `candidates` that fits in `width` columns, or else the last, truncated.
pub(super) fn first_fitting_text(
    candidates: impl IntoIterator<Item = String>,
    width: u16,
) -> String {
    truncate(&first_that_fits(width.into(), candidates), width)
}

/// Appends spaces to `line` until it is `width` columns wide.
pub(super) fn pad_to_width(line: &mut Line<'_>, width: u16) {
    let missing = usize::from(width).saturating_sub(line.width());
    line.push_span(" ".repeat(missing));
}

/// Returns a section heading: a title followed by a horizontal rule, `width` columns in total.
pub(super) fn heading_line(title: &str, width: u16) -> Line<'static> {
    if title.is_empty() {
        return Line::styled("─".repeat(width.into()), DIM);
    }
    let title = truncate(title, width);
    let rule = "─".repeat(width.saturating_sub(display_width(&title) + 1).into());
    Line::from_iter([Span::styled(title, BOLD), Span::styled(format!(" {rule}"), DIM)])
}

/// Returns the names of `tabs`, `gap` columns apart.
pub(super) fn tab_bar_widget<T: PartialEq + Display>(
    tabs: &[T],
    selected: &T,
    gap: u16,
) -> Tabs<'static> {
    Tabs::new(tabs.iter().map(|tab| Span::styled(tab.to_string(), DIM)))
        .select(tabs.iter().position(|tab| tab == selected))
        .highlight_style(BOLD.underlined().not_dim())
        .padding("", "")
        .divider(" ".repeat(gap.into()))
}

/// Returns the area of each of `tabs`, if [`tab_bar_widget`] is drawn in `row`.
pub(super) fn tab_areas<T: Display>(tabs: &[T], gap: u16, row: Rect) -> impl Iterator<Item = Rect> {
    clipped_column_areas(tabs.iter().map(|tab| display_width(&tab.to_string())), gap, row)
}

/// Breaks `markdown` into rows of `width` columns, with `gap` blank rows
/// between its paragraphs.
pub(super) fn markdown_rows(markdown: &str, width: u16, gap: u16) -> Vec<Line<'static>> {
    let paragraphs =
        parse_markdown(markdown).into_iter().map(|paragraph| paragraph_rows(&paragraph, width));
    Itertools::intersperse(paragraphs, vec![Line::default(); gap.into()]).concat()
}

/// Like [`markdown_rows`] with a gap of one row, but with none before the items of a list.
pub(super) fn markdown_rows_with_tight_lists(markdown: &str, width: u16) -> Vec<Line<'static>> {
    let mut rows = Vec::new();
    for paragraph in parse_markdown(markdown) {
        if paragraph.marker.is_empty() && !rows.is_empty() {
            rows.push(Line::default());
        }
        rows.extend(paragraph_rows(&paragraph, width));
    }
    rows
}

fn paragraph_rows(paragraph: &Paragraph, width: u16) -> Vec<Line<'static>> {
    let marker = paragraph.marker.replace("- ", BULLET);
    let indent = display_width(&marker);
    let mut rows = wrap_line(&paragraph_to_line(&paragraph.spans), width.saturating_sub(indent));
    let prefixes = chain([marker], repeat(" ".repeat(indent.into())));
    for (row, prefix) in rows.iter_mut().zip(prefixes) {
        row.spans.insert(0, prefix.into());
    }
    rows
}

/// Converts a paragraph of Markdown into a line.
fn paragraph_to_line(spans: &[StyledSpan]) -> Line<'static> {
    let styled = spans.iter().flat_map(|span| {
        let style = if span.is_bold { BOLD } else { PLAIN };
        let style = if span.is_italic { style.italic() } else { style };
        highlight_notation(&span.text, style)
    });
    styled.collect()
}

/// Breaks `line` into rows of at most `width` columns. Ratatui breaks only at spaces, which Chinese
/// and Japanese text lacks.
pub(super) fn wrap_line(line: &Line<'_>, width: u16) -> Vec<Line<'static>> {
    let mut styled_chars =
        line.iter().flat_map(|span| span.content.chars().map(|char| (char, span.style)));
    let options = wrap_options(width).word_splitter(WordSplitter::NoHyphenation);
    let mut rows = Vec::new();
    // `to_string` would drop the newlines of a block of code.
    let text: String = line.iter().map(|span| &*span.content).collect();
    for row in textwrap::wrap(&text, options) {
        // `find` skips the spaces that wrapping dropped at the end of the previous row.
        let style_of = |char: &char| {
            styled_chars.find(|(original, _)| original == char).map(|(_, style)| style)
        };
        let runs = row.chars().chunk_by(style_of);
        let spans = runs
            .into_iter()
            .map(|(style, chars)| Span::styled(chars.collect::<String>(), style.unwrap_or(PLAIN)));
        rows.push(spans.collect());
    }
    rows
}

/// Breaks `text` into rows of at most `width` columns, and starts all but the first with `indent`.
pub fn wrap_with_hanging_indent(text: &str, width: u16, indent: &str) -> Vec<String> {
    const MIN_WIDTH: u16 = 8;
    let options = wrap_options(width.max(MIN_WIDTH)).subsequent_indent(indent);
    textwrap::wrap(text, options).into_iter().map(String::from).collect()
}

fn wrap_options<'a>(width: u16) -> textwrap::Options<'a> {
    textwrap::Options::new(width.into()).word_separator(WordSeparator::Custom(unbreakable_parts))
}

/// Splits `text` where a line may break: after spaces, and by Unicode's rules next to a wide (such
/// as Chinese) character. Applied to all text, those rules would break `slides/31` at the slash, or
/// separate a name from its mark.
fn unbreakable_parts(text: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let after_spaces = text.match_indices(' ').map(|(index, _)| index + 1);
    let word_starts = after_spaces.filter(|&index| !text[index..].starts_with(' '));
    let wide_breaks = unicode_linebreak::linebreaks(text)
        .map(|(index, _)| index)
        .filter(|&index| !text[..index].ends_with(Notation::COMMAND_MARKS))
        .filter(|&index| text[..index].ends_with(is_wide) || text[index..].starts_with(is_wide));
    let breaks = word_starts.merge(wide_breaks).merge([0, text.len()]);
    let ranges = breaks.dedup().tuple_windows();
    Box::new(ranges.map(|(start, end)| Word::from(&text[start..end])))
}

fn is_wide(char: char) -> bool {
    !char.is_ascii() && char.width() == Some(2)
}

/// Draws one line per row of `area`, without wrapping.
pub(super) fn draw_lines<'a>(
    lines: impl IntoIterator<Item = Line<'a>>,
    area: Rect,
    buf: &mut Buffer,
) {
    Text::from_iter(lines).render(area, buf);
}

/// Returns a buffer of `size`, with its corner at the origin.
pub(super) fn blank_buffer(size: impl Into<Size>) -> Buffer {
    Buffer::empty(size.into().into())
}

/// Returns row `index` of `area`. The result is empty if `area` has no such row.
pub(super) fn nth_row(area: Rect, index: u16) -> Rect {
    Rect::new(area.x, area.y + index, area.width, 1).intersection(area)
}

/// Returns areas of the given `widths` from the left of `row`, `gap` columns apart. Unlike a
/// `Layout`, it clips the areas that don't fit instead of shrinking all of them.
pub(super) fn clipped_column_areas(
    widths: impl Iterator<Item = u16>,
    gap: u16,
    row: Rect,
) -> impl Iterator<Item = Rect> {
    widths.scan(row.x, move |x, width| {
        let area = Rect { x: *x, width, ..row }.intersection(row);
        *x += area.width + gap;
        Some(area)
    })
}

/// Returns the text of `cells`, without the blank cell that each wide character covers.
pub fn cells_to_string(cells: &[Cell]) -> String {
    let mut text = String::new();
    let mut column = 0;
    while let Some(cell) = cells.get(column) {
        text += cell.symbol();
        column += cell.symbol().width().max(1);
    }
    text
}

/// Returns the text of `buf`, without trailing spaces or trailing empty lines. The text is already
/// wrapped, so no-break spaces become ordinary ones.
pub fn buffer_to_string(buf: &Buffer) -> String {
    let width = usize::from(buf.area.width).max(1);
    let mut text = String::new();
    for row in buf.content.chunks(width) {
        text += cells_to_string(row).trim_end();
        text.push('\n');
    }
    text.trim_end().replace('\u{a0}', " ")
}

/// Returns the symbol of a cell in which lines from these `sides` meet.
pub(super) fn junction_symbol(sides: Borders) -> &'static str {
    let all = [Borders::TOP, Borders::BOTTOM, Borders::LEFT, Borders::RIGHT];
    match all.map(|side| sides.contains(side)) {
        [true, true, true, true] => "┼",
        [true, true, true, false] => "┤",
        [true, true, false, true] => "├",
        [true, false, true, true] => "┴",
        [false, true, true, true] => "┬",
        [true, false, true, false] => "╯",
        [true, false, false, true] => "╰",
        [false, true, true, false] => "╮",
        [false, true, false, true] => "╭",
        [_, _, false, false] => "│",
        [false, false, _, _] => "─",
    }
}

// Syntax highlighting for the notation of Paxos, in narration and in an author's text alike.
//
// Marked commands are colored, and so is a whole word that is a ballot (`0.1`) or a leader (`L1`).
// A word consists of letters, digits, `_`, `#`, and dots that precede a digit. The numbers in
// `section 4.1` and `1.5 s` are not ballots. Nor is the quoted value `“1.1”`.

/// The words that make the number after them a reference.
const REFERENCE_WORDS: [&str; 11] = [
    "chapter", "exercise", "lab", "step", "table", "fig.", "section", "sections", "figure",
    "figures", "§",
];
/// The words that make the number before them a quantity.
const UNITS: [&str; 10] = ["s", "ms", "sec", "seconds", "minutes", "hours", "MB", "GB", "per", "%"];

/// Colors the marked commands, ballots and leaders in `text`. The rest gets `style`.
pub(super) fn highlight_notation(text: &str, style: Style) -> Line<'static> {
    highlight(text, style, CommandColors::as_text)
}

/// Like [`highlight_notation`], but gives commands the colored background that means "chosen".
pub(super) fn highlight_notation_as_chosen(text: &str, style: Style) -> Line<'static> {
    highlight(text, style, CommandColors::as_fill)
}

type CommandStyle = fn(&CommandColors) -> Style;

fn highlight(text: &str, style: Style, command_style: CommandStyle) -> Line<'static> {
    let mut end = 0;
    line_with_merged_spans(split_words_and_gaps(text).map(|token| {
        let before = &text[..end];
        end += token.len();
        let is_plain = token.starts_with(|char: char| char.is_ascii_digit())
            && is_reference_or_quantity(before, &text[end..]);
        let style = if is_plain { style } else { token_style(token, style, command_style) };
        (token.trim_matches(Notation::is_mark), style)
    }))
}

/// Returns `true` if the number between `before` and `after` is no ballot, as in "section 4.1".
fn is_reference_or_quantity(before: &str, after: &str) -> bool {
    let previous =
        before.split_whitespace().next_back().unwrap_or_default().trim_start_matches('(');
    let next = after.split_whitespace().next().unwrap_or_default();
    REFERENCE_WORDS.iter().any(|word| word.eq_ignore_ascii_case(previous))
        || UNITS.contains(&next.trim_end_matches(['.', ',', ';', ':', '?', '!', ')']))
}

/// Joins `pieces` into as few spans as possible, which are faster to draw.
pub(super) fn line_with_merged_spans<'a>(
    pieces: impl IntoIterator<Item = (&'a str, Style)>,
) -> Line<'static> {
    let mut line = Line::default();
    for (text, style) in pieces {
        match line.spans.last_mut().filter(|last| last.style == style) {
            Some(last) => last.content.to_mut().push_str(text),
            None => line.push_span(Span::styled(text.to_owned(), style)),
        }
    }
    line
}

fn token_style(token: &str, style: Style, command_style: CommandStyle) -> Style {
    // Add no color in reverse video, where it would become the background, nor on a colored
    // background, where it would be unreadable.
    if style.add_modifier.contains(Modifier::REVERSED) || style.bg.is_some() {
        return style;
    }
    if let Some(colors) = token.chars().next().and_then(theme::colors_for_command_mark) {
        return command_style(colors);
    }
    leader_for_word(token).map_or(style, |leader| style.patch(theme::leader_style(leader)))
}

/// Returns the style of a rejection's text, arrow and cross.
pub(super) const fn rejection_style(rejection: Rejection) -> Style {
    if rejection.is_late() { theme::LATE_REJECTION } else { theme::FAULT }
}

/// Returns the style of the arrow or dot of `envelope`: that of its `rejection`, and otherwise the
/// color of the ballot that it carries.
pub(super) fn message_style(envelope: &Envelope, rejection: Option<Rejection>) -> Style {
    match (rejection, envelope.message.ballot()) {
        (Some(rejection), _) => rejection_style(rejection),
        (None, Some(ballot)) => theme::leader_style(ballot.leader),
        (None, None) => theme::PLAIN,
    }
}

/// Splits `text` into its words, its marked names and the gaps between them.
fn split_words_and_gaps(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        // Chinese and Japanese put no space around a name, so a change of width also ends a word.
        let char_class = |text: &str| (starts_with_word_char(text), text.starts_with(is_wide));
        let first = char_class(text);
        let is_new_token =
            |rest: &str| char_class(rest) != first || rest.starts_with(Notation::COMMAND_MARKS);
        let mut boundaries = text.char_indices().map(|(index, _)| index);
        let end = if text.starts_with('“') {
            text.find('”')
        } else if text.starts_with(Notation::COMMAND_MARKS) {
            text.find(Notation::END_MARK)
        } else {
            boundaries.find(|&index| is_new_token(&text[index..]))
        };
        let (token, rest) = text.split_at(end.unwrap_or(text.len()));
        text = rest;
        (!token.is_empty()).then_some(token)
    })
}

fn starts_with_word_char(text: &str) -> bool {
    let mut chars = text.chars();
    match chars.next() {
        Some('.') => chars.next().is_some_and(|next| next.is_ascii_digit()),
        Some('_' | '#' | '“') => true,
        first => first.is_some_and(char::is_alphanumeric),
    }
}

/// Returns the leader that `word` names, or whose ballot it is.
fn leader_for_word(word: &str) -> Option<LeaderId> {
    if let Ok(ballot) = word.parse::<Ballot>() {
        return Some(ballot.leader);
    }
    word.strip_prefix('L')?.parse().ok().map(LeaderId)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn colored_words(text: &str) -> Vec<String> {
        let spans = highlight_notation(text, theme::PLAIN).into_iter();
        let colored = spans.filter(|span| span.style != theme::PLAIN);
        colored.map(|span| span.content.into_owned()).collect()
    }

    #[test]
    fn ballots_and_leaders_are_colored_without_their_punctuation() {
        let colored = colored_words("L1's p2a(⟨0.1, 1, A⟩) preempts 0.0. Long live L1.");
        assert_eq!(colored, ["L1", "0.1", "0.0", "L1"]);
    }

    #[test]
    fn names_are_colored_in_text_without_spaces() {
        assert_eq!(colored_words("选票0.0属于L0，L1が"), ["0.0", "L0", "L1"]);
    }

    #[test]
    fn chinese_text_wraps_between_characters_but_not_before_punctuation() {
        let text = "选 L1 在第一阶段得到，选票是0.1。";
        let expected = ["选 L1 在", "第一阶段", "得到，选", "票是0.1。"];
        let rows = wrap_line(&highlight_notation(text, PLAIN), 9);
        assert_eq!(rows.iter().map(Line::to_string).collect_vec(), expected);
        assert_eq!(rows[3].spans[1].content, "0.1");
        assert_eq!(wrap_with_hanging_indent("必须得到，然后", 8, ""), ["必须得", "到，然后"]);
    }

    #[test]
    fn number_of_a_section_or_with_a_unit_is_not_a_ballot() {
        assert_eq!(colored_words("Read section 4.1 (Figure 2.0): 0.1 stalls for 1.5 s"), ["0.1"]);
        assert_eq!(colored_words("Ballot 1.0 took 1.0\u{a0}s."), ["1.0"]);
    }

    #[test]
    fn quoted_value_is_not_a_ballot() {
        assert_eq!(colored_words("put price “1.1,L0” in 0.1"), ["0.1"]);
    }

    #[test]
    fn part_of_a_word_is_not_colored() {
        assert!(colored_words("v0.1 0.1.0 XL1 L1_x").is_empty());
    }
}
