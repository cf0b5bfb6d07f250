//! What a lesson shows once a question is answered or a task is over.

use paxoscope::engine::syntax::strip_markdown;
use paxoscope::lesson::FrameKind;
use paxoscope::tui::widgets::screens::plain_text;
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::style::{Color, Modifier};

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::lessons_to_page_through;

const QUESTION: &str = r#"Page(title: "T", say: "S.", setup: ["elect L0"], kind: Question(
    ask: "Is it so?", right: (text: "Yes", why: "It is."), wrong: [(text: "No", why: "Look again.")], position: 1))"#;

/// Returns the background color of the banner that begins with `grade`, such as `✓ RIGHT`. Asserts
/// that the color extends along the row.
fn banner_color(tui: &Tui, grade: &str) -> Color {
    let screen = tui.text();
    let row = screen.lines().position(|line| line.trim_start().starts_with(grade));
    let y = row.unwrap_or_else(|| panic!("no {grade}:\n{screen}")) as u16;
    let (buf, _) = tui.draw();
    assert!((5..40).all(|x| buf[(x, y)].bg == buf[(5, y)].bg), "{screen}");
    buf[(5, y)].bg
}

#[test]
fn right_and_wrong_have_a_word_and_a_color_each() {
    for page in [QUESTION, &QUESTION.replace(r#"setup: ["elect L0"]"#, "shows: []")] {
        let mut tui = Tui::pages(page);
        let wrong = banner_color(tui.press("2"), "✗ WRONG");
        let right = banner_color(tui.press("1"), "✓ RIGHT");
        assert!(right != wrong && right != Color::Reset && wrong != Color::Reset);
    }
}

#[test]
fn answer_that_is_only_revealed_is_not_called_right() {
    let mut tui = Tui::pages(QUESTION);
    tui.press("page-down").shows("The answer is choice 1");
    tui.does_not_show("RIGHT").press("1").does_not_show("RIGHT");
}

#[test]
fn task_whose_goal_is_out_of_reach_is_done_and_not_solved() {
    let mut tui = Tui::lesson(&lesson("safety"));
    tui.enter("j", "Make L2 propose anything but A");
    tui.press_until("page-down", 20, |tui| !tui.is_in_task());
    tui.shows("✓ DONE").does_not_show("SOLVED");
    let lines = plain_text::body_lines(&tui.app);
    assert!(lines.iter().any(|line| line == "Task done."), "{lines:?}");
}

#[test]
fn question_picked_choice_and_vote_grid_stay_visible_with_the_explanation() {
    for lesson in lessons_to_page_through() {
        let mut tui = Tui::lesson(&lesson);
        let frames = tui.lesson_frames();
        for (index, frame) in frames.iter().enumerate() {
            let FrameKind::Question(choices) = &frame.kind else {
                continue;
            };
            let ask = strip_markdown(&frame.page_spec().question().unwrap().ask);
            for digit in 1..=choices.len() {
                tui.app.seek(index);
                tui.press(&digit.to_string()).shows(&format!("[{digit}] "));
                tui.shows(ask.split(' ').next_back().unwrap());
                if let Some(votes) =
                    tui.scene().votes.filter(|_| !tui.pictured_processes().is_empty())
                {
                    tui.shows(&format!("Slot {}: accepted by", votes.slot));
                }
            }
        }
    }
}

#[test]
fn choices_hidden_by_a_long_explanation_come_back_with_an_arrow_key() {
    let reason = "Look again. ".repeat(45);
    let mut tui = Tui::pages(&QUESTION.replace("Look again.", &reason));
    tui.press("2").shows("[2] No").does_not_show("[1] Yes");
    tui.shows("[↑↓] choices").press("up").shows("[1] Yes");
}

#[test]
fn browsing_the_other_choices_is_not_a_wrong_answer() {
    let mut tui = Tui::pages(QUESTION);
    tui.press("1").shows("✓ RIGHT");
    tui.press("down").shows("Look again.").does_not_show("WRONG");
}

#[test]
fn task_that_was_skipped_is_not_called_solved() {
    let mut tui = Tui::lesson(&lesson("introduction"));
    tui.enter("j", "Sell the seat twice, without majorities");
    tui.press("> left");
    assert!(tui.frame().shows_solved_task());
    tui.does_not_show("SOLVED");
}

#[test]
fn wrong_answer_keeps_the_other_choices_if_the_picture_has_rows_to_spare() {
    let mut tui = Tui::lesson(&lesson("acceptors"));
    tui.enter("j", "p1a with a lower ballot");
    tui.press("1").shows("✗ WRONG");
    tui.shows("[2] A p1b").shows("[4] Nothing at all.");
}

#[test]
fn grade_banner_is_in_reverse_video_in_monochrome() {
    let mut tui = Tui::pages(QUESTION);
    let screen = tui.press("1").text();
    let y = screen.lines().position(|line| line.contains("RIGHT")).unwrap();
    let display = DisplayOptions { is_monochrome: true, ..DisplayOptions::default() };
    let (mut buf, _) = tui.draw();
    _ = widgets::draw(&tui.app, display, buf.area, &mut buf);
    assert!(buf[(20, y as u16)].modifier.contains(Modifier::REVERSED));
}
