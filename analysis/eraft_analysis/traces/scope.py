"""What a user chooses to see of a run, and how its operations are judged."""

from __future__ import annotations

import argparse
import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.quantity import in_seconds

#: A duration such as `90s`, or a number of seconds.
Duration = str | float
#: A limit for all operations, texts such as `read=50ms`, or a limit for `read` and for `write`.
Limits = str | Iterable[str] | Mapping[str, str]


@dataclass(frozen=True)
class Scope:
    """Times are seconds on the run's clock. What is None stays as the run recorded it."""

    start: float | None = None
    end: float | None = None
    warmup: float | None = None
    #: Pairs of `read` or `write` and a limit in ms.
    slo_ms: tuple[tuple[str, float], ...] = ()

    def __bool__(self) -> bool:
        """Whether anything is chosen."""
        return self != Scope()

    @property
    def has_bounds(self) -> bool:
        """Whether only a part of the time is shown."""
        return self.start is not None or self.end is not None

    @staticmethod
    def parse(
        start: Duration | None = None, end: Duration | None = None, warmup: Duration | None = None, slo: Limits = ()
    ) -> Scope:
        """Read the values of `--from`, `--to`, `--warmup` and `--slo`; raises AnalysisError."""
        given = (("--from", start), ("--to", end), ("--warmup", warmup))
        first, last, warm = (None if value is None else parse_duration(value, option) for option, value in given)
        for option, time in (("--from", first), ("--warmup", warm), ("the start", 0)):
            if last is not None and time is not None and last <= time:
                raise AnalysisError(f"--to: found {end}, expected a time after {time:g} s ({option})")
        return Scope(first, last, warm, tuple(sorted(_limits(slo).items())))

    @staticmethod
    def of(options: argparse.Namespace) -> Scope:
        """The scope of a command that has the options of `add_arguments`."""
        return Scope.parse(options.start, options.end, options.warmup, options.slo)


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options of a scope."""
    parser.add_argument("--from", dest="start", metavar="TIME", help="show and count only the time from here on")
    parser.add_argument("--to", dest="end", metavar="TIME", help="show and count only the time before this")
    parser.add_argument("--warmup", metavar="TIME", help="show, but do not count, operations that start before this")
    parser.add_argument(
        "--slo", metavar="LATENCY", action="append", default=[], help="for all operations, or read=50ms and write=200ms"
    )


def parse_duration(value: Duration, option: str) -> float:
    """A duration that is not negative, in seconds; a plain number is in seconds too."""
    text = str(value).strip()
    text += "s" if text[-1:].isdigit() else ""
    found = in_seconds(text)
    if found is None or not 0 <= found < math.inf:
        raise AnalysisError(f"{option}: found {value}, expected a duration such as 90s, 15min or 2h")
    return round(found, 6)


def _limits(slo: Limits) -> dict[str, float]:
    if isinstance(slo, Mapping):
        slo = [f"{kind}={limit}" for kind, limit in slo.items()]
    limits: dict[str, float] = {}
    for text in ",".join(map(str, slo) if isinstance(slo, Iterable) and not isinstance(slo, str) else [str(slo)]).split(
        ","
    ):
        if not text:
            continue
        kind, _, limit = (part.strip() for part in text.rpartition("="))
        # A plain number could be seconds or milliseconds.
        if kind not in ("", "read", "write") or not limit[-1:].isalpha():
            raise AnalysisError(f"--slo: found {text}, expected a latency such as 50ms, read=50ms or write=200ms")
        limits |= dict.fromkeys([kind] if kind else ["read", "write"], round(1000 * parse_duration(limit, "--slo"), 3))
    return limits
