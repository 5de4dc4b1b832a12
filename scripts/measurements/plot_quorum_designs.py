"""Plots and tabulates the sweep of experiments/quorum-designs.yaml; see docs/guides/members.md."""

import argparse
from pathlib import Path

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import theme

DAYS = pl.col("measured_s") / 86_400
METRICS = {
    "cost (USD per day)": pl.col("cost_usd") / DAYS,
    "write p99 (ms)": pl.col("write_p99_ms"),
    "unavailable (s per day)": pl.col("unavailable_ms") / 1000 / DAYS,
}
LOST = pl.col("remark_codes").fill_null("").str.contains("quorum-lost")


def draw(runs: pl.DataFrame) -> Figure:
    """A dot is a seed. A group that lost its quorum is cheap, so it appears only in the last panel."""
    figure = Figure(figsize=(theme.WIDTH, 2.8), layout="constrained")
    markets = runs["market"].unique(maintain_order=True).to_list()
    panels = figure.subplots(1, len(METRICS))
    for axes, metric in zip(panels, METRICS, strict=True):
        shown = runs if axes is panels[-1] else runs.filter(~LOST)
        for number, ((design,), seeds) in enumerate(shown.group_by("design", maintain_order=True)):
            places = [markets.index(market) + 0.18 * (number - 1.5) for market in seeds["market"]]
            axes.plot(
                places, seeds[metric], theme.marker(number), color=theme.colour(number), markersize=3.5, label=design
            )
        axes.set_ylabel(metric)
        axes.set_xticks(range(len(markets)), [market.replace(" ", "\n") for market in markets])
        axes.set_ylim(bottom=0)
    panels[-1].set_yscale("symlog", linthresh=1)
    panels[-1].set_ylim(-0.2, 200_000)
    panels[-1].yaxis.set_major_formatter("{x:,.0f}")
    figure.legend(*panels[0].get_legend_handles_labels(), loc="outside upper center", ncols=4)
    return figure


def main() -> None:
    """Counts the runs that lost their quorum, prints the medians of the others, and writes the figure."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, which also gets the figure")
    sweep = parser.parse_args().sweep
    runs = pl.read_csv(sweep / "sweep.csv").with_columns(**METRICS)
    medians = pl.col("write_p50_ms", *METRICS).filter(~LOST).median()
    table = runs.group_by("market", "design", maintain_order=True).agg(medians, LOST.sum().alias("quorum lost"))
    print(table.write_csv(float_precision=2))
    with theme.applied():
        print(*theme.save(draw(runs), sweep / "quorum-designs", ("png", "svg")), sep="\n")


if __name__ == "__main__":
    main()
