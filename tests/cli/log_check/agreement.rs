//! Checks that the rules imply agreement: no log that passes has two chosen commands for a slot.
//!
//! Each log is built from random events, of which only those that the checker accepts are kept. The
//! events follow no protocol, so they try whatever the rules allow.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paxoscope::cli::log_check::check_log;
use paxoscope::engine::sim::rng::Rng;
use serde_json::json;

use super::{Ballot, Log};
use crate::{assert_default_seeds_cover, full_case_count, seeds};

const ACCEPTORS: [&str; 3] = ["A0", "A1", "A2"];
const COMMANDS: [&str; 2] = ["x", "y"];
const SLOT: u64 = 1;
const BALLOTS: usize = 4;
const ATTEMPTS_PER_BALLOT: usize = 12;

struct RandomLog {
    rng: Rng,
    log: Log,
    phase2_quorum: usize,
    /// The command of each accepted vote, by acceptor and ballot.
    votes: BTreeMap<(&'static str, Ballot), &'static str>,
    /// The ballots that have appeared with a command, in any kind of event.
    proposed_ballots: BTreeSet<Ballot>,
    copies: usize,
    implicit_proposals: usize,
}

impl RandomLog {
    fn generate(seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        let phase2_quorum = *rng.pick(&[1, 2, 2, 2, 2, 3]).unwrap();
        let cluster = json!({"event": "cluster", "acceptors": ACCEPTORS, "phase1_quorum": 4 - phase2_quorum, "phase2_quorum": phase2_quorum});
        let mut log = Self {
            rng,
            log: Log::with_cluster(&cluster.to_string()),
            phase2_quorum,
            votes: BTreeMap::new(),
            proposed_ballots: BTreeSet::new(),
            copies: 0,
            implicit_proposals: 0,
        };
        for attempt in 0..BALLOTS * ATTEMPTS_PER_BALLOT {
            // The ballots rise slowly and overlap, because an early high one would block the rest.
            let round = (attempt + log.rng.next_below(ATTEMPTS_PER_BALLOT)) / ATTEMPTS_PER_BALLOT;
            log.try_event([round as i64, 0]);
        }
        log
    }

    fn try_event(&mut self, ballot: Ballot) {
        let (node, command) = (self.pick(&ACCEPTORS), self.pick(&COMMANDS));
        match self.rng.next_below(8) {
            0..3 => self.try_promise(node, ballot),
            3 => {
                if self.keep_if_accepted(self.log.clone().propose("L", ballot, SLOT, command)) {
                    self.proposed_ballots.insert(ballot);
                }
            }
            _ => {
                if self.keep_if_accepted(self.log.clone().vote(node, ballot, SLOT, command)) {
                    self.votes.insert((node, ballot), command);
                    self.implicit_proposals += usize::from(self.proposed_ballots.insert(ballot));
                }
            }
        }
    }

    /// Tries a promise that reports the acceptor's highest vote, a random pvalue or nothing.
    fn try_promise(&mut self, node: &'static str, ballot: Ballot) {
        let vote = self.votes.iter().rfind(|((voter, _), _)| *voter == node);
        let vote = vote.map(|((_, ballot), command)| (*ballot, SLOT, *command));
        let random_ballot = [ballot[0] + self.pick(&[-2, -1, -1, -1, 0, 1]), 0];
        let random = Some((random_ballot, SLOT, self.pick(&COMMANDS)));
        let entry = self.pick(&[vote, vote, vote, random, random, None]);
        let mut promise = json!({"event": "promise", "node": node, "ballot": ballot, "accepted": entry.as_slice()});
        match self.rng.next_below(12) {
            0 => promise["from_slot"] = json!(SLOT + 1),
            1 => promise["chosen"] = json!([[SLOT, self.pick(&COMMANDS)]]),
            _ => {}
        }
        if self.keep_if_accepted(self.log.clone().line(promise))
            && let Some((ballot, ..)) = entry
        {
            self.copies += usize::from(entry > vote);
            self.implicit_proposals += usize::from(self.proposed_ballots.insert(ballot));
        }
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        *self.rng.pick(items).unwrap()
    }

    fn keep_if_accepted(&mut self, longer: Log) -> bool {
        let is_accepted = passes(&longer);
        if is_accepted {
            self.log = longer;
        }
        is_accepted
    }

    /// Returns the commands that have a quorum of votes, or that the checker lets a leader decide.
    fn chosen_commands(&self) -> Vec<&'static str> {
        let has_quorum = |command| {
            let votes = self.votes.iter().filter(|(_, voted)| **voted == command);
            let count_by_ballot = votes.map(|((_, ballot), _)| ballot).counts();
            count_by_ballot.values().any(|count| *count >= self.phase2_quorum)
        };
        let can_be_decided = |command| passes(&self.log.clone().decide("L", SLOT, command));
        COMMANDS
            .into_iter()
            .filter(|&command| has_quorum(command) || can_be_decided(command))
            .collect()
    }
}

fn passes(log: &Log) -> bool {
    check_log(log.text.as_bytes()).is_ok()
}

#[test]
fn accepted_events_never_choose_two_commands_for_a_slot() {
    let mut decided_with_both = 0;
    for seed in seeds(full_case_count(300)) {
        let random = RandomLog::generate(seed);
        let chosen = random.chosen_commands();
        assert!(chosen.len() <= 1, "seed {seed} chooses {chosen:?}:\n{}", random.log.text);
        let has_both = random.copies > 0 && random.implicit_proposals > 0;
        decided_with_both += usize::from(has_both && !chosen.is_empty());
    }
    assert_default_seeds_cover(decided_with_both >= 30, decided_with_both);
}
