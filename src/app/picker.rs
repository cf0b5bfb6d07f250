//! A list to choose from, and a line to type that fills one.

use std::rc::Rc;

use tui_input::{Input, InputRequest};

use super::keymap::{KeyBinding, Keymap, arrows, closes, digits, everywhere, key};
use super::{LayerMsg, Transition};

/// A list.
pub struct Picker {
    /// What it's called.
    pub title: String,
    /// Its lines.
    pub entries: Vec<PickerEntry>,
    /// Which of them is marked.
    pub selected: usize,
    /// What is typed, if that decides which lines there are.
    filter: Option<Filter>,
}

/// A line that is typed, and how its text becomes a title and entries.
struct Filter {
    input: Input,
    find_entries: Rc<FilterFn>,
}

type FilterFn = dyn Fn(&str) -> (String, Vec<PickerEntry>);

/// A line of a list.
#[derive(Clone)]
pub struct PickerEntry {
    /// What it's called.
    pub label: String,
    /// What stands beside it while it's marked.
    pub preview: Vec<String>,
    activate: Rc<dyn Fn() -> Transition>,
}

impl PickerEntry {
    /// A line, what stands beside it, and what it does.
    pub fn new(
        text: impl Into<String>,
        told: Vec<String>,
        choose: impl Fn() -> Transition + 'static,
    ) -> Self {
        Self {
            label: text.into(),
            preview: told,
            activate: Rc::new(choose),
        }
    }

    /// Does what it does when it's chosen.
    pub(super) fn activate(&self) -> Transition {
        (self.activate)()
    }
}

/// A longer line can't have been meant; a large paste must not make the program slow.
const MAX_INPUT_LEN: usize = 1_000;

impl Picker {
    /// A list of which the first line is marked.
    pub fn new(title: impl Into<String>, entries: Vec<PickerEntry>) -> Self {
        Self {
            title: title.into(),
            entries,
            selected: 0,
            filter: None,
        }
    }

    /// A line to type, and below it what it could mean.
    pub fn filter(find: impl Fn(&str) -> (String, Vec<PickerEntry>) + 'static) -> Self {
        let mut list = Self::new("", Vec::new());
        list.filter = Some(Filter {
            input: Input::default(),
            find_entries: Rc::new(find),
        });
        list.refresh_entries();
        list
    }

    /// What is typed, if one types here.
    pub fn input(&self) -> Option<&Input> {
        self.filter.as_ref().map(|typed| &typed.input)
    }

    fn refresh_entries(&mut self) {
        let Some(Filter {
            input,
            find_entries: find,
        }) = &self.filter
        else {
            return;
        };
        (self.title, self.entries) = find(input.value());
        self.selected = 0;
    }

    /// Adds a text to the line that is typed; nothing happens in a list without one.
    pub(super) fn paste(&mut self, text: &str) {
        let Some(Filter { input, .. }) = &mut self.filter else {
            return;
        };
        let mut line = input.value().to_owned();
        for char in text.chars() {
            if !char.is_control() && line.len() < MAX_INPUT_LEN {
                line.push(char);
            }
        }
        *input = Input::new(line);
        self.refresh_entries();
    }

    /// Begins the line that is typed again.
    pub(super) fn clear_input(&mut self) {
        if let Some(typed) = &mut self.filter {
            typed.input.reset();
        }
    }

    fn select(&mut self, at: usize) -> Transition {
        self.selected = at;
        Transition::Stay
    }

    fn activate(&mut self, at: usize) -> Transition {
        self.selected = at;
        match self.entries.get(at) {
            Some(entry) => entry.activate(),
            None => Transition::Stay,
        }
    }
}

impl Keymap for Picker {
    fn commands(&self) -> Vec<KeyBinding<Self>> {
        let at = self.selected;
        let count = self.entries.len();
        let is_typed = self.filter.is_some();
        let (choose, close) = if is_typed {
            ("enter", "esc")
        } else {
            ("space", "q")
        };
        let mut all = Vec::new();
        if count > 0 {
            all.push(key(choose, "choose", move |list: &mut Self| {
                list.activate(at)
            }));
        }
        all.extend(arrows("mark", Some(at), count, Self::select));
        if !is_typed {
            all.extend(digits("choose", count, Self::activate));
            all.extend(everywhere());
        }
        all.push(closes(close, "close", LayerMsg::Closed));
        all.push(closes("page down", "close", LayerMsg::Closed));
        all.push(closes("page up", "close", LayerMsg::WentBack));
        all
    }

    fn take(&mut self, value: LayerMsg) -> Transition {
        match value {
            LayerMsg::RowClicked(at, _) => self.activate(at),
            LayerMsg::Closed | LayerMsg::WentBack => Transition::Stay,
            // What was chosen in a list above is for the layer below.
            value => Transition::Close(value),
        }
    }

    fn type_key(&mut self, pressed: &str) -> bool {
        let Some(Filter { input, .. }) = &mut self.filter else {
            return false;
        };
        let mut chars = pressed.chars();
        let has_room = input.value().len() < MAX_INPUT_LEN;
        let request = match (pressed, chars.next(), chars.next()) {
            ("space", ..) if has_room => InputRequest::InsertChar(' '),
            (_, Some(char), None) if has_room => InputRequest::InsertChar(char),
            ("backspace", ..) => InputRequest::DeletePrevChar,
            ("delete", ..) => InputRequest::DeleteNextChar,
            ("left", ..) => InputRequest::GoToPrevChar,
            ("right", ..) => InputRequest::GoToNextChar,
            ("home", ..) => InputRequest::GoToStart,
            ("end", ..) => InputRequest::GoToEnd,
            _ => return false,
        };
        let before = input.value().to_owned();
        input.handle(request);
        if input.value() != before {
            self.refresh_entries();
        }
        true
    }
}
