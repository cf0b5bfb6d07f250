//! The buttons that stand in for the keyboard on a touch screen.

use paxoscope::app::{
    App, Command, KeyAvailability, KeyGroup, KeyHint, Menu, Move, PanelSize, Session,
};

/// Returns the buttons of the toolbar and those of its overflow menu.
///
/// The toolbar always begins with "back" and ends with the primary action.
pub(crate) fn buttons(app: &App) -> (Vec<String>, Vec<String>) {
    let mut hints = hints(app);
    let primary = take(&mut hints, &[Move::Step.into(), Move::Confirm.into()])
        .or_else(|| take(&mut hints, &[Command::Cancel]));
    let mut toolbar = vec![back_button(app)];
    let is_interactive = app.session().is_some_and(Session::is_interactive);
    if is_interactive {
        let frequent = [Command::Autoplay, Menu::Faults.into(), Move::Hint.into()];
        while let Some(hint) = take(&mut hints, &frequent) {
            toolbar.push(button(&hint, ""));
        }
    }
    let placeholder = |label| format!(r#"<button class="primary" disabled>{label}</button>"#);
    toolbar.push(match primary {
        Some(hint) => button(&hint, "primary"),
        None if is_interactive => placeholder("tap a message"),
        None => placeholder("tap an answer"),
    });
    let menu = hints.iter().map(|hint| button(hint, "")).collect();
    (toolbar, menu)
}

/// Returns a hint for each key that needs a button of its own.
fn hints(app: &App) -> Vec<KeyHint> {
    let mut hints = app.key_hints();
    // Messages and rows are tapped directly.
    hints.retain(|hint| {
        hint.key_sent_on_click().is_some() && hint.availability != KeyAvailability::Irrelevant
    });
    // The toolbar has a back button of its own.
    take(&mut hints, &[Move::Back.into()]);
    if take(&mut hints, &[Command::Faster]).is_some() {
        hints.extend([Command::Faster, Command::Slower].map(KeyHint::new));
    }
    let is_free_play = app
        .session()
        .is_some_and(|session| session.guide().is_none());
    if is_free_play && app.overlay().is_none() {
        // The fault menu lists these.
        hints.retain(|hint| {
            hint.command
                .binding()
                .is_none_or(|binding| !KeyGroup::FAULTS.contains(&binding.group))
        });
        for command in [Menu::Faults.into(), Command::NextPanel] {
            if hints.iter().all(|hint| hint.command != command) {
                hints.push(KeyHint::new(command));
            }
        }
    }
    hints
}

/// Removes and returns the first hint for any of `commands`.
fn take(hints: &mut Vec<KeyHint>, commands: &[Command]) -> Option<KeyHint> {
    let index = hints
        .iter()
        .position(|hint| commands.contains(&hint.command));
    index.map(|index| hints.remove(index))
}

/// Returns the button that closes a menu or panel if one is open, and otherwise steps back.
fn back_button(app: &App) -> String {
    let command = match app.session() {
        _ if app.overlay().is_some() => Command::Cancel,
        None => return r#"<button aria-label="back" disabled>←</button>"#.to_owned(),
        _ if app.panel_state().size != PanelSize::Automatic => Command::Cancel,
        Some(_) => Move::Retreat.into(),
    };
    let key = KeyHint::new(command).key;
    format!(r#"<button aria-label="back" data-key="{key}">←</button>"#)
}

fn button(hint: &KeyHint, class: &str) -> String {
    let name = hint.key.to_string();
    let key = html_escape::encode_double_quoted_attribute(&name);
    let label = html_escape::encode_text(&hint.label);
    // An unavailable button still works: like its key, it tells the user why it is unavailable.
    let dim = match hint.availability {
        KeyAvailability::Available => "",
        KeyAvailability::Unavailable | KeyAvailability::Irrelevant => " dim",
    };
    format!(r#"<button class="{class}{dim}" data-key="{key}">{label}</button>"#)
}
