//! The caption that compares a run with its replay in a different cluster, such as:
//!
//! > With 5 acceptors, a quorum is 3, so the cluster tolerates 2 crashes. L0 has 2 promises, but
//! > now needs 3.

use crate::engine::narration::{HideableConcept, ViewOptions};
use crate::engine::protocol::{CommandId, Configuration, Phase, QuorumTally};
use crate::engine::sim::World;
use crate::engine::timeline::{MissingQuorum, Replay, RunTree, run_until_idle};
use crate::engine::wording::{format_count, join_with_and};

pub(super) fn describe_difference(
    view: &ViewOptions,
    original: &RunTree,
    replay: &Replay,
) -> String {
    let mut sentences = Vec::from_iter(describe_new_quorums(original, &replay.run));
    let missing_quorum = replay
        .missing_quorum
        .map(|missing_quorum| describe_missing_quorum(missing_quorum, original.world()));
    if replay.reaches_step(original.step_number()) {
        sentences.extend(missing_quorum);
        sentences.extend(describe_chosen_difference(view, original, &replay.run));
        sentences.extend(describe_cost_difference(view, original, &replay.run));
        if !replay.reaches_step(original.length_including_steps_ahead()) {
            sentences.push("Some of the later steps couldn't be replayed.".to_owned());
        }
    } else {
        sentences.extend(missing_quorum.map(|reason| format!("The replay stops early: {reason}")));
    }
    if !replay.removed_processes.is_empty() {
        let names = join_with_and(&replay.removed_processes);
        sentences.push(format!("The steps of {names} are left out."));
    }
    if sentences.is_empty() {
        return "These are the same steps in the new cluster.".to_owned();
    }
    sentences.join(" ")
}

/// Describes the acceptors and quorums that `replayed` starts with, if they differ from `original`.
fn describe_new_quorums(original: &RunTree, replayed: &RunTree) -> Option<String> {
    let [old, new] = [original, replayed].map(|run| {
        let context = run.world().context();
        [Phase::One, Phase::Two].map(|phase| context.quorum(phase, Configuration::Initial))
    });
    if old == new {
        return None;
    }
    let acceptors = format_count(new[0].members().count(), "acceptor", "acceptors");
    let [phase1, phase2] = new.map(QuorumTally::size);
    let crashes = format_count(
        new[0].spare_member_count().min(new[1].spare_member_count()),
        "crash",
        "crashes",
    );
    let sizes = if phase1 == phase2 {
        format!("a quorum is {phase1}")
    } else {
        format!("phase 1 needs {phase1} and phase 2 needs {phase2}")
    };
    if !replayed.world().context().quorums_intersect() {
        return Some(format!("With {acceptors}, {sizes}. Such quorums need not overlap."));
    }
    Some(format!("With {acceptors}, {sizes}, so the cluster tolerates {crashes}."))
}

/// Plays both runs to the end, and compares their message counts for the newest completed command.
/// Returns `None` if the counts are equal or can't be compared.
fn describe_cost_difference(
    view: &ViewOptions,
    original: &RunTree,
    replayed: &RunTree,
) -> Option<String> {
    if !view.shows_concept(HideableConcept::Clients) {
        return None;
    }
    let [original, replayed] = &[run_until_idle(original)?, run_until_idle(replayed)?];
    let costs = original.costs().commands;
    // Find the newest completed command. `message_delays_to_complete` is set only once the client
    // has received the response.
    let (&command, _) =
        costs.iter().rfind(|(_, cost)| cost.message_delays_to_complete.is_some())?;
    let [before, now] = [original, replayed].map(|run| count_messages(run, command));
    let (name, before, now) = (view.command_name(command), before?, now?);
    (now != before).then(|| format!("{name} takes {now} messages instead of {before}."))
}

/// Returns the number of messages that `command` took, or `None` if it has had no response.
fn count_messages(run: &RunTree, command: CommandId) -> Option<u64> {
    let command = run.world().context().command_named(command.name())?;
    let cost = run.costs().commands.remove(&command)?;
    cost.message_delays_to_complete.map(|_| cost.messages)
}

/// Describes a quorum that the replay has not reached: "L0 has 2 promises, but now needs 3."
fn describe_missing_quorum(
    MissingQuorum { phase_instance, quorum }: MissingQuorum,
    original: &World,
) -> String {
    let (leader, count) = (phase_instance.ballot.leader, quorum.replies().count());
    // A leader runs phase 1 once per ballot, and phase 2 once per slot.
    let (phase, replies) = match phase_instance.slot {
        None => (Phase::One, format_count(count, "promise", "promises")),
        Some(slot) => {
            let votes = format_count(count, "vote", "votes");
            (Phase::Two, format!("received {votes} for slot {slot}"))
        }
    };
    let size = quorum.size();
    let is_new_size = size != original.current_quorum(phase).size();
    let needs = if is_new_size { "now needs" } else { "needs" };
    format!("{leader} has {replies}, but {needs} {size}.")
}

/// Describes the first slot whose chosen commands differ between the two runs. Only the slots that
/// `original` uses are compared.
fn describe_chosen_difference(
    view: &ViewOptions,
    original: &RunTree,
    replayed: &RunTree,
) -> Option<String> {
    original.history().used_slots().find_map(|slot| {
        let [before, now] = [original, replayed].map(|run| {
            run.history()
                .chosen_commands_in_slot(slot)
                .map(|(command, _)| view.command_name(command))
                .collect::<Vec<_>>()
        });
        if now == before {
            return None;
        }
        Some(match (&before[..], &now[..]) {
            (_, []) => format!("Nothing is chosen for slot {slot} yet."),
            ([_, _, ..], [only]) => format!("So far, only {only} is chosen for slot {slot}."),
            (_, [only]) => format!("Now {only} is chosen for slot {slot}."),
            (_, all) => format!("Now {} are chosen for slot {slot}.", join_with_and(all)),
        })
    })
}
