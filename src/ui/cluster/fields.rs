//! Formats the fields of a process in the slides' notation, to fit the available space.

use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Line;

use crate::app::RunViewModel;
use crate::narration::VisibleField;
use crate::ui::highlight::highlight_notation;
use crate::ui::text::{display_width, first_fitting_text, truncate};
use crate::ui::theme::{BOLD, PLAIN};

/// A field, broken into lines.
pub(super) struct FieldText {
    pub(super) lines: Vec<Line<'static>>,
    /// The number of entries before those in `lines`.
    pub(super) earlier: usize,
    /// The number of entries after those in `lines`.
    pub(super) later: usize,
}

impl From<Line<'static>> for FieldText {
    fn from(line: Line<'static>) -> Self {
        Self {
            lines: vec![line],
            earlier: 0,
            later: 0,
        }
    }
}

/// Formats `name: value` in at most `max_rows` lines of `width` columns.
///
/// A list that doesn't fit shows its last entries, or else starts at the one that has just changed.
/// In a narrow box, the name gives way to the value.
pub(super) fn field_text(
    model: &RunViewModel<'_>,
    field: &VisibleField,
    width: u16,
    max_rows: u16,
) -> FieldText {
    let name = field.field.name();
    if field.is_list {
        let label = format!("{name}: ");
        let list = ListFormatter {
            field,
            label: &label,
            width,
            max_rows,
        };
        let unlabeled = ListFormatter { label: "", ..list };
        let text = list.format(model).or_else(|| unlabeled.format(model));
        return text.unwrap_or_else(|| list.without_entries());
    }
    let (value, is_new) = field.values.first().cloned().unwrap_or_default();
    let short_name = name.trim_end_matches("_num");
    let texts = [
        format!("{name}: {value}"),
        format!("{name}:{value}"),
        format!("{short_name}: {value}"),
        value,
    ];
    let text = first_fitting_text(texts, width);
    highlight_notation(model, &text, bold_if_new(is_new)).into()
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
    let list = ListFormatter {
        field,
        label: "",
        width,
        max_rows: 1,
    };
    let mut text = list.format(model).unwrap_or_else(|| list.without_entries());
    text.lines.swap_remove(0)
}

const fn bold_if_new(is_new: bool) -> Style {
    if is_new { BOLD } else { PLAIN }
}

/// The use of spaces in a list.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spacing {
    /// `⟨0.1, 1, A⟩, ⟨0.1, 2, B⟩`, as on the slides.
    Wide,
    /// `⟨0.1,1,A⟩, ⟨0.1,2,B⟩`
    Narrow,
    /// `⟨0.1,1,A⟩,⟨0.1,2,B⟩`
    None,
}

impl Spacing {
    /// Returns what precedes every entry but the first, at the start of a line too.
    const fn gap(self) -> &'static str {
        match self {
            Self::Wide | Self::Narrow => " ",
            Self::None => "",
        }
    }

    fn apply(self, entry: &str) -> String {
        match self {
            Self::Wide => entry.to_owned(),
            Self::Narrow | Self::None => entry.replace(", ", ","),
        }
    }
}

#[derive(Clone, Copy)]
struct ListFormatter<'a> {
    field: &'a VisibleField,
    label: &'a str,
    width: u16,
    max_rows: u16,
}

/// The entries of a list that are shown, and how they are broken into lines.
struct ListLayout {
    shown: Range<usize>,
    spacing: Spacing,
    /// The indices of the entries that start a new line.
    breaks: Vec<usize>,
}

impl ListFormatter<'_> {
    /// Returns `None` if the list is empty or not even one entry fits.
    fn format(self, model: &RunViewModel<'_>) -> Option<FieldText> {
        let values = &self.field.values;
        let ListLayout {
            shown,
            spacing,
            breaks,
        } = self.choose_entries()?;
        let mut lines = Vec::new();
        let mut line = Line::from(self.opening(&shown));
        for index in shown.clone() {
            if breaks.contains(&index) {
                lines.push(std::mem::replace(&mut line, Line::from(spacing.gap())));
            } else if index > shown.start {
                line.push_span(spacing.gap());
            }
            let (value, is_new) = &values[index];
            line.extend(highlight_notation(
                model,
                &spacing.apply(value),
                bold_if_new(*is_new),
            ));
            line.push_span(self.punctuation_after(index, &shown));
        }
        lines.push(line);
        Some(FieldText {
            lines,
            earlier: self.field.omitted + shown.start,
            later: values.len() - shown.end,
        })
    }

    fn without_entries(self) -> FieldText {
        let earlier = self.field.omitted + self.field.values.len();
        let list = if earlier == 0 { "[]" } else { "[…]" };
        FieldText {
            earlier,
            ..Line::from(format!("{}{list}", self.label)).into()
        }
    }

    fn choose_entries(self) -> Option<ListLayout> {
        let values = &self.field.values;
        let count = values.len();
        let suffixes = (0..count).rev().map(|start| start..count);
        let newest = self.longest_fitting(suffixes)?;
        match values.iter().rposition(|(_, is_new)| *is_new) {
            Some(changed) if changed < newest.shown.start => {
                self.longest_fitting((changed + 1..=count).map(|end| changed..end))
            }
            _ => Some(newest),
        }
    }

    /// Lays out the last of the growing `ranges` that fits.
    fn longest_fitting(self, ranges: impl Iterator<Item = Range<usize>>) -> Option<ListLayout> {
        // The whole list needs no `…`, so it may fit although a part of it doesn't.
        let whole = || self.lay_out(0..self.field.values.len());
        whole().or_else(|| ranges.map_while(|shown| self.lay_out(shown)).last())
    }

    /// Keeps the spaces inside the entries unless they cost a line, and those between the entries
    /// unless the list doesn't fit.
    fn lay_out(self, shown: Range<usize>) -> Option<ListLayout> {
        let wrap = |spacing| self.wrap(shown.clone(), spacing);
        let spaced = [Spacing::Wide, Spacing::Narrow]
            .into_iter()
            .filter_map(wrap);
        let shortest = spaced.min_by_key(|layout| layout.breaks.len());
        shortest.or_else(|| wrap(Spacing::None))
    }

    fn wrap(self, shown: Range<usize>, spacing: Spacing) -> Option<ListLayout> {
        let gap = display_width(spacing.gap());
        let mut column = display_width(&self.opening(&shown));
        let mut breaks = Vec::new();
        for index in shown.clone() {
            let entry = spacing.apply(&self.field.values[index].0);
            let width = display_width(&(entry + self.punctuation_after(index, &shown)));
            let start = if index == shown.start {
                column
            } else {
                column + gap
            };
            column = start.saturating_add(width);
            if column > self.width {
                breaks.push(index);
                column = gap.saturating_add(width);
            }
            if column > self.width || breaks.len() >= self.max_rows.into() {
                return None;
            }
        }
        (!shown.is_empty()).then_some(ListLayout {
            shown,
            spacing,
            breaks,
        })
    }

    fn opening(self, shown: &Range<usize>) -> String {
        let is_cut = self.field.omitted + shown.start > 0;
        format!("{}[{}", self.label, if is_cut { "…" } else { "" })
    }

    const fn punctuation_after(self, index: usize, shown: &Range<usize>) -> &'static str {
        if index + 1 < shown.end {
            ","
        } else if shown.end < self.field.values.len() {
            "…]"
        } else {
            "]"
        }
    }
}
