//! Tests of the FAQ, a lesson with one page per entry. If an entry claims that something cannot
//! happen, the model checker searches for it.

use std::collections::BTreeSet;

use paxoscope::engine::checker::{BreadthFirstSearch, Goal, Query, SearchOutcome};
use paxoscope::engine::syntax::parse_ron;
use paxoscope::lesson::{LessonFrame, built_in_lessons, frames_for_page, lesson_frames};

use crate::common::screen::lesson;
use crate::engine::checker::stateright_model::parse_budget;
use crate::scaled_case_count;

/// An outcome that an FAQ entry says can no longer happen after its example run.
struct ImpossibleOutcome {
    title: &'static str,
    /// The outcome, as a predicate to search for.
    goal: &'static str,
    /// What the search may do besides delivering messages: `elect=1` allows one election.
    budget: &'static str,
}

const IMPOSSIBLE_OUTCOMES: [ImpossibleOutcome; 11] = [
    impossible("When is a command chosen?", "Chosen(1, B)", "elect=1"),
    impossible("Why not use the most reported command?", "Chosen(1, A)", ""),
    impossible("Why is Paxos safe?", "Chosen(1, B)", "elect=1"),
    impossible("Why does pmax pick the highest ballot?", "Chosen(1, A)", "elect=1"),
    impossible("Can an acceptor accept two commands?", "Chosen(1, A)", "drop=1"),
    impossible("Can two leaders be active at once?", "Chosen(1, A)", "drop=1"),
    impossible("Why not wait for all the acceptors?", "Chosen(1, _)", "elect=2"),
    impossible("Why is the number of acceptors odd?", "Chosen(1, _)", "elect=2"),
    impossible("Can a quorum be smaller than a majority?", "Chosen(1, B)", ""),
    impossible("What if the leader crashes?", "Chosen(1, B)", "elect=1"),
    impossible("Must an acceptor keep every pvalue?", "Chosen(1, B)", "elect=1"),
];

const fn impossible(
    title: &'static str,
    goal: &'static str,
    budget: &'static str,
) -> ImpossibleOutcome {
    ImpossibleOutcome { title, goal, budget }
}

/// Each search stops at a limit on states, so this is not a proof. The limit is higher in a release
/// build, and the environment variable `ROUNDS` multiplies it.
#[test]
fn outcomes_described_as_impossible_are_not_reached() {
    let frames = lesson_frames(&lesson("faq")).unwrap();
    for ImpossibleOutcome { title, goal, budget } in IMPOSSIBLE_OUTCOMES {
        let last_frame = frames.iter().rfind(|frame| frame.page_spec().title.as_str() == title);
        let start = last_frame.expect(title).run.state();
        let query = Query {
            budget: parse_budget(budget),
            max_states: Some(scaled_case_count(10_000) as usize),
            goal: Goal::Predicate(parse_ron("", goal).unwrap()),
        };
        let result = BreadthFirstSearch::new(start, query).run_to_completion();
        assert!(!matches!(result, SearchOutcome::Found { .. }), "{title}: {result:?}");
    }
}

#[test]
fn command_of_a_superseded_leader_can_be_chosen_in_a_later_ballot() {
    let frames = lesson_frames(&lesson("faq")).unwrap();
    let title = "Can two leaders be active at once?";
    let last_frame = frames.into_iter().rfind(|frame| frame.page_spec().title.as_str() == title);
    let mut run = last_frame.unwrap().run;
    run.apply_line("elect L1; deliver L1>A0 p1a(0.1); phase1 L1 A0 A1; phase2 L1 A0 A1").unwrap();
    let goal = Goal::Predicate(parse_ron("", "Chosen(1, A)").unwrap());
    assert!(goal.is_reached_in(run.state()));
}

#[test]
fn entries_have_distinct_titles_and_their_runs_have_assertions() {
    let pages = built_in_lessons().iter().flat_map(|lesson| &lesson.pages);
    let mut titles = BTreeSet::new();
    for page in pages.filter(|page| page.is_faq_entry()) {
        let title = &page.title;
        assert!(titles.insert(title.as_str()), "{title} appears twice");
        assert!(
            super::main_actions_of(page).is_empty() || !page.expect.is_empty(),
            "{title} asserts nothing"
        );
    }
}

#[test]
fn page_on_its_own_shows_the_same_runs_as_in_its_lesson() {
    let content = |frame: &LessonFrame| (frame.text.clone(), frame.run.action_lines_after_step(0));
    for lesson in [lesson("faq"), lesson("preemption")] {
        let frames = lesson_frames(&lesson).unwrap();
        for page_frames in frames.chunk_by(|frame, next| frame.page == next.page) {
            // Within its lesson, an FAQ entry begins with an extra frame that shows only its title.
            let title_frame_count = usize::from(page_frames[0].page_spec().is_faq_entry());
            let expected: Vec<_> = page_frames[title_frame_count..].iter().map(content).collect();
            let alone = frames_for_page(&lesson, page_frames[0].page).unwrap();
            assert_eq!(alone.iter().map(content).collect::<Vec<_>>(), expected);
        }
    }
}

/// The FAQ's menu previews an entry's text without its run, so "here" would refer to nothing.
#[test]
fn entry_texts_do_not_refer_to_their_runs() {
    for page in &lesson("faq").pages {
        for phrase in ["this example", "This example", "Here,", "Here "] {
            assert!(!page.say.contains(phrase), "{}: {phrase}", page.title);
        }
    }
}

/// A search leads to the same entry from opposite questions, such as "Can a quorum be smaller than
/// a majority?" and "Do quorums have to be majorities?". A Yes or No would be wrong for one of them.
#[test]
fn no_answer_opens_with_a_yes_or_no() {
    const REPLIES: [&str; 7] = ["Yes", "No", "Not", "Never", "Usually", "Sometimes", "Only"];
    for page in &lesson("faq").pages {
        let first_word = page.say.split([' ', ',', '.', ':']).next().unwrap();
        assert!(!REPLIES.contains(&first_word), "{}: {first_word}", page.title);
    }
}
