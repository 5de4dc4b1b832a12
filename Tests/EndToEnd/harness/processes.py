"""Running commands and functions in other processes, waiting, and reading /proc."""

import gc
import multiprocessing
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import pytest

T = TypeVar("T")
Word = str | int | Path
#: Waits for at most the given seconds (None: no limit), and returns whether a background function should finish.
ShouldFinish = Callable[[float | None], bool]

CHECKOUT = Path(__file__).resolve().parents[3]


def locate(path: str) -> Path:
    """An absolute path for one that is relative to the working directory or, failing that, to the checkout."""
    return Path(path).absolute() if Path(path).exists() else CHECKOUT / path


ERAFT = locate(os.environ.get("ERAFT") or str(CHECKOUT / ".build/release/eraft")).resolve()


class CommandError(AssertionError):
    """A failure whose exit code the launcher returns in place of 1."""

    def __init__(self, message: str, code: int) -> None:
        super().__init__(message)
        self.code = code if code > 0 else 128 - code


def step(title: str) -> None:
    print(f"\n== {title}")


def require(*programs: str, remedy: str) -> None:
    """Skips the test unless the programs are installed."""
    if missing := [program for program in programs if not shutil.which(program)]:
        pytest.skip(f"cannot find {', '.join(missing)}: {remedy}")


def install_missing_programs(packages: dict[str, str]) -> None:
    """Installs the apt package of each program that is missing, or skips the test."""
    if missing := [package for program, package in packages.items() if not shutil.which(program)]:
        command = f"apt-get update && apt-get install -y --no-install-recommends {' '.join(missing)}"
        print(f"installing {', '.join(missing)}", file=sys.stderr)
        if subprocess.call(command, shell=True, stdout=2, env=os.environ | {"DEBIAN_FRONTEND": "noninteractive"}) != 0:
            pytest.skip(f"programs are missing. On Debian and Ubuntu, run as root: {command}")


def wait_until(
    condition: Callable[[], T | None],
    problem: str | Callable[[], str] = "timed out",
    seconds: float = 300,
    interval: float = 0.2,
) -> T:
    """Polls until the condition returns a true value, and returns it. Only a hang reaches the default timeout."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"after {seconds} s: {problem if isinstance(problem, str) else problem()}"
        time.sleep(interval)
    return result


def capture(*command: Word, timeout: float | None = None, stdin: bytes = b"") -> tuple[int, str, str]:
    """The exit code, output and errors of a command."""
    words = [str(word) for word in command]
    try:
        result = subprocess.run(words, input=stdin, capture_output=True, timeout=timeout)
    except subprocess.TimeoutExpired as error:
        output = (error.stdout or b"") + (error.stderr or b"")
        raise AssertionError(f"{' '.join(words)} timed out after {timeout} s: {output!r}") from None
    return result.returncode, result.stdout.decode(errors="replace"), result.stderr.decode(errors="replace")


def run(*command: Word, timeout: float | None = None) -> str:
    """The output of a command that must succeed, without trailing white space."""
    code, output, errors = capture(*command, timeout=timeout)
    assert code == 0, f"{' '.join(map(str, command))} exited with code {code}: {output}{errors}"
    return output.rstrip()


def cpu_seconds(pid: int) -> tuple[float, float]:
    """User and system time."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()
    assert fields[0] != "Z", f"process {pid} has exited"
    ticks = os.sysconf("SC_CLK_TCK")
    return int(fields[11]) / ticks, int(fields[12]) / ticks


def memory_mb(pid: int, field: str) -> int:
    """A field of /proc/PID/status, such as VmRSS, in thousands of kB."""
    match = re.search(rf"^{field}:\s+(\d+)", Path(f"/proc/{pid}/status").read_text(), re.MULTILINE)
    assert match, f"process {pid} has exited"
    return int(match[1]) // 1000


def written_bytes(pid: int) -> int:
    """The bytes that a process has written to files on disk."""
    counters = dict(line.split(": ") for line in Path(f"/proc/{pid}/io").read_text().splitlines())
    return int(counters["write_bytes"])


def wait_until_constant(counter: Callable[[], int], problem: str, seconds: float) -> None:
    """Waits until the counter has kept its value for `seconds`."""

    def is_constant() -> bool:
        before = counter()
        time.sleep(seconds)
        return counter() == before

    wait_until(is_constant, problem, interval=0)


class Background:
    """A function in a forked process, where the test's own work cannot delay it through the interpreter lock."""

    def __init__(self, function: Callable[[ShouldFinish], object]) -> None:
        self._pipe, child_pipe = multiprocessing.Pipe()

        def main() -> None:
            self._pipe.close()
            for number in (signal.SIGINT, signal.SIGTERM):
                signal.signal(number, signal.SIG_DFL)
            # Scanning pytest's objects would show up as pauses in the measurements.
            gc.freeze()
            try:
                child_pipe.send((function(child_pipe.poll), None))
            except Exception:
                child_pipe.send((None, traceback.format_exc(limit=-2)))
            # Exiting with the request to finish unread would reset the connection.
            child_pipe.recv()

        self._process = multiprocessing.get_context("fork").Process(target=main, daemon=True)
        self._process.start()
        child_pipe.close()

    def assert_running(self) -> None:
        if self._pipe.poll():
            self.finish()
            raise AssertionError("a background task ended early")

    def finish(self) -> Any:
        """Asks the function to finish, and returns its result."""
        try:
            self._pipe.send(None)
            result, error = self._pipe.recv()
        except (EOFError, OSError):
            result, error = None, "its process died"
        self.kill()
        assert error is None, f"a background task failed: {error}"
        return result

    def kill(self) -> None:
        self._process.kill()
        self._process.join()
