"""Every name that a release offered to programs still exists.

To record a release, build its checkout with `make test-swift`, and run there:

    PYTHONPATH=analysis python THIS_FILE VERSION
"""

import json
import pkgutil
import re
import subprocess
import sys
import tempfile
from importlib import import_module
from pathlib import Path

import pytest

RECORDED = Path(__file__).with_name("released")
ROOT = Path(__file__).parents[2]
LIBRARIES = ["Raft", "RaftCodable", "RaftFiles", "RaftTransport", "RaftService", "RaftTesting", "RaftPolicyKit"]


def options(root):
    def walk(command, above):
        name = f"{above} {command['commandName']}".strip()
        yield name
        for argument in command.get("arguments", []):
            for flag in argument.get("names", []):
                if flag["name"] not in ("h", "help", "version"):
                    yield f"{name} {'--' if flag['kind'] == 'long' else '-'}{flag['name']}"
        for subcommand in command.get("subcommands", []):
            yield from walk(subcommand, name)

    dump = subprocess.check_output([root / ".build/release/eraft", "--experimental-dump-help"])
    return walk(json.loads(dump)["command"], "")


def keys(root):
    listed = subprocess.check_output([root / ".build/release/eraft", "list", "keys"], text=True)
    yield from (f"spec-reference {key}" for key in re.findall(r"^\S+", listed, re.M))
    # The Swift tests compare this page with the parser.
    table, _, shared = next(root.glob("docs/**/node-files.md")).read_text().partition("\nThese keys are ")
    for key in re.findall(r"^\| `([\w.\[\]]+)` \|", table, re.M) + re.findall(r"`(\S+)`", shared):
        yield f"node-files {key}"


def specs(root):
    return (str(path.relative_to(root / "experiments")) for path in root.glob("experiments/**/*.yaml"))


def targets(root):
    return re.findall(r"^([a-z-]+):.*## ", (root / "Makefile").read_text(), re.M)


def python(root):
    for package in ("eraft", "eraft_analysis", "eraft_policy"):
        found = pkgutil.walk_packages([str(root / "analysis" / package)], f"{package}.")
        for module in [package, *(module.name for module in found if "._" not in module.name)]:
            yield from (f"{module}.{name}" for name in getattr(import_module(module), "__all__", []))


def swift(root):
    build = (root / ".build/release").resolve()
    command = ["swift", "symbolgraph-extract", "-target", build.parent.name, "-I", build / "Modules"]
    command += ["-module-cache-path", build / "ModuleCache", "-skip-synthesized-members"]
    for folder in ("Sources/**", ".build/release/*.build", ".build/checkouts/*/Sources/*/include"):
        for path in root.glob(f"{folder}/module.modulemap"):
            command += ["-Xcc", f"-fmodule-map-file={path}", "-Xcc", f"-I{path.parent}"]
    for module in LIBRARIES:
        with tempfile.TemporaryDirectory() as out:
            subprocess.check_call([*command, "-module-name", module, "-output-dir", out])
            for graph in Path(out).iterdir():
                for symbol in json.loads(graph.read_bytes())["symbols"]:
                    declaration = "".join(part["spelling"] for part in symbol["names"]["subHeading"])
                    yield f"{'.'.join([module, *symbol['pathComponents'][:-1]])}: {declaration}"


KINDS = [options, keys, specs, targets, python, swift]


@pytest.mark.parametrize("kind", KINDS)
def test_no_name_is_missing(kind):
    if kind in (options, swift) and not (ROOT / ".build/release/Modules/RaftTesting.swiftmodule").exists():
        pytest.skip("needs the build of `make test-swift`")
    released = {line for path in RECORDED.glob(f"*/{kind.__name__}.txt") for line in path.read_text().splitlines()}
    assert released
    assert sorted(released - set(kind(ROOT))) == []


if __name__ == "__main__":
    folder = RECORDED / sys.argv[1]
    folder.mkdir(parents=True, exist_ok=True)
    for kind in KINDS:
        (folder / f"{kind.__name__}.txt").write_text("".join(f"{name}\n" for name in sorted(set(kind(Path.cwd())))))
