"""Labels the points of a scatter plot without covering other labels or points."""

from __future__ import annotations

import numpy as np
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.colors import to_rgb
from matplotlib.text import Annotation
from matplotlib.transforms import Bbox

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.plots.charts.text import small_size

_DIRECTIONS = ((1, -1), (1, 1), (-1, 1), (-1, -1), (1, 0), (-1, 0), (0, 1), (0, -1))


class PointNotes(Artist):
    """Places the labels just before they are drawn, when the layout is final. One that fits nowhere is hidden."""

    def __init__(self, axes: Axes, panel: Panel) -> None:
        """Add the labels to the axes. Those on the frontier are placed first."""
        super().__init__()
        self.set_in_layout(False)
        series = [one for one in panel.series if one.mark == "scatter"]
        best = {point for one in panel.series if one.mark == "frontier" for point in zip(one.x, one.y, strict=True)}
        notes = [
            (note, (x, y), theme.colour(one.number))
            for one in series
            for note, x, y in zip(one.notes, one.x, one.y, strict=False)
            if note
        ]
        self._parent = axes
        self._points = [point for one in series for point in zip(one.x, one.y, strict=True)]
        self._labels: list[Annotation] = []
        for note, point, colour in sorted(notes, key=lambda item: item[1] not in best):
            label = axes.annotate(note, point, (0, 0), textcoords="offset points")
            label.set(fontsize=small_size(), in_layout=False, color=tuple(0.7 * part for part in to_rgb(colour)))
            self._labels.append(label)

    def draw(self, renderer: RendererBase) -> None:
        """Give each label the first free position around its point that is no nearer to another point."""
        gap, frame = 0.4 * self._labels[0].get_fontproperties().get_size_in_points(), self._parent.bbox
        radius = 0.7 * gap * self._parent.figure.dpi / 72
        points = self._parent.transData.transform(self._points)
        taken = [Bbox([point, point]).padded(radius) for point in points]
        for label in self._labels:
            label.set_visible(True)
            for right, up in _DIRECTIONS:
                label.set_position((gap * right * (1 if up else 1.4), gap * up * (0.6 if right else 1.4)))
                label.set(ha=("center", "left", "right")[right], va=("center", "bottom", "top")[up])
                box = label.get_window_extent(renderer)
                distances = np.hypot(*(points - np.clip(points, box.min, box.max)).T)
                if distances[self._points.index(label.xy)] > np.nanmin(distances) + 0.1:
                    continue
                if frame.contains(*box.min) and frame.contains(*box.max) and not box.count_overlaps(taken):
                    taken.append(box.padded(radius / 2))
                    break
            else:
                label.set_visible(False)
