"""What the search keeps of a run. It is plain JSON, so that it can be cached."""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from eraft_analysis.evaluate.measures import table
from eraft_analysis.run import ALL, READS

_ROLES = {"voter": "voters", "learner": "learners", "secretary": "secretaries", "observer": "observers"}
TRANSFERS = BETWEEN_SITES, BETWEEN_ZONES = ("transfer between sites", "transfer between zones")
#: The items of a bill.
ITEMS = (*_ROLES.values(), "disks", *TRANSFERS)


@dataclass(frozen=True)
class Outcome:
    """One run. All but the bill is measured after the warm-up."""

    #: Why there is no result.
    error: str = ""
    #: Whether a safety check failed, which is a bug in eraft.
    is_violation: bool = False
    #: The directory, if it was kept.
    run: str = ""
    seconds: float = 0
    #: The summary's lines for each site and kind of operation.
    operations: list[dict[str, Any]] = field(default_factory=list)
    #: USD per day by item.
    bill: dict[str, float] = field(default_factory=dict)
    #: The same for the transfer after the warm-up.
    steady_transfer: dict[str, float] = field(default_factory=dict)
    #: The highest mean busy ratio of a NIC, and its node.
    nic: tuple[float, str] = (0, "")
    #: The highest mean busy ratio of a CPU, by instance type.
    cpu: dict[str, float] = field(default_factory=dict)
    revocations: int = 0
    injected_faults: int = 0
    remarks: list[str] = field(default_factory=list)

    def worst(self, count: str = "good") -> tuple[float, str]:
        """The lowest share of `good` or `ok` operations of any site and kind, and which those are."""
        shares = (
            (line[count] / line["offered"], f"{line['operation']}s from {line['site']}") for line in self.operations
        )
        return min(shares, default=(0, "operations"))

    def share(self, count: str) -> float:
        """The share of `good` or `ok` among all operations."""
        return sum(line[count] for line in self.operations) / max(1, sum(line["offered"] for line in self.operations))

    def p99_ms(self, kind: str) -> float | None:
        """Of a successful `read` or `write` at the slowest site."""
        lines = (line for line in self.operations if (line["operation"] in READS) == (kind == "read"))
        return max((line["p99_ms"] for line in lines if line["ok"]), default=None)

    def rate(self, site: str, kind: str) -> float:
        """How many operations of the kind `read` or `write` a site offered per second."""
        lines = (line for line in self.operations if (line["operation"] in READS) == (kind == "read"))
        return sum(line["offered"] for line in lines if line["site"] == site) / self.seconds


def measure(run: Path) -> Outcome:
    """Read a complete run."""
    manifest = json.loads((run / "manifest.json").read_bytes())
    if manifest["verdict"] == "fail":
        return Outcome("a safety check failed", is_violation=True)
    summary, costs, traffic = manifest["summary"], table(run / "cost.csv"), table(run / "traffic.csv")
    start, end = summary["warmup_s"], summary["load_s"]
    steady = [row for row in traffic if start <= float(row["start_s"]) < end]
    bill = dict.fromkeys(ITEMS, 0.0)
    for line in costs:
        bill[_item(line)] += float(line["cost_usd"]) * 86400 / end
    types = {line["item"]: line["detail"] for line in costs if line["kind"] == "instance"}
    busy = sorted((ratio, types[node]) for node, ratio in _means(steady, "cpu_busy_ratio").items() if node in types)
    return Outcome(
        seconds=end - start,
        operations=[
            line for line in summary["operations"] if ALL not in (line["site"], line["operation"]) and line["offered"]
        ],
        bill=bill,
        steady_transfer={
            item: bill[item] * end / (end - start) * _sent(steady, scope) / max(1, _sent(traffic, scope))
            for item, scope in ((BETWEEN_SITES, "wan"), (BETWEEN_ZONES, "local"))
        },
        nic=max(((ratio, node) for node, ratio in _means(steady, "nic_busy_ratio").items()), default=(0, "")),
        cpu={name: ratio for ratio, name in busy},
        revocations=sum(line["ended_by"] == "provider" for line in costs),
        injected_faults=sum(row["outcome"] == "injected" for row in table(run / "faults.csv")),
        remarks=manifest["remarks"],
    )


def _item(line: dict[str, str]) -> str:
    if line["kind"] == "transfer":
        return BETWEEN_ZONES if line["site"] == line["detail"] else BETWEEN_SITES
    return "disks" if line["kind"] == "disk" else _ROLES[line["role"]]


def _sent(rows: list[dict[str, str]], scope: str) -> int:
    return sum(
        int(row["weight"]) * (int(row[f"{scope}_bytes_out"]) + int(row[f"{scope}_request_bytes"] or 0)) for row in rows
    )


def _means(rows: list[dict[str, str]], column: str) -> dict[str, float]:
    total: dict[str, float] = defaultdict(float)
    busy: dict[str, float] = defaultdict(float)
    for row in rows:
        seconds = (float(row["end_s"]) - float(row["start_s"])) * int(row["weight"])
        total[row["node"]] += seconds
        busy[row["node"]] += seconds * float(row[column] or 0)
    return {node: busy[node] / seconds for node, seconds in total.items() if seconds}
