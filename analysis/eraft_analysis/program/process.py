"""Runs the `eraft` program for long jobs."""

from __future__ import annotations

import signal
import subprocess
import threading
from collections.abc import Callable, Mapping, Sequence
from typing import IO

from eraft_analysis.errors import AnalysisError

PROGRESS_SECONDS = 10


def run_to_end(
    command: Sequence[str],
    output: IO[str] | None,
    errors: IO[str] | None,
    progress: Callable[[], None] = lambda: None,
    environment: Mapping[str, str] | None = None,
) -> int:
    """Return the exit code; on SIGINT or SIGTERM, raise KeyboardInterrupt after the program has saved its work."""
    try:
        child = subprocess.Popen(command, stdout=output, stderr=errors, env=environment)
    except OSError as error:
        raise AnalysisError(f"cannot start {command[0]}: {error.strerror}") from error
    received = []

    def interrupt(number: int, _: object) -> None:
        received.append(number)
        # Ctrl-C reaches the child by itself, and a second signal would end it before it has saved its work.
        if number == signal.SIGTERM:
            child.terminate()

    # Only the main thread may handle signals, and Optuna's `n_jobs` calls this from others.
    handled = (signal.SIGINT, signal.SIGTERM) if threading.current_thread() is threading.main_thread() else ()
    before = {number: signal.signal(number, interrupt) for number in handled}
    try:
        while child.returncode is None:
            try:
                child.wait(PROGRESS_SECONDS)
            except subprocess.TimeoutExpired:
                progress()
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
    if received:
        raise KeyboardInterrupt
    return child.returncode
