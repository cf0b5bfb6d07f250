//! Tests of what keys, clicks and typed lines do.

mod built_in_lessons;
mod command_names;
mod counterexamples;
mod digits;
mod experiments;
mod faq;
mod faults;
mod fuzz;
mod keymap;
mod lessons;
mod loss;
mod mouse;
mod notation;
mod preemption;
mod results;
mod rival_commands;
mod sandbox;
mod saved_runs;
mod search;
mod slides;
mod space;
mod tasks;
pub(super) mod timed_mode;
mod verdicts;
mod ways_out;
mod what_if;
