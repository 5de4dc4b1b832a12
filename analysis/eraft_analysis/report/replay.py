"""What the map of a run shows at every moment: who was there, who led, who was down, who could not reach whom."""

from __future__ import annotations

from typing import Any

from eraft_analysis.report.places import HEIGHT, WIDTH, locate
from eraft_analysis.traces.placement import DOWN
from eraft_analysis.traces.run import Run

#: What members that vote are called while they lead, follow or stand for election.
VOTERS = ("leader", "follower", "pre-candidate", "candidate", "voter")
_STARTS = ("initial", "hire", "add-voter", "add-learner")
#: Members with shorter lives are left out first when a run has had more than this.
_MOST_LIVES = 12000


def replay(run: Run) -> dict[str, Any]:
    """The map and its lives, reigns, failures and cuts; names of sites are told once, and then by number."""
    lives = _lives(run)
    sites = list(dict.fromkeys([*run.sites, *(site for _, site, *_ in lives)]))
    number = {site: place for place, site in enumerate(sites)}
    where = {node: site for node, site, *_ in lives}
    found = locate(sites)
    told = sorted(lives, key=lambda life: life[3] - life[4])[:_MOST_LIVES]
    return {
        "width": WIDTH,
        "height": HEIGHT,
        "sites": sites,
        "places": found.places,
        "land": found.land,
        "lives": [
            [node, number[site], role, round(start, 3), round(end, 3)]
            for node, site, role, start, end in sorted(told, key=lambda life: life[3])
        ],
        "omitted": len(lives) - len(told),
        "leaders": [
            [one.leader, number.get(one.site, 0), one.term, round(one.start, 3), round(one.end, 3), one.group]
            for one in run.reigns
        ],
        "down": [
            [fault.node, fault.start, run.duration if fault.end is None else fault.end, fault.kind]
            for fault in _failures(run)
        ],
        "cuts": _cuts(run, number, where),
    }


def _lives(run: Run) -> list[tuple[str, str, str, float, float]]:
    """Each node with its site, its role, and from when to when it had it."""
    open_: dict[str, tuple[str, str, float]] = {}
    found = []
    rows = run.trace("membership", ["at_s", "change", "node", "role", "site"]).sort("at_s", maintain_order=True)
    for at, change, node, role, site in rows.iter_rows():
        if node in open_:
            old_site, old_role, start = open_.pop(node)
            if at > start:
                found.append((node, old_site, old_role, start, at))
        if change in _STARTS:
            open_[node] = (site, _plain(role), at)
    found += [(node, site, role, start, run.duration) for node, (site, role, start) in open_.items()]
    if not found and run.has("traffic"):
        nodes = run.trace("traffic", ["node", "site", "role"]).unique("node", keep="first", maintain_order=True)
        found = [(node, site, _plain(role), 0.0, run.duration) for node, site, role in nodes.iter_rows()]
    return found


def _plain(role: str) -> str:
    return "voter" if role in VOTERS else role


class _Failure:
    """A node that was down or paused."""

    def __init__(self, node: str, kind: str, start: float, end: float | None) -> None:
        self.node, self.kind, self.start, self.end = node, kind, start, end


def _failures(run: Run) -> list[_Failure]:
    found: list[_Failure] = []
    rows = run.trace("faults").sort("at_s", maintain_order=True)
    for row in rows.iter_rows(named=True):
        if row["outcome"] != "injected":
            continue
        nodes = (row["resolved"] or "").split()
        if row["fault"] in DOWN:
            found += [_Failure(node, row["fault"], row["at_s"], row["until_s"]) for node in nodes]
        elif row["fault"] == "restart":
            for failure in found:
                if failure.node in nodes and failure.end is None:
                    failure.end = row["at_s"]
    return found


def _cuts(run: Run, number: dict[str, int], where: dict[str, str]) -> list[list[Any]]:
    """From when to when which sites could not reach each other, and the nodes that were apart from their own site.

    A site is on the side that names it, or else on that of its nodes; with nodes on both sides it is on neither.
    """
    found: list[list[Any]] = []
    for row in run.trace("faults").sort("at_s", maintain_order=True).iter_rows(named=True):
        if row["outcome"] != "injected":
            continue
        if row["fault"] == "heal":
            for cut in found:
                cut[1] = min(cut[1], row["at_s"])
        if row["fault"] != "partition":
            continue
        text = (row["resolved"] or row["target"]).replace(" > ", " | ").replace(",", " ")
        parts = [side.split() for side in text.split("|")]
        whole = {name for part in parts for name in part if name in number}
        apart = [name for part in parts for name in part if where.get(name) in whole.difference(part)]
        sides = [{where.get(name, name) for name in part if name not in apart} for part in parts]
        plain = [
            sorted(number[site] for site in side if site in number and sum(site in other for other in sides) == 1)
            for side in sides
        ]
        if sum(bool(side) for side in plain) == 1 and not apart:
            # One side is named, and cut off from all others.
            named = next(side for side in plain if side)
            plain = [named, [place for place in number.values() if place not in named]]
        end = run.duration if row["until_s"] is None else row["until_s"]
        found.append([row["at_s"], end, [side for side in plain if side], apart])
    return found
