//! What a lesson shows once a question is answered or a task is over.

use paxoscope::engine::syntax::strip_markdown;
use paxoscope::lesson::FrameKind;
use paxoscope::tui::widgets::screens::plain_text;
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::style::{Color, Modifier};

use crate::common::screen::{Session, lesson};
use crate::tui::fixtures::lessons_to_page_through;

const QUESTION: &str = r#"Page(title: "T", say: "S.", setup: ["elect L0"], kind: Question(
    ask: "Is it so?", right: (text: "Yes", why: "It is."), wrong: [(text: "No", why: "Look again.")], position: 1))"#;

/// Returns the background of the row that begins with `verdict`, which fills most of the screen's width.
fn banner_color(session: &Session, verdict: &str) -> Color {
    let screen = session.text();
    let row = screen.lines().position(|line| line.trim_start().starts_with(verdict));
    let y = row.unwrap_or_else(|| panic!("no {verdict}:\n{screen}")) as u16;
    let (buf, _) = session.draw();
    assert!((5..40).all(|x| buf[(x, y)].bg == buf[(5, y)].bg), "{screen}");
    buf[(5, y)].bg
}

#[test]
fn right_and_wrong_have_a_word_and_a_color_each() {
    for page in [QUESTION, &QUESTION.replace(r#"setup: ["elect L0"]"#, "shows: []")] {
        let mut session = Session::pages(page);
        let wrong = banner_color(session.press("2"), "✗ WRONG");
        let right = banner_color(session.press("1"), "✓ RIGHT");
        assert!(right != wrong && right != Color::Reset && wrong != Color::Reset);
    }
}

#[test]
fn answer_that_is_only_revealed_is_not_called_right() {
    let mut session = Session::pages(QUESTION);
    session.press("page-down").shows("The answer is choice 1");
    session.does_not_show("RIGHT").press("1").does_not_show("RIGHT");
}

#[test]
fn task_whose_goal_is_out_of_reach_is_done_and_not_solved() {
    let mut session = Session::lesson(&lesson("safety"));
    session.enter("j", "Make L2 propose anything but A");
    session.press_until("page-down", 20, |session| !session.is_in_task());
    session.shows("✓ DONE").does_not_show("SOLVED");
    let lines = plain_text::body_lines(&session.app);
    assert!(lines.iter().any(|line| line == "Task done."), "{lines:?}");
}

#[test]
fn explanation_keeps_the_question_its_choice_and_the_vote_grid() {
    for lesson in lessons_to_page_through() {
        let mut session = Session::lesson(&lesson);
        let frames = session.lesson_frames();
        for (index, frame) in frames.iter().enumerate() {
            let FrameKind::Question(choices) = &frame.kind else {
                continue;
            };
            let ask = strip_markdown(&frame.page_spec().question().unwrap().ask);
            for digit in 1..=choices.len() {
                session.app.seek(index);
                session.press(&digit.to_string()).shows(&format!("[{digit}] "));
                session.shows(ask.split(' ').next_back().unwrap());
                if let Some(votes) = session.scene().votes.filter(|_| !session.nodes().is_empty()) {
                    session.shows(&format!("Slot {}: accepted by", votes.slot));
                }
            }
        }
    }
}

#[test]
fn choices_that_gave_way_come_back_with_an_arrow_key() {
    let reason = "Look again. ".repeat(45);
    let mut session = Session::pages(&QUESTION.replace("Look again.", &reason));
    session.press("2").shows("[2] No").does_not_show("[1] Yes");
    session.shows("[↑↓] choices").press("up").shows("[1] Yes");
}

#[test]
fn browsing_the_other_choices_is_not_a_wrong_answer() {
    let mut session = Session::pages(QUESTION);
    session.press("1").shows("✓ RIGHT");
    session.press("down").shows("Look again.").does_not_show("WRONG");
}

#[test]
fn task_that_was_skipped_is_not_called_solved() {
    let mut session = Session::lesson(&lesson("introduction"));
    session.enter("j", "Sell the seat twice, without majorities");
    session.press("> left");
    assert!(session.frame().concludes_task());
    session.does_not_show("SOLVED");
}

#[test]
fn wrong_answer_keeps_the_other_choices_if_the_picture_has_rows_to_spare() {
    let mut session = Session::lesson(&lesson("acceptors"));
    session.enter("j", "p1a with a lower ballot");
    session.press("1").shows("✗ WRONG");
    session.shows("[2] A p1b").shows("[4] Nothing at all.");
}

#[test]
fn verdict_is_a_bar_without_color_too() {
    let mut session = Session::pages(QUESTION);
    let screen = session.press("1").text();
    let y = screen.lines().position(|line| line.contains("RIGHT")).unwrap();
    let display = DisplayOptions { is_monochrome: true, ..DisplayOptions::default() };
    let (mut buf, _) = session.draw();
    _ = widgets::draw(&session.app, display, buf.area, &mut buf);
    assert!(buf[(20, y as u16)].modifier.contains(Modifier::REVERSED));
}
