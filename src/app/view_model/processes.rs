//! The processes to draw, and what their boxes show.

use std::time::Duration;

use crate::narration::{HideableConcept, VisibleField, process_status_lines, visible_fields};
use crate::protocol::{ClientId, CommandId, LeaderId, ProcessId};
use crate::sim::{AcceptorStatus, Action, FailureDetector, Machine, ProcessField};

use super::RunViewModel;

/// A one-word status badge for a node's title.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeBadge {
    /// The node is down.
    Crashed,
    /// The node's messages are slow.
    Slow,
    /// The leader believes that its ballot is adopted.
    Active,
    /// The leader's scout is waiting for promises.
    Scouting,
    /// The acceptor has not been part of any configuration.
    Standby,
    /// A reconfiguration has replaced the acceptor.
    Retired,
}

/// A client's latest command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClientCommandStatus {
    /// The command.
    pub command: CommandId,
    /// Whether it has been answered.
    pub progress: ClientCommandProgress,
}

/// The progress of a command, as its client sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClientCommandProgress {
    /// The client is waiting for a response. In timed mode, it has waited this long.
    Waiting(Option<Duration>),
    /// The client has a response.
    Done,
}

/// A leader's countdown to its next election, in timed mode.
pub struct ElectionCountdown {
    /// The failure detector that is counting.
    pub detector: FailureDetector,
    /// The virtual time until it expires.
    pub time_left: Duration,
}

impl RunViewModel<'_> {
    /// Returns the replicas, leaders and acceptors that have a box.
    pub fn visible_non_client_processes(&self) -> Vec<ProcessId> {
        let mut processes: Vec<ProcessId> = self.world().cluster().processes().collect();
        processes.retain(|process| {
            !matches!(process, ProcessId::Client(_)) && self.view.shows_process(*process)
        });
        processes
    }

    /// Returns `true` if there is a cluster to draw.
    pub fn has_visible_processes(&self) -> bool {
        !self.visible_non_client_processes().is_empty()
    }

    /// Returns `true` if clients are shown, space permitting.
    pub fn shows_clients(&self) -> bool {
        self.view.shows_concept(HideableConcept::Clients) && self.world().cluster().clients > 0
    }

    /// Returns `true` if fields in stable storage are tagged, space permitting.
    pub fn shows_disk_tags(&self) -> bool {
        self.is_interactive() && self.view.shows_concept(HideableConcept::Details)
    }

    /// Returns the processes on each side of the partition, the largest side first.
    ///
    /// Returns a single side unless the cut links divide all servers into groups. Clients that
    /// reach everyone are on the first side.
    pub fn partition_sides(&self) -> Vec<Vec<ProcessId>> {
        let cluster = self.world().cluster();
        let groups = self
            .world()
            .partition()
            .map(|cut| cut.groups_by_size())
            .unwrap_or_default();
        let mut sides = vec![Vec::new(); groups.len().max(1)];
        for process in cluster.processes() {
            let machine = Machine::hosting(process, cluster);
            match groups.iter().position(|group| group.contains(&machine)) {
                Some(side) => sides[side].push(process),
                None if matches!(process, ProcessId::Client(_))
                    || !self.view.shows_process(process) =>
                {
                    sides[0].push(process);
                }
                None => return vec![cluster.processes().collect()],
            }
        }
        sides
    }

    /// Returns the visible fields of `process`, with the newest `max_entries` entries of each list.
    pub fn visible_fields(&self, process: ProcessId, max_entries: usize) -> Vec<VisibleField> {
        let before = self.highlighted_step().map(|step| &step.before.world);
        visible_fields(&self.view, before, self.world(), process, max_entries)
    }

    /// Returns what `process` is waiting for, the most important line first, worded to fit `width`
    /// columns.
    pub fn process_status_lines(&self, process: ProcessId, width: usize) -> Vec<String> {
        process_status_lines(&self.view, self.world(), process, width)
    }

    /// Returns the countdown of `leader`, if its failure detector is running.
    pub fn election_countdown(&self, leader: LeaderId) -> Option<ElectionCountdown> {
        let detector = self.run.clock()?.failure_detector_of_leader(leader)?;
        let time_left = detector.time_left(self.virtual_time()?);
        Some(ElectionCountdown {
            detector,
            time_left,
        })
    }

    /// Returns the status badge for `process`.
    pub fn status_badge(&self, process: ProcessId) -> Option<NodeBadge> {
        if !self.world().is_up(process) {
            return Some(NodeBadge::Crashed);
        }
        if self.world().is_slow(process) {
            return Some(NodeBadge::Slow);
        }
        match process {
            ProcessId::Leader(id) => {
                let leader = &self.world().leader(id)?.state;
                let scouting = leader.is_scouting().then_some(NodeBadge::Scouting);
                leader.active.then_some(NodeBadge::Active).or(scouting)
            }
            ProcessId::Acceptor(id) => match self.world().acceptor_status(id) {
                AcceptorStatus::Member => None,
                AcceptorStatus::Standby => Some(NodeBadge::Standby),
                AcceptorStatus::Retired => Some(NodeBadge::Retired),
            },
            _ => None,
        }
    }

    /// Returns `true` if `field` of `process` survives a crash.
    pub fn is_field_on_disk(&self, process: ProcessId, field: ProcessField) -> bool {
        let options = &self.world().context().options;
        field
            .stable_field(process)
            .is_some_and(|field| options.survives_crash(field))
    }

    /// Returns `true` if `process` handled the last step.
    pub fn just_acted(&self, process: ProcessId) -> bool {
        match self.highlighted_step().map(|step| &step.action) {
            None | Some(Action::Drop(_) | Action::Duplicate(_)) => false,
            Some(Action::Deliver(envelope)) => envelope.to == process,
            Some(action) => action.involved_processes().any(|actor| actor == process),
        }
    }

    /// Returns the latest command of `client`, or `None` if it has submitted none.
    pub fn latest_client_command_status(&self, client: ClientId) -> Option<ClientCommandStatus> {
        let client = &self.world().client(client)?.state;
        let (command, progress) = match client.pending.last() {
            Some(&command) => (
                command,
                ClientCommandProgress::Waiting(self.pending_command_age(command)),
            ),
            None => (
                *client.responses.last_key_value()?.0,
                ClientCommandProgress::Done,
            ),
        };
        Some(ClientCommandStatus { command, progress })
    }

    fn pending_command_age(&self, command: CommandId) -> Option<Duration> {
        self.run
            .clock()?
            .metrics()
            .pending_command_age(command, self.virtual_time()?)
    }
}
