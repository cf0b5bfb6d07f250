//! Moving through a list that wraps around at both ends.

/// The direction in which a selection or a value moves.
#[derive(Clone, Copy)]
pub(crate) enum CycleDirection {
    Previous,
    Next,
}

impl CycleDirection {
    /// Returns the neighbor of `index` in a list of `len` items, or 0 if the list is empty.
    pub(super) const fn neighbor_index(self, index: usize, len: usize) -> usize {
        match self {
            Self::Previous if index == 0 => len.saturating_sub(1),
            Self::Previous => index - 1,
            Self::Next if index + 1 < len => index + 1,
            Self::Next => 0,
        }
    }

    /// Like [`Self::neighbor_index`], but starts at the first or last item if nothing is selected.
    /// Returns `None` if the list is empty.
    pub(super) fn next_selection(self, selected: Option<usize>, len: usize) -> Option<usize> {
        let last = len.checked_sub(1)?;
        Some(match (selected, self) {
            (Some(index), _) => self.neighbor_index(index, len),
            (None, Self::Previous) => last,
            (None, Self::Next) => 0,
        })
    }

    /// Returns -1 or 1.
    pub(super) const fn sign(self) -> i8 {
        match self {
            Self::Previous => -1,
            Self::Next => 1,
        }
    }
}
