"""The one way to write results. `ResultFolder.swift` follows the same convention.

Nothing is overwritten. What a new result displaces is first linked into `.previous/N/`, which gets its name only when
it is whole, so a command that is killed at any moment leaves a whole copy. That copy is deleted only once the same
bytes have been made again.
"""

from __future__ import annotations

import fcntl
import filecmp
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from eraft_analysis.errors import AnalysisError

PREVIOUS = ".previous"
#: The figures in a folder, each below a line with `#` and the fingerprint of its data. They leave with their run.
LISTING = ".eraft-plot"
#: The lock, and whatever is not whole yet. The next writer removes what a killed one left there.
_DRAFT = ".eraft-draft"
_NOTE = "eraft: note: "


def write(path: Path, content: str | bytes) -> Path:
    """Write a result that is one file, and return its path."""
    data = content.encode() if isinstance(content, str) else content
    with _writing(path):
        if path.exists() and not path.is_file():
            # A pipe or a device, such as /dev/stdout, has nothing to keep, and must not be replaced.
            path.write_bytes(data)
            return path
        target = path.resolve() if path.is_symlink() else path
        with draft(target.parent) as scratch:
            (scratch / target.name).write_bytes(data)
    return path


@contextmanager
def draft(out: Path, figures_of: str | None = None, hides_others: bool = False) -> Iterator[Path]:
    """Yield a directory to write into. Its files are put into `out` together, unless the block raises an exception.

    Figures are listed under `figures_of`, a fingerprint of their data, which may be empty. With `hides_others`, the
    listed figures that have another fingerprint are set aside.
    """
    with _writing(out), tempfile.TemporaryDirectory(prefix="eraft-") as folder:
        yield (scratch := Path(folder))
        names = sorted(str(path.relative_to(scratch)) for path in scratch.rglob("*") if path.is_file())
        if names:
            _publish(scratch, names, out, figures_of, hides_others)


@contextmanager
def replacing(out: Path, marker: str, others: Iterable[str] = ()) -> Iterator[None]:
    """Be the only long-running writer of `out`, and set its earlier result aside, which must not pass for the new one.

    `marker` is the file that is written last, and `others` are the result's other files and directories.
    """
    with exclusive(out):
        with _writing(out), _locked(out) as staging:
            kept = _set_aside(out, [marker, *others], staging)
        try:
            yield
            with _writing(out), _locked(out) as staging:
                if kept and (kept / marker).exists() and (out / marker).exists() and _agree(kept, out):
                    _link_missing(kept, out)
                    kept.rename(staging / "repeated")
                    with suppress(OSError):
                        kept.parent.rmdir()
                    kept = None
        finally:
            _tell(kept)


@contextmanager
def exclusive(out: Path) -> Iterator[None]:
    """Hold the lock that a run and a sweep hold on their directories."""
    with _writing(out):
        out.mkdir(parents=True, exist_ok=True)
        descriptor = os.open(out, os.O_RDONLY)
    try:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise AnalysisError(
                f"{out} is being written by another process; wait for it, or choose another directory"
            ) from None
        except OSError:
            pass  # Some cluster file systems have no locks.
        yield
    finally:
        os.close(descriptor)


def set_aside(out: Path, names: Sequence[str]) -> None:
    """Move those of the files and directories that exist into a new `.previous/N/`, and say so."""
    if any(os.path.lexists(out / name) for name in names):
        with _writing(out), _locked(out) as staging:
            _tell(_set_aside(out, names, staging))


def pass_on_notes(messages: str, out: Path) -> None:
    """Repeat where a command that ran in the background has kept the earlier results of `out`."""
    for number in re.findall(rf" kept in .*/{re.escape(PREVIOUS)}/(\d+)$", messages, re.MULTILINE):
        print(f"{_NOTE}the earlier results are kept in {out / PREVIOUS / number}", file=sys.stderr)


def _publish(source: Path, names: Sequence[str], out: Path, figures_of: str | None, hides_others: bool) -> None:
    with _locked(out) as staging:
        for number, name in enumerate(names):
            if (out / name).is_dir():
                raise AnalysisError(f"{out / name}: cannot be written: it is a directory")
            shutil.copyfile(source / name, staging / str(number))
        listed = {} if figures_of is None else _listed(out)
        stale = [name for name, data in listed.items() if hides_others and data not in ("", figures_of)]
        # All earlier files leave before the first new one arrives, so that no reader finds a mix.
        if stale or not _agree(source, out):
            _tell(_set_aside(out, [*names, *stale], staging))
        if figures_of is not None:
            listed = {name: data for name, data in listed.items() if name not in stale}
            listed |= dict.fromkeys(names, figures_of)
            (staging / LISTING).write_text(_listing(listed), encoding="utf-8")
            (staging / LISTING).replace(out / LISTING)
        # A report comes last, since it tells that the rest is there.
        for number, name in sorted(enumerate(names), key=lambda pair: pair[1].endswith(".html")):
            (out / name).parent.mkdir(parents=True, exist_ok=True)
            (staging / str(number)).replace(out / name)


def _listed(out: Path) -> dict[str, str]:
    """The fingerprint of each listed figure that exists."""
    listed, data = {}, ""
    for line in (out / LISTING).read_text("utf-8", "replace").splitlines() if (out / LISTING).exists() else []:
        if line.startswith("#"):
            data = line[1:].strip()
        elif "/" not in line and (out / line).is_file():
            listed[line] = data
    return listed


def _listing(listed: dict[str, str]) -> str:
    lines = []
    for data in sorted(set(listed.values())):
        lines += [f"# {data}", *sorted(name for name in listed if listed[name] == data)]
    return "\n".join([*lines, ""])


def _set_aside(out: Path, names: Sequence[str], staging: Path) -> Path | None:
    present = [name for name in dict.fromkeys(names) if os.path.lexists(out / name)]
    if not present:
        return None
    for name in present:
        _link_missing(out / name, staging / "kept" / name)
    (out / PREVIOUS).mkdir(exist_ok=True)
    numbers = [int(name) for name in os.listdir(out / PREVIOUS) if name.isdecimal()]
    kept = (staging / "kept").rename(out / PREVIOUS / str(max(numbers, default=0) + 1))
    for number, name in enumerate(present):
        (out / name).rename(staging / f"old-{number}")
    return kept


def _is_directory(path: Path) -> bool:
    return path.is_dir() and not path.is_symlink()


def _link_missing(source: Path, target: Path) -> None:
    """Give `target` the files of `source` that it lacks: as hard links, or as copies on a file system without them."""
    if _is_directory(source):
        target.mkdir(parents=True, exist_ok=True)
        for entry in source.iterdir():
            _link_missing(entry, target / entry.name)
    elif not os.path.lexists(target):
        target.parent.mkdir(parents=True, exist_ok=True)
        try:
            os.link(source, target, follow_symlinks=False)
        except OSError:
            shutil.copy2(source, target, follow_symlinks=False)


def _agree(source: Path, target: Path) -> bool:
    """Whether every file of `source` that `target` has too has the same bytes there."""
    if not os.path.lexists(target):
        return True
    if _is_directory(source):
        return target.is_dir() and all(_agree(entry, target / entry.name) for entry in source.iterdir())
    # The module remembers its answers by size and modification time.
    filecmp.clear_cache()
    return source.is_file() and target.is_file() and filecmp.cmp(source, target, shallow=False)


def _tell(kept: Path | None) -> None:
    if kept is not None:
        first, *others = sorted(os.listdir(kept))
        subject = f"{first} and {len(others)} more are" if others else f"{first} is"
        print(f"{_NOTE}the earlier {subject} kept in {kept}", file=sys.stderr)


@contextmanager
def _locked(out: Path) -> Iterator[Path]:
    """Wait for other writers, and yield an empty directory on the file system of `out`."""
    directory = out / _DRAFT
    lock, staging = directory / "lock", directory / "scratch"
    out.mkdir(parents=True, exist_ok=True)
    try:
        with _awaited(lock):
            try:
                if _is_directory(staging):
                    shutil.rmtree(staging)
                staging.unlink(missing_ok=True)
                staging.mkdir()
                yield staging
            finally:
                shutil.rmtree(staging, ignore_errors=True)
                lock.unlink(missing_ok=True)
    finally:
        # The next writer may be in it already.
        with suppress(OSError):
            directory.rmdir()


@contextmanager
def _awaited(lock: Path) -> Iterator[None]:
    """The lock is a file that is open for writing, because NFS grants no other."""
    while True:
        with suppress(FileExistsError):
            lock.parent.mkdir()
        try:
            file = lock.open("a")
        except FileNotFoundError:
            continue
        with file:
            # Some cluster file systems have no locks.
            with suppress(OSError):
                fcntl.flock(file, fcntl.LOCK_EX)
            # The writer before this one removes the file when it is done.
            try:
                is_current = os.path.samestat(os.fstat(file.fileno()), lock.stat())
            except FileNotFoundError:
                continue
            if is_current:
                yield
                return


@contextmanager
def _writing(out: Path) -> Iterator[None]:
    try:
        yield
    except BrokenPipeError:
        raise
    except OSError as error:
        raise AnalysisError(f"{out}: cannot be written: {error.strerror}") from error
