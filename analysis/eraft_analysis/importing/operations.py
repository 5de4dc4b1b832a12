"""Reads any table with a time and a latency for each operation."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

import polars as pl

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import context, names, outcomes, summaries, tools, unused
from eraft_analysis.importing.columns import Columns, own_columns
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import RUN, Recording
from eraft_analysis.importing.tables import dates, footers, spills, totals
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.header import Name, matching, unit_in, unit_of
from eraft_analysis.importing.tables.layout import Wanted
from eraft_analysis.importing.tables.quantities import Quantity, as_microseconds, read_columns, time_unit
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.values import listed, mapped
from eraft_analysis.traces.cells import unescaped
from eraft_analysis.traces.load import Warn

#: In microseconds. A latency of more than a year is a date.
_LONGEST = 365 * 86400e6
_ENDS = "if these are the times at which operations ended, use --end-column"
_INFINITE = r"(?i)^\+?inf(inity)?$"


class EmptyTableError(TraceError):
    """A table has a header, but no operation."""


def wanted(options: Options) -> Wanted:
    """How a table of operations is found in a file."""
    return Wanted(partial(_is_header, options=options), names.is_error)


def _is_header(found: Sequence[Name], options: Options) -> bool:
    """Whether a line names a time and a latency."""
    texts = {name.text.lower() for name in found}
    has_time = bool(matching(found, (*names.STARTS, *names.TIMES, *names.ENDS, ("elapsed",))))
    has_latency = any(map(names.is_latency, found)) or bool(matching(found, names.ENDS))
    second = options.end_column or options.latency_column
    return tools.tool_of(found) is not None or all(
        is_known if chosen is None or chosen.isdecimal() else chosen.lower() in texts
        for is_known, chosen in ((has_time, options.time_column), (has_latency, second))
    )


def read(whole: Table, given: Options, warn: Warn) -> Recording:
    """Raises TraceError at the first cell that cannot be read, and AmbiguityError for what the table leaves open."""
    table, options = whole, given
    notes: list[str] = []
    if tool := tools.tool_of(table.names):
        table = tools.requests(tool, table, given, notes.append, warn)
        options = tools.described(tool, table, given)
    table, filtered = _selected(table, options.where)
    table, days = context.with_dates(context.clarified(table), options)
    columns = Columns.of(table, options)
    table, paths = context.with_paths(table, columns.operation)
    further = [at for at, name in enumerate(table.names) if names.is_error(name) and at not in columns.texts.values()]
    errors = {} if tool or options.outcome_column else {f"error{index}": index for index in further}
    own = own_columns(table)
    unnamed = "run" if len(columns.runs) == 1 else "column{}"
    runs = {RUN + (table.names[index].stem or unnamed.format(index + 1)): index for index in columns.runs}
    texts = columns.texts | own | errors | runs
    used = {*columns.numbers, *texts.values(), *filtered, *days, *paths}
    labels = [column for column in (columns.operation, columns.outcome) if column is not None]
    table = footers.without_notes(table, columns.time, columns.second, labels)
    if not (own or tool):
        # An error such as `max retries` is no label, and the user has chosen the values that `--where` keeps.
        ignored = {*further, *matching(table.names, names.MESSAGES), *filtered, *paths, columns.unit}
        are_totals = None if options.rows is None else options.rows == "with-totals"
        table = totals.without_totals(table, columns.time, columns.outcome, ignored, are_totals, warn)
        if options.rows is None:
            summaries.reject_intervals(table, used)
    rows, readings = _read_cells(table, columns, texts, options)
    spills.check(table, rows[ROW], columns.numbers, used, options.conventions)

    stated = unit_of(options.unit, "--unit")
    is_unix = tool is not None or names.is_unix(table.names[columns.time])
    unit, clock = time_unit(table, columns.time, readings[columns.time], rows["time"], stated, is_unix, warn)
    start = as_microseconds(table, rows, "time", columns.time, unit)
    if not (own or tool):
        unused.check(table, used, columns, options, warn)
    second = readings[columns.second]
    if columns.latency is None:
        end_unit = second.unit or stated or table.names[columns.second].unit or unit
        rows = rows.with_columns(second=_lengths(table, start, clock, rows["second"] * end_unit, second.clock))
        latency_unit = 1.0
    elif second.clock.is_dated:
        raise table.error(rows[ROW][0], columns.latency, f"a latency; {_ENDS}")
    elif columns.unit is not None:
        rows = rows.with_columns(second=rows["second"] * _row_units(table, columns, rows, second, options))
        latency_unit = 1.0
    else:
        latency_unit = _latency_unit(table, columns.latency, second.unit, options, warn)
    rows = outcomes.read(table, columns.outcome, errors, rows, options, warn)
    latency = _latencies(table, columns, rows, latency_unit, warn)

    if not (start % 10**6 != 0).any() and start.n_unique() < len(start):
        finer = "; record with K6_CSV_TIME_FORMAT=unix_micro" * (tool == tools.K6)
        # Whole seconds are k6's default, and so no flaw of the file.
        report = notes.append if tool == tools.K6 else warn
        report(f"{table.source}: times are in whole seconds, so outages may be off by a second{finer}")
    if tool == tools.K6:
        latency += tools.k6_waits(whole, rows[ROW], given, warn)
    times = _stated_times(table, columns, options)
    if times == "end":
        start -= latency
    elif times is None and tool == tools.LOCUST:
        start -= latency * tools.locust_ends(table, start).cast(pl.Int64)

    # A column of seeds may be empty.
    named = columns.texts | own | {name: index for name, index in runs.items() if rows[name].count()}
    named = {name: index for name, index in named.items() if name not in ("outcome", "unit")}
    kept = [_labels(table, rows, name, index, bool(own)) for name, index in named.items()]
    found = pl.DataFrame([start.alias("start"), latency.alias("latency"), rows["outcome"], *kept])
    open_times = None if times or tool else f"{table.source}: {table.names[columns.time].text}"
    tally = table.tally(len(found), "operations")
    return Recording(found, clock, tally, is_of_tool=tool is not None, notes=notes, open_times=open_times)


def _read_cells(
    table: Table, columns: Columns, texts: Mapping[str, int], options: Options
) -> tuple[pl.DataFrame, dict[int, Quantity]]:
    """`ROW`, the numbers `time` and `second`, and the texts; and how the numbers were read."""
    categories = {name: table.categories(index) for name, index in texts.items()}
    numbers = {"time": columns.time, "second": columns.second}
    rows, readings = read_columns(table, numbers, options.conventions, **categories)
    if rows.is_empty():
        selection, choice = (f" with {options.where[0]}", " or another --where") if options.where else ("", "")
        raise EmptyTableError(table.source, f"found no rows{selection}, expected an operation{choice}")
    return rows.with_columns(mapped(rows[name], lambda text: (text or "").strip() or None) for name in texts), readings


def _lengths(table: Table, starts: pl.Series, clock: Clock, ends: pl.Series, of_ends: Clock) -> pl.Series:
    """The microseconds from each start to its end; null where there is no end."""
    if ends.count():
        # Next to dates, ends that are numbers can only be Unix times.
        dates.common([clock, Clock.UTC if clock.is_dated and of_ends == Clock.ELAPSED else of_ends], table.source)
    lengths = ends.round() - starts
    # An operation may pass midnight.
    return lengths - (lengths / dates.DAY).round() * dates.DAY if clock == Clock.TIME_OF_DAY else lengths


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
            problem = TraceError(
                table.source, f"found the metrics {listed(metrics.to_list(), 20)}, expected {expected}"
            )
            raise AmbiguityError(
                problem, [Choice("--where", f"{table.names[column].text}={one}") for one in metrics[:20]]
            )
    if wanted:
        is_kept = pl.all_horizontal(table.text(column).fill_null("").is_in(values) for column, values in wanted.items())
        table = table.where(is_kept, f"with another {' or '.join(table.names[column].text for column in wanted)}")
    return table, set(wanted)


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
        problem = TraceError(
            table.source, "found no unit, expected --latency-unit with ns, us, ms or s", column=name.text
        )
        raise AmbiguityError(problem, [Choice("--latency-unit", word) for word in ("s", "ms", "us", "ns")])
    return unit


def _row_units(table: Table, columns: Columns, rows: pl.DataFrame, cells: Quantity, options: Options) -> pl.Series:
    """The microseconds of each latency's unit. The column of units must agree with the header and the option."""
    assert columns.unit is not None
    name = table.names[columns.second]
    if cells.unit is not None:
        raise TraceError(table.source, "found units in the cells and in a column, expected one", column=name.text)
    stated = unit_of(options.latency_unit, "--latency-unit") or name.unit
    units = mapped(rows["unit"], lambda text: unit_in(text) if text else stated, pl.Float64())
    is_valid = (units.is_not_null() if stated is None else units.eq_missing(stated)) | rows["second"].is_null()
    if not is_valid.all():
        source = "--latency-unit" if options.latency_unit else name.text
        expected = f"the unit of {source}" if stated else "ns, us, ms or s"
        row = rows[ROW][is_valid.not_().arg_true()[0]]
        raise table.error(row, columns.unit, f"{expected}; rename the column if it has no units")
    return units


def _stated_times(table: Table, columns: Columns, options: Options) -> str | None:
    """`start` or `end`, if an option or the names of the columns say which the times are."""
    name = table.names[columns.time]
    if columns.latency is None and (options.times == "end" or options.latency_unit):
        raise TraceError(table.source, "found starts and ends, which take neither --times end nor --latency-unit")
    if options.times:
        return options.times
    if columns.latency is None or matching([name], names.STARTS):
        return "start"
    return "end" if matching([name], names.ENDS) else None
