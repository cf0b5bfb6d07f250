//! Extracts the examples from the Markdown pages of the user's guide.

use std::fs;
use std::path::{Path, PathBuf};

use itertools::Itertools;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

/// A fenced block of code.
pub(crate) struct CodeBlock {
    /// The word after the opening fence, such as `ron`.
    pub(crate) language: String,
    pub(crate) text: String,
    /// The block's file name, if the paragraph above it says "Save it as".
    pub(crate) file_name: Option<String>,
}

/// Returns the Markdown files in `directories`, which are relative to `root`.
pub(crate) fn markdown_files(root: &Path, directories: &[&str]) -> Vec<PathBuf> {
    directories
        .iter()
        .flat_map(|directory| fs::read_dir(root.join(directory)).unwrap())
        .map(|entry| entry.unwrap().path())
        .filter(|file| file.extension().is_some_and(|extension| extension == "md"))
        .sorted()
        .collect()
}

pub(crate) fn guide_pages() -> Vec<PathBuf> {
    markdown_files(Path::new("."), &["docs"])
}

/// Returns the text up to the event `end` on one line, with backticks around its code spans.
fn text_until(end: TagEnd, events: &mut Parser<'_>) -> String {
    let mut text = String::new();
    for event in events.take_while(|event| *event != Event::End(end)) {
        match event {
            Event::Text(part) => text += &part,
            Event::Code(code) => text += &format!("`{code}`"),
            Event::SoftBreak | Event::End(TagEnd::Item) => text += " ",
            _ => {}
        }
    }
    text
}

pub(crate) fn code_blocks(page: impl AsRef<Path>) -> Vec<CodeBlock> {
    let markdown = fs::read_to_string(page).unwrap();
    let mut events = Parser::new(&markdown);
    let mut blocks = Vec::new();
    let mut file_name = None;
    while let Some(event) = events.next() {
        match event {
            Event::Start(Tag::Paragraph) => {
                let paragraph = text_until(TagEnd::Paragraph, &mut events);
                let name = paragraph.split_once("Save it as `").map(|(_, name)| name);
                file_name = name.map(|name| name.trim_end_matches("`:").to_owned());
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                blocks.push(CodeBlock {
                    language: language.to_string(),
                    text: text_until(TagEnd::CodeBlock, &mut events),
                    file_name: file_name.take(),
                });
            }
            _ => {}
        }
    }
    blocks
}

/// Returns the text of each numbered list on `page`.
pub(crate) fn numbered_lists(page: impl AsRef<Path>) -> Vec<String> {
    let markdown = fs::read_to_string(page).unwrap();
    let mut events = Parser::new(&markdown);
    let mut lists = Vec::new();
    while let Some(event) = events.next() {
        if let Event::Start(Tag::List(Some(_))) = event {
            lists.push(text_until(TagEnd::List(true), &mut events));
        }
    }
    lists
}

/// Returns the blocks of code on `page` that consist of a lesson's pages.
pub(crate) fn example_lesson_pages(page: impl AsRef<Path>) -> Vec<String> {
    let texts = code_blocks(page).into_iter().map(|block| block.text);
    texts.filter(|text| text.starts_with("Page(")).collect()
}

/// Returns the guide's example lesson, with `pages` added at its end.
pub(crate) fn example_lesson_with(pages: &str) -> String {
    let blocks = code_blocks("docs/writing-lessons.md");
    let lesson = blocks.iter().find(|block| block.text.starts_with("Lesson(")).unwrap();
    let unclosed_lesson = lesson.text.strip_suffix("],\n)\n").unwrap();
    format!("{unclosed_lesson}{pages}],\n)")
}
