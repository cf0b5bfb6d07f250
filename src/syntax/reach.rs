//! The question that a user can type for the model checker: `reach A0 1.0 A, A1 2.1 B, A2 none`, or
//! in Lamport's notation, `reach A0 (1, v1), A1 (5, v2), A2 none`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::action::is_value;
use super::error::{ActionError, did_you_mean};
use super::lexer::{parse_id, words};
use crate::protocol::{AcceptorId, Ballot, Cluster, CommandId, Configuration, LeaderId, Phase};
use crate::sim::{Action, CommandArgument, HighestPValues, MAX_ROUND, World};
use crate::wording::comma_separated;

/// The ways to say that an acceptor has not voted.
const NO_VOTE: [&str; 8] = ["none", "nothing", "null", "nil", "-", "—", "⊥", "∅"];

/// Words that only connect the parts of a question: `A0 has accepted (3, red) and A1 nothing`.
const FILLERS: [&str; 3] = ["accepted", "and", "has"];

/// A question for the model checker, and the names that it gives to commands.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReachQuestion {
    /// The state that is asked for.
    pub wanted: HighestPValues,
    /// The labels of the run's commands, followed by those that the question introduces.
    pub labels: Vec<String>,
    /// The ballot that each typed one stands for.
    ballots: BTreeMap<TypedBallot, Ballot>,
}

/// A ballot as it was typed: `5`, or `5.1` with a leader that need not exist.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct TypedBallot {
    round: u32,
    leader: Option<LeaderId>,
}

/// The ballot and the name of the command that each acceptor is to hold.
type Votes = BTreeMap<AcceptorId, Option<(TypedBallot, String)>>;

/// Parses what follows `reach`: acceptors, each with a pvalue such as `0.1 A`, `(5, v1)` or
/// `<0.1, 1, A>`, or with `none`. Punctuation does not matter, but a semicolon ends a vote.
///
/// A ballot that belongs to no leader of `world` is given to one. A command is named by one of
/// `labels`, by its letter, or by the value that it writes. Any other word names a new command.
///
/// # Errors
///
/// Returns an [`ActionError`] that ends with a corrected question or an example if `text` is
/// malformed, lists an acceptor twice, or names a later slot or an acceptor that `world` lacks.
pub fn parse_reach(
    text: &str,
    world: &World,
    labels: &[String],
) -> Result<ReachQuestion, ActionError> {
    let with_example = |error| {
        let acceptors = world
            .cluster()
            .acceptors()
            .take(world.cluster().acceptors.into());
        let votes = ["1 v1", "5 v2"]
            .into_iter()
            .chain(std::iter::repeat("none"));
        let example = comma_separated(acceptors.zip(votes).map(|(id, it)| format!("{id} {it}")));
        ActionError::new(format!(
            "{error}. List all acceptors from A0, each with the ballot and the value that it \
             accepted last, and without its promise. Example: reach {example}"
        ))
    };
    let votes = parse_votes(text, world).map_err(with_example)?;
    check_acceptors(&votes, world)?;
    check_ballots_can_be_assigned(&votes, world)?;
    resolve(&votes, world, labels).map_err(with_example)
}

/// Returns `true` if `text` begins with `reach` and an acceptor, or with an acceptor and its vote.
pub fn resembles_reach(text: &str) -> bool {
    let is_vote = |word| is_no_vote(word) || parse_ballot(word).is_ok();
    words(text).next_tuple().is_some_and(|(first, second)| {
        first.eq_ignore_ascii_case("reach") && is_acceptor(second)
            || is_acceptor(first) && is_vote(second)
    })
}

/// Returns a whole question that is valid in `cluster`.
pub fn reach_example(cluster: Cluster) -> String {
    let parts = (0..cluster.acceptors.min(3)).map(|index| {
        let (round, leader) = (index + 1, index % cluster.leaders);
        format!(
            "A{index} {round}.{leader} {}",
            CommandId((index % 2).into())
        )
    });
    format!("reach {}", comma_separated(parts))
}

impl ReachQuestion {
    /// Returns the clause that says what the typed ballots have become, if any has changed.
    pub fn remark_on_ballots(&self) -> Option<String> {
        let changed = self
            .ballots
            .iter()
            .filter(|(typed, ours)| typed.leader != Some(ours.leader));
        let list = comma_separated(
            changed.map(|(typed, ours)| format!("{typed} is {}'s {ours}", ours.leader)),
        );
        (!list.is_empty()).then(|| format!("ballot {list}"))
    }

    /// Returns the question in which the whole number n is the nth ballot of the cluster, so that
    /// no ballot lies between n and n + 1.
    ///
    /// Returns `None` if `world` has had an election that high, because the numbers would then be mixed up.
    pub fn without_gaps(&self, world: &World) -> Option<Self> {
        let (mut question, leaders) = (self.clone(), u32::from(world.cluster().leaders));
        let wanted = question.wanted.by_acceptor.values_mut().flatten();
        for ballot in wanted
            .map(|it| &mut it.0)
            .chain(question.ballots.values_mut())
        {
            ballot.leader = LeaderId((ballot.seqnum % leaders) as u8);
            ballot.seqnum /= leaders;
        }
        let lowest = *question.ballots.values().next()?;
        let mut leaders = world.leaders().iter().map(|it| &it.state);
        leaders
            .all(|it| !it.has_scouted || it.ballot_num < lowest)
            .then_some(question)
    }

    /// Returns `true` if there are enough whole numbers around the question's for the ballots that
    /// a run has `used`, which must be in increasing order. Ballots with a leader leave any room.
    pub fn has_room_for(&self, used: impl IntoIterator<Item = Ballot>) -> bool {
        if self.ballots.keys().any(|typed| typed.leader.is_some()) {
            return true;
        }
        let mut lowest_free = 0;
        for ballot in used {
            let is_named = self.ballots.values().contains(&ballot);
            if is_named && ballot.seqnum < lowest_free {
                return false;
            }
            lowest_free = 1 + if is_named { ballot.seqnum } else { lowest_free };
        }
        true
    }

    /// Changes `actions`, a run from `start`, so that each new command writes the value that it is
    /// named after. One that is created together with others keeps its arbitrary operation.
    pub fn fill_in_values(&self, start: &World, actions: &mut [Action]) {
        let mut world = start.clone();
        for action in actions {
            let next = CommandId(world.context().commands.len() as u16);
            if let Action::Propose(proposal) = action
                && proposal.command == CommandArgument::Named(next)
                && let Some(name) = self.labels.get(usize::from(next.0))
                && is_value(name)
                && *name != next.to_string()
                && world.command_that_writes(name).is_none()
            {
                proposal.command = CommandArgument::Value(name.clone());
            }
            _ = world.apply(action);
        }
    }
}

impl fmt::Display for TypedBallot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.leader {
            Some(LeaderId(leader)) => write!(f, "{}.{leader}", self.round),
            None => self.round.fmt(f),
        }
    }
}

fn is_acceptor(word: &str) -> bool {
    parse_id::<AcceptorId>(word).is_some()
}

fn is_no_vote(word: &str) -> bool {
    NO_VOTE.contains(&word.to_lowercase().as_str())
}

fn parse_votes(text: &str, world: &World) -> Result<Votes, ActionError> {
    // Otherwise an action that follows the question could pass for a value.
    let mut starts = text
        .split(';')
        .filter_map(|part| words(part).find(|it| !FILLERS.contains(it)));
    if let Some(word) = starts.find(|it| !is_acceptor(it)) {
        return Err(ActionError::unexpected(word, "an acceptor"));
    }
    let words = words(text.trim_end_matches(['.', '?']));
    let mut words = words.filter(|it| !FILLERS.contains(it)).peekable();
    let mut votes = Votes::new();
    while votes.is_empty() || words.peek().is_some() {
        let name = words.next().unwrap_or_default();
        let acceptor =
            parse_id(name).ok_or_else(|| ActionError::unexpected(name, "an acceptor"))?;
        let fields = words
            .peeking_take_while(|it| !is_acceptor(it))
            .collect_vec();
        if votes
            .insert(acceptor, parse_vote(&fields, world)?)
            .is_some()
        {
            return Err(ActionError::new(format!(
                "{acceptor} is listed twice. Give only its highest pvalue, or first play its \
                 earlier votes with `propose`, `elect`, `phase1` and `phase2`"
            )));
        }
    }
    Ok(votes)
}

fn parse_vote(
    fields: &[&str],
    world: &World,
) -> Result<Option<(TypedBallot, String)>, ActionError> {
    let first = world.context().options.first_slot;
    let (ballot, name) = match fields {
        [] => return Err(ActionError::unexpected("", "a ballot or `none`")),
        _ if fields.iter().copied().all(is_no_vote) => return Ok(None),
        ["0" | "-1", value] if is_no_vote(value) => return Ok(None),
        [ballot, slot, _, ..] if slot.parse() == Ok(first) => (ballot, &fields[2..]),
        [_, slot, _] if slot.parse::<u32>().is_ok() => {
            let expected = format!("slot {first}, the only one that `reach` asks about");
            return Err(ActionError::unexpected(slot, &expected));
        }
        [ballot, name @ ..] => (ballot, name),
    };
    Ok(Some((parse_ballot(ballot)?, name.join(" "))))
}

fn parse_ballot(word: &str) -> Result<TypedBallot, ActionError> {
    let (round, leader) = match (word.parse(), word.parse()) {
        (Ok(Ballot { seqnum, leader }), _) => (seqnum, Some(leader)),
        (_, Ok(round)) => (round, None),
        (Err(_), Err(_)) => return Err(ActionError::unexpected(word, "a ballot or `none`")),
    };
    if round > MAX_ROUND {
        let message = format!("the round of ballot {word} is above {MAX_ROUND}");
        return Err(ActionError::new(message));
    }
    Ok(TypedBallot { round, leader })
}

/// Returns the error that states `problem`, and suggests a question about `votes` instead.
fn correction(problem: &str, votes: &Votes) -> ActionError {
    let parts = votes.iter().map(|(acceptor, vote)| match vote {
        Some((ballot, name)) => format!("{acceptor} {ballot} {name}"),
        None => format!("{acceptor} none"),
    });
    ActionError::new(format!("{problem}: reach {}", comma_separated(parts)))
}

fn check_acceptors(votes: &Votes, world: &World) -> Result<(), ActionError> {
    let Err(error) = votes.keys().try_for_each(|&it| world.check_exists(it)) else {
        return Ok(());
    };
    let advice = if votes.len() > world.cluster().acceptors().count() {
        format!("Press Esc and o to get {} acceptors, and ask", votes.len())
    } else {
        "To add more, press Esc, and then o. Otherwise ask".to_owned()
    };
    let from_zero = (0..=u8::MAX).map(AcceptorId).zip(votes.values().cloned());
    Err(correction(
        &format!("{error}. {advice}"),
        &from_zero.collect(),
    ))
}

/// Fails if a ballot that needs a leader shares its round, because that could change their order.
fn check_ballots_can_be_assigned(votes: &Votes, world: &World) -> Result<(), ActionError> {
    let ballots = votes.values().flatten().map(|vote| vote.0).sorted().dedup();
    let mut ties = ballots
        .tuple_windows()
        .filter(|(low, high)| low.round == high.round);
    let Some((low, high)) =
        ties.find(|&(low, high)| owner(low, world).and(owner(high, world)).is_none())
    else {
        return Ok(());
    };
    let mut whole = votes.clone();
    for (ballot, _) in whole.values_mut().flatten() {
        let leader = ballot.leader.take().unwrap_or_default();
        ballot.round = 100 * ballot.round + u32::from(leader.0);
    }
    let problem = format!(
        "{low} and {high} share a round, so each needs a leader of this cluster. Or use whole numbers"
    );
    Err(correction(&problem, &whole))
}

fn owner(ballot: TypedBallot, world: &World) -> Option<LeaderId> {
    ballot.leader.filter(|&it| world.check_exists(it).is_ok())
}

/// Gives each ballot a leader, and each name a command, from the lowest ballot up.
fn resolve(votes: &Votes, world: &World, labels: &[String]) -> Result<ReachQuestion, ActionError> {
    let names = votes
        .values()
        .flatten()
        .sorted_by_key(|it| it.0)
        .map(|it| it.1.as_str());
    let labels = with_new_labels(labels, &names.collect_vec(), world)?;
    let (mut by_acceptor, mut ballots, mut proposals) =
        (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for (&acceptor, vote) in votes.iter().sorted_by_key(|(_, vote)| *vote) {
        let Some((typed, name)) = vote else {
            by_acceptor.insert(acceptor, None);
            continue;
        };
        let command = find_command(name, world, &labels)
            .ok_or_else(|| ActionError::new("the question has too many new commands"))?;
        let holders = votes
            .keys()
            .copied()
            .filter(|it| votes[it] == *vote)
            .collect_vec();
        let ballot = *ballots.entry(*typed).or_insert_with(|| Ballot {
            seqnum: typed.round,
            leader: owner(*typed, world)
                .unwrap_or_else(|| best_leader(typed.round, command, &holders, &proposals, world)),
        });
        proposals.insert(ballot.leader, command);
        by_acceptor.insert(acceptor, Some((ballot, command)));
    }
    let wanted = HighestPValues { by_acceptor };
    Ok(ReachQuestion {
        wanted,
        labels,
        ballots,
    })
}

/// Returns the leader that has used `round` already, or else one that can propose `command` to `holders`.
/// A leader with another proposal, in `world` or in `proposals`, might have to restart to forget that.
fn best_leader(
    round: u32,
    command: CommandId,
    holders: &[AcceptorId],
    proposals: &BTreeMap<LeaderId, CommandId>,
    world: &World,
) -> LeaderId {
    let slot = world.context().options.first_slot;
    let best = world.cluster().leaders().max_by_key(|&leader| {
        let (state, ballot) = (
            world.leader_state(leader),
            Ballot {
                seqnum: round,
                leader,
            },
        );
        let votes = world
            .acceptors()
            .iter()
            .flat_map(|it| it.state.accepted.iter());
        let votes = votes.filter(|it| it.ballot == ballot).collect_vec();
        let proposal = proposals.get(&leader).or(state.proposals.get(&slot));
        (
            votes.iter().any(|it| it.command == command),
            !votes.is_empty(),
            state.has_scouted && state.ballot_num == ballot,
            state.ballot_num <= ballot
                && world.can_reach_quorum_of(leader, Configuration::Initial, Phase::One),
            holders
                .iter()
                .all(|&it| world.are_connected(leader.into(), it.into())),
            proposal == Some(&command),
            proposal.is_none(),
            Reverse(leader),
        )
    });
    best.unwrap_or_default()
}

/// Returns the labels of the commands of `world`, and then the new ones of `names`. These get the
/// first commands that no letter in the question stands for.
fn with_new_labels(
    known: &[String],
    names: &[&str],
    world: &World,
) -> Result<Vec<String>, ActionError> {
    let count = world.context().commands.len();
    let mut labels = known.iter().take(count).cloned().collect_vec();
    let lettered = names
        .iter()
        .filter_map(|it| find_command(it, world, &labels))
        .collect_vec();
    let is_taken = |id: &CommandId| usize::from(id.0) < count || lettered.contains(id);
    for name in names {
        if known.iter().filter(|label| is_named(label, name)).count() > 1 {
            return Err(ActionError::unexpected(
                name,
                "the name of only one command",
            ));
        }
        if find_command(name, world, &labels).is_some() {
            continue;
        }
        let label = new_label(name, known, world)?;
        let ids = (labels.len() as u16..u16::MAX).map(CommandId);
        labels.extend(ids.take_while(is_taken).map(|id| id.to_string()));
        labels.push(label.to_owned());
    }
    Ok(labels)
}

/// Returns the label for a new command, unless `name` looks like a typo for a `known` label,
/// or differs only in case from the letter or the value of a command of `world`.
fn new_label<'a>(
    name: &'a str,
    known: &'a [String],
    world: &World,
) -> Result<&'a str, ActionError> {
    if let Some(label) = known.iter().find(|label| is_named(label, name)) {
        return Ok(label);
    }
    if !is_value(name) || is_no_vote(name) {
        return Err(ActionError::unexpected(
            name,
            "the letter of a command, or a name such as v1",
        ));
    }
    let commands = &world.context().commands;
    let letters = (0..commands.len()).map(|it| CommandId(it as u16).to_string());
    let values = commands.iter().filter_map(|it| it.op.value());
    let mut names = letters.chain(values.map(String::from));
    let other_case = names.find(|it| it.to_lowercase() == name.to_lowercase());
    let similar = did_you_mean(name, known.iter().map(String::as_str));
    let typo = similar.filter(|_| !name.contains(char::is_numeric));
    match other_case.as_deref().or(typo) {
        Some(meant) => Err(ActionError::new(format!(
            "there is no command {name}, but there is {meant}"
        ))),
        None => Ok(name),
    }
}

/// A label goes before a letter, and a letter before a value.
fn find_command(name: &str, world: &World, labels: &[String]) -> Option<CommandId> {
    let index = labels.iter().position(|label| is_named(label, name));
    let named = index.map(|it| CommandId(it as u16)).or(name.parse().ok());
    let usable = named.filter(|&it| world.may_propose_by_name(it));
    usable.or_else(|| world.command_that_writes(name))
}

/// Ignores punctuation and case, except that the value `b` is not the command B.
fn is_named(label: &str, name: &str) -> bool {
    let is_word = name.chars().count() > 1;
    label == name || is_word && words(&label.to_lowercase()).eq(words(&name.to_lowercase()))
}
