"""`planner`: a policy for one group that uses every lever: fleet, pools, voters, leader and read leases."""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Iterator, Sequence

from eraft_policy import Action, Observation, Policy
from eraft_policy.planner import leadership, pools
from eraft_policy.planner.demand import Demand, needs_secretary
from eraft_policy.planner.voters import Voters

#: What `without` can turn off.
LEVERS = (
    *("scale-in", "moves", "on-demand", "hedging", "secretaries"),
    *("leader", "leases", "lost-voters", "silent-voters", "slow-voters", "voter-market"),
)


class Planner(Policy):
    """Minimises the expected bill plus a penalty for misses."""

    wake = ("start", "notice", "rebalance", "termination", "ready", "rejection", "membership-change", "voter-unhealthy")
    #: The highest utilisation at the forecast load.
    target = 0.7
    #: The share of the load's latest rise that is expected again before a new node can serve.
    trend = 1.0
    #: How long the load must stay low before a site shrinks.
    patience_seconds = 30.0
    #: What an hour costs in which one site is overloaded.
    overload_usd_per_hour = 2.0
    without: Sequence[str] = ()

    def __init__(self) -> None:
        """Start without any history."""
        self._demands: dict[str, Demand] = defaultdict(Demand)
        self._shortages = pools.Shortages()
        self._voters = Voters()

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Protect the quorum first, then latency, then capacity."""
        if not set(self.without) <= set(LEVERS):
            sys.exit(f"policy.params.without: found {self.without}, expected a list of {', '.join(LEVERS)}")
        levers = set(LEVERS) - set(self.without)
        self._shortages.record(seen)
        yield from self._voters.review(seen, self._shortages, levers)
        if seen.trigger == "epoch":
            yield from leadership.review(seen, levers)
        for site in seen.sites:
            demand = self._demands[site.name]
            if seen.trigger == "epoch":
                patience = self.patience_seconds if "scale-in" in levers else float("inf")
                demand.record(seen, site, self.trend, patience)
            if (work := demand.work) is None:
                continue
            members = sum(node.role != "observer" and node.replaces is None for node in seen.replicas(site))
            loss = self.overload_usd_per_hour if "hedging" in levers else 0
            need = pools.Need.of(work, demand.peak / self.target, members, loss)
            if "observer" in seen.limits.fleet_roles and seen.observers_serve_reads:
                yield from pools.maintain(seen, site, "observer", need, self._shortages, levers)
            if "secretary" in seen.limits.fleet_roles and "secretaries" in levers:
                need = pools.Need(int(needs_secretary(seen, site)))
                yield from pools.maintain(seen, site, "secretary", need, self._shortages, levers)
