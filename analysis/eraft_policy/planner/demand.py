"""How many nodes a site needs."""

from __future__ import annotations

from collections import deque
from operator import attrgetter, sub

from eraft_policy import Observation, Site

#: AWS's usual price between regions.
WAN_USD_PER_BYTE = 0.02 / 2**30
#: A rise is a step, and no trend, if this share of it took two epochs: a step usually falls inside one.
STEP_SHARE = 0.8
#: For this long, another step of the same factor is expected.
STEP_MEMORY_SECONDS = 1800
SMALLEST_STEP, LARGEST_STEP = 1.1, 2
#: Above this utilisation, sending the state to new nodes overloads the others.
STEP_UTILISATION = 0.9


def lead_seconds(seen: Observation) -> float:
    """The time from a request until the node serves, if its state transfer gets a quarter of a NIC."""
    egress = min(filter(None, map(attrgetter("egress_bytes_per_second"), seen.offers)), default=float("inf"))
    return seen.provider.start_up_seconds + seen.provider.boot_seconds + 4 * seen.groups[0].state_bytes / egress


class Outages:
    """Tells an epoch without load from one without data. Operations count when they end, so an outage hides some."""

    def __init__(self) -> None:
        """Nothing has failed yet."""
        self._is_disturbed = False

    def leave_epoch_intact(self, seen: Observation) -> bool:
        """Given every observation: whether this one ends an epoch in which the group had a leader throughout."""
        is_leaderless = seen.groups[0].leader is None
        # A run begins without a leader, and without a load that could be missed.
        self._is_disturbed |= is_leaderless and seen.trigger != "start"
        if seen.trigger != "epoch":
            return False
        is_intact, self._is_disturbed = not self._is_disturbed, is_leaderless
        return is_intact


class Demand:
    """A site's reads, in units of what one node can serve."""

    def __init__(self) -> None:
        """Nothing is known before the first epoch."""
        #: In the last epoch.
        self.work: float | None = None
        #: The highest recent forecast.
        self.peak = 0.0
        #: What it takes to absorb another step, which no new node would be in time for.
        self.step_capacity = 0.0
        #: The share of a node that one read per second takes, as last measured.
        self._cost = 0.0
        self._steps: deque[tuple[float, float]] = deque()
        self._works: deque[tuple[float, float]] = deque()
        self._rates: deque[tuple[float, float]] = deque()
        self._forecasts: deque[tuple[float, float]] = deque()
        self._members: deque[tuple[float, float]] = deque()

    def reliable_members(self, seen: Observation, site: Site, patience_seconds: float) -> int:
        """The fewest members that served lately. Otherwise each crash of a flapping one would hire an observer."""
        count = sum(node.role != "observer" and node.replaces is None for node in seen.replicas(site))
        return int(min(_recent(self._members, seen.at_seconds, count, patience_seconds)))

    def record(self, seen: Observation, site: Site, trend: float, patience_seconds: float) -> None:
        """Add an epoch whose rates are the load's."""
        # The replica with the least other work shows the cost of a read.
        costs = [node.capacity_used_ratio / node.reads_per_second for node in seen.nodes if node.reads_per_second]
        self._cost = min(filter(None, costs), default=self._cost)
        cost, rate = self._cost, site.reads.offered_per_second
        if rate and not cost:
            return
        rates = _recent(self._rates, seen.at_seconds, rate, lead_seconds(seen))
        rise = max(0.0, rate - rates[0])
        # A shorter history cannot tell a step from a trend.
        if rise and len(rates) > 3 and max(map(sub, rates[2:], rates)) >= STEP_SHARE * rise:
            rise = 0
        self.work = cost * rate
        # Neither the recovery from a dip nor the noise of a light load is a step.
        before = max(rates[:-2], default=rate)
        step = min(LARGEST_STEP, rate / before) if cost * before >= 1 and rate >= SMALLEST_STEP * before else 0
        headroom = _highest(self._steps, seen.at_seconds, step, STEP_MEMORY_SECONDS) / STEP_UTILISATION
        self.step_capacity = _highest(self._works, seen.at_seconds, self.work, patience_seconds) * headroom
        forecast = cost * (rate + trend * min(rise, rate / 2))
        self.peak = _highest(self._forecasts, seen.at_seconds, forecast, patience_seconds)


def _recent(history: deque[tuple[float, float]], now: float, value: float, seconds: float) -> list[float]:
    """Add a value, and return those of the last seconds, oldest first."""
    history.append((now, value))
    while history[0][0] < now - seconds:
        history.popleft()
    return [each for _, each in history]


def _highest(history: deque[tuple[float, float]], now: float, value: float, seconds: float) -> float:
    """The highest of `_recent`. Values that cannot be the highest again are dropped, so the history stays short."""
    while history and history[-1][1] <= value:
        history.pop()
    return _recent(history, now, value, seconds)[0]


def needs_secretary(seen: Observation, site: Site) -> bool:
    """Whether sending the log to a site once, instead of to each member, saves more than an instance costs."""
    here = [node for node in seen.nodes if node.site == site.name]
    members = [node for node in here if node.role == "voter" and node.serving]
    if len(members) < 2 or any(node.leader for node in members):
        return False
    sizes = [node.egress_bytes_per_second / node.reads_per_second for node in seen.nodes if node.reads_per_second]
    offer = seen.cheapest(site)
    if not sizes or offer is None:
        return False
    # A write is assumed to be as large as a read's reply.
    log_bytes_per_hour = 3600 * min(sizes) * sum(each.writes.offered_per_second for each in seen.sites)
    hysteresis = 0.8 if any(node.role == "secretary" for node in here) else 1.2
    return (len(members) - 1) * log_bytes_per_hour * WAN_USD_PER_BYTE > hysteresis * offer.microusd_per_hour / 1e6
