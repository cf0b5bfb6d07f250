//! Describes a search that did not reach its goal, without claiming more than it checked.

use crate::checker::{BreadthFirstSearch, Budget, SearchOutcome, UnreachabilityCaveats};
use crate::narration::join_with_and;
use crate::sim::ActionKind;
use crate::sim::format::format_count;

/// Describes `outcome`. If the search was exhaustive, the text starts with `verdict`, such as "No".
pub(super) fn describe_unsuccessful_search(
    search: &BreadthFirstSearch,
    outcome: &SearchOutcome,
    verdict: &str,
) -> String {
    let budget = describe_budget(search.query().budget);
    if *outcome == SearchOutcome::Exhausted {
        let assumptions = describe_assumptions(search.unreachability_caveats());
        return format!("{verdict}: no run reaches that state with {budget}{assumptions}.");
    }
    let steps = format_count(search.completed_depth(), "step", "steps");
    format!(
        "Inconclusive: no run of up to {steps} reaches that state with {budget}. \
         Only some longer runs were tried."
    )
}

fn describe_assumptions(assumptions: UnreachabilityCaveats) -> &'static str {
    match (
        assumptions.no_replica_restarts,
        assumptions.no_repeated_requests,
    ) {
        (false, false) => "",
        (false, true) => " if no replica gets a request twice",
        (true, false) => " if no replica restarts",
        (true, true) => " if no replica restarts or gets a request twice",
    }
}

/// Lists what `budget` allows, as in "1 restart and 3 elections".
fn describe_budget(budget: Budget) -> String {
    let mut allowances = Vec::new();
    for kind in budget.allowed_action_kinds() {
        let (singular, plural) = action_noun_and_plural(kind);
        match budget.remaining_of_kind(kind) {
            Some(count) => allowances.push(format_count(count, singular, plural)),
            None if kind == ActionKind::Deliver => {}
            None => allowances.push(format!("any number of {plural}")),
        }
    }
    if allowances.is_empty() {
        return "deliveries alone".to_owned();
    }
    join_with_and(allowances)
}

fn action_noun_and_plural(kind: ActionKind) -> (&'static str, &'static str) {
    match kind {
        ActionKind::Deliver => ("delivery", "deliveries"),
        ActionKind::Drop => ("dropped message", "dropped messages"),
        ActionKind::Duplicate => ("duplicated message", "duplicated messages"),
        ActionKind::Crash => ("crash", "crashes"),
        ActionKind::Restart => ("restart", "restarts"),
        ActionKind::Elect => ("election", "elections"),
        ActionKind::Resend => ("resend", "resends"),
        ActionKind::Timeout => ("timeout", "timeouts"),
        ActionKind::Request => ("request", "requests"),
        ActionKind::Heal => ("healed partition", "healed partitions"),
        ActionKind::Ping => ("ping", "pings"),
        _ => ("other action", "other actions"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn budget_description_lists_each_allowance() {
        let budget = Budget::default()
            .with_limit(ActionKind::Drop, Some(1))
            .with_limit(ActionKind::Elect, Some(2))
            .with_limit(ActionKind::Crash, None);
        assert_eq!(
            describe_budget(budget),
            "1 dropped message, any number of crashes and 2 elections"
        );
        assert_eq!(describe_budget(Budget::default()), "deliveries alone");
    }
}
