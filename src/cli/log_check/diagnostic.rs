//! The compiler-style diagnostics for an event log that fails.
//!
//! ```text
//! error: A0 promises ballot [0, 0], below its current ballot [1, 0]     message
//! 2 | {"event":"promise","node":"A0","ballot":[1,0],"accepted":[]}      evidence
//!   |                                         ----- A0 reached [1, 0]   its label
//! 3 | {"event":"promise","node":"A0","ballot":[0,0],"accepted":[]}      offending line
//!   |                                         ^^^^^                     highlight
//!   = rule: an acceptor's ballot never decreases (PMMC invariant A1)    note
//!   = see: paxoscope lesson stable-storage                              reference
//! ```
//!
//! The log is untrusted: all text taken from it is shortened, and its control characters escaped.

use std::ops::Range;
use std::{fmt, io};

use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Renderer, Snippet};

use super::event::{EventKind, Span};
use super::rule::LogRule;
use crate::engine::syntax::escape_unprintable;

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
    /// What to run to learn more, such as `paxoscope lesson acceptors`.
    reference: String,
}

impl LogDiagnostic {
    fn new(message: &str, reference: String) -> Self {
        Self {
            message: escape_and_shorten(message, MAX_MESSAGE_CHARS),
            offending: None,
            evidence: Vec::new(),
            notes: Vec::new(),
            reference,
        }
    }

    /// Returns the 1-based number of the offending line, if the diagnostic quotes one.
    pub fn line_number(&self) -> Option<usize> {
        self.offending.as_ref().map(|excerpt| excerpt.line_number)
    }

    /// Formats the diagnostic as plain text for the log named `file_name`.
    pub fn render(&self, file_name: &str) -> String {
        // Use a snippet for each run of consecutive lines. A single snippet would have to contain
        // the lines in between, of which there may be millions.
        let excerpts: Vec<_> = self.evidence.iter().chain(&self.offending).collect();
        let runs = excerpts.chunk_by(|first, second| first.line_number + 1 == second.line_number);
        let notes = self.notes.iter().map(|(kind, text)| (kind.to_string(), text));
        let notes = notes.chain([("see".to_owned(), &self.reference)]);
        let group = Group::with_level(Level::ERROR)
            .elements(runs.map(snippet))
            .elements(notes.map(|(name, text)| Level::NOTE.with_name(name).message(text)));
        // Excerpts are already short enough; the renderer must not cut them again.
        let body = Renderer::plain().term_width(usize::from(u16::MAX)).render(&[group]);
        // The renderer separates two snippets with `:::`, as if they came from different files.
        let margin = self.margin();
        let body = body.replace(&format!("\n{margin} |\n{margin}::: \n"), "\n...\n");
        format!("error: {}\n{}\n{body}", self.message, self.location(file_name))
    }

    /// Returns as many spaces as the highest quoted line number has digits.
    fn margin(&self) -> String {
        " ".repeat(self.line_number().map_or(0, |number| number.to_string().len()))
    }

    /// Returns the line below the headline, such as ` --> run.log:6:55`. The renderer would give
    /// the position of the first snippet there, rather than that of the offending line.
    fn location(&self, file_name: &str) -> String {
        let path = escape_unprintable(file_name);
        let Some(Excerpt { line_number, text, highlight, .. }) = &self.offending else {
            return format!("--> {path}");
        };
        let column = text[..highlight.start].chars().count() + 1;
        format!("{}--> {path}:{line_number}:{column}", self.margin())
    }
}

/// Joins `excerpts`, which are one or more consecutive lines, into a snippet for the renderer.
fn snippet<'a>(excerpts: &[&'a Excerpt]) -> Snippet<'a, Annotation<'a>> {
    let mut source = String::new();
    let mut annotations = Vec::new();
    for Excerpt { text, highlight, label, .. } in excerpts {
        let span = source.len() + highlight.start..source.len() + highlight.end;
        annotations.push(match label {
            Some(label) => AnnotationKind::Context.span(span).label(label),
            None => AnnotationKind::Primary.span(span),
        });
        source.push_str(text);
        source.push('\n');
    }
    Snippet::source(source).line_start(excerpts[0].line_number).annotations(annotations)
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
    /// What a line of evidence shows. The offending line has no label.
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

pub(super) fn sanitize_node_name(node: &str) -> String {
    escape_and_shorten(node, MAX_VALUE_CHARS)
}

pub(super) fn sanitize_and_quote(text: &str) -> String {
    format!("\"{}\"", escape_and_shorten(text, MAX_VALUE_CHARS))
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

/// The reason why a log did not pass.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// An event breaks a rule.
    #[error("{1}")]
    Violation(LogRule, Box<LogDiagnostic>),
    /// The input is not in the log format, so there is no verdict.
    #[error("{0}")]
    Unusable(Box<LogDiagnostic>),
    /// The input could not be read.
    #[error(transparent)]
    Io(#[from] io::Error),
}

pub(super) type CheckResult = Result<(), LogError>;

/// Builder methods for the diagnostic inside the error.
impl LogError {
    pub(super) fn violation(rule: LogRule, message: impl AsRef<str>) -> Self {
        Self::violation_with_causes(rule, message, rule.usual_causes())
    }

    /// Like [`Self::violation`], for a case that the rule's usual causes don't explain.
    pub(super) fn violation_with_causes(
        rule: LogRule,
        message: impl AsRef<str>,
        causes: &str,
    ) -> Self {
        let lesson = format!("paxoscope lesson {}", rule.lesson_id());
        let diagnostic = LogDiagnostic::new(message.as_ref(), lesson);
        let mut error = Self::Violation(rule, Box::new(diagnostic))
            .with_note(NoteKind::Rule, rule.statement())
            .with_note(NoteKind::UsualCauses, causes);
        if rule.assumes_promise_covers_every_slot() {
            let note = "a promise covers every slot, as in PMMC; if your program runs phase 1 for \
                        each slot, write one log per slot, with that slot as `first_slot`";
            error = error.with_note(NoteKind::Note, note);
        }
        if rule.assumes_one_run() {
            let note = "the log must hold one run; a search test, as in DSLabs, mixes many runs \
                        and can break this rule";
            error = error.with_note(NoteKind::Note, note);
        }
        error
    }

    pub(super) fn unusable_log(message: impl AsRef<str>) -> Self {
        let handout = "paxoscope handout log-format".to_owned();
        Self::Unusable(Box::new(LogDiagnostic::new(message.as_ref(), handout)))
    }

    pub(super) fn with_offending_span(self, span: Span<'_>) -> Self {
        self.map_diagnostic(|diagnostic| diagnostic.offending = Some(Excerpt::new(span, None)))
    }

    /// Quotes the earlier line that contains `span`, and labels the span. Does nothing if that line
    /// is already quoted, or if the diagnostic already quotes [`MAX_EVIDENCE_LINES`] earlier lines.
    pub(super) fn with_evidence(self, span: Span<'_>, label: impl AsRef<str>) -> Self {
        self.map_diagnostic(|LogDiagnostic { evidence, offending, .. }| {
            let mut excerpts = evidence.iter().chain(offending.as_ref());
            let is_quoted = excerpts.any(|excerpt| excerpt.line_number == span.line.number);
            if !is_quoted && evidence.len() < MAX_EVIDENCE_LINES {
                evidence.push(Excerpt::new(span, Some(label.as_ref())));
                evidence.sort_by_key(|excerpt| excerpt.line_number);
            }
        })
    }

    pub(super) fn with_note(self, kind: NoteKind, text: impl AsRef<str>) -> Self {
        let text = escape_and_shorten(text.as_ref(), MAX_MESSAGE_CHARS);
        self.map_diagnostic(|diagnostic| diagnostic.notes.push((kind, text)))
    }

    pub(super) fn with_example_event(self, kind: EventKind) -> Self {
        self.with_note(NoteKind::Example, kind.example())
    }

    fn map_diagnostic(mut self, edit: impl FnOnce(&mut LogDiagnostic)) -> Self {
        if let Self::Violation(_, diagnostic) | Self::Unusable(diagnostic) = &mut self {
            edit(diagnostic);
        }
        self
    }
}
