//! The lines of narration below the cluster:
//!
//! ```text
//! Last: L0 has one promise for ballot 0.0 and needs one more.
//! Next: A1 receives p1a(0.0) from L0.
//! Note: This starts a new branch. The earlier one is in the jump list (j).
//! ```

use std::collections::BTreeSet;

use StatusLineTopic::{Caption, Chosen, Explanation, Last, Next, Note, Violation};
use itertools::{Itertools, chain};

use super::disclosure::Disclosure;
use super::input::{SceneInput, ScreenKind};
use super::run_view::RunView;
use crate::engine::narration::{
    HideableConcept, StepNarration, abandoned_command_note, describe_upcoming_action,
    lagging_replica, lagging_replica_note, loss_note, missed_decision_note, outdated_leaders,
    pending_configuration_note, preview_action_narration, repair_advice, reproposal_note,
    takeover_note, timed_stall_reason, untimed_stall_reason,
};
use crate::engine::protocol::{CommandId, LeaderId, Message, OnPreempted, ProcessId};
use crate::engine::sim::{
    Action, ActionKind, Envelope, Machine, SkippedTimeout, Step, World, next_client_request,
};

const FIRST_STEP_ADVICE: &str =
    "The cluster has just started. Press <kbd>Space</kbd> to take a step.";

const SIZE_LIMIT_ADVICE: &str =
    "This run has reached its size limit. Press <kbd>z</kbd> to start a new run.";

const RETRY_AT_ONCE_NOTE: &str =
    "Preempted leaders retry at once, as in the pseudocode. <kbd>D</kbd> turns that off.";

const NEW_BRANCH_NOTE: &str =
    "This starts a new branch. The earlier one is in the jump list (<kbd>j</kbd>).";

const RESUMED_TASK_NOTE: &str =
    "The earlier moves in this task have been kept. Press <kbd>z</kbd> to start over.";

const MISSED_P1A_NOTE: &str =
    "Lamport's acceptor would vote without the p1a. Try :option p2a at_least";

const SLOW_LEADER_NOTE: &str =
    "A late pong can make a live leader look crashed. Try timed mode (<kbd>t</kbd>).";

/// A line of status text below the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StatusLine {
    /// What the line is about, which determines its label and style.
    pub topic: StatusLineTopic,
    /// The text, without its label. It may mention a key, as in `<kbd>Space</kbd>`. The app
    /// replaces that markup with the name of the key or, on a phone, the name of the matching
    /// button.
    pub text: String,
    /// A shorter version to show if `text` doesn't fit. If this is `None`, `text` is truncated
    /// instead.
    pub shorter_text: Option<String>,
}

/// What a [`StatusLine`] is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StatusLineTopic {
    /// The last step.
    Last,
    /// The last step, in which this command was chosen.
    Chosen(CommandId),
    /// The invariant that the last step violated.
    Violation,
    /// The step that Space takes.
    Next,
    /// A note about the state, such as the lack of a quorum.
    Note,
    /// The text that the run's author has attached to the current step.
    Caption,
    /// The explanation of an open menu or prompt, of a stall, or of how to hand in a result. It may
    /// take extra rows.
    Explanation,
    /// Feedback on the last key press.
    Notice,
}

impl StatusLineTopic {
    /// Returns `true` if the line describes the last step.
    pub const fn is_last_step(self) -> bool {
        matches!(self, Self::Last | Self::Chosen(_) | Self::Violation)
    }

    /// Returns the label that prefixes the line, or an empty string.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Last | Self::Chosen(_) | Self::Violation => "Last:",
            Self::Next => "Next:",
            Self::Note => "Note:",
            Self::Caption | Self::Explanation | Self::Notice => "",
        }
    }
}

impl StatusLine {
    pub(crate) fn new(topic: StatusLineTopic, text: impl Into<String>) -> Self {
        Self { topic, text: text.into(), shorter_text: None }
    }

    fn of_step(topic: StatusLineTopic, narration: StepNarration) -> Self {
        // If the comparison with correct Paxos doesn't fit, leave it out entirely. Truncating it
        // could remove the only part that differs.
        Self {
            topic,
            text: narration.to_string(),
            shorter_text: narration.in_correct_paxos.map(|_| narration.text),
        }
    }
}

/// Why a run has stalled, and what the user can do about it.
pub(crate) struct StallExplanation {
    /// The text of the status line. If there is a `remedy`, the text names its key.
    pub(crate) text: String,
    /// What would continue the run. This is `None` if the cluster needs a
    /// [`Repair`](crate::engine::sim::Repair) instead, or if no remedy applies.
    pub(crate) remedy: Option<Remedy>,
    /// The leader that `text` is about, if it has been replaced or would time out.
    pub(crate) subject: Option<LeaderId>,
}

impl StallExplanation {
    /// Appends the advice for `remedy` to `reason`. Together they should fit on one row of an
    /// 80-column screen, because a second row would displace the "Last:" line.
    fn new(reason: String, remedy: Option<Remedy>) -> Self {
        let text = chain([reason], remedy.map(Remedy::advice)).join(" ");
        Self { text, remedy, subject: None }
    }
}

/// A way to continue a run that has ended while a leader or a replica is still out of date, or
/// while a leader is waiting for a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Remedy {
    /// Submit a new command, whose messages show the process what it has missed.
    Submit,
    /// Heal the network, so that messages can reach the process.
    Heal,
    /// Start the election that this leader would start after its timeout.
    Elect(LeaderId),
}

impl Remedy {
    fn advice(self) -> String {
        match self {
            Self::Submit => "Press <kbd>s</kbd> to submit a command.".to_owned(),
            Self::Heal => "Press <kbd>h</kbd> to heal the network.".to_owned(),
            Self::Elect(leader) => format!("Press <kbd>e</kbd> to elect {leader}."),
        }
    }
}

/// Returns the caption, and the narration of `step`.
pub(super) fn page_status_lines(
    input: &SceneInput<'_>,
    run_view: &RunView<'_>,
    step: Option<&Step>,
) -> Vec<StatusLine> {
    let narrates_option_changes = input.view.shows_concept(HideableConcept::RuleChanges);
    let step =
        step.filter(|step| narrates_option_changes || !matches!(step.action, Action::SetOption(_)));
    caption_and_last_step(run_view, step)
}

/// Returns the reason why the plotted run is stalled, if it is.
pub(super) fn plot_status_lines(input: &SceneInput<'_>) -> Vec<StatusLine> {
    Vec::from_iter(stall_reason(input).map(|reason| StatusLine::new(Note, reason)))
}

/// Returns the lines for a task or free play: the caption, the narration of `step`, the "Next:"
/// line, and any notes or explanation of a stall.
pub(super) fn interactive_status_lines(
    input: &SceneInput<'_>,
    run_view: &RunView<'_>,
    step: Option<&Step>,
    disclosure: Disclosure,
) -> Vec<StatusLine> {
    let run = input.run;
    let mut lines = caption_and_last_step(run_view, step);
    if disclosure.shows_notes && run.step_number() == 0 {
        lines.push(StatusLine::new(Last, FIRST_STEP_ADVICE));
    }
    if let Some(action) = input.next_action.filter(|action| may_take_step(input, action)) {
        lines.push(next_step_line(input, action, disclosure));
    }
    if let Some(explanation) = explain_stall(input) {
        lines.push(StatusLine::new(Explanation, explanation.text));
    } else if disclosure.shows_notes
        && !input.hides_notes
        && let Some(note) = most_important_note(input)
    {
        lines.push(StatusLine::new(Note, note));
    }
    if let (ScreenKind::Task { is_resumed: true, .. }, None) = (input.screen, input.next_action) {
        lines.push(StatusLine::new(Note, RESUMED_TASK_NOTE));
    }
    if input.has_started_branch {
        lines.push(StatusLine::new(Note, NEW_BRANCH_NOTE));
    }
    lines
}

/// Returns `false` if the run has reached its size limit, or if the open task doesn't allow
/// `action`. The latter happens when a student who has used up the task's deliveries selects a
/// message to read it.
fn may_take_step(input: &SceneInput<'_>, action: &Action) -> bool {
    let task = input.open_task();
    !has_hit_run_size_limit(input)
        && task.is_none_or(|task| task.allows_kind(input.run.get_or_replay(), action.kind()))
}

fn next_step_line(input: &SceneInput<'_>, action: &Action, disclosure: Disclosure) -> StatusLine {
    let (view, world) = (&input.view.with_colored_command_names(), input.run.world());
    // With the arrow keys, the user can select a message that can't be delivered.
    if let Action::Deliver(envelope) = action
        && let Err(why_undeliverable) = world.check_deliverable(envelope)
    {
        return StatusLine::new(Next, why_undeliverable.to_string());
    }
    if disclosure.shows_outcome {
        StatusLine::of_step(Next, preview_action_narration(view, input.run.state(), action))
    } else {
        StatusLine::new(Next, describe_upcoming_action(view, world, action))
    }
}

/// Returns why the run has stalled, if it has.
fn stall_reason(input: &SceneInput<'_>) -> Option<String> {
    match input.run.clock().zip(input.now) {
        Some((clock, now)) => timed_stall_reason(input.run.state(), clock, now),
        None if input.next_action.is_some() => None,
        None => untimed_stall_reason(input.run.state()),
    }
}

/// Returns why the run has stalled, and what would help. Returns `None` if the run hasn't stalled,
/// or if the screen hides stalls.
pub(crate) fn explain_stall(input: &SceneInput<'_>) -> Option<StallExplanation> {
    let run = input.run;
    if has_hit_run_size_limit(input) {
        return Some(StallExplanation::new(SIZE_LIMIT_ADVICE.to_owned(), None));
    }
    if !Disclosure::of(input).shows_progress {
        return None;
    }
    if let Some(reason) = stall_reason(input) {
        let timeout = skipped_timeout(input).map(describe_skipped_timeout);
        let repair = repair_advice(run.state(), run.clock());
        return Some(StallExplanation::new(chain!([reason], timeout, repair).join(" "), None));
    }
    if input.next_action.is_some() {
        return None;
    }
    let timeout = skipped_timeout(input);
    if let Some(timeout) = timeout
        && timeout.can_reach_quorum
    {
        return Some(explain_skipped_timeout(timeout, Remedy::Elect(timeout.leader)));
    }
    // Mention the timeout of a cut-off leader last, because it wouldn't lead to a takeover.
    explain_outdated_leader(run.world())
        .or_else(|| explain_missed_decision(run.world()))
        .or_else(|| Some(explain_skipped_timeout(timeout?, Remedy::Heal)))
}

/// Returns a timeout that stepping skips. Returns `None` in timed mode, which skips none.
fn skipped_timeout(input: &SceneInput<'_>) -> Option<SkippedTimeout> {
    if input.run.clock().is_some() {
        return None;
    }
    SkippedTimeout::find(input.run.world())
}

fn describe_skipped_timeout(timeout: SkippedTimeout) -> String {
    let SkippedTimeout { leader, rival, can_reach_quorum } = timeout;
    if can_reach_quorum {
        format!("{leader} gets no reply from {rival}, but stepping skips its timeout.")
    } else {
        format!("{leader} is cut off, and stepping skips its timeout.")
    }
}

fn explain_skipped_timeout(timeout: SkippedTimeout, remedy: Remedy) -> StallExplanation {
    StallExplanation {
        subject: Some(timeout.leader),
        ..StallExplanation::new(describe_skipped_timeout(timeout), Some(remedy))
    }
}

/// If a leader doesn't know that it has been replaced, says how to make it find out.
fn explain_outdated_leader(world: &World) -> Option<StallExplanation> {
    let leader = outdated_leaders(world).next()?.id;
    let (reason, remedy) = if world.context().options.bugs.is_empty() {
        let remedy = if can_be_rejected_after_new_command(world, leader) {
            Some(Remedy::Submit)
        } else {
            world.partition().map(|_| Remedy::Heal)
        };
        (format!("{leader} thinks it is active until a p2a is rejected."), remedy)
    } else {
        // Give no advice, because a bug may keep the leader from ever being preempted.
        (format!("{leader} thinks it is active, but a quorum has adopted a higher ballot."), None)
    };
    Some(StallExplanation { subject: Some(leader), ..StallExplanation::new(reason, remedy) })
}

/// Returns `true` if the next client's command can reach `leader` through a replica, and the leader
/// can reach an acceptor that has adopted a higher ballot.
fn can_be_rejected_after_new_command(world: &World, leader: LeaderId) -> bool {
    let Some(request) = next_client_request(world) else {
        return false;
    };
    let ballot = world.leader_state(leader).ballot_num;
    let can_relay = |replica| {
        world.can_exchange_messages(request.client, replica)
            && world.can_exchange_messages(replica, leader)
    };
    let can_reject = |acceptor| {
        world.can_exchange_messages(leader, acceptor)
            && world.promised_ballot(acceptor) > Some(ballot)
    };
    world.cluster().replicas().any(can_relay) && world.cluster().acceptors().any(can_reject)
}

/// If a replica has missed a decision, says how to make it catch up.
fn explain_missed_decision(world: &World) -> Option<StallExplanation> {
    let Some(replica) = lagging_replica(world) else {
        return Some(StallExplanation::new(missed_decision_note(world)?, Some(Remedy::Heal)));
    };
    let reason = format!("{} hasn't noticed that it missed slot {}.", replica.id, replica.slot_out);
    Some(StallExplanation::new(reason, Some(Remedy::Submit)))
}

fn has_hit_run_size_limit(input: &SceneInput<'_>) -> bool {
    let run = input.run.get_or_replay();
    run.is_full() && run.steps_ahead() == 0
}

fn most_important_note(input: &SceneInput<'_>) -> Option<String> {
    let (view, world) = (&input.view.with_colored_command_names(), input.run.world());
    note_on_last_step(input)
        .or_else(|| pending_configuration_note(view, world))
        .or_else(|| lagging_replica_note(world))
        .or_else(|| skipped_timeout_note(input))
        .or_else(|| simplification_note(input))
}

/// Says that a leader would time out, in a run that still has a next step. Unlike an ending, the
/// note doesn't say that stepping skips the timeout, because a later command may still need it.
///
/// The note appears when the leader stops getting replies, and again whenever no message is
/// deliverable. A permanent note would displace the "Next:" line.
fn skipped_timeout_note(input: &SceneInput<'_>) -> Option<String> {
    use ActionKind::{Elect, Ping, Timeout};
    let is_election_next = matches!(input.next_action?.kind(), Ping | Timeout | Elect);
    if is_election_next || !Disclosure::of(input).shows_progress {
        return None;
    }
    let timeout = skipped_timeout(input)?;
    let SkippedTimeout { leader, rival, can_reach_quorum } = timeout;
    let last_step = input.run.get_or_replay().last_step()?;
    let is_new = SkippedTimeout::find(&last_step.before.world) != Some(timeout);
    let is_idle = input.run.world().deliverable_messages().next().is_none();
    if !(is_new || is_idle) || !input.view.shows_process(leader.into()) {
        return None;
    }
    Some(if can_reach_quorum {
        let advice = Remedy::Elect(leader).advice();
        format!("{leader} gets no reply from {rival}, so it would time out. {advice}")
    } else {
        format!("{leader} would time out and start an election, but it is cut off.")
    })
}

/// Says what a real cluster would do about a slow leader, a lost ping or pong, or a command that
/// bypassed the replicas. Returns `None` on a lesson's page. Also returns `None` in free play that
/// was opened from an exercise, because the note could give away the answer.
pub(crate) fn simplification_note(input: &SceneInput<'_>) -> Option<String> {
    if !Disclosure::of(input).shows_progress {
        return None;
    }
    failure_detector_note(input).or_else(|| explain_abandoned_command(input))
}

/// Says what the latest slowdown, or the latest loss of a ping or a pong, means for a failure
/// detector. Returns `None` in timed mode, where the user can watch the failure detector itself.
///
/// The note appears right after the fault, and again when the run ends. A permanent note would
/// displace the "Next:" line.
fn failure_detector_note(input: &SceneInput<'_>) -> Option<String> {
    if input.run.clock().is_some() {
        return None;
    }
    let (run, world) = (input.run.get_or_replay(), input.run.world());
    let step_count = if input.next_action.is_some() { 1 } else { usize::MAX };
    // The leaders that sent a ping after the step being examined. For them, "would ping again" is
    // out of date.
    let mut pinged_after_step = BTreeSet::new();
    for (_, step) in run.past_steps_newest_first().take(step_count) {
        match &step.action {
            Action::Slow(machine) if would_delay_pongs(world, *machine) => {
                return Some(SLOW_LEADER_NOTE.to_owned());
            }
            Action::Drop(envelope) => {
                if let Some(leader) = leader_that_would_ping_again(world, envelope)
                    && !pinged_after_step.contains(&leader)
                {
                    return Some(format!(
                        "{leader} would ping again, and time out only if no pong arrived in time."
                    ));
                }
            }
            Action::Ping(leader) => _ = pinged_after_step.insert(*leader),
            _ => {}
        }
    }
    None
}

/// Returns `true` if `machine` hosts a slow leader that can exchange pings and pongs with another
/// leader. Returns `false` in a duel, where a preempted leader retries at once instead of pinging.
fn would_delay_pongs(world: &World, machine: Machine) -> bool {
    if world.context().options.on_preempted == OnPreempted::Rescout {
        return false;
    }
    let leaders = || world.cluster().leaders();
    let is_slow = |&leader: &LeaderId| machine.hosts(leader.into()) && world.is_slow(leader.into());
    let has_peer = |leader| {
        leaders().any(|other| other != leader && world.can_exchange_messages(leader, other))
    };
    leaders().filter(is_slow).any(has_peer)
}

/// If `lost` is a ping or a pong, returns the leader that has missed a pong as a result.
///
/// Returns `None` if that leader no longer monitors the message's ballot. Also returns `None` if
/// its next ping would go unanswered too, because the leader then does time out.
fn leader_that_would_ping_again(world: &World, lost: &Envelope) -> Option<LeaderId> {
    let (ping_sender, ballot) = match &lost.message {
        Message::Ping { ballot } => (lost.from, ballot),
        Message::Pong { ballot } => (lost.to, ballot),
        _ => return None,
    };
    let ProcessId::Leader(leader) = ping_sender else {
        return None;
    };
    let monitored = world.leader_state(leader).monitored_ballots(world.context());
    let would_get_pong = world.monitored_leader_that_replies(leader).is_some();
    (monitored.contains(ballot) && would_get_pong).then_some(leader)
}

/// If the run has ended without choosing a command that bypassed the replicas, says why nobody
/// proposes that command again.
fn explain_abandoned_command(input: &SceneInput<'_>) -> Option<String> {
    if input.next_action.is_some() {
        return None;
    }
    let steps = input.run.get_or_replay().past_steps_newest_first().map(|(_, step)| step);
    abandoned_command_note(input.view, input.run.state(), steps)
}

fn note_on_last_step(input: &SceneInput<'_>) -> Option<String> {
    let step = input.run.get_or_replay().last_step()?;
    if step.starts_election_on_preemption() {
        return Some(RETRY_AT_ONCE_NOTE.to_owned());
    }
    if step.rejects_p2a_of_unadopted_ballot() {
        return Some(MISSED_P1A_NOTE.to_owned());
    }
    let steps = input.run.get_or_replay().past_steps_newest_first().map(|(_, step)| step);
    let view = &input.view.with_colored_command_names();
    let takeover = takeover_note(view, step);
    let reproposal = reproposal_note(view, step, takeover.is_some());
    let notes = [takeover, loss_note(steps), reproposal];
    notes.into_iter().flatten().reduce(|text, next| format!("{text} {next}"))
}

fn caption_and_last_step(run_view: &RunView<'_>, step: Option<&Step>) -> Vec<StatusLine> {
    let caption = run_view.run.get_or_replay().caption().map(|text| StatusLine::new(Caption, text));
    chain(caption, step.and_then(|step| last_step_line(run_view, step))).collect()
}

fn last_step_line(run_view: &RunView<'_>, step: &Step) -> Option<StatusLine> {
    let view = &run_view.view.with_colored_command_names();
    if let Some(violation) = run_view.describe_violations_of(step).first() {
        return Some(StatusLine::new(Violation, violation));
    }
    if let Some(envelope) = step.action.envelope()
        && view.hidden_messages.contains(&envelope.message.kind())
    {
        return None;
    }
    let topic = match step.after.monitor.newly_chosen_pvalue() {
        Some(vote) if view.shows_concept(HideableConcept::Chosen) => Chosen(vote.command),
        Some(_) | None => Last,
    };
    Some(StatusLine::of_step(topic, StepNarration::of(view, step)))
}
