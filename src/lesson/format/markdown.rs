//! Parses and checks the Markdown in lessons. Lessons use the subset of `CommonMark` that a
//! terminal can show.
//!
//! A page can show emphasis, code, lists and inline links. Any other element, such as a heading, is
//! shown as it was typed, and `paxoscope check` reports it as a [`MarkdownProblem`]. The screen and
//! the handouts are both built from [`shown_events`], so they show the same text.

use std::ops::Range;

use itertools::{Itertools, chain};
use pulldown_cmark::{CodeBlockKind, CowStr, Event, LinkType, Options, Parser, Tag, TagEnd, html};

use crate::engine::syntax::is_unprintable;

const LINK_SCHEMES: [&str; 3] = ["https://", "http://", "mailto:"];
const WEB_SCHEMES: [&str; 2] = ["https://", "http://"];
/// A no-break space to put before single-line text, such as a choice. Without it, the parser could
/// mistake the line for a list or a quotation. For example, `>= 0.1` would become a quotation.
const INLINE_PREFIX: &str = "\u{a0}";

/// A run of text in a single style.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StyledSpan {
    /// The text, without delimiters. A newline stands for a line break.
    pub text: String,
    /// Whether the text is strong or code.
    pub is_bold: bool,
    /// Whether the text is emphasized.
    pub is_italic: bool,
}

/// A paragraph or a block of code.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Paragraph {
    /// The prefix of the first line: the indentation, and a list item's `- ` or `1. `. The
    /// following lines are indented by the length of this prefix.
    pub marker: String,
    /// The text, split wherever the style changes.
    pub spans: Vec<StyledSpan>,
    /// Whether this is a block of code, whose columns must stay aligned.
    pub is_code: bool,
}

/// Markdown that a page would not show as its author intended. Each message says what to write
/// instead.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub(crate) enum MarkdownProblem {
    #[error(
        "a page can't show a heading; write `**Heading**` and a blank line, or start a new page"
    )]
    Heading,
    #[error(
        "a page can't show a quotation; use quotation marks, or put a `>` sign between backticks"
    )]
    Quotation,
    #[error("a page can't show a horizontal rule; start a new paragraph or page")]
    Rule,
    #[error("a page can't show a table; use a list, or align it between two lines of ```")]
    Table,
    #[error("a page can't show an image; link to it, as in `[figure](https://example.org/a.png)`")]
    Image,
    #[error("a page can't show HTML; use Markdown, or put the text between backticks")]
    Html,
    #[error("a link needs a full address, such as https://example.org; put code between backticks")]
    Link,
    #[error("a `*` or `_` within a word starts emphasis; put a formula between backticks")]
    StarInWord,
    #[error(
        "TeX math is not typeset; write the formula as plain text between backticks, as in \
         `floor(n/2) + 1`; if you mean a dollar sign, put that between backticks too"
    )]
    Math,
    #[error(
        "this is read as part of the line above; if it starts a list or code, put a blank line \
         before it and indent all lines after the first equally; otherwise, break the line \
         elsewhere"
    )]
    RunOnBlock,
    #[error(
        "this is shown as code, because it is indented four or more spaces further than another \
         line of the text; indent all lines after the first equally, and write a real line break \
         instead of `\\n`; if it is code, put it between two lines of ```"
    )]
    IndentedCode,
    #[error(
        "a page can't show a link that is defined by a line such as `[name]: address`; write \
         `[name](https://example.org)` instead or, if that line is ordinary text, remove the colon"
    )]
    ReferenceLink,
    #[error("a backtick is never closed; write code as in `slot_in`")]
    UnclosedBacktick,
    #[error(
        "`**` is never closed; write `**bold**`, with any space or punctuation outside the stars"
    )]
    UnclosedBold,
}

/// Parses `text` into the paragraphs that the screen shows.
pub fn parse_markdown(text: &str) -> Vec<Paragraph> {
    let mut builder = ParagraphBuilder::default();
    for event in shown_events(text) {
        builder.add(event);
    }
    builder.paragraphs
}

/// Returns `text` without its Markdown delimiters. The result has one line for each paragraph, list
/// item or line of code. List markers are kept.
pub fn strip_markdown(text: &str) -> String {
    let to_lines = |Paragraph { marker, spans, .. }| {
        let text: String = spans.into_iter().map(|span| span.text).collect();
        let line_break = format!("\n{}", " ".repeat(marker.len()));
        marker + &text.replace('\n', &line_break)
    };
    parse_markdown(text).into_iter().map(to_lines).join("\n")
}

/// Returns `line`, such as a title or a choice, without its delimiters.
pub fn strip_inline_markdown(line: &str) -> String {
    strip_markdown(&as_inline(line)).replacen(INLINE_PREFIX, "", 1)
}

/// Returns `text` as blocks of HTML. Any HTML in `text` is escaped.
pub fn markdown_to_html(text: &str) -> String {
    let mut blocks = String::new();
    html::push_html(&mut blocks, shown_events(text).into_iter());
    blocks
}

/// Returns the address of each link in `text` that leads to a web page.
pub fn web_link_addresses(text: &str) -> Vec<String> {
    let addresses =
        shown_events(text).into_iter().filter_map(link_address).map(CowStr::into_string);
    addresses
        .filter(|address| WEB_SCHEMES.iter().any(|scheme| address.starts_with(scheme)))
        .collect()
}

/// Returns the address of the link that `event` starts, if it starts one.
fn link_address(event: Event<'_>) -> Option<CowStr<'_>> {
    match event {
        Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url),
        _ => None,
    }
}

/// Returns `line`, such as a choice, as HTML without a block around it.
pub fn inline_markdown_to_html(line: &str) -> String {
    let paragraph = markdown_to_html(&as_inline(line)).replacen(INLINE_PREFIX, "", 1);
    paragraph.trim_start_matches("<p>").trim_end_matches("</p>\n").to_owned()
}

/// Returns the Markdown that shows `line` exactly as it is, except for spaces at its ends.
pub fn escape_markdown(line: &str) -> String {
    let mut markdown = String::new();
    for char in line.trim().chars() {
        let is_special = match char {
            '\\' | '*' | '`' | '[' | '<' | '&' | '$' => true,
            // The underscore of `ballot_num` can't start emphasis.
            '_' => !markdown.ends_with(|previous: char| previous.is_ascii_alphanumeric()),
            // These characters are special only at the start of a line, or after the number of a
            // list item.
            '#' | '>' | '-' | '+' | '~' | '.' | ')' => {
                markdown.chars().all(|char| char.is_ascii_digit())
            }
            _ => false,
        };
        markdown.extend(is_special.then_some('\\'));
        markdown.push(char);
    }
    markdown
}

/// Joins two pieces of Markdown. If `first` ends with a paragraph and `second` starts with one, the
/// two paragraphs are merged. Otherwise, such as after a list, a blank line separates the pieces.
pub fn join_markdown(first: &str, second: &str) -> String {
    let are_paragraphs = Parser::new(first).last() == Some(Event::End(TagEnd::Paragraph))
        && Parser::new(second).next() == Some(Event::Start(Tag::Paragraph));
    let separator = if are_paragraphs { " " } else { "\n\n" };
    format!("{first}{separator}{second}").trim().to_owned()
}

/// Returns the first problem in `text`, and the byte offset of its first visible character.
pub(crate) fn first_markdown_problem(text: &str) -> Option<(MarkdownProblem, usize)> {
    let math = first_tex_formula(text).map(|offset| (MarkdownProblem::Math, offset));
    chain(math, first_problem_except_math(text)).min_by_key(|&(_, offset)| offset)
}

/// Returns the byte offset of the first formula between dollar signs.
///
/// This follows Pandoc's rule, which leaves prices alone: the closing `$` must not follow a space
/// or precede a digit. The parser checks only for the space, so this function checks for the digit.
fn first_tex_formula(text: &str) -> Option<usize> {
    let mut events = Parser::new_ext(text, Options::ENABLE_MATH).into_offset_iter();
    let (_, range) = events.find(|(event, range)| {
        matches!(event, Event::InlineMath(_) | Event::DisplayMath(_))
            && !text[range.end..].starts_with(|char: char| char.is_ascii_digit())
    })?;
    Some(range.start)
}

fn first_problem_except_math(text: &str) -> Option<(MarkdownProblem, usize)> {
    let mut is_in_code = false;
    for (event, range) in events_with_ranges(text) {
        let (before, rest) = text.split_at(range.start);
        let is_literal = is_in_code || before.ends_with('\\');
        let problem = match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)) => {
                Some(MarkdownProblem::IndentedCode)
            }
            Event::Start(Tag::CodeBlock(_)) | Event::End(TagEnd::CodeBlock) => {
                is_in_code = !is_in_code;
                None
            }
            Event::Text(_) if is_literal => None,
            Event::Text(_) if rest.starts_with('`') => Some(MarkdownProblem::UnclosedBacktick),
            Event::Text(text) if rest.starts_with("**") || text.contains("**") => {
                Some(MarkdownProblem::UnclosedBold)
            }
            Event::SoftBreak if starts_list_or_code(rest) => Some(MarkdownProblem::RunOnBlock),
            _ => why_unsupported(&event, before),
        };
        if let Some(problem) = problem {
            return Some((problem, text.len() - rest.trim_start().len()));
        }
    }
    Some((MarkdownProblem::ReferenceLink, first_link_definition(text)?))
}

fn starts_list_or_code(text: &str) -> bool {
    let word = text.split_whitespace().next().unwrap_or_default();
    let number = word.strip_suffix(['.', ')']);
    ["-", "*"].contains(&word)
        || word.starts_with("```")
        || number.is_some_and(|number| number.parse::<u32>().is_ok())
}

/// Returns the byte offset of the first line such as `[1]: https://example.org`.
pub(super) fn first_link_definition(text: &str) -> Option<usize> {
    let parser = Parser::new(text);
    parser.reference_definitions().iter().map(|(_, definition)| definition.span.start).min()
}

/// Returns Markdown that is parsed as a single paragraph, even if `line` looks like a list item.
pub(crate) fn as_inline(line: &str) -> String {
    format!("{INLINE_PREFIX}{line}")
}

/// Removes the lesson file's indentation from `text`, so that Markdown doesn't read the text as
/// code. The first line is ignored when measuring the indentation, because it starts right after
/// the opening quotation mark.
pub(super) fn without_file_indentation(text: &str) -> String {
    let text = text.replace("\r\n", "\n").replace('\t', "    ");
    let (first, rest) = text.split_once('\n').unwrap_or((&text, ""));
    format!("{first}\n{}", textwrap::dedent(rest)).trim().to_owned()
}

fn events_with_ranges(text: &str) -> impl Iterator<Item = (Event<'_>, Range<usize>)> {
    // Tables are recognized only so that they can be refused.
    Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter()
}

/// Returns why a page can't show the element that `event` starts, or `None` if it can. `before` is
/// the text that precedes the element.
fn why_unsupported(event: &Event<'_>, before: &str) -> Option<MarkdownProblem> {
    let is_in_word =
        before.ends_with(|char: char| char.is_ascii_alphanumeric() || ")]{}^".contains(char));
    match event {
        Event::Start(Tag::Heading { .. }) => Some(MarkdownProblem::Heading),
        Event::Start(Tag::BlockQuote(_)) => Some(MarkdownProblem::Quotation),
        Event::Start(Tag::Table(_)) => Some(MarkdownProblem::Table),
        Event::Start(Tag::Image { .. }) => Some(MarkdownProblem::Image),
        Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => Some(MarkdownProblem::Html),
        Event::Start(Tag::Emphasis) if is_in_word => Some(MarkdownProblem::StarInWord),
        // Refuse reference links. Each use would be shown with the full address, so a short page
        // could expand to an enormous size.
        Event::Start(Tag::Link {
            link_type: LinkType::Reference | LinkType::Collapsed | LinkType::Shortcut,
            ..
        }) => Some(MarkdownProblem::ReferenceLink),
        Event::Start(Tag::Link { link_type, dest_url, .. }) => {
            let has_scheme = LINK_SCHEMES.iter().any(|scheme| dest_url.starts_with(scheme));
            (!has_scheme && *link_type != LinkType::Email).then_some(MarkdownProblem::Link)
        }
        Event::Rule => Some(MarkdownProblem::Rule),
        _ => None,
    }
}

/// Returns the parser's events for `text`, with each unsupported element replaced by its source
/// text. Each link is followed by its address, because a link can't be clicked in a terminal or on
/// paper.
fn shown_events(text: &str) -> Vec<Event<'_>> {
    let mut events = events_with_ranges(text);
    let mut shown = Vec::new();
    let mut address = None;
    while let Some((event, range)) = events.next() {
        if why_unsupported(&event, &text[..range.start]).is_some() {
            if let Event::Start(tag) = &event {
                let end = (Event::End(tag.to_end()), range.clone());
                events.find(|other| *other == end);
            }
            shown.extend(as_typed(&event, &text[range]));
            continue;
        }
        match event {
            // Replace unprintable characters. The parser can produce them by decoding an entity,
            // such as `&#27;` for Escape.
            Event::Text(text) => shown.push(printable_text(&text)),
            Event::Start(Tag::CodeBlock(_)) => {
                // Drop the name of the block's language, because it may contain entities too.
                shown.push(Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)));
            }
            Event::SoftBreak => shown.push(Event::Text(" ".into())),
            Event::Start(Tag::Link { link_type, dest_url, id, .. }) => {
                let shows_address =
                    text[range].split(['<', '>', '[', ']']).nth(1) == Some(&dest_url);
                address = (!shows_address).then(|| printable_text(&format!(" ({dest_url})")));
                shown.push(Event::Start(Tag::Link { link_type, dest_url, id, title: "".into() }));
            }
            Event::End(TagEnd::Link) => {
                shown.push(event);
                shown.extend(address.take());
            }
            _ => shown.push(event),
        }
    }
    shown
}

/// Returns the events that show an unsupported element as it was typed. `start` is the element's
/// first event, and `source` is its text.
fn as_typed(start: &Event<'_>, source: &str) -> Vec<Event<'static>> {
    let text = printable_text(source.trim_end());
    match start {
        Event::InlineHtml(_)
        | Event::Start(Tag::Emphasis | Tag::Link { .. } | Tag::Image { .. }) => vec![text],
        _ => vec![Event::Start(Tag::Paragraph), text, Event::End(TagEnd::Paragraph)],
    }
}

fn printable_text(text: &str) -> Event<'static> {
    Event::Text(CowStr::from(text.replace(|char| is_unprintable(char) && char != '\n', "?")))
}

/// Flattens nested events into [`Paragraph`]s.
#[derive(Default)]
struct ParagraphBuilder {
    paragraphs: Vec<Paragraph>,
    /// The spans of the paragraph that has not ended yet.
    spans: Vec<StyledSpan>,
    /// The number of the next item of each open list, or `None` for bullets.
    next_numbers: Vec<Option<u64>>,
    /// The marker of each open list item or block of code. After a marker has been used for a
    /// paragraph, it is replaced by spaces, which indent the following paragraphs.
    markers: Vec<String>,
    bold_depth: usize,
    italic_depth: usize,
    is_in_code: bool,
}

impl ParagraphBuilder {
    fn add(&mut self, event: Event<'_>) {
        match event {
            Event::Text(text) => self.add_text(&text, self.bold_depth > 0),
            Event::Code(code) => self.add_text(&code, true),
            Event::HardBreak => self.add_text("\n", false),
            Event::Start(Tag::Strong) => self.bold_depth += 1,
            Event::End(TagEnd::Strong) => self.bold_depth -= 1,
            Event::Start(Tag::Emphasis) => self.italic_depth += 1,
            Event::End(TagEnd::Emphasis) => self.italic_depth -= 1,
            Event::Start(Tag::Paragraph) | Event::End(TagEnd::Paragraph) => self.end_paragraph(),
            Event::Start(Tag::List(first_number)) => self.next_numbers.push(first_number),
            Event::End(TagEnd::List(_)) => _ = self.next_numbers.pop(),
            Event::Start(Tag::Item) => {
                let marker = self.take_item_marker();
                self.indent_by(marker);
            }
            Event::Start(Tag::CodeBlock(_)) => {
                self.indent_by("  ".to_owned());
                self.is_in_code = true;
            }
            Event::End(TagEnd::Item | TagEnd::CodeBlock) => {
                // An empty item, such as the text "3.", still shows its marker.
                if self.markers.last().is_some_and(|marker| !marker.trim().is_empty()) {
                    self.add_text("", false);
                }
                self.end_paragraph();
                self.markers.pop();
                self.is_in_code = false;
            }
            _ => {}
        }
    }

    fn add_text(&mut self, text: &str, is_bold: bool) {
        let is_italic = self.italic_depth > 0;
        match self.spans.last_mut() {
            Some(span) if (span.is_bold, span.is_italic) == (is_bold, is_italic) => {
                span.text += text;
            }
            _ => self.spans.push(StyledSpan { text: text.to_owned(), is_bold, is_italic }),
        }
    }

    fn take_item_marker(&mut self) -> String {
        let Some(Some(number)) = self.next_numbers.last_mut() else {
            return "- ".to_owned();
        };
        let marker = format!("{number}. ");
        *number += 1;
        marker
    }

    fn indent_by(&mut self, marker: String) {
        self.end_paragraph();
        self.markers.push(marker);
    }

    fn end_paragraph(&mut self) {
        let Some(last) = self.spans.last_mut() else {
            return;
        };
        // Remove a code block's trailing newline.
        last.text.truncate(last.text.trim_end_matches('\n').len());
        let spans = std::mem::take(&mut self.spans);
        let marker = self.markers.concat();
        self.paragraphs.push(Paragraph { marker, spans, is_code: self.is_in_code });
        for marker in &mut self.markers {
            *marker = " ".repeat(marker.len());
        }
    }
}
