"""E13: the most nodes with which a group meets the SLO."""

from __future__ import annotations

import math
from functools import partial
from typing import Any

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.design.question import value_of
from eraft_analysis.design.space import COUNT_KEYS
from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, gain, per_seed
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, PAPER, Claim, Experiment, Headline
from eraft_analysis.reproduce.runs import by_cluster, positive
from eraft_analysis.reproduce.searches import Axes
from eraft_analysis.reproduce.verdicts import NotComparableError, claimed
from eraft_analysis.results.statistics import SHARE
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.manifest import seconds

#: geo-raft and "the original Raft", which has no follower relays. Raft with them is the simpler design.
_SYSTEMS = {FAIR: ("geo-raft", "learners"), PAPER: ("geo-raft-paper", "raft-paper")}
_BASELINES = [raft for _, raft in _SYSTEMS.values()]
#: The share of operations that must succeed, since only they have a latency.
_SERVED = 0.99
#: Sizes are added until the largest that meets the SLO and the next are at most this far apart.
_PRECISION = 1.1


def meets_slo(row: Member) -> bool:
    """Whether nearly all operations succeeded, and the p95 of reads and that of writes are within the spec's SLO."""
    limits = {
        f"{kind}_p95_ms": 1000 * (seconds(value_of(dict(row.run.manifest.spec), f"slo.{kind}")) or math.inf)
        for kind in ("read", "write")
    }
    is_served = row.number("ok") >= _SERVED * positive(row, "operations")
    return is_served and all(row[name] != "" and row.number(name) <= limit for name, limit in limits.items())


def _largest(rows: Study) -> float:
    most = max((row.number("nodes") for row in rows if meets_slo(row)), default=0)
    # Otherwise that is a lower bound, which can still confirm the claim.
    if most == max(row.number("nodes") for row in rows) and rows.members[0]["system"] in _BASELINES:
        raise NotComparableError(f"{rows.members[0]['system']} met the SLO with the most nodes tried, {most:g}")
    if most == 0:
        raise NotComparableError(f"{rows.members[0]['system']} missed the SLO with the fewest nodes tried")
    return most


def _nodes(system: str) -> Measure:
    def measure(results: Study) -> dict[str, float]:
        rows = [row for row in by_cluster(results, "nodes") if row["system"] == system]
        if not rows:
            raise NotComparableError(f"no run with system={system}")
        return per_seed(Study(rows, results.warn), _largest)

    return measure


def _handicap(system: str, results: Study) -> str | None:
    """Whether the largest size met the SLO, or the first that missed it had a saturated secretary and an idle one."""
    runs = by_cluster(results, "nodes").where(system=system)
    most = max(row.number("nodes") for row in runs)
    if any(meets_slo(row) and row.number("nodes") == most for row in runs):
        return f"a run met the SLO with the most nodes tried, {most:g}"
    row = min((row for row in runs if not meets_slo(row)), key=lambda row: row.number("nodes"))
    traffic = row.run.trace("traffic", ["start_s", "node", "role", "nic_busy_ratio"])
    is_measured = pl.col("start_s").is_between(row.run.manifest.warmup_s, row.run.load_end, closed="left")
    busy = traffic.filter(is_measured, role="secretary").group_by("node").agg(pl.col("nic_busy_ratio").mean())
    idle = int((busy["nic_busy_ratio"] < 0.1).sum())
    if idle and (busy["nic_busy_ratio"] > 0.9).any():
        return f"with {row['nodes']} nodes, observers saturate some secretaries while {idle} of {len(busy)} are idle"
    return None


def more_sizes(results: Study, axes: Axes) -> Axes:
    """For each system and seed, a size between the largest that meets the SLO and the next, unless they are close."""
    found = {}
    for (system, _), runs in by_cluster(results, "nodes").split(["system", "seed"]).items():
        sizes = {int(row["nodes"]): row.verdict != "error" and meets_slo(row) for row in runs}
        low = max((size for size, meets in sizes.items() if meets), default=0)
        high = min((size for size in sizes if size > low), default=0)
        if low and high > _PRECISION * low:
            small, large = (axes["cluster"][f"{system}-{size}"] for size in (low, high))
            case, added = _between(small, large, (math.sqrt(low * high) - low) / (high - low))
            if low < low + added < high:
                found[f"{system}-{low + added}"] = case
    return {"cluster": found} if found else {}


def _between(small: dict[str, Any], large: dict[str, Any], share: float) -> tuple[dict[str, Any], int]:
    """A case with a share of the nodes that a larger one adds at each site, and how many nodes that is."""
    case, added = dict(large), 0
    for key in (key for key in COUNT_KEYS.values() if key in large):
        before = small.get(key, {})
        more = {site: round(share * (count - before.get(site, 0))) for site, count in large[key].items()}
        case[key] = {site: before.get(site, 0) + count for site, count in more.items()}
        added += sum(more.values())
    return case, added


def _draw(results: Study) -> Figure:
    runs = by_cluster(results, "nodes")
    shares = figures.curves(runs, "system", "nodes", figures.column("within_slo_ratio"), SHARE)
    egress = figures.curves(runs, "system", "nodes", figures.column("leader_egress_bytes_per_s", 8e-6))
    panels = [
        Panel("", "Nodes", label, curves, x_log=True, x_ticks=(5, 20, 100, 500, 2000))
        for label, curves in (("Share within the SLO", shares), ("Leader egress (Mbps)", egress))
    ]
    return figures.figure("E13: number of nodes", results, panels, "System")


EXPERIMENT = Experiment(
    id="E13",
    title="Number of nodes",
    claims=tuple(
        Claim(
            "most nodes within the SLO, geo-raft / Raft",
            "50",
            Comparison(
                _nodes(ours), _nodes(raft), gain, claimed(50), "nodes", partial(_handicap, ours), _nodes("relays")
            ),
            mode,
            ABSTRACT,
        )
        for mode, (ours, raft) in _SYSTEMS.items()
    ),
    draw=_draw,
    refine=more_sizes,
    headline=Headline(
        "50 times as many nodes",
        "BW-Raft's claim. Raft grows by learners (fair) or by voters (paper), geo-raft by "
        "observers and secretaries. Each limit is found to 10 %, or to one node per site.",
    ),
)
