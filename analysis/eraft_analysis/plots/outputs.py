"""The record of what `plot` wrote into a directory, by which it removes figures of other data and nothing else."""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Sequence
from pathlib import Path

#: A line with `#` and the fingerprint, then a line for each file. `eraft run` reads it when it replaces a run.
RECORD = ".eraft-plot"


def fingerprint(directories: Sequence[Path], selection: str) -> str:
    """A hash of these runs and sweeps, whose manifests have the checksums of their traces, and of what is selected."""
    digest = hashlib.sha256(selection.encode())
    for directory in directories:
        for path in sorted([*directory.glob("manifest.json"), *directory.glob("*/manifest.json")]):
            digest.update(path.read_bytes())
        # An edit changes no manifest.
        for path in sorted([*directory.glob("latency.csv"), *directory.glob("*/latency.csv")]):
            with path.open("rb") as file:
                digest.update(hashlib.file_digest(file, "sha1").digest())
    return digest.hexdigest()


def publish(out: Path, source: str, drawn: Sequence[Path]) -> None:
    """Copy files into `out` and record them, and remove earlier ones if they are of another `source`."""
    out.mkdir(parents=True, exist_ok=True)
    record = out / RECORD
    first, *earlier = (record.read_text("utf-8", "replace").splitlines() if record.exists() else []) or [""]
    names = [path.name for path in drawn]
    earlier = [name for name in earlier if name not in names and Path(name).name == name and (out / name).is_file()]
    if first != f"# {source}":
        for name in earlier:
            (out / name).unlink()
        earlier = []
    record.write_text("".join(f"{line}\n" for line in (f"# {source}", *earlier, *names)), encoding="utf-8")
    for path in drawn:
        shutil.copyfile(path, out / path.name)
