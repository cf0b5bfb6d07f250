//! The Build Paxos screen.
//!
//! The learner first repairs the rules until they are Paxos. After that, the screen becomes a quiz
//! that breaks one rule at a time and asks what happens.

use std::fmt;
use std::str::FromStr;

use crate::app::direction::CycleDirection;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::coursework::build_paxos::{
    BUYER_NAMES, Example, Flaw, Outcome, ParseRuleSetError, RULE_COUNT, RuleSet, paxos_example,
    paxos_example_run, rules,
};
use crate::narration::{HideableConcept, ProcessGroup, ViewItem, ViewOptions};
use crate::protocol::MessageKind;
use crate::sim::ProcessField;

use super::demo::DemoScreen;

/// The state that an example run displays, limited to what the beginners' story explains.
const VISIBLE_ITEMS: [ViewItem; 7] = [
    ViewItem::Concept(HideableConcept::Ballots),
    ViewItem::Concept(HideableConcept::Chosen),
    ViewItem::Concept(HideableConcept::Status),
    ViewItem::GroupField(ProcessGroup::Leaders, ProcessField::BallotNum),
    ViewItem::GroupField(ProcessGroup::Leaders, ProcessField::Proposals),
    ViewItem::GroupField(ProcessGroup::Acceptors, ProcessField::BallotNum),
    ViewItem::GroupField(ProcessGroup::Acceptors, ProcessField::Accepted),
];

/// The current stage of the exercise.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BuildPaxosScreenState {
    /// The learner is repairing the rules.
    Repairing(RepairFeedback),
    /// Quiz: one rule is broken and the run is hidden, so that the class can predict the outcome.
    PredictOutcome,
    /// Quiz: the run is visible, but its first mistake is not marked yet.
    SpotMistake,
    /// The run and its explanation are visible. This is also the stage right after the repair.
    Revealed,
    /// The quiz has gone through every rule.
    Finished,
}

/// The effect of the learner's latest attempt to repair a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RepairFeedback {
    /// The learner has not tried to change the selected rule yet.
    NoAttempt,
    /// The change did not affect the failing run, and was undone.
    WrongRule,
    /// The rule was already correct, and was left unchanged.
    AlreadyCorrect,
    /// The change prevented the failing run, but another rule fails in a different run.
    OtherRuleFails,
    /// The new variant has a failing run of its own.
    NewVariantFails,
}

/// The state of the Build Paxos exercise.
///
/// In links and on the command line, it is serialized as its [`RuleSet`].
#[derive(Clone, Copy, Debug)]
pub struct BuildPaxosScreen {
    rule_set: RuleSet,
    /// The learner's own rules, which are restored after viewing the solution.
    saved_rule_set: RuleSet,
    /// The rule whose example is displayed, or `None` if all rules are correct.
    blamed_rule: Option<usize>,
    /// The index of a rule, or [`Self::SOLUTION_ROW`].
    selected_row: usize,
    stage: BuildPaxosScreenState,
}

impl BuildPaxosScreen {
    /// The row below the rules, which toggles the solution.
    pub const SOLUTION_ROW: usize = RULE_COUNT;

    /// Starts the exercise with the given rules.
    pub fn new(rule_set: RuleSet) -> Self {
        let blamed_rule = rule_set.first_rule_to_demonstrate();
        let (selected_row, stage) = match blamed_rule {
            Some(_) => (
                0,
                BuildPaxosScreenState::Repairing(RepairFeedback::NoAttempt),
            ),
            None => (Self::SOLUTION_ROW, BuildPaxosScreenState::Revealed),
        };
        Self {
            rule_set,
            saved_rule_set: RuleSet::default(),
            blamed_rule,
            selected_row,
            stage,
        }
    }

    /// Starts with every rule correct, ready for the quiz.
    pub fn new_with_correct_rules() -> Self {
        Self::new(RuleSet::paxos())
    }

    /// Returns the selected variant of each rule.
    pub const fn rule_set(&self) -> RuleSet {
        self.rule_set
    }

    /// Returns the rule whose example is displayed, or `None` if all rules are correct.
    pub const fn blamed_rule(&self) -> Option<usize> {
        self.blamed_rule
    }

    /// Returns the index of the selected rule, or [`Self::SOLUTION_ROW`].
    pub const fn selected_row(&self) -> usize {
        self.selected_row
    }

    /// Returns the current stage of the exercise.
    pub const fn stage(&self) -> BuildPaxosScreenState {
        self.stage
    }

    /// Returns `true` while the learner is repairing the rules.
    pub const fn is_repairing(&self) -> bool {
        matches!(self.stage, BuildPaxosScreenState::Repairing(_))
    }

    /// Returns `true` if the arrow keys can change the selected rule.
    ///
    /// During the repair stage, correct rules are locked.
    pub fn can_change_selected_rule(&self) -> bool {
        let Some(rule) = self.selected_rule_index() else {
            return false;
        };
        if self.is_repairing() {
            return self.rule_set.selected_flaw(rule).is_some();
        }
        !self.is_awaiting_guess()
    }

    /// Returns the label of [`Self::SOLUTION_ROW`].
    pub fn solution_row_label(&self) -> &'static str {
        if !self.shows_solution() {
            "Show the solution"
        } else if self.saved_rule_set == RuleSet::default() {
            "Start over"
        } else {
            "Back to my rules"
        }
    }

    /// Returns the displayed example.
    pub fn displayed_example(&self) -> &'static Example {
        self.displayed_flaw()
            .map_or_else(paxos_example, |flaw| &flaw.example)
    }

    /// Returns a screen that plays the displayed example from its first step.
    pub fn example_demo_screen(&self) -> DemoScreen {
        let (title, run) = match self.displayed_flaw() {
            Some(flaw) => (
                "Build Paxos: a run with one faulty rule",
                flaw.example_run(),
            ),
            None => ("Build Paxos: a run with correct rules", paxos_example_run()),
        };
        let view = ViewOptions {
            visible: VISIBLE_ITEMS.into_iter().collect(),
            hidden_messages: [MessageKind::Decision].into(),
            ..ViewOptions::from_command_labels(BUYER_NAMES.map(str::to_owned).to_vec())
        };
        let example = self.displayed_example();
        let conclusion = match example.outcome {
            Outcome::NeverSold => format!("The seat can't be sold. {}", example.explanation),
            Outcome::SoldOnce | Outcome::SoldTwice => example.explanation.clone(),
        };
        DemoScreen::new(title, run, view, conclusion)
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let change = KeyHint {
            keys: "←→".to_owned(),
            ..KeyHint::labeled(Intent::Forward, "change")
        };
        vec![
            KeyHint::labeled(Intent::Step, self.step_key_label()),
            KeyHint::new(Intent::Up),
            change.relevant_if(self.can_change_selected_rule()),
            KeyHint::labeled(Intent::Autoplay, "play")
                .relevant_if(self.stage != BuildPaxosScreenState::PredictOutcome),
            KeyHint::new(Intent::Faq),
        ]
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Quit => return Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            Intent::Step | Intent::Confirm | Intent::Advance => {
                if self.stage == BuildPaxosScreenState::Finished {
                    return Ok(Some(AppEvent::CloseScreen(CloseReason::Closed)));
                }
                self.advance_repair_or_quiz();
            }
            Intent::Retreat => self.go_back_in_repair_or_quiz(),
            Intent::Autoplay if self.stage != BuildPaxosScreenState::PredictOutcome => {
                return Ok(Some(AppEvent::OpenScreen(
                    self.example_demo_screen().with_autoplay().into(),
                )));
            }
            Intent::Digit(digit) if (1..=RULE_COUNT).contains(&digit.into()) => {
                self.handle_rule_digit(usize::from(digit) - 1);
            }
            Intent::Digit(digit) if usize::from(digit) == Self::SOLUTION_ROW + 1 => {
                self.toggle_solution();
            }
            // Moving on during a question would skip its answer.
            Intent::Up | Intent::Down if self.is_awaiting_guess() => self.advance_repair_or_quiz(),
            Intent::Up => self.move_selection(CycleDirection::Previous),
            Intent::Down => self.move_selection(CycleDirection::Next),
            Intent::Forward if self.can_change_selected_rule() => {
                self.cycle_rule_variant(CycleDirection::Next);
            }
            Intent::Back if self.can_change_selected_rule() => {
                self.cycle_rule_variant(CycleDirection::Previous);
            }
            _ => return Err(InputError::Unsupported(intent)),
        }
        Ok(None)
    }

    fn selected_rule_index(&self) -> Option<usize> {
        (self.selected_row != Self::SOLUTION_ROW).then_some(self.selected_row)
    }

    fn displayed_flaw(&self) -> Option<&'static Flaw> {
        self.rule_set.selected_flaw(self.blamed_rule?)
    }

    fn is_awaiting_guess(&self) -> bool {
        matches!(
            self.stage,
            BuildPaxosScreenState::PredictOutcome | BuildPaxosScreenState::SpotMistake
        )
    }

    fn shows_solution(&self) -> bool {
        self.blamed_rule.is_none()
    }

    /// Returns `true` if the selected rule is not at fault: changing it cannot prevent the
    /// displayed run.
    fn is_selected_rule_blameless(&self) -> bool {
        self.stage == BuildPaxosScreenState::Repairing(RepairFeedback::WrongRule)
            || !self.can_change_selected_rule()
    }

    fn step_key_label(&self) -> &'static str {
        match self.stage {
            BuildPaxosScreenState::Repairing(_) if self.is_selected_rule_blameless() => "next rule",
            BuildPaxosScreenState::Repairing(_) => "next variant",
            BuildPaxosScreenState::PredictOutcome | BuildPaxosScreenState::SpotMistake => "reveal",
            BuildPaxosScreenState::Revealed if self.selected_rule_index().is_none() => {
                "break a rule"
            }
            BuildPaxosScreenState::Revealed if self.selected_row + 1 == Self::SOLUTION_ROW => {
                "show Paxos"
            }
            BuildPaxosScreenState::Revealed => "break the next rule",
            BuildPaxosScreenState::Finished => "close",
        }
    }

    /// Tries the next repair, or moves to the next step of the quiz.
    fn advance_repair_or_quiz(&mut self) {
        match self.stage {
            BuildPaxosScreenState::Repairing(_) if self.is_selected_rule_blameless() => {
                self.select_next_flawed_rule();
            }
            BuildPaxosScreenState::Repairing(_) => self.cycle_rule_variant(CycleDirection::Next),
            BuildPaxosScreenState::PredictOutcome => {
                self.stage = BuildPaxosScreenState::SpotMistake;
            }
            BuildPaxosScreenState::SpotMistake => self.stage = BuildPaxosScreenState::Revealed,
            BuildPaxosScreenState::Revealed => {
                self.select_and_break_rule((self.selected_row + 1) % (RULE_COUNT + 1));
                self.stage = match self.selected_rule_index() {
                    Some(_) => BuildPaxosScreenState::PredictOutcome,
                    None => BuildPaxosScreenState::Finished,
                };
            }
            BuildPaxosScreenState::Finished => {}
        }
    }

    /// Tries the previous variant, or moves to the previous step of the quiz.
    fn go_back_in_repair_or_quiz(&mut self) {
        match self.stage {
            BuildPaxosScreenState::Repairing(_) => {
                self.cycle_rule_variant(CycleDirection::Previous);
            }
            BuildPaxosScreenState::SpotMistake => {
                self.stage = BuildPaxosScreenState::PredictOutcome;
            }
            BuildPaxosScreenState::Revealed if !self.shows_solution() => {
                self.stage = BuildPaxosScreenState::SpotMistake;
            }
            BuildPaxosScreenState::PredictOutcome
            | BuildPaxosScreenState::Revealed
            | BuildPaxosScreenState::Finished => {
                let previous_row = self.selected_row.checked_sub(1);
                self.select_and_break_rule(previous_row.unwrap_or(Self::SOLUTION_ROW));
            }
        }
    }

    fn move_selection(&mut self, direction: CycleDirection) {
        // During the repair, the arrow keys must not give the solution away.
        let row_count = RULE_COUNT + usize::from(!self.is_repairing());
        let row = direction.neighbor_index(self.selected_row, row_count);
        if self.is_repairing() {
            self.select_rule_to_repair(row);
        } else {
            self.select_and_break_rule(row);
        }
    }

    fn select_rule_to_repair(&mut self, rule: usize) {
        self.selected_row = rule;
        self.stage = BuildPaxosScreenState::Repairing(RepairFeedback::NoAttempt);
    }

    fn select_next_flawed_rule(&mut self) {
        let mut following =
            (1..=RULE_COUNT).map(|offset| (self.selected_row + offset) % RULE_COUNT);
        if let Some(rule) = following.find(|&rule| self.rule_set.selected_flaw(rule).is_some()) {
            self.select_rule_to_repair(rule);
        }
    }

    /// Selects `row` and shows Paxos with only that rule broken, or intact for the solution row.
    fn select_and_break_rule(&mut self, row: usize) {
        self.selected_row = row;
        self.blamed_rule = self.selected_rule_index();
        self.rule_set = self
            .blamed_rule
            .map_or_else(RuleSet::paxos, RuleSet::paxos_with_flaw);
        self.stage = BuildPaxosScreenState::Revealed;
    }

    /// Handles selecting a rule with its number key or a click.
    fn handle_rule_digit(&mut self, rule: usize) {
        if self.is_awaiting_guess() {
            self.advance_repair_or_quiz();
        } else if self.is_repairing() || self.selected_row == rule {
            self.selected_row = rule;
            self.cycle_rule_variant(CycleDirection::Next);
        } else {
            self.select_and_break_rule(rule);
        }
    }

    fn toggle_solution(&mut self) {
        if self.shows_solution() {
            *self = Self::new(self.saved_rule_set);
            return;
        }
        if self.is_repairing() {
            self.saved_rule_set = self.rule_set;
        }
        self.select_and_break_rule(Self::SOLUTION_ROW);
    }

    fn cycle_rule_variant(&mut self, direction: CycleDirection) {
        let Some(rule) = self.selected_rule_index() else {
            return;
        };
        let variant = direction.neighbor_index(
            self.rule_set.selected_variant_index(rule),
            rules()[rule].variant_count(),
        );
        let changed = self.rule_set.with_variant(rule, variant);
        if self.is_repairing() {
            self.try_rule_repair(rule, changed);
        } else {
            self.rule_set = changed;
            self.blamed_rule = changed.first_rule_to_demonstrate();
        }
    }

    /// Switches to `changed`, which differs in `rule`, if that prevents the displayed run.
    fn try_rule_repair(&mut self, rule: usize, changed: RuleSet) {
        if self.rule_set.selected_flaw(rule).is_none() {
            self.stage = BuildPaxosScreenState::Repairing(RepairFeedback::AlreadyCorrect);
            return;
        }
        let still_fails = |blamed| blamed != rule && changed.can_demonstrate_flaw(blamed);
        if self.blamed_rule.is_some_and(still_fails) {
            // Keeping the change could fix this rule before the learner has seen it fail.
            self.stage = BuildPaxosScreenState::Repairing(RepairFeedback::WrongRule);
            return;
        }
        self.rule_set = changed;
        if changed.can_demonstrate_flaw(rule) {
            self.blamed_rule = Some(rule);
            self.stage = BuildPaxosScreenState::Repairing(RepairFeedback::NewVariantFails);
        } else if let Some(other) = changed.first_rule_to_demonstrate() {
            self.blamed_rule = Some(other);
            self.stage = BuildPaxosScreenState::Repairing(RepairFeedback::OtherRuleFails);
        } else {
            self.select_and_break_rule(Self::SOLUTION_ROW);
        }
    }
}

impl Default for BuildPaxosScreen {
    /// Starts with a flaw in every rule.
    fn default() -> Self {
        Self::new(RuleSet::default())
    }
}

impl FromStr for BuildPaxosScreen {
    type Err = ParseRuleSetError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse().map(Self::new)
    }
}

impl fmt::Display for BuildPaxosScreen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.rule_set.fmt(f)
    }
}
