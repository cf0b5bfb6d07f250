//! Steps through the preemption of an active leader and narrates each step.
//!
//! Run it with `cargo run --example preemption --no-default-features`.

use std::error::Error;

use paxoscope::engine::narration::{ViewOptions, narrate_step};
use paxoscope::engine::protocol::Slot;
use paxoscope::engine::sim::{Setup, State};
use paxoscope::engine::syntax::{format_action, parse_actions};

/// Each stage has a heading and its actions, in the language that `paxoscope formats`
/// describes.
const STAGES: [(&str, &str); 5] = [
    ("L0 is elected", "elect L0; phase1 L0 A0 A1 A2"),
    (
        "L0 gets a command, and only A0 accepts it",
        "Put k1 v1; deliver C0>R0; deliver R0>L0; phase2 L0 A0",
    ),
    ("L1 is elected with a higher ballot and learns of A0's vote", "elect L1; phase1 L1 A0 A1"),
    ("A1 rejects L0's p2a, which preempts L0", "phase2 L0 A1"),
    ("L1 gets L0's command chosen", "phase2 L1 A0 A1"),
];

fn main() -> Result<(), Box<dyn Error>> {
    let view = ViewOptions::default();
    let mut state = State::new(&Setup::default())?;

    for (heading, script) in STAGES {
        println!("\n# {heading}");
        for action in parse_actions(script, &state.world)? {
            println!("{}", format_action(&action, &state.world));
            let step = state.step(action)?;
            println!("    {}", narrate_step(&view, &step));
            state = step.after;
        }
    }

    let leaders = state.world.leaders();
    assert!(!leaders[0].state.active && leaders[1].state.active);
    assert_eq!(state.history().chosen_commands_in_slot(Slot(1)).count(), 1);
    Ok(())
}
