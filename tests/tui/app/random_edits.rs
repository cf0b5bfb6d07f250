//! Edits lessons at random, and checks what becomes of a student's work.
//!
//! The lessons are made from a few words, so many of their exercises look alike.

use std::collections::BTreeMap;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::lesson::format::{Lesson, source_for_students};
use paxoscope::lesson::{ExerciseContents, FirstAnswer, Help, LessonProgress};
use strum::VariantArray;

use crate::{assert_default_seeds_cover, full_case_count, seeds};

const WORDS: [&str; 6] = ["leader", "leaders", "quorum", "p1a", "p2a", "safe"];
const CHOICES: [&str; 6] = ["Yes", "Yes!", "No", "The leader", "The leaders", "Two acceptors"];
const RIGHT: &str = "right on the first try";
const WRONG: &str = "wrong on the first try";

/// A page, which is a task if it has no `choices`.
#[derive(Clone, Debug)]
struct Draft {
    /// Identifies the page across edits. The lesson's file doesn't have it.
    id: u64,
    title: String,
    /// A question's `ask`, or a task's solution.
    ask: String,
    /// The right choice comes first.
    choices: Vec<String>,
    goal: usize,
    /// The actions of a demo that precedes the page.
    earlier_actions: String,
    is_hidden: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, VariantArray)]
enum Edit {
    Retitle,
    Typos,
    Reword,
    ReplaceAsk,
    MoveKey,
    RewordKey,
    RewordWrongChoice,
    EarlierActions,
    HideOrShow,
    Move,
    Copy,
    Insert,
    Remove,
}

fn phrase(rng: &mut Rng) -> String {
    (0..2).map(|_| rng.pick(&WORDS).unwrap()).join(" ")
}

impl Draft {
    fn random(rng: &mut Rng) -> Self {
        let (id, first) = (rng.next_u64(), rng.next_below(CHOICES.len()));
        let count = *rng.pick(&[0, 2, 2, 3]).unwrap();
        Self {
            id,
            title: format!("{} {id}", phrase(rng)),
            ask: phrase(rng),
            choices: CHOICES
                .iter()
                .cycle()
                .skip(first)
                .take(count)
                .map(|&text| text.into())
                .collect(),
            goal: rng.next_below(2),
            earlier_actions: String::new(),
            is_hidden: false,
        }
    }

    fn to_ron(&self) -> String {
        let Self { title, ask, goal, earlier_actions, is_hidden, .. } = self;
        let mut choices = self.choices.iter().map(|text| format!(r#"(text: "{text}", why: ".")"#));
        let kind = match choices.next() {
            Some(right) => {
                format!(r#"Question(ask: "{ask}", right: {right}, wrong: [{}])"#, choices.join(","))
            }
            None => format!(r#"Task(goal: Active("L{goal}"), solution: ["{ask}"])"#),
        };
        format!(
            r#"Page(title: "Demo", kind: Demo(actions: ["{earlier_actions}"])),
            Page(title: "{title}", hidden: {is_hidden}, kind: {kind})"#
        )
    }
}

/// Makes one random edit, and returns its kind and the id of the page that it concerns.
fn edit_at_random(pages: &mut Vec<Draft>, rng: &mut Rng) -> (Edit, u64) {
    if pages.is_empty() {
        pages.push(Draft::random(rng));
        return (Edit::Insert, pages[0].id);
    }
    let edit = *rng.pick(Edit::VARIANTS).unwrap();
    let (index, other) = (rng.next_below(pages.len()), rng.next_below(pages.len()));
    let (page, unique) = (&mut pages[index], rng.next_u64());
    let id = page.id;
    match (edit, page.choices.as_mut_slice()) {
        (Edit::Retitle, _) => page.title = format!("{} {unique}", phrase(rng)),
        (Edit::Typos, choices) => {
            page.title = page.title.replace("quorum", "quorom");
            for text in choices {
                *text = text.replace("acceptors", "aceptors");
            }
        }
        (Edit::Reword, _) => page.ask += " it",
        (Edit::ReplaceAsk, _) => page.ask = phrase(rng),
        (Edit::MoveKey | Edit::RewordKey | Edit::RewordWrongChoice, []) => page.goal += 1,
        (Edit::MoveKey, choices) => choices.rotate_left(1),
        (Edit::RewordKey, [text, ..]) | (Edit::RewordWrongChoice, [.., text]) => {
            *text = format!("Slot {unique}");
        }
        (Edit::EarlierActions, _) => page.earlier_actions += "wait;",
        (Edit::HideOrShow, _) => page.is_hidden = !page.is_hidden,
        (Edit::Move, _) => pages.swap(index, other),
        (Edit::Copy, _) => {
            let copy = Draft { id: unique, title: format!("Copy {unique}"), ..page.clone() };
            pages.insert(other, copy);
        }
        (Edit::Insert, _) => {
            pages.insert(other, Draft::random(rng));
            return (edit, pages[other].id);
        }
        (Edit::Remove, _) => _ = pages.remove(index),
    }
    (edit, id)
}

/// Returns the lesson as a file and as a link.
fn versions(pages: &[Draft]) -> [Lesson; 2] {
    let pages = pages.iter().map(|page| page.to_ron() + ",").join("");
    let text =
        format!(r#"Lesson(format: 1, id: "w", title: "W", pages: [{pages} Page(title: "End")])"#);
    let file = Lesson::parse("w.ron", &text).unwrap();
    let link = Lesson::parse("link", &source_for_students(&file).unwrap()).unwrap();
    [file, link]
}

/// Returns the progress as it is saved after `lesson` has been opened.
fn opened(lesson: &Lesson, progress: &LessonProgress) -> LessonProgress {
    let matched = progress.matched_to(&ExerciseContents::all_in(lesson));
    LessonProgress::parse("saved", &matched.to_ron()).unwrap()
}

/// Returns the progress of a student who does most of the exercises.
fn random_work(pages: &[Draft], rng: &mut Rng) -> LessonProgress {
    let blank = LessonProgress { lesson: "w".to_owned(), ..LessonProgress::default() };
    let mut progress = opened(&versions(pages)[0], &blank);
    for page in pages {
        let title = page.title.clone();
        if page.is_hidden || rng.next_below(5) == 0 {
            continue;
        }
        if let Some(text) = rng.pick(&page.choices) {
            let was_right = *text == page.choices[0];
            progress.answers.insert(title, FirstAnswer::Picked { text: text.clone(), was_right });
        } else {
            progress.help.extend(
                rng.pick(&[None, Some(Help::Hint)]).unwrap().map(|help| (title.clone(), help)),
            );
            progress.solutions.insert(title, vec![page.ask.clone()]);
        }
    }
    progress
}

/// Returns the outcome on each page that is shown, by id.
fn outcomes(pages: &[Draft], progress: &LessonProgress) -> BTreeMap<u64, String> {
    let lines = progress.result_details(&versions(pages)[0]);
    let outcome = |line: &String| {
        line.split([',', ':']).find(|part| !part.contains(['P', 'T'])).unwrap().trim().to_owned()
    };
    pages
        .iter()
        .filter(|page| !page.is_hidden)
        .map(|page| page.id)
        .zip_eq(lines.iter().map(outcome))
        .collect()
}

/// Returns a lesson that has been edited a few times already.
fn random_lesson(rng: &mut Rng) -> Vec<Draft> {
    let mut pages = (0..4).map(|_| Draft::random(rng)).collect();
    for _ in 0..rng.next_below(6) {
        edit_at_random(&mut pages, rng);
    }
    pages
}

#[test]
fn link_and_file_give_the_same_result_and_opening_again_changes_nothing() {
    for seed in seeds(full_case_count(200)) {
        let mut rng = Rng::new(seed);
        let mut pages = random_lesson(&mut rng);
        let mut progress = random_work(&pages, &mut rng);
        for _ in 0..4 {
            for _ in 0..=rng.next_below(8) {
                edit_at_random(&mut pages, &mut rng);
            }
            let [file, link] = versions(&pages);
            let saved = opened(&file, &progress);
            assert_eq!(opened(&link, &progress), saved, "seed {seed}");
            assert_eq!(saved.result_report(&link), progress.result_report(&file), "seed {seed}");
            assert_eq!(opened(&file, &saved), saved, "seed {seed}");
            progress = saved;
        }
    }
}

#[test]
fn in_a_series_of_edits_only_a_new_key_turns_right_into_wrong_or_the_reverse() {
    for seed in seeds(full_case_count(100)) {
        let mut rng = Rng::new(seed);
        let mut pages = random_lesson(&mut rng);
        let mut progress = random_work(&pages, &mut rng);
        for _ in 0..20 {
            let old_outcomes = outcomes(&pages, &progress);
            let (edit, edited_page) = edit_at_random(&mut pages, &mut rng);
            progress = opened(&versions(&pages)[0], &progress);
            for (id, new) in outcomes(&pages, &progress) {
                let change = (old_outcomes.get(&id).map_or("", String::as_str), new.as_str());
                let has_flipped = [(RIGHT, WRONG), (WRONG, RIGHT)].contains(&change);
                let has_new_key = edit == Edit::MoveKey && id == edited_page;
                assert!(!has_flipped || has_new_key, "seed {seed}: {edit:?} {change:?}");
            }
        }
    }
}

#[test]
fn one_edit_changes_a_grade_only_with_the_key_and_can_be_undone() {
    let mut changes = BTreeMap::new();
    for seed in seeds(full_case_count(1500)) {
        let mut rng = Rng::new(seed);
        let before = random_lesson(&mut rng);
        let progress = random_work(&before, &mut rng);
        let mut after = before.clone();
        let (edit, edited_page) = edit_at_random(&mut after, &mut rng);
        let saved = opened(&versions(&after)[0], &progress);

        let old_outcomes = outcomes(&before, &progress);
        for (id, new) in outcomes(&after, &saved) {
            let old = old_outcomes.get(&id).map_or("skipped", String::as_str);
            let is_question = [RIGHT, WRONG].contains(&old);
            let is_expected = match edit {
                Edit::MoveKey if id == edited_page && is_question => {
                    let page = after.iter().find(|page| page.id == id).unwrap();
                    let FirstAnswer::Picked { text, .. } = &progress.answers[&page.title] else {
                        panic!()
                    };
                    new == if *text == page.choices[0] { RIGHT } else { WRONG }
                }
                Edit::ReplaceAsk if id == edited_page => new == old || new == "skipped",
                _ => new == old,
            };
            assert!(is_expected, "seed {seed}: {edit:?} turned {old} into {new}");
            *changes.entry(edit).or_insert(0) += usize::from(new != old);
        }
        let [original, _] = versions(&before);
        let undone = opened(&original, &saved).result_report(&original);
        assert_eq!(undone, progress.result_report(&original), "seed {seed}: {edit:?}");
    }
    assert_default_seeds_cover(
        changes[&Edit::MoveKey] > 10 && changes[&Edit::ReplaceAsk] > 0,
        changes,
    );
}

/// Returns the outcome, the wrong answer and the version on each page that is shown, by id.
fn lines(pages: &[Draft], progress: &LessonProgress) -> BTreeMap<u64, [String; 3]> {
    let report = progress.result_report(&versions(pages)[0]);
    let parts = report.lines().filter_map(|line| {
        let (line, version) = line.split_once(", ")?.1.rsplit_once(" [v")?;
        let answer = line.split_once("(answered: ").map_or("", |(_, answer)| answer);
        Some([line.split_once(':')?.0, answer, version].map(str::to_owned))
    });
    pages.iter().filter(|page| !page.is_hidden).map(|page| page.id).zip_eq(parts).collect()
}

/// Returns `progress` with another pick in each of the questions that it has answered.
fn with_other_picks(pages: &[Draft], mut progress: LessonProgress) -> LessonProgress {
    for page in pages {
        if let Some(FirstAnswer::Picked { text, was_right }) = progress.answers.get_mut(&page.title)
        {
            *was_right = !*was_right;
            text.clone_from(&page.choices[usize::from(!*was_right)]);
        }
    }
    progress
}

/// Returns the `ask` of each page by id, with "leaders" replaced by "leader". Those two words
/// differ only by a typo.
fn asks_in_singular(pages: &[Draft]) -> BTreeMap<u64, String> {
    pages.iter().map(|page| (page.id, page.ask.replace("leaders", "leader"))).collect()
}

#[test]
fn in_a_series_of_edits_a_line_keeps_the_version_that_was_done_whatever_the_pick() {
    let mut earlier_versions = 0;
    for seed in seeds(full_case_count(150)) {
        let mut rng = Rng::new(seed);
        let mut pages = random_lesson(&mut rng);
        let first = random_work(&pages, &mut rng);
        let mut students = [with_other_picks(&pages, first.clone()), first];
        // For each piece of work that has lost its page, the `ask` and the line that it had.
        let mut set_aside: Vec<(String, [String; 3])> = Vec::new();
        for _ in 0..10 {
            let mut old_lines = lines(&pages, &students[0]);
            old_lines.retain(|_, [outcome, ..]| outcome != "skipped");
            let old_asks = asks_in_singular(&pages);
            let (edit, edited_page) = edit_at_random(&mut pages, &mut rng);
            let asks = asks_in_singular(&pages);
            let is_typo = edit == Edit::ReplaceAsk && asks == old_asks;
            students = students.map(|progress| opened(&versions(&pages)[0], &progress));
            let [new_lines, other_picks] = students.each_ref().map(|work| lines(&pages, work));
            let skipped = lines(&pages, &LessonProgress::default());
            for (id, new @ [outcome, _, version]) in &new_lines {
                assert_eq!(*version, other_picks[id][2], "seed {seed}: {edit:?}");
                let is_current = *version == skipped[id][2];
                earlier_versions += usize::from(!is_current);
                let old = old_lines.get(id);
                // A page that is not edited gets a new version if it gains or loses a twin.
                let may_move = *id != edited_page
                    || is_typo
                    || matches!(edit, Edit::Typos | Edit::Copy | Edit::HideOrShow)
                    || edit == Edit::MoveKey && [RIGHT, WRONG].contains(&outcome.as_str());
                // The edited page gets work that was set aside if it now asks the same question.
                let is_restored = (edit, edited_page) == (Edit::ReplaceAsk, *id)
                    && set_aside.iter().any(|(ask, line)| {
                        *ask == asks[id] && (line == new || line[0] == *outcome && is_current)
                    });
                let is_expected = match old {
                    _ if outcome == "skipped" => is_current,
                    Some(old) => new == old || may_move && is_current || is_restored,
                    None => true,
                };
                assert!(is_expected, "seed {seed}: {edit:?} turned {old:?} into {new:?}");
            }
            old_lines.retain(|id, _| new_lines.get(id).is_none_or(|line| line[0] == "skipped"));
            set_aside.extend(old_lines.into_iter().map(|(id, line)| (old_asks[&id].clone(), line)));
        }
    }
    assert_default_seeds_cover(earlier_versions > 100, earlier_versions);
}
