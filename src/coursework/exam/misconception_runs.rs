//! For each misconception, a run that shows what goes wrong. The runs are the scenario files in
//! `assets/exam`.

use crate::syntax::Scenario;
use crate::timeline::{RunTree, run_from_scenario};

use super::misconception::Misconception;

macro_rules! scenario_file {
    ($name:literal) => {
        include_str!(concat!("../../../assets/exam/", $name, ".ron"))
    };
}

impl Misconception {
    /// Returns a one-line summary of the [counterexample](Self::counterexample).
    pub fn counterexample_summary(self) -> String {
        self.scenario().title
    }

    /// Returns a run that refutes this misconception, positioned before the decisive steps.
    ///
    /// # Panics
    ///
    /// Panics if the built-in scenario is invalid, which is a bug in Paxoscope.
    pub fn counterexample(self) -> RunTree {
        let run = run_from_scenario(&self.scenario());
        run.expect("the tests run every counterexample")
    }

    fn scenario(self) -> Scenario {
        let text = match self {
            Self::PreferOwnProposal => scenario_file!("prefer_own_proposal"),
            Self::PreferLowestBallot => scenario_file!("prefer_lowest_ballot"),
            Self::PreferMostReported => scenario_file!("prefer_most_reported"),
            Self::CopyNewestLog => scenario_file!("copy_newest_log"),
            Self::AcceptOnlyOnce => scenario_file!("accept_only_once"),
            Self::PromiseLowerBallot => scenario_file!("promise_lower_ballot"),
            Self::AcceptLowerBallot => scenario_file!("accept_lower_ballot"),
            Self::PromiseForgetsVotes => scenario_file!("promise_forgets_votes"),
            Self::OnePromiseSuffices => scenario_file!("one_promise_suffices"),
            Self::QuorumNeedsAll => scenario_file!("quorum_needs_all"),
            Self::SumVotesAcrossBallots => scenario_file!("sum_votes_across_ballots"),
            Self::OneVoteSuffices => scenario_file!("one_vote_suffices"),
            Self::LatestVoteWins => scenario_file!("latest_vote_wins"),
        };
        Scenario::parse(&self.to_string(), text).expect("the tests parse every counterexample")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
    use crate::protocol::Slot;
    use crate::sim::{ActionKind, Pattern, Predicate};

    /// Returns the names of the commands chosen in `slot`, sorted and concatenated.
    fn chosen(run: &RunTree, slot: u32) -> String {
        let chosen = run.history().chosen_commands_in_slot(Slot(slot));
        let mut commands: Vec<_> = chosen.map(|(command, _)| command.to_string()).collect();
        commands.sort();
        commands.dedup();
        commands.concat()
    }

    fn can_choose_after_another_election(run: &RunTree) -> bool {
        let goal = Goal::Predicate(Predicate::Chosen(Pattern::Any, Pattern::Any));
        let query = Query {
            budget: Budget::default().with_limit(ActionKind::Elect, Some(1)),
            ..Query::new(run.state(), goal)
        };
        let mut search = BreadthFirstSearch::new(run.state(), query);
        search.run_to_completion() != SearchOutcome::Exhausted
    }

    #[test]
    fn counterexamples_are_short_and_use_the_rules_of_their_misconception() {
        for misconception in Misconception::ALL {
            let run = misconception.counterexample();
            let setup = run.setup();
            assert_eq!(
                setup.options,
                misconception.protocol_config(setup.cluster.acceptors)
            );
            assert!((3..=12).contains(&run.steps_ahead()), "{misconception}");
            assert!(
                misconception.counterexample_summary().len() <= 60,
                "{misconception}"
            );
        }
    }

    #[test]
    fn counterexamples_end_with_the_stated_consequence() {
        for misconception in Misconception::ALL {
            let mut run = misconception.counterexample();
            run.jump_to_end();
            let (slot, expected) = match misconception {
                Misconception::SumVotesAcrossBallots | Misconception::LatestVoteWins => (1, "B"),
                Misconception::CopyNewestLog => (2, "DF"),
                Misconception::AcceptOnlyOnce | Misconception::QuorumNeedsAll => (1, ""),
                _ => (1, "AB"),
            };
            assert_eq!(chosen(&run, slot), expected, "{misconception}");
            if expected.is_empty() {
                assert!(!can_choose_after_another_election(&run), "{misconception}");
            }
        }
    }
}
