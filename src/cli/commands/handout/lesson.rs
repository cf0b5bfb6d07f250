//! Prints a lesson as HTML, page by page, with a section for each [frame](LessonFrame).

use std::ops::Range;
use std::sync::Arc;

use html_escape::encode_text;
use itertools::{Itertools, chain};

use super::Args;
use super::reference_sheets::pseudocode_with_lesson_titles;
use crate::cli::error::CliError;
use crate::cli::{file_io, load};
use crate::engine::sim::{ActionKind, Notation};
use crate::engine::wording::format_count;
use crate::lesson::format::{
    Lesson, Page, PageKind, PagePanel, inline_markdown_to_html, join_markdown, markdown_to_html,
};
use crate::lesson::{FrameKind, LessonFrame, Task};
use crate::tui::app::Session;
use crate::tui::scene::Scene;
use crate::tui::widgets;
use crate::tui::widgets::DisplayOptions;

pub(super) fn write_lesson_handout(args: &Args) -> Result<(), CliError> {
    let extension = file_io::lowercase_extension(&args.output);
    if !matches!(extension.as_deref(), None | Some("html" | "htm")) {
        let message = "a lesson's handout is HTML, so its name must end in .html; to get a PDF, \
                       open the handout in a browser and print it to a file";
        return Err(CliError::Usage(message.to_owned()));
    }
    let audience = if args.no_answers { Audience::Student } else { Audience::Lecturer };
    let html = lesson_handout(&args.name, audience)?;
    file_io::write_or_replace_output(&args.output, &file_io::with_checksum(&html))
}

fn lesson_handout(name: &str, audience: Audience) -> Result<String, CliError> {
    let mut session = load::load_run_or_lesson(name)?;
    if audience == Audience::Student
        && let Some(frame) = session.frame()
    {
        session = Session::lesson(&Arc::new(without_inherited_answers(&frame.lesson)))?;
    }
    // Only a lesson's session has a guide, which holds the frames.
    let Some(frames) = session.guide().map(|guide| guide.frames().to_vec()) else {
        let file = file_io::quote_path_for_shell(name.as_ref());
        let message =
            format!("{name} is a run, not a lesson; open it with `paxoscope sandbox {file}`");
        return Err(CliError::Usage(message));
    };
    Ok(render_lesson_html(&mut session, &frames, audience))
}

/// Returns a copy of `lesson` in which a task doesn't reveal the answer to an earlier exercise.
///
/// A task without setup actions starts where an earlier page's run ended. If that page is a
/// question or another task, its last step is the answer. The copy hides the narration and the
/// highlighting of that step.
fn without_inherited_answers(lesson: &Lesson) -> Lesson {
    let mut copy = lesson.clone();
    for (index, page) in copy.pages.iter_mut().enumerate() {
        let mut earlier = lesson.page_ancestry(index).skip(1).map(|index| &lesson.pages[index]);
        let follows_exercise =
            earlier.find(|page| page.kind != PageKind::Text).is_some_and(Page::is_exercise);
        page.hides_last_step |= page.task().is_some() && page.setup.is_empty() && follows_exercise;
    }
    copy
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Audience {
    /// The handout has everything, including the speaker notes and the number of key presses needed
    /// to reach each page.
    Lecturer,
    /// The handout has no speaker notes, and omits the rest of a page after a multiple-choice
    /// question or a task.
    Student,
}

/// The maximum width of a diagram, which is what fits across a sheet of paper.
const MAX_DIAGRAM_COLUMNS: u16 = 80;
/// The maximum height of a sequence diagram. This many rows fill about eight sheets of paper. If a
/// diagram would be taller, its first steps are left out.
const MAX_SEQUENCE_DIAGRAM_ROWS: u16 = 600;

const HTML_START: &str = r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="generator" content="paxoscope handout">"#;

const STYLE: &str = "\
body { max-width: 46em; margin: 2em auto; padding: 0 1em; font: 11pt/1.4 sans-serif }
h2 { margin-top: 2em; break-after: avoid } h2 small { font-weight: normal }
pre { font: 9pt/1.16 'DejaVu Sans Mono', Menlo, Consolas, monospace; break-inside: avoid; overflow-x: auto }
blockquote { margin: 0; padding-left: 1em; border-left: 3px solid #888 }
li, li p { margin: .2em 0 }
.choices { padding-left: 1em; list-style: none }
.right, .wrong { padding: .1em .5em; border: 2px solid transparent }
.right { border-color: currentColor }
.right > p, .wrong > p { margin-left: 1.5em }
pre code { font: inherit; white-space: pre-wrap }
section { break-inside: avoid }
.unanswered + * { break-before: page }
@media print { body { margin: 0 auto; font-size: 10pt } h2 { margin-top: 1.2em } pre { font-size: 8pt } }";

/// Returns the whole lesson as an HTML document. `frames` must be the frames of `session`.
fn render_lesson_html(session: &mut Session, frames: &[LessonFrame], audience: Audience) -> String {
    let mut body = lesson_heading_html(&frames[0]);
    let mut first_frame_index = 0;
    for page_frames in frames.chunk_by(|frame, next| frame.page == next.page) {
        let page = first_frame_index..first_frame_index + page_frames.len();
        body += &page_html(session, frames, page, audience);
        first_frame_index += page_frames.len();
    }
    let title = encode_text(&*frames[0].lesson.title);
    format!("{HTML_START}\n<title>{title}</title>\n<style>\n{STYLE}\n</style>\n{body}</html>\n")
}

fn presses_to_next_frame(frame: &LessonFrame) -> usize {
    match &frame.kind {
        FrameKind::Task(task) => task.solution.len(),
        _ => 1,
    }
}

/// Returns the headings and speaker notes of the page that begins with `first_frame`.
fn headings_and_notes_html(
    first_frame: &LessonFrame,
    earlier_frames: &[LessonFrame],
    audience: Audience,
) -> String {
    let page = first_frame.page_spec();
    let mut html = String::new();
    let previous_faq = earlier_frames.last().and_then(|frame| frame.page_spec().faq.as_ref());
    if let Some(faq) = &page.faq
        && previous_faq.is_none_or(|previous| previous.topic != faq.topic)
    {
        html += &format!("<h1>{}</h1>\n", encode_text(&*faq.topic));
    }
    html += &format!("<h2>{}. {}", first_frame.page, encode_text(&*page.title));
    let presses: usize = earlier_frames.iter().map(presses_to_next_frame).sum();
    if audience == Audience::Lecturer && !page.is_faq_entry() && presses > 0 {
        let presses = format_count(presses, "key press", "key presses");
        html += &format!(" <small>· after {presses}</small>");
    }
    html += "</h2>\n";
    if audience == Audience::Lecturer
        && let Some(notes) = first_frame.speaker_notes()
    {
        html += &format!("<blockquote>{}</blockquote>\n", markdown_to_html(notes));
    }
    html
}

/// Returns the HTML for one page, whose frames are `frames[page]`. Text and diagrams that repeat
/// the previous frame are omitted.
fn page_html(
    session: &mut Session,
    frames: &[LessonFrame],
    page: Range<usize>,
    audience: Audience,
) -> String {
    let first_frame = &frames[page.start];
    let mut heading = Some(headings_and_notes_html(first_frame, &frames[..page.start], audience));
    let mut html = String::new();
    let (mut last_text, mut last_diagram) = ("", String::new());
    for index in page {
        let (frame, next) = (&frames[index], frames.get(index + 1));
        session.seek(index);
        // The style sheet avoids page breaks inside a section, so a frame's heading, text and
        // diagram are printed together. It starts a new sheet after an unanswered exercise, because
        // the lesson's next page may give the answer away.
        let is_unanswered = audience == Audience::Student && frame.is_exercise();
        html += if is_unanswered { "<section class=\"unanswered\">\n" } else { "<section>\n" };
        html.extend(heading.take());
        // Skip text that was just printed. For example, an answer's frame repeats the question that
        // ended the previous frame.
        if !last_text.ends_with(&frame.text) {
            html += &markdown_to_html(&frame.text);
            last_text = &frame.text;
        }
        html.extend(frame.task().map(allowed_actions_html));
        let diagram = diagram_text(&scene_to_print(session, frame), frame, next);
        if !diagram.trim().is_empty() && diagram != last_diagram {
            html += &preformatted_html(&diagram);
            last_diagram = diagram;
        }
        html += &choice_list_html(frame);
        html += "</section>\n";
        if is_unanswered {
            break;
        }
        if let (Some(task), Some(solved)) = (frame.task(), next) {
            html += &hints_and_solution_html(task, solved);
        }
    }
    if first_frame.page_spec().lists_pseudocode {
        let options = &session.run().world().context().options;
        html += "<p>The pseudocode, with the lesson that explains each line:</p>\n";
        html += &preformatted_html(&pseudocode_with_lesson_titles(options, "", "  "));
    }
    html
}

/// Returns the scene of `frame`, which `session` is showing. A frame with a panel is laid out as on
/// the screen, with room for all the steps of its page. Any other frame is sized for its own step.
fn scene_to_print<'a>(session: &'a Session, frame: &LessonFrame) -> Scene<'a> {
    let input = session.scene_input();
    if frame.panels.is_empty() {
        Scene::without_other_page_steps(&input)
    } else {
        Scene::of(&input)
    }
}

fn preformatted_html(text: &str) -> String {
    format!("<pre>\n{}</pre>\n", encode_text(text))
}

fn allowed_actions_html(task: &Task) -> String {
    let describe = |(kind, limit): (ActionKind, Option<usize>)| match limit {
        Some(limit) => format!("<code>{kind}</code> (at most {limit})"),
        None => format!("<code>{kind}</code>"),
    };
    format!(
        "<p>Allowed actions: {}</p>\n",
        task.allowed_kinds_and_limits().map(describe).join(", ")
    )
}

/// Returns the hints and the solution of `task` as HTML. `solved` is the frame after the task,
/// whose run contains the solution's steps.
fn hints_and_solution_html(task: &Task, solved: &LessonFrame) -> String {
    let hints = task.hints.iter().map(|hint| markdown_to_html(&join_markdown("**Hint:**", hint)));
    let steps = task.describe_steps(&solved.run, &solved.view);
    let steps = steps.iter().map(|text| format!("<li>{}</li>\n", encode_text(text))).join("");
    format!("{}<p><b>Solution:</b></p>\n<ol>\n{steps}</ol>\n", hints.format(""))
}

/// Returns the choices of a question, numbered `[1]`, `[2]` and so on, as on the screen. With a
/// list's usual numbers, the answer "0" would be printed as "1. 0", which looks like a ballot.
fn choice_list_html(frame: &LessonFrame) -> String {
    let (FrameKind::Question(choices) | FrameKind::Answer(choices)) = &frame.kind else {
        return String::new();
    };
    let mut items = String::new();
    for (number, choice) in (1..).zip(choices) {
        let text = inline_markdown_to_html(&choice.text);
        let feedback = markdown_to_html(&choice.feedback);
        items += &if frame.is_awaiting_answer() {
            format!("<li>[{number}] {text}</li>\n")
        } else if choice.is_correct {
            format!(
                "<li class=\"right\">[{number}] <b>✓ Right answer: {text}</b> {feedback}</li>\n"
            )
        } else {
            format!("<li class=\"wrong\">[{number}] {text} {feedback}</li>\n")
        };
    }
    format!("<ul class=\"choices\">\n{items}</ul>\n")
}

/// Draws `scene`, which shows `frame`, as text. The result has up to three parts: the cluster or a
/// sequence diagram, the grid of the acceptors' votes, and the narration. The sequence diagram is
/// omitted if the `next` frame shows a longer version of it.
fn diagram_text(scene: &Scene<'_>, frame: &LessonFrame, next: Option<&LessonFrame>) -> String {
    let display = DisplayOptions::default();
    let main_figure = if !shows_only_sequence_diagram(frame) {
        let cluster = widgets::render_cluster_to_fit(scene, display, MAX_DIAGRAM_COLUMNS);
        Some(widgets::buffer_to_string(&cluster))
    } else if next.is_some_and(|next| is_sequence_diagram_extended(frame, next)) {
        None
    } else {
        Some(sequence_diagram_text(scene))
    };
    let votes =
        widgets::render_vote_grid(scene, display).map(|grid| widgets::buffer_to_string(&grid));
    let narration = scene.narration.iter().filter(|line| scene.narration_style.shows(line));
    let narration = narration.map(|line| {
        let text = line.text.replace(Notation::is_mark, "");
        widgets::wrap_with_hanging_indent(&text, MAX_DIAGRAM_COLUMNS, "").join("\n")
    });
    chain!(main_figure, votes, narration).join("\n\n")
}

fn shows_only_sequence_diagram(frame: &LessonFrame) -> bool {
    frame.panels == [PagePanel::Sequence]
}

/// Returns `true` if the sequence diagram of `next` contains all the steps in the diagram of
/// `frame`. Always returns `false` if `frame` is part of a question or a task, because an exercise
/// needs its own diagram.
fn is_sequence_diagram_extended(frame: &LessonFrame, next: &LessonFrame) -> bool {
    let processes = || frame.run.world().cluster().processes();
    matches!(frame.kind, FrameKind::Read)
        && shows_only_sequence_diagram(next)
        && next.run.setup() == frame.run.setup()
        && next.run.actions().starts_with(&frame.run.actions())
        && next.first_step_of_page <= frame.first_step_of_page
        && next.view.hidden_messages == frame.view.hidden_messages
        && processes().all(|id| next.view.shows_process(id) == frame.view.shows_process(id))
}

/// Draws the sequence diagram of `scene`, without the empty lifelines below its last arrow.
fn sequence_diagram_text(scene: &Scene<'_>) -> String {
    let size = (MAX_DIAGRAM_COLUMNS, MAX_SEQUENCE_DIAGRAM_ROWS);
    let diagram = widgets::render_cluster(scene, DisplayOptions::default(), size);
    let text = widgets::buffer_to_string(&diagram);
    let mut rows = text.lines().collect_vec();
    while rows.pop_if(|row| row.chars().all(|char| matches!(char, ' ' | '│'))).is_some() {}
    rows.join("\n")
}

fn lesson_heading_html(first_frame: &LessonFrame) -> String {
    let lesson = &first_frame.lesson;
    let minutes = match lesson.minutes {
        0 => String::new(),
        minutes => format!(" ({minutes} minutes)"),
    };
    let title = encode_text(&*lesson.title);
    format!("<h1>{title}{minutes}</h1>\n{}\n", markdown_to_html(&lesson.about))
}
