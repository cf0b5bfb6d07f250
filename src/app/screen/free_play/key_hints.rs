//! The rows of the key bar in free play, each with its most important keys first.

use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::check_intent_available;
use crate::app::screen::autoplay::Autoplay;
use crate::app::view_model::RunViewModel;

pub(super) fn playback_key_hints(model: &RunViewModel<'_>, autoplay: &Autoplay) -> Vec<KeyHint> {
    let mut hints = vec![
        KeyHint::new(Intent::Step).available_if(model.next_action().is_some()),
        KeyHint::new(Intent::Back).available_if(model.run.step_number() > 0),
        autoplay.key_hint(),
    ];
    if autoplay.is_playing {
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

/// Returns a hint that a narrow key bar may drop while its intent is unavailable.
fn hint_relevant_if_available(intent: Intent, model: &RunViewModel<'_>) -> KeyHint {
    KeyHint::new(intent).relevant_if(check_intent_available(intent, model).is_ok())
}
