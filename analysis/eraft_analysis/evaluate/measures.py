"""What the benchmark keeps of a run. Results are plain JSON, so that they can be cached."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from pathlib import Path
from typing import Any, NotRequired, TypedDict

import yaml

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.losses.items import Item, Span
from eraft_analysis.traces.cells import table, unescaped
from eraft_analysis.traces.manifest import YAML_LOADER, verdict_of
from eraft_analysis.traces.placement import Tenure, tenures
from eraft_policy.quorum import fixed_quorum

#: The most decisions of a run that the report lists.
MOST_DECISIONS = 100
#: A time, the voters, and those of them that are up.
Configuration = tuple[Span, set[str], set[str]]
#: A site, a kind of member, a start and an end. A `leader` is also listed as a `voter`.
Stay = tuple[str, str, float, float]


class Result(TypedDict):
    """One run. Times are seconds."""

    verdict: str
    #: Why the policy failed, each time that it did.
    faults: list[str]
    cost_usd: float
    within_slo_ratio: float
    #: Site, `read` or `write`, and the share of those operations that missed the SLO.
    misses: list[tuple[str, str, float]]
    #: The time after the warm-up, and the part of it without a leader.
    measured_s: float
    leaderless_s: float
    unavailable_s: float
    #: The part with a fault tolerance of 0, or without a quorum.
    no_spare_voter_s: float
    churn_per_h: float
    #: Start, end, market and who ended it.
    instances: list[tuple[float, float, str, str]]
    #: Start, end and share within the SLO.
    epochs: list[tuple[float, float, float]]
    #: Time, action, target, reason and outcome.
    decisions: list[tuple[float, str, str, str, str]]
    #: After the warm-up: a length of time, the number of voters, and the site and zone of each one that is up.
    placements: NotRequired[list[tuple[float, int, list[tuple[str, str]]]]]
    #: For each placement, those of its voters that are witnesses.
    witnesses: NotRequired[list[list[tuple[str, str]]]]
    #: None for a majority.
    commit_quorum: NotRequired[int | None]
    sites: NotRequired[int]
    stays: NotRequired[list[Stay]]
    #: How often an action was skipped, by `ACTION (CODE)`.
    skipped: NotRequired[dict[str, int]]
    #: `losses.itemising` adds these three. An act is the time, decision and text of an action that had an effect.
    items: NotRequired[list[Item]]
    acts: NotRequired[list[tuple[float, int | None, str]]]
    no_quorum_s: NotRequired[float]


def sweep_row(run: Path) -> dict[str, str]:
    """What `measure` needs of the row that a run would have in a sweep."""
    manifest = json.loads((run / "manifest.json").read_text(encoding="utf-8"))
    summary = manifest["summary"]
    total = next(row for row in summary["operations"] if row["site"] == row["operation"] == "all")
    return {
        "verdict": manifest["verdict"],
        "cost_usd": f"{sum(float(row['cost_usd']) for row in table(run / 'cost.csv')):.9f}",
        "within_slo_ratio": str(total["good"] / total["offered"]) if total["offered"] else "",
        "unavailable_ms": str(summary["unavailable_ms"]),
    }


def measure(run: Path, row: dict[str, str]) -> Result:
    """Read a run directory, given its row of `sweep.csv`."""
    if not row["within_slo_ratio"]:
        raise AnalysisError(f"cannot score {run}: no operation with an SLO was measured")
    manifest = json.loads((run / "manifest.json").read_text(encoding="utf-8"))
    summary = manifest["summary"]
    if "fault_tolerance" not in summary:
        raise AnalysisError(f"cannot score {run}: its summary has no fault tolerance, which runs have since format 6")
    bill = [line for line in table(run / "cost.csv") if line["kind"] == "instance" and line["start_s"]]
    actions = table(run / "actions.csv")
    for action in actions:
        action["reason"] = unescaped(action["reason"])
    stops = table(run / "stops.csv") if (run / "stops.csv").exists() else []
    nodes = tenures(table(run / "membership.csv"), table(run / "revocations.csv"), table(run / "faults.csv"), stops)
    placements = list(configurations(nodes, summary["warmup_s"], summary["load_s"]))
    zones = {line["item"]: (line["site"], line["zone"]) for line in bill}
    witnesses, spec = {each.node for each in nodes if each.is_witness}, yaml.load(manifest["spec"], YAML_LOADER)
    return Result(
        verdict=verdict_of(row["verdict"], manifest["complete"]),
        faults=[action["reason"] for action in actions if action["outcome"] == "fault"],
        cost_usd=float(row["cost_usd"]),
        within_slo_ratio=float(row["within_slo_ratio"]),
        misses=misses(summary),
        measured_s=summary["load_s"] - summary["warmup_s"],
        leaderless_s=summary["leaderless_ms"] / 1000,
        unavailable_s=float(row["unavailable_ms"]) / 1000,
        no_spare_voter_s=summary["fault_tolerance"]["no_spare_ms"] / 1000,
        churn_per_h=sum(float(line["start_s"]) > 0 for line in bill) * 3600 / summary["load_s"],
        instances=[(float(line["start_s"]), float(line["end_s"]), line["market"], line["ended_by"]) for line in bill],
        epochs=[
            (float(epoch["start_s"]), float(epoch["end_s"]), int(epoch["good"]) / int(epoch["offered"]))
            for epoch in table(run / "epochs.csv")
            if int(epoch["offered"])
        ],
        decisions=[
            (float(action["at_s"]), action["action"], action["target"], action["reason"], action["outcome"])
            for action in actions[:MOST_DECISIONS]
        ],
        placements=[(b - a, len(voters), sorted(zones[node] for node in up)) for (a, b), voters, up in placements],
        witnesses=[sorted(zones[node] for node in up & witnesses) for _, _, up in placements],
        commit_quorum=fixed_quorum(spec["group"].get("commit_quorum")),
        sites=len(spec["sites"]),
        stays=_stays(nodes, table(run / "elections.csv"), summary["load_s"]),
        skipped=dict(
            Counter(f"{each['action']} ({each['refusal']})" for each in actions if each["outcome"] == "skipped")
        ),
    )


def failures(run: Result) -> list[str]:
    """Why a run's metrics cannot be trusted."""
    reasons = [f"the policy failed: {fault}" for fault in run["faults"][:1]]
    return reasons + [f"the verdict is {run['verdict']}"] * (run["verdict"] != "pass")


def misses(summary: Mapping[str, Any]) -> list[tuple[str, str, float]]:
    """`Result.misses`, from the summary in a run's manifest."""
    return [
        (row["site"], "read" if row["operation"] == "read" else "write", 1 - row["good"] / row["offered"])
        for row in summary["operations"]
        if "all" not in (row["site"], row["operation"]) and row["offered"]
    ]


def _stays(nodes: Iterable[Tenure], elections: Sequence[Mapping[str, str]], end: float) -> list[Stay]:
    stays = [
        (
            each.site,
            "voter that is down" if each.is_down else "witness" if each.is_witness else each.role,
            each.start,
            each.end,
        )
        for each in nodes
        if each.role == "voter" or (each.role == "learner" and not each.is_down)
    ]
    losses = [*(float(row["lost_s"]) for row in elections[1:]), end]
    stays += [(row["new_site"], "leader", float(row["won_s"]), at) for row, at in zip(elections, losses, strict=False)]
    return [(site, kind, first, min(last, end)) for site, kind, first, last in stays if first < min(last, end)]


def configurations(nodes: Iterable[Tenure], start: float, end: float) -> Iterator[Configuration]:
    """The consecutive times in which the same voters are up."""
    voters = [each for each in nodes if each.role == "voter"]
    edges = {edge for each in voters for edge in (each.start, each.end) if start < edge < end}
    for first, last in pairwise(sorted({start, end, *edges})):
        present = [each for each in voters if each.start <= first < each.end]
        yield (first, last), {each.node for each in present}, {each.node for each in present if not each.is_down}
