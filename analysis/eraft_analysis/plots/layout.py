"""Lays out the figures of `frame`, whose dimensions are written for the screen, in any style and width."""

from __future__ import annotations

import textwrap

import matplotlib as mpl
import numpy as np
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.figure import Figure
from matplotlib.layout_engine import ConstrainedLayoutEngine
from matplotlib.legend import Legend
from matplotlib.lines import Line2D
from matplotlib.text import Text

from eraft_analysis.plots import theme


class FittedLayout(ConstrainedLayoutEngine):
    """A constrained layout that also wraps labels that are wider than their panel, and thickens lines on slides."""

    def __init__(self, style: theme.Style) -> None:
        """Call it within `theme.applied(style)`."""
        super().__init__(w_pad=0.05 * style.zoom, h_pad=0.05 * style.zoom, hspace=0.04, wspace=0.04)
        self._zoom = style.zoom
        self._defaults = (mpl.rcParams["lines.linewidth"], mpl.rcParams["lines.markersize"])

    def execute(self, fig: Figure) -> None:
        """Lay the figure out."""
        if self._zoom != 1:
            self._thicken(fig)
            self._zoom = 1
        super().execute(fig)
        if sum(_wrap(text, axes) for axes in fig.axes if axes.get_visible() for text in _labels(axes)):
            super().execute(fig)

    def _thicken(self, figure: Figure) -> None:
        """Scale explicit sizes; the theme has scaled the defaults."""
        width, size = self._defaults
        lines = [line for axes in figure.axes for line in axes.lines]
        for line in (*lines, *(line for legend in figure.findobj(Legend) for line in legend.findobj(Line2D))):
            if line.get_linewidth() != width:
                line.set_linewidth(line.get_linewidth() * self._zoom)
            if line.get_markersize() != size:
                line.set_markersize(line.get_markersize() * self._zoom)
            line.set_markeredgewidth(line.get_markeredgewidth() * self._zoom)
        for segments in figure.findobj(LineCollection):
            segments.set_linewidth(
                [one if one == width else one * self._zoom for one in np.ravel(segments.get_linewidth())]
            )


def _labels(axes: Axes) -> list[Text]:
    titles = [one for one in axes.get_children() if isinstance(one, Text) and one.get_gid() == "panel-title"]
    return [text for text in (*titles, axes.xaxis.label) if text.get_text()]


def _wrap(text: Text, axes: Axes) -> bool:
    """Break a text into lines as wide as the panel; returns whether it changed."""
    original = text.get_text()
    lines = original.split("\n")
    length, shortest = max(map(len, lines)), max(map(len, original.split()), default=1)
    while (excess := text.get_window_extent().width / axes.bbox.width) > 1.01 and length > shortest:
        length = max(int(length / excess), shortest)
        text.set_text("\n".join(textwrap.fill(line, length, break_on_hyphens=False) for line in lines))
    return text.get_text() != original
