"""CSV cells that a spreadsheet shows as text: one that would start a formula is preceded by an apostrophe."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

#: An escaped cell. Apostrophes of the text itself are escaped too, so every text reads back unchanged.
ESCAPED = r"^'('*[=+\-@\t\r])"
_FORMULA = re.compile(r"'*[=+\-@\t\r]")
_NEGATIVE = re.compile(r"-\d+(\.\d+)?")


def escaped(text: str) -> str:
    """The text as it is written to a CSV file."""
    return f"'{text}" if _FORMULA.match(text) and not _NEGATIVE.fullmatch(text) else text


def unescaped(cell: str) -> str:
    """The text that a cell stands for."""
    return re.sub(ESCAPED, r"\1", cell)


def table(path: Path) -> list[dict[str, str]]:
    """The rows of a CSV file that eraft has just written, with cells still escaped."""
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def csv_text(rows: Iterable[Sequence[object]]) -> str:
    """Rows as CSV: texts are escaped, floats have nine significant digits, and None and NaN are empty."""
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows([_cell(value) for value in row] for row in rows)
    return text.getvalue()


def _cell(value: object) -> object:
    if isinstance(value, float):
        return "" if value != value else f"{value:.9g}"
    return escaped(value) if isinstance(value, str) else value
