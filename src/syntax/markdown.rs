//! The little Markdown of lessons: `**bold**`, `` `code` ``, a blank line between paragraphs, and
//! lists whose items begin with `- `. What it looks like is not known here.

/// A piece of a paragraph.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StyledText {
    /// Its text, without marks.
    pub text: String,
    /// How it is set off.
    pub style: Emphasis,
}

/// How a piece of a paragraph is set off.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[allow(missing_docs)]
pub enum Emphasis {
    #[default]
    Plain,
    Bold,
    Code,
}

/// A paragraph, or an item of a list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Paragraph {
    /// Whether it is an item of a list.
    pub is_list_item: bool,
    /// Its text.
    pub spans: Vec<StyledText>,
}

const LIST_MARKER: &str = "- ";

/// An author's text with one line for each paragraph and item: where else they broke a line does
/// not matter.
pub(super) fn unwrap_lines(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut begins = true;
    for line in text.lines() {
        let words = line.split_whitespace().collect::<Vec<_>>().join(" ");
        if words.is_empty() {
            begins = true;
            continue;
        }
        match lines.last_mut() {
            Some(last) if !begins && !words.starts_with(LIST_MARKER) => {
                last.push(' ');
                last.push_str(&words);
            }
            _ => lines.push(words),
        }
        begins = false;
    }
    lines.join("\n")
}

/// The mark that is opened in one of these lines and not closed there.
pub(super) fn unclosed_delimiter(text: &str) -> Option<&'static str> {
    for line in text.lines() {
        match pieces(line).1 {
            Emphasis::Plain => {}
            Emphasis::Bold => return Some("`**`"),
            Emphasis::Code => return Some("a backtick"),
        }
    }
    None
}

/// What a text consists of.
pub fn parse_markdown(text: &str) -> Vec<Paragraph> {
    let mut all = Vec::new();
    for line in text.lines() {
        let item = line.strip_prefix(LIST_MARKER);
        let (pieces, _) = pieces(item.unwrap_or(line));
        all.push(Paragraph {
            is_list_item: item.is_some(),
            spans: pieces,
        });
    }
    all
}

/// The text without its marks, to be read aloud or measured.
pub fn strip_markdown(text: &str) -> String {
    let mut lines = Vec::new();
    for paragraph in parse_markdown(text) {
        let mut line = String::new();
        if paragraph.is_list_item {
            line.push_str(LIST_MARKER);
        }
        for piece in paragraph.spans {
            line.push_str(&piece.text);
        }
        lines.push(line);
    }
    lines.join("\n")
}

/// The pieces of a line, and what is still open at its end.
fn pieces(line: &str) -> (Vec<StyledText>, Emphasis) {
    let mut all = Vec::new();
    let mut style = Emphasis::Plain;
    let mut rest = line;
    while let Some(mark) = next_mark(rest, style) {
        push_piece(&mut all, &rest[..mark.start], style);
        rest = &rest[mark.end..];
        style = mark.next;
    }
    push_piece(&mut all, rest, style);
    (all, style)
}

fn push_piece(pieces: &mut Vec<StyledText>, text: &str, style: Emphasis) {
    if !text.is_empty() {
        let text = text.to_owned();
        pieces.push(StyledText { text, style });
    }
}

/// A mark in a text, and what follows it.
struct Mark {
    start: usize,
    end: usize,
    next: Emphasis,
}

/// The next mark that means something in this style. In code `**` is what it is.
fn next_mark(text: &str, style: Emphasis) -> Option<Mark> {
    let marks: &[(&str, Emphasis)] = match style {
        Emphasis::Plain => &[("**", Emphasis::Bold), ("`", Emphasis::Code)],
        Emphasis::Bold => &[("**", Emphasis::Plain)],
        Emphasis::Code => &[("`", Emphasis::Plain)],
    };
    let mut found = Vec::new();
    for (mark, next) in marks {
        if let Some(start) = text.find(mark) {
            found.push(Mark {
                start,
                end: start + mark.len(),
                next: *next,
            });
        }
    }
    found.into_iter().min_by_key(|mark| mark.start)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_taken_out_and_lines_joined() {
        let text = unwrap_lines(
            "One **big** rule:\n      - `p1a` first\n        then p1b\n      - 2 * 3\n\n  The end",
        );
        assert_eq!(
            text,
            "One **big** rule:\n- `p1a` first then p1b\n- 2 * 3\nThe end"
        );
        assert_eq!(
            strip_markdown(&text),
            "One big rule:\n- p1a first then p1b\n- 2 * 3\nThe end"
        );
        let all = parse_markdown(&text);
        assert_eq!(
            all.iter().map(|one| one.is_list_item).collect::<Vec<_>>(),
            [false, true, true, false]
        );
        assert_eq!(
            all[0].spans[1],
            StyledText {
                text: "big".to_owned(),
                style: Emphasis::Bold
            }
        );
        assert_eq!(
            all[1].spans[0],
            StyledText {
                text: "p1a".to_owned(),
                style: Emphasis::Code
            }
        );
    }

    #[test]
    fn a_mark_that_is_not_closed_is_found() {
        assert_eq!(unclosed_delimiter("a `b` **c**"), None);
        assert_eq!(unclosed_delimiter("a `b** c` d"), None);
        assert_eq!(
            (unclosed_delimiter("a `b"), unclosed_delimiter("**a\nb**")),
            (Some("a backtick"), Some("`**`"))
        );
    }
}
