//! The *result*: the screen at the end of a lesson that says how each question and task went.
//!
//! End goes to the result, where a digit reopens an exercise and `z` starts the lesson over. `>`
//! and `<` turn the pages, `H` asks for a hint, and Page Down reveals an answer or a solution's
//! step.

use paxoscope::engine::syntax::{Lesson, strip_markdown};
use paxoscope::lesson::{FrameKind, built_in_lessons};
use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};

use super::lessons::digit_of_choice;
use crate::tui::fixtures::{QUESTION_PAGE, TASK_PAGE, sample_lesson, sample_page};

/// Presses `keys`, in which `right` and `wrong` pick a right or a wrong answer, and `solve` solves
/// the sample lesson's task.
fn play(tui: &mut Tui, keys: &str) {
    for key in keys.split(' ') {
        match key {
            "right" | "wrong" => tui.press(&digit_of_choice(tui, key == "right")),
            "solve" => tui.apply("deliver L1>A2 p1a"),
            _ => tui.press(key),
        };
    }
}

#[test]
fn result_says_how_each_question_and_task_went() {
    for (page, keys, outcome) in [
        (QUESTION_PAGE, "right", "right at the first try"),
        (QUESTION_PAGE, "right left wrong", "right at the first try"),
        (QUESTION_PAGE, "> < right", "right at the first try"),
        (QUESTION_PAGE, "wrong right", "wrong at the first try"),
        (QUESTION_PAGE, "wrong z right", "wrong at the first try"),
        (QUESTION_PAGE, "page-down", "skipped"),
        (QUESTION_PAGE, "page-down left right", "answered after seeing"),
        (QUESTION_PAGE, "> left left right", "answered after seeing"),
        (TASK_PAGE, "solve", "solved alone"),
        (TASK_PAGE, "solve left H H", "solved alone"),
        (TASK_PAGE, "H > < solve", "solved with hints"),
        (TASK_PAGE, "H H", "solved with steps shown"),
        (TASK_PAGE, "page-down", "solved with steps shown"),
        (TASK_PAGE, "H", "skipped"),
    ] {
        let mut tui = sample_page(page);
        play(&mut tui, keys);
        tui.press("end").shows(&format!("Page {page}, {outcome}"));
        tui.shows(&format!(": 1 {outcome}"));
    }
}

#[test]
fn lesson_is_done_only_once_nothing_is_skipped() {
    let status = |tui: &Tui| tui.app.workspace().library().lesson_status(&sample_lesson());
    let mut tui = sample_page(1);
    assert_eq!(status(tui.repeat(">", 5)), "page 6 of 6");
    assert_eq!(status(tui.press(">")), "2 skipped");
    insta::assert_snapshot!(tui.text());

    play(&mut tui, "2 solve end");
    assert_eq!(status(tui.shows("Sample: not done")), "1 skipped");
    play(&mut tui, "down space wrong end");
    assert_eq!(status(tui.shows("Sample: done")), "done");
}

#[test]
fn result_survives_a_restart() {
    let mut tui = sample_page(QUESTION_PAGE);
    play(&mut tui, "wrong > > H end");
    let mut reopened = Tui::home(vec![tui.saved_progress()]);
    let lesson = Session::resume_lesson(&sample_lesson(), reopened.app.workspace().library());
    _ = reopened.app.open(lesson.unwrap());
    assert_eq!(reopened.text(), tui.text());
    play(&mut reopened, "1 right end 2 solve end");
    reopened.shows("1 wrong at the").shows("1 solved with hints");
}

#[test]
fn every_result_fits_the_standard_screen_and_leads_back_to_each_page() {
    for lesson in built_in_lessons() {
        let Some((last_page, last)) = lesson.exercises().last() else {
            continue;
        };
        let mut tui = Tui::lesson(lesson);
        tui.press("end").shows(": not done");
        tui.shows(&format!("skipped: {}", last.title));
        assert_eq!(tui.press("up enter").frame().page, last_page);
    }
}

#[test]
fn slides_have_no_result() {
    let mut tui = Tui::lesson(&lesson("slides"));
    let guide = tui.press("end").app.session().unwrap().guide().unwrap();
    let last = guide.frames().last().unwrap();
    assert!(!matches!(last.kind, FrameKind::StudentResult));
}

#[test]
fn hidden_question_does_not_count_and_one_page_must_be_shown() {
    let mut lesson = (*sample_lesson()).clone();
    lesson.pages[QUESTION_PAGE - 1].hidden = true;
    let mut tui = Tui::lesson(&lesson.into());
    tui.press("end").shows("1 task").does_not_show("question");

    let text = r#"Lesson(format: 1, id: "x", title: "X", pages: [Page(title: "A", hidden: true)])"#;
    let error = Lesson::parse("x.ron", text).unwrap_err();
    assert!(error.message.contains("every page is hidden"), "{error}");
}

#[test]
fn result_names_the_first_wrong_answer_and_fits_even_if_all_were_wrong() {
    for lesson in built_in_lessons() {
        let mut tui = Tui::lesson(lesson);
        let mut answers = Vec::new();
        for (number, page) in lesson.exercises() {
            let Some(question) = page.question() else {
                continue;
            };
            tui.press("j").pick(&format!("{number} {}", page.title));
            // Answer wrongly twice. The result must keep the first answer.
            let choices = tui.app.text_panel().unwrap().choices;
            for wrong in [question.wrong.last(), question.wrong.first()].map(Option::unwrap) {
                let index = choices.iter().position(|choice| choice.text == wrong.text.as_str());
                tui.press(&(index.unwrap() + 1).to_string());
            }
            answers.push(strip_markdown(&question.wrong.last().unwrap().text));
        }
        if answers.is_empty() {
            continue;
        }
        let screen = tui.press("end").shows(" wrong at the first try\n").text();
        let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        for answer in answers {
            let answer = answer.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(screen.contains(&format!("(answered: {answer})")), "{screen}");
        }
    }
}

/// Returns the result of a student who gives the answer that contains `answer`.
#[cfg(unix)]
fn report_after_answering(answer: &str) -> String {
    let mut tui = Tui::pages(
        r#"Page(title: "Is 0.0 < 0.1?", kind: Question(ask: "Is it?", right: (text: "Yes", why: "."),
            wrong: [(text: "No, \"0.1\" is older", why: "."), (text: "No, they tie", why: ".")]))"#,
    );
    tui.click_on(answer).press("end");
    let guide = tui.app.session().unwrap().guide().unwrap();
    guide.result_report().unwrap()
}

#[cfg(unix)]
#[test]
fn shell_command_in_the_teaching_guide_counts_results_in_plain_text_csv_and_html() {
    let guide = std::fs::read_to_string("docs/teaching.md").unwrap();
    let command = guide.lines().find(|line| line.ends_with("uniq -c")).unwrap();
    let reports = ["Yes", "older", "older", "tie"].map(report_after_answering);
    let in_csv = |text: &str| format!("\"12/27/2026, 10:00\",\"{}\",Ann\r\n", text.trim());
    let formats: [&dyn Fn(&str) -> String; 4] =
        [&|text| text.to_owned(), &|text| text.replace('\n', "\r\n"), &in_csv, &|text| {
            format!("<p>{}</p>", text.trim().replace('\n', "<br>"))
        }];
    for format in formats {
        let dir = tempfile::tempdir().unwrap();
        let results = dir.path().join("results");
        std::fs::create_dir(&results).unwrap();
        let texts = reports.each_ref().map(|report| format(report));
        std::fs::write(results.join("first"), &texts[0]).unwrap();
        std::fs::write(results.join("others"), texts[1..].concat()).unwrap();

        let mut shell = std::process::Command::new("sh");
        let output = shell.args(["-c", command]).current_dir(&dir).output();
        let output = String::from_utf8(output.unwrap().stdout).unwrap();
        let mut lines: Vec<_> = output.lines().map(str::trim_start).collect();
        lines.sort_unstable();
        let expected = [
            "1 test/1, right at the first try: Is 0.0 ‹ 0.1?",
            "1 test/1, wrong at the first try: Is 0.0 ‹ 0.1? (answered: No, they tie)",
            "2 test/1, wrong at the first try: Is 0.0 ‹ 0.1? (answered: No, '0.1' is older)",
        ];
        assert_eq!(lines, expected, "{texts:?}");
    }
}

#[test]
fn page_opened_from_the_result_leads_back_to_the_result() {
    let mut tui = sample_page(TASK_PAGE);
    play(&mut tui, "solve end 1 right");
    tui.shows("[Space] your result");
    tui.press("space").shows("Sample: done");
    tui.press("2 >").shows("Sample: done");
    // Once the student turns to another page, `>` no longer returns to the result.
    assert_eq!(tui.press("1 < > >").frame().page, QUESTION_PAGE + 1);
}

#[test]
fn pages_that_are_done_say_so_when_they_are_seen_again() {
    let mut tui = sample_page(QUESTION_PAGE);
    play(&mut tui, "wrong");
    tui.does_not_show("already");
    tui.press("z").shows("already answered");
    play(tui.press("> >").does_not_show("already"), "solve");
    tui.press("z").shows("already solved");
}

#[test]
fn next_student_can_start_over_after_a_confirmation() {
    let mut tui = sample_page(1);
    let (first_page, blank) = (tui.text(), tui.saved_progress());
    play(&mut tui, "> > wrong > > H solve end");
    let result = tui.text();
    for refusal in ["enter", "n", "esc"] {
        assert_eq!(tui.press("z").press(refusal).text(), result);
    }
    assert_eq!(tui.press("z y").text(), first_page);
    assert_eq!(tui.saved_progress(), blank);

    play(&mut tui, "> > right j");
    tui.pick("Start over").press("y");
    assert_eq!(tui.saved_progress(), blank);
}

#[test]
fn starting_over_in_one_window_also_erases_the_answer_shown_in_another() {
    let (mut idle, mut busy) = (sample_page(QUESTION_PAGE), sample_page(QUESTION_PAGE));
    play(&mut idle, "right");
    play(&mut busy, "right end z y");
    let blank = busy.saved_progress();
    idle.app.receive_other_windows_data(&paxoscope::tui::app::SaveData::LessonProgress(blank));
    assert!(!idle.press("space").saved_progress().has_work());
}
