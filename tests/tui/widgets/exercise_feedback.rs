//! What a lesson shows once a question is answered or a task is over.

use itertools::{Itertools, chain};
use paxoscope::lesson::FrameKind;
use paxoscope::lesson::format::{Lesson, PageKind, strip_markdown};
use paxoscope::tui::app::{App, Key, Session};
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::style::{Color, Modifier};

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;
use crate::tui::fixtures::{DrawnScreen, for_each_lesson_frame, lessons_to_page_through};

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
    tui.press("page-down").shows("The answer is “Yes”.");
    tui.does_not_show("RIGHT").press("1").does_not_show("RIGHT");
}

#[test]
fn task_whose_goal_is_out_of_reach_is_done_and_not_solved() {
    let mut tui = Tui::lesson(&lesson("introduction"));
    tui.enter("j", "fool a careful leader");
    tui.press_until("page-down", 20, |tui| !tui.is_in_task());
    tui.shows("✓ DONE").does_not_show("SOLVED");
    assert!(tui.description().starts_with("Task done."), "{}", tui.description());
}

/// Returns `true` if the words of `markdown` are on the screen in order. The grid of votes may be
/// drawn between them.
fn shows_words(screen: &str, markdown: &str) -> bool {
    let mut on_screen = screen.split_whitespace();
    let text = strip_markdown(markdown).replace("\n- ", "\n");
    text.split_whitespace().all(|word| on_screen.any(|other| other == word))
}

#[test]
fn every_wrong_answer_keeps_the_picture_the_question_and_all_choices_beside_its_reason() {
    let mut wrong_answer_count = 0;
    for lesson in lessons_to_page_through() {
        let mut tui = Tui::lesson(&lesson);
        for (index, frame) in tui.lesson_frames().iter().enumerate() {
            let FrameKind::Question(choices) = &frame.kind else {
                continue;
            };
            tui.app.seek(index);
            let boxes = DrawnScreen::of(&tui).nodes().collect_vec();
            for (digit, choice) in (1..).zip(choices).filter(|(_, choice)| !choice.is_correct) {
                let screen = tui.press(&digit.to_string()).does_not_show("Wrong.").text();
                let (above_banner, below_banner) = screen.split_once("✗ WRONG").unwrap();
                assert!(shows_words(above_banner, &frame.text), "{screen}");
                let all_choices = choices.iter().map(|choice| &choice.text);
                let text = chain([&choice.feedback], all_choices).join("\n");
                assert!(shows_words(&below_banner.replace('▌', " "), &text), "{text}\n{screen}");
                assert_eq!(DrawnScreen::of(&tui).nodes().collect_vec(), boxes, "{screen}");
                wrong_answer_count += 1;
            }
        }
    }
    assert!(wrong_answer_count > 200, "{wrong_answer_count}");
}

#[test]
fn question_picked_choice_and_vote_grid_stay_visible_with_the_explanation() {
    for lesson in sample_in_debug_build(lessons_to_page_through()) {
        let mut tui = Tui::lesson(&lesson);
        let frames = tui.lesson_frames();
        for (index, frame) in frames.iter().enumerate() {
            let FrameKind::Question(choices) = &frame.kind else {
                continue;
            };
            let ask = strip_markdown(&frame.page_spec().question().unwrap().ask);
            for (digit, choice) in (1..).zip(choices) {
                tui.app.seek(index);
                let needs_grid = choice.is_correct || tui.text().contains(": accepted by");
                tui.press(&digit.to_string()).shows(&format!("[{digit}] "));
                tui.shows(ask.split(' ').next_back().unwrap());
                if let Some(votes) =
                    tui.scene().votes.filter(|_| needs_grid && !tui.pictured_processes().is_empty())
                {
                    tui.shows(&format!("Slot {}: accepted by", votes.slot));
                }
            }
        }
    }
}

#[test]
fn every_mistake_that_an_author_explains_fits_between_the_boxes_and_the_goal() {
    let mut problems = Vec::new();
    for lesson in lessons_to_page_through() {
        for frame in Tui::lesson(&lesson).lesson_frames() {
            let Some(task) = frame.page_spec().task().filter(|_| frame.task().is_some()) else {
                continue;
            };
            for dead_end in &task.dead_ends {
                // Show the dead end's text as a hint instead. That takes about as much room, and
                // saves us from finding moves that lead to the dead end.
                let mut copy = Lesson::clone(&lesson);
                copy.pages.truncate(frame.page);
                let PageKind::Task(task) = &mut copy.pages[frame.page - 1].kind else {
                    unreachable!()
                };
                task.hints = vec![dead_end.say.clone()];
                let mut session = Session::lesson(&copy.into()).unwrap();
                session.go_to_page(frame.page);
                let mut tui = Tui::home(Vec::new());
                tui.app = App::showing(session);
                let box_count = |tui: &Tui| {
                    DrawnScreen::of(tui).nodes().filter(|(_, area)| area.height > 1).count()
                };
                let boxes_before = box_count(&tui);
                _ = tui.app.handle_key(Key::Char('H'));
                let overflow = widgets::lesson_frame_overflow(&tui.app, tui.size);
                if (overflow, box_count(&tui)) != (None, boxes_before) {
                    problems.push(tui.text());
                }
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn long_explanation_does_not_hide_the_choices_of_an_open_question() {
    let reason = "Look again. ".repeat(45);
    let mut tui = Tui::pages(&QUESTION.replace("Look again.", &reason));
    tui.press("2").shows("Is it so?").shows("[1] Yes").shows("[2] No");
}

#[test]
fn leader_that_applies_pmax_lists_the_vote_of_the_shared_acceptor() {
    let mut tui = Tui::lesson(&lesson("safety"));
    tui.enter("j", "Step 3: how low").press("3");
    tui.shows("⟨0.2,1,A⟩ beats ⟨0.1,1,A⟩, ⟨0.0,1,B⟩");
}

#[test]
fn browsing_the_other_choices_is_not_a_wrong_answer() {
    let mut tui = Tui::pages(QUESTION);
    tui.press("1").shows("✓ RIGHT");
    tui.press("down").shows("Look again.").does_not_show("WRONG");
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

#[test]
fn wrong_choices_keep_their_cross_while_the_page_is_open() {
    let page = QUESTION.replace("wrong: [", r#"wrong: [(text: "Maybe", why: "Decide."), "#);
    let mut tui = Tui::pages(&format!(r#"{page}, Page(title: "End", say: "Bye.")"#));
    tui.press("2 3").shows("Maybe ✗").shows("No ✗");
    tui.press("1").shows("Maybe ✗").shows("Yes ✓");
    tui.press("space home").does_not_show("✗");
    tui.press("2 z").does_not_show("✗");
}

#[test]
fn question_can_keep_saying_what_is_chosen() {
    let page = QUESTION.replace("elect L0", "elect L0; propose L0 1 A; deliver all");
    Tui::pages(&page).does_not_show("chosen");
    Tui::pages(&page.replace("kind:", "keeps_marks: true, kind:")).shows("A is chosen");
}

#[test]
fn no_deliverable_message_is_a_dot_when_a_question_or_a_task_opens() {
    let mut label_count = 0;
    for_each_lesson_frame(|tui| {
        if !tui.frame().is_exercise() {
            return;
        }
        let screen = DrawnScreen::of(tui);
        // A page with a sequence diagram has no boxes, and no labels.
        if screen.nodes().next().is_none() {
            return;
        }
        for message in tui.scene().picture.messages {
            if message.is_deliverable() && message.has_own_label() {
                assert!(screen.message_label(message.envelope).is_some(), "{screen}");
                label_count += 1;
            }
        }
    });
    assert!(label_count > 100, "{label_count}");
}

#[test]
fn count_of_deliveries_is_shown_once_after_a_mistake() {
    for (width, height) in [(80, 24), (100, 30), (120, 36)] {
        let mut tui = Tui::lesson(&lesson("costs"));
        let screen =
            tui.resize(width, height).enter("j", "10").press("1 2").shows("MISTAKE").text();
        assert_eq!(screen.matches("3 deliveries left").count(), 1, "{screen}");
    }
}
