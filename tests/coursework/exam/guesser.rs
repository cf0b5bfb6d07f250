//! Guesses answers without looking at the boxes: from the words of a question, and from what is offered.

use std::collections::{BTreeMap, BTreeSet};

use super::solver::Printed;

/// A question, and the place of its right answer.
pub(super) type Solved = (Printed, usize);

/// How often choices that look like this were right, and how often they were offered.
type Experience = BTreeMap<String, (usize, usize)>;

fn words(text: &str) -> BTreeSet<&str> {
    text.split_whitespace().collect()
}

const LOOKS: usize = 7;

/// What can be seen of a choice without the boxes. Each look is a way to guess.
fn looks(question: &Printed, place: usize) -> [String; LOOKS] {
    let choices = &question.choices;
    let choice = &choices[place];
    let own = words(choice);
    let shared = |other: &String| words(other).intersection(&own).count();
    let same_length = choices
        .iter()
        .filter(|other| other.len() == choice.len())
        .count();
    let asked = words(&question.text);
    // Whose name comes first makes no difference.
    let (_, what) = question.text.split_once(' ').unwrap();
    [
        format!("place {place}"),
        choice.clone(),
        format!("{choice} among {choices:?}"),
        format!("shares {}", choices.iter().map(shared).sum::<usize>()),
        format!("{} letters, as {same_length}", choice.len()),
        format!(
            "{} words of the question, place {place}",
            own.intersection(&asked).count()
        ),
        format!("{place} of {choices:?} after {what}"),
    ]
}

/// The choice that was right most often, judged by one look.
fn guess(question: &Printed, look: usize, experience: &Experience) -> usize {
    let chance = |place: &usize| {
        let (right, offered) = experience
            .get(&looks(question, *place)[look])
            .copied()
            .unwrap_or_default();
        // What was never seen is as good as any.
        1000 * (right + 1) / (offered + 4)
    };
    (0..question.choices.len()).max_by_key(chance).unwrap()
}

/// Learns from some questions of one kind which look is best, and says how many of the others it guesses.
pub(super) fn guessed(known: &[Solved], new: &[Solved]) -> usize {
    let mut best = (0, 0);
    for look in 0..LOOKS {
        let mut experience = Experience::new();
        for (question, right) in known {
            for place in 0..question.choices.len() {
                let seen = experience
                    .entry(looks(question, place)[look].clone())
                    .or_default();
                seen.0 += usize::from(place == *right);
                seen.1 += 1;
            }
        }
        let score = |questions: &[Solved]| {
            let is_guessed =
                |(question, right): &&Solved| guess(question, look, &experience) == *right;
            questions.iter().filter(is_guessed).count()
        };
        best = best.max((score(new), look));
    }
    best.0
}
