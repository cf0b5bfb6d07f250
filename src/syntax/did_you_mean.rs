//! The nearest name to a mistyped one.

/// Beyond this many characters no distance is computed: it grows with the square.
const MAX_COMPARED_CHARS: usize = 200;

/// The name that was probably meant, case aside: at most a third of what was typed differs, or
/// else it is how one begins.
pub(crate) fn did_you_mean<'a>(
    found: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let names: Vec<&str> = names.into_iter().collect();
    let most_edits = (found.chars().count() / 3).max(1);
    if let Some(nearest) = nearest_within(found, names.iter().copied(), most_edits) {
        return Some(nearest);
    }
    let typed = found.to_lowercase();
    if typed.len() < 3 {
        return None;
    }
    let mut names = names.into_iter();
    names.find(|name| name.to_lowercase().starts_with(&typed))
}

/// The name with the fewest edits, if these are at most so many. Of equally near ones the first.
pub(crate) fn nearest_within<'a>(
    found: &str,
    names: impl IntoIterator<Item = &'a str>,
    most_edits: usize,
) -> Option<&'a str> {
    let found = normalize(found);
    let mut nearest = None;
    let mut fewest_edits = most_edits + 1;
    for name in names {
        let edits = strsim::levenshtein(&found, &normalize(name));
        if edits < fewest_edits {
            fewest_edits = edits;
            nearest = Some(name);
        }
    }
    nearest
}

fn normalize(text: &str) -> String {
    text.to_lowercase()
        .chars()
        .take(MAX_COMPARED_CHARS)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typo_finds_its_name_and_nonsense_finds_none() {
        let verbs = ["deliver", "drop", "elect"];
        assert_eq!(did_you_mean("delivr", verbs), Some("deliver"));
        assert_eq!(did_you_mean("Elect", verbs), Some("elect"));
        assert_eq!(did_you_mean("dorp", verbs), None);
        assert_eq!(nearest_within("dorp", verbs, 2), Some("drop"));
        assert_eq!(did_you_mean("explode", verbs), None);
        assert_eq!(did_you_mean("", verbs), None);
        assert_eq!(
            [did_you_mean("de", verbs), did_you_mean("Del", verbs)],
            [None, Some("deliver")],
            "how a name begins"
        );
    }
}
