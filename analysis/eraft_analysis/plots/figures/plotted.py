"""The values that a diagnostic figure plots, read back from what was drawn."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.figure import Figure
from matplotlib.lines import Line2D
from matplotlib.patches import Rectangle, StepPatch
from matplotlib.text import Annotation

from eraft_analysis.plots import frame
from eraft_analysis.plots.boxes import Boxes

HEADER = ("panel", "series", "x_axis", "x", "y_axis", "y", "x_end", "y_end")


def plotted(figure: Figure) -> Iterator[tuple[object, ...]]:
    """A row of `HEADER` for each point, bar, span and arrow; a coordinate that spans the panel is empty."""
    legends = [*figure.legends, *filter(None, (axes.get_legend() for axes in figure.axes))]
    names = {
        look: text.get_text().replace("\n", " ")
        for legend in legends
        for handle, text in zip(legend.legend_handles, legend.get_texts(), strict=True)
        for look in _looks(handle)
    }
    for axes in figure.axes:
        x_label = next((other.get_xlabel() for other in [axes, *figure.axes] if other.get_xlabel()), "")
        y_label = next(
            (one.get_ylabel() for one in axes.get_shared_y_axes().get_siblings(axes) if one.get_ylabel()), ""
        )
        for artist in axes.get_children():
            name = frame.label_of(artist) or next((names[look] for look in _looks(artist) if look in names), None)
            name = ": ".join(dict.fromkeys(filter(None, (artist.get_gid(), name))))
            for x, y, x_end, y_end in _shapes(axes, artist):
                yield axes.get_title(loc="left"), name, x_label, x, y_label, y, x_end, y_end


def _looks(artist: Artist | None) -> list[tuple[object, ...]]:
    """What ties a line to its legend's entry, the most specific first."""
    if not isinstance(artist, Line2D):
        return []
    stroke = (str(artist.get_color()), str(artist.get_linestyle()))
    return [(*stroke, artist.get_linewidth(), artist.get_alpha(), str(artist.get_markerfacecolor())), stroke]


def _shapes(axes: Axes, artist: Artist) -> list[list[float]]:
    """Rows of x, y, x_end and y_end in the units of the axes."""
    if isinstance(artist, Line2D) and artist.get_label() != "_alone":
        points = np.asarray(artist.get_xydata())
        rows = np.column_stack([points, np.full(points.shape, np.nan)])[np.isfinite(points).all(axis=1)]
    elif isinstance(artist, StepPatch):
        values, edges, baseline = artist.get_data()
        rows = np.column_stack([edges[:-1], baseline, edges[1:], values])
    elif isinstance(artist, Rectangle) and artist is not axes.patch:
        rows = np.array([artist.get_bbox().extents])
    elif isinstance(artist, Boxes):
        rows = np.array(artist.extents)
    elif isinstance(artist, LineCollection):
        rows = np.array([(*line.min(axis=0), *line.max(axis=0)) for line in artist.get_segments()])
    elif isinstance(artist, Annotation) and artist.arrow_patch is not None:
        return [[float(value) for value in (*artist.xyann, *artist.xy)]]
    else:
        return []
    transform = artist.get_data_transform() if isinstance(artist, Rectangle) else artist.get_transform()
    is_data = transform.contains_branch_separately(axes.transData)
    return list(np.where(np.tile(is_data, 2), rows.reshape(-1, 4), np.nan).tolist())
