"""The vectors that an agent sees and returns. They have the same length in every scenario."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

from eraft_policy.observation import Market, Node, Observation, Site, Traffic

#: How many sites an agent sees and controls, unless it asks for another number. Trained agents depend on it.
MOST_SITES = 3
#: The reasons to replace a voter, most urgent first.
REASONS = ("lost", "leaving", "unhealthy", "in the other market")
#: A voter is unhealthy if it lags by the writes of this time, beyond those in flight.
_LAG_SECONDS = 0.05

_GROUP_CHOICES: dict[str, Sequence[Any]] = {
    "replace": [REASONS[:count] for count in range(len(REASONS) + 1)],
    "voter_market": ("on-demand", "spot"),
    "leader": (None,),
    "secretaries": (False, True),
}
_SITE_CHOICES: dict[str, Sequence[Any]] = {
    # Sizes are relative to the load: most absolute ones would overload a site, which is slow to simulate.
    "utilisation": (0.5, 0.6, 0.7, 0.8, 0.9),
    "pools": ("on-demand", "cheapest", "spread"),
    "lease": (False, True),
}
_GROUP_FEATURES = (
    *("time_left", "time", "write_share", "read_slo", "write_slo", "notice", "has_leases", "spot_takes_voters"),
    *("failure_tolerance", "change_pending", "lost_voters", "leaving_voters", "unhealthy_voters", "spot_voters"),
)
_SITE_FEATURES = (
    *("exists", "reads", "writes", "missed_reads", "missed_writes", "demand", "trend", "capacity_used"),
    *("voters", "spot_observers", "on_demand_observers", "secretaries", "starting", "leaving"),
    *("leader", "lease", "round_trip", "spot_price", "interruptions"),
)


def choices(sites: int) -> dict[str, Sequence[Any]]:
    """The name of each element of an action, and the values that its numbers stand for."""
    by_site = {f"{name}_{index}": values for index in range(sites) for name, values in _SITE_CHOICES.items()}
    return {**_GROUP_CHOICES, "leader": (None, *range(sites)), **by_site}


def features(sites: int) -> tuple[str, ...]:
    """The name of each element of an observation. More sites only append elements."""
    return (*_GROUP_FEATURES, *(f"{name}_{index}" for index in range(sites) for name in _SITE_FEATURES))


CHOICES, FEATURES = choices(MOST_SITES), features(MOST_SITES)


@dataclass(frozen=True)
class SiteTargets:
    """What an action asks of one site."""

    utilisation: float
    pools: str
    lease: bool


@dataclass(frozen=True)
class Targets:
    """A decoded action."""

    replace: Sequence[str]
    voter_market: Market
    leader: int | None
    secretaries: bool
    sites: Sequence[SiteTargets]


def action(*, sites: int = MOST_SITES, **numbers: int) -> NDArray[np.int64]:
    """The action with these elements of `choices`, and 0 for the others."""
    elements = choices(sites)
    if unknown := numbers.keys() - elements.keys():
        raise ValueError(f"found {', '.join(sorted(unknown))}, expected some of {', '.join(elements)}")
    return np.array([numbers.get(name, 0) for name in elements])


def decode(vector: ArrayLike, sites: int = MOST_SITES) -> Targets:
    """Check an action, and look up its numbers."""
    elements = choices(sites)
    numbers, sizes = np.asarray(vector), [len(values) for values in elements.values()]
    if numbers.shape != (len(sizes),) or numbers.dtype.kind not in "iu" or ((numbers < 0) | (numbers >= sizes)).any():
        raise ValueError(f"found the action {vector!r}, expected {len(sizes)} integers from 0 and below {sizes}")
    chosen = {name: values[number] for (name, values), number in zip(elements.items(), numbers, strict=True)}
    by_site = [SiteTargets(**{name: chosen[f"{name}_{index}"] for name in _SITE_CHOICES}) for index in range(sites)]
    return Targets(**{name: chosen[name] for name in _GROUP_CHOICES}, sites=by_site)


def encode(seen: Observation, before: Observation, sites: int = MOST_SITES) -> NDArray[np.float32]:
    """The `features`, each from 0 to 1. `before` is the observation of the previous step."""
    if len(seen.groups) != 1 or "observer" not in seen.limits.fleet_roles:
        raise ValueError(f"found {seen.system}, expected one group that can have observers")
    group = _group_features(seen)
    by_site = [_site_features(seen, before, index) for index in range(min(len(seen.sites), sites))]
    values = [group[name] for name in _GROUP_FEATURES] + [site[name] for site in by_site for name in _SITE_FEATURES]
    return np.array(values + [0] * (len(features(sites)) - len(values)), dtype=np.float32).clip(0, 1)


def demand(seen: Observation, site: Site) -> float:
    """The number of nodes that a site's load would fill."""
    nodes = [node for node in seen.nodes if node.site == site.name and node.reads_per_second]
    # Reads that were shed, or served by a node that is gone, need capacity too. The limit is for outages.
    growth = min(4, _ratio(site.reads.offered_per_second, sum(node.reads_per_second for node in nodes)))
    return growth * sum(node.capacity_used_ratio for node in nodes)


def voters(seen: Observation) -> list[Node]:
    """The voters that have instances."""
    return [node for node in seen.nodes if node.id in seen.groups[0].voters]


def failing_voters(seen: Observation) -> dict[str, list[int]]:
    """The IDs of the voters that are `lost`, `leaving` and `unhealthy`."""
    alive, writes = voters(seen), sum(site.writes.offered_per_second for site in seen.sites)
    # At low rates, a few entries say nothing about a node.
    most_lag = {s.name: max(10, writes * (2 * _to_leader_ms(seen, s) / 1000 + _LAG_SECONDS)) for s in seen.sites}
    return {
        "lost": sorted(set(seen.groups[0].voters) - {node.id for node in alive}),
        "leaving": [node.id for node in alive if node.leaving],
        "unhealthy": [n.id for n in alive if n.healthy is False or (n.lag_entries or 0) > most_lag[n.site]],
    }


def _group_features(seen: Observation) -> dict[str, float]:
    group = seen.groups[0]
    writes = sum(site.writes.offered_per_second for site in seen.sites)
    left = seen.budget.epochs_left * seen.epoch_seconds
    return {
        # Unlike a linear scale, this one needs no longest run.
        "time_left": left / (left + 3600),
        "time": seen.at_seconds / (seen.at_seconds + 3600),
        "write_share": _ratio(writes, writes + sum(site.reads.offered_per_second for site in seen.sites)),
        "read_slo": (seen.slo.read_ms or math.inf) / 600,
        "write_slo": (seen.slo.write_ms or math.inf) / 600,
        "notice": (seen.provider.notice_seconds or 0) / 120,
        "has_leases": seen.lease_sites is not None,
        "spot_takes_voters": any(offer.takes_voters and offer.market == "spot" for offer in seen.offers),
        "failure_tolerance": group.failure_tolerance / 2,
        "change_pending": group.change_pending,
        **{f"{reason}_voters": _ratio(len(ids), len(group.voters)) for reason, ids in failing_voters(seen).items()},
        "spot_voters": _ratio(sum(node.market == "spot" for node in voters(seen)), len(group.voters)),
    }


def _site_features(seen: Observation, before: Observation, index: int) -> dict[str, float]:
    site = seen.sites[index]
    nodes = [node for node in seen.nodes if node.site == site.name and not node.dismissed]
    spot, on_demand = seen.cheapest(site, "spot"), seen.cheapest(site, "on-demand")
    reads, earlier = site.reads.offered_per_second, before.sites[index].reads.offered_per_second
    return {
        "exists": 1,
        "reads": _ratio(reads, sum(each.reads.offered_per_second for each in seen.sites)),
        "writes": _ratio(site.writes.offered_per_second, sum(each.writes.offered_per_second for each in seen.sites)),
        "missed_reads": _missed(site.reads),
        "missed_writes": _missed(site.writes),
        "demand": demand(seen, site) / 6,
        "trend": 0.5 + _ratio(reads - earlier, reads + earlier),
        "capacity_used": max((node.capacity_used_ratio for node in nodes), default=0),
        "voters": sum(node.role == "voter" for node in nodes) / 3,
        "spot_observers": sum((node.role, node.market) == ("observer", "spot") for node in nodes) / 10,
        "on_demand_observers": sum((node.role, node.market) == ("observer", "on-demand") for node in nodes) / 10,
        "secretaries": any(node.role == "secretary" for node in nodes),
        "starting": _ratio(sum(not node.serving for node in nodes), len(nodes)),
        "leaving": _ratio(sum(node.leaving for node in nodes), len(nodes)),
        "leader": any(node.leader for node in nodes),
        "lease": site.name in (seen.lease_sites or ()),
        "round_trip": _to_leader_ms(seen, site) / 200,
        "spot_price": _ratio(spot.microusd_per_hour, 2 * on_demand.microusd_per_hour) if spot and on_demand else 1,
        "interruptions": spot.interruptions_per_hour / 2 if spot else 1,
    }


def _to_leader_ms(seen: Observation, site: Site) -> float:
    return next((site.round_trips_ms[node.site] for node in seen.nodes if node.leader), 0)


def _missed(traffic: Traffic) -> float:
    return _ratio(traffic.offered_per_second - traffic.goodput_per_second, traffic.offered_per_second)


def _ratio(part: float, whole: float) -> float:
    return part / whole if whole else 0
