"""`planner`: a policy for one group that uses every lever: fleet, pools, voters, leader and read leases."""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from eraft_policy import Action, Observation, Policy, risk
from eraft_policy.planner import leadership, pools, relocation
from eraft_policy.planner.costs import Costs
from eraft_policy.planner.demand import Demand, Outages, needs_secretary
from eraft_policy.planner.places import Places
from eraft_policy.planner.seats import Seats
from eraft_policy.planner.voters import Voters

#: What `without` can turn off.
LEVERS = (
    *("scale-in", "moves", "on-demand", "hedging", "secretaries"),
    *("leader", "leases", "lost-voters", "silent-voters", "slow-voters", "voter-market"),
    *("waiting", "regions", "steps"),
)


class Planner(Policy):
    """Minimises the expected bill plus penalties for misses and for lost fault tolerance."""

    wake = ("start", "notice", "rebalance", "termination", "ready", "rejection", "membership-change", "voter-unhealthy")
    #: The highest utilisation at the forecast load.
    target = 0.7
    #: The share of the load's latest rise that is expected again before a new node can serve.
    trend = 1.0
    #: How long the load must stay low before a site shrinks.
    patience_seconds = 30.0
    #: What an hour costs in which one site is overloaded.
    overload_usd_per_hour = 2.0
    #: What an hour costs in which every operation misses the SLO.
    penalty_usd_per_hour = 10.0
    #: What the voters are insured against, as in a `suite.toml`.
    failures: Mapping[str, Any] = {
        "node": {"per_week": 7, "minutes": 30},
        "zone": {"per_week": 1, "minutes": 60},
        "region": {"per_week": 0.5, "minutes": 60},
        "total_loss_factor": 20,
    }
    #: A voter that is silent for this long is replaced, whatever that costs. CockroachDB and Kubernetes wait as long.
    dead_seconds = 300.0
    without: Sequence[str] = ()

    def __init__(self) -> None:
        """Start without any history."""
        self._demands: dict[str, Demand] = defaultdict(Demand)
        self._places = Places()
        self._outages = Outages()
        self._voters = Voters()
        self._fixed_quorum: int | None = None
        self._priorities: dict[str, int] = {}

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Protect the quorum first, then latency, then capacity."""
        if not set(self.without) <= set(LEVERS):
            sys.exit(f"policy.params.without: found {self.without}, expected a list of {', '.join(LEVERS)}")
        levers = set(LEVERS) - set(self.without)
        self._places.record(seen)
        yield from self._review_group(seen, levers)
        is_measured = self._outages.leave_epoch_intact(seen)
        for site in seen.sites:
            demand = self._demands[site.name]
            if is_measured:
                patience = self.patience_seconds if "scale-in" in levers else float("inf")
                demand.record(seen, site, self.trend, patience)
            if (work := demand.work) is None:
                continue
            members = demand.reliable_members(seen, site, self.patience_seconds)
            loss = self.overload_usd_per_hour if "hedging" in levers else 0
            capacity = max(demand.peak / self.target, demand.step_capacity if "steps" in levers else 0)
            need = pools.Need.of(work, capacity, members, loss)
            if "observer" in seen.limits.fleet_roles and seen.observers_serve_reads:
                yield from pools.maintain(seen, site, "observer", need, self._places, levers)
            # Without a leader, its site too would seem to need a relay.
            if "secretary" in seen.limits.fleet_roles and "secretaries" in levers and seen.groups[0].leader is not None:
                need = pools.Need(int(needs_secretary(seen, site)))
                yield from pools.maintain(seen, site, "secretary", need, self._places, levers)

    @cached_property
    def _failure_model(self) -> risk.FailureModel:
        if not risk.is_valid(self.failures):
            sys.exit(f"policy.params.failures: found {self.failures}, expected the keys of {Planner.failures}")
        return risk.FailureModel.of(self.failures)

    def _review_group(self, seen: Observation, levers: Collection[str]) -> list[Action]:
        # During a move, a fixed quorum can look like a majority.
        self._fixed_quorum = seen.groups[0].fixed_quorum or self._fixed_quorum
        # Only a launch reveals a site's priority. Without this, a useless move would be started again and again.
        self._priorities |= {node.site: node.priority for node in seen.nodes if node.reason == relocation.REASON}
        costs = Costs(seen, self.penalty_usd_per_hour, self._failure_model, self._fixed_quorum, self._priorities)
        seats = Seats(costs, self._places, trusts_spot="voter-market" not in levers)
        actions = list(self._voters.review(costs, seats, levers, self.dead_seconds))
        if seen.trigger == "epoch":
            actions += leadership.review(seen, costs.misses, levers)
        # The group takes one change at a time.
        if not actions and "regions" in levers and seen.trigger in ("epoch", "ready"):
            actions += relocation.review(costs, seats)
        return actions
