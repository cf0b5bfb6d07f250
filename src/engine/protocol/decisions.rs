//! A replica's `decisions` (Figure 1 of the PMMC paper), indexed both by slot and by command.

use std::hash::{Hash, Hasher};
use std::ops::Deref;

use super::{CommandId, SharedMap, SharedSet, Slot};

/// A set of pairs `⟨slot, command⟩` with at most one command per slot. It dereferences to a map
/// from slot to command.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Decisions {
    by_slot: SharedMap<Slot, CommandId>,
    /// The same pairs, so that finding a command doesn't take a scan of the whole log.
    by_command: SharedSet<(CommandId, Slot)>,
}

impl Decisions {
    /// Records that `command` is decided for `slot`, in place of any other command.
    pub fn insert(&mut self, slot: Slot, command: CommandId) {
        if let Some(replaced) = self.by_slot.insert(slot, command) {
            self.by_command.remove(&(replaced, slot));
        }
        self.by_command.insert((command, slot));
    }

    /// Returns the lowest slot for which `command` is decided, if there is any.
    pub fn first_slot_of(&self, command: CommandId) -> Option<Slot> {
        let &(found, slot) = self.by_command.get_next(&(command, Slot(0)))?;
        (found == command).then_some(slot)
    }
}

impl Deref for Decisions {
    type Target = SharedMap<Slot, CommandId>;

    fn deref(&self) -> &Self::Target {
        &self.by_slot
    }
}

impl Hash for Decisions {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.by_slot.hash(state);
    }
}

#[cfg(test)]
mod tests {
    use std::hash::BuildHasher;

    use foldhash::quality::FixedState;

    use super::*;

    #[test]
    fn first_slot_of_a_command_is_the_lowest_that_still_holds_it() {
        let [a, b, c] = [0, 1, 2].map(CommandId::with_default_name);
        let mut decisions = Decisions::default();
        for (slot, command) in [(5, a), (2, a), (3, c)] {
            decisions.insert(Slot(slot), command);
        }
        assert_eq!(decisions.first_slot_of(a), Some(Slot(2)));
        assert_eq!(decisions.first_slot_of(b), None);

        decisions.insert(Slot(2), b);
        assert_eq!(decisions.first_slot_of(a), Some(Slot(5)));
        assert_eq!(decisions.first_slot_of(b), Some(Slot(2)));
    }

    /// The model checker stores only the hash of each state. If two states had the same hash, it
    /// would skip one of them.
    #[test]
    fn different_decisions_have_different_hashes() {
        let [with_a, with_b] = [0, 1].map(|index| {
            let mut decisions = Decisions::default();
            decisions.insert(Slot(1), CommandId::with_default_name(index));
            FixedState::default().hash_one(decisions)
        });
        assert_ne!(with_a, with_b);
    }
}
