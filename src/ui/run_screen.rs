//! The screen of a run: its title, the cluster, the news, and below them what the top layer says, with the board.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::style::{Style, Stylize};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Paragraph, Widget, Wrap};

use crate::app::{ExamScreen, Layer, LessonScreen, Pane, RunScreen, RunViewModel};
use crate::coursework::exam::QuestionKind;
use crate::narration::{Concept, join_with_and};
use crate::protocol::PValue;

use super::bottom_panel::{
    draw_bottom_panel, draw_divider, paragraphs_height, split_columns, task_height,
};
use super::cluster;
use super::quiz::{draw_exam_context, draw_text_only_page, lesson_panel_height};
use super::style::{BOLD, VIOLATION, command_style, highlight_commands_and_ballots};
use super::{ClickAreas, truncate, truncate_to_sentences, vote_table};

/// With fewer columns code takes the board's place.
const FOR_CODE: u16 = 75;

/// The title and the news.
const ROWS_AROUND: u16 = 2;

/// A line, a text of three rows and an empty one: from one page to the next, no box moves.
const ROWS_OF_TEXT: u16 = 5;

/// The rows of a list or of code.
const ROWS_OF_LIST: u16 = 8;

/// A board that leaves fewer columns to the text beside it isn't shown.
const LEAST_FOR_TEXT: u16 = 20;

/// What there is to draw: the top layer, and the one whose run lies below it.
pub(super) struct RunScreenWidget<'a> {
    pub(super) top: &'a Layer,
    pub(super) run: &'a Layer,
    pub(super) picture: &'a RunViewModel<'a>,
    pub(super) notice: Option<&'a str>,
}

impl RunScreenWidget<'_> {
    pub(super) fn draw(&self, area: Rect, buffer: &mut Buffer, targets: &mut ClickAreas) {
        if let Layer::Lesson(lesson) = self.top
            && lesson.pane == Pane::Text
            && !self.picture.has_cluster()
        {
            let one = Constraint::Length(1);
            let [title, page, told] = Layout::vertical([one, Constraint::Fill(1), one]).areas(area);
            self.draw_title(title, buffer);
            let notice = self.notice.unwrap_or_default();
            Line::styled(format!(" {notice}"), BOLD).render(told, buffer);
            return draw_text_only_page(lesson, page, buffer, targets);
        }
        let below = self.rows_below(area);
        let rows = [
            Constraint::Length(1),
            Constraint::Fill(1),
            Constraint::Length(1),
            Constraint::Length(below),
        ];
        let [title, main, mut told, mut panel] = Layout::vertical(rows).areas(area);
        self.draw_title(title, buffer);
        cluster::draw(self.picture, main, buffer, targets);
        if let Layer::Exam(exam) = self.run
            && !shows_all(main, buffer)
        {
            Clear.render(main, buffer);
            draw_exam_context(exam, main, buffer);
        }
        if self.covers_picture() {
            [told, panel] = covering(told, panel, buffer);
        }
        let panel = self.draw_news(told, panel, buffer);
        self.draw_panel(panel, buffer, targets);
    }

    /// How many rows are below the picture. Where one reads, the text and its board give way to a picture that needs more.
    fn rows_below(&self, area: Rect) -> u16 {
        let mut rows = self.rows_of_text(area);
        if !self.picture.is_read_only {
            return rows;
        }
        let least = self.rows_in(area.width);
        while rows > least {
            let height = area.height - ROWS_AROUND - rows;
            if !cluster::lacks_room(self.picture, Rect { height, ..area }) {
                break;
            }
            rows -= 1;
        }
        rows
    }

    /// How many rows the text may have. They depend on the page and not on what lies over it: so no box moves when a list opens.
    fn rows_of_text(&self, area: Rect) -> u16 {
        let usual = ROWS_OF_TEXT + area.height.saturating_sub(29) / 2;
        let most = (area.height / 3).max(8);
        let mut beside_board = area.width;
        if let Some(board) = self.picture.vote_table() {
            let board = vote_table::width(self.picture, &board, area.width) + 1;
            beside_board = area.width.saturating_sub(board).max(LEAST_FOR_TEXT);
        }
        let mut needed = self.rows_in(beside_board);
        if needed > most {
            needed = self.rows_in(area.width);
        }
        needed.clamp(usual, most.max(usual))
    }

    /// How many rows the text of the run needs in so many columns.
    fn rows_in(&self, columns: u16) -> u16 {
        match self.run {
            Layer::Lesson(lesson) => lesson_panel_height(lesson, columns) as u16 + 1,
            Layer::Run(play) => task_height(play, self.picture, columns) as u16 + 1,
            Layer::StudentTest(own) => paragraphs_height(&own.text(), columns) as u16 + 1,
            Layer::Exam(_) => 8,
            _ => 0,
        }
    }

    /// Whether a list or code needs more rows than a text.
    fn covers_picture(&self) -> bool {
        match self.top {
            Layer::Lesson(LessonScreen { pane, .. }) | Layer::Run(RunScreen { pane, .. }) => {
                *pane != Pane::Text
            }
            Layer::Picker(_) => true,
            _ => false,
        }
    }

    /// The first row: where one reads the page's title, else what is played. At the right what matters most.
    fn draw_title(&self, area: Rect, buffer: &mut Buffer) {
        let [left, place] = self.title();
        let used = left.width() + place.width() + 4;
        let mut right = self.state(usize::from(area.width).saturating_sub(used));
        left.render(area, buffer);
        right.push_span("  ");
        for span in place {
            right.push_span(span.not_bold());
        }
        right.push_span(" ");
        right.right_aligned().render(area, buffer);
    }

    /// The title, and where one is.
    pub(super) fn title(&self) -> [Line<'static>; 2] {
        match self.run {
            Layer::Lesson(lesson) => {
                let now = lesson.current_frame();
                let mut place = now.lesson.title.to_string();
                if !lesson.is_faq_answer {
                    place = format!("{place}   {} of {}", now.page, lesson.page_count());
                }
                let title = format!(" {}", now.page().title);
                [
                    highlight_commands_and_ballots(&title, &now.view, BOLD),
                    Line::from(place),
                ]
            }
            Layer::Run(play) => {
                let mut place = self.cut_off();
                if play.solving().is_none() {
                    place = format!("step {}{place}", play.run.step_number());
                }
                let title = format!(" {}", truncate(&play.title, 60));
                [Line::styled(title, BOLD), Line::from(place)]
            }
            Layer::Exam(exam) => title_of_exam(exam),
            Layer::StudentTest(own) => [
                Line::styled(format!(" {}", own.title()), BOLD),
                Line::default(),
            ],
            _ => Default::default(),
        }
    }

    /// The parts of a network that is cut.
    fn cut_off(&self) -> String {
        let Some(partition) = self.picture.run.world().partition() else {
            return String::new();
        };
        if !self.picture.view.shows(Concept::Status) {
            return String::new();
        }
        format!("   network cut: {partition}")
    }

    /// The messages that a task has left, else what is chosen.
    pub(super) fn state(&self, width: usize) -> Line<'static> {
        if let Layer::Run(play) = self.run
            && let Some(solving) = play.solving()
            && let Some((left, most)) = solving.task.delivery_allowance(self.picture.run)
        {
            let deliveries = if most == 1 { "delivery" } else { "deliveries" };
            return Line::from(format!("{left} of {most} {deliveries} left "));
        }
        if self.picture.view.shows(Concept::Chosen)
            && let Some(line) = last_chosen(self.picture)
            && line.width() < width
        {
            return line;
        }
        Line::default()
    }

    /// The notice or the news. What doesn't fit in a row stands at the top of the panel, and moves no box. Returns what is left of
    /// the panel.
    fn draw_news(&self, row: Rect, panel: Rect, buffer: &mut Buffer) -> Rect {
        let mut line = news(self.picture, |text| truncate_to_sentences(text, row.width));
        let mut long = Paragraph::default();
        let mut rows = 0;
        if let Some(notice) = self.notice {
            if notice.chars().count() < usize::from(row.width) {
                line = Line::styled(notice.to_owned(), BOLD);
            } else {
                long = Paragraph::new(notice).style(BOLD).wrap(Wrap { trim: true });
                rows = long.line_count(panel.width - 2) as u16;
            }
        }
        line.spans.insert(0, Span::raw(" "));
        line.render(row, buffer);
        let [above, panel] =
            Layout::vertical([Constraint::Max(rows), Constraint::Fill(1)]).areas(panel);
        long.render(above.inner(Margin::new(1, 0)), buffer);
        panel
    }

    /// What the top layer says, and beside it the board, if there is room.
    fn draw_panel(&self, area: Rect, buffer: &mut Buffer, targets: &mut ClickAreas) {
        let picture = self.picture;
        if let Some(board) = picture.vote_table() {
            let width = vote_table::width(picture, &board, area.width);
            if self.has_room_for(width, area) {
                let (left, right) = split_columns(area, area.width.saturating_sub(width + 1));
                draw_bottom_panel(self.top, picture, left, buffer, targets);
                draw_divider(left, buffer);
                return vote_table::draw(picture, &board, right, buffer);
            }
        }
        draw_bottom_panel(self.top, picture, area, buffer, targets);
    }

    /// Whether what the top layer says fits beside the board.
    fn has_room_for(&self, width: u16, area: Rect) -> bool {
        let left = area.width.saturating_sub(width + 1);
        if left < LEAST_FOR_TEXT {
            return false;
        }
        let rows = match self.top {
            Layer::Lesson(LessonScreen {
                pane: Pane::Code, ..
            })
            | Layer::Run(RunScreen {
                pane: Pane::Code, ..
            }) => return left >= FOR_CODE,
            top if top.is_shortcut_menu_open() => return false,
            Layer::Lesson(lesson) => lesson_panel_height(lesson, left),
            Layer::StudentTest(own) => paragraphs_height(&own.text(), left),
            Layer::Run(_) => paragraphs_height(&[], left),
            // A list has its own text beside it.
            _ => return false,
        };
        rows < usize::from(area.height)
    }
}

fn title_of_exam(exam: &ExamScreen) -> [Line<'static>; 2] {
    if let Some(number) = exam.mock_exam_question_number {
        let count = QuestionKind::ALL.len();
        let title = format!(" Exam   paper, question {number} of {count}");
        return [Line::styled(title, BOLD), Line::default()];
    }
    let number = exam.practice.answer_count() + usize::from(!exam.is_answered);
    let title = format!(" Exam   question {number}");
    let place = format!("{}% ready for the paper", exam.practice.percent_mastered());
    [Line::styled(title, BOLD), Line::from(place)]
}

/// Makes room for a list or for code, over the lowest rows of the picture.
fn covering(told: Rect, panel: Rect, buffer: &mut Buffer) -> [Rect; 2] {
    let height = ROWS_OF_LIST.max(panel.height);
    let panel = Rect {
        y: panel.bottom() - height,
        height,
        ..panel
    };
    let told = Rect {
        y: panel.y - 1,
        ..told
    };
    Clear.render(told.union(panel), buffer);
    [told, panel]
}

/// Whether a picture was drawn here, and nothing in it is cut off.
fn shows_all(area: Rect, buffer: &Buffer) -> bool {
    let mut is_drawn = false;
    for position in area.positions() {
        match buffer[position].symbol() {
            " " => {}
            "…" => return false,
            _ => is_drawn = true,
        }
    }
    is_drawn
}

/// What the last step did: red if it broke a promise of Paxos, else in the colour of a command that it made chosen.
pub(super) fn news(picture: &RunViewModel<'_>, shorten: impl Fn(&str) -> String) -> Line<'static> {
    if let Some(broken) = picture.violation_text() {
        return Line::styled(shorten(&broken), VIOLATION);
    }
    let Some(news) = picture.narration() else {
        return Line::default();
    };
    let news = shorten(&news);
    if picture.shows_new_run_notice() {
        // "A" is an article there, and no command.
        return Line::styled(news, BOLD);
    }
    if picture.view.shows(Concept::Chosen)
        && let Some(vote) = picture.run.state().monitor.newly_chosen()
    {
        return Line::styled(news, command_style(vote.command));
    }
    highlight_commands_and_ballots(&news, &picture.view, BOLD)
}

/// What was chosen last.
fn last_chosen(picture: &RunViewModel<'_>) -> Option<Line<'static>> {
    // While a message flies, nothing is said of what it decides.
    let history = picture.state().history();
    let mut votes = picture.run.deciding_votes();
    let PValue { slot, .. } = votes.find(|vote| history.is_chosen(vote))?;
    let mut all = Vec::new();
    for (command, _) in history.chosen(slot) {
        all.push(picture.view.command_name(command));
    }
    let verb = if all.len() > 1 { "are" } else { "is" };
    let text = format!("slot {slot}: {} {verb} chosen ", join_with_and(&all));
    Some(highlight_commands_and_ballots(
        &text,
        &picture.view,
        Style::new(),
    ))
}
