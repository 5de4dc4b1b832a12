"""Runs the `eraft` program for long jobs."""

from __future__ import annotations

import hashlib
import json
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import IO

from eraft_analysis.errors import AnalysisError

PROGRESS_SECONDS = 10
_TIMESTAMP_SECONDS = 2
_WHEEL_BINARY = Path(__file__).parents[2] / "eraft/_prefix/lib/eraft/eraft"


@dataclass(frozen=True)
class Progress:
    """The content of a `--progress-file`."""

    done: float = 0
    total: float = 0
    unit: str = "runs"

    @staticmethod
    def read(path: Path) -> Progress:
        """Nothing is done until the program has written the file."""
        try:
            fields = json.loads(path.read_bytes())
        except FileNotFoundError:
            return Progress()
        return Progress(fields["done"], fields["total"], fields["unit"])


def binary(program: str) -> Path:
    """The file behind a command. The wheel's `eraft` is a launcher script, which is the same in every version."""
    if (found := shutil.which(program)) is None:
        raise AnalysisError(f"cannot find {program}; add it to PATH, or pass its path")
    with open(found, "rb") as file:
        is_script = file.read(2) == b"#!"
    return _WHEEL_BINARY if is_script and _WHEEL_BINARY.exists() else Path(found)


def checksum(program: str, *sources: Path) -> str:
    """A cache key for the results of this binary, as read by the code in `sources`."""
    path = binary(program)
    status = path.stat()
    # Timestamps are coarse, so a file that has just changed could change again and keep its timestamp.
    is_settled = time.time() - status.st_ctime > _TIMESTAMP_SECONDS
    digest = _cached_hash(path, status.st_ino, status.st_ctime_ns).copy() if is_settled else _hash(path)
    for source in sources:
        digest.update(source.read_bytes())
    return digest.hexdigest()


def _hash(path: Path) -> hashlib._Hash:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256")


@lru_cache(maxsize=4)
def _cached_hash(path: Path, _inode: int, _ctime_ns: int) -> hashlib._Hash:
    """The binary is large, and a tuning loop needs its hash twice for every evaluation."""
    return _hash(path)


def run_to_end(
    command: Sequence[str],
    output: IO[str] | None,
    errors: IO[str] | None,
    progress: Callable[[], None] = lambda: None,
    environment: Mapping[str, str] | None = None,
    period: float = PROGRESS_SECONDS,
) -> int:
    """Return the exit code; on SIGINT or SIGTERM, raise KeyboardInterrupt after the program has saved its work."""
    try:
        child = subprocess.Popen(command, stdout=output, stderr=errors, env=environment)
    except OSError as error:
        raise AnalysisError(f"cannot start {command[0]}: {error.strerror}") from error
    received: list[int] = []

    def interrupt(number: int, _: object) -> None:
        # A notebook's interrupt reaches only Python. If Ctrl-C has reached the child too, it counts that and one
        # SIGTERM as one request. A second SIGTERM ends it before it has saved its work, so it takes a repeated signal.
        if not received or number in received:
            child.terminate()
        received.append(number)

    # Only the main thread may handle signals, and Optuna's `n_jobs` calls this from others.
    handled = (signal.SIGINT, signal.SIGTERM) if threading.current_thread() is threading.main_thread() else ()
    before = {number: signal.signal(number, interrupt) for number in handled}
    try:
        while child.returncode is None:
            try:
                child.wait(period)
            except subprocess.TimeoutExpired:
                progress()
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
    if received:
        raise KeyboardInterrupt
    return child.returncode
