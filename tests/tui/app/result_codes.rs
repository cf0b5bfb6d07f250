//! A student's work in a lesson has a random code, which ends their result.

use paxoscope::lesson::LessonProgress;
use paxoscope::tui::app::{App, ContentLibrary, LaunchSettings, Session};

use super::edited_lessons::{open, quiz};
use crate::common::screen::Tui;

const TIME: u64 = 1_799_413_925;

fn last_line_of_result(tui: &mut Tui) -> String {
    let guide = tui.press("end").app.session().unwrap().guide().unwrap();
    guide.result_to_hand_in(TIME).unwrap().lines().last().unwrap().to_owned()
}

fn student(random_seed: u64) -> Tui {
    let mut tui = Tui::home(Vec::new());
    let library = ContentLibrary::default();
    let session = Session::resume_lesson(&quiz(&[("Q1", "", "Is it safe?")]), &library).unwrap();
    tui.app = App::new(library, LaunchSettings { random_seed, ..LaunchSettings::default() });
    tui.effects = tui.app.open(session);
    tui
}

#[test]
fn first_work_gets_a_code_and_work_after_an_erasure_gets_another() {
    let mut tui = student(1);
    assert!(last_line_of_result(&mut tui).ends_with(']'));
    assert_eq!(tui.saved_progress().code, None);

    let code = tui.press("home 1").saved_progress().code.unwrap();
    assert_eq!(last_line_of_result(&mut tui), format!("Result {code}, made 2027-01-08T13:12:05Z."));
    assert_ne!(student(2).press("1").saved_progress().code.unwrap(), code);

    assert_eq!(tui.press("z y").saved_progress().code, None);
    assert_ne!(tui.press("1").saved_progress().code.unwrap(), code);
}

#[test]
fn edit_keeps_the_code_even_if_it_sets_all_the_work_aside() {
    let saved = student(1).press("1").saved_progress();
    for question in [("Q1", "", "Is it save?"), ("Other", "", "Who leads?")] {
        assert_eq!(open(&quiz(&[question]), &saved).saved_progress().code, saved.code);
    }
}

#[test]
fn work_without_a_code_gets_one_when_its_lesson_opens() {
    let older = LessonProgress { code: None, ..student(1).press("1 end").saved_progress() };
    let mut tui = open(&quiz(&[("Q1", "", "Is it safe?")]), &older);
    let code = tui.saved_progress().code.unwrap();
    assert!(last_line_of_result(&mut tui).starts_with(&format!("Result {code},")));
}
