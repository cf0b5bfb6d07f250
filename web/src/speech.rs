//! Decides when the web page makes an announcement to a screen reader.
//!
//! An input such as a key press or a click gets one announcement, which is called its *answer*.
//! Autoplay's individual steps are not announced, but the screen is announced when autoplay stops.

use std::time::Duration;

use paxoscope::tui::app::App;
use paxoscope::tui::widgets::screens::description::Announcer;
use serde::Serialize;

use crate::event::{Event, EventKind};

/// The maximum time for which an answer is delayed while the model checker is searching. The delay
/// lets the answer begin with the verdict, such as "Mistake."
const MAX_WAIT_FOR_SEARCH: Duration = Duration::from_secs(1);

/// The text that a screen reader gets for the current screen.
#[derive(Serialize, Debug)]
pub struct Speech {
    /// The lines to speak now.
    pub announcement: Vec<String>,
    /// All lines of the screen, which the user can read at their own pace.
    pub description: Vec<String>,
}

/// Tracks what has been announced to a screen reader, and whether another announcement is due.
#[derive(Default)]
pub(crate) struct Speaker {
    announcer: Announcer,
    /// The time since the user's latest input, or `None` if that input has been answered.
    unanswered_for: Option<Duration>,
    /// Whether the screen may have changed since the last announcement because of an event that
    /// gets no answer. Examples are autoplay, the mouse wheel and a write by another tab.
    may_have_news: bool,
    /// Whether the run was advancing on its own, as in autoplay, once the previous event was
    /// handled.
    was_playing: bool,
}

impl Speaker {
    /// Records that `elapsed` has passed and that `event` has arrived. Call this before `app`
    /// handles the event.
    pub(crate) fn before_event(&mut self, app: &App, elapsed: Duration, event: &Event) {
        if self.was_playing {
            self.announcer.skip_steps(app);
        }
        self.unanswered_for = self.unanswered_for.map(|time| time + elapsed);
        match event.kind() {
            EventKind::Input => self.unanswered_for = Some(Duration::ZERO),
            EventKind::Change => self.may_have_news = true,
            EventKind::Routine => {}
        }
    }

    /// Returns what to say now that `app` has handled the event, or `None` to stay silent.
    pub(crate) fn after_event(&mut self, app: &App) -> Option<Speech> {
        let is_busy = app.is_playing_or_searching();
        self.was_playing = is_busy && !app.is_searching();
        let announcement = match self.unanswered_for {
            Some(time) if app.is_searching() && time < MAX_WAIT_FOR_SEARCH => return None,
            Some(_) => self.answer(app),
            None if self.may_have_news && !is_busy => self.announcer.announce(app),
            None => return None,
        };
        self.unanswered_for = None;
        self.may_have_news = is_busy;
        Some(Speech { announcement, description: self.announcer.description() })
    }

    fn answer(&mut self, app: &App) -> Vec<String> {
        let news = self.announcer.answer_input(app);
        if !news.is_empty() {
            return news;
        }
        // Nothing on the screen is new, for example because the key only closed a panel. Repeat the
        // screen's first line, so that the user knows that the key was received.
        self.announcer.description().into_iter().take(1).collect()
    }
}
