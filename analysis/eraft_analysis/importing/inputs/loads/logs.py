"""The load in logs that may be larger than memory. All files have one format, and can come in any order."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

import numpy as np
import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.inputs.loads import alibaba, lines, series
from eraft_analysis.importing.inputs.loads.curve import Curve, Point, counted, shortened
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request, seconds
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice

_WORLD_CUP = "a World Cup 98 log"
_ACCESS_LOG = "an access log"
#: A record of the World Cup starts with a big-endian Unix time, from April to August 1998.
_RECORD_BYTES = 20
_WORLD_CUP_SECONDS = range(891_388_800, 904_608_000)
#: As in `host - - [30/Apr/1998:21:30:17 +0000] "GET / HTTP/1.0" 200 24736`.
_STAMP = r"^[^\[]*\[(\d\d/\w{3}/\d{4}:\d\d:\d\d:\d\d [-+]\d{4})\]"
#: Idle seconds are normal, but a longer pause may be a missing file: Alibaba's cover as little as three minutes.
_LONGEST_PAUSE = 120 * SECOND
_NOTES = {
    alibaba.CALL_GRAPHS: "one request per traceid; they are a sample, so set the workload's scale",
    alibaba.RATES_2021: "the sum of {} over containers; --value-column selects another metric",
    alibaba.RATES_2022: "the sum of {} over containers; they are normalized to 0 ... 1, so set the workload's scale",
}


def format_of(source: Source) -> str | None:
    """None if a file is no log."""
    head = source.head
    # The World Cup's format has no signature, but its small fields are control characters, which text lacks.
    if len(head) >= _RECORD_BYTES and int.from_bytes(head[:4]) in _WORLD_CUP_SECONDS and head[16] < 9:
        return _WORLD_CUP
    line = head.split(b"\n")[0].decode(errors="replace")
    return _ACCESS_LOG if re.match(_STAMP, line) else alibaba.layout_of(line)


def read(sources: Sequence[Source], form: str, request: Request) -> Curve:
    """The load of all files."""
    options, has_rates = request.options, form in alibaba.RATES
    options.reject(["values", "time_column", "unit", *["period", "value_column"] * (not has_rates)], form)
    if form in (_WORLD_CUP, _ACCESS_LOG):
        options.reject(["where"], form)
    services: set[str] = set()
    batches = [pl.DataFrame(schema={"second": pl.Int64, "value": pl.Float64})]
    for source in sources:
        if format_of(source) != form:
            raise TraceError(source.name, f"found another format, expected {form} like the others")
        if form == _WORLD_CUP:
            own = _world_cup(source)
        elif form == _ACCESS_LOG:
            own = _access_log(source, request)
        else:
            own = alibaba.totals(source, form, request, services)
        batches += [batch.group_by("second").agg(pl.sum("value").cast(pl.Float64)) for batch in own]
    totals = pl.concat(batches).group_by("second").agg(pl.sum("value")).sort("second").rows()
    if not totals:
        expected = "rows, which must match any --where and --value-column"
        raise AnalysisError(f"{request.name}: found no requests, expected {expected}")
    if form in _NOTES:
        request.warn(f"found {form}, read as {_NOTES[form].format(options.value_column or alibaba.USUAL_METRIC)}")
    samples = [((second - totals[0][0]) * SECOND, value) for second, value in totals]
    if has_rates:
        rates = [(at, shortened(rate)) for at, rate in samples]
        return series.curve(series.Series("", rates, meaning="rate", period=60 * SECOND), 0, request)
    return of_counts(samples, SECOND, request)


def of_counts(samples: Sequence[Point], step: int, request: Request) -> Curve:
    """The rates of a log's requests in each step. Raises AmbiguityError if a part of it may be missing."""
    if request.options.gaps not in (None, "zero"):
        raise AnalysisError(f"--gaps: found {request.options.gaps}, expected zero for a log of requests")
    length, start = max(((after - before, before) for (before, _), (after, _) in pairwise(samples)), default=(0, 0))
    if length <= max(_LONGEST_PAUSE, step) or request.options.gaps:
        return counted(samples, step)
    found = f"found no request between {seconds(start)} and {seconds(start + length)} in {request.name}"
    choice = Choice("--gaps", "zero", "if there were no requests")
    raise AmbiguityError(f"{found}, expected the part of the log that is missing, or --gaps", [choice])


def _world_cup(source: Source) -> Iterator[pl.DataFrame]:
    rest = b""
    for chunk in source.chunks():
        chunk = rest + chunk
        whole = len(chunk) - len(chunk) % _RECORD_BYTES
        rest = chunk[whole:]
        times = np.frombuffer(chunk[:whole], ">u4")[:: _RECORD_BYTES // 4].astype(np.int64)
        if len(wrong := times[(times < _WORLD_CUP_SECONDS.start) | (times >= _WORLD_CUP_SECONDS.stop)]):
            raise TraceError(source.name, f"found the Unix time {wrong[0]}, expected one during the World Cup of 1998")
        yield pl.DataFrame({"second": times}).with_columns(value=1)
    if rest:
        raise TraceError(source.name, f"found a truncated last record, expected records of {_RECORD_BYTES} bytes")


def _access_log(source: Source, request: Request) -> Iterator[pl.DataFrame]:
    second = pl.col("text").str.extract(_STAMP).str.to_datetime("%d/%b/%Y:%H:%M:%S %z", strict=False).dt.epoch("s")

    def parse(batch: pl.DataFrame) -> pl.DataFrame:
        return batch.with_columns(second=second, value=1).with_columns(is_valid=pl.col("second") >= 0)

    return lines.parsed(source, parse, "a time such as [30/Apr/1998:21:30:17 +0000]", request.warn)
