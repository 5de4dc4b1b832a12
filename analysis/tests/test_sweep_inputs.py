"""Which runs of an external policy `eraft sweep` keeps, and how large a sweep may be."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from benchmark import ERAFT, needs_program

pytestmark = needs_program

SPEC = {
    "name": "inputs",
    "duration": "3s",
    "warmup": "1s",
    "sites": ["us-east-1"],
    "group": {"voters": {"us-east-1": 1}},
    "workload": [{"rate": "5/s"}],
    "sweep": {"seed": [1]},
}
LOOP = "import sys\nfor line in sys.stdin: print([], flush=True)\n"
FILES = {
    "src/main.py": "import os, parts.deep.rule\nfrom shared import x\nMODEL = 'models/a.bin'\n" + LOOP,
    "src/parts/deep/rule.py": "",
    "src/models/a.bin": "",
    "lib/shared.py": "import indirect\nx = 1\n",
    "lib/indirect.py": "",
    "pkg/mod.py": "from . import other\n" + LOOP,
    "pkg/other.py": "",
    "bin/my-policy": f"#!{sys.executable}\nimport shared\n" + LOOP,
    "bin/squeue": "#!/bin/sh\necho $STATE\n",
    "data/weights.bin": "",
    "odd/main.py": "import sys\nsys.path.append('pkg')\nimport other\n" + LOOP,
}
SCRIPT = [sys.executable, "-u", "src/main.py"]
SHELL = ["sh", "-c", f"{sys.executable} -m pkg.mod"]
MANIFEST = Path("out/1-seed-1/manifest.json")


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "lib"))
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    for name, text in FILES.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
        Path(name).chmod(0o755)


def sweep(command: list[str], *options: str) -> tuple[int, str]:
    """When the first run was made, and the warnings."""
    policy = {"name": "external", "epoch": "1s", "timeout": "60s", "params": {"file": "data/weights.bin"}}
    Path("spec.yaml").write_text(json.dumps({**SPEC, "policy": {**policy, "command": command}}))
    result = subprocess.run(
        [ERAFT, "sweep", "spec.yaml", "--out=out", "--jobs=1", *options], capture_output=True, text=True
    )
    assert result.returncode == 0, result.stderr
    return MANIFEST.stat().st_mtime_ns, result.stderr


@pytest.mark.parametrize(
    ("command", "edited"),
    [
        (SCRIPT, "src/parts/deep/rule.py"),
        (SCRIPT, "src/models/a.bin"),
        (SCRIPT, "lib/indirect.py"),
        (SCRIPT, "data/weights.bin"),
        ([sys.executable, "-m", "pkg.mod", "--agent=shared:x"], "lib/shared.py"),
        ([sys.executable, "-m", "pkg.mod"], "pkg/other.py"),
        (["my-policy"], "bin/my-policy"),
        (["my-policy"], "lib/shared.py"),
    ],
)
def test_runs_are_kept_until_an_input_changes(command: list[str], edited: str) -> None:
    made = sweep(command)[0]
    assert sweep(command)[0] == made
    Path(edited).write_text(FILES[edited] + "# edited\n")
    assert sweep(command)[0] != made


@pytest.mark.parametrize("command", [SHELL, ["env", *SCRIPT], [sys.executable, "odd/main.py"]])
def test_runs_with_unknown_inputs_are_repeated_and_their_plan_resumes(command: list[str]) -> None:
    made = sweep(command)[0]
    again, warnings = sweep(command)
    assert again != made
    assert "cannot tell which files" in warnings
    subprocess.run([ERAFT, "sweep", "--plan=out"], check=True, capture_output=True)
    assert MANIFEST.stat().st_mtime_ns == again


@pytest.mark.parametrize(("state", "seeds", "is_kept"), [("R", 2, True), ("", 1, True), ("", 2, False)])
def test_the_runs_of_a_queued_or_uncollected_array_are_kept(
    state: str, seeds: int, is_kept: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    made = sweep(SHELL)[0]
    Path("out/unfinished").mkdir()
    Path("out/unfinished/slurm-job").write_text("12\n")
    monkeypatch.setenv("STATE", state)
    assert (sweep(SHELL, f"--set=sweep.seed=1..{seeds}")[0] == made) == is_kept


def test_a_sweep_may_exceed_the_size_of_a_spec() -> None:
    policy = {"name": "external", "command": SCRIPT, "params": {"padding": "x" * 4000}}
    cases = {f"case-{seed}": {"seed": seed, "policy": policy} for seed in range(300)}
    Path("spec.yaml").write_text(json.dumps({**SPEC, "sweep": {"case": cases}}))
    subprocess.run([ERAFT, "sweep", "spec.yaml", "--plan=out"], check=True, capture_output=True)
    assert len(list(Path("out/tasks").glob("*.yaml"))) == len(cases)
