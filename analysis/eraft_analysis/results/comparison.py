"""Runs of one spec as pools to compare, and the spans that are comparable."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
import polars as pl

from eraft_analysis.results import labels
from eraft_analysis.results.alike import Span, spans
from eraft_analysis.results.statistics import NON_NEGATIVE, Interval, interval
from eraft_analysis.traces.run import ALL, Run
from eraft_analysis.traces.totals import weighted_percentiles

#: The percentiles of the table.
_SHARES = (0.5, 0.95)


@dataclass(frozen=True)
class Pool:
    """Runs that count as one: all that differ only in their seeds, or a single run."""

    name: str
    runs: tuple[Run, ...]

    @property
    def operations(self) -> list[str]:
        """What the clients of any of the runs did; reads first."""
        return list(dict.fromkeys(name for run in self.runs for name in run.operations))

    @property
    def sites(self) -> list[str]:
        """The sites of the runs."""
        return list(dict.fromkeys(site for run in self.runs for site in run.sites))

    def latencies(self, operation: str, site: str | None) -> pl.Series:
        """The latencies in ms of what began after the warm-up and ended well, at one site or at all.

        In a weighted run each is repeated by its weight.
        """
        return _repeated(pl.concat([_latencies(run, operation, site) for run in self.runs]))

    def mean(self, measure: Callable[[Run], float | None]) -> float | None:
        """The mean of a number over the runs that have it."""
        found = self.interval(measure)
        return None if found is None else found.mean

    def interval(self, measure: Callable[[Run], float | None]) -> Interval | None:
        """The mean of a number over the runs that have it, with its confidence interval."""
        values = [value for run in self.runs if (value := measure(run)) is not None]
        return interval(values) if values else None


@dataclass(frozen=True)
class Comparison:
    """The runs of one spec, as pools of which the first is the baseline."""

    spec: str
    pools: tuple[Pool, ...]
    #: Whether only spans with the same leaders and faults count. Different systems differ in those by design.
    is_matched: bool = True

    @property
    def runs(self) -> list[Run]:
        """The runs of all pools."""
        return [run for pool in self.pools for run in pool.runs]

    @cached_property
    def spans(self) -> list[Span]:
        """The time after the warm-up, cut where a run changes who leads or which faults are at work."""
        found = spans([pool.runs for pool in self.pools])
        return found if self.is_matched else [replace(span, kept=(True,) * len(span.kept)) for span in found]

    @property
    def has_latencies(self) -> bool:
        """Whether any operation is compared."""
        pools = range(len(self.pools))
        return any(len(self.weighted_latencies(pool, name, None)) for pool in pools for name in self.operations)

    @cached_property
    def _intervals(self) -> list[list[tuple[float, float]]]:
        """What is compared of each run; an interval that lasts until the load ends has no end."""
        found: list[list[tuple[float, float]]] = [[] for _ in self.runs]
        for span in self.spans:
            end = math.inf if span is self.spans[-1] else span.end
            for intervals, is_kept in zip(found, span.kept, strict=True):
                if is_kept and intervals and intervals[-1][1] == span.start:
                    intervals[-1] = (intervals[-1][0], end)
                elif is_kept:
                    intervals.append((span.start, end))
        return found

    def compared(self, run: int) -> float:
        """How many seconds of a run are compared."""
        return sum(span.end - span.start for span in self.spans if span.kept[run])

    def places(self, pool: int) -> range:
        """The places of a pool's runs among all."""
        first = sum(len(before.runs) for before in self.pools[:pool])
        return range(first, first + len(self.pools[pool].runs))

    def latencies(self, pool: int, operation: str, site: str | None) -> pl.Series:
        """The latencies in ms of a pool's operations that began, ended well, and lie in a span that is compared.

        In a weighted run each is repeated by its weight, which `weighted_latencies` avoids.
        """
        return _repeated(self.weighted_latencies(pool, operation, site))

    def weighted_latencies(self, pool: int, operation: str, site: str | None) -> pl.DataFrame:
        """The same operations as rows with `latency_ms` and `weight`."""
        return pl.concat(
            [_latencies(self.runs[place], operation, site, self._intervals[place]) for place in self.places(pool)]
        )

    @property
    def operations(self) -> list[str]:
        """What the clients did in every pool."""
        first, *others = [pool.operations for pool in self.pools]
        return [name for name in first if all(name in other for other in others)]


@dataclass(frozen=True)
class Row:
    """A line of the table: a number in ms for each pool."""

    label: str
    measure: str
    operation: str
    site: str
    values: tuple[float | None, ...]
    #: Whether the numbers are a single draw each, of which a ratio says nothing.
    are_draws: bool = False
    #: Half the width of each number's 95 % confidence interval, for means over runs; 0 where there is none.
    halves: tuple[float, ...] = ()
    #: For means over runs, the intervals that stay above 0.
    intervals: tuple[Interval | None, ...] = ()

    def ratio(self, number: int) -> float | None:
        """One of the numbers over the first; None when it would say nothing."""
        if self.are_draws:
            return None
        first, value = self.values[0], self.values[number]
        return value / first if first and value is not None else None


def comparisons(runs: Sequence[Run]) -> list[Comparison]:
    """Compare runs: two as they are, more by the spec's name. Raises AnalysisError for an incomplete one."""
    specs: dict[str, list[Run]] = {}
    for run in runs:
        run.require_complete()
        specs.setdefault(runs[0].manifest.name if len(runs) == 2 else run.manifest.name, []).append(run)
    return [_comparison(spec, same, is_alone=len(specs) == 1) for spec, same in specs.items()]


def _comparison(spec: str, runs: Sequence[Run], is_alone: bool) -> Comparison:
    """Pool runs by what differs in their specs; if nothing does, the only spec's runs stand apart by seed."""
    names = labels.names(runs)
    if is_alone and not any(names):
        made = Comparison(spec, tuple(Pool(f"seed {run.manifest.seed}", (run,)) for run in runs))
        return made if made.has_latencies else replace(made, is_matched=False)
    pools: dict[str, list[Run]] = {}
    for run, name in zip(runs, names, strict=True):
        pools.setdefault(name or world_of(run), []).append(run)
    is_one_spec = all(run.manifest.spec.get("system") == runs[0].manifest.spec.get("system") for run in runs)
    is_one_spec &= len(pools) == len({world_of(run) for run in runs})
    return Comparison(spec, tuple(Pool(name, tuple(same)) for name, same in pools.items()), is_one_spec)


def rows(comparison: Comparison) -> Iterator[Row]:
    """Give the percentiles of each operation at each site, and the time without a leader."""
    pools = comparison.pools
    for operation in comparison.operations:
        for site in [*pools[0].sites, None]:
            latencies = [comparison.weighted_latencies(number, operation, site) for number in range(len(pools))]
            for share in _SHARES:
                measure = f"p{share * 100:g}"
                values = tuple(
                    float(weighted_percentiles(part, [share])[0]) if len(part) else None for part in latencies
                )
                yield Row(f"{operation} {site or ALL} {measure} ms", measure, operation, site or ALL, values)
    for label, measure, number in (
        ("first leader after ms", "first_leader", _first),
        ("later leaderless ms", "leaderless", _later),
    ):
        means = [pool.interval(number) for pool in pools]
        if not any(means):
            continue
        are_draws = any(mean is not None and mean.count == 1 for mean in means)
        values = tuple(None if mean is None else mean.mean for mean in means)
        halves = tuple(0.0 if mean is None else mean.half for mean in means)
        bounded = tuple(None if mean is None else interval(mean.values, NON_NEGATIVE) for mean in means)
        yield Row(label, measure, "", "", values, are_draws, halves, bounded)


def world_of(run: Run) -> str:
    """The other system that it ran, or its world, or the name of its directory."""
    return run.manifest.implementation or run.manifest.world or run.path.name


def _latencies(
    run: Run, operation: str, site: str | None, intervals: Sequence[tuple[float, float]] | None = None
) -> pl.DataFrame:
    """The latencies of a run after its warm-up, or of the operations that lie in one of the intervals."""
    rows = run.trace("latency", ["intended_s", "site", "operation", "latency_ms", "outcome", "weight"])
    kept = (pl.col("outcome") == "ok") & (pl.col("intended_s") >= run.manifest.warmup_s)
    if intervals is not None:
        # The intervals are in order and apart, so only the last that began before an operation can hold it.
        firsts, lasts = np.array([(-math.inf, -math.inf), *intervals]).T
        limits = lasts[np.searchsorted(firsts, rows["intended_s"].to_numpy(), "right") - 1]
        kept &= pl.col("intended_s") + pl.col("latency_ms") / 1000 <= pl.Series(limits)
    kept &= pl.col("operation") == operation
    if site is not None:
        kept &= pl.col("site") == site
    return rows.filter(kept).select("latency_ms", "weight")


def _repeated(rows: pl.DataFrame) -> pl.Series:
    return pl.Series("latency_ms", np.repeat(rows["latency_ms"].to_numpy(), rows["weight"].cast(pl.Int64).to_numpy()))


def _first(run: Run) -> float | None:
    first = [election.leaderless_ms for election in run.elections if election.old_leader is None]
    return first[0] if first else None


def _later(run: Run) -> float | None:
    if not run.has("elections"):
        return None
    return float(run.trace("elections").filter(pl.col("old_leader").is_not_null())["leaderless_ms"].sum())
