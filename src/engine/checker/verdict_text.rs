//! The model checker's verdicts in words. Each begins with "Yes", "No" or "Inconclusive".
//!
//! The user either picks a goal from a list, or enters an exam question about the acceptors'
//! highest votes (a [`ReachQuestion`]).

use std::collections::BTreeSet;

use itertools::{Itertools, chain};

use super::ballot_search::is_plain_paxos;
use super::query::{Goal, SearchState};
use super::reach_question::{BallotNumbering, ReachQuestion, format_ballot};
use super::reachability_check::{NextProposal, Outage, Verdict};
use super::reason::{BallotRange, Reason};
use super::summary::{BallotSummary, summarize_ballots};
use crate::engine::protocol::{
    AcceptorSet, Ballot, CommandId, Configuration, LeaderId, PValue, Phase, QuorumTally,
};
use crate::engine::sim::{Action, ActionKind, HighestPValues, History, Pattern, Predicate, State};
use crate::engine::wording::{format_count, join_with_and, join_with_or};

const NO_WIPED_DISK: &str = "This assumes that no disk is wiped.";
const COPIES_HIGHEST_VOTE: &str =
    "A leader copies the command of the highest vote that it hears of";

/// Puts the verdict on one goal into words.
pub struct VerdictWriter<'a> {
    /// What was asked for.
    pub goal: &'a Goal,
    /// The goal as a clause, such as "L1 becomes active". Not every verdict quotes it.
    pub goal_clause: &'a str,
    /// The state that the question starts from.
    pub start: &'a State,
    /// The question that `goal` comes from, if any. The text then writes ballots in the question's
    /// notation.
    pub question: Option<&'a ReachQuestion>,
}

/// A [`Verdict`] in words.
#[derive(Clone, Debug, Default)]
pub struct VerdictText {
    /// The verdict with its reason or its qualifications.
    pub summary: String,
    /// One line for each ballot that gets a vote in the first slot, with the index of the step that
    /// casts the ballot's last vote. The list is empty unless the verdict is a "Yes" to a
    /// [`Goal::HighestPValues`] in [plain Paxos](is_plain_paxos).
    pub ballot_lines: Vec<(usize, String)>,
    /// Up to two sentences, if the goal lists the acceptors' highest votes. The first says what is
    /// chosen after the run. The second says what a higher ballot must propose, and is left out
    /// unless those votes determine the command.
    pub conclusions: Vec<String>,
}

impl VerdictWriter<'_> {
    /// Puts `verdict` into words.
    pub fn write(&self, verdict: &Verdict) -> VerdictText {
        let summary = match verdict {
            Verdict::Yes(actions) if actions.is_empty() => {
                let yes = format!("Yes, that is already the case{}.", self.bug_clause());
                chain([yes], self.conclusions(actions)).join(" ")
            }
            Verdict::Yes(actions) => return self.write_yes(actions),
            Verdict::No(reason) => self.write_no(reason.as_ref()),
            Verdict::NoDuringOutages(outages) => self.write_no_during_outages(outages),
            Verdict::InconclusiveWithoutReplica(leader) => Self::write_needs_replica(*leader),
            Verdict::Inconclusive(state_count) => self.write_inconclusive(*state_count),
        };
        VerdictText { summary, ..VerdictText::default() }
    }

    fn bug_clause(&self) -> &'static str {
        if self.start.world.context().options.has_bug_or_unsafe_storage() {
            ", with a rule turned off"
        } else {
            ""
        }
    }

    fn conclusions(&self, actions: &[Action]) -> Vec<String> {
        let Goal::HighestPValues(wanted) = self.goal else {
            return Vec::new();
        };
        let mut end = SearchState::from(self.start);
        for action in actions {
            _ = end.apply(action);
        }
        chain([self.what_is_chosen(wanted, &end.history)], self.next_proposal_sentence()).collect()
    }

    /// Says what is chosen at the `end` of a run, and whether the `wanted` votes alone prove it.
    fn what_is_chosen(&self, wanted: &HighestPValues, end: &History) -> String {
        let slot = self.start.world.context().options.first_slot;
        let chosen =
            end.chosen_commands_in_slot(slot).map(|(command, _)| command.name()).collect_vec();
        let quorum = end.quorum_for_slot(slot);
        if let Some(explanation) = self.why_nothing_is_chosen(wanted, quorum) {
            return explanation;
        }
        let commands = match (&chosen[..], wanted.vote_shared_by(quorum, slot)) {
            ([only], Some(vote)) if *only == vote.command.name() => {
                let (quorum, ballot) = (quorum.noun(), self.ballot_text(vote.ballot));
                return format!(
                    "{only} is chosen, because a {quorum} voted for it in ballot {ballot}."
                );
            }
            ([_, _, ..], _) => {
                return format!(
                    "This run chooses {}, which breaks agreement.",
                    join_with_and(chosen)
                );
            }
            ([only], _) => only.as_str(),
            ([], _) => "nothing",
        };
        format!(
            "This run chooses {commands}, but the highest votes don't always show what is chosen."
        )
    }

    /// Explains why no command is chosen in any run that ends with the `wanted` votes. Returns
    /// `None` if those votes don't prove that.
    ///
    /// If a command is chosen in ballot b, then a phase 2 `quorum` of acceptors has voted in b or
    /// above. If quorums intersect, all votes in b or above are also for that command. So nothing
    /// is chosen if no ballot meets both conditions. For example, let the highest votes of three
    /// acceptors be A in 1.0, B in 2.1 and A in 3.0. A ballot above 2.1 fails the first condition,
    /// and any other ballot fails the second.
    fn why_nothing_is_chosen(
        &self,
        wanted: &HighestPValues,
        quorum: QuorumTally,
    ) -> Option<String> {
        // A bug or a wiped disk can erase votes, so an acceptor without any may still have voted.
        if !is_plain_paxos(self.start) {
            return None;
        }
        let may_have_quorum_above = |ballot: Option<Ballot>| {
            let may_have_voted = |acceptor| {
                let listed = wanted.by_acceptor.get(&acceptor);
                listed.is_none_or(|vote| vote.map(|(voted_in, _)| voted_in) > ballot)
            };
            quorum.with_replies_where(may_have_voted).is_reached()
        };
        let noun = if quorum.needs_bare_majority() { "majority" } else { "phase 2 quorum" };
        if !may_have_quorum_above(None) {
            return Some(format!("Nothing is chosen, because no {noun} has voted."));
        }
        let votes = wanted.by_acceptor.values().flatten();
        let &(latest_ballot, latest) = votes.clone().max()?;
        let &(ballot, _) = votes.filter(|(_, command)| command.name() != latest.name()).max()?;
        if !self.start.world.context().quorums_intersect() || may_have_quorum_above(Some(ballot)) {
            return None;
        }
        let [lower, higher] = [ballot, latest_ballot].map(|ballot| self.ballot_text(ballot));
        Some(format!(
            "Nothing is chosen. No {noun} has voted above ballot {lower}. If a command were chosen \
             in ballot {lower} or below, ballots {lower} and {higher} couldn't propose \
             different commands."
        ))
    }

    /// Returns the sentence that says what the next leader proposes, or `None` if the question
    /// leaves that open.
    fn next_proposal_sentence(&self) -> Option<String> {
        let next = NextProposal::after(self.start, self.goal)?;
        let mut cases = next.cases.iter().map(|&(acceptors, command)| {
            let acceptors = join_with_or(acceptors.iter());
            format!("{command} if it hears from {acceptors}")
        });
        let (cases, quorum) = (cases.join(", otherwise "), self.quorum_noun());
        let covers_every_quorum = next.quorum == self.phase1_quorum();
        let rule = match (next.cases.is_empty(), next.otherwise) {
            (true, None) => "may propose any command".to_owned(),
            (true, Some(only)) if covers_every_quorum => {
                format!("must propose {only}, whichever {quorum} it hears from")
            }
            (true, Some(only)) => format!("must propose {only}"),
            (false, None) => format!("must propose {cases}, and otherwise may propose any command"),
            (false, Some(last)) => format!("must propose {cases}, and otherwise {last}"),
        };
        if covers_every_quorum {
            return Some(format!("In that state, a higher ballot {rule}."));
        }
        let named = join_with_and(next.quorum.members().iter());
        Some(format!("In that state, a higher ballot that hears only from {named} {rule}."))
    }

    fn write_yes(&self, actions: &[Action]) -> VerdictText {
        let steps = format_count(actions.len(), "step", "steps") + self.bug_clause();
        let mut ballot_lines = Vec::new();
        let mut summary = match self.goal {
            // Leave out `goal_clause`, because its list of the acceptors' votes is too long to
            // repeat.
            Goal::HighestPValues(_) => {
                let ballots = summarize_ballots(&self.start.world, actions);
                // The ballot lines say what a leader "must propose". With a bug, that may be false,
                // so they are left out.
                if is_plain_paxos(self.start) {
                    let line =
                        |ballot: &BallotSummary| (ballot.last_step, self.ballot_line(ballot));
                    ballot_lines.extend(ballots.iter().map(line));
                }
                let unnamed = self.note_on_unnamed_ballots(&ballots);
                format!("Yes, in {steps}.{unnamed}{}", self.note_on_numbering())
            }
            Goal::Predicate(_) | Goal::AgreementViolated => {
                format!("Yes, in {steps}: {}.", self.goal_clause)
            }
        };
        if ballot_lines.is_empty() {
            summary += &self.notes_on_artificial_steps(actions);
        }
        VerdictText { summary, ballot_lines, conclusions: self.conclusions(actions) }
    }

    /// Describes one ballot: `1.0: L0 hears from A0 and A1, proposes A; A0 votes.`
    fn ballot_line(&self, summary: &BallotSummary) -> String {
        let (ballot, leader) =
            (self.ballot_text(summary.pvalue.ballot), summary.pvalue.ballot.leader);
        let command = summary.pvalue.command;
        let verb = if summary.voters.count() == 1 { "votes" } else { "vote" };
        let votes = format!("{} {verb}", join_with_and(summary.voters.iter()));
        let Some(origin) = summary.origin else {
            return format!("{ballot}: {leader} has already proposed {command}; {votes}.");
        };
        let mut clauses = Vec::new();
        if let Some(forgotten) = origin.forgotten_command {
            clauses.push(format!("restarts and forgets {forgotten}"));
        }
        if origin.heard_from.count() > 0 {
            clauses.push(format!("hears from {}", join_with_and(origin.heard_from.iter())));
        }
        clauses.push(match origin.highest_reported_ballot {
            Some(reported) => {
                format!("must propose {command} (from ballot {})", self.ballot_text(reported))
            }
            None => format!("proposes {command}"),
        });
        format!("{ballot}: {leader} {}; {votes}.", clauses.join(", "))
    }

    /// Warns if the run uses ballots that the question doesn't name. An exam question usually
    /// implies that there are no other ballots, so the expected answer may be "No".
    fn note_on_unnamed_ballots(&self, used: &[BallotSummary]) -> String {
        let named: BTreeSet<_> = self.goal.named_ballots().collect();
        let used: BTreeSet<_> = used.iter().map(|summary| summary.pvalue.ballot).collect();
        let noun = match used.difference(&named).count() {
            0 => return String::new(),
            1 => "ballot",
            _ => "ballots",
        };
        let unnamed = self.ballot_list(used.difference(&named).copied());
        let note = format!(" This run also uses {noun} {unnamed}, which you didn't name.");
        let cluster = self.start.world.cluster();
        let numbering =
            self.numbering().unwrap_or(BallotNumbering::for_leader_count(cluster.leaders));
        let numbers = named.iter().map(|&ballot| numbering.number(ballot)).collect_vec();
        let lowest = numbers.first().copied().unwrap_or_default();
        let consecutive = (lowest..).take(numbers.len()).collect_vec();
        // Suggest consecutive ballots, such as 1 and 2 instead of 1 and 5, which leave no room for
        // an unnamed ballot in between. That doesn't help if the run uses a ballot below all the
        // named ones, or if an earlier election may already have used a suggested ballot.
        let has_had_election =
            self.start.world.leaders().iter().any(|leader| leader.state.has_scouted);
        if consecutive == numbers || used.first() < named.first() || has_had_election {
            return note;
        }
        let ballots =
            self.ballot_list(consecutive.into_iter().map(|number| numbering.ballot(number)));
        format!(
            "{note} If yours are the only ballots, ask again with them renumbered as {ballots}."
        )
    }

    /// If the question's ballots are whole numbers, says which `round.leader` each one stands for.
    fn note_on_numbering(&self) -> String {
        if self.numbering().is_none() {
            return String::new();
        }
        let named: BTreeSet<_> = self.goal.named_ballots().collect();
        let describe = |ballot: Ballot| {
            format!("{} is {}'s {ballot}", self.ballot_text(ballot), ballot.leader)
        };
        let ballots = join_with_and(named.into_iter().map(describe));
        format!(" In this run, ballot {ballots}.")
    }

    /// Explains the steps that may look artificial: restarts, and proposals without a replica.
    fn notes_on_artificial_steps(&self, actions: &[Action]) -> String {
        let restarted: BTreeSet<_> = actions
            .iter()
            .filter_map(|action| match action {
                Action::Restart(machine) => Some(machine),
                _ => None,
            })
            .collect();
        let mut notes = String::new();
        // With a bug on, a restart may instead be there to trigger the bug.
        if !restarted.is_empty() && is_plain_paxos(self.start) {
            let machines = join_with_and(restarted);
            notes += &format!(" This run restarts {machines} to erase an earlier proposal.");
        }
        if actions.iter().any(|action| action.kind() == ActionKind::Propose) {
            notes += " Leaders are handed their commands directly, as if by a replica.";
        }
        notes
    }
}

// The verdicts other than "Yes".
impl VerdictWriter<'_> {
    fn write_no(&self, reason: Option<&Reason>) -> String {
        let Some(reason) = reason else {
            return format!("No. {}", self.what_was_ruled_out());
        };
        let because = self.explain_reason(reason);
        if reason.relies_on_disks() {
            return format!("No. {because} {NO_WIPED_DISK}");
        }
        format!("No. {because}")
    }

    fn write_no_during_outages(&self, outages: &[Outage]) -> String {
        let mut down = Vec::new();
        let mut conditions = Vec::new();
        for outage in outages {
            match outage {
                Outage::Crash(machine) => down.push(machine),
                Outage::Partition => conditions.push("the network is partitioned".to_owned()),
            }
        }
        if !down.is_empty() {
            let verb = if down.len() == 1 { "is" } else { "are" };
            conditions.insert(0, format!("{} {verb} down", join_with_and(down)));
        }
        let conditions = join_with_and(conditions);
        format!("No, not while {conditions}. {}", self.what_was_ruled_out())
    }

    fn what_was_ruled_out(&self) -> String {
        let first_slot = Pattern::Exact(self.start.world.context().options.first_slot);
        let state = format!("a state in which {}", self.goal_clause);
        // A "No" normally assumes that there is no reconfiguration. A goal about the first slot
        // doesn't need that assumption, because that slot always has the initial acceptors.
        let (result, assumption) = match self.goal {
            Goal::HighestPValues(_) => ("these highest pvalues", NO_WIPED_DISK),
            Goal::Predicate(Predicate::Chosen(slot, _)) if *slot == first_slot => {
                (state.as_str(), NO_WIPED_DISK)
            }
            Goal::Predicate(_) | Goal::AgreementViolated => {
                (state.as_str(), "This assumes that no disk is wiped and no acceptor is replaced.")
            }
        };
        let starts_from_new_cluster =
            self.question.is_some_and(|question| question.fresh_start.is_some());
        let leads = if starts_from_new_cluster { "leads" } else { "leads from here" };
        format!("No order of messages and elections {leads} to {result}. {assumption}")
    }

    fn write_needs_replica(leader: LeaderId) -> String {
        format!(
            "Inconclusive. The search found a run, but it needs a replica to send {leader} a \
             proposal, and no running replica can reach {leader}."
        )
    }

    fn write_inconclusive(&self, state_count: usize) -> String {
        let states = format_count(state_count, "state", "states");
        let reason = if is_plain_paxos(self.start) {
            "There are too many states to try them all."
        } else if self.start.world.context().options.has_bug_or_unsafe_storage() {
            "While a rule is turned off, the search often misses runs, so the state may still be \
             reachable."
        } else {
            "The search can try every run only in correct Paxos, without a wiped disk, garbage \
             collection or reconfiguration."
        };
        format!("Inconclusive. A search of {states} found no such run. {reason}")
    }
}

// The reasons for a "No".
impl VerdictWriter<'_> {
    fn explain_reason(&self, reason: &Reason) -> String {
        match *reason {
            Reason::SlotTaken(slot, command) => {
                format!("{command} is already chosen for slot {slot}, and that is final.")
            }
            Reason::AlreadyPerformed(command) => format!(
                "Every replica has performed {command}, and will resend the result instead of \
                 proposing it again."
            ),
            Reason::StandbyAcceptor(acceptor) => {
                format!("{acceptor} is a standby, so it has no vote in the first slot.")
            }
            Reason::TwoCommandsInBallot([one, other]) => format!(
                "Ballot {} can have only one command per slot, not both {} and {}.",
                self.ballot_text(one.ballot),
                one.command,
                other.command
            ),
            Reason::AlreadyProposed { proposed, asked } => format!(
                "{} has already proposed {proposed} in ballot {}, \
                 and a ballot has only one command per slot.",
                asked.ballot.leader, asked.ballot
            ),
            Reason::AlreadyVoted { acceptor, ballot } => format!(
                "{acceptor} has already voted in ballot {ballot}, and only a vote in a higher \
                 ballot can replace that as its highest pvalue."
            ),
            Reason::AlreadyAdopted { acceptor, adopted, asked } => format!(
                "{acceptor} has already adopted ballot {adopted}, so it refuses to vote in {}.",
                asked.ballot
            ),
            Reason::BallotAbandoned(asked) => self.explain_abandoned_ballot(asked),
            Reason::NoMoreP2a { acceptor, asked } => format!(
                "{} has stopped sending its p2a for slot {} in ballot {}, and no copy is on its \
                 way to {acceptor}, so {acceptor} can't vote in that ballot.",
                asked.ballot.leader, asked.slot, asked.ballot
            ),
            Reason::Chosen { chosen, voters, asked } => self.explain_chosen(chosen, voters, asked),
            Reason::EveryQuorumReports { ref range, asked } => {
                self.explain_every_quorum_reports(range, asked)
            }
            Reason::TooManyCommands(ref commands) => self.explain_too_many_commands(commands),
            Reason::TooManyCommandsAboveRange { ref range, ref open_ballots, ref commands } => {
                self.explain_too_many_commands_above_range(range, open_ballots, commands)
            }
            Reason::NoQuorumLeft { refusers, asked } => {
                self.explain_no_quorum_left(refusers, asked)
            }
            Reason::LeaderKeepsOwnProposal { proposal, asked } => format!(
                "{} has already started ballot {} with {proposal} as its proposal. In PMMC, a leader keeps \
                 its proposal unless an acceptor reports a vote, and no lower ballot can have a \
                 vote for {other}.",
                asked.ballot.leader,
                asked.ballot,
                other = asked.command
            ),
        }
    }

    fn explain_chosen(&self, chosen: PValue, voters: AcceptorSet, asked: PValue) -> String {
        let (command, quorum) = (chosen.command, self.quorum_noun());
        let (all_voters, any_voter) = (join_with_and(voters.iter()), join_with_or(voters.iter()));
        format!(
            "{command} is chosen in ballot {} by {all_voters}. Every {quorum} includes \
             {any_voter}, so ballot {} must propose {command}, not {}.",
            self.ballot_text(chosen.ballot),
            self.ballot_text(asked.ballot),
            asked.command
        )
    }

    fn explain_abandoned_ballot(&self, PValue { ballot, slot, .. }: PValue) -> String {
        let current = self.start.world.leader_state(ballot.leader).ballot_num;
        let status = if current == ballot {
            format!("is no longer running ballot {ballot}")
        } else {
            format!("has moved on to ballot {current}")
        };
        format!(
            "{} {status}, and a leader never goes back to a ballot. It has sent no p2a \
             for slot {slot} in {ballot}, so there is nothing to vote for.",
            ballot.leader
        )
    }

    fn explain_every_quorum_reports(&self, range: &BallotRange, asked: PValue) -> String {
        let (quorum, voters) = (self.quorum_noun(), join_with_or(range.voters.iter()));
        let (ballot, commands) = (self.some_ballot_in(range), &range.commands);
        let (commands, other) = (join_with_or(commands), asked.command);
        let which = if range.voters.count() == 1 { "which" } else { "each of which" };
        let range_sentence = if range.ballots.start() == range.ballots.end() {
            String::new()
        } else {
            format!(" No ballot in that range can have {other}.")
        };
        format!(
            "Every {quorum} includes {voters}, {which} voted for {commands} in {ballot}.\
             {range_sentence} {COPIES_HIGHEST_VOTE}, so ballot {} must propose {commands}, \
             not {other}.",
            self.ballot_text(asked.ballot)
        )
    }

    fn explain_too_many_commands(&self, commands: &BTreeSet<CommandId>) -> String {
        format!(
            "{COPIES_HIGHEST_VOTE}, so {} were each introduced in a ballot whose leader heard of \
             no vote. {}",
            join_with_and(commands),
            self.explain_last_command_lacks_quorum(commands.len() - 1, AcceptorSet::default())
        )
    }

    /// `open_ballots` are the ballots in `range` that have no known command and can still get one.
    fn explain_too_many_commands_above_range(
        &self,
        range: &BallotRange,
        open_ballots: &BTreeSet<Ballot>,
        commands: &BTreeSet<CommandId>,
    ) -> String {
        let (all_commands, any_command) = (join_with_and(commands), join_with_or(commands));
        let [first, last] = self.first_and_last_ballot(range);
        let range_sentence = match open_ballots.len() {
            0 if first == last => format!("That ballot can't also have {any_command}."),
            0 => format!("No ballot in that range can have {any_command}."),
            _ => format!(
                "In that range, only {} can have {any_command}, \
                 and a ballot has only one command per slot.",
                self.ballot_list(open_ballots.iter().copied())
            ),
        };
        let introduced = if open_ballots.is_empty() {
            format!("{all_commands} were each introduced")
        } else {
            format!("at least one of {all_commands} was introduced")
        };
        let each = if range.voters.count() == 1 { "" } else { " each" };
        format!(
            "{}{each} last voted in {}. {range_sentence} {COPIES_HIGHEST_VOTE}, so {introduced} \
             in a ballot above {last}, whose leader heard of no vote in ballot {first} \
             or higher. {}",
            join_with_and(range.voters.iter()),
            self.some_ballot_in(range),
            self.explain_last_command_lacks_quorum(commands.len() - 1, range.voters)
        )
    }

    /// Returns the end of a proof that the question asks for too many different commands. To
    /// introduce the last command, a leader must miss all of `voters`, plus one acceptor per other
    /// command, which leaves too few for a quorum.
    fn explain_last_command_lacks_quorum(
        &self,
        other_command_count: usize,
        voters: AcceptorSet,
    ) -> String {
        let more = if voters.count() == 0 { "" } else { " more" };
        let holders = match other_command_count {
            1 => {
                format!("the other command to survive, one{more} acceptor must hold a vote for it")
            }
            _ => format!(
                "the other commands to survive, {other_command_count}{more} acceptors must hold \
                 votes for them"
            ),
        };
        let unheard = match (other_command_count, voters.count()) {
            (1, 0) => "that acceptor".to_owned(),
            (_, 0) => "those acceptors".to_owned(),
            (1, _) => format!("that acceptor, or from {}", join_with_or(voters.iter())),
            (_, _) => format!("those acceptors, or from {}", join_with_or(voters.iter())),
        };
        let total = self.phase1_quorum().members().count();
        format!(
            "Call the highest such ballot N. For {holders} from a ballot below N. The leader of N \
             heard of none of these votes, so it got no promise from {unheard}. That leaves {} of \
             the {total} acceptors, which is not a {}.",
            total - voters.count() - other_command_count,
            self.quorum_noun()
        )
    }

    fn explain_no_quorum_left(&self, refusers: AcceptorSet, asked: PValue) -> String {
        let verb = if refusers.count() == 1 { "has" } else { "have" };
        format!(
            "{} {verb} promised a higher ballot without promising {ballot} first, so {ballot} \
             can't get promises from a {}, and never reaches phase 2.",
            join_with_and(refusers.iter()),
            self.quorum_noun(),
            ballot = asked.ballot
        )
    }

    fn phase1_quorum(&self) -> QuorumTally {
        let context = self.start.world.context();
        context.quorum(Phase::One, Configuration::Initial)
    }

    fn quorum_noun(&self) -> &'static str {
        if self.phase1_quorum().needs_bare_majority() { "majority" } else { "phase 1 quorum" }
    }

    fn numbering(&self) -> Option<BallotNumbering> {
        self.question?.numbering
    }

    /// Formats `ballot` as the question does: as a whole number or as `round.leader`. Reasons about
    /// past steps, such as `AlreadyVoted`, format their ballots directly. They never arise with
    /// whole numbers, because such a question starts from a new cluster.
    fn ballot_text(&self, ballot: Ballot) -> String {
        format_ballot(ballot, self.numbering())
    }

    fn ballot_list(&self, ballots: impl Iterator<Item = Ballot>) -> String {
        join_with_and(ballots.map(|ballot| self.ballot_text(ballot)))
    }

    fn first_and_last_ballot(&self, range: &BallotRange) -> [String; 2] {
        [range.ballots.start(), range.ballots.end()].map(|&ballot| self.ballot_text(ballot))
    }

    /// Returns `ballot 0.0` or `some ballot from 0.0 to 1.0`.
    fn some_ballot_in(&self, range: &BallotRange) -> String {
        match self.first_and_last_ballot(range) {
            [first, last] if first == last => format!("ballot {first}"),
            [first, last] => format!("some ballot from {first} to {last}"),
        }
    }
}
