"""The tables of known load generators, whose headers say what the options would."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

import polars as pl

from eraft_analysis.importing.options import Options
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice
from eraft_analysis.importing.tables.header import Name
from eraft_analysis.importing.tables.quantities import as_microseconds, read_columns
from eraft_analysis.importing.tables.table import ROW, Table
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn


@dataclass(frozen=True)
class Tool:
    """The columns of a tool's table. Its times are Unix times or dates."""

    #: Those by which it is recognised.
    signs: Sequence[str]
    time: str
    #: `start` or `end`; None if that differs from row to row.
    times: str | None
    latency: str
    latency_unit: str
    operation: str
    outcome: str


JMETER = Tool(("timeStamp", "elapsed", "label", "success"), "timeStamp", "start", "elapsed", "ms", "label", "success")
K6 = Tool(
    ("metric_name", "timestamp", "metric_value"),
    "timestamp",
    "end",
    "metric_value",
    "ms",
    "method",
    "expected_response",
)
LOCUST = Tool(
    ("timestamp", "request_type", "response_time_ms", "exception"),
    time="timestamp",
    times=None,
    latency="response_time_ms",
    latency_unit="ms",
    operation="request_type",
    outcome="exception",
)
GO_YCSB = Tool(
    ("operation", "timestamp_us", "latency_us"), "timestamp_us", "start", "latency_us", "us", "operation", "none"
)
_HTTP_METHODS = ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "CONNECT")


def tool_of(names: Sequence[Name]) -> Tool | None:
    """The tool that writes this header, if it is known."""
    texts = tuple(name.text for name in names)
    # Anyone may choose the names that go-ycsb has, so only its whole header counts.
    if texts == GO_YCSB.signs:
        return GO_YCSB
    return next((tool for tool in (JMETER, K6, LOCUST) if set(tool.signs) <= set(texts)), None)


def described(tool: Tool, table: Table, given: Options) -> Options:
    """The options, with the tool's for those that are not given."""
    operation, outcome = tool.operation, tool.outcome
    texts = [name.text for name in table.names]
    options = replace(given, time_column=given.time_column or tool.time, times=given.times or tool.times)
    if given.latency_column in (None, tool.latency) and given.end_column is None:
        options = replace(options, latency_column=tool.latency, latency_unit=given.latency_unit or tool.latency_unit)
    if tool == K6:
        metrics = _selections(given, table, "metric_name")
        options = replace(options, where=given.where if metrics else ["metric_name=http_req_duration", *given.where])
        if not all("=http_req_" in text for text in metrics):
            # Only HTTP requests have these tags.
            operation = outcome = "none"
        elif outcome not in texts and "error_code" in texts:
            outcome = "error_code"
    if operation in (*texts, "none") and not (given.operation_column or given.operation):
        options = replace(options, operation_column=operation)
    # `--ok` names the values of the column that is found without it.
    if (outcome in texts or tool == GO_YCSB) and not (given.outcome_column or given.ok):
        options = replace(options, outcome_column=outcome)
    elif "responseCode" in texts and not given.outcome_column and any(word[1:].isdecimal() for word in given.ok):
        options = replace(options, outcome_column="responseCode")
    return options


def requests(tool: Tool, table: Table, given: Options, note: Warn, warn: Warn) -> Table:
    """Without the rows that repeat others, unless `--where` selects by operation."""
    if tool == K6:
        _warn_of_dropped(table, warn)
    if _selections(given, table, tool.operation):
        return table
    if tool == GO_YCSB:
        # It records each success a second time, and a read-modify-write as well as its read and its update.
        table = table.where(table.text(0).ne_missing("TOTAL"), "of totals")
        return table.where(table.text(0).ne_missing("READ_MODIFY_WRITE"), "of read-modify-writes")
    return _jmeter_requests(table, note) if tool == JMETER else table


def k6_waits(table: Table, rows: pl.Series, given: Options, warn: Warn) -> pl.Series | int:
    """The microseconds for which the requests in these rows of the whole table waited for a connection.

    `http_req_duration` leaves that out. k6 writes it in the next row, with the times to connect and for TLS included.
    """
    if _selections(given, table, "metric_name") or given.latency_column or given.end_column:
        return 0
    column = _index(table, "metric_value")
    table = table.where(table.text(_index(table, "metric_name")) == "http_req_blocked", "of other metrics")
    found, _ = read_columns(table, {"wait": column}, given.conventions)
    found = pl.DataFrame({ROW: found[ROW] - 1, "wait": as_microseconds(table, found, "wait", column, 1e3, least=0)})
    waits = rows.to_frame().join(found, ROW, "left", maintain_order="left")["wait"]
    if waits.has_nulls():
        warn(
            f"{table.source}: {waits.null_count():,} requests have no http_req_blocked in the next row, "
            "so their latencies omit the wait for a connection"
        )
    return waits.fill_null(0)


def locust_ends(table: Table, times: pl.Series) -> pl.Series:
    """Which times are ends. Locust's HTTP clients report their start; for others, it logs the time of writing."""
    method = table.text(_index(table, "request_type")).str.to_uppercase()
    found = table.collect(table.rows.select(ROW, is_end=~method.is_in(_HTTP_METHODS).fill_null(False)))
    # Rows are written as their requests end, so these times cannot go back.
    if (goes_back := times.filter(found["is_end"]).diff() < 0).any():
        row = found.filter("is_end")[ROW][goes_back.arg_true()[0]]
        expected = "the order of ends, which Locust logs unless a client passes start_time; state them with --times"
        choices = [Choice("--times", "start", "if it does"), Choice("--times", "end", "if the rows were reordered")]
        raise AmbiguityError(table.error(row, _index(table, "timestamp"), expected), choices)
    return found["is_end"]


def _index(table: Table, name: str) -> int:
    return [one.text for one in table.names].index(name)


def _selections(given: Options, table: Table, name: str) -> list[str]:
    """The conditions of `--where` on a column."""
    numbers = [str(index + 1) for index, one in enumerate(table.names) if one.text == name]
    return [text for text in given.where if text.partition("=")[0].lower() in (name.lower(), *numbers)]


def _jmeter_requests(table: Table, note: Warn) -> Table:
    label = table.text(_index(table, "label"))
    is_sum = pl.lit(False)
    if any(name.text == "responseMessage" for name in table.names):
        is_sum = table.text(_index(table, "responseMessage")).str.starts_with("Number of samples in transaction")
    is_sum = is_sum.fill_null(False)
    found = table.collect(table.rows.select(label=label, is_sum=is_sum).drop_nulls().unique())
    labels, sums = (set(found.filter(is_sum=flag)["label"]) for flag in (False, True))
    if sums and labels:
        note(f"{table.source}: transactions are left out, since their requests count: {listed(sorted(sums))}")
        table = table.where(~is_sum, "of transactions")
    # Redirects and embedded resources follow their sample, whose time includes theirs, and are numbered from 0.
    parents = {name for name in labels if f"{name}-0" in labels}
    if parts := [name for name in labels if re.sub(r"(-\d+)$", "", name) in parents - {name}]:
        note(f"{table.source}: sub-samples are left out, since their samples include them: {listed(sorted(parts))}")
        table = table.where(~label.is_in(parts).fill_null(False), "of sub-samples")
    return table


def _warn_of_dropped(table: Table, warn: Warn) -> None:
    """k6 drops an iteration when no virtual user is free, which is when the system is slowest."""
    dropped = table.rows.filter(table.text(_index(table, "metric_name")) == "dropped_iterations")
    counts = table.text(_index(table, "metric_value")).cast(pl.Float64, strict=False).fill_null(1)
    if count := table.collect(dropped.select(counts.sum())).item():
        warn(
            f"{table.source}: k6 dropped {count:,.0f} iteration{'s' * (count != 1)} (dropped_iterations); their "
            "requests are missing, so the offered load and the tail latency are too low; raise preAllocatedVUs"
        )
