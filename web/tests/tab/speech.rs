//! What a screen reader is told.

use std::time::Duration;

use paxoscope_web::Event;

use super::browser::{Browser, TestTab};

/// Presses `key`, and returns the announcements that are made during the next 30 redraws.
fn announcements_after(tab: &mut TestTab, key: &str) -> Vec<String> {
    tab.press(key);
    let mut announcements = Vec::new();
    for _ in 0..30 {
        announcements
            .extend(tab.response.speech.take().map(|speech| speech.announcement.join(" ")));
        tab.send_after(Duration::from_millis(16), Event::Tick);
    }
    announcements
}

#[test]
fn answer_waits_for_the_search_that_finds_a_mistake() {
    let mut mistakes = 0;
    for digit in ["1", "2", "3", "4"] {
        let mut tab = Browser::default().open("#preemption/2");
        let announcements = announcements_after(&mut tab, digit);
        assert_eq!(announcements.len(), 1, "{announcements:?}");
        let is_mistake = tab.text().contains("MISTAKE");
        assert_eq!(announcements[0].starts_with("Mistake."), is_mistake);
        mistakes += usize::from(is_mistake);
    }
    assert!(mistakes > 0);
}

#[test]
fn key_that_adds_nothing_to_the_screen_is_answered_with_its_first_line() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("tab");
    assert_eq!(announcements_after(&mut tab, "esc"), ["Sandbox, step 0"]);
}

#[test]
fn announcements_of_a_long_timed_run_stay_short() {
    let mut tab = Browser::default().open("#timed");
    tab.press("g");
    tab.wait(15);
    for (key, max_words) in [("+", 60), ("g", 500), ("space", 150)] {
        let text = announcements_after(&mut tab, key).concat();
        assert!(text.split_whitespace().count() <= max_words, "{key}: {text}");
    }
}
