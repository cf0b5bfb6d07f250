//! Draws the top line of the screen. The first example is from
//! [free play](crate::tui::app::Session), and the second is from a lesson, where the line is a
//! colored bar:
//!
//! ```text
//! Sandbox            step 32   slot 1: A is chosen  ✓ safe  ✓ can decide
//! title              position  headline             verdicts on safety and progress
//!
//! Paxos: the two phases                       PMMC slides  2 of 39 (4/4)
//! title                                       lesson       position
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::highlight::{highlight_notation, highlight_notation_as_chosen};
use super::text::{display_width, first_fitting_text};
use super::theme;
use super::theme::{BOLD, FAULT, HEALTHY, PLAIN, SELECTED, TITLE_BAR, VIOLATION};
use super::voicing_marks::with_stand_ins;
use crate::engine::narration::{SafetyStatus, progress_wordings};
use crate::engine::protocol::Phase;
use crate::engine::sim::ProgressVerdict;
use crate::engine::wording::truncate;
use crate::tui::app::App;
use crate::tui::scene::{RunView, Scene, TextPlacement};

const MIN_WIDTH_FOR_HEADLINE: u16 = 110;
/// The minimum width that is reserved for the verdict on progress. It is enough for "✓ can decide".
const MIN_PROGRESS_WIDTH: u16 = 14;
/// The width that is reserved for "✗ new commands stuck", without the reason.
const STUCK_WIDTH: u16 = 22;
/// The minimum width for the title. With fewer columns available, the title is left out.
const MIN_TITLE_WIDTH: u16 = 7;

pub(super) fn draw(app: &App, scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    if app.text_panel().is_some() {
        buf.set_style(area, TITLE_BAR);
        draw_lesson_header(app, scene, area.inner(Margin::new(1, 0)), buf);
        return;
    }
    match scene.safety {
        SafetyStatus::AgreementViolated(_) => draw_violation_header(app, scene, area, buf),
        SafetyStatus::Holds
        | SafetyStatus::InvariantViolated(_)
        | SafetyStatus::ViolatedEarlier(_) => {
            draw_free_play_header(app, scene, area, buf);
        }
    }
}

fn draw_violation_header(app: &App, scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    let inner = area.inner(Margin::new(1, 0));
    let mut right = Line::from(format_step_position(&scene.run_view));
    right.extend(save_warning_spans(app));
    let room = inner.width.saturating_sub(right.width() as u16 + 1);
    let text = first_fitting_text(scene.safety.wordings(scene.run_view.view), room);
    buf.set_style(area, VIOLATION);
    with_stand_ins(text).render(inner, buf);
    right.right_aligned().render(inner, buf);
}

/// Draws the header of free play. Space is allocated to the verdicts first, then to the title, and
/// last to the headline.
fn draw_free_play_header(app: &App, scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    let inner = area.inner(Margin::new(1, 0));
    let width_left_by = |line: &Line<'_>| inner.width.saturating_sub(line.width() as u16 + 2);
    let mut right = Line::from(Span::styled(format_step_position(&scene.run_view), BOLD));
    right.extend(warning_spans(app, &scene.run_view));
    right.push_span(" ");
    right.extend(verdict_spans(scene, width_left_by(&right)));

    let title = match width_left_by(&right).min(area.width / 3) {
        ..MIN_TITLE_WIDTH => String::new(),
        width => truncate(&app.heading().title, width),
    };
    let room = width_left_by(&right).saturating_sub(display_width(&title));
    if let Some(chosen_headline) = scene.chosen_headline.as_ref().map(|text| format!("   {text}"))
        && area.width >= MIN_WIDTH_FOR_HEADLINE
        && display_width(&chosen_headline) <= room
    {
        right.spans.splice(1..1, highlight_notation_as_chosen(&chosen_headline, PLAIN));
    }
    with_stand_ins(Span::styled(title, BOLD)).render(inner, buf);
    right.right_aligned().render(inner, buf);
}

/// Returns the verdicts, in at most `width` columns. Only a bad verdict has a colored background.
pub(super) fn verdict_spans(scene: &Scene<'_>, width: u16) -> Vec<Span<'static>> {
    let good_verdict =
        |text: &str| vec![Span::styled(" ✓", HEALTHY.patch(BOLD)), Span::raw(format!(" {text} "))];
    let bad_verdict = |sign, style, wordings: [String; 2], width| {
        let padded = wordings.map(|text| format!(" {sign} {text} "));
        vec![Span::styled(first_fitting_text(padded, width), style)]
    };
    let (safety, progress) = (scene.safety, &scene.progress);
    let is_stuck = progress.as_ref().is_some_and(ProgressVerdict::is_stuck);
    let safety_width =
        width.saturating_sub(if is_stuck { STUCK_WIDTH } else { MIN_PROGRESS_WIDTH });
    let mut spans = if safety != SafetyStatus::Holds {
        bad_verdict('✗', VIOLATION, safety.wordings(scene.run_view.view), safety_width)
    } else if scene.run_view.world().context().is_correct_paxos() {
        good_verdict("safe")
    } else {
        good_verdict("safe so far")
    };
    let Some(progress) = progress else {
        return spans;
    };
    let room = width.saturating_sub(spans.iter().map(|span| span.width() as u16).sum());
    let wordings = progress_wordings(scene.run_view.world(), progress);
    spans.extend(match progress {
        ProgressVerdict::CanDecide => good_verdict(&wordings[0]),
        ProgressVerdict::Duel(..) | ProgressVerdict::AtRisk(_) => {
            bad_verdict('!', theme::WARNING_FILL, wordings, room)
        }
        ProgressVerdict::Stuck(_) => bad_verdict('✗', theme::STUCK_FILL, wordings, room),
    });
    spans
}

/// Draws the title and, right-aligned, whichever of the other parts fit.
fn draw_lesson_header(app: &App, scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    let mut heading = app.heading();
    // A title page has its title in the middle of the screen instead.
    if scene.text_placement == Some(TextPlacement::Alone)
        && app.text_panel().is_some_and(|text| text.choices.is_empty())
    {
        heading.title.clear();
    }
    let title = highlight_notation(&truncate(&heading.title, area.width), TITLE_BAR.bold());
    let mut room = usize::from(area.width).saturating_sub(title.width());
    title.render(area, buf);

    let with_leading_gap = |text: &str| match text {
        "" => String::new(),
        text => format!("  {text}"),
    };
    let chosen_headline = scene
        .chosen_headline
        .as_ref()
        .map(|text| highlight_notation_as_chosen(&format!("  {text} "), PLAIN));
    let mut take_room = |part: Line<'static>| {
        room = room.checked_sub(part.width())?;
        Some(part)
    };
    // Allocate room to the parts in order of importance.
    let position = take_room(Line::from(with_leading_gap(&heading.position)));
    let warnings = take_room(cut_out_of_bar(warning_spans(app, &scene.run_view)));
    let earlier_work = take_room(Line::from(with_leading_gap(heading.earlier_work)));
    let chosen_headline = chosen_headline.and_then(&mut take_room);
    let lesson = take_room(with_stand_ins(with_leading_gap(&heading.lesson)));
    let parts = [warnings, chosen_headline, lesson, earlier_work, position];
    let right: Line<'_> = parts.into_iter().flatten().flatten().collect();
    right.right_aligned().render(area, buf);
}

/// Gives `warnings` the terminal's own background, because red is unreadable on the title bar.
fn cut_out_of_bar(mut warnings: Vec<Span<'static>>) -> Line<'static> {
    // The first warning starts with two spaces. Move one to the end, so that the warnings have a
    // space on each side.
    if let Some(first) = warnings.first_mut() {
        first.content.to_mut().remove(0);
        warnings.push(Span::raw(" "));
    }
    let cut_out =
        |span: Span<'static>| Span::styled(span.content, Style::reset().patch(span.style));
    warnings.into_iter().map(cut_out).collect()
}

fn format_step_position(run_view: &RunView<'_>) -> String {
    let (step, last) =
        (run_view.run.step_number(), run_view.run.get_or_replay().length_including_steps_ahead());
    let time = run_view.now.map(|now| format!("{:.2} s  ", now.as_secs_f64())).unwrap_or_default();
    if step == last { format!("{time}step {step}") } else { format!("{time}step {step} of {last}") }
}

/// Returns the warning labels for enabled bugs, unusual quorums and save errors.
fn warning_spans(app: &App, run_view: &RunView<'_>) -> Vec<Span<'static>> {
    let mut spans = Vec::new();
    if let Some(label) = rule_change_label(run_view) {
        spans.extend([Span::raw("  "), label]);
    }
    spans.extend(save_warning_spans(app));
    spans
}

/// Returns the label for enabled bugs or unusual quorums, if there are any.
pub(super) fn rule_change_label(run_view: &RunView<'_>) -> Option<Span<'static>> {
    let context = run_view.world().context();
    if !context.is_correct_paxos() {
        let text = match context.options.bugs.len() {
            1 => "bug enabled".to_owned(),
            count @ 2.. => format!("{count} bugs enabled"),
            _ if !context.quorums_intersect() => "unsafe quorums".to_owned(),
            _ => "modified protocol".to_owned(),
        };
        Some(Span::styled(text, FAULT.patch(BOLD)))
    } else if context.options.phase1_quorum.or(context.options.phase2_quorum).is_some() {
        let [first, second] =
            [Phase::One, Phase::Two].map(|phase| run_view.world().current_quorum(phase).size());
        Some(Span::raw(format!("quorums {first}, {second}")))
    } else {
        None
    }
}

fn save_warning_spans(app: &App) -> Vec<Span<'static>> {
    match app.save_error_on_screen() {
        Some(_) => vec![Span::raw("  "), Span::styled(" not saved ", SELECTED)],
        None => Vec::new(),
    }
}
