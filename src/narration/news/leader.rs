//! What leaders do: start elections, count answers, ask acceptors, stop.

use crate::narration::Concept;
use crate::protocol::{
    AcceptorId, Ballot, CommandId, HandlerBranch, Leader, LeaderId, Message, MessageKind, PValue,
    Slot, Tally,
};
use crate::sim::{AcceptorSet, Action, Machine};

use super::Step;
use super::phrases::{Phrases, counted, number};

/// A leader in one step: the names that its sentences need, and its state before and after.
#[derive(Clone, Copy)]
struct LeaderStep<'a> {
    words: Phrases<'a>,
    step: &'a Step,
    id: LeaderId,
    before: &'a Leader,
    after: &'a Leader,
}

pub(super) fn acted(words: Phrases<'_>, step: &Step, id: LeaderId) -> String {
    let Some(before) = step.before.world.leader(id) else {
        return String::new();
    };
    let Some(after) = step.after.world.leader(id) else {
        return String::new();
    };
    let step = LeaderStep {
        words,
        step,
        id,
        before: &before.state,
        after: &after.state,
    };
    step.sentences()
}

/// The election that a leader starts by itself, as part of another step.
pub(super) fn new_election(words: Phrases<'_>, step: &Step) -> String {
    let Some(ballot) = step.started_election() else {
        return String::new();
    };
    let who = match step.action {
        Action::Restart(Machine::Server(_)) => ballot.leader.to_string(),
        _ => "It".to_owned(),
    };
    format!(" {who} ~start a new election{}.", words.in_ballot(ballot))
}

impl<'a> LeaderStep<'a> {
    fn sentences(self) -> String {
        let id = self.id;
        let was_stale =
            self.has_reason(|reason| matches!(reason, HandlerBranch::PreemptedStale { .. }));
        if self.stops_leading() && was_stale {
            return format!("{id} ~stop leading.");
        }
        let Some(reason) = self.step.branches().next() else {
            return self.ignored();
        };
        match *reason {
            HandlerBranch::SpawnScout { ballot } => self.started_election(ballot),
            HandlerBranch::Adopted { .. } => self.leads(None),
            HandlerBranch::AdoptedStale { .. }
            | HandlerBranch::PreemptedStale { .. }
            | HandlerBranch::P1bWithoutScout { .. }
            | HandlerBranch::P2bWithoutCommander { .. } => self.too_late(),
            HandlerBranch::Preempted { by: Some(by), .. } => self.preempted("an acceptor", by),

            HandlerBranch::ProposeNew { slot, command, .. } => self.proposed(slot, command),
            HandlerBranch::ProposeSlotTaken {
                slot,
                command,
                kept,
            } => self.has_already(slot, command, kept),

            HandlerBranch::P1bCounted {
                ballot,
                from,
                count,
                ..
            } => self.promised(ballot, from, count),
            HandlerBranch::P1bPreempted { by, .. } if by <= Some(self.before.ballot_num) => {
                self.too_late()
            }
            HandlerBranch::P1bPreempted {
                from, by: Some(by), ..
            }
            | HandlerBranch::P2bPreempted {
                from, by: Some(by), ..
            } => self.preempted(&from.to_string(), by),

            HandlerBranch::P2bCounted {
                pvalue,
                from,
                count,
                ..
            } => self.accepted(pvalue, from, count),
            HandlerBranch::P2bLower {
                pvalue,
                from,
                exits,
                ..
            } => self.not_promised(pvalue, from, exits),

            HandlerBranch::PingSent { rival } => {
                format!("{id} ~ask {} whether it is still there.", rival.leader)
            }
            HandlerBranch::PingAnswered { .. } => format!("{id} ~answer that it is still there."),
            HandlerBranch::PongReceived { ballot, rival } if rival == Some(ballot) => {
                format!("{id} ~hear from {}, its rival.", ballot.leader)
            }
            _ => self.ignored(),
        }
    }

    fn has_ballots(self) -> bool {
        self.words.view.shows(Concept::Ballots)
    }

    fn has_reason(self, is_it: fn(&HandlerBranch) -> bool) -> bool {
        self.step.branches().any(is_it)
    }

    fn stops_leading(self) -> bool {
        self.before.active && !self.after.active
    }

    fn ignored(self) -> String {
        format!("{} ~ignore the message.", self.id)
    }

    /// The leader no longer waits for this answer.
    fn too_late(self) -> String {
        format!("{} ~ignore the answer: it ~come too late.", self.id)
    }

    fn started_election(self, ballot: Ballot) -> String {
        let id = self.id;
        if let Some(rival) = self.before.preempted_by
            && matches!(self.step.action, Action::Timeout(_))
        {
            return format!("{id} ~give up on {} and ~start an election.", rival.leader);
        }
        let acceptors = self.acceptors();
        if acceptors.is_empty() {
            return format!("{id} ~start an election.");
        }
        let promise = if self.has_ballots() {
            format!("to promise {ballot}")
        } else {
            "for a promise".to_owned()
        };
        format!("{id} ~start an election: it ~ask {acceptors} {promise}.")
    }

    /// The acceptors that are shown: `A0, A1 and A2`
    fn acceptors(self) -> String {
        let cluster = self.step.after.world.cluster();
        self.words.shown(cluster.acceptors())
    }

    fn proposed(self, slot: Slot, command: CommandId) -> String {
        let id = self.id;
        let what = self.words.commands(&[(slot, command)]);
        if self.before.active {
            format!("{id} {}.", self.asks_for(&what))
        } else {
            format!("{id} ~note {what} for later: it isn't leading.")
        }
    }

    fn has_already(self, slot: Slot, command: CommandId, kept: CommandId) -> String {
        let id = self.id;
        let is_same = command == kept;
        let command = self.words.command(command);
        let kept = self.words.command(kept);
        if is_same {
            format!("{id} already has {kept} in slot {slot}.")
        } else {
            format!("{id} already has {kept} in slot {slot}: it ignores {command}.")
        }
    }

    /// `asked A0, A1 and A2 to accept Ann`
    fn asks_for(self, what: &str) -> String {
        match self.acceptors().as_str() {
            "" => format!("~ask for {what}"),
            acceptors => format!("~ask {acceptors} to accept {what}"),
        }
    }

    /// `has two accepts`. Where a rule is missing, it may count more than there are.
    fn has(self, count: Tally, given: AcceptorSet, noun: &str) -> String {
        let acceptors = usize::from(self.step.after.world.cluster().acceptors);
        let answers = acceptors.saturating_sub(count.waitfor_len.into());
        let has = if answers > given.count() {
            "counts"
        } else {
            "has"
        };
        format!("{has} {}", counted(answers, noun))
    }

    /// An acceptor promised.
    fn promised(self, ballot: Ballot, from: AcceptorId, count: Tally) -> String {
        let id = self.id;
        if ballot != self.before.ballot_num {
            return self.too_late();
        }
        if !count.is_new {
            return format!("{id} has already counted the promise of {from}.");
        }
        let given = self.step.after.history().promises(ballot);
        let has_promises = self.has(count, given, "promise");
        if self.has_reason(|reason| matches!(reason, HandlerBranch::Adopted { .. })) {
            return self.leads(Some(&has_promises));
        }
        if self.has_reason(|reason| matches!(reason, HandlerBranch::P1bQuorum { .. })) {
            return format!("{id} {has_promises}.");
        }
        let more = number(count.still_needed.into());
        format!(
            "{id} {has_promises} and needs {more} more.{}",
            self.reported()
        )
    }

    /// What the promise reports as accepted: the leader has to ask for that.
    fn reported(self) -> String {
        let accepted = match self.message() {
            Some(Message::P1b { accepted, .. }) => self.words.accepted(accepted),
            _ => String::new(),
        };
        match accepted.as_str() {
            "" => String::new(),
            accepted => format!(" It ~hear of {accepted}."),
        }
    }

    /// The message that it handles.
    fn message(self) -> Option<&'a Message> {
        let envelope = self.step.action.message()?;
        Some(&envelope.message)
    }

    /// The leader leads from now on, and asks for what it wants or has to ask for.
    fn leads(self, has_promises: Option<&str>) -> String {
        let id = self.id;
        let mut asked = Vec::new();
        let mut reported = Vec::new();
        let mut is_other_command = false;
        for reason in self.step.branches() {
            match *reason {
                HandlerBranch::SpawnCommander { pvalue } => {
                    asked.push((pvalue.slot, pvalue.command))
                }
                HandlerBranch::Pmax { accepted, own } if self.words.has_all_rules => {
                    reported.push(Reported { accepted, own });
                    is_other_command |= own != Some(accepted.command);
                }
                _ => {}
            }
        }
        if is_other_command {
            return self.must_ask(&asked, &reported);
        }
        let leads = match has_promises {
            None => format!("{id} leads"),
            Some(has_promises) if self.has_ballots() => format!("{id} {has_promises} and leads"),
            // Before a page has explained ballots, it's only the second phase.
            Some(has_promises) => format!("{id} {has_promises}"),
        };
        let asks = self.asks_for(&self.words.commands(&asked));
        match asked.len() {
            0 => format!("{leads}."),
            1 => format!("{leads}: it {asks}."),
            _ => format!("{leads}. It {asks}."),
        }
    }

    /// Acceptors reported commands that the new leader did not want itself.
    fn must_ask(self, asked: &[(Slot, CommandId)], reported: &[Reported]) -> String {
        if let ([_], [reported]) = (asked, reported) {
            return self.must_ask_for(*reported);
        }
        let id = self.id;
        let mut accepted = Vec::new();
        for reported in reported {
            accepted.push((reported.accepted.slot, reported.accepted.command));
        }
        let mut others = asked.to_vec();
        others.retain(|entry| !accepted.contains(entry));

        let must = format!(
            "{id} leads and must ask for {}.",
            self.words.commands(&accepted)
        );
        if others.is_empty() {
            return must;
        }
        format!("{must} It also ~ask for {}.", self.words.commands(&others))
    }

    /// The same for a single command, with the reason.
    fn must_ask_for(self, Reported { accepted, own }: Reported) -> String {
        let id = self.id;
        let words = self.words;
        let command = words.command(accepted.command);
        let why = match self.outdone(accepted) {
            _ if !self.has_ballots() => format!("{command} was accepted before"),
            Some(lower) => {
                let other = words.command(lower.command);
                format!(
                    "{} is higher than {other}'s {}",
                    accepted.ballot, lower.ballot
                )
            }
            None => format!("{command} was accepted in {}", accepted.ballot),
        };
        let command = command + &words.in_slot(accepted.slot);
        match own {
            Some(own) => {
                let own = words.command(own);
                format!("{id} leads, but must ask for {command} and not for {own}: {why}.")
            }
            None => format!("{id} leads and must ask for {command}: {why}."),
        }
    }

    /// Of the other commands that the new leader heard of in this slot, the one with the highest
    /// ballot.
    fn outdone(self, accepted: PValue) -> Option<PValue> {
        let mut heard: Vec<&PValue> = Vec::new();
        for scout in self.before.scouts.values() {
            heard.extend(scout.pvalues.iter());
        }
        if let Some(Message::P1b { accepted: told, .. } | Message::Adopted { pvalues: told, .. }) =
            self.message()
        {
            heard.extend(told.iter());
        }
        heard.retain(|other| other.slot == accepted.slot && other.command != accepted.command);
        heard.into_iter().max().copied()
    }

    /// An acceptor accepted what the leader asked for.
    fn accepted(self, pvalue: PValue, from: AcceptorId, count: Tally) -> String {
        let id = self.id;
        let asked = self.asked(pvalue);
        if !count.is_new {
            return format!("{id} has already counted {from} for {asked}.");
        }
        let given = self.step.after.history().voters(&pvalue);
        let has = format!("{id} {} for {asked}", self.has(count, given, "accept"));
        if !self.has_reason(|reason| matches!(reason, HandlerBranch::P2bQuorum { .. })) {
            return format!(
                "{has} and needs {} more.",
                number(count.still_needed.into())
            );
        }
        let result = format!(
            "slot {} is {}",
            pvalue.slot,
            self.words.command(pvalue.command)
        );
        let replicas = self.step.after.world.cluster().replicas();
        match self.words.shown(replicas).as_str() {
            "" => format!("{has}: {result}."),
            replicas => format!("{has}: it ~tell {replicas} that {result}."),
        }
    }

    /// An acceptor refused before it had promised the leader's ballot.
    fn not_promised(self, pvalue: PValue, from: AcceptorId, exits: bool) -> String {
        let id = self.id;
        let does = if exits {
            format!("~stop asking for {}", self.asked(pvalue))
        } else {
            "~ignore the answer".to_owned()
        };
        format!("{id} {does}: {from} wasn't bound to its election when it answered.")
    }

    /// `Bob in slot 2`, and in which ballot if the leader has gone on to another one.
    fn asked(self, pvalue: PValue) -> String {
        let command = self.words.commands(&[(pvalue.slot, pvalue.command)]);
        if pvalue.ballot == self.before.ballot_num || !self.has_ballots() {
            return command;
        }
        format!("{command} in ballot {}", pvalue.ballot)
    }

    /// An acceptor refused because it has promised a higher ballot.
    fn preempted(self, from: &str, by: Ballot) -> String {
        let id = self.id;
        let why = self.words.has_promised(from, by, id);
        let stopped = format!("{id} {}: {why}.", self.stopped());
        if self.words.view.hidden_messages.contains(&MessageKind::P1a) {
            return stopped;
        }
        stopped + &new_election(self.words, self.step)
    }

    /// What a leader stops doing when it learns of a higher ballot.
    fn stopped(self) -> String {
        if self.stops_leading() {
            return "~stop leading".to_owned();
        }
        let election = &self.before.ballot_num;
        if self.before.scouts.contains_key(election) && !self.after.scouts.contains_key(election) {
            return "~stop its election".to_owned();
        }
        for pvalue in self.before.commanders.keys() {
            if !self.after.commanders.contains_key(pvalue) {
                return format!("~stop asking for {}", self.asked(*pvalue));
            }
        }
        if self.has_ballots() {
            "~hear of an election with a higher ballot".to_owned()
        } else {
            "~hear of another election".to_owned()
        }
    }
}

/// What acceptors reported to a new leader for one slot, and what it wanted there itself.
#[derive(Clone, Copy)]
struct Reported {
    accepted: PValue,
    own: Option<CommandId>,
}
