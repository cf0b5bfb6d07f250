//! The text that a screen reader gets: the *description* of the whole screen, and the
//! *announcement* of what a key has changed.

use itertools::Itertools;
use paxoscope::engine::protocol::ProcessId;
use paxoscope::engine::sim::{Action, ActionKind, Invariant};
use paxoscope::tui::scene::MainContent;
use paxoscope::tui::widgets::screens::description::Announcer;

use crate::common::random_run::Schedule;
use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{
    QUESTION_PAGE, for_each_sampled_lesson_frame, play_at_random, sample_page, sandbox,
    sandbox_after,
};
use crate::{scaled_case_count, seeds};

fn announcement_of(tui: &mut Tui, keys: &str) -> String {
    let mut announcer = Announcer::default();
    announcer.announce(&tui.app);
    announcer.answer_input(&tui.press(keys).app).join("\n")
}

#[test]
fn every_step_announces_each_new_line_and_no_unchanged_box() {
    for seed in seeds(scaled_case_count(10)) {
        let mut announcer = Announcer::default();
        play_at_random(seed, (80, 24), |tui| {
            let before = announcer.description();
            let announcement = announcer.answer_input(&tui.app);
            let after = announcer.description();
            for line in after.iter().filter(|line| !line.starts_with("Keys:")) {
                assert!(before.contains(line) || announcement.contains(line), "{seed}: {line}");
            }
            let mut boxes = announcement.iter().filter(|line| line.starts_with("Acceptor A"));
            assert!(boxes.all(|line| !before.contains(line)), "{seed}: {announcement:?}");
        });
    }
}

#[test]
fn state_tab_names_only_the_violated_invariants() {
    let named_in = |text: &str| {
        Invariant::ALL
            .into_iter()
            .filter(|invariant| text.contains(invariant.meaning()))
            .collect::<Vec<_>>()
    };
    let safe = announcement_of(&mut sandbox(), "i A 0");
    assert!(safe.contains("ballot_num") && safe.contains("All invariants hold."), "{safe}");
    assert_eq!(named_in(&safe), []);

    let mut tui = sandbox();
    let broken = announcement_of(tui.press("! enter B end"), "i A 0");
    let violated = tui.app.session().unwrap().run().state().monitor.ever_violated_invariants();
    assert!(!broken.contains("All invariants hold."), "{broken}");
    for invariant in Invariant::ALL {
        assert_eq!(
            named_in(&broken).contains(&invariant),
            violated.contains(&invariant),
            "{broken}"
        );
    }

    let question = announcement_of(&mut sample_page(QUESTION_PAGE), "i A 0");
    assert!(question.contains("Panel: State") && !question.contains("invariant"), "{question}");
}

#[test]
fn description_of_an_exercise_gives_away_nothing_that_is_not_drawn() {
    for_each_sampled_lesson_frame(|tui| {
        if !tui.frame().is_exercise() {
            return;
        }
        let (screen, description) = (tui.resize(120, 36).text(), tui.description());
        let (text, grid) =
            (&tui.frame().text, screen.split_once(": accepted by").unwrap_or_default().1);
        let is_cluster = matches!(tui.scene().main_content, MainContent::Cluster);
        for (words, is_drawn) in [
            (" is accepted by ", grid.contains('✓')),
            (
                ". It is chosen.",
                grid.lines().any(|row| row.contains('✓') && row.ends_with("chosen")),
            ),
            (" promised a higher ballot.", grid.contains('✗')),
            (
                "Nothing is chosen in slot",
                grid.contains("not chosen\n") || grid.contains("no votes yet"),
            ),
            (") rejects ", screen.contains("rejects ")),
            ("Acceptor A0:", is_cluster && screen.contains(" A0 ")),
        ] {
            let is_described = description.contains(words) && !text.contains(words);
            assert!(is_drawn || !is_described, "{words}\n{screen}\n{description}");
        }
    });
}

#[test]
fn description_has_the_votes_and_the_faults() {
    let actions = "elect L0; phase1 L0 A0 A1 A2; propose L0 1 x; phase2 L0 A0 A1; duplicate L0>A2; \
        crash L1; partition L0 | A2";
    let description = sandbox_after(actions).description();
    for fact in [
        "Slot 1, ballot 0.0: x is accepted by A0 and A1. It is chosen.",
        "Leader L1: crashed; active: lost",
        "Network: L0 cut off from A2",
        "2 copies (held)",
    ] {
        assert!(description.contains(fact), "{fact}\n{description}");
    }
}

#[test]
fn votes_that_are_left_out_are_counted_but_not_called_older() {
    // Votes are sorted by slot, so the one that is left out is the newest: the vote for slot 1.
    let elections = "elect L0; deliver all; ".repeat(3);
    let actions = format!("propose L0 2 V; {elections}propose L0 1 X; deliver all");
    let description = sandbox_after(&actions).description();
    assert!(description.contains("accepted: 1 not listed, then ⟨0.0, 2, V⟩"), "{description}");
}

#[test]
fn state_tab_counts_omitted_entries_without_calling_them_earlier() {
    // The tab lists 24 proposals, sorted by slot. It leaves out the newest: the one for slot 1.
    let proposals: String = (2..=25).map(|slot| format!("propose L0 {slot} V; ")).collect();
    let mut tui = sandbox_after(&format!("{proposals}propose L0 1 X"));
    tui.resize(170, 48).press("i L 0").shows("proposals: 1 not listed, then [⟨2, V⟩");
}

#[test]
fn diagram_names_its_processes_and_tells_a_broadcast_at_once() {
    let description = Tui::lesson(&lesson("costs")).press("> >").description();
    for fact in ["and Acceptor A4", "L0 to A0, A1, A2, A3 and A4: p2a", ", not needed"] {
        assert!(description.contains(fact), "{fact}\n{description}");
    }
}

#[test]
fn new_page_is_announced_in_full_but_without_its_setup() {
    let mut tui = Tui::pages(
        r#"Page(title: "One", say: "S."),
        Page(title: "Two", say: "S.", setup: ["elect L0"], kind: Demo(actions: ["deliver L0>A0", "deliver L0>A1"]))"#,
    );
    let announcement = announcement_of(&mut tui, "space");
    assert!(announcement.contains("Acceptor A2:") && announcement.contains("A0 adopts"));
    assert!(!announcement.contains("starts an election"), "{announcement}");
}

#[test]
fn moving_a_selection_announces_its_row_and_not_the_others() {
    let mut result = Tui::lesson(&lesson("introduction"));
    result.press("end");
    let screens = [
        (Tui::home(Vec::new()), ""),
        (sample_page(QUESTION_PAGE), ""),
        (result, ""),
        (sandbox(), "f"),
        (sandbox(), "o"),
        (sandbox(), "!"),
    ];
    for (mut tui, keys) in screens {
        let announcement = announcement_of(tui.press(keys), "down");
        assert!(announcement.starts_with("Selected"), "{announcement}");
        assert!(announcement.lines().count() <= 5, "{announcement}");
    }
}

#[test]
fn refusal_is_announced_each_time() {
    assert!(announcement_of(sandbox().press("h"), "h").starts_with("No link is cut."));
}

#[test]
fn diagram_names_exactly_the_deliveries_of_a_random_run() {
    for seed in seeds(10) {
        let mut run = sandbox().run_tree().clone();
        run.apply_line("put k v; deliver C0>R0; deliver C0>R1; deliver R0>L0; deliver R1>L1")
            .unwrap();
        let mut schedule = Schedule::new(seed, [ActionKind::Duplicate]);
        for _ in 0..12 {
            run.apply(schedule.next(run.world()).unwrap()).unwrap();
        }
        let description = Tui::run(&run).press("tab tab").description();
        let sentences = description.lines().filter_map(|line| line.strip_prefix("Delivered, "));
        let named = sentences.flat_map(|sentence| {
            let (from, to) = sentence.split_once(':').unwrap().0.split_once(" to ").unwrap();
            let [from, to] = [from, to].map(|names| {
                names.split([' ', ',']).filter_map(|name| name.parse::<ProcessId>().ok())
            });
            from.cartesian_product(to)
        });
        let actions = run.actions().into_iter();
        let deliveries = actions.filter_map(|action| match action {
            Action::Deliver(envelope) => Some((envelope.from, envelope.to)),
            _ => None,
        });
        assert_eq!(named.collect_vec(), deliveries.collect_vec(), "{description}");
    }
}
