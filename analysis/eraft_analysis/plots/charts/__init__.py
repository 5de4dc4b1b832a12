"""The charts of a study. Each is computed as values, from which both the figure and its CSV file are made."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from importlib import import_module
from typing import TYPE_CHECKING

from eraft_analysis.errors import AnalysisError, NothingToDrawError

if TYPE_CHECKING:
    from eraft_analysis.plots.charts.model import Chart
    from eraft_analysis.plots.charts.view import View

#: The module of each chart, which has a function of its name; and what one figure shows: the whole x axis, one value
#: of it, or all designs under one load.
#: Modules are imported on demand, since the command line lists the names before it may load polars.
CHARTS = {
    "goodput": ("curves", "axis"),
    "latency-throughput": ("curves", "axis"),
    "percentiles": ("curves", "axis"),
    "heat-map": ("curves", "axis"),
    "site-latency": ("sites", "axis"),
    "site-slo": ("sites", "axis"),
    "differences": ("differences", "axis"),
    "latency-distribution": ("distributions", "value"),
    "latency-tail": ("distributions", "value"),
    "election-cdf": ("distributions", "value"),
    "time-series": ("over_time", "value"),
    "around-scale-outs": ("around", "value"),
    "around-scale-ins": ("around", "value"),
    "around-revocations": ("around", "value"),
    "around-failovers": ("around", "value"),
    "cost": ("cost", "value"),
    "cost-slo": ("tradeoffs", "designs"),
    "cost-latency": ("tradeoffs", "designs"),
    "cost-goodput": ("tradeoffs", "designs"),
    "elastic": ("over_time", "axis"),
}
#: These compare configurations, so one configuration gets them only on request.
_COMPARING = ("goodput", "percentiles", "site-latency", "site-slo", "cost-slo", "cost-latency", "cost-goodput")


def defaults(whole: View) -> list[str]:
    """The charts to try if none is requested. Under an open-loop load, `cost-goodput` would repeat `cost-slo`."""
    names = [name for name in CHARTS if name != "cost-goodput" or whole.is_closed_loop]
    return names if whole.study.axes else [name for name in names if name not in _COMPARING]


def check_options(names: Sequence[str], baseline: str | None, span: str | None) -> None:
    """Raise AnalysisError for an option that none of these charts would use."""
    if baseline is not None and "differences" not in names:
        raise AnalysisError("--baseline applies only to the chart differences")
    if span is not None and not any(name.startswith("around-") for name in names):
        raise AnalysisError("--span applies only to the charts around events, such as around-revocations")


def make(name: str, whole: View, skips_degenerate: bool = False, limit: int | None = None) -> list[Chart]:
    """The chart for each case of the axes that it does not show, or for the first `limit` cases.

    Raises NothingToDrawError if none is left, and otherwise warns of those that are left out.
    """
    module, extent = CHARTS[name]
    compute = getattr(import_module(f"{__name__}.{module}"), name.replace("-", "_"))
    parts = list(whole.alternatives(not limit) if extent == "designs" else whole.cases(extent == "value", not limit))
    if limit and len(parts) > limit:
        whole.study.warn(f"{name}: only the first {limit} of {len(parts)} cases were considered")
    charts, reasons = [], []
    for part in parts[:limit]:
        try:
            chart: Chart = compute(part)
            if skips_degenerate and chart.degenerate:
                raise NothingToDrawError(chart.degenerate)
            stem, chart = "-".join([name, *part.suffix]), replace(chart, caption=part.with_conditions(chart.caption))
            chart = replace(chart, flaw=part.study.flaw or "")
            charts.append(replace(chart, name=stem, context=part.context, display_names=whole.display_names))
        except NothingToDrawError as error:
            reasons.append((part.context, error))
    if not charts:
        first = min((reason for _, reason in reasons), key=lambda reason: reason.is_expected)
        raise NothingToDrawError(f"{name}: {first}", first.is_expected)
    for context, reason in reasons:
        whole.study.warn(f"{name} is not drawn for {context}: {reason}")
    return charts
