//! Writes a recorded run as a lesson file.
//!
//! A caption is a note that the user attached to a step. Each caption becomes a page. The steps
//! after the last caption get a page for each [`Milestone`], such as an election or a decision. At
//! most `MAX_MILESTONES` milestones get a page.

use std::collections::BTreeSet;

use itertools::{Itertools, chain};
use textwrap::core::Word;
use textwrap::{WordSeparator, WordSplitter};

use super::format::{MAX_TEXT_CHARS, escape_markdown};
use crate::engine::narration::{Milestone, ViewOptions, narrate_step, summarize_step};
use crate::engine::sim::{Action, Step};
use crate::engine::syntax::{format_cluster_and_options, format_steps};
use crate::engine::timeline::{RunTree, TreeNodeId};
use crate::engine::wording::truncate;

const HEADER: &str = r##"// Made from a recorded run. Each page applies its actions at once, and then shows its text.
// To take them one key press at a time instead, change `Demo` to `Walkthrough`.
//
// Texts are Markdown. Between r#" and "#, quotation marks and backslashes need no escaping. A text
// can span several lines: indent all lines after the first equally, and leave a blank line between
// paragraphs. Put a formula such as `2*f+1` between backticks.
"##;

/// The column at which a page's text is wrapped in the file.
const FILE_WIDTH: usize = 100;
/// The indentation of a page's fields.
const FIELD_INDENT: &str = "            ";
/// The indentation of the lines of a page's text, except for the first.
const TEXT_INDENT: &str = "                ";

/// The items in every page's `shows` list, which says what the page displays. Replicas are added
/// only on pages that need them. On an 80x24 screen, they leave too little room for the acceptors'
/// `accepted` lists.
const ALWAYS_SHOWN_ITEMS: &str = r#""leaders.active", "leaders.ballot_num", "leaders.proposals",
        "acceptors.ballot_num", "acceptors.accepted", "acceptors.gc_slot", "rules""#;
/// Added to `shows` unless the caption asks a question, because these items could give the answer
/// away.
const SPOILER_ITEMS: &str = r#""chosen", "status""#;
/// Added to `shows` if the page's last step involves a replica.
const REPLICA_ITEMS: &str = r#""replicas.proposals", "replicas.log""#;
/// Added to `shows` if the page's last step violates an invariant, so that the page names the
/// invariant.
const VIOLATION_ITEMS: &str = r#""details""#;

/// The maximum number of milestone pages after the last caption.
const MAX_MILESTONES: usize = 15;

/// The maximum width of a title that is taken from a caption's question. It leaves room for the
/// page number in the header of an 80-column screen.
const MAX_QUESTION_TITLE_WIDTH: usize = 50;

/// A run that is to become a lesson.
pub struct Recording<'a> {
    /// The id of the lesson.
    pub id: &'a str,
    /// The title of the lesson.
    pub title: &'a str,
    /// The run, with all its branches.
    pub run: &'a RunTree,
}

impl Recording<'_> {
    /// Returns the text of a lesson file.
    ///
    /// Each caption on any branch gets a page. After those pages come the current branch's
    /// remaining milestones, and then its last step. Timestamps are dropped.
    ///
    /// The result is not validated. It can exceed the size limits of a lesson if the run has
    /// hundreds of captions, or dozens of captions late in a very long run.
    pub fn to_lesson_source(&self) -> String {
        let (id, title) = (self.id, escape_markdown(self.title));
        let mut text =
            format!("{HEADER}Lesson(\n    format: 1,\n    id: {id:?},\n    title: {title:?},\n");
        text += &format!("    {},\n", format_cluster_and_options(self.run.setup()));
        if !self.run.setup().names.is_empty() {
            text += &format!("    names: {:?},\n", self.run.setup().names);
        }
        text += &format!("    shows: [{ALWAYS_SHOWN_ITEMS}, {SPOILER_ITEMS}],\n    pages: [\n");
        let mut titles = BTreeSet::new();
        let mut previous_steps = Vec::new();
        for node in self.page_end_nodes() {
            let steps = self.run.steps_to_node(node);
            text += &self.format_pages_ending_at(node, &steps, &previous_steps, &mut titles);
            previous_steps = steps;
        }
        text + "    ],\n)\n"
    }

    /// Returns the step number of the first caption that is too long for a lesson page.
    pub fn step_of_overlong_caption(&self) -> Option<u32> {
        let is_overlong = |caption| escape_markdown(caption).chars().count() > MAX_TEXT_CHARS;
        let mut nodes = self.run.captioned_nodes();
        let node = nodes.find(|&node| self.run.caption_at_node(node).is_some_and(is_overlong))?;
        Some(self.run.step_number_of(node))
    }

    /// Returns the tree node at which each page ends, in page order.
    fn page_end_nodes(&self) -> Vec<TreeNodeId> {
        let mut nodes: Vec<_> = self.run.captioned_nodes().collect();
        // Skip the milestones at or before a caption. The captions' pages come first and already
        // include those steps, so a page for such a milestone would go back in time.
        let passed: BTreeSet<_> = self.run.nodes_up_to_captions().collect();
        let mut at_end = self.run.with_only_replayed_steps_ahead();
        at_end.jump_to_end();
        let mut milestones: Vec<_> = at_end
            .past_steps_newest_first()
            .take_while(|(node, _)| !passed.contains(node))
            .filter_map(|(node, step)| Some((node, Milestone::of(step)?)))
            .collect();
        milestones.reverse();
        if milestones.len() > MAX_MILESTONES {
            // Keep only the first decision in each series of consecutive decisions.
            let is_decision = |milestone| matches!(milestone, Milestone::Decision(..));
            milestones.dedup_by(|(_, next), (_, first)| is_decision(*next) && is_decision(*first));
            milestones.truncate(MAX_MILESTONES);
        }
        nodes.extend(milestones.into_iter().map(|(node, _)| node));
        let end = at_end.current_node_id();
        if !nodes.contains(&end) && !passed.contains(&end) {
            nodes.push(end);
        }
        nodes
    }

    /// Returns the RON for one or two pages that end at `node`. If the node's caption asks a
    /// question, the first page hides the last step and what is chosen, and a second page may
    /// reveal them.
    ///
    /// `steps` lead from the initial state to `node`. `previous_steps` lead to the end of the
    /// previous page.
    fn format_pages_ending_at(
        &self,
        node: TreeNodeId,
        steps: &[&Step],
        previous_steps: &[&Step],
        titles: &mut BTreeSet<String>,
    ) -> String {
        let last_step = steps.last().copied();
        let caption = self.run.caption_at_node(node);
        // The text may be empty, because the app adds its own narration of a page's last step.
        let say = caption.unwrap_or_default();
        let mut page = |name: &str, say: &str, more_fields: Vec<String>| {
            let title = escape_markdown(&unique_title(name, titles));
            let fields = [format!("title: {title:?}"), format_say_field(say)];
            format_page_struct(fields.into_iter().chain(more_fields))
        };

        let shows_replicas = last_step.is_some_and(involves_replica);
        let mut items = vec![ALWAYS_SHOWN_ITEMS];
        items.extend(shows_replicas.then_some(REPLICA_ITEMS));
        let items = items.join(", ");
        let shows_override = if last_step.is_some_and(violates_invariant) {
            Some(format!("shows: [{items}, {SPOILER_ITEMS}, {VIOLATION_ITEMS}]"))
        } else {
            shows_replicas.then(|| format!("shows: [{items}, {SPOILER_ITEMS}]"))
        };

        let actions = self.action_fields(steps, previous_steps);
        let Some(question) = caption.and_then(first_question) else {
            let fields = shows_override.into_iter().chain(actions);
            return page(&Self::page_title(last_step), say, fields.collect());
        };
        let question = truncate(question, MAX_QUESTION_TITLE_WIDTH);
        let fields = [format!("shows: [{items}]"), "hides_last_step: true".to_owned()];
        let question_page = page(&question, say, chain(fields, actions).collect());
        // Unless the next caption answers the question, add a page that reveals what was hidden.
        let step_to_reveal = last_step.filter(|_| !self.is_answered_by_next_caption(node));
        let Some(step) = step_to_reveal else {
            return question_page;
        };
        // A `Demo` page could reveal this in one of its `stages`. But `HEADER` invites the author
        // to change `Demo` to `Walkthrough`, which has no `stages`, so use a separate page.
        let fields = shows_override.into_iter().collect();
        let narration = narrate_step(&ViewOptions::default(), step);
        question_page + &page(&Self::page_title(last_step), &narration, fields)
    }

    /// Returns `true` if the next caption comes one step after `node`, and contains no question.
    fn is_answered_by_next_caption(&self, node: TreeNodeId) -> bool {
        let next = self.run.captioned_nodes().skip_while(|&other| other != node).nth(1);
        next.filter(|&next| self.run.step_number_of(next) == self.run.step_number_of(node) + 1)
            .and_then(|next| self.run.caption_at_node(next))
            .is_some_and(|caption| first_question(caption).is_none())
    }

    /// Returns the page's `start` and `kind` fields. Together, they move the run from the end of
    /// `previous_steps` to the end of `steps`.
    fn action_fields(&self, steps: &[&Step], previous_steps: &[&Step]) -> Vec<String> {
        let shared = steps
            .iter()
            .zip(previous_steps)
            .take_while(|(step, other)| step.action == other.action)
            .count();
        let mut fields = Vec::new();
        if shared < previous_steps.len() {
            // This page and the previous page are on different branches. Start a new run, and
            // replay the steps that the two branches share.
            let cluster = format_cluster_and_options(self.run.setup());
            let setup = format_action_list(&steps[..shared]);
            fields.push(format!("start: NewRun({cluster}, setup: {setup})"));
        }
        if shared < steps.len() {
            let actions = format_action_list(&steps[shared..]);
            fields.push(format!("kind: Demo(actions: {actions})"));
        }
        fields
    }

    /// Names a page after its last step.
    fn page_title(last_step: Option<&Step>) -> String {
        match last_step.map(|step| (step, Milestone::of(step))) {
            // These milestones name the ballot's owner. With a bug, another leader may use it.
            Some((step, Some(Milestone::Elected(ballot) | Milestone::Preempted(ballot))))
                if !step.action.actors().contains(&ballot.leader.into()) =>
            {
                summarize_step(&ViewOptions::default(), step)
            }
            Some((_, Some(milestone))) => milestone.describe(&ViewOptions::default()),
            Some((step, None)) => summarize_step(&ViewOptions::default(), step),
            None => "The start".to_owned(),
        }
    }
}

fn format_page_struct(fields: impl Iterator<Item = String>) -> String {
    let lines: String = fields.map(|field| format!("{FIELD_INDENT}{field},\n")).collect();
    format!("        Page(\n{lines}        ),\n")
}

/// Returns a `say` field that shows `line` verbatim. The text is a raw string, so that an author
/// can add quotation marks and backslashes to it.
fn format_say_field(line: &str) -> String {
    let markdown = escape_markdown(line);
    let mut hashes = "#".to_owned();
    while markdown.contains(&format!("\"{hashes}")) || markdown.contains(&format!("r{hashes}\"")) {
        hashes.push('#');
    }
    let options = textwrap::Options::new(FILE_WIDTH - ",".len())
        .initial_indent(FIELD_INDENT)
        .subsequent_indent(TEXT_INDENT)
        .word_separator(WordSeparator::Custom(split_before_words))
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    let field = format!("say: r{hashes}\"{markdown}\"{hashes}");
    textwrap::fill(&field, options).trim_start().to_owned()
}

/// Splits the `say` field wherever a line break is safe. It splits only at a single space before a
/// letter, because a line break elsewhere could change the meaning of the Markdown. Before `-` or
/// `1.`, for example, a line break would start a list.
fn split_before_words(field: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let is_break = |&index: &usize| {
        let (before, after) = field.split_at(index);
        before != "say: " && !before.ends_with("  ") && after.starts_with(char::is_alphabetic)
    };
    let breaks = field.match_indices(' ').map(|(index, _)| index + 1).filter(is_break);
    let ranges = chain!([0], breaks, [field.len()]).collect_vec().into_iter().tuple_windows();
    Box::new(ranges.map(|(start, end)| Word::from(&field[start..end])))
}

/// Returns the first sentence of `caption` that ends with a question mark, if there is one.
fn first_question(caption: &str) -> Option<&str> {
    let up_to_mark = &caption[..=caption.find('?')?];
    up_to_mark.rsplit(". ").next()
}

/// Returns `name`, with a number appended if it is already `taken`, and adds the result to `taken`.
/// Titles must be unique because a student's progress identifies pages by title.
fn unique_title(name: &str, taken: &mut BTreeSet<String>) -> String {
    let mut title = name.to_owned();
    let mut number = 1;
    while !taken.insert(title.clone()) {
        number += 1;
        title = format!("{name} ({number})");
    }
    title
}

/// Returns `true` if `step` submits a command or changes a replica.
fn involves_replica(step: &Step) -> bool {
    let is_request = matches!(step.action, Action::Submit(..) | Action::Resubmit(..));
    is_request || step.before.world.replicas() != step.after.world.replicas()
}

fn violates_invariant(step: &Step) -> bool {
    !step.after.monitor.new_violations().is_empty()
}

fn format_action_list(steps: &[&Step]) -> String {
    let lines: String = format_steps(steps)
        .into_iter()
        .map(|line| format!("                {line:?},\n"))
        .collect();
    format!("[\n{lines}            ]")
}
