//! Edits lessons at random, and checks what becomes of a student's work.
//!
//! The lessons are made from a few words, so many of their exercises look alike.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Either, Itertools};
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

/// The outcome, the wrong answer and the version in one line of a result.
type Line = [String; 3];

/// Returns the line of each page that is shown, by id.
fn lines(pages: &[Draft], progress: &LessonProgress) -> BTreeMap<u64, Line> {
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

/// Returns the ids of the shown pages that have a twin. A twin is another shown page with the same
/// `ask` and choices, or with the same goal.
fn twins(pages: &[Draft]) -> BTreeSet<u64> {
    let shown = pages.iter().filter(|page| !page.is_hidden);
    let groups = shown.into_group_map_by(|page| match page.choices[..] {
        [] => Either::Left(page.goal),
        _ => Either::Right((&page.ask, BTreeSet::from_iter(&page.choices))),
    });
    groups.into_values().filter(|group| group.len() > 1).flatten().map(|page| page.id).collect()
}

/// A lesson that is edited again and again, and a student who opens it after each edit.
struct Series {
    pages: Vec<Draft>,
    progress: LessonProgress,
    /// For each piece of work that has lost its page, the `ask` and the line that it had.
    set_aside: Vec<(String, Line)>,
}

/// What one edit in a [`Series`] has done.
struct Change {
    edit: Edit,
    edited_page: u64,
    /// The lines from before the edit, for the pages that had work. A page is left out if the edit
    /// has given it work that was set aside, because its new line then comes from that work.
    old_lines: BTreeMap<u64, Line>,
    new_lines: BTreeMap<u64, Line>,
    /// The lines of a student who has skipped every page. They have the current versions.
    skipped_lines: BTreeMap<u64, Line>,
}

impl Series {
    fn random(rng: &mut Rng) -> Self {
        let pages = random_lesson(rng);
        Self { progress: random_work(&pages, rng), pages, set_aside: Vec::new() }
    }

    fn edit_and_open(&mut self, rng: &mut Rng) -> Change {
        let mut old_lines = lines(&self.pages, &self.progress);
        old_lines.retain(|_, [outcome, ..]| outcome != "skipped");
        let old_asks = asks_in_singular(&self.pages);
        let (edit, edited_page) = edit_at_random(&mut self.pages, rng);
        let asks = asks_in_singular(&self.pages);
        self.progress = opened(&versions(&self.pages)[0], &self.progress);
        let new_lines = lines(&self.pages, &self.progress);
        let skipped_lines = lines(&self.pages, &LessonProgress::default());

        // The edited page gets work that was set aside if it now asks the same question. The
        // choices aren't compared, because work also follows a question whose choices have changed.
        let is_restored = |id: u64, new @ [outcome, _, version]: &Line| {
            let is_current = *version == skipped_lines[&id][2];
            (edit, edited_page) == (Edit::ReplaceAsk, id)
                && self.set_aside.iter().any(|(ask, line)| {
                    *ask == asks[&id] && (line == new || line[0] == *outcome && is_current)
                })
        };
        let mut without_page = Vec::new();
        old_lines.retain(|id, old| {
            let new = new_lines.get(id).filter(|[outcome, ..]| outcome != "skipped");
            let has_other_work = new.is_some_and(|new| new != old && is_restored(*id, new));
            if new.is_none() || has_other_work {
                without_page.push((old_asks[id].clone(), old.clone()));
            }
            !has_other_work
        });
        self.set_aside.extend(without_page);
        Change { edit, edited_page, old_lines, new_lines, skipped_lines }
    }
}

#[test]
fn in_a_series_of_edits_only_a_new_key_turns_right_into_wrong_or_the_reverse() {
    for seed in seeds(full_case_count(100)) {
        let mut rng = Rng::new(seed);
        let mut series = Series::random(&mut rng);
        for _ in 0..20 {
            let Change { edit, edited_page, old_lines, new_lines, .. } =
                series.edit_and_open(&mut rng);
            for (id, [new, ..]) in new_lines {
                let change = (old_lines.get(&id).map_or("", |[old, ..]| old), new.as_str());
                let has_flipped = [(RIGHT, WRONG), (WRONG, RIGHT)].contains(&change);
                let has_new_key = edit == Edit::MoveKey && id == edited_page;
                assert!(!has_flipped || has_new_key, "seed {seed}: {edit:?} {change:?}");
            }
        }
    }
}

#[test]
fn in_a_series_of_edits_a_line_keeps_the_version_that_was_done_whatever_the_pick() {
    let mut earlier_versions = 0;
    for seed in seeds(full_case_count(150)) {
        let mut rng = Rng::new(seed);
        let mut series = Series::random(&mut rng);
        let mut other_student = with_other_picks(&series.pages, series.progress.clone());
        for _ in 0..10 {
            let (old_asks, old_twins) = (asks_in_singular(&series.pages), twins(&series.pages));
            let Change { edit, edited_page, old_lines, new_lines, skipped_lines } =
                series.edit_and_open(&mut rng);
            let (pages, new_twins) = (&series.pages, twins(&series.pages));
            let is_typo = edit == Edit::Typos
                || edit == Edit::ReplaceAsk && asks_in_singular(pages) == old_asks;
            other_student = opened(&versions(pages)[0], &other_student);
            let other_lines = lines(pages, &other_student);
            for (id, new @ [outcome, _, version]) in &new_lines {
                assert_eq!(*version, other_lines[id][2], "seed {seed}: {edit:?}");
                let is_current = *version == skipped_lines[id][2];
                earlier_versions += usize::from(!is_current);
                // `Edit::Copy` names the original page, which it doesn't change.
                let may_move = if *id == edited_page && edit != Edit::Copy {
                    is_typo || edit == Edit::MoveKey && [RIGHT, WRONG].contains(&outcome.as_str())
                } else {
                    // An unedited page gets a new version only if it gains or loses a twin.
                    old_twins.contains(id) != new_twins.contains(id)
                };
                let old = old_lines.get(id);
                let is_expected = match old {
                    _ if outcome == "skipped" => is_current,
                    Some(old) => new == old || may_move && is_current,
                    None => true,
                };
                assert!(is_expected, "seed {seed}: {edit:?} turned {old:?} into {new:?}");
            }
        }
    }
    assert_default_seeds_cover(earlier_versions > 100, earlier_versions);
}
