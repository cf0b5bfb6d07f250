//! Draws the app as pieces of HTML, which `script/drawing.js` puts into the web page.
//!
//! The *grid* is a rectangle of character cells. In the full [`Layout`], the grid is the whole
//! screen of the terminal program. In the compact layout, which is for phones, it holds only the
//! cluster. That layout stacks these fields of [`Screen`] from top to bottom:
//!
//! ```text
//! grid       the cluster
//! text       the lesson's text or the narration, which the browser wraps
//! messages   [1 L0 → A0: p1a(0.0)] [2 L0 → A1: p1a(0.0)]
//! toolbar    [←] [Faults] [Autoplay] [Step] [•••]     "•••" opens `menu`
//! ```

use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::web_link_addresses;
use paxoscope::tui::app::{App, ClickTarget, Key, KeyHint, Move, Overlay, Session};
use paxoscope::tui::widgets::screens::phone;
use paxoscope::tui::widgets::{self, ClickAreas, DisplayOptions, STANDARD_SCREEN_SIZE};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde::Serialize;

use crate::event::Layout;
use crate::html;
use crate::toolbar;

/// The contents of the web page. The HTML is split into lists of items, so that the script can
/// replace only the items that have changed.
#[derive(Serialize, Default, Debug)]
#[serde(rename_all = "camelCase")]
pub struct Screen {
    /// The title of the open run or lesson page, or `None` on the home screen.
    pub title: Option<String>,
    /// The columns and rows of the character grid. Both are 0 if there is nothing to draw.
    pub size: (u16, u16),
    /// The rows of the grid: the whole screen, or in the compact layout only the cluster.
    pub grid: Vec<String>,
    /// The clickable areas of the grid. Where areas overlap, the first one receives the click.
    pub areas: Vec<ClickArea>,
    /// The paragraphs, table rows and buttons that the compact layout shows as ordinary HTML. The
    /// full layout includes them too, but invisibly. Someone who uses a screen reader on a tablet
    /// needs them there, because they have no keyboard for picking a choice.
    pub text: Vec<String>,
    /// The index of the item of `text` to scroll to. If it is `None`, `script/drawing.js` chooses
    /// the scroll position.
    pub scroll_target: Option<usize>,
    /// Whether a notice has just appeared at the top of `text`, and must be scrolled into view.
    pub has_new_notice: bool,
    /// A button for each message that the user can pick, or each node that a prompt offers.
    pub messages: Vec<String>,
    /// The buttons that are always visible.
    pub toolbar: Vec<String>,
    /// The other buttons, which "•••" reveals.
    pub menu: Vec<String>,
    /// The keys that take a hint, or show an answer or a step of a solution.
    pub help_keys: Vec<String>,
    /// The [targets](ClickArea::target) that pick a message, or press one of the `help_keys`. A
    /// double tap on one of these targets or keys counts once.
    pub single_tap_targets: Vec<usize>,
    /// The line that is being typed, if there is one.
    pub input: Option<String>,
    /// The suggested text that is submitted if the user leaves the line empty, if there is any.
    pub default_input: Option<String>,
    /// The text that "Copy result" copies, if a lesson's result is on screen.
    pub result: Option<String>,
    /// Whether "Share" is offered.
    pub can_share: bool,
}

/// A clickable rectangle, measured in cells.
#[derive(Serialize, Clone, Copy, Debug)]
#[serde(rename_all = "camelCase")]
pub struct ClickArea {
    /// The leftmost column.
    pub x: u16,
    /// The top row.
    pub y: u16,
    /// The number of columns.
    pub width: u16,
    /// The number of rows.
    pub height: u16,
    /// The number to report in [`Event::Click`](crate::Event::Click).
    pub target: usize,
    /// Whether the area is outlined while the mouse pointer is over it. This is `false` for the
    /// backdrop of a popup, and for a node's box that ignores clicks.
    pub has_outline: bool,
    /// Whether a click takes the next step or turns the page, as Space does.
    pub is_step: bool,
}

/// Returns the screen, and a list of what each clickable area or button does. [`ClickArea::target`]
/// is an index into that list.
///
/// If `has_just_stepped` is set during a lesson's task, the text scrolls to the narration of the
/// step that the user has just taken.
pub(crate) fn render(
    app: &mut App,
    layout: Layout,
    has_just_stepped: bool,
    has_new_notice: bool,
) -> (Screen, Vec<ClickTarget>) {
    let ((grid, areas), text_width) = match layout {
        Layout::Full { sandbox_size, slide_size } => {
            // Look at the first session, which is the lesson or run that the user opened, so that
            // opening an experiment on top of it doesn't change the size. A session without a guide
            // is not a lesson.
            let is_sandbox =
                app.workspace().sessions().first().is_some_and(|session| session.guide().is_none());
            let size = if is_sandbox { sandbox_size } else { slide_size };
            (draw_full_screen(app, size), STANDARD_SCREEN_SIZE.0)
        }
        Layout::Compact { size, text_width } => {
            let cluster = phone::render_cluster_if_visible(app, size);
            (cluster.unwrap_or_default(), text_width)
        }
    };
    let links = links_in_lesson_text(app);
    let mut targets = Vec::new();
    let mut text = Vec::new();
    let mut scroll_target = None;
    for section in phone::render_text_sections(app, text_width) {
        text.extend(html::section_to_blocks(&section, &links, &mut targets));
        if section.narrates_task_step && has_just_stepped {
            scroll_target = text.len().checked_sub(1);
        }
        // Tell the app how far its panel is scrolled. In the full layout, `draw_full_screen` has
        // already done that.
        if let (Layout::Compact { .. }, Some(scroll)) = (layout, section.panel_scroll) {
            app.set_panel_fit_and_scroll(paxoscope::tui::app::PanelFit::default(), scroll);
        }
    }
    let messages = phone::render_tap_targets(app)
        .map(|section| html::section_to_blocks(&section, &[], &mut targets))
        .unwrap_or_default();
    let areas = areas.into_iter().map(|(area, target)| ClickArea {
        x: area.x,
        y: area.y,
        width: area.width,
        height: area.height,
        has_outline: target != ClickTarget::Backdrop && !app.ignores_click_on(&target),
        is_step: target == ClickTarget::Key(Key::SPACE),
        target: html::register_click_target(target, &mut targets),
    });
    let areas = areas.collect();
    let help_keys = help_keys(app);
    let needs_single_tap = |index: &usize| match &targets[*index] {
        ClickTarget::Key(key) => help_keys.contains(key),
        target => matches!(target, ClickTarget::Message(_)),
    };
    let (toolbar, menu) = toolbar::buttons(app);
    let input = app.overlay().and_then(Overlay::text_input);
    let screen = Screen {
        title: app.session().map(|session| session.heading().title),
        size: (grid.area.width, grid.area.height),
        grid: html::cell_rows(&grid)
            .map(|row| html::cells_to_spans_with_links(row, &links))
            .collect(),
        areas,
        text,
        scroll_target,
        has_new_notice,
        messages,
        toolbar,
        menu,
        help_keys: help_keys.iter().map(Key::to_string).collect(),
        single_tap_targets: (0..targets.len()).filter(needs_single_tap).collect(),
        input: input.map(|input| input.text().to_owned()),
        default_input: match app.overlay() {
            Some(Overlay::CommandLine(line)) => line.default_input(),
            _ => None,
        },
        result: app
            .session()
            .and_then(|session| session.guide()?.result_to_hand_in(app.workspace().unix_time())),
        can_share: app.session().is_some_and(can_share),
    };
    (screen, targets)
}

fn help_keys(app: &App) -> Vec<Key> {
    let guide = app.session().and_then(Session::guide).filter(|_| app.overlay().is_none());
    let moves = [Move::Hint, Move::ClickerNext, Move::Step].into_iter();
    let helping = moves.filter(|movement| guide.is_some_and(|guide| guide.gives_help(*movement)));
    helping.map(|movement| KeyHint::new(movement).key).collect()
}

/// Returns `false` on the result of a built-in lesson, because a link can't contain the result. The
/// link to a custom lesson is the same on all its screens, so its author can share it from any.
fn can_share(session: &Session) -> bool {
    let result = session.frame().filter(|frame| frame.shows_student_result());
    result.is_none_or(|frame| !built_in_lessons().contains(&frame.lesson))
}

/// Returns the web addresses of the links in the lesson's current text, hint or explanation.
fn links_in_lesson_text(app: &App) -> Vec<String> {
    let text = app.text_panel().unwrap_or_default();
    [text.markdown, text.explanation].iter().flat_map(|text| web_link_addresses(text)).collect()
}

fn draw_full_screen(app: &mut App, (columns, rows): (u16, u16)) -> (Buffer, ClickAreas) {
    let mut buffer = Buffer::empty(Rect::new(0, 0, columns, rows));
    let render_state = widgets::draw(app, DisplayOptions::default(), buffer.area, &mut buffer);
    (buffer, render_state.report_fit_and_take_clicks(app))
}
