"""Installs a wheel into a new virtual environment, and uses it as a new user would.

The environment has a space in its path and is never activated. Commands run with an empty PATH and no checkout,
except that the tutorials and etcd get their programs on PATH. Running etcd needs root.
Prints the time to the first figure, which should be under a minute on an idle machine.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest

from harness.etcd import ETCD_PACKAGES
from harness.options import Parser, executable_file
from harness.processes import CHECKOUT, capture, install_missing_programs, run

# What manylinux guarantees, and OpenSSL.
GLIBC = {"libc", "libm", "libdl", "libpthread", "librt"}
SYSTEM_LIBRARIES = GLIBC | {"libgcc_s", "libstdc++", "libz", "libssl", "libcrypto"}
#: The folders with the licences of the toolchain's libraries.
TOOLCHAIN_LICENCES = {r"lib(swift.*|Foundation.*|dispatch|BlocksRuntime)\.so": "swift", r"lib_FoundationICU\.so": "icu"}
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
        (self.prefix,) = self.venv.resolve().glob("lib/*/site-packages/eraft/_prefix")
        self.share = self.prefix / "share/eraft"

    def run(self, name: str, *arguments: str, cwd: Path | None = None, path: str = "") -> str:
        """The output of one of its commands, which must succeed."""
        command = [self.venv / "bin" / name, *arguments]
        variables = {"HOME": str(self.home), "PATH": path or str(self.home / "nothing")}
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
    program = installation.prefix / "lib/eraft/eraft"
    libraries = re.findall(r"(\S+)\.so\S* => (.*)", run("env", "-u", "LD_LIBRARY_PATH", "ldd", program))
    outside = {name for name, path in libraries if not path.startswith(str(program.parent))}
    assert {"libssl", "libcrypto"} <= outside <= SYSTEM_LIBRARIES, f"loaded from outside the wheel: {sorted(outside)}"
    rpaths = set(re.findall(r"R(?:UN)?PATH +(.*)", run("objdump", "-p", *program.parent.iterdir())))
    assert rpaths == {"$ORIGIN"}, f"the rpaths are {sorted(rpaths)}"


def test_everything_bundled_has_its_licence(installation: Installation) -> None:
    licences = installation.share / "licenses"
    system = [line.split() for line in (licences / "system-libraries.txt").read_text().splitlines()]
    folders = TOOLCHAIN_LICENCES | {re.escape(library): package for library, package, _ in system}
    assert not (installation.prefix.parents[1] / "eraft.libs").exists(), "auditwheel bundled further libraries"
    for library in installation.prefix.glob("lib/eraft/lib*"):
        assert any(re.fullmatch(pattern, library.name) for pattern in folders), f"no licence for {library.name}"
    packages = [pin["identity"] for pin in json.loads((CHECKOUT / "Package.resolved").read_text())["pins"]]
    present = {file.parent.name.lower() for name in ("LICENSE*", "copyright") for file in licences.glob(f"*/{name}")}
    missing = {*folders.values(), *packages, "libyaml", "uuid"} - present
    assert not missing, f"no licence for {sorted(missing)}"


def test_the_manual_is_complete(installation: Installation) -> None:
    for name in run("git", "-C", CHECKOUT, "ls-files", "README.md", "docs", "analysis/examples").splitlines():
        assert (installation.share / name).is_file(), f"the wheel lacks {name}"
    pages = [*installation.share.rglob("*.md"), *installation.share.rglob("*.ipynb")]
    code, output, errors = capture(sys.executable, CHECKOUT / "scripts/manual/check_links.py", *pages)
    assert code == 0, output + errors


def test_the_program_finds_the_manual(installation: Installation) -> None:
    printed = installation.run("eraft", "manual")
    assert Path(printed).resolve() == installation.share / "docs/README.md", f"eraft manual prints {printed}"


def test_tutorials(installation: Installation) -> None:
    docs = installation.share / "docs"
    tutorials = sorted(docs.glob("tutorials/*.md"))
    assert tutorials, "the wheel has no tutorials"
    command = [sys.executable, CHECKOUT / "scripts/manual/check_snippets.py", "--installed", installation.venv]
    variables = {"HOME": str(installation.home), "PATH": os.defpath}
    assert subprocess.call([*command, docs / "guides/install.md", *tutorials], env=variables) == 0, "a tutorial fails"


def test_etcd(installation: Installation) -> None:
    installation.run("python", "-c", "from eraft_analysis.etcd import clients, member")
    if os.geteuid() != 0 or capture("unshare", "--net", "true")[0] != 0:
        print("etcd's adapter was only imported: running it needs root and network namespaces")
        return
    install_missing_programs(ETCD_PACKAGES)
    keys = "world: netns\nimplementation: etcd\nlinks: {congestion: reno}\n"
    (installation.home / "etcd.yaml").write_text(SHORT_RUN + keys)
    output = installation.run("eraft", "run", "etcd.yaml", path=os.path.dirname(shutil.which("etcd") or ""))
    assert "verdict: pass" in output, output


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


def test_the_advice_of_a_report_works(installation: Installation) -> None:
    (installation.home / "advised.yaml").write_text(SHORT_RUN + "policy: {epoch: 1s}\n")
    (installation.home / "advised.py").write_text(POLICY)
    installation.run("eraft", "run", "advised.yaml", "--policy", "python advised.py", "--out", "advised")
    report = (installation.home / installation.run("eraft", "report", "advised")).read_text()
    advice = re.search(r"eraft explain [^<]*--run-policy", report)
    assert advice, "the report does not say how to explain a run with a policy"
    installation.run(*advice[0].split())


def test_a_checkout_around_the_working_directory_is_ignored(installation):
    checkout = installation.home / "checkout"
    for name in (".venv/bin/python", "analysis/eraft_analysis/__init__.py", "analysis/eraft_analysis/__main__.py"):
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text("#!/bin/false\nraise SystemExit('the checkout was used')\n")
        (checkout / name).chmod(0o755)
    installation.run("eraft", "report", "../../first", cwd=checkout / "analysis")
    assert (installation.home / "first/report.html").exists()
