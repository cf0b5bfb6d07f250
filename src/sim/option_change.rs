//! Changes to the protocol options during a run.

use std::collections::BTreeSet;
use std::fmt;

use crate::protocol::{Bug, OptionValue, ProtocolOption, ProtocolOptions, StableField};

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
        let mut changes: Vec<Self> = ProtocolOption::selectable()
            .filter(|option| option.value_in(old) != option.value_in(new))
            .filter_map(|option| option.value_in(new).map(Self::Select))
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
            Self::Select(value) => value.apply_to(options),
            Self::Window(slots) => options.window = slots,
            Self::Stable(change) => change.apply_to(&mut options.stable),
            Self::Bugs(change) => change.apply_to(&mut options.bugs),
        }
    }
}

impl fmt::Display for OptionChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Select(value) => write!(f, "{} {value}", value.option().name),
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
