"""Labelled results of the searched experiments, as horizontal bars and as a table."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from matplotlib.figure import Figure

from eraft_analysis.plots import frame, theme
from eraft_analysis.reproduce.comparison import Comparison, Measure
from eraft_analysis.reproduce.verdicts import NotComparableError, number
from eraft_analysis.results.rows import Results
from eraft_analysis.results.statistics import Interval, interval


class Panel(NamedTuple):
    """One quantity, by label."""

    quantity: str
    bars: Mapping[str, Measure | Comparison]

    def values(self, results: Results) -> dict[str, Interval | None]:
        """None where no design meets the SLO."""
        found: dict[str, Interval | None] = {}
        for label, bar in self.bars.items():
            try:
                found[label] = (
                    bar.measure(results) if isinstance(bar, Comparison) else interval(list(bar(results).values()))
                )
            except NotComparableError:
                found[label] = None
        return found


def draw(title: str, panels: Sequence[Panel], results: Results) -> Figure:
    """One panel below the other."""
    heights = [len(panel.bars) for panel in panels]
    made = frame.titled(
        title, "whiskers: 95 %, with several seeds", height=0.3 + 0.55 * len(panels) + 0.17 * sum(heights)
    )
    for index, (axes, panel) in enumerate(
        zip(made.subplots(len(panels), height_ratios=heights, squeeze=False)[:, 0], panels, strict=True)
    ):
        for line, value in enumerate(panel.values(results).values()):
            if value is not None:
                axes.barh(
                    line,
                    value.mean,
                    0.7,
                    xerr=value.half or None,
                    color=theme.colour(index),
                    error_kw={"elinewidth": 0.8},
                )
            text = "no design found" if value is None else f"{value.mean:,.{0 if value.mean >= 1000 else 2}f}"
            end = 0 if value is None else max(0, value.mean + value.half)
            axes.annotate(text, (end, line), (3, 0), textcoords="offset points", va="center", fontsize=7)
        axes.set_yticks(range(len(panel.bars)), list(panel.bars), parse_math=False)
        left, right = axes.get_xlim()
        axes.set(xlabel=panel.quantity, xlim=(left, right + 0.18 * (right - left)), ylim=(len(panel.bars) - 0.4, -0.6))
        axes.grid(axis="y", visible=False)
    return made


def table(panels: Sequence[Panel], results: Results) -> list[list[str]]:
    """The same numbers, header first."""
    lines = [["quantity", "of", "mean", "low", "high"]]
    for panel in panels:
        for label, value in panel.values(results).items():
            lines.append(
                [panel.quantity, label, *map(number, (value.mean, value.low, value.high) if value else (None,) * 3)]
            )
    return lines
