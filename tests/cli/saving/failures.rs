//! Work survives a save that fails, a data directory that is removed, and a file that is damaged.

use std::fs;
#[cfg(unix)]
use std::path::Path;
use std::time::UNIX_EPOCH;

use tempfile::tempdir;

use super::window::{PROGRESS_FILE, Window, first_run_file, saved_branches, solved_tasks};

#[cfg(unix)]
#[test]
fn failed_save_names_the_file_and_leaves_the_old_one_whole() {
    let dir = tempdir().unwrap();
    let mut window = Window::on_full_disk(dir.path(), &["sandbox"]);
    let error = window.send(&["S own.ron/x"]);
    assert!(error.contains("own.ron/x.ron: Not a directory"), "{error}");
    assert!(!error.contains(".part"), "{error}");

    let (file, old_run) = (dir.path().join("old.ron"), "Scenario(format: 1)");
    fs::write(&file, old_run).unwrap();
    let error = window.send(&["S old", "down", "enter"]);
    assert!(error.contains("old.ron: File too large"), "{error}");
    assert_eq!(fs::read_to_string(file).unwrap(), old_run);
}

/// A symbolic link to itself makes the folder unreadable. Permissions would not stop the root user.
#[cfg(unix)]
#[test]
fn run_in_an_unreadable_folder_is_not_reported_as_deleted() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["c A0"]);
    window.open_saved_runs();
    let (runs, moved) = (dir.path().join("paxoscope/runs"), dir.path().join("moved"));
    fs::rename(&runs, &moved).unwrap();
    std::os::unix::fs::symlink(&runs, &runs).unwrap();
    let reply = window.send(&["delete", "y"]);
    assert!(reply.contains("symbolic links") && !reply.contains("Deleted"), "{reply}");

    fs::remove_file(&runs).unwrap();
    fs::rename(&moved, &runs).unwrap();
    window.open_saved_runs();
    assert!(window.send(&["delete", "y"]).contains("Deleted"));
}

#[test]
fn run_that_could_not_be_written_reopens_and_is_saved_once_that_works_again() {
    let dir = tempdir().unwrap();
    let obstacle = dir.path().join("paxoscope");
    fs::write(&obstacle, "a file where the directory should be").unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    assert!(window.send(&["space"]).contains("Can't save"));
    let home = window.send(&["space", "q"]);
    assert!(home.contains("Saved runs: Can't save"), "{home}");
    assert!(window.send(&["enter"]).contains("step 2"));

    fs::remove_file(&obstacle).unwrap();
    assert!(!window.send(&["esc"]).contains("Not saved"));
    assert_eq!(saved_branches(dir.path())[0].len(), 2);
}

#[test]
fn new_run_does_not_call_the_earlier_one_saved_if_it_could_not_be_written() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    assert!(window.send(&["space", "z"]).contains("in Saved runs"));
    window.send(&["space", "z"]);
    let runs = dir.path().join("paxoscope/runs");
    fs::rename(&runs, dir.path().join("moved")).unwrap();
    fs::write(&runs, "a file where the directory should be").unwrap();

    assert!(window.send(&["space"]).contains("Can't save"));
    let notice = window.send(&["z"]);
    assert!(notice.contains("Some work is not saved"), "{notice}");
    let list = window.send(&["j"]);
    let count = |status: &str| list.lines().filter(|row| row.ends_with(status)).count();
    assert_eq!((count(": not saved"), count(" ago")), (1, 2), "{list}");
}

/// Renames the directory before removing it, because a running window may still be writing to it.
#[cfg(unix)]
fn remove_data_directory(dir: &Path) {
    let removed = dir.join("removed");
    fs::rename(dir.join("paxoscope"), &removed).unwrap();
    fs::remove_dir_all(removed).unwrap();
}

#[cfg(unix)]
#[test]
fn saving_goes_on_after_the_data_directory_is_removed() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["space"]);
    remove_data_directory(dir.path());
    assert!(!window.send(&["space", "S shared", "esc"]).contains("Not saved"));
    assert_eq!(saved_branches(dir.path())[0].len(), 2);

    let second = Window::with_run(dir.path(), "shared");
    assert!(second.screen.contains("working on a copy"));
}

#[cfg(unix)]
#[test]
fn closed_run_keeps_its_lock_while_its_write_is_pending() {
    let dir = tempdir().unwrap();
    let mut window = Window::on_full_disk(dir.path(), &["sandbox"]);
    window.send(&["c A0"]);
    let lock = fs::read_dir(dir.path().join("paxoscope/runs"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .find(|path| path.extension().is_some_and(|extension| extension == "lock"));
    // Keep the original lock file open. The program would take the lock again on each retry, so
    // only the original file can show that the lock was never released.
    let lock = fs::File::open(lock.unwrap()).unwrap();
    window.go_home();
    assert!(matches!(lock.try_lock(), Err(fs::TryLockError::WouldBlock)));
}

#[test]
fn unparsable_files_are_backed_up_and_never_overwritten() {
    let dir = tempdir().unwrap();
    let file = dir.path().join(PROGRESS_FILE);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    for contents in ["first version", "second version"] {
        fs::write(&file, contents).unwrap();
        let mut window = Window::open(dir.path(), &["lesson", "own.ron"]);
        assert!(window.screen.contains("lesson-own.old"), "{}", window.screen);
        window.send(&["deliver L0>A0"]);
        assert_eq!(solved_tasks(dir.path()), ["First"]);
    }
    let backup = |extension| fs::read_to_string(file.with_extension(extension)).unwrap();
    assert_eq!(backup("old"), "first version");
    assert_eq!(backup("old2"), "second version");
}

/// The file is made unreadable by a symlink to itself, because root would ignore permissions.
#[cfg(unix)]
#[test]
fn progress_that_could_not_be_read_at_startup_is_not_replaced() {
    let dir = tempdir().unwrap();
    Window::open(dir.path(), &["lesson", "own.ron"]).send(&["deliver L0>A0"]);
    let (file, hidden) = (dir.path().join(PROGRESS_FILE), dir.path().join("hidden"));
    fs::rename(&file, &hidden).unwrap();
    std::os::unix::fs::symlink(&file, &file).unwrap();
    let mut window = Window::open(dir.path(), &["lesson", "own.ron/2"]);
    assert!(window.send(&["deliver L0>A1", "esc"]).contains("Not saved"));

    fs::rename(&hidden, &file).unwrap();
    assert!(!window.send(&["space", "esc"]).contains("Not saved"));
    assert_eq!(solved_tasks(dir.path()), ["First", "Second"]);
    assert!(window.send(&["end"]).contains("2 solved"), "{}", window.screen);
}

#[cfg(unix)]
#[test]
fn open_work_is_written_again_if_the_data_directory_is_removed() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["lesson", "own.ron"]);
    window.send(&["deliver L0>A0"]);
    remove_data_directory(dir.path());
    window.go_home();
    assert_eq!(solved_tasks(dir.path()), ["First"]);

    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["space", "S kept"]);
    drop(window);
    let mut unchanged = Window::with_run(dir.path(), "kept");
    remove_data_directory(dir.path());
    unchanged.go_home();
    assert_eq!(saved_branches(dir.path()).len(), 1);
}

#[test]
fn open_run_that_another_program_has_edited_is_backed_up() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["space"]);
    let file = first_run_file(dir.path());
    fs::write(&file, "edited").unwrap();
    assert!(window.send(&["space"]).contains("Another program"));
    let backup = fs::read_to_string(file.with_extension("old")).unwrap();
    assert_eq!(backup, "edited");
    assert_eq!(saved_branches(dir.path())[0].len(), 2);
}

#[test]
fn temp_files_are_removed_at_startup_unless_another_window_may_be_writing_them() {
    let dir = tempdir().unwrap();
    let path = dir.path().join("paxoscope/runs/.paxoscope-abc.part");
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    let temp_file = fs::File::create(&path).unwrap();
    Window::open(dir.path(), &[]);
    assert!(path.exists());

    temp_file.set_modified(UNIX_EPOCH).unwrap();
    drop(temp_file);
    Window::open(dir.path(), &[]);
    assert!(!path.exists());
}

#[test]
fn damaged_steps_are_not_parsed_until_the_run_is_opened() {
    let directory = tempfile::tempdir().unwrap();
    let run = |input: &str| {
        crate::common::binary::with_stdin(directory.path(), &["--plain"], input.as_bytes()).out
    };
    run("2\ncrash A0\n");
    let mut files = fs::read_dir(directory.path().join(".data/paxoscope/runs")).unwrap();
    let file = files.next().unwrap().unwrap().path();
    let damaged = fs::read_to_string(&file).unwrap().replace("\"crash A0\"", "?");
    fs::write(&file, &damaged).unwrap();

    assert!(run("5\n").contains("A0 crashes"));
    assert!(run("2\n5\n").contains("Unreadable file"));
    assert!(run("2\n2\n").contains("The cluster has just started"));
    assert_eq!(fs::read_to_string(&file).unwrap(), damaged);
}

#[test]
fn sandbox_says_so_if_it_passes_over_a_run_that_cannot_be_opened() {
    const NOTICE: &str = "1 saved run can't be opened";
    let directory = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str], input: &str| {
        crate::common::binary::with_stdin(directory.path(), arguments, input.as_bytes()).out
    };
    let runs = directory.path().join(".data/paxoscope/runs");
    fs::create_dir_all(&runs).unwrap();
    fs::write(runs.join("damaged.ron"), "Scenario(").unwrap();

    assert!(run(&["sandbox", "--plain"], "").contains(NOTICE));
    assert!(run(&["--plain"], "2\ncrash A0\n").contains(NOTICE));
    let resumed = run(&["--plain"], "2\n");
    assert!(resumed.contains("A0 crashes") && resumed.contains(NOTICE), "{resumed}");
    assert!(!run(&["slides", "--plain"], "").contains(NOTICE));
}

#[test]
fn deleted_run_does_not_come_back_when_saving_works_again() {
    let dir = tempdir().unwrap();
    let obstacle = dir.path().join("paxoscope");
    fs::write(&obstacle, "a file where the directory should be").unwrap();
    let mut window = Window::open(dir.path(), &["sandbox"]);
    assert!(window.send(&["space"]).contains("Can't save"));
    window.open_saved_runs();
    window.send(&["delete", "y"]);

    fs::remove_file(&obstacle).unwrap();
    window.go_home();
    assert!(Window::open(dir.path(), &[]).open_saved_runs().contains("no saved runs"));
}
