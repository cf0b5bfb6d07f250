//! `paxoscope test` with a shell script as its driver.

use std::fs::{self, File};
use std::io;
use std::process::{Child, Command, Stdio};

use crate::common::binary::paxoscope;

/// Tests with a driver that starts a slow process and then runs `script`. Calls `finish` on
/// Paxoscope, and returns `true` if the slow process lives to complete its work.
fn grandchild_survives(script: &str, finish: impl FnOnce(&mut Child)) -> bool {
    let dir = tempfile::tempdir().unwrap();
    let pipe = dir.path().join("pipe");
    let created = Command::new("mkfifo").arg(&pipe).status().unwrap();
    assert!(created.success());
    let wrapper = format!("exec 3>pipe; (sleep 10; echo done >&3) & {script}; wait");
    fs::write(dir.path().join("wrapper.sh"), wrapper).unwrap();
    let mut child = Command::new(env!("CARGO_BIN_EXE_paxoscope"))
        .current_dir(&dir)
        .args(["test", "--once", "wrapper.sh", "--", "sh"])
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    // This waits for the driver to start. The pipe ends when it and its children are gone.
    let pipe = File::open(pipe).unwrap();
    finish(&mut child);
    child.wait().unwrap();
    !io::read_to_string(pipe).unwrap().is_empty()
}

#[test]
fn children_of_the_driver_end_with_the_test() {
    assert!(!grandchild_survives("echo nonsense", |_| ()));
}

#[test]
fn children_of_the_driver_end_when_paxoscope_is_killed() {
    assert!(!grandchild_survives("true", |child| child.kill().unwrap()));
}

#[test]
fn driver_path_may_contain_spaces() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"echo "{\"error\": \"loaded $1\"}""#;
    fs::write(dir.path().join("my driver.sh"), script).unwrap();
    fs::write(dir.path().join("a.js"), "").unwrap();
    let arguments = ["test", "--once", "a.js", "--", "sh", "my driver.sh"];
    let output = paxoscope(dir.path(), &arguments);
    assert!(output.err.contains("loaded a.js"), "{output:?}");
}
