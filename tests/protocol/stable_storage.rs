//! What must be in stable storage: each field that a replica or leader loses in a crash shows what
//! it is kept for. (What acceptors lose is in `tests/bugs.rs`: amnesia, `forget_accepted`,
//! `forget_ballot`.)

use std::collections::BTreeSet;

use paxoscope::protocol::{
    Bug, ClientId, Cluster, CommandId, LeaderId, MessageKind, OnDuplicateRequest, Op,
    ProtocolConfig, ReplicaId, StableField,
};
use paxoscope::sim::{Action, Event, Invariant, Setup, State};

struct Play {
    state: State,
    alarms: BTreeSet<Invariant>,
    responses: u64,
}

impl Play {
    /// A cluster that keeps all but these fields, in which R0 has performed A: append `A` to `k`.
    fn new(lost: &[StableField], replicas: u8) -> Self {
        let mut rules = ProtocolConfig {
            duplicate_request: OnDuplicateRequest::Answer,
            ..ProtocolConfig::default()
        };
        rules.stable.retain(|field| !lost.contains(field));
        let cluster = Cluster {
            acceptors: 1,
            leaders: 1,
            replicas,
            ..Cluster::default()
        };
        let state = State::new(&Setup {
            cluster,
            config: rules,
            ..Setup::default()
        })
        .unwrap();
        let mut play = Self {
            state,
            alarms: BTreeSet::new(),
            responses: 0,
        };
        play.act(&Action::StartElection(LeaderId(0)));
        play.request("A");
        assert_eq!((play.stored(), &play.alarms), (Some("A"), &BTreeSet::new()));
        play
    }

    fn act(&mut self, action: &Action) {
        let events = self.state.apply(action).unwrap();
        self.alarms.extend(
            self.state
                .monitor
                .violations()
                .iter()
                .map(|one| one.invariant),
        );
        let responds = |event: &&Event| matches!(event, Event::Sent(sent) if sent.message.kind() == MessageKind::Response);
        self.responses += events.iter().filter(responds).count() as u64;
    }

    fn deliver_all(&mut self) {
        loop {
            let next = self.state.world.network().all_copies().next().cloned();
            let Some(envelope) = next else { return };
            self.act(&Action::Deliver(envelope));
        }
    }

    fn request(&mut self, value: &str) {
        self.act(&Action::Request(
            ClientId(0),
            Op::Append {
                key: "k".into(),
                value: value.into(),
            },
        ));
        self.deliver_all();
    }

    fn request_again(&mut self) {
        self.act(&Action::RetryRequest(ClientId(0), CommandId(0)));
        self.deliver_all();
    }

    fn restart_replica(&mut self) {
        self.act(&Action::Restart(ReplicaId(0).into()));
    }

    fn stored(&self) -> Option<&str> {
        self.state.world.replicas()[0]
            .state
            .app
            .get("k")
            .map(String::as_str)
    }

    fn has_alarms(&self, alarms: &[Invariant]) {
        assert_eq!(self.alarms, alarms.iter().copied().collect());
    }
}

#[test]
fn with_all_fields_kept_a_restart_changes_nothing_that_counts() {
    let mut play = Play::new(&[], 1);
    play.restart_replica();
    play.request_again();
    assert_eq!((play.stored(), play.responses), (Some("A"), 2));
    play.request("B");
    play.act(&Action::Restart(LeaderId(0).into()));
    assert!(!play.state.world.leaders()[0].state.active);
    play.act(&Action::StartElection(LeaderId(0)));
    assert_eq!(
        play.state.world.leaders()[0].state.ballot_num.to_string(),
        "1.0"
    );
    play.deliver_all();
    play.request("C");
    assert_eq!(play.stored(), Some("ABC"));
    play.has_alarms(&[]);
}

#[test]
fn a_replica_that_keeps_nothing_goes_back_and_answers_again_but_does_no_harm() {
    let lost = [
        StableField::ReplicaDecisions,
        StableField::ReplicaApp,
        StableField::ReplicaSlotOut,
        StableField::ReplicaResults,
    ];
    let mut play = Play::new(&lost, 2);
    play.restart_replica();
    play.has_alarms(&[]);
    assert_eq!((play.stored(), play.responses), (None, 2));
    // The next decision tells it what it misses, and R1 still has that.
    play.request("B");
    play.act(&Action::Resend(ReplicaId(0).into()));
    play.deliver_all();
    play.has_alarms(&[]);
    assert_eq!((play.stored(), play.responses), (Some("AB"), 2 + 2 + 1));
}

#[test]
fn a_state_machine_kept_without_the_decisions_performs_a_command_twice() {
    let mut play = Play::new(
        &[StableField::ReplicaDecisions, StableField::ReplicaResults],
        1,
    );
    play.restart_replica();
    play.request_again();
    assert_eq!(play.stored(), Some("AA"));
    play.has_alarms(&[Invariant::NoHoles, Invariant::PerformedInOrder]);
}

#[test]
fn a_state_machine_kept_without_slot_out_performs_everything_twice() {
    let mut play = Play::new(&[StableField::ReplicaSlotOut], 1);
    play.restart_replica();
    play.has_alarms(&[Invariant::PerformedInOrder]);
    play.request("B");
    assert_eq!(play.stored(), Some("AAB"));
}

#[test]
fn decisions_kept_without_the_state_machine_lose_what_was_performed() {
    let mut play = Play::new(&[StableField::ReplicaApp], 1);
    play.restart_replica();
    play.request("B");
    assert_eq!(play.stored(), Some("B"));
    play.has_alarms(&[Invariant::PerformedInOrder]);
}

#[test]
fn results_kept_nowhere_leave_a_repeated_request_unanswered() {
    for (lost, responses) in [(vec![], 2), (vec![StableField::ReplicaResults], 1)] {
        let mut play = Play::new(&lost, 1);
        play.restart_replica();
        play.request_again();
        assert_eq!((play.responses, play.stored()), (responses, Some("A")));
        play.has_alarms(&[]);
    }
}

#[test]
fn a_leader_that_forgets_its_ballot_uses_it_twice() {
    let mut play = Play::new(Bug::ReuseBallot.volatile_fields(), 1);
    play.act(&Action::Restart(LeaderId(0).into()));
    play.has_alarms(&[]);
    play.act(&Action::StartElection(LeaderId(0)));
    play.has_alarms(&[Invariant::BallotsUsedOnce]);
}
