//! The list of places that `j` jumps to: the pages of a lesson, or the events and branches of a
//! run.

use itertools::chain;

use super::saved_run_entry;
use crate::engine::narration::{ViewOptions, summarize_step};
use crate::engine::timeline::{JumpTarget, JumpTargetKind, RunTree};
use crate::engine::wording::format_count;
use crate::lesson::LessonFrame;
use crate::tui::app::input::{AppCommand, Move};
use crate::tui::app::library::ContentLibrary;
use crate::tui::app::overlay::{Picker, PickerEntry};
use crate::tui::app::save_data::SaveFileKey;
use crate::tui::app::saved_run::SavedRun;
use crate::tui::app::session::free_play::FreePlay;
use crate::tui::app::session::guide::{AfterLastFrame, Guide};
use crate::tui::app::session::{Mode, Session};
use crate::tui::app::workspace::Workspace;

/// Maximum number of other runs in the list.
const MAX_OTHER_RUNS: usize = 200;
/// How many wins and preemptions are listed on each side of the current step. The others appear
/// only when the user searches for them, because a duel has hundreds.
const NEARBY_ELECTION_RESULTS: usize = 12;

pub(crate) fn jump_picker(session: &Session, workspace: &Workspace) -> Picker {
    let play = match session.mode() {
        Mode::FreePlay(play) => play,
        Mode::Guided(guide) => return page_picker(guide),
    };
    let (mut entries, selected) = event_entries(play);
    entries.extend(caption_entries(play.run()));
    entries.extend(branch_entries(play.view(), play.run()));
    if !session.is_experiment() {
        let others = other_runs(session, workspace.library()).take(MAX_OTHER_RUNS);
        let entry = |run| saved_run_entry(run, workspace).with_group("Other runs").ranked_lower();
        entries.extend(others.map(entry));
    }
    Picker::new("Jump to a step number or event", entries)
        .with_entry_from_typed_text(entry_for_step_number)
        .with_filtering_enabled()
        .with_selected(selected)
}

fn page_picker(guide: &Guide) -> Picker {
    let pages = guide.frames().chunk_by(|frame, next| frame.page == next.page);
    let earlier_pages = pages.clone().filter(|frames| frames[0].page < guide.frame().page);
    let selected = earlier_pages.count();
    let entry = |frames: &[LessonFrame]| {
        let (number, title) = (frames[0].page, &frames[0].page_spec().title);
        PickerEntry::new(format!("{number} {title}"), AppCommand::GoToPage(number))
    };
    let mut entries: Vec<_> = pages.map(entry).collect();
    if guide.frames().iter().any(LessonFrame::shows_student_result) {
        entries.push(PickerEntry::new("Your result", Move::Last.into()));
    }
    // Offer "Erase work" even in a lecture. A lecture has no result, but it does save the class's
    // answers. An FAQ entry saves nothing, so it has nothing to erase.
    let is_saved = !matches!(guide.after_last_frame(), AfterLastFrame::CloseSession);
    if is_saved && guide.frames().iter().any(LessonFrame::is_exercise) {
        entries.push(PickerEntry::new("Erase work", AppCommand::AskToEraseLessonWork));
    }
    Picker::new("Jump to a page", entries).with_filtering_enabled().with_selected(selected)
}

fn entry_for_step_number(text: &str) -> Option<PickerEntry> {
    let step = text.parse().ok()?;
    Some(PickerEntry::new(format!("Step {step}"), AppCommand::GoToStep(step)))
}

fn other_runs<'a>(
    session: &Session,
    library: &'a ContentLibrary,
) -> impl Iterator<Item = &'a SavedRun> {
    library
        .saved_runs()
        .iter()
        .filter(|run| session.file() != Some(&SaveFileKey::Run(run.file_stem.clone())))
}

/// Returns entries for the start of the run and for the current branch's events, such as crashes.
/// Also returns the row of the latest event up to the current step.
fn event_entries(play: &FreePlay) -> (Vec<PickerEntry>, usize) {
    let (start, now) = (play.home_step(), play.run().step_number());
    let mut targets = play.run().jump_targets();
    targets.retain(|target| target.step > start);
    let is_result = |target: &JumpTarget| {
        matches!(target.kind, JumpTargetKind::Win(_) | JumpTargetKind::Preemption(_))
    };
    let results: Vec<_> = targets.iter().copied().filter(is_result).collect();
    let (past, ahead) = results.split_at(results.partition_point(|result| result.step <= now));
    let nearby: Vec<_> = chain(
        past.iter().rev().take(NEARBY_ELECTION_RESULTS),
        ahead.iter().take(NEARBY_ELECTION_RESULTS),
    )
    .collect();
    let is_listed = |target: &JumpTarget| !is_result(target) || nearby.contains(&target);
    let entry = |step, label| {
        PickerEntry::new(label, AppCommand::GoToStep(step))
            .with_group("This branch")
            .with_status(format!("step {step}"))
    };
    let events = targets.iter().map(|target| {
        let event = entry(target.step, describe_target(play, target));
        if is_listed(target) { event } else { event.search_only() }
    });
    let row = targets.iter().filter(|target| target.step <= now && is_listed(target)).count();
    (chain([entry(start, "Start".to_owned())], events).collect(), row)
}

/// Returns an entry for each caption, on any branch.
fn caption_entries(run: &RunTree) -> impl Iterator<Item = PickerEntry> {
    run.captioned_nodes().filter_map(|node| {
        let label = format!("\"{}\"", run.caption_at_node(node)?);
        let entry =
            PickerEntry::new(label, AppCommand::GoToRunTreeNode(node)).with_group("Captions");
        Some(entry.with_status(format!("step {}", run.step_number_of(node))))
    })
}

fn branch_entries(view: &ViewOptions, run: &RunTree) -> impl Iterator<Item = PickerEntry> {
    run.branches().into_iter().filter_map(|branch| {
        let summary = summarize_step(view, run.distinguishing_step(branch.end)?);
        let marker = if branch.end == run.branch_end() { " (current)" } else { "" };
        let entry =
            PickerEntry::new(format!("{summary}{marker}"), AppCommand::GoToRunTreeNode(branch.end));
        let length = format_count(branch.length as usize, "step", "steps");
        Some(entry.with_group("Ends of branches").with_status(length))
    })
}

fn describe_target(play: &FreePlay, target: &JumpTarget) -> String {
    let view = play.view();
    match &target.kind {
        JumpTargetKind::Election(ballot) => format!("Election for {ballot}"),
        JumpTargetKind::Win(ballot) => format!("{} wins with ballot {ballot}", ballot.leader),
        // The screen names the rival's ballot, which only the step knows.
        JumpTargetKind::Preemption(_) => {
            let step = play.run().step_at(target.step);
            step.map(|step| summarize_step(view, step)).unwrap_or_default()
        }
        JumpTargetKind::Chosen(vote) => {
            let command = view.command_name(vote.command);
            format!("Slot {}: {command} is chosen", vote.slot)
        }
        JumpTargetKind::Crash(machine) => format!("{machine} crashes"),
        JumpTargetKind::Restart(machine) => format!("{machine} restarts"),
        JumpTargetKind::NetworkFault => "Network fault".to_owned(),
        JumpTargetKind::Violation => "Invariant violation".to_owned(),
    }
}
