"""Figures and reports aggregate hundreds of nodes, and say what they omit."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, named, overlaps
from synthetic import HEADERS, write_csv

from eraft_analysis.report import events
from eraft_analysis.report.replay import replay
from eraft_analysis.report.single import decisions
from eraft_analysis.traces.run import Run


def run_of(path: Path, **traces: Sequence[Sequence[object]]) -> Run:
    for name, rows in traces.items():
        write_csv(path / f"{name}.csv", HEADERS[name].split(","), rows)
    return Run(path)


def test_traffic_has_the_voters_and_the_median_and_maximum_of_each_site(
    tmp_path: Path, drawn: Callable[[str, Run], Figure]
) -> None:
    # In Mbit/s: the leader sends least, and the observers' mean is not their median.
    nodes = [("a.0", "a", "leader", 1)]
    nodes += [(f"a.o{n}", "a", "observer", 2 + n * n) for n in range(11)]
    nodes += [(f"b.o{n}", "b", "observer", 5) for n in range(489)]
    traffic = [
        (at, at + 1, node, site, role, 1, rate * 125_000, 1, 1, 0, 0, rate / 200, 0, 0, 1, 1, 1)
        for at in range(2)
        for node, site, role, rate in nodes
    ]
    figure = drawn("traffic", run_of(tmp_path, traffic=traffic))
    assert legend_entries(figure) == ["a.0", "thick: while leader"]
    fleet = [text.get_text() for text in figure.axes[2].get_legend().get_texts()]
    assert fleet == ["observer, a (up to 11)", "observer, b (up to 489)", "median", "maximum"]
    assert [line.get_ydata()[0] for line in named(figure, "median")] == pytest.approx([27, 5, 0.135, 0.025])
    assert [line.get_ydata()[0] for line in named(figure, "maximum")] == pytest.approx([102, 5, 0.51, 0.025])
    assert overlaps(figure) == cut_off(figure) == []


def test_a_site_outage_is_one_fault_with_a_short_cause(tmp_path: Path) -> None:
    faults = [(1, 2, "crash", "a", f"a.o{n}", "injected", "") for n in range(170)]
    faults += [(3, 4, "pause", "b", f"b.{n}", "injected", "") for n in range(2)]
    cause = "; ".join(f"crash a.o{n}" for n in range(170))
    run = run_of(tmp_path, faults=faults, outages=[("g0", "read", 1, 2, 1, cause)])
    assert [fault.label for fault in run.faults] == ["crash a (170 nodes)", "pause b.0", "pause b.1"]
    assert events.outages(run)[0].text.endswith("crash a.o4 and 165 more")
    assert len(replay(run)["down"]) == 172


def test_the_table_of_decisions_counts_every_action(tmp_path: Path) -> None:
    targets = [*(f"a.o{n}" for n in range(300)), *(f"site-{n}" for n in range(45))]
    rows = decisions(run_of(tmp_path, actions=[(0, 1, "p", "dismiss", one, "idle", "done", "") for one in targets]))
    assert rows[0] == ("300", "dismiss a.o*", "done", "1 s: idle")
    assert rows[40:] == [("6", "other actions", "", "see actions.csv")]


def test_the_map_counts_the_nodes_that_it_omits(tmp_path: Path) -> None:
    hires = [(0, "g0", "hire", f"a.o{n}", "observer", "a", "spot", "p", "", 0, 0, 0, n + 1) for n in range(12_007)]
    assert replay(run_of(tmp_path, membership=hires))["omitted"] == 7
