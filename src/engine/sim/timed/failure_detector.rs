//! Pings, timeouts and back-off (section 3 of the paper).
//!
//! A passive leader pings its *rival*, the leader that preempted it, and starts an election if no
//! pong arrives in time. Under [`BackOff::Adaptive`], the timeout doubles with each preemption and
//! shrinks by a constant with each new slot that this leader decides. That is modeled on TCP's
//! *AIMD* (additive increase, multiplicative decrease). The directions are swapped here, because
//! TCP backs off by shrinking its window, and a leader by growing its timeout.

use std::time::Duration;

use imbl::OrdMap;

use super::settings::{BackOff, TimingSettings};
use crate::engine::protocol::{
    Ballot, CommanderBranch, HandlerBranch, LeaderBranch, LeaderId, Slot,
};
use crate::engine::sim::{Action, World};

/// How much an adaptive timeout shrinks per command chosen. It must be small compared with a round
/// trip. Otherwise a single command would undo a doubling.
const AIMD_DECREASE: Duration = Duration::from_millis(10);

/// The limit of an AIMD timeout, as a multiple of the base timeout.
const MAX_AIMD_FACTOR: u32 = 64;

/// The failure detector of a passive leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FailureDetector {
    /// The leader that is pinged. `None` if no rival is known, so that all other leaders are
    /// pinged.
    pub rival: Option<LeaderId>,
    /// Number of pings sent since the last pong.
    pub unanswered_pings: u32,
    /// The total time that the leader waits for a pong.
    pub timeout: Duration,
    /// The time at which the leader starts an election, unless a pong arrives first.
    pub deadline: Duration,
}

impl FailureDetector {
    /// Returns the time remaining until the deadline, as of `now`.
    pub fn time_left(&self, now: Duration) -> Duration {
        self.deadline.saturating_sub(now)
    }
}

/// A passive leader's record of its pings and their pongs.
#[derive(Clone, Copy, Debug)]
struct RivalWatch {
    rival_ballot: Option<Ballot>,
    unanswered_pings: u32,
    /// The time of the last pong, or the time monitoring began if there has been none.
    last_heard: Duration,
    last_ping: Option<Duration>,
}

/// The failure detectors of all leaders.
#[derive(Clone, Debug, Default)]
pub(super) struct FailureDetectors {
    /// Has an entry for each leader that is up and not leading.
    watches: OrdMap<LeaderId, RivalWatch>,
    /// The timeouts that AIMD has changed.
    adapted_timeouts: OrdMap<LeaderId, Duration>,
    /// The highest slot that a commander has decided. A new leader repeats phase 2 for the slots
    /// up to here, and those repeats must not shorten its timeout.
    highest_decided_slot: Option<Slot>,
}

impl FailureDetectors {
    /// Returns how long `leader` waits for a pong: the base timeout, unless AIMD has changed it.
    pub(super) fn timeout_of(&self, leader: LeaderId, settings: &TimingSettings) -> Duration {
        self.adapted_timeouts.get(&leader).copied().unwrap_or(settings.timeout)
    }

    /// Returns how long `leader` would wait for a pong if it were preempted now.
    pub(super) fn timeout_if_preempted(
        &self,
        leader: LeaderId,
        settings: &TimingSettings,
    ) -> Duration {
        let timeout = self.timeout_of(leader, settings);
        if settings.back_off != BackOff::Adaptive || self.is_watching_rival(leader) {
            return timeout;
        }
        (timeout * 2).min(settings.timeout * MAX_AIMD_FACTOR)
    }

    pub(super) fn get(
        &self,
        leader: LeaderId,
        settings: &TimingSettings,
    ) -> Option<FailureDetector> {
        let watch = self.watches.get(&leader)?;
        let timeout = match (settings.back_off, watch.rival_ballot) {
            (BackOff::AtOnce, Some(_)) => Duration::ZERO,
            _ => self.timeout_of(leader, settings),
        };
        Some(FailureDetector {
            rival: watch.rival_ballot.map(|ballot| ballot.leader),
            unanswered_pings: watch.unanswered_pings,
            timeout,
            deadline: watch.last_heard + timeout,
        })
    }

    /// Returns the earliest ping or timeout.
    pub(super) fn next_ping_or_timeout(
        &self,
        world: &World,
        settings: &TimingSettings,
    ) -> Option<(Duration, Action)> {
        let due_actions = self.watches.iter().filter_map(|(&leader, watch)| {
            let FailureDetector { timeout, deadline, .. } = self.get(leader, settings)?;
            // One ballot for each leader to ping: the rival, or all the others if no rival is
            // known. A cluster's only leader has nobody to ping.
            let monitored = world.leader_state(leader).monitored_ballots(world.context());
            // A leader that has nobody to ping, or that retries at once, is not waiting for a pong.
            // Its action is therefore a plain election, and not a timeout.
            if monitored.is_empty() || timeout.is_zero() {
                return Some((deadline, Action::StartElection(leader)));
            }
            let next_ping = watch.last_ping.map(|time| time + settings.ping_interval);
            let next_ping = next_ping.unwrap_or(watch.last_heard);
            if next_ping < deadline {
                return Some((next_ping, Action::Ping(leader)));
            }
            Some((deadline, Action::Timeout(leader)))
        });
        due_actions.min_by_key(|(time, _)| *time)
    }

    /// Starts, retargets or stops the failure detector of `leader` to match its state.
    pub(super) fn sync_with_leader_state(
        &mut self,
        leader: LeaderId,
        now: Duration,
        world: &World,
    ) {
        let state = world.leader_state(leader);
        let watched = self.watches.get(&leader).map(|watch| watch.rival_ballot);
        if !world.is_up(leader.into()) || state.is_active_or_campaigning() {
            if watched.is_some() {
                self.watches.remove(&leader);
            }
        } else if watched != Some(state.preempted_by) {
            let watch = RivalWatch {
                rival_ballot: state.preempted_by,
                unanswered_pings: 0,
                last_heard: now,
                last_ping: None,
            };
            self.watches.insert(leader, watch);
        }
    }

    /// Clears the volatile state of a leader that crashes or restarts.
    pub(super) fn reset(&mut self, leader: LeaderId) {
        self.watches.remove(&leader);
        self.adapted_timeouts.remove(&leader);
    }

    pub(super) fn observe_ping_sent(&mut self, leader: LeaderId, now: Duration) {
        if let Some(watch) = self.watches.get_mut(&leader) {
            watch.unanswered_pings += 1;
            watch.last_ping = Some(now);
        }
    }

    /// Reacts if `branch` shows that `leader` got a pong, was preempted or decided a slot. Call
    /// this before [`Self::sync_with_leader_state`].
    pub(super) fn observe_branch(
        &mut self,
        leader: LeaderId,
        branch: &HandlerBranch,
        now: Duration,
        settings: &TimingSettings,
    ) {
        let is_adaptive = settings.back_off == BackOff::Adaptive;
        let timeout = self.timeout_of(leader, settings);
        match *branch {
            HandlerBranch::Leader(LeaderBranch::PongReceived { ballot, rival: rival_ballot })
                if rival_ballot.is_none_or(|rival_ballot| rival_ballot == ballot) =>
            {
                if let Some(watch) = self.watches.get_mut(&leader) {
                    watch.unanswered_pings = 0;
                    watch.last_heard = now;
                }
            }
            HandlerBranch::Leader(LeaderBranch::Preempted { .. }) if is_adaptive => {
                self.adapted_timeouts.insert(leader, self.timeout_if_preempted(leader, settings));
            }
            HandlerBranch::Commander(CommanderBranch::P2bQuorum { pvalue })
                if Some(pvalue.slot) > self.highest_decided_slot =>
            {
                self.highest_decided_slot = Some(pvalue.slot);
                if timeout > settings.timeout {
                    let shorter = timeout.saturating_sub(AIMD_DECREASE);
                    self.adapted_timeouts.insert(leader, shorter.max(settings.timeout));
                }
            }
            _ => {}
        }
    }

    fn is_watching_rival(&self, leader: LeaderId) -> bool {
        self.watches.get(&leader).is_some_and(|watch| watch.rival_ballot.is_some())
    }
}
