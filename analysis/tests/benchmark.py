"""A small suite for the tests of `evaluate`, and the program that runs it."""

import json
import os
import shutil
from pathlib import Path

import pytest

from eraft_analysis.evaluate.measures import Result

ROOT = Path(__file__).resolve().parents[2]
SUITE = ROOT / "experiments" / "suite"
SUITE_2 = ROOT / "experiments" / "suite-2"
SUITE_3 = ROOT / "experiments" / "suite-3"
HEADROOM = ROOT / "experiments" / "policies" / "headroom.py"
ERAFT = str(Path(os.environ.get("ERAFT", ROOT / ".build" / "release" / "eraft")).absolute())

needs_program = pytest.mark.skipif(
    not Path(ERAFT).exists() and not os.environ.get("CI"), reason="needs the program: make build, or set ERAFT"
)


def small_suite(directory, policies=("on-demand", "target-tracking")):
    """The first two hours of the price spike, with some of the built-in policies."""
    shutil.copytree(SUITE / "loads", directory / "loads")
    (directory / "spike.yaml").write_text(
        (SUITE / "price-spike.yaml").read_text().replace("duration: 4h", "duration: 2h")
    )
    (directory / "suite.toml").write_text('version = 7\nslo_share = 0.99\nscenarios.spike = ["load", "revocations"]')
    tuned = json.loads((SUITE / "baselines.json").read_text())
    (directory / "baselines.json").write_text(json.dumps({name: tuned[name] for name in policies}))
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
        concentrated_s=0.0,
        unavailable_s=0.0,
        no_spare_voter_s=0.0,
        churn_per_h=0.0,
        instances=[(0.0, 60.0, "on-demand", "end-of-run")],
        epochs=[(0.0, 60.0, share)],
        decisions=[(1.0, "hire", "a", "<script>alert(1)</script>", "done")],
    )
