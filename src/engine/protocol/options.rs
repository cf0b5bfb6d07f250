//! Protocol options: the points on which published versions of Paxos differ, quorum sizes, stable
//! storage and deliberate bugs.
//!
//! The doc comments inside `options!` and `choices!` are also the help that users see, for example
//! in `paxoscope formats`. An enum or `bool` option automatically appears in the options menu
//! and the `option` action, unless it `is_fixed_during_run`. To let a numeric or set-valued option
//! change during a run, add a variant to [`OptionChange`](crate::engine::sim::OptionChange).

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};

use super::ballot::Slot;
use super::bug::Bug;
use super::stable_field::StableField;

options! {
    /// What a leader does when a higher ballot preempts it.
    on_preempted: OnPreempted = OnPreempted::Wait;
    /// When an acceptor accepts a p2a.
    p2a: P2aRule = P2aRule::Equal;
    /// What a commander does with a p2b whose ballot is lower than its own.
    lower_p2b: OnLowerP2b = OnLowerP2b::Ignore;
    /// The number of the first slot. The default is 1.
    first_slot: Slot = Slot(1), is_fixed_during_run: true;
    /// The paper's WINDOW: a replica proposes only for slots below `slot_out` + WINDOW. The default
    /// is 5.
    window: u32 = 5;
    /// What a leader does when it starts.
    start: LeaderStart = LeaderStart::Idle, is_fixed_during_run: true;
    /// Whether a leader handles `adopted` and `preempted` messages in a separate step.
    local: LocalDelivery = LocalDelivery::Instant;
    /// What a replica does with a request that it has already performed.
    duplicate_request: OnDuplicateRequest = OnDuplicateRequest::Propose;
    /// How many promises a scout needs. The default is a majority.
    phase1_quorum: Option<u32> = None, is_fixed_during_run: true;
    /// How many votes a commander needs. The default is a majority.
    phase2_quorum: Option<u32> = None, is_fixed_during_run: true;
    /// Whether an acceptor keeps only its last accepted pvalue in each slot (section 4.1).
    state_reduction: bool = false;
    /// Whether leaders and acceptors discard the slots that a majority of the replicas has
    /// performed (section 4.2).
    garbage_collection: bool = false;
    /// The fields in stable storage, which survive a crash.
    stable: BTreeSet<StableField> = StableField::STORED_BY_DEFAULT.into();
    /// The injected bugs. The default is none.
    bugs: BTreeSet<Bug> = BTreeSet::new();
}

choices! {
    /// A leader's reaction to being preempted.
    OnPreempted {
        /// It stays passive until its next election, as in the slides and in section 3.
        Wait,
        /// It starts another election at once, as in the paper's Figure 7.
        Rescout,
    }

    /// The condition under which an acceptor accepts a `p2a`.
    P2aRule {
        /// Only if the ballot equals its `ballot_num`, as in the paper and the slides.
        Equal,
        /// Also if the ballot is higher, in which case it adopts that ballot, as in the 2011
        /// technical report and the TLA+ specifications.
        AtLeast,
    }

    /// A commander's reaction to a `p2b` whose ballot is lower than its own.
    ///
    /// Under [`P2aRule::Equal`], an acceptor sends such a `p2b` when a `p2a` overtakes its `p1a`.
    OnLowerP2b {
        /// It keeps waiting for votes.
        Ignore,
        /// It reports a preemption and exits, as in the paper's Figure 6a. The leader ignores the
        /// lower ballot and stays active, so the slot may never be decided.
        Exit,
    }

    /// A leader's behavior when it starts or restarts.
    LeaderStart {
        /// It waits for an elect or timeout action.
        Idle,
        /// It starts an election, as in the paper's Figure 7.
        Run,
    }

    /// The delivery of `adopted` and `preempted`, which never leave the leader's process.
    LocalDelivery {
        /// The leader handles them in the step that sends them.
        Instant,
        /// The leader handles them in a later step. They still can't be dropped or duplicated.
        Stepped,
    }

    /// A replica's reaction to a request that it has already performed.
    OnDuplicateRequest {
        /// It proposes the command again, as in the paper's Figure 1, but neither performs nor
        /// answers it twice.
        Propose,
        /// It replies with the saved result, so that a client can recover from a lost response.
        /// It also ignores a repeated request while it is proposing the command. If a command loses
        /// its slot but is already decided in another one, the replica doesn't propose it again.
        Answer,
    }
}

impl ProtocolOptions {
    /// Returns the default options, except that a replica replies to a repeated request. Without
    /// that reply, a client whose responses were all lost would wait forever.
    #[cfg(feature = "tui")]
    pub(crate) fn for_lossy_network() -> Self {
        Self { duplicate_request: OnDuplicateRequest::Answer, ..Self::default() }
    }

    /// Returns `true` if `bug` is enabled.
    pub fn has_bug(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }

    /// Returns `true` if a bug is enabled, or a field that Paxos needs is missing from stable
    /// storage.
    pub(crate) fn has_bug_or_unsafe_storage(&self) -> bool {
        !self.bugs.is_empty() || self.missing_stable_fields().next().is_some()
    }

    /// Returns `true` if `field` survives a crash: it is in stable storage, and no bug loses it.
    pub fn survives_crash(&self, field: StableField) -> bool {
        let loses_field = |bug: &Bug| bug.fields_lost_in_crash().contains(&field);
        self.stable.contains(&field) && !self.bugs.iter().any(loses_field)
    }

    /// Returns the fields that correct Paxos keeps in stable storage, but [`Self::stable`] lacks.
    pub(crate) fn missing_stable_fields(&self) -> impl Iterator<Item = StableField> {
        StableField::STORED_BY_DEFAULT.into_iter().filter(|field| !self.stable.contains(field))
    }
}

/// Generates [`ProtocolOptions`] and [`ProtocolOption::ALL`].
macro_rules! options {
    ($(
        $(#[doc = $help:literal])+
        $name:ident: $type:ty = $default:expr $(, is_fixed_during_run: $is_fixed:literal)?;
    )+) => {
        /// The variant of the protocol to run. The default is correct Paxos.
        #[derive(Clone, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct ProtocolOptions {$(
            $(#[doc = $help])+
            #[doc = concat!("\n Default: `", stringify!($default), "`")]
            pub $name: $type
        ),+}

        impl Default for ProtocolOptions {
            fn default() -> Self {
                Self { $($name: $default),+ }
            }
        }

        impl ProtocolOption {
            /// All options, in declaration order.
            pub const ALL: &[Self] = &[$(Self {
                name: stringify!($name),
                is_fixed_during_run: false $(|| $is_fixed)?,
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

// These imports let the macros be used above their definitions.
use choices;
use options;

/// The type of an option. Numbers and sets have no named values, so they use this trait's defaults.
trait OptionType {
    /// The names of the values.
    const NAMES: &[&str] = &[];
    /// The doc comments of the values, if they have any.
    const DOCS: &[&str] = &[];

    /// Returns the position of this value in `NAMES`.
    fn index(&self) -> usize {
        0
    }

    /// Sets `self` to the value at `index` in `NAMES`.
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
    pub is_fixed_during_run: bool,
    doc: &'static str,
    value_names: &'static [&'static str],
    value_docs: &'static [&'static str],
    get: fn(&ProtocolOptions) -> usize,
    set: fn(&mut ProtocolOptions, usize),
}

impl ProtocolOption {
    /// Returns the options that have a few named values, and can change during a run.
    pub fn selectable_during_run() -> impl Iterator<Item = &'static Self> + Clone {
        Self::ALL
            .iter()
            .filter(|option| !option.is_fixed_during_run && !option.value_names.is_empty())
    }

    /// Returns one or two sentences that describe the option.
    pub fn help(&self) -> String {
        doc_to_help(self.doc)
    }

    /// Returns the values that the option can take, or none if it is a number or a set.
    pub fn values(&'static self) -> impl Iterator<Item = OptionValue> {
        (0..self.value_names.len()).map(move |index| OptionValue { option: self, index })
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
