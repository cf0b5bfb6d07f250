//! Random keys, clicks, pastes and resizes, starting from every screen.

use std::time::Duration;

use paxoscope::tui::app::{BINDINGS, Key, KeyAvailability};
use paxoscope::tui::widgets::screens::phone;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::common::screen::Tui;
use crate::common::strategies::cases;

use crate::tui::fixtures::EVERY_SCREEN;

const PASTES: &[&str] = &[
    "crash A0",
    "elect L1 250.1; deliver all",
    "option bugs +amnesia",
    "put 键 a-value-that-is-much-too-long-for-any-column-of-any-panel",
    "save \u{202e}a very long title with 宽 characters, long enough to fill the header",
    "partition L0 | L1 A0 | A1 A2 R0",
    "4294967295",
    "7",
];
const PHONE_SIZE: (u16, u16) = (40, 20);

#[derive(Clone, Debug)]
enum Input {
    Keys(Vec<Key>),
    /// One of the keys listed in the key bar, at the bottom of the screen.
    OfferedKey(Index),
    Click(Index),
    /// A line that is entered on the command line, or into whatever is open.
    Line(&'static str),
    Resize(u16, u16),
    WaitMillis(u64),
}

fn input() -> impl Strategy<Value = Input> {
    let keys: Vec<_> = BINDINGS.iter().map(|binding| binding.key).collect();
    let bound = select(keys);
    let other = prop_oneof![
        any::<char>().prop_map(Key::Char),
        select(vec![Key::Backspace, Key::Delete, Key::Ctrl('u'), Key::Ctrl('w')]),
    ];
    let digit = proptest::char::range('0', '4');
    let fault = (select(vec!['c', 'r', 'p', 'e', 'n', 'i']), select(vec!['A', 'L', 'R']), digit);
    prop_oneof![
        8 => bound.prop_map(|key| Input::Keys(vec![key])),
        1 => other.prop_map(|key| Input::Keys(vec![key])),
        2 => (1..12_usize).prop_map(|count| Input::Keys(vec![Key::SPACE; count])),
        2 => fault.prop_map(|keys| Input::Keys(<[char; 3]>::from(keys).map(Key::Char).into())),
        6 => any::<Index>().prop_map(Input::OfferedKey),
        3 => any::<Index>().prop_map(Input::Click),
        2 => select(PASTES).prop_map(Input::Line),
        2 => (78..130_u16, 21..46_u16).prop_map(|(width, height)| Input::Resize(width, height)),
        1 => (0..240_u16, 0..70_u16).prop_map(|(width, height)| Input::Resize(width, height)),
        1 => (0..3_000_u64).prop_map(Input::WaitMillis),
    ]
}

/// Sends `input` straight to the app. [`Tui::press`] would wait for the model checker to finish, so
/// no input would ever arrive during a search.
fn send(tui: &mut Tui, input: &Input) {
    match input {
        Input::Keys(keys) => {
            for key in keys {
                _ = tui.app.handle_key(*key);
            }
        }
        Input::OfferedKey(index) => press_offered_key(tui, *index),
        Input::Click(index) => {
            let (_, clicks) = tui.draw();
            if !clicks.is_empty() {
                let (_, target) = index.get(&clicks);
                _ = tui.app.handle_click(target);
            }
        }
        Input::Line(line) => {
            _ = tui.app.handle_key(Key::Char(':'));
            tui.paste(line);
            _ = tui.app.handle_key(Key::Enter);
        }
        Input::Resize(width, height) => tui.size = (*width, *height),
        Input::WaitMillis(millis) => _ = tui.app.tick(Duration::from_millis(*millis)),
    }
}

/// Presses a key that the key bar shows as available, and asserts that the app doesn't reject it.
fn press_offered_key(tui: &mut Tui, index: Index) {
    let mut hints = tui.app.key_hints();
    hints.retain(|hint| hint.availability == KeyAvailability::Available);
    let hint = index.get(&hints);
    // A prompt may refuse what was typed into it, and on a blanked screen any key only unblanks it.
    let is_ordinary_screen = tui.app.overlay().is_none() && !tui.app.is_screen_blanked();
    // `c A 0` crashes A0 without waiting for Enter, so the app ignores an Enter that follows.
    // It also ignores the `S` of a refused `r S1`.
    let may_name_server = hint.key == Key::Char('S')
        && tui.app.was_last_input_refused()
        && tui.world().cluster().is_colocated;
    let is_ignorable = hint.key == Key::Enter || may_name_server;
    _ = tui.app.handle_key(hint.key);
    // A hint such as `[1-9]` covers several keys, and some of them may be unused.
    let is_checked = is_ordinary_screen && !is_ignorable && hint.key_sent_on_click().is_some();
    assert!(!is_checked || !tui.app.was_last_input_refused(), "{hint:?}:\n{}", tui.text());
}

proptest! {
    #![proptest_config(ProptestConfig {
        max_shrink_time: 20_000,
        ..cases(40)
    })]

    #[test]
    fn no_input_panics_and_no_offered_key_is_rejected(
        (_name, open) in select(EVERY_SCREEN),
        inputs in proptest::collection::vec(input(), 1..50),
    ) {
        let mut tui = open();
        tui.app.set_animation(true);
        for input in &inputs {
            send(&mut tui, input);
            tui.draw();
        }
        phone::render_cluster_if_visible(&tui.app, PHONE_SIZE);
        let (phone_width, _) = PHONE_SIZE;
        phone::render_text_sections(&tui.app, phone_width);
    }
}
