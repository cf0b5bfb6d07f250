//! Line and column positions in a source file.

/// A position in a text. Lines and columns start at 1, and columns count characters.
///
/// The default value, `0:0`, means that the position is unknown, for example because the value was
/// built in memory.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Position {
    /// The line number.
    pub line: usize,
    /// The column number.
    pub column: usize,
}

impl Position {
    /// The position of the first character of a text.
    pub(super) const START: Self = Self { line: 1, column: 1 };

    /// Returns the position of byte `offset` in `text`, or of its end if `offset` is invalid.
    pub fn from_byte_offset(text: &str, offset: usize) -> Self {
        Self::START.after(text.get(..offset).unwrap_or(text))
    }

    /// Returns the position reached by reading `text` from this position.
    pub(super) fn after(self, text: &str) -> Self {
        let last_line = text.rsplit('\n').next().unwrap_or_default();
        self.offset_by(Self {
            line: text.matches('\n').count() + 1,
            column: last_line.chars().count() + 1,
        })
    }

    /// Converts `relative`, a position in a fragment that starts here, to an absolute position.
    pub(super) fn offset_by(self, relative: Self) -> Self {
        if relative.line == 1 {
            let column = self.column + relative.column - 1;
            return Self { column, ..self };
        }
        let line = self.line + relative.line - 1;
        Self { line, ..relative }
    }
}
