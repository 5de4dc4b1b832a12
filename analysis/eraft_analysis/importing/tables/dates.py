"""Dates and times of day. dateutil reads their spellings, and polars applies their time zone."""

from __future__ import annotations

import re
import zoneinfo
from collections.abc import Sequence
from datetime import datetime, timedelta
from enum import StrEnum
from functools import cache
from pathlib import Path

import numpy as np
import polars as pl
from dateutil import parser

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice, Conventions
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.values import mapped

#: In microseconds.
HOUR = 3600 * 10**6
DAY = 24 * HOUR
ZONE_CHOICES = (
    Choice("--time-zone", "UTC", "if the times are in UTC"),
    Choice("--time-zone", "ZONE", "with their zone, such as Europe/Berlin or +02:00"),
)

_EPOCH = datetime(1970, 1, 1)
#: What dateutil fills in where a cell has no date or no year.
_NO_DATE = datetime(4, 1, 1)
_WITHIN_HOUR = r":[0-5][0-9]:[0-5][0-9](?:[.,][0-9]+)?"
_FULL_HOUR = re.compile(r"(^|[\sT])\d\d?:00($|[^\d.,:])")
_DAY_AND_MONTH = re.compile(r"(?<![\d./-])(?P<first>\d\d?)(?P<mark>[./-])(?P<second>\d\d?)[./-](?P<year>\d+)")
#: dateutil lets a name override the offset next to it, as in Go's `+0100 CET`, and inverts the sign of `GMT+1`.
_NAMED_OFFSET = re.compile(r"(?:GMT|UTC)?([-+]\d\d?:?(?:\d\d)?)(?: [-+(\w][\w ]*\)?)?$")
#: Times of day that leave less than this much of the day free do not show where their recording starts.
_LEAST_GAP = 6 * HOUR


class Clock(StrEnum):
    """What times count from."""

    ELAPSED = "plain numbers"
    TIME_OF_DAY = "times of day"
    #: From 1970 on a wall clock whose zone is unknown, and which did not change.
    LOCAL = "dates without a zone"
    UTC = "Unix times or dates with a zone"

    @property
    def is_dated(self) -> bool:
        """Whether they count from 1970."""
        return self in (Clock.LOCAL, Clock.UTC)


def has_times(table: Table, column: int) -> bool:
    """Whether a column has dates or times of day, rather than numbers."""
    if table.dtype(column) == pl.Datetime:
        return True
    sample = table.first_values(column)
    return len(sample) > 0 and ":" in sample[0]


def split(table: Table, column: int) -> pl.Expr:
    """Each cell as its full `hour` and the microseconds `within` it, since dateutil is too slow to see every row."""
    dtype, cells = table.dtype(column), pl.col(str(column))
    if isinstance(dtype, pl.Datetime):
        cells = cells.dt.convert_time_zone("UTC") if dtype.time_zone else cells
        hour = cells.dt.to_string("%Y-%m-%d %H:00" + "Z" * bool(dtype.time_zone))
        return pl.struct(hour=hour.cast(pl.Categorical), within=(cells.dt.epoch("us") % HOUR).cast(pl.Float64))
    text = table.value(column)
    # Go appends its monotonic clock, which differs in every row.
    hour = text.str.replace(_WITHIN_HOUR, ":00").str.replace(r" m=\S+$", "")
    rest = text.str.extract(_WITHIN_HOUR, 0).str.replace(",", ".", literal=True)
    nanoseconds = ("0" + rest).str.to_time("%H:%M:%S%.f", strict=False, cache=False).cast(pl.Int64)
    return pl.struct(hour=hour.cast(pl.Categorical), within=(nanoseconds // 1000).cast(pl.Float64))


def resolve(
    table: Table, column: int, rows: pl.Series, parts: pl.Series, stated: Conventions
) -> tuple[pl.Series, Clock]:
    """The microseconds of what `split` gave for these rows; null for a cell that is unlike the first time."""
    if parts.is_empty():
        return pl.Series(dtype=pl.Float64), Clock.ELAPSED
    hours, within = parts.struct["hour"], parts.struct["within"]
    texts = list(filter(_FULL_HOUR.search, hours.filter(within.is_not_null()).unique(maintain_order=True)))
    is_day_first = _is_day_first(table, column, texts, stated.date_order)
    moments = {text: moment for text in texts if (moment := _parse(text, is_day_first))}
    if not moments:
        raise table.error(rows[0], column, "a number, or a time with seconds such as 2026-03-01T18:00:00.123Z")
    first = next(iter(moments.values()))
    starts = {text: _microseconds(one) for text, one in moments.items() if _clock(one) == _clock(first)}
    times = mapped(hours, lambda text: starts.get(text or ""), pl.Float64()) + within
    if _clock(first) == Clock.TIME_OF_DAY:
        return _over_midnight(table, column, times % DAY), Clock.TIME_OF_DAY
    if _clock(first) == Clock.UTC or table.names[column].is_utc:
        return times, Clock.UTC
    if stated.time_zone:
        return _in_zone(table, column, rows, times, stated.time_zone), Clock.UTC
    return times, Clock.LOCAL


def common(clocks: Sequence[Clock], source: Path | str) -> Clock:
    """The clock of times that are compared with each other; raises AnalysisError if they have several."""
    problem = f"{source}: found {' and '.join(dict.fromkeys(clocks))}, expected times on one clock"
    if set(clocks) == {Clock.LOCAL, Clock.UTC}:
        raise AmbiguityError(f"{problem}, or --time-zone", ZONE_CHOICES)
    if len(set(clocks)) > 1:
        raise AnalysisError(problem)
    return clocks[0]


def days_between(time: float, near: float) -> int:
    """The microseconds of the whole days that move a time of day closest to another."""
    return round((near - time) / DAY) * DAY


def reject_clock_change(source: Path | str, times: pl.Series) -> None:
    """Raises AmbiguityError if any zone changed its clocks within these local times."""
    first, last = (_EPOCH + timedelta(microseconds=int(one)) for one in np.nanquantile(times.to_numpy(), [0, 1]))
    # In an hour that is repeated, the first pass has fold 0 and the second fold 1.
    is_changed = any(zone.utcoffset(first) != zone.utcoffset(last.replace(fold=1)) for zone in _zones())
    # After a year, all zones are back where they were.
    if is_changed or last - first > timedelta(days=180):
        raise AmbiguityError(
            f"{source}: found dates without a zone from {first:%Y-%m-%d %H:%M} to {last:%Y-%m-%d %H:%M}, "
            "when some zones changed their clocks; expected offsets from UTC, or --time-zone",
            ZONE_CHOICES,
        )


@cache
def _zones() -> list[zoneinfo.ZoneInfo]:
    return [zoneinfo.ZoneInfo(name) for name in zoneinfo.available_timezones()]


def _is_day_first(table: Table, column: int, texts: Sequence[str], stated: str | None) -> bool:
    if stated:
        return stated == "dmy"
    found = list(filter(None, map(_DAY_AND_MONTH.search, texts)))
    if any(int(one["first"]) > 12 or one["mark"] == "." for one in found):
        return True
    if any(int(one["second"]) > 12 for one in found) or all(int(one["first"]) == int(one["second"]) for one in found):
        return False
    reason = f"found dates such as {found[0][0]}, whose day and month could be either way round, expected --date-order"
    choices = [Choice("--date-order", "dmy", "if the day is first"), Choice("--date-order", "mdy", "if the month is")]
    raise AmbiguityError(TraceError(table.source, reason, column=table.names[column].text), choices)


def _parse(text: str, is_day_first: bool) -> datetime | None:
    numeric = _DAY_AND_MONTH.search(text)
    try:
        moment = parser.parse(
            _NAMED_OFFSET.sub(r"\1", text), default=_NO_DATE, dayfirst=is_day_first and bool(numeric), tzinfos=_offset
        )
    except (ValueError, OverflowError):
        return None
    # dateutil swaps a day and a month that do not fit, and `26-03-14` may start with its year.
    if numeric and int(numeric["first" if is_day_first else "second"]) != moment.day:
        return None
    if numeric and numeric["mark"] == "-" and len(numeric["year"]) < 4:
        return None
    lacks_year = moment.year == _NO_DATE.year and not re.match(r"\d\d?:", text)
    return None if lacks_year else moment


def _offset(name: str | None, seconds: int | None) -> int | None:
    """An abbreviation such as CST stands for several zones."""
    if name and seconds is None:
        raise ValueError(name)
    return seconds


def _clock(moment: datetime) -> Clock:
    if moment.year == _NO_DATE.year:
        return Clock.TIME_OF_DAY
    return Clock.LOCAL if moment.tzinfo is None else Clock.UTC


def _microseconds(moment: datetime) -> float:
    origin = _NO_DATE if _clock(moment) == Clock.TIME_OF_DAY else _EPOCH
    return (moment.replace(tzinfo=None) - origin - (moment.utcoffset() or timedelta())) / timedelta(microseconds=1)


def _over_midnight(table: Table, column: int, times: pl.Series) -> pl.Series:
    """A recording starts after the longest part of the day in which it has no row."""
    minutes = np.sort((times.drop_nulls() // 60e6).unique().to_numpy()) * 60e6
    gaps = np.diff(minutes, prepend=minutes[-1] - DAY)
    if gaps.max() >= _LEAST_GAP:
        return times + (times < minutes[gaps.argmax()]).cast(pl.Float64) * DAY
    if (times.drop_nulls().diff().abs() > DAY - HOUR).any():
        reason = "found times of day that pass midnight and cover most of a day, expected dates with them"
        raise TraceError(table.source, reason, column=table.names[column].text)
    return times


def _in_zone(table: Table, column: int, rows: pl.Series, times: pl.Series, zone: str) -> pl.Series:
    """Local times in UTC. Where the clock was set back, the order of the rows shows which pass each is in."""
    is_time = times.is_not_null()
    rows = rows.filter(is_time)
    local = times.drop_nulls().cast(pl.Int64).cast(pl.Datetime("us"))
    try:
        early = local.dt.replace_time_zone(zone, ambiguous="earliest", non_existent="null").dt.epoch("us")
    except pl.exceptions.PolarsError:
        raise AnalysisError(f"--time-zone: found {zone}, expected one such as UTC, Europe/Berlin or +02:00") from None
    if early.has_nulls():
        raise table.error(rows[early.is_null().arg_true()[0]], column, f"a time that clocks in {zone} did not skip")
    found = early.to_numpy().copy()
    shifts = local.dt.replace_time_zone(zone, ambiguous="latest").dt.epoch("us").to_numpy() - found
    for start, stop in np.flatnonzero(np.diff(shifts > 0, prepend=False, append=False)).reshape(-1, 2).tolist():
        placed = _placed(found, start, stop, int(shifts[start]))
        if placed is None:
            expected = f"an offset from UTC, since the order of the rows does not show which {zone} time this is"
            choice = Choice("--time-zone", "OFFSET", "with the one offset of all rows, such as +02:00")
            raise AmbiguityError(table.error(rows[start], column, expected), [choice])
        found[start:stop] = placed
    return times.clone().scatter(is_time.arg_true(), found.astype(float))


def _placed(times: np.ndarray, start: int, stop: int, shift: int) -> np.ndarray | None:
    """The one way to put successive rows in the two passes that leaves no jump to or between them, if there is one."""
    own = times[start:stop]
    steady = np.unwrap(own, period=shift)
    fitting = []
    for placed in (steady, steady + shift):
        steps = np.diff(np.concatenate((times[max(start - 1, 0) : start], placed, times[stop : stop + 1])))
        if np.isin(placed - own, (0, shift)).all() and (np.abs(steps) < shift / 2).all():
            fitting.append(placed)
    return fitting[0] if len(fitting) == 1 else None
