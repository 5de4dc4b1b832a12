"""Runs one spec in all four worlds, interleaved by seed, and compares the runs.

The worlds are simulated, local, netns, and remote on the hosts that scripts/remote-demo creates. SPEC defaults to
experiments/remote/worlds.yaml; another spec needs hosts, and links with the delays of remote-demo. The options go to
`eraft run`, which runs in the checkout. Needs root and iproute2.

environment:
  SEEDS   the seeds (default: "1 2 3")
  OUT     the directory for the runs (default: runs/worlds)
  ERAFT   the executable (default: .build/release/eraft)
  PYTHON  an interpreter with the analysis package (default: .venv/bin/python)

exit codes: 0 every run passed; 1 a run failed, though all are compared; 2 invalid options or a missing prerequisite
"""

import os
import shutil
import subprocess
import sys

import pytest

from harness.options import parse_spec_and_run_options
from harness.processes import CHECKOUT, ERAFT, CommandError, locate, step

WORLDS = ("simulated", "local", "netns", "remote")


def parse(arguments):
    return parse_spec_and_run_options(__doc__, arguments, "experiments/remote/worlds.yaml")


def test_one_spec_passes_in_every_world(executable, options):
    seeds, out = (os.environ.get("SEEDS") or "1 2 3").split(), os.environ.get("OUT") or "runs/worlds"
    python = os.environ.get("PYTHON") or sys.executable
    if not (interpreter := shutil.which(locate(python) if "/" in python else python)):
        pytest.skip(f"PYTHON: cannot find {python}")
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")

    def call(*command):
        return subprocess.call(command, cwd=CHECKOUT, env=os.environ | {"ERAFT": str(ERAFT)})

    failed = []
    for seed in seeds:
        for world in WORLDS:
            step(f"{world}, seed {seed}")
            program = [CHECKOUT / "scripts/remote-demo"] if world == "remote" else [ERAFT, "run"]
            own = ["--world", world, "--seed", seed, "--out", f"{out}/{world}-{seed}"]
            code = call(*program, locate(options.spec), *own, *options.run_options)
            if code not in (0, 1):
                raise CommandError(f"{world}, seed {seed}: exit code {code}", 2)
            if code == 1:
                failed.append(f"{world}-{seed}")

    step("The worlds side by side")
    runs = [f"{out}/{world}-{seed}" for world in WORLDS for seed in seeds]
    if code := call(interpreter, "-m", "eraft_analysis", "compare", *runs, "--out", f"{out}/figures"):
        raise CommandError(f"the comparison exited with code {code}", code)
    assert not failed, f"these runs did not pass: {', '.join(failed)}"
