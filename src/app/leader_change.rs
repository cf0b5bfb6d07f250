//! Who leads: how another leader stops this one, and who takes over when it has failed.

use std::collections::BTreeSet;

use crate::narration::ViewOptions;
use crate::protocol::{HandlerBranch, Leader, LeaderId, ProcessId};
use crate::sim::{Action, Envelope, Event, World};
use crate::timeline::RunTree;

/// What this leader knows, if it's up.
fn leader(world: &World, leader: LeaderId) -> Option<&Leader> {
    let node = world.leader(leader)?;
    node.up.then_some(&*node.state)
}

/// The leaders that are up.
pub(super) fn leaders_up(world: &World) -> Vec<LeaderId> {
    let mut leaders: Vec<LeaderId> = world.cluster().leaders().collect();
    leaders.retain(|leader| world.is_up((*leader).into()));
    leaders
}

/// Whether this leader is up, and believes that it was elected.
pub(super) fn is_leading(world: &World, id: LeaderId) -> bool {
    leader(world, id).is_some_and(|leader| leader.active)
}

/// Whether this leader is up, and waits for promises.
pub(super) fn is_running_for_office(world: &World, id: LeaderId) -> bool {
    leader(world, id).is_some_and(|leader| leader.scouts.contains_key(&leader.ballot_num))
}

/// Whether a leader has failed, and no other one leads.
pub(super) fn is_without_leader(world: &World) -> bool {
    let up = leaders_up(world);
    let has_failed = up.len() < world.cluster().leaders().count();
    has_failed && !up.into_iter().any(|leader| is_leading(world, leader))
}

/// The leader that a class means: of those in sight the one that leads, or else wants to. An older one may not know yet that its
/// time is over.
pub(super) fn leader_in_charge(world: &World, view: &ViewOptions) -> Option<LeaderId> {
    let mut leaders = leaders_up(world);
    leaders.retain(|leader| is_leading(world, *leader) || is_running_for_office(world, *leader));
    leaders.into_iter().max_by_key(|leader| {
        let ballot = world.leader(*leader).map(|node| node.state.ballot_num);
        let is_in_sight = view.shows_process((*leader).into());
        (is_in_sight, is_leading(world, *leader), ballot)
    })
}

/// The leaders that can run for office now. If there's only one, another one can come.
pub(super) fn elections(run: &RunTree) -> Vec<LeaderId> {
    let world = run.world();
    let cluster = world.cluster();
    let mut leaders = leaders_up(world);
    let can_come = !cluster.is_colocated;
    if cluster.leaders == 1 && can_come {
        leaders.push(LeaderId(1));
    }
    leaders
}

/// The same runs with one more leader, which has only listened so far. `None` if they can't be played with it.
pub(super) fn with_one_more_leader(run: &RunTree) -> Option<RunTree> {
    let mut saved = run.to_scenario("", &ViewOptions::default());
    saved.setup.cluster.leaders += 1;
    let again = RunTree::from_scenario("", &saved).ok()?;
    (again.step_number() == run.step_number()).then_some(again)
}

/// The leader that should run for office because nobody leads, if that helps.
pub(super) fn successor(run: &RunTree) -> Option<LeaderId> {
    if !is_without_leader(run.world()) {
        return None;
    }
    let leader = *elections(run).first()?;
    let world = if run.world().leader(leader).is_some() {
        run.world().clone()
    } else {
        with_one_more_leader(run)?.world().clone()
    };
    can_win(world, leader).then_some(leader)
}

/// A leader that meets a higher ballot must run again with a higher one.
const MOST_ELECTIONS: usize = 3;

/// How many steps are played to see whether an action helps.
const MOST_STEPS: usize = 200;

/// Whether this leader leads in the end if it runs for office, and all messages arrive.
fn can_win(mut world: World, leader: LeaderId) -> bool {
    for _ in 0..MOST_ELECTIONS {
        if world.apply(&Action::StartElection(leader)).is_err() {
            return false;
        }
        deliver_all(&mut world);
        if is_leading(&world, leader) {
            return true;
        }
    }
    false
}

/// Lets all messages arrive, also those that are sent because of them.
fn deliver_all(world: &mut World) {
    for _ in 0..MOST_STEPS {
        let Some(next) = world.deliverable().next().cloned() else {
            return;
        };
        if world.apply(&Action::Deliver(next)).is_err() {
            return;
        }
    }
}

/// Whether no leader is up, and this brings one back.
fn brings_leader_back(world: &World, action: &Action) -> bool {
    let Action::Restart(machine) = action else {
        return false;
    };
    let mut processes = machine.processes();
    leaders_up(world).is_empty() && processes.any(|process| matches!(process, ProcessId::Leader(_)))
}

/// Whether a replica performs something, or a client gets an answer, after this action, if all messages arrive.
pub(super) fn helps(world: &World, action: &Action) -> bool {
    if brings_leader_back(world, action) {
        return true;
    }
    let mut after = world.clone();
    if after.apply(action).is_err() {
        return false;
    }
    deliver_all(&mut after);
    served(&after) > served(world)
}

/// How many commands the replicas have performed, and how many answers the clients have.
fn served(world: &World) -> usize {
    let mut served = 0;
    for node in world.replicas() {
        served += node.state.log.len();
    }
    for node in world.clients() {
        served += node.state.responses.len();
    }
    served
}

/// How another leader stops this one: an acceptor refuses its next message, because it has promised a higher ballot. The other
/// leader runs for office only if no acceptor knows such a ballot yet. If it can't be, says why.
pub(super) fn preemption(world: &World, leader: LeaderId) -> Result<Vec<Action>, String> {
    let Some(node) = world.leader(leader) else {
        return Err(format!("There is no {leader} here."));
    };
    if !node.up {
        return Err(format!("{leader} is down: nobody needs to stop it."));
    }
    if !node.state.active && !is_running_for_office(world, leader) {
        return Err(format!("{leader} doesn't lead, and runs for no office."));
    }
    let mut rivals = leaders_up(world);
    rivals.retain(|rival| *rival != leader);
    if rivals.is_empty() {
        return Err(format!("No other leader is up that could stop {leader}."));
    }
    let asked = acceptors_asked(world, leader);
    if asked.is_empty() {
        return Err(format!(
            "{leader} asks no acceptor now, so none can refuse."
        ));
    }
    for (acceptor, opening) in openings(world, &rivals, &asked) {
        if let Some(steps) = refusal(world, leader, acceptor, opening) {
            return Ok(steps);
        }
    }
    Err(format!(
        "No acceptor can promise a higher ballot than {leader}'s now."
    ))
}

/// An acceptor, and steps that could make it promise a higher ballot.
type PreemptionCandidate = (ProcessId, Vec<Action>);

/// What could make an acceptor promise a higher ballot, the fewest steps first: nothing, because it has; a message that is on its
/// way to it; or an election.
fn openings(
    world: &World,
    rivals: &[LeaderId],
    asked: &BTreeSet<ProcessId>,
) -> Vec<PreemptionCandidate> {
    let mut openings = Vec::new();
    for acceptor in asked {
        openings.push((*acceptor, Vec::new()));
    }
    for rival in rivals {
        for (acceptor, asks) in requests_to(asked, world, *rival) {
            openings.push((acceptor, vec![asks]));
        }
    }
    for rival in rivals {
        let election = Action::StartElection(*rival);
        let mut after = world.clone();
        // A leader that leads doesn't run again.
        if is_leading(world, *rival) || after.apply(&election).is_err() {
            continue;
        }
        for (acceptor, asks) in requests_to(asked, &after, *rival) {
            openings.push((acceptor, vec![election.clone(), asks]));
        }
    }
    openings
}

/// The newest request of a leader to each of these acceptors, and that it arrives.
fn requests_to(
    acceptors: &BTreeSet<ProcessId>,
    world: &World,
    leader: LeaderId,
) -> Vec<(ProcessId, Action)> {
    let mut requests = Vec::new();
    for acceptor in acceptors {
        if let Some(asks) = newest_message(world, leader.into(), *acceptor) {
            requests.push((*acceptor, Action::Deliver(asks)));
        }
    }
    requests
}

/// The acceptors that a message of this leader can reach, or from which an answer is on its way.
fn acceptors_asked(world: &World, leader: LeaderId) -> BTreeSet<ProcessId> {
    let leader = ProcessId::from(leader);
    let mut asked = BTreeSet::new();
    for (message, _) in world.network().distinct() {
        let other = match (message.from, message.to) {
            (from, to) if from == leader => to,
            (from, to) if to == leader => from,
            _ => continue,
        };
        if matches!(other, ProcessId::Acceptor(_)) {
            asked.insert(other);
        }
    }
    asked
}

/// The newest message of one process to another: an older one may come too late.
fn newest_message(world: &World, from: ProcessId, to: ProcessId) -> Option<Envelope> {
    let mut messages = Vec::new();
    for (message, _) in world.network().distinct() {
        if message.from == from && message.to == to {
            messages.push(message);
        }
    }
    let newest = messages
        .into_iter()
        .max_by_key(|message| message.message.ballot());
    newest.cloned()
}

/// These steps, and those after which the acceptor's refusal stops the leader. `None` if it doesn't refuse.
fn refusal(
    world: &World,
    leader: LeaderId,
    acceptor: ProcessId,
    mut steps: Vec<Action>,
) -> Option<Vec<Action>> {
    let mut after = world.clone();
    for step in &steps {
        after.apply(step).ok()?;
    }
    if stops(&mut after.clone(), leader, acceptor, &mut steps) {
        return Some(steps);
    }
    let asks = Action::Deliver(newest_message(&after, leader.into(), acceptor)?);
    after.apply(&asks).ok()?;
    steps.push(asks);
    stops(&mut after, leader, acceptor, &mut steps).then_some(steps)
}

/// Lets the acceptor's newest answer arrive, and returns whether it stops the leader. Then it's one more of the steps.
fn stops(
    world: &mut World,
    leader: LeaderId,
    acceptor: ProcessId,
    steps: &mut Vec<Action>,
) -> bool {
    let Some(answer) = newest_message(world, acceptor, leader.into()) else {
        return false;
    };
    let answer = Action::Deliver(answer);
    let events = world.apply(&answer).unwrap_or_default();
    let is_stopped = events.iter().any(|event| is_preemption(event, leader));
    if is_stopped {
        steps.push(answer);
    }
    is_stopped
}

fn is_preemption(event: &Event, leader: LeaderId) -> bool {
    match event {
        Event::Executed {
            process,
            branch: reason,
        } => *process == leader.into() && matches!(reason, HandlerBranch::Preempted { .. }),
        _ => false,
    }
}
