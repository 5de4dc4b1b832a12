"""Charts of means over seeds along an axis: goodput, latency percentiles, latency against throughput, a heat map."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import product

import numpy as np

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.model import Chart, Panel, Series, extent, is_wide
from eraft_analysis.plots.charts.view import View
from eraft_analysis.results import wording
from eraft_analysis.results.study import Study, latency_metric
from eraft_analysis.traces.run import READS

#: With fewer successes than this, a p99 of the successful operations is not that of all.
COMPLETE = 0.99
_NO_SUCCESS = "no operation succeeded after the warm-up"


def goodput(view: View) -> Chart:
    """Goodput against the offered load or another axis; bars if there is none."""
    is_load = view.x is not None and view.study.is_load(view.x)
    panel = _panel(view, "goodput", "goodput_per_s", "Goodput (ops/s)", "offered_per_s" if is_load else None)
    if not panel.has_values:
        raise NothingToDrawError("no operation was offered after the warm-up")
    if is_load:
        ends = np.array([function([function(one.x) for one in panel.series]) for function in (np.nanmin, np.nanmax)])
        panel = replace(panel, series=[*panel.series, Series("offered", "reference", ends, ends)])
    else:
        loads = _panel(view, "", "offered_per_s", "", None).series
        panel = replace(
            panel, series=[*panel.series, *references.offered(loads, "limits" if panel.categories else "reference")]
        )
    title = "Goodput against offered load" if is_load else "Goodput"
    return view.chart(title, f"Goodput counts the operations that succeeded{view.slo_clause}.", [panel])


def latency_throughput(view: View) -> Chart:
    """Latency against the throughput that each load achieved."""
    if view.x is None or not view.study.is_load(view.x):
        raise NothingToDrawError("the x axis is no load, such as workload[0].rate", is_expected=True)
    chart = _latencies(view, "Latency against throughput", "throughput_per_s")
    return replace(chart, caption=f"Points are joined in the order of the offered load. {chart.caption}")


def percentiles(view: View) -> Chart:
    """The median and the 99th percentile against an axis; bars if there is none."""
    return _latencies(view, "Latency percentiles", None)


def heat_map(view: View) -> Chart:
    """The share of good operations and the tail latency for each pair of values of two axes."""
    if view.x is None or view.by is None:
        raise NothingToDrawError("the runs differ on fewer than two axes", is_expected=True)
    columns = view.study.values(view.x)
    cells = view.study.split([view.by, view.x])
    across, down = view.names(view.x), view.names(view.by)
    names = [across[value] for value in columns]
    panels = []
    for title, metric, factor in ((view.slo_label, "within_slo_ratio", 100), ("p99 of successes (ms)", "p99_ms", 1)):
        series = []
        for row in view.study.values(view.by):
            means = [cells[row, value].mean(metric, factor) if (row, value) in cells else None for value in columns]
            series.append(Series.of(down[row], "cells", range(len(columns)), means))
        panel = Panel(title, wording.key(view.x), title, series, categories=names, rows_label=wording.key(view.by))
        panels.append(replace(panel, y_log=is_wide([one.y for one in series]), is_low_worse=metric != "p99_ms"))
    if not (panels := [panel for panel in panels if panel.has_values]):
        raise NothingToDrawError("no operation was offered after the warm-up")
    caption = f"Means of {view.seeds}; darker is worse, and a dash is unknown."
    is_flat = all(len(set(extent([one.y for one in panel.series]))) == 1 for panel in panels)
    title = f"Results by {wording.key(view.by)} and {wording.key(view.x)}"
    return Chart(title, caption, panels, degenerate="all cells are equal" if is_flat else "")


def main_operations(study: Study) -> list[str]:
    """The kind of read and the kind of write that succeeded most often."""

    def successes(name: str) -> int:
        return sum(member.operations[name]["ok"] for member in study if name in member.operations)

    kinds = ([name for name in study.operations if (name in READS) == is_read] for is_read in (True, False))
    return [max(names, key=successes) for names in kinds if names]


def has_failures(study: Study) -> bool:
    """Whether enough operations failed to make the latency of the others misleading."""
    share = study.mean("success_ratio")
    return share is not None and share.mean < COMPLETE


def hollow_sentence(panels: Sequence[Panel]) -> str:
    """What a caption appends if any mark is hollow."""
    if not any(any(series.hollow) for panel in panels for series in panel.series):
        return ""
    return f" Where a mark is hollow, more than {1 - COMPLETE:.0%} of the operations did not succeed."


def _latencies(view: View, title: str, across: str | None) -> Chart:
    panels = []
    for operation, name in product(main_operations(view.study), ("p50", "p99")):
        panel = _panel(view, f"{operation} {name}", latency_metric(operation, name), "Latency (ms)", across)
        panels.append(replace(panel, series=[*panel.series, *references.slo(view.study, operation)]))
    if not (panels := [panel for panel in panels if panel.has_values]):
        raise NothingToDrawError(_NO_SUCCESS)
    is_log = is_wide([series.y for panel in panels for series in panel.series])
    if is_log and view.x is None:
        # A bar has no length on a logarithmic axis.
        panels = [replace(panel, series=[*map(_as_dots, panel.series)]) for panel in panels]
    caption = f"Latency is that of successful operations.{hollow_sentence(panels)}"
    return view.chart(title, caption, [replace(panel, y_log=is_log) for panel in panels])


def _as_dots(series: Series) -> Series:
    return replace(series, mark="dots") if series.mark == "bars" else series


def _panel(view: View, title: str, metric: str, label: str, across: str | None) -> Panel:
    """A metric of each series: against the metric `across`, else against the values of the x axis, else as bars."""

    def marked(series: Series, parts: list[Study]) -> Series:
        return replace(series, hollow=[has_failures(part) for part in parts if metric.endswith("_ms")])

    groups = view.groups
    if view.x is None:
        bars = [
            marked(Series.of(group.name, "bars", [place], [group.study.mean(metric)], group.number), [group.study])
            for place, group in enumerate(groups)
        ]
        return Panel(title, view.legend_title, label, bars, categories=[group.name for group in groups])
    along, series = view.along(view.x), []
    for group in groups:
        placed = along.parts(group.study)
        x, parts = list(placed), list(placed.values())
        if across is not None:
            if along.categories:
                parts.sort(key=lambda part: _mean(part, "offered_per_s"))
            x = [_mean(part, across) for part in parts]
        means = [part.mean(metric) for part in parts]
        series.append(marked(Series.of(group.name, "points", x, means, group.number), parts))
        if across is not None:
            known = [[one for one in part if one.metrics.get(metric) is not None] for part in parts]
            samples = [[_mean(group.study.part([one]), across) for one in own] for own in known]
            series[-1] = replace(series[-1], x_samples=samples)
    if across is None:
        return along.panel(title, label, series)
    is_log = is_wide([one.x for one in series], 30)
    if across != "offered_per_s":
        return Panel(title, "Throughput (ops/s)", label, series, x_log=is_log)
    is_log = is_log and is_wide([one.y for one in series], 1)
    return Panel(title, "Offered load (ops/s)", label, series, x_log=is_log, y_log=is_log)


def _mean(study: Study, metric: str) -> float:
    found = study.mean(metric)
    return np.nan if found is None else found.mean
