//! Decides when the page speaks. Each input gets one *answer*. Autoplay is silent until it ends.

use std::time::Duration;

use paxoscope::tui::app::App;
use paxoscope::tui::widgets::screens::description::Announcer;
use serde::Serialize;

use crate::event::Event;

/// How long an answer waits for a search, so that it can begin with the verdict, such as "Mistake."
const MAX_WAIT_FOR_SEARCH: Duration = Duration::from_secs(1);

/// The screen in words.
#[derive(Serialize, Debug)]
pub struct Speech {
    /// The lines to speak now.
    pub announcement: Vec<String>,
    /// All lines of the screen, to be read at leisure.
    pub description: Vec<String>,
}

/// What a screen reader has been told, and what it is still owed.
#[derive(Default)]
pub(crate) struct Speaker {
    announcer: Announcer,
    /// The time since the input that has yet to be answered, if there is one.
    unanswered_for: Option<Duration>,
    /// Whether something other than such an input may have changed the screen.
    may_have_news: bool,
    /// Whether the run was moving on its own after the previous event.
    was_playing: bool,
}

impl Speaker {
    /// Records that `elapsed` has passed in `app`, which is about to handle `event`.
    pub(crate) fn before_event(&mut self, app: &App, elapsed: Duration, event: &Event) {
        if self.was_playing {
            self.announcer.skip_steps(app);
        }
        self.unanswered_for = self.unanswered_for.map(|time| time + elapsed);
        match event {
            Event::Start(_)
            | Event::Key(_)
            | Event::Click(_)
            | Event::TextFieldChanged(_)
            | Event::Paste(_)
            | Event::Navigate(_)
            | Event::OpenFile { .. }
            | Event::Home
            | Event::Share
            | Event::Notice(_) => self.unanswered_for = Some(Duration::ZERO),
            Event::Wheel(_) | Event::StoredByOtherTab { .. } | Event::SaveError(_) => {
                self.may_have_news = true
            }
            Event::Tick | Event::Resize(_) | Event::TabHidden => {}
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
        // A key that closes a panel adds nothing to the screen, but must not seem to be lost.
        self.announcer.description().into_iter().take(1).collect()
    }
}
