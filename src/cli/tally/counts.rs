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
use jiff::civil::DateTime;

use super::parse::ResultLine;
use crate::engine::wording::format_count;
use crate::lesson::ExerciseOutcome;
use crate::tui::app::ContentLibrary;

const BAR_WIDTH: usize = 10;
/// What a row shows in place of a version if its lines have none.
const UNKNOWN_VERSION: &str = "unknown";

/// The counts of all the results so far. They are displayed in the order of lessons and pages.
#[derive(Default)]
pub(super) struct Tally {
    /// The counts for each lesson, by id.
    lessons: BTreeMap<String, LessonCounts>,
}

#[derive(Default)]
struct LessonCounts {
    results: usize,
    exercises: BTreeMap<ExerciseId, ExerciseCounts>,
}

/// What the lines of one row have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum ExerciseId {
    /// The page number of lines that have no version.
    Page(usize),
    Version(String),
}

/// How many of an exercise's lines had each outcome, each wrong answer and each heading.
#[derive(Default)]
struct ExerciseCounts {
    outcomes: BTreeMap<ExerciseOutcome, usize>,
    wrong_answers: BTreeMap<String, usize>,
    /// A heading is a page number and a title.
    headings: BTreeMap<(usize, String), usize>,
    /// When the earliest result with such a line was made, even if that result doesn't count.
    earliest_time: Option<DateTime>,
}

impl Tally {
    /// Counts one result for `lesson`. Its lines are added separately.
    pub(super) fn add_result(&mut self, lesson: &str) {
        self.lessons.entry(lesson.to_owned()).or_default().results += 1;
    }

    /// Counts `line` `count` times. `time` is when the earliest result with that line was made. It
    /// dates the line's row even if `count` is 0.
    pub(super) fn add_lines(&mut self, line: &ResultLine, count: usize, time: Option<DateTime>) {
        let id = line.version.clone().map_or(ExerciseId::Page(line.head.page), ExerciseId::Version);
        let lesson = self.lessons.entry(line.head.lesson.clone()).or_default();
        let counts = lesson.exercises.entry(id).or_default();
        counts.earliest_time = counts.earliest_time.into_iter().chain(time).min();
        if count > 0 {
            counts.add(line, count);
        }
    }

    /// Returns the sentences that explain the versions in the tally, or nothing if it shows none.
    pub(super) fn legend(&self) -> String {
        let (mut is_edited, mut has_unknown) = (false, false);
        for lesson in self.lessons.values() {
            let (unknown, others): (Vec<_>, Vec<_>) =
                lesson.rows().into_iter().partition(|row| row.version == Some(UNKNOWN_VERSION));
            has_unknown |= !unknown.is_empty();
            is_edited |= !others.iter().map(|row| row.page).all_unique()
                || !others.iter().map(|row| row.title).all_unique();
        }
        let mut legend = String::new();
        if is_edited {
            legend +=
                "Where rows show a version, they count different versions of an edited lesson.\n";
        }
        if has_unknown {
            legend += "An \"unknown\" version means that a line is cut off, or came from an older \
                Paxoscope.\n";
        }
        legend
    }
}

/// One exercise as the tally shows it.
struct Row<'a> {
    page: usize,
    title: &'a str,
    /// The version to show, if the row could be confused with another.
    version: Option<&'a str>,
    counts: &'a ExerciseCounts,
}

impl LessonCounts {
    /// Returns the rows in the order of their pages. The rows of one page are in the order of their
    /// earliest results, beginning with any that have no date.
    fn rows(&self) -> Vec<Row<'_>> {
        let exercises = || self.exercises.iter().filter(|(_, counts)| !counts.outcomes.is_empty());
        let headings = exercises().map(|(_, counts)| counts.heading()).collect_vec();
        let rows_per_page = headings.iter().counts_by(|&(page, _)| page);
        let rows_per_title = headings.iter().counts_by(|&(_, title)| title);
        let has_versions = exercises().any(|(id, _)| matches!(id, ExerciseId::Version(_)));
        let mut rows = Vec::new();
        for ((id, counts), (page, title)) in exercises().zip(headings) {
            let version = match id {
                ExerciseId::Page(_) => UNKNOWN_VERSION,
                ExerciseId::Version(digits) => digits,
            };
            let is_ambiguous = rows_per_page[&page] > 1 || rows_per_title[title] > 1;
            rows.push(Row {
                page,
                title,
                version: (has_versions && is_ambiguous).then_some(version),
                counts,
            });
        }
        rows.sort_by_key(|row| (row.page, row.counts.earliest_time, row.title));
        rows
    }
}

impl ExerciseCounts {
    fn add(&mut self, line: &ResultLine, count: usize) {
        *self.outcomes.entry(line.head.outcome).or_default() += count;
        *self.headings.entry((line.head.page, line.title.clone())).or_default() += count;
        if let Some(answer) = &line.wrong_answer {
            *self.wrong_answers.entry(answer.clone()).or_default() += count;
        }
    }

    /// Returns `, version 3f9a07, first seen 2027-01-08`, without the date if none is known.
    fn describe_version(&self, version: &str) -> String {
        match self.earliest_time {
            Some(time) => format!(", version {version}, first seen {}", time.date()),
            None => format!(", version {version}"),
        }
    }

    /// Returns the page number and the title that most of the lines have.
    fn heading(&self) -> (usize, &str) {
        // Wrapping can only shorten a title, so the longer title wins a tie.
        let most = self.headings.iter().max_by_key(|((_, title), count)| (**count, title.len()));
        most.map_or((0, ""), |((page, title), _)| (*page, title))
    }

    /// Returns how many students had trouble, and how many didn't skip the exercise.
    fn trouble(&self) -> (usize, usize) {
        let count = |outcome| self.outcomes.get(&outcome).copied().unwrap_or(0);
        let tried = self.outcomes.values().sum::<usize>() - count(ExerciseOutcome::Skipped);
        (tried - count(ExerciseOutcome::Right) - count(ExerciseOutcome::SolvedAlone), tried)
    }

    /// Writes the counts below `name`, such as "roles/6: Who knows?".
    fn write(&self, f: &mut fmt::Formatter<'_>, name: &str) -> fmt::Result {
        let (bar, summary) = match self.trouble() {
            (_, 0) => (String::new(), "nobody tried it".to_owned()),
            (troubled, tried) => (
                "#".repeat((troubled * BAR_WIDTH + tried / 2) / tried),
                format!("{troubled} of {tried} had trouble"),
            ),
        };
        writeln!(f, "[{bar:BAR_WIDTH$}] {name} ({summary})")?;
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
            for Row { page, title, version, counts } in lesson.rows() {
                let version = version.map_or(String::new(), |name| counts.describe_version(name));
                counts.write(f, &format!("{id}/{page}: {title}{version}"))?;
            }
            writeln!(f)?;
        }
        Ok(())
    }
}
