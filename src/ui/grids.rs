//! The log grid (slots by replica) and the vote grid (ballots by acceptor).

use ratatui::layout::Size;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::narration::{HideableConcept, LogCell, LogGrid, PValueVoteRow, VoteTable};
use crate::protocol::CommandId;

use super::highlight::highlight_notation;
use super::text::{display_width, heading_line, pad_to_width, truncate};
use super::theme::{self, BOLD, DIM, PLAIN, VIOLATION};

const LOG_LABEL_WIDTH: u16 = 7;
const MIN_LOG_CELL_WIDTH: u16 = 4;
const MAX_LOG_CELL_WIDTH: u16 = 8;
const MIN_VOTE_LABEL_WIDTH: u16 = 6;
const MAX_VOTE_LABEL_WIDTH: u16 = 20;
const MIN_VOTE_CELL_WIDTH: u16 = 3;
const MAX_VOTE_CELL_WIDTH: u16 = 4;
/// Fits the vote grid's heading.
const MIN_VOTE_GRID_WIDTH: u16 = 22;
const VERDICT_WIDTH: u16 = " chosen".len() as u16;
/// Precedes the first slot of a new configuration.
const RECONFIGURATION_MARK: char = '▸';
/// The heading and the row of acceptor names.
const VOTE_HEADER_ROWS: u16 = 2;

/// Returns the log grid, or as much of it as fits in `size`.
pub(super) fn log_grid_lines(model: &RunViewModel<'_>, size: Size) -> Vec<Line<'static>> {
    let cell_width = log_cell_width(model);
    let grid = log_grid_for_width(model, size.width);
    let cell = |text: String, style| centered_cell(&text, cell_width, style);

    let mut header = log_row_label("Log", BOLD);
    let reconfigurations = model.world().new_configuration_start_slots();
    for slot in &grid.slots {
        header.extend(if reconfigurations.contains(slot) {
            cell(format!("{RECONFIGURATION_MARK}{slot}"), BOLD)
        } else {
            cell(slot.to_string(), PLAIN)
        });
    }
    let mut chosen = log_row_label("chosen", DIM);
    for commands in &grid.chosen {
        chosen.extend(match commands.as_slice() {
            [] => cell("·".to_owned(), DIM),
            [command] => cell(
                model.view.command_name(*command),
                theme::command_style(*command),
            ),
            _ => cell("!!".to_owned(), VIOLATION),
        });
    }
    let mut lines = vec![header];
    if usize::from(size.height) > grid.rows.len() + 1
        && model.view.shows_concept(HideableConcept::Chosen)
    {
        lines.push(chosen);
    }
    for row in &grid.rows {
        let mut line = log_row_label(&row.replica.to_string(), BOLD);
        for log_cell in &row.cells {
            let (text, style) = log_cell_text(model, *log_cell);
            line.extend(cell(text, style));
        }
        lines.push(line);
    }
    lines.extend(log_legend(model, size.width));
    lines.truncate(size.height.into());
    lines
}

/// Returns the height of the log grid, including its `chosen` line and its legend.
pub(super) fn log_grid_height(model: &RunViewModel<'_>) -> u16 {
    u16::from(model.world().cluster().replicas) + 3
}

fn log_cell_width(model: &RunViewModel<'_>) -> u16 {
    let commands = model.world().context().commands.len();
    let newest = model
        .view
        .command_name(CommandId(commands.saturating_sub(1) as u16));
    let labels = model.view.command_labels.iter().chain([&newest]);
    let widest = labels.map(|label| display_width(label)).max().unwrap_or(0);
    (widest + 3).clamp(MIN_LOG_CELL_WIDTH, MAX_LOG_CELL_WIDTH)
}

fn log_cell_text(model: &RunViewModel<'_>, cell: LogCell) -> (String, Style) {
    let name = |command| model.view.command_name(command);
    match cell {
        LogCell::Empty => ("·".to_owned(), DIM),
        LogCell::Proposed(command) => (format!("{}?", name(command)), PLAIN),
        LogCell::Decided(command) => (format!("({})", name(command)), BOLD),
        LogCell::Performed(command) => (name(command), theme::command_style(command)),
    }
}

fn log_grid_for_width(model: &RunViewModel<'_>, width: u16) -> LogGrid {
    let slots = width.saturating_sub(LOG_LABEL_WIDTH) / log_cell_width(model);
    LogGrid::following_log_end(model.state(), slots.max(1).into())
}

/// Returns a legend for the first non-obvious cell in a log grid of `width` columns.
pub(super) fn log_legend(model: &RunViewModel<'_>, width: u16) -> Option<Line<'static>> {
    let grid = log_grid_for_width(model, width);
    if let Some(legend) = reconfiguration_legend(model, &grid) {
        return Some(legend);
    }
    grid.rows
        .iter()
        .flat_map(|row| &row.cells)
        .find_map(|cell| {
            let meaning = match cell {
                LogCell::Proposed(_) => "not yet learned",
                LogCell::Decided(_) => "behind a gap",
                LogCell::Empty | LogCell::Performed(_) => return None,
            };
            let (text, _) = log_cell_text(model, *cell);
            Some(Line::styled(format!("{text} = {meaning}"), DIM))
        })
}

/// Names the acceptors of the first configuration that starts within or after `grid`.
fn reconfiguration_legend(model: &RunViewModel<'_>, grid: &LogGrid) -> Option<Line<'static>> {
    let first_visible = *grid.slots.first()?;
    let mut installed = model.world().installed_configurations().into_iter();
    let configuration = installed.find(|next| next.first_slot() >= first_visible)?;
    let mut legend = format!(
        "{RECONFIGURATION_MARK}{} onward:",
        configuration.first_slot()
    );
    for acceptor in model.world().context().acceptors_of(configuration) {
        legend += &format!(" {acceptor}");
    }
    Some(Line::styled(legend, BOLD))
}

fn log_row_label(text: &str, style: Style) -> Line<'static> {
    let mut line = Line::from(Span::styled(text.to_owned(), style));
    pad_to_width(&mut line, LOG_LABEL_WIDTH);
    line
}

/// Returns a grid cell of `width` columns, the last of which is a gap.
fn centered_cell(text: &str, width: u16, style: Style) -> [Span<'static>; 2] {
    let text = truncate(text, width - 1);
    let text = format!("{text:^0$}", usize::from(width - 1));
    [Span::styled(text, style), Span::raw(" ")]
}

/// Returns the minimum size that fits all of `table`.
pub(super) fn vote_grid_size(model: &RunViewModel<'_>, table: &VoteTable) -> Size {
    let acceptors = model.world().cluster().acceptors().count() as u16;
    let width = vote_label_width(model, table) + acceptors * MAX_VOTE_CELL_WIDTH + VERDICT_WIDTH;
    let has_footer = not_chosen_footer(model, table).is_some();
    let height = VOTE_HEADER_ROWS + table.rows.len() as u16 + u16::from(has_footer);
    Size::new(width.max(MIN_VOTE_GRID_WIDTH), height)
}

/// Returns the vote grid: the highest ballots that fit in `size`, and always the chosen one.
pub(super) fn vote_grid_lines(
    model: &RunViewModel<'_>,
    table: &VoteTable,
    size: Size,
) -> Vec<Line<'static>> {
    let cluster = model.world().cluster();
    let label_width = vote_label_width(model, table);
    let room = size.width.saturating_sub(label_width + VERDICT_WIDTH - 1);
    let cell_width =
        (room / cluster.acceptors().count() as u16).clamp(MIN_VOTE_CELL_WIDTH, MAX_VOTE_CELL_WIDTH);

    let mut names = Line::default();
    pad_to_width(&mut names, label_width);
    names.extend(
        cluster
            .acceptors()
            .flat_map(|id| centered_cell(&id.to_string(), cell_width, PLAIN)),
    );
    let mut lines = vec![
        heading_line(&format!("Slot {}: accepted by", table.slot), size.width),
        names,
    ];

    let mut rows: Vec<&PValueVoteRow> = table.rows.iter().collect();
    let capacity = usize::from(size.height.saturating_sub(VOTE_HEADER_ROWS));
    let mut footer = not_chosen_footer(model, table);
    if rows.len() > capacity {
        let kept = capacity.saturating_sub(1).max(1);
        if let Some(chosen) = rows
            .iter()
            .position(|row| row.is_chosen)
            .filter(|index| *index >= kept)
        {
            rows.swap(kept - 1, chosen);
        }
        footer = Some(format!("+{} more ballots", rows.len() - kept));
        rows.truncate(kept);
    }
    lines.extend(
        rows.into_iter()
            .map(|row| vote_row_line(model, row, label_width, cell_width)),
    );
    lines.extend(footer.map(|text| Line::styled(text, DIM)));
    lines.truncate(size.height.into());
    lines
}

fn not_chosen_footer(model: &RunViewModel<'_>, table: &VoteTable) -> Option<String> {
    let has_votes = table.rows.iter().any(|row| row.accepted_by.contains(&true));
    let is_chosen = table.rows.iter().any(|row| row.is_chosen);
    (has_votes && !is_chosen && model.view.shows_concept(HideableConcept::Chosen))
        .then(|| "not chosen".to_owned())
}

fn vote_row_label(model: &RunViewModel<'_>, row: &PValueVoteRow) -> String {
    let command = model.view.command_name(row.pvalue.command);
    if model.view.shows_concept(HideableConcept::Ballots) {
        format!("{} {command}", row.pvalue.ballot)
    } else {
        command
    }
}

fn vote_label_width(model: &RunViewModel<'_>, table: &VoteTable) -> u16 {
    let widths = table
        .rows
        .iter()
        .map(|row| display_width(&vote_row_label(model, row)));
    (widths.max().unwrap_or(0) + 1).clamp(MIN_VOTE_LABEL_WIDTH, MAX_VOTE_LABEL_WIDTH)
}

fn vote_row_line(
    model: &RunViewModel<'_>,
    row: &PValueVoteRow,
    label_width: u16,
    cell_width: u16,
) -> Line<'static> {
    let mut line = highlight_notation(
        model,
        &truncate(&vote_row_label(model, row), label_width - 1),
        PLAIN,
    );
    pad_to_width(&mut line, label_width);
    for has_accepted in &row.accepted_by {
        line.extend(if *has_accepted {
            centered_cell("✓", cell_width, theme::command_style(row.pvalue.command))
        } else {
            centered_cell("·", cell_width, DIM)
        });
    }
    if row.is_chosen && model.view.shows_concept(HideableConcept::Chosen) {
        line.push_span(Span::styled("chosen", BOLD));
    }
    line
}
