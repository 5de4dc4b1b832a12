"""Runs a pytest module as a command: `launch.py kill-audit --seconds 5` runs test_kill_audit.py with those options.

The module is a test in this folder, or one of scripts/measurements or scripts/demos.
The module's `parse(arguments)` defines the command line, and its tests get the result from the `options` fixture.
Exit codes: 0 every test passed; 1 a test failed; 2 the command line is invalid, or a test was skipped because a
prerequisite is missing.
"""

import importlib
import signal
import sys
import traceback
from pathlib import Path
from typing import NoReturn

import pytest

from harness.options import OPTIONS
from harness.processes import CHECKOUT, CommandError

#: Where the module of a command may be.
MODULES = ("Tests/EndToEnd/test_{}.py", "scripts/measurements/{}.py", "scripts/demos/{}.py")


class Command:
    """A pytest plugin that replaces pytest's report with one message per problem, and derives the exit code."""

    def __init__(self, name: str, options: object) -> None:
        self.name, self.options = name, options
        self.passed = 0
        self.failure_codes: list[int] = []
        self.skip_reasons: list[str] = []
        self.signal_code = 0

    def pytest_configure(self, config: pytest.Config) -> None:
        config.stash[OPTIONS] = self.options

    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> None:
        if call.excinfo is None:
            self.passed += call.when == "call"
            return
        error = call.excinfo.value
        if isinstance(error, pytest.skip.Exception):
            self.skip_reasons.append(str(error))
            return
        if not isinstance(error, AssertionError) or not str(error):
            traceback.print_exception(error, limit=-5)
        print(f"\n{self.name}: FAILED: {error}", file=sys.stderr)
        self.failure_codes.append(error.code if isinstance(error, CommandError) else 1)

    def interrupt(self, number: int, _: object) -> NoReturn:
        """Makes pytest tear the fixtures down."""
        self.signal_code = 128 + number
        raise KeyboardInterrupt

    def run(self, path: str) -> int:
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, self.interrupt)
        quiet = ["-p", "no:terminal", "-p", "no:cacheprovider", "--capture=no", "--assert=plain"]
        settings = str(Path(__file__).with_name("pytest.ini"))
        result = pytest.main([*quiet, "-c", settings, "--disable-plugin-autoload", path], plugins=[self])
        for reason in dict.fromkeys(self.skip_reasons):
            print(f"{self.name}: {reason}", file=sys.stderr)
        if self.signal_code or self.failure_codes:
            return self.signal_code or self.failure_codes[0]
        if self.skip_reasons:
            return 2
        if result != pytest.ExitCode.OK or not self.passed:
            print(f"{self.name}: pytest ended with {result!r}; run it on {path} for details", file=sys.stderr)
            return 2
        return 0


def main(name: str, *arguments: str) -> int:
    candidates = [CHECKOUT / pattern.format(name.replace("-", "_")) for pattern in MODULES]
    path = next(filter(Path.exists, candidates), None)
    if path is None:
        print(f"{name}: cannot find any of", *candidates, file=sys.stderr)
        return 2
    sys.path.append(str(path.parent))
    # For argparse's messages.
    sys.argv[0] = name
    return Command(name, importlib.import_module(path.stem).parse(list(arguments))).run(str(path))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
