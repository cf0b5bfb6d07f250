//! Whole screens, which arrange the other widgets for a terminal, a phone or a screen reader.

pub mod description;
pub(super) mod home;
pub mod phone;
mod picture_in_words;
mod plain_text;
pub(super) mod run;
