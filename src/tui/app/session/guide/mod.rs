//! A *guide* leads a student through a lesson, the slides or an FAQ entry, by supplying the text
//! and the next step.
//!
//! A lesson is a list of [frames](crate::lesson::LessonFrame), one per key press. The [`Guide`]
//! knows which frame is on screen. `StudentWork` holds what is saved: the answers and the steps in
//! tasks. Three other types last only while one frame is on screen: the `ChoiceState` in a
//! question, the `OpenTask`, and the `PlottedRun` of a plot.

mod choice;
mod guide;
mod student_work;
mod task;
mod text;

pub(crate) use choice::ChoiceState;
pub use choice::{ChoiceRow, Grade};
pub(crate) use guide::AfterLastFrame;
pub use guide::Guide;
pub use text::TextPanel;
pub(crate) use text::{earlier_work_label, page_texts, position_label, text_panel};
