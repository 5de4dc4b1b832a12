"""Lists a family's designs in the order of their estimated cost, by uniform-cost search over the flow model."""

from __future__ import annotations

import heapq
from collections.abc import Iterator
from functools import cache, partial
from itertools import chain, count

from eraft_analysis.design.design import MULTI_RAFT, Design
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.space import Space, survives

#: Bounds the time spent on a family that cannot carry the load.
_MOST_GROWN = 4000
#: Designs of about the same cost differ in what unequal members save, so up to this many are compared.
_LOOKAHEAD = 24
#: The share of the bill for which a witness or a further type is worth having.
_LEAST_SAVING = 0.01


class Candidates:
    """The designs worth simulating."""

    def __init__(self, space: Space) -> None:
        """Estimate the smallest designs."""
        self.space = space
        self.estimate = cache(partial(Estimate, space.question))
        self._smallest = [self.estimate(design) for design in dict.fromkeys(space.smallest())]
        self._rejected: dict[Design, Estimate] = {}

    def cheapest(self, utilisation: float, latency: float = 1) -> Iterator[Design]:
        """Those within a utilisation and a share of the SLO, with and without the savings of unequal members."""
        waiting: list[Design] = []
        seen: set[Design] = set()
        horizon = 0.0
        for estimate, fits in self._grown(utilisation, latency):
            if fits:
                horizon = horizon if waiting else (1 + _LEAST_SAVING) * estimate.cost
                found = dict.fromkeys((self._lightened(estimate.design, utilisation, latency), estimate.design))
                waiting += [each for each in found if each not in seen]
                seen.update(found)
            if estimate.cost > horizon or len(waiting) >= _LOOKAHEAD or not self.space.varies_members:
                yield from sorted(waiting, key=self._rank)
                waiting.clear()
        yield from sorted(waiting, key=self._rank)

    def _rank(self, design: Design) -> float:
        """A full voter on the same small machine is better than a witness, because it is one more copy of the state."""
        return self.estimate(design).cost * (1 + _LEAST_SAVING * sum(design.witnesses))

    def _lightened(self, design: Design, utilisation: float, latency: float) -> Design:
        """After taking the step that saves most, for as long as one fits."""
        bound = (1 - _LEAST_SAVING) * self.estimate(design).cost
        steps = map(self.estimate, sorted(self.space.lighter(design), key=self._rank))
        best = next((each for each in steps if each.cost < bound and each.fits(utilisation, latency)), None)
        return self._lightened(best.design, utilisation, latency) if best else design

    def _grown(self, utilisation: float, latency: float) -> Iterator[tuple[Estimate, bool]]:
        """The possible answers by cost, and whether they fit. Each is grown only until it does."""
        order = count()
        queue = [
            (each.cost, each.latency[0], next(order), each) for each in self._smallest if each.latency[0] <= latency
        ]
        heapq.heapify(queue)
        seen = {each.design for each in self._smallest}
        while queue:
            estimate = heapq.heappop(queue)[-1]
            if self.space.contains(estimate.design):
                yield estimate, (fits := estimate.fits(utilisation, latency))
                if fits:
                    continue
                self._rejected[estimate.design] = estimate
            if len(seen) < len(self._smallest) + _MOST_GROWN:
                for each in map(self.estimate, self._remedies(estimate, utilisation)):
                    if each.design not in seen:
                        seen.add(each.design)
                        heapq.heappush(queue, (each.cost, each.latency[0], next(order), each))

    def faster(self, utilisation: float) -> Iterator[Design]:
        """The model's frontier: each design is the cheapest that is a tenth faster than the one before."""
        latency = 1.0
        while latency and (design := next(self.cheapest(utilisation, latency), None)):
            yield design
            latency = 0.9 * self.estimate(design).latency[0]

    def closest(self) -> Design | None:
        """The design that misses by the least, for a family of which none fits."""
        least = min((each.latency[0] for each in self._smallest), default=0)
        if least > 1:
            next(self.cheapest(0.9, 1.02 * least), None)
        found = min(
            self._rejected.values(),
            key=lambda each: (round(max(1, each.limit[0]) * max(0.9, each.utilisation), 2), each.cost),
            default=None,
        )
        return found.design if found else None

    def _remedies(self, estimate: Estimate, utilisation: float) -> Iterator[Design]:
        space, design = self.space, estimate.design
        is_hopeless = estimate.storage[0] > 1 and space.family != MULTI_RAFT
        if not survives(space.question, design.voters, design.witnesses):
            yield from space.with_more_voters(design)
        elif estimate.storage[0] > 1 and not is_hopeless:
            yield from space.grown(design, [estimate.storage[2]], estimate.storage[0])
        elif estimate.utilisation > utilisation and not is_hopeless:
            used, node, flows = estimate.tightest
            # If the log alone is too much, only sending fewer copies helps.
            is_log = flows.utilisation(node._replace(reads=0)) > utilisation and space.family != MULTI_RAFT
            others = [] if design.hosts else [site for site in space.sites if site != node.site]
            for each in chain(space.grown(design, [node.site], used / utilisation), space.grown(design, others)):
                if is_log and each.secretaries == design.secretaries:
                    continue
                # Groups divide unevenly, so one more machine may help only together with the next.
                if space.family == MULTI_RAFT or self.estimate(each).utilisation_of(node) < used:
                    yield each
        if design.family != space.family and max(design.learners) < 2:
            yield from space.grown(design, space.sites)
