"""Chooses the reader for each file of a load, and writes its rates."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.inputs.clock import Times
from eraft_analysis.importing.inputs.loads import exports, logs, table
from eraft_analysis.importing.inputs.loads.combining import combined
from eraft_analysis.importing.inputs.loads.curve import LARGEST_NUMBER, MOST_POINTS, Curve
from eraft_analysis.importing.inputs.loads.series import Series
from eraft_analysis.importing.inputs.options import SECOND
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request, Trace, listing, stepped

_HEADER = "time_s,rate_per_s"


def read(request: Request) -> Trace:
    """Raises AnalysisError for a load beyond the limits of a spec."""
    curve = _curve(request)
    if curve.points[-1][0] > LARGEST_NUMBER * SECOND:
        raise AnalysisError(f"{request.name}: found times that span over 30 years, expected one clock and unit")
    if step := request.options.duration("step"):
        curve = curve.averaged(step)
    if request.is_for_spec:
        trace = listing(_HEADER, curve.points, _text)
    else:
        # Nothing arrives before the first row.
        trace = stepped(_HEADER, [(0, 0), *curve.points], curve.length, _text, request.options)
    if len(trace.rows) > MOST_POINTS:
        advice = "average them with eraft import --step, or cut them with --from and --to"
        raise AnalysisError(f"found {len(trace.rows)} rows of load, expected at most {MOST_POINTS}: {advice}")
    for at, rate in trace.rows:
        if float(rate) > LARGEST_NUMBER:
            raise AnalysisError(f"found {rate} requests per second at {at}s, expected at most 1e9: check --values")
    return replace(trace, notes=[_summary(trace)])


def _summary(trace: Trace) -> str:
    """The last row marks the end, so it has no weight in the mean."""
    times, rates = np.array(trace.rows, float).T
    mean = np.average(rates[:-1], weights=np.diff(times)) if times[-1] > times[0] else rates[-1]
    mean_text, peak_text = (f"{float(f'{rate:.4g}'):,.10g}" for rate in (mean, rates.max()))
    return f"requests per second: mean {mean_text}, peak {peak_text}"


def _text(rate: float) -> str:
    return str(int(rate)) if rate == int(rate) else repr(rate)


def _curve(request: Request) -> Curve:
    sources = _distinct(request)
    if form := next(filter(None, map(logs.format_of, sources)), None):
        return logs.read(sources, form, request)
    series: list[Series] = []
    requests: list[Times] = []
    for source in sources:
        found = exports.read(source, request) if exports.recognizes(source) else table.read(source, request)
        if isinstance(found, Times):
            requests.append(found)
        else:
            series += found
    if requests and (series or len({times.is_dated for times in requests}) > 1):
        raise AnalysisError(f"{request.name}: found a log of requests, expected only such logs, on one clock")
    return _of_requests(requests, request) if requests else combined(series, request)


def _distinct(request: Request) -> list[Source]:
    sources: dict[str, Source] = {}
    for source in request.sources:
        # The first four days of the World Cup are empty files.
        if not source.head and len(request.sources) > 1:
            request.warn(f"{source.name}: the file is empty")
        elif (other := sources.setdefault(source.sha256, source)) is not source:
            raise TraceError(source.name, f"found the same content as in {other.name}, expected each file once")
    return list(sources.values())


def _of_requests(files: Sequence[Times], request: Request) -> Curve:
    """The rate in each second, or in each step of a coarser clock."""
    request.options.reject(["period"], "a log of requests")
    times = np.concatenate([one.values.to_numpy() for one in files])
    if files[0].is_dated:
        times -= times.min()
    tick = int(np.gcd.reduce(times - times.min()))
    if tick == 0:
        raise AnalysisError(f"{request.name}: found no two times, expected two requests or more")
    step = max(tick, SECOND)
    starts, counts = np.unique(times // step * step, return_counts=True)
    return logs.of_counts(list(zip(starts.tolist(), counts.tolist(), strict=True)), step, request)
