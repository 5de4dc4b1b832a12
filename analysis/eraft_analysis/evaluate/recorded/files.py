"""Reads one trace file through `eraft import`, and recovers what the conversion drops: its clock and its zone."""

from __future__ import annotations

import codecs
import csv
import re
import tempfile
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs.command import convert
from eraft_analysis.importing.inputs.options import Options
from eraft_analysis.program.inputs import HEADERS

Steps = list[tuple[float, float]]

#: The clock of series whose times are Unix seconds.
DATED = "UTC"
_KINDS = {header: kind for kind, header in HEADERS.items()}
_HISTORY = "timestamp,zone,instance,product,usd_per_hour"
#: AWS's us-east-1a and Google's us-central1-a; the group is the region.
_ZONE = re.compile(r"([a-z]+(?:-[a-z]+)+-?\d+)-?[a-z](?![a-z])")
_TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)?")


@dataclass(frozen=True, eq=False)
class Series:
    """A load, or the instance counts or prices of one pool."""

    kind: str
    files: Sequence[str]
    steps: Steps
    end: float
    #: Equal times are simultaneous only in series with the same clock.
    clock: str
    #: Empty if the file does not say.
    zone: str = ""
    instance: str = ""
    #: Whether its counts are the instances that could be launched, rather than the survivors of a fleet.
    is_probe: bool = False

    @property
    def start(self) -> float:
        """The time of its first step."""
        return self.steps[0][0]

    @property
    def region(self) -> str:
        """That of its zone."""
        return match[1] if (match := _ZONE.match(self.zone)) else self.zone


@dataclass(frozen=True)
class TraceFile:
    """At least one series, and what was assumed or left out."""

    series: Sequence[Series]
    remarks: Sequence[str]
    #: The checksums of the files from which `eraft import` made it.
    made_of: Sequence[str]


def read_file(path: Path, name: str) -> TraceFile:
    """All series of a file. `name` is its path within the directory of traces."""
    text = _text(path)
    lines = [line.strip() for line in text.splitlines() if line.strip(" \t,;") and line[0] != "#"]
    if not lines:
        raise AnalysisError("it is empty")
    converted, remarks = _convert(path, lines)
    header, *rows = csv.reader(line for line in converted.splitlines() if not line.startswith("#"))
    made_of = re.findall(r"(?m)^# made of: .*, sha256 (\w+)", text)
    if ",".join(header) == _HISTORY:
        # The import omits unchanged prices, so only this comment tells how long the last ones held.
        ends = re.findall(rf"(?m)^# period: \S+ to ({_TIMESTAMP.pattern})", f"{text}\n{converted}")
        return TraceFile(_history(name, rows, max(map(_unix, ends)), remarks), remarks, made_of)
    if (kind := _KINDS.get(",".join(header))) is None:
        raise AnalysisError("found latencies, expected load, instance counts or prices")
    zone = match[0] if (match := _ZONE.match(path.name)) else ""
    clock, origin = (name, 0.0) if kind == "load" else _clock(name, "\n".join(lines), zone)
    if '"gap_seconds"' in text and '"prices"' in text:
        remarks.append("its `prices` are left out, since they name no instance type")
    steps = [(origin + float(at), float(value)) for at, value in rows]
    # SkyPilot's layout is availability/16-node/aws-08-27-2023/FILE.
    is_probe = "availability" in path.resolve().parts[-4:-1]
    return TraceFile([Series(kind, [name], steps, steps[-1][0], clock, zone, is_probe=is_probe)], remarks, made_of)


def _text(path: Path) -> str:
    if not path.is_file():
        raise AnalysisError("it is not a regular file")
    if path.suffix.lower() in (".md", ".py", ".sh", ".pdf", ".png"):
        raise AnalysisError("it is not a data file")
    try:
        content = path.read_bytes()
    except OSError as error:
        raise AnalysisError(f"cannot open it: {error.strerror}") from error
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_wide else "utf-8-sig", errors="replace")


def _convert(path: Path, lines: Sequence[str]) -> tuple[str, list[str]]:
    """The output of `eraft import`, and remarks. One published format of loads does not say what it holds."""
    options, remarks = Options(), []
    with tempfile.TemporaryDirectory() as folder:
        source, out = path.absolute(), Path(folder, f"{path.stem}-imported.csv")
        if sorted(re.findall(r"\w+", lines[0].lower())) == ["timestamp", "value"]:
            source, options = Path(folder, path.name), Options(gaps="hold")
            remarks = ["`value` read as requests, whose rate holds through gaps"]
            source.write_text("\n".join([lines[0].lower().replace("value", "requests"), *lines[1:], ""]), "utf-8")
        try:
            convert([source], out, options, lambda warning: remarks.append(warning.replace(str(source), path.name)))
        except AnalysisError as error:
            # The commands below the first line name temporary files.
            reason = str(error).splitlines()[0].removeprefix(f"{source}: ").replace(str(source), path.name)
            raise AnalysisError(reason.replace("expected --", "expected a conversion by eraft import --")) from None
        return out.read_text(encoding="utf-8"), remarks


def _clock(name: str, text: str, zone: str) -> tuple[str, float]:
    """A market trace's clock and its first time. Without evidence of a shared clock, it has its own."""
    folder = Path(name).parent
    if gap := re.search(r'"gap_seconds"\s*:\s*(\d+)', text):
        return f"{folder} every {gap[1]} s", 0
    if re.search(r"(?i)\b(at_s|time_s|seconds)\b", text):
        return str(folder) if zone else name, 0
    # The rows follow any title, which may have a date of its own.
    header = re.search(r"(?im)^.*\b(timestamp|time|date|datetime)(_utc)?\b\D*?$", text)
    times = _TIMESTAMP.findall(text, header.end()) if header else []
    return (DATED, min(map(_unix, times))) if len(times) > 1 else (name, 0)


def _history(name: str, rows: Sequence[Sequence[str]], end: float, remarks: list[str]) -> list[Series]:
    """The pools of a price history. Other products include a licence fee, and get a remark."""
    pools: dict[tuple[str, str], Steps] = defaultdict(list)
    others = set()
    for at, zone, instance, product, price in rows:
        if product.removesuffix(" (Amazon VPC)") in ("Linux/UNIX", "Linux", ""):
            pools[zone, instance].append((_unix(at), float(price)))
        else:
            others.add(product)
    if not pools:
        raise AnalysisError(f"found prices of {', '.join(sorted(others))}, expected Linux/UNIX")
    if others:
        remarks.append(f"products other than Linux/UNIX are left out ({', '.join(sorted(others))})")
    return [Series("prices", [name], steps, end, DATED, *pool) for pool, steps in sorted(pools.items())]


def _unix(timestamp: str) -> float:
    try:
        time = datetime.fromisoformat(timestamp)
    except ValueError as error:
        raise AnalysisError(f"found {timestamp}, expected a valid time") from error
    return time.replace(tzinfo=time.tzinfo or UTC).timestamp()
