//! The home screen: the sandbox, the slides, the lessons and the saved runs.

use std::sync::Arc;

use strum::VariantArray;

use crate::app::digit_keys::DigitKeys;
use crate::app::direction::CycleDirection;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::library::ContentLibrary;
use crate::app::overlay::Overlay;
use crate::app::pickers::{lesson_picker, saved_run_picker};
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::narration::{ViewItem, ViewOptions};
use crate::protocol::Cluster;
use crate::sim::{Action, Setup};
use crate::syntax::{Lesson, parse_actions};
use crate::timeline::RunTree;

use super::sandbox::SandboxScreen;

/// A home menu item. Its position determines its number key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display, VariantArray)]
pub enum HomeItem {
    /// The free-play sandbox.
    Sandbox,
    /// The lecture slides.
    Slides,
    /// The list of lessons.
    Lessons,
    /// The list of saved runs.
    #[strum(to_string = "Saved runs")]
    SavedRuns,
}

impl HomeItem {
    /// Returns a one-line description.
    pub const fn summary(self) -> &'static str {
        match self {
            Self::Sandbox => "Step through elections and proposals; inject faults.",
            Self::Slides => "The 39 PMMC lecture slides, on a live cluster.",
            Self::Lessons => "Guided: dueling leaders, stable storage, costs and more.",
            Self::SavedRuns => "Every sandbox run is saved as you go.",
        }
    }

    /// Returns the menu item that opens `lesson`.
    pub(in crate::app) fn for_lesson(lesson: &Lesson) -> Self {
        let mut items = Self::VARIANTS.iter().copied();
        items
            .find(|item| item.lesson_id() == Some(&lesson.id))
            .unwrap_or(Self::Lessons)
    }

    fn lesson(self, library: &ContentLibrary) -> Option<&Arc<Lesson>> {
        library.find_lesson(self.lesson_id()?)
    }

    const fn lesson_id(self) -> Option<&'static str> {
        match self {
            Self::Slides => Some("slides"),
            _ => None,
        }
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
            Self::Sandbox | Self::SavedRuns => (
                "elect L1; phase1 L1 A0 A1 A2; put k1 v1; deliver C0>R0; deliver R0>L1",
                "L1.ballot_num L1.proposals acceptors.ballot_num",
            ),
        }
    }
}

/// The main menu.
pub struct HomeScreen {
    selected_item: HomeItem,
    preview: (RunTree, ViewOptions),
}

impl Default for HomeScreen {
    fn default() -> Self {
        Self::new(HomeItem::Sandbox)
    }
}

impl HomeScreen {
    pub(in crate::app) fn new(selected: HomeItem) -> Self {
        let (script, fields) = selected.preview_script_and_fields();
        let mut run = RunTree::new(Setup::default()).expect("the default cluster is valid");
        for action in parse_actions(script, run.world()).expect("the previews are valid scripts") {
            run.apply(action).expect("parsed actions are enabled");
        }
        let fields = fields.split(' ').map(|field| {
            field
                .parse::<ViewItem>()
                .expect("the previews name real fields")
        });
        let view = ViewOptions {
            visible: fields.collect(),
            ..ViewOptions::default()
        };
        Self {
            selected_item: selected,
            preview: (run, view),
        }
    }

    /// Returns the selected item.
    pub const fn selected_item(&self) -> HomeItem {
        self.selected_item
    }

    /// Returns the view model for the selected item's preview.
    pub fn preview_view_model(&self) -> RunViewModel<'_> {
        let (run, view) = &self.preview;
        let just_sent = run.messages_in_flight().find(|message| {
            message.sent_at_step == run.step_number() && view.shows_message(message.envelope)
        });
        RunViewModel::from(RunScene {
            run,
            view: view.clone(),
            digit_keys: DigitKeys::default(),
            next_action: just_sent.map(|message| Action::Deliver(message.envelope.clone())),
            presentation: PresentationMode::Preview,
        })
    }

    pub(super) fn key_hints(&self, library: &ContentLibrary) -> Vec<KeyHint> {
        let lesson = self.selected_item.lesson(library);
        let resume_page = lesson.and_then(|lesson| library.resume_page_number(lesson));
        let (open, reset) = match (
            self.selected_item,
            library.latest_resumable_run(),
            resume_page,
        ) {
            (HomeItem::Sandbox, Some(run), _) => {
                (format!("resume at step {}", run.step), Some("new run"))
            }
            (.., Some(page @ 2..)) => (format!("resume at page {page}"), Some("page 1")),
            _ => ("open".to_owned(), None),
        };
        let mut hints = vec![KeyHint::labeled(Intent::Confirm, open)];
        hints.extend(reset.map(|label| KeyHint::labeled(Intent::Reset, label)));
        hints.extend([Intent::Up, Intent::Faq].map(KeyHint::new));
        hints
    }

    pub(super) fn handle_intent(
        &mut self,
        intent: Intent,
        library: &ContentLibrary,
    ) -> UpdateResult {
        let items = HomeItem::VARIANTS;
        match intent {
            Intent::Confirm | Intent::Step | Intent::Advance => {
                self.event_for_selected_item(library).map(Some)
            }
            Intent::Digit(digit) if usize::from(digit) <= items.len() => {
                *self = Self::new(items[usize::from(digit) - 1]);
                self.event_for_selected_item(library).map(Some)
            }
            Intent::Up | Intent::Back => {
                *self = Self::new(
                    items[CycleDirection::Previous
                        .neighbor_index(self.selected_item as usize, items.len())],
                );
                Ok(None)
            }
            Intent::Down | Intent::Forward => {
                *self = Self::new(
                    items[CycleDirection::Next
                        .neighbor_index(self.selected_item as usize, items.len())],
                );
                Ok(None)
            }
            Intent::Reset if self.selected_item == HomeItem::Sandbox => {
                Ok(Some(open_new_sandbox_event()))
            }
            Intent::Reset => match self.selected_item.lesson(library) {
                Some(lesson) => Ok(Some(AppEvent::RestartLesson(Arc::clone(lesson)))),
                None => Err(InputError::Unsupported(intent)),
            },
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    fn event_for_selected_item(&self, library: &ContentLibrary) -> Result<AppEvent, InputError> {
        Ok(match self.selected_item {
            HomeItem::Sandbox => match library.latest_resumable_run() {
                Some(run) => AppEvent::OpenSavedRun(run.clone()),
                None => open_new_sandbox_event(),
            },
            HomeItem::Slides => {
                let lesson = self.selected_item.lesson(library).expect("it is built in");
                AppEvent::OpenLesson(Arc::clone(lesson))
            }
            HomeItem::Lessons => AppEvent::OpenOverlay(Overlay::Picker(lesson_picker(library))),
            HomeItem::SavedRuns if library.saved_runs.is_empty() => {
                return Err(InputError::NoSavedRuns);
            }
            HomeItem::SavedRuns => {
                AppEvent::OpenOverlay(Overlay::Picker(saved_run_picker(library)))
            }
        })
    }
}

fn open_new_sandbox_event() -> AppEvent {
    let cluster = Cluster {
        clients: 2,
        ..Cluster::default()
    };
    let sandbox = SandboxScreen::new(cluster).expect("the default cluster is valid");
    AppEvent::OpenScreen(sandbox.into())
}
