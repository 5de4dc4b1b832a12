"""The error of every published value, by deployment."""

from __future__ import annotations

from collections.abc import Sequence

from matplotlib.figure import Figure

from eraft_analysis.deployments.comparison import TOLERANCE, Comparison
from eraft_analysis.plots import theme

#: The part of a deployment's row over which its values are spread, so that equal errors stay visible.
_SPREAD = 0.6


def draw(comparisons: Sequence[Comparison]) -> Figure:
    """A row for each deployment, and a dot for each value."""
    names = list(dict.fromkeys(one.published.deployment for one in comparisons))
    _, width = theme.current()
    figure = Figure(figsize=(width, width * (0.12 + 0.05 * len(names))), layout="constrained")
    axes = figure.subplots()
    limit = 100 * TOLERANCE
    axes.axvspan(-limit, limit, color=theme.GREY, alpha=0.15, linewidth=0, label=f"within {limit:g} %")
    dots: dict[bool, list[tuple[float, float]]] = {False: [], True: []}
    for row, name in enumerate(names):
        own = [one for one in comparisons if one.published.deployment == name]
        for number, one in enumerate(own):
            dots[one.published.is_tail].append((100 * one.error, row + _SPREAD * ((number + 0.5) / len(own) - 0.5)))
    for number, (is_tail, label) in enumerate(((False, "mean or median"), (True, "p95 or p99"))):
        if dots[is_tail]:
            errors, places = zip(*dots[is_tail], strict=True)
            axes.plot(errors, places, theme.marker(number), color=theme.colour(number), markersize=3.5, label=label)
    axes.set_yticks(range(len(names)), names)
    axes.set_ylim(len(names) - 0.5, -0.5)
    axes.set_xlabel("error of the simulated latency (% of the published value)")
    figure.legend(loc="outside upper center", ncols=3)
    return figure
