//! The leader with its scouts and commanders (paper, Figs. 6 and 7; slides "Leader: Getting Elected", "Leader:
//! Handling proposals"). Scouts and commanders live inside their leader's process, each with its own state; several
//! scouts of one leader can be alive at once, and old ones keep running after the leader moved on.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{
    AcceptorId, Ballot, CommandId, Context, Effects, HandlerBranch, LeaderId, Message, OnLowerP2b,
    OnPreempted, PValue, Phase, ProcessId, Role, Slot, StableField, Tally,
};

/// A leader's state.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Leader {
    /// The last part of all its ballots.
    pub id: LeaderId,
    /// Elected, as far as it knows: two leaders may believe it at the same time.
    pub active: bool,
    /// The ballot that it ran with last; its first one if it never ran.
    pub ballot_num: Ballot,
    /// Whether it ever ran for office.
    pub has_scouted: bool,
    /// The highest ballot above its own that preempted it since its last run.
    pub preempted_by: Option<Ballot>,
    /// What it wants decided, at most one command a slot.
    pub proposals: BTreeMap<Slot, CommandId>,
    /// Scouts at work, by their ballot.
    pub scouts: BTreeMap<Ballot, Scout>,
    /// Commanders at work, by their pvalue.
    pub commanders: BTreeMap<PValue, Commander>,
}

/// A scout: one attempt to get its ballot adopted by a majority (phase 1).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Scout {
    /// Acceptors that have not answered yet.
    pub waitfor: Arc<BTreeSet<AcceptorId>>,
    /// All that the answers said was accepted.
    pub pvalues: Arc<BTreeSet<PValue>>,
    /// What each promise reported. Only the bug `pmax_most` remembers it.
    pub reports: BTreeMap<AcceptorId, Arc<BTreeSet<PValue>>>,
}

/// A commander: one attempt to get its pvalue accepted by a majority (phase 2).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Commander {
    /// Acceptors that have not voted yet.
    pub waitfor: Arc<BTreeSet<AcceptorId>>,
}

/// What becomes of a scout or commander after a message.
#[derive(PartialEq, Eq)]
enum ThreadStatus {
    Running,
    Exited,
}

impl Leader {
    /// A leader before its first run: passive, knowing nothing.
    pub fn new(id: LeaderId) -> Self {
        Self {
            id,
            ballot_num: Ballot {
                seqnum: 0,
                leader: id,
            },
            ..Self::default()
        }
    }
}

impl Role for Leader {
    /// Handles one message, also of its own scouts and commanders.
    fn handle(&mut self, ctx: &Context, from: ProcessId, message: &Message, effects: &mut Effects) {
        match (message, from) {
            (Message::Propose { slot, command }, _) => {
                self.on_propose(ctx, *slot, *command, effects);
            }
            (
                Message::P1b {
                    ballot_num,
                    accepted,
                    to,
                },
                ProcessId::Acceptor(acceptor),
            ) => {
                self.on_p1b(ctx, *to, acceptor, *ballot_num, accepted, effects);
            }
            (Message::P2b { ballot_num, to }, ProcessId::Acceptor(acceptor)) => {
                self.on_p2b(ctx, *to, acceptor, *ballot_num, effects);
            }
            (Message::Ping { ballot }, _) => {
                effects.record_branch(HandlerBranch::PingAnswered { ballot: *ballot });
                effects.send(from, Message::Pong { ballot: *ballot });
            }
            // What a pong is good for is a matter of time, which the protocol does not know.
            (Message::Pong { ballot }, _) => {
                effects.record_branch(HandlerBranch::PongReceived {
                    ballot: *ballot,
                    rival: self.preempted_by,
                });
            }
            (Message::Adopted { ballot, pvalues }, _) => {
                self.on_adopted(ctx, *ballot, pvalues, effects);
            }
            (Message::Preempted { ballot }, _) => self.on_preempted(ctx, *ballot, effects),
            _ => {}
        }
    }

    /// Runs for office: a new scout with a ballot above all that this leader has seen. Proposals, commanders and older
    /// scouts stay.
    fn run_for_office(&mut self, ctx: &Context, effects: &mut Effects) {
        self.active = false;
        // D7: ballot_num only grows, and no two scouts share a ballot.
        let highest = self.preempted_by.unwrap_or(self.ballot_num);
        let seqnum = if self.has_scouted {
            highest.seqnum.saturating_add(1)
        } else {
            0
        };
        self.ballot_num = Ballot {
            seqnum,
            leader: self.id,
        };
        self.has_scouted = true;
        self.preempted_by = None;
        effects.record_branch(HandlerBranch::SpawnScout {
            ballot: self.ballot_num,
        });
        self.scouts.insert(self.ballot_num, Scout::start(ctx));
        effects.broadcast(
            ctx.cluster.acceptors(),
            &Message::P1a {
                ballot: self.ballot_num,
            },
        );
    }

    /// Asks the leader that preempted it whether it is still there (paper, section 3).
    fn ping(&self, effects: &mut Effects) {
        if let Some(rival) = self.preempted_by {
            effects.record_branch(HandlerBranch::PingSent { rival });
            effects.send(rival.leader, Message::Ping { ballot: rival });
        }
    }

    /// Scouts and commanders at work send again to the acceptors that they wait for.
    fn resend(&self, _: &Context, effects: &mut Effects) {
        for (&ballot, scout) in &self.scouts {
            effects.broadcast(scout.waitfor.iter().copied(), &Message::P1a { ballot });
        }
        for (&pvalue, commander) in &self.commanders {
            effects.broadcast(commander.waitfor.iter().copied(), &Message::P2a { pvalue });
        }
    }

    /// A crash: scouts, commanders and wishes are gone; `ballot_num` survives if it is in stable storage.
    fn lose_volatile_state(&mut self, ctx: &Context) {
        let fresh = Self::new(self.id);
        *self = if ctx.config.is_stable(StableField::LeaderBallotNum) {
            Self {
                ballot_num: self.ballot_num,
                has_scouted: self.has_scouted,
                ..fresh
            }
        } else {
            fresh
        };
    }
}

impl Leader {
    /// A replica wants this command in this slot.
    fn on_propose(&mut self, ctx: &Context, slot: Slot, command: CommandId, effects: &mut Effects) {
        // Invariant C1: one command a slot and ballot, so the first proposal for a slot stays.
        if let Some(&kept) = self.proposals.get(&slot) {
            effects.record_branch(HandlerBranch::ProposeSlotTaken {
                slot,
                command,
                kept,
            });
            return;
        }
        self.proposals.insert(slot, command);
        effects.record_branch(HandlerBranch::ProposeNew {
            slot,
            command,
            active: self.active,
        });
        if self.active {
            self.spawn_commander(ctx, slot, command, effects);
        }
    }

    /// A majority promised this ballot. A leader that waits after a preemption may hear of it late, and leads again: that's
    /// safe, as acceptors go on refusing it. In the paper it has a higher ballot by then.
    fn on_adopted(
        &mut self,
        ctx: &Context,
        ballot: Ballot,
        pvalues: &BTreeSet<PValue>,
        effects: &mut Effects,
    ) {
        if ballot != self.ballot_num {
            effects.record_branch(HandlerBranch::AdoptedStale {
                ballot,
                ballot_num: self.ballot_num,
            });
            return;
        }
        effects.record_branch(HandlerBranch::Adopted { ballot });
        self.merge_pmax(pvalues, effects);
        self.active = true;
        for (slot, command) in self.proposals.clone() {
            self.spawn_commander(ctx, slot, command, effects);
        }
    }

    /// The paper's `proposals ◁ pmax`. C2: what a majority may already have chosen takes the place of what this leader
    /// wanted in the same slot.
    fn merge_pmax(&mut self, pvalues: &BTreeSet<PValue>, effects: &mut Effects) {
        for (slot, accepted) in pmax(pvalues) {
            let own = self.proposals.insert(slot, accepted.command);
            effects.record_branch(HandlerBranch::Pmax { accepted, own });
        }
    }

    /// Another leader has a higher ballot.
    fn on_preempted(&mut self, ctx: &Context, by: Option<Ballot>, effects: &mut Effects) {
        if by <= Some(self.ballot_num) {
            effects.record_branch(HandlerBranch::PreemptedStale {
                by,
                ballot_num: self.ballot_num,
            });
            return;
        }
        self.active = false;
        self.preempted_by = self.preempted_by.max(by);
        effects.record_branch(HandlerBranch::Preempted {
            by,
            ballot_num: self.ballot_num,
        });
        if ctx.config.on_preempted == OnPreempted::Rescout {
            self.run_for_office(ctx, effects);
        }
    }

    fn spawn_commander(
        &mut self,
        ctx: &Context,
        slot: Slot,
        command: CommandId,
        effects: &mut Effects,
    ) {
        let pvalue = PValue {
            slot,
            ballot: self.ballot_num,
            command,
        };
        effects.record_branch(HandlerBranch::SpawnCommander { pvalue });
        self.commanders.insert(pvalue, Commander::start(ctx));
        effects.broadcast(ctx.cluster.acceptors(), &Message::P2a { pvalue });
    }

    fn on_p1b(
        &mut self,
        ctx: &Context,
        to: Ballot,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &BTreeSet<PValue>,
        effects: &mut Effects,
    ) {
        // D4 holds only if an answer counts for none but the scout that it answers.
        let Some(scout) = self.scouts.get_mut(&to) else {
            effects.record_branch(HandlerBranch::P1bWithoutScout { ballot: to, from });
            return;
        };
        if scout.on_p1b(ctx, (self.id, to), from, ballot_num, accepted, effects)
            == ThreadStatus::Exited
        {
            self.scouts.remove(&to);
        }
    }

    fn on_p2b(
        &mut self,
        ctx: &Context,
        to: PValue,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        effects: &mut Effects,
    ) {
        // D1 holds only if an answer counts for none but the commander that it answers.
        let Some(commander) = self.commanders.get_mut(&to) else {
            effects.record_branch(HandlerBranch::P2bWithoutCommander { pvalue: to, from });
            return;
        };
        if commander.on_p2b(ctx, (self.id, to), from, ballot_num, effects) == ThreadStatus::Exited {
            self.commanders.remove(&to);
        }
    }
}

/// For each slot what was accepted under the highest ballot (paper, section 2.3). At most one command a ballot and slot:
/// A4.
pub fn pmax(pvalues: &BTreeSet<PValue>) -> BTreeMap<Slot, PValue> {
    // Sorted by slot, then ballot: the last entry of a slot, its highest ballot, is what stays in the map.
    pvalues
        .iter()
        .map(|pvalue| (pvalue.slot, *pvalue))
        .collect()
}

impl Scout {
    fn start(ctx: &Context) -> Self {
        let waitfor = Arc::new(ctx.cluster.acceptors().collect());
        Self {
            waitfor,
            pvalues: Arc::default(),
            reports: BTreeMap::new(),
        }
    }

    fn on_p1b(
        &mut self,
        ctx: &Context,
        (leader, ballot): (LeaderId, Ballot),
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &BTreeSet<PValue>,
        effects: &mut Effects,
    ) -> ThreadStatus {
        match ballot_num.cmp(&Some(ballot)) {
            Ordering::Equal => {
                Arc::make_mut(&mut self.pvalues).extend(accepted);
                // Answers are counted by acceptor, so that a duplicate counts once.
                let first = Arc::make_mut(&mut self.waitfor).remove(&from);
                let count = tally(ctx, first, &self.waitfor, Phase::One);
                effects.record_branch(HandlerBranch::P1bCounted {
                    ballot,
                    from,
                    ballot_num,
                    count,
                });
                if !has_quorum(ctx, &self.waitfor, Phase::One) {
                    return ThreadStatus::Running;
                }
                effects.record_branch(HandlerBranch::P1bQuorum { ballot });
                effects.send(
                    leader,
                    Message::Adopted {
                        ballot,
                        pvalues: Arc::clone(&self.pvalues),
                    },
                );
                ThreadStatus::Exited
            }
            Ordering::Greater => {
                effects.record_branch(HandlerBranch::P1bPreempted {
                    ballot,
                    from,
                    by: ballot_num,
                });
                effects.send(leader, Message::Preempted { ballot: ballot_num });
                ThreadStatus::Exited
            }
            // An acceptor that answers p1a(b) has at least b.
            Ordering::Less => ThreadStatus::Running,
        }
    }
}

impl Commander {
    fn start(ctx: &Context) -> Self {
        Self {
            waitfor: Arc::new(ctx.cluster.acceptors().collect()),
        }
    }

    fn on_p2b(
        &mut self,
        ctx: &Context,
        (leader, pvalue): (LeaderId, PValue),
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        effects: &mut Effects,
    ) -> ThreadStatus {
        match ballot_num.cmp(&Some(pvalue.ballot)) {
            Ordering::Equal => {
                // Votes are counted by acceptor, too.
                let first = Arc::make_mut(&mut self.waitfor).remove(&from);
                let count = tally(ctx, first, &self.waitfor, Phase::Two);
                effects.record_branch(HandlerBranch::P2bCounted {
                    pvalue,
                    from,
                    ballot_num,
                    count,
                });
                if !has_quorum(ctx, &self.waitfor, Phase::Two) {
                    return ThreadStatus::Running;
                }
                effects.record_branch(HandlerBranch::P2bQuorum { pvalue });
                let decision = Message::Decision {
                    slot: pvalue.slot,
                    command: pvalue.command,
                };
                effects.broadcast(ctx.cluster.replicas(), &decision);
                ThreadStatus::Exited
            }
            Ordering::Greater => {
                effects.record_branch(HandlerBranch::P2bPreempted {
                    pvalue,
                    from,
                    by: ballot_num,
                });
                effects.send(leader, Message::Preempted { ballot: ballot_num });
                ThreadStatus::Exited
            }
            // The paper's `else` exits here, too: a p2a overtook the p1a that should have raised ballot_num.
            Ordering::Less => {
                let exits = ctx.config.lower_p2b == OnLowerP2b::Exit;
                effects.record_branch(HandlerBranch::P2bLower {
                    pvalue,
                    from,
                    ballot_num,
                    exits,
                });
                if !exits {
                    return ThreadStatus::Running;
                }
                effects.send(leader, Message::Preempted { ballot: ballot_num });
                ThreadStatus::Exited
            }
        }
    }
}

/// How an answer counted, and how many more the leader waits for.
fn tally(ctx: &Context, first: bool, waitfor: &BTreeSet<AcceptorId>, phase: Phase) -> Tally {
    let missing = ctx.replies_still_needed(ctx.effective_quorum_size(phase), waitfor.len()) as u8;
    Tally {
        is_new: first,
        waitfor_len: waitfor.len() as u8,
        still_needed: missing,
    }
}

/// Whether so many answered that those waited for are fewer than half: the paper's `|waitfor| < n/2`.
fn has_quorum(ctx: &Context, waitfor: &BTreeSet<AcceptorId>, phase: Phase) -> bool {
    ctx.replies_still_needed(ctx.effective_quorum_size(phase), waitfor.len()) == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pvalue(seqnum: u32, leader: u8, slot: u32, command: u16) -> PValue {
        PValue {
            slot: Slot(slot),
            ballot: Ballot {
                seqnum,
                leader: LeaderId(leader),
            },
            command: CommandId(command),
        }
    }

    #[test]
    fn pmax_takes_the_highest_ballot_of_each_slot() {
        let pvalues = BTreeSet::from([
            pvalue(0, 0, 1, 0),
            pvalue(0, 1, 1, 1),
            pvalue(0, 0, 2, 1),
            pvalue(1, 0, 2, 2),
        ]);
        let expected =
            BTreeMap::from([(Slot(1), pvalue(0, 1, 1, 1)), (Slot(2), pvalue(1, 0, 2, 2))]);
        assert_eq!(pmax(&pvalues), expected);
    }
}
