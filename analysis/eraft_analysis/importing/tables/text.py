"""Input files in any encoding of Unicode, as the UTF-8 files that polars reads."""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import shutil
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from eraft_analysis.errors import AnalysisError, TraceError

_HEAD_BYTES = 1 << 20


@dataclass(frozen=True)
class TextFile:
    """A file as the user named it, and a copy of its text in UTF-8, with lines that end in LF."""

    name: Path
    path: Path
    sha256: str

    @staticmethod
    def open(name: Path, scratch: Path, content: Path | None = None) -> TextFile:
        """Copies go into the new directory `scratch`. `content` is read in place of `name`. Raises AnalysisError."""
        scratch.mkdir()
        # polars would expand a leading `~`.
        scratch = scratch.absolute()
        try:
            path = content or name
            if not path.is_file():
                # A pipe can be read only once.
                with name.open("rb") as source, (path := scratch / "piped").open("wb") as copy:
                    shutil.copyfileobj(source, copy)
            with path.open("rb") as file:
                digest = hashlib.file_digest(file, "sha256").hexdigest()
            _decode(path, scratch / "text")
        except UnicodeDecodeError as error:
            near = error.object[max(error.start - 20, 0) : error.end + 20]
            reason = f"is neither UTF-8 nor UTF-16 at {near!r}, expected text: save it as CSV in UTF-8"
            raise TraceError(name, reason) from error
        except (OSError, EOFError, zlib.error) as error:
            raise AnalysisError(f"cannot read {name}: {getattr(error, 'strerror', None) or error}") from error
        return TextFile(name, scratch / "text", digest)

    @property
    def head(self) -> str:
        """Its first megabyte."""
        with self.path.open(encoding="utf-8") as file:
            return file.read(_HEAD_BYTES)

    @property
    def open_end(self) -> bool:
        """Whether its last line has no line break."""
        with self.path.open("rb") as file:
            file.seek(max(self.path.stat().st_size - 1, 0))
            return file.read() != b"\n"

    def count_lines(self) -> int:
        """The last one counts even without a line break."""
        with self.path.open("rb") as file:
            return sum(block.count(b"\n") + (not block.endswith(b"\n")) for block in blocks(file))


def blocks(file: io.BufferedIOBase) -> Iterator[bytes]:
    """The rest of a file in large parts, which end with a line."""
    while block := file.read(_HEAD_BYTES):
        yield block + file.readline()


def _decode(path: Path, copy: Path) -> None:
    with path.open("rb") as file:
        is_packed = file.read(2) == b"\x1f\x8b"
    with gzip.open(path) if is_packed else path.open("rb") as file:
        # JSON's rule holds for any text that starts with a byte order mark or in ASCII.
        encoding = json.detect_encoding(file.read(4))
        file.seek(0)
        with io.TextIOWrapper(file, encoding) as text, copy.open("w", encoding="utf-8", newline="") as output:
            shutil.copyfileobj(text, output)
