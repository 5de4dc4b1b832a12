"""`convert`: writes the trace of `eraft import`, or that of a file which a spec names."""

from __future__ import annotations

import argparse
import csv
import hashlib
import io
import os
import shlex
import sys
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing.inputs import counts, kinds, latencies, round_trips
from eraft_analysis.importing.inputs.loads import reading as loads
from eraft_analysis.importing.inputs.options import OF_LOADS, Options, add_arguments
from eraft_analysis.importing.inputs.prices import reading as prices
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.inputs.trace import Request, Trace
from eraft_analysis.importing.options import argument
from eraft_analysis.importing.tables.ambiguity import answered_by

#: How to read each kind, and the key of a spec that takes it.
_KINDS = {
    "prices": (prices.read, "spot: {price: {model: recorded, file: %s}}"),
    "revocations": (counts.read, "spot: {revocation: {model: trace, replays: availability, file: %s}}"),
    "load": (loads.read, "workload: [{trace: %s}]"),
    "latencies": (latencies.read, "links: {matrix: %s}"),
    "round-trips": (round_trips.read, "links: {overrides: [{from: SITE, to: SITE, round_trips: %s}]}"),
}


def main(arguments: Sequence[str]) -> int:
    """Run the command; returns the exit code."""
    parser = argparse.ArgumentParser(prog="eraft_analysis convert", allow_abbrev=False)
    parser.add_argument("files", type=Path, nargs="+")
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument("--in-spec", type=Path, action="append", help="for each file, the name by which a spec has it")
    add_arguments(parser)
    given = vars(parser.parse_args(arguments))
    paths, out, names = (given.pop(name) for name in ("files", "out", "in_spec"))
    try:
        print(convert(paths, out, Options(**given), _warn, names))
    except AnalysisError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


def convert(
    paths: Sequence[Path], out: Path, options: Options, warn: Callable[[str], None], names: Sequence[Path] | None = None
) -> str:
    """Write the trace; returns what to tell the user. `names` are those by which a spec has the files, if one does."""
    if out.suffix != ".csv":
        raise AnalysisError(f"--out: found {out}, expected a name that ends in .csv, or --kind operations")
    files = [f"./{path}" if str(path).startswith("-") else str(path) for path in names or paths]
    target = f"{names[0].with_suffix('')}-imported.csv" if names else str(out)
    command = ["eraft", "import", *files, *argument("--out", target), *options.arguments()]
    with (
        answered_by(lambda choice: shlex.join(command + argument(choice.option, choice.value))),
        tempfile.TemporaryDirectory(prefix="eraft-import-") as scratch,
    ):
        sources = [
            Source.open(path, name, Path(scratch, str(number)))
            for number, (path, name) in enumerate(zip(paths, names or paths, strict=True))
        ]
        kind = options.kind or kinds.detect(sources, options)
        _check(kind, len(sources), options)
        read, use = _KINDS[kind]
        trace = read(Request(sources, replace(options, kind=kind), warn, is_for_spec=bool(names)))
    text = _text(trace, kind, sources, options).encode()
    _write_new(out, text)
    written = f"{out}: {len(trace.rows)} rows of {kind}, {len(text)} bytes"
    return "\n".join([written, *trace.notes, f"in a spec: {use % out}"])


def _check(kind: str, files: int, options: Options) -> None:
    if kind != "prices":
        options.reject(("instance", "product", "zone"), kind)
    if kind != "load":
        options.reject([name for name in OF_LOADS if kind != "round-trips" or name not in ("period", "gaps")], kind)
    if files > 1 and kind not in ("prices", "load"):
        raise AnalysisError(f"found {files} files of {kind}, expected one: only prices and loads can have several")


def _text(trace: Trace, kind: str, sources: Sequence[Source], options: Options) -> str:
    """The header records the provenance, and ends with the checksum of the lines below it."""
    table = io.StringIO()
    csv.writer(table, lineterminator="\n").writerows([trace.header.split(","), *trace.rows])
    head = [f"eraft trace: {kind}", f"source: {options.source or 'not stated'}"]
    head.append(f"licence: {options.licence or 'not stated'}")
    head += [f"made of: {source.name.name}, sha256 {source.sha256}" for source in sources]
    if given := options.arguments(besides=("kind", "source", "licence")):
        head.append(f"options: {' '.join(given)}")
    head += [*trace.comments, f"sha256 of the lines below: {hashlib.sha256(table.getvalue().encode()).hexdigest()}"]
    return "".join(f"# {' '.join(line.splitlines())}\n" for line in head) + table.getvalue()


def _write_new(out: Path, text: bytes) -> None:
    """The file appears complete or not at all, and replaces none."""
    try:
        with tempfile.TemporaryDirectory(dir=out.parent, prefix=".eraft-") as folder:
            (partial := Path(folder, "trace")).write_bytes(text)
            try:
                os.link(partial, out)
            except OSError:
                # Some file systems have no hard links.
                out.touch(exist_ok=False)
                partial.replace(out)
    except OSError as error:
        reason = (error.strerror or str(error)).lower()
        raise AnalysisError(f"--out: {out}: cannot be created: {reason}, expected an unused file name") from error


def _warn(message: str) -> None:
    print(f"warning: {message}", file=sys.stderr)
