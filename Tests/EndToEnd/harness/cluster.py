"""Real nodes on loopback. Every process that a cluster starts is killed with it."""

import contextlib
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Self

import pytest

from harness.connection import LOOPBACK, Connection, http_get
from harness.processes import (
    ERAFT,
    Background,
    CommandError,
    ShouldFinish,
    Word,
    capture,
    run,
    wait_until,
    wait_until_constant,
    written_bytes,
)

MAX_NODES = 9
Process = subprocess.Popen[bytes]


def find_base_port() -> int:
    """BASE_PORT, or the start of a free range below the ephemeral ports."""
    if chosen := os.environ.get("BASE_PORT"):
        if not re.fullmatch("[0-9]+", chosen) or int(chosen) > 65400:
            pytest.skip(f"BASE_PORT: found '{chosen}', expected a port up to 65400")
        return int(chosen)
    for base in random.sample(range(10000, 30000, 10), 50):
        with contextlib.suppress(OSError):
            for port in range(base + 10, base + 10 * MAX_NODES + 10):
                socket.create_server(("127.0.0.1", port)).close()
            return base
    pytest.skip("found no free ports")


def redis_program() -> str | None:
    # redis-check-rdb is the server under another name; the server's own package would start a system service.
    return shutil.which("redis-server") or shutil.which("redis-check-rdb")


class Cluster:
    """Node N has the ports base + 10 N (peers), + 1 (clients) and + 2 (status)."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.base = find_base_port()
        self.redis_port = self.base + 15
        #: The running nodes by ID.
        self.nodes: dict[int, Process] = {}
        self.start_timeout = 20
        self._processes: list[Process] = []
        self._tasks: list[Background] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for task in self._tasks:
            task.kill()
        for process in self._processes:
            process.kill()
        for process in self._processes:
            process.wait()

    def host(self, node: int) -> str:
        return LOOPBACK

    def command_prefix(self, node: int) -> list[Word]:
        """The words that make a command run on the node's host."""
        return []

    def peer_port(self, node: int) -> int:
        return self.base + 10 * node

    def client_port(self, node: int) -> int:
        return self.peer_port(node) + 1

    def status_port(self, node: int) -> int:
        return self.peer_port(node) + 2

    # Node files

    def create(self, *options: Word, program: Path = ERAFT) -> None:
        """Writes the node files; the options are those of `eraft admin new`."""
        code, _, errors = capture(program, "admin", "new", self.directory, "--base-port", self.base, *options)
        if code != 0:
            raise CommandError(f"eraft admin new exited with code {code}: {errors}", code)

    def node_file(self, node: int) -> Path:
        return self.directory / f"node-{node}.yaml"

    def configure(self, *nodes: int, **settings: object) -> None:
        """Replaces values in the files of the given nodes, or of all nodes."""
        for path in [self.node_file(node) for node in nodes] or self.directory.glob("node-*.yaml"):
            text = path.read_text()
            for key, value in settings.items():
                line = rf"\1 {value}"
                text, count = re.subn(rf"^( *{key}:).*", line, text, flags=re.MULTILINE)
                assert count == 1, f"{path} has the key {key} {count} times, expected once"
            path.write_text(text)

    # Processes

    def wait_for_idle_disk(self) -> None:
        """Waits until the servers have stopped writing, such as the snapshots that follow a bulk load."""

        def written() -> int:
            # A server that waits for an fsync writes nothing meanwhile.
            os.sync()
            return sum(written_bytes(process.pid) for process in self._processes if process.poll() is None)

        wait_until_constant(written, "the idle servers still write to disk", seconds=1)

    def spawn(self, name: str, *command: Word, ready: str | None = None) -> Process:
        """Starts a server that logs to NAME.log, and waits until it has written `ready` there."""
        log = self.directory / f"{name}.log"
        with log.open("ab") as output, log.open("rb") as written:
            written.seek(0, os.SEEK_END)
            process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            self._processes.append(process)
            text = bytearray()

            def is_ready() -> bool:
                text.extend(written.read())
                if ready is None or ready.encode() in text:
                    return True
                assert process.poll() is None, f"{name} did not start"
                return False

            wait_until(is_ready, f"{name} is not listening", self.start_timeout, 0.02)
        return process

    def background(self, function: Callable[[ShouldFinish], object]) -> Background:
        self._tasks.append(Background(function))
        return self._tasks[-1]

    def start(self, *nodes: int, create: bool = False, options: tuple[str, ...] = (), program: Path = ERAFT) -> None:
        for node in nodes:
            command = [*self.command_prefix(node), program, "node", "--config", self.node_file(node)]
            command += [*["--create"] * create, *options]
            self.nodes[node] = self.spawn(f"node-{node}", *map(str, command), ready='"ready":true')

    def start_redis(self, *options: str) -> Process:
        """Starts a Redis to compare with on `redis_port`, and waits until it has loaded its files."""
        server = self.directory / "redis-server"
        if not server.exists():
            server.symlink_to(redis_program() or pytest.skip("cannot find redis-check-rdb: install redis-tools"))
        own: list[Word] = ["--bind", "127.0.0.1", "--port", self.redis_port, "--dir", self.directory, "--save", ""]
        return self.spawn("redis", server, *own, *options, ready="Ready to accept connections")

    def assert_running(self) -> None:
        for node, process in self.nodes.items():
            assert process.poll() is None, f"node {node} exited unexpectedly with code {process.returncode}"

    def kill(self, *nodes: int) -> None:
        """Crashes nodes simultaneously, with SIGKILL."""
        self.assert_running()
        for node in nodes:
            self.nodes[node].kill()
        for node in nodes:
            self.nodes.pop(node).wait()

    @contextlib.contextmanager
    def paused(self, node: int) -> Iterator[None]:
        """Pauses a node with SIGSTOP."""
        self.assert_running()
        self.nodes[node].send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.nodes[node].send_signal(signal.SIGCONT)

    def stop(self, *nodes: int) -> None:
        """Stops nodes gracefully, one at a time."""
        self.assert_running()
        for node in nodes:
            process = self.nodes.pop(node)
            process.terminate()
            code = process.wait(300)
            assert code == 0, f"node {node} exited with code {code}, expected 0"

    # Status and administration

    def admin(self, command: str, *arguments: Word) -> str:
        return run(ERAFT, "admin", command, "--config", self.node_file(1), *arguments)

    def http_get(self, node: int, port: int, path: str) -> str:
        """A page that is served on the loopback of the node's host."""
        return http_get(port, path)

    def status(self, node: int) -> dict[str, Any]:
        """The node's status page; empty if the node does not respond."""
        try:
            return dict(json.loads(self.http_get(node, self.status_port(node), "/status")))
        except OSError:
            return {}

    def wait_for_leader(self, seconds: float = 10) -> int:
        def leader() -> int | None:
            return next((node for node in self.nodes if self.status(node).get("part") == "leader"), None)

        return wait_until(leader, "there is no leader", seconds, 0.02)

    def wait_until_equal(self, node: int, other: int) -> None:
        """Waits until two nodes have the same applied index."""

        def applied() -> list[int | None]:
            return [self.status(each).get("applied_index") for each in (node, other)]

        def are_equal() -> bool:
            first, second = applied()
            return first is not None and first == second

        wait_until(are_equal, lambda: f"nodes {node} and {other} have the applied indexes {applied()}", 20, 0.05)

    def wait_until_above(self, node: int, field: str, value: int, seconds: float = 300) -> None:
        def current() -> int:
            return int(self.status(node).get(field, 0))

        def problem() -> str:
            return f"node {node}: {field} is {current()}, expected more than {value}"

        wait_until(lambda: current() > value, problem, seconds, 0.02)

    def snapshot(self, node: int, seconds: float = 300) -> None:
        """Requests a snapshot and waits until it is durable."""
        before = self.status(node)["snapshot_index"]
        self.admin("snapshot", node)
        self.wait_until_above(node, "snapshot_index", before, seconds)

    # Client requests

    def request(self, node: int, *words: str, timeout: float = 5) -> str:
        """A node's reply as text. An error, or the lack of a reply, starts with a minus sign."""
        try:
            with contextlib.closing(Connection(self.client_port(node), timeout, host=self.host(node))) as connection:
                kind, text = connection.request(*words)
        except OSError as error:
            return f"-no reply ({error})"
        return "(nil)" if text is None else f"-{text}" if kind == "-" else text

    def _retry(self, node: int, *words: str) -> str:
        replies = []

        def is_served() -> bool:
            replies.append(self.request(node, *words))
            return not replies[-1].startswith("-")

        wait_until(is_served, lambda: f"{' '.join(words)} at node {node} fails with {replies[-1]}", 10, 0.05)
        return replies[-1]

    def set(self, node: int, key: str, value: str) -> None:
        """Writes a key, retrying until the write is acknowledged."""
        reply = self._retry(node, "SET", key, value)
        assert reply == "OK", f"SET {key} at node {node} returned '{reply}', expected 'OK'"

    def expect(self, node: int, key: str, value: str) -> None:
        """Reads a key, retrying on errors; the first value returned must be the given one."""
        reply = self._retry(node, "GET", key)
        assert reply == value, f"GET {key} at node {node} returned '{reply}', expected '{value}'"
