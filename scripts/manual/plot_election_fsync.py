"""Plots the three published results of the Raft paper's figure 16 against the simulated fsync time.

Reads the output of `eraft sweep experiments/elections/lan.yaml`, and also prints the values.
"""

import argparse
import csv
from collections.abc import Callable
from pathlib import Path
from statistics import fmean, median

import numpy as np

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series

#: By range of timeouts: the statistic, and its published value in ms.
PUBLISHED: dict[str, tuple[str, Callable[[list[float]], float], int]] = {
    "150-155ms": ("median", median, 287),
    "150-200ms": ("maximum", max, 513),
    "12-24ms": ("mean", fmean, 35),
}


def rows(path: Path) -> list[dict[str, str]]:
    """The rows of a CSV file."""
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def downtimes(sweep: Path, timeouts: str) -> dict[float, list[float]]:
    """The milliseconds without a leader after each crash, by fsync time in ms."""
    return {
        float(run["resources.disk_sync"].removesuffix("ms")): [
            float(election["leaderless_ms"])
            for election in rows(sweep / run["run"] / "elections.csv")
            if election["trigger"] == "crash"
        ]
        for run in rows(sweep / "sweep.csv")
        if run["timeout"] == timeouts
    }


def chart(sweep: Path) -> Chart:
    """One panel for each published result."""
    panels = []
    for timeouts, (name, statistic, published) in PUBLISHED.items():
        curve, rules = {}, [Series.rule("published", y=published)]
        for fsync, times in sorted(downtimes(sweep, timeouts).items()):
            if times:
                curve[fsync] = statistic(times)
                print(f"{timeouts}, fsync {fsync:g} ms: {name} {curve[fsync]:.0f} ms of {len(times)} elections")
            else:
                print(f"{timeouts}, fsync {fsync:g} ms: no leader")
                rules.append(Series.rule("simulated: no leader", x=fsync, number=1))
        series = [Series("simulated", "points", np.array(list(curve)), np.array(list(curve.values()))), *rules]
        panels.append(Panel(f"{timeouts}: {name}", "fsync time (ms)", "Leaderless (ms)", series, y_log=True))
    return Chart(
        "Downtime after a leader crash, by election timeout", "", panels, legend_title="Source", panel_height=1.7
    )


def main() -> None:
    """Runs the command."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, such as runs/lan-sweep")
    parser.add_argument("output", type=Path, help="an SVG, PNG or PDF file")
    parser.add_argument("--style", choices=list(theme.STYLES), help="fonts, and the width of a page or a slide")
    options = parser.parse_args()
    style, kind = theme.named(options.style), options.output.suffix[1:]
    if kind not in theme.FORMATS:
        parser.error(f"{options.output}: expected a name that ends in .svg, .png or .pdf")
    try:
        with theme.applied(style):
            theme.save(render.figure(chart(options.sweep), style, style.double), options.output.with_suffix(""), [kind])
    except KeyError as error:
        parser.error(f"{options.sweep}: found no column {error}, expected a sweep of experiments/elections/lan.yaml")
    except (OSError, ValueError) as error:
        parser.error(str(error))


if __name__ == "__main__":
    main()
