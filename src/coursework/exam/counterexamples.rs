//! What each mistake leads to: a run in which two values are chosen, or none ever.

use crate::protocol::{AcceptorId, MessageKind};
use crate::sim::{Action, Machine};

use super::misconception::Misconception;
use super::question::ExamRun;
use super::run_builder::{Delivery, RunBuilder};

impl Misconception {
    /// What it leads to, in a sentence that fits in a title.
    pub const fn consequence(self) -> &'static str {
        match self {
            Self::OwnValue => "If leaders ignored reports, two values could be chosen.",
            Self::Oldest => "If leaders took the oldest value, two could be chosen.",
            Self::MostReported => "If leaders took what most report, two could be chosen.",
            Self::NewestLog => "If leaders copied one log, slot 2 could get two values.",
            Self::Bound => "If acceptors accepted only once, a slot could stay open.",
            Self::AllMustAnswer => "If all had to answer, one that is down could block a slot.",
            Self::LowerPromise => "If lower ballots were promised, two values could be chosen.",
            Self::LowerAccept => "If lower ballots were accepted, two values could be chosen.",
            Self::Forgets => "If a promise wiped what was accepted, two could be chosen.",
            Self::OnePromise => "If one promise was enough, two values could be chosen.",
            Self::OneAccept => "If one accept was enough, two values could be chosen.",
            Self::AddsUp => "Two accept A in two ballots, and still B can be chosen.",
            Self::LastAccepted => "A is accepted last, and still B is chosen.",
        }
    }

    /// A run that shows it; `None` only if there can be no such cluster.
    pub fn counterexample(self) -> Option<ExamRun> {
        let (acceptors, slots) = self.min_acceptors_and_slots();
        let mut run = RunBuilder::new(acceptors, slots)?.with_misconception(self);
        run.setup.config = run.world.context().config.clone();
        let (before, after) = self.script().split_once(" | ")?;
        run.follow(before)?;
        let shown = run.actions.len();
        run.follow(after)?;
        Some(ExamRun {
            setup: run.setup,
            actions: run.actions,
            initial_step: shown,
        })
    }

    /// Which message of which ballot reaches which acceptors. What stands before the line has happened when it's shown.
    const fn script(self) -> &'static str {
        match self {
            // A is chosen; then A1 and A2 promise the next ballot, and accept what its leader proposes.
            Self::OwnValue | Self::Forgets => {
                "p1a 0.0 A0 A1; p2a 0.0 A0 A1 | p1a 0.1 A1 A2; p2a 0.1 A1 A2"
            }
            Self::Oldest => {
                "p1a 0.0 A0 A1; p2a 0.0 A0; p1a 0.1 A1 A2; p2a 0.1 A1 A2 | p1a 0.2 A0 A1; p2a 0.2 A0 A1"
            }
            Self::MostReported => {
                "p1a 0.0 A0 A1 A2; p2a 0.0 A0 A1; p1a 0.1 A2 A3 A4; p2a 0.1 A2 A3 A4 | p1a 0.2 A0 A1 A2; p2a 0.2 A0 A1 A2"
            }
            // An acceptor that is named twice gets the message of slot 1, and then that of slot 2.
            Self::NewestLog => {
                "p1a 0.0 A0 A1; p2a 0.0 A0 A0 A1 A1; p1a 0.1 A1 A2; p2a 0.1 A2 | p1a 0.2 A0 A2; p2a 0.2 A0 A0 A2 A2"
            }
            Self::Bound => {
                "p1a 0.0 A0 A1; p2a 0.0 A0; p1a 0.1 A1 A2; p2a 0.1 A1 | crash now A2; p1a 0.2 A0 A1; p2a 0.2 A0 A1"
            }
            Self::AllMustAnswer => "p1a 0.0 A0 A1 | crash now A2; p1a 0.1 A0 A1",
            Self::LowerPromise => {
                "p1a 0.0 A0; p1a 0.1 A1 A2 | p1a 0.0 A1; p2a 0.0 A0 A1; p1a 0.1 A0; p2a 0.1 A0 A2"
            }
            Self::LowerAccept => "p1a 0.0 A0 A1; p1a 0.1 A1 A2 | p2a 0.1 A1 A2; p2a 0.0 A0 A1",
            // The leaders hear from different acceptors, so L1 doesn't know of A.
            Self::OnePromise => "p1a 0.0 A0 A1; p2a 0.0 A0 A1 | p1a 0.1 A2 A1; p2a 0.1 A1 A2",
            Self::OneAccept => "p1a 0.0 A0 A1; p2a 0.0 A0 | p1a 0.1 A1 A2; p2a 0.1 A1",
            Self::AddsUp => {
                "p1a 0.0 A0 A1; p2a 0.0 A0; p1a 0.1 A1 A2; p2a 0.1 A2; p1a 1.0 A0 A1; p2a 1.0 A1 | p1a 1.1 A0 A2; p2a 1.1 A0 A2"
            }
            Self::LastAccepted => "p1a 0.0 A0 A2; p1a 0.1 A0 A1 | p2a 0.1 A0 A1; p2a 0.0 A2",
        }
    }
}

impl RunBuilder {
    /// Plays lines like `p1a 0.0 A0 A1`. Promises arrive at once; the answers to accepts change nothing here.
    fn follow(&mut self, script: &str) -> Option<()> {
        for line in script.split("; ") {
            let mut words = line.split(' ');
            let kind = words.next()?;
            let ballot = words.next()?;
            for acceptor in words {
                let acceptor: AcceptorId = acceptor.parse().ok()?;
                if kind == "crash" {
                    self.apply(Action::Crash(Machine::Process(acceptor.into())))?;
                } else {
                    self.deliver(Delivery {
                        kind: kind.parse().ok()?,
                        ballot: ballot.parse().ok()?,
                        to: acceptor,
                    });
                }
            }
        }
        self.actions.retain(|action| !is_answer_to_accept(action));
        Some(())
    }
}

fn is_answer_to_accept(action: &Action) -> bool {
    let message = action.message().map(|envelope| envelope.message.kind());
    message == Some(MessageKind::P2b)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
    use crate::protocol::{CommandId, Slot};
    use crate::sim::{ActionKind, Pattern, Predicate};

    #[test]
    fn each_mistake_does_harm() {
        for mistake in Misconception::ALL {
            let run = mistake.counterexample().unwrap();
            let mut session = run.to_run_tree().unwrap();
            assert_eq!(
                (
                    session.step_number(),
                    session.step_number() + session.steps_ahead()
                ),
                (run.initial_step as u32, run.actions.len() as u32),
                "{mistake}"
            );
            assert!(
                (3..=12).contains(&session.steps_ahead()),
                "{mistake}: {} presses",
                session.steps_ahead()
            );
            assert!(
                mistake.consequence().len() <= 60,
                "{mistake}: no title has so much room"
            );
            session.jump_to_end();
            let chosen: Vec<_> = [1, 2]
                .into_iter()
                .flat_map(|slot| session.history().chosen(Slot(slot)))
                .collect();
            let two = |command| chosen.iter().any(|(one, _)| *one == CommandId(command));
            match mistake {
                Misconception::AddsUp | Misconception::LastAccepted => {
                    assert!(!two(0) && two(1), "{mistake}: {chosen:?}");
                }
                Misconception::NewestLog => assert!(two(3) && two(5), "{mistake}: {chosen:?}"),
                Misconception::Bound | Misconception::AllMustAnswer => {
                    assert_eq!(chosen, []);
                    let goal = Goal::Predicate(Predicate::Chosen(Pattern::Any, Pattern::Any));
                    let faults = Budget::default().with(ActionKind::Elect, Some(1));
                    let question = Query {
                        budget: faults,
                        ..Query::new(session.state(), goal)
                    };
                    assert_eq!(
                        BreadthFirstSearch::new(session.state(), question).run_to_completion(),
                        SearchOutcome::Exhausted,
                        "{mistake}"
                    );
                }
                _ => assert!(two(0) && two(1), "{mistake}: {chosen:?}"),
            }
        }
    }
}
