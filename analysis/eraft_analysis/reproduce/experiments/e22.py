"""E22: an early prototype's benchmark, with and without secretaries."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.statistics import interval

# An early prototype (jiachengh/tender) has a benchmark without published figures: a leader and four followers, no or
# two secretaries, four threads with 2,000 writes and 2,000 reads of 1 KiB each. It is there to show that secretaries
# pay.
_OPERATIONS, _CLIENTS = 4000, 4


def _seconds(row: RunRow) -> float:
    """How long a client takes for its operations at the rate that was measured."""
    return _OPERATIONS * _CLIENTS * row.number("measured_s") / row.positive("ok")


def _time(card: str, secretaries: str) -> Measure:
    def seconds(row: RunRow) -> float:
        check_fleet(row, "secretary", "secretaries")
        return _seconds(row)

    return mean_of(seconds, card=card, secretaries=secretaries)


def _draw(results: Results) -> Figure:
    made, (axes,) = canvas.figure("E22: an early prototype's benchmark", results)
    names = {"free": "network card of a c5.large", "narrow": "50 Mbps"}
    cards = results.values("card")
    series = [
        (
            "two secretaries" if count == "2" else "no secretary",
            [interval([_seconds(row) for row in results.where(card=card, secretaries=count)]) for card in cards],
        )
        for count in results.values("secretaries")
    ]
    handles = canvas.bars(axes, [names.get(card, card) for card in cards], series)
    axes.set_ylabel("Seconds for 4,000 operations a client")
    frame.legend(made, handles)
    return made


EXPERIMENT = Experiment(
    id="E22",
    title="An early prototype's benchmark",
    claims=tuple(
        Claim(
            f"time for 4,000 operations per client, no secretary / two, NIC of {name}",
            "≥ 1.05",
            Comparison(_time(card, "2"), _time(card, "0"), reduction, HELPS, "s"),
        )
        for card, name in (("free", "a c5.large"), ("narrow", "50 Mbps"))
    ),
    draw=_draw,
)
