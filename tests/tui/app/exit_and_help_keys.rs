//! Users can find their way without a manual: every screen shows how to leave it and how to get
//! help, and habits such as `:q`, or `u` for undo, work or point to the right key.

use std::collections::BTreeSet;

use paxoscope::tui::app::{Key, Overlay, PanelSize, PanelTab};

use crate::common::screen::Tui;
use crate::tui::fixtures::{EVERY_SCREEN, sample_page, sandbox, sandbox_after, slide};

fn is_help_open(tui: &Tui) -> bool {
    matches!(tui.app.overlay(), Some(Overlay::Help(_)))
}

fn has_text_field(tui: &Tui) -> bool {
    tui.app.overlay().and_then(Overlay::text_input).is_some()
}

#[test]
fn every_screen_shows_its_exit_key() {
    for (name, open) in EVERY_SCREEN {
        let tui = open();
        let exit_key = match tui.app.overlay() {
            Some(_) => "[Esc]",
            None => "[q]",
        };
        let text = tui.text();
        assert!(text.contains(exit_key), "{name}:\n{text}");
    }
}

#[test]
fn help_is_offered_outside_text_fields_and_returns_to_the_same_screen() {
    for (name, open) in EVERY_SCREEN {
        let mut tui = open();
        // Any key clears the notice, so a screen with a notice wouldn't look the same after the
        // help closes.
        let has_notice = tui.app.notice().is_some();
        let text = tui.text();
        let offers_help = !has_text_field(&tui) && !is_help_open(&tui);
        assert_eq!(text.contains("[?] help"), offers_help, "{name}:\n{text}");
        if offers_help && !has_notice {
            assert!(is_help_open(tui.press("? tab")), "{name}");
            assert_eq!(tui.press("esc").text(), text, "{name}");
        }
    }
}

#[test]
fn help_keeps_the_options_that_are_not_yet_applied() {
    let mut tui = sandbox();
    tui.press("o right right ? page-down enter");
    assert_eq!(tui.world().cluster().acceptors().count(), 5);
}

/// Presses `key` once for each tab, and returns the tabs that it has shown.
fn visit_tabs(tui: &mut Tui, key: &str) -> Vec<PanelTab> {
    let count = tui.redraw().app.panel_state().tabs().len();
    let mut tabs = Vec::new();
    for _ in 0..count {
        tabs.push(tui.press(key).redraw().app.panel_state().tab());
    }
    tabs
}

#[test]
fn tab_visits_every_panel_and_returns_to_the_cluster() {
    let mut wide_slide = slide(20, 1);
    wide_slide.resize(120, 36);
    for mut tui in [sandbox_after("elect L0"), sample_page(2), wide_slide] {
        let boxes = tui.redraw().text();
        let mut tabs = tui.app.panel_state().tabs();
        for key in ["tab", "shift-tab"] {
            assert_eq!(visit_tabs(&mut tui, key), tabs);
            tui.shows("[Esc] close");
            assert_eq!(tui.press(key).text(), boxes);
            tabs.reverse();
        }
    }
}

#[test]
fn tab_wraps_around_in_the_side_panel_of_a_wide_screen_unless_it_is_maximized() {
    let mut tui = sandbox_after("elect L0");
    tui.resize(120, 36);
    let tabs = visit_tabs(&mut tui, "tab");
    assert_eq!(tabs[3..], [PanelTab::Costs, PanelTab::Events]);
    tui.does_not_show("[Esc]").press("m").redraw();
    tui.does_not_show("Acceptor A0").shows("[Esc] close");
    tui.repeat("tab", 6).shows("Acceptor A0");
    assert_eq!(tui.app.panel_state().size(), PanelSize::Automatic);
}

#[test]
fn panel_names_only_the_keys_that_work_now() {
    let mut tui = sandbox();
    tui.press("v end tab tab tab").shows("[m] maximize");
    tui.press("m").shows("more lines").shows("[↑↓] scroll");
    tui.does_not_show("maximize");
    tui.press("c").does_not_show("[Esc] close");
}

#[test]
fn list_of_slides_has_room_for_their_titles() {
    let mut tui = slide(20, 1);
    tui.resize(160, 45).press("j").does_not_show("…");
    tui.repeat("down", 19).does_not_show("…").shows("39 Questions");
}

#[test]
fn command_line_takes_the_words_of_shells_and_editors() {
    for word in ["q", "quit", "exit", ":q!", "wq"] {
        assert_eq!(sandbox().enter(":", word).session_count(), 0, "{word}");
    }
    for word in ["help", "HELP", "h", "?"] {
        assert!(is_help_open(sandbox().enter(":", word)), "{word}");
    }
    let mut tui = sandbox_after("crash A0");
    assert!(tui.enter(":", "undo").is_up("A0"));
    assert!(!tui.enter(":", "redo").is_up("A0"));
}

#[test]
fn caption_prompt_takes_quit_as_text() {
    sandbox().enter("C", "quit").has_caption("quit");
}

#[test]
fn error_for_an_unknown_action_also_lists_words_such_as_save_and_quit() {
    let mut tui = sandbox();
    tui.enter(":", "frobnicate").shows("unknown action");
    tui.shows("reach, preempt, save, help or quit");
}

#[test]
fn guesses_for_undo_and_help_name_the_right_key() {
    for key in ["u", "backspace"] {
        let mut tui = sandbox_after("elect L0");
        let notice = tui.press(key).app.notice().unwrap();
        assert!(notice.contains("To undo a step, press ←"), "{notice}");
    }
    sandbox().press("h").shows("Press ? for help");
}

#[test]
fn search_for_a_feature_names_its_key() {
    for (query, key) in [
        ("undo", "left arrow"),
        ("save", "`S`"),
        ("quit", "`q`"),
        ("help", "`?`"),
        ("autoplay", "`g`"),
        ("timed mode", "`t`"),
    ] {
        let mut tui = sandbox();
        tui.press("/").paste(query);
        let Some(Overlay::Picker(faq)) = tui.app.overlay() else {
            panic!("the FAQ is not open");
        };
        let detail = faq.selected_detail();
        assert!(detail.contains(key), "{query}: {detail}");
    }
}

#[test]
fn timed_mode_shows_the_key_that_ends_it() {
    for keys in ["t", "t c L 0"] {
        sandbox().press(keys).shows("[t] untimed");
    }
}

#[test]
fn digit_still_delivers_a_message_after_u_was_tried_for_undo() {
    sandbox().press("space u 1").shows("step 2");
    sandbox().press("space f u enter").shows("×2");
}

const fn kind_of(overlay: &Overlay) -> &'static str {
    match overlay {
        Overlay::Help(_) => "help",
        Overlay::FaultMenu(_) => "fault menu",
        Overlay::TargetPrompt(_) => "prompt",
        Overlay::Picker(_) => "list",
        Overlay::CommandLine(_) => "command line",
        Overlay::Options(_) => "options",
        Overlay::Search(_) => "search",
    }
}

#[test]
fn q_closes_every_overlay_unless_it_takes_text() {
    let mut search = sandbox();
    search.press("/").paste("Can it happen that two commands");
    _ = search.app.handle_key(Key::Enter);
    let mut confirmation = sample_page(2);
    confirmation.press("end z");
    let screens = EVERY_SCREEN.iter().map(|(_, open)| open());
    let mut kinds = BTreeSet::new();
    for mut tui in screens.chain([search, confirmation]) {
        let Some(kind) = tui.app.overlay().map(kind_of) else {
            continue;
        };
        let (session_count, takes_text) = (tui.session_count(), has_text_field(&tui));
        kinds.insert((kind, takes_text));
        _ = tui.app.handle_key(Key::Char('q'));
        assert_eq!((tui.session_count(), tui.app.notice()), (session_count, None), "{kind}");
        let typed = tui.app.overlay().map(|overlay| overlay.text_input().unwrap().text());
        assert_eq!(typed, takes_text.then_some("q"), "{kind}");
    }
    // There are seven kinds of overlay, and lists count twice: with and without a text filter.
    assert_eq!(kinds.len(), 8, "{kinds:?}");
}

#[test]
fn q_in_the_help_returns_to_the_menu_below_it() {
    let mut tui = sandbox();
    let menu = tui.press("o").text();
    assert_eq!(tui.press("? q").text(), menu);
}

#[test]
fn home_and_end_say_so_if_they_are_already_at_the_first_or_last_step() {
    sandbox().press("> c L 0 end").shows("This is the last recorded step. Press >");
    sandbox().press("home").shows("This is the start of the run.");
    let mut stuck = sandbox_after("crash L0; crash L1");
    stuck.press("> > end").shows("This is the last recorded step").does_not_show("Press >");
    for mut lesson in [slide(1, 1), sample_page(1)] {
        lesson.press("home").shows("This is the first page.");
        lesson.press("end end").shows("This is the last page.");
    }
}

#[test]
fn narrow_key_bar_offers_to_preempt_an_active_leader() {
    let mut tui = sandbox();
    tui.shows("[c] crash").does_not_show("[p] preempt");
    tui.press(">").shows("[p] preempt").does_not_show("[c] crash");
    tui.press("c L 1").resize(120, 36).shows("[c] crash  [s] submit  [p] preempt");
}

#[test]
fn reset_and_resume_say_what_still_breaks_paxos_and_how_to_repair_it() {
    for (keys, actions, reminder) in [
        ("! enter", "wait", "is still on. Press ! to turn it off."),
        ("! enter", "option bugs +no_dedup", "no_dedup are still on"),
        ("", "option stable -acceptor.accepted", "still loses acceptor.accepted. Press o"),
        ("o down down left enter", "wait", "still unsafe. Press o"),
    ] {
        let mut tui = sandbox();
        tui.press(keys).apply(actions);
        tui.press("z").shows(reminder);
        tui.press("q 2").shows(reminder);
    }
    sandbox().press("space z").does_not_show("still");
}
