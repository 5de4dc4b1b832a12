"""The remote world and Slurm support, tested against real servers in private namespaces.

Needs root and scripts/setup-cluster-tools.sh. ERAFT names the executable (default: .build/release/eraft).
"""

import os
import subprocess

import pytest

from lab import TOOLS, Lab


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "true"]).returncode != 0:
        pytest.skip("needs root and namespaces")
    assert TOOLS.is_dir(), "run scripts/setup-cluster-tools.sh"
    with Lab(tmp_path_factory.mktemp("lab")) as made:
        yield made
