//! The reference sheets on the pseudocode and on the format of logs, which are printed as Markdown.

use std::path::Path;

use itertools::chain;

use crate::cli::error::CliError;
use crate::cli::file_io;
use crate::engine::protocol::ProtocolOptions;
use crate::engine::syntax::did_you_mean;
use crate::lesson::pseudocode_with_lesson_links;

pub(super) const PSEUDOCODE_NAME: &str = "pseudocode";
pub(super) const LOG_FORMAT_NAME: &str = "log-format";
pub(super) const LOG_FORMAT: &str = include_str!("../../../../assets/handout/log-format.md");

/// If `error` reports an unknown lesson, checks whether the name is closer to the name of a
/// reference sheet than to any lesson's. If so, the returned error suggests that sheet.
pub(super) fn with_reference_sheet_suggestion(error: CliError) -> CliError {
    let CliError::NoSuchLesson { name, suggestion } = error else {
        return error;
    };
    // `name` can be a sheet's own name if the user has added a page, as in `pseudocode/3`.
    let sheets = [PSEUDOCODE_NAME, LOG_FORMAT_NAME].into_iter().filter(|&sheet| sheet != name);
    let names = chain(sheets, suggestion.as_deref());
    let suggestion = did_you_mean(&name, names).map(str::to_owned);
    CliError::NoSuchLesson { name, suggestion }
}

pub(super) fn write_reference_sheet(path: &Path, markdown: &str) -> Result<(), CliError> {
    if !matches!(file_io::lowercase_extension(path).as_deref(), None | Some("md" | "txt")) {
        let message = "a reference sheet is Markdown, so its name must end in .md or .txt; to get \
                       another format, convert it, as in \
                       `pandoc sheet.md -V geometry=landscape -o sheet.pdf`";
        return Err(CliError::Usage(message.to_owned()));
    }
    file_io::write_or_replace_output(path, markdown)
}

pub(super) fn pseudocode_handout() -> String {
    let introduction = include_str!("../../../../assets/handout/pseudocode.md");
    let options = ProtocolOptions::for_lossy_network();
    // Markdown treats lines indented by four spaces as code.
    introduction.to_owned() + &pseudocode_with_lesson_titles(&options, "## ", "    ")
}

/// Returns the pseudocode, with the title of the relevant lesson next to each line.
pub(super) fn pseudocode_with_lesson_titles(
    options: &ProtocolOptions,
    heading_prefix: &str,
    indent: &str,
) -> String {
    let mut text = String::new();
    for line in pseudocode_with_lesson_links(options) {
        // Every line of code links to a lesson's page, so a line without a link is a heading.
        text += &match line.page {
            Some((lesson, _)) => format!("{indent}{:<50} {}\n", line.text, lesson.title),
            None => format!("\n{heading_prefix}{}\n\n", line.text),
        };
    }
    text
}
