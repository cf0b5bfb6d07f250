//! `paxoscope export`: renders steps of a run or lesson as an SVG image, text or an event log.
//!
//! A *figure* is an exported drawing. It is rendered from the same [`Scene`] as the screen. In this
//! module, a *position* is a step number in a run, or the index of a
//! [frame](crate::lesson::LessonFrame) in a lesson.

use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::ValueEnum;
use ratatui::buffer::Buffer;

use crate::cli::error::CliError;
use crate::cli::flags::DisplayFlags;
use crate::cli::log_check::{UnsupportedReconfiguration, export_log};
use crate::cli::{file_io, load};
use crate::engine::narration::HideableConcept;
use crate::tui::app::{App, Session};
use crate::tui::scene::Scene;
use crate::tui::svg;
use crate::tui::widgets;
use crate::tui::widgets::{DiagramTooLong, DisplayOptions, MIN_SCREEN_SIZE, SequenceFigure};

/// The largest `--size`, in columns and rows.
const MAX_SCREEN_SIZE: (u16, u16) = (500, 200);

/// The maximum number of cells in all the frames of an animation. The frames are all kept in memory.
const MAX_ANIMATION_CELLS: usize = 10_000_000;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Scenario, saved run, lesson, or page such as slides/31; `-` reads standard input
    #[arg(value_name = "FILE|LESSON")]
    name: String,
    /// File to write, or `-` for standard output. An .svg file that this command
    /// wrote earlier is replaced, unless you have edited it
    #[arg(short, long, value_name = "FILE", default_value = "-", verbatim_doc_comment)]
    output: PathBuf,
    /// Output format
    #[arg(long, value_enum, default_value_t = ExportFormat::Svg)]
    format: ExportFormat,
    /// Export the state after N steps of a run, or N key presses of a lesson.
    /// The whole solution of a task counts as one key press
    /// [default: a run's saved or last step, or the start of a lesson or page]
    #[arg(long, value_name = "N", verbatim_doc_comment)]
    step: Option<usize>,
    /// Export the steps from --step to step N, as an animation or as one
    /// sequence diagram
    #[arg(long, value_name = "N", requires = "step", verbatim_doc_comment)]
    end_step: Option<usize>,
    /// Part of the screen to export
    #[arg(long, value_enum, default_value_t = ExportView::Cluster)]
    view: ExportView,
    /// Columns and rows of the screen or the cluster
    /// [default: 80x24, but a still picture of the cluster grows to fit]
    #[arg(long, value_name = "WxH", value_parser = parse_size, verbatim_doc_comment)]
    size: Option<(u16, u16)>,
    /// Use dark text on a white background, for slides and print
    #[arg(long)]
    light: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
enum ExportFormat {
    /// An SVG image
    Svg,
    /// Plain text, one line per screen row
    Text,
    /// The run's events, in the format that `check-log` reads
    Log,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
enum ExportView {
    /// The processes and the messages in flight
    Cluster,
    /// The acceptors alone, without messages, as for an exam question
    Acceptors,
    /// The acceptors' votes in the current slot, without saying what is chosen
    Votes,
    /// A sequence diagram of the steps so far
    Sequence,
    /// The whole screen
    Screen,
}

#[derive(Debug, thiserror::Error)]
enum ExportError {
    #[error(
        "expected columns and rows such as 80x24, from {}x{} to {}x{}",
        MIN_SCREEN_SIZE.0, MIN_SCREEN_SIZE.1, MAX_SCREEN_SIZE.0, MAX_SCREEN_SIZE.1
    )]
    InvalidSize,
    #[error("--end-step creates an animation, which requires --format svg")]
    AnimationNeedsSvg,
    #[error(
        "an animation can have {} million cells, which is at most {max_frames} frames of this \
         size; choose a lower --end-step or a smaller --size",
        MAX_ANIMATION_CELLS / 1_000_000
    )]
    AnimationTooLong { max_frames: usize },
    #[error("--end-step must not be less than --step")]
    EndBeforeStart,
    #[error("there is no step {step}: the last step is {last}")]
    NoSuchStep { step: usize, last: usize },
    #[error(
        "the image is an SVG, so its name must end in .svg; to get a PNG or a PDF, convert it, as \
         in `rsvg-convert --format png --zoom 3 --output a.png a.svg`"
    )]
    NotAnSvgName,
    #[error("only `--format svg` writes an image; choose a name such as a.txt")]
    NotAnImage,
    #[error(transparent)]
    Log(#[from] UnsupportedReconfiguration),
    #[error("no acceptor has voted by this step")]
    NoVotes,
    #[error("up to this step, there are no events to log")]
    NoEvents,
    #[error("this page has nothing to draw in this view; export its text with --view screen")]
    EmptyFigure,
    #[error("no step has been taken at this point, so there is no sequence diagram")]
    NoSteps,
    #[error(
        "--step and --end-step are in different runs of the lesson, and a sequence diagram shows \
         only one; leave out --end-step to draw the steps up to --step"
    )]
    DifferentRuns,
    #[error("{0}; choose a part of the run, as in --step 100 --end-step 160")]
    Diagram(#[from] DiagramTooLong),
}

impl From<ExportError> for CliError {
    fn from(error: ExportError) -> Self {
        Self::Usage(error.to_string())
    }
}

fn parse_size(text: &str) -> Result<(u16, u16), ExportError> {
    let (min_width, min_height) = MIN_SCREEN_SIZE;
    let (max_width, max_height) = MAX_SCREEN_SIZE;
    if let Some((width, height)) = text.split_once('x')
        && let (Ok(width), Ok(height)) = (width.parse(), height.parse())
        && (min_width..=max_width).contains(&width)
        && (min_height..=max_height).contains(&height)
    {
        return Ok((width, height));
    }
    Err(ExportError::InvalidSize)
}

pub(crate) fn run(args: &Args, flags: &DisplayFlags) -> Result<ExitCode, CliError> {
    check_name_fits_format(args)?;
    let session = load::load_run_or_lesson(&args.name)?;
    let output = export(session, args, flags.display_options_for_file())?;
    let output = match args.format {
        ExportFormat::Svg => file_io::with_checksum(&output),
        ExportFormat::Text | ExportFormat::Log => output,
    };
    file_io::write_or_replace_output(&args.output, &output)?;
    Ok(ExitCode::SUCCESS)
}

/// Fails if the output file's extension suggests a different format than `--format`.
fn check_name_fits_format(args: &Args) -> Result<(), ExportError> {
    let extension = file_io::lowercase_extension(&args.output);
    match (args.format, extension.as_deref()) {
        (ExportFormat::Svg, None | Some("svg")) => Ok(()),
        (ExportFormat::Svg, Some(_)) => Err(ExportError::NotAnSvgName),
        (_, Some("svg" | "png" | "jpg" | "pdf")) => Err(ExportError::NotAnImage),
        (ExportFormat::Text | ExportFormat::Log, _) => Ok(()),
    }
}

fn export(session: Session, args: &Args, display: DisplayOptions) -> Result<String, ExportError> {
    let positions = requested_positions(&session, args)?;
    let title = session.heading().title;
    let mut app = App::showing(session);
    app.set_ascii(display.is_ascii);
    app.seek(*positions.end());
    let theme = if args.light { svg::LIGHT } else { svg::DARK };
    match (args.format, args.view) {
        (ExportFormat::Svg, ExportView::Sequence) => {
            let first_step = first_diagram_step(&mut app, args, positions)?;
            let scene = Scene::figure(&screen_scene(&app));
            let (cells, arrows) =
                SequenceFigure::new(&scene.run_view, first_step)?.render_with_arrows(display);
            Ok(svg::render(&[cells], &arrows, &title, theme))
        }
        (ExportFormat::Text, ExportView::Sequence) => {
            let first_step = first_diagram_step(&mut app, args, positions)?;
            let figure = render_view(&app, args, display, first_step)?;
            Ok(widgets::buffer_to_string(&figure) + "\n")
        }
        (ExportFormat::Svg, _) => {
            let figures = render_positions(&mut app, args, display, positions)?;
            Ok(svg::render(&figures, &[], &title, theme))
        }
        (ExportFormat::Text | ExportFormat::Log, _) if args.end_step.is_some() => {
            Err(ExportError::AnimationNeedsSvg)
        }
        (ExportFormat::Text, _) => {
            let figures = render_positions(&mut app, args, display, positions)?;
            Ok(figures.iter().map(|figure| widgets::buffer_to_string(figure) + "\n").collect())
        }
        (ExportFormat::Log, _) => {
            let log = export_log(screen_scene(&app).run_view.run.get_or_replay())?;
            // The first line is always the `cluster` event. Fail if that is the only line, because
            // `check-log` would reject such a log.
            if log.lines().count() == 1 { Err(ExportError::NoEvents) } else { Ok(log) }
        }
    }
}

/// Returns the number of the first step in the sequence diagram for `positions`. Without
/// `--end-step`, that is step 1. Also moves `app` to the last of the positions.
fn first_diagram_step(
    app: &mut App,
    args: &Args,
    positions: RangeInclusive<usize>,
) -> Result<u32, ExportError> {
    let [at_start, at_end] = [positions.start(), positions.end()].map(|&position| {
        app.seek(position);
        screen_scene(app).run_view.run.get_or_replay().actions()
    });
    if !at_end.starts_with(&at_start) {
        return Err(ExportError::DifferentRuns);
    }
    if at_end.is_empty() {
        return Err(ExportError::NoSteps);
    }
    Ok(if args.end_step.is_some() { at_start.len().max(1) as u32 } else { 1 })
}

/// Returns the positions that `--step` and `--end-step` select.
fn requested_positions(
    session: &Session,
    args: &Args,
) -> Result<RangeInclusive<usize>, ExportError> {
    let (base_position, default_step, last) = match session.guide() {
        // Only a lesson has a guide. For `slides/31`, `--step` counts from the start of page 31.
        Some(guide) => {
            let base_position = guide.frame_index();
            (base_position, 0, guide.frames().len() - 1 - base_position)
        }
        None => {
            let run = session.run();
            (
                0,
                run.step_number() as usize,
                run.get_or_replay().length_including_steps_ahead() as usize,
            )
        }
    };
    let start = args.step.unwrap_or(default_step);
    let end = args.end_step.unwrap_or(start);
    if end < start {
        return Err(ExportError::EndBeforeStart);
    }
    if end > last {
        return Err(ExportError::NoSuchStep { step: end, last });
    }
    Ok(base_position + start..=base_position + end)
}

/// Renders a figure for each of `positions`, and fails if all of them are empty. An animation may
/// contain some empty figures, for example for a page with only text, or for the vote grid before
/// the first vote.
fn render_positions(
    app: &mut App,
    args: &Args,
    display: DisplayOptions,
    positions: RangeInclusive<usize>,
) -> Result<Vec<Buffer>, ExportError> {
    let (columns, rows) = args.size.unwrap_or(widgets::STANDARD_SCREEN_SIZE);
    let max_frames = MAX_ANIMATION_CELLS / (usize::from(columns) * usize::from(rows));
    if positions.end() - positions.start() >= max_frames {
        return Err(ExportError::AnimationTooLong { max_frames });
    }
    let mut figures = Vec::new();
    for position in positions {
        app.seek(position);
        figures.push(render_view(app, args, display, 1)?);
    }
    if figures.iter().all(|figure| widgets::buffer_to_string(figure).is_empty()) {
        let is_votes = args.view == ExportView::Votes;
        return Err(if is_votes { ExportError::NoVotes } else { ExportError::EmptyFigure });
    }
    Ok(figures)
}

/// Renders the current position of `app`. Only a sequence diagram uses `first_diagram_step`.
fn render_view(
    app: &App,
    args: &Args,
    display: DisplayOptions,
    first_diagram_step: u32,
) -> Result<Buffer, ExportError> {
    // All figures of an animation have the same size, so that the processes don't jump around from
    // step to step.
    let may_grow = args.size.is_none() && args.end_step.is_none();
    let (max_columns, _) = MAX_SCREEN_SIZE;
    let size = args.size.unwrap_or(widgets::STANDARD_SCREEN_SIZE);
    let screen = screen_scene(app);
    let scene = Scene::figure(&screen);
    let render_cluster = |scene: &Scene<'_>| {
        if may_grow {
            widgets::render_cluster_to_fit(scene, display, max_columns)
        } else {
            widgets::render_cluster(scene, display, size)
        }
    };
    Ok(match args.view {
        ExportView::Cluster => render_cluster(&scene),
        ExportView::Acceptors => {
            render_cluster(&Scene::exam_figure(&screen, &scene.run_view.view.acceptors_only()))
        }
        ExportView::Votes => {
            let mut view = scene.run_view.view.clone();
            view.hide_concept(HideableConcept::Chosen);
            widgets::render_vote_grid(&Scene::exam_figure(&screen, &view), display)
                .unwrap_or_default()
        }
        ExportView::Sequence => {
            SequenceFigure::new(&scene.run_view, first_diagram_step)?.render_as_text(display)
        }
        ExportView::Screen => widgets::render_screen(app, display, size),
    })
}

fn screen_scene(app: &App) -> Scene<'_> {
    app.scene().expect("the app was created with a session")
}
