//! Candidate questions, and helpers shared by the generators.
//!
//! A generator may take two random number generators. `rng` drives the run, and differs between
//! attempts. `choice_rng` picks which choices are offered, and can be repeated while the caller
//! looks for a run in which a particular one of them is correct. A generator returns `None` if its
//! run doesn't make a good question.

use crate::narration::join_with_and;
use crate::protocol::{MessageKind, P2aRule, ProcessId, ProtocolOptions};
use crate::sim::format::format_count;
use crate::sim::rng::Rng;

use super::misconception::Misconception;
use super::run_builder::RunBuilder;

/// The answer when no command or line qualifies.
pub(super) const NONE: &str = "none";

/// The possible answers to which command is chosen in slot 1.
pub(super) const CHOSEN_CHOICES: [&str; 4] = ["A", "B", "C", NONE];

/// A candidate question that has not yet been checked for fairness.
pub(super) struct Draft {
    /// The run up to the state that the question shows.
    pub(super) run: RunBuilder,
    /// The facts that the question refers to, as text.
    pub(super) lines: Vec<String>,
    /// The processes to draw; empty if a drawing would convey less than `lines`.
    pub(super) visible_processes: Vec<ProcessId>,
    /// The kind of message to draw, if any.
    pub(super) visible_messages: Option<MessageKind>,
    pub(super) text: String,
    pub(super) choices: Vec<String>,
    /// Computes the answer by continuing a copy of `run`, under whatever rules that copy has.
    pub(super) solve: Box<dyn Fn(&mut RunBuilder) -> String>,
    /// The justification of the correct answer.
    pub(super) explanation: String,
}

impl Draft {
    /// Returns the answer that a student with `misconception` would give.
    pub(super) fn answer_with_misconception(&self, misconception: Misconception) -> String {
        (self.solve)(&mut self.run.clone().with_misconception(misconception))
    }

    /// Returns `true` if `misconception` leads to one of the choices other than `correct`.
    pub(super) fn can_reveal_misconception(
        &self,
        misconception: Misconception,
        correct: &str,
    ) -> bool {
        let answer = self.answer_with_misconception(misconception);
        answer != correct && self.choices.contains(&answer)
    }

    /// Returns the answer in the variant of Paxos where an acceptor accepts a ballot above its
    /// promise. A fair question has the same answer in both.
    pub(super) fn answer_if_higher_ballots_are_accepted(&self) -> String {
        let options = ProtocolOptions {
            p2a: P2aRule::AtLeast,
            ..ProtocolOptions::default()
        };
        (self.solve)(&mut self.run.clone().continue_with_config(options))
    }
}

/// Returns a random subset of at most `count` items, in their original order.
pub(super) fn random_subset<T>(rng: &mut Rng, mut items: Vec<T>, count: usize) -> Vec<T> {
    while items.len() > count {
        items.remove(rng.next_below(items.len()));
    }
    items
}

pub(super) fn to_strings(texts: &[&str]) -> Vec<String> {
    texts.iter().map(ToString::to_string).collect()
}

/// Returns the commands chosen in a single-slot run, worded as in [`CHOSEN_CHOICES`].
pub(super) fn format_chosen_answer(run: &RunBuilder) -> String {
    let chosen = run.chosen_commands();
    if chosen.is_empty() {
        return NONE.to_owned();
    }
    join_with_and(chosen)
}

/// Explains whether any ballot has a majority. `accepted` is that verb in the required tense.
pub(super) fn explain_whether_majority_accepted(run: &RunBuilder, accepted: &str) -> String {
    let majority = run.majority_size();
    let Some((pvalue, voters)) = run.most_voted_pvalue() else {
        return "No acceptor has accepted anything.".to_owned();
    };
    if voters.len() < majority {
        let count = format_count(voters.len(), "vote", "votes");
        return format!("A majority is {majority}, but no ballot has more than {count}.");
    }
    let (voters, command, ballot) = (join_with_and(voters), pvalue.command, pvalue.ballot);
    format!("{voters} {accepted} {command} in the same ballot, {ballot}.")
}
