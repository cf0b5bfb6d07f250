//! `f`: what is asked is found, and what is promised is shown.

use std::collections::BTreeSet;

use paxoscope::app::{Layer, LessonScreen};
use paxoscope::lesson::built_in_lessons;
use paxoscope::protocol::Cluster;

use crate::common::screen::{Screen, lesson};

/// A lecturer tries something on a slide, asks whether something can happen, and goes on with the clicker.
#[test]
fn a_promised_run_is_played_to_its_end_by_page_down_alone() {
    for (slide, tried, typed, question) in [
        (32, "p 0", "request C0 put k1 v2", "B is chosen for slot 1"),
        (
            36,
            "p 0",
            "rule bugs +ignore_pvals",
            "one slot gets two commands",
        ),
        (38, "m 0", "", "one slot gets two commands"),
    ] {
        let mut slides = LessonScreen::new(&lesson("slides")).unwrap();
        assert!(slides.go_to_page(slide));
        let mut screen = Screen::of(Layer::Lesson(slides));
        let page = screen.page();
        screen.press(tried);
        if !typed.is_empty() {
            screen.enter(":", typed);
        }
        screen.press("f").choose(question).shows("Yes, after ");
        for _ in 0..screen.play().run.steps_ahead() {
            assert!(
                !screen.text().contains("So it can happen"),
                "{}",
                screen.text()
            );
            screen.press("page-down");
        }
        screen.shows("So it can happen: ");
        screen.press("page-down");
        assert_eq!(screen.page(), page, "slide {slide}");
    }
}

#[test]
fn questions_are_found_by_the_words_of_those_who_ask() {
    for (typed, title) in [
        ("livelok", "Can leaders stop each other for ever?"),
        ("2pc", "Isn't this two-phase commit?"),
        ("byzantin faults", "What if an acceptor lies?"),
        ("log gaps", "What if a slot stays empty?"),
        (
            "what if a node forgets what it promised after a crash?",
            "What if an acceptor loses its disk?",
        ),
        ("can a decision change", "Can a chosen value still change?"),
        ("own value", "Why ask for Ann, if it wants Bob?"),
        ("what if that message is lost", "What if a message is lost?"),
        ("lost", "What if a message is lost?"),
        ("client crashes", "What if a client gets no answer?"),
        ("redirect to leader", "Which server must a client ask?"),
        (
            "how can Paxos work without writing to disk",
            "What must be on disk?",
        ),
    ] {
        let mut screen = Screen::sandbox(Cluster::default());
        screen.press("f").app.paste(typed);
        let Layer::Picker(list) = screen.app.top_layer() else {
            unreachable!()
        };
        assert!(
            list.entries
                .iter()
                .take(3)
                .any(|entry| entry.label == title),
            "{typed}:\n{}",
            screen.text()
        );
    }
}

/// What students ask, and which question must come first.
const LIVE: &str = include_str!("live_questions.txt");

#[test]
fn the_question_that_is_meant_comes_first() {
    let mut wrong = Vec::new();
    let mut asked = (String::new(), lecture(1, "f"));
    for line in LIVE.lines().skip(1) {
        let [moment, typed, title] = *line.split('|').map(str::trim).collect::<Vec<_>>() else {
            panic!("{line}")
        };
        if asked.0 != moment {
            let (page, pressed) = moment.split_once(' ').unwrap_or((moment, ""));
            let screen = lecture(page.parse().unwrap(), &format!("{pressed} f"));
            asked = (moment.to_owned(), screen);
        }
        let first = first_question(&mut asked.1, typed);
        if first != title {
            wrong.push(format!("{moment}, {typed}: {first}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// What stands first once this is typed.
fn first_question(screen: &mut Screen, typed: &str) -> String {
    screen.app.set_input_text(typed);
    let Layer::Picker(list) = screen.app.top_layer() else {
        panic!("no list:\n{}", screen.text())
    };
    if list.title.starts_with("No close match") {
        return "nothing".to_owned();
    }
    list.entries[0].label.clone()
}

#[test]
fn no_two_questions_have_the_same_title() {
    let mut titles = BTreeSet::new();
    let pages = built_in_lessons().iter().flat_map(|lesson| &lesson.pages);
    for page in pages.filter(|page| page.is_faq_entry()) {
        assert!(titles.insert(&page.title.text), "{}", page.title.text);
    }
}

#[test]
fn is_it_chosen_is_answered_for_this_very_moment() {
    let mut screen = Screen::sandbox(Cluster::default());
    screen.press("f").app.paste("is it chosen");
    screen.shows("No, nothing is chosen yet.").press("esc");
    for step in [
        "request C0 put k v",
        "deliver C0>R0",
        "elect L0",
        "deliver all",
    ] {
        screen.enter(":", step);
    }
    screen.press("f").app.paste("is it chosen");
    screen.shows("Yes: A for slot 1.");
}

#[test]
fn whatever_is_typed_some_question_is_offered() {
    let mut screen = Screen::home(Vec::new());
    screen.press("f").app.paste("xyzzy");
    screen.shows("Perhaps one of these").press("enter");
    assert!(screen.app.layers().len() == 2 && !matches!(screen.app.top_layer(), Layer::Picker(_)));
}

/// A sandbox after these keys and steps.
fn sandbox_after(steps: &[&str]) -> Screen {
    let mut screen = Screen::sandbox(Cluster::default());
    for step in steps {
        screen.enter(":", step);
    }
    screen
}

#[test]
fn whoever_names_a_leader_or_a_command_gets_an_answer_about_it() {
    let leads = ["request C0 put k v", "elect L0", "deliver all"];
    let is_down = ["elect L0", "deliver all", "crash L1"];
    for (steps, typed, answer) in [
        (&leads[..], "L0 leads", "Yes: L0 leads already."),
        (
            &leads,
            "A is chosen for slot 1",
            "Yes: A is chosen for slot 1 already.",
        ),
        (&is_down, "L1 leads", "Not while L1 is down."),
        (
            &is_down,
            "A is chosen for slot 1",
            ": A is chosen for slot 1",
        ),
        (
            &["request C0 put k v"],
            "B is chosen for slot 1",
            ": B is chosen for slot 1",
        ),
    ] {
        let mut screen = sandbox_after(steps);
        let typed = format!("Can it happen that {typed}?");
        screen.press("f").app.paste(&typed);
        screen.press("enter").shows(answer);
    }
}

#[test]
fn clients_are_not_said_to_fail() {
    let mut screen = sandbox_after(&[]);
    screen.press("f").app.paste("What if C0 fails?");
    assert!(!screen.text().contains("C0 asks"), "{}", screen.text());
}

/// The first run that is found by chance is seldom the shortest one.
#[test]
fn a_leader_is_elected_in_as_few_steps_as_possible() {
    let mut screen = sandbox_after(&[
        "request C0 put k v",
        "elect L0",
        "deliver L0>A0 p1a(0.0)",
        "deliver L0>A1 p1a(0.0)",
        "rule bugs +amnesia",
        "restart A0",
        "rule bugs -amnesia",
    ]);
    screen
        .press("f")
        .choose("L1 leads")
        .shows("Yes, after 5 steps: L1 leads");
}

#[test]
fn no_search_is_needed_where_a_leader_reaches_no_majority() {
    let mut screen = sandbox_after(&[
        "request C0 put k v",
        "rule bugs +amnesia",
        "restart A0",
        "rule bugs -amnesia",
        "crash A1",
        "crash A2",
    ]);
    screen
        .press("f")
        .choose("L1 leads")
        .shows("Not while A1 and A2 are down: L1 reaches no majority");
}

#[test]
fn what_is_said_to_help_does() {
    let mut screen = sandbox_after(&[
        "elect L0",
        "deliver all",
        "request C0 put k v",
        "crash L0",
        "crash L1",
        "deliver all",
    ]);
    screen.shows("L0 comes back");
}

fn lecture(page: usize, pressed: &str) -> Screen {
    let mut lecture = LessonScreen::new(&lesson("lecture")).unwrap();
    assert!(lecture.go_to_page(page));
    let mut screen = Screen::of(Layer::Lesson(lecture));
    screen.press(pressed);
    screen
}

#[test]
fn one_q_takes_an_answer_away_and_leaves_the_page() {
    let mut screen = lecture(2, "space space space space");
    let page = screen.page();
    // The page answers the first one itself. The others lie over it.
    for typed in ["is it chosen already", "why a majority", "A2 dies"] {
        screen.enter("f", typed).press("q");
        assert_eq!(screen.moment().page, 2, "{typed}");
    }
    screen.press("f esc");
    assert_eq!(screen.page(), page);
}

#[test]
fn where_a_rule_is_broken_no_answer_relies_on_it() {
    let mut screen = lecture(14, "");
    screen.press("f").app.paste("can bob get the seat");
    screen.shows("But a rule is broken").press("esc");
    screen.press(&"page-down ".repeat(6)).shows("Sold twice");
    screen.enter("f", "can a chosen value change");
    screen.shows("slot 1 has both Ann and Bob.");
}

#[test]
fn before_a_vote_nothing_says_what_is_chosen() {
    let mut screen = lecture(17, "f");
    screen.app.paste("is it chosen already");
    screen.shows("First answer the question");
    // Nor in what is tried there.
    screen.press("esc L0 f").app.paste("is it chosen already");
    screen.shows("First answer the question");
    screen.press("esc f").app.paste("acceptor lies");
    screen.shows("What if an acceptor lies?");
}

#[test]
fn after_a_loss_space_leads_to_a_decision() {
    let mut screen = lecture(2, "space");
    screen.enter("f", "lost").shows("Lost: ");
    screen.press("space space space space space");
    screen.press("f").app.paste("is it chosen already");
    screen.shows("Yes: Ann for slot 1.");
}
