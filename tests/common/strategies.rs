//! Strategies and settings for property-based tests.

use paxoscope::engine::protocol::{
    Cluster, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule,
    ProtocolOptions, Slot,
};
use paxoscope::engine::sim::Setup;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use strum::VariantArray;

use crate::{full_case_count, scaled_case_count};

/// Returns the settings for a test with `count` cases, scaled like [`scaled_case_count`].
///
/// The seed is fixed so that failures are reproducible. Set `SEED` to try other cases.
pub(crate) fn cases(count: usize) -> ProptestConfig {
    ProptestConfig {
        cases: scaled_case_count(count) as u32,
        rng_seed: RngSeed::Fixed(crate::first_seed()),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

/// Like [`cases`], but a debug build runs all of the cases too.
pub(crate) fn unsampled_cases(count: usize) -> ProptestConfig {
    ProptestConfig { cases: full_case_count(count) as u32, ..cases(count) }
}

/// Generates the seed of a random schedule. It is not shrunk, since a smaller seed is no simpler.
pub(crate) fn schedule_seed() -> impl Strategy<Value = u64> {
    any::<u64>().no_shrink()
}

/// Generates a cluster that runs a correct variant of Paxos. Half of the time, it has flexible
/// quorums that are just large enough to intersect.
pub(crate) fn correct_setup() -> impl Strategy<Value = Setup> {
    let parts = (cluster(), correct_options(), prop::option::of(0..5_u32));
    parts.prop_map(|(cluster, mut options, offset)| {
        let size = u32::from(cluster.acceptors);
        options.phase1_quorum = offset.map(|offset| 1 + offset % size);
        options.phase2_quorum = offset.map(|offset| size - offset % size);
        Setup { cluster, options, ..Setup::default() }
    })
}

prop_compose! {
    fn cluster()(
        acceptors in 1..=5_u8,
        leaders in 1..=3_u8,
        replicas in 1..=3_u8,
        clients in 1..=2_u8,
        is_colocated in prop::bool::weighted(0.3),
    ) -> Cluster {
        if is_colocated {
            Cluster::new_colocated(acceptors, clients)
        } else {
            Cluster { acceptors, leaders, replicas, clients, ..Cluster::default() }
        }
    }
}

prop_compose! {
    fn correct_options()(
        p2a in select(P2aRule::VARIANTS),
        lower_p2b in select(OnLowerP2b::VARIANTS),
        on_preempted in select(OnPreempted::VARIANTS),
        start in select(LeaderStart::VARIANTS),
        local in select(LocalDelivery::VARIANTS),
        duplicate_request in select(OnDuplicateRequest::VARIANTS),
        first_slot in (0..=2_u32).prop_map(Slot),
        window in 1..=5_u32,
        state_reduction in any::<bool>(),
        garbage_collection in any::<bool>(),
    ) -> ProtocolOptions {
        ProtocolOptions {
            p2a,
            lower_p2b,
            on_preempted,
            start,
            local,
            duplicate_request,
            first_slot,
            window,
            state_reduction,
            garbage_collection,
            ..ProtocolOptions::default()
        }
    }
}
