//! The rules: where the sources differ, which reading is played; what is switched on; and what is broken on purpose.

use std::collections::BTreeSet;
use std::fmt;

use serde::ser::SerializeStruct;
use serde::{Deserialize, Serialize, Serializer};

use super::config_value::{ApplyChange, ConfigValue, choice};
use super::{Bug, SetChange, Slot, StableField};

choice! {
    /// What a preempted leader does.
    OnPreempted {
        /// It waits until it is run again, as on the slides.
        Wait = "wait",
        /// It runs again at once, as in the paper's listing.
        Rescout = "rescout",
    }
}

choice! {
    /// When an acceptor accepts a p2a.
    P2aRule {
        /// If the ballot is its `ballot_num` (paper, slides).
        Equal = "equal",
        /// If the ballot is its `ballot_num` or higher; then it raises `ballot_num` (the 2011 report, the TLA+
        /// specifications).
        AtLeast = "at_least",
    }
}

choice! {
    /// What a commander does with a p2b of a ballot below its own.
    OnLowerP2b {
        /// It ignores it.
        Ignore = "ignore",
        /// It gives up, as the paper's listing literally says. The slot can then stay open for ever.
        Exit = "exit",
    }
}

choice! {
    /// Whether leaders run for office before step 1.
    LeaderStart {
        /// They wait for `elect`.
        Idle = "idle",
        /// They run, as in the paper.
        Run = "run",
    }
}

choice! {
    /// How adopted and preempted reach the leader whose scout or commander sent them.
    LocalDelivery {
        /// In the step that sent them.
        Instant = "instant",
        /// As messages in flight, which can't be lost or duplicated.
        Stepped = "stepped",
    }
}

choice! {
    /// What a replica does with a request that it has already performed.
    OnDuplicateRequest {
        /// It proposes it again, as in the paper, but won't perform it twice.
        Propose = "propose",
        /// It answers from its table of results, and doesn't propose it.
        Answer = "answer",
    }
}

/// A rule, as the program lists it.
#[derive(Clone, Copy, Debug)]
pub struct ConfigOption {
    /// Its name, in files and in the action language.
    pub name: &'static str,
    /// What it is about, in a sentence or two.
    pub help: &'static str,
    /// All that it can be changed to; empty if that is a number.
    pub possible_changes: fn() -> Vec<OptionChange>,
    /// What it can be changed to, from its text.
    pub parse_value: fn(&str) -> Option<OptionChange>,
}

impl ConfigOption {
    /// Whether it says how a run begins, and can't change later.
    pub fn is_fixed_at_start(&self) -> bool {
        ["first_slot", "start", "phase1_quorum", "phase2_quorum"].contains(&self.name)
    }
}

/// Makes everything that lists the rules from one list: name, type and default, and what it can be changed to.
macro_rules! rules {
    ($($(#[doc = $about:literal])+ $rule:ident: $type:ty = $default:expr => $change:ident($value:ty);)+) => {
        /// The rules of a run. Every field has a default; the defaults are the lecture's.
        #[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
        #[serde(deny_unknown_fields, default)]
        pub struct ProtocolConfig { $($(#[doc = $about])+ pub $rule: $type),+ }

        impl Default for ProtocolConfig {
            fn default() -> Self {
                Self { $($rule: $default),+ }
            }
        }

        impl Serialize for ProtocolConfig {
            /// Only what differs from the default, so that an older program reads the file unless it lacks a rule that is
            /// used.
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let default = Self::default();
                let count = [$(self.$rule != default.$rule),+].into_iter().filter(|is_changed| *is_changed).count();
                let mut out = serializer.serialize_struct("ProtocolConfig", count)?;
                $(if self.$rule != default.$rule {
                    out.serialize_field(stringify!($rule), &self.$rule)?;
                })+
                out.end()
            }
        }

        /// One rule that changes in the middle of a run.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        #[allow(missing_docs)]
        pub enum OptionChange { $($change($value)),+ }

        impl fmt::Display for OptionChange {
            /// As the action language has it: `on_preempted rescout`, `bugs +ignore_pvals`.
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(Self::$change(to) => write!(f, "{} {to}", stringify!($rule))),+ }
            }
        }

        impl OptionChange {
            /// The new value alone, as the action language has it: `rescout`.
            pub fn value(self) -> String {
                match self { $(Self::$change(to) => to.to_string()),+ }
            }

            /// What the new value means, in a sentence; empty if its name says it.
            pub fn about(self) -> &'static str {
                match self { $(Self::$change(to) => to.about()),+ }
            }
        }

        impl ProtocolConfig {
            /// Changes one rule.
            pub fn change(&mut self, change: OptionChange) {
                match change { $(OptionChange::$change(to) => self.$rule.change(to)),+ }
            }
        }

        impl ConfigOption {
            /// All rules.
            pub const ALL: &[Self] = &[$(Self {
                name: stringify!($rule),
                help: concat!($($about),+),
                possible_changes: || <$value>::all().into_iter().map(OptionChange::$change).collect(),
                parse_value: |text| <$value>::read(text).map(OptionChange::$change),
            }),+];
        }
    };
}

rules! {
    /// What a leader does when a higher ballot preempts it.
    on_preempted: OnPreempted = OnPreempted::Wait => OnPreempted(OnPreempted);
    /// When an acceptor accepts a p2a.
    p2a: P2aRule = P2aRule::Equal => P2a(P2aRule);
    /// What a commander does with a p2b of a ballot below its own. The paper's listing treats it like a higher one.
    lower_p2b: OnLowerP2b = OnLowerP2b::Ignore => LowerP2b(OnLowerP2b);
    /// The number of the first slot.
    first_slot: Slot = Slot(1) => FirstSlot(Slot);
    /// How many slots a replica may propose ahead of those that it has performed: 1 or more (paper: WINDOW).
    window: u32 = 5 => Window(u32);
    /// Whether leaders run for office before step 1.
    start: LeaderStart = LeaderStart::Idle => Start(LeaderStart);
    /// How a leader hears from its own scouts and commanders (`adopted`, `preempted`).
    local: LocalDelivery = LocalDelivery::Instant => Local(LocalDelivery);
    /// What a replica does with a request that it has already performed.
    duplicate_request: OnDuplicateRequest = OnDuplicateRequest::Propose => DuplicateRequest(OnDuplicateRequest);
    /// How many acceptors must promise a ballot before its leader leads. Without it, a majority.
    phase1_quorum: Option<u32> = None => Phase1Quorum(u32);
    /// How many acceptors must accept a command to choose it. Without it, a majority.
    phase2_quorum: Option<u32> = None => Phase2Quorum(u32);
    /// Whether what a replica has proposed survives a crash, too. In the paper it doesn't, and needn't.
    keeps_proposals: bool = false => KeepsProposals(bool);
    /// What is on disk, and survives a crash.
    stable: BTreeSet<StableField> = StableField::ALL.into() => Stable(SetChange<StableField>);
    /// Deliberate bugs. Each switches off one rule of Paxos.
    bugs: BTreeSet<Bug> = BTreeSet::new() => Bugs(SetChange<Bug>);
}

impl ProtocolConfig {
    /// Whether this bug is played.
    pub fn has_bug(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }

    /// Whether this field survives a crash.
    pub fn is_stable(&self, field: StableField) -> bool {
        let lost = |bug: &Bug| bug.volatile_fields().contains(&field);
        self.stable.contains(&field) && !self.bugs.iter().any(lost)
    }
}
