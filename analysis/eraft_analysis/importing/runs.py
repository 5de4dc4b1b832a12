"""Tells apart the runs in a recording. Laid over each other, they would add their rates and hide their outages."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import quote

import numpy as np
import polars as pl

from eraft_analysis.importing.names import REPETITIONS
from eraft_analysis.importing.recording import RUN
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.dates import HOUR

ONE_RUN = Choice("--run-column", "none", "if all operations belong to one run")
MOST_RUNS = 1000
#: The keys that the spec of an imported run has for itself, and that so are no axes.
RESERVED = ("name", "world", "warmup", "slo", "record", "duration", "sampling")
#: With shorter parts on average, the rows are in no order of time.
_LEAST_PART = 20


@dataclass(frozen=True)
class Key:
    """What tells a run from others."""

    #: By the names of the `RUN` columns, also of those with one value.
    values: Mapping[str, str]
    #: Such as `system-etcd_run-2`; empty for the only run.
    directory: str = ""
    #: The options of `--label` that say the same. Repetitions have none, so that figures pool them.
    labels: tuple[str, ...] = ()


def split(rows: pl.DataFrame) -> list[tuple[Key, pl.DataFrame]]:
    """The rows of each run, without their `RUN` columns."""
    columns = [name for name in rows.columns if name.startswith(RUN)]
    varying = [name for name in columns if rows[name].n_unique() > 1]
    if not varying:
        return [(Key({name: rows[name][0] for name in columns}), rows.drop(columns))]
    if (count := rows.select(varying).n_unique()) > MOST_RUNS:
        found = " and ".join(name.removeprefix(RUN) for name in varying)
        raise AmbiguityError(f"found {count:,} values of {found}, expected at most {MOST_RUNS:,} runs", [ONE_RUN])
    axes = [name for name in varying if _is_axis(rows[name])]
    runs = []
    for own in rows.partition_by(varying):
        values = {name: own[name][0] for name in columns}
        directory = "_".join(f"{name.removeprefix(RUN)}-{quote(values[name], safe='')}" for name in varying)
        labels = tuple(f"{_axis(name.removeprefix(RUN))}={values[name]}" for name in axes)
        runs.append((Key(values, directory, labels), own.drop(columns)))
    return runs


def _axis(stem: str) -> str:
    return f"run_{stem}" if stem in RESERVED else stem


def _is_axis(column: pl.Series) -> bool:
    stem = column.name.removeprefix(RUN)
    are_numbers = column.unique().cast(pl.String).str.contains(r"^[0-9]{1,18}$").all()
    # A run's seed is a label too, by which figures pair runs and do not separate them.
    return are_numbers if stem == "seed" else not (are_numbers and stem in REPETITIONS)


def reject_restarts(rows: pl.DataFrame) -> None:
    """Raises AmbiguityError if a clock without dates starts again. `rows` are in the order of their files."""
    labels = [name for name in ("site", "operation") if name in rows]
    # A file may list one site or one kind of operation after the other.
    if (
        _count_parts(rows) > 1
        and (parts := max(map(_count_parts, rows.partition_by(labels) if labels else [rows]))) > 1
    ):
        raise AmbiguityError(
            f"found {parts:,} parts that cover the same time: separate runs, concurrent clients, or a clock that was "
            "set back; expected one run at a time, or --run-column with the column that tells them apart",
            [ONE_RUN],
        )


def _count_parts(rows: pl.DataFrame) -> int:
    """How many stretches of successive rows overlap in time; 1 if none do."""
    starts = rows["start"].to_numpy()
    span = np.ptp(starts)
    limit = min(span / 2, HOUR / 2)
    steps = np.diff(starts)
    jumps = np.flatnonzero(np.abs(steps, out=steps) > limit) + 1
    before, after = rows[jumps - 1], rows[jumps]
    # A slow operation starts long before those that end with it.
    jumps = jumps[((after["start"] + after["latency"] - before["start"] - before["latency"]).abs() > limit).to_numpy()]
    if 0 < len(jumps) < len(starts) / _LEAST_PART and sum(map(np.ptp, np.split(starts, jumps))) > span + limit:
        return len(jumps) + 1
    return 1
