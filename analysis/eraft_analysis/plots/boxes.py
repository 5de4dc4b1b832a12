"""Bars and shaded times, of which a run may have thousands."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

import numpy as np
from matplotlib.axes import Axes
from matplotlib.collections import PathCollection
from matplotlib.path import Path

#: The left, bottom, right and top of a rectangle.
Box = tuple[float, float, float, float]

_MOST_PATHS = 16


class Boxes(PathCollection):
    """Rectangles in one style, as one artist with few paths: a renderer draws the hatch anew for every path."""

    def __init__(self, extents: Sequence[Box], **style: Any) -> None:
        """Give the rectangles in order of time."""
        self.extents = extents
        corners = np.array(extents)[:, [[0, 1], [0, 3], [2, 3], [2, 1]]]
        # A path is filled once, so neighbours go to different paths: their overlap is then darker.
        parts = [corners[first::_MOST_PATHS] for first in range(min(len(corners), _MOST_PATHS))]
        # Long paths are not snapped to pixels by default, which leaves seams between adjacent bars.
        super().__init__([Path.make_compound_path_from_polys(part) for part in parts], snap=True, **style)


def draw(axes: Axes, extents: Sequence[Box], **style: Any) -> None:
    """Add rectangles to a panel."""
    if extents:
        axes.add_collection(Boxes(extents, **style))


def shade(axes: Axes, spans: Iterable[tuple[float, float]], **style: Any) -> None:
    """Fill a panel's full height from the start to the end of each span."""
    draw(axes, [(start, 0, end, 1) for start, end in spans], transform=axes.get_xaxis_transform(), **style)
