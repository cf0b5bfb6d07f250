//! Draws the help pages.
//!
//! ```text
//! Help   Keys  Legend  Glossary  Actions
//!
//! Step ──────────────────── Faults ──────────────────  Play ────────────────────
//! Space next step           c     crash a node         g     autoplay, pause
//! ```

use itertools::Itertools;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Row, Table, Widget};
use strum::VariantArray;

use super::ClickAreas;
use super::highlight::highlight_notation;
use super::text::{display_width, draw_lines, heading_line, tab_areas, tab_bar_widget};
use super::theme::{BOLD, ESSENTIAL, PLAIN};
use crate::tui::app::{ClickTarget, GLOSSARY, HelpPage, Key, KeyGroup, LEGEND, key_help_rows};

const TITLE: &str = "Help";
const TAB_GAP: u16 = 2;

/// Minimum width for the three-column key list.
pub(super) const MIN_WIDTH_FOR_COLUMNS: u16 = 76;

/// The width to which the names of keys are padded.
const KEY_WIDTH: usize = "Space".len();

/// The keys that a beginner needs. The help page highlights them.
const ESSENTIAL_KEYS: [&str; 8] = ["Space", "1-9", "←", "c", "r", "p", "f", "q"];

const KEYS_FOOTER: [&str; 2] = [
    "Type the key, then the node: c A2 crashes A2, and f w A2 wipes its disk.",
    "In a terminal, Ctrl-C quits, Ctrl-Z suspends, and Ctrl-L redraws.",
];

#[rustfmt::skip]
const COMMAND_LINE_EXAMPLES: &[(&str, &str)] = &[
    ("put k1 v1", "Submit a put (or get k1, append k1 v2, buy k1 Ann)."),
    ("submit C1 get k1", "Submit a command from a given client."),
    ("elect L1", "Start an election. `elect L1 5.1` sets the ballot."),
    ("preempt L0", "Let a rival take over, one step at a time."),
    ("deliver L0>A1", "Deliver a message. `deliver all` delivers them all."),
    ("phase1 L1 A0 A1", "Deliver the p1a to A0 and A1, and their replies."),
    ("phase2 L1 A0 A1", "Deliver the p2a to A0 and A1, and their replies."),
    ("drop L0>A1", "Drop a message."),
    ("duplicate L0>A1", "Duplicate a message."),
    ("crash A2", "Crash a node. `restart A2` starts it again."),
    ("partition L0 A0 | L1 A1", "Cut the links between the groups until `heal`."),
    ("resend L0", "Send unanswered requests again."),
    ("ping L1", "Make L1 ping its rival. `timeout L1` ends its wait."),
    ("reconfigure A0 A1 A3", "Change the acceptors. Add standbys in the options."),
    ("reach A0 0.0 A, A1 none", "Ask if the acceptors can end up with these votes."),
    ("save next-year", "Name the run, and write it to next-year.ron."),
];
const COMMAND_LINE_FOOTER: &str =
    "Type these on the command line (:). `paxoscope formats` has more.";

/// A function that converts the names of keys to the form in which they are drawn.
type SpellKeys<'a> = &'a dyn Fn(&str) -> String;

pub(super) fn draw(
    page: HelpPage,
    spell: SpellKeys<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let [header, body] =
        Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).spacing(1).areas(area);
    let [title, tab_bar] =
        Layout::horizontal([Constraint::Length(display_width(TITLE)), Constraint::Fill(1)])
            .spacing(3)
            .areas(header);
    Span::styled(TITLE, BOLD).render(title, buf);
    tab_bar_widget(HelpPage::VARIANTS, &page, TAB_GAP).render(tab_bar, buf);
    let targets = HelpPage::VARIANTS.iter().copied().map(ClickTarget::HelpTab);
    clicks.extend(tab_areas(HelpPage::VARIANTS, TAB_GAP, tab_bar).zip(targets));
    match page {
        HelpPage::Keys => draw_keys(spell, body, buf),
        HelpPage::Legend => definition_table(LEGEND).render(body, buf),
        HelpPage::Glossary => definition_table(GLOSSARY).render(body, buf),
        HelpPage::Actions => {
            let [table, footer] =
                Layout::vertical([COMMAND_LINE_EXAMPLES.len() as u16 + 1, 1]).areas(body);
            definition_table(COMMAND_LINE_EXAMPLES).render(table, buf);
            COMMAND_LINE_FOOTER.render(footer, buf);
        }
    }
}

/// Returns `page` as one line per entry, for screen readers.
pub(super) fn lines(page: HelpPage) -> Vec<Line<'static>> {
    let entries = match page {
        HelpPage::Keys => {
            let spelled_out = |keys: &str| keys.split(' ').map(spell_out_key).join(", ");
            let rows = key_help_rows()
                .map(|(keys, binding)| format!("{}: {}", spelled_out(&keys), binding.help));
            return rows.map(Line::from).collect();
        }
        HelpPage::Legend => LEGEND,
        HelpPage::Glossary => GLOSSARY,
        HelpPage::Actions => COMMAND_LINE_EXAMPLES,
    };
    entries.iter().map(|(term, meaning)| Line::from(format!("{term}: {meaning}"))).collect()
}

/// Returns the [spelled-out name](Key::spelled_out) of the key that has `label`. A range of keys,
/// such as `1-9`, is returned unchanged.
fn spell_out_key(label: &str) -> String {
    label.parse().map_or_else(|_| label.to_owned(), Key::spelled_out)
}

fn draw_keys(spell: SpellKeys<'_>, area: Rect, buf: &mut Buffer) {
    if area.width < MIN_WIDTH_FOR_COLUMNS {
        let lines = key_columns(spell, area.width).into_iter().flatten().flatten();
        draw_lines(lines.chain(KEYS_FOOTER.map(Line::from)), area, buf);
        return;
    }
    let columns: [Rect; 3] = Layout::horizontal([Constraint::Fill(1); 3]).spacing(1).areas(area);
    let width = columns.iter().map(|column| column.width).min();
    let groups = key_columns(spell, width.unwrap_or(0));
    let spaced = groups.each_ref().map(|groups| groups.join(&Line::default()));
    let has_room = spaced.iter().all(|lines| lines.len() + KEYS_FOOTER.len() < area.height.into());
    let contents = if has_room { spaced } else { groups.map(|groups| groups.concat()) };
    let mut height = 0;
    for (lines, column) in contents.into_iter().zip(columns) {
        height = height.max(lines.len());
        draw_lines(lines, column, buf);
    }
    for (text, row) in KEYS_FOOTER.into_iter().zip(area.rows().skip(height + usize::from(has_room)))
    {
        text.render(row, buf);
    }
}

/// Returns the contents of the three columns of keys, each `width` cells wide. A column is a list
/// of groups, and a group is a heading followed by one line per key.
fn key_columns(spell: SpellKeys<'_>, width: u16) -> [Vec<Vec<Line<'static>>>; 3] {
    let mut columns: [Vec<_>; 3] = Default::default();
    let sections = key_help_rows().chunk_by(|(_, binding)| column_and_heading(binding.group));
    for ((column, heading), entries) in &sections {
        let mut lines = vec![heading_line(&heading, width)];
        lines.extend(entries.map(|(keys, binding)| {
            let style = if ESSENTIAL_KEYS.contains(&keys.as_str()) { ESSENTIAL } else { PLAIN };
            Span::styled(format!("{:<KEY_WIDTH$} ", spell(&keys)), style.patch(BOLD))
                + Span::styled(binding.help, style)
        }));
        columns[column].push(lines);
    }
    columns
}

fn column_and_heading(group: KeyGroup) -> (usize, String) {
    use KeyGroup::{General, Leaders, Messages, Network, Nodes, Play, Protocol, Step, View};
    match group {
        Step | View => (0, group.to_string()),
        Nodes | Leaders | Messages | Network | Protocol => (1, "Faults".to_owned()),
        Play | General => (2, group.to_string()),
    }
}

fn definition_table(entries: &[(&str, &str)]) -> Table<'static> {
    let widest_term = entries.iter().map(|(term, _)| display_width(term)).max();
    let rows = entries.iter().map(|(term, meaning)| {
        Row::new([highlight_notation(term, BOLD), highlight_notation(meaning, PLAIN)])
    });
    let widths = [Constraint::Length(widest_term.unwrap_or(0)), Constraint::Fill(1)];
    Table::new(rows, widths)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_essential_key_has_a_row() {
        for key in ESSENTIAL_KEYS {
            assert!(key_help_rows().any(|(keys, _)| keys == key), "{key}");
        }
    }

    #[test]
    fn no_definition_is_cut_off_in_the_narrow_layout() {
        for (page, entries) in [
            (HelpPage::Legend, LEGEND),
            (HelpPage::Glossary, GLOSSARY),
            (HelpPage::Actions, COMMAND_LINE_EXAMPLES),
        ] {
            let mut buf = Buffer::empty(Rect::new(0, 0, MIN_WIDTH_FOR_COLUMNS - 1, 22));
            draw(page, &str::to_owned, buf.area, &mut buf, &mut Vec::new());
            let text = crate::tui::widgets::buffer_to_string(&buf);
            for (_, meaning) in entries {
                assert!(text.contains(meaning), "{meaning}\n{text}");
            }
        }
    }
}
