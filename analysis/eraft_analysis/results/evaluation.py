"""The runs of `eraft evaluate`, by the names that its scoreboard gives them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from eraft_analysis.results.sweep_table import read_rows

#: It has a row for each run that was scored.
FILE = "scores.csv"
#: The sweeps with those runs. Others are for the bounds and the ablations.
_SWEEPS = ("policy", "baselines")


def scored_runs(directory: Path, scores: Path | None = None) -> Iterator[tuple[dict[str, str], Path | None]]:
    """The `scenario`, `policy` and `seed` of each run, and its directory; a cached result has none.

    `scores` is the table, if that is not in the directory yet.
    """
    places = {
        row.get("case", ""): directory / sweep / row["run"]
        for sweep in reversed(_SWEEPS)
        for row in read_rows(directory / sweep / "sweep.csv")
    }
    for row in read_rows(scores or directory / FILE, ("scenario", "policy", "seed")):
        place = places.get(case_name(row["scenario"], row["policy"], int(row["seed"])))
        yield {name: row[name] for name in ("scenario", "policy", "seed")}, place if place and place.is_dir() else None


def case_name(scenario: str, policy: str, seed: int) -> str:
    """The name of a run in its sweep."""
    return f"{scenario} {policy} seed {seed}"
