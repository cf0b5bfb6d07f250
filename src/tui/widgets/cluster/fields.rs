//! Formats the fields of a process in the lecture's notation, to fit the available space.
//!
//! ```text
//! active: true → false            a value that the last step replaced
//! accepted: [⟨0.0, 1, A⟩,         a list with room for two rows
//!  ⟨0.0, 2, B⟩]
//! accepted: [+1 more,⟨0.0,2,B⟩]   the same list in one row, with one entry left out
//! accepted: […⟨0.0,2,B⟩…]         a longer list, with no room to count the other entries
//! ```

use std::borrow::Cow;
use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Line;

use crate::engine::sim::ProcessField;
use crate::engine::wording::truncate;
use crate::tui::scene::box_contents::VisibleField;
use crate::tui::scene::picture::ProcessBox;
use crate::tui::widgets::highlight::{highlight_notation, highlight_notation_as_chosen};
use crate::tui::widgets::text::{display_width, first_fitting_text};
use crate::tui::widgets::theme::{
    BOLD, DIM, PLAIN, SELECTED, WARNING_FILL, command_colors, reversed_keeping_fill,
};

/// A field of a process, with at most one emphasized value.
#[derive(Clone, Copy)]
pub(super) struct StyledField<'a> {
    field: &'a VisibleField,
    /// The [index](VisibleField::entry) of the value that has to be visible, and its style.
    emphasized_value: Option<(usize, Style)>,
    /// How to mark the entries that are left out if there is no room for the word "more".
    short_omission_mark: OmissionMark,
}

impl<'a> StyledField<'a> {
    /// Styles `field`, one of the `drawn_fields` of `node`.
    pub(super) fn new(
        node: &ProcessBox,
        field: &'a VisibleField,
        drawn_fields: &[&VisibleField],
    ) -> Self {
        let vote_for_newly_chosen =
            node.vote_for_newly_chosen.as_ref().and_then(|(text, command)| {
                let (index, _) = field.entries().find(|(_, (value, _))| value == text)?;
                Some((index, reversed_keeping_fill(command_colors(*command).as_fill())))
            });
        let is_in_reverse_video = field_in_reverse_video(node, drawn_fields) == Some(field.field);
        let style = if is_in_reverse_video { SELECTED.patch(BOLD) } else { BOLD };
        let changed = field.last_changed_index().map(|index| (index, style));
        let short_omission_mark = if node.shortens_more_to_ellipsis {
            OmissionMark::Ellipsis
        } else {
            OmissionMark::Count
        };
        Self { field, emphasized_value: vote_for_newly_chosen.or(changed), short_omission_mark }
    }

    /// Formats `name: value` in at most `max_rows` lines of `width` cells.
    ///
    /// A list that doesn't fit shows its last entries. If that would hide a
    /// [wanted](Self::wanted_entries) entry, the list starts at that entry. In a narrow box, the
    /// name is shortened or left out.
    pub(super) fn lines(self, width: u16, max_rows: u16) -> Vec<Line<'static>> {
        let name = self.field.field.name();
        if self.field.is_lost_in_crash {
            let texts = [format!("{name}: lost"), "lost".to_owned()];
            return vec![first_fitting_text(texts, width).into()];
        }
        if self.field.is_list {
            let labels = [format!("{name}: "), format!("{name}:"), String::new()];
            let lists = labels.each_ref().map(|label| ListFormatter {
                styled: self,
                label,
                width,
                max_rows,
                mark: OmissionMark::Words,
            });
            let lines = lists.into_iter().find_map(ListFormatter::format);
            return lines.unwrap_or_else(|| vec![lists[0].single_entry_line()]);
        }
        let value = self.single_value();
        let mut texts =
            Vec::from_iter(self.change_text().map(|change_text| format!("{name}: {change_text}")));
        texts.extend([
            format!("{name}: {value}{}", self.field.suffix),
            format!("{name}: {value}"),
            format!("{name}:{value}"),
            format!("{}: {value}", name.trim_end_matches("_num")),
            value.to_owned(),
        ]);
        vec![self.highlight(0, &first_fitting_text(texts, width))]
    }

    /// Returns the value without its name, in one line of `width` cells.
    pub(super) fn value_line(self, width: u16) -> Line<'static> {
        if self.field.is_lost_in_crash {
            return Line::styled("lost", DIM);
        }
        if !self.field.is_list {
            let texts = self.change_text().into_iter().chain([self.single_value().to_owned()]);
            return self.highlight(0, &first_fitting_text(texts, width));
        }
        let list = ListFormatter {
            styled: self,
            label: "",
            width,
            max_rows: 1,
            mark: OmissionMark::Words,
        };
        let line = list.format().and_then(|mut lines| lines.pop());
        line.unwrap_or_else(|| list.single_entry_line())
    }

    /// Returns the indices of the entries to show if the list doesn't fit. The last of them matters
    /// most. The range is empty if the list should show its end.
    fn wanted_entries(self) -> Range<usize> {
        let in_sight = self.field.in_sight.clone();
        match self.emphasized_value {
            Some((index, _)) if in_sight.contains(&index) => in_sight.start..index + 1,
            Some((index, _)) => index..index + 1,
            None => in_sight,
        }
    }

    fn single_value(self) -> &'a str {
        self.field.values.first().map_or("", |(value, _)| value)
    }

    /// Returns a string such as `0.0 → 0.1` if the last step replaced the value.
    fn change_text(self) -> Option<String> {
        Some(format!("{} → {}", self.field.previous_value.as_ref()?, self.single_value()))
    }

    /// Styles `text`, which stands for the value at `index`.
    fn highlight(self, index: usize, text: &str) -> Line<'static> {
        let style = match (self.emphasized_value, self.field.entry(index)) {
            (Some((focused, style)), _) if focused == index => style,
            (_, Some((_, true))) => BOLD,
            _ => PLAIN,
        };
        let is_reversed = style.add_modifier.contains(SELECTED.add_modifier);
        match self.field.field {
            // A new entry keeps its command's color, so that two equal logs look equal.
            ProcessField::Log | ProcessField::Decisions if is_reversed => {
                let mut line = highlight_notation_as_chosen(text, BOLD);
                for span in &mut line.spans {
                    span.style = reversed_keeping_fill(span.style);
                }
                line
            }
            ProcessField::Log | ProcessField::Decisions => {
                highlight_notation_as_chosen(text, style)
            }
            // Give a replaced proposal, such as `⟨1, B → A⟩`, a colored background, because it is
            // the key result of phase 1. Reverse video would not be enough, because the p2a
            // messages below the box would stand out more.
            ProcessField::Proposals if text.contains('→') => {
                highlight_notation(text, WARNING_FILL)
            }
            _ => highlight_notation(text, style),
        }
    }
}

/// Returns which of the `drawn_fields` to show in reverse video: the most important one that
/// changed.
pub(super) fn field_in_reverse_video(
    node: &ProcessBox,
    drawn_fields: &[&VisibleField],
) -> Option<ProcessField> {
    node.changed_fields
        .iter()
        .flatten()
        .copied()
        .find(|changed| drawn_fields.iter().any(|visible| visible.field == *changed))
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
    /// Returns the space before each entry but the first. It also indents a wrapped line.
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
    styled: StyledField<'a>,
    label: &'a str,
    width: u16,
    max_rows: u16,
    /// How a list without spaces marks the entries that it leaves out.
    mark: OmissionMark,
}

/// What stands for the entries that a list leaves out.
#[derive(Clone, Copy)]
enum OmissionMark {
    /// `+4 more`
    Words,
    /// `+4`
    Count,
    /// `…`
    Ellipsis,
}

/// The entries of a list that are shown, and how they are broken into lines.
struct ListLayout {
    shown: Range<usize>,
    spacing: Spacing,
    /// The indices of the entries that start a new line.
    line_breaks: Vec<usize>,
}

impl ListFormatter<'_> {
    /// Returns `None` if the list is empty or not even one entry fits.
    fn format(self) -> Option<Vec<Line<'static>>> {
        // Keep the word "more" if possible, because without it the count in `+1⟨2,A⟩` looks like a
        // multiplier. Drop the word only when no entry fits with it.
        self.lines().or_else(|| Self { mark: self.styled.short_omission_mark, ..self }.lines())
    }

    fn lines(self) -> Option<Vec<Line<'static>>> {
        let ListLayout { shown, spacing, line_breaks } = self.choose_entries()?;
        let mut lines = Vec::new();
        let mut line = Line::from(self.opening(&shown, spacing));
        for index in shown.clone() {
            if line_breaks.contains(&index) {
                lines.push(std::mem::replace(&mut line, Line::from(spacing.gap())));
            } else if index > shown.start {
                line.push_span(spacing.gap());
            }
            let (entry, _) = self.styled.field.entry(index)?;
            line.extend(self.styled.highlight(index, &spacing.apply(entry)));
            line.push_span(self.punctuation_after(index, &shown));
        }
        lines.push(line);
        Some(lines)
    }

    /// Formats a list when not even one entry fits between the brackets. Writes one entry without
    /// the brackets, truncated if necessary: `⟨2.1,1,banan…⟩`.
    fn single_entry_line(self) -> Line<'static> {
        let (field, mark) = (self.styled.field, self.styled.short_omission_mark);
        let others = field.entry_count().saturating_sub(1);
        let index = self.styled.wanted_entries().next_back().unwrap_or(others);
        let Some((entry, _)) = field.entry(index) else {
            return Line::from(format!("{}[]", self.label));
        };
        let opening = Self { mark, ..self }.mark_before_entries(others);
        let mut text = format!("{opening}{}", Spacing::None.apply(entry));
        if display_width(&text) > self.width {
            let closing = if text.ends_with('⟩') { "⟩" } else { "" };
            text = truncate(&text, self.width.saturating_sub(display_width(closing))) + closing;
        }
        self.styled.highlight(index, &text)
    }

    fn choose_entries(self) -> Option<ListLayout> {
        let (first, count) = (self.styled.field.omitted, self.styled.field.entry_count());
        // Try the whole list separately. It needs no `+1 more`, so it may fit even if a part of it
        // doesn't.
        let tails = (first..count).rev().map(|start| start..count);
        let newest = self.lay_out(first..count).or_else(|| self.longest_fitting(tails))?;
        // Show as many of the wanted entries as fit, but always the last one.
        let wanted = self.styled.wanted_entries();
        for start in wanted.start..wanted.end.min(newest.shown.start) {
            if let Some(layout) = self.longest_fitting((wanted.end..=count).map(|end| start..end)) {
                return Some(layout);
            }
        }
        (wanted.is_empty() || wanted.end > newest.shown.start).then_some(newest)
    }

    /// Lays out the longest of `ranges` that fits. The ranges must be ordered from shortest to
    /// longest.
    fn longest_fitting(self, ranges: impl Iterator<Item = Range<usize>>) -> Option<ListLayout> {
        let fitting = ranges.take_while(|shown| self.wrap(shown.clone(), Spacing::None).is_some());
        self.lay_out(fitting.last()?)
    }

    /// Lays out the `shown` entries with wide spacing, or narrow if that saves a line. If neither
    /// fits, tries without spaces.
    fn lay_out(self, shown: Range<usize>) -> Option<ListLayout> {
        let wrap = |spacing| self.wrap(shown.clone(), spacing);
        let spaced = [Spacing::Wide, Spacing::Narrow].into_iter().filter_map(wrap);
        let shortest = spaced.min_by_key(|layout| layout.line_breaks.len());
        shortest.or_else(|| wrap(Spacing::None))
    }

    fn wrap(self, shown: Range<usize>, spacing: Spacing) -> Option<ListLayout> {
        let gap = display_width(spacing.gap());
        let mut column = display_width(&self.opening(&shown, spacing));
        if column > self.width {
            return None;
        }
        let mut line_breaks = Vec::new();
        for index in shown.clone() {
            let (entry, _) = self.styled.field.entry(index)?;
            let entry = spacing.apply(entry);
            let punctuation = self.punctuation_after(index, &shown);
            let width = display_width(&entry).saturating_add(display_width(&punctuation));
            let start = if index == shown.start { column } else { column + gap };
            column = start.saturating_add(width);
            if column > self.width {
                line_breaks.push(index);
                column = gap.saturating_add(width);
            }
            if column > self.width || line_breaks.len() >= self.max_rows.into() {
                return None;
            }
        }
        (!shown.is_empty()).then_some(ListLayout { shown, spacing, line_breaks })
    }

    fn opening(self, shown: &Range<usize>, spacing: Spacing) -> String {
        let label = self.label;
        match (shown.start, spacing) {
            (count @ 1.., Spacing::Wide | Spacing::Narrow) => format!("{label}[+{count} more, "),
            (count, _) => format!("{label}[{}", self.mark_before_entries(count)),
        }
    }

    /// Returns what stands for `count` entries at the front of a list without spaces.
    fn mark_before_entries(self, count: usize) -> String {
        // A bracket sets the next entry apart, so only a bare name needs a space.
        let gap = if self.styled.single_value().starts_with('⟨') { "" } else { " " };
        match self.mark {
            _ if count == 0 => String::new(),
            OmissionMark::Words => format!("+{count} more,"),
            OmissionMark::Count => format!("+{count}{gap}"),
            OmissionMark::Ellipsis => format!("…{gap}"),
        }
    }

    fn punctuation_after(self, index: usize, shown: &Range<usize>) -> Cow<'static, str> {
        match (self.styled.field.entry_count() - shown.end, self.mark) {
            _ if index + 1 < shown.end => ",".into(),
            (0, _) => "]".into(),
            (count, OmissionMark::Words) => format!(",+{count} more]").into(),
            (count, OmissionMark::Count) => format!("+{count}]").into(),
            (_, OmissionMark::Ellipsis) => "…]".into(),
        }
    }
}
