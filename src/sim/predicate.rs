//! Questions about a state: goals of lessons, and what a search looks for. One type for all.

use serde::{Deserialize, Serialize};

use crate::protocol::{
    AcceptorId, Ballot, CommandId, LeaderId, MessageKind, PValue, ProcessId, ReplicaId, SharedMap,
    Slot,
};

use super::predicate_args::{BallotNum, CountBound, MentionsMachines, Pattern};
use super::{Envelope, History, Machine, MessagePattern, ProcessRef, SetupError, State, World};

/// A part of a state. A predicate without parts holds in a state if it holds of any such thing there.
#[derive(Clone, Copy, Debug)]
enum StatePart<'a> {
    Process(ProcessId, ProcessRef<'a>),
    Message(&'a Envelope),
    /// What was ever voted and sent.
    History(&'a History),
}

/// A predicate, as the program lists it.
#[derive(Clone, Copy, Debug)]
pub struct PredicateSignature {
    /// What it begins with: `Chosen`.
    pub name: &'static str,
    /// When it holds, in a sentence.
    pub description: &'static str,
    /// What each of its places is called.
    pub parameters: &'static [&'static str],
}

/// Makes everything that lists the predicates from one list: name, what it asks for, and when it holds.
/// `tests/doubt.rs` asks random questions with each predicate.
macro_rules! predicates {
    ($($(#[doc = $about:literal])+ $name:ident($($place:ident: $type:ty),+) { $($fact:pat => $holds:expr,)* })+) => {
        /// A question about a state.
        #[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
        pub enum Predicate { $($(#[doc = $about])+ $name($($type),+)),+ }

        impl Predicate {
            /// All predicates.
            pub const FORMS: &[PredicateSignature] = &[$(PredicateSignature {
                name: stringify!($name),
                description: concat!($($about),+),
                parameters: &[$(stringify!($place)),+],
            }),+];

            /// Whether a predicate without parts holds of this.
            #[allow(unused_variables, clippy::match_single_binding)]
            fn holds_of(&self, fact: StatePart<'_>) -> bool {
                use StatePart::{History, Message, Process};
                use ProcessRef::{Acceptor, Client, Leader, Replica};
                match self { $(Self::$name($($place),+) => match fact { $($fact => $holds,)* _ => false }),+ }
            }
        }

        impl MentionsMachines for Predicate {
            fn machines(&self) -> Vec<Machine> {
                match self { $(Self::$name($($place),+) => [$($place.machines()),+].concat()),+ }
            }
        }
    };
}

predicates! {
    /// The leader leads: a majority has promised, and no refusal or restart has stopped it since.
    Active(leader: Pattern<LeaderId>) {
        Process(_, Leader(node)) => leader.matches(&node.state.id) && node.state.active,
    }
    /// A majority has accepted the command for the slot, under one ballot, now or before.
    Chosen(slot: Pattern<Slot>, command: Pattern<CommandId>) {
        History(history) => was_chosen(history, slot, command),
    }
    /// The replica knows that the slot has this command.
    Decided(replica: Pattern<ReplicaId>, slot: Pattern<Slot>, command: Pattern<CommandId>) {
        Process(_, Replica(node)) => replica.matches(&node.state.id) && has_entry(&node.state.decisions, slot, command),
    }
    /// A client has the answer to this command.
    Answered(command: Pattern<CommandId>) {
        Process(_, Client(node)) => node.state.responses.keys().any(|what| command.matches(what)),
    }
    /// The acceptor has accepted this command for this slot, in this ballot.
    Accepted(acceptor: Pattern<AcceptorId>, ballot: Pattern<Ballot>, slot: Pattern<Slot>, command: Pattern<CommandId>) {
        Process(ProcessId::Acceptor(id), Acceptor(node)) => {
            let fits = |vote: &PValue| {
                ballot.matches(&vote.ballot) && slot.matches(&vote.slot) && command.matches(&vote.command)
            };
            acceptor.matches(&id) && node.state.accepted.iter().any(fits)
        },
    }
    /// The leader or replica proposes this command for this slot.
    Proposal(leader_or_replica: Pattern<ProcessId>, slot: Pattern<Slot>, command: Pattern<CommandId>) {
        Process(id, Leader(node)) => leader_or_replica.matches(&id) && has_entry(&node.state.proposals, slot, command),
        Process(id, Replica(node)) => leader_or_replica.matches(&id) && has_entry(&node.state.proposals, slot, command),
    }
    /// The leader or acceptor has this `ballot_num`. That of an acceptor is "0" until it has promised one.
    BallotNum(leader_or_acceptor: Pattern<ProcessId>, ballot_num: Pattern<BallotNum>) {
        Process(id, Leader(node)) => {
            leader_or_acceptor.matches(&id) && ballot_num.matches(&BallotNum(Some(node.state.ballot_num)))
        },
        Process(id, Acceptor(node)) => {
            leader_or_acceptor.matches(&id) && ballot_num.matches(&BallotNum(node.state.ballot_num))
        },
    }
    /// The leader waits for promises.
    Scouting(leader: Pattern<LeaderId>) {
        Process(_, Leader(node)) => leader.matches(&node.state.id) && !node.state.scouts.is_empty(),
    }
    /// The replica has this `slot_out`: it has performed all slots below.
    SlotOut(replica: Pattern<ReplicaId>, slot: Pattern<Slot>) {
        Process(_, Replica(node)) => replica.matches(&node.state.id) && slot.matches(&node.state.slot_out),
    }
    /// The replica has stored this value under this key.
    App(replica: Pattern<ReplicaId>, key: Pattern<String>, value: Pattern<String>) {
        Process(_, Replica(node)) => {
            let fits = |(at, stored): (&String, &String)| key.matches(at) && value.matches(stored);
            replica.matches(&node.state.id) && node.state.app.iter().any(fits)
        },
    }
    /// A message of this kind, "p1a", or this message, "p1a(0.0)", is in flight.
    InFlight(message: Pattern<MessagePattern>) {
        Message(envelope) => match message {
            Pattern::Any => true,
            Pattern::Exact(wanted) => wanted.matches(&envelope.message),
        },
    }
    /// A message to this process is in flight.
    InFlightTo(process: Pattern<ProcessId>) {
        Message(envelope) => process.matches(&envelope.to),
    }
    /// So many messages of this kind were sent: AtLeast(2), AtMost(2) or Exactly(2).
    Sent(message: Pattern<MessageKind>, times: CountBound) {
        History(history) => {
            let kinds = MessageKind::ALL.iter().filter(|kind| message.matches(kind));
            times.matches(kinds.map(|kind| history.sent(*kind)).sum())
        },
    }
    /// The process or the server is up.
    Up(process_or_server: Pattern<Machine>) {
        Process(process, local) => local.is_up() && match process_or_server {
            Pattern::Any => true,
            Pattern::Exact(machine) => machine.hosts(process),
        },
    }
    /// All of these hold.
    All(predicates: Vec<Predicate>) {}
    /// At least one of these holds.
    Any(predicates: Vec<Predicate>) {}
    /// This doesn't hold.
    Not(predicate: Box<Predicate>) {}
}

/// Whether a slot has a command.
fn has_entry(
    slots: &SharedMap<Slot, CommandId>,
    slot: &Pattern<Slot>,
    command: &Pattern<CommandId>,
) -> bool {
    let mut slots = slots.iter();
    slots.any(|(known, decided)| slot.matches(known) && command.matches(decided))
}

/// Whether a slot was ever given a command.
fn was_chosen(history: &History, slot: &Pattern<Slot>, command: &Pattern<CommandId>) -> bool {
    for known in history.slots() {
        let mut chosen = history.chosen(known);
        if slot.matches(&known) && chosen.any(|(chosen, _)| command.matches(&chosen)) {
            return true;
        }
    }
    false
}

impl MentionsMachines for Vec<Predicate> {
    fn machines(&self) -> Vec<Machine> {
        self.iter().flat_map(MentionsMachines::machines).collect()
    }
}

impl MentionsMachines for Box<Predicate> {
    fn machines(&self) -> Vec<Machine> {
        self.as_ref().machines()
    }
}

impl Predicate {
    /// Refuses a predicate that names a process which this cluster doesn't have.
    pub fn check_processes_exist(&self, world: &World) -> Result<(), SetupError> {
        self.machines()
            .into_iter()
            .try_for_each(|machine| world.check_exists(machine))
    }

    /// Whether it holds in this state.
    pub fn holds(&self, state: &State) -> bool {
        match self {
            Self::Not(inner) => !inner.holds(state),
            Self::All(parts) => parts.iter().all(|part| part.holds(state)),
            Self::Any(parts) => parts.iter().any(|part| part.holds(state)),
            _ => self.holds_for_any_part(state),
        }
    }

    /// Whether a predicate without parts holds of a process, of a message, or of the past.
    fn holds_for_any_part(&self, state: &State) -> bool {
        for (process, local) in state.world.processes() {
            if self.holds_of(StatePart::Process(process, local)) {
                return true;
            }
        }
        for (envelope, _) in state.world.network().distinct() {
            if self.holds_of(StatePart::Message(envelope)) {
                return true;
            }
        }
        self.holds_of(StatePart::History(state.history()))
    }
}
