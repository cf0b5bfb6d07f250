//! The text of `paxoscope formats`. Its lists are generated, so they can't go stale.

use textwrap::{Options, WordSplitter};

use crate::engine::protocol::{Bug, MessageKind, ProtocolOption, ProtocolOptions, StableField};
use crate::engine::sim::{Invariant, Predicate};
use crate::engine::wording::join_with_and;

const TEMPLATE: &str = include_str!("../../../assets/file-formats.txt");

/// The width to which the template is wrapped, in columns.
const WIDTH: usize = 100;

/// Returns the reference for scenario files, the action language, options and predicates.
pub(crate) fn file_formats_help() -> String {
    let messages = MessageKind::ALL.iter().map(|kind| (kind.name().to_owned(), kind.help_text()));
    let bugs = Bug::ALL.iter().map(|bug| (bug.name().to_owned(), describe_bug(*bug)));
    let predicates = Predicate::SIGNATURES
        .iter()
        .map(|predicate| (predicate.to_string(), predicate.description.trim()));
    let invariants = Invariant::ALL.iter().map(|invariant| {
        let heading = format!("{} {}", invariant.code(), invariant.name());
        (heading, invariant.meaning())
    });
    let stable_fields = StableField::STORED_BY_DEFAULT.map(|field| format!("    {field}"));
    TEMPLATE
        .replace("{messages}", &format_two_columns(messages))
        .replace("{options}", &format_two_columns(option_rows()))
        .replace("{stable_fields}", &stable_fields.join("\n"))
        .replace("{bugs}", &format_two_columns(bugs))
        .replace("{predicates}", &format_two_columns(predicates))
        .replace("{invariants}", &format_two_columns(invariants))
}

/// Returns a row for each option, followed by an indented row for each of its values.
fn option_rows() -> impl Iterator<Item = (String, String)> {
    let mut rows = Vec::new();
    for option in ProtocolOption::ALL {
        let mut help = option.help();
        if option.is_fixed_during_run {
            help += " It cannot change during a run.";
        }
        rows.push((option.name.to_owned(), help));
        let default = option.value_in(&ProtocolOptions::default());
        for value in option.values() {
            let default_marker = if Some(value) == default { " *" } else { "" };
            rows.push((format!("    {value}{default_marker}"), value.help()));
        }
    }
    rows.into_iter()
}

fn describe_bug(bug: Bug) -> String {
    let invariants = bug.violated_invariants();
    if invariants.is_empty() {
        return format!("{} This is safe, but can block progress.", bug.help_text());
    }
    let codes = join_with_and(invariants.iter().map(|invariant| invariant.code()));
    format!("{} Violates {codes}.", bug.help_text())
}

/// Lays out terms on the left and their wrapped descriptions on the right.
fn format_two_columns<D: AsRef<str>>(rows: impl Iterator<Item = (String, D)>) -> String {
    let rows: Vec<(String, D)> = rows.collect();
    let left_column_width = rows.iter().map(|(term, _)| term.len()).max().unwrap_or(0) + 2;
    let indent = " ".repeat(left_column_width);
    let format_row = |(term, description): &(String, D)| {
        let term = format!("{term:left_column_width$}");
        let options = Options::new(WIDTH)
            .word_splitter(WordSplitter::NoHyphenation)
            .initial_indent(&term)
            .subsequent_indent(&indent);
        let row = textwrap::fill(description.as_ref(), options);
        row.trim_end().to_owned()
    };
    rows.iter().map(format_row).collect::<Vec<_>>().join("\n")
}
