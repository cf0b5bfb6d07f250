//! The keys that the bottom row offers in a lesson, the most important first. They depend on the
//! current [frame](crate::lesson::LessonFrame). For example, a question offers:
//!
//! ```text
//! [1-2] answer  [PgDn] show the answer  [←] back  [f] faults  [?] help  [q] home
//! ```

use crate::engine::sim::{Action, ActionKind};
use crate::lesson::format::LessonTrack;
use crate::lesson::{FrameKind, Task};
use crate::tui::app::availability::check_task_allows;
use crate::tui::app::input::targeted_commands::{
    CRASH, CUT_LINK, CUT_ONE_WAY, PREEMPT, TARGETED_COMMANDS,
};
use crate::tui::app::input::{AppCommand, KeyGroup, KeyHint, Menu, Move};
use crate::tui::app::session::guide::{AfterLastFrame, ChoiceState, Guide};
use crate::tui::scene::{SceneInput, displayed_messages};

pub(crate) fn lesson_hints(guide: &Guide, scene_input: &SceneInput<'_>) -> Vec<KeyHint> {
    let frame = guide.frame();
    let mut hints = match &frame.kind {
        FrameKind::Task(task) => return task_hints(task, guide, scene_input),
        FrameKind::StudentResult => return result_hints(guide, scene_input),
        FrameKind::Question(choices) => question_hints(guide.choice_state(), choices.len()),
        FrameKind::Answer(choices) => {
            vec![
                step_hint(guide, scene_input),
                KeyHint::for_digit_range(choices.len(), "other answers"),
            ]
        }
        FrameKind::Read | FrameKind::TaskSolved => vec![step_hint(guide, scene_input)],
    };
    if frame.page_spec().lists_pseudocode {
        hints.insert(0, KeyHint::labeled(Move::Confirm, "pseudocode"));
    }
    hints.push(back_hint(guide));
    hints.extend(result_shortcut_hint(guide));
    hints.push(KeyHint::new(Menu::Faults));
    if frame.lesson.track == Some(LessonTrack::Lecture) {
        hints.push(KeyHint::labeled(Menu::Options, "what if"));
    }
    hints.extend([Menu::Faq, Menu::Jump].map(KeyHint::new));
    hints.push(KeyHint::new(AppCommand::NextPanel));
    hints.extend([&CRASH, &PREEMPT].map(Menu::Target).map(KeyHint::new));
    hints
}

/// Returns the entry for Space, labeled with what comes next.
fn step_hint(guide: &Guide, scene_input: &SceneInput<'_>) -> KeyHint {
    let step = |label: &str| KeyHint::labeled(Move::Step, label);
    let Some(next) = guide.next_frame() else {
        return match guide.after_last_frame() {
            AfterLastFrame::Stay => step("next").available_if(false),
            AfterLastFrame::OpenNextLesson(_) => step("next lesson"),
            AfterLastFrame::CloseSession => step("done"),
        };
    };
    let frame = guide.frame();
    let is_one_step = next.run.step_number() == frame.run.step_number() + 1;
    match (&frame.advance_key_label, scene_input.next_action) {
        _ if next.shows_student_result() => step("your result"),
        (Some(label), _) => step(label),
        (None, Some(Action::Deliver(_))) if is_one_step => step("deliver"),
        (None, _) => step("next"),
    }
}

fn back_hint(guide: &Guide) -> KeyHint {
    KeyHint::new(Move::Back).available_if(guide.can_go_back())
}

fn result_shortcut_hint(guide: &Guide) -> Option<KeyHint> {
    guide.needs_shortcut_to_result().then(|| KeyHint::labeled(Move::Last, "your result"))
}

fn question_hints(choice_state: ChoiceState, choice_count: usize) -> Vec<KeyHint> {
    let reveal = |movement| KeyHint::labeled(movement, "show the answer");
    match choice_state {
        ChoiceState::Untouched => {
            vec![KeyHint::for_digit_range(choice_count, "answer"), reveal(Move::ClickerNext)]
        }
        ChoiceState::Highlighted(_) => {
            vec![
                KeyHint::labeled(Move::Step, "answer"),
                KeyHint::new(Move::Up),
                reveal(Move::ClickerNext),
            ]
        }
        ChoiceState::Picked(_) => {
            vec![
                KeyHint::for_digit_range(choice_count, "try again"),
                reveal(Move::Step).with_keys("Space/PgDn/→"),
            ]
        }
    }
}

/// Returns the keys for the summary of the student's results at the end of a lesson.
fn result_hints(guide: &Guide, scene_input: &SceneInput<'_>) -> Vec<KeyHint> {
    let count = guide.frame().lesson.exercises().count();
    let mut hints = match guide.after_last_frame() {
        _ if guide.is_result_row_selected() => vec![KeyHint::labeled(Move::Step, "go there")],
        AfterLastFrame::Stay => Vec::new(),
        AfterLastFrame::OpenNextLesson(_) | AfterLastFrame::CloseSession => {
            vec![step_hint(guide, scene_input)]
        }
    };
    hints.extend([
        KeyHint::for_digit_range(count.min(9), "revisit"),
        KeyHint::labeled(Move::StartOver, "erase work"),
        KeyHint::new(Move::Up),
        back_hint(guide),
    ]);
    hints
}

fn task_hints(task: &Task, guide: &Guide, scene_input: &SceneInput<'_>) -> Vec<KeyHint> {
    let step = |label| KeyHint::labeled(Move::Step, label);
    let can_deliver = displayed_messages(scene_input.run.get_or_replay(), scene_input.view)
        .any(|message| !scene_input.run.world().is_held(message));
    let may_deliver = task.allows_kind(scene_input.run.get_or_replay(), ActionKind::Deliver);
    let mut hints = match scene_input.next_message().filter(|_| may_deliver) {
        Some(_) => vec![step("deliver")],
        None if guide.has_move_to_retrace() => {
            vec![KeyHint::labeled(Move::ClickerNext, "show again")]
        }
        None if guide.mistake().is_some() => vec![step("undo the mistake").with_keys("Space/PgDn")],
        None => Vec::new(),
    };
    // Page Down performs the action that was just added to `hints`. If none was added, Page Down
    // shows a step of the solution.
    let page_down_reveals = hints.is_empty();
    if scene_input.next_message().is_none() && may_deliver {
        hints.push(KeyHint::new(Move::Digit(1)).available_if(can_deliver));
    }
    // Three keys create partitions. List the two that cut a single link last, so that they don't
    // push the keys of other actions off a narrow screen.
    let link_cuts = [&CUT_LINK, &CUT_ONE_WAY].map(|cut| AppCommand::Open(Menu::Target(cut)));
    let (link_cuts, other_moves): (Vec<_>, Vec<_>) =
        allowed_moves(scene_input).partition(|hint| link_cuts.contains(&hint.command));
    hints.extend(other_moves);
    let reveal = |movement| KeyHint::labeled(movement, "show a step");
    if guide.has_hint_left() {
        hints.push(KeyHint::new(Move::Hint));
    } else if page_down_reveals {
        hints.push(reveal(Move::Hint).with_keys("H/PgDn"));
    } else if guide.mistake().is_none() {
        hints.push(reveal(Move::Hint));
    }
    hints.push(back_hint(guide));
    hints.push(KeyHint::labeled(Move::NextMilestone, "skip").relevant_if(guide.has_next_page()));
    if page_down_reveals && guide.has_hint_left() {
        hints.push(reveal(Move::ClickerNext));
    }
    hints.push(KeyHint::new(Move::StartOver).available_if(guide.has_steps_in_task()));
    hints.push(KeyHint::new(Move::Up).available_if(can_deliver));
    hints.extend(link_cuts);
    hints.extend(result_shortcut_hint(guide));
    hints
}

/// Returns the keys of the moves that the open task currently allows, except deliveries.
fn allowed_moves(scene_input: &SceneInput<'_>) -> impl Iterator<Item = KeyHint> {
    TARGETED_COMMANDS
        .iter()
        .filter(|targeted_command| KeyGroup::FAULTS.contains(&targeted_command.group))
        .map(|targeted_command| Menu::Target(targeted_command).into())
        .chain([AppCommand::Heal, Menu::Submit.into(), Menu::Bugs.into()])
        .filter(|command| check_task_allows(command, scene_input).is_ok())
        .map(KeyHint::new)
}
