//! A command stands below the number of its slot, even if its name has wide characters.

use std::sync::Arc;

use paxoscope::lesson::format::Lesson;

use crate::common::screen::Tui;
use crate::tui::fixtures::scenario_with;

const NAMES: &str = r#"["寿司", "天丼", "蕎麦", "餃子"]"#;
/// Names that take as many columns as [`NAMES`] do.
const NARROW_NAMES: &str = r#"["Susi", "Tndn", "Soba", "Gyza"]"#;

/// Asserts that the screen that `open` returns for wide names differs from its screen for narrow
/// names only in those names.
#[track_caller]
fn assert_same_layout(open: impl Fn(&str) -> Tui, heading: &str) {
    let [wide, narrow] = [NAMES, NARROW_NAMES].map(|names| open(names).shows(heading).text());
    let names = NAMES.split('"').zip(NARROW_NAMES.split('"')).skip(1).step_by(2);
    let renamed = names.fold(wide, |text, (wide, narrow)| text.replace(wide, narrow));
    assert!(renamed.contains("Gyza") && renamed == narrow, "\n{renamed}\n{narrow}");
}

#[test]
fn log_grid_and_table_of_reports_are_aligned() {
    let open = |names: &str| {
        let mut tui = scenario_with(&format!(
            r#"names: {names}, actions: ["elect L0; phase1 L0 A0 A1",
                "propose L0 1 put k a; propose L0 2 put k b; propose L0 3 put k c",
                "propose L0 4 put k d; phase2 L0 A0 A1; elect L1; phase1 L1 A0 A2"]"#
        ));
        tui.resize(120, 30).press("end");
        tui
    };
    assert_same_layout(open, "Reported in phase 1");
}

#[test]
fn strip_of_slots_is_aligned() {
    let open = |names: &str| {
        let text = format!(
            r#"Lesson(format: 1, id: "test", title: "Test", names: {names}, pages: [
                Page(title: "Logs", say: "Look.", panels: [log()], setup: [
                    "elect L0; put k a; deliver all; put k b; deliver all",
                    "put k c; deliver all; put k d; deliver all"])])"#
        );
        Tui::lesson(&Arc::new(Lesson::parse("test.ron", &text).unwrap()))
    };
    assert_same_layout(open, "Logs");
}
