"""Reads a table of elections and faults."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import names
from eraft_analysis.importing.recording import RUN, Event
from eraft_analysis.importing.tables import dates, spills
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Conventions
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.header import Name, matching
from eraft_analysis.importing.tables.quantities import as_microseconds, read_columns, time_unit
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn

_STARTS = (*names.STARTS, *names.TIMES)
_TEXTS = {
    "kind": (("event", "fault"), ("kind", "type", "name", "label")),
    "target": (("target", "node", "leader"),),
    "site": names.SITES,
    "term": (("term",),),
}
_ONE = "a header without the others"


def is_header(found: Sequence[Name]) -> bool:
    """Whether a line names a time and an event."""
    return bool(matching(found, _STARTS) and matching(found, _TEXTS["kind"]))


def read(
    table: Table, runs: Collection[str], clock: Clock, stated: Conventions, warn: Warn
) -> tuple[list[Event], Clock]:
    """The events and their clock, given the `RUN` columns and the clock of the operations. Raises AnalysisError."""
    start, end = (table.column(groups, None, _ONE) for groups in (_STARTS, names.ENDS))
    texts = {name: index for name, groups in _TEXTS.items() if (index := table.column(groups, None, _ONE)) is not None}
    if start is None or "kind" not in texts:
        found = listed([name.text for name in table.names], 20)
        raise TraceError(
            table.source, f"found the columns {found}, expected time_s and event, and perhaps end_s and target"
        )
    texts |= {RUN + name.stem: index for index, name in enumerate(table.names) if RUN + name.stem in runs}
    times = {"start": start} | ({} if end is None else {"end": end})
    if unused := [
        name.text for index, name in enumerate(table.names) if index not in (texts | times).values() and name.text
    ]:
        warn(f"{table.source}: these columns are not used: {listed(unused)}")
    has_end = pl.lit(False) if end is None else ~table.is_missing(end)
    cells = {name: table.text(index) for name, index in texts.items()}
    rows, readings = read_columns(table, times, stated, has_end=has_end, **cells)
    spills.check(table, rows[ROW], times.values(), (texts | times).values(), stated)
    try:
        unit, own = time_unit(table, start, readings[start], rows["start"], None, clock.is_dated, warn)
    except AmbiguityError:
        # `--unit` is that of the operations.
        reason = "found no unit, expected a name such as time_s or time_ms"
        raise TraceError(table.source, reason, column=table.names[start].text) from None
    starts, ends = as_microseconds(table, rows, "start", start, unit), {}
    if end is not None:
        lasting = rows.filter("has_end")
        if readings[end].clock != Clock.ELAPSED:
            dates.common([own, readings[end].clock], table.source)
        end_unit = readings[end].unit or table.names[end].unit or unit
        ends = dict(zip(lasting[ROW], as_microseconds(table, lasting, "end", end, end_unit), strict=True))
    events = []
    for row, at in zip(rows.iter_rows(named=True), starts, strict=True):
        until, term = ends.get(row[ROW]), (row.get("term") or "").removesuffix(".0")
        if row["kind"] is None:
            raise table.error(row[ROW], texts["kind"], "election, or the name of a fault")
        if until is not None and own == Clock.TIME_OF_DAY:
            until += dates.days_between(until, at)
        if end is not None and until is not None and until < at:
            raise table.error(row[ROW], end, "a time after the event's start")
        if term and not (term.isascii() and term.isdigit() and len(term) < 19):
            raise table.error(row[ROW], texts["term"], "a whole number")
        run = {name: row[name].removesuffix(".0") for name in runs if row.get(name) is not None}
        number = int(term) if term else None
        events.append(Event(row["kind"].lower(), at, until, row.get("target"), row.get("site"), number, run))
    return events, own
