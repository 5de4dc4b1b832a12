"""The runner of .ci/run, with steps that only print."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

CI = Path(__file__).parents[2] / ".ci"
NAMES = re.findall(r"^step_([\w-]+)\(\)", (CI / "steps.sh").read_text(), re.M)


@pytest.fixture
def run(tmp_path, monkeypatch):
    for name in ("ERAFT_FULL", "TRAITS", "ERAFT_STRICT"):
        monkeypatch.delenv(name, raising=False)

    def run(*arguments, failing=None):
        copy = shutil.copytree(CI, tmp_path / ".ci", dirs_exist_ok=True)
        with (copy / "steps.sh").open("a") as steps:
            for name in NAMES:
                steps.write(f"step_{name}() {{ {'false' if name == failing else 'true'}; echo ran {name}; }}\n")
        result = subprocess.run(["bash", copy / "run", *arguments], capture_output=True, text=True)
        return result, re.findall(r"^ran (.*)", result.stdout, re.M)

    return run


def test_full_runs_every_step_once(run):
    result, ran = run("--full")
    assert (result.returncode, sorted(ran)) == (0, sorted(NAMES))


def test_named_steps_run_alone(run):
    assert run("wheel", "lint")[1] == ["wheel", "lint"]


def test_an_unknown_step_is_rejected_before_any_runs(run):
    result, ran = run("lint", "lnit")
    assert (result.returncode, ran) == (2, [])
    assert "found lnit" in result.stderr


@pytest.mark.parametrize("name", ["test", "mutants", "wheel"])
def test_a_failure_in_the_middle_of_a_step_fails_the_run(run, name):
    result, ran = run("--full", failing=name)
    assert result.returncode == 1
    assert name not in ran
    assert re.search(rf"^{name} .* FAILED", result.stdout, re.M)


def test_an_existing_build_keeps_its_settings(run, tmp_path):
    assert "TRAITS=default,RocksDB and ERAFT_STRICT=1" in run("build")[0].stdout
    (tmp_path / ".build").mkdir()
    (tmp_path / ".build/settings").write_text("LAST_TRAITS=default\nLAST_STRICT=0\n")
    assert "TRAITS=default and ERAFT_STRICT=0" in run("build")[0].stdout
    assert "TRAITS=default,RocksDB and ERAFT_STRICT=1" in run("--full")[0].stdout
