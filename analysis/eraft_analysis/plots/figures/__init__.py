"""The figures by name: one module each, with its `NAME`, its `TITLE` and `draw(run)`.

A module is imported when its figure is drawn: most commands need few of them, and all take long to load.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import TYPE_CHECKING, cast

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from eraft_analysis.traces.run import Run

    Draw = Callable[[Run], Figure | None]


def _drawer(name: str) -> Draw:
    def draw(run: Run) -> Figure | None:
        module = import_module(f"{__name__}.{name.replace('-', '_')}")
        return cast("Figure | None", module.draw(run))

    return draw


#: In the order in which they are drawn. A figure that is None has nothing to say about the run and is not written.
FIGURES: dict[str, Draw] = {
    name: _drawer(name)
    for name in (
        "overview",
        "latency",
        "latency-by-site",
        "latency-cdf",
        "throughput",
        "elections",
        "placement",
        "availability",
        "traffic",
        "links",
        "commits",
        "sequence-election",
        "sequence-secretary",
    )
}
