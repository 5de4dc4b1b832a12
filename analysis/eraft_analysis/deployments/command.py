"""`eraft reproduce --deployments`: runs the bundled specs, and prints published, simulated and the error."""

from __future__ import annotations

import csv
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.deployments import figure
from eraft_analysis.deployments.comparison import TOLERANCE, Comparison, compare, published
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.program.process import run_to_end
from eraft_analysis.traces.run import Run

_COLUMNS = ("deployment", "sites", "operations", "statistic", "published_ms", "simulated_ms", "error_percent")
_TEXT_COLUMNS = 4


def validate(
    program: str, specs: Path, names: Sequence[str], out: Path, formats: Sequence[str], style: theme.Style
) -> None:
    """Compare the named deployments, or all, and write `deployments.csv` and the figure to `out`."""
    tables = published()
    if unknown := [name for name in names if name not in tables]:
        raise AnalysisError(f"{unknown[0]!r} is not a deployment; expected one of {', '.join(tables)}")
    try:
        out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise AnalysisError(f"cannot create {out}: {error.strerror}") from error
    comparisons: list[Comparison] = []
    for name in dict.fromkeys(names) or tables:
        print(f"running {name}", file=sys.stderr)
        with tempfile.TemporaryDirectory() as work:
            comparisons += compare(tables[name], _simulate(program, specs / f"{name}.yaml", Path(work)))
    print(as_text(comparisons))
    with result_folder.draft(out) as draft, theme.applied(style):
        table = draft / "deployments.csv"
        with table.open("w", encoding="utf-8", newline="") as file:
            csv.writer(file, lineterminator="\n").writerows([_COLUMNS, *map(_cells, comparisons)])
        paths = [table, *theme.save(figure.draw(comparisons), draft / "deployments", formats)]
    print(*(out / path.name for path in paths), sep="\n")


def as_text(comparisons: Sequence[Comparison]) -> str:
    """An aligned table in which misses are marked, and how many values agree."""
    rows = [_COLUMNS, *map(_cells, comparisons)]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    marks = ["", *("" if one.agrees else "  miss" for one in comparisons)]
    lines = [
        "  ".join(
            cell.ljust(width) if number < _TEXT_COLUMNS else cell.rjust(width)
            for number, (cell, width) in enumerate(zip(row, widths, strict=True))
        )
        + mark
        for row, mark in zip(rows, marks, strict=True)
    ]
    lines.append("")
    for is_tail, what in ((False, "means and medians"), (True, "p95 and p99 values")):
        if agreed := [one.agrees for one in comparisons if one.published.is_tail == is_tail]:
            lines.append(f"{sum(agreed)} of {len(agreed)} {what} are within {100 * TOLERANCE:g} %")
    return "\n".join(lines)


def _cells(comparison: Comparison) -> tuple[str, ...]:
    value = comparison.published
    names = (value.deployment, " ".join(value.sites), " ".join(value.operations), value.statistic)
    return (*names, f"{value.milliseconds:.1f}", f"{comparison.simulated_ms:.1f}", f"{100 * comparison.error:.1f}")


def _simulate(program: str, spec: Path, work: Path) -> Run:
    with (work / "log").open("w+", encoding="utf-8") as log:
        if run_to_end([program, "run", str(spec), f"--out={work / 'run'}"], log, log):
            log.seek(0)
            raise AnalysisError(f"the run of {spec} failed:\n{log.read().strip()}")
    return Run(work / "run")
