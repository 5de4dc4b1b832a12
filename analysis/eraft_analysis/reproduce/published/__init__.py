"""The published numbers that were obtained, with their sources; README.md in this directory says more."""

from __future__ import annotations

import csv
from dataclasses import dataclass
from functools import cache
from importlib.resources import files

#: How figures name the source of what they draw next to our runs.
CREDIT = "Zhang and others, BW-Raft"

RAFT, BW_RAFT, BFT = "Raft", "BW-Raft", "BFT_BW-Raft"


@dataclass(frozen=True)
class Curve:
    """A published series: a value for each place, in the order of the places."""

    values: dict[int, float]

    def over(self, other: Curve) -> dict[int, float]:
        """This series divided by another one, where both have a value."""
        return {x: value / other.values[x] for x, value in self.values.items() if x in other.values}


@cache
def curves(figure: str) -> dict[str, Curve]:
    """The series of a published figure by system; raises KeyError when there is no such figure."""
    with (files(__package__) / "bwraft.csv").open(encoding="utf-8") as file:
        rows = [row for row in csv.DictReader(file) if row["figure"] == figure]
    if not rows:
        raise KeyError(figure)
    return {system: Curve({int(row["x"]): float(row[system]) for row in rows}) for system in (RAFT, BW_RAFT, BFT)}
