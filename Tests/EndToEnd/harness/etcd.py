"""An etcd group with default settings on a cluster's hosts, and a minimal gRPC client for it."""

import re
import secrets
import struct
import sys
from collections import deque
from collections.abc import Iterator

from harness.cluster import Cluster, Process
from harness.connection import LOOPBACK
from harness.load import Client, Operation
from harness.processes import Word, capture, run, wait_until

ETCD_PACKAGES = {"etcd": "etcd-server", "etcdctl": "etcd-client"}
VOTERS = (1, 2, 3)
#: Go sends requests for addresses other than loopback to the proxy that the environment names.
ENVIRONMENT = ["env", "NO_PROXY=*", "no_proxy=*"]


def etcd_version() -> str:
    return run("etcd", "--version").split()[2]


def _protobuf_field(number: int, data: bytes) -> bytes:
    length, rest = b"", len(data)
    while rest > 127:
        length += bytes([rest & 127 | 128])
        rest >>= 7
    return bytes([number << 3 | 2]) + length + bytes([rest]) + data


def grpc_request(operation: Operation) -> tuple[str, bytes]:
    """The method of etcdserverpb.KV, and its message."""
    # PutRequest{1: key, 2: value}, and RangeRequest{1: key}, which is linearizable by default. A gRPC message is a
    # zero byte, a four-byte length, and the request.
    key, value = operation
    request = _protobuf_field(1, key) + (b"" if value is None else _protobuf_field(2, value))
    return "Range" if value is None else "Put", b"\0" + len(request).to_bytes(4, "big") + request


class EtcdGroup:
    """Starts three voters. Member N has the ports 3 (peers), 4 (clients) and 6 (metrics) above node N's peer port."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.processes: list[Process] = []
        self.etcdctl = [*ENVIRONMENT, "ETCDCTL_API=3", "etcdctl", "--endpoints", ",".join(map(self.client_url, VOTERS))]
        self._token = secrets.token_hex(4)
        for member in VOTERS:
            self._start(member, VOTERS, "new")

    def client_port(self, member: int) -> int:
        return self.cluster.peer_port(member) + 4

    def client_url(self, member: int) -> str:
        return f"http://{self.cluster.host(member)}:{self.client_port(member)}"

    def _peer_url(self, member: int) -> str:
        return f"http://{self.cluster.host(member)}:{self.cluster.peer_port(member) + 3}"

    def _metrics_port(self, member: int) -> int:
        return self.cluster.peer_port(member) + 6

    def _start(self, member: int, members: tuple[int, ...], state: str) -> None:
        name, peer, endpoint = f"m{member}", self._peer_url(member), self.client_url(member)
        options: list[Word] = ["--name", name, "--data-dir", self.cluster.directory / f"etcd-{name}"]
        options += ["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer]
        options += ["--listen-client-urls", endpoint, "--advertise-client-urls", endpoint]
        options += ["--listen-metrics-urls", f"http://{LOOPBACK}:{self._metrics_port(member)}"]
        options += ["--log-level", "error", "--logger", "zap", "--initial-cluster-token", self._token]
        options += ["--initial-cluster", ",".join(f"m{each}={self._peer_url(each)}" for each in members)]
        options += ["--initial-cluster-state", state]
        program = [*self.cluster.command_prefix(member), *ENVIRONMENT, "etcd"]
        self.processes.append(self.cluster.spawn(f"etcd-{name}", *program, *options))

    def add_learner(self, member: int) -> bool:
        """Adds and starts a learner, unless etcd rejects it: the voters must have been connected for 5 s."""
        command = [*self.etcdctl, "member", "add", f"m{member}", "--learner", "--peer-urls", self._peer_url(member)]
        code, _, errors = capture(*command, timeout=30)
        if code == 0:
            self._start(member, (*VOTERS, member), "existing")
        else:
            print(f"etcd did not add the learner: {errors}", file=sys.stderr)
        return code == 0

    def metric(self, member: int, name: str) -> int:
        """The metric etcd_server_NAME; 0 if the member does not respond. A learner serves it during catch-up too."""
        try:
            page = self.cluster.http_get(member, self._metrics_port(member), "/metrics")
        except OSError:
            return 0
        match = re.search(rf"^etcd_server_{name} (\S+)", page, re.MULTILINE)
        return int(float(match[1])) if match else 0

    def wait_for_leader(self) -> int:
        def leader() -> int | None:
            # The columns are endpoint, ID, version, size, is leader.
            code, output, _ = capture(*self.etcdctl, "endpoint", "status", timeout=60)
            rows = [line.split(", ") for line in output.splitlines()] if code == 0 else []
            leaders = [row[0] for row in rows if row[4:5] == ["true"]]
            return next((member for member in VOTERS if self.client_url(member) in leaders), None)

        return wait_until(leader, "etcd has no leader", 60, 0.1)


# HTTP/2 (RFC 9113): frame types, flags and limits.
DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
SETTINGS_INITIAL_WINDOW_SIZE = 4
DEFAULT_WINDOW, RECEIVE_WINDOW, MAX_FRAME = 65535, 1 << 30, 16384


def _frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _header_block(method: str) -> bytes:
    """HPACK literals without indexing."""
    headers = {":method": "POST", ":scheme": "http", ":path": f"/etcdserverpb.KV/{method}", ":authority": "etcd"}
    headers |= {"content-type": "application/grpc", "te": "trailers"}
    return b"".join(b"\0%c%s%c%s" % (len(name), name.encode(), len(it), it.encode()) for name, it in headers.items())


HEADER_BLOCKS = {method: _header_block(method) for method in ("Put", "Range")}


class GrpcClient(Client):
    """Put and Range as concurrent streams of one HTTP/2 connection. A request must fit a stream's default window.

    Response headers are not decoded: a unary call has succeeded if it returned a message.
    """

    def _start_session(self) -> None:
        self._next_stream = 1
        self._numbers: dict[int, int] = {}
        self._has_message: set[int] = set()
        self._send_window, self._unacknowledged = DEFAULT_WINDOW, 0
        #: Frames that wait for the connection's window, with the bytes that they take from it.
        self._waiting: deque[tuple[bytes, int]] = deque()
        self.output += b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        self.output += _frame(SETTINGS, 0, 0, struct.pack(">HI", SETTINGS_INITIAL_WINDOW_SIZE, RECEIVE_WINDOW))
        self.output += _frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", RECEIVE_WINDOW - DEFAULT_WINDOW))

    def _encode(self, number: int, operation: Operation) -> None:
        method, message = grpc_request(operation)
        assert len(message) <= DEFAULT_WINDOW, f"a request of {len(message)} bytes exceeds a stream's window"
        stream = self._next_stream
        self._next_stream += 2
        self._numbers[stream] = number
        self._waiting.append((_frame(HEADERS, END_HEADERS, stream, HEADER_BLOCKS[method]), 0))
        for start in range(0, len(message), MAX_FRAME):
            part, flags = message[start : start + MAX_FRAME], END_STREAM if start + MAX_FRAME >= len(message) else 0
            self._waiting.append((_frame(DATA, flags, stream, part), len(part)))
        self._release_frames()

    def _release_frames(self) -> None:
        while self._waiting and self._waiting[0][1] <= self._send_window:
            frame, size = self._waiting.popleft()
            self.output += frame
            self._send_window -= size

    def _decode(self) -> Iterator[tuple[int, bool]]:
        while len(self.input) >= 9 and len(self.input) >= 9 + (size := int.from_bytes(self.input[:3], "big")):
            kind, flags, stream = struct.unpack_from(">BBI", self.input, 3)
            if kind == DATA:
                self._has_message.add(stream)
                self._unacknowledged += size
                if self._unacknowledged > RECEIVE_WINDOW // 2:
                    self.output += _frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", self._unacknowledged))
                    self._unacknowledged = 0
            elif kind in (SETTINGS, PING) and not flags & ACK:
                self.output += _frame(kind, ACK, 0, bytes(self.input[9 : 9 + size]) if kind == PING else b"")
            elif kind == WINDOW_UPDATE and stream == 0:
                self._send_window += struct.unpack_from(">I", self.input, 9)[0]
                self._release_frames()
            del self.input[: 9 + size]
            if stream in self._numbers and (kind == RST_STREAM or (kind == HEADERS and flags & END_STREAM)):
                yield self._numbers.pop(stream), kind == HEADERS and stream in self._has_message
                self._has_message.discard(stream)
