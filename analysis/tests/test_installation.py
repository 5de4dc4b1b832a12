"""The scripts that set up and package eraft."""

import os
import re
import subprocess
import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).parents[2]
SCRIPT = ROOT / "scripts" / "setup" / "python.sh"


def test_an_unusable_interpreter_is_not_replaced_by_another(tmp_path):
    missing = tmp_path / "python3"
    result = subprocess.run(
        [SCRIPT], env=os.environ | {"PYTHON": str(missing)}, capture_output=True, text=True, check=False
    )
    assert result.returncode == 1
    assert f"PYTHON: found {missing}, expected" in result.stderr


def test_the_version_of_packages_is_found():
    result = subprocess.run([ROOT / "packaging" / "version.sh"], capture_output=True, text=True, check=True)
    assert re.match(r"\d+\.\d+\.\d+", result.stdout)


def test_the_lowest_versions_are_the_bounds_of_the_wheel() -> None:
    def output(script: str) -> str:
        return subprocess.run([sys.executable, ROOT / script], capture_output=True, text=True, check=True).stdout

    wheel = tomllib.loads(output("packaging/wheel_project.py"))["project"]
    bounds = [*wheel["dependencies"], *(bound for extra in wheel["optional-dependencies"].values() for bound in extra)]
    lowest = output("scripts/setup/lowest_requirements.py").splitlines()
    assert lowest[: len(bounds)] == [bound.replace(">=", "==") for bound in bounds]
    assert [pin.partition("==")[0] for pin in lowest[len(bounds) :]] == ["jsonschema", "pytest", "pytest-xdist"]
