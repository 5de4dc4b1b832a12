"""A lower bound on the cost of a run with perfect foresight: the dual bound of a MILP.

Every run maps to a feasible solution that costs no more; `docs/reference/benchmark.md` lists what is relaxed.
The run is cut into slots of constant load, prices and droughts. For each slot and site:

    spot, on_demand >= 0      the mean numbers of nodes that serve reads; spot = 0 in a drought
    peak (integer)            >= spot + on_demand, the most that serve at once
    local                     <= hull(spot, the site's load), since observers serve only their site

    served                    <= sum(local) + capacity * sum(on_demand), and <= hull(all nodes, all load)
    sum(on_demand)            >= voters, if voters must be on demand

For each site, and for the run:

    starts                    >= the sum of the rises of peak, and >= that of the rises of spot + on_demand

    minimise                  sum(length * price * nodes) + sum(starts * lowest price * (boot + state transfer))

hull(n, load) interpolates min(load, capacity * n) between whole n: the most that a fleet of mean size n can serve.

`Charges` add the penalties, and the bill for disks and traffic. For each slot and site:

    near + far + missed = 1   the shares of its reads that are served at the site, elsewhere, and not within the SLO
    near * reads              <= hull(its nodes, its reads); for that share of time it receives the other sites' writes
    sum((near + far) * reads) <= served
    up                        >= near + far, and <= all nodes / the fewest voters; at other times every write misses
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

import highspy

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.score import usd_per_miss
from eraft_analysis.program.specs import (
    Description,
    Spec,
    duration,
    loads,
    pool_settings,
    read_share,
    steps_of,
    value_at,
    value_bytes,
)
from eraft_policy.quorum import commit_quorum


@dataclass(frozen=True)
class Slot:
    """A span of constant conditions. Lists have an item per site; prices are the lowest, in USD per hour."""

    start: float
    end: float
    load: Sequence[float]
    #: None in a drought.
    spot_price: Sequence[float | None]
    on_demand_price: Sequence[float]

    @property
    def hours(self) -> float:
        """Its length."""
        return (self.end - self.start) / 3600


@dataclass(frozen=True)
class Charges:
    """What one site pays besides instances, in USD."""

    per_missed_read: float
    per_missed_write: float
    #: For a value that a client exchanges with a node at the site, and for one from the cheapest other site.
    per_near_value: float
    per_far_value: float
    disk_per_hour: float


@dataclass(frozen=True)
class Problem:
    """What the bound knows of a scenario and a seed."""

    sites: Sequence[str]
    slots: Sequence[Slot]
    #: Reads per second that fill a node's NIC.
    capacity: float
    #: The share of operations that are reads. Writes take no capacity.
    read_share: float
    #: The initial voters of each site, without witnesses.
    voters: Sequence[int]
    #: Whether members are always on demand and never lost.
    are_voters_on_demand: bool
    #: The billed time before a new node serves.
    start_seconds: float
    #: For each site.
    charges: Sequence[Charges]

    @property
    def fewest_voters(self) -> int:
        """How many voters are paid for while the group works."""
        return sum(self.voters) if self.are_voters_on_demand else commit_quorum(sum(self.voters))

    @property
    def fixed_usd(self) -> float:
        """What they cost at the lowest price, with their disks."""
        disk, total = min(site.disk_per_hour for site in self.charges), 0.0
        for slot in self.slots:
            spot = [] if self.are_voters_on_demand else [price for price in slot.spot_price if price is not None]
            total += slot.hours * (min([*slot.on_demand_price, *spot]) + disk)
        return self.fewest_voters * total


@dataclass(frozen=True)
class Solution:
    """The bound, and the best schedule found: the mean number of nodes for each slot and site."""

    bound_usd: float
    nodes: Sequence[Sequence[float]]


def problem(described: Description, penalty_usd_per_hour: float) -> Problem:
    """The problem of a spec and its seed."""
    spec = described.spec
    _require_assumptions(described)
    phase, sites, end = spec["workload"][0], spec["sites"], duration(spec["duration"])
    pools = {pool: steps for pool, steps in described.price_steps().items() if pool[2] not in described.witness_types}
    droughts = {pool: _droughts(spec, *pool[:3]) if pool[3] == "spot" else [] for pool in pools}
    offered, warmup = loads(spec), duration(spec["warmup"])
    cuts = {0.0, warmup, end, *(at for steps in (*pools.values(), *offered.values()) for at, _ in steps)}
    cuts |= {edge for spans in droughts.values() for span in spans for edge in span}

    def lowest(site: str, market: str, at: float) -> float | None:
        available = [
            value_at(steps, at)
            for pool, steps in pools.items()
            if (pool[0], pool[3]) == (site, market) and not any(a <= at < b for a, b in droughts[pool])
        ]
        return min(available, default=None)

    slots = [
        Slot(
            start,
            stop,
            [value_at(offered[site], start) if start >= warmup else 0.0 for site in sites],
            [lowest(site, "spot", start) for site in sites],
            [lowest(site, "on-demand", start) or 0.0 for site in sites],
        )
        for start, stop in pairwise(sorted(cut for cut in cuts if cut <= end))
    ]
    capacity = read_capacity(described)
    return Problem(
        sites,
        slots,
        capacity=capacity,
        read_share=read_share(spec),
        voters=[spec["group"]["voters"].get(site, 0) for site in sites],
        are_voters_on_demand=_are_voters_on_demand(spec),
        start_seconds=duration(spec["spot"]["boot"]) + phase["keys"]["count"] / capacity,
        charges=_charges(described, penalty_usd_per_hour),
    )


def read_capacity(described: Description) -> float:
    """The reads per second that fill the fastest NIC on offer."""
    egress = max(rate or math.inf for rate in described.egress_bytes_per_second.values())
    if math.isinf(egress):
        raise AnalysisError(f"{described.spec['name']}: the lower bound needs machines with a limited egress")
    return egress / value_bytes(described.spec)


def _charges(described: Description, penalty_usd_per_hour: float) -> list[Charges]:
    spec, prices = described.spec, described.transfer_usd_per_byte
    if spec["workload"][0]["read"] != "linearizable":
        raise AnalysisError(f"{spec['name']}: a lower bound on the score needs linearizable reads")
    penalties, size, charges = usd_per_miss(spec, penalty_usd_per_hour), value_bytes(spec), []
    for site in spec["sites"]:
        zones = len({zone for _, at_site, zone, *_ in described.prices if at_site == site})
        near = prices[site][site] * (zones - 1) / zones
        far = min((prices[other][site] for other in spec["sites"] if other != site), default=near)
        read, write = (penalties.get((site, kind), 0.0) for kind in ("read", "write"))
        charges.append(Charges(read, write, size * near, size * far, described.disk_usd_per_hour[site]))
    return charges


def solve(given: Problem, utilisation: float | None = None) -> Solution:
    """Solve the MILP.

    With `utilisation` the result is no bound but a schedule that can be run: nodes are at most that busy, voters stay
    where they are, and every read is served at its own site.
    """
    model = highspy.Highs()
    model.silent()
    # A limit on nodes rather than time keeps the result the same on every machine. The dual bound holds at any point.
    for option, setting in (("threads", 1), ("mip_rel_gap", 1e-3), ("mip_max_nodes", 100)):
        model.setOptionValue(option, setting)
    capacity, sites = given.capacity * (utilisation or 1), range(len(given.sites))
    lowest = [
        min(
            price
            for slot in given.slots
            for price in (slot.spot_price[s], slot.on_demand_price[s])
            if price is not None
        )
        for s in sites
    ]
    nodes, peaks = [], []

    for slot in given.slots:
        hours, reads = slot.hours, [given.read_share * load for load in slot.load]
        spot = [model.addVariable(0, 0 if p is None else math.inf, hours * (p or 0)) for p in slot.spot_price]
        on_demand = [model.addVariable(0, math.inf, hours * price) for price in slot.on_demand_price]
        nodes.append([spot[s] + on_demand[s] for s in sites])
        served = model.addVariable(0, sum(reads))
        _limit_to_hull(model, capacity, served, model.qsum(nodes[-1]), sum(reads))
        _add_charges(model, given, slot, nodes[-1], served)
        if given.are_voters_on_demand:
            local = [model.addVariable(0, reads[s]) for s in sites]
            for s in sites:
                _limit_to_hull(model, capacity, local[s], spot[s], reads[s])
            model.addConstr(served <= model.qsum(local) + capacity * model.qsum(on_demand))
            model.addConstr(model.qsum(on_demand) >= sum(given.voters))
        peaks.append([model.addIntegral(0, math.inf) for _ in sites])
        for s in sites:
            model.addConstr(peaks[-1][s] >= nodes[-1][s])
            if utilisation is not None:
                model.addConstr(nodes[-1][s] >= max(math.ceil(reads[s] / capacity), given.voters[s]))
                model.addConstr(on_demand[s] >= given.voters[s] * given.are_voters_on_demand)
    for s in sites:
        starts = model.addVariable(0, math.inf, lowest[s] * given.start_seconds / 3600)
        for series in (peaks, nodes):
            rises = [model.addVariable(0, math.inf) for _ in series]
            counts: list[Any] = [given.voters[s], *(slot[s] for slot in series)]
            for rise, (before, after) in zip(rises, pairwise(counts), strict=True):
                model.addConstr(rise >= after - before)
            model.addConstr(starts >= model.qsum(rises))
    model.run()
    if not math.isfinite(bound := model.getInfo().mip_dual_bound) or not model.getSolution().value_valid:
        raise AnalysisError(f"HiGHS found no bound: {model.modelStatusToString(model.getModelStatus())}")
    values = model.getSolution().col_value
    return Solution(bound, [[sum(values[index] for index in count.idxs) for count in slot] for slot in nodes])


def _limit_to_hull(model: highspy.Highs, capacity: float, served: Any, count: Any, load: float) -> None:
    whole = math.floor(load / capacity)
    model.addConstr(served <= capacity * count)
    model.addConstr(served <= whole * capacity + (load - whole * capacity) * (count - whole))


def _add_charges(model: highspy.Highs, given: Problem, slot: Slot, nodes: Sequence[Any], served: Any) -> None:
    """Bill a slot's disks, traffic and misses. The variables are shares, which keeps their costs well scaled."""
    seconds = slot.end - slot.start
    writes = [seconds * (1 - given.read_share) * load for load in slot.load]
    penalties = [count * site.per_missed_write for count, site in zip(writes, given.charges, strict=True)]
    disks = slot.hours * given.fewest_voters * min(site.disk_per_hour for site in given.charges)
    up, down = model.addVariable(0, 1, disks), model.addVariable(0, 1, sum(penalties))
    model.addConstr(up + down == 1)
    model.addConstr(model.qsum(nodes) >= given.fewest_voters * up)
    parts = []
    for s, site in enumerate(given.charges):
        if not (reads := given.read_share * slot.load[s]):
            continue
        # A write is copied to the site, or else it fails, and the other sites share its penalty.
        others = [other for other in range(len(writes)) if other != s]
        copies = sum(min(writes[other] * site.per_far_value, penalties[other] / len(others)) for other in others)
        near = model.addVariable(0, 1, seconds * reads * site.per_near_value + copies)
        far = model.addVariable(0, 1, seconds * reads * site.per_far_value)
        missed = model.addVariable(0, 1, seconds * reads * site.per_missed_read)
        model.addConstr(near + far + missed == 1)
        model.addConstr(near + far <= up)
        _limit_to_hull(model, given.capacity, reads * near, nodes[s], reads)
        parts.append(reads * (near + far))
    if parts:
        model.addConstr(model.qsum(parts) <= served)


def _are_voters_on_demand(spec: Spec) -> bool:
    has_budget = any(limit != "none" for limit in spec["budget"].values())
    return has_budget and not any({"revoke", "remove"} & fault.keys() for fault in spec["faults"])


def _has_fewest_full_voters(spec: Spec) -> bool:
    """Whether every run pays for the spec's full voters. Its witnesses are then left out of the bound."""
    full, witnesses = (sum(spec["group"][key].values()) for key in ("voters", "witnesses"))
    return witnesses == commit_quorum(full + witnesses) - 1 and _are_voters_on_demand(spec)


def _require_assumptions(described: Description) -> None:
    """Reject a scenario for which the MILP would not be a bound."""
    spec = described.spec
    costs, group = spec["costs"], spec["group"]
    assumptions = {
        "system: geo-raft": spec["system"] == "geo-raft",
        "no initial learners": not spec["group"]["learners"],
        "majorities": "commit_quorum" not in group,
        "no overrides but a small type for witnesses": all(
            item.keys() == {"nodes", "instance"} and item["instance"] in described.witness_types
            for item in group.get("overrides", [])
        ),
        "no witnesses, or as many as allowed and a budget": "witnesses" not in group or _has_fewest_full_voters(spec),
        # Else foresight could serve the load from instances that are refunded.
        "costs.provider: gcp": isinstance(costs, dict) and costs["provider"] == "gcp",
        "spot.boot of at least 60s": duration(spec["spot"]["boot"]) >= 60,
    }
    if unmet := [name for name, holds in assumptions.items() if not holds]:
        raise AnalysisError(f"{spec['name']}: the lower bound needs {'; '.join(unmet)}")


def _droughts(spec: Spec, site: str, zone: str, instance: str) -> list[tuple[float, float]]:
    """When a pool certainly has no instances. Droughts that depend on the seed are ignored, which lowers the bound."""
    spot = spec["spot"]
    revocation = pool_settings(spec, site, zone, instance).get("revocation", spot["revocation"])
    if revocation["model"] != "trace" or revocation.get("offset", "0s") != "0s" or "period" in revocation:
        return []
    steps = steps_of(revocation["steps"][site] if isinstance(revocation["steps"], dict) else revocation["steps"])
    times = [*(at for at, _ in steps), math.inf]
    # Instances run until their notice expires.
    grace = duration(spot["notice"]) + duration(spot["rebalance"])
    spans = [(times[index] + grace, times[index + 1]) for index, (_, count) in enumerate(steps) if count == 0]
    length = duration(spec["duration"])
    return [(start, end) for start, end in spans if start < min(end, length)]
