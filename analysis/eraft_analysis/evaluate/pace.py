"""How long a sweep takes. Every time is measured: a policy can change the speed of a run by any factor."""

from __future__ import annotations

import os
import platform
import time
from collections.abc import Callable, Mapping

from eraft_analysis.program.cache import ResultCache
from eraft_analysis.program.process import Progress
from eraft_analysis.program.specs import Spec

#: The short runs of a batch end first, so it takes a few batches until the count of runs shows the speed.
_BATCHES = 4


class Pace:
    """The speed of one sweep, from its start."""

    def __init__(
        self,
        cache: ResultCache,
        cases: Mapping[str, Spec],
        jobs: int | None,
        resumes: bool,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        """`cases` must be ordered by seed. If the sweep `resumes`, some of them may be complete already."""
        cores = min(jobs or 2**20, len(os.sched_getaffinity(0)))
        # Machines may share a home directory.
        self._cache, self._key = cache, cache.key({"sweep": cases, "host": platform.node(), "cores": cores})
        self._runs, self._resumes = len(cases), resumes
        # Runs differ by a factor of 20, so a sample must cover every scenario and policy, or else half of the runs.
        seeds = len({spec["seed"] for spec in cases.values()})
        self._sample = max(self._runs / max(seeds, 2), _BATCHES * cores)
        self._clock = clock
        self._began = clock()
        #: The seconds and the complete runs from which the speed is measured.
        self._origin: tuple[float, float] | None = None if resumes else (0, 0)

    def announcement(self) -> str:
        """What is known before the first run."""
        known = None if self._resumes else self._cache.get(self._key)
        return f"last time they took {_rounded(known['seconds'])}" if known else "not yet timed on this machine"

    def report(self, progress: Progress) -> str:
        """The runs so far, and the whole time as soon as they are a fair sample."""
        seconds = self._clock() - self._began
        text = f"{progress.done:g} of {self._runs} after {seconds:.0f} s"
        if self._origin is None:
            # A sweep that is still planning has not counted the runs that it keeps.
            self._origin = (seconds, progress.done) if progress.total else None
            return text
        since, kept = self._origin
        if progress.done - kept < self._sample:
            return text
        left = (self._runs - progress.done) * (seconds - since) / (progress.done - kept)
        return f"{text}, about {_rounded(seconds + left)} in all"

    def record(self) -> None:
        """Remember the time of a sweep that has ended, if it made all its runs."""
        if not self._resumes:
            self._cache.put(self._key, {"seconds": self._clock() - self._began})


def _rounded(seconds: float) -> str:
    if seconds < 100:
        return f"{max(1, seconds):.0f} s"
    return f"{seconds / 60:.0f} min" if seconds < 7200 else f"{seconds / 3600:.1f} h"
