//! Tests of what keys, clicks and typed lines do.

mod built_in_lessons;
mod command_names;
mod counterexamples;
mod exit_and_help_keys;
mod faq;
mod faults;
mod faults_on_slides;
mod fuzz;
mod history;
mod keymap;
mod lesson_results;
mod lessons;
mod lost_messages;
mod message_digits;
mod model_checker;
mod mouse;
mod preemption;
mod rival_commands;
mod safety_and_progress;
mod sandbox;
mod saved_runs;
mod slides;
mod suggested_steps;
mod tasks;
mod textbook_notation;
pub(super) mod timed_mode;
mod what_if;
