//! Creates a [what-if](crate::tui::app::Session) by replaying a run with a different cluster or
//! different quorum sizes.

use super::origin::Origin;
use super::visibility::Visibility;
use super::{FreePlay, options, what_if_caption};
use crate::engine::narration::{ViewOptions, describe_upcoming_action};
use crate::engine::protocol::ProcessId;
use crate::engine::timeline::{Replay, RunTree};
use crate::tui::app::input::{InputError, OptionsMenuValues};

/// Returns a replay of `play` that takes its cluster, quorums and options from `values`.
pub(crate) fn replay(play: &FreePlay, values: &OptionsMenuValues) -> Result<FreePlay, InputError> {
    if play.run().is_timed_anywhere() {
        // Start a new run instead of replaying a timed one. A replay adds steps for the new
        // processes, so the recorded times would no longer be valid.
        let mut what_if = options::run_without_steps(play, values)?;
        options::apply(&mut what_if, values)?;
        return Ok(what_if);
    }

    let original = play.run().with_only_replayed_steps_ahead();
    let replay = replay_with(play.view(), &original, values)?;
    let mut what_if = free_play_on_replay(play, &replay);
    options::apply(&mut what_if, values)?;
    let is_empty_sandbox = original.length_including_steps_ahead() == 0 && !play.is_experiment();
    if !is_empty_sandbox {
        what_if.set_caption(&what_if_caption::describe_difference(play.view(), &original, &replay));
    }
    Ok(what_if)
}

/// Replays `run` with the cluster and the quorum sizes of `values`.
fn replay_with(
    view: &ViewOptions,
    run: &RunTree,
    values: &OptionsMenuValues,
) -> Result<Replay, InputError> {
    let mut setup = run.setup().clone();
    let changes_acceptors = values.cluster.acceptors != setup.cluster.acceptors;
    if changes_acceptors && run.world().context().has_reconfiguration_request() {
        return Err(InputError::ReconfigurationNamesAcceptors);
    }
    setup.cluster = values.cluster;
    setup.options.phase1_quorum = values.protocol.phase1_quorum;
    setup.options.phase2_quorum = values.protocol.phase2_quorum;
    let replay = Replay::new(run, &setup)?;

    // If the replay stops early because a quorum is missing, that is a result worth showing. If it
    // stops before the current step for any other reason, report an error.
    let first_unreplayed_step = replay.length_before_each_step.len() as u32 + 1;
    if first_unreplayed_step <= run.step_number()
        && replay.missing_quorum.is_none()
        && let Some(step) = run.step_at(first_unreplayed_step)
    {
        return Err(InputError::StepImpossibleInNewCluster {
            number: first_unreplayed_step,
            action: describe_upcoming_action(view, &step.before.world, &step.action),
        });
    }
    Ok(replay)
}

/// Creates free play from the replayed run. It shows everything that `play` shows, plus the new
/// processes.
fn free_play_on_replay(play: &FreePlay, replay: &Replay) -> FreePlay {
    let mut origin = play.origin().clone();
    // In an experiment, the user normally can't rewind the steps that the lesson's page took. The
    // replay may have changed those steps, so allow rewinding them.
    if let Some(frame) = play.origin().frame()
        && frame.narrates_last_step
        && play.is_at_experiment_start()
    {
        origin.set_experiment_start(frame.first_step_of_page.saturating_sub(1));
    }
    origin.renumber_steps_for(replay);
    if let Origin::Sandbox { has_gap_in_command_names } = &mut origin {
        *has_gap_in_command_names |= replay.run.setup().names != play.run().setup().names;
    }

    let mut visibility = Visibility::new(play.view().clone(), origin);
    let old_cluster = play.run().setup().cluster;
    for process in replay.run.setup().cluster.processes() {
        // Reveal the new processes. Also reveal any acceptors that the lesson hid, because the
        // caption counts all acceptors ("With 5 acceptors…").
        if matches!(process, ProcessId::Acceptor(_)) || !old_cluster.contains(process) {
            visibility.reveal_process(process);
        }
    }
    // Don't keep the title of a prepared run. A title such as "Run in which L1 becomes active"
    // describes an outcome that the replay may not have.
    let title = if play.is_prepared() { "What-if" } else { play.title() };
    FreePlay::new(title, replay.run.clone(), visibility)
}
