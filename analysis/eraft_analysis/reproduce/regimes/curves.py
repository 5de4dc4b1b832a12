"""A system's capacity and bill by size, and the two comparisons that follow from a pair of such curves."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import astuple, dataclass, fields, replace
from functools import cached_property

import numpy as np

from eraft_analysis.reproduce.comparison import saving
from eraft_analysis.reproduce.regimes.rules import LOADS, UTILISATION


@dataclass(frozen=True)
class Pricing:
    """How a bill is added up."""

    #: The price of a spot instance, as a share of the on-demand price.
    spot_ratio: float
    #: Whether disks and data transfer count, or only instances.
    is_whole: bool = False


@dataclass(frozen=True)
class Point:
    """A deployment, and a load that it serves. Amounts are USD per day; spot instances have the on-demand price."""

    size: float
    machines: float
    #: The machines that can be busy, since every site has the same load and the smallest limits it.
    usable: float
    #: In machines' worth.
    load: float
    on_demand_usd: float
    spot_usd: float
    disks_usd: float
    transfer_usd: float

    def cost(self, pricing: Pricing) -> float:
        """Its bill."""
        rest = self.disks_usd + self.transfer_usd
        return self.on_demand_usd + pricing.spot_ratio * self.spot_usd + pricing.is_whole * rest

    def at(self, load: float) -> Point:
        """The same machines with another load."""
        return replace(self, load=load, transfer_usd=self.transfer_usd * load / self.load)

    def times(self, factor: float) -> Point:
        """Several such deployments, each with its share of the keys."""
        return Point(*(factor * value for value in astuple(self)))


COLUMNS = tuple(field.name for field in fields(Point))


@dataclass(frozen=True)
class Curve:
    """Deployments at their capacity, by rising size."""

    points: Sequence[Point]
    #: Whether larger sizes are the most efficient one `times` a factor, as with Multi-Raft, whose groups share nothing.
    is_divisible: bool = False

    @cached_property
    def _sized(self) -> list[Point]:
        """Every size, at the load that it is planned for."""
        if not self.points:
            return []
        last, known = self.points[-1], np.array([astuple(point) for point in self.points]).T
        found = []
        for size in range(int(self.points[0].size), int(last.size) + 1):
            linear = Point(*(float(np.interp(size, known[0], column)) for column in known))
            # By Amdahl's law, the time per operation is linear in the reciprocal of the machines.
            capacity = 1 / np.interp(-1 / linear.usable, -1 / known[2], 1 / known[3])
            found.append(linear.at(UTILISATION * float(capacity)))
        if not self.is_divisible:
            return found
        best = max(self.points, key=lambda point: point.load / point.machines)
        unit = best.at(UTILISATION * best.load)
        sizes = range(int(unit.size) + 1, math.ceil(unit.size * LOADS[-1] / unit.load) + 1)
        return [point for point in found if point.size <= unit.size] + [unit.times(size / unit.size) for size in sizes]

    def serving(self, load: float) -> Point | None:
        """The smallest deployment for a load, if there is one."""
        return next((point.at(load) for point in self._sized if point.load >= load), None)

    def within(self, budget: float, pricing: Pricing) -> Point | None:
        """The deployment that serves the most for a budget, at that load."""
        found = []
        for point in self._sized:
            fixed = point.at(0).cost(pricing)
            left, variable = budget * (1 + 1e-9) - fixed, point.cost(pricing) - fixed
            if left > 0:
                found.append(point.at(point.load * min(1, left / variable)) if variable else point)
        return max(found, key=lambda point: point.load, default=None)


@dataclass(frozen=True)
class Rivals:
    """The two systems for one service and share of writes. A result is None if one of them cannot serve the load."""

    geo: Curve
    #: Each design of Multi-Raft.
    multis: Sequence[Curve]

    def saving(self, load: float, pricing: Pricing) -> float | None:
        """In percent of the lowest bill of Multi-Raft."""
        ours = self.geo.serving(load)
        theirs = [point.cost(pricing) for curve in self.multis if (point := curve.serving(load))]
        return saving(ours.cost(pricing), min(theirs)) if ours and theirs else None

    def goodput(self, load: float, pricing: Pricing) -> float | None:
        """The ratio of what the two serve for the bill that geo-raft has at this load."""
        if (sized := self.geo.serving(load)) is None:
            return None
        ours, *others = (curve.within(sized.cost(pricing), pricing) for curve in (self.geo, *self.multis))
        theirs = [point.load for point in others if point]
        return ours.load / max(theirs) if ours and theirs else None
