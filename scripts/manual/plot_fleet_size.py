"""Plots linearizable reads and the leader's work against the number of observers.

Reads the output of `eraft sweep fleet-size`, and prints the table of docs/internals/library/elastic.md.
"""

import argparse
from pathlib import Path

import pandas as pd

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series

#: In experiments/fleet-size.yaml, the seconds from the end of the warm-up until the last whole second before the crash.
STEADY_S = (8, 10)


def steady(path: Path) -> pd.DataFrame:
    """The rows of a trace that lie before the crash."""
    rows = pd.read_csv(path)
    return rows[(rows["start_s"] >= STEADY_S[0]) & (rows["end_s"] <= STEADY_S[1])]


def measure(run: Path) -> dict[str, float]:
    """The rates of one run, and its longest outage of writes."""
    seconds = STEADY_S[1] - STEADY_S[0]
    completed = steady(run / "latency_windows.csv").query("site == 'all' and operation == 'read'")
    leader = steady(run / "traffic.csv").query("role == 'leader'")
    outages = pd.read_csv(run / "outages.csv").query("kind == 'write'")
    return {
        "reads": completed["count"].sum() / seconds,
        "cpu": 100 * leader["cpu_busy_ratio"].mean(),
        "egress": leader["bytes_out"].sum() / seconds / 1e6,
        "messages": leader["messages_in"].sum() / seconds,
        "outage": outages["duration_s"].max(),
    }


def chart(points: pd.DataFrame) -> Chart:
    """One panel for each rate."""
    sizes = points.index.to_numpy(dtype=float)

    def panel(column: str, title: str, unit: str, *others: Series) -> Panel:
        series = [Series("simulated", "points", sizes, points[column].to_numpy()), *others]
        return Panel(title, "Observers", unit, series, x_log=True, y_log=bool(others))

    linear = Series("linear", "line", sizes, sizes * points["reads"].iloc[0] / sizes[0], 1)
    panels = [
        panel("reads", "Linearizable reads", "Reads (1/s)", linear),
        panel("cpu", "The leader's CPU", "Busy (%)"),
        panel("egress", "The leader's egress", "Egress (MB/s)"),
    ]
    return Chart("Reads and the leader's work by fleet size", "", panels, columns=len(panels))


def print_table(points: pd.DataFrame) -> None:
    """Prints Markdown."""
    print("| observers | reads/s | share of linear, % | messages to the leader, 1/s | writes resume after, s |")
    print("| --- " * 5 + "|")
    each = points["reads"].iloc[0] / points.index[0]
    for size, (reads, messages, outage) in zip(
        points.index, points[["reads", "messages", "outage"]].to_numpy(), strict=True
    ):
        print(f"| {size:,} | {reads:,.0f} | {100 * reads / size / each:.0f} | {messages:,.0f} | {outage:.1f} |")


def main() -> None:
    """Runs the command."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, such as runs/fleet-size-sweep")
    parser.add_argument("output", type=Path, help="an SVG, PNG or PDF file")
    parser.add_argument("--style", choices=list(theme.STYLES), help="fonts, and the width of a page or a slide")
    options = parser.parse_args()
    style, kind = theme.named(options.style), options.output.suffix[1:]
    if kind not in theme.FORMATS:
        parser.error(f"{options.output}: expected a name that ends in .svg, .png or .pdf")
    try:
        runs = pd.read_csv(options.sweep / "sweep.csv").sort_values("observers")
        points = pd.DataFrame([measure(options.sweep / run) for run in runs["run"]], index=runs["observers"])
        print_table(points)
        with theme.applied(style):
            theme.save(render.figure(chart(points), style, style.double), options.output.with_suffix(""), [kind])
    except KeyError as error:
        parser.error(f"{options.sweep}: found no {error}, expected a sweep of experiments/fleet-size.yaml")
    except (OSError, ValueError) as error:
        parser.error(str(error))


if __name__ == "__main__":
    main()
