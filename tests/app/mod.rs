//! What happens when somebody uses the program: keys go in, and the screen says what it promised.

mod any_keys;
mod build_paxos;
mod certain;
mod coming_back;
mod faq;
mod lessons;
mod marks;
mod playing;
mod shortcuts;
mod slides;
mod tasks;
mod view_model;
