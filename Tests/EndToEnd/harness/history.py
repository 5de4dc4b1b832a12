"""Clients that record a history of writes and reads, and its audit.

Values are unique. A write with no reply or an UNKNOWN error may have taken effect; the errors in NOT_EXECUTED guarantee
that it did not. At the end every key is read at every node. `eraft check` verifies linearizability, and an independent
audit compares every read with the acknowledged writes.
"""

import bisect
import json
import os
import random
import threading
import time
import zlib
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness.cluster import Cluster
from harness.connection import Connection
from harness.processes import ERAFT, ShouldFinish, capture

KEYS = 32
#: Seconds for which a set of keys is used. Changing keys bounds the operations of unknown outcome per key.
KEY_SPAN = 4
PADDING = "."
NOT_EXECUTED = ("TRYAGAIN", "CLUSTERDOWN", "MOVED", "ASK", "READONLY", "LOADING", "NOREPLICAS", "ERR")

#: A line of history.jsonl.
Entry = dict[str, Any]


@dataclass(frozen=True)
class Workload:
    name: str
    nodes: list[int]
    seed: int
    clients: int
    #: None: until the audit.
    seconds: float | None = None
    #: Values are padded to this size; the history omits the padding.
    value_bytes: int = 0
    pause: float = 0.002


class History:
    """Operations in the order in which they returned."""

    def __init__(self) -> None:
        self.entries: list[Entry] = []
        self._lock = threading.Lock()
        self._began = time.monotonic_ns()

    def now(self) -> int:
        return time.monotonic_ns() - self._began

    def add(self, entry: Entry) -> None:
        with self._lock:
            # Read under the lock, so that the list is sorted by it.
            entry["returned_ns"] = self.now()
            self.entries.append(entry)


class Client:
    """A closed-loop client that moves between nodes."""

    def __init__(self, number: int, history: History, workload: Workload) -> None:
        self.number, self.history, self.workload = number, history, workload
        self.random = random.Random(f"{workload.seed}-{number}")
        self.sequence = 0
        self.connection: Connection | None = None

    def disconnect(self) -> None:
        if self.connection is not None:
            self.connection.close()
            self.connection = None

    def connect(self, port: int) -> bool:
        try:
            self.connection = Connection(port, timeout=3, connect_timeout=1)
        except OSError:
            time.sleep(0.02)
        return self.connection is not None

    def run(self, ports: list[int], stop: threading.Event) -> None:
        while not stop.is_set():
            if self.connection is None and not self.connect(self.random.choice(ports)):
                continue
            key = f"k{int(self.history.now() / 1e9 / KEY_SPAN)}-{self.random.randrange(KEYS)}"
            outcome = self.write(key) if self.random.random() < 0.5 else self.read(key)
            if outcome != "ok":
                # Try another node.
                self.disconnect()
                time.sleep(0.01)
            elif self.random.random() < 0.02:
                self.disconnect()
            time.sleep(self.workload.pause)
        self.disconnect()

    def padded(self, value: str) -> str:
        return value.ljust(self.workload.value_bytes, PADDING)

    def request(self, *words: str) -> tuple[str, str | None]:
        assert self.connection is not None
        try:
            return self.connection.request(*words)
        except OSError:
            return "-", "UNKNOWN"

    def record(self, operation: Entry, invoked: int, outcome: str, result: Entry) -> str:
        entry = {"client": self.number, "sequence": self.sequence, "site": "local"} | operation
        entry |= {"invoked_ns": invoked, "consistency": "linearizable", "outcome": outcome}
        self.history.add(entry | {"result": result} if outcome == "ok" else entry)
        return outcome

    def write(self, key: str) -> str:
        self.sequence += 1
        value = f"{self.number}.{self.sequence}"
        invoked = self.history.now()
        kind, text = self.request("SET", key, self.padded(value))
        outcome = "ok" if kind == "+" else "failed" if text and text.startswith(NOT_EXECUTED) else "unknown"
        return self.record({"op": "put", "key": key, "value": value}, invoked, outcome, {"stored": True})

    def read(self, key: str) -> str:
        self.sequence += 1
        invoked = self.history.now()
        kind, text = self.request("GET", key)
        # A value with wrong padding is kept as it is, so that it counts as one that was never written.
        if text is not None and text == self.padded(text.rstrip(PADDING)):
            text = text.rstrip(PADDING)
        return self.record({"op": "get", "key": key}, invoked, "ok" if kind == "$" else "failed", {"value": text})

    def read_with_retries(self, port: int, key: str) -> bool:
        deadline = time.monotonic() + 30
        while time.monotonic() < deadline:
            if self.connection is None and not self.connect(port):
                continue
            if self.read(key) == "ok":
                return True
            self.disconnect()
            time.sleep(0.05)
        return False


def loss(read: Entry, written: dict[str, Entry], acknowledged: list[Entry]) -> str | None:
    """The loss that a read reveals, given the key's writes by value and those acknowledged before the read began."""
    value = read["result"]["value"]
    if value is None:
        return f"found no value, but {len(acknowledged)} writes were acknowledged" if acknowledged else None
    source = written.get(value)
    if source is None:
        return f"found {value}, which was never written or was rejected"
    if source["outcome"] == "ok":
        for write in reversed(acknowledged):
            if write["returned_ns"] <= source["returned_ns"]:
                break
            if write["invoked_ns"] > source["returned_ns"]:
                return f"found {value}, lost {write['value']}, acknowledged later"
    return None


def find_losses(entries: list[Entry]) -> list[str]:
    """The first read of each key that misses an acknowledged write; a later write would hide it from a final read."""
    written: dict[str, dict[str, Entry]] = {}
    acknowledged: dict[str, list[Entry]] = {}
    problems: dict[str, str] = {}
    for entry in entries:
        if entry["op"] == "put" and entry["outcome"] != "failed":
            written.setdefault(entry["key"], {})[entry["value"]] = entry
            if entry["outcome"] == "ok":
                acknowledged.setdefault(entry["key"], []).append(entry)
    for read in entries:
        key = read["key"]
        if read["op"] != "get" or read["outcome"] != "ok" or key in problems:
            continue
        own = acknowledged.get(key, [])
        before = own[: bisect.bisect_left(own, read["invoked_ns"], key=lambda write: write["returned_ns"])]
        if found := loss(read, written.get(key, {}), before):
            problems[key] = f"{key}, read by client {read['client']} after {read['invoked_ns'] / 1e9:.3f} s: {found}"
    return list(problems.values())


def save(directory: Path, entries: list[Entry], name: str, seed: int, seconds: float) -> None:
    """Writes a run directory for `eraft check`."""
    directory.mkdir()
    data = "".join(json.dumps(entry, separators=(",", ":")) + "\n" for entry in entries).encode()
    (directory / "history.jsonl").write_bytes(data)
    listed = {"name": "history.jsonl", "rows": len(entries), "bytes": len(data), "crc32": f"{zlib.crc32(data):08x}"}
    host = {"system": os.uname().sysname, "architecture": os.uname().machine}
    # A duration must have six decimals, which json.dumps does not guarantee.
    manifest = {
        "format": "2",
        "name": json.dumps(name),
        "world": '"local"',
        "seed": str(seed),
        "complete": "true",
        "verdict": "null",
        "duration_s": f"{seconds:.6f}",
        "versions": '{"eraft": "0", "swift": "0"}',
        "host": json.dumps(host),
        "files": json.dumps([listed]),
        "spec": '""',
        "load_end_s": "null",
        "summary": "null",
        "remarks": "[]",
    }
    with open(f"{directory}/manifest.json", "w") as file:
        file.write("{\n" + ",\n".join(f'  "{name}": {value}' for name, value in manifest.items()) + "\n}\n")


def record(directory: Path, ports: list[int], workload: Workload, should_finish: ShouldFinish) -> dict[str, Any]:
    """Runs the clients and, once asked to finish, the final reads. Saves the history and returns the counts."""
    history, stop = History(), threading.Event()
    with ThreadPoolExecutor(workload.clients) as pool:
        numbers = range(1, workload.clients + 1)
        clients = [pool.submit(Client(number, history, workload).run, ports, stop) for number in numbers]
        if workload.seconds is None:
            should_finish(None)
        else:
            time.sleep(max(0, workload.seconds - history.now() / 1e9))
        stop.set()
    for client in clients:
        client.result()
    seconds = workload.seconds or history.now() / 1e9
    should_finish(None)

    unread = []
    keys = sorted({entry["key"] for entry in history.entries})
    for number, port in enumerate(ports, workload.clients + 1):
        reader = Client(number, history, workload)
        unread += [f"{key} at {port}" for key in keys if not reader.read_with_retries(port, key)]
        reader.disconnect()
    save(directory, history.entries, workload.name, workload.seed, seconds)
    counts = Counter(f"{'reads' if it['op'] == 'get' else 'writes'}_{it['outcome']}" for it in history.entries)
    final_reads, lost = len(ports) * len(keys) - len(unread), find_losses(history.entries)
    return {**counts, "keys": len(keys), "final_reads": final_reads, "lost": lost, "unread": unread}


@dataclass(frozen=True)
class Audit:
    counts: dict[str, Any]
    check_code: int
    check_output: str

    def assert_passed(self) -> None:
        for line in self.check_output.splitlines():
            print(f"eraft check: {line}")
        assert not self.counts["lost"], f"acknowledged writes are lost, such as {self.counts['lost'][0]}"
        assert not self.counts["unread"], f"keys cannot be read, such as {self.counts['unread'][0]}"
        assert self.counts.get("writes_ok"), "no write succeeded, so the history proves nothing"
        problem = f"eraft check exited with code {self.check_code}: the history is not linearizable, or is undecided"
        assert self.check_code == 0, problem


class Recorder:
    """Runs a workload in the background."""

    def __init__(self, cluster: Cluster, workload: Workload) -> None:
        self._cluster, self._directory = cluster, cluster.directory / "run"
        ports = [cluster.client_port(node) for node in workload.nodes]
        self.task = cluster.background(lambda should_finish: record(self._directory, ports, workload, should_finish))

    def audit(self) -> Audit:
        """Call it when all faults are over."""
        counts = self.task.finish()
        self._cluster.assert_running()
        code, output, errors = capture(ERAFT, "check", self._directory)
        return Audit(counts, code, output + errors)
