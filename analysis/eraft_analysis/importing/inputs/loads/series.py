"""One time series of a table or an export, and the rates that its values mean."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs.loads.curve import Curve, Point, rounded
from eraft_analysis.importing.inputs.options import SECOND, Options
from eraft_analysis.importing.inputs.spacing import is_too_long, missing, pauses, spacings_of, usual_spacing
from eraft_analysis.importing.inputs.trace import Request, seconds
from eraft_analysis.importing.tables.ambiguity import AmbiguityError, Choice

_MEANINGS = (
    Choice("--values", "rate", "if they are requests per second"),
    Choice("--values", "count", "if they are requests per period"),
    Choice("--values", "counter", "if they are a running total"),
)
_ZERO = Choice("--gaps", "zero", "if there were no requests")
_HOLD = Choice("--gaps", "hold", "if the monitoring was down, to keep the previous rate")
_SPREAD = Choice("--gaps", "spread", "if each value lasts until the next")
#: More dated rows than this at one spacing are samples, whatever the other series of their table are.
_MOST_EVEN_CHANGES = 10
#: A count over a spacing that is shorter than the period by this factor would be a peak.
_PEAK = 1.2


@dataclass(frozen=True)
class Series:
    """Its name and labels tell it from other series, and identify its pages."""

    #: Its column, metric or statistic.
    name: str
    samples: Sequence[Point]
    labels: Mapping[str, str] = field(default_factory=dict)
    #: What the file says of its values, as `--values` would, and of the time that each covers.
    meaning: str | None = None
    period: int | None = None
    #: Whether its times count from 1970, rather than from the start of the trace.
    is_dated: bool = True
    #: Whether it is a table of rates, whose rows may be only the changes.
    lists_changes: bool = False
    #: Whether its name is that of a Prometheus metric.
    is_metric: bool = False

    def __str__(self) -> str:
        """As Prometheus writes it."""
        pairs = ",".join(f"{label}={value}" for label, value in sorted(self.labels.items()))
        return f"{self.name}{{{pairs}}}" if pairs else self.name or "the series"


def curve(series: Series, origin: int, request: Request) -> Curve:
    """The rates, with times since `origin`."""
    options = request.options
    samples = [(at - origin, value) for at, value in series.samples]
    meaning = options.values or series.meaning
    if meaning is None:
        raise AmbiguityError(f"{request.name}: found no unit for {series}, expected --values", _MEANINGS)
    if meaning == "counter":
        options.reject(("period", "gaps"), "a counter, which includes the requests of its gaps")
        return _of_counter(samples, f"{series} in {request.name}", request.warn)
    period = options.duration("period") or series.period
    # Dates at a regular spacing are a monitor's, which writes no row while it is down.
    usual = usual_spacing(samples) if series.is_dated else None
    is_sampled = usual and (
        any(missing(spacings_of(samples), usual)) or (series.labels and len(samples) > _MOST_EVEN_CHANGES)
    )
    if meaning == "rate" and series.lists_changes and not is_sampled and options.gaps != "zero" and period is None:
        if series.is_dated and not options.gaps:
            _check_pause(samples, f"{series} in {request.name}", request.warn)
        # The rows of one label are the changes of its rate, so their end is not the recording's.
        return Curve(samples, None if series.labels else _end_of_changes(samples))
    if meaning == "count" and not options.values and any(abs(one - round(one)) > 1e-6 for _, one in samples):
        raise AmbiguityError(f"{request.name}: found fractions for {series}, expected --values", _MEANINGS[:2])
    return _periodic(samples, meaning == "count", period, f"{series} in {request.name}", options)


def _check_pause(samples: Sequence[Point], name: str, warn: Callable[[str], None]) -> None:
    """Rows that repeat a rate are no changes, so a pause between them may be a monitor's."""
    if (index := min(pauses(spacings_of(samples)), default=None)) is None:
        return
    found = f"found no value between {seconds(samples[index][0])} and {seconds(samples[index + 1][0])} for {name}"
    advice = "if there were no requests, add a row with 0"
    if any(before == after for (_, before), (_, after) in pairwise(samples[:-1])):
        raise AmbiguityError(f"{found}, expected --gaps hold; {advice} too", [_HOLD])
    warn(f"{found}, read as an unchanged rate; {advice}")


def _end_of_changes(samples: Sequence[Point]) -> int | None:
    """The last row marks the end if it is zero or the only one that repeats a rate: an import merges the others."""
    repeats = [before == after for (_, before), (_, after) in pairwise(samples)]
    if repeats and not any(repeats[:-1]) and (repeats[-1] or samples[-1][1] == 0):
        return samples[-1][0]
    period = usual_spacing(samples)
    return period and samples[-1][0] + period


def _periodic(samples: Sequence[Point], are_counts: bool, stated: int | None, name: str, options: Options) -> Curve:
    spacings = spacings_of(samples)
    with_period = Choice("--period", "DURATION", "with the time that one value covers")
    if not (stated or spacings):
        raise AmbiguityError(f"found one value for {name}, expected two or more, or --period", [with_period])
    if stated and is_too_long(stated, spacings):
        found = f"values {seconds(min(spacings))} apart for {name}"
        raise AnalysisError(f"found {found}, expected a --period no longer than that; --step averages")
    period = stated or usual_spacing(samples)
    # A count before a short spacing may be late, or cover only that time.
    is_open = are_counts and not options.period and period and any(period > _PEAK * one for one in spacings)
    if (period is None or is_open) and options.gaps != "spread" and (are_counts or options.gaps != "hold"):
        problem = f"found unevenly spaced values for {name}, expected --period or --gaps spread"
        if period and not is_too_long(period, spacings):
            with_period = Choice("--period", seconds(period), "if each value covers that time")
        raise AmbiguityError(problem, [with_period, _SPREAD])
    spacings.append(period or spacings[-1])
    lacking = missing(spacings, period) if period else [0] * len(spacings)
    points: list[Point] = []
    for (at, value), spacing, lacks in zip(samples, spacings, lacking, strict=True):
        covers_period = options.gaps != "spread" if lacks else options.period
        length = period if period and covers_period else spacing
        if lacks and options.gaps is None:
            raise AmbiguityError(
                f"found no value for {sum(lacking)} of {sum(lacking) + len(samples)} periods of {seconds(length)} for "
                f"{name}, first at {seconds(at + length)}, expected --gaps to say what the load was",
                [_ZERO, _HOLD, *[_SPREAD] * are_counts],
            )
        points.append((at, rounded(value / (length / SECOND)) if are_counts else value))
        if lacks and options.gaps == "zero":
            points.append((at + length, 0))
    return Curve(points, samples[-1][0] + spacings[-1])


def _of_counter(samples: Sequence[Point], name: str, warn: Callable[[str], None]) -> Curve:
    """The increase between samples. As in Prometheus, a decrease is a restart from zero."""
    if len(samples) == 1:
        return Curve([(samples[0][0], 0)])
    points: list[Point] = []
    usual, at_restarts = [0.0], list[float]()
    for (start, before), (stop, after) in pairwise(samples):
        rate = (after - before if after >= before else after) / ((stop - start) / SECOND)
        (usual if after >= before else at_restarts).append(rate)
        points.append((start, rounded(rate)))
    if at_restarts:
        # A sum of counters drops only partly when one restarts, and what remains would pass for a spike.
        advice = "instead of a sum of counters, export each one"
        if len(at_restarts) > max(1, len(points) // 4) or max(at_restarts) > max(1, 10 * max(usual)):
            expected = f"--values rate or count; {advice}, or sum(rate(...))"
            raise AnalysisError(f"found decreases that are not restarts of {name}, expected {expected}")
        is_peak = max(at_restarts) > 1.5 * max(usual)
        advice = f"that gives the highest rate; {advice}" if is_peak else "set --values if it is not a counter"
        warn(f"found decreases of {name}, read as {len(at_restarts)} restarts from zero; {advice}")
    spacings = spacings_of(samples)
    if any(missing(spacings, usual_spacing(samples) or min(spacings))):
        warn(f"found gaps of up to {seconds(max(spacings))} for {name}, read as a constant rate; their peaks are lost")
    return Curve(points, samples[-1][0])
