//! Decides when the session on screen is saved, and under which name.
//!
//! Only that session needs to be tracked, because a session is saved before it closes or another
//! opens on top of it. A session has unsaved work if its [`Revision`] differs from the revision
//! that was saved last.

use std::time::Duration;

use crate::engine::sim::rng::Rng;
use crate::engine::syntax::Scenario;
use crate::lesson::ResultCode;
use crate::tui::app::save_data::{SaveData, SaveFileKey};
use crate::tui::app::session::free_play::resume;
use crate::tui::app::session::{Revision, Session};

/// The interval between periodic saves. A change should be on disk within a second, and this
/// interval leaves half a second for a slow disk to finish.
const SAVE_INTERVAL: Duration = Duration::from_millis(500);

/// Tracks whether the session on screen has changed since it was last saved.
#[derive(Default)]
pub(crate) struct Autosaver {
    /// The prefix of the run files, unique to this Paxoscope window.
    window_id: String,
    run_file_count: usize,
    /// The source of the codes for students' work.
    rng: Rng,
    /// The revision that was saved last or, for a run that was just opened, its initial revision.
    /// `None` forces a save.
    saved_revision: Option<Revision>,
    since_periodic_save: Duration,
}

impl Autosaver {
    pub(crate) fn new(window_id: String, random_seed: u64) -> Self {
        Self { window_id, rng: Rng::new(random_seed), ..Self::default() }
    }

    /// Returns a file name that no session in any window has used.
    pub(crate) fn new_run_file(&mut self) -> SaveFileKey {
        self.run_file_count += 1;
        let (window, number) = (&self.window_id, self.run_file_count);
        // Pad the number with zeros so that the names sort in order of creation. The save times
        // aren't enough for that, because a new run is saved in the same second as the run it
        // replaces.
        SaveFileKey::Run(format!("{window}-{number:04}"))
    }

    pub(crate) fn mark_saved(&mut self, session: &Session) {
        self.saved_revision = Some(session.revision());
    }

    pub(crate) fn mark_unsaved(&mut self) {
        self.saved_revision = None;
    }

    pub(crate) fn has_changes(&self, session: &Session) -> bool {
        self.saved_revision != Some(session.revision())
    }

    /// Returns the data to write if `session` has changed since it was last saved, and marks the
    /// session as saved. A student's work gets its code here, so that it is never saved without
    /// one.
    pub(crate) fn take_changes(&mut self, session: &mut Session) -> Option<SaveData> {
        session.give_work_a_code(|| ResultCode::from_random_bits(self.rng.next_u64()));
        let revision = Some(session.revision());
        if self.saved_revision == revision {
            return None;
        }
        self.saved_revision = revision;
        save_data(session)
    }

    /// Advances the timer by `elapsed`, and returns `true` if a periodic save is due.
    pub(crate) fn tick(&mut self, elapsed: Duration) -> bool {
        self.since_periodic_save += elapsed;
        let is_due = self.since_periodic_save >= SAVE_INTERVAL;
        if is_due {
            self.since_periodic_save = Duration::ZERO;
        }
        is_due
    }
}

/// Returns the contents of the session's file, or `None` if it has no file.
fn save_data(session: &Session) -> Option<SaveData> {
    Some(match session.file()? {
        SaveFileKey::Run(stem) => {
            let scenario = Scenario {
                autosave: Some(Box::new(resume::capture(session.free_play()?))),
                ..session.to_scenario()
            };
            SaveData::Run(stem.clone(), scenario)
        }
        SaveFileKey::LessonProgress(_) => SaveData::LessonProgress(session.guide()?.progress()),
    })
}
