//! Screens of 22 and 23 rows, which a lecturer often gets after zooming in for a projector.

use std::collections::BTreeSet;

use itertools::iproduct;
use paxoscope::engine::protocol::ProcessId;

use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, for_each_sampled_lesson_frame, page, sandbox};

const CUT_OFF_TEXT: &str =
    "The text is too long for this window. Its author should split the page.";
const HIDDEN_CHOICES: &str = "more (arrows)";

/// What a lesson's frame shows, regardless of where on the screen.
#[derive(PartialEq, Debug)]
struct Contents {
    /// The processes that are drawn in boxes or in tables.
    processes: BTreeSet<ProcessId>,
    /// The rows of the vote grid, the strip of slots and the code.
    figure_rows: Vec<String>,
    /// The number of phases that a sequence diagram brackets.
    phases: usize,
    has_whole_text: bool,
    has_all_choices: bool,
}

impl Contents {
    fn of(tui: &Tui) -> Self {
        let screen = DrawnScreen::of(tui);
        let text = screen.to_string();
        let rows_from = |start| text.lines().skip_while(move |row| !row.starts_with(start));
        let strip = rows_from(" slot  ").filter(|row| row.starts_with(" R") && row.contains('│'));
        let code = rows_from(" ┌ Code of").take_while(|row| !row.starts_with(" └"));
        // A vote grid is drawn whole or not at all.
        let grid = text.matches(": accepted by ─");
        Self {
            processes: screen.nodes().map(|(process, _)| process).collect(),
            figure_rows: strip.chain(code).chain(grid).map(str::to_owned).collect(),
            phases: ["│ phase", "╮ phase"].iter().flat_map(|name| text.matches(name)).count(),
            has_whole_text: !text.contains(CUT_OFF_TEXT),
            has_all_choices: !text.contains(HIDDEN_CHOICES),
        }
    }
}

#[test]
fn every_frame_shows_at_22_and_23_rows_what_it_shows_at_24() {
    let mut losses = Vec::new();
    let mut check = |tui: &mut Tui| {
        let expected = Contents::of(tui.resize(80, 24));
        for rows in [23, 22] {
            if Contents::of(tui.resize(80, rows)) != expected {
                let (id, page) = (&tui.frame().lesson.id, tui.frame().page);
                losses.push(format!("{id}/{page} at {rows} rows: {expected:?}\n{}", tui.text()));
            }
        }
    };
    // These pages have no row to spare, so check them even if a debug build's sample leaves them
    // out.
    for (id, number) in [("slides", 3), ("slides", 4), ("slides", 29), ("safety", 10)] {
        check(&mut page(id, number));
    }
    for_each_sampled_lesson_frame(check);
    assert!(losses.is_empty(), "{}", losses.join("\n"));
}

/// [`Contents`] relies on these markers to notice that something is missing.
#[test]
fn text_and_choices_that_do_not_fit_are_marked() {
    let long = "word ".repeat(400);
    Tui::pages(&format!(r#"Page(title: "T", say: "{long}")"#)).shows(CUT_OFF_TEXT);
    let list = "- item\\n".repeat(30);
    for show in ["", "statement: true", "shows: []"] {
        Tui::pages(&format!(r#"Page(title: "T", say: "{list}", {show})"#)).shows(CUT_OFF_TEXT);
    }
    let question = format!(
        r#"Page(title: "T", kind: Question(ask: "Which?",
            right: (text: "A {long}", why: "Yes."), wrong: [(text: "B {long}", why: "No.")]))"#
    );
    Tui::pages(&question).shows(HIDDEN_CHOICES);
}

#[test]
fn long_text_of_a_question_is_cut_before_its_ask_and_its_feedback_are() {
    for (words, show) in iproduct!((10..400).step_by(15), ["", "shows: [],"]) {
        let say = "word ".repeat(words);
        let mut tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "{say}", {show} kind: Question(ask: "Which?", position: 1,
                right: (text: "A", why: "Yes."),
                wrong: [(text: "B", why: "Think again."), (text: "C", why: "No.")]))"#
        ));
        for keys in ["", "2"] {
            let text = tui.press(keys).text();
            assert_eq!(text.matches("Which?").count(), 1, "{text}");
            let may_scroll = !text.contains(CUT_OFF_TEXT) && text.contains(HIDDEN_CHOICES);
            assert!(text.contains("[3] C") || may_scroll, "{text}");
            assert_eq!(text.contains(CUT_OFF_TEXT), text.matches("word").count() < words, "{text}");
        }
        tui.shows("WRONG").shows("Think again.");
    }
}

#[test]
fn choices_scroll_before_the_text_is_cut_and_each_can_be_read_whole() {
    let layouts = [("", (80, 24)), ("shows: [],", (80, 24)), ("", (100, 30))];
    for (say_rows, choice_words, (show, size)) in iproduct!(1..22, [1, 20, 40], layouts) {
        let say = "- word\\n".repeat(say_rows);
        let [a, b, c, d] = ["A", "B", "C", "D"].map(|name| {
            format!(r#"(text: "Pick{name} {}End{name}", why: ".")"#, "long ".repeat(choice_words))
        });
        let mut tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "{say}", {show}
                kind: Question(ask: "Which?", position: 1, right: {a}, wrong: [{b}, {c}, {d}]))"#
        ));
        tui.size = size;
        let text = tui.shows("Which?").text();
        let is_cut = text.matches("word").count() < say_rows;
        assert_eq!(text.contains(CUT_OFF_TEXT), is_cut, "{text}");
        assert!(!is_cut || say_rows > 3, "{text}");
        assert!(text.contains("word") || text.contains("EndD"), "{text}");
        for end in ["EndA", "EndB", "EndC", "EndD"] {
            tui.press("down").shows(end);
        }
    }
}

#[test]
fn long_text_of_a_task_is_cut_before_its_hint_is() {
    for (words, size) in iproduct!((10..400).step_by(15), [(80, 24), (100, 30)]) {
        let say = "word ".repeat(words);
        let mut tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "{say}", setup: ["elect L0"],
                kind: Task(goal: Active("L0"), hints: ["Ask two."], solution: ["phase1 L0 A0 A1"]))"#
        ));
        tui.size = size;
        let text = tui.press("H").shows("Hint: Ask two.").text();
        assert_eq!(text.contains(CUT_OFF_TEXT), text.matches("word").count() < words, "{text}");
    }
}

#[test]
fn window_that_is_too_small_gives_its_size_and_both_remedies() {
    sandbox().resize(200, 21).shows("has 200 and 21").shows("or shrink the font");
}
