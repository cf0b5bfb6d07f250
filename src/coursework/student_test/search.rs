//! Searches random runs for a failure.

use std::slice;

use crate::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};
use crate::sim::process_override::AcceptorRequest;
use crate::sim::rng::Rng;

use super::execute::ProgramUnderTest;
use super::generate::random_schedule;
use super::program::{AcceptorCall, ProgramError, StudentProgram, TraceMode};
use super::record::ExecutedSchedule;
use super::schedule::Schedule;
use super::shrink::{Complexity, shrink};

/// Size of the first batch. It is small so that a broken program fails fast.
const MIN_BATCH_SIZE: usize = 8;
const MAX_BATCH_SIZE: usize = 256;
/// Number of runs that are tried after the first failure, in the hope of a simpler one.
const EXTRA_RUNS: usize = 256;
/// Number of failures that are shrunk. Shrinking a single one often ends in a local minimum.
const SHRUNK_FAILURES: usize = 3;

/// Tries `runs` random schedules, and calls `on_progress` with the number tried so far. Returns a
/// shrunk and traced failure, if there is one.
pub(super) fn find_failure(
    subject: &mut ProgramUnderTest<'_>,
    seed: u64,
    runs: usize,
    on_progress: &mut dyn FnMut(usize),
) -> Result<Option<ExecutedSchedule>, ProgramError> {
    let mut rng = Rng::new(seed);
    let mut tried = 0;
    while tried < runs {
        let size = tried
            .clamp(MIN_BATCH_SIZE, MAX_BATCH_SIZE)
            .min(runs - tried);
        let schedules = random_schedules(&mut rng, size);
        let mut executions = subject.run_schedules(&schedules, TraceMode::Off)?;
        if tried == 0 && subject.run_schedules(&schedules, TraceMode::Off)? != executions {
            return Err(ProgramError::Nondeterministic);
        }
        executions.retain(|execution| execution.failure.is_some());
        if let Some(mut failing) = executions.pop() {
            // Running out of time now only makes the counterexample longer.
            return match replace_with_simplest_failure(subject, &mut rng, &mut failing, executions)
            {
                Ok(()) | Err(ProgramError::TimeLimit(_)) => Ok(Some(failing)),
                Err(error) => Err(error),
            };
        }
        tried += size;
        on_progress(tried);
    }
    Ok(None)
}

fn random_schedules(rng: &mut Rng, count: usize) -> Vec<Schedule> {
    (0..count).map(|_| random_schedule(rng)).collect()
}

/// Replaces `best` with the simplest failure that can be found, run again with tracing on.
fn replace_with_simplest_failure(
    subject: &mut ProgramUnderTest<'_>,
    rng: &mut Rng,
    best: &mut ExecutedSchedule,
    mut failures: Vec<ExecutedSchedule>,
) -> Result<(), ProgramError> {
    // A violation of agreement is the more serious failure, so it wins even if it is longer.
    let rank = |run: &ExecutedSchedule| {
        let is_unsafe = run
            .failure
            .is_some_and(|failure| failure.violates_agreement());
        (!is_unsafe, Complexity::measure(run))
    };
    failures.push(best.clone());
    failures.extend(subject.run_schedules(&random_schedules(rng, EXTRA_RUNS), TraceMode::Off)?);
    failures.retain(|execution| execution.failure.is_some());
    failures.sort_by_cached_key(rank);
    for mut failing in failures.into_iter().take(SHRUNK_FAILURES) {
        let result = shrink(subject, &mut failing);
        if rank(&failing) < rank(best) {
            *best = failing;
        }
        result?;
    }

    let mut traced = subject.run_schedules(slice::from_ref(&best.schedule), TraceMode::On)?;
    *best = traced
        .pop()
        .filter(|traced| traced.failure == best.failure)
        .ok_or(ProgramError::Nondeterministic)?;
    Ok(())
}

/// Returns `true` if the acceptor rejects lower ballots without replying. That is safe, but the
/// leader doesn't learn that it has been preempted.
pub(super) fn refuses_silently(program: &mut dyn StudentProgram) -> Result<bool, ProgramError> {
    let [lower, higher] = [0, 1].map(|leader| Ballot {
        seqnum: 0,
        leader: LeaderId(leader),
    });
    let pvalue = PValue {
        slot: Slot(1),
        ballot: lower,
        command: CommandId(0),
    };
    let requests = [
        AcceptorRequest::P1a(higher),
        AcceptorRequest::P1a(lower),
        AcceptorRequest::P2a(pvalue),
    ];
    program.reset(TraceMode::Off);
    let calls = requests.map(|request| AcceptorCall { object: 0, request });
    let replies = program.call_acceptors(&calls)?;
    Ok(replies.iter().any(|(reply, _)| reply.is_none()))
}
