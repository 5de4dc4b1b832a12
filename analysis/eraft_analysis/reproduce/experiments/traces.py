"""What several experiments read from run directories."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import polars as pl

from eraft_analysis.reproduce.verdicts import Finding, NotComparableError, at_least
from eraft_analysis.results.statistics import fit, interval, proportion
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.manifest import seconds
from eraft_analysis.traces.run import ALL, READS, Run


def failed_checks(results: Study) -> Finding:
    """The share of runs whose checks failed; any is one too many.

    Runs whose checks did not decide, or in which nothing was served, show nothing: then the claim is not comparable.
    """
    failed = [row for row in results if row["verdict"] in ("fail", "error")]
    share = proportion(len(failed), len(results))
    if failed:
        return Finding(share, f"{len(failed)} runs failed their checks, such as {failed[0].name}")
    undecided = [row for row in results if row["verdict"] != "pass"]
    if undecided:
        first = undecided[0]
        raise NotComparableError(
            f"the checks of {len(undecided)} runs decided nothing, such as {first.name}: {first['verdict']}"
        )
    idle = [row for row in results if row.number("ok") == 0]
    if idle:
        raise NotComparableError(f"no operation succeeded in {len(idle)} runs, such as {idle[0].name}")
    return Finding(share)


def linear(points: Mapping[str, Sequence[tuple[float, float]]], what: str) -> Finding:
    """Judge whether a quantity grows along a line, seed by seed; `what` names what it is a function of."""
    found = []
    for values in points.values():
        if len({x for x, _ in values}) < 3:
            raise NotComparableError(f"three numbers of {what} are needed to judge a line")
        line = fit([x for x, _ in values], [y for _, y in values])
        if line.slope <= 0:
            # A constant lies on a line, too.
            raise NotComparableError(f"it does not grow with the number of {what}")
        found.append(line.r_squared)
    return at_least(interval(found), 0.99, "R²")


def leader_site(row: Member) -> str:
    """The site where leaders served longest."""
    run = row.run
    led = run.trace("traffic", ["start_s", "end_s", "site", "role", "weight"]).filter(pl.col("role") == "leader")
    if led.is_empty():
        raise NotComparableError(f"{row.name} has no leader in traffic.csv")
    time = (pl.col("end_s") - pl.col("start_s")) * pl.col("weight")
    times = led.group_by("site").agg(time=time.sum()).sort(["time", "site"])
    return str(times["site"][-1])


def setting(row: Member, *path: str) -> Any:
    """A value of the spec that was run; None when it has none there."""
    value: Any = row.run.manifest.spec
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def counts(row: Member, *path: str) -> dict[str, int]:
    """How many nodes each site has, as the spec says."""
    value = setting(row, *path)
    return {str(site): int(count) for site, count in value.items() if int(count) > 0} if value else {}


def check_fleet(row: Member, role: str, path: str) -> None:
    """Make sure that all secretaries or observers of the spec were at work; raises NotComparableError otherwise."""
    wanted = sum(counts(row, "fleet", path).values())
    traffic = row.run.trace("traffic", ["start_s", "node", "role"])
    after = traffic.filter((pl.col("start_s") >= row.run.manifest.warmup_s) & (pl.col("role") == role))
    found = after["node"].n_unique()
    if found < wanted:
        raise NotComparableError(f"{row.name}: {found} of {wanted} {path} were at work after the warm-up")


def duration_ms(row: Member, *path: str) -> float:
    """A duration of the spec in ms."""
    value = seconds(setting(row, *path))
    if value is None:
        raise NotComparableError(f"{row.name}: the spec has no duration {'.'.join(path)}")
    return value * 1000


def kills(row: Member) -> list[float]:
    """When instances were taken back, in seconds."""
    moments = row.run.trace("revocations", ["at_s"])["at_s"].sort().to_list()
    if not moments:
        raise NotComparableError(f"{row.name}: nothing was revoked")
    return [float(moment) for moment in moments]


def largest_latency_ms(run: Run, kind: str, start: float, end: float) -> float:
    """The largest latency of the operations of a kind, `read` or `write`, that ended in windows within a span."""
    rows = _windows(run, kind).filter((pl.col("start_s") >= start) & (pl.col("end_s") <= end))
    largest = max(rows["max_ms"].drop_nulls(), default=None)
    if largest is None:
        raise NotComparableError(f"no {kind} ended between {start:g} s and {end:g} s")
    return float(largest)


def unserved(run: Run, kind: str, start: float, end: float) -> int:
    """How many operations of a kind that were meant to start in windows within a span did not succeed."""
    rows = run.trace("availability").filter((pl.col("site") == ALL) & _of_kind(kind))
    rows = rows.filter((pl.col("end_s") > start) & (pl.col("start_s") < end))
    return int(((rows["failed"] + rows["unknown"]) * rows["weight"]).sum())


def site_median_ms(row: Member, kind: str, site: str) -> float:
    """The median latency at a site after the warm-up: that of the windows' medians, weighted by their counts."""
    rows = _windows(row.run, kind, site).filter(
        (pl.col("start_s") >= row.run.manifest.warmup_s) & (pl.col("count") > 0)
    )
    if rows.is_empty():
        raise NotComparableError(f"{row.name}: no {kind} at {site}")
    return weighted_median(list(rows.select("p50_ms", pl.col("count") * pl.col("weight")).iter_rows()))


def weighted_median(values: list[tuple[float, int]]) -> float:
    """The smallest value that at least half of the weight does not exceed; raises ValueError without values."""
    half = sum(weight for _, weight in values) / 2
    passed = 0
    for value, weight in sorted(values):
        passed += weight
        if passed >= half:
            return value
    raise ValueError("there is no value")


def _windows(run: Run, kind: str, site: str = ALL) -> pl.DataFrame:
    return run.trace("latency_windows").filter((pl.col("site") == site) & _of_kind(kind))


def _of_kind(kind: str) -> pl.Expr:
    is_read = pl.col("operation").is_in(READS)
    return is_read if kind == "read" else ~is_read & (pl.col("operation") != ALL)
