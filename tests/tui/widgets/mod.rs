//! Tests of what is drawn, and where.

mod animation;
mod cluster_view;
mod colors;
mod costs_tab;
mod crashed_and_outdated_nodes;
mod dense_screens;
mod description;
mod emphasis;
mod every_lesson_frame;
mod exercise_feedback;
mod folded_messages;
mod lanes;
mod messages;
mod page_layout;
mod page_panels;
mod popups;
mod rejections;
mod sequence_diagram;
mod short_screens;
mod snapshots;
mod wide_names;
mod wires;
