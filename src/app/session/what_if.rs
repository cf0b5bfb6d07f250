//! The same moment in another cluster, and the caption that says how it differs.

use super::FreePlay;
use crate::app::InputError;
use crate::app::option_values::OptionsMenuValues;
use crate::narration::{ViewOptions, describe_action, join_with_and};
use crate::protocol::{Configuration, Phase, ProcessId, Quorum};
use crate::sim::{Setup, World};
use crate::timeline::{Replay, RunTree, Shortfall};
use crate::wording::format_count;

impl FreePlay {
    /// Returns this run as it would be with the cluster, the quorums and the options of `values`.
    /// A timed run starts afresh, because added steps would falsify its times.
    pub(in crate::app) fn what_if(&self, values: &OptionsMenuValues) -> Result<Self, InputError> {
        if self.is_timed() {
            let mut play =
                self.fresh_sandbox(Setup::new(values.cluster, values.protocol.clone()))?;
            play.apply_options(values)?;
            return Ok(play);
        }

        let mut setup = self.run.setup().clone();
        setup.cluster = values.cluster;
        setup.options.phase1_quorum = values.protocol.phase1_quorum;
        setup.options.phase2_quorum = values.protocol.phase2_quorum;
        let replay = Replay::new(&self.run, setup)?;
        let caption = describe_difference(&self.view, &self.run, &replay);
        let mut play = self.continue_in(replay);
        play.apply_options(values)?;
        if self.run.step_number() > 0 {
            play.set_caption(&caption);
        }
        if self.is_experiment() {
            play.start_experiment_here();
        }
        Ok(play)
    }

    /// Returns free play at the end of `replay`, in this picture with the new processes added.
    fn continue_in(&self, replay: Replay) -> Self {
        let mut origin = self.origin.clone();
        if let Some(frame) = &mut origin {
            let earlier = replay.steps_before.get(frame.first_step as usize - 1);
            frame.first_step = earlier.copied().unwrap_or(replay.run.step_number()) + 1;
        }
        let (old, new) = (self.run.setup().cluster, replay.run.setup().cluster);
        let view = self.view.clone();
        let mut play = Self::new(&self.title, replay.run, view, self.experiment_start, origin);
        for process in new.processes() {
            // The caption counts all acceptors, even if the page shows only one.
            if matches!(process, ProcessId::Acceptor(_)) || !old.contains(process) {
                play.reveal_process(process);
            }
        }
        play
    }
}

fn describe_difference(view: &ViewOptions, original: &RunTree, replay: &Replay) -> String {
    let mut sentences = Vec::from_iter(describe_new_quorums(original, &replay.run));
    let shortfall = replay
        .shortfall
        .map(|it| describe_shortfall(it, original.world()));
    let steps_taken = replay.steps_before.len() as u32;
    let refused = original.step_at(steps_taken + 1);
    let refused = refused.filter(|_| steps_taken < original.step_number());
    match (refused, shortfall) {
        (None, shortfall) => {
            sentences.extend(shortfall);
            sentences.extend(describe_other_choice(view, original, &replay.run));
        }
        (Some(_), Some(shortfall)) => {
            sentences.push(format!("The replay stops early: {shortfall}"));
        }
        (Some(step), None) => sentences.push(format!(
            "The replay stops early, because this step doesn't carry over: {}",
            describe_action(view, &step.before.world, &step.action)
        )),
    }
    if !replay.left_out.is_empty() {
        let names = join_with_and(&replay.left_out);
        sentences.push(format!("The steps of {names} are left out."));
    }
    if !replay.helpers.is_empty() {
        let names = join_with_and(replay.helpers.keys());
        sentences.push(format!("{names} helped to complete earlier quorums."));
    }
    if sentences.is_empty() {
        return "These are the same steps in the new cluster.".to_owned();
    }
    sentences.join(" ")
}

/// Describes the initial configuration of `replayed`, unless it is that of `original`.
fn describe_new_quorums(original: &RunTree, replayed: &RunTree) -> Option<String> {
    let [old, new] = [original, replayed].map(|run| {
        let context = run.world().context();
        [Phase::One, Phase::Two].map(|phase| context.quorum(phase, Configuration::Initial))
    });
    if old == new {
        return None;
    }
    let acceptors = format_count(new[0].members().count(), "acceptor", "acceptors");
    let [phase1, phase2] = new.map(Quorum::size);
    Some(if phase1 == phase2 {
        format!("With {acceptors}, a quorum is {phase1}.")
    } else {
        format!("With {acceptors}, phase 1 needs {phase1} and phase 2 needs {phase2}.")
    })
}

fn describe_shortfall(Shortfall { round_trip, quorum }: Shortfall, original: &World) -> String {
    let (leader, count) = (round_trip.ballot.leader, quorum.replies().count());
    let (phase, replies) = match round_trip.slot {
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

/// Describes the first slot in which `replayed` has not chosen what `original` has.
fn describe_other_choice(
    view: &ViewOptions,
    original: &RunTree,
    replayed: &RunTree,
) -> Option<String> {
    original.history().used_slots().find_map(|slot| {
        let [before, now] = [original, replayed].map(|run| {
            let chosen = run.history().chosen_commands_in_slot(slot);
            let names = chosen.map(|(command, _)| view.command_name(command));
            names.collect::<Vec<_>>()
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
