//! Parts of the screen as stand-alone figures, for export and handouts.

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::widgets::{StatefulWidget, Widget};

use crate::app::{App, RunViewModel};

use super::cluster::{self, ClusterDiagram};
use super::display_options::DisplayOptions;
use super::grids::VoteGrid;

/// The size of a plot or of a page's panels, which fill any area.
const PICTURE_SIZE: (u16, u16) = (80, 18);

/// Renders the whole screen at the given size, in columns and rows.
pub fn render_screen(app: &App, display: DisplayOptions, (width, height): (u16, u16)) -> Buffer {
    let mut buf = Buffer::empty(Rect::new(0, 0, width, height));
    super::draw(app, display, buf.area, &mut buf);
    buf
}

/// Renders the cluster at `size`, and crops the result.
pub fn render_cluster(
    model: &RunViewModel<'_>,
    display: DisplayOptions,
    size: (u16, u16),
) -> Buffer {
    render_cropped(display, size, |area, buf| {
        ClusterDiagram::new(model).render(area, buf, &mut Vec::new());
    })
}

/// Renders the cluster as large as its contents, but at most `max_width` columns wide. A cluster
/// whose boxes don't fit in that width is drawn as tables.
pub fn render_cluster_to_fit(
    model: &RunViewModel<'_>,
    display: DisplayOptions,
    max_width: u16,
) -> Buffer {
    if model.timed_part().is_some() || !model.page_panels().is_empty() {
        let (width, height) = PICTURE_SIZE;
        return render_cluster(model, display, (width.min(max_width), height));
    }
    match cluster::render_to_fit(model, max_width) {
        Some(buf) => crop(display, buf),
        // No process takes more than one row of a table, and each table has a border and a title.
        None => {
            let rows = model.world().cluster().processes().count() as u16 + 12;
            render_cluster(model, display, (max_width, rows))
        }
    }
}

/// Returns the vote grid, or `None` if [`RunViewModel::focused_slot_vote_table`] has none.
pub fn render_vote_table(model: &RunViewModel<'_>, display: DisplayOptions) -> Option<Buffer> {
    let grid = VoteGrid::for_focused_slot(model)?;
    let size = grid.min_size().into();
    Some(render_cropped(display, size, |area, buf| {
        grid.render(area, buf);
    }))
}

/// Calls `draw` on a buffer of `size`, and removes the blank rows and columns around the result.
fn render_cropped(
    display: DisplayOptions,
    (width, height): (u16, u16),
    draw: impl FnOnce(Rect, &mut Buffer),
) -> Buffer {
    let mut buf = Buffer::empty(Rect::new(0, 0, width, height));
    draw(buf.area, &mut buf);
    crop(display, buf)
}

fn crop(display: DisplayOptions, mut buf: Buffer) -> Buffer {
    display.apply_to_buffer(&mut buf);
    let drawn = buf
        .area
        .positions()
        .filter(|position| buf[*position].symbol() != " ");
    let bounds = drawn
        .map(|Position { x, y }| Rect::new(x, y, 1, 1))
        .reduce(Rect::union)
        .unwrap_or_default();
    let mut figure = Buffer::empty(Rect::new(0, 0, bounds.width, bounds.height));
    for position in figure.area.positions() {
        figure[position] = buf[(position.x + bounds.x, position.y + bounds.y)].clone();
    }
    figure
}
