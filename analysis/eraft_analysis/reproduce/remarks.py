"""Caveats on the runs of a sweep."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import chain

import polars as pl

from eraft_analysis.design.search import UNJUDGED
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.manifest import OLD
from eraft_analysis.traces.remarks import RunRemark, by_severity, notable
from eraft_analysis.traces.run import ALL, READS, Run

_VOTERS = ("leader", "follower", "candidate", "voter")
#: The most distinct remarks shown.
_MOST = 3


def remarks(results: Study) -> list[str]:
    """Give each remark on the runs once, most serious first, with the number of runs that it concerns."""
    bad = sum(row["verdict"] in ("fail", "error") or not row.complete for row in results)
    made = [row for row in results if row["verdict"] != "error"]
    found = [notable(_of(row)) for row in made]
    counts = Counter(kind for own in found for kind in {remark.kind for remark in own})
    firsts: dict[str, RunRemark] = {}
    for remark in chain(*found):
        firsts.setdefault(remark.kind, remark)
    # An unjudged design can reverse a verdict, so it is never among those left out. In an old table of answers, any
    # remark may be about one.
    told = list(dict.fromkeys(str(remark) for remark in chain(*found) if remark.code == UNJUDGED))
    others = by_severity(remark for remark in firsts.values() if remark.code != UNJUDGED)
    is_old = any("design" in row.cells and "remark_codes" not in row.cells for row in made)
    most = len(others) if is_old else _MOST
    told += [f"{remark.rstrip('.')} ({counts[remark.kind]} of {len(results)} runs)" for remark in others[:most]]
    if len(others) > most:
        told.append(f"and {len(others) - most} more")
    old = sum("remarks" not in row.cells and row.run.manifest.is_old for row in made)
    if bad:
        told.insert(0, f"{bad} of {len(results)} runs failed or broke a check")
    return [*told, *([f"{old} of {len(results)} runs {OLD}"] if old else [])]


def _of(row: Member) -> Sequence[RunRemark]:
    # Reading a thousand manifests takes longer than everything else.
    if "remarks" in row.cells:
        return row.remarks
    run = row.run
    return [*run.manifest.remarks, *map(RunRemark, seen(run) if run.manifest.is_old else ())]


def seen(run: Run) -> Iterator[str]:
    """What the traces of a run of format 1 show, whose manifest has no remarks."""
    counts = run.trace("availability").filter((pl.col("site") == ALL) & (pl.col("operation") != ALL))
    for (operation,), rows in counts.group_by("operation", maintain_order=True):
        if rows["offered"].sum() and not rows["ok"].sum():
            yield f"no {operation} succeeded"
    read = pl.col("operation").is_in(READS)
    if counts.filter(read)["ok"].sum() and not counts.filter(~read)["ok"].sum():
        yield "no read found a value: nothing was written"
    if len({election.group for election in run.elections}) != 1:
        # Indices of different groups have nothing to do with each other, and traffic.csv does not tell groups apart.
        return
    rows = run.trace("traffic", ["start_s", "node", "role", "commit_index", "applied_index"])
    rows = rows.filter((pl.col("start_s") >= run.manifest.warmup_s) & pl.col("role").is_in(_VOTERS)).sort("start_s")
    if rows.is_empty():
        return
    begun = rows.filter(pl.col("start_s") == rows["start_s"][0])["commit_index"].max()
    last = rows.group_by("node", maintain_order=True).last().filter(pl.col("start_s") == rows["start_s"][-1])
    for node in last.filter(pl.col("applied_index") < begun)["node"]:
        yield f"{node} never applied what was committed when the warm-up ended"
