//! Writes a recorded run as a lesson file, with a page for each caption or milestone.

use std::collections::BTreeSet;

use crate::narration::{Milestone, ViewOptions, narrate_step, summarize_step};
use crate::sim::{Action, Step};
use crate::syntax::{format_cluster_and_rules, format_steps, strip_markdown};
use crate::timeline::{NodeId, RunTree};

const HEADER: &str = "\
// Made from a recorded run. Each page applies its actions at once, and then shows its text.
// To take them one key press at a time instead, change `Demo` to `Walkthrough`.
";

/// What every page shows. Below a page's text, an 80x24 screen can't also fit the replicas without
/// cutting off `accepted`, so only a page whose last step involves them adds [`REPLICA_ITEMS`].
const SHOWN_ITEMS: &str = r#""leaders.active", "leaders.ballot_num", "leaders.proposals",
        "acceptors.ballot_num", "acceptors.accepted", "chosen", "status", "rules""#;
const REPLICA_ITEMS: &str = r#""replicas.proposals", "replicas.log""#;

/// A run that is to become a lesson.
pub struct Recording<'a> {
    /// The id of the lesson.
    pub id: &'a str,
    /// The title of the lesson.
    pub title: &'a str,
    /// The run, with all its branches.
    pub run: &'a RunTree,
    /// The names of its commands.
    pub view: &'a ViewOptions,
}

impl Recording<'_> {
    /// Returns the text of a lesson file.
    ///
    /// It has a page for each caption, on any branch. A run without captions gets a page for each
    /// milestone of its current branch, and one for its end. The lesson has no clock, and may be too
    /// long to be valid.
    pub fn to_lesson_source(&self) -> String {
        let (id, title) = (self.id, strip_markdown(self.title));
        let mut text =
            format!("{HEADER}Lesson(\n    format: 1,\n    id: {id:?},\n    title: {title:?},\n");
        text += &format!("    {},\n", format_cluster_and_rules(self.run.setup()));
        if !self.view.command_labels.is_empty() {
            text += &format!("    labels: {:?},\n", self.view.command_labels);
        }
        text += &format!("    shows: [{SHOWN_ITEMS}],\n    pages: [\n");
        let mut titles = BTreeSet::new();
        let mut previous = Vec::new();
        for node in self.page_ends() {
            let steps = self.run.steps_to_node(node);
            text += &self.page_source(node, &steps, &previous, &mut titles);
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
        let mut whole = self.run.clone();
        whole.jump_to_end();
        let steps = whole.past_steps_newest_first();
        let milestones = steps.filter(|(_, step)| Milestone::of(step).is_some());
        let mut nodes: BTreeSet<_> = milestones.map(|(node, _)| node).collect();
        nodes.insert(whole.current_node_id());
        nodes.into_iter().collect()
    }

    /// Returns the page that ends at `node`, after `steps`. The page before it ended after `previous`.
    fn page_source(
        &self,
        node: NodeId,
        steps: &[&Step],
        previous: &[&Step],
        titles: &mut BTreeSet<String>,
    ) -> String {
        let narration = steps.last().map(|step| narrate_step(self.view, step));
        let say = self.run.caption_at_node(node).or(narration.as_deref());
        let mut fields = vec![
            format!(
                "title: {:?}",
                self.unique_title(steps.last().copied(), titles)
            ),
            format!(
                "say: {:?}",
                strip_markdown(say.unwrap_or("The cluster has just started."))
            ),
        ];
        if steps.last().is_some_and(|step| involves_replica(step)) {
            fields.push(format!("shows: [{REPLICA_ITEMS}, {SHOWN_ITEMS}]"));
        }
        let pairs = steps.iter().zip(previous);
        let shared = pairs
            .take_while(|(step, other)| step.action == other.action)
            .count();
        if shared < previous.len() {
            // The page is on another branch, so it starts over from where the two part.
            let cluster = format_cluster_and_rules(self.run.setup());
            fields.push(format!(
                "start: NewRun({cluster}, setup: {})",
                action_list(&steps[..shared])
            ));
        }
        if shared < steps.len() {
            fields.push(format!(
                "kind: Demo(actions: {})",
                action_list(&steps[shared..])
            ));
        }
        let fields: String = fields
            .iter()
            .map(|field| format!("            {field},\n"))
            .collect();
        format!("        Page(\n{fields}        ),\n")
    }

    /// Names a page after its last step. Progress is saved by title, so no two may be the same.
    fn unique_title(&self, last: Option<&Step>, taken: &mut BTreeSet<String>) -> String {
        let name = match last.map(|step| (step, Milestone::of(step))) {
            Some((_, Some(milestone))) => milestone.describe(self.view),
            Some((step, None)) => summarize_step(self.view, step),
            None => "The start".to_owned(),
        };
        let name = strip_markdown(&name);
        let mut title = name.clone();
        let mut number = 1;
        while !taken.insert(title.clone()) {
            number += 1;
            title = format!("{name} ({number})");
        }
        title
    }
}

/// Returns `true` if `step` submits a command or changes a replica.
fn involves_replica(step: &Step) -> bool {
    let is_request = matches!(step.action, Action::Request(..) | Action::RetryRequest(..));
    is_request || step.before.world.replicas() != step.after.world.replicas()
}

fn action_list(steps: &[&Step]) -> String {
    let lines = format_steps(steps).into_iter();
    let lines: String = lines
        .map(|line| format!("                {line:?},\n"))
        .collect();
    format!("[\n{lines}            ]")
}
