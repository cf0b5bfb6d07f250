//! Keys: each layer lists what it can do now, and nothing else works there.

use super::{App, Layer, LayerMsg, Transition};

/// A key, what it does now in a few words, and how. Without words it belongs to the one before: `↑↓`.
pub(super) struct KeyBinding<L> {
    key: &'static str,
    label: String,
    run: Box<dyn FnOnce(&mut L) -> Transition>,
}

pub(super) fn key<L>(
    key: &'static str,
    label: impl Into<String>,
    run: impl FnOnce(&mut L) -> Transition + 'static,
) -> KeyBinding<L> {
    KeyBinding {
        key,
        label: label.into(),
        run: Box::new(run),
    }
}

/// A key that closes the layer, and leaves this for the one below.
pub(super) fn closes<L>(
    name: &'static str,
    label: impl Into<String>,
    value: LayerMsg,
) -> KeyBinding<L> {
    key(name, label, |_| Transition::Close(value))
}

pub(super) const DIGITS: [&str; 9] = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];

/// What a layer can do.
pub(super) trait Keymap: Sized + 'static {
    /// All that can be done here, the most important first.
    fn commands(&self) -> Vec<KeyBinding<Self>>;

    /// Takes what a click gives it, or the layer above when it closes.
    fn take(&mut self, value: LayerMsg) -> Transition;

    /// A key that isn't listed: only where one types it means something.
    fn type_key(&mut self, _: &str) -> bool {
        false
    }

    /// Does what a key does here.
    fn press_key(&mut self, pressed: &str) -> Transition {
        let mut commands = self.commands();
        if let Some(at) = place_of(&commands, pressed) {
            return (commands.swap_remove(at).run)(self);
        }
        if self.type_key(pressed) {
            return Transition::Stay;
        }
        let why = format!("{} does nothing here.", sign(pressed));
        match first_of(&commands) {
            Some(first) => Transition::Notify(format!("{why} {first}.")),
            None => Transition::Notify(why),
        }
    }
}

/// The first command that says what it does, with the digits that do the same: "1-3 deliver".
fn first_of<L>(commands: &[KeyBinding<L>]) -> Option<String> {
    let at = commands
        .iter()
        .position(|command| !command.label.is_empty())?;
    let first = &commands[at];
    let mut keys = sign(first.key).to_owned();
    if DIGITS.contains(&first.key) {
        for command in &commands[at + 1..] {
            if !command.label.is_empty() || !DIGITS.contains(&command.key) {
                break;
            }
            keys += command.key;
        }
        keys = one_of(&keys);
    }
    Some(format!("{keys} {}", first.label))
}

/// Which of the commands belongs to this key. A lecturer's clicker has two keys: where they have no command of their own, they do
/// what `space` and `←` do.
fn place_of<L>(commands: &[KeyBinding<L>], pressed: &str) -> Option<usize> {
    let place = |pressed: &str| {
        commands
            .iter()
            .position(|command| is_same(command.key, pressed))
    };
    match pressed {
        "page down" => place(pressed).or(place("space")),
        "page up" => place(pressed).or(place("left")),
        _ => place(pressed),
    }
}

/// Whether the key that was pressed does what this one does.
fn is_same(key: &str, pressed: &str) -> bool {
    key == pressed || [("space", "enter"), ("q", "esc"), ("b", ".")].contains(&(key, pressed))
}

/// What can be done wherever one doesn't type.
pub(super) fn everywhere<L>() -> [KeyBinding<L>; 3] {
    [
        key("f", "what if…?", |_| Transition::UpdateApp(App::open_faq)),
        key("?", "help", |_| Transition::UpdateApp(App::open_help)),
        key("b", "black screen", |_| {
            Transition::UpdateApp(App::blank_screen)
        }),
    ]
}

/// Lists the pages of a lesson.
pub(super) fn goes_to_a_page<L>() -> KeyBinding<L> {
    key("J", "go to a page", |_| {
        Transition::UpdateApp(App::open_page_picker)
    })
}

/// `↑` and `↓`: the line before and after this one, in a circle.
pub(super) fn arrows<L: 'static>(
    label: &str,
    at: Option<usize>,
    count: usize,
    choose: impl Fn(&mut L, usize) -> Transition + Copy + 'static,
) -> Vec<KeyBinding<L>> {
    let Some(last) = count.checked_sub(1) else {
        return Vec::new();
    };
    let above = match at {
        None | Some(0) => last,
        Some(at) => at - 1,
    };
    let below = match at {
        Some(at) if at < last => at + 1,
        _ => 0,
    };
    vec![
        key("up", label, move |layer| choose(layer, above)),
        key("down", "", move |layer| choose(layer, below)),
    ]
}

/// `1` to `9`: the first lines of a list.
pub(super) fn digits<L: 'static>(
    label: &str,
    count: usize,
    choose: impl Fn(&mut L, usize) -> Transition + Copy + 'static,
) -> impl Iterator<Item = KeyBinding<L>> {
    let keys = DIGITS.into_iter().enumerate().take(count);
    keys.map(move |(at, digit)| {
        key(digit, if at == 0 { label } else { "" }, move |layer| {
            choose(layer, at)
        })
    })
}

/// Keys that do the same, as the screen shows them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyLabel {
    /// How they look: `space`, `↑↓`, `1-4`.
    pub keys: String,
    /// The last of them, by its name; `None` if one must choose.
    pub name: Option<String>,
    /// What they do now.
    pub label: String,
}

impl Layer {
    /// All its keys, the most important first.
    pub fn keys(&self) -> Vec<KeyLabel> {
        let mut shown: Vec<KeyLabel> = Vec::new();
        // Whoever reads one example knows them all. A task may need it.
        let after_example = match self {
            Self::Run(play) if play.solving().is_some() => "h",
            _ => "w",
        };
        for (key, label) in self.commands() {
            match shown.last_mut() {
                // It's there for whoever presses it.
                None if label.is_empty() => {}
                Some(_) if label.is_empty() && (key == "esc" || key.starts_with("page")) => {}
                Some(first) if label.is_empty() => {
                    let is_digit = DIGITS.contains(&key);
                    first.keys.push_str(sign(key));
                    first.name = Some(key.to_owned()).filter(|_| !is_digit);
                }
                _ => {
                    shown.extend(self.example().filter(|_| key == after_example));
                    shown.push(KeyLabel {
                        keys: sign(key).to_owned(),
                        name: Some(key.to_owned()),
                        label,
                    });
                }
            }
        }
        for key in &mut shown {
            let is_choice = key.keys.len() > 1 && key.name.is_none();
            if is_choice {
                key.keys = one_of(&key.keys);
            }
        }
        shown
    }

    fn commands(&self) -> Vec<(&'static str, String)> {
        fn labels<L: Keymap>(layer: &L) -> Vec<(&'static str, String)> {
            let mut labels = Vec::new();
            for command in layer.commands() {
                labels.push((command.key, command.label));
            }
            labels
        }
        each!(self, layer => labels(layer))
    }

    pub(super) fn press(&mut self, key: &str) -> Transition {
        each!(self, layer => layer.press_key(key))
    }

    pub(super) fn take(&mut self, value: LayerMsg) -> Transition {
        each!(self, layer => layer.take(value))
    }
}

/// Does the same with whatever layer it is.
macro_rules! each {
    ($layer:expr, $one:ident => $do:expr) => {
        match $layer {
            Layer::Home($one) => $do,
            Layer::Lesson($one) => $do,
            Layer::Run($one) => $do,
            Layer::BuildPaxos($one) => $do,
            Layer::Exam($one) => $do,
            Layer::Picker($one) => $do,
            Layer::TextViewer($one) => $do,
            Layer::Search($one) => $do,
            Layer::StudentTest($one) => $do,
        }
    };
}
use each;

/// `1245` is no key: it's `1,2,4,5`, and `12357` is `1-3,5,7`.
pub fn one_of(keys: &str) -> String {
    let digits = DIGITS.concat();
    let mut parts: Vec<String> = Vec::new();
    for key in keys.chars() {
        if let Some(last) = parts.last_mut() {
            let longer = format!("{last}{key}");
            if digits.contains(&longer) {
                *last = longer;
                continue;
            }
        }
        parts.push(key.to_string());
    }
    for part in &mut parts {
        if part.len() > 2 {
            part.replace_range(1..part.len() - 1, "-");
        } else if part.len() == 2 {
            part.insert(1, ',');
        }
    }
    parts.join(",")
}

/// How a key looks on the screen.
fn sign(key: &str) -> &str {
    match key {
        "left" => "←",
        "right" => "→",
        "up" => "↑",
        "down" => "↓",
        key => key,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::shortcuts::is_first_key;
    use crate::app::{HomeScreen, Settings};

    /// The second of two would never do anything.
    #[test]
    fn no_layer_has_a_key_twice() {
        let mut app = App::new(HomeScreen::new(Vec::new(), Vec::new()), Settings::default());
        for lesson in app.home().all_lessons().cloned().collect::<Vec<_>>() {
            let open = app.home().open_lesson(&lesson).unwrap();
            app.open_layer(Layer::Lesson(open));
            for key in [
                "w",
                "esc",
                "page down",
                "page down",
                "f",
                "esc",
                "e",
                "?",
                "q",
                "q",
                "page down",
                "page down",
            ] {
                let mut keys: Vec<_> = app
                    .top_layer()
                    .commands()
                    .into_iter()
                    .map(|(key, _)| key)
                    .collect();
                let count = keys.len();
                keys.sort_unstable();
                keys.dedup();
                assert_eq!(keys.len(), count, "{}: {keys:?}", app.top_layer().title());
                let is_free =
                    !app.top_layer().has_acts() || keys.iter().all(|key| !is_first_key(key));
                assert!(is_free, "{}: {keys:?}", app.top_layer().title());
                app.handle_key(key);
                app.tick(std::time::Duration::from_secs(1));
            }
            app.go_home();
        }
    }
}
