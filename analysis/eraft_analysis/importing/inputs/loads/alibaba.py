"""The request traces of alibaba/clusterdata (microservices, 2021 and 2022) and alibaba/block-traces.

They are unsorted CSV without quotes. The files order their columns differently from their documentation.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.inputs.loads import lines
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request
from eraft_analysis.importing.tables.values import listed

#: A row per call. The calls of one user request share a `traceid`.
CALL_GRAPHS = "Alibaba's call graphs"
#: A row per container, minute and metric.
RATES_2021 = "Alibaba's call rates of 2021"
#: A row per container and minute, with a column per metric.
RATES_2022 = "Alibaba's call rates of 2022"
#: A row per read or write, without a header.
BLOCKS = "Alibaba's block trace"
RATES = (RATES_2021, RATES_2022)
USUAL_METRIC = "providerRPC_MCR"

_COLUMNS = {
    CALL_GRAPHS: {"timestamp", "traceid", "rpctype", "um", "dm"},
    RATES_2021: {"timestamp", "msname", "msinstanceid", "metric", "value"},
    RATES_2022: {"timestamp", "msname", "msinstanceid", "providerrpc_mcr"},
}
_BLOCK_COLUMNS = ("device_id", "opcode", "offset", "length", "timestamp")


def layout_of(first_line: str) -> str | None:
    """None for any other file."""
    if "\r" in first_line.rstrip():
        return None
    if re.fullmatch(r"[^,]*,[rw],[^,]*,[^,]*,\d{16}", ",".join(_names(first_line))):
        return BLOCKS
    return next((layout for layout, columns in _COLUMNS.items() if columns <= set(_names(first_line))), None)


def _names(line: str) -> list[str]:
    """What the documentation calls `metrics` is `metric` in the files."""
    return ["metric" if name == "metrics" else name for name in re.sub(r"[^!-~]", "", line).lower().split(",")]


def totals(source: Source, layout: str, request: Request, services: set[str]) -> Iterator[pl.DataFrame]:
    """Values by `second`, to be added up. `services` has the microservices of all files so far."""
    if layout == BLOCKS:
        for rows in _rows(source, layout, request):
            yield rows.group_by("second").agg(value=pl.len())
    elif layout == CALL_GRAPHS:
        batches = [
            rows.group_by(key=pl.col("traceid").hash()).agg(pl.min("second")) for rows in _rows(source, layout, request)
        ]
        yield pl.concat(batches).group_by("key").agg(pl.min("second")).group_by("second").agg(value=pl.len())
    else:
        yield _rates(source, layout, request, services)


def _rates(source: Source, layout: str, request: Request, services: set[str]) -> pl.DataFrame:
    batches = []
    for rows in _rows(source, layout, request):
        for service in rows["msname"].unique(maintain_order=True):
            services.add(service)
            if len(services) > 1 and not request.options.sum:
                expected = f"--sum to add them up, or one such as --where msname={service}"
                raise TraceError(source.name, f"found several microservices, expected {expected}")
        batches.append(rows.select("second", "rate", key=pl.struct("msname", "msinstanceid", "timestamp").hash()))
    rates = pl.concat(batches)
    distinct = rates.unique("key", keep="first", maintain_order=True)
    if rates["rate"].has_nulls():
        request.warn(f"found empty rates in {source.name}, read as no calls; the sum may be too low")
    if repeated := len(rates) - len(distinct):
        found = f"{repeated} of the rows repeating a container and time"
        request.warn(f"found {found} in {source.name}, read as duplicates; the first counts")
    return distinct.select("second", value=pl.col("rate").fill_null(0))


def _rows(source: Source, layout: str, request: Request) -> Iterator[pl.DataFrame]:
    """Those that the options select, with their `second`, and their `rate` if the layout has any."""
    header = source.head.split(b"\n")[0].decode(errors="replace").rstrip("\r")
    names: Sequence[str] = _BLOCK_COLUMNS if layout == BLOCKS else _names(header)
    metric = (request.options.value_column or USUAL_METRIC).lower()
    if layout in RATES and not (metric.endswith("_mcr") and (layout == RATES_2021 or metric in names)):
        raise AnalysisError(f"--value-column: found {metric}, expected a call rate such as {USUAL_METRIC}")
    filters = request.options.filters
    if unknown := filters.keys() - set(names):
        raise AnalysisError(f"--where: found {min(unknown)}, expected one of the columns {listed(names, 12)}")
    value = "value" if layout == RATES_2021 else metric
    used = {"timestamp", "traceid", "msname", "msinstanceid", "metric", value, *filters}.intersection(names)
    fields = pl.col("fields")
    is_selected = pl.all_horizontal(True, *(pl.col(label).is_in(values) for label, values in filters.items()))
    if layout == RATES_2021:
        is_selected &= pl.col("metric").str.to_lowercase() == metric
    second = pl.col("timestamp").cast(pl.Float64, strict=False) // (1e6 if layout == BLOCKS else 1e3)
    rate = pl.col(value).cast(pl.Float64, strict=False) if layout in RATES else pl.lit(0.0)
    has_rate = (pl.col(value) == "") | rate.is_between(0, 1e19) if layout in RATES else pl.lit(True)
    is_whole = fields.list.len() == len(names)

    def parse(batch: pl.DataFrame) -> pl.DataFrame:
        text = pl.col("text")
        rows = batch.filter(text.str.contains(r"[^,\s]"), (text != header) | (layout == BLOCKS))
        rows = rows.with_columns(fields=text.str.split(",")).with_columns(
            fields.list.get(names.index(name), null_on_oob=True).str.strip_chars().alias(name) for name in used
        )
        return rows.filter(is_selected | ~is_whole).with_columns(
            second=second.cast(pl.Int64, strict=False),
            rate=rate,
            is_valid=is_whole & second.is_between(0, 9e9) & has_rate,
        )

    return lines.parsed(source, parse, f"the fields {','.join(names)}", request.warn)
