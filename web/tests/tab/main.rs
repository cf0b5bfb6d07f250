//! Drives a [`Tab`] the way `page.js` does, without a browser.
//!
//! The tests press these keys most: `space` takes a step, `>` skips ahead (in a lesson, to the next
//! page), `c A 1` crashes A1, `!` opens the menu of bugs, `g` starts autoplay, and `q` goes home.
//! `#fixture` is the link to `lesson.ron`.

mod browser;
mod custom_lessons;
mod navigation;
mod phone;
mod results;
mod sharing;
mod speech;
mod storage;
