//! A lesson as a printable HTML page, with the cluster diagram below each passage of text.

use std::fmt::Write;

use crate::app::LessonScreen;
use crate::lesson::{FrameKind, LessonFrame, QuizChoice, linked_pseudocode};
use crate::sim::World;
use crate::syntax::{Emphasis, LinkedScreen, Paragraph, SourceLine, parse_markdown};
use crate::ui::{self, DisplayOptions};

/// The intended reader of a handout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Audience {
    /// Includes answers, speaker notes, and the number of key presses needed to reach each page.
    Lecturer,
    /// Includes only each page's question or opening text.
    Student,
}

/// Columns and rows of a diagram: as wide as a printed page, and tall enough for every message.
const DIAGRAM_SIZE: (u16, u16) = (80, 40);

const STYLE: &str = "\
body { max-width: 42em; margin: 2em auto; padding: 0 1em; font: 11pt/1.4 sans-serif }
h2 { margin-top: 2em; break-after: avoid } h2 small { font-weight: normal }
pre { font: 9pt/1.16 'DejaVu Sans Mono', Menlo, Consolas, monospace; break-inside: avoid; overflow-x: auto }
blockquote { margin: 0; padding-left: 1em; border-left: 3px solid #888 }
li { margin: .2em 0 }";

/// Returns the whole lesson as an HTML document. Leaves `lesson` at its last frame.
pub(super) fn render(lesson: &mut LessonScreen, audience: Audience) -> String {
    let title = escape_html(&lesson.current_frame().lesson.title.text);
    let mut writer = HtmlWriter {
        body: heading(lesson.current_frame()),
        audience,
        presses: 0,
        last_page: None,
        last_topic: None,
        last_text: String::new(),
        last_diagram: String::new(),
    };
    for index in 0..lesson.frames().len() {
        lesson.seek_to_frame(index);
        writer.add_frame(lesson, index);
    }
    let body = writer.body;
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>{title}</title>\n<style>\n{STYLE}\n</style>\n{body}</html>\n"
    )
}

/// Returns the number of key presses that lead from `frame` to the next frame.
fn key_presses(frame: &LessonFrame) -> usize {
    match &frame.kind {
        FrameKind::Task(task) => task.solution.len(),
        _ => 1,
    }
}

/// Builds the document frame by frame, omitting text and diagrams that repeat the previous frame.
struct HtmlWriter {
    body: String,
    audience: Audience,
    /// Key presses from the start of the lesson to the current frame.
    presses: usize,
    last_page: Option<usize>,
    last_topic: Option<SourceLine>,
    last_text: String,
    last_diagram: String,
}

impl HtmlWriter {
    fn add_frame(&mut self, lesson: &LessonScreen, index: usize) {
        let frame = lesson.current_frame();
        if self.last_page != Some(frame.page) {
            self.begin_page(frame);
        }
        if self.audience == Audience::Lecturer || is_for_students(frame, lesson.frames()) {
            self.add_text(frame);
            if needs_diagram(frame, lesson.frames().get(index + 1)) {
                self.add_diagram(lesson);
            }
            self.add_choices(frame);
        }
        self.presses += key_presses(frame);
    }

    fn begin_page(&mut self, frame: &LessonFrame) {
        self.last_page = Some(frame.page);
        self.last_text.clear();
        self.last_diagram.clear();
        let page = frame.page();
        if let Some(topic) = &page.topic
            && page.topic != self.last_topic
        {
            self.push_line(&format!("<h1>{}</h1>", escape_html(&topic.text)));
        }
        self.last_topic.clone_from(&page.topic);
        let title = escape_html(&page.title.text);
        let position = if self.audience == Audience::Lecturer && !page.is_faq_entry() {
            format!(" <small>· press {}</small>", self.presses)
        } else {
            String::new()
        };
        self.push_line(&format!("<h2>{}. {title}{position}</h2>", frame.page));
        if let Some(notes) = frame.speaker_notes()
            && self.audience == Audience::Lecturer
        {
            self.push_line(&format!("<blockquote>{}</blockquote>", block_html(notes)));
        }
    }

    fn add_text(&mut self, frame: &LessonFrame) {
        if self.last_text != frame.text {
            let text = match frame.kind {
                // The page's introduction has already been printed.
                FrameKind::Alternative(Some(index)) => {
                    let alternative = &frame.page().alternatives[index];
                    format!("**{}:** {}", alternative.name, alternative.say)
                }
                _ => frame.text.clone(),
            };
            self.push_line(&block_html(&text));
            self.last_text.clone_from(&frame.text);
        }
    }

    fn add_diagram(&mut self, lesson: &LessonScreen) {
        let diagram = if lesson.current_frame().page().opens == Some(LinkedScreen::Pseudocode) {
            pseudocode_listing(lesson.current_frame().run.world())
        } else {
            diagram_text(lesson)
        };
        if !diagram.trim().is_empty() && self.last_diagram != diagram {
            self.push_line(&format!("<pre>\n{}</pre>", escape_html(&diagram)));
            self.last_diagram = diagram;
        }
    }

    fn add_choices(&mut self, frame: &LessonFrame) {
        let lines: String = match &frame.kind {
            FrameKind::Question(choices) => choices.iter().map(choice_html).collect(),
            FrameKind::Answer(choices) => choices.iter().map(choice_with_feedback_html).collect(),
            _ => return,
        };
        self.push_line(&format!("<ol>\n{lines}</ol>"));
    }

    fn push_line(&mut self, html: &str) {
        self.body.push_str(html);
        self.body.push('\n');
    }
}

/// Returns `true` unless `frame` is part of an FAQ entry, which prints only the end of its run.
fn needs_diagram(frame: &LessonFrame, next: Option<&LessonFrame>) -> bool {
    let ends_page = next.is_none_or(|next| next.page != frame.page);
    !frame.page().is_faq_entry() || (ends_page && frame.run.step_number() > 0)
}

/// Returns `true` if `frame` belongs in the student handout.
///
/// Each page contributes its question or else its first text. A page that consists only of
/// alternatives contributes all of them.
fn is_for_students(frame: &LessonFrame, frames: &[LessonFrame]) -> bool {
    if matches!(frame.kind, FrameKind::Alternative(_))
        && !frame.page().has_intro_before_alternatives()
    {
        return true;
    }
    let mut page = Vec::from_iter(frames);
    page.retain(|other| other.page == frame.page);
    let question = page
        .iter()
        .find(|other| matches!(other.kind, FrameKind::Question(_)));
    let first_with_text = page.iter().find(|other| !other.text.is_empty());
    // For a page without text, print the state after its steps.
    let printed = question.or(first_with_text).or(page.last());
    printed.is_some_and(|printed| std::ptr::eq(*printed, frame))
}

/// Returns the cluster, followed by the vote table, as text.
fn diagram_text(lesson: &LessonScreen) -> String {
    let model = lesson.handout_view_model();
    let cluster = ui::render_cluster(&model, DisplayOptions::default(), DIAGRAM_SIZE);
    let mut text = remove_filler_rows(&ui::buffer_to_string(&cluster));
    if let Some(votes) = ui::render_vote_table(&model, DisplayOptions::default()) {
        text.push('\n');
        text.push_str(&ui::buffer_to_string(&votes));
    }
    text
}

/// Removes rows that only lengthen boxes and connectors, and collapses runs of blank rows.
fn remove_filler_rows(diagram: &str) -> String {
    let mut rows: Vec<&str> = diagram.lines().collect();
    rows.retain(|row| row.is_empty() || !has_only_vertical_lines(row));
    rows.dedup_by(|row, above| row.is_empty() && above.is_empty());
    rows.join("\n")
}

fn has_only_vertical_lines(row: &str) -> bool {
    row.chars().all(|char| " │┃╎╏┊┋".contains(char))
}

/// Returns the pseudocode, with the title of the relevant lesson next to each line.
fn pseudocode_listing(world: &World) -> String {
    let mut text = String::new();
    for line in linked_pseudocode(&world.context().config) {
        text += &match line.linked_page() {
            Some((lesson, _)) => format!("  {:<50} {}\n", line.text, lesson.title),
            None => format!("\n{}\n", line.text),
        };
    }
    text
}

fn heading(first: &LessonFrame) -> String {
    let lesson = &first.lesson;
    let minutes = match lesson.minutes {
        0 => String::new(),
        minutes => format!(" ({minutes} minutes)"),
    };
    let title = escape_html(&lesson.title.text);
    format!(
        "<h1>{title}{minutes}</h1>\n{}\n",
        block_html(&lesson.about.text)
    )
}

fn choice_html(choice: &QuizChoice) -> String {
    format!("<li>{}</li>\n", inline_html(&choice.text))
}

fn choice_with_feedback_html(choice: &QuizChoice) -> String {
    let feedback = choice.feedback.replacen("Correct.", "✓", 1);
    format!(
        "<li><b>{}</b> {}</li>\n",
        inline_html(&choice.text),
        inline_html(&feedback)
    )
}

/// Converts Markdown to paragraphs and lists.
fn block_html(text: &str) -> String {
    let lines = parse_markdown(text);
    let mut html = String::new();
    for block in lines.chunk_by(|line, next| line.is_list_item && next.is_list_item) {
        if block[0].is_list_item {
            let items: String = block
                .iter()
                .map(|line| format!("<li>{}</li>\n", spans_html(line)))
                .collect();
            let _ = write!(html, "<ul>\n{items}</ul>\n");
        } else {
            let _ = writeln!(html, "<p>{}</p>", spans_html(&block[0]));
        }
    }
    html
}

/// Converts Markdown to HTML without block elements.
fn inline_html(text: &str) -> String {
    parse_markdown(text)
        .iter()
        .map(spans_html)
        .collect::<Vec<_>>()
        .join(" ")
}

fn spans_html(line: &Paragraph) -> String {
    let mut html = String::new();
    for span in &line.spans {
        let text = escape_html(&span.text);
        html += &match span.style {
            Emphasis::Plain => text,
            Emphasis::Bold => format!("<b>{text}</b>"),
            Emphasis::Code => format!("<code>{text}</code>"),
        };
    }
    html
}

fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::syntax::Lesson;

    fn printed(audience: Audience) -> String {
        let file =
            Lesson::parse("mine.ron", include_str!("../../assets/lesson-template.ron")).unwrap();
        render(&mut LessonScreen::new(&Arc::new(file)).unwrap(), audience)
    }

    #[test]
    fn lecturer_handout_has_notes_answers_and_press_counts() {
        let text = printed(Audience::Lecturer);
        for part in [
            "<h1>My lesson</h1>",
            "2. The first acceptor <small>· press 1</small>",
            "For the lecturer only",
            "<b>It promises 0.0.</b> ✓",
            "<b>it is lost:</b>",
        ] {
            assert!(text.contains(part), "{part:?} isn't in:\n{text}");
        }
    }

    #[test]
    fn filler_rows_are_removed_from_diagrams() {
        let on_screen = "\
╭ L0 ────────────╮
│ ballot_num: 0.0│
│                │
╰─┬──────────────╯
  │
  └───┐
      │
      ▼ L0→A0 p1a(0.0)
╭ A0 ────────────╮
╰────────────────╯


╭ A1 ────────────╮
╰────────────────╯";
        let on_paper = "\
╭ L0 ────────────╮
│ ballot_num: 0.0│
╰─┬──────────────╯
  └───┐
      ▼ L0→A0 p1a(0.0)
╭ A0 ────────────╮
╰────────────────╯

╭ A1 ────────────╮
╰────────────────╯";
        assert_eq!(remove_filler_rows(on_screen), on_paper);
    }

    #[test]
    fn student_handout_has_questions_and_diagrams_but_no_answers() {
        let text = printed(Audience::Student);
        let (_, question) = text.split_once("What will it do?").unwrap();
        let (diagram, choices) = question.split_once("</pre>").unwrap();
        assert!(diagram.contains("ballot_num: 0"), "{diagram}");
        assert!(choices.contains("<li>It promises 0.0.</li>"), "{choices}");
        assert!(
            !text.contains("<b>It promises 0.0.</b>") && !text.contains("For the lecturer only"),
            "{text}"
        );
    }
}
