//! The screen in words.

use super::plain_text;
use crate::engine::narration::{SafetyStatus, join_with_and, narrate_step, progress_wordings};
use crate::engine::sim::{Detail, Envelope, Notation};
use crate::tui::app::App;
use crate::tui::scene::picture::{ClientView, MessageState, MessageView, NodeView};
use crate::tui::scene::{MainContent, Scene, StatusLineTopic};

const MAX_LISTED_MESSAGES: usize = 20;

/// The most steps that are narrated per line of input. Violations are always announced.
const MAX_NARRATED_STEPS: u32 = 30;

/// What earlier output has said. Each part is printed again only when it changes.
#[derive(Default)]
pub struct AlreadyPrinted {
    step: u32,
    processes: Vec<String>,
    verdicts: Option<String>,
}

impl From<&Scene<'_>> for AlreadyPrinted {
    fn from(scene: &Scene<'_>) -> Self {
        Self {
            step: scene.history.run.step_number(),
            processes: describe_processes(scene),
            verdicts: describe_verdicts(scene),
        }
    }
}

/// Returns the screen in words, without what is already `printed`.
pub fn describe_screen(app: &App, printed: &AlreadyPrinted) -> String {
    let scene = app.scene();
    let mut parts = vec![describe_header(app, scene.as_ref())];
    parts.extend(app.save_error().iter().map(|error| format!("Not saved: {error}.")));
    if let Some(scene) = &scene {
        parts.extend(intermediate_step_narrations(scene, printed.step));
    }
    parts.extend(app.status_lines(scene.as_ref()).into_iter().map(|line| match line.topic {
        StatusLineTopic::Next | StatusLineTopic::Note => {
            format!("{} {}", line.topic.label(), line.text)
        }
        StatusLineTopic::Violation => {
            scene.as_ref().map_or(line.text, describe_last_step_violations)
        }
        StatusLineTopic::Caption => format!("Caption: {}", line.text),
        _ => line.text,
    }));
    if let Some(scene) = &scene {
        parts.extend(
            describe_verdicts(scene).filter(|verdicts| printed.verdicts.as_ref() != Some(verdicts)),
        );
        if let (MainContent::Plot(plotted_interval), Some(clock)) =
            (scene.main_content, scene.history.run.clock())
        {
            parts.push(plotted_interval.caption(clock).join(", "));
        }
        parts.extend(
            describe_processes(scene).into_iter().filter(|line| !printed.processes.contains(line)),
        );
        parts.extend(describe_messages_in_flight(scene));
    }
    parts.extend(plain_text::body_lines(app));
    let keys: Vec<String> =
        app.key_hints().into_iter().map(|hint| format!("{} {}", hint.keys, hint.label)).collect();
    parts.push(keys.join(", "));
    parts.retain(|part| !part.is_empty());
    // Remove the invisible characters that tell the full screen how to color commands.
    parts.join("\n").replace(Notation::is_mark, "")
}

/// Returns a line for each violation of the last step. The status line has only the first.
fn describe_last_step_violations(scene: &Scene<'_>) -> String {
    let lines: Vec<_> = scene
        .history
        .run
        .last_step()
        .into_iter()
        .flat_map(|step| scene.history.describe_violations_of(step))
        .map(|violation| format!("Violation: {violation}"))
        .collect();
    lines.join("\n")
}

/// Returns the title, the page or step, the virtual time, and whether an invariant is violated.
fn describe_header(app: &App, scene: Option<&Scene<'_>>) -> String {
    let heading = app.heading();
    let mut parts = vec![heading.title, heading.earlier_work.to_owned(), heading.position];
    if let Some(scene) = scene {
        parts.push(format!("step {}", scene.history.run.step_number()));
        parts.extend(scene.history.now.map(|now| format!("{:.2} s", now.as_secs_f64())));
        let status = scene.safety;
        let is_in_lesson = app.text_panel().is_some();
        if !is_in_lesson && !matches!(status, SafetyStatus::Holds) {
            parts.push(status.label(scene.history.view));
        }
    }
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

/// Returns a line such as "Safety: safe. Progress: can decide.", if the scene shows both verdicts.
fn describe_verdicts(scene: &Scene<'_>) -> Option<String> {
    // For example, "stuck: 1 of 3 acceptors is up", and just "stuck".
    let [progress, _without_cause] =
        progress_wordings(scene.history.world(), scene.progress.as_ref()?);
    let safety = scene.safety.label(scene.history.view);
    Some(format!("Safety: {safety}. Progress: {progress}."))
}

/// When one input has taken many steps, narrates each step after `last_narrated_step`, with its
/// violations. The newest step is left out, because a status line narrates it.
fn intermediate_step_narrations(scene: &Scene<'_>, last_narrated_step: u32) -> Vec<String> {
    if !scene.narration.iter().any(|line| line.topic.is_last_step()) {
        return Vec::new();
    }
    let newest_step = scene.history.run.step_number();
    let first_narrated = newest_step.saturating_sub(MAX_NARRATED_STEPS).max(last_narrated_step) + 1;
    let mut lines = Vec::new();
    if first_narrated > last_narrated_step + 1 {
        lines.push(format!(
            "Steps {} to {} are not narrated.",
            last_narrated_step + 1,
            first_narrated - 1
        ));
    }
    for number in last_narrated_step + 1..newest_step {
        let Some(step) = scene.history.run.step_at(number) else {
            break;
        };
        if number >= first_narrated {
            lines.push(narrate_step(scene.history.view, step));
        }
        let violations = scene.history.describe_violations_of(step).into_iter();
        lines.extend(violations.map(|text| format!("Violation at step {number}: {text}")));
    }
    lines
}

/// Returns one line per message that is in flight or has just been lost. If there are too many, the
/// most prominent are kept, in their original order. `>` marks the message that Space delivers.
fn describe_messages_in_flight(scene: &Scene<'_>) -> Vec<String> {
    let mut listed: Vec<_> = scene.picture.messages.iter().enumerate().collect();
    listed.retain(|(_, message)| message.state != MessageState::JustDelivered);
    let omitted = listed.len().saturating_sub(MAX_LISTED_MESSAGES);
    // `Prominence` sorts the most prominent first.
    listed.sort_by_key(|(_, message)| message.prominence);
    listed.truncate(MAX_LISTED_MESSAGES);
    listed.sort_by_key(|(index, _)| *index);
    let lines = listed.iter().map(|(_, message)| describe_message(scene, message));
    let rest = (omitted > 0).then(|| format!("+{omitted} more"));
    lines.chain(rest).collect()
}

fn describe_message(scene: &Scene<'_>, message: &MessageView<'_>) -> String {
    let Envelope { from, to, message: payload } = message.envelope;
    let marker = if message.is_next { ">" } else { "-" };
    let digit = message.digit.filter(|_| scene.picture.shows_digits);
    let digit = digit.map_or(String::new(), |digit| format!("{digit} "));
    let text = scene.history.view.notation(Detail::Full).message(payload);
    let rejection = message.rejected_ballot.map(|ballot| format!(" rejects {ballot}"));
    let rejection = rejection.unwrap_or_default();
    let state_suffix = match message.state {
        MessageState::LinkCut | MessageState::ReceiverDown => " (held)",
        MessageState::JustLost => " (lost)",
        MessageState::Deliverable | MessageState::JustDelivered => "",
    };
    format!("{marker} {digit}{from} to {to}: {text}{rejection}{state_suffix}")
}

fn describe_processes(scene: &Scene<'_>) -> Vec<String> {
    let notation = scene.history.view.notation(Detail::Full);
    let clients =
        scene.picture.clients.iter().filter_map(|client| describe_client(notation, client));
    clients.chain(scene.picture.nodes.iter().map(describe_node)).collect()
}

/// Returns `None` for a client that has no command.
fn describe_client(notation: Notation, client: &ClientView<'_>) -> Option<String> {
    let (command, _) = client.command?;
    let status = match client.response {
        Some(result) => format!("response {}", notation.result(result)),
        None => "waiting".to_owned(),
    };
    Some(format!("{}: command {command}, {status}", client.name.process))
}

fn describe_node(node: &NodeView) -> String {
    let fields_if_crashed = &node.stored_and_lost_fields;
    let mut details = match fields_if_crashed {
        None => Vec::from_iter(node.status_wordings.first().cloned()),
        Some((fields_on_disk, _)) if fields_on_disk.is_empty() => {
            vec!["crashed with nothing on disk".to_owned()]
        }
        Some((fields_on_disk, _)) => {
            vec![format!("crashed with {} on disk", join_with_and(fields_on_disk))]
        }
    };
    details.extend(node.tally.as_ref().map(ToString::to_string));
    if let Some((detector, time_left)) = node.election_countdown {
        details.push(format!("times out in {} ms", time_left.as_millis()));
        details.push(format!("unanswered pings: {}", detector.unanswered_pings));
    }
    for field in &node.fields {
        let values: Vec<_> = field.values.iter().map(|(text, _)| text.as_str()).collect();
        let values = if values.is_empty() { "empty".to_owned() } else { values.join(" ") };
        let older = if field.omitted > 0 {
            format!("{} older, then ", field.omitted)
        } else {
            String::new()
        };
        details.push(format!("{} {older}{values}{}", field.field, field.suffix));
    }
    format!("{}: {}", node.name.process, details.join(", "))
}
