//! Predicates in RON syntax, such as `Chosen(1, _)` or `All([Active(L0), Not(Up(A1))])`.

use ron::ser::PrettyConfig;
use serde::{Deserialize, Deserializer};

use crate::sim::Predicate;

use super::ron_file::{SourceLine, Spanned};

/// Formats `predicate` on one line, in a form that [`parse_ron`](super::parse_ron) accepts.
///
/// Returns an empty string if it is nested more deeply than the parser allows.
pub fn format_predicate(predicate: &Predicate) -> String {
    let config = PrettyConfig::new().depth_limit(0).struct_names(true);
    ron::ser::to_string_pretty(predicate, config).unwrap_or_default()
}

/// A predicate read from a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SourcePredicate {
    /// The parsed predicate.
    pub predicate: Predicate,
    /// Its normalized text and its position, for error messages.
    pub line: SourceLine,
}

impl<'de> Deserialize<'de> for SourcePredicate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned { value, position } = Spanned::<Predicate>::deserialize(deserializer)?;
        let text = format_predicate(&value);
        Ok(Self {
            predicate: value,
            line: SourceLine { text, position },
        })
    }
}
