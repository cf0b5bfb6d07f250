//! The lesson file format.
//!
//! A lesson never describes a state directly. It lists actions, and every state that it shows is
//! the result of those actions.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Deserialize;

use super::page::{LessonText, MarkdownText, Page, PageStart, QuestionSpec, deserialize_title};
use super::strings::first_string_mistake;
use crate::engine::narration::{ViewItem, ViewOptions};
use crate::engine::protocol::{Cluster, CommandName, MessageKind, ProtocolOptions};
use crate::engine::sim::Setup;
use crate::engine::syntax::{
    FieldError, FieldPath, FileError, FormatVersion, PathSegment, StructHints, check_cluster_setup,
    did_you_mean, parse_ron_with_hints, root_struct_name, strip_bom,
};
use crate::engine::wording::truncate;

/// The maximum size of a lesson file. It is large enough for a lesson generated from the longest
/// possible run.
const MAX_FILE_BYTES: usize = 4 << 20;
const MAX_PAGES: usize = 200;
/// The maximum number of wrong answers to a question. Students answer with the keys 1 to 9, and one
/// of those keys is needed for the right answer.
const MAX_WRONG_ANSWERS: usize = 8;
const MAX_PANELS: usize = 2;
const MAX_ID_LEN: usize = 64;
const MAX_QUOTED_TITLE_WIDTH: usize = 60;

const HINTS: StructHints<'static> = StructHints {
    unknown_field: &[(
        "Page",
        "what happens on the page goes in `kind`, as in `kind: Demo(actions: [])`",
    )],
    examples: &[
        ("Page", r#"Page(title: "Ballots", say: "…")"#),
        ("ChoiceSpec", r#"(text: "No", why: "One vote is not a majority.")"#),
        ("DeadEnd", r#"(when: Active("L0"), say: "L0 has won instead.")"#),
        ("DemoStage", r#"(say: "L0 starts phase 1.", actions: ["elect L0"])"#),
        ("TimedSpec", r#"(parts: [(say: "All is well.", timetable: ["at 3s"])])"#),
        ("TimedPartSpec", r#"(say: "All is well.", timetable: ["at 3s"])"#),
        ("FaqListing", r#"(topic: "Quorums")"#),
        ("ProofBallots", r#"(m: "0.1", n: "1.0")"#),
        ("Cluster", "(acceptors: 5, leaders: 2)"),
    ],
};

/// A parsed lesson file.
///
/// Its actions are still text, because the meaning of `deliver L0>A1` depends on the messages in
/// flight. The crate's top-level `lesson` module parses and runs them.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The version of the file format.
    pub format: FormatVersion,
    /// The name of the file, for error messages.
    #[serde(skip)]
    pub file: String,
    /// The contents of the file, for [locating](Self::to_file_error) errors.
    #[serde(skip)]
    source: Arc<str>,
    /// A name such as `log-gaps`, which identifies the lesson on the command line and in saved
    /// progress.
    pub id: String,
    /// The name shown on screen.
    #[serde(deserialize_with = "deserialize_title")]
    pub title: LessonText,
    /// A one-sentence summary for the list of lessons.
    #[serde(default)]
    pub about: MarkdownText,
    /// The section of the home screen that lists the lesson.
    pub track: Option<LessonTrack>,
    /// The estimated duration in minutes.
    #[serde(default)]
    pub minutes: u16,
    /// The terms that the lesson introduces.
    #[serde(default)]
    pub new_terms: Vec<LessonText>,
    /// Names for the Paxos commands, in order of creation. Once these are used up, commands are
    /// named with letters. A page that starts a new run begins again with the first name.
    #[serde(default)]
    pub names: Vec<CommandName>,
    /// What to display, such as `leaders.active` or `chosen`. `None` means the default view.
    pub shows: Option<Vec<ViewItem>>,
    /// The kinds of message to hide.
    #[serde(default)]
    pub hides: BTreeSet<MessageKind>,
    /// The number of processes of each role.
    #[serde(default)]
    pub cluster: Cluster,
    /// The initial protocol options.
    #[serde(default)]
    pub options: ProtocolOptions,
    /// Actions that prepare the state in which the first page starts.
    #[serde(default)]
    pub setup: Vec<LessonText>,
    /// The pages, in order.
    pub pages: Vec<Page>,
}

/// Returns `true` if `id` is safe to use as a command-line argument and as a file name.
pub fn is_valid_lesson_id(id: &str) -> bool {
    let is_allowed = |char: char| char.is_ascii_lowercase() || char.is_ascii_digit() || char == '-';
    !id.is_empty() && id.len() <= MAX_ID_LEN && id.chars().all(is_allowed)
}

fn check_answers(question: &QuestionSpec, path: &FieldPath) -> Result<(), FieldError> {
    if question.wrong.len() > MAX_WRONG_ANSWERS {
        let message = format!("a question can have at most {MAX_WRONG_ANSWERS} wrong answers");
        return Err(path.join_field("wrong").error(message));
    }
    let count = question.wrong.len() + 1;
    if question.right_answer_position.is_some_and(|position| !(1..=count).contains(&position)) {
        let message = format!("expected a position from 1 to {count}, the number of answers");
        return Err(path.join_field("position").error(message));
    }
    Ok(())
}

/// A group of lessons on the home screen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LessonTrack {
    /// Presentations for a class.
    Lecture,
    /// The introduction for beginners.
    Intro,
    /// A part of the main course, which uses the same notation as the built-in lecture slides.
    Course(CoursePart),
    /// Lessons for implementers.
    Implement,
    /// Topics beyond the lecture.
    Further,
}

/// A part of the main course, short enough for one sitting.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CoursePart {
    /// The roles and the two phases.
    Protocol,
    /// Why a chosen command stays chosen.
    Safety,
    /// Gaps, duels and crashes.
    Failures,
    /// Costs, reconfiguration and the review.
    Practice,
}

impl LessonTrack {
    /// Returns the heading under which the track's lessons are listed.
    pub const fn heading(self) -> &'static str {
        match self {
            Self::Lecture => "In class",
            Self::Intro => "For complete beginners",
            Self::Course(CoursePart::Protocol) => "Main course, part 1: the protocol",
            Self::Course(CoursePart::Safety) => "Main course, part 2: safety",
            Self::Course(CoursePart::Failures) => "Main course, part 3: delays and crashes",
            Self::Course(CoursePart::Practice) => "Main course, part 4: Paxos in practice",
            Self::Implement => "For implementers",
            Self::Further => "Going further",
        }
    }
}

/// Returns `true` if the RON document `text` starts with `Lesson` or a misspelling of it.
pub fn is_lesson_source(text: &str) -> bool {
    match root_struct_name(text) {
        Some(name) => did_you_mean(name, ["Lesson", "Scenario"]) == Some("Lesson"),
        None => false,
    }
}

impl Lesson {
    /// Parses and validates a lesson, except for its actions. `file` is used in error messages.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if `text` is too large or malformed, if the id, cluster or options
    /// are invalid, if `shows` names a process that does not exist, or if two questions or tasks
    /// have the same title.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        if text.len() > MAX_FILE_BYTES {
            let max_kib = MAX_FILE_BYTES / 1024;
            let message = format!("the file is too large: a lesson can be at most {max_kib} KiB");
            return Err(FileError::new(file, None, message));
        }
        let text = strip_bom(text);
        let parsed: Result<Self, _> = parse_ron_with_hints(file, text, HINTS);
        // If both checks find an error, report the one that comes first in the file, because it may
        // have caused the other.
        let mut lesson = match (parsed, first_string_mistake(file, text)) {
            (Err(error), Some(mistake)) if error.position < mistake.position => return Err(error),
            (_, Some(mistake)) => return Err(mistake),
            (parsed, None) => parsed?,
        };
        file.clone_into(&mut lesson.file);
        lesson.source = text.into();
        lesson.check_structure().map_err(|error| lesson.to_file_error(error))?;
        Ok(lesson)
    }

    /// Returns the contents of the lesson's file.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the path of the page at `index`, for reporting an error in it.
    pub fn page_field_path(index: usize) -> FieldPath {
        FieldPath::ROOT.join_field("pages").join_index(index)
    }

    /// Converts `error` to a [`FileError`] with a line and a column. If the error is on a page, the
    /// message also names that page.
    pub fn to_file_error(&self, mut error: FieldError) -> FileError {
        if let [PathSegment::Field("pages"), PathSegment::Index(index), ..] = error.path.0[..]
            && let Some(page) = self.pages.get(index)
        {
            let title = truncate(&page.title, MAX_QUOTED_TITLE_WIDTH);
            error.message = format!("page {} ({title}): {error}", index + 1);
        }
        error.to_file_error(&self.file, &self.source)
    }

    fn check_structure(&self) -> Result<(), FieldError> {
        check_cluster_setup(&self.cluster_setup())?;
        if !is_valid_lesson_id(&self.id) {
            return Err(FieldPath::ROOT.join_field("id").error(format!(
                "invalid id: expected up to {MAX_ID_LEN} lowercase letters, digits and hyphens, \
                 such as \"my-lesson\""
            )));
        }
        let count = self.pages.len();
        if count == 0 || count > MAX_PAGES {
            let message = format!("the lesson has {count} pages: expected 1 to {MAX_PAGES}");
            return Err(FieldPath::ROOT.join_field("pages").error(message));
        }
        if self.shown_pages().next().is_none() {
            let message = "every page is hidden: remove `hidden: true` from at least one";
            return Err(FieldPath::ROOT.join_field("pages").error(message));
        }
        self.check_page_limits()?;
        self.check_exercise_titles()?;
        self.check_shows_lists()
    }

    /// Checks that no page has too many answers or panels, because long lists would be slow to lay
    /// out. Also checks the position of each right answer.
    fn check_page_limits(&self) -> Result<(), FieldError> {
        for (index, page) in self.pages.iter().enumerate() {
            let path = Self::page_field_path(index);
            if let Some(question) = page.question() {
                check_answers(question, &path.join_field("kind"))?;
            }
            if page.panels.len() > MAX_PANELS {
                let message = format!("a page can have at most {MAX_PANELS} panels");
                return Err(path.join_field("panels").error(message));
            }
        }
        Ok(())
    }

    fn check_exercise_titles(&self) -> Result<(), FieldError> {
        let mut titles = BTreeSet::new();
        for (index, page) in self.pages.iter().enumerate() {
            if page.is_exercise() && !titles.insert(page.title.as_str()) {
                let message = "an earlier question or task has the same title; choose \
                               another, because students' work is saved by title";
                return Err(Self::page_field_path(index).join_field("title").error(message));
            }
        }
        Ok(())
    }

    /// Checks that every `shows` entry refers to something in one of the lesson's clusters. This
    /// covers the lesson's own list and each page's list, but not the lists in demo stages.
    fn check_shows_lists(&self) -> Result<(), FieldError> {
        let mut existing: BTreeSet<ViewItem> = ViewItem::all_in_cluster(self.cluster).collect();
        let mut lists = vec![(FieldPath::ROOT, &self.shows)];
        for (index, page) in self.pages.iter().enumerate() {
            lists.push((Self::page_field_path(index), &page.shows));
            if let PageStart::NewRun(run) = &page.start {
                existing.extend(ViewItem::all_in_cluster(run.cluster));
            }
        }
        for (path, shows) in lists {
            if let Some((index, item)) =
                shows.iter().flatten().enumerate().find(|(_, item)| !existing.contains(item))
            {
                let message = format!("can't show `{item}`: the lesson has no such process");
                return Err(path.join_field("shows").join_index(index).error(message));
            }
        }
        Ok(())
    }

    /// Returns the cluster, options and names for the lesson's initial state, before the actions in
    /// [`Self::setup`] are applied.
    pub fn cluster_setup(&self) -> Setup {
        Setup { names: self.names.clone(), ..Setup::new(self.cluster, self.options.clone()) }
    }

    /// Returns the pages that are not [hidden](Page::hidden), each with its 1-based number.
    pub fn shown_pages(&self) -> impl Iterator<Item = (usize, &Page)> {
        (1..).zip(&self.pages).filter(|(_, page)| !page.hidden)
    }

    /// Returns the number of the first shown page after page `number`, if there is one.
    pub fn page_after(&self, number: usize) -> Option<usize> {
        self.shown_pages().map(|(number, _)| number).find(|other| *other > number)
    }

    /// Returns `number` if that page is shown. For a hidden page, returns the next shown page, or
    /// the last shown page if none follows. Returns `None` if the lesson has no such page.
    pub fn shown_page_near(&self, number: usize) -> Option<usize> {
        let previous = number.checked_sub(1).filter(|previous| *previous < self.pages.len())?;
        let last = || self.shown_pages().last().map(|(number, _)| number);
        self.page_after(previous).or_else(last)
    }

    /// Returns the pages on which a student is graded, which are the questions and tasks. Each
    /// comes with its 1-based page number. A lecture has no such pages, because its questions are
    /// for the whole class.
    pub fn exercises(&self) -> impl Iterator<Item = (usize, &Page)> {
        let is_lecture = self.track == Some(LessonTrack::Lecture);
        self.shown_pages().filter(move |_| !is_lecture).filter(|(_, page)| page.is_exercise())
    }

    /// Returns the index of the *parent* of page `index`, which supplies its starting state.
    ///
    /// Returns `None` if the page starts a run, or if it starts with [`PageStart::SameAs`] and no
    /// earlier page has that title.
    pub fn parent_page_index(&self, index: usize) -> Option<usize> {
        match &self.pages.get(index)?.start {
            PageStart::Previous => index.checked_sub(1),
            PageStart::SameAs(title) => {
                self.pages[..index].iter().position(|page| page.title == *title)
            }
            PageStart::NewRun(_) => None,
        }
    }

    /// Returns `index`, its parent page and so on, back to the page that starts their run.
    pub fn page_ancestry(&self, index: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(index), |&index| self.parent_page_index(index))
    }

    /// Returns the display settings for the page at `index`.
    ///
    /// # Panics
    ///
    /// Panics if `index` is out of range.
    pub fn view_options_for_page(&self, index: usize) -> ViewOptions {
        let page = &self.pages[index];
        let shows = page.shows.as_ref().or(self.shows.as_ref());
        let default = ViewOptions::default();
        ViewOptions {
            visible: shows.map_or(default.visible, |shows| shows.iter().copied().collect()),
            hidden_messages: page.hides.as_ref().unwrap_or(&self.hides).clone(),
            proof: page.proof,
            ..default
        }
    }
}
