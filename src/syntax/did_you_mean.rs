//! Spelling suggestions for mistyped names.

/// Longer input is truncated, because edit distance takes quadratic time.
const MAX_COMPARED_CHARS: usize = 200;

/// A shorter prefix is too ambiguous to complete.
const MIN_PREFIX_LEN: usize = 3;

/// Returns the name that the user probably meant, ignoring case.
///
/// This is the closest name that differs in at most a third of the typed characters, or else the
/// first name that starts with `typed`.
pub fn did_you_mean<'a>(typed: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let typed = lowercase_and_truncate(typed);
    let names: Vec<&str> = names.into_iter().collect();
    let max_edits = (typed.chars().count() / 3).max(1);
    let closest = names
        .iter()
        .map(|name| {
            (
                strsim::osa_distance(&typed, &lowercase_and_truncate(name)),
                *name,
            )
        })
        .filter(|(edits, _)| *edits <= max_edits)
        .min_by_key(|(edits, _)| *edits);
    if let Some((_, name)) = closest {
        return Some(name);
    }
    if typed.len() < MIN_PREFIX_LEN {
        return None;
    }
    names
        .into_iter()
        .find(|name| lowercase_and_truncate(name).starts_with(&typed))
}

fn lowercase_and_truncate(text: &str) -> String {
    let lowercase = text.chars().flat_map(char::to_lowercase);
    lowercase.take(MAX_COMPARED_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERBS: [&str; 3] = ["deliver", "drop", "elect"];

    #[test]
    fn typos_and_prefixes_get_a_suggestion() {
        assert_eq!(did_you_mean("delivr", VERBS), Some("deliver"));
        assert_eq!(did_you_mean("dorp", VERBS), Some("drop"));
        assert_eq!(did_you_mean("Elect", VERBS), Some("elect"));
        assert_eq!(did_you_mean("Del", VERBS), Some("deliver"));
    }

    #[test]
    fn distant_names_and_short_prefixes_get_no_suggestion() {
        for typed in ["explode", "de", ""] {
            assert_eq!(did_you_mean(typed, VERBS), None, "{typed}");
        }
    }
}
