//! Finds out why a cluster makes no progress, and why a leader starts an election.
//!
//! This looks at the whole cluster, as no process can. It is only for telling the user.

use std::time::Duration;

use crate::protocol::{LeaderId, Slot};
use crate::sim::{Clock, World};

use super::schedule::recovery_timers::{
    answering_rival, can_leader_serve_client, is_before_first_election, will_lead,
};
use super::schedule::retry::{has_abandoned_slot, viable_leaders};

/// The time over which elections are counted, to tell a duel from a takeover.
const DUEL_WINDOW: Duration = Duration::from_secs(2);

/// A reason why commands don't complete, although some leader can reach a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stall {
    /// This leader can't reach a quorum, but nobody replaces it because it answers pings.
    UnsuspectedWithoutQuorum(LeaderId),
    /// No command can reach this leader, but nobody replaces it because it answers pings.
    UnsuspectedWithoutClients(LeaderId),
    /// The leader's commander for the slot has exited without a decision.
    AbandonedSlot(LeaderId, Slot),
    /// Leaders keep preempting each other.
    Duel {
        /// The number of elections in `span`.
        elections: u32,
        /// The recent time in which no command completed.
        span: Duration,
    },
    /// A new leader is repeating phase 2 for this many slots that are already chosen.
    Reproposing(LeaderId, usize),
    /// No leader that could make progress is leading, and this one's timeout has yet to expire.
    AwaitingTimeout(LeaderId),
}

impl Stall {
    /// Returns a reason that lasts until the user intervenes, in timed and in untimed mode.
    pub fn find_lasting(world: &World) -> Option<Self> {
        find_unsuspected_leader(world).or_else(|| find_abandoned_slot(world))
    }

    /// Returns the reason why a timed run is [stalled](Clock::is_stalled) at `now`, if it is one
    /// that may pass by itself.
    pub(crate) fn find_passing(world: &World, clock: &Clock, now: Duration) -> Option<Self> {
        if !clock.is_stalled(now) {
            return None;
        }
        find_duel(world, clock, now)
            .or_else(|| find_reproposals(world))
            .or_else(|| find_running_timeout(world, clock))
    }
}

fn find_unsuspected_leader(world: &World) -> Option<Stall> {
    let viable: Vec<LeaderId> = viable_leaders(world).collect();
    let mut useful = viable.clone();
    useful.retain(|&leader| {
        let mut clients = world.cluster().clients();
        clients.any(|client| can_leader_serve_client(world, leader, client))
    });
    if useful.iter().any(|&leader| will_lead(world, leader)) {
        return None;
    }
    let mut rivals = useful
        .iter()
        .filter_map(|&leader| answering_rival(world, leader));
    let rival = rivals.find(|rival| !useful.contains(rival))?;
    Some(if viable.contains(&rival) {
        Stall::UnsuspectedWithoutClients(rival)
    } else {
        Stall::UnsuspectedWithoutQuorum(rival)
    })
}

fn find_abandoned_slot(world: &World) -> Option<Stall> {
    let leader = world.current_leader()?;
    let replicas = world.replicas().iter();
    let slot = replicas.map(|node| node.state.slot_out).max()?;
    // A commander that was preempted has exited too, but its leader is about to step down.
    let is_preempted = |id| world.promised_ballot(id) > Some(leader.ballot_num);
    let is_abandoned =
        has_abandoned_slot(world, leader, slot) && !world.cluster().acceptors().any(is_preempted);
    is_abandoned.then_some(Stall::AbandonedSlot(leader.id, slot))
}

/// In an ordinary takeover, each leader starts at most one election.
fn find_duel(world: &World, clock: &Clock, now: Duration) -> Option<Stall> {
    let span = clock
        .metrics()
        .time_since_last_response(now)
        .min(DUEL_WINDOW);
    let elections = clock.measure(now.saturating_sub(span)..now).elections;
    let is_duel = elections > u32::from(world.cluster().leaders);
    is_duel.then_some(Stall::Duel { elections, span })
}

fn find_reproposals(world: &World) -> Option<Stall> {
    let leader = world.current_leader().filter(|leader| leader.active)?;
    let replicas = world.replicas().iter();
    let end_of_log = replicas.map(|node| node.state.slot_out).max()?;
    let pvalues = leader.commanders.keys();
    let old = pvalues.filter(|it| it.ballot == leader.ballot_num && it.slot < end_of_log);
    let count = old.count();
    (count > 0).then_some(Stall::Reproposing(leader.id, count))
}

fn find_running_timeout(world: &World, clock: &Clock) -> Option<Stall> {
    let mut deadlines = Vec::new();
    for leader in viable_leaders(world) {
        // A leader without a failure detector is leading.
        deadlines.push((clock.failure_detector_of_leader(leader)?.deadline, leader));
    }
    let (_, leader) = deadlines.into_iter().min()?;
    Some(Stall::AwaitingTimeout(leader))
}

/// The reason why a schedule makes a leader start an election without a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ElectionReason {
    /// No leader has run for office yet.
    First,
    /// The leader is idle, and there is no other.
    OnlyLeader,
}

impl ElectionReason {
    /// Returns the reason why `leader` has to start an election in `world`, if there is one.
    pub fn find(world: &World, leader: LeaderId) -> Option<Self> {
        let state = &world.leader(leader)?.state;
        if is_before_first_election(world) {
            return Some(Self::First);
        }
        let is_alone = world.cluster().leaders == 1 && !state.is_active_or_campaigning();
        is_alone.then_some(Self::OnlyLeader)
    }
}
