"""The Python API: load runs and sweeps into data frames, and draw built-in figures onto your own axes.

docs/guides/plots.md describes it, and analysis/examples/study.ipynb uses it.
"""

from __future__ import annotations

import os
import shutil
import tempfile
import warnings
import weakref
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import FigureBase

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.command import import_frame
from eraft_analysis.importing.options import Options
from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.charts import CHARTS, check_options, make
from eraft_analysis.plots.charts.model import Chart
from eraft_analysis.plots.charts.render import draw_onto, figure
from eraft_analysis.plots.charts.view import view
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.results import study as studies
from eraft_analysis.results.study import Study
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.scope import Duration, Limits, Scope

if TYPE_CHECKING:
    from contextlib import AbstractContextManager

    import pandas as pd

__all__ = ["AnalysisError", "Study", "draw", "load", "style", "to_pandas", "values"]


def load(
    *sources: str | os.PathLike[str] | pl.DataFrame | pd.DataFrame,
    warn: Warn = warnings.warn,
    from_: Duration | None = None,
    to: Duration | None = None,
    warmup: Duration | None = None,
    slo: Limits = (),
    **options: Any,
) -> Study:
    """Open run directories, sweeps, evaluations and data frames of operations as one study.

    `from_`, `to`, `warmup` and `slo` are the options of `eraft plot`. A data frame is read as by `eraft import --kind
    operations`, with its `options`, such as `latency_unit="us"`. Raises AnalysisError.
    """
    scope, how = Scope.parse(from_, to, warmup, slo), Options.from_keywords(options)
    frames = [index for index, source in enumerate(sources) if not isinstance(source, str | os.PathLike)]
    if options and not frames:
        raise AnalysisError(f"{next(iter(options))}: applies only to a data frame")
    paths: list[list[Any]] = [[source] for source in sources]
    folders: dict[Path, Path] = {}
    with ExitStack() as on_error:
        for number, index in enumerate(frames, 1):
            folder = Path(tempfile.mkdtemp(prefix="eraft-"))
            on_error.callback(shutil.rmtree, folder)
            out = folder / (f"frame {number}" if len(frames) > 1 else "frame")
            paths[index] = import_frame(sources[index], out, how, warn)
            folders |= dict.fromkeys(paths[index], folder)
        study = studies.load(*(path for own in paths for path in own), warn=warn, scope=scope)
        on_error.pop_all()
    # A frame's run directory lasts as long as its run.
    for run in study.runs:
        if run.path in folders:
            weakref.finalize(run, _remove_run, run.path, folders[run.path])
    return study


def _remove_run(run: Path, folder: Path) -> None:
    """The last run of a frame takes their folder with it."""
    shutil.rmtree(run, ignore_errors=True)
    if not any(folder.rglob("manifest.json")):
        shutil.rmtree(folder, ignore_errors=True)


def draw(
    study: Study,
    name: str,
    axes: Axes | Sequence[Axes] | None = None,
    *,
    panel: str | None = None,
    by: str | None = None,
    x: str | None = None,
    at: str | None = None,
    baseline: str | None = None,
    span: str | None = None,
) -> FigureBase:
    """Draw a built-in figure onto one Axes per panel, or onto a new figure; returns the figure.

    `panel` selects one panel by its title. The other options are those of `eraft plot`. A diagnostic figure of a
    single run replaces its one Axes with a subfigure. Raises AnalysisError, with the reason, if it would be empty.
    """
    places = [] if axes is None else list(np.ravel(np.array(axes, dtype=object)))
    if name in FIGURES:
        if len(study) > 1 or len(places) > 1 or any((panel, by, x, at, baseline, span)):
            raise AnalysisError(f"{name} takes a single run, at most one Axes, and no options")
        return _diagnostic(study, name, places[0] if places else None)
    chart = _chart(study, name, panel, by, x, at, baseline, span)
    if not places:
        with theme.applied(*theme.current()):
            return figure(chart, *theme.current())
    if len(places) != len(chart.panels):
        titles = ", ".join(repr(one.title) for one in chart.panels)
        raise AnalysisError(f"{name}: found {len(places)} Axes, expected one for each of {titles}, or panel=")
    draw_onto(chart, places)
    return places[0].figure


def values(
    study: Study,
    name: str,
    *,
    panel: str | None = None,
    by: str | None = None,
    x: str | None = None,
    at: str | None = None,
    baseline: str | None = None,
    span: str | None = None,
    guides: bool = False,
) -> pl.DataFrame:
    """The values that a chart plots, as in its CSV file; with `guides`, also every offered load, SLO and warm-up."""
    return _chart(study, name, panel, by, x, at, baseline, span).values(guides)


def style(name: str, column: str = "double") -> AbstractContextManager[None]:
    """A context in which matplotlib has the fonts and sizes of `acm`, `ieee` or `slides`.

    In it, a new figure of `draw` is as wide as a `single` or `double` column.
    """
    if column not in ("single", "double"):
        raise AnalysisError(f"found no column width {column}, expected single or double")
    chosen = theme.named(name)
    return theme.styled(chosen, chosen.single if column == "single" else chosen.double)


def to_pandas(rows: pl.DataFrame) -> pd.DataFrame:
    """Convert a frame, keeping nullable integers and the order of an axis's names. It needs pandas, but no pyarrow."""
    import pandas as pd

    def converted(column: pl.Series) -> object:
        if isinstance(column.dtype, pl.Enum):
            return pd.Categorical(column.to_list(), column.dtype.categories.to_list(), ordered=True)
        if column.dtype.is_float():
            return column.to_numpy()
        if column.dtype.is_integer():
            return pd.arrays.IntegerArray(column.fill_null(0).to_numpy().copy(), column.is_null().to_numpy().copy())
        return pd.array(column.to_list(), "boolean" if column.dtype == pl.Boolean else "string")

    return pd.DataFrame({column.name: converted(column) for column in rows})


def _chart(
    study: Study,
    name: str,
    panel: str | None,
    by: str | None,
    x: str | None,
    at: str | None,
    baseline: str | None,
    span: str | None,
) -> Chart:
    if name not in CHARTS:
        raise AnalysisError(f"found no chart {name}, expected one of {', '.join(CHARTS)}")
    check_options([name], baseline, span)
    whole = view(study.sound(), by, x, at, baseline, span)
    chart, *others = make(name, whole)
    if others:
        raise AnalysisError(f"{name} has {len(others) + 1} cases, such as {chart.context}: select one with where()")
    # A data frame or a paper's figure does not say that it shows one of several loads.
    if at is None and whole.x and whole.at and (shown := whole.condition(whole.x, whole.at)) in chart.context:
        study.warn(f"{name} shows only {shown}; choose with at=")
    return chart if panel is None else chart.only(panel)


def _diagnostic(study: Study, name: str, place: Axes | None) -> FigureBase:
    with theme.applied(*theme.current()):
        # First on its own, so that the user's axes survive an error.
        made = FIGURES[name](study.runs[0])
        reason = "the run did not record it" if made is None else frame.why_empty(made)
        if made is None or reason is not None:
            raise AnalysisError(f"{name}: {reason}")
        if place is None:
            return made
        with frame.in_place_of(place):
            return FIGURES[name](study.runs[0]) or made
