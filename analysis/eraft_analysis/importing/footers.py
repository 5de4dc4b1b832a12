"""The totals and notes that people add to a table of operations."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

import polars as pl

from eraft_analysis.importing.layout import VALUE
from eraft_analysis.importing.recording import listed
from eraft_analysis.importing.table import MISSING, ROW, Table
from eraft_analysis.traces.load import Warn

_TOTAL = r"(grand |sub-?)?totals?|summe|gesamt(ergebnis)?"
_STATISTIC = (
    rf"({_TOTAL}|overall|sum|average|avg|mean|median|mittelwert|moyenne|promedio)([ :(].*)?"
    r"|(min(imum)?|max(imum)?|count|std?\.? ?dev|std|p\d\d[\d.]*|\d\d[\d.]*(th| ?%)( percentile)?)"
    r"([ _](latency|time|\(.*\)))?"
)
#: Spreadsheets have at most this many rows. In a longer table, only the end is searched.
MOST_IN_SHEET = 1 << 20
_LONGEST_FOOTER = 50
#: A label that one block has more often, such as `count`, names an operation.
_MOST_REPEATS = 3


@dataclass(frozen=True)
class Roles:
    """The columns that tell an operation from a total."""

    #: The time, and the latency or the end.
    numbers: tuple[int, int]
    operation: int | None
    outcome: int | None
    #: Those that `--where` names, whose values the user has chosen.
    selected: Collection[int]


def last_rows(table: Table) -> pl.DataFrame:
    """`ROW` and the text of each column in the last lines, whatever `--where` keeps."""
    end = table.body.scan(last=_LONGEST_FOOTER) if table.body else table.unfiltered.tail(_LONGEST_FOOTER)
    return texts(table, table.collect(end).lazy())


def texts(table: Table, rows: pl.LazyFrame) -> pl.DataFrame:
    """`ROW` and the text of each column in some of the table's rows."""
    cells = (table.text(column).alias(str(column)) for column in range(len(table.names)))
    return table.collect(rows.select(ROW, *cells))


def removed(table: Table, roles: Roles, end: pl.DataFrame, warn: Warn) -> Table:
    """The table without them; its tally counts them. `end` is from `last_rows`."""
    rows = table.unfiltered
    size = table.body.lines if table.body else table.collect(rows.select(pl.len())).item()
    last = end.rows()
    notes, totals = _unlabelled(table, roles, last)
    ending = [row for row, *_ in last if row not in (*notes, *totals)]
    labelled = _labelled(table, roles, rows if size <= MOST_IN_SHEET else end.lazy(), max(ending, default=0))
    notes = [row for row in notes if row not in labelled]
    if labelled:
        labels = listed([*dict.fromkeys(labelled.values())])
        warn(f"{table.source}: rows of totals are left out, from {table.place(min(labelled))}: {labels}")
    for found, reason in (([*totals, *labelled], "of totals"), (notes, "of notes below the table")):
        if found:
            table = table.where(~pl.col(ROW).is_in(found), reason)
    return table


def _label(table: Table, column: int) -> pl.Expr:
    """A cell's text if it names a statistic, also in Markdown's bold."""
    text = table.text(column).str.strip_chars("*_: ")
    return pl.when(text.str.contains(f"(?i)^({_STATISTIC})$")).then(text)


def _unlabelled(table: Table, roles: Roles, last: Sequence[tuple[int, ...]]) -> tuple[list[int], list[int]]:
    """The notes at the table's end, and the rows there with only numbers and no time."""
    notes: list[int] = []
    totals: list[int] = []
    named = [column for column in (roles.operation, roles.outcome) if column is not None]
    for row, *found in reversed(last if table.body else []):
        cells = [str(cell or "") for cell in found]
        time, second = (cells[column] for column in roles.numbers)
        if time[:1].isdigit() or VALUE.fullmatch(time) or time in MISSING:
            break
        if any((table.sample(column) == cells[column]).sum() > 1 for column in named):
            break
        if not VALUE.fullmatch(second) and second not in MISSING:
            notes.append(row)
        elif not time and named and all(map(VALUE.fullmatch, filter(None, cells))):
            totals.append(row)
        else:
            break
    # Without any operation, the first cell that cannot be read says more.
    return ([], []) if len(notes) + len(totals) == len(last) else (notes, totals)


def _labelled(table: Table, roles: Roles, rows: pl.LazyFrame, last: int) -> dict[int, str]:
    """The label of each row of totals. `last` is the last row that may be an operation."""
    columns = [one for one in _adjacent(table, roles) if one not in roles.selected and table.dtype(one) == pl.String]
    if not columns:
        return {}
    labels = {str(column): _label(table, column) for column in columns}
    outcome = pl.lit(None, pl.String) if roles.outcome is None else table.text(roles.outcome)
    rows = rows.select(ROW, outcome=outcome, **labels)
    found = table.collect(rows.filter(pl.any_horizontal(pl.col(*labels).is_not_null())))
    if found.is_empty():
        return {}
    first, count = table.collect(rows.select(pl.min(ROW), pl.len())).row(0)
    gaps = set(table.body.gaps) if table.body else set()
    # Blocks are consecutive rows with such labels.
    found = found.with_columns(block=(pl.col(ROW).diff() != 1).fill_null(True).cum_sum())
    low, high = pl.col(ROW).min().over("block"), pl.col(ROW).max().over("block")
    found = found.with_columns(is_last=high >= last, is_edge=(low == first) | (high + 1).is_in(list(gaps)))
    is_outcome = pl.col("outcome").str.contains(r"^[1-5]\d\d$|\pL") & ~pl.col("outcome").str.contains(
        f"(?i)^({_STATISTIC})$"
    )
    totals: dict[int, str] = {}
    for column in columns:
        # A few cells next to the operations are a table of their own.
        is_filled = 2 * len(table.sample(column)) > table.collect(table.head.select(pl.len())).item()
        for (label,), same in found.drop_nulls(str(column)).group_by(str(column)):
            is_placed = (same["is_last"] | (same["is_edge"] & is_filled)).all()
            is_rare = len(same) <= _MOST_REPEATS * same["block"].n_unique() and len(found) < count
            if re.fullmatch(_TOTAL, str(label).lower()):
                is_total = (is_placed and is_rare) or (is_filled and 10 * len(same) <= count)
            else:
                is_total = is_placed and is_rare and not same.select(is_outcome.any()).item()
            if is_total or column in roles.numbers:
                totals |= dict.fromkeys(same[ROW], str(label))
    return dict(sorted(totals.items()))


def _adjacent(table: Table, roles: Roles) -> range:
    """The columns up to the first one without a name on either side, which may hold the labels."""
    unnamed = [index for index, name in enumerate(table.names) if not name.text]
    start = max((index for index in unnamed if index < min(roles.numbers)), default=0)
    return range(start, min((index + 1 for index in unnamed if index > max(roles.numbers)), default=len(table.names)))


def reject_sum(table: Table, column: int, rows: pl.Series, latencies: pl.Series) -> None:
    """Raises TraceError if the last latency is the sum of the others, whatever its row is called."""
    if len(latencies) > 10 and (last := latencies[-1]) > 0 and abs(latencies.sum() - 2 * last) <= last / 10**5:
        raise table.error(rows[-1], column, "a latency, not the sum of those above it; delete this row")
