//! Generates random schedules.
//!
//! A run is a series of elections whose messages are lost, duplicated, or delayed past later
//! elections. Every run draws its own parameters (swarm testing), because most bugs need many
//! faults of one kind and are masked by other kinds.

use std::collections::BTreeMap;

use crate::protocol::{AcceptorId, Ballot, CommandId, LeaderId, Slot};
use crate::sim::rng::Rng;

use super::schedule::{Event, EventKind, Schedule};

/// Ticks from one election to the next. Unless they are delayed, both phases fit in between.
const ELECTION_TICKS: usize = 100;
/// Maximum latency, in ticks, of a message that is not delayed.
const LATENCY_TICKS: usize = 15;

/// Slot numbers that collide in a fixed-size table, or sort differently as strings.
const DISTANT_SLOTS: [u32; 14] = [2, 3, 4, 5, 6, 9, 10, 11, 17, 33, 65, 101, 257, 1025];

/// The acceptor that is singled out unless quorums are [`QuorumStrategy::Uniform`].
const PIVOT: AcceptorId = AcceptorId(0);

/// The strategy for picking a run's quorums.
///
/// A faulty reply matters only if its sender is the only acceptor in the intersection of two
/// majorities, which rarely happens by chance. So the last contested election may use the pivot
/// plus the *low* acceptors, and the elections around it the pivot plus the *high* ones.
#[derive(Clone, Copy, PartialEq, Eq)]
enum QuorumStrategy {
    /// Every quorum is random. This covers whatever the other two don't anticipate.
    Uniform,
    /// The pivot takes no part in phase 1, so it collects votes for different commands that no
    /// leader learns of until the end. This tests what it reports, and how `choose` handles that.
    HiddenVotes,
    /// Early ballots lack only the pivot's vote, and their p2a messages reach it at the very end.
    /// This tests whether it keeps its promises.
    LateVotes,
}

/// The parameters of one run. Probabilities are in percent.
struct ScheduleParameters {
    acceptors: u8,
    quorums: QuorumStrategy,
    leaders: &'static [u8],
    slots: Vec<Slot>,
    elections: usize,
    commands: u16,
    /// Just below a value at which a round gains a digit or overflows a byte, or else 0.
    first_round: u32,
    /// Maximum amount by which one election raises the highest round.
    max_round_gap: usize,
    /// Probability that a leader picks its ballot without knowing the highest one.
    stale_ballot: usize,
    restart: usize,
    /// Probability that a leader has a proposal for a given slot.
    proposal: usize,
    duplicate: usize,
    /// Probability that an acceptor outside the quorum also receives the p1a.
    extra_p1a: usize,
    p1a_delay: usize,
    p2a_delay: usize,
    /// Probability that a p2a reaches a majority rather than a minority.
    p2a_majority: usize,
}

impl ScheduleParameters {
    fn random(rng: &mut Rng) -> Self {
        let slots: Vec<u32> = match rng.next_below(20) {
            0..10 => vec![1],
            10..16 => (1..=one_of(rng, &[2, 2, 2, 3, 3, 4])).collect(),
            16..19 => vec![1, one_of(rng, &DISTANT_SLOTS)],
            _ => (1..=one_of(rng, &[6, 6, 12, 12, 20])).collect(),
        };
        let elections = match slots.len() {
            1 => one_of(rng, &[2, 2, 2, 3, 3, 3, 4, 5, 6, 8, 12]),
            2..=4 => one_of(rng, &[1, 2, 2, 2, 3, 3, 4]),
            _ => one_of(rng, &[1, 1, 2]),
        };
        let (two, three, four): (&[u8], &[u8], &[u8]) = (&[0, 1], &[0, 1, 2], &[0, 1, 2, 3]);
        let quorums = one_of(
            rng,
            &[
                QuorumStrategy::Uniform,
                QuorumStrategy::HiddenVotes,
                QuorumStrategy::LateVotes,
            ],
        );
        Self {
            acceptors: one_of(rng, &[3, 3, 3, 3, 3, 5]),
            quorums,
            leaders: one_of(rng, &[two, two, three, three, three, four, &[0, 2, 11]]),
            slots: slots.into_iter().map(Slot).collect(),
            elections,
            commands: one_of(rng, &[2, 3, 6]),
            first_round: one_of(rng, &[0, 0, 0, 0, 0, 0, 8, 9, 99, 255]),
            max_round_gap: one_of(rng, &[1, 1, 1, 1, 1, 3, 20]),
            stale_ballot: one_of(rng, &[0, 0, 30]),
            restart: one_of(rng, &[0, 50, 100, 100]),
            proposal: one_of(rng, &[60, 100, 100, 100]),
            duplicate: one_of(rng, &[0, 0, 0, 30, 60]),
            extra_p1a: one_of(rng, &[0, 50, 100, 100]),
            p1a_delay: one_of(rng, &[0, 0, 0, 25]),
            p2a_delay: one_of(rng, &[0, 0, 30, 60]),
            p2a_majority: if quorums == QuorumStrategy::HiddenVotes {
                one_of(rng, &[0, 0, 30])
            } else {
                one_of(rng, &[20, 50, 80])
            },
        }
    }
}

/// Returns a random schedule that ends with an uncontested election. That election exposes both
/// acceptors that block progress and chosen commands that have been forgotten.
pub(super) fn random_schedule(rng: &mut Rng) -> Schedule {
    let profile = ScheduleParameters::random(rng);
    let mut generator = Generator {
        rng,
        profile,
        ballots: Vec::new(),
        events: Vec::new(),
    };
    for index in 0..generator.profile.elections {
        generator.add_contested_election(index * ELECTION_TICKS);
    }
    generator.events.sort_by_key(|(tick, _)| *tick);
    generator.add_uncontested_election();
    Schedule {
        acceptors: generator.profile.acceptors,
        events: generator
            .events
            .into_iter()
            .map(|(_, event)| event)
            .collect(),
    }
}

struct Generator<'a> {
    rng: &'a mut Rng,
    profile: ScheduleParameters,
    ballots: Vec<Ballot>,
    /// The events so far, each with the tick at which it happens.
    events: Vec<(usize, Event)>,
}

impl Generator<'_> {
    fn add_contested_election(&mut self, start: usize) {
        let ballot = self.next_ballot();
        let restart = self.percent_chance(self.profile.restart);
        let proposals = self.random_proposals();
        let election = self.new_elect_event_kind(restart, proposals);
        self.push(start, ballot, election);

        // A bare majority hears the p1a in time: the less quorums overlap, the more each
        // acceptor's reply matters.
        let acceptors = self.pick_p1a_receiver_order();
        let (quorum, others) = acceptors.split_at(self.majority_size());
        let mut adopted_at = start;
        for &acceptor in quorum {
            let tick = self.random_arrival_tick(start, self.profile.p1a_delay);
            adopted_at = adopted_at.max(self.add_p1a_delivery(tick, ballot, acceptor));
        }
        for &acceptor in others {
            if self.percent_chance(self.profile.extra_p1a) {
                let tick = self.random_arrival_tick(adopted_at, self.profile.p1a_delay);
                self.add_p1a_delivery(tick, ballot, acceptor);
            }
        }

        let sent_at = adopted_at + LATENCY_TICKS;
        for slot in self.profile.slots.clone() {
            for acceptor in self.p2a_receivers(quorum) {
                self.add_p2a_delivery(sent_at, ballot, acceptor, slot);
            }
        }
    }

    /// Returns all acceptors, starting with the majority that takes part in phase 1.
    fn pick_p1a_receiver_order(&mut self) -> Vec<AcceptorId> {
        match self.profile.quorums {
            QuorumStrategy::Uniform => self.shuffled_acceptors(),
            QuorumStrategy::HiddenVotes => {
                let mut acceptors = self.shuffled_acceptors();
                acceptors.sort_by_key(|acceptor| *acceptor == PIVOT);
                acceptors
            }
            QuorumStrategy::LateVotes if self.is_final_election() => self.acceptors_ascending(),
            QuorumStrategy::LateVotes => self.a0_then_others_descending(),
        }
    }

    /// Delivers a p2a, and possibly a duplicate.
    fn add_p2a_delivery(
        &mut self,
        sent_at: usize,
        ballot: Ballot,
        acceptor: AcceptorId,
        slot: Slot,
    ) {
        let kind = EventKind::P2a { acceptor, slot };
        let is_held = self.profile.quorums == QuorumStrategy::LateVotes
            && acceptor == PIVOT
            && !self.is_final_election()
            && self.percent_chance(75);
        let mut tick = self.random_arrival_tick(sent_at, self.profile.p2a_delay);
        if is_held {
            tick = self.tick_postponed_past_elections(tick);
        }
        self.push(tick, ballot, kind.clone());
        if self.percent_chance(self.profile.duplicate) {
            let tick = self.duplicate_arrival_tick(tick);
            self.push(tick, ballot, kind);
        }
    }

    /// Delivers a p1a at `tick`, and possibly a duplicate. Returns the tick of the first reply that
    /// reaches the scout.
    fn add_p1a_delivery(&mut self, tick: usize, ballot: Ballot, acceptor: AcceptorId) -> usize {
        let p1a = |reply_lost| EventKind::P1a {
            acceptor,
            reply_lost,
        };
        let is_duplicated = self.percent_chance(self.profile.duplicate);
        let first_reply_lost = is_duplicated && self.percent_chance(50);
        self.push(tick, ballot, p1a(first_reply_lost));
        if !is_duplicated {
            return tick;
        }
        let again = if first_reply_lost {
            self.random_arrival_tick(tick, 0)
        } else {
            self.duplicate_arrival_tick(tick)
        };
        self.push(again, ballot, p1a(false));
        if first_reply_lost { again } else { tick }
    }

    /// Picks a bare majority or a minority. The last contested election always gets a majority,
    /// so that there is a chosen command to contradict.
    fn p2a_receivers(&mut self, quorum: &[AcceptorId]) -> Vec<AcceptorId> {
        let count = if self.is_final_election() || self.percent_chance(self.profile.p2a_majority) {
            self.majority_size()
        } else {
            1 + self.rng.next_below(self.majority_size() - 1)
        };
        let mut receivers = match self.profile.quorums {
            QuorumStrategy::LateVotes => return quorum.to_vec(),
            QuorumStrategy::HiddenVotes => self.acceptors_ascending(),
            QuorumStrategy::Uniform => self.shuffled_acceptors(),
        };
        if self.profile.quorums == QuorumStrategy::Uniform && self.percent_chance(50) {
            receivers.retain(|acceptor| quorum.contains(acceptor));
        }
        receivers.truncate(count);
        receivers
    }

    /// Appends an election in a new round, with no message lost between it and a majority.
    fn add_uncontested_election(&mut self) {
        let ballot = Ballot {
            seqnum: self.highest_round() + self.random_round_gap(),
            leader: self.any_leader(),
        };
        // A command that no other leader has proposed conflicts with whatever is chosen.
        let mut proposals = self.random_proposals();
        if self.percent_chance(70) {
            let unused = CommandId(self.profile.commands);
            for command in proposals.values_mut() {
                *command = unused;
            }
        }
        let mut quorum = match self.profile.quorums {
            QuorumStrategy::Uniform => self.shuffled_acceptors(),
            QuorumStrategy::HiddenVotes | QuorumStrategy::LateVotes => {
                self.a0_then_others_descending()
            }
        };
        quorum.truncate(self.majority_size());

        let mut kinds = vec![self.new_elect_event_kind(true, proposals)];
        kinds.extend(quorum.iter().map(|&acceptor| EventKind::P1a {
            acceptor,
            reply_lost: false,
        }));
        for slot in self.profile.slots.clone() {
            let p2a = |&acceptor| EventKind::P2a { acceptor, slot };
            kinds.extend(quorum.iter().map(p2a));
        }
        for kind in kinds {
            self.push(usize::MAX, ballot, kind);
        }
    }

    fn random_proposals(&mut self) -> BTreeMap<Slot, CommandId> {
        let mut proposals = BTreeMap::new();
        for slot in self.profile.slots.clone() {
            if self.percent_chance(self.profile.proposal) {
                proposals.insert(slot, self.any_command());
            }
        }
        proposals
    }

    fn new_elect_event_kind(
        &mut self,
        restart: bool,
        proposals: BTreeMap<Slot, CommandId>,
    ) -> EventKind {
        EventKind::Elect {
            restart,
            proposals,
            report_order: self.rng.next_below(1000),
        }
    }

    /// Picks a leader and a ballot above its earlier ones, and usually above all others too.
    fn next_ballot(&mut self) -> Ballot {
        let leader = self.any_leader();
        let previous = self.ballots.iter().rfind(|ballot| ballot.leader == leader);
        let seqnum = previous.map_or(self.profile.first_round, |ballot| ballot.seqnum + 1);
        let mut ballot = Ballot { seqnum, leader };
        if let Some(&highest) = self.ballots.iter().max()
            && !self.percent_chance(self.profile.stale_ballot)
        {
            let shares_round = leader > highest.leader && self.percent_chance(70);
            ballot.seqnum = highest.seqnum
                + if shares_round {
                    0
                } else {
                    self.random_round_gap()
                };
        }
        self.ballots.push(ballot);
        ballot
    }

    /// Returns the tick at which a message arrives. With a probability of `delay` percent, it is
    /// overtaken by up to two elections.
    fn random_arrival_tick(&mut self, sent_at: usize, delay: usize) -> usize {
        let max_ticks = if self.percent_chance(delay) {
            3 * ELECTION_TICKS
        } else {
            LATENCY_TICKS
        };
        sent_at + 1 + self.rng.next_below(max_ticks)
    }

    fn duplicate_arrival_tick(&mut self, first_arrival: usize) -> usize {
        if self.percent_chance(40) {
            return self.tick_postponed_past_elections(first_arrival);
        }
        self.random_arrival_tick(first_arrival, 50)
    }

    /// Postpones `tick` past the last contested election, keeping postponed messages in order.
    fn tick_postponed_past_elections(&self, tick: usize) -> usize {
        tick + (self.profile.elections + 3) * ELECTION_TICKS
    }

    fn is_final_election(&self) -> bool {
        self.ballots.len() == self.profile.elections
    }

    fn push(&mut self, tick: usize, ballot: Ballot, kind: EventKind) {
        self.events.push((tick, Event { ballot, kind }));
    }

    fn highest_round(&self) -> u32 {
        self.ballots.iter().max().map_or(0, |ballot| ballot.seqnum)
    }

    fn random_round_gap(&mut self) -> u32 {
        1 + self.rng.next_below(self.profile.max_round_gap) as u32
    }

    fn majority_size(&self) -> usize {
        usize::from(self.profile.acceptors) / 2 + 1
    }

    fn any_leader(&mut self) -> LeaderId {
        LeaderId(one_of(self.rng, self.profile.leaders))
    }

    fn any_command(&mut self) -> CommandId {
        CommandId(self.rng.next_below(self.profile.commands.into()) as u16)
    }

    fn acceptors_ascending(&self) -> Vec<AcceptorId> {
        (0..self.profile.acceptors).map(AcceptorId).collect()
    }

    fn a0_then_others_descending(&self) -> Vec<AcceptorId> {
        let mut acceptors = self.acceptors_ascending();
        acceptors[1..].reverse();
        acceptors
    }

    fn shuffled_acceptors(&mut self) -> Vec<AcceptorId> {
        let mut acceptors = self.acceptors_ascending();
        shuffle(self.rng, &mut acceptors);
        acceptors
    }

    fn percent_chance(&mut self, percent: usize) -> bool {
        self.rng.next_below(100) < percent
    }
}

fn one_of<T: Copy>(rng: &mut Rng, values: &[T]) -> T {
    values[rng.next_below(values.len())]
}

fn shuffle<T>(rng: &mut Rng, values: &mut [T]) {
    for last in (1..values.len()).rev() {
        values.swap(last, rng.next_below(last + 1));
    }
}
