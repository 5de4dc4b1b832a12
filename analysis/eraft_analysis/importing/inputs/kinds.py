"""Tells the kind of a trace from its keys or the names of its columns."""

from __future__ import annotations

import re
from collections.abc import Sequence

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs import clock, counts, matrix, ping
from eraft_analysis.importing.inputs.loads import exports, logs, table, units
from eraft_analysis.importing.inputs.options import KINDS, OF_LOADS, Options
from eraft_analysis.importing.inputs.sheet import folded
from eraft_analysis.importing.inputs.sources import Source
from eraft_analysis.importing.tables.header import Name

#: Names that only one kind has.
_SIGNS = {
    "prices": "usdperhour usdperh spotprice spotpriceusd spotpricehistory describespotpricehistory retailprice "
    "pricinginfo",
    "revocations": "gapseconds count instances nodes",
    "load": "ratepers ratepersecond requests requestcount requestspers requestspersecond opspers rps qps",
    "latencies": "rttms roundtripms roundtriptimems pingms onewayms onewaydelayms onewaylatencyms",
}
#: Names that suggest a kind where a file has none of those.
_HINTS = {
    "prices": "price priceusd priceperhour hourlyprice priceusdperhour",
    "load": "rate requestrate reqpers throughput",
    "latencies": "latencyms delayms avgrttms rttavgms rtt roundtrip ping latency delay",
}
_SENDERS = {"from", "source", "src", "origin", "fromregion", "sourceregion", "srcregion", "fromsite"}


def detect(sources: Sequence[Source], options: Options) -> str:
    """Raises AnalysisError unless all files show the same kind."""
    if options.values or any(map(logs.format_of, sources)):
        return "load"
    kinds: list[str] = []
    for source in sources:
        own = _possible(source)
        if len(own) != 1 and any(getattr(options, name) for name in OF_LOADS):
            return "load"
        if own == ["revocations"] and (options.time_column or options.value_column):
            own = ["load", "revocations"]
        if len(own) != 1:
            found = f"what may be {' or '.join(own)}" if own else "nothing that says what it holds"
            raise TraceError(source.name, f"found {found}, expected --kind with one of {', '.join(KINDS)}")
        if kinds and own != kinds:
            raise TraceError(source.name, f"found {own[0]}, expected {kinds[0]} as before it")
        kinds = own
    return kinds[0]


def _possible(source: Source) -> list[str]:
    if ping.recognizes(source):
        return ["round-trips"]
    if counts.BAMBOO.fullmatch(source.name.name):
        return ["revocations"]
    if exports.recognizes(source) or table.is_export(source):
        return ["load"]
    if not source.keys and matrix.find(source):
        return ["latencies"]
    lines = [line for line in source.file.head.splitlines() if not line.startswith("#")]
    head = "\n".join(source.keys or lines[:12])
    cells = re.split(r"[,;|\t\n:]", head)
    kinds = _with_any(_SIGNS, cells)
    if not kinds and any(units.is_load(cell.strip('"')) for cell in cells):
        return ["load"]
    if not kinds:
        cells += head.split()
        kinds = _with_any({kind: f"{signs} {_HINTS.get(kind, '')}" for kind, signs in _SIGNS.items()}, cells)
    # Price lists count their items.
    if source.keys and "prices" in kinds:
        return ["prices"]
    has_time = clock.find_time([Name.parse(cell) for cell in cells]) is not None
    return ["round-trips"] if kinds == ["latencies"] and has_time and _SENDERS.isdisjoint(map(folded, cells)) else kinds


def _with_any(names: dict[str, str], cells: Sequence[str]) -> list[str]:
    own = set(map(folded, cells))
    return [kind for kind, known in names.items() if own.intersection(known.split())]
