//! Decides whether an app command can be used now. The command must apply to the current screen and
//! have something to act on. It also must not give away the answer to a lesson's question or task.
//!
//! On a lesson's page, changing the run opens an [experiment](Session). Some checks therefore look
//! at the experiment that would open, instead of at the page.

use super::input::targeted_commands::{PREEMPT, leader_on, plan_duel_toggle, plan_rival_commands};
use super::input::{
    AppCommand, InputError, Menu, Move, OptionsMenuValues, TargetedCommand, Targets,
};
use super::session::Session;
use super::session::free_play::{BrokenRule, experiment, options};
use super::workspace::Workspace;
use crate::engine::protocol::StableField;
use crate::engine::sim::{
    ActionKind, CannotPreempt, Machine, World, next_client_request, pick_rival,
};
use crate::engine::timeline::RunTree;
use crate::lesson::LessonFrame;
use crate::tui::scene::{SceneInput, ScreenKind, displayed_messages};

/// Checks that `command` means something on this screen, and has something to act on.
pub(super) fn check_available(
    workspace: &Workspace,
    command: &AppCommand,
) -> Result<(), InputError> {
    let has_open_lesson = workspace.sessions().iter().any(|session| session.guide().is_some());
    match (command, workspace.session()) {
        // Blanking the screen is for presenting slides.
        (AppCommand::BlankScreen, _) if !has_open_lesson => {
            Err(InputError::Unsupported(AppCommand::BlankScreen))
        }
        (_, Err(_)) if works_on_home_screen(command) => Ok(()),
        (_, Err(no_run)) => Err(no_run),
        // During a task, refuse these commands right away. A command that has a prompt is not
        // refused here: its prompt opens and shows the refusal. Otherwise, `d 2` would fail to open
        // the prompt, and its `2` would deliver message 2.
        (
            AppCommand::ReplayWithoutBug | AppCommand::ToggleDuel | AppCommand::StartRivalCommands,
            Ok(session),
        ) if session.has_open_task() => session.check_may_experiment(),
        // These commands add a second leader if a lesson's page has only one, so check them against
        // the enlarged cluster.
        (AppCommand::ToggleDuel | AppCommand::StartRivalCommands, Ok(session)) => session
            .read_as_free_play(|play| {
                let enlarged = experiment::with_second_leader(play);
                check_preconditions(command, &enlarged.as_ref().unwrap_or(play).scene_input())
            }),
        (_, Ok(session)) => check_preconditions(command, &session.scene_input()),
    }
}

/// Checks that the open task, if there is one, allows the move that `command` makes. For a command
/// that asks for a target, one allowed target is enough.
pub(super) fn check_task_allows(
    command: &AppCommand,
    input: &SceneInput<'_>,
) -> Result<(), InputError> {
    let Some(task) = input.open_task() else {
        return Ok(());
    };
    let kind = match command {
        AppCommand::Apply(actions) => {
            return Ok(task.check_allowed(input.run.get_or_replay(), actions)?);
        }
        AppCommand::Open(Menu::Target(targeted_command)) => {
            let commands = command_for_each_target(targeted_command, input);
            let verdicts = commands.iter().map(|command| check_task_allows(command, input));
            return verdicts
                .reduce(Result::or)
                .unwrap_or_else(|| Err(task.refusal_of_other_moves().into()));
        }
        AppCommand::Preempt(_) | AppCommand::Open(Menu::Caption) => {
            return Err(task.refusal_of_other_moves().into());
        }
        AppCommand::Isolate(_) => ActionKind::Partition,
        AppCommand::Heal => ActionKind::Heal,
        AppCommand::Open(Menu::Submit) => ActionKind::Submit,
        AppCommand::Open(Menu::Bugs) => ActionKind::Option,
        // These commands make no move, or their moves are checked elsewhere.
        #[rustfmt::skip]
        AppCommand::Open(
            Menu::Help | Menu::Faq | Menu::Jump | Menu::Lessons | Menu::SavedRuns | Menu::Faults
            | Menu::Options | Menu::Pseudocode | Menu::CommandLine | Menu::Reach | Menu::Save,
        )
        | AppCommand::Move(_) | AppCommand::GoToStep(_) | AppCommand::GoToRunTreeNode(_)
        | AppCommand::GoToPage(_) | AppCommand::ToggleDuel | AppCommand::StartRivalCommands
        | AppCommand::Deliver(_) | AppCommand::ShowDigits | AppCommand::ApplyOptions(_)
        | AppCommand::SetCaption(_) | AppCommand::SaveAs { .. } | AppCommand::ChangeFileName(_)
        | AppCommand::NewRun | AppCommand::Autoplay | AppCommand::Faster | AppCommand::Slower
        | AppCommand::Timed | AppCommand::OpenHelp(_) | AppCommand::NewSandbox
        | AppCommand::OpenLessonAtStart(_) | AppCommand::OpenLesson(_) | AppCommand::NextLesson(_)
        | AppCommand::AskToRemoveLesson(_) | AppCommand::RemoveLesson(_)
        | AppCommand::AskToEraseLessonWork | AppCommand::EraseLessonWork
        | AppCommand::ClaimLessonWork | AppCommand::OpenFaqEntry(..) | AppCommand::OpenSavedRun(_)
        | AppCommand::ReturnToSavedRuns | AppCommand::AskToDeleteRun(_)
        | AppCommand::DeleteSavedRun(_) | AppCommand::AskReachQuestion(_) | AppCommand::Search(_)
        | AppCommand::ReplayWithoutBug | AppCommand::Counterexample | AppCommand::NextPanel
        | AppCommand::PreviousPanel | AppCommand::ShowPanel(_) | AppCommand::Inspect(_)
        | AppCommand::Maximize | AppCommand::Notify(_) | AppCommand::BlankScreen
        | AppCommand::Cancel | AppCommand::Quit => return Ok(()),
    };
    Ok(task.check_kind_allowed(input.run.get_or_replay(), kind)?)
}

fn command_for_each_target(
    targeted_command: &TargetedCommand,
    input: &SceneInput<'_>,
) -> Vec<AppCommand> {
    let world = input.run.world();
    let nodes = targeted_command.eligible_nodes(world).into_iter();
    match &targeted_command.targets {
        Targets::Nodes(targets) => {
            nodes.filter_map(|node| (targets.command_for)(world, node).ok()).collect()
        }
        Targets::Messages { action, .. } => {
            displayed_messages(input.run.get_or_replay(), input.view)
                .filter_map(|message| Some(action(world, message.clone()).ok()?.into()))
                .collect()
        }
        Targets::PartitionSide => nodes.map(|node| AppCommand::Isolate([node].into())).collect(),
    }
}

const fn works_on_home_screen(command: &AppCommand) -> bool {
    matches!(
        command,
        AppCommand::Move(_)
            | AppCommand::Open(Menu::Help | Menu::Faq | Menu::Lessons | Menu::SavedRuns)
            | AppCommand::OpenHelp(_)
            | AppCommand::OpenLesson(_)
            | AppCommand::OpenFaqEntry(..)
            | AppCommand::AskReachQuestion(_)
            | AppCommand::OpenSavedRun(_)
            | AppCommand::ReturnToSavedRuns
            | AppCommand::NewSandbox
            | AppCommand::OpenLessonAtStart(_)
            | AppCommand::AskToDeleteRun(_)
            | AppCommand::DeleteSavedRun(_)
            | AppCommand::AskToRemoveLesson(_)
            | AppCommand::RemoveLesson(_)
            | AppCommand::Cancel
            | AppCommand::Quit
    )
}

/// Checks that the current state has what `command` needs, such as a message to deliver or a cut
/// link to heal.
fn check_preconditions(command: &AppCommand, input: &SceneInput<'_>) -> Result<(), InputError> {
    let world = input.run.world();
    match command {
        AppCommand::Open(Menu::Target(targeted_command)) => match &targeted_command.targets {
            Targets::Nodes(targets) if targeted_command.eligible_nodes(world).is_empty() => {
                Err(InputError::NoTarget(targets.error_if_none))
            }
            Targets::Nodes(_) if **targeted_command == PREEMPT => {
                check_some_leader_has_rival(world)
            }
            Targets::Messages { .. }
                if displayed_messages(input.run.get_or_replay(), input.view).next().is_none() =>
            {
                Err(InputError::no_message_on_screen(world))
            }
            Targets::Nodes(_) | Targets::Messages { .. } | Targets::PartitionSide => Ok(()),
        },
        AppCommand::Move(Move::Digit(_))
            if !matches!(input.screen, ScreenKind::Page(_))
                && world.deliverable_messages().next().is_none() =>
        {
            Err(InputError::NothingToDeliver)
        }
        AppCommand::ToggleDuel => Ok(plan_duel_toggle(input.run.get_or_replay()).map(drop)?),
        AppCommand::StartRivalCommands => {
            Ok(plan_rival_commands(input.run.get_or_replay()).map(drop)?)
        }
        AppCommand::Heal if !world.has_network_fault() => Err(InputError::NoLinkIsCut),
        AppCommand::Open(Menu::Submit) if world.cluster().clients == 0 => Err(InputError::NoClient),
        AppCommand::Open(Menu::Submit) if next_client_request(world).is_none() => {
            Err(InputError::NoClientIsUp)
        }
        AppCommand::ReplayWithoutBug if input.view.hides_enabled_bug(world.context()) => {
            Err(InputError::WouldRevealHiddenBug)
        }
        AppCommand::ReplayWithoutBug if !world.context().quorums_intersect() => {
            Err(InputError::ReplayNeedsSafeQuorums)
        }
        AppCommand::ReplayWithoutBug => {
            check_deviates_after_correct_start(input.run.get_or_replay())
        }
        _ => Ok(()),
    }
}

/// Checks that some leader has a rival that can preempt it. A single-leader cluster also passes,
/// because a lesson's page gets a second leader when one is needed.
fn check_some_leader_has_rival(world: &World) -> Result<(), InputError> {
    let cluster = world.cluster();
    let targets = PREEMPT.eligible_nodes(world).into_iter().flat_map(leader_on);
    match targets.map(|target| pick_rival(world, target)).reduce(Result::or) {
        Some(Err(CannotPreempt::NoRival(target))) => {
            match cluster.leaders().find(|&other| other != target) {
                Some(rival) => {
                    Err(InputError::RivalIsDown(Machine::hosting(rival.into(), cluster)))
                }
                None => Ok(()),
            }
        }
        Some(Err(reason)) => Err(reason.into()),
        Some(Ok(_)) | None => Ok(()),
    }
}

/// Checks that `run` began as correct Paxos, and that a later step deviated from it.
fn check_deviates_after_correct_start(run: &RunTree) -> Result<(), InputError> {
    if !run.state().monitor.has_deviated_from_correct_paxos() {
        return Err(InputError::NoStepAffectedByBug);
    }
    let initial_state = run.step_at(1).map_or(run.state(), |step| &step.before);
    if initial_state.monitor.has_deviated_from_correct_paxos() {
        return Err(InputError::StartAffectedByBug);
    }
    Ok(())
}

/// Returns the rule whose counterexample should open. Fails if no rule is broken, or if a
/// counterexample could give away an answer or a hidden bug.
pub(super) fn rule_to_demonstrate(workspace: &Workspace) -> Result<BrokenRule, InputError> {
    let session = workspace.session()?;
    // The user may have opened this experiment from an unanswered question, so look at
    // every open session.
    let open_frames = || workspace.sessions().iter().filter_map(Session::frame);
    let has_open_exercise = open_frames().any(LessonFrame::is_exercise);
    let input = session.scene_input();
    if has_open_exercise || input.view.hides_enabled_bug(input.run.world().context()) {
        return Err(InputError::CounterexampleWouldSpoil);
    }
    let rule = BrokenRule::latest_in(input.run.get_or_replay())?;
    // An experiment shows which fields are in stable storage, even if its page hides that. Don't
    // go on to explain why such a field is needed, because the lesson may be about to ask.
    let is_spoiled = |frame: &LessonFrame| {
        rule.lost_fields().iter().any(|&field| hides_missing_field(frame, field))
    };
    if open_frames().any(is_spoiled) {
        return Err(InputError::CounterexampleWouldSpoil);
    }
    // The lesson isn't open if the user has reopened the experiment from the saved runs. A
    // reopened run from the model checker has no page either, so it isn't guarded.
    if let ScreenKind::FreePlay(Some(page)) = input.screen
        && is_spoiled(page.frame)
    {
        return Err(InputError::CounterexampleWouldSpoil);
    }
    Ok(rule)
}

/// Returns `true` if `field` is missing from stable storage in `frame`, and the page hides that.
fn hides_missing_field(frame: &LessonFrame, field: StableField) -> bool {
    let context = frame.run.world().context();
    frame.view.hides_enabled_bug(context) && !context.options.stable.contains(&field)
}

/// Like [`rule_to_demonstrate`], but returns `None` if no counterexample is available, or if the
/// stored one is already on screen.
pub(super) fn counterexample_to_suggest(workspace: &Workspace) -> Option<BrokenRule> {
    let rule = rule_to_demonstrate(workspace).ok()?;
    let play = workspace.session().ok()?.free_play();
    let is_on_screen =
        play.is_some_and(|play| play.is_counterexample_of(rule.stored_counterexample()));
    (!is_on_screen).then_some(rule)
}

/// Returns the initial values of the options menu. In a lesson, changing an option opens an
/// experiment, so the values are those that the experiment would start with.
///
/// `shows_outcome` is the current value of [`OptionsMenuValues::shows_outcome`].
pub(super) fn current_options(
    workspace: &Workspace,
    shows_outcome: bool,
) -> Result<OptionsMenuValues, InputError> {
    let session = workspace.session()?;
    if session.has_open_task() {
        return Err(InputError::OptionsInTask);
    }
    Ok(session.read_as_free_play(|play| options::menu_values(play, shows_outcome)))
}
