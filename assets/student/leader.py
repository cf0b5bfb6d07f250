# The key decision of a Paxos leader. This one prefers its own command, which is unsafe: fix it.
# Every time you save, `paxoscope test` looks for a run in which it fails.
#
# A ballot is a pair (round, leader), shown as 0.1 for (0, 1).
# Python orders pairs the way Paxos needs: (0, 0) < (0, 1) < (1, 0).

# A majority has promised your ballot. Return the command to propose for one slot.
#   wanted    Your own proposal for the slot, or None.
#   accepted  What that majority has accepted for the slot: a list of distinct
#             (ballot, command) pairs in any order. It is never empty: if nothing
#             was accepted, the leader proposes `wanted` without calling this.
def choose(wanted, accepted):
    return wanted or accepted[0][1]
