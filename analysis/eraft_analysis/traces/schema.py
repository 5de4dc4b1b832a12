"""The columns of every trace, with their types.

They come from `schema.json`, which the Swift test `SchemaReferenceTests` generates from the row types. Unknown columns
in a trace are ignored, so that traces of a later version can still be plotted.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from importlib import resources
from typing import Any

import polars as pl

NUMBER = pl.Float64
COUNT = pl.UInt64
TEXT = pl.String

#: The site and the operation that stand for all of them in window rows.
ALL = "all"
#: The trigger, the node or the site of an imported election that does not state it. Its term is then 0.
UNKNOWN = "unknown"
#: Operations that change nothing; all others are writes.
READS = ("read", "scan")


@dataclass(frozen=True)
class Column:
    """One column: its name, its type, whether a field may be empty, and its closed set of values if it has one."""

    name: str
    type: type[pl.DataType]
    optional: bool = False
    values: tuple[str, ...] = ()
    #: Whether files may lack the column, as older ones do. They then have no value there.
    added: bool = False


@dataclass(frozen=True)
class Schema:
    """The columns of one trace, in the order of its header."""

    name: str
    columns: tuple[Column, ...]

    @property
    def file(self) -> str:
        """The file's name in a run directory."""
        return f"{self.name}.csv"

    @property
    def names(self) -> list[str]:
        """The names of the columns."""
        return [column.name for column in self.columns]

    def select(self, names: list[str] | None) -> tuple[Column, ...]:
        """The columns with these names, or all of them."""
        if names is None:
            return self.columns
        wanted = set(names)
        unknown = wanted.difference(self.names)
        if unknown:
            raise KeyError(f"{self.file} has no column {', '.join(sorted(unknown))}")
        return tuple(column for column in self.columns if column.name in wanted)


#: The columns whose words are validated. Elsewhere a later version may add words, such as a new role.
_CLOSED = frozenset(("latency.outcome", "faults.outcome", "actions.outcome", "cost.kind", "links.verdict"))
#: The columns that are never written empty, but may be empty when read.
_LENIENT = frozenset(("outages.cause", "site_outages.cause", "faults.target"))
#: The columns that eraft always writes, but that a table of operations from another tool lacks.
_DISPENSABLE = frozenset(
    f"latency.{name}" for name in ("started_s", "client", "consistency", "group", "server", "role", "attempts")
)
_TYPES = {"number": NUMBER, "count": COUNT, "text": TEXT}


def _column(trace: str, declared: dict[str, Any]) -> Column:
    path = f"{trace}.{declared['name']}"
    return Column(
        declared["name"],
        _TYPES[declared["type"]],
        optional=declared.get("optional", path in _LENIENT),
        values=tuple(declared["words"]) if path in _CLOSED else (),
        added=declared.get("added", path in _DISPENSABLE),
    )


SCHEMAS: dict[str, Schema] = {
    name: Schema(name, tuple(_column(name, column) for column in columns))
    for name, columns in json.loads(resources.files(__package__).joinpath("schema.json").read_bytes()).items()
}

LATENCY = SCHEMAS["latency"]
LATENCY_WINDOWS = SCHEMAS["latency_windows"]
ELECTIONS = SCHEMAS["elections"]
AVAILABILITY = SCHEMAS["availability"]
OUTAGES = SCHEMAS["outages"]
FAULTS = SCHEMAS["faults"]
TRAFFIC = SCHEMAS["traffic"]
MEMBERSHIP = SCHEMAS["membership"]
REVOCATIONS = SCHEMAS["revocations"]
EPOCHS = SCHEMAS["epochs"]
ACTIONS = SCHEMAS["actions"]
COST = SCHEMAS["cost"]
PRICES = SCHEMAS["prices"]
INSTANCES = SCHEMAS["instances"]
SEGMENTS = SCHEMAS["segments"]
SWITCH = SCHEMAS["switch"]
LINKS = SCHEMAS["links"]
WIRE = SCHEMAS["wire"]
