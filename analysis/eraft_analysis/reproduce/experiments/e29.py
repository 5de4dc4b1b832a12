"""E29: one site runs out of capacity, and each system scales with its own policy."""

from __future__ import annotations

import numpy as np
import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots.charts import references
from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, claimed_saving, mean_of, saving
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, Claim, Experiment, Headline
from eraft_analysis.reproduce.regimes.rules import SAVING
from eraft_analysis.reproduce.verdicts import NoDesignError, NotComparableError
from eraft_analysis.results.study import Member, Study

_ROLES = ("voters", "learners", "secretaries", "observers")
_PERCENTILE, _FINAL_SECONDS = 0.95, 30
_HOURLY = pl.col("cost_usd") * 3600 / (pl.col("end_s") - pl.col("start_s"))
_LATENCY = "Read p95 (ms)"
_CURVES = {
    "Machines": pl.sum_horizontal(_ROLES),
    "Instances (USD per hour)": _HOURLY,
    _LATENCY: pl.col("read_p95_ms"),
    "Share within the SLO": pl.col("good") / pl.col("offered"),
}


def _epochs(row: Member) -> pl.DataFrame:
    epochs = row.run.trace("epochs", ["start_s", "end_s", "offered", "good", "read_p95_ms", "cost_usd", *_ROLES])
    if len(epochs) < 2:
        raise NotComparableError(f"{row.name} has fewer than two epochs")
    # The last epoch also pays for the rest of each instance's minimum time.
    return epochs.head(-1)


def _final_price(row: Member) -> float:
    """USD per hour for instances at the end, when a system must meet the SLO."""
    last = _epochs(row).filter(pl.col("end_s") > pl.max("end_s") - _FINAL_SECONDS)
    share, price = last.select(pl.sum("good") / pl.sum("offered"), _HOURLY.mean()).row(0)
    if share < _PERCENTILE:
        raise NoDesignError(f"at the end, {row['design']} serves only {100 * share:.0f} % within the SLO")
    return float(price)


def _whole_bill(row: Member) -> float:
    """A system that has not caught up with the load has no bill to compare."""
    _final_price(row)
    return row.number("cost_usd")


def _saving(value: figures.Value, unit: str, case: str | None = None) -> Comparison:
    def of(design: str) -> Measure:
        return lambda results: mean_of(value, design=design, case=case or results.members[0]["case"])(results)

    return Comparison(
        of("geo-raft"),
        of("multi-raft"),
        saving,
        claimed_saving(SAVING),
        unit,
        cases=lambda results: {each: _saving(value, unit, each) for each in results.values("case")},
        other_controls={"Raft with spot learners": of("spot learners")},
    )


def _draw(results: Study) -> Figure:
    panels, numbers = [], figures.numbers(results, "design") | {"spot learners": figures.SYSTEMS["learners"]}
    for label, curve in _CURVES.items():
        for (case,), part in results.split(["case"]).items():
            series = []
            for (design,), runs in part.split(["design"]).items():
                times = _epochs(runs.members[0])["start_s"].to_numpy()
                values = [_epochs(row).select(curve).to_series().to_numpy().astype(np.float64) for row in runs]
                series.append(Series.of_curves(design, times, values, numbers[design]))
            series += references.warm_up(part.runs[0].warm_up)
            series += references.slo(part, "read") if label == _LATENCY else []
            panels.append(Panel(case, "Time (s)", label, series))
    title = "E29: one site runs out of capacity"
    return figures.figure(title, results, panels, "System", columns=len(results.values("case")))


_TEXT = "saving over Multi-Raft after one site has grown, %"
EXPERIMENT = Experiment(
    id="E29",
    title="One site runs out of capacity",
    claims=(
        Claim(f"{_TEXT}: instances", f"{SAVING}", _saving(_final_price, "USD per hour"), FAIR, ABSTRACT),
        Claim(f"{_TEXT}: whole bill of the run", f"{SAVING}", _saving(_whole_bill, "USD"), FAIR, ABSTRACT),
    ),
    draw=_draw,
    headline=Headline(
        "84.5 % lower cost: one site grows",
        "Instances once the load has grown. Multi-Raft scales as the paper describes: it adds a group, with machines "
        "of its own at every site.",
    ),
)
