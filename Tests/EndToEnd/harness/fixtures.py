"""The pytest fixtures of tests, measurements and demos that run eraft with real processes, sockets and disks.

A module with a `parse` function is also a command in scripts/ (see launch.py); under plain pytest it runs with its
default options. ERAFT names the executable (default: .build/release/eraft); KEEP=1 keeps the working directory.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.cluster import Cluster
from harness.lab import Lab
from harness.options import options_of
from harness.processes import ERAFT


@pytest.fixture(scope="module")
def options(request: pytest.FixtureRequest) -> object:
    return options_of(request.config, request.module)


@pytest.fixture(scope="module")
def executable() -> None:
    if not (ERAFT.is_file() and os.access(ERAFT, os.X_OK)):
        pytest.skip(f"cannot find {ERAFT}: run `make build`, or set ERAFT to the executable")


@pytest.fixture(scope="module")
def directory(request: pytest.FixtureRequest) -> Iterator[Path]:
    """A working directory under TMPDIR. After a failure, the end of each log in it is printed."""
    path = Path(tempfile.mkdtemp(prefix=f"eraft-{request.path.stem.removeprefix('test_')}."))
    failures = request.session.testsfailed
    yield path
    failed = request.session.testsfailed > failures
    for log in sorted(path.glob("*.log")) if failed else []:
        if lines := log.read_text(errors="replace").splitlines()[-5:]:
            print(f"-- the end of {log.name}", *lines, sep="\n", file=sys.stderr)
    if os.environ.get("KEEP", "") not in ("", "0") or (failed and getattr(request.module, "KEEP_FAILED", False)):
        print(f"kept {path}")
    else:
        shutil.rmtree(path)


@pytest.fixture(scope="module")
def cluster(executable: None, directory: Path) -> Iterator[Cluster]:
    """Nodes and other servers on loopback."""
    with Cluster(directory) as made:
        yield made


@pytest.fixture(scope="module")
def lab(directory: Path) -> Iterator[Lab]:
    """Private namespaces, for servers that need root: sshd and Slurm."""
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "true"]).returncode != 0:
        pytest.skip("needs root and namespaces")
    with Lab(directory) as made:
        yield made
