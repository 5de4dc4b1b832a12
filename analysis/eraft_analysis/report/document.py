"""Writes sections as one HTML page."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Protocol

from eraft_analysis import result_folder
from eraft_analysis.report import page
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.sweeps import SweepSection
from eraft_analysis.results import evaluation
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope

FILE = "report.html"


class Section(Protocol):
    """A part of the page. Its template reads its other attributes."""

    template: str

    @property
    def title(self) -> str:
        """Its heading."""


def section_of(path: Path, number: int, warn: Warn, scope: Scope | None = None) -> Section:
    """The section on a sweep, an evaluation or a run."""
    if (path / "sweep.csv").exists() or (path / evaluation.FILE).exists():
        return SweepSection(path, number, warn, scope)
    return RunSection(Run(path, warn, scope), number)


def write(sections: Sequence[Section], path: Path) -> Path:
    """Write the page; returns its path."""
    runs = [section for section in sections if isinstance(section, RunSection)]
    if len(sections) == len(runs) == 1:
        runs[0].explain_spikes()
    text = page.render(title=_title(sections), sections=sections, runs=runs, beside=_side_by_side(runs))
    return result_folder.write(path, text)


def _title(sections: Sequence[Section]) -> str:
    first, *others = (section.title for section in sections)
    return first if not others else f"{first} and {others[0] if len(others) == 1 else f'{len(others)} more'}"


def _side_by_side(runs: Sequence[RunSection]) -> list[tuple[str, list[str]]]:
    """The main numbers of each run, those with the same name in a row."""
    values = [{figure.label: figure.value for figure in run.figures} for run in runs]
    labels = dict.fromkeys(label for figures in values for label in figures)
    return [(label, [figures.get(label, "-") for figures in values]) for label in labels]
