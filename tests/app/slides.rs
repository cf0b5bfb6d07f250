//! The lecture: what a slide writes in a box stands there on its page, at the two sizes that lecturers use most.

use paxoscope::app::{Layer, LessonScreen};
use paxoscope::protocol::ProcessId;
use paxoscope::ui::{self, DisplayOptions};

use crate::common::screen::{Screen, lesson};

use super::marks::text_in_box;

/// Slide, process, and its values as the slide writes them.
const VALUES: &str = "
    8   A0  ballot_num: 0    accepted: []
    12  A0  ballot_num: 0.1  accepted: []
    13  A0  ballot_num: 0.1  accepted: []
    15  A0  ballot_num: 0.1  accepted: []
    16  A0  ballot_num: 0.1  accepted: []
    17  A0  ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]
    19  A0  ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]
    20  A0  ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]
    22  A0  ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]
    26  L0  active: false  ballot_num: 1.0  proposals: []
    27  L0  active: false  ballot_num: 1.0  proposals: []
    30  L0  active: true   ballot_num: 0.0  proposals: []
    31  L0  active: true   ballot_num: 0.0  proposals: [⟨1, A⟩]
    34  L0  active: false  ballot_num: 0.0  proposals: [⟨1, A⟩]
    35  L0  active: false  ballot_num: 0.0  proposals: [⟨1, A⟩]
    37  L0  active: true   ballot_num: 0.0  proposals: [⟨1, A⟩]
";

/// In one of the moments of the page: a press may lead there.
#[test]
fn each_value_of_a_slide_stands_on_its_page() {
    let mut slides = LessonScreen::new(&lesson("slides")).unwrap();
    for line in VALUES.trim().lines() {
        let mut words = line.split_whitespace();
        let (slide, process): (usize, ProcessId) = (
            words.next().unwrap().parse().unwrap(),
            words.next().unwrap().parse().unwrap(),
        );
        let values: String = words.map(|word| word.replace(',', "")).collect();
        for size in [(80, 24), (100, 30)] {
            let is_shown = (0..slides.frames().len()).any(|at| {
                slides.seek_to_frame(at);
                let screen = || {
                    ui::render_screen(
                        &Layer::Lesson(slides.clone()),
                        DisplayOptions::default(),
                        size,
                    )
                };
                slides.current_frame().page == slide
                    && text_in_box(&ui::buffer_to_string(&screen()), process).starts_with(&values)
            });
            assert!(is_shown, "slide {slide}: {values}");
        }
    }
}

#[test]
fn messages_are_written_as_on_the_slides() {
    for (slide, message) in [
        (9, "p1a(0.1)"),
        (13, "p1a(0.0)"),
        (16, "p2a(⟨0.1, 0, A⟩)"),
        (20, "p2a(⟨0.0, 0, B⟩)"),
    ] {
        let mut screen = Screen::lesson(&lesson("slides"));
        screen.enter("J", &slide.to_string()).shows(message);
    }
}

/// Before the class has voted, nothing says what the acceptor will do: no mark, no board, and nothing on the card.
#[test]
fn a_page_leaves_the_answer_to_the_class() {
    for slide in ["13", "20"] {
        let mut screen = Screen::lesson(&lesson("slides"));
        let page = screen.enter("J", slide).text();
        let others = screen.press("w").text();
        for text in [page, others] {
            assert!(
                !text.contains(['✗', '✓'])
                    && !text.contains("refuse")
                    && !text.contains("accepted by"),
                "{text}"
            );
        }
    }
}
