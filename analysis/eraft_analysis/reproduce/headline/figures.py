"""The verdict's runs next to the maps, and the designs' recovery from the crash."""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

import numpy as np
import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.headline.claims import CONDITIONS, GOODPUTS, SAVINGS, Quantity
from eraft_analysis.reproduce.headline.designs import PAPER_PRICES, Design, best, designs
from eraft_analysis.reproduce.headline.fairness import GEO_RAFT, LARGE
from eraft_analysis.reproduce.regimes import answers, maps
from eraft_analysis.reproduce.regimes.curves import Pricing
from eraft_analysis.reproduce.verdicts import NotComparableError, NotRunError
from eraft_analysis.results.study import Study
from eraft_analysis.traces.run import ALL

_PANELS = {"saving": (SAVINGS[0], "Saving on instances (%)"), "goodput": (GOODPUTS[0], "Goodput ratio at equal cost")}
#: The percentages of writes whose rows of the map are drawn.
_WRITES = ("0", "0.1", "1", "5")
_RECOVERY_SECONDS = 30


def verdict(results: Study, mapped: Study | None) -> Figure:
    """Saving and goodput by load. `mapped` are the results of E26, if it was run."""
    panels = []
    for name, (quantity, label) in _PANELS.items():
        series = [*(_map_rows(mapped, name) if mapped else ()), *_runs(results, quantity)]
        series.append(Series.rule("the paper", y=quantity.published))
        panels.append(Panel("", "Load (operations/s)", label, series, x_log=True))
    context = "lines: steady state with small machines, at the paper's prices" if mapped else ""
    chart = Chart("geo-raft against Multi-Raft", "", panels, context=context, hollow_label="extrapolated")
    return render.figure(replace(chart, panel_height=2.2), *theme.current())


def recovery(experiment: str, results: Study) -> Figure:
    """Each system's best large fleet."""
    passing = [each for each in designs(results) if each.serves(LARGE) and not each.miss]
    if not passing:
        raise NotComparableError(f"no design of the fleet {LARGE} passes")
    numbers = figures.numbered(each.system for each in passing)
    shown = [best(passing, LARGE, system, PAPER_PRICES) for system in numbers]
    series = [_recovery(each, numbers[each.system]) for each in shown]
    panel = Panel("", "Time after the leader's crash (s)", "Share within the SLO", series)
    runs = results.part(row for each in shown for row in each.runs)
    return figures.figure(f"{experiment}: recovery of the large fleets", runs, [panel])


def _map_rows(mapped: Study, name: str) -> Iterator[Series]:
    """Those of the first service."""
    cases = next(iter(maps.services_of(mapped).values()))
    pricing = Pricing(answers.spot_ratio(mapped))
    for number, (case, writes) in enumerate(each for each in cases.items() if each[1] in _WRITES):
        pair, worth = answers.rivals(mapped, case), mapped.where(case=case).members[0].number("worth_per_s")
        row = answers.row(pair, answers.MAPS[name][0], pricing)
        x, y = worth * np.array(list(row), dtype=float), np.array(list(row.values()))
        hollow = [maps.is_extrapolated(pair.geo, load) for load in row]
        yield Series(f"{writes} % writes", "points", x, y, number, hollow=hollow)


def _runs(results: Study, quantity: Quantity) -> Iterator[Series]:
    found: dict[str, list[tuple[float, float]]] = {}
    for size, prices in CONDITIONS.values():
        with suppress(NotComparableError, NotRunError):
            load = best(designs(results), quantity.fleet(size), GEO_RAFT, prices).offered_per_s
            value = quantity.comparison(size, prices).measure(results).mean
            found.setdefault(prices, []).append((load, value))
    for number, (prices, points) in enumerate(found.items(), start=len(_WRITES)):
        x, y = np.array(points).T
        yield Series(f"run with faults, {prices} prices", "scatter", x, y, number, colour=theme.BLACK)


def _recovery(design: Design, number: int) -> Series:
    curves = []
    for row in design.runs:
        start = row.run.manifest.warmup_s
        end = min(start + _RECOVERY_SECONDS, row.run.manifest.load_end_s or math.inf)
        is_shown = pl.col("start_s").is_between(start, end, closed="left")
        windows = row.run.trace("availability").filter(is_shown, site=ALL, operation=ALL)
        curves.append(windows["within_slo_ratio"].to_numpy())
    return Series.of_curves(design.system, windows["start_s"].to_numpy() - start, curves, number, (0, 1))
