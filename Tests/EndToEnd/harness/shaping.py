"""Real nodes in network namespaces of their own, with egress shaped by the kernel's token bucket filter (`tc-tbf`)."""

import contextlib
import ctypes
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Self

import pytest

from harness.cluster import Cluster
from harness.processes import ERAFT, Word, capture, require, run

CLONE_NEWNET = 0x40000000
SUBNET = "10.77.0"
FRAME_BYTES = 1514
#: The fraction of a full Ethernet frame that is TCP payload. The shaper counts whole frames.
PAYLOAD_SHARE = 1448 / FRAME_BYTES
#: Far more than TCP ever queues, so that the shaper drops nothing.
QUEUE_LIMIT_BYTES = 64 << 20
TIMEOUT = 30


def bytes_per_second(mbit: float) -> float:
    return mbit * 1e6 / 8


def tbf_parameters(mbit: int) -> str:
    """The bucket holds 1 ms, as in eraft's netns world, and at least two frames."""
    burst = max(2 * FRAME_BYTES, int(bytes_per_second(mbit) / 1000))
    return f"rate {mbit}mbit burst {burst} limit {QUEUE_LIMIT_BYTES}"


def _call_libc(function: str, *arguments: int) -> None:
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


@contextlib.contextmanager
def _restoring_namespace() -> Iterator[None]:
    with open("/proc/thread-self/ns/net", "rb") as original:
        try:
            yield
        finally:
            _call_libc("setns", original.fileno(), CLONE_NEWNET)


class ShapedCluster(Cluster):
    """Node N runs at 10.77.0.N, on a bridge with no route to the outside.

    Inside the `with` block, the calling thread and the processes that it starts are in the bridge's namespace, and
    reach the nodes unshaped. The namespaces have no names: the kernel removes them with their last process and
    descriptor. Servers die with the caller, so even SIGKILL leaves none behind.
    """

    def __init__(self, directory: Path, hosts: int, mbit: int, congestion: str) -> None:
        require("ip", "tc", "nsenter", "setpriv", remedy="install iproute2 and util-linux")
        directory.mkdir(exist_ok=True)
        super().__init__(directory)
        self.hosts, self.mbit, self.congestion = range(1, hosts + 1), mbit, congestion
        self._namespaces: dict[int, str] = {}
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as cleanup:
            cleanup.enter_context(_restoring_namespace())
            try:
                for node in self.hosts:
                    _call_libc("unshare", CLONE_NEWNET)
                    descriptor = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
                    cleanup.callback(os.close, descriptor)
                    self._namespaces[node] = f"/proc/{os.getpid()}/fd/{descriptor}"
                _call_libc("unshare", CLONE_NEWNET)
            except PermissionError:
                pytest.skip("network namespaces need root")
            self._configure([], "ip", "link add hub type bridge", *self._addressing("hub", f"{SUBNET}.254"))
            for node in self.hosts:
                self._connect(node)
            self._cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *details: object) -> None:
        with self._cleanup:
            super().__exit__(*details)

    @staticmethod
    def _configure(prefix: list[Word], tool: str, *commands: str) -> None:
        code, _, errors = capture(*prefix, tool, "-batch", "-", stdin="\n".join(commands).encode(), timeout=TIMEOUT)
        if code != 0:
            pytest.skip(f"cannot set up the network: {tool} {'; '.join(commands)}: {errors.strip()}")

    def _connect(self, node: int) -> None:
        pair = f"link add port{node} type veth peer name wan0 netns {self._namespaces[node]}"
        self._configure([], "ip", pair, f"link set port{node} master hub up")
        # A node with `isolated: true` accepts only this interface name.
        self._configure(self.command_prefix(node), "ip", *self._addressing("wan0", self.host(node)))

    def _addressing(self, device: str, address: str) -> list[str]:
        # The route selects the congestion control, so that the results do not depend on the machine's default.
        route = f"route add {SUBNET}.0/24 dev {device} congctl {self.congestion}"
        return [
            "link set lo up",
            f"link set {device} up",
            f"address add {address}/24 dev {device} noprefixroute",
            route,
        ]

    def host(self, node: int) -> str:
        return f"{SUBNET}.{node}"

    def command_prefix(self, node: int) -> list[Word]:
        return ["nsenter", f"--net={self._namespaces[node]}", "setpriv", "--pdeathsig", "KILL"]

    def create(self, *options: Word, program: Path = ERAFT) -> None:
        super().create(*options, program=program)

        def relocate(address: re.Match[str]) -> str:
            return f"{self.host((int(address[1]) - self.base) // 10)}:{address[1]}"

        for path in self.directory.glob("node-*.yaml"):
            path.write_text(re.sub(r'(?<!status: ")127\.0\.0\.1:(\d+)', relocate, path.read_text()))
        # Status pages stay on loopback. This allows plain TCP elsewhere, on a network with no route out.
        self.configure(isolated="true")

    def http_get(self, node: int, port: int, path: str) -> str:
        with _restoring_namespace(), open(self._namespaces[node], "rb") as namespace:
            _call_libc("setns", namespace.fileno(), CLONE_NEWNET)
            return super().http_get(node, port, path)

    def shape(self) -> None:
        """Limits every host's egress. Until then the network is unlimited, so that data can be loaded quickly."""
        for node in self.hosts:
            qdisc = f"qdisc replace dev wan0 root tbf {tbf_parameters(self.mbit)}"
            self._configure(self.command_prefix(node), "tc", qdisc)

    def qdisc(self, node: int) -> dict[str, Any]:
        """The shaper's counters, such as `bytes`, `backlog` and `drops`."""
        output = run(*self.command_prefix(node), "tc", "-s", "-j", "qdisc", "show", "dev", "wan0", timeout=TIMEOUT)
        return dict(json.loads(output)[0])

    def sent_bytes(self) -> dict[int, int]:
        """Each host's egress so far, with the headers of every frame."""
        return {node: int(self.qdisc(node)["bytes"]) for node in self.hosts}

    def received_bytes(self, node: int) -> int:
        """A host's ingress so far."""
        output = run("ip", "-s", "-j", "link", "show", f"port{node}", timeout=TIMEOUT)
        return int(json.loads(output)[0]["stats64"]["tx"]["bytes"])
