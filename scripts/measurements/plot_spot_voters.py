"""Plots and tabulates the sweep of experiments/validation/spot-voters.yaml; see docs/results/model.md."""

import argparse
from pathlib import Path

import polars as pl
from matplotlib.figure import Figure

from eraft_analysis.plots import theme

POLICY, NODES = "policy.name", "nodes"
METRICS = {
    "not successful (%)": 100 - 100 * pl.col("ok") / pl.col("operations"),
    "outside the SLO (%)": 100 - 100 * pl.col("within_slo_ratio"),
    "replacements": pl.col("replacements"),
    "read p99 (ms)": pl.col("read_p99_ms"),
    "write p99 (ms)": pl.col("write_p99_ms"),
    "cost (US cents)": 100 * pl.col("cost_usd"),
}


def load(sweep: Path) -> pl.DataFrame:
    """A row for each run."""
    runs = pl.read_csv(sweep / "sweep.csv")
    added = [(pl.read_csv(sweep / run / "membership.csv")["change"] == "add-voter").sum() for run in runs["run"]]
    return runs.with_columns(replacements=pl.Series(added)).select(POLICY, NODES, **METRICS)


def draw(runs: pl.DataFrame) -> Figure:
    """A bar is a mean, and its dots are the seeds in order."""
    figure = Figure(figsize=(theme.WIDTH, 4), layout="constrained")
    policies, kinds = (runs[axis].unique(maintain_order=True).to_list() for axis in (POLICY, NODES))
    width = 0.8 / len(kinds)
    for axes, metric in zip(figure.subplots(2, 3).flat, METRICS, strict=True):
        for (policy, kind), seeds in runs.group_by(POLICY, NODES, maintain_order=True):
            left, values = policies.index(policy) - 0.4 + width * kinds.index(kind), seeds[metric].to_numpy()
            axes.bar(left, values.mean(), width, align="edge", color=theme.colour(kinds.index(kind)), alpha=0.7)
            places = [left + width * (seed + 1) / (len(values) + 1) for seed in range(len(values))]
            axes.plot(places, values, ".", color="black", markersize=3, clip_on=False)
        axes.set_xticks(range(len(policies)), policies)
        axes.set_ylabel(metric)
    figure.legend(figure.axes[0].patches[: len(kinds)], kinds, loc="outside upper center", ncols=len(kinds))
    return figure


def main() -> None:
    """Prints the means, and writes the figure."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sweep", type=Path, help="the sweep's directory, which also gets the figure")
    sweep = parser.parse_args().sweep
    runs = load(sweep)
    print(runs.group_by(POLICY, NODES, maintain_order=True).mean().write_csv(float_precision=3))
    with theme.applied():
        print(*theme.save(draw(runs), sweep / "spot-voters", ("png", "svg")), sep="\n")


if __name__ == "__main__":
    main()
