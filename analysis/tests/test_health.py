"""Availability by site and fault tolerance, in totals, figures and reports."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from pathlib import Path

import pytest
from benchmark import needs_program
from matplotlib.figure import Figure
from pictures import box_spans, cut_off, named, overlaps, words
from synthetic import HEADERS, NODES, Synthetic, write_csv
from test_derived import recorded

from eraft_analysis import api
from eraft_analysis.plots.palette import fault_hatch
from eraft_analysis.report.replay import replay
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.placement import tenures
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope
from eraft_analysis.traces.tolerance import Tolerance, steps, tolerance
from eraft_analysis.traces.totals import Totals

Drawn = Callable[[str, Run], Figure]
Rows = Sequence[Sequence[object]]

#: Group b is removed while it has no quorum.
LEVELS = [(1, "a", 5, 5, 2, ""), (2, "b", 3, 3, 1, ""), (4, "a", 5, 4, 1, "n"), (7, "b", 3, 2, 0, "m")]
LEVELS += [(9, "b", 3, 1, "", "m o"), (12, "b", 0, 0, "", "")]
CUT = [("us-west-2", "g0", "write", 3, 15, 12, "partition"), ("us-west-2", "g0", "read", 14, 17, 3, "partition")]


def made(directory: Path, faults: Rows = (), **traces: Rows) -> Run:
    """A run of 19 s with a warm-up of 5 s, and no outage of its group."""
    path = Synthetic(duration=19.0, rate=20.0, faults=[tuple(row) for row in faults]).write(directory / "run")
    for name, rows in traces.items():
        write_csv(path / f"{name}.csv", HEADERS[name].split(","), rows)
    return Run(path)


def test_the_tolerance_is_that_of_the_worst_group_that_exists(tmp_path: Path) -> None:
    run = made(tmp_path, tolerance=LEVELS)
    assert steps(run) == [(1, 2, 2), (2, 7, 1), (7, 9, 0), (9, 12, -1), (12, 19, 1)]
    assert tolerance(run) == Tolerance(lowest=0, final=1, no_spare=5, no_quorum=3)
    assert tolerance(Run(run.path, scope=Scope(start=8, end=10))) == Tolerance(0, 0, 2, 1)


@pytest.mark.parametrize("name", ["overview", "availability"])
def test_figures_show_the_sites_and_the_tolerance(name: str, tmp_path: Path, drawn: Drawn) -> None:
    figure = drawn(name, made(tmp_path, tolerance=LEVELS, site_outages=CUT))
    spans = {bars.get_label(): box_spans(bars, "site-outage") for bars in named(figure, "site-outage")}
    assert spans == {"us-west-2 read": [(14, 17)], "us-west-2 write": [(3, 15)]}
    assert len(named(figure, "served")) == 3
    assert named(figure, "tolerance")[0].get_ydata()[::2].tolist() == [2, 1, 0, -1, 1]
    assert named(figure, "no-quorum")[0].get_segments()[0].tolist() == [[9, -1], [12, -1]]
    assert overlaps(figure) == cut_off(figure) == []


def test_an_uneventful_run_gets_no_further_panel(tmp_path: Path, drawn: Drawn) -> None:
    run = made(tmp_path, tolerance=[(1, "a", 3, 3, 1, ""), (6, "a", 4, 4, 1, "")], site_outages=[])
    assert not {"fault tolerance", "availability by site"} & set(words(drawn("overview", run)))
    section = RunSection(run, 0)
    assert section.sites == []
    assert "tolerance" not in [panel["name"] for panel in section.data["panels"]]


def test_reports_show_a_site_that_was_cut_off_and_a_lost_quorum(tmp_path: Path) -> None:
    run = made(tmp_path, tolerance=LEVELS, site_outages=CUT)
    section = RunSection(run, 0)
    assert ("us-west-2", "3.000", "10.000", "12.000") in section.sites
    assert ("us-east-1", "0.000", "0.000", "0.000") in section.sites
    figures = {figure.label: figure.value for figure in section.figures}
    assert (figures["Unavailable at us-west-2"], figures["Fault tolerance"]) == ("12.00 s", "1")
    lanes = {lane["name"]: [mark[:2] for mark in lane["marks"]] for lane in section.data["lanes"]}
    assert (lanes["us-west-2"], lanes["No quorum"]) == ([[3, 15], [14, 17]], [[9, 12]])
    assert section.data["panels"][-1]["choices"]["all"]["series"][0]["y"] == [2, 1, 0, 0, 1, 1]
    text = summarise(run)
    assert "12.000 s at us-west-2 (reads 3.000 s, writes 10.000 s)" in text
    assert "no spare voter for 5.000 s, and no quorum for 3.000 s of those" in text


def test_a_power_loss_is_one_fault_although_its_nodes_restart_one_by_one(tmp_path: Path) -> None:
    faults = [(6, 8 + number, "crash", "all", node, "injected", "") for number, node in enumerate(NODES[:3])]
    assert [(one.label, one.end) for one in made(tmp_path, faults).faults] == [("crash all (3 nodes)", 10)]


def test_a_stopped_node_is_down(tmp_path: Path) -> None:
    run = made(tmp_path, [(6, 8, "stop", "leader", NODES[0], "injected", "")])
    assert replay(run)["down"] == [[NODES[0], 6, 8, "stop"]]
    nodes = tenures(*(run.trace(name).to_dicts() for name in ("membership", "revocations", "faults")))
    assert [(one.start, one.end) for one in nodes if one.is_down and one.node == NODES[0]] == [(6, 8)]


def test_planned_operations_have_hatches_of_their_own() -> None:
    assert len({fault_hatch(kind) for kind in ("stop", "replace", "drain", "crash", "partition", "link", "add")}) == 7


def test_a_node_that_is_cut_off_from_its_own_site_separates_no_sites(tmp_path: Path) -> None:
    resolved = "us-east-1.0 | us-east-1 us-west-2 eu-central-1"
    run = made(tmp_path, [(6, 8, "partition", "leader | all", resolved, "injected", "")])
    assert replay(run)["cuts"] == [[6, 8, [[0, 1, 2]], ["us-east-1.0"]]]


def test_an_import_has_the_outages_of_each_site(imported: Callable[[str], Run]) -> None:
    rows = [
        f"{step / 10},{site},write,5,{'failed' if site == 'b' and 50 <= step < 120 else 'ok'}"
        for step in range(200)
        for site in "ab"
    ]
    run = imported("\n".join(["intended_s,site,operation,latency_ms,outcome", *rows, ""]))
    assert run.trace("outages").is_empty()
    assert run.trace("site_outages").select("site", "kind", "start_s", "end_s").rows() == [("b", "write", 5, 12.005)]
    assert Totals(Run(run.path, scope=Scope(start=10))).sites["b"].writes == pytest.approx(2.005)


@needs_program
def test_the_totals_are_those_that_eraft_recorded(tmp_path: Path) -> None:
    faults = [
        {"at": "6s", "partition": "us-west-2", "for": "8s"},
        {"at": "16s", "stop": "follower", "for": "1s"},
        {"at": "20s", "crash": "all", "restart_after": "2s"},
    ]
    study = api.load(recorded(tmp_path / "run", faults=faults))
    run, metrics = study.runs[0], study.members[0].metrics
    summary, figure = run.manifest.summary or {}, tolerance(run)
    assert figure is not None
    assert figure.no_spare > figure.no_quorum > 0
    assert [figure.lowest, figure.final, 1000 * figure.no_spare, 1000 * figure.no_quorum] == pytest.approx(
        [summary["fault_tolerance"][name] for name in ("lowest", "final", "no_spare_ms", "no_quorum_ms")], abs=0.01
    )
    sites = {row["site"]: row["unavailable_ms"] for row in summary["sites"]}
    assert {site: 1000 * times.any for site, times in Totals(run).sites.items()} == pytest.approx(sites, abs=0.01)
    assert metrics["site_unavailable_ms"] == pytest.approx(sites["us-west-2"], abs=0.01)
    assert metrics["no_spare_ms"] == 1000 * figure.no_spare
    assert [one.fields["site"] for one in run.manifest.remarks_with("site-outage")] == ["us-west-2"]
