"""The table that ends a run, counted again from its raw files as docs/reference/metrics.md says."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.traces.excerpt import Excerpt
from eraft_analysis.traces.run import ALL, Run

#: The percentiles of the table.
SHARES = {"p50_ms": 0.5, "p95_ms": 0.95, "p99_ms": 0.99}
_COUNTS = ("offered", "ok", "failed", "unknown", "good")
#: A site's outage begins and ends a little apart from its group's, so a difference counts from this many seconds on.
_NOTABLE = 1


@dataclass(frozen=True)
class Line:
    """The operations of a kind from a site, or all of either, that were meant to start after the warm-up."""

    site: str
    operation: str
    offered: int
    ok: int
    failed: int
    unknown: int
    #: Those that ended well within the objective.
    good: int
    #: By the names of `SHARES`, of those that ended well; empty when their latencies were not recorded.
    latencies: Mapping[str, float]
    #: The failed ones that the load generator never sent; None when that was not recorded.
    shed: int | None = None

    @property
    def counts(self) -> list[str]:
        """The table's cells for offered, ok, failed, shed and unknown."""
        counts = (self.offered, self.ok, self.failed, self.shed, self.unknown)
        return ["-" if count is None else f"{count:,}" for count in counts]


def percentile(ordered: Sequence[float] | pl.Series, share: float) -> float:
    """The nearest-rank percentile: of n values in order, the ⌈share · n⌉th; raises ValueError without any."""
    if not len(ordered):
        raise ValueError("there is no value")
    # A share such as 0.95 is a little off in binary: 0.95 · 20 must stay 19.
    return float(ordered[max(math.ceil(share * len(ordered) - 1e-9), 1) - 1])


def weighted_percentiles(rows: pl.DataFrame, shares: Sequence[float] | np.ndarray) -> np.ndarray:
    """The nearest-rank percentiles of `latency_ms`, each row counted `weight` times; raises ValueError without rows."""
    if rows.is_empty():
        raise ValueError("there is no value")
    ordered = rows.select("latency_ms", "weight").sort("latency_ms")
    passed = ordered["weight"].cum_sum().to_numpy()
    # The same allowance for binary fractions, but relative: weights add up to billions.
    ranks = np.ceil(np.asarray(shares) * passed[-1] * (1 - 1e-14))
    return ordered["latency_ms"].to_numpy()[np.searchsorted(passed, ranks)]


def dollars(amount: float) -> str:
    """An amount of money; a short run costs less than a cent."""
    return f"${amount:,.2f}" if amount >= 1 or amount == 0 else f"${amount:.4f}"


@dataclass(frozen=True)
class Unavailability:
    """The seconds after the warm-up that outages cover."""

    reads: float
    writes: float
    any: float


class Totals:
    """What a run came to, weighted. Where `latency.csv` lacks operations, the run's own totals stand in."""

    def __init__(self, run: Run) -> None:
        """Count a run."""
        self.run = run

    @property
    def source(self) -> str:
        """The file that the lines are counted from."""
        if self._is_whole:
            return "latency.csv"
        return "availability.csv" if self.run.manifest.summary is None else "manifest.json"

    @cached_property
    def lines(self) -> list[Line]:
        """A line for each kind and site with operations, the sums last."""
        if self._is_whole:
            return list(self._raw())
        return list(self._windows() if self.run.manifest.summary is None else self._recorded())

    @property
    def whole(self) -> Line | None:
        """The line of all operations; None without any."""
        return next((line for line in self.lines if line.site == line.operation == ALL), None)

    def standard_error(self, name: str) -> float | None:
        """The standard error that a sampled run recorded for one of its estimates, such as `goodput_per_s`."""
        error: float | None = ((self.run.manifest.summary or {}).get("standard_errors") or {}).get(name)
        return error

    def interval(self, name: str) -> tuple[float, float] | None:
        """The 95 % interval that a sampled run recorded for the full run's value, if any."""
        bounds = ((self.run.manifest.summary or {}).get("intervals") or {}).get(name)
        return (bounds["low"], bounds["high"]) if bounds else None

    @cached_property
    def cost(self) -> tuple[float, float] | None:
        """The bill in US dollars, and the part of it for instances; None if there is none, as for an excerpt."""
        rows = self.run.trace("cost", ["kind", "cost_usd"])
        if rows.is_empty() or self.run.is_excerpt:
            return None
        return float(rows["cost_usd"].sum()), float(rows.filter(pl.col("kind") == "instance")["cost_usd"].sum())

    @cached_property
    def disk_cost(self) -> float:
        """The part of the bill for disks, in US dollars."""
        return self._cost_of("disk")

    @cached_property
    def credit_cost(self) -> float:
        """The part of the bill for surplus CPU credits, in US dollars."""
        return self._cost_of("credits")

    def _cost_of(self, kind: str) -> float:
        return float(self.run.trace("cost", ["kind", "cost_usd"]).filter(pl.col("kind") == kind)["cost_usd"].sum())

    @property
    def elections(self) -> int:
        """The number of elections won in the whole run."""
        return sum(election.weight for election in self.run.elections)

    def goodput(self, line: Line) -> float | None:
        """Good operations for each second of the load after the warm-up; None when no such time was simulated."""
        return line.good / self.run.measured if self.run.measured > 0 else None

    @property
    def throughput(self) -> float | None:
        """Successes that ended in the measured time, per second. A backlog that drains after the load is not in it."""
        run = self.run
        windows = run.trace("latency_windows", ["start_s", "end_s", "site", "operation", "count", "weight"])
        if windows.is_empty() or run.measured == 0:
            return None
        return Excerpt(run.manifest.warmup_s, run.load_end, run.segments).successes(windows) / run.measured

    @cached_property
    def leaderless(self) -> float:
        """The seconds after the warm-up in which a group had no leader before it got one, added up over groups."""
        run, warmup = self.run, self.run.manifest.warmup_s
        return sum(max(run.counted(max(election.lost, warmup), election.won), 0.0) for election in run.elections)

    @cached_property
    def sites(self) -> dict[str, Unavailability]:
        """The outages of each site with clients; empty if the run has no `site_outages.csv`."""
        if not self.run.has("site_outages"):
            return {}
        offering = self.run.trace("availability").filter(pl.col("offered") > 0)["site"]
        named = dict.fromkeys([*offering.unique(maintain_order=True), *self.run.trace("site_outages")["site"]])
        kinds = (("read",), ("write",), ("read", "write"))
        return {
            site: Unavailability(*(self.unavailable(*each, site=site) for each in kinds))
            for site in named
            if site != ALL
        }

    @property
    def sites_cut_off(self) -> dict[str, Unavailability]:
        """The `sites` that were unavailable for notably longer than their groups, worst first."""
        limit = self.unavailable("read", "write") + _NOTABLE
        worst = sorted(self.sites.items(), key=lambda item: -item[1].any)
        return {site: times for site, times in worst if times.any > limit}

    def unavailable(self, *kinds: str, site: str | None = None) -> float:
        """The seconds after the warm-up that outages of these kinds cover, each moment counted once."""
        rows = self.run.trace("outages") if site is None else self.run.trace("site_outages").filter(site=site)
        rows = rows.filter(pl.col("kind").is_in(kinds)).sort("start_s", "end_s")
        starts, ends = rows["start_s"].to_numpy(), rows["end_s"].to_numpy()
        reached = np.maximum.accumulate(np.append(self.run.manifest.warmup_s, ends))[:-1]
        integral = self.run.segments.integral
        return float(np.maximum(integral(ends) - integral(np.maximum(starts, reached)), 0).sum())

    @cached_property
    def _is_whole(self) -> bool:
        """Whether `latency.csv` has all operations, which `availability.csv` counts in any case."""
        if self.run.is_recomputed and self.run.is_weighted:
            return False
        offered = self.run.trace("availability").filter((pl.col("site") == ALL) & (pl.col("operation") == ALL))
        rows = int(self.run.trace("latency", ["weight"])["weight"].sum())
        return rows > 0 and (offered.is_empty() or rows == (offered["offered"] * offered["weight"]).sum())

    def _raw(self) -> Iterator[Line]:
        rows = self.run.counted_operations(["site", "operation", "latency_ms", "attempts", "outcome", "weight"])
        for site, operation, part in self._parts(rows):
            ended = part.filter(pl.col("outcome") == "ok")
            ok, failed, unknown = (_count(part, pl.col("outcome") == name) for name in ("ok", "failed", "unknown"))
            good = sum(
                _count(same, pl.col("latency_ms") <= (math.inf if limit is None else limit))
                for (name,), same in ended.group_by("operation")
                for limit in [self.run.slo_ms(str(name))]
            )
            values = weighted_percentiles(ended, list(SHARES.values())).tolist() if len(ended) else []
            latencies = dict(zip(SHARES, values, strict=False))
            is_shed = (pl.col("outcome") == "failed") & (pl.col("attempts") == 0)
            shed = None if part["attempts"].has_nulls() else _count(part, is_shed)
            yield Line(site, operation, ok + failed + unknown, ok, failed, unknown, good, latencies, shed)

    def _windows(self) -> Iterator[Line]:
        """Without latencies: of windows that begin after the warm-up."""
        rows = self.run.trace("availability").filter(pl.col("start_s") >= self.run.manifest.warmup_s)
        good = (pl.col("within_slo_ratio").fill_null(0) * pl.col("offered")).round().cast(pl.UInt64)
        rows = rows.with_columns(good=good)
        sums = [(pl.col(name) * pl.col("weight")).sum() for name in _COUNTS]
        sites = rows.group_by("site", "operation").agg(sums).to_dicts()
        found = {(row["site"], row["operation"]): [row[name] for name in _COUNTS] for row in sites}
        for operation in [*self.run.operations, ALL]:
            for site in [*self.run.sites, ALL]:
                if found.get((site, operation), [0])[0]:
                    offered, ok, failed, unknown, in_time = found[site, operation]
                    yield Line(site, operation, offered, ok, failed, unknown, in_time, {})

    def _recorded(self) -> Iterator[Line]:
        found: dict[tuple[str, str], Mapping[str, Any]] = {
            (row["site"], row["operation"]): row for row in (self.run.manifest.summary or {}).get("operations", [])
        }
        order = [(site, operation) for operation in [*self.run.operations, ALL] for site in [*self.run.sites, ALL]]
        for site, operation in order:
            row = found.get((site, operation))
            if row is not None and row["offered"]:
                offered, ok, failed, unknown, good = (row[name] for name in _COUNTS)
                latencies = {name: row[name] for name in SHARES if name in row}
                yield Line(site, operation, offered, ok, failed, unknown, good, latencies, row.get("shed"))

    def _parts(self, rows: pl.DataFrame) -> Iterator[tuple[str, str, pl.DataFrame]]:
        """The operations of each line that has any."""
        for operation in [*self.run.operations, ALL]:
            same = rows if operation == ALL else rows.filter(pl.col("operation") == operation)
            for site in [*self.run.sites, ALL]:
                part = same if site == ALL else same.filter(pl.col("site") == site)
                if len(part):
                    yield site, operation, part


def _count(rows: pl.DataFrame, chosen: pl.Expr) -> int:
    """The number of operations that the chosen rows stand for."""
    return int(rows.select(pl.col("weight").filter(chosen).sum()).item())
