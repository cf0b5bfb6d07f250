//! Finding and opening entries of the FAQ, which `/` opens.

use itertools::Itertools;
use paxoscope::engine::protocol::Cluster;
use paxoscope::lesson::FrameKind;
use paxoscope::tui::app::{GLOSSARY, Overlay, Picker};

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::slide;

/// An entry is "near the top" if it is among this many first results.
const MAX_RANK: usize = 3;

fn sandbox() -> Tui {
    Tui::sandbox(Cluster::default())
}

fn search(query: &str) -> Tui {
    let mut tui = sandbox();
    tui.press("/").paste(query);
    tui
}

fn picker(tui: &Tui) -> &Picker {
    let Some(Overlay::Picker(picker)) = tui.app.overlay() else {
        panic!("the FAQ is not open:\n{}", tui.text())
    };
    picker
}

fn listed(tui: &Tui) -> Vec<String> {
    picker(tui).visible_entries().into_iter().map(|entry| entry.label.clone()).collect()
}

/// Describes each `query | title` line of `table` whose entry is not listed near the top.
fn misses(table: &str) -> Vec<String> {
    let mut tui = search("");
    let mut misses = Vec::new();
    for line in table.lines().filter(|line| !line.starts_with('#')) {
        let (query, title) = line.split_once(" | ").unwrap();
        tui.app.set_input_text(query);
        let mut titles = listed(&tui);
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
fn at_least_16_of_20_full_sentence_questions_rank_their_entry_near_the_top() {
    let misses = misses(include_str!("faq_questions.txt"));
    assert!(misses.len() <= 4, "{}", misses.join("\n"));
}

#[test]
fn student_questions_rank_their_entry_near_the_top() {
    let misses = misses(include_str!("faq_student_questions.txt"));
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn questions_in_the_words_of_the_lecture_list_their_entry_first() {
    let mut tui = search("");
    for line in include_str!("faq_lecture_questions.txt").lines().skip(1) {
        let (query, title) = line.split_once(" | ").unwrap();
        tui.app.set_input_text(query);
        assert_eq!(listed(&tui)[0], title, "{query}");
    }
}

#[test]
fn obvious_questions_list_an_entry_that_answers_them_first() {
    let mut tui = search("");
    let mut misses = Vec::new();
    for line in include_str!("faq_obvious_questions.txt").lines().skip(1) {
        let (query, titles) = line.split_once(" | ").unwrap();
        tui.app.set_input_text(query);
        let first = listed(&tui).remove(0);
        if !titles.split(" | ").contains(&first.as_str()) {
            misses.push(format!("{query}: expected {titles:?}, but got {first:?}"));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
fn question_with_the_significant_words_of_a_title_or_phrasing_lists_its_entry_first() {
    for (query, title) in [
        ("what happens if an acceptor crashes", "What if an acceptor crashes?"),
        ("crashed acceptors", "What if an acceptor crashes?"),
        ("why is it safe", "Why is Paxos safe?"),
        ("is a proposer the same as a leader", "What does each role do?"),
    ] {
        assert_eq!(listed(&search(query))[0], title, "{query}");
    }
}

#[test]
fn every_title_and_phrasing_lists_its_entry_first() {
    let mut tui = search("");
    for page in &lesson("faq").pages {
        let Some(listing) = &page.faq else { continue };
        for query in listing.phrasings.iter().chain([&page.title]) {
            tui.app.set_input_text(query);
            assert_eq!(listed(&tui)[0], page.title.as_str(), "{query}");
        }
    }
}

/// Returns the title of the entry that defines `term`.
fn title_of_definition(term: &str) -> &'static str {
    match term {
        "replica" | "leader" | "acceptor" | "proposer" | "role" => "What does each role do?",
        "slot" | "ballot" | "pvalue" => "How do slots, ballots and pvalues differ?",
        "scout" | "commander" => "What are scouts and commanders?",
        "p1a" | "p1b" | "p2a" | "p2b" | "prepare" | "accept" => {
            "What do p1a, p1b, p2a and p2b mean?"
        }
        "ballot_num" | "accepted" => "What are ballot_num and accepted?",
        "active" | "proposals" => "What are a leader's active and proposals?",
        "adopted" => "How is a leader elected?",
        "vote" | "chosen" | "decided" | "decision" => "When is a command chosen?",
        "pmax" => "Why does pmax pick the highest ballot?",
        "preempted" | "preemption" => "What happens when a leader is preempted?",
        "log" => "What are the log and the state machine?",
        "commit" => "Why is phase 2 needed?",
        "quorum" => "Glossary: quorum",
        "agreement" => "Glossary: agreement",
        _ => panic!("add the entry that defines {term:?}"),
    }
}

#[test]
fn question_about_one_term_lists_its_definition_first() {
    let faq = lesson("faq");
    let listings = faq.pages.iter().filter_map(|page| page.faq.as_ref());
    let in_faq = listings.flat_map(|listing| &listing.defines).map(|term| term.as_str());
    let in_faq = in_faq.collect_vec();
    assert!(in_faq.iter().all_unique(), "{in_faq:?}");
    let in_glossary = GLOSSARY.iter().flat_map(|(terms, _)| terms.split(", "));
    let terms = in_glossary.filter(|term| !term.contains(' ')).chain(in_faq).chain(["pvalue"]);

    let mut tui = search("");
    for term in terms.unique() {
        let plural = format!("{}s", term.trim_end_matches('s'));
        for query in [
            term.to_owned(),
            format!("What is a {term}?"),
            format!("what are {plural}"),
            format!("whats a {term}"),
            format!("define {term}"),
            format!("definition of {term}"),
            format!("explain {plural}"),
            format!("what exactly does {term} mean"),
            format!("how do {plural} work"),
        ] {
            tui.app.set_input_text(&query);
            assert_eq!(listed(&tui)[0], title_of_definition(term), "{query}");
        }
    }
}

#[test]
fn beginning_of_a_title_ranks_above_a_definition() {
    for (query, title) in [
        ("can it happen that A is chosen", "Can it happen that A is chosen"),
        ("how is a leader", "How is a leader elected?"),
        ("what if a p1b", "What if a p1b arrives late?"),
        ("what exactly does an acceptor", "What exactly does an acceptor promise?"),
    ] {
        let mut tui = slide(20, 1);
        let first = listed(tui.press("/").paste(query)).remove(0);
        assert!(first.starts_with(title), "{query}: {first}");
    }
}

#[test]
fn word_with_one_typo_finds_the_same_entries_as_the_correct_word() {
    for (typed, meant) in [
        ("preemted", "preempted"),
        ("what is an accpetor?", "what is an acceptor?"),
        ("what if the leader crashess now", "what if the leader crashes now"),
        ("Why do we need a MAJIRITY", "why do we need a majority"),
        ("defien slot", "define slot"),
        ("whats the diffrence between this and raft", "whats the difference between this and raft"),
    ] {
        assert_eq!(listed(&search(typed)), listed(&search(meant)), "{typed}");
    }
}

#[test]
fn short_words_and_contractions_are_not_corrected() {
    search("rfat").shows("No match");
    assert_eq!(listed(&search("doesnt lease")), listed(&search("lease")));
}

#[test]
fn list_of_bugs_does_not_correct_typos() {
    sandbox().press("!").paste("timer").shows("No match");
}

#[test]
fn preview_of_an_entry_starts_with_its_title() {
    let text = search("What is a master lease?").text();
    let pane: Vec<&str> = text
        .lines()
        .filter_map(|line| line.split_once('│'))
        .map(|(_, detail)| detail.trim())
        .collect();
    assert_eq!(pane[..2], ["What is a lease?", ""], "{text}");
    assert!(pane[2].starts_with("A majority"), "{text}");
}

#[test]
fn question_about_an_open_slot_finds_the_entry_on_minority_votes() {
    let titles = listed(&search("can a different command still be chosen?"));
    assert_eq!(titles[0], "What if only a minority accepts a command?");
}

#[test]
fn comparison_finds_the_entry_on_its_two_terms() {
    for (query, title) in [
        ("ballot vs slot", "How do slots, ballots and pvalues differ?"),
        ("leader vs replica", "What does each role do?"),
        ("chosen vs decided", "When is a command chosen?"),
        ("paxos vs raft", "How does Raft differ from Paxos?"),
    ] {
        assert_eq!(listed(&search(query))[0], title, "{query}");
    }
}

#[test]
fn question_with_the_word_done_submit_or_result_finds_the_entry_that_it_means() {
    for (query, title) in [
        ("why is my lesson not done", "How do I get a hint, or skip a task?"),
        ("why does my result say not done", "How do I get a hint, or skip a task?"),
        ("how is leader election done", "How is a leader elected?"),
        ("how is reconfiguration done", "How do I add, remove or replace a node?"),
        ("how do i submit a command", "How do I control the sandbox?"),
        ("how do i submit my homework", "How do I hand in my result?"),
        ("how do i see my result", "How do I hand in my result?"),
        ("erase my result", "How do I take a lesson again?"),
    ] {
        assert_eq!(listed(&search(query))[0], title, "{query}");
    }
}

#[test]
fn only_the_best_few_matches_are_listed() {
    assert_eq!(listed(&search("leader")).len(), 8);
    assert_eq!(listed(&search("Byzantine leader")), ["What if a node lies?"]);
}

#[test]
fn good_and_poor_matches_have_the_same_heading() {
    for query in ["lease", "Does my landlord allow a toaster under the lease?"] {
        let mut tui = search(query);
        tui.shows("Closest matches").shows("What is a lease?");
        tui.app.set_input_text("");
        tui.shows("Type a question");
    }
}

#[test]
fn general_entry_ranks_above_the_offer_to_try_the_fault_in_this_run() {
    let mut tui = sandbox();
    tui.enter(":", "elect L0; deliver all").press("/");
    tui.paste("leader crashes");
    assert_eq!(listed(&tui)[0], "What if the leader crashes?");
}

#[test]
fn synonyms_such_as_proposer_and_learner_find_the_matching_entries() {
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
fn legend_glossary_and_lessons_are_searchable_but_not_listed_for_browsing() {
    let mut tui = search("");
    let browsed = listed(&tui);
    for (query, label) in [
        ("what does A? mean", "Legend: A (A) A? -A-"),
        ("⊘", "Legend: ⊘ lost"),
        ("what is ballot_num", "Glossary: ballot_num"),
        ("lesson on garbage collection", "Lesson: Garbage collection"),
        ("which timers do I need", "Page: Every process that waits needs a timer"),
        ("what does the ▾ mean", "Legend: 2▾ L1→A0 p2a"),
        ("is ballot 1.0 > 0.1?", "How are ballots compared?"),
        (">=", "Can an acceptor vote without a p1a?"),
    ] {
        tui.app.set_input_text(query);
        let titles = listed(&tui);
        assert!(titles.iter().take(2).any(|title| title == label), "{query}: {titles:?}");
        assert!(!browsed.contains(&label.to_owned()));
    }
}

#[test]
fn legend_entry_opens_the_help_and_page_entry_opens_its_lesson() {
    let mut tui = sandbox();
    tui.enter("/", "⊘").shows("Legend").shows("reverse video");
    tui.press("esc").enter("/", "Page: The scout");
    assert_eq!(tui.frame().lesson.id, "leader-election");
}

#[test]
fn query_without_matches_shows_all_topics() {
    let mut tui = search("What about my toaster?");
    tui.shows("No match").shows("Basics and terminology").shows("Implementing Paxos");
    assert!(picker(&tui).selected_entry().unwrap().is_folder());
}

#[test]
fn one_known_word_is_enough_for_a_match() {
    let tui = search("Could my toaster be Byzantine?");
    assert_eq!(listed(&tui), ["What if a node lies?"]);
}

#[test]
fn opening_a_topic_lists_its_questions_and_closes_the_previous_topic() {
    let question = "Why does Paxos need a majority?".to_owned();
    let mut tui = search("");
    assert!(!listed(&tui).contains(&question));
    tui.pick("Quorums");
    assert!(listed(&tui).contains(&question));
    tui.pick("Network faults");
    assert!(!listed(&tui).contains(&question));
    tui.press("down enter");
    assert_eq!(tui.frame().page_spec().title.as_str(), "What if a message is lost?");
}

#[test]
fn entry_plays_to_its_end_and_returns_to_the_page() {
    let mut tui = Tui::pages(r#"Page(title: "My page", say: "Text.")"#);
    let page = tui.text();
    tui.enter("/", "amnesia").shows("lost its disk must not rejoin");
    for _ in 0..30 {
        if tui.text().contains("Agreement is violated") {
            break;
        }
        tui.press("space");
    }
    tui.shows("Agreement is violated").press("space");
    assert_eq!(tui.text(), page);
}

#[test]
fn leaving_an_entry_returns_to_the_run() {
    let mut tui = sandbox();
    tui.press("space space").enter("/", "livelock").press("q");
    assert_eq!(tui.run_tree().step_number(), 2);
}

#[test]
fn questions_related_to_the_page_come_first() {
    let title = "What is a lease?";
    let page = format!(r#"Page(title: "My page", say: "Text.", related_questions: ["{title}"])"#);
    let mut tui = Tui::pages(&page);
    tui.press("/").shows("About this page");
    assert_eq!(listed(&tui)[0], title);
}

#[test]
fn chosen_commands_entry_reflects_the_current_state() {
    let mut tui = search("chosen yet");
    tui.press("enter").shows("Not yet");
    tui.enter(":", "propose L0 1 Put x 1; elect L0; deliver all");
    tui.enter("/", "chosen yet").shows("Is anything chosen yet? Yes: A for slot 1.");
}

#[test]
fn chosen_commands_are_hidden_until_the_question_is_answered() {
    let mut tui = Tui::pages(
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
    assert!(!tui.text().contains("A is chosen"));
    tui.enter("/", "chosen yet").shows("Answer the question on this page first.");
    tui.press("page-down").shows("A is chosen");
}

#[test]
fn leader_can_be_crashed_from_the_faq() {
    let mut tui = sandbox();
    tui.enter(":", "elect L0; deliver all").enter("/", "What if the leader crashes now");
    let leader = "L0".parse().unwrap();
    assert!(!tui.run_tree().world().is_up(leader));
}

/// Opens a lesson whose second page is an FAQ entry with `fields`, and looks that entry up.
fn open_custom_entry(fields: &str) -> Tui {
    let mut tui = Tui::pages(&format!(
        r#"Page(title: "My page", say: "Text.", setup: ["elect L0"]),
        Page(title: "Why zebras?", faq: (topic: "Zoo", keywords: ["zebra"]), {fields})"#
    ));
    let source = tui.frame().lesson.source().to_owned();
    tui.app.open_file_contents("test.ron", &source).unwrap();
    tui.enter("/", "zebra");
    tui
}

#[test]
fn entry_without_text_opens_and_closes_on_a_step_in_either_direction() {
    for key in ["space", "left"] {
        let mut tui = open_custom_entry("");
        tui.shows("Why zebras?");
        assert_eq!(tui.frame().run.step_number(), 1);
        tui.press(key).shows("My page");
    }
}

#[test]
fn faq_entry_with_a_quiz_shows_feedback_before_closing() {
    let mut tui = open_custom_entry(
        r#"kind: Question(
            ask: "Are they striped?",
            right: (text: "Yes", why: "In black and white."),
            wrong: [(text: "No", why: "Look again.")],
        )"#,
    );
    let FrameKind::Question(choices) = &tui.frame().kind else {
        panic!("no question is open:\n{}", tui.text())
    };
    let digit = 1 + choices.iter().position(|choice| choice.is_correct).unwrap();
    tui.press(&digit.to_string()).shows("✓ RIGHT").shows("In black and white.");
    tui.press("space").shows("My page");
}

#[test]
fn common_questions_in_a_students_words_list_their_entry_first() {
    let questions = [
        ("why majority", "Why does Paxos need a majority?"),
        ("which ballot should I use after a rejection", "What happens when a leader is preempted?"),
        ("why do we need two phases", "Why is phase 1 needed?"),
        ("what do I write to disk", "What must be in stable storage?"),
        ("can there be two leaders", "Can two leaders be active at once?"),
        ("why highest ballot", "Why does pmax pick the highest ballot?"),
        ("my leaders keep interrupting each other", "Can leaders preempt each other forever?"),
        ("how many servers can die", "How many failures can Paxos tolerate?"),
        ("can paxos get stuck?", "Can leaders preempt each other forever?"),
        ("stuck on this task", "How do I get a hint, or skip a task?"),
        ("my log has a hole", "What if there is a gap in the log?"),
        ("same request executed twice", "Can a command be performed twice?"),
        ("exactly once", "Can a command be performed twice?"),
        ("may stall", "Can leaders preempt each other forever?"),
        ("can a wiped acceptor catch up", "What if an acceptor loses its disk?"),
        ("what do i put in p1b", "What do p1a, p1b, p2a and p2b mean?"),
        ("why give up after a single rejection", "Why concede after one rejection?"),
        ("why do we need rejections", "Are rejections needed at all?"),
        ("is one acceptor enough", "Why does Paxos need a majority?"),
        ("could two leaders have the same ballot", "How are ballot numbers kept unique?"),
        ("is slot 2 ever decided before slot 1?", "Can slots be decided out of order?"),
        ("what if my operation is not deterministic", "Must commands be deterministic?"),
        ("why doesnt p1a have a slot number", "Why can phase 1 be skipped for later slots?"),
        ("why do we need proposal numbers", "How are ballot numbers kept unique?"),
    ];
    let hits = questions.map(|(query, title)| (query, title, listed(&search(query)).remove(0)));
    let misses: Vec<_> = hits.iter().filter(|(_, title, first)| title != first).collect();
    assert!(misses.is_empty(), "{misses:#?}");
}

#[test]
fn first_hit_answers_three_common_questions() {
    for (query, answer) in [
        ("does the prepare message carry the value", "only a ballot"),
        ("can this happen", "Can the acceptors be in this state?"),
        ("why does Paxos work", "Why is Paxos safe?"),
    ] {
        let detail = picker(&search(query)).selected_detail();
        assert!(detail.contains(answer), "{query}: {detail}");
    }
}

#[test]
fn faq_crashes_the_leader_that_the_slide_shows() {
    let mut tui = slide(33, 1);
    tui.press("/").pick("What if the leader crashes now?");
    assert!(!tui.is_up("L0"));
}

#[test]
fn exact_title_is_listed_before_a_longer_one() {
    let mut tui = slide(31, 1);
    let entries = picker(tui.press("/")).permanent_entries();
    let questions = entries.iter().filter(|entry| entry.label.ends_with('?'));
    let titles = questions.map(|entry| entry.label.clone()).collect_vec();
    assert!(titles.iter().any(|title| title == "What if the leader crashes now?"));
    for title in titles {
        tui.app.set_input_text(&title);
        assert_eq!(listed(&tui)[0], title);
    }
}

#[test]
fn reach_question_on_the_home_screen_is_answered_for_the_default_cluster() {
    for (votes, answer) in [("A0 (1, x), A1 (2, y)", "Yes"), ("A0 (1, x), A1 (1, y)", "No")] {
        let mut tui = Tui::home(Vec::new());
        let verdict = tui.enter("/", &format!("reach {votes}")).verdict_or_error();
        assert!(verdict.starts_with(answer), "{verdict}");
    }
    let mut tui = Tui::home(Vec::new());
    tui.enter("/", "reach A7 (1, x)").shows(": reach A7 (1, x)");
    assert!(tui.app.was_last_input_refused());
}
