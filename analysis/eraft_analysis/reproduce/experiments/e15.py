"""E15: what the leader no longer sends once secretaries relay its log."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np
from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import check_fleet, counts, leader_site, linear
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, at_most
from eraft_analysis.results.statistics import NON_NEGATIVE, fit, interval
from eraft_analysis.results.study import Member, Study

# The prototype's README: with S secretaries and F_rest followers that none of them serves, the leader sends
# (F_rest + S) x L, L being the bytes of its log; without secretaries F x L. No measurement was published.
# Our bound of 5 % leaves out heartbeats, acknowledgements and answers to clients, which the formula does not count: a
# line through the runs without secretaries gives L (its slope, heartbeats included) and the rest (its intercept).
_BOUND = 0.05


@dataclass(frozen=True)
class _Point:
    row: Member
    followers: int
    secretaries: int
    streams: int
    egress: float


def _points(results: Study) -> list[_Point]:
    found = []
    for row in passed(results):
        voters = counts(row, "group", "voters")
        fleet = counts(row, "fleet", "secretaries")
        check_fleet(row, "secretary", "secretaries")
        leader = leader_site(row)
        followers = {site: count - (site == leader) for site, count in voters.items()}
        unserved = sum(count for site, count in followers.items() if site not in fleet)
        # A secretary without followers at its site is sent nothing.
        serving = sum(count for site, count in fleet.items() if followers.get(site, 0) > 0)
        found.append(
            _Point(row, sum(voters.values()) - 1, serving, unserved + serving, row.number("leader_egress_bytes_per_s"))
        )
    return found


def _log(points: list[_Point]) -> tuple[float, float]:
    """The bytes per second of one copy of the log, and what the leader sends besides."""
    plain = [point for point in points if point.secretaries == 0]
    if len({point.followers for point in plain}) < 2:
        raise NotComparableError("two numbers of followers without secretaries are needed to measure the log")
    line = fit([point.followers for point in plain], [point.egress for point in plain])
    return line.slope, line.intercept


def _formula(results: Study) -> Finding:
    points = _points(results)
    log, rest = _log(points)
    if log <= 0:
        raise NotComparableError("without secretaries the leader sends no more to more followers")
    settings: dict[tuple[int, int], list[float]] = {}
    for point in points:
        if point.secretaries:
            share = (point.egress - rest) / (point.streams * log)
            settings.setdefault((point.followers, point.secretaries), []).append(abs(share - 1))
    if not settings:
        raise NotComparableError("no run has secretaries")
    worst = max(settings, key=lambda key: interval(settings[key]).mean)
    return at_most(interval(settings[worst]), _BOUND, f"the deviation with F={worst[0]}, S={worst[1]}")


def _linear(results: Study) -> Finding:
    points: dict[str, list[tuple[float, float]]] = {}
    for point in _points(results):
        if point.secretaries == 0:
            points.setdefault(point.row["seed"], []).append((point.followers, point.egress))
    if not points:
        raise NotComparableError("no run is without secretaries")
    return linear(points, "followers")


def _draw(results: Study) -> Figure:
    points = _points(results)
    log, rest = _log(points)

    def curves(x_of: Callable[[_Point], int]) -> Iterator[Series]:
        for number, secretaries in enumerate(sorted({point.secretaries for point in points})):
            mine = [point for point in points if point.secretaries == secretaries]
            xs = sorted(set(map(x_of, mine)))
            ys = [interval([point.egress / 1e6 for point in mine if x_of(point) == x], NON_NEGATIVE) for x in xs]
            yield Series.of(f"S = {secretaries}", "points", xs, ys, number)

    ends = np.array([0, max(point.streams for point in points)])
    formula = Series("the formula, fitted to S = 0", "reference", ends, (rest + log * ends) / 1e6)
    label = "Leader egress (MB/s)"
    panels = [
        Panel("", "Followers", label, [*curves(lambda point: point.followers)], y_limits=(0, None)),
        Panel(
            "",
            "Copies of the log that the leader sends",
            label,
            [*curves(lambda point: point.streams), formula],
            y_limits=(0, None),
        ),
    ]
    return figures.figure("E15: leader offload", results, panels, "Secretaries")


EXPERIMENT = Experiment(
    id="E15",
    title="Leader offload",
    claims=(
        Claim(
            "largest deviation of leader egress from (F_rest + S) × L, for F = 4 to 30",
            "formula; ≤ 0.05",
            _formula,
        ),
        Claim("leader egress without secretaries is linear in F (R²)", "formula; ≥ 0.99", _linear),
    ),
    draw=_draw,
)
