"""What is drawn over the time of a run: series of windows and of steps, thinned out where there are too many."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any

import numpy as np
import polars as pl

from eraft_analysis.traces import bins, tolerance
from eraft_analysis.traces.fleet import fleet_sizes
from eraft_analysis.traces.run import ALL, READS, Run

#: More points than this tell nothing more on any screen: neighbours are put together.
MOST = 4500
_SERIES = 8


def panels(run: Run) -> list[dict[str, Any]]:
    """The panels that the run has anything for, from above."""
    made = (_requests(run), _fleet(run), _latency(run), _tolerance(run), _prices(run), _cost(run))
    return [panel for panel in made if panel is not None]


def _panel(name: str, title: str, unit: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "title": title, "unit": unit, "log": False, "steps": False, **more}


def _latency(run: Run) -> dict[str, Any] | None:
    """Percentiles by window: one set of series for all sites, and one for each."""
    choices = {}
    for site in [ALL, *run.sites]:
        series = []
        for operation in run.operations[:_SERIES]:
            same = bins.latencies(run, site, operation)
            if len(same):
                series.append((operation, same))
        if series:
            choices[site] = _aligned(run, series)
    return _panel("latency", "Latency", "ms", log=True, choices=choices) if choices else None


def _aligned(run: Run, series: list[tuple[str, pl.DataFrame]]) -> dict[str, Any]:
    """Series by the windows of all of them together."""
    windows = pl.concat([rows.select("start_s", "end_s") for _, rows in series]).unique().sort("start_s")
    size = _size(len(windows))
    made: list[dict[str, Any]] = []
    for operation, rows in series:
        joined = windows.join(rows, on=["start_s", "end_s"], how="left", maintain_order="left")
        for name, share, highest in (("p50_ms", "median", False), ("p95_ms", "95th percentile", True)):
            values = joined[name].to_numpy().astype(float)
            made.append(
                {
                    "label": f"{operation}, {share}" + (" (highest)" if highest and size > 1 else ""),
                    "of": operation,
                    "dashed": highest,
                    "y": _numbers(_merge(values, size, highest)),
                }
            )
    times = _times(run, windows, size)
    return {**times, "series": made + _limits(run, [operation for operation, _ in series], len(times["start"]))}


def _limits(run: Run, operations: Sequence[str], points: int) -> list[dict[str, Any]]:
    """The SLO of reads and that of writes as constant series, each in the colour of its first operation."""
    first = {"read" if operation in READS else "write": operation for operation in reversed(operations)}
    return [
        {"label": f"{kind} SLO", "of": operation, "dashed": "dotted", "y": [limit] * points}
        for kind, operation in sorted(first.items())
        if (limit := run.slo_ms(operation)) is not None
    ]


def _requests(run: Run) -> dict[str, Any] | None:
    """Offered load and goodput by intended start, and throughput, which falls during an outage, by completion.

    While a run goes on, how many were offered is not known for the windows in which operations may still end.
    """
    ended = bins.throughput(run, ALL).with_columns(pl.col("end_s").clip(upper_bound=run.load_end))
    rows = bins.rates(run, ALL).join(ended, on=["start_s", "end_s"], how="full", coalesce=True).sort("start_s")
    return None if rows.is_empty() else _rates(run, rows)


def _rates(run: Run, rows: pl.DataFrame) -> dict[str, Any]:
    size = _size(len(rows))
    series = [
        {
            "label": label,
            "of": label,
            "dashed": label == "offered",
            "y": _numbers(_merge(rows[f"{label}_per_s"].to_numpy(), size, highest=False)),
        }
        for label in ("offered", "throughput", "goodput")
    ]
    return _panel("requests", "Operations", "1/s", choices={ALL: {**_times(run, rows, size), "series": series}})


def _fleet(run: Run) -> dict[str, Any] | None:
    """How many nodes served in each role, and how many were starting, catching up or draining."""
    sizes = fleet_sizes(run)
    if len(sizes.columns) < 2:
        return None
    made = _steps(run, sizes["at_s"].to_list(), [(role, sizes[role].to_numpy()) for role in sizes.columns[1:]])
    return _panel("fleet", "Nodes", "", steps=True, choices={ALL: made})


def _tolerance(run: Run) -> dict[str, Any] | None:
    """How many more voters could fail, if that changed. The chart of events has the times without a quorum."""
    if not (steps := tolerance.changes(run)):
        return None
    levels = np.array([max(step.level, 0) for step in steps])
    made = _steps(run, [step.start for step in steps], [("voters that may fail", levels)])
    return _panel("tolerance", "Fault tolerance", "", steps=True, choices={ALL: made})


def _prices(run: Run) -> dict[str, Any] | None:
    """The spot price of each pool, from when on it held."""
    rows = run.trace("prices").filter(pl.col("market") == "spot").sort("at_s", maintain_order=True)
    rows = rows.with_columns(pl.col("zone").fill_null(""))
    kinds = rows.select("site", "instance", "zone").unique(maintain_order=True).rows()
    if not kinds:
        return None
    title = "Spot price" if len(kinds) <= _SERIES else f"Spot price of {_SERIES} of {len(kinds)} pools"
    moments = rows["at_s"].unique().sort()
    series = []
    for site, instance, zone in kinds[:_SERIES]:
        same = rows.filter(site=site, instance=instance, zone=zone)
        has_zones = sum(kind[:2] == (site, instance) for kind in kinds) > 1
        held = same.unique("at_s", keep="last", maintain_order=True).sort("at_s")
        places = np.searchsorted(held["at_s"].to_numpy(), moments.to_numpy(), side="right") - 1
        values = held["price_per_hour_usd"].to_numpy()[np.maximum(places, 0)].astype(float)
        series.append(
            (f"{instance}, {site}" + (f", zone {zone}" if has_zones else ""), np.where(places < 0, np.nan, values))
        )
    made = _steps(run, moments.to_list(), series)
    return _panel("prices", title, "$/h", steps=True, choices={ALL: made})


def _cost(run: Run) -> dict[str, Any] | None:
    """What the instances of each epoch cost, as a rate."""
    rows = run.trace("epochs", ["start_s", "end_s", "cost_usd"]).sort("start_s")
    if rows.is_empty() or not rows["cost_usd"].sum():
        return None
    size = _size(len(rows))
    rate = (rows["cost_usd"] / (rows["end_s"] - rows["start_s"]) * 3600).to_numpy()
    series = [{"label": "all instances", "of": "cost", "dashed": False, "y": _numbers(_merge(rate, size, False))}]
    return _panel("cost", "Cost", "$/h", choices={ALL: {**_times(run, rows, size), "series": series}})


def _steps(run: Run, times: Sequence[float], series: Sequence[tuple[str, np.ndarray]]) -> dict[str, Any]:
    """Values that hold until the next one, the last of them until the end of the run."""
    size = _size(len(times))
    kept = list(range(0, len(times), size))
    start = [*(round(max(times[place], run.start), 3) for place in kept), round(run.duration, 3)]
    kept.append(kept[-1])
    return {
        "start": start,
        "end": [*start[1:], start[-1]],
        "merged": size,
        "series": [
            {"label": label, "of": label, "dashed": False, "y": _numbers(values[kept])} for label, values in series
        ],
    }


def _times(run: Run, windows: pl.DataFrame, size: int) -> dict[str, Any]:
    start, end = windows["start_s"].to_list(), windows["end_s"].to_list()
    return {
        "start": [round(value, 3) for value in start[::size]],
        "end": [round(end[min(place + size, len(end)) - 1], 3) for place in range(0, len(end), size)],
        "merged": size,
    }


def _size(count: int) -> int:
    """How many neighbours become one point."""
    return max(math.ceil(count / MOST), 1)


def _merge(values: np.ndarray, size: int, highest: bool) -> np.ndarray:
    """Put neighbours together: the highest of them, or their mean; nothing where all are missing."""
    if size == 1:
        return values
    padded = np.concatenate([values, np.full(-len(values) % size, np.nan)]).reshape(-1, size)
    is_there = ~np.isnan(padded)
    count = is_there.sum(axis=1)
    if highest:
        merged = np.where(is_there, padded, -np.inf).max(axis=1)
    else:
        merged = np.where(is_there, padded, 0).sum(axis=1) / np.maximum(count, 1)
    return np.where(count > 0, merged, np.nan)


def _numbers(values: np.ndarray) -> list[float | None]:
    """With five significant digits, for JSON."""
    return [None if not math.isfinite(value) else float(f"{value:.5g}") for value in values.tolist()]
