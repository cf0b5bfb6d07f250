//! Runs the cases in `rule_cases.txt`: short scripts that each pin down one rule of the protocol, of
//! an injectable bug, of an invariant or of the verdict on progress.

use itertools::Itertools;
use paxoscope::engine::sim::{
    Clock, ProgressVerdict, Repair, TimingSettings, Violation, WaitForReply, process_fields,
};

use super::protocol::run::Run;

/// Returns the value of `subject` in the table's notation.
fn observe(run: &Run, clock: Option<&Clock>, subject: &str) -> String {
    let (state, world) = (&run.state, &run.state.world);
    if let Some((process, name)) = subject.split_once('.') {
        let fields = process_fields(world, process.parse().unwrap());
        let (_, value) = fields.iter().find(|(field, _)| field.name() == name).unwrap();
        return value.to_string();
    }
    if subject.contains('>') {
        let on_link = world
            .network()
            .all_copies()
            .filter(|sent| format!("{}>{}", sent.from, sent.to) == subject);
        return format!("[{}]", on_link.map(|sent| sent.message.kind().name()).sorted().join(", "));
    }
    match subject {
        "progress" => {
            format!("{:?}", ProgressVerdict::of(state, clock)).split(['(', ')']).take(2).join(" ")
        }
        "has a structural blocker" => {
            ProgressVerdict::of(state, clock).structural_blocker().is_some().to_string()
        }
        "has a repair" => Repair::find(state, clock).is_some().to_string(),
        "elections without progress" => state.monitor.elections_without_progress().to_string(),
        "may finish a slot" => ProgressVerdict::may_finish_open_slot(state, clock).to_string(),
        "decided" => {
            let history = state.history();
            let mut commands =
                history.used_slots().flat_map(|slot| history.decided_commands_in_slot(slot));
            format!("[{}]", commands.join(", "))
        }
        "cause of the wait" => format!("{:?}", WaitForReply::find(world).map(|wait| wait.cause)),
        "violated" => format!("{:?}", run.violated()),
        "violated now" => format_invariants(&state.monitor.violations()),
        "newly violated" => format_invariants(&state.monitor.new_violations()),
        "first violated" => format!("{:?}", state.monitor.first_violated_invariant()),
        _ => panic!("unknown subject {subject:?}"),
    }
}

fn format_invariants(violations: &[Violation]) -> String {
    format!("{:?}", violations.iter().map(Violation::invariant).collect_vec())
}

/// Plays `case`, and returns the first of its lines that fails.
fn check(case: &str) -> Result<(), String> {
    let mut run = Run::new("");
    let mut clock = None;
    for line in case.lines().skip(1) {
        match line.split_once(": ").unwrap() {
            ("scenario", fields) => run = Run::new(fields),
            ("clock", changes) => {
                let changes = changes.split(' ').map(|text| text.parse().unwrap()).collect_vec();
                let settings = TimingSettings::default().with(&changes);
                clock = Some(Clock::new(settings, &run.state.world).unwrap());
            }
            ("do", actions) => {
                for action in actions.split(';') {
                    run.try_apply(action).map_err(|error| format!("{action}: {error}"))?;
                }
            }
            (subject, expected) => {
                let actual = observe(&run, clock.as_ref(), subject);
                if actual != expected {
                    return Err(format!("{subject} is {actual}, not {expected}"));
                }
            }
        }
    }
    Ok(())
}

#[test]
fn every_rule_case_holds() {
    let table = std::fs::read_to_string("tests/engine/rule_cases.txt").unwrap();
    let cases = table.split("\n\n").filter(|block| !block.starts_with('#')).collect_vec();
    assert!(!cases.is_empty());
    let describe_failure =
        |case: &&str| Some(format!("{}\n  {}", case.lines().next()?, check(case).err()?));
    let failures = cases.iter().filter_map(describe_failure).join("\n");
    assert!(failures.is_empty(), "{failures}");
}
