"""The launcher's exit codes, and the audit of histories. Needs no eraft executable."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from compare_scale_out import meets_p99_aim
from harness.history import find_losses
from harness.lab import write_script
from harness.processes import CHECKOUT, wait_until_constant
from launch import MODULES

FILES = [path for pattern in MODULES for path in CHECKOUT.glob(pattern.format("*"))]


def launch(name, *arguments, eraft):
    environment = os.environ | {"VENV": str(Path(sys.executable).parents[1]), "ERAFT": str(eraft)}
    if not (Path(environment["VENV"]) / "pyvenv.cfg").exists():
        del environment["VENV"]
    return subprocess.run([CHECKOUT / "scripts" / name, *arguments], env=environment, capture_output=True, text=True)


def test_every_link_has_a_test_module_with_a_command_line():
    names = {path.name for path in (CHECKOUT / "scripts").iterdir() if path.resolve().name == "launch"}
    modules = (path for path in FILES if "\ndef parse(" in path.read_text())
    assert names == {path.stem.removeprefix("test_").replace("_", "-") for path in modules}


def test_an_invalid_option_exits_with_2():
    result = launch("kill-audit", "--seconds", "0", eraft="/bin/true")
    assert result.returncode == 2
    assert "--seconds: found '0'" in result.stderr


def test_a_missing_executable_exits_with_2(tmp_path):
    result = launch("demo-election", eraft=tmp_path / "eraft")
    assert result.returncode == 2
    assert "make build" in result.stderr


def test_a_failed_check_exits_with_1_and_keeps_the_run(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("PYTHONOPTIMIZE", "1")
    write_script(tmp_path / "eraft", 'test "$1" = run')
    result = launch("check-traces", "experiments/checks/plain.yaml", eraft=tmp_path / "eraft")
    assert result.returncode == 1
    assert "FAILED: eraft check exited with code 1" in result.stderr
    assert list(tmp_path.glob("eraft-check_traces.*"))


@pytest.mark.parametrize(
    ("second_write", "value_read", "loss"),
    [
        ("ok", "b", None),
        ("unknown", "a", None),
        ("unknown", "b", None),
        ("ok", "a", "lost b, acknowledged later"),
        ("ok", None, "2 writes were acknowledged"),
        ("failed", "b", "was rejected"),
    ],
)
def test_the_audit_finds_lost_writes(second_write, value_read, loss):
    operations = [
        {"op": "put", "value": "a", "outcome": "ok"},
        {"op": "put", "value": "b", "outcome": second_write},
        {"op": "get", "result": {"value": value_read}, "outcome": "ok"},
    ]
    history = [
        each | {"client": 1, "key": "k", "invoked_ns": 2 * index, "returned_ns": 2 * index + 1}
        for index, each in enumerate(operations)
    ]
    assert [found.endswith(loss) for found in find_losses(history)] == ([True] if loss else [])


@pytest.mark.parametrize(("ratio", "verdict"), [(0.2, None), (0.9, True), (1.5, True), (2.5, False), (None, False)])
def test_a_disturbed_baseline_does_not_meet_the_scale_out_aim(ratio, verdict):
    assert meets_p99_aim(ratio) is verdict


def test_a_measurement_waits_until_the_written_bytes_stop_growing():
    written = iter([0, 100, 100, 300, 300, 300, 999])
    wait_until_constant(lambda: next(written), "still writing", seconds=0)
    assert list(written) == [999]


def test_every_end_to_end_file_runs_in_ci():
    recipes = re.findall(r"^(?:test[\w-]*|clients):.*\n((?:\t.*\n)+)", (CHECKOUT / "Makefile").read_text(), re.M)
    ci = re.sub(r"^ *#.*", "", (CHECKOUT / ".ci/steps.sh").read_text(), flags=re.M)
    # compare-worlds runs its remote world through remote-demo.
    commands = "".join([*recipes, ci, (CHECKOUT / "scripts/measurements/compare_worlds.py").read_text()])
    for path in (path for path in FILES if "\ndef test_" in path.read_text()):
        script = "scripts/" + path.stem.removeprefix("test_").replace("_", "-")
        assert path.name in commands or re.search(rf"{script}(?![\w-])", commands), f"{path.name} runs nowhere"
