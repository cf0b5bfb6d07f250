//! Tests of lesson validation and of the built-in lessons.

mod faq;
mod faq_rules;
mod lint;
mod markdown;
mod rules_matter;
mod slides;
mod stages;
mod task_search;
mod teaching_guide;
mod validate;

use paxoscope::lesson::format::{LessonText, Page, PageKind};

const LESSON_TEMPLATE: &str = include_str!("../../assets/lesson-template.ron");

/// A task that can't be won: only one promise can reach L1, so it never becomes active.
const IMPOSSIBLE_TASK: &str = r#"
    setup: ["elect L0", "elect L1", "deliver L1>A0 p1a(0.1)", "drop L1>A1 p1a(0.1)", "drop L1>A2 p1a(0.1)"],
    pages: [Page(
        title: "Make L1 the leader with one promise",
        say: "L1's messages to A1 and A2 are lost.",
        kind: Task(
            goal: Active("L1"),
            ends: Not(InFlightTo("L1")),
            allow: [deliver, drop],
            hints: ["You can't.", "One promise is not a majority."],
            solution: ["deliver A0>L1 p1b(0.1, [])"],
            after: "One of three is not enough.",
        ),
    )],
"#;

/// Returns a lesson file with a minimal header, followed by `fields`.
fn lesson_source(fields: &str) -> String {
    format!("Lesson(format: 1, id: \"x\", title: \"X\", about: \"x\", {fields})")
}

/// Returns the main actions of `page`. Leaves out the page's setup, and the actions in a demo's
/// `stages`.
fn main_actions_of(page: &Page) -> &[LessonText] {
    match &page.kind {
        PageKind::Text => &[],
        PageKind::Demo { actions, .. } | PageKind::Walkthrough { actions, .. } => actions,
        PageKind::Question(question) => &question.actions,
        PageKind::Task(task) => &task.solution,
    }
}
