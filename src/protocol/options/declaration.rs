//! Turns the declaration of an option into its field, its default, its help and its values.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};

use crate::protocol::ballot::Slot;

use super::ProtocolOptions;

/// Generates [`ProtocolOptions`] and [`ProtocolOption::ALL`].
macro_rules! options {
    ($(
        $(#[doc = $help:literal])+
        $name:ident: $type:ty = $default:expr $(, is_fixed: $is_fixed:literal)?;
    )+) => {
        /// The variant of the protocol to run. The default is correct Paxos.
        #[derive(Clone, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct ProtocolOptions { $($(#[doc = $help])+ pub $name: $type),+ }

        impl Default for ProtocolOptions {
            fn default() -> Self {
                Self { $($name: $default),+ }
            }
        }

        impl ProtocolOption {
            /// All options, in declaration order.
            pub const ALL: &[Self] = &[$(Self {
                name: stringify!($name),
                is_fixed: false $(|| $is_fixed)?,
                doc: concat!($($help),+),
                value_names: <$type>::NAMES,
                value_docs: <$type>::DOCS,
                get: |options| options.$name.index(),
                set: |options, index| options.$name.select(index),
            }),+];
        }
    };
}

/// Generates the enums of the options that select one of a few variants.
macro_rules! choices {
    ($($(#[$doc:meta])+ $name:ident { $($(#[doc = $help:literal])+ $value:ident,)+ })+) => {$(
        $(#[$doc])+
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
        #[derive(strum::Display, strum::VariantArray, strum::VariantNames)]
        #[serde(rename_all = "snake_case")]
        #[strum(serialize_all = "snake_case")]
        pub enum $name { $($(#[doc = $help])+ $value),+ }

        impl OptionType for $name {
            const NAMES: &[&str] = <Self as strum::VariantNames>::VARIANTS;
            const DOCS: &[&str] = &[$(concat!($($help),+)),+];

            fn index(&self) -> usize {
                *self as usize
            }

            fn select(&mut self, index: usize) {
                *self = <Self as strum::VariantArray>::VARIANTS[index];
            }
        }
    )+};
}

pub(super) use {choices, options};

/// The type of an option. The defaults are for a type that has too many values to list.
pub(super) trait OptionType {
    /// The names of the values.
    const NAMES: &[&str] = &[];
    /// The doc comments of the values, if they have any.
    const DOCS: &[&str] = &[];

    /// Returns the position of this value in `NAMES`.
    fn index(&self) -> usize {
        0
    }

    /// Becomes the value at `index` in `NAMES`.
    fn select(&mut self, _index: usize) {}
}

impl OptionType for u32 {}
impl OptionType for Option<u32> {}
impl OptionType for Slot {}
impl<T> OptionType for BTreeSet<T> {}

impl OptionType for bool {
    const NAMES: &[&str] = &["false", "true"];

    fn index(&self) -> usize {
        usize::from(*self)
    }

    fn select(&mut self, index: usize) {
        *self = index == 1;
    }
}

/// A description of one field of [`ProtocolOptions`].
#[derive(Clone, Copy, Debug)]
pub struct ProtocolOption {
    /// The name of the field.
    pub name: &'static str,
    /// Whether the option can be set only before a run starts.
    pub is_fixed: bool,
    pub(super) doc: &'static str,
    pub(super) value_names: &'static [&'static str],
    pub(super) value_docs: &'static [&'static str],
    pub(super) get: fn(&ProtocolOptions) -> usize,
    pub(super) set: fn(&mut ProtocolOptions, usize),
}

impl ProtocolOption {
    /// Returns the options that have a few named values, and can change during a run.
    pub fn selectable() -> impl Iterator<Item = &'static Self> + Clone {
        let all = Self::ALL.iter();
        all.filter(|option| !option.is_fixed && !option.value_names.is_empty())
    }

    /// Returns one or two sentences that describe the option.
    pub fn help(&self) -> String {
        doc_to_help(self.doc)
    }

    /// Returns the values that the option can take, or none if it is a number or a set.
    pub fn values(&'static self) -> impl Iterator<Item = OptionValue> {
        (0..self.value_names.len()).map(move |index| OptionValue {
            option: self,
            index,
        })
    }

    /// Returns the option's value in `options`, or `None` if it is a number or a set.
    pub fn value_in(&'static self, options: &ProtocolOptions) -> Option<OptionValue> {
        self.values().nth((self.get)(options))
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

/// One of the values of a [`ProtocolOption`]. It is displayed as its name, such as `rescout`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct OptionValue {
    option: &'static ProtocolOption,
    index: usize,
}

impl OptionValue {
    /// Returns the option that this is a value of.
    pub const fn option(self) -> &'static ProtocolOption {
        self.option
    }

    /// Returns a description of the value. It is empty for `true` and `false`.
    pub fn help(self) -> String {
        let doc = self.option.value_docs.get(self.index);
        doc_to_help(doc.copied().unwrap_or_default())
    }

    /// Sets the option to this value.
    pub fn apply_to(self, options: &mut ProtocolOptions) {
        (self.option.set)(options, self.index);
    }
}

impl fmt::Display for OptionValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.option.value_names[self.index])
    }
}

fn doc_to_help(doc: &str) -> String {
    doc.trim().replace('`', "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_has_the_same_name_in_files_and_in_actions() {
        for option in ProtocolOption::ALL {
            for value in option.values() {
                let mut options = ProtocolOptions::default();
                value.apply_to(&mut options);
                let fields = format!("({}: {value})", option.name);
                assert_eq!(ron::from_str(&fields).as_ref(), Ok(&options));
                assert_eq!(option.value_in(&options), Some(value));
            }
        }
    }
}
