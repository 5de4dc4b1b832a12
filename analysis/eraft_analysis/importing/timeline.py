"""Puts the operations and the events of one run on its own clock."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing import runs
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import Event
from eraft_analysis.importing.tables import dates
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.traces.derived.operations import Extent, Operations, microseconds
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.scope import parse_duration

#: A relative clock that starts later than this, in microseconds, is taken for a machine's uptime.
_LATEST_START = 3600 * 10**6


@dataclass(frozen=True)
class Timeline:
    """The operations of one run."""

    operations: Operations
    extent: Extent
    #: That of the recording, and its microseconds at the run's time 0.
    clock: Clock
    origin: int

    @staticmethod
    def of(rows: pl.DataFrame, clock: Clock, options: Options, warn: Warn) -> Timeline:
        """`rows` are those of a `Recording`, with an operation and a site. Raises AnalysisError."""
        first, last = rows.select(first=pl.min("start"), last=pl.max("start")).row(0)
        if clock == Clock.LOCAL:
            # The clocks may have changed between two files.
            dates.reject_clock_change("the files", pl.Series([first, last]))
        if not clock.is_dated and options.run_column != "none":
            runs.reject_restarts(rows)
        origin = first if clock.is_dated or not 0 <= first <= _LATEST_START else 0
        if origin and not clock.is_dated:
            warn(f"times count from the first operation, at {origin / 1e6:,.6f} s of the recording's clock")
        table = Operations(_as_latency_rows(rows, origin))
        return Timeline(table, _extent(table, options.load_end, warn), clock, origin)

    @property
    def date(self) -> str | None:
        """That of time 0, if the clock has dates; with an offset only if the zone is known."""
        if not self.clock.is_dated:
            return None
        moment = datetime(1970, 1, 1) + timedelta(microseconds=self.origin)
        return moment.isoformat() + "+00:00" * (self.clock == Clock.UTC)

    def within(self, events: Sequence[Event], clock: Clock, warn: Warn) -> list[Event]:
        """Those of the events on that clock that overlap the run; none lasts beyond its end."""
        end = microseconds(self.extent.end)
        shifted = [_shifted(event, self._origin_of(event, clock)) for event in events]
        found = [one for one in shifted if one.start <= end and (one.end or one.start) >= 0]
        if late := sum((one.end or 0) > end for one in found):
            warn(f"events that end after the recording are cut at {self.extent.end:,.12g} s: {late}; check their clock")
        return [replace(one, end=one.end and min(one.end, end)) for one in found]

    def _origin_of(self, event: Event, clock: Clock) -> int:
        """The run's time 0 on the clock of an event."""
        if clock == self.clock == Clock.TIME_OF_DAY:
            middle = self.origin + microseconds(self.extent.end) / 2
            return self.origin - dates.days_between(event.start, middle)
        if clock == self.clock == Clock.LOCAL:
            dates.reject_clock_change("--events", pl.Series([self.origin, event.start, event.end or event.start]))
        # Next to dates and times of day, plain numbers count from the run's start.
        return 0 if clock == Clock.ELAPSED != self.clock else self.origin


def _extent(table: Operations, load_end: str | None, warn: Warn) -> Extent:
    if load_end is None:
        if table.extent.caveat:
            warn(table.extent.caveat)
        return table.extent
    stated, last = parse_duration(load_end, "--load-end"), table.rows.select(pl.max("intended_s")).item()
    if stated <= last:
        raise AnalysisError(f"--load-end: found {load_end}, expected a time after the last start, {last:.12g} s")
    return table.extent.until(stated)


def _shifted(event: Event, origin: int) -> Event:
    return replace(event, start=event.start - origin, end=None if event.end is None else event.end - origin)


def _as_latency_rows(rows: pl.DataFrame, origin: int) -> pl.DataFrame:
    """The columns of `latency.csv`, in the order of completion."""
    absent = {"weight": pl.lit(1, pl.UInt32), "attempts": pl.lit(None, pl.UInt8), "group": pl.lit(None, pl.Categorical)}
    if "attempts" not in rows:
        # Tools write 0 for a refused connection, but only an operation that lasts can be part of an outage.
        rows = rows.with_columns(latency=pl.max_horizontal("latency", pl.col("outcome") != "ok"))
    rows = rows.sort(pl.col("start") + pl.col("latency"), maintain_order=True)
    return rows.select(
        pl.exclude("start", "latency"),
        intended_s=(pl.col("start") - origin) / 1e6,
        latency_ms=pl.col("latency") / 1e3,
        **{name: value for name, value in absent.items() if name not in rows},
    )
