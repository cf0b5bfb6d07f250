//! The layout for phones, and its buttons.

use paxoscope::tui::app::{BINDINGS, KeyScope};
use paxoscope_web::{Event, Layout};

use super::browser::{Browser, PHONE, TestTab, open_edited_lesson, strip_tags};

#[test]
fn phone_sets_only_fenced_code_in_the_monospaced_font() {
    let monospaced_rows = |tab: &TestTab| -> Vec<String> {
        let rows = tab.response.screen.text.iter().filter(|row| row.contains("class=\"columns\""));
        rows.map(|row| strip_tags(row).trim_matches([' ', '▌']).to_owned()).collect()
    };
    let with_code = "Before `this`:\n```\nA0   0.1\nA10  1.0\n```\nAfter.";
    let in_question = open_edited_lesson("Which one is active?", with_code).on_phone();
    let mut in_feedback =
        open_edited_lesson("A higher ballot is not enough.", with_code).on_phone();
    assert_eq!(monospaced_rows(&in_feedback), [""; 0]);
    in_feedback.tap("Only L1.");
    for tab in [in_question, in_feedback] {
        assert_eq!(monospaced_rows(&tab), ["A0   0.1", "A10  1.0"]);
    }
}

#[test]
fn phone_answers_a_question_with_one_tap() {
    let mut phone = Browser::with_lesson().open("#fixture").on_phone();
    phone.tap("Only L1.");
    assert!(phone.text().contains("A higher ballot is not enough."));
}

#[test]
fn back_button_on_a_phone_undoes_a_fault() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space c A 0");
    phone.tap("←");
    assert!(phone.text().contains("go on without that change"), "{}", phone.text());
}

#[test]
fn phone_delivers_a_message_and_steps_back() {
    let mut phone = Browser::with_lesson().open("#fixture/2").on_phone();
    let before = phone.step_number();
    phone.tap("L1 → A0");
    assert_eq!(phone.step_number(), before + 1);
    phone.tap("←");
    assert_eq!(phone.step_number(), before);
}

#[test]
fn phone_types_an_action_on_the_command_line() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press(":");
    phone.send(Event::TextFieldChanged("crash A1".to_owned()));
    assert_eq!(phone.response.screen.input.as_deref(), Some("crash A1"));
    phone.tap("run");
    assert_eq!(phone.response.screen.input, None);
    assert_eq!(phone.step_number(), 1);
}

#[test]
fn primary_button_makes_progress_but_never_chooses_for_the_user() {
    for (link, keys, label) in [
        ("#fixture/2", "esc", "pick a message"),
        ("#fixture/2", "tab", "close the panel"),
        ("#introduction", "i R 0", "close the panel"),
        ("#sandbox", "tab", "step"),
        ("#lost-message/3", "esc", "resend"),
        ("#stable-storage/4", "esc", "your move"),
        ("#stable-storage/4", "c", "cancel"),
        ("#sandbox", "!", "close"),
        ("#sandbox", "g", "pause"),
        ("#sandbox", "c L 0 c L 1 > > >", "restart"),
        ("#sandbox", "! enter c L 0 c L 1 > > >", "restart"),
        ("#slides/32", "c A 0 c A 1 c A 2 > > >", "restart"),
        ("#sandbox", "c R 1 n L 0 L 1 A 0 enter > > >", "heal"),
        ("#pseudocode-tour", "end left", "your result"),
        ("#fixture", "end", "home"),
    ] {
        let mut phone = Browser::with_lesson().open(link).on_phone();
        phone.press(keys);
        let primary_button = phone.response.screen.toolbar.last().unwrap();
        assert_eq!(strip_tags(primary_button), label, "{link} {keys}");
    }
}

#[test]
fn verdicts_share_the_line_of_the_title_only_if_they_fit() {
    for (link, shares_line) in [("#sandbox", true), ("#timed", false)] {
        let text = Browser::default().open(link).on_phone().text();
        assert_eq!(text.lines().next().unwrap().contains("safe"), shares_line, "{text}");
    }
}

#[test]
fn tap_in_the_picture_does_not_advance_a_lesson_behind_a_panel() {
    let open = || Browser::default().open("#introduction").on_phone();
    for area in open().response.screen.areas.iter().filter(|area| area.height == 1) {
        let mut phone = open();
        let page = phone.text();
        phone.tap("panels");
        let mut areas = phone.response.screen.areas.iter();
        let message = areas.find(|other| (other.x, other.y) == (area.x, area.y)).unwrap();
        phone.send(Event::Click(message.target));
        assert_eq!(phone.text(), page);
    }
}

#[test]
fn refusal_comes_before_the_narration_on_a_phone() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space h");
    let text = phone.text();
    assert!(text.find("No link is cut").unwrap() < text.find("L0 starts").unwrap());
}

#[test]
fn break_is_on_the_toolbar_while_it_is_offered() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    for (keys, is_offered) in [("space", false), ("! enter", true), ("B", false)] {
        phone.press(keys);
        assert_eq!(phone.response.screen.toolbar.concat().contains("break"), is_offered);
    }
}

#[test]
fn overflow_menu_keeps_its_places_after_an_election_and_a_crash() {
    let mut tab = Browser::default().open("#sandbox");
    let before = strip_tags(&tab.response.screen.menu.join(" "));
    tab.press("> c A 0");
    assert_eq!(strip_tags(&tab.response.screen.menu.join(" ")), before);
}

#[test]
fn back_button_steps_back_beside_a_panel_that_cannot_be_closed() {
    let mut tab = Browser::default().open("#sandbox");
    tab.send(Event::Resize(Layout::Full { sandbox_size: (132, 30), slide_size: (100, 24) }));
    tab.press("space tab");
    tab.tap("←");
    assert_eq!(tab.step_number(), 0);
}

#[test]
fn advice_on_a_phone_names_a_button_instead_of_a_key() {
    for (keys, label) in [
        ("esc", "step"),
        ("t", "autoplay"),
        ("p", "elect"),
        ("D", "no retry"),
        ("! enter", "break"),
        ("! enter B", "last step"),
        ("o right", "apply"),
        ("o down left enter", "options"),
        ("space c A 0 left", "forward"),
        ("t v", "untimed"),
        ("n L 0", "isolate L0"),
    ] {
        let mut phone = Browser::default().open("#sandbox").on_phone();
        phone.press(keys);
        let text = phone.text();
        assert!(text.contains(&format!("“{label}”")), "{keys}: {text}");
        phone.tap(label);
    }
}

#[test]
fn no_menu_or_prompt_on_a_phone_asks_for_a_key() {
    let keyboard_phrases = ["Type its", "Type them", "Enter", "Space", "Esc", "[c]", "[i]", "kbd"];
    for binding in BINDINGS.iter() {
        let mut phone = Browser::default().open("#sandbox").on_phone();
        phone.press("space");
        if binding.scope == KeyScope::FaultMenu {
            phone.tap("faults");
        }
        phone.press(&binding.key.to_string());
        let text = phone.text();
        assert!(!keyboard_phrases.iter().any(|phrase| text.contains(phrase)), "{text}");
    }
}

#[test]
fn phone_changes_an_option_in_both_directions() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    for label in ["options", "▸", "▸", "◂", "apply"] {
        phone.tap(label);
    }
    let run = phone.inner.app().session().unwrap().run();
    assert_eq!(run.world().cluster().acceptors, 4);
}

#[test]
fn phone_revisits_a_page_that_the_result_lists_without_a_number_key() {
    let mut phone = Browser::default().open("#review").on_phone();
    phone.press("end");
    phone.tap("There and back");
    assert_eq!(phone.response.screen.title.as_deref(), Some("There and back"));
}

#[test]
fn phone_drops_a_message_to_a_crashed_node() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.press("space c A 1 d");
    phone.tap("L0 → A1");
    assert!(phone.text().contains("drops p1a"), "{}", phone.text());
}

#[test]
fn open_panel_does_not_cover_the_next_lesson() {
    let mut phone = Browser::default().open("#sandbox").on_phone();
    phone.tap("panels");
    phone.send(Event::Home);
    phone.tap("Start here");
    assert!(!phone.text().contains("Sequence"), "{}", phone.text());
}

#[test]
fn promise_on_a_phone_names_the_command_that_it_reports() {
    let mut phone = Browser::default().open("#introduction/7").on_phone();
    for keys in ["space space", "space"] {
        phone.press(keys);
        phone.wait(2);
        assert!(phone.grid().contains("…Ann)"), "{}", phone.grid());
    }
}

#[test]
fn table_of_processes_names_only_the_columns_that_it_draws() {
    let text = r#"Lesson(format: 1, id: "five", title: "Five", cluster: (acceptors: 5), pages: [
        Page(title: "T", say: "S", shows: ["R0.proposals", "L1.proposals", "acceptors.accepted"]),
    ])"#;
    let mut tab = Browser::default().open("");
    tab.send(Event::OpenFile { name: "five.ron".to_owned(), text: text.to_owned() });
    let grid = tab.on_phone().grid();
    for heading in ["Replicas: proposals ─", "Leaders: proposals ─", "Acceptors: accepted ─"]
    {
        assert!(grid.contains(heading), "{grid}");
    }
}

#[test]
fn table_of_processes_does_not_cut_off_a_message_while_its_row_has_room() {
    let mut phone = Browser::default().open("#reconfiguration/7").on_phone();
    let mut grids = String::new();
    for _ in 0..5 {
        phone.press("page-down");
        phone.wait(2);
        grids += &phone.grid();
    }
    assert!(grids.contains(" delivered") && !grids.contains("… delivered"), "{grids}");
}

#[test]
fn result_on_a_phone_names_its_lesson_once() {
    let mut phone = Browser::with_lesson().open("#fixture").on_phone();
    phone.press("end");
    assert_eq!(phone.text().matches("Test lesson").count(), 1);
}

#[test]
fn task_scrolls_to_its_narration_only_after_a_move_with_no_panel_open() {
    let mut tab = Browser::default().open("safety/7");
    tab.send(Event::Resize(PHONE));
    for (keys, scrolls) in [("2", true), ("q 1", false), ("tab 2", false)] {
        tab.press(keys);
        assert!(tab.inner.app().session().unwrap().guide().unwrap().has_steps_in_task());
        assert_eq!(tab.response.screen.scroll_target.is_some(), scrolls, "{keys}");
    }
}

#[test]
fn phone_does_not_wrap_inside_the_counts_after_a_title() {
    let tab = Browser::default().open("#log-gaps/8").on_phone();
    let title = strip_tags(&tab.response.screen.text[0]).replace('\u{a0}', "~");
    assert!(title.contains("8~of~") && title.ends_with("2~deliveries~left"), "{title}");
}

#[test]
fn phone_can_open_a_panel_during_a_task_or_a_question() {
    for page in ["#dueling-leaders/2", "#dueling-leaders/7"] {
        let mut phone = Browser::default().open(page).on_phone();
        let menu = strip_tags(&phone.response.screen.menu.concat());
        assert_eq!(menu.matches("panel").count(), 1, "{page}: {menu}");
        phone.tap("panel");
        phone.tap("close the panel");
    }
}
