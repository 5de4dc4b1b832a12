"""The data frames of a study."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.schema import SCHEMAS

if TYPE_CHECKING:
    from eraft_analysis.results.study import Study

_COUNTS = ("elections", "revocations", "operations", "ok", "failed", "unknown", "outages", "shed", "lowest_tolerance")
_STATUS = ("verdict", "complete", "remarks", "remark_codes")


def column(study: Study, name: str) -> pl.Series:
    """The typed values of an axis, or else of a column of the table."""
    return _axis(study, name) if name in study.members[0].labels else _result(study, name)


def _axis(study: Study, axis: str) -> pl.Series:
    """Quantities are in base units, and names are an Enum."""
    texts, numbers = [member.get(axis) or "" for member in study], study.scale(axis)
    if numbers is None or not numbers.is_distinct:
        return pl.Series(axis, texts, pl.Enum(study.whole.values(axis)))
    if all(text.isdigit() for text in numbers.values):
        return pl.Series(axis, [int(text) for text in texts], pl.Int64)
    return pl.Series(axis, [numbers.values[text] * numbers.factor for text in texts], pl.Float64)


def _result(study: Study, name: str) -> pl.Series:
    match name:
        case "run":
            return pl.Series(name, [member.name for member in study], pl.String)
        case "seed":
            return pl.Series(name, [member.seed for member in study], pl.UInt64)
        case "verdict":
            return pl.Series(name, [member.verdict for member in study], pl.String)
        case "complete":
            return pl.Series(name, [member.complete for member in study], pl.Boolean)
        case "remarks":
            return pl.Series(name, ["; ".join(member.remarks) or None for member in study], pl.String)
        case "remark_codes":
            return pl.Series(name, [" ".join(member.remark_codes) or None for member in study], pl.String)
    if not any(name in member.metrics for member in study):
        # An axis of the sweep that labels nothing, such as one with a single value.
        return _axis(study, name)
    values = pl.Series(name, [member.metrics.get(name) for member in study], pl.Float64)
    return values.cast(pl.Int64) if name in _COUNTS and (values % 1 == 0).all() else values


def table(study: Study) -> pl.DataFrame:
    """See `Study.table`."""
    known = ("run", "seed", *study.members[0].labels)
    others = [name for member in study for name in member.cells if name not in known]
    names = list(dict.fromkeys([*(name for member in study for name in member.metrics), *_STATUS, *others]))
    return _identities(study, names).with_columns(_result(study, name) for name in names)


def summary(study: Study) -> pl.DataFrame:
    """See `Study.summary`."""
    schema = {"metric": pl.String, "mean": pl.Float64, "low": pl.Float64, "high": pl.Float64, "runs": pl.Int64}
    frames = []
    for part in study.sound().split(study.axes).values():
        # The mean of the runs' standard errors would be mistaken for the standard error of their mean.
        names = dict.fromkeys(name for member in part for name in member.metrics if not name.endswith("_se"))
        rows = [(name, one.mean, one.low, one.high, one.count) for name in names if (one := part.mean(name))]
        identity = _identities(part, list(schema)).drop("run", "seed")
        means = _prefixed(identity, 0, pl.DataFrame(rows, schema, orient="row"))
        frames.append(means.with_columns(flaw=pl.lit(part.flaw)) if part.flaw else means)
    return pl.concat(frames)


def trace(study: Study, name: str, columns: list[str] | None) -> pl.DataFrame:
    """See `Study.trace`."""
    if name not in SCHEMAS:
        raise AnalysisError(f"found no trace {name}, expected one of {', '.join(SCHEMAS)}")
    known = SCHEMAS[name].names
    if unknown := [column for column in columns or [] if column not in known]:
        raise AnalysisError(f"{name}.csv has no column {unknown[0]}, expected one of {', '.join(known)}")
    if columns is not None and "weight" in known:
        columns = [*columns, "weight"]
    identities, frames = _identities(study, known), []
    for index, run in enumerate(study.runs):
        frames.append(_prefixed(identities, index, run.trace(name, columns)))
        run.release()
    return pl.concat(frames)


def _identities(study: Study, taken: Sequence[str]) -> pl.DataFrame:
    """`run`, the axes and `seed` of each run. An axis whose name is taken becomes `axis.NAME`."""
    axes = [_axis(study, f"axis.{axis}" if axis in (*taken, "run") else axis) for axis in study.members[0].labels]
    return pl.DataFrame([_result(study, "run"), *axes, _result(study, "seed")])


def _prefixed(identities: pl.DataFrame, index: int, rows: pl.DataFrame) -> pl.DataFrame:
    """Rows that each start with one row of `identities`."""
    return pl.DataFrame([*(column.new_from_index(index, len(rows)) for column in identities), *rows])
