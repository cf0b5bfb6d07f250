//! Nobody loses the page: not by a key too many, nor by a clicker, nor by a second start.

use paxoscope::app::{Effect, Layer, LessonScreen};
use paxoscope::lesson::Progress;

use crate::common::screen::{Screen, lesson};

/// The lecture, begun on the first screen, at a page.
fn lecture(page: &str) -> Screen {
    let mut screen = Screen::home(Vec::new());
    screen.press("2").enter("J", page);
    screen
}

/// How far the lecture was when the program was closed, or crashed.
fn saved(screen: &Screen) -> Vec<Progress> {
    vec![Progress::parse("saved", &screen.saved()).unwrap()]
}

#[test]
fn space_on_the_first_screen_goes_on_at_the_same_step() {
    let mut screen = lecture("10");
    let before = screen.press("page-down").text();
    assert_eq!(screen.press("q space").text(), before);
    let mut again = Screen::home(saved(&screen));
    assert_eq!(again.press("space").text(), before);
}

/// The day before, the lecturer has seen the last page.
#[test]
fn after_a_rehearsal_a_lecture_still_keeps_its_page() {
    let mut screen = lecture("25");
    screen.press("page-down page-down q");
    let mut screen = Screen::home(saved(&screen));
    let before = screen.press("z").enter("J", "9").text();
    assert_eq!(screen.press("q 2").text(), before);
}

#[test]
fn page_1_is_one_key_away_and_so_is_the_way_back() {
    let mut screen = lecture("10");
    let before = screen.text();
    screen.press("z").shows("1 of 25");
    assert_eq!(screen.press("z").text(), before);
    screen.press("q z").shows("1 of 25");
    assert_eq!(screen.press("z").text(), before);
}

#[test]
fn the_lecture_goes_to_a_page_from_everywhere() {
    let mut screen = lecture("10");
    let before = screen.enter("J", "8").page();
    assert_eq!(screen.enter("f", "raft").enter("J", "8").page(), before);
    assert_eq!(screen.press("q").enter("J", "8").page(), before);
    screen.press("q").enter("f", "raft");
    assert_eq!(screen.enter("J", "8").page(), before);
}

/// `paxoscope lecture` after the battery was empty: its first page, and nothing is forgotten.
#[test]
fn a_second_start_forgets_nothing() {
    let screen = lecture("10");
    let progress = saved(&screen);
    let mut again = Screen::home(progress.clone());
    let mut open = LessonScreen::resume(&lesson("lecture"), &progress[0]).unwrap();
    open.show_first_page();
    again.effects = again.app.open_layer(Layer::Lesson(open));
    again.wait(1_000);
    again.press("page-down").shows("1 of 25");
    let is_saved = |effect: &Effect| matches!(effect, Effect::Save(_));
    assert!(!again.effects.iter().any(is_saved));
    assert_eq!(again.press("z").text(), screen.text());
}

#[test]
fn a_clickers_second_button_leads_home_and_back() {
    for keys in ["f5 esc", "esc f5", "f5 page-down"] {
        for page in ["10", "12"] {
            let mut screen = lecture(page);
            let before = screen.press("page-down").text();
            assert_eq!(screen.press(keys).text(), before, "{keys} on page {page}");
        }
    }
}

#[test]
fn whoever_leaves_a_game_goes_on_with_the_next_page() {
    lecture("12").press("5 q space").shows("Bob's half");
}

/// It was meant for the side trip, which has just closed itself.
#[test]
fn a_q_too_many_does_nothing() {
    let mut screen = lecture("2");
    screen.press("A 0");
    while screen.app.layers().len() > 2 {
        screen.press("space");
    }
    screen.press("q").shows("2 of 25");
    assert_eq!(screen.press("q").app.layers().len(), 1);
}
