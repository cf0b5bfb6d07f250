//! A child process that exchanges lines of text, and that can never block its parent for long.

use std::io::{self, Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

/// Maximum length of a line of output.
pub(super) const MAX_LINE_BYTES: usize = 16 << 20;
/// Number of bytes at the end of standard error that are kept for error messages.
const STDERR_TAIL_BYTES: usize = 600;
const READ_BUFFER_BYTES: usize = 1 << 16;
/// Time that a process gets to exit after it has closed its output.
const EXIT_GRACE_PERIOD: Duration = Duration::from_millis(500);

/// The reason why no line was read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ReadLineError {
    /// The line is not complete yet.
    Timeout,
    TooLong,
    /// The process has closed its output.
    Closed,
}

/// A running process. Dropping it kills the process and, on Unix, its descendants.
pub(super) struct LineProcess {
    child: Child,
    #[cfg(unix)]
    _group: ProcessGroup,
    stdin: Sender<Vec<u8>>,
    stdout: Receiver<Vec<u8>>,
    stderr: Receiver<Vec<u8>>,
    /// Output that has not been returned as a line yet.
    buffer: Vec<u8>,
    /// Number of bytes at the start of `buffer` that are known not to be newlines.
    scanned: usize,
}

impl LineProcess {
    /// Starts `command`, with a thread for each of its pipes.
    pub(super) fn spawn(command: &mut Command) -> io::Result<Self> {
        #[cfg(unix)]
        let group = ProcessGroup::for_command(command)?;
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        let mut stdin = child.stdin.take().expect("stdin is piped");
        let stdout = child.stdout.take().expect("stdout is piped");
        let stderr = child.stderr.take().expect("stderr is piped");

        let (stdin_sender, lines) = channel::<Vec<u8>>();
        thread::spawn(move || lines.iter().try_for_each(|line| stdin.write_all(&line)));

        let (chunks, stdout_receiver) = sync_channel(16);
        thread::spawn(move || read_chunks(stdout, |chunk| chunks.send(chunk.to_vec()).is_ok()));

        let (tail_sender, stderr_receiver) = channel();
        thread::spawn(move || {
            let mut tail = Vec::new();
            read_chunks(stderr, |chunk| {
                tail.extend(chunk);
                tail.drain(..tail.len().saturating_sub(STDERR_TAIL_BYTES));
                true
            });
            tail_sender.send(tail)
        });

        Ok(Self {
            child,
            #[cfg(unix)]
            _group: group,
            stdin: stdin_sender,
            stdout: stdout_receiver,
            stderr: stderr_receiver,
            buffer: Vec::new(),
            scanned: 0,
        })
    }

    /// Queues `line` and a newline for the process's input.
    pub(super) fn write_line(&self, mut line: Vec<u8>) {
        line.push(b'\n');
        // If the process has exited, the next read reports that.
        let _ = self.stdin.send(line);
    }

    /// Returns the next line of output, waiting for at most `timeout`.
    pub(super) fn read_line(&mut self, timeout: Duration) -> Result<Vec<u8>, ReadLineError> {
        let deadline = Instant::now() + timeout;
        loop {
            let unscanned = &self.buffer[self.scanned..];
            if let Some(offset) = unscanned.iter().position(|byte| *byte == b'\n') {
                let rest = self.buffer.split_off(self.scanned + offset + 1);
                self.scanned = 0;
                return Ok(std::mem::replace(&mut self.buffer, rest));
            }
            self.scanned = self.buffer.len();
            if self.buffer.len() > MAX_LINE_BYTES {
                return Err(ReadLineError::TooLong);
            }
            let remaining = deadline.checked_duration_since(Instant::now());
            match self
                .stdout
                .recv_timeout(remaining.ok_or(ReadLineError::Timeout)?)
            {
                Ok(chunk) => self.buffer.extend(chunk),
                Err(RecvTimeoutError::Timeout) => return Err(ReadLineError::Timeout),
                Err(RecvTimeoutError::Disconnected) => return Err(ReadLineError::Closed),
            }
        }
    }

    /// Returns the output since the last complete line.
    pub(super) fn partial_line(&self) -> &[u8] {
        &self.buffer
    }

    /// Describes how the process ended: its exit status and the end of its standard error.
    pub(super) fn kill_and_describe_exit(&mut self) -> String {
        let stderr = self
            .stderr
            .recv_timeout(EXIT_GRACE_PERIOD)
            .unwrap_or_default();
        // This has no effect on the status of a process that is already exiting.
        let _ = self.child.kill();
        let status = match self.child.wait() {
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        let description = format!("{status}\n{}", String::from_utf8_lossy(&stderr));
        description.trim_end().to_owned()
    }
}

impl Drop for LineProcess {
    fn drop(&mut self) {
        // Both fail only if the process is already gone.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A process group that is killed when it is dropped, or when Paxoscope dies.
///
/// Ctrl-C doesn't reach a separate group, and destructors don't run after a signal. So the group's
/// leader is a shell that kills the group as soon as its input, a pipe from Paxoscope, is closed.
#[cfg(unix)]
struct ProcessGroup {
    leader: Child,
}

#[cfg(unix)]
impl ProcessGroup {
    /// Creates a group, which `command` joins when it is spawned.
    fn for_command(command: &mut Command) -> io::Result<Self> {
        use std::os::unix::process::CommandExt;

        // Without the trap, a member that uses the terminal would stop the leader too.
        let leader = Command::new("/bin/sh")
            .args(["-c", "trap '' TTIN TTOU; read line; kill -s KILL 0"])
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn()?;
        command.process_group(leader.id() as i32);
        Ok(Self { leader })
    }
}

#[cfg(unix)]
impl Drop for ProcessGroup {
    fn drop(&mut self) {
        // Waiting closes the leader's input.
        let _ = self.leader.wait();
    }
}

/// Passes everything from `pipe` to `consume`, until the pipe closes or `consume` returns `false`.
fn read_chunks(mut pipe: impl Read, mut consume: impl FnMut(&[u8]) -> bool) {
    let mut buffer = vec![0; READ_BUFFER_BYTES];
    loop {
        match pipe.read(&mut buffer) {
            Ok(length) if length > 0 && consume(&buffer[..length]) => {}
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            _ => return,
        }
    }
}
