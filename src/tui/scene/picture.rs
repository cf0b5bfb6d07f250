//! The *picture* is a description of the cluster as it should be drawn. It is the only input that
//! the widgets in `widgets::cluster` get about the run. This module also defines the terms for the
//! parts of a picture:
//!
//! ```text
//! ╭ Leader L0 ───────────────────╮                 a box (ProcessBox)
//! ╰──────────────────────────────╯
//!               ▲                                  a wire
//!     1▲ A0→L0 p2b(0.0, 1) next   5▾ L0 p1a(0.0)   two labels (MessageView)
//!               ┃                 +●●              two dots
//! ╭ Acceptor A0 ─────────────╮  ╭ Acceptor A1 ─╮
//! ```
//!
//! - A *box* shows the name and the variables of one process.
//! - A *label* is the text of a message. It is normally drawn beside the box of the message's
//!   [anchor](crate::engine::timeline::anchor_in_flight), and may start with the
//!   [digit](crate::engine::timeline::Digits) that delivers the message.
//! - A *tag* is a word or two at the end of a label, such as "next" or "delivered".
//! - A *dot* is drawn instead of a label that doesn't fit or that would distract.
//! - A *wire* is a line from a message's sender to its receiver. It is drawn only if there is room.
//! - The *subject* is the message that the picture is about. It is usually the message that the
//!   last step delivered or, if an acceptor replied to that message, the reply.
//! - A *held* message is in flight but can't be delivered, because its link is cut or its receiver
//!   is down.
//! - To *fold* a message is to draw it as a dot on a screen of any size, even if its label would
//!   fit.
//! - A *crowd* is a group of messages at one acceptor that would be confusing if each had a label.
//!   That is the case if too many messages are in flight, if some are left over from another ballot
//!   or phase, or if the group has both a request and a reply.
//!
//! In [free play](crate::tui::app::Session), the picture keeps the labels of the most relevant
//! messages in a crowd, and folds the others. Crowds don't fold while the user is choosing by hand
//! which messages to deliver, or after the user has unfolded them with an arrow key.

use std::time::Duration;

use super::box_contents::{Tally, VisibleField};
pub use super::rejection::Rejection;
use crate::engine::protocol::{
    Ballot, Cluster, CommandId, Op, OpResult, ProcessId, QuorumTally, Slot,
};
use crate::engine::sim::{Envelope, FailureDetector, Notation, ProcessField, World};
use crate::engine::timeline::anchor_in_flight;

/// The cluster as it is drawn.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct ClusterPicture<'a> {
    /// The number of processes in each role, including those that are hidden.
    pub cluster: Cluster,
    /// How ballots, commands and messages are written.
    pub notation: Notation,
    /// The replicas, leaders and acceptors that have a box.
    pub nodes: Vec<ProcessBox>,
    /// The clients that are drawn if there is room.
    pub clients: Vec<ClientView<'a>>,
    /// The sides of a partition, from left to right. An unpartitioned cluster has one side.
    pub sides: Vec<SideView>,
    /// The links that are cut, in words.
    pub cut_links: Option<String>,
    /// The messages to draw. Those in flight come first, from oldest to newest. They are followed
    /// by the messages that were just lost, and then by the message that was just delivered.
    pub messages: Vec<MessageView<'a>>,
    /// Whether the labels begin with their digits.
    pub shows_digits: bool,
    /// The animation, or `None` if the picture is still.
    pub motion: Option<Motion<'a>>,
    /// Whether the user is picking a node or a message.
    pub has_selection: bool,
    /// Whether the picture belongs to a page, a task or free play.
    pub mode: PictureMode,
    /// Whether the page has a question or a task. The layout then tries to make room for the labels
    /// of the deliverable messages, which the student has to read.
    pub is_on_exercise_page: bool,
    /// Whether each row of boxes gets a caption that explains its role. A new sandbox has these
    /// captions.
    pub explains_roles: bool,
    /// Whether the picture includes details, such as the clients' operations. If room is short,
    /// such a picture may leave out minor fields and the clients' boxes.
    pub shows_details: bool,
    /// The pictures that a lesson's page goes through, one for each of the frame's
    /// [runs](crate::lesson::LessonFrame::runs_for_layout). The layout makes room for all of these
    /// pictures, so that no box moves from step to step. Empty in the sandbox.
    pub pictures_of_all_page_steps: Vec<Self>,
    /// Whether garbage collection is on.
    pub collects_garbage: bool,
    /// Whether the option `on_preempted` is `rescout`, which makes the leaders duel.
    pub is_duel: bool,
    /// Whether crowds fold. They do in free play, except during timed autoplay, while the user is
    /// choosing messages by hand, and after the user has unfolded them.
    pub folds_crowds: bool,
    /// Whether autoplay is running in timed mode. No wires are drawn then, because they would
    /// flicker.
    pub(super) is_timed_autoplay: bool,
}

/// Who chooses the steps of the run that a picture shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PictureMode {
    /// The steps are fixed, as on a lesson's page or in an exported figure.
    #[default]
    Scripted,
    /// A student chooses among the steps that a task allows.
    Task,
    /// The user may take any step, as in the sandbox. Messages can then appear beside any box.
    FreePlay,
}

impl PictureMode {
    /// Returns `true` if the user chooses the steps.
    pub const fn is_interactive(self) -> bool {
        matches!(self, Self::Task | Self::FreePlay)
    }

    /// Returns `true` while a student works on a task.
    pub const fn is_task(self) -> bool {
        matches!(self, Self::Task)
    }

    /// Returns `true` if no page or task limits the steps.
    pub const fn is_free_play(self) -> bool {
        matches!(self, Self::FreePlay)
    }
}

impl ClusterPicture<'_> {
    /// Returns `true` if several messages share one label.
    pub fn has_shared_label(&self) -> bool {
        self.messages.iter().any(|message| !message.has_own_label())
    }

    /// Returns `true` if some deliverable messages are drawn as dots because they are in a crowd.
    pub fn has_crowd_drawn_as_dots(&self) -> bool {
        self.messages.iter().any(MessageView::is_folded_in_crowd)
    }

    /// Returns the box of `process`, if it has one.
    pub fn node(&self, process: ProcessId) -> Option<&ProcessBox> {
        self.nodes.iter().find(|node| node.name.process == process)
    }

    /// Returns `true` if any box shows `field`.
    pub fn shows_field(&self, field: ProcessField) -> bool {
        self.nodes.iter().flat_map(|node| &node.fields).any(|visible| visible.field == field)
    }
}

/// The name of a process, and whether the open prompt offers that process as a target.
#[derive(Clone, Copy)]
pub struct NameView {
    /// The process.
    pub process: ProcessId,
    /// Whether it is a valid target.
    pub is_candidate: bool,
    /// Whether Enter would confirm it.
    pub is_selected: bool,
}

/// The status of a [lagging](ProcessBox::is_lagging) acceptor, from longest to shortest.
pub(crate) const LAGGING_WORDINGS: [&str; 2] = ["messages are delayed", "lagging"];

/// The box of a replica, a leader or an acceptor.
pub struct ProcessBox {
    /// Its name.
    pub name: NameView,
    /// Its status in a word.
    pub badge: Option<NodeBadge>,
    /// The ballot that an acceptor has adopted.
    pub adopted_ballot: Option<Ballot>,
    /// The ballot whose color is the title's background.
    pub ballot_that_colors_title: Option<Ballot>,
    /// Its variables, with the last entries of each list.
    pub fields: Vec<VisibleField>,
    /// Whether a list with no room for `+4 more` writes `…` instead of `+4`.
    pub shortens_more_to_ellipsis: bool,
    /// The fields that the last step changed, the most important first. The first of them that fits
    /// in the box is drawn in reverse video.
    ///
    /// It is `None` if the box marks no changes, for example because this process didn't act.
    pub changed_fields: Option<Vec<ProcessField>>,
    /// The pvalue that has just become chosen, if this acceptor voted for it. Holds the pvalue's
    /// text, as written in `accepted`, and its command.
    pub vote_for_newly_chosen: Option<(String, CommandId)>,
    /// The process's status, such as `waiting for slot 2`, in several versions from longest to
    /// shortest.
    pub status_wordings: Vec<String>,
    /// Whether the box says that this acceptor's messages are delayed. Such a box has no badge and
    /// no other status.
    pub is_lagging: bool,
    /// The replies that a leader is counting.
    pub tally: Option<Tally>,
    /// A passive leader's failure detector, and the virtual time until it expires.
    pub election_countdown: Option<(FailureDetector, Duration)>,
    /// If the process has crashed, the fields that are on its disk and the fields that it has lost.
    /// Both lists may include fields that the view hides.
    pub stored_and_lost_fields: Option<(Vec<ProcessField>, Vec<ProcessField>)>,
}

/// A one-word status badge for a node's title.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeBadge {
    /// The node is down.
    Crashed,
    /// The node's messages are slow.
    Slow,
    /// The replica has a decision for a slot on which the replicas disagree (invariant R1).
    Conflict,
    /// The leader believes that its ballot is adopted.
    Active,
    /// The leader believes that it is active, although a quorum has adopted a higher ballot.
    Outdated,
    /// The leader's scout is waiting for promises.
    Scouting,
    /// The leader has heard of a higher ballot, and is passive.
    Preempted,
    /// The acceptor has not been part of any configuration.
    Standby,
    /// A reconfiguration has replaced the acceptor.
    Retired,
}

/// A client.
pub struct ClientView<'a> {
    /// Its name.
    pub name: NameView,
    /// Whether it is running.
    pub is_up: bool,
    /// Its latest command, if it has submitted any.
    pub command: Option<(CommandId, &'a Op)>,
    /// The response to that command, once it has arrived.
    pub response: Option<&'a OpResult>,
    /// How long it has waited for the response, in timed mode.
    pub time_waited: Option<Duration>,
}

/// One side of a partition.
pub struct SideView {
    /// Its processes, including those that are hidden.
    pub processes: Vec<ProcessId>,
    /// Whether it has the most machines. In a tie, only one side counts as the largest.
    pub is_largest: bool,
    /// The phase 1 and phase 2 quorums, counting only the running acceptors on this side. It is
    /// `None` if the screen hides quorums.
    pub quorums: Option<[QuorumTally; 2]>,
}

/// A message to draw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageView<'a> {
    /// The message with its sender and receiver.
    pub envelope: &'a Envelope,
    /// Whether it is in flight, and whether it can be delivered.
    pub state: MessageState,
    /// How much it stands out.
    pub prominence: Prominence,
    /// How many copies of it are in flight.
    pub copies: u32,
    /// The slots of the messages that have been merged into its label.
    pub merged_slots: Vec<Slot>,
    /// A message that the last step sent, if it has been merged into this older message's label.
    pub newly_merged_message: Option<&'a Envelope>,
    /// Whether the last step sent this message or a message that is merged into its label.
    pub is_just_sent: bool,
    /// Whether it is the next message to be delivered.
    pub is_next: bool,
    /// Whether it is the subject of the picture.
    pub is_subject_of_picture: bool,
    /// How it is marked as a rejection. `None` if it isn't a rejection, or if the screen hides
    /// those marks.
    pub rejection: Option<Rejection>,
    /// The digit key that delivers it.
    pub digit: Option<u8>,
    /// The row of its label among the labels at the same anchor, or `None` if it has no fixed row.
    /// The row stays the same from step to step. It is an index into
    /// `LaneColumn::rows_in_filling_order`.
    pub assigned_row: Option<u8>,
    /// The virtual time until it arrives, in timed mode.
    pub time_to_arrival: Option<Duration>,
}

/// The state of a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MessageState {
    /// It can be delivered.
    Deliverable,
    /// Its link is cut, so it waits at its sender.
    LinkCut,
    /// Its receiver has crashed.
    ReceiverDown,
    /// The last step delivered it.
    JustDelivered,
    /// The last step dropped it, or sent it over a cut link or to a crashed node.
    JustLost,
}

impl MessageState {
    /// Returns the state of `envelope`, which is in flight in `world`.
    pub(super) fn in_flight(world: &World, envelope: &Envelope) -> Self {
        if !world.is_link_intact(envelope.from, envelope.to) {
            Self::LinkCut
        } else if !world.is_up(envelope.to) {
            Self::ReceiverDown
        } else {
            Self::Deliverable
        }
    }

    /// Returns the sender and the receiver of `envelope`, with the anchor first.
    ///
    /// Unlike [`anchor_in_flight`], this takes the state into account. A delivered message is
    /// anchored at its receiver, and a message whose link is cut is anchored at its sender.
    pub fn anchor_and_other_end(self, envelope: &Envelope) -> [ProcessId; 2] {
        let Envelope { from, to, .. } = *envelope;
        let anchor = match self {
            Self::JustDelivered => to,
            Self::LinkCut => from,
            Self::Deliverable | Self::ReceiverDown | Self::JustLost => anchor_in_flight(envelope),
        };
        if anchor == to { [to, from] } else { [from, to] }
    }
}

impl MessageView<'_> {
    /// Returns `true` unless the message has been merged into the label of another.
    pub const fn has_own_label(&self) -> bool {
        !matches!(self.prominence, Prominence::Merged)
    }

    /// Returns `true` if the message is folded because it is in a crowd, not because it is held.
    pub(super) const fn is_folded_in_crowd(&self) -> bool {
        self.is_deliverable() && matches!(self.prominence, Prominence::Folded)
    }

    /// Returns `true` if the message is marked as a rejection.
    pub const fn is_rejection(&self) -> bool {
        self.rejection.is_some()
    }

    /// Returns `true` if the message is marked as a rejection that comes too late to preempt.
    pub fn is_late_rejection(&self) -> bool {
        self.rejection.is_some_and(Rejection::is_late)
    }

    /// Returns `true` if the message can be delivered now.
    pub const fn is_deliverable(&self) -> bool {
        matches!(self.state, MessageState::Deliverable)
    }

    /// Returns `true` if the last step delivered the message.
    pub const fn is_just_delivered(&self) -> bool {
        matches!(self.state, MessageState::JustDelivered)
    }

    /// Returns `true` if the last step lost the message.
    pub const fn is_just_lost(&self) -> bool {
        matches!(self.state, MessageState::JustLost)
    }

    /// Returns `true` if the message is in flight, but can't be delivered.
    pub const fn is_held(&self) -> bool {
        matches!(self.state, MessageState::LinkCut | MessageState::ReceiverDown)
    }

    /// Returns `true` unless the last step removed the message from the network.
    pub const fn is_in_flight(&self) -> bool {
        self.is_deliverable() || self.is_held()
    }
}

/// How much a message stands out. If there isn't room for all labels, an earlier variant takes
/// priority. Within a variant, messages that have an assigned row and a digit come first, and then
/// older messages.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Prominence {
    /// The user has selected it. It is in reverse video.
    Selected,
    /// The picture draws attention to it with a colored background and a heavy wire.
    Highlighted,
    /// It is the next message to be delivered.
    Next,
    /// It is the subject at a [milestone](crate::engine::narration::Milestone) in free play, such
    /// as the p1b that has won an election. It takes the colored background from the next message.
    /// But if room is short, the next message's label still has priority.
    MilestoneSubject,
    /// The last step delivered it, and that step is either scripted or a milestone, such as a
    /// decision. Its label has priority over the labels of ordinary waiting messages, unless there
    /// is only one row for labels.
    ImportantDelivery,
    /// The user chose it by hand and has just delivered it. Other labels may move to make room for
    /// its label, but none of them is reduced to a dot.
    DeliveredByUser,
    /// The last step sent, delivered or lost it.
    Recent,
    /// It waits to be delivered.
    Waiting,
    /// It can't be delivered. It is gray.
    Held,
    /// It is drawn as a dot on a screen of any size, because its label would distract. This applies
    /// to messages in a crowd, and to held messages in a task or in free play.
    Folded,
    /// It is part of the label of an older message.
    Merged,
}

/// How a wire is drawn. Where wires overlap, the earlier variant wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Stroke {
    /// `╏` The message that has just been delivered.
    Dashed,
    /// `┃` A deliverable message that is selected, highlighted or the subject of the picture.
    Heavy,
    /// `│` Any other message that can be delivered.
    Thin,
}

/// How far the animation of a step has come. `progress` runs from 0.0 to 1.0.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Motion<'a> {
    /// A message is on its way to its receiver, which is still drawn in its old state.
    ArrivingAtReceiver {
        /// The message that the step delivers.
        envelope: &'a Envelope,
        /// The fraction of the way from its waiting position to its receiver.
        progress: f32,
    },
    /// The messages that the last step sent are leaving their sender.
    LeavingSender {
        /// The fraction of the way from the sender to their waiting positions.
        progress: f32,
    },
}
