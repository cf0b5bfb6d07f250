//! The policy of each kind of screen: what it shows, what it withholds and what it emphasizes.

use std::collections::BTreeSet;

use itertools::{Itertools, chain};

use super::history::{RunHistory, Secret};
use super::moment::Moment;
use super::picture::{Emphasis, Picture, RowPriority, Tag, WireRole};
use super::rows::is_crowded;
use super::status_lines::{Commentary, interactive_lines, page_lines};
use super::{Illustration, NarrationStyle, Scene, TextPlacement};
use crate::lesson::LessonFrame;
use crate::narration::HideableConcept::Details;
use crate::narration::pseudocode::{ExecutedLine, executed_handlers, upcoming_handler};
use crate::narration::{SafetyStatus, ViewOptions};
use crate::protocol::{Message, MessageKind, ProcessId, Replica, Slot};
use crate::sim::ProcessField::{Decisions, Log};
use crate::sim::{Action, Envelope, ProcessField, Progress, Step};
use crate::syntax::{LessonTrack, PageKind, PagePanel};

/// The page of a lesson on which an experiment began.
#[derive(Clone, Copy)]
pub struct SourcePage<'a> {
    /// The frame at which the user left the script.
    pub frame: &'a LessonFrame,
    /// Whether the experiment is still drawn like that frame.
    pub keeps_picture: bool,
    /// Whether the experiment has yet to take a step.
    pub is_at_start: bool,
}

impl<'a> Scene<'a> {
    /// Returns the scene of a sandbox, or of an experiment on `page`.
    pub fn free_play(moment: &Moment<'a>, page: Option<SourcePage<'a>>) -> Self {
        let run = moment.run;
        let kept = page.filter(|page| page.keeps_picture);
        let is_simplified = kept.is_none() && !moment.view.shows_concept(Details);
        // A page's set-up is no more news in another cluster than it was on the page.
        let is_setup = kept.is_some_and(|page| {
            let is_same_step = run.last_action() == page.frame.run.last_action();
            page.is_at_start && is_same_step && !page.frame.narrates_last_step
        });
        // "Stuck", or who is in charge, could be the answer to the page's question.
        let judges_progress = !page.is_some_and(|page| page.frame.is_exercise());

        let step = run.last_step().filter(|_| !is_setup);
        let commentary = Commentary {
            outcome: moment.wants_outcome,
            stalls: judges_progress,
            notes: !is_simplified,
        };
        let mut scene = Self::interactive(moment, step, is_simplified, commentary);
        let is_watching = !moment.wants_labels && !moment.is_clock_running();
        if is_watching && is_crowded(run) {
            scene.picture.fold_crowd();
        }
        scene.fills_screen = kept.is_none() && !is_simplified;
        if judges_progress {
            scene.progress = Some(Progress::of(run.state(), run.clock()));
            scene.picture.mark_outdated_leaders(moment);
        }
        if let Some(page) = kept {
            scene.picture.spacing = RowPriority::Compact;
            scene.illustration = illustration(moment, page.frame);
            scene.add_panels(page.frame, step);
            scene.text = Some(scene.alone_or(TextPlacement::Blank));
            scene.shows_log = scene.slot_strip.is_none() && needs_log_grid(moment);
        } else if scene.votes.is_some()
            && let Some(slot) = slot_at_stake(moment)
        {
            // The grid has its own room here, so it stays on that slot even before the first vote.
            scene.votes = scene.history.votes(slot);
        }
        scene
    }

    /// Returns the scene of an open task. Only a learner who `has_had_help` is told what a step
    /// will lead to.
    pub fn task(moment: &Moment<'a>, frame: &LessonFrame, has_had_help: bool) -> Self {
        let is_setup = moment.run.step_number() == frame.run.step_number();
        let is_hidden = is_setup && frame.page_spec().hides_last_step;
        let step = moment.run.last_step().filter(|_| !is_hidden);
        let is_simplified = !moment.view.shows_concept(Details);
        let commentary = Commentary {
            outcome: has_had_help,
            stalls: false,
            notes: has_had_help && !is_simplified,
        };
        let mut scene = Self::interactive(moment, step, is_simplified, commentary);
        scene.history.secret = (!has_had_help).then_some(Secret::Solution);
        scene.add_panels(frame, step);
        scene.text = Some(scene.alone_or(TextPlacement::Below));
        scene
    }

    /// Returns the scene of `frame` as a page to read, on screen or in a handout.
    pub fn page(moment: &Moment<'a>, frame: &'a LessonFrame) -> Self {
        // While a message is arriving, the step before it may belong to another page.
        let has_step = frame.narrates_last_step && !moment.is_before_arrival();
        let mut step = moment.run.last_step().filter(|_| has_step);
        // The code and the picture must be about the same message.
        let mut pictured = moment.clone();
        if frame.panels.contains(&PagePanel::Code) {
            let is_before_actions = moment.run.step_number() < frame.first_step;
            step = step.filter(|_| !is_before_actions || moment.next_action.is_none());
            pictured.next_action = moment.next_action.filter(|_| step.is_none());
        }
        let mut scene = Self::new(moment, page_picture(&pictured, step, frame.is_exercise()));
        scene.add_panels(frame, step);
        scene.history.secret = frame.is_exercise().then_some(Secret::Answer);
        scene.history.has_vote_grids = frame.shows_vote_table;
        scene.history.has_all_invariants = moment.view.shows_concept(Details);
        // In a lesson, the votes of another slot would mislead.
        scene.show_votes(slots_of_interest(moment).take(1));
        scene.illustration = illustration(moment, frame);
        scene.text = Some(if frame.is_statement {
            TextPlacement::Above
        } else {
            scene.alone_or(TextPlacement::Below)
        });
        scene.narration = page_lines(moment, &scene.history, step, frame.timed_part.is_some());
        let is_demo = matches!(frame.page_spec().kind, PageKind::Demo { .. });
        if is_demo && frame.lesson.track == Some(LessonTrack::Lecture) {
            scene.narration_style = NarrationStyle::WithoutLastStep;
        }
        scene
    }

    /// Returns `screen` as a figure, which has the same subject and labels, but no digits and no last step.
    pub fn figure(screen: &Self) -> Self {
        let moment = &Moment::new(screen.history.run, screen.history.view);
        let mut picture = still_picture(moment);
        picture.subject = screen.picture.subject.and_then(|index| {
            let subject = &screen.picture.messages[index];
            if subject.is_in_flight() {
                return picture.position(|it| it.envelope == subject.envelope);
            }
            Some(picture.add_delivered(moment, subject.envelope))
        });
        // It may be handed out before a task is solved, and is then a question.
        let secret = screen.history.secret.map(|_| Secret::Answer);
        if secret.is_none() {
            picture.mark_rejections();
            picture.mark_quorums(moment, None);
            picture.mark_outdated_leaders(moment);
        }
        emphasize_for_reader(&mut picture, moment, None, None);
        let on_screen = screen.picture.messages.iter();
        let alone = on_screen.filter(|it| it.has_label() && it.other_slots.is_empty());
        let alone: BTreeSet<_> = alone.map(|it| it.envelope).collect();
        picture.merge_bundles(|it| alone.contains(it.envelope));
        let mut scene = Self::new(moment, picture);
        scene.history.secret = secret;
        scene.illustration = screen.illustration;
        scene.code.clone_from(&screen.code);
        scene.slot_strip = screen.slot_strip;
        scene
    }

    /// Returns the state of `screen` as the figure of an exam question: in `view`, and with no
    /// subject and no verdicts.
    pub fn exam_figure(screen: &Self, view: &'a ViewOptions) -> Self {
        let moment = &Moment::new(screen.history.run, view);
        let mut scene = Self::new(moment, still_picture(moment));
        scene.history.secret = Some(Secret::Answer);
        scene.history.has_vote_grids = screen.history.has_vote_grids;
        scene.show_votes(slots_of_interest(moment).take(1));
        scene
    }

    /// Returns a scene in which the user picks the steps. One that `is_simplified` has the few
    /// fields of a task, and says nothing about the messages and the invariants that it hides.
    fn interactive(
        moment: &Moment<'a>,
        step: Option<&'a Step>,
        is_simplified: bool,
        commentary: Commentary,
    ) -> Self {
        let is_hidden = |message| is_simplified && !moment.view.shows_message(message);
        let step = step.filter(|step| !step.action.envelope().is_some_and(is_hidden));
        let mut scene = Self::new(moment, interactive_picture(moment, step, is_simplified));
        scene.history.has_all_invariants = !is_simplified;
        scene.show_votes(slots_of_interest(moment));
        scene.narration = interactive_lines(moment, &scene.history, step, commentary);
        scene.narration_style = NarrationStyle::Labeled;
        scene
    }

    fn new(moment: &Moment<'a>, picture: Picture<'a>) -> Self {
        let history = RunHistory {
            run: moment.run,
            view: moment.view,
            now: moment.now,
            secret: None,
            has_vote_grids: true,
            has_all_invariants: true,
        };
        Self {
            picture,
            illustration: Illustration::Cluster,
            code: None,
            slot_strip: None,
            text: None,
            fills_screen: false,
            votes: None,
            shows_log: false,
            safety: SafetyStatus::from_state(moment.run.state()),
            progress: None,
            headline: history.chosen_headline(),
            narration: Vec::new(),
            narration_style: NarrationStyle::Sentences,
            next_action: moment.next_action,
            history,
        }
    }

    /// Adds the panels that `frame` draws with the cluster.
    fn add_panels(&mut self, frame: &LessonFrame, step: Option<&Step>) {
        for panel in &frame.panels {
            match *panel {
                PagePanel::Code => self.code = Some(self.code_of(step).unwrap_or_default()),
                PagePanel::Log(spec) => self.slot_strip = Some(spec),
                PagePanel::Sequence | PagePanel::Costs => {}
            }
        }
    }

    /// Returns the handlers that `step` ran or, without a step, the one that runs next.
    fn code_of(&self, step: Option<&Step>) -> Option<Vec<ExecutedLine>> {
        let view = &self.history.view.marking_commands();
        if let Some(step) = step {
            return Some(executed_handlers(view, step));
        }
        let next = self.history.run.state().step(self.next_action?.clone());
        Some(upcoming_handler(view, &next.ok()?))
    }

    /// Returns `true` if a page draws its code or its strip of slots with the illustration.
    pub const fn has_page_panels(&self) -> bool {
        self.code.is_some() || self.slot_strip.is_some()
    }

    /// Shows the votes of the first of `slots` that has any, unless the view hides voting.
    fn show_votes(&mut self, slots: impl Iterator<Item = Slot>) {
        let mut fields = self.picture.nodes.iter().flat_map(|node| &node.fields);
        let hidden = &self.history.view.hidden_messages;
        if fields.any(|it| it.field == ProcessField::Accepted)
            && !hidden.contains(&MessageKind::P2a)
        {
            let mut grids = slots.filter_map(|slot| self.history.votes(slot));
            self.votes = grids.find(|votes| !votes.rows.is_empty());
        }
    }

    const fn alone_or(&self, placement: TextPlacement) -> TextPlacement {
        if self.picture.nodes.is_empty() && !self.has_page_panels() {
            TextPlacement::Alone
        } else {
            placement
        }
    }
}

impl<'a> Picture<'a> {
    /// Returns the illustration of a menu item, with only the messages that the last step sent.
    pub fn preview(moment: &Moment<'a>) -> Self {
        let mut picture = still_picture(moment);
        picture.messages.retain(|message| message.is_new);
        picture.mark_rejections();
        picture.mark_quorums(moment, None);
        picture.add_wire(WireRole::Fan, picture.broadcast(moment));
        picture
    }
}

/// The picture of free play and of a task looks ahead: the message that moves next is filled,
/// unless a rejection has just arrived.
fn interactive_picture<'a>(
    moment: &Moment<'a>,
    step: Option<&'a Step>,
    is_simplified: bool,
) -> Picture<'a> {
    let emphasized = step.filter(|_| !moment.is_clock_running());
    let mut picture = Picture::of_boxes(moment, emphasized);
    picture.add_messages_in_flight(moment);
    if step.is_some() {
        picture.add_lost_messages(moment, 1);
    }
    let next = picture.mark_next(moment);
    picture.subject = match emphasized {
        _ if moment.is_before_arrival() => next,
        Some(step) => picture.add_delivery(moment, step),
        None => None,
    };
    picture.mark_rejections();
    picture.mark_quorums(moment, emphasized);

    let shows_digits = !moment.is_playing || moment.is_picking_message();
    picture.add_digits(moment, shows_digits);
    picture.keep_rows(moment);
    if shows_digits && let (Some(next), None) = (next, &moment.selection) {
        picture.messages[next].tag = Some(Tag::Next);
    }
    if is_simplified {
        picture.spacing = RowPriority::Messages;
    } else {
        picture.spacing = RowPriority::Balanced;
        picture.favor_milestone(emphasized);
    }

    picture.point_out(picture.subject);
    picture.add_wire(WireRole::Fan, picture.broadcast(moment));
    let rejection = picture.subject.filter(|&index| {
        let subject = &picture.messages[index];
        !subject.is_in_flight() && subject.rejects.is_some()
    });
    let may_fill = !moment.is_clock_running() && !moment.is_picking_message();
    if may_fill && let Some(filled) = rejection.or(next) {
        picture.fill(vec![filled]);
    }
    picture.merge_bundles(|it| {
        // The digit of a shared label delivers its oldest message, so no other may pass for the next.
        let jumps_the_queue = it.is_next && it.digit.is_none() && !moment.is_clock_running();
        let is_forced = it.is_new && step.is_some_and(|step| overrides_proposal(step, it.envelope));
        it.emphasis == Emphasis::Selected || jumps_the_queue || is_forced
    });
    if !shows_digits {
        picture.add_arrival_times(moment);
    }
    picture
}

/// Returns `true` if the replicas have come into play, and the boxes don't show all their logs.
fn needs_log_grid(moment: &Moment<'_>) -> bool {
    let (view, world) = (moment.view, moment.run.world());
    let shows_log = |id: ProcessId| view.shows_field(id, Log) || view.shows_field(id, Decisions);
    let has_entries = |it: &Replica| !it.proposals.is_empty() || !it.decisions.is_empty();
    let actions = chain(moment.run.last_action(), moment.next_action);
    let mut named =
        actions.flat_map(|it| chain(it.involved_processes(), it.envelope().map(|it| it.to)));
    let is_in_play = world.replicas().iter().any(|node| has_entries(&node.state))
        || named.any(|it| matches!(it, ProcessId::Replica(_)))
        || world.partition().is_some();
    is_in_play && !world.cluster().replicas().map_into().all(shows_log)
}

/// Returns `true` if `envelope` is a p2a for another command than its leader wanted before `step`.
fn overrides_proposal(step: &Step, envelope: &Envelope) -> bool {
    let (ProcessId::Leader(id), Message::P2a { pvalue }) = (envelope.from, &envelope.message)
    else {
        return false;
    };
    let wanted = &step.before.world.leader_state(id).proposals;
    wanted
        .get(&pvalue.slot)
        .is_some_and(|it| *it != pvalue.command)
}

/// The picture of a page is about the message that `step` delivered, or about an acceptor's reply to it.
/// Without a step, or if it `is_question`, it is about the message that moves next.
fn page_picture<'a>(moment: &Moment<'a>, step: Option<&'a Step>, is_question: bool) -> Picture<'a> {
    let mut picture = Picture::of_boxes(moment, step);
    picture.add_messages_in_flight(moment);
    if step.is_some() {
        // A lesson may drop a whole broadcast in one frame.
        picture.add_lost_messages(moment, usize::MAX);
    }
    let next = picture.mark_next(moment);
    picture.subject = match step {
        _ if is_question && next.is_some() => next,
        Some(step) => picture.add_delivery(moment, step),
        None => next.filter(|_| picture.broadcast(moment).is_empty()),
    };
    if !is_question {
        picture.mark_rejections();
        picture.mark_quorums(moment, step);
        picture.mark_outdated_leaders(moment);
    }
    emphasize_for_reader(&mut picture, moment, step, next);
    picture
}

/// A page or a figure fills the first of these that it has: a subject that is in flight or is a
/// rejection, a broadcast that has just been sent, or the `next` message. If that comes from a
/// crashed sender, nothing is filled.
fn emphasize_for_reader(
    picture: &mut Picture<'_>,
    moment: &Moment<'_>,
    step: Option<&Step>,
    next: Option<usize>,
) {
    picture.favor_news();
    picture.favor_milestone(step);
    picture.point_out(picture.subject);
    let broadcast = picture.broadcast(moment);
    if moment.is_picking_message() {
        // The digits and the selection take the place of the fill.
        picture.add_wire(WireRole::Fan, broadcast);
        return picture.add_digits(moment, true);
    }
    let subject = picture.subject.filter(|&index| {
        let subject = &picture.messages[index];
        subject.is_in_flight() || subject.rejects.is_some()
    });
    let filled = match subject {
        Some(subject) => vec![subject],
        None if broadcast.is_empty() => Vec::from_iter(next),
        None => {
            picture.add_wire(WireRole::CenteredFan, broadcast.clone());
            broadcast.clone()
        }
    };
    picture.add_wire(WireRole::Fan, broadcast);
    picture.fill(filled);
    picture.wire_lone_message();
    picture.tag_lone_message();
    picture.add_arrival_times(moment);
}

fn still_picture<'a>(moment: &Moment<'a>) -> Picture<'a> {
    let mut picture = Picture::of_boxes(moment, None);
    picture.add_messages_in_flight(moment);
    picture
}

fn illustration<'a>(moment: &Moment<'_>, frame: &'a LessonFrame) -> Illustration<'a> {
    let has_cluster = !frame.panels.iter().any(|it| it.replaces_cluster());
    match &frame.timed_part {
        Some(part) => Illustration::Plot(part),
        // The user has to see the cluster to pick from it.
        None if has_cluster || moment.selection.is_some() => Illustration::Cluster,
        None => Illustration::Panels(frame),
    }
}

/// Returns the slots of the last and the next message, and then the newest ones.
fn slots_of_interest(moment: &Moment<'_>) -> impl Iterator<Item = Slot> {
    let last = moment.run.last_action().and_then(Action::envelope);
    let slots = chain(last, moment.next_message()).filter_map(|it| it.message.slot());
    let history = moment.run.history();
    chain!(slots, history.last_slot(), history.last_voted_slot())
}

/// Returns the highest slot that the last step handled or sent a message about, or else that of the
/// next message, or else the one in which a replica is about to propose a command.
fn slot_at_stake(moment: &Moment<'_>) -> Option<Slot> {
    let (step, world) = (moment.run.last_step()?, moment.run.world());
    let slot_of_request = |envelope: &Envelope| match (envelope.message.kind(), envelope.to) {
        (MessageKind::Request, ProcessId::Replica(id)) => Some(world.replica(id)?.state.slot_in),
        _ => None,
    };
    let messages = chain(step.action.envelope(), step.sent_messages());
    let highest = messages.filter_map(|it| it.message.slot()).max();
    highest
        .or_else(|| moment.next_message()?.message.slot())
        .or_else(|| world.deliverable_messages().find_map(slot_of_request))
}
