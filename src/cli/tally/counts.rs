//! Adds up students' results, and prints the counts for each exercise.
//!
//! ```text
//! roles: 19 results
//! [####      ] roles/6: Who knows? (7 of 19 had trouble)
//!                 12  right on the first try
//!                  7  wrong on the first try
//!                        7  A2, which cast the second vote
//! ```

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::parse::{ResultLine, result_lines};
use crate::engine::wording::format_count;
use crate::lesson::ExerciseOutcome;
use crate::tui::app::ContentLibrary;

const BAR_WIDTH: usize = 10;

/// The counts of all the results so far. They are displayed in the order of lessons and pages.
#[derive(Default)]
pub(crate) struct Tally {
    /// The counts for each lesson, by id.
    lessons: BTreeMap<String, LessonCounts>,
}

#[derive(Default)]
struct LessonCounts {
    results: usize,
    /// The counts for each question and task, by page number.
    exercises: BTreeMap<usize, ExerciseCounts>,
}

/// How many of an exercise's lines had each outcome, each wrong answer and each title.
#[derive(Default)]
struct ExerciseCounts {
    outcomes: BTreeMap<ExerciseOutcome, usize>,
    wrong_answers: BTreeMap<String, usize>,
    titles: BTreeMap<String, usize>,
}

impl Tally {
    /// Counts the results in `text`, and returns how many it has.
    pub(crate) fn add(&mut self, text: &str) -> usize {
        let lines = result_lines(text);
        // A result lists the pages of one lesson in order, so any other line starts a new result.
        let continues_result = |ResultLine { head: previous, .. }: &_,
                                ResultLine { head, .. }: &_| {
            previous.lesson == head.lesson && previous.page < head.page
        };
        let mut count = 0;
        for result in lines.chunk_by(continues_result) {
            let lesson = self.lessons.entry(result[0].head.lesson.clone()).or_default();
            lesson.results += 1;
            for line in result {
                lesson.exercises.entry(line.head.page).or_default().add(line);
            }
            count += 1;
        }
        count
    }
}

impl ExerciseCounts {
    fn add(&mut self, line: &ResultLine) {
        *self.outcomes.entry(line.head.outcome).or_default() += 1;
        *self.titles.entry(line.title.clone()).or_default() += 1;
        if let Some(answer) = &line.wrong_answer {
            *self.wrong_answers.entry(answer.clone()).or_default() += 1;
        }
    }

    /// Returns how many students had trouble, and how many didn't skip the exercise.
    fn trouble(&self) -> (usize, usize) {
        let count = |outcome| self.outcomes.get(&outcome).copied().unwrap_or(0);
        let tried = self.outcomes.values().sum::<usize>() - count(ExerciseOutcome::Skipped);
        (tried - count(ExerciseOutcome::Right) - count(ExerciseOutcome::SolvedAlone), tried)
    }

    /// Writes the counts. `name` is the lesson's id and the page's number, as in `roles/6`.
    fn write(&self, f: &mut fmt::Formatter<'_>, name: &str) -> fmt::Result {
        // Wrapping can only shorten a title, so the longer title wins a tie.
        let title = self.titles.iter().max_by_key(|(title, count)| (**count, title.len()));
        let title = title.map_or("", |(title, _)| title);
        let (bar, summary) = match self.trouble() {
            (_, 0) => (String::new(), "nobody tried it".to_owned()),
            (troubled, tried) => (
                "#".repeat((troubled * BAR_WIDTH + tried / 2) / tried),
                format!("{troubled} of {tried} had trouble"),
            ),
        };
        writeln!(f, "[{bar:BAR_WIDTH$}] {name}: {title} ({summary})")?;
        for (&outcome, count) in &self.outcomes {
            writeln!(f, "{count:18}  {outcome}")?;
            if outcome == ExerciseOutcome::Wrong {
                let answers = self.wrong_answers.iter();
                for (answer, count) in answers.sorted_by_key(|(_, count)| Reverse(**count)) {
                    writeln!(f, "{count:24}  {answer}")?;
                }
            }
        }
        Ok(())
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let library = ContentLibrary::default();
        // The built-in lessons come first, in course order. Among the others, `week9` comes before
        // `week10`.
        let order = |id: &str| {
            let position = library.menu_lessons().position(|lesson| lesson.id == id);
            let stem = id.trim_end_matches(|char: char| char.is_ascii_digit());
            (position.unwrap_or(usize::MAX), stem.to_owned(), id.len())
        };
        for (id, lesson) in self.lessons.iter().sorted_by_cached_key(|(id, _)| order(id)) {
            writeln!(f, "{id}: {}", format_count(lesson.results, "result", "results"))?;
            for (page, exercise) in &lesson.exercises {
                exercise.write(f, &format!("{id}/{page}"))?;
            }
            writeln!(f)?;
        }
        Ok(())
    }
}
