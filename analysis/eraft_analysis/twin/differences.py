"""Where a real run and its twin differ, as text."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from itertools import zip_longest
from typing import NamedTuple

from eraft_analysis.plots import compare
from eraft_analysis.plots.markup import aligned, plain
from eraft_analysis.results.comparison import comparisons
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.remarks import notable
from eraft_analysis.traces.run import Run

_MOST_ROWS = 20
#: Real processes decide up to this much later than simulated ones, since their reports take time.
_SAME_SECONDS = 1.0


def report(real: Run, twin: Run) -> str:
    """The remarks that only the real run has, the totals, the latencies, and the events that differ."""
    totals, other = _totals(real), _totals(twin)
    rows = [["whole run", "real", "twin"], *([name, value, other[name]] for name, value in totals.items())]
    codes = {remark.code for remark in twin.manifest.remarks}
    remarks = [f"only the real run: {plain(text)}" for text in notable(real.manifest.remarks) if text.code not in codes]
    parts = [aligned(rows), compare.as_text(comparisons([real, twin])), _differing_events(real, twin)]
    return "\n\n".join(filter(None, ["\n".join(remarks), *parts]))


def _totals(run: Run) -> dict[str, str]:
    summary = run.manifest.summary or {}
    everything = [row for row in summary["operations"] if row["site"] == row["operation"] == "all"]
    offered, good = (sum(row[key] for row in everything) for key in ("offered", "good"))
    costs = [float(row["cost_usd"]) for row in table(run.path / "cost.csv")]
    return {
        "operations after the warm-up": f"{offered:,.0f}",
        "successful within the SLO (%)": f"{100 * good / offered:.2f}" if offered else "-",
        "unavailable (s)": f"{summary['unavailable_ms'] / 1000:.2f}",
        "elections": str(summary["elections"]),
        "instances requested": str(len(table(run.path / "instances.csv"))),
        "revocations": str(len(table(run.path / "revocations.csv"))),
        "cost of the run (USD)": f"{sum(costs):.5f}" if costs else "-",
    }


def _events(run: Run) -> Iterator[tuple[str, float]]:
    for row in table(run.path / "actions.csv"):
        yield f"{row['action']} {row['target']} ({row['outcome']})", float(row["at_s"])
    for row in table(run.path / "revocations.csv"):
        yield f"{row['node']} is revoked", float(row["at_s"])
    for row in table(run.path / "instances.csv"):
        if row["warned_s"]:
            yield f"instance {row['instance']} is warned", float(row["warned_s"])
        if row["ready_s"]:
            yield f"{row['node']} is ready", float(row["ready_s"])
    for election in run.elections:
        yield f"a leader is elected at {election.site}", election.won


class _Pair(NamedTuple):
    """An event, and its time in each run that has it."""

    name: str
    real: float | None
    twin: float | None

    @property
    def differs(self) -> bool:
        return self.real is None or self.twin is None or abs(self.real - self.twin) > _SAME_SECONDS

    @property
    def cells(self) -> list[str]:
        return [self.name, *("-" if at is None else f"{at:.1f}" for at in (self.real, self.twin))]


def _pairs(real: Run, twin: Run) -> list[_Pair]:
    """Pairs the first, second and further times of each event, in the order of time."""
    times: dict[str, tuple[list[float], list[float]]] = defaultdict(lambda: ([], []))
    for side, run in enumerate((real, twin)):
        for name, at in sorted(_events(run)):
            times[name][side].append(at)
    pairs = [_Pair(name, *pair) for name, sides in times.items() for pair in zip_longest(*sides)]
    return sorted(pairs, key=lambda pair: min(at for at in (pair.real, pair.twin) if at is not None))


def _differing_events(real: Run, twin: Run) -> str:
    pairs = _pairs(real, twin)
    differing = [pair.cells for pair in pairs if pair.differs]
    lines = [
        f"{len(pairs) - len(differing)} of {len(pairs)} actions, notices, revocations, new nodes and elections "
        f"are in both runs, within {_SAME_SECONDS:g} s"
    ]
    if differing:
        lines.append(aligned([["the others", "real (s)", "twin (s)"], *differing[:_MOST_ROWS]]))
    if len(differing) > _MOST_ROWS:
        lines.append(f"and {len(differing) - _MOST_ROWS} later ones")
    return "\n".join(lines)
