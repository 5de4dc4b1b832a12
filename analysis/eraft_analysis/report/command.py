"""`report`: writes the page."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.report import page
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.sweeps import SweepSection
from eraft_analysis.reproduce import claims
from eraft_analysis.reproduce.claims import ClaimsSection
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.run import Run


def report(paths: Sequence[Path], out: Path | None, warn: Warn) -> Path:
    """Write one page on runs and sweeps; returns its path, by default `report.html` in the first of them."""
    sections = [section for number, path in enumerate(paths, 1) for section in _sections(path, number, warn)]
    runs = [section for section in sections if isinstance(section, RunSection)]
    if len(sections) == len(runs) == 1:
        runs[0].explain_spikes()
    text = page.render(title=_title(sections), sections=sections, runs=runs, beside=_beside(runs))
    place = out or paths[0] / "report.html"
    try:
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(text, encoding="utf-8")
    except OSError as error:
        raise AnalysisError(f"{place}: cannot be written: {error.strerror}") from error
    return place


def _title(sections: Sequence[RunSection | SweepSection | ClaimsSection]) -> str:
    first, *others = (section.title for section in sections)
    return first if not others else f"{first} and {others[0] if len(others) == 1 else f'{len(others)} more'}"


def _beside(runs: Sequence[RunSection]) -> list[tuple[str, list[str]]]:
    """The main numbers of each run, those with the same name in a row."""
    values = [{figure.label: figure.value for figure in run.figures} for run in runs]
    labels = dict.fromkeys(label for told in values for label in told)
    return [(label, [told.get(label, "-") for told in values]) for label in labels]


def _sections(path: Path, number: int, warn: Warn) -> Iterator[RunSection | SweepSection | ClaimsSection]:
    """What a directory holds: a reproduction, a sweep or a run."""
    if (path / claims.FILE).exists():
        yield ClaimsSection(path, number)
    elif (path / "sweep.csv").exists():
        yield SweepSection(path, number, warn)
    else:
        yield RunSection(Run(path, warn), number)
