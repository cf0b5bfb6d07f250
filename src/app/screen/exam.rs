//! Exam practice: one generated question after another, until every rule is mastered.

use crate::app::digit_keys::DigitKeys;
use crate::app::direction::CycleDirection;
use crate::app::injection::NodeOperation;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::Overlay;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::coursework::exam::{ExamQuestion, Misconception, PracticeHistory, QuestionKind};
use crate::narration::ViewOptions;
use crate::timeline::RunTree;

use super::demo::DemoScreen;
use super::{ChoiceRow, ScreenHeading, TextPanel};

/// The key that inspects a node on other screens shows the learner's progress here.
const SHOW_PROGRESS: Intent = Intent::OnNode(NodeOperation::Inspect);
/// Maximum number of list entries that fit in a box on the smallest screen.
const MAX_DRAWN_ENTRIES: usize = 2;

const READY: &str = "You can answer questions like these. Your exam may also ask why quorums must \
    intersect, or why two leaders can livelock. Press **/** for those.";

/// The current question, and the learner's answers so far.
pub struct ExamScreen {
    practice_history: PracticeHistory,
    question: ExamQuestion,
    /// The run that leads to the state that the question asks about.
    run: RunTree,
    selected_choice: Option<usize>,
    is_answered: bool,
    /// The 1-based question number within a mock exam.
    mock_exam_number: Option<usize>,
}

impl ExamScreen {
    /// Asks the question that follows from `history`.
    pub fn new(history: PracticeHistory) -> Self {
        let question = history.next_question();
        Self {
            run: question.run.to_run_tree(),
            mock_exam_number: history
                .mock_exam_answered_count()
                .map(|answered| answered + 1),
            practice_history: history,
            question,
            selected_choice: None,
            is_answered: false,
        }
    }

    /// Returns the learner's answers so far.
    pub const fn practice_history(&self) -> &PracticeHistory {
        &self.practice_history
    }

    /// Returns the question on screen.
    pub const fn question(&self) -> &ExamQuestion {
        &self.question
    }

    /// Returns `true` if the cluster view shows everything that the question depends on. Otherwise,
    /// the screen shows the question's own description of the state.
    pub fn diagram_shows_whole_question(&self) -> bool {
        let model = RunViewModel::from(self.run_scene());
        let processes = model.visible_non_client_processes();
        let mut fields = processes
            .iter()
            .flat_map(|process| model.visible_fields(*process, MAX_DRAWN_ENTRIES));
        let acceptors = self.run.world().cluster().acceptors;
        let has_room =
            acceptors <= 3 && model.messages().len() <= 3 && fields.all(|field| field.omitted == 0);
        !processes.is_empty() && has_room
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        RunScene {
            run: &self.run,
            view: self.question.view.clone(),
            digit_keys: DigitKeys::default(),
            next_action: None,
            presentation: PresentationMode::Exam,
        }
    }

    pub(super) fn heading(&self) -> ScreenHeading {
        let Some(number) = self.mock_exam_number else {
            let number = self.practice_history.answer_count() + usize::from(!self.is_answered);
            return ScreenHeading {
                title: format!("Exam practice, question {number}"),
                position: format!("{}% mastered", self.practice_history.percent_to_mock_exam()),
                ..ScreenHeading::default()
            };
        };
        ScreenHeading {
            title: "Mock exam".to_owned(),
            position: format!("question {number} of {}", QuestionKind::ALL.len()),
            ..ScreenHeading::default()
        }
    }

    pub(super) fn text_panel(&self) -> TextPanel {
        if self.is_answered {
            return TextPanel::from_markdown(self.answer_feedback_text());
        }
        let choices = self
            .question
            .choices
            .iter()
            .enumerate()
            .map(|(index, choice)| ChoiceRow {
                text: choice.text.clone(),
                is_selected: self.selected_choice == Some(index),
                is_checked: false,
            });
        TextPanel {
            markdown: self.question.text.clone(),
            choices: choices.collect(),
        }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let mut hints = if self.is_answered {
            vec![
                KeyHint::labeled(Intent::Step, "next"),
                KeyHint::labeled(Intent::Forward, "counterexample")
                    .relevant_if(self.misconception_to_illustrate().is_some()),
                KeyHint::labeled(Intent::Back, "replay").relevant_if(self.run.step_number() > 0),
            ]
        } else if self.selected_choice.is_some() {
            vec![
                KeyHint::labeled(Intent::Step, "answer"),
                KeyHint::new(Intent::Up),
            ]
        } else {
            vec![
                KeyHint::for_digit_range(self.question.choices.len(), "answer"),
                KeyHint::labeled(Intent::Advance, "show the answer"),
            ]
        };
        hints.extend([
            KeyHint::labeled(SHOW_PROGRESS, "progress"),
            KeyHint::new(Intent::Faq),
        ]);
        hints
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            SHOW_PROGRESS => Ok(Some(AppEvent::OpenOverlay(self.progress_report_overlay()))),
            _ if self.is_answered => self.handle_after_answer(intent),
            _ => self.handle_before_answer(intent),
        }
    }

    fn handle_before_answer(&mut self, intent: Intent) -> UpdateResult {
        let (selected, len) = (self.selected_choice, self.question.choices.len());
        match intent {
            Intent::Step | Intent::Confirm if selected.is_none() => {
                return Err(InputError::NoAnswerSelected);
            }
            Intent::Step | Intent::Confirm => self.submit_answer(selected),
            Intent::Advance => self.submit_answer(None),
            Intent::Digit(digit) if usize::from(digit) <= len => {
                self.submit_answer(Some(usize::from(digit) - 1));
            }
            Intent::Up => {
                self.selected_choice = CycleDirection::Previous.next_selection(selected, len);
            }
            Intent::Down => {
                self.selected_choice = CycleDirection::Next.next_selection(selected, len);
            }
            _ => return Err(InputError::Unsupported(intent)),
        }
        Ok(None)
    }

    fn handle_after_answer(&mut self, intent: Intent) -> UpdateResult {
        let demo = match intent {
            Intent::Step | Intent::Confirm | Intent::Advance => {
                return Ok(self.go_to_next_question());
            }
            Intent::Forward => self
                .counterexample_screen()
                .ok_or(InputError::NoCounterexample)?,
            Intent::Back | Intent::Retreat if self.run.step_number() > 0 => {
                self.question_replay_screen()
            }
            _ => return Err(InputError::Unsupported(intent)),
        };
        Ok(Some(AppEvent::OpenScreen(demo.into())))
    }

    /// Records `choice` as the answer. `None` skips the question and reveals the correct answer.
    fn submit_answer(&mut self, choice: Option<usize>) {
        match choice {
            Some(index) => self.practice_history.record_answer(&self.question, index),
            None => self.practice_history.skip(&self.question),
        }
        self.selected_choice = choice;
        self.is_answered = true;
    }

    fn answer_feedback_text(&self) -> String {
        let ExamQuestion {
            choices,
            explanation,
            ..
        } = &self.question;
        let correct_index = self.question.correct_index();
        let correct = format!(
            "**✓ {} {}**",
            correct_index + 1,
            choices[correct_index].text
        );
        let index = match self.selected_choice {
            None => return format!("{correct}\n{explanation}"),
            Some(index) if index == correct_index => {
                return format!("{correct}\nCorrect. {explanation}");
            }
            Some(index) => index,
        };
        let choice = &choices[index];
        let diagnosis = choice
            .sole_misconception()
            .map(Misconception::wrong_answer_feedback)
            .unwrap_or_default();
        let consequence = choice
            .misconceptions
            .first()
            .map(|likeliest| likeliest.counterexample_summary())
            .unwrap_or_default();
        format!(
            "Your answer: {} {}\n{correct}\n{explanation} {diagnosis}\n{consequence}",
            index + 1,
            choice.text
        )
    }

    fn go_to_next_question(&mut self) -> Option<AppEvent> {
        let score = self.practice_history.just_finished_exam_score();
        *self = Self::new(self.practice_history.clone());
        match score {
            Some(score) => Some(AppEvent::OpenOverlay(self.mock_exam_report_overlay(score))),
            None if self.mock_exam_number == Some(1) => Some(AppEvent::Notify(
                "You have mastered every rule. Now for a mock exam.".to_owned(),
            )),
            None => None,
        }
    }

    /// Returns the misconception behind the learner's wrong answer, falling back to that of another
    /// choice.
    fn misconception_to_illustrate(&self) -> Option<Misconception> {
        let choices = &self.question.choices;
        let picked = self.selected_choice.map(|index| &choices[index]);
        picked
            .into_iter()
            .chain(choices)
            .find_map(|choice| choice.misconceptions.first().copied())
    }

    fn counterexample_screen(&self) -> Option<DemoScreen> {
        let misconception = self.misconception_to_illustrate()?;
        let (run, conclusion) = (
            misconception.counterexample(),
            misconception.counterexample_summary(),
        );
        Some(DemoScreen::new(
            "Counterexample",
            run,
            ViewOptions::default(),
            conclusion,
        ))
    }

    fn question_replay_screen(&self) -> DemoScreen {
        let mut run = self.run.clone();
        run.clear_redo();
        run.jump_to_start();
        let mut view = self.question.view.clone();
        view.reveal_everything();
        let conclusion = "This is the state shown in the question.".to_owned();
        DemoScreen::new("The run behind the question", run, view, conclusion)
    }

    fn mock_exam_report_overlay(&self, score: usize) -> Overlay {
        let verdict = if PracticeHistory::is_passing_score(score) {
            READY
        } else {
            "That is not a pass yet."
        };
        let mut paragraphs = vec![verdict.to_owned()];
        let to_review = Misconception::ALL
            .iter()
            .filter(|misconception| !self.practice_history.is_mastered(**misconception));
        paragraphs.extend(
            to_review.map(|misconception| format!("- To review: {}", misconception.correct_rule())),
        );
        paragraphs.push("More practice questions follow, and then another mock exam.".to_owned());
        Overlay::Text {
            title: format!("Mock exam: {score} of {}", QuestionKind::ALL.len()),
            markdown: paragraphs.join("\n"),
        }
    }

    fn progress_report_overlay(&self) -> Overlay {
        let mut lines = Vec::new();
        for misconception in Misconception::ALL {
            let mastery = self.practice_history.mastery(*misconception);
            let marks = match mastery.correct_needed {
                0 => "✓✓",
                1 => "✓·",
                _ => "··",
            };
            let mistakes = if mastery.mistakes > 0 {
                format!(" ({} wrong)", mastery.mistakes)
            } else {
                String::new()
            };
            lines.push(format!(
                "**{marks}** {}{mistakes}",
                misconception.correct_rule()
            ));
        }
        let outlook = if self.practice_history.has_passed_mock_exam() {
            READY
        } else {
            "A mock exam follows once every rule has two check marks."
        };
        lines.push(outlook.to_owned());
        Overlay::Text {
            title: format!(
                "Progress: {}% mastered",
                self.practice_history.percent_to_mock_exam()
            ),
            markdown: lines.join("\n"),
        }
    }
}
