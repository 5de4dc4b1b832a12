"""What every reader produces."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import polars as pl

from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.tally import Tally

OUTCOME = pl.Enum(["ok", "failed", "unknown"])
#: The start of the name of a column that tells runs apart; the stem of the table's column follows.
RUN = "run:"


@dataclass(frozen=True)
class Event:
    """A fault or an election; times are in microseconds."""

    kind: str
    start: int
    #: None for an instant.
    end: int | None = None
    #: The node or the place that a fault hit, or the winner of an election.
    target: str | None = None
    site: str | None = None
    term: int | None = None
    #: Its values in the columns that tell runs apart, by their names in `Recording.operations`.
    run: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Recording:
    """Operations and events on the clock of the tool that recorded them."""

    #: `start` and `latency` in microseconds, `outcome`, and perhaps the categories `operation` and `site`.
    #: A table in eraft's own format also has `weight`, `group` and `attempts`, and one of several runs `RUN` columns.
    operations: pl.DataFrame
    clock: Clock
    tally: Tally
    events: Sequence[Event] = ()
    #: Whether a known tool wrote it, which logs its failures and whose format is no assumption.
    is_of_tool: bool = False
    #: What was done by the rules of that tool.
    notes: Sequence[str] = ()
    #: The column of times, if nothing says whether they are starts or ends; they are read as starts.
    open_times: str | None = None
