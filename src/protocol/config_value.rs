//! What rules can be set to: values that have a name and a sentence.

use std::collections::BTreeSet;
use std::fmt;

use super::{Slot, StableField};

/// A value that a rule can be changed to. It displays as the action language has it.
pub(crate) trait ConfigValue: Copy + fmt::Display {
    /// All values; none if they are numbers.
    fn all() -> Vec<Self> {
        Vec::new()
    }

    /// What it means, in a sentence; empty if its name says it.
    fn about(self) -> &'static str {
        ""
    }

    /// The value that is written like this.
    fn read(text: &str) -> Option<Self> {
        Self::all()
            .into_iter()
            .find(|value| value.to_string() == text)
    }
}

/// Declares an enum with the names of its variants. Their comments are what the program says about them.
macro_rules! choice {
    ($(#[$doc:meta])* $name:ident { $($(#[doc = $about:literal])+ $variant:ident = $text:literal),+ $(,)? }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
        pub enum $name { $($(#[doc = $about])+ #[serde(rename = $text)] $variant),+ }

        impl $name {
            /// All of them, in order.
            pub const ALL: &[Self] = &[$(Self::$variant),+];

            /// The name in files and in the action language.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $text),+ }
            }

            /// What it means, in a sentence or two.
            pub fn about(self) -> &'static str {
                match self { $(Self::$variant => concat!($($about),+).trim()),+ }
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.name())
            }
        }

        impl $crate::protocol::ConfigValue for $name {
            fn all() -> Vec<Self> {
                Self::ALL.to_vec()
            }

            fn about(self) -> &'static str {
                // The enum's own function of this name.
                Self::about(self)
            }
        }
    };
}

pub(crate) use choice;

impl ConfigValue for bool {
    fn all() -> Vec<Self> {
        vec![true, false]
    }
}

impl ConfigValue for u32 {
    fn read(text: &str) -> Option<Self> {
        text.parse().ok().filter(|number| *number > 0)
    }
}

impl ConfigValue for Slot {}

impl ConfigValue for StableField {
    fn all() -> Vec<Self> {
        Self::ALL.to_vec()
    }

    fn about(self) -> &'static str {
        self.rule()
    }
}

/// One thing more in a set, or one less: `+amnesia`, `-amnesia`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)]
pub enum SetChange<T> {
    Add(T),
    Remove(T),
}

impl<T: fmt::Display> fmt::Display for SetChange<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(one) => write!(f, "+{one}"),
            Self::Remove(one) => write!(f, "-{one}"),
        }
    }
}

impl<T: ConfigValue> ConfigValue for SetChange<T> {
    fn all() -> Vec<Self> {
        T::all()
            .into_iter()
            .flat_map(|one| [Self::Add(one), Self::Remove(one)])
            .collect()
    }

    fn about(self) -> &'static str {
        let (Self::Add(one) | Self::Remove(one)) = self;
        one.about()
    }
}

/// A rule that can be changed to such a value.
pub(super) trait ApplyChange<V> {
    fn change(&mut self, to: V);
}

impl<V> ApplyChange<V> for V {
    fn change(&mut self, to: V) {
        *self = to;
    }
}

impl ApplyChange<u32> for Option<u32> {
    fn change(&mut self, to: u32) {
        *self = Some(to);
    }
}

impl<T: Ord> ApplyChange<SetChange<T>> for BTreeSet<T> {
    fn change(&mut self, to: SetChange<T>) {
        match to {
            SetChange::Add(one) => self.insert(one),
            SetChange::Remove(one) => self.remove(&one),
        };
    }
}
