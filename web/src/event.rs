//! The events that the web page's script, `page.js`, sends to the app as JSON.

use std::collections::BTreeMap;

use paxoscope::tui::widgets::STANDARD_SCREEN_SIZE;
use serde::Deserialize;

use crate::history::HistoryEntry;

/// Something that happened in the browser.
#[derive(Deserialize, Debug)]
#[serde(rename_all = "camelCase")]
pub enum Event {
    /// The page has loaded.
    Start(Startup),
    /// It is time to continue an animation, autoplay or model checking.
    Tick,
    /// The window has changed size.
    Resize(Layout),
    /// The user pressed the key with this name, such as `c` or `page-down`.
    Key(String),
    /// The user turned the mouse wheel, `up` or `down`.
    Wheel(String),
    /// The user clicked the button or area with this number on the latest screen.
    Click(usize),
    /// The text field now holds this text.
    #[serde(rename = "input")]
    TextFieldChanged(String),
    /// The user pasted this text outside the text field.
    Paste(String),
    /// The user reached this history entry by following a link within the web page, or by pressing
    /// Back or Forward.
    Navigate(HistoryEntry),
    /// The user picked a lesson or scenario file, or dropped one on the page.
    OpenFile {
        /// The name of the file.
        name: String,
        /// Its contents.
        text: String,
    },
    /// The user asked for the home screen.
    Home,
    /// The user asked for a link to what is on screen.
    Share,
    /// The user asked to share what is on screen, but the page isn't on a web server. A link to it
    /// would work for nobody else.
    ShareFromDisk,
    /// The tab is being hidden, and may be closed without further warning.
    #[serde(rename = "hide")]
    TabHidden,
    /// Other tabs have written these entries of local storage. An empty string means that the entry
    /// was removed.
    #[serde(rename = "stored")]
    StoredByOtherTab(BTreeMap<String, String>),
    /// These are now the codes of the work that the user has claimed as their own.
    Claims(Vec<String>),
    /// The user has come back to this tab, or the script has put its copies of local storage back.
    /// The storage may have new backups of progress.
    MergeBackups,
    /// Some writes to local storage have failed, or the last failed write has now succeeded.
    Unwritten {
        /// The keys of the entries that are still waiting to be written.
        keys: Vec<String>,
        /// Why they can't be written, or `None` if there are no such entries.
        reason: Option<String>,
    },
    /// The script wants to tell the user something, such as "Copied a link to this step."
    Notice(String),
}

/// What an [`Event`] means to the user.
#[derive(PartialEq, Eq)]
pub(crate) enum EventKind {
    /// The user has done something, and expects a response.
    Input,
    /// The screen may change, but the user expects no response.
    Change,
    /// The event gives a screen reader nothing to announce.
    Routine,
}

impl Event {
    pub(crate) const fn kind(&self) -> EventKind {
        match self {
            Self::Start(_)
            | Self::Key(_)
            | Self::Click(_)
            | Self::TextFieldChanged(_)
            | Self::Paste(_)
            | Self::Navigate(_)
            | Self::OpenFile { .. }
            | Self::Home
            | Self::Share
            | Self::ShareFromDisk
            | Self::Notice(_) => EventKind::Input,
            Self::Wheel(_)
            | Self::StoredByOtherTab(_)
            | Self::Claims(_)
            | Self::MergeBackups
            | Self::Unwritten { .. } => EventKind::Change,
            Self::Tick | Self::Resize(_) | Self::TabHidden => EventKind::Routine,
        }
    }
}

/// The state of the browser when the page loads.
#[derive(Deserialize, Default, Debug)]
#[serde(rename_all = "camelCase")]
pub struct Startup {
    /// An id that no other tab has. The id of a tab that was opened later sorts later.
    pub tab_id: String,
    /// A random number. WebAssembly has no source of randomness of its own.
    pub random_seed: u64,
    /// Whether the user has asked the browser to avoid animations.
    pub prefers_reduced_motion: bool,
    /// All of Paxoscope's entries in local storage.
    pub stored: BTreeMap<String, String>,
    /// The codes of the work that the user has claimed as their own.
    pub claims: Vec<String>,
    /// The current entry of the browser's history.
    pub entry: HistoryEntry,
}

/// The layout of the web page, and its size in character cells.
#[derive(Deserialize, Clone, Copy, Debug)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Layout {
    /// The whole screen is drawn in cells, as in a terminal.
    Full {
        /// The columns and rows for the sandbox, where smaller text leaves room for side panels.
        sandbox_size: (u16, u16),
        /// The columns and rows for all other screens, whose text must be large enough for a
        /// projector.
        slide_size: (u16, u16),
    },
    /// Only the cluster is drawn in cells, and the browser lays out the text and buttons. Phones
    /// use this.
    Compact {
        /// The columns and rows available to the cluster.
        size: (u16, u16),
        /// The columns available to tables in the text.
        text_width: u16,
    },
}

impl Default for Layout {
    fn default() -> Self {
        Self::Full { sandbox_size: STANDARD_SCREEN_SIZE, slide_size: STANDARD_SCREEN_SIZE }
    }
}
