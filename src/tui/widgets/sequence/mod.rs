//! Sequence diagrams: in the panel, on a lesson's page, and as an exported figure.

pub(super) mod figure;
pub(super) mod in_panel;
pub(super) mod lifelines;
pub(super) mod on_page;
