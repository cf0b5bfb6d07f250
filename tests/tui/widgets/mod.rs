//! Tests of what is drawn, and where.

mod cluster_view;
mod colors;
mod crowds;
mod emphasis;
mod every_frame;
mod feedback;
mod in_charge;
mod lanes;
mod messages;
mod motion;
mod page_layout;
mod page_panels;
mod sequence_diagram;
mod snapshots;
mod takeover;
