//! The rows that labels keep, so that one stays put while other messages come and go.
//!
//! A row belongs to a digit for as long as that stays beside the same box. So a reply takes the row
//! of its request, and the rows depend on the run alone.

use super::picture::waits_at;
use crate::protocol::ProcessId;
use crate::timeline::RunTree;

/// The height of the lane above the acceptors on the standard screen.
const KEPT_ROWS: usize = 4;
/// The rows are worked out from the last multiple but one of this many steps, which bounds the work.
/// In a column that is never empty, the labels may therefore move once in that many steps.
const EPOCH: usize = 64;

/// Returns the row of each digit from 1 to 9, or `None` if it is free or has to wait for a row.
pub(super) fn rows_of_digits(run: &RunTree) -> [Option<usize>; 9] {
    let epoch = run.step_number() as usize / EPOCH;
    let mut places: [Option<(ProcessId, usize)>; 9] = [None; 9];
    for digits in run.digits_since(epoch.saturating_sub(1) * EPOCH) {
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
