"""`report`: one page on any mix of runs, sweeps and reproductions."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.report import document
from eraft_analysis.reproduce import claims
from eraft_analysis.results import evaluation
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.scope import Scope


def report(paths: Sequence[Path], out: Path | None, warn: Warn, scope: Scope | None = None) -> Path:
    """Write the page; returns its path, by default in the first directory."""
    sections: list[document.Section] = []
    for number, path in enumerate(paths, 1):
        if not (path / claims.FILE).exists():
            sections.append(document.section_of(path, number, warn, scope))
        elif scope:
            raise AnalysisError(f"{path}: the verdicts of a reproduction take no --from, --to, --warmup or --slo")
        else:
            sections.append(claims.ClaimsSection(path, number))
    # An evaluation has a report.html of its own, with the scoreboard.
    name = "runs.html" if (paths[0] / evaluation.FILE).exists() else document.FILE
    return document.write(sections, out or paths[0] / name)
