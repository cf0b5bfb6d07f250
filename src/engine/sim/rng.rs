//! A seeded random number generator: `SplitMix64` (Steele, Lea and Flood, 2014).
//!
//! A seed must produce the same run in every version of Paxoscope. We therefore take only the raw
//! bits from a library, because a library's way of picking a number from a range may change between
//! releases.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{RngCore, SeedableRng};

/// A deterministic random number generator. Not suitable for cryptography.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Rng(SplitMix64);

impl Default for Rng {
    fn default() -> Self {
        Self::new(0)
    }
}

impl Rng {
    /// Creates a generator from `seed`.
    pub fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    /// Returns the next 64 random bits.
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a number in `0..bound`, or 0 if `bound` is 0.
    pub fn next_below(&mut self, bound: usize) -> usize {
        let bound = bound as u64;
        self.next_u64().checked_rem(bound).unwrap_or(0) as usize
    }

    /// Returns a random element of `items`, or `None` if it is empty.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.next_below(items.len()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_matches_the_reference_implementation() {
        // The published test vector of SplitMix64 for seed 1234567.
        let mut rng = Rng::new(1_234_567);
        let first: Vec<_> = std::iter::repeat_with(|| rng.next_u64()).take(3).collect();
        assert_eq!(
            first,
            [6_457_827_717_110_365_317, 3_203_168_211_198_807_973, 9_817_491_932_198_370_423]
        );
        assert_eq!((rng.next_below(0), rng.pick::<u8>(&[])), (0, None));
    }
}
