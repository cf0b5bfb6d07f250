//! The pages of a lesson file, as their author writes them. `docs/writing-lessons.md` has examples.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Deref;

use itertools::Itertools;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use super::markdown;
use crate::engine::narration::pseudocode::{CodeLine, Listing};
use crate::engine::narration::{ProofBallots, ViewItem};
use crate::engine::protocol::{Cluster, MessageKind, ProtocolOptions};
use crate::engine::sim::{ActionKind, PlotQuantity, Predicate};
use crate::engine::syntax::{TimedLine, is_unprintable, quote_user_input, unknown_name_message};

/// The maximum number of characters in one text field. This is about twice what an 80x24 screen
/// holds. The limit must stay low, because the memory needed to draw deeply nested lists grows with
/// the square of their length.
pub(crate) const MAX_TEXT_CHARS: usize = 4_000;

/// One page of a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "they mirror the file")]
pub struct Page {
    /// The heading. For a task, it states the goal.
    #[serde(deserialize_with = "deserialize_title")]
    pub title: LessonText,
    /// The body text, in Markdown. It may be empty if the page asks a question.
    #[serde(default)]
    pub say: MarkdownText,
    /// Whether `say` is the main content, like the statement of a theorem. It is then drawn at the
    /// top of the screen, above as much of the cluster as fits. Questions and tasks ignore this.
    #[serde(default)]
    pub statement: bool,
    /// Speaker notes, which only the lecturer sees.
    pub notes: Option<MarkdownText>,
    /// Whether the page is skipped, like a hidden slide. It keeps its number, and its actions still
    /// run, so the pages that continue from it are not affected.
    #[serde(default)]
    pub hidden: bool,

    /// The state that the page starts from.
    #[serde(default)]
    pub start: PageStart,
    /// Actions that prepare the page's starting state. They are applied before the page is shown.
    #[serde(default)]
    pub setup: Vec<LessonText>,
    /// What happens on the page.
    #[serde(default)]
    pub kind: PageKind,
    /// Assertions about the state after the page's actions, such as `A0.ballot_num: 0.1`.
    #[serde(default)]
    pub expect: Vec<LessonText>,
    /// A simulation on a virtual clock, which is shown after the rest of the page.
    #[serde(rename = "timed")]
    pub timed_simulation: Option<TimedSpec>,
    /// Whether pressing Enter on this page opens the pseudocode of all roles.
    #[serde(default)]
    pub lists_pseudocode: bool,
    /// Whether to omit the description and highlighting of the last step, because they would give
    /// away the answer to a question. The messages that the step sent may still be highlighted.
    #[serde(default)]
    pub hides_last_step: bool,
    /// Whether to keep the cluster's marks during a question. They are normally hidden, because
    /// they could give the answer away. The marks say what is chosen, which leader is outdated,
    /// which replies are rejections, and which side of a partition has a quorum.
    #[serde(default)]
    pub keeps_marks: bool,

    /// The items to display, such as `leaders.active`. Overrides
    /// [`Lesson::shows`](super::Lesson::shows) for this page.
    pub shows: Option<Vec<ViewItem>>,
    /// The kinds of message to hide. Overrides [`Lesson::hides`](super::Lesson::hides).
    pub hides: Option<BTreeSet<MessageKind>>,
    /// The panels that are drawn with the cluster, or in its place.
    #[serde(default)]
    pub panels: Vec<PagePanel>,
    /// The two ballots that the safety proof calls m and n. The vote grid marks them.
    pub proof: Option<ProofBallots>,

    /// The page's entry in the FAQ, if it has one. The FAQ uses the page's title as the question.
    pub faq: Option<FaqListing>,
    /// The titles of related FAQ entries. If the FAQ is opened from this page, it lists them first.
    #[serde(default)]
    pub related_questions: Vec<LessonText>,
    /// The lines of pseudocode that this page explains. In a built-in lesson, each line links to
    /// this page.
    #[serde(rename = "explains", default)]
    pub explained_code_lines: Vec<CodeLineName>,
}

impl Page {
    /// Returns `true` if the page is listed in the FAQ.
    pub fn is_faq_entry(&self) -> bool {
        self.faq.is_some()
    }

    /// Returns `true` if the page has a question or a task.
    pub fn is_exercise(&self) -> bool {
        self.question().is_some() || self.task().is_some()
    }

    /// Returns the actions that lead from the page's `setup` to the state in which the page ends.
    pub(crate) fn actions(&self) -> impl Iterator<Item = &LessonText> {
        let (actions, stages): (&[LessonText], &[DemoStage]) = match &self.kind {
            PageKind::Text => (&[], &[]),
            PageKind::Demo { actions, stages } => (actions, stages),
            PageKind::Walkthrough { actions, .. }
            | PageKind::Question(QuestionSpec { actions, .. })
            | PageKind::Task(TaskSpec { solution: actions, .. }) => (actions, &[]),
        };
        actions.iter().chain(stages.iter().flat_map(|stage| &stage.actions))
    }

    /// Returns the page's question, if it asks one.
    pub fn question(&self) -> Option<&QuestionSpec> {
        match &self.kind {
            PageKind::Question(question) => Some(question),
            _ => None,
        }
    }

    /// Returns the page's task, if it sets one.
    pub fn task(&self) -> Option<&TaskSpec> {
        match &self.kind {
            PageKind::Task(task) => Some(task),
            _ => None,
        }
    }
}

/// What happens on a [`Page`], besides showing its text.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum PageKind {
    /// Nothing.
    #[default]
    Text,
    /// Actions are applied all at once, and the text describes the result.
    Demo {
        /// The actions applied before the text is shown.
        #[serde(default)]
        actions: Vec<LessonText>,
        /// Further text and actions under the same title, one key press each.
        #[serde(default)]
        stages: Vec<DemoStage>,
    },
    /// The text is shown first, and then each key press applies one action.
    Walkthrough {
        /// The hint that says what the first key press will do, such as "deliver the p1a".
        #[serde(rename = "press")]
        first_key_label: Option<LessonText>,
        /// The actions.
        actions: Vec<LessonText>,
        /// The text shown after the last action; by default, the page's text stays.
        after: Option<MarkdownText>,
    },
    /// The student answers a multiple-choice question.
    Question(QuestionSpec),
    /// The student steers the run to a goal.
    Task(TaskSpec),
}

/// A panel that a [`Page`] can show.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PagePanel {
    /// A sequence diagram of the steps after the page's `setup`. It also shows messages in flight.
    Sequence,
    /// How many messages and message delays each command and each election took.
    Costs,
    /// The pseudocode that the page's last step ran, or that is about to run.
    Code,
    /// The replicas' logs, each as a strip of slots.
    Log(SlotStripSpec),
}

impl PagePanel {
    /// Returns `true` if the panel takes the place of the cluster, instead of being drawn with it.
    pub const fn replaces_cluster(self) -> bool {
        match self {
            Self::Sequence | Self::Costs => true,
            Self::Code | Self::Log(_) => false,
        }
    }
}

/// What [`PagePanel::Log`] shows besides the proposals and decisions. The counters and the window
/// are shown for only one replica: the running replica with the lowest `slot_out`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SlotStripSpec {
    /// Whether to show `slot_in`, `slot_out`, and the requests that wait for a slot.
    pub counters: bool,
    /// Whether to show the slots for which the replica may propose.
    pub window: bool,
    /// Whether to show each slot's configuration of acceptors, as far as the replica knows it.
    pub acceptors: bool,
}

/// The state that a [`Page`] starts from.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
pub enum PageStart {
    /// The state in which the previous page ended.
    #[default]
    Previous,
    /// The state after the `setup` of the earlier page with this title.
    SameAs(#[serde(deserialize_with = "deserialize_title")] LessonText),
    /// The initial state of a new run.
    NewRun(NewRunSpec),
}

/// A run that starts in the middle of a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NewRunSpec {
    /// The number of processes of each role.
    pub cluster: Cluster,
    /// The initial protocol options.
    pub options: ProtocolOptions,
    /// Actions that prepare the run, before the page's own `setup`.
    pub setup: Vec<LessonText>,
}

/// A page's entry in the FAQ: its topic, and the search terms that find it.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FaqListing {
    /// The heading that the page is listed under, such as `Reconfiguration`.
    pub topic: LessonText,
    /// The one-word terms that the page defines. A search lists the page first if one of these is
    /// the only significant word of the question, as in "what are acceptors".
    #[serde(default)]
    pub defines: Vec<LessonText>,
    /// Other words that a student might use for the question.
    #[serde(default)]
    pub keywords: Vec<LessonText>,
    /// Other ways to ask the question. They are searched, but never shown.
    #[serde(default)]
    pub phrasings: Vec<LessonText>,
}

/// Identifies a line of pseudocode, as in `("Scout", "if b' = b:")`. The first string is a prefix
/// of the listing's heading. The second is the whole line, without indentation.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
pub struct CodeLineName(String, String);

impl CodeLineName {
    /// Returns `true` if this names `line` of `listing`.
    pub fn matches(&self, listing: &Listing, line: &CodeLine) -> bool {
        let Self(heading, text) = self;
        line.name() == text && listing.title.is_some_and(|title| title.starts_with(heading))
    }
}

/// Further text and actions of a [`PageKind::Demo`]. A stage starts where the previous stage ended.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DemoStage {
    /// The text, which replaces the previous text.
    pub say: MarkdownText,
    /// Like [`Page::statement`], for this stage.
    #[serde(default)]
    pub statement: bool,
    /// Overrides [`Page::shows`] from this stage on.
    pub shows: Option<Vec<ViewItem>>,
    /// The actions, all applied before the text is shown.
    #[serde(default)]
    pub actions: Vec<LessonText>,
    /// Assertions about the state after `actions`.
    #[serde(default)]
    pub expect: Vec<LessonText>,
}

/// A simulation on a virtual clock, shown as a plot that grows with each key press. It has its own
/// cluster, and follows a timetable: a list of lines such as `at 5s: crash leader`.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimedSpec {
    /// The number of processes of each role.
    #[serde(default)]
    pub cluster: Cluster,
    /// The initial protocol options.
    #[serde(default)]
    pub options: ProtocolOptions,
    /// The quantity on the plot.
    #[serde(default)]
    pub plot: PlotQuantity,
    /// The timetable, split into consecutive parts.
    pub parts: Vec<TimedPartSpec>,
}

/// The part of a timetable that one key press plays.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimedPartSpec {
    /// The text, which replaces the previous text.
    pub say: MarkdownText,
    /// The lines of the timetable. The part ends at the time of its last line.
    pub timetable: Vec<TimedLine>,
    /// Assertions about the final state, or about what was measured during the part, such as
    /// `elections: 0 to 2`. The plot's caption shows the first two measurements named here.
    #[serde(default)]
    pub expect: Vec<LessonText>,
}

/// A multiple-choice question, as its author wrote it.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QuestionSpec {
    /// The question.
    pub ask: MarkdownText,
    /// The correct answer.
    pub right: ChoiceSpec,
    /// One to eight wrong answers, in the order in which they are shown.
    pub wrong: Vec<ChoiceSpec>,
    /// The 1-based position of the right answer in the list of choices. By default, the
    /// position is derived from a hash of the title and `ask`.
    #[serde(rename = "position")]
    pub right_answer_position: Option<usize>,
    /// Actions that run once the question has been answered.
    #[serde(default)]
    pub actions: Vec<LessonText>,
}

/// An answer to a multiple-choice question, as its author wrote it.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChoiceSpec {
    /// The answer as it is shown.
    pub text: LessonText,
    /// The explanation shown when the student picks this answer.
    pub why: MarkdownText,
}

/// A [task](crate::lesson::Task), as its author wrote it.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskSpec {
    /// The state that the student must reach.
    pub goal: Predicate,
    /// If `goal` is deliberately impossible, the condition that ends the task instead. This is
    /// `None` for an ordinary task. When the lesson is validated, a search proves that the
    /// impossible goal is unreachable.
    #[serde(rename = "ends")]
    pub ends_instead_when: Option<Predicate>,
    /// The kinds of action that the student may use; by default, only `deliver`.
    #[serde(default = "deliver_only")]
    pub allow: BTreeSet<ActionKind>,
    /// How many times the student may use each kind of action. Kinds not listed are unlimited.
    #[serde(default)]
    pub limits: BTreeMap<ActionKind, u16>,
    /// States from which the goal is no longer reachable.
    #[serde(default)]
    pub dead_ends: Vec<DeadEnd>,
    /// Hints, revealed one at a time. The last one should nearly give the solution away.
    #[serde(default)]
    pub hints: Vec<MarkdownText>,
    /// Actions that solve the task. The goal must hold after the last action, and no earlier.
    pub solution: Vec<LessonText>,
    /// The text shown once the task is solved.
    pub after: Option<MarkdownText>,
    /// Whether the page ends with a replay. The replay goes back to the first step at which an
    /// injected bug broke a rule of Paxos, and takes that step again without the bug.
    #[serde(default)]
    pub replay_without_bug: bool,
}

impl TaskSpec {
    /// Returns `true` if the author has made the goal impossible on purpose.
    pub const fn has_impossible_goal(&self) -> bool {
        self.ends_instead_when.is_some()
    }
}

fn deliver_only() -> BTreeSet<ActionKind> {
    BTreeSet::from([ActionKind::Deliver])
}

/// A situation in which a task can no longer be solved.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeadEnd {
    /// The condition that identifies the situation.
    pub when: Predicate,
    /// The explanation shown to the student.
    pub say: MarkdownText,
}

// An entry of `shows` is a string, because a name such as `leaders.active` contains a dot.
impl<'de> Deserialize<'de> for ViewItem {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        name.parse().map_err(|_| {
            let names: Vec<String> =
                Self::all_in_cluster(Cluster::default()).map(|item| item.to_string()).collect();
            let names = names.iter().map(String::as_str);
            D::Error::custom(unknown_name_message("item", &name, names))
        })
    }
}

/// A line from a lesson file, such as a title or an action. It is safe to print. Each run of
/// whitespace has been replaced by one space, so the line may be wrapped in the file.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LessonText(String);

impl LessonText {
    /// Returns the text as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Deref for LessonText {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for LessonText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<'de> Deserialize<'de> for LessonText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let line = String::deserialize(deserializer)?.split_ascii_whitespace().join(" ");
        ensure_short_and_printable(line).map(Self)
    }
}

/// Reads a title without its Markdown delimiters, because a title is drawn in a single style.
pub(super) fn deserialize_title<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<LessonText, D::Error> {
    let title = markdown::strip_inline_markdown(&LessonText::deserialize(deserializer)?);
    Ok(LessonText(title.replace('\n', " ")))
}

/// Markdown from a lesson file. It is safe to print, and the file's indentation has been removed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MarkdownText(String);

impl Deref for MarkdownText {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for MarkdownText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<'de> Deserialize<'de> for MarkdownText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = markdown::without_file_indentation(&String::deserialize(deserializer)?);
        ensure_short_and_printable(text).map(Self)
    }
}

fn ensure_short_and_printable<E: serde::de::Error>(text: String) -> Result<String, E> {
    let length = text.chars().count();
    if length > MAX_TEXT_CHARS {
        return Err(E::custom(format!(
            "this text has {length} characters, but the limit is {MAX_TEXT_CHARS}; shorten it or \
             split the page"
        )));
    }
    if text.contains(|char| is_unprintable(char) && char != '\n') {
        let text = quote_user_input(&text);
        return Err(E::custom(format!("{text} contains a control character; remove it")));
    }
    Ok(text)
}
