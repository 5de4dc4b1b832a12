"""The remarks of a run, and those of many runs told once for each code. Nothing decides by a remark's text."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, Self, TypeVar

#: Most serious first.
SEVERITIES = ERROR, WARNING, INFO = ("error", "warning", "info")

#: Between the texts in a cell of a table.
_SEPARATOR = "; "
#: A study tells at most this many texts without a code, each of which may have numbers of its own.
_MOST_TEXTS = 10


class Code(StrEnum):
    """The codes that Python gives or decides by. docs/reference/remarks.md lists all."""

    #: Of every remark before format 6.
    UNCLASSIFIED = "unclassified"
    INCOMPLETE = "incomplete"
    DATA_LOST = "data-lost"
    POLICY_FAILED = "policy-failed"
    IMPORT_CAVEAT = "import-caveat"
    PERCENTILES_OF_WINDOWS = "percentiles-of-windows"
    OPERATIONS_EDITED = "operations-edited"
    HOST_STALLED = "host-stalled"
    HOST_CONTENDED = "host-contended"
    ADAPTER_BEHIND = "adapter-behind"
    RETRIES_LIMITED = "retries-limited"
    HARNESS_BLOCKED = "harness-blocked"
    HARNESS_LATE = "harness-late"


class RunRemark(str):
    """The text of one run's remark, with its `code`, its `severity` and its `fields`."""

    code: str
    severity: str
    fields: Mapping[str, Any]

    def __new__(
        cls, text: str, code: str = Code.UNCLASSIFIED, severity: str = WARNING, fields: Mapping[str, Any] | None = None
    ) -> Self:
        """Without a code it is unclassified, and its only field is the text."""
        remark = super().__new__(cls, text)
        remark.code, remark.severity = str(code), severity
        remark.fields = fields or ({"text": str(text)} if code == Code.UNCLASSIFIED else {})
        return remark

    @property
    def kind(self) -> str:
        """What its repetitions in other runs have in common: the code, or without one the whole text."""
        return str(self) if self.code == Code.UNCLASSIFIED else self.code

    @property
    def labelled(self) -> str:
        """As `eraft run` prints it."""
        return self + _label(self.severity, self.code)

    def as_json(self) -> dict[str, Any]:
        """An item of a manifest's `typed_remarks`."""
        return {"code": self.code, "severity": self.severity, "fields": dict(self.fields), "text": str(self)}


@dataclass(frozen=True)
class Remark:
    """A remark that several runs may have. Its text and its fields are those of the first."""

    text: str
    runs: tuple[str, ...]
    code: str = Code.UNCLASSIFIED.value
    severity: str = WARNING
    fields: Mapping[str, Any] = field(default_factory=dict, hash=False)

    def __str__(self) -> str:
        """The remark with the runs that have it."""
        others = len(self.runs) - 1
        more = f", and similarly {others} more run{'s' * (others > 1)}" if others else ""
        return f"{self.text} ({self.runs[0]}{more}){_label(self.severity, self.code)}"


_Either = TypeVar("_Either", RunRemark, Remark)


def _label(severity: str, code: str) -> str:
    return "" if code == Code.UNCLASSIFIED else f" [{severity}, {code}]"


def by_severity(remarks: Iterable[_Either]) -> list[_Either]:
    """Most serious first, and otherwise in the same order."""
    return sorted(remarks, key=lambda remark: {ERROR: 0, INFO: 2}.get(remark.severity, 1))


def notable(remarks: Iterable[_Either]) -> list[_Either]:
    """Those that need the reader's attention."""
    return [remark for remark in remarks if remark.severity != INFO]


def grouped(remarks: Iterable[tuple[str, str]]) -> list[Remark]:
    """Group pairs of a run's name and one of its remarks by code. A run's second remark of a code starts a group."""
    kinds: dict[tuple[str, int], tuple[RunRemark, list[str]]] = {}
    seen: Counter[tuple[str, str]] = Counter()
    for run, text in remarks:
        remark = text if isinstance(text, RunRemark) else RunRemark(text)
        seen[run, remark.kind] += 1
        kinds.setdefault((remark.kind, seen[run, remark.kind]), (remark, []))[1].append(run)
    found = by_severity(
        Remark(str(one), tuple(runs), one.code, one.severity, one.fields) for one, runs in kinds.values()
    )
    if len(rest := [one for one in found if one.code == Code.UNCLASSIFIED][_MOST_TEXTS:]) < 2:
        return found
    runs = tuple(dict.fromkeys(run for one in rest for run in one.runs))
    others, merged = Remark(f"{len(rest)} other remarks without a code", runs), set(rest)
    return by_severity([*(one for one in found if one not in merged), others])


def from_manifest(content: Mapping[str, Any]) -> tuple[RunRemark, ...]:
    """The remarks in the JSON of a manifest of any format, most serious first."""
    typed, texts = content.get("typed_remarks"), content.get("remarks")
    if isinstance(typed, list) and all(map(_is_typed, typed)):
        return tuple(by_severity(RunRemark(one["text"], one["code"], one["severity"], one["fields"]) for one in typed))
    return tuple(RunRemark(str(text)) for text in texts) if isinstance(texts, list) else ()


def _is_typed(item: object) -> bool:
    types = {"text": str, "code": str, "severity": str, "fields": dict}
    return isinstance(item, dict) and all(isinstance(item.get(name), kind) for name, kind in types.items())


def as_cells(remarks: Sequence[RunRemark]) -> dict[str, str]:
    """The columns `remarks` and `remark_codes`, as `sweep.csv` has them."""
    texts = _SEPARATOR.join(remark.replace(_SEPARATOR, " - ") for remark in remarks)
    return {"remarks": texts, "remark_codes": " ".join(remark.code for remark in remarks)}


def from_cells(cells: Mapping[str, str]) -> list[RunRemark]:
    """The remarks in such columns, which have no severities and no fields. Older tables have no codes either."""
    texts, codes = cells["remarks"].split(_SEPARATOR), cells.get("remark_codes", "").split()
    if len(codes) == len(texts):
        return [RunRemark(text, code) for text, code in zip(texts, codes, strict=True)]
    return [RunRemark(text) for text in texts if text]
