//! A text to read that lies over what is below.

use std::cell::Cell;

use crate::narration::ViewOptions;
use crate::sim::{Cost, process_fields};
use crate::timeline::RunTree;

use super::keymap::{KeyBinding, Keymap, closes, everywhere, key};
use super::{ACT_KINDS, KeyLabel, LayerMsg, Transition};

/// A text.
pub struct TextViewer {
    /// What it's called.
    pub title: String,
    /// Its lines: what is bold, and the rest.
    pub lines: Vec<(String, String)>,
    /// Whether it explains the words of the screen below it.
    pub shows_glossary: bool,
    /// How many rows are above its top.
    pub scroll: Cell<usize>,
    /// With so many rows above its top its end is in sight. Drawing it finds out.
    pub max_scroll: Cell<usize>,
}

/// So many rows one press goes on.
const PAGE_SCROLL_ROWS: isize = 15;

impl TextViewer {
    /// A text of lines that begin in bold.
    pub fn new(title: &str, lines: Vec<(String, String)>) -> Self {
        Self {
            title: title.to_owned(),
            lines,
            shows_glossary: false,
            scroll: Cell::new(0),
            max_scroll: Cell::new(0),
        }
    }

    /// A text of paragraphs.
    pub fn from_paragraphs(title: &str, text: &str) -> Self {
        let mut lines = Vec::new();
        for line in text.lines() {
            lines.push((String::new(), line.trim().to_owned()));
        }
        Self::new(title, lines)
    }

    /// All keys of a layer, what can happen in its run, and the words of its screen.
    pub(super) fn help(keys: Vec<KeyLabel>, has_run: bool) -> Self {
        let mut lines = Vec::new();
        for key in keys {
            lines.push((key.keys, key.label));
        }
        if has_run {
            for kind in ACT_KINDS {
                lines.push((kind.example.to_owned(), kind.does.to_owned()));
            }
        }
        Self {
            shows_glossary: true,
            ..Self::new("All keys", lines)
        }
    }

    /// All values of all processes.
    pub(super) fn full_state(run: &RunTree, view: &ViewOptions) -> Self {
        let mut lines = Vec::new();
        for process in run.world().cluster().processes() {
            lines.push((process.to_string(), String::new()));
            for (name, value) in process_fields(run.world(), process) {
                let value = view.substitute_labels(&format!("{value:#}"));
                lines.push((format!("  {name}"), value));
            }
        }
        Self::new("All values", lines)
    }

    /// What each command and each election cost.
    pub fn costs(run: &RunTree, view: &ViewOptions) -> Self {
        let costs = run.costs();
        let mut lines = vec![cost_table_header("Command")];
        for (command, cost) in &costs.commands {
            lines.push(cost_table_row(&view.command_name(*command), cost));
        }
        lines.push((String::new(), String::new()));
        lines.push(cost_table_header("Election"));
        for (ballot, cost) in &costs.elections {
            lines.push(cost_table_row(&ballot.to_string(), cost));
        }
        for note in COST_FOOTNOTES {
            lines.push((String::new(), note.to_owned()));
        }
        Self::new("What it cost", lines)
    }

    fn scroll(&self, by: isize) -> Transition {
        let row = self.scroll.get().saturating_add_signed(by);
        self.scroll.set(row.min(self.max_scroll.get()));
        Transition::Stay
    }
}

fn cost_table_header(name: &str) -> (String, String) {
    (format!("{name:<22}"), "messages  delays".to_owned())
}

fn cost_table_row(name: &str, cost: &Cost) -> (String, String) {
    let delays = match cost.message_delays {
        Some(delays) => delays.to_string(),
        None => "-".to_owned(),
    };
    let numbers = format!("{:>8}{delays:>8}", cost.messages);
    (format!("{name:<22}"), numbers)
}

const COST_FOOTNOTES: [&str; 4] = [
    "",
    "A delay is the time that one message takes. What is sent at the same time counts once.",
    "A command also has the delays of whatever arrived before it, such as an election.",
    "Waiting for a timer isn't counted.",
];

impl Keymap for TextViewer {
    fn commands(&self) -> Vec<KeyBinding<Self>> {
        let mut all = Vec::new();
        if self.scroll.get() >= self.max_scroll.get() {
            all.push(closes("space", "close", LayerMsg::Closed));
        } else {
            all.push(key("space", "read on", |text: &mut Self| {
                text.scroll(PAGE_SCROLL_ROWS)
            }));
        }
        all.push(key("up", "scroll", |text: &mut Self| text.scroll(-1)));
        all.push(key("down", "", |text: &mut Self| text.scroll(1)));
        if self.scroll.get() > 0 {
            all.push(key("left", "back", |text: &mut Self| {
                text.scroll(-PAGE_SCROLL_ROWS)
            }));
        } else {
            all.push(closes("left", "close", LayerMsg::WentBack));
        }
        all.extend(everywhere());
        all.push(closes("q", "close", LayerMsg::Closed));
        all
    }

    fn take(&mut self, _: LayerMsg) -> Transition {
        Transition::Stay
    }
}
