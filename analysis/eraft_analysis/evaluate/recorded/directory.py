"""Reads a directory of traces, and accounts for each of its files."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.recorded.files import DATED, TraceFile, read_file
from eraft_analysis.evaluate.recorded.recordings import Recording, group


class Directory:
    """The recordings below a directory. Files are named by their relative paths."""

    def __init__(self, root: Path, instances: Collection[str]) -> None:
        """Read every file; `instances` are the types that the suite offers."""
        self.files: dict[str, TraceFile] = {}
        #: The reason for each other file.
        self.unused: dict[str, str] = {}
        for path in self._walk(root, root, set()):
            name = path.relative_to(root).as_posix()
            try:
                self.files[name] = read_file(path, name)
            except AnalysisError as reason:
                self.unused[name] = str(reason)
        self._prefer_conversions(root)
        self._prefer_instances(instances)
        self.recordings = group(series for file in self.files.values() for series in file.series)
        for name in list(self.files):
            if not self.recordings_of(name):
                self._reject(name, "expected rows of at least two times, and a value above 0")

    def _reject(self, name: str, reason: str) -> None:
        """Note that a readable file is not used."""
        del self.files[name]
        self.unused[name] = reason

    def recordings_of(self, name: str) -> list[Recording]:
        """Those to which a file contributes."""
        return [found for found in self.recordings if any(name in series.files for series in found.series)]

    def summary(self, name: str) -> str:
        """What a file holds, and how it was read."""
        file = self.files[name]
        kind, types = file.series[0].kind, sorted({series.instance for series in file.series} - {""})
        spans = " and ".join(map(_span, self.recordings_of(name)))
        return ", ".join([f"{kind} of {_some(types)}" if types else kind, spans, *file.remarks])

    def checksum(self) -> str:
        """Of everything that decides what is replayed."""
        content = [
            (found.kind, found.replays, found.start, found.end, [(s.zone, s.instance, s.steps) for s in found.series])
            for found in self.recordings
        ]
        return hashlib.sha256(repr(content).encode()).hexdigest()[:8]

    def _walk(self, root: Path, folder: Path, seen: set[Path]) -> Iterator[Path]:
        seen.add(folder.resolve())
        for path in sorted(path for path in folder.iterdir() if not path.name.startswith(".")):
            name = path.relative_to(root).as_posix()
            if not path.is_dir():
                yield path
            elif path.resolve() in seen:
                self.unused[name] = "it was already read under another name"
            elif (path / ".lock").exists() and (path / "scenarios").is_dir():
                self.unused[name] = "it is the output of an evaluation"
            else:
                yield from self._walk(root, path, seen)

    def _prefer_conversions(self, root: Path) -> None:
        """An original next to its conversion would count twice, and undo the options of the import."""
        conversions = {checksum: name for name, file in self.files.items() for checksum in file.made_of}
        for name in list(self.files):
            if conversion := conversions.get(hashlib.sha256((root / name).read_bytes()).hexdigest()):
                self._reject(name, f"{conversion} was imported from it")

    def _prefer_instances(self, instances: Collection[str]) -> None:
        """Prices of other types stand in only if none of the suite's were recorded."""
        if not any(series.instance in instances for file in self.files.values() for series in file.series):
            return
        for name, file in list(self.files.items()):
            others = {series.instance for series in file.series} - {"", *instances}
            if not (kept := [series for series in file.series if series.instance not in others]):
                self._reject(name, f"the suite does not offer {_some(sorted(others))}")
            elif others:
                remark = f"types that the suite does not offer are left out ({_some(sorted(others))})"
                self.files[name] = replace(file, series=kept, remarks=[*file.remarks, remark])


def _span(recording: Recording) -> str:
    text = f"{recording.length / 3600:.1f} h"
    if recording.series[0].clock == DATED:
        text += f" from {datetime.fromtimestamp(recording.start, UTC):%Y-%m-%d}"
    if len(recording.series) > 1:
        text += f" common to {len(recording.series)} aligned pools"
    return text + f", as {recording.replays}" * (recording.kind == "revocations")


def _some(names: Sequence[str]) -> str:
    return ", ".join(names[:3]) + f" and {len(names) - 3} more" * (len(names) > 3)
