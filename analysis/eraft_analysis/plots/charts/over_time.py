"""Charts on a time axis: means over seeds, and everything about one elastic run."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

import numpy as np
import polars as pl

from eraft_analysis.errors import NothingToDrawError
from eraft_analysis.plots import palette
from eraft_analysis.plots.charts import cost, references
from eraft_analysis.plots.charts.curves import main_operations
from eraft_analysis.plots.charts.model import Chart, Panel, Series, is_wide
from eraft_analysis.plots.charts.view import View
from eraft_analysis.plots.timeline import Clock, time_span
from eraft_analysis.traces import bins
from eraft_analysis.traces.fleet import SERVING, STATES, phases, time_averages
from eraft_analysis.traces.run import ALL, READS, Run

#: A column of a paper has room for this many bins.
_MOST_BINS = 200
_MOST_FAULTS = 20
_MOST_TICKS = 60
_MOST_PRICES = 6
#: The states in which a node does not serve.
_STATES = {state: cost.Part(4 + place, True, state, palette.STATES[state][0]) for place, state in enumerate(STATES)}


class _Grid:
    """Equal bins over the load of some runs."""

    def __init__(self, runs: Sequence[Run]) -> None:
        if any(run.is_sampled and not run.is_weighted for run in runs):
            raise NothingToDrawError("sampled runs without weights have no estimates over time", is_expected=True)
        start, end = min(run.start for run in runs), max(run.load_end for run in runs)
        self.width = bins.round_width(end - start, max(map(bins.window_length, runs)), _MOST_BINS)
        self.clock = Clock.of(end - start)
        self._first = math.floor(start / self.width + 1e-9)
        self.edges = np.clip(np.arange(self._first, math.ceil(end / self.width - 1e-9) + 1) * self.width, start, end)
        self.x = (self.edges[:-1] + self.edges[1:]) / 2 / self.clock.seconds
        self.label = f"Time ({self.clock.unit})"

    def place(self, rows: pl.DataFrame, values: pl.Series) -> np.ndarray:
        """A value for each bin, NaN where the rows have none."""
        placed = np.full(len(self.x), np.nan)
        placed[np.floor(rows["start_s"].to_numpy() / self.width + 1e-6).astype(int) - self._first] = values.to_numpy()
        return placed

    def rate(self, run: Run, name: str) -> np.ndarray:
        """The `offered` load, the `goodput` or the `throughput`."""
        rows = (bins.throughput if name == "throughput" else bins.rates)(run, ALL, self.width)
        return self.place(rows, rows[f"{name}_per_s"])

    def tail(self, run: Run, operation: str) -> np.ndarray:
        """The 99th percentile."""
        rows = bins.latencies(run, ALL, operation, self.width)
        return bins.credible_tail(self.place(rows, rows["p99_ms"]), self.place(rows, rows["count"]))

    def steps(self, times: np.ndarray, values: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Rows of values that change at `times`, as steps to the end of the load; as bin means if they are many."""
        is_within = (times < self.edges[-1]) & (np.append(times[1:], np.inf) > self.edges[0])
        edges, values = np.append(times[is_within].clip(self.edges[0]), self.edges[-1]), values[:, is_within]
        if len(edges) > _MOST_BINS:
            edges, values = time_averages(edges, values, np.append(edges[0], self.edges[self.edges > edges[0]]))
        return edges / self.clock.seconds, np.append(values, values[:, -1:], axis=1)

    def faults(self, runs: Sequence[Run]) -> list[Series]:
        """The lasting faults that all runs have."""
        spans = [{(fault.kind, fault.start, fault.end) for fault in run.faults if fault.end} for run in runs]
        common = sorted(set.intersection(*spans))
        return [
            Series(
                "fault",
                "fault",
                np.minimum([start, end], self.edges[-1]) / self.clock.seconds,
                np.full(2, np.nan),
                entry=f"fault: {kind}",
                fault=kind,
            )
            for kind, start, end in (common if len(common) <= _MOST_FAULTS else [])
        ]


def time_series(view: View) -> Chart:
    """Goodput, or throughput without an SLO, and tail latency after the warm-up."""
    runs, rate = view.study.runs, view.rate_over_time
    grid = _Grid(runs)
    is_shown = grid.edges[1:] > min(run.manifest.warmup_s for run in runs)
    rates: list[Series] = []
    tails: list[Series] = []
    loads: list[Series] = []
    for group in view.groups:
        measured = []
        for run in group.study.runs:
            is_warm = grid.edges[1:] > run.manifest.warmup_s
            curves = (grid.rate(run, rate), grid.tail(run, ALL), grid.rate(run, "offered"))
            measured.append([np.where(is_warm, curve, np.nan)[is_shown] for curve in curves])
            run.release()
        for series, values in zip((rates, tails, loads), zip(*measured, strict=True), strict=True):
            series.append(Series.of_curves(group.name, grid.x[is_shown], values, group.number))
    if not any(series.has_values for series in tails):
        raise NothingToDrawError("no operation succeeded after the warm-up")
    faults = [span for span in grid.faults(runs) if span.x[1] > grid.x[is_shown][0]]
    faults += _longer_warm_ups(view, grid)
    tails += references.slos(view.study, main_operations(view.study))
    panels = [
        Panel(rate, grid.label, f"{rate.capitalize()} (ops/s)", [*rates, *references.offered(loads), *faults]),
        Panel("latency", grid.label, "p99 latency (ms)", [*tails, *faults], y_log=is_wide([s.y for s in tails], 8)),
    ]
    width = time_span(grid.width)
    caption = f"Successful operations after the warm-up{view.periods}, by the bin of {width} in which they ended."
    if rate == "goodput":
        caption += " Goodput counts those within the SLO, by their intended start."
    chart = replace(view.chart(f"{rate.capitalize()} and latency over time", caption, panels), is_stacked=True)
    if is_shown.sum() < 3:
        return replace(chart, degenerate="there are fewer than three windows; see record.windows in the spec")
    return chart


def _longer_warm_ups(view: View, grid: _Grid) -> list[Series]:
    """The times at which some runs are still warming up while others are shown."""
    ends = sorted({run.manifest.warmup_s for run in view.study.runs})
    owners = view.owners(lambda run: str(run.manifest.warmup_s))
    return [
        Series(
            f"warm-up of {owners.get(str(end), 'some runs')}" + f", to {time_span(end)}" * (len(ends) > 2),
            "warm-up",
            np.minimum([start, end], grid.edges[-1]) / grid.clock.seconds,
            np.full(2, np.nan),
            is_guide=True,
        )
        for start, end in pairwise(ends)
    ]


def elastic(view: View) -> Chart:
    """Load, instances by role and market, revocations, spot prices and latency of one run."""
    if len(view.study) > 1:
        raise NothingToDrawError("it shows a single run", is_expected=True)
    (run,) = view.study.runs
    bill = run.trace("cost", ["kind", "role", "market", "start_s", "end_s"]).filter(pl.col("kind") == "instance")
    bill = bill.drop_nulls(["start_s", "end_s"])
    if not ((bill["market"] == "spot").any() or bill["start_s"].n_unique() > 1 or bill["role"].n_unique() > 1):
        raise NothingToDrawError("the run was billed for no fleet and no spot instance", is_expected=True)
    grid = _Grid([run])
    faults = grid.faults([run])
    warm_up = references.warm_up(run.warm_up, grid.clock.seconds)
    rate = view.rate_over_time
    colour = palette.GOODPUT if rate == "goodput" else palette.SUCCEEDED
    load = [
        Series("offered", "reference", grid.x, grid.rate(run, "offered")),
        Series(rate, "line", grid.x, grid.rate(run, rate), colour=colour),
    ]
    operations = main_operations(view.study)
    tails = [
        Series(name, "line", grid.x, grid.tail(run, name), 0 if name in READS else 1, colour=palette.operation(name))
        for name in operations
    ]
    # The legend of the first panel names the warm-up.
    tails += [*references.slos(view.study, operations), *(replace(span, entry="") for span in warm_up)]
    panels = [
        Panel("load", grid.label, "Load (ops/s)", [*load, *warm_up, *faults]),
        Panel("fleet", grid.label, "Instances", list(_instances(run, bill, grid))),
        Panel("revocations", grid.label, "Revoked", _revocations(run, grid)),
        Panel("price", grid.label, "Spot ($/h)", list(_prices(run, grid))),
        Panel("latency", grid.label, "p99 (ms)", tails, y_log=is_wide([one.y for one in tails], 8)),
    ]
    by_role = " by role only while they serve," if run.has("instances") else ""
    caption = (
        f"Rates and latencies are in bins of {time_span(grid.width)}. Instances count while they are billed,"
        f"{by_role} and a price is the mean of a site's zones."
    )
    shown = [panel for panel in panels if panel.has_values]
    return Chart("Load, fleet, prices and latency", caption, shown, is_stacked=True)


def _billed_phases(run: Run, bill: pl.DataFrame) -> pl.DataFrame:
    """The bill's instances, split by `state`. It lists the initial members first, which always count as serving."""
    initial = bill.head(max(len(bill) - run.trace("instances")["launched_s"].count(), 0))
    new = phases(run).drop_nulls("launched_s")
    new = new.with_columns(
        start_s=pl.max_horizontal("from_s", "launched_s"), end_s=pl.min_horizontal("until_s", "end_s")
    )
    columns = ("role", "market", "state", "start_s", "end_s")
    new = new.filter(pl.col("start_s") < pl.col("end_s"))
    return pl.concat([initial.with_columns(state=pl.lit(SERVING)).select(columns), new.select(columns)])


def _instances(run: Run, bill: pl.DataFrame, grid: _Grid) -> Iterator[Series]:
    rows = _billed_phases(run, bill)
    parts = [
        cost.part(role, market) if state == SERVING else _STATES[state]
        for role, market, state in rows.select("role", "market", "state").iter_rows()
    ]
    start, end = rows["start_s"].to_numpy(), rows["end_s"].to_numpy()
    times = np.unique(np.concatenate([[0.0], start, end]))
    kinds = sorted(set(parts))
    counts = [
        np.searchsorted(np.sort(start[same]), times, "right") - np.searchsorted(np.sort(end[same]), times, "right")
        for same in (np.array([one == kind for one in parts]) for kind in kinds)
    ]
    x, heights = grid.steps(times, np.array(counts, dtype=float))
    for kind, y in zip(kinds, heights, strict=True):
        yield Series(kind.name, "area", x, y, kind.number, is_hatched=kind.is_hatched, colour=kind.colour)


def _revocations(run: Run, grid: _Grid) -> list[Series]:
    """A tick for each, or their number in each bin if they are many."""
    times = run.trace("revocations", ["at_s"])["at_s"].to_numpy()
    name = f"revocations ({len(times):,})"
    if len(times) <= _MOST_TICKS:
        return [Series(name, "events", times / grid.clock.seconds, np.ones(len(times)), colour=palette.FAULT)]
    counts = np.histogram(times, grid.edges)[0].astype(float)
    name = f"{name}, per {time_span(grid.width)}"
    return [Series(name, "area", grid.edges / grid.clock.seconds, np.append(counts, counts[-1]), colour=palette.FAULT)]


def _prices(run: Run, grid: _Grid) -> Iterator[Series]:
    rows = run.trace("prices").filter((pl.col("market") == "spot") & (pl.col("at_s") < grid.edges[-1]))
    pools = rows.sort("at_s", maintain_order=True).partition_by("site", "instance", as_dict=True)
    pools = dict(sorted(pools.items(), key=lambda item: run.site_numbers.get(item[0][0], 0)))
    has_types = rows["instance"].n_unique() > 1
    if len(pools) > _MOST_PRICES:
        run.warn(f"elastic shows the prices of the first {_MOST_PRICES} of {len(pools)} sites and instance types")
    for place, ((site, instance), same) in enumerate(list(pools.items())[:_MOST_PRICES]):
        times = np.unique(same["at_s"].to_numpy())
        zones = []
        for zone in same.partition_by("zone"):
            latest = np.searchsorted(zone["at_s"].to_numpy(), times, "right") - 1
            zones.append(np.where(latest < 0, np.nan, zone["price_per_hour_usd"].to_numpy()[latest]))
        x, (y,) = grid.steps(times, np.nanmean(zones, axis=0, keepdims=True))
        number = place if has_types else run.site_numbers.get(site, place)
        colour = palette.site(run.site_numbers.get(site, place))
        yield Series(f"{instance}, {site}" if has_types else site, "steps", x, y, number, colour=colour)
