//! The slides. Their page numbers and values are those of the original deck.

use paxoscope::lesson::LessonProgress;
use paxoscope::tui::app::Effect;

use crate::common::screen::{Session, lesson};

use crate::tui::fixtures::{Frame, squeeze};

/// A slide, a process, and the contents of its box in the deck. Its slides 27 and 35 only add
/// "Or..." to the previous picture, so ours show the other outcome at once.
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
fn slides() -> Session {
    let mut session = Session::home(Vec::new());
    session.press("3");
    session
}

/// Asserts that `is_shown` holds for one of the frames of `slide`.
#[track_caller]
fn assert_on_slide(session: &mut Session, slide: usize, is_shown: impl Fn(&Frame) -> bool) {
    session.enter("j", &slide.to_string());
    let mut frame = Frame::of(session);
    while !is_shown(&frame) {
        assert_eq!(session.press("page-down").frame().page, slide, "{frame}");
        frame = Frame::of(session);
    }
}

#[test]
fn node_state_matches_the_slide_deck() {
    let mut session = slides();
    for (slide, process, values) in BOXES {
        assert_on_slide(&mut session, *slide, |frame| {
            frame.current_values(process.parse().unwrap()).starts_with(&squeeze(values))
        });
    }
}

#[test]
fn messages_are_written_as_in_the_deck() {
    let mut session = slides();
    for (slide, message) in
        [(9, "p1a(0.1)"), (13, "p1a(0.0)"), (16, "p2a(⟨0.1, 0, A⟩)"), (20, "p2a(⟨0.0, 0, B⟩)")]
    {
        assert_on_slide(&mut session, slide, |frame| frame.to_string().contains(message));
    }
}

#[test]
fn slides_that_pose_a_question_do_not_mark_the_outcome() {
    let mut session = slides();
    for (slide, request) in [("13", "L0 p1a(0.0) in flight"), ("20", "L0 p2a(⟨0.0, 0, B⟩)")] {
        session.enter("j", slide).shows(request).does_not_show("✗").does_not_show("rejects");
        session.press("space").shows("✗").shows("rejects 0.0");
    }
}

#[test]
fn slide_does_not_narrate_the_step_that_its_text_describes() {
    let mut session = slides();
    session.enter("j", "10").shows("so A0 adopts it");
    let sentence = session.app.scene().unwrap().narration.remove(0).text;
    session.does_not_show(&sentence);
    session.press("c A 0").shows("A0 crashes");
}

#[test]
fn typed_number_jumps_to_that_slide() {
    let mut session = slides();
    for slide in 1..=lesson("slides").pages.len() {
        session.enter("j", &slide.to_string());
        assert_eq!(session.frame().page, slide);
    }
}

#[test]
fn crash_on_any_slide_leaves_the_slide_as_it_was() {
    let mut session = slides();
    for slide in 1..=lesson("slides").pages.len() {
        let page = session.enter("j", &slide.to_string()).text();
        session.press("c enter").repeat("space", 10);
        assert!(session.is_in_experiment(), "slide {slide}:\n{}", session.text());
        assert_eq!(session.press("q").text(), page, "slide {slide}");
    }
}

#[test]
fn crashing_the_leader_on_slide_32_leads_to_a_takeover() {
    let mut session = slides();
    session.enter("j", "32").does_not_show("Leader L1");
    session.press("c L 0");
    session.press_until("space", 40, |session| session.is_active(1));
    session.shows("Leader L1").does_not_show("Replica R0");
    session.press_until("space", 40, |it| log_of_r0(it) == "A");
    session.does_not_show("Replica R0");
}

/// Follows the speaker notes of slide 32.
#[test]
fn b_can_be_chosen_on_slide_32_unless_the_new_leader_hears_from_a0() {
    for (is_p1a_dropped, log) in [(true, "B"), (false, "A")] {
        let mut session = slides();
        session.enter("j", "32").press("space");
        session.press("d enter d enter c L 0");
        session.press_until("space", 5, |it| it.text().contains("PHASE 1"));
        if is_p1a_dropped {
            session.press("d enter").shows("p1a(0.1) from L1 to A0");
        }
        session.press_until("space", 30, |it| log_of_r0(it) == log);
    }
}

#[test]
fn preempting_the_leader_on_slide_36_gives_a_rejection_within_12_presses() {
    let mut session = slides();
    session.enter("j", "36").press("p enter");
    session.press_until("space", 11, |it| it.text().contains(" rejects "));
}

#[test]
fn what_if_keeps_the_boxes_and_their_fields() {
    let mut session = slides();
    for (width, height) in [(80, 24), (120, 36)] {
        for slide in ["24", "27", "31", "32", "33", "36"] {
            let boxes = |session: &Session| {
                let frame = Frame::of(session);
                let processes = ["L0", "A0", "A1"].map(|name| name.parse().unwrap());
                processes.map(|process| (frame.node_area(process), frame.current_values(process)))
            };
            let before = boxes(session.resize(width, height).enter("j", slide));
            assert_eq!(boxes(session.press("c A 2")), before, "slide {slide}");
            session.shows("CRASHED").press("q");
        }
    }
}

#[test]
fn preempting_the_leader_of_a_slide_still_gets_a_command_decided() {
    let mut session = slides();
    // With only one vote, A can lose its slot to B, which L1 wants.
    let (only_a, either) = (&["A"][..], &["A", "B"][..]);
    for (slide, logs) in [("31", only_a), ("32", either), ("35", either), ("36", only_a)] {
        session.enter("j", slide).press("p enter");
        session.press_until("space", 60, |it| logs.contains(&log_of_r0(it).as_str()));
        assert!(session.is_active(1), "slide {slide}");
        session.press("q");
    }
}

#[test]
fn what_if_continues_a_sequence_diagram_and_a_plot() {
    let mut session = slides();
    session.enter("j", "6").press("c A 0").repeat("space", 4);
    session.shows("request(A)").shows("A0 crashes");
    session.does_not_show("accepted:").press("q");

    session.enter("j", "29");
    session.press_until("page-down", 20, |it| it.frame().timed_part.is_some());
    session.press("c L 1 g").wait(15_000);
    session.shows("5 s: L1 crashes");
    assert_eq!(plot_outline(&session), "#_#");
    session.press("t").shows("Acceptor A0");
}

#[test]
fn sequence_diagram_of_slide_6_grows_into_that_of_slide_7() {
    let mut session = slides();
    let rows = |session: &Session| -> Vec<String> {
        let text = session.text();
        let rows = text.lines().filter(|row| row.contains(['▶', '◀']));
        // A bracket grows with its phase.
        rows.map(|row| row.chars().take(68).collect::<String>().trim_end().to_owned()).collect()
    };
    let mut earlier = rows(session.enter("j", "6").shows("6 of 39 (1/3)"));
    for _ in 0..5 {
        let later = rows(session.press("page-down"));
        assert!(later.len() > earlier.len() && later.starts_with(&earlier));
        earlier = later;
    }
    session.shows("7 of 39 (3/3)");
    assert_eq!(earlier.concat().matches(['▶', '◀']).count(), 10);
}

#[test]
fn slide_37_wires_every_replica_and_then_fills_their_logs() {
    let mut session = slides();
    session.enter("j", "37").shows("● ● ○");
    assert_eq!(Frame::of(&session).lane_cells("▲").len(), 3, "{}", session.text());
    let text = session.press("page-down").text();
    assert_eq!(text.matches("decisions: [⟨1, A⟩]").count(), 3);
}

#[test]
fn slide_38_breaks_agreement() {
    assert_on_slide(&mut slides(), 38, |frame| {
        frame.to_string().contains("both A and B are chosen")
    });
}

#[test]
fn deck_ends_with_its_conclusion_alone_on_the_screen() {
    let mut session = slides();
    session.enter("j", "39");
    session.press_until("page-down", 5, |it| it.text().contains("Yes."));
    session.shows("Availability").does_not_show("┼").does_not_show("L0");
}

#[test]
fn any_one_key_pages_through_the_whole_deck() {
    for key in ["space", "right", "page-down"] {
        let mut session = slides();
        let mut pages = vec![1];
        while !session.press(key).app.was_input_rejected() {
            assert_eq!(session.depth(), 1, "{key}");
            pages.push(session.frame().page);
        }
        pages.dedup();
        assert_eq!(pages, (1..=39).collect::<Vec<_>>(), "{key}");
        session.shows("This is the last page.");
    }
}

#[test]
fn space_reopens_the_slide_after_an_accidental_quit() {
    let mut session = slides();
    let page = session.enter("j", "10").press("page-down").text();
    assert_eq!(session.press("q space").text(), page);
}

#[test]
fn slides_resume_after_a_restart_even_if_they_were_finished_before() {
    let restart = |session: &Session| {
        assert!(matches!(session.effects.last(), Some(Effect::Save(_))));
        Session::home(vec![LessonProgress::parse("saved", &session.saved()).unwrap()])
    };
    let mut lecture = restart(slides().press("end"));
    let page = lecture.press("down down z").shows(" 1 of").enter("j", "10").text();
    assert_eq!(restart(&lecture).press("3").text(), page);
}

/// Returns the bottom row of the plot's bars, with `#` for a bar and `_` for none.
fn plot_outline(session: &Session) -> String {
    let text = session.text();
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
    let mut session = slides();
    session.app.set_animation(true);
    session.enter("j", "29");
    session.press_until("page-down", 20, |it| it.frame().timed_part.is_some());
    assert_eq!(plot_outline(&session), "#");
    assert!(!session.app.needs_frequent_ticks(), "the page opens paused");

    session.press("page-down").wait(2_500);
    let now = session.scene().history.now.unwrap();
    assert_eq!(now.as_secs(), 7, "the part plays from 5 s on");
    session.wait(5_000);
    assert!(!session.app.needs_frequent_ticks());
    session.shows("5 s: retry at once").shows("The leaders keep preempting each other");

    session.press("page-down").wait(5_000);
    assert_eq!(plot_outline(&session), "#_#");
    insta::assert_snapshot!(session.text());
    session.press("page-up").shows("5-11 s");
    assert_eq!(session.repeat("page-down", 2).frame().page, 30);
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
        let frames = frames.into_iter();
        frames.map(|it| (it.page, it.text, it.run.actions())).collect()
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
    let mut session = Session::of(opened);
    assert_eq!(session.press("j enter").frame().page, 13);
    assert_eq!(session.press("left").frame().page, 11);
}

fn log_of_r0(session: &Session) -> String {
    let log = &session.world().replicas()[0].state.log;
    log.iter().map(ToString::to_string).collect()
}

#[test]
fn key_bar_offers_the_what_if_on_every_slide() {
    let mut session = Session::lesson(&lesson("slides"));
    for _ in 0..39 {
        session.shows("[o] what if").press(">");
    }
}
