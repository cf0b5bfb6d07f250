//! The buttons that stand in for the keyboard on a touch screen.

use paxoscope::app::{App, Intent, KeyAvailability, KeyGroup, KeyHint, PanelSize, Screen};

use crate::html::escape;

/// Returns the buttons of the toolbar and those of its overflow menu.
///
/// The toolbar always begins with "back" and ends with the primary action.
pub(crate) fn buttons(app: &App) -> (Vec<String>, Vec<String>) {
    let mut hints = hints(app);
    let primary = take(&mut hints, &[Intent::Step, Intent::Confirm])
        .or_else(|| take(&mut hints, &[Intent::Cancel]));
    let mut toolbar = vec![back_button(app)];
    if matches!(
        app.top_screen(),
        Screen::Sandbox(_) | Screen::Scratch(_) | Screen::Demo(_) | Screen::Task(_)
    ) {
        while let Some(hint) = take(&mut hints, &[Intent::Autoplay, Intent::FaultMenu]) {
            toolbar.push(button(&hint, ""));
        }
    }
    let placeholder = |label| format!(r#"<button class="primary" disabled>{label}</button>"#);
    toolbar.push(match (primary, app.top_screen()) {
        (Some(hint), _) => button(&hint, "primary"),
        (None, Screen::Sandbox(_) | Screen::Scratch(_) | Screen::Demo(_) | Screen::Task(_)) => {
            placeholder("tap a message")
        }
        (None, _) => placeholder("tap an answer"),
    });
    let menu = hints.iter().map(|hint| button(hint, "")).collect();
    (toolbar, menu)
}

/// Returns a hint for each key that needs a button of its own.
fn hints(app: &App) -> Vec<KeyHint> {
    let mut hints = app.key_hints().concat();
    // Messages and rows are tapped directly.
    hints.retain(|hint| {
        hint.key_sent_on_click().is_some() && hint.availability != KeyAvailability::Irrelevant
    });
    // The toolbar has a back button of its own.
    take(&mut hints, &[Intent::Back]);
    if take(&mut hints, &[Intent::Faster]).is_some() {
        hints.extend([Intent::Faster, Intent::Slower].map(KeyHint::new));
    }
    let is_free_play = matches!(app.top_screen(), Screen::Sandbox(_) | Screen::Scratch(_));
    if is_free_play && app.overlay().is_none() {
        // The fault menu lists these.
        hints.retain(|hint| !KeyGroup::FAULTS.contains(&hint.intent.binding().group));
        for intent in [Intent::FaultMenu, Intent::NextPanel] {
            if hints.iter().all(|hint| hint.intent != intent) {
                hints.push(KeyHint::new(intent));
            }
        }
    }
    hints
}

/// Removes and returns the first hint for any of `intents`.
fn take(hints: &mut Vec<KeyHint>, intents: &[Intent]) -> Option<KeyHint> {
    let index = hints.iter().position(|hint| intents.contains(&hint.intent));
    index.map(|index| hints.remove(index))
}

/// Returns the button that closes a menu or panel if one is open, and otherwise steps back.
fn back_button(app: &App) -> String {
    let intent = match app.top_screen() {
        _ if app.overlay().is_some() => Intent::Cancel,
        Screen::Home(_) => return r#"<button aria-label="back" disabled>←</button>"#.to_owned(),
        _ if app.panel_state().size != PanelSize::Automatic => Intent::Cancel,
        _ => Intent::Retreat,
    };
    let key = intent.binding().key;
    format!(r#"<button aria-label="back" data-key="{key}">←</button>"#)
}

fn button(hint: &KeyHint, class: &str) -> String {
    let key = escape(&hint.intent.binding().key.to_string());
    let label = escape(&hint.label);
    // An unavailable button still works: like its key, it tells the user why it is unavailable.
    let dim = match hint.availability {
        KeyAvailability::Available => "",
        KeyAvailability::Unavailable | KeyAvailability::Irrelevant => " dim",
    };
    format!(r#"<button class="{class}{dim}" data-key="{key}">{label}</button>"#)
}
