//! Paging through a lesson, answering its questions, and resuming it.
//!
//! Pages and frames are defined on `LessonFrame`. A fault such as `c A 2` (crash A2) opens an
//! experiment (see `Session`), which `q` closes. An *attempt* consists of the student's moves in a
//! task. A *clicker* is a presenter's remote control, which sends Page Up and Page Down.

use std::collections::BTreeSet;

use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{
    FrameKind, LessonProgress, SavedAttempt, built_in_lessons, pseudocode_with_lesson_links,
};
use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};

use crate::tui::fixtures::{
    LAST_PAGE, QUESTION_PAGE, TASK_PAGE, WALKTHROUGH_PAGE, sample_lesson, sample_page,
};

const CHOICES: &str =
    r#"right: (text: "Yes", why: "It is."), wrong: [(text: "No", why: "It isn't.")]"#;

/// Opens the sample lesson as if the program had restarted and found `progress` on disk.
fn reopen(progress: LessonProgress) -> Tui {
    let mut tui = Tui::home(vec![progress]);
    let resumed = Session::resume_lesson(&sample_lesson(), tui.app.workspace().library());
    _ = tui.app.open(resumed.unwrap());
    tui.wait(0);
    tui
}

/// Returns the digit of the correct choice, or of a wrong one.
pub(super) fn digit_of_choice(tui: &Tui, is_correct: bool) -> String {
    let FrameKind::Question(choices) = &tui.frame().kind else {
        panic!("no question is open:\n{}", tui.text())
    };
    let index = choices.iter().position(|choice| choice.is_correct == is_correct);
    (index.unwrap() + 1).to_string()
}

#[test]
fn page_up_retraces_page_down() {
    let mut tui = sample_page(1);
    let mut screens = Vec::new();
    while tui.frame().page < WALKTHROUGH_PAGE {
        screens.push(tui.text());
        tui.press("page-down");
    }
    for screen in screens.iter().rev() {
        assert_eq!(tui.press("page-up").text(), *screen);
    }
    tui.press("page-up").shows("This is the first page.");
}

#[test]
fn space_never_reveals_an_answer() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.press("space").shows("Type the number of your answer");
    assert!(matches!(tui.frame().kind, FrameKind::Question(_)));
}

#[test]
fn no_panel_or_faq_entry_reveals_the_answer_to_an_open_question() {
    let mut tui = sample_page(QUESTION_PAGE);
    for keys in ["", "tab", "tab", "tab", "tab", "tab", "tab"] {
        tui.resize(120, 36).press(keys).does_not_show("A1 adopts");
    }
    tui.press("esc /").does_not_show("Can it happen");
}

#[test]
fn wrong_answer_is_explained_and_can_be_corrected() {
    let mut tui = sample_page(QUESTION_PAGE);
    let [wrong, correct] = [false, true].map(|is_correct| digit_of_choice(&tui, is_correct));
    tui.press(&wrong).shows("✗ WRONG").shows("An acceptor never waits.");
    tui.shows("What does A1 do?").shows("Wait ✗");
    tui.press(&correct).shows("It has seen no other.");
    tui.shows("A1 adopts");
}

#[test]
fn only_a_correct_pick_is_called_correct() {
    let mut tui = sample_page(QUESTION_PAGE);
    let [wrong, correct] = [false, true].map(|is_correct| digit_of_choice(&tui, is_correct));
    let revealed = "The answer is “Adopt the ballot”. It has seen no other.";
    tui.press(&wrong).press("space").shows(revealed);
    tui.press(&wrong).shows("An acceptor never waits.");
    tui.press(&correct).does_not_show("RIGHT");
    tui.press("left").press(&correct);
    tui.shows("✓ RIGHT").shows("It has seen no other.");
}

#[test]
fn position_of_the_correct_answer_varies_unless_the_author_sets_it() {
    let digit = |fields: String| {
        let page = format!(r#"Page(title: "Quiz", kind: Question({fields}, {CHOICES}))"#);
        digit_of_choice(&Tui::pages(&page), true)
    };
    let positions: Vec<_> =
        (0..12).map(|number| digit(format!(r#"ask: "Why {number}?""#))).collect();
    assert!(
        positions.windows(2).any(|pair| pair[0] == pair[1])
            && positions.windows(2).any(|pair| pair[0] != pair[1])
    );
    for position in ["1", "2"] {
        assert_eq!(digit(format!(r#"ask: "Why?", position: {position}"#)), position);
    }
}

#[test]
fn angle_bracket_keys_go_from_page_to_page_and_can_skip_a_task() {
    let mut tui = sample_page(TASK_PAGE);
    assert_eq!(tui.press(">").frame().page, LAST_PAGE);
    assert!(tui.press("<").is_in_task());
}

#[test]
fn space_at_the_end_of_a_lesson_opens_the_next_one() {
    let mut tui = Tui::lesson(&lesson("roles"));
    tui.press("end").press_until("page-down", 20, |tui| tui.app.was_last_input_refused());
    tui.shows("[Space] next lesson").press("space");
    assert_eq!((tui.frame().lesson.id.as_str(), tui.session_count()), ("acceptors", 1));
}

#[test]
fn z_starts_the_page_over() {
    let mut tui = sample_page(QUESTION_PAGE);
    let question = tui.text();
    assert_eq!(tui.press("page-down z").text(), question);
    assert_eq!(tui.press("z").text(), question);
}

#[test]
fn picking_a_line_of_pseudocode_opens_its_explanation_and_q_returns_to_the_page() {
    let mut tui = Tui::lesson(&lesson("pseudocode-tour"));
    let page = tui.enter("j", "line fixed").text();
    assert_eq!(tui.press("enter enter").session_count(), 2);
    assert_eq!(tui.press("q").text(), page);
}

#[test]
fn clicker_pages_through_the_full_screen_pseudocode_and_then_closes_it() {
    let mut tui = Tui::lesson(&lesson("pseudocode-tour"));
    let page = tui.enter("j", "line fixed").text();
    tui.press("enter page-down page-up").shows(" 1 of ");
    let mut seen = String::new();
    for _ in 0..10 {
        if tui.app.overlay().is_some() {
            seen += &tui.does_not_show("Acceptor A0").text();
            tui.press("page-down");
        }
    }
    for line in pseudocode_with_lesson_links(&tui.world().context().options) {
        assert!(seen.contains(line.text), "{}", line.text);
    }
    assert_eq!(tui.text(), page);
    assert_eq!(tui.press("enter page-up").text(), page);
}

#[test]
fn partition_says_which_side_has_a_quorum_only_after_the_question() {
    let mut tui = Tui::pages(&format!(
        r#"Page(title: "Quiz", setup: ["partition L0 A0"], kind: Question(ask: "Who?", {CHOICES}))"#
    ));
    tui.does_not_show("quorum");
    tui.press("page-down").shows("no quorum");
}

#[test]
fn space_is_labeled_deliver_only_if_it_delivers_a_single_message() {
    let mut tui = Tui::pages(
        r#"Page(title: "Stages", say: "Words.", setup: ["elect L0"], kind: Demo(stages: [
            (say: "One.", actions: ["deliver L0>A0"]),
            (say: "Two.", actions: ["phase1 L0 A1"]),
        ]))"#,
    );
    tui.shows("[Space] deliver").press("space");
    tui.shows("[Space] next");
}

#[test]
fn slot_counters_and_promises_are_drawn_only_on_a_page_that_lists_them() {
    let mut tui = Tui::pages(
        r#"Page(title: "Default", say: "Words.", setup: [
            "propose L0 1 put k v; elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0",
            "elect L1; phase1 L1 A0; deliver L1>A1",
        ]),
        Page(title: "Listed", say: "Words.",
            shows: ["chosen", "promises", "replicas.slot_out", "replicas.log", "acceptors.accepted"])"#,
    );
    tui.shows("0.0 A  ✓   ·   ·").does_not_show("slot_out");
    tui.press("space");
    tui.shows("0.0 A  ✓   ✗   ·").shows("slot_out: 1");
}

#[test]
fn rejected_key_opens_no_experiment() {
    for keys in ["k", "r A 0", "h", "p 1"] {
        let mut tui = sample_page(2);
        assert!(!tui.press(keys).is_in_experiment(), "{keys}");
    }
}

#[test]
fn speed_set_on_a_page_applies_to_its_experiment() {
    sample_page(2).press("+ g").shows("▸ 2×");
}

#[test]
fn lesson_resumes_on_the_right_one_of_two_pages_with_the_same_title() {
    let mut tui = Tui::pages(&r#"Page(title: "Same", say: "Words."),"#.repeat(3));
    let progress = tui.press("space").saved_progress();
    assert_eq!(progress.page_index_in(&tui.frame().lesson), 1);
}

#[test]
fn space_and_the_other_forward_keys_do_not_close_an_experiment() {
    for key in ["space", "right", ">"] {
        let mut tui = sample_page(2);
        tui.press("c A 2").repeat(key, 30);
        assert!(tui.is_in_experiment(), "{key}");
    }
}

#[test]
fn every_experiment_that_changes_something_is_kept() {
    let mut tui = sample_page(2);
    tui.press("c A 0 q c A 1").enter("S", "Mine").press("q c A 2 q C enter q");
    let runs = tui.app.workspace().library().saved_runs().iter();
    let titles: Vec<_> = runs.map(|run| run.title.as_str()).collect();
    let unnamed = "Experiment on sample/2";
    assert_eq!(titles, [unnamed, "Mine", unnamed]);

    tui.press("q").click_on("Saved runs").press("enter");
    assert!(!tui.is_up("A2") && tui.is_up("A0"));
    assert_eq!(tui.press("space").app.workspace().library().saved_runs().len(), 3);
}

#[test]
fn clicker_returns_to_the_page_from_any_menu_or_experiment() {
    for keys in ["?", "/", "f", "j", ":", "s", "!", "c", "b", "c A 0", "p 0", "g", "t", "d enter"] {
        let mut tui = sample_page(2);
        let page = tui.text();
        tui.press(keys).press_until("page-up", 60, |tui| {
            let app = &tui.app;
            app.overlay().is_none() && !app.is_screen_blanked() && tui.session_count() == 1
        });
        assert_eq!(tui.text(), page, "{keys}");
    }
}

#[test]
fn panels_replace_the_cluster_on_their_page_only() {
    let mut tui = Tui::pages(
        r#"Page(title: "Count", say: "Words.", panels: [sequence, costs],
            setup: ["elect L0"], kind: Demo(actions: ["deliver L0>A0"])),
        Page(title: "After", say: "Words.")"#,
    );
    tui.shows("message delays").shows("Words.");
    tui.shows("━▶│").does_not_show("starts an election");
    tui.does_not_show("Acceptor A0");
    tui.press("c").shows("Acceptor [A0]").press("esc space");
    tui.shows("Acceptor A0").does_not_show("message delays");
}

#[test]
fn page_with_a_bug_can_be_replayed_without_it() {
    let mut tui = Tui::pages(
        r#"Page(title: "Amnesia", say: "Words.",
            setup: ["option bugs +amnesia", "elect L0", "deliver L0>A0", "restart A0"])"#,
    );
    let page = tui.text();
    tui.press("f F").shows("Replay without the bug");
    assert_eq!(tui.press("q").text(), page);
    sample_page(1).press("F").shows("No bug has affected this run");
}

/// Besides Page Up and Page Down, clickers send Escape and a period.
#[test]
fn escape_and_period_do_not_change_the_page() {
    let mut tui = sample_page(2);
    let page = tui.text();
    for keys in ["esc esc", ". .", ". page-down"] {
        assert_eq!(tui.press(keys).text(), page, "{keys}");
    }
}

#[test]
fn lone_leader_gets_a_rival_when_it_is_preempted_or_crashed() {
    let text = r#"Lesson(format: 1, id: "lone", title: "Lone", about: "A test.",
        cluster: (leaders: 1), setup: ["put k v", "elect L0", "phase1 L0 A0 A1"],
        pages: [Page(title: "One leader", say: "Words.")])"#;
    let lesson = Lesson::parse("lone.ron", text).unwrap().into();
    for keys in ["p 0", "c L 0"] {
        let mut tui = Tui::lesson(&lesson);
        let page = tui.text();
        tui.press(keys);
        tui.press_until("space", 40, |tui| tui.is_active(1));
        assert_eq!(tui.press("q").text(), page, "{keys}");
    }
}

#[test]
fn rival_added_for_a_lone_leader_never_bridges_a_partition_or_starts_an_election() {
    for (fields, leaders) in [
        (r#"setup: ["partition L0 A0 | A1 A2"],"#, 2),
        ("options: (start: run),", 1),
        (r#"setup: ["partition L0 A0 | A1 A2", "heal"],"#, 2),
    ] {
        let text = format!(
            r#"Lesson(format: 1, id: "lone", title: "Lone", about: "A test.", cluster: (leaders: 1),
            {fields} pages: [Page(title: "One leader", say: "Words.")])"#
        );
        let mut tui = Tui::lesson(&Lesson::parse("lone.ron", &text).unwrap().into());
        tui.enter(":", "crash L0");
        assert_eq!(tui.world().cluster().leaders, leaders, "{text}");
        let reaches_a1 = |leader: &str| {
            tui.world().is_link_intact(leader.parse().unwrap(), "A1".parse().unwrap())
        };
        assert_eq!(reaches_a1("L1"), reaches_a1("L0"));
    }
}

#[test]
fn lesson_opened_without_loading_its_progress_is_never_saved() {
    let mut tui = Tui::of(Session::lesson(&sample_lesson()).unwrap());
    tui.press("space");
    assert_eq!(tui.app.take_effects_to_save_now(), []);
    assert_eq!(tui.effects, []);
}

#[test]
fn reopened_lesson_looks_the_same_at_every_frame() {
    let mut tui = sample_page(1);
    while tui.press("page-down").app.heading().title != "Summary" {
        assert_eq!(reopen(tui.saved_progress()).text(), tui.text());
    }
}

#[test]
fn reopened_lesson_restores_an_attempt() {
    let mut tui = sample_page(TASK_PAGE);
    tui.apply("deliver L1>A0");
    assert_eq!(reopen(tui.saved_progress()).text_of_resumed_task(), tui.text());
}

#[test]
fn lesson_that_is_done_starts_over() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.press("1 > > page-down end").shows("Sample: done");
    assert_eq!(reopen(tui.saved_progress()).frame().page, 1);
}

#[test]
fn starting_a_finished_lesson_over_keeps_the_saved_work() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.press("1 > >");
    tui.apply("deliver L1>A0").apply("deliver L1>A2");
    tui.press("page-up end");
    let finished = tui.saved_progress();
    assert_eq!(finished.solutions.len(), 1);
    // The new save must include the old work. On a full disk, earlier saves are still waiting to be
    // written, and this save replaces them.
    let again = reopen(finished.clone()).press("space").saved_progress();
    assert_eq!(again.solutions, finished.solutions);
    assert!(again.has_reached_end && again.page_number < LAST_PAGE);
    assert_eq!((again.attempts.len(), again.attempts), (1, finished.attempts));
}

#[test]
fn attempt_that_no_longer_replays_is_set_aside_before_a_new_one_replaces_it() {
    let mut progress = sample_page(TASK_PAGE).apply("deliver L1>A0").saved_progress();
    let lines = progress.attempts.get_mut(&progress.page).unwrap();
    lines.push("deliver L1>A0 p2a".to_owned());
    let outdated = BTreeSet::from([SavedAttempt {
        page: progress.page.clone(),
        actions: lines.clone(),
        is_solution: false,
    }]);

    let mut tui = reopen(progress);
    tui.shows("The lesson has changed.");
    let saved = tui.apply("deliver L1>A1").saved_progress();
    assert_eq!(saved.outdated_attempts, outdated);
    assert_eq!(saved.attempts[&saved.page].len(), 1);

    reopen(saved).does_not_show("The lesson has changed.");
}

#[test]
fn solution_that_misses_the_goal_is_kept_as_outdated() {
    let mut progress = sample_page(TASK_PAGE).saved_progress();
    let (page, actions) = (progress.page.clone(), vec!["deliver L1>A0".to_owned()]);
    progress.solutions.insert(page.clone(), actions.clone());
    let saved = reopen(progress).shows(&page).press(">").saved_progress();
    assert!(saved.solutions.is_empty());
    assert_eq!(saved.outdated_attempts, [SavedAttempt { page, actions, is_solution: true }].into());
}

#[test]
fn reloaded_lesson_stays_on_its_page() {
    let parse = |pages: &str| {
        let text =
            format!(r#"Lesson(format: 1, id: "x", title: "X", about: "x", pages: [{pages}])"#);
        Lesson::parse("x.ron", &text).unwrap()
    };
    let [first, second] =
        ["One", "Two"].map(|title| format!(r#"Page(title: "{title}", say: "Words."),"#));
    let mut tui = Tui::lesson(&parse(&format!("{first}{second}")).into());
    tui.press("space").shows("2 of 2");
    tui.app.reload_lesson(Ok(parse(&format!("{second}{first}"))));
    tui.shows("Two").shows("1 of 2").shows("Reloaded x.ron.");

    tui.press("space");
    let renamed = first.replace("One", "Uno");
    tui.app.reload_lesson(Ok(parse(&format!("{second}{renamed}"))));
    tui.shows("Uno").shows("2 of 2");
}

#[test]
fn reloaded_lesson_keeps_an_experiment_or_an_attempt() {
    for (page, actions) in [(2, "crash A2"), (TASK_PAGE, "deliver L1>A0")] {
        let mut tui = sample_page(page);
        let screen = tui.apply(actions).text();
        tui.app.reload_lesson(Ok(Lesson::clone(&sample_lesson())));
        let reloaded =
            if tui.press("esc").is_in_task() { tui.text_of_resumed_task() } else { tui.text() };
        assert_eq!(reloaded, screen);
    }
}

#[test]
fn new_cluster_in_an_experiment_is_saved_apart_from_the_lesson() {
    let mut tui = sample_page(2);
    let page = tui.text();
    tui.apply("crash A2");
    tui.press("o right").shows("The original is kept");
    tui.press("enter").apply("crash A3");
    let library = tui.app.workspace().library();
    let steps = library.saved_runs().iter().map(|run| run.step);
    assert_eq!(steps.collect::<Vec<_>>(), [7, 4], "the replay and the first experiment");
    let progress = library.lesson_progress(&sample_lesson()).unwrap();
    assert_eq!(reopen(progress.clone()).text(), page);
    assert_eq!(tui.press("q").text(), page);
}

#[test]
fn new_cluster_in_an_experiment_still_offers_the_way_back_to_the_lesson() {
    let mut tui = sample_page(2);
    tui.press("c A 0 o right enter").shows("[q] back to lesson");
}

#[test]
fn lesson_file_never_replaces_a_built_in_lesson() {
    let built_in = &built_in_lessons()[0];
    let impostor = format!(
        r#"Lesson(format: 1, id: "{}", title: "Impostor", about: "x",
            pages: [Page(title: "One", say: "Words."), Page(title: "Two", say: "Words.")])"#,
        built_in.id
    );
    let mut tui = Tui::home(Vec::new());
    tui.app.open_file_contents("link", &impostor).unwrap();
    tui.press("space").shows("Impostor");
    tui.press("q 4 home").shows("Impostor");
    let library = tui.app.workspace().library();
    assert_eq!(library.find_lesson(&built_in.id).unwrap().title, built_in.title);
    assert!(library.lesson_progress(built_in).is_none());
}

#[test]
fn look_at_the_slides_leaves_start_here_on_the_home_screen() {
    let mut tui = Tui::home(Vec::new());
    let slide = tui.press("3 space").text();
    tui.press("q").shows("[1] Start here");
    assert_eq!(tui.press("space").text(), slide);
    assert_eq!(tui.press("q 1").frame().lesson.id, "introduction");
}

#[test]
fn home_screen_offers_start_to_a_new_user_and_continue_to_a_returning_user() {
    let mut tui = Tui::home(Vec::new());
    tui.shows("▸ [1] Start here").press("enter > >");
    assert_eq!(tui.frame().lesson.id, "introduction");

    let mut returning = Tui::home(vec![tui.saved_progress()]);
    returning.shows("▸ [1] Continue").shows("(page 3 of ");
    assert_eq!(returning.press("enter").text(), tui.text());
}

#[test]
fn continue_opens_the_next_lesson_only_once_the_current_lesson_is_done() {
    let mut tui = Tui::lesson(&lesson("roles"));
    tui.press_until(">", 9, |tui| tui.frame().is_awaiting_answer());
    tui.press("1 end q space").shows("Roles and messages: not done");
    tui.press("home");
    while !tui.frame().shows_student_result() {
        let is_question = tui.frame().is_awaiting_answer();
        tui.press(if is_question { "1 >" } else { "page-down" });
    }
    assert_eq!(tui.press("q space").frame().lesson.id, "acceptors");
}

#[test]
fn space_reopens_a_deck_from_a_file_after_an_accidental_quit() {
    let deck = r#"Lesson(format: 1, id: "mine", title: "Mine", track: lecture,
        pages: [Page(title: "One", say: "Words."), Page(title: "Two", say: "Words.")])"#;
    let mut tui = Tui::home(Vec::new());
    tui.app.open_file_contents("mine.ron", deck).unwrap();
    tui.press("q space").shows("1 of 2");
    tui.press("space q space").shows("2 of 2");
}

/// This is checked here because the assertions in a lesson file can't say that nothing was sent.
#[test]
fn replica_that_missed_the_last_decisions_asks_for_nothing() {
    let mut tui = Tui::lesson(&lesson("lost-message"));
    tui.press("j").pick("A loss that nobody notices");
    tui.press("page-down").shows("R1 has nothing to resend.");
}

#[test]
fn digit_that_opens_an_experiment_says_so_and_names_the_key_that_returns() {
    let mut tui = Tui::home(Vec::new());
    let page = tui.press("1").text();
    tui.press("1").shows("This is an experiment.").shows("or q to return.");
    assert_eq!(tui.press("q").text(), page);
}
