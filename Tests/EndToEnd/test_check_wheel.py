"""Installs a wheel into a new virtual environment, draws a figure and runs Python policies, as a new user would.

The environment has a space in its path and is never activated. Commands run with an empty PATH and no checkout.
Prints the time to the first figure, which should be under a minute on an idle machine.
"""

import os
import re
import subprocess
import sys
import time
from pathlib import Path

import pytest

from harness.options import Parser, executable_file
from harness.processes import CHECKOUT, run

# What manylinux guarantees, and OpenSSL.
GLIBC = {"libc", "libm", "libdl", "libpthread", "librt"}
SYSTEM_LIBRARIES = GLIBC | {"libgcc_s", "libstdc++", "libz", "libssl", "libcrypto"}
SHORT_RUN = """\
name: short
duration: 3s
sites: [us-east-1]
group: {voters: {us-east-1: 3}}
workload: [{mix: ycsb-b, rate: 20/s}]
"""
POLICY = """\
#!/usr/bin/env python3
import sys
from eraft_policy import Policy

class Mine(Policy):
    def decide(self, seen):
        print("interpreter:", sys.executable, file=sys.stderr)
        return []

Mine().run()
"""


def parse(arguments):
    parser = Parser(__doc__, epilog="KEEP=1 keeps the working directory.")
    parser.add_argument("wheel", type=Path, help="the file that `make wheel` wrote")
    parser.add_argument(
        "--python",
        type=executable_file,
        default=Path(sys.executable).resolve(),
        metavar="PROGRAM",
        help="the interpreter to install it for",
    )
    options = parser.parse_args(arguments)
    if not options.wheel.is_file():
        parser.error(f"cannot find {options.wheel}; run make wheel")
    return options


class Installation:
    """A virtual environment with the wheel."""

    def __init__(self, home: Path, python: Path, wheel: Path) -> None:
        self.home, self.venv = home, home / "new env"
        run(python, "-m", "venv", self.venv)
        pinned = CHECKOUT / "analysis/requirements.txt"
        run(self.venv / "bin/python", "-I", "-m", "pip", "install", "--constraint", pinned, wheel, timeout=900)

    def run(self, name: str, *arguments: str, cwd: Path | None = None) -> str:
        """The output of one of its commands, which must succeed."""
        command = [self.venv / "bin" / name, *arguments]
        variables = {"HOME": str(self.home), "PATH": str(self.home / "nothing")}
        result = subprocess.run(
            command, cwd=cwd or self.home, env=variables, capture_output=True, text=True, timeout=900
        )
        assert result.returncode == 0, f"{name} {' '.join(arguments)}: {result.stdout}{result.stderr}"
        return result.stdout.strip()


@pytest.fixture(scope="module")
def installation(options, directory):
    started, before = time.monotonic(), os.times()
    made = Installation(directory, options.python, options.wheel)
    installed = time.monotonic()
    made.run("eraft", "run", "quickstart", "--out", "first")
    made.run("eraft", "plot", "first", "--only", "overview", "--formats", "png")
    after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    print(f"{options.wheel.name}: {options.wheel.stat().st_size / 1e6:.0f} MB")
    print(
        f"installed after {installed - started:.0f} s, first figure after {time.monotonic() - started:.0f} s "
        f"({cpu:.0f} s of CPU time)"
    )
    return made


def test_first_figure(installation):
    assert (installation.home / "first/figures/overview.png").stat().st_size > 10_000
    assert "quickstart" in installation.run("eraft-analysis", "summary", "first")


def test_no_library_comes_from_the_toolchain(installation):
    (program,) = installation.venv.resolve().glob("lib/*/site-packages/eraft/_prefix/lib/eraft/eraft")
    libraries = re.findall(r"(\S+)\.so\S* => (.*)", run("env", "-u", "LD_LIBRARY_PATH", "ldd", program))
    outside = {name for name, path in libraries if not path.startswith(str(program.parent))}
    assert {"libssl", "libcrypto"} <= outside <= SYSTEM_LIBRARIES, f"loaded from outside the wheel: {sorted(outside)}"
    rpaths = set(re.findall(r"R(?:UN)?PATH +(.*)", run("objdump", "-p", *program.parent.iterdir())))
    assert rpaths == {"$ORIGIN"}, f"the rpaths are {sorted(rpaths)}"
    for name in ("swift", "swift-nio", "libyaml"):
        assert any((program.parents[2] / "share/eraft/licenses" / name).glob("LICENSE*")), f"no licence for {name}"


def test_python_policies(installation, options):
    (installation.home / "short.yaml").write_text(SHORT_RUN)
    (installation.home / "my.py").write_text(POLICY)
    (installation.home / "my.py").chmod(0o755)
    interpreters = dict.fromkeys(["python3, my.py", "python, my.py", "./my.py"], installation.venv / "bin/python")
    interpreters[f"{options.python}, my.py"] = options.python
    for index, (command, interpreter) in enumerate(interpreters.items()):
        policy = f"policy={{name: external, epoch: 1s, timeout: 60s, command: [{command}]}}"
        installation.run("eraft", "run", "short.yaml", "--set", policy, "--out", f"policy-{index}")
        log = (installation.home / f"policy-{index}/policy.log").read_text()
        assert f"interpreter: {interpreter}" in log, f"[{command}] did not run with {interpreter}: {log}"


def test_a_checkout_around_the_working_directory_is_ignored(installation):
    checkout = installation.home / "checkout"
    for name in (".venv/bin/python", "analysis/eraft_analysis/__init__.py", "analysis/eraft_analysis/__main__.py"):
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text("#!/bin/false\nraise SystemExit('the checkout was used')\n")
        (checkout / name).chmod(0o755)
    installation.run("eraft", "report", "../../first", cwd=checkout / "analysis")
    assert (installation.home / "first/report.html").exists()
