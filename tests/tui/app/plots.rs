//! Plots of timed runs. On a lesson's page, a plot records its steps only when they are needed.

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::lesson::{ShownRun, built_in_lessons};
use paxoscope::tui::scene::Scene;

use crate::common::screen::Tui;
use crate::tui::app::timed_mode::play_for_seconds;
use crate::tui::fixtures::sandbox;

fn shown_run(tui: &Tui) -> ShownRun<'_> {
    tui.app.session().unwrap().run()
}

fn has_steps(tui: &Tui) -> bool {
    match shown_run(tui) {
        ShownRun::Recorded(_) => true,
        ShownRun::Plotted(plot) => plot.has_steps(),
    }
}

/// Returns a page with a plot of two parts. The second part begins at 1 s, and has `lines` as its
/// timetable.
fn plot_with(lines: &[impl AsRef<str>]) -> Tui {
    let lines = lines.iter().map(AsRef::as_ref).collect_vec();
    Tui::pages(&format!(
        r#"Page(title: "T", timed: (cluster: (clients: 2), options: (duplicate_request: answer),
            parts: [(say: "One", timetable: ["at 1s"]), (say: "Two", timetable: {lines:?})]))"#
    ))
}

#[test]
fn reading_a_built_in_plot_records_no_steps() {
    let with_plots = built_in_lessons()
        .iter()
        .filter(|lesson| lesson.pages.iter().any(|page| page.timed_simulation.is_some()));
    for lesson in with_plots {
        let mut tui = Tui::lesson(lesson);
        for index in tui.lesson_frames().iter().positions(|frame| frame.timed_part.is_some()) {
            tui.app.seek(index);
            for (width, height) in [(80, 24), (190, 50)] {
                tui.resize(width, height).press("? esc j esc c esc").shows("┼").description();
            }
            Scene::figure(&tui.scene());
            assert!(!has_steps(&tui), "{}/{}", lesson.id, tui.frame().page);
        }
    }
}

#[test]
fn steps_are_kept_only_while_their_plot_is_on_screen() {
    let mut tui = plot_with(&["at 3s"]);
    tui.press("c L 1 q");
    assert!(has_steps(&tui));
    assert!(!has_steps(tui.press("right left")));
}

#[test]
fn recorded_steps_lead_to_the_plotted_state_at_any_time_of_a_random_timetable() {
    const CHANGES: [&str; 7] = [
        "",
        ": restart L1",
        ": restart A0",
        " with timeout=200",
        " with timeout=1000",
        " with seed=7 loss=20",
        " with back-off=at-once: elect L0",
    ];
    for seed in 0..30 {
        let mut rng = Rng::new(seed);
        let mut below = |limit: u64| rng.next_u64() % limit;
        let times = (0..6).map(|_| 1 + below(4)).sorted();
        let lines = times.map(|time| format!("at {time}s{}", CHANGES[below(7) as usize]));
        let lines = lines.collect_vec();
        let mut tui = plot_with(&lines);
        tui.app.set_animation(true);
        tui.press("space").wait(below(2_000));
        assert!(!has_steps(tui.redraw()));
        for _ in 0..8 {
            let (plotted, recorded) = (shown_run(&tui), shown_run(&tui).get_or_replay());
            assert_eq!(plotted.step_number(), recorded.step_number(), "{lines:?}");
            assert!(plotted.world() == recorded.world(), "{lines:?}");
            tui.wait(500);
        }
        assert_eq!(shown_run(&tui).get_or_replay().steps_ahead(), 0, "{lines:?}");
    }
}

#[test]
fn small_plot_shows_an_outage_of_two_seconds_whenever_it_happens() {
    for second in 3..9 {
        let scenario = format!(
            r#"Scenario(format: 1, cluster: (clients: 2), options: (duplicate_request: answer),
                timetable: ["at 0s with timeout=1200", "at {second}s: crash leader", "at 15s"])"#
        );
        let mut tui = Tui::home(Vec::new());
        tui.app.open_file_contents("failover.ron", &scenario).unwrap();
        let text = tui.press("esc").shows(" s─").text();
        let (bars, axis) =
            text.lines().tuple_windows().find(|(_, row)| row.contains("0 ┼")).unwrap();
        let start = axis.chars().position(|cell| cell == '┼').unwrap() + 1;
        let bars: String = bars.chars().skip(start).collect();
        assert_eq!(bars.trim_end().chars().count(), 15, "a column for each second\n{text}");
        assert!(bars.trim().contains(' '), "{text}");
    }
}

#[test]
fn time_axis_has_ticks_and_its_labels_read_in_order() {
    let mut tui = plot_with(&["at 5s: crash L1", "at 6s: crash A0", "at 20s"]);
    let text = tui.press("space").shows("┬10 s─").shows("✗──✗").text();
    assert!(
        text.find("5 s: L1 crashes").unwrap() < text.find("6 s: A0 crashes").unwrap(),
        "{text}"
    );
}

#[test]
fn plot_has_no_bar_for_an_unfinished_second() {
    let bar_count = |tui: &Tui| {
        let text = tui.text();
        let panel = text.lines().flat_map(|line| line.chars().skip(120));
        panel.filter(|char| ('▁'..='█').contains(char)).count()
    };
    let mut tui = sandbox();
    play_for_seconds(tui.resize(170, 48).press("t g"), 3).wait(100);
    let after_three_seconds = bar_count(&tui);
    assert!(after_three_seconds > 0, "{}", tui.text());
    tui.wait(800);
    assert_eq!(bar_count(&tui), after_three_seconds, "{}", tui.text());
}

#[test]
fn plot_marks_each_event_as_what_it_is() {
    let mut tui = sandbox();
    tui.resize(120, 36).press("t space").apply("partition L1 | A0, L1 | A1");
    tui.apply("partition L1 | A0").shows("s: links restored");
    tui.apply("wipe A2").shows("s: A2 loses its disk");
}

#[test]
fn scale_of_a_plot_keeps_its_leading_digits() {
    let mut tui = Tui::pages(
        r#"Page(title: "Plot", say: "Words.", timed: (
            cluster: (leaders: 1, clients: 1), plot: latency,
            parts: [(say: "Words.", timetable: ["at 0s with delay=2000", "at 30s"])]))"#,
    );
    tui.press("space").shows("15000┤");
}
