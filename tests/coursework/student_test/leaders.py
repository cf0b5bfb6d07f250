"""Typical student `choose` functions. Each docstring begins with the expected verdict."""
from collections import Counter


def highest(wanted, accepted):
    """Correct: the paper's pmax."""
    return max(accepted)[1]


def own_first(wanted, accepted):
    """Wrong: prefers its own proposal."""
    return wanted or accepted[0][1]


def own_if_accepted(wanted, accepted):
    """Wrong: prefers its own proposal if some acceptor reports it."""
    return wanted if wanted in [command for _, command in accepted] else max(accepted)[1]


def first(wanted, accepted):
    """Wrong: takes the first report."""
    return accepted[0][1]


def last(wanted, accepted):
    """Wrong: takes the last report."""
    return accepted[-1][1]


def lowest(wanted, accepted):
    """Wrong: takes the lowest ballot."""
    return min(accepted)[1]


def most_frequent(wanted, accepted):
    """Wrong: takes the command with the most reports."""
    return Counter(command for _, command in accepted).most_common(1)[0][0]


def greatest_letter(wanted, accepted):
    """Wrong: compares commands instead of ballots."""
    return max(command for _, command in accepted)


def highest_round(wanted, accepted):
    """Wrong: ignores the leader id."""
    return max(accepted, key=lambda vote: vote[0][0])[1]


def highest_leader(wanted, accepted):
    """Wrong: compares leader ids before rounds."""
    return max(accepted, key=lambda vote: vote[0][::-1])[1]


def forgets_the_highest(wanted, accepted):
    """Wrong: never updates the running maximum."""
    highest = (-1, -1)
    for ballot, command in accepted:
        if ballot > highest:
            wanted = command
    return wanted


def own_if_they_differ(wanted, accepted):
    """Wrong: prefers its own proposal if the reports differ."""
    commands = {command for _, command in accepted}
    return commands.pop() if len(commands) == 1 else wanted or min(commands)


def sorted_by_ballot(wanted, accepted):
    """Correct: sorts instead of taking the maximum."""
    return sorted(accepted, key=lambda vote: vote[0])[-1][1]


def compares_text(wanted, accepted):
    """Wrong: round 9 sorts after round 10."""
    return max(accepted, key=str)[1]
