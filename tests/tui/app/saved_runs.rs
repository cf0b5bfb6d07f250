//! The list of saved runs, and reopening a run as it was left.
//!
//! A fault on a lesson's page, such as `c A 0` (crash A0), opens an experiment (see `Session`),
//! which is saved like any other run.

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::syntax::Scenario;
use paxoscope::lesson::Recording;
use paxoscope::tui::app::{ContentLibrary, Effect, Overlay, PanelSize, SaveData, Session};

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{DrawnScreen, QUESTION_PAGE, sample_page};

fn slide(number: usize) -> Tui {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", &number.to_string());
    assert_eq!(tui.frame().page, number);
    tui
}

fn reopen_newest(tui: &mut Tui) -> &mut Tui {
    tui.press_until("q", 5, |tui| tui.session_count() == 0);
    tui.click_on("Saved runs").press("enter")
}

/// Returns the rows of the screen, minus the first row, the last row and the messages' digits.
/// Those parts may differ once a run is reopened outside its lesson.
fn screen_body(tui: &Tui) -> Vec<String> {
    let mut screen = DrawnScreen::of(tui);
    let labels = screen.labels().map(|(_, area)| area.as_position());
    for digit in labels.collect::<Vec<_>>() {
        screen.buf[digit].set_symbol(" ");
    }
    let text = screen.to_string();
    let lines: Vec<_> = text.lines().map(str::to_owned).collect();
    lines[1..lines.len() - 1].to_vec()
}

#[test]
fn reopened_experiment_has_the_picture_that_it_was_left_with() {
    for mut tui in [slide(12), slide(24), sample_page(QUESTION_PAGE)] {
        let before_closing = screen_body(tui.press("c A 0"));
        assert!(tui.is_in_experiment());
        assert_eq!(screen_body(reopen_newest(&mut tui)), before_closing);

        // The picture also survives another change and a second save.
        let before_closing = screen_body(tui.press("c A 1"));
        assert_eq!(screen_body(reopen_newest(&mut tui)), before_closing);
    }
}

#[test]
fn space_in_a_reopened_run_does_not_repeat_a_fault_that_was_undone() {
    for (before_closing, after_reopening) in [("left", ""), ("", "left")] {
        let mut tui = Tui::sandbox(Cluster::default());
        tui.press("space c A 0").press(before_closing);
        reopen_newest(&mut tui).press(after_reopening);
        assert!(!tui.press("right").is_up("A0"), "it can be redone");

        tui.press("left");
        reopen_newest(&mut tui).press("space");
        assert!(tui.is_up("A0") && tui.step_number() == 2);
    }
}

/// Returns the list of three experiments on one slide, which were made days, hours and minutes ago.
fn list_of_experiments() -> Tui {
    const NOW: u64 = 1_800_000_000;
    let mut tui = slide(12);
    for (age, keys) in [(200_000, "c A 0"), (7_300, "c A 1"), (90, "c A 2")] {
        tui.app.set_unix_time(NOW - age);
        tui.press(keys).press("q");
    }
    tui.app.set_unix_time(NOW);
    tui.press("q").click_on("Saved runs");
    tui
}

#[test]
fn each_row_says_what_happened_last_and_when_the_run_was_saved() {
    let mut tui = list_of_experiments();
    // Opening a run doesn't save it.
    tui.press("down enter q").click_on("Saved runs");
    let text = tui.text();
    for (acceptor, age) in [("A2", "1 min ago"), ("A1", "2 h ago"), ("A0", "2 days ago")] {
        let is_its_row =
            |row: &str| row.contains(&format!("12: {acceptor} cra")) && row.contains(age);
        assert!(text.lines().any(is_its_row), "{acceptor}:\n{text}");
    }
}

#[test]
fn run_is_deleted_after_a_confirmation_and_the_next_run_is_selected() {
    let mut tui = list_of_experiments();
    tui.press("down").shows("[Delete] delete");
    for refusal in ["n", "enter"] {
        tui.press("delete").shows("A1 crashes\"?").press(refusal);
        assert_eq!(tui.app.workspace().library().saved_runs().len(), 3);
    }
    tui.press("delete y").shows("Deleted").does_not_show("2 h ago");
    tui.press("delete").shows("A0 crashes\"?");
    tui.press("y delete y").shows("[5] Saved runs");
    assert_eq!(tui.app.workspace().library().saved_runs(), []);
}

#[test]
fn list_that_is_opened_again_has_no_filter() {
    let mut tui = list_of_experiments();
    tui.press("A 1 delete n").does_not_show("A2 cra");
    tui.press("esc 5").shows("A2 cra");
}

#[test]
fn filter_stays_while_runs_are_deleted() {
    let mut tui = list_of_experiments();
    tui.press("A 1 delete n").does_not_show("A2 cra");
    tui.press("delete y").shows("No match");
    tui.press("delete y");
    assert_eq!(tui.app.workspace().library().saved_runs().len(), 2);
}

#[test]
fn reopened_experiment_does_not_rewind_to_before_its_page() {
    let mut tui = slide(7);
    let start = tui.press("c A 2").step_number();
    reopen_newest(&mut tui).press("home");
    assert_eq!(tui.step_number(), start);
    tui.press("left").shows("This is the start of the run.");
}

#[test]
fn every_kind_of_change_is_saved() {
    let mut tui = Tui::sandbox(Cluster::default());
    let changes =
        "space, c A 0, left, right, C x enter, C backspace enter, S x enter, t, t, home, z";
    for keys in changes.split(',') {
        let mut saved = Scenario::parse("saved", &tui.press(keys).saved()).unwrap();
        saved.autosave = None;
        assert_eq!(saved, tui.app.session().unwrap().to_scenario(), "{keys}");
    }
}

#[test]
fn run_that_has_not_changed_is_not_saved() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("left home end z C enter o enter tab").wait(5_000);
    assert!(!tui.effects.iter().any(|effect| matches!(effect, Effect::Save(_))));
}

#[test]
fn run_is_listed_without_parsing_its_steps() {
    let listed = |scenario| {
        let mut library = ContentLibrary::default();
        library.update_from_saved_data(&SaveData::Run("run".to_owned(), scenario));
        library.saved_runs().to_vec()
    };
    for keys in ["> C x enter left c A 0", "> home"] {
        let text = Tui::sandbox(Cluster::default()).press(keys).saved();
        let head = Scenario::parse_summary_fields("run", &text).unwrap();
        assert_eq!(head.action_count(), 0);
        assert_eq!(listed(head), listed(Scenario::parse("run", &text).unwrap()));
    }
    let by_hand = "Scenario(format: 1,\n    actions: [\"elect L0\"], title: \"Last\")";
    assert_eq!(Scenario::parse_summary_fields("run", by_hand).unwrap().title, "Last");
}

#[test]
fn cluster_that_was_set_up_without_taking_a_step_is_resumed() {
    let mut tui = Tui::home(Vec::new());
    tui.press("2 o right right enter q 2");
    assert_eq!(tui.world().cluster().acceptors, 5);
}

#[test]
fn prompt_for_a_name_offers_the_name_of_the_run_and_needs_one() {
    let written = |tui: &Tui| -> Vec<String> {
        let paths = tui.effects.iter().filter_map(|effect| match effect {
            Effect::WriteFile { path, .. } => Some(path.clone()),
            _ => None,
        });
        paths.collect()
    };
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("space S enter").shows("Type a name first").press("esc");
    tui.enter("S", "week/one").press("S enter").enter("S", "two");
    assert_eq!(written(&tui), ["week/one.ron", "week/one.ron", "two.ron"]);
    // A new run must not be saved to the previous run's file by default.
    tui.press("z").shows(" Sandbox ").press("S enter").shows("Type a name first");
}

#[test]
fn prepared_runs_are_listed_as_experiments_despite_their_captions() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press(">").enter("C", "mine").press("! enter B end F space q q q").click_on("Saved runs");
    let Some(Overlay::Picker(list)) = tui.app.overlay() else { panic!("{}", tui.text()) };
    let groups: Vec<_> =
        list.permanent_entries().iter().map(|entry| entry.group.as_str()).collect();
    assert_eq!(groups, ["With captions", "Experiments", "Experiments"]);
}

#[test]
fn run_in_another_format_fails_to_open_with_a_reason() {
    let mut tui = Tui::home(Vec::new());
    let error = tui.app.open_saved_run("other", "Scenario(format: 9)", true).unwrap_err();
    assert_eq!((tui.app.take_effects_to_save_now(), tui.session_count()), (Vec::new(), 0));
    assert!(error.to_string().contains("reads only `format: 1`"));
}

/// Presses `keys` in a sandbox, saves the run as `one.ron`, and opens that file.
fn demonstration(keys: &str) -> Tui {
    let mut author = Tui::sandbox(Cluster::default());
    author.press(keys).enter("S", "one");
    let text = author.app.session().unwrap().to_scenario().to_ron();
    Tui::of(Session::from_scenario_text("week/one.ron", &text).unwrap().0)
}

#[test]
fn demonstration_says_where_it_ends_and_is_saved_only_once_it_changes() {
    for change in ["page-down", "C x enter", "t", "page-up c A 0"] {
        let mut tui = demonstration("> c A 1 space space home");
        for _ in 0..tui.run_tree().steps_ahead() {
            tui.does_not_show("last recorded step").press("page-down");
        }
        assert_eq!(tui.shows("last recorded step").save_count(), 0);
        assert_eq!(tui.press(change).save_count(), 1, "{change}");
    }
}

#[test]
fn timed_demonstration_opens_on_its_boxes_and_a_timetable_on_its_plot() {
    demonstration("t > > > home").shows("Acceptor A0");
    let timetable = r#"Scenario(format: 1, timetable: ["at 1s"])"#;
    let tui = Tui::of(Session::from_scenario_text("plot.ron", timetable).unwrap().0);
    assert_eq!(tui.app.panel_state().size(), PanelSize::Open);
}

#[test]
fn demonstration_is_saved_to_its_own_file_by_default() {
    let mut tui = demonstration(">");
    let is_own_file = |effect: &Effect| matches!(effect, Effect::WriteFile { path, may_replace: false, .. } if path == "week/one.ron");
    assert!(tui.press("S enter").effects.iter().any(is_own_file));
}

#[test]
fn saving_does_not_suggest_the_file_of_a_timetable() {
    let timetable = r#"Scenario(format: 1, title: "Week 5", timetable: ["at 1s"])"#;
    let mut tui = Tui::of(Session::from_scenario_text("plot.ron", timetable).unwrap().0);
    tui.press("S enter").shows("Type a name first");
}

#[test]
fn undone_change_is_mentioned_on_saving_and_does_not_make_a_lesson_run_backward() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("> c A 1 space space C x enter left left left home").enter("S", "one");
    assert!(tui.app.notice().unwrap().contains("leave out the change"));
    let source = Recording { id: "one", title: "One", run: tui.run_tree() }.to_lesson_source();
    assert!(source.contains("crash A1") && !source.contains("NewRun"), "{source}");
    assert_eq!(tui.press("end home S enter").app.notice(), Some("Saved."));
}

#[test]
fn speed_stays_when_another_run_takes_the_screen() {
    for keys in ["o right enter", "z", "! enter B"] {
        Tui::sandbox(Cluster::default()).press("t space + +").press(keys).press("+").shows("8×");
    }
}

#[test]
fn autoplay_stops_at_the_end_of_a_demonstration_and_can_go_on_from_there() {
    let mut tui = demonstration("t > > > home");
    let end = tui.run_tree().length_including_steps_ahead();
    tui.press("g").wait(5_000);
    assert_eq!((tui.shows("last recorded step").step_number(), tui.save_count()), (end, 0));
    tui.press("g").wait(1_000);
    assert!(tui.step_number() > end);
    tui.press("left space").does_not_show("last recorded step");
}

#[test]
fn next_milestone_is_not_sought_beyond_the_end_of_a_demonstration() {
    let mut tui = demonstration("space space home");
    assert_eq!(tui.press(">").shows("last recorded step").step_number(), 2);
}

#[test]
fn unnamed_runs_are_listed_by_their_last_step() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("> z > p L 0 end q").click_on("Saved runs");
    tui.shows("▸L0 is preempted").shows("  L0 becomes active (3 acceptors");
}

#[test]
fn no_run_is_called_saved_while_its_write_is_failing() {
    let rows_not_saved = |tui: &Tui| tui.text().matches("not saved").count();
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("c A 0 z").shows("The earlier one is in Saved runs.");
    tui.app.set_unwritten_files([].into());

    tui.press("c A 1 q 5");
    assert_eq!(rows_not_saved(&tui), 0);
    tui.app.announce_if_save_error_changed(Some("the disk is full".to_owned()));
    assert_eq!(rows_not_saved(&tui), 1, "{}", tui.text());

    tui.press("enter z").shows("Some work is not saved").does_not_show("in Saved runs");
    tui.press("q 5");
    assert_eq!(rows_not_saved(&tui), 2, "{}", tui.text());
    tui.app.set_unwritten_files([].into());
    assert_eq!(rows_not_saved(&tui), 0);
}
