//! Input as terminals deliver it: in pieces, in bursts, malformed, and without a usable size.

use std::io::Write;
use std::thread;
use std::time::Duration;

use itertools::iproduct;
use paxoscope::engine::sim::rng::Rng;
use tempfile::{TempDir, tempdir};

use crate::common::pty::Terminal;
use crate::scaled_case_count;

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
fn alt_and_ctrl_act_on_a_word_and_type_nothing() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys(":one two three");
    terminal.wait_for(": one two three");
    // Alt-B, Alt-Left, Alt-Left, Alt-X, Alt-F and Alt-Right.
    terminal.type_keys("\x1bb\x1b[1;3D\x1b[1;3D\x1bx\x1bf\x1b[1;3C+");
    terminal.wait_for(": one two +three");
    // End, Ctrl-Left twice, Ctrl-Right and Alt-Backspace.
    terminal.type_keys("\x1b[F\x1b[1;5D\x1b[1;5D\x1b[1;5C\x1b\x7f");
    terminal.wait_for(": one three");
    terminal.kill();
}

#[test]
fn pasted_lines_are_actions_with_or_without_bracketed_paste() {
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
fn model_checker_question_can_be_pasted_on_the_home_screen() {
    let (_data, mut terminal) = start(&[], "Sandbox");
    terminal.type_keys(":reach A0 0.0 A, A1 0.0 A, A2 0.1 B\r");
    terminal.wait_for("No. A is chosen");
    terminal.kill();
}

#[test]
fn default_size_is_used_until_the_terminal_reports_a_size() {
    let data = tempdir().unwrap();
    let terminal = Terminal::shell(data.path(), "stty rows 0 cols 0; exec \"$0\" sandbox");
    terminal.wait_for("[Space] step");
    terminal.resize(70, 20);
    terminal.wait_for("Paxoscope needs");
    terminal.kill();
}

#[test]
fn q_quits_in_a_window_that_is_too_small() {
    let (_data, mut terminal) = start_sandbox();
    terminal.resize(70, 20);
    terminal.wait_for("Paxoscope needs");
    terminal.type_keys("q");
    assert_eq!(terminal.wait_for_end(), 0);
}

#[test]
fn terminal_may_claim_the_largest_size() {
    let data = tempdir().unwrap();
    let line = "stty rows 65535 cols 65535; exec \"$0\"";
    let mut terminal = Terminal::shell(data.path(), line);
    terminal.wait_for("quit");
    terminal.type_keys("q");
    assert_eq!(terminal.wait_for_end(), 0);
}

/// Sends `bytes` to a sandbox, and asserts that the program still responds and exits normally.
fn assert_survives(mut bytes: Vec<u8>) {
    const QUESTION: &str = "still there?";
    let (_data, mut terminal) = start(&["--mouse", "sandbox"], "[Space] step");
    // These bytes end any unfinished sequence, close whatever is open, and search the FAQ.
    bytes.extend(format!("mu\x0c{}", "\x1b[27u".repeat(3)).bytes());
    bytes.extend(format!("\x1b[200~/{QUESTION}\x1b[201~").bytes());
    // If the program crashes, nobody reads the remaining bytes, and the write would block forever.
    let mut keyboard = terminal.take_keyboard();
    let typist = thread::spawn(move || keyboard.write_all(&bytes).map(|()| keyboard));
    terminal.wait_until("an answer or a crash", |terminal| {
        let screen = terminal.contents();
        screen.contains(QUESTION) || screen.contains("panicked")
    });
    assert!(!terminal.is_restored(), "{}", terminal.contents());
    assert!(terminal.contents().contains(QUESTION));
    let mut keyboard = typist.join().unwrap().unwrap();
    keyboard.write_all(b"\x03").unwrap();
    assert_eq!(terminal.assert_exits_with(0), "");
}

#[test]
fn malformed_escape_sequences_do_not_crash() {
    // The prefix and the final bytes of cursor, mouse and feature reports, and of numeric key
    // codes.
    let kinds = [("", "RM~uA"), ("<", "Mm"), ("?", "uc")];
    let parameters = "0 0;0 0;0;0 32;0;0 0;65535;65535 ;; 1;0 1;255:255 7 155 769 55296 \
        1114111 99999999999999999999 1;-1";
    let mut sequences = b"\x1b[M\0\0\0\x1b[M   \x1b[M\xff\xff\xff\x1bO\0\x1b[[\0".to_vec();
    sequences.extend(b"\x1b[201~\x1b[200~\x1b[201~\x1b[200~\xff\0\x1b\x1b[201~");
    for ((prefix, endings), parameters) in iproduct!(kinds, parameters.split(' ')) {
        for ending in endings.chars() {
            sequences.extend(format!("\x1b[{prefix}{parameters}{ending}").bytes());
        }
    }
    // Send the sequences twice: once as keys, and once as the text of a caption.
    assert_survives([&sequences[..], b"\x1b[27uC", &sequences, b"\r"].concat());
}

#[test]
fn random_bytes_do_not_crash() {
    // Leave out Ctrl-C, Ctrl-Z, `q` and `S`, which would quit, suspend, or save to a random path.
    let mut alphabet: Vec<u8> = (0..=u8::MAX).collect();
    alphabet.retain(|byte| !b"\x03\x1aqS".contains(byte));
    for seed in crate::seeds(scaled_case_count(10)) {
        let mut rng = Rng::new(seed);
        let mut bytes = Vec::new();
        for _ in 0..2_000 {
            match rng.next_below(20) {
                0 => bytes.extend(b"\x1b["),
                1 => bytes.extend(b"\x1b[0;"),
                _ => bytes.extend(rng.pick(&alphabet)),
            }
        }
        assert_survives(bytes);
    }
}
