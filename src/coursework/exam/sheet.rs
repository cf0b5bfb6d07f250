//! A whole exam paper, and its key, as Markdown.

use crate::sim::rng::Rng;

use super::kinds::QuestionKind;
use super::question::{Difficulty, ExamQuestion};

/// What a student must know to read the questions.
const INSTRUCTIONS: &str = "\
An acceptor's box lists all that it ever accepted, as ⟨ballot, slot, command⟩. Ballots grow: 0 (none yet), 0.0, 0.1, 0.2, 1.0, and so on.
The second number is the leader's. Messages can be late or lost, but nobody lies.

In other books `p1a` is called prepare, `p1b` promise, `p2a` accept, and `p2b` accepted.";

/// An exam paper: one question of each kind.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamSheet {
    /// Its questions, in order.
    pub questions: Vec<ExamQuestion>,
}

impl ExamSheet {
    /// The paper of this word. Each machine makes the same one.
    pub fn new(word: &str, level: Difficulty) -> Self {
        let mut rng = Rng::from_text(word);
        let mut questions = Vec::new();
        for kind in QuestionKind::ALL {
            questions.push(ExamQuestion::new(&mut rng, *kind, None, level));
        }
        Self { questions }
    }

    /// The paper as it's handed out.
    pub fn to_markdown(&self) -> String {
        let mut text = format!("# Paxos\n\n{INSTRUCTIONS}\n");
        for (question, number) in self.questions.iter().zip(1..) {
            let lines = question.lines.join("\n");
            text += &format!(
                "\n**{number}.**\n```text\n{lines}\n```\n{}\n\n",
                question.text
            );
            for (choice, letter) in question.choices.iter().zip('a'..) {
                text += &format!("- {letter}) {}\n", choice.text);
            }
        }
        text + "\n" + &version_footer()
    }

    /// The right answers, and behind each wrong choice the mistake of whoever takes it.
    pub fn answer_key(&self) -> String {
        let about = "Below each right answer: what may have led somebody to another one.";
        let mut text = format!("# Paxos: the key\n\n{about}\n");
        for (question, number) in self.questions.iter().zip(1..) {
            let right = question.correct_index();
            let letter = char::from(b'a' + right as u8);
            let answer = &question.choices[right].text;
            text += &format!(
                "\n{number}. **{letter}) {answer}.** {}\n",
                question.explanation
            );
            for (choice, letter) in question.choices.iter().zip('a'..) {
                if let Some(mistake) = choice.misconceptions.first() {
                    text += &format!("   - {letter}) {}\n", mistake.diagnosis());
                }
            }
        }
        text + "\n" + &version_footer()
    }
}

/// Another version may make another paper of the same word.
fn version_footer() -> String {
    format!(
        "Made with Paxoscope {}. Another version may make other questions.\n",
        env!("CARGO_PKG_VERSION")
    )
}
