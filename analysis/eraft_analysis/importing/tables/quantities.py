"""The times and durations in a table, in any unit, number format and date format."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.tables import dates, numbers
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice, Conventions
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.header import UNITS
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.traces.load import Warn

#: From 2001 to 2096, which is less than a factor of 1,000, so that a Unix time has only one unit.
_UNIX_SECONDS = (1e9, 4e9)
#: About 300 years; microseconds in 64 bits then have room for sums.
_LARGEST = 1e16
#: A Unix time in a spreadsheet's narrow column, such as `1.78E+12`.
_ROUNDED = r"^\d([.,]\d{1,8})?[eE]\+?(0?9|1\d)$"
_USUAL_UNITS = ("s", "ms", "us", "ns")


@dataclass(frozen=True)
class Quantity:
    """What the cells of a column of times or durations say of themselves."""

    #: The microseconds of their unit, if they have one.
    unit: float | None = None
    clock: Clock = Clock.ELAPSED


def read_columns(
    table: Table, times: Mapping[str, int], stated: Conventions, **others: pl.Expr
) -> tuple[pl.DataFrame, dict[int, Quantity]]:
    """The rows with the named columns of times, null where a cell is none, and with others; and what the times are."""
    values: dict[int, pl.Expr] = {}
    found = dict.fromkeys(times.values(), Quantity())
    dated = [column for column in found if dates.has_times(table, column)]
    for column in found:
        dtype, cells = table.dtype(column), pl.col(str(column))
        if column in dated:
            values[column] = dates.split(table, column)
        elif dtype == pl.Duration:
            values[column] = cells.dt.total_nanoseconds().cast(pl.Float64)
            found[column] = Quantity(UNITS["ns"])
        elif dtype.is_numeric():
            values[column] = cells.cast(pl.Float64)
    rows, units = _with_numbers(table, times, values, stated, others)
    found |= {column: Quantity(unit) for column, unit in units.items()}
    for name, column in times.items():
        if column in dated:
            instants, clock = dates.resolve(table, column, rows[ROW], rows[name], stated)
            if clock == Clock.LOCAL:
                dates.reject_clock_change(table.source, instants)
            rows = rows.with_columns(instants.alias(name))
            found[column] = Quantity(UNITS["us"], clock)
    return rows, found


def _with_numbers(
    table: Table,
    times: Mapping[str, int],
    known: Mapping[int, pl.Expr],
    stated: Conventions,
    others: Mapping[str, pl.Expr],
) -> tuple[pl.DataFrame, dict[int, float | None]]:
    """Reads the columns that are not `known` as numbers in text. Also returns the units in their cells."""

    def select(values: Mapping[int, pl.Expr]) -> pl.DataFrame:
        values = {**known, **values}
        return table.select(**{name: values[column] for name, column in times.items()}, **others)

    texts = [column for column in dict.fromkeys(times.values()) if column not in known]
    if not texts:
        return select({}), {}
    mark = numbers.MARKS.get(stated.decimal_mark or "", None if table.record_lines is None else ".")
    has_comma_times = any(table.sample(column).str.contains(r":\d\d,|^\d\d?\.\d\d?\.").any() for column in known)
    # Numbers as a program writes them are much faster to read, so that is tried first.
    if quick := numbers.quick(table, texts, mark, has_comma_times):
        rows = select(quick)
        nulls = {
            column: count for name, column in times.items() if column in quick and (count := rows[name].null_count())
        }
        # A cell that is missing needs no other reading.
        missing = table.rows.select(table.is_missing(column).sum().alias(str(column)) for column in nulls)
        if not nulls or table.collect(missing).row(0) == tuple(nulls.values()):
            return rows, {}
        del rows
    mark = numbers.decimal_mark(table, texts, mark, has_comma_times)
    found = {column: numbers.value(table, column, mark) for column in texts}
    units = {column: unit for column, (_, unit) in found.items()}
    return select({column: value for column, (value, _) in found.items()}), units


def as_microseconds(
    table: Table, rows: pl.DataFrame, name: str, column: int, unit: float, least: float | None = None
) -> pl.Series:
    """A collected column in whole microseconds; raises TraceError at the first cell that is empty or out of range."""
    values = rows[name] * unit
    is_valid = values.is_between(-_LARGEST if least is None else least, _LARGEST).fill_null(False)
    if not is_valid.all():
        expected = "a time like those of the other rows" if least is None else "a duration of at least 0"
        raise table.error(rows[ROW][is_valid.not_().arg_true()[0]], column, expected)
    return values.round().cast(pl.Int64)


def time_unit(
    table: Table, column: int, cells: Quantity, values: pl.Series, stated: float | None, is_unix: bool, warn: Warn
) -> tuple[float, Clock]:
    """The microseconds of a time column's unit, and its clock. Raises AmbiguityError if nothing gives the unit.

    Only numbers of which the caller knows that they are Unix times show their unit: an uptime can be as large.
    """
    name, sample = table.names[column], table.sample(column)
    if table.body and 2 * sample.str.contains(_ROUNDED).sum() > len(sample):
        reason = f"found times such as {sample[0]!r}, which a spreadsheet has rounded, expected all their digits"
        raise TraceError(table.source, reason, column=name.text)
    if cells.unit is not None and stated is not None:
        warn(f"{table.source}: --unit is not used, since the cells of {name.text} say what they are")
    elif stated is not None and name.unit not in (None, stated):
        warn(f"{table.source}: {name.text} is read as --unit says, against its name")
    unit = cells.unit or stated or name.unit
    middle = values.median()
    if cells.clock != Clock.ELAPSED or not isinstance(middle, float):
        return unit or 1, cells.clock
    low, high = (1e6 * bound for bound in _UNIX_SECONDS)
    if unit is None and is_unix:
        unit = next((UNITS[word] for word in _USUAL_UNITS if low <= middle * UNITS[word] < high), None)
    if unit is None:
        span = values.to_frame("time").select(pl.max("time") - pl.min("time")).item()
        choices = [Choice("--unit", word, f"if it lasts {span * UNITS[word] / 1e6:,.9g} s") for word in _USUAL_UNITS]
        problem = TraceError(table.source, "found no unit, expected --unit with ns, us, ms or s", column=name.text)
        raise AmbiguityError(problem, choices)
    return unit, Clock.UTC if low <= middle * unit < high else Clock.ELAPSED
