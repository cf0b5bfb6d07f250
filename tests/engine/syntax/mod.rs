//! Tests of the action language and the file formats.

use paxoscope::engine::sim::World;
use paxoscope::engine::syntax::{Scenario, parse_actions};

mod actions;
mod format_reference;
mod fuzz;
mod predicates;
mod ron_files;
mod scenarios;
mod scripts;
mod textbook_examples;

/// Returns the world after all actions of the scenario `text`.
fn world_after(text: &str) -> World {
    let scenario = Scenario::parse("test.ron", text).unwrap();
    let mut world = World::new(&scenario.setup().unwrap()).unwrap();
    for line in &scenario.actions {
        apply(&mut world, line);
    }
    world
}

#[track_caller]
fn apply(world: &mut World, script: &str) {
    for action in parse_actions(script, world).unwrap() {
        world.apply(&action).unwrap();
    }
}

/// Returns a world with many kinds of message in flight: A0 has accepted L0's command and then
/// promised L1's ballot, and A1 has rejected L0's `p2a`.
fn busy_world() -> World {
    world_after(
        r#"(format: 1, actions: ["propose L0 1 put k1 v1",
            "elect L0", "deliver L0>A0", "deliver L0>A1", "deliver A0>L0", "deliver A1>L0",
            "elect L1", "deliver L0>A0 p2a", "deliver L1>A0 p1a",
            "deliver L1>A1 p1a", "deliver L0>A1 p2a", "submit C0 put k2 v2", "deliver C0>R0",
        ])"#,
    )
}
