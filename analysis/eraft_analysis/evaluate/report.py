"""The benchmark's report: one HTML file with inline SVG and no scripts."""

from __future__ import annotations

import base64
import math
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup

from eraft_analysis.evaluate import scoreboard, tables
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.measures import MOST_DECISIONS, Result
from eraft_analysis.evaluate.scoreboard import Row
from eraft_analysis.program.specs import Spec, duration, loads, value_at

_ASSETS = Path(__file__).parent / "assets"
#: The axis of misses is logarithmic, and ends here.
_FEWEST_MISSES = 1e-5


@dataclass(frozen=True)
class Axis:
    """A linear map from values to pixels."""

    low: float
    high: float
    start: float
    end: float

    def __call__(self, value: float) -> float:
        """The pixel of a value."""
        return round(self.start + (self.end - self.start) * (value - self.low) / (self.high - self.low), 1)

    def ticks(self) -> list[float]:
        """At most eight round values."""
        power = 10.0 ** math.floor(math.log10((self.high - self.low) / 7))
        step = next(power * factor for factor in (1, 2, 5, 10) if (self.high - self.low) / (power * factor) <= 7)
        return [index * step for index in range(math.ceil(self.low / step), math.floor(self.high / step) + 1)]


def render(evaluation: Evaluation, figure: bytes) -> str:
    """The page, given its figure as SVG. All texts are escaped, wherever they come from."""
    suite, seed = evaluation.suite, evaluation.seeds[0]
    environment = Environment(
        loader=FileSystemLoader(_ASSETS), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    sections = []
    for scenario in suite.scenarios:
        rows = [row for row in evaluation.rows if row.scenario == scenario.name]
        runs = {row.policy: evaluation.results[scenario.name, row.policy] for row in rows}
        sections.append(
            {
                "name": scenario.name,
                "rows": rows,
                "cells": [scoreboard.cells(row) for row in rows],
                "frontier": _frontier(rows, runs, suite.slo_share),
                "timeline": _timeline(
                    scenario.at(seed), {policy: each[0] for policy, each in runs.items()}, suite.slo_share
                ),
                "replays": [replay for replay in evaluation.replays if replay.scenario == scenario.name],
            }
        )
    return environment.get_template("benchmark.html").render(
        style=Markup((_ASSETS.parents[1] / "report" / "assets" / "page.css").read_text(encoding="utf-8")),
        suite=suite,
        seed=seed,
        subject=tables.subject(evaluation),
        figure=base64.b64encode(figure).decode(),
        overview=[tables.ranks(evaluation), tables.by_scenario(evaluation), tables.effects(evaluation)],
        columns=scoreboard.COLUMNS,
        sections=sections,
        failures=evaluation.failures,
        most_decisions=MOST_DECISIONS,
    )


def pareto(rows: Sequence[Row]) -> list[Row]:
    """The policies for which no other is both cheaper and more often within the SLO, cheapest first."""
    front: list[Row] = []
    for row in sorted(rows, key=lambda row: (row.cost_usd, -row.within_slo_ratio)):
        if not front or row.within_slo_ratio > front[-1].within_slo_ratio:
            front.append(row)
    return front


def _frontier(rows: Sequence[Row], runs: dict[str, list[Result]], slo_share: float) -> dict[str, Any]:
    costs = [rows[0].bound_usd, *(run["cost_usd"] for each in runs.values() for run in each)]
    x = Axis(0.95 * min(costs), 1.03 * max(costs), 70, 570)
    nines = Axis(0, -math.log10(_FEWEST_MISSES), 330, 20)

    def y(share: float) -> float:
        return nines(-math.log10(max(1 - share, _FEWEST_MISSES)))

    return {
        "x_ticks": [(x(tick), f"{tick:g}") for tick in x.ticks()],
        "y_ticks": [(nines(tick), f"{100 - 10 ** (2 - tick):g} %") for tick in nines.ticks()],
        "bound": x(rows[0].bound_usd),
        "slo": y(slo_share),
        "front": _steps([(x(row.cost_usd), y(row.within_slo_ratio)) for row in pareto(rows)]),
        "points": [
            {
                "row": row,
                "mean": (x(row.cost_usd), y(row.within_slo_ratio)),
                "seeds": [(x(run["cost_usd"]), y(run["within_slo_ratio"])) for run in runs[row.policy]],
            }
            for row in rows
        ],
    }


def _timeline(spec: Spec, runs: dict[str, Result], slo_share: float) -> dict[str, Any]:
    end, offered = duration(spec["duration"]), loads(spec).values()
    x, hours = Axis(0, end, 0, 570), Axis(0, end / 3600, 0, 570)

    def area(steps: Sequence[tuple[float, float]], most: float) -> str:
        y = Axis(0, most, 44, 6)
        return _steps([(0, 44), *((x(at), y(value)) for at, value in steps if at < end), (x(end), 44)])

    def counts(run: Result, markets: Sequence[str]) -> list[tuple[float, float]]:
        spans = [(start, stop) for start, stop, market, _ in run["instances"] if market in markets]
        times = sorted({at for span in spans for at in span})
        return [(at, sum(start <= at < stop for start, stop in spans)) for at in times]

    times = sorted({at for steps in offered for at, _ in steps})
    load = [(at, sum(value_at(steps, at) for steps in offered)) for at in times]
    totals = {policy: counts(run, ("spot", "on-demand")) for policy, run in runs.items()}
    most, peak = max(count for steps in totals.values() for _, count in steps), max(rate for _, rate in load)
    return {
        "ticks": [(hours(tick), f"{tick:g} h") for tick in hours.ticks()],
        "load": area(load, peak),
        "peak": peak,
        "most": most,
        "policies": [
            {
                "name": policy,
                "all": area(totals[policy], most),
                "on_demand": area(counts(run, ("on-demand",)), most),
                "revocations": [x(stop) for _, stop, _, ended_by in run["instances"] if ended_by == "provider"],
                "misses": [(x(start), x(min(stop, end))) for start, stop, share in run["epochs"] if share < slo_share],
                "decisions": run["decisions"],
            }
            for policy, run in runs.items()
        ],
    }


def _steps(points: Sequence[tuple[float, float]]) -> str:
    """An SVG path that holds each point's height until the next."""
    return f"M{points[0][0]} {points[0][1]}" + "".join(f"H{x}V{y}" for x, y in points[1:])
