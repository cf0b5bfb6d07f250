//! "Build Paxos": decide at each point what the protocol does, and see what goes wrong. Once nothing does, break it again.

use std::fmt;
use std::str::FromStr;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::narration::{Concept, ProcessField, ProcessGroup, ViewItem, ViewOptions};
use crate::protocol::{self, Cluster, LeaderId, MessageKind, PValue, ProtocolConfig, Slot};
use crate::sim::{AcceptorSet, Action, InitialCommand, InitialProposal, Setup, State};
use crate::syntax::{parse_action, parse_ron};
use crate::timeline::RunTree;

use crate::app::keymap::{Intent, KeyHint, move_selection};

use super::run::RunScreen;
use super::{Exit, Transition};

/// What a protocol may do at one point, and a run that shows what comes of it.
#[derive(Deserialize, Default, Debug)]
#[serde(deny_unknown_fields, default)]
pub struct RuleVariant {
    /// What it does, in a few words.
    pub text: String,
    /// How its rules differ from those of Paxos.
    pub rules: ProtocolConfig,
    /// The steps before the mistake.
    before: Vec<String>,
    /// What should happen then.
    pub duty: String,
    /// What happens instead.
    after: Vec<String>,
    /// What went wrong.
    pub harm: String,
}

/// How many points there are at which one must decide. After them the list has one more line: all of Paxos.
pub const RULE_COUNT: usize = 7;

/// What one may choose at each point, the idea of Paxos being the last.
pub static RULE_VARIANTS: LazyLock<Vec<Vec<RuleVariant>>> = LazyLock::new(|| {
    parse_ron("build-paxos.ron", include_str!("../../../assets/build-paxos.ron")).unwrap_or_default()
});

/// Which points do harm first: the simple ones. It isn't the order of the list, so one has to find out which did it.
/// Where another wrong rule would sell the seat twice in the same run, that rule comes before.
const BLAME_ORDER: [usize; RULE_COUNT] = [0, 6, 2, 4, 1, 5, 3];

/// What is in sight: no more than the first lessons explain.
const VISIBLE_FIELDS: [ViewItem; 7] = [
    ViewItem::Concept(Concept::Ballots),
    ViewItem::Concept(Concept::Chosen),
    ViewItem::Concept(Concept::Status),
    ViewItem::GroupField(ProcessGroup::Leaders, ProcessField::BallotNum),
    ViewItem::GroupField(ProcessGroup::Leaders, ProcessField::Proposals),
    ViewItem::GroupField(ProcessGroup::Acceptors, ProcessField::BallotNum),
    ViewItem::GroupField(ProcessGroup::Acceptors, ProcessField::Accepted),
];

/// What is chosen at each point, and what comes of it.
#[derive(Clone, Copy, Debug)]
pub struct BuildPaxosScreen {
    /// The marked line.
    pub selected_row: usize,
    /// The number of the idea at each point.
    pub variants: [usize; RULE_COUNT],
    /// Where a look at all of Paxos leads back to.
    saved_variants: [usize; RULE_COUNT],
    /// The point that does harm in the run; `None` if all is as in Paxos.
    pub faulty_rule: Option<usize>,
    /// What the learner knows.
    pub stage: BuildStage,
}

/// First the learner builds Paxos. Then a class guesses what happens without each rule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum BuildStage {
    /// The learner looks for the guilty rule.
    FindFaultyRule,
    /// The rule that was changed last isn't guilty: the same messages still do harm.
    WrongGuess,
    /// The rule that was to be changed is right.
    AlreadyCorrect,
    /// The last change stopped the run, and another run does harm.
    RightGuess,
    /// The last change does harm itself.
    NewVariantFails,
    /// Paxos was built, and one rule is taken back: the class guesses what happens.
    PredictOutcome,
    /// The class sees the run, and looks for the mistake.
    SpotMistake,
    /// Everything is told.
    Revealed,
    /// All rules were taken back, one after the other.
    Finished,
}

impl Default for BuildPaxosScreen {
    /// The first idea at each point.
    fn default() -> Self {
        Self::new([0; RULE_COUNT])
    }
}

/// The idea of Paxos at this point: the last one.
fn correct_variant(point: usize) -> usize {
    RULE_VARIANTS[point].len() - 1
}

/// The idea that takes the place of this rule of Paxos while a class guesses. If the seat were sold twice each time, there
/// would be nothing to guess.
fn quiz_variant(point: usize) -> usize {
    let mut ideas = RULE_VARIANTS[point].iter();
    ideas.position(RuleVariant::blocks_progress).unwrap_or(0)
}

/// As a link has it: `3233322` is all of Paxos.
impl FromStr for BuildPaxosScreen {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = "expected a number for each of the seven rules, such as 3233322";
        if text.len() != RULE_COUNT {
            return Err(expected.to_owned());
        }
        let mut ideas = [0; RULE_COUNT];
        for (point, digit) in text.chars().enumerate() {
            let number = digit.to_digit(10).unwrap_or(0) as usize;
            if number == 0 || number > RULE_VARIANTS[point].len() {
                return Err(expected.to_owned());
            }
            ideas[point] = number - 1;
        }
        Ok(Self::new(ideas))
    }
}

impl fmt::Display for BuildPaxosScreen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for idea in self.variants {
            write!(f, "{}", idea + 1)?;
        }
        Ok(())
    }
}

impl BuildPaxosScreen {
    fn new(ideas: [usize; RULE_COUNT]) -> Self {
        let mut page = Self {
            selected_row: 0,
            variants: ideas,
            saved_variants: [0; RULE_COUNT],
            faulty_rule: None,
            stage: BuildStage::FindFaultyRule,
        };
        page.update_faulty_rule();
        page
    }

    /// All of Paxos.
    pub fn correct_paxos() -> Self {
        Self::new(std::array::from_fn(correct_variant))
    }

    /// The idea whose run is shown.
    pub fn displayed_variant(&self) -> &'static RuleVariant {
        match self.faulty_rule {
            Some(point) => &RULE_VARIANTS[point][self.variants[point]],
            None => &RULE_VARIANTS[RULE_COUNT][0],
        }
    }

    /// Whether something else than in Paxos is chosen at this point.
    fn is_rule_wrong(&self, point: usize) -> bool {
        point < RULE_COUNT && self.variants[point] != correct_variant(point)
    }

    /// At how many points something else than in Paxos is chosen.
    pub fn wrong_rule_count(&self) -> usize {
        (0..RULE_COUNT)
            .filter(|&point| self.is_rule_wrong(point))
            .count()
    }

    /// Whether Paxos still has to be built.
    pub fn is_building(&self) -> bool {
        self.stage < BuildStage::PredictOutcome
    }

    /// Whether all is as in Paxos, and a class may know it.
    pub fn is_solved(&self) -> bool {
        self.faulty_rule.is_none() && self.stage >= BuildStage::Revealed
    }

    /// Whether the marked rule has another idea to offer. What is right stays right.
    pub fn can_change_selected_rule(&self) -> bool {
        if self.is_building() {
            self.is_rule_wrong(self.selected_row)
        } else {
            self.selected_row < RULE_COUNT && !self.is_awaiting_guess()
        }
    }

    /// Whether another idea at the marked line can't help: it's right, or it wasn't this rule.
    fn should_skip_selected_rule(&self) -> bool {
        self.stage == BuildStage::WrongGuess
            || self.is_building() && !self.is_rule_wrong(self.selected_row)
    }

    /// Whether a class still guesses.
    pub(super) fn is_awaiting_guess(&self) -> bool {
        matches!(
            self.stage,
            BuildStage::PredictOutcome | BuildStage::SpotMistake
        )
    }

    /// Marks a line. Once Paxos was built, its rule is taken back. A class sees the answer first.
    pub(super) fn select_row(&mut self, line: usize) {
        if self.is_awaiting_guess() {
            self.advance();
            return;
        }
        if self.is_building() {
            self.selected_row = line % RULE_COUNT;
            self.stage = BuildStage::FindFaultyRule;
            return;
        }
        self.selected_row = line % (RULE_COUNT + 1);
        self.variants = std::array::from_fn(correct_variant);
        if self.selected_row < RULE_COUNT {
            self.variants[self.selected_row] = quiz_variant(self.selected_row);
        }
        self.update_faulty_rule();
    }

    /// What a key does at the last line.
    pub fn last_row_label(&self) -> &'static str {
        match self.is_solved() {
            true if self.saved_variants == [0; RULE_COUNT] => "Begin again",
            true => "Back to building",
            false => "All of Paxos",
        }
    }

    /// Takes the next idea at this line, marked or not. The last line takes all of Paxos, and then leads back.
    pub(super) fn activate_row(&mut self, line: usize) {
        if line == RULE_COUNT {
            self.activate_last_row();
            return;
        }
        if self.is_building() {
            self.selected_row = line;
        }
        if self.selected_row == line {
            self.cycle_variant(true);
        } else {
            self.select_row(line);
        }
    }

    fn activate_last_row(&mut self) {
        let kept = if self.is_building() {
            self.variants
        } else {
            self.saved_variants
        };
        if self.is_solved() {
            *self = Self::new(kept);
        } else {
            *self = Self::correct_paxos();
            self.saved_variants = kept;
        }
    }

    /// Takes the next idea at the marked point, or the one before.
    pub(super) fn cycle_variant(&mut self, is_next: bool) {
        if self.is_awaiting_guess() {
            self.advance();
            return;
        }
        let Some(&before) = self.variants.get(self.selected_row) else {
            return;
        };
        if self.is_building() && !self.is_rule_wrong(self.selected_row) {
            // What is right stays right.
            self.stage = BuildStage::AlreadyCorrect;
            return;
        }
        let count = RULE_VARIANTS[self.selected_row].len();
        let step = if is_next { 1 } else { count - 1 };
        self.variants[self.selected_row] = (before + step) % count;
        self.update_faulty_rule();
        if self.stage == BuildStage::WrongGuess {
            // Otherwise a disaster could be missed.
            self.variants[self.selected_row] = before;
        }
    }

    /// What [`Self::go_on`] does, for the last line of the screen.
    pub(super) fn advance_key_label(&self) -> &'static str {
        match self.stage {
            BuildStage::PredictOutcome | BuildStage::SpotMistake => "show it",
            BuildStage::Finished => "close",
            BuildStage::Revealed if self.selected_row + 1 == RULE_COUNT => "all of Paxos",
            BuildStage::Revealed => "take back the next rule",
            _ if self.should_skip_selected_rule() => "next rule",
            _ => NEXT_VARIANT_LABEL,
        }
    }

    /// Tries another idea; or tells what a class has guessed, and then takes back the next rule.
    pub(super) fn advance(&mut self) {
        match self.stage {
            BuildStage::PredictOutcome if self.faulty_rule.is_some() => {
                self.stage = BuildStage::SpotMistake;
            }
            BuildStage::PredictOutcome | BuildStage::SpotMistake => {
                self.stage = BuildStage::Revealed;
            }
            BuildStage::Revealed => {
                self.select_row(self.selected_row + 1);
                self.stage = if self.selected_row < RULE_COUNT {
                    BuildStage::PredictOutcome
                } else {
                    BuildStage::Finished
                };
            }
            BuildStage::Finished => {}
            _ if self.should_skip_selected_rule() => self.select_row(self.next_wrong_rule()),
            _ => self.cycle_variant(true),
        }
    }

    /// The next point at which something else than in Paxos is chosen.
    fn next_wrong_rule(&self) -> usize {
        let mut points = (1..=RULE_COUNT).map(|steps| (self.selected_row + steps) % RULE_COUNT);
        points.find(|&point| self.is_rule_wrong(point)).unwrap_or(0)
    }

    /// Undoes [`Self::go_on`].
    pub(super) fn go_back(&mut self) {
        match self.stage {
            BuildStage::SpotMistake => self.stage = BuildStage::PredictOutcome,
            BuildStage::Revealed if self.faulty_rule.is_some() => {
                self.stage = BuildStage::SpotMistake;
            }
            BuildStage::PredictOutcome | BuildStage::Revealed | BuildStage::Finished => {
                self.stage = BuildStage::Revealed;
                self.select_row((self.selected_row + RULE_COUNT) % (RULE_COUNT + 1));
            }
            _ => self.cycle_variant(false),
        }
    }

    /// Finds a run that does harm with these ideas: the same one if it still does, or one of the marked point.
    fn update_faulty_rule(&mut self) {
        let before = self.faulty_rule;
        let same = before.filter(|&point| point != self.selected_row && self.causes_failure(point));
        let mut others = [self.selected_row].into_iter().chain(BLAME_ORDER);
        self.faulty_rule = same.or_else(|| others.find(|&point| self.causes_failure(point)));
        if self.is_building() && self.faulty_rule.is_none() {
            self.selected_row = RULE_COUNT;
        }
        self.stage = if self.selected_row == RULE_COUNT || !self.is_building() {
            BuildStage::Revealed
        } else if before.is_none() {
            BuildStage::FindFaultyRule
        } else if same.is_some() {
            BuildStage::WrongGuess
        } else if self.faulty_rule == Some(self.selected_row) {
            BuildStage::NewVariantFails
        } else {
            BuildStage::RightGuess
        };
    }

    /// The run that shows what comes of it: it lies ahead. Everything but the guilty rule is as in Paxos there.
    pub fn example_run(&self) -> Option<RunScreen> {
        let idea = self.displayed_variant();
        let rules = idea.initial_config();
        let (actions, _) = idea.simulate(rules.clone())?;
        let view = ViewOptions {
            command_labels: BUYER_NAMES.map(str::to_owned).to_vec(),
            visible: VISIBLE_FIELDS.into_iter().collect(),
            hidden_messages: [MessageKind::Decision].into(),
            ..ViewOptions::default()
        };
        let result = if idea.blocks_progress() {
            "Nobody can buy the seat. "
        } else {
            ""
        };
        let shows = format!("{result}{}", idea.harm);
        let mut run = RunTree::new(two_buyer_setup(rules)).ok()?;
        run.queue_actions(actions).ok()?;
        let title = "Build Paxos: only the rule that did it is wrong here";
        Some(RunScreen::demo(title, run, view, shows))
    }

    /// The rules of the protocol that is chosen.
    pub fn protocol_config(&self) -> ProtocolConfig {
        let chosen = RULE_VARIANTS.iter().zip(self.variants);
        config_from_variants(chosen.map(|(ideas, at)| &ideas[at]))
    }

    /// Whether what is chosen at this point does harm, in a run that is the same with all the other ideas: no picture may
    /// contradict them.
    fn causes_failure(&self, point: usize) -> bool {
        if !self.is_rule_wrong(point) {
            return false;
        }
        let idea = &RULE_VARIANTS[point][self.variants[point]];
        idea.simulate(self.protocol_config()) == idea.simulate(idea.initial_config())
    }
}

/// The rules of Paxos, changed by these ideas.
fn config_from_variants<'a>(ideas: impl IntoIterator<Item = &'a RuleVariant>) -> ProtocolConfig {
    let mut rules = ProtocolConfig::default();
    for RuleVariant { rules: own, .. } in ideas {
        rules.bugs.extend(&own.bugs);
        rules.phase1_quorum = rules.phase1_quorum.or(own.phase1_quorum);
    }
    rules
}

impl RuleVariant {
    fn steps(&self) -> impl Iterator<Item = &String> {
        self.before.iter().chain(&self.after)
    }

    /// Whether nobody can buy the seat in the end. Only runs in which an acceptor stays down end so.
    pub fn blocks_progress(&self) -> bool {
        self.steps().any(|step| step.starts_with("crash"))
    }

    /// How many steps come before the mistake.
    pub fn steps_before_mistake(&self) -> usize {
        self.before.len()
    }

    /// The rules that its run begins with: those of Paxos if a step of it changes them.
    fn initial_config(&self) -> ProtocolConfig {
        let changes_later = self.before.iter().any(|step| step.starts_with("rule"));
        config_from_variants(if changes_later { None } else { Some(self) })
    }

    /// The steps of its run, and who accepted whom. `None` if a message can't arrive.
    fn simulate(&self, rules: ProtocolConfig) -> Option<(Vec<Action>, Vec<BallotVotes>)> {
        let mut state = State::new(&two_buyer_setup(rules)).ok()?;
        let mut actions = Vec::new();
        for step in self.steps() {
            let action = parse_action(step, &state.world).ok()?;
            state.apply(&action).ok()?;
            actions.push(action);
        }
        Some((actions, votes_by_ballot(&state).collect()))
    }
}

/// What was asked for in a ballot, the acceptors that accepted it, and whether that sells the seat.
type BallotVotes = (PValue, AcceptorSet, bool);

/// Everything that was accepted, by ballot.
pub fn votes_by_ballot(state: &State) -> impl Iterator<Item = BallotVotes> {
    let enough = state
        .world
        .context()
        .effective_quorum_size(protocol::Phase::Two);
    state
        .history()
        .votes_in_slot(Slot(1))
        .map(move |(pvalue, voters)| (*pvalue, voters, voters.count() >= enough))
}

impl BuildPaxosScreen {
    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let change = KeyHint {
            keys: "←→".to_owned(),
            ..KeyHint::labeled(Intent::Forward, "change")
        };
        vec![
            KeyHint::labeled(Intent::Step, self.advance_key_label()),
            KeyHint::new(Intent::Up),
            change.relevant_if(self.can_change_selected_rule()),
            KeyHint::labeled(Intent::Autoplay, "play")
                .relevant_if(self.stage != BuildStage::PredictOutcome),
            KeyHint::new(Intent::Faq),
        ]
    }

    pub(super) fn handle(&mut self, intent: Intent) -> Transition {
        // "All of Paxos" is not a rule that the arrows can select while the learner is building.
        let rows = RULE_COUNT + usize::from(!self.is_building());
        match intent {
            Intent::Quit => return Transition::Pop(Exit::Closed),
            Intent::Step | Intent::Confirm | Intent::Advance
                if self.stage == BuildStage::Finished =>
            {
                return Transition::Pop(Exit::Closed);
            }
            Intent::Autoplay if self.stage != BuildStage::PredictOutcome => {
                return self.example_run().map_or(Transition::Stay, |run| {
                    Transition::Push(run.with_autoplay().into())
                });
            }
            Intent::Step | Intent::Confirm | Intent::Advance => self.advance(),
            Intent::Retreat => self.go_back(),
            Intent::Digit(digit) if usize::from(digit) <= RULE_COUNT + 1 => {
                self.activate_row(usize::from(digit) - 1);
            }
            Intent::Up | Intent::Down => {
                self.select_row(move_selection(Some(self.selected_row), rows, intent).unwrap_or(0));
            }
            Intent::Back | Intent::Forward if self.can_change_selected_rule() => {
                self.cycle_variant(intent == Intent::Forward);
            }
            _ => return Transition::Unsupported,
        }
        Transition::Stay
    }
}

/// How the last line of the screen calls [`BuildPaxos::change`].
const NEXT_VARIANT_LABEL: &str = "next idea";

/// Who wants the seat.
const BUYER_NAMES: [&str; 2] = ["Ann", "Bob"];

/// Two leaders want seat 1 for different buyers.
fn two_buyer_setup(rules: ProtocolConfig) -> Setup {
    let proposal = |(leader, label): (u8, &&str)| InitialProposal {
        leader: LeaderId(leader),
        slot: Slot(1),
        command: InitialCommand::New(protocol::Op::Append {
            key: "row".to_owned(),
            value: format!("[{label}]"),
        }),
    };
    Setup {
        cluster: Cluster {
            replicas: 1,
            clients: 1,
            ..Cluster::default()
        },
        config: rules,
        proposals: (0..).zip(&BUYER_NAMES).map(proposal).collect(),
        ..Setup::default()
    }
}
