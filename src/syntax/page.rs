//! The pages of a lesson file.

use ron::value::RawValue;
use serde::{Deserialize, Deserializer};

use crate::narration::Wording;
use crate::protocol::{Cluster, ProtocolConfig};
use crate::sim::Setup;

use super::error::{quote, suggestion};
use super::predicate::SourcePredicate;
use super::ron_file::{SourceLine, Spanned, error_at, parse_part, place_of};

/// One page of a lesson. What it has decides what happens on it: words; steps; futures; a
/// question; a task.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(remote = "Self", deny_unknown_fields, default)]
pub struct Page {
    /// Its headline; of a task, the goal.
    pub title: SourceLine,
    /// Its words; may be empty where there is a question.
    pub say: SourceLine,
    /// For the lecturer only: what to say, what to ask the class.
    pub notes: Option<SourceLine>,
    /// The page of the program that opens by itself.
    pub opens: Option<LinkedScreen>,
    /// The title of an earlier page: this one begins where that one began, not where the page
    /// before it ended.
    pub from: Option<SourceLine>,
    /// The title is a question that people ask, and these are other words that find it:
    /// `livelock, duel`. The words below it are the answer.
    pub found_by: SourceLine,
    /// What classes ask here, as titles of such pages: `f` lists these questions first.
    pub asked: Vec<SourceLine>,
    /// A new run begins here.
    pub start: Option<RunStart>,
    /// Steps that are taken before it, without a word.
    pub setup: Vec<SourceLine>,
    /// What is in sight, if it is something else than in the whole lesson; see
    /// [`crate::narration::View`].
    pub shows: Option<Vec<SourceLine>>,
    /// Kinds of messages that aren't listed, if they are others than in the whole lesson.
    pub hides: Option<Vec<SourceLine>>,
    /// How messages are told from this page on, if in another way than before.
    pub messages: Option<Wording>,
    /// What the checker makes sure of after its steps: `A0.ballot_num: 0.1`. Of several futures,
    /// after the one from which the lesson goes on.
    pub expect: Vec<SourceLine>,

    /// Its steps, one line of the action language each; of a task, those that solve it. With a
    /// question they are taken once it is answered.
    #[serde(alias = "solution")]
    pub actions: Vec<SourceLine>,
    /// What the key that goes on does. The words come first then, and each press takes one step.
    pub press: Option<SourceLine>,
    /// Said after the last step.
    pub after: SourceLine,
    /// A rule is missing in its run. Afterwards the first step that broke it is taken again, with
    /// the rule in.
    pub puts_rule_back: bool,
    /// The run forks: two futures or more.
    pub alternatives: Vec<Alternative>,
    /// From where the lesson goes on: the name of a future (the first one), or of a task
    /// `solution` (the default) or `start`.
    pub then: Option<SourceLine>,

    /// A question. After a task it's asked once that is solved.
    pub ask: SourceLine,
    /// Two or more, of which one is right.
    pub choices: Vec<PageChoice>,
    /// No answer is wrong: the right choice is only how the story goes on.
    pub opinion: bool,
    /// The question is whether something is chosen, so nothing on the screen tells it until it is
    /// answered.
    pub hides_chosen: bool,

    /// A task: what the learner must reach.
    pub goal: Option<SourcePredicate>,
    /// The goal can't be reached, and the checker proves it: this ends the page.
    pub ends: Option<SourcePredicate>,
    /// The verbs that may be used, and how often: `elect=2`. None named: all but `rule`.
    pub allow: Vec<SourceLine>,
    /// The verbs that may not be used.
    pub without: Vec<SourceLine>,
    /// How many deliveries it may take.
    pub max_deliveries: Option<Spanned<u16>>,
    /// Where the goal can't be reached any more, and why.
    pub dead_ends: Vec<DeadEnd>,
    /// Given one by one; the last one is nearly the solution.
    pub hints: Vec<SourceLine>,
}

/// A page of the program that a lesson can open.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LinkedScreen {
    /// Paxos, to be put together from its rules.
    Build,
    /// What a sale costs.
    Costs,
    /// The whole program.
    Program,
}

/// The words that a page can begin with. They are for the file's readers.
const PAGE_KINDS: [&str; 6] = ["Say", "Do", "Or", "Ask", "Try", "Dare"];

impl<'de> Deserialize<'de> for Page {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(transparent)]
        struct Fields(#[serde(with = "Page")] Page);

        let text = <&RawValue>::deserialize(deserializer)?.trim().get_ron();
        let end_of_kind = text.find(|char: char| !char.is_alphanumeric());
        let (kind, fields) = text.split_at(end_of_kind.unwrap_or(text.len()));
        if !PAGE_KINDS.contains(&kind) {
            let what = format!(
                "unknown name {}{}",
                quote(kind),
                suggestion(kind, PAGE_KINDS)
            );
            return Err(error_at(place_of(text), &what));
        }
        parse_part(fields).map(|Fields(page)| page)
    }
}

impl Page {
    /// Whether it answers a question that people ask.
    pub fn is_faq_entry(&self) -> bool {
        !self.found_by.text.is_empty()
    }

    /// Whether its words come before its futures, so that one can guess what happens.
    pub fn has_intro_before_alternatives(&self) -> bool {
        !self.alternatives.is_empty() && !self.say.text.is_empty()
    }

    /// Which of its futures has this name.
    pub fn alternative_index(&self, name: &SourceLine) -> Option<usize> {
        self.alternatives
            .iter()
            .position(|future| future.name == *name)
    }

    /// What is missing, if it has a part that means nothing alone.
    pub(super) fn missing_field_error(&self) -> Option<&'static str> {
        let has_ask = !self.ask.text.is_empty();
        let has_choices = !self.choices.is_empty();
        if self.goal.is_none() && self.has_task_fields() {
            Some("a task needs a `goal`")
        } else if has_choices && !has_ask {
            Some("the `choices` need a question: add `ask`")
        } else if has_ask && !has_choices {
            Some("a question needs `choices`")
        } else {
            None
        }
    }

    /// Whether it has something that only a task has, besides its goal.
    fn has_task_fields(&self) -> bool {
        let has_lines =
            !self.hints.is_empty() || !self.allow.is_empty() || !self.dead_ends.is_empty();
        has_lines || self.ends.is_some() || self.max_deliveries.is_some()
    }
}

/// How a run begins.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RunStart {
    /// The processes that take part.
    pub cluster: Cluster,
    /// The rules at the beginning.
    pub rules: ProtocolConfig,
    /// The actions that lead to where its first page begins.
    pub setup: Vec<SourceLine>,
    /// What commands are called in this run, if not as in the whole lesson.
    pub labels: Vec<SourceLine>,
}

impl RunStart {
    /// The state before its first action.
    pub fn run_setup(&self) -> Setup {
        Setup {
            cluster: self.cluster,
            config: self.rules.clone(),
            ..Setup::default()
        }
    }
}

/// One of the futures of a run.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Alternative {
    /// A few words.
    pub name: SourceLine,
    /// What is said when it is shown.
    #[serde(default)]
    pub say: SourceLine,
    /// One line of the action language each.
    pub actions: Vec<SourceLine>,
    /// What the checker makes sure of, as in a page.
    #[serde(default)]
    pub expect: Vec<SourceLine>,
}

/// One of the answers to a question.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PageChoice {
    /// The choice.
    pub text: SourceLine,
    /// Whether it is the right one.
    #[serde(default)]
    pub right: bool,
    /// Why it is right, or why it is wrong.
    #[serde(default)]
    pub why: SourceLine,
}

/// Where a task's goal can't be reached any more.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeadEnd {
    /// What holds there.
    pub when: SourcePredicate,
    /// Why, in a sentence.
    pub say: SourceLine,
}
