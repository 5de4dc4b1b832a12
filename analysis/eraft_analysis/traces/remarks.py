"""The remarks of many runs, told once for each kind."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class Remark:
    """Remarks that differ only in their numbers."""

    #: That of the first run.
    text: str
    runs: tuple[str, ...]

    def __str__(self) -> str:
        """The remark with the runs that have it."""
        others = len(self.runs) - 1
        more = f", and similarly {others} more run{'s' * (others > 1)}" if others else ""
        return f"{self.text} ({self.runs[0]}{more})"


def grouped(remarks: Iterable[tuple[str, str]]) -> list[Remark]:
    """Group pairs of a run's name and one of its remarks."""
    kinds: dict[str, tuple[str, dict[str, None]]] = {}
    for run, text in remarks:
        kinds.setdefault(re.sub(r"\d[\d.,]*", "0", text), (text, {}))[1][run] = None
    return [Remark(text, tuple(runs)) for text, runs in kinds.values()]
