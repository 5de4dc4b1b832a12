"""The events of a run, and its results on a time axis that is relative to them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np
import polars as pl

from eraft_analysis.traces.derived.operations import END, IS_OK, START, is_good
from eraft_analysis.traces.pooling import has_histograms, pooled_percentiles
from eraft_analysis.traces.run import ALL, Run

_LATENCY = ["intended_s", "operation", "latency_ms", "outcome", "weight"]


@dataclass(frozen=True)
class Event:
    """A time in seconds. Simultaneous events of one kind are one event."""

    at: float
    #: The seconds from it to a related moment, such as the end of an election; negative if that came first.
    lag: float | None
    #: Above 1 in a steady window of a sampled run, where the time around it was partly skipped.
    weight: int = 1


def scale_outs(run: Run) -> list[Event]:
    """The requests that launched an instance, with the time until it was ready."""
    return _events(run, run.trace("instances").drop_nulls("launched_s").select(at="requested_s", then="ready_s"))


def scale_ins(run: Run) -> list[Event]:
    """When a serving node was dismissed without a warning from the provider, with the time until it was released."""
    rows = run.trace("instances").drop_nulls("ready_s").filter(pl.col("warned_s").is_null(), ended_by="user")
    return _events(run, rows.select(at=pl.coalesce("draining_s", "end_s"), then="end_s"))


def revocations(run: Run) -> list[Event]:
    """The terminations of revoked instances, with their notice."""
    return _events(run, run.trace("revocations").select(at="at_s", then="noticed_s"))


def failovers(run: Run) -> list[Event]:
    """The losses of a leader, with the time until the next was elected."""
    rows = run.trace("elections").drop_nulls("old_leader").filter(pl.col("trigger") != "transfer")
    return _events(run, rows.select("weight", at="lost_s", then="won_s"))


def _events(run: Run, rows: pl.DataFrame) -> list[Event]:
    weight = pl.col("weight").max() if "weight" in rows.columns else pl.lit(1)
    rows = rows.filter(pl.col("at").is_between(run.manifest.warmup_s, run.load_end, "none"))
    merged = rows.group_by("at").agg(lag=(pl.col("then") - pl.col("at")).median(), weight=weight)
    return [Event(*row) for row in merged.sort("at").iter_rows()]


def aligned(run: Run, origins: Sequence[float], edges: np.ndarray, operation: str = ALL) -> dict[str, np.ndarray]:
    """The metrics of each bin, over all origins; NaN if unknown.

    `offered_per_s`, `goodput_per_s` and `within_slo_ratio` count operations by intended start, `throughput_per_s` and
    `p99_ms` by their end. The `edges` of the bins are seconds after an origin, and must lie within the load.
    """
    if is_exact(run):
        started = _counted(run, operation, origins, edges, pl.lit(True), by_end=False)
        good = _counted(run, operation, origins, edges, is_good(run.manifest.slo_ms), by_end=False)
        seconds = np.diff(edges) * len(origins)
        with np.errstate(invalid="ignore"):
            share = good / started
        return {
            "offered_per_s": started / seconds,
            "goodput_per_s": good / seconds,
            "throughput_per_s": _counted(run, operation, origins, edges, IS_OK, by_end=True) / seconds,
            "within_slo_ratio": share,
            "p99_ms": _counted_p99(run, operation, origins, edges),
        }
    ended, begun = (_pieces(run, name, operation, origins, edges) for name in ("latency_windows", "availability"))

    def total(pieces: pl.DataFrame, count: pl.Expr) -> np.ndarray:
        counts = pieces.select(count * pl.col("factor")).to_series().to_numpy()
        return np.bincount(pieces["bin"].to_numpy(), counts, len(edges) - 1)

    length, offered = pl.col("end_s") - pl.col("start_s"), pl.col("offered")
    good = total(begun, pl.col("within_slo_ratio").fill_null(0) * offered)
    with np.errstate(invalid="ignore"):
        metrics = {
            "offered_per_s": total(begun, offered) / total(begun, length),
            "goodput_per_s": good / total(begun, length),
            "throughput_per_s": total(ended, pl.col("count")) / total(ended, length),
            "within_slo_ratio": good / total(begun, offered),
        }
    tail = np.full(len(edges) - 1, np.nan)
    if _has_every_latency(run):
        tail = _counted_p99(run, operation, origins, edges)
    elif len(succeeded := ended.filter(pl.col("count") > 0)):
        tail[np.unique(succeeded["bin"].to_numpy())] = pooled_percentiles(succeeded)["p99_ms"]
    return metrics | {"p99_ms": tail}


def successes(run: Run, origins: Sequence[float], edges: np.ndarray, operation: str) -> np.ndarray:
    """The number of successes that ended in each bin of `aligned`."""
    if is_exact(run):
        return _counted(run, operation, origins, edges, IS_OK, by_end=True)
    ended = _pieces(run, "latency_windows", operation, origins, edges)
    return np.bincount(ended["bin"].to_numpy(), (ended["count"] * ended["factor"]).to_numpy(), len(edges) - 1)


def is_exact(run: Run) -> bool:
    """Whether `aligned` counts single operations, so that an origin need not be the edge of a window."""
    return _has_every_latency(run) and not run.is_weighted


def is_p99_rough(run: Run) -> bool:
    """Whether a pooled p99 must be estimated from the windows' percentiles."""
    return not _has_every_latency(run) and not has_histograms(run.trace("latency_windows"))


def _has_every_latency(run: Run) -> bool:
    record = run.manifest.spec.get("record")
    if run.is_weighted and run.is_excerpt:
        # Its weights are those of the excerpt, not of whole segments.
        return False
    return isinstance(record, Mapping) and record.get("latency") == "all" and run.has("latency")


def _counted(
    run: Run, operation: str, origins: Sequence[float], edges: np.ndarray, is_chosen: pl.Expr, by_end: bool
) -> np.ndarray:
    """The weight of the chosen operations that start in each bin, or that end in it, over all origins."""
    rows = run.all_operations(_LATENCY).lazy()
    rows = rows if operation == ALL else rows.filter(operation=operation)
    # As in the windows, an end on an edge belongs to the earlier bin.
    found = rows.filter(is_chosen).select("weight", at=END - 1 if by_end else START).sort("at").collect()
    sums = np.append(0.0, np.cumsum(found["weight"].to_numpy(), dtype=float))
    cuts = np.searchsorted(found["at"].to_numpy(), np.rint(np.add.outer(edges, origins) * 1e6).astype(np.int64))
    return np.diff(sums[cuts].sum(axis=1))


def _counted_p99(run: Run, operation: str, origins: Sequence[float], edges: np.ndarray) -> np.ndarray:
    """The weighted p99 of the successes that ended in each bin; a steady window counts for its whole segment."""
    rows = run.all_operations(_LATENCY).filter(outcome="ok")
    rows = rows if operation == ALL else rows.filter(operation=operation)
    rows = rows.with_columns(ended=pl.col("intended_s") + pl.col("latency_ms") / 1000).sort("ended")
    begun, ended, latency, weight = (rows[name].to_numpy() for name in ("intended_s", "ended", "latency_ms", "weight"))
    start, end = run.segments.spans(begun, begun)
    plain, steady = np.flatnonzero(end == start), np.flatnonzero(end > start)
    start, first, segment = np.unique(start[steady], return_index=True, return_inverse=True)
    end, times = end[steady][first], np.add.outer(edges, origins)
    cuts, tail = np.searchsorted(ended[plain], times, "right"), np.full(len(edges) - 1, np.nan)
    for index in range(len(tail)):
        overlap = np.minimum.outer(end, times[index + 1]) - np.maximum.outer(start, times[index])
        share = (overlap.clip(0).sum(axis=1) / (end - start))[segment]
        own = np.concatenate([plain[low:high] for low, high in zip(cuts[index], cuts[index + 1], strict=True)])
        chosen, factor = np.append(own, steady[share > 0]), np.append(np.ones(len(own)), share[share > 0])
        if len(chosen):
            order = np.argsort(latency[chosen])
            ranks = np.cumsum((weight[chosen] * factor)[order])
            tail[index] = latency[chosen[order[np.searchsorted(ranks, 0.99 * ranks[-1])]]]
    return tail


def _pieces(run: Run, trace: str, operation: str, origins: Sequence[float], edges: np.ndarray) -> pl.DataFrame:
    """The windows in each `bin`, in its order; `factor` turns a window's counts into those in the bin.

    A steady window of a sampled run is spread over the whole time that it stands for.
    """
    rows = run.trace(trace).filter(pl.col("end_s") > pl.col("start_s"), site=ALL, operation=operation).sort("start_s")
    start, end = run.segments.spans(rows["start_s"].to_numpy(), rows["end_s"].to_numpy())
    density = rows["weight"].to_numpy() / (end - start)
    parts = []
    for origin in origins:
        times = origin + edges
        near = np.arange(np.searchsorted(end, times[0]), np.searchsorted(start, times[-1]))
        overlap = np.minimum.outer(end[near], times[1:]) - np.maximum.outer(start[near], times[:-1])
        row, number = np.nonzero(overlap > 1e-7)
        factor = overlap[row, number] * density[near[row]]
        parts.append(pl.DataFrame({"row": near[row], "bin": number, "factor": factor}))
    pieces = pl.concat(parts).sort("bin", "row", maintain_order=True)
    return rows[pieces["row"]].with_columns(pieces["bin"], pieces["factor"])
