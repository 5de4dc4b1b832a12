"""The clock of a run of format 1 or 2, and what of it was simulated; later formats have `segments` instead.

In such a sampled run only the beginning of each epoch is simulated. Each part stands at the start of its epoch on the
run's clock; in simulated time one part follows the other at once. What is measured is measured in simulated time.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np

#: Traces have six decimals: what is nearer to a border than this stands on it.
_NEAR = 5e-7


@dataclass(frozen=True)
class Sampling:
    """How a run is sampled: `part` seconds at the start of every `epoch` seconds, until the load ends at `duration`."""

    epoch: float
    part: float
    duration: float

    @property
    def simulated(self) -> float:
        """The simulated time until the load ends."""
        epochs = (self.duration + _NEAR) // self.epoch
        return epochs * self.part + min(max(self.duration - epochs * self.epoch, 0.0), self.part)


@dataclass(frozen=True)
class RunClock:
    """Translates between the run's clock and simulated time; both are the same unless the run is sampled.

    Every function takes a number of seconds or an array of them.
    """

    sampling: Sampling | None = None

    def run(self, simulated: Any) -> Any:
        """The run's clock at a moment of simulated time; the border of two parts is the start of the later one."""
        return self._run(simulated, np.floor, _NEAR)

    def run_end(self, simulated: Any) -> Any:
        """The same of the moment at which something ends; the border is the end of the earlier part."""
        return self._run(simulated, _number_before, -_NEAR)

    def _run(self, simulated: Any, number: Any, near: float) -> Any:
        if self.sampling is None:
            return simulated
        part, end = self.sampling.part, self.sampling.simulated
        place = np.maximum(number((simulated + near) / part), 0)
        within = np.clip(simulated - place * part, 0, part)
        # What goes on after the end of the load follows it at once.
        after = self.sampling.duration + simulated - end
        return np.where(simulated + near >= end, after, place * self.sampling.epoch + within)

    def simulated(self, moment: Any) -> Any:
        """The simulated time at a moment of the run; all between two parts is the border of them."""
        if self.sampling is None:
            return moment
        epoch, part, duration = self.sampling.epoch, self.sampling.part, self.sampling.duration
        place = np.floor((moment + _NEAR) / epoch)
        before = place * part + np.clip(moment - place * epoch, 0, part)
        return np.where(moment + _NEAR >= duration, self.sampling.simulated + moment - duration, before)

    def pieces(self, start: float, end: float) -> list[tuple[float, float]]:
        """What of an interval of the run was simulated: the whole of it, or its share of each part that it touches."""
        if self.sampling is None:
            return [(start, end)]
        part = self.sampling.part
        first, last = float(self.simulated(start)), float(self.simulated(end))
        borders = part * np.arange(np.floor((first + _NEAR) / part) + 1, np.ceil((last - _NEAR) / part))
        edges = np.concatenate(([first], borders, [last]))
        return list(zip(self.run(edges[:-1]).tolist(), self.run_end(edges[1:]).tolist(), strict=True))

    def lasting(self, start: Any, end: Any) -> Any:
        """How much simulated time lies between two moments of the run."""
        return self.simulated(end) - self.simulated(start)


def _number_before(place: Any) -> Any:
    """The number of the part that ends at a border, or in which a moment lies."""
    return np.ceil(place) - 1
