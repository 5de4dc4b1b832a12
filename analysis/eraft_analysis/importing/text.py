"""Input files in any encoding, as the UTF-8 files that polars reads."""

from __future__ import annotations

import codecs
import gzip
import hashlib
import io
import shutil
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

from eraft_analysis.errors import AnalysisError, TraceError

_HEAD_BYTES = 1 << 20


@dataclass(frozen=True)
class TextFile:
    """A file as the user named it, and a regular file with its text in UTF-8 and lines that end in LF or CRLF."""

    name: Path
    path: Path
    sha256: str

    @staticmethod
    def open(name: Path, scratch: Path) -> TextFile:
        """Copies go into the new directory `scratch`; raises AnalysisError."""
        scratch.mkdir()
        try:
            path = name.absolute()
            if not path.is_file():
                # A pipe can be read only once.
                with name.open("rb") as source, (path := scratch / "piped").open("wb") as copy:
                    shutil.copyfileobj(source, copy)
            with path.open("rb") as file:
                digest = hashlib.file_digest(file, "sha256").hexdigest()
            return TextFile(name, _as_utf8(name, path, scratch / "text"), digest)
        except (OSError, EOFError, zlib.error) as error:
            raise AnalysisError(f"cannot read {name}: {getattr(error, 'strerror', None) or error}") from error

    @property
    def head(self) -> str:
        """Its first megabyte."""
        with self.path.open(encoding="utf-8", errors="replace", newline="") as file:
            return file.read(_HEAD_BYTES)

    @property
    def open_end(self) -> str:
        """The end of its last line if that has no line break, and else nothing."""
        with self.path.open("rb") as file:
            file.seek(max(self.path.stat().st_size - 256, 0))
            return file.read().decode(errors="replace").rpartition("\n")[2]

    def count_lines(self) -> int:
        """The last one counts even without a line break."""
        with self.path.open("rb") as file:
            return sum(block.count(b"\n") + (not block.endswith(b"\n")) for block in blocks(file))


def blocks(file: io.BufferedIOBase) -> Iterator[bytes]:
    """The rest of a file in large parts, which end with a line."""
    while block := file.read(_HEAD_BYTES):
        yield block + file.readline()


def _as_utf8(name: Path, path: Path, copy: Path) -> Path:
    with path.open("rb") as file:
        is_packed = file.read(2) == b"\x1f\x8b"
    with gzip.open(path) if is_packed else path.open("rb") as file:
        head = file.read(_HEAD_BYTES)
        if head.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0", b"PAR1")):
            raise TraceError(name, "found a workbook, an archive or a Parquet file, expected text: save it as CSV")
        encoding = _encoding(head)
        is_usual = encoding == "utf-8" and not is_packed and (b"\n" in head or b"\r" not in head)
        file.seek(0)
        if not (is_usual and all(map(_is_plain, blocks(file)))):
            file.seek(0)
            _convert(name, io.TextIOWrapper(file, encoding), copy)
            return copy
    return path


def _is_plain(block: bytes) -> bool:
    """Whether it is ASCII, and no line ends in CR alone."""
    return block.isascii() and (b"\r" not in block or block.count(b"\r") == block.count(b"\r\n"))


def _convert(name: Path, text: TextIO, copy: Path) -> None:
    line = 1
    try:
        with text, copy.open("w", encoding="utf-8") as output:
            while block := text.read(_HEAD_BYTES):
                line += block.count("\n")
                output.write(block)
    except UnicodeError as error:
        reason = f"is neither UTF-8 nor UTF-16 after line {line}, and other encodings are ambiguous: save it as UTF-8"
        raise TraceError(name, reason) from error


def _encoding(head: bytes) -> str:
    if head.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return "utf-32"
    if head.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return "utf-16"
    if b"\0" in head[:2]:
        return "utf-16-be" if head[0] == 0 else "utf-16-le"
    return "utf-8-sig" if head.startswith(codecs.BOM_UTF8) else "utf-8"
