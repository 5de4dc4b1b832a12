"""How the Python package finds and starts the binary."""

import os
import shutil
import signal
import site
import subprocess
import sys
from pathlib import Path

import pytest

from eraft import _program
from eraft_analysis.errors import AnalysisError

BUNDLED = "eraft/_prefix/lib/eraft/eraft"


def executable(path: Path, text: str = "") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


@pytest.fixture
def packages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    path = tmp_path / "lib/eraft/python"
    monkeypatch.setattr(_program, "_PACKAGES", path)
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    return path


def test_the_nearest_binary_wins(packages: Path, tmp_path: Path) -> None:
    with pytest.raises(AnalysisError, match="install the eraft wheel"):
        _program.find_program()
    executable(packages.parent / "Package.swift")
    with pytest.raises(AnalysisError, match="make build"):
        _program.find_program()
    for path in (
        tmp_path / "bin/eraft",
        packages.parent / "eraft",
        packages.parent / ".build/release/eraft",
        packages / BUNDLED,
    ):
        assert executable(path) == _program.find_program()


def test_missing_openssl_is_explained(packages: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    executable(packages / BUNDLED)
    listing = subprocess.CompletedProcess([], 0, "\tlibssl.so.3 => not found\n\tlibm.so.6 => /lib/libm.so.6 (0x1)\n")
    monkeypatch.setattr(subprocess, "run", lambda *_, **__: listing)
    with pytest.raises(AnalysisError, match=r"cannot find libssl\.so\.3; install OpenSSL 3"):
        _program.find_program()


def test_both_distributions_need_the_same_version(packages: Path) -> None:
    program = executable(packages / BUNDLED)
    (packages / "eraft-0.4.0.dist-info").mkdir()
    (other := packages / "eraft_analysis-0.4.0.dist-info").mkdir()
    assert _program.find_program() == program
    other.rename(packages / "eraft_analysis-0.3.0.dist-info")
    with pytest.raises(AnalysisError, match=r"eraft-analysis 0\.3\.0 .*pip uninstall"):
        _program.find_program()


def test_only_packages_outside_site_directories_are_exported(packages: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONPATH", "/own")
    assert _program.environment()["PYTHONPATH"] == f"{packages}:/own"
    monkeypatch.setattr(site, "getsitepackages", lambda: [str(packages)])
    assert _program.environment() == {**os.environ, "ERAFT_PYTHON": sys.executable}


def test_the_command_becomes_the_binary(tmp_path: Path) -> None:
    program = executable(tmp_path / "eraft", 'echo "$1 $ERAFT_PYTHON"; kill -PIPE $$')
    code = f"import eraft.__main__ as command; command.find_program = lambda: {str(program)!r}; command.main()"
    result = subprocess.run(
        [sys.executable, "-c", code, "a  b"], cwd=Path(__file__).parents[1], capture_output=True, text=True
    )
    assert (result.stdout, result.returncode) == (f"a  b {os.path.abspath(sys.executable)}\n", -signal.SIGPIPE)


def test_a_partly_uninstalled_wheel_is_explained(tmp_path: Path) -> None:
    shutil.copytree(Path(_program.__file__).parent, tmp_path / "eraft")
    # Without site packages. So this also fails if every command would wait for the analysis's dependencies to load.
    result = subprocess.run([sys.executable, "-ESm", "eraft"], cwd=tmp_path, capture_output=True, text=True)
    assert "--force-reinstall" in result.stderr
    assert result.returncode == 2
