"""What a real run measured, as settings of a simulation."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.manifest import seconds
from eraft_analysis.traces.run import Run

Row = dict[str, str]

#: The causes of revocations that the spec's own faults and models did not bring about.
_REAL_CAUSES = ("provider", "lost")
#: The boot time of an instance that never started its node.
_NEVER = "24h"
#: The targets that draw a node whoever leads. The twin's elections are its own, so a site may have no follower there.
_DRAWN = ("learner", "secretary", "observer", "any")


def _time(seconds: float) -> str:
    return f"{max(0, round(seconds * 1e6))}us"


def settings(run: Run) -> dict[str, Any]:
    """The keys in which the twin's spec differs from the run's."""
    changed: dict[str, Any] = {"world": "simulated", "record.pcap": False, "spot.recorded": recorded_instances(run)}
    changed |= drawn_targets(run)
    if run.manifest.implementation is not None:
        changed["implementation"] = "eraft"
    hosts = run.manifest.spec.get("hosts")
    if run.manifest.world == "remote" and not (isinstance(hosts, dict) and hosts.get("emulate_links")):
        measured = run.path / "measured-links.csv"
        if not measured.exists():
            raise AnalysisError(f"cannot open {measured}: no such file")
        changed["links"] = {"matrix": str(measured.resolve())}
    return changed


def drawn_targets(run: Run) -> dict[str, str]:
    """Confines each single fault that drew its target to the site of the node that it hit."""
    sites = {row["node"]: row["site"] for row in table(run.path / "membership.csv")}
    unmatched = table(run.path / "faults.csv")
    timed = [
        (at, index, key, target)
        for index, fault in enumerate(run.manifest.spec.get("faults", ()))
        for key, target in fault.items()
        if target in _DRAWN and (at := seconds(fault.get("at"))) is not None
    ]
    found = {}
    for at, index, key, target in sorted(timed):
        alike = (row for row in unmatched if (row["fault"], row["target"]) == (key, target))
        if row := next((row for row in alike if float(row["at_s"]) >= at), None):
            unmatched.remove(row)
            if row["resolved"] in sites:
                found[f"faults[{index}].{key}"] = f"{target}@{sites[row['resolved']]}"
    return found


def recorded_instances(run: Run) -> list[dict[str, Any]]:
    """The value of `spot.recorded`: the initial members, and then each request."""
    machines = run.path / "machines.csv"
    failed = {row["instance"] for row in table(machines) if row["ended_by"] == "failure"} if machines.exists() else ()
    revocations = _revocations(run)
    entries = [
        {"site": row["site"], "role": "learner" if row["role"] == "learner" else "voter"} | revocations[row["node"]]
        for row in table(run.path / "membership.csv")
        if row["change"] == "initial"
    ]
    for row in table(run.path / "instances.csv"):
        entry = {"site": row["site"], "role": row["role"]} | _launch(row, has_failed=row["instance"] in failed)
        # An instance is named after its node once it has one.
        entries.append(entry | revocations[f"{row['site']}.i-{row['instance']}"] | revocations[row["node"]])
    return entries


def _launch(instance: Row, has_failed: bool) -> dict[str, Any]:
    if instance["ended_by"] == "rejection":
        return {"rejected": True}
    if instance["started_s"]:
        return {"boot": _time(float(instance["started_s"]) - float(instance["launched_s"]))}
    if has_failed:
        return {"boot": _NEVER, "failed": _time(float(instance["end_s"]))}
    return {"boot": _NEVER} if instance["launched_s"] else {}


def _revocations(run: Run) -> dict[str, dict[str, str]]:
    """The real notices and losses, by the name of the node or instance."""
    noticed, revoked = {}, {}
    for notice in reversed([remark.fields for remark in run.manifest.remarks if remark.code == "provider-notice"]):
        noticed[notice["node"]], revoked[notice["node"]] = notice["at_s"], notice["at_s"] + notice["left_s"]
    for row in table(run.path / "revocations.csv"):
        if row["cause"] in _REAL_CAUSES and row["ended_by"] == "provider":
            revoked[row["node"]] = float(row["at_s"])
    found: dict[str, dict[str, str]] = defaultdict(dict)
    for name, end in revoked.items():
        found[name] = {"noticed": _time(noticed[name])} if noticed.get(name, end) < end - 1e-6 else {}
        found[name]["revoked"] = _time(end)
    return found
