//! The Markdown subset used in lessons: `**bold**`, `` `code` ``, paragraphs and `- ` lists.
//!
//! This is deliberately not full Markdown. Lessons are full of `_`, `*`, `[…]` and `<…>` that must
//! appear literally, and an unclosed delimiter should be reported as an error, not displayed.

const LIST_MARKER: &str = "- ";
/// The characters that a backslash escapes. Between backticks, a backslash is ordinary text.
const ESCAPABLE: [char; 5] = ['\\', '*', '`', '-', ' '];

/// A run of text in a single style.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StyledSpan {
    /// The text, without delimiters.
    pub text: String,
    /// The style of the text.
    pub style: SpanStyle,
}

/// An inline style. Styles do not nest.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum SpanStyle {
    /// Ordinary text.
    #[default]
    Plain,
    /// Text between double asterisks.
    Bold,
    /// Text between backticks.
    Code,
}

/// A paragraph or a list item.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Paragraph {
    /// Whether the line started with `- `.
    pub is_list_item: bool,
    /// The text, split wherever the style changes.
    pub spans: Vec<StyledSpan>,
}

/// Parses `text`, in which each line is one paragraph or list item.
pub fn parse_markdown(text: &str) -> Vec<Paragraph> {
    let parse_line = |line: &str| {
        let item = line.strip_prefix(LIST_MARKER);
        let (spans, _) = parse_spans_and_final_style(item.unwrap_or(line));
        Paragraph { is_list_item: item.is_some(), spans }
    };
    text.lines().map(parse_line).collect()
}

/// Returns `text` without its bold and code delimiters. List markers are kept.
pub fn strip_markdown(text: &str) -> String {
    let strip_line = |line: &str| -> String {
        let (spans, _) = parse_spans_and_final_style(line);
        spans.into_iter().map(|span| span.text).collect()
    };
    text.lines().map(strip_line).collect::<Vec<_>>().join("\n")
}

/// Returns the Markdown that shows `line` exactly as it is.
pub fn escape_markdown(line: &str) -> String {
    let mut markdown = String::new();
    for char in line.chars() {
        let is_special = match char {
            '-' => markdown.is_empty(),
            ' ' => markdown.ends_with(' '),
            _ => ESCAPABLE.contains(&char),
        };
        markdown.extend(is_special.then_some('\\'));
        markdown.push(char);
    }
    markdown
}

/// Joins wrapped lines and collapses whitespace, leaving one line per paragraph or list item.
pub(super) fn join_wrapped_lines(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut follows_blank_line = false;
    for line in text.lines() {
        let line = line.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
        if line.is_empty() {
            follows_blank_line = true;
            continue;
        }
        match lines.last_mut() {
            Some(previous) if !follows_blank_line && !line.starts_with(LIST_MARKER) => {
                previous.push(' ');
                previous.push_str(&line);
            }
            _ => lines.push(line),
        }
        follows_blank_line = false;
    }
    lines.join("\n")
}

/// Describes the first delimiter that is still open at the end of its line, if there is one.
pub(super) fn unclosed_delimiter_name(text: &str) -> Option<&'static str> {
    // This runs for every text of every lesson at start-up, and most lines have no delimiter.
    text.lines().filter(|line| line.contains('*') || line.contains('`')).find_map(|line| {
        let (_, final_style) = parse_spans_and_final_style(line);
        match final_style {
            SpanStyle::Plain => None,
            SpanStyle::Bold => Some("`**`"),
            SpanStyle::Code => Some("a backtick"),
        }
    })
}

/// Splits `line` into spans, and also returns the style in effect at its end.
fn parse_spans_and_final_style(line: &str) -> (Vec<StyledSpan>, SpanStyle) {
    let mut spans: Vec<StyledSpan> = Vec::new();
    let mut style = SpanStyle::Plain;
    let mut chars = line.chars().peekable();
    while let Some(char) = chars.next() {
        let is_escape = char == '\\' && style != SpanStyle::Code;
        let escaped = chars.next_if(|next| is_escape && ESCAPABLE.contains(next));
        match (char, style) {
            ('`', SpanStyle::Plain) => style = SpanStyle::Code,
            ('`', SpanStyle::Code) => style = SpanStyle::Plain,
            ('*', SpanStyle::Plain) if chars.next_if_eq(&'*').is_some() => style = SpanStyle::Bold,
            ('*', SpanStyle::Bold) if chars.next_if_eq(&'*').is_some() => style = SpanStyle::Plain,
            _ => match spans.last_mut() {
                Some(span) if span.style == style => span.text.push(escaped.unwrap_or(char)),
                _ => spans.push(StyledSpan { text: escaped.unwrap_or(char).to_string(), style }),
            },
        }
    }
    (spans, style)
}

#[cfg(test)]
mod tests {
    use super::*;

    const UNWRAPPED: &str = "One **big** rule:\n- `p1a` first then p1b\n- 2 * 3\nThe end";

    #[test]
    fn wrapped_lines_are_joined_within_paragraphs_and_items() {
        let wrapped = "One **big** rule:\n  - `p1a` first\n    then p1b\n  - 2 * 3\n\n  The end";
        assert_eq!(join_wrapped_lines(wrapped), UNWRAPPED);
    }

    #[test]
    fn stripping_removes_delimiters_and_keeps_list_markers() {
        assert_eq!(
            strip_markdown(UNWRAPPED),
            "One big rule:\n- p1a first then p1b\n- 2 * 3\nThe end"
        );
    }

    #[test]
    fn parsing_finds_list_items_and_styles() {
        let span = |text: &str, style| StyledSpan { text: text.to_owned(), style };
        let paragraphs = parse_markdown(UNWRAPPED);
        let is_item: Vec<bool> = paragraphs.iter().map(|line| line.is_list_item).collect();
        assert_eq!(is_item, [false, true, true, false]);
        assert_eq!(paragraphs[0].spans[1], span("big", SpanStyle::Bold));
        assert_eq!(paragraphs[1].spans[0], span("p1a", SpanStyle::Code));
    }

    #[test]
    fn escaped_line_is_shown_as_it_is() {
        let line = r"- 2**3  is `8`,   not \* or \";
        let paragraphs = parse_markdown(&join_wrapped_lines(&escape_markdown(line)));
        assert_eq!(paragraphs[0].spans[0].text, line);
    }

    #[test]
    fn unclosed_delimiters_are_detected_per_line() {
        assert_eq!(unclosed_delimiter_name("a `b` **c**"), None);
        assert_eq!(unclosed_delimiter_name("a `b** c` d"), None);
        assert_eq!(unclosed_delimiter_name("a `b"), Some("a backtick"));
        assert_eq!(unclosed_delimiter_name("**a\nb**"), Some("`**`"));
    }
}
