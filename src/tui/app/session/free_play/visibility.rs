//! Which processes get a box on screen in free play, and which of their fields are shown.
//!
//! A lesson's page often shows only part of the cluster, such as one leader and the acceptors. An
//! [experiment](crate::tui::app::Session) on that page keeps this *page layout*. It adds the boxes
//! and fields that its steps involve, so that everything the narration mentions is on screen. If a
//! step involves a role that the page omits entirely, the experiment switches to the *sandbox
//! layout*, which shows the whole cluster.

use itertools::{Itertools, chain};

use super::origin::Origin;
use crate::engine::narration::ViewOptions;
use crate::engine::protocol::{Cluster, MessageKind, ProcessId};
use crate::engine::sim::{Action, Envelope, ProcessField};

/// What is visible, and where the run comes from. Nothing that has been revealed is hidden again.
#[derive(Clone)]
pub(super) struct Visibility {
    view: ViewOptions,
    origin: Origin,
}

impl Visibility {
    pub(super) const fn new(view: ViewOptions, origin: Origin) -> Self {
        Self { view, origin }
    }

    pub(super) const fn view(&self) -> &ViewOptions {
        &self.view
    }

    pub(super) const fn origin(&self) -> &Origin {
        &self.origin
    }

    pub(super) const fn set_experiment_start(&mut self, step: u32) {
        self.origin.set_experiment_start(step);
    }

    /// Shows what the user needs to follow `action`, switching to the sandbox layout if necessary.
    pub(super) fn reveal_taken_step(&mut self, action: &Action, cluster: Cluster) {
        self.reveal_step(action, cluster, Self::reveal_process);
    }

    /// Like [`Self::reveal_taken_step`], but never switches to the sandbox layout, because the user
    /// may not take this step.
    pub(super) fn reveal_upcoming_step(&mut self, action: &Action, cluster: Cluster) {
        self.reveal_step(action, cluster, |visibility, process| {
            visibility.view.reveal_group_if_hidden(process);
        });
    }

    fn reveal_step(
        &mut self,
        action: &Action,
        cluster: Cluster,
        reveal_process: fn(&mut Self, ProcessId),
    ) {
        if !self.origin.keeps_page_layout() {
            self.view.reveal_participants(action);
            return;
        }
        // This page shows a plot in place of the cluster, so there are no boxes to reveal.
        if self.origin.frame().is_some_and(|frame| frame.timed_part.is_some()) {
            return;
        }
        for process in boxes_needed_for(action, cluster) {
            reveal_process(self, process);
        }
        if let Some((process, field)) = field_changed_by(action) {
            self.view.reveal_field(process, field);
        }
    }

    /// Gives `process` a box with the same fields as the other processes of its role. If the whole
    /// role is hidden, switches to the sandbox layout, unless `process` is a client.
    pub(super) fn reveal_process(&mut self, process: ProcessId) {
        self.view.reveal_group_if_hidden(process);
        if !matches!(process, ProcessId::Client(_)) && !self.view.shows_process(process) {
            self.switch_to_sandbox_layout();
        }
    }

    pub(super) fn switch_to_sandbox_layout(&mut self) {
        if self.origin.keeps_page_layout() {
            self.origin.leave_page_layout();
            self.view.reveal_everything();
        }
    }
}

/// Returns the processes that need a box for the user to follow `action`. A replica already has a
/// row in the grid of logs, so it needs a box only if a fault hits it or it restarts.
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

/// If `action` may store a proposal, a promise or a vote, returns the affected process and field.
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
