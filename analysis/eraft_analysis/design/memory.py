"""The memory that a real node needs for a state while it takes a snapshot."""

from __future__ import annotations

from eraft_analysis.design.question import Machine, Question

#: An empty node, and each key's share of the table. They match the two sizes in docs/results/performance.md to 5 %.
_EMPTY_BYTES, _TABLE_BYTES_PER_KEY = 88e6, 107
#: The sort order and the copied slots of a snapshot; see docs/internals/library/runtime.md.
_SNAPSHOT_BYTES_PER_KEY = 32 + 2 * 48
#: A log that exceeds both this and the state is compacted early.
_LONG_LOG_BYTES = 256 << 20


def needed(question: Question, machine: Machine, held: float, writes: float, write_bytes: float) -> float:
    """In bytes, for the share `held` of the keys and of all `writes` per second."""
    resolved, state = question.resolved, held * question.state_bytes
    keys = held * max(phase["keys"]["count"] for phase in resolved["workload"])
    interval = resolved["group"]["snapshot_every"]
    log = max(_LONG_LOG_BYTES, state) if writes else 0
    log = min(log, interval * write_bytes) if isinstance(interval, int) else log
    # What is written during the snapshot lengthens the log, and keeps old values alive.
    written = held * writes * write_bytes * state / machine.disk_throughput
    table = keys * (_TABLE_BYTES_PER_KEY + _SNAPSHOT_BYTES_PER_KEY)
    return float(_EMPTY_BYTES + state + table + log + written + min(written, state))
