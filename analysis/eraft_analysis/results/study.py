"""Runs and sweeps as one labelled collection, with its results as data frames."""

from __future__ import annotations

import os
import warnings
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.results import labels
from eraft_analysis.results.rows import Results
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.quantity import Scale, scale
from eraft_analysis.traces.remarks import Remark, grouped
from eraft_analysis.traces.run import ALL, READS, Run
from eraft_analysis.traces.schema import SCHEMAS
from eraft_analysis.traces.totals import SHARES, Totals


def latency_metric(operation: str, percentile: str) -> str:
    """The name of a metric such as `read_p99_ms`; `p99_ms` is that of all operations."""
    return f"{percentile}_ms" if operation == ALL else f"{operation.replace('-', '_')}_{percentile}_ms"


@dataclass(frozen=True)
class Member:
    """A run, and its value on each axis."""

    run: Run
    #: The name of its directory; its path if another run has that name.
    name: str
    labels: Mapping[str, str]

    @property
    def flaw(self) -> str | None:
        """Why its results must not be averaged with those of others, if there is a reason."""
        manifest = self.run.manifest
        if manifest.verdict in ("fail", "invalid", "error"):
            return f"its verdict is {manifest.verdict}"
        return None if manifest.complete else "it is incomplete"

    @cached_property
    def operations(self) -> dict[str, Mapping[str, Any]]:
        """The summary's row for each kind of operation, and for all; counted again only if none was recorded."""
        summary = self.run.manifest.summary
        rows: list[Mapping[str, Any]]
        rows = [vars(line) | dict(line.latencies) for line in Totals(self.run).lines] if summary is None else []
        rows += (summary or {}).get("operations", [])
        return {row["operation"]: row for row in rows if row["site"] == ALL and row["offered"]}

    @cached_property
    def metrics(self) -> dict[str, float | None]:
        """Its results after the warm-up, weighted; None where one is unknown."""
        run, totals, whole = self.run, Totals(self.run), self.operations.get(ALL)
        found: dict[str, float | None] = {}
        for name, count in (("offered_per_s", "offered"), ("throughput_per_s", "ok"), ("goodput_per_s", "good")):
            found[name] = whole[count] / run.measured if whole and run.measured > 0 else None
        for name, count in (("success_ratio", "ok"), ("within_slo_ratio", "good")):
            found[name] = whole[count] / whole["offered"] if whole else None
        for operation, row in self.operations.items():
            found |= {latency_metric(operation, name.removesuffix("_ms")): row.get(name) for name in SHARES}
        found["unavailable_ms"] = 1000 * totals.unavailable("read", "write") if run.has("outages") else None
        found["elections"] = totals.elections if run.has("elections") else None
        found["revocations"] = len(run.trace("revocations", ["at_s"])) if run.has("revocations") else None
        found["cost_usd"] = None if totals.cost is None else totals.cost[0]
        run.release()
        return found


class Study:
    """Runs with the axes along which they differ. Runs with the same values differ only in their seeds."""

    def __init__(self, members: Sequence[Member], warn: Warn, whole: Study | None = None) -> None:
        """Hold runs that `load` labelled, or a part of the study `whole`."""
        self.members = list(members)
        self.warn = warn
        self._whole: Study = whole or self

    def __len__(self) -> int:
        """The number of runs."""
        return len(self.members)

    @property
    def runs(self) -> list[Run]:
        """The run directories."""
        return [member.run for member in self.members]

    @property
    def axes(self) -> list[str]:
        """The axes on which these runs differ; the seed is none."""
        return [axis for axis in self.members[0].labels if len(self.values(axis)) > 1]

    def values(self, axis: str) -> list[str]:
        """The values of an axis: numbers ascending, names in the order of the runs."""
        if axis not in self.members[0].labels:
            expected = ", ".join(self.members[0].labels) or "none: the runs differ only in their seeds"
            raise AnalysisError(f"found no axis {axis}, expected one of {expected}")
        values = list(dict.fromkeys(member.labels[axis] for member in self.members))
        numbers = self.scale(axis)
        return sorted(values, key=numbers.values.__getitem__) if numbers else values

    def scale(self, axis: str) -> Scale | None:
        """The values of an axis as numbers with a unit; None if they are names."""
        return scale(dict.fromkeys(member.labels[axis] for member in self._whole.members))

    def number(self, axis: str, value: str) -> int:
        """The series number of a value, which is the same in every part of a study."""
        return theme.numbers(self._whole.values(axis))[value]

    def is_load(self, axis: str) -> bool:
        """Whether the axis changes the offered load and nothing else."""
        if labels.LOAD.fullmatch(axis):
            return True
        parts = self.split([other for other in self.axes if other != axis]).values()
        keys = {key for part in parts for key in labels.differences([labels.settings(run) for run in part.runs])}
        return bool(keys) and all(labels.LOAD.fullmatch(key) for key in keys)

    def where(self, values: Mapping[str, object] | None = None, /, **more: object) -> Study:
        """The runs with a value, or one of a list of values, on each of these axes."""
        members = self.members
        for axis, value in {**(values or {}), **more}.items():
            wanted = [str(one) for one in value] if isinstance(value, list | tuple) else [str(value)]
            for one in wanted:
                if one not in self.values(axis):
                    raise AnalysisError(f"found no run with {axis}={one}, expected {', '.join(self.values(axis))}")
            members = [member for member in members if member.labels[axis] in wanted]
        if not members:
            raise AnalysisError("found no run with all of these values")
        return Study(members, self.warn, self._whole)

    def split(self, axes: Sequence[str]) -> dict[tuple[str, ...], Study]:
        """A study for each combination of values that these axes have, in order."""
        orders = [self.values(axis) for axis in axes]
        parts: dict[tuple[str, ...], list[Member]] = {}
        for member in self.members:
            parts.setdefault(tuple(member.labels[axis] for axis in axes), []).append(member)
        keys = sorted(parts, key=lambda key: [order.index(value) for order, value in zip(orders, key, strict=True)])
        return {key: Study(parts[key], self.warn, self._whole) for key in keys}

    def sound(self) -> Study:
        """Without the runs that are incomplete or broke a check, each of which is named. A single run stays."""
        flawed = [member for member in self.members if member.flaw]
        if len(self) == 1 or not flawed:
            return self
        if len(flawed) == len(self):
            raise AnalysisError(f"none of the {len(self)} runs can be used, such as {flawed[0].name}: {flawed[0].flaw}")
        for member in flawed:
            self.warn(f"{member.name} is left out: {member.flaw}")
        return Study([member for member in self.members if not member.flaw], self.warn, self._whole)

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
        """The caveats of the runs."""
        return grouped((member.name, text) for member in self.members for text in member.run.manifest.remarks)

    def mean(self, metric: str, factor: float = 1) -> Interval | None:
        """The mean of a metric over the runs that have it, with its 95 % confidence interval."""
        values = [factor * value for member in self.members if (value := member.metrics.get(metric)) is not None]
        return interval(values) if values else None

    def table(self) -> pl.DataFrame:
        """A row for each run: `run`, the axes, `seed`, the metrics, `verdict`, `complete` and `remarks`."""
        counts = ("elections", "revocations")
        names = dict.fromkeys(name for member in self.members for name in member.metrics)
        manifests = [run.manifest for run in self.runs]
        columns = [
            pl.Series(name, [one.metrics.get(name) for one in self.members], pl.Int64 if name in counts else pl.Float64)
            for name in names
        ] + [
            pl.Series("verdict", [manifest.verdict for manifest in manifests], pl.String),
            pl.Series("complete", [manifest.complete for manifest in manifests], pl.Boolean),
            pl.Series("remarks", ["; ".join(manifest.remarks) or None for manifest in manifests], pl.String),
        ]
        return self._identities([column.name for column in columns]).with_columns(columns)

    def summary(self) -> pl.DataFrame:
        """A row for each configuration and metric: the axes, `metric`, `mean`, `low`, `high` and `runs`."""
        schema = {"metric": pl.String, "mean": pl.Float64, "low": pl.Float64, "high": pl.Float64, "runs": pl.Int64}
        frames = []
        for part in self.sound().split(self.axes).values():
            means = {name: part.mean(name) for member in part.members for name in member.metrics}
            rows = [(name, one.mean, one.low, one.high, one.count) for name, one in means.items() if one]
            identity = part._identities(list(schema)).drop("run", "seed")
            frames.append(_beside(identity, 0, pl.DataFrame(rows, schema, orient="row")))
        return pl.concat(frames)

    def trace(self, name: str, columns: list[str] | None = None) -> pl.DataFrame:
        """The rows of a trace of all runs, after `run`, the axes and `seed`. Count each row `weight` times."""
        if name not in SCHEMAS:
            raise AnalysisError(f"found no trace {name}, expected one of {', '.join(SCHEMAS)}")
        known = SCHEMAS[name].names
        if unknown := [column for column in columns or [] if column not in known]:
            raise AnalysisError(f"{name}.csv has no column {unknown[0]}, expected one of {', '.join(known)}")
        if columns is not None and "weight" in known:
            columns = [*columns, "weight"]
        identities, frames = self._identities(known), []
        for place, run in enumerate(self.runs):
            frames.append(_beside(identities, place, run.trace(name, columns)))
            run.release()
        return pl.concat(frames)

    def _identities(self, taken: Sequence[str]) -> pl.DataFrame:
        """`run`, the axes and `seed` of each run. Quantities are in base units, and names are an Enum."""
        columns = [pl.Series("run", [member.name for member in self.members], pl.String)]
        for axis in self.members[0].labels:
            name = f"axis.{axis}" if axis in (*taken, "run") else axis
            texts, numbers = [member.labels[axis] for member in self.members], self.scale(axis)
            if numbers is None:
                columns.append(pl.Series(name, texts, pl.Enum(self._whole.values(axis))))
            elif all(text.isdigit() for text in numbers.values):
                columns.append(pl.Series(name, [int(text) for text in texts], pl.Int64))
            else:
                columns.append(pl.Series(name, [numbers.values[text] * numbers.factor for text in texts], pl.Float64))
        return pl.DataFrame([*columns, pl.Series("seed", [run.manifest.seed for run in self.runs], pl.UInt64)])


def load(*paths: str | os.PathLike[str], warn: Warn = warnings.warn) -> Study:
    """Open run directories and sweeps; raises AnalysisError if one is neither. Traces are read on demand."""
    found = {run.path.resolve(): (run, swept) for path in paths for run, swept in _runs(Path(path), warn)}
    if not found:
        raise AnalysisError(f"{', '.join(map(str, paths)) or 'no path'}: there is no run directory")
    runs = [run for run, _ in found.values()]
    axes, unnamed = labels.axes(runs, [swept for _, swept in found.values()])
    if unnamed:
        more = f" and {len(unnamed) - 5} more keys" if len(unnamed) > 5 else ""
        warn(f"runs are labelled by {', '.join(axes)}; their specs also differ in {', '.join(unnamed[:5])}{more}")
    names = [path.name for path in found]
    if len(set(names)) < len(names):
        names = [str(run.path) for run in runs]
    members = [
        Member(run, names[place], {axis: values[place] for axis, values in axes.items()})
        for place, run in enumerate(runs)
    ]
    return Study(members, warn)


def _runs(path: Path, warn: Warn) -> Iterator[tuple[Run, dict[str, str]]]:
    """The runs of a directory, each with its values in the sweep."""
    if not (path / "sweep.csv").exists():
        if (path / "plan.json").exists():
            raise AnalysisError(f"{path}: the sweep has no sweep.csv yet; eraft sweep --plan {path} --gather writes it")
        yield Run(path, warn), {}
        return
    for row in Results.read(path, warn) or ():
        if (path / row["run"] / "manifest.json").exists():
            yield Run(path / row["run"], warn), {axis: row[axis] for axis in row.axes}
        else:
            warn(f"{row['run']} is left out: {'it could not be run' if row['verdict'] == 'error' else 'it is missing'}")


def _beside(identities: pl.DataFrame, place: int, rows: pl.DataFrame) -> pl.DataFrame:
    """Rows that each start with one row of `identities`."""
    return pl.DataFrame([*(column.new_from_index(place, len(rows)) for column in identities), *rows])
