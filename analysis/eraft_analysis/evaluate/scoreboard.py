"""The scoreboard: a row per scenario and policy, with intervals that are paired by seed."""

from __future__ import annotations

import csv
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import fmean
from typing import Any, Literal

from eraft_analysis.evaluate.entrants import Entrant, rivals_among
from eraft_analysis.evaluate.measures import Result
from eraft_analysis.evaluate.runner import Results
from eraft_analysis.evaluate.score import meets_slo
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.traces.cells import escaped


@dataclass(frozen=True)
class Row:
    """A row of `scoreboard.csv`. Metrics are means over seeds; one seed gives no interval."""

    scenario: str
    policy: str
    cost_usd: float
    bound_usd: float
    #: With every seed. A mean could hide a bad run, and the bound holds run by run.
    meets_slo: bool
    within_slo_ratio: float
    worst_within_slo_ratio: float
    unavailable_s: float
    no_spare_voter_s: float
    churn_per_h: float
    gap_to_bound: float
    #: The cheapest baseline that meets the SLO, else the one with the highest share within it.
    best_baseline: str
    cost_difference_usd: float
    cost_difference_low_usd: float | None
    cost_difference_high_usd: float | None
    within_slo_difference: float
    within_slo_difference_low: float | None
    within_slo_difference_high: float | None
    #: It meets the SLO, and is significantly cheaper than every other baseline that does; false for a lone baseline.
    beats_baselines: bool
    seeds: int
    suite: str


def rows(suite: Suite, entrants: Sequence[Entrant], results: Results, bounds: Mapping[str, float]) -> list[Row]:
    """Score every policy in every scenario."""
    table = []
    for name in (scenario.name for scenario in suite.scenarios):
        runs = {entrant.name: results[name, entrant.name] for entrant in entrants}
        cost = {policy: fmean(run["cost_usd"] for run in each) for policy, each in runs.items()}
        shares = {policy: [run["within_slo_ratio"] for run in each] for policy, each in runs.items()}
        meeting = [policy for policy in runs if all(meets_slo(run, suite.slo_share) for run in runs[policy])]
        baselines = rivals_among(entrants)
        rivals = [policy for policy in baselines if policy in meeting]
        best = min(rivals, key=cost.__getitem__) if rivals else max(baselines, key=lambda each: fmean(shares[each]))
        for policy, own in runs.items():
            dearer, better = _paired(own, runs[best], "cost_usd"), _paired(own, runs[best], "within_slo_ratio")
            highs = [_paired(own, runs[rival], "cost_usd").high for rival in rivals if rival != policy]
            is_cheapest = all(high is not None and high < 0 for high in highs)
            table.append(
                Row(
                    name,
                    policy,
                    cost[policy],
                    bounds[name],
                    policy in meeting,
                    fmean(shares[policy]),
                    min(shares[policy]),
                    fmean(run["unavailable_s"] for run in own),
                    fmean(run["no_spare_voter_s"] for run in own),
                    fmean(run["churn_per_h"] for run in own),
                    cost[policy] / bounds[name] - 1,
                    best,
                    *(dearer.mean, dearer.low, dearer.high),
                    *(better.mean, better.low, better.high),
                    policy in meeting and is_cheapest and baselines != [policy],
                    len(own),
                    suite.version,
                )
            )
    return table


def _paired(own: Sequence[Result], other: Sequence[Result], key: Literal["cost_usd", "within_slo_ratio"]) -> Interval:
    return interval([a[key] - b[key] for a, b in zip(own, other, strict=True)])


def write_csv(path: Path, table: Sequence[Any]) -> None:
    """Write dataclasses as rows."""

    def cell(value: object) -> object:
        if isinstance(value, str):
            return escaped(value)
        return str(value).lower() if isinstance(value, bool) else f"{value:.6f}" if isinstance(value, float) else value

    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(asdict(table[0]))
        writer.writerows([cell(value) for value in asdict(row).values()] for row in table)


COLUMNS = (
    "policy",
    "meets SLO",
    "cost, USD",
    "over bound",
    "minus best baseline, USD",
    "in SLO",
    "worst seed",
    "unavailable, s",
    "no spare, s",
    "churn/h",
)


def cells(row: Row) -> list[str]:
    """A row as text, under `COLUMNS`."""
    difference = f"{row.cost_difference_usd:+.3f}"
    if row.cost_difference_high_usd is not None:
        difference += f" ± {row.cost_difference_high_usd - row.cost_difference_usd:.3f}"
    return [
        row.policy,
        "yes" if row.meets_slo else "no",
        f"{row.cost_usd:.3f}",
        f"{row.gap_to_bound:+.1%}",
        "best baseline" if row.policy == row.best_baseline else difference,
        f"{row.within_slo_ratio:.2%}",
        f"{row.worst_within_slo_ratio:.2%}",
        f"{row.unavailable_s:.0f}",
        f"{row.no_spare_voter_s:.0f}",
        f"{row.churn_per_h:.1f}",
    ]
