"""What `manifest.json` says of a run, as far as figures need it."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml

from eraft_analysis.errors import TraceError
from eraft_analysis.traces.remarks import RunRemark, by_severity, from_manifest

_SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0, "min": 60.0, "h": 3600.0, "d": 86400.0}

#: libyaml's if it is installed: specs of formats 1 to 3 may inline megabytes of traces.
YAML_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

#: The verdict on a run whose links were not what it says: its numbers stand for nothing.
INVALID = "invalid"

#: Why a run that `is_cut_off` has no results.
CUT_OFF = "it is incomplete, since it was killed or is still running, so its traces lack rows and give no results"

#: The world of a run that another tool recorded.
IMPORTED = "imported"


@dataclass(frozen=True)
class Digest:
    """A trace file as it was written."""

    rows: int
    size: int
    crc32: str


@dataclass(frozen=True)
class Manifest:
    """The parts of a manifest that are shown or that bound an axis; what it does not say is None."""

    name: str
    world: str | None = None
    seed: int | None = None
    duration_s: float | None = None
    warmup_s: float = 0.0
    slo_ms: Mapping[str, float] = field(default_factory=dict)
    #: Never `pass` if the run is incomplete.
    verdict: str | None = None
    complete: bool = True
    #: The spec as it was run; empty when the manifest has none that can be read.
    spec: Mapping[str, Any] = field(default_factory=dict)
    #: The format of the run directory; None when the manifest does not say.
    format: int | None = None
    #: When the load ended by the run's clock.
    load_end_s: float | None = None
    #: Most serious first.
    remarks: tuple[RunRemark, ...] = ()
    #: The table that ended the run, as it was recorded; None if the run has none.
    summary: Mapping[str, Any] | None = None
    #: By the name of the file.
    files: Mapping[str, Digest] = field(default_factory=dict)
    #: The length of a window in seconds.
    window_s: float = 1.0
    #: When its figures start by the run's clock.
    start_s: float = 0.0
    #: The system that an adapter ran, such as `etcd 3.4.23`; None for eraft's nodes.
    implementation: str | None = None
    #: Whether it never closed its traces, which an interrupted run does. Each then lacks its buffered rows, so that an
    #: empty `outages.csv` does not mean that there was no outage.
    is_cut_off: bool = False
    #: Whether elections that are won at time zero were held before the run.
    has_lead_in: bool = True

    @property
    def is_imported(self) -> bool:
        """Whether another tool recorded its operations."""
        return self.world == IMPORTED

    @property
    def label(self) -> str:
        """How the run is named in a figure, such as `quickstart, simulated, seed 1`."""
        parts = [self.name]
        if self.implementation is not None:
            parts.append(self.implementation)
        if self.world is not None:
            parts.append(self.world)
        if self.seed is not None:
            parts.append(f"seed {self.seed}")
        if not self.complete:
            parts.append("incomplete")
        if self.verdict == INVALID:
            parts.append(INVALID)
        return ", ".join(parts)

    def remarks_with(self, *codes: str) -> list[RunRemark]:
        """Its remarks that have one of these codes."""
        return [remark for remark in self.remarks if remark.code in codes]

    def remarked(self, remark: RunRemark) -> Manifest:
        """A copy that has this remark too."""
        return replace(self, remarks=tuple(by_severity(dict.fromkeys((*self.remarks, remark)))))


def verdict_of(recorded: str, is_complete: bool) -> str:
    """An incomplete run never passes, although formats 1 to 5 may say so."""
    return "unknown" if recorded == "pass" and not is_complete else recorded


def read_manifest(path: Path) -> Manifest | None:
    """Read a manifest; None when the run directory has none. Raises TraceError when it is not a JSON object."""
    try:
        text = path.read_text(encoding="utf-8")
    except FileNotFoundError:
        return None
    except OSError as error:
        raise TraceError(path, f"cannot be read: {error.strerror}") from error
    except UnicodeDecodeError as error:
        raise TraceError(path, "is not UTF-8") from error
    try:
        content = json.loads(text)
    except json.JSONDecodeError as error:
        raise TraceError(path, f"is not JSON: {error.msg} (character {error.colno})", line=error.lineno) from error
    if not isinstance(content, dict):
        raise TraceError(path, "is not a JSON object", line=1)
    return _manifest(content, fallback=path.resolve().parent.name)


def seconds(value: Any) -> float | None:
    """Read a duration: a number of seconds, or a number with a unit such as `150ms`; None when it is neither."""
    if isinstance(value, bool):
        return None
    if isinstance(value, int | float):
        return float(value)
    if isinstance(value, str):
        match = re.fullmatch(r"\s*([0-9.]+(?:e[+-]?[0-9]+)?)\s*([a-z]*)\s*", value)
        if match and match[2] in ("", *_SECONDS):
            return float(match[1]) * _SECONDS.get(match[2], 1.0)
    return None


def _spec(value: Any) -> Mapping[str, Any]:
    """Read the spec, which a manifest holds as the YAML text that was run; empty when it cannot be read."""
    if isinstance(value, str):
        try:
            value = yaml.load(value, YAML_LOADER)
        except (yaml.YAMLError, ValueError):
            # A word that looks like a date and is none raises ValueError.
            return {}
    return value if isinstance(value, dict) else {}


def _manifest(content: Mapping[str, Any], fallback: str) -> Manifest:
    spec = _spec(content.get("spec"))

    def first(*names: str) -> Any:
        """Take the first of several names that the manifest or its spec gives."""
        for name in names:
            for source in (content, spec):
                if source.get(name) is not None:
                    return source[name]
        return None

    seed = first("seed")
    slo = first("slo")
    limits = {key: seconds(limit) for key, limit in slo.items()} if isinstance(slo, dict) else {}
    verdict, is_complete = content.get("verdict"), content.get("complete") is not False
    if verdict is not None:
        verdict = verdict_of(verdict if isinstance(verdict, str) else json.dumps(verdict), is_complete)
    world = first("world")
    summary = content.get("summary")
    record, files = spec.get("record"), content.get("files")
    return Manifest(
        implementation=content.get("implementation"),
        name=str(first("name") or fallback),
        world=None if world is None else str(world),
        seed=seed if isinstance(seed, int) else None,
        duration_s=seconds(first("duration_s", "duration")),
        warmup_s=seconds(first("warmup_s", "warmup")) or 0.0,
        slo_ms={key: limit * 1000 for key, limit in limits.items() if limit is not None},
        verdict=verdict,
        complete=is_complete,
        is_cut_off=not (is_complete or summary or files),
        spec=spec,
        format=content["format"] if isinstance(content.get("format"), int) else None,
        load_end_s=seconds(content.get("load_end_s")),
        remarks=from_manifest(content),
        summary=summary if isinstance(summary, dict) else None,
        files={
            file["name"]: Digest(file["rows"], file["bytes"], file["crc32"])
            for file in (files if isinstance(files, list) else [])
            if isinstance(file, dict) and {"name", "rows", "bytes", "crc32"} <= file.keys()
        },
        window_s=(seconds(record.get("windows")) if isinstance(record, Mapping) else None) or 1.0,
        start_s=seconds(content.get("start_s")) or 0.0,
    )
