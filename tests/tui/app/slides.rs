//! The built-in slides. Their page numbers and values are those of the lecture deck they reproduce.
//!
//! `j` jumps to a slide. Page Down, which a presenter's remote control (a *clicker*) sends, shows
//! the slide's next frame (see `LessonFrame`). A crash (`c`) or a preemption (`p`) opens an
//! experiment (see `Session`).

use paxoscope::lesson::LessonProgress;
use paxoscope::tui::app::Effect;

use super::timed_mode::play_for_seconds;
use crate::common::screen::{Tui, lesson};

use crate::tui::fixtures::{DrawnScreen, page, without_whitespace};

/// A slide, a process, and the contents of its box in the original deck. Slides 27 and 35 are left
/// out: the original only adds "Or..." to the previous picture, while ours show the other outcome.
#[rustfmt::skip]
const BOXES: &[(usize, &str, &str)] = &[
    (8,  "A0", "ballot_num: 0    accepted: []"),
    (12, "A0", "ballot_num: 0.1  accepted: []"),
    (13, "A0", "ballot_num: 0.1  accepted: []"),
    (15, "A0", "ballot_num: 0.1  accepted: []"),
    (16, "A0", "ballot_num: 0.1  accepted: []"),
    (17, "A0", "ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]"),
    (19, "A0", "ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]"),
    (20, "A0", "ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]"),
    (22, "A0", "ballot_num: 0.1  accepted: [⟨0.1, 0, A⟩]"),
    (26, "L0", "active: false  ballot_num: 1.0  proposals: []"),
    (30, "L0", "active: true   ballot_num: 0.0  proposals: []"),
    (31, "L0", "active: true   ballot_num: 0.0  proposals: [⟨1, A⟩]"),
    (34, "L0", "active: false  ballot_num: 0.0  proposals: [⟨1, A⟩]"),
    (37, "L0", "active: true   ballot_num: 0.0  proposals: [⟨1, A⟩]"),
];

/// Opens the slides from the home screen.
fn slides() -> Tui {
    let mut tui = Tui::home(Vec::new());
    tui.press("3");
    tui
}

/// Asserts that `is_shown` holds for one of the frames of `slide`.
#[track_caller]
fn assert_on_slide(tui: &mut Tui, slide: usize, is_shown: impl Fn(&DrawnScreen) -> bool) {
    tui.enter("j", &slide.to_string());
    let mut screen = DrawnScreen::of(tui);
    while !is_shown(&screen) {
        assert_eq!(tui.press("page-down").frame().page, slide, "{screen}");
        screen = DrawnScreen::of(tui);
    }
}

#[test]
fn node_state_matches_the_slide_deck() {
    let mut tui = slides();
    for (slide, process, values) in BOXES {
        assert_on_slide(&mut tui, *slide, |screen| {
            screen.current_values(process.parse().unwrap()).starts_with(&without_whitespace(values))
        });
    }
}

#[test]
fn messages_are_written_as_in_the_deck() {
    let mut tui = slides();
    for (slide, message) in
        [(9, "p1a(0.1)"), (13, "p1a(0.0)"), (16, "p2a(⟨0.1, 0, A⟩)"), (20, "p2a(⟨0.0, 0, B⟩)")]
    {
        assert_on_slide(&mut tui, slide, |screen| screen.to_string().contains(message));
    }
}

#[test]
fn slides_that_pose_a_question_do_not_mark_the_outcome() {
    let mut tui = slides();
    for (slide, request) in [("13", "p1a(0.0) in flight"), ("20", "p2a(⟨0.0, 0, B⟩) in flight")]
    {
        tui.enter("j", slide).shows(request).does_not_show("✗").does_not_show("rejects");
        tui.press("space").shows("✗").shows("rejects 0.0");
    }
}

#[test]
fn slide_does_not_narrate_the_step_that_its_text_describes() {
    let mut tui = slides();
    tui.enter("j", "10").shows("so A0 adopts it");
    let sentence = tui.app.scene().unwrap().narration.remove(0).text;
    tui.does_not_show(&sentence);
    tui.press("c A 0").shows("A0 crashes");
}

#[test]
fn typed_number_jumps_to_that_slide() {
    let mut tui = slides();
    for slide in 1..=lesson("slides").pages.len() {
        tui.enter("j", &slide.to_string());
        assert_eq!(tui.frame().page, slide);
    }
}

#[test]
fn crash_on_any_slide_leaves_the_slide_as_it_was() {
    let mut tui = slides();
    for slide in 1..=lesson("slides").pages.len() {
        let page = tui.enter("j", &slide.to_string()).text();
        tui.press("c enter").repeat("space", 10);
        assert!(tui.is_in_experiment(), "slide {slide}:\n{}", tui.text());
        assert_eq!(tui.press("q").text(), page, "slide {slide}");
    }
}

#[test]
fn crashing_the_leader_on_slide_32_leads_to_a_takeover() {
    let mut tui = slides();
    tui.enter("j", "32").does_not_show("Leader L1");
    tui.press("c L 0");
    tui.press_until("space", 40, |tui| tui.is_active(1));
    tui.shows("Leader L1").does_not_show("Replica R0");
    tui.press_until("space", 40, |tui| log_of_r0(tui) == "A");
    tui.does_not_show("Replica R0");
}

#[test]
fn command_b_can_be_chosen_on_slide_32_unless_the_new_leader_hears_from_a0() {
    for (is_p1a_dropped, log) in [(true, "B"), (false, "A")] {
        let mut tui = slides();
        tui.enter("j", "32").press("space");
        tui.press("d enter d enter c L 0");
        tui.press_until("space", 5, |tui| tui.text().contains("PHASE 1"));
        if is_p1a_dropped {
            tui.press("d 1").shows("p1a(0.1) from L1 to A0");
        }
        tui.press_until("space", 30, |tui| log_of_r0(tui) == log);
    }
}

/// Follows the speaker notes of slide 32, starting from each of the slide's frames.
#[test]
fn preemption_on_slide_32_gets_a_chosen_at_first_and_b_one_click_later() {
    for (keys, log) in [("", "A"), ("page-down", "B")] {
        let mut tui = slides();
        tui.enter("j", "32").press(keys).press("p L 0");
        tui.press_until("space", 60, |tui| log_of_r0(tui) == log);
    }
}

#[test]
fn preempting_the_leader_on_slide_36_gives_a_rejection_within_12_presses() {
    let mut tui = slides();
    tui.enter("j", "36").press("p enter");
    tui.press_until("space", 11, |tui| tui.text().contains(" rejects "));
}

#[test]
fn experiment_keeps_the_boxes_and_their_fields() {
    let mut tui = slides();
    for (width, height) in [(80, 24), (120, 36)] {
        for slide in ["24", "27", "31", "32", "33", "36"] {
            let boxes = |tui: &Tui| {
                let screen = DrawnScreen::of(tui);
                let processes = ["L0", "A0", "A1"].map(|name| name.parse().unwrap());
                processes.map(|process| (screen.node_area(process), screen.current_values(process)))
            };
            let before = boxes(tui.resize(width, height).enter("j", slide));
            assert_eq!(boxes(tui.press("c A 2")), before, "slide {slide}");
            tui.shows("CRASHED").press("q");
        }
    }
}

#[test]
fn preempting_the_leader_of_a_slide_still_gets_a_command_decided() {
    let mut tui = slides();
    // With only one vote, A can lose its slot to B, which L1 wants.
    let (only_a, either) = (&["A"][..], &["A", "B"][..]);
    for (slide, logs) in [("31", only_a), ("32", either), ("35", either), ("36", only_a)] {
        tui.enter("j", slide).press("p enter");
        tui.press_until("space", 60, |tui| logs.contains(&log_of_r0(tui).as_str()));
        assert!(tui.is_active(1), "slide {slide}");
        tui.press("q");
    }
}

#[test]
fn experiment_continues_the_sequence_diagram_or_the_plot_of_its_slide() {
    let mut tui = slides();
    tui.enter("j", "6").press("c A 0").repeat("space", 4);
    tui.shows("request(A)").shows("A0 crashes");
    tui.does_not_show("accepted:").press("q");

    tui.enter("j", "29");
    tui.press_until("page-down", 20, |tui| tui.frame().timed_part.is_some());
    play_for_seconds(tui.press("c L 1 g"), 4);
    tui.shows("5 s: L1 crashes");
    assert_eq!(plot_outline(&tui), "#_#");
    tui.press("t").shows("Acceptor A0");
}

#[test]
fn sequence_diagram_of_slide_6_grows_into_that_of_slide_7() {
    let mut tui = slides();
    let rows = |tui: &Tui| -> Vec<String> {
        let text = tui.text();
        let rows = text.lines().filter(|row| row.contains(['▶', '◀']));
        // Cut off the brackets at the right, which mark the phases and grow as arrows are added.
        rows.map(|row| row.chars().take(68).collect::<String>().trim_end().to_owned()).collect()
    };
    let mut earlier = rows(tui.enter("j", "6").shows("6 of 39 (1/3)"));
    for _ in 0..5 {
        let later = rows(tui.press("page-down"));
        assert!(later.len() > earlier.len() && later.starts_with(&earlier));
        earlier = later;
    }
    tui.shows("7 of 39 (3/3)");
    assert_eq!(earlier.concat().matches(['▶', '◀']).count(), 10);
}

#[test]
fn slide_37_draws_an_arrow_to_every_replica_and_then_delivers_the_decision() {
    let mut tui = slides();
    tui.enter("j", "37").shows("● ● ○");
    assert_eq!(DrawnScreen::of(&tui).lane_cells("▲").len(), 3, "{}", tui.text());
    let text = tui.press("page-down").text();
    assert_eq!(text.matches("decisions: [⟨1, A⟩]").count(), 3);
}

#[test]
fn slide_38_breaks_agreement() {
    assert_on_slide(&mut slides(), 38, |screen| {
        screen.to_string().contains("both A and B are chosen")
    });
}

#[test]
fn deck_ends_with_its_conclusion_alone_on_the_screen() {
    let mut tui = slides();
    tui.enter("j", "39");
    tui.press_until("page-down", 5, |tui| tui.text().contains("Yes."));
    tui.shows("Availability").does_not_show("┼").does_not_show("L0");
}

#[test]
fn each_forward_key_pages_through_the_whole_deck() {
    for key in ["space", "right", "page-down"] {
        let mut tui = slides();
        let mut pages = vec![1];
        while !tui.press(key).app.was_last_input_refused() {
            assert_eq!(tui.session_count(), 1, "{key}");
            pages.push(tui.frame().page);
        }
        pages.dedup();
        assert_eq!(pages, (1..=39).collect::<Vec<_>>(), "{key}");
        tui.shows("This is the last page.");
    }
}

#[test]
fn space_reopens_the_slide_after_an_accidental_quit() {
    let mut tui = slides();
    let page = tui.enter("j", "10").press("page-down").text();
    assert_eq!(tui.press("q space").text(), page);
}

#[test]
fn slides_resume_after_a_restart_even_if_they_were_finished_before() {
    let restart = |tui: &Tui| {
        assert!(matches!(tui.effects.last(), Some(Effect::Save(_))));
        Tui::home(vec![LessonProgress::parse("saved", &tui.saved()).unwrap()])
    };
    let mut lecture = restart(slides().press("end"));
    let page = lecture.press("down down z").shows(" 1 of").enter("j", "10").text();
    assert_eq!(restart(&lecture).press("3").text(), page);
}

/// Returns the outline of the throughput plot: `#` for each stretch of bars, and `_` for each gap.
fn plot_outline(tui: &Tui) -> String {
    let text = tui.text();
    let rows: Vec<&str> = text.lines().collect();
    let axis = rows.iter().position(|row| row.contains('┼')).unwrap();
    let (_, bars) = rows[axis - 1].split_once('│').unwrap();
    let symbol = |cell| if cell == ' ' { '_' } else { '#' };
    let mut outline: Vec<char> = bars.trim().chars().map(symbol).collect();
    outline.dedup();
    outline.into_iter().collect()
}

#[test]
fn clicker_alone_shows_the_duel_and_its_end_on_one_plot() {
    let mut tui = slides();
    tui.app.set_animation(true);
    tui.enter("j", "29");
    tui.press_until("page-down", 20, |tui| tui.frame().timed_part.is_some());
    assert_eq!(plot_outline(&tui), "#");
    assert!(!tui.app.needs_frequent_ticks(), "the page opens paused");

    tui.press("page-down").wait(2_500);
    let now = tui.scene().run_view.now.unwrap();
    assert_eq!(now.as_secs(), 7, "the part plays from 5 s on");
    tui.wait(5_000);
    assert!(!tui.app.needs_frequent_ticks());
    tui.shows("5 s: retry at once").shows("The leaders keep preempting each other");

    tui.press("page-down").wait(5_000);
    assert_eq!(plot_outline(&tui), "#_#");
    insta::assert_snapshot!(tui.text());
    tui.press("page-up").shows("5-11 s");
    assert_eq!(tui.repeat("page-down", 2).frame().page, 30);
}

#[test]
fn hidden_slides_are_skipped_and_the_others_stay_as_they_were() {
    let (original, hidden) = (lesson("slides"), [1, 10, 12, 22, 39]);
    let mut deck = (*original).clone();
    for number in hidden {
        deck.pages[number - 1].hidden = true;
    }
    let deck = std::sync::Arc::new(deck);
    let outline = |lesson| -> Vec<_> {
        let frames = paxoscope::lesson::lesson_frames(lesson).unwrap();
        frames.into_iter().map(|frame| (frame.page, frame.text, frame.run.actions())).collect()
    };
    let mut expected = outline(&original);
    expected.retain(|(page, ..)| !hidden.contains(page));
    assert_eq!(outline(&deck), expected);

    let mut opened = paxoscope::tui::app::Session::lesson(&deck).unwrap();
    for (asked, shown) in [(39, 38), (1, 2), (12, 13)] {
        assert!(opened.go_to_page(asked));
        assert_eq!(opened.frame().unwrap().page, shown);
    }
    assert!(!opened.go_to_page(0) && !opened.go_to_page(40));
    let mut tui = Tui::of(opened);
    assert_eq!(tui.press("j enter").frame().page, 13);
    assert_eq!(tui.press("left").frame().page, 11);
}

fn log_of_r0(tui: &Tui) -> String {
    let log = &tui.world().replicas()[0].state.log;
    log.iter().map(ToString::to_string).collect()
}

#[test]
fn every_slide_offers_the_what_if_key() {
    let mut tui = Tui::lesson(&lesson("slides"));
    for _ in 0..39 {
        tui.shows("[o] what if").press(">");
    }
}

#[test]
fn jump_list_keeps_its_selection_until_the_filter_changes() {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", "20");
    assert_eq!(tui.press("j space left home enter").frame().page, 20);
    assert_eq!(tui.press("j 2 down left right enter").frame().page, 20);
}

#[test]
fn slides_keep_what_the_lecture_says_about_the_two_papers() {
    slides().enter("j", "4").shows("simpler").shows("Paxos Made Simple");
    slides().enter("j", "29").repeat("page-down", 4).shows("the paper suggests");
}

#[test]
fn preview_of_the_slides_has_no_message_to_a_hidden_acceptor() {
    let screen = Tui::home(Vec::new()).press("down down").shows("▸ [3] Slides").text();
    assert_eq!(screen.matches("p2a").count(), 1, "{screen}");
}

#[test]
fn failure_is_not_hidden_by_the_blank_screen() {
    let mut tui = slides();
    assert!(tui.press(".").app.is_screen_blanked());
    _ = tui.app.handle_outcome(paxoscope::tui::app::EffectOutcome::Failed("No file.".to_owned()));
    tui.shows("No file.");
}

#[test]
fn elections_and_votes_that_slide_23_relies_on_are_told_when_they_happen() {
    let mut tui = page("slides", 15);
    assert!(!tui.is_active(0) && !tui.is_active(1));
    tui.press("space").shows("elect L0");
    assert!(tui.is_active(0) && !tui.is_active(1));
    tui.press("space").shows("elected L1");
    assert!(tui.is_active(0) && tui.is_active(1));

    let votes = |tui: &Tui| -> Vec<usize> {
        tui.world().acceptors().iter().map(|acceptor| acceptor.state.accepted.len()).collect()
    };
    assert_eq!(votes(tui.enter("j", "19")), [1, 0, 0]);
    assert_eq!(votes(tui.press("space").shows("A2 (not shown) accepts B")), [1, 0, 1]);
    assert_eq!(votes(tui.enter("j", "22")), [1, 0, 1]);
    assert_eq!(votes(tui.press("space").shows("A is chosen")), [1, 1, 1]);
    assert_eq!(votes(tui.press("space").shows("23 of 39")), [1, 1, 1]);
}
