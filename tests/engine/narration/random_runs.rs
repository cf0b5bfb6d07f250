//! Checks that the narration is true and short in random runs of every protocol variant and bug.

use std::sync::LazyLock;

use paxoscope::engine::narration::{NARRATION_WIDTH, loss_note, narrate_step};
use paxoscope::engine::protocol::{Bug, ProcessId, StableField};
use paxoscope::engine::sim::{Action, ActionKind, Envelope, Step};
use unicode_width::UnicodeWidthStr;

use crate::common::random_run::Schedule;

use super::{Run, claims, default_view};

const STEPS_PER_RUN: usize = 120;

/// The steps of one random run per option set.
pub(crate) static STEPS: LazyLock<Vec<Step>> = LazyLock::new(|| random_steps(0, &[]));

#[test]
fn narration_is_accurate_and_rarely_exceeds_its_width() {
    let mut lines = Vec::new();
    for step in STEPS.iter() {
        claims::check(step);
        // Skip narrations that compare a buggy step with correct Paxos, because they take a second
        // line.
        let text = narrate_step(&default_view(), step);
        if !text.contains("In correct Paxos") {
            lines.push(text);
        }
    }
    let total = lines.len();
    lines.retain(|line| line.width() > NARRATION_WIDTH);
    assert!(lines.len() * 200 <= total, "of {total} lines: {lines:#?}");
}

/// If a narration is too long, the screen can leave out its later sentences. A first sentence that
/// is too long would have to be cut off.
#[test]
fn first_sentence_fits_with_names_of_five_letters() {
    let names = ["apple", "grape", "lemon", "mango", "melon", "olive", "peach"];
    for step in random_steps(0, &names) {
        let text = narrate_step(&default_view(), &step);
        let first = text.split_inclusive(". ").next().unwrap().trim_end();
        let has_name = names.iter().any(|name| first.contains(name));
        assert!(!has_name || first.width() <= NARRATION_WIDTH, "{first}");
    }
}

/// Returns the receivers of the messages that `step` sends but doesn't leave in the network.
fn receivers_of_lost_messages(step: &Step) -> impl Iterator<Item = ProcessId> {
    let sent = step.sent_messages();
    sent.filter(|sent| !step.after.world.can_send(sent.from, sent.to)).map(|sent| sent.to)
}

#[test]
fn note_on_lost_messages_is_true() {
    let mut note_count = 0;
    for run in STEPS.chunk_by(|step, next| step.after.world == next.before.world) {
        for (index, step) in run.iter().enumerate() {
            let Some(note) = loss_note(run[..=index].iter().rev()) else {
                continue;
            };
            note_count += 1;
            let earlier = run[..index].iter().rev();
            let claimed = note
                .split(' ')
                .filter_map(|word| word.parse::<usize>().ok())
                .reduce(|sum, count| sum + count);
            let is_true = match step.action {
                Action::Restart(machine) | Action::Wipe(machine) => {
                    let outage =
                        earlier.take_while(|step| !step.after.world.is_machine_up(machine));
                    let lost = outage.flat_map(receivers_of_lost_messages);
                    claimed == Some(lost.filter(|&to| machine.hosts(to)).count())
                }
                Action::Heal => {
                    let partitioned =
                        earlier.take_while(|step| step.after.world.partition().is_some());
                    let count_on_cut_links = |step: &Step| {
                        let is_cut =
                            |sent: &&Envelope| !step.after.world.is_link_intact(sent.from, sent.to);
                        step.sent_messages().filter(is_cut).count()
                    };
                    claimed == Some(partitioned.map(count_on_cut_links).sum())
                }
                _ => receivers_of_lost_messages(step).any(|to| {
                    step.after.world.is_up(to) != note.contains(&format!("{to} is down"))
                }),
            };
            assert!(is_true, "{note} after {:?}", step.action);
        }
    }
    assert!(note_count > 20, "{note_count}");
}

#[test]
fn step_is_blamed_on_a_bug_only_if_the_bug_changes_its_outcome() {
    for (command, is_blamed) in [("A", false), ("B", true)] {
        let mut run = Run::after_unchecked(
            "options: (bugs: [ignore_pvalues])",
            &format!(
                "elect L0; propose L0 1 A; propose L1 1 {command}; deliver all; elect L1; \
                 phase1 L1 A0; deliver L1>A1"
            ),
        );
        // L1 ignores the votes for A, which does no harm if its own proposal is A anyway.
        let takeover = run.play("deliver A1>L1").unwrap();
        assert_eq!(takeover.replay_without_bugs().is_some(), is_blamed, "{command}");
    }
}

#[test]
#[ignore = "takes minutes, even with --release"]
fn narration_is_accurate_in_thousands_of_runs() {
    for round in 1..40 {
        for step in random_steps(round * 101, &[]) {
            claims::check(&step);
        }
    }
}

/// Returns scenario `options`: the defaults, each variant, each field missing from stable storage,
/// and each bug.
fn option_sets() -> Vec<String> {
    let variants = [
        "",
        "on_preempted: rescout",
        "p2a: at_least",
        "lower_p2b: exit",
        "local: stepped",
        "window: 1",
        "duplicate_request: answer",
        "state_reduction: true",
        "garbage_collection: true",
        "stable: []",
    ];
    let lost_fields = StableField::STORED_BY_DEFAULT.iter().map(|lost| {
        let kept = StableField::STORED_BY_DEFAULT.iter().filter(|field| *field != lost);
        let names: Vec<String> = kept.map(|field| format!("\"{field}\"")).collect();
        format!("stable: [{}]", names.join(", "))
    });
    let bugs = Bug::ALL.iter().map(|bug| format!("bugs: [{bug}]"));
    let variants = variants.into_iter().map(str::to_owned);
    variants.chain(lost_fields).chain(bugs).collect()
}

/// Plays one run per option set and returns the steps. The first commands get the `names`.
fn random_steps(first_seed: u64, names: &[&str]) -> Vec<Step> {
    let mut steps = Vec::new();
    for (seed, options) in (first_seed..).zip(option_sets()) {
        // This bug has an effect only with an even number of acceptors.
        let (acceptors, leaders) =
            if options.contains("half_quorum") { (4, 3) } else { (2 + seed % 4, 2 + seed % 2) };
        let cluster = match seed % 5 {
            4 => format!("servers: {acceptors}"),
            remainder => {
                let replicas = 1 + remainder % 3;
                format!("acceptors: {acceptors}, leaders: {leaders}, replicas: {replicas}")
            }
        };
        let fields =
            format!("cluster: ({cluster}, clients: 2), options: ({options}), names: {names:?}");
        let mut state = Run::new(&fields, "").state;
        let mut schedule = Schedule::new(seed, ActionKind::ALL.iter().copied());
        for _ in 0..STEPS_PER_RUN {
            let Some(action) = schedule.next(&state.world) else {
                break;
            };
            let step = state.step(action).unwrap();
            state = step.after.clone();
            steps.push(step);
        }
    }
    steps
}
