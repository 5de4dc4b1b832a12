"""Caveats on the runs of a sweep."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from itertools import chain

from eraft_analysis.design.search import UNJUDGED
from eraft_analysis.results.study import Member, Study
from eraft_analysis.traces.remarks import RunRemark, by_severity, notable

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
    if bad:
        told.insert(0, f"{bad} of {len(results)} runs failed or broke a check")
    return told


def _of(row: Member) -> Sequence[RunRemark]:
    # Reading a thousand manifests takes longer than everything else.
    return row.remarks if "remarks" in row.cells else row.run.manifest.remarks
