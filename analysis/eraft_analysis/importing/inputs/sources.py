"""The files to convert, which may be packed, and larger than memory."""

from __future__ import annotations

import bz2
import gzip
import hashlib
import json
import lzma
import re
import shutil
import tarfile
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing.tables.text import TextFile

_CHUNK = 4 << 20
_LARGEST_TEXT = 256 << 20
_PACKERS: dict[bytes, Callable[..., Any]] = {b"\x1f\x8b": gzip.open, b"BZh9": bz2.open, b"\xfd7zXZ": lzma.open}
#: Files that were joined keep their byte order marks.
_BETWEEN_DOCUMENTS = re.compile(r"[\s\ufeff]*")


@dataclass(frozen=True)
class Source:
    """A file under the name that the user knows."""

    name: Path
    path: Path
    #: Of the file as it was published.
    sha256: str
    scratch: Path

    @staticmethod
    def open(path: Path, name: Path, scratch: Path) -> Source:
        """Copies go into the new directory `scratch`."""
        scratch.mkdir()
        with _reading(name):
            if not path.is_file():
                # A pipe can be read only once.
                with path.open("rb") as pipe, (path := scratch / "piped").open("wb") as copy:
                    shutil.copyfileobj(pipe, copy)
            with path.open("rb") as file:
                return Source(name, path, hashlib.file_digest(file, "sha256").hexdigest(), scratch)

    def chunks(self) -> Iterator[bytes]:
        """The unpacked content. That of an archive is its files, one after another."""
        with _reading(self.name):
            with self.path.open("rb") as file:
                magic = file.read(8)
            unpack = next((unpack for mark, unpack in _PACKERS.items() if magic.startswith(mark)), open)
            with unpack(self.path, "rb") as file:
                start = file.read(262)
                file.seek(0)
                if not (start.endswith(b"ustar") and 0 in start):
                    yield from iter(lambda: file.read(_CHUNK), b"")
                    return
                with tarfile.open(fileobj=file, mode="r|") as archive:
                    for member in filter(None, map(archive.extractfile, filter(tarfile.TarInfo.isfile, archive))):
                        while chunk := member.read(_CHUNK):
                            yield chunk

    @cached_property
    def head(self) -> bytes:
        """The start of the unpacked content."""
        return next(self.chunks(), b"")[: 1 << 14]

    @cached_property
    def file(self) -> TextFile:
        """The content as text."""
        with _reading(self.name), (unpacked := self.scratch / "unpacked").open("wb") as copy:
            for chunk in self.chunks():
                copy.write(chunk)
                if copy.tell() > _LARGEST_TEXT:
                    reason = "found more than 256 MiB, expected a smaller table or JSON file; only logs can be larger"
                    raise TraceError(self.name, reason)
        return TextFile.open(self.name, self.scratch / "decoded", unpacked)

    def text(self) -> str:
        """All of the text."""
        return self.file.path.read_text(encoding="utf-8")

    @cached_property
    def keys(self) -> set[str]:
        """The keys in the first megabyte if it is JSON, and otherwise none."""
        head = self.file.head
        return set(re.findall(r'"(\w+)"\s*:', head)) if re.match(r"\s*[\[{]", head) else set()

    @contextmanager
    def objects(self, expected: str) -> Iterator[Iterator[dict[str, Any]]]:
        """The JSON objects, which may follow each other or be in lists; `expected` names their format."""
        try:
            yield _objects(self.text())
        except json.JSONDecodeError as error:
            raise TraceError(self.name, f"does not read as JSON: {error.msg}", line=error.lineno) from None
        except KeyError as error:
            raise TraceError(self.name, f"found an object without {error.args[0]}, expected {expected}") from None
        except ValueError as error:
            raise TraceError(self.name, str(error)) from None
        except (TypeError, AttributeError, RecursionError):
            raise TraceError(self.name, f"found JSON of another structure, expected {expected}") from None


def _objects(text: str) -> Iterator[dict[str, Any]]:
    end = 0
    while (between := _BETWEEN_DOCUMENTS.match(text, end)) and between.end() < len(text):
        document, end = json.JSONDecoder().raw_decode(text, between.end())
        yield from flattened(document)


def flattened(value: Any) -> Iterator[dict[str, Any]]:
    """A JSON object, or those in nested lists."""
    if isinstance(value, list):
        for element in value:
            yield from flattened(element)
    else:
        yield value


@contextmanager
def _reading(name: Path) -> Iterator[None]:
    try:
        yield
    except (EOFError, zlib.error, lzma.LZMAError, tarfile.TarError) as error:
        raise TraceError(name, f"found truncated or damaged data ({error}), expected a complete file") from error
    except OSError as error:
        raise AnalysisError(f"cannot read {name}: {(error.strerror or str(error)).lower()}") from error
