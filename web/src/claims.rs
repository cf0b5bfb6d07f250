//! Keeps a student from handing in the work of someone who has used the same browser.
//!
//! A site such as Moodle clears local storage at each login and logout, but `script/copies.js` puts
//! the work back. A *claim* records that the work in a lesson belongs to the current user. Claims
//! aren't copied, so a clearing removes them, and the app then asks whose the work is.
//!
//! A claim names the work's [code](ResultCode). If a backup brings back someone's earlier work, it
//! brings back their code too, so the claim no longer applies.

use std::collections::BTreeSet;

use paxoscope::lesson::{LessonProgress, ResultCode};
use paxoscope::tui::app::App;

/// The codes of the work that the current user has claimed.
#[derive(Default)]
pub(crate) struct Claims(BTreeSet<ResultCode>);

impl Claims {
    /// Reads the `codes` that `script/claims.js` has found in local storage.
    pub(crate) fn new(codes: &[String]) -> Self {
        Self(codes.iter().filter_map(|code| code.parse().ok()).collect())
    }

    /// Claims the work in the lesson on screen. Returns its code, which the script must store.
    pub(crate) fn claim_open_work(&mut self, app: &App) -> Option<ResultCode> {
        let code = progress_on_screen(app)?.code?;
        self.0.insert(code);
        Some(code)
    }

    /// Returns `true` if the lesson on screen has a result, and has work that isn't claimed.
    pub(crate) fn is_open_work_in_doubt(&self, app: &App) -> bool {
        progress_on_screen(app).is_some_and(|progress| {
            progress.has_work() && !progress.code.is_some_and(|code| self.0.contains(&code))
        })
    }
}

/// Returns the progress in the lesson on screen. Returns `None` if that lesson has no result, or is
/// only open as an FAQ entry.
pub(crate) fn progress_on_screen(app: &App) -> Option<&LessonProgress> {
    let session = app.session()?;
    let lesson = &session.frame()?.lesson;
    let has_result = session.guide()?.frames().last()?.shows_student_result();
    app.workspace().library().lesson_progress(lesson).filter(|_| has_result)
}
