"""E19: how reads scale with observers."""

from __future__ import annotations

from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet
from eraft_analysis.reproduce.runs import mean_ratio, paired, passed, throughput
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, within
from eraft_analysis.results.statistics import fit, interval
from eraft_analysis.results.study import Study

# The prototype's README expects reads in proportion to 1 + followers + observers, until the leader has no more read
# indices to give. No measurement was published. A closed loop of clients keeps all servers busy.

#: Reads at twice the rate must have been served about twice as often, or the leader had no more to confirm.
_TWICE = 1.9


def _of(results: Study, load: str) -> Study:
    rows = passed(results.where(load=load))
    for row in rows:
        check_fleet(row, "observer", "observers")
    return rows


def _linear(results: Study) -> Finding:
    rows = _of(results, "saturating")
    observers = sorted({int(row["observers"]) for row in rows})
    if len(observers) < 3:
        raise NotComparableError("three numbers of observers are needed to judge a line")
    line = fit([int(row["observers"]) for row in rows], [throughput(row) for row in rows])
    if line.slope <= 0:
        raise NotComparableError("observers add no reads")
    # One more observer must be worth as much at the end as over the whole range.
    last, before = observers[-1], observers[-2]
    slopes = [
        (throughput(row) - throughput(twin)) / (last - before) / line.slope
        for row, twin in paired(rows.where(observers=str(last)), rows.where(observers=str(before)))
    ]
    return within(interval(slopes), 0.8, 1.25, f"the gain per observer at {last}, relative to the whole range,")


def _leader_load(results: Study) -> Finding:
    more, fewer = _of(results, "double"), _of(results, "single")
    most = str(max(int(value) for value in more.values("observers")))
    more, fewer = more.where(observers=most), fewer.where(observers=most)
    served = mean_ratio(more, fewer, "ok").mean
    if served < _TWICE:
        raise NotComparableError(f"at twice the rate {served:.3g} times the reads were served")
    ratio = mean_ratio(more, fewer, "leader_egress_bytes_per_s")
    return within(ratio, 0.0, 1.2, "the ratio of leader egress")


def _draw(results: Study) -> Figure:
    reads = [figures.curve("closed loop", 0, _of(results, "saturating"), "observers", throughput)]
    egress = [
        figures.curve(name, number, _of(results, load), "observers", figures.column("leader_egress_bytes_per_s", 1e-3))
        for number, name, load in ((1, "base rate", "single"), (2, "twice the base rate", "double"))
    ]
    panels = [
        Panel("", "Observers", label, curves, x_limits=(0, None))
        for label, curves in (("Reads/s", reads), ("Leader egress (kB/s)", egress))
    ]
    return figures.figure("E19: observer scaling", results, panels, "Read load")


EXPERIMENT = Experiment(
    id="E19",
    title="Observer scaling",
    claims=(
        Claim(
            "gain in reads per observer at 32 observers, relative to the whole range",
            "1 (∝ 1 + F + O); 0.8 to 1.25",
            _linear,
        ),
        Claim(
            "leader egress at twice the linearizable reads, relative to once, with most observers",
            "1 (batched read index); ≤ 1.2",
            _leader_load,
        ),
    ),
    draw=_draw,
)
