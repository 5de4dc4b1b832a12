"""Draws the sequence diagrams of a run: those of its own moments, or one of a span of time."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.figures import sequence_election, sequence_secretary
from eraft_analysis.plots.sequence import diagram, moments
from eraft_analysis.plots.sequence.frames import COLUMNS
from eraft_analysis.traces.run import Run

_TITLE = "Messages on the wire"


def draw_sequences(
    run: Run, span: tuple[float, float] | None, out: Path, formats: Sequence[str], style: theme.Style = theme.SCREEN
) -> list[Path]:
    """Draw the run's election and take-over, or what was said in a span of seconds; returns the files."""
    if run.trace("wire", COLUMNS).is_empty():
        raise AnalysisError(f"{run.path}: there is nothing to draw: {run.why_empty('wire')}")
    with theme.applied(style):
        if span is None:
            figures = {module.NAME: module.draw(run) for module in (sequence_election, sequence_secretary)}
        else:
            figures = {"sequence": diagram.draw(run, _TITLE, moments.chosen(run, *span))}
        paths = theme.publish({name: figure for name, figure in figures.items() if figure is not None}, out, formats)
    if not paths:
        raise AnalysisError(f"{run.path}: wire.csv has neither an election nor a secretary; choose a span of time")
    return paths
