"""Measures and wraps the text of charts, with matplotlib's current settings."""

from __future__ import annotations

import textwrap

import matplotlib as mpl
from matplotlib.font_manager import FontProperties

from eraft_analysis.plots import frame

#: The characters of a line of a label.
WRAP = 24


def wrapped(text: str, length: int = WRAP) -> str:
    """The text in lines of at most this many characters."""
    return (
        text
        if len(text) <= length
        else textwrap.fill(text, length, break_on_hyphens=max(map(len, text.split(" "))) > length)
    )


def row_name(text: str, width: float) -> str:
    """The name of a row, wrapped for a panel this many inches wide."""
    return wrapped(text, max(WRAP, int(8 * width / zoom()) - 4))


def small_size() -> float:
    """The size of tick labels, legends and notes, in points."""
    return FontProperties(size=mpl.rcParams["xtick.labelsize"]).get_size_in_points()


def text_width(text: str) -> float:
    """The width of small text, in inches."""
    return max(frame.text_width(line, small_size(), mpl.rcParams["font.family"][0]) for line in text.split("\n"))


def zoom() -> float:
    """How much larger than in a paper the text is."""
    return max(float(mpl.rcParams["font.size"]) / 8.5, 1.0)
