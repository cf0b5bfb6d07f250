//! The part of a state on which the rest of a sorted run depends, like a `VIEW` in TLC.
//!
//! A fingerprint leaves out whatever no later move can read:
//!
//! - **The rounds that are over**: their messages, scouts and commanders, and who voted in them.
//!   What remains of them is the acceptors' pvalues, and which commands were chosen and decided.
//! - **All but the highest pvalue of a set**, since `pmax` ignores the others. A bug may not, so
//!   only an exhaustive pass does this.
//! - **The numbers of ballots**, except those whose rounds are still to come. Handlers only compare
//!   ballots, so their order is enough.
//! - **The proposals of a leader whose round is over**, if it restarts before its next election.
//! - **The order in which commands were created.** It breaks a tie between two pvalues of one ballot,
//!   which only a bug can produce.
//! - **The names of the acceptors**, unless the goal or a partition tells them apart.
//!
//! That leaves finitely many fingerprints. Of two runs with the same one, the run in the lower
//! round can do all that the other can, and may have room for more ballots below the next one in
//! use. The tests audit this claim. Only the 64-bit hash is stored, as in the breadth-first search.

use std::hash::{BuildHasher, Hash, Hasher};

use foldhash::quality::{FixedState, FoldHasher};

use crate::engine::checker::query::Goal;
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommandName, Message, PValue, ProcessId, SharedSet,
    Slot,
};

use super::sorted_run::{Mode, SortedRun};

impl SortedRun {
    /// Returns a hash of everything that the run's future depends on, except [`Self::round`].
    pub fn fingerprint(&self) -> u64 {
        let names = Names::new(self);
        let mut facts = Facts::new(self.world().acceptors().len());
        self.describe_progress(&names, &mut facts);
        self.describe_acceptors(&names, &mut facts);
        self.describe_leaders(&names, &mut facts);
        self.describe_history(&names, &mut facts);
        self.describe_messages(&names, &mut facts);
        facts.finish()
    }

    fn describe_progress(&self, names: &Names<'_>, facts: &mut Facts) {
        facts.add((self.pass().mode, self.budget, self.late_messages_left));
        facts.add((self.is_open, names.live_ballot(self.round())));
        facts.add(self.world().context().commands.len());
        for ballot in self.scope.goal.named_ballots() {
            facts.add(names.live_ballot(Some(ballot)));
        }
    }

    fn describe_acceptors(&self, names: &Names<'_>, facts: &mut Facts) {
        let world = self.world();
        for (id, acceptor) in world.cluster().acceptors().zip(world.acceptors()) {
            let wanted = match &self.scope.goal {
                Goal::HighestPValues(wanted) => wanted.by_acceptor.get(&id),
                Goal::Predicate(_) | Goal::AgreementViolated => None,
            };
            let name = (wanted, world.partition().map(|_| id));
            let ballot = names.live_ballot(acceptor.state.ballot_num);
            let accepted = names.pvalues(&acceptor.state.accepted);
            facts.add_about(id, (name, acceptor.up, ballot, accepted));
        }
    }

    fn describe_leaders(&self, names: &Names<'_>, facts: &mut Facts) {
        for process in self.world().leaders() {
            let leader = &process.state;
            let ballot = names.live_ballot(leader.has_scouted.then_some(leader.ballot_num));
            facts.add(("leader", process.up, ballot.map(|it| (it, leader.active))));
            // In an exhaustive pass, a leader whose round is over restarts before it acts again.
            if ballot.is_some() || self.pass().mode != Mode::Exhaustive {
                for (&slot, &command) in &leader.proposals {
                    facts.add(("proposal", names.slot(slot), names.command(command)));
                }
            }
            for (&ballot, scout) in leader.scouts.iter().filter(|it| self.is_live(*it.0)) {
                let name = ("scout", leader.id, names.ballot(ballot));
                facts.add((name, names.pvalues(&scout.pvalues)));
                facts.add_about_each(scout.waitfor, name);
            }
            for (pvalue, commander) in &leader.commanders {
                if self.is_live(pvalue.ballot) {
                    let name = ("commander", leader.id, names.pvalue(pvalue));
                    facts.add(name);
                    facts.add_about_each(commander.waitfor, name);
                }
            }
        }
    }

    fn describe_history(&self, names: &Names<'_>, facts: &mut Facts) {
        let history = &self.state.history;
        for &slot in &self.pass().slots {
            for (pvalue, voters) in history.votes_in_slot(slot) {
                if self.is_live(pvalue.ballot) {
                    facts.add_about_each(voters, ("vote", names.pvalue(pvalue)));
                }
            }
            for (command, _) in history.chosen_commands_in_slot(slot) {
                facts.add(("chosen", names.slot(slot), names.command(command)));
            }
            for command in history.decided_commands_in_slot(slot) {
                facts.add(("decided", names.slot(slot), names.command(command)));
            }
        }
    }

    fn describe_messages(&self, names: &Names<'_>, facts: &mut Facts) {
        for (envelope, copies) in self.live_messages() {
            let message = &envelope.message;
            let content = (
                (message.kind(), copies),
                message.request_ballot().map(|it| names.ballot(it)),
                names.live_ballot(message.ballot()),
                message.slot().map(|it| names.slot(it)),
                message.command().map(|it| names.command(it)),
                reported_pvalues(message).map(|it| names.pvalues(it)),
            );
            match (envelope.from, envelope.to) {
                (ProcessId::Acceptor(id), leader) | (leader, ProcessId::Acceptor(id)) => {
                    facts.add_about(id, ("message", leader, content));
                }
                link => facts.add(("message", link, content)),
            }
        }
    }

    /// Returns the pvalues of `set` that a leader could act on.
    fn usable<'a>(&self, set: &'a SharedSet<PValue>) -> impl Iterator<Item = &'a PValue> + use<'a> {
        // An exhaustive pass has only one slot.
        let is_exhaustive = self.pass().mode == Mode::Exhaustive;
        let count = if is_exhaustive { 1 } else { set.len() };
        set.iter().rev().take(count)
    }
}

const fn reported_pvalues(message: &Message) -> Option<&SharedSet<PValue>> {
    match message {
        Message::P1b { accepted: set, .. } | Message::Adopted { pvalues: set, .. } => Some(set),
        _ => None,
    }
}

/// As much of a ballot as can still make a difference.
#[derive(Clone, Copy, Hash)]
enum BallotName {
    /// Its round is over, and this many lower ballots are still mentioned.
    Rank(usize),
    Current,
    Exact(Ballot),
}

/// The names under which ballots, slots and commands enter a fingerprint.
struct Names<'a> {
    run: &'a SortedRun,
    /// The ballots of all usable pvalues, in order.
    ballots: Vec<Ballot>,
}

impl<'a> Names<'a> {
    fn new(run: &'a SortedRun) -> Self {
        let world = run.world();
        let accepted = world.acceptors().iter().map(|it| &it.state.accepted);
        let scouts = world.leaders().iter().flat_map(|it| &it.state.scouts);
        let live_scouts = scouts.filter(|(ballot, _)| run.is_live(**ballot));
        let collected = live_scouts.map(|(_, scout)| &scout.pvalues);
        let messages = run.live_messages();
        let reported = messages.filter_map(|(envelope, _)| reported_pvalues(&envelope.message));
        let sets = accepted.chain(collected).chain(reported);
        let pvalues = sets.flat_map(|set| run.usable(set));
        let mut ballots: Vec<Ballot> = pvalues.map(|pvalue| pvalue.ballot).collect();
        ballots.sort_unstable();
        ballots.dedup();
        Self { run, ballots }
    }

    fn ballot(&self, ballot: Ballot) -> BallotName {
        if !self.run.is_live(ballot) {
            BallotName::Rank(self.ballots.partition_point(|&other| other < ballot))
        } else if self.run.is_current(ballot) && self.run.late_messages_left == 0 {
            BallotName::Current
        } else {
            BallotName::Exact(ballot)
        }
    }

    /// Names a `ballot_num`. All later messages are above one whose round is over, as they are
    /// above `None`.
    fn live_ballot(&self, ballot: Option<Ballot>) -> Option<BallotName> {
        let live = ballot.filter(|&ballot| self.run.is_live(ballot));
        live.map(|ballot| self.ballot(ballot))
    }

    // The passes of a search share their fingerprints. Without their numbers and chosen commands,
    // most slots of a long run are alike, and only one of them is searched.
    fn slot(&self, slot: Slot) -> Option<usize> {
        self.run.pass().slots.iter().position(|&it| it == slot)
    }

    fn command(&self, command: CommandId) -> Option<CommandName> {
        (Some(command) != self.run.scope.chosen_at_start).then_some(command.name())
    }

    fn pvalue(&self, pvalue: &PValue) -> impl Hash + Copy + use<> {
        let (slot, command) = (self.slot(pvalue.slot), self.command(pvalue.command));
        (self.ballot(pvalue.ballot), slot, command)
    }

    fn pvalues(&self, set: &SharedSet<PValue>) -> u64 {
        let mut hasher = new_hasher();
        for pvalue in self.run.usable(set) {
            self.pvalue(pvalue).hash(&mut hasher);
        }
        hasher.finish()
    }
}

/// A hash of facts that does not change if two acceptors trade places.
struct Facts {
    general: FoldHasher<'static>,
    by_acceptor: Vec<FoldHasher<'static>>,
}

impl Facts {
    fn new(acceptors: usize) -> Self {
        Self { general: new_hasher(), by_acceptor: vec![new_hasher(); acceptors] }
    }

    fn add(&mut self, fact: impl Hash) {
        fact.hash(&mut self.general);
    }

    fn add_about(&mut self, acceptor: AcceptorId, fact: impl Hash) {
        fact.hash(&mut self.by_acceptor[usize::from(acceptor)]);
    }

    fn add_about_each(&mut self, acceptors: AcceptorSet, fact: impl Hash) {
        for acceptor in acceptors.iter() {
            self.add_about(acceptor, &fact);
        }
    }

    fn finish(mut self) -> u64 {
        let mut acceptors: Vec<u64> = self.by_acceptor.iter().map(Hasher::finish).collect();
        acceptors.sort_unstable();
        self.add(acceptors);
        self.general.finish()
    }
}

fn new_hasher() -> FoldHasher<'static> {
    FixedState::default().build_hasher()
}
