//! Predicates as text: `Chosen(1, _)`, `All([Active("L0"), Not(Up(A1))])`.

use ron::ser::PrettyConfig;
use serde::{Deserialize, Deserializer};

use crate::sim::Predicate;

use super::ron_file::{SourceLine, Spanned};

/// The predicate on one line. Read again it is the same.
pub fn format_predicate(predicate: &Predicate) -> String {
    let pretty = PrettyConfig::new().depth_limit(0).struct_names(true);
    // Names and numbers always print.
    ron::ser::to_string_pretty(predicate, pretty).unwrap_or_default()
}

/// A predicate of a RON file with its place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SourcePredicate {
    /// What must hold.
    pub predicate: Predicate,
    /// As a text.
    pub line: SourceLine,
}

impl<'de> Deserialize<'de> for SourcePredicate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned {
            value: predicate,
            position: at,
        } = Spanned::<Predicate>::deserialize(deserializer)?;
        Ok(Self {
            line: SourceLine {
                text: format_predicate(&predicate),
                position: at,
            },
            predicate,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::syntax::parse_ron;

    fn text_of(text: &str) -> String {
        parse_ron::<Predicate>("--expect", text)
            .map_or_else(|error| error.to_string(), |found| format_predicate(&found))
    }

    #[test]
    fn a_predicate_prints_and_is_the_same_again() {
        for text in [
            "Active(\"L0\")",
            "Scouting(_)",
            "BallotNum(\"A1\", \"0\")",
            "BallotNum(_, \"0.1\")",
            "Accepted(\"A1\", \"0.1\", 1, \"A\")",
            "Proposal(\"L0\", 1, _)",
            "Chosen(1, _)",
            "Decided(_, _, _)",
            "SlotOut(\"R0\", 3)",
            "Up(\"A1\")",
            "InFlight(\"p1a(0.0)\")",
            "Sent(\"p2a\", AtLeast(10))",
            "App(\"R0\", \"k_1\", \"(_, \\\"_\")",
            "Answered(\"A\")",
            "Not(Not(Chosen(_, \"AB\")))",
            "Any([All([Active(_), Up(\"C0\")]), Any([])])",
        ] {
            assert_eq!(text_of(text), text);
        }
    }

    #[test]
    fn space_comments_and_quotes_are_no_matter() {
        assert_eq!(
            text_of("All([Up(A1), App(R0, _, v1)])"),
            "All([Up(\"A1\"), App(\"R0\", _, \"v1\")])"
        );
        assert_eq!(
            text_of(" Chosen /* _ */ ( // A\n _ ,\n_, ) "),
            "Chosen(_, _)"
        );
        assert_eq!(
            text_of(r##"App(_, r#"_"x"#, r"(")"##),
            r#"App(_, "_\"x", "(")"#
        );
    }

    #[test]
    fn what_is_wrong_is_told_with_its_place() {
        let cases = [
            (
                "Chosen(_, \"a\")",
                "Expected a command such as \"A\", or _ for any",
            ),
            ("Chosen(_, _", "Expected closing `)`"),
            (
                "Chosn(_, _)",
                "unknown name `Chosn`; did you mean `Chosen`?",
            ),
            ("Active", "Expected opening `(`"),
            ("", "Unexpected end"),
        ];
        for (text, message) in cases {
            let found = text_of(text);
            assert!(
                found.starts_with("--expect:1:") && found.contains(message),
                "{text}: {found}"
            );
        }
        let deep = format!("{}Up(_){}", "Not(".repeat(100_000), ")".repeat(100_000));
        assert!(
            text_of(&deep).contains("recursion limit"),
            "{}",
            text_of(&deep)
        );
        let just = format!("{}Up(_){}", "Not(".repeat(39), ")".repeat(39));
        assert_eq!(text_of(&just), just);
        let lists = format!("{}{}", "All([".repeat(20), "])".repeat(20));
        assert_eq!(text_of(&lists), lists);
    }

    #[test]
    fn within_a_file_places_are_the_files() {
        #[derive(Deserialize, Debug)]
        #[allow(dead_code)]
        struct File {
            goal: SourcePredicate,
        }
        let parsed: File =
            parse_ron("f.ron", "(\n goal: // here\n  All([Chosen(1, _)]), )").unwrap();
        assert_eq!(parsed.goal.line.text, "All([Chosen(1, _)])");
        let errors = [
            ("(goal: Chosen(_, a))", "f.ron:1:"),
            ("(\n goal: Any([Up(_), Up(\"X\")]),\n)", "f.ron:2:"),
            (
                "(\n goal: Any([Chosn(1, _)]),\n)",
                "f.ron:2:13: unknown name `Chosn`",
            ),
        ];
        for (text, message) in errors {
            let error = parse_ron::<File>("f.ron", text).unwrap_err().to_string();
            assert!(error.starts_with(message), "{text}: {error}");
        }
    }
}
