//! The menus, the panels and a lesson's text, as passages of the screen's
//! [description](super::description).
//!
//! The selected row of a menu is a separate passage, so that moving the selection announces only
//! the newly selected row.

use itertools::{Itertools, chain};
use ratatui::layout::Size;
use ratatui::text::Line;

use super::home;
use super::picture_in_words::describe_rejection;
use crate::engine::narration::pseudocode::{LineStatus, OwnerCode};
use crate::engine::sim::{Action, Detail, Envelope, Invariant, Step};
use crate::engine::wording::join_with_and;
use crate::lesson::format::{PagePanel, strip_inline_markdown, strip_markdown};
use crate::tui::app::{App, ChoiceRow, Grade, Overlay, PanelSize, PanelTab, TextInput, TextPanel};
use crate::tui::scene::{MainContent, RunView, Scene};
use crate::tui::widgets::charts::grids::{log_grid, min_log_grid_height};
use crate::tui::widgets::charts::slot_strip::SlotStrip;
use crate::tui::widgets::panel::costs_tab::cost_table_lines;
use crate::tui::widgets::panel::state_tab::{process_state_lines, violated_invariants};
use crate::tui::widgets::panel::tab_lines;
use crate::tui::widgets::text::role_name;
use crate::tui::widgets::voicing_marks::restored_text;
use crate::tui::widgets::{help, menu};

/// The size for which a panel is laid out. Its height limits how many steps are listed.
const PANEL_SIZE: Size = Size::new(100, 24);
/// The width for which the log grid is laid out. It fits five slots.
const LOG_GRID_WIDTH: u16 = 27;

pub(super) fn home_passages(app: &App) -> Vec<String> {
    let menu = to_passage(&home::menu_lines(app)).replace(home::SELECTION_MARKER, "  ");
    let selected = app.home().selected_item().label(app.workspace().library());
    vec![menu, format!("Selected: {selected}")]
}

/// Returns the contents of `overlay`. Its explanation is left out, because the status lines already
/// include the explanation.
pub(super) fn overlay_passages(overlay: &Overlay) -> Vec<String> {
    let typed = overlay.text_input().map(TextInput::text).unwrap_or_default();
    let menu::PlainTextMenu { title, selection, rows } =
        menu::menu_as_plain_text(overlay).unwrap_or_default();
    match overlay {
        Overlay::Help(help) => {
            vec![format!("Help: {}\n{}", help.page(), to_passage(&help::lines(help.page())))]
        }
        Overlay::CommandLine(line) => {
            let default = line.default_input().filter(|_| typed.is_empty());
            vec![format!("{}{}", line.prompt(), default.as_deref().unwrap_or(typed))]
        }
        Overlay::Picker(picker) => {
            let filter = match overlay.text_input() {
                Some(_) if typed.is_empty() => {
                    "Type to filter, select with up and down, and confirm with Enter.".to_owned()
                }
                Some(_) => format!("Filter: {typed}"),
                None => String::new(),
            };
            // Join the rows into one passage, so that the list is announced again even if the
            // filter has only removed rows.
            vec![
                title,
                filter,
                selection,
                strip_markdown(&picker.selected_detail()),
                rows.join("\n"),
            ]
        }
        Overlay::FaultMenu(_) | Overlay::Options(_) => chain([title, selection], rows).collect(),
        Overlay::TargetPrompt(_) | Overlay::Search(_) => Vec::new(),
    }
}

/// Returns the panels of a lesson's page, and then the tabbed panel if the user has opened it.
pub(super) fn panel_passages(app: &App, scene: &Scene<'_>) -> Vec<String> {
    let run_view = &scene.run_view;
    let mut passages = Vec::new();
    if let MainContent::SequenceOrCosts(frame) = scene.main_content {
        if frame.panels.contains(&PagePanel::Sequence) {
            passages.extend(sequence_diagram_as_sentences(run_view, frame.first_step_of_page));
        }
        if frame.panels.contains(&PagePanel::Costs) {
            passages.push(to_passage(&cost_table_lines(run_view, PANEL_SIZE.height)));
        }
    }
    if scene.shows_log_grid {
        let size = Size::new(LOG_GRID_WIDTH, min_log_grid_height(run_view));
        passages.push(to_passage(&log_grid(run_view, size).lines));
    }
    if let Some(spec) = scene.slot_strip {
        passages.extend(SlotStrip::new(run_view, spec, PANEL_SIZE.width).sentences());
    }
    passages.extend(scene.code.as_ref().map(describe_code));
    if app.panel_state().size() != PanelSize::Automatic {
        passages.extend(tabbed_panel_passages(app, run_view));
    }
    passages
}

/// Describes `code` line by line. If a handler has not run yet, each of its lines starts with its
/// nesting level, because a screen reader skips indentation.
fn describe_code(code: &OwnerCode) -> String {
    let mut rows = vec![format!("Code of {}.", code.owner)];
    rows.extend(code.variables_before.iter().map(|values| format!("Before the step: {values}.")));
    for line in &code.lines {
        let text = line.text.trim_start();
        let status = match line.status {
            LineStatus::Ran => "Ran",
            LineStatus::ConditionFalse => "Tested",
            LineStatus::Skipped => "Skipped",
            LineStatus::Pending => &format!("Level {}", (line.text.len() - text.len()) / 2),
        };
        let values = line.annotations.iter().map(|values| format!("({values})"));
        rows.push(chain([format!("{status}: {text}")], values).join(" "));
    }
    rows.join("\n")
}

fn tabbed_panel_passages(app: &App, run_view: &RunView<'_>) -> Vec<String> {
    let panel = *app.panel_state();
    let lines = || tab_lines(run_view, panel, &mut 0, app.input_device(), PANEL_SIZE);
    let contents = match panel.tab() {
        PanelTab::Sequence => {
            let first_step =
                run_view.run.step_number().saturating_sub(PANEL_SIZE.height.into()) + 1;
            sequence_diagram_as_sentences(run_view, first_step)
        }
        PanelTab::Events => lines().chunks(1).map(to_passage).collect(),
        PanelTab::State => {
            let fields = process_state_lines(
                run_view,
                panel.inspected(),
                app.input_device(),
                PANEL_SIZE.width,
            );
            let invariants = violated_invariants(run_view).as_deref().map(describe_invariants);
            chain([to_passage(&fields)], invariants).collect()
        }
        PanelTab::Code | PanelTab::Costs | PanelTab::Log => {
            vec![to_passage(&lines())]
        }
    };
    chain([format!("Panel: {}", panel.tab())], contents).collect()
}

/// Names only the `violated` invariants, because the whole list takes minutes to hear.
fn describe_invariants(violated: &[Invariant]) -> String {
    if violated.is_empty() {
        return "All invariants hold.".to_owned();
    }
    let describe = |invariant: &Invariant| {
        format!("Violated invariant: {invariant}. It says: {}", invariant.meaning())
    };
    violated.iter().map(describe).join("\n")
}

/// Joins `lines` into one passage, without the horizontal rules (`───`) that follow headings.
fn to_passage(lines: &[Line<'_>]) -> String {
    let text_of = |line: &Line<'_>| restored_text(line).trim_end_matches(['─', ' ']).to_owned();
    lines.iter().map(text_of).join("\n")
}

/// Names the processes of the diagram, and then describes the messages that are delivered or
/// dropped from `first_step` on.
fn sequence_diagram_as_sentences(run_view: &RunView<'_>, first_step: u32) -> Vec<String> {
    let RunView { run, view, .. } = *run_view;
    let processes =
        run.world().cluster().processes().filter(|process| view.shows_process(*process));
    let names = processes.map(|process| format!("{} {process}", role_name(process)));
    let mut sentences = vec![format!("A sequence diagram of {}", join_with_and(names))];

    let steps =
        (first_step..=run.step_number()).filter_map(|number| run.get_or_replay().step_at(number));
    let arrows = steps.filter_map(|step| SpokenArrow::of(run_view, step));
    let mut groups: Vec<Vec<SpokenArrow<'_>>> = Vec::new();
    for arrow in arrows {
        match groups.last_mut() {
            Some(group) if group.iter().all(|other| other.shares_sentence_with(&arrow)) => {
                group.push(arrow);
            }
            Some(_) | None => groups.push(vec![arrow]),
        }
    }
    for group in groups {
        let SpokenArrow { envelope, is_dropped, remark } = &group[0];
        // Say "Dropped", because the description of the picture already says "Lost". An
        // announcement lists only what is new, so equal sentences would hide each other.
        let outcome = if *is_dropped { "Dropped" } else { "Delivered" };
        let senders = join_with_and(group.iter().map(|arrow| arrow.envelope.from).unique());
        let receivers = join_with_and(group.iter().map(|arrow| arrow.envelope.to).unique());
        let message = view.notation(Detail::Full).message(&envelope.message);
        sentences.push(format!("{outcome}, {senders} to {receivers}: {message}{remark}"));
    }
    sentences
}

/// A delivered or dropped message in a sequence diagram.
struct SpokenArrow<'a> {
    envelope: &'a Envelope,
    is_dropped: bool,
    /// The words that follow the message, such as ", not needed". Most messages have none.
    remark: String,
}

impl<'a> SpokenArrow<'a> {
    /// Returns the arrow of the message that `step` delivers or drops. Returns `None` for any other
    /// step, or if the view hides the message.
    fn of(run_view: &RunView<'_>, step: &'a Step) -> Option<Self> {
        let (envelope, is_dropped) = match &step.action {
            Action::Deliver(envelope) => (envelope, false),
            Action::Drop(envelope) => (envelope, true),
            _ => return None,
        };
        if !run_view.view.shows_message(envelope) {
            return None;
        }
        let remark = match run_view.rejection(envelope, Some(step)) {
            Some(rejection) => describe_rejection(rejection),
            None if step.ignores_late_reply() => ", not needed".to_owned(),
            None => String::new(),
        };
        Some(Self { envelope, is_dropped, remark })
    }

    /// Returns `true` if both arrows deliver equal messages with the same remark, and share either
    /// their sender or their receiver. Examples are a broadcast and the identical replies to it.
    /// Without a shared end, "R0 and R1 to L0 and L1" could name four deliveries for two.
    ///
    /// A dropped message always gets a sentence of its own.
    fn shares_sentence_with(&self, next: &Self) -> bool {
        if self.is_dropped || next.is_dropped {
            return false;
        }
        let (one, other) = (self.envelope, next.envelope);
        let shares_one_end = (one.from == other.from) != (one.to == other.to);
        shares_one_end && one.message == other.message && self.remark == next.remark
    }
}

/// Returns the feedback in `text`: either a grade with its explanation, or a hint.
pub(super) fn feedback_passage(text: &TextPanel) -> Option<String> {
    let grade = text.grade.map(|grade| match grade {
        Grade::Right => "Right.".to_owned(),
        Grade::Wrong => "Wrong.".to_owned(),
        Grade::Mistake => "Mistake.".to_owned(),
        Grade::Solved | Grade::EndOfImpossibleTask => format!("Task {grade}."),
    });
    let explanation = (!text.explanation.is_empty()).then(|| strip_markdown(&text.explanation));
    chain(grade, explanation).reduce(|grade, explanation| format!("{grade} {explanation}"))
}

/// Returns `text` and its choices, without its [feedback](feedback_passage).
pub(super) fn lesson_text_passages(text: &TextPanel) -> Vec<String> {
    let describe = |choice: &ChoiceRow| {
        let grade = choice.grade.map(|grade| format!(" ({grade})")).unwrap_or_default();
        format!("Choice {}: {}{grade}", choice.number, strip_inline_markdown(&choice.text))
    };
    let selected = text.choices.iter().find(|choice| choice.is_selected && !text.has_feedback());
    chain!(
        [strip_markdown(&text.markdown)],
        text.choices.iter().map(describe),
        selected.map(|choice| format!("Selected: {}", describe(choice))),
        text.deliveries_left.clone(),
    )
    .collect()
}
