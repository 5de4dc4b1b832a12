"""Goodput and cost, from steady runs of several designs at several offered rates."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from eraft_analysis.load import read_trace
from eraft_analysis.reproduce.comparison import Measure, per_seed
from eraft_analysis.reproduce.reference import BUDGET_USD_PER_HOUR, SERVED, SLO_MS, SPOT_PRICE_RATIO
from eraft_analysis.reproduce.results import Results, RunRow
from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.schema import SCHEMAS


@dataclass(frozen=True)
class Bill:
    """The cost of a steady state, in USD per hour."""

    on_demand: float
    spot: float
    transfer: float
    disks: float = 0.0


@dataclass(frozen=True)
class Prices:
    """How a bill is added up. No run depends on its prices, so one run gives the bill for any of them."""

    has_transfer: bool = True
    spot_ratio: float = SPOT_PRICE_RATIO

    def instances(self, bill: Bill) -> float:
        """What the instances cost."""
        return bill.on_demand + bill.spot * self.spot_ratio / SPOT_PRICE_RATIO

    def total(self, bill: Bill) -> float:
        """What everything costs; without `has_transfer`, the instances alone."""
        return self.instances(bill) + (bill.transfer + bill.disks if self.has_transfer else 0)


REFERENCE, INSTANCES_ONLY = Prices(), Prices(has_transfer=False)


def meets_slo(row: RunRow, slo_ms: float = SLO_MS) -> bool:
    """Whether nearly all operations succeeded, and the p95 of reads and that of writes are within the SLO."""
    if row.number("ok") < SERVED * row.positive("operations"):
        return False
    return all(row[name] != "" and row.number(name) <= slo_ms for name in ("read_p95_ms", "write_p95_ms"))


def bill(row: RunRow) -> Bill:
    """The hourly cost after the warm-up, without the minimum charge and the initial state transfer."""
    return _bill(row.directory / row["run"], row.positive("measured_s"))


@cache
def _bill(path: Path, measured: float) -> Bill:
    # Not through `Run`, which parses the spec: there are a thousand runs.
    def read(name: str, columns: list[str]) -> list[dict[str, Any]]:
        return read_trace(path / SCHEMAS[name].file, SCHEMAS[name], lambda _: None, columns).to_dicts()

    lines = read("cost", ["kind", "market", "billed_s", "cost_usd"])
    windows = read("traffic", ["start_s", "wan_bytes_out", "wan_request_bytes"])
    if not lines or not windows:
        raise NotComparableError(f"{path.name} has no bill or no traffic")
    on_demand, spot = (
        sum(3600 * line["cost_usd"] / line["billed_s"] for line in lines if line["market"] == name and line["billed_s"])
        for name in ("on-demand", "spot")
    )
    warmup = json.loads((path / "manifest.json").read_bytes())["summary"]["warmup_s"]
    sent = [(window["start_s"], window["wan_bytes_out"] + (window["wan_request_bytes"] or 0)) for window in windows]
    steady = sum(count for start, count in sent if warmup <= start < warmup + measured)
    share = steady / max(sum(count for _, count in sent), 1)
    disks = sum(3600 * line["cost_usd"] / line["billed_s"] for line in lines if line["kind"] == "disk")
    transfer = sum(line["cost_usd"] for line in lines if line["kind"] == "transfer")
    return Bill(on_demand, spot, transfer * share * 3600 / measured, disks)


def designs(results: Results, names: Sequence[str]) -> Results:
    """The runs of the designs with these names, in any size: `learners` selects `learners-2` and `learners-3`."""
    rows = [row for row in results if _name(row) in names]
    if missing := set(names) - {_name(row) for row in rows}:
        raise NotComparableError(f"no run with design={min(missing)}")
    return Results(results.directory, rows)


def _name(row: RunRow) -> str:
    return row["design"].rstrip("0123456789").removesuffix("-")


def goodput(
    names: Sequence[str], slo_ms: float = SLO_MS, budget: float = BUDGET_USD_PER_HOUR, prices: Prices = REFERENCE
) -> Measure:
    """The highest offered rate at which one of these designs meets the SLO within the budget."""

    def best(rows: Results) -> float:
        return max(_goodput(rows.where(design=name), slo_ms, budget, prices) for name in rows.values("design"))

    return lambda results: per_seed(designs(results, names), best)


def _goodput(ladder: Results, slo_ms: float, budget: float, prices: Prices) -> float:
    rate, cost = 0.0, None
    for row in sorted(ladder, key=lambda row: row.number("rate")):
        if not meets_slo(row, slo_ms):
            continue
        if cost is None:
            cost = prices.total(replace(bill(row), transfer=0.0))
        if cost > budget:
            return 0.0
        next_rate, next_cost = row.number("rate"), prices.total(bill(row))
        if next_cost > budget:
            # The budget runs out between two rates that meet the SLO, and transfer is linear in the rate.
            return rate + (next_rate - rate) * (budget - cost) / (next_cost - cost)
        rate, cost = next_rate, next_cost
    if rate == max(row.number("rate") for row in ladder):
        raise NotComparableError(f"{ladder.rows[0]['design']} served the highest rate tried, {rate:g}/s")
    return rate


def cheapest(rows: Results, prices: Prices = REFERENCE) -> float:
    """The lowest hourly cost among the runs that meet the SLO; raises NotComparableError when none does."""
    costs = [prices.total(bill(row)) for row in rows if meets_slo(row)]
    if not costs:
        raise NotComparableError(
            f"none of {', '.join(rows.values('design'))} meets the SLO at {rows.rows[0]['rate']}/s"
        )
    return min(costs)
