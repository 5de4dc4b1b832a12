"""Plots mean read and write latency per region against the share of writes, for each way to serve reads.

Reads the output of `eraft sweep read-leases`, and prints the table of docs/internals/library/leases.md.
"""

import argparse
import csv
import json
import math
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

import numpy as np

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series

#: The sites and the warm-up of experiments/read-leases.yaml; the leader's site is the first.
SITES = ("us-east-1", "us-west-2", "eu-central-1")
WARMUP_S = 10
OPERATIONS = {"read": "read", "update": "write"}


@dataclass(frozen=True)
class Point:
    """The mean latencies of one run, in ms."""

    percent: int
    means: dict[tuple[str, str], float]
    overall: float
    #: What the formula gives for the wait of reads under a lease.
    predicted: float


def rows(path: Path) -> list[dict[str, str]]:
    """The rows of a CSV file."""
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def mean_wait(writes_per_ms: float, commit_ms: float) -> float:
    """How long the reads of a key wait for its writes."""
    return commit_ms + math.expm1(-writes_per_ms * commit_ms) / writes_per_ms if writes_per_ms else 0.0


def measure(sweep: Path, run: dict[str, str]) -> Point:
    """Reads the operations of one run."""
    operations = [row for row in rows(sweep / run["run"] / "latency.csv") if float(row["intended_s"]) >= WARMUP_S]
    latencies = defaultdict(list)
    for row in operations:
        latencies[row["operation"], row["site"]].append(float(row["latency_ms"]))
    means = {key: fmean(values) for key, values in latencies.items()}
    with (sweep / run["run"] / "history.jsonl").open(encoding="utf-8") as file:
        commands = [command for command in map(json.loads, file) if command["invoked_ns"] >= WARMUP_S * 1e9]
    writes = Counter(command["key"] for command in commands if command["op"] == "put")
    span_ms, commit_ms = 1000 * float(run["measured_s"]), means["update", SITES[0]]
    return Point(
        int(run["writes"].removesuffix("-percent")),
        means,
        fmean(float(row["latency_ms"]) for row in operations),
        fmean(mean_wait(writes[read["key"]] / span_ms, commit_ms) for read in commands if read["op"] == "get"),
    )


def read_curves(sweep: Path) -> dict[str, list[Point]]:
    """The points by label. Only read leases depend on the keys."""
    curves = defaultdict(list)
    for run in rows(sweep / "sweep.csv"):
        if run["reads"] == "read-leases":
            curves[f"read-leases, {run['keys']}"].append(measure(sweep, run))
        elif run["keys"] == "uniform":
            curves[run["reads"]].append(measure(sweep, run))
    return curves


def print_table(curves: dict[str, list[Point]]) -> None:
    """Prints Markdown."""
    print("| reads by, keys | writes, % | read | wait by the formula | write | all operations |")
    print("| --- " * 6 + "|")
    for label, points in curves.items():
        for point in points:
            read, write = (" / ".join(f"{point.means[kind, site]:.1f}" for site in SITES) for kind in OPERATIONS)
            predicted = f"{point.predicted:.1f}" if label.startswith("read-leases") else ""
            name = label if point is points[0] else ""
            print(f"| {name} | {point.percent} | {read} | {predicted} | {write} | {point.overall:.1f} |")


def chart(curves: dict[str, list[Point]]) -> Chart:
    """One panel for each kind of operation and site."""
    panels = []
    for kind, name in OPERATIONS.items():
        for site in SITES:
            series = []
            for number, (label, points) in enumerate(curves.items()):
                shares, means = np.array([(point.percent, point.means[kind, site]) for point in points]).T
                series.append(Series(label, "points", shares, means, number))
            # The axis starts below 0, so that it does not hide local reads.
            panels.append(
                Panel(site, "Writes (%)", f"Mean {name} (ms)", series, y_limits=(-8, None), x_ticks=range(0, 91, 30))
            )
    return Chart("Latency by client site", "", panels, legend_title="Reads by, keys", columns=len(SITES))


def main() -> None:
    """Runs the command."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, such as runs/read-leases-sweep")
    parser.add_argument("output", type=Path, help="an SVG, PNG or PDF file")
    parser.add_argument("--style", choices=list(theme.STYLES), help="fonts, and the width of a page or a slide")
    options = parser.parse_args()
    style, kind = theme.named(options.style), options.output.suffix[1:]
    if kind not in theme.FORMATS:
        parser.error(f"{options.output}: expected a name that ends in .svg, .png or .pdf")
    try:
        curves = read_curves(options.sweep)
        print_table(curves)
        with theme.applied(style):
            theme.save(render.figure(chart(curves), style, style.double), options.output.with_suffix(""), [kind])
    except KeyError as error:
        parser.error(f"{options.sweep}: found no {error}, expected a sweep of experiments/read-leases.yaml")
    except (OSError, ValueError) as error:
        parser.error(str(error))


if __name__ == "__main__":
    main()
