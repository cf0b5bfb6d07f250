//! Finding and opening answers in the FAQ.

use paxoscope::engine::protocol::Cluster;
use paxoscope::lesson::FrameKind;
use paxoscope::tui::app::{Overlay, Picker};

use crate::common::screen::{Session, lesson};

/// The expected entry must be among this many.
const MAX_RANK: usize = 3;

fn sandbox() -> Session {
    Session::sandbox(Cluster::default())
}

fn search(query: &str) -> Session {
    let mut session = sandbox();
    session.press("/").paste(query);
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

/// Describes each `query | title` line of `table` whose entry is not listed near the top.
fn misses(table: &str) -> Vec<String> {
    let mut session = search("");
    let mut misses = Vec::new();
    for line in table.lines().filter(|line| !line.starts_with('#')) {
        let (query, title) = line.split_once(" | ").unwrap();
        session.app.set_input_text(query);
        let mut titles = listed(&session);
        titles.truncate(MAX_RANK);
        if !titles.iter().any(|listed| listed == title) {
            misses.push(format!("{query}: expected {title:?}, but got {titles:?}"));
        }
    }
    misses
}

#[test]
fn keyword_search_ranks_the_expected_entry_near_the_top() {
    let misses = misses(include_str!("faq_queries.txt"));
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn at_least_16_of_20_whole_questions_rank_their_answer_near_the_top() {
    let misses = misses(include_str!("faq_questions.txt"));
    assert!(misses.len() <= 4, "{}", misses.join("\n"));
}

#[test]
fn student_questions_rank_their_answer_near_the_top() {
    let misses = misses(include_str!("faq_student_questions.txt"));
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn every_title_and_phrasing_lists_its_entry_first() {
    let mut session = search("");
    for page in &lesson("faq").pages {
        let Some(listing) = &page.faq else { continue };
        for query in listing.phrasings.iter().chain([&page.title]) {
            session.app.set_input_text(query);
            assert_eq!(listed(&session)[0], page.title.as_str(), "{query}");
        }
    }
}

#[test]
fn answer_is_shown_below_its_own_question() {
    let text = search("What is a master lease?").text();
    let pane = text.lines().filter_map(|line| line.split_once('│'));
    let pane: Vec<&str> = pane.map(|(_, detail)| detail.trim()).collect();
    assert_eq!(pane[..2], ["What is a lease?", ""], "{text}");
    assert!(pane[2].starts_with("A majority"), "{text}");
}

#[test]
fn question_about_an_open_slot_finds_the_entry_on_minority_votes() {
    let titles = listed(&search("can a different command still be chosen?"));
    assert_eq!(titles[0], "What if only a minority accepts a command?");
}

#[test]
fn only_the_best_few_matches_are_listed() {
    assert_eq!(listed(&search("leader")).len(), 8);
    assert_eq!(listed(&search("Byzantine leader")), ["What if a node lies?"]);
}

#[test]
fn good_and_poor_matches_have_the_same_heading() {
    for query in ["lease", "Does my landlord allow a toaster under the lease?"] {
        let mut session = search(query);
        session.shows("Nearest questions").shows("What is a lease?");
        session.app.set_input_text("");
        session.shows("Type a question");
    }
}

#[test]
fn general_answer_ranks_above_the_experiment_on_this_run() {
    let mut session = sandbox();
    session.enter(":", "elect L0; deliver all").press("/");
    session.paste("leader crashes");
    assert_eq!(listed(&session)[0], "What if the leader crashes?");
}

#[test]
fn terms_of_other_courses_find_the_entries_that_use_ours() {
    for (term, title) in [
        ("proposers", "Why have more than one leader?"),
        ("learner", "What if a replica crashes or falls behind?"),
        ("value", "Can a command be performed twice?"),
        ("prepare", "Can an acceptor vote without a p1a?"),
    ] {
        assert!(listed(&search(term)).contains(&title.to_owned()), "{term}");
    }
}

#[test]
fn marks_terms_and_lessons_are_found_but_not_listed_for_browsing() {
    let mut session = search("");
    let browsed = listed(&session);
    for (query, label) in [
        ("what does A? mean", "Legend: A  (A)  A?"),
        ("⊘", "Legend: ⊘ lost"),
        ("what is ballot_num", "Glossary: ballot_num"),
        ("lesson on garbage collection", "Lesson: Garbage collection"),
        ("which timers do I need", "Page: Every process that waits needs a timer"),
        ("what does the ▾ mean", "Legend: 2▾ L1 p2a"),
        ("is ballot 1.0 > 0.1?", "How are ballots compared?"),
        (">=", "Can an acceptor vote without a p1a?"),
    ] {
        session.app.set_input_text(query);
        let titles = listed(&session);
        assert!(titles.iter().take(2).any(|it| it == label), "{query}: {titles:?}");
        assert!(!browsed.contains(&label.to_owned()));
    }
}

#[test]
fn definition_opens_the_help_and_a_lessons_page_opens_its_run() {
    let mut session = sandbox();
    session.enter("/", "⊘").shows("Legend").shows("reverse video");
    session.press("esc").enter("/", "Page: The scout");
    assert_eq!(session.frame().lesson.id, "leader-election");
}

#[test]
fn query_without_matches_shows_all_topics() {
    let mut session = search("What about my toaster?");
    session.shows("No match").shows("Basics and terminology").shows("Implementing Paxos");
    assert!(picker(&session).selected_entry().unwrap().is_folder());
}

#[test]
fn one_known_word_is_enough_for_a_match() {
    let session = search("Could my toaster be Byzantine?");
    assert_eq!(listed(&session), ["What if a node lies?"]);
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
    assert_eq!(session.frame().page_spec().title.as_str(), "What if a message is lost?");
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
    session.press("space space").enter("/", "livelock").press("q");
    assert_eq!(session.run_tree().step_number(), 2);
}

#[test]
fn questions_related_to_the_page_come_first() {
    let title = "What is a lease?";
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
    session.enter("/", "chosen yet").shows("Is anything chosen yet? Yes: A for slot 1.");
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
            ),
        )"#,
    );
    assert!(!session.text().contains("A is chosen"));
    session.enter("/", "chosen yet").shows("Answer the question on this page first.");
    session.press("page-down").shows("A is chosen");
}

#[test]
fn leader_can_be_crashed_from_the_faq() {
    let mut session = sandbox();
    session.enter(":", "elect L0; deliver all").enter("/", "What if the leader crashes now");
    let leader = "L0".parse().unwrap();
    assert!(!session.run_tree().world().is_up(leader));
}

/// Opens a lesson whose second page is an FAQ entry with `fields`, and looks that entry up.
fn open_custom_answer(fields: &str) -> Session {
    let mut session = Session::pages(&format!(
        r#"Page(title: "My page", say: "Text.", setup: ["elect L0"]),
        Page(title: "Why zebras?", faq: (topic: "Zoo", keywords: ["zebra"]), {fields})"#
    ));
    let source = session.frame().lesson.source().to_owned();
    _ = session.app.open_file_contents("test.ron", &source);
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
    let FrameKind::Question(choices) = &session.frame().kind else {
        panic!("no question is open:\n{}", session.text())
    };
    let digit = 1 + choices.iter().position(|it| it.is_correct).unwrap();
    session.press(&digit.to_string()).shows("Right. In black and white.");
    session.press("space").shows("My page");
}
