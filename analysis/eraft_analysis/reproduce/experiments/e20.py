"""E20: from whom observers take their feed."""

from __future__ import annotations

from itertools import pairwise

from matplotlib.figure import Figure

from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.comparison import Comparison, Measure, mean_of, reduction
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet, counts, site_median_ms
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import HELPS, Finding, NotComparableError, number
from eraft_analysis.results.statistics import interval
from eraft_analysis.results.study import Member, Study

# The papers and prototypes describe three feeds and measure none. Expected: the leader sends least with a secretary's
# or a follower's feed, and observers are least behind with the leader's, then a secretary's, then a follower's. A
# linearizable read at an observer waits until the feed has reached its read index, so its median latency orders the
# feeds by staleness.
_SOURCES = ("leader", "secretary", "follower")
#: Medians that are no further apart, in ms, are not told apart.
_TOGETHER = 0.1


def _egress(source: str) -> Measure:
    def egress(row: Member) -> float:
        check_fleet(row, "observer", "observers")
        check_fleet(row, "secretary", "secretaries")
        return row.number("leader_egress_bytes_per_s") / 1000

    return mean_of(egress, source=source)


def _read_ms(row: Member) -> float:
    """The median read latency at the site of the observers."""
    return site_median_ms(row, "read", next(iter(counts(row, "fleet", "observers"))))


def _staleness(results: Study) -> Finding:
    waits = [(source, interval([_read_ms(row) for row in passed(results).where(source=source)])) for source in _SOURCES]
    means = [wait.mean for _, wait in waits]
    if max(means) - min(means) <= _TOGETHER:
        why = f"the reads take the same within {_TOGETHER:g} ms"
        raise NotComparableError(why, waits[-1][1])
    for (earlier, one), (later, other) in pairwise(waits):
        if one.mean > other.mean + _TOGETHER:
            why = f"reads take {number(one.mean)} ms with the {earlier}, {number(other.mean)} ms with the {later}"
            return Finding(waits[-1][1], why)
    return Finding(waits[-1][1])


def _draw(results: Study) -> Figure:
    values = {
        "Leader egress (kB/s)": figures.column("leader_egress_bytes_per_s", 1e-3),
        "Read p50 at the observers (ms)": _read_ms,
    }
    panels = [
        figures.bar_panel(results, "source", "Source of the feed", label, figures.bars(results, "source", value))
        for label, value in values.items()
    ]
    return figures.figure("E20: observer feed source", results, panels)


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
