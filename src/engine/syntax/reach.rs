//! Parses `reach`, which asks the model checker whether the acceptors can end up with the votes
//! that the user lists.
//!
//! - With *dotted* ballots, `round.leader`, the question is about the current run:
//!   `reach A0 1.0 A, A1 2.1 B, A2 none`.
//! - With *whole* numbers, as in Lamport's notation, it is about a *fresh start*, a new cluster in
//!   which nothing has happened: `reach A0 (1, v1), A1 (5, v2), A2 none`.

use std::collections::BTreeMap;
use std::{fmt, mem};

use itertools::Itertools;

use super::action::{parse_command_name, reject_miscapitalized_command};
use super::error::ActionError;
use super::lexer::{CLOSING_BRACKETS, OPENING_BRACKETS, parse_node_id, split_into_words};
use crate::engine::protocol::{AcceptorId, Ballot, Cluster, CommandName, LeaderId, Slot};
use crate::engine::sim::{AskedVotes, LastVotes, MAX_ROUND, State, World};
use crate::engine::wording::comma_separated;

/// The ways to say that an acceptor has not voted.
const NO_VOTE_WORDS: [&str; 8] = ["none", "nothing", "null", "nil", "-", "—", "⊥", "∅"];

/// Words that only connect the parts of a question: `A0 has accepted (3, red) and A1 nothing`.
const FILLERS: [&str; 3] = ["accepted", "and", "has"];

const EXPECTED_ACCEPTOR: &str = "an acceptor named A0, A1 and so on";

const HOW_TO_START_AFRESH: &str =
    "To ask about a fresh start, write the ballots as whole numbers, or open a new sandbox.";

/// A ballot as the user wrote it.
#[derive(Clone, Copy, Debug)]
enum WrittenBallot {
    Whole(u32),
    Dotted(Ballot),
}

/// A part of the query: a word, or several parts between a pair of brackets.
enum TokenTree<'a> {
    Word(&'a str),
    Tuple(Vec<Self>),
}

/// Parses a question for the [model checker](crate::engine::checker). The question lists each
/// acceptor's highest vote: `A0 1.0 A, A1 2.1 B, A2 none`. A vote may also be written `(5, v1)`,
/// `((1, 0), X)` or `<0.1, 1, A>`.
///
/// # Errors
///
/// Returns an [`ActionError`] if `text`:
/// - is malformed, mixes whole and dotted ballots, or lists an acceptor twice;
/// - names a slot other than the first, or an acceptor that doesn't exist;
/// - has dotted ballots and a likely typo, such as `a` for the command `A`.
pub fn parse_reach(text: &str, state: &State) -> Result<AskedVotes, ActionError> {
    let world = &state.world;
    let first_slot = world.context().options.first_slot;
    let votes = parse_votes(text, first_slot).map_err(|error| with_usage_example(&error, world))?;
    check_acceptors_exist(&votes, world)?;
    let (mut whole, mut dotted) = (LastVotes::new(), LastVotes::new());
    for (&acceptor, &vote) in &votes {
        match vote {
            Some((WrittenBallot::Whole(number), name)) => {
                whole.insert(acceptor, Some((number, name)));
            }
            Some((WrittenBallot::Dotted(ballot), name)) => {
                dotted.insert(acceptor, Some((ballot, name)));
            }
            None => {
                whole.insert(acceptor, None);
                dotted.insert(acceptor, None);
            }
        }
    }
    if dotted.len() == votes.len() {
        reject_likely_typos(&dotted, state)
            .map_err(|error| ActionError::new(format!("{error}. {HOW_TO_START_AFRESH}")))?;
        return Ok(AskedVotes::WithDottedBallots(dotted));
    }
    if whole.len() == votes.len() {
        return Ok(AskedVotes::WithWholeNumberBallots(whole));
    }
    let problem = "the question mixes two kinds of ballot. Write all of them as whole numbers to ask \
        about a fresh start, or all of them as round.leader to ask about this run";
    Err(with_usage_example(&ActionError::new(problem), world))
}

/// Fails if a ballot or a command in `votes` looks like a typo, given the run that led to `state`.
fn reject_likely_typos(votes: &LastVotes<Ballot>, state: &State) -> Result<(), ActionError> {
    let has_votes = state.history().last_voted_slot().is_some();
    let mut context = state.world.context().clone();
    for &(ballot, name) in votes.values().flatten() {
        // Reject a ballot whose leader doesn't exist, such as 1.5 without L5, if this run has
        // votes. For such a ballot, the checker would switch to a fresh start with more leaders,
        // and silently discard those votes.
        if has_votes {
            state.world.check_exists(ballot.leader).map_err(ActionError::new)?;
        }
        // With the injected bug `NoTiebreak`, all leaders share the ballots of L0. Ballot 1.1 then
        // exists only if a scout used it while the bug was off.
        let effective = context.ballot_subject_to_bugs(ballot);
        if effective != ballot && state.history().scout_count_for_ballot(ballot) == 0 {
            return Err(ActionError::new(format!(
                "with this bug, there is no ballot {ballot}: every leader uses {effective}"
            )));
        }
        reject_miscapitalized_command(name, &context)?;
        context.find_or_add_command(name);
    }
    Ok(())
}

/// Returns `true` if `text` begins with `reach` and an acceptor, or with an acceptor and its vote.
pub(crate) fn resembles_reach_query(text: &str) -> bool {
    let is_vote = |word| means_no_vote(word) || parse_ballot(word).is_ok();
    split_into_words(text).next_tuple().is_some_and(|(first, second)| {
        first.eq_ignore_ascii_case("reach") && is_acceptor(second)
            || is_acceptor(first) && is_vote(second)
    })
}

/// Returns an example that is valid in `cluster`, such as `reach A0 1.0 A, A1 2.1 B, A2 3.0 A`.
pub(crate) fn example_reach_query(cluster: Cluster) -> String {
    let parts = (0..cluster.acceptors.min(3)).map(|index| {
        let (round, leader) = (index + 1, index % cluster.leaders);
        let command = ["A", "B"][usize::from(index % 2)];
        format!("A{index} {round}.{leader} {command}")
    });
    format!("reach {}", comma_separated(parts))
}

fn with_usage_example(error: &ActionError, world: &World) -> ActionError {
    let acceptors = (0..world.cluster().acceptors).map(AcceptorId);
    let votes = ["1 v1", "5 v2"].into_iter().chain(std::iter::repeat("none"));
    let example = comma_separated(acceptors.zip(votes).map(|(id, vote)| format!("{id} {vote}")));
    ActionError::new(format!(
        "{error}. List each acceptor with the ballot and the command that it accepted last. You \
         can't ask about promises. Example: reach {example}"
    ))
}

impl fmt::Display for WrittenBallot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Whole(number) => number.fmt(f),
            Self::Dotted(ballot) => ballot.fmt(f),
        }
    }
}

impl fmt::Display for TokenTree<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Word(word) => f.write_str(word),
            Self::Tuple(parts) => write!(f, "({})", comma_separated(parts)),
        }
    }
}

impl TokenTree<'_> {
    fn as_acceptor(&self) -> Option<AcceptorId> {
        match self {
            Self::Word(word) => parse_node_id(word),
            Self::Tuple(_) => None,
        }
    }

    fn to_ballot(&self) -> Result<WrittenBallot, ActionError> {
        match self {
            Self::Word(word) => parse_ballot(word),
            Self::Tuple(pair) => parse_ballot_pair(pair),
        }
    }

    fn means_no_vote(&self) -> bool {
        matches!(self, Self::Word(word) if means_no_vote(word))
    }
}

fn is_acceptor(word: &str) -> bool {
    parse_node_id::<AcceptorId>(word).is_some()
}

fn means_no_vote(word: &str) -> bool {
    NO_VOTE_WORDS.contains(&word.to_lowercase().as_str())
}

fn words_without_fillers(text: &str) -> impl Iterator<Item = &str> {
    split_into_words(text).filter(|word| !FILLERS.contains(&word.to_lowercase().as_str()))
}

/// Splits `text` into words and tuples. Brackets are ignored if they hold a single part, as in
/// `(5)`, or include an acceptor, as in `(A0, 5, v1)`. Empty brackets mean `none`.
fn parse_token_trees(text: &str) -> Result<Vec<TokenTree<'_>>, ActionError> {
    const MAX_DEPTH: usize = 5;
    let unbalanced = || ActionError::new("the brackets don't match");
    let is_bracket = |char| OPENING_BRACKETS.contains(&char) || CLOSING_BRACKETS.contains(&char);
    let (mut parts, mut enclosing) = (Vec::new(), Vec::new());
    for piece in text.split_inclusive(is_bracket) {
        parts.extend(words_without_fillers(piece).map(TokenTree::Word));
        if piece.ends_with(OPENING_BRACKETS) {
            enclosing.push(mem::take(&mut parts));
        } else if piece.ends_with(CLOSING_BRACKETS) {
            let inner = mem::replace(&mut parts, enclosing.pop().ok_or_else(unbalanced)?);
            if inner.is_empty() {
                parts.push(TokenTree::Word("none"));
            } else if inner.len() == 1 || inner.iter().any(|part| part.as_acceptor().is_some()) {
                parts.extend(inner);
            } else {
                parts.push(TokenTree::Tuple(inner));
            }
        }
        if enclosing.len() > MAX_DEPTH {
            return Err(ActionError::new("the brackets are nested too deeply"));
        }
    }
    if !enclosing.is_empty() {
        return Err(unbalanced());
    }
    Ok(parts)
}

fn parse_votes(text: &str, first_slot: Slot) -> Result<LastVotes<WrittenBallot>, ActionError> {
    // Require an acceptor at the start and after each `;`. Otherwise `A0 1; heal` would be read as
    // a vote for "heal".
    let mut first_words =
        text.split(';').filter_map(|statement| words_without_fillers(statement).next());
    if let Some(word) = first_words.find(|word| !is_acceptor(word)) {
        return Err(ActionError::unexpected(word, EXPECTED_ACCEPTOR));
    }
    let text = text.trim_end_matches(['.', '?']);
    // Arrows, as in `A0 -> (1, v1)`, are dropped. But `<-, ->`, which means "no vote", also ends in
    // `->`. Rewrite it as `<-,- >` first, so that it keeps its closing bracket.
    let text = text.replace(", ->", ",->").replace(",->", ",- >");
    let text = text.replace("->", " ").replace("=>", " ").replace('→', " ");
    let parts = parse_token_trees(&text)?;
    reject_command_named_like_acceptor(&parts)?;
    let mut parts = parts.into_iter().peekable();
    let mut votes = BTreeMap::new();
    while let Some(acceptor) = parts.next().and_then(|part| part.as_acceptor()) {
        let fields = parts.peeking_take_while(|part| part.as_acceptor().is_none());
        let vote = parse_vote(&fields.collect_vec(), first_slot)?;
        if votes.insert(acceptor, vote).is_some() {
            return Err(ActionError::new(format!(
                "{acceptor} is listed twice. Give only its highest pvalue, or first set up its \
                 earlier votes with `propose`, `elect`, `phase1` and `phase2`"
            )));
        }
    }
    if votes.is_empty() {
        return Err(ActionError::unexpected("", EXPECTED_ACCEPTOR));
    }
    Ok(votes)
}

/// Fails if a command is named like an acceptor, as in `A0 (1, a1)`. That `a1` could be the
/// acceptor A1, but it follows a ballot and has no vote of its own, so it was meant as a command.
fn reject_command_named_like_acceptor(parts: &[TokenTree<'_>]) -> Result<(), ActionError> {
    let entries = parts.chunk_by(|_, next| next.as_acceptor().is_none());
    for adjacent_entries in entries.tuple_windows() {
        if let ([.., previous_part], [name]) = adjacent_entries
            && previous_part.to_ballot().is_ok()
        {
            return Err(ActionError::new(format!(
                "`{name}` is a node's name, so it can't name a command"
            )));
        }
    }
    Ok(())
}

fn parse_vote(
    fields: &[TokenTree<'_>],
    first_slot: Slot,
) -> Result<Option<(WrittenBallot, CommandName)>, ActionError> {
    use TokenTree::{Tuple, Word};
    let (ballot, name) = match fields {
        [] => return Err(ActionError::unexpected("", "a ballot or `none`")),
        [Tuple(fields)] => return parse_vote(fields, first_slot),
        _ if fields.iter().all(TokenTree::means_no_vote) => return Ok(None),
        [Word("0" | "-1"), value] if value.means_no_vote() => return Ok(None),
        [ballot, Word(name)] => (ballot, *name),
        [ballot, Word(slot), Word(name)] if slot.parse() == Ok(first_slot) => (ballot, *name),
        [_, Word(slot), Word(_)] if slot.parse::<Slot>().is_ok() => {
            let expected = format!("slot {first_slot}, the only one that `reach` asks about");
            return Err(ActionError::unexpected(slot, &expected));
        }
        _ => {
            let found = fields.iter().join(" ");
            return Err(ActionError::unexpected(&found, "a ballot and a command"));
        }
    };
    Ok(Some((ballot.to_ballot()?, parse_command_name(name)?)))
}

/// Parses a ballot that is written as a round and a leader: `(1, 0)` or `(1, L0)`.
fn parse_ballot_pair(pair: &[TokenTree<'_>]) -> Result<WrittenBallot, ActionError> {
    if let [TokenTree::Word(round), TokenTree::Word(leader)] = pair
        && let Ok(seqnum) = round.parse()
        && let Some(leader) = leader.parse().map(LeaderId).ok().or(parse_node_id(leader))
    {
        return parse_ballot(&Ballot { seqnum, leader }.to_string());
    }
    let found = format!("({})", comma_separated(pair));
    let expected = "a round and the number of a leader, such as `(1, 0)`";
    Err(ActionError::unexpected(&found, expected))
}

fn parse_ballot(word: &str) -> Result<WrittenBallot, ActionError> {
    let (ballot, round, leader) = match (word.parse::<Ballot>(), word.parse()) {
        (Ok(ballot), _) => (WrittenBallot::Dotted(ballot), ballot.seqnum, ballot.leader.0),
        (_, Ok(number)) => (WrittenBallot::Whole(number), number, 0),
        (Err(_), Err(_)) => return Err(ActionError::unexpected(word, "a ballot or `none`")),
    };
    let last_leader = Cluster::MAX_PER_ROLE - 1;
    if round > MAX_ROUND || leader > last_leader {
        return Err(ActionError::new(format!(
            "ballot {word} is out of range: the last round is {MAX_ROUND}, and the last leader is \
             L{last_leader}"
        )));
    }
    Ok(ballot)
}

/// Fails if `votes` names an acceptor that `world` lacks, and suggests renumbering from A0.
fn check_acceptors_exist(
    votes: &LastVotes<WrittenBallot>,
    world: &World,
) -> Result<(), ActionError> {
    let Err(cause) = votes.keys().try_for_each(|&acceptor| world.check_exists(acceptor)) else {
        return Ok(());
    };
    let from_zero = (0..=u8::MAX).map(AcceptorId).zip(votes.values());
    let corrected = comma_separated(from_zero.map(|(acceptor, vote)| match vote {
        Some((ballot, name)) => format!("{acceptor} {ballot} {name}"),
        None => format!("{acceptor} none"),
    }));
    let needed = votes.len();
    let advice = if needed > world.cluster().acceptors().count() {
        format!("Set the number of acceptors to {needed} in the options, and then try")
    } else {
        "Acceptors are numbered from 0, so try".to_owned()
    };
    Err(ActionError::new(format!("{cause}. {advice}: reach {corrected}")))
}
