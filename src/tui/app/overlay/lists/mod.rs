//! Builds the lists that are shown in a [`Picker`]. This file has the lists of lessons, saved runs,
//! bugs and pseudocode lines, and the yes-or-no questions.

pub(super) mod faq;
pub(super) mod jump;

use std::sync::Arc;

use super::{Picker, PickerEntry};
use crate::engine::protocol::{Bug, ProtocolOptions};
use crate::engine::sim::{Action, OptionChange, SetChange};
use crate::engine::timeline::RunTree;
use crate::engine::wording::format_count;
use crate::lesson::LessonProgress;
use crate::lesson::format::{Lesson, escape_markdown};
use crate::lesson::pseudocode_with_lesson_links;
use crate::tui::app::input::{AppCommand, InputError, Key, KeyHint, Menu};
use crate::tui::app::library::ContentLibrary;
use crate::tui::app::save_data::SaveFileKey;
use crate::tui::app::saved_run::SavedRun;
use crate::tui::app::workspace::Workspace;

/// Returns a picker of the lessons, grouped by track, with the suggested lesson selected. If
/// `can_remove_custom` is set, Delete asks whether to remove a lesson that isn't built in.
pub(crate) fn lesson_picker(library: &ContentLibrary, can_remove_custom: bool) -> Picker {
    let lessons: Vec<&Arc<Lesson>> =
        library.menu_lessons().filter(|lesson| !Arc::ptr_eq(lesson, library.slides())).collect();
    let suggested = library.suggested_lesson();
    let selected = lessons.iter().position(|lesson| Arc::ptr_eq(suggested, lesson));
    let entries = lessons.into_iter().map(|lesson| {
        let (status, detail) = match library.duplicate_id_warning(&lesson.id) {
            Some(clash) => ("same id".to_owned(), escape_markdown(&clash)),
            None => (library.lesson_status(lesson), lesson.about.to_string()),
        };
        let mut shortcuts = Vec::new();
        if can_remove_custom && library.custom_lessons().contains(lesson) {
            let ask = AppCommand::AskToRemoveLesson(Arc::clone(lesson));
            shortcuts.push(KeyHint::shortcut(Key::Delete, "remove", ask));
        }
        PickerEntry::new(lesson.title.as_str(), AppCommand::OpenLesson(Arc::clone(lesson)))
            .with_shortcuts(shortcuts)
            .with_group(library.lesson_group(lesson))
            .with_status(status)
            .with_detail(detail)
    });
    Picker::new("Lessons", entries.collect()).with_selected(selected.unwrap_or(0))
}

/// Returns the saved runs in display order. Runs that the user has captioned come first, so that
/// they don't get lost among the many runs that are saved automatically.
fn saved_runs_in_display_order(library: &ContentLibrary) -> Vec<&SavedRun> {
    let mut runs: Vec<_> = library.saved_runs().iter().collect();
    runs.sort_by_key(|run| run_group(run));
    runs
}

/// Returns the sort key and the heading of the group in which `run` is listed.
fn run_group(run: &SavedRun) -> (u8, &'static str) {
    if !run.captions.is_empty() && !run.is_prepared {
        (0, "With captions")
    } else if run.is_experiment {
        (2, "Experiments")
    } else {
        (1, "Sandbox runs")
    }
}

/// Returns a picker of the [`saved_runs_in_display_order`].
pub(crate) fn saved_run_picker(workspace: &Workspace) -> Result<Picker, InputError> {
    let library = workspace.library();
    if library.saved_runs().is_empty() {
        return Err(InputError::NoSavedRuns);
    }
    let entries = saved_runs_in_display_order(library).into_iter().map(|run| {
        let ask = AppCommand::AskToDeleteRun(run.file_stem.clone());
        let delete = KeyHint::shortcut(Key::Delete, "delete", ask);
        let (_rank, heading) = run_group(run);
        saved_run_entry(run, workspace)
            .with_group(heading)
            .with_detail(describe_run(run))
            .with_shortcuts(vec![delete])
    });
    Ok(Picker::new("Saved runs, newest first", entries.collect()).with_filtering_enabled())
}

/// Returns the entry that opens `run`.
pub(crate) fn saved_run_entry(run: &SavedRun, workspace: &Workspace) -> PickerEntry {
    PickerEntry::new(run.label(), AppCommand::OpenSavedRun(run.file_stem.clone()))
        .with_status(run_status(run, workspace))
}

/// Brings the status of each run in `list` up to date.
pub(crate) fn update_run_statuses(list: &mut Picker, workspace: &Workspace) {
    list.update_statuses(|command| match command {
        AppCommand::OpenSavedRun(stem) => {
            workspace.library().find_run(stem).map(|run| run_status(run, workspace))
        }
        _ => None,
    });
}

/// Says how long ago `run` was saved, or that saving it has failed.
fn run_status(run: &SavedRun, workspace: &Workspace) -> String {
    if workspace.save_status().error_of(&SaveFileKey::Run(run.file_stem.clone())).is_some() {
        return "not saved".to_owned();
    }
    let age = |saved_at| format_age(workspace.unix_time().saturating_sub(saved_at));
    run.saved_at.map(age).unwrap_or_default()
}

/// Says how long ago something happened, in the largest unit that fits: `5 min ago`, `2 days ago`.
fn format_age(seconds: u64) -> String {
    const MINUTE: u64 = 60;
    const HOUR: u64 = 60 * MINUTE;
    const DAY: u64 = 24 * HOUR;
    match seconds {
        0..MINUTE => format!("{seconds} s ago"),
        MINUTE..HOUR => format!("{} min ago", seconds / MINUTE),
        HOUR..DAY => format!("{} h ago", seconds / HOUR),
        DAY.. => format!("{} ago", format_count(seconds / DAY, "day", "days")),
    }
}

/// Returns Markdown that says where `run` was left, and lists its captions.
fn describe_run(run: &SavedRun) -> String {
    let mut text = format!("At step {}", run.step);
    if run.action_count > run.step as usize {
        text += &format!(" ({} recorded)", run.action_count);
    }
    if !run.last_step.is_empty() {
        text += &format!(": {}", escape_markdown(&run.last_step));
    }
    for caption in &run.captions {
        text += &format!("\n- {}", escape_markdown(caption));
    }
    text
}

/// Returns a picker that asks whether to delete `run`.
pub(crate) fn delete_run_picker(run: &SavedRun) -> Picker {
    let delete = AppCommand::DeleteSavedRun(run.file_stem.clone());
    confirmation_picker(
        &format!("Delete \"{}\"?", run.label()),
        ("No, keep it", AppCommand::ReturnToSavedRuns),
        ("Yes, delete it permanently", delete),
    )
}

/// Returns a picker that asks whether to remove `lesson`.
pub(crate) fn remove_lesson_picker(lesson: Arc<Lesson>) -> Picker {
    confirmation_picker(
        &format!("Remove \"{}\"?", lesson.title),
        ("No, keep it", Menu::Lessons.into()),
        ("Yes, remove it, but keep my answers", AppCommand::RemoveLesson(lesson)),
    )
}

/// Returns a picker that asks whether to erase the work in the open lesson.
pub(crate) fn erase_lesson_work_picker() -> Picker {
    confirmation_picker(
        "Erase the answers and solutions in this lesson?",
        ("No, keep them", AppCommand::Cancel),
        ("Yes, erase them", AppCommand::EraseLessonWork),
    )
}

/// Returns a picker that asks whether the `progress` in `lesson` is the user's own. Erasing needs
/// a confirmation, because this question can open while the user is pressing other keys.
pub(crate) fn whose_work_picker(lesson: &Lesson, progress: &LessonProgress) -> Picker {
    let total = lesson.exercises().count();
    let finished = total - progress.unfinished_count(lesson);
    let exercises = format_count(total, "exercise", "exercises");
    let question = format!("Is this your work? {finished} of {exercises} finished");
    let (on_yes, on_no) = (AppCommand::ClaimLessonWork, AppCommand::AskToEraseLessonWork);
    let shortcuts = yes_and_no_keys(&on_yes, &on_no);
    let entry = |label, command, key_label| {
        PickerEntry::new(label, command)
            .with_group(format!("Lesson: {}", lesson.title))
            .with_confirm_label(key_label)
            .with_shortcuts(shortcuts.clone())
    };
    let entries = vec![
        entry("Yes, keep it", on_yes, "keep"),
        entry("No, someone else did it. Erase it", on_no, "erase"),
    ];
    Picker::new(question, entries).with_choice_required()
}

/// Returns a picker that asks whether to replace the run in the file `name`.
pub(crate) fn replace_file_picker(name: &str) -> Picker {
    let keep = AppCommand::ChangeFileName(name.to_owned());
    let replace = AppCommand::SaveAs { name: name.to_owned(), may_replace: true };
    confirmation_picker(
        &format!("Replace the run in {name}?"),
        ("No, choose another name", keep),
        ("Yes, replace it", replace),
    )
}

/// Returns a yes-or-no list, in which the keys `y` and `n` work too. "No" is preselected.
fn confirmation_picker(
    question: &str,
    (no_label, on_no): (&str, AppCommand),
    (yes_label, on_yes): (&str, AppCommand),
) -> Picker {
    let shortcuts = yes_and_no_keys(&on_yes, &on_no);
    let entry = |label, command| PickerEntry::new(label, command).with_shortcuts(shortcuts.clone());
    Picker::new(question, vec![entry(no_label, on_no), entry(yes_label, on_yes)])
}

fn yes_and_no_keys(on_yes: &AppCommand, on_no: &AppCommand) -> Vec<KeyHint> {
    vec![
        KeyHint::shortcut(Key::Char('y'), "yes", on_yes.clone()),
        KeyHint::shortcut(Key::Char('n'), "no", on_no.clone()),
    ]
}

/// Returns a picker of the injectable bugs, with the first enabled bug selected. Picking a bug
/// toggles it.
pub(crate) fn bug_picker(options: &ProtocolOptions) -> Picker {
    let mut bugs = Bug::ALL.to_vec();
    bugs.sort_by_key(|bug| bug.group());
    let entries = bugs.iter().map(|bug| {
        let (change, status, confirm_label) = if options.has_bug(*bug) {
            (SetChange::Remove(*bug), "ON", "turn off")
        } else {
            (SetChange::Add(*bug), "off", "turn on")
        };
        PickerEntry::new(bug.title(), Action::SetOption(OptionChange::Bugs(change)).into())
            .with_status(status)
            .with_confirm_label(confirm_label)
            .with_group(bug.group().to_string())
            .with_phrasings(vec![bug.name().to_owned()])
            .with_keywords(bug.name().replace('_', " "))
            .with_detail(format!("`{bug}`: {}\n\n{}", bug.help_text(), bug.harm()))
    });
    let first_enabled = bugs.iter().position(|bug| options.has_bug(*bug));
    Picker::new("Turn a bug on or off", entries.collect())
        .with_filtering_enabled()
        .with_selected(first_enabled.unwrap_or(0))
}

/// Returns a picker of pseudocode lines. Picking a line opens the lesson page that shows why the
/// line is needed.
pub(crate) fn pseudocode_line_picker(run: &RunTree) -> Picker {
    let mut role = "";
    let mut entries = Vec::new();
    for line in pseudocode_with_lesson_links(&run.world().context().options) {
        let Some((lesson, page)) = line.page else {
            // A line without a link is the heading of a role.
            role = line.text;
            continue;
        };
        let entry = PickerEntry::new(line.text, AppCommand::OpenFaqEntry(Arc::clone(lesson), page));
        entries.push(entry.with_group(role));
    }
    Picker::new("Pseudocode: open a line to see why it is needed", entries).paged()
}
