//! Records whether a run is a sandbox or an [experiment](crate::tui::app::Session), and how the
//! experiment began.

use super::unsafe_setting::UnsafeSetting;
use crate::engine::timeline::Replay;
use crate::lesson::LessonFrame;

/// Where a free-play run comes from. `start` is the step at which an experiment was opened.
#[derive(Clone)]
pub(super) enum Origin {
    Sandbox {
        /// Whether the commands' names skip a letter, as in A and C. This happens when a replay in
        /// another cluster leaves out a command.
        has_gap_in_command_names: bool,
    },
    /// A copy of the run on a lesson's page. The copy is made when the user changes the run or asks
    /// the model checker about it.
    Page {
        start: u32,
        frame: Box<LessonFrame>,
        /// Whether the screen is still laid out like the page, which may hide some processes.
        keeps_page_layout: bool,
        /// If the model checker found the steps after `start`, what they show.
        finding: Option<Finding>,
    },
    /// An experiment whose steps the program has worked out, such as a counterexample.
    Prepared {
        start: u32,
        /// If the run is a stored counterexample, the bug or unsafe quorums that it demonstrates.
        unsafe_setting: Option<UnsafeSetting>,
        /// If the model checker found the run, what the run shows.
        finding: Option<Finding>,
    },
}

/// The reason why the model checker's run is shown.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Finding {
    /// The answer to the user's question is "Yes". This holds the text of that verdict.
    Verdict(String),
    /// The user's own run can break agreement, because it has broken a rule of Paxos.
    Counterexample,
}

impl Finding {
    /// Returns the notice to show at the start of the run.
    pub(crate) fn notice(&self) -> &str {
        match self {
            Self::Verdict(text) => text,
            Self::Counterexample => {
                "Your own run goes on from here. <kbd>Space</kbd> takes a step. <kbd>End</kbd> \
                 shows the outcome."
            }
        }
    }
}

impl Origin {
    /// Returns the step at which the experiment was opened, or `None` for a sandbox.
    pub(super) const fn experiment_start(&self) -> Option<u32> {
        match *self {
            Self::Sandbox { .. } => None,
            Self::Page { start, .. } | Self::Prepared { start, .. } => Some(start),
        }
    }

    pub(super) const fn set_experiment_start(&mut self, step: u32) {
        match self {
            Self::Sandbox { .. } => {}
            Self::Page { start, .. } | Self::Prepared { start, .. } => *start = step,
        }
    }

    /// Returns what the lesson was showing when the experiment began, if it began in a lesson.
    pub(super) fn frame(&self) -> Option<&LessonFrame> {
        match self {
            Self::Page { frame, .. } => Some(frame),
            Self::Sandbox { .. } | Self::Prepared { .. } => None,
        }
    }

    pub(super) const fn finding(&self) -> Option<&Finding> {
        match self {
            Self::Page { finding, .. } | Self::Prepared { finding, .. } => finding.as_ref(),
            Self::Sandbox { .. } => None,
        }
    }

    /// Returns `true` if the run was opened to show how a broken rule violates an invariant.
    pub(super) fn is_counterexample_to_safety(&self) -> bool {
        match self {
            Self::Prepared { unsafe_setting: Some(setting), .. } => setting.violates_safety(),
            Self::Sandbox { .. } | Self::Page { .. } | Self::Prepared { .. } => {
                self.finding() == Some(&Finding::Counterexample)
            }
        }
    }

    pub(super) const fn keeps_page_layout(&self) -> bool {
        match *self {
            Self::Page { keeps_page_layout, .. } => keeps_page_layout,
            Self::Sandbox { .. } | Self::Prepared { .. } => false,
        }
    }

    pub(super) const fn leave_page_layout(&mut self) {
        if let Self::Page { keeps_page_layout, .. } = self {
            *keeps_page_layout = false;
        }
    }

    /// Updates the stored step numbers to match `replay`, which may have added or dropped steps.
    /// Also clears `finding` and `unsafe_setting`, because they apply only to the original run.
    pub(super) fn renumber_steps_for(&mut self, replay: &Replay) {
        let end = replay.run.step_number();
        let renumber = |step: u32| match replay.length_before_each_step.get(step as usize) {
            Some(&new_step) => new_step.min(end),
            None => end,
        };
        match self {
            Self::Sandbox { .. } => {}
            Self::Prepared { start, .. } => {
                *self =
                    Self::Prepared { start: renumber(*start), unsafe_setting: None, finding: None }
            }
            Self::Page { start, frame, finding, .. } => {
                *finding = None;
                *start = renumber(*start);
                frame.first_step_of_page = renumber(frame.first_step_of_page - 1) + 1;
            }
        }
    }
}
