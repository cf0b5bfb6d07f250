//! The action `rule`: a rule that changes in the middle of a run.

use crate::protocol::OptionChange;

use super::config_option::ConfigOption;
use super::error::{ActionError, format_alternatives, quote, suggestion};
use super::lexer::{Lexer, Token};

/// ProtocolConfig that can change in the middle of a run.
pub(super) fn runtime_options() -> impl Iterator<Item = &'static ConfigOption> {
    ConfigOption::ALL
        .iter()
        .filter(|rule| !rule.is_fixed_at_start())
}

/// What a rule can be changed to, as the action language has it.
pub(super) fn allowed_values(rule: &ConfigOption) -> Vec<String> {
    let changes = rule.possible_changes();
    changes.iter().map(|change| change.value_text()).collect()
}

/// Reads what follows the verb `rule`.
pub(crate) fn parse_option_change(lexer: &mut Lexer<'_>) -> Result<OptionChange, ActionError> {
    let names: Vec<&str> = runtime_options().map(|rule| rule.name).collect();
    let name = lexer.expect_token(&format!(
        "the rule: {}",
        format_alternatives(names.iter().copied())
    ))?;
    let Some(rule) = ConfigOption::ALL.iter().find(|rule| rule.name == name.text) else {
        return Err(unknown_name_error("rule", name, &names));
    };
    let rule_name = rule.name;
    if rule.is_fixed_at_start() {
        let what = format!(
            "`{rule_name}` says how a run begins and cannot change later; set it in the scenario's `rules`"
        );
        return Err(ActionError::new(name.column, what));
    }
    let value = lexer.expect_token(&format!("the new value of `{rule_name}`"))?;
    if let Some(change) = rule.parse_value(value.text) {
        return Ok(change);
    }
    let values = allowed_values(rule);
    if values.is_empty() {
        return Err(value.unexpected(&format!("a whole number from 1 to {}", u32::MAX)));
    }
    let values: Vec<&str> = values.iter().map(String::as_str).collect();
    Err(unknown_name_error("value", value, &values))
}

/// An unknown name of this sort: with the nearest, or with all that there are.
pub(crate) fn unknown_name_error(sort: &str, word: Token<'_>, names: &[&str]) -> ActionError {
    let meant = suggestion(word.text, names.iter().copied());
    let what = format!("unknown {sort} {}{meant}", quote(word.text));
    ActionError::new(word.column, what)
}
