//! The rows of the key bar of a run, each with its most important keys first.

use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::check_intent_available;
use crate::app::view_model::RunViewModel;

pub(super) fn playback_key_hints(model: &RunViewModel<'_>, is_playing: bool) -> Vec<KeyHint> {
    let mut hints = vec![
        KeyHint::new(Intent::Step).available_if(model.next_action().is_some()),
        KeyHint::new(Intent::Back).available_if(model.run.step_number() > 0),
        autoplay_hint(is_playing),
    ];
    if is_playing {
        hints.push(KeyHint {
            keys: "+/-".to_owned(),
            ..KeyHint::labeled(Intent::Faster, "speed")
        });
    }
    if model.run.clock().is_some() {
        hints.push(KeyHint::labeled(Intent::Timed, "untimed"));
        hints.extend(
            [
                Intent::BackOff,
                Intent::Options,
                Intent::Reset,
                Intent::Submit,
            ]
            .map(KeyHint::new),
        );
    } else {
        hints.extend(
            [
                Intent::Submit,
                Intent::Reset,
                Intent::Options,
                Intent::Timed,
            ]
            .map(KeyHint::new),
        );
    }
    let others = [
        Intent::Digit(1),
        Intent::Jump,
        Intent::CommandLine,
        Intent::Faq,
        Intent::OnNode(NodeOperation::Inspect),
        Intent::Help,
    ];
    hints.extend(others.map(KeyHint::new));
    hints
}

pub(super) fn fault_key_hints(model: &RunViewModel<'_>, quit: KeyHint) -> Vec<KeyHint> {
    let dimmable =
        |intent| KeyHint::new(intent).available_if(check_intent_available(intent, model).is_ok());
    vec![
        KeyHint::new(Intent::FaultMenu),
        dimmable(Intent::OnNode(NodeOperation::Crash)),
        hint_relevant_if_available(Intent::OnNode(NodeOperation::Restart), model),
        dimmable(Intent::OnNode(NodeOperation::Preempt)),
        KeyHint::new(Intent::Partition),
        hint_relevant_if_available(Intent::Heal, model),
        dimmable(Intent::OnMessage(MessageOperation::Drop)),
        dimmable(Intent::OnNode(NodeOperation::Elect)),
        dimmable(Intent::OnMessage(MessageOperation::Duplicate)),
        dimmable(Intent::OnMessage(MessageOperation::CutLink)),
        dimmable(Intent::OnNode(NodeOperation::WipeDisk)),
        KeyHint::new(Intent::BugMenu),
        quit,
    ]
}

pub(super) fn demo_key_hints(model: &RunViewModel<'_>, is_playing: bool) -> Vec<KeyHint> {
    let step = model.next_action().map_or("done", |_| "step");
    vec![
        KeyHint::labeled(Intent::Step, step),
        KeyHint::new(Intent::Back),
        autoplay_hint(is_playing),
        hint_relevant_if_available(Intent::ReplayWithoutBug, model),
        KeyHint::new(Intent::FaultMenu),
        KeyHint::new(Intent::NextPanel),
        KeyHint::new(Intent::Help),
        KeyHint::labeled(Intent::Quit, "return"),
    ]
}

fn autoplay_hint(is_playing: bool) -> KeyHint {
    if is_playing {
        KeyHint::labeled(Intent::Autoplay, "pause")
    } else {
        KeyHint::new(Intent::Autoplay)
    }
}

/// Returns a hint that a narrow key bar may drop while its intent is unavailable.
fn hint_relevant_if_available(intent: Intent, model: &RunViewModel<'_>) -> KeyHint {
    KeyHint::new(intent).relevant_if(check_intent_available(intent, model).is_ok())
}
