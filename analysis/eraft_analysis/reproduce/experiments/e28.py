"""E28: the best cell of each of E26's maps, by the price of spot instances."""

from __future__ import annotations

from itertools import product

import numpy as np
from matplotlib.figure import Figure

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.reproduce.experiment import Experiment
from eraft_analysis.reproduce.regimes import answers, maps
from eraft_analysis.reproduce.regimes.answers import CLOSED_FORM, MAPS, MEASURED
from eraft_analysis.reproduce.regimes.curves import Pricing
from eraft_analysis.reproduce.regimes.rules import SPOT_RATIOS
from eraft_analysis.reproduce.verdicts import number
from eraft_analysis.results.study import Study

_LABELS = {"saving": "Highest saving (%)", "goodput": "Highest goodput ratio"}


def _best(results: Study) -> dict[tuple[str, str, str], list[float]]:
    """By map, bill and variant: the highest value of any cell, at each price."""
    found = {}
    for variant in (MEASURED, CLOSED_FORM):
        pairs = [answers.rivals(results, case, variant) for case in results.values("case")]
        for (name, (metric, _)), (bill, is_whole) in product(MAPS.items(), maps.BILLS.items()):
            prices = [Pricing(ratio, is_whole) for ratio in SPOT_RATIOS]
            cells = [[value for pair in pairs for value in answers.row(pair, metric, each).values()] for each in prices]
            found[name, bill, variant] = [max(values, default=np.nan) for values in cells]
    return found


def _draw(results: Study) -> Figure:
    found, x, panels = _best(results), np.array(SPOT_RATIOS), []
    for name, (_, contour) in MAPS.items():
        series = [
            Series(bill, "points", x, np.array(found[name, bill, MEASURED]), n) for n, bill in enumerate(maps.BILLS)
        ]
        series.append(Series("instances, closed form", "reference", x, np.array(found[name, "instances", CLOSED_FORM])))
        series.append(Series.rule("published", y=contour))
        panels.append(Panel("", "Spot price / on-demand price", _LABELS[name], series))
    context = "the curves of E26: one seed, without faults"
    chart = Chart("E28: the spot discount", "", panels, context=context, panel_height=1.8)
    return render.figure(chart, *theme.current())


def _table(results: Study) -> list[list[str]]:
    lines = ([*key, *map(number, values)] for key, values in _best(results).items())
    return [["map", "bill", "from", *map(str, SPOT_RATIOS)], *lines]


EXPERIMENT = Experiment(id="E28", title="The spot discount", claims=(), shares="E26", draw=_draw, table=_table)
