//! The run as the panels see it. How much of it they read depends on their size.

use std::time::Duration;

use super::picture::CommandNames;
use crate::narration::{
    HideableConcept, ViewOptions, VoteTable, describe_violation, join_with_and,
};
use crate::protocol::{AcceptorId, Ballot, Slot};
use crate::sim::{Envelope, Step, Violation, World};
use crate::timeline::RunTree;

/// A run, and how much the panels, the timeline and the log grid may tell about it.
#[derive(Clone, Copy)]
pub struct RunHistory<'a> {
    /// The run, at the state that is on screen.
    pub run: &'a RunTree,
    /// The fields and concepts that are visible.
    pub view: &'a ViewOptions,
    /// The virtual time in timed mode.
    pub now: Option<Duration>,
    /// What the learner has yet to find out.
    pub secret: Option<Secret>,
    pub(super) has_vote_grids: bool,
    /// Whether violations of invariants other than agreement are reported.
    pub(super) has_all_invariants: bool,
}

/// What a learner has yet to find out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Secret {
    /// The solution of a task, which the outcome of a step or the model checker could give away.
    Solution,
    /// The answer to a question, which even a rejection or a quorum could give away.
    Answer,
}

/// The vote grid of one slot.
pub struct Votes {
    /// The votes. A row is chosen only if that may be shown.
    pub table: VoteTable,
    /// Whether to say that nothing is chosen.
    pub says_not_chosen: bool,
    /// Each acceptor, with its promise if the votes that this rules out are crossed out.
    pub acceptors: Vec<(AcceptorId, Option<Ballot>)>,
}

impl<'a> RunHistory<'a> {
    /// Returns the cluster in the current state.
    pub fn world(&self) -> &'a World {
        self.run.world()
    }

    /// Returns the names of the commands.
    pub fn names(&self) -> CommandNames<'a> {
        command_names(self.view)
    }

    /// Returns the ballot that `envelope` rejects, unless that is withheld.
    pub fn rejected_ballot(&self, envelope: &Envelope) -> Option<Ballot> {
        rejected_ballot(envelope).filter(|_| self.secret != Some(Secret::Answer))
    }

    /// Describes each invariant that `step` violated and that may be mentioned.
    pub fn describe_violations_of(&self, step: &Step) -> Vec<String> {
        let violations = step.after.monitor.new_violations();
        violations
            .iter()
            .filter(|it| self.has_all_invariants || matches!(it, Violation::Conflict(_)))
            .map(|violation| describe_violation(self.view, &step.after.world, violation))
            .collect()
    }

    /// Returns the vote grid of `slot`, or `None` if it is withheld.
    pub fn votes(&self, slot: Slot) -> Option<Votes> {
        let (world, mut table) = (self.world(), VoteTable::new(self.run.state(), slot));
        let shows_chosen = self.view.shows_concept(HideableConcept::Chosen);
        let shows_promises = self.view.shows_concept(HideableConcept::Promises);
        for row in &mut table.rows {
            row.is_chosen &= shows_chosen;
        }
        let with_promise = |id| (id, world.promised_ballot(id).filter(|_| shows_promises));
        self.has_vote_grids.then(|| Votes {
            says_not_chosen: shows_chosen && table.rows.iter().all(|row| !row.is_chosen),
            acceptors: world.cluster().acceptors().map(with_promise).collect(),
            table,
        })
    }

    /// Returns a headline such as `slot 1: A is chosen` for the slot that was chosen last.
    pub(super) fn chosen_headline(&self) -> Option<String> {
        let vote = self
            .run
            .quorum_completing_votes()
            .next()
            .filter(|_| self.view.shows_concept(HideableConcept::Chosen))?;
        let chosen = self.run.history().chosen_commands_in_slot(vote.slot);
        let names: Vec<String> = chosen
            .map(|(command, _)| self.names().of(command))
            .collect();
        let verb = if names.len() > 1 { "are" } else { "is" };
        Some(format!(
            "slot {}: {} {verb} chosen",
            vote.slot,
            join_with_and(&names)
        ))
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

/// A page may crash a process only to keep it out of the picture.
pub(super) fn is_displayed(view: &ViewOptions, world: &World, envelope: &Envelope) -> bool {
    view.shows_message(envelope) && (world.is_up(envelope.to) || view.shows_process(envelope.to))
}

pub(super) fn rejected_ballot(Envelope { message, .. }: &Envelope) -> Option<Ballot> {
    message.request_ballot().filter(|_| message.is_rejection())
}

pub(super) fn command_names(view: &ViewOptions) -> CommandNames<'_> {
    CommandNames {
        labels: &view.command_labels,
    }
}
