//! The views of a run that are not the cluster: grids of votes and slots, and the plot of timed mode.

pub(super) mod grids;
pub(super) mod slot_strip;
pub(super) mod throughput_plot;
