"""The charts of `eraft plot`, as images for a sweep's report."""

from __future__ import annotations

import base64
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from eraft_analysis.errors import AnalysisError, NothingToDrawError
from eraft_analysis.plots import charts, theme
from eraft_analysis.plots.charts.columns import against
from eraft_analysis.plots.charts.model import Chart
from eraft_analysis.plots.charts.view import view
from eraft_analysis.results.study import Study, load

#: Of each chart; they bound the size of the page.
_MOST_CASES = 4


@dataclass(frozen=True)
class Gallery:
    """The charts of a sweep."""

    charts: Sequence[Chart]
    #: Which charts and runs are left out, and why.
    notes: Sequence[str]

    @staticmethod
    def image(chart: Chart) -> str:
        """A chart as a data URL."""
        # A run's report does not need matplotlib, which is slow to import.
        from eraft_analysis.plots.charts import render

        with theme.applied(), tempfile.TemporaryDirectory() as directory:
            (path,) = theme.save(render.figure(chart, theme.SCREEN, theme.WIDTH), Path(directory, "chart"), ["svg"])
            return f"data:image/svg+xml;base64,{base64.b64encode(path.read_bytes()).decode()}"


def gallery(directory: Path, table: Study, has_scorecard: bool, opened: Study | None = None) -> Gallery:
    """The default charts of the runs, which may be `opened` already; if they give none, goodput from the table."""
    made: list[Chart] = []
    notes: list[str] = []
    try:
        note = cache(notes.append)
        whole = view((Study(opened.members, note) if opened else load(directory, warn=note)).sound())
        names = dict.fromkeys(["cost-goodput"] * has_scorecard + charts.defaults(whole))
    except AnalysisError as error:
        names, notes = {}, [str(error)]
    for name in names:
        try:
            made += charts.make(name, whole, skips_degenerate=True, limit=_MOST_CASES)
        except NothingToDrawError as error:
            notes.append(str(error))
        except AnalysisError as error:
            table.warn(f"{name} is left out: {error}")
            notes.append(f"{name}: {error}")
    x = "cost_usd" if has_scorecard else next(filter(table.scale, table.axes), None)
    if not made and x:
        by, panels, *_ = *sorted((axis for axis in table.axes if axis != x), key="policy".__ne__), None, None
        with suppress(NothingToDrawError):
            made.append(against(Study(table.members, notes.append), x, "goodput_per_s", by, panels))
    return Gallery(made, notes)
