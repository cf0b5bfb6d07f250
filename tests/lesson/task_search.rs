//! In a lesson's task, a student steers a run to a goal. A search suggests the next step, and
//! detects dead ends: states from which the goal is unreachable. The search must try the actions
//! that the task allows, and no others.

use std::sync::Arc;

use paxoscope::engine::checker::SearchOutcome;
use paxoscope::engine::syntax::{format_action, parse_action};
use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{FrameKind, Task, lesson_frames};

use super::lesson_source;

const PROVEN_DEAD_END_MESSAGE: &str = "No sequence of moves can reach the goal from here.";

struct Attempt {
    task: Task,
    run: RunTree,
}

impl Attempt {
    /// Applies the actions in `setup`, starts `Task(task_fields)`, and takes the student's `steps`.
    fn new(setup: &str, task_fields: &str, steps: &[&str]) -> Self {
        let text = lesson_source(&format!(
            r#"cluster: (acceptors: 1, leaders: 2, replicas: 1, clients: 1), setup: ["{setup}"],
            pages: [Page(title: "T", say: "S", kind: Task({task_fields}, hints: ["H"], after: "A"))]"#
        ));
        let lesson = Arc::new(Lesson::parse("test", &text).unwrap());
        let frame = lesson_frames(&lesson).unwrap().remove(0);
        let (FrameKind::Task(task), mut run) = (frame.kind, frame.run) else {
            panic!("the first frame should be the task");
        };
        for step in steps {
            let action = parse_action(step, run.world()).unwrap();
            task.check_allowed(&run, [&action]).unwrap();
            run.apply(action).unwrap();
        }
        Self { task, run }
    }

    fn dead_end_reason(&self) -> Option<String> {
        let outcome = self.task.new_solution_search(&self.run).run_to_completion();
        self.task.dead_end_reason(&self.run, &outcome)
    }

    fn suggested_action(&self) -> Option<String> {
        let action = self.task.suggest_action(&self.run)?;
        Some(format_action(&action, self.run.world()))
    }
}

#[test]
fn search_tries_a_request_even_if_the_setup_issued_an_identical_one() {
    let task = r#"goal: InFlight("request(B)"), allow: [submit, drop],
        solution: ["submit C0 put k v"]"#;
    let attempt = Attempt::new("submit C0 put k v", task, &["drop C0>R0 request(A)"]);
    assert_eq!(attempt.dead_end_reason(), None);
    assert_eq!(attempt.suggested_action().as_deref(), Some("submit C0 put k v"));
}

#[test]
fn search_tries_a_request_as_often_as_the_solution_repeats_it() {
    let task = r#"goal: InFlight("request(B)"), allow: [submit, drop],
        solution: ["submit C0 put k v", "submit C0 put k v"]"#;
    let steps = ["submit C0 put k v", "drop C0>R0 request(A)"];
    let attempt = Attempt::new("elect L0", task, &steps);
    assert_eq!(attempt.dead_end_reason(), None);
    assert_eq!(attempt.suggested_action().as_deref(), Some("submit C0 put k v"));
}

#[test]
fn search_tries_the_timeout_of_an_idle_leader() {
    let task = r#"goal: Active("L1"), allow: [deliver, timeout], limits: {timeout: 1},
        solution: ["timeout L1", "deliver L1>A0 p1a", "deliver A0>L1 p1b"]"#;
    let attempt = Attempt::new("elect L0", task, &["deliver L0>A0 p1a"]);
    assert_eq!(attempt.dead_end_reason(), None);
    assert_eq!(attempt.suggested_action().as_deref(), Some("timeout L1"));
}

#[test]
fn crash_is_a_dead_end_if_the_task_forbids_restarts() {
    let task = r#"goal: Active("L0"), allow: [deliver, crash], limits: {crash: 2},
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b"]"#;
    let attempt = Attempt::new("elect L0", task, &["crash A0"]);
    assert_eq!(attempt.dead_end_reason().as_deref(), Some(PROVEN_DEAD_END_MESSAGE));
}

#[test]
fn crash_is_no_dead_end_if_the_task_allows_restarts() {
    let task = r#"goal: Active("L0"), allow: [deliver, crash, restart],
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b"]"#;
    let attempt = Attempt::new("elect L0", task, &["crash A0"]);
    assert_eq!(attempt.dead_end_reason(), None);
    assert_eq!(attempt.suggested_action().as_deref(), Some("restart A0"));
}

#[test]
fn wasted_delivery_is_a_dead_end_even_if_drops_are_unlimited() {
    let task = r#"goal: Active("L0"), allow: [deliver, drop], limits: {deliver: 2},
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b"]"#;
    let setup = "elect L0; submit C0 put k v";
    let attempt = Attempt::new(setup, task, &["deliver C0>R0 request"]);
    assert_eq!(
        attempt.dead_end_reason().as_deref(),
        Some("You don't have enough deliveries left to reach the goal.")
    );
}

#[test]
fn authors_dead_end_is_not_reported_if_the_search_gave_up() {
    let task = r#"goal: Active("L0"), dead_ends: [(when: Up("L0"), say: "Any mistake.")],
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b"]"#;
    let Attempt { task, run } = Attempt::new("elect L0", task, &[]);
    assert_eq!(task.dead_end_reason(&run, &SearchOutcome::LimitReached), None);
}

#[test]
fn partition_is_no_dead_end_if_the_task_allows_healing() {
    let task = r#"goal: Active("L0"), allow: [deliver, partition, heal],
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b"]"#;
    let attempt = Attempt::new("elect L0", task, &["partition L0 | A0"]);
    assert_eq!(attempt.dead_end_reason(), None);
    assert_eq!(attempt.suggested_action().as_deref(), Some("heal"));
}

#[test]
fn no_dead_end_is_reported_if_the_solution_needs_an_action_that_the_search_never_tries() {
    let task = r#"goal: InFlight("p2a"), allow: [deliver, propose],
        dead_ends: [(when: Up("L0"), say: "Any mistake.")],
        solution: ["deliver L0>A0 p1a", "deliver A0>L0 p1b", "propose L0 1 put k v"]"#;
    let attempt = Attempt::new("elect L0", task, &["deliver L0>A0 p1a"]);
    assert_eq!(attempt.dead_end_reason(), None);
}
