//! The picture of the cluster: each message stands there in full, with its sender, and each value.

use std::sync::Arc;

use paxoscope::app::{ClickTarget, Layer, LessonScreen, RunViewModel, one_of};
use paxoscope::lesson::built_in_lessons;
use paxoscope::narration::{Concept, message_text};
use paxoscope::protocol::{Cluster, MessageKind, ProcessId};
use paxoscope::sim::Relevance;
use paxoscope::syntax::Lesson as File;
use paxoscope::timeline::InFlightMessage;
use paxoscope::ui::ClickAreas;
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};

use crate::common::screen::{Screen, lesson};

/// What isn't in the picture, at each moment of a lesson.
fn faults(file: &Arc<File>, size: (u16, u16)) -> Vec<String> {
    let mut lesson = LessonScreen::new(file).unwrap();
    let mut faults = Vec::new();
    for at in 0..lesson.frames().len() {
        lesson.seek_to_frame(at);
        let mut screen = Screen::of(Layer::Lesson(lesson.clone()));
        screen.size = size;
        if !matches!(screen.app.top_layer(), Layer::Lesson(_) | Layer::Run(_)) {
            // The page shows something else.
            continue;
        }
        let drawn = screen.draw();
        let picture = screen.app.view_model().unwrap();
        let missing = picture
            .messages
            .iter()
            .filter(|message| !is_shown(&picture, message, &drawn));
        let place = format!("{} page {}", file.id.text, lesson.current_frame().page);
        faults.extend(missing.map(|message| format!("{place}: {message:?}\n{}", screen.text())));
        let rows = screen.text();
        let end = rows.lines().position(|row| row.starts_with('─'));
        let in_picture = rows.lines().take(end.unwrap_or_default()).skip(1);
        let has_boxes = |row: &&str| row.contains(['│', '┃', '╎']);
        if in_picture.filter(has_boxes).any(|row| row.contains('…')) {
            faults.push(format!("{place}: a value is cut\n{rows}"));
        }
    }
    faults
}

/// Whether a message stands in the picture in full, with its sender. One between processes out of sight needn't.
fn is_shown(
    picture: &RunViewModel<'_>,
    message: &InFlightMessage,
    (buffer, targets): &(Buffer, ClickAreas),
) -> bool {
    let envelope = &message.envelope;
    let mut in_sight = picture
        .processes_by_role()
        .into_iter()
        .flatten()
        .map(|process| process.id);
    if picture.view.shows_seats() || !in_sight.any(|id| id == envelope.to) {
        return true;
    }
    let target = ClickTarget::Message(envelope.clone());
    let Some((area, _)) = targets.iter().find(|(_, other)| *other == target) else {
        return false;
    };
    let text: String = area
        .positions()
        .map(|position| buffer[position].symbol())
        .filter(|symbol| *symbol != " ")
        .collect();
    let (mut view, world) = (picture.view.clone(), picture.run.world());
    if view.is_plain_english() && envelope.message.kind() != MessageKind::P1b {
        // The ballot has a place of its own.
        view.hide(Concept::Ballots);
    }
    let words = message_text(&view, world, envelope);
    // A promise has its ballot in the middle: "promised 1.0, accepted Ann in 0.0".
    let words = words.trim_start_matches("promised, has ").replace(' ', "");
    let is_named =
        matches!(envelope.from, ProcessId::Client(_)) || text.contains(&envelope.from.to_string());
    is_named && text.contains(&words)
}

/// The lesson of all questions has more moments than all others together.
fn others() -> impl Iterator<Item = &'static Arc<File>> {
    built_in_lessons()
        .iter()
        .filter(|file| file.id.text != "faq")
}

#[test]
fn each_message_stands_in_full_at_its_receiver() {
    let mut all = Vec::new();
    for file in others() {
        all.extend(faults(file, (100, 30)));
    }
    assert!(all.is_empty(), "{}", all.join("\n"));
}

#[test]
#[ignore = "a minute"]
fn so_it_does_for_each_question() {
    let faults = faults(&lesson("faq"), (100, 30));
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// The lecture, the slides and the first five lessons.
#[test]
fn a_small_screen_shows_as_much_of_what_is_read_first() {
    let mut all = Vec::new();
    for file in others().take(7) {
        all.extend(faults(file, (80, 24)));
    }
    assert!(all.is_empty(), "{}", all.join("\n"));
}

/// On any screen, each message that can still change something has its place.
#[test]
fn what_matters_is_never_left_out_of_a_long_run() {
    for size in [(80, 24), (100, 30), (140, 40)] {
        let mut screen = Screen::sandbox(Cluster::default());
        screen.size = size;
        for step in 1..=36 {
            screen.press("space");
            let drawn = screen.draw();
            let picture = screen.app.view_model().unwrap();
            let mut useful = picture.messages.iter();
            let missing = useful.find(|message| {
                message.relevance != Relevance::Stale && !is_shown(&picture, message, &drawn)
            });
            assert!(
                missing.is_none(),
                "step {step}: {missing:?}\n{}",
                screen.text()
            );
        }
    }
}

#[test]
fn between_two_messages_there_is_a_blank() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.size = (80, 24);
    screen.press("v C 0 e 0 e 1 C 1 2 3");
    let (_, targets) = screen.draw();
    let mut areas: Vec<Rect> = Vec::new();
    for (area, target) in targets {
        if let ClickTarget::Message(_) = target {
            let with_blanks = area.outer(Margin::new(1, 0));
            let touches = areas.iter().any(|other| other.intersects(with_blanks));
            assert!(!touches, "{}", screen.text());
            areas.push(area);
        }
    }
}

/// Late messages may have no room. Then the last line doesn't name their digits.
#[test]
fn the_last_line_names_only_digits_that_one_sees() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.press(&"space ".repeat(30));
    let (_, targets) = screen.draw();
    let picture = screen.app.view_model().unwrap();
    let mut in_sight = String::new();
    for (message, digit) in picture.digit_keys.iter().zip(1..) {
        let target = message.map(|message| ClickTarget::Message(message.clone()));
        if targets
            .iter()
            .any(|(_, drawn)| Some(drawn) == target.as_ref())
        {
            in_sight += &digit.to_string();
        }
    }
    assert!(
        in_sight.len() < 9,
        "all messages have room:\n{}",
        screen.text()
    );
    let keys = format!(" {} deliver ", one_of(&in_sight));
    assert!(screen.text().contains(&keys), "{keys}\n{}", screen.text());
}

/// Readers took a message behind a cut for lost, and pressed its digit.
#[test]
fn a_message_that_cannot_arrive_waits_and_has_no_key() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.size = (100, 30);
    screen.press("space space space space space space n1 space space");
    screen.shows("waits: L0→A1 p1a(0.0)");
    screen.shows("space deliver to A2   5 deliver   ←");
}

/// Readers took a message for one of the box beside it, a refusal for a promise, and didn't see who leads.
#[test]
fn words_say_who_asks_whom_who_refuses_and_who_leads() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.size = (100, 30);
    screen.press("e0");
    screen.shows("L0 wants to lead").shows("L0→A1 p1a(0.0)");
    screen.press("space space space space").shows("L0 leads");

    let mut slides = Screen::lesson(&lesson("slides"));
    slides.enter("J", "33").press("space");
    slides.shows("A1→L0 p2b(0.1) refuses");
}
