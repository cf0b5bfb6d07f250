//! The `rule` action, which changes a protocol option in the middle of a run.

use std::fmt::Display;
use std::num::NonZeroU32;

use crate::protocol::{Bug, ProtocolOption, StableField};
use crate::sim::{OptionChange, SetChange};

use super::error::{ActionError, format_or_list};
use super::lexer::Lexer;

/// Parses the arguments of `rule`: the name of an option and its new value.
pub(super) fn parse_option_change(lexer: &mut Lexer<'_>) -> Result<OptionChange, ActionError> {
    let changeable = ProtocolOption::ALL.iter().filter(|option| !option.is_fixed);
    let names = changeable.map(|option| option.name);
    let name =
        lexer.require_next_token(&format!("an option: {}", format_or_list(names.clone())))?;
    let Some(option) = ProtocolOption::ALL.iter().find(|it| it.name == name) else {
        return Err(ActionError::unknown_name("option", name, names));
    };
    let expected = format!("the new value of `{}`", option.name);
    match option.name {
        fixed if option.is_fixed => Err(ActionError::new(format!(
            "`{fixed}` cannot change during a run; set it in the scenario's `rules`"
        ))),
        "window" => parse_window(lexer, &expected).map(OptionChange::Window),
        "stable" => parse_set_change(lexer, &expected, StableField::ALL).map(OptionChange::Stable),
        "bugs" => parse_set_change(lexer, &expected, Bug::ALL).map(OptionChange::Bugs),
        _ => parse_one_of(lexer, &expected, option.values()).map(OptionChange::Select),
    }
}

fn parse_window(lexer: &mut Lexer<'_>, expected: &str) -> Result<u32, ActionError> {
    let token = lexer.require_next_token(expected)?;
    let slots = token.parse().map(NonZeroU32::get);
    slots.map_err(|_| {
        ActionError::unexpected(token, &format!("a whole number from 1 to {}", u32::MAX))
    })
}

fn parse_set_change<T: Copy + Display>(
    lexer: &mut Lexer<'_>,
    expected: &str,
    elements: &[T],
) -> Result<SetChange<T>, ActionError> {
    let add_or_remove = |&element: &T| [SetChange::Add(element), SetChange::Remove(element)];
    parse_one_of(lexer, expected, elements.iter().flat_map(add_or_remove))
}

/// Returns the one of `values` that is displayed as the next token.
fn parse_one_of<T: Display>(
    lexer: &mut Lexer<'_>,
    expected: &str,
    values: impl Iterator<Item = T>,
) -> Result<T, ActionError> {
    let token = lexer.require_next_token(expected)?;
    let mut names = Vec::new();
    for value in values {
        let name = value.to_string();
        if name == token {
            return Ok(value);
        }
        names.push(name);
    }
    Err(ActionError::unknown_name(
        "value",
        token,
        names.iter().map(String::as_str),
    ))
}
