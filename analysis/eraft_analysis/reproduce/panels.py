"""Labelled results of the searched experiments, as horizontal bars and as a table."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from matplotlib.figure import Figure

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import palette, theme
from eraft_analysis.plots.charts import model, render
from eraft_analysis.reproduce.comparison import Comparison, Measure
from eraft_analysis.reproduce.verdicts import NotComparableError, NotRunError, number
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.results.study import Study


class Panel(NamedTuple):
    """One quantity, by label."""

    quantity: str
    bars: Mapping[str, Measure | Comparison]

    def values(self, results: Study) -> dict[str, Interval | None]:
        """None where no design meets the SLO. What was not searched is left out."""
        found: dict[str, Interval | None] = {}
        for label, bar in self.bars.items():
            try:
                found[label] = (
                    bar.measure(results) if isinstance(bar, Comparison) else interval(list(bar(results).values()))
                )
            except NotRunError:
                continue
            except (NotComparableError, AnalysisError):
                found[label] = None
        return found


def draw(title: str, panels: Sequence[Panel], results: Study) -> Figure:
    """One panel below the other."""
    drawn = []
    for panel in panels:
        found = panel.values(results)
        values = list(found.values())
        notes = [f"{one.mean:,.{0 if one.mean >= 1000 else 2}f}" if one else "no design found" for one in values]
        bars = replace(model.Series.of("", "bars", range(len(values)), values), notes=notes, colour=palette.NEUTRAL)
        drawn.append(model.Panel("", "", panel.quantity, [bars], categories=list(found)))
    chart = model.Chart(title, "", drawn, context="95% intervals, given several seeds", columns=1)
    return render.figure(chart, *theme.current())


def table(panels: Sequence[Panel], results: Study) -> list[list[str]]:
    """The same numbers, header first."""
    lines = [["quantity", "of", "mean", "low", "high"]]
    for panel in panels:
        for label, value in panel.values(results).items():
            lines.append(
                [panel.quantity, label, *map(number, (value.mean, value.low, value.high) if value else (None,) * 3)]
            )
    return lines
