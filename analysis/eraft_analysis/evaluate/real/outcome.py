"""The score, decisions and remarks of one run of a form."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from eraft_analysis.evaluate.measures import Result, failures
from eraft_analysis.evaluate.score import Bound, scores
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.program.specs import mean_between
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.remarks import RunRemark, from_manifest, notable


@dataclass(frozen=True)
class Outcome:
    """One run. The score and its parts are USD per hour."""

    directory: Path
    cost: float
    penalty: float
    risk: float
    #: Each action's time, and its kind, target and outcome.
    decisions: Sequence[tuple[float, str]] = ()
    #: The zones of the voters that are up at the end.
    voters: str = ""
    remarks: Sequence[RunRemark] = ()
    failures: Sequence[str] = ()

    @property
    def score(self) -> float | None:
        """None if a check or the policy failed. The suite's divisor is no bound when instances boot in seconds."""
        return None if self.failures else self.cost + self.penalty + self.risk

    @staticmethod
    def read(directory: Path, result: Result, suite: Suite) -> Outcome:
        """Score a run with the suite's penalty and failure model."""
        manifest = json.loads((directory / "manifest.json").read_text(encoding="utf-8"))
        summary, hours = manifest["summary"], result["measured_s"] / 3600
        (parts,) = scores({("", ""): [result]}, {"": [Bound(1, 0)]}, [0], suite.penalty_usd_per_hour, suite.failures)
        return Outcome(
            directory,
            prorated_usd_per_hour(directory, summary["load_s"]),
            parts.penalty_usd / hours,
            parts.risk_usd / hours,
            [
                (float(row["at_s"]), f"{row['action']} {row['target']} ({row['outcome']})")
                for row in table(directory / "actions.csv")
            ],
            " ".join(zone or site for site, zone in result["placements"][-1][2]),
            notable(from_manifest(manifest)),
            failures(result),
        )


def prorated_usd_per_hour(directory: Path, seconds: float) -> float:
    """The bill of a run of this length, with instances and disks charged for just the time that they existed.

    By the provider's rules, every launch would cost as much as a whole run, and every revoked instance nothing.
    """
    prices: dict[tuple[str, ...], list[tuple[float, float]]] = {}
    for row in table(directory / "prices.csv"):
        pool = row["site"], row["zone"], row["instance"], row["market"]
        prices.setdefault(pool, []).append((float(row["at_s"]), float(row["price_per_hour_usd"])))
    usd, lifetimes = 0.0, {}
    for line in table(directory / "cost.csv"):
        if line["kind"] == "instance":
            start, end = (min(float(line[key] or 0), seconds) for key in ("start_s", "end_s"))
            lifetimes[line["item"]] = lifetime = end - start if line["start_s"] else 0.0
            if lifetime:
                steps = prices[line["site"], line["zone"], line["detail"], line["market"]]
                usd += mean_between(steps, start, end) * lifetime / 3600
        elif cost := float(line["cost_usd"]):
            usd += cost * (lifetimes[line["item"]] / float(line["billed_s"]) if line["kind"] == "disk" else 1)
    return usd * 3600 / seconds
