"""The times and durations in a table, in any unit, number format and date format."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import product

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import numbers
from eraft_analysis.importing.names import UNITS
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.traces.load import Warn

#: Unix times from 2001 to 2096 tell their unit.
_UNIX_SECONDS = (1e9, 4e9)
#: About 300 years; microseconds in 64 bits then have room for sums.
_LARGEST = 1e16
_HOUR = 3600e6
#: A Unix time in a spreadsheet's narrow column, such as `1.78E+12`.
_ROUNDED = r"^\d([.,]\d{1,8})?[eE]\+?(0?9|1\d)$"
_DATES = (
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%d.%m.%Y",
    "%d/%m/%Y",
    "%m/%d/%Y",
    "%d-%m-%Y",
    "%m-%d-%Y",
    "%d %b %Y",
    "%d-%b-%Y",
    "%b %d, %Y",
)
#: Forms that are rewritten first: a year of two digits, and the name of a zone after its offset, as Go prints it.
_REWRITES = ((r"^(\d\d?[./]\d\d?[./])(\d\d) ", "${1}20${2} "), (r"( [-+]\d{4}) \S+( m=\S+)?$", "${1}"))
_FORMATS = [
    f"{date} {time}{zone}"
    for date, time, zone in product(_DATES, ("%H:%M:%S%.f", "%I:%M:%S%.f %p"), ("", "%#z", " %#z"))
]


@dataclass(frozen=True)
class Quantity:
    """How to read a column of times or durations."""

    #: Null where a cell cannot be read.
    value: pl.Expr
    #: The microseconds of the value's unit; None if the cells do not say.
    unit: float | None
    is_dated: bool = False


def read_columns(
    table: Table, times: Mapping[str, int], decimal_mark: str | None, **others: pl.Expr
) -> tuple[pl.DataFrame, dict[int, Quantity]]:
    """The rows with the named columns of times and with others, and how each of the former was read."""
    readings = {column: reading for column in times.values() if (reading := _typed(table, column))}
    texts = [column for column in dict.fromkeys(times.values()) if column not in readings]
    stated = numbers.MARKS.get(decimal_mark or "")
    has_comma_times = any(table.sample(column).str.contains(r":\d\d,|^\d\d?\.\d\d?\.").any() for column in readings)

    def select(found: Mapping[int, Quantity]) -> tuple[pl.DataFrame, dict[int, Quantity]]:
        found = readings | dict(found)
        return table.select(**{name: found[column].value for name, column in times.items()}, **others), found

    if not texts:
        return select({})
    # Numbers as a program writes them are much faster to read, so that is tried first.
    if quick := numbers.quick(table, texts, stated, has_comma_times):
        rows, found = select({column: Quantity(value, None) for column, value in quick.items()})
        nulls = {
            column: count for name, column in times.items() if column in quick and (count := rows[name].null_count())
        }
        # A cell that is missing needs no other reading.
        missing = table.rows.select(table.is_missing(column).sum().alias(str(column)) for column in nulls)
        if not nulls or table.collect(missing).row(0) == tuple(nulls.values()):
            return rows, found
        del rows
    mark = numbers.decimal_mark(table, texts, stated, has_comma_times)
    return select({column: Quantity(*numbers.value(table, column, mark)) for column in texts})


def _typed(table: Table, column: int) -> Quantity | None:
    """None for numbers that are text."""
    dtype, cells = table.dtype(column), pl.col(str(column))
    if dtype == pl.Datetime:
        return Quantity(cells.dt.epoch("us").cast(pl.Float64), 1, is_dated=True)
    if dtype == pl.Duration:
        return Quantity(cells.dt.total_nanoseconds().cast(pl.Float64), 1e-3)
    if dtype.is_numeric():
        return Quantity(cells.cast(pl.Float64), None)
    sample = table.first_values(column)
    return _timestamps(table, column, sample) if len(sample) and ":" in sample[0] else None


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
    table: Table,
    column: int,
    reading: Quantity,
    values: pl.Series,
    stated: float | None,
    advice: str,
    warn: Warn,
    also: str = "",
) -> tuple[float, bool]:
    """The microseconds of a time column's unit, and whether its times count from 1970. `also` ends the error."""
    name, sample = table.names[column], table.sample(column)
    if table.body and 2 * sample.str.contains(_ROUNDED).sum() > len(sample):
        reason = f"found times such as {sample[0]!r}, which a spreadsheet has rounded, expected all their digits"
        raise TraceError(table.source, reason, column=name.text)
    if reading.unit is not None and stated is not None:
        warn(f"{table.source}: --unit is not used, since the cells of {name.text} say what they are")
    elif stated is not None and name.unit not in (None, stated):
        warn(f"{table.source}: {name.text} is read as --unit says, against its name")
    unit = reading.unit or stated or name.unit
    middle = values.median()
    if not isinstance(middle, float):
        return unit or 1, reading.is_dated
    low, high = (1e6 * bound for bound in _UNIX_SECONDS)
    if unit is None:
        word = next((word for word in ("s", "ms", "us", "ns") if low <= middle * UNITS[word] < high), None)
        if word is None or not values.drop_nulls().is_between(low / UNITS[word], high / UNITS[word]).all():
            raise TraceError(table.source, f"found no unit, expected {advice}{also}", column=name.text)
        warn(f"{table.source}: {name.text} is read as Unix time in {word}; if it is not, use {advice}")
        unit = UNITS[word]
    return unit, reading.is_dated or low <= middle * unit < high


def _timestamps(table: Table, column: int, sample: pl.Series) -> Quantity:
    """Only differences matter, so times need no zone, and the order of day and month only if the date changes."""

    def parsed(text: pl.Expr, pattern: str) -> pl.Expr:
        text = text.str.replace(r"(\d)T(\d)", "${1} ${2}").str.replace(r"(:\d\d),(\d)", "${1}.${2}")
        text = text.str.replace(r"\s*(Z|UTC|GMT)$", "+00:00" if "z" in pattern else "")
        return text.str.to_datetime(pattern, time_unit="us", strict=False, cache=False).dt.epoch("us").cast(pl.Float64)

    text, cells = table.value(column), sample.alias("cell").to_frame()
    for form in (one for one in _REWRITES if sample.str.contains(one[0]).any()):
        text, cells = text.str.replace(*form), cells.select(pl.col("cell").str.replace(*form))
    is_dated = not sample.str.contains(r"^\d\d?:").all()
    if not is_dated:
        text, cells = "1970-01-01 " + text, cells.select(cell="1970-01-01 " + pl.col("cell"))
    counts = {pattern: cells.select(parsed(pl.col("cell"), pattern).count()).item() for pattern in _FORMATS}
    if not any(counts.values()):
        first = table.collect(table.rows.filter(text.is_not_null()).select(pl.min(ROW))).item()
        raise table.error(first, column, "a number, or a time with seconds such as 2026-03-01T18:00:00.123Z")
    by_date = {
        pattern.partition(" %H")[0].partition(" %I")[0]: pattern
        for pattern in reversed(_FORMATS)
        if counts[pattern] == max(counts.values())
    }
    readings = [parsed(text, pattern) for pattern in reversed(by_date.values())]
    if len(readings) > 1:
        facts = [table.collect(table.rows.select(n=one.count(), span=one.max() - one.min())).row(0) for one in readings]
        best = [fact for fact in facts if fact[0] == max(facts)[0]]
        if len(set(best)) > 1:
            reason = "found dates whose day and month could be either way round, expected dates such as 2026-03-01"
            raise TraceError(table.source, reason, column=table.names[column].text)
        readings = [readings[facts.index(best[0])]]
    return Quantity(readings[0] if is_dated else _over_midnight(table, column, readings[0]), 1, is_dated)


def _over_midnight(table: Table, column: int, times: pl.Expr) -> pl.Expr:
    """Times of day on both sides of midnight, and none in the middle of the day, belong to one night."""
    hours = times / _HOUR
    is_night = (hours.min() < 9) & (hours.max() > 15) & ~hours.is_between(9, 15).any()
    if table.collect(table.rows.select(~is_night & (hours.drop_nulls().diff().abs() > 23).any())).item():
        reason = "found times of day that pass both midnight and the middle of a day, expected dates with them"
        raise TraceError(table.source, reason, column=table.names[column].text)
    return times + pl.when(is_night & (hours < 9)).then(24 * _HOUR).otherwise(0)
