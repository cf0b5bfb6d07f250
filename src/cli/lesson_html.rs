//! A lesson on paper: a page that a browser shows and prints. Below each text stands the picture that the screen has there.

use std::fmt::Write;

use crate::app::LessonScreen;
use crate::lesson::{FrameKind, LessonFrame, QuizChoice, linked_pseudocode};
use crate::sim::World;
use crate::syntax::{Emphasis, LinkedScreen, Paragraph, parse_markdown};
use crate::ui::{self, DisplayOptions};

/// For whom a lesson is printed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Audience {
    /// Gets everything: the answers, the notes, and after how many presses each page comes.
    Lecturer,
    /// Gets what each page says or asks first.
    Student,
}

/// So many columns fit on a sheet of A4, and in so many rows no picture loses a message. Spare rows aren't printed.
const DIAGRAM_SIZE: (u16, u16) = (80, 40);

const STYLE: &str = "\
body { max-width: 42em; margin: 2em auto; padding: 0 1em; font: 11pt/1.4 sans-serif }
h2 { margin-top: 2em; break-after: avoid } h2 small { font-weight: normal }
pre { font: 9pt/1.16 'DejaVu Sans Mono', Menlo, Consolas, monospace; break-inside: avoid; overflow-x: auto }
blockquote { margin: 0; padding-left: 1em; border-left: 3px solid #888 }
li { margin: .2em 0 }";

/// A lesson as a page for a browser.
pub(super) fn render(lesson: &mut LessonScreen, reader: Audience) -> String {
    let title = escape_html(&lesson.current_frame().lesson.title.text);
    let mut printout = HtmlWriter {
        body: heading(lesson.current_frame()),
        audience: reader,
        presses: 0,
        last_page: None,
        last_text: String::new(),
        last_diagram: String::new(),
    };
    for at in 0..lesson.frames().len() {
        lesson.seek_to_frame(at);
        printout.add_frame(lesson);
    }
    let body = printout.body;
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>{title}</title>\n<style>\n{STYLE}\n</style>\n{body}</html>\n"
    )
}

/// How many presses of page down lead on from here.
fn key_presses(moment: &LessonFrame) -> usize {
    match &moment.kind {
        FrameKind::Task(task) => task.solution.len(),
        _ => 1,
    }
}

/// A lesson while it's printed, moment by moment.
struct HtmlWriter {
    body: String,
    audience: Audience,
    presses: usize,
    /// What was printed last: it isn't printed twice in a row.
    last_page: Option<usize>,
    last_text: String,
    last_diagram: String,
}

impl HtmlWriter {
    /// Adds what the lesson shows now.
    fn add_frame(&mut self, lesson: &LessonScreen) {
        let moment = lesson.current_frame();
        if self.last_page != Some(moment.page) {
            self.begin_page(moment);
        }
        if self.audience == Audience::Lecturer || is_for_students(moment, lesson.frames()) {
            self.add_text(moment);
            self.add_diagram(lesson);
            self.add_choices(moment);
        }
        self.presses += key_presses(moment);
    }

    fn begin_page(&mut self, moment: &LessonFrame) {
        self.last_page = Some(moment.page);
        self.last_text.clear();
        self.last_diagram.clear();
        let title = escape_html(&moment.page().title.text);
        let place = match self.audience {
            Audience::Lecturer => format!(" <small>· press {}</small>", self.presses),
            Audience::Student => String::new(),
        };
        self.push_line(&format!("<h2>{}. {title}{place}</h2>", moment.page));
        if let Some(notes) = moment.speaker_notes()
            && self.audience == Audience::Lecturer
        {
            self.push_line(&format!("<blockquote>{}</blockquote>", block_html(notes)));
        }
    }

    /// What is said, unless it stands there already, and what going on does.
    fn add_text(&mut self, moment: &LessonFrame) {
        if self.last_text != moment.text {
            let text = match moment.kind {
                // The words above it were said already.
                FrameKind::Alternative(Some(at)) => {
                    let future = &moment.page().alternatives[at];
                    format!("**{}:** {}", future.name, future.say)
                }
                _ => moment.text.clone(),
            };
            self.push_line(&block_html(&text));
            self.last_text.clone_from(&moment.text);
        }
    }

    /// The picture that the screen shows, unless it stands there already.
    fn add_diagram(&mut self, lesson: &LessonScreen) {
        let picture = if lesson.current_frame().page().opens == Some(LinkedScreen::Program) {
            pseudocode_listing(lesson.current_frame().run.world())
        } else {
            diagram_text(lesson)
        };
        if !picture.trim().is_empty() && self.last_diagram != picture {
            self.push_line(&format!("<pre>\n{}</pre>", escape_html(&picture)));
            self.last_diagram = picture;
        }
    }

    fn add_choices(&mut self, moment: &LessonFrame) {
        let lines: String = match &moment.kind {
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

/// Whether students get this moment of its page: the first question, or the first words where nothing is asked. If a page has no other
/// words than its futures, they get them all.
fn is_for_students(moment: &LessonFrame, all: &[LessonFrame]) -> bool {
    if matches!(moment.kind, FrameKind::Alternative(_))
        && !moment.page().has_intro_before_alternatives()
    {
        return true;
    }
    let mut page = Vec::from_iter(all);
    page.retain(|other| other.page == moment.page);
    let question = page
        .iter()
        .find(|other| matches!(other.kind, FrameKind::Question(_)));
    let first_words = page.iter().find(|other| !other.text.is_empty());
    // A page without words shows what its step leads to.
    let printed = question.or(first_words).or(page.last());
    printed.is_some_and(|printed| std::ptr::eq(*printed, moment))
}

/// The cluster in characters, and below it who accepted what.
fn diagram_text(lesson: &LessonScreen) -> String {
    let mut picture = lesson.view_model();
    if matches!(lesson.current_frame().kind, FrameKind::Task(_)) {
        // Whoever solves it names the messages by their numbers.
        picture = picture.with_digit_keys();
    }
    let cluster = ui::render_cluster(&picture, DisplayOptions::default(), DIAGRAM_SIZE);
    let mut text = remove_filler_rows(&ui::buffer_to_string(&cluster));
    if let Some(board) = ui::render_vote_table(&picture, DisplayOptions::default()) {
        text.push('\n');
        text.push_str(&ui::buffer_to_string(&board));
    }
    text
}

/// A picture without the rows that only make boxes and lines longer. One empty row is enough between two boxes.
fn remove_filler_rows(picture: &str) -> String {
    let mut rows: Vec<&str> = picture.lines().collect();
    rows.retain(|row| row.is_empty() || !has_only_vertical_lines(row));
    rows.dedup_by(|row, above| row.is_empty() && above.is_empty());
    rows.join("\n")
}

fn has_only_vertical_lines(row: &str) -> bool {
    row.chars().all(|char| " │┃╎╏┊┋".contains(char))
}

/// The whole program, and beside each line the lesson that shows its reason.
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
    let remark = choice.feedback.replacen("This is right.", "✓", 1);
    format!(
        "<li><b>{}</b> {}</li>\n",
        inline_html(&choice.text),
        inline_html(&remark)
    )
}

/// A lesson's text in HTML.
fn block_html(text: &str) -> String {
    let lines = parse_markdown(text);
    let mut html = String::new();
    for list_or_text in lines.chunk_by(|line, next| line.is_list_item && next.is_list_item) {
        if list_or_text[0].is_list_item {
            let items: String = list_or_text
                .iter()
                .map(|line| format!("<li>{}</li>\n", spans_html(line)))
                .collect();
            let _ = write!(html, "<ul>\n{items}</ul>\n");
        } else {
            let _ = writeln!(html, "<p>{}</p>", spans_html(&list_or_text[0]));
        }
    }
    html
}

/// A sentence in HTML.
fn inline_html(text: &str) -> String {
    parse_markdown(text)
        .iter()
        .map(spans_html)
        .collect::<Vec<_>>()
        .join(" ")
}

fn spans_html(line: &Paragraph) -> String {
    let mut html = String::new();
    for piece in &line.spans {
        let text = escape_html(&piece.text);
        html += &match piece.style {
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
    use crate::syntax::Lesson as File;

    /// The lesson that `new lesson` writes, on paper.
    fn printed(reader: Audience) -> String {
        let file =
            File::parse("mine.ron", include_str!("../../assets/lesson-template.ron")).unwrap();
        render(&mut LessonScreen::new(&Arc::new(file)).unwrap(), reader)
    }

    #[test]
    fn a_lecturer_gets_notes_answers_and_presses() {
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
    fn a_printed_picture_has_no_spare_rows() {
        let on_the_screen = "\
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
        assert_eq!(remove_filler_rows(on_the_screen), on_paper);
    }

    #[test]
    fn students_get_each_question_with_its_picture_and_without_its_answer() {
        let text = printed(Audience::Student);
        let (_, question) = text.split_once("What will A0 do?").unwrap();
        let (picture, choices) = question.split_once("</pre>").unwrap();
        assert!(picture.contains("ballot_num: 0"), "{picture}");
        assert!(choices.contains("<li>It promises 0.0.</li>"), "{choices}");
        assert!(
            !text.contains("<b>It promises 0.0.</b>") && !text.contains("For the lecturer only"),
            "{text}"
        );
    }
}
