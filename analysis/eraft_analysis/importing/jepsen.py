"""Reads the `history.edn` of Jepsen or Maelstrom: the operations of clients, and the nemesis's as faults."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

import polars as pl

from eraft_analysis.errors import AnalysisError, TraceError
from eraft_analysis.importing import edn
from eraft_analysis.importing.recording import OUTCOME, Event, Recording
from eraft_analysis.importing.tables.dates import Clock
from eraft_analysis.importing.tables.tally import Tally
from eraft_analysis.importing.tables.text import TextFile
from eraft_analysis.importing.tables.values import listed
from eraft_analysis.traces.load import Warn

_OUTCOMES = {":ok": "ok", ":fail": "failed", ":info": "unknown"}
#: The `:error` of a `:fail` that is a reply about the data. Others, such as a refused connection, are real failures.
#: Early versions of Maelstrom write the codes 20 to 22 in place of such names.
_REJECTION = re.compile(r"precondition|not-exist|already-exists|not-found|mismatch|^\[2[012] ")
#: The same words about the cluster, as in `:leader-not-found`.
_OF_CLUSTER = re.compile(r"\b(node|leader|member|peer|replica|host|cluster|term|epoch)-[a-z-]*(exist|found|mismatch)")
#: What `:f` starts or ends a fault, and the fault's kind; the first match counts. `start` is decided by the history.
_NEMESIS = (
    (r"kill(-.+)?|crash(-.+)?|stop-(node|db|server|process)e?s?", "crash", True),
    (r"restart(-.+)?|start-(node|db|server|process)e?s?", "crash", False),
    (r"pause(-.+)?", "pause", True),
    (r"resume(-.+)?", "pause", False),
    (r"(start-)?partition(-.+)?", "partition", True),
    (r"stop-partition(-.+)?|heal(-.+)?", "partition", False),
)
_LONGEST_TARGET = 40


@dataclass(frozen=True)
class _Action:
    """An operation of the nemesis, in microseconds."""

    name: str
    invoked: int
    completed: int
    target: str | None


def is_history(head: str) -> bool:
    """Whether a file starts like a history."""
    return re.match(r"(\s|;.*\n)*[\[(]?\s*(#[\w.]+\s*)?\{\s*:", head) is not None


def read(file: TextFile, comparing: Sequence[str], warn: Warn) -> Recording:
    """Raises TraceError for an entry that is no operation.

    Jepsen logs a comparison that does not hold as `:fail`, but the system has served it, so it is a success here.
    Without an `:error`, only a `:fail` of `cas` or of the `comparing` operations is known to be one.
    """
    stated = [_word(name) for name in comparing]
    text = file.path.read_text(encoding="utf-8")
    rows: list[tuple[int, int, str, str]] = []
    pending: dict[str, tuple[int, str]] = {}
    nemesis: list[tuple[int, dict[str, str]]] = []
    last = entries = unfinished_entries = rejections = 0

    def error(offset: int, reason: str) -> TraceError:
        return TraceError(file.name, reason, line=text.count("\n", 0, offset) + 1)

    try:
        for offset, entry in edn.maps(text):
            if not ({":type", ":f", ":process"} <= entry.keys() and entry.get(":time", "").isdecimal()):
                raise error(offset, "expected an operation with :type, :f, :process and :time, as in history.edn")
            time, process, kind = (int(entry[":time"]) + 500) // 1000, entry[":process"], entry[":type"]
            last, entries = max(last, time), entries + 1
            if not process.isdecimal():
                nemesis.append((time, entry))
            elif kind == ":invoke" and process not in pending:
                pending[process] = (time, _word(entry[":f"]))
            elif kind in _OUTCOMES and process in pending and time >= pending[process][0]:
                start, operation = pending.pop(process)
                reason = entry.get(":error", "nil")
                is_reply = operation in ("cas", *stated) if reason == "nil" else _is_about_data(reason)
                is_rejected = kind == ":fail" and is_reply
                rejections += is_rejected
                rows.append((start, time - start, operation, "ok" if is_rejected else _OUTCOMES[kind]))
            else:
                expected = ":ok, :fail or :info after its :invoke" if process in pending else ":invoke"
                raise error(offset, f"found {kind[:20]} of process {process}, expected {expected}")
    except edn.UnfinishedError as unfinished:
        cut = error(unfinished.offset, "the file ends within this operation")
        if "\n{" in text[unfinished.offset :]:
            raise error(unfinished.offset, "found an operation without its closing brace") from None
        warn(f"{cut}, which is left out")
        unfinished_entries = 1
    read = {"operations": len(rows) + len(pending), "completions": len(rows), "of the nemesis": len(nemesis)}
    tally = Tally(entries + unfinished_entries, read, {"unfinished": unfinished_entries}, "entries")
    if pending:
        warn(f"{file.name}: operations that never completed count as unknown until the end: {len(pending):,}")
        rows += [(start, last - start, operation, "unknown") for start, operation in pending.values()]
    if not rows:
        raise TraceError(file.name, "found no operation of a client")
    types = {"start": pl.Int64(), "latency": pl.Int64(), "operation": pl.Categorical(), "outcome": OUTCOME}
    operations = pl.DataFrame(rows, types, orient="row")
    found = sorted(operations["operation"].unique())
    if unknown := [name for name in stated if name not in found]:
        raise AnalysisError(f"--ok: found {unknown[0]}, expected an operation of the history: {listed(found)}")
    notes = [f"{file.name}: replies about the data count as ok, despite :fail: {rejections:,}"] if rejections else []
    return Recording(operations, Clock.ELAPSED, tally, _faults(_actions(nemesis), last), is_of_tool=True, notes=notes)


def _is_about_data(error: str) -> bool:
    return bool(_REJECTION.search(error)) and not _OF_CLUSTER.search(error)


def _word(value: str) -> str:
    return value.removeprefix(":").strip('"')[:_LONGEST_TARGET]


def _actions(entries: Sequence[tuple[int, dict[str, str]]]) -> list[_Action]:
    """The nemesis does one thing at a time, and logs it before and after, both as `:info`."""
    actions: list[_Action] = []
    is_open = False
    for time, entry in entries:
        name, value = _word(entry[":f"]), entry.get(":value", "nil")
        is_open = not (is_open and actions[-1].name == name)
        if is_open:
            actions.append(_Action(name, time, time, _word(value) if re.fullmatch(r':\S+|"[^"]+"', value) else None))
        else:
            # A result by node names the nodes that were hit.
            nodes = re.findall(r'[{,]\s*"([^"]+)"', value) if value.startswith("{") else []
            target = " ".join(sorted(nodes))[:_LONGEST_TARGET] or actions[-1].target
            actions[-1] = replace(actions[-1], completed=time, target=target)
    return actions


def _faults(actions: Sequence[_Action], end: int) -> list[Event]:
    """A fault lasts from the invocation that starts it to the completion of the next action that ends its kind."""
    names = {action.name for action in actions}
    faults: list[Event] = []
    active: dict[str, list[Event]] = {}
    for action in actions:
        kind, starts = _effect(action.name, names)
        if starts is None:
            faults.append(Event(kind, action.invoked, None, action.target))
        elif starts:
            active.setdefault(kind, []).append(Event(kind, action.invoked, end, action.target))
        else:
            faults += [replace(fault, end=action.completed) for fault in active.pop(kind, [])]
    return sorted([*faults, *(fault for own in active.values() for fault in own)], key=lambda fault: fault.start)


def _effect(name: str, names: set[str]) -> tuple[str, bool | None]:
    """The kind of fault, and whether the action starts or ends it; None for an instant."""
    for pattern, kind, starts in _NEMESIS:
        if re.fullmatch(pattern, name):
            return kind, starts
    verb, _, subject = name.partition("-")
    if verb == "start" and name.replace("start", "kill", 1) in names:
        return "crash", False
    return (subject or "nemesis", verb == "start") if verb in ("start", "stop") else (name, None)
