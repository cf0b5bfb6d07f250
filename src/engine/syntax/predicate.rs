//! Predicates in RON syntax, such as `All([Active(L0), Not(Up(A1))])`.

use ron::ser::PrettyConfig;

use crate::engine::sim::Predicate;

/// Formats `predicate` on one line, in a form that [`parse_ron`](super::parse_ron) accepts.
///
/// Returns an empty string if it is nested more deeply than the parser allows.
pub fn format_predicate(predicate: &Predicate) -> String {
    let config = PrettyConfig::new().depth_limit(0).struct_names(true);
    ron::ser::to_string_pretty(predicate, config).unwrap_or_default()
}
