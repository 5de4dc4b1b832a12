"""About to be removed: use `results.study.load_table`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile
from pathlib import Path

from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.results import planned
from eraft_analysis.results.loading import row_member
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.results.sweep_table import COLUMNS, read_rows
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.remarks import Remark, grouped
from eraft_analysis.traces.run import Run


@dataclass(frozen=True)
class RunRow:
    """One run of a sweep: its values, what it came to, and where its traces are."""

    directory: Path
    cells: dict[str, str]

    def __getitem__(self, name: str) -> str:
        """The text of a column; raises NotComparableError when the sweep has no such column."""
        if name not in self.cells:
            raise NotComparableError(f"the sweep has no column {name}")
        return self.cells[name]

    def number(self, name: str) -> float:
        """The number in a column; raises NotComparableError when there is none."""
        text = self[name]
        try:
            return float(text)
        except ValueError:
            raise NotComparableError(f"{self['run']} has no {name}") from None

    def positive(self, name: str) -> float:
        """The number in a column that something is divided by; raises NotComparableError when it is 0."""
        value = self.number(name)
        if value <= 0:
            raise NotComparableError(f"{self['run']} has a {name} of {value:g}")
        return value

    @property
    def axes(self) -> list[str]:
        """The names of the sweep's axes, the seed included."""
        names = (name for name in self.cells if name != COLUMNS[0])
        return list(takewhile(lambda name: name not in COLUMNS, names))

    @property
    def settings(self) -> frozenset[tuple[str, str]]:
        """The values of the axes, but for the seed."""
        return frozenset((name, self.cells[name]) for name in self.axes if name != "seed")

    @cached_property
    def traces(self) -> Run:
        """The run directory."""
        return Run(self.directory / self["run"])

    @property
    def spec(self) -> Mapping[str, object]:
        """The spec as it was run."""
        return self.traces.manifest.spec


class Results:
    """The runs of one sweep in the order of its table."""

    def __init__(self, directory: Path, rows: Sequence[RunRow]) -> None:
        """Hold rows that were read or chosen."""
        self.directory = directory
        self.rows = list(rows)

    @classmethod
    def read(
        cls, directory: Path, warn: Warn, table: str = "sweep.csv", columns: Sequence[str] = COLUMNS
    ) -> Results | None:
        """Read a sweep's table; None when there is none, or none of its runs was complete."""
        path = directory / table
        if not path.exists():
            return None
        rows = [RunRow(directory, cells) for cells in read_rows(path, columns)]
        if not rows:
            warn(f"{path} has no rows: no run was complete")
        return cls(directory, rows) if rows else None

    @classmethod
    def planned(cls, directory: Path) -> Results | None:
        """The runs of a plan whose tasks were run one by one; None when there is none that went on to its end."""
        rows = [RunRow(directory, cells) for cells in planned.table(directory, COLUMNS)]
        return cls(directory, rows) if rows else None

    def __iter__(self) -> Iterator[RunRow]:
        """Go through the runs."""
        return iter(self.rows)

    @property
    def remarks(self) -> list[Remark]:
        """The caveats of the runs."""
        return grouped((row["run"], text) for row in self for text in row_member(row.directory, row.cells).remarks)

    def __len__(self) -> int:
        """How many runs there are."""
        return len(self.rows)

    def where(self, **values: str) -> Results:
        """The runs with these values; raises NotComparableError when there are none."""
        rows = [row for row in self.rows if all(row[name] == value for name, value in values.items())]
        if not rows:
            wanted = ", ".join(f"{name}={value}" for name, value in values.items())
            raise NotComparableError(f"no run with {wanted}")
        return Results(self.directory, rows)

    def split(self, axis: str, first: str, second: str) -> Results:
        """These runs with two more columns, from an axis whose cases are named like `geo-raft-5`."""
        rows = []
        for row in self.rows:
            name, _, value = row[axis].rpartition("-")
            rows.append(RunRow(row.directory, {**row.cells, first: name, second: value}))
        return Results(self.directory, rows)

    def like(self, others: Results) -> Results:
        """The runs whose settings others have, too; seeds do not count.

        Raises NotComparableError when there are none.
        """
        theirs = {row.settings for row in others}
        rows = [row for row in self.rows if row.settings in theirs]
        if not rows:
            raise NotComparableError("no two runs have the same settings")
        return Results(self.directory, rows)

    def values(self, name: str) -> list[str]:
        """The values of an axis in their order."""
        return list(dict.fromkeys(row[name] for row in self.rows))

    def mean(self, name: str) -> Interval:
        """The mean of a column over these runs, which differ in their seeds alone."""
        return interval([row.number(name) for row in self.rows])

    def ratio(self, other: Results, name: str) -> Interval:
        """The mean over seeds of this column divided by that of other runs with the same seeds."""
        return interval([row.number(name) / twin.positive(name) for row, twin in self.pairs(other)])

    def pairs(self, other: Results) -> list[tuple[RunRow, RunRow]]:
        """These runs, each with the one of the same seed among others; raises NotComparableError without any."""
        twins = {row["seed"]: row for row in other}
        pairs = [(row, twins[row["seed"]]) for row in self.rows if row["seed"] in twins]
        if not pairs:
            raise NotComparableError("no two runs have the same seed")
        return pairs

    def sound(self) -> Results:
        """Those of these runs that ended and broke no check, as the numbers of others say nothing.

        Raises NotComparableError when there is none.
        """
        good = [row for row in self.rows if row["verdict"] in ("pass", "unknown")]
        if not good:
            raise NotComparableError(f"all {len(self)} runs failed or broke a check, such as {self.rows[0]['run']}")
        return Results(self.directory, good)
