//! The protocol options that can change during a run.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};

use strum::VariantArray;

use crate::protocol::{
    Bug, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule, ProtocolOptions,
    StableField,
};

/// A field of [`ProtocolOptions`] that selects one of a few variants of the protocol.
#[derive(Clone, Copy, Debug)]
pub struct ProtocolOption {
    /// The name of the field.
    pub name: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    field: &'static dyn AnyField,
}

impl ProtocolOption {
    /// All options. The `rule` action and the options menu are built from this table.
    pub const ALL: &[Self] = &[
        Self {
            name: "on_preempted",
            help: "What a leader does when a higher ballot preempts it.",
            field: &Field {
                values: OnPreempted::VARIANTS,
                get: |options| options.on_preempted,
                set: |options, value| options.on_preempted = value,
            },
        },
        Self {
            name: "p2a",
            help: "When an acceptor accepts a p2a.",
            field: &Field {
                values: P2aRule::VARIANTS,
                get: |options| options.p2a,
                set: |options, value| options.p2a = value,
            },
        },
        Self {
            name: "lower_p2b",
            help: "What a commander does with a p2b whose ballot is lower than its own.",
            field: &Field {
                values: OnLowerP2b::VARIANTS,
                get: |options| options.lower_p2b,
                set: |options, value| options.lower_p2b = value,
            },
        },
        Self {
            name: "local",
            help: "Whether delivering adopted and preempted to a leader takes a step of its own.",
            field: &Field {
                values: LocalDelivery::VARIANTS,
                get: |options| options.local,
                set: |options, value| options.local = value,
            },
        },
        Self {
            name: "duplicate_request",
            help: "What a replica does with a request that it has already performed.",
            field: &Field {
                values: OnDuplicateRequest::VARIANTS,
                get: |options| options.duplicate_request,
                set: |options, value| options.duplicate_request = value,
            },
        },
        Self {
            name: "state_reduction",
            help: "Whether an acceptor keeps only its last accepted pvalue in each slot (section 4.1).",
            field: &Field {
                values: &[true, false],
                get: |options| options.state_reduction,
                set: |options, value| options.state_reduction = value,
            },
        },
    ];

    /// Returns the values that the option can take.
    pub fn values(&'static self) -> impl Iterator<Item = OptionValue> {
        let indices = 0..self.field.value_count();
        indices.map(move |index| OptionValue {
            option: self,
            index,
        })
    }

    /// Returns the option's value in `options`.
    pub fn value_in(&'static self, options: &ProtocolOptions) -> OptionValue {
        let index = self.field.value_index(options);
        OptionValue {
            option: self,
            index,
        }
    }
}

impl PartialEq for ProtocolOption {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for ProtocolOption {}

impl Hash for ProtocolOption {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.name.hash(state);
    }
}

#[derive(Debug)]
struct Field<T: 'static> {
    values: &'static [T],
    get: fn(&ProtocolOptions) -> T,
    set: fn(&mut ProtocolOptions, T),
}

/// A [`Field`] of any type. A value is represented by its index in [`Field::values`].
trait AnyField: fmt::Debug + Sync {
    fn value_count(&self) -> usize;
    fn displayable_value_at(&self, index: usize) -> &dyn fmt::Display;
    fn value_index(&self, options: &ProtocolOptions) -> usize;
    fn set_value_index(&self, options: &mut ProtocolOptions, index: usize);
}

impl<T: Copy + Eq + fmt::Debug + fmt::Display + Sync> AnyField for Field<T> {
    fn value_count(&self) -> usize {
        self.values.len()
    }

    fn displayable_value_at(&self, index: usize) -> &dyn fmt::Display {
        &self.values[index]
    }

    fn value_index(&self, options: &ProtocolOptions) -> usize {
        let current = (self.get)(options);
        let index = self.values.iter().position(|value| *value == current);
        index.expect("`values` lists every value of the field")
    }

    fn set_value_index(&self, options: &mut ProtocolOptions, index: usize) {
        (self.set)(options, self.values[index]);
    }
}

/// One of the values of a [`ProtocolOption`]. It is displayed as its name, such as `rescout`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct OptionValue {
    option: &'static ProtocolOption,
    index: usize,
}

impl fmt::Display for OptionValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.option.field.displayable_value_at(self.index).fmt(f)
    }
}

/// A change to a [`ProtocolOptions`]. It is displayed as `p2a at_least` or `bugs +amnesia`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OptionChange {
    /// Sets a [`ProtocolOption`] to this value.
    Select(OptionValue),
    /// Sets [`ProtocolOptions::window`].
    Window(u32),
    /// Moves a field into or out of [`ProtocolOptions::stable`].
    Stable(SetChange<StableField>),
    /// Enables or disables a bug in [`ProtocolOptions::bugs`].
    Bugs(SetChange<Bug>),
}

impl OptionChange {
    /// Returns the changes that turn `old` into `new`, except for options that are fixed when a run
    /// starts.
    pub fn between(old: &ProtocolOptions, new: &ProtocolOptions) -> Vec<Self> {
        let mut changes: Vec<Self> = ProtocolOption::ALL
            .iter()
            .filter(|option| option.value_in(old) != option.value_in(new))
            .map(|option| Self::Select(option.value_in(new)))
            .collect();
        changes.extend(SetChange::between(&old.bugs, &new.bugs).map(Self::Bugs));
        changes.extend(SetChange::between(&old.stable, &new.stable).map(Self::Stable));
        if old.window != new.window {
            changes.push(Self::Window(new.window));
        }
        changes
    }

    /// Makes the change. The new value is not validated.
    pub fn apply_to(self, options: &mut ProtocolOptions) {
        match self {
            Self::Select(value) => value.option.field.set_value_index(options, value.index),
            Self::Window(slots) => options.window = slots,
            Self::Stable(change) => change.apply_to(&mut options.stable),
            Self::Bugs(change) => change.apply_to(&mut options.bugs),
        }
    }
}

impl fmt::Display for OptionChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Select(value) => write!(f, "{} {value}", value.option.name),
            Self::Window(slots) => write!(f, "window {slots}"),
            Self::Stable(change) => write!(f, "stable {change}"),
            Self::Bugs(change) => write!(f, "bugs {change}"),
        }
    }
}

/// The addition or removal of one element of a set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SetChange<T> {
    /// Adds the element.
    Add(T),
    /// Removes the element.
    Remove(T),
}

impl<T: Copy + Ord> SetChange<T> {
    fn between<'a>(old: &'a BTreeSet<T>, new: &'a BTreeSet<T>) -> impl Iterator<Item = Self> {
        let removed = old.difference(new).copied().map(Self::Remove);
        removed.chain(new.difference(old).copied().map(Self::Add))
    }

    fn apply_to(self, set: &mut BTreeSet<T>) {
        match self {
            Self::Add(element) => set.insert(element),
            Self::Remove(element) => set.remove(&element),
        };
    }
}

impl<T: fmt::Display> fmt::Display for SetChange<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(element) => write!(f, "+{element}"),
            Self::Remove(element) => write!(f, "-{element}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_option_reads_and_writes_the_field_that_it_is_named_after() {
        for option in ProtocolOption::ALL {
            for value in option.values() {
                let mut options = ProtocolOptions::default();
                OptionChange::Select(value).apply_to(&mut options);
                let fields = format!("({}: {value})", option.name);
                assert_eq!(ron::from_str(&fields).as_ref(), Ok(&options));
                assert_eq!(option.value_in(&options), value);
            }
        }
    }
}
