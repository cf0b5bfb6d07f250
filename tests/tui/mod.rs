//! The user interface, driven as a user would: keys go in, and a screen comes out.

mod app;
mod fixtures;
mod scene;
mod widgets;
