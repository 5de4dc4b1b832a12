"""Columns whose meaning depends on their cells, or on another column."""

from __future__ import annotations

from dataclasses import replace

import polars as pl

from eraft_analysis.importing import names
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.tables.header import matching
from eraft_analysis.importing.tables.table import Table

_DATE = r"^(\d{4}[-/]\d\d?[-/]\d\d?|\d\d?[./]\d\d?[./](\d\d){1,2})$"


def clarified(table: Table) -> Table:
    """With the names whose meaning only their cells show: `timeout` may be a flag, and `from` a node."""
    return replace(table, names=[replace(name, stem=_stem(table, at)) for at, name in enumerate(table.names)])


def _stem(table: Table, column: int) -> str:
    name = table.names[column]
    if name.unit is not None or name.stem not in ("timeout", "from", "to"):
        return name.stem
    if (cells := table.sample(column)).is_empty():
        return name.stem
    if name.stem == "timeout":
        is_flag = cells.str.contains("(?i)^(true|false|yes|no|0|1)$").all() and (cells != "1").any()
        return names.TIMEOUTS[0] if is_flag else name.stem
    return name.stem if cells.str.contains(r"^[-+.]?\d|:\d\d:").any() else ""


def with_dates(table: Table, options: Options) -> tuple[Table, set[int]]:
    """Puts a column of dates in front of the times of day in another. Also returns the column that it has used up."""
    dates = matching(table.names, [("date",)])
    if len(dates) != 1 or not table.sample(dates[0]).str.contains(_DATE).any():
        return table, set()
    time = table.column([("time",)], options.time_column, "--time-column")
    if time is None or not table.sample(time).str.contains(r"^\d\d?:").any():
        return table, set()
    table = table.with_text(time, pl.concat_str(table.text(dates[0]), table.text(time), separator=" "))
    found = [replace(name, stem="") if index in dates else name for index, name in enumerate(table.names)]
    return replace(table, names=found), set(dates)


def with_paths(table: Table, operation: int | None) -> tuple[Table, set[int]]:
    """Puts its path after each POST, which may be a read, as at etcd's gateway. Also returns the column of paths.

    A column that has no path for any POST, such as `name` with the names of systems, is not used up.
    """
    paths = set(matching(table.names, names.PATHS)[:1]) - {operation}
    if operation is None or not paths or not table.sample(operation).str.contains("(?i)^(get|put|post)$").any():
        return table, set()
    method, path = table.text(operation), table.text(*paths)
    request = pl.when(path.str.contains("^(/|https?:)")).then("POST " + path).otherwise("POST /" + path)
    is_post = method.str.contains("(?i)^post$")
    is_used = table.collect(table.rows.select((is_post & path.str.contains("/")).any())).item()
    return table.with_text(operation, pl.coalesce(pl.when(is_post).then(request), method)), paths if is_used else set()
