"""`sweep`: draws one column of a sweep's table against another."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Protocol

from matplotlib.figure import Figure

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.columns import against
from eraft_analysis.results import sweep_table
from eraft_analysis.results.loading import row_member
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.remarks import notable


class _Row(Protocol):
    @property
    def cells(self) -> Mapping[str, str]: ...


def draw_sweep(
    directory: Path,
    x: str,
    y: str,
    by: str,
    panels: str | None,
    formats: Sequence[str],
    warn: Warn,
    style: theme.Style = theme.SCREEN,
    width: float | None = None,
) -> list[Path]:
    """Write the chart `columns.against` next to the table, by default across both columns; returns the files."""
    study = load_table(directory, warn)
    if study is None:
        raise AnalysisError(f"{directory / sweep_table.FILE}: there is no complete run")
    for remark in notable(study.remarks):
        warn(f"remark: {remark}")
    chart = against(study, x, y, by, panels)
    with theme.applied(style), result_folder.draft(directory) as draft:
        paths = theme.save(render.figure(chart, style, width or style.double), draft / chart.name, formats)
    return [directory / path.name for path in paths]


def figure(results: Iterable[_Row], x: str, y: str, by: str, warn: Warn, panels: str | None = None) -> Figure:
    """The same figure of a study, or of any rows of a sweep's table; call it within `theme.applied()`."""
    study = Study([row_member(Path(), row.cells) for row in results], warn)
    return render.figure(against(study, x, y, by, panels), theme.SCREEN, theme.WIDTH)
