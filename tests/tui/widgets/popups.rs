//! The menus that open as a *popup*, which is a bordered box over the dimmed screen.

use itertools::iproduct;
use paxoscope::tui::app::ClickTarget;
use paxoscope::tui::widgets::MIN_SCREEN_SIZE;
use ratatui::layout::{Margin, Rect};
use ratatui::style::{Color, Modifier};

use crate::tui::fixtures::{
    DrawnScreen, Opener, QUESTION_PAGE, sample_page, sandbox, sandbox_after, slide,
    without_whitespace,
};

/// Returns the area of the only box with a heavy border that isn't dimmed.
fn popup_area(screen: &DrawnScreen) -> Rect {
    let corners = screen.buf.area.positions().filter(|&at| {
        let cell = &screen.buf[at];
        matches!(cell.symbol(), "┏" | "┛") && !cell.modifier.contains(Modifier::DIM)
    });
    corners.map(|at| Rect::new(at.x, at.y, 1, 1)).reduce(Rect::union).expect("a popup is open")
}

#[test]
fn popup_dims_the_screen_moves_nothing_and_takes_all_clicks() {
    let openers: [Opener; 3] = [
        || sandbox_after("elect L0; deliver all; partition L0 A0; put k v"),
        || slide(25, 1),
        || sample_page(QUESTION_PAGE),
    ];
    let sizes = [MIN_SCREEN_SIZE, (80, 24), (120, 30)];
    // The options refuse `x` with a notice.
    for (open, size, keys) in iproduct!(openers, sizes, ["!", "o", "o x", "j", "f"]) {
        let mut tui = open();
        tui.size = size;
        let before = DrawnScreen::of(&tui);
        let after = DrawnScreen::of(tui.press(keys));
        let (popup, key_bar_y) = (popup_area(&after), size.1 - 1);
        // Leave out the row above the key bar. Its hints disappear, because they don't work in a
        // menu.
        let backdrop = Rect::new(0, 1, size.0, key_bar_y - 2);
        for at in backdrop.positions().filter(|&at| !popup.contains(at)) {
            let cell = &after.buf[at];
            assert_eq!((cell.fg, cell.bg), (Color::Reset, Color::Reset), "{after}");
            if !popup.outer(Margin::new(1, 0)).contains(at) {
                assert_eq!(cell.symbol(), before.buf[at].symbol(), "{before}\n{after}");
            }
        }
        for (area, target) in &after.clicks {
            let is_beside_popup = !popup.contains(area.as_position()) && area.y != key_bar_y;
            assert_eq!(is_beside_popup, *target == ClickTarget::Backdrop, "{target:?}");
        }
    }
}

#[test]
fn filter_is_inside_the_popup_which_keeps_its_size_while_typing() {
    for (key, text) in [("!", "quorum"), ("!", "zzz"), ("j", "12")] {
        let mut tui = sandbox_after("elect L0; deliver all");
        let popup = popup_area(&DrawnScreen::of(tui.press(key)));
        let screen = DrawnScreen::of(tui.paste(text));
        assert_eq!(popup_area(&screen), popup, "{screen}");
        assert!(screen.text_in(popup).contains(&format!("/ {text}")), "{screen}");
    }
}

#[test]
fn every_explanation_and_notice_is_whole_inside_the_popup_on_the_smallest_screen() {
    for keys in ["o right", "f"] {
        let mut tui = sandbox();
        tui.size = MIN_SCREEN_SIZE;
        tui.press(keys);
        for _ in 0..40 {
            let screen = DrawnScreen::of(tui.press("down tab"));
            let text = without_whitespace(&screen.text_in(popup_area(&screen)).replace('┃', ""));
            assert!(tui.app.notice().is_some());
            for line in tui.app.status_lines(None) {
                assert!(text.contains(&without_whitespace(&line.text)), "{screen}");
            }
        }
    }
}
