"""A workload reduced to what sizes a system: its means and its peaks."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from statistics import fmean
from typing import Any

import numpy as np

from eraft_analysis.program.specs import Spec, duration, steps_of
from eraft_analysis.traces.quantity import scale
from eraft_analysis.traces.run import READS

#: A peak is a mean over this many seconds, so that the noise of a trace does not size the system.
_PEAK_SECONDS = 60
#: Writes that begin with a read, and those that carry a whole value.
_READING = ("read-modify-write", "compare-and-swap")
_STORING = ("update", "insert", *_READING)


@dataclass(frozen=True)
class Level:
    """A constant load, in operations per second by site."""

    #: The phase of the workload whose mix, keys and consistency it has.
    phase: int
    rates: tuple[float, ...]
    #: Requests; an operation may be both a read and a write.
    reads: tuple[float, ...]
    writes: tuple[float, ...]
    read_bytes: float
    write_bytes: float
    is_linearizable: bool

    def scaled(self, factor: float) -> Level:
        """With every rate multiplied."""
        rates, reads, writes = (tuple(factor * rate for rate in each) for each in (self.rates, self.reads, self.writes))
        return replace(self, rates=rates, reads=reads, writes=writes)


@dataclass(frozen=True)
class Load:
    """The levels that stand for a workload."""

    #: Each phase's mean, with its share of the run.
    means: tuple[tuple[Level, float], ...]
    #: In each phase, the busiest moment of each site and of all together.
    peaks: tuple[Level, ...]
    #: Evenly spaced moments of each phase, with their shares of the run.
    samples: tuple[tuple[Level, float], ...]
    #: How often any rate changes.
    changes: int

    @property
    def mean_rate(self) -> float:
        """Operations per second, of all sites."""
        return sum(sum(level.rates) * share for level, share in self.means)

    @property
    def varies(self) -> bool:
        """Whether there is anything to scale for."""
        return self.changes > 0

    def scaled(self, factor: float) -> Load:
        """With every rate multiplied."""
        means, samples = (
            tuple((level.scaled(factor), share) for level, share in each) for each in (self.means, self.samples)
        )
        return Load(means, tuple(level.scaled(factor) for level in self.peaks), samples, self.changes)

    @staticmethod
    def of(spec: Spec, mixes: Sequence[Mapping[str, float]]) -> Load:
        """The load of a resolved spec."""
        end = duration(spec["duration"])
        starts = [min(end, duration(phase["from"])) for phase in spec["workload"]]
        means, peaks, samples, changes = [], [], [], -1
        for index, length in enumerate(np.diff([*starts, end]).tolist()):
            if length <= 0:
                continue
            steps = [site_steps(spec["workload"][index], site) for site in spec["sites"]]
            changes += len({at for each in steps for at, _ in each if at < length})
            rates = np.array([_binned(each, length) for each in steps])
            means.append((_level(spec, index, mixes[index], rates.mean(axis=1)), length / end))
            # 47 intervals do not fall in step with days.
            spaced = np.linspace(0, rates.shape[1] - 1, 48).astype(int)
            samples += [(_level(spec, index, mixes[index], rates[:, at]), length / end / len(spaced)) for at in spaced]
            total = rates.sum(axis=0)
            # Of a site's equally busy moments, the one with the most load elsewhere.
            moments = {int(np.lexsort((total, row))[-1]) for row in (*rates, total) if row.any()}
            peaks += [_level(spec, index, mixes[index], rates[:, moment]) for moment in sorted(moments)]
        return Load(
            tuple(means),
            tuple(peak for peak in peaks if not any(_exceeds(p, peak) for p in peaks)),
            tuple(samples),
            changes,
        )


def site_steps(phase: Mapping[str, Any], site: str) -> list[tuple[float, float]]:
    """A site's rate in a resolved phase, as steps of seconds since its start and operations per second."""
    given, factor = phase.get("trace", phase.get("rate")), phase.get("scale", 1)
    if isinstance(given, dict):
        given = given.get(site)
    else:
        given, factor = given if site in phase["sites"] else None, factor / len(phase["sites"])
    if given is None:
        return [(0, 0)]
    steps = steps_of(given) if "trace" in phase else [(0, base_units(given))]
    return [(at, factor * rate) for at, rate in steps]


def base_units(value: str | list[str]) -> float:
    """A quantity of a resolved spec, or the middle of a range, in bytes or per second."""
    found = scale([value] if isinstance(value, str) else value)
    if found is None:
        raise ValueError(f"not a quantity: {value}")
    return fmean(found.values.values()) * found.factor


def _binned(steps: Sequence[tuple[float, float]], length: float) -> np.ndarray:
    times, rates = np.array([(0, 0), *(step for step in steps if step[0] < length), (length, 0)], dtype=float).T
    operations = np.concatenate(([0], np.cumsum(rates[:-1] * np.diff(times))))
    borders = np.linspace(0, length, max(1, int(length / _PEAK_SECONDS)) + 1)
    return np.round(np.diff(np.interp(borders, times, operations)) / np.diff(borders), 3)


def _level(spec: Spec, index: int, mix: Mapping[str, float], rates: np.ndarray) -> Level:
    def share(kinds: Sequence[str]) -> float:
        return sum(mix.get(kind, 0) for kind in kinds)

    phase = spec["workload"][index]
    value = base_units(phase["value"])
    reads, writes = share((*READS, *_READING)), share([kind for kind in mix if kind not in READS])
    values_read = reads + share(["scan"]) * (spec["clients"]["longest_scan"] - 1) / 2
    return Level(
        index,
        tuple(rates.tolist()),
        tuple((rates * reads).tolist()),
        tuple((rates * writes).tolist()),
        value * values_read / reads if reads else 0,
        value * share(_STORING) / writes if writes else 0,
        phase["read"] == "linearizable",
    )


def _exceeds(one: Level, other: Level) -> bool:
    ours, theirs = ((*x.reads, *x.writes, x.read_bytes, x.write_bytes, x.is_linearizable) for x in (one, other))
    return ours != theirs and all(a >= b for a, b in zip(ours, theirs, strict=True))
