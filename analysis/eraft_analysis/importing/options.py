"""The options of `eraft import --kind operations`, whose help is the program's."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError

#: The options that say how to read a table. The formats of other tools say that themselves.
OF_TABLES = (
    "time_column",
    "unit",
    "times",
    "latency_column",
    "latency_unit",
    "operation_column",
    "site_column",
    "outcome_column",
    "where",
)
_REPEATED = ("ok", "where", "label", "slo")


@dataclass(frozen=True)
class Options:
    """A field for each option; None or empty unless it is given."""

    time_column: str | None = None
    unit: str | None = None
    times: str | None = None
    latency_column: str | None = None
    latency_unit: str | None = None
    operation_column: str | None = None
    site_column: str | None = None
    outcome_column: str | None = None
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
        """Raises AnalysisError for a word that an option does not take."""
        if self.times not in (None, "start", "end"):
            raise AnalysisError(f"--times: found {self.times}, expected start or end")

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


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add all arguments."""
    parser.add_argument("files", metavar="FILE", type=Path, nargs="+")
    parser.add_argument("--out", metavar="DIR", type=Path, required=True)
    for field in fields(Options):
        if field.name in _REPEATED:
            parser.add_argument(flag(field.name), action="append", default=[])
        else:
            parser.add_argument(flag(field.name))
