//! A tree of runs as a scenario file, and back.

use std::sync::Arc;

use crate::narration::ViewOptions;
use crate::syntax::{
    Branch, FileError, Position, RunStep, Scenario, SourceLine, StepError, parse_action,
};

use super::tree::{NodeId, RunTree};

impl RunTree {
    /// Plays all branches of a scenario, and goes to the step that it was saved at. Without one it goes to the start,
    /// with the scenario's actions ahead. `file` is the file's name for errors.
    pub fn from_scenario(file: &str, scenario: &Scenario) -> Result<Self, FileError> {
        let (session, mistake) = Self::from_scenario_until_error(file, scenario)?;
        mistake.map_or(Ok(session), Err)
    }

    /// The same, but if an action after the first one can't be done, it stays in the state before it, and says what is wrong.
    pub fn from_scenario_until_error(
        file: &str,
        scenario: &Scenario,
    ) -> Result<(Self, Option<FileError>), FileError> {
        let error = |what: String| FileError::new(file, Position::default(), what);
        let mut session =
            Self::new(scenario.setup.clone()).map_err(|why| error(why.to_string()))?;
        session.set_branch_name(session.current(), &scenario.title);
        if let Err(mistake) = session.apply_lines(file, &scenario.actions) {
            return if session.step_number() > 0 {
                Ok((session, Some(mistake)))
            } else {
                Err(mistake)
            };
        }
        let mut ends = vec![session.current()];
        for branch in &scenario.branches {
            let fork = session
                .find_branch_step(&ends, branch.run, branch.after)
                .map_err(error)?;
            session.jump(fork);
            let start = session.next_id();
            if let Err(mistake) = session.apply_lines(file, &branch.actions) {
                return Ok((session, Some(mistake)));
            }
            if session.next_id() > start {
                session.set_branch_name(start, &branch.title);
            }
            ends.push(session.current());
        }
        let RunStep { run, step } = scenario.at.unwrap_or_default();
        let here = session.find_branch_step(&ends, run, step).map_err(error)?;
        session.jump(ends[run]);
        session.jump(here);
        Ok((session, None))
    }

    /// The state after a step of a run, of which the end is known.
    fn find_branch_step(&self, ends: &[NodeId], run: usize, step: u32) -> Result<NodeId, String> {
        let end = ends
            .get(run)
            .filter(|end| self.node(**end).step_number >= step);
        end.map(|end| self.ancestor_at_step(*end, step))
            .ok_or_else(|| format!("run {run} has no step {step}"))
    }

    /// Does what a line of the action language says. If it can't be done, says why.
    pub fn apply_line(&mut self, line: &str) -> Result<(), String> {
        let (action, belongs_to_act) = Self::strip_continuation_prefix(line);
        let action = parse_action(action, self.world()).map_err(|error| error.to_string())?;
        self.apply(action).map_err(|refusal| refusal.to_string())?;
        if belongs_to_act {
            self.group_with_previous_step();
        }
        Ok(())
    }

    fn apply_lines(&mut self, file: &str, lines: &[Arc<SourceLine>]) -> Result<(), FileError> {
        for (index, line) in lines.iter().enumerate() {
            let done = self.apply_line(&line.text);
            done.map_err(|why| {
                StepError {
                    number: index + 1,
                    line: SourceLine::clone(line),
                    reason: why,
                }
                .to_file_error(file)
            })?;
        }
        Ok(())
    }

    /// The whole tree, to be saved: every branch with its name, and where we are. The title is also the name of the first
    /// run. `view` has the names on the screen.
    pub fn to_scenario(&self, title: &str, view: &ViewOptions) -> Scenario {
        let runs = self.branches();
        let branches = runs.iter().skip(1).map(|run| Branch {
            run: run.parent,
            after: run.fork_step,
            title: self.branch_name(run.start).unwrap_or_default().to_owned(),
            actions: self.action_lines(run.start, run.end),
        });
        Scenario {
            title: title.to_owned(),
            setup: self.setup().clone(),
            labels: view.command_labels.clone(),
            actions: self.action_lines(runs[0].start, runs[0].end),
            branches: branches.collect(),
            at: runs
                .iter()
                .position(|run| run.is_current)
                .map(|run| RunStep {
                    run,
                    step: self.step_number(),
                }),
        }
    }

    /// The actions that led to these nodes, from the first to the last. None led to the start.
    fn action_lines(&self, first: NodeId, last: NodeId) -> Vec<Arc<SourceLine>> {
        let before = self.node(first).parent;
        self.path(before, last)
            .into_iter()
            .map(|node| Arc::clone(&self.node(node).line))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::LeaderId;
    use crate::sim::rng::Rng;
    use crate::sim::{Action, Setup};
    use crate::timeline::random_action;

    /// The runs without ids, which may differ, and with their names.
    fn shape(session: &RunTree) -> Vec<(usize, u32, u32, bool, Option<&str>)> {
        let runs = session.branches().into_iter();
        runs.map(|run| {
            (
                run.parent,
                run.fork_step,
                run.length,
                run.is_current,
                session.branch_name(run.start),
            )
        })
        .collect()
    }

    #[test]
    fn a_tree_that_is_saved_and_opened_is_the_same_tree() {
        for seed in 0..20 {
            let mut session = RunTree::new(Setup::default()).unwrap();
            let mut rng = Rng::new(seed);
            session.set_branch_name(session.current(), "a tree");
            for _ in 0..rng.below(300) {
                let action = random_action(&mut rng, session.world());
                session.apply(action).unwrap();
                if rng.below(20) == 0 {
                    for _ in 0..rng.below(30) {
                        session.back();
                    }
                }
                if let Some(run) = rng.pick(&session.branches()).filter(|_| rng.below(40) == 0) {
                    session.jump(run.start);
                }
            }
            for run in session.branches().iter().skip(1).step_by(2) {
                session.set_branch_name(run.start, &format!("left after {}", run.fork_step));
            }
            let view = ViewOptions {
                command_labels: vec!["Ann".to_owned()],
                ..ViewOptions::default()
            };
            let saved = session.to_scenario("a tree", &view);
            let text = saved.to_ron();
            let read = Scenario::parse("saved.ron", &text)
                .unwrap_or_else(|error| panic!("{error}\n{text}"));
            assert_eq!(read, saved);
            let mut opened = RunTree::from_scenario("saved.ron", &read)
                .unwrap_or_else(|error| panic!("{error}\n{text}"));
            assert_eq!(shape(&opened), shape(&session), "seed {seed}");
            assert_eq!(
                (opened.step_number(), opened.world()),
                (session.step_number(), session.world())
            );
            assert_eq!(opened.to_scenario("a tree", &view), saved);
            opened.jump_to_end();
            session.jump_to_end();
            assert_eq!(
                opened.actions(),
                session.actions(),
                "the same future is ahead"
            );
        }
    }

    #[test]
    fn what_a_scenario_file_says_lies_ahead() {
        let text = r#"(format: 1, actions: ["elect L0", "deliver L0>A0"], branches: [(run: 0, after: 1, actions: ["crash L0"])])"#;
        let session =
            RunTree::from_scenario("a.ron", &Scenario::parse("a.ron", text).unwrap()).unwrap();
        assert_eq!(
            (
                session.step_number(),
                session.steps_ahead(),
                session.branches().len()
            ),
            (0, 2, 2)
        );
        assert_eq!(session.branches()[0].length, 2);
    }

    #[test]
    fn a_state_without_a_future_ahead_is_saved_too() {
        let mut session = RunTree::new(Setup::default()).unwrap();
        for leader in 0..2 {
            session
                .apply(Action::StartElection(LeaderId(leader)))
                .unwrap();
        }
        session.back();
        session.clear_redo();
        assert_eq!(
            (
                session.steps_ahead(),
                session.to_scenario("", &ViewOptions::default()).at
            ),
            (0, Some(RunStep { run: 0, step: 1 }))
        );
    }

    #[test]
    fn errors_in_branches_say_where() {
        let error = |fields: &str| {
            let text = format!("(format: 1, actions: [\"elect L0\"],\n{fields})");
            let opened = Scenario::parse("a.ron", &text)
                .and_then(|scenario| RunTree::from_scenario("a.ron", &scenario));
            opened.unwrap_err().to_string()
        };
        assert_eq!(
            error("branches: [(run: 0, after: 1, actions: [\"heal\"])]"),
            "a.ron:2:41: action 1, `heal`: the network is not partitioned"
        );
        assert_eq!(
            error("branches: [(run: 0, after: 2, actions: [])]"),
            "a.ron: run 0 has no step 2"
        );
        assert_eq!(
            error("branches: [(run: 1, after: 0, actions: [])]"),
            "a.ron: run 1 has no step 0"
        );
        assert_eq!(error("at: (run: 1, step: 0)"), "a.ron: run 1 has no step 0");
    }
}
