"""The diagram of a critical path, and the spikes that the report asks eraft about."""

from __future__ import annotations

import json
import sys

import pytest

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.sequence import critical_path
from eraft_analysis.program import explained
from eraft_analysis.traces.run import Run


def step(start, end, part, where, in_flight=False):
    return {"start_ms": start, "end_ms": end, "part": part, "where": where, "in_flight": in_flight, "what": ""}


def message(sent, arrived, sender, receiver, kind, critical):
    route = {"from": sender, "to": receiver, "message": kind}
    return {"sent_ms": sent, "arrived_ms": arrived, **route, "term": None, "round": None, "critical": critical}


EXPLANATION = {
    "title": "update from a at 2 s: $5 to $10",
    "start_s": 2.0,
    "latency_ms": 50.0,
    "cause": "fsync",
    "summary": "fsync, 96.0 %",
    "parts_ms": {"fsync": 48.0, "network": 2.0},
    "steps": [
        step(0, 1, "network", "client@a", True),
        step(1, 49, "fsync", "a.0"),
        step(49, 50, "network", "a.0", True),
    ],
    "marks": [],
    "omitted_messages": 5,
    "messages": [
        message(0, 1, "client@a", "a.0", "request", True),
        message(49, 50, "a.0", "client@a", "reply", True),
        *(message(at, at + 1, "a.0", "a.1", "heartbeat", False) for at in (10, 20, 30)),
    ],
}


def test_the_path_is_bold_and_its_waits_are_labelled(ordinary):
    with theme.applied():
        panel = critical_path.draw(Run(ordinary), EXPLANATION).axes[0]
    assert [label.get_text() for label in panel.get_xticklabels()] == ["client@a", "a.0", "a.1"]
    widths = [text.arrow_patch.get_linewidth() for text in panel.texts if text.get_gid() == "message"]
    assert len(widths) == 3
    assert widths[0] == widths[1] > widths[2]
    (bar,) = (line for line in panel.lines if line.get_gid() == "wait")
    assert bar.get_xydata().ravel().tolist() == pytest.approx([1, 1, 1, 49])
    assert [text.get_text() for text in panel.texts if text.get_gid() == "wait-label"] == ["fsync\n48.0 ms"]
    assert "3 of 10 traced" in panel.get_xlabel()


def test_unrelated_revocations_do_not_take_the_lane_of_a_peer(ordinary):
    nodes = [*(f"b.o{number}" for number in range(20)), "a.1"]
    marks = [{"at_ms": at, "node": node, "kind": "gone", "text": "down"} for at, node in enumerate(nodes)]
    with theme.applied():
        panel = critical_path.draw(Run(ordinary), EXPLANATION | {"marks": marks}).axes[0]
    assert [label.get_text() for label in panel.get_xticklabels()][:4] == ["client@a", "a.0", "a.1", "b.o0"]
    assert panel.get_xlabel().endswith("no lane: 14.")


def test_a_damaged_explanation_is_an_error(ordinary, tmp_path):
    (tmp_path / "explanation.json").write_text("{}")
    with pytest.raises(AnalysisError, match="expected what eraft explain writes"):
        critical_path.write(Run(ordinary), tmp_path, ["png"])


@pytest.fixture
def eraft(tmp_path, monkeypatch):
    def install(source):
        program = tmp_path / "eraft"
        program.write_text(f"#!{sys.executable}\nimport sys, time\n{source}\n")
        program.chmod(0o755)
        monkeypatch.setenv(explained.PROGRAM, str(program))

    return install


def test_spikes_come_with_the_command_that_draws_them(eraft, tmp_path):
    eraft(f"assert '--run-policy' not in sys.argv\nprint({json.dumps([EXPLANATION])!r})")
    (spike,), reason = explained.spikes(tmp_path)
    assert (spike.cause, spike.parts, reason) == ("fsync", (("fsync", 48.0), ("network", 2.0)), None)
    assert spike.command == f"eraft explain {tmp_path} --at 2.000000s"


@pytest.mark.parametrize(
    ("flag", "options"),
    [("--run-policy", "--slowest --run-policy"), ("--any-build", "--slowest --any-build"), ("--at", "--at TIME")],
)
def test_advice_names_the_command_that_has_the_option(eraft, tmp_path, flag, options):
    eraft(f"sys.exit('try {flag}')")
    assert explained.spikes(tmp_path / "a b") == ([], f"try eraft explain '{tmp_path}/a b' {options}")


def test_without_spikes_there_is_a_reason(eraft, tmp_path, monkeypatch):
    eraft("sys.exit(f'50 %\\neraft: cannot explain {sys.argv[-1]}: another binary made it')")
    assert explained.spikes(tmp_path) == ([], "another binary made it")
    eraft("time.sleep(600)")
    assert "takes more than" in explained.spikes(tmp_path, timeout=0.01)[1]
    monkeypatch.delenv(explained.PROGRAM)
    assert "eraft report" in explained.spikes(tmp_path)[1]
