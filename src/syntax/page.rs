//! The pages of a lesson file.

use serde::Deserialize;

use crate::narration::Wording;
use crate::protocol::{Cluster, ProtocolConfig};
use crate::sim::Setup;

use super::predicate::SourcePredicate;
use super::ron_file::{SourceLine, Spanned};

/// One page of a lesson: text, a demonstration, alternative runs, a question or a task.
///
/// The fields that are present determine what the page does. The name in front of a page in the
/// file (`Say`, `Do`, `Or`, `Ask`, `Try` or `Dare`) only helps the reader.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(rename = "Say|Do|Or|Ask|Try|Dare", deny_unknown_fields, default)]
pub struct Page {
    /// The heading. For a task, it states the goal.
    pub title: SourceLine,
    /// The body text, in Markdown. It may be empty if the page asks a question.
    pub say: SourceLine,
    /// Speaker notes, which only the lecturer sees.
    pub notes: Option<SourceLine>,
    /// A screen that opens automatically with this page.
    pub opens: Option<LinkedScreen>,
    /// The title of an earlier page whose starting state this page reuses. By default, a page
    /// starts where the previous one ended.
    pub from: Option<SourceLine>,
    /// The FAQ topic, such as `Reconfiguration`. It makes the page an FAQ entry, whose title is the
    /// question.
    pub topic: Option<SourceLine>,
    /// At most eight words or short terms, besides those of the title, that find this FAQ entry.
    pub keywords: Vec<SourceLine>,
    /// The titles of FAQ entries to list first while this page is shown.
    pub related_questions: Vec<SourceLine>,
    /// A new run that starts on this page.
    pub start: Option<RunStart>,
    /// Actions applied silently before the page is shown.
    pub setup: Vec<SourceLine>,
    /// Overrides [`Lesson::shows`](super::Lesson::shows) for this page.
    pub shows: Option<Vec<SourceLine>>,
    /// Overrides [`Lesson::hides`](super::Lesson::hides) for this page.
    pub hides: Option<Vec<SourceLine>>,
    /// Switches between plain English and notation, from this page on.
    pub messages: Option<Wording>,
    /// Assertions about the state after `actions`, such as `A0.ballot_num: 0.1`. If the page has
    /// alternatives, they apply to the one that the lesson continues from. Stages have their own.
    pub expect: Vec<SourceLine>,

    /// The actions to demonstrate, or the solution of a task. If the page asks a question, they
    /// run once it has been answered.
    #[serde(alias = "solution")]
    pub actions: Vec<SourceLine>,
    /// The label of the key that advances. If present, the text is shown first and each key press
    /// applies one action.
    pub press: Option<SourceLine>,
    /// Text shown after the last action.
    pub after: SourceLine,
    /// Further text and actions under the same title, one key press each.
    pub stages: Vec<Stage>,
    /// Whether to end by replaying the first faulty step with the injected bug disabled.
    pub puts_rule_back: bool,
    /// Two or more ways in which the run can continue.
    pub alternatives: Vec<Alternative>,
    /// The state that the next page continues from: the name of an alternative (default: the
    /// first), or for a task either `solution` (the default) or `start`.
    pub then: Option<SourceLine>,

    /// A multiple-choice question. On a task page, it is asked once the task is solved.
    pub ask: SourceLine,
    /// Two or more answers to `ask`, exactly one of which is marked `right`.
    pub choices: Vec<PageChoice>,
    /// Whether `ask` is a poll, in which `right` only marks how the lesson continues.
    pub opinion: bool,
    /// Whether to hide what is chosen until the question has been answered.
    pub hides_chosen: bool,

    /// The state that the learner must reach. It makes the page a task.
    pub goal: Option<SourcePredicate>,
    /// The condition that ends a task whose goal is deliberately unreachable. Validating the lesson
    /// confirms by search that it is.
    pub ends: Option<SourcePredicate>,
    /// The verbs that the learner may use, with optional limits such as `elect=2`. If empty, every
    /// verb except `rule` and `propose` is allowed.
    pub allow: Vec<SourceLine>,
    /// The verbs that the learner may not use.
    pub without: Vec<SourceLine>,
    /// Maximum number of messages that the learner may deliver.
    pub max_deliveries: Option<Spanned<u16>>,
    /// States from which the goal is no longer reachable.
    pub dead_ends: Vec<DeadEnd>,
    /// Hints, revealed one at a time. The last one should nearly give the solution away.
    pub hints: Vec<SourceLine>,
}

impl Page {
    /// Returns `true` if the page is listed in the FAQ.
    pub fn is_faq_entry(&self) -> bool {
        self.topic.is_some()
    }

    /// Returns `true` if text precedes the alternatives, so that the class can predict them.
    pub fn has_intro_before_alternatives(&self) -> bool {
        !self.alternatives.is_empty() && !self.say.text.is_empty()
    }

    /// Returns the index of the alternative called `name`.
    pub fn alternative_index(&self, name: &SourceLine) -> Option<usize> {
        let mut alternatives = self.alternatives.iter();
        alternatives.position(|alternative| alternative.name == *name)
    }

    /// Returns an error message if the page has a field that requires another, missing field, or
    /// one that excludes another.
    pub(super) fn missing_field_error(&self) -> Option<&'static str> {
        let has_question = !self.ask.text.is_empty();
        let has_choices = !self.choices.is_empty();
        if self.goal.is_none() && self.has_task_fields() {
            Some("a task needs a `goal`")
        } else if has_choices && !has_question {
            Some("the `choices` need a question: add `ask`")
        } else if has_question && !has_choices {
            Some("a question needs `choices`")
        } else if !self.stages.is_empty() && (self.goal.is_some() || !self.alternatives.is_empty())
        {
            Some("a page with `stages` cannot have a `goal` or `alternatives`")
        } else if self.topic.is_none() && !self.keywords.is_empty() {
            Some("only an FAQ entry can have `keywords`: add a topic, such as `topic: \"Quorums\"`")
        } else {
            None
        }
    }

    fn has_task_fields(&self) -> bool {
        !self.hints.is_empty()
            || !self.allow.is_empty()
            || !self.dead_ends.is_empty()
            || self.ends.is_some()
            || self.max_deliveries.is_some()
    }
}

/// A screen that a lesson page can open.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LinkedScreen {
    /// The Build Paxos exercise.
    Build,
    /// The message counts and delays of the run.
    Costs,
    /// The complete pseudocode.
    Pseudocode,
    /// The page's run, playing in timed mode.
    Timed,
}

/// The start of a new run in the middle of a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RunStart {
    /// The number of processes of each role.
    pub cluster: Cluster,
    /// The initial protocol options.
    pub rules: ProtocolConfig,
    /// Actions applied silently before the run's first page.
    pub setup: Vec<SourceLine>,
    /// Overrides [`Lesson::labels`](super::Lesson::labels) for this run, unless it is empty.
    pub labels: Vec<SourceLine>,
}

impl RunStart {
    /// Returns the cluster and options from which the run's initial state is built.
    pub fn run_setup(&self) -> Setup {
        Setup {
            cluster: self.cluster,
            config: self.rules.clone(),
            ..Setup::default()
        }
    }
}

/// A continuation of a page, like the next build of a slide. It starts where the previous one ended.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stage {
    /// The text, which replaces the previous text.
    pub say: SourceLine,
    /// The actions, all applied before the text is shown.
    #[serde(default)]
    pub actions: Vec<SourceLine>,
    /// Assertions about the state after `actions`.
    #[serde(default)]
    pub expect: Vec<SourceLine>,
}

/// One of several ways in which a page's run can continue.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Alternative {
    /// A short label, which [`Page::then`] can refer to.
    pub name: SourceLine,
    /// Text shown with this alternative.
    #[serde(default)]
    pub say: SourceLine,
    /// The actions of this alternative.
    pub actions: Vec<SourceLine>,
    /// Assertions about the state after `actions`.
    #[serde(default)]
    pub expect: Vec<SourceLine>,
}

/// An answer to a page's multiple-choice question.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PageChoice {
    /// The answer as it is shown.
    pub text: SourceLine,
    /// Whether this is the correct answer.
    #[serde(default)]
    pub right: bool,
    /// The explanation shown when the learner picks this answer.
    #[serde(default)]
    pub why: SourceLine,
}

/// A situation in which a task can no longer be solved.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeadEnd {
    /// The condition that identifies the situation.
    pub when: SourcePredicate,
    /// The explanation shown to the learner.
    pub say: SourceLine,
}
