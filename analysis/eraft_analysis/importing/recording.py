"""What every reader produces."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

import numpy as np
import polars as pl

OUTCOME = pl.Enum(["ok", "failed", "unknown"])


class Skip(StrEnum):
    """Why a line of a table is no row."""

    HEADER = "header"
    TITLE = "title or note"
    COMMENT = "comment"
    BLANK = "blank"
    FENCE = "code fence"
    RULE = "rule"
    CONTINUED = "within quotes"


@dataclass(frozen=True)
class Tally:
    """What became of every line of a file, or of every entry of a history."""

    total: int
    #: Those that were imported by what they are, and the others by the reason.
    read: Mapping[str, int]
    skipped: Mapping[str, int]
    unit: str = "lines"

    def __str__(self) -> str:
        """Such as `12 lines: 10 operations; 2 skipped (1 header, 1 blank)`."""
        read, skipped = (
            ", ".join(f"{count:,} {_singular(name) if count == 1 else name}" for name, count in part.items() if count)
            for part in (self.read, self.skipped)
        )
        reasons = f" ({skipped})" if skipped else ""
        return f"{self.total:,} {self.unit}: {read or 'none read'}; {sum(self.skipped.values()):,} skipped{reasons}"


def _singular(name: str) -> str:
    return name if " " in name else name.removesuffix("s")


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


@dataclass(frozen=True)
class Recording:
    """Operations and events on the clock of the tool that recorded them."""

    #: `start` and `latency` in microseconds, `outcome`, and perhaps the categories `operation` and `site`.
    #: A table in eraft's own format also has `weight`, `group` and `attempts`.
    operations: pl.DataFrame
    #: Whether times count from 1970, rather than from a start.
    is_dated: bool
    tally: Tally
    events: Sequence[Event] = ()
    #: The line of each operation, if they are the rows of a table in a file.
    lines: pl.Series | None = None
    #: A hash of each of the `names.IDENTITIES` that the table has; it is read only if operations repeat.
    identities: pl.LazyFrame = field(default_factory=pl.LazyFrame)


def mapped(column: pl.Series, value: Callable[[str | None], str | None], dtype: pl.DataType | None = None) -> pl.Series:
    """A column of categories in which each was replaced, with one call for each distinct value."""
    distinct = column.unique()
    new = pl.Series(column.name, [value(text) for text in distinct], dtype or pl.Categorical)
    if dtype is None and new.equals(distinct):
        return column
    # A null gets the code 0.
    codes, known = ((one.to_physical() + 1).fill_null(0).to_numpy() for one in (column, distinct))
    places = np.zeros(known.max() + 1, np.uint32)
    places[known] = np.arange(len(known))
    return new.gather(places[codes])


def listed(names: Sequence[object], most: int = 8) -> str:
    """The first names, for a message."""
    return ", ".join(str(name)[:40] for name in names[:most]) + ", …" * (len(names) > most)
