//! Explains the errors of the RON parser to an author who doesn't know RON.

use ron::error::{Error, SpannedError};

use super::error::{TextPosition, did_you_mean, quote_user_input, unknown_name_message};
use crate::engine::sim::Predicate;

/// The error for a backslash that the author of a file probably meant literally, as in a formula.
pub(crate) const BACKSLASH_ADVICE: &str = "a backslash starts an escape sequence here; to keep \
    backslashes as they are, put the text between r#\" and \"#, as in r#\"the set `A \\ B`\"#; to \
    start a paragraph, leave a blank line instead of typing `\\n`; TeX math is not typeset, so \
    write a formula as plain text, as in `floor(n/2) + 1`";
/// The error for a string without its closing delimiter.
pub(crate) const UNCLOSED_STRING_ADVICE: &str = "this text is never closed; end it with a straight \
    \" (not a curly one) or, if it starts with r#\", with \"#";
const UNOPENED_RAW_STRING_ADVICE: &str =
    "this text needs the same number of # signs at its start as at its end, as in r#\"text\"#";
const QUOTATION_MARK_ADVICE: &str = "this quotation mark ends a text; to use quotation marks \
    inside a text, put the text between r#\" and \"#, as in r#\"the \"chosen\" command\"#; if \
    this mark should start a new text, check that the previous text ends with a straight \" \
    (not a curly one)";
const RAW_STRING_DELIMITER_ADVICE: &str = "this \"# ends a text; if it is part of the text, add \
    one more # at both ends, as in r##\"the \"#1\" choice\"##";
const CURLY_QUOTATION_MARK_ADVICE: &str = "this quotation mark is curly; start and end a text with \
    straight ones, as in \"text\"";
/// The quotation marks that a word processor puts in place of straight ones.
pub(crate) const CURLY_QUOTATION_MARKS: [char; 5] = ['“', '”', '„', '‘', '’'];
const CLOSING_BRACKETS: [char; 3] = [')', ']', '}'];

/// How deeply any goal can be nested within the recursion limit of the RON parser. Only a goal can
/// reach that limit in a file that is otherwise valid.
const MAX_GOAL_LEVELS: usize = 25;

/// Extra help to add to the parse errors of one kind of file, such as a lesson. Each entry is a
/// pair: the name of a struct, and the text to show for an error in that struct.
#[derive(Clone, Copy, Default)]
pub(crate) struct StructHints<'a> {
    /// Advice to show for an unknown field, if none of the struct's fields has a similar name.
    pub(crate) unknown_field: &'a [(&'a str, &'a str)],
    /// An example of a valid value, shown if a field is missing or the value has the wrong type.
    pub(crate) examples: &'a [(&'a str, &'a str)],
}

/// Returns the position of `error` in `text`, and a message for an author who doesn't know RON.
pub(super) fn describe_error(
    text: &str,
    error: SpannedError,
    hints: StructHints<'_>,
) -> (TextPosition, String) {
    // The span covers the last token that was read. If that token is an unknown name or an invalid
    // value, the error is at `start`. A syntax error comes just after the token, at `end`.
    let (start, end) = (error.span.start.into(), error.span.end.into());
    let expected = |what: &str| {
        let found = describe_text_at(text, end);
        (end, format!("expected {what}, but found {found}"))
    };
    let example_of = |name: &str| hint_for(hints.examples, name);
    match error.code {
        Error::NoSuchStructField { found, expected, outer } => {
            (start, describe_unknown_field(&found, expected, &outer.unwrap_or_default(), hints))
        }
        Error::NoSuchEnumVariant { found, expected, .. } => {
            (start, unknown_name_message("name", &found, expected.iter().copied()))
        }
        Error::ExpectedDifferentStructName { found, expected } => match example_of(expected) {
            Some(example) if did_you_mean(&found, [expected]).is_none() => {
                let found = quote_user_input(&found);
                (start, format!("expected a value such as `{example}`, but found {found}"))
            }
            Some(_) | None => (start, unknown_name_message("name", &found, [expected])),
        },
        Error::MissingStructField { field, outer } => {
            let example = example_of(&outer.unwrap_or_default());
            let advice = example.map(|example| format!("; a complete example is `{example}`"));
            (end, format!("the field `{field}` is missing{}", advice.unwrap_or_default()))
        }
        Error::DuplicateStructField { field, .. } => {
            (start, format!("the field `{field}` appears twice; remove one of them"))
        }
        Error::Message(message) => (start, message),
        Error::InvalidValueForType { expected, found } => {
            (end, format!("expected {expected}, but found {found}"))
        }
        Error::ExpectedDifferentLength { .. } | Error::ExpectedRawValue => {
            (end, "these parentheses hold the wrong number of values".to_owned())
        }
        Error::ExpectedNamedStructLike(name) => match example_of(name) {
            Some(example) => expected(&format!("a value such as `{example}`")),
            None => expected("fields in parentheses, as in `(name: value)`"),
        },
        Error::ExpectedStructLike => expected("parentheses after the name, even if they are empty"),
        Error::ExpectedStructLikeEnd => expected("`)`"),
        Error::ExpectedComma if text[end.byte_offset_in(text)..].starts_with(CLOSING_BRACKETS) => {
            (end, "this bracket doesn't match the last one that is still open".to_owned())
        }
        Error::ExpectedComma => expected("a comma"),
        Error::ExpectedMapColon => expected("a colon"),
        Error::ExpectedString => expected("text in double quotes"),
        Error::ExpectedIdentifier => expected("an unquoted name"),
        Error::ExpectedArray => expected("a list in square brackets"),
        Error::ExpectedMap => expected("entries in braces, as in `{deliver: 8}`"),
        Error::ExpectedBoolean => expected("`true` or `false`"),
        Error::ExpectedInteger => expected("a whole number"),
        Error::ExceededRecursionLimit => (
            end,
            format!(
                "this value is nested too deeply; use at most {MAX_GOAL_LEVELS} levels of `All`, \
                 `Any` and `Not` in a goal"
            ),
        ),
        other => (end, other.to_string()),
    }
}

/// Returns text to append to the message if `error` is about the arguments of a [`Predicate`].
pub(super) fn advice_on_predicate_arguments(text: &str, error: &SpannedError) -> Option<String> {
    let is_about_arguments = matches!(
        error.code,
        Error::InvalidValueForType { .. }
            | Error::ExpectedDifferentLength { .. }
            | Error::ExpectedRawValue
            | Error::ExpectedInteger
            | Error::ExpectedStructLikeEnd
    );
    let (before, arguments) = text_read_before(text, error).rsplit_once('(')?;
    if !is_about_arguments || arguments.contains(')') {
        return None;
    }
    let name = before.rsplit(|char: char| !char.is_alphanumeric()).next()?;
    let signature = Predicate::SIGNATURES.iter().find(|signature| signature.name == name)?;
    Some(format!("; the form is `{signature}`, and `paxoscope formats` lists all predicates"))
}

/// Returns the part of `text` that the parser had read when it failed with `error`.
fn text_read_before<'a>(text: &'a str, error: &SpannedError) -> &'a str {
    &text[..TextPosition::from(error.span.end).byte_offset_in(text)]
}

fn hint_for<'a>(hints: &[(&str, &'a str)], struct_name: &str) -> Option<&'a str> {
    hints.iter().find(|(name, _)| *name == struct_name).map(|(_, hint)| *hint)
}

/// Returns the message for the field `found`, which is not among the `fields` of a struct.
fn describe_unknown_field(
    found: &str,
    fields: &[&str],
    struct_name: &str,
    hints: StructHints<'_>,
) -> String {
    if found == struct_name {
        return format!("the previous `{found}` is still open; add the `)` that it lacks");
    }
    let message = unknown_name_message("field", found, fields.iter().copied());
    let is_typo = did_you_mean(found, fields.iter().copied()).is_some();
    match hint_for(hints.unknown_field, struct_name) {
        Some(hint) if !is_typo => format!("{message}; {hint}"),
        Some(_) | None => message,
    }
}

/// Returns the position and the message for `error` if the parser stopped at a space that RON
/// doesn't accept between values. Text that is copied from a web page is often indented with these.
pub(super) fn describe_unusual_space(
    text: &str,
    error: &SpannedError,
) -> Option<(TextPosition, String)> {
    let is_in_string = matches!(error.code, Error::InvalidEscape(_) | Error::ExpectedStringEnd);
    let offset = text_read_before(text, error).len();
    let next = text[offset..].chars().next()?;
    if is_in_string || next.is_ascii() || !next.is_whitespace() {
        return None;
    }
    let name = if next == '\u{a0}' { "no-break space" } else { "unusual space" };
    let message =
        format!("{name} {}; replace each one with an ordinary space", next.escape_unicode());
    Some((TextPosition::from_byte_offset(text, offset), message))
}

/// Returns the position and the message for `error` if a quotation mark or a backslash caused it.
/// Returns `None` for any other error.
pub(super) fn describe_mistake_in_string(
    text: &str,
    error: &SpannedError,
) -> Option<(TextPosition, String)> {
    let read = text_read_before(text, error);
    let (offset, message) = match error.code {
        Error::InvalidEscape(_) => (read.rfind('\\')?, BACKSLASH_ADVICE),
        Error::ExpectedStringEnd => (read.rfind('"')?, UNCLOSED_STRING_ADVICE),
        Error::ExpectedComma | Error::ExpectedStructLikeEnd => {
            let read = read.trim_end();
            let quote = read.trim_end_matches('#').strip_suffix('"')?.len();
            let rest_of_line = text[read.len()..].lines().next()?;
            if rest_of_line.starts_with('#') {
                (quote, UNOPENED_RAW_STRING_ADVICE)
            } else if !continues_string(rest_of_line) {
                return None;
            } else if read.ends_with('#') {
                (quote, RAW_STRING_DELIMITER_ADVICE)
            } else {
                (quote, QUOTATION_MARK_ADVICE)
            }
        }
        _ if text[read.len()..].starts_with(CURLY_QUOTATION_MARKS) => {
            (read.len(), CURLY_QUOTATION_MARK_ADVICE)
        }
        _ => return None,
    };
    Some((TextPosition::from_byte_offset(text, offset), message.to_owned()))
}

/// Returns `true` if `rest_of_line`, which follows the end of a string, looks like more of the same
/// text. Returns `false` if it looks like the next field or list element, in which case only a
/// comma is missing.
fn continues_string(rest_of_line: &str) -> bool {
    let Some(word) = rest_of_line.split_whitespace().next() else {
        return false;
    };
    let starts_item =
        word.contains(':') || ["\"", "r#\"", "(", "//"].iter().any(|start| word.starts_with(start));
    let is_next_item = starts_item && rest_of_line.starts_with(char::is_whitespace)
        || starts_with_string_in_list(rest_of_line);
    let has_text = rest_of_line.contains(|char: char| char.is_alphanumeric() || char == '"');
    has_text && !is_next_item && !word.starts_with(CLOSING_BRACKETS)
}

/// Returns `true` if `text` starts with a complete string that is followed by `,` or `]`.
fn starts_with_string_in_list(text: &str) -> bool {
    let contents_and_rest = text.strip_prefix('"').and_then(|text| text.split_once('"'));
    contents_and_rest.is_some_and(|(_, rest)| rest.starts_with([',', ']']))
}

/// Quotes the rest of the line at `position`, for an error message.
fn describe_text_at(text: &str, position: TextPosition) -> String {
    let line = text.lines().nth(position.line - 1).unwrap_or_default();
    let rest: String = line.chars().skip(position.column - 1).collect();
    match rest.trim() {
        "" => "nothing".to_owned(),
        rest => quote_user_input(rest),
    }
}
