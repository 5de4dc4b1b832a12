"""Accounts for every line of a file."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum


class Skip(StrEnum):
    """Why a line of a table is no row."""

    HEADER = "header"
    UNITS = "row of units"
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
