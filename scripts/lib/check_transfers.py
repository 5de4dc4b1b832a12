"""Checks the history of the example `bank` against an independent model.

    check_transfers.py DIRECTORY

DIRECTORY/customers-N has the requests and replies of node N's clients, and DIRECTORY/state-N the transfers in its
final state. Exit codes: 0 every check passed; 1 a check failed.
"""

import sys
from bisect import bisect_left
from pathlib import Path
from typing import NamedTuple, NoReturn


class Transfer(NamedTuple):
    """A transfer, with a unique name."""

    name: str
    source: int
    target: int
    amount: int


class Bank:
    """The expected balances."""

    def __init__(self) -> None:
        """Begins with 100 in each account."""
        self.balances = [100] * 8

    def apply(self, transfer: Transfer) -> int:
        """Moves the money if there is enough, and returns the remaining balance."""
        if transfer.amount <= self.balances[transfer.source]:
            self.balances[transfer.source] -= transfer.amount
            self.balances[transfer.target] += transfer.amount
        return self.balances[transfer.source]


class Read(NamedTuple):
    """The result of a read: the balances after this many transfers."""

    began: int
    ended: int
    transfers: int
    balances: list[int]


def fail(text: str) -> NoReturn:
    """Ends the check."""
    sys.exit(f"check_transfers: {text}")


def transfer(words: list[str]) -> Transfer:
    """A transfer from its words."""
    return Transfer(words[0], int(words[1]), int(words[2]), int(words[3]))


def final_state(directory: Path) -> list[Transfer]:
    """The transfers that took effect, on which all nodes agree."""
    states: dict[str, list[Transfer]] = {}
    for path in sorted(directory.glob("state-*")):
        lines = [line.split() for line in path.read_text().splitlines()]
        state = [transfer(words[1:]) for words in lines if words[0] == "took"]
        if not lines or lines[-1][0] != "end" or int(lines[-1][1]) > len(state):
            fail(f"{path.name} does not end")
        states[path.name] = state
    if len(states) != 3:
        fail(f"found the states of {len(states)} nodes, expected 3")
    first = next(iter(states.values()))
    for name, state in states.items():
        if state != first:
            fail(f"{name} differs from the others")
    return first


def main() -> None:
    """Reads the history and checks it."""
    directory = Path(sys.argv[1])
    asked: dict[str, tuple[int, Transfer]] = {}
    told: dict[str, tuple[int, int, int]] = {}
    never: list[str] = []
    reads: list[Read] = []
    for path in sorted(directory.glob("customers-*")):
        # A line without a newline was cut off by a kill.
        for line in path.read_text().splitlines(keepends=True):
            words = line.split()
            if not line.endswith("\n"):
                continue
            if words[0] == "ask":
                asked[words[2]] = (int(words[1]), transfer(words[2:]))
            elif words[0] == "told":
                told[words[2]] = (int(words[1]), int(words[3]), int(words[4]))
            elif words[0] == "read":
                reads.append(Read(int(words[1]), int(words[2]), int(words[3]), [int(n) for n in words[4].split(",")]))
            elif words[0] == "error" and words[3] == "never":
                never.append(words[2])
    state = final_state(directory)

    places = {entry.name: place for place, entry in enumerate(state, 1)}
    if len(places) != len(state):
        fail("a transfer took effect twice")
    lost = [name for name in told if name not in places]
    if lost:
        fail(f"{len(lost)} transfers were acknowledged and are lost, such as {lost[0]}")
    for name in never:
        if name in places:
            fail(f"{name} took effect, and its customer was told that it did not")

    # The model, in the order of the state.
    bank = Bank()
    balances = [list(bank.balances)]
    latest = 0
    for place, entry in enumerate(state, 1):
        if entry.name not in asked or asked[entry.name][1] != entry:
            fail(f"{entry} took effect, but was never requested")
        left = bank.apply(entry)
        balances.append(list(bank.balances))
        if entry.name in told:
            ended, number, answer = told[entry.name]
            if (number, answer) != (place, left):
                fail(f"{entry.name}: found place {number} with {answer} left, expected {place} with {left}")
            if ended < latest:
                fail(f"{entry.name} was answered before one began that took effect earlier")
        latest = max(latest, asked[entry.name][0])

    # Each read shows a state between what had ended before it and what began after it, and none goes back.
    ends = sorted((told[name][0], places[name]) for name in told)
    known = prefix_maxima([place for _, place in ends])
    reads.sort(key=lambda read: read.ended)
    seen = prefix_maxima([read.transfers for read in reads])
    read_ends = [read.ended for read in reads]
    for read in reads:
        if read.transfers >= len(balances) or read.balances != balances[read.transfers]:
            fail(f"{read} is no state of the model")
        if (
            read.transfers < known[bisect_left(ends, (read.began, 0))]
            or read.transfers < seen[bisect_left(read_ends, read.began)]
        ):
            fail(f"{read} misses an operation that returned before it began")
        if read.transfers > 0 and asked[state[read.transfers - 1].name][0] > read.ended:
            fail(f"{read} includes a transfer requested later")

    open_ends = len(asked) - len(told) - len(never)
    print(
        f"{len(told)} transfers and {len(reads)} reads were answered, and agree with the model; of {open_ends} "
        f"transfers without a reply {len(state) - len(told)} took effect, each once"
    )


def prefix_maxima(values: list[int]) -> list[int]:
    """The largest of the first n values, for each n from 0 on."""
    result = [0]
    for value in values:
        result.append(max(result[-1], value))
    return result


if __name__ == "__main__":
    main()
