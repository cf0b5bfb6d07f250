//! Names a limit that a run or a file has reached, for an error message.

use std::fmt;

/// One limit on the size of a run or a file. It displays as, for example, `150000 steps`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SizeLimit {
    pub(super) amount: usize,
    pub(super) unit: &'static str,
}

impl fmt::Display for SizeLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MILLION: usize = 1_000_000;
        let Self { amount, unit } = *self;
        if amount.is_multiple_of(MILLION) {
            return write!(f, "{} million {unit}", amount / MILLION);
        }
        write!(f, "{amount} {unit}")
    }
}
