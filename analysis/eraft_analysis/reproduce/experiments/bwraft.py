"""E1 to E6: the six figures from the repository of a co-author of BW-Raft. Only ratios are compared."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from statistics import fmean, median

import numpy as np
from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel, Series, extent
from eraft_analysis.reproduce import figures, published
from eraft_analysis.reproduce.comparison import Comparison, Measure, gain, mean_of, per_seed, reduction
from eraft_analysis.reproduce.experiment import FAIR, FIGURE, PAPER, Claim, Experiment
from eraft_analysis.reproduce.runs import by_cluster, throughput
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, plotted, within
from eraft_analysis.results.statistics import fit, interval
from eraft_analysis.results.study import Member, Study

#: The group sizes that are run, and the number of clients at the published peak.
_SIZES, _PEAK = (5, 11, 21, 31), 200


def _election_ms(row: Member) -> float:
    """The median time from candidacy to majority, of elections that took one round."""
    elections = [each for each in row.run.elections if each.rounds == 1 and each.trigger == "crash"]
    if not elections:
        raise NotComparableError(f"{row.name} has no election of one round")
    return 1000 * median(each.won - each.started for each in elections)


def _read_ms(row: Member) -> float:
    # The prototype's baseline sent reads through the log.
    return row.number("write_p50_ms" if row["system"] == "raft-paper" else "read_p50_ms")


def _write_ms(row: Member) -> float:
    return row.number("write_p50_ms")


@dataclass(frozen=True)
class _Plot:
    """A published figure, and how to measure the same."""

    id: str
    title: str
    figure: str
    value: Callable[[Member], float]
    #: geo-raft and its baseline, by mode.
    systems: dict[str, tuple[str, str]]
    shares: str | None = None

    @property
    def is_throughput(self) -> bool:
        return self.value is throughput

    @property
    def axis(self) -> str:
        return "clients" if self.is_throughput else "voters"

    def runs(self, results: Study) -> Study:
        return results if self.is_throughput else by_cluster(results, "voters")

    def measure(self, system: str, **where: str) -> Measure:
        return lambda results: mean_of(self.value, system=system, **where)(self.runs(results))

    def advantage(self, places: tuple[int, ...]) -> float:
        """BW-Raft's published advantage, as the ratio of the means at these places."""
        curves = published.curves(self.figure)
        ours, raft = (fmean(curves[name].values[x] for x in places) for name in (published.BW_RAFT, published.RAFT))
        return ours / raft if self.is_throughput else raft / ours

    def comparison(self, mode: str, places: tuple[int, ...]) -> Comparison:
        where = {self.axis: str(places[0])} if len(places) == 1 else {}
        ours, raft = (self.measure(system, **where) for system in self.systems[mode])
        effect, unit = (gain, "operations/s") if self.is_throughput else (reduction, "ms")
        return Comparison(ours, raft, effect, plotted(self.advantage(places)), unit)

    def differences(self) -> tuple[Claim, ...]:
        places = (_PEAK,) if self.is_throughput else _SIZES
        text = f"with {_PEAK} clients, geo-raft / Raft" if self.is_throughput else "over all sizes, Raft / geo-raft"
        target = f"{self.advantage(places):.2f}"
        return tuple(
            Claim(f"{self.title.lower()} {text}", target, self.comparison(mode, places), mode, FIGURE)
            for mode in self.systems
        )

    def growth(self) -> Claim:
        """The exponent with which Raft's time grows with the group size; the published one within 20 %."""
        raft = published.curves(self.figure)[published.RAFT].values
        target = _exponent([(size, raft[size]) for size in _SIZES])

        def judge(results: Study) -> Finding:
            found = per_seed(
                self.runs(results).where(system="raft"),
                lambda rows: _exponent([(row.number("voters"), self.value(row)) for row in rows]),
            )
            return within(interval(list(found.values())), 0.8 * target, 1.2 * target, "the exponent")

        return Claim(f"exponent of Raft's {self.title.lower()} in the group size", f"{target:.2f}", judge, FAIR, FIGURE)

    def draw(self, results: Study) -> Figure:
        systems = {name for pair in self.systems.values() for name in pair}
        runs = self.runs(results).where(system=sorted(systems))
        xs = sorted(int(x) for x in runs.values(self.axis))
        advantages = []
        for number, mode in zip(figures.OTHERS, self.systems, strict=False):
            ys = [self.comparison(mode, (x,)).measure(results) for x in xs]
            advantages.append(Series.of(f"advantage, {mode}", "points", xs, ys, number))
        known = list(published.curves(self.figure)[published.RAFT].values)
        theirs = np.array([self.advantage((x,)) for x in known])
        advantages.append(Series(f"published ({published.CREDIT})", "reference", np.array(known), theirs))
        x_label, unit = self.axis.capitalize(), "Operations/s" if self.is_throughput else "Median (ms)"
        # At least a factor of 2 either way, so that noise does not look like an advantage.
        low, high = extent([one.y for one in advantages])
        limits = (0.5 if low > 0.7 else None, 2 if high < 1.5 else None)
        panels = [
            Panel("", x_label, unit, figures.curves(runs, "system", self.axis, self.value)),
            Panel("", x_label, "Advantage over Raft", advantages, y_log=True, y_limits=limits),
        ]
        return figures.figure(f"{self.id}: {self.title.lower()}", results, panels, "System, and geo-raft's advantage")

    def experiment(self, *claims: Claim) -> Experiment:
        return Experiment(self.id, self.title, claims, self.draw, self.shares)


def _exponent(points: list[tuple[float, float]]) -> float:
    if len({x for x, _ in points}) < 2:
        raise NotComparableError("an exponent needs two group sizes")
    return fit([math.log(x) for x, _ in points], [math.log(y) for _, y in points]).slope


# No asymmetry of the prototypes is documented for E1 and E2, so they have one mode.
_FAIR = {FAIR: ("geo-raft", "raft")}
_READS, _WRITES = ({**_FAIR, PAPER: ("geo-raft-paper", baseline)} for baseline in ("raft-paper", "raft"))
_E1 = _Plot("E1", "Election time", "electTime", _election_ms, _FAIR)
_E2 = _Plot("E2", "Time to consensus", "consensusTime", _write_ms, _FAIR)
_OTHERS = (
    _Plot("E3", "Read latency", "delay-read", _read_ms, _READS),
    _Plot("E4", "Write latency", "delay-write", _write_ms, _WRITES, shares="E3"),
    _Plot("E5", "Read throughput", "throughput-read", throughput, _READS),
    _Plot("E6", "Write throughput", "throughput-write", throughput, _WRITES),
)


def _same_election_time(results: Study) -> Finding:
    return within(_E1.comparison(FAIR, _SIZES).measure(results), 0.9, 1.1, "the ratio")


EXPERIMENTS = (
    _E1.experiment(
        Claim(
            "election time is the same within 10 %, Raft / geo-raft",
            f"{_E1.advantage(_SIZES):.2f}",
            _same_election_time,
            source=FIGURE,
        ),
        _E1.growth(),
    ),
    _E2.experiment(*_E2.differences(), _E2.growth()),
    *(plot.experiment(*plot.differences()) for plot in _OTHERS),
)
