//! The menu of the home screen: the lesson to continue, the sandbox, the slides, the lessons and
//! the saved runs. Each item has a *preview*, which is a picture of a small sample run.

use std::sync::Arc;

use strum::VariantArray;

use super::cycle::CycleDirection;
use super::input::{AppCommand, InputError, KeyHint, Menu, Move};
use super::library::{ContentLibrary, SLIDES_ID};
use super::session::Session;
use crate::engine::narration::{ViewItem, ViewOptions};
use crate::engine::sim::Setup;
use crate::engine::syntax::parse_actions;
use crate::engine::timeline::RunTree;
use crate::tui::scene::picture::ClusterPicture;
use crate::tui::scene::{self, SceneInput};

/// A home menu item. Its position determines its number key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, VariantArray)]
pub enum HomeItem {
    /// The [suggested lesson](ContentLibrary::suggested_lesson).
    Continue,
    /// The free-play sandbox.
    Sandbox,
    /// The lecture slides.
    Slides,
    /// The list of lessons.
    Lessons,
    /// The list of saved runs.
    SavedRuns,
}

impl HomeItem {
    /// Returns the item's name.
    pub fn label(self, library: &ContentLibrary) -> &'static str {
        match self {
            Self::Continue if library.last_opened_lesson().is_none() => "Start here",
            Self::Continue => "Continue",
            Self::Sandbox => "Sandbox",
            Self::Slides => "Slides",
            Self::Lessons => "Lessons",
            Self::SavedRuns => "Saved runs",
        }
    }

    /// Returns a one-line description of the item. `save_error` is the reason why saving currently
    /// fails, or `None` if saving works.
    pub fn summary(self, library: &ContentLibrary, save_error: Option<&str>) -> String {
        let summary = match self {
            Self::Continue => return library.describe_suggested_lesson(),
            Self::Sandbox => "Step through elections and proposals; inject faults.",
            Self::Slides => "The 39 PMMC lecture slides, on a live cluster.",
            Self::Lessons => "Study dueling leaders, stable storage, costs and more.",
            Self::SavedRuns => match save_error {
                Some(error) => return format!("Can't save: {error}."),
                None => "Your own runs and experiments are saved as you go.",
            },
        };
        summary.to_owned()
    }

    /// Returns the app command that opens the item.
    fn command(self, library: &ContentLibrary) -> AppCommand {
        match self {
            Self::Continue => AppCommand::OpenLesson(Arc::clone(library.suggested_lesson())),
            Self::Sandbox => match library.latest_resumable_run() {
                Some(run) => AppCommand::OpenSavedRun(run.file_stem.clone()),
                None => AppCommand::NewSandbox,
            },
            Self::Slides => AppCommand::OpenLesson(Arc::clone(library.slides())),
            Self::Lessons => Menu::Lessons.into(),
            Self::SavedRuns => Menu::SavedRuns.into(),
        }
    }

    fn with_digit(digit: u8) -> Option<Self> {
        Self::VARIANTS.get(usize::from(digit) - 1).copied()
    }

    const fn neighbor(self, direction: CycleDirection) -> Self {
        Self::VARIANTS[direction.neighbor_index(self as usize, Self::VARIANTS.len())]
    }

    /// Returns the actions and visible fields for the item's preview.
    const fn preview_script_and_fields(self) -> (&'static str, &'static str) {
        match self {
            Self::Slides => (
                "elect L1; phase1 L1 A0 A1; propose L1 1 Put k1 v1",
                "L1.active L1.ballot_num A0.ballot_num A0.accepted",
            ),
            Self::Lessons => (
                "elect L0; phase1 L0 A0 A1 A2; elect L1",
                "leaders.active leaders.ballot_num acceptors.ballot_num",
            ),
            Self::Continue | Self::Sandbox | Self::SavedRuns => (
                "elect L1; phase1 L1 A0 A1 A2; put k1 v1; deliver C0>R0; deliver R0>L1",
                "L1.ballot_num L1.proposals acceptors.ballot_num",
            ),
        }
    }
}

/// The selected item of the home menu, and the run for its preview.
pub struct Home {
    selected_item: HomeItem,
    preview: (RunTree, ViewOptions),
}

impl Default for Home {
    fn default() -> Self {
        Self::new(HomeItem::Continue)
    }
}

impl Home {
    fn new(selected: HomeItem) -> Self {
        let (script, fields) = selected.preview_script_and_fields();
        let mut run = RunTree::new(Setup::default()).expect("the default cluster is valid");
        for action in parse_actions(script, run.world()).expect("the previews are valid scripts") {
            run.apply(action).expect("parsed actions are enabled");
        }
        let fields = fields
            .split(' ')
            .map(|field| field.parse::<ViewItem>().expect("the previews name real fields"));
        let view = ViewOptions { visible: fields.collect(), ..ViewOptions::default() };
        Self { selected_item: selected, preview: (run, view) }
    }

    /// Returns the selected item.
    pub const fn selected_item(&self) -> HomeItem {
        self.selected_item
    }

    /// Moves the selection. If `movement` also opens the item, returns the app command for that.
    pub(super) fn handle_move(
        &mut self,
        movement: Move,
        library: &ContentLibrary,
    ) -> Result<Option<AppCommand>, InputError> {
        let unsupported = InputError::Unsupported(movement.into());
        let opening = |item: HomeItem| (item, Some(item.command(library)));
        let (item, command) = match (movement, self.selected_item) {
            (Move::Up | Move::Back, item) => (item.neighbor(CycleDirection::Previous), None),
            (Move::Down | Move::Forward, item) => (item.neighbor(CycleDirection::Next), None),
            (Move::Confirm | Move::Step | Move::ClickerNext, item) => opening(item),
            (Move::Digit(digit), _) => opening(HomeItem::with_digit(digit).ok_or(unsupported)?),
            (Move::StartOver, item @ HomeItem::Sandbox) => (item, Some(AppCommand::NewSandbox)),
            (Move::StartOver, item @ HomeItem::Slides) => {
                (item, Some(AppCommand::OpenLessonAtStart(Arc::clone(library.slides()))))
            }
            _ => return Err(unsupported),
        };
        *self = Self::new(item);
        Ok(command)
    }

    /// Called when `session` is about to close. Selects the item that normally reopens it, so that
    /// Space can undo an accidental `q`. If "Saved runs" is selected, it stays selected.
    pub(super) fn select_item_to_reopen_session(&mut self, session: &Session) {
        if self.selected_item == HomeItem::SavedRuns {
            return;
        }
        *self = Self::new(match session.frame() {
            Some(frame) if frame.lesson.id == SLIDES_ID => HomeItem::Slides,
            Some(_) => HomeItem::Continue,
            None => HomeItem::Sandbox,
        });
    }

    /// Returns the picture of the selected item.
    pub fn preview(&self) -> ClusterPicture<'_> {
        let (run, view) = &self.preview;
        scene::home_menu_picture(&SceneInput::new(run, view))
    }

    pub(super) fn key_hints(&self, library: &ContentLibrary) -> Vec<KeyHint> {
        let slide = library.resume_page_number(library.slides());
        let (open, start_over) = match (self.selected_item, library.latest_resumable_run(), slide) {
            (HomeItem::Sandbox, Some(run), _) => {
                (format!("resume at step {}", run.step), Some("new run"))
            }
            (HomeItem::Slides, _, Some(page @ 2..)) => {
                (format!("resume at page {page}"), Some("page 1"))
            }
            _ => ("open".to_owned(), None),
        };
        let can_open =
            self.selected_item != HomeItem::SavedRuns || !library.saved_runs().is_empty();
        let mut hints = vec![KeyHint::labeled(Move::Confirm, open).available_if(can_open)];
        hints.extend(start_over.map(|label| KeyHint::labeled(Move::StartOver, label)));
        hints.push(KeyHint::new(Move::Up));
        hints.extend([Menu::Faq, Menu::Help].map(KeyHint::new));
        hints
    }
}
