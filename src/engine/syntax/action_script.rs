//! Parses input that stands for several actions: `;`-separated statements, `deliver all`, and the
//! shorthands `phase1` and `phase2`. [`format_steps`] writes such input.
//!
//! The meaning of a statement depends on the ones before it, so each action is tried on a copy of
//! the world (the processes and the network) as soon as it is parsed.

use itertools::{Itertools, chain};

use super::action::{EXPECTED_LEADER, format_action, parse_action, reject_miscapitalized_command};
use super::error::{ActionError, quote_user_input};
use super::lexer::{Lexer, parse_existing_node};
use super::message_description::WHY_LOST;
use crate::engine::protocol::{AcceptorId, Bug, LeaderId, Message, ProcessId, Slot};
use crate::engine::sim::{Action, Envelope, Event, RunSize, SizeMeter, Step, World};

/// The number of steps after which `deliver all` fails. Some runs never settle, such as a run with
/// dueling leaders.
const MAX_DELIVER_ALL_STEPS: usize = 2000;

/// Parses statements separated by `;` or newlines into actions that can be applied to `world` in
/// order.
///
/// Besides single actions, a statement can be:
/// - `deliver all`, which delivers messages until none is deliverable;
/// - `phase1 L1 A0 A1`, which delivers L1's latest `p1a` to A0 and A1, and then their replies;
/// - `phase2 L1 A0 A1`, which does the same for `p2a`, or `phase2 L1 3 A0 A1` for slot 3 only.
///
/// # Errors
///
/// Returns an [`ActionError`] if `text` has no statement, or if any statement is malformed or not
/// enabled when its turn comes. Also fails if the actions wouldn't fit in one run.
pub fn parse_actions(text: &str, world: &World) -> Result<Vec<Action>, ActionError> {
    let mut statements: Vec<&str> = text.split([';', '\n', '\r']).map(str::trim).collect();
    statements.retain(|statement| !statement.is_empty());
    if statements.is_empty() {
        return parse_action("", world).map(|action| vec![action]);
    }
    let mut dry_run = DryRun::new(world);
    for statement in &statements {
        dry_run.run_statement(statement).map_err(|mut error| {
            if statements.len() > 1 {
                error.message = format!("in {}: {error}", quote_user_input(statement));
            }
            error
        })?;
    }
    Ok(dry_run.actions)
}

/// Like [`parse_actions`], for a line that the user has just typed.
///
/// # Errors
///
/// Also fails if `propose` would create a command `a` while `A` exists, which is probably a typo.
/// Actions read from a file are not checked for this, so that a saved run always loads.
pub(crate) fn parse_actions_rejecting_typos(
    text: &str,
    world: &World,
) -> Result<Vec<Action>, ActionError> {
    let actions = parse_actions(text, world)?;
    let mut world = world.clone();
    for action in &actions {
        if let Some(name) = action.proposed_command_name() {
            reject_miscapitalized_command(name, world.context())?;
        }
        world.apply(action).map_err(ActionError::new)?;
    }
    Ok(actions)
}

/// Selects the requests (`p1a` or `p2a`) that a `phase1` or `phase2` statement delivers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PhaseFilter {
    Phase1,
    /// `None` stands for all slots.
    Phase2(Option<Slot>),
}

impl PhaseFilter {
    fn matches_request(self, message: &Message) -> bool {
        match (self, message) {
            (Self::Phase1, Message::P1a { .. }) => true,
            (Self::Phase2(slot), Message::P2a { pvalue }) => {
                slot.is_none_or(|slot| slot == pvalue.slot)
            }
            _ => false,
        }
    }

    /// Returns the matching in-flight requests that carry the highest ballot.
    fn highest_ballot_requests(
        self,
        world: &World,
        leader: LeaderId,
        acceptor: AcceptorId,
    ) -> Vec<&Envelope> {
        let on_link = world.network().messages_on_link(leader.into(), acceptor.into());
        on_link
            .filter(|envelope| self.matches_request(&envelope.message))
            .max_set_by_key(|envelope| envelope.message.request_ballot())
    }

    fn describe_missing_request(
        self,
        world: &World,
        leader: LeaderId,
        acceptor: AcceptorId,
    ) -> String {
        let link = format!("is in flight from {leader} to {acceptor}");
        let (missing, when_sent) = match self {
            Self::Phase1 => (format!("no p1a {link}"), format!("`elect {leader}` sends a new one")),
            Self::Phase2(slot) => {
                let for_slot = slot.map(|slot| format!(" for slot {slot}")).unwrap_or_default();
                let when_sent = "a leader sends one once it is active and has a proposal";
                (format!("no p2a{for_slot} {link}"), when_sent.to_owned())
            }
        };
        if !world.can_send(leader.into(), acceptor.into()) {
            return format!("{missing}: {WHY_LOST}");
        }
        format!("{missing}; {when_sent}")
    }
}

/// A scratch copy of the world, and the actions that have been applied to it.
struct DryRun {
    world: World,
    actions: Vec<Action>,
    meter: SizeMeter,
}

impl DryRun {
    fn new(world: &World) -> Self {
        Self { world: world.clone(), actions: Vec::new(), meter: SizeMeter::default() }
    }

    fn run_statement(&mut self, statement: &str) -> Result<(), ActionError> {
        let mut lexer = Lexer::new(statement)?;
        match lexer.next_token().to_ascii_lowercase().as_str() {
            "deliver" if lexer.peek().eq_ignore_ascii_case("all") => {
                lexer.next_token();
                lexer.expect_end()?;
                self.deliver_until_quiescent(MAX_DELIVER_ALL_STEPS)
            }
            "phase1" => {
                let leader = parse_existing_node(lexer.next_token(), &self.world, EXPECTED_LEADER)?;
                self.deliver_requests_and_replies(PhaseFilter::Phase1, leader, &mut lexer)
            }
            "phase2" => {
                let leader = parse_existing_node(lexer.next_token(), &self.world, EXPECTED_LEADER)?;
                let slot = lexer.peek().parse().ok();
                if slot.is_some() {
                    lexer.next_token();
                }
                self.deliver_requests_and_replies(PhaseFilter::Phase2(slot), leader, &mut lexer)
            }
            _ => {
                let action = parse_action(statement, &self.world)?;
                self.apply(action).map(drop)
            }
        }
    }

    /// Applies and records `action`.
    fn apply(&mut self, action: Action) -> Result<Vec<Event>, ActionError> {
        self.meter.check_room().map_err(ActionError::new)?;
        let events = self.world.apply(&action).map_err(ActionError::new)?;
        self.meter.add_step(RunSize::of_step(&events, &self.world));
        self.actions.push(action);
        Ok(events)
    }

    /// Delivers in batches: first everything that is deliverable now, then the replies, and so on.
    fn deliver_until_quiescent(&mut self, max_steps: usize) -> Result<(), ActionError> {
        if self.world.deliverable_messages().next().is_none() {
            return Err(ActionError::new("no message can be delivered"));
        }
        let max_action_count = self.actions.len() + max_steps;
        while self.actions.len() <= max_action_count {
            let batch: Vec<Envelope> = self.world.deliverable_messages().cloned().collect();
            if batch.is_empty() {
                return Ok(());
            }
            for envelope in batch {
                self.apply(Action::Deliver(envelope))?;
            }
        }
        Err(ActionError::new(format!("messages are still in flight after {max_steps} steps")))
    }

    /// Reads a list of acceptors from `lexer`, and delivers the requests of `leader` to each of
    /// them. Then delivers their replies.
    fn deliver_requests_and_replies(
        &mut self,
        phase: PhaseFilter,
        leader: LeaderId,
        lexer: &mut Lexer<'_>,
    ) -> Result<(), ActionError> {
        let mut replies = Vec::new();
        loop {
            let token = lexer.next_token();
            let acceptor = parse_existing_node(token, &self.world, "an acceptor, such as `A0`")?;
            let requests = phase.highest_ballot_requests(&self.world, leader, acceptor);
            let requests: Vec<Envelope> = requests.into_iter().cloned().collect();
            if requests.is_empty() {
                let message = phase.describe_missing_request(&self.world, leader, acceptor);
                return Err(ActionError::new(message));
            }
            for request in requests {
                for event in self.apply(Action::Deliver(request))? {
                    if let Event::Sent(reply) = event {
                        replies.push(reply);
                    }
                }
            }
            if lexer.is_at_end() {
                break;
            }
        }
        for reply in replies {
            self.apply(Action::Deliver(reply))?;
        }
        Ok(())
    }

    /// Returns how many of `steps` this run stands for, or `None` if that is fewer than two.
    fn count_replaced_steps(&self, steps: &[&Step]) -> Option<usize> {
        let count = self.actions.len();
        let last = steps.get(count - 1).filter(|_| count > 1)?;
        // A generated lesson page runs these actions and then narrates the last step. So they must
        // end with the same step as `steps` do. They may reorder the earlier steps.
        (self.actions.last() == Some(&last.action) && self.world == last.after.world)
            .then_some(count)
    }
}

/// Returns input for [`parse_actions`] that reproduces `steps`. The steps must be consecutive.
///
/// Several steps become one line, such as `phase1 L0 A0 A1`, if that line leads to the same state.
/// The line may deliver the messages in another order.
pub fn format_steps(steps: &[&Step]) -> Vec<String> {
    let quiescent_ends = steps.iter().positions(|step| delivers_last_message(step)).collect_vec();
    let mut lines = Vec::new();
    let mut start = 0;
    while let rest @ [first, ..] = &steps[start..] {
        let later_ends = &quiescent_ends[quiescent_ends.partition_point(|&end| end <= start)..];
        let deliver_all = deliver_all_line(rest, later_ends.iter().map(|end| end - start + 1));
        let longest = chain(deliver_all, phase_lines(rest)).max_by_key(|(count, _)| *count);
        let single = || (1, format_action(&first.action, &first.before.world));
        let (count, line) = longest.unwrap_or_else(single);
        lines.push(line);
        start += count;
    }
    lines
}

/// Returns `true` if `step` delivers a message, and no message is deliverable afterward.
fn delivers_last_message(step: &Step) -> bool {
    matches!(step.action, Action::Deliver(_))
        && step.after.world.deliverable_messages().next().is_none()
}

/// Returns `deliver all` with the number of `steps` that it stands for, if it stands for several.
///
/// `quiescent_counts` are the numbers of steps after which nothing is deliverable, in ascending
/// order. They limit the simulation, which could otherwise take thousands of steps for each line.
fn deliver_all_line(
    steps: &[&Step],
    quiescent_counts: impl Iterator<Item = usize>,
) -> Option<(usize, String)> {
    let start = &steps[0].before.world;
    let max_steps = quiescent_counts
        .take_while(|&count| count <= MAX_DELIVER_ALL_STEPS)
        .filter(|&count| has_same_environment(start, &steps[count - 1].after.world))
        .last()?;
    let mut dry_run = DryRun::new(start);
    dry_run.deliver_until_quiescent(max_steps).ok()?;
    Some((dry_run.count_replaced_steps(steps)?, "deliver all".to_owned()))
}

/// Returns `true` if two worlds have the same commands, options, cut links and crashed processes.
/// A delivery changes none of these.
fn has_same_environment(one: &World, other: &World) -> bool {
    one.context == other.context
        && one.partition() == other.partition()
        && one.cluster().processes().all(|process| one.is_up(process) == other.is_up(process))
}

/// Returns the lines such as `phase1 L0 A0 A1` that stand for the first few of `steps`, each with
/// the number of those steps.
fn phase_lines(steps: &[&Step]) -> Vec<(usize, String)> {
    let mut lines = Vec::new();
    let Some((phase, leader, _)) = delivered_request(steps[0]) else {
        return lines;
    };
    let acceptors = steps
        .iter()
        .take_while(|step| matches!(step.action, Action::Deliver(_)))
        .filter_map(|step| delivered_request(step))
        .filter(|&(other_phase, other_leader, _)| (other_phase, other_leader) == (phase, leader))
        .map(|(.., acceptor)| acceptor)
        .unique();
    let world = &steps[0].before.world;
    let verb = if phase == PhaseFilter::Phase1 { "phase1" } else { "phase2" };
    let mut line = format!("{verb} {leader}");
    let mut count = 0;
    let mut is_every_request_answered = !world.context().options.has_bug(Bug::KeepFirstAccepted);
    for acceptor in acceptors {
        let requests = phase.highest_ballot_requests(world, leader, acceptor);
        let Some(last_request) = requests.last() else {
            break;
        };
        line += &format!(" {acceptor}");
        count += 2 * requests.len();
        is_every_request_answered &= world.can_send(acceptor.into(), leader.into());
        // Simulating a line is slow if there are many slots or acceptors. So skip the line if its
        // last step is known, and differs from the recorded step.
        if is_every_request_answered
            && !steps.get(count - 1).is_some_and(|step| delivers_reply_to(last_request, step))
        {
            continue;
        }
        let mut dry_run = DryRun::new(world);
        if dry_run.run_statement(&line).is_ok() {
            lines.extend(dry_run.count_replaced_steps(steps).map(|count| (count, line.clone())));
        }
    }
    lines
}

/// Returns the phase, the sender and the receiver if `step` delivers a `p1a` or a `p2a`.
fn delivered_request(step: &Step) -> Option<(PhaseFilter, LeaderId, AcceptorId)> {
    let Action::Deliver(envelope) = &step.action else {
        return None;
    };
    match (&envelope.message, envelope.from, envelope.to) {
        (Message::P1a { .. }, ProcessId::Leader(leader), ProcessId::Acceptor(acceptor)) => {
            Some((PhaseFilter::Phase1, leader, acceptor))
        }
        (Message::P2a { .. }, ProcessId::Leader(leader), ProcessId::Acceptor(acceptor)) => {
            Some((PhaseFilter::Phase2(None), leader, acceptor))
        }
        _ => None,
    }
}

fn delivers_reply_to(request: &Envelope, step: &Step) -> bool {
    matches!(&step.action, Action::Deliver(reply) if reply.from == request.to
        && reply.message.request_made_or_answered() == request.message.request_made_or_answered())
}
