//! Charts of a run: the grids of votes and of logs, the table of reports, and the plot of timed
//! mode.

pub(super) mod grids;
pub(super) mod reports;
pub(super) mod slot_strip;
pub(super) mod throughput_plot;
