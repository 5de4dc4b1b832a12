"""`import eraft`, against the real program."""

import hashlib
import importlib
import json
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from datetime import timedelta
from pathlib import Path

import designs
import numpy as np
import polars as pl
import pytest
from benchmark import ERAFT, ROOT, needs_program, small_suite

import eraft
from eraft._specs import plain
from eraft_analysis.program import process
from eraft_policy import Policy, hire

pytestmark = needs_program

SPEC = {
    "name": "small",
    "duration": "6s",
    "warmup": "2s",
    "system": "geo-raft",
    "sites": ["us-east-1"],
    "group": {"voters": {"us-east-1": 3}},
    "spot": {"start_up": "0s"},
    "policy": {"name": "reactive", "high": 0.8, "epoch": "2s"},
    "workload": [{"rate": "20/s", "keys": {"count": 5}}],
}


@pytest.fixture(autouse=True)
def directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def hiring(reason="mine"):
    """A class that no process can import, as in a notebook."""

    class Hiring(Policy):
        count = 1

        def decide(self, seen):
            count, self.count = self.count, 0
            return [hire("observer", seen.offers[0], reason)] * count

    return Hiring


def actions(study):
    return study.trace("actions").select("at_s", "reason").rows()


def test_a_dict_a_path_and_the_command_give_the_same_bytes():
    Path("load.csv").write_text("time_s,rate_per_s\n0,10\n3,30\n")
    spec = SPEC | {"workload": [{"trace": "load.csv"}]}
    Path("spec.yaml").write_text(json.dumps(spec))
    subprocess.run([ERAFT, "run", "spec.yaml", "--seed=3", "--out=command"], check=True, capture_output=True)
    for source in (spec, "spec.yaml", Path("spec.yaml")):
        run = eraft.run(source, seed=3)
        for name in ("latency.csv", "manifest.json"):
            assert (run.path / name).read_bytes() == Path("command", name).read_bytes()
    assert sorted(os.listdir()) == ["command", "load.csv", "runs", "spec.yaml"]
    assert sorted(os.listdir("runs")) == ["small-1", "small-2", "small-3"]


def test_a_bundled_spec_with_a_figure_and_an_explanation():
    run = eraft.run("quickstart", set={"duration": timedelta(seconds=12), "faults": []})
    assert run.runs[0].manifest.spec["duration"] == "12s"
    assert run.plot("overview").axes
    assert "cause" in run.explain(slowest=True, json=True)


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (1e-05, "0.00001"),
        (np.float32(0.1), "0.1"),
        (3.0, "3"),
        (np.arange(2), [0, 1]),
        (pl.Series([True]), [True]),
        (None, "none"),
    ],
)
def test_python_values(value, expected):
    assert json.dumps(plain(value, "key")) == json.dumps(expected)


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: eraft.run("quikstart"), "no such file or built-in spec.*quickstart"),
        (lambda: eraft.run("missing.yaml"), "missing.yaml"),
        (lambda: eraft.run(SPEC | {"duration": "soon"}), "^duration: found soon, expected a duration"),
        (lambda: eraft.run(SPEC | {"sites": {"a"}}), "^sites: found a set"),
        (lambda: eraft.run(SPEC, set={"duration": np.timedelta64(5, "s")}), "^duration: found a timedelta64"),
        (lambda: eraft.run(SPEC, policy=print), "expected a Policy subclass"),
        (lambda: eraft.run(SPEC, policy=hiring(threading.Lock())), "^Hiring cannot be copied"),
        (lambda: eraft.sweep(SPEC, {"policy": [hiring(), hiring()]}), "found Hiring twice"),
        (lambda: eraft.sweep(SPEC, {"seed": [1]}, seeds=2), "found both seeds="),
        (lambda: eraft.evaluate(seeds=[1, 3]), "a range without gaps"),
        (lambda: eraft.evaluate(scenarios=["nowhere"]), "^--scenario: found nowhere"),
    ],
)
def test_errors_have_the_message_of_the_command_and_leave_nothing(call, message):
    with pytest.raises(eraft.Error, match=message):
        call()
    assert not list(Path().glob("runs/*"))


def test_earlier_results_do_not_pass_for_those_of_a_failed_call():
    eraft.run(SPEC, out="out")
    with pytest.raises(eraft.Error) as raised:
        eraft.run(SPEC, set={"duration": "soon"}, out="out")
    assert not isinstance(raised.value, eraft.FailedRunError)


def test_a_result_does_not_read_the_run_that_replaced_it():
    first = eraft.run(SPEC, out="out")
    with pytest.warns(UserWarning, match="seed"):
        eraft.run(SPEC, seed=2, out="out")
    with pytest.raises(eraft.Error, match="replaced"):
        first.trace("latency")


def test_a_policy_object_keeps_its_attributes_and_the_epoch_of_the_spec():
    policy = hiring()()
    policy.count = 2
    assert actions(eraft.run(SPEC, policy=policy)) == [(2, "mine")] * 2
    assert actions(eraft.run(SPEC, policy=policy, set={"policy.epoch": "1s", "policy.params.count": 1})) == [
        (1, "mine")
    ]


def test_a_policy_axis_takes_objects_names_and_settings():
    study = eraft.sweep(SPEC, {"policy": {"<b>": hiring(), "fixed": "static"}}, seeds=2, set={"policy.epoch": "3s"})
    assert actions(study.where(policy="<b>")) == [(3, "mine")] * 2
    assert actions(study.where(policy="fixed")) == []
    assert "<td>&lt;b&gt;</td><td>2</td>" in study._repr_html_()
    one = study.where(policy="fixed", seed=2)
    assert f" {one.table()['goodput_per_s'].item():.1f} " in repr(one)


def test_a_sweep_over_the_parameters_of_a_policy():
    study = eraft.sweep(SPEC, {"policy.params.count": np.arange(1, 3)}, policy=hiring())
    assert study.trace("actions")["policy.params.count"].to_list() == [1, 2, 2]


def test_runs_of_one_policy_object_are_pooled_across_calls():
    policy = hiring()
    study = eraft.load(*(eraft.sweep(SPEC, {"policy": ["static", policy]}, seeds=[seed]).path for seed in (1, 2)))
    assert (study.axes, len(study.where(policy=policy))) == (["policy"], 2)


def test_a_changed_policy_object_keeps_the_earlier_run_and_its_policy():
    policy = hiring()()
    first = actions(eraft.run(SPEC, policy=policy, out="same"))
    policy.count = 2
    with pytest.warns(UserWarning, match=r"(?s)Hiring-\w+\.pickle.* -> .*Hiring-\w+\.pickle.*\.previous"):
        assert len(actions(eraft.run(SPEC, policy=policy, out="same"))) == 2
    earlier = json.loads(Path("same/.previous/1/manifest.json").read_text())["spec"]
    Path("earlier.yaml").write_text(earlier)
    assert actions(eraft.run("earlier.yaml")) == first


def test_a_policy_without_any_effect_gets_a_remark():
    (remark,) = eraft.run(SPEC, set={"system": "raft"}, policy=hiring()).remarks
    assert (remark.code, remark.fields) == ("policy-without-effect", {"reason": "not-in-this-system"})


def test_sweeps_under_other_conditions_are_not_compared_in_silence():
    paths = [
        eraft.sweep(SPEC, {"group.heartbeat": [heartbeat]}, set={"slo.read": slo}).path
        for heartbeat, slo in (("50ms", "1ms"), ("100ms", "200ms"))
    ]
    with pytest.warns(UserWarning, match="specs also differ in slo.read"):
        study = eraft.load(*paths)
    with pytest.warns(UserWarning, match="baseline also differ in slo.read"):
        study.plotted("differences")


def test_values_select_runs_as_they_were_swept_and_a_chart_of_one_load_says_so():
    fleets = [{}, {"us-east-1": 1}]
    study = eraft.sweep(SPEC, {"fleet.observers": fleets, "workload[0].rate": ["10/s", "20/s", "30/s"]})
    assert [len(study.where({"fleet.observers": fleet})) for fleet in fleets] == [3, 3]
    with pytest.warns(UserWarning, match="shows only request rate 20/s"):
        study.plotted("latency-tail")


def test_labels_that_are_the_same_number_stay_apart():
    study = eraft.sweep(SPEC, {"policy": {"1.10": "static", "1.1": "reactive"}})
    assert study.table()["policy"].to_list() == ["1.10", "1.1"]


@pytest.mark.parametrize("name", ["latency", "latency-by-site"])
def test_a_flat_first_panel_does_not_push_the_others_out_of_view(name):
    settings = {"sites": ["us-east-1", "us-west-2"], "clients.read_from": "nearest", "workload[0].read": "local"}
    run = eraft.run(SPEC, set=settings | {"group.voters": {"us-east-1": 1, "us-west-2": 2}})
    slowest = run.trace("latency_windows")["p99_ms"].max()
    assert slowest > 70
    assert all(axes.get_ylim()[1] >= slowest for axes in run.plot(name).axes if axes.get_yscale() == "log")


def test_a_resumed_sweep_sees_an_edited_module(tmp_path, monkeypatch):
    (tmp_path / "code").mkdir()
    monkeypatch.syspath_prepend(tmp_path / "code")
    Path("code/reasons.py").touch()

    class Importing(Policy):
        _module = importlib.import_module("reasons")

        def decide(self, seen):
            yield hire("observer", seen.offers[0], self._module.TEXT)

    def first_action(reason):
        Path("code/reasons.py").write_text(f"print('imported')\nTEXT = {reason!r}")
        return actions(eraft.sweep(SPEC, seeds=1, policy=Importing, out="out"))[0]

    assert first_action("first") == (2, "first")
    with pytest.warns(UserWarning, match=r"kept in .*out/\.previous/1"):
        assert first_action("the second") == (2, "the second")
    assert actions(eraft.load("out/.previous/1"))[0] == (2, "first")


@pytest.mark.parametrize("call", [eraft.run, lambda *spec, **options: eraft.sweep(*spec, seeds=1, **options)])
@pytest.mark.parametrize("decision", [0, 1])
def test_an_exception_in_a_policy_is_raised(call, decision):
    class Broken(Policy):
        def decide(self, seen):
            return [] * (1 // (seen.decision - decision))

    with pytest.raises(eraft.Error, match="ZeroDivisionError"):
        call(SPEC, policy=Broken)


@pytest.mark.parametrize("send", [os.killpg, os.kill], ids=["terminal", "notebook"])
def test_an_interrupt_shows_progress_and_leaves_complete_traces(send):
    code = f"import eraft; eraft.run({SPEC | {'duration': '10h'}}, out='out')"
    environment = os.environ | {"PYTHONPATH": str(ROOT / "analysis")}
    with subprocess.Popen(
        [sys.executable, "-c", code], stderr=subprocess.PIPE, text=True, env=environment, process_group=0
    ) as child:
        assert any(" of 36000 s" in line for line in child.stderr)
        send(child.pid, signal.SIGINT)
        assert "The completed work is in" in child.stderr.read()
    assert "left out: it is incomplete" in repr(eraft.load("out"))


def test_an_interrupt_that_reaches_only_python_stops_a_sweep():
    code = f"import eraft; eraft.sweep({SPEC | {'duration': '10d'}}, seeds=4, jobs=1, out='out')"
    environment = os.environ | {"PYTHONPATH": str(ROOT / "analysis")}
    with subprocess.Popen([sys.executable, "-c", code], stderr=subprocess.PIPE, text=True, env=environment) as child:
        assert any(" of 4 runs" in line for line in child.stderr)
        child.send_signal(signal.SIGINT)
        assert "KeyboardInterrupt" in child.stderr.read()
    assert len(list(Path("out").glob("*/manifest.json"))) <= 1


def test_evaluate(tmp_path):
    suite = small_suite(tmp_path / "suite", ["on-demand"])
    result = eraft.evaluate({"=1": hiring()}, params={"count": 6}, suite=suite, quick=True, seeds=[3], cache="cache")
    assert sorted(result.scores.select("policy", "seed").rows()) == [("=1", 3), ("on-demand", 3)]
    assert len(actions(eraft.load(result.path / "policy"))) == 6
    assert result.ranking["score_low"].dtype == result.scoreboard["cost_difference_low_usd"].dtype == pl.Float64
    assert f"{result.ranking['score'][0]:.2f}" in repr(eraft.Evaluation(result.path))
    assert "<img" in result._repr_html_()


# Whether a search warns of slow runs depends on the machine's speed.
@pytest.mark.filterwarnings("ignore:.*some runs are slow")
@pytest.mark.parametrize(("limit", "is_feasible"), [("1s", True), ("1ms", False)])
def test_design(tmp_path, limit, is_feasible):
    spec = designs.written(tmp_path, system="raft", duration="10min", workload=[designs.LOAD | {"rate": "10/s"}])
    result = eraft.design(json.loads(spec.read_text()), set={"slo.write": limit}, seeds=1)
    assert (result.best is not None, "No design was found" not in repr(result)) == (is_feasible, is_feasible)
    if is_feasible:
        assert eraft.run(result.best).table()["within_slo_ratio"].item() >= 0.99


def test_an_import_can_be_repeated_but_replaces_no_other_file():
    Path("load.csv").write_text("time_s,rate_per_s\n0,10\n3,30\n6,20\n")
    assert eraft.import_trace("load.csv", out="trace.csv") == eraft.import_trace("load.csv", out="trace.csv")
    with pytest.raises(eraft.Error, match="has other content"):
        eraft.import_trace("load.csv", out="trace.csv", from_="3s")


def test_operations_are_imported_as_a_run():
    Path("ops.csv").write_text("start_s,op,latency_ms,outcome\n0,read,1,ok\n1,read,2,ok\n")
    for _ in range(2):
        run = eraft.import_trace("ops.csv", out="run", kind="operations", slo="1ms")
    assert eraft.load(run).table()["within_slo_ratio"].item() == 0.5


def test_the_package_imports_its_dependencies_on_demand():
    code = "import eraft, sys; eraft.Policy; assert 'polars' not in sys.modules; from eraft import *"
    code += "; assert 'pandas' not in sys.modules"
    subprocess.run([sys.executable, "-c", code], cwd=ROOT / "analysis", check=True)


def test_a_cache_key_covers_the_binary_behind_the_launcher(tmp_path, monkeypatch):
    monkeypatch.setattr(process, "_WHEEL_BINARY", tmp_path / "binary")
    Path("launcher").write_text("#!/bin/sh")
    Path("launcher").chmod(0o755)
    Path("binary").write_text("old")
    before = process.checksum("./launcher")
    Path("binary").write_text("new")
    assert process.checksum("./launcher") != before


def test_a_cache_key_follows_a_binary_that_was_hashed_before(monkeypatch):
    monkeypatch.setattr(process, "_TIMESTAMP_SECONDS", -1)
    hashed, original = [], process._hash
    monkeypatch.setattr(process, "_hash", lambda path: hashed.append(path) or original(path))
    program, source = Path("program").absolute(), Path("source")
    source.write_text("reader")
    for content in ("old", "new"):
        time.sleep(0.05)
        program.write_text(content)
        program.chmod(0o755)
        for _ in range(2):
            assert process.checksum(str(program), source) == hashlib.sha256(f"{content}reader".encode()).hexdigest()
    assert len(hashed) == 2


@pytest.mark.full
def test_the_example_notebook_in_a_kernel(tmp_path):
    # In its own process, since the client leaves an event loop open.
    command = [sys.executable, "-m", "jupyter", "execute", "--timeout=600", "--inplace", "study.ipynb"]
    shutil.copy(ROOT / "analysis/examples/study.ipynb", tmp_path)
    subprocess.run(command, check=True)
    cells = json.loads(Path("study.ipynb").read_bytes())["cells"]
    kinds = [kind for cell in cells for output in cell.get("outputs", []) for kind in output.get("data", {})]
    assert (kinds.count("image/png"), kinds.count("text/html")) == (2, 3)
    assert Path("sizing.pdf").read_bytes().startswith(b"%PDF")
    fixed = eraft.load("runs/burst-sweep-1")
    small, large = (fixed.where(sizing=f"{count} observers").table() for count in (2, 4))
    assert small["within_slo_ratio"].max() < 0.99 < large["within_slo_ratio"].min()
