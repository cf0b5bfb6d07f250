//! The user interface, driven as a user would: keys go in, and a screen comes out.

mod built_in_lessons;
mod cluster_view;
mod colors;
mod digits;
mod emphasis;
mod every_frame;
mod faq;
mod faults;
mod fixtures;
mod fuzz;
mod keymap;
mod lessons;
mod messages;
mod mouse;
mod preemption;
mod results;
mod sandbox;
mod search;
mod sequence_diagram;
mod slides;
mod snapshots;
mod space;
mod tasks;
mod timed_mode;
mod timeline_bar;
