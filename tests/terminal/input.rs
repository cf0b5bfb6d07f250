//! Input as terminals deliver it: in pieces, in bursts, and without a usable size.

use std::thread;
use std::time::Duration;

use tempfile::{TempDir, tempdir};

use crate::common::pty::Terminal;

fn start(args: &[&str], ready: &str) -> (TempDir, Terminal) {
    let data = tempdir().unwrap();
    let terminal = Terminal::start(data.path(), args);
    terminal.wait_for(ready);
    (data, terminal)
}

fn start_sandbox() -> (TempDir, Terminal) {
    start(&["sandbox"], "[Space] step")
}

#[test]
fn escape_sequence_in_pieces_is_one_key() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys(":cash A2");
    terminal.wait_for(": cash A2");
    // Home, Right, Right, F5 and Left.
    for piece in "\x1b [1~ \x1b [ C \x1b OC \x1b [15~ \x1b [D".split(' ') {
        terminal.type_keys(piece);
        thread::sleep(Duration::from_millis(5));
    }
    terminal.type_keys("r\r");
    terminal.wait_for("A2 crashes");
    terminal.kill();
}

#[test]
fn alt_moves_by_a_word_and_types_nothing() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys(":one two three");
    terminal.wait_for(": one two three");
    // Alt-B, Alt-Left, Alt-Left, Alt-X, Alt-F and Alt-Right.
    terminal.type_keys("\x1bb\x1b[1;3D\x1b[1;3D\x1bx\x1bf\x1b[1;3C+");
    terminal.wait_for(": one two +three");
    terminal.kill();
}

#[test]
fn pasted_lines_are_actions_whether_or_not_the_terminal_marks_them() {
    for paste in [
        ":put k v\relect L0\rdeliver all\rcrash A2\r",
        "put\tk v\r\n:elect L0\n\n  deliver all\ncrash A2\n",
        "\x1b[200~:put k v\n:elect L0\n:deliver all\n:crash A2\x1b[201~\r",
    ] {
        let (_data, mut terminal) = start_sandbox();
        terminal.type_keys(paste);
        terminal.wait_for("A2 crashes");
        terminal.wait_for("log: [A]");
        terminal.kill();
    }
}

#[test]
fn question_can_be_pasted_on_the_home_screen() {
    let (_data, mut terminal) = start(&[], "Sandbox");
    terminal.type_keys(":reach A0 0.0 A, A1 0.0 A, A2 0.1 B\r");
    terminal.wait_for("No. A is chosen");
    terminal.kill();
}

#[test]
fn terminal_without_a_size_gets_the_standard_screen_until_it_has_one() {
    let data = tempdir().unwrap();
    let terminal = Terminal::shell(data.path(), "stty rows 0 cols 0; exec \"$0\" sandbox");
    terminal.wait_for("[Space] step");
    terminal.resize(70, 20);
    terminal.wait_for("Enlarge the window");
    terminal.kill();
}

#[test]
fn q_quits_in_a_window_that_is_too_small() {
    let (_data, mut terminal) = start_sandbox();
    terminal.resize(70, 20);
    terminal.wait_for("Enlarge the window");
    terminal.type_keys("q");
    assert_eq!(terminal.wait_for_end(), 0);
}
