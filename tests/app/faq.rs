//! Finding and opening answers in the FAQ.

use paxoscope::app::{FilterMatchQuality, Overlay, Picker};
use paxoscope::protocol::Cluster;
use paxoscope::syntax::Lesson;

use crate::common::screen::Session;

/// A query may list this many entries, so that all of them are in view.
const MAX_MATCHES: usize = 12;
/// The expected entry must be among this many.
const MAX_RANK: usize = 5;

fn sandbox() -> Session {
    Session::sandbox(Cluster::default())
}

fn search(query: &str) -> Session {
    let mut session = sandbox();
    session.press("/").app.paste(query);
    session
}

fn picker(session: &Session) -> &Picker {
    let Some(Overlay::Picker(picker)) = session.app.overlay() else {
        panic!("the FAQ is not open:\n{}", session.text())
    };
    picker
}

fn listed(session: &Session) -> Vec<String> {
    let entries = picker(session).visible_entries().into_iter();
    entries.map(|entry| entry.label.clone()).collect()
}

#[test]
fn keyword_search_ranks_the_expected_entry_near_the_top() {
    let mut misses = Vec::new();
    for line in include_str!("faq_queries.txt").lines() {
        if line.starts_with('#') {
            continue;
        }
        let (query, title) = line.split_once(" | ").unwrap();
        let titles = listed(&search(query.trim()));
        let is_near_top = titles.iter().take(MAX_RANK).any(|listed| listed == title);
        if !is_near_top || titles.len() > MAX_MATCHES {
            misses.push(format!("{query}: expected {title:?}, but got {titles:?}"));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn query_without_matches_shows_all_topics() {
    let mut session = search("could my toaster take part in an election");
    session
        .shows("No match")
        .shows("Basics and terminology")
        .shows("Implementing Paxos");
    assert!(picker(&session).selected_entry().unwrap().is_folder());
}

#[test]
fn two_word_query_without_matches_falls_back_to_the_rarer_word() {
    let mut session = search("leader byzantine");
    assert_eq!(
        picker(&session).filter_match_quality(),
        FilterMatchQuality::PartialMatches
    );
    assert_eq!(listed(&session), ["What if a node lies?"]);
    session.shows("Only one of the two words matches");
}

#[test]
fn opening_a_topic_lists_its_questions_and_closes_the_previous_topic() {
    let question = "Why does Paxos need a majority?".to_owned();
    let mut session = search("");
    assert!(!listed(&session).contains(&question));
    session.pick("Quorums");
    assert!(listed(&session).contains(&question));
    session.pick("Network faults");
    assert!(!listed(&session).contains(&question));
    session.press("down enter");
    assert_eq!(
        session.frame().page_spec().title.as_str(),
        "What if a message is lost?"
    );
}

#[test]
fn answer_plays_to_its_end_and_returns_to_the_page() {
    let mut session = Session::pages(r#"Page(title: "My page", say: "Text.")"#);
    let page = session.text();
    session.enter("/", "amnesia").shows("It must not rejoin");
    for _ in 0..30 {
        if session.text().contains("Agreement is violated") {
            break;
        }
        session.press("space");
    }
    session.shows("Agreement is violated").press("space");
    assert_eq!(session.text(), page);
}

#[test]
fn leaving_an_answer_returns_to_the_run() {
    let mut session = sandbox();
    session
        .press("space space")
        .enter("/", "livelock")
        .press("q");
    assert_eq!(session.run_tree().step_number(), 2);
}

#[test]
fn questions_related_to_the_page_come_first() {
    let title = "What is a leader lease?";
    let page = format!(r#"Page(title: "My page", say: "Text.", related_questions: ["{title}"])"#);
    let mut session = Session::pages(&page);
    session.press("/").shows("About this page");
    assert_eq!(listed(&session)[0], title);
}

#[test]
fn chosen_commands_entry_reflects_the_current_state() {
    let mut session = search("chosen yet");
    session.press("enter").shows("Not yet");
    session.enter(":", "propose L0 1 Put x 1; elect L0; deliver all");
    session.enter("/", "chosen yet").shows("Yes: A for slot 1.");
}

#[test]
fn chosen_commands_are_hidden_until_the_question_is_answered() {
    let mut session = Session::pages(
        r#"Page(
            title: "Predict",
            setup: ["propose L0 1 Put x 1; elect L0; deliver all"],
            kind: Question(
                ask: "Is A chosen?",
                right: (text: "It is", why: "Right."),
                wrong: [(text: "No", why: "It is.")],
                hides_chosen: true,
            ),
        )"#,
    );
    session
        .enter("/", "chosen yet")
        .shows("Answer the question on this page first.");
}

#[test]
fn leader_can_be_crashed_from_the_faq() {
    let mut session = sandbox();
    session
        .enter(":", "elect L0; deliver all")
        .enter("/", "leader crashes");
    let leader = "L0".parse().unwrap();
    assert!(!session.run_tree().world().is_up(leader));
}

/// Opens a lesson whose second page is an FAQ entry with `fields`, and looks that entry up.
fn open_custom_answer(fields: &str) -> Session {
    let mut session = Session::pages(&format!(
        r#"Page(title: "My page", say: "Text.", setup: ["elect L0"]),
        Page(title: "Why zebras?", faq: (topic: "Zoo", keywords: ["zebra"]), {fields})"#
    ));
    let lesson = Lesson::clone(&session.frame().lesson);
    session.app.library.add_custom_lesson(lesson);
    session.enter("/", "zebra");
    session
}

#[test]
fn answer_without_text_opens_and_closes_at_either_end() {
    for key in ["space", "left"] {
        let mut session = open_custom_answer("");
        session.shows("Why zebras?");
        assert_eq!(session.frame().run.step_number(), 1);
        session.press(key).shows("My page");
    }
}

#[test]
fn faq_entry_with_a_quiz_shows_feedback_before_closing() {
    let mut session = open_custom_answer(
        r#"kind: Question(
            ask: "Are they striped?",
            right: (text: "Yes", why: "In black and white."),
            wrong: [(text: "No", why: "Look again.")],
        )"#,
    );
    let labels = session.frame().choice_labels();
    let digit = 1 + labels.iter().position(|&label| label == "Yes").unwrap();
    session
        .press(&digit.to_string())
        .shows("Correct. In black and white.");
    session.press("space").shows("My page");
}
