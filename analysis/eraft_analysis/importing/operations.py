"""Reads any table with a time and a latency for each operation."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import context, footers, names, outcomes, spills, summaries, tools
from eraft_analysis.importing.columns import Columns
from eraft_analysis.importing.names import Name, matching, unit_of
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import Recording, listed, mapped
from eraft_analysis.importing.table import ROW, Table
from eraft_analysis.importing.times import Quantity, as_microseconds, read_columns, time_unit
from eraft_analysis.importing.totals import marks, verdict
from eraft_analysis.importing.totals.sections import Numbers
from eraft_analysis.traces.cells import unescaped
from eraft_analysis.traces.load import Warn

#: In microseconds. A latency of more than a year is a date.
_LONGEST = 365 * 86400e6
_ENDS = "if these are the times at which operations ended, use --end-column"
_INFINITE = r"(?i)^\+?inf(inity)?$"


class EmptyTableError(TraceError):
    """A table has a header, but no operation."""


def is_header(found: Sequence[Name], options: Options) -> bool:
    """Whether a line names a time and a latency."""
    texts = {name.text.lower() for name in found}
    has_time = bool(matching(found, (*names.STARTS, *names.TIMES, *names.ENDS, ("elapsed",))))
    has_latency = any(name.is_latency for name in found) or bool(matching(found, names.ENDS))
    second = options.end_column or options.latency_column
    return tools.tool_of(found) is not None or all(
        is_known if chosen is None or chosen.isdecimal() else chosen.lower() in texts
        for is_known, chosen in ((has_time, options.time_column), (has_latency, second))
    )


def read(table: Table, options: Options, warn: Warn) -> Recording:
    """Raises TraceError at the first cell that cannot be read, and for a unit or an outcome that is ambiguous."""
    if tool := tools.tool_of(table.names):
        table, options = tools.requests(tool, table, options, warn), tools.described(tool, table, options)
    table, filtered = _selected(table, options.where)
    table, dates = context.with_dates(context.clarified(tools.without_go_ycsb_totals(table, warn)), options)
    filtered |= dates
    columns = Columns.of(table, options)
    table, paths = context.with_paths(table, columns.operation)
    marked = marks.of_cells(table, columns, filtered)
    last = footers.last_rows(table)
    table = footers.without_notes(verdict.without_timeless(table, marked, warn), columns, last)
    further = [at for at, name in enumerate(table.names) if name.is_error and at not in columns.texts.values()]
    errors = {} if tool or options.outcome_column else {f"error{index}": index for index in further}
    own = _own_columns(table)
    texts = columns.texts | own | errors
    rows, readings = _read_cells(table, columns, texts, options)
    plain = _unlabelled(rows, marked)
    used = {*columns.numbers, *texts.values(), *filtered, *paths}
    spills.check(table, plain[ROW], columns.numbers, used, warn)
    if not (own or tool):
        _warn_of_unused(
            table, columns, [at for at, name in enumerate(table.names) if at not in used and name.text], warn
        )

    unit, is_dated = _time_unit(table, columns, readings, plain, options, warn)
    if not (tool or options.rows):
        # A column of errors may count those of an interval.
        has_outcomes = columns.outcome is not None and not table.names[columns.outcome].is_error
        summaries.check_intervals(table, plain["time"] * unit, used, has_outcomes, warn)
    second, reading = columns.second, readings[columns.second]
    if columns.latency is None:
        end_unit = reading.unit or unit_of(options.unit, "--unit") or table.names[second].unit or unit
        rows = rows.with_columns(second=(pl.col("second") * end_unit).round() - (pl.col("time") * unit).round())
        latency_unit = 1.0
    else:
        _reject_ends(table, second, plain, reading, is_dated)
        latency_unit = _latency_unit(table, second, reading.unit, options, warn)

    marked += marks.of_operations(rows, columns.operation)
    facts = _facts(table, columns, rows, (unit, latency_unit), errors, options)
    if len(totals := verdict.find(table, facts, marked, bool(options.rows), warn)):
        table, rows = verdict.without(table, totals, warn), rows.filter(~pl.col(ROW).is_in(totals.tolist()))
        _reject_empty(table, rows, options)
    del facts, plain

    start = as_microseconds(table, rows, "time", columns.time, unit)
    rows = outcomes.read(table, columns.outcome, errors, rows, options, warn)
    if not (start % 10**6 != 0).any() and start.n_unique() < len(start):
        finer = "; record with K6_CSV_TIME_FORMAT=unix_micro" * (tool == tools.K6)
        warn(f"{table.source}: times are in whole seconds, so outages may be off by a second{finer}")
    latency = _latencies(table, columns, rows, latency_unit, warn)
    footers.warn_of_cut(table, columns.numbers, last, rows[ROW][-1], warn)
    if _are_ends(table, columns, options, warn):
        start -= latency
    named = {name: index for name, index in (columns.texts | own).items() if name != "outcome"}
    kept = [_labels(table, rows, name, index, bool(own)) for name, index in named.items()]
    found = pl.DataFrame([start.alias("start"), latency.alias("latency"), rows["outcome"], *kept])
    hashes = {name.stem: table.text(at).hash() for at, name in enumerate(table.names) if name.stem in names.IDENTITIES}
    lines, tally = rows[ROW] if table.body else None, table.tally(len(found), "operations")
    return Recording(found, is_dated, tally, lines=lines, identities=table.rows.select(**hashes))


def _read_cells(
    table: Table, columns: Columns, texts: Mapping[str, int], options: Options
) -> tuple[pl.DataFrame, dict[int, Quantity]]:
    """`ROW`, the numbers `time` and `second`, and the texts; and how the numbers were read."""
    categories = {name: table.categories(index) for name, index in texts.items()}
    numbers = {"time": columns.time, "second": columns.second}
    rows, readings = read_columns(table, numbers, options.decimal_mark, **categories)
    _reject_empty(table, rows, options)
    return rows.with_columns(mapped(rows[name], lambda text: (text or "").strip() or None) for name in texts), readings


def _reject_empty(table: Table, rows: pl.DataFrame, options: Options) -> None:
    if rows.is_empty():
        selection, choice = (f" with {options.where[0]}", " or another --where") if options.where else ("", "")
        raise EmptyTableError(table.source, f"found no rows{selection}, expected an operation{choice}")


def _warn_of_unused(table: Table, columns: Columns, unused: Sequence[int], warn: Warn) -> None:
    """Some of these columns suggest that the others mean something else."""
    if unused:
        warn(f"{table.source}: these columns are not used: {listed([table.names[index].text for index in unused])}")
    time = table.names[columns.time]
    for index in unused:
        name = table.names[index]
        if name.stem in names.STARTS[1] and time.stem in names.STARTS[0] and columns.latency is not None:
            warn(f"{table.source}: latencies count from {time.text}; if they count from {name.text}, use --time-column")
        if name.stem in names.RUNS:
            runs = table.collect(table.rows.select(table.value(index).drop_nulls().unique())).to_series().sort()
            if len(runs) > 1:
                warn(
                    f"{table.source}: {name.text} has {len(runs):,} values, but all rows count as one run; "
                    f"select one with --where {name.text}={runs[0]}"
                )


def _unlabelled(rows: pl.DataFrame, marked: Sequence[marks.Mark]) -> pl.DataFrame:
    """The rows that show the table's format. Totals have other widths, and a sum of Unix times is none."""
    labelled = [pl.Series(mark.rows) for mark in marked if mark.word]
    if not 0 < 2 * sum(map(len, labelled)) < len(rows):
        return rows
    return rows.filter(~pl.col(ROW).is_in(pl.concat(labelled).implode()))


def _time_unit(
    table: Table, columns: Columns, readings: Mapping[int, Quantity], rows: pl.DataFrame, options: Options, warn: Warn
) -> tuple[float, bool]:
    stated, second = unit_of(options.unit, "--unit"), table.names[columns.second]
    # That a known tool writes Unix times is no assumption.
    note = (lambda _: None) if tools.tool_of(table.names) and stated is None else warn
    has_unit = columns.latency is None or options.latency_unit or readings[columns.second].unit or second.unit
    also = "" if has_unit else f", and --latency-unit for column {second.text}"
    is_guess = options.time_column is None and len(matching(table.names, names.TIMES)) > 0
    also += ", or --time-column" * (is_guess and not matching([table.names[columns.time]], names.TIMES))
    advice = "--unit with ns, us, ms or s"
    return time_unit(table, columns.time, readings[columns.time], rows["time"], stated, advice, note, also)


def _facts(
    table: Table,
    columns: Columns,
    rows: pl.DataFrame,
    units: tuple[float, float],
    errors: Mapping[str, int],
    options: Options,
) -> verdict.Rows:
    """What tells operations from totals. `units` are those of the times and the latencies."""
    needed = ["second", *columns.texts]
    if columns.outcome is not None and (table.names[columns.outcome].is_error or options.ok):
        needed.remove("outcome")
    has_outcome = pl.any_horizontal(False, *(pl.col(one).is_not_null() for one in ("outcome", *errors) if one in rows))
    lines, times, latencies, *flags = (
        column.to_numpy()
        for column in rows.select(
            ROW,
            pl.col("time") * units[0],
            pl.col("second") * units[1],
            has_outcome=has_outcome,
            is_incomplete=pl.col("time").is_null() | (pl.any_horizontal(pl.col(needed).is_null()) & ~has_outcome),
        )
    )
    return verdict.Rows(lines, Numbers(times, latencies, units[1]), *flags)


def _latencies(table: Table, columns: Columns, rows: pl.DataFrame, unit: float, warn: Warn) -> pl.Series:
    """In microseconds."""
    if not (is_valid := rows["second"].is_between(0, float("inf"), "left").fill_null(False)).all():
        # Scripts also mark a missing latency with -1 or infinity, and a missing end with 0.
        is_marked = table.is_missing(columns.second) | table.text(columns.second).str.contains(_INFINITE)
        is_missing = table.collect(table.rows.select(is_marked)).to_series() | (rows["second"] < 0).fill_null(False)
        is_lacking = is_missing & ~is_valid & (rows["outcome"] != "ok")
        rows = rows.with_columns(second=pl.when(is_lacking).then(0).otherwise("second"))
        if lacking := is_lacking.sum():
            warn(
                f"{table.source}: {lacking:,} operations that did not succeed have no latency, so they end immediately"
            )
    latency = as_microseconds(table, rows, "second", columns.second, unit, least=0)
    if (is_long := latency > _LONGEST).any():
        expected = "a time on the clock of the starts" if columns.latency is None else f"a latency; {_ENDS}"
        raise table.error(rows[ROW][is_long.arg_true()[0]], columns.second, expected)
    return latency


def _reject_ends(table: Table, column: int, rows: pl.DataFrame, reading: Quantity, is_dated: bool) -> None:
    """Raises TraceError if the latencies are dates, or follow the clock of the starts."""
    name, start, other = table.names[column], pl.col("time"), pl.col("second")
    # Under overload, latencies grow with the clock too, so a name such as `latency` is believed.
    is_named = name.is_latency and "time" not in name.stem
    follows = (is_dated or not is_named) and len(rows) > 2 and (rows["second"] >= rows["time"]).all()
    is_near = ((other - start).median() < start.median()) & (pl.corr(start, other).fill_nan(0) > 0.5)
    if reading.is_dated or (follows and rows.select(is_near).item()):
        raise table.error(rows[ROW][0], column, f"a latency; {_ENDS}")


def _selected(table: Table, conditions: Sequence[str]) -> tuple[Table, set[int]]:
    """The rows that `--where` keeps, and the columns that it names."""
    wanted: dict[int, list[str]] = {}
    for text in conditions:
        name, equals, value = text.partition("=")
        if not equals or (column := table.column((), name, "--where")) is None:
            raise TraceError(table.source, f"--where: found {text}, expected COLUMN=VALUE")
        wanted.setdefault(column, []).append(value)
    # Some tools write a row for each of several metrics of one request.
    for column in set(matching(table.names, [("metric", "metricname")])) - wanted.keys():
        if len(metrics := table.sample(column).unique().sort()) > 1:
            expected = f"--where {table.names[column].text}=NAME to select the latencies"
            raise TraceError(table.source, f"found the metrics {listed(metrics.to_list(), 20)}, expected {expected}")
    if wanted:
        is_kept = pl.all_horizontal(table.text(column).fill_null("").is_in(values) for column, values in wanted.items())
        table = table.where(is_kept, f"with another {' or '.join(table.names[column].text for column in wanted)}")
    return table, set(wanted)


def _own_columns(table: Table) -> dict[str, int]:
    """The further columns of a `latency.csv`; elsewhere their names may mean something else."""
    indices = {name.text: index for index, name in enumerate(table.names)}
    return {name: indices[name] for name in ("weight", "attempts", "group") if {name, "intended_s"} <= indices.keys()}


def _labels(table: Table, rows: pl.DataFrame, name: str, column: int, is_escaped: bool) -> pl.Series:
    cells, expected = rows[name], "a name"
    if name in ("weight", "attempts"):
        cells, expected = cells.cast(pl.String).str.strip_suffix(".0").cast(pl.UInt64, strict=False), "a whole number"
    if cells.has_nulls():
        raise table.error(rows[ROW][cells.is_null().arg_true()[0]], column, expected)
    return mapped(cells, lambda text: unescaped(text or "")) if is_escaped and cells.dtype == pl.Categorical else cells


def _latency_unit(table: Table, column: int, of_cells: float | None, options: Options, warn: Warn) -> float:
    name, stated = table.names[column], unit_of(options.latency_unit, "--latency-unit")
    if stated is not None and of_cells is not None:
        raise TraceError(table.source, "--latency-unit: the cells have their own unit", column=name.text)
    if stated is not None and name.unit not in (None, stated):
        warn(f"{table.source}: {name.text} is read in {options.latency_unit}, against its name")
    if (unit := of_cells or stated or name.unit) is None:
        raise TraceError(table.source, "found no unit, expected --latency-unit with ns, us, ms or s", column=name.text)
    return unit


def _are_ends(table: Table, columns: Columns, options: Options, warn: Warn) -> bool:
    """Whether the times are those at which operations ended."""
    name = table.names[columns.time]
    if columns.latency is None and (options.times == "end" or options.latency_unit):
        raise TraceError(table.source, "found starts and ends, which take neither --times end nor --latency-unit")
    if options.times is None and columns.latency is not None and not matching([name], (*names.STARTS, *names.ENDS)):
        warn(f"{table.source}: {name.text} is read as the start of each operation; state it with --times start or end")
    return options.times == "end" if options.times else bool(matching([name], names.ENDS))
