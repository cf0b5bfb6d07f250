//! The key bindings, the help that is generated from them, and the key bar at the bottom of the
//! screen.

use paxoscope::engine::protocol::Cluster;
use paxoscope::tui::app::Overlay;
use paxoscope::tui::app::{AppCommand, BINDINGS, Effect, KeyAvailability, Move, key_help_rows};

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;

use crate::tui::fixtures::{EVERY_SCREEN, sandbox, sandbox_after};

#[test]
fn no_key_is_bound_twice() {
    for binding in &*BINDINGS {
        let rows = BINDINGS.iter().filter(|other| other.key == binding.key);
        assert_eq!(rows.count(), 1, "{} is bound twice", binding.key);
        assert_eq!(AppCommand::from_key(binding.key).as_ref(), Some(&binding.command));
    }
}

#[test]
fn every_key_can_be_parsed_from_its_label() {
    for binding in &*BINDINGS {
        assert_eq!(binding.key.to_string().parse(), Ok(binding.key));
    }
}

#[test]
fn fault_menu_shows_and_explains_every_entry_on_the_smallest_screen() {
    let mut tui = sandbox();
    let screen = tui.resize(80, 22).press("f").text();
    let Some(Overlay::FaultMenu(menu)) = tui.app.overlay() else { panic!("the menu is not open") };
    for (binding, _) in menu.rows().to_vec() {
        let entry = format!("[{}] {}", binding.key, binding.help);
        assert!(screen.contains(&entry), "{entry:?} is cut off:\n{screen}");
        assert_ne!(tui.app.status_lines(None)[0].text, "", "{entry}");
        tui.press("down");
    }
}

#[test]
fn help_lists_every_key_even_on_the_smallest_screen() {
    let help = sandbox().resize(80, 22).press("?").text();
    let mut listed = Vec::new();
    for (keys, binding) in key_help_rows() {
        let entry = format!("{keys:<5} {}", binding.help);
        assert!(help.contains(&entry), "{entry:?} is cut off:\n{help}");
        listed.extend(keys.replace("1-9", "1").split(' ').map(str::to_owned));
    }
    for binding in &*BINDINGS {
        assert!(listed.contains(&binding.key.to_string()), "{}", binding.key);
    }
}

#[test]
fn rare_faults_need_the_fault_menu() {
    for key in ["l", "y", "X", "w"] {
        let mut tui = sandbox_after("elect L0");
        tui.press(key).press("1").shows("press f for the fault menu");
        assert_eq!(tui.step_number(), 1);
        assert_eq!(tui.press("f").press(key).press("enter").step_number(), 2);
    }
}

#[test]
fn fault_menu_has_each_heading_once() {
    let text = sandbox().resize(120, 36).press("f").text();
    for heading in ["Leaders ", "Protocol "] {
        assert_eq!(text.matches(heading).count(), 1, "{text}");
    }
}

#[test]
fn message_prompt_does_not_read_the_1_of_a1_as_a_message_number() {
    let mut tui = sandbox_after("elect L0");
    tui.press("f X A 1").shows("a message, not a node");
    tui.shows("Cut which message's link?");
    assert_eq!(tui.step_number(), 1);
    assert_eq!(tui.press("1").step_number(), 2);
}

#[test]
fn prompt_stays_open_after_a_typo_and_enter_then_takes_no_default() {
    for (typo, correction, outcome) in
        [("d 7", "1", "lost"), ("c A 7", "A 1", "CRASHED"), ("n A 7", "A 1 enter", "no quorum")]
    {
        let mut tui = sandbox_after("elect L0");
        assert_eq!(tui.press(typo).press("enter enter").step_number(), 1, "{typo}");
        tui.shows("Nothing is selected").press(correction).shows(outcome);
    }
}

#[test]
fn right_arrow_at_the_end_of_a_run_does_what_space_does() {
    for keys in ["", "t", "space space down"] {
        let after = |key| sandbox().press(keys).repeat(key, 3).text();
        assert_eq!(after("right"), after("space"), "{keys}");
    }
}

#[test]
fn lowercase_h_in_a_task_is_not_recorded_as_a_request_for_a_hint() {
    let mut tui = Tui::lesson(&lesson("dueling-leaders"));
    tui.press_until("page-down", 30, Tui::is_in_task);
    let before = tui.saved();
    assert_eq!(tui.press("h").shows("No link is cut").saved(), before);
}

#[test]
fn every_key_in_the_key_bar_has_an_effect() {
    let mut failures = Vec::new();
    let hints = EVERY_SCREEN.iter().flat_map(|(name, open)| {
        open().app.key_hints().into_iter().map(move |hint| (name, open, hint))
    });
    for (name, open, hint) in sample_in_debug_build(hints) {
        let mut tui = open();
        let (before, _) = tui.draw();
        // The key of the hint `[1-9]` is 1, but no message may have that number. Use a number that
        // is on screen instead.
        let scene = tui.app.scene();
        let digit =
            scene.and_then(|scene| scene.picture.messages.iter().find_map(|message| message.digit));
        let digit = digit.filter(|_| hint.command == Move::Digit(1).into());
        tui.press(&digit.map_or(hint.key.to_string(), |digit| digit.to_string()));
        let (after, _) = tui.draw();
        let has_effect = after != before || tui.effects.contains(&Effect::RequestQuit);
        let is_available = hint.availability == KeyAvailability::Available;
        if !has_effect || (is_available && tui.app.was_last_input_refused()) {
            failures.push(format!("{name}: [{}] {}", hint.keys, hint.label));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn escape_closes_overlays_and_never_leaves_a_screen() {
    for (name, open) in EVERY_SCREEN {
        let mut tui = open();
        let session_count = tui.session_count();
        assert!(tui.press("esc").app.overlay().is_none(), "{name}");
        assert_eq!(tui.press("esc").session_count(), session_count, "{name}");
        assert!(!tui.effects.contains(&Effect::RequestQuit), "{name}");
    }
}

#[test]
fn q_leaves_a_screen_only_if_no_overlay_is_open() {
    for (name, open) in EVERY_SCREEN {
        let mut tui = open();
        let (session_count, has_overlay) = (tui.session_count(), tui.app.overlay().is_some());
        tui.press("q");
        let has_left =
            tui.session_count() + 1 == session_count || tui.effects.contains(&Effect::RequestQuit);
        assert_eq!(has_left, !has_overlay, "{name}");
    }
}

#[test]
fn unbound_key_hints_at_caps_lock_or_the_keyboard_layout() {
    sandbox().press("P").shows("Is Caps Lock on?");
    sandbox().press("\u{441}").shows("a Latin keyboard layout");
}

#[test]
fn unbound_key_points_to_the_help() {
    sandbox().press("%").shows("Unknown key %. Press ? for help.");
}

#[test]
fn enter_after_a_refused_target_takes_no_step() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("c A 0 c A 0");
    assert!(tui.app.was_last_input_refused());
    assert_eq!(tui.press("enter").step_number(), 1);
}

#[test]
fn maximized_panel_scrolls_up_while_no_message_is_in_flight() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; put k v; deliver all");
    assert_eq!(tui.press("tab m up").app.panel_state().scroll(), -1);
}

#[test]
fn save_key_works_right_after_a_refused_restart() {
    let mut tui = sandbox();
    tui.press("space r").shows("No node is down.").press("S");
    assert!(tui.app.overlay().is_some(), "{}", tui.text());
}

#[test]
fn name_of_a_server_after_a_refused_restart_saves_nothing() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(3, 1));
    tui.press("space r S 1 enter").shows("No node is down.");
    assert!(tui.app.overlay().is_none() && tui.step_number() == 1, "{}", tui.text());
}

#[test]
fn in_ascii_an_arrow_key_is_not_named_like_another_key() {
    let mut tui = sandbox();
    tui.app.set_ascii(true);
    tui.press("space").shows("[Left] back");
    for keys in ["v >", "?", "esc o", "x", "esc j", "esc backspace", "9", "tab m", "q q"] {
        let screen = tui.press(keys).text();
        assert!(!screen.contains(['←', '↑', '↓']), "{screen}");
    }
}

#[test]
fn down_on_a_slide_names_the_keys_that_turn_the_page() {
    Tui::lesson(&lesson("slides")).press("down").shows("To turn the page, press Space or PgDn.");
}

#[test]
fn starting_over_and_erasing_have_one_name_each() {
    let mut tui = Tui::lesson(&lesson("acceptors"));
    tui.resize(160, 45).enter("j", "16").press("1").shows("[z] start over");
    tui.press("?").shows("start over").press("esc j").shows("Erase work");
    assert!(!tui.text().to_lowercase().contains("start over"), "{}", tui.text());
}
