"""Runs a short spec of every kind, and recomputes every derived metric from the raw traces with `eraft check`.

Each spec runs in its own world. experiments/checks/real.yaml also runs in network namespaces where they are available,
and multi-raft.yaml also with real processes. Each run may take a minute. Run directories are kept after a failure.
"""

import tempfile
from pathlib import Path

from harness.options import Parser, options_of
from harness.processes import CHECKOUT, ERAFT, capture, locate, step

CHECKS = CHECKOUT / "experiments/checks"
EXTRA_WORLDS = {CHECKS / "real.yaml": "netns", CHECKS / "multi-raft.yaml": "local"}
KEEP_FAILED = True


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_argument("specs", metavar="SPEC", nargs="*", type=locate, help="default: those in experiments/checks")
    return parser.parse_args(arguments)


def pytest_generate_tests(metafunc):
    runs = []
    for spec in options_of(metafunc.config, metafunc.module).specs or sorted(CHECKS.glob("*.yaml")):
        runs.append((spec, []))
        if world := EXTRA_WORLDS.get(spec.resolve()):
            runs.append((spec, ["--set", f"world={world}"]))
    metafunc.parametrize(("spec", "overrides"), runs, ids=[" ".join([spec.stem, *rest]) for spec, rest in runs])


def test_metrics_follow_from_the_traces(executable, directory, spec, overrides):
    step(" ".join([str(spec).removeprefix(f"{CHECKOUT}/"), *overrides]))
    out = Path(tempfile.mkdtemp(prefix=f"{spec.stem}.", dir=directory)) / "run"
    run_code, *log = capture(ERAFT, "run", spec, *overrides, "--out", out, timeout=60)
    if not (out / "manifest.json").exists() and "network namespaces" in "".join(log):
        # Not a skip, which would fail the command on every machine without the privilege.
        print("not run: network namespaces are unavailable")
        return
    check_code, *report = capture(ERAFT, "check", out, timeout=60)
    print(*report, sep="", end="")
    assert run_code == 0, f"eraft run exited with code {run_code}:\n{''.join(log)}"
    assert check_code == 0, f"eraft check exited with code {check_code}"
