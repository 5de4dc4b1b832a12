"""The published values, and the same statistics of simulated runs. Each spec names the source of its values."""

from __future__ import annotations

import csv
import math
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

import polars as pl

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.run import Run

#: An error of at most this ratio counts as agreement.
TOLERANCE = 0.05
_POOLED = "all"


@dataclass(frozen=True)
class Published:
    """One latency from a paper."""

    deployment: str
    #: The statistic is averaged over these sites. `all` pools the operations of every site instead.
    sites: tuple[str, ...]
    #: `read`, `write`, or both for a client that does one after the other, whose statistics are then added.
    operations: tuple[str, ...]
    #: `mean`, or a percentile such as `p99`.
    statistic: str
    milliseconds: float

    @property
    def is_tail(self) -> bool:
        """Whether it is neither a mean nor a median."""
        return self.statistic not in ("mean", "p50")


@dataclass(frozen=True)
class Comparison:
    """A published latency and its simulated counterpart."""

    published: Published
    simulated_ms: float

    @property
    def error(self) -> float:
        """Relative to the published value; negative if the simulation is faster."""
        return self.simulated_ms / self.published.milliseconds - 1

    @property
    def agrees(self) -> bool:
        """Whether the error is within the tolerance."""
        return abs(self.error) <= TOLERANCE


def published() -> dict[str, list[Published]]:
    """The values of each deployment, oldest deployment first."""
    tables: dict[str, list[Published]] = {}
    with Path(__file__).with_name("published.csv").open(encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            sites, operations = tuple(row["sites"].split()), tuple(row["operations"].split())
            value = Published(row["deployment"], sites, operations, row["statistic"], float(row["published_ms"]))
            tables.setdefault(value.deployment, []).append(value)
    return tables


def compare(values: list[Published], run: Run) -> list[Comparison]:
    """Uses the run's successful operations after the warm-up, which must be all of them and not a sample."""
    if run.is_sampled:
        raise AnalysisError(f"{run.path} is sampled or weighted; expected a run that simulates every operation")
    rows = run.counted_operations(["site", "operation", "outcome", "latency_ms"]).filter(pl.col("outcome") == "ok")

    def statistic(site: str, operation: str, name: str) -> float:
        at_site = pl.lit(value=True) if site == _POOLED else pl.col("site") == site
        of_kind = (pl.col("operation") == "read") == (operation == "read")
        latencies: list[float] = rows.filter(at_site & of_kind)["latency_ms"].sort().to_list()
        if not latencies:
            raise AnalysisError(f"{run.path} has no successful {operation} at {site}")
        return fmean(latencies) if name == "mean" else latencies[math.ceil(int(name[1:]) * len(latencies) / 100) - 1]

    def simulated(value: Published) -> float:
        return fmean(sum(statistic(site, kind, value.statistic) for kind in value.operations) for site in value.sites)

    return [Comparison(value, simulated(value)) for value in values]
