//! Decides how the [picture](super::picture) shows each message. There are four stages:
//!
//! 1. `list_messages` collects the messages to draw.
//! 2. `merge_labels_across_slots` lets messages that differ only in slot and command share a label.
//! 3. `prominence` decides how much each message stands out.
//! 4. `fold_crowds` turns some labels at the acceptors into dots, so that the rest are easy to
//!    read.

use itertools::{Itertools, chain};
use rustc_hash::{FxHashMap, FxHashSet};

use super::input::SceneInput;
use super::picture::{MessageState, MessageView, Prominence};
use super::rejection::Rejection;
use super::run_view::is_displayed;
use super::story::{Highlight, Story, Subject};
use crate::engine::protocol::{Ballot, Message, Phase, PhaseRequest, ProcessId};
use crate::engine::sim::{Envelope, Step};
use crate::engine::timeline::{Bundle, RunTree, anchor_in_flight};
use crate::lesson::ShownRun;

/// A page or a figure gives each message of a [`Bundle`] its own label only up to this many
/// messages. More would be unreadable, and would take very long to lay out.
const MAX_LABELS_PER_BUNDLE: usize = 20;

/// Returns the messages to draw. `story` determines which of them are emphasized.
pub(super) fn message_views<'a>(input: &SceneInput<'a>, story: &Story<'a>) -> Vec<MessageView<'a>> {
    let run = match input.run {
        ShownRun::Recorded(run) => run,
        // Draw no messages below a plot, because there are too many to follow.
        ShownRun::Plotted(_) => return Vec::new(),
    };
    let max_labels = if story.merges_labels_across_slots { 1 } else { MAX_LABELS_PER_BUNDLE };
    let mut messages = merge_labels_across_slots(list_messages(run, input, story), run, max_labels);
    let highlight = story.highlight(run);
    for message in messages.iter_mut().filter(|message| message.has_own_label()) {
        message.prominence = prominence(message, input, story, highlight);
    }
    if story.folds_crowds {
        fold_crowds(&mut messages, story, run.label_rows().is_crowded());
    }
    messages
}

/// Returns `true` if the picture for `input` folds some messages of a crowd into dots.
pub(crate) fn has_folded_crowd(input: &SceneInput<'_>) -> bool {
    message_views(input, &Story::of(input)).iter().any(MessageView::is_folded_in_crowd)
}

/// Returns the messages in flight, oldest first, then the lost ones, and last the delivered one.
fn list_messages<'a>(
    run: &'a RunTree,
    input: &SceneInput<'a>,
    story: &Story<'a>,
) -> Vec<MessageView<'a>> {
    let world = run.world();
    // Find all duplicates in one pass. With many messages in flight, that is much faster than
    // looking up each message.
    let copies = world.network().messages_with_copy_counts();
    let duplicates: FxHashMap<_, _> = copies.filter(|(_, copies)| *copies > 1).collect();
    let rejection = |envelope, state| match state {
        MessageState::JustDelivered => Rejection::in_step(run.last_step()?, envelope),
        _ => Rejection::in_flight(world, envelope),
    };
    let base_view = |envelope, state| MessageView {
        envelope,
        state,
        prominence: Prominence::Waiting,
        copies: 0,
        merged_slots: Vec::new(),
        newly_merged_message: None,
        is_just_sent: false,
        is_next: false,
        is_subject_of_picture: state == MessageState::JustDelivered,
        rejection: rejection(envelope, state).filter(|_| story.marks_rejections_and_quorums),
        digit: None,
        assigned_row: None,
        time_to_arrival: None,
    };

    let in_flight = run.messages_in_flight().map(|sent| {
        let envelope = sent.envelope;
        let state = MessageState::in_flight(world, envelope);
        let arrival = run.clock().and_then(|clock| clock.arrival_time(envelope));
        let digit = run.digits().of(envelope);
        MessageView {
            copies: duplicates.get(envelope).copied().unwrap_or(1),
            is_just_sent: sent.sent_at_step == run.step_number() && !input.is_timed_autoplay(),
            is_next: story.next == Some(envelope),
            is_subject_of_picture: story.subject == Some(Subject::InFlight(envelope)),
            digit: digit.filter(|_| story.keeps_label_rows || input.is_selecting_message()),
            assigned_row: digit
                .filter(|_| story.keeps_label_rows)
                .and_then(|digit| run.label_rows().of(digit)),
            time_to_arrival: arrival.zip(input.now).map(|(at, now)| at.saturating_sub(now)),
            ..base_view(envelope, state)
        }
    });
    let lost = story.lost.iter().map(|lost| base_view(lost, MessageState::JustLost));
    let delivered = match story.subject {
        Some(Subject::Delivered(envelope)) => {
            Some(base_view(envelope, MessageState::JustDelivered))
        }
        _ => None,
    };
    chain(in_flight, lost)
        .filter(|message| {
            message.is_subject_of_picture || is_displayed(input.view, world, message.envelope)
        })
        .chain(delivered)
        .collect()
}

/// Gives a shared label, such as `p2a(0.1) slots 1–3`, to each [`Bundle`] that has more than
/// `max_labels` messages. A bundle's messages differ only in slot and command, and are merged into
/// the label of the oldest one.
fn merge_labels_across_slots<'a>(
    messages: Vec<MessageView<'a>>,
    run: &RunTree,
    max_labels: usize,
) -> Vec<MessageView<'a>> {
    let step = run.last_step();
    let mut sizes = FxHashMap::<_, usize>::default();
    for bundle in messages.iter().filter_map(|message| Bundle::of(message.envelope)) {
        *sizes.entry(bundle).or_default() += 1;
    }
    let mut merged: Vec<MessageView<'a>> = Vec::new();
    let (mut label_indices, mut seen_slots) = (FxHashMap::default(), FxHashSet::default());
    for mut message in messages {
        let slot = message.envelope.message.slot();
        // Don't merge a duplicated message, or a second message for the same slot. A shared label
        // lists only slots, so it can show neither "×2" nor two commands for one slot.
        if let Some(bundle) = Bundle::of(message.envelope)
            && sizes[&bundle] > max_labels
            && message.copies <= 1
            && !step.is_some_and(|step| {
                message.is_just_sent && overrides_proposal(step, message.envelope)
            })
            && seen_slots.insert((bundle, message.state, slot))
        {
            let index = *label_indices
                .entry((bundle, message.state, message.rejection))
                .or_insert(merged.len());
            let needs_own_label = run.digits().of(message.envelope).is_some() || message.is_next;
            if let Some(oldest) = merged.get_mut(index).filter(|_| !needs_own_label) {
                message.prominence = Prominence::Merged;
                oldest.merged_slots.extend(slot);
                oldest.is_subject_of_picture |= std::mem::take(&mut message.is_subject_of_picture);
                if message.is_just_sent && !oldest.is_just_sent {
                    oldest.is_just_sent = true;
                    oldest.newly_merged_message = Some(message.envelope);
                }
            }
        }
        merged.push(message);
    }
    merged
}

/// Returns `true` if `envelope` is a p2a whose command replaced the leader's own proposal in
/// `step`. That replacement is the key moment of Paxos, so such a message keeps its own label.
fn overrides_proposal(step: &Step, envelope: &Envelope) -> bool {
    let (ProcessId::Leader(id), Message::P2a { pvalue }) = (envelope.from, &envelope.message)
    else {
        return false;
    };
    let proposals = &step.before.world.leader_state(id).proposals;
    proposals.get(&pvalue.slot).is_some_and(|own_command| *own_command != pvalue.command)
}

/// Returns the highest prominence that applies to `message`.
fn prominence(
    message: &MessageView<'_>,
    input: &SceneInput<'_>,
    story: &Story<'_>,
    highlight: Highlight,
) -> Prominence {
    let is_highlight_candidate = match highlight {
        Highlight::Subject | Highlight::MilestoneSubject => message.is_subject_of_picture,
        Highlight::Broadcast => message.is_just_sent,
        Highlight::Next => message.is_next && !message.is_held(),
    };
    // Highlight nothing while the user is selecting a message, because that would compete with the
    // selection. Don't highlight a message from a crashed sender either, because that would make
    // the sender look alive.
    let is_highlighted = is_highlight_candidate
        && !input.is_selecting_message()
        && input.run.world().is_up(message.envelope.from);
    match message.state {
        _ if message.is_next && input.is_selecting_message() => Prominence::Selected,
        _ if is_highlighted && highlight == Highlight::MilestoneSubject && !message.is_next => {
            Prominence::MilestoneSubject
        }
        _ if is_highlighted => Prominence::Highlighted,
        _ if message.is_next => Prominence::Next,
        MessageState::JustDelivered if !story.mode.is_interactive() || story.is_at_milestone() => {
            Prominence::ImportantDelivery
        }
        MessageState::JustDelivered if story.is_choosing_messages => Prominence::DeliveredByUser,
        MessageState::JustDelivered | MessageState::JustLost => Prominence::Recent,
        MessageState::LinkCut | MessageState::ReceiverDown if story.mode.is_interactive() => {
            Prominence::Folded
        }
        // Treat a new message without a digit as `Waiting`. As `Recent`, it could displace the
        // label of a message that has a digit.
        _ if message.is_just_sent && message.digit.is_none() && story.mode.is_interactive() => {
            Prominence::Waiting
        }
        _ if message.is_just_sent => Prominence::Recent,
        MessageState::LinkCut | MessageState::ReceiverDown => Prominence::Held,
        MessageState::Deliverable => Prominence::Waiting,
    }
}

/// Folds the less relevant messages at each acceptor that has a crowd.
///
/// If `has_too_many_messages` is set, every acceptor has a crowd. Otherwise crowds exist only while
/// a ballot and phase are [in focus](phase_in_focus). In that case, an acceptor has a crowd if one
/// of its messages is not in focus, or if it has both a request and a reply.
///
/// *Narrated* messages never fold. They are the messages that the last step sent and, usually, the
/// next message. The next message doesn't count as narrated if [`has_milestone_caused_broadcast`]
/// or [`would_late_rejection_hide_requests`] returns `true`.
///
/// An acceptor without a narrated message keeps the label of one message that is in focus. If there
/// is no focus, the acceptor keeps a label only if it has a single message.
fn fold_crowds(messages: &mut [MessageView<'_>], story: &Story<'_>, has_too_many_messages: bool) {
    let narrates_next = !has_milestone_caused_broadcast(messages, story)
        && !would_late_rejection_hide_requests(messages);
    let is_narrated =
        |message: &MessageView<'_>| message.is_just_sent || message.is_next && narrates_next;
    let focus = phase_in_focus(messages, story, is_narrated);
    let is_leftover =
        |message: &MessageView<'_>| focus.is_some() && ballot_and_phase(message.envelope) != focus;
    let next = messages.iter().find(|message| message.is_next);
    let next_slot = next.and_then(|next| next.envelope.message.slot());
    // A reply that has just been delivered still counts among its acceptor's messages. Otherwise a
    // request at that acceptor would get its label back, and the reply's dashed wire would have to
    // be routed around that label.
    let members = messages.iter_mut().filter(|message| {
        let is_at_acceptor = matches!(anchor_in_flight(message.envelope), ProcessId::Acceptor(_));
        let has_arrived =
            message.is_just_delivered() && !is_request(message) && !is_leftover(message);
        is_at_acceptor && message.has_own_label() && (message.is_deliverable() || has_arrived)
    });
    let stacks = members.into_group_map_by(|message| anchor_in_flight(message.envelope));
    for mut stack in stacks.into_values() {
        let has_both_directions = !stack.iter().map(|message| is_request(message)).all_equal();
        let is_crowd = has_too_many_messages
            || stack.iter().any(|message| is_leftover(message))
            || focus.is_some() && has_both_directions;
        if !is_crowd {
            continue;
        }
        let never_folds =
            |message: &MessageView<'_>| is_narrated(message) || message.is_just_delivered();
        stack.sort_by_key(|message| {
            (
                !never_folds(message),
                is_leftover(message),
                message.envelope.message.slot() != next_slot,
            )
        });
        let keeps_first = if focus.is_some() { !is_leftover(stack[0]) } else { stack.len() == 1 };
        for (index, message) in stack.into_iter().enumerate() {
            // Clear the assigned row, so that the few remaining labels move to the first rows. That
            // leaves the other rows for wires and dots.
            message.assigned_row = None;
            let keeps_label = never_folds(message) || index == 0 && keeps_first;
            if !keeps_label {
                message.prominence = Prominence::Folded;
            }
        }
    }
}

/// Returns `true` if the last step is a milestone, and its delivery made a leader send new
/// requests. That happens when a leader wins an election, or is preempted and retries at once.
///
/// The picture is then about the new requests. If the next message is left over from an earlier
/// phase, its label would only obstruct their wires.
fn has_milestone_caused_broadcast(messages: &[MessageView<'_>], story: &Story<'_>) -> bool {
    matches!(story.subject, Some(Subject::Delivered(_)))
        && messages.iter().any(|message| message.is_just_sent && is_request(message))
        && story.is_at_milestone()
}

/// Returns `true` if the next message is a late rejection, and some request is still waiting. The
/// leader will ignore the rejection, so the requests matter more.
fn would_late_rejection_hide_requests(messages: &[MessageView<'_>]) -> bool {
    messages.iter().any(|message| message.is_next && message.is_late_rejection())
        && messages.iter().any(|message| message.is_deliverable() && is_request(message))
}

const fn is_request(message: &MessageView<'_>) -> bool {
    matches!(message.envelope.to, ProcessId::Acceptor(_))
}

/// Returns the ballot and phase that are *in focus*. In a crowd, messages of that ballot and phase
/// may keep their labels.
///
/// The focus comes from the narrated messages that can be delivered. If none of them belongs to a
/// phase, it comes from the message that has just caused a milestone. Failing that, it is the
/// highest ballot and phase among the deliverable messages.
///
/// Returns `None` if the narrated messages differ in ballot or phase, as when L1 starts an election
/// while a `p1a` from L0 is next. The narration is then about both.
fn phase_in_focus(
    messages: &[MessageView<'_>],
    story: &Story<'_>,
    is_narrated: impl Fn(&MessageView<'_>) -> bool,
) -> Option<(Ballot, Phase)> {
    let phase_of = |message: &MessageView<'_>| ballot_and_phase(message.envelope);
    let waiting = messages.iter().filter(|message| message.is_deliverable());
    let narrated = waiting.clone().filter(|message| is_narrated(message));
    match narrated.filter_map(phase_of).all_equal_value() {
        Ok(shared) => Some(shared),
        Err(Some(_)) => None,
        Err(None) => {
            let milestone = story.step.filter(|_| story.is_at_milestone());
            let of_milestone = milestone.and_then(|step| ballot_and_phase(step.action.envelope()?));
            of_milestone.or_else(|| waiting.filter_map(phase_of).max())
        }
    }
}

fn ballot_and_phase(envelope: &Envelope) -> Option<(Ballot, Phase)> {
    Some(match envelope.message.request_made_or_answered()? {
        PhaseRequest::P1a(ballot) => (ballot, Phase::One),
        PhaseRequest::P2a(pvalue) => (pvalue.ballot, Phase::Two),
    })
}
