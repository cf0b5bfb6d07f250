"""Typical student acceptors. Each docstring begins with the expected verdict."""


class Paper:
    """Correct: the paper's acceptor."""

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
    """Wrong: accepts in any ballot."""

    def p2a(self, ballot, slot, command):
        self.accepted.append((ballot, slot, command))
        return ballot


class PromisesLower(Paper):
    """Wrong: lowers its promise."""

    def p1a(self, ballot):
        self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ForgetsItsPromise(Paper):
    """Wrong: never stores its promise, so it never accepts."""

    def p1a(self, ballot):
        return max(ballot, self.ballot_num), self.accepted


class ClearsVotesOnPromise(Paper):
    """Wrong: clears its pvalues on each new promise."""

    def p1a(self, ballot):
        if ballot > self.ballot_num:
            self.ballot_num = ballot
            self.accepted = []
        return self.ballot_num, self.accepted


class ReportsNothing(Paper):
    """Wrong: reports no pvalues."""

    def p1a(self, ballot):
        return super().p1a(ballot)[0], []


class ReportsThisBallotOnly(Paper):
    """Wrong: reports only the pvalues of the ballot being promised."""

    def p1a(self, ballot):
        super().p1a(ballot)
        return self.ballot_num, [vote for vote in self.accepted if vote[0] == self.ballot_num]


class NeverStoresVotes(Paper):
    """Wrong: votes without storing the pvalue."""

    def p2a(self, ballot, slot, command):
        return self.ballot_num


class RefusesWithYes(Paper):
    """Wrong: replies with the leader's ballot even when it refuses."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted.append((ballot, slot, command))
        return ballot


class KeepsTheLastOnly(Paper):
    """Wrong: stores one pvalue for all slots."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted = [(ballot, slot, command)]
        return self.ballot_num


class KeepsTheFirstOfEachSlot(Paper):
    """Wrong: votes again in a slot but stores only the first pvalue."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num and slot not in [vote[1] for vote in self.accepted]:
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class AcceptsOneCommandInASlot(Paper):
    """Wrong: refuses a second command for a slot."""

    def p2a(self, ballot, slot, command):
        if any(vote[1] == slot and vote[2] != command for vote in self.accepted):
            return None
        return super().p2a(ballot, slot, command)


class AcceptsOnce(Paper):
    """Wrong: accepts only one pvalue."""

    def p2a(self, ballot, slot, command):
        return None if self.accepted else super().p2a(ballot, slot, command)


class PromisesOnce(Paper):
    """Wrong: promises only one ballot."""

    def p1a(self, ballot):
        if self.ballot_num == (-1, -1):
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class AnswersItsOldBallot(Paper):
    """Wrong: replies with its previous promise."""

    def p1a(self, ballot):
        before = self.ballot_num
        self.ballot_num = max(ballot, before)
        return before, self.accepted


class WantsAHigherBallotToAccept(Paper):
    """Wrong: accepts only above its promise."""

    def p2a(self, ballot, slot, command):
        if ballot > self.ballot_num:
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class ComparesRoundsForAPromise(Paper):
    """Wrong: p1a ignores the leader id."""

    def p1a(self, ballot):
        if ballot[0] >= self.ballot_num[0]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ComparesRoundsToAccept(Paper):
    """Wrong: p2a ignores the leader id."""

    def p2a(self, ballot, slot, command):
        if ballot[0] == self.ballot_num[0]:
            self.accepted.append((ballot, slot, command))
            return ballot
        return self.ballot_num


class ComparesLeadersFirst(Paper):
    """Wrong: compares leader ids before rounds."""

    def p1a(self, ballot):
        if ballot[::-1] > self.ballot_num[::-1]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class RefusesIfItHasAccepted(Paper):
    """Wrong: stops promising after its first vote."""

    def p1a(self, ballot):
        return None if self.accepted else super().p1a(ballot)


class LowersItsBallotToAccept(Paper):
    """Wrong: adopts the ballot of every p2a."""

    def p2a(self, ballot, slot, command):
        self.ballot_num = ballot
        self.accepted.append((ballot, slot, command))
        return ballot


class ComparesTheWrongWayRound(Paper):
    """Wrong: promises lower ballots instead of higher ones."""

    def p1a(self, ballot):
        if self.ballot_num == (-1, -1) or self.ballot_num >= ballot:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class RefusesHigherBallots(Paper):
    """Wrong: refuses higher ballots, so it never promises."""

    def p1a(self, ballot):
        if ballot > self.ballot_num:
            return self.ballot_num, self.accepted
        self.ballot_num = ballot
        return self.ballot_num, self.accepted


class ForgetsTheBallotOfACommand(Paper):
    """Wrong: reports every pvalue with the ballot being promised."""

    def p1a(self, ballot):
        super().p1a(ballot)
        return self.ballot_num, [(self.ballot_num, slot, command) for _, slot, command in self.accepted]


class IgnoresItsPromise(Paper):
    """Wrong: p2a checks its votes instead of its promise."""

    def p2a(self, ballot, slot, command):
        if all(ballot >= vote[0] for vote in self.accepted):
            self.accepted.append((ballot, slot, command))
            return ballot
        return self.ballot_num


class ReportsItsLastAcceptOnly(Paper):
    """Wrong: reports its latest pvalue, not the latest of each slot."""

    def p1a(self, ballot):
        return super().p1a(ballot)[0], self.accepted[-1:]


class ForgetsPromiseAfterVote(Paper):
    """Wrong: forgets its promise after voting."""

    def p2a(self, ballot, slot, command):
        if ballot != self.ballot_num:
            return self.ballot_num
        self.accepted.append((ballot, slot, command))
        self.ballot_num = (-1, -1)
        return ballot


class RefusesSilently(Paper):
    """Correct: a missing reply counts as a refusal."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted.append((ballot, slot, command))
            return ballot


class AcceptsHigherBallots(Paper):
    """Correct: a vote in a higher ballot is also a promise."""

    def p2a(self, ballot, slot, command):
        if ballot >= self.ballot_num:
            self.ballot_num = ballot
            self.accepted.append((ballot, slot, command))
        return self.ballot_num


class KeepsADictionary(Paper):
    """Correct: only the latest pvalue of each slot matters."""

    def __init__(self):
        self.ballot_num = (-1, -1)
        self.accepted = {}

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted[slot] = (ballot, command)
        return self.ballot_num


class PromisesHigherRoundsOnly(Paper):
    """Correct: refuses more than it has to."""

    def p1a(self, ballot):
        if ballot[0] > self.ballot_num[0]:
            self.ballot_num = ballot
        return self.ballot_num, self.accepted


class VotesWithoutRaisingItsPromise(KeepsADictionary):
    """Wrong: accepts a higher ballot, and then lets a lower one overwrite that vote."""

    def p2a(self, ballot, slot, command):
        if ballot < self.ballot_num:
            return self.ballot_num
        self.accepted[slot] = (ballot, command)
        return ballot


class ReportsOnlyOnce(Paper):
    """Wrong: reports nothing in reply to a duplicate p1a."""

    def p1a(self, ballot):
        is_duplicate = ballot == self.ballot_num
        super().p1a(ballot)
        return self.ballot_num, [] if is_duplicate else self.accepted


class HasSixteenBuckets(Paper):
    """Wrong: slots 1 and 17 overwrite each other."""

    def p2a(self, ballot, slot, command):
        if ballot == self.ballot_num:
            self.accepted = [vote for vote in self.accepted if vote[1] % 16 != slot % 16]
        return super().p2a(ballot, slot, command)
