//! What keeps the labels steady while messages come and go: their rows, and the end of a crowd.
//!
//! A row belongs to a digit for as long as that stays beside the same box. So a reply takes the row
//! of its request, and the rows depend on the run alone.

use itertools::Itertools;

use super::picture::waits_at;
use crate::protocol::ProcessId;
use crate::timeline::{Digits, RunTree};

/// The height of the lane above the acceptors on a screen of 30 rows.
const KEPT_ROWS: usize = 4;
/// The rows are worked out from the last multiple but one of this many steps, which bounds the work.
/// In a column that is never empty, the labels may therefore move once in that many steps.
const EPOCH: usize = 64;
/// The most labels that are not a crowd: those of two broadcasts to three acceptors.
const MAX_UNCROWDED_LABELS: usize = 6;

/// Returns the row of each digit from 1 to 9, or `None` if it is free or has to wait for a row.
pub(super) fn rows_of_digits(run: &RunTree) -> [Option<usize>; 9] {
    let mut places: [Option<(ProcessId, usize)>; 9] = [None; 9];
    let mut is_crowded = false;
    for digits in recent_digits(run) {
        let was_crowded = is_crowded;
        is_crowded = is_crowd(digits, was_crowded);
        // The labels that a crowd leaves behind are in the first row already.
        if was_crowded && !is_crowded {
            places = places.map(|place| place.filter(|(process, _)| !is_acceptor(*process)));
        }
        let boxes = digits.holders().map(|holder| holder.map(waits_at));
        for (place, beside) in places.iter_mut().zip(boxes) {
            place.take_if(|(process, _)| Some(*process) != beside);
        }
        for (index, beside) in boxes.into_iter().enumerate() {
            if let (None, Some(process)) = (places[index], beside) {
                let mut rows = (0..KEPT_ROWS).map(|row| (process, row));
                places[index] = rows.find(|place| !places.contains(&Some(*place)));
            }
        }
    }
    places.map(|place| place.map(|(_, row)| row))
}

/// Returns `true` if too many messages wait to read them all.
pub(super) fn is_crowded(run: &RunTree) -> bool {
    recent_digits(run).fold(false, |was_crowded, digits| is_crowd(digits, was_crowded))
}

/// A crowd lasts until no acceptor has more than one label, because the picture would flicker around
/// a single threshold.
fn is_crowd(digits: &Digits, was_crowded: bool) -> bool {
    let boxes = digits.holders().into_iter().flatten().map(waits_at);
    let is_too_many = boxes.clone().count() > MAX_UNCROWDED_LABELS;
    is_too_many || was_crowded && !boxes.filter(|it| is_acceptor(*it)).all_unique()
}

const fn is_acceptor(process: ProcessId) -> bool {
    matches!(process, ProcessId::Acceptor(_))
}

fn recent_digits(run: &RunTree) -> impl Iterator<Item = &Digits> {
    let epoch = run.step_number() as usize / EPOCH;
    run.digits_since(epoch.saturating_sub(1) * EPOCH)
}
