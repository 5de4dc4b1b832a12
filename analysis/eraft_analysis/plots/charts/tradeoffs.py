"""What each configuration achieves against what it costs, with the Pareto frontier."""

from __future__ import annotations

from dataclasses import replace

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots.charts import curves, references
from eraft_analysis.plots.charts.model import Chart, Panel, Series, is_wide
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results import labels, wording
from eraft_analysis.results.study import latency_metric


def cost_slo(view: View) -> Chart:
    """The share of operations within the SLO."""
    panel = replace(_panel(view, "SLO", "within_slo_ratio", view.slo_label, 100), has_zero=False)
    caption = f"The share of operations that succeeded{view.slo_clause}."
    return _chart(view, "SLO attainment against cost", caption, [panel])


def cost_goodput(view: View) -> Chart:
    """Goodput."""
    panel = replace(_panel(view, "goodput", "goodput_per_s", "Goodput (ops/s)"), has_zero=False)
    caption = f"Goodput counts the operations that succeeded{view.slo_clause}."
    return _chart(view, "Goodput against cost", caption, [panel])


def cost_latency(view: View) -> Chart:
    """The p99 of the main kind of read and of write."""
    panels = []
    for name in curves.main_operations(view.study):
        panel = _panel(view, f"{name} p99", latency_metric(name, "p99"), f"{name.capitalize()} p99 (ms)")
        series = [*panel.series, *references.slo(view.study, name, is_guide=False)]
        panels.append(replace(panel, series=series, y_log=is_wide([one.y for one in series])))
    caption = "Latency is that of the successful operations of all sites."
    if sentence := curves.hollow_sentence(panels):
        caption += f"{sentence} Such marks do not count for the frontier."
    return _chart(view, "Tail latency against cost", caption, panels)


def _chart(view: View, title: str, caption: str, panels: list[Panel]) -> Chart:
    if not (panels := [panel for panel in panels if panel.has_values]):
        raise NothingToDrawError("no billed run has an operation that succeeded", is_expected=True)
    caption += f" {wording.COST_PERIOD}"
    if unbilled := sum(member.metrics["cost_usd"] is None for member in view.study):
        caption += f" Runs without a bill are omitted: {unbilled} of {len(view.study)}."
    if key := _unequal_demand(view):
        caption += f" There is no frontier, because the runs differ in {key}."
        panels = [replace(panel, series=[one for one in panel.series if one.mark != "frontier"]) for panel in panels]
    else:
        caption += " The frontier is the best mean at each cost or less."
    chart = replace(view.chart(title, caption, panels), has_panel_titles=False)
    costs = [x for one in panels[0].series if one.mark == "scatter" for x in one.x]
    if len(set(costs)) > 1:
        return chart
    reason = "all configurations cost the same" if len(costs) > 1 else "only one configuration was billed"
    return replace(chart, degenerate=reason)


def _unequal_demand(view: View) -> str | None:
    """A key because of which the runs are not alternatives to each other."""
    keys = list(labels.differences([labels.settings(run) for run in view.study.runs]))
    if keys and all(map(labels.CONDITION.fullmatch, keys)):
        return keys[0]
    return next(filter(labels.DEMAND.fullmatch, keys), None)


def _panel(view: View, title: str, metric: str, label: str, factor: float = 1) -> Panel:
    """A point for each configuration, labelled with its values on the axes that do not give the series."""
    if view.study.mean("cost_usd") is None:
        raise NothingToDrawError("no run was billed", is_expected=True)
    axes = [axis for axis in view.study.axes if axis != view.by]
    names, is_latency = [view.names(axis) for axis in axes], metric.endswith("_ms")
    series, candidates = [], []
    for group in view.groups:
        xs, ys, notes, hollow = [], [], [], []
        for key, part in group.study.split(axes).items():
            known = part.part(one for one in part if None not in (one.metrics["cost_usd"], one.metrics.get(metric)))
            if (cost := known.mean("cost_usd")) and (result := known.mean(metric, factor)):
                xs.append(cost)
                ys.append(result)
                shown = [name[value] for name, value in zip(names, key, strict=True)]
                notes.append(", ".join(map(labels.named, map(wording.key, axes), shown)))
                hollow.append(is_latency and curves.has_failures(part))
                candidates += [] if hollow[-1] else [(cost.mean, result.mean)]
        if xs:
            series.append(replace(Series.scatter(group.name, xs, ys, group.number), notes=notes, hollow=hollow))
    is_log = is_wide([one.x for one in series])
    series.append(Series.frontier(candidates, maximize_y=not is_latency))
    return Panel(title, f"{wording.COST} (USD)", label, series, x_log=is_log)
