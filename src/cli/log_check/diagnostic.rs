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

use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Origin, Renderer, Snippet};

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
        Renderer::plain().term_width(usize::from(u16::MAX)).render(&[group])
    }

    /// Joins the excerpts into the single source text that the renderer expects. The gaps are
    /// filled with blank lines, so that each excerpt keeps its line number. The renderer hides
    /// those lines.
    fn snippet<'a>(&'a self, offending: &'a Excerpt) -> Snippet<'a, Annotation<'a>> {
        let first_line = self.evidence.first().unwrap_or(offending).line_number;
        let evidence = self.evidence.iter().map(|excerpt| (excerpt, AnnotationKind::Context));
        let mut source = String::new();
        let mut next_line = first_line;
        let mut annotations = Vec::new();
        for (excerpt, kind) in evidence.chain([(offending, AnnotationKind::Primary)]) {
            match excerpt.line_number.saturating_sub(next_line) {
                // Fill a gap with blank lines, which the renderer hides. It doesn't hide a gap of
                // one line, though, so write `...` there. Otherwise that line of the student's log
                // would appear to be blank.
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
        Snippet::source(source).line_start(first_line).annotations(annotations)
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
