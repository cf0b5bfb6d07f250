//! The three functions that the WebAssembly module exports.
//!
//! The functions only pass JSON in and out. `wasm-bindgen` could generate them, but then the build
//! would need the `wasm-bindgen` command-line tool, in exactly the same version as the library.

#![allow(unsafe_code, reason = "exporting a function takes `no_mangle`")]

use std::time::Duration;

use crate::event::Event;
use crate::tab::Tab;

/// The app's state, and the buffer through which `page.js` passes events in and gets responses out.
#[derive(Default)]
struct Channel {
    tab: Tab,
    buffer: Vec<u8>,
}

/// Creates the channel that `page.js` passes to the other two functions.
#[unsafe(no_mangle)]
extern "C" fn open_channel() -> Box<Channel> {
    Box::default()
}

/// Resizes the buffer for an event of `length` bytes, and returns the address at which `page.js`
/// must write the event.
#[unsafe(no_mangle)]
extern "C" fn event_buffer(channel: &mut Channel, length: usize) -> *mut u8 {
    channel.buffer.resize(length, 0);
    channel.buffer.as_mut_ptr()
}

/// Handles the event in the buffer, and returns the address of the NUL-terminated response.
#[unsafe(no_mangle)]
extern "C" fn handle_event(channel: &mut Channel, elapsed_ms: u32, unix_seconds: f64) -> *const u8 {
    let event = serde_json::from_slice(&channel.buffer)
        .unwrap_or_else(|error| Event::Notice(format!("Can't read that input: {error}.")));
    let elapsed = Duration::from_millis(elapsed_ms.into());
    channel.tab.set_unix_time(unix_seconds as u64);
    let response = channel.tab.handle(elapsed, event);
    channel.buffer = serde_json::to_vec(&response).expect("all keys in a response are strings");
    channel.buffer.push(0);
    channel.buffer.as_ptr()
}
