"""Keeps the specs of runs, which contain their future faults, away from a user's policy while it runs.

That stops a policy, or an optimiser that writes one, from finding them among its files. It is no sandbox.
"""

from __future__ import annotations

import errno
import hashlib
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from eraft_analysis import result_folder

#: Starts the name of a directory that is being copied or removed.
_PARTIAL = ".eraft-partial-"


@contextmanager
def elsewhere(out: Path, parent: Path) -> Iterator[Path]:
    """Move the sweeps and specs in `out` to a directory below `parent`, yield that, and move all its content back."""
    bring_back(out, parent)
    hidden = _place(out, parent)
    hidden.mkdir(parents=True)
    sweeps = [path.parent for path in out.glob("[!.]*/plan.json")]
    specs = [path.parent for path in (*out.glob("[!.]*.inputs/sweep.yaml"), *out.glob("scenarios/suite.toml"))]
    try:
        for path in (*sweeps, *specs):
            _move(path, hidden)
        yield hidden
    finally:
        bring_back(out, parent)


def bring_back(out: Path, parent: Path) -> None:
    """Return what is hidden to `out`, also after an evaluation that was killed."""
    hidden = _place(out, parent)
    for partial in (*hidden.glob(f"{_PARTIAL}*"), *out.glob(f"{_PARTIAL}*")):
        shutil.rmtree(partial)
    if hidden.exists():
        for path in list(hidden.iterdir()):
            result_folder.set_aside(out, [path.name])
            _move(path, out)
        hidden.rmdir()


def _place(out: Path, parent: Path) -> Path:
    return parent / hashlib.sha256(bytes(out.resolve())).hexdigest()[:16]


def _move(path: Path, directory: Path) -> None:
    """A directory has its name only while it is whole, also on its way to another file system."""
    try:
        path.rename(directory / path.name)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        shutil.copytree(path, directory / f"{_PARTIAL}{path.name}", symlinks=True).rename(directory / path.name)
        shutil.rmtree(path.rename(path.with_name(f"{_PARTIAL}{path.name}")))
