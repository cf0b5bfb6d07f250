//! Tests of the user interface, driven as a user would: keys go in, and a screen comes out.
//!
//! `tui.press("c A 1")` presses three keys, which crash A1; `docs/keys.md` lists all keys.
//! `tui.apply("elect L0; deliver L0>A0")` types actions on the command line;
//! `assets/file-formats.txt` describes them.

mod app;
mod box_contents;
pub(crate) mod fixtures;
mod scene;
mod widgets;
