"""`scripts/compare-builds` finds the first difference between two builds."""

import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest
from benchmark import ERAFT, needs_program

TOOLS = Path(__file__).parents[2] / "scripts" / "dev"
pytestmark = needs_program


def compare(old, new, *options):
    command = [sys.executable, TOOLS / "compare_builds.py", old, new, *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)


def variant(folder, script):
    """A build that changes its arguments before it runs the real one."""
    path = folder / "eraft"
    path.write_text(f"#!{sys.executable}\nimport os, sys\nwords = sys.argv\n{script}\nos.execv({ERAFT!r}, words)\n")
    path.chmod(0o755)
    return path


@pytest.fixture
def specs(monkeypatch):
    monkeypatch.syspath_prepend(TOOLS)
    return import_module("compare_builds").specs()


def test_every_spec_is_valid(specs, tmp_path):
    assert len(specs) >= 30
    for name, text in specs.items():
        (path := tmp_path / f"{name}.yaml").write_text(text)
        done = subprocess.run([ERAFT, "validate", path], capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr


def test_a_build_equals_itself(specs):
    done = compare(ERAFT, ERAFT, "--seeds", "1..2", "--only", f"spec {next(iter(specs))}$|profile default$")
    assert (done.returncode, done.stdout.splitlines()[-1]) == (0, "0 of 2 differ")


def test_a_spec_that_differs_is_shown_by_file_and_row(specs, tmp_path):
    other = variant(tmp_path, "if words[1] == 'run': words += ['--set', 'seed=987']")
    done = compare(ERAFT, other, "--only", f"spec {next(iter(specs))}$")
    assert done.returncode == 1
    assert "\n  latency.csv:2\n    old: " in done.stdout


def test_a_profile_that_differs_is_bisected_to_its_first_seed(tmp_path):
    script = """if words[1] == 'fuzz' and int(words[words.index('--seeds') + 1].split('..')[1]) >= 3:
    words[words.index('--profile') + 1] = 'elastic'"""
    done = compare(ERAFT, variant(tmp_path, script), "--seeds", "1..4", "--only", "profile default$")
    assert done.returncode == 1
    assert "DIFFERS\n  seed 3\n" in done.stdout


def test_a_build_that_cannot_run_is_no_difference(tmp_path):
    done = compare(ERAFT, tmp_path / "missing")
    assert done.returncode == 2
    assert "missing" in done.stderr
