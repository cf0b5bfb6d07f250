"""Acceptors that students write. Each begins with what it is: wrong, or only different from the paper's."""


class Paper:
    """Right: as in the paper."""

    def __init__(self):
        self.ballot_num = (-1, -1)
        self.accepted = []

    def p1a(self, ballot):
        if ballot > self.ballot_num:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class AcceptsEverything(Paper):
    """Wrong: it accepts in any ballot."""

    def p2a(self, ballot, slot, command):
        self.accepted.append((ballot, slot, command))
        return ballot


class PromisesLower(Paper):
    """Wrong: it promises a lower ballot, too."""

    def p1a(self, ballot):
        self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ForgetsItsPromise(Paper):
    """Wrong: it says that it has promised, but doesn't write it down. So it accepts in no ballot."""

    def p1a(self, ballot):
        return max(ballot, self.ballot_num), self.accepted


class StartsAnew(Paper):
    """Wrong: with a new ballot, it forgets what it has accepted."""

    def p1a(self, ballot):
        if ballot > self.ballot_num:
            self.ballot_num = ballot
            self.accepted = []
        return self.ballot_num, self.accepted


class ReportsNothing(Paper):
    """Wrong: its promise doesn't say what it has accepted."""

    def p1a(self, ballot):
        return super().p1a(ballot)[0], []


class ReportsThisBallotOnly(Paper):
    """Wrong: it reports only what it has accepted in the ballot that it promises."""

    def p1a(self, ballot):
        super().p1a(ballot)
        return self.ballot_num, [one for one in self.accepted if one[0] == self.ballot_num]


class SaysYesAndKeepsNothing(Paper):
    """Wrong: it accepts, but keeps nothing."""

    def p2a(self, ballot, slot, command):
        return self.ballot_num


class RefusesWithYes(Paper):
    """Wrong: where it refuses, it answers with the leader's ballot, which means yes."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted.append((ballot, slot, command))
        return ballot


class KeepsTheLastOnly(Paper):
    """Wrong: it has one variable for all slots."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted = [(ballot, slot, command)]
        return self.ballot_num


class KeepsTheFirstOfEachSlot(Paper):
    """Wrong: it says yes to another command, but keeps the first one."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num and slot not in [one[1] for one in self.accepted]:
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class AcceptsOneCommandInASlot(Paper):
    """Wrong: it never accepts a second command in a slot."""

    def p2a(self, ballot, slot, command):
        if any(one[1] == slot and one[2] != command for one in self.accepted):
            return None
        return super().p2a(ballot, slot, command)


class AcceptsOnce(Paper):
    """Wrong: it accepts once."""

    def p2a(self, ballot, slot, command):
        return None if self.accepted else super().p2a(ballot, slot, command)


class PromisesOnce(Paper):
    """Wrong: once it has promised, it promises no higher ballot."""

    def p1a(self, ballot):
        if self.ballot_num == (-1, -1):
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class AnswersItsOldBallot(Paper):
    """Wrong: its answer is the ballot that it had promised before."""

    def p1a(self, ballot):
        before = self.ballot_num
        self.ballot_num = max(ballot, before)
        return before, self.accepted


class WantsAHigherBallotToAccept(Paper):
    """Wrong: it accepts only in a ballot above the one that it has promised."""

    def p2a(self, ballot, slot, command):
        if ballot > self.ballot_num:
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class ComparesRoundsForAPromise(Paper):
    """Wrong: to it, (0, 0) is as high as (0, 1)."""

    def p1a(self, ballot):
        if ballot[0] >= self.ballot_num[0]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ComparesRoundsToAccept(Paper):
    """Wrong: it accepts in (0, 0), though it has promised (0, 1)."""

    def p2a(self, ballot, slot, command):
        if ballot[0] == self.ballot_num[0]:
            self.accepted.append((ballot, slot, command))
            return ballot
        return self.ballot_num


class ComparesLeadersFirst(Paper):
    """Wrong: to it, (0, 1) is higher than (1, 0). So L0 never leads again."""

    def p1a(self, ballot):
        if ballot[::-1] > self.ballot_num[::-1]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class RefusesIfItHasAccepted(Paper):
    """Wrong: it promises nothing more once it has accepted a command."""

    def p1a(self, ballot):
        return None if self.accepted else super().p1a(ballot)


class LowersItsBallotToAccept(Paper):
    """Wrong: it accepts in any ballot, and that's its promise from then on."""

    def p2a(self, ballot, slot, command):
        self.ballot_num = ballot
        self.accepted.append((ballot, slot, command))
        return ballot


class ComparesTheWrongWayRound(Paper):
    """Wrong: it promises a ballot if it's lower than the last one."""

    def p1a(self, ballot):
        if self.ballot_num == (-1, -1) or self.ballot_num >= ballot:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class RefusesHigherBallots(Paper):
    """Wrong: it refuses a higher ballot, and promises a lower one. So it never promises anything."""

    def p1a(self, ballot):
        if ballot > self.ballot_num:
            return self.ballot_num, self.accepted
        self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ForgetsTheBallotOfACommand(Paper):
    """Wrong: it remembers only commands. So it reports them with the ballot that it promises."""

    def p1a(self, ballot):
        super().p1a(ballot)
        return self.ballot_num, [(self.ballot_num, slot, command) for _, slot, command in self.accepted]


class LooksAtItsLastAcceptOnly(Paper):
    """Wrong: it accepts unless it has accepted in a higher ballot. What it has promised doesn't count."""

    def p2a(self, ballot, slot, command):
        if all(ballot >= one[0] for one in self.accepted):
            self.accepted.append((ballot, slot, command))
            return ballot
        return self.ballot_num


class ReportsItsLastAcceptOnly(Paper):
    """Wrong: it reports only what it has accepted last, and not that of each slot."""

    def p1a(self, ballot):
        return super().p1a(ballot)[0], self.accepted[-1:]


class IsFreeOnceItHasAccepted(Paper):
    """Wrong: once it has accepted, it forgets its promise."""

    def p2a(self, ballot, slot, command):
        if ballot != self.ballot_num:
            return self.ballot_num
        self.accepted.append((ballot, slot, command))
        self.ballot_num = (-1, -1)
        return ballot


class RefusesWithoutAnAnswer(Paper):
    """Right: no answer means no."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted.append((ballot, slot, command))
            return ballot


class AcceptsHigherBallots(Paper):
    """Right: to accept is to promise."""

    def p2a(self, ballot, slot, command):
        if ballot >= self.ballot_num:
            self.ballot_num = ballot
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class KeepsADictionary(Paper):
    """Right: in each slot, only the last command counts."""

    def __init__(self):
        self.ballot_num = (-1, -1)
        self.accepted = {}

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted[slot] = (ballot, command)
        return self.ballot_num


class PromisesHigherRoundsOnly(Paper):
    """Right: it refuses more than it must."""

    def p1a(self, ballot):
        if ballot[0] > self.ballot_num[0]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted
