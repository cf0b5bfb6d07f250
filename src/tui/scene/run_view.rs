//! Gives the whole run to the widgets that scroll through it: the side panels and the grid of the
//! replicas' logs.
//!
//! These widgets show as many steps or slots as fit. A scene doesn't know the screen's size, so it
//! can't prepare their contents. The widgets therefore get the run itself, along with limits on
//! what they may reveal.

use std::time::Duration;

use super::disclosure::{DetailLevel, Disclosure, Spoiler};
use super::input::{SceneInput, ScreenKind};
use super::rejection::Rejection;
use crate::engine::narration::{ViewOptions, VoteGrid, describe_violation};
use crate::engine::protocol::Slot;
use crate::engine::sim::{Envelope, Step, Violation, World};
use crate::engine::timeline::RunTree;
use crate::lesson::ShownRun;

/// A run, and how much the panels and the log grid may tell about it.
#[derive(Clone, Copy)]
pub struct RunView<'a> {
    /// The run, at the state that is on screen.
    pub run: ShownRun<'a>,
    /// The fields and concepts that are visible.
    pub view: &'a ViewOptions,
    /// The virtual time in timed mode.
    pub now: Option<Duration>,
    /// What must not be given away: a task's solution or a question's answer.
    pub spoiler: Option<Spoiler>,
    /// The slot that the screen is about, which the log grid must include.
    pub current_slot: Option<Slot>,
    pub(super) shows_vote_grids: bool,
    pub(super) detail: DetailLevel,
}

impl<'a> RunView<'a> {
    /// Returns the run of `input`, with the limits on what its screen may reveal.
    pub fn new(input: &SceneInput<'a>) -> Self {
        let Disclosure { spoiler, detail, .. } = Disclosure::of(input);
        Self {
            run: input.run,
            view: input.view,
            now: input.now,
            spoiler,
            current_slot: None,
            shows_vote_grids: match input.screen {
                ScreenKind::Page(frame) => frame.shows_vote_grid,
                ScreenKind::FreePlay(_) | ScreenKind::Task { .. } => true,
            },
            detail,
        }
    }

    /// Returns the cluster in the current state.
    pub fn world(&self) -> &'a World {
        self.run.world()
    }

    /// Returns how to mark `envelope` as a rejection. Pass the `step` that sent, delivered or lost
    /// the message, or `None` if the message is in flight now.
    ///
    /// Returns `None` if it isn't a rejection, or if the mark could give away a question's answer.
    pub fn rejection(&self, envelope: &Envelope, step: Option<&Step>) -> Option<Rejection> {
        let rejection = match step {
            Some(step) => Rejection::in_step(step, envelope),
            None => Rejection::in_flight(self.world(), envelope),
        };
        rejection.filter(|_| self.spoiler != Some(Spoiler::Answer))
    }

    /// Returns the mark of the rejection that `step` sends, if it sends one.
    pub fn rejection_sent_in(&self, step: &Step) -> Option<Rejection> {
        step.sent_messages().find_map(|reply| self.rejection(reply, Some(step)))
    }

    /// Describes the invariants that `step` violated. A simplified screen mentions only agreement.
    pub fn describe_violations_of(&self, step: &Step) -> Vec<String> {
        let violations = step.after.monitor.new_violations();
        violations
            .iter()
            .filter(|violation| {
                self.detail == DetailLevel::Full || matches!(violation, Violation::Conflict(_))
            })
            .map(|violation| describe_violation(self.view, &step.after.world, violation))
            .collect()
    }

    /// Returns the vote grid of `slot`, or `None` if the lesson hides the grids.
    pub fn vote_grid(&self, slot: Slot) -> Option<VoteGrid> {
        let grid =
            || VoteGrid::new(&self.view.with_colored_command_names(), self.run.state(), slot);
        self.shows_vote_grids.then(grid)
    }
}

/// Returns the messages in flight that `view` shows, oldest first.
pub fn displayed_messages<'a>(
    run: &'a RunTree,
    view: &ViewOptions,
) -> impl Iterator<Item = &'a Envelope> {
    let envelopes = run.messages_in_flight().map(|message| message.envelope);
    envelopes.filter(|envelope| is_displayed(view, run.world(), envelope))
}

/// Returns `true` if `envelope` is drawn.
///
/// A lesson may hide and crash a process that it doesn't need. Messages to such a process are not
/// drawn, because they would pile up.
pub(super) fn is_displayed(view: &ViewOptions, world: &World, envelope: &Envelope) -> bool {
    view.shows_message(envelope) && (world.is_up(envelope.to) || view.shows_process(envelope.to))
}
