"""The tables of known load generators, whose headers say what the options would."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

import polars as pl

from eraft_analysis.importing.names import Name
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.recording import listed
from eraft_analysis.importing.table import Table
from eraft_analysis.traces.load import Warn

JMETER, K6, LOCUST = "JMeter", "k6", "Locust"
#: The columns by which each is recognised.
_SIGNS = {
    JMETER: {"timeStamp", "elapsed", "label", "success"},
    K6: {"metric_name", "timestamp", "metric_value"},
    LOCUST: {"timestamp", "request_type", "response_time_ms", "exception"},
}
#: The time, whether it is the start or the end, the latency in milliseconds, the operation and the outcome.
_COLUMNS = {
    JMETER: ("timeStamp", "start", "elapsed", "label", "success"),
    K6: ("timestamp", "end", "metric_value", "method", "expected_response"),
    LOCUST: ("timestamp", "start", "response_time_ms", "request_type", "exception"),
}
_GO_YCSB = ["operation", "timestamp_us", "latency_us"]
_K6_REQUESTS = "metric_name=http_req_duration"


def tool_of(names: Sequence[Name]) -> str | None:
    """The tool that writes this header, if it is known."""
    return next((tool for tool, signs in _SIGNS.items() if signs <= {name.text for name in names}), None)


def described(tool: str, table: Table, given: Options) -> Options:
    """The options, with the tool's for those that are not given."""
    time, times, latency, operation, outcome = _COLUMNS[tool]
    texts = [name.text for name in table.names]
    options = replace(given, time_column=given.time_column or time, times=given.times or times)
    if given.latency_column in (None, latency) and given.end_column is None:
        options = replace(options, latency_column=latency, latency_unit=given.latency_unit or "ms")
    if tool == K6:
        metrics = [text for text in given.where if text.lower().startswith(("metric_name=", "1="))]
        options = replace(options, where=given.where if metrics else [_K6_REQUESTS, *given.where])
        if not all("=http_req_" in text for text in metrics):
            # Only HTTP requests have these tags.
            operation = outcome = "none"
        elif outcome not in texts and "error_code" in texts:
            outcome = "error_code"
    if operation in (*texts, "none") and not (given.operation_column or given.operation):
        options = replace(options, operation_column=operation)
    # `--ok` names the values of the column that is found without it.
    if outcome in texts and not (given.outcome_column or given.ok):
        options = replace(options, outcome_column=outcome)
    elif "responseCode" in texts and not given.outcome_column and any(word[1:].isdecimal() for word in given.ok):
        options = replace(options, outcome_column="responseCode")
    return options


def requests(tool: str, table: Table, given: Options, warn: Warn) -> Table:
    """Without the rows that repeat others, unless `--where` selects by label."""
    texts = [name.text for name in table.names]
    if tool == K6:
        _warn_of_dropped(table, texts, warn)
    if tool != JMETER or any(text.lower().startswith("label=") for text in given.where):
        return table
    label = table.text(texts.index("label"))
    is_sum = pl.lit(False)
    if "responseMessage" in texts:
        is_sum = table.text(texts.index("responseMessage")).str.starts_with("Number of samples in transaction")
    is_sum = is_sum.fill_null(False)
    found = table.collect(table.rows.select(label=label, is_sum=is_sum).drop_nulls().unique())
    labels, sums = (set(found.filter(is_sum=flag)["label"]) for flag in (False, True))
    if sums and labels:
        warn(f"{table.source}: transactions are left out, since their requests count: {listed(sorted(sums))}")
        table = table.where(~is_sum, "of transactions")
    # Redirects and embedded resources follow their sample, whose time includes theirs, and are numbered from 0.
    parents = {name for name in labels if f"{name}-0" in labels}
    if parts := [name for name in labels if re.sub(r"(-\d+)$", "", name) in parents - {name}]:
        warn(f"{table.source}: sub-samples are left out, since their samples include them: {listed(sorted(parts))}")
        table = table.where(~label.is_in(parts).fill_null(False), "of sub-samples")
    return table


def without_go_ycsb_totals(table: Table, warn: Warn) -> Table:
    """That tool records each success a second time, as `TOTAL`."""
    if [name.text for name in table.names] != _GO_YCSB:
        return table
    is_total = table.text(0).eq_missing("TOTAL")
    is_success = ~is_total & ~table.text(0).str.ends_with("_ERROR")
    totals, successes = table.collect(table.rows.select(a=is_total.sum(), b=is_success.sum())).row(0)
    if not 0 < successes <= 1.1 * totals:
        return table
    warn(f"{table.source}: go-ycsb's rows named TOTAL are left out, since they repeat the others")
    return table.where(~is_total, "of totals")


def _warn_of_dropped(table: Table, texts: Sequence[str], warn: Warn) -> None:
    """k6 drops an iteration when no virtual user is free, which is when the system is slowest."""
    dropped = table.rows.filter(table.text(texts.index("metric_name")) == "dropped_iterations")
    counts = table.text(texts.index("metric_value")).cast(pl.Float64, strict=False).fill_null(1)
    if count := table.collect(dropped.select(counts.sum())).item():
        warn(
            f"{table.source}: k6 dropped {count:,.0f} iteration{'s' * (count != 1)} (dropped_iterations); their "
            "requests are missing, so the offered load and the tail latency are too low; raise preAllocatedVUs"
        )
