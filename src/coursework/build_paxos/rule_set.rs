//! A protocol assembled from one variant of each rule.

use std::fmt;
use std::str::FromStr;

use crate::protocol::ProtocolOptions;

use super::example::Outcome;
use super::rule::{Flaw, RULE_COUNT, rules};

/// One variant of each rule. The default is the first flaw of every rule.
///
/// The text form has one digit per rule, counting variants from 1: `3233322` is Paxos. Methods
/// that take a `rule` expect an index into [`rules`], and panic if it is out of range.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct RuleSet {
    variants: [usize; RULE_COUNT],
}

impl RuleSet {
    /// Returns the rule set in which every rule is correct.
    pub fn paxos() -> Self {
        let variants = rules().each_ref().map(|rule| rule.correct_variant());
        Self { variants }
    }

    /// Returns Paxos with a flaw in `rule`, for a class to predict the outcome.
    ///
    /// A flaw that blocks progress is preferred, because otherwise the answer would always be that
    /// the seat is sold twice.
    pub fn paxos_with_flaw(rule: usize) -> Self {
        let mut flaws = rules()[rule].flaws.iter();
        let blocking = flaws.position(|flaw| flaw.example.outcome == Outcome::NeverSold);
        Self::paxos().with_variant(rule, blocking.unwrap_or(0))
    }

    /// Returns the number of the selected variant of `rule`, counting from 0.
    pub fn selected_variant_index(self, rule: usize) -> usize {
        self.variants[rule]
    }

    /// Returns a copy with the given variant of `rule`, wrapping around after the last variant.
    #[must_use]
    pub fn with_variant(mut self, rule: usize, variant: usize) -> Self {
        self.variants[rule] = variant % rules()[rule].variant_count();
        self
    }

    /// Returns the selected flaw of `rule`, or `None` if the rule is correct.
    pub fn selected_flaw(self, rule: usize) -> Option<&'static Flaw> {
        rules()[rule].flaws.get(self.variants[rule])
    }

    /// Returns the text of the selected variant of `rule`.
    pub fn selected_variant_text(self, rule: usize) -> &'static str {
        match self.selected_flaw(rule) {
            Some(flaw) => &flaw.text,
            None => &rules()[rule].correct_text,
        }
    }

    /// Returns the selected flaws, in rule order.
    pub fn flaws(self) -> impl Iterator<Item = &'static Flaw> {
        (0..RULE_COUNT).filter_map(move |rule| self.selected_flaw(rule))
    }

    /// Returns the configuration that has all the selected flaws.
    pub fn protocol_config(self) -> ProtocolOptions {
        let mut options = ProtocolOptions::default();
        for flaw in self.flaws() {
            flaw.apply_to(&mut options);
        }
        options
    }

    /// Returns `true` if `rule` is flawed and the other selected flaws leave its example unchanged.
    ///
    /// Only such an example can be shown without contradicting the rules listed next to it.
    pub fn can_demonstrate_flaw(self, rule: usize) -> bool {
        self.selected_flaw(rule)
            .is_some_and(|flaw| flaw.is_reproduced_under(self.protocol_config()))
    }

    /// Returns the first rule whose flaw [can be demonstrated](Self::can_demonstrate_flaw), or
    /// `None` if all are correct.
    pub fn first_rule_to_demonstrate(self) -> Option<usize> {
        let mut order: Vec<usize> = (0..RULE_COUNT).collect();
        order.sort_by_key(|&rule| rules()[rule].blame_order);
        order
            .into_iter()
            .find(|&rule| self.can_demonstrate_flaw(rule))
    }
}

/// The error returned when text is not a valid [`RuleSet`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ParseRuleSetError {
    /// The text does not have one character per rule.
    #[error(
        "expected a number for each of the seven rules, such as {}",
        RuleSet::paxos()
    )]
    WrongLength,
    /// A character is not the number of a variant.
    #[error("rule {rule} has no variant {found:?}: expected a digit from 1 to {variant_count}")]
    UnknownVariant {
        /// The number of the rule, counting from 1.
        rule: usize,
        /// The invalid character.
        found: char,
        /// The number of variants that the rule has.
        variant_count: usize,
    },
}

impl FromStr for RuleSet {
    type Err = ParseRuleSetError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text.chars().count() != RULE_COUNT {
            return Err(ParseRuleSetError::WrongLength);
        }
        let mut variants = [0; RULE_COUNT];
        for (rule, found) in text.chars().enumerate() {
            let variant_count = rules()[rule].variant_count();
            let variant = ('1'..='9')
                .take(variant_count)
                .position(|digit| digit == found);
            variants[rule] = variant.ok_or(ParseRuleSetError::UnknownVariant {
                rule: rule + 1,
                found,
                variant_count,
            })?;
        }
        Ok(Self { variants })
    }
}

impl fmt::Display for RuleSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for variant in self.variants {
            write!(f, "{}", variant + 1)?;
        }
        Ok(())
    }
}
