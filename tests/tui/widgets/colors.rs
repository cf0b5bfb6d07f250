//! Contrast, and the monochrome, high-contrast and ASCII display options.

use paxoscope::engine::sim::Notation;
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

use crate::common::screen::{Tui, lesson};

use crate::tui::app::timed_mode::{play_for_seconds, playing_timed_sandbox};
use crate::tui::fixtures::{EVERY_SCREEN, sandbox_after};

type Rgb = [u8; 3];

/// The default foreground and background of a black, a dark gray and a white terminal.
const PALETTES: [(Rgb, Rgb); 3] = [([255; 3], [0; 3]), ([212; 3], [30; 3]), ([0; 3], [255; 3])];
/// The WCAG minimum for large text and graphics.
const MIN_CONTRAST: f64 = 3.0;

/// Returns the contrast that `cell` needs. Command B's teal (color 37) is allowed a little less,
/// because a teal that is dark enough for a white background looks gray on a dark one.
fn min_contrast(cell: &Cell) -> f64 {
    if cell.fg == Color::Indexed(37) { 2.7 } else { MIN_CONTRAST }
}

/// Returns screens that together use every style.
fn gallery() -> Vec<Tui> {
    let mut tuis: Vec<Tui> = EVERY_SCREEN.iter().map(|(_, open)| open()).collect();
    let mut timed = playing_timed_sandbox();
    play_for_seconds(timed.press("c enter"), 2);
    let violation = "option bugs +ignore_pvalues; elect L0; phase1 L0 A0 A1; propose L0 1 put k a; \
        phase2 L0 A0 A1; propose L1 1 put k b; elect L1; phase1 L1 A1 A2; phase2 L1 A1 A2";
    tuis.extend([timed, page_with_a_bug()]);
    tuis.push(sandbox_after(&format!("{violation}; deliver L0>R0; deliver L1>R1")));
    for keys in ["", "tab left", "tab tab", "tab tab tab", "tab tab tab tab", "? tab", "? tab tab"]
    {
        let mut tui = sandbox_after(violation);
        tui.resize(120, 36).press(keys);
        tuis.push(tui);
    }
    tuis
}

fn page_with_a_bug() -> Tui {
    Tui::pages(r#"Page(title: "L1 in 0.1", say: "Text.", setup: ["option bugs +amnesia"])"#)
}

fn render(tui: &Tui, display: DisplayOptions) -> Buffer {
    widgets::render_screen(&tui.app, display, tui.size)
}

fn luminance(color: Rgb) -> f64 {
    let [red, green, blue] = color.map(|component| match f64::from(component) / 255.0 {
        dark @ ..=0.04045 => dark / 12.92,
        light => ((light + 0.055) / 1.055).powf(2.4),
    });
    0.2126 * red + 0.7152 * green + 0.0722 * blue
}

fn contrast(cell: &Cell, (default_foreground, default_background): (Rgb, Rgb)) -> f64 {
    let resolve = |color, default| match color {
        Color::Reset => default,
        color => widgets::color_to_rgb(color).expect("no color depends on the terminal's theme"),
    };
    let background = resolve(cell.bg, default_background);
    let mut foreground = resolve(cell.fg, default_foreground);
    if cell.modifier.contains(Modifier::DIM) {
        // Terminals draw dim text at about half opacity.
        foreground = [0, 1, 2].map(|index| foreground[index].midpoint(background[index]));
    }
    let [first, second] = [foreground, background].map(|color| luminance(color) + 0.05);
    first.max(second) / first.min(second)
}

#[test]
fn every_style_is_readable_on_dark_and_light_backgrounds() {
    let mut examples = rustc_hash::FxHashMap::default();
    for tui in gallery() {
        let buf = render(&tui, DisplayOptions::default());
        // Where a box's title has a background color, the border line is meant to blend into it.
        let is_text = |cell: &&Cell| {
            cell.symbol() != " " && (!"─━".contains(cell.symbol()) || cell.bg == Color::Reset)
        };
        for cell in buf.content.iter().filter(is_text) {
            examples.entry(cell.style()).or_insert_with(|| cell.clone());
        }
    }
    assert!(examples.len() > 20, "the gallery has only {} styles", examples.len());
    let unreadable: Vec<&Cell> = examples
        .values()
        .filter(|cell| PALETTES.iter().any(|palette| contrast(cell, *palette) < min_contrast(cell)))
        .collect();
    assert!(unreadable.is_empty(), "{unreadable:?}");
}

#[test]
fn high_contrast_never_lowers_the_contrast_on_any_background() {
    let high_contrast = DisplayOptions { is_high_contrast: true, ..DisplayOptions::default() };
    let mut changes = rustc_hash::FxHashMap::default();
    for tui in gallery() {
        let before = render(&tui, DisplayOptions::default()).content;
        let after = render(&tui, high_contrast).content;
        for (before, after) in before.into_iter().zip(after) {
            changes.entry(before.style()).or_insert((before, after));
        }
    }
    for palette in PALETTES {
        let gain =
            |(before, after): &(Cell, Cell)| contrast(after, palette) - contrast(before, palette);
        assert!(changes.values().any(|change| gain(change) > 0.0));
        assert_eq!(changes.values().find(|change| gain(change) < 0.0), None);
    }
}

#[test]
fn dim_text_is_fainter_but_readable_in_a_terminal_that_ignores_the_dim_attribute() {
    let terminal = DisplayOptions { dims_with_gray: true, ..DisplayOptions::default() };
    let mut tui = sandbox_after("elect L0");
    let before = render(tui.press("f"), DisplayOptions::default());
    for (before, after) in before.content.iter().zip(&render(&tui, terminal).content) {
        if !before.modifier.contains(Modifier::DIM) {
            assert_eq!(before, after);
            continue;
        }
        assert!(!after.modifier.contains(Modifier::DIM), "{after:?}");
        for palette in PALETTES {
            let faint = MIN_CONTRAST..contrast(&Cell::EMPTY, palette) / 2.0;
            assert!(faint.contains(&contrast(after, palette)), "{after:?}");
        }
    }
    for restricted in [
        DisplayOptions { is_monochrome: true, ..terminal },
        DisplayOptions { is_high_contrast: true, ..terminal },
    ] {
        assert_eq!(
            render(&tui, restricted),
            render(&tui, DisplayOptions { dims_with_gray: false, ..restricted })
        );
    }
}

#[test]
fn ascii_code_panel_spells_out_not_equal_and_keeps_its_border() {
    let ascii = DisplayOptions { is_ascii: true, ..DisplayOptions::default() };
    let mut tui = Tui::lesson(&lesson("pseudocode-tour"));
    tui.enter("j", "6").press("page-down").shows("0.1 ≠ 0.0");
    let text = widgets::buffer_to_string(&render(&tui, ascii));
    let row = text.lines().find(|row| row.contains("0.1 != 0.0")).expect(&text);
    assert_eq!(row.rfind('|'), Some(78), "{text}");
}

#[test]
fn display_options_apply_to_every_cell() {
    let restricted = DisplayOptions {
        is_monochrome: true,
        is_high_contrast: true,
        is_ascii: true,
        dims_with_gray: true,
    };
    for tui in gallery() {
        let original = render(&tui, DisplayOptions::default());
        for (cell, original) in render(&tui, restricted).content.iter().zip(&original.content) {
            assert_eq!((cell.fg, cell.bg), (Color::Reset, Color::Reset));
            assert!(!cell.modifier.contains(Modifier::DIM));
            assert!(cell.symbol().is_ascii());
            let has_fallback = cell.symbol() != "?" || original.symbol() == "?";
            assert!(has_fallback, "{} has no ASCII fallback", original.symbol());
        }
    }
}

/// Returns the cells at which `text` is on the screen.
fn cells_of(tui: &Tui, text: &str) -> Vec<Cell> {
    let (buf, _) = tui.draw();
    let found = buf
        .content
        .windows(text.chars().count())
        .find(|cells| widgets::cells_to_string(cells) == text);
    found.unwrap_or_else(|| panic!("{}", tui.text())).to_vec()
}

#[test]
fn only_commands_have_the_color_of_a_command() {
    let mut tui =
        sandbox_after("elect L0; deliver all; put k a; put k b; put k c; put k d; deliver all");
    tui.press("D").press_until("space", 200, |tui| tui.text().contains("D turns that off"));
    assert_eq!(cells_of(&tui, "D turns that off")[0].fg, Color::Reset);
    let tui = sandbox_after("elect L0; deliver all; propose L0 1 put k a; deliver L0>A0");
    let cells = cells_of(&tui, "accepts ⟨0.0, 1, A");
    assert_ne!(cells.last().unwrap().fg, Color::Reset);
}

#[test]
fn broadcast_on_a_slide_is_brighter_than_the_titles_of_the_boxes() {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", "31");
    let brightness = |text| luminance(widgets::color_to_rgb(cells_of(&tui, text)[0].bg).unwrap());
    assert!(brightness("p2a(⟨") > 2.0 * brightness("Acceptor A0"));
}

#[test]
fn command_is_colored_whatever_its_name_and_no_color_marker_reaches_the_screen() {
    let mut colors = Vec::new();
    for name in ["Ж", "L1-Ж", "a'Ж", "1Ж", "买Ж", "Ж_is_too_long"] {
        let mut tui = sandbox_after(&format!(
            "propose L0 1 {name}; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1"
        ));
        let grid = widgets::render_vote_grid(&tui.scene(), DisplayOptions::default()).unwrap();
        colors.push(grid.content.iter().find(|cell| cell.symbol() == "Ж").unwrap().fg);
        // After Home, the events panel lists all steps dimmed, without coloring their commands. The
        // invisible characters that mark a name for coloring must be removed there too.
        let text = tui.resize(120, 36).press("home").text();
        assert!(text.contains('Ж') && !text.contains(Notation::is_mark), "{text}");
    }
    assert_eq!(colors, [Color::Indexed(136); 6]);
}

#[test]
fn title_bar_spans_the_page_and_sets_a_warning_apart_even_without_color() {
    let tui = page_with_a_bug();
    for is_monochrome in [false, true] {
        let buf = render(&tui, DisplayOptions { is_monochrome, ..DisplayOptions::default() });
        let is_in_bar =
            |cell: &&Cell| cell.bg != Color::Reset || cell.modifier.contains(Modifier::REVERSED);
        let outside = buf.content[..80].iter().filter(|cell| !is_in_bar(cell));
        assert_eq!(outside.map(Cell::symbol).collect::<String>(), " bug enabled ");
    }
}

#[test]
fn newest_entry_of_a_log_keeps_the_color_of_its_command() {
    let mut tui = sandbox_after("elect L0");
    let new = cells_of(tui.press("> > space"), "[A]").remove(1);
    let old = cells_of(tui.press("space"), "[A]").remove(1);
    assert!(new.modifier.contains(Modifier::REVERSED));
    assert_eq!((new.fg, new.bg), (old.bg, old.fg));
}
