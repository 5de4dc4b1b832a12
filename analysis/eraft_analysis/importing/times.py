"""The times and durations in a table, in any unit, number format and date format."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import product

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.names import UNITS
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.traces.load import Warn

#: Unix times from 2001 to 2096 tell their unit.
_UNIX_SECONDS = (1e9, 4e9)
#: About 300 years; microseconds in 64 bits then have room for sums.
_LARGEST = 1e16
_HOUR = 3600e6
_SUFFIX = r"\s*([nuµμm]?s)$"
_NUMBER = r"^[+-]?[\d.,' \u{a0}\u{202f}]+([eE][+-]?\d+)?(\s*[nuµμm]?s)?$"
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


def read_columns(table: Table, times: Mapping[str, int], **others: pl.Expr) -> tuple[pl.DataFrame, dict[int, Quantity]]:
    """The rows with the named columns of times and with others, and how each of the former was read."""
    # Numbers as a program writes them are much faster to read, so that is tried first.
    for is_plain in (table.separator != ";", False):
        readings = _quantities(table, list(times.values()), is_plain)
        rows = table.select(**{name: readings[column].value for name, column in times.items()}, **others)
        if not is_plain or not any(rows[name].has_nulls() for name in times):
            break
    return rows, readings


def _quantities(table: Table, columns: Sequence[int], is_plain: bool) -> dict[int, Quantity]:
    found: dict[int, Quantity] = {}
    texts = []
    for column in columns:
        dtype, cells = table.dtype(column), pl.col(str(column))
        if dtype == pl.Datetime:
            found[column] = Quantity(cells.dt.epoch("us").cast(pl.Float64), 1, is_dated=True)
        elif dtype == pl.Duration:
            found[column] = Quantity(cells.dt.total_nanoseconds().cast(pl.Float64), 1e-3)
        elif dtype.is_numeric():
            found[column] = Quantity(cells.cast(pl.Float64), None)
        elif len(sample := table.sample(column)) and ":" in sample[0]:
            found[column] = _timestamps(table, column, sample)
        else:
            texts.append(column)
    if is_plain:
        return found | {column: Quantity(pl.col(str(column)).cast(pl.Float64, strict=False), None) for column in texts}
    return found | (_numbers(table, texts) if texts else {})


def _numbers(table: Table, columns: Sequence[int]) -> dict[int, Quantity]:
    """The columns share one decimal mark, since one may show what another leaves open."""
    mark, found = _decimal_mark(table, columns), {}
    for column in columns:
        text = table.value(column)
        digits = _digits(text)
        plain = digits.str.replace_all("," if mark == "." else ".", "", literal=True).str.replace(
            ",", ".", literal=True
        )
        number = pl.when(digits.str.contains(_grouped(mark))).then(plain.cast(pl.Float64, strict=False))
        if table.sample(column).str.contains(_SUFFIX).any():
            unit = text.str.extract(_SUFFIX).str.replace("[µμ]", "u").replace_strict(UNITS, default=None)
            found[column] = Quantity(number * unit, 1)
        else:
            found[column] = Quantity(pl.when(~text.str.contains(_SUFFIX)).then(number), None)
    return found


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
    table: Table, column: int, reading: Quantity, values: pl.Series, stated: float | None, advice: str, warn: Warn
) -> tuple[float, bool]:
    """The microseconds of a time column's unit, and whether its times count from 1970."""
    name = table.names[column]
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
            raise TraceError(table.source, f"found no unit, expected {advice}", column=name.text)
        warn(f"{table.source}: {name.text} is read as Unix time in {word}; if it is not, use {advice}")
        unit = UNITS[word]
    return unit, reading.is_dated or low <= middle * unit < high


def _digits(text: pl.Expr) -> pl.Expr:
    return text.str.replace(_SUFFIX, "").str.replace_all(r"[' \u{a0}\u{202f}]", "")


def _grouped(mark: str) -> str:
    """A number with this decimal mark, and perhaps the other one between thousands."""
    decimal, thousands = (r"\.", ",") if mark == "." else (",", r"\.")
    return rf"^[+-]?([1-9]\d{{0,2}}({thousands}\d{{3}})+|\d*)({decimal}\d*)?([eE][+-]?\d+)?$"


def _decimal_mark(table: Table, columns: Sequence[int]) -> str:
    """Raises TraceError if `1,234` or `1.234` could be either number."""
    texts = [table.value(column) for column in columns]
    numbers = [pl.when(text.str.contains(_NUMBER)).then(_digits(text)) for text in texts]
    counts = {
        "not_point": sum((~number.str.contains(_grouped("."))).sum() for number in numbers),
        "not_comma": sum((~number.str.contains(_grouped(","))).sum() for number in numbers),
    }
    not_point, not_comma = table.collect(table.rows.select(**counts)).row(0)
    if not_point or not_comma:
        return "," if not_point > not_comma else "."
    usual = "," if table.separator == ";" else "."
    other = "." if usual == "," else ","
    for column, number in zip(columns, numbers, strict=True):
        has_other = number.str.contains(other, literal=True)
        first, is_everywhere = table.collect(
            table.rows.select(pl.col(ROW).filter(has_other).min(), has_other.all())
        ).row(0)
        if first is not None and other == "." and is_everywhere:
            # A program writes three decimals in every row; a spreadsheet puts a point only into numbers from 1,000.
            return other
        if first is not None:
            raise table.error(first, column, f"a number that shows whether '{other}' marks thousands or decimals")
    return usual


def _timestamps(table: Table, column: int, sample: pl.Series) -> Quantity:
    """Only differences matter, so times need no zone, and the order of day and month only if the date changes."""

    def parsed(text: pl.Expr, pattern: str) -> pl.Expr:
        text = text.str.replace(r"(\d)T(\d)", "${1} ${2}").str.replace(r"(:\d\d),(\d)", "${1}.${2}")
        text = text.str.replace(r"\s*(Z|UTC|GMT)$", "+00:00" if "z" in pattern else "")
        return text.str.to_datetime(pattern, time_unit="us", strict=False, cache=False).dt.epoch("us").cast(pl.Float64)

    text, cells = table.value(column), sample.alias("cell").to_frame()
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
    return Quantity(readings[0] if is_dated else _over_midnight(readings[0]), 1, is_dated)


def _over_midnight(times: pl.Expr) -> pl.Expr:
    """Times of day on both sides of midnight, and none in the middle of the day, belong to one night."""
    hours = times / _HOUR
    is_night = (hours.min() < 9) & (hours.max() > 15) & ~hours.is_between(9, 15).any()
    return times + pl.when(is_night & (hours < 9)).then(24 * _HOUR).otherwise(0)
