"""The long traces of resolved specs, which eraft stores as `inputs/KIND-CHECKSUM.csv` next to a spec."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

#: The columns of each kind, as in `eraft import`'s files.
HEADERS = {"load": "time_s,rate_per_s", "revocations": "at_s,count", "prices": "at_s,usd_per_hour"}


@dataclass(frozen=True)
class InputFile:
    """Stands in a spec in place of a list of steps."""

    #: Relative to the spec. It contains the checksum, so it identifies the text.
    path: str
    text: str = field(repr=False)

    @staticmethod
    def of(kind: str, steps: Iterable[tuple[float, object]]) -> InputFile:
        """The file of steps of a time in seconds and a formatted value."""
        text = HEADERS[kind] + "\n" + "".join(f"{at:.3f},{value}\n" for at, value in steps)
        return InputFile(f"inputs/{kind}-{hashlib.sha256(text.encode()).hexdigest()[:16]}.csv", text)

    @cached_property
    def steps(self) -> list[tuple[float, float]]:
        """Each row's time in seconds and value."""
        rows = (line.split(",") for line in self.text.splitlines()[1:])
        return [(float(at), float(value)) for at, value in rows]


def with_inputs(spec: Mapping[str, Any], directory: Path) -> dict[str, Any]:
    """The spec with the input files below a directory in place of their paths."""
    texts = {f"inputs/{path.name}": path.read_text(encoding="utf-8") for path in directory.glob("inputs/*.csv")}
    return with_texts(spec, texts)


def with_texts(spec: Mapping[str, Any], texts: Mapping[str, str]) -> dict[str, Any]:
    """The spec with these input files in place of their paths."""
    files = {path: InputFile(path, text) for path, text in texts.items()}

    def replaced(value: Any) -> Any:
        if isinstance(value, Mapping):
            return {key: replaced(member) for key, member in value.items()}
        if isinstance(value, list):
            return [replaced(item) for item in value]
        return files.get(value, value)

    return dict(replaced(spec))


def write_spec(spec: Mapping[str, Any], path: Path) -> None:
    """Write a spec, and its input files next to it."""
    path.write_text(json.dumps(write_inputs(spec, path.parent), ensure_ascii=False), encoding="utf-8")


def write_inputs(spec: Mapping[str, Any], directory: Path) -> dict[str, Any]:
    """Write a spec's input files below a directory; returns the spec with their paths."""
    texts = {}

    def name(file: InputFile) -> str:
        texts[file.path] = file.text
        return file.path

    plain = json.loads(json.dumps(spec, default=name))
    for relative, text in texts.items():
        (directory / relative).parent.mkdir(exist_ok=True)
        (directory / relative).write_text(text, encoding="utf-8")
    return plain
