"""A sweep's output: its table and its run directories."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.results import planned
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.traces.cells import unescaped
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.resaved import as_written, is_as_written
from eraft_analysis.traces.run import Run

#: The columns that every sweep.csv has. The axes of the sweep follow the first; later versions add results at the end.
COLUMNS = (
    "run",
    "measured_s",
    "operations",
    "ok",
    "failed",
    "unknown",
    "goodput_per_s",
    "read_p50_ms",
    "read_p95_ms",
    "read_p99_ms",
    "write_p50_ms",
    "write_p95_ms",
    "write_p99_ms",
    "elections",
    "leaderless_ms",
    "outages",
    "unavailable_ms",
    "leader_egress_bytes_per_s",
    "revocations",
    "cost_usd",
    "verdict",
)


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
        try:
            data = path.read_bytes()
            # People look at this table in a spreadsheet, and save it there.
            if not is_as_written(data.split(b"\n", 1)[0]):
                data = as_written(data)
            with io.StringIO(data.decode(), newline="") as file:
                reader = csv.DictReader(file, strict=True)
                header = reader.fieldnames or []
                for name in columns:
                    if name not in header:
                        raise AnalysisError(f"{path}: line 1: the column {name} is missing from the header")
                rows = []
                for cells in reader:
                    if None in cells or None in cells.values():
                        raise AnalysisError(f"{path}: line {reader.line_num}: not as many fields as the header names")
                    # Sweeps are escaped since they have this column.
                    if "within_slo_ratio" in header or columns is not COLUMNS:
                        cells = {unescaped(name): unescaped(text) for name, text in cells.items()}
                    rows.append(RunRow(directory, cells))
        except FileNotFoundError:
            return None
        except (OSError, UnicodeDecodeError, csv.Error) as error:
            raise AnalysisError(f"{path}: cannot be read: {error}") from error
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
