//! Writes a recorded run as a lesson file.
//!
//! Each caption, a text that the user attached to a step, becomes a page. A run without captions
//! gets a page for each [`Milestone`], such as an election or a decision.

use std::collections::BTreeSet;

use itertools::{Itertools, chain};

use crate::engine::narration::{
    Milestone, ViewOptions, join_with_and, narrate_step, summarize_step,
};
use crate::engine::sim::{Action, Step};
use crate::engine::syntax::{
    escape_markdown, format_cluster_and_options, format_steps, strip_markdown,
};
use crate::engine::timeline::{NodeId, RunTree};
use crate::engine::wording::truncate;

const HEADER: &str = "\
// Made from a recorded run. Each page applies its actions at once, and then shows its text.
// To take them one key press at a time instead, change `Demo` to `Walkthrough`.
";

/// The `shows` list of every page. It omits the replicas, because on an 80x24 screen they would cut
/// off the acceptors' `accepted`.
const SHOWN_ITEMS: &str = r#""leaders.active", "leaders.ballot_num", "leaders.proposals",
        "acceptors.ballot_num", "acceptors.accepted", "acceptors.gc_slot", "rules""#;
/// Added to `shows` unless the caption asks a question, whose answer these could give away.
const SPOILER_ITEMS: &str = r#""chosen", "status""#;
/// Added to `shows` if the page's last step involves a replica.
const REPLICA_ITEMS: &str = r#""replicas.proposals", "replicas.log""#;

/// Maximum number of milestones that get a page, in a run without captions.
const MAX_MILESTONES: usize = 15;

/// Leaves room in the header of an 80-column screen for the page number.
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
    /// It covers the captions of all branches, or else the milestones and the end of the current
    /// branch. Timing is not kept. With hundreds of captions, or dozens late in a very long run,
    /// the lesson is too large to be valid.
    pub fn to_lesson_source(&self) -> String {
        let (id, title) = (self.id, strip_markdown(self.title));
        let mut text =
            format!("{HEADER}Lesson(\n    format: 1,\n    id: {id:?},\n    title: {title:?},\n");
        text += &format!("    {},\n", format_cluster_and_options(self.run.setup()));
        if !self.run.setup().names.is_empty() {
            text += &format!("    names: {:?},\n", self.run.setup().names);
        }
        text += &format!("    shows: [{SHOWN_ITEMS}, {SPOILER_ITEMS}],\n    pages: [\n");
        let mut titles = BTreeSet::new();
        let mut previous = Vec::new();
        for node in self.page_ends() {
            let steps = self.run.steps_to_node(node);
            text += &self.pages_source(node, &steps, &previous, &mut titles);
            previous = steps;
        }
        text + "    ],\n)\n"
    }

    /// Returns the nodes at which the pages end, in order.
    fn page_ends(&self) -> Vec<NodeId> {
        let captioned: Vec<_> = self.run.captioned_nodes().collect();
        if !captioned.is_empty() {
            return captioned;
        }
        let mut at_end = self.run.clone();
        at_end.jump_to_end();
        let mut milestones: Vec<_> = at_end
            .past_steps_newest_first()
            .filter_map(|(node, step)| Some((node, Milestone::of(step)?)))
            .collect();
        milestones.reverse();
        if milestones.len() > MAX_MILESTONES {
            // In a series of decisions, the first one stands for all.
            let is_decision = |milestone| matches!(milestone, Milestone::Decision(..));
            milestones.dedup_by(|(_, next), (_, first)| is_decision(*next) && is_decision(*first));
            milestones.truncate(MAX_MILESTONES);
        }
        let mut nodes: Vec<_> = milestones.into_iter().map(|(node, _)| node).collect();
        nodes.push(at_end.current_node_id());
        nodes.dedup();
        nodes
    }

    /// Returns the RON for the page that ends at `node`. If its caption asks a question, the page
    /// hides its last step and what is chosen, and a second page may follow to reveal them.
    ///
    /// `steps` lead from the initial state to `node`, and `previous` to the end of the previous
    /// page.
    fn pages_source(
        &self,
        node: NodeId,
        steps: &[&Step],
        previous: &[&Step],
        titles: &mut BTreeSet<String>,
    ) -> String {
        let last = steps.last().copied();
        let caption = self.run.caption_at_node(node);
        // Without a caption the text can be empty, because a page describes its last step anyway.
        let say = caption.unwrap_or_default();
        let mut page = |name: &str, say: &str, more_fields: Vec<String>| {
            let say = escape_markdown(say);
            let title = unique_title(&strip_markdown(name), titles);
            let fields = [format!("title: {title:?}"), format!("say: {say:?}")];
            page_source(fields.into_iter().chain(more_fields))
        };

        let shows_replicas = last.is_some_and(involves_replica);
        let mut items = vec![SHOWN_ITEMS];
        items.extend(shows_replicas.then_some(REPLICA_ITEMS));
        let items = items.join(", ");
        let shows_override = shows_replicas.then(|| format!("shows: [{items}, {SPOILER_ITEMS}]"));

        let actions = self.action_fields(steps, previous);
        let Some(question) = caption.and_then(first_question) else {
            let fields = shows_override.into_iter().chain(actions);
            return page(&Self::page_title(last), say, fields.collect());
        };
        let question = truncate(question, MAX_QUESTION_TITLE_WIDTH);
        let fields = [format!("shows: [{items}]"), "hides_last_step: true".to_owned()];
        let question_page = page(&question, say, chain(fields, actions).collect());
        // Unless the next caption answers the question, add a page that reveals what was hidden.
        let unanswered = last.filter(|_| !self.is_answered_by_next_step(node));
        let Some(step) = unanswered else {
            return question_page;
        };
        // This is a separate page, not an entry in the `stages` of the `Demo`, so that the author
        // can change `Demo` to `Walkthrough`, which has no `stages`.
        let fields = shows_override.into_iter().collect();
        let narration = narrate_step(&ViewOptions::default(), step);
        let revealed = chain([narration], Self::describe_chosen(step)).join(" ");
        question_page + &page(&Self::page_title(last), &revealed, fields)
    }

    /// Returns `true` if the caption after that of `node` is one step later, and asks nothing.
    fn is_answered_by_next_step(&self, node: NodeId) -> bool {
        let next = self.run.captioned_nodes().skip_while(|&other| other != node).nth(1);
        next.filter(|&next| self.run.step_number_of(next) == self.run.step_number_of(node) + 1)
            .and_then(|next| self.run.caption_at_node(next))
            .is_some_and(|caption| first_question(caption).is_none())
    }

    /// Says what is chosen for the highest slot in use after `step`. Returns `None` if no slot is
    /// in use.
    fn describe_chosen(step: &Step) -> Option<String> {
        let history = step.after.history();
        let slot = history.used_slots().next_back()?;
        let names: Vec<_> =
            history.chosen_commands_in_slot(slot).map(|(command, _)| command).collect();
        Some(match &names[..] {
            [] => format!("Nothing is chosen for slot {slot} yet."),
            [only] => format!("{only} is chosen for slot {slot}."),
            all => format!("{} are chosen for slot {slot}.", join_with_and(all)),
        })
    }

    /// Returns the `start` and `kind` fields that lead from the end of `previous` to the end of
    /// `steps`.
    fn action_fields(&self, steps: &[&Step], previous: &[&Step]) -> Vec<String> {
        let shared = steps
            .iter()
            .zip(previous)
            .take_while(|(step, other)| step.action == other.action)
            .count();
        let mut fields = Vec::new();
        if shared < previous.len() {
            // The page is on another branch than the previous page, so a new run replays the shared
            // steps.
            let cluster = format_cluster_and_options(self.run.setup());
            let setup = action_list(&steps[..shared]);
            fields.push(format!("start: NewRun({cluster}, setup: {setup})"));
        }
        if shared < steps.len() {
            let actions = action_list(&steps[shared..]);
            fields.push(format!("kind: Demo(actions: {actions})"));
        }
        fields
    }

    /// Names a page after its last step.
    fn page_title(last: Option<&Step>) -> String {
        match last.map(|step| (step, Milestone::of(step))) {
            Some((_, Some(milestone))) => milestone.describe(&ViewOptions::default()),
            Some((step, None)) => summarize_step(&ViewOptions::default(), step),
            None => "The start".to_owned(),
        }
    }
}

fn page_source(fields: impl Iterator<Item = String>) -> String {
    let lines: String = fields.map(|field| format!("            {field},\n")).collect();
    format!("        Page(\n{lines}        ),\n")
}

/// Returns the first sentence of `caption` that ends with a question mark, if there is one.
fn first_question(caption: &str) -> Option<&str> {
    let up_to_mark = &caption[..=caption.find('?')?];
    up_to_mark.rsplit(". ").next()
}

/// Returns `name`, with a number if it is `taken`. A student's progress identifies pages by title.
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

fn action_list(steps: &[&Step]) -> String {
    let lines: String = format_steps(steps)
        .into_iter()
        .map(|line| format!("                {line:?},\n"))
        .collect();
    format!("[\n{lines}            ]")
}
