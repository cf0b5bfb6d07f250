//! Elects a leader, and checks the state of the cluster afterward.

use std::error::Error;

use paxoscope::engine::sim::{Setup, State};
use paxoscope::engine::syntax::parse_actions;

fn main() -> Result<(), Box<dyn Error>> {
    // The default cluster has three acceptors and two leaders.
    let mut state = State::new(&Setup::default())?;

    // L0 starts an election, and two of the acceptors promise its ballot.
    for action in parse_actions("elect L0; phase1 L0 A0 A1", &state.world)? {
        state.apply(&action)?;
    }

    assert!(state.world.leaders()[0].state.active);
    assert!(state.monitor.violations().is_empty());
    Ok(())
}
