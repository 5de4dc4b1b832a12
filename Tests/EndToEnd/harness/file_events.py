"""Counts changes of files while a command runs, so that it can be killed in the middle of a few renames."""

import ctypes
import os
import select
import struct
from pathlib import Path

#: inotify's IN_MOVED_FROM, IN_MOVED_TO, IN_CREATE and IN_DELETE.
_CHANGES = 0x40 | 0x80 | 0x100 | 0x200
_HEADER = struct.Struct("iIII")


class FileEvents:
    """The entries that appear and disappear in the directories that exist below a folder now."""

    def __init__(self, folder: Path) -> None:
        libc = ctypes.CDLL(None, use_errno=True)
        self.count = 0
        self._descriptor = libc.inotify_init1(os.O_CLOEXEC)
        assert self._descriptor >= 0, f"inotify: {os.strerror(ctypes.get_errno())}"
        for directory, _, _ in os.walk(folder):
            libc.inotify_add_watch(self._descriptor, os.fsencode(directory), _CHANGES)

    def wait(self, seconds: float) -> None:
        """Returns once the count has grown, or after that time."""
        if not select.select([self._descriptor], [], [], seconds)[0]:
            return
        events, offset = os.read(self._descriptor, 1 << 16), 0
        while offset < len(events):
            offset += _HEADER.size + _HEADER.unpack_from(events, offset)[3]
            self.count += 1

    def close(self) -> None:
        os.close(self._descriptor)
