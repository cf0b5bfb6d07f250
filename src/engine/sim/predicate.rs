//! Conditions on the state of a run. They serve as goals for lesson tasks and the model checker.
//!
//! In a lesson file, a [`Predicate`] looks like `Chosen(1, "A")`, with `_` for any value.
//!
//! A typical exam question lists each acceptor's last vote, and asks whether Paxos can reach that
//! state. [`AskedVotes`] is that list, and [`HighestPValues`] is the model checker's goal for it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use itertools::Itertools;
use ron::value::RawValue;
use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{BallotNum, History, Machine, SetupError, State, World};
use crate::engine::protocol::{
    AcceptorId, Ballot, CommandId, CommandName, LeaderId, Message, MessageKind, PValue,
    ParseNameError, ProcessId, QuorumTally, ReplicaId, SharedMap, Slot,
};

/// The name and parameters of a kind of predicate, for help texts.
#[derive(Clone, Copy, Debug)]
pub struct PredicateSignature {
    /// The name, such as `Chosen`.
    pub name: &'static str,
    /// A sentence that says when the predicate holds.
    pub description: &'static str,
    /// The names of the parameters.
    pub parameters: &'static [&'static str],
}

/// Formats the signature as in `Chosen(slot, command)`.
impl fmt::Display for PredicateSignature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}({})", self.name, self.parameters.join(", "))
    }
}

/// Generates [`Predicate`] from one list of names, parameters and conditions. The doc comment of
/// each entry is also its [`PredicateSignature::description`].
macro_rules! predicates {
    (
        |$world:ident, $history:ident|
        $($(#[doc = $description:literal])+ $name:ident($($parameter:ident: $type:ty),+) $holds:block)+
    ) => {
        /// A condition on a [`State`].
        #[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
        pub enum Predicate { $($(#[doc = $description])+ $name($($type),+)),+ }

        impl Predicate {
            /// The signature of every kind of predicate.
            pub const SIGNATURES: &[PredicateSignature] = &[$(PredicateSignature {
                name: stringify!($name),
                description: concat!($($description),+),
                parameters: &[$(stringify!($parameter)),+],
            }),+];

            /// Like [`Self::holds`], for callers that don't have a whole [`State`].
            pub(crate) fn holds_in(&self, $world: &World, $history: &History) -> bool {
                match self { $(Self::$name($($parameter),+) => $holds)+ }
            }
        }

        impl CheckNames for Predicate {
            fn check_names(&self, world: &World) -> Result<(), SetupError> {
                match self { $(Self::$name($($parameter),+) => { $($parameter.check_names(world)?;)+ })+ }
                Ok(())
            }
        }
    };
}

predicates! {
    |world, history|

    /// The leader is active: its ballot was adopted, and since then it has not heard of a
    /// preemption, restarted or begun another election. Two leaders can be active at once.
    Active(leader: Pattern<LeaderId>) {
        leader.matching(world.cluster().leaders()).any(|id| world.leader_state(id).active)
    }
    /// A quorum has accepted the command for the slot in one ballot, now or earlier.
    Chosen(slot: Pattern<Slot>, command: Pattern<CommandName>) {
        let is_chosen_for = |slot| {
            history.chosen_commands_in_slot(slot).any(|(chosen, _)| command.matches(&chosen.name()))
        };
        match slot {
            Pattern::Exact(slot) => is_chosen_for(*slot),
            Pattern::Any => history.used_slots().any(is_chosen_for),
        }
    }
    /// The replica has learned this decision for the slot.
    Decided(replica: Pattern<ReplicaId>, slot: Pattern<Slot>, command: Pattern<CommandName>) {
        let mut replicas = replica.matching(world.cluster().replicas());
        replicas.any(|id| has_command_in_slot(&world.replica_state(id).decisions, slot, command))
    }
    /// A client has received a response to the command.
    Answered(command: Pattern<CommandName>) {
        let mut answered = world.clients().iter().flat_map(|client| client.state.responses.keys());
        answered.any(|answered| command.matches(&answered.name()))
    }
    /// The acceptor's `accepted` now holds the command for the slot in the ballot.
    Accepted(acceptor: Pattern<AcceptorId>, ballot: Pattern<Ballot>, slot: Pattern<Slot>, command: Pattern<CommandName>) {
        let acceptors = acceptor.matching(world.cluster().acceptors());
        let mut votes = acceptors.flat_map(|id| &world.acceptor_state(id).accepted);
        votes.any(|vote| {
            ballot.matches(&vote.ballot)
                && slot.matches(&vote.slot)
                && command.matches(&vote.command.name())
        })
    }
    /// The leader or replica has this proposal for the slot.
    Proposal(leader_or_replica: Pattern<ProcessId>, slot: Pattern<Slot>, command: Pattern<CommandName>) {
        leader_or_replica.matching(world.cluster().processes()).any(|process| match process {
            ProcessId::Leader(id) => has_command_in_slot(&world.leader_state(id).proposals, slot, command),
            ProcessId::Replica(id) => has_command_in_slot(&world.replica_state(id).proposals, slot, command),
            ProcessId::Client(_) | ProcessId::Acceptor(_) => false,
        })
    }
    /// The leader or acceptor has this `ballot_num`. An acceptor starts with "0".
    BallotNum(leader_or_acceptor: Pattern<ProcessId>, ballot_num: Pattern<BallotNum>) {
        leader_or_acceptor.matching(world.cluster().processes()).any(|process| match process {
            ProcessId::Leader(id) => ballot_num.matches(&BallotNum(Some(world.leader_state(id).ballot_num))),
            ProcessId::Acceptor(id) => ballot_num.matches(&BallotNum(world.promised_ballot(id))),
            ProcessId::Client(_) | ProcessId::Replica(_) => false,
        })
    }
    /// The leader has a scout that is waiting for p1b replies.
    Scouting(leader: Pattern<LeaderId>) {
        leader.matching(world.cluster().leaders()).any(|id| !world.leader_state(id).scouts.is_empty())
    }
    /// The replica has this `slot_out`, so it has performed all earlier slots.
    SlotOut(replica: Pattern<ReplicaId>, slot: Pattern<Slot>) {
        let mut replicas = replica.matching(world.cluster().replicas());
        replicas.any(|id| slot.matches(&world.replica_state(id).slot_out))
    }
    /// The replica's key-value store has this value for the key.
    App(replica: Pattern<ReplicaId>, key: Pattern<String>, value: Pattern<String>) {
        let replicas = replica.matching(world.cluster().replicas());
        let mut entries = replicas.flat_map(|id| &world.replica_state(id).app);
        entries.any(|(stored_key, stored)| key.matches(stored_key) && value.matches(stored))
    }
    /// A message of this kind ("p1a"), or this exact message ("p1a(0.0)"), is in flight.
    InFlight(message: Pattern<MessagePattern>) {
        world.network().all_copies().any(|envelope| match message {
            Pattern::Any => true,
            Pattern::Exact(wanted) => wanted.matches(&envelope.message),
        })
    }
    /// A message to the process is in flight.
    InFlightTo(process: Pattern<ProcessId>) {
        world.network().all_copies().any(|envelope| process.matches(&envelope.to))
    }
    /// At least this many messages of this kind have been sent so far.
    Sent(message: Pattern<MessageKind>, times: u64) {
        let kinds = message.matching(MessageKind::ALL.iter().copied());
        kinds.map(|kind| history.sent_count(kind)).sum::<u64>() >= *times
    }
    /// The process or server is up.
    Up(process_or_server: Pattern<Machine>) {
        match process_or_server {
            Pattern::Any => world.processes().any(|(_, process)| process.is_up()),
            Pattern::Exact(machine) => machine.processes().any(|process| world.is_up(process)),
        }
    }
    /// All of the predicates hold.
    All(predicates: Vec<Predicate>) {
        predicates.iter().all(|predicate| predicate.holds_in(world, history))
    }
    /// At least one of the predicates holds.
    Any(predicates: Vec<Predicate>) {
        predicates.iter().any(|predicate| predicate.holds_in(world, history))
    }
    /// The predicate does not hold.
    Not(predicate: Box<Predicate>) {
        !predicate.holds_in(world, history)
    }
}

fn has_command_in_slot(
    commands: &SharedMap<Slot, CommandId>,
    slot: &Pattern<Slot>,
    command: &Pattern<CommandName>,
) -> bool {
    commands
        .iter()
        .any(|(filled_slot, id)| slot.matches(filled_slot) && command.matches(&id.name()))
}

impl CheckNames for Vec<Predicate> {
    fn check_names(&self, world: &World) -> Result<(), SetupError> {
        self.iter().try_for_each(|predicate| predicate.check_names(world))
    }
}

impl Predicate {
    /// Checks that every process, server and command named in this predicate exists in `world`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] for the first one that does not.
    pub fn check_names_exist(&self, world: &World) -> Result<(), SetupError> {
        self.check_names(world)
    }

    /// Returns the first slot named by a `Chosen`, `Decided`, `Accepted` or `Proposal`, ignoring
    /// those inside a `Not`.
    pub fn slot(&self) -> Option<Slot> {
        match self {
            Self::Chosen(Pattern::Exact(slot), _)
            | Self::Decided(_, Pattern::Exact(slot), _)
            | Self::Accepted(_, _, Pattern::Exact(slot), _)
            | Self::Proposal(_, Pattern::Exact(slot), _) => Some(*slot),
            Self::All(parts) | Self::Any(parts) => parts.iter().find_map(Self::slot),
            _ => None,
        }
    }

    /// Returns `true` if this predicate holds in `state`.
    pub fn holds(&self, state: &State) -> bool {
        self.holds_in(&state.world, state.history())
    }
}

/// The ballot and the command of each acceptor's last vote, or `None` if it has not voted. `B` is
/// the type of the ballots.
pub type LastVotes<B> = BTreeMap<AcceptorId, Option<(B, CommandName)>>;

/// The last votes that an exam question lists, in either of two notations for ballots.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AskedVotes {
    /// The ballots are whole numbers that name no leader, as in Lamport's Paxos.
    WithWholeNumberBallots(LastVotes<u32>),
    /// The ballots are those of the paper: `round.leader`.
    WithDottedBallots(LastVotes<Ballot>),
}

/// A goal for the model checker: the last vote that each acceptor of a cluster should hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HighestPValues {
    /// The ballot and command of each acceptor's highest pvalue for the first slot, or `None` if it
    /// should have no pvalue there. An acceptor that is left out is unconstrained.
    ///
    /// Commands are compared by name, not by id. The goal may name a command that doesn't exist
    /// yet, and the run may then create it with another id.
    pub by_acceptor: BTreeMap<AcceptorId, Option<(Ballot, CommandId)>>,
}

impl HighestPValues {
    /// Returns `true` if the acceptors of `world` hold these votes.
    pub fn holds_in(&self, world: &World) -> bool {
        self.holds_for_ballots(world, |_| true)
    }

    /// Like [`Self::holds_in`], but checks only the acceptors whose wanted ballot passes
    /// `is_checked`. The wanted ballot is `None` for an acceptor that should have no vote.
    pub(crate) fn holds_for_ballots(
        &self,
        world: &World,
        is_checked: impl Fn(Option<Ballot>) -> bool,
    ) -> bool {
        let by_name = |(ballot, command): (Ballot, CommandId)| (ballot, command.name());
        self.by_acceptor.iter().all(|(&acceptor, &wanted)| {
            !is_checked(wanted.map(|(ballot, _)| ballot))
                || Self::of_acceptor(world, acceptor).map(by_name) == wanted.map(by_name)
        })
    }

    /// Returns the ballot and command of the highest pvalue that `acceptor` actually holds in
    /// `world` for the first slot.
    pub fn of_acceptor(world: &World, acceptor: AcceptorId) -> Option<(Ballot, CommandId)> {
        let in_first_slot = PValue::range_for_slot(world.context().options.first_slot);
        let accepted = &world.acceptor(acceptor)?.state.accepted;
        let highest = accepted.range(in_first_slot).next_back()?;
        Some((highest.ballot, highest.command))
    }

    /// Returns the wanted votes as pvalues for `first_slot`, sorted by ballot.
    pub(crate) fn votes(&self, first_slot: Slot) -> Vec<(PValue, AcceptorId)> {
        let votes = self.by_acceptor.iter().filter_map(|(&acceptor, &wanted)| {
            let (ballot, command) = wanted?;
            let pvalue = PValue { slot: first_slot, ballot, command };
            Some((pvalue, acceptor))
        });
        votes.sorted().collect()
    }

    /// Returns a wanted vote that is shared by enough acceptors to form a `quorum`, if any.
    pub(crate) fn vote_shared_by(&self, quorum: QuorumTally, first_slot: Slot) -> Option<PValue> {
        self.votes(first_slot)
            .into_iter()
            .map(|(vote, _)| vote)
            .dedup_with_count()
            .find(|&(count, _)| count >= quorum.size())
            .map(|(_, vote)| vote)
    }

    /// Returns the commands that the acceptors should hold.
    pub(crate) fn commands(&self) -> BTreeSet<CommandId> {
        self.by_acceptor.values().flatten().map(|&(_, command)| command).collect()
    }

    /// Returns a command that an acceptor should hold with `ballot`, if there is one.
    pub(crate) fn command_in_ballot(&self, ballot: Ballot) -> Option<CommandId> {
        self.by_acceptor
            .values()
            .flatten()
            .find_map(|&(wanted, command)| (wanted == ballot).then_some(command))
    }
}

/// Matches either every message of a kind (`p1a`) or one with given fields (`p1a(0.0)`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessagePattern {
    kind: MessageKind,
    text: String,
}

impl MessagePattern {
    /// Returns `true` if `message` matches. Spacing and punctuation are ignored.
    pub fn matches(&self, message: &Message) -> bool {
        if message.kind() != self.kind {
            return false;
        }
        let has_values = message_tokens(&self.text).nth(1).is_some();
        !has_values || message_tokens(&message.to_string()).eq(message_tokens(&self.text))
    }
}

impl fmt::Display for MessagePattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl FromStr for MessagePattern {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = ParseNameError { example: "p1a(0.0)" };
        let name = match text.split_once('(') {
            None => text,
            Some((name, fields)) if fields.trim_end().ends_with(')') => name,
            Some(_) => return Err(error),
        };
        Ok(Self { kind: name.trim().parse().map_err(|_| error)?, text: text.to_owned() })
    }
}

/// Splits the text of a message into its name, its values and its square brackets, so that two
/// spellings can be compared regardless of spacing and other punctuation.
pub(crate) fn message_tokens(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char| " ,()<>{}⟨⟩“”".contains(char))
        .flat_map(|token| token.split_inclusive(['[', ']']))
        .filter(|token| !token.is_empty())
}

/// A specific value, or the wildcard `_`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Pattern<T> {
    /// Matches every value.
    Any,
    /// Matches only this value.
    Exact(T),
}

/// An argument that may name machines or commands, which must exist in the run.
trait CheckNames {
    fn check_names(&self, _world: &World) -> Result<(), SetupError> {
        Ok(())
    }
}

impl CheckNames for u64 {}

impl<T: PredicateArg> CheckNames for Pattern<T> {
    fn check_names(&self, world: &World) -> Result<(), SetupError> {
        match self {
            Self::Any => Ok(()),
            Self::Exact(expected) => expected.check_exists(world),
        }
    }
}

impl<T: PartialEq> Pattern<T> {
    fn matches(&self, value: &T) -> bool {
        match self {
            Self::Any => true,
            Self::Exact(expected) => expected == value,
        }
    }

    fn matching(&self, values: impl Iterator<Item = T>) -> impl Iterator<Item = T> {
        values.filter(|value| self.matches(value))
    }
}

/// A type that can appear in a [`Pattern`].
pub trait PredicateArg: FromStr + fmt::Display {
    /// A description with an example, for error messages.
    const EXPECTED: &'static str;

    /// Checks that the machine or the command that this value names, if any, exists in `world`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] that lists the valid names.
    fn check_exists(&self, _world: &World) -> Result<(), SetupError> {
        Ok(())
    }

    /// Serializes this value, by default as a string.
    ///
    /// # Errors
    ///
    /// Passes on the errors of `serializer`.
    fn serialize_arg<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

macro_rules! impl_predicate_args {
    ($($type:ty: $expected:literal $(, named_machine: $machine:expr)?;)+) => {
        $(impl PredicateArg for $type {
            const EXPECTED: &'static str = $expected;

            $(fn check_exists(&self, world: &World) -> Result<(), SetupError> {
                let machine: fn(&Self) -> Machine = $machine;
                world.check_exists(machine(self))
            })?
        })+
    };
}

impl_predicate_args! {
    LeaderId: "a leader such as \"L0\"", named_machine: |process| (*process).into();
    ReplicaId: "a replica such as \"R0\"", named_machine: |process| (*process).into();
    AcceptorId: "an acceptor such as \"A0\"", named_machine: |process| (*process).into();
    ProcessId: "a process such as \"A0\" or \"L0\"", named_machine: |process| (*process).into();
    Machine: "a process such as \"A0\" or \"L0\"", named_machine: |machine| *machine;
    Ballot: "a ballot such as \"0.0\"", named_machine: |ballot| ballot.leader.into();
    BallotNum: "a ballot such as \"0.0\", or \"0\" for none yet";
    MessageKind: "a kind of message such as \"p1a\"";
    MessagePattern: "a message such as \"p1a\" or \"p1a(0.0)\"";
    String: "a quoted string";
}

impl PredicateArg for CommandName {
    const EXPECTED: &'static str = "a command such as \"A\"";

    fn check_exists(&self, world: &World) -> Result<(), SetupError> {
        world.existing_command(*self).map(drop)
    }
}

impl PredicateArg for Slot {
    const EXPECTED: &'static str = "a slot number";

    fn serialize_arg<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.serialize(serializer)
    }
}

impl<T: PredicateArg> Serialize for Pattern<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Any => serializer.serialize_unit_struct("_"),
            Self::Exact(expected) => expected.serialize_arg(serializer),
        }
    }
}

impl<'de, T: PredicateArg> Deserialize<'de> for Pattern<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let raw = <&RawValue>::deserialize(deserializer)?.trim();
        // The quotes around a name are optional.
        let text = raw.into_rust().unwrap_or_else(|_| raw.get_ron().to_owned());
        if text == "_" {
            return Ok(Self::Any);
        }
        let expected = format!("{}, or _ for any", T::EXPECTED);
        text.parse()
            .map(Self::Exact)
            .map_err(|_| D::Error::invalid_value(Unexpected::Str(&text), &expected.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};

    #[test]
    fn matching_ignores_spacing_and_angle_brackets() {
        let ballot = Ballot { seqnum: 0, leader: LeaderId(1) };
        let message = Message::P2a {
            pvalue: PValue { ballot, slot: Slot(1), command: CommandId::with_default_name(0) },
        };
        let matches =
            |text: &str| text.parse::<MessagePattern>().map(|pattern| pattern.matches(&message));
        for equivalent in ["p2a", "p2a(0.1, 1, A)", "p2a(⟨0.1,1,A⟩)", " p2a ( 0.1 , 1, A ) "] {
            assert_eq!(matches(equivalent), Ok(true), "{equivalent}");
        }
        for other in ["p2b", "p2a(0.1, 1, B)", "p2a(0.1)"] {
            assert_eq!(matches(other), Ok(false), "{other}");
        }
        for invalid in ["", "p3a", "p2a(0.1", "(p2a)"] {
            assert!(matches(invalid).is_err(), "{invalid}");
        }
    }
}
