//! Rows of the screen as HTML. No font draws boxes without gaps everywhere, so the page paints their lines itself; and no font is
//! as wide as another, so each piece of text says how many cells it takes.

use std::fmt::Write;

use paxoscope::app::ClickTarget;
use paxoscope::ui::narrow_layout::NarrowSection;
use paxoscope::ui::{box_drawing_sides, same_style_runs};
use ratatui::buffer::Cell;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

/// A row: one piece for cells that look alike.
pub fn row(cells: &[Cell]) -> String {
    let mut out = String::new();
    for piece in same_style_runs(cells) {
        let mut classes = classes(&piece[0]);
        if let Some((sides, is_thick)) = box_drawing_sides(piece[0].symbol()) {
            classes.push_str(if is_thick { " line thick" } else { " line" });
            sides
                .iter()
                .for_each(|side| classes.push_str(&format!(" {side:?}").to_lowercase()));
        }
        let text: String = piece.iter().map(Cell::symbol).collect();
        // A string never fails to be written to.
        let _ = write!(
            out,
            "<i class=\"{}\" style=\"--cells:{}\">{}</i>",
            classes.trim(),
            piece.len(),
            escaped(&text)
        );
    }
    out
}

/// Whatever a text holds, it's text on the page.
pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

fn classes(cell: &Cell) -> String {
    let mut classes = Vec::new();
    for (modifier, name) in [
        (Modifier::BOLD, "bold"),
        (Modifier::DIM, "dim"),
        (Modifier::UNDERLINED, "underlined"),
        (Modifier::REVERSED, "reversed"),
    ] {
        if cell.modifier.contains(modifier) {
            classes.push(name.to_owned());
        }
    }
    if cell.fg != Color::Reset {
        classes.push(format!("ink-{}", cell.fg).to_lowercase());
    }
    if cell.bg != Color::Reset {
        classes.push(format!("paper-{}", cell.bg).to_lowercase());
    }
    classes.join(" ")
}

fn is_blank(cell: &Cell) -> bool {
    cell.symbol() == " "
}

/// Without the blanks at both ends.
fn trimmed(cells: &[Cell]) -> &[Cell] {
    let Some(start) = cells.iter().position(|cell| !is_blank(cell)) else {
        return &[];
    };
    let end = cells.iter().rposition(|cell| !is_blank(cell));
    &cells[start..=end.unwrap_or(start)]
}

/// A part of the text, a piece for each paragraph, row of a table or button. Empty rows at its ends are left out, and of several
/// between others all but one.
pub fn part(part: &NarrowSection, targets: &mut Vec<ClickTarget>) -> Vec<String> {
    let width = usize::from(part.rows.area.width).max(1);
    let rows: Vec<&[Cell]> = part.rows.content.chunks(width).collect();
    let is_empty = |y: usize| rows[y].iter().all(is_blank);
    let mut out = Vec::new();
    let mut ends_with_gap = false;
    let mut y = 0;
    while y < rows.len() {
        let button_here = part
            .targets
            .iter()
            .find(|(area, _)| usize::from(area.y) == y && area.height > 0);
        if let Some((area, target)) = button_here {
            let end = usize::from(area.bottom()).min(rows.len());
            let mut html = String::new();
            for row in &rows[y..end] {
                html.push_str(&line(row, part.has_columns));
            }
            let is_marked = |cell: &Cell| cell.modifier.contains(Modifier::REVERSED);
            let class = if rows[y].iter().any(is_marked) {
                "marked"
            } else {
                ""
            };
            out.push(button(target.clone(), class, &html, targets));
            ends_with_gap = false;
            y = end;
            continue;
        }
        let is_gap = is_empty(y);
        let is_left_out = is_gap && (ends_with_gap || out.is_empty());
        if !is_left_out {
            out.push(line(rows[y], part.has_columns));
            ends_with_gap = is_gap;
        }
        y += 1;
    }
    if ends_with_gap {
        out.pop();
    }
    out
}

/// A row of a table, a paragraph whose lines the browser breaks, or the title above them.
fn line(cells: &[Cell], has_columns: bool) -> String {
    if has_columns {
        return format!("<div class=\"columns\">{}</div>", row(cells));
    }
    let tag = if cells[0].symbol() == "─" {
        "h2"
    } else {
        "p"
    };
    let mut text = cells.to_vec();
    text.retain(|cell| cell.symbol() != "─");
    format!("<{tag}>{}</{tag}>", row(trimmed(&text)))
}

/// A button for what can be done with a click. The page only knows its number.
pub fn button(
    target: ClickTarget,
    class: &str,
    html: &str,
    targets: &mut Vec<ClickTarget>,
) -> String {
    targets.push(target);
    format!(
        "<button data-line=\"tap {}\" class=\"{class}\">{html}</button>",
        targets.len() - 1
    )
}

/// The same for a place on the screen. It lies over the letters.
pub fn area(area: Rect, target: ClickTarget, targets: &mut Vec<ClickTarget>) -> String {
    let Rect {
        x,
        y,
        width,
        height,
    } = area;
    targets.push(target);
    let place = format!("--x:{x};--y:{y};--cells:{width};--rows:{height}");
    format!(
        "<i data-line=\"tap {}\" style=\"{place}\"></i>",
        targets.len() - 1
    )
}

#[cfg(test)]
mod tests {
    use ratatui::buffer::Buffer;
    use ratatui::style::Stylize;
    use ratatui::text::Line;

    use super::*;

    #[test]
    fn cells_that_look_alike_are_one_piece() {
        let mut screen = Buffer::empty(Rect::new(0, 0, 8, 1));
        screen.set_line(0, 0, &Line::from_iter(["╭──".into(), "a<b".bold()]), 8);
        let pieces = [
            "<i class=\"line right down\" style=\"--cells:1\">╭</i>",
            "<i class=\"line left right\" style=\"--cells:2\">──</i>",
            "<i class=\"bold\" style=\"--cells:3\">a&lt;b</i>",
            "<i class=\"\" style=\"--cells:2\">  </i>",
        ];
        assert_eq!(row(&screen.content), pieces.concat());
    }
}
