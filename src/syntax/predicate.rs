//! Predicates in RON syntax, such as `All([Active(L0), Not(Up(A1))])`, and the one that a user can
//! type for the model checker: `reach A0 1.0 A, A1 2.1 B, A2 none`.

use std::collections::BTreeMap;

use ron::ser::PrettyConfig;

use super::error::ActionError;
use super::lexer::{Lexer, parse_process};
use crate::protocol::{AcceptorId, Ballot, Cluster, CommandId};
use crate::sim::{HighestPValues, MAX_ROUND, Predicate, World};
use crate::wording::comma_separated;

/// Formats `predicate` on one line, in a form that [`parse_ron`](super::parse_ron) accepts.
///
/// Returns an empty string if it is nested more deeply than the parser allows.
pub fn format_predicate(predicate: &Predicate) -> String {
    let config = PrettyConfig::new().depth_limit(0).struct_names(true);
    ron::ser::to_string_pretty(predicate, config).unwrap_or_default()
}

/// Parses what follows `reach`: acceptors, each with a ballot and a command, or with `none`.
///
/// A command is named by one of `labels` or, failing that, by its letter. Case does not matter.
///
/// # Errors
///
/// Returns an [`ActionError`] that ends with an example if `text` is malformed, lists an acceptor
/// twice, or names an acceptor or a leader that `world` does not have, or a command that it can't
/// create.
pub fn parse_reach(
    text: &str,
    world: &World,
    labels: &[String],
) -> Result<HighestPValues, ActionError> {
    let by_acceptor = parse_acceptors(text, world, labels).map_err(|error| {
        let example = reach_example(world.cluster());
        ActionError::new(format!("{error}. Example: {example}"))
    })?;
    Ok(HighestPValues { by_acceptor })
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

fn parse_acceptors(
    text: &str,
    world: &World,
    labels: &[String],
) -> Result<BTreeMap<AcceptorId, Option<(Ballot, CommandId)>>, ActionError> {
    let mut by_acceptor = BTreeMap::new();
    for part in text.split(',') {
        let mut lexer = Lexer::new(part)?;
        let acceptor = parse_process(lexer.next_token(), world, "an acceptor")?;
        let pvalue = parse_pvalue(&mut lexer, world, labels)?;
        if !lexer.is_at_end() {
            return Err(ActionError::unexpected(lexer.peek(), "a comma"));
        }
        if by_acceptor.insert(acceptor, pvalue).is_some() {
            return Err(ActionError::new(format!("{acceptor} is listed twice")));
        }
    }
    Ok(by_acceptor)
}

fn parse_pvalue(
    lexer: &mut Lexer<'_>,
    world: &World,
    labels: &[String],
) -> Result<Option<(Ballot, CommandId)>, ActionError> {
    if lexer.peek().eq_ignore_ascii_case("none") {
        lexer.next_token();
        return Ok(None);
    }
    let ballot: Ballot = lexer.expect_id("a ballot or `none`")?;
    if let Err(error) = world.check_exists(ballot.leader) {
        let message = format!("ballot {ballot} belongs to {}, but {error}", ballot.leader);
        return Err(ActionError::new(message));
    }
    if ballot.seqnum > MAX_ROUND {
        let message = format!("the round of ballot {ballot} is above {MAX_ROUND}");
        return Err(ActionError::new(message));
    }
    let command = parse_command(lexer, labels)?;
    if !world.may_propose_by_name(command) {
        let next = CommandId(world.context().commands.len() as u16);
        let message = format!("there is no command {command}, and the next new one is {next}");
        return Err(ActionError::new(message));
    }
    Ok(Some((ballot, command)))
}

fn parse_command(lexer: &mut Lexer<'_>, labels: &[String]) -> Result<CommandId, ActionError> {
    // A label may contain spaces.
    let name = lexer.rest();
    let mut matches = (0..=u16::MAX)
        .zip(labels)
        .filter(|(_, label)| label.trim().to_lowercase() == name.to_lowercase());
    let Some((id, _)) = matches.next() else {
        return lexer.expect_id("the letter of a command");
    };
    if matches.next().is_some() {
        return Err(ActionError::unexpected(
            name,
            "the name of only one command",
        ));
    }
    lexer.eat(name);
    Ok(CommandId(id))
}
