//! Finds the rules of Paxos that a run breaks. The `B` key shows the harm of breaking such a rule.

use itertools::{Itertools, chain};

use super::unsafe_setting::UnsafeSetting;
use crate::engine::protocol::{Acceptor, Bug, BugGroup, StableField};
use crate::engine::sim::{Action, OptionChange, SetChange, Step};
use crate::engine::timeline::RunTree;
use crate::tui::app::input::InputError;

/// A way in which a run departs from correct Paxos, and for which there is a counterexample.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum BrokenRule {
    Bug(Bug),
    UnsafeQuorums,
    /// A wipe has erased an acceptor's promise or votes.
    WipedDisk,
    /// An acceptor's or a leader's `field` is missing from stable storage. `like_bug` is the bug
    /// that loses the same field.
    MissingField {
        field: StableField,
        like_bug: Bug,
    },
}

impl BrokenRule {
    /// Returns the rules that are broken in the current state of `run`, the most recently broken
    /// first. [`Self::WipedDisk`] is listed once for each wipe. [`Self::UnsafeQuorums`] always comes
    /// last, because the quorum sizes are fixed when a run starts.
    pub(crate) fn all_in(run: &RunTree) -> Vec<Self> {
        let context = run.world().context();
        if context.is_correct_paxos() && !run.state().monitor.has_deviated_from_correct_paxos() {
            return Vec::new();
        }
        let mut by_options: Vec<_> = chain!(
            context.options.bugs.iter().copied().map(Self::Bug),
            context.options.missing_stable_fields().filter_map(Self::missing_field),
            (!context.quorums_intersect()).then_some(Self::UnsafeQuorums),
        )
        .collect();
        let mut rules = Vec::new();
        for rule in run.past_steps_newest_first().filter_map(|(_, step)| Self::broken_by(step)) {
            if rule == Self::WipedDisk || by_options.contains(&rule) {
                by_options.retain(|&other| other != rule);
                rules.push(rule);
            }
        }
        // The remaining rules have been broken since the start of the run.
        rules.extend(by_options);
        rules
    }

    /// Returns the rule that `run` has broken most recently, among those that are still broken.
    ///
    /// # Errors
    ///
    /// If there is no such rule, says why the run has no counterexample.
    pub(crate) fn latest_in(run: &RunTree) -> Result<Self, InputError> {
        if let Some(&rule) = Self::all_in(run).first() {
            return Ok(rule);
        }
        Err(if !run.world().context().is_correct_paxos() {
            InputError::NoCounterexampleForReplica
        } else if matches!(run.last_action(), Some(Action::Wipe(_))) {
            InputError::WipedDiskWasEmpty
        } else {
            InputError::NoBrokenRule
        })
    }

    fn broken_by(step: &Step) -> Option<Self> {
        match step.action {
            Action::Wipe(machine) => {
                let erased = step.before.world.acceptor_state(machine.hosted_acceptor()?);
                (*erased != Acceptor::default()).then_some(Self::WipedDisk)
            }
            Action::SetOption(OptionChange::Stable(SetChange::Remove(field))) => {
                Self::missing_field(field)
            }
            _ => step.action.injected_bug().map(Self::Bug),
        }
    }

    /// Returns `None` for a replica's field, which no bug loses.
    fn missing_field(field: StableField) -> Option<Self> {
        let &like_bug = Bug::ALL.iter().find(|bug| bug.fields_lost_in_crash() == [field])?;
        Some(Self::MissingField { field, like_bug })
    }

    /// Returns the fields that a wipe has erased, or that a crash loses because they are missing
    /// from stable storage. The result is empty for a bug and for unsafe quorums.
    pub(crate) const fn lost_fields(self) -> &'static [StableField] {
        match self {
            Self::WipedDisk => Bug::Amnesia.fields_lost_in_crash(),
            Self::MissingField { like_bug, .. } => like_bug.fields_lost_in_crash(),
            Self::Bug(_) | Self::UnsafeQuorums => &[],
        }
    }

    /// Returns the setting whose stored counterexample shows the harm of breaking this rule.
    pub(crate) const fn stored_counterexample(self) -> UnsafeSetting {
        match self {
            Self::Bug(bug) | Self::MissingField { like_bug: bug, .. } => UnsafeSetting::Bug(bug),
            Self::UnsafeQuorums => UnsafeSetting::UnsafeQuorums,
            Self::WipedDisk => UnsafeSetting::Bug(Bug::Amnesia),
        }
    }

    /// Returns the notice that recommends the `B` key for this rule.
    pub(crate) fn advice(self) -> String {
        let goal = match self {
            Self::Bug(bug) => format!("how the bug {bug} breaks Paxos"),
            Self::UnsafeQuorums => {
                "how such quorums break Paxos, or <kbd>o</kbd> to change them".to_owned()
            }
            Self::WipedDisk => "how a wiped disk breaks Paxos".to_owned(),
            Self::MissingField { field, .. } => format!("why {field} must be in stable storage"),
        };
        format!("Press <kbd>B</kbd> to see {goal}.")
    }

    /// Returns `true` if breaking this rule can lead to two commands in one slot.
    pub(crate) const fn threatens_agreement(self) -> bool {
        match self {
            Self::Bug(bug) => !matches!(bug.group(), BugGroup::Results | BugGroup::Progress),
            Self::UnsafeQuorums | Self::WipedDisk | Self::MissingField { .. } => true,
        }
    }
}

/// Returns `true` if only one rule can be to blame for whatever goes wrong in `run` from now on.
pub(crate) fn has_one_rule_to_blame(run: &RunTree) -> bool {
    // A rule that is restored by now may still be to blame for an earlier faulty step.
    let has_restored_rule = run
        .past_steps_newest_first()
        .take_while(|(_, step)| step.before.monitor.has_deviated_from_correct_paxos())
        .any(|(_, step)| restores_rule(&step.action));
    let mut missing_fields = run.world().context().options.missing_stable_fields();
    let lacks_replica_field =
        missing_fields.any(|field| BrokenRule::missing_field(field).is_none());
    BrokenRule::all_in(run).iter().all_equal() && !has_restored_rule && !lacks_replica_field
}

const fn restores_rule(action: &Action) -> bool {
    matches!(
        action,
        Action::SetOption(
            OptionChange::Bugs(SetChange::Remove(_)) | OptionChange::Stable(SetChange::Add(_))
        )
    )
}
