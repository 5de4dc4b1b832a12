"""What each kind of trace is made from and becomes, and how its times and numbers are written."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import TypeVar

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs.options import SECOND, Options
from eraft_analysis.importing.inputs.sources import Source

Value = TypeVar("Value")
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


@dataclass(frozen=True)
class Request:
    """The files of one trace, and what the user said of them."""

    sources: Sequence[Source]
    options: Options
    warn: Callable[[str], None]
    #: A spec replays the rows as they are, so none is merged, and none is added to mark the end.
    is_for_spec: bool = False

    @property
    def name(self) -> str:
        """The files, for a message."""
        return str(self.sources[0].name) if len(self.sources) == 1 else f"the {len(self.sources)} files"


@dataclass(frozen=True)
class Trace:
    """The table that a spec reads."""

    header: str
    rows: Sequence[Sequence[str]]
    comments: Sequence[str] = ()
    #: Lines for the user, by which a wrong reading shows.
    notes: Sequence[str] = ()


def stepped(
    header: str, steps: Sequence[tuple[int, Value]], end: int | None, text: Callable[[Value], str], options: Options
) -> Trace:
    """The changes of a value between `--from` and `--to`. A last row that repeats the value marks the `end`."""
    changes: list[tuple[int, Value]] = []
    # Of several steps at one time the last holds, and the first holds from the start.
    for at, value in dict(steps).items():
        if not changes or changes[-1][1] != value:
            changes.append((at if changes else 0, value))
    start, stop = span(options, changes[-1][0] if end is None else end)
    part = [(0, [value for at, value in changes if at <= start][-1])]
    part += [(at - start, value) for at, value in changes if at > start and (stop is None or at < stop)]
    if end is not None and part[-1][0] < (length := min(end, stop or end) - start):
        part.append((length, part[-1][1]))
    return listing(header, part, text)


def listing(header: str, steps: Sequence[tuple[int, Value]], text: Callable[[Value], str]) -> Trace:
    """A row for each step."""
    return Trace(header, [(fixed(at, 9), text(value)) for at, value in steps])


def span(options: Options, length: int) -> tuple[int, int | None]:
    """`--from` and `--to` in a trace of this length."""
    start, stop = options.duration("from_") or 0, options.duration("to")
    if start > length or (stop is not None and stop <= start):
        found = f"{options.from_ or '0s'} to {options.to or 'the end'}"
        raise AnalysisError(f"--from, --to: found {found}, expected a part of 0s to {seconds(length)}")
    return start, stop


def fixed(count: int, decimals: int) -> str:
    """A count of the last decimal's units, without trailing zeros."""
    whole, fraction = divmod(count, 10**decimals)
    return f"{whole}.{fraction:0{decimals}}".rstrip("0").rstrip(".")


def seconds(time: int) -> str:
    """As a spec writes a duration."""
    return f"{fixed(time, 9)}s"


def instant(value: object) -> int:
    """The time since 1970 of a timestamp with a zone, or of Unix seconds or milliseconds; raises ValueError."""
    text = str(value)
    if unix := re.fullmatch(r"(\d{10}|\d{13})(\.\d+)?", text):
        return int(Decimal(text) * SECOND) // (1000 if len(unix[1]) == 13 else 1)
    try:
        time = (datetime.fromisoformat(text.replace(" UTC", "Z")) - _EPOCH) // timedelta(microseconds=1) * 1000
    except (ValueError, TypeError):
        time = -1
    if not 0 <= time < 7e18:
        raise ValueError(f"found {text[:60]!r}, expected a time such as 2026-03-01T10:00:00Z")
    return time


def timestamp(time: int) -> str:
    """In UTC, with as many decimals as it needs."""
    whole, fraction = divmod(time, SECOND)
    return f"{_EPOCH + timedelta(seconds=whole):%Y-%m-%dT%H:%M:%S}{fixed(fraction, 9)[1:]}Z"
