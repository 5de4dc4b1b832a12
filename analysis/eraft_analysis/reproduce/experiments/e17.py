"""E17: a secretary is taken away under load, with notice and without."""

from __future__ import annotations

import math
from collections.abc import Callable

from matplotlib.figure import Figure

from eraft_analysis.plots.charts.model import Panel, Series
from eraft_analysis.reproduce import figures
from eraft_analysis.reproduce.experiment import Claim, Experiment
from eraft_analysis.reproduce.experiments.traces import (
    check_fleet,
    duration_ms,
    failed_checks,
    kills,
    largest_latency_ms,
    unserved,
)
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, at_most
from eraft_analysis.results.statistics import UNBOUNDED, interval
from eraft_analysis.results.study import Member, Study

# The published prototypes have no take-over at all, so the bounds are what their README asks for: no election, nothing
# lost, a take-over within two heartbeats. A write that began just before the secretary died waits for the whole
# take-over: the largest write latency around the revocation, less the largest one before it, is the delay.
#: Seconds: the notice before a kill at most, what is compared before it, and what may suffer after it.
_NOTICE, _BEFORE, _AFTER = 5.0, 8.0, 5.0


def _delay_ms(row: Member) -> float:
    moments = kills(row)
    run = row.run
    normal = largest_latency_ms(run, "write", moments[0] - _NOTICE - _BEFORE, moments[0] - _NOTICE)
    worst = max(
        largest_latency_ms(run, "write", math.floor(moment) - _NOTICE, math.floor(moment) + _AFTER)
        for moment in moments
    )
    # Only writes that succeeded have a latency: one that was given up would make the take-over look short.
    lost = sum(unserved(run, "write", moment - _NOTICE, moment + _AFTER) for moment in moments)
    if lost:
        raise NotComparableError(f"{row.name}: {lost} writes around the revocations did not succeed")
    return worst - normal


def _delay_in(unit: Callable[[Member], float], notice: str, most: float, what: str) -> Callable[[Study], Finding]:
    def judge(results: Study) -> Finding:
        rows = passed(results.where(notice=notice))
        for row in rows:
            check_fleet(row, "secretary", "secretaries")
        found = at_most(interval([_delay_ms(row) / unit(row) for row in rows]), most, what)
        if found.why is None:
            return found
        first = rows.members[0]
        timeout, beat = duration_ms(first, "group", "relay", "timeout"), _heartbeat(first)
        driver = f"silence counts after the relay timeout of {timeout:g} ms, {timeout / beat:.3g} heartbeats"
        return Finding(found.ours, f"{found.why}: {driver}")

    return judge


def _heartbeat(row: Member) -> float:
    return duration_ms(row, "group", "heartbeat")


def _stated_bound(row: Member) -> float:
    # Silence is noticed after the timeout, at the next heartbeat at the latest.
    return duration_ms(row, "group", "relay", "timeout") + _heartbeat(row)


def _elections(results: Study) -> Finding:
    after = []
    for row in results:
        check_fleet(row, "secretary", "secretaries")
        first = kills(row)[0]
        after.append(float(sum(election.won > first for election in row.run.elections)))
    return at_most(interval(after), 0, "the number of elections")


def _label(row: Member) -> str:
    notice = "with notice" if row["notice"] == "with" else "without notice"
    return f"{notice}, relay timeout {duration_ms(row, 'group', 'relay', 'timeout'):g} ms"


def _draw(results: Study) -> Figure:
    heartbeat = _heartbeat(results.members[0])
    series = [
        figures.bars(results, "notice", _delay_ms, bounds=UNBOUNDED),
        Series.rule("1 heartbeat, with notice", y=heartbeat),
        Series.rule("2 heartbeats, without notice", y=2 * heartbeat, number=1),
    ]
    names = [_label(runs.members[0]) for runs in results.whole.split(["notice"]).values()]
    panel = Panel("", "", "Added delay, slowest write (ms)", series, categories=names)
    return figures.figure("E17: secretary interruption", results, [panel], "Bound")


EXPERIMENT = Experiment(
    id="E17",
    title="Secretary interruption",
    claims=(
        Claim("elections caused by revoked secretaries", "0", _elections),
        Claim("runs with a lost or contradicted write", "0", failed_checks),
        Claim(
            "delay of the slowest write with notice, in heartbeats",
            "≤ 1",
            _delay_in(_heartbeat, "with", 1, "the delay in heartbeats"),
        ),
        Claim(
            "take-over without notice at the default relay timeout of 450 ms, in heartbeats",
            "≤ 2",
            _delay_in(_heartbeat, "without", 2, "the delay in heartbeats"),
        ),
        Claim(
            "take-over without notice, as a share of the stated bound (relay timeout and one heartbeat)",
            "≤ 1",
            _delay_in(_stated_bound, "without", 1, "the share of the bound"),
        ),
    ),
    draw=_draw,
)
