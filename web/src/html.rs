//! Converts ratatui buffers to HTML.
//!
//! Fonts differ in the width of their characters, so each span states its width in cells. Fonts
//! also leave gaps between box-drawing characters, so `page.css` paints those lines itself.

use paxoscope::tui::app::ClickTarget;
use paxoscope::tui::widgets::screens::phone::PhoneSection;
use paxoscope::tui::widgets::{
    box_drawing_sides_and_weight, cells_to_string, chunk_cells_by_style, color_to_rgb,
};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};
use ratatui::widgets::Borders;

const MODIFIER_CLASSES: [(Modifier, &str); 6] = [
    (Modifier::BOLD, "bold"),
    (Modifier::ITALIC, "italic"),
    (Modifier::DIM, "dim"),
    (Modifier::UNDERLINED, "underlined"),
    (Modifier::CROSSED_OUT, "crossed-out"),
    (Modifier::REVERSED, "reversed"),
];
const SIDE_CLASSES: [(Borders, &str); 4] = [
    (Borders::LEFT, "left"),
    (Borders::RIGHT, "right"),
    (Borders::TOP, "up"),
    (Borders::BOTTOM, "down"),
];
/// A row that begins with this character is a divider, and becomes an `<h2>`.
const HORIZONTAL_RULE: &str = "─";
const EM_SPACE: char = '\u{2003}';

/// Appends `target` to `targets` and returns its index, which the script sends back on a click.
pub(crate) fn register_click_target(target: ClickTarget, targets: &mut Vec<ClickTarget>) -> usize {
    targets.push(target);
    targets.len() - 1
}

pub(crate) fn cell_rows(buffer: &Buffer) -> impl Iterator<Item = &[Cell]> {
    buffer.content.chunks(usize::from(buffer.area.width).max(1))
}

/// Returns one span for each chunk of `cells` that has the same style.
fn cells_to_spans(cells: &[Cell]) -> String {
    chunk_cells_by_style(cells).map(span).collect()
}

/// Like [`cells_to_spans`], but turns each address from `links` that appears in `cells` into a
/// link. An address that is broken across rows stays plain text.
pub(crate) fn cells_to_spans_with_links(cells: &[Cell], links: &[String]) -> String {
    let mut html = String::new();
    let mut rest = cells;
    while let Some((start, address)) = first_link(rest, links) {
        let (before, from_link) = rest.split_at(start);
        let (link, after) = from_link.split_at(address.chars().count());
        let href = html_escape::encode_double_quoted_attribute(address);
        html += &cells_to_spans(before);
        // The app handles the Tab key itself, so leave the link out of the tab order.
        html += &format!(
            r#"<a href="{href}" target="_blank" rel="noreferrer" tabindex="-1">{}</a>"#,
            cells_to_spans(link)
        );
        rest = after;
    }
    html + &cells_to_spans(rest)
}

/// Finds the leftmost place in `cells` that shows an address from `links`. Returns the index of
/// that cell, and the address. If several addresses start there, returns the longest.
fn first_link<'a>(cells: &[Cell], links: &'a [String]) -> Option<(usize, &'a String)> {
    (0..cells.len()).find_map(|start| {
        let is_shown = |address: &&String| {
            let mut symbols = cells[start..].iter().map(|cell| cell.symbol().parse());
            address.chars().all(|char| symbols.next() == Some(Ok(char)))
        };
        let address = links.iter().filter(is_shown).max_by_key(|address| address.len())?;
        Some((start, address))
    })
}

fn span(chunk: &[Cell]) -> String {
    let cell = &chunk[0];
    let mut style = format!("--cells:{}", chunk.len());
    if let Some(background) = css_color(cell.bg) {
        style += &format!(";--bg:{background}");
    }
    match (css_color(cell.fg), cell.fg, cell.bg) {
        // On the default background, use the higher-contrast variant of this color if `page.css`
        // defines one.
        (Some(color), Color::Indexed(index), Color::Reset) => {
            style += &format!(";--fg:var(--color-{index},{color})");
        }
        (Some(color), ..) => style += &format!(";--fg:{color}"),
        (None, ..) => {}
    }
    let classes = classes(cell).join(" ");
    let cells = cells_to_string(chunk);
    let text = html_escape::encode_text(&cells);
    format!(r#"<span class="{classes}" style="{style}">{text}</span>"#)
}

fn css_color(color: Color) -> Option<String> {
    let [red, green, blue] = color_to_rgb(color)?;
    Some(format!("#{red:02x}{green:02x}{blue:02x}"))
}

fn classes(cell: &Cell) -> Vec<&'static str> {
    let mut classes: Vec<&str> = MODIFIER_CLASSES
        .into_iter()
        .filter(|(modifier, _)| cell.modifier.contains(*modifier))
        .map(|(_, class)| class)
        .collect();
    if let Some((sides, is_thick)) = box_drawing_sides_and_weight(cell.symbol()) {
        classes.push(if is_thick { "line thick" } else { "line" });
        let connected = SIDE_CLASSES.into_iter().filter(|(side, _)| sides.contains(*side));
        classes.extend(connected.map(|(_, class)| class));
    }
    classes
}

/// Converts one `section` of the phone layout's text to paragraphs, table rows and buttons. Adds
/// each button's action to `targets`. In a paragraph, the addresses in `links` can be clicked.
///
/// Blank rows are dropped at both ends, and collapsed into one elsewhere.
pub(crate) fn section_to_blocks(
    section: &PhoneSection,
    links: &[String],
    targets: &mut Vec<ClickTarget>,
) -> Vec<String> {
    let rows: Vec<&[Cell]> = cell_rows(&section.rows).collect();
    let mut blocks = Vec::new();
    let mut needs_gap = false;
    let mut y = 0;
    while y < rows.len() {
        let row_targets: Vec<_> = section
            .targets
            .iter()
            .filter(|(area, _)| usize::from(area.y) == y && !area.is_empty())
            .collect();
        let (block, height) = match row_targets[..] {
            [] if rows[y].iter().all(is_blank) => {
                needs_gap = !blocks.is_empty();
                y += 1;
                continue;
            }
            [] if section.code_rows.contains(&y) => (Block::Other(code_row(rows[y])), 1),
            [] => (Block::Other(row_to_block(rows[y], section.has_aligned_columns, links)), 1),
            [(area, target)] => {
                let button_rows = &rows[y..rows.len().min(area.bottom().into())];
                let target_index = register_click_target(target.clone(), targets);
                let html = button(button_rows, section.has_aligned_columns, target_index);
                (Block::Button(html), button_rows.len())
            }
            _ => (Block::Other(button_group(rows[y], &row_targets, targets)), 1),
        };
        if std::mem::take(&mut needs_gap) {
            blocks.push(Block::Other(row_to_block(&[], section.has_aligned_columns, &[])));
        }
        blocks.push(block);
        y += height;
    }
    let share_columns = |block: &Block, next: &Block| {
        section.has_short_buttons && matches!((block, next), (Block::Button(_), Block::Button(_)))
    };
    blocks.chunk_by(share_columns).map(in_two_columns).collect()
}

/// The HTML of one or more rows of a section.
enum Block {
    Button(String),
    Other(String),
}

/// Returns the HTML of `blocks`, in two columns if there are several.
fn in_two_columns(blocks: &[Block]) -> String {
    let html: String =
        blocks.iter().map(|(Block::Button(html) | Block::Other(html))| html.as_str()).collect();
    if blocks.len() == 1 {
        return html;
    }
    format!(r#"<div class="two-columns">{html}</div>"#)
}

/// Returns `row` as a row of a table, a heading, or a paragraph that the browser wraps.
fn row_to_block(row: &[Cell], has_aligned_columns: bool, links: &[String]) -> String {
    if has_aligned_columns {
        return format!(r#"<div class="columns">{}</div>"#, cells_to_spans(row));
    }
    let is_rule = |cell: &Cell| cell.symbol() == HORIZONTAL_RULE;
    let tag = if row.first().is_some_and(is_rule) { "h2" } else { "p" };
    let is_text = |cell: &Cell| !is_blank(cell) && !is_rule(cell);
    let start = row.iter().position(is_text).unwrap_or(0);
    let end = row.iter().rposition(is_text).map_or(0, |last| last + 1);
    let indent = row[..start].iter().take_while(|cell| is_blank(cell)).count();
    let text = cells_to_spans_with_links(&with_browser_spaces(&row[start..end]), links);
    format!(r#"<{tag} style="--indent:{indent}">{text}</{tag}>"#)
}

/// Returns `row`, which is a line of a code block, in the monospaced font. Trailing spaces are
/// dropped, because they would make the text scroll sideways.
fn code_row(row: &[Cell]) -> String {
    let last = row.iter().rposition(|cell| !is_blank(cell)).unwrap_or(0);
    // Keep one cell after the last character, because a wide character covers two cells.
    row_to_block(&row[..row.len().min(last + 2)], true, &[])
}

/// Returns `cells` with the spaces adjusted for a browser's text layout. Spaces in a pvalue such as
/// `⟨0.1, 1, A⟩` become no-break spaces. In a gap of several spaces, the first becomes an em space,
/// because the browser would otherwise collapse the gap into a single space.
fn with_browser_spaces(cells: &[Cell]) -> Vec<Cell> {
    let mut cells = cells.to_vec();
    let mut is_in_pvalue = false;
    for cell in &mut cells {
        match cell.symbol() {
            "⟨" => is_in_pvalue = true,
            "⟩" => is_in_pvalue = false,
            " " if is_in_pvalue => _ = cell.set_char('\u{a0}'),
            _ => {}
        }
    }
    for chunk in cells.chunk_by_mut(|cell, next| is_blank(cell) && is_blank(next)) {
        if let [first, _, ..] = chunk {
            first.set_char(EM_SPACE);
        }
    }
    cells
}

fn button(rows: &[&[Cell]], has_aligned_columns: bool, target_index: usize) -> String {
    let mut cells = rows.iter().copied().flatten();
    let is_selected = cells.any(|cell| cell.modifier.contains(Modifier::REVERSED));
    let class = if is_selected { "selected" } else { "" };
    let label: String =
        rows.iter().map(|row| row_to_block(row, has_aligned_columns, &[])).collect();
    format!(r#"<button class="{class}" data-target="{target_index}">{label}</button>"#)
}

/// Returns the buttons for targets that share `row`, such as a row of tabs.
fn button_group(
    row: &[Cell],
    row_targets: &[&(Rect, ClickTarget)],
    targets: &mut Vec<ClickTarget>,
) -> String {
    let buttons = row_targets.iter().filter_map(|(area, target)| {
        let label = row.get(usize::from(area.left())..usize::from(area.right()))?;
        Some(button(&[label], false, register_click_target(target.clone(), targets)))
    });
    let buttons: String = buttons.collect();
    format!(r#"<div class="button-group">{buttons}</div>"#)
}

fn is_blank(cell: &Cell) -> bool {
    cell.symbol() == " "
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_in_cells_is_escaped() {
        let html = cells_to_spans(&Buffer::with_lines(["<b a=\"&\">"]).content);
        assert!(html.contains(r#"&lt;b a="&amp;"&gt;"#), "{html}");
    }

    #[test]
    fn wide_character_fills_two_cells_without_padding() {
        let html = cells_to_spans(&Buffer::with_lines(["日本a"]).content);
        let span = |cells, text| format!(r#"<span class="" style="--cells:{cells}">{text}</span>"#);
        assert_eq!(html, span(2, "日") + &span(2, "本") + &span(1, "a"));
    }

    #[test]
    fn paragraph_keeps_its_indentation_and_does_not_wrap_inside_a_pvalue() {
        let html =
            row_to_block(&Buffer::with_lines(["    send ⟨b, s⟩ to all"]).content, false, &[]);
        assert!(html.contains("--indent:4"), "{html}");
        assert_eq!(html.matches('\u{a0}').count(), 1, "{html}");
        assert!(html.contains(" to all"), "{html}");
    }

    #[test]
    fn palette_colors_become_rgb() {
        let mut cell = Cell::new("A");
        cell.set_fg(Color::Indexed(16)).set_bg(Color::Indexed(221));
        assert!(cells_to_spans(&[cell]).contains("--bg:#ffd75f;--fg:#000000"));
    }
}
