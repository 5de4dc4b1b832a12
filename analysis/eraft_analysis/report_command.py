"""`report`: one page on any mix of runs, sweeps and reproductions."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from eraft_analysis.report import document
from eraft_analysis.reproduce import claims
from eraft_analysis.traces.load import Warn


def report(paths: Sequence[Path], out: Path | None, warn: Warn) -> Path:
    """Write the page; returns its path, by default `report.html` in the first directory."""
    sections = [
        claims.ClaimsSection(path, number) if (path / claims.FILE).exists() else document.section_of(path, number, warn)
        for number, path in enumerate(paths, 1)
    ]
    return document.write(sections, out or paths[0] / document.FILE)
