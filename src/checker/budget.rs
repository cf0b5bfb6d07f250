//! What may happen in a run besides deliveries, and how often.

use std::fmt;

use crate::narration::join_with_and;
use crate::sim::ActionKind;
use crate::sim::format::pluralize;

/// How often each thing may still be done: a byte for each verb. By default only messages are delivered, as often as one likes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Budget([u8; 16]);

const _: () = assert!(ActionKind::ALL.len() <= 16);

/// Any number of times.
const UNLIMITED: u8 = u8::MAX;

impl Budget {
    /// What a search can try besides deliveries. It never cuts the network.
    pub const SEARCHED_KINDS: [ActionKind; 8] = [
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Restart,
        ActionKind::Elect,
        ActionKind::Resend,
        ActionKind::Timeout,
        ActionKind::Request,
    ];

    /// Allows this so often; `None` means any number of times, and so does a number above 254.
    #[must_use]
    pub fn with(mut self, verb: ActionKind, times: Option<u8>) -> Self {
        self.0[verb as usize] = times.unwrap_or(UNLIMITED);
        self
    }

    /// How often this may be done.
    pub(super) fn remaining(self, verb: ActionKind) -> usize {
        match self.0[verb as usize] {
            UNLIMITED => usize::MAX,
            times => times.into(),
        }
    }

    /// Whether this may be done.
    pub const fn allows(self, verb: ActionKind) -> bool {
        self.0[verb as usize] > 0
    }

    /// What is left after this was done once.
    #[must_use]
    pub(super) const fn spend(mut self, verb: ActionKind) -> Self {
        let times = self.0[verb as usize];
        if times > 0 && times < UNLIMITED {
            self.0[verb as usize] = times - 1;
        }
        self
    }
}

/// In words: `3 elections and 1 restart`.
impl fmt::Display for Budget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut allowed = Vec::new();
        for verb in Self::SEARCHED_KINDS {
            let (one, many) = nouns(verb);
            match self.0[verb as usize] {
                0 => {}
                UNLIMITED => allowed.push(format!("any number of {many}")),
                times => allowed.push(pluralize(times, one, many)),
            }
        }
        if allowed.is_empty() {
            f.write_str("deliveries alone")
        } else {
            f.write_str(&join_with_and(allowed))
        }
    }
}

/// What happens once, and several times.
fn nouns(verb: ActionKind) -> (&'static str, &'static str) {
    match verb {
        ActionKind::Drop => ("lost message", "lost messages"),
        ActionKind::Duplicate => ("doubled message", "doubled messages"),
        ActionKind::Crash => ("crash", "crashes"),
        ActionKind::Restart => ("restart", "restarts"),
        ActionKind::Elect => ("election", "elections"),
        ActionKind::Resend => ("resend", "resends"),
        ActionKind::Timeout => ("timeout", "timeouts"),
        _ => ("request", "requests"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_says_what_may_happen_how_often() {
        let budget = Budget::default()
            .with(ActionKind::Drop, Some(1))
            .with(ActionKind::Elect, Some(2))
            .with(ActionKind::Crash, None);
        assert_eq!(
            budget.to_string(),
            "1 lost message, any number of crashes and 2 elections"
        );
        assert_eq!(Budget::default().to_string(), "deliveries alone");
    }
}
