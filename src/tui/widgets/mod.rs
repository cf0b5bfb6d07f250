//! The widgets, which render the [`App`] into a ratatui buffer and report the clickable areas.
//!
//! Each clickable part of the screen has a `draw` function, whose last three parameters are its
//! area, the buffer and the [`ClickAreas`]. Drawing doesn't change the app, but returns a
//! [`RenderState`]. Start with `screens/run.rs`, which has a sketch of the whole screen.

mod charts;
mod cluster;
mod code_panel;
mod figures;
mod header;
mod help;
mod highlight;
mod key_bar;
mod main_content;
mod markdown;
mod menu;
mod panel;
mod popup;
pub mod screens;
mod sequence;
mod status_lines;
mod text;
mod text_panel;
mod theme;
mod voicing_marks;

pub use figures::{
    box_drawing_sides_and_weight, chunk_cells_by_style, render_cluster, render_cluster_to_fit,
    render_screen, render_vote_grid,
};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::widgets::{Clear, Widget};
pub use screens::run::{Overflow, lesson_frame_overflow};
pub use sequence::figure::{Arrow, DiagramTooLong, SequenceFigure};
pub use text::{buffer_to_string, cells_to_string, wrap_with_hanging_indent};
pub use theme::{DisplayOptions, color_to_rgb};

use crate::tui::app::{App, ClickTarget, Overlay, PanelFit, Picker, PickerEntry};

/// The smallest screen that can be drawn, in columns and rows.
pub const MIN_SCREEN_SIZE: (u16, u16) = (80, 22);
/// The screen on which every lesson must fit, in columns and rows.
pub const STANDARD_SCREEN_SIZE: (u16, u16) = (80, 24);

const MAX_MENU_WIDTH: u16 = 120;

/// The clickable areas of a screen. Where they overlap, the first one takes precedence.
pub type ClickAreas = Vec<(Rect, ClickTarget)>;

/// The results of a redraw: where the user can click, and what did not fit.
pub struct RenderState {
    /// The clickable areas.
    pub clicks: ClickAreas,
    panel_fit: PanelFit,
    /// The scroll position of the panel, limited to the range that its contents allow.
    panel_scroll: isize,
    /// Whether a lesson's text was drawn, and none of it was cut off.
    shows_whole_text: bool,
    /// Whether a lesson's code or log panel was cut off, or left no room for the cluster.
    is_code_or_log_cut_off: bool,
    /// Whether the notice is too long to fit, in which case the user can scroll it.
    is_notice_cut_off: bool,
}

impl RenderState {
    fn new(app: &App) -> Self {
        Self {
            clicks: ClickAreas::new(),
            panel_fit: PanelFit::default(),
            panel_scroll: app.panel_state().scroll(),
            shows_whole_text: false,
            is_code_or_log_cut_off: false,
            is_notice_cut_off: false,
        }
    }

    /// Tells `app` how much of the panel and the notice fit on screen, so that it can scroll them.
    /// Returns the clickable areas.
    pub fn report_fit_and_take_clicks(self, app: &mut App) -> ClickAreas {
        app.set_panel_fit_and_scroll(self.panel_fit, self.panel_scroll);
        app.set_notice_cut_off(self.is_notice_cut_off);
        self.clicks
    }
}

/// Where an [`Overlay`] is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OverlayPlace {
    FullScreen,
    Popup,
    /// In the rows of the narration and the key bar, so that the cluster stays visible.
    BelowPicture,
}

impl OverlayPlace {
    /// Returns the place of the open overlay, if there is one.
    fn of(app: &App) -> Option<Self> {
        let is_long = |picker: &Picker| {
            picker.is_paged() || picker.permanent_entries().iter().any(PickerEntry::is_folder)
        };
        Some(match app.overlay()? {
            Overlay::Help(_) => Self::FullScreen,
            Overlay::Picker(picker) if app.session().is_none() || is_long(picker) => {
                Self::FullScreen
            }
            Overlay::Picker(_) | Overlay::Options(_) | Overlay::FaultMenu(_) => Self::Popup,
            Overlay::TargetPrompt(_) | Overlay::CommandLine(_) | Overlay::Search(_) => {
                Self::BelowPicture
            }
        })
    }
}

/// Returns `true` if `area` is smaller than [`MIN_SCREEN_SIZE`]. In that case, [`draw`] only asks
/// the user to enlarge the window.
pub const fn is_too_small(area: Rect) -> bool {
    let (columns, rows) = MIN_SCREEN_SIZE;
    area.width < columns || area.height < rows
}

/// Draws the whole screen.
pub fn draw(app: &App, display: DisplayOptions, area: Rect, buf: &mut Buffer) -> RenderState {
    let mut state = RenderState::new(app);
    Clear.render(area, buf);
    if is_too_small(area) {
        let (columns, rows) = MIN_SCREEN_SIZE;
        let Rect { width, height, .. } = area;
        let text = format!(
            "Paxoscope needs {columns} columns and {rows} rows, but has {width} and {height}. \
             Enlarge the window or shrink the font, or press q to quit."
        );
        text::draw_lines(text::wrap_line(&text.into(), area.width), area, buf);
    } else if !app.is_screen_blanked() {
        draw_screen(app, area, buf, &mut state);
    }
    display.apply_to_buffer(buf);
    state
}

fn draw_screen(app: &App, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
    let covers_screen = OverlayPlace::of(app) == Some(OverlayPlace::FullScreen);
    if !covers_screen && let Some(scene) = app.scene_to_draw() {
        screens::run::draw(app, &scene, area, buf, state);
        return;
    }
    let clicks = &mut state.clicks;
    let [body, keys] = Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
    match app.overlay() {
        Some(overlay) => {
            let body = body.centered_horizontally(Constraint::Max(MAX_MENU_WIDTH));
            menu::draw_full_screen(app, overlay, body.inner(Margin::new(1, 0)), buf, clicks);
            let notice = status_lines::notice_rows(app, body.width);
            let heights = [Constraint::Fill(1), Constraint::Length(notice.len() as u16)];
            let [_, notice_area] = Layout::vertical(heights).areas(body);
            Clear.render(notice_area, buf);
            text::draw_lines(notice, notice_area, buf);
        }
        None => screens::home::draw(app, body, buf, clicks),
    }
    key_bar::draw(app, keys, buf, clicks);
}
