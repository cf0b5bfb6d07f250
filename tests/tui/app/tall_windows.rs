//! Making a window taller never removes a grid from free play.

use paxoscope::tui::app::Session;

use super::several_commands::slots_of_log_grid;
use crate::common::screen::Tui;
use crate::tui::fixtures::{after_keys, cluster, slide};

#[test]
fn taller_window_has_every_grid_of_a_shorter_one() {
    let sandbox = |acceptors, leaders| Tui::sandbox(cluster(acceptors, leaders, 2));
    let runs = [
        after_keys(sandbox(3, 2), "> > >"),
        after_keys(sandbox(5, 2), "> > >"),
        after_keys(sandbox(3, 3), "> > >"),
        after_keys(sandbox(5, 3), "> > > > > c L 0 > >"),
        after_keys(Tui::of(Session::default_sandbox()), "> > > n L 0 A 0 enter >"),
        after_keys(slide(36, 1), "c L 0 >"),
    ];
    let mut screens_with_grids = 0;
    for (index, mut tui) in runs.into_iter().enumerate() {
        // Each run gets different widths, so that together they cover almost all of them.
        let widths = (80..=240).skip(index).step_by(7).chain([95, 160, 240]);
        for width in crate::sample_in_debug_build(widths) {
            let mut earlier = [false; 2];
            for height in 24..=70 {
                let screen = tui.resize(width, height).text();
                let has_votes = screen.contains(": accepted by") || screen.contains("Reported in");
                let grids = [slots_of_log_grid(&screen).is_some(), has_votes];
                let keeps_grids = grids.iter().zip(earlier).all(|(now, earlier)| *now || !earlier);
                assert!(keeps_grids, "{width}x{height}:\n{screen}");
                screens_with_grids += usize::from(grids == [true; 2]);
                earlier = grids;
            }
        }
    }
    assert!(screens_with_grids > 500, "{screens_with_grids}");
}
