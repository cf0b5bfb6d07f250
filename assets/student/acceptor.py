# A Paxos acceptor. This one promises and accepts everything, which is unsafe: fix it.
# Every time you save, `paxoscope test` looks for a run in which it fails.
#
# A ballot is a pair (round, leader), shown as 0.1 for (0, 1).
# Python orders pairs the way Paxos needs: (0, 0) < (0, 1) < (1, 0).
# Only return values are checked. Keep all state in `self`, in any form you like.

class Acceptor:
    def __init__(self):
        self.ballot_num = (-1, -1)  # The highest ballot promised; lower than any real one.
        self.accepted = []          # The accepted pvalues: (ballot, slot, command).

    # Phase 1: a leader asks for a promise. Return ballot_num and the accepted pvalues.
    # Returning the leader's ballot means yes; any other ballot means no.
    def p1a(self, ballot):
        self.ballot_num = ballot
        return self.ballot_num, self.accepted

    # Phase 2: a leader asks you to accept a command for a slot. Return ballot_num.
    # Returning the leader's ballot means yes; any other ballot means no.
    def p2a(self, ballot, slot, command):
        self.accepted.append((ballot, slot, command))
        return ballot
