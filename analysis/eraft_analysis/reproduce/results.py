"""Deprecated: the interface of earlier releases to a sweep's table. Use `results.study.load_table`."""

from __future__ import annotations

import warnings
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from operator import attrgetter
from pathlib import Path
from typing import Any, Self

from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce import runs
from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.results import loading, planned
from eraft_analysis.results.statistics import Interval
from eraft_analysis.results.study import Member, Study
from eraft_analysis.results.sweep_table import COLUMNS, FILE, swept
from eraft_analysis.traces.load import Warn


@contextmanager
def _not_comparable() -> Iterator[None]:
    try:
        yield
    except AnalysisError as error:
        raise NotComparableError(str(error)) from None


class RunRow(Member):
    """A member that raises NotComparableError for a missing value."""

    def __init__(self, directory: Path, cells: Mapping[str, str]) -> None:
        """Hold a row of the table in a directory."""
        row = loading.row_member(directory, {"run": "", **cells})
        super().__init__(row.path, row.name, row.labels, cells)
        self.directory, self.axes, self.settings = directory, list(swept(cells)), frozenset(row.labels.items())

    __getitem__ = _not_comparable()(Member.__getitem__)
    number = _not_comparable()(Member.number)
    positive = runs.positive
    traces = property(attrgetter("run"))
    spec = property(attrgetter("run.manifest.spec"))


class Results(Study):
    """A study with the functions of `runs` as methods."""

    def __init__(self, directory: Path, rows: Sequence[RunRow]) -> None:
        """Hold rows of the table in a directory."""
        super().__init__(rows, warnings.warn)
        self.directory = directory

    rows = property(attrgetter("members"))
    like, pairs, ratio = runs.same_settings, runs.paired, runs.mean_ratio

    @classmethod
    def read(cls, directory: Path, warn: Warn, table: str = FILE, columns: Sequence[str] = COLUMNS) -> Self | None:
        """See `load_table`."""
        rows = [RunRow(directory, cells) for cells in loading.table_rows(directory / table, warn, columns)]
        return cls(directory, rows) if rows else None

    @classmethod
    def planned(cls, directory: Path) -> Self | None:
        """See `planned.load`."""
        rows = [RunRow(directory, cells) for cells in planned.table(directory, COLUMNS)]
        return cls(directory, rows) if rows else None

    def where(self, values: Mapping[str, object] | None = None, /, **more: object) -> Self:
        """Raises NotComparableError if no run matches."""
        with _not_comparable():
            return super().where(values, **more)

    def values(self, name: str) -> list[str]:
        """The values of a column in the order of the table."""
        return list(dict.fromkeys(row[name] for row in self))

    def mean(self, name: str, factor: float = 1) -> Interval:
        """See `runs.column_mean`."""
        return runs.column_mean(self, name).scaled(factor)

    def sound(self) -> Self:
        """See `runs.passed`."""
        return self.part(runs.passed(self))

    def split(self, axis: Sequence[str], first: str = "", second: str = "") -> Any:
        """These runs with two more columns, from values such as `geo-raft-5`; `Study.split` for a list of axes."""
        if not isinstance(axis, str):
            return super().split(axis)
        parts = [(row.cells, *row[axis].rpartition("-")) for row in self]
        rows = [RunRow(self.directory, {**cells, first: name, second: value}) for cells, name, _, value in parts]
        return Results(self.directory, rows)
