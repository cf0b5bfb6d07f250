//! The real program in a pseudo-terminal of 80x24.
// Helpers of tests fail as tests do; not every test file uses all of them.
#![allow(dead_code)]

use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, SlavePty, native_pty_system};
use vt100::{MouseProtocolMode, Parser};

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_paxoscope");
/// Only ever reached by a failure, so it may be long enough for any machine.
const DEADLINE: Duration = Duration::from_secs(30);
/// What is on the screen before the program starts.
const PROMPT: &str = "$ paxoscope";

/// What the terminal has received: as a screen, and as bytes.
pub(crate) struct Received {
    pub(crate) screen: Parser,
    bytes: Vec<u8>,
}

pub(crate) struct Terminal {
    child: Box<dyn Child + Send + Sync>,
    keyboard: Box<dyn Write + Send>,
    received: Arc<Mutex<Received>>,
    reader: JoinHandle<()>,
    is_closing: Arc<AtomicBool>,
    modes_before: String,
    master: Box<dyn MasterPty + Send>,
    /// The terminal outlives the program.
    _slave: Box<dyn SlavePty + Send>,
}

impl Terminal {
    /// Starts the program with these arguments. It saves in this folder.
    pub(crate) fn start(data: &Path, args: &[&str]) -> Self {
        let mut command = CommandBuilder::new(PROGRAM);
        command.args(args);
        Self::run(data, command)
    }

    /// Starts a shell with this line, in which `$0` is the program.
    pub(crate) fn shell(data: &Path, line: &str) -> Self {
        let mut command = CommandBuilder::new("sh");
        command.args(["-c", line, PROGRAM]);
        Self::run(data, command)
    }

    pub(crate) fn run(data: &Path, mut command: CommandBuilder) -> Self {
        let pair = native_pty_system().openpty(size(80, 24)).unwrap();
        command.cwd(env!("CARGO_MANIFEST_DIR"));
        // A long one would scroll away what was on the screen before.
        command.env("RUST_BACKTRACE", "0");
        command.env("TERM", "xterm-256color");
        command.env("LC_ALL", "C.UTF-8");
        command.env("XDG_DATA_HOME", data);
        command.env("XDG_CONFIG_HOME", data);
        let mut screen = Parser::new(cells(24), cells(80), 0);
        screen.process(format!("{PROMPT}\r\n").as_bytes());
        let received = Arc::new(Mutex::new(Received {
            screen,
            bytes: Vec::new(),
        }));
        let is_closing = Arc::new(AtomicBool::new(false));
        let (into, stop) = (Arc::clone(&received), Arc::clone(&is_closing));
        let mut output = pair.master.try_clone_reader().unwrap();
        let reader = thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = output.read(&mut buffer) {
                if stop.load(Ordering::SeqCst) {
                    return;
                }
                let mut received = into.lock().unwrap();
                received.screen.process(&buffer[..count]);
                received.bytes.extend_from_slice(&buffer[..count]);
            }
        });
        let modes_before = modes(&*pair.master);
        Self {
            child: pair.slave.spawn_command(command).unwrap(),
            keyboard: pair.master.take_writer().unwrap(),
            received,
            reader,
            is_closing,
            modes_before,
            master: pair.master,
            _slave: pair.slave,
        }
    }

    /// While this is held the terminal reads nothing more.
    pub(crate) fn received(&self) -> MutexGuard<'_, Received> {
        self.received.lock().unwrap()
    }

    pub(crate) fn contents(&self) -> String {
        self.received().screen.screen().contents()
    }

    /// All that the program ever wrote to the terminal.
    pub(crate) fn bytes(&self) -> Vec<u8> {
        self.received().bytes.clone()
    }

    #[track_caller]
    pub(crate) fn wait_for(&self, part: &str) {
        self.wait_until(part, |terminal| terminal.contents().contains(part));
    }

    #[track_caller]
    pub(crate) fn wait_until(&self, what: &str, condition: impl Fn(&Self) -> bool) {
        let start = Instant::now();
        while !condition(self) {
            assert!(
                start.elapsed() < DEADLINE,
                "waited in vain for: {what}; the screen:\n{}",
                self.contents()
            );
            thread::sleep(Duration::from_millis(5));
        }
    }

    pub(crate) fn type_keys(&mut self, keys: &str) {
        // It may be dead already.
        let _ = self
            .keyboard
            .write_all(keys.as_bytes())
            .and_then(|()| self.keyboard.flush());
    }

    /// For typing while the terminal reads nothing; see [`Self::received`].
    pub(crate) fn take_keyboard(&mut self) -> Box<dyn Write + Send> {
        std::mem::replace(&mut self.keyboard, Box::new(std::io::sink()))
    }

    pub(crate) fn signal(&self, name: &str) {
        let sent = Command::new("kill")
            .args(["-s", name, &self.process_id().to_string()])
            .output();
        assert!(sent.is_ok(), "{sent:?}");
    }

    pub(crate) fn resize(&self, columns: u16, rows: u16) {
        if columns > 0 && rows > 0 {
            self.received()
                .screen
                .screen_mut()
                .set_size(cells(rows), cells(columns));
        }
        self.master.resize(size(columns, rows)).unwrap();
    }

    /// The modes of the line (raw or not, echo, …) as text that can be compared.
    pub(crate) fn has_old_modes(&self) -> bool {
        modes(&*self.master) == self.modes_before
    }

    /// Whether the terminal is as it was before the program started.
    pub(crate) fn is_given_back(&self) -> bool {
        let received = self.received();
        let screen = received.screen.screen();
        !screen.alternate_screen()
            && !screen.hide_cursor()
            && !screen.bracketed_paste()
            && screen.mouse_protocol_mode() == MouseProtocolMode::None
            && screen.fgcolor() == vt100::Color::Default
            && self.has_old_modes()
    }

    /// The program ends by itself with this code, and the terminal is given back. What stands on it then.
    #[track_caller]
    pub(crate) fn ends(&mut self, code: u32) -> String {
        assert_eq!(
            self.wait_for_end(),
            code,
            "the screen:\n{}",
            self.contents()
        );
        self.wait_until("the terminal is given back", Self::is_given_back);
        // What was written last may still be on its way.
        thread::sleep(Duration::from_millis(20));
        let screen = self.contents();
        screen
            .strip_prefix(PROMPT)
            .expect("what was there before is there again")
            .replace('\n', "")
    }

    /// Ends it as a power cut would.
    pub(crate) fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Closes the terminal, as closing its window does; the exit code of the program.
    pub(crate) fn close(mut self) -> u32 {
        self.is_closing.store(true, Ordering::SeqCst);
        // The thread that reads holds the terminal open until it has read something more.
        self.type_keys("\x0c");
        self.reader.join().unwrap();
        drop((self.keyboard, self.master));
        wait_for_end(&mut *self.child)
    }

    /// Waits until it ends by itself; its exit code.
    #[track_caller]
    pub(crate) fn wait_for_end(&mut self) -> u32 {
        wait_for_end(&mut *self.child)
    }

    pub(crate) fn has_ended(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some()
    }

    pub(crate) fn process_id(&self) -> u32 {
        self.child.process_id().unwrap()
    }
}

#[track_caller]
fn wait_for_end(child: &mut (dyn Child + Send + Sync)) -> u32 {
    let start = Instant::now();
    loop {
        if let Some(status) = child.try_wait().unwrap() {
            return status.exit_code();
        }
        if start.elapsed() > DEADLINE {
            let _ = child.kill();
            panic!("the program doesn't end");
        }
        thread::sleep(Duration::from_millis(5));
    }
}

fn size(cols: u16, rows: u16) -> PtySize {
    PtySize {
        rows,
        cols,
        pixel_width: 0,
        pixel_height: 0,
    }
}

fn cells(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).unwrap()
}

fn modes(master: &dyn MasterPty) -> String {
    format!("{:?}", master.get_termios().unwrap())
}
