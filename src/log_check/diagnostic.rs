//! Compiler-style diagnostics that quote lines of the log.
//!
//! The log is untrusted: all text taken from it is shortened, and its control characters escaped.

use std::fmt;
use std::ops::Range;

use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Origin, Renderer, Snippet};

use crate::syntax::escape_unprintable;

use super::line::Span;

/// Maximum length of a node name or command in a message, in characters.
const MAX_VALUE_CHARS: usize = 48;
/// Maximum length of a highlight, and of the text on either side of it, in characters.
const MAX_EXCERPT_PART_CHARS: usize = 88;
/// Maximum length of a message or note, in characters.
const MAX_MESSAGE_CHARS: usize = 240;
/// Maximum number of earlier lines that a diagnostic quotes.
const MAX_EVIDENCE_LINES: usize = 9;

/// The heading of a line at the bottom of a diagnostic.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(super) enum NoteKind {
    Rule,
    #[strum(to_string = "usual causes")]
    UsualCauses,
    Note,
    Help,
    Example,
    Warning,
}

/// A description of a problem in a log: the offending line and the earlier lines that prove it.
///
/// `Display` prints the headline; [`render`](Self::render) prints everything.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogDiagnostic {
    message: String,
    offending: Option<Excerpt>,
    evidence: Vec<Excerpt>,
    notes: Vec<(NoteKind, String)>,
    /// The command line that prints more on the subject.
    reference: String,
}

impl LogDiagnostic {
    pub(super) fn new(message: &str, reference: String) -> Self {
        Self {
            message: escape_and_shorten(message, MAX_MESSAGE_CHARS),
            offending: None,
            evidence: Vec::new(),
            notes: Vec::new(),
            reference,
        }
    }

    pub(super) fn set_offending_span(&mut self, span: Span<'_>) {
        self.offending = Some(Excerpt::new(span, None));
    }

    pub(super) fn add_evidence(&mut self, span: Span<'_>, label: &str) {
        let is_quoted = self
            .evidence
            .iter()
            .any(|excerpt| excerpt.line_number == span.line.number);
        if !is_quoted && self.evidence.len() < MAX_EVIDENCE_LINES {
            self.evidence.push(Excerpt::new(span, Some(label)));
            self.evidence.sort_by_key(|excerpt| excerpt.line_number);
        }
    }

    pub(super) fn add_note(&mut self, kind: NoteKind, text: &str) {
        self.notes
            .push((kind, escape_and_shorten(text, MAX_MESSAGE_CHARS)));
    }

    /// Returns the number of the offending line, counted from 1, or `None` if the log is empty.
    pub fn line_number(&self) -> Option<usize> {
        self.offending.as_ref().map(|excerpt| excerpt.line_number)
    }

    /// Formats the diagnostic as plain text for the log named `file_name`.
    pub fn render(&self, file_name: &str) -> String {
        let path = escape_unprintable(file_name);
        let mut group = Group::with_title(Level::ERROR.primary_title(&self.message));
        group = match &self.offending {
            Some(offending) => group.element(self.snippet(offending).path(path)),
            None => group.element(Origin::path(path)),
        };
        for (kind, text) in &self.notes {
            group = group.element(Level::NOTE.with_name(kind.to_string()).message(text));
        }
        group = group.element(Level::NOTE.with_name("see").message(&self.reference));
        // Excerpts are already short enough; the renderer must not cut them again.
        Renderer::plain()
            .term_width(usize::from(u16::MAX))
            .render(&[group])
    }

    /// Places the excerpts at their line numbers in one source text, whose gaps the renderer folds.
    fn snippet<'a>(&'a self, offending: &'a Excerpt) -> Snippet<'a, Annotation<'a>> {
        let first_line = self.evidence.first().unwrap_or(offending).line_number;
        let evidence = self
            .evidence
            .iter()
            .map(|excerpt| (excerpt, AnnotationKind::Context));
        let mut source = String::new();
        let mut next_line = first_line;
        let mut annotations = Vec::new();
        for (excerpt, kind) in evidence.chain([(offending, AnnotationKind::Primary)]) {
            match excerpt.line_number.saturating_sub(next_line) {
                // The renderer prints a gap of one line instead of folding it.
                1 => source.push_str("...\n"),
                gap => source.push_str(&"\n".repeat(gap)),
            }
            let Range { start, end } = excerpt.highlight;
            let span = source.len() + start..source.len() + end;
            annotations.push(kind.span(span).label(excerpt.label.as_deref()));
            source.push_str(&excerpt.text);
            source.push('\n');
            next_line = excerpt.line_number + 1;
        }
        Snippet::source(source)
            .line_start(first_line)
            .annotations(annotations)
    }
}

impl fmt::Display for LogDiagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// A line prepared for printing, with one highlighted part.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Excerpt {
    line_number: usize,
    text: String,
    highlight: Range<usize>,
    label: Option<String>,
}

impl Excerpt {
    fn new(span: Span<'_>, label: Option<&str>) -> Self {
        let Span { line, start, end } = span;
        let parts = [0..start, start..end, end..line.text.len()];
        let [before, highlighted, after] =
            parts.map(|part| escape_and_shorten(&line.text[part], MAX_EXCERPT_PART_CHARS));
        Self {
            line_number: line.number,
            highlight: before.len()..before.len() + highlighted.len(),
            text: format!("{before}{highlighted}{after}"),
            label: label.map(|label| escape_and_shorten(label, MAX_MESSAGE_CHARS)),
        }
    }
}

/// Formats a node name for a message.
pub(super) fn sanitize_node_name(node: &str) -> String {
    escape_and_shorten(node, MAX_VALUE_CHARS)
}

/// Formats a command for a message.
pub(super) fn quote_command(command: &str) -> String {
    format!("\"{}\"", escape_and_shorten(command, MAX_VALUE_CHARS))
}

/// Escapes control characters, and cuts out the middle if more than `max_chars` remain.
fn escape_and_shorten(text: &str, max_chars: usize) -> String {
    let text = escape_unprintable(text);
    let length = text.chars().count();
    if length <= max_chars {
        return text;
    }
    let tail_chars = max_chars / 4;
    let head: String = text.chars().take(max_chars - tail_chars - 1).collect();
    let tail: String = text.chars().skip(length - tail_chars).collect();
    format!("{head}…{tail}")
}
