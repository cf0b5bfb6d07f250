//! The lesson file: the steps to a state worth looking at, and the pages that are told from there.
//! No state is ever typed in: it is what the actions lead to.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::narration::{ViewItem, ViewOptions, Visibility, Wording};
use crate::protocol::{Cluster, MessageKind, ProtocolConfig};
use crate::sim::{Setup, World};

use super::did_you_mean;
use super::error::{FileError, Position, suggestion};
use super::page::{Page, RunStart};
use super::ron_file::{FormatVersion, SourceLine, Spanned, parse_ron, root_struct_name};
use super::scenario::setup_error_position;

/// A longer file was not meant to be a lesson.
const MAX_FILE_BYTES: usize = 1 << 20;

/// The most pages that a lesson can have.
const MAX_PAGES: usize = 200;

/// A lesson as its author wrote it. Its actions are texts: they mean something only in the states
/// that the lesson goes through.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The version of the file's format.
    pub format: FormatVersion<1>,
    /// The file's name, as its user knows it.
    #[serde(skip)]
    pub file: String,
    /// What it is called on the command line: `one-seat`.
    pub id: SourceLine,
    /// What it is called on screen.
    pub title: SourceLine,
    /// One sentence for the list of lessons.
    pub about: SourceLine,
    /// In which group of the home screen it stands.
    #[serde(default)]
    pub track: Option<Track>,
    /// How long it takes.
    #[serde(default)]
    pub minutes: u16,
    /// The new words that it explains.
    #[serde(default)]
    pub new_terms: Vec<SourceLine>,
    /// What commands are called, in the order of their first request.
    #[serde(default)]
    pub labels: Vec<SourceLine>,
    /// How messages are told at first. A key changes it.
    #[serde(default)]
    pub messages: Option<Wording>,
    /// What is in sight, see [`View`]; without it, everything.
    #[serde(default)]
    pub shows: Option<Vec<SourceLine>>,
    /// Kinds of messages that aren't listed.
    #[serde(default)]
    pub hides: Vec<SourceLine>,
    /// How the run begins.
    #[serde(default)]
    pub cluster: Spanned<Cluster>,
    /// The rules at the beginning.
    #[serde(default)]
    pub rules: Spanned<ProtocolConfig>,
    /// The actions that lead to where the first page begins.
    #[serde(default)]
    pub setup: Vec<SourceLine>,
    /// Its pages.
    pub pages: Vec<Page>,
}

/// The longest id.
const MAX_ID_LEN: usize = 64;

/// Whether this can be a lesson's id. It is typed on the command line and becomes a file's name.
pub fn is_valid_lesson_id(id: &str) -> bool {
    let is_plain = |char: char| char.is_ascii_lowercase() || char.is_ascii_digit() || char == '-';
    !id.is_empty() && id.len() <= MAX_ID_LEN && id.chars().all(is_plain)
}

/// The groups of lessons on the home screen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Track {
    /// A lecture, to be shown to a class.
    Lecture,
    /// The course.
    Learn,
    /// For implementers.
    Write,
    /// Beyond the lecture.
    Further,
}

/// Whether this is the text of a lesson: its first word is `Lesson`, or close to it.
pub fn is_lesson_source(text: &str) -> bool {
    match root_struct_name(text) {
        Some(name) => did_you_mean(&name, ["Lesson", "Scenario"]) == Some("Lesson"),
        None => false,
    }
}

fn texts<T: FromIterator<String>>(lines: &[SourceLine]) -> T {
    lines.iter().map(|line| line.text.clone()).collect()
}

impl Lesson {
    /// Reads a lesson file. Its actions are played by `teach`, not here.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        if text.len() > MAX_FILE_BYTES {
            let most = MAX_FILE_BYTES >> 10;
            let what = format!("the file is longer than {most} kB, too long to be a lesson");
            return Err(FileError::new(file, Position::default(), what));
        }
        let mut lesson: Self = parse_ron(file, text)?;
        file.clone_into(&mut lesson.file);
        lesson.check_header()?;
        for page in &lesson.pages {
            if let Some(lacks) = page.missing_field_error() {
                let what = format!("the page \"{}\": {lacks}", page.title);
                return Err(FileError::new(file, page.title.position, what));
            }
        }
        lesson.check_visibility_names()?;
        Ok(lesson)
    }

    fn check_header(&self) -> Result<(), FileError> {
        let setup = self.run_setup();
        if let Err(error) = World::new(&setup) {
            let at = setup_error_position(&setup, self.cluster.position, self.rules.position);
            return Err(FileError::new(&self.file, at, error.to_string()));
        }
        if !is_valid_lesson_id(&self.id.text) {
            let what = format!(
                "the id is typed on the command line: expected small letters, digits and `-`, \
                 {MAX_ID_LEN} at most"
            );
            return Err(FileError::new(&self.file, self.id.position, what));
        }
        let count = self.pages.len();
        if count == 0 || count > MAX_PAGES {
            let what = format!("the lesson has {count} pages: expected 1 to {MAX_PAGES}");
            return Err(FileError::new(&self.file, self.title.position, what));
        }
        Ok(())
    }

    /// How its run begins.
    pub fn run_setup(&self) -> Setup {
        Setup {
            cluster: self.cluster.value,
            config: self.rules.value.clone(),
            ..Setup::default()
        }
    }

    /// The same lesson, but nothing happens on pages that don't lead to this one, the first being
    /// 0. It opens much sooner.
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

    /// The index of the page from which this one goes on.
    fn parent_page(&self, index: usize) -> Option<usize> {
        match &self.pages.get(index)?.from {
            Some(from) => {
                let mut earlier = self.pages[..index].iter();
                earlier.position(|earlier| earlier.title == *from)
            }
            None => index.checked_sub(1),
        }
    }

    /// What is in sight in this page, the first being 0.
    pub fn view_options(&self, index: usize) -> ViewOptions {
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

    /// How the run of this page begins, if it isn't the lesson's first one.
    fn run_start_for_page(&self, index: usize) -> Option<&RunStart> {
        match &self.pages.get(index)?.start {
            Some(start) => Some(start),
            None => self.run_start_for_page(self.parent_page(index)?),
        }
    }

    /// Checks that what `shows` and `hides` name exists.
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
                let what = format!("`{field}` has no entry \"{line}\"{instead}");
                return Err(FileError::new(&self.file, line.position, what));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_comes_back_to_a_run_finds_its_names_there() {
        let text = r#"Lesson(format: 1, id: "x", title: "X", about: "x", labels: ["Ann"], pages: [
            Say(title: "One", start: (labels: ["Bob"])),
            Say(title: "Two", start: (labels: ["Dan"]), messages: notation),
            Say(title: "Three", from: "One"),
            Say(title: "Four"),
        ])"#;
        let lesson = Lesson::parse("x.ron", text).unwrap();
        let names: Vec<_> = (0..4)
            .map(|page| lesson.view_options(page).command_labels.concat())
            .collect();
        let is_plain: Vec<_> = (0..4)
            .map(|page| lesson.view_options(page).is_plain_english())
            .collect();
        assert_eq!(names, ["Bob", "Dan", "Bob", "Bob"]);
        assert_eq!(is_plain, [true, false, false, false], "from that page on");
    }
}
