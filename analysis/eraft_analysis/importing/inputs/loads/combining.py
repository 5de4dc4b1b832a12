"""The load of the series in all files: pages are joined, and what remains is one series or is summed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs.loads.curve import Curve, total
from eraft_analysis.importing.inputs.loads.series import Series, curve
from eraft_analysis.importing.inputs.sheet import is_total
from eraft_analysis.importing.inputs.spacing import is_gap, is_too_long, missing, spacings_of, usual_spacing
from eraft_analysis.importing.inputs.trace import Request, seconds, timestamp
from eraft_analysis.importing.tables.values import listed

_MOST_REPORTED = 5


def combined(pages: Sequence[Series], request: Request) -> Curve:
    """Raises AnalysisError if there are several series without `--sum`."""
    options = request.options
    series = _joined([_sorted(page, request) for page in pages if page.samples], request)
    if not series:
        expected = "some that match --where" if options.where else "at least one"
        raise AnalysisError(f"{request.name}: found no values, expected {expected}")
    if len(series) > 1:
        if not options.sum:
            raise AnalysisError(f"{request.name}: {_ambiguity(series)}")
        series = _with_shared_period(_summands(series, request))
    if all(len(one.samples) == 1 and (options.values or one.meaning) == "counter" for one in series):
        raise AnalysisError(f"{request.name}: found one value of a counter, expected at least two")
    origin = min(one.samples[0][0] if one.is_dated else 0 for one in series)
    notes: list[str] = []
    curves = [curve(one, origin, replace(request, warn=notes.append)) for one in series]
    for note in notes[:_MOST_REPORTED]:
        request.warn(note)
    if len(notes) > _MOST_REPORTED:
        request.warn(f"found {len(notes) - _MOST_REPORTED} more gaps or restarts; --where shows those of one series")
    return total(curves)


def _sorted(page: Series, request: Request) -> Series:
    samples = sorted(page.samples)
    for (before, _), (after, _) in pairwise(samples):
        if before == after:
            raise AnalysisError(
                f"{request.name}: found two values at {timestamp(after) if page.is_dated else seconds(after)} for "
                f"{page}, expected --where LABEL=VALUE to select a series, or --values events if each row is a request"
            )
    return replace(page, samples=samples)


def _joined(pages: Sequence[Series], request: Request) -> list[Series]:
    series: list[Series] = []
    places: dict[str, int] = {}
    for page in sorted(pages, key=lambda page: page.samples[0][0]):
        place = places.get(str(page))
        if place is not None and (whole := _with_page(series[place], page)):
            series[place] = whole
        else:
            places[str(page)] = len(series)
            series.append(page)
    if repeated := sum(len(one.samples) for one in pages) - sum(len(one.samples) for one in series):
        request.warn(f"found {repeated} of the values twice, read as overlapping pages; each counts once")
    return series


def _with_page(series: Series, page: Series) -> Series | None:
    """None if the page, which starts no earlier, is of another series."""
    if (series.meaning, series.period, series.is_dated) != (page.meaning, page.period, page.is_dated):
        return None
    own, other = dict(series.samples), dict(page.samples)
    shared = own.keys() & other.keys()
    if any(own[at] != other[at] for at in shared):
        return None
    start, stop = page.samples[0][0], min(series.samples[-1][0], page.samples[-1][0])
    overlaps = start < series.samples[-1][0] and series.samples[0][0] < page.samples[-1][0]
    has_own_changes = series.lists_changes and any(start <= at <= stop for at in own.keys() ^ other.keys())
    # Interleaved samples are those of two sources. So are changes of a rate that only one page has.
    if overlaps and (has_own_changes or not shared):
        return None
    return replace(series, samples=sorted((own | other).items()))


def _distinct_labels(series: Sequence[Series]) -> list[str]:
    labels = sorted({label for one in series for label in one.labels})
    return [label for label in labels if len({one.labels.get(label) for one in series}) > 1]


def _ambiguity(series: Sequence[Series]) -> str:
    choices = [
        f"--where {label}=VALUE ({listed(list(dict.fromkeys(one.labels.get(label, '') for one in series)), 6)})"
        for label in _distinct_labels(series)[:3]
    ]
    if len(names := list(dict.fromkeys(one.name for one in series))) > 1:
        choices.insert(0, f"--value-column NAME ({listed(names, 6)})")
    if not choices:
        return "found different values for the same times, expected pages of one series, or --sum to add them up"
    return f"found {len(series)} series, expected --sum to add them up, or {' or '.join(choices)}"


def _summands(series: Sequence[Series], request: Request) -> list[Series]:
    """Without those labelled as totals, which would count every request twice."""
    labels = _distinct_labels(series)
    if "le" in labels:
        raise AnalysisError(f"{request.name}: found the cumulative buckets of a histogram, expected --where le=+Inf")
    names_differ = len({one.name for one in series}) > 1
    words = [[one.labels.get(label, "") for label in labels] + [one.name] * names_differ for one in series]
    parts = [one for one, own in zip(series, words, strict=True) if not any(map(is_total, own))]
    if not parts:
        expected = "--value-column or --where to select one"
        raise AnalysisError(f"{request.name}: found statistics that cannot be added up, expected {expected}")
    if totals := sorted({repr(word) for own in words for word in own if is_total(word)}):
        request.warn(
            f"found {listed(totals)} in {request.name}, read as a summary and left out; rename it if it is not"
        )
    # The columns of a table are often sites or pods, but a metric's name says what it measures.
    if len(metrics := sorted({one.name for one in parts if one.is_metric})) > 1:
        advice = "select one with --value-column unless all count requests"
        request.warn(f"found the metrics {listed(metrics)} in {request.name}, read as parts of one load; {advice}")
    return parts


def _with_shared_period(series: list[Series]) -> list[Series]:
    """A sparse series, such as that of errors, does not show the period that it shares with the others."""
    if (shortest := min(filter(None, (usual_spacing(one.samples) for one in series)), default=None)) is None:
        return series
    # A table of rates has samples, rather than changes, if all its labels have one period.
    has_samples = bool(_distinct_labels(series)) and all(_has_period(one, shortest) for one in series)
    return [
        one if one.lists_changes and not has_samples else replace(one, period=one.period or shortest) for one in series
    ]


def _has_period(series: Series, period: int) -> bool:
    """A few samples, of which one is late, have no usual spacing of their own."""
    if usual := usual_spacing(series.samples):
        return not is_gap(usual, period)
    spacings = spacings_of(series.samples)
    return not spacings or (
        series.is_dated and not is_too_long(period, spacings) and not any(missing(spacings, period))
    )
