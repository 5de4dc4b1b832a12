"""Finds the runs in directories, and labels them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results import labels, sweep_table
from eraft_analysis.results.member import Member
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.run import Run


def open_members(paths: Sequence[Path], warn: Warn) -> list[Member]:
    """The runs of run directories and sweeps, labelled by what differs between them."""
    found = {run.path.resolve(): (run, cells) for path in paths for run, cells in _runs(path, warn)}
    if not found:
        raise AnalysisError(f"{', '.join(map(str, paths)) or 'no path'}: there is no run directory")
    runs = [run for run, _ in found.values()]
    axes, unnamed = labels.axes(runs, [sweep_table.swept(cells) for _, cells in found.values()])
    if unnamed:
        more = f" and {len(unnamed) - 5} more keys" if len(unnamed) > 5 else ""
        warn(f"runs are labelled by {', '.join(axes)}; their specs also differ in {', '.join(unnamed[:5])}{more}")
    names = [path.name for path in found]
    if len(set(names)) < len(names):
        names = [str(run.path) for run in runs]
    return [
        Member(run, names[index], {axis: values[index] for axis, values in axes.items()}, cells)
        for index, (run, cells) in enumerate(found.values())
    ]


def row_member(directory: Path, cells: Mapping[str, str]) -> Member:
    """A row of the table in a directory, labelled by the axes of the sweep."""
    axes = {axis: value for axis, value in sweep_table.swept(cells).items() if axis != "seed"}
    return Member(directory / cells["run"], cells["run"], axes, cells)


def table_rows(path: Path, warn: Warn, columns: Sequence[str] = sweep_table.COLUMNS) -> list[dict[str, str]]:
    """The rows of a table, with a warning if it exists and has none."""
    rows = sweep_table.read_rows(path, columns)
    if not rows and path.exists():
        warn(f"{path} has no rows: no run was complete")
    return rows


def _runs(path: Path, warn: Warn) -> Iterator[tuple[Run, dict[str, str]]]:
    """The runs of a directory, each with its row of the sweep."""
    if not (path / sweep_table.FILE).exists():
        if (path / "plan.json").exists():
            raise AnalysisError(f"{path}: the sweep has no sweep.csv yet; eraft sweep --plan {path} --gather writes it")
        yield Run(path, warn), {}
        return
    for row in table_rows(path / sweep_table.FILE, warn):
        if (path / row["run"] / "manifest.json").exists():
            yield Run(path / row["run"], warn), row
        else:
            warn(f"{row['run']} is left out: {'it could not be run' if row['verdict'] == 'error' else 'it is missing'}")
