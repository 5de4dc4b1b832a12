"""E22: an early prototype's benchmark, with and without secretaries."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.runs import positive
from eraft_analysis.reproduce.verdicts import HELPS
from eraft_analysis.results.study import Member, Study

# An early prototype (jiachengh/tender) has a benchmark without published figures: a leader and four followers, no or
# two secretaries, four threads with 2,000 writes and 2,000 reads of 1 KiB each. It is there to show that secretaries
# pay.
_OPERATIONS, _CLIENTS = 4000, 4


def _seconds(row: Member) -> float:
    """How long a client takes for its operations at the rate that was measured."""
    return _OPERATIONS * _CLIENTS * row.number("measured_s") / positive(row, "ok")


def _time(card: str, secretaries: str) -> Measure:
    def seconds(row: Member) -> float:
        check_fleet(row, "secretary", "secretaries")
        return _seconds(row)

    return mean_of(seconds, card=card, secretaries=secretaries)


def _draw(results: Study) -> Figure:
    bars = [
        figures.bars(runs, "card", _seconds, count, results.number("secretaries", count))
        for (count,), runs in results.split(["secretaries"]).items()
    ]
    names = [{"free": "c5.large", "narrow": "50 Mbps"}.get(card, card) for card in results.whole.values("card")]
    panel = Panel("", "NIC", "Time for 4,000 operations (s)", bars, categories=names)
    return figures.figure("E22: an early prototype's benchmark", results, [panel], "Secretaries")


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
