//! Leads a student through a lesson, the slides or an FAQ entry, as the
//! [guide](crate::tui::app::Session) of a session.
//!
//! A lesson is compiled to a list of [frames](crate::lesson::LessonFrame), and the [`Guide`] tracks
//! which frame is on screen. `StudentWork` holds the student's answers and their steps in tasks,
//! which are saved. Four other types are reset whenever the frame changes: the `ChoiceState` of a
//! question, the `OpenTask`, the `PlottedRun` of a plot, and the `ResultTexts`.

mod choice;
mod guide;
mod result;
mod student_work;
mod task;
mod text;

pub(crate) use choice::ChoiceState;
pub use choice::{ChoiceRow, Grade};
pub(crate) use guide::AfterLastFrame;
pub use guide::Guide;
pub use text::TextPanel;
pub(crate) use text::{earlier_work_label, page_texts, position_label, text_panel};
