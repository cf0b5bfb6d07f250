//! Every frame of every built-in lesson shows all of its text, and what its last step changed.
//!
//! Each frame (see `LessonFrame`) is checked at three screen sizes, and in *line mode* (`--plain`),
//! which prints text instead of drawing a screen.

use std::sync::Arc;

use itertools::Itertools;
use paxoscope::engine::narration::ProcessGroup;
use paxoscope::engine::protocol::ProcessId;
use paxoscope::engine::sim::{Action, Detail, FieldValue, ProcessField, process_fields};
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::{Lesson, strip_markdown};
use paxoscope::tui::scene::{MainContent, Scene};
use ratatui::layout::Rect;

use crate::common::binary::with_stdin;
use crate::common::screen::Tui;
use crate::{STRIDE, sample_in_debug_build};

use crate::tui::fixtures::{DrawnScreen, lessons_to_page_through, without_whitespace};

const MAX_PRESSES: usize = 2_000;

/// What a frame must show.
struct Expected {
    name: String,
    title: String,
    /// The frame's text and its question's choices, without Markdown.
    paragraphs: Vec<String>,
    /// The changes that the last step made to the drawn processes. Empty unless the frame describes
    /// that step.
    changes: Vec<Change>,
    /// Whether the processes are drawn as boxes, and not replaced by a sequence diagram or the
    /// costs.
    has_boxes: bool,
}

/// An entry that a step added to a field of a process, such as a pvalue in `accepted`.
struct Change {
    process: ProcessId,
    field: ProcessField,
    /// The ways to write the entry, without spaces: `⟨1,A⟩`, or the end of `⟨1,B→A⟩`.
    texts: Vec<String>,
    /// Whether the page includes the field in the process's box.
    is_listed: bool,
    /// Whether the page's log panel or code panel shows the change instead.
    is_in_panel: bool,
}

impl Expected {
    fn of(tui: &Tui) -> Self {
        let frame = tui.frame();
        let panel = tui.app.text_panel().unwrap();
        let text = strip_markdown(&format!("{}\n\n{}", frame.text, panel.explanation));
        let mut paragraphs: Vec<String> = text.lines().map(str::to_owned).collect();
        // Once the answer is shown, the choices that aren't graded may be left out.
        let kept = panel
            .choices
            .iter()
            .filter(|choice| choice.grade.is_some() || frame.is_awaiting_answer());
        paragraphs.extend(kept.map(|choice| strip_markdown(&choice.text)));
        Self {
            name: format!("{}/{}", frame.lesson.id, frame.page),
            title: frame.page_spec().title.to_string(),
            paragraphs,
            changes: narrated_changes(&tui.scene()),
            has_boxes: !matches!(tui.scene().main_content, MainContent::SequenceOrCosts(_)),
        }
    }

    /// Describes what is missing from a screen with this `text`. `shows` says whether a change is
    /// visible on that screen.
    fn problems(&self, text: &str, shows: impl Fn(&Change) -> bool) -> Vec<String> {
        let mut problems = Vec::new();
        // Match word by word, because the grid of votes may be drawn beside the text.
        let mut rest = text;
        let words = [&self.title]
            .into_iter()
            .chain(&self.paragraphs)
            .flat_map(|text| text.split_whitespace())
            .flat_map(unbreakable_parts);
        for word in words {
            let Some((_, after)) = rest.split_once(word) else {
                problems.push(format!("the text stops before {word:?}"));
                break;
            };
            rest = after;
        }
        for changes in self.changes.chunk_by(|left, right| left.process == right.process) {
            // A page may leave out some of the changed fields, but not all of them.
            let lists_none = changes.iter().all(|change| !change.is_listed && !change.is_in_panel);
            let missing =
                changes.iter().filter(|change| lists_none || change.is_listed && !shows(change));
            problems.extend(missing.map(|change| {
                format!("{}.{} doesn't show {}", change.process, change.field, change.texts[0])
            }));
        }
        problems
    }
}

/// Returns `word`, or its characters if it is so long that a line may end within it.
fn unbreakable_parts(word: &str) -> Vec<&str> {
    if word.len() > 40 {
        return word.split_inclusive(|_| true).collect();
    }
    vec![word.trim_matches('-')]
}

fn narrated_changes(scene: &Scene<'_>) -> Vec<Change> {
    let is_narrated = scene.narration.iter().any(|line| line.topic.is_last_step());
    let step = scene.run_view.run.get_or_replay().last_step().filter(|_| is_narrated);
    // A field that a crash erases is shown as "lost", and not with a new value.
    let Some(step) = step.filter(|step| {
        !matches!(step.action, Action::Crash(_) | Action::Restart(_) | Action::Wipe(_))
    }) else {
        return Vec::new();
    };
    let mut changes = Vec::new();
    let fields = step.after.world.cluster().processes().flat_map(|process| {
        let [before, after] =
            [&step.before, &step.after].map(|state| process_fields(&state.world, process));
        before.into_iter().zip(after).map(move |pair| (process, pair))
    });
    for (process, ((field, before), (_, after))) in fields {
        let has_line = ProcessGroup::of_process(process)
            .is_some_and(|group| group.fields().contains(&field))
            && !matches!(field, ProcessField::Scouts | ProcessField::Commanders);
        let mut new_entries =
            after.entries().iter().filter(|entry| !before.entries().contains(entry));
        let is_in_strip = scene.slot_strip.is_some()
            && matches!(
                (process, field),
                (
                    ProcessId::Replica(_),
                    ProcessField::Proposals | ProcessField::Decisions | ProcessField::Log
                )
            );
        let is_listed = scene.run_view.view.shows_in_box(process, field);
        if let Some(entry) = new_entries.next_back()
            && has_line
            && scene.run_view.view.shows_process(process)
        {
            let notation = scene.run_view.view.notation(Detail::Compact);
            let mut texts = vec![without_whitespace(&notation.value(entry))];
            if let FieldValue::CommandInSlot(_, command) = entry {
                texts.push(format!("→{}⟩", notation.command(*command)));
            }
            changes.push(Change {
                process,
                field,
                texts,
                is_listed,
                is_in_panel: is_in_strip || scene.code.is_some(),
            });
        }
    }
    changes
}

impl Change {
    /// Returns `true` if the entry follows the name of its field in `text`. If `text` doesn't have
    /// the field's name, the entry may be anywhere.
    fn is_in(&self, text: &str) -> bool {
        let text = without_whitespace(text);
        let rest = text.split_once(self.field.name()).map_or(text.as_str(), |(_, rest)| rest);
        self.texts.iter().any(|entry| rest.contains(entry))
    }

    fn is_on_screen(&self, screen: &DrawnScreen) -> bool {
        let area = screen.node_area(self.process);
        if area.height > 1 {
            return self.is_in(&screen.box_contents(self.process));
        }
        // The node is a row of a table, where a symbol after its name stands for `active`.
        let row = screen.text_in(Rect { width: screen.buf.area.width, ..area });
        self.field == ProcessField::Active || self.is_in(&row)
    }
}

/// Returns the problems of the open frame on a screen of each of `sizes`.
fn screen_problems(tui: &mut Tui, expected: &Expected, sizes: &[(u16, u16)]) -> Vec<String> {
    let mut problems = Vec::new();
    for &(width, height) in sizes {
        let screen = DrawnScreen::of(tui.resize(width, height));
        let scene = tui.scene();
        let shows = |change: &Change| !expected.has_boxes || change.is_on_screen(&screen);
        let mut found = expected.problems(&screen.to_string(), shows);
        let mut nodes = tui.pictured_processes();
        nodes.retain(|_| expected.has_boxes);
        for process in &nodes {
            // This panics if the process isn't drawn.
            screen.node_area(*process);
        }
        let next = scene.picture.messages.iter().find(|message| message.is_next);
        if let Some(next) = next
            && nodes.contains(&next.envelope.to)
            && screen.message_label(next.envelope).is_none()
        {
            found.push("the next message is not drawn".to_owned());
        }
        let name = &expected.name;
        problems
            .extend(found.iter().map(|problem| format!("{name} at {width}x{height}: {problem}")));
    }
    problems
}

/// Pages through `lesson` in line mode, and returns the problems of its `frames`.
fn line_mode_problems(lesson: &Lesson, frames: &[Expected]) -> Vec<String> {
    let directory = tempfile::tempdir().unwrap();
    let keys = "page-down\n".repeat(frames.len() - 1);
    let output =
        with_stdin(directory.path(), &["--plain", "lesson", &lesson.id], keys.as_bytes()).out;
    let mut answers = output.split_inclusive("\n> ");
    let mut problems = Vec::new();
    // Within a page, a line is printed only when it differs from what was printed last.
    let mut printed = String::new();
    for (index, expected) in frames.iter().enumerate() {
        if index > 0 && frames[index - 1].name != expected.name {
            printed.clear();
        }
        printed += answers.next().unwrap();
        // Look for each paragraph separately. Line mode prints the feedback on an answer first, so
        // its order differs from the screen's.
        let texts = [&expected.title].into_iter().chain(&expected.paragraphs);
        let text = texts.filter(|text| printed.contains(text.as_str())).join("\n");
        let found = expected.problems(&text, |change| {
            let is_about_process =
                |line: &&str| line.split(' ').nth(1) == Some(&format!("{}:", change.process));
            !expected.has_boxes
                || printed.lines().rfind(is_about_process).is_some_and(|line| change.is_in(line))
        });
        let name = &expected.name;
        problems.extend(found.iter().map(|problem| format!("{name} in line mode: {problem}")));
    }
    problems
}

/// Goes through `lesson` with Page Down, which also solves its tasks, and returns the problems.
fn lesson_problems(lesson: &Arc<Lesson>, sizes: &[(u16, u16)]) -> Vec<String> {
    let mut tui = Tui::lesson(lesson);
    let (mut frames, mut problems) = (Vec::new(), Vec::new());
    let is_finished = |tui: &Tui| {
        tui.app.notice().is_some_and(|notice| notice.starts_with("This is the last page."))
    };
    while !is_finished(&tui) && !tui.frame().shows_student_result() {
        assert!(frames.len() < MAX_PRESSES, "{}", tui.text());
        let expected = Expected::of(&tui);
        if frames.len().is_multiple_of(STRIDE) {
            problems.extend(screen_problems(&mut tui, &expected, sizes));
        }
        frames.push(expected);
        tui.press("page-down");
    }
    assert_eq!(tui.frame().page, lesson.pages.len(), "{}", lesson.id);
    // Line mode runs the executable's own copy of the lesson. Its frames differ if
    // `lessons_to_page_through` has removed timed simulations, so such a lesson is skipped.
    if sample_in_debug_build(built_in_lessons()).any(|built_in| built_in == lesson) {
        problems.extend(line_mode_problems(lesson, &frames));
    }
    problems
}

fn check_every_frame(sizes: &[(u16, u16)]) {
    let problems: Vec<String> =
        lessons_to_page_through().flat_map(|lesson| lesson_problems(&lesson, sizes)).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn every_frame_shows_its_text_and_what_its_step_changed() {
    check_every_frame(&[(80, 24)]);
}

#[test]
#[ignore = "takes a minute without --release"]
fn every_frame_shows_its_text_and_what_its_step_changed_on_larger_screens() {
    check_every_frame(&[(100, 30), (120, 36)]);
}
