//! What can happen in a run, and the keys that one types for it: `L1` lets L1 fail, `x3` loses message 3. The first key says what
//! happens, or to which role, and the next one to whom. Small letters and capital ones do the same.

use std::collections::BTreeSet;

use crate::narration::{Concept, action_label};
use crate::protocol::{Bug, LeaderId, OptionChange, ProcessId, SetChange};
use crate::sim::{Action, ClientRequest, Envelope, Event, Machine, Partition, World};

use super::leader_change::{
    elections, is_leading, is_running_for_office, is_without_leader, leaders_up, preemption,
};
use super::run_screen::newest_useful;
use super::sandbox::next_request_from;
use super::{KeyLabel, Layer, RunViewModel};

/// Something that can happen now.
pub struct Shortcut {
    /// What one types for it: `L1`.
    pub keys: String,
    /// What it is: "L1 fails".
    pub label: String,
    /// The steps that do it.
    pub(super) steps: Vec<Action>,
}

impl Shortcut {
    fn new(keys: String, label: impl Into<String>, steps: Vec<Action>) -> Self {
        let label = label.into();
        Self { keys, label, steps }
    }

    /// An act of one step.
    fn one(keys: String, picture: &RunViewModel<'_>, step: Action) -> Self {
        let label = action_label(&picture.view, picture.run.world(), &step);
        Self::new(keys, label, vec![step])
    }

    /// Whether this is what one types for it, or the beginning of that.
    pub fn begins_with(&self, typed: &str) -> bool {
        match self.keys.get(..typed.len()) {
            Some(keys) => keys.eq_ignore_ascii_case(typed),
            None => false,
        }
    }
}

/// Acts that are typed alike.
pub struct ShortcutKind {
    /// The keys that one can type first. A layer with a run has no commands with these.
    first_keys: &'static str,
    /// What one types, by examples: `x3  xx`.
    pub example: &'static str,
    /// What the examples do.
    pub does: &'static str,
    /// Finds all that can happen now.
    find: fn(&RunViewModel<'_>) -> Vec<Shortcut>,
}

impl ShortcutKind {
    const fn new(
        first_keys: &'static str,
        example: &'static str,
        does: &'static str,
        find: fn(&RunViewModel<'_>) -> Vec<Shortcut>,
    ) -> Self {
        Self {
            first_keys,
            example,
            does,
            find,
        }
    }

    /// The key with which its first example begins.
    pub fn first_key(&self) -> &'static str {
        &self.first_keys[..1]
    }
}

/// All that can be typed, first what one needs often.
pub const ACT_KINDS: [ShortcutKind; 11] = [
    ShortcutKind::new(
        "LRA",
        "L0  R0  A0",
        "it fails. Again: it comes back",
        failures,
    ),
    ShortcutKind::new("x", "x3  xx", "message 3 is lost; the next one", losses),
    ShortcutKind::new("/", "/3  //", "its link is cut. Again: whole", cut_links),
    ShortcutKind::new("n", "n0", "L0, R0 and A0 are cut off", islands),
    ShortcutKind::new("p", "p0", "another leader stops L0", preemptions),
    ShortcutKind::new("e", "e0", "L0 starts an election", started_elections),
    ShortcutKind::new("C", "C0", "C0 asks", requests),
    ShortcutKind::new("d", "d3", "it arrives twice", copies),
    ShortcutKind::new("m", "m0", "A0 loses its disk", lost_disks),
    ShortcutKind::new("s", "sL0", "L0's timer fires", timers),
    ShortcutKind::new("u", "u1", "rule 1 is off", rules),
];

/// What begins with this key.
fn kind_of(key: &str) -> Option<&'static ShortcutKind> {
    let mut chars = key.chars();
    let (Some(first), None) = (chars.next(), chars.next()) else {
        return None;
    };
    let is_first = |other: char| other.eq_ignore_ascii_case(&first);
    ACT_KINDS
        .iter()
        .find(|kind| kind.first_keys.contains(is_first))
}

/// Whether something that can happen begins with this key.
pub(super) fn is_first_key(key: &str) -> bool {
    kind_of(key).is_some()
}

impl Layer {
    /// Whether something can be typed that happens in its run.
    pub fn has_acts(&self) -> bool {
        matches!(self, Self::Lesson(_) | Self::Run(_))
    }

    /// The run in which something can happen, with a digit at each message.
    fn numbered_picture(&self) -> Option<RunViewModel<'_>> {
        if !self.has_acts() {
            return None;
        }
        Some(self.view_model()?.with_digit_keys())
    }

    /// All that can happen now to the run that is shown.
    pub fn acts(&self) -> Vec<Shortcut> {
        let Some(picture) = self.numbered_picture() else {
            return Vec::new();
        };
        ACT_KINDS
            .iter()
            .flat_map(|kind| (kind.find)(&picture))
            .collect()
    }

    /// All of them that begin with these keys.
    pub fn acts_typed(&self, typed: &str) -> Vec<Shortcut> {
        let kind = typed.get(..1).and_then(kind_of);
        let (Some(picture), Some(kind)) = (self.numbered_picture(), kind) else {
            return Vec::new();
        };
        let mut acts = (kind.find)(&picture);
        acts.retain(|act| act.begins_with(typed));
        acts
    }

    /// Why what was typed can't happen now.
    pub(super) fn why_not(&self, typed: &str) -> String {
        let why = self.why_not_preempted(typed);
        why.unwrap_or_else(|| format!("{typed} can't happen now."))
    }

    fn why_not_preempted(&self, typed: &str) -> Option<String> {
        let number = typed.strip_prefix(['p', 'P'])?.parse().ok()?;
        let picture = self.view_model()?;
        preemption(picture.run.world(), LeaderId(number)).err()
    }

    /// How one types what can happen, by an example that helps: in a task what it allows, and else `L0 fails` if it leads, or `e1` if
    /// nobody leads any more.
    pub(super) fn example(&self) -> Option<KeyLabel> {
        if let Self::Run(play) = self
            && play.solving().is_some()
        {
            let mut acts = self.acts();
            // To stop a leader can be what the class must find.
            acts.retain(|act| !act.keys.starts_with('p') && play.allows(&act.steps));
            let act = acts.into_iter().min_by_key(|act| act.steps.len())?;
            return Some(example(act.keys, act.label));
        }
        let picture = self.view_model()?;
        let world = picture.run.world();
        let mut leaders = leaders_up(world).into_iter();
        let is_over = !leaders.any(|leader| is_running_for_office(world, leader));
        if is_without_leader(world) && is_over {
            let elections = started_elections(&picture);
            if let Some(election) = elections.into_iter().next() {
                return Some(example(election.keys, election.label));
            }
        }
        let mut best: Option<ProcessId> = None;
        for process in world.cluster().processes() {
            let worth = worth_of_example(world, process);
            let is_better = best.is_none_or(|best| worth > worth_of_example(world, best));
            if worth > 0 && is_better && picture.view.shows_process(process) {
                best = Some(process);
            }
        }
        let process = best?;
        let does = if world.is_up(process) {
            "make it fail"
        } else {
            "bring it back"
        };
        Some(example(process.to_string(), does.to_owned()))
    }
}

fn example(keys: String, label: String) -> KeyLabel {
    let name = Some(keys.clone());
    KeyLabel { keys, name, label }
}

/// How much an example with this process helps: one that is down should come back, and most questions are about leaders.
fn worth_of_example(world: &World, process: ProcessId) -> u8 {
    match process {
        ProcessId::Client(_) => 0,
        _ if !world.is_up(process) => 4,
        ProcessId::Leader(leader) if is_leading(world, leader) => 3,
        ProcessId::Leader(_) => 2,
        _ => 1,
    }
}

/// One digit is typed for a process. What has a larger number is named after `:`.
const LAST_NUMBER: u8 = 9;

/// The processes that can be typed.
fn processes(picture: &RunViewModel<'_>) -> Vec<ProcessId> {
    let view = &picture.view;
    let cluster = picture.run.world().cluster();
    let mut all: Vec<ProcessId> = cluster.processes().collect();
    all.retain(|process| process.index() <= LAST_NUMBER);
    // A story of seats has no leaders yet.
    all.retain(|process| !view.shows_seats() || view.shows_process(*process));
    all
}

fn acceptors(picture: &RunViewModel<'_>) -> Vec<ProcessId> {
    let mut all = processes(picture);
    all.retain(|process| matches!(process, ProcessId::Acceptor(_)));
    all
}

fn failures(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for process in processes(picture) {
        let machine = Machine::hosting(process, world.cluster());
        let step = match process {
            ProcessId::Client(_) => continue,
            _ if world.is_machine_up(machine) => Action::Crash(machine),
            _ => Action::Restart(machine),
        };
        let mut act = Shortcut::one(process.to_string(), picture, step);
        if picture.view.shows_seats() {
            // A computer that sells seats has written down whom it sold them to.
            let keeps = Action::SetOption(OptionChange::KeepsProposals(true));
            act.steps.insert(0, keeps);
        }
        acts.push(act);
    }
    acts
}

fn requests(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for client in world.cluster().clients() {
        if client.0 > LAST_NUMBER || !world.is_up(client.into()) {
            continue;
        }
        let ClientRequest { client, op } = next_request_from(&picture.view, world, client);
        acts.push(Shortcut::one(
            client.to_string(),
            picture,
            Action::Request(client, op),
        ));
    }
    acts
}

fn started_elections(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    if picture.view.shows_seats() {
        return Vec::new();
    }
    let mut acts = Vec::new();
    for leader in elections(picture.run) {
        if leader.0 <= LAST_NUMBER {
            let keys = format!("e{}", leader.0);
            acts.push(Shortcut::one(keys, picture, Action::StartElection(leader)));
        }
    }
    acts
}

fn preemptions(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for leader in world.cluster().leaders() {
        if let Ok(steps) = preemption(world, leader) {
            let label = format!("{leader} is stopped by another leader");
            acts.push(Shortcut::new(format!("p{}", leader.0), label, steps));
        }
    }
    acts
}

/// An acceptor comes back without what it has written.
fn lost_disks(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let is_off = world.context().config.has_bug(Bug::Amnesia);
    let rule = |change| Action::SetOption(OptionChange::Bugs(change));
    let mut acts = Vec::new();
    for acceptor in acceptors(picture) {
        let restart = Action::Restart(Machine::hosting(acceptor, world.cluster()));
        let steps = if is_off {
            vec![restart]
        } else {
            let off = rule(SetChange::Add(Bug::Amnesia));
            vec![off, restart, rule(SetChange::Remove(Bug::Amnesia))]
        };
        let label = format!("{acceptor} loses its disk");
        acts.push(Shortcut::new(
            format!("m{}", acceptor.index()),
            label,
            steps,
        ));
    }
    acts
}

fn timers(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for process in processes(picture) {
        let step = timer(world, process);
        if sends(world, &step) {
            acts.push(Shortcut::one(format!("s{process}"), picture, step));
        }
    }
    acts
}

/// What a process does when its timer fires.
fn timer(world: &World, process: ProcessId) -> Action {
    if let ProcessId::Leader(leader) = process
        && let Some(node) = world.leader(leader)
        && node.state.preempted_by.is_some()
    {
        return Action::Ping(leader);
    }
    Action::Resend(process)
}

/// Whether a process that asks again would send something that isn't on its way already.
pub(super) fn sends(world: &World, action: &Action) -> bool {
    let events = world.clone().apply(action).unwrap_or_default();
    events.iter().any(|event| match event {
        Event::Sent(message) => !world.network().contains(message),
        _ => false,
    })
}

/// The rules without which a slot can get two commands.
const RULES: [Bug; 7] = [
    Bug::ScoutQuorum1,
    Bug::CommanderQuorum1,
    Bug::AdoptLower,
    Bug::AcceptLower,
    Bug::IgnorePvalues,
    Bug::PmaxLowest,
    Bug::Amnesia,
];

fn rules(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    if !picture.view.shows(Concept::Rules) {
        return Vec::new();
    }
    let rules = &picture.run.world().context().config;
    let mut acts = Vec::new();
    for (bug, number) in RULES.into_iter().zip(1..) {
        let change = if rules.has_bug(bug) {
            SetChange::Remove(bug)
        } else {
            SetChange::Add(bug)
        };
        let step = Action::SetOption(OptionChange::Bugs(change));
        acts.push(Shortcut::one(format!("u{number}"), picture, step));
    }
    acts
}

/// The messages, and what one types for each after the first key: its digit, or that key again for the message that comes next.
fn messages<'a>(picture: &RunViewModel<'a>, first_key: &str) -> Vec<(String, &'a Envelope)> {
    let mut all = Vec::new();
    for (message, number) in picture.digit_keys.into_iter().zip(1..) {
        if let Some(message) = message {
            all.push((format!("{first_key}{number}"), message));
        }
    }
    // Where nothing is marked, the newest one comes next.
    let newest = newest_useful(picture);
    let mut next = picture.next_message;
    for (_, message) in &all {
        if next.is_none() && Some(*message) == newest {
            next = Some(*message);
        }
    }
    all.extend(next.map(|next| (first_key.repeat(2), next)));
    all
}

fn losses(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for (keys, message) in messages(picture, "x") {
        if world.can_drop(message).is_ok() {
            acts.push(Shortcut::one(keys, picture, Action::Drop(message.clone())));
        }
    }
    acts
}

fn copies(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for (keys, message) in messages(picture, "d") {
        if world.can_deliver(message).is_ok() {
            let label = action_label(&picture.view, world, &Action::Duplicate(message.clone()));
            let arrives = Action::Deliver(message.clone());
            let steps = vec![Action::Duplicate(message.clone()), arrives.clone(), arrives];
            acts.push(Shortcut::new(keys, label, steps));
        }
    }
    acts
}

fn cut_links(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for (keys, message) in messages(picture, "/") {
        let Envelope { from, to, .. } = message;
        let machine = |end| BTreeSet::from([Machine::hosting(end, world.cluster())]);
        // On one server there's no link between them.
        let Some(link) = Partition::new([machine(*from), machine(*to)]) else {
            continue;
        };
        let (step, is_cut) = cut_or_mend(world, &link);
        let label = if is_cut {
            format!("{from} can't reach {to}")
        } else {
            format!("{from} reaches {to} again")
        };
        acts.push(Shortcut::new(keys, label, vec![step]));
    }
    acts
}

/// Cuts these links beside those that are cut already. If all of them are, they are whole again. Returns whether it cuts.
fn cut_or_mend(world: &World, links: &Partition) -> (Action, bool) {
    match world.partition() {
        None => (Action::Partition(links.clone()), true),
        Some(cut) if !cut.is_superset(links) => (Action::Partition(cut.clone().union(links)), true),
        Some(cut) => {
            let rest = cut.difference(links);
            (rest.map_or(Action::Heal, Action::Partition), false)
        }
    }
}

/// Everything with this number is cut off from the others. Clients reach everybody.
fn islands(picture: &RunViewModel<'_>) -> Vec<Shortcut> {
    let world = picture.run.world();
    let mut acts = Vec::new();
    for acceptor in acceptors(picture) {
        let number = acceptor.index();
        let mut island = BTreeSet::new();
        let mut others = BTreeSet::new();
        for process in world.cluster().processes() {
            let machine = Machine::hosting(process, world.cluster());
            match process {
                ProcessId::Client(_) => continue,
                _ if process.index() == number => island.insert(machine),
                _ => others.insert(machine),
            };
        }
        let Some(links) = Partition::new([island, others]) else {
            continue;
        };
        let (step, is_cut) = cut_or_mend(world, &links);
        let mut label = action_label(&picture.view, world, &Action::Partition(links));
        if !is_cut {
            label = label.replace("cut off", "back in the network");
        }
        acts.push(Shortcut::new(format!("n{number}"), label, vec![step]));
    }
    acts
}
