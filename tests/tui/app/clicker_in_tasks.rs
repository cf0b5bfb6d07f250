//! Page Up and Page Down in a task, as a lecturer uses them while the class calls out moves.

use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, ActionKind};
use paxoscope::engine::syntax::format_action;
use paxoscope::lesson::Help;

use crate::common::screen::{Tui, lesson};
use crate::scaled_case_count;
use crate::tui::fixtures::lessons_to_page_through;

/// Returns the moves that the open task allows and that a key can make.
fn allowed_moves(tui: &Tui) -> Vec<Action> {
    let (frame, world) = (tui.frame(), tui.world());
    let mut moves = world.enabled_actions();
    moves.retain(|action| action.kind() != ActionKind::Restart);
    moves.extend(world.crashed_machines().map(Action::Restart));
    moves.retain(|action| {
        let is_shown = action.envelope().is_none_or(|envelope| frame.view.shows_message(envelope));
        is_shown && frame.task().unwrap().check_allowed(tui.run_tree(), [action]).is_ok()
    });
    moves
}

/// Makes one to five random moves in each built-in task, and calls `check` with the number of moves
/// made.
fn after_random_moves(check: impl Fn(&mut Tui, usize)) {
    let mut task_count = 0;
    for seed in crate::seeds(scaled_case_count(5)) {
        let mut rng = Rng::new(seed);
        for lesson in lessons_to_page_through() {
            let mut tui = Tui::lesson(&lesson);
            let frames = tui.lesson_frames();
            for index in (0..frames.len()).filter(|&index| frames[index].task().is_some()) {
                tui.app.seek(index);
                let (wanted, mut made) = (*rng.pick(&[1, 2, 3, 4, 5]).unwrap(), 0);
                while made < wanted
                    && tui.is_in_task()
                    && let Some(action) = rng.pick(&allowed_moves(&tui))
                {
                    tui.apply(&format_action(action, tui.world()));
                    made += 1;
                }
                assert!(made > 0, "{}", tui.text());
                check(&mut tui, made);
                task_count += 1;
            }
        }
    }
    assert!(task_count > 40, "{task_count}");
}

#[test]
fn page_down_retraces_what_page_up_went_back_over_and_is_no_help() {
    after_random_moves(|tui, moves| {
        let state = |tui: &Tui| (tui.frame().page, tui.is_in_task(), tui.run_tree().actions());
        let before = state(tui);
        for presses in [1, moves] {
            tui.repeat("page-up", presses);
            assert!(state(tui) != before, "{}", tui.text());
            tui.repeat("page-down", presses);
            assert!(state(tui) == before, "{}", tui.text());
        }
        assert!(tui.saved_progress().help.values().all(|help| *help == Help::Correction));
    });
}

#[track_caller]
fn assert_page_down_plays_the_authors_solution(tui: &mut Tui) {
    for action in tui.frame().task().unwrap().solution.clone() {
        tui.press("page-down");
        assert_eq!(tui.run_tree().last_action(), Some(&action), "{}", tui.text());
    }
    assert!(tui.frame().shows_solved_task());
}

#[test]
fn page_down_plays_the_authors_solution_after_starting_over() {
    after_random_moves(|tui, _| {
        assert_page_down_plays_the_authors_solution(tui.press("page-up z"));
    });
}

fn stable_storage(page: &str) -> Tui {
    let mut tui = Tui::lesson(&lesson("stable-storage"));
    tui.enter("j", page);
    tui
}

fn in_a_later_sitting(tui: &Tui) -> Tui {
    let mut later = Tui::home(vec![tui.saved_progress()]);
    later.press("1");
    later
}

#[test]
fn later_sitting_gets_the_authors_solution_and_keeps_the_result() {
    let mut morning = stable_storage("Get Ann chosen too");
    morning.press("c A 1 r A 1 c A 2 r A 2").apply("deliver L0>A2 p1a").apply("deliver L0>A2 p2a");
    let mut afternoon = in_a_later_sitting(morning.shows("SOLVED"));
    assert_page_down_plays_the_authors_solution(afternoon.enter("j", "Get Ann chosen too"));
    afternoon.press("end").shows("1 solved without help");
}

#[test]
fn half_played_task_says_so_until_the_next_move() {
    let mut morning = stable_storage("2");
    let mut afternoon = in_a_later_sitting(morning.press("3").does_not_show("earlier"));
    assert_eq!(afternoon.run_tree().actions(), morning.run_tree().actions());
    afternoon.shows("have been kept. Press z to start over").press("3").does_not_show("earlier");
}

#[test]
fn move_is_retraced_even_from_the_page_before_but_not_after_an_undo() {
    let mut tui = stable_storage("2");
    let moves = tui.press("3").run_tree().actions();
    tui.press("page-up page-up page-down").shows("[PgDn] show again").press("page-down");
    assert_eq!(tui.run_tree().actions(), moves);
    assert_page_down_plays_the_authors_solution(tui.press("left"));
}

#[test]
fn message_has_its_digit_again_after_its_receiver_restarts() {
    stable_storage("2").shows("2▾ L1→A1 p1a").press("c A 1 r A 1 2").shows("A1 adopts");
}

#[test]
fn answers_that_were_only_shown_are_reported_as_such_and_unfinished() {
    let mut tui = stable_storage("2");
    tui.press_until("page-down", 200, |tui| tui.frame().shows_student_result());
    tui.shows("answer shown").shows("not done").does_not_show("skipped");
}
