//! Properties that hold for every built-in lesson, whatever it says.

use std::sync::Arc;

use paxoscope::engine::sim::{Action, plan_preemption};
use paxoscope::engine::syntax::{Lesson, format_action};
use paxoscope::lesson::FrameKind;
use paxoscope::tui::app::{App, Key, Session as AppSession};

use crate::all_rounds;
use crate::common::screen::Session;

use crate::tui::fixtures::lessons_to_page_through;

fn is_finished(session: &Session) -> bool {
    let notice = session.app.notice().unwrap_or_default();
    notice.starts_with("This is the last page.")
}

/// Returns the lessons except the FAQ, which has more pages than all others together.
fn course() -> impl Iterator<Item = Arc<Lesson>> {
    lessons_to_page_through().filter(|lesson| lesson.id != "faq")
}

/// Calls `check` for every `stride`th frame of the course that draws boxes. More `ROUNDS`
/// shorten the stride.
fn for_each_frame(stride: usize, mut check: impl FnMut(&mut Session)) {
    for lesson in course() {
        let opened = AppSession::lesson(&lesson).unwrap();
        let count = opened.guide().unwrap().frames().len();
        let mut session = Session::home(Vec::new());
        session.app = App::showing(opened);
        for index in (0..count).step_by(stride.div_ceil(all_rounds(1) as usize)) {
            session.app.seek(index);
            let scene = session.scene();
            if !scene.picture.nodes.is_empty() {
                check(&mut session);
            }
        }
    }
}

#[test]
fn every_question_and_task_can_be_solved() {
    for lesson in course() {
        let mut session = Session::of(AppSession::lesson(&lesson).unwrap());
        for _ in 0..2_000 {
            match session.frame().kind.clone() {
                FrameKind::Task(task) => solve(&mut session, &task.solution),
                FrameKind::Question(_) => answer(&mut session),
                _ if is_finished(session.press("space")) => break,
                _ => {}
            }
        }
        assert!(is_finished(&session), "{}", session.text());
    }
}

/// Tries every wrong answer and then the correct one.
fn answer(session: &mut Session) {
    let FrameKind::Question(choices) = session.frame().kind.clone() else { unreachable!() };
    let (correct, wrong): (Vec<_>, Vec<_>) =
        choices.iter().zip(1..).partition(|(choice, _)| choice.is_correct);

    assert_eq!(correct.len(), 1, "{}", session.text());
    for (_, digit) in wrong {
        let kind = &session.press(&digit.to_string()).frame().kind;
        assert!(matches!(kind, FrameKind::Question(_)), "{}", session.text());
    }
    let (_, digit) = correct[0];
    let kind = &session.press(&digit.to_string()).frame().kind;
    assert!(matches!(kind, FrameKind::Answer(_)), "{}", session.text());
}

/// Types `solution` on the command line, without waiting for the dead-end search.
fn solve(session: &mut Session, solution: &[Action]) {
    for action in solution {
        assert!(session.is_in_task(), "{}", session.text());
        let line = format_action(action, session.world());
        _ = session.app.handle_key(Key::Char(':'));
        session.paste(&line);
        _ = session.app.handle_key(Key::Enter);
    }
    assert!(matches!(session.frame().kind, FrameKind::TaskSolved), "{}", session.text());
}

#[test]
fn faults_can_be_injected_on_any_page_and_q_returns_to_it() {
    let (mut crashes, mut preemptions) = (0, 0);
    for_each_frame(17, |session| {
        // In a task, a fault may be a move.
        if session.is_in_task() {
            return;
        }
        let page = session.text();
        let world = session.world().clone();
        for process in session.nodes() {
            let key = if world.is_up(process) { "c" } else { "r" };
            let name = process.to_string();
            session.press(&format!("{key} {} {}", &name[..1], &name[1..]));
            assert_ne!(session.is_up(&name), world.is_up(process), "{name}:\n{page}");
            session.press("q");
            crashes += 1;
        }
        for leader in world.cluster().leaders() {
            if plan_preemption(&world, leader).is_ok_and(|plan| !plan.is_empty()) {
                session.press(&format!("p {}", leader.0));
                assert!(session.is_in_experiment(), "{}", session.text());
                session.press("q");
                preemptions += 1;
            }
        }
        assert_eq!(session.text(), page);
    });
    assert!(crashes > 50 && preemptions > 5, "{crashes} and {preemptions}");
}
