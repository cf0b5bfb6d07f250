//! The scout's pseudocode (Figure 6b), and the lines that each of its branches executes.

use crate::protocol::{Phase, ScoutBranch};

use super::listing::{BUGS_LESSON, header, line, listing};
use super::trace::{Relation, Trace};

listing!(
    LISTING,
    Some("Scout"),
    ON_P1B = header("on p1b(b', r, to b) from a:").with_lesson_page("leader-election", "The scout"),
    PROMISE_CHECK =
        line("  if b' = b:").with_lesson_page(BUGS_LESSON, "Make L0 propose A after B is chosen"),
    COUNT_PROMISE = line("    pvalues += r; waitfor -= a")
        .with_lesson_page("preemption", "Try to get B chosen"),
    QUORUM_CHECK =
        line("    if |waitfor| < n/2:").with_lesson_page("leader-election", "Quorum intersection"),
    SEND_ADOPTED = line("      send adopted(b, pvalues) to leader; exit")
        .with_lesson_page("leader-election", "The scout"),
    HIGHER_CHECK =
        line("  else if b' > b:").with_lesson_page("leader-election", "A rejection arrives first"),
    SEND_PREEMPTED = line("    send preempted(b') to leader; exit"),
);

pub(super) fn trace_branch(trace: &mut Trace<'_>, branch: ScoutBranch) {
    match branch {
        ScoutBranch::P1bCounted {
            ballot,
            ballot_num,
            count,
            ..
        } => {
            trace.run(&[&ON_P1B, &COUNT_PROMISE]);
            trace.compare(&PROMISE_CHECK, ballot_num, Relation::Equal, ballot);
            trace.test_quorum(&QUORUM_CHECK, Phase::One, count);
        }
        ScoutBranch::P1bQuorum => trace.run(&[&SEND_ADOPTED]),
        ScoutBranch::P1bPreempted { ballot, by, .. } => {
            trace.run(&[&ON_P1B, &SEND_PREEMPTED]);
            trace.compare(&PROMISE_CHECK, by, Relation::Equal, ballot);
            trace.compare(&HIGHER_CHECK, by, Relation::Greater, ballot);
        }
        ScoutBranch::P1bWithoutScout { ballot } => {
            trace.show(&ON_P1B, format!("no scout for {ballot}"));
        }
    }
}
