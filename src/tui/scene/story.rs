//! Decides what a [picture](super::picture) emphasizes, such as the field that the last step
//! changed, or the message that Space delivers next. These choices are the screen's *story*.
//!
//! Most of the differences between the pictures of different screens are decided here.
//! [Free play](crate::tui::app::Session) and tasks normally highlight the next message to be
//! delivered. A lesson's page normally highlights what its last step sent.

use itertools::{Itertools, chain};

use super::input::{SceneInput, ScreenKind};
use super::picture::PictureMode;
use super::queries::{just_sent_messages, last_step_if_reported, shown_delivery};
use super::rejection::Rejection;
use super::run_view::is_displayed;
use crate::engine::narration::Milestone;
use crate::engine::protocol::{ProcessId, Slot};
use crate::engine::sim::{Action, Envelope, Step};
use crate::engine::timeline::RunTree;
use crate::lesson::LessonFrame;
use crate::lesson::format::PagePanel;

/// What a picture emphasizes, in addition to showing the state of the cluster. The default
/// emphasizes nothing.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Story<'a> {
    /// The step whose changes the boxes mark.
    pub(super) step: Option<&'a Step>,
    /// Like `step`, but the boxes mark only the proposals that this step replaced. Only exported
    /// figures set this, because they have no `step` and mark no other changes.
    pub(super) step_for_replaced_proposals: Option<&'a Step>,
    /// The slot that `step` is about. In free play, a long list keeps this slot in sight.
    pub(super) slot: Option<Slot>,
    /// The message that the picture is about.
    pub(super) subject: Option<Subject<'a>>,
    /// The next message to be delivered.
    pub(super) next: Option<&'a Envelope>,
    /// The messages that have just been lost.
    pub(super) lost: Vec<&'a Envelope>,
    /// Whether the messages just sent are one broadcast, which a page highlights as a whole.
    pub(super) is_broadcast: bool,
    /// Who chooses the steps.
    pub(super) mode: PictureMode,
    /// Whether the user picks each message by hand, and so has to read all their labels.
    pub(super) is_choosing_messages: bool,
    /// Whether the labels of a crowd fold into dots.
    pub(super) folds_crowds: bool,
    /// Whether rejections and quorums are marked. The marks could give away the answer to a
    /// lesson's question.
    pub(super) marks_rejections_and_quorums: bool,
    /// Whether to mark a leader that has been replaced but doesn't know it yet.
    pub(super) marks_outdated_leaders: bool,
    /// Whether messages that differ only in slot and command share a label, however few they are.
    pub(super) merges_labels_across_slots: bool,
    /// Whether the messages keep their rows from step to step. Otherwise they are stacked by age.
    pub(super) keeps_label_rows: bool,
}

/// The message that a picture is about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject<'a> {
    InFlight(&'a Envelope),
    Delivered(&'a Envelope),
}

/// The messages that get a colored background.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Highlight {
    Subject,
    /// The subject at a milestone. Unlike with `Subject`, the label of the next message still has
    /// priority for room.
    MilestoneSubject,
    Broadcast,
    Next,
}

impl<'a> Story<'a> {
    pub(super) fn of(input: &SceneInput<'a>) -> Self {
        match input.screen {
            ScreenKind::FreePlay(_) => Self::interactive(input, PictureMode::FreePlay),
            ScreenKind::Task { .. } => Self::interactive(input, PictureMode::Task),
            ScreenKind::Page(frame) => Self::page(input, frame),
        }
    }

    fn interactive(input: &SceneInput<'a>, mode: PictureMode) -> Self {
        // Emphasize neither the last step nor the next message during timed autoplay. Steps come so
        // fast then that the highlights would flicker.
        let step = last_step_if_reported(input).filter(|_| !input.is_timed_autoplay());
        let next = input.next_message().filter(|_| !input.is_timed_autoplay());
        let is_choosing_messages =
            mode.is_task() || input.is_choosing_messages || input.is_selecting_message();
        Self {
            step,
            step_for_replaced_proposals: None,
            slot: None,
            subject: if input.is_animating_delivery() {
                next.map(Subject::InFlight)
            } else {
                subject_of_last_step(input)
            },
            next,
            lost: lost_messages(input, 1),
            is_broadcast: is_broadcast(input),
            mode,
            is_choosing_messages,
            // Don't fold during timed autoplay. No message is marked as next or just sent then, so
            // nearly all labels would fold.
            folds_crowds: !is_choosing_messages && !input.is_timed_autoplay(),
            marks_rejections_and_quorums: true,
            marks_outdated_leaders: match input.screen {
                ScreenKind::FreePlay(Some(page)) => !page.frame.hides_marks(),
                ScreenKind::FreePlay(None) | ScreenKind::Task { .. } | ScreenKind::Page(_) => true,
            },
            merges_labels_across_slots: true,
            keeps_label_rows: true,
        }
    }

    fn page(input: &SceneInput<'a>, frame: &LessonFrame) -> Self {
        let (step, is_question) = (last_step_if_reported(input), frame.is_exercise());
        // While a code panel shows the last step, the picture must not emphasize the next message.
        let shows_code_of_last_step = step.is_some() && frame.panels.contains(&PagePanel::Code);
        let next = input.next_message().filter(|next| {
            is_displayed(input.view, input.run.world(), next)
                && (!shows_code_of_last_step || input.is_selecting_message())
        });
        // The reader doesn't see an unreported step, such as one in a page's `setup`. Don't
        // highlight the messages from such a step if Space would deliver a different message.
        let may_mark_broadcast =
            step.is_some() || next.is_none_or(|next| just_sent_messages(input).contains(&next));
        Self {
            step,
            subject: match next {
                // A question is about what happens next.
                Some(next) if is_question => Some(Subject::InFlight(next)),
                _ => subject_of_last_step(input),
            },
            next,
            // One key press in a lesson may drop a whole broadcast, which takes one step per
            // message. Show all of those messages as lost.
            lost: lost_messages(input, usize::MAX),
            is_broadcast: may_mark_broadcast && is_broadcast(input),
            marks_rejections_and_quorums: !frame.hides_marks(),
            marks_outdated_leaders: !frame.hides_marks(),
            // Messages keep their rows during a task, and must not jump when the task is solved.
            keeps_label_rows: frame.shows_solved_task(),
            ..Self::default()
        }
    }

    /// Returns the story for the leaders' boxes below a plot. It has no last step and no next
    /// message.
    pub(super) fn of_plot() -> Self {
        Self { marks_rejections_and_quorums: true, ..Self::default() }
    }

    /// Returns the story for an exported figure, which keeps the subject and the merged labels.
    ///
    /// The only change from the last step that a figure marks is a replaced proposal (`B → A`). If
    /// `is_question` is set, the figure doesn't mark that either.
    pub(super) fn for_figure(&self, is_question: bool) -> Self {
        Self {
            step_for_replaced_proposals: self.step.filter(|_| !is_question),
            subject: self.subject,
            next: self.next.filter(|_| !self.mode.is_interactive()),
            is_broadcast: self.is_broadcast,
            marks_rejections_and_quorums: !is_question,
            marks_outdated_leaders: !is_question,
            merges_labels_across_slots: self.merges_labels_across_slots,
            ..Self::default()
        }
    }

    pub(super) fn is_at_milestone(&self) -> bool {
        self.step.and_then(Milestone::of).is_some()
    }

    /// Returns which messages to highlight.
    ///
    /// A rejection that has just been delivered has priority, unless it came too late to matter.
    /// Otherwise, a task or free play highlights the next message, except that free play highlights
    /// the subject at a [`Milestone`]. A page highlights the first of these that it has: a subject
    /// that is in flight, a new broadcast, or the next message.
    pub(super) fn highlight(&self, run: &RunTree) -> Highlight {
        let is_timely_rejection = |reply| {
            let rejection = run.last_step().and_then(|step| Rejection::in_step(step, reply));
            self.marks_rejections_and_quorums
                && rejection.is_some_and(|rejection| !rejection.is_late())
        };
        match self.subject {
            Some(Subject::Delivered(reply)) if is_timely_rejection(reply) => Highlight::Subject,
            Some(_) if self.mode.is_free_play() && self.is_at_milestone() => {
                Highlight::MilestoneSubject
            }
            _ if self.mode.is_interactive() => Highlight::Next,
            Some(Subject::InFlight(_)) => Highlight::Subject,
            _ if self.is_broadcast => Highlight::Broadcast,
            _ => Highlight::Next,
        }
    }
}

/// Returns the message in flight that the picture emphasizes. When a prompt asks for a message,
/// such as one to drop, this message is selected initially. The exception is a page that hides this
/// kind of message.
pub fn suggested_message<'a>(input: &SceneInput<'a>) -> Option<&'a Envelope> {
    let story = Story::of(input);
    match (story.highlight(input.run.get_or_replay()), story.subject) {
        (Highlight::Subject, Some(Subject::InFlight(subject))) => Some(subject),
        (Highlight::Broadcast, _) => just_sent_messages(input).first().copied(),
        (Highlight::Subject | Highlight::MilestoneSubject | Highlight::Next, _) => story.next,
    }
}

/// Returns the message that the last step delivered. If an acceptor replied to that message,
/// returns the reply instead, unless the reply isn't drawn.
fn subject_of_last_step<'a>(input: &SceneInput<'a>) -> Option<Subject<'a>> {
    let is_from_acceptor = |envelope: &Envelope| matches!(envelope.from, ProcessId::Acceptor(_));
    let delivered = shown_delivery(input)?;
    // Leave out a reply if its acceptor has no box. The reply would be drawn above the leader,
    // which is the wrong side for a message from an acceptor.
    if is_from_acceptor(delivered) && !input.view.shows_process(delivered.from) {
        return None;
    }
    // Draw a rejection for one step even on a page that hides p2b messages, because the narration
    // still says "A0 rejects".
    let is_drawn = |reply: &&Envelope| {
        reply.message.is_rejection() || is_displayed(input.view, input.run.world(), reply)
    };
    let sent = input.run.get_or_replay().last_step()?.messages_put_in_flight();
    let reply = sent.filter(|sent| is_from_acceptor(sent)).find(is_drawn);
    Some(reply.map_or(Subject::Delivered(delivered), Subject::InFlight))
}

/// Returns the messages that the last step lost. If the run ends with consecutive `drop` steps,
/// includes the messages of the last `max_drops` of those steps.
fn lost_messages<'a>(input: &SceneInput<'a>, max_drops: usize) -> Vec<&'a Envelope> {
    let Some(step) = last_step_if_reported(input) else {
        return Vec::new();
    };
    let recent_steps = input.run.get_or_replay().past_steps_newest_first().take(max_drops);
    let dropped = recent_steps.map_while(|(_, step)| match &step.action {
        Action::Drop(envelope) => Some(envelope),
        _ => None,
    });
    chain(dropped, step.lost_messages()).collect()
}

/// Returns `true` if the last step sent the same message to several receivers, and nothing else.
fn is_broadcast(input: &SceneInput<'_>) -> bool {
    let sent = just_sent_messages(input);
    let is_one_message = sent.iter().map(|envelope| &envelope.message).all_equal();
    sent.len() > 1 && is_one_message && !input.is_animating_delivery()
}
