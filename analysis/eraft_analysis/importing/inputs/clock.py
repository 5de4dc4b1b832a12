"""The time column of a trace: dates, Unix times, or numbers since its start."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.options import SECOND, Options
from eraft_analysis.importing.inputs.sheet import Finder, Sheet, folded, named
from eraft_analysis.importing.tables import dates
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import UNITS, Name, unit_of
from eraft_analysis.importing.tables.table import ROW

_STEMS = ("timestamp", "time", "date", "datetime", "ts", "t", "arrivaltime")
#: Later times count from 1970.
_EARLIEST_UNIX = 500_000_000 * SECOND
#: As Unix seconds, YYYYMMDDHH would lie in 2032 or later, which no recording does.
_COMPACT = r"^((?:19[7-9]|2[01]\d)\d)(0[1-9]|1[0-2])([0-3]\d)T?([01]\d|2[0-3])([0-5]\d)?([0-5]\d)?(Z?)$"
_DATE = r"^\w+[-/. ]\w+(?:[-/.]|,? )\d+$"


def find_date(names: Sequence[Name]) -> int | None:
    """A column such as `timestamp`."""
    stems = [re.sub("(utc|gmt)$", "", name.stem) for name in names]
    return next((stems.index(stem) for stem in _STEMS if stem in stems), None)


def find_time(names: Sequence[Name]) -> int | None:
    """A column of seconds, or else one such as `timestamp` or `elapsed_ms`."""
    column = named("at_s", "time_s", "seconds", "time_seconds", "elapsed_s")(names)
    if column is None:
        # Next to a date, a column such as `time_ms` or `minute` is a duration or a part of that date.
        column = find_date([Name("", "", None) if name.unit else name for name in names])
    elapsed = (index for index, name in enumerate(names) if name.unit and name.stem in ("at", "elapsed", *_STEMS))
    return next(elapsed, None) if column is None else column


def needed(options: Options, value: Finder | None) -> list[Finder]:
    """The columns by which to recognise the header of a series. Those chosen by number need no name."""
    pairs = ((options.time_column, find_time), (options.chosen_column, value))
    finders = [named(chosen) if chosen else own for chosen, own in pairs if not (chosen or "").isdecimal()]
    return [finder for finder in finders if finder] or [lambda _: None]


@dataclass(frozen=True)
class Times:
    """The time of each row, and the decimal mark that the table's values share with it."""

    values: pl.Series
    #: Whether they count from 1970, rather than from the start of the trace.
    is_dated: bool
    #: Whether they are dates in an unknown zone, which were read as if it was UTC.
    is_local: bool
    mark: str


def without_summaries(sheet: Sheet, time: int) -> Sheet:
    """Without rows such as `Total`, which have no time."""
    return sheet.without_summaries([0, time], ~sheet.table.text(time).fill_null("").str.contains(r"\d"))


def read(sheet: Sheet, time: int, values: Sequence[int], unit: str | None) -> Times:
    """`values` are the columns of numbers, and `unit` is that of the times if the user has stated it."""
    sample = sheet.table.first_values(time)
    if sample.is_empty():
        raise sheet.error("found no row with a time, expected a row or more")
    is_compact = sample.head(len(sample) if unit or sheet.table.names[time].unit else 1).str.contains(_COMPACT).all()
    is_date = re.match(_DATE, sample[0]) and not re.fullmatch(r"\d{1,3}([. ]\d{3})+", sample[0])
    if is_compact or is_date or ":" in sample[0]:
        if unit:
            sheet.note(f"the column {sheet.names[time]}", "timestamps", "--unit is not used")
        return _dates(sheet, time, sheet.decimal_mark(values))
    mark = sheet.decimal_mark([time, *values])
    expected = "a time since the start or since 1970, like those of the other rows"
    cells = sheet.numbers(time, mark, UNITS, expected)
    sheet.require(cells["number"] >= 0, time, expected)
    factors = cells["unit"].str.to_lowercase().replace_strict(UNITS, default=None, return_dtype=pl.Float64)
    if factors.has_nulls():
        factors = factors.fill_null(_unit(sheet, time, cells["number"], unit))
    microseconds = cells["number"] * factors
    sheet.require(microseconds <= 9e15, time, expected)
    is_dated = bool((microseconds * 1000 >= _EARLIEST_UNIX).all())
    # A float has too few digits for the nanoseconds of a Unix time.
    times = microseconds.round().cast(pl.Int64) * 1000 if is_dated else (microseconds * 1000).round().cast(pl.Int64)
    return Times(times, is_dated, False, mark)


def _unit(sheet: Sheet, time: int, numbers: pl.Series, stated: str | None) -> float:
    """In microseconds."""
    name = sheet.table.names[time]
    if unit := name.unit or (UNITS["s"] if folded(name.text) in ("ats", "times", "elapseds") else None):
        if stated and unit_of(stated, "--unit") != unit:
            raise sheet.error(f"found the column {name.text} for times in {stated}, expected the unit of the column")
        return unit
    if unit := unit_of(stated, "--unit"):
        return unit
    for word in ("s", "ms"):
        if (numbers * UNITS[word]).is_between(1e15, 7e15, "left").all():
            return UNITS[word]
    problem = TraceError(sheet.table.source, "found numbers without a unit, expected --unit", column=name.text)
    words = ("microseconds", "milliseconds", "seconds", "minutes", "hours")
    span = float(np.ptp(numbers.to_numpy())) / UNITS["s"]
    raise AmbiguityError(problem, [Choice("--unit", one, f"if it lasts {span * UNITS[one]:,.9g} s") for one in words])


def _dates(sheet: Sheet, time: int, mark: str) -> Times:
    # The reader of dates wants seconds, which a trace by the minute or the day lacks.
    text = sheet.table.text(time).str.replace(_COMPACT, "${1}-${2}-${3} ${4}:${5}:${6}${7}")
    text = text.str.replace("::", ":00:", literal=True).str.replace(":(Z?)$", ":00${1}")
    text = text.str.replace(_DATE, "${0} 00:00").str.replace(r"([ T]\d\d?:\d\d)($|[^:\d])", "${1}:00${2}")
    table = sheet.table
    if not table.first_values(time).str.contains(r"\d:\d\d:\d\d").all():
        table = table.with_text(time, text)
    rows = table.select(parts=dates.split(table, time))
    times, clock = dates.resolve(table, time, rows[ROW], rows["parts"], sheet.options.conventions)
    sheet.require((times >= 0) & clock.is_dated, time, "a time such as 2025-01-31T18:00:00Z, like the other rows")
    is_local = clock == dates.Clock.LOCAL and not folded(sheet.names[time]).endswith(("utc", "gmt"))
    # Evenly spaced rows show that their clock did not change.
    if is_local and times.unique().sort().diff().drop_nulls().n_unique() + times.is_duplicated().any() > 1:
        dates.reject_clock_change(table.source, times)
    return Times(times.cast(pl.Int64) * 1000, True, is_local, mark)


def in_order(sheet: Sheet, time: int, times: Times, value: int, may_repeat: bool) -> list[tuple[int, int]]:
    """The time since the start and the index of each row of one series, oldest first.

    `may_repeat` says whether rows may share a time, as in files that draw steps.
    """
    for column in sheet.labels([time, value]):
        cells = sheet.texts(column)
        sheet.require(cells.is_in(["", *cells.filter(cells != "").head(1)]), column, _ONE_SERIES)
    steps = times.values.diff()
    is_newest_first = (steps.filter(steps != 0).head(1) < 0).any()
    forward = (-steps if is_newest_first else steps).fill_null(1)
    order = "earlier" if is_newest_first else "later"
    sheet.require(forward >= (0 if may_repeat else 1), time, f"a time {order} than the row before")
    if (forward == 0).any():
        has_two_values = (forward == 0) & (sheet.texts(value) != sheet.texts(value).shift())
        for column in sheet.others([time, value]):
            if folded(sheet.names[column]) not in ("id", "index", "row", "n", "no", ""):
                cells = sheet.texts(column)
                sheet.require(~has_two_values | (cells == cells.shift()), column, _ONE_SERIES)
    rows = list(zip(times.values.to_list(), range(len(steps)), strict=True))[:: -1 if is_newest_first else 1]
    origin = rows[0][0] if times.is_dated else 0
    return [(at - origin, index) for at, index in rows]


_ONE_SERIES = "the same as above: keep the rows of one series, or delete the column if all rows are one series"
