//! The words around a lesson's picture: the text below it, and the position in the header.

use itertools::{Itertools, chain};

use super::choice::{Choice, ChoiceRow, Verdict};
use super::state::{Ending, Guide};
use crate::lesson::FrameKind;

/// The text of a frame, and the answers to pick from.
#[derive(Default)]
pub struct TextPanel {
    /// The text, in the Markdown subset of lessons.
    pub markdown: String,
    /// The numbered choices.
    pub choices: Vec<ChoiceRow>,
    /// Whether the text also explains a wrong answer or a mistake in a task, and needs more room.
    pub explains_mistake: bool,
    /// Whether the text follows a solved task. It takes the row of "Next:", so that no box moves.
    pub concludes_task: bool,
}

/// Returns the text of the current frame, with its choices.
pub(crate) fn text_panel(guide: &Guide) -> TextPanel {
    let frame = guide.frame();
    let markdown = match frame.kind {
        FrameKind::Result => guide.progress().result_summary(&frame.lesson),
        FrameKind::Task(_) => task_text(guide),
        FrameKind::Question(_) | FrameKind::Answer(_) => guide
            .choice()
            .feedback(frame)
            .unwrap_or_else(|| frame.text.clone()),
        FrameKind::Read | FrameKind::TaskSolved => frame.text.clone(),
    };
    let choices = guide.choice().rows(frame, guide.choice_texts());
    let is_wrong = |choice: &ChoiceRow| choice.verdict == Some(Verdict::Wrong);
    TextPanel {
        markdown,
        explains_mistake: guide.mistake().is_some() || choices.iter().any(is_wrong),
        concludes_task: frame.concludes_task(),
        choices,
    }
}

/// Returns the instructions, preceded by the learner's mistake and the latest hint.
fn task_text(guide: &Guide) -> String {
    let mistake = guide
        .mistake()
        .map(|reason| format!("**✗ Mistake:** {reason}"));
    let hint = guide.latest_hint().map(|hint| format!("**Hint:** {hint}"));
    chain!(mistake, hint, [guide.frame().text.clone()]).join("\n")
}

/// Returns the page number and the build, as in `23 of 39 (2/4)`, or the deliveries that a task
/// has left.
pub(crate) fn position_label(guide: &Guide) -> String {
    let frame = guide.frame();
    let allowance = frame
        .task()
        .and_then(|task| task.deliveries_left_and_limit(guide.run()));
    let position = match (allowance, guide.ending()) {
        (Some((left, limit)), _) => format!("deliveries left: {left} of {limit}"),
        (None, Ending::Close) => String::new(),
        _ if frame.is_result() => String::new(),
        (None, Ending::Stop | Ending::NextLesson(_)) => {
            let page = format!("{} of {}", frame.page, frame.lesson.pages.len());
            page + &build_label(guide).unwrap_or_default()
        }
    };
    match earlier_work_label(guide) {
        Some(label) => format!("{label}, {position}"),
        None => position,
    }
}

/// Returns a mark for a question or a task that looks new, but that the learner is done with.
fn earlier_work_label(guide: &Guide) -> Option<&'static str> {
    let (work, index) = (guide.work(), guide.frame_index());
    if work.solution(index).is_some() {
        return Some("already solved");
    }
    let is_open = guide.frame().is_awaiting_answer() && guide.choice() == Choice::Untouched;
    (is_open && work.is_answered(index)).then_some("already answered")
}

/// Returns ` (2/4)` on the second of a page's four frames to read, which are its *builds*, as on a
/// slide. Questions and tasks have no builds.
fn build_label(guide: &Guide) -> Option<String> {
    let page = guide.work().page_frame_range(guide.frame_index());
    let build = guide.frame_index() - page.start + 1;
    let frames = guide.frames()[page].iter();
    let count = frames
        .take_while(|frame| matches!(frame.kind, FrameKind::Read))
        .count();
    (count > 1).then(|| format!(" ({build}/{count})"))
}
