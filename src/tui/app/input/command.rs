//! Everything that the user can ask the app to do. An [`AppCommand`] has nothing to do with the
//! commands that Paxos decides.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::key::{Key, KeyGroup, KeyScope};
use super::option_values::OptionsMenuValues;
use crate::engine::checker::{Goal, ReachQuestion};
use crate::engine::protocol::{LeaderId, ProcessId};
use crate::engine::sim::{Action, Envelope, Machine, World};
use crate::engine::timeline::TreeNodeId;
use crate::lesson::format::Lesson;
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::help::HelpPage;
use crate::tui::app::panel::PanelTab;
use crate::tui::app::rival_commands::RivalCommandsError;

/// The meaning of a key, a click, or a completed menu or prompt.
#[derive(Clone, PartialEq, Debug)]
pub enum AppCommand {
    /// Move through the run, the lesson or the home menu.
    Move(Move),
    /// Go to this step of the current branch.
    GoToStep(u32),
    /// Go to this node of the run's tree, which may be on another branch.
    GoToRunTreeNode(TreeNodeId),
    /// Go to the lesson's page with this 1-based number.
    GoToPage(usize),

    /// Apply these actions at once. One undo reverts them all.
    Apply(Vec<Action>),
    /// Let a rival take over from this leader, one step at a time.
    Preempt(LeaderId),
    /// Start or end a duel, in which two leaders keep preempting each other.
    ToggleDuel,
    /// Give two leaders different Paxos commands for one slot, and let the second take over.
    StartRivalCommands,
    /// Cut these machines off from all others except the clients.
    Isolate(BTreeSet<Machine>),
    /// Deliver this message.
    Deliver(Envelope),
    /// Open a copy of the lesson's run, and label each message with its digit key.
    ShowDigits,
    /// Restore all links, and make slow nodes fast again.
    Heal,
    /// Apply the settings of the options menu.
    ApplyOptions(Box<OptionsMenuValues>),
    /// Replace the caption, which is the user's own note on the current step. An empty string
    /// removes the caption.
    SetCaption(String),
    /// Name the run, and write it to a file of that name.
    SaveAs {
        /// The name or path, with or without `.ron`.
        name: String,
        /// Whether the user has agreed to replace an existing file.
        may_replace: bool,
    },
    /// Open the "Save as" prompt, filled in with this name.
    ChangeFileName(String),
    /// Start a new run with the same settings and starting point. The old one stays saved.
    NewRun,

    /// Toggle autoplay.
    Autoplay,
    /// Double the autoplay speed.
    Faster,
    /// Halve the autoplay speed.
    Slower,
    /// Toggle timed mode.
    Timed,

    /// Open a menu or a prompt.
    Open(Menu),
    /// Open the help at this page.
    OpenHelp(HelpPage),
    /// Open a sandbox at its first step.
    NewSandbox,
    /// Open a lesson at its first page.
    OpenLessonAtStart(Arc<Lesson>),
    /// Open a lesson where the user left off.
    OpenLesson(Arc<Lesson>),
    /// Close the lesson, and open this one.
    NextLesson(Arc<Lesson>),
    /// Ask whether to remove this custom lesson from the library.
    AskToRemoveLesson(Arc<Lesson>),
    /// Remove this custom lesson from the library. The student's progress in it is kept.
    RemoveLesson(Arc<Lesson>),
    /// Ask whether to erase the student's work in the open lesson.
    AskToEraseLessonWork,
    /// Erase the student's work in the open lesson, and go to its start.
    EraseLessonWork,
    /// Keep the work in the open lesson, because the student has said that it is theirs.
    ClaimLessonWork,
    /// Open the lesson's page with this 1-based number on its own, as an FAQ entry.
    OpenFaqEntry(Arc<Lesson>, usize),
    /// Open the saved run with this file stem.
    OpenSavedRun(String),
    /// Go back to the list of saved runs after [`Self::AskToDeleteRun`].
    ReturnToSavedRuns,
    /// Ask whether to delete the saved run with this file stem.
    AskToDeleteRun(String),
    /// Delete the saved run with this file stem.
    DeleteSavedRun(String),
    /// Ask the model checker this question, such as `reach A0 0.0 A, A1 0.1 B`.
    AskReachQuestion(String),
    /// Search for a run that reaches the goal.
    Search(DescribedGoal),
    /// Replay the run with all bugs disabled, from the first step that a bug affected.
    ReplayWithoutBug,
    /// Open a counterexample for the most recently broken rule. If possible, the counterexample
    /// continues the run on screen.
    Counterexample,

    /// Show the next panel.
    NextPanel,
    /// Show the previous panel.
    PreviousPanel,
    /// Show this panel.
    ShowPanel(PanelTab),
    /// Show a node in the State panel.
    Inspect(ProcessId),
    /// Maximize or restore the panel.
    Maximize,
    /// Show this text until the next key.
    Notify(String),
    /// Blank the screen until the next key.
    BlankScreen,
    /// Close the open menu, prompt or panel. The run or lesson stays open.
    Cancel,
    /// Leave the run or lesson, or quit from the home screen.
    Quit,
}

/// A way to move through a run, a lesson or a list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Move {
    /// Take the next step of the run or lesson.
    Step,
    /// Confirm the selection. If nothing is selected, this acts as [`Self::Step`].
    Confirm,
    /// Act like [`Self::Step`], but don't wait for the answer to a question. This is Page Down,
    /// which a presenter's clicker sends.
    ClickerNext,
    /// Go back one step in a run or lesson. Unlike [`Self::Back`], this doesn't undo a fault, so
    /// the next step replays the fault. This is Page Up, which a presenter's clicker sends.
    ClickerBack,
    /// Go back one step, or undo a change such as a fault. In a menu, decrease a value.
    Back,
    /// Redo a recorded step, or take a new one if there is none. In a menu, increase a value.
    Forward,
    /// Go to a run's next milestone, such as an election or a decision, or to a lesson's next page.
    NextMilestone,
    /// Go to the previous milestone of a run, or the previous page of a lesson.
    PreviousMilestone,
    /// Deliver the message, or pick the item, that has this digit. The number can be greater than 9
    /// if the user has clicked on a choice.
    Digit(u8),
    /// Select the previous item.
    Up,
    /// Select the next item.
    Down,
    /// Go to the first step or page.
    First,
    /// Go to the last step or page.
    Last,
    /// Start a new run, rewind a prepared run, or start the page over.
    StartOver,
    /// Show the next hint of a task.
    Hint,
}

/// A menu or prompt that a key opens.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Menu {
    /// The help.
    Help,
    /// The FAQ.
    Faq,
    /// The list of steps, branches or pages.
    Jump,
    /// The list of lessons.
    Lessons,
    /// The list of saved runs.
    SavedRuns,
    /// The fault menu.
    Faults,
    /// The list of injectable bugs.
    Bugs,
    /// The options.
    Options,
    /// The pseudocode of all roles.
    Pseudocode,
    /// The prompt that asks which node or message to act on.
    Target(&'static TargetedCommand),
    /// The command line.
    CommandLine,
    /// The prompt for a client's command.
    Submit,
    /// The prompt for a state of the acceptors to search for.
    Reach,
    /// The prompt for the caption of the current step.
    Caption,
    /// The prompt for the name to save the run under.
    Save,
}

/// An app command that first asks for its target. For example, "crash" asks for a node.
#[derive(Debug)]
pub struct TargetedCommand {
    pub(crate) key: char,
    pub(crate) scope: KeyScope,
    pub(crate) group: KeyGroup,
    /// The verb in the key bar.
    pub(crate) label: &'static str,
    /// The entry in the help and the fault menu.
    pub(crate) help: &'static str,
    /// The sentence in the fault menu.
    pub(crate) explanation: &'static str,
    /// The prompt for the target.
    pub(crate) question: &'static str,
    pub(crate) targets: Targets,
}

/// The kind of target that a [`TargetedCommand`] takes, and what happens when the user picks one.
#[derive(Debug)]
pub(crate) enum Targets {
    Nodes(NodeTargets),
    Messages {
        /// The label of Enter in the key bar while the prompt is open.
        enter_label: &'static str,
        action: fn(&World, Envelope) -> Result<Action, ImpossibleChange>,
    },
    /// Any set of machines, which becomes one side of a partition.
    PartitionSide,
}

#[derive(Debug)]
pub(crate) struct NodeTargets {
    /// Whether the command applies to every process on the target's server, as a crash does.
    pub(crate) affects_whole_server: bool,
    pub(crate) is_eligible: fn(&World, Machine) -> bool,
    pub(crate) error_if_none: &'static str,
    pub(crate) command_for: fn(&World, Machine) -> Result<AppCommand, ImpossibleChange>,
}

/// The reason why a fault, a duel or another change to the run is impossible.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ImpossibleChange {
    #[error("{0} is not a leader.")]
    NotALeader(Machine),
    #[error("{0} is not down.")]
    NotDown(Machine),
    #[error("{0} has nothing to resend.")]
    NothingToResend(Machine),
    #[error("This message stays within one node, so it has no link to cut.")]
    NoLink,
    #[error("A partition needs at least one node on each side.")]
    EmptySide,
    #[error("A duel needs a client, a replica, and two leaders that can reach a quorum.")]
    CannotStartDuel,
    #[error("Can't set up a duel after a reconfiguration. Go back to before it.")]
    DuelAfterReconfiguration,
    #[error("Can't set up rival commands after a reconfiguration. Go back to before it.")]
    RivalCommandsAfterReconfiguration,
    #[error("Rival commands don't work in timed mode. Press <kbd>t</kbd> to turn it off.")]
    RivalCommandsInTimedMode,
    #[error("End the duel first: press <kbd>D</kbd>.")]
    DuelIsOn,
    #[error("Can't set up rival commands: {0}.")]
    NoRivalCommands(#[from] RivalCommandsError),
}

impl PartialEq for TargetedCommand {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key
    }
}

/// A goal that the user can search for.
#[derive(Clone, PartialEq, Debug)]
pub struct DescribedGoal {
    /// The goal as a clause, such as "L1 becomes active".
    pub(crate) text: String,
    pub(crate) goal: Goal,
    /// The `reach` question that the user entered, or `None` if the goal was picked from a list.
    pub(crate) reach_question: Option<Box<ReachQuestion>>,
}

impl Move {
    /// Returns `true` for the moves that go one step forward in a run or lesson.
    pub(crate) const fn is_forward(self) -> bool {
        matches!(self, Self::Step | Self::Confirm | Self::ClickerNext | Self::Forward)
    }

    /// Returns `true` for the moves that go one step back in a run or lesson.
    pub(crate) const fn is_backward(self) -> bool {
        matches!(self, Self::Back | Self::ClickerBack)
    }

    /// Returns the direction in which [`Self::Up`] or [`Self::Down`] goes through a list.
    pub(crate) const fn vertical_direction(self) -> Option<CycleDirection> {
        match self {
            Self::Up => Some(CycleDirection::Previous),
            Self::Down => Some(CycleDirection::Next),
            _ => None,
        }
    }
}

impl From<Move> for AppCommand {
    fn from(movement: Move) -> Self {
        Self::Move(movement)
    }
}

impl From<Menu> for AppCommand {
    fn from(menu: Menu) -> Self {
        Self::Open(menu)
    }
}

impl From<Action> for AppCommand {
    fn from(action: Action) -> Self {
        Self::Apply(vec![action])
    }
}

/// The target of a mouse click or a tap.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ClickTarget {
    /// An element that acts as a key press when clicked.
    Key(Key),
    /// A row of the open menu, by 0-based index.
    Row(usize),
    /// A lesson's choice whose number is 10 or higher. A click on one of the choices 1 to 9 is
    /// reported as a [`Self::Key`].
    Choice(u8),
    /// A tab of the panel.
    Tab(PanelTab),
    /// A tab of the help.
    HelpTab(HelpPage),
    /// The dimmed screen around a popup, which acts as Esc.
    Backdrop,
    /// A message in flight.
    Message(Envelope),
    /// The box of a process.
    Node(ProcessId),
}
