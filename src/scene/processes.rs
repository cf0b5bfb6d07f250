//! The boxes of a picture, and the sides of a partition that they are on.

use super::moment::{Moment, Selection};
use super::picture::{ClientView, NameView, NodeBadge, NodeView, Picture, RowPriority, SideView};
use crate::narration::HideableConcept::{Chosen, Clients, Details};
use crate::narration::{
    ProcessGroup, Tally, ViewOptions, VisibleField, outdated_leaders, process_status_wordings,
    visible_fields,
};
use crate::protocol::{Ballot, ClientId, Phase, ProcessId};
use crate::sim::{AcceptorStatus, Action, Detail, Machine, Notation, ProcessField, Step, World};

impl<'a> Picture<'a> {
    /// Returns a picture without messages or verdicts, whose boxes mark the changes of `step`.
    pub(super) fn of_boxes(moment: &Moment<'a>, step: Option<&Step>) -> Self {
        let (view, world) = (moment.view, moment.run.world());
        let has_box =
            |it: &ProcessId| !matches!(it, ProcessId::Client(_)) && view.shows_process(*it);
        let nodes = world.cluster().processes().filter(has_box);
        let clients = world
            .cluster()
            .clients()
            .filter(|_| view.shows_concept(Clients));
        Self {
            cluster: world.cluster(),
            notation: Notation {
                marks_commands: true,
                ..view.notation(Detail::Full)
            },
            nodes: nodes.map(|it| node_view(moment, step, it)).collect(),
            clients: clients.filter_map(|id| client_view(moment, id)).collect(),
            sides: side_views(view, world),
            cut_links: world.partition().map(ToString::to_string),
            messages: Vec::new(),
            shows_digits: false,
            has_steady_labels: false,
            subject: None,
            wires: Vec::new(),
            arrival: None,
            motion: moment.motion,
            has_selection: moment.selection.is_some(),
            spacing: RowPriority::Compact,
            has_flexible_boxes: view.shows_concept(Details),
        }
    }

    /// Shows which side has a quorum, and what the reply that `step` delivered has done to its tally.
    pub(super) fn mark_quorums(&mut self, moment: &Moment<'_>, step: Option<&Step>) {
        let world = moment.run.world();
        for side in &mut self.sides {
            let is_here = |process| side.processes.contains(&process) && world.is_up(process);
            let quorum = world.current_quorum(Phase::Two);
            side.quorum = Some(quorum.with_replies_where(|id| is_here(id.into())));
        }
        for node in &mut self.nodes {
            if let ProcessId::Leader(id) = node.name.process {
                let leader = world.leader_state(id);
                node.tally = Tally::new(moment.view, moment.run.state(), step, leader);
            }
        }
    }

    /// Takes the filled title from each leader that has been replaced and doesn't know it. Only an
    /// observer can tell, so this is withheld wherever "chosen" is.
    pub(super) fn mark_outdated_leaders(&mut self, moment: &Moment<'_>) {
        if !moment.view.shows_concept(Chosen) {
            return;
        }
        for leader in outdated_leaders(moment.run.world()) {
            let mut nodes = self.nodes.iter_mut();
            if let Some(node) = nodes.find(|it| it.name.process == leader.id.into()) {
                node.title_ballot = None;
                node.badge = Some(NodeBadge::Outdated);
            }
        }
    }
}

fn node_view(moment: &Moment<'_>, step: Option<&Step>, process: ProcessId) -> NodeView {
    let (run, world) = (moment.run, moment.run.world());
    let view = &moment.view.marking_commands();
    let (before, is_up) = (step.map(|it| &it.before.world), world.is_up(process));
    let fields = visible_fields(view, before, world, process, moment.max_list_entries);
    // A selection takes the reverse video instead.
    let has_acted = moment.selection.is_none() && step.is_some_and(|it| acts_in(it, process));
    let mut node = NodeView {
        name: name_view(moment, process),
        badge: badge(world, process),
        adopted_ballot: None,
        title_ballot: None,
        changes: has_acted.then(|| changed_fields(&fields)),
        fields,
        choosing_vote: None,
        status: process_status_wordings(view, world, step, process),
        tally: None,
        countdown: None,
        stored_and_lost: (!is_up).then(|| stored_and_lost(world, process)),
    };
    match process {
        ProcessId::Leader(id) => {
            let leader = world.leader_state(id);
            let detector = run.clock().and_then(|it| it.failure_detector_of_leader(id));
            node.title_ballot = (is_up && leader.active).then_some(leader.ballot_num);
            node.tally = Tally::new(view, run.state(), None, leader);
            node.countdown = detector.and_then(|it| Some((it, it.time_left(moment.now?))));
        }
        ProcessId::Acceptor(id) => {
            let shows_ballot = is_up && view.shows_field(process, ProcessField::BallotNum);
            let adopted = world.promised_ballot(id).filter(|_| shows_ballot);
            let chosen = step.and_then(|it| it.after.monitor.newly_chosen_pvalue());
            let chosen = chosen.filter(|_| view.shows_concept(Chosen));
            node.adopted_ballot = adopted;
            node.title_ballot = adopted.filter(|it| !is_abandoned(view, world, *it));
            let vote = chosen.filter(|it| run.history().voters(it).contains(id));
            node.choosing_vote = vote.map(|it| (view.pvalue_notation(it), it.command));
        }
        ProcessId::Client(_) | ProcessId::Replica(_) => {}
    }
    node
}

/// Returns those of `fields` that the last step changed, the most telling first.
fn changed_fields(fields: &[VisibleField]) -> Vec<ProcessField> {
    use ProcessField::{Accepted, Active, App, BallotNum, Decisions, GcSlot, Log, Proposals};
    // A leader's border already shows `active`, and a replica's state follows from its log.
    let mut changed = vec![
        Accepted, Log, Decisions, Proposals, BallotNum, Active, GcSlot, App,
    ];
    changed.retain(|wanted| {
        let mut fields = fields.iter();
        fields.any(|field| field.field == *wanted && field.last_changed_value().is_some())
    });
    changed
}

/// An acceptor promises to a ballot and not to a leader, so its title loses the fill once that
/// leader is seen to have moved on to a higher ballot.
fn is_abandoned(view: &ViewOptions, world: &World, ballot: Ballot) -> bool {
    let owner = world.leader(ballot.leader);
    view.shows_process(ballot.leader.into()) && owner.is_some_and(|it| it.state.ballot_num > ballot)
}

fn client_view<'a>(moment: &Moment<'a>, id: ClientId) -> Option<ClientView<'a>> {
    let client = &moment.run.world().client(id)?.state;
    let (context, clock) = (moment.run.world().context(), moment.run.clock());
    let pending = client.pending.last().copied();
    let latest = pending.or_else(|| Some(*client.responses.last_key_value()?.0));
    Some(ClientView {
        name: name_view(moment, id.into()),
        command: latest.and_then(|id| Some((id, &context.command(id)?.op))),
        is_done: pending.is_none(),
        waited: pending.and_then(|id| clock?.metrics().pending_command_age(id, moment.now?)),
    })
}

fn name_view(moment: &Moment<'_>, process: ProcessId) -> NameView {
    let machine = Machine::hosting(process, moment.run.world().cluster());
    let is_meant = |target: &Machine| [machine, process.into()].contains(target);
    let (is_candidate, is_selected) = match &moment.selection {
        Some(Selection::Machines {
            candidates,
            selected,
        }) => (
            candidates.iter().any(is_meant),
            selected.iter().any(is_meant),
        ),
        Some(Selection::Message(_)) | None => (false, false),
    };
    NameView {
        process,
        is_candidate,
        is_selected,
    }
}

/// Returns the sides in the order that keeps the acceptors in theirs, as far as that is possible.
fn side_views(view: &ViewOptions, world: &World) -> Vec<SideView> {
    let side = |(index, processes)| SideView {
        processes,
        is_largest: index == 0,
        quorum: None,
    };
    let by_size = partition_sides(view, world).into_iter().enumerate();
    let mut sides: Vec<_> = by_size.map(side).collect();
    let is_acceptor = |process: &ProcessId| matches!(process, ProcessId::Acceptor(_));
    sides.sort_by_key(|side| side.processes.iter().copied().find(is_acceptor));
    sides
}

/// Returns the processes on each side of the partition, the largest side first.
///
/// Returns a single side unless the cut links divide all servers into groups. Clients that
/// reach everyone are on the first side.
fn partition_sides(view: &ViewOptions, world: &World) -> Vec<Vec<ProcessId>> {
    let cluster = world.cluster();
    let groups = world
        .partition()
        .map(|cut| cut.groups_by_size())
        .unwrap_or_default();
    let mut sides = vec![Vec::new(); groups.len().max(1)];
    for process in cluster.processes() {
        let machine = Machine::hosting(process, cluster);
        match groups.iter().position(|group| group.contains(&machine)) {
            Some(side) => sides[side].push(process),
            None if matches!(process, ProcessId::Client(_)) || !view.shows_process(process) => {
                sides[0].push(process);
            }
            None => return vec![cluster.processes().collect()],
        }
    }
    sides
}

fn badge(world: &World, process: ProcessId) -> Option<NodeBadge> {
    if !world.is_up(process) {
        return Some(NodeBadge::Crashed);
    }
    if world.is_slow(process) {
        return Some(NodeBadge::Slow);
    }
    match process {
        ProcessId::Leader(id) => {
            let leader = &world.leader(id)?.state;
            let scouting = leader.is_scouting().then_some(NodeBadge::Scouting);
            let preempted = leader.preempted_by.map(|_| NodeBadge::Preempted);
            leader
                .active
                .then_some(NodeBadge::Active)
                .or(scouting)
                .or(preempted)
        }
        ProcessId::Acceptor(id) => match world.acceptor_status(id) {
            AcceptorStatus::Member => None,
            // It can serve its first slots before the earlier ones are decided.
            AcceptorStatus::Standby if world.promised_ballot(id).is_some() => None,
            AcceptorStatus::Standby => Some(NodeBadge::Standby),
            AcceptorStatus::Retired => Some(NodeBadge::Retired),
        },
        ProcessId::Client(_) | ProcessId::Replica(_) => None,
    }
}

fn stored_and_lost(world: &World, process: ProcessId) -> (Vec<ProcessField>, Vec<ProcessField>) {
    let collects_garbage = world.context().options.garbage_collection;
    let fields = ProcessGroup::of_process(process).map_or(&[][..], ProcessGroup::fields);
    fields
        .iter()
        .filter(|field| collects_garbage || **field != ProcessField::GcSlot)
        .partition(|field| field.is_on_disk(world, process))
}

/// A crash has its badge, and a ping changes nothing worth a look.
fn acts_in(step: &Step, process: ProcessId) -> bool {
    let is_quiet = matches!(step.action, Action::Crash(_) | Action::Ping(_));
    !is_quiet && step.action.actors().contains(&process)
}
