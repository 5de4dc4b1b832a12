"""Experiments on real etcd members, and adapters that misbehave. Needs root."""

import csv
import json
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from harness.etcd import ETCD_PACKAGES
from harness.processes import ERAFT, install_missing_programs

SPEC = {
    "name": "adapted",
    "world": "netns",
    "implementation": "etcd",
    "duration": "4s",
    "sites": ["us-east-1", "us-west-2", "eu-central-1"],
    "links": {"congestion": "reno"},
    "group": {"voters": {"us-east-1": 1, "us-west-2": 1, "eu-central-1": 1}, "leader": "us-east-1"},
    "workload": [{"mix": "ycsb-a", "rate": "30/s", "keys": {"count": 20}}],
}
#: One member that stores nothing. The role in `params.who` misbehaves as `params.how` after the first put.
FAULTY = """
import json, os, select, subprocess, sys, time
source = os.fdopen(0, "rb", buffering=0)
say = lambda **message: print(json.dumps(message), flush=True)
first = json.loads(source.readline())
if first["type"] == "describe":
    sys.exit(say(name="faulty"))
subprocess.Popen(["sleep", "600"], stdout=subprocess.DEVNULL)
while not (first["type"] == first["params"]["who"] and os.path.exists("running")):
    if first["type"] == "member":
        say(role="leader", term=1, index=0, voters=[first["host"]])
    if select.select([source], [], [], 0.1)[0]:
        request = json.loads(source.readline())
        say(id=request["id"], outcome="ok")
        if request["type"] == "put":
            open("running", "w").close()
if first["params"]["how"] == "exit":
    sys.exit("out of luck")
if first["params"]["how"] == "garble":
    print("hello", flush=True)
time.sleep(600)
"""


@pytest.fixture
def run(executable, tmp_path):
    if os.geteuid() != 0 or subprocess.run(["unshare", "--net", "true"]).returncode != 0:
        pytest.skip("needs root and network namespaces")
    install_missing_programs(ETCD_PACKAGES)

    def run(command="run", **keys):
        (tmp_path / "s.yaml").write_text(json.dumps(SPEC | keys))
        words = [ERAFT, command, "s.yaml", "--out", "out"]
        return subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, timeout=180)

    yield run
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            assert (process / "cwd").readlink() != tmp_path, f"left behind: {(process / 'cmdline').read_bytes()}"


def faulty(who, how):
    return {
        "implementation": {"command": [sys.executable, "faulty.py"], "params": {"who": who, "how": how}},
        "duration": "100s",
        "sites": ["us-east-1"],
        "group": {"voters": {"us-east-1": 1}},
        "workload": [{"mix": "write-only", "rate": "5/s", "keys": {"count": 20}}],
    }


def rows(directory, name):
    with (directory / "out" / name).open(newline="") as file:
        return list(csv.DictReader(file))


def check_traces(directory, code=0):
    checked = subprocess.run([ERAFT, "check", directory / "out"], capture_output=True, text=True)
    assert checked.returncode == code, checked.stdout + checked.stderr
    return json.loads((directory / "out/manifest.json").read_text())


def test_a_policy_replaces_a_lost_etcd_leader_and_the_removal_comes_first(run, tmp_path):
    mix = dict.fromkeys(["read", "update", "delete", "compare-and-swap", "scan"], 1)
    result = run(
        duration="25s",
        workload=[SPEC["workload"][0] | {"mix": mix}],
        clients={"longest_scan": 2},
        spot={"start_up": "1s"},
        policy={"name": "static", "epoch": "1s"},
        # Before its first sample, which must not hide the bytes that others sent to it.
        faults=[{"at": "500ms", "revoke": "leader", "notice": "0s"}],
    )
    assert result.returncode == 0, result.stdout + result.stderr
    assert [(row["change"], row["node"]) for row in rows(tmp_path, "membership.csv")][3:] == [
        ("remove", "us-east-1.0"),
        ("add-learner", "us-east-1.1"),
        ("add-voter", "us-east-1.1"),
    ]
    first = rows(tmp_path, "elections.csv")[0]
    assert (first["new_site"], float(first["won_s"]), float(first["leaderless_ms"])) == ("us-east-1", 0, 0)
    assert {row["operation"] for row in rows(tmp_path, "latency.csv") if row["outcome"] == "ok"} == set(mix)
    assert check_traces(tmp_path)["implementation"].startswith("etcd 3.")


@pytest.mark.parametrize("is_stale", [True, False])
def test_the_checker_catches_serializable_reads(run, tmp_path, is_stale):
    run(
        implementation={"name": "etcd", "params": {"serializable_reads": is_stale}},
        clients={"read_from": "nearest"},
        workload=[{"mix": {"read": 4, "update": 1}, "rate": "150/s", "keys": {"count": 2}}],
    )
    assert json.loads((tmp_path / "out/manifest.json").read_text())["verdict"] == ("fail" if is_stale else "pass")


@pytest.mark.parametrize(
    ("keys", "problem"),
    [
        ({"workload": [{"mix": {"append": 1}, "rate": "1/s"}]}, "workload[0].mix: found append"),
        ({"implementation": {"name": "etcd", "params": {"flags": ["--pre-vot"]}}}, "not defined: -pre-vot"),
        ({"implementation": {"name": "etcd", "params": {"flag": []}}}, "params.flag: found an unknown key"),
        ({"implementation": {"command": ["true"]}}, "without a description"),
        ({"world": "local"}, "expected world: netns"),
    ],
)
def test_what_an_adapter_cannot_do_is_rejected_before_the_run(run, tmp_path, keys, problem):
    result = run(**keys)
    assert (result.returncode, (tmp_path / "out").exists()) == (2, False)
    assert problem in result.stderr


@pytest.mark.parametrize("who", ["member", "clients"])
@pytest.mark.parametrize(("how", "problem"), [("exit", "out of luck"), ("garble", "printed hello"), ("hang", "silent")])
def test_a_faulty_adapter_ends_the_run_with_complete_traces(run, tmp_path, who, how, problem):
    (tmp_path / "faulty.py").write_text(FAULTY)
    result = run(**faulty(who, how))
    assert result.returncode == 1
    assert problem in result.stderr
    manifest = check_traces(tmp_path, code=2)
    assert (manifest["complete"], manifest["verdict"]) == (False, "unknown")
    fields = {remark["code"]: remark["fields"] for remark in manifest["typed_remarks"]}
    assert problem in fields["adapter-failed"]["reason"]
    assert "incomplete" in fields


def test_a_sweep_keeps_the_traces_of_a_failed_run(run, tmp_path):
    (tmp_path / "faulty.py").write_text(FAULTY)
    result = run("sweep", **faulty("member", "exit"), sweep={"seed": [1]})
    assert "its traces are in unfinished/1-seed-1.failed" in result.stderr
    assert rows(tmp_path, "unfinished/1-seed-1.failed/latency.csv")
