//! The Build Paxos exercise, in which the learner repairs a broken protocol one rule at a time.
//!
//! The protocol has [`RULE_COUNT`] rules. Each [`Rule`] has a correct variant and one or more
//! [`Flaw`]s, and each flaw has an [`Example`] run that shows what goes wrong. A [`RuleSet`] has
//! one variant of every rule. Like the beginners' story, the exercise is about selling one seat:
//! L0 proposes Ann for slot 1, and L1 proposes Bob.

mod example;
mod rule;
mod rule_set;

pub use example::{BUYER_NAMES, Example, Outcome, PValueVotes, tally_votes};
pub use rule::{Flaw, RULE_COUNT, Rule, RuleGroup, paxos_example, paxos_example_run, rules};
pub use rule_set::{ParseRuleSetError, RuleSet};
