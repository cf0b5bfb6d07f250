//! Limits on how often a search may take each kind of action.

use crate::sim::ActionKind;

/// The stored count that means "any number of times".
const UNLIMITED: u8 = u8::MAX;

/// The number of times that each kind of action may still be taken.
///
/// The default budget allows any number of deliveries, and nothing else.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Budget([u8; ActionKind::ALL.len()]);

impl Default for Budget {
    fn default() -> Self {
        Self([0; ActionKind::ALL.len()]).with_limit(ActionKind::Deliver, None)
    }
}

impl Budget {
    /// The kinds of action that a search can try. It never tries a partition, which is equivalent
    /// to delaying messages.
    pub const SEARCHED_KINDS: [ActionKind; 11] = [
        ActionKind::Deliver,
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Restart,
        ActionKind::Heal,
        ActionKind::Elect,
        ActionKind::Resend,
        ActionKind::Ping,
        ActionKind::Timeout,
        ActionKind::Request,
    ];

    /// Sets the limit for `kind`. Both `None` and 255 mean unlimited.
    #[must_use]
    pub fn with_limit(mut self, kind: ActionKind, limit: Option<u8>) -> Self {
        self.0[kind as usize] = limit.unwrap_or(UNLIMITED);
        self
    }

    /// Returns how many more actions of `kind` are allowed, or `None` if there is no limit.
    pub fn remaining_of_kind(self, kind: ActionKind) -> Option<u8> {
        Some(self.0[kind as usize]).filter(|&count| count != UNLIMITED)
    }

    /// Returns `true` if at least one more action of `kind` is allowed.
    pub fn allows(self, kind: ActionKind) -> bool {
        self.remaining_of_kind(kind) != Some(0)
    }

    /// Returns the kinds of action that a search may take next.
    pub fn allowed_action_kinds(self) -> impl Iterator<Item = ActionKind> {
        let kinds = Self::SEARCHED_KINDS.into_iter();
        kinds.filter(move |&kind| self.allows(kind))
    }

    /// Returns the budget that is left after one action of `kind`.
    #[must_use]
    pub(super) fn after_spending(self, kind: ActionKind) -> Self {
        let remaining = self
            .remaining_of_kind(kind)
            .map(|count| count.saturating_sub(1));
        self.with_limit(kind, remaining)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spending_uses_up_limited_kinds_only() {
        let budget = Budget::default()
            .with_limit(ActionKind::Drop, Some(1))
            .with_limit(ActionKind::Crash, None)
            .after_spending(ActionKind::Drop)
            .after_spending(ActionKind::Crash)
            .after_spending(ActionKind::Elect);
        assert!(!budget.allows(ActionKind::Drop));
        assert!(!budget.allows(ActionKind::Elect));
        assert_eq!(budget.remaining_of_kind(ActionKind::Crash), None);
    }
}
