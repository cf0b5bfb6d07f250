//! Corrupted and random input either parses or gives a printable error with a valid position.

use std::sync::LazyLock;

use paxoscope::engine::protocol::MessageKind;
use paxoscope::engine::sim::{Predicate, Setup, World};
use paxoscope::engine::syntax::{Scenario, format_action, parse_action, parse_ron};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::busy_world;
use crate::common::playback::Playback;
use crate::common::random_run::Schedule;
use crate::common::strategies::cases;

const SCENARIO: &str = include_str!("../../scenarios/worked_trace.ron");

/// Characters that are significant to one of the parsers, or dangerous to print.
const SPECIAL_CHARACTERS: &str =
    "()[]{}\"'`\\,:;.>|/*#r0179-+AZaz_ \n\t\0\u{1b}\u{feff}⟨⟩→é\u{10ffff}";

/// Fragments of messages and predicates, separated by spaces.
const TOKENS: &str = r#"( ) [ ] , " _ 0 1 4294967296 0.0 9.9 A ZZZZ L0 A255 to for ⟨ é
    All Not Up InFlight BallotNum Sent AtLeast"#;

static BUSY_WORLD: LazyLock<World> = LazyLock::new(busy_world);

/// The text of each action in a random run, with the world that it applies to.
static VALID_ACTIONS: LazyLock<Vec<(String, World)>> = LazyLock::new(|| {
    let mut world = World::new(&Setup::default()).unwrap();
    let mut schedule = Schedule::new(7, Schedule::FAULTS);
    let mut actions = Vec::new();
    for _ in 0..1_000 {
        let action = schedule.next(&world).unwrap();
        actions.push((format_action(&action, &world), world.clone()));
        world.apply(&action).unwrap();
    }
    actions
});

#[derive(Clone, Debug)]
enum Edit {
    Delete,
    Replace(char),
    Insert(char),
    /// Inserts a copy of up to `length` characters from elsewhere in the text.
    Copy {
        source: Index,
        length: usize,
    },
}

/// Generates one to four edits, each with its position.
fn edits() -> impl Strategy<Value = Vec<(Index, Edit)>> {
    let character = || select(SPECIAL_CHARACTERS.chars().collect::<Vec<_>>());
    let edit = prop_oneof![
        Just(Edit::Delete),
        character().prop_map(Edit::Replace),
        character().prop_map(Edit::Insert),
        (any::<Index>(), 1..=20_usize).prop_map(|(source, length)| Edit::Copy { source, length }),
    ];
    vec((any::<Index>(), edit), 1..=4)
}

fn apply_edits(text: &str, edits: Vec<(Index, Edit)>) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    for (position, edit) in edits {
        if chars.is_empty() {
            break;
        }
        let index = position.index(chars.len());
        match edit {
            Edit::Delete => {
                chars.remove(index);
            }
            Edit::Replace(character) => chars[index] = character,
            Edit::Insert(character) => chars.insert(index, character),
            Edit::Copy { source, length } => {
                let start = source.index(chars.len());
                let copy: Vec<char> = chars[start..].iter().take(length).copied().collect();
                chars.splice(index..index, copy);
            }
        }
    }
    chars.into_iter().collect()
}

fn token_sequence() -> impl Strategy<Value = String> {
    let tokens: Vec<&str> = TOKENS.split_whitespace().chain([" "]).collect();
    vec(select(tokens), 0..12).prop_map(|tokens| tokens.concat())
}

#[track_caller]
fn assert_printable_line(error: &impl ToString) {
    let text = error.to_string();
    assert!(!text.is_empty() && !text.contains(char::is_control), "{text:?}");
}

proptest! {
    #![proptest_config(cases(500))]

    #[test]
    fn corrupted_scenario_round_trips_or_gives_a_located_error(edits in edits()) {
        let text = apply_edits(SCENARIO, edits);
        match Scenario::parse("corrupted.ron", &text) {
            Ok(scenario) => {
                let reparsed = Scenario::parse("reparsed.ron", &scenario.to_ron());
                prop_assert_eq!(reparsed.as_ref(), Ok(&scenario));
                for error in Playback::new(&scenario).unwrap().filter_map(Result::err) {
                    assert_printable_line(&error);
                }
            }
            Err(error) => {
                assert_printable_line(&error);
                let lines = 1..=text.split('\n').count();
                prop_assert!(lines.contains(&error.position.unwrap().line), "{error}");
                prop_assert!(error.position.unwrap().column > 0, "{error}");
            }
        }
    }
}

proptest! {
    #![proptest_config(cases(1_000))]

    #[test]
    fn corrupted_action_round_trips_or_gives_a_located_error(step: Index, edits in edits()) {
        let (original, world) = step.get(VALID_ACTIONS.as_slice());
        let text = apply_edits(original, edits);
        match parse_action(&text, world) {
            Ok(action) => {
                let reparsed = parse_action(&format_action(&action, world), world);
                prop_assert_eq!(reparsed, Ok(action), "{:?}", text);
            }
            Err(error) => assert_printable_line(&error),
        }
    }

    #[test]
    fn parsers_never_panic_on_random_tokens(
        kind in select(MessageKind::ALL),
        tokens in token_sequence(),
    ) {
        let kind = kind.name();
        let _ = parse_action(&format!("deliver L0>A2 {kind}{tokens}"), &BUSY_WORLD);
        for text in [
            format!("InFlight(\"{kind}{tokens}\")"),
            format!("InFlight(\"{kind}({tokens})\")"),
            tokens,
        ] {
            let _ = parse_ron::<Predicate>("", &text);
            let _ = parse_action(&format!("deliver {text}"), &BUSY_WORLD);
        }
    }
}
