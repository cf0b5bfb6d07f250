//! Each injectable bug has a counterexample, a run that exposes it. At the run's first step that
//! differs from correct Paxos, the displayed pseudocode must show what is broken.

use paxoscope::engine::narration::ViewOptions;
use paxoscope::engine::narration::pseudocode::executed_lines;
use paxoscope::engine::protocol::Bug;
use paxoscope::engine::sim::Step;

use super::run::load_counterexample;
use crate::common::playback::Playback;

/// Returns part of the pseudocode line that `bug` breaks, and the values shown next to that line.
/// Returns `None` for bugs that lose state in a crash, because a crash runs no code.
const fn broken_line(bug: Bug) -> Option<(&'static str, &'static str)> {
    Some(match bug {
        Bug::Amnesia | Bug::ForgetAccepted | Bug::ForgetBallot => return None,
        Bug::HideAccepted | Bug::PromiseForgets => {
            ("send p1b", "0.1, 0 pvalues; without the bug, 0.1, 1 pvalue")
        }
        Bug::HideGcSlot => {
            ("send p1b", "0.1, 0 pvalues; without the bug, 0.1, 0 pvalues, gc_slot 2")
        }
        Bug::RestampVotes => ("send p1b", "1.0, 1 pvalue"),
        Bug::AdoptLower => ("if b > ballot_num", "no: 0.0 < 0.1"),
        Bug::AcceptLower => ("if b = ballot_num", "no: 0.0 ≠ 0.1"),
        Bug::AcceptNoRaise => ("if b = ballot_num", "no: 0.1 ≠ 0.0"),
        Bug::KeepFirstAccepted => ("on p2a", "the bug skips this line"),
        Bug::ScoutQuorum1 | Bug::CommanderQuorum1 | Bug::OldQuorumSize | Bug::HalfQuorum => {
            ("if |waitfor|", "no: ")
        }
        Bug::CountDuplicates => {
            ("waitfor -= a", "waitfor = {A2}; without the bug, waitfor = {A0, A2}")
        }
        Bug::RejectionIsVote => ("if b' = b", "no: 0 ≠ 0.0"),
        Bug::StaleP1b => ("if b' = b", "no: 0.1 ≠ 1.0"),
        Bug::StaleP2b => ("if b' = b", "yes: 1.0 = 1.0; without the bug, no: 1.0 ≠ 0.0"),
        Bug::PmaxFirst => ("send adopted", "1 pvalue; without the bug, 2 pvalues"),
        Bug::IgnorePvalues | Bug::PreferOwnProposal => {
            ("pmax", "without the bug, slot 1: B → A from 0.0")
        }
        Bug::PmaxLowest => {
            ("pmax", "slot 1: C → A from 0.0; without the bug, slot 1: C → B from 0.1")
        }
        Bug::NewestLog => {
            ("pmax", "slot 1: C → A from 0.1; without the bug, slot 2: F → D from 0.0")
        }
        Bug::NoTiebreak => (
            "above any seen",
            "ballot_num = 0.0 (initial); without the bug, ballot_num = 0.1 (initial)",
        ),
        Bug::ReuseBallot => {
            ("above any seen", "ballot_num = 0.0 (initial); without the bug, ballot_num := 1.0")
        }
        Bug::OverwriteProposal => ("if s not in proposals", "no: slot 1: A"),
        Bug::LocalReads => ("if c not in requests", "the bug skips this line"),
        Bug::NoDedup => ("if an earlier slot has c", "yes: in slot 1"),
        Bug::NoRepropose => ("requests += that command", "the bug skips this line"),
        Bug::ReconfigureAtOnce => {
            ("from slot s + WINDOW", "slot 2: A1; without the bug, slot 6: A1")
        }
    })
}

fn first_buggy_step(bug: Bug) -> Step {
    let scenario = load_counterexample(bug);
    Playback::new(&scenario)
        .unwrap()
        .map(Result::unwrap)
        .find(|step| step.after.monitor.has_deviated_from_correct_paxos())
        .unwrap_or_else(|| panic!("{bug} has no effect"))
}

/// Returns the lines of pseudocode that `step` executed, each with its values.
fn code_of(step: &Step) -> Vec<(&'static str, String)> {
    executed_lines(&ViewOptions::default(), step)
        .into_iter()
        .map(|line| {
            let values: Vec<_> = line.annotations.iter().map(ToString::to_string).collect();
            (line.text, values.join("; "))
        })
        .collect()
}

#[test]
fn pseudocode_shows_the_line_that_each_bug_breaks() {
    for &bug in Bug::ALL {
        let step = first_buggy_step(bug);
        let code = code_of(&step);
        let Some((line, values)) = broken_line(bug) else {
            assert_eq!(code, [], "{bug}");
            continue;
        };
        let is_broken = |(text, shown_values): &(&str, String)| {
            text.contains(line) && shown_values.starts_with(values)
        };
        assert!(code.iter().any(is_broken), "{bug}: {code:#?}");
        let correct = code_of(&step.replay_without_bugs().unwrap());
        // Only `RestampVotes` shows the same code as correct Paxos: it changes the state afterward.
        assert_eq!(code == correct, bug == Bug::RestampVotes, "{bug}");
    }
}
