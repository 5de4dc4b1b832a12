"""Runs a test module as a command: `launch.py kill-audit --seconds 5` runs test_kill_audit.py with those options.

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
from harness.processes import CommandError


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
        result = pytest.main([*quiet, "--disable-plugin-autoload", path], plugins=[self])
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
    path = Path(__file__).resolve().with_name(f"test_{name.replace('-', '_')}.py")
    if not path.exists():
        print(f"{name}: cannot find {path}", file=sys.stderr)
        return 2
    # For argparse's messages.
    sys.argv[0] = name
    return Command(name, importlib.import_module(path.stem).parse(list(arguments))).run(str(path))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
