//! The screen in words, for screen readers. Line mode (`--plain`) and the web page both use it.
//!
//! ```text
//! Wrong. An acceptor never waits.           the feedback on the last input
//! A late request, 6 of 13                   the heading, or else the open menu
//! A0 adopts ballot 0.1.                     the narration
//! What does A1 do?                          the body: a lesson's text and choices,
//! Acceptor A1: ballot_num 0.1               the picture, and the panels
//! Keys: 1-3 try again, left back, …         the keys
//! ```
//!
//! The *description* is all of these lines. An *announcement* is the part of the description that
//! is new. Both consist of *passages*. A passage is one or more lines that are announced together
//! if any of them has changed.

use itertools::{Itertools, chain};

use super::picture_in_words::{describe_picture, describe_votes};
use super::plain_text;
use crate::engine::narration::{SafetyStatus, narrate_step, progress_wordings};
use crate::engine::sim::{Action, Notation, Step};
use crate::tui::app::{App, KeyAvailability, KeyHint, SaveFileKey, Session};
use crate::tui::scene::{Scene, StatusLine, StatusLineTopic};
use crate::tui::widgets::header::rule_change_label;

/// The maximum number of steps that one announcement narrates. If there are more, the oldest steps
/// are skipped, but their violations are still announced.
const MAX_NARRATED_STEPS: u32 = 30;
/// The maximum number of new keys in one announcement, which is about as many as fit in the key
/// bar. The full description lists every available key.
const MAX_NEW_KEYS: usize = 6;

/// Says what has changed on the screen since its previous announcement.
#[derive(Default)]
pub struct Announcer {
    latest: Description,
}

impl Announcer {
    /// Returns the lines that are new, in reading order. After a move to another page or run, all
    /// lines count as new. Even then, an unchanged notice is not repeated, and neither is a key
    /// whose meaning is the same as before.
    pub fn announce(&mut self, app: &App) -> Vec<String> {
        let old = std::mem::replace(&mut self.latest, Description::of(app));
        let new = &self.latest;
        let mut known = if new.place == old.place { old.passages().collect() } else { Vec::new() };
        // After a step, announce the narration even if its text is unchanged. Two steps in a row
        // can have the same narration, as when a duplicate is delivered.
        if new.step != old.step {
            known.retain(|passage| !old.narration.contains(passage));
        }
        let is_new = |passage: &&String| !known.contains(passage);
        let skipped_steps = if new.place.is_in_same_session_as(&old.place) {
            narrate_steps_after(old.step, app)
        } else {
            Vec::new()
        };
        let keys = if old.keys.is_empty() {
            list_keys("Keys", new.keys.iter())
        } else {
            let new_keys = new.keys.iter().filter(|key| !old.keys.contains(key));
            list_keys("New keys", new_keys.take(MAX_NEW_KEYS))
        };
        to_lines(chain!(
            new.notice.iter().filter(|_| new.notice != old.notice),
            chain!(&new.feedback, &new.heading).filter(is_new),
            &skipped_steps,
            chain!(&new.narration, &new.body).filter(is_new),
            &keys,
        ))
    }

    /// Like [`Self::announce`], but for use after the user's input. It repeats an unchanged notice,
    /// so a user whose key is refused twice hears the reason both times.
    pub fn answer_input(&mut self, app: &App) -> Vec<String> {
        self.latest.notice = None;
        self.announce(app)
    }

    /// Excludes the steps taken so far, for example by autoplay, from the next announcement.
    pub fn skip_steps(&mut self, app: &App) {
        self.latest.step = step_number(app);
    }

    /// Returns all lines of the screen as it was at the latest announcement.
    pub fn description(&self) -> Vec<String> {
        let keys = list_keys("Keys", self.latest.keys.iter());
        to_lines(chain(self.latest.passages(), &keys))
    }
}

/// The passages of one screen, in reading order.
#[derive(Default)]
struct Description {
    place: Place,
    step: u32,
    notice: Option<String>,
    feedback: Vec<String>,
    heading: Vec<String>,
    narration: Vec<String>,
    body: Vec<String>,
    keys: Vec<String>,
}

/// Identifies a page or a run. The default is the home screen.
#[derive(Default, PartialEq, Eq)]
struct Place {
    session_count: usize,
    file: Option<SaveFileKey>,
    page: Option<usize>,
}

impl Place {
    fn of(app: &App) -> Self {
        Self {
            session_count: app.workspace().sessions().len(),
            file: app.workspace().current_save_file_key().cloned(),
            page: app.session().and_then(Session::frame).map(|frame| frame.page),
        }
    }

    fn is_in_same_session_as(&self, other: &Self) -> bool {
        self.session_count == other.session_count && self.file == other.file
    }
}

impl Description {
    fn of(app: &App) -> Self {
        if app.is_screen_blanked() {
            let notice = "The screen is blank. Any key brings it back.".to_owned();
            return Self { notice: Some(notice), ..Self::default() };
        }
        let scene = app.scene();
        let scene = scene.as_ref();
        let mut status_lines = app.status_lines(scene);
        let notice = status_lines.pop_if(|line| line.topic == StatusLineTopic::Notice);
        let feedback = chain!(
            app.unreachable_votes().into_iter().flat_map(describe_votes),
            app.text_panel().as_ref().and_then(plain_text::feedback_passage),
            app.save_error_on_screen().map(|error| format!("Not saved: {error}.")),
        );
        let hints = app.key_hints().into_iter();
        let hints = hints.filter(|hint| hint.availability == KeyAvailability::Available);
        Self {
            place: Place::of(app),
            step: step_number(app),
            notice: notice.map(|line| line.text),
            feedback: feedback.collect(),
            heading: match app.overlay() {
                Some(overlay) => plain_text::overlay_passages(overlay),
                None => vec![describe_header(app, scene)],
            },
            narration: status_lines.into_iter().map(|line| describe_status(line, scene)).collect(),
            body: describe_body(app, scene),
            keys: hints.map(|hint| describe_key(&hint)).collect(),
        }
    }

    fn passages(&self) -> impl Iterator<Item = &String> {
        chain!(&self.notice, &self.feedback, &self.heading, &self.narration, &self.body)
    }
}

fn step_number(app: &App) -> u32 {
    app.session().map_or(0, |session| session.run().step_number())
}

/// Splits `passages` into lines, without the invisible characters that color a command's name.
fn to_lines<'a>(passages: impl Iterator<Item = &'a String>) -> Vec<String> {
    let lines = passages.flat_map(|passage| passage.lines()).filter(|line| !line.trim().is_empty());
    lines.map(|line| line.replace(Notation::is_mark, "")).collect()
}

/// Returns the title and the position in a lesson. If no lesson is guiding the run, the result also
/// has the step number, the virtual time and any violation.
fn describe_header(app: &App, scene: Option<&Scene<'_>>) -> String {
    let heading = app.heading();
    let mut parts = vec![heading.title, heading.earlier_work.to_owned(), heading.position];
    if let Some(scene) = scene.filter(|_| app.session().and_then(Session::guide).is_none()) {
        parts.push(format!("step {}", scene.run_view.run.step_number()));
        parts.extend(scene.run_view.now.map(|now| format!("{:.2} s", now.as_secs_f64())));
        if scene.safety != SafetyStatus::Holds {
            parts.push(scene.safety.label(scene.run_view.view));
        }
    }
    parts.iter().filter(|part| !part.is_empty()).join(", ")
}

fn describe_status(line: StatusLine, scene: Option<&Scene<'_>>) -> String {
    use StatusLineTopic::{Caption, Chosen, Explanation, Last, Next, Note, Notice, Violation};
    match line.topic {
        Next | Note => format!("{} {}", line.topic.label(), line.text),
        Violation => scene.map_or(line.text, describe_last_step_violations),
        Caption => format!("Caption: {}", line.text),
        Last | Chosen(_) | Explanation | Notice => line.text,
    }
}

/// Returns a line for each violation in the last step. These lines replace the status line, which
/// shows only the first violation.
fn describe_last_step_violations(scene: &Scene<'_>) -> String {
    let last_step = scene.run_view.run.get_or_replay().last_step().into_iter();
    let violations = last_step.flat_map(|step| scene.run_view.describe_violations_of(step));
    violations.map(|violation| format!("Violation: {violation}")).join("\n")
}

fn describe_body(app: &App, scene: Option<&Scene<'_>>) -> Vec<String> {
    let Some(scene) = scene else {
        return if app.overlay().is_some() { Vec::new() } else { plain_text::home_passages(app) };
    };
    // During autoplay, the picture would be out of date before it was read.
    if app.session().is_some_and(|session| session.scene_input().is_playing) {
        return chain(["Autoplay is on.".to_owned()], describe_verdicts(scene)).collect();
    }
    chain!(
        app.text_panel().as_ref().map(plain_text::lesson_text_passages).unwrap_or_default(),
        rule_change_label(&scene.run_view).map(|label| format!("Rules: {label}")),
        describe_verdicts(scene),
        describe_picture(scene),
        plain_text::panel_passages(app, scene),
    )
    .collect()
}

/// Returns a line such as "Safety: safe. Progress: can decide.", if the scene shows both verdicts.
fn describe_verdicts(scene: &Scene<'_>) -> Option<String> {
    // For example, "may stall: L0 and L1 compete", and just "may stall".
    let [progress, _without_cause] =
        progress_wordings(scene.run_view.world(), scene.progress.as_ref()?);
    let safety = scene.safety.label(scene.run_view.view);
    Some(format!("Safety: {safety}. Progress: {progress}."))
}

/// Narrates each step after `last_narrated_step`, with its violations. This is needed when a single
/// input takes several steps. The newest step is left out, because a status line narrates it.
fn narrate_steps_after(last_narrated_step: u32, app: &App) -> Vec<String> {
    let narrates_last_step =
        |scene: &Scene<'_>| scene.narration.iter().any(|line| line.topic.is_last_step());
    let Some(Scene { run_view, .. }) = app.scene().filter(narrates_last_step) else {
        return Vec::new();
    };
    let frame = app.session().and_then(Session::frame);
    // In a lesson, skip the steps before the current page. Also skip the steps that set up a
    // question or a task, because they could give away its answer.
    let last_hidden_step = match frame {
        Some(frame) if frame.is_exercise() => frame.run.step_number(),
        Some(frame) => frame.first_step_of_page.saturating_sub(1),
        None => 0,
    };
    let is_shown = |step: &Step| match &step.action {
        _ if frame.is_none() => true,
        Action::SetOption(_) => false,
        action => {
            action.envelope().is_none_or(|envelope| run_view.view.shows_message(envelope))
                && action.actors().into_iter().all(|actor| run_view.view.shows_process(actor))
        }
    };
    let first = last_narrated_step.max(last_hidden_step) + 1;
    let newest = run_view.run.step_number();
    let first_narrated = first.max(newest.saturating_sub(MAX_NARRATED_STEPS) + 1);
    let mut lines = Vec::new();
    if first_narrated > first {
        lines.push(format!("Steps {first} to {} are not narrated.", first_narrated - 1));
    }
    for number in first..newest {
        let Some(step) = run_view.run.get_or_replay().step_at(number).filter(|step| is_shown(step))
        else {
            continue;
        };
        if number >= first_narrated {
            lines.push(narrate_step(run_view.view, step));
        }
        let violations = run_view.describe_violations_of(step).into_iter();
        lines.extend(violations.map(|text| format!("Violation at step {number}: {text}")));
    }
    lines
}

fn list_keys<'a>(label: &str, mut keys: impl Iterator<Item = &'a String>) -> Option<String> {
    let list = keys.join(", ");
    (!list.is_empty()).then(|| format!("{label}: {list}"))
}

fn describe_key(hint: &KeyHint) -> String {
    let name = match hint.keys.as_str() {
        "+/-" => "plus sign or minus sign",
        "←→" => "left or right",
        "↑↓" => "up or down",
        digits if digits.starts_with("1-") => digits,
        // If several keys do the same thing, name only one of them.
        _ => &hint.key.spelled_out(),
    };
    format!("{name} {}", hint.label)
}
