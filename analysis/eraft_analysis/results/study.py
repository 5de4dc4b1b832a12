"""Runs and sweeps as one labelled collection."""

from __future__ import annotations

import os
import warnings
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from copy import copy
from pathlib import Path
from typing import Self

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results import frames, labels, loading, series, sweep_table
from eraft_analysis.results.member import Member, latency_metric
from eraft_analysis.results.selection import as_text, matching
from eraft_analysis.results.statistics import Interval, bounds_of, interval
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.quantity import Scale, scale
from eraft_analysis.traces.remarks import Remark, grouped
from eraft_analysis.traces.run import ALL, READS, Run
from eraft_analysis.traces.scope import Scope

__all__ = ["Member", "Study", "latency_metric", "load", "load_table"]

#: An error lists at most this many values.
_MOST_LISTED = 20


class Study:
    """Runs with the axes along which they differ. Runs with the same values differ only in their seeds."""

    def __init__(self, members: Sequence[Member], warn: Warn, whole: Study | None = None) -> None:
        """Hold runs that `load` labelled, or a part of the study `whole`."""
        self.members = list(members)
        self.warn = warn
        self.whole: Study = whole or self

    def __len__(self) -> int:
        """The number of runs."""
        return len(self.members)

    def __iter__(self) -> Iterator[Member]:
        """Iterate over the members."""
        return iter(self.members)

    @property
    def runs(self) -> list[Run]:
        """The run directories."""
        return [member.run for member in self.members]

    @property
    def axes(self) -> list[str]:
        """The axes on which these runs differ; the seed is none."""
        return [axis for axis in self.members[0].labels if len(self.values(axis)) > 1]

    def values(self, axis: str) -> list[str]:
        """The values of an axis or another column: numbers ascending, names in the order of the runs."""
        values = list(dict.fromkeys(self._texts(axis)))
        numbers = self.scale(axis)
        return sorted(values, key=numbers.values.__getitem__) if numbers else values

    def scale(self, axis: str) -> Scale | None:
        """The values of an axis as numbers with a unit; None if they are names."""
        return scale(dict.fromkeys(self.whole._texts(axis)))

    def number(self, axis: str, value: str) -> int:
        """The series number of a value, which is the same in every part of a study."""
        return series.numbers(self.whole.values(axis))[value]

    def is_load(self, axis: str) -> bool:
        """Whether the axis changes the offered load and nothing else."""
        if labels.LOAD.fullmatch(axis):
            return True
        parts = self.split([other for other in self.axes if other != axis]).values()
        keys = {key for part in parts for key in labels.differences([labels.settings(run) for run in part.runs])}
        return bool(keys) and all(labels.LOAD.fullmatch(key) for key in keys)

    def is_scenario(self, axis: str) -> bool:
        """Whether the axis has the scenarios of an evaluation; a sweep's own axis of that name is like any other."""
        return axis == "scenario" and axis not in self.members[0].cells

    def where(self, values: Mapping[str, object] | None = None, /, **more: object) -> Self:
        """The runs with a value, or one of a list of values, in each of these columns of `table()`.

        A value is the sweep's text, such as `"50ms"`, or what the table shows, such as `0.05`.
        """
        kept, conditions = set(range(len(self))), {**(values or {}), **more}
        for column, value in conditions.items():
            wanted = value if isinstance(value, Iterable) and not isinstance(value, str | Mapping) else [value]
            kept &= {index for one in wanted for index in self._matching(column, as_text(one))}
        if not kept:
            listed = ", ".join(f"{column}={value}" for column, value in conditions.items())
            raise AnalysisError(f"found no run with all of these values: {listed}")
        return self.part(self.members[index] for index in sorted(kept))

    def _matching(self, column: str, wanted: str) -> set[int]:
        """The indices of the runs with a value; raises AnalysisError if there is none."""
        texts, found = self._texts(column), set()
        if column in self.members[0].labels:
            found = {index for index, text in enumerate(texts) if text == wanted}
            shown = {} if found else labels.readable(self.whole.values(column))
            found |= {index for index, text in enumerate(texts) if shown.get(text) == wanted}
        if found := found or matching(wanted, texts, frames.column(self, column).to_list()):
            return found
        known = [value or "an empty value" for value in self.values(column)]
        more = f" or {len(known) - _MOST_LISTED} more" if len(known) > _MOST_LISTED else ""
        raise AnalysisError(f"found no run with {column}={wanted}, expected {', '.join(known[:_MOST_LISTED])}{more}")

    def _texts(self, column: str) -> list[str]:
        texts = [member.get(column) for member in self]
        if all(text is None for text in texts):
            axes = ", ".join([*self.members[0].labels, "seed", "run", "verdict"])
            raise AnalysisError(f"found no axis {column}, expected one of {axes}, or another column of the table")
        return [text or "" for text in texts]

    def part(self, members: Iterable[Member]) -> Self:
        """A copy with only these of its members."""
        part = copy(self)
        part.members = list(members)
        return part

    def within(self, scope: Scope) -> Self:
        """A copy whose runs are opened again with a scope."""
        return self.part(Member(Run(one.path, self.warn, scope), one.name, one.labels, one.cells) for one in self)

    def judged(self) -> Self:
        """A copy in which no run scores its successes as within the SLO because it has none, while others have one."""
        slos = {tuple(sorted(member.slo_ms.items())) for member in self if member.slo_ms}
        if not slos:
            return self
        common = slos.pop() if len(slos) == 1 else None
        return self.part(one.judged_by(common) if one.slo_ms == {} and one.is_judged else one for one in self)

    def split(self, axes: Sequence[str]) -> dict[tuple[str, ...], Self]:
        """A study for each combination of values that these axes have, in order."""
        orders = [self.values(axis) for axis in axes]
        parts: dict[tuple[str, ...], list[Member]] = {}
        for member in self.members:
            parts.setdefault(tuple(member.get(axis) or "" for axis in axes), []).append(member)
        keys = sorted(parts, key=lambda key: [order.index(value) for order, value in zip(orders, key, strict=True)])
        return {key: self.part(parts[key]) for key in keys}

    def sound(self) -> Self:
        """Without the runs that have a `flaw`, each of which is named. A single run stays, unless it has no results."""
        flawed = [member for member in self.members if member.flaw]
        if not flawed:
            return self
        if len(self) == 1:
            message = f"{flawed[0].name}: {flawed[0].flaw}"
            if flawed[0].is_cut_off:
                raise AnalysisError(message)
            self.warn(message)
            return self
        if len(flawed) == len(self):
            raise AnalysisError(f"none of the {len(self)} runs can be used, such as {flawed[0].name}: {flawed[0].flaw}")
        for member in flawed:
            self.warn(f"{member.name} is left out: {member.flaw}")
        return self.part(member for member in self if not member.flaw)

    @property
    def flaw(self) -> str | None:
        """The first `flaw` of a run. Whatever shows these runs' results must show it too."""
        return next(filter(None, (member.flaw for member in self)), None)

    @property
    def operations(self) -> list[str]:
        """The kinds of operation: reads first, then the more frequent."""
        counts: dict[str, int] = {}
        for member in self.members:
            for name, row in member.operations.items():
                counts[name] = counts.get(name, 0) + row["offered"]
        return sorted(counts.keys() - {ALL}, key=lambda name: (name not in READS, -counts[name], name))

    @property
    def remarks(self) -> list[Remark]:
        """The caveats of the runs, grouped by code, most serious first."""
        return grouped((member.name, remark) for member in self.members for remark in member.remarks)

    def remark_counts(self) -> dict[str, int]:
        """The number of runs that have each code, most frequent first."""
        return dict(Counter(code for member in self for code in dict.fromkeys(member.remark_codes)).most_common())

    def with_remark(self, *codes: str) -> Self:
        """The runs that have a remark with one of these codes; raises AnalysisError if there is none."""
        if kept := [member for member in self if set(codes).intersection(member.remark_codes)]:
            return self.part(kept)
        known = ", ".join(self.remark_counts()) or "none"
        raise AnalysisError(f"found no run with the remark {' or '.join(codes)}; the runs have {known}")

    def without_remark(self, *codes: str) -> Self:
        """The runs that have no remark with one of these codes; raises AnalysisError if there is none."""
        if kept := [member for member in self if set(codes).isdisjoint(member.remark_codes)]:
            return self.part(kept)
        raise AnalysisError(f"found no run without the remark {' or '.join(codes)}")

    def mean(self, metric: str, factor: float = 1) -> Interval | None:
        """The mean of a metric over the runs that have it, with a 95 % confidence interval within its bounds."""
        values = [value for member in self.members if (value := member.metrics.get(metric)) is not None]
        return interval(values, bounds_of(metric)).scaled(factor) if values else None

    def table(self) -> pl.DataFrame:
        """A row for each run: `run`, the axes, `seed`, the metrics, `verdict`, `complete` and `remarks`.

        It also has `remark_codes`, and every other column of `sweep.csv`.
        """
        return frames.table(self.judged())

    def summary(self) -> pl.DataFrame:
        """A row for each configuration and metric: the axes, `metric`, `mean`, `low`, `high` and `runs`.

        That of a single run with a `flaw` has it as a last column.
        """
        return frames.summary(self.judged())

    def trace(self, name: str, columns: list[str] | None = None) -> pl.DataFrame:
        """The rows of a trace of all runs, after `run`, the axes and `seed`. Count each row `weight` times."""
        return frames.trace(self, name, columns)


def load(*paths: str | os.PathLike[str], warn: Warn = warnings.warn, scope: Scope | None = None) -> Study:
    """Open run directories, sweeps and evaluations; raises AnalysisError for others. Traces are read on demand."""
    return Study(loading.open_members([Path(path) for path in paths], warn, scope), warn)


def load_table(
    directory: Path, warn: Warn, table: str = sweep_table.FILE, columns: Sequence[str] = sweep_table.COLUMNS
) -> Study | None:
    """Every row of a sweep's table, also those of runs that crashed or were deleted; None if there is no row.

    Unlike `load`, it opens no run directory until one is needed, and the metrics are only the table's columns.
    """
    members = [loading.row_member(directory, cells) for cells in loading.table_rows(directory / table, warn, columns)]
    return Study(members, warn) if members else None
