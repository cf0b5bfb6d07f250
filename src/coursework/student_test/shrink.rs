//! Shrinks a failing run to a short, readable one.

use std::collections::BTreeSet;
use std::mem::discriminant;

use crate::protocol::{AcceptorId, Ballot, CommandId, LeaderId, Slot};

use super::execute::ProgramUnderTest;
use super::program::{ProgramError, TraceMode};
use super::record::ExecutedSchedule;
use super::schedule::{Event, EventKind, Schedule};

/// Number of candidates that are run in one batch.
const BATCH_SIZE: usize = 24;

/// The shrinking passes, most aggressive first. Each returns simpler variants of a schedule.
const PASSES: [fn(&Schedule) -> Vec<Schedule>; 7] = [
    candidates_with_fewer_slots,
    candidates_with_fewer_elections,
    candidates_without_two_acceptors,
    candidates_with_fewer_deliveries,
    candidates_with_simpler_election,
    candidates_with_smaller_numbers,
    candidates_with_events_moved,
];

/// A measure of how hard a run is to read. Fields are compared in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Complexity {
    steps: usize,
    proposals: usize,
    /// Sum of all rounds and of the numbers of all leaders, slots and commands.
    magnitude: u64,
    /// Number of groups of consecutive events that belong to one ballot.
    ballot_groups: usize,
}

impl Complexity {
    pub(super) fn measure(execution: &ExecutedSchedule) -> Self {
        let schedule = &execution.schedule;
        let ballots =
            (schedule.ballots()).flat_map(|ballot| [ballot.seqnum, ballot.leader.0.into()]);
        let proposals =
            (schedule.proposals()).flat_map(|(_, slot, command)| [slot.0, command.0.into()]);
        Self {
            steps: execution.steps.len(),
            proposals: schedule.proposals().count(),
            magnitude: ballots.chain(proposals).map(u64::from).sum(),
            ballot_groups: schedule
                .events
                .chunk_by(|a, b| a.ballot == b.ballot)
                .count(),
        }
    }
}

/// Simplifies `failing` for as long as it still fails in the same way. After an error, `failing`
/// is the simplest run found so far.
pub(super) fn shrink(
    subject: &mut ProgramUnderTest<'_>,
    failing: &mut ExecutedSchedule,
) -> Result<(), ProgramError> {
    loop {
        let before = Complexity::measure(failing);
        for pass in PASSES {
            while let Some(simpler) = find_simpler(subject, failing, pass(&failing.schedule))? {
                *failing = simpler;
            }
        }
        if Complexity::measure(failing) == before {
            return Ok(());
        }
    }
}

fn find_simpler(
    subject: &mut ProgramUnderTest<'_>,
    failing: &ExecutedSchedule,
    mut candidates: Vec<Schedule>,
) -> Result<Option<ExecutedSchedule>, ProgramError> {
    candidates.retain(|candidate| *candidate != failing.schedule && candidate.is_valid());
    let kind = |execution: &ExecutedSchedule| execution.failure.as_ref().map(discriminant);
    let complexity = Complexity::measure(failing);
    for batch in candidates.chunks(BATCH_SIZE) {
        let mut executions = subject.run_schedules(batch, TraceMode::Off)?;
        executions
            .retain(|run| kind(run) == kind(failing) && Complexity::measure(run) < complexity);
        if let Some(simplest) = executions.into_iter().min_by_key(Complexity::measure) {
            return Ok(Some(simplest));
        }
    }
    Ok(None)
}

/// Returns a copy of `schedule` with `edit` applied to its event list.
fn with_edited_event_list(schedule: &Schedule, edit: impl FnOnce(&mut Vec<Event>)) -> Schedule {
    let mut schedule = schedule.clone();
    edit(&mut schedule.events);
    schedule
}

/// Returns a copy of `schedule` with `edit` applied to each event.
fn map_events(schedule: &Schedule, mut edit: impl FnMut(&mut Event)) -> Schedule {
    with_edited_event_list(schedule, |events| {
        for event in events {
            edit(event);
        }
    })
}

fn proposed_slots(schedule: &Schedule) -> BTreeSet<Slot> {
    schedule.proposals().map(|(_, slot, _)| slot).collect()
}

/// A p2a for a slot without proposals is never sent, so removing the proposals is enough.
fn candidates_with_fewer_slots(schedule: &Schedule) -> Vec<Schedule> {
    let keeping = |keep: &dyn Fn(Slot) -> bool| {
        map_events(schedule, |event| {
            if let EventKind::Elect { proposals, .. } = &mut event.kind {
                proposals.retain(|slot, _| keep(*slot));
            }
        })
    };
    let variants = |slot| [keeping(&|kept| kept == slot), keeping(&|kept| kept != slot)];
    proposed_slots(schedule)
        .into_iter()
        .flat_map(variants)
        .collect()
}

fn candidates_with_fewer_elections(schedule: &Schedule) -> Vec<Schedule> {
    let without =
        |ballot| with_edited_event_list(schedule, |events| events.retain(|e| e.ballot != ballot));
    schedule.ballots().map(without).collect()
}

/// Reduces five acceptors to three, in every possible way.
fn candidates_without_two_acceptors(schedule: &Schedule) -> Vec<Schedule> {
    if schedule.acceptors <= 3 {
        return Vec::new();
    }
    let pairs = (0..schedule.acceptors).flat_map(|high| (0..high).map(move |low| (low, high)));
    let without = |(low, high)| without_acceptor(&without_acceptor(schedule, high), low);
    pairs.map(without).collect()
}

fn without_acceptor(schedule: &Schedule, removed: u8) -> Schedule {
    let mut smaller = with_edited_event_list(schedule, |events| {
        events.retain(|event| event.acceptor() != Some(AcceptorId(removed)));
        for acceptor in events.iter_mut().filter_map(receiving_acceptor_mut) {
            acceptor.0 -= u8::from(acceptor.0 > removed);
        }
    });
    smaller.acceptors -= 1;
    smaller
}

fn receiving_acceptor_mut(event: &mut Event) -> Option<&mut AcceptorId> {
    match &mut event.kind {
        EventKind::Elect { .. } => None,
        EventKind::P1a { acceptor, .. } | EventKind::P2a { acceptor, .. } => Some(acceptor),
    }
}

/// Removes one delivery, or drops the reply to one p1a.
fn candidates_with_fewer_deliveries(schedule: &Schedule) -> Vec<Schedule> {
    let mut candidates = Vec::new();
    for (index, event) in schedule.events.iter().enumerate().rev() {
        if !event.is_election() {
            candidates.push(with_edited_event_list(schedule, |events| {
                drop(events.remove(index));
            }));
        }
        candidates.push(with_edited_event_list(schedule, |events| {
            if let EventKind::P1a { reply_lost, .. } = &mut events[index].kind {
                *reply_lost = true;
            }
        }));
    }
    candidates
}

/// Removes a restart or a proposal, or reassigns a ballot to another leader.
fn candidates_with_simpler_election(schedule: &Schedule) -> Vec<Schedule> {
    let mut candidates = Vec::new();
    for (index, slot, _) in schedule.proposals() {
        candidates.push(with_edited_event_list(schedule, |events| {
            if let EventKind::Elect { proposals, .. } = &mut events[index].kind {
                proposals.remove(&slot);
            }
        }));
    }
    for ballot in schedule.ballots() {
        candidates.push(map_events(schedule, |event| match &mut event.kind {
            EventKind::Elect { restart, .. } if event.ballot == ballot => *restart = false,
            _ => {}
        }));
        for leader in (0..3).map(LeaderId) {
            let new = Ballot { leader, ..ballot };
            candidates.push(map_ballots(
                schedule,
                |old| {
                    if old == ballot { new } else { old }
                },
            ));
        }
    }
    candidates
}

fn map_ballots(schedule: &Schedule, replace: impl Fn(Ballot) -> Ballot) -> Schedule {
    map_events(schedule, |event| event.ballot = replace(event.ballot))
}

/// Closes gaps between rounds, leaders, slots and commands.
fn candidates_with_smaller_numbers(schedule: &Schedule) -> Vec<Schedule> {
    let mut candidates = Vec::new();
    let rounds = schedule.ballots().map(|ballot| ballot.seqnum).collect();
    for lower in gap_closing_renumberings(0, &rounds) {
        candidates.push(map_events(schedule, |event| {
            event.ballot.seqnum = lower(event.ballot.seqnum);
        }));
    }
    let leaders = schedule.ballots().map(|ballot| ballot.leader.0.into());
    for lower in gap_closing_renumberings(0, &leaders.collect()) {
        candidates.push(map_events(schedule, |event| {
            event.ballot.leader.0 = lower(event.ballot.leader.0.into()) as u8;
        }));
    }
    for lower in gap_closing_renumberings(
        1,
        &proposed_slots(schedule).iter().map(|slot| slot.0).collect(),
    ) {
        candidates.push(map_events(schedule, |event| match &mut event.kind {
            EventKind::Elect { proposals, .. } => {
                let lowered =
                    |(slot, command): (&Slot, &CommandId)| (Slot(lower(slot.0)), *command);
                *proposals = proposals.iter().map(lowered).collect();
            }
            EventKind::P2a { slot, .. } => slot.0 = lower(slot.0),
            EventKind::P1a { .. } => {}
        }));
    }
    let commands = schedule.proposals().map(|(.., command)| command.0.into());
    for lower in gap_closing_renumberings(0, &commands.collect()) {
        candidates.push(map_events(schedule, |event| {
            if let EventKind::Elect { proposals, .. } = &mut event.kind {
                for command in proposals.values_mut() {
                    command.0 = lower(command.0.into()) as u16;
                }
            }
        }));
    }
    candidates
}

/// Returns order-preserving renumberings of `used`. Each closes or halves one gap above `min`.
fn gap_closing_renumberings(min: u32, used: &BTreeSet<u32>) -> Vec<impl Fn(u32) -> u32 + use<>> {
    let mut closers = Vec::new();
    let mut first_free = min;
    for &number in used {
        let gap = number.saturating_sub(first_free);
        for shift in BTreeSet::from([gap, gap / 2, gap.min(1)]) {
            closers.push(move |old| if old >= number { old - shift } else { old });
        }
        first_free = number + 1;
    }
    closers
}

/// Moves a group of consecutive events next to the previous or next event of the same ballot.
fn candidates_with_events_moved(schedule: &Schedule) -> Vec<Schedule> {
    let mut candidates = Vec::new();
    let mut start = 0;
    for group in schedule.events.chunk_by(|a, b| a.ballot == b.ballot) {
        let end = start + group.len();
        let same_ballot = |event: &Event| event.ballot == group[0].ballot;
        if let Some(previous) = schedule.events[..start].iter().rposition(same_ballot) {
            let move_up = |events: &mut Vec<_>| events[previous + 1..end].rotate_right(group.len());
            candidates.push(with_edited_event_list(schedule, move_up));
        }
        if let Some(gap) = schedule.events[end..].iter().position(same_ballot) {
            let move_down = |events: &mut Vec<_>| events[start..end + gap].rotate_left(group.len());
            candidates.push(with_edited_event_list(schedule, move_down));
        }
        start = end;
    }
    candidates
}
