"""Selects and pairs the runs that decide a claim. Where a study would skip a missing value, these functions raise."""

from __future__ import annotations

from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.results.statistics import Interval, interval
from eraft_analysis.results.study import Member, Study


def passed(results: Study) -> Study:
    """The runs that ended and broke no check; raises NotComparableError if there is none."""
    good = [row for row in results if row.verdict in ("pass", "unknown") and row.complete]
    if not good:
        raise NotComparableError(f"all {len(results)} runs failed or broke a check, such as {results.members[0].name}")
    return results.part(good)


def by_cluster(results: Study, size: str) -> Study:
    """The runs with the axes `system` and `size`, from a `cluster` axis with values such as `geo-raft-5`."""
    members = []
    for row in results:
        system, _, count = row["cluster"].rpartition("-")
        members.append(Member(row.path, row.name, {**row.labels, "system": system, size: count}, row.cells))
    return Study(members, results.warn)


def same_settings(results: Study, others: Study) -> Study:
    """The runs that differ from one of the others in at most the seed."""
    theirs = [row.labels for row in others]
    if not (rows := [row for row in results if row.labels in theirs]):
        raise NotComparableError("no two runs have the same settings")
    return results.part(rows)


def paired(results: Study, others: Study) -> list[tuple[Member, Member]]:
    """Each run with the other one of the same seed."""
    twins = {row["seed"]: row for row in others}
    if not (pairs := [(row, twins[row["seed"]]) for row in results if row["seed"] in twins]):
        raise NotComparableError("no two runs have the same seed")
    return pairs


def column_mean(results: Study, column: str) -> Interval:
    """The mean of a column that every run must have, with the symmetric interval that the decision rules use."""
    return interval([row.number(column) for row in results])


def mean_ratio(results: Study, others: Study, column: str) -> Interval:
    """The mean over seeds of a column divided by that of the other runs."""
    return interval([row.number(column) / positive(twin, column) for row, twin in paired(results, others)])


def positive(row: Member, column: str) -> float:
    """The number in a column that is used as a divisor."""
    if (value := row.number(column)) <= 0:
        raise NotComparableError(f"{row.name} has a {column} of {value:g}")
    return value


def throughput(row: Member) -> float:
    """Successful operations per second."""
    return row.number("ok") / positive(row, "measured_s")
