"""The state of a run in progress, re-read while a browser is watching."""

from __future__ import annotations

import json
import threading
import time
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.report import page
from eraft_analysis.report.single import RunSection
from eraft_analysis.traces.run import Run

#: Traces are re-read after this many seconds, or this multiple of the CPU time that reading took, whichever is longer.
_PAUSE_S = 1.0
_SHARE = 5.0


@dataclass(frozen=True)
class News:
    """What a run had come to when its traces were read for the `number`-th time."""

    number: int
    section: RunSection
    is_final: bool

    @property
    def page(self) -> str:
        """The whole page, which goes on to ask for news unless there will be none."""
        live = None if self.is_final else self.number
        return page.render(title=self.section.title, sections=[self.section], runs=[self.section], beside=[], live=live)

    @cached_property
    def update(self) -> str:
        """What a page that is open needs to become like `page`, as JSON."""
        content = {"title": self.section.title, "html": page.fragment(self.section), "data": self.section.data}
        return json.dumps({**content, "is_final": self.is_final}, ensure_ascii=False, allow_nan=False)


class LiveRun:
    """A run directory that is being written. Several threads may ask; the traces are read by one at a time."""

    def __init__(self, directory: Path) -> None:
        """Read nothing yet."""
        self.directory = directory
        self._changed = threading.Condition()
        self._reading = threading.Lock()
        self._latest: News | None = None
        self._next = 0.0
        self._is_final = False
        self._is_closed = False

    def finish(self) -> None:
        """Take note that the files will not change any more."""
        with self._changed:
            self._is_final = True
            self._changed.notify_all()

    def close(self) -> None:
        """Wake all waiting threads."""
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()

    def latest(self) -> News:
        """What is known, read again if that is due."""
        news = self._read()
        while news is None:
            time.sleep(0.1)
            news = self._read()
        return news

    def after(self, number: int) -> News | None:
        """Wait for what is newer than `number`; None when nothing more comes."""
        while True:
            with self._changed:
                latest = self._latest
                if latest is not None and latest.number > number:
                    return latest
                if self._is_closed or (latest is not None and latest.is_final):
                    return None
                pause = 0.0 if self._is_final else self._next - time.monotonic()
                if pause > 0:
                    self._changed.wait(pause)
                    continue
            if self._read() is None:
                time.sleep(0.1)

    def _read(self) -> News | None:
        """Read the traces, unless they were read lately; None when they cannot be read at this moment."""
        with self._reading:
            is_final, latest = self._is_final, self._latest
            is_due = time.monotonic() >= self._next or is_final
            if latest is not None and (latest.is_final or not is_due):
                return latest
            began = time.thread_time()
            try:
                section = RunSection(Run(self.directory, lambda warning: None), 1, is_going_on=not is_final)
                news = News(1 if latest is None else latest.number + 1, section, is_final)
                # Built once here, so that rendering reads no file.
                _ = news.update
            except AnalysisError:
                # A row was being written. At the end it is the user's to know.
                if is_final:
                    raise
                self._next = time.monotonic() + _PAUSE_S
                return latest
            with self._changed:
                self._latest = news
                self._next = time.monotonic() + max(_PAUSE_S, _SHARE * (time.thread_time() - began))
                self._changed.notify_all()
            return news
