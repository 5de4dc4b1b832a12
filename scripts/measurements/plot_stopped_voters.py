"""Plots and tabulates the sweep of experiments/validation/stopped-voters.yaml; see docs/reference/spot-markets.md."""

import argparse
from pathlib import Path

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import theme

MODE, RATE = "spot.on_revocation", "revocations per instance and day"
METRICS = {
    "unavailable (% of the time)": pl.col("unavailable_ms") / pl.col("measured_s") / 10,
    "cost (USD per million successes)": 1e6 * pl.col("cost_usd") / pl.col("ok"),
}


def load(sweep: Path) -> pl.DataFrame:
    """A row for each run."""
    rate = 24 / pl.col("lifetime").str.strip_suffix("h").cast(pl.Float64)
    return pl.read_csv(sweep / "sweep.csv").select(MODE, rate.alias(RATE), **METRICS)


def draw(runs: pl.DataFrame) -> Figure:
    """A line joins the medians, and a dot is a seed."""
    figure = Figure(figsize=(theme.WIDTH, 2.8), layout="constrained")
    availability, cost = figure.subplots(1, 2)
    rates = runs[RATE].unique().sort().to_list()
    for axes, metric in zip((availability, cost), METRICS, strict=True):
        for number, ((mode,), seeds) in enumerate(runs.group_by(MODE, maintain_order=True)):
            medians = seeds.group_by(RATE).agg(pl.col(metric).median()).sort(RATE)
            # Side by side, so that equal values stay visible.
            shift, colour = 1.04 ** (2 * number - 1), theme.colour(number)
            axes.plot(medians[RATE] * shift, medians[metric], label=mode, **theme.line_style(number))
            axes.plot(seeds[RATE] * shift, seeds[metric], theme.marker(number), color=colour, markersize=3)
        axes.set(xscale="log", xlabel=RATE, ylabel=metric)
        axes.set_xticks(rates, [f"{rate:g}" for rate in rates])
        axes.minorticks_off()
    availability.set_yscale("symlog", linthresh=0.001)
    availability.yaxis.set_major_formatter("{x:g}")
    availability.set_ylim(-0.0002, 150)
    cost.set_ylim(bottom=0)
    figure.legend(*cost.get_legend_handles_labels(), loc="outside upper center", ncols=2)
    return figure


def main() -> None:
    """Prints the means, and writes the figure."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, which also gets the figure")
    sweep = parser.parse_args().sweep
    runs = load(sweep)
    print(runs.group_by(MODE, RATE, maintain_order=True).mean().write_csv(float_precision=4))
    with theme.applied():
        print(*theme.save(draw(runs), sweep / "stopped-voters", ("png", "svg")), sep="\n")


if __name__ == "__main__":
    main()
