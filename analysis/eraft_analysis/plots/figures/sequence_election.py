"""An election as it was on the wire: who asked whom for a vote, and when the answers came."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.plots.sequence import diagram, moments
from eraft_analysis.plots.sequence.frames import COLUMNS
from eraft_analysis.traces.run import Run

NAME = "sequence-election"
TITLE = "An election on the wire"


def draw(run: Run) -> Figure | None:
    """Draw one election of the run; no figure at all when no frames were captured, or no votes among them."""
    if run.has("wire") and run.trace("wire", COLUMNS).is_empty():
        return frame.without_data(run, TITLE, [run.why_empty("wire")])
    moment = moments.election(run)
    return None if moment is None else diagram.draw(run, TITLE, moment)
