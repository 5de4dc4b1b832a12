"""Differences from a baseline, paired by seed: both runs of a pair face the same load, prices and revocations."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from statistics import fmean

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots.charts import curves
from eraft_analysis.plots.charts.model import Chart, Series
from eraft_analysis.plots.charts.view import View, seed_count
from eraft_analysis.results import labels, wording
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.results.study import Study, latency_metric

#: The values that are the baseline by default; otherwise it is the first.
_BASELINES = ("raft", "baseline", "none", "static")


def differences(view: View) -> Chart:
    """Each series minus the baseline, in SLO attainment, tail latency and cost."""
    view = view if view.by else replace(view, by=view.x, x=None)
    if view.by is None or view.by not in view.study.axes:
        raise NothingToDrawError("there is only one series", is_expected=True)
    values = view.study.values(view.by)
    baseline = view.baseline or next((value for value in _BASELINES if value in values), values[0])
    if baseline not in values:
        raise NothingToDrawError(f"there is no run of the baseline {baseline}")
    groups = view.groups
    base = groups.pop(values.index(baseline))
    base_name = view.display_names.get(base.name, base.name)
    others = view.study.part(member for group in groups for member in group.study)
    if view.x:
        along = view.along(view.x)
        bases = along.parts(base.study)
    else:
        along = replace(view, study=others).categories(view.by)
        bases = dict.fromkeys(along.parts(others), base.study)
        groups = [replace(group, name=name) for group, name in zip(groups, along.categories, strict=True)]
    pairs = [{x: (part, bases[x]) for x, part in along.parts(group.study).items() if x in bases} for group in groups]
    panels, counts = [], []
    for title, metric, label in _metrics(view):
        series = []
        for group, own in zip(groups, pairs, strict=True):
            means = [_difference(*pair, metric) for pair in own.values()]
            hollow = [any(map(curves.has_failures, pair)) for pair in own.values() if metric.endswith("_ms")]
            series.append(replace(Series.of(group.name, "points", list(own), means, group.number), hollow=hollow))
            counts += [mean.count for mean in means if mean]
        panels.append(along.panel(title, label, [*series, Series.rule("", y=0)]))
    if not (panels := [panel for panel in panels if panel.has_values]):
        raise NothingToDrawError(f"no run has the seed of a run of {base_name}")
    caption = f"Each run minus the run of {base_name} with the same seed. "
    if max(counts) > 1:
        caption += f"Means of {seed_count(counts)}, with 95% confidence intervals; faint marks are single seeds."
    else:
        caption += "One pair each, so there are no intervals over seeds."
    if any(panel.title == "cost" for panel in panels):
        caption += f" {wording.COST_PERIOD}"
    paired = sum(
        one.seed in {twin.seed for twin in twins} for own in pairs for part, twins in own.values() for one in part
    )
    if paired < len(others):
        caption += f" Runs without such a partner are omitted: {len(others) - paired} of {len(others)}."
    if key := _unequal_demand(view, [pair for own in pairs for pair in own.values()]):
        caption += f" The runs of a pair also differ in {key}."
        view.study.warn(f"differences: runs and their baseline also differ in {key}")
    is_same = not any(any(seeds) for panel in panels for one in panel.series for seeds in one.samples)
    reason = "the runs differ only in their load" if view.study.is_load(view.by) and not view.baseline else ""
    return Chart(
        f"Paired differences from {base_name}",
        caption + curves.hollow_sentence(panels),
        panels,
        legend_title=f"{view.legend_title} (baseline: {view.names(view.by)[baseline]})" if view.x else "",
        spread="both",
        columns=2 if len(panels) == 4 and not panels[0].is_horizontal else 0,
        has_panel_titles=False,
        degenerate="every difference is 0" if is_same else reason,
    )


def _unequal_demand(view: View, pairs: Sequence[tuple[Study, Study]]) -> str | None:
    """A key in which more is asked of one side of a pair, unless that is what the chart is about."""
    if view.by and view.study.is_load(view.by):
        return None
    specs = ([labels.settings(side.runs[0]) for side in pair] for pair in pairs)
    keys = (key for both in specs for key in labels.differences(both) if not key.startswith(view.by or ""))
    return next(filter(labels.DEMAND.fullmatch, keys), None)


def _metrics(view: View) -> list[tuple[str, str, str]]:
    """The title, the metric and the label of each panel."""
    metrics = [("SLO", "within_slo_ratio", "Δ " + view.slo_label.replace("%", "pp").replace(" the ", " "))]
    # Closed-loop clients offer more load to a faster system, which their share within the SLO does not show.
    if view.is_closed_loop:
        metrics.append(("goodput", "goodput_per_s", "Δ Goodput (ops/s)"))
    for name in curves.main_operations(view.study):
        metrics.append((f"{name} p99", latency_metric(name, "p99"), f"Δ {name.capitalize()} p99 (ms)"))
    return [*metrics, ("cost", "cost_usd", "Δ Run cost (USD)")]


def _difference(study: Study, baseline: Study, metric: str) -> Interval | None:
    """Student's interval, so that it excludes 0 exactly when the paired t-test rejects; of a share, in points."""
    own, base = _by_seed(study, metric), _by_seed(baseline, metric)
    if not (values := [own[seed] - base[seed] for seed in own if seed in base]):
        return None
    found = interval(values)
    if not metric.endswith("_ratio"):
        return found
    if found.low is not None and found.high is not None:
        found = replace(found, low=max(found.low, -1), high=min(found.high, 1))
    return found.scaled(100)


def _by_seed(study: Study, metric: str) -> dict[int, float]:
    """Runs of real processes may repeat a seed; they are averaged."""
    values: dict[int, list[float]] = {}
    for member in study:
        if member.seed is not None and (value := member.metrics.get(metric)) is not None:
            values.setdefault(member.seed, []).append(value)
    return {seed: fmean(own) for seed, own in values.items()}
