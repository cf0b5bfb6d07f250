//! Splits the source text of a lesson file into tokens, for the jobs that need what the RON parser
//! discards: the comments, and the strings as the author typed them.

use std::iter::from_fn;

/// A piece of a RON document.
pub(super) enum Token<'a> {
    String(StringLiteral<'a>),
    /// A block comment, or a line comment without its line break.
    Comment,
    /// A name, a number, or a character in single quotes, as in the byte literal `b'('`.
    Word,
    /// Any other character, such as a bracket or a space.
    Other,
}

/// A string literal in a RON document.
pub(super) struct StringLiteral<'a> {
    /// The byte offset of `contents` in the document.
    pub(super) offset: usize,
    /// The text between the delimiters, with its escape sequences.
    pub(super) contents: &'a str,
    /// For a raw string, the `#` signs in one of its delimiters. This is `None` for an ordinary
    /// string.
    pub(super) raw_hashes: Option<&'a str>,
}

/// Returns the tokens of `source` from the byte offset `cursor` on, each with its text. The
/// iterator stops at a literal or a block comment that is never closed.
pub(super) fn tokens(source: &str, mut cursor: usize) -> impl Iterator<Item = (Token<'_>, &str)> {
    from_fn(move || {
        let (token, length) = token_at(source, cursor)?;
        cursor += length;
        Some((token, &source[cursor - length..cursor]))
    })
}

/// Returns the token that starts at the byte offset `start`, and its length in bytes.
fn token_at(source: &str, start: usize) -> Option<(Token<'_>, usize)> {
    let rest = source.get(start..)?;
    let is_in_word = |char: char| char.is_alphanumeric() || char == '_';
    let word_length = rest.len() - rest.trim_start_matches(is_in_word).len();
    let after_word = &rest[word_length..];
    if rest[..word_length].ends_with('r')
        && let after_hashes = after_word.trim_start_matches('#')
        && after_hashes.starts_with('"')
    {
        let hashes = &after_word[..after_word.len() - after_hashes.len()];
        return string_at(source, start, source.len() - after_hashes.len(), Some(hashes));
    }
    match rest.as_bytes() {
        [b'"', ..] => string_at(source, start, start, None),
        [b'\'', ..] => {
            let (end, _) = unescaped_chars(rest).skip(1).find(|&(_, char)| char == '\'')?;
            Some((Token::Word, end + 1))
        }
        [b'/', b'/', ..] => Some((Token::Comment, rest.find('\n').unwrap_or(rest.len()))),
        [b'/', b'*', ..] => Some((Token::Comment, block_comment_length(rest)?)),
        _ if word_length > 0 => Some((Token::Word, word_length)),
        _ => Some((Token::Other, rest.chars().next()?.len_utf8())),
    }
}

/// Returns the string literal that starts at the byte offset `start`, and its length in bytes.
/// `quote` is the offset of its opening quotation mark.
fn string_at<'a>(
    source: &'a str,
    start: usize,
    quote: usize,
    raw_hashes: Option<&'a str>,
) -> Option<(Token<'a>, usize)> {
    let offset = quote + 1;
    let rest = &source[offset..];
    let length = match raw_hashes {
        Some(hashes) => rest.find(&format!("\"{hashes}"))?,
        None => unescaped_chars(rest).find(|&(_, char)| char == '"')?.0,
    };
    let end = offset + length + 1 + raw_hashes.map_or(0, str::len);
    let literal = StringLiteral { offset, contents: &rest[..length], raw_hashes };
    Some((Token::String(literal), end - start))
}

/// Returns the length in bytes of the block comment at the start of `text`. Block comments can be
/// nested.
fn block_comment_length(text: &str) -> Option<usize> {
    let (mut depth, mut length) = (1, "/*".len());
    while depth > 0 {
        match text.as_bytes().get(length..)? {
            [b'/', b'*', ..] => (depth, length) = (depth + 1, length + 2),
            [b'*', b'/', ..] => (depth, length) = (depth - 1, length + 2),
            _ => length += 1,
        }
    }
    Some(length)
}

/// Returns the characters of `text` with their byte offsets, skipping each character that a
/// backslash escapes.
pub(super) fn unescaped_chars(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut chars = text.char_indices();
    from_fn(move || {
        let (index, char) = chars.next()?;
        if char == '\\' {
            chars.next();
        }
        Some((index, char))
    })
}
