"""Reads all intervals of a run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path

from eraft_analysis.evaluate import measures
from eraft_analysis.evaluate.losses import misses
from eraft_analysis.evaluate.losses.history import History
from eraft_analysis.evaluate.losses.instances import instances
from eraft_analysis.evaluate.losses.items import Item, counted, overlap
from eraft_analysis.evaluate.losses.transfer import transfer
from eraft_analysis.evaluate.measures import Result


def itemised(result: Result, run: Path, round_trips_ms: misses.RoundTrips) -> Result:
    """A run's result with its `items`, `acts` and `no_quorum_s`."""
    history = History(run)
    zones = {row["item"]: (row["site"], row["zone"]) for row in history.rows("cost") if row["kind"] == "instance"}
    items = [
        *instances(history),
        *transfer(history),
        *misses.misses(history, result["misses"], round_trips_ms),
        *misses.leaderless(history),
        *_placements(history, zones),
    ]
    acts = [
        (float(row["at_s"]), int(row["decision"]) if row["decision"] else None, f"{row['action']} {row['target']}")
        for row in history.rows("actions")
        if row["outcome"] in ("done", "unknown")
    ]
    lost = sum(overlap(span, history.measured) for span, _ in history.quorum_losses)
    return {**result, "items": items, "acts": acts, "no_quorum_s": lost}


def _placements(history: History, zones: Mapping[str, tuple[str, str]]) -> Iterator[Item]:
    """One for each of `Result.placements`, in their order."""
    witnesses = {each.node for each in history.tenures if each.is_witness}
    for span, voters, up in measures.configurations(history.tenures, *history.measured):
        if down := sorted(voters - up):
            reasons = ", and ".join(history.absence(node, span[0]) for node in down)
            cause, detail = "voter-down", f"{len(up)} of {len(voters)} voters are up: {reasons}"
        else:
            places = {zones[node] for node in up}
            where = f"{counted(len({site for site, _ in places}), 'region')} and {counted(len(places), 'zone')}"
            copies = f", and {len(up - witnesses)} of them hold the state" * bool(up & witnesses)
            cause, detail = "placement", f"{counted(len(up), 'voter')} in {where}{copies}"
        yield Item(*span, span[1] - span[0], "risk", cause, "", detail)
