"""What students let a new leader ask for. Each begins with what it is: wrong, or only different from the paper's."""
from collections import Counter


def highest(wanted, accepted):
    """Right: as in the paper."""
    return max(accepted)[1]


def own_first(wanted, accepted):
    """Wrong: what it wants itself comes first."""
    return wanted or accepted[0][1]


def own_if_accepted(wanted, accepted):
    """Wrong: its own, if anybody has accepted that."""
    return wanted if wanted in [command for _, command in accepted] else max(accepted)[1]


def first(wanted, accepted):
    """Wrong: the one that it heard of first."""
    return accepted[0][1]


def last(wanted, accepted):
    """Wrong: the one that it heard of last."""
    return accepted[-1][1]


def lowest(wanted, accepted):
    """Wrong: the one that was accepted first."""
    return min(accepted)[1]


def most_frequent(wanted, accepted):
    """Wrong: the one that was accepted most often."""
    return Counter(command for _, command in accepted).most_common(1)[0][0]


def greatest_letter(wanted, accepted):
    """Wrong: it compares commands, not ballots."""
    return max(command for _, command in accepted)


def highest_round(wanted, accepted):
    """Wrong: to it, (0, 0) is as high as (0, 1)."""
    return max(accepted, key=lambda one: one[0][0])[1]


def highest_leader(wanted, accepted):
    """Wrong: to it, (0, 1) is higher than (1, 0)."""
    return max(accepted, key=lambda one: one[0][::-1])[1]


def forgets_the_highest(wanted, accepted):
    """Wrong: it looks for the highest ballot, but doesn't remember the highest so far."""
    highest = (-1, -1)
    for ballot, command in accepted:
        if ballot > highest:
            wanted = command
    return wanted


def own_if_they_differ(wanted, accepted):
    """Wrong: if acceptors don't agree, it takes its own."""
    commands = {command for _, command in accepted}
    return commands.pop() if len(commands) == 1 else wanted or min(commands)


def sorted_by_ballot(wanted, accepted):
    """Right: the same in other words."""
    return sorted(accepted, key=lambda one: one[0])[-1][1]
