//! Asks the model checker "Can it happen that…?", and turns its verdict into a written answer or a
//! run.
//!
//! The user picks a suggested goal, or enters a `reach` question about the acceptors' pvalues. A
//! question with dotted ballots, such as `1.0`, is about the run on screen. If the question has
//! whole-number ballots, such as `3`, or names a leader that the run doesn't have, the search
//! starts from a new cluster instead. This is called a *fresh start*.

use itertools::{Itertools, chain};

use crate::engine::checker::{
    Goal, ReachQuestion, ReachabilityCheck, Verdict, VerdictText, VerdictWriter,
};
use crate::engine::narration::{ViewOptions, VoteGrid};
use crate::engine::protocol::Slot;
use crate::engine::sim::{Action, Pattern, Predicate, SetupError};
use crate::engine::timeline::RunTree;
use crate::engine::wording::format_count;
use crate::tui::app::SEARCH_STEPS_PER_TIME_SLICE;
use crate::tui::app::input::DescribedGoal;
use crate::tui::app::plan::Plan;

/// Goals are suggested for at most this many of the newest commands.
const MAX_SUGGESTED_COMMANDS: usize = 3;

/// A search for a run that reaches a goal, from the current state or from a fresh start. It works
/// on a copy of the run.
pub struct ReachabilitySearch {
    described_goal: DescribedGoal,
    /// The run that the search starts from.
    run: RunTree,
    check: ReachabilityCheck,
    /// Whether the run on screen has votes for the first slot, which a fresh start ignores.
    screen_has_votes: bool,
}

/// The result of a [`ReachabilitySearch`].
pub(crate) enum ReachabilityResult {
    /// The goal is reachable: the steps of `plan` lead to it from the current state of `run`.
    Run { verdict: String, title: String, run: Box<RunTree>, plan: Plan },
    /// There is no run to show. `text` contains the question and the verdict. If the verdict is a
    /// "No" to a `reach` question, `votes` may have a grid of the votes that were asked about.
    Answer { text: String, votes: Option<VoteGrid> },
}

impl ReachabilitySearch {
    pub(crate) fn new(
        described_goal: DescribedGoal,
        current: &RunTree,
    ) -> Result<Self, SetupError> {
        let run = match described_goal
            .reach_question
            .as_ref()
            .and_then(|question| question.fresh_start.clone())
        {
            Some(setup) => RunTree::new(setup)?,
            None => current.clone(),
        };
        let first_slot = current.world().context().options.first_slot;
        Ok(Self {
            check: ReachabilityCheck::new(run.state(), &described_goal.goal),
            screen_has_votes: current.history().votes_in_slot(first_slot).next().is_some(),
            described_goal,
            run,
        })
    }

    pub(super) fn progress_line(&self) -> String {
        let states = format_count(self.check.state_count(), "state", "states");
        format!("{} Searching… {states} so far.", self.question())
    }

    fn question(&self) -> String {
        format!("Can it happen that {}?", self.described_goal.text)
    }

    /// Runs the search for one time slice, and returns the result if the search has ended.
    pub(crate) fn run_time_slice(&mut self) -> Option<ReachabilityResult> {
        let mut verdict = self.check.advance(SEARCH_STEPS_PER_TIME_SLICE)?;
        if let Verdict::Yes(actions) = &mut verdict {
            self.substitute_clearer_run(actions);
        }
        let mut text = self.verdict_writer().write(&verdict);
        text.summary += &self.note_on_fresh_start(&verdict);
        let votes = match (verdict, &self.described_goal.reach_question) {
            (Verdict::Yes(actions), _) if !actions.is_empty() => {
                return Some(self.result_with_run(actions, text));
            }
            (Verdict::No(reason), Some(question)) => {
                question.unreachable_votes(self.run.state(), reason.as_ref())
            }
            _ => None,
        };
        Some(ReachabilityResult::Answer {
            text: format!("{}\n{}", self.question(), text.summary),
            votes,
        })
    }

    /// If possible, replaces `actions` with a run in which each command has its own leader. Such a
    /// run is easier to follow. The question and the starting cluster are changed to match.
    fn substitute_clearer_run(&mut self, actions: &mut Vec<Action>) {
        if let Some((reach_question, clearer_actions)) = self
            .described_goal
            .reach_question
            .as_ref()
            .and_then(|question| question.with_leader_per_command(actions))
            && let Some(Ok(run)) = reach_question.fresh_start.clone().map(RunTree::new)
        {
            self.described_goal = goal_of_reach_question(reach_question);
            self.run = run;
            *actions = clearer_actions;
        }
    }

    fn note_on_fresh_start(&self, verdict: &Verdict) -> String {
        let reach_question = self.described_goal.reach_question.as_deref();
        let Some(reach_question) = reach_question.filter(|question| question.fresh_start.is_some())
        else {
            return String::new();
        };
        let options = &self.run.world().context().options;
        let quorums = if options.has_bug_or_unsafe_storage() {
            ", quorums and rules"
        } else {
            " and quorums"
        };
        let mut note =
            format!(" This answer is for a fresh start, with the same acceptors{quorums}.");
        let has_whole_number_ballots = reach_question.numbering.is_some();
        if !has_whole_number_ballots {
            let last_leader = self.run.world().cluster().leaders - 1;
            note += &format!(
                " The cluster has extra leaders, because the question names L{last_leader}."
            );
        }
        if self.screen_has_votes {
            note += " The search ignores the votes cast so far.";
            note += " To include them, use dotted ballots, such as 1.0.";
        } else if has_whole_number_ballots && matches!(verdict, Verdict::Inconclusive(_)) {
            note += " With dotted ballots, such as 1.0 and 2.1, you can pick the leaders yourself.";
        }
        note
    }

    fn verdict_writer(&self) -> VerdictWriter<'_> {
        VerdictWriter {
            goal: &self.described_goal.goal,
            goal_clause: &self.described_goal.text,
            start: self.run.state(),
            question: self.described_goal.reach_question.as_deref(),
        }
    }

    fn result_with_run(&self, actions: Vec<Action>, verdict: VerdictText) -> ReachabilityResult {
        let goal = &self.described_goal.text;
        // The verdict may have a line for each ballot, but it disappears once the user takes a
        // step. Repeat each of those lines as a caption on the matching step.
        let mut plan = Plan::queued(actions);
        plan.captions.extend(verdict.ballot_lines.clone());
        // For a `reach` question, don't repeat the goal. Its votes don't fit in a caption, and the
        // acceptors' boxes show them anyway.
        plan.append_to_last_caption(&match self.described_goal.reach_question {
            Some(_) => {
                format!("That is the state you asked about. {}", verdict.conclusions.join(" "))
            }
            None => format!("So it can happen that {goal}."),
        });
        // Phrase the title as a description of the run. The title stays on screen, and if it were
        // phrased as a verdict, it could be mistaken for the answer to a later search.
        let title = match &self.described_goal.reach_question {
            Some(reach_question) => format!("Run to {reach_question}"),
            None => format!("Run in which {goal}"),
        };
        let lines = verdict.ballot_lines.into_iter().map(|(_, line)| line);
        ReachabilityResult::Run {
            verdict: chain!([verdict.summary], lines, verdict.conclusions).join("\n"),
            title,
            run: Box::new(self.run.clone()),
            plan,
        }
    }
}

/// Returns the goals to offer in the current state of `run`.
pub(crate) fn suggested_goals(run: &RunTree, view: &ViewOptions) -> Vec<DescribedGoal> {
    let world = run.world();
    let newest = world.context().command_ids().sorted().tail(MAX_SUGGESTED_COMMANDS).collect_vec();
    let chosen_goals = |slot: Slot, suffix: &'static str| {
        newest.iter().map(move |&command| {
            let predicate = Predicate::Chosen(Pattern::Exact(slot), Pattern::Exact(command.name()));
            (format!("{command} is chosen for slot {slot}{suffix}"), predicate)
        })
    };
    let mut predicates = Vec::new();
    if let Some(vote) = run.quorum_completing_votes().next() {
        predicates.extend(chosen_goals(vote.slot, ", too"));
    }
    for leader in world.cluster().leaders() {
        if view.shows_process(leader.into()) {
            let predicate = Predicate::Active(Pattern::Exact(leader));
            predicates.push((format!("{leader} becomes active"), predicate));
        }
    }
    let next_slot = world.replicas()[0].state.slot_out;
    if run.history().chosen_commands_in_slot(next_slot).count() == 0 {
        predicates.extend(chosen_goals(next_slot, ""));
    }
    predicates.retain(|(_, predicate)| !predicate.holds(run.state()));
    let mut goals: Vec<_> = predicates
        .into_iter()
        .map(|(text, predicate)| DescribedGoal {
            text,
            goal: Goal::Predicate(predicate),
            reach_question: None,
        })
        .collect();
    // Don't offer this goal if the page hides a bug. The student would get a "Yes" for what looks
    // like correct Paxos.
    if !view.hides_enabled_bug(world.context()) {
        goals.push(DescribedGoal {
            text: "two commands are chosen or decided for one slot".to_owned(),
            goal: Goal::AgreementViolated,
            reach_question: None,
        });
    }
    goals
}

/// Returns the goal that `question` asks about, with its description.
pub(super) fn goal_of_reach_question(question: ReachQuestion) -> DescribedGoal {
    DescribedGoal {
        text: format!("the highest pvalues are {question}"),
        goal: Goal::HighestPValues(question.wanted.clone()),
        reach_question: Some(Box::new(question)),
    }
}
