"""Labels the points of a scatter plot without covering other labels or points."""

from __future__ import annotations

from itertools import product

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.colors import to_rgb
from matplotlib.path import Path
from matplotlib.text import Annotation, Text
from matplotlib.transforms import Bbox

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.plots.charts.text import small_size, zoom

_DIRECTIONS = ((1, -1), (1, 1), (-1, 1), (-1, -1), (1, 0), (-1, 0), (0, 1), (0, -1))
#: From a point to its label, in gaps. All but the first get a leader line.
_DISTANCES = (1, 4, 7, 11)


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
            leader = {"arrowstyle": "-", "color": theme.GREY, "linewidth": 0.4 * zoom(), "shrinkA": 0}
            label = axes.annotate(note, point, (0, 0), textcoords="offset points", arrowprops=leader)
            label.set(fontsize=small_size(), in_layout=False, color=tuple(0.7 * part for part in to_rgb(colour)))
            self._labels.append(label)

    def draw(self, renderer: RendererBase) -> None:
        """Give each label the first free position around its point that cannot be taken for that of another."""
        gap, frame = 0.4 * self._labels[0].get_fontproperties().get_size_in_points(), self._parent.bbox
        radius = 0.7 * gap * self._parent.figure.dpi / 72
        points = self._parent.transData.transform(self._points)
        taken: list[Bbox] = []
        lines: list[Path] = []
        for label in self._labels:
            label.set_visible(True)
            own = points[self._points.index(label.xy)]
            others = [Bbox([point, point]).padded(3 * radius) for point in points if (point != own).any()]
            for distance, (right, up) in product(_DISTANCES, _DIRECTIONS):
                reach = gap * distance
                label.set_position((reach * right * (1 if up else 1.4), reach * up * (0.7 if right else 1.4)))
                label.set(ha=("center", "left", "right")[right], va=("center", "bottom", "top")[up])
                label.update_positions(renderer)
                box = Text.get_window_extent(label, renderer)
                centre = box.get_points().mean(axis=0)
                # It starts just off the point, which may have another label.
                line = Path([0.99 * own + 0.01 * centre, centre])
                is_inside = frame.contains(*box.min) and frame.contains(*box.max)
                is_crossed = any(map(line.intersects_bbox, taken)) or any(one.intersects_bbox(box) for one in lines)
                is_crossed |= any(line.intersects_path(one, filled=False) for one in lines)
                if is_inside and not is_crossed and not box.count_overlaps(taken + others):
                    taken.append(box.padded(radius / 2))
                    lines.append(line)
                    if label.arrow_patch:
                        label.arrow_patch.set_visible(distance > 1)
                    break
            else:
                label.set_visible(False)
