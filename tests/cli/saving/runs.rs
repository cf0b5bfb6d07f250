//! Saved runs: how they are listed and resumed, and how several windows share them.

use std::collections::BTreeSet;
use std::fs;

use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::syntax::Scenario;
use tempfile::tempdir;

use super::window::{Window, first_run_file, load_run, saved_branches};
use crate::scaled_case_count;

/// Sends a random input. Updates `captions`, which holds the captions that have been typed and not
/// yet replaced.
fn act_at_random(window: &mut Window, rng: &mut Rng, captions: &mut BTreeSet<String>) {
    let word: String = (0..10).map(|_| char::from(b'a' + rng.next_below(26) as u8)).collect();
    match rng.next_below(12) {
        0..=3 => {
            // Stepping back from the third page leads to the tasks, which refuse a caption.
            while window.send(&["esc"]).contains("sign skip") {
                window.send(&[">"]);
            }
            let old = window.caption().map(str::to_owned);
            window.send(&[&format!("C {word}")]);
            assert_eq!(window.caption(), Some(word.as_str()), "{}", window.screen);
            captions.remove(&old.unwrap_or_default());
            captions.insert(word);
        }
        4 => {
            if window.send(&["S mine"]).contains("already exists") {
                window.send(&["down", "enter"]);
            }
        }
        5 if !captions.is_empty() => {
            window.open_saved_runs();
            window.send(&vec!["down"; rng.next_below(5)]);
            window.send(&["enter"]);
        }
        6 | 7 if window.screen.contains("q back") => _ = window.send(&["q"]),
        _ => {
            let lines = ["c A0", "c A1", "r A0", "e L1", "left", "page-down", "z"];
            let line = *rng.pick(&lines).unwrap();
            // Page Down closes an experiment that has no next step. An experiment that was opened
            // from the saved runs has no lesson page to return to. In that case, open a saved run
            // again.
            if window.send(&[line]).contains("Saved runs: ") {
                assert_eq!(line, "page-down", "{}", window.screen);
                window.open_saved_runs();
                window.send(&["enter"]);
            }
        }
    }
}

#[test]
fn every_caption_can_be_reached_from_saved_runs() {
    for seed in crate::seeds(scaled_case_count(2)) {
        let dir = tempdir().unwrap();
        let open = |kind| match kind {
            0 => Window::open(dir.path(), &["sandbox"]),
            _ => Window::open(dir.path(), &["lesson", "own.ron/3"]),
        };
        let mut windows = vec![open(0), open(1)];
        let mut rng = Rng::new(seed);
        let mut captions = BTreeSet::new();
        for _ in 0..150 {
            if rng.next_below(12) == 0 {
                windows.remove(rng.next_below(2));
                windows.push(open(rng.next_below(4)));
            }
            act_at_random(&mut windows[rng.next_below(2)], &mut rng, &mut captions);
        }
        assert!(captions.len() > 15, "seed {seed}: {captions:?}");

        // Check with two windows: one that stayed open while the other was saving, and one that is
        // newly opened.
        windows[1] = Window::open(dir.path(), &[]);
        for (index, caption) in captions.iter().enumerate() {
            let window = &mut windows[index % 2];
            window.open_saved_runs();
            window.send(&[caption, &format!("S found-{index}")]);
            let run = fs::read_to_string(dir.path().join(format!("found-{index}.ron")));
            assert!(run.unwrap().contains(caption), "seed {seed}: {caption}");
        }
    }
}

#[test]
fn captioned_run_is_listed_first_and_resumed_after_many_experiments() {
    let dir = tempdir().unwrap();
    Window::open(dir.path(), &["sandbox"]).send(&["C keep me"]);
    let mut lecture = Window::open(dir.path(), &["lesson", "own.ron/3"]);
    for _ in 0..25 {
        lecture.send(&["c A0", "q"]);
    }
    let mut window = Window::open(dir.path(), &[]);
    assert_eq!(window.open_saved_runs().matches("on own/3").count(), 25);
    window.send(&["enter"]);
    assert_eq!(window.caption(), Some("keep me"));

    drop(window);
    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["q", "enter"]);
    assert_eq!(window.caption(), Some("keep me"));
}

/// Two windows take turns at random, and are occasionally killed and reopened.
#[test]
fn two_windows_that_open_the_same_run_lose_no_steps() {
    for seed in crate::seeds(scaled_case_count(3)) {
        let dir = tempdir().unwrap();
        let mut rng = Rng::new(seed);
        let mut first = Window::open(dir.path(), &["sandbox"]);
        first.send(&["space", "S shared"]);
        let mut windows = vec![first, Window::with_run(dir.path(), "shared")];
        let mut all_shown = Vec::new();
        for _ in 0..50 {
            if rng.next_below(10) == 0 {
                windows.remove(rng.next_below(2));
                windows.push(Window::with_run(dir.path(), "shared"));
            }
            let lines = ["space", "space", "space", "left", "right", "c L0", "r L0"];
            let file = dir.path().join("shared.ron");
            fs::remove_file(&file).unwrap();
            windows[rng.next_below(2)].send(&[rng.pick(&lines).unwrap(), "S shared"]);
            all_shown.push(load_run(&file).action_lines_after_step(0));
        }
        let saved = saved_branches(dir.path());
        for shown in all_shown {
            let is_saved = saved.iter().any(|branch| branch.starts_with(&shown));
            assert!(is_saved, "seed {seed}: {shown:?}");
        }
    }
}

#[test]
fn second_window_works_on_a_copy_until_the_first_one_leaves_the_run() {
    let dir = tempdir().unwrap();
    let mut first = Window::open(dir.path(), &["sandbox"]);
    first.send(&[":option bugs +amnesia", "S shared"]);
    let second = Window::with_run(dir.path(), "shared");
    assert!(second.screen.contains("working on a copy"));
    assert!(second.screen.contains("amnesia is still on"));

    first.go_home();
    first.send(&["down"]);
    let mut third = Window::with_run(dir.path(), "shared");
    assert!(!third.screen.contains("working on a copy"));
    third.send(&["space"]);
    assert_eq!(saved_branches(dir.path()).len(), 1);
}

#[test]
fn run_is_deleted_for_every_window_unless_one_has_it_open() {
    let dir = tempdir().unwrap();
    let mut first = Window::open(dir.path(), &["sandbox"]);
    first.send(&["c A0"]);
    let mut second = Window::open(dir.path(), &[]);
    let list = second.open_saved_runs();
    assert!(list.contains("A0 crashes") && list.contains(" s ago"), "{list}");
    assert!(second.send(&["delete", "y"]).contains("another window has it open"));

    first.go_home();
    second.open_saved_runs();
    assert!(second.send(&["delete", "y"]).contains("Deleted"));
    let files = fs::read_dir(dir.path().join("paxoscope/runs")).unwrap();
    assert_eq!(files.count(), 0);
    assert!(first.open_saved_runs().contains("no saved runs"));
}

#[test]
fn lock_file_is_removed_when_its_run_closes_or_after_its_window_was_killed() {
    let dir = tempdir().unwrap();
    let lock_count = || {
        fs::read_dir(dir.path().join("paxoscope/runs"))
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .filter(|path| path.extension().is_some_and(|extension| extension == "lock"))
            .count()
    };
    let mut window = Window::open(dir.path(), &["lesson", "own.ron/3"]);
    window.send(&["c A0", "q", "c A1"]);
    Window::open(dir.path(), &[]);
    assert_eq!(lock_count(), 1);

    drop(window);
    Window::open(dir.path(), &[]);
    assert_eq!(lock_count(), 0);
}

#[test]
fn runs_are_listed_by_the_time_in_their_files() {
    let dir = tempdir().unwrap();
    Window::open(dir.path(), &["sandbox"]).send(&["space"]);
    let saved = first_run_file(dir.path());
    let mut older = Scenario::parse("", &fs::read_to_string(&saved).unwrap()).unwrap();
    older.title = "Copied later".to_owned();
    older.autosave.as_mut().unwrap().time -= 60;
    fs::write(saved.with_file_name("older.ron"), older.to_ron()).unwrap();

    let mut window = Window::open(dir.path(), &[]);
    let list = window.open_saved_runs();
    let position = |title| list.find(title).unwrap();
    assert!(position("3 acceptors") < position("Copied later"), "{list}");
}

#[test]
fn new_run_is_the_one_that_the_next_launch_resumes() {
    // Nine resets lead to the tenth run, whose number has one more digit than the ninth run's.
    for resets in [1, 9] {
        let dir = tempdir().unwrap();
        let mut first = Window::open(dir.path(), &["sandbox"]);
        first.send(&["crash L0", "z"].repeat(resets));
        // Waiting closes the input, which ends the program.
        first.process.wait().unwrap();
        let mut second = Window::open(dir.path(), &[]);
        assert!(second.send(&["down"]).contains("resume at step 0"), "{}", second.screen);
    }
}
