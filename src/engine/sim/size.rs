//! Limits the size of a run, and the work of opening a file.
//!
//! Both are measured as a [`RunSize`]. Each run has a [`SizeMeter`], which refuses a step once the
//! run is full. A file can hold many runs, and can repeat the same steps many times. So a file also
//! has one [`FileBudget`], which it lends to the meter of whichever run it is replaying.

use super::{Event, NotEnabled, SizeLimit, World};

/// The quantities that determine how much time and memory some steps take.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RunSize {
    /// The number of steps.
    pub steps: usize,
    /// The number of [events](Event), such as sent messages. A typical step has three, but a single
    /// election or resend can have thousands.
    pub events: usize,
    /// The number of distinct messages in flight after each step, summed over the steps. A step
    /// takes longer to compute when more messages are in flight.
    pub messages_in_flight: usize,
    /// The length of the steps' lines in a saved run.
    pub saved_bytes: usize,
}

impl RunSize {
    /// The limits of one run, with all its branches.
    pub const MAX_PER_RUN: Self = Self {
        // This limits a run to about 300 MB of memory.
        steps: 25_000,
        events: 250_000,
        messages_in_flight: 20_000_000,
        // This keeps a saved run smaller than the largest file that can be opened.
        saved_bytes: 62_000_000,
    };

    /// The limits of all the runs in one file together. They leave room for the largest single run.
    pub const MAX_PER_FILE: Self = Self {
        steps: 150_000,
        events: 1_000_000,
        messages_in_flight: 40_000_000,
        saved_bytes: 124_000_000,
    };

    /// Returns the size of a step that has no saved line. `world` is the step's result.
    pub(crate) fn of_step(events: &[Event], world: &World) -> Self {
        let messages_in_flight = world.network().messages_with_copy_counts().len();
        Self { steps: 1, events: events.len(), messages_in_flight, saved_bytes: 0 }
    }

    /// Returns the size of work that handles each message in flight as if it had just been sent.
    /// Examples are creating `world`, and changing the timing of its messages.
    pub(crate) fn of_setting_up(world: &World) -> Self {
        let step = Self::of_step(&[], world);
        Self { events: step.messages_in_flight, ..step }
    }

    fn combine(self, other: Self, operation: fn(usize, usize) -> usize) -> Self {
        Self {
            steps: operation(self.steps, other.steps),
            events: operation(self.events, other.events),
            messages_in_flight: operation(self.messages_in_flight, other.messages_in_flight),
            saved_bytes: operation(self.saved_bytes, other.saved_bytes),
        }
    }

    /// Returns the first of `limits` that this size has reached, if any.
    pub fn first_reached(self, limits: Self) -> Option<SizeLimit> {
        [
            (self.steps, limits.steps, "steps"),
            (self.events, limits.events, "events, such as sent messages"),
            (
                self.messages_in_flight,
                limits.messages_in_flight,
                "messages in flight, summed over the steps",
            ),
            (self.saved_bytes, limits.saved_bytes, "bytes of actions"),
        ]
        .into_iter()
        .find_map(|(used, amount, unit)| (used >= amount).then_some(SizeLimit { amount, unit }))
    }

    /// Returns `percent` percent of each quantity.
    #[must_use]
    pub fn percent(self, percent: usize) -> Self {
        let scale = |amount| amount / 100 * percent;
        Self {
            steps: scale(self.steps),
            events: scale(self.events),
            messages_in_flight: scale(self.messages_in_flight),
            saved_bytes: scale(self.saved_bytes),
        }
    }
}

/// The work that opening one file has taken so far.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct FileBudget {
    spent: RunSize,
}

impl FileBudget {
    /// Calls `replay` on `run`, and counts the work against this budget. Once the budget is used
    /// up, the run refuses every step.
    pub(crate) fn lend_to<R: Metered, T>(
        &mut self,
        run: &mut R,
        replay: impl FnOnce(&mut R) -> T,
    ) -> T {
        run.meter_mut().budget = Some(*self);
        let result = replay(run);
        *self = run.meter_mut().budget.take().unwrap_or(*self);
        result
    }

    /// Fails if the budget is used up.
    pub(crate) fn check_room(&self) -> Result<(), NotEnabled> {
        let reached = self.spent.first_reached(RunSize::MAX_PER_FILE);
        reached.map(NotEnabled::FileIsTooLong).map_or(Ok(()), Err)
    }

    /// Counts `work`, or fails if the budget is already used up.
    pub(crate) fn spend(&mut self, work: RunSize) -> Result<(), NotEnabled> {
        self.check_room()?;
        self.spent = self.spent.combine(work, usize::saturating_add);
        Ok(())
    }

    #[cfg(feature = "lesson")]
    pub(crate) const fn spent(self) -> RunSize {
        self.spent
    }
}

/// A run that has a [`SizeMeter`].
pub(crate) trait Metered {
    fn meter_mut(&mut self) -> &mut SizeMeter;
}

/// The size of one run, and the budget of the file that it is being replayed from, if any.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SizeMeter {
    size: RunSize,
    /// The most that any one step has added to each quantity.
    largest_step: RunSize,
    budget: Option<FileBudget>,
}

impl SizeMeter {
    pub(crate) const fn size(&self) -> RunSize {
        self.size
    }

    /// Checks that the run may take a new step.
    pub(crate) fn check_room(&self) -> Result<(), NotEnabled> {
        if self.size.steps >= RunSize::MAX_PER_RUN.steps {
            return Err(NotEnabled::RunIsFull(self.size.steps));
        }
        let mut size = self.size;
        if let Some(budget) = &self.budget {
            budget.check_room()?;
            // The step that fills a run may overshoot the limit. A saved run lists its current
            // branch first, so other steps can follow that step in the file. They always fit if the
            // largest step isn't counted.
            size = size.combine(self.largest_step, usize::saturating_sub);
        }
        size.first_reached(RunSize::MAX_PER_RUN).map(NotEnabled::RunIsTooLarge).map_or(Ok(()), Err)
    }

    /// Counts a new step of the run.
    pub(crate) fn add_step(&mut self, step: RunSize) {
        self.grow(step, step);
    }

    /// Counts a new step that is simulated but not recorded. Messages in flight hardly slow such a
    /// step down, so only a quarter of them count against the file's budget. That leaves room for a
    /// lesson that plots several long duels.
    pub(crate) fn add_unrecorded_step(&mut self, step: RunSize) {
        self.grow(step, RunSize { messages_in_flight: step.messages_in_flight / 4, ..step });
    }

    /// Adds `step` to the run's size, and counts `work` against the file's budget.
    fn grow(&mut self, step: RunSize, work: RunSize) {
        self.size = self.size.combine(step, usize::saturating_add);
        self.largest_step = self.largest_step.combine(step, usize::max);
        // This can't fail if `check_room` has allowed the step.
        _ = self.spend(work);
    }

    /// Counts work that doesn't make the run larger, such as repeating a recorded step. Fails only
    /// if the run is being replayed from a file whose budget is used up.
    pub(crate) fn spend(&mut self, work: RunSize) -> Result<(), NotEnabled> {
        self.budget.as_mut().map_or(Ok(()), |budget| budget.spend(work))
    }
}
