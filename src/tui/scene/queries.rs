//! Answers individual questions about what a screen shows, so that the app doesn't have to build a
//! whole [`Scene`](super::Scene) to find out.

use itertools::Itertools;

use super::MainContent;
use super::disclosure::{DetailLevel, Disclosure};
use super::input::{SceneInput, ScreenKind};
use super::picture::MessageState;
use super::run_view::{RunView, displayed_messages, is_displayed};
use crate::engine::sim::{Action, Envelope, Step};
use crate::lesson::LessonFrame;
use crate::lesson::format::PagePanel;

/// Returns the content to draw in the middle of the screen.
pub fn main_content<'a>(input: &SceneInput<'a>) -> MainContent<'a> {
    let frame = match input.screen {
        ScreenKind::Page(frame) => frame,
        ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => page.frame,
        ScreenKind::FreePlay(_) | ScreenKind::Task { .. } => return MainContent::Cluster,
    };
    if let Some(part) = &frame.timed_part {
        return MainContent::Plot(part);
    }
    let replaces_cluster = frame.panels.iter().any(|panel| panel.replaces_cluster());
    // While the user picks a node or a message, they have to see the cluster.
    if replaces_cluster && input.selection.is_none() {
        MainContent::SequenceOrCosts(frame)
    } else {
        MainContent::Cluster
    }
}

/// Returns the last step, unless the screen says nothing about it.
pub(super) fn last_step_if_reported<'a>(input: &SceneInput<'a>) -> Option<&'a Step> {
    let (run, view) = (input.run, input.view);
    let step = run.get_or_replay().last_step()?;
    let message = step.action.envelope();
    let is_hidden = Disclosure::of(input).detail == DetailLevel::Simplified
        && message.is_some_and(|envelope| !view.shows_message(envelope));
    let is_reported = match input.screen {
        ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => {
            !page.is_last_step_page_setup(run.get_or_replay())
        }
        ScreenKind::FreePlay(_) => !is_hidden,
        ScreenKind::Task { frame, .. } => {
            let is_at_task_start = run.step_number() == frame.run.step_number();
            !(is_hidden || is_at_task_start && frame.page_spec().hides_last_step)
        }
        ScreenKind::Page(frame) => page_reports_last_step(input, frame),
    };
    is_reported.then_some(step)
}

fn page_reports_last_step(input: &SceneInput<'_>, frame: &LessonFrame) -> bool {
    // While a page is still in its initial state, its code panel shows the handler that will run
    // next, and not the last step.
    let previews_next_step = frame.panels.contains(&PagePanel::Code)
        && input.run.step_number() < frame.first_step_of_page
        && input.next_action.is_some();
    // Report no step while a delivery is animated. `input.run` is then one step behind the page, so
    // its last step may belong to the previous page.
    frame.narrates_last_step && !previews_next_step && !input.is_animating_delivery()
}

/// Returns the message that the last step delivered, if the picture marks that delivery.
pub fn shown_delivery<'a>(input: &SceneInput<'a>) -> Option<&'a Envelope> {
    let Action::Deliver(envelope) = &last_step_if_reported(input)?.action else {
        return None;
    };
    (input.view.shows_message(envelope) && !input.is_timed_autoplay()).then_some(envelope)
}

/// Returns the messages that the last step sent, if the picture marks them as new.
pub fn just_sent_messages<'a>(input: &SceneInput<'a>) -> Vec<&'a Envelope> {
    let Some(step) = input.run.get_or_replay().last_step().filter(|_| !input.is_timed_autoplay())
    else {
        return Vec::new();
    };
    let sent = step.messages_put_in_flight();
    sent.filter(|envelope| is_displayed(input.view, input.run.world(), envelope)).collect()
}

/// Returns the displayed messages in flight, sorted by the box at which they are drawn.
pub fn messages_by_box<'a>(input: &SceneInput<'a>) -> Vec<&'a Envelope> {
    let anchor = |envelope: &&Envelope| {
        let state = MessageState::in_flight(input.run.world(), envelope);
        let [anchor, _] = state.anchor_and_other_end(envelope);
        anchor
    };
    displayed_messages(input.run.get_or_replay(), input.view).sorted_by_key(anchor).collect()
}

/// Returns `true` if the last step violated an invariant that the screen may mention.
pub fn reports_new_violation(input: &SceneInput<'_>) -> bool {
    let Some(step) = last_step_if_reported(input) else {
        return false;
    };
    !RunView::new(input).describe_violations_of(step).is_empty()
}
