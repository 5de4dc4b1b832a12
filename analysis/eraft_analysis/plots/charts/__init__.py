"""The charts of a study. Each is computed as values, from which both the figure and its CSV file are made."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module
from typing import TYPE_CHECKING

from eraft_analysis.errors import NothingToDrawError

if TYPE_CHECKING:
    from eraft_analysis.plots.charts.model import Chart
    from eraft_analysis.plots.charts.view import View

#: The module of each chart, which has a function of its name; and what it shows: the whole x axis, or one value of it.
#: Modules are imported on demand, since the command line lists the names before it may load polars.
CHARTS = {
    "goodput": ("curves", "axis"),
    "latency-throughput": ("curves", "axis"),
    "percentiles": ("curves", "axis"),
    "heat-map": ("curves", "axis"),
    "latency-distribution": ("distributions", "value"),
    "latency-tail": ("distributions", "value"),
    "election-cdf": ("distributions", "value"),
    "time-series": ("over_time", "value"),
    "cost": ("cost", "value"),
    "elastic": ("over_time", "axis"),
}


def make(name: str, whole: View) -> list[Chart]:
    """The chart for each case of the axes that it does not show; raises NothingToDrawError if all would be empty."""
    module, extent = CHARTS[name]
    compute = getattr(import_module(f"{__name__}.{module}"), name.replace("-", "_"))
    charts, reasons = [], []
    for part in whole.cases(is_at_one_value=extent == "value"):
        try:
            charts.append(replace(compute(part), name="-".join([name, *part.suffix]), context=part.context))
        except NothingToDrawError as error:
            reasons.append((part.context, error))
    if not charts:
        raise NothingToDrawError(f"{name}: {reasons[0][1]}", reasons[0][1].is_expected)
    for context, reason in reasons:
        whole.study.warn(f"{name} is not drawn for {context}: {reason}")
    return charts
