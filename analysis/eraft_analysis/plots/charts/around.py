"""Goodput and latency around scale-outs, scale-ins, revocations and failovers, aligned on the event."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from statistics import median

import numpy as np

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.curves import main_operations
from eraft_analysis.plots.charts.model import Chart, Panel, Series, is_wide
from eraft_analysis.plots.charts.view import View, marks_sentence, spread_of
from eraft_analysis.plots.timeline import Clock, time_span
from eraft_analysis.results.statistics import bounds_of
from eraft_analysis.traces import bins, events
from eraft_analysis.traces.events import Event
from eraft_analysis.traces.run import ALL, Run

_LEAST_SPAN_S = 15
_MOST_BINS = 120
#: Of a run with more events, an evenly spaced sample is used.
_MOST_EVENTS = 500


@dataclass(frozen=True)
class _Kind:
    name: str
    find: Callable[[Run], list[Event]]
    #: What happens at time 0, and the name of the event's lag.
    origin: str
    period: str


def around_scale_outs(view: View) -> Chart:
    """Around requests for instances, including replacements."""
    return _chart(view, _Kind("scale-out", events.scale_outs, "request", "until ready"))


def around_scale_ins(view: View) -> Chart:
    """Around dismissals of serving nodes."""
    return _chart(view, _Kind("scale-in", events.scale_ins, "dismissal", "draining"))


def around_revocations(view: View) -> Chart:
    """Around terminations of revoked instances."""
    return _chart(view, _Kind("revocation", events.revocations, "termination", "notice period"))


def around_failovers(view: View) -> Chart:
    """Around losses of a leader."""
    return _chart(view, _Kind("failover", events.failovers, "loss of the leader", "no leader"))


def _chart(view: View, kind: _Kind) -> Chart:
    if any(run.is_sampled and not run.is_weighted for run in view.study.runs):
        raise NothingToDrawError("sampled runs without weights have no estimates over time", is_expected=True)
    found = {run: kind.find(run) for run in view.study.runs}
    if not any(found.values()):
        raise NothingToDrawError(f"no {kind.name} was recorded after the warm-up", is_expected=not view.span)
    simulated = {run: [one for one in own if one.weight == 1] for run, own in found.items()}
    if not any(simulated.values()):
        raise NothingToDrawError(f"every {kind.name} is in a steady window of a sampled run, next to skipped time")
    window = max(map(bins.window_length, found))
    span = view.span or max(_LEAST_SPAN_S, 1.5 * max(map(abs, _lags(view, simulated).values()), default=0))
    edges = _edges(simulated, view.span or max(span, 5 * window), window, is_exact=view.span is not None)
    used = {run: _covered(run, own, edges) for run, own in simulated.items()}
    if not any(used.values()):
        needed = f"{time_span(-edges[0])} of measured time before it and {time_span(edges[-1])} after it"
        raise NothingToDrawError(f"no {kind.name} has {needed}; see eraft plot --span and record.windows")
    counts = []
    for group in view.groups:
        total = sum(one.weight for run in group.study.runs for one in found[run])
        counts.append(f"{sum(len(used[run]) for run in group.study.runs):,} of {total:,} ({group.name})")
    seeds = [count for group in view.groups if (count := sum(bool(used[run]) for run in group.study.runs))]
    origin = f"the {kind.origin}"
    if not all(events.is_exact(run) for run, own in used.items() if own):
        origin += ", or the start of its window in a run that is sampled or lacks some operations"
    caption = (
        f"Each run's {kind.name}s are pooled in bins of {time_span(edges[1] - edges[0])}; time 0 is {origin}."
        " Changes of load and other events at those times show too."
        f" Events used: {', '.join(counts)}. {marks_sentence(seeds)}"
    )
    if any(events.is_p99_rough(run) for run, own in used.items() if own):
        caption += " Not every operation was recorded, so p99 is a rough estimate from the windows' percentiles."
    coarse = f"windows of {time_span(window)} are too long to show a {kind.name}; see record.windows in the spec"
    return Chart(
        f"{view.rate_over_time.capitalize()} and latency around {kind.name}s",
        caption,
        _panels(view, kind, used, edges),
        is_stacked=True,
        legend_title=view.legend_title,
        spread=spread_of(seeds),
        panel_height=0.65,
        degenerate=coarse if window > span / 2 else "",
    )


def _origin(run: Run, event: Event) -> float:
    """The event's time. With only windows it is the start of its own, so that no effect appears before time 0."""
    if events.is_exact(run):
        return event.at
    window = bins.window_length(run)
    return window * math.floor(event.at / window + 1e-9)


def _lags(view: View, found: Mapping[Run, Sequence[Event]]) -> dict[int, float]:
    """The median time of the related moment on the chart's axis, by the place of each series that has one."""
    medians = {}
    for place, group in enumerate(view.groups):
        own = [(run, one) for run in group.study.runs for one in found[run]]
        if lags := [one.at + one.lag - _origin(run, one) for run, one in own if one.lag is not None]:
            medians[place] = median(lags)
    return medians


def _periods(view: View, kind: _Kind, used: Mapping[Run, Sequence[Event]], unit: float) -> list[Series]:
    """One span if all series agree; otherwise each has its own, since a median over them would be that of none."""
    lags, name = _lags(view, used), f"{kind.period} (median)"
    spans = {
        place: Series(name, "span", np.sort([0, lag / unit]), np.full(2, np.nan)) for place, lag in lags.items() if lag
    }
    drawn = sum(any(used[run] for run in group.study.runs) for group in view.groups)
    if len(spans) == drawn and len({round(lag, 6) for lag in lags.values()}) == 1:
        return [*spans.values()][:1]
    entry, groups = f"{kind.period} (median of each series)", view.groups
    return [
        replace(span, name=f"{name}, {groups[place].name}", mark="period", number=groups[place].number, entry=entry)
        for place, span in spans.items()
    ]


def _edges(found: Mapping[Run, Sequence[Event]], span: float, window: float, is_exact: bool) -> np.ndarray:
    """Bins from `span` before time 0 to as long after it; unless exact, only as far as 3 in 4 events were measured."""
    width = bins.round_width(2 * span, window, _MOST_BINS)
    before = after = math.ceil(span / width - 1e-9)
    if not is_exact:
        origins = [(run, _origin(run, one)) for run, own in found.items() for one in own]
        measured = [(at - run.manifest.warmup_s, run.load_end - at) for run, at in origins]
        before, after = np.clip(np.floor(np.quantile(measured, 0.25, axis=0, method="lower") / width + 1e-9), 2, after)
    return np.arange(-before, after + 1) * float(width)


def _covered(run: Run, found: Sequence[Event], edges: np.ndarray) -> list[Event]:
    """The events that have all bins: a curve would jump where one of the others began or ceased to count."""
    first, last = run.manifest.warmup_s - edges[0] - 1e-9, run.load_end - edges[-1] + 1e-9
    kept = [one for one in found if first <= _origin(run, one) <= last]
    return kept[:: math.ceil(len(kept) / _MOST_EVENTS) or 1]


def _panels(view: View, kind: _Kind, used: Mapping[Run, Sequence[Event]], edges: np.ndarray) -> list[Panel]:
    results, operations = {}, main_operations(view.study)
    for run, own in used.items():
        if own:
            origins = [_origin(run, one) for one in own]
            results[run] = {name: events.aligned(run, origins, edges, name) for name in (ALL, *operations)}
            for name, curve in results[run].items():
                curve["p99_ms"] = bins.credible_tail(curve["p99_ms"], events.successes(run, origins, edges, name))
        run.release()
    clock = Clock.of(edges[-1])
    x = (edges[:-1] + edges[1:]) / 2 / clock.seconds
    rules = [Series.rule("", x=0), *_periods(view, kind, used, clock.seconds)]

    def curves(operation: str, metric: str, factor: float = 1) -> list[Series]:
        series = []
        for group in view.groups:
            runs = [one.run for one in group.study if one.is_judged or metric != "within_slo_ratio"]
            if own := [results[run][operation][metric] for run in runs if run in results]:
                series.append(Series.of_curves(group.name, x, own, group.number, bounds_of(metric), factor))
        return series

    rate, offered = view.rate_over_time, references.offered(curves(ALL, "offered_per_s"))
    parts = [
        (rate, f"{rate.capitalize()} (ops/s)", curves(ALL, f"{rate}_per_s") + offered),
        ("SLO", view.slo_label, curves(ALL, "within_slo_ratio", 100)),
    ]
    for name in operations:
        parts.append(
            (f"{name} p99", f"{name.capitalize()} p99 (ms)", curves(name, "p99_ms") + references.slo(view.study, name))
        )
    x_label = f"Time since the {kind.origin} ({clock.unit})"
    panels = [
        Panel(
            title, x_label, label, series + rules, y_log=title.endswith("p99") and is_wide([one.y for one in series], 8)
        )
        for title, label, series in parts
    ]
    if not (panels := [panel for panel in panels if panel.has_values]):
        raise NothingToDrawError(f"no window was recorded around a {kind.name}")
    return panels
