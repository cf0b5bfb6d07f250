//! The layout of a screen that shows a run.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Margin, Rect};

use crate::app::RunViewModel;
use ratatui::layout::Constraint::Max;
use ratatui::layout::Size;

use super::cluster::{self, COMFORTABLE_BOX_WIDTH, ClusterDisplayMode, TableBorder};

const MIN_WIDTH_FOR_SIDE_COLUMN: u16 = 120;
const MIN_SIDE_COLUMN_WIDTH: u16 = 39;
const MAX_SIDE_COLUMN_WIDTH: u16 = 63;
/// The cluster gets this many columns before the side column grows.
const PREFERRED_CLUSTER_WIDTH: u16 = 96;
const MAX_HEIGHT_WITH_SIDE_COLUMN: u16 = 38;
/// The largest size of a screen without a panel, such as a slide.
const SLIDE_SIZE: Size = Size::new(100, 30);
/// Minimum screen height for blank rows below the header and above the key bar.
const MIN_HEIGHT_FOR_MARGINS: u16 = 34;
/// Minimum screen height for showing the panel below the cluster when there is no side column.
const MIN_HEIGHT_FOR_BOTTOM_PANEL: u16 = 44;
const MIN_PANEL_ROWS: u16 = 7;
const PREFERRED_PANEL_ROWS: u16 = 10;

/// The space requested by the panel, or by a menu that replaces it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PanelSpaceRequest {
    Hidden,
    /// Only space that the cluster doesn't need.
    IfRoom,
    /// Enough space to be shown, even if the cluster has to collapse into tables.
    Required,
    /// The space of the cluster as well.
    Maximized,
}

/// The areas that don't depend on the text.
pub(super) struct ScreenLayout {
    pub(super) header: Rect,
    /// The cluster, the narration, the text and a panel that has no side column.
    pub(super) main: Rect,
    pub(super) side_column: Option<Rect>,
    /// Whether the panel goes below the cluster.
    pub(super) has_bottom_panel: bool,
    pub(super) keys: Rect,
}

impl ScreenLayout {
    pub(super) fn new(
        model: &RunViewModel<'_>,
        area: Rect,
        key_rows: u16,
        request: PanelSpaceRequest,
    ) -> Self {
        let margin = u16::from(area.height >= MIN_HEIGHT_FOR_MARGINS);
        let [header, body, keys] =
            Layout::vertical([Length(1), Fill(1), Length(key_rows)]).areas(area);
        let side_width = match request {
            PanelSpaceRequest::IfRoom | PanelSpaceRequest::Required => {
                side_column_width(model, area.width)
            }
            PanelSpaceRequest::Hidden | PanelSpaceRequest::Maximized => None,
        };
        let [main, side] = Layout::horizontal([Fill(1), Length(side_width.unwrap_or(0))])
            .areas(body.inner(Margin::new(0, margin)));
        let has_panel = match request {
            PanelSpaceRequest::Hidden => false,
            PanelSpaceRequest::IfRoom => area.height >= MIN_HEIGHT_FOR_BOTTOM_PANEL,
            PanelSpaceRequest::Required | PanelSpaceRequest::Maximized => true,
        };
        Self {
            header,
            main,
            side_column: side_width.map(|_| side),
            has_bottom_panel: has_panel && side_width.is_none(),
            keys,
        }
    }
}

/// Returns the part of a large `screen` that is used, so that the picture stays compact and the text
/// stays close to it.
pub(super) fn used_area(
    model: &RunViewModel<'_>,
    screen: Rect,
    request: PanelSpaceRequest,
) -> Rect {
    let cluster_width = widest_row_width(model);
    let size = match request {
        PanelSpaceRequest::Hidden => {
            Size::new(cluster_width.max(SLIDE_SIZE.width), SLIDE_SIZE.height)
        }
        PanelSpaceRequest::IfRoom | PanelSpaceRequest::Required
            if side_column_width(model, screen.width).is_some() =>
        {
            Size::new(
                cluster_width.max(PREFERRED_CLUSTER_WIDTH) + MAX_SIDE_COLUMN_WIDTH,
                MAX_HEIGHT_WITH_SIDE_COLUMN,
            )
        }
        PanelSpaceRequest::IfRoom | PanelSpaceRequest::Required | PanelSpaceRequest::Maximized => {
            return screen;
        }
    };
    screen.centered(Max(size.width), Max(size.height))
}

/// Returns the width of the longest row of comfortable boxes.
fn widest_row_width(model: &RunViewModel<'_>) -> u16 {
    let cluster = model.world().cluster();
    let boxes =
        (cluster.acceptors().count() as u16).max(cluster.leaders.max(cluster.replicas).into());
    boxes * COMFORTABLE_BOX_WIDTH
}

/// Splits `area` between the cluster and the panel below it, and says how to draw the cluster.
pub(super) fn split_off_bottom_panel(
    model: &RunViewModel<'_>,
    area: Rect,
) -> ([Rect; 2], ClusterDisplayMode) {
    let split = |rows| Layout::vertical([Length(rows), Fill(1)]).areas(area);
    let spacious: [Rect; 2] = split(area.height.saturating_sub(PREFERRED_PANEL_ROWS));
    if model.has_visible_processes() && cluster::fits_as_boxes(model, spacious[0]) {
        return (spacious, ClusterDisplayMode::Boxes);
    }
    let mut rows = cluster::tables_height(model, TableBorder::Rounded);
    if rows > spacious[0].height {
        rows = cluster::tables_height(model, TableBorder::None)
            .min(area.height.saturating_sub(MIN_PANEL_ROWS));
    }
    (split(rows), ClusterDisplayMode::Tables)
}

/// Returns the width of the side column, including its separator, or `None` if the boxes need the
/// space.
pub(super) fn side_column_width(model: &RunViewModel<'_>, screen_width: u16) -> Option<u16> {
    let spare = screen_width.checked_sub(widest_row_width(model))?;
    let preferred = screen_width
        .saturating_sub(PREFERRED_CLUSTER_WIDTH)
        .clamp(MIN_SIDE_COLUMN_WIDTH, MAX_SIDE_COLUMN_WIDTH);
    (screen_width >= MIN_WIDTH_FOR_SIDE_COLUMN && spare >= MIN_SIDE_COLUMN_WIDTH)
        .then_some(preferred.min(spare))
}
