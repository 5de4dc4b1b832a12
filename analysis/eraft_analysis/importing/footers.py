"""The last lines of a file: notes below its table, and a row that was cut short."""

from __future__ import annotations

import re
from collections.abc import Sequence

import polars as pl

from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.layout import VALUE
from eraft_analysis.importing.table import MISSING, ROW, Table
from eraft_analysis.traces.load import Warn

_LONGEST_FOOTER = 50


def last_rows(table: Table) -> pl.DataFrame:
    """`ROW` and the text of each column in a file's last lines, whatever `--where` keeps."""
    return table.texts(table.collect(table.body.scan(last=_LONGEST_FOOTER)).lazy()) if table.body else pl.DataFrame()


def without_notes(table: Table, columns: Columns, last: pl.DataFrame) -> Table:
    """The table without the rows below its last operation that have neither a time nor a latency."""
    notes: list[int] = []
    named = [column for column in (columns.operation, columns.outcome) if column is not None]
    for row, *cells in last.fill_null("").reverse().iter_rows():
        time, second = (cells[column] for column in columns.numbers)
        # A note can start with a number too: `28751 requests in 60 s`.
        has_time = re.match(r"\d(?!\S* [a-z]{3})", time) or VALUE.fullmatch(time) or time in MISSING
        if has_time or any((table.sample(column) == cells[column]).sum() > 1 for column in named):
            return table.where(~pl.col(ROW).is_in(notes), "of notes below the table") if notes else table
        if not VALUE.fullmatch(second) and second not in MISSING:
            notes.append(row)
    # Without any operation, the first cell that cannot be read says more.
    return table


def warn_of_cut(table: Table, numbers: Sequence[int], last: pl.DataFrame, row: int, warn: Warn) -> None:
    """A file that was copied while it was written can end within a number. `row` is the last one that was read."""
    if table.body is None or not table.open_end or row != table.body.lines:
        return
    _, *cells = last.row(-1)
    column = max(index for index, cell in enumerate(cells) if cell)
    if column not in numbers or not table.open_end.endswith(cells[column]):
        return
    others = table.collect(table.head.filter(pl.col(ROW) != row).select(table.value(column))).to_series().drop_nulls()
    has_decimals = others.str.contains(r"[.,]\d+$").any()
    pattern = r"[.,](\d*)$" if has_decimals else r"(\d+)$"
    digits = pl.Series([cells[column], *others]).str.extract(pattern).str.len_chars().fill_null(0)
    # Programs that omit trailing zeros write a few short numbers too.
    if len(others) > 1 and (digits[1:] > digits[0]).sum() >= 0.95 * len(others):
        warn(
            f"{table.source}: line {row} may be cut short: it has no line end, and {cells[column]!r} in "
            f"{table.names[column].text} has fewer {'decimals' if has_decimals else 'digits'} than is usual above"
        )
