"""What the commands return. Each can also be opened from its directory."""

from __future__ import annotations

import os
import warnings
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import FigureBase

from eraft import _display
from eraft._process import execute_checked, flags
from eraft_analysis import api
from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.cells import ESCAPED

if TYPE_CHECKING:
    import pandas as pd


class Study(api.Study):
    """One run or many, with their metrics as data frames, their traces and their figures."""

    @property
    def path(self) -> Path:
        """The directory of a single run, or the one that contains all the runs."""
        return Path(os.path.commonpath([run.path for run in self.runs]))

    def plot(self, name: str, axes: Axes | Sequence[Axes] | None = None, **options: Any) -> FigureBase:
        """Draw a figure of `eraft plot`, onto your own axes if given. The options are those of `api.draw`."""
        return api.draw(self, name, axes, **options)

    def plotted(self, name: str, **options: Any) -> pl.DataFrame:
        """The values that a chart plots."""
        return api.values(self, name, **options)

    def explain(self, **options: object) -> str:
        """The output of `eraft explain` with these options; by default, for the run's slowest operation."""
        if len(self) > 1:
            raise AnalysisError(f"explain: found {len(self)} runs, expected one; select it with where()")
        reply = execute_checked("explain", [*flags(**options or {"slowest": True}), "--", str(self.path)])
        return reply.output

    def __repr__(self) -> str:
        return _display.Overview.of(self).as_text()

    def _repr_html_(self) -> str:
        return _display.Overview.of(self).as_html()


def load(*sources: str | os.PathLike[str] | pl.DataFrame | pd.DataFrame, **options: Any) -> Study:
    """Open runs, sweeps, evaluations and data frames of operations as one study, with the options of `api.load`."""
    paths = [Path(source).absolute() if isinstance(source, str | os.PathLike) else source for source in sources]
    for path in paths:
        if isinstance(path, Path) and (path / "designs.csv").exists():
            raise AnalysisError(f"{path}: expected a run or a sweep; open this with eraft.DesignSearch(path)")
    return Study(api.load(*paths, **options).members, warnings.warn)


class _Report:
    """A directory with a report. Everything is read at once, since a later command may replace the files."""

    def __init__(self, path: str | os.PathLike[str], figure: str) -> None:
        self.path = Path(path).absolute()
        #: The HTML report.
        self.report = self.path / "report.html"
        try:
            self._summary = (self.path / "summary.txt").read_text(encoding="utf-8")
        except OSError as error:
            raise AnalysisError(f"{path}: found no finished results: summary.txt: {error.strerror}") from None
        self._figure = (self.path / figure).read_bytes() if (self.path / figure).exists() else None

    def _table(self, name: str) -> pl.DataFrame:
        """Empty if the command had no rows to write."""
        if not (self.path / name).exists():
            return pl.DataFrame()
        header = pl.read_csv(self.path / name, n_rows=0, glob=False).columns
        # A label such as `1.10` is no number, and a column of unknown intervals is no text.
        types = {column: pl.String for column in header if column in ("policy", "other", "scenario", "suite")}
        numbers = {column: pl.Float64 for column in header if {"low", "high"} & set(column.split("_"))}
        rows = pl.read_csv(self.path / name, schema_overrides=types | numbers, infer_schema_length=None, glob=False)
        return rows.with_columns(pl.col(pl.String).str.replace(ESCAPED, "${1}"))

    def __repr__(self) -> str:
        return self._summary

    def _repr_html_(self) -> str:
        return _display.summary_as_html(self._summary, self._figure)


class Evaluation(_Report):
    """The tables of `eraft evaluate`, which docs/reference/benchmark.md describes."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        """Open the output directory."""
        super().__init__(path, "ranking.png")
        #: A row for each policy, best first.
        self.ranking = self._table("ranking.csv")
        #: A row for each run.
        self.scores = self._table("scores.csv")
        #: A row for each scenario and policy.
        self.scoreboard = self._table("scoreboard.csv")
        self.comparisons = self._table("comparisons.csv")
        self.penalties = self._table("penalties.csv")
        self.risks = self._table("risks.csv")
        self.curves = self._table("curves.csv")
        self.ablations = self._table("ablations.csv")
        file = self.path / "explanation.txt"
        #: Where your policies lost against the best built-in one, and why; empty without a policy of yours.
        self.explanation = file.read_text(encoding="utf-8") if file.exists() else ""

    @property
    def score(self) -> float:
        """The score of your policy; lower is better. For several policies, use `ranking`."""
        own = [row["score"] for row in self.ranking.to_dicts() if not row.get("built_in", True)]
        if len(own) != 1:
            raise AnalysisError(f"score: found {len(own)} policies of yours, expected one; see ranking")
        return float(own[0])


class DesignSearch(_Report):
    """The results of `eraft design`."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        """Open the output directory."""
        super().__init__(path, "frontier.png")
        #: A row for each design that was tried.
        self.designs = self._table("designs.csv")
        #: The spec of the best design, for `run` or `sweep`; None if no design meets the SLO.
        self.best = self.path / "best.yaml" if (self.path / "best.yaml").exists() else None


class FailedRunError(AnalysisError):
    """A run failed, or did not pass its checks. `result` has what was recorded."""

    def __init__(self, message: str, result: Study | Evaluation | DesignSearch | None = None) -> None:
        """The message is the command's."""
        super().__init__(message)
        self.result = result
