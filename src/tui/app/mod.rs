//! The user interface as a state machine, with no rendering, file I/O, threads or clock.
//!
//! The caller reports key presses ([`App::handle_key`]) and elapsed time ([`App::tick`]), and
//! performs the returned [`Effect`]s. A bound key or a click becomes an [`AppCommand`]. To see what
//! each command does, read `App::update` in `app/update.rs`. The meaning of a [`Move`], such as
//! Space or `z`, depends on the screen, so `update` passes it on to the open [`Session`].
//!
//! | Module | Holds |
//! |---|---|
//! | `app` | The [`App`], which passes each input on to the owner of the state that it changes |
//! | `input` | The app commands, and the keys that are bound to them |
//! | `availability` | Whether an app command has anything to act on |
//! | `handlers` | The app commands that take more than a line of `update` |
//! | `workspace` | The stack of open sessions, and when they are saved |
//! | `session` | One open run, whose steps are picked by the user or by a lesson |
//! | `overlay` | The menus and prompts, of which at most one is open |
//! | `key_bar` | The keys that a session offers in the bottom row |
//!
//! A type that owns state keeps its fields private and all its methods in one module. Code that
//! needs no access to those fields is a plain function.

mod animation;
mod app;
mod availability;
mod counterexample_search;
mod cycle;
mod effect;
mod handlers;
mod help;
mod home;
mod input;
mod key_bar;
mod library;
mod notice;
mod overlay;
mod panel;
mod plan;
mod rival_commands;
mod save_data;
mod saved_run;
mod session;
mod workspace;

pub use app::{App, FrontEnd, LaunchSettings};
pub use counterexample_search::CounterexampleSearch;
pub use effect::{Effect, EffectOutcome};
pub use help::{GLOSSARY, HelpPage, LEGEND};
pub use home::{Home, HomeItem};
pub use input::{
    AppCommand, BINDINGS, ClickTarget, DescribedGoal, InputDevice, Key, KeyAvailability,
    KeyBinding, KeyGroup, KeyHint, KeyScope, Menu, Move, OptionsMenuValues, ParseKeyError,
    TargetedCommand, key_help_rows,
};
pub use library::ContentLibrary;
pub use overlay::{
    CommandLine, FaultMenu, HelpScreen, OptionsMenu, Overlay, Picker, PickerEntry,
    ReachabilitySearch, Search, TargetPrompt, TextInput,
};
pub use panel::{PanelFit, PanelSize, PanelState, PanelTab};
pub use save_data::{SaveData, SaveFileKey};
pub use saved_run::{DEFAULT_RUN_TITLE, SavedRun};
pub use session::guide::{ChoiceRow, Grade, Guide, TextPanel};
pub use session::{Heading, NoSuchPage, Session};
pub use workspace::Workspace;

/// The number of steps that the model checker takes per [`App::tick`]. That many steps take about
/// as long as one or two redraws.
const SEARCH_STEPS_PER_TIME_SLICE: usize = 4_000;
