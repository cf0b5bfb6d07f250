//! The protocol options by name, with their help text and possible values.

use strum::VariantArray;

use crate::protocol::{Bug, OptionChange, SetChange, Slot, StableField};

/// One field of [`crate::protocol::ProtocolConfig`], as files and the action language know it.
#[derive(Clone, Copy, Debug)]
pub struct ConfigOption {
    /// The option's name.
    pub name: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    values: AllowedValues,
    is_fixed_at_start: bool,
}

#[derive(Clone, Copy, Debug)]
enum AllowedValues {
    Listed(fn() -> Vec<OptionChange>),
    PositiveNumber(fn(u32) -> OptionChange),
}

impl ConfigOption {
    /// All options, in the order of the fields.
    pub const ALL: &[Self] = &[
        Self::new(
            "on_preempted",
            "What a leader does when a higher ballot preempts it.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::OnPreempted)),
        ),
        Self::new(
            "p2a",
            "When an acceptor accepts a p2a.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::P2a)),
        ),
        Self::new(
            "lower_p2b",
            "What a commander does with a p2b whose ballot is lower than its own.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::LowerP2b)),
        ),
        Self::new(
            "first_slot",
            "The number of the first slot.",
            AllowedValues::PositiveNumber(|slot| OptionChange::FirstSlot(Slot(slot))),
        )
        .mark_fixed_at_start(),
        Self::new(
            "window",
            "The paper's WINDOW: how many slots a replica may propose for, starting at slot_out.",
            AllowedValues::PositiveNumber(OptionChange::Window),
        ),
        Self::new(
            "start",
            "Whether a leader starts an election on startup.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::Start)),
        )
        .mark_fixed_at_start(),
        Self::new(
            "local",
            "Whether delivering adopted and preempted to a leader takes a step of its own.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::Local)),
        ),
        Self::new(
            "duplicate_request",
            "What a replica does with a request that it has already performed.",
            AllowedValues::Listed(|| change_per_enum_variant(OptionChange::DuplicateRequest)),
        ),
        Self::new(
            "phase1_quorum",
            "How many promises a scout needs. The default is a majority.",
            AllowedValues::PositiveNumber(OptionChange::Phase1Quorum),
        )
        .mark_fixed_at_start(),
        Self::new(
            "phase2_quorum",
            "How many votes a commander needs. The default is a majority.",
            AllowedValues::PositiveNumber(OptionChange::Phase2Quorum),
        )
        .mark_fixed_at_start(),
        Self::new(
            "keeps_proposals",
            "Whether a replica's proposals survive a crash. Safety does not require it.",
            AllowedValues::Listed(|| [true, false].map(OptionChange::KeepsProposals).into()),
        ),
        Self::new(
            "state_reduction",
            "Whether an acceptor keeps only its last accepted pvalue in each slot (section 4.1).",
            AllowedValues::Listed(|| [true, false].map(OptionChange::StateReduction).into()),
        ),
        Self::new(
            "stable",
            "The fields in stable storage, which survive a crash.",
            AllowedValues::Listed(|| {
                add_and_remove_changes(&StableField::ALL, OptionChange::Stable)
            }),
        ),
        Self::new(
            "bugs",
            "Deliberate bugs, each of which removes one rule of Paxos.",
            AllowedValues::Listed(|| add_and_remove_changes(Bug::ALL, OptionChange::Bugs)),
        ),
    ];

    const fn new(name: &'static str, help: &'static str, values: AllowedValues) -> Self {
        Self {
            name,
            help,
            values,
            is_fixed_at_start: false,
        }
    }

    const fn mark_fixed_at_start(mut self) -> Self {
        self.is_fixed_at_start = true;
        self
    }

    /// Returns `true` if the option cannot be changed once a run has begun.
    pub fn is_fixed_at_start(&self) -> bool {
        self.is_fixed_at_start
    }

    /// Returns every change that can be made to the option, or nothing if its value is a number.
    pub fn possible_changes(&self) -> Vec<OptionChange> {
        match self.values {
            AllowedValues::Listed(changes) => changes(),
            AllowedValues::PositiveNumber(_) => Vec::new(),
        }
    }

    /// Returns the change to the value written as `text`, or `None` if there is no such value.
    pub fn parse_value(&self, text: &str) -> Option<OptionChange> {
        match self.values {
            AllowedValues::Listed(changes) => {
                let mut changes = changes().into_iter();
                changes.find(|change| change.value_text() == text)
            }
            AllowedValues::PositiveNumber(change) => {
                text.parse().ok().filter(|&number| number > 0).map(change)
            }
        }
    }
}

fn change_per_enum_variant<T: VariantArray + Copy>(
    change: fn(T) -> OptionChange,
) -> Vec<OptionChange> {
    T::VARIANTS.iter().copied().map(change).collect()
}

fn add_and_remove_changes<T: Copy>(
    elements: &[T],
    change: fn(SetChange<T>) -> OptionChange,
) -> Vec<OptionChange> {
    elements
        .iter()
        .flat_map(|&element| [SetChange::Add(element), SetChange::Remove(element)])
        .map(change)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_change_is_displayed_under_the_name_of_its_option() {
        for option in ConfigOption::ALL {
            let mut changes = option.possible_changes();
            changes.extend(option.parse_value("3"));
            assert!(!changes.is_empty(), "{}", option.name);
            for change in changes {
                assert_eq!(change.option_name(), option.name);
                assert_eq!(option.parse_value(&change.value_text()), Some(change));
            }
        }
    }
}
