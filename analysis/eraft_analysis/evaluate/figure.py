"""The benchmark's figure: the ranking, and how it depends on the penalty."""

from __future__ import annotations

from pathlib import Path

from matplotlib.figure import Figure
from matplotlib.ticker import NullFormatter

from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.plots import theme


def write(evaluation: Evaluation, stem: Path) -> Path:
    """Write it as SVG and PNG; returns the former."""
    with theme.applied():
        return theme.save(_draw(evaluation), stem, ["svg", "png"])[0]


def _draw(evaluation: Evaluation) -> Figure:
    ranks, penalty = evaluation.ranks, evaluation.suite.penalty_usd_per_hour
    figure = Figure(figsize=(theme.WIDTH, max(3.0, 0.25 * len(ranks))), layout="constrained")
    left, right = figure.subplots(1, 2)
    numbers = {entrant.name: number for number, entrant in enumerate(evaluation.entrants)}
    reference = [each.score for each in evaluation.sensitivities if each.policy == evaluation.best_baseline]
    for row, rank in enumerate(ranks):
        number = numbers[rank.policy]
        look = {"marker": theme.marker(number), "markersize": 4, **theme.line_style(number)}
        if rank.score_low is not None:
            left.hlines(row, rank.score_low, rank.score_high, color=theme.colour(number))
        left.plot(rank.score, row, **look)
        curve = [each for each in evaluation.sensitivities if each.policy == rank.policy]
        ratios = [each.score / other for each, other in zip(curve, reference, strict=True)]
        right.plot([each.penalty_usd_per_hour for each in curve], ratios, **look)
    left.axvline(1, color=theme.GREY, linewidth=0.8)
    left.set_yticks(range(len(ranks)), [rank.policy for rank in ranks])
    left.set(ylim=(len(ranks) - 0.5, -0.5), xlabel=f"score at {penalty:g} USD/h (1 is the lower bound)")
    right.axvline(penalty, color=theme.GREY, linewidth=0.8)
    right.set(xscale="log", xlabel="penalty (USD per hour of outage)")
    right.set_ylabel(f"score relative to {evaluation.best_baseline}")
    right.xaxis.set_major_formatter("{x:g}")
    right.xaxis.set_minor_formatter(NullFormatter())
    return figure
