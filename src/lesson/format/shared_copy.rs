//! Removes the private parts of a lesson's source before it is shared, because students can extract
//! the source from a link, or read it in a file.

use super::lesson::Lesson;
use super::markdown::first_link_definition;
use super::page::{MarkdownText, Page};
use super::tokens::{Token, tokens};

const NOTES_FIELD: &str = "notes";
/// The fields that hold the prose of a page, at any depth. The page's title is not among them,
/// because other pages and saved progress refer to it.
const PROSE_FIELDS: [&str; 12] = [
    "say",
    "press",
    "after",
    "ask",
    "text",
    "why",
    "hints",
    "topic",
    "defines",
    "keywords",
    "phrasings",
    "related_questions",
];
/// The fields that the screen shows as paragraphs of Markdown, and so without any link definitions.
const PARAGRAPH_FIELDS: [&str; 6] = ["about", "say", "after", "ask", "why", "hints"];

/// The error for a lesson whose private parts couldn't be removed.
#[derive(Debug, thiserror::Error)]
pub enum PrivatePartsRemain {
    /// The copy doesn't parse, or it still has a note or the text of a hidden page. That could
    /// happen if the source used syntax that the parser knows, but our own scanner doesn't.
    #[error("Can't share this lesson until you delete its notes and hidden pages from the file.")]
    NotesOrHiddenPages,
    /// The text that starts on this line of the file has a link definition. Some authors write
    /// comments that way, as in `[//]: # (…)`. The error doesn't quote it, because a student may be
    /// reading.
    #[error(
        "Can't share this lesson, because students could read a Markdown comment in the text \
         that starts on line {0} of its file. Delete the comment, or move it to the page's `notes`."
    )]
    LinkDefinition(usize),
}

/// Returns the source of `lesson` without its comments, and with empty strings in place of the
/// speaker notes and the prose of hidden pages. That copy shows the same screens as the original.
/// A hidden page keeps its title and its actions, because later pages can depend on them.
///
/// # Errors
///
/// Fails if the copy would still hold text that the screen doesn't show.
pub fn source_for_students(lesson: &Lesson) -> Result<String, PrivatePartsRemain> {
    let copy = without_private_parts(lesson)?;
    let is_public = |page: &Page| {
        page.notes.as_deref().is_none_or(str::is_empty) && (!page.hidden || page.say.is_empty())
    };
    match Lesson::parse(&lesson.file, &copy) {
        Ok(parsed) if parsed.pages.iter().all(is_public) => Ok(copy),
        Ok(_) | Err(_) => Err(PrivatePartsRemain::NotesOrHiddenPages),
    }
}

fn without_private_parts(lesson: &Lesson) -> Result<String, PrivatePartsRemain> {
    let mut place = Place::default();
    let mut copy = String::new();
    let mut next_line = 1;
    for (token, text) in tokens(lesson.source(), 0) {
        let line = next_line;
        next_line += text.matches('\n').count();
        match token {
            Token::Comment => continue,
            Token::String(_) if place.is_private_in(lesson) => {
                copy += "\"\"";
                continue;
            }
            Token::String(_) if place.holds_paragraphs() && has_link_definition(text) => {
                return Err(PrivatePartsRemain::LinkDefinition(line));
            }
            Token::String(_) => {}
            Token::Word => place.last_word = text,
            Token::Other => place.pass_punctuation(text),
        }
        copy += text;
    }
    Ok(copy)
}

/// Returns `true` if the Markdown in `literal` has a link definition. `literal` is a string as it
/// is written in the lesson's file.
fn has_link_definition(literal: &str) -> bool {
    let text: MarkdownText = ron::from_str(literal).unwrap_or_default();
    first_link_definition(&text).is_some()
}

/// The place that a scan of a lesson's source has reached.
#[derive(Default)]
struct Place<'a> {
    /// The brackets that are open, outermost first.
    brackets: Vec<OpenBracket<'a>>,
    last_word: &'a str,
}

/// A struct, a list or a map that has begun and not yet ended.
#[derive(Default)]
struct OpenBracket<'a> {
    /// The name of its current field. This is `None` in a list or a tuple.
    field: Option<&'a str>,
    /// The index of its current item.
    index: usize,
}

impl Place<'_> {
    fn pass_punctuation(&mut self, mark: &str) {
        match (mark, self.brackets.last_mut()) {
            ("(" | "[" | "{", _) => self.brackets.push(OpenBracket::default()),
            (")" | "]" | "}", _) => _ = self.brackets.pop(),
            (":", Some(bracket)) => bracket.field = Some(self.last_word),
            (",", Some(bracket)) => bracket.index += 1,
            _ => {}
        }
    }

    /// Returns `true` if a string at this place is in one of the [`PARAGRAPH_FIELDS`].
    fn holds_paragraphs(&self) -> bool {
        let field = self.brackets.iter().rev().find_map(|bracket| bracket.field);
        field.is_some_and(|field| PARAGRAPH_FIELDS.contains(&field))
    }

    /// Returns `true` if a string at this place is a speaker note, or prose of a hidden page.
    fn is_private_in(&self, lesson: &Lesson) -> bool {
        let [OpenBracket { field: Some("pages"), .. }, pages, in_page @ ..] = &self.brackets[..]
        else {
            return false;
        };
        let is_hidden = lesson.pages.get(pages.index).is_some_and(|page| page.hidden);
        let field = in_page.iter().rev().find_map(|bracket| bracket.field);
        field
            .is_some_and(|field| field == NOTES_FIELD || is_hidden && PROSE_FIELDS.contains(&field))
    }
}
