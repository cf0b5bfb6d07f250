//! The log as a lesson's page draws it: a *strip* of slots for each replica.
//!
//! ```text
//! slot      1       2       3       4
//! chosen    A       B       ·       ·
//! R0    [░░░░░░░   (B)      ·   ]   ·            the replica's row
//!        out,in                                  its counters, slot_out and slot_in
//!        └──────A0 A1 A2───────┘                 the acceptors of those slots
//! ░░ = gap,  (B) = behind a gap,  [ ] = window
//! ```
//!
//! The *window* is the slots for which the replica may propose. A *gap* is an undecided slot before
//! a decided slot.

use std::ops::Range;

use itertools::{Itertools, chain};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use unicode_width::UnicodeWidthStr;

use super::grids::{LOG_LABEL_WIDTH, chosen_cell_span, log_cell_span, log_row};
use crate::engine::narration::{HideableConcept, LogCell, LogGrid};
use crate::engine::protocol::{AcceptorId, Configuration, Replica, Slot};
use crate::engine::syntax::SlotStripSpec;
use crate::engine::wording::{comma_separated, truncate};
use crate::tui::scene::RunHistory;
use crate::tui::widgets::text::{first_fitting_text, highlight_notation, pad_to_width, wrap_line};
use crate::tui::widgets::theme::{self, BOLD, DIM, FAULT, NEUTRAL_FILL, PLAIN};

/// Fits `slot_out`, or three acceptors, and a blank.
const MAX_CELL_WIDTH: u16 = 10;
/// Fits `(A)` and a blank.
const MIN_CELL_WIDTH: u16 = 4;

/// The strips of all replicas, limited to the slots that fit in `width` columns.
pub(crate) struct SlotStrip<'a> {
    history: &'a RunHistory<'a>,
    spec: SlotStripSpec,
    grid: LogGrid,
    width: u16,
    cell_width: u16,
}

impl<'a> SlotStrip<'a> {
    /// Lays out the strip. The cells narrow as the log grows, and then the oldest slots scroll
    /// away.
    pub(crate) fn new(history: &'a RunHistory<'a>, spec: SlotStripSpec, width: u16) -> Self {
        let first_slot = history.world().context().options.first_slot;
        let last = last_slot_to_show(history, spec).max(first_slot);
        // The last column is for the bracket that ends a window.
        let room = width.saturating_sub(LOG_LABEL_WIDTH + 1).max(MAX_CELL_WIDTH);
        let wanted_slot_count = u16::try_from(last.0 - first_slot.0 + 1).unwrap_or(u16::MAX);
        let slot_count = wanted_slot_count.clamp(room / MAX_CELL_WIDTH, room / MIN_CELL_WIDTH);
        let first_shown_slot = Slot((last.0 + 1).saturating_sub(slot_count.into()));
        // A wide window would scroll all performed slots away. Keep the last of them in view.
        let slot_out = history.world().most_advanced_replica().slot_out;
        let first_shown_slot =
            first_shown_slot.min(Slot(slot_out.0.saturating_sub(1))).max(first_slot);
        Self {
            history,
            spec,
            grid: LogGrid::new(history.run.state(), first_shown_slot, slot_count.into()),
            width,
            cell_width: (room / slot_count).min(MAX_CELL_WIDTH),
        }
    }

    /// Returns the rows, and then a legend of the symbols that they use.
    pub(crate) fn lines(&self) -> Vec<Line<'static>> {
        let numbers = self.grid.slots.iter().map(|slot| Span::raw(slot.to_string()));
        let mut lines = vec![self.row("slot", numbers), self.chosen_row()];
        let mut legend = Vec::new();
        for (node, cells) in self.history.world().replicas().iter().zip(&self.grid.rows) {
            let replica = &node.state;
            let detail_rows = chain(
                self.spec.counters.then(|| self.counter_row(replica)),
                self.spec.acceptors.then(|| self.acceptor_row(replica)),
            );
            if node.up {
                lines.push(self.replica_row(replica, cells, &mut legend));
                lines.extend(detail_rows);
            } else {
                let mut name = Line::styled(replica.id.to_string(), FAULT);
                pad_to_width(&mut name, LOG_LABEL_WIDTH);
                lines.push(name + Span::raw("crashed"));
                lines.extend(detail_rows.map(|_| Line::default()));
            }
        }
        legend.extend(self.spec.window.then(|| ("[ ]".to_owned(), "window")));
        let legend = legend
            .into_iter()
            .unique_by(|&(_, meaning)| meaning)
            .map(|(symbol, meaning)| format!("{symbol} = {meaning}").replace(' ', "\u{a0}"))
            .join(",  ");
        lines.extend(wrap_line(&Line::styled(legend, DIM), self.width));
        lines
    }

    fn row(
        &self,
        label: &'static str,
        cells: impl Iterator<Item = Span<'static>>,
    ) -> Line<'static> {
        log_row(Span::styled(label, DIM), cells, self.cell_width)
    }

    /// Returns the chosen commands. While a question hides them, the row is blank, so that nothing
    /// moves when the answer is shown.
    fn chosen_row(&self) -> Line<'static> {
        if !self.history.view.shows_concept(HideableConcept::Chosen) {
            return Line::default();
        }
        let cells = self.grid.chosen.iter();
        self.row(
            "chosen",
            cells.map(|commands| chosen_cell_span(self.history, commands, self.cell_width)),
        )
    }

    /// Returns the `cells` of `replica`, and adds the symbols that need explaining to `legend`.
    fn replica_row(
        &self,
        replica: &Replica,
        cells: &[LogCell],
        legend: &mut Vec<(String, &'static str)>,
    ) -> Line<'static> {
        let window = self.spec.window.then(|| window_of(self.history, replica));
        let bracket = |slot| match &window {
            Some(window) if slot == window.start => Span::styled("[", BOLD),
            Some(window) if slot == window.end => Span::styled("]", BOLD),
            Some(_) | None => Span::raw(" "),
        };
        let mut line = Line::from(Span::styled(replica.id.to_string(), BOLD));
        pad_to_width(&mut line, LOG_LABEL_WIDTH - 1);
        for (&slot, &cell) in self.grid.slots.iter().zip(cells) {
            let mut span = if cell == LogCell::Empty && is_gap(replica, slot) {
                Span::raw("")
            } else {
                log_cell_span(self.history, cell, self.cell_width)
            };
            legend.extend(cell.legend_text().map(|meaning| (span.to_string(), meaning)));
            let text = truncate(&span.content, self.cell_width - 1);
            let width = usize::from(self.cell_width - 1);
            if is_gap(replica, slot) {
                legend.push(("░░".to_owned(), "gap"));
                let text = if text.is_empty() || text.width() + 4 > width {
                    text
                } else {
                    format!(" {text} ")
                };
                span = Span::styled(format!("{text:░^width$}"), FAULT.patch(BOLD));
            } else if window.as_ref().is_some_and(|window| window.contains(&slot)) {
                span = Span::styled(format!("{text:^width$}"), NEUTRAL_FILL);
            } else {
                span.content = format!("{text:^width$}").into();
            }
            line.extend([bracket(slot), span]);
        }
        line.extend(self.grid.slots.last().map(|last| bracket(last.next())));
        line
    }

    /// Returns `slot_out` and `slot_in` below their slots, and the requests that wait for a slot.
    fn counter_row(&self, replica: &Replica) -> Line<'static> {
        let name = |slot: &Slot| {
            let names: &[&str] = match (*slot == replica.slot_out, *slot == replica.slot_in) {
                (true, true) => &["out = in", "out,in", "both", "o,i"],
                (true, false) => &["slot_out", "out"],
                (false, true) => &["slot_in", "in"],
                (false, false) => &[""],
            };
            let names = names.iter().map(|&name| name.to_owned());
            Span::raw(first_fitting_text(names, self.cell_width - 1))
        };
        let last = replica.slot_out.max(replica.slot_in);
        let slots = self.grid.slots.iter().filter(|slot| **slot <= last);
        let mut line = self.row("", slots.map(name));
        if !replica.requests.is_empty() {
            let view = self.history.view.with_colored_command_names();
            let names =
                comma_separated(replica.requests.iter().map(|&command| view.command_name(command)));
            let wordings = [format!("requests: [{names}]"), format!("{names} queued")];
            let room = self.width.saturating_sub(line.width() as u16);
            line.extend(highlight_notation(&first_fitting_text(wordings, room), PLAIN));
        }
        line
    }

    /// Returns the acceptors that `replica` expects to decide each slot. The row ends with the
    /// window, because the replica can't know the acceptors of later slots.
    fn acceptor_row(&self, replica: &Replica) -> Line<'static> {
        let context = self.history.world().context();
        let window = window_of(self.history, replica);
        let known_slots = self.grid.slots.iter().filter(|slot| **slot < window.end);
        let configurations =
            known_slots.filter_map(|&slot| replica.configuration_of(context, slot));
        let mut line = self.row("", std::iter::empty());
        for (count, configuration) in configurations.dedup_with_count() {
            let width = self.cell_width * count as u16 - 1;
            let members = context.acceptors_of(configuration);
            let names = members.iter().join(" ");
            let numbers = members.iter().map(|AcceptorId(number)| number).join(",");
            let inner = usize::from(width - 2);
            let wordings = [format!("└{names:─^inner$}┘"), names, format!("A{numbers}")];
            let text = first_fitting_text(wordings, width);
            let text = format!("{text:^0$} ", width.into());
            line.push_span(Span::styled(text, configuration_style(configuration)));
        }
        line
    }
}

fn configuration_style(configuration: Configuration) -> Style {
    match configuration {
        Configuration::Initial => PLAIN,
        Configuration::Installed { command, .. } => theme::command_colors(command).as_text(),
    }
}

fn is_gap(replica: &Replica, slot: Slot) -> bool {
    let last_decided = replica.decisions.keys().next_back();
    Some(&slot) < last_decided && !replica.decisions.contains_key(&slot)
}

fn window_of(history: &RunHistory<'_>, replica: &Replica) -> Range<Slot> {
    replica.slot_out..replica.slot_out.plus(history.world().context().options.window)
}

/// Returns the highest slot for which the strip has something to show.
fn last_slot_to_show(history: &RunHistory<'_>, spec: SlotStripSpec) -> Slot {
    let marked_slots = |replica: &Replica| {
        let window_end = Slot(window_of(history, replica).end.0 - 1);
        let has_window = spec.window || spec.acceptors;
        chain([replica.slot_in, replica.slot_out], has_window.then_some(window_end))
    };
    history
        .world()
        .replicas()
        .iter()
        .flat_map(|node| marked_slots(&node.state))
        .chain(history.run.history().last_used_slot())
        .max()
        .unwrap_or_default()
}
