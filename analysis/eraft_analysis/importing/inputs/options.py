"""The options of `eraft import` for every kind but operations, whose help is the program's."""

from __future__ import annotations

import argparse
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, fields
from decimal import Decimal

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.options import argument, flag
from eraft_analysis.importing.tables.ambiguity import Conventions

KINDS = ("prices", "revocations", "load", "latencies", "round-trips")
#: All times here are whole nanoseconds.
SECOND = 10**9
_DURATIONS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": SECOND, "min": 60 * SECOND, "h": 3600 * SECOND}
_DURATIONS["d"] = 24 * _DURATIONS["h"]
_REPEATED = ("instance", "product", "zone", "where")
_WORDS = {
    "kind": KINDS,
    "values": ("rate", "count", "counter", "events"),
    "gaps": ("zero", "hold", "spread"),
    "decimal_mark": ("point", "comma"),
    "date_order": ("dmy", "mdy"),
}
#: The end of a `--value-column` that says what its values are. Other text after a `=` is part of the column's name.
_VALUE_NAME = re.compile(r"=(usd_per_hour|(?:rtt|one_way)_(?:us|ms|s)|(?:[a-z]+_)?requests(?:_per_\w+)?)$")
OF_LOADS = ("where", "values", "period", "gaps", "step", "sum")


@dataclass(frozen=True)
class Options:
    """A field for each option; None or empty unless it is given."""

    kind: str | None = None
    source: str | None = None
    licence: str | None = None
    instance: Sequence[str] = ()
    product: Sequence[str] = ()
    zone: Sequence[str] = ()
    time_column: str | None = None
    value_column: str | None = None
    unit: str | None = None
    decimal_mark: str | None = None
    date_order: str | None = None
    time_zone: str | None = None
    from_: str | None = None
    to: str | None = None
    where: Sequence[str] = ()
    values: str | None = None
    period: str | None = None
    gaps: str | None = None
    step: str | None = None
    sum: bool = False

    def __post_init__(self) -> None:
        """Raises AnalysisError for a word that an option does not take."""
        for name, words in _WORDS.items():
            if getattr(self, name) not in (None, *words):
                raise AnalysisError(f"{flag(name)}: found {getattr(self, name)}, expected {' or '.join(words)}")

    @property
    def conventions(self) -> Conventions:
        """Those for the reader of tables."""
        return Conventions(self.decimal_mark, self.date_order, self.time_zone)

    @property
    def chosen_column(self) -> str | None:
        """The `latency` of `--value-column latency=rtt_ms`. `all=rtt_ms` chooses none."""
        if self.value_column is None or self.value_column == f"all={self.stated_name}":
            return None
        return _VALUE_NAME.sub("", self.value_column)

    @property
    def stated_name(self) -> str | None:
        """Its `rtt_ms`."""
        return found[1] if (found := _VALUE_NAME.search(self.value_column or "")) else None

    @property
    def filters(self) -> dict[str, list[str]]:
        """The values that `--where` keeps, by label in lower case."""
        filters: dict[str, list[str]] = {}
        for text in self.where:
            label, equals, value = text.partition("=")
            if not (label and equals):
                raise AnalysisError(f"--where: found {text}, expected LABEL=VALUE")
            filters.setdefault(label.lower(), []).append(value)
        return filters

    def duration(self, name: str) -> int | None:
        """The value of an option such as `period`. Only `from_` may be zero."""
        if (text := getattr(self, name)) is None:
            return None
        found = re.fullmatch(r"(\d+\.?\d*) ?([a-z]+)", "0s" if text == "0" else text)
        if found and found[2] in _DURATIONS:
            span = int(Decimal(found[1]) * _DURATIONS[found[2]])
            if span or name == "from_":
                return span
        raise AnalysisError(f"{_flag(name)}: found {text}, expected a positive duration such as 60s, 5min or 36h")

    def arguments(self, besides: Collection[str] = ()) -> list[str]:
        """As on a command line."""
        words = []
        for field in fields(self):
            given = getattr(self, field.name)
            if field.name in besides or not given:
                continue
            for value in given if field.name in _REPEATED else [given]:
                words += [_flag(field.name)] if value is True else argument(_flag(field.name), value)
        return words

    def reject(self, names: Collection[str], subject: str) -> None:
        """Raises AnalysisError if one of these options is given, since it would have no effect."""
        for name in names:
            if getattr(self, name):
                raise AnalysisError(f"{_flag(name)}: does not apply to {subject}")


def _flag(name: str) -> str:
    return flag(name.rstrip("_"))


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add an argument for each field."""
    for field in fields(Options):
        if field.name in _REPEATED:
            parser.add_argument(_flag(field.name), action="append", default=[])
        else:
            parser.add_argument(
                _flag(field.name), dest=field.name, action="store_true" if field.name == "sum" else "store"
            )
