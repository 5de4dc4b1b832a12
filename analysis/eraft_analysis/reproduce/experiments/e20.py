"""E20: from whom observers take their feed."""

from __future__ import annotations

from itertools import pairwise

from matplotlib.figure import Figure

from eraft_analysis.plots import frame
from eraft_analysis.reproduce import canvas
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet, counts, site_median_ms
from eraft_analysis.reproduce.verdicts import HELPS, Finding, NotComparableError, number
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.statistics import Interval, interval

# The papers and prototypes describe three feeds and measure none. Expected: the leader sends least with a secretary's
# or a follower's feed, and observers are least behind with the leader's, then a secretary's, then a follower's. A
# linearizable read at an observer waits until the feed has reached its read index, so its median latency orders the
# feeds by staleness.
_SOURCES = ("leader", "secretary", "follower")
#: Medians that are no further apart, in ms, are not told apart.
_TOGETHER = 0.1


def _egress(source: str) -> Measure:
    def egress(row: RunRow) -> float:
        check_fleet(row, "observer", "observers")
        check_fleet(row, "secretary", "secretaries")
        return row.number("leader_egress_bytes_per_s") / 1000

    return mean_of(egress, source=source)


def _wait(results: Results, source: str) -> Interval:
    rows = results.where(source=source)
    return interval([site_median_ms(row, "read", _site(row)) for row in rows])


def _site(row: RunRow) -> str:
    """The site of the observers."""
    return next(iter(counts(row, "fleet", "observers")))


def _staleness(results: Results) -> Finding:
    waits = [(source, _wait(results.sound(), source)) for source in _SOURCES]
    means = [wait.mean for _, wait in waits]
    if max(means) - min(means) <= _TOGETHER:
        why = f"the reads take the same within {_TOGETHER:g} ms"
        raise NotComparableError(why, waits[-1][1])
    for (earlier, one), (later, other) in pairwise(waits):
        if one.mean > other.mean + _TOGETHER:
            why = f"reads take {number(one.mean)} ms with the {earlier}, {number(other.mean)} ms with the {later}"
            return Finding(waits[-1][1], why)
    return Finding(waits[-1][1])


def _draw(results: Results) -> Figure:
    sources = [source for source in _SOURCES if source in results.values("source")]
    if not sources:
        raise NotComparableError("no run has a known source")
    made, (left, right) = canvas.figure("E20: observer feed source", results, columns=2)
    egress = [
        interval([row.number("leader_egress_bytes_per_s") / 1000 for row in results.where(source=source)])
        for source in sources
    ]
    waits = [_wait(results, source) for source in sources]
    handles = canvas.bars(left, sources, [("mean over seeds", egress)])
    canvas.bars(right, sources, [("mean over seeds", waits)])
    left.set_ylabel("Leader egress (kB/s)")
    right.set_ylabel("Median read latency there (ms)")
    for axes in (left, right):
        axes.set_xlabel("Source of the feed")
    frame.legend(made, handles)
    return made


EXPERIMENT = Experiment(
    id="E20",
    title="Observer feed source",
    claims=(
        *(
            Claim(
                f"leader egress, feed from the leader / from a {source}",
                "≥ 1.05",
                Comparison(_egress(source), _egress("leader"), reduction, HELPS, "kB/s"),
            )
            for source in _SOURCES[1:]
        ),
        Claim(
            "median latency of linearizable reads at observers fed by a follower, ms",
            "leader ≤ secretary ≤ follower",
            _staleness,
        ),
    ),
    draw=_draw,
)
