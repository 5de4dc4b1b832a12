"""The notes below a table."""

from __future__ import annotations

import re
from collections.abc import Collection

import polars as pl

from eraft_analysis.importing.tables.layout import VALUE
from eraft_analysis.importing.tables.table import MISSING, ROW, Table

_LONGEST_FOOTER = 50


def without_notes(table: Table, time: int, number: int, labels: Collection[int]) -> Table:
    """The table without its last lines that have no time, no number and none of the labels of its first rows."""
    if table.body is None:
        return table
    last = table.texts(table.collect(table.body.scan(last=_LONGEST_FOOTER)).lazy())
    notes: list[int] = []
    for row, *cells in last.fill_null("").reverse().iter_rows():
        # A note can start with a number too: `28751 requests in 60 s`.
        has_time = (
            re.match(r"\d(?!\S* [a-z]{3})", cells[time]) or VALUE.fullmatch(cells[time]) or cells[time] in MISSING
        )
        if has_time or any((table.sample(column) == cells[column]).sum() > 1 for column in labels):
            return table.where(~pl.col(ROW).is_in(notes), "of notes below the table") if notes else table
        if not VALUE.fullmatch(cells[number]) and cells[number] not in MISSING:
            notes.append(row)
    # Without any row, the first cell that cannot be read says more.
    return table
