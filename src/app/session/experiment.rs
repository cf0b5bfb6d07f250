//! Experiments: how they begin, and how much of a page's picture they keep.

use itertools::{Itertools, chain};

use super::FreePlay;
use super::origin::Origin;
use crate::app::InputError;
use crate::lesson::LessonFrame;
use crate::narration::{HideableConcept, ViewItem, ViewOptions};
use crate::protocol::{Cluster, LeaderStart, MessageKind, ProcessId};
use crate::sim::{Action, Envelope, ProcessField};
use crate::timeline::{BugFreeReplayPlan, Plan, Replay, RunTree};

impl FreePlay {
    /// Creates an experiment that starts at the current step of `run`.
    pub(in crate::app) fn answer(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let start = run.step_number();
        Self::new(title, run, view, Origin::Answer { start })
    }

    /// Creates an experiment on `frame`, which shows `run`.
    ///
    /// It keeps the page's picture, unless that is the sandbox's already. A lone leader gets a
    /// rival, to take over after a crash or preemption.
    pub(in crate::app) fn experiment_on_page(frame: &LessonFrame, run: &RunTree) -> Self {
        use HideableConcept::{Chosen, Details, Rules, Status};
        let title = format!("Experiment on {}/{}", frame.lesson.id, frame.page);
        let mut view = frame.view.clone();
        // Showing more would give a task away.
        let is_task = frame.task().is_some();
        if !is_task && frame.timed_part.is_none() {
            view.visible
                .extend([Chosen, Rules, Status].map(ViewItem::Concept));
            view.hidden_messages.clear();
        }
        let mut origin = Origin::Page {
            start: run.step_number(),
            frame: Box::new(frame.clone()),
            keeps_picture: !is_task && !frame.view.shows_concept(Details),
        };
        let Some(replay) = replay_with_second_leader(run) else {
            return Self::new(&title, run.clone(), view, origin);
        };
        origin.carry_over_to(&replay);
        Self::new(&title, replay.run, view, origin)
    }

    /// Creates an experiment that has the first faulty step of `run` ahead, in correct Paxos.
    pub(in crate::app) fn replay_without_bug(
        run: &RunTree,
        view: &ViewOptions,
    ) -> Result<Self, InputError> {
        let replay = BugFreeReplayPlan::new(run).ok_or(InputError::NoFaultyStep)?;
        let mut plan = Plan::staged(replay.actions);
        plan.conclude(&format!(
            "The rule that prevents this failure: {}.",
            replay.restored_rule
        ));
        let mut view = view.clone();
        view.reveal_everything();
        let mut answer = Self::answer("Replay without the bug", replay.run, view);
        answer.install(&plan)?;
        Ok(answer)
    }

    pub(in crate::app) fn start_experiment_here(&mut self) {
        self.origin.start_at(self.run.step_number());
        self.plan_next_step();
    }

    pub(super) const fn is_experiment(&self) -> bool {
        self.origin.start().is_some()
    }

    pub(super) fn is_at_experiment_start(&self) -> bool {
        self.origin
            .start()
            .is_some_and(|start| self.run.step_number() <= start)
    }

    /// Shows the processes that the narration of `action` names, and the field that it changes.
    ///
    /// A page's picture is given up for a role that it omits only once the step `is_taken`. A plot
    /// needs no more boxes.
    pub(super) fn reveal_participants(&mut self, action: &Action, is_taken: bool) {
        let Some(frame) = self.origin.picture() else {
            return self.view.reveal_participants(action);
        };
        if frame.timed_part.is_some() {
            return;
        }
        for process in boxes_needed_for(action, self.run.world().cluster()) {
            if is_taken {
                self.reveal_process(process);
            } else {
                self.view.reveal_like_peers(process);
            }
        }
        if let Some((process, field)) = field_changed_by(action) {
            self.view.reveal_field(process, field);
        }
    }

    /// Shows `process` like its peers. A page's picture has no row for a role that it omits.
    pub(super) fn reveal_process(&mut self, process: ProcessId) {
        self.view.reveal_like_peers(process);
        if !matches!(process, ProcessId::Client(_)) && !self.view.shows_process(process) {
            self.leave_page_picture();
        }
    }

    /// Switches from the picture of a lesson's page, if it has one, to that of the sandbox.
    pub(super) fn leave_page_picture(&mut self) {
        if let Origin::Page { keeps_picture, .. } = &mut self.origin
            && *keeps_picture
        {
            *keeps_picture = false;
            self.view.reveal_everything();
        }
    }
}

/// Returns the processes that need a box for `action` to be followed. A replica's row of the log
/// grid is enough, unless the replica itself fails.
fn boxes_needed_for(action: &Action, cluster: Cluster) -> Vec<ProcessId> {
    let leaders = cluster.leaders().map(ProcessId::from);
    let acceptors = cluster.acceptors().map(ProcessId::from);
    let mut processes = action.involved_processes().collect_vec();
    match action {
        Action::Crash(machine)
        | Action::Restart(machine)
        | Action::Wipe(machine)
        | Action::Slow(machine) => {
            return machine.processes().collect();
        }
        Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) => {
            processes.push(envelope.to);
        }
        Action::StartElection(_) | Action::StartElectionWith(_) | Action::ResendP1a(..) => {
            processes.extend(acceptors);
        }
        Action::Ping(_) => processes.extend(leaders),
        Action::Timeout(_) | Action::Partition(_) => processes.extend(chain(leaders, acceptors)),
        Action::Submit(..)
        | Action::Resubmit(..)
        | Action::Propose(_)
        | Action::Resend(_)
        | Action::Heal
        | Action::SetOption(_)
        | Action::Wait => {}
    }
    processes.retain(|process| !matches!(process, ProcessId::Replica(_)));
    processes
}

/// Returns the variable of a leader or an acceptor in which `action` leaves a proposal, a promise
/// or a vote.
fn field_changed_by(action: &Action) -> Option<(ProcessId, ProcessField)> {
    if let Action::Propose(proposal) = action {
        return Some((proposal.leader.into(), ProcessField::Proposals));
    }
    let Action::Deliver(Envelope { to, message, .. }) = action else {
        return None;
    };
    let field = match message.kind() {
        MessageKind::Propose => ProcessField::Proposals,
        MessageKind::P1a => ProcessField::BallotNum,
        MessageKind::P2a => ProcessField::Accepted,
        _ => return None,
    };
    Some((*to, field))
}

/// Replays `run` with a passive second leader. Returns `None` if it already has one, or if adding
/// one would change the scenario.
fn replay_with_second_leader(run: &RunTree) -> Option<Replay> {
    let mut setup = run.setup().clone();
    let has_lone_leader = setup.cluster.leaders == 1 && !setup.cluster.is_colocated;
    // A clock makes every leader run for office.
    let would_be_passive = setup.options.start == LeaderStart::Idle && run.clock().is_none();
    if !has_lone_leader || !would_be_passive {
        return None;
    }
    setup.cluster.leaders += 1;
    let replay = Replay::new(run, &setup).ok()?;
    replay.reaches_step(run.step_number()).then_some(replay)
}
