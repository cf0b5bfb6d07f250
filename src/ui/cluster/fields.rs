//! Formats the fields of a process in the slides' notation, to fit the available space.

use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::narration::VisibleField;
use crate::ui::highlight::highlight_notation;
use crate::ui::text::{display_width, first_fitting_text, truncate};
use crate::ui::theme::{BOLD, DIM, PLAIN};

/// Formats `name: value` in at most `max_rows` lines of `width` columns.
///
/// A list that doesn't fit shows its newest entries and a count of the rest. Tuples are never
/// split.
pub(super) fn field_lines(
    model: &RunViewModel<'_>,
    field: &VisibleField,
    width: u16,
    max_rows: u16,
) -> Vec<Line<'static>> {
    let name = field.field.name();
    if field.is_list {
        return list_field_lines(model, &format!("{name}: "), field, width, max_rows);
    }
    let (value, is_new) = field.values.first().cloned().unwrap_or_default();
    // In a narrow box, the name gives way to the value.
    let short_name = name.trim_end_matches("_num");
    let texts = [
        format!("{name}: {value}"),
        format!("{name}:{value}"),
        format!("{short_name}: {value}"),
        value,
    ];
    let text = first_fitting_text(texts, width);
    vec![highlight_notation(model, &text, bold_if_new(is_new))]
}

/// Returns the value of `field`, without its name, in one line of `width` columns.
pub(super) fn field_value_line(
    model: &RunViewModel<'_>,
    field: &VisibleField,
    width: u16,
) -> Line<'static> {
    if !field.is_list {
        let (value, is_new) = field.values.first().cloned().unwrap_or_default();
        return highlight_notation(model, &truncate(&value, width), bold_if_new(is_new));
    }
    list_field_lines(model, "", field, width, 1).swap_remove(0)
}

const fn bold_if_new(is_new: bool) -> Style {
    if is_new { BOLD } else { PLAIN }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CommaSpacing {
    /// `⟨0.1, 1, A⟩`, as on the slides.
    Normal,
    /// `⟨0.1,1,A⟩`.
    Compact,
}

/// How the number of omitted entries is written.
#[derive(Clone, Copy)]
enum OmittedCountFormat {
    /// `+3 older`.
    Explained,
    /// `+3`.
    Bare,
}

/// The ways to write a list, from the most readable to the shortest.
const LIST_FORMATS: [(CommaSpacing, OmittedCountFormat); 3] = [
    (CommaSpacing::Normal, OmittedCountFormat::Explained),
    (CommaSpacing::Compact, OmittedCountFormat::Explained),
    (CommaSpacing::Compact, OmittedCountFormat::Bare),
];

fn list_field_lines(
    model: &RunViewModel<'_>,
    label: &str,
    field: &VisibleField,
    width: u16,
    max_rows: u16,
) -> Vec<Line<'static>> {
    let fit = |label| fit_newest_entries(model, label, field, width, max_rows);
    // In a narrow box, the name gives way to the newest entry.
    fit(label).or_else(|| fit("")).unwrap_or_else(|| {
        let count = field.omitted + field.values.len();
        vec![Line::from(format!("{}[+{count}]", label.trim_end()))]
    })
}

/// Lays out as many of the newest entries as fit, or returns `None` if not even one does.
fn fit_newest_entries(
    model: &RunViewModel<'_>,
    label: &str,
    field: &VisibleField,
    width: u16,
    max_rows: u16,
) -> Option<Vec<Line<'static>>> {
    let room = usize::from(width) * usize::from(max_rows);
    let min_skipped = field.values.len() - fitting_entries_upper_bound(field, room);
    let max_skipped = field.values.len().saturating_sub(1);
    for skipped in min_skipped..=max_skipped {
        for (spacing, count) in LIST_FORMATS {
            let entries = styled_list_entries(model, field, skipped, spacing, count);
            let lines = wrap_list_entries(label, entries, spacing, width);
            let fits = lines.iter().all(|line| line.width() <= width.into());
            if fits && lines.len() <= max_rows.into() {
                return Some(lines);
            }
        }
    }
    None
}

/// Returns an upper bound on how many of the newest entries fit in `room` cells. Laying out entries
/// is slow, so longer lists are not tried.
fn fitting_entries_upper_bound(field: &VisibleField, room: usize) -> usize {
    let mut used = 0;
    for (count, (value, _)) in field.values.iter().rev().enumerate() {
        used += usize::from(display_width(&remove_spaces_after_commas(value))) + ",".len();
        if used > room {
            return count;
        }
    }
    field.values.len()
}

fn remove_spaces_after_commas(value: &str) -> String {
    value.replace(", ", ",")
}

/// Returns the entries of a list, with the oldest `skipped` replaced by a count.
fn styled_list_entries(
    model: &RunViewModel<'_>,
    field: &VisibleField,
    skipped: usize,
    spacing: CommaSpacing,
    omitted_count: OmittedCountFormat,
) -> Vec<Line<'static>> {
    let mut entries = Vec::new();
    match (field.omitted + skipped, omitted_count) {
        (0, _) => {}
        (count, OmittedCountFormat::Explained) => {
            entries.push(Span::styled(format!("+{count} older"), DIM).into());
        }
        (count, OmittedCountFormat::Bare) => {
            entries.push(Span::styled(format!("+{count}"), DIM).into());
        }
    }
    for (value, is_new) in &field.values[skipped..] {
        let text = match spacing {
            CommaSpacing::Normal => value.clone(),
            CommaSpacing::Compact => remove_spaces_after_commas(value),
        };
        entries.push(highlight_notation(model, &text, bold_if_new(*is_new)));
    }
    entries
}

/// Fills lines with `label[entry, entry, …]`, aligning continuation lines if there is room.
fn wrap_list_entries(
    label: &str,
    entries: Vec<Line<'static>>,
    spacing: CommaSpacing,
    width: u16,
) -> Vec<Line<'static>> {
    let opening = format!("{label}[");
    if entries.is_empty() {
        return vec![Line::from(opening + "]")];
    }
    let widest = entries.iter().map(Line::width).max().unwrap_or(0) as u16 + 1;
    let can_align = display_width(&opening) + widest <= width || spacing == CommaSpacing::Normal;
    let indent = " ".repeat(if can_align {
        display_width(&opening).into()
    } else {
        1
    });
    let last = entries.len() - 1;
    let mut lines = Vec::new();
    let mut line = Line::from(opening);
    for (index, entry) in entries.into_iter().enumerate() {
        let gap = usize::from(index > 0 && spacing == CommaSpacing::Normal);
        let overflows = line.width() + gap + entry.width() + 1 > width.into();
        if overflows && (index > 0 || !can_align) {
            lines.push(std::mem::replace(&mut line, Line::from(indent.clone())));
        } else if gap > 0 {
            line.push_span(" ");
        }
        line.extend(entry);
        line.push_span(if index == last { "]" } else { "," });
    }
    lines.push(line);
    lines
}
