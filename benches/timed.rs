//! Time and memory for 30 virtual seconds of timed mode: `cargo bench --bench timed`.
//!
//! Invariants are checked after every step. The target for `headless` with the default setup is
//! 50 ms. `recorded` keeps every step in a run tree, as the sandbox does.

#![allow(clippy::expect_used, missing_docs)]

use std::time::Duration;

use paxoscope::protocol::OnDuplicateRequest;
use paxoscope::sim::{BackOff, Setup, Simulation, State, TimingSettings};
use paxoscope::timeline::{RunTree, next_timed_action};

#[global_allocator]
static ALLOCATOR: divan::AllocProfiler = divan::AllocProfiler::system();

const END: Duration = Duration::from_secs(30);

fn main() {
    divan::main();
}

#[derive(Clone, Copy, Debug)]
enum Case {
    /// The sandbox's cluster: two leaders with a fixed timeout, and two clients.
    Default,
    /// Three leaders that retry at once, and one client.
    Duel,
}

impl Case {
    fn parameters(self) -> (Setup, TimingSettings) {
        let mut setup = Setup::default();
        let mut settings = TimingSettings::default();
        setup.options.duplicate_request = OnDuplicateRequest::Answer;
        match self {
            Self::Default => setup.cluster.clients = 2,
            Self::Duel => {
                setup.cluster.leaders = 3;
                settings.back_off = BackOff::AtOnce;
            }
        }
        (setup, settings)
    }
}

#[divan::bench(args = [Case::Default, Case::Duel], sample_count = 10)]
fn headless(case: Case) -> Simulation {
    let (setup, settings) = case.parameters();
    let state = State::new(&setup).expect("the setup is valid");
    let mut simulation = Simulation::new(state, settings).expect("the settings are valid");
    simulation.run_until(END).expect("the run is short");
    simulation
}

#[divan::bench(args = [Case::Default, Case::Duel], sample_count = 3)]
fn recorded(case: Case) -> RunTree {
    let (setup, settings) = case.parameters();
    let mut run = RunTree::new(setup).expect("the setup is valid");
    run.set_timing(Some(settings))
        .expect("the settings are valid");
    while let Some((time, action)) = next_timed_action(&run)
        && time <= END
    {
        run.apply_at_time(time, action).expect("the run is short");
    }
    run
}
