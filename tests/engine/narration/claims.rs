//! Checks the narration of a step against the step itself. That covers the names, the numbers, and
//! every sentence with a strong word such as "only" or "ignores".

use std::collections::BTreeSet;

use paxoscope::engine::narration::{
    SUMMARY_WIDTH, ViewOptions, describe_upcoming_action, narrate_step, summarize_step,
};
use paxoscope::engine::protocol::{
    Ballot, CommanderBranch, HandlerBranch, Leader, LeaderBranch, Message, Phase, ProcessId,
    ScoutBranch,
};
use paxoscope::engine::sim::{Action, Machine, Step, World, process_fields};
use paxoscope::engine::syntax::format_action;
use paxoscope::engine::wording::comma_separated;
use paxoscope::tui::scene::box_contents::process_status_wordings;
use unicode_width::UnicodeWidthStr;

use super::default_view;

/// Checks everything that is written about `step`.
pub(super) fn check(step: &Step) {
    let involved_names = involved_names(step);
    let narration = narrate_step(&default_view(), step);
    let checker =
        TextChecker { step, text: narration.split(" In correct Paxos: ").next().unwrap() };
    checker.check_names(&involved_names);
    checker.check_reply_count();
    checker.check_chosen();
    checker.check_claims();
    checker.check_leadership();
    if let Some(correct_step) = step.replay_without_bugs() {
        check(&correct_step);
    }
    check_short_texts(step, &involved_names);
}

fn check_short_texts(step: &Step, involved_names: &BTreeSet<String>) {
    let view = &default_view();
    let summary = summarize_step(view, step);
    assert!(summary.width() <= SUMMARY_WIDTH, "{summary}");
    let is_option = matches!(step.action, Action::SetOption(_));
    assert!(is_option || !summary.ends_with('…'), "{summary}");
    let next = describe_upcoming_action(view, &step.before.world, &step.action);
    for text in [&summary, &next] {
        TextChecker { step, text }.check_names(involved_names);
    }
    let world = &step.after.world;
    for leader in world.leaders().iter().filter(|leader| leader.state.active) {
        let status =
            comma_separated(process_status_wordings(view, world, None, leader.state.id.into()));
        assert!(!status.contains("preempted"), "{status}");
    }
}

/// Words that make a strong claim. A sentence that uses one needs an entry in [`CLAIMS`].
const STRONG_WORDS: [&str; 7] = ["nobody", "never", "ever", "only", "ignores", "must", "will"];

/// Returns `true` if the step bears out the sentence.
type Claim = fn(&Step, &str) -> bool;

/// Phrases, each with the check for a sentence that contains it.
const CLAIMS: [(&str, Claim); 12] = [
    (" ignores", |step, _| has_no_effect(step) || mentions_garbage_collection(step)),
    ("will reject lower ballots", has_adopted_named_ballot),
    ("acceptors is up", too_few_acceptors_are_up),
    ("acceptors are up", too_few_acceptors_are_up),
    ("has a majority.", is_adopted_by_quorum),
    ("has a majority for slot", |step, _| is_accepted_by_majority(step)),
    ("completing a majority", |step, _| is_accepted_by_majority(step)),
    ("a majority of replicas has performed", is_performed_by_majority),
    ("no longer counts", |step, _| has_no_scout_or_commander_for_reply(step)),
    ("changes nothing", |step, _| has_no_effect(step) || mentions_garbage_collection(step)),
    ("must propose", |step, _| proposes_what_was_reported(step)),
    ("must perform slot", is_blocked_on_named_slot),
];

struct TextChecker<'a> {
    step: &'a Step,
    text: &'a str,
}

impl TextChecker<'_> {
    #[track_caller]
    fn require(&self, holds: bool, problem: &str) {
        let action = || format_action(&self.step.action, &self.step.before.world);
        assert!(holds, "{problem}: {:?} after `{}`", self.text, action());
    }

    /// Every process, ballot, slot and command that is named must take part in the step.
    fn check_names(&self, involved_names: &BTreeSet<String>) {
        let is_delivery = matches!(self.step.action, Action::Deliver(_));
        for name in names_in(self.text) {
            // The screen colors names word by word, so it would miss the name in `L0's`.
            self.require(!self.text.contains(&format!("{name}'s")), "possessive");
            let is_bystander = !is_delivery && name.parse::<Machine>().is_ok();
            self.require(
                involved_names.contains(&name) || is_bystander,
                &format!("unrelated {name}"),
            );
        }
    }

    fn check_reply_count(&self) {
        let waitfor = self.step.handler_branches().find_map(|branch| match branch {
            HandlerBranch::Scout(ScoutBranch::P1bCounted { waitfor, .. })
            | HandlerBranch::Commander(CommanderBranch::P2bCounted { waitfor, .. }) => {
                Some(*waitfor)
            }
            _ => None,
        });
        let Some(waitfor) = waitfor else {
            return;
        };
        let received = usize::from(self.step.after.world.cluster().acceptors) - waitfor.count();
        let tokens: Vec<&str> = tokens(self.text).collect();
        for pair in tokens.windows(2) {
            if let ["has" | "counts", count] = pair
                && let Some(count) = parse_count(count)
            {
                self.require(count == received, "wrong tally");
            }
        }
    }

    fn check_chosen(&self) {
        let is_chosen = self.step.after.monitor.newly_chosen_pvalue().is_some();
        self.require(self.text.contains("is chosen") == is_chosen, "wrong about chosen");
    }

    fn check_claims(&self) {
        for sentence in self.text.split_inclusive(". ") {
            let mut is_covered = false;
            for (phrase, holds) in CLAIMS {
                if sentence.contains(phrase) {
                    is_covered = true;
                    self.require(holds(self.step, sentence), &format!("{phrase:?} is false"));
                }
            }
            let is_strong =
                tokens(&sentence.to_lowercase()).any(|word| STRONG_WORDS.contains(&word));
            // The text for a changed option describes the protocol in general, not this step.
            let quotes_an_option = matches!(self.step.action, Action::SetOption(_));
            self.require(is_covered || !is_strong || quotes_an_option, "unchecked claim");
        }
    }

    /// Checks that the text says so if a leader becomes active or passive.
    fn check_leadership(&self) {
        let [before, after] =
            [&self.step.before, &self.step.after].map(|state| state.world.leaders());
        for (before, after) in before.iter().zip(after).filter(|(_, after)| after.up) {
            let expected: &[&str] = match (before.state.active, after.state.active) {
                (false, true) => &["has a majority", "wins"],
                (true, false) => &["preempted", "election", "restarts"],
                _ => continue,
            };
            let is_mentioned = expected.iter().any(|phrase| self.text.contains(phrase));
            self.require(is_mentioned, "leadership change not mentioned");
        }
    }
}

/// Splits `text` into words, numbers and ballots.
fn tokens(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_alphanumeric() && char != '.')
        .map(|token| token.trim_matches('.'))
        .filter(|token| !token.is_empty())
}

fn parse_count(token: &str) -> Option<usize> {
    ["zero", "one", "two", "three", "four", "five"]
        .iter()
        .position(|word| *word == token)
        .or(token.parse().ok())
}

/// Returns the processes, ballots, slots and commands in `text`.
fn names_in(text: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut previous = "";
    for token in tokens(text) {
        let is_slot = previous.eq_ignore_ascii_case("slot") && token.parse::<u32>().is_ok();
        let is_name = token.parse::<Machine>().is_ok()
            || token.parse::<Ballot>().is_ok()
            || token.chars().all(|char| char.is_ascii_uppercase());
        if is_name || is_slot {
            names.insert(token.to_owned());
        }
        previous = token;
    }
    names
}

fn receiving_leader_before_and_after(step: &Step) -> Option<[&Leader; 2]> {
    let ProcessId::Leader(id) = step.action.envelope()?.to else {
        return None;
    };
    Some([&step.before, &step.after].map(|state| &*state.world.leader(id).unwrap().state))
}

fn actor(action: &Action) -> Option<Machine> {
    match action {
        Action::Deliver(envelope) => Some(envelope.to.into()),
        Action::Submit(id, _) | Action::Resubmit(id, _) => Some((*id).into()),
        Action::Crash(machine) | Action::Restart(machine) | Action::Wipe(machine) => Some(*machine),
        Action::Resend(id) => Some((*id).into()),
        Action::StartElection(id) | Action::Timeout(id) | Action::Ping(id) => Some((*id).into()),
        Action::Propose(proposal) => Some(proposal.leader.into()),
        _ => None,
    }
}

/// Returns every name that occurs in the action, in the actor's state, or in what it sends.
fn involved_names(step: &Step) -> BTreeSet<String> {
    let mut texts = vec![format_action(&step.action, &step.before.world)];
    let old_count = step.before.world.context().commands.len();
    let commands = step.after.world.context().command_ids();
    texts.extend(commands.filter(|id| id.index() >= old_count).map(|id| id.to_string()));
    for process in actor(&step.action).into_iter().flat_map(Machine::processes) {
        texts.push(process.to_string());
        for world in [&step.before.world, &step.after.world] {
            let fields = process_fields(world, process);
            texts.extend(fields.iter().map(|(_, value)| value.to_string()));
        }
    }
    for envelope in step.sent_messages().chain(step.action.envelope()) {
        texts.push(format!("{} {}", envelope.to, envelope.message));
        // The text of a p2b leaves out its command.
        texts.extend(envelope.message.command().map(|command| command.to_string()));
    }
    if let Some(Message::Progress { .. }) = step.action.envelope().map(|envelope| &envelope.message)
    {
        // The leader compares this replica's report with the others' reports, so all replicas are
        // involved.
        texts.extend(step.after.world.cluster().replicas().map(|id| id.to_string()));
    }
    if let Some([leader, _]) = receiving_leader_before_and_after(step) {
        for scout in leader.scouts.values() {
            texts.extend(scout.pvalues.iter().map(ToString::to_string));
        }
    }

    let mut involved_names = BTreeSet::new();
    for token in texts.iter().flat_map(|text| tokens(text)) {
        involved_names.insert(token.to_owned());
        if let Ok(ballot) = token.parse::<Ballot>() {
            involved_names.insert(ballot.leader.to_string());
        }
    }
    involved_names
}

/// Returns `true` if no process changed and nothing was sent to another process.
fn has_no_effect(step: &Step) -> bool {
    let [before, after] = [&step.before.world, &step.after.world];
    step.sent_messages().all(|sent| sent.message.is_leader_internal())
        && leaders_without_old_scouts(before) == leaders_without_old_scouts(after)
        && before.acceptors() == after.acceptors()
        && before.replicas() == after.replicas()
        && before.clients() == after.clients()
}

/// Returns `true` if the step raises the receiving leader's `gc_slot`, and the narration says so. A
/// leader takes that field even from a p1b that it otherwise ignores.
fn mentions_garbage_collection(step: &Step) -> bool {
    let has_collected = receiving_leader_before_and_after(step)
        .is_some_and(|[before, after]| after.gc_slot > before.gc_slot);
    has_collected && narrate_step(&ViewOptions::default(), step).contains("skips slots below")
}

/// The scout of an earlier ballot cannot make its leader active, so its state is irrelevant.
fn leaders_without_old_scouts(world: &World) -> Vec<Leader> {
    let mut leaders = Vec::new();
    for process in world.leaders() {
        let mut leader = Leader::clone(&process.state);
        let current = leader.ballot_num;
        leader.scouts.retain(|ballot, _| *ballot == current);
        leaders.push(leader);
    }
    leaders
}

fn named_ballot(sentence: &str) -> Option<Ballot> {
    tokens(sentence).find_map(|token| token.parse().ok())
}

fn numbers(sentence: &str) -> Vec<usize> {
    tokens(sentence).filter_map(|token| token.parse().ok()).collect()
}

fn has_adopted_named_ballot(step: &Step, sentence: &str) -> bool {
    let ProcessId::Acceptor(id) = step.action.envelope().unwrap().to else {
        return false;
    };
    step.after.world.acceptor(id).unwrap().state.ballot_num == named_ballot(sentence)
}

fn too_few_acceptors_are_up(step: &Step, sentence: &str) -> bool {
    let world = &step.after.world;
    let up = world.acceptors().iter().filter(|process| process.up).count();
    numbers(sentence) == [up, world.acceptors().len()]
        && up < world.current_quorum(Phase::Two).size()
}

fn is_adopted_by_quorum(step: &Step, sentence: &str) -> bool {
    named_ballot(sentence).is_some_and(|ballot| {
        let promises = step.after.history().acceptors_that_promised(ballot);
        promises.count() >= step.after.world.current_quorum(Phase::One).size()
    })
}

fn is_accepted_by_majority(step: &Step) -> bool {
    let (Message::P2a { pvalue } | Message::P2b { request: pvalue, .. }) =
        step.action.envelope().unwrap().message
    else {
        return false;
    };
    step.after.history().voters(&pvalue).count() * 2 > step.after.world.current_acceptors().count()
}

fn is_performed_by_majority(step: &Step, sentence: &str) -> bool {
    let (replicas, slot) = (step.after.world.replicas(), numbers(sentence)[0]);
    let caught_up = replicas.iter().filter(|replica| replica.state.slot_out.0 as usize >= slot);
    caught_up.count() * 2 > replicas.len()
}

fn has_no_scout_or_commander_for_reply(step: &Step) -> bool {
    let [leader, _] = receiving_leader_before_and_after(step).unwrap();
    match step.action.envelope().unwrap().message {
        Message::P1b { request, .. } => !leader.scouts.contains_key(&request),
        Message::P2b { request, .. } => !leader.commanders.contains_key(&request),
        _ => false,
    }
}

/// Returns `true` if phase 1 reported something new, and the leader now proposes all of it.
fn proposes_what_was_reported(step: &Step) -> bool {
    let [before, leader] = receiving_leader_before_and_after(step).unwrap();
    let mut reported = step
        .handler_branches()
        .filter_map(|branch| match branch {
            HandlerBranch::Leader(LeaderBranch::Pmax { accepted, .. }) => Some(accepted),
            _ => None,
        })
        .filter(|pvalue| before.proposals.get(&pvalue.slot) != Some(&pvalue.command))
        .peekable();
    reported.peek().is_some()
        && reported.all(|pvalue| leader.proposals.get(&pvalue.slot) == Some(&pvalue.command))
}

fn is_blocked_on_named_slot(step: &Step, sentence: &str) -> bool {
    let ProcessId::Replica(id) = step.action.envelope().unwrap().to else {
        return false;
    };
    let replica = &step.after.world.replica(id).unwrap().state;
    numbers(sentence).last() == Some(&(replica.slot_out.0 as usize))
        && !replica.decisions.contains_key(&replica.slot_out)
}
