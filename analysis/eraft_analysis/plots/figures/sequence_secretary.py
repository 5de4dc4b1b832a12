"""How followers go on when their secretary is lost, as it was on the wire; or how a secretary begins to serve them."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.plots.sequence import diagram, moments
from eraft_analysis.plots.sequence.frames import COLUMNS
from eraft_analysis.traces.run import Run

NAME = "sequence-secretary"
TITLE = "Secretary and followers on the wire"


def draw(run: Run) -> Figure | None:
    """Draw one take-over of the run; no figure at all when no frames were captured, or no secretary among them."""
    if run.has("wire") and run.trace("wire", COLUMNS).is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("wire")])
    moment = moments.take_over(run)
    return None if moment is None else diagram.draw(run, TITLE, moment)
