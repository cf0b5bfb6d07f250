//! Checks the frozen files that commit d4615819, release 0.4.1, wrote on slides 15 and 22. The
//! files name those slides by their former titles.
//!
//! | Frozen file in `d4615819/` | Contents |
//! |---|---|
//! | `progress-15.ron`, `progress-22.ron` | A lecturer's place in the slides |
//! | `experiment-15.ron`, `experiment-22.ron` | An experiment in which A0 has crashed |

use paxoscope::engine::syntax::Scenario;
use paxoscope::lesson::LessonProgress;
use paxoscope::tui::app::{Effect, SaveData};

use super::read;
use crate::common::screen::{Tui, lesson};

const SLIDES: [usize; 2] = [15, 22];

#[test]
fn slides_reopen_at_the_stored_place() {
    for slide in SLIDES {
        let text = read(&format!("d4615819/progress-{slide}.ron"));
        let mut tui = Tui::home(vec![LessonProgress::parse("progress.ron", &text).unwrap()]);
        tui.press("3").shows(&format!("{slide} of 39 (1/")).does_not_show("has changed");
    }
}

#[test]
fn experiment_keeps_its_slide_and_its_layout() {
    let experiment = |scenario: &Scenario| scenario.autosave.clone().unwrap().experiment.unwrap();
    for slide in SLIDES {
        let text = read(&format!("d4615819/experiment-{slide}.ron"));
        let mut expected = experiment(&Scenario::parse("run.ron", &text).unwrap());
        expected.origin.as_mut().unwrap().page =
            lesson("slides").pages[slide - 1].title.to_string();

        let mut app = Tui::home(Vec::new()).app;
        app.open_saved_run("run", &text, true).unwrap();
        let effects = app.save_even_if_unchanged();
        let Some(Effect::Save(saved)) = effects.last() else { panic!("nothing was saved") };
        let SaveData::Run(_, saved) = &**saved else { panic!("no run was saved") };
        assert_eq!(experiment(saved), expected);
    }
}
