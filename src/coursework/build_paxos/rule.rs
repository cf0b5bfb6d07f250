//! The rules and their flawed variants, loaded from `assets/build-paxos.ron`.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::protocol::ProtocolOptions;
use crate::syntax::parse_ron;
use crate::timeline::RunTree;

use super::example::Example;

/// The number of rules that make up the protocol.
pub const RULE_COUNT: usize = 7;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Catalog {
    rules: [Rule; RULE_COUNT],
    paxos_example: Example,
}

static CATALOG: LazyLock<Catalog> = LazyLock::new(|| {
    let text = include_str!("../../../assets/build-paxos.ron");
    parse_ron("assets/build-paxos.ron", text).expect("the tests check that the rules parse")
});

/// Returns the rules in the order in which they are listed on screen.
pub fn rules() -> &'static [Rule; RULE_COUNT] {
    &CATALOG.rules
}

/// Returns the example that is shown once every rule is correct.
pub fn paxos_example() -> &'static Example {
    &CATALOG.paxos_example
}

/// Returns a run at step 0 with the steps of [`paxos_example`] ahead of it.
pub fn paxos_example_run() -> RunTree {
    paxos_example().to_run_tree(ProtocolOptions::default())
}

/// The part of the protocol that a rule governs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RuleGroup {
    /// Elections and proposals.
    Leaders,
    /// Promises, votes and stable storage.
    Acceptors,
    /// The condition under which a command is chosen.
    Sale,
}

/// One design decision in the protocol.
///
/// Its variants are numbered from 0: first the flaws, and then the correct variant.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rule {
    /// The heading under which the rule is listed.
    pub group: RuleGroup,
    /// The rule's position in the order in which flaws are demonstrated, simplest first.
    ///
    /// This differs from the order on screen, so that the learner has to work out which rule
    /// failed. If an example would also fail because of a second rule, that rule comes earlier.
    pub(super) blame_order: u8,
    /// A short statement of the rule as it is in Paxos.
    pub correct_text: String,
    /// The incorrect variants.
    pub flaws: Vec<Flaw>,
}

impl Rule {
    /// Returns the number of variants, including the correct one.
    pub fn variant_count(&self) -> usize {
        self.flaws.len() + 1
    }

    /// Returns the number of the correct variant.
    pub fn correct_variant(&self) -> usize {
        self.flaws.len()
    }
}

/// An incorrect variant of a [`Rule`].
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Flaw {
    /// A short statement of the variant.
    pub text: String,
    /// The bugs or the phase 1 quorum size that implement the variant.
    #[serde(default)]
    options: ProtocolOptions,
    /// Whether the example starts without `options` and enables it in one of its steps.
    #[serde(default)]
    starts_as_paxos: bool,
    /// A run in which this flaw alone causes a failure.
    pub example: Example,
}

impl Flaw {
    /// Returns a run at step 0 with the example's steps ahead of it. All other rules are correct.
    pub fn example_run(&self) -> RunTree {
        self.example.to_run_tree(self.example_initial_config())
    }

    /// Adds this flaw to `options`.
    pub(super) fn apply_to(&self, options: &mut ProtocolOptions) {
        options.bugs.extend(&self.options.bugs);
        options.phase1_quorum = options.phase1_quorum.or(self.options.phase1_quorum);
    }

    /// Returns `true` if the example takes the same steps and casts the same votes under `options`.
    pub(super) fn is_reproduced_under(&self, options: ProtocolOptions) -> bool {
        let play = |options| self.example.actions_and_votes_under(options);
        play(options) == play(self.example_initial_config())
    }

    fn example_initial_config(&self) -> ProtocolOptions {
        let mut options = ProtocolOptions::default();
        if !self.starts_as_paxos {
            self.apply_to(&mut options);
        }
        options
    }
}
