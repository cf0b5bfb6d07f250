//! The layout of a screen that shows a run.

use ratatui::layout::{Constraint, Layout, Margin, Rect};

use crate::app::RunViewModel;

use super::cluster::{self, COMFORTABLE_BOX_WIDTH, TableBorder};

const MIN_WIDTH_FOR_SIDE_COLUMN: u16 = 120;
const MIN_SIDE_COLUMN_WIDTH: u16 = 39;
const MAX_SIDE_COLUMN_WIDTH: u16 = 63;
/// The cluster gets this many columns before the side column grows.
const PREFERRED_CLUSTER_WIDTH: u16 = 107;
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
    /// All space except what the collapsed cluster needs.
    Maximized,
}

/// The heights required by the areas below the cluster.
pub(super) struct FooterHeights {
    pub(super) status: u16,
    pub(super) text: u16,
    pub(super) keys: u16,
}

#[derive(Default)]
pub(super) struct ScreenLayout {
    pub(super) header: Rect,
    pub(super) cluster: Rect,
    /// Whether the cluster must be drawn as tables.
    pub(super) uses_tables: bool,
    pub(super) side_column: Option<Rect>,
    pub(super) bottom_panel: Option<Rect>,
    pub(super) status: Rect,
    pub(super) text: Rect,
    pub(super) keys: Rect,
}

impl ScreenLayout {
    pub(super) fn new(
        model: &RunViewModel<'_>,
        area: Rect,
        rows: &FooterHeights,
        dock: PanelSpaceRequest,
    ) -> Self {
        let margin = u16::from(area.height >= MIN_HEIGHT_FOR_MARGINS);
        let heights = [
            Constraint::Length(1),
            Constraint::Fill(1),
            Constraint::Length(rows.keys),
        ];
        let [header, mut main, keys] = Layout::vertical(heights).areas(area);
        main = main.inner(Margin::new(0, margin));
        let mut layout = Self {
            header,
            keys,
            ..Self::default()
        };

        let side_width = side_column_width(model, area.width).filter(|_| {
            matches!(
                dock,
                PanelSpaceRequest::IfRoom | PanelSpaceRequest::Required
            )
        });
        if let Some(width) = side_width {
            let [left, right] =
                Layout::horizontal([Constraint::Fill(1), Constraint::Length(width)]).areas(main);
            main = left;
            layout.side_column = Some(right);
        }
        let has_bottom_panel = side_width.is_none()
            && match dock {
                PanelSpaceRequest::Hidden => false,
                PanelSpaceRequest::IfRoom => area.height >= MIN_HEIGHT_FOR_BOTTOM_PANEL,
                PanelSpaceRequest::Required | PanelSpaceRequest::Maximized => true,
            };
        // A panel below the cluster takes the place of a lesson's text.
        let text_rows = if has_bottom_panel { 0 } else { rows.text };
        let heights = [
            Constraint::Fill(1),
            Constraint::Length(rows.status),
            Constraint::Length(text_rows),
        ];
        [layout.cluster, layout.status, layout.text] = Layout::vertical(heights).areas(main);
        if has_bottom_panel {
            layout.place_bottom_panel(model, dock);
        }
        layout
    }

    fn place_bottom_panel(&mut self, model: &RunViewModel<'_>, dock: PanelSpaceRequest) {
        let area = self.cluster;
        let above_panel = Rect {
            height: area.height.saturating_sub(PREFERRED_PANEL_ROWS),
            ..area
        };
        self.uses_tables =
            dock == PanelSpaceRequest::Maximized || !cluster::fits_as_boxes(model, above_panel);
        let with_borders = cluster::tables_height(model, TableBorder::Rounded);
        let cluster_rows = if !self.uses_tables && model.has_visible_processes() {
            above_panel.height
        } else if with_borders + PREFERRED_PANEL_ROWS <= area.height {
            with_borders
        } else {
            cluster::tables_height(model, TableBorder::None)
                .min(area.height.saturating_sub(MIN_PANEL_ROWS))
        };
        let [cluster, panel] =
            Layout::vertical([Constraint::Length(cluster_rows), Constraint::Fill(1)]).areas(area);
        self.cluster = cluster;
        self.bottom_panel = Some(panel);
    }
}

/// Returns the width of the side column, including its separator, or `None` if the boxes need the
/// space.
pub(super) fn side_column_width(model: &RunViewModel<'_>, screen_width: u16) -> Option<u16> {
    let cluster = model.world().cluster();
    let widest_row =
        (cluster.acceptors().count() as u16).max(cluster.leaders.max(cluster.replicas).into());
    let spare = screen_width.checked_sub(widest_row * COMFORTABLE_BOX_WIDTH)?;
    let preferred = screen_width
        .saturating_sub(PREFERRED_CLUSTER_WIDTH)
        .clamp(MIN_SIDE_COLUMN_WIDTH, MAX_SIDE_COLUMN_WIDTH);
    (screen_width >= MIN_WIDTH_FOR_SIDE_COLUMN && spare >= MIN_SIDE_COLUMN_WIDTH)
        .then_some(preferred.min(spare))
}
