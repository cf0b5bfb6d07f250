//! The open menu, the tabbed panel or the lesson's text as plain lines. These are for *line mode*
//! (`--plain`), which prints text for screen readers instead of drawing.

use itertools::chain;
use ratatui::layout::Size;
use ratatui::text::Line;

use super::home;
use crate::engine::narration::describe_upcoming_action;
use crate::engine::syntax::{PagePanel, strip_markdown};
use crate::tui::app::{App, ChoiceRow, Grade, Overlay, PanelSize, TextInput};
use crate::tui::scene::{MainContent, RunHistory, Scene};
use crate::tui::widgets::main_content::CodeAndLogPanels;
use crate::tui::widgets::panel::{cost_table_lines, tab_lines};
use crate::tui::widgets::{help, menu};

/// The size for which a panel is laid out. Its height limits how many steps are listed.
const PANEL_SIZE: Size = Size::new(100, 24);

/// Returns what the screen shows besides the cluster, the narration and the keys.
pub fn body_lines(app: &App) -> Vec<String> {
    let to_strings = |lines: Vec<Line<'_>>| {
        lines.iter().map(|line| line.to_string().trim_end_matches(['─', ' ']).to_owned()).collect()
    };
    match (app.overlay(), app.scene()) {
        (Some(Overlay::Help(help_overlay)), _) => to_strings(help::lines(help_overlay.page())),
        // Show any text that the command line already holds, because Enter would submit it.
        (Some(overlay @ Overlay::CommandLine(line)), _) => {
            let text = overlay.text_input().map(TextInput::text).filter(|text| !text.is_empty());
            Vec::from_iter(text.map(|text| format!("{}{text}", line.prompt())))
        }
        (Some(overlay), _) => {
            let mut lines = Vec::from_iter(menu::menu_as_plain_text(overlay));
            if let Overlay::Picker(picker) = overlay {
                lines.push(strip_markdown(&picker.selected_detail()));
            }
            lines
        }
        (None, None) => to_strings(home::menu_lines(app)),
        (None, Some(scene)) => {
            let mut lines = lesson_text_lines(app);
            if let MainContent::SequenceOrCosts(frame) = scene.main_content {
                if frame.panels.contains(&PagePanel::Sequence) {
                    lines.extend(sequence_diagram_as_sentences(&scene, frame.first_step_of_page));
                }
                if frame.panels.contains(&PagePanel::Costs) {
                    lines.extend(to_strings(cost_table_lines(&scene.history, PANEL_SIZE.height)));
                }
            }
            lines.extend(to_strings(CodeAndLogPanels::lines(&scene, PANEL_SIZE.width)));
            if app.panel_state().size() != PanelSize::Automatic {
                lines.extend(to_strings(tab_lines(
                    &scene.history,
                    *app.panel_state(),
                    &mut 0,
                    app.input_device(),
                    PANEL_SIZE,
                )));
            }
            lines
        }
    }
}

/// Describes the steps from `first_step` on. Returns nothing if the narration already reports the
/// last step.
fn sequence_diagram_as_sentences(scene: &Scene<'_>, first_step: u32) -> Vec<String> {
    if scene.narration.iter().any(|line| line.topic.is_last_step()) {
        return Vec::new();
    }
    let RunHistory { run, view, .. } = scene.history;
    (first_step..=run.step_number())
        .filter_map(|number| run.step_at(number))
        .filter(|step| step.action.envelope().is_some_and(|envelope| view.shows_message(envelope)))
        .map(|step| describe_upcoming_action(view, &step.before.world, &step.action))
        .collect()
}

fn lesson_text_lines(app: &App) -> Vec<String> {
    let Some(text) = app.text_panel() else {
        return Vec::new();
    };
    let choice_line = |choice: &ChoiceRow| {
        let marker = if choice.is_selected { '>' } else { ' ' };
        let grade = choice.grade.map(|grade| format!(" ({grade})")).unwrap_or_default();
        format!("{marker} [{}] {}{grade}", choice.number, strip_markdown(&choice.text))
    };
    let grade = text.grade.map(|grade| match grade {
        Grade::Right => "Right.".to_owned(),
        Grade::Wrong => "Wrong.".to_owned(),
        Grade::Mistake => "Mistake.".to_owned(),
        Grade::Solved | Grade::EndOfImpossibleTask => format!("Task {grade}."),
    });
    let [prose, explanation] =
        [&text.markdown, &text.explanation].map(|markdown| strip_markdown(markdown));
    let mut lines: Vec<_> = if explanation.is_empty() {
        chain(grade, [prose]).collect()
    } else {
        chain!([prose], grade, [explanation]).collect()
    };
    lines.extend(text.choices.iter().map(choice_line));
    lines.extend(text.deliveries_left);
    lines
}
