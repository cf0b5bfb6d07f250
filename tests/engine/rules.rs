//! Runs the cases in `rule_cases.txt`: short scripts that each pin down one rule of the protocol, of
//! an injectable bug, of an invariant or of the verdict on progress.

use itertools::Itertools;
use paxoscope::engine::sim::{
    Clock, ProgressVerdict, Repair, TimingSettings, Violation, WaitCause, WaitForReply,
    process_fields,
};
use paxoscope::engine::syntax::format_action;

use super::protocol::run::Run;

/// Returns the value of `subject` in the notation of `rule_cases.txt`.
fn observe(run: &Run, clock: Option<&Clock>, subject: &str) -> String {
    let (state, world) = (&run.state, &run.state.world);
    if let Some((process, name)) = subject.split_once('.') {
        let fields = process_fields(world, process.parse().unwrap());
        let (_, value) = fields.iter().find(|(field, _)| field.name() == name).unwrap();
        return value.to_string();
    }
    if let Some((from, to)) = subject.split_once('>') {
        let [from, to] = [from, to].map(|name| name.parse().unwrap());
        assert!(world.cluster().contains(from) && world.cluster().contains(to), "{subject}");
        let on_link =
            world.network().all_copies().filter(|sent| sent.from == from && sent.to == to);
        return format!("[{}]", on_link.map(|sent| sent.message.kind().name()).sorted().join(", "));
    }
    match subject {
        "progress" => {
            format!("{:?}", ProgressVerdict::of(state, clock)).split(['(', ')']).take(2).join(" ")
        }
        "is stuck" => ProgressVerdict::of(state, clock).is_stuck().to_string(),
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
        "next resend" => match WaitForReply::find(world).map(|wait| wait.cause) {
            Some(WaitCause::LateOrLost(resend)) => format_action(&resend, world),
            _ => "none".to_owned(),
        },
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

/// Plays the `lines` of a case, and returns the first that fails.
fn check(lines: &[&str]) -> Result<(), String> {
    let mut run = Run::new("");
    let mut clock = None;
    let mut ends_with_expectation = false;
    for line in lines {
        ends_with_expectation = false;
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
                ends_with_expectation = true;
            }
        }
    }
    if !ends_with_expectation {
        return Err("the case must end with an expectation".to_owned());
    }
    Ok(())
}

#[test]
fn every_rule_case_holds() {
    let table = std::fs::read_to_string("tests/engine/rule_cases.txt").unwrap();
    let lines = table.lines().filter(|line| !line.starts_with('#')).collect_vec();
    let cases = lines.split(|line| line.is_empty()).filter_map(<[_]>::split_first).collect_vec();
    assert!(!cases.is_empty());
    let mut failures = Vec::new();
    for (name, lines) in cases {
        // A mistyped line causes a panic. Catch it, so that the report still names the case.
        let outcome = std::panic::catch_unwind(|| check(lines));
        if let Err(error) = outcome.unwrap_or_else(|_| Err("it panicked".to_owned())) {
            failures.push(format!("{name}\n  {error}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
