"""Finds the runs in directories, and labels them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.results import evaluation, labels, sweep_table
from eraft_analysis.results.member import Member
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope


def open_members(paths: Sequence[Path], warn: Warn, scope: Scope | None = None) -> list[Member]:
    """The runs of run directories, sweeps and evaluations, labelled by what differs between them."""
    places = {place.resolve(): (place, cells) for path in paths for place, cells in _runs(path, warn)}
    if not places:
        raise AnalysisError(f"{', '.join(map(str, paths)) or 'no path'}: there is no run directory")
    warn_once = cache(warn)
    found = {key: (Run(place, warn_once, scope), cells) for key, (place, cells) in places.items()}
    runs = [run for run, _ in found.values()]
    scored = _scored(list(found))
    if scored is not None:
        return [
            Member(run, key.name, names, cells)
            for (key, (run, cells)), names in zip(found.items(), scored, strict=True)
        ]
    axes, unnamed = labels.axes(runs, [sweep_table.swept(cells) for _, cells in found.values()])
    # An imported run has no spec to differ from.
    if unnamed and not any(run.manifest.is_imported for run in runs):
        more = f" and {len(unnamed) - 5} more keys" if len(unnamed) > 5 else ""
        warn(f"runs are labelled by {', '.join(axes)}; their specs also differ in {', '.join(unnamed[:5])}{more}")
    titles = [path.name for path in found]
    if len(set(titles)) < len(titles):
        titles = [str(run.path) for run in runs]
    return [
        Member(run, titles[index], {axis: values[index] for axis, values in axes.items()}, cells)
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
    for row in rows:
        # Before format 3, a run without a bill had a cost of 0.
        if re.fullmatch(r"0(\.0*)?", row.get("cost_usd", "")):
            row["cost_usd"] = ""
    return rows


def _scored(places: Sequence[Path]) -> list[dict[str, str]] | None:
    """The scenario and the policy of each run, if all are of one evaluation."""
    directory, *others = {place.parent.parent for place in places}
    if others or not (directory / evaluation.FILE).exists():
        return None
    known = {place: names for names, place in evaluation.scored_runs(directory)}
    if not all(place in known for place in places):
        return None
    return [{axis: known[place][axis] for axis in ("scenario", "policy")} for place in places]


def _runs(path: Path, warn: Warn) -> Iterator[tuple[Path, dict[str, str]]]:
    """The run directories in a directory, each with its row of the sweep."""
    if (path / evaluation.FILE).exists():
        scored = list(evaluation.scored_runs(path))
        yield from ((place, {}) for _, place in scored if place)
        if cached := [names["policy"] for names, place in scored if place is None]:
            policies = ", ".join(dict.fromkeys(cached))
            warn(f"{path}: {len(cached)} runs of {policies} were cached and have no traces; see evaluate --fresh")
    elif (path / sweep_table.FILE).exists():
        for row in table_rows(path / sweep_table.FILE, warn):
            if (path / row["run"] / "manifest.json").exists():
                yield path / row["run"], row
            else:
                reason = "it could not be run" if row["verdict"] == "error" else "it is missing"
                warn(f"{row['run']} is left out: {reason}")
    elif (path / "plan.json").exists():
        raise AnalysisError(f"{path}: the sweep has no sweep.csv yet; eraft sweep --plan {path} --gather writes it")
    else:
        yield path, {}
