//! Builds the text below a lesson's picture, and the labels in the header, for the current
//! [frame](crate::lesson::LessonFrame).

use std::collections::BTreeSet;

use itertools::{Itertools, chain, iproduct};

use super::choice::{ChoiceRow, ChoiceState, Grade, quiz_choices};
use super::guide::{AfterLastFrame, Guide};
use crate::engine::narration::VoteGrid;
use crate::engine::wording::format_count;
use crate::lesson::format::join_markdown;
use crate::lesson::{FrameKind, LessonFrame, sample_for_layout};
use crate::tui::scene::{SceneInput, vote_grid};

/// The text of a frame, and the answers to pick from.
#[derive(Clone, Default)]
pub struct TextPanel {
    /// The feedback on an answer or a mistake, or a hint, in Markdown. It is drawn below the
    /// frame's text and below the banner that shows the `grade`. It is empty if there is nothing to
    /// explain.
    pub explanation: String,
    /// The text, in Markdown.
    pub markdown: String,
    /// The question with which `markdown` ends, or an empty string if the page has no question.
    pub ask: String,
    /// The numbered choices.
    pub choices: Vec<ChoiceRow>,
    /// How the student has just done, if they have answered a question or finished a task.
    pub grade: Option<Grade>,
    /// Whether the text poses a task. A task needs room for one more status line, "Next:".
    pub is_task: bool,
    /// A label such as `5 deliveries left`, if the task limits the number of deliveries.
    pub deliveries_left: Option<String>,
}

impl TextPanel {
    /// Returns `true` if the explanation is feedback on an answer or a mistake, rather than a hint.
    pub const fn has_feedback(&self) -> bool {
        !self.explanation.is_empty() && (!self.is_task || self.grade.is_some())
    }
}

/// Returns the text of the current frame, with its choices.
pub(crate) fn text_panel(guide: &Guide) -> TextPanel {
    let frame = guide.frame();
    let panel = panel_of(frame, guide.choice_state(), guide.wrong_picks());
    match &frame.kind {
        FrameKind::StudentResult => TextPanel {
            markdown: guide.result().map(|result| result.summary.clone()).unwrap_or_default(),
            choices: guide.choice_state().rows(frame, guide.choice_texts(), &BTreeSet::new()),
            ..panel
        },
        FrameKind::Task(task) => TextPanel {
            deliveries_left: task
                .deliveries_left(guide.run().get_or_replay())
                .map(|count| format_count(count, "delivery left", "deliveries left")),
            explanation: mistake_or_hint(guide),
            grade: guide.mistake().map(|_| Grade::Mistake),
            ..panel
        },
        FrameKind::Read | FrameKind::Question(_) | FrameKind::Answer(_) | FrameKind::TaskSolved => {
            TextPanel { grade: task_grade(guide).or(panel.grade), ..panel }
        }
    }
}

/// Returns every text panel that this page can show, each with its vote grid, so that the layout
/// can leave room for the tallest. Answering a question or solving a task then doesn't move the
/// picture. Hints are left out, and so are frames that lay out the picture differently. A long
/// page is only [sampled](sample_for_layout).
pub(crate) fn page_texts(guide: &Guide) -> Vec<(TextPanel, Option<VoteGrid>)> {
    let page = &guide.frames()[guide.work().page_frame_range(guide.frame_index())];
    let mut texts = Vec::new();
    for frame in sample_for_layout(page).filter(|frame| frame.has_same_boxes_as(guide.frame())) {
        let runs = match frame.kind {
            FrameKind::Task(_) => &frame.runs_for_layout,
            _ => std::slice::from_ref(&frame.run),
        };
        let wrong: BTreeSet<_> =
            quiz_choices(frame).iter().positions(|choice| !choice.is_correct).collect();
        let picks = wrong.iter().copied().map(ChoiceState::Picked);
        for (run, choice_state) in iproduct!(runs, chain([ChoiceState::Untouched], picks)) {
            let votes = vote_grid(&SceneInput::for_page(run, frame), None);
            texts.push((panel_of(frame, choice_state, &wrong), votes));
        }
    }
    texts
}

/// Returns the author's text of `frame`, and the feedback on the selected choice.
fn panel_of(
    frame: &LessonFrame,
    choice_state: ChoiceState,
    wrong_picks: &BTreeSet<usize>,
) -> TextPanel {
    let texts = quiz_choices(frame).iter().map(|choice| choice.text.clone());
    let question = frame.page_spec().question().filter(|_| !frame.shows_student_result());
    TextPanel {
        explanation: choice_state.explanation(frame).unwrap_or_default(),
        markdown: frame.text.clone(),
        ask: question.map(|question| question.ask.to_string()).unwrap_or_default(),
        choices: choice_state.rows(frame, texts.collect(), wrong_picks),
        grade: choice_state.grade_of_answer(frame),
        is_task: frame.task().is_some(),
        deliveries_left: None,
    }
}

/// If the current frame concludes a task, returns the task's grade. Returns `None` if the student
/// skipped the task.
fn task_grade(guide: &Guide) -> Option<Grade> {
    let frame = guide.frame();
    let task = frame.page_spec().task().filter(|_| frame.shows_solved_task())?;
    let _students_solution = guide.work().solution(guide.frame_index().checked_sub(1)?)?;
    if task.goal.holds(frame.run.state()) {
        Some(Grade::Solved)
    } else {
        Some(Grade::EndOfImpossibleTask)
    }
}

/// Returns the explanation of the student's mistake if there is one, and otherwise the latest hint.
/// Returns an empty string if there is neither.
fn mistake_or_hint(guide: &Guide) -> String {
    match (guide.mistake(), guide.latest_hint()) {
        (Some(reason), _) => reason.to_owned(),
        (None, Some(hint)) => join_markdown("**Hint:**", hint),
        (None, None) => String::new(),
    }
}

/// Returns the position in the lesson, such as `23 of 39 (2/4)` for the second frame of page 23.
pub(crate) fn position_label(guide: &Guide) -> String {
    let frame = guide.frame();
    let is_faq_entry = matches!(guide.after_last_frame(), AfterLastFrame::CloseSession);
    if is_faq_entry || frame.shows_student_result() {
        return String::new();
    }
    let page = format!("{} of {}", frame.page, frame.lesson.pages.len());
    page + &frame_counter(guide).unwrap_or_default()
}

/// Returns `already solved` or `already answered` if the student did this task or question earlier,
/// and an empty string otherwise. The frame itself gives no sign of that earlier work.
pub(crate) fn earlier_work_label(guide: &Guide) -> &'static str {
    let (work, index) = (guide.work(), guide.frame_index());
    if work.solution(index).is_some() {
        return "already solved";
    }
    let is_open =
        guide.frame().is_awaiting_answer() && guide.choice_state() == ChoiceState::Untouched;
    if is_open && work.is_answered(index) { "already answered" } else { "" }
}

/// Returns ` (2/4)` on the second of a page's four frames. Questions and tasks have no counter.
fn frame_counter(guide: &Guide) -> Option<String> {
    let page = guide.work().page_frame_range(guide.frame_index());
    let number = guide.frame_index() - page.start + 1;
    let count = guide.frames()[page]
        .iter()
        .take_while(|frame| matches!(frame.kind, FrameKind::Read))
        .count();
    (count > 1).then(|| format!(" ({number}/{count})"))
}
