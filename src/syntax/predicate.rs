//! Predicates in RON syntax, such as `All([Active(L0), Not(Up(A1))])`, and the one that a user can
//! type for the model checker: `reach A0 1.0 A, A1 2.1 B, A2 none`.

use std::collections::BTreeMap;

use itertools::Itertools;
use ron::ser::PrettyConfig;

use super::error::ActionError;
use super::lexer::{Lexer, parse_id};
use crate::protocol::{AcceptorId, Ballot, Cluster, CommandId, Op};
use crate::sim::{HighestPValues, MAX_ROUND, Predicate, World};
use crate::wording::comma_separated;

const OPENING: [char; 2] = ['<', '⟨'];
const CLOSING: [char; 2] = ['>', '⟩'];
const HOW_TO_RESIZE: &str = "To add more, press Esc, and then o";

/// Formats `predicate` on one line, in a form that [`parse_ron`](super::parse_ron) accepts.
///
/// Returns an empty string if it is nested more deeply than the parser allows.
pub fn format_predicate(predicate: &Predicate) -> String {
    let config = PrettyConfig::new().depth_limit(0).struct_names(true);
    ron::ser::to_string_pretty(predicate, config).unwrap_or_default()
}

/// A question for the model checker, and the names that it gives to commands.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReachQuestion {
    /// The state that is asked for.
    pub wanted: HighestPValues,
    /// The labels of the run's commands, followed by those that the question introduces.
    pub labels: Vec<String>,
}

/// An acceptor of a question, with the ballot and the name of the command that it is to hold.
type Entry<'a> = (AcceptorId, Option<(Ballot, &'a str)>);

/// Parses what follows `reach`: acceptors, each with a pvalue such as `0.1 A` or `<0.1, 1, A>`, or
/// with `none`.
///
/// A command is named by one of `labels` or, failing that, by its letter. Any other word with a
/// digit in it, such as `v1`, names a new command. Case does not matter.
///
/// # Errors
///
/// Returns an [`ActionError`] that ends with an example if `text` is malformed, lists an acceptor
/// twice, or names a later slot, an acceptor or a leader that `world` does not have, or a command
/// that it can't create.
pub fn parse_reach(
    text: &str,
    world: &World,
    labels: &[String],
) -> Result<ReachQuestion, ActionError> {
    parse_question(text, world, labels).map_err(|error| {
        let example = reach_example(world.cluster());
        ActionError::new(format!("{error}. Example: {example}"))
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

fn parse_question(
    text: &str,
    world: &World,
    labels: &[String],
) -> Result<ReachQuestion, ActionError> {
    let mut is_in_brackets = false;
    let parts = text.split(|char| {
        is_in_brackets = (is_in_brackets || OPENING.contains(&char)) && !CLOSING.contains(&char);
        char == ',' && !is_in_brackets
    });
    let entries: Vec<_> = parts.map(|part| parse_entry(part, world)).try_collect()?;
    let labels = with_new_labels(labels, &entries, world)?;
    let mut by_acceptor = BTreeMap::new();
    for (acceptor, pvalue) in entries {
        let pvalue = match pvalue {
            Some((ballot, name)) => Some((ballot, parse_command(name, world, &labels)?)),
            None => None,
        };
        if by_acceptor.insert(acceptor, pvalue).is_some() {
            return Err(ActionError::new(format!(
                "{acceptor} is listed twice. Give only its highest pvalue, or first play its \
                 earlier votes with `propose`, `elect`, `phase1` and `phase2`"
            )));
        }
    }
    let wanted = HighestPValues { by_acceptor };
    Ok(ReachQuestion { wanted, labels })
}

fn parse_entry<'a>(text: &'a str, world: &World) -> Result<Entry<'a>, ActionError> {
    let mut lexer = Lexer::new(text)?;
    let acceptor: AcceptorId = lexer.expect_id("an acceptor")?;
    if let Err(error) = world.check_exists(acceptor) {
        return Err(ActionError::new(format!("{error}. {HOW_TO_RESIZE}")));
    }
    if let Some(tuple) = lexer.rest().strip_prefix(OPENING) {
        return Ok((acceptor, Some(parse_tuple(tuple, world)?)));
    }
    let token = lexer.next_token();
    if !token.eq_ignore_ascii_case("none") {
        return Ok((acceptor, Some((parse_ballot(token, world)?, lexer.rest()))));
    }
    expect_comma(&lexer)?;
    Ok((acceptor, None))
}

/// Parses what follows the opening bracket of `<0.1, 1, A>`.
fn parse_tuple<'a>(text: &'a str, world: &World) -> Result<(Ballot, &'a str), ActionError> {
    let fields = text.strip_suffix(CLOSING).unwrap_or_default().split(',');
    let Some((ballot, slot, name)) = fields.map(str::trim).collect_tuple() else {
        return Err(ActionError::new(
            "expected <ballot, slot, command>, and a comma before the next acceptor",
        ));
    };
    let first = world.context().options.first_slot;
    if slot.parse() != Ok(first.0) {
        let expected = format!("slot {first}, the only one that `reach` asks about");
        return Err(ActionError::unexpected(slot, &expected));
    }
    Ok((parse_ballot(ballot, world)?, name))
}

fn parse_ballot(token: &str, world: &World) -> Result<Ballot, ActionError> {
    let ballot: Ballot =
        parse_id(token).ok_or_else(|| ActionError::unexpected(token, "a ballot or `none`"))?;
    if let Err(error) = world.check_exists(ballot.leader) {
        return Err(ActionError::new(format!(
            "ballot {ballot} belongs to {}, but {error}. {HOW_TO_RESIZE}",
            ballot.leader
        )));
    }
    if ballot.seqnum > MAX_ROUND {
        let message = format!("the round of ballot {ballot} is above {MAX_ROUND}");
        return Err(ActionError::new(message));
    }
    Ok(ballot)
}

/// Returns `labels` and the new names in `entries`. These get the first commands that don't exist
/// yet, and that no letter in the question stands for.
fn with_new_labels(
    labels: &[String],
    entries: &[Entry<'_>],
    world: &World,
) -> Result<Vec<String>, ActionError> {
    let names = entries.iter().filter_map(|&(_, pvalue)| Some(pvalue?.1));
    let lettered = names
        .clone()
        .flat_map(|it| parse_command(it, world, labels));
    let lettered = lettered.collect_vec();
    let is_taken = |id: CommandId| {
        usize::from(id.0) < world.context().commands.len() || lettered.contains(&id)
    };
    let mut labels = labels.to_vec();
    for name in names {
        // Requiring a digit keeps a mistyped label from becoming a new command.
        let is_value = name.contains(char::is_numeric) && name.chars().all(char::is_alphanumeric);
        if !is_value || labels.iter().any(|label| is_named(label, name)) {
            continue;
        }
        check_value_is_unused(name, world)?;
        let ids = (labels.len() as u16..u16::MAX).map(CommandId);
        labels.extend(ids.take_while(|id| is_taken(*id)).map(|id| id.to_string()));
        labels.push(name.to_owned());
    }
    Ok(labels)
}

/// Fails if a command of the run writes `name`, which could then mean that command or a new one.
fn check_value_is_unused(name: &str, world: &World) -> Result<(), ActionError> {
    let mut commands = world.context().commands.iter();
    let index = commands.position(|command| match &command.op {
        Op::Put { value, .. } | Op::Append { value, .. } => is_named(value, name),
        Op::Get { .. } | Op::Noop | Op::Reconfigure(_) => false,
    });
    let Some(command) = index.map(|index| CommandId(index as u16)) else {
        return Ok(());
    };
    Err(ActionError::new(format!(
        "{name} is the value of command {command}. Write {command} for that command, or another \
         name for a new one"
    )))
}

fn parse_command(name: &str, world: &World, labels: &[String]) -> Result<CommandId, ActionError> {
    let matches = labels.iter().positions(|label| is_named(label, name));
    let command = match matches.at_most_one() {
        Ok(Some(id)) => CommandId(id as u16),
        Ok(None) => {
            let mut lexer = Lexer::new(name)?;
            let command = lexer.expect_id("the letter of a command, or a name such as v1")?;
            expect_comma(&lexer)?;
            command
        }
        Err(_) => {
            return Err(ActionError::unexpected(
                name,
                "the name of only one command",
            ));
        }
    };
    if !world.may_propose_by_name(command) {
        let next = CommandId(world.context().commands.len() as u16);
        let message = format!("there is no command {command}, and the next new one is {next}");
        return Err(ActionError::new(message));
    }
    Ok(command)
}

fn is_named(label: &str, name: &str) -> bool {
    label.trim().to_lowercase() == name.to_lowercase()
}

/// Fails unless `lexer` is at the end of one acceptor's part of a question.
fn expect_comma(lexer: &Lexer<'_>) -> Result<(), ActionError> {
    if lexer.is_at_end() {
        return Ok(());
    }
    Err(ActionError::unexpected(lexer.peek(), "a comma"))
}
