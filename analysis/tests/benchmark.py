"""A small suite for the tests of `evaluate`, and the program that runs it."""

import json
import os
import shlex
import shutil
import sys
import textwrap
from pathlib import Path

import pytest

from eraft_analysis.evaluate.measures import Result
from eraft_analysis.evaluate.suite import Suite

ROOT = Path(__file__).resolve().parents[2]
SCENARIOS = Path(__file__).with_name("scenarios")
SUITE_3 = ROOT / "experiments" / "suite-3"
HEADROOM = ROOT / "experiments" / "policies" / "headroom.py"
ERAFT = str(Path(os.environ.get("ERAFT", ROOT / ".build" / "release" / "eraft")).absolute())
FAILURES = Suite.rules(SUITE_3).failures

needs_program = pytest.mark.skipif(
    not Path(ERAFT).exists() and not os.environ.get("CI"), reason="needs the program: make build, or set ERAFT"
)


def write_rules(directory, keys):
    """A `suite.toml` with these lines and the failure rates of suite 3."""
    rules = (SUITE_3 / "suite.toml").read_text()
    failures = rules[rules.index("[failures]") : rules.index("[scenarios]")]
    (directory / "suite.toml").write_text(f"slo_share = 0.99\n{keys}\n{failures}")


#: Parameters with which these baselines meet the SLO of the price spike.
_TUNED = {
    "on-demand": {"target": 0.68, "stabilization_seconds": 3600, "fan_out": 4},
    "target-tracking": {"target": 0.66, "stabilization_seconds": 2400, "voters": "keep", "fan_out": 8},
}


def small_suite(directory, policies=tuple(_TUNED)):
    """The price spike, with some of the built-in policies."""
    directory.mkdir(exist_ok=True)
    shutil.copy(SCENARIOS / "price-spike.yaml", directory / "spike.yaml")
    write_rules(directory, 'version = 7\nscenarios.spike = ["load", "revocations"]')
    baselines = {}
    for name in policies:
        params = {f"policy.params.{key}": value for key, value in _TUNED[name].items()}
        baselines[name] = {"baseline": True, "settings": {"policy.name": name, **params}}
    (directory / "baselines.json").write_text(json.dumps(baselines))
    return directory


def result(cost, share=1.0):
    return Result(
        verdict="pass",
        faults=[],
        sites=3,
        cost_usd=cost,
        within_slo_ratio=share,
        misses=[("a", "read", 1 - share), ("a", "write", 1 - share)],
        measured_s=3600.0,
        leaderless_s=0.0,
        placements=[],
        unavailable_s=0.0,
        no_spare_voter_s=0.0,
        churn_per_h=0.0,
        instances=[(0.0, 60.0, "on-demand", "end-of-run")],
        epochs=[(0.0, 60.0, share)],
        decisions=[(1.0, "hire", "a", "<script>alert(1)</script>", "done")],
    )


#: Three minutes of a light load on three voters in three regions.
SCENARIO = {
    "name": "mine",
    "duration": "3min",
    "warmup": "30s",
    "system": "geo-raft",
    "sites": ["us-east-1", "us-west-2", "eu-west-1"],
    "group": {"voters": {"us-east-1": 1, "us-west-2": 1, "eu-west-1": 1}, "leader": "us-east-1"},
    "resources": "c5.large",
    "spot": {"boot": "60s"},
    "costs": {"provider": "gcp"},
    "policy": {"epoch": "15s"},
    "workload": [{"mix": {"read": 1, "update": 1}, "trace": {"us-east-1": [["0s", "10/s"]]}, "keys": {"count": 20}}],
    "slo": {"read": "600ms", "write": "600ms"},
    "record": {"latency": "none", "history": False},
}


def one_scenario_suite(directory, **keys):
    """The rules of suite 3 for `SCENARIO` with other values of some keys. Its only built-in policy does nothing."""
    directory.mkdir()
    write_rules(directory, "version = 1\nquick_seeds = 1\nfast_seeds = 2\nscenarios.mine = []")
    (directory / "baselines.json").write_text('{"static": {"baseline": true, "settings": {"policy.name": "static"}}}')
    (directory / "mine.yaml").write_text(json.dumps(SCENARIO | keys))
    return directory


def policy_file(directory, body, wake=()):
    """The command of a Python policy whose `decide` has this body."""
    directory.mkdir(exist_ok=True)
    head = f"import glob, time\nfrom eraft_policy import *\nclass Mine(Policy):\n    wake = {wake}\n"
    decide = textwrap.indent(textwrap.dedent(body) + "\nyield from ()", " " * 8)
    (directory / "mine.py").write_text(f"{head}    def decide(self, seen):\n{decide}\nMine().run()\n")
    return shlex.join([sys.executable, str(directory / "mine.py")])
