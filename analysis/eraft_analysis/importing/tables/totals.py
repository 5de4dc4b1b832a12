"""Rows that are labelled as a statistic of the others, such as `Total` or `Average`."""

from __future__ import annotations

from collections.abc import Collection

import polars as pl

from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.traces.load import Warn

_WORD = "|".join(
    (
        r"(?:sub-?)?total[es]?|totaal|overall|sum|summe|somme|suma|gesamt(?:ergebnis)?|итого|合计|合計|总计",
        r"average|avg|mean|mittelwert|durchschnitt|moyenne|promedio|média|gemiddelde|среднее|平均值?",
        r"median|médiane|mediana",
        r"min(?:imum)?",
        r"max(?:imum)?",
        r"count|anzahl",
        r"std?\.? ?dev|std|standard deviation",
        r"p(?:25|50|75|9[059])[\d.]*|(?:25|50|75|9[059])(?:\.\d+)?(?:th| ?%)",
    )
)
#: Such a word with a few others, as in `Phase 1 average (ms)`, but no sentence such as `max retries exceeded`.
_LABEL = (
    rf"(?i)^[\s*]*(?:[^ _-]+[ _-]+){{0,3}}(?:{_WORD})s?"
    r"(?:[ _:]+(?:response )?[^ _]+(?: \d+|_.?s)?)?(?: ?\(.*)?[\s*_:]*$"
)
_CHOICES = (
    Choice("--rows", "with-totals", "to leave out all rows with such a label"),
    Choice("--rows", "operations", "if they are rows like the others"),
)


def without_totals(
    table: Table, time: int, status: int | None, ignored: Collection[int | None], are_totals: bool | None, warn: Warn
) -> Table:
    """Leaves out the labelled rows that have no time, or that end the table and have no `status`.

    Other labelled rows raise AmbiguityError if `are_totals` is None. Labels in `status` and in the `ignored`
    columns do not count.
    """
    has_label = {
        column: pl.col(str(column)).cast(pl.String).str.contains(_LABEL)
        for column in _adjacent(table, time)
        if column not in (status, *ignored) and table.dtype(column) in (pl.String, pl.Categorical, pl.Enum)
    }
    if not has_label:
        return table
    text = table.text(time)
    found = table.collect(
        table.rows.filter(pl.any_horizontal(has_label.values())).select(
            ROW,
            column=pl.coalesce(pl.when(test).then(column) for column, test in has_label.items()),
            has_time=(text.str.contains(r"\d") & ~text.str.contains(_LABEL)).fill_null(False),
            has_status=pl.lit(False) if status is None else table.text(status).is_not_null(),
        )
    )
    timed = found.filter("has_time")
    if are_totals is None and len(timed) and (timed["has_status"].any() or not _is_footer(table, found[ROW])):
        row, column = timed.select(ROW, "column").row(0)
        expected = "--rows to say whether this label marks a statistic of other rows"
        raise AmbiguityError(table.error(row, column, expected), _CHOICES)
    totals = found.filter(~pl.col("has_time")) if are_totals is False else found
    if totals.is_empty():
        return table
    warn(f"{table.source}: rows of totals are left out: {len(totals):,}, from {table.place(totals[ROW][0])}")
    return table.where(~pl.col(ROW).is_in(totals[ROW].implode()), "of totals")


def _is_footer(table: Table, rows: pl.Series) -> bool:
    """Whether these rows are the last ones, below more rows than they are."""
    counts = table.rows.select(above=(pl.col(ROW) < rows[0]).sum(), others=(pl.col(ROW) >= rows[0]).sum())
    above, others = table.collect(counts).row(0)
    return bool(others == len(rows) < above)


def _adjacent(table: Table, column: int) -> range:
    """The columns up to the first one without a name on either side. Beyond it is another table."""
    unnamed = [index for index, name in enumerate(table.names) if not name.text]
    start = max((index for index in unnamed if index < column), default=0)
    return range(start, min((index + 1 for index in unnamed if index > column), default=len(table.names)))
