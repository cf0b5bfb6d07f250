//! The lesson file format.
//!
//! A lesson never spells out a state. It lists actions, and every state shown is their result.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::narration::{ViewItem, ViewOptions, Visibility, Wording};
use crate::protocol::{Cluster, MessageKind, ProtocolConfig};
use crate::sim::{Setup, World};

use super::did_you_mean::did_you_mean;
use super::error::{FileError, suggestion};
use super::page::{Page, RunStart};
use super::position::Position;
use super::ron_file::{FormatVersion, SourceLine, Spanned, parse_ron, root_struct_name};
use super::scenario::setup_error_position;

const MAX_FILE_BYTES: usize = 1 << 20;
const MAX_PAGES: usize = 200;
const MAX_ID_LEN: usize = 64;

/// A parsed lesson file.
///
/// Its actions are still text, because they can only be resolved against the state in which they
/// run. The `lesson` module does that.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The version of the file format.
    pub format: FormatVersion<1>,
    /// The name of the file, for error messages.
    #[serde(skip)]
    pub file: String,
    /// The name used on the command line, such as `log-gaps`.
    pub id: SourceLine,
    /// The name shown on screen.
    pub title: SourceLine,
    /// A one-sentence summary for the list of lessons.
    pub about: SourceLine,
    /// The section of the home screen that lists the lesson.
    #[serde(default)]
    pub track: Option<Track>,
    /// The estimated duration in minutes.
    #[serde(default)]
    pub minutes: u16,
    /// The terms that the lesson introduces.
    #[serde(default)]
    pub new_terms: Vec<SourceLine>,
    /// Display names for the commands A, B, C and so on.
    #[serde(default)]
    pub labels: Vec<SourceLine>,
    /// Whether messages start out in plain English or in notation.
    #[serde(default)]
    pub messages: Option<Wording>,
    /// The processes, fields and concepts to display, or `None` for all of them.
    #[serde(default)]
    pub shows: Option<Vec<SourceLine>>,
    /// The kinds of message to hide.
    #[serde(default)]
    pub hides: Vec<SourceLine>,
    /// The number of processes of each role.
    #[serde(default)]
    pub cluster: Spanned<Cluster>,
    /// The initial protocol options.
    #[serde(default)]
    pub rules: Spanned<ProtocolConfig>,
    /// Actions applied silently before the first page.
    #[serde(default)]
    pub setup: Vec<SourceLine>,
    /// The pages, in order.
    pub pages: Vec<Page>,
}

/// Returns `true` if `id` is safe to use as a command-line argument and as a file name.
pub fn is_valid_lesson_id(id: &str) -> bool {
    let is_allowed = |char: char| char.is_ascii_lowercase() || char.is_ascii_digit() || char == '-';
    !id.is_empty() && id.len() <= MAX_ID_LEN && id.chars().all(is_allowed)
}

/// A group of lessons on the home screen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Track {
    /// Presentations for a class.
    Lecture,
    /// The main course, in the notation of the slides.
    Course,
    /// The introduction for beginners, told as a story about theater seats.
    Story,
    /// Lessons for implementers.
    Implement,
    /// Topics beyond the lecture.
    Further,
}

/// Returns `true` if the RON document `text` starts with `Lesson` or a misspelling of it.
pub fn is_lesson_source(text: &str) -> bool {
    match root_struct_name(text) {
        Some(name) => did_you_mean(name, ["Lesson", "Scenario"]) == Some("Lesson"),
        None => false,
    }
}

fn texts<T: FromIterator<String>>(lines: &[SourceLine]) -> T {
    lines.iter().map(|line| line.text.clone()).collect()
}

impl Lesson {
    /// Parses and validates a lesson, except for its actions. `file` is used in error messages.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if `text` is too large or malformed, if the id, cluster or options
    /// are invalid, if a page lacks a field that its other fields require, or if `shows` or `hides`
    /// names something unknown.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        if text.len() > MAX_FILE_BYTES {
            let max_kib = MAX_FILE_BYTES / 1024;
            let message = format!("the file is too large: a lesson can be at most {max_kib} KiB");
            return Err(FileError::new(file, Position::default(), message));
        }
        let mut lesson: Self = parse_ron(file, text)?;
        file.clone_into(&mut lesson.file);
        lesson.check_header()?;
        for page in &lesson.pages {
            if let Some(problem) = page.missing_field_error() {
                let message = format!("page \"{}\": {problem}", page.title);
                return Err(FileError::new(file, page.title.position, message));
            }
        }
        lesson.check_visibility_names()?;
        Ok(lesson)
    }

    fn check_header(&self) -> Result<(), FileError> {
        let setup = self.run_setup();
        if let Err(error) = World::new(&setup) {
            let position = setup_error_position(&setup, self.cluster.position, self.rules.position);
            return Err(FileError::new(&self.file, position, error.to_string()));
        }
        if !is_valid_lesson_id(&self.id.text) {
            let message = format!(
                "invalid id: expected up to {MAX_ID_LEN} lowercase letters, digits and hyphens, \
                 such as \"my-lesson\""
            );
            return Err(FileError::new(&self.file, self.id.position, message));
        }
        let count = self.pages.len();
        if count == 0 || count > MAX_PAGES {
            let message = format!("the lesson has {count} pages: expected 1 to {MAX_PAGES}");
            return Err(FileError::new(&self.file, self.title.position, message));
        }
        Ok(())
    }

    /// Returns the cluster and options from which the lesson's initial state is built.
    pub fn run_setup(&self) -> Setup {
        Setup {
            cluster: self.cluster.value,
            config: self.rules.value.clone(),
            ..Setup::default()
        }
    }

    /// Returns a copy that is faster to compile, because every page that the page at index `page`
    /// does not depend on is left blank.
    ///
    /// # Panics
    ///
    /// Panics if `page` is out of range.
    #[must_use]
    pub fn pruned_to_page(&self, page: usize) -> Self {
        let mut needed = BTreeSet::new();
        let mut next = Some(page);
        while let Some(index) = next
            && needed.insert(index)
        {
            next = match self.pages[index].start {
                Some(_) => None,
                None => self.parent_page(index),
            };
        }
        let mut lesson = self.clone();
        for (index, page) in lesson.pages.iter_mut().enumerate() {
            if !needed.contains(&index) {
                *page = Page {
                    title: page.title.clone(),
                    messages: page.messages,
                    ..Page::default()
                };
            }
        }
        lesson
    }

    /// Returns the index of the page whose run the page at `index` continues.
    fn parent_page(&self, index: usize) -> Option<usize> {
        match &self.pages.get(index)?.from {
            Some(from) => {
                let mut earlier = self.pages[..index].iter();
                earlier.position(|earlier| earlier.title == *from)
            }
            None => index.checked_sub(1),
        }
    }

    /// Returns the display settings for the page at `index`.
    pub fn view_options_for_page(&self, index: usize) -> ViewOptions {
        let page = self.pages.get(index);
        let labels = match self.run_start_for_page(index) {
            Some(start) if !start.labels.is_empty() => &start.labels,
            _ => &self.labels,
        };
        let shows = page.and_then(|page| page.shows.as_ref());
        let shows = shows.or(self.shows.as_ref());
        let hides = page.and_then(|page| page.hides.as_ref());
        let hides: Vec<String> = texts(hides.unwrap_or(&self.hides));
        let mut pages_back = self.pages.iter().take(index + 1).rev();
        let messages = pages_back.find_map(|page| page.messages);

        let mut view = ViewOptions {
            command_labels: texts(labels),
            visible: shows.map_or(Visibility::All, |shows| {
                let parse = |line: &SourceLine| line.text.parse::<ViewItem>().ok();
                // Unknown names were rejected when the file was parsed.
                shows.iter().filter_map(parse).collect()
            }),
            wording_override: messages.or(self.messages),
            ..ViewOptions::default()
        };
        for kind in MessageKind::ALL {
            if hides.contains(&kind.name().to_owned()) {
                view.hidden_messages.insert(*kind);
            }
        }
        view
    }

    /// Returns the start of the page's run, or `None` if that is the lesson's initial run.
    fn run_start_for_page(&self, index: usize) -> Option<&RunStart> {
        match &self.pages.get(index)?.start {
            Some(start) => Some(start),
            None => self.run_start_for_page(self.parent_page(index)?),
        }
    }

    /// Checks that every entry of `shows` and `hides` names something that exists.
    fn check_visibility_names(&self) -> Result<(), FileError> {
        let names = |cluster| ViewItem::all(cluster).map(|item| item.to_string());
        let mut values: BTreeSet<String> = names(self.cluster.value).collect();
        for start in self.pages.iter().filter_map(|page| page.start.as_ref()) {
            values.extend(names(start.cluster));
        }
        let kinds = MessageKind::ALL.iter().map(|kind| kind.name().to_owned());
        let kinds: BTreeSet<String> = kinds.collect();

        self.check_names("shows", self.shows.iter().flatten(), &values)?;
        self.check_names("hides", &self.hides, &kinds)?;
        for page in &self.pages {
            self.check_names("shows", page.shows.iter().flatten(), &values)?;
            self.check_names("hides", page.hides.iter().flatten(), &kinds)?;
        }
        Ok(())
    }

    fn check_names<'a>(
        &self,
        field: &str,
        lines: impl IntoIterator<Item = &'a SourceLine>,
        known: &BTreeSet<String>,
    ) -> Result<(), FileError> {
        for line in lines {
            if !known.contains(&line.text) {
                let instead = suggestion(&line.text, known.iter().map(String::as_str));
                let message = format!("`{field}` has no entry \"{line}\"{instead}");
                return Err(FileError::new(&self.file, line.position, message));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_follow_the_run_and_wording_follows_the_page_order() {
        let text = r#"Lesson(format: 1, id: "x", title: "X", about: "x", labels: ["Ann"], pages: [
            Say(title: "One", start: (labels: ["Bob"])),
            Say(title: "Two", start: (labels: ["Dan"]), messages: notation),
            Say(title: "Three", from: "One"),
            Say(title: "Four"),
        ])"#;
        let lesson = Lesson::parse("x.ron", text).unwrap();
        let names: Vec<_> = (0..4)
            .map(|page| lesson.view_options_for_page(page).command_labels.concat())
            .collect();
        let is_plain: Vec<_> = (0..4)
            .map(|page| lesson.view_options_for_page(page).is_plain_english())
            .collect();
        assert_eq!(names, ["Bob", "Dan", "Bob", "Bob"]);
        assert_eq!(is_plain, [true, false, false, false]);
    }
}
