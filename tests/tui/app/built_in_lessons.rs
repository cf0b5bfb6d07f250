//! Properties that hold for every built-in lesson, whatever it says.

use std::sync::Arc;

use paxoscope::engine::sim::{Action, plan_preemption};
use paxoscope::engine::syntax::format_action;
use paxoscope::lesson::FrameKind;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::{App, Key, Session};

use crate::common::screen::Tui;
use crate::full_case_count;

use crate::tui::fixtures::lessons_to_page_through;

fn is_finished(tui: &Tui) -> bool {
    let notice = tui.app.notice().unwrap_or_default();
    notice.starts_with("This is the last page.")
}

/// Returns the lessons except the FAQ, which has more pages than all others together.
fn lessons_except_faq() -> impl Iterator<Item = Arc<Lesson>> {
    lessons_to_page_through().filter(|lesson| lesson.id != "faq")
}

/// Calls `check` on every `stride`th frame of each lesson, if that frame draws any nodes. A frame
/// is what a lesson shows between two key presses. The `ROUNDS` variable divides the stride.
fn for_sampled_frames(stride: usize, mut check: impl FnMut(&mut Tui)) {
    for lesson in lessons_except_faq() {
        let session = Session::lesson(&lesson).unwrap();
        let count = session.guide().unwrap().frames().len();
        let mut tui = Tui::home(Vec::new());
        tui.app = App::showing(session);
        for index in (0..count).step_by(stride.div_ceil(full_case_count(1) as usize)) {
            tui.app.seek(index);
            let scene = tui.scene();
            if !scene.picture.nodes.is_empty() {
                check(&mut tui);
            }
        }
    }
}

#[test]
fn every_question_and_task_can_be_solved() {
    for lesson in lessons_except_faq() {
        let mut tui = Tui::of(Session::lesson(&lesson).unwrap());
        for _ in 0..2_000 {
            match tui.frame().kind.clone() {
                FrameKind::Task(task) => solve(&mut tui, &task.solution),
                FrameKind::Question(_) => answer(&mut tui),
                _ if is_finished(tui.press("space")) => break,
                _ => {}
            }
        }
        assert!(is_finished(&tui), "{}", tui.text());
    }
}

/// Tries every wrong answer and then the correct one.
fn answer(tui: &mut Tui) {
    let FrameKind::Question(choices) = tui.frame().kind.clone() else { unreachable!() };
    let (correct, wrong): (Vec<_>, Vec<_>) =
        choices.iter().zip(1..).partition(|(choice, _)| choice.is_correct);

    assert_eq!(correct.len(), 1, "{}", tui.text());
    for (_, digit) in wrong {
        let kind = &tui.press(&digit.to_string()).frame().kind;
        assert!(matches!(kind, FrameKind::Question(_)), "{}", tui.text());
    }
    let (_, digit) = correct[0];
    let kind = &tui.press(&digit.to_string()).frame().kind;
    assert!(matches!(kind, FrameKind::Answer(_)), "{}", tui.text());
}

/// Types `solution` on the command line. The keys go straight to the app, because [`Tui::press`]
/// would wait while the app checks that the task can still be solved.
fn solve(tui: &mut Tui, solution: &[Action]) {
    for action in solution {
        assert!(tui.is_in_task(), "{}", tui.text());
        let line = format_action(action, tui.world());
        _ = tui.app.handle_key(Key::Char(':'));
        tui.paste(&line);
        _ = tui.app.handle_key(Key::Enter);
    }
    assert!(matches!(tui.frame().kind, FrameKind::TaskSolved), "{}", tui.text());
}

#[test]
fn faults_can_be_injected_on_any_page_and_q_returns_to_it() {
    let (mut crashes, mut preemptions) = (0, 0);
    for_sampled_frames(17, |tui| {
        // Skip tasks. A task may count a fault as a move toward its goal, and then `q` would leave
        // the lesson.
        if tui.is_in_task() {
            return;
        }
        let page = tui.text();
        let world = tui.world().clone();
        for process in tui.pictured_processes() {
            // `c A 1` crashes A1, and `r A 1` restarts it. Both open a copy of the page's run.
            let key = if world.is_up(process) { "c" } else { "r" };
            let name = process.to_string();
            tui.press(&format!("{key} {} {}", &name[..1], &name[1..]));
            assert_ne!(tui.is_up(&name), world.is_up(process), "{name}:\n{page}");
            tui.press("q");
            crashes += 1;
        }
        for leader in world.cluster().leaders() {
            if plan_preemption(&world, leader).is_ok_and(|plan| !plan.is_empty()) {
                tui.press(&format!("p {}", leader.0));
                assert!(tui.is_in_experiment(), "{}", tui.text());
                tui.press("q");
                preemptions += 1;
            }
        }
        assert_eq!(tui.text(), page);
    });
    assert!(crashes > 50 && preemptions > 5, "{crashes} and {preemptions}");
}
