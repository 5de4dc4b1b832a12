"""What the search keeps of a run. It is plain JSON, so that it can be cached."""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.remarks import RunRemark, from_manifest, notable
from eraft_analysis.traces.run import ALL, READS

Row = dict[str, str]
ROLES = {"voter": "voters", "learner": "learners", "secretary": "secretaries", "observer": "observers"}
TRANSFERS = BETWEEN_SITES, BETWEEN_ZONES = ("transfer between sites", "transfer between zones")
CREDITS = "CPU credits"
#: The items of a bill.
ITEMS = (*ROLES.values(), "disks", *TRANSFERS, CREDITS)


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
    #: The type of each instance, and the mean busy ratio of its CPU.
    cpu: list[tuple[str, float]] = field(default_factory=list)
    revocations: int = 0
    injected_faults: int = 0
    #: As in a manifest.
    typed_remarks: list[dict[str, Any]] = field(default_factory=list)

    @property
    def remarks(self) -> list[RunRemark]:
        """Its caveats."""
        return [RunRemark(**item) for item in self.typed_remarks]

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
    if not manifest["complete"]:
        # It must count neither for the design nor against it.
        raise AnalysisError(f"{run}: the run is incomplete")
    summary, costs, traffic = manifest["summary"], table(run / "cost.csv"), table(run / "traffic.csv")
    start, end = summary["warmup_s"], summary["load_s"]
    steady = [row for row in traffic if start <= float(row["start_s"]) < end]
    bill = dict.fromkeys(ITEMS, 0.0)
    for line in costs:
        bill[_item(line)] += float(line["cost_usd"]) * 86400 / end
    types = {line["item"]: line["detail"] for line in costs if line["kind"] == "instance"}
    return Outcome(
        seconds=end - start,
        operations=[
            line for line in summary["operations"] if ALL not in (line["site"], line["operation"]) and line["offered"]
        ],
        bill=bill,
        steady_transfer={
            item: _steady_cost(item, costs, traffic, steady) * 86400 / (end - start) for item in TRANSFERS
        },
        nic=max(((ratio, node) for node, ratio in _means(steady, "nic_busy_ratio").items()), default=(0, "")),
        cpu=[(types[node], ratio) for node, ratio in _means(steady, "cpu_busy_ratio").items() if node in types],
        revocations=sum(line["ended_by"] == "provider" for line in costs),
        injected_faults=sum(row["outcome"] == "injected" for row in table(run / "faults.csv")),
        typed_remarks=[remark.as_json() for remark in notable(from_manifest(manifest))],
    )


def _item(line: Row) -> str:
    if line["kind"] == "transfer":
        return BETWEEN_ZONES if line["site"] == line["detail"] else BETWEEN_SITES
    role = "voter" if line["role"] == "witness" else line["role"]
    return {"disk": "disks", "credits": CREDITS}.get(line["kind"]) or ROLES[role]


def _steady_cost(item: str, costs: list[Row], traffic: list[Row], steady: list[Row]) -> float:
    """Prices differ by sender, and a state transfer in the warm-up has other senders than the load."""
    scope = "wan" if item == BETWEEN_SITES else "local"
    lines = [line for line in costs if _item(line) == item]
    found = requests = 0.0
    for site in dict.fromkeys(line["site"] for line in lines):
        usd, sent = (sum(float(line[name]) for line in lines if line["site"] == site) for name in ("cost_usd", "bytes"))
        whole, part = (
            _sum([row for row in rows if row["site"] == site], f"{scope}_bytes_out") for rows in (traffic, steady)
        )
        found += usd * part / max(1, sent)
        # What its nodes did not send, its clients did.
        requests += usd * (1 - whole / max(1, sent))
    return found + requests * _sum(steady, f"{scope}_request_bytes") / max(1, _sum(traffic, f"{scope}_request_bytes"))


def _sum(rows: list[Row], column: str) -> int:
    return sum(int(row["weight"]) * int(row[column] or 0) for row in rows)


def _means(rows: list[Row], column: str) -> dict[str, float]:
    total: dict[str, float] = defaultdict(float)
    busy: dict[str, float] = defaultdict(float)
    for row in rows:
        seconds = (float(row["end_s"]) - float(row["start_s"])) * int(row["weight"])
        total[row["node"]] += seconds
        busy[row["node"]] += seconds * float(row[column] or 0)
    return {node: busy[node] / seconds for node, seconds in total.items() if seconds}
