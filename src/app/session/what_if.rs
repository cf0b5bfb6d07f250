//! The same moment in another cluster, and the caption that says how it differs.

use super::FreePlay;
use crate::app::InputError;
use crate::app::option_values::OptionsMenuValues;
use crate::narration::{HideableConcept, ViewOptions, describe_action, join_with_and};
use crate::protocol::{CommandId, Configuration, Phase, ProcessId, Quorum};
use crate::sim::{Setup, World};
use crate::timeline::{Replay, RunTree, Shortfall, run_until_idle};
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
        let is_resized = setup.cluster.acceptors != self.run.setup().cluster.acceptors;
        if is_resized && self.run.world().context().has_reconfiguration() {
            return Err(InputError::AcceptorsAreNamed);
        }
        let replay = Replay::new(&self.run, &setup)?;
        self.check_answer(&replay)?;
        let mut play = self.continue_in(&replay);
        let caption = describe_difference(&self.view, &self.run, &replay);
        play.install(&replay.plan)?;
        play.apply_options(values)?;
        if self.run.branch_length() > 0 || self.is_experiment() {
            play.set_caption(&caption);
        }
        Ok(play)
    }

    /// Checks that `replay` gets to the current step, or else stops for lack of a quorum, which is an answer too.
    fn check_answer(&self, replay: &Replay) -> Result<(), InputError> {
        let number = replay.steps_before.len() as u32 + 1;
        match self.run.step_at(number) {
            Some(step) if number <= self.run.step_number() && replay.shortfall.is_none() => {
                let action = describe_action(&self.view, &step.before.world, &step.action);
                Err(InputError::StepDoesNotCarryOver { number, action })
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Returns free play at the end of `replay`, in this picture with the new processes added.
    fn continue_in(&self, replay: &Replay) -> Self {
        let mut origin = self.origin.clone();
        // The page's own steps are different now, so the user can go back through them.
        if let Some(frame) = self.origin.frame()
            && frame.narrates_last_step
            && self.is_at_experiment_start()
        {
            origin.start_at(frame.first_step.saturating_sub(1));
        }
        origin.carry_over_to(replay);
        let (old, new) = (self.run.setup().cluster, replay.run.setup().cluster);
        let mut play = Self::new(&self.title, replay.run.clone(), self.view.clone(), origin);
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
    if replay.reaches_step(original.step_number()) {
        sentences.extend(shortfall);
        sentences.extend(describe_other_choice(view, original, &replay.run));
        sentences.extend(describe_other_cost(view, original, &replay.run));
        if !replay.reaches_step(original.branch_length()) {
            sentences.push("Not all of the steps ahead carry over.".to_owned());
        }
    } else {
        sentences.extend(shortfall.map(|it| format!("The replay stops early: {it}")));
    }
    if !replay.left_out.is_empty() {
        let names = join_with_and(&replay.left_out);
        sentences.push(format!("The steps of {names} are left out."));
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
    let crashes = format_count(new[0].spare().min(new[1].spare()), "crash", "crashes");
    let sizes = if phase1 == phase2 {
        format!("a quorum is {phase1}")
    } else {
        format!("phase 1 needs {phase1} and phase 2 needs {phase2}")
    };
    if !replayed.world().context().quorums_intersect() {
        return Some(format!("With {acceptors}, {sizes}. They need not overlap."));
    }
    Some(format!(
        "With {acceptors}, {sizes}, so the cluster tolerates {crashes}."
    ))
}

/// Compares the messages of the newest command that gets its response in both runs, once they have finished
/// their work.
fn describe_other_cost(
    view: &ViewOptions,
    original: &RunTree,
    replayed: &RunTree,
) -> Option<String> {
    if !view.shows_concept(HideableConcept::Clients) {
        return None;
    }
    let [original, replayed] = &[run_until_idle(original)?, run_until_idle(replayed)?];
    let costs = original.costs().commands;
    let (&command, _) = costs
        .iter()
        .rfind(|(_, cost)| cost.message_delays.is_some())?;
    let [before, now] = [original, replayed].map(|run| count_messages(view, run, command));
    let (name, before, now) = (view.command_name(command), before?, now?);
    (now != before).then(|| format!("{name} takes {now} messages instead of {before}."))
}

/// Returns the cost of `command`, once it has had its response. The hidden rival that an experiment gives a
/// lone leader is left out, as it is on the page.
fn count_messages(view: &ViewOptions, run: &RunTree, command: CommandId) -> Option<u64> {
    let command = run.world().context().command_named(command.name())?;
    let cost = run.costs().commands.remove(&command)?;
    let is_hidden_rival = |to| matches!(to, ProcessId::Leader(id) if !view.shows_process(to) && run.world().leader_state(id).is_idle());
    let sent = run
        .past_steps_newest_first()
        .flat_map(|(_, step)| step.sent_messages());
    let unseen = sent.filter(|it| it.message.command() == Some(command) && is_hidden_rival(it.to));
    cost.message_delays
        .and(cost.messages.checked_sub(unseen.count() as u64))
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
