"""Chooses a command's output directory, and opens the results that the command left there."""

from __future__ import annotations

import itertools
import os
import warnings
from collections.abc import Callable, Container
from contextlib import suppress
from pathlib import Path
from typing import Self, TypeVar

from eraft._policies import PolicyStore
from eraft._process import Reply
from eraft._results import DesignSearch, Evaluation, FailedRunError, Study
from eraft_analysis.errors import AnalysisError

_Result = TypeVar("_Result", Study, Evaluation, DesignSearch)


class Output:
    """By default a new directory, because the results of earlier calls still read from theirs."""

    def __init__(self, out: str | os.PathLike[str] | None, name: str, last_file: str) -> None:
        """The command writes `last_file` once it has results."""
        self._is_new = out is None
        self.path = (_new_directory(name) if out is None else Path(out)).absolute()
        self.policies = PolicyStore(self.path)
        self._last_file = self.path / last_file
        self._earlier_version = self._version()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if self._is_new and self.path.is_dir() and not any(self.path.iterdir()):
            self.path.rmdir()
        elif isinstance(error, KeyboardInterrupt):
            error.add_note(f"The completed work is in {self.path}; pass that as out= to resume anything but a run.")

    def result(self, reply: Reply, read: Callable[[Path], _Result], accepted: Container[int] = (0,)) -> _Result:
        """The results, or the command's message as an exception. Its warnings become Python's."""
        for warning in reply.warnings:
            warnings.warn(warning, stacklevel=3)
        has_results = self._version() not in (None, self._earlier_version)
        if reply.exit_code == 0 or (has_results and reply.exit_code in accepted):
            return read(self.path)
        found = None
        with suppress(AnalysisError), warnings.catch_warnings(action="ignore"):
            found = read(self.path) if has_results else None
        raise AnalysisError(reply.message) if found is None else FailedRunError(reply.message, found)

    def _version(self) -> int | None:
        return self._last_file.stat().st_mtime_ns if self._last_file.exists() else None


def _new_directory(name: str) -> Path:
    Path("runs").mkdir(exist_ok=True)
    numbers = itertools.count(1)
    while True:
        with suppress(FileExistsError):
            (path := Path("runs", f"{name}-{next(numbers)}")).mkdir()
            return path
