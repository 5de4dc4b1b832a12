"""The placement timeline."""

import math

import pytest
from benchmark import ERAFT, needs_program

from eraft_analysis.cli import main
from eraft_analysis.evaluate.measures import measure
from eraft_analysis.plots.figures import placement
from eraft_analysis.plots.figures.plotted import plotted
from eraft_analysis.program.specs import call
from eraft_analysis.traces.placement import tenures
from eraft_analysis.traces.run import Run

SPEC = """
name: moves
duration: 40s
system: geo-raft
sites: [us-east-1, us-east-2, us-west-2]
group: {voters: {us-east-1: 2, us-east-2: 1}, leader: us-east-1, read_leases: {drift: 200ppm, sites: [us-east-1]}}
fleet: {observers: {us-west-2: 2}}
spot: {start_up: 2s}
clients: {read_from: nearest}
workload: [{rate: 20/s, keys: {count: 10}}]
policy: {name: static, epoch: 5s}
faults: [{at: 10s, revoke: us-east-2}, {at: 20s, add: us-west-2, as: learner}, {at: 30s, transfer: us-east-2}]
"""


def test_a_node_is_down_while_it_is_crashed_or_paused_and_once_it_is_revoked():
    changes = [(0, "initial", "learner"), (5, "add-voter", "voter"), (60, "remove", "voter")]
    faults = [(10, "", "crash"), (20, "", "restart"), (30, "35", "pause"), (40, "45", "disk")]
    found = tenures(
        [{"at_s": at, "change": change, "role": role, "node": "a", "site": "x"} for at, change, role in changes],
        [{"at_s": "50", "node": "a"}],
        [{"at_s": a, "until_s": b, "fault": kind, "resolved": "a", "outcome": "injected"} for a, b, kind in faults],
    )
    assert [(each.start, each.end) for each in found if each.is_down] == [(10, 20), (30, 35), (50, 60)]
    assert math.fsum(each.end - each.start for each in found if each.role == "voter") == 55


@needs_program
def test_each_site_shows_its_nodes_leases_and_actions_in_the_figure_and_the_report(tmp_path):
    (tmp_path / "s.yaml").write_text(SPEC)
    call(ERAFT, "run", str(tmp_path / "s.yaml"), f"--out={tmp_path / 'run'}")
    rows = list(plotted(placement.draw(Run(tmp_path / "run"))))

    def nodes(site, at):
        return {
            name: top - y for panel, name, _, x, _, y, end, top in rows if panel == site and x <= at < end and top > y
        }

    assert nodes("us-east-1", 8) == {"leader": 1, "other voter": 1}
    assert [nodes("us-east-2", at) for at in (11, 25, 35)] == [
        {"voter that is down": 1},
        {"other voter": 1},
        {"leader": 1},
    ]
    assert nodes("us-west-2", 35) == {"learner": 1, "observer": 2}
    assert {row[0] for row in rows if row[1] == "read lease"} == {"us-east-1"}
    assert [(row[0], row[3]) for row in rows if row[1] == "policy adds"] == [("us-east-2", pytest.approx(10))]
    assert main(["report", str(tmp_path / "run")]) == 0
    assert "Where the nodes were" in (tmp_path / "run" / "report.html").read_text()


@needs_program
def test_a_witness_differs_from_a_full_voter_in_the_figure_and_counts_as_a_voter_in_the_benchmark(tmp_path):
    group = "{voters: {us-east-1: 1, us-east-2: 1}, witnesses: {us-west-2: 1}}"
    faults = "[{at: 10s, crash: us-west-2}]"
    (tmp_path / "s.yaml").write_text(SPEC)
    settings = [f"group={group}", f"faults={faults}", "policy={}", "fleet={}", "slo.read=1s"]
    call(ERAFT, "run", str(tmp_path / "s.yaml"), f"--out={tmp_path / 'run'}", *(f"--set={each}" for each in settings))
    rows = [row for row in plotted(placement.draw(Run(tmp_path / "run"))) if row[0] == "us-west-2"]
    assert [(name, x) for _, name, _, x, _, y, _, top in rows if top > y] == [
        ("witness", 0),
        ("witness that is down", 10),
    ]
    assert main(["report", str(tmp_path / "run")]) == 0
    assert "2 voters and 1 witness at 3 sites" in (tmp_path / "run" / "report.html").read_text()
    row = {"within_slo_ratio": "1", "verdict": "pass", "cost_usd": "1", "unavailable_ms": "0"}
    result = measure(tmp_path / "run", row)
    assert [(voters, len(up)) for _, voters, up in result["placements"]] == [(3, 3), (3, 2)]
    assert list(map(len, result["witnesses"])) == [1, 0]
