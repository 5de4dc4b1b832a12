"""Asks about the columns of a table of operations that are not read, but may hold its runs or its outcomes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import names
from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.runs import ONE_RUN
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn


def check(table: Table, used: Collection[int], columns: Columns, options: Options, warn: Warn) -> None:
    """Reports the named columns besides the `used` ones, or raises AmbiguityError."""
    unused = [column for column, name in enumerate(table.names) if column not in used and name.text]
    unknown = [column for column in unused if not names.is_detail(table.names[column])]
    of_runs = [column for column in unknown if names.may_name_runs(table.names[column])]
    if options.run_column is None:
        _ask_for_runs(table, of_runs, columns.runs)
    if columns.outcome is None and options.outcome_column is None:
        _ask_for_outcomes(table, [column for column in unknown if column not in of_runs])
    if unused:
        warn(f"{table.source}: these columns are not used: {listed([table.names[column].text for column in unused])}")


def _ask_for_runs(table: Table, candidates: Sequence[int], runs: Sequence[int]) -> None:
    if groups := [_spelled(table, column) for column in candidates if _has_groups(table, column)]:
        known = [_spelled(table, column) for column in runs]
        without = Choice("--run-column", ",".join(known), "if only that does") if known else ONE_RUN
        raise AmbiguityError(
            TraceError(table.source, f"found {listed(groups)}, which may tell runs apart, expected --run-column"),
            [Choice("--run-column", ",".join(known + groups), "if that tells runs apart"), without],
        )


def _ask_for_outcomes(table: Table, candidates: Sequence[int]) -> None:
    if groups := [_spelled(table, column) for column in candidates if _has_groups(table, column)]:
        choices = [Choice("--outcome-column", name, "if it has the outcomes") for name in groups]
        raise AmbiguityError(
            TraceError(table.source, f"found {listed(groups)}, which may have the outcomes, expected --outcome-column"),
            [*choices, Choice("--outcome-column", "none", "if every operation succeeded")],
        )


def _has_groups(table: Table, column: int) -> bool:
    """Whether its cells repeat, unlike IDs, but are not all the same."""
    cells = table.text(column).fill_null("")
    distinct, count = table.collect(table.head.select(distinct=cells.n_unique(), count=pl.len())).row(0)
    if distinct == count or distinct > max(2, count / 2):
        return False
    return bool(table.collect(table.rows.select(cells.min() != cells.max())).item())


def _spelled(table: Table, column: int) -> str:
    """As an option names it. A comma separates the columns of `--run-column`."""
    text = table.names[column].text
    return str(column + 1) if "," in text else text
