//! Lists the *facts* of an opened file: its states, positions and outcomes, without any wording
//! from the screen. The tests of the web page use this module too.

use std::path::Path;
use std::sync::Arc;

use paxoscope::engine::sim::{Notation, ProcessField, State, process_fields};
use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::{App, Session};

/// The options of format 1. An option that is added later is not among the frozen facts.
const OPTIONS: &str = "on_preempted p2a lower_p2b first_slot window start local duplicate_request \
    phase1_quorum phase2_quorum state_reduction garbage_collection stable bugs";

const FIELDS: [ProcessField; 8] = [
    ProcessField::Up,
    ProcessField::Active,
    ProcessField::BallotNum,
    ProcessField::Accepted,
    ProcessField::Proposals,
    ProcessField::Decisions,
    ProcessField::SlotOut,
    ProcessField::Responses,
];

/// Asserts that `facts` are the lines of the frozen file `path`.
#[track_caller]
pub(crate) fn assert_frozen(path: &Path, facts: &[String]) {
    let frozen = std::fs::read_to_string(path).unwrap();
    for (number, (frozen, fact)) in (1..).zip(frozen.lines().zip(facts)) {
        assert_eq!(fact, frozen, "{}:{number}", path.display());
    }
    assert_eq!(facts.len(), frozen.lines().count(), "{}", path.display());
}

/// Returns the facts of the run or the lesson that is on screen in `app`.
pub(crate) fn of_open_work(app: &App) -> Vec<String> {
    let session = app.session().expect("nothing is open");
    let Some(frame) = session.frame() else {
        return of_run(session);
    };
    let progress = app.workspace().library().lesson_progress(&frame.lesson).unwrap();
    let mut facts = vec![format!("at {}, frame {}", progress.page, progress.frame)];
    facts.push(format!("has reached the end: {}", progress.has_reached_end));
    // Leave out page numbers and skipped exercises, because a built-in lesson may gain pages.
    let (report, prefix) = (progress.result_report(&frame.lesson), format!("{}/", frame.lesson.id));
    let lines = report.lines().filter_map(|line| line.strip_prefix(&prefix)?.split_once(", "));
    let outcomes = lines.map(|(_, outcome)| outcome).filter(|line| !line.starts_with("skipped"));
    // Leave out the exercise's version, which the frozen facts don't have.
    facts.extend(outcomes.map(|line| line.rsplit_once(" [v").unwrap().0.to_owned()));
    for (kind, work) in [("solution", &progress.solutions), ("attempt", &progress.attempts)] {
        facts.extend(work.iter().map(|(page, steps)| format!("{kind} of {page}: {}", steps.len())));
    }
    for attempt in &progress.outdated_attempts {
        facts.push(format!("outdated attempt of {}: {}", attempt.page, attempt.actions.len()));
    }
    facts
}

/// Returns the options of `lesson`, and the frames and the final state of each of its pages.
pub(crate) fn of_lesson(lesson: &Arc<Lesson>) -> Vec<String> {
    let mut session = Session::lesson(lesson).unwrap();
    let pages: Vec<usize> =
        session.guide().unwrap().frames().iter().map(|frame| frame.page).collect();
    let mut facts = vec![of_options(session.run().state())];
    let mut frames_so_far = 0;
    for frames in pages.chunk_by(PartialEq::eq) {
        frames_so_far += frames.len();
        session.seek(frames_so_far - 1);
        let (title, step) = (&lesson.pages[frames[0] - 1].title, session.run().step_number());
        facts.push(format!("page {} ({title}): {} frames, step {step}", frames[0], frames.len()));
        facts.extend(of_state(session.run().state()));
    }
    facts
}

fn of_run(session: &Session) -> Vec<String> {
    let scenario = session.to_scenario();
    let mut run: RunTree = session.run().get_or_replay().clone();
    let mut facts = vec![
        format!("title: {}, is an experiment: {}", scenario.title, session.is_experiment()),
        format!("workload: {:?}, undone step: {:?}", scenario.workload, scenario.undone_step),
        format!("timing: {:?}", scenario.timing.unwrap_or_default()),
        format!("at step {} of {}", run.step_number(), run.length_including_steps_ahead()),
    ];
    facts.extend(of_state(run.state()));
    for caption in scenario.captions {
        facts.push(format!("caption at {}/{}: {}", caption.run, caption.step, caption.text));
    }
    let interventions = scenario.interventions.iter().map(|at| (at.run, at.step));
    facts.push(format!("interventions: {:?}", interventions.collect::<Vec<_>>()));
    for branch in run.branches() {
        run.jump(branch.end);
        let (fork, end, time) = (branch.fork_step, branch.length, run.time_at_node(branch.end));
        facts.push(format!("branch from step {fork} to step {end}, at time {time:?}"));
        facts.push(of_options(run.state()));
        facts.extend(of_state(run.state()));
    }
    facts
}

fn of_options(state: &State) -> String {
    let options = serde_json::to_value(&state.world.context().options).unwrap();
    let values = OPTIONS.split(' ').map(|name| format!("{name}={}", options[name]));
    format!("options: {}", values.collect::<Vec<_>>().join(" "))
}

fn of_state(state: &State) -> Vec<String> {
    let mut facts = Vec::new();
    for (process, _) in state.world.processes() {
        let mut fields = process_fields(&state.world, process);
        fields.retain(|(field, _)| FIELDS.contains(field));
        let values = fields.iter().map(|(field, value)| format!("{}={value}", field.name()));
        facts.push(format!("  {process} {}", values.collect::<Vec<_>>().join(" ")));
    }
    let messages = state.world.network().all_copies().map(|envelope| {
        format!("{}>{} {}", envelope.from, envelope.to, Notation::EXACT.message(&envelope.message))
    });
    let mut messages: Vec<String> = messages.collect();
    messages.sort();
    facts.push(format!("  in flight: {}", messages.join("; ")));
    let (has_fault, is_unsafe) = (state.world.has_network_fault(), state.violates_agreement());
    facts.push(format!("  has a network fault: {has_fault}, violates agreement: {is_unsafe}"));
    facts
}
