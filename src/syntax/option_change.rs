//! The `rule` action, which changes a protocol option in the middle of a run.

use crate::protocol::OptionChange;

use super::config_option::ConfigOption;
use super::error::{ActionError, format_or_list};
use super::lexer::Lexer;

/// Parses the arguments of `rule`: the name of an option and its new value.
pub(super) fn parse_option_change(lexer: &mut Lexer<'_>) -> Result<OptionChange, ActionError> {
    let option = parse_option_name(lexer)?;
    let value = lexer.require_next_token(&format!("the new value of `{}`", option.name))?;
    if let Some(change) = option.parse_value(value.text) {
        return Ok(change);
    }
    let changes = option.possible_changes();
    if changes.is_empty() {
        return Err(value.unexpected_error(&format!("a whole number from 1 to {}", u32::MAX)));
    }
    let values: Vec<String> = changes.iter().map(|change| change.value_text()).collect();
    Err(value.unknown_name_error("value", values.iter().map(String::as_str)))
}

fn parse_option_name(lexer: &mut Lexer<'_>) -> Result<&'static ConfigOption, ActionError> {
    let changeable = ConfigOption::ALL
        .iter()
        .filter(|option| !option.is_fixed_at_start())
        .map(|option| option.name);
    let expected = format!("an option: {}", format_or_list(changeable.clone()));
    let name = lexer.require_next_token(&expected)?;
    let option = ConfigOption::ALL
        .iter()
        .find(|option| option.name == name.text)
        .ok_or_else(|| name.unknown_name_error("option", changeable))?;
    if option.is_fixed_at_start() {
        let message = format!(
            "`{}` cannot change during a run; set it in the scenario's `rules`",
            option.name
        );
        return Err(ActionError::new(name.column, message));
    }
    Ok(option)
}
