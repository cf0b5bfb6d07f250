//! Lays out a screen that shows a run: the sandbox, a slide, a lesson or a task.
//!
//! ```text
//! Sandbox                      step 32  ✓ safe  ✓ can decide    the header
//! ╭ Acceptor A0 ────── 0.0 ╮        │ Log     1   2   3
//! ╰────────────────────────╯        │ R0      A  B?   ·
//! Last: A0 accepts ⟨0.0, 2, B⟩.     │ Events Sequence Code
//! ───────────────────────────────── │ 31 L1 keeps B for slot 2
//! (in a lesson, its text)           │ 32 A0 accepts ⟨0.0, 2, B⟩
//! [Space] step  [←] back                  [?] help  [q] home    the key bar
//! └──────── the main area ────────┘ └─── the side column ───┘
//! ```
//!
//! The *main area* holds the main content (usually the cluster), the narration and a lesson's text.
//! The *side column* holds the log and vote grids, and the tabbed [panel].

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length, Max};
use ratatui::layout::{Layout, Margin, Rect, Size};
use ratatui::text::Span;
use ratatui::widgets::{Block, Borders, Padding, Widget};

use crate::engine::narration::VoteGrid;
use crate::tui::app::{
    App, AppCommand, ClickTarget, KeyHint, Menu, Move, PanelFit, PanelSize, PanelState, TextPanel,
};
use crate::tui::scene::picture::Motion;
use crate::tui::scene::{MainContent, NarrationStyle, Scene, TextPlacement};
use crate::tui::widgets::charts::grids::{
    LOG_WIDTH_BELOW_DIVIDER, draw_log_below_divider, min_log_grid_height,
};
use crate::tui::widgets::charts::reports::{self, report_table};
use crate::tui::widgets::cluster::{
    COMFORTABLE_BOX_WIDTH, MAX_BOX_WIDTH, TableBorder, fits_as_boxes,
};
use crate::tui::widgets::key_bar::hint_line;
use crate::tui::widgets::main_content::rows_left_by_boxes;
use crate::tui::widgets::status_lines::Narration;
use crate::tui::widgets::text::{blank_buffer, display_width, nth_row};
use crate::tui::widgets::text_panel::TextPanelHeight;
use crate::tui::widgets::theme::{BOLD, DIM};
use crate::tui::widgets::{
    ClickAreas, DisplayOptions, RenderState, STANDARD_SCREEN_SIZE, cluster, header, key_bar,
    main_content, menu, panel, popup, text_panel,
};

/// Minimum screen height for a third line of narration.
const MIN_HEIGHT_FOR_LONG_NARRATION: u16 = 30;
/// Minimum panel width for showing the Sequence tab by default.
const MIN_WIDTH_FOR_DEFAULT_SEQUENCE: u16 = 56;

pub(crate) fn draw(
    app: &App,
    scene: &Scene<'_>,
    mut area: Rect,
    buf: &mut Buffer,
    state: &mut RenderState,
) {
    let panel = PanelPlace::new(app, scene, area);
    state.panel_fit = panel_fit(scene, area, panel);
    let panel_state = app.panel_state().fitted(state.panel_fit);
    let (_, standard_rows) = STANDARD_SCREEN_SIZE;
    let is_diagram_cramped = matches!(scene.main_content, MainContent::SequenceOrCosts(_))
        && area.height < standard_rows;
    let screen = RunScreen { app, scene, panel, panel_state, is_diagram_cramped };
    // A slide doesn't stretch, so that its text stays close to its picture.
    if panel == PanelPlace::Hidden && !scene.grows_with_terminal {
        let width = boxes_in_widest_row(scene) * COMFORTABLE_BOX_WIDTH;
        area = area.centered(Max(width.max(MAX_SLIDE_SIZE.width)), Max(MAX_SLIDE_SIZE.height));
    }
    let has_narration = scene.narration.iter().any(|line| scene.narration_style.shows(line));
    let mut narration_rows = match scene.text_placement {
        Some(_) if is_diagram_cramped && !has_narration => 0,
        Some(_) => 1 + u16::from(scene.narration_style == NarrationStyle::Labeled),
        None => 2 + u16::from(area.height >= MIN_HEIGHT_FOR_LONG_NARRATION),
    };
    let margin = u16::from(area.height >= MIN_HEIGHT_FOR_MARGINS);
    let rows = Layout::vertical([Length(1), Fill(1), Length(1)]);
    let [top, body, keys] = rows.spacing(margin).areas(area);

    header::draw(app, scene, top, buf);
    let mut main = body;
    if let PanelPlace::Side(width) = panel {
        let column;
        [main, column] = Layout::horizontal([Fill(1), Length(width)]).areas(main);
        screen.draw_side_column(column, buf, state);
    }
    // Below a cluster without a page's text, a long note may continue in the margin.
    if scene.text_placement.is_none() {
        main.height += margin;
        narration_rows += margin;
    }
    let narration = screen.draw_main_area(narration_rows, area.height, main, buf, state);
    if let Some(votes) = app.unreachable_votes() {
        let above_verdict = Rect { height: narration.y - body.y, ..body };
        draw_unreachable_votes(votes, above_verdict, buf, &mut state.clicks);
        state.clicks = vec![(top.union(body), ClickTarget::Backdrop)];
    }
    menu::draw_popup(app, body, buf, &mut state.clicks);
    key_bar::draw(app, keys, buf, &mut state.clicks);
}

/// Draws `votes` in a popup, because the usual vote grid has room for only a few ballots, and many
/// screens have no vote grid. The popup is near the top so that it doesn't cover the acceptors'
/// boxes, which the model checker's verdict may refer to.
fn draw_unreachable_votes(
    votes: &VoteGrid,
    backdrop: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let size = popup::size_around(votes.min_size());
    let [_, rows, _] = Layout::vertical([Fill(1), Length(size.height), Fill(3)]).areas(backdrop);
    let area = rows.centered_horizontally(Length(size.width));
    let contents = popup::draw_frame("Can this happen? No", area, backdrop, buf, clicks);
    votes.render(contents, buf);
}

/// Draws a lesson's `text` beside the vote grid, or beside the table of reports if that fits.
/// Returns `true` if all of the text fits.
fn draw_text_and_votes(
    scene: &Scene<'_>,
    text: &TextPanel,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> bool {
    // A slide reserves too few rows for the whole table, so its heading goes to its left.
    let size = Size::new(LOG_WIDTH_BELOW_DIVIDER, area.height + 1);
    let Some(mut table) = report_table(scene, scene.shows_log_grid, size) else {
        return text_panel::draw(scene.votes.as_ref(), text, area, buf, clicks);
    };
    let heading = Span::styled(format!("{}:", reports::HEADING), BOLD);
    let widths = [Fill(1), Length(heading.width() as u16), Length(size.width)];
    let [left, middle, right] = Layout::horizontal(widths).spacing(1).areas(area);
    heading.render(middle, buf);
    table.lines.remove(0);
    table.render(right, buf);
    text_panel::draw(None, text, left, buf, clicks)
}

/// Where the tabbed panel is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PanelPlace {
    Hidden,
    /// In a column of this width, beside the cluster.
    Side(u16),
    /// Below the cluster, even if the cluster has to collapse into tables.
    Bottom,
    /// In place of the cluster.
    Maximized,
}

impl PanelPlace {
    fn new(app: &App, scene: &Scene<'_>, screen: Rect) -> Self {
        let place_if_open = side_column_width(scene, screen.width).map_or(Self::Bottom, Self::Side);
        match app.panel_state().size() {
            PanelSize::Maximized => Self::Maximized,
            PanelSize::Open => place_if_open,
            PanelSize::Automatic if shows_panel_by_default(scene, screen) => place_if_open,
            PanelSize::Automatic => Self::Hidden,
        }
    }
}

fn panel_fit(scene: &Scene<'_>, screen: Rect, place: PanelPlace) -> PanelFit {
    let column = side_column_width(scene, screen.width).filter(|_| place != PanelPlace::Maximized);
    let is_wide =
        column.is_some_and(|width| width >= MIN_WIDTH_FOR_DEFAULT_SEQUENCE + SEPARATOR_WIDTH);
    PanelFit {
        is_shown_by_default: shows_panel_by_default(scene, screen),
        is_below_grids: column.is_some(),
        is_wide: is_wide && place != PanelPlace::Hidden,
    }
}

fn shows_panel_by_default(scene: &Scene<'_>, screen: Rect) -> bool {
    let has_side_column = side_column_width(scene, screen.width).is_some();
    scene.grows_with_terminal && (has_side_column || screen.height >= MIN_HEIGHT_FOR_BOTTOM_PANEL)
}

struct RunScreen<'a> {
    app: &'a App,
    scene: &'a Scene<'a>,
    panel: PanelPlace,
    panel_state: PanelState,
    /// Whether a page shows a sequence diagram or a table of costs on a screen that is shorter than
    /// the standard size. If so, the diagram or table also gets any rows that the narration and the
    /// text don't use. Without those rows, a diagram would have no room for the brackets that mark
    /// the phases.
    is_diagram_cramped: bool,
}

impl RunScreen<'_> {
    /// Draws the main content, the narration and the lesson's text, and returns the area of the
    /// narration. If the narration needs more than `narration_rows`, the extra rows come first from
    /// the unused rows of the text panel, and then from the cluster.
    fn draw_main_area(
        &self,
        narration_rows: u16,
        screen_height: u16,
        area: Rect,
        buf: &mut Buffer,
        state: &mut RenderState,
    ) -> Rect {
        let narration = Narration::new(self.app, self.scene, area.as_size(), narration_rows);
        state.is_notice_cut_off = narration.is_notice_cut_off;
        let split = |text_rows| {
            Layout::vertical([Fill(1), Length(narration.height()), Length(text_rows)]).areas(area)
        };
        let [mut content_area, mut narration_area, _] = split(0);
        let text = &self.app.text_panel().unwrap_or_default();
        match self.text_placement() {
            Some(TextPlacement::Above) => {
                state.shows_whole_text =
                    self.draw_text_above_cluster(text, screen_height, content_area, buf, state);
            }
            Some(TextPlacement::Alone) => {
                let title = self.app.heading().title;
                state.shows_whole_text = text_panel::draw_text_only_page(
                    &title,
                    text,
                    content_area,
                    buf,
                    &mut state.clicks,
                );
            }
            Some(placement @ (TextPlacement::Below | TextPlacement::ReservedRowsBelow)) => {
                // While a delivery is animated, the scene is the one before the step. Use the vote
                // grid from after the step. Otherwise the text beside the grid would rewrap when
                // the message arrives.
                let is_arriving =
                    matches!(self.scene.picture.motion, Some(Motion::ArrivingAtReceiver { .. }));
                let scene_after_step = is_arriving.then(|| self.app.scene()).flatten();
                let scene_after_step = scene_after_step.as_ref().unwrap_or(self.scene);
                let votes = scene_after_step.votes.as_ref();

                let size = Size::new(area.width, screen_height);
                let content_and_text =
                    Rect { height: area.height.saturating_sub(narration_rows), ..area };
                let spare = rows_left_by_boxes(self.scene, content_and_text).unwrap_or(0);
                let height_for_text = TextPanelHeight::new(votes, text, size);
                let height_for_page =
                    height_for_text.grown_to_fit(&self.app.page_texts(), text, size, spare);
                let extra_narration_rows = narration.height() - narration_rows;
                let text_rows = self.text_rows(&height_for_page, placement, extra_narration_rows);

                let shows_log_grid = self.scene.shows_log_grid
                    && self.scene.text_placement == Some(TextPlacement::ReservedRowsBelow);
                let log_rows =
                    u16::from(shows_log_grid) * min_log_grid_height(&self.scene.run_view);
                let text_area;
                [content_area, narration_area, text_area] = split(text_rows.max(log_rows));
                self.draw_cluster_and_bottom_panel(content_area, buf, state);
                state.shows_whole_text =
                    draw_text_and_votes(scene_after_step, text, text_area, buf, &mut state.clicks);
                if shows_log_grid {
                    draw_log_below_divider(&self.scene.run_view, text_area, buf);
                }
            }
            None => self.draw_cluster_and_bottom_panel(content_area, buf, state),
        }
        narration.draw(&self.corner_hint(), narration_area, buf);
        narration_area
    }

    /// Returns the height of the text below the cluster. Rows that the text doesn't need may go to
    /// a panel at the bottom, to a cramped diagram or to the narration.
    fn text_rows(
        &self,
        text_height: &TextPanelHeight,
        placement: TextPlacement,
        extra_narration_rows: u16,
    ) -> u16 {
        let TextPanelHeight { height: allotted_height, needed_height } = *text_height;
        // When the user leaves a lesson's page for free play, the text's rows stay reserved, and
        // one of them goes to the narration's new "Next:" line.
        let next_line_rows = u16::from(placement == TextPlacement::ReservedRowsBelow);
        let min_rows = if self.panel == PanelPlace::Bottom || self.is_diagram_cramped {
            0
        } else {
            allotted_height.saturating_sub(extra_narration_rows + next_line_rows)
        };
        needed_height.clamp(min_rows, allotted_height)
    }

    /// Returns where the lesson's text goes. Returns `None` if there is no text, or if the
    /// maximized panel covers it. With a panel at the bottom, the text always goes below that
    /// panel.
    fn text_placement(&self) -> Option<TextPlacement> {
        let placement = self.scene.text_placement?;
        match self.panel {
            PanelPlace::Hidden | PanelPlace::Side(_) => Some(placement),
            PanelPlace::Bottom => Some(TextPlacement::Below),
            PanelPlace::Maximized => None,
        }
    }

    /// Returns the key hint at the end of the narration. If some messages are
    /// [folded](crate::tui::scene::picture) into dots, `●`, the hint offers to unfold them.
    /// Otherwise, if the panel is hidden, the hint offers to open it. Lessons omit the panel's
    /// hint, because their key bar usually lists that key already.
    fn corner_hint(&self) -> String {
        let has_dots = self.scene.picture.has_crowd_drawn_as_dots()
            && !matches!(self.panel, PanelPlace::Maximized);
        let hint = match (self.app.overlay(), self.scene.text_placement, self.panel) {
            (None, ..) if has_dots => KeyHint::labeled(Move::Down, "unfold ●"),
            (None, None, PanelPlace::Hidden) => KeyHint::new(AppCommand::NextPanel),
            _ => return String::new(),
        };
        self.app.spell_keys(&hint_line(&hint).to_string())
    }

    /// Draws the `hints` of the panel, and the key that closes it. Draws nothing while a menu or a
    /// prompt is open, because the menu or prompt then gets the key presses.
    fn draw_panel_keys(
        &self,
        mut hints: Vec<KeyHint>,
        row: Rect,
        buf: &mut Buffer,
        state: &mut RenderState,
    ) {
        if self.app.overlay().is_some() {
            return;
        }
        if self.panel_state.can_close() {
            hints.push(KeyHint::new(AppCommand::Cancel));
        }
        key_bar::draw_hint_row(self.app, hints, row, buf, &mut state.clicks);
    }

    /// Draws the text. The vote grid and the boxes go below the text if there is room for them.
    /// Returns `true` if all of the text fits.
    fn draw_text_above_cluster(
        &self,
        text: &TextPanel,
        screen_height: u16,
        area: Rect,
        buf: &mut Buffer,
        state: &mut RenderState,
    ) -> bool {
        let scene = self.scene;
        let text_rows =
            text_panel::height_above_cluster(text, Size::new(area.width, screen_height));
        let [top, mut content_area] = Layout::vertical([Length(text_rows), Fill(1)]).areas(area);
        let is_text_complete = text_panel::draw_text_above_cluster(text, top, buf);
        if let Some(grid) = scene.votes.as_ref().filter(|_| !scene.has_code_or_log_panel()) {
            let size = grid.min_size();
            let [above, below] =
                Layout::vertical([Length(size.height), Fill(1)]).areas(content_area);
            if fits_as_boxes(&scene.picture, below) {
                grid.render(above.centered_horizontally(Length(size.width)), buf);
                content_area = below;
            }
        }
        if scene.has_code_or_log_panel() || fits_as_boxes(&scene.picture, content_area) {
            self.draw_main_content(content_area, buf, state);
        }
        is_text_complete
    }

    fn draw_main_content(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        // This flag refers to the pseudocode and the logs that a lesson's page draws around the
        // cluster, not to the tabbed panel.
        state.is_code_or_log_cut_off =
            !main_content::draw(self.scene, area, buf, &mut state.clicks);
    }

    fn draw_cluster_and_bottom_panel(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let (scene, clicks) = (self.scene, &mut state.clicks);
        match self.panel {
            PanelPlace::Hidden if scene.text_placement.is_none() => {
                main_content::draw_with_grids(scene, area, buf, clicks);
            }
            PanelPlace::Hidden | PanelPlace::Side(_) => self.draw_main_content(area, buf, state),
            PanelPlace::Bottom => {
                let below = draw_above_panel(scene, area, buf, clicks);
                self.draw_bottom_panel(below, buf, state);
            }
            PanelPlace::Maximized => self.draw_bottom_panel(area, buf, state),
        }
    }

    fn draw_panel(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let (run_view, device) = (&self.scene.run_view, self.app.input_device());
        state.panel_scroll =
            panel::draw(run_view, self.panel_state, device, area, buf, &mut state.clicks);
    }

    /// Draws the grids and the panel.
    fn draw_side_column(&self, column: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let block = Block::new().borders(Borders::LEFT).border_style(DIM).padding(Padding::left(1));
        let area = block.inner(column);
        block.render(column, buf);
        let [grids, tabs, keys] = Layout::vertical([
            Length(panel::grids_height(self.scene, area).min(area.height / 2)),
            Fill(1),
            Length(1),
        ])
        .areas(area);
        panel::draw_log_and_vote_grids(self.scene, grids, buf);
        self.draw_panel(tabs, buf, state);
        let hints =
            [AppCommand::NextPanel, AppCommand::Maximize, Menu::Jump.into()].map(KeyHint::new);
        self.draw_panel_keys(hints.into(), keys, buf, state);
    }

    fn draw_bottom_panel(&self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let area = area.inner(Margin::new(1, 0));
        self.draw_panel(area, buf, state);
        let mut hints = vec![KeyHint::labeled(AppCommand::NextPanel, "next")];
        if self.panel == PanelPlace::Maximized {
            hints.push(KeyHint::labeled(Move::Up, "scroll"));
            hints.push(KeyHint::labeled(AppCommand::Maximize, "restore"));
        } else {
            hints.push(KeyHint::new(AppCommand::Maximize));
        }
        let beside_tabs = Layout::horizontal([Length(panel::FULL_TAB_BAR_WIDTH), Fill(1)]);
        let [_, keys] = beside_tabs.spacing(1).areas(nth_row(area, 0));
        self.draw_panel_keys(hints, keys, buf, state);
    }
}

/// The part of a lesson's [frame](crate::lesson::LessonFrame) that doesn't fit on a screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Overflow {
    /// The page's title is cut off.
    Title,
    /// The text is cut off.
    Text,
    /// The page's code or log panel is cut off, or leaves no room for the cluster's boxes.
    CodeOrLogPanel,
}

/// Returns what a screen of `size` can't show of the open lesson frame, or `None` if all of it
/// fits.
pub fn lesson_frame_overflow(app: &App, (width, height): (u16, u16)) -> Option<Overflow> {
    let mut buf = blank_buffer((width, height));
    let drawn = crate::tui::widgets::draw(app, DisplayOptions::default(), buf.area, &mut buf);
    let heading = app.heading();
    let title_fits = display_width(&format!(" {}  {} ", heading.title, heading.position)) <= width;
    if !title_fits {
        return Some(Overflow::Title);
    }
    if !drawn.shows_whole_text {
        return Some(Overflow::Text);
    }
    drawn.is_code_or_log_cut_off.then_some(Overflow::CodeOrLogPanel)
}

const MIN_WIDTH_FOR_SIDE_COLUMN: u16 = 120;
const MIN_SIDE_COLUMN_WIDTH: u16 = 39;
/// The border and the padding of the side column.
const SEPARATOR_WIDTH: u16 = 2;
/// The extra width, on top of [`COMFORTABLE_BOX_WIDTH`], that makes a box as wide as a long message
/// label.
const EXTRA_BOX_WIDTH_FOR_LONG_LABELS: u16 = 6;
/// The largest size of a screen without a panel, such as a slide.
const MAX_SLIDE_SIZE: Size = Size::new(100, 30);
/// Minimum screen height for blank rows below the header and above the key bar.
const MIN_HEIGHT_FOR_MARGINS: u16 = 34;
/// Minimum screen height for showing the panel below the cluster when there is no side column.
const MIN_HEIGHT_FOR_BOTTOM_PANEL: u16 = 44;
const MIN_PANEL_ROWS: u16 = 7;
const PREFERRED_PANEL_ROWS: u16 = 10;

fn boxes_in_widest_row(scene: &Scene<'_>) -> u16 {
    let cluster = scene.picture.cluster;
    (cluster.acceptors().count() as u16).max(cluster.leaders.max(cluster.replicas).into())
}

/// Returns the width of the side column, including its separator, or `None` if the boxes need the
/// space.
fn side_column_width(scene: &Scene<'_>, screen_width: u16) -> Option<u16> {
    // Reserve the width of at least three boxes, because the narration needs that much.
    let boxes = boxes_in_widest_row(scene).max(3);
    let spare = screen_width.checked_sub(boxes * COMFORTABLE_BOX_WIDTH + MIN_SIDE_COLUMN_WIDTH)?;
    // The boxes first grow to fit long labels. The remaining width is split evenly between the
    // boxes and the side column. Once the boxes reach their maximum width, the side column gets the
    // rest.
    let width_with_half_of_rest =
        MIN_SIDE_COLUMN_WIDTH + spare.saturating_sub(boxes * EXTRA_BOX_WIDTH_FOR_LONG_LABELS) / 2;
    let width = width_with_half_of_rest.max(screen_width.saturating_sub(boxes * MAX_BOX_WIDTH));
    (screen_width >= MIN_WIDTH_FOR_SIDE_COLUMN).then_some(width)
}

/// Draws the main content at the top of `area`, and returns the rest for the tabbed panel. A
/// lesson's code and log panels are left out.
fn draw_above_panel(
    scene: &Scene<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> Rect {
    let picture = &scene.picture;
    let height = area.height.saturating_sub(PREFERRED_PANEL_ROWS);
    let has_boxes = !picture.nodes.is_empty() && fits_as_boxes(picture, Rect { height, ..area });
    let max_rows = area.height.saturating_sub(MIN_PANEL_ROWS);
    let rows = match cluster::tables_height(picture, TableBorder::Rounded) {
        _ if has_boxes => height,
        rows if rows <= height => rows,
        _ => cluster::tables_height(picture, TableBorder::None).min(max_rows),
    };
    let [above, below] = Layout::vertical([Length(rows), Fill(1)]).areas(area);
    if !has_boxes && matches!(scene.main_content, MainContent::Cluster) {
        cluster::draw_tables(picture, above, buf, clicks);
    } else if scene.text_placement.is_none() {
        main_content::draw_with_grids(scene, above, buf, clicks);
    } else {
        main_content::draw_without_code_or_log(scene, above, buf, clicks);
    }
    below
}
