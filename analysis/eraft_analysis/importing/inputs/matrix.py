"""Finds a table with names in its first row and its first column, which need not be the same names."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import islice

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.tables import layout
from eraft_analysis.importing.tables.header import Name
from eraft_analysis.importing.tables.table import Table

_SAMPLED_ROWS = 600
_MOST_TITLES = 50


@dataclass(frozen=True)
class Matrix:
    """Where a matrix is in its file."""

    separator: str
    #: The text above the header.
    title: str
    #: The first is the cell above the names of the rows.
    names: Sequence[str]
    #: How many records precede its rows.
    above: int

    def table(self, source: Source) -> Table:
        """A cell without a digit, such as `-` or `n/a`, is empty."""
        lines, rows, width = [], [], len(self.names)
        for line, (label, *cells) in islice(_records(source.text(), self.separator), self.above, None):
            row = [label, *(cell if re.search(r"\d", cell) else None for cell in cells)]
            is_stray = any(cell and not any(self.names[place : place + 1]) for place, cell in enumerate(row) if place)
            # Between spaces, an empty cell would shift the following ones unseen.
            if is_stray or (self.separator == " " and len(row) != width):
                raise TraceError(source.name, f"found {len(row)} fields, expected {width}", line=line)
            lines.append(line)
            rows.append((row + [None] * width)[:width])
        frame = pl.DataFrame(rows, dict.fromkeys(map(str, range(width)), pl.String), orient="row")
        names = [Name.parse(name) for name in self.names]
        return replace(Table.of_frame(frame, str(source.name)), names=names, record_lines=lines)


def find(source: Source) -> Matrix | None:
    """None if the file is no matrix."""
    for separator in "\t;,| ":
        rows = [fields for _, fields in islice(_records(source.file.head, separator), _SAMPLED_ROWS)]
        for place in range(min(len(rows), _MOST_TITLES)):
            if names := _header(rows, place, separator):
                return Matrix(separator, " ".join(cell for row in rows[:place] for cell in row), names, place + 1)
    return None


def _records(text: str, separator: str) -> Iterator[tuple[int, list[str]]]:
    for record in layout.records_of(text, separator):
        # Markdown has a bar at either end of a row.
        is_framed = separator == "|" and re.fullmatch(r"\|.*\|", record.text.strip())
        if record.skip is None:
            yield record.line, record.fields[1:-1] if is_framed else record.fields


def _header(rows: Sequence[list[str]], place: int, separator: str) -> list[str] | None:
    names, body = rows[place], rows[place + 1 :]
    # A title is narrower than the header.
    if len(body) < 2 or (place and sum(map(bool, rows[place - 1])) >= len(names)):
        return None
    labels = {row[0] for row in body}
    if len(labels) < 2 or 2 * len(labels) <= len(body):
        return None
    # R writes no cell above the names of the rows.
    if all(map(_is_word, names)) and names[0] in labels:
        names = ["", *names]
    columns = set(names[1:]) - {""}
    # With the wrong separator, `New York,London,70` would pass for the names `New` and `York,London,70`.
    if len(columns) < 2 or re.search("[\t;|,]" if separator == " " else "[\t;|]", "".join(columns)):
        return None
    is_square = place == 0 and labels <= columns
    if not (is_square or (all(map(_is_word, columns)) and labels & columns)):
        return None
    return None if any(_is_word(cell) and cell in labels for row in body for cell in row[1:]) else names


def _is_word(text: str) -> bool:
    return text[:1].isalpha()
