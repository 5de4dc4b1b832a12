"""The options of `eraft import --kind operations`, whose help is the program's."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields, replace
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.tables.ambiguity import Conventions

#: The options that say how to read a table. The formats of other tools say that themselves.
OF_TABLES = (
    "time_column",
    "unit",
    "times",
    "latency_column",
    "latency_unit",
    "end_column",
    "decimal_mark",
    "operation",
    "operation_column",
    "site_column",
    "outcome_column",
    "where",
)
_REPEATED = ("operation", "site", "read", "ok", "where", "label", "slo")
_PER_FILE = ("operation", "site")
_WORDS = {
    "times": ("start", "end"),
    "rows": ("operations", "with-totals"),
    "decimal_mark": ("point", "comma"),
    "date_order": ("dmy", "mdy"),
    "pauses": ("outage", "idle"),
}
_EXCLUSIVE = (("end_column", "latency_column"), ("operation", "operation_column"), ("site", "site_column"))


@dataclass(frozen=True)
class Options:
    """A field for each option; None or empty unless it is given."""

    time_column: str | None = None
    unit: str | None = None
    times: str | None = None
    rows: str | None = None
    latency_column: str | None = None
    latency_unit: str | None = None
    end_column: str | None = None
    decimal_mark: str | None = None
    date_order: str | None = None
    time_zone: str | None = None
    operation_column: str | None = None
    site_column: str | None = None
    outcome_column: str | None = None
    run_column: str | None = None
    pauses: str | None = None
    #: One for all files, or one for each.
    operation: Sequence[str] = ()
    site: Sequence[str] = ()
    read: Sequence[str] = ()
    ok: Sequence[str] = ()
    where: Sequence[str] = ()
    #: A file, or a data frame.
    events: Any = None
    name: str | None = None
    label: Sequence[str] = ()
    warmup: str | None = None
    load_end: str | None = None
    slo: Sequence[str] = ()
    source: str | None = None
    licence: str | None = None

    def __post_init__(self) -> None:
        """Raises AnalysisError for a word that an option does not take, and for options that exclude each other."""
        for name, words in _WORDS.items():
            if getattr(self, name) not in (None, *words):
                raise AnalysisError(f"{flag(name)}: found {getattr(self, name)}, expected {' or '.join(words)}")
        for one, other in _EXCLUSIVE:
            if getattr(self, one) and getattr(self, other) not in (None, "none"):
                raise AnalysisError(f"found {flag(one)} and {flag(other)}, expected one of them")
        for name in _PER_FILE:
            if not all(map(str.strip, getattr(self, name))):
                raise AnalysisError(f"{flag(name)}: found nothing, expected a name")

    @property
    def conventions(self) -> Conventions:
        """Those for the reader of tables."""
        return Conventions(self.decimal_mark, self.date_order, self.time_zone)

    @property
    def arguments(self) -> list[str]:
        """As on a command line."""
        given = {field.name: getattr(self, field.name) for field in fields(self)}
        return [
            word
            for name, values in given.items()
            for value in (values if name in _REPEATED else [values] * (values is not None))
            for word in argument(flag(name), str(value))
        ]

    def for_files(self, count: int) -> list[Options]:
        """Those of each file, with at most one operation and one site."""
        for name in _PER_FILE:
            if (given := len(getattr(self, name))) not in (0, 1, count):
                raise AnalysisError(f"{flag(name)}: found {given} names, expected one, or one for each file ({count})")

        def own(names: Sequence[str], place: int) -> Sequence[str]:
            return names[place : place + 1] or names

        return [replace(self, operation=own(self.operation, n), site=own(self.site, n)) for n in range(count)]

    @staticmethod
    def of(options: argparse.Namespace) -> Options:
        """Those of a command line."""
        return Options(**{field.name: getattr(options, field.name) for field in fields(Options)})

    @staticmethod
    def from_keywords(keywords: Mapping[str, Any]) -> Options:
        """Those of a call from Python, where `label` may be a dict, and a repeated option a single value."""
        names = [field.name for field in fields(Options)]
        values: dict[str, Any] = {}
        for name, value in keywords.items():
            if name not in names:
                raise AnalysisError(f"found no option {name}, expected from_, to or one of {', '.join(names)}")
            if isinstance(value, Mapping):
                value = [f"{key}={text}" for key, text in value.items()]
            if name in _REPEATED:
                value = [str(one) for one in (value if isinstance(value, list | tuple | set) else [value])]
            values[name] = value if name in (*_REPEATED, "events") or value is None else str(value)
        return Options(**values)


def flag(name: str) -> str:
    """The option of a field."""
    return f"--{name.replace('_', '-')}"


def argument(option: str, value: str) -> list[str]:
    """The words of an option. A value such as `-05:00` must not look like another."""
    return [f"{option}={value}"] if value.startswith("-") else [option, value]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add all arguments."""
    parser.add_argument("files", metavar="FILE", type=Path, nargs="+")
    parser.add_argument("--out", metavar="DIR", type=Path, required=True)
    for field in fields(Options):
        if field.name in _REPEATED:
            parser.add_argument(flag(field.name), action="append", default=[])
        else:
            parser.add_argument(flag(field.name))
